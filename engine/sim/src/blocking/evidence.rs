//! Finds the violations that a run shows although the store has kept its promises.
//!
//! No store promises that a write survives the loss of its only disk, or that a retry without an idempotency key applies
//! once. A check must still fail when that goes wrong. Each history check therefore has two parts: the store's promise,
//! and the evidence here. The torture test causes such faults on purpose, so only the first part shows a bug there.

use std::collections::{BTreeMap, BTreeSet};

use super::checks::{CheckKind, unreadable_disks_violation};
use super::cluster::Cluster;
use super::leader_checks::PartitionChecks;
use crate::causal::{Cell, Stamp};
use crate::check::repeats::{RepeatSearch, RepeatedWrite, shows_no_value};
use crate::check::services::ServiceHistory;
use crate::check::versions::{self, AppliedKeys, ONCE, OVERWRITTEN, RESURRECTION};
use crate::check::words::{describe_request, describe_result};
use crate::check::{self, Asked, CheckVerdict, Disks, Operation, SkippedKeys, Verdict, Violation};
use crate::crdt::Change;
use crate::node::{Edit, Policy, ReplicationMode, StampedBy};

/// Returns whether a check fails only for something that the store doesn't promise to prevent.
#[must_use]
pub fn is_failure_tolerated(cluster: &Cluster, check: CheckKind) -> bool {
    let promise = cluster.check_promise(check, &cluster.tolerated_data_loss());
    promise.is_some_and(|it| check::verdict::allow_empty(it).is_ok())
}

/// Everything that a cluster knows about its run.
pub(super) struct RunEvidence<'a>(pub(super) &'a Cluster);

