//! The message pattern of a read and of a write in each architecture. Tests compare them with the real engine.

use crate::design::DesignError;
use crate::settings::{Parameters, Replication};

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
}

impl RequestProtocol {
    pub(crate) fn for_reads(p: &Parameters) -> Result<Self, DesignError> {
        let (all, majority) = (p.replication, p.replication / 2 + 1);
        let invalid = |advice: &str| DesignError::new("levels.get", advice);
        let (first, contacted, needed, working) = match (p.architecture, p.read_level.as_str()) {
            (Replication::Leaderless, "serial") => (FirstReplica::None, all, majority, all),
            (Replication::Leaderless, level) => {
                let count = replicas_for_level(level, all).map_err(|advice| invalid(&advice))?;
                (FirstReplica::None, count, count, count)
            }
            (_, "replica" | "one" | "1") => (FirstReplica::None, 1, 1, 1),
            (Replication::Raft, "lease") => (FirstReplica::Leader, 1, 1, 1),
            (architecture, "default" | "leader" | "quorum" | "serial") => {
                match architecture == Replication::Raft && !p.lease_reads {
                    true => (FirstReplica::Leader, all, majority, 1),
                    false => (FirstReplica::Leader, 1, 1, 1),
                }
            }
            _ => return Err(invalid("use leader or replica, or lease with Raft")),
        };
        Ok(Self {
            first,
            contacted,
            needed,
            working,
            rounds: 1,
            asks_last_writer: p.architecture == Replication::Leaderless && p.read_level == "serial",
        })
    }

    pub(crate) fn for_writes(p: &Parameters) -> Result<Self, DesignError> {
        let (all, majority) = (p.replication, p.replication / 2 + 1);
        let invalid = |advice: &str| DesignError::new("levels.put", advice);
        let count = |level| replicas_for_level(level, all).map_err(|advice| invalid(&advice));
        let (first, needed, rounds) = match (p.architecture, p.write_level.as_str()) {
            (Replication::Leaderless, "serial") => (FirstReplica::None, majority, 2),
            (Replication::Leaderless, level) => (FirstReplica::Any, count(level)?, 1),
            (Replication::Raft, "default" | "quorum" | "serial") => {
                (FirstReplica::Leader, majority, 1)
            }
            (Replication::Raft, _) => {
                return Err(invalid(
                    "Raft commits every write on a majority; use quorum",
                ));
            }
            (Replication::Primary, "default") => (FirstReplica::Leader, 1, 1),
            (Replication::Primary, level) => (FirstReplica::Leader, count(level)?, 1),
        };
        Ok(Self {
            first,
            contacted: all,
            needed,
            working: all,
            rounds,
            asks_last_writer: false,
        })
    }
}

fn replicas_for_level(level: &str, replication: usize) -> Result<usize, String> {
    let count = match level {
        "default" | "quorum" => replication / 2 + 1,
        "all" => replication,
        "one" => 1,
        "two" => 2,
        number => number.parse().unwrap_or(0),
    };
    match (1..=replication).contains(&count) {
        true => Ok(count),
        false => Err(format!(
            "use quorum, all, or a number from 1 to {replication}"
        )),
    }
}

/// Returns the average time from a leader's crash until a new leader serves requests, in seconds.
pub(crate) fn failover_seconds(p: &Parameters) -> f64 {
    match p.architecture {
        Replication::Primary => p.election + PROMOTION_SECONDS,
        // Each follower picks a timeout between one and two election timeouts, and the shortest one wins.
        _ => p.election * (1.0 + 1.0 / p.replication as f64),
    }
}
