//! Versions of a key, and the set of live versions (those not superseded).

use bytes::Bytes;
use smallvec::SmallVec;

use super::dot::Dot;
use super::hlc::Stamp;
use super::resolve::Resolve;
use crate::base::time::Wall;

/// The sentinel deadline that marks a deleted CRDT. It is always in the past, so reads never return the stored state.
const DELETED: Wall = Wall(0);

/// One version of a key: a written value or a tombstone.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Version {
    /// The value, or `None` for a tombstone. A tombstone without a deadline comes from a delete. A tombstone with a
    /// deadline is an expired value whose bytes were discarded.
    pub value: Option<Bytes>,
    /// The timestamp of the write. Each request is timestamped once, so two versions with the same timestamp and value
    /// are duplicates of one write.
    pub stamp: Stamp,
    /// The wall-clock time at which the value expires and starts to count as a tombstone. The coordinator computes it
    /// once and replicates it with the value, so all replicas agree on it. It is `None` for values without a TTL and
    /// for plain deletes.
    pub deadline: Option<Wall>,
}

impl Version {
    /// Creates a version whose value never expires.
    #[must_use]
    pub fn new(value: Bytes, stamp: Stamp) -> Self {
        Self {
            value: Some(value),
            stamp,
            deadline: None,
        }
    }

    /// Creates the tombstone that a delete writes.
    #[must_use]
    pub fn tombstone(stamp: Stamp) -> Self {
        Self {
            stamp,
            ..Self::default()
        }
    }

    /// Creates the tombstone for a deleted CRDT. It carries the CRDT's state with all contents marked as deleted, so
    /// that merging it removes those contents from any state that another replica derived from them.
    #[must_use]
    pub fn deleted(state: Bytes, stamp: Stamp) -> Self {
        Self {
            value: Some(state),
            stamp,
            deadline: Some(DELETED),
        }
    }

    /// Returns the stored CRDT state if this version is a CRDT tombstone.
    #[must_use]
    pub fn deleted_state(&self) -> Option<&Bytes> {
        self.value
            .as_ref()
            .filter(|_| self.deadline == Some(DELETED))
    }

    /// Returns the value, or `None` if the version is deleted or has expired at `now`.
    #[must_use]
    pub fn value_at(&self, now: Wall) -> Option<&Bytes> {
        self.value.as_ref().filter(|_| !self.is_expired(now))
    }

    /// Returns `true` if the version has a deadline at or before `now`.
    #[must_use]
    pub fn is_expired(&self, now: Wall) -> bool {
        self.deadline.is_some_and(|deadline| deadline <= now)
    }

    /// Returns `true` if this version was written by a delete. Expired values do not count as deletes.
    #[must_use]
    pub fn is_delete(&self) -> bool {
        match self.deadline {
            None => self.value.is_none(),
            Some(deadline) => deadline == DELETED,
        }
    }

    /// Returns `true` if the value has expired and its bytes have been discarded.
    #[must_use]
    pub fn is_dropped(&self) -> bool {
        self.value.is_none() && !self.is_delete()
    }

    /// Returns `true` if both versions describe the same write, even if one has discarded its expired value.
    pub(super) fn is_same_write(&self, other: &Self) -> bool {
        (self.stamp, self.deadline, self.is_delete())
            == (other.stamp, other.deadline, other.is_delete())
    }

    /// Discards this version's value if `copy`, the same write on another replica, has discarded it. Returns `true` if
    /// a value was discarded.
    pub(super) fn drop_value_if_dropped_in(&mut self, copy: &Self) -> bool {
        copy.is_dropped() && self.value.take().is_some()
    }

    /// Discards the value if it has expired at `now`. Returns `true` if a value was discarded.
    pub(super) fn drop_expired(&mut self, now: Wall) -> bool {
        self.is_expired(now) && !self.is_delete() && self.value.take().is_some()
    }
}

/// The versions of a key that have not been superseded, sorted by dot (write ID). Most keys have a single version,
/// which is stored inline without a heap allocation.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Live(SmallVec<[(Dot, Version); 1]>);

