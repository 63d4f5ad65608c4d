//! The table of real stores. A rule states its values even if they are the defaults, so a new default can't change it.
//!
//! After you change a row, run `BLESS=1 cargo test --release -p kvorum --test suite generated_settings`.

use core::time::Duration;

use super::super::config::PlacementKind;
use super::super::policy::Conflict;
use super::super::setting_spec::manual_text;
use super::super::settings::ClusterConfig;
use super::StoreRule;
use crate::membership::Health;
use crate::node::{
    CompactionKind, Hedge, Hints, Level, Purge, Quorum, ReadRepair, Reads, ReplicationMode,
};
use crate::sim::DetectorKind;

pub(super) struct StoreRow {
    pub(super) name: &'static str,
    pub(super) title: &'static str,
    pub(super) rules: &'static [StoreRule],
    pub(super) not_modeled: &'static str,
}

const fn rule(
    settings: &'static [&'static str],
    apply: fn(&mut ClusterConfig),
    rule: &'static str,
    source: &'static str,
) -> StoreRule {
    StoreRule {
        settings,
        rule: manual_text(rule),
        source: manual_text(source),
        apply,
    }
}

#[rustfmt::skip]
pub(super) static DYNAMO: StoreRow = StoreRow {
    name: "dynamo",
    title: "Dynamo",
    rules: &[
        rule(&["mode", "placement"], |c| (c.leaders.mode, c.placement) = (ReplicationMode::Leaderless, PlacementKind::Ring),
            "Keys are placed by consistent hashing with virtual nodes, and any replica coordinates a write.",
            "The paper, 4.2 and 4.5"),
        rule(&["replication", "read", "write"], |c| (c.replication, c.read, c.write) = (3, Level::Quorum, Level::Quorum),
            "N, R and W are commonly 3, 2 and 2.",
            "The paper, 6"),
        rule(&["conflict"], |c| c.conflict = Conflict::Siblings,
            "Concurrent writes are all kept, and the client merges them.",
            "The paper, 4.4"),
        rule(&["sloppy", "sloppyreads"], |c| (c.quorum, c.sloppy_reads) = (Quorum::Sloppy, true),
            "Reads and writes use the first N healthy nodes, which can include fallback nodes.",
            "The paper, 4.6"),
        rule(&["hints", "hintfrom", "purge"], |c| (c.hints, c.hints_from_outage, c.purge) = (Hints::On, true, Purge::Safe),
            "A fallback node keeps a write until it has delivered it, so Kvorum's tombstones wait for that.",
            "The paper, 4.6"),
        rule(&["evenzones"], |c| c.even_zones = true,
            "A key's replicas are spread over the data centers.",
            "The paper, 4.6"),
        rule(&["digests", "readrepair"], |c| (c.reads, c.readrepair) = (Reads::Whole, ReadRepair::Async),
            "A read fetches every version, and repairs stale replicas after it has replied.",
            "The paper, 4.5 and 5"),
        rule(&["repair"], |c| c.repair = Duration::from_secs(10 * 60),
            "Anti-entropy repairs what hints miss. The paper gives no interval, so ten minutes is our choice.",
            "The paper, 4.7"),
    ],
    not_modeled: manual_text(
        "Dynamo truncates long vector clocks, spreads membership changes by gossip, and detects failures only from \
         unanswered requests. Kvorum keeps exact version vectors, agrees on membership by consensus, and runs a failure \
         detector."),
};

