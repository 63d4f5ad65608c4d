//! Runs the correctness checkers against a cluster's request history and disks, and reports what each one skips.
//!
//! Each check first looks for a violation. If there is none, it holds only if it covered something, and is otherwise
//! [unknown](Violation::is_unknown).

use core::str::FromStr;
use core::time::Duration;
use std::collections::BTreeMap;

use bytes::Bytes;

use super::cluster::Cluster;
use super::evidence::RunEvidence;
use super::leader_checks::PartitionChecks;
use super::options::GetOptions;
use super::request_options::OptionRules;
use crate::base::hash::hash64_with;
use crate::base::time::Wall;
use crate::causal::Cell;
pub use crate::check::verdict::DISKS_UNREADABLE;
use crate::check::verdict::{allow_empty, require_coverage};
use crate::check::{
    self, Concurrent, Disks, History, LimitedFigure, LossCount, NOT_DECIDED, Operation,
    RegisterReplicas, SkippedKeys, StandingKey, Stands, StreamFigures, Survivors, TableHistory,
    Tombstones, Verdict, Violation, versions,
};
use crate::node::{
    Acceptor, Level, Policy, Purge, RegisterState, StampedBy, Table, TableId, client_key, full_key,
};
use crate::{Code, Error, NodeId, Result};

/// The number of keys per page when checking a scan. It is small, so that the scan crosses many page boundaries.
const CHECKED_PAGE: usize = 2;
/// The timeout for the reads that a check issues.
const CHECKED_TIMEOUT: Duration = Duration::from_secs(5);

pub(super) const NO_DURABLE_WRITE: &str = "no write that this check covers was acknowledged";

/// One table, and what a run did to it.
pub(super) struct CheckedTable<'a> {
    pub(super) table: &'a Table,
    pub(super) history: &'a History,
    disks: Disks,
    pub(super) survivors: &'a Survivors,
}

/// Returns the options for a read that every replica must answer.
fn all_replicas_read_options() -> GetOptions {
    GetOptions {
        read: Some(Level::All),
        timeout: Some(CHECKED_TIMEOUT),
        ..GetOptions::default()
    }
}

impl Cluster {
    /// Whether all owners of every key hold the same versions of it, no hint waits, and no node is short of data
    /// after it lost its disk. The replicas of a register must have the same value, version and deadline, or all have
    /// no value. In the leader-based modes, all replicas of each partition must have applied the same data.
    ///
    /// # Errors
    /// Returns a violation that describes how the replicas differ.
    pub fn check_converged(&self) -> Verdict {
        let mut nodes = self.world.serving_nodes();
        // A machine whose join failed hosts no partitions, so it has nothing to get back.
        nodes.retain(|node| {
            !self.mode().has_leaders() || self.topology().is_current_or_pending_member(*node)
        });
        let filling = nodes.into_iter().find(|node| {
            self.world
                .node(*node)
                .is_some_and(crate::node::Node::is_rebuilding)
        });
        if let Some(node) = filling {
            let words = format!("{node} lost its disk and has not recovered its data yet");
            return Err(Violation::new("replicas agree", words));
        }
        // Even a partition without keys has a replica set to check.
        if self.mode().has_leaders() {
            return PartitionChecks(self).check_partitions_converged();
        }
        let disks = self.read_disks_for_check()?;
        let hints = self.stats().hints;
        let copies = |key: &Bytes| self.key_replication_factor(key);
        allow_empty(check::converged(&disks, &*self.placement, &copies, &hints))?;
        let registers = self
            .collect_register_replicas()
            .map_err(unreadable_disks_violation)?;
        registers
            .iter()
            .try_for_each(RegisterReplicas::check_converged)?;
        let has_keys = !registers.is_empty() || disks.values().any(|it| !it.is_empty());
        // Empty replicas are evidence too, if their keys were deleted or have expired.
        let has_writes = self.history.operations().iter().any(Operation::writes);
        require_coverage(has_writes || has_keys, "no key has been written")
    }

    /// Every register that any member stores, with the state of each of its replicas.
    fn collect_register_replicas(&self) -> Result<Vec<RegisterReplicas>> {
        let mut held: BTreeMap<Bytes, BTreeMap<NodeId, Acceptor>> = BTreeMap::new();
        for member in self.topology().current_and_joining_members() {
            for (key, acceptor) in self.world.acceptors(member.node)? {
                // Acceptors also store the topology, which belongs to no table.
                let table = key.first().and_then(|id| self.tables.get(*id));
                if table.is_some_and(Table::is_of_registers) {
                    held.entry(key).or_default().insert(member.node, acceptor);
                }
            }
        }
        let register = |(key, mut held): (Bytes, BTreeMap<NodeId, Acceptor>)| {
            let owners = self
                .placement
                .owners(client_key(&key), self.key_replication_factor(&key));
            let replicas = owners.iter().map(|node| {
                let acceptor = held.remove(node).unwrap_or_default();
                Ok((*node, acceptor, self.world.wall(*node)?))
            });
            let replicas = replicas.collect::<Result<_>>()?;
            Ok(RegisterReplicas { key, replicas })
        };
        held.into_iter().map(register).collect()
    }

