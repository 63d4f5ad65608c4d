//! Tracks the learner's progress through the exercises and recommends the next one.

use std::collections::BTreeMap;
use std::io::Write as _;
use std::path::Path;

use kvorum_book::exercise_outlines;
use kvorum_course::exercise::{Card, Exercise, Language, Workshop, coding_round, exercises};
use kvorum_course::exercise::{is_in_lesson, store_track};
use kvorum_quiz::choose::ExerciseCall;
use kvorum_quiz::learner::ItemState;
use kvorum_quiz::plan::Offer;
use kvorum_quiz::{AttemptKind, Record};

use super::InputMode;
use crate::console::terminal::{COMMAND, Terminal};
use crate::exit::Stop;
use crate::study::record;

/// Exercises above this difficulty are recommended only after the easier ones.
const HARD_ABOVE: u8 = 3;
/// The minimum number of a lesson's questions that the learner must have seen before the lesson can count as weak.
const MET_MIN: u32 = 4;
/// A lesson is weak if the fraction of correct answers is below this threshold.
const WEAK_BELOW: f64 = 0.6;

/// The learner's results for exercises, bug hunts and lessons, read from the progress database.
#[derive(Debug, Default)]
pub(crate) struct CourseLearner {
    items: BTreeMap<String, ItemState>,
    /// For each lesson, the number of practice questions answered, and of those whose latest answer was correct.
    scores: BTreeMap<u8, (u32, u32)>,
    plans_coding_round: bool,
}

/// The state of all exercises, based on the progress database and the learner's exercise folder.
#[derive(Debug, Default)]
pub(super) struct Course {
    learner: CourseLearner,
    begun: Vec<&'static str>,
}

/// The learner's status in one exercise.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum CourseState {
    Open,
    Begun,
    Passed,
}

/// The recommended next exercise, with the reason for the recommendation.
#[derive(Clone, Debug)]
pub(super) struct CourseNext {
    pub(super) exercise: &'static Exercise,
    why: String,
}

impl CourseLearner {
    /// Reads the progress database. If the database doesn't exist, returns an empty result without creating it.
    pub(crate) fn load(db: Option<&Path>, terminal: &mut Terminal) -> Result<Self, Stop> {
        if !record::path(db)?.exists() {
            return Ok(Self::default());
        }
        let record = record::open_to_read(db, terminal)?;
        let learner = record.learner().map_err(record::database_error)?;
        let mut scores = BTreeMap::new();
        for question in record::bank()?.questions().iter().filter(|it| !it.is_exam) {
            if let Some(state) = learner.state(question) {
                let (seen, known) = scores.entry(question.lesson).or_insert((0, 0));
                *seen += 1;
                *known += u32::from(state.last_right);
            }
        }
        let items = record.items(AttemptKind::Exercise);
        Ok(Self {
            items: items.map_err(record::database_error)?,
            scores,
            plans_coding_round: kvorum_quiz::plans_coding_round(&record)
                .map_err(record::database_error)?,
        })
    }

    /// Returns whether the learner has ever passed this exercise or bug hunt.
    pub(crate) fn has_passed(&self, item: &str) -> bool {
        self.items.get(item).is_some_and(ItemState::was_right)
    }

    /// Returns the learner's quiz score as text if the lesson is weak, or `None` otherwise.
    pub(crate) fn describe_score_if_weak(&self, lesson: u8) -> Option<String> {
        let (seen, known) = self.scores.get(&lesson)?;
        let is_weak = *seen >= MET_MIN && f64::from(*known) < WEAK_BELOW * f64::from(*seen);
        is_weak.then(|| format!("{known} of {seen} questions correct"))
    }
}

impl Course {
    /// Reads the progress database and the exercise folder, without creating either of them.
    pub(super) fn load(
        workshop: &Workshop,
        db: Option<&Path>,
        terminal: &mut Terminal,
    ) -> Result<Self, Stop> {
        let has_file = |exercise: &&Exercise| {
            let mut languages = Language::ALL.into_iter();
            languages.any(|language| workshop.file(exercise, language).is_file())
        };
        let begun = exercises().iter().filter(has_file);
        Ok(Self {
            begun: begun.map(|exercise| exercise.card.id.as_str()).collect(),
            learner: CourseLearner::load(db, terminal)?,
        })
    }

    pub(super) fn exercise_status(&self, card: &Card) -> CourseState {
        let is_tried = self.learner.items.contains_key(&card.id);
        match is_tried || self.begun.contains(&card.id.as_str()) {
            _ if self.learner.has_passed(&card.id) => CourseState::Passed,
            true => CourseState::Begun,
            false => CourseState::Open,
        }
    }

    /// Returns the number of exercises that the learner has passed.
    pub(super) fn passed_count(&self) -> usize {
        let passed =
            |exercise: &&Exercise| self.exercise_status(&exercise.card) == CourseState::Passed;
        exercises().iter().filter(passed).count()
    }

