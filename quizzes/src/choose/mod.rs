//! Chooses the next question: the one that most increases the expected recall on the day of the interview.
//!
//! New questions and reviews compete on one score: the gain in recall per minute, weighted by the importance of the
//! question's concept. A few practice rules also apply:
//!
//! - At most two consecutive questions come from the same lesson.
//! - A missed question returns only after three other questions.
//! - A longer session includes a prediction, although those take more time.
//! - Lessons are introduced in course order.
//! - A learner who is on the path practices the units that they have done, unless they name a lesson.
//! - A new question about a part that the learner hasn't read waits until no other new question is left.
//! - If the learner names a topic, its questions come first, and then those of the unit that teaches it.
//! - A review rotates the questions of each unit that is done, and starts with those that aren't learned or have faded.
//! - Questions reserved for the final exam are never asked elsewhere.
//!
//! `kvorum quiz simulate` compares these rules with other schedules.

mod call_for;
mod placement;
mod value;

use std::collections::{BTreeMap, BTreeSet};

use kvorum::base::rng::Rng;
use uuid::Uuid;

pub use call_for::ExerciseCall;
pub use placement::{PlacementStep, next_placement};
pub use value::{question_value, recall_gain};

use crate::bank::{Bank, Body, Question};
use crate::concepts::importance;
use crate::error::QuizError;
use crate::learner::memory::DAY_MS;
use crate::learner::{ANSWERS_TO_OPEN, Learner};
use crate::path::{DueQuestion, PathProgress, TopicMatch};
use crate::plan::is_upcoming;
use crate::plan_options::lesson_filter;
use crate::store::StudyStore;
use crate::syllabus::{LessonPart, Syllabus, TaughtSections};
use crate::typed::local_day_number;

/// The maximum number of consecutive questions from one lesson, as long as other lessons have questions left.
const IN_A_ROW_MAX: usize = 2;
/// The minimum number of other questions to ask before repeating a missed one.
const OTHERS_BETWEEN: usize = 3;
/// After this many questions without a prediction, a session gives predictions the weight [`CALLED_FOR`].
const BEFORE_PREDICTION: usize = 7;
/// The weight of an unseen question from a lesson that the learner hasn't reached. It is applied once for each lesson
/// of distance.
const NOT_OPEN: f64 = 0.4;
/// Questions above this difficulty count as hard.
const HARD_ABOVE: u8 = 3;
/// The relative size of the random noise in a question's score, which makes sessions differ.
const JITTER: f64 = 0.05;
/// A review's value is slow to compute and changes over days, so a session reuses it for this long.
const REVIEW_VALUE_AGE_MS_MAX: u64 = 30 * 60_000;
/// The weight of an exam question that an earlier exam already asked.
const ASKED_BEFORE: f64 = 0.01;
/// The weight of a question related to an exercise that the learner failed or needed hints for.
const CALLED_FOR: f64 = 4.0;
/// The assumed number of days until the interview if the learner hasn't set a date.
pub(crate) const USUAL_DAYS: i64 = 21;

/// The set of questions that a session draws from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum QuestionPool {
    /// All questions except those reserved for the exam.
    Practice,
    /// Only the questions that are due for review.
    Review,
    /// The questions reserved for the final exam.
    Exam,
}

/// A chosen question, with the reason for the choice.
#[derive(Clone, Debug)]
pub struct Pick<'a> {
    /// The question to ask.
    pub question: &'a Question,
    /// A short explanation of why this question is being asked now.
    pub reason: String,
    /// The predicted probability of a correct answer, from 0 to 1.
    pub forecast: f64,
}