    /// Counts the stale replicas across all keys. A replica is stale if it lacks a version that another replica has.
    ///
    /// # Errors
    /// Returns [`Corruption`](crate::Error::Corruption) if a disk can't be read.
    pub fn copies_behind(&self) -> Result<u64> {
        if self.mode().has_leaders() {
            return PartitionChecks(self).count_stale_key_copies();
        }
        let copies = |key: &Bytes| self.key_replication_factor(key);
        let resolve = |key: &Bytes| self.tables.table_for_key(key).resolve();
        let cells = check::count_stale_replicas(
            &self.read_member_disks()?,
            &*self.placement,
            &copies,
            &resolve,
        );
        let registers = self.collect_register_replicas()?;
        Ok(cells
            + registers
                .iter()
                .map(RegisterReplicas::stale_count)
                .sum::<u64>())
    }

    /// Checks that every acknowledged write is still stored, or was superseded by a write that had seen it. A known
    /// loss fails the check even if failed disks explain it. [`Cluster::skipped`] lists the writes whose loss it may miss.
    ///
    /// # Errors
    /// Returns a violation that describes the first lost write, or that lists them in the leader-based modes.
    pub fn check_no_lost_writes(&self) -> Verdict {
        RunEvidence(self).check(CheckKind::NoLostWrites)
    }

    fn check_no_lost_writes_promise(&self, excused: &Survivors) -> Verdict {
        if self.mode().has_leaders() {
            return PartitionChecks(self).check_no_lost_writes();
        }
        self.check_tables_excusing(excused, &self.read_disks_for_check()?, |part| {
            let (table, survivors) = (part.table, part.survivors);
            let (history, copies) = (part.history, table.replication);
            match table.policy {
                Policy::Cas => {
                    let held = self
                        .latest_register_states()
                        .map_err(unreadable_disks_violation)?;
                    check::changes_kept(history, &held, copies, survivors)
                }
                Policy::Crdt(kind) => {
                    check::parts_are_kept(history, &part.disks, kind, survivors, copies)
                }
                _ => {
                    check::no_lost_writes(history, &part.disks, copies, table.resolve(), survivors)
                }
            }
        })?;
        self.require_covered_request(NO_DURABLE_WRITE, &|table, it| {
            table.is_covered_by_lost_writes(it)
        })
    }

    /// Checks that last-write-wins tables respect real-time order: no acknowledged write lost to a write that had
    /// finished before it started. Hybrid logical clocks don't guarantee this if the second writer hasn't heard from
    /// the first.
    ///
    /// # Errors
    /// Returns a violation that describes the first write lost this way.
    pub fn check_order_kept(&self) -> Verdict {
        if self.mode().has_leaders() {
            return Err(Violation::nothing_to_check(
                "leaders don't order writes by timestamp",
            ));
        }
        self.check_each_table(&self.read_disks_for_check()?, |part| {
            if !matches!(part.table.policy, Policy::Latest) {
                return Ok(());
            }
            let survivors = Survivors {
                concurrent: Concurrent::LatestByWallWins,
                ..part.survivors.clone()
            };
            let (copies, resolve) = (part.table.replication, part.table.resolve());
            check::no_lost_writes(part.history, &part.disks, copies, resolve, &survivors)
        })?;
        self.require_covered_request(NO_DURABLE_WRITE, &|table, it| {
            table.is_covered_by_write_order(it)
        })
    }

    /// Returns the state of each register on which a majority of its replicas agree.
    pub(super) fn chosen_register_states(&self) -> Result<BTreeMap<Bytes, RegisterState>> {
        let chosen = |RegisterReplicas { key, replicas }| {
            let acceptors = replicas.iter().map(|(_, acceptor, _)| acceptor);
            let votes = |one: &Acceptor| {
                acceptors
                    .clone()
                    .filter(|it| it.accepted == one.accepted)
                    .count()
            };
            let agreed = acceptors
                .clone()
                .find(|it| votes(it) * 2 > replicas.len())?;
            Some((key, agreed.state.clone()))
        };
        Ok(self
            .collect_register_replicas()?
            .into_iter()
            .filter_map(chosen)
            .collect())
    }

    /// Of each register the state that was accepted last, over the disks of all members.
    pub(super) fn latest_register_states(&self) -> Result<BTreeMap<Bytes, RegisterState>> {
        let mut latest: BTreeMap<Bytes, Acceptor> = BTreeMap::new();
        for member in self.topology().current_and_joining_members() {
            for (key, acceptor) in self.world.acceptors(member.node)? {
                let known = latest.entry(key).or_default();
                if acceptor.accepted > known.accepted {
                    *known = acceptor;
                }
            }
        }
        let state = |(key, acceptor): (Bytes, Acceptor)| (key, acceptor.state);
        Ok(latest.into_iter().map(state).collect())
    }

    /// Checks that the history of every key with plain values is linearizable.
    ///
    /// # Errors
    /// Returns a violation that names the first key that isn't linearizable and the request that proves it.
    pub fn check_linearizable(&self) -> Verdict {
        RunEvidence(self).check_blob_reads(None)?;
        check::linearizable(&self.history)
    }