    /// Returns the first prerequisite of `card` that the learner hasn't passed yet.
    pub(super) fn missing_prerequisite(&self, card: &Card) -> Option<&'static Card> {
        let mut all = exercises().iter().map(|exercise| &exercise.card);
        all.find(|other| {
            card.builds_on.contains(&other.id) && self.exercise_status(other) != CourseState::Passed
        })
    }

    /// Returns the learner's quiz score as text if the lesson is weak, or `None` otherwise.
    pub(super) fn describe_score_if_weak(&self, lesson: u8) -> Option<String> {
        self.learner.describe_score_if_weak(lesson)
    }

    /// Returns the track that the learner is following, with its name, starting after `this`. That is the track of
    /// `this` if it has only one. Otherwise, it is the coding round if the plan has it, and else "Write your store".
    fn current_track(&self, this: Option<&Exercise>) -> (&'static str, Vec<&'static Exercise>) {
        let position = |track: &[&Exercise]| {
            let this = this?;
            track.iter().position(|one| one.card.id == this.card.id)
        };
        let mut tracks = [
            ("\"Write your store\"", store_track()),
            ("the coding round", coding_round()),
        ];
        if self.learner.plans_coding_round {
            tracks.reverse();
        }
        tracks.sort_by_key(|(_, track)| position(track).is_none());
        let [(name, mut track), _] = tracks;
        let done = position(&track).unwrap_or(0);
        track.rotate_left(done);
        (name, track)
    }

    /// Recommends the exercise to do after `this`. Started exercises come first, then the rest of the track of `this`,
    /// exercises from weak lessons, and the learner's current track. The others follow in course order, with the hard
    /// exercises and those beyond the lessons last.
    pub(super) fn recommend_next(&self, this: Option<&Exercise>) -> Option<CourseNext> {
        let (track_name, track) = self.current_track(this);
        let position = |one: &Exercise| track.iter().position(|it| it.card.id == one.card.id);
        let is_on_track = this.and_then(position).is_some();
        let this = this.map(|this| this.card.id.as_str());
        let is_open = |exercise: &&Exercise| {
            let card = &exercise.card;
            this != Some(&card.id)
                && self.exercise_status(card) != CourseState::Passed
                && self.missing_prerequisite(card).is_none()
        };
        let is_weak = |one: &Exercise| {
            is_in_lesson(one) && self.describe_score_if_weak(one.card.lesson()).is_some()
        };
        let exercise = exercises().iter().filter(is_open).min_by_key(|exercise| {
            let card = &exercise.card;
            (
                self.exercise_status(card) != CourseState::Begun,
                is_on_track || !is_weak(exercise),
                position(exercise).unwrap_or(usize::MAX),
                !is_in_lesson(exercise),
                !is_weak(exercise),
                card.difficulty > HARD_ABOVE,
                card.lesson(),
                card.difficulty,
            )
        })?;
        let card = &exercise.card;
        let lesson = card.lesson();
        let why = match (
            self.exercise_status(card),
            self.describe_score_if_weak(lesson),
            &card.builds_on[..],
        ) {
            (CourseState::Begun, ..) => "which you already started".to_owned(),
            _ if position(exercise).is_some() && (is_on_track || !is_weak(exercise)) => {
                format!("the next one in {track_name}")
            }
            (_, Some(weakness), _) => {
                format!("because lesson {lesson} needs practice ({weakness})")
            }
            (_, _, [.., other]) if Some(other.as_str()) == this => {
                "which builds on this one".to_owned()
            }
            _ => format!("the easiest one left in lesson {lesson}"),
        };
        Some(CourseNext { exercise, why })
    }
}

/// Returns the topics that the quiz should ask about more often. They come from the exercises whose latest check failed
/// or used hints.
pub(crate) fn priority_topics(record: &Record) -> Result<Vec<ExerciseCall>, Stop> {
    kvorum_quiz::exercise::priority_topics(record, &exercise_outlines())
        .map_err(record::database_error)
}

/// Returns the unfinished exercises whose prerequisites are met, for the study plan. If the plan has the coding round,
/// that whole track comes first.
pub(crate) fn available_exercises(
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<Vec<Offer>, Stop> {
    let course = Course::load(&super::open_workspace()?, db, terminal)?;
    Ok(kvorum_quiz::exercise::available_exercises(
        &exercise_outlines(),
        course.learner.plans_coding_round,
        |id| course.learner.has_passed(id),
        |id| course.learner.items.contains_key(id) || course.begun.contains(&id),
    ))
}

/// Prints the recommended next exercise and how to start it.
pub(super) fn print_next_exercise(
    next: Option<&CourseNext>,
    asking: InputMode,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    let Some(CourseNext { exercise, why }) = next else {
        writeln!(terminal, "You have passed every exercise.")?;
        return terminal.suggest_command("Next: the final exam, ", "kvorum quiz --exam");
    };
    let card = &exercise.card;
    let text = format!("Next: {} {}, {why}.", card.number, card.title);
    terminal.print_prose(&text)?;
    match asking {
        InputMode::ByCommand => {
            terminal
                .suggest_command("      ", &format!("kvorum exercise start {}", card.number))?;
        }
        InputMode::ByKey => writeln!(terminal, "      Press {COMMAND}n{COMMAND:#}.")?,
    }
    Ok(())
}