#[rustfmt::skip]
pub(super) static CASSANDRA: StoreRow = StoreRow {
    name: "cassandra",
    title: "Cassandra",
    rules: &[
        rule(&["mode", "placement", "tokens"],
            |c| (c.leaders.mode, c.placement, c.tokens) = (ReplicationMode::Leaderless, PlacementKind::Ring, 16),
            "Each node has 16 virtual nodes on the ring.",
            "`num_tokens` in `cassandra.yaml`"),
        rule(&["replication", "read", "write"], |c| (c.replication, c.read, c.write) = (3, Level::Quorum, Level::Quorum),
            "A keyspace chooses its replication factor, and a request its consistency level. We use the manual's example.",
            "The manual, \"Picking Consistency Levels\""),
        rule(&["evenzones"], |c| c.even_zones = false,
            "Each rack gets one replica, and further replicas can be in any rack.",
            "The manual, \"NetworkTopologyStrategy\""),
        rule(&["conflict"], |c| c.conflict = Conflict::LwwWall,
            "The write with the latest wall-clock timestamp wins.",
            "The manual, \"Data Versioning\""),
        rule(&["sloppy", "failfast"], |c| (c.quorum, c.fails_fast) = (Quorum::Strict, true),
            "Only replicas count toward a quorum. A coordinator that knows that too few are up rejects the request at once.",
            "`assureSufficientLiveReplicas` in `ReplicaPlans`"),
        rule(&["fsync"], |c| c.switches.fsync_every = Duration::from_secs(10),
            "A replica acknowledges a write before its fsync, which runs every ten seconds.",
            "`commitlog_sync` in `cassandra.yaml`"),
        rule(&["hints", "hintwindow", "hintfrom"],
            |c| (c.hints, c.hint_window, c.hints_from_outage) = (Hints::On, Duration::from_secs(3 * 3_600), true),
            "A replica gets hints for the first three hours of an outage.",
            "`max_hint_window` in `cassandra.yaml`"),
        rule(&["digests", "readrepair", "hedge"],
            |c| (c.reads, c.readrepair, c.hedge) = (Reads::Digests, ReadRepair::Blocking, Hedge::Percentile99),
            "A read compares digests, and repairs stale replicas before it replies. A read that is slower than the 99th \
             percentile asks one more replica.",
            "`TableParams` and `AbstractReadExecutor`"),
        rule(&["repair"], |c| c.repair = Duration::ZERO,
            "Anti-entropy runs only when an operator starts it.",
            "The manual, \"Repair\""),
        rule(&["purge", "grace"], |c| (c.purge, c.grace) = (Purge::Grace, Duration::from_secs(10 * 86_400)),
            "A tombstone can be purged after ten days, even if a replica hasn't seen it.",
            "`gcGraceSeconds` in `TableParams`"),
        rule(&["detector", "gossip", "health"],
            |c| (c.detector, c.gossip, c.health) = (DetectorKind::Phi, Duration::from_secs(1), Health::Off),
            "Nodes gossip every second, and each runs a phi accrual failure detector.",
            "The manual, \"Gossip\""),
        rule(&["compaction"], |c| c.switches.compaction = CompactionKind::Tiered,
            "Compaction is size-tiered.",
            "`DEFAULT` in `CompactionParams`"),
        rule(&["timeout"], |c| c.timeout = Duration::from_secs(2),
            "A write times out after two seconds.",
            "`write_request_timeout` in `cassandra.yaml`"),
    ],
    not_modeled: manual_text(
        "Cassandra has columns with their own timestamps, which clients can supply. It waits five seconds for a read, and \
         allocates tokens as `placement=allocated` does. It loses unsynced writes when a machine fails, but every `kill` \
         here is a power failure. Kvorum fsyncs a `cas` table before it replies, and refills a wiped node without being told."),
};

#[rustfmt::skip]
pub(super) static REDIS: StoreRow = StoreRow {
    name: "redis",
    title: "Redis Cluster",
    rules: &[
        rule(&["nodes", "replication", "partitions"], |c| (c.nodes, c.replication, c.leaders.partitions) = (6, 2, 3),
            "The recommended cluster has three primaries, each with one replica. Two more nodes make one more partition.",
            "The manual, \"Scale with Redis Cluster\""),
        rule(&["mode", "wait", "minreplicas"],
            |c| (c.leaders.mode, c.leaders.wait, c.leaders.min_replicas) = (ReplicationMode::Primary, 0, 0),
            "A primary doesn't wait for its replica, so a failover can lose acknowledged writes.",
            "The cluster specification, \"Write safety\""),
        rule(&["heartbeat", "election"],
            |c| (c.leaders.heartbeat, c.leaders.election) = (Duration::from_secs(1), Duration::from_secs(15)),
            "Nodes ping each other every second. A primary that is cut off accepts writes for 15 seconds, and is then replaced.",
            "`cluster-node-timeout` in `config.c`, and \"Write safety\""),
        rule(&["wal", "sstables"], |c| (c.switches.has_wal, c.switches.has_sstables) = (false, false),
            "All data is in memory, and the append-only file is off.",
            "`appendonly` in `config.c`"),
    ],
    not_modeled: manual_text(
        "Redis saves a snapshot now and then, but a node here restarts empty. Redis has 16,384 hash slots, redirects \
         clients instead of forwarding their requests, and lets only primaries vote in a failover."),
};