    /// Checks that the history of every key in one table is linearizable. A compare-and-set table must always pass.
    ///
    /// # Errors
    /// Returns [`InvalidArgument`](crate::Error::InvalidArgument) if the table doesn't exist. The inner verdict is the
    /// same as for [`Cluster::check_linearizable`].
    pub fn check_linearizable_table(&self, table: &str) -> Result<Verdict> {
        let (history, places) = self.history.of_table(self.table(Some(table))?);
        Ok(check::linearizable(&history)
            .map_err(|violation| remap_to_full_history(violation, &places)))
    }

    /// Checks that the history of one key is linearizable. `key` includes its table prefix.
    ///
    /// # Errors
    /// Same as [`Cluster::check_linearizable`].
    pub fn check_linearizable_key(&self, key: &Bytes) -> Verdict {
        if let Some(name) = key.strip_prefix(&[0]) {
            RunEvidence(self).check_blob_reads(Some(name))?;
        }
        check::linearizable_key(&self.history, key)
    }

    /// Checks that a timed-out write or an expired value never appears in a register after a serial request found it
    /// absent. See [`check::stays_absent`].
    ///
    /// # Errors
    /// The first value that did.
    pub fn check_stays_absent(&self) -> Verdict {
        RunEvidence(self).check(CheckKind::StaysAbsent)
    }

    /// Checks that no write ended with [`Ambiguous`](crate::Error::Ambiguous).
    ///
    /// # Errors
    /// The first write that did.
    pub fn check_unambiguous(&self) -> Verdict {
        let evidence = RunEvidence(self);
        match evidence
            .services()
            .and_then(|it| it.first_ambiguous.as_ref())
        {
            Some(write) => Err(Violation::new(
                "no ambiguous results",
                format!("{write} ended with an unknown outcome (error ambiguous)"),
            )),
            None => check::check_no_ambiguous_writes(&self.history),
        }
    }

    /// Whether no session saw its own past undone.
    ///
    /// # Errors
    /// Returns a violation that describes the first session that did.
    pub fn check_sessions(&self) -> Verdict {
        RunEvidence(self).check(CheckKind::Sessions)
    }

    fn check_sessions_promise(&self, excused: &Survivors) -> Verdict {
        if self.mode().has_leaders() {
            versions::check_sessions(&self.history)?;
        } else {
            self.check_tables_excusing(excused, &Disks::new(), |part| {
                check::check_session_guarantees(part.history, part.table.resolve(), part.survivors)
            })?;
        }
        self.require_covered_request(
            "no request that this check covers had a session",
            &|table, it| table.is_covered_by_sessions(it),
        )
    }

    /// Checks that no overwritten value reappeared, and that no strict quorum read missed a write acknowledged before
    /// the read started.
    ///
    /// # Errors
    /// Returns a violation that describes the first such value or read.
    pub fn check_causal(&self) -> Verdict {
        RunEvidence(self).check(CheckKind::Causal)
    }

    fn check_causal_promise(&self, excused: &Survivors) -> Verdict {
        let reason = match self.mode().has_leaders() {
            true => "no read through a leader has succeeded",
            false => NO_DURABLE_WRITE,
        };
        if self.mode().has_leaders() {
            versions::check_no_overwritten_reads(&self.history)?;
        } else {
            self.check_tables_excusing(excused, &self.read_disks_for_check()?, |part| {
                let copies = part.table.replication;
                check::overwritten_stays_gone(part.history, &part.disks, copies, part.survivors)
            })?;
        }
        self.require_covered_request(reason, &|table, it| table.is_covered_by_causal(it))
    }

    /// Checks that no deleted value reappeared.
    ///
    /// # Errors
    /// Returns a violation that describes the first resurrected value.
    pub fn check_no_resurrection(&self) -> Verdict {
        RunEvidence(self).check(CheckKind::NoResurrection)
    }

    fn check_no_resurrection_promise(&self, excused: &Survivors) -> Verdict {
        if self.mode().has_leaders() {
            PartitionChecks(self).check_no_resurrection()?;
        } else {
            self.check_tables_excusing(excused, &self.read_disks_for_check()?, |part| {
                let (copies, survivors) = (part.table.replication, part.survivors);
                if let Policy::Crdt(kind) = part.table.policy {
                    let (history, disks) = (part.history, &part.disks);
                    check::removed_parts_stay_gone(history, disks, kind, survivors, copies)?;
                }
                check::deleted_stays_gone(part.history, &part.disks, copies, survivors)
            })?;
        }
        self.require_covered_request(
            "no delete that this check covers was acknowledged",
            &|table, it| table.is_covered_by_resurrection(it),
        )
    }

    /// Checks that every write was applied only once: no two attempts of a write took effect, no value has had more
    /// versions than writes, and each counter matches its increments.
    ///
    /// # Errors
    /// Returns a violation that describes the first write that was miscounted.
    pub fn check_applied_once(&self) -> Verdict {
        RunEvidence(self).check(CheckKind::AppliedOnce)
    }

