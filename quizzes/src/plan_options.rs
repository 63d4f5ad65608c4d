//! Saves which optional parts the study plan includes: the short path, the coding round, the project, the level and the branch.
//! Each choice is an entry in the answer log, like a lesson's read mark, so every store keeps it and an export carries it.

use crate::cards::Branch;
use crate::store::{AttemptFilter, RecordError, StudyStore};
use crate::syllabus::DeepDive;
use crate::{Attempt, AttemptKind, LESSON_COUNT, STAFF_CHAPTER};

const CODING_ROUND_ITEM: &str = "plan/coding-round";
const PROJECT_ITEM: &str = "plan/project";
const SHORT_PATH_ITEM: &str = "plan/short-path";
const STAFF_LEVEL_ITEM: &str = "plan/staff-level";
const MID_LEVEL_ITEM: &str = "plan/mid-level";
const RAFT_BRANCH_ITEM: &str = "plan/raft-branch";

/// The seniority that the learner is interviewing for.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, serde::Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum PlanLevel {
    /// The plan has no deep dives.
    Mid,
    /// The plan adds the deep dives for senior interviews.
    #[default]
    Senior,
    /// The plan adds the other deep dives, and the staff-level chapter.
    Staff,
}

impl PlanLevel {
    /// All levels, from the lowest to the highest.
    pub const ALL: [Self; 3] = [Self::Mid, Self::Senior, Self::Staff];

    /// Returns the name that commands and pages use.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Mid => "mid",
            Self::Senior => "senior",
            Self::Staff => "staff",
        }
    }

    /// Returns the level with this name, if there is one.
    #[must_use]
    pub fn from_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|level| level.name() == name)
    }

    pub(crate) fn includes_lesson(self, lesson: u8) -> bool {
        lesson != STAFF_CHAPTER || self == Self::Staff
    }

    pub(crate) fn includes(self, dive: &DeepDive) -> bool {
        match self {
            Self::Mid => false,
            Self::Senior => !dive.is_staff && self.includes_lesson(dive.lesson),
            Self::Staff => true,
        }
    }
}

/// Returns the level that the learner is preparing for.
///
/// # Errors
/// Returns [`RecordError`] if the store can't be read.
pub fn plan_level(store: &dyn StudyStore) -> Result<PlanLevel, RecordError> {
    Ok(match is_staff_level_planned(store)? {
        true => PlanLevel::Staff,
        false if is_option_enabled(store, MID_LEVEL_ITEM)? => PlanLevel::Mid,
        false => PlanLevel::Senior,
    })
}

/// Sets the level that the learner is preparing for. Their answers are kept.
///
/// # Errors
/// Returns [`RecordError`] if the choice can't be saved.
pub fn set_plan_level(
    store: &dyn StudyStore,
    level: PlanLevel,
    at_ms: i64,
) -> Result<(), RecordError> {
    save_option(store, MID_LEVEL_ITEM, level == PlanLevel::Mid, at_ms)?;
    save_option(store, STAFF_LEVEL_ITEM, level == PlanLevel::Staff, at_ms)
}

/// Returns whether `attempt` only saves one of these choices, and so isn't a study activity.
pub(crate) fn is_plan_option(attempt: &Attempt) -> bool {
    attempt.kind == AttemptKind::Poll
        && [
            CODING_ROUND_ITEM,
            PROJECT_ITEM,
            SHORT_PATH_ITEM,
            STAFF_LEVEL_ITEM,
            MID_LEVEL_ITEM,
            RAFT_BRANCH_ITEM,
        ]
        .contains(&attempt.item.as_str())
}

pub(crate) fn is_coding_round_choice(attempt: &Attempt) -> bool {
    attempt.kind == AttemptKind::Poll && attempt.item == CODING_ROUND_ITEM
}

/// Returns whether the learner has only two hours, so that the plan starts with the short path. It is off by default.
///
/// # Errors
/// Returns [`RecordError`] if the store can't be read.
pub fn is_short_path(store: &dyn StudyStore) -> Result<bool, RecordError> {
    is_option_enabled(store, SHORT_PATH_ITEM)
}

