//! The released progress report, with its estimated exam score. `kvorum progress --json` still has these fields.

use std::collections::BTreeMap;

use serde::Serialize;

use super::readiness::{Readiness, ReadinessInputs};
use crate::bank::Bank;
use crate::error::QuizError;
use crate::learner::Learner;
use crate::lesson::{STAFF_CHAPTER, lesson_title};
use crate::plan::{Offer, StudyPlan};
use crate::plan_options::bank_for_level;
use crate::progress::render::{describe_status, render_next_step, render_weak_topics};
use crate::progress::{NextStep, ProgressReport, StudyHistory, WeakMisconception, WeakTopic};
use crate::screen_text::{ScreenText, to_percent};
use crate::store::{AttemptKind, Calibration, DayCount, InterviewPlan, LessonCount, StudyStore};

/// The learner's progress report, which is rendered as text or serialized as JSON.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Progress {
    /// The learner's expected score right now on an exam of unseen questions.
    pub readiness: Readiness,
    /// The number of first answers that `readiness` is based on. With none, it is a default estimate for a typical
    /// learner.
    pub measured: u32,
    /// The lesson whose questions would improve readiness most, or `None` if no question is new or due.
    pub raises: Option<Raise>,
    /// The current interview date and daily study time, if the learner has set them.
    pub plan: Option<InterviewPlan>,
    /// The number of questions that are due for review.
    pub due: u32,
    /// The study streak and recent daily answer counts.
    pub trend: Trend,
    /// A comparison of the predicted and actual rates of correct answers.
    pub calibration: Vec<Calibration>,
    /// The progress in each lesson that has questions or answers, in lesson order.
    pub lessons: Vec<LessonProgress>,
    /// The misconceptions that the latest answers still reveal, most frequent first.
    pub weak: Vec<WeakMisconception>,
    /// The study plan's next step.
    pub next: NextStep,
}

/// The learner's progress in one lesson.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct LessonProgress {
    /// The lesson number.
    pub lesson: u8,
    /// The lesson's title.
    pub title: &'static str,
    /// The learner's expected score right now on unseen exam questions about this lesson.
    pub readiness: Readiness,
    /// The number of questions that are due for review.
    pub due: u32,
    /// The number of practice questions in the lesson, which excludes exam questions.
    pub questions: u32,
    /// The number of practice questions answered at least once.
    pub seen: u32,
    /// The number of practice questions whose latest answer was correct.
    pub known: u32,
    /// The total number of quiz answers, including repeats.
    pub asked: u32,
    /// The total number of correct quiz answers.
    pub right: u32,
    /// The number of exercises attempted.
    pub exercises_tried: u32,
    /// The number of exercises passed.
    pub exercises_passed: u32,
    /// The time spent on the lesson's exercises, in minutes.
    pub exercise_minutes: u64,
    /// The time of the latest answer or exercise check, in milliseconds since the Unix epoch.
    pub last_ms: Option<i64>,
}

/// The learner's study streak and recent daily answer counts.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Trend {
    /// The number of consecutive days with at least one answer, ending today or yesterday.
    pub streak_days: u32,
    /// The counts for each day of the last four weeks, oldest first. Days without answers have zero counts.
    pub days: Vec<DayCount>,
}

impl Trend {
    fn from_history(history: &StudyHistory) -> Self {
        let days = history.days.iter().map(|it| DayCount {
            day: it.day,
            answers: it.answers,
            right: it.right,
        });
        Self {
            streak_days: history.streak_days,
            days: days.collect(),
        }
    }
}

/// The lesson whose questions would improve the learner's readiness most.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Raise {
    /// The lesson number.
    pub lesson: u8,
    /// The number of the lesson's questions that are new or due for review.
    pub questions: u32,
    /// The expected increase in the overall exam score from learning those questions, from 0 to 1.
    pub gain: f64,
    /// The command to run.
    pub command: String,
}

impl Progress {
    /// Computes the learner's progress as of `now_ms`, with a next step that is never an exercise.
    ///
    /// # Errors
    /// Returns [`QuizError::Record`] if the progress database can't be read.
    pub fn gather(record: &dyn StudyStore, bank: &Bank, now_ms: i64) -> Result<Self, QuizError> {
        Self::with_offers(record, bank, now_ms, &[])
    }