    fn check_applied_once_promise(&self, excused: &Survivors) -> Verdict {
        if self.mode().has_leaders() {
            PartitionChecks(self).check_applied_once(false)?;
        } else {
            self.check_tables_excusing(excused, &self.read_disks_for_check()?, |part| match part
                .table
                .policy
            {
                Policy::Crdt(kind) => {
                    let copies = part.table.replication;
                    check::counted_once(part.history, &part.disks, kind, part.survivors, copies)
                }
                _ => check::applied_once(part.history, &part.disks),
            })?;
        }
        self.require_covered_request(
            "no write that this check covers was accepted",
            &|table, it| table.is_covered_by_applied_once(it),
        )
    }

    /// Checks that repair streamed little more than the data that differed, and that every queue stayed within its
    /// limit.
    ///
    /// # Errors
    /// Returns a violation that describes the first limit that was exceeded.
    pub fn check_bounded(&self) -> Verdict {
        let mut figures = BTreeMap::new();
        for node in self.world.all_nodes() {
            let Some(running) = self.world.node(node) else {
                continue;
            };
            for (name, value, limit) in running.queue_sizes_and_limits() {
                let figure = LimitedFigure {
                    value: value as u64,
                    limit: limit as u64,
                };
                figures.insert(format!("{name} of {node}"), figure);
            }
        }
        check::within_limits(&figures)?;
        let total = self.stats().total;
        check::stream_bounded(&StreamFigures {
            streamed_bytes: total.repair_bytes,
            differing_bytes: total.repair_differing_bytes,
            exchanges: total.repairs,
        })
    }

    /// Checks that a key is available: a read at consistency level ALL must succeed within 5 seconds. In a table of
    /// registers and in the leader-based modes, the check uses a serial read, which doesn't need every replica. The read is
    /// recorded in the history like any other request.
    ///
    /// # Errors
    /// Returns [`InvalidArgument`](crate::Error::InvalidArgument) if the table doesn't exist. If the read fails, the
    /// inner verdict contains its error.
    pub fn check_available(&mut self, table: Option<&str>, key: &[u8]) -> Result<Verdict> {
        let id = self.table(table)?;
        let (read, rule) = match self.tables.get(id).is_some_and(Table::is_of_registers) {
            true => (Level::Serial, "a majority answers"),
            false => (Level::All, "every owner answers"),
        };
        let options = GetOptions {
            read: OptionRules(self).can_nodes_see_options().then_some(read),
            table: table.map(str::to_owned),
            ..all_replicas_read_options()
        };
        Ok(self.get(key, &options).map(drop).map_err(|error| {
            let words = format!("{}: {error}", String::from_utf8_lossy(key));
            // A read that was invalid or interrupted says nothing about the replicas.
            match error.code() {
                Code::InvalidArgument | Code::TooLarge | Code::Closed => {
                    Violation::new(NOT_DECIDED, words)
                }
                _ => Violation::new(rule, words),
            }
        }))
    }

    /// Checks that a paged scan of the default table returns every live key exactly once, with its current value.
    ///
    /// # Errors
    /// Returns an error if the scan fails. The inner verdict names any key that the scan missed or got wrong.
    pub fn check_scan(&mut self) -> Result<Verdict> {
        self.check_scan_table(None)
    }

    /// Checks that a paged scan of `table` returns every live key exactly once. For registers, the scan must return the
    /// values that the replicas agreed on.
    ///
    /// # Errors
    /// Same as [`Cluster::check_scan`]. Also returns [`InvalidArgument`](crate::Error::InvalidArgument) if the table
    /// doesn't exist.
    pub fn check_scan_table(&mut self, table: Option<&str>) -> Result<Verdict> {
        Ok(self.check_scan_with_skips(table)?.0)
    }

    /// Like [`Cluster::check_scan_table`], and also lists what the check skipped, as [`Cluster::skipped`] does.
    ///
    /// # Errors
    /// As [`Cluster::check_scan_table`].
    pub fn check_scan_with_skips(&mut self, table: Option<&str>) -> Result<(Verdict, Vec<String>)> {
        let id = self.table(table)?;
        let of_registers = self.tables.get(id).is_some_and(Table::is_of_registers);
        let options = GetOptions {
            read: match of_registers {
                true => self.mode().has_leaders().then_some(Level::Serial),
                false => Some(Level::All),
            },
            table: table.map(str::to_owned),
            ..all_replicas_read_options()
        };
        let before = self.key_states(id)?;
        let (mut rows, mut cursor) = (Vec::new(), None);
        loop {
            // This scan is checked below, so other checks need not report it as skipped.
            let scanned = self.scanned.clone();
            let page = self.scan(b"", None, CHECKED_PAGE, cursor.as_ref(), &options);
            self.scanned = scanned;
            let page = page?;
            rows.extend(page.rows);
            match page.cursor {
                Some(next) => cursor = Some(next),
                None => break,
            }
        }
        let after = self.key_states(id)?;
        let mut skipped = SkippedKeys::default();
        for key in check::changed_during_scan(&before, &after) {
            skipped.add("keys that changed during the scan", &full_key(id, key));
        }
        let mut verdict = check::check_scan_rows(&rows, &before, &after);
        let mut requests = self.history.operations().iter();
        // If every key was deleted, then an empty scan is the result to check.
        if before == after && requests.any(|it| it.writes() && it.key.first() == Some(&id)) {
            verdict = allow_empty(verdict);
        }
        Ok((verdict, skipped.describe_by_reason()))
    }