/// Chooses the questions of one session, one at a time.
#[derive(Clone, Debug)]
pub struct Chooser<'a> {
    purpose: QuestionPool,
    candidates: Vec<&'a Question>,
    /// The importance of each candidate's concept.
    importances: Vec<f64>,
    /// When each candidate's value as a review was last computed, and that value.
    review_values: Vec<Option<(i64, f64)>>,
    learner: Learner,
    interview_ms: i64,
    rng: Rng,
    /// The questions answered in this session, in order, and whether each answer was correct.
    asked: Vec<(&'a Question, bool)>,
    /// The questions already chosen in this session, answered or not. Only a missed question can be chosen again.
    chosen: BTreeSet<Uuid>,
    brings_back: bool,
    brought_back: BTreeSet<Uuid>,
    /// The questions related to exercises that the learner found hard, each with the reason to show.
    called_for: BTreeMap<Uuid, String>,
    /// The unseen questions about parts of lessons that the learner hasn't read.
    untaught: BTreeSet<Uuid>,
    /// Whether the candidates are limited to the units that are done.
    is_on_path: bool,
    /// On the path, the candidates that were answered correctly earlier today. They wait for another day.
    resting: BTreeSet<Uuid>,
    /// How closely each candidate matches the topic that the learner named.
    topic_matches: Vec<TopicMatch>,
    /// The learner's progress on the path. Without it, every question is reviewed on its own schedule.
    path: Option<PathProgress>,
}

/// A question's priority. The fields are compared in order, and the highest score wins.
#[derive(Clone, Copy, Debug, PartialEq, PartialOrd)]
struct Score {
    topic_match: TopicMatch,
    /// False if the question's lesson has already had `IN_A_ROW_MAX` consecutive questions.
    has_room: bool,
    /// How urgently its unit needs a review.
    urgency: u8,
    worth: f64,
}

impl<'a> Chooser<'a> {
    /// Creates a chooser from the learner's history and interview date in the progress database.
    ///
    /// # Errors
    /// Returns [`QuizError::Record`] if the database can't be read.
    pub fn new(
        bank: &'a Bank,
        record: &dyn StudyStore,
        purpose: QuestionPool,
        lesson: Option<u8>,
        seed: u64,
        now_ms: i64,
    ) -> Result<Self, QuizError> {
        let is_covered = lesson_filter(record, lesson)?;
        let mut candidates: Vec<&Question> = bank
            .questions()
            .iter()
            .filter(|question| is_covered(question.lesson))
            .filter(|question| question.is_exam == (purpose == QuestionPool::Exam))
            .collect();
        let interview_ms = record.plan()?.map(|plan| plan.interview_ms);
        let interview_ms = recall_target_ms(interview_ms, now_ms);
        let learner = record.learner()?;
        let attempts = record.counted_attempts()?;
        let taught = TaughtSections::from_attempts(&attempts, &learner, bank);
        let path = PathProgress::from_attempts(&attempts, bank, now_ms);
        let is_on_path =
            purpose == QuestionPool::Practice && lesson.is_none() && path.is_under_way();
        let mut resting = BTreeSet::new();
        if is_on_path {
            candidates.retain(|it| {
                let is_dive = matches!(
                    Syllabus::for_bank(bank).part_for(&it.anchor),
                    LessonPart::DeepDive(_)
                );
                path.has_unlocked(it) || is_dive && taught.covers(&it.anchor)
            });
            let today = local_day_number(now_ms);
            let is_known = |question: &&&Question| {
                let state = learner.state(question);
                state
                    .is_some_and(|it| it.last_right && local_day_number(it.memory.last_ms) == today)
            };
            resting.extend(candidates.iter().filter(is_known).map(|it| it.id));
        }
        let is_untaught = |question: &&&Question| {
            let part = Syllabus::for_bank(bank).part_for(&question.anchor);
            // Practice is also a way to start a lesson, so it may ask about the essentials at any time.
            let is_open =
                purpose != QuestionPool::Exam && part == LessonPart::Essentials(question.lesson);
            learner.state(question).is_none() && !is_open && !taught.covers(&question.anchor)
        };
        let untaught = candidates.iter().filter(is_untaught);
        Ok(Self {
            untaught: untaught.map(|question| question.id).collect(),
            is_on_path,
            resting,
            path: Some(path),
            ..Self::for_learner(candidates, learner, purpose, interview_ms, seed)
        })
    }

