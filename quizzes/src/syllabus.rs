//! Says which part of a lesson teaches each question, so that the quiz asks only about what the learner has met.
//!
//! This crate can't read the lessons. `kvorum-course` derives the [`Syllabus`] from their text, and the caller attaches
//! it to the bank. Without one, there are no deep dives, and every question belongs to its lesson's essentials.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::path::{DoneUnits, Unit, units};
use crate::bank::Bank;
use crate::finished::finishes_lesson;
use crate::learner::Learner;
use crate::plan::ShortReading;
use crate::store::{Attempt, AttemptKind, RecordError, StudyStore};

/// A learner who has answered this many of a lesson's questions has met its essentials, even without a read mark.
pub(crate) const ANSWERS_FAMILIAR: u32 = 8;
/// The start of the item id that marks a deep dive as read. The rest is the deep dive's id.
const DEEP_DIVE_ITEMS: &str = "dive/";

/// A part of a lesson that the plan assigns as one task.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum LessonPart {
    /// The essentials of this lesson.
    Essentials(u8),
    /// The section "In the interview" of this lesson.
    ModelAnswer(u8),
    /// The deep dive with this id.
    DeepDive(String),
}

/// What the plan needs to know about a deep dive.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DeepDive {
    /// The [`section_id`] of its heading.
    pub id: String,
    /// Its heading.
    pub title: String,
    /// The lesson that it belongs to.
    pub lesson: u8,
    /// Whether it is for staff interviews only.
    pub is_staff: bool,
    /// The time to read it and run its labs, in minutes.
    pub minutes: u32,
}

/// The structure of the lessons.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Syllabus {
    /// All deep dives, in course order.
    pub deep_dives: Vec<DeepDive>,
    /// The part that has each heading, by its [`section_id`]. This includes headings that have since been renamed.
    pub sections: BTreeMap<String, LessonPart>,
}

/// Returns the id of the section that `anchor` names: `03-replication#raft` is `3/raft`. `kvorum read` accepts it.
#[must_use]
pub fn section_id(anchor: &str) -> String {
    let (_, heading) = anchor.split_once('#').unwrap_or_default();
    format!("{}/{heading}", anchor_lesson(anchor))
}

fn anchor_lesson(anchor: &str) -> u8 {
    let number = anchor.get(..2).and_then(|number| number.parse().ok());
    number.unwrap_or_default()
}

impl Syllabus {
    /// Returns the syllabus that is attached to `bank`.
    #[must_use]
    pub fn for_bank(bank: &Bank) -> &Self {
        &bank.syllabus
    }

    /// Returns `bank` with this syllabus, which the plan and the choice of questions then follow.
    #[must_use]
    pub fn attach_to(self, mut bank: Bank) -> Bank {
        bank.syllabus = Arc::new(self);
        bank
    }

    /// Returns the part of a lesson that has the section which `anchor` names.
    #[must_use]
    pub fn part_for(&self, anchor: &str) -> LessonPart {
        let part = self.sections.get(&section_id(anchor)).cloned();
        part.unwrap_or_else(|| LessonPart::Essentials(anchor_lesson(anchor)))
    }

    /// Returns the deep dive that has the section with this id today.
    #[must_use]
    pub fn deep_dive(&self, id: &str) -> Option<&DeepDive> {
        match self.sections.get(id)? {
            LessonPart::DeepDive(id) => self.deep_dives.iter().find(|dive| dive.id == *id),
            LessonPart::Essentials(_) | LessonPart::ModelAnswer(_) => None,
        }
    }
}

/// Marks the deep dive with this id as read.
///
/// # Errors
/// Returns [`RecordError`] if the mark can't be saved.
pub fn mark_deep_dive_read(
    store: &dyn StudyStore,
    id: &str,
    lesson: u8,
    at_ms: i64,
) -> Result<(), RecordError> {
    let item = format!("{DEEP_DIVE_ITEMS}{id}");
    let mark = Attempt {
        right: true,
        ..Attempt::new(AttemptKind::Poll, item, lesson, at_ms)
    };
    store.append(&mark).map(drop)
}

/// Returns the id of the deep dive that `attempt` marks as read, if it is such a mark.
pub(crate) fn marked_deep_dive(attempt: &Attempt) -> Option<&str> {
    let id = attempt.item.strip_prefix(DEEP_DIVE_ITEMS);
    id.filter(|_| attempt.kind == AttemptKind::Poll)
}

/// Returns the parts that `attempts` mark as read. A lesson's cheat sheet stands in for its essentials.
pub(crate) fn parts_read_in<'a>(
    attempts: impl IntoIterator<Item = &'a Attempt>,
    syllabus: &Syllabus,
) -> BTreeSet<LessonPart> {
    let polls = attempts.into_iter();
    let polls = polls.filter(|attempt| attempt.kind == AttemptKind::Poll);
    let parts = polls.filter_map(|mark| match ShortReading::from_attempt(mark) {
        Some(ShortReading::Essentials(lesson) | ShortReading::LessonSheet(lesson)) => {
            Some(LessonPart::Essentials(lesson))
        }
        Some(ShortReading::ModelAnswer(lesson)) => Some(LessonPart::ModelAnswer(lesson)),
        _ if finishes_lesson(mark) => Some(LessonPart::Essentials(mark.lesson)),
        _ => {
            let dive = syllabus.deep_dive(marked_deep_dive(mark)?)?;
            Some(LessonPart::DeepDive(dive.id.clone()))
        }
    });
    parts.collect()
}

/// Returns the essentials of the lessons that `learner` has practiced enough to have met them.
fn familiar_parts(learner: &Learner, bank: &Bank) -> Vec<LessonPart> {
    let lessons = bank.lessons().into_iter();
    let familiar = lessons.filter(|lesson| learner.lesson(*lesson).answers >= ANSWERS_FAMILIAR);
    familiar.map(LessonPart::Essentials).collect()
}

/// The sections that the learner has met.
pub(crate) struct TaughtSections<'b> {
    syllabus: &'b Syllabus,
    parts: BTreeSet<LessonPart>,
    done: Vec<&'static Unit>,
}

impl<'b> TaughtSections<'b> {
    /// Replays the attempts that count, oldest first.
    pub(crate) fn from_attempts(attempts: &[Attempt], learner: &Learner, bank: &'b Bank) -> Self {
        let ticked = DoneUnits::from_attempts(attempts);
        let done = Vec::from_iter(units().iter().filter(|unit| ticked.contains(unit)));
        let mut parts = parts_read_in(attempts, &bank.syllabus);
        for lesson in ticked.finished_lessons() {
            parts.extend([LessonPart::Essentials, LessonPart::ModelAnswer].map(|it| it(lesson)));
        }
        // On the path, a lesson's answers may all be about its first units.
        let is_on_path = |part: &LessonPart| {
            let mut done = done.iter();
            done.any(|unit| *part == LessonPart::Essentials(unit.lesson))
        };
        let familiar = familiar_parts(learner, bank).into_iter();
        parts.extend(familiar.filter(|part| !is_on_path(part)));
        Self {
            syllabus: &bank.syllabus,
            parts,
            done,
        }
    }

    /// Returns whether the section at `anchor` is in a unit that is done, or in a part that was read or practiced.
    pub(crate) fn covers(&self, anchor: &str) -> bool {
        self.parts.contains(&self.syllabus.part_for(anchor))
            || self.done.iter().any(|unit| unit.plays(anchor))
    }
}
