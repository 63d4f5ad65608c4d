//! Records the drills in which the learner draws a store from memory, and schedules the store's parts.
//!
//! A drill saves one attempt for itself, and one for each part that the learner had to recall or explain. Those go
//! through the same memory model as the answers to questions.

use std::collections::{BTreeMap, BTreeSet};

use super::challenges::{StoreBranch, branch_of, branch_path, challenge_id};
use super::path::{DoneUnits, units};
use super::provisional::passed_stories;
use crate::finished::finishes_lesson;
use crate::learner::ItemState;
use crate::learner::memory::DAY_MS;
use crate::lesson::LESSON_COUNT;
use crate::plan::ShortReading;
use crate::store::{Attempt, AttemptKind, RecordError, StudyStore};

/// The typical length of a drill, in minutes.
pub const DRILL_MINUTES: u32 = 5;
/// How long after a drill the next one can be due, in milliseconds.
const DRILL_GAP_MS: u64 = DAY_MS.unsigned_abs() / 2;
const DRILL_PREFIX: &str = "drill/";
const PART_PREFIX: &str = "part/";
const TRACE_SUFFIX: &str = "/trace";
/// The answer that is saved for a part whose job the learner's store does in another way.
const REPLACED: &str = "replaced";

/// What a drill tests about a part.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum PartSkill {
    /// Adding it to an empty board when a brief needs it.
    Recall,
    /// Naming the failure that it is there for.
    Explain,
}

impl PartSkill {
    fn suffix(self) -> &'static str {
        match self {
            Self::Recall => "/recall",
            Self::Explain => "/explain",
        }
    }

    /// Returns the record of one answer about a part that `lesson` teaches.
    #[must_use]
    pub fn attempt(self, part: &str, lesson: u8, right: bool, at_ms: i64) -> Attempt {
        let item = format!("{PART_PREFIX}{part}{}", self.suffix());
        Attempt {
            right,
            ..Attempt::new(AttemptKind::Mock, item, lesson, at_ms)
        }
    }
}

/// Returns the record that takes a part off the schedule, because the learner's store passed without it.
#[must_use]
pub fn replaced_part_attempt(part: &str, lesson: u8, at_ms: i64) -> Attempt {
    Attempt {
        answer: REPLACED.to_owned(),
        ..PartSkill::Recall.attempt(part, lesson, true, at_ms)
    }
}

/// Returns the record of tracing a `write` or a `read` through a drawn store. Its answer describes the `mistake`.
#[must_use]
pub fn trace_attempt(request: &str, mistake: Option<&str>, lesson: u8, at_ms: i64) -> Attempt {
    let item = format!("{PART_PREFIX}{request}{TRACE_SUFFIX}");
    Attempt {
        answer: mistake.unwrap_or_default().to_owned(),
        right: mistake.is_none(),
        ..Attempt::new(AttemptKind::Mock, item, lesson, at_ms)
    }
}

/// Returns the request that `attempt` traces, if it is such a record.
pub(crate) fn traced_request(attempt: &Attempt) -> Option<&str> {
    item_after(PART_PREFIX, attempt)?.strip_suffix(TRACE_SUFFIX)
}

/// Returns the record of a finished drill that covered the lessons up to `lesson`. Its answer is the drawn design.
#[must_use]
pub fn drill_attempt(brief: &str, lesson: u8, at_ms: i64) -> Attempt {
    Attempt::new(
        AttemptKind::Mock,
        format!("{DRILL_PREFIX}{brief}"),
        lesson,
        at_ms,
    )
}

fn item_after<'a>(prefix: &str, attempt: &'a Attempt) -> Option<&'a str> {
    attempt
        .item
        .strip_prefix(prefix)
        .filter(|_| attempt.kind == AttemptKind::Mock)
}

/// Returns the ID of the brief, if `attempt` is the record of a finished drill.
#[must_use]
pub fn drill_brief(attempt: &Attempt) -> Option<&str> {
    item_after(DRILL_PREFIX, attempt)
}

/// Returns whether `attempt` is the one record of a finished drill, passed or not.
#[must_use]
pub fn is_drill(attempt: &Attempt) -> bool {
    drill_brief(attempt).is_some()
}

/// Returns whether `attempt` is a drill's record of one part or one trace.
#[must_use]
pub fn is_part_answer(attempt: &Attempt) -> bool {
    item_after(PART_PREFIX, attempt).is_some()
}

/// Returns whether `attempt` has a store that the learner built, in a drill or a challenge.
#[must_use]
pub fn has_store(attempt: &Attempt) -> bool {
    is_drill(attempt)
        || passed_stories(attempt) && challenge_id(attempt).and_then(branch_of).is_some()
}