impl RunEvidence<'_> {
    /// Runs both parts of a history check.
    pub(super) fn check(&self, check: CheckKind) -> Verdict {
        let promise = self.0.check_promise(check, &self.0.tolerated_data_loss());
        let promise = promise.expect("a history check must have a promise");
        keep_failure(promise.clone())?;
        keep_failure(self.find_violation(check))?;
        promise
    }

    fn find_violation(&self, check: CheckKind) -> Verdict {
        let (cluster, history) = (self.0, &self.0.history);
        let mut survivors = cluster.tolerated_data_loss();
        let has_failed_disks = !survivors.lost.is_empty() || !survivors.rolled_back.is_empty();
        if has_failed_disks && !cluster.mode().has_leaders() {
            survivors.lost.clear();
            survivors.rolled_back.clear();
            cluster
                .check_promise(check, &survivors)
                .map_or(Ok(()), keep_failure)?;
        }
        let blobs = self.services().map(|it| &it.blobs);
        match check {
            CheckKind::NoLostWrites => {
                keep_failure(
                    self.services()
                        .map_or(Ok(()), ServiceHistory::check_complete),
                )?;
                blobs.map_or(Ok(()), |it| it.check_no_stale_reads(false))?;
                versions::check_none_lost(history, &self.lost_writes()?)
            }
            CheckKind::AppliedOnce => {
                self.check_no_repeats()?;
                self.check_counters()
            }
            CheckKind::Causal => {
                blobs.map_or(Ok(()), |it| it.check_no_stale_reads(false))?;
                self.check_no_return(OVERWRITTEN, &|_, _| true)?;
                let (_, stale) = check::count_reads_and_find_stale(history, &history.events());
                let read = stale
                    .into_iter()
                    .find(|it| versions::is_leader_read(&history[*it]));
                read.map_or(Ok(()), |read| {
                    let words = format!(
                        "{}, although a newer write had been acknowledged",
                        describe_result(history, read)
                    );
                    Err(Violation::new(OVERWRITTEN, words).with_evidence(history, [read]))
                })
            }
            CheckKind::NoResurrection => {
                blobs.map_or(Ok(()), |it| it.check_no_stale_reads(true))?;
                if !cluster.mode().has_leaders() {
                    versions::check_no_resurrection(history, &AppliedKeys::default())?;
                }
                self.check_no_return(RESURRECTION, &|it, gone| {
                    shows_no_value(&history[gone]) && !shows_no_value(&history[it.first])
                })
            }
            CheckKind::StaysAbsent => self
                .check_no_return("an absent value stays absent", &|_, read| {
                    versions::is_leader_read(&history[read])
                }),
            _ => self.check_no_return("monotonic reads", &|repeat, earlier| {
                let session = history[earlier].session;
                session.is_some()
                    && repeat.again.is_some_and(|it| {
                        history[it].session == session && history.precedes(earlier, it)
                    })
            }),
        }
    }

    pub(super) fn services(&self) -> Option<&ServiceHistory> {
        self.0.world.services.data.as_ref().map(|it| &it.history)
    }

    /// Checks the reads of one large value, or of all of them.
    pub(super) fn check_blob_reads(&self, key: Option<&[u8]>) -> Verdict {
        self.services()
            .map_or(Ok(()), |it| it.blobs.verdict_for(key))
    }

    /// Returns the lost writes of [`Cluster::outcome`], apart from those that a higher hybrid timestamp replaced.
    fn lost_writes(&self) -> Result<Vec<usize>, Violation> {
        let losses = self
            .0
            .count_losses(|table| table.stamped_by == StampedBy::Wall);
        Ok(Vec::from_iter(
            losses.map_err(unreadable_disks_violation)?.lost,
        ))
    }

    /// Checks that no counter lacks an increment that was acknowledged since it was last deleted or replaced.
    fn check_counters(&self) -> Verdict {
        let history = &self.0.history;
        if !history.operations().iter().any(is_increment) {
            return Ok(());
        }
        if self.0.mode().has_leaders() {
            PartitionChecks(self.0).check_applied_once(true)?;
        }
        let retried = self.0.world.services.attempts.retried_writes(history);
        let resets = history.operations().iter().enumerate();
        let resets =
            resets.filter(|(_, it)| it.writes() && !is_increment(it) && it.answer().is_some());
        let last_resets: BTreeMap<_, _> = resets.map(|(place, it)| (&it.key, place)).collect();
        let mut lost = self.lost_writes()?;
        lost.retain(|place| {
            let reset = last_resets.get(&history[*place].key);
            is_increment(&history[*place])
                && !retried.contains_key(place)
                && reset.is_none_or(|it| history.precedes(*it, *place))
        });
        versions::check_none_lost(history, &lost).map_err(|it| Violation { rule: ONCE, ..it })
    }

    /// Checks that no repeat changed a value in the default table. Writing the same values twice in a row is serializable.
    pub(super) fn check_no_visible_repeats(&self) -> Verdict {
        let history = &self.0.history;
        self.services().map_or(Ok(()), |it| {
            it.check_committed_once(|edit| matches!(edit, Edit::Add(_)))
        })?;
        let increments = history.operations().iter().filter(|it| is_increment(it));
        let counters: BTreeSet<_> = increments.map(|it| &it.key).collect();
        self.search_repeats(&|repeat| {
            let (key, between) = (&history[repeat.first].key, repeat.between.first().copied());
            let is_visible = between.is_some() || counters.contains(key);
            (is_visible && key.first() == Some(&0))
                .then(|| repeat.to_violation(history, ONCE, between))
        })
    }

    /// Checks that no write or transaction took effect twice.
    fn check_no_repeats(&self) -> Verdict {
        let (history, is_primary) = (&self.0.history, self.0.mode() == ReplicationMode::Primary);
        self.services()
            .map_or(Ok(()), |it| it.check_committed_once(|_| true))?;
        for (place, attempts) in self.0.world.services.attempts.retried_writes(history) {
            // A failover may have discarded the attempt that an earlier primary applied.
            let mut pairs = attempts.applied.windows(2);
            let is_repeated =
                pairs.any(|it| !is_primary || it[0].map(|it| it.actor) == it[1].map(|it| it.actor));
            if is_repeated && !attempts.has_token {
                let words = format!(
                    "{} took effect {} times, because its client retried it without an idempotency key",
                    describe_request(history, place),
                    attempts.applied.len()
                );
                return Err(Violation::new(ONCE, words).with_evidence(history, [place]));
            }
        }
        let has_failed_over = is_primary
            && self
                .0
                .partitions()
                .is_ok_and(|all| all.iter().any(|it| it.term > 1));
        self.search_repeats(&|repeat| {
            // Outside a single log, two versions in a row may be copies of one write, of which only one survives.
            let (first, between) = (&history[repeat.first], repeat.between.first().copied());
            let has_one_log =
                !has_failed_over && self.0.tables.table_for_key(&first.key).is_of_registers();
            (has_one_log || between.is_some()).then(|| repeat.to_violation(history, ONCE, between))
        })
    }

    /// Checks that no repeated write restored its value after a request that `is_witness` accepts had seen it gone.
    fn check_no_return(
        &self,
        rule: &'static str,
        is_witness: &dyn Fn(&RepeatedWrite, usize) -> bool,
    ) -> Verdict {
        self.search_repeats(&|repeat| {
            let witness = repeat.between.iter().find(|it| is_witness(&repeat, **it))?;
            Some(repeat.to_violation(&self.0.history, rule, Some(*witness)))
        })
    }

    fn search_repeats(&self, report: &dyn Fn(RepeatedWrite) -> Option<Violation>) -> Verdict {
        let (cluster, history) = (self.0, &self.0.history);
        let retried = cluster.world.services.attempts.retried_writes(history);
        let mut keys = check::indexes_by_key(history);
        let has_retried_transactions = self
            .services()
            .is_some_and(|it| it.check_committed_once(|_| true).is_err());
        keys.retain(|_, places| {
            has_retried_transactions
                || places
                    .iter()
                    .any(|it| retried.contains_key(it) || history[*it].token.is_some())
        });
        if keys.is_empty() {
            return Ok(());
        }
        // If the disks can't be read, the history is still evidence. Paxos may not have chosen what an acceptor stores.
        let (registers, disks) = match cluster.mode().has_leaders() {
            true => (
                PartitionChecks(cluster).applied_keys().map(|it| it.held),
                Disks::new(),
            ),
            false => (
                cluster.chosen_register_states(),
                cluster.read_disks_for_check().unwrap_or_default(),
            ),
        };
        let (registers, discarded) = (
            registers.unwrap_or_default(),
            PartitionChecks(cluster).discarded_write_indexes(),
        );
        let found = keys.iter().find_map(|(key, places)| {
            let (table, mut cell) = (cluster.tables.table_for_key(key), Cell::default());
            for copy in disks.values().filter_map(|disk| disk.get(*key)) {
                cell.merge(copy, table.resolve());
            }
            let search = RepeatSearch {
                history,
                places,
                report,
            };
            match table.policy {
                Policy::Cas => {
                    let stored = registers
                        .get(*key)
                        .map(|it| ((it.version, Stamp::default()), it.value.as_ref()));
                    search.search_ordered(true, stored, &discarded)
                }
                Policy::Latest => {
                    let stored = cell
                        .live()
                        .versions()
                        .map(|it| ((0, it.stamp), it.value.as_ref()))
                        .max();
                    search.search_ordered(false, stored, &discarded)
                }
                Policy::Siblings => places
                    .iter()
                    .filter(|it| retried.contains_key(it))
                    .find_map(|it| search.search_siblings(*it, &cell)),
                Policy::Merge(_) | Policy::Crdt(_) => None,
            }
        });
        found.map_or(Ok(()), Err)
    }

    /// Adds the retried writes that may have taken effect twice without leaving evidence for `check`.
    pub(super) fn add_skipped_attempts(&self, check: CheckKind, skipped: &mut SkippedKeys) {
        for (place, attempts) in self
            .0
            .world
            .services
            .attempts
            .retried_writes(&self.0.history)
        {
            let write = &self.0.history[place];
            let policy = &self.0.tables.table_for_key(&write.key).policy;
            let is_searched = match policy {
                Policy::Cas | Policy::Latest => true,
                Policy::Siblings => {
                    matches!(write.asked, Asked::Put { .. }) && write.answer().is_some()
                }
                Policy::Merge(_) | Policy::Crdt(_) => false,
            };
            let may_repeat = !attempts.has_token || matches!(policy, Policy::Latest);
            let is_skipped =
                check == CheckKind::AppliedOnce || !is_searched && check != CheckKind::NoLostWrites;
            if may_repeat && is_skipped {
                skipped.add("whether abandoned attempts also took effect", &write.key);
            }
        }
    }
}

/// Returns a verdict's violation, and drops an unknown result.
fn keep_failure(verdict: Verdict) -> Verdict {
    match CheckVerdict::from(&verdict) {
        CheckVerdict::Fails => verdict,
        _ => Ok(()),
    }
}

fn is_increment(request: &Operation) -> bool {
    matches!(
        request.asked,
        Asked::Update(Change::Add(_))
            | Asked::Cas {
                edit: Edit::Add(_),
                ..
            }
    )
}
