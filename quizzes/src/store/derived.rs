//! The statistics that the in-memory store derives from its answers. They mirror the database's `derived_*` tables.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use super::rules::{ModelSlice, calibration_bucket};
use super::{Attempt, AttemptKind, Calibration, LessonCount, MisconceptionCount};
use crate::learner::ability::Rating;
use crate::learner::{ItemState, Learner};

#[derive(Debug, Default)]
pub(super) struct DerivedStats {
    kinds: BTreeMap<&'static str, KindStats>,
    course: Rating,
    lessons: BTreeMap<u8, Rating>,
    /// The number of answers that revealed each misconception.
    shown: BTreeMap<String, u32>,
    /// The sums for each calibration bucket, which are divided by the number of answers when they are read.
    forecasts: BTreeMap<u8, Calibration>,
}

/// The statistics for one kind of attempt.
#[derive(Debug, Default)]
struct KindStats {
    /// The lesson and the state of each item.
    items: BTreeMap<String, (u8, ItemState)>,
    /// The misconceptions that the latest answer to each item revealed.
    open: BTreeMap<String, BTreeSet<String>>,
    /// The numbers of answers and of correct answers in each lesson.
    answers: BTreeMap<u8, (u32, u32)>,
}

impl DerivedStats {
    pub(super) fn model_slice_for(&self, attempt: &Attempt) -> ModelSlice {
        let kind = self.kinds.get(attempt.kind.name());
        ModelSlice {
            item: kind.and_then(|kind| Some(kind.items.get(&attempt.item)?.1)),
            course: self.course,
            lesson: self
                .lessons
                .get(&attempt.lesson)
                .copied()
                .unwrap_or_default(),
        }
    }

    /// Applies one answer.
    pub(super) fn apply_attempt(&mut self, attempt: &Attempt) {
        let before = self.model_slice_for(attempt);
        let kind = self.kinds.entry(attempt.kind.name()).or_default();
        let (answers, right) = kind.answers.entry(attempt.lesson).or_default();
        *answers += 1;
        *right += u32::from(attempt.right);
        kind.open.remove(&attempt.item);
        for misconception in &attempt.misconceptions {
            kind.open
                .entry(attempt.item.clone())
                .or_default()
                .insert(misconception.clone());
            *self.shown.entry(misconception.clone()).or_default() += 1;
        }
        let after = before.after_answer(attempt);
        let Some(state) = after.item else {
            return;
        };
        kind.items
            .insert(attempt.item.clone(), (attempt.lesson, state));
        self.course = after.course;
        if after.lesson != before.lesson {
            self.lessons.insert(attempt.lesson, after.lesson);
        }
        if let Some(forecast) = attempt.forecast {
            let empty = Calibration {
                foretold: 0.0,
                right: 0.0,
                answers: 0,
            };
            let bucket = self
                .forecasts
                .entry(calibration_bucket(forecast) / 2)
                .or_insert(empty);
            bucket.foretold += forecast;
            bucket.right += f64::from(u8::from(attempt.right));
            bucket.answers += 1;
        }
    }

    pub(super) fn item_states(&self, kind: AttemptKind) -> BTreeMap<String, ItemState> {
        let items = self
            .kinds
            .get(kind.name())
            .into_iter()
            .flat_map(|kind| &kind.items);
        items
            .map(|(item, (_, state))| (item.clone(), *state))
            .collect()
    }

    pub(super) fn learner(&self) -> Learner {
        Learner::from_parts(
            self.item_states(AttemptKind::Quiz),
            self.course,
            self.lessons.clone(),
        )
    }

    pub(super) fn lesson_counts(&self, kind: AttemptKind) -> Vec<LessonCount> {
        let Some(kind) = self.kinds.get(kind.name()) else {
            return Vec::new();
        };
        let mut counts = BTreeMap::new();
        for &(lesson, state) in kind.items.values() {
            let (asked, right) = kind.answers[&lesson];
            let empty = LessonCount {
                lesson,
                asked,
                right,
                distinct: 0,
                ever_known: 0,
                last_ms: 0,
            };
            let count = counts.entry(lesson).or_insert(empty);
            count.distinct += 1;
            count.ever_known += u32::from(state.was_right());
            count.last_ms = count.last_ms.max(state.memory.last_ms);
        }
        counts.into_values().collect()
    }

    pub(super) fn weak_misconceptions(&self) -> Vec<MisconceptionCount> {
        let mut open: BTreeMap<&String, u32> = BTreeMap::new();
        for misconception in self
            .kinds
            .values()
            .flat_map(|kind| kind.open.values().flatten())
        {
            *open.entry(misconception).or_default() += 1;
        }
        let weak = open
            .into_iter()
            .map(|(misconception, open)| MisconceptionCount {
                misconception: misconception.clone(),
                shown: self.shown[misconception],
                open,
            });
        let mut weak: Vec<_> = weak.collect();
        // The sort is stable, so ties stay in the order of their ids.
        weak.sort_by_key(|count| Reverse((count.open, count.shown)));
        weak
    }

    pub(super) fn calibration(&self) -> Vec<Calibration> {
        let means = self.forecasts.values().map(|sums| Calibration {
            foretold: sums.foretold / f64::from(sums.answers),
            right: sums.right / f64::from(sums.answers),
            answers: sums.answers,
        });
        means.collect()
    }
}