/// Returns the lesson whose parts the learner has met, if `attempt` shows that. A plan can start with the answer to the
/// whole question, so the summaries of the last lesson don't count.
fn studied_lesson(attempt: &Attempt) -> Option<u8> {
    let lesson = attempt.lesson;
    let ends_lesson = |id: &str| {
        [
            StoreBranch::Leaderless,
            StoreBranch::Leader,
            StoreBranch::Cache,
        ]
        .into_iter()
        .any(|branch| {
            let last = branch_path(branch)
                .into_iter()
                .rfind(|it| it.lesson == lesson);
            last.is_some_and(|it| it.id == id)
        })
    };
    let is_studied = match ShortReading::from_attempt(attempt) {
        Some(ShortReading::Essentials(_)) => true,
        Some(_) => lesson < LESSON_COUNT,
        None => {
            finishes_lesson(attempt)
                || super::path::ends_lesson(attempt)
                || passed_stories(attempt) && challenge_id(attempt).is_some_and(ends_lesson)
        }
    };
    (is_studied && lesson <= LESSON_COUNT).then_some(lesson)
}

/// A drill that the learner has finished.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FinishedDrill {
    /// The ID of the product brief.
    pub brief: String,
    /// The last lesson that it covered.
    pub lesson: u8,
    /// The design file that the learner drew, with any forgotten parts added.
    pub design: String,
    /// The time of the run, in milliseconds since the Unix epoch.
    pub at_ms: i64,
}

/// What the learner's attempts say about the drills.
#[derive(Clone, Debug, Default)]
pub struct DrillHistory {
    /// The highest lesson that the learner has studied, or 0.
    pub lesson: u8,
    /// The finished drills, oldest first.
    pub drills: Vec<FinishedDrill>,
    /// The sides of the fork that the learner has met, in a challenge or by reading the fork's lesson.
    pub branches: BTreeSet<StoreBranch>,
    /// Whether every unit of the two-hour path is done. Only [`Self::load`] sets this.
    pub has_done_short_path: bool,
    parts: BTreeMap<(String, PartSkill), ItemState>,
}

impl DrillHistory {
    /// Reads the learner's history.
    ///
    /// # Errors
    /// Returns [`RecordError`] if the store can't be read.
    pub fn load(store: &dyn StudyStore) -> Result<Self, RecordError> {
        let attempts = store.counted_attempts()?;
        let done = DoneUnits::from_attempts(&attempts);
        Ok(Self {
            has_done_short_path: units().iter().all(|it| !it.is_short || done.contains(it)),
            ..Self::from_attempts(&attempts)
        })
    }

    /// Replays the attempts that count, oldest first.
    pub fn from_attempts<'a>(attempts: impl IntoIterator<Item = &'a Attempt>) -> Self {
        let mut history = Self::default();
        let fork_lesson = StoreBranch::Leader.challenges().next().map(|it| it.lesson);
        for attempt in attempts {
            if let Some(id) = challenge_id(attempt) {
                history.branches.extend(
                    branch_of(id)
                        .filter(|it| passed_stories(attempt) && StoreBranch::FORK.contains(it)),
                );
            } else if attempt.kind == AttemptKind::Poll && studied_lesson(attempt) == fork_lesson {
                history.branches.extend(StoreBranch::FORK);
            }
            if let Some(brief) = item_after(DRILL_PREFIX, attempt) {
                history.drills.push(FinishedDrill {
                    brief: brief.to_owned(),
                    lesson: attempt.lesson,
                    design: attempt.answer.clone(),
                    at_ms: attempt.at_ms,
                });
            } else if let Some(item) = item_after(PART_PREFIX, attempt) {
                history.add_part_answer(item, attempt);
            } else if attempt.lesson > history.lesson && attempt.kind != AttemptKind::Quiz {
                history.lesson = studied_lesson(attempt).unwrap_or(history.lesson);
            }
        }
        history
    }

    fn add_part_answer(&mut self, item: &str, attempt: &Attempt) {
        for skill in [PartSkill::Recall, PartSkill::Explain] {
            let Some(part) = item.strip_suffix(skill.suffix()) else {
                continue;
            };
            let key = (part.to_owned(), skill);
            let before = self.parts.remove(&key);
            if attempt.answer != REPLACED {
                let after =
                    ItemState::after_answer(before, attempt.right, attempt.hints, attempt.at_ms);
                self.parts.insert(key, after);
            }
        }
    }

    /// Returns the learner's memory of a part, or `None` if no drill has tested it.
    #[must_use]
    pub fn part(&self, name: &str, skill: PartSkill) -> Option<&ItemState> {
        self.parts.get(&(name.to_owned(), skill))
    }

    /// Returns the names of the parts that are due for either skill.
    #[must_use]
    pub fn due_parts(&self, now_ms: i64) -> Vec<&str> {
        let due = self.parts.iter().filter(|(_, state)| state.is_due(now_ms));
        let mut names = Vec::from_iter(due.map(|((name, _), _)| name.as_str()));
        names.dedup();
        names
    }

    /// Returns whether a drill is worth doing: it would be the first, or cover a new lesson, or review a due part.
    #[must_use]
    pub fn is_due(&self, now_ms: i64) -> bool {
        self.drills.last().is_none_or(|last| {
            let has_new_lesson = self.drills.iter().all(|it| it.lesson < self.lesson);
            now_ms.abs_diff(last.at_ms) >= DRILL_GAP_MS
                && (has_new_lesson || !self.due_parts(now_ms).is_empty())
        })
    }
}