    /// Returns the current state of each key in a table, merged across the disks of all members. TTLs are evaluated
    /// with the clock of the node that coordinates the scan.
    fn key_states(&self, id: TableId) -> Result<Stands> {
        if self.mode().has_leaders() {
            return PartitionChecks(self).partition_key_states(id);
        }
        let now = self.world.wall(self.pick_coordinator(None)?)?;
        let table = self
            .tables
            .get(id)
            .unwrap_or(self.tables.table_for_key(&[0]));
        let members = self.placement.members().iter().map(|member| member.node);
        if table.is_of_registers() {
            return self.register_states(id, now, members);
        }
        let mut merged: BTreeMap<Bytes, Cell> = BTreeMap::new();
        for node in members {
            for (key, cell) in self.world.cells(node)? {
                if key.first() == Some(&id) {
                    let merged = merged.entry(key.slice(1..)).or_default();
                    merged.merge(&cell, table.resolve());
                }
            }
        }
        let mut standing = BTreeMap::new();
        for (key, cell) in merged {
            let values = Some(table.visible_values(&cell, now)?);
            let state = cell.digest();
            standing.insert(key, StandingKey { state, values });
        }
        Ok(standing)
    }

    fn register_states(
        &self,
        id: TableId,
        now: Wall,
        members: impl Iterator<Item = NodeId>,
    ) -> Result<Stands> {
        let mut held: BTreeMap<Bytes, Vec<(NodeId, Acceptor)>> = BTreeMap::new();
        for node in members {
            for (key, acceptor) in self.world.acceptors(node)? {
                if key.first() == Some(&id) {
                    held.entry(key).or_default().push((node, acceptor));
                }
            }
        }
        let standing = |(key, held): (Bytes, Vec<(NodeId, Acceptor)>)| {
            let owners = self
                .placement
                .owners(client_key(&key), self.key_replication_factor(&key));
            let accepted = |node: &NodeId| {
                let of = held.iter().find(|(other, _)| other == node);
                of.map(|(_, acceptor)| acceptor)
                    .filter(|acceptor| !acceptor.accepted.is_none())
            };
            let of_owners: Vec<Option<&Acceptor>> = owners.iter().map(accepted).collect();
            let ballot = |acceptor: &Option<&Acceptor>| acceptor.map(|known| known.accepted);
            let agreed = of_owners.iter().find(|one| {
                let same = of_owners
                    .iter()
                    .filter(|other| ballot(other) == ballot(one));
                same.count() * 2 > owners.len()
            });
            let value = |acceptor: &Option<&Acceptor>| {
                let value = acceptor.and_then(|known| known.state.value_at(now));
                value.cloned().into_iter().collect()
            };
            let mut state = 0;
            for (owner, acceptor) in owners.iter().zip(&of_owners) {
                let description = format!("{owner} {:?}", ballot(acceptor));
                state = hash64_with(state, description.as_bytes());
            }
            let values = agreed.map(value);
            (key.slice(1..), StandingKey { state, values })
        };
        Ok(held.into_iter().map(standing).collect())
    }

    /// Runs the part of a history check that the store promises to pass. Returns `None` for a check without parts.
    pub(super) fn check_promise(&self, check: CheckKind, excused: &Survivors) -> Option<Verdict> {
        Some(match check {
            CheckKind::NoLostWrites => self.check_no_lost_writes_promise(excused),
            CheckKind::Sessions => self.check_sessions_promise(excused),
            CheckKind::Causal => self.check_causal_promise(excused),
            CheckKind::NoResurrection => self.check_no_resurrection_promise(excused),
            CheckKind::AppliedOnce => self.check_applied_once_promise(excused),
            CheckKind::StaysAbsent => check::stays_absent(&self.history),
            _ => return None,
        })
    }

