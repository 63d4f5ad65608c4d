//! Splits the learner's history into earlier days and today. A day's plan is based on the state at the start of that
//! day, so it stays the same while the learner works through it.

use std::collections::{BTreeMap, BTreeSet};

use uuid::Uuid;

use super::block::{StudyBlock, StudyKind};
use super::mocks::{self, CompletedMock};
use crate::bank::{Bank, Question};
use crate::choose::{Depth, next_placement, placing};
use crate::error::QuizError;
use crate::finished::finishes_lesson;
use crate::learner::Learner;
use crate::learner::memory::is_in_future;
use crate::store::{Attempt, AttemptKind, StudyStore};
use crate::typed::today;

const MINUTE_MS: u64 = 60_000;

/// The saved answers, split at the start of the learner's current day.
#[derive(Debug, Default)]
pub(super) struct StudyHistory {
    /// The learner model at the start of today, plus any placement test answers from today.
    pub morning: Learner,
    /// The number of placement test answers from today.
    pub placed: u32,
    /// Lessons that were marked as read, or whose closing poll was answered, before today.
    pub closed: BTreeSet<u8>,
    /// Lessons with a spoken answer before today.
    pub spoken: BTreeSet<u8>,
    /// The drills and mock interviews before today.
    pub mocks: Vec<CompletedMock>,
    mocks_today: Vec<CompletedMock>,
    /// The time spent on each exercise before today, in milliseconds.
    built_ms: BTreeMap<String, u64>,
    today: Vec<Attempt>,
}

impl StudyHistory {
    pub(super) fn of(record: &dyn StudyStore, bank: &Bank, now_ms: i64) -> Result<Self, QuizError> {
        let date = today(now_ms);
        let attempts = record.counted_attempts()?;
        let (mocks_today, mocks) = mocks::completed(&attempts)
            .into_iter()
            .partition(|mock| today(mock.at_ms) >= date && !is_in_future(mock.at_ms, now_ms));
        let (misdated, answers): (Vec<Attempt>, Vec<Attempt>) = attempts
            .into_iter()
            .partition(|attempt| is_in_future(attempt.at_ms, now_ms));
        let (before, of_today): (Vec<Attempt>, Vec<Attempt>) = answers
            .into_iter()
            .partition(|attempt| today(attempt.at_ms) < date);
        let mut history = Self {
            mocks,
            mocks_today,
            ..Self::default()
        };
        // An answer that is dated in the future was given at some unknown time in the past, so it goes first.
        for attempt in misdated.into_iter().chain(before) {
            history.take(attempt, bank);
        }
        let is_new = history.morning.course().answers == 0;
        let places: BTreeMap<String, &Question> = bank
            .lessons()
            .into_iter()
            .flat_map(|lesson| [Depth::Easy, Depth::Hard].map(|depth| placing(bank, lesson, depth)))
            .filter_map(|question| Some((question?.id.to_string(), question?)))
            .collect();
        let mut asked = Vec::new();
        for attempt in of_today {
            let is_first = history.morning.item(&attempt.item).is_none();
            let place = places.get(&attempt.item).filter(|_| is_new && is_first);
            // Once the test is over, practice may ask one of the questions that it left out.
            if let Some(question) = place
                && next_placement(bank, &history.morning, &asked).is_some()
            {
                asked.push((*question, Some(attempt.right)));
                history.placed += 1;
                history.take(attempt, bank);
            } else {
                history.today.push(attempt);
            }
        }
        Ok(history)
    }

    fn take(&mut self, attempt: Attempt, bank: &Bank) {
        match attempt.kind {
            AttemptKind::Quiz => {
                let id = attempt.item.parse::<Uuid>().ok();
                if let Some(question) = id.and_then(|id| bank.question(id)) {
                    let (right, hints) = (attempt.right, attempt.hints);
                    self.morning.answered(question, right, hints, attempt.at_ms);
                }
            }
            AttemptKind::Exercise => {
                *self.built_ms.entry(attempt.item).or_default() += attempt.elapsed_ms;
            }
            AttemptKind::Poll if finishes_lesson(&attempt) => {
                self.closed.insert(attempt.lesson);
            }
            AttemptKind::Mock if is_spoken(&attempt) => {
                self.spoken.insert(attempt.lesson);
            }
            AttemptKind::Poll | AttemptKind::Mock => {}
        }
    }