    /// Creates a chooser that picks from `candidates`, for a learner whose interview is at the timestamp
    /// `interview_ms`.
    #[must_use]
    pub fn for_learner(
        candidates: Vec<&'a Question>,
        learner: Learner,
        purpose: QuestionPool,
        interview_ms: i64,
        seed: u64,
    ) -> Self {
        Self {
            purpose,
            importances: candidates.iter().map(|it| importance(&it.anchor)).collect(),
            review_values: vec![None; candidates.len()],
            topic_matches: vec![TopicMatch::None; candidates.len()],
            candidates,
            learner,
            interview_ms,
            rng: Rng::from_seed(seed),
            asked: Vec::new(),
            chosen: BTreeSet::new(),
            brings_back: false,
            brought_back: BTreeSet::new(),
            called_for: BTreeMap::new(),
            untaught: BTreeSet::new(),
            is_on_path: false,
            resting: BTreeSet::new(),
            path: None,
        }
    }

    /// Gives priority to the questions related to the exercises in `calls`.
    #[must_use]
    pub fn with_exercise_priorities(self, calls: &[ExerciseCall]) -> Self {
        let called_for = self.candidates.iter().filter_map(|question| {
            let call = calls.iter().find(|call| call.is_for(question))?;
            Some((question.id, call.why.clone()))
        });
        Self {
            called_for: called_for.collect(),
            ..self
        }
    }