    /// Returns an unknown result with this `reason`, unless the history has a request that a check `covers`.
    pub(super) fn require_covered_request(
        &self,
        reason: &str,
        covers: &dyn Fn(&TableHistory<'_>, &Operation) -> bool,
    ) -> Verdict {
        let mut has_coverage = false;
        self.check_each_table(&Disks::new(), |part| {
            let (policy, replication) = (&part.table.policy, part.table.replication);
            let table = TableHistory::new(part.history, policy, replication, part.survivors);
            has_coverage |= part
                .history
                .operations()
                .iter()
                .any(|it| covers(&table, it));
            Ok(())
        })?;
        require_coverage(has_coverage, reason)
    }

    /// Looks for a violation in each table, and accepts unused tables. A violation refers to the whole history.
    pub(super) fn check_each_table(
        &self,
        disks: &Disks,
        check: impl FnMut(&CheckedTable<'_>) -> Verdict,
    ) -> Verdict {
        self.check_tables_excusing(&self.tolerated_data_loss(), disks, check)
    }

    fn check_tables_excusing(
        &self,
        survivors: &Survivors,
        disks: &Disks,
        mut check: impl FnMut(&CheckedTable<'_>) -> Verdict,
    ) -> Verdict {
        for id in 0..self.conflicts.len() as TableId {
            let Some(table) = self.tables.get(id) else {
                continue;
            };
            // Most runs have only one table, so they can use the full history without copying it.
            let own = (self.tables.len() > 1).then(|| self.history.of_table(id));
            let part = CheckedTable {
                table,
                history: own.as_ref().map_or(&self.history, |(history, _)| history),
                disks: filter_disks_by_table(disks, id),
                survivors: &Survivors {
                    concurrent: match table.policy {
                        Policy::Latest if table.stamped_by == StampedBy::Wall => {
                            Concurrent::LatestByWallWins
                        }
                        Policy::Latest => Concurrent::LatestWins,
                        _ => Concurrent::Kept,
                    },
                    ..survivors.clone()
                },
            };
            allow_empty(check(&part)).map_err(|violation| match &own {
                Some((_, places)) => remap_to_full_history(violation, places),
                None => violation,
            })?;
        }
        Ok(())
    }

    /// Returns the replication factor of a table-prefixed key in the newest epoch.
    fn key_replication_factor(&self, key: &Bytes) -> usize {
        self.world.replication_for_key(key)
    }

    /// Describes the data loss that the checkers must tolerate in this run, such as wiped disks and purged tombstones.
    pub(super) fn tolerated_data_loss(&self) -> Survivors {
        // What happens to a cluster that serves no table excuses no loss.
        let in_use = self.world.cluster_ids_in_use();
        let counts = |node: &NodeId| {
            self.world
                .hosts
                .get(*node)
                .is_some_and(|it| in_use.contains(&it.cluster))
        };
        let (mut lost, mut rolled_back) = (self.lost.clone(), self.spoiled.clone());
        let has_lost_writes = |node: &NodeId| {
            let host = self.world.hosts.get(*node);
            host.is_some_and(|it| it.has_lost_unsynced_writes)
        };
        rolled_back.extend(self.world.all_nodes().into_iter().filter(has_lost_writes));
        lost.retain(|node, _| counts(node));
        rolled_back.retain(counts);
        Survivors {
            lost,
            // A disk that lied about fsync, flipped a bit or missed its periodic fsync may no longer hold its data.
            rolled_back,
            tombstones: match self.config.purge {
                Purge::Off => Tombstones::Kept,
                Purge::Safe | Purge::Grace => Tombstones::Purged,
            },
            concurrent: Concurrent::Kept,
        }
    }

    pub(super) fn read_disks_for_check(&self) -> core::result::Result<Disks, Violation> {
        let running = self
            .nodes()
            .into_iter()
            .filter_map(|node| self.world.node(node));
        if running.into_iter().any(crate::node::Node::has_custom_logic) {
            let words = "this check reads the disks of built-in nodes, but this cluster has custom nodes: check \
                         linearizability or the session guarantees instead";
            return Err(Violation::new(DISKS_UNREADABLE, words));
        }
        self.read_member_disks().map_err(unreadable_disks_violation)
    }

    fn read_member_disks(&self) -> Result<Disks> {
        // Skip non-members: no request reaches them, and they may not know yet that they were removed.
        let members = self
            .topology()
            .current_and_joining_members()
            .map(|member| member.node);
        let mut disks = BTreeMap::new();
        for node in members {
            disks.insert(node, self.world.cells(node)?.into_iter().collect());
        }
        Ok(disks)
    }

    /// Measures write latency, time unavailable, stale reads and lost writes over the whole history.
    ///
    /// In the leader-based modes, the lost writes are those of [`Cluster::lost_writes`]. In leaderless mode, they are
    /// the acknowledged writes that no member's disk has or has overwritten, whatever their consistency level, and those
    /// that last-write-wins discarded in favor of an earlier write. [`RunOutcome::not_checked`](check::RunOutcome) lists
    /// the writes that may be missing without being lost.
    ///
    /// # Errors
    /// Returns [`Error::Corruption`] if a disk can't be read, and [`Error::InvalidArgument`] for custom nodes.
    pub fn outcome(&self) -> Result<check::RunOutcome> {
        let losses = self.count_losses(|_| true)?;
        let mut outcome = check::RunOutcome::of(&self.history, losses.lost.into_iter().collect());
        outcome
            .not_checked
            .extend(losses.skipped.describe_by_reason());
        outcome.not_checked.extend(self.describe_skipped_history());
        Ok(outcome)
    }

    /// Counts the lost writes. `keeps_order` says whether a last-write-wins table must respect real-time order.
    pub(super) fn count_losses(&self, keeps_order: fn(&Table) -> bool) -> Result<LossCount<'_>> {
        if self.mode().has_leaders() {
            return PartitionChecks(self).count_losses();
        }
        let disks = self
            .read_disks_for_check()
            .map_err(|it| Error::invalid(it.words))?;
        let registers = self.latest_register_states()?;
        let may_have_hints = self.hints().iter().any(|(.., count)| *count > 0)
            || self.nodes().iter().any(|node| !self.is_up(*node));
        let mut losses = LossCount::new(&self.history, self.tolerated_data_loss(), self.now());
        for (key, places) in check::indexes_by_key(&self.history) {
            let table = self.tables.table_for_key(key);
            if table.is_of_registers() {
                losses.add_register_losses(&places, registers.get(key));
                continue;
            }
            let mut merged = Cell::default();
            for cell in disks.values().filter_map(|disk| disk.get(key)) {
                merged.merge(cell, table.resolve());
            }
            losses.add_cell_losses(&places, &merged, may_have_hints);
            if matches!(table.policy, Policy::Latest) && keeps_order(table) {
                losses.add_misordered_writes(&places, &merged);
            }
        }
        Ok(losses)
    }
}

pub(super) fn unreadable_disks_violation(error: crate::Error) -> Violation {
    Violation::new(DISKS_UNREADABLE, error.to_string())
}

/// Maps the operation indexes in a violation from one table's history to the cluster's full history.
fn remap_to_full_history(mut violation: Violation, places: &[usize]) -> Violation {
    for place in &mut violation.operations {
        *place = places[*place];
    }
    violation
}

/// Returns the contents of each disk, filtered to one table.
fn filter_disks_by_table(disks: &Disks, id: TableId) -> Disks {
    let of = |cells: &BTreeMap<Bytes, Cell>| {
        let cells = cells.iter().filter(|(key, _)| key.first() == Some(&id));
        cells
            .map(|(key, cell)| (key.clone(), cell.clone()))
            .collect::<BTreeMap<_, _>>()
    };
    disks
        .iter()
        .map(|(node, cells)| (*node, of(cells)))
        .collect()
}

/// A check that may pass without covering the whole run. See [`Cluster::skipped`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum CheckKind {
    /// [`Cluster::check_converged`].
    Converged,
    /// [`Cluster::check_no_lost_writes`].
    NoLostWrites,
    /// [`Cluster::check_linearizable`].
    Linearizable,
    /// [`Cluster::check_sessions`].
    Sessions,
    /// [`Cluster::check_causal`].
    Causal,
    /// [`Cluster::check_no_resurrection`].
    NoResurrection,
    /// [`Cluster::check_applied_once`].
    AppliedOnce,
    /// [`Cluster::check_stays_absent`].
    StaysAbsent,
    /// [`Cluster::check_unambiguous`].
    Unambiguous,
    /// [`Cluster::check_bounded`].
    Bounded,
    /// [`Cluster::check_topology`].
    Topology,
    /// [`Cluster::run_until_moved`].
    Moved,
    /// [`Cluster::raft_safety`].
    RaftSafe,
}

impl CheckKind {
    /// Every check, with the name that it has in a script.
    pub const NAMED: &[(&str, Self)] = &[
        ("converged", Self::Converged),
        ("no-lost-writes", Self::NoLostWrites),
        ("linearizable", Self::Linearizable),
        ("sessions", Self::Sessions),
        ("causal", Self::Causal),
        ("no-resurrection", Self::NoResurrection),
        ("applied-once", Self::AppliedOnce),
        ("stays-absent", Self::StaysAbsent),
        ("unambiguous", Self::Unambiguous),
        ("bounded", Self::Bounded),
        ("topology", Self::Topology),
        ("moved", Self::Moved),
        ("raft-safe", Self::RaftSafe),
    ];
}

impl FromStr for CheckKind {
    type Err = Error;

