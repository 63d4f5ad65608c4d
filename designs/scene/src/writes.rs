//! Remembers a key's writes, in order to tell the viewer which values are out of date.

use std::collections::{BTreeMap, BTreeSet};

use kvorum::blocking::internal::{CopyChange, KeyCopy};
use kvorum::causal::{Dot, Stamp};

use crate::frame::{SceneValue, SceneVersion, ValueAge, VectorEntry};

/// The most versions that a frame lists.
const VERSIONS_MAX: usize = 4;

/// A value's text, or `None` for a delete.
pub(crate) type Written = Option<String>;

pub(crate) fn text_of(value: &[u8]) -> String {
    String::from_utf8_lossy(value).into_owned()
}

pub(crate) fn texts_of(copy: &KeyCopy) -> Vec<Written> {
    match copy.is_tombstone() {
        true => vec![None],
        false => Vec::from_iter(copy.values.iter().map(|it| Some(text_of(it)))),
    }
}

#[derive(Debug)]
struct Write {
    text: Written,
    /// Whether a client has seen it, through an acknowledgment or a read.
    is_confirmed: bool,
    version: Option<(Dot, Stamp)>,
    /// The indexes of the writes that its version has replaced.
    ancestors: BTreeSet<usize>,
}

#[derive(Debug, Default)]
pub(crate) struct WriteHistory {
    writes: Vec<Write>,
    /// The number of writes from before the scene began.
    earlier: usize,
    /// Whether a write replaces only the versions that it has seen.
    pub(crate) has_vectors: bool,
    /// Whether the key can expire or be evicted, so that its absence needn't be a mistake.
    pub(crate) may_vanish: bool,
    /// Whether a write has changed the key without naming a value, as an increment does. Values then can't be told apart.
    pub(crate) is_opaque: bool,
    /// Whether the key is a CRDT, which has no versions to compare.
    pub(crate) is_merged: bool,
}

impl WriteHistory {
    fn find(&self, text: &Written) -> Option<usize> {
        self.writes.iter().rposition(|it| it.text == *text)
    }

    pub(crate) fn add(&mut self, text: Written) {
        self.writes.push(Write {
            text,
            is_confirmed: false,
            version: None,
            ancestors: BTreeSet::new(),
        });
    }

    pub(crate) fn confirm(&mut self, text: &Written) {
        if let Some(index) = self.find(text) {
            self.writes[index].is_confirmed = true;
        }
    }

    /// Adds the values that a node had before the scene began.
    pub(crate) fn add_earlier(&mut self, copy: &KeyCopy) {
        for text in copy.values.iter().map(|it| Some(text_of(it))) {
            if self.find(&text).is_none() {
                self.add(text.clone());
                self.confirm(&text);
                self.earlier = self.writes.len();
            }
        }
    }

    pub(crate) fn is_earlier(&self, text: &Written) -> bool {
        self.find(text).is_some_and(|it| it < self.earlier)
    }

    /// Learns the version of a write that may have lost on every replica, so that none has stored it.
    pub(crate) fn note_version(&mut self, text: &Written, version: (Dot, Stamp)) {
        if let Some(index) = self.find(text) {
            self.writes[index].version.get_or_insert(version);
        }
    }

    /// Learns the version of each write that is stored for the first time.
    pub(crate) fn note_versions(&mut self, copy: &KeyCopy) {
        let (live, seen) = (copy.cell.live(), copy.cell.seen());
        for (dot, version) in live.iter() {
            let found = self.find(&version.value.as_deref().map(text_of));
            let Some(index) = found.filter(|it| self.writes[*it].version.is_none()) else {
                continue;
            };
            let is_replaced = |other: &usize| {
                let version = self.writes[*other].version;
                version.is_some_and(|(dot, _)| seen.covers(dot) && !live.contains(dot))
            };
            self.writes[index].ancestors = (0..index).filter(is_replaced).collect();
            self.writes[index].version = Some((dot, version.stamp));
        }
    }

