//! What each check skips in a given run.

use core::str::FromStr;

use bytes::Bytes;

use super::cluster::Cluster;
use crate::check::{Disks, SkippedKeys, TableHistory};
use crate::node::TableId;
use crate::{Error, Result};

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
    /// let script = "cluster conflict=cas\nput lock ann if=absent ttl=5s";
    /// let cluster = run("lock.kv", script, &RunOptions::default())?.cluster;
    /// assert!(cluster.check_linearizable().is_ok());
    /// assert_eq!(cluster.skipped(CheckKind::Linearizable), ["registers with a TTL (key lock)"]);
    /// # Ok::<(), kvorum::script::ScriptError>(())
    /// ```
    #[must_use]
    pub fn skipped(&self, check: CheckKind) -> Vec<String> {
        let mut keys = SkippedKeys::default();
        match check {
            CheckKind::Topology => return Vec::new(),
            CheckKind::Converged => {
                let mut skipped = self.skipped_down("the hints");
                if self.topology().coming.is_some() {
                    skipped.push("the new replicas of ranges that are still moving".to_owned());
                }
                return skipped;
            }
            CheckKind::Bounded => return self.skipped_down("the queues and repair traffic"),
            CheckKind::Moved => return self.skipped_down("the epoch"),
            CheckKind::Linearizable => return self.skipped_by_linearizable(None, None),
            CheckKind::Unambiguous => {}
            CheckKind::StaysAbsent => keys.stays_absent(&self.history),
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
        let mut skipped = keys.phrases();
        skipped.extend(self.skipped_scans(None).filter(|_| checks_reads));
        skipped.extend(self.skipped_history());
        skipped
    }

    /// What [`Cluster::skipped`] lists, as one line that starts with `not checked:`. Returns `None` if the check skips
    /// nothing.
    #[must_use]
    pub fn skipped_note(&self, check: CheckKind) -> Option<String> {
        skipped_note(&self.skipped(check))
    }

    /// What the linearizability check skips when it is limited to one table, or to one full key.
    #[doc(hidden)]
    pub fn skipped_by_linearizable(
        &self,
        table: Option<TableId>,
        key: Option<&Bytes>,
    ) -> Vec<String> {
        let mut keys = SkippedKeys::default();
        keys.linearizable(&self.history, |other| {
            table.is_none_or(|id| other.first() == Some(&id)) && key.is_none_or(|key| key == other)
        });
        let mut skipped = keys.phrases();
        skipped.extend(self.skipped_scans(table));
        // The check of a single key fails if the history has dropped that key.
        skipped.extend(self.skipped_history().filter(|_| key.is_none()));
        skipped
    }

    /// Names the members that are down, for a check that reads `what` from the memory of each node.
    #[doc(hidden)]
    pub fn skipped_down(&self, what: &str) -> Vec<String> {
        let members = self.topology().everybody().map(|member| member.node);
        let down = members.filter(|node| !self.is_up(*node));
        let down: Vec<String> = down.map(|node| node.to_string()).collect();
        if down.is_empty() {
            return Vec::new();
        }
        let down = down.join(", ");
        vec![format!("{what} of nodes that are down ({down})")]
    }

    fn skipped_scans(&self, table: Option<TableId>) -> Option<String> {
        let mut scanned = self.scanned.iter();
        let any = scanned.any(|id| table.is_none_or(|table| table == *id));
        any.then(|| "the results of scans".to_owned())
    }

    fn skipped_history(&self) -> Option<String> {
        let left_out = self.history.left_out()?;
        Some(format!("keys that the history dropped ({left_out})"))
    }

    fn add_skipped_requests(&self, check: CheckKind, keys: &mut SkippedKeys) {
        let visited = self.each_table(&Disks::new(), |part| {
            let (policy, replication) = (&part.table.policy, part.table.replication);
            let table = TableHistory::new(part.history, policy, replication, part.survivors);
            let rule = match check {
                CheckKind::Sessions => TableHistory::sessions,
                CheckKind::Causal => TableHistory::causal,
                CheckKind::NoResurrection => TableHistory::no_resurrection,
                CheckKind::AppliedOnce => TableHistory::applied_once,
                _ => TableHistory::no_lost_writes,
            };
            keys.requests(&table, rule);
            // If a disk can't be read, the check itself fails.
            if check == CheckKind::NoLostWrites
                && part.table.is_of_registers()
                && let Ok(held) = self.registers()
            {
                keys.purged_registers(&table, &held);
            }
            Ok(())
        });
        assert!(
            visited.is_ok(),
            "listing skipped requests finds no violation"
        );
    }
}

/// Joins the phrases of [`Cluster::skipped`] into one line.
#[doc(hidden)]
pub fn skipped_note(skipped: &[String]) -> Option<String> {
    (!skipped.is_empty()).then(|| format!("not checked: {}", skipped.join("; ")))
}