    fn from_str(name: &str) -> Result<Self> {
        let found = Self::NAMED.iter().find(|(known, _)| *known == name);
        found.map(|(_, kind)| *kind).ok_or_else(|| {
            let names: Vec<&str> = Self::NAMED.iter().map(|(known, _)| *known).collect();
            let names = names.join(", ");
            Error::invalid(format!("there is no check '{name}'; use one of: {names}"))
        })
    }
}

impl Cluster {
    /// Lists what a check would skip if it ran now, as one phrase per reason. A check that passes has covered the whole
    /// run only if this list is empty.
    ///
    /// ```
    /// use kvorum::blocking::CheckKind;
    /// use kvorum::script::{RunOptions, run};
    ///
    /// let script = "table sets conflict=orset\nput name ann\nadd cart milk table=sets";
    /// let cluster = run("cart.kv", script, &RunOptions::default())?.cluster;
    /// assert!(cluster.check_linearizable().is_ok());
    /// assert_eq!(cluster.skipped(CheckKind::Linearizable), ["CRDTs (key cart)"]);
    /// # Ok::<(), kvorum::script::ScriptError>(())
    /// ```
    #[must_use]
    pub fn skipped(&self, check: CheckKind) -> Vec<String> {
        let mut keys = SkippedKeys::default();
        match check {
            CheckKind::Topology => return Vec::new(),
            CheckKind::RaftSafe => return self.skipped_by_raft_safety(),
            CheckKind::Converged => {
                let mut skipped = match self.mode().has_leaders() {
                    true => Vec::new(),
                    false => self.describe_skipped_down_nodes("the hints"),
                };
                if self.world.cluster_ids() != self.world.cluster_ids_in_use() {
                    skipped.push(
                        "the replicas of the migration's cluster that serves no clients".to_owned(),
                    );
                }
                if self.topology().coming.is_some() {
                    skipped.push("the new replicas of ranges that are still moving".to_owned());
                }
                return skipped;
            }
            CheckKind::Bounded => {
                return self.describe_skipped_down_nodes("the queues and repair traffic");
            }
            CheckKind::Moved => return self.describe_skipped_down_nodes("the epoch"),
            CheckKind::Linearizable => return self.skipped_by_linearizable(None, None),
            CheckKind::Unambiguous => {}
            CheckKind::StaysAbsent => keys.add_for_stays_absent(&self.history),
            CheckKind::NoLostWrites
            | CheckKind::Sessions
            | CheckKind::Causal
            | CheckKind::NoResurrection
            | CheckKind::AppliedOnce => self.add_skipped_requests(check, &mut keys),
        }
        let checks_reads = matches!(
            check,
            CheckKind::Causal | CheckKind::NoResurrection | CheckKind::StaysAbsent
        );
        let mut skipped = keys.describe_by_reason();
        skipped.extend(self.describe_skipped_scans(None).filter(|_| checks_reads));
        skipped.extend(self.describe_skipped_history());
        skipped
    }