#[rustfmt::skip]
pub(super) static ETCD: StoreRow = StoreRow {
    name: "etcd",
    title: "etcd",
    rules: &[
        rule(&["mode", "partitions", "splitsize"],
            |c| (c.leaders.mode, c.leaders.partitions, c.leaders.split_bytes) = (ReplicationMode::Raft, 1, 0),
            "One Raft group has all of the data.",
            "The manual, \"etcd versus other key-value stores\""),
        rule(&["nodes", "replication"], |c| (c.nodes, c.replication) = (3, 3),
            "Every node votes, so five nodes are five replicas, and tolerate two failures.",
            "The manual, \"Failure modes\""),
        rule(&["leasereads"], |c| c.leaders.lease_reads = false,
            "Reads are linearizable, and need a majority. A serializable read, which is `read=one` here, can be stale.",
            "The manual, \"etcd API guarantees\""),
        rule(&["heartbeat", "election", "prevote"],
            |c| (c.leaders.heartbeat, c.leaders.election, c.leaders.pre_vote) = (Duration::from_millis(100), Duration::from_secs(1), true),
            "A leader sends ten heartbeats per second. After a second without one, a follower starts a pre-vote.",
            "The manual, \"Configuration options\""),
        rule(&["checkquorum"], |c| c.leaders.check_quorum = true,
            "A leader that loses its majority steps down.",
            "The manual, \"Failure modes\""),
        rule(&["timeout"], |c| c.timeout = Duration::from_secs(5),
            "The command-line client waits five seconds.",
            "`defaultCommandTimeOut` in `ctl.go`"),
    ],
    not_modeled: manual_text(
        "etcd has watches, and one revision number for all keys, whose old versions it keeps. A node that joins etcd \
         becomes a voter, but here you must also raise the replication factor, with `copies`."),
};

#[rustfmt::skip]
pub(super) static DYNAMODB: StoreRow = StoreRow {
    name: "dynamodb",
    title: "DynamoDB",
    rules: &[
        rule(&["mode"], |c| c.leaders.mode = ReplicationMode::Raft,
            "Each partition has a leader, which acknowledges a write once a majority has logged it.",
            "The paper, 3"),
        rule(&["nodes", "zones", "replication"], |c| (c.nodes, c.zones, c.replication) = (6, 3, 3),
            "A partition has three replicas, in different zones. Six nodes are our choice.",
            "The paper, 3 and 6.1"),
        rule(&["read"], |c| c.read = Level::Count(1),
            "A read is eventually consistent, unless it asks for the leader, which is `read=quorum` here.",
            "The developer guide, \"Read consistency\""),
        rule(&["leasereads"], |c| c.leaders.lease_reads = true,
            "The leader holds a lease, and a new leader waits until the old lease has expired.",
            "The paper, 3"),
        rule(&["prevote"], |c| c.leaders.pre_vote = true,
            "Before a follower starts an election, it asks the others whether they can reach the leader.",
            "The paper, 6.2"),
        rule(&["splitsize"], |c| c.leaders.split_bytes = 10 << 30,
            "A partition holds 10 GB, and splits when it is full.",
            "The developer guide, \"Partitions and data distribution\" and \"Local secondary indexes\""),
    ],
    not_modeled: manual_text(
        "DynamoDB uses Multi-Paxos and B-trees, and Kvorum uses Raft and LSM trees. DynamoDB throttles requests, splits \
         busy partitions, and replaces a failed replica by itself. The election timeout here is Kvorum's."),
};
