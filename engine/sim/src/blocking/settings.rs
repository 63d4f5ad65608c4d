//! The single table of cluster settings.
//!
//! The scenario language, its help and completion, Python's `Cluster(...)` and the validation of [`ClusterConfig`] read
//! this table at run time. The Python signature and stub, Java's `ClusterConfig`, the live server's list and the book's
//! tables are generated from it. After you change it, run
//! `BLESS=1 cargo test --release -p kvorum --test suite generated_settings`.

use core::time::Duration;
use std::sync::Arc;

use super::config::PlacementKind;
use super::policy::Conflict;
use super::real_stores::{RealStore, store_value};
use super::setting_spec::SettingSection::{Leaders, Nodes, Regions, Repair, Requests, Simulation};
use super::setting_spec::{
    LEADER_BASED, LEADERLESS, PRIMARY, RAFT, Setting, SettingSpec, SettingValue, define_setting,
    enum_value, switch_value,
};
use crate::base::mutant::Mutant;
use crate::membership::Health;
use crate::node::{
    Hedge, Hints, LeaderSettings, Level, Purge, Quorum, ReadRepair, Reads, ReplicationMode,
    Settings, StoreSwitches, Tables,
};
use crate::sim::{DetectorKind, MEMTABLE_BYTES_USUAL};

pub(super) const ON_OFF: &[(&str, bool); 2] = &[("off", false), ("on", true)];

/// Every cluster setting, in the order of [`SETTING_SPECS`].
pub const SETTINGS: &[Setting] = &{
    let mut settings = [SETTING_SPECS[0].setting; SETTING_SPECS.len()];
    let mut index = 0;
    while index < settings.len() {
        settings[index] = SETTING_SPECS[index].setting;
        index += 1;
    }
    settings
};