    /// Learns which versions the latest delete has removed. With version vectors, it stores no version of its own.
    pub(crate) fn note_removal(&mut self, change: &CopyChange) {
        let Some(index) = self.find(&None) else {
            return;
        };
        let (before, after) = (change.before.cell.live(), change.after.cell.live());
        let is_removed = |it: &usize| {
            self.writes[*it]
                .version
                .is_some_and(|(dot, _)| before.contains(dot) && !after.contains(dot))
        };
        let removed = Vec::from_iter((0..index).filter(is_removed));
        self.writes[index].ancestors.extend(removed);
    }

    fn age_of(&self, index: usize) -> ValueAge {
        let mut later = self.writes[index + 1..].iter().filter(|it| it.is_confirmed);
        if later.any(|it| !self.has_vectors || it.ancestors.contains(&index)) {
            ValueAge::Old
        } else if self.writes[index].is_confirmed {
            ValueAge::Current
        } else {
            ValueAge::Unconfirmed
        }
    }

    /// Describes a value or a tombstone.
    pub(crate) fn value(&self, text: &Written) -> SceneValue {
        SceneValue {
            text: text.clone(),
            is_tombstone: text.is_none(),
            age: match self.find(text).filter(|_| !self.is_opaque) {
                Some(index) => self.age_of(index),
                None => ValueAge::Unconfirmed,
            },
        }
    }

    /// Describes some values. If there are none, the result says whether that is right.
    pub(crate) fn values(&self, texts: &[Written]) -> Vec<SceneValue> {
        // The members of a set are one value.
        if self.is_merged && texts.len() > 1 {
            let members = Vec::from_iter(texts.iter().flatten().map(String::as_str));
            return vec![self.value(&Some(members.join(",")))];
        }
        if !texts.is_empty() {
            return texts.iter().map(|it| self.value(it)).collect();
        }
        let latest = self.writes.iter().rfind(|it| it.is_confirmed);
        let age = match latest.is_some_and(|it| it.text.is_some()) && !self.may_vanish {
            true => ValueAge::Old,
            false => ValueAge::Current,
        };
        vec![SceneValue {
            age,
            ..SceneValue::default()
        }]
    }

    /// Describes the latest writes, and then the key's absence.
    pub(crate) fn latest_values(&self) -> Vec<SceneValue> {
        let latest = self.writes.iter().rev().take(2 * VERSIONS_MAX);
        let values = latest.map(|it| self.value(&it.text));
        values.chain(self.values(&[])).collect()
    }

    /// Forgets the latest write of this value, because it was only a retry.
    pub(crate) fn remove_retry(&mut self, text: &Written) {
        let is_repeated = self.writes.iter().filter(|it| it.text == *text).count() > 1;
        if let Some(index) = self
            .find(text)
            .filter(|it| is_repeated && it + 1 == self.writes.len())
        {
            self.writes.remove(index);
        }
    }

    pub(crate) fn versions(&self, copies: &[&KeyCopy]) -> Vec<SceneVersion> {
        let first_ms = self
            .writes
            .iter()
            .find_map(|it| it.version)
            .map_or(0, |it| it.1.wall_ms);
        let versions = self.writes.iter().filter_map(|write| {
            let (dot, stamp) = write.version.filter(|_| !self.is_merged)?;
            let earlier = write
                .ancestors
                .iter()
                .filter_map(|it| self.writes[*it].version);
            // A node counts from the start after a restart, so its incarnations add up.
            let mut highest = BTreeMap::new();
            for dot in earlier.map(|it| it.0).chain([dot]) {
                let count = highest.entry(dot.actor).or_insert(0);
                *count = dot.counter.max(*count);
            }
            let mut counts = BTreeMap::new();
            for (actor, count) in highest {
                *counts.entry(actor.node.0).or_insert(0) += count;
            }
            Some(SceneVersion {
                value: self.value(&write.text),
                timestamp_ms: stamp.wall_ms.wrapping_sub(first_ms).cast_signed(),
                vector: Vec::from_iter(
                    counts
                        .into_iter()
                        .map(|(node, count)| VectorEntry { node, count }),
                ),
                is_held: copies.iter().any(|it| {
                    it.cell.live().contains(dot) || write.text.is_none() && it.is_tombstone()
                }),
            })
        });
        let mut versions = Vec::from_iter(versions);
        versions.split_off(versions.len().saturating_sub(VERSIONS_MAX))
    }
}
