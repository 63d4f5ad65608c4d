//! Resolves a store's consistency levels.

use crate::data::IndexUpdates;
use crate::graph::{ArrowIndex, DesignGraph};
use crate::options::StoreArchitecture::{Leaderless, Primary, Raft};
use crate::options::{ManagedStore, StoreOptions};

/// The replicas that a request waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReplicaLevel {
    /// This many replicas. A write in a leader-based store counts the leader, and a read of one may go to any replica.
    Count(usize),
    /// A read at the leader. A Raft leader first confirms with a majority that it still leads.
    Leader,
    /// A read at a Raft leader that holds a lease.
    Lease,
    /// A Paxos round in a leaderless store.
    Serial,
}

impl StoreOptions {
    /// Parses a consistency level for this store.
    pub fn parse_level(&self, text: &str, is_read: bool) -> Result<ReplicaLevel, String> {
        let (all, majority, text) = (
            self.replication,
            self.replication / 2 + 1,
            text.to_lowercase(),
        );
        let invalid = |advice: &str| {
            format!(
                "'{text}' is not a {} level of this store; {advice}",
                if is_read { "read" } else { "write" }
            )
        };
        let uses_paxos = self.conflict.as_deref() == Some("cas");
        let count = match (self.architecture, is_read, text.as_str()) {
            (Leaderless, _, "serial") => return Ok(ReplicaLevel::Serial),
            (Leaderless, true, "local_serial") if uses_paxos => 1,
            (Leaderless, _, "default") if uses_paxos => return Ok(ReplicaLevel::Serial),
            (Leaderless, ..) if uses_paxos => {
                return Err(invalid("use serial with conflict = \"cas\""));
            }
            (Raft, true, "lease") => return Ok(ReplicaLevel::Lease),
            (
                Raft | Primary,
                true,
                "default" | "leader" | "primary" | "strong" | "quorum" | "serial",
            ) => {
                return Ok(if self.lease_reads {
                    ReplicaLevel::Lease
                } else {
                    ReplicaLevel::Leader
                });
            }
            (_, true, "replica" | "follower" | "eventual" | "one" | "1")
            | (Primary, false, "default") => 1,
            (Raft | Primary, true, _) => {
                return Err(invalid("use leader or replica, or lease with Raft"));
            }
            (Raft, _, "serial") | (.., "default" | "quorum" | "majority") => majority,
            // The load run counts replicas without regard to their zones. The search uses these levels as they are.
            (Leaderless, _, "local_quorum" | "each_quorum" | "strong") => majority,
            (Leaderless, _, "local_one" | "eventual") | (Leaderless, false, "any") => 1,
            (.., "all") => all,
            (.., "one") => 1,
            (.., "two") => 2,
            (.., number) => number.parse().unwrap_or(0),
        };
        if self.architecture == Raft && !is_read && count != majority {
            return Err(invalid(
                "Raft commits every write on a majority, so use quorum",
            ));
        }
        match (1..=all).contains(&count) {
            true => Ok(ReplicaLevel::Count(count)),
            false => Err(invalid(&format!(
                "use quorum, all, or a number from 1 to {all}"
            ))),
        }
    }
}

impl DesignGraph {
    /// Returns the consistency level of an operation on an arrow, or `None` if the arrow doesn't lead to a store.
    #[must_use]
    pub fn level(&self, arrow: ArrowIndex, operation: usize) -> Option<ReplicaLevel> {
        self.parse_level(arrow, operation)?.ok()
    }

    pub(crate) fn parse_level(
        &self,
        arrow: ArrowIndex,
        operation: usize,
    ) -> Option<Result<ReplicaLevel, String>> {
        let (store, name) = (
            self.target(arrow).as_store()?,
            self.level_name(arrow, operation)?,
        );
        Some(store.parse_level(name, self.operations[operation].is_read()))
    }

    /// Returns an operation's consistency level on an arrow, as it is written.
    #[must_use]
    pub fn level_name(&self, arrow: ArrowIndex, operation: usize) -> Option<&str> {
        let table = self.table_read_at(operation, self.arrows[arrow].to);
        let (target, options, operation) = (
            self.target(arrow),
            &self.arrows[arrow].options,
            &self.operations[operation],
        );
        let store = target.as_store()?;
        // DynamoDB has no strongly consistent read of a global secondary index.
        if store.managed == ManagedStore::DynamoDb
            && table.is_some_and(|it| self.tables[it].updates == IndexUpdates::Async)
        {
            return Some("replica");
        }
        let (on_arrow, on_store) = match operation.is_read() {
            true => (&options.read_level, &store.read_level),
            false => (&options.write_level, &store.write_level),
        };
        let text = Some(on_arrow)
            .filter(|it| *it != "default")
            .or(target.levels.get(&operation.name));
        Some(text.unwrap_or(on_store))
    }
}
