//! What a device must have, by the rules in `book/text/quiz.md`. The model knows the true history, and uses no clock.

use std::collections::{BTreeMap, BTreeSet};

/// Answers, versions, resets and files are all named by the number of the step that made them.
pub type Step = usize;

/// A draft's version, with all versions that it continues. The last one is the current one.
pub type History = BTreeSet<Step>;

/// The changes to one field of the plan, each with its value and the changes that its device had seen.
pub type FieldChanges = BTreeMap<Step, (i64, BTreeSet<Step>)>;

/// The state of a device, of which an export is a snapshot.
#[derive(Clone, Debug, Default)]
pub struct Model {
    /// The lesson of every answer that the device has seen.
    pub lessons: BTreeMap<Step, u8>,
    /// The answers that must count.
    pub counted: BTreeSet<Step>,
    /// The answers that another device had reset when this one, still empty, took over its history.
    pub adopted: BTreeSet<Step>,
    /// The adopted answers in lessons that this device has reset too. They may count or not.
    pub undecided: BTreeSet<Step>,
    /// The drafts in each folder. The database's drafts count as those of the first.
    pub drafts: [BTreeMap<&'static str, History>; 2],
    /// The versions that are empty.
    pub emptied: BTreeSet<Step>,
    /// The copies that are items, and therefore a part of an export.
    pub copies: BTreeSet<Step>,
    /// The texts that an import brought or replaced, and that the learner hasn't overwritten or reset since.
    pub promised: BTreeSet<Step>,
    /// The plan's date and its minutes.
    pub plan: [FieldChanges; 2],
    /// Whether the device has ever had a reset.
    has_resets: bool,
    resets: BTreeMap<Step, Removed>,
}

/// What one reset removed.
#[derive(Clone, Debug, Default)]
struct Removed {
    answers: BTreeSet<Step>,
    versions: BTreeSet<Step>,
    copies: BTreeSet<Step>,
}

impl Model {
    pub fn answer(&mut self, step: Step, lesson: u8) {
        self.lessons.insert(step, lesson);
        self.counted.insert(step);
    }

    pub fn edit(&mut self, step: Step, key: &'static str) {
        let history = self.drafts[0].entry(key).or_default();
        self.promised.retain(|it| history.last() != Some(it));
        history.insert(step);
    }

    pub fn change_plan(&mut self, step: Step, field: usize, value: i64) {
        let seen = self.plan[field].keys().copied().collect();
        self.plan[field].insert(step, (value, seen));
    }

    /// Returns the values of the changes to a field that no other change has overwritten.
    pub fn plan_values(&self, field: usize) -> Vec<i64> {
        let changes = &self.plan[field];
        let is_latest = |step: &Step| changes.values().all(|it| !it.1.contains(step));
        let latest = changes.iter().filter(|it| is_latest(it.0));
        latest.map(|(_, change)| change.0).collect()
    }

    /// Removes `drafts`, and the copies that aren't `left`.
    pub fn reset(
        &mut self,
        step: Step,
        lesson: Option<u8>,
        drafts: &[&'static str],
        left: BTreeSet<Step>,
    ) {
        let covers = |answer: &Step| lesson.is_none_or(|it| it == self.lessons[answer]);
        let versions = drafts.iter().filter_map(|it| self.drafts[0].remove(it));
        let removed = Removed {
            answers: self.counted.extract_if(.., covers).collect(),
            versions: versions.flatten().collect(),
            copies: &self.copies - &left,
        };
        self.copies = left;
        self.promised
            .retain(|it| !removed.versions.contains(it) && !removed.copies.contains(it));
        self.undecided.extend(self.adopted.extract_if(.., covers));
        self.resets.insert(step, removed);
    }

    /// Imports the file that step `made` wrote, with its code in `folder`. Returns the versions that lose.
    pub fn import(&mut self, made: Step, file: &Self, folder: usize) -> BTreeSet<Step> {
        let is_empty = self.lessons.is_empty() && self.resets.is_empty() && !self.has_resets;
        let undone = self.resets.remove(&made).unwrap_or_default();
        self.counted.extend(undone.answers);
        for (&answer, &lesson) in &file.lessons {
            let is_new = self.lessons.insert(answer, lesson).is_none();
            if file.undecided.contains(&answer) && (is_empty || self.adopted.remove(&answer)) {
                self.undecided.insert(answer);
            } else if is_empty && !file.counted.contains(&answer) {
                self.adopted.insert(answer);
            } else if is_new || file.counted.contains(&answer) && self.adopted.remove(&answer) {
                self.counted.insert(answer);
            }
        }
        self.has_resets |= is_empty && (file.has_resets || !file.resets.is_empty());

        for (own, imported) in self.plan.iter_mut().zip(&file.plan) {
            own.extend(imported.clone());
        }

        self.emptied.extend(&file.emptied);
        let is_reset = |copy: &Step| self.resets.values().any(|it| it.copies.contains(copy));
        let copies = file.copies.iter();
        self.promised
            .extend(copies.filter(|it| !is_reset(it) || undone.copies.contains(it)));
        let mut losers = BTreeSet::new();
        for (key, theirs) in &file.drafts[0] {
            let newest = theirs.last().unwrap();
            let is_removed = self.resets.values().any(|it| it.versions.contains(newest));
            if is_removed && !undone.versions.contains(newest) || self.emptied.contains(newest) {
                continue;
            }
            self.promised.insert(*newest);
            let folder = if key.starts_with("exercise/") {
                folder
            } else {
                0
            };
            let mine = self.drafts[folder].entry(key).or_default();
            let own = mine.last().copied().filter(|it| !self.emptied.contains(it));
            if own.is_none_or(|it| theirs.contains(&it)) {
                losers.extend(own.filter(|it| it != newest));
                mine.clone_from(theirs);
            } else {
                losers.insert(*newest);
            }
        }
        self.promised.extend(&losers);
        losers
    }
}
