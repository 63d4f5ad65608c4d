//! Counts the acknowledged writes that a cluster has lost.
//!
//! This count includes a write whose disks all failed, although the cluster didn't promise to keep it. If it can't tell
//! whether a write was lost, it says so.

use std::collections::{BTreeMap, BTreeSet};

use super::history::{Asked, Effect, History, Promise};
use super::skipped::SkippedKeys;
use super::survivors::{Survivors, Tombstones};
use super::versions::version_and_value_after;
use crate::base::time::Mono;
use crate::causal::{Cell, Stamp};
use crate::node::{Edit, Level, RegisterState};

const REMOVED: &str = "writes to deleted or expired keys";

/// The lost writes of a run, which are added one key at a time.
pub(crate) struct LossCount<'a> {
    history: &'a History,
    survivors: Survivors,
    now: Mono,
    /// The history indexes of the lost writes.
    pub(crate) lost: BTreeSet<usize>,
    pub(crate) skipped: SkippedKeys,
}

impl<'a> LossCount<'a> {
    pub(crate) fn new(history: &'a History, survivors: Survivors, now: Mono) -> Self {
        Self {
            history,
            survivors,
            now,
            lost: BTreeSet::new(),
            skipped: SkippedKeys::default(),
        }
    }

    /// Maps the first attempt of each acknowledged write to its last acknowledged attempt. Attempts with the same
    /// idempotency key are one write.
    fn acknowledged_attempts_by_write(&self, places: &[usize]) -> BTreeMap<usize, usize> {
        let (mut first_attempts, mut writes) = (BTreeMap::new(), BTreeMap::new());
        for &place in places {
            let write = &self.history[place];
            let first = write
                .token
                .map_or(place, |token| *first_attempts.entry(token).or_insert(place));
            if write.writes() && write.answer().is_some() {
                writes.insert(first, place);
            }
        }
        writes
    }

    /// Returns the last request that may have emptied the key by now, with a delete or a TTL.
    fn last_removal_index(&self, places: &[usize]) -> Option<usize> {
        let history = self.history;
        let removals = places.iter().copied().filter(|place| {
            let write = &history[*place];
            let deletes = matches!(
                write.asked,
                Asked::Delete { .. }
                    | Asked::Cas {
                        edit: Edit::Delete,
                        ..
                    }
            );
            write.effect() != Effect::Never && (deletes || self.may_have_expired(*place))
        });
        removals.max_by_key(|place| (history[*place].answer().is_none(), history.ended(*place)))
    }

    fn may_have_expired(&self, place: usize) -> bool {
        let (write, skew) = (&self.history[place], &self.history.skew);
        self.history.write_ttl(place).is_some_and(|ttl| {
            let (lowest_ms, _) =
                skew.clock_reading_bounds_ms(write.called, write.answer().and(write.ended));
            lowest_ms.saturating_add(ttl.as_millis()) <= skew.max_clock_reading_ms(self.now)
        })
    }

