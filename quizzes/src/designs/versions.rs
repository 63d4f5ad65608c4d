//! The history of the saved designs. Each version names the versions that it replaces, as a Git commit names its
//! parents, and the current designs are the versions that nothing replaces. Merging two logs therefore needs no clock:
//! if two devices changed the same design, both results are current.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use super::{SavedDesign, unused_name, validate_name};
use crate::bank::revision::hash_text;
use crate::store::{Attempt, AttemptKind, documents};

/// The start of a version's item id. The rest identifies the version.
pub(crate) const ITEM_PREFIX: &str = "design/";

/// Returns whether `attempt` is a part of a saved design.
pub(crate) fn is_design_entry(attempt: &Attempt) -> bool {
    attempt.kind == AttemptKind::Poll && attempt.item.starts_with(ITEM_PREFIX)
}

/// The stored form of a version.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct Change {
    pub name: String,
    /// `None` deletes the design.
    pub text: Option<String>,
    pub replaces: Vec<String>,
    /// Whether an import brought back a design that had been deleted here. It doesn't get its old claim to the name.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_restored: bool,
}

#[derive(Debug)]
struct Version {
    id: String,
    at_ms: i64,
    change: Change,
}

/// All readable versions, in the order that this store received them.
#[derive(Debug)]
pub(super) struct VersionLog {
    versions: Vec<Version>,
    positions: BTreeMap<String, usize>,
}

impl VersionLog {
    /// Reads the versions in `entries`. One that a crash left incomplete is skipped, so its predecessor stays current.
    pub(super) fn new<'a>(entries: impl Iterator<Item = &'a Attempt>) -> Self {
        let mut parts: BTreeMap<&str, (usize, BTreeMap<u64, &Attempt>)> = BTreeMap::new();
        for (at, entry) in entries.filter(|it| is_design_entry(it)).enumerate() {
            let (_, known) = parts.entry(&entry.item).or_insert((at, BTreeMap::new()));
            known.insert(entry.seed, entry);
        }
        let mut parts = Vec::from_iter(parts.into_values());
        parts.sort_by_key(|(at, _)| *at);
        let versions = Vec::from_iter(parts.into_iter().filter_map(|(_, parts)| {
            let first = parts.values().next()?;
            let text = String::from_iter(parts.values().map(|part| part.answer.as_str()));
            let mut change: Change = serde_json::from_str(&text).ok()?;
            change.name = validate_name(&change.name).unwrap_or("Untitled").to_owned();
            Some(Version {
                id: first.item.strip_prefix(ITEM_PREFIX)?.to_owned(),
                at_ms: first.at_ms,
                change,
            })
        }));
        let positions = versions.iter().map(|it| it.id.clone()).zip(0..).collect();
        Self {
            versions,
            positions,
        }
    }

    /// Returns the id and the log entries of a new version.
    pub(super) fn encode(&self, change: &Change, at_ms: i64) -> (String, Vec<Attempt>) {
        let text = serde_json::to_string(change).expect("a design must serialize to JSON");
        let id = hash_text(&format!("{at_ms} {} {text}", self.versions.len()));
        let entries = documents::split(&format!("{ITEM_PREFIX}{id}"), &text, at_ms);
        (id, entries)
    }

    /// Returns the current designs. If several have one name, the one that this store had first keeps it.
    pub(super) fn designs(&self) -> Vec<SavedDesign> {
        let mut current = self.current();
        current.sort_by_cached_key(|version| self.lineage(version));
        let mut seen = BTreeSet::new();
        current.retain(|&it| seen.insert((&it.change.name, &it.change.text)));
        let mut taken = BTreeSet::from_iter(current.iter().map(|it| it.change.name.clone()));
        let mut claimed = BTreeSet::new();
        let designs = current.into_iter().map(|version| {
            let mut name = version.change.name.clone();
            if !claimed.insert(name.clone()) {
                name = unused_name(&name, |name| taken.contains(name));
                taken.insert(name.clone());
            }
            SavedDesign {
                name,
                text: version.change.text.clone().unwrap_or_default(),
                version: version.id.clone(),
                saved_ms: version.at_ms,
            }
        });
        designs.collect()
    }

    /// Returns `id` and the current versions with the same name and text, which are listed as one design.
    pub(super) fn copies_of(&self, id: &str) -> Vec<String> {
        let shown = self.positions.get(id).map(|at| &self.versions[*at].change);
        let is_copy = |other: &&Version| {
            shown.is_some_and(|it| it.name == other.change.name && it.text == other.change.text)
        };
        let mut copies = Vec::from_iter(self.current().into_iter().filter(is_copy));
        copies.sort_by_key(|copy| copy.id != id);
        copies.iter().map(|copy| copy.id.clone()).collect()
    }

    fn current(&self) -> Vec<&Version> {
        let replaced = BTreeSet::from_iter(self.versions.iter().flat_map(|it| &it.change.replaces));
        let is_current = |it: &&Version| it.change.text.is_some() && !replaced.contains(&it.id);
        self.versions.iter().filter(is_current).collect()
    }

    /// Returns the positions of a design's versions, oldest first. Comparing them tells which design came first, and
    /// later edits don't change the result.
    fn lineage(&self, version: &Version) -> Vec<usize> {
        let mut lineage = Vec::new();
        let mut next = self.positions.get(&version.id).copied();
        while let Some(at) = next {
            lineage.push(at);
            let change = &self.versions[at].change;
            let parent = change.replaces.first().filter(|_| !change.is_restored);
            let parent = parent.and_then(|id| self.positions.get(id).copied());
            next = parent.filter(|parent| *parent < at);
        }
        lineage.reverse();
        lineage
    }

    /// Returns the ids of the current versions and of all their predecessors.
    fn surviving_ids(&self) -> BTreeSet<&str> {
        let mut surviving = BTreeSet::new();
        let mut pending = self.current();
        while let Some(version) = pending.pop() {
            if surviving.insert(version.id.as_str()) {
                let parents = version.change.replaces.iter();
                pending.extend(
                    parents.filter_map(|id| Some(&self.versions[*self.positions.get(id)?])),
                );
            }
        }
        surviving
    }
}

/// Returns the entries to add after an import, so that a design that one side deleted and the other side still has
/// exists afterward.
pub(crate) fn entries_to_restore(saved: &[&Attempt], imported: &[&Attempt]) -> Vec<Attempt> {
    let merged = VersionLog::new(saved.iter().chain(imported).copied());
    let surviving = merged.surviving_ids();
    let mut entries = Vec::new();
    for (side, is_restored) in [(saved, false), (imported, true)] {
        let side = VersionLog::new(side.iter().copied());
        for version in side.current() {
            if !surviving.contains(version.id.as_str()) {
                let change = Change {
                    replaces: vec![version.id.clone()],
                    is_restored,
                    ..version.change.clone()
                };
                entries.extend(merged.encode(&change, version.at_ms).1);
            }
        }
    }
    entries
}