    /// Starts with the questions about a topic, which the sections with these `headings` teach.
    #[cfg_attr(
        not(feature = "record"),
        expect(dead_code, reason = "only a terminal takes a topic")
    )]
    pub(crate) fn with_topic_first(mut self, headings: &[String]) -> Self {
        for (question, found) in self.candidates.iter().zip(&mut self.topic_matches) {
            *found = TopicMatch::of(question, headings);
            if *found == TopicMatch::Section {
                self.untaught.remove(&question.id);
            }
        }
        self
    }

    /// Continues a session whose answers are already in the learner model. `asked` lists its questions in order, each
    /// with whether the answer was correct, or `None` if it was skipped.
    #[must_use]
    pub fn resuming(mut self, asked: &[(&'a Question, Option<bool>)]) -> Self {
        for &(question, right) in asked {
            self.chosen.insert(question.id);
            self.resting.remove(&question.id);
            match right {
                Some(right) => self.asked.push((question, right)),
                // A missed question that was then skipped must not come straight back.
                None => self.asked.retain(|(earlier, _)| earlier.id != question.id),
            }
        }
        self
    }

    /// Forces every missed question to be repeated in the same session, after three others. The simulation measures the
    /// cost of this policy.
    #[must_use]
    pub fn with_missed_questions_repeated(self) -> Self {
        Self {
            brings_back: true,
            ..self
        }
    }

    /// Chooses the next question, or returns `None` if the pool has none left.
    pub fn next(&mut self, now_ms: i64) -> Option<Pick<'a>> {
        let (question, reason) = match self.next_missed_question() {
            Some(question) => (question, "you missed it a few questions ago".to_owned()),
            None => {
                let due = match self.purpose {
                    QuestionPool::Review => self.due_questions(now_ms),
                    QuestionPool::Practice | QuestionPool::Exam => BTreeMap::new(),
                };
                let question = self.best_question(&due, now_ms)?;
                let reason = due.get(&question.id).and_then(|it| it.cause.explain());
                let reason = reason.unwrap_or_else(|| self.explain_choice(question, now_ms));
                (question, reason)
            }
        };
        self.chosen.insert(question.id);
        Some(Pick {
            question,
            reason,
            forecast: self.learner.probability_correct(question, now_ms),
        })
    }

    /// Updates the learner model and the session history with an answer to `question`.
    pub fn record_answer(&mut self, question: &Question, right: bool, hints: u32, now_ms: i64) {
        self.learner.record_answer(question, right, hints, now_ms);
        if let Some(path) = &mut self.path {
            path.record_answer(question, right, hints, now_ms);
        }
        if let Some(at) = self.candidates.iter().position(|it| it.id == question.id) {
            self.review_values[at] = None;
            self.asked.push((self.candidates[at], right));
        }
    }

    /// Returns the total number of candidate questions.
    #[must_use]
    pub fn candidate_count(&self) -> usize {
        self.candidates.len() - self.resting.len()
    }

    /// Returns whether the session asks only about the units that the learner has done.
    #[must_use]
    pub fn is_on_path(&self) -> bool {
        self.is_on_path
    }

    /// Returns the number of questions that are due for review and haven't been chosen in this session.
    #[must_use]
    pub fn due_count(&self, now_ms: i64) -> usize {
        let due = self.due_questions(now_ms).into_values();
        let left = due.filter(|it| !self.chosen.contains(&it.question.id));
        let questions = left.flat_map(|it| [Some(it.question), it.then]).flatten();
        BTreeSet::from_iter(questions.map(|it| it.id)).len()
    }

    /// Returns the candidates that a review can ask now.
    fn due_questions(&self, now_ms: i64) -> BTreeMap<Uuid, DueQuestion<'a>> {
        let due = match &self.path {
            Some(path) => path.due_among(&self.candidates, &self.learner, now_ms),
            None => DueQuestion::by_recall(self.candidates.iter().copied(), &self.learner, now_ms),
        };
        due.into_iter().map(|it| (it.question.id, it)).collect()
    }

    /// Returns the learner model, including this session's answers.
    #[must_use]
    pub fn learner(&self) -> &Learner {
        &self.learner
    }

    /// Starts a new day's session. The learner model is kept, and every question becomes eligible again.
    pub fn next_day(&mut self) {
        self.asked.clear();
        self.chosen.clear();
        self.brought_back.clear();
    }

    /// If `brings_back` is set, returns a missed question that is ready to be repeated. Each question is forced back
    /// only once.
    fn next_missed_question(&mut self) -> Option<&'a Question> {
        let missed = self.missed_questions_to_repeat().into_iter();
        let mut missed = missed.filter(|_| self.brings_back);
        missed.find(|question| self.brought_back.insert(question.id))
    }

    /// Returns the questions whose latest answer in this session was wrong and was followed by at least
    /// `OTHERS_BETWEEN` other answers.
    fn missed_questions_to_repeat(&self) -> Vec<&'a Question> {
        let Some(recent) = self.asked.len().checked_sub(OTHERS_BETWEEN) else {
            return Vec::new();
        };
        let is_latest = |place: usize| {
            let id = self.asked[place].0.id;
            self.asked[place + 1..]
                .iter()
                .all(|(later, _)| later.id != id)
        };
        (0..recent)
            .filter(|&place| !self.asked[place].1 && is_latest(place))
            .map(|place| self.asked[place].0)
            .collect()
    }

    fn best_question(
        &mut self,
        due: &BTreeMap<Uuid, DueQuestion<'a>>,
        now_ms: i64,
    ) -> Option<&'a Question> {
        let crowded = self.overrepresented_lesson();
        let again: BTreeSet<Uuid> = match self.purpose {
            QuestionPool::Exam => BTreeSet::new(),
            // With so few questions, repeating the misses would never let the session run out.
            _ if self.is_on_path => BTreeSet::new(),
            _ => self
                .missed_questions_to_repeat()
                .iter()
                .map(|question| question.id)
                .collect(),
        };
        let is_prediction = |question: &Question| matches!(question.body, Body::Predict { .. });
        let needs_prediction = self.asked.len() >= BEFORE_PREDICTION
            && !self.asked.iter().any(|(asked, _)| is_prediction(asked));
        let has_taught_left = self.purpose != QuestionPool::Review
            && !self.untaught.is_empty()
            && self.candidates.iter().any(|question| {
                let id = &question.id;
                self.learner.state(question).is_none()
                    && !self.untaught.contains(id)
                    && !self.chosen.contains(id)
            });
        let mut best: Option<(Score, &Question)> = None;
        for at in 0..self.candidates.len() {
            let question = self.candidates[at];
            let is_over = self.chosen.contains(&question.id) && !again.contains(&question.id);
            if is_over
                || self.resting.contains(&question.id)
                || (has_taught_left
                    && self.untaught.contains(&question.id)
                    && !again.contains(&question.id))
                || (self.purpose == QuestionPool::Review && !due.contains_key(&question.id))
            {
                continue;
            }
            let luck = 1.0 + JITTER * (2.0 * self.rng.unit() - 1.0);
            let mut importance = self.importances[at];
            if needs_prediction && is_prediction(question) {
                importance *= CALLED_FOR;
            }
            let score = Score {
                topic_match: self.topic_matches[at],
                has_room: crowded != Some(question.lesson),
                urgency: due.get(&question.id).map_or(0, |it| it.cause.urgency()),
                worth: luck * self.question_value(at, importance, now_ms),
            };
            if best.is_none_or(|(most, _)| score > most) {
                best = Some((score, question));
            }
        }
        best.map(|(_, question)| question)
    }

    fn question_value(&mut self, at: usize, importance: f64, now_ms: i64) -> f64 {
        let question = self.candidates[at];
        match self.purpose {
            // Every learner gets the same exam questions. Those asked in an earlier exam come last.
            QuestionPool::Exam => match self.learner.state(question) {
                Some(_) => ASKED_BEFORE,
                None => 1.0,
            },
            QuestionPool::Practice | QuestionPool::Review => {
                let call = match self.called_for.contains_key(&question.id) {
                    true => CALLED_FOR,
                    false => self.new_question_weight(question),
                };
                call * importance * self.gain_per_minute(at, now_ms)
            }
        }
    }

    fn gain_per_minute(&mut self, at: usize, now_ms: i64) -> f64 {
        if let Some((then_ms, value)) = self.review_values[at]
            && now_ms.abs_diff(then_ms) <= REVIEW_VALUE_AGE_MS_MAX
        {
            return value;
        }
        let question = self.candidates[at];
        let is_new = self.learner.state(question).is_none();
        let value = question_value(&self.learner, question, is_new, now_ms, self.interview_ms);
        self.review_values[at] = (!is_new).then_some((now_ms, value));
        value
    }

    /// Returns a weight from 0 to 1 that holds back unseen questions. Lessons are introduced in order, and each starts
    /// with its easier questions.
    fn new_question_weight(&self, question: &Question) -> f64 {
        if self.purpose == QuestionPool::Review || self.learner.state(question).is_some() {
            return 1.0;
        }
        let is_met = |lesson: u8| self.learner.lesson(lesson).answers >= ANSWERS_TO_OPEN;
        let open = (1..question.lesson)
            .rev()
            .find(|&lesson| is_met(lesson))
            .map_or(1, |last| last + 1);
        let beyond = i32::from(question.lesson.saturating_sub(open));
        let early = i32::from(question.difficulty > HARD_ABOVE && !is_met(question.lesson));
        let steps = if is_met(question.lesson) {
            0
        } else {
            beyond + early
        };
        NOT_OPEN.powi(steps)
    }

    /// Returns the lesson of the last `IN_A_ROW_MAX` questions, if they all came from the same one.
    fn overrepresented_lesson(&self) -> Option<u8> {
        let recent = self.asked.len().checked_sub(IN_A_ROW_MAX)?;
        let mut lessons = self.asked[recent..]
            .iter()
            .map(|(question, _)| question.lesson);
        let first = lessons.next()?;
        lessons.all(|lesson| lesson == first).then_some(first)
    }

    fn explain_choice(&self, question: &Question, now_ms: i64) -> String {
        match self.learner.state(question) {
            _ if self.purpose == QuestionPool::Exam => "it was reserved for the exam".to_owned(),
            None => match self.called_for.get(&question.id) {
                Some(why) => format!("new, {why}"),
                None => "new".to_owned(),
            },
            Some(_) if self.asked.iter().any(|(asked, _)| asked.id == question.id) => {
                "you missed it a few questions ago".to_owned()
            }
            Some(state) if !state.last_right => "you missed it last time".to_owned(),
            Some(state) => {
                let recall = (100.0 * state.memory.recall(now_ms)).floor();
                format!("your estimated recall has fallen to {recall}%")
            }
        }
    }
}

/// Returns the timestamp for which to optimize recall. This is the interview, or three weeks from now if the interview
/// is unset or past. Only the interview's date is known, so it counts as upcoming for that whole day.
#[must_use]
pub fn recall_target_ms(interview_ms: Option<i64>, now_ms: i64) -> i64 {
    match interview_ms {
        Some(interview_ms) if is_upcoming(interview_ms, now_ms) => interview_ms.max(now_ms),
        _ => now_ms.saturating_add(USUAL_DAYS * DAY_MS),
    }
}