/// Chooses the short path, or the whole one.
///
/// # Errors
/// Returns [`RecordError`] if the choice can't be saved.
pub fn set_short_path(
    store: &dyn StudyStore,
    is_short: bool,
    at_ms: i64,
) -> Result<(), RecordError> {
    save_option(store, SHORT_PATH_ITEM, is_short, at_ms)
}

/// Returns whether the learner has added the coding round to the plan. It is off by default.
///
/// # Errors
/// Returns [`RecordError`] if the store can't be read.
pub fn plans_coding_round(store: &dyn StudyStore) -> Result<bool, RecordError> {
    is_option_enabled(store, CODING_ROUND_ITEM)
}

/// Adds the coding round to the plan, or removes it.
///
/// # Errors
/// Returns [`RecordError`] if the choice can't be saved.
pub fn set_coding_round(
    store: &dyn StudyStore,
    is_planned: bool,
    at_ms: i64,
) -> Result<(), RecordError> {
    save_option(store, CODING_ROUND_ITEM, is_planned, at_ms)
}

/// Returns whether the learner has added the project to the plan. It is off by default.
///
/// # Errors
/// Returns [`RecordError`] if the store can't be read.
pub fn is_project_planned(store: &dyn StudyStore) -> Result<bool, RecordError> {
    is_option_enabled(store, PROJECT_ITEM)
}

/// Adds the project to the plan, or removes it.
///
/// # Errors
/// Returns [`RecordError`] if the choice can't be saved.
pub fn set_project_planned(
    store: &dyn StudyStore,
    is_planned: bool,
    at_ms: i64,
) -> Result<(), RecordError> {
    save_option(store, PROJECT_ITEM, is_planned, at_ms)
}

/// Returns whether the learner is preparing for a staff interview. It is off by default.
///
/// # Errors
/// Returns [`RecordError`] if the store can't be read.
pub fn is_staff_level_planned(store: &dyn StudyStore) -> Result<bool, RecordError> {
    is_option_enabled(store, STAFF_LEVEL_ITEM)
}

/// Returns the answer that the learner rehearses. It is Dynamo, which the units build, until they choose Raft.
///
/// # Errors
/// Returns [`RecordError`] if the store can't be read.
pub fn chosen_branch(store: &dyn StudyStore) -> Result<Branch, RecordError> {
    Ok(match is_option_enabled(store, RAFT_BRANCH_ITEM)? {
        true => Branch::Raft,
        false => Branch::Dynamo,
    })
}

/// Chooses the answer that the run-through, the board and the plan's mock interview follow.
///
/// # Errors
/// Returns [`RecordError`] if the choice can't be saved.
pub fn choose_branch(
    store: &dyn StudyStore,
    branch: Branch,
    at_ms: i64,
) -> Result<(), RecordError> {
    save_option(store, RAFT_BRANCH_ITEM, branch == Branch::Raft, at_ms)
}

/// Returns a test for the lessons that a session covers: the one that was `requested`, or else all of the learner's level.
pub(crate) fn lesson_filter(
    store: &dyn StudyStore,
    requested: Option<u8>,
) -> Result<impl Fn(u8) -> bool, RecordError> {
    let is_staff = is_staff_level_planned(store)?;
    Ok(move |lesson| match requested {
        Some(requested) => lesson == requested,
        None => is_staff || lesson != STAFF_CHAPTER,
    })
}

fn is_option_enabled(store: &dyn StudyStore, item: &str) -> Result<bool, RecordError> {
    let choices = store.attempts(&AttemptFilter {
        kind: Some(AttemptKind::Poll),
        item: Some(item.to_owned()),
        ..AttemptFilter::default()
    })?;
    let latest = choices.iter().max_by_key(|choice| choice.attempt.at_ms);
    Ok(latest.is_some_and(|choice| choice.attempt.right))
}

fn save_option(
    store: &dyn StudyStore,
    item: &str,
    is_planned: bool,
    at_ms: i64,
) -> Result<(), RecordError> {
    if is_option_enabled(store, item)? != is_planned {
        store.append(&Attempt {
            right: is_planned,
            ..Attempt::new(AttemptKind::Poll, item, LESSON_COUNT, at_ms)
        })?;
    }
    Ok(())
}