    /// What [`Cluster::skipped`] lists, as one line that starts with `not checked:`. Returns `None` if the check skips
    /// nothing.
    #[must_use]
    pub fn skipped_note(&self, check: CheckKind) -> Option<String> {
        format_skipped_note(&self.skipped(check))
    }

    /// Describes what the linearizability check skips when it is limited to one table, or to one table-prefixed key.
    #[doc(hidden)]
    pub fn skipped_by_linearizable(
        &self,
        table: Option<TableId>,
        key: Option<&Bytes>,
    ) -> Vec<String> {
        let mut keys = SkippedKeys::default();
        keys.add_for_linearizable(&self.history, |other| {
            table.is_none_or(|id| other.first() == Some(&id)) && key.is_none_or(|key| key == other)
        });
        let mut skipped = keys.describe_by_reason();
        skipped.extend(self.describe_skipped_scans(table));
        let data = self
            .world
            .services
            .data
            .as_ref()
            .filter(|_| table.is_none_or(|id| id == 0));
        let mut blobs = data.into_iter().flat_map(|it| it.history.blobs.keys());
        if blobs.any(|blob| key.is_none_or(|key| client_key(key) == blob)) {
            skipped.push("large values, which 'expect blobs' checks".to_owned());
        }
        // The check of a single key is unknown if the history has dropped that key.
        skipped.extend(self.describe_skipped_history().filter(|_| key.is_none()));
        skipped
    }

    /// Names the members that are down, for a check that reads `what` from the memory of each node.
    #[doc(hidden)]
    pub fn describe_skipped_down_nodes(&self, what: &str) -> Vec<String> {
        let members = self
            .topology()
            .current_and_joining_members()
            .map(|member| member.node);
        let down = members.filter(|node| !self.is_up(*node));
        let down: Vec<String> = down.map(|node| node.to_string()).collect();
        if down.is_empty() {
            return Vec::new();
        }
        let down = down.join(", ");
        vec![format!("{what} of nodes that are down ({down})")]
    }

    fn describe_skipped_scans(&self, table: Option<TableId>) -> Option<String> {
        let mut scanned = self.scanned.iter();
        let any = scanned.any(|id| table.is_none_or(|table| table == *id));
        any.then(|| "the results of scans".to_owned())
    }

    fn describe_skipped_history(&self) -> Option<String> {
        let left_out = self.history.left_out()?;
        Some(format!("keys that the history dropped ({left_out})"))
    }

    fn add_skipped_requests(&self, check: CheckKind, keys: &mut SkippedKeys) {
        let evidence = RunEvidence(self);
        evidence.add_skipped_attempts(check, keys);
        let services = evidence.services().filter(|_| check != CheckKind::Sessions);
        for key in services.into_iter().flat_map(|it| it.blobs.keys()) {
            keys.add(
                "large values, which 'expect blobs' checks",
                &full_key(0, &key),
            );
        }
        let visited = self.check_each_table(&Disks::new(), |part| {
            let (policy, replication) = (&part.table.policy, part.table.replication);
            let table = TableHistory::new(part.history, policy, replication, part.survivors);
            let rule = match check {
                CheckKind::Sessions => TableHistory::skip_reason_for_sessions,
                CheckKind::Causal => TableHistory::skip_reason_for_causal,
                CheckKind::NoResurrection => TableHistory::skip_reason_for_resurrection,
                CheckKind::AppliedOnce => TableHistory::skip_reason_for_applied_once,
                _ => TableHistory::skip_reason_for_lost_writes,
            };
            keys.add_skipped_requests(&table, rule);
            // If a disk can't be read, the check itself fails.
            if check == CheckKind::NoLostWrites
                && !self.mode().has_leaders()
                && part.table.is_of_registers()
                && let Ok(held) = self.latest_register_states()
            {
                keys.add_purged_registers(&table, &held);
            }
            Ok(())
        });
        if self.mode().has_leaders() {
            PartitionChecks(self).add_skipped_partitions(check, keys);
        }
        assert!(
            visited.is_ok(),
            "listing skipped requests must not report a violation"
        );
    }
}

/// Joins the phrases of [`Cluster::skipped`] into one line.
#[doc(hidden)]
pub fn format_skipped_note(skipped: &[String]) -> Option<String> {
    (!skipped.is_empty()).then(|| format!("not checked: {}", skipped.join("; ")))
}
