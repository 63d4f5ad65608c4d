//! The message pattern of a read and of a write in each architecture. Tests compare them with the real engine.

use kvorum_design::{
    ArrowIndex, DesignGraph, ManagedStore, ReplicaLevel, StoreArchitecture, StoreOptions,
};

/// How long it takes to promote a replica once its primary has timed out, in seconds.
const PROMOTION_SECONDS: f64 = 0.1;

/// Which replica receives a request and passes it on to the others.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum FirstReplica {
    /// The coordinator contacts all the replicas itself.
    None,
    Any,
    Leader,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct RequestProtocol {
    pub(crate) first: FirstReplica,
    /// The number of replicas that get a message, including the first.
    pub(crate) contacted: usize,
    /// The number of replicas that must answer, including the first.
    pub(crate) needed: usize,
    /// The number of replicas that read or write the item. The others only confirm who leads.
    pub(crate) working: usize,
    /// The number of times that the exchange happens. A Paxos write has a prepare round and an accept round.
    pub(crate) rounds: usize,
    /// Whether the request also waits for the node that coordinated the key's last write. That node may skip the prepare
    /// round of its next write, so only it knows whether such a write has timed out and could still take effect.
    pub(crate) asks_last_writer: bool,
    /// Whether fallback nodes count in place of the replicas that are down.
    pub(crate) allows_fallback: bool,
    /// The number of replicas that must be up, even if the request doesn't wait for them.
    connected: usize,
    /// Whether a read sees every acknowledged write.
    pub(crate) is_strong: bool,
    /// Whether the store limits the rate of these requests for one key.
    pub(crate) is_limited_per_key: bool,
}

impl RequestProtocol {
    /// Returns each operation's protocols on an arrow to a store. A read can arrive as a write, such as a counted click.
    pub(crate) fn for_arrow(graph: &DesignGraph, arrow: ArrowIndex) -> Vec<[Self; 2]> {
        let Some(store) = graph.target(arrow).as_store() else {
            return Vec::new();
        };
        let level = |operation: usize, is_read: bool| {
            let similar = [operation]
                .into_iter()
                .chain(0..graph.operations.len())
                .find(|&it| graph.operations[it].is_read() == is_read);
            let usual = || {
                store
                    .parse_level(
                        if is_read {
                            &store.read_level
                        } else {
                            &store.write_level
                        },
                        is_read,
                    )
                    .ok()
            };
            similar
                .and_then(|it| graph.level(arrow, it))
                .or_else(usual)
                .expect("reading the design has checked its levels")
        };
        let protocols = |operation| {
            let write = Self::for_writes(store, level(operation, false));
            [
                Self::for_reads(store, level(operation, true), write.needed),
                write,
            ]
        };
        (0..graph.operations.len()).map(protocols).collect()
    }

    fn for_reads(store: &StoreOptions, level: ReplicaLevel, written: usize) -> Self {
        let (all, majority) = (store.replication, store.replication / 2 + 1);
        let (first, contacted, needed, working) = match level {
            ReplicaLevel::Serial => (FirstReplica::None, all, majority, all),
            ReplicaLevel::Count(count) => (FirstReplica::None, count, count, count),
            ReplicaLevel::Leader if store.architecture == StoreArchitecture::Raft => {
                (FirstReplica::Leader, all, majority, 1)
            }
            ReplicaLevel::Leader | ReplicaLevel::Lease => (FirstReplica::Leader, 1, 1, 1),
        };
        Self {
            first,
            contacted,
            needed,
            working,
            rounds: 1,
            asks_last_writer: level == ReplicaLevel::Serial,
            allows_fallback: store.sloppy && matches!(level, ReplicaLevel::Count(_)),
            connected: 1,
            is_strong: first == FirstReplica::Leader || needed + written > all,
            is_limited_per_key: store.managed != ManagedStore::None,
        }
    }

    fn for_writes(store: &StoreOptions, level: ReplicaLevel) -> Self {
        let (first, needed, rounds) = match (store.architecture, level) {
            (StoreArchitecture::Leaderless, ReplicaLevel::Count(count)) => {
                (FirstReplica::Any, count, 1)
            }
            (_, ReplicaLevel::Count(count)) => (FirstReplica::Leader, count, 1),
            _ => (FirstReplica::None, store.replication / 2 + 1, 2),
        };
        Self {
            first,
            contacted: store.replication,
            needed,
            working: store.replication,
            rounds,
            asks_last_writer: false,
            allows_fallback: store.sloppy && first == FirstReplica::Any,
            connected: store.min_replicas + 1,
            is_strong: true,
            is_limited_per_key: store.managed != ManagedStore::None || rounds > 1,
        }
    }

    /// Returns the number of answers that a request needs if `live` replicas are up, or `None` if it can't succeed.
    /// `has_majority` is whether most nodes of the whole cluster are up, because they vote on a new primary.
    pub(crate) fn answers_needed(
        &self,
        store: &StoreOptions,
        live: usize,
        is_leader_up: bool,
        has_majority: bool,
    ) -> Option<usize> {
        let needed = if self.allows_fallback {
            self.needed.min(live)
        } else {
            self.needed
        };
        let has_leader = match store.architecture {
            StoreArchitecture::Raft => live > store.replication / 2,
            _ => is_leader_up || has_majority,
        };
        (live >= needed.max(self.connected) && (has_leader || self.first != FirstReplica::Leader))
            .then_some(needed)
    }
}

/// Returns the average time from a leader's crash until a new leader serves requests, in seconds.
pub(crate) fn failover_seconds(store: &StoreOptions) -> f64 {
    match store.architecture {
        StoreArchitecture::Primary => store.election + PROMOTION_SECONDS,
        // Each follower picks a timeout between one and two election timeouts, and the shortest one wins.
        _ => store.election * (1.0 + 1.0 / store.replication as f64),
    }
}
