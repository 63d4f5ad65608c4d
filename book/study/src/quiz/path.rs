//! The call that reports the learner's place on the path.

#[cfg(test)]
mod learner;
#[cfg(test)]
mod tests;

use kvorum_labs::Declined;
use kvorum_quiz::design_challenges::challenge_outlines;
use kvorum_quiz::lesson_title;
use kvorum_quiz::path::{PathProgress, Unit, UnitState, UnitStatus, units};
use serde::Serialize;

use super::cards::LearnerBoard;
use super::schedule::PathSchedule;
use super::{StudyContext, overview, store_error};

/// `carts`, `orders` or `cache`.
type StoreName = &'static str;

/// The response to the `path` call.
#[derive(Serialize)]
pub(super) struct StudyPath {
    /// Whether the learner has neither studied nor made a plan.
    is_new: bool,
    /// The number of learned units.
    learned: usize,
    /// The length of Review's queue.
    due: usize,
    /// The number of cards that are due.
    due_cards: usize,
    /// Of the `answers` cards that the finished units have, the number that the learner can say in full.
    can_say: usize,
    answers: usize,
    board: LearnerBoard,
    units: Vec<PathUnit>,
    lessons: Vec<PathLesson>,
    /// The ID of the puzzle that a review ends with.
    puzzle: Option<&'static str>,
    #[serde(flatten)]
    schedule: PathSchedule,
}

#[derive(Serialize)]
struct PathUnit {
    id: &'static str,
    /// Its position on the path, starting at 1.
    number: u8,
    lesson: u8,
    title: &'static str,
    href: String,
    minutes: u32,
    /// Whether it is on the two-hour path.
    is_short: bool,
    /// The store that it shows.
    store: StoreName,
    state: UnitState,
    status: UnitStatus,
    /// Whether it is ticked off. Answers in practice can make it learned before that.
    is_done: bool,
    /// Whether today's plan has it.
    is_today: bool,
    challenges: Vec<PathChallenge>,
}

#[derive(Serialize)]
struct PathChallenge {
    id: &'static str,
    title: &'static str,
    is_passed: bool,
}

#[derive(Serialize)]
struct PathLesson {
    lesson: u8,
    title: &'static str,
    href: String,
}

impl PathUnit {
    fn new(unit: &'static Unit, progress: &PathProgress, is_today: bool) -> Self {
        let challenges = unit.challenges().filter_map(|id| {
            let outline = challenge_outlines().iter().find(|it| it.id == id)?;
            Some(PathChallenge {
                id,
                title: &outline.title,
                is_passed: progress.has_passed(id),
            })
        });
        Self {
            id: &unit.id,
            number: unit.number,
            lesson: unit.lesson,
            title: &unit.title,
            href: unit.href(),
            minutes: unit.minutes,
            is_short: unit.is_short,
            store: &unit.store,
            state: progress.state(unit),
            status: progress.status(unit),
            is_done: progress.is_done(unit),
            is_today,
            challenges: challenges.collect(),
        }
    }
}

fn path_lessons() -> Vec<PathLesson> {
    let lessons = units().chunk_by(|one, next| one.lesson == next.lesson);
    let lessons = lessons.map(|own| PathLesson {
        lesson: own[0].lesson,
        title: lesson_title(own[0].lesson).unwrap_or_default(),
        href: format!("{}.html", own[0].page),
    });
    lessons.collect()
}

pub(super) fn load_progress(context: &StudyContext<'_>) -> Result<PathProgress, Declined> {
    PathProgress::load(context.store, context.bank, context.now_ms).map_err(store_error)
}

pub(super) fn describe_path(context: &StudyContext<'_>) -> Result<StudyPath, Declined> {
    let progress = load_progress(context)?;
    let figure = progress.figure(context.store, context.bank);
    let figure = figure.map_err(store_error)?;
    let settings = context.store.plan().map_err(store_error)?;
    let schedule = overview::plan_json(context)?;
    let units = units().iter().map(|unit| {
        let is_today = schedule
            .today
            .iter()
            .any(|task| task.unit == Some(&unit.id));
        PathUnit::new(unit, &progress, is_today)
    });
    Ok(StudyPath {
        is_new: progress.is_new() && settings.is_none(),
        learned: figure.learned,
        due: figure.due,
        due_cards: figure.due_cards,
        can_say: figure.can_say,
        answers: figure.answers,
        board: LearnerBoard::load(context, &progress)?,
        units: units.collect(),
        lessons: path_lessons(),
        puzzle: progress.due_puzzle(),
        schedule,
    })
}