/// Defines [`ClusterConfig`], its defaults and [`SETTING_SPECS`] from one list.
///
/// Each `row` follows the fields that it sets, with their default values. `=> node.name` copies a field to the nodes'
/// [`Settings`]. The rows of the leader-based modes and of the regions share the field `leaders`.
macro_rules! settings_table {
    ($(
        $($(#[$doc:meta])* pub $field:ident: $type:ty = $default:expr $(=> node.$node_field:ident)?;)*
        row $spec:expr;
    )*) => {
        /// A cluster's settings. [`SETTINGS`] gives each setting's name and syntax in scripts.
        #[derive(Clone, Debug, PartialEq)]
        pub struct ClusterConfig {
            $($($(#[$doc])* pub $field: $type,)*)*
        }

        impl Default for ClusterConfig {
            fn default() -> Self {
                Self { $($($field: $default,)*)* }
            }
        }

        impl ClusterConfig {
            pub(super) fn node_settings(&self, tables: Arc<Tables>) -> Settings {
                Settings { tables, $($($($node_field: self.$field,)?)*)* }
            }
        }

        /// The table of cluster settings, in the order that the help lists them. For rate limits, 0 means no limit.
        pub const SETTING_SPECS: &[SettingSpec] = &[$($spec),*];
    };
}

settings_table! {
    /// The real store whose settings the cluster started from. Use [`RealStore::config`] to set it.
    pub like: Option<RealStore> = None;
    row define_setting("like", "a real store to imitate; other settings override its defaults", store_value)
        .with_documentation(Requests, "dynamo",
            "Starts from the settings of [a real store](real-stores.md): `dynamo`, `cassandra`, `redis`, `etcd` or \
             `dynamodb`. Other settings override them.")
        .exclude_from_torture();

    /// The number of nodes, which are named `n1` to `nN`.
    pub nodes: u32 = 5;
    row define_setting("nodes", "number of nodes, named n1 to nN", |c| SettingValue::Small(&mut c.nodes))
        .with_documentation(Requests, "4", "The number of nodes. They are named `n1`, `n2` and so on.");

    /// The number of zones. Nodes are assigned to zones round-robin.
    pub zones: u32 = 1;
    row define_setting("zones", "number of zones; nodes are assigned round-robin", |c| SettingValue::Small(&mut c.zones))
        .with_documentation(Requests, "2",
            "The number of zones. Nodes are assigned to zones in round-robin order, and the local consistency levels \
             count only replicas in the coordinator's zone.");

    /// In leaderless mode, whether a key's replicas are spread evenly over the zones, even if they outnumber them.
    pub even_zones: bool = true;
    row define_setting("evenzones", "whether a key's replicas are spread evenly over the zones", |c| {
        switch_value(&mut c.even_zones, ON_OFF)
    })
        .with_documentation(Requests, "off",
            "With `on`, five replicas in three zones are spread as 2, 2 and 1. With `off`, each \
             zone gets one, and the others go to the next nodes in any zone, as in Cassandra.")
        .with_pascal_case_name("EvenZones").only_in_modes(LEADERLESS);

    /// The number of virtual nodes (tokens) that each node has on the hash ring.
    pub tokens: u32 = 16;
    row define_setting("tokens", "virtual nodes (tokens) per node on the ring", |c| SettingValue::Small(&mut c.tokens))
        .with_documentation(Requests, "8", "The number of virtual nodes that each node has on the hash ring.")
        .exclude_from_torture().only_in_modes(LEADERLESS);

    /// The replication factor, N.
    pub replication: usize = 3;
    row define_setting("replication", "N: the replication factor", |c| SettingValue::Count(&mut c.replication))
        .with_documentation(Requests, "2",
            "The replication factor (N), which is the number of replicas of each key. The default shrinks to fit one or \
             two nodes.")
        .allow_in_serve_command();

    /// R: replicas that must answer a read.
    pub read: Level = Level::Quorum;
    row define_setting("read", "R: replicas that must answer a read, or a consistency level", |c| SettingValue::Level(&mut c.read))
        .with_documentation(Requests, "1",
            "The consistency level for reads (R). In the leader-based modes, `one` reads from any one replica, and \
             every other level reads through the leader. A `cas` table uses `serial` unless this is `local_serial`.")
        .allow_in_serve_command();

    /// W: replicas that must acknowledge a write.
    pub write: Level = Level::Quorum;
    row define_setting("write", "W: replicas that must acknowledge a write, or a consistency level", |c| SettingValue::Level(&mut c.write))
        .with_documentation(Requests, "all", "The consistency level for writes (W), except in `cas` tables.")
        .allow_in_serve_command().only_in_modes(LEADERLESS);

    /// How concurrent writes to the same key are resolved.
    pub conflict: Conflict = Conflict::default();
    row define_setting("conflict", "how concurrent writes are resolved", |c| enum_value(&mut c.conflict, Conflict::NAMED))
        .with_documentation(Requests, "lww",
            "How the store handles concurrent writes. See [Conflict policies](#conflict-policies).")
        .only_in_modes(LEADERLESS);

    /// The default TTL for writes that don't set one. `None` means that values never expire.
    pub ttl: Option<Duration> = None;
    row define_setting("ttl", "default time to live (TTL) of a value", |c| SettingValue::Lifetime(&mut c.ttl))
        .with_documentation(Requests, "1h", "How long a value lasts before it expires. By default, values never expire.")
        .exclude_from_torture();

    /// The algorithm that assigns keys to nodes.
    pub placement: PlacementKind = PlacementKind::default();
    row define_setting("placement", "how keys are assigned to nodes", |c| enum_value(&mut c.placement, PlacementKind::NAMED))
        .with_documentation(Requests, "jump",
            "How keys are assigned to nodes. See [Partitioning algorithms](#partitioning-algorithms).")
        .exclude_from_torture().only_in_modes(LEADERLESS);

    /// Whether fallback nodes count toward a quorum (a sloppy quorum).
    pub quorum: Quorum = Quorum::default() => node.quorum;
    row define_setting("sloppy", "whether fallback nodes count toward a quorum", |c| {
        switch_value(&mut c.quorum, &[("off", Quorum::Strict), ("on", Quorum::Sloppy)])
    })
        .with_documentation(Requests, "on", "Set this to `on` to count fallback nodes toward W and R.")
        .allow_in_serve_command().only_in_modes(LEADERLESS);

    /// Whether fallback nodes also count toward a sloppy quorum's reads, as in Dynamo and Riak.
    pub sloppy_reads: bool = true => node.sloppy_reads;
    row define_setting("sloppyreads", "whether fallback nodes also count toward a read quorum", |c| {
        switch_value(&mut c.sloppy_reads, ON_OFF)
    })
        .with_documentation(Requests, "off",
            "With `on`, a [sloppy quorum](#sloppy-quorums-and-hints) counts fallback nodes toward R too, as Dynamo and \
             Riak do. They return the writes that they hold.")
        .with_pascal_case_name("SloppyReads").only_in_modes(LEADERLESS);

    /// Whether a coordinator rejects a request at once if its failure detector says that too few replicas are up.
    pub fails_fast: bool = false => node.fails_fast;
    row define_setting("failfast", "whether a request fails at once if too few replicas are known to be up", |c| {
        switch_value(&mut c.fails_fast, ON_OFF)
    })
        .with_documentation(Requests, "on",
            "With `on`, a strict quorum's coordinator rejects a request at once if its failure detector says that too \
             few replicas are up. A rejected write has no effect.")
        .exclude_from_torture().with_pascal_case_name("FailFast").only_in_modes(LEADERLESS);

    /// How a read repairs the stale replicas that it finds.
    pub readrepair: ReadRepair = ReadRepair::default() => node.read_repair;
    row define_setting("readrepair", "how a read repairs a stale replica", |c| {
        const WORDS: &[(&str, ReadRepair)] = &[
            ("off", ReadRepair::Off),
            ("async", ReadRepair::Async),
            ("blocking", ReadRepair::Blocking),
            ("on", ReadRepair::Async),
        ];
        enum_value(&mut c.readrepair, WORDS)
    })
        .with_documentation(Repair, "blocking", "How a read repairs a stale replica. Use `off`, `async` or `blocking`.")
        .allow_in_serve_command().only_in_modes(LEADERLESS);

    /// Whether a read asks the replicas after the first for the full value or only for a digest.
    pub reads: Reads = Reads::default() => node.reads;
    row define_setting("digests", "whether the other replicas in a read send only a digest first", |c| {
        switch_value(&mut c.reads, &[("off", Reads::Whole), ("on", Reads::Digests)])
    })
        .with_documentation(Requests, "off",
            "Whether a read fetches the value from one replica and asks the others for only a digest at first.")
        .only_in_modes(LEADERLESS);

    /// When a slow read sends a hedged request to an extra replica.
    pub hedge: Hedge = Hedge::default() => node.hedge;
    row define_setting("hedge", "when a slow read is also sent to an extra replica", |c| SettingValue::Hedge(&mut c.hedge))
        .with_documentation(Requests, "off",
            "How long a read waits before it queries one more replica. Use `off`, `p99` or a duration.")
        .allow_in_serve_command().only_in_modes(LEADERLESS);

    /// Whether hinted handoff stores writes for unreachable replicas.
    pub hints: Hints = Hints::default() => node.hints;
    row define_setting("hints", "whether hinted handoff stores writes for unreachable replicas", |c| {
        switch_value(&mut c.hints, &[("off", Hints::Off), ("on", Hints::On)])
    })
        .with_documentation(Repair, "off", "Whether nodes store hints for replicas that miss a write.")
        .allow_in_serve_command().only_in_modes(LEADERLESS);

    /// How long a node can be down before other nodes stop storing hints for it.
    pub hint_window: Duration = Duration::from_secs(3 * 3_600) => node.hint_window;
    row define_setting("hintwindow", "how long hints are stored for a node that is down", |c| SettingValue::Span(&mut c.hint_window))
        .with_documentation(Repair, "1h",
            "How long a replica can be down and still get new hints.")
        .allow_in_serve_command().with_pascal_case_name("HintWindow").only_in_modes(LEADERLESS);

    /// Whether the hint window starts with a replica's outage, as in Cassandra, and not with each hint.
    pub hints_from_outage: bool = true => node.hints_from_outage;
    row define_setting("hintfrom", "whether the hint window starts with the outage or with each write", |c| {
        enum_value(&mut c.hints_from_outage, &[("write", false), ("outage", true)])
    })
        .with_documentation(Repair, "write",
            "When [the hint window](#sloppy-quorums-and-hints) starts. With `outage`, as in Cassandra, late writes get no \
             hint. With `write`, every hint expires at that age, even on a fallback node.")
        .with_pascal_case_name("HintFrom").only_in_modes(LEADERLESS);

    /// The hint replay limit per node, in bytes per second. 0 means no limit.
    pub hint_rate: u64 = 1 << 20 => node.hint_rate;
    row define_setting("hintrate", "hint replay limit in bytes per second; 0 for no limit", |c| SettingValue::Bytes(&mut c.hint_rate))
        .with_documentation(Repair, "2MiB", "How many bytes of hints a node replays per second. Use 0 for no limit.")
        .allow_in_serve_command().exclude_from_torture().with_pascal_case_name("HintRate").only_in_modes(LEADERLESS);

    /// The interval between a node's anti-entropy repair exchanges. Zero disables repair.
    pub repair: Duration = Duration::from_secs(1) => node.repair_every;
    row define_setting("repair", "interval between a node's anti-entropy rounds", |c| SettingValue::Pause(&mut c.repair))
        .with_documentation(Repair, "5s",
            "How long a node waits between anti-entropy comparisons with a peer. Use `off` to disable anti-entropy.")
        .allow_in_serve_command().only_in_modes(LEADERLESS);

    /// The limit on the repair data that each node sends, in bytes per second. 0 means no limit.
    pub repair_rate: u64 = 0 => node.repair_rate;
    row define_setting("repairrate", "anti-entropy limit in bytes per second; 0 for no limit", |c| SettingValue::Bytes(&mut c.repair_rate))
        .with_documentation(Repair, "1MiB", "How many bytes of repair data a node sends per second. Use 0 for no limit.")
        .allow_in_serve_command().exclude_from_torture().with_pascal_case_name("RepairRate").only_in_modes(LEADERLESS);

    /// The policy that decides when tombstones are purged.
    pub purge: Purge = Purge::default() => node.purge;
    row define_setting("purge", "when tombstones are purged", |c| {
        enum_value(&mut c.purge, &[("off", Purge::Off), ("safe", Purge::Safe), ("grace", Purge::Grace)])
    })
        .with_documentation(Repair, "grace",
            "When tombstones are removed. With `safe`, every node must confirm first. With `grace`, only the \
             tombstone's age matters. With `off`, tombstones are kept forever.")
        .only_in_modes(LEADERLESS);

    /// The interval between scans for tombstones that can be purged.
    pub purge_every: Duration = Duration::from_secs(60) => node.purge_every;
    row define_setting("purgeevery", "interval between tombstone purges", |c| SettingValue::Period(&mut c.purge_every))
        .with_documentation(Repair, "20s", "How often a node looks for tombstones to remove.")
        .allow_in_serve_command().with_pascal_case_name("PurgeEvery").only_in_modes(LEADERLESS);

    /// The minimum age of a tombstone before it can be purged.
    pub grace: Duration = Duration::from_secs(60) => node.grace;
    row define_setting("grace", "minimum age of a tombstone before it can be purged", |c| SettingValue::Span(&mut c.grace))
        .with_documentation(Repair, "2h", "The grace period, which is how old a tombstone must be before it can be removed.")
        .allow_in_serve_command().only_in_modes(LEADERLESS);

    /// The failure detector that the nodes use.
    pub detector: DetectorKind = DetectorKind::default();
    row define_setting("detector", "which failure detector to use", |c| {
        const WORDS: &[(&str, DetectorKind)] =
            &[("swim", DetectorKind::Swim), ("phi", DetectorKind::Phi), ("off", DetectorKind::Off)];
        enum_value(&mut c.detector, WORDS)
    })
        .with_documentation(Nodes, "phi", "The failure detector. Use `swim`, `phi` or `off`.");

    /// The interval between failure detector rounds.
    pub gossip: Duration = Duration::from_secs(1);
    row define_setting("gossip", "interval between failure detector rounds", |c| SettingValue::Period(&mut c.gossip))
        .with_documentation(Nodes, "500ms", "The interval between the failure detector's rounds.")
        .allow_in_serve_command();

    /// Whether a node that is itself slow waits longer before suspecting others (Lifeguard's local health).
    pub health: Health = Health::On;
    row define_setting("health", "whether a node that is itself slow waits longer to suspect others", |c| {
        switch_value(&mut c.health, &[("off", Health::Off), ("on", Health::On)])
    })
        .with_documentation(Nodes, "off",
            "Whether a node that is slow itself waits longer before it suspects other nodes, as in Lifeguard.");

    /// The parts that a simulated store has. Their rows are in `switches.rs`.
    pub switches: StoreSwitches = StoreSwitches::COMPLETE => node.switches;

    /// The size in bytes at which a node flushes its memtable to an SSTable. Its block cache also holds this many
    /// bytes.
    pub memtable: u64 = MEMTABLE_BYTES_USUAL as u64;
    row define_setting("memtable", "memtable size in bytes before a flush to an SSTable", |c| SettingValue::Bytes(&mut c.memtable))
        .with_documentation(Nodes, "1MiB",
            "How many bytes a node keeps in its memtable before it writes an SSTable. The node uses the same amount \
             of memory to cache SSTables.");

    /// The number of requests that each node admits per second. 0 means no limit.
    pub rate: u64 = 0 => node.admit_rate;
    row define_setting("rate", "requests per second that a node admits; 0 for no limit", |c| SettingValue::Large(&mut c.rate))
        .with_documentation(Nodes, "500", "How many requests a node accepts per second. Use 0 for no limit.")
        .exclude_from_torture();

    /// The number of requests that a node admits in a burst before the rate limit applies.
    pub burst: u64 = 100 => node.admit_burst;
    row define_setting("burst", "requests admitted in a burst before the rate limit applies", |c| SettingValue::Large(&mut c.burst))
        .with_documentation(Nodes, "20", "How many requests a node accepts in a burst before the rate limit applies.")
        .exclude_from_torture();

    /// The default request timeout.
    pub timeout: Duration = Duration::from_millis(500);
    row define_setting("timeout", "request timeout", |c| SettingValue::Period(&mut c.timeout))
        .with_documentation(Requests, "2s", "How long a request may take before it times out.")
        .allow_in_serve_command();

    /// The minimum network delay of a message.
    pub delay_min: Duration = Duration::from_millis(1);
    /// The maximum network delay of a message.
    pub delay_max: Duration = Duration::from_millis(5);
    row define_setting("delay", "network delay of a message", |c| SettingValue::Delay(&mut c.delay_min, &mut c.delay_max))
        .with_documentation(Simulation, "2ms..3ms", "How long a message takes to cross the network.");

    /// The fraction of messages that are lost, from 0.0 to 1.0.
    pub loss: f64 = 0.0;
    row define_setting("loss", "fraction of messages that are lost", |c| SettingValue::Share(&mut c.loss))
        .with_documentation(Simulation, "1%", "The fraction of messages that are lost.");

    /// The fraction of messages that are delivered twice, from 0.0 to 1.0.
    pub duplicate: f64 = 0.0;
    row define_setting("duplicate", "fraction of messages that are delivered twice", |c| SettingValue::Share(&mut c.duplicate))
        .with_documentation(Simulation, "2%", "The fraction of messages that are delivered twice.");

    /// The fraction of messages that are delayed so that later ones overtake them, from 0.0 to 1.0.
    pub reorder: f64 = 0.0;
    row define_setting("reorder", "fraction of messages that are delivered out of order", |c| SettingValue::Share(&mut c.reorder))
        .with_documentation(Simulation, "3%", "The fraction of messages that are delivered out of order.");

    /// The seed for all random choices in the simulation.
    pub seed: u64 = 0;
    row define_setting("seed", "seed for all random choices", |c| SettingValue::Large(&mut c.seed))
        .with_documentation(Simulation, "42", "The seed for all random choices.");

    /// An injected bug to enable, for tests only.
    pub mutant: Option<Mutant> = None => node.mutant;
    row define_setting("mutant", "a deliberate bug to turn on", |c| SettingValue::Mutant(&mut c.mutant))
        .with_documentation(Simulation, "skip-fsync",
            "A deliberate bug to enable. Run `kvorum torture --list-mutants` to list the available bugs.");

    /// The replication mode, the regions and the settings of the leader-based modes.
    pub leaders: LeaderSettings = LeaderSettings::default();
    row define_setting("mode", "how keys are replicated", |c| enum_value(&mut c.leaders.mode, ReplicationMode::NAMED))
        .with_documentation(Leaders, "raft",
            "How keys are replicated. `leaderless` uses quorums, as Dynamo and Cassandra do. `raft` runs one Raft \
             group per partition, which is DynamoDB's design. `primary` gives each partition a primary with \
             asynchronous replicas, as Redis Cluster does.");

    row define_setting("partitions", "initial number of partitions, each with its own leader", |c| {
        SettingValue::Small(&mut c.leaders.partitions)
    })
        .with_documentation(Leaders, "8",
            "The number of partitions that the cluster starts with. Each one has its own leader and log.")
        .only_in_modes(LEADER_BASED);

    row define_setting("heartbeat", "interval between a leader's heartbeats", |c| SettingValue::Period(&mut c.leaders.heartbeat))
        .with_documentation(Leaders, "50ms", "The interval between a leader's heartbeats.")
        .only_in_modes(LEADER_BASED);

    row define_setting("election", "minimum time without a leader before an election", |c| {
        SettingValue::Period(&mut c.leaders.election)
    })
        .with_documentation(Leaders, "1s",
            "The election timeout, which is the minimum time without a leader before a replica starts an election. \
             It must be from 3 to 1,000 heartbeat intervals.")
        .only_in_modes(LEADER_BASED);

    row define_setting("backlog", "applied log entries that a replica keeps", |c| SettingValue::Large(&mut c.leaders.backlog))
        .with_documentation(Leaders, "50",
            "How many applied entries a replica keeps when it compacts its log. A follower that is further behind \
             needs a snapshot.")
        .only_in_modes(LEADER_BASED);

    row define_setting("prevote", "whether a Raft candidate first checks that it could win", |c| {
        switch_value(&mut c.leaders.pre_vote, ON_OFF)
    })
        .with_documentation(Leaders, "off",
            "Whether a candidate checks that it could win before it raises its term. This keeps a node that returns \
             from a network partition from deposing a healthy leader.")
        .only_in_modes(RAFT).with_pascal_case_name("PreVote");

    row define_setting("checkquorum", "whether a Raft leader steps down without a majority", |c| {
        switch_value(&mut c.leaders.check_quorum, ON_OFF)
    })
        .with_documentation(Leaders, "off", "Whether a leader steps down when it loses contact with a majority.")
        .only_in_modes(RAFT).with_pascal_case_name("CheckQuorum");

    row define_setting("leasereads", "whether a Raft leader with a lease reads without a round trip", |c| {
        switch_value(&mut c.leaders.lease_reads, ON_OFF)
    })
        .with_documentation(Leaders, "on",
            "Whether a leader that holds a lease serves reads without a round trip to its followers. This is safe \
             only while the clocks run at nearly the same rate.")
        .only_in_modes(RAFT).with_pascal_case_name("LeaseReads");

    row define_setting("splitsize", "size in bytes at which a partition splits; 0 for never", |c| {
        SettingValue::Bytes(&mut c.leaders.split_bytes)
    })
        .with_documentation(Leaders, "1MiB", "The size above which a partition splits in half. Use 0 for no limit.")
        .only_in_modes(RAFT).with_pascal_case_name("SplitSize");

    row define_setting("splitrate", "requests per second at which a partition splits; 0 for never", |c| {
        SettingValue::Large(&mut c.leaders.split_rate)
    })
        .with_documentation(Leaders, "1000",
            "The number of requests per second above which a partition splits in half. Use 0 for no limit.")
        .only_in_modes(RAFT).with_pascal_case_name("SplitRate");

    row define_setting("wait", "replicas that a primary waits for before it acknowledges", |c| {
        SettingValue::Count(&mut c.leaders.wait)
    })
        .with_documentation(Leaders, "1",
            "How many replicas a primary waits for before it acknowledges a write, as with Redis's `WAIT`.")
        .only_in_modes(PRIMARY);

    row define_setting("minreplicas", "connected replicas that a primary needs to accept writes", |c| {
        SettingValue::Count(&mut c.leaders.min_replicas)
    })
        .with_documentation(Leaders, "1",
            "How many replicas must be connected for a primary to accept writes, as with Redis's \
             `min-replicas-to-write`.")
        .only_in_modes(PRIMARY).with_pascal_case_name("MinReplicas");

    row define_setting("regions", "number of regions; zones are assigned round-robin", |c| {
        SettingValue::Small(&mut c.leaders.regions.count)
    })
        .with_documentation(Regions, "2",
            "The number of [regions](#regions). Zones are assigned to regions in round-robin order. The settings \
             `nodes=`, `zones=` and `replication=` count all regions together.")
        .exclude_from_torture();

    row define_setting("regiondelay", "extra one-way delay between regions", |c| {
        SettingValue::Span(&mut c.leaders.regions.delay)
    })
        .with_documentation(Regions, "40ms",
            "The extra one-way delay of a message between two regions. The default is typical within one continent.")
        .exclude_from_torture().with_pascal_case_name("RegionDelay");

    row define_setting("failover", "how long a region is down before the others take over", |c| {
        SettingValue::Pause(&mut c.leaders.regions.failover)
    })
        .with_documentation(Regions, "2s",
            "How long a region must be down before its clients move and a standby is promoted. With `off`, only \
             `promote` does that.")
        .exclude_from_torture();
}