    /// Returns a test of whether a delete or a TTL can explain why a write, given by its first attempt, left no trace.
    fn may_be_removed_predicate(&self, places: &[usize]) -> impl Fn(usize) -> bool + use<'a> {
        let (history, removal) = (self.history, self.last_removal_index(places));
        let has_expired = places.iter().any(|place| self.may_have_expired(*place));
        move |write| {
            // An increment or a CRDT update can inherit the deadline of an earlier write.
            let inherits = matches!(
                history[write].asked,
                Asked::Update(_)
                    | Asked::Cas {
                        edit: Edit::Add(_),
                        ..
                    }
            );
            inherits && has_expired
                || removal.is_some_and(|it| {
                    history[it].answer().is_none() || !history.precedes(it, write)
                })
        }
    }

    /// Adds the lost writes of a key in a leaderless table. `cell` is the merged state of all disks.
    pub(crate) fn add_cell_losses(&mut self, places: &[usize], cell: &Cell, may_have_hints: bool) {
        let may_be_removed = self.may_be_removed_predicate(places);
        for (first, place) in self.acknowledged_attempts_by_write(places) {
            let write = &self.history[place];
            let is_stored = |place: usize| {
                self.history[place]
                    .dot()
                    .is_some_and(|dot| cell.seen().covers(dot))
            };
            let is_sloppy = write.promise == Promise::Sloppy
                || write
                    .answer()
                    .is_some_and(|it| it.promise == crate::node::Promise::Sloppy);
            if is_stored(place) || is_stored(first) {
                continue;
            }
            if write.dot().is_none() {
                self.skipped.add("writes without a version ID", &write.key);
            } else if self.survivors.tombstones == Tombstones::Purged && may_be_removed(first) {
                self.skipped.add(REMOVED, &write.key);
            } else if is_sloppy && may_have_hints {
                self.skipped
                    .add("writes that may be only in hints", &write.key);
            } else {
                self.lost.insert(place);
            }
        }
    }

    /// Adds the writes that last-write-wins discarded in favor of a write that had finished before they started.
    pub(crate) fn add_misordered_writes(&mut self, places: &[usize], cell: &Cell) {
        let (history, writes) = (self.history, self.acknowledged_attempts_by_write(places));
        let stamp = |place: usize| history[place].answer().map(|it| it.context.stamp);
        let mut winners: Vec<usize> = writes.values().copied().collect();
        winners.retain(|place| {
            history[*place]
                .dot()
                .is_some_and(|dot| cell.seen().covers(dot))
        });
        winners.sort_by_key(|place| history.ended(*place));
        let (mut winners, mut highest) = (winners.into_iter().peekable(), None::<Stamp>);
        for (first, place) in writes {
            while let Some(earlier) = winners.next_if(|it| history.precedes(*it, first)) {
                highest = highest.max(stamp(earlier));
            }
            let is_live = history[place]
                .dot()
                .is_some_and(|dot| cell.live().contains(dot));
            // A response has the timestamp of the coordinator's winning version, which may be that of the earlier write.
            if stamp(place) <= highest && !is_live {
                self.lost.insert(place);
            }
        }
    }

    /// Adds the lost writes of a register that uses consensus. `held` is its newest state on any disk.
    pub(crate) fn add_register_losses(&mut self, places: &[usize], held: Option<&RegisterState>) {
        let (history, may_be_removed) = (self.history, self.may_be_removed_predicate(places));
        // Versions are reused after a loss, so later writes can hide it from the final state. For each request, find
        // the lowest version that it or any later request found in the register.
        let mut lowest = vec![u64::MAX; places.len() + 1];
        for (index, place) in places.iter().enumerate().rev() {
            let request = &history[*place];
            let found = match version_and_value_after(request) {
                _ if history.is_cached_read(*place) => u64::MAX,
                Some((version, _)) if request.writes() && request.token.is_none() => {
                    version.saturating_sub(1)
                }
                Some((version, _)) if !request.writes() && request.level == Level::Serial => {
                    version
                }
                _ => u64::MAX,
            };
            lowest[index] = lowest[index + 1].min(found);
        }
        for (first, place) in self.acknowledged_attempts_by_write(places) {
            let write = &history[place];
            let Some((version, value)) = version_and_value_after(write) else {
                continue;
            };
            let held = held.filter(|held| held.value.is_some());
            let later = places.partition_point(|it| !history.precedes(place, *it));
            let is_lost = lowest[later] < version
                || match held {
                    Some(held) if held.version == version => held.value.as_ref() != value,
                    Some(held) => held.version < version,
                    None => !may_be_removed(first),
                };
            let is_current = held.map_or(value.is_none(), |held| held.version == version);
            if is_lost {
                self.lost.insert(place);
            } else if is_current {
                continue;
            } else if self.survivors.lost_since(write.called) >= write.quorum {
                self.skipped
                    .add("superseded writes on failed disks", &write.key);
            } else if held.is_none() && write.expires {
                self.skipped.add(REMOVED, &write.key);
            }
        }
    }
}
