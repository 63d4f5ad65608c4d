//! Tells which of two versions of a draft continues the other, without a clock.
//!
//! A device records a draft's version whenever it exports or imports it, and an export carries those records. For example,
//! a laptop exports version A on Monday, and B on Tuesday. Tuesday's file lists B and A, so a desktop that still has A
//! takes B. A desktop that has changed A to C finds C in neither list, and keeps both.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::{VERSIONS_PREFIX, WorkItems, WorkKey, has_work, version_of};
use crate::bank::revision::hash_text;
use crate::store::Reset;

/// The number of versions that a draft remembers. Forgetting one only causes a copy.
const VERSIONS_MAX: usize = 256;
/// This prefix and a reset's ID hold the versions that the reset removed.
const REMOVED_PREFIX: &str = "versions/removed/";

/// A draft's versions, newest first.
///
/// Each is `HASH.GENERATION`. The generation makes a return to an earlier text a new version. Earlier releases stored only
/// the hash, which matches any generation.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Lineage(Vec<String>);

fn split_version(version: &str) -> (&str, Option<u32>) {
    match version.split_once('.') {
        Some((hash, generation)) => (hash, generation.parse().ok()),
        None => (version, None),
    }
}

fn is_same_version(one: &str, other: &str) -> bool {
    match (split_version(one), split_version(other)) {
        ((_, Some(_)), (_, Some(_))) => one == other,
        ((one, _), (other, _)) => one == other,
    }
}

impl Lineage {
    /// Returns the recorded versions of `key`, after its current one.
    pub(super) fn of_item(items: &WorkItems, key: &str) -> Self {
        let row = items.get(&format!("{VERSIONS_PREFIX}{key}"));
        let recorded = row.and_then(|it| Self::deserialize(it).ok());
        let recorded = recorded.unwrap_or_default();
        let Some(value) = items.get(key).filter(|it| has_work(key, it)) else {
            return recorded;
        };
        let generations = recorded.0.iter().filter_map(|it| split_version(it).1);
        let generation = generations.max().unwrap_or(0).saturating_add(1);
        recorded.continued_by(value, &format!(".{generation}"))
    }

    /// Returns the versions of an imported `value`. An earlier release listed only its ancestors.
    pub(super) fn of_import(&self, value: &Value) -> Self {
        self.clone().continued_by(value, "")
    }

    /// Returns one version for each entry of a journal, which only ever grows.
    fn of_journal(entries: &[Value]) -> Self {
        let hashes = entries.iter().scan(String::new(), |hash, entry| {
            *hash = hash_text(&format!("{hash} {}", version_of(entry)));
            Some(hash.clone())
        });
        let mut versions = Vec::from_iter(hashes);
        versions.reverse();
        Self(versions)
    }

    fn continued_by(mut self, value: &Value, suffix: &str) -> Self {
        let hash = version_of(value);
        if self.0.first().is_none_or(|it| split_version(it).0 != hash) {
            self.0.insert(0, hash + suffix);
        }
        self.0.truncate(VERSIONS_MAX);
        self
    }

    /// Returns the current version. It has several names if two devices arrived at the same text.
    fn current(&self) -> &[String] {
        let is_same_text =
            |one: &String, other: &String| split_version(one).0 == split_version(other).0;
        self.0.chunk_by(is_same_text).next().unwrap_or_default()
    }

    /// Returns whether the current version of `other` is one of these.
    pub(super) fn includes(&self, other: &Self) -> bool {
        let has = |version: &String| self.0.iter().any(|it| is_same_version(it, version));
        other.current().iter().any(has)
    }

    /// Returns these versions, followed by those of a draft that this one replaces.
    pub(super) fn replacing(&self, older: &Self) -> Self {
        Self::without_repeats(self.0.iter().chain(&older.0))
    }

    /// Returns the versions of two drafts that have the same contents.
    pub(super) fn joined_with(&self, other: &Self) -> Self {
        match (self.includes(other), other.includes(self)) {
            (true, false) => self.clone(),
            (false, true) => other.replacing(self),
            _ => {
                let lists = [self.current(), other.current(), &self.0, &other.0];
                Self::without_repeats(lists.into_iter().flatten())
            }
        }
    }

    fn without_repeats<'a>(versions: impl Iterator<Item = &'a String>) -> Self {
        let mut seen = BTreeSet::new();
        let distinct = versions.filter(|it| seen.insert(*it));
        Self(distinct.take(VERSIONS_MAX).cloned().collect())
    }

    /// Returns the row that records these as the versions of `key`.
    pub(super) fn to_row(&self, key: &str) -> (String, Value) {
        (format!("{VERSIONS_PREFIX}{key}"), json!(self))
    }
}

/// Returns whether `value` is the newest of the versions in `row`.
#[must_use]
pub fn is_newest_version(row: &Value, value: &Value) -> bool {
    let newest = row[0].as_str();
    newest.is_some_and(|it| split_version(it).0 == version_of(value))
}

/// The versions that resets removed here, which an ordinary import doesn't bring back.
#[derive(Debug, Default)]
pub(super) struct RemovedVersions {
    in_effect: Vec<RemovedRow>,
    /// What was removed by the reset that the import undoes.
    undone: RemovedRow,
}

type RemovedRow = BTreeMap<String, Lineage>;

/// Returns the name and the versions under which a removed item is remembered. An interview's ID differs between devices.
fn removed_entry(key: &str, value: &Value, lineage: Lineage) -> (String, Lineage) {
    match (WorkKey::parse(key), value) {
        (Some(WorkKey::Journal(_)), Value::Array(entries)) => {
            ("interview/journal".to_owned(), Lineage::of_journal(entries))
        }
        (Some(WorkKey::InterviewDraft(_, name)), _) => (format!("interview/draft/{name}"), lineage),
        _ => (key.to_owned(), lineage),
    }
}

impl RemovedVersions {
    /// Reads the rows in `items`, and deletes the one for `undone`.
    pub(super) fn after_undoing(items: &mut WorkItems, undone: &[Reset]) -> Self {
        let undone = items.get_mut(&Self::row_key(undone)).map(Value::take);
        let rows = items.iter().filter(|it| it.0.starts_with(REMOVED_PREFIX));
        let parse = |row: &Value| RemovedRow::deserialize(row).unwrap_or_default();
        Self {
            in_effect: rows.map(|it| parse(it.1)).collect(),
            undone: parse(&undone.unwrap_or_default()),
        }
    }

    /// Returns the key of the row that lists what `resets` removed.
    fn row_key(resets: &[Reset]) -> String {
        format!("{REMOVED_PREFIX}{}", version_of(&json!(resets)))
    }

    pub(super) fn contains(&self, key: &str, value: &Value, lineage: &Lineage) -> bool {
        let (name, lineage) = removed_entry(key, value, lineage.clone());
        let has = |row: &RemovedRow| row.get(&name).is_some_and(|it| it.includes(&lineage));
        self.in_effect.iter().any(has) && !has(&self.undone)
    }
}

/// Returns the row that remembers which of `items` the `changes` of `resets` remove, if they remove any.
#[must_use]
pub fn removed_versions_row(
    items: &WorkItems,
    changes: &WorkItems,
    resets: &[Reset],
) -> Option<(String, Value)> {
    let mut removed = RemovedRow::new();
    for (key, value) in items {
        if changes.get(key) == Some(&Value::Null) && has_work(key, value) {
            let (name, lineage) = removed_entry(key, value, Lineage::of_item(items, key));
            removed.entry(name).or_default().0.extend(lineage.0);
        }
    }
    (!removed.is_empty()).then(|| (RemovedVersions::row_key(resets), json!(removed)))
}
