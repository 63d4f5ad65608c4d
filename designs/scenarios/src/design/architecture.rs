//! The three replication architectures that a design can use.

use serde::{Deserialize, Serialize};

/// How a design replicates its data.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum DesignArchitecture {
    /// Any node coordinates a request and waits for a quorum, as in Dynamo and Cassandra.
    Leaderless,
    /// Each partition is a Raft group, as in TiKV and etcd.
    Raft,
    /// Each partition has a primary that streams its writes to replicas, as in Redis Cluster.
    Primary,
}

impl DesignArchitecture {
    /// Every architecture, with the default first.
    pub const ALL: [Self; 3] = [Self::Leaderless, Self::Raft, Self::Primary];

    /// Finds an architecture by its name in a design file.
    #[must_use]
    pub fn named(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|known| known.name() == name)
    }

    /// Returns the name used in a design file, which is also the simulator's `mode=`.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Leaderless => "leaderless",
            Self::Raft => "raft",
            Self::Primary => "primary",
        }
    }

    /// Returns the name to display.
    #[must_use]
    pub fn title(self) -> &'static str {
        match self {
            Self::Leaderless => "Leaderless",
            Self::Raft => "Raft per partition",
            Self::Primary => "Primary with replicas",
        }
    }

    /// Describes the architecture in one sentence.
    #[must_use]
    pub fn about(self) -> &'static str {
        match self {
            Self::Leaderless => {
                "Any node coordinates a request and waits for a quorum, as in Cassandra."
            }
            Self::Raft => "Each partition's leader commits writes on a majority, as in TiKV.",
            Self::Primary => {
                "Each partition's primary streams writes to its replicas, as in Redis Cluster."
            }
        }
    }

    /// Returns whether each partition has a leader.
    #[must_use]
    pub fn has_leaders(self) -> bool {
        self != Self::Leaderless
    }
}