    /// Computes the learner's progress as of `now_ms`. The next step comes from the study plan, which chooses its
    /// exercises from `offers`.
    ///
    /// # Errors
    /// Returns [`QuizError::Record`] if the progress database can't be read.
    pub fn with_offers(
        record: &dyn StudyStore,
        bank: &Bank,
        now_ms: i64,
        offers: &[Offer],
    ) -> Result<Self, QuizError> {
        let learner = record.learner()?;
        let report = ProgressReport::load(record, bank, now_ms)?;
        let quiz = index_by_lesson(record.lesson_counts(AttemptKind::Quiz)?);
        let exercises = index_by_lesson(record.lesson_counts(AttemptKind::Exercise)?);
        let planned = &*bank_for_level(record, bank)?;
        let due = report.path.due_questions(planned, &learner);
        // Below the staff level, that chapter has a row if the learner has tried it, but it affects nothing else.
        let is_extra = |lesson| lesson == STAFF_CHAPTER && !planned.lessons().contains(&lesson);
        let mut numbers = planned.lessons();
        numbers.extend(quiz.keys().chain(exercises.keys()));
        let mut lessons = Vec::new();
        for lesson in numbers {
            let Some(title) = lesson_title(lesson) else {
                continue;
            };
            let mut progress = LessonProgress {
                lesson,
                title,
                ..LessonProgress::from_questions(lesson, bank, &learner, now_ms)
            };
            if let Some(quiz) = quiz.get(&lesson) {
                (progress.asked, progress.right) = (quiz.asked, quiz.right);
                progress.last_ms = Some(quiz.last_ms);
            }
            if let Some(exercises) = exercises.get(&lesson) {
                progress.exercises_tried = exercises.distinct;
                progress.exercises_passed = exercises.ever_known;
                progress.exercise_minutes = record.exercise_ms(lesson)?.div_ceil(60_000);
                progress.last_ms = progress.last_ms.max(Some(exercises.last_ms));
            }
            progress.last_ms = progress.last_ms.map(|last_ms| last_ms.min(now_ms));
            progress.due = due.iter().map(|it| u32::from(it.lesson == lesson)).sum();
            lessons.push(progress);
        }
        let counted = &lessons[..lessons.partition_point(|row| !is_extra(row.lesson))];
        let plan = record.plan()?;
        let misconceptions = report.weak.into_iter().filter(|it| it.is_misconception);
        Ok(Self {
            readiness: Readiness::for_learner(&learner, planned, None, now_ms),
            measured: learner.course().answers,
            raises: most_improvable_lesson(&learner, planned, counted, now_ms),
            plan,
            due: lessons.iter().map(|lesson| lesson.due).sum(),
            trend: Trend::from_history(&report.history),
            calibration: record.calibration()?,
            next: StudyPlan::current(record, planned, now_ms, offers)?.next_step(),
            weak: Vec::from_iter(misconceptions.map(|it| it.mistake)),
            lessons,
        })
    }
}

fn index_by_lesson(counts: Vec<LessonCount>) -> BTreeMap<u8, LessonCount> {
    counts
        .into_iter()
        .map(|count| (count.lesson, count))
        .collect()
}

impl LessonProgress {
    /// Computes a lesson's readiness and question counts, using only the questions that are still in the bank.
    fn from_questions(lesson: u8, bank: &Bank, learner: &Learner, now_ms: i64) -> Self {
        let mut progress = Self {
            readiness: Readiness::for_learner(learner, bank, Some(lesson), now_ms),
            ..Self::default()
        };
        for question in bank.lesson_questions(lesson) {
            if question.is_exam {
                continue;
            }
            progress.questions += 1;
            if let Some(state) = learner.state(question) {
                progress.seen += 1;
                progress.known += u32::from(state.last_right);
            }
        }
        progress
    }
}

/// Renders a report that was gathered at `now_ms`. [`crate::render_progress`] shows the path instead.
#[must_use]
pub fn render_report(progress: &Progress, now_ms: i64, width: usize, colour: bool) -> String {
    let mut text = ScreenText::new(width, colour);
    let Readiness { share, low, high } = progress.readiness;
    let [share, low, high] = [share, low, high].map(to_percent);
    let (due, streak_days) = (progress.due as usize, progress.trend.streak_days);
    text.push_heading(&format!(
        "Estimated exam score: {share}% (90% interval: {low} to {high}%)"
    ));
    text.push_paragraphs(&describe_status(
        progress.plan,
        Some(due),
        streak_days,
        now_ms,
    ))
    .push_raw("\n");
    for row in &progress.lessons {
        let (share, known, all) = (to_percent(row.readiness.share), row.known, row.questions);
        let line = format!("{}: {share}%, {known}/{all} known", row.title);
        text.push_indented(&format!("{:>3} ", row.lesson), "    ", &line);
    }
    let weak = progress.weak.iter().map(|it| WeakTopic {
        mistake: it.clone(),
        is_misconception: true,
    });
    render_weak_topics(&mut text, &Vec::from_iter(weak));
    render_next_step(&mut text, &progress.next);
    text.into_text()
}

/// Finds the lesson that would improve readiness most if the learner knew all its questions. The earliest lesson wins a
/// tie.
fn most_improvable_lesson(
    learner: &Learner,
    bank: &Bank,
    lessons: &[LessonProgress],
    now_ms: i64,
) -> Option<Raise> {
    let share = |grounds: ReadinessInputs| Readiness::from_lesson_inputs(bank, &[grounds]).share;
    let raises = lessons.iter().map(|lesson| {
        let grounds = ReadinessInputs::for_learner(learner, bank, lesson.lesson, now_ms);
        Raise {
            lesson: lesson.lesson,
            questions: (lesson.questions - lesson.seen + lesson.due).min(lesson.questions),
            gain: (share(grounds.with_min_recall(1.0)) - share(grounds)) / lessons.len() as f64,
            command: format!("kvorum quiz --lesson {}", lesson.lesson),
        }
    });
    let open = raises.filter(|raise| raise.questions > 0);
    open.reduce(|best, next| if next.gain > best.gain { next } else { best })
}