impl Clone for Live {
    fn clone(&self) -> Self {
        let mut copy = SmallVec::new();
        match self.0.as_slice() {
            // Fast path: most keys have one version, so skip the capacity handling of `extend`.
            [one] => copy.push(one.clone()),
            all => copy.extend(all.iter().cloned()),
        }
        Self(copy)
    }
}

impl Live {
    pub(super) fn map_deadlines(&mut self, deadline: impl Fn(Wall, Stamp) -> Wall) {
        for (_, version) in &mut self.0 {
            if !version.is_delete() {
                version.deadline = version.deadline.map(|at| deadline(at, version.stamp));
            }
        }
    }

    /// Returns the number of live versions.
    #[must_use]
    pub fn len(&self) -> usize {
        self.0.len()
    }

    /// Returns `true` if there are no live versions.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the version with the given dot, if it is live.
    #[must_use]
    pub fn get(&self, dot: Dot) -> Option<&Version> {
        let at = self.index_of(dot).ok()?;
        Some(&self.0[at].1)
    }

    /// Returns `true` if a live version has the given dot.
    #[must_use]
    pub fn contains(&self, dot: Dot) -> bool {
        self.index_of(dot).is_ok()
    }

    /// Iterates over the `(dot, version)` pairs in ascending dot order.
    pub fn iter(&self) -> impl Iterator<Item = (Dot, &Version)> {
        self.0.iter().map(|(dot, version)| (*dot, version))
    }

    /// Iterates over the dots of the live versions in ascending order.
    pub fn dots(&self) -> impl Iterator<Item = Dot> + '_ {
        self.0.iter().map(|(dot, _)| *dot)
    }

    /// Iterates over the versions in ascending dot order.
    pub fn versions(&self) -> impl Iterator<Item = &Version> {
        self.0.iter().map(|(_, version)| version)
    }

    /// Keeps only the versions for which `keep` returns `true`.
    pub fn retain(&mut self, mut keep: impl FnMut(Dot, &Version) -> bool) {
        self.0.retain(|(dot, version)| keep(*dot, version));
    }

    fn index_of(&self, dot: Dot) -> Result<usize, usize> {
        self.0.binary_search_by_key(&dot, |entry| entry.0)
    }

    pub(super) fn versions_mut(&mut self) -> impl Iterator<Item = &mut Version> {
        self.0.iter_mut().map(|(_, version)| version)
    }

    pub(super) fn retain_mut(&mut self, mut keep: impl FnMut(Dot, &mut Version) -> bool) {
        self.0.retain(|(dot, version)| keep(*dot, version));
    }

    /// Adds `versions`, whose dots must not be present yet, and then lets `resolve` remove the versions that lose.
    pub(super) fn add_and_resolve(
        &mut self,
        versions: impl Iterator<Item = (Dot, Version)>,
        resolve: &dyn Resolve,
    ) {
        for (dot, version) in versions {
            if let [held] = self.0.as_mut_slice()
                && let Some(winner) = resolve.winner((held.0, &held.1), (dot, &version))
            {
                if winner == dot {
                    *held = (dot, version);
                }
                continue;
            }
            self.0.push((dot, version));
        }
        self.sort_and_resolve(resolve);
    }

    /// The part of [`Self::add_and_resolve`] that is not generic, so that the sort is compiled only once.
    fn sort_and_resolve(&mut self, resolve: &dyn Resolve) {
        // Sort once at the end, rather than shifting elements for every inserted version.
        if !self.0.is_sorted_by_key(|entry| entry.0) {
            self.0.sort_unstable_by_key(|entry| entry.0);
        }
        if self.0.len() > 1 {
            resolve.resolve(self);
        }
    }

    /// Appends a version if its dot is greater than every existing dot. Otherwise returns `false` and changes nothing.
    pub(super) fn push_if_in_order(&mut self, dot: Dot, version: Version) -> bool {
        let ascends = self.0.last().is_none_or(|last| last.0 < dot);
        if ascends {
            self.0.push((dot, version));
        }
        ascends
    }
}