    /// Returns the minutes spent on an exercise before today.
    pub(super) fn built(&self, item: &str) -> u32 {
        minutes(self.built_ms.get(item).copied().unwrap_or(0))
    }

    /// Returns the minutes spent on all exercises before today.
    pub(super) fn built_in_all(&self) -> u32 {
        minutes(self.built_ms.values().sum())
    }

    /// Applies today's answers to the plan, marking the completed activities and shrinking the partly completed ones.
    pub(super) fn mark(&self, blocks: Vec<StudyBlock>, now_ms: i64) -> Vec<StudyBlock> {
        let planned = blocks
            .iter()
            .filter(|block| block.work == StudyKind::Review);
        let planned: u32 = planned.map(|block| block.count).sum();
        let (mut reviewed, mut examined) = (0, 0);
        let mut spoken: Vec<u8> = Vec::new();
        let mut asked: BTreeMap<u8, u32> = BTreeMap::new();
        let mut begun = BTreeSet::new();
        for attempt in &self.today {
            let has_faded = || {
                let state = self.morning.item(&attempt.item);
                state.is_some_and(|state| state.is_due(now_ms))
            };
            match attempt.kind {
                AttemptKind::Quiz if attempt.exam => examined += 1,
                AttemptKind::Quiz if reviewed < planned && has_faded() => reviewed += 1,
                AttemptKind::Quiz => {
                    begun.insert(attempt.lesson);
                    *asked.entry(attempt.lesson).or_default() += 1;
                }
                AttemptKind::Poll if finishes_lesson(attempt) => {
                    begun.insert(attempt.lesson);
                }
                AttemptKind::Mock if is_spoken(attempt) => spoken.push(attempt.lesson),
                AttemptKind::Poll | AttemptKind::Mock | AttemptKind::Exercise => {}
            }
        }
        let marked = blocks.into_iter().map(|block| {
            let lesson = block.lesson.unwrap_or_default();
            match block.work {
                StudyKind::Review => block.after(reviewed),
                StudyKind::Exam => block.after(examined),
                StudyKind::Speaking => {
                    let is_about = |one: &&u8| block.lesson.is_none_or(|lesson| lesson == **one);
                    let count = spoken.iter().filter(is_about).count();
                    block.after(u32::try_from(count).unwrap_or(u32::MAX))
                }
                StudyKind::ModelAnswer => StudyBlock {
                    is_done: spoken.contains(&lesson),
                    ..block
                },
                StudyKind::Drill => StudyBlock {
                    is_done: !self.mocks_today.is_empty(),
                    ..block
                },
                StudyKind::Interview => StudyBlock {
                    is_done: self.mocks_today.iter().any(|mock| !mock.is_drill),
                    ..block
                },
                StudyKind::Questions => {
                    let asked = asked.entry(lesson).or_default();
                    let taken = block.count.min(*asked);
                    *asked -= taken;
                    block.after(taken)
                }
                StudyKind::Reading => StudyBlock {
                    is_done: begun.contains(&lesson),
                    ..block
                },
                StudyKind::Exercise => StudyBlock {
                    is_done: self.has_built(lesson, block.minutes),
                    ..block
                },
                StudyKind::Placement | StudyKind::Sheet => block,
            }
        });
        let mut marked: Vec<StudyBlock> = marked.collect();
        // Reading the cheat sheet leaves no trace, so it counts as done once the learner has finished a later step.
        let last_done = marked.iter().rposition(|block| block.is_done).unwrap_or(0);
        for block in &mut marked[..last_done] {
            block.is_done |= block.work == StudyKind::Sheet;
        }
        marked
    }

    /// Returns whether, today, the learner has passed one of the lesson's exercises or spent the `planned` minutes on
    /// them.
    fn has_built(&self, lesson: u8, planned: u32) -> bool {
        let checks = self.today.iter();
        let mut spent_ms = 0;
        let mut checks =
            checks.filter(|check| check.kind == AttemptKind::Exercise && check.lesson == lesson);
        checks.any(|check| {
            spent_ms += check.elapsed_ms;
            check.right || minutes(spent_ms) >= planned
        })
    }
}

/// Returns whether a `Mock` attempt answers a speaking prompt, whose id is a UUID, and isn't part of an interview.
fn is_spoken(attempt: &Attempt) -> bool {
    attempt.item.parse::<Uuid>().is_ok()
}

fn minutes(ms: u64) -> u32 {
    u32::try_from(ms / MINUTE_MS).unwrap_or(u32::MAX)
}
