//! The single table of cluster settings.
//!
//! The scenario language, its help and completion, Python's `Cluster(...)` and the validation of [`ClusterConfig`] read
//! this table at run time. The Python signature and stub, Java's `ClusterConfig`, the live server's list and the book's
//! tables are generated from it. After you change it, run
//! `BLESS=1 cargo test --release -p kvorum --test suite generated_settings`.

use core::fmt;
use core::time::Duration;

use self::SettingSection::{Leaders, Nodes, Repair, Requests, Simulation};
use super::config::{ClusterConfig, PlacementKind};
use super::policy::Conflict;
use crate::base::limits::{
    LEADER_PARTITIONS_MAX, MEMTABLE_BYTES_MAX, MEMTABLE_BYTES_MIN, NODES_MAX, RUN_SECONDS_MAX,
    TTL_MS_MAX,
};
use crate::base::mutant::Mutant;
use crate::base::time::{ExactMicros, nanos};
use crate::membership::Health;
use crate::node::{Hedge, Hints, Level, Purge, Quorum, ReadRepair, Reads, ReplicationMode};
use crate::sim::DetectorKind;
use crate::{Error, Result};

/// The minimum value of a duration setting that must be nonzero.
const SPAN_MIN: Duration = Duration::from_millis(1);
/// The longest interval between rounds that the failure detectors support.
const GOSSIP_INTERVAL_MAX: Duration = Duration::from_secs(3_600);
/// The minimum election timeout, in heartbeat intervals. With fewer, one lost heartbeat can start an election.
const ELECTION_HEARTBEATS_MIN: u32 = 3;
/// The maximum election timeout, in heartbeat intervals. It bounds the work of simulating one election.
const ELECTION_HEARTBEATS_MAX: u32 = 1_000;

const EVERY_MODE: &[ReplicationMode] = &[
    ReplicationMode::Leaderless,
    ReplicationMode::Raft,
    ReplicationMode::Primary,
];
const LEADERLESS: &[ReplicationMode] = &[ReplicationMode::Leaderless];
const LEADER_BASED: &[ReplicationMode] = &[ReplicationMode::Raft, ReplicationMode::Primary];
const RAFT: &[ReplicationMode] = &[ReplicationMode::Raft];
const PRIMARY: &[ReplicationMode] = &[ReplicationMode::Primary];

const ON_OFF: &[(&str, bool); 2] = &[("off", false), ("on", true)];

/// The description of one cluster setting.
#[derive(Clone, Copy, Debug)]
pub struct Setting {
    /// The setting's name, as written before the `=` in scripts.
    pub name: &'static str,
    /// A short description of the setting, for help text.
    pub about: &'static str,
    /// Returns a mutable reference to this setting's field in a configuration.
    pub value: fn(&mut ClusterConfig) -> SettingValue<'_>,
}

/// A row of [`SETTING_SPECS`]: a setting, and what the generated code and documentation need to know about it.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct SettingSpec {
    /// The setting's name, help text and field.
    pub setting: Setting,
    /// The section of the reference page that lists the setting.
    pub section: SettingSection,
    /// A valid value other than the default, in script syntax. The Python and Java tests start a cluster with it.
    pub example: &'static str,
    /// The description on the reference page, in Markdown.
    pub reference: &'static str,
    /// Whether `kvorum serve` accepts the setting.
    pub live: bool,
    /// Whether `kvorum torture` chooses a value for the setting.
    pub tortured: bool,
    /// The spelling in Java method names, if the name has several words.
    pub pascal_case: Option<&'static str>,
    /// The replication modes that the setting applies to.
    pub modes: &'static [ReplicationMode],
}

impl Setting {
    const fn documented(
        self,
        section: SettingSection,
        example: &'static str,
        reference: &'static str,
    ) -> SettingSpec {
        SettingSpec {
            setting: self,
            section,
            example,
            reference,
            live: false,
            tortured: true,
            pascal_case: None,
            modes: EVERY_MODE,
        }
    }
}

impl SettingSpec {
    /// Returns whether the setting has any effect in `mode`.
    #[must_use]
    pub fn applies_to(&self, mode: ReplicationMode) -> bool {
        self.modes.contains(&mode)
    }

    /// Rejects the setting if it has no effect in `mode`.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] with the modes that the setting applies to.
    pub fn check_mode(&self, mode: ReplicationMode) -> Result<()> {
        check_mode(&format!("{}=", self.setting.name), self.modes, mode)
    }

    const fn only(mut self, modes: &'static [ReplicationMode]) -> Self {
        self.modes = modes;
        self
    }

    const fn live(mut self) -> Self {
        self.live = true;
        self
    }

    const fn not_tortured(mut self) -> Self {
        self.tortured = false;
        self
    }

    const fn pascal_case(mut self, name: &'static str) -> Self {
        self.pascal_case = Some(name);
        self
    }
}

/// A group of related settings on the reference page.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum SettingSection {
    /// Data placement and requests.
    Requests,
    /// Repair and tombstones.
    Repair,
    /// Failure detection and node limits.
    Nodes,
    /// The simulated network, the seed and injected bugs.
    Simulation,
    /// The replication mode and the settings of the leader-based modes.
    Leaders,
}

impl SettingSection {
    /// Every section, in the order of the reference page.
    pub const ALL: &'static [Self] = &[Requests, Leaders, Repair, Nodes, Simulation];

    /// Returns the section's heading.
    #[must_use]
    pub fn title(self) -> &'static str {
        match self {
            Requests => "Data placement and requests",
            Repair => "Repair and tombstones",
            Nodes => "Failure detection and node limits",
            Simulation => "Simulation",
            Leaders => "Leader-based replication",
        }
    }
}

/// A mutable reference to a setting's value. The variant determines the value's syntax and valid range.
pub enum SettingValue<'a> {
    /// An integer stored as a `u32`.
    Small(&'a mut u32),
    /// An integer stored as a `usize`.
    Count(&'a mut usize),
    /// An integer stored as a `u64`.
    Large(&'a mut u64),
    /// A number of bytes.
    Bytes(&'a mut u64),
    /// A consistency level, given by name or as a number of replicas.
    Level(&'a mut Level),
    /// A duration that can be zero.
    Span(&'a mut Duration),
    /// A duration of at least 1 ms.
    Period(&'a mut Duration),
    /// The interval of a periodic task. Zero disables the task.
    Pause(&'a mut Duration),
    /// A TTL. `None` means that values never expire.
    Lifetime(&'a mut Option<Duration>),
    /// The minimum and maximum network delay.
    Delay(&'a mut Duration, &'a mut Duration),
    /// A fraction from 0.0 to 1.0.
    Share(&'a mut f64),
    /// A switch that is either `on` or `off`.
    Switch(Box<dyn SettingChoice + 'a>),
    /// One keyword from a fixed list.
    Word(Box<dyn SettingChoice + 'a>),
    /// When a read sends a hedged request to an extra replica, given as a keyword or a delay.
    Hedge(&'a mut Hedge),
    /// An injected bug, or `None` for no bug.
    Mutant(&'a mut Option<Mutant>),
}

/// A setting whose possible values are named by keywords.
pub trait SettingChoice {
    /// Returns all accepted keywords. If several name the same value, the canonical one comes first.
    fn words(&self) -> Vec<&'static str>;
    /// Returns the keyword for the current value.
    fn word(&self) -> &'static str;
    /// Sets the value that `word` names. Returns `false` if the keyword is unknown.
    fn choose(&mut self, word: &str) -> bool;
}

struct Named<'a, T: 'static> {
    value: &'a mut T,
    words: &'static [(&'static str, T)],
}

impl<T: Copy + PartialEq> SettingChoice for Named<'_, T> {
    fn words(&self) -> Vec<&'static str> {
        self.words.iter().map(|(word, _)| *word).collect()
    }

    fn word(&self) -> &'static str {
        let named = self.words.iter().find(|(_, state)| state == self.value);
        named.map_or("", |(word, _)| word)
    }

    fn choose(&mut self, word: &str) -> bool {
        let named = self.words.iter().find(|(known, _)| *known == word);
        named.inspect(|(_, state)| *self.value = *state).is_some()
    }
}

fn word<'a, T: Copy + PartialEq>(
    value: &'a mut T,
    words: &'static [(&'static str, T)],
) -> SettingValue<'a> {
    SettingValue::Word(Box::new(Named { value, words }))
}

fn switch<'a, T: Copy + PartialEq>(
    value: &'a mut T,
    words: &'static [(&'static str, T); 2],
) -> SettingValue<'a> {
    SettingValue::Switch(Box::new(Named { value, words }))
}

const fn setting(
    name: &'static str,
    about: &'static str,
    value: fn(&mut ClusterConfig) -> SettingValue<'_>,
) -> Setting {
    Setting { name, about, value }
}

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

/// The table of cluster settings, in the order that the help lists them. For rate limits, 0 means no limit.
#[rustfmt::skip]
pub const SETTING_SPECS: &[SettingSpec] = &[
    setting("nodes", "number of nodes, named n1 to nN", |c| SettingValue::Small(&mut c.nodes))
        .documented(Requests, "4", "The number of nodes. They are named `n1`, `n2` and so on."),
    setting("zones", "number of zones; nodes are assigned round-robin", |c| SettingValue::Small(&mut c.zones))
        .documented(Requests, "2",
            "The number of zones. Nodes are assigned to zones in round-robin order, and the local consistency levels \
             count only replicas in the coordinator's zone."),
    setting("tokens", "virtual nodes (tokens) per node on the ring", |c| SettingValue::Small(&mut c.tokens))
        .documented(Requests, "8", "The number of virtual nodes that each node has on the hash ring.")
        .not_tortured().only(LEADERLESS),
    setting("replication", "N: the replication factor", |c| SettingValue::Count(&mut c.replication))
        .documented(Requests, "2", "The replication factor (N), which is the number of replicas of each key.")
        .live(),
    setting("read", "R: replicas that must answer a read, or a consistency level", |c| SettingValue::Level(&mut c.read))
        .documented(Requests, "1",
            "The consistency level for reads (R). In the leader-based modes, `one` reads from any one replica, and \
             every other level reads through the leader.")
        .live(),
    setting("write", "W: replicas that must acknowledge a write, or a consistency level", |c| SettingValue::Level(&mut c.write))
        .documented(Requests, "quorum", "The consistency level for writes (W).")
        .live().only(LEADERLESS),
    setting("conflict", "how concurrent writes are resolved", |c| word(&mut c.conflict, Conflict::NAMED))
        .documented(Requests, "lww",
            "How the store handles concurrent writes. See [Conflict policies](#conflict-policies).")
        .only(LEADERLESS),
    setting("ttl", "default time to live (TTL) of a value", |c| SettingValue::Lifetime(&mut c.ttl))
        .documented(Requests, "1h", "How long a value lasts before it expires. By default, values never expire.")
        .not_tortured(),
    setting("placement", "how keys are assigned to nodes", |c| word(&mut c.placement, PlacementKind::NAMED))
        .documented(Requests, "jump",
            "How keys are assigned to nodes. See [Partitioning algorithms](#partitioning-algorithms).")
        .not_tortured().only(LEADERLESS),
    setting("sloppy", "whether fallback nodes count toward a write quorum", |c| {
        switch(&mut c.quorum, &[("off", Quorum::Strict), ("on", Quorum::Sloppy)])
    })
        .documented(Requests, "on", "Set this to `on` to count fallback nodes toward the write quorum.")
        .live().only(LEADERLESS),
    setting("readrepair", "how a read repairs a stale replica", |c| {
        const WORDS: &[(&str, ReadRepair)] = &[
            ("off", ReadRepair::Off),
            ("async", ReadRepair::Async),
            ("blocking", ReadRepair::Blocking),
            ("on", ReadRepair::Async),
        ];
        word(&mut c.readrepair, WORDS)
    })
        .documented(Repair, "blocking", "How a read repairs a stale replica. Use `off`, `async` or `blocking`.")
        .live().only(LEADERLESS),
    setting("digests", "whether the other replicas in a read send only a digest first", |c| {
        switch(&mut c.reads, &[("off", Reads::Whole), ("on", Reads::Digests)])
    })
        .documented(Requests, "off",
            "Whether a read fetches the value from one replica and asks the others for only a digest at first.")
        .only(LEADERLESS),
    setting("hedge", "when a slow read is also sent to an extra replica", |c| SettingValue::Hedge(&mut c.hedge))
        .documented(Requests, "off",
            "How long a read waits before it queries one more replica. Use `off`, `p99` or a duration.")
        .live().only(LEADERLESS),
    setting("hints", "whether hinted handoff stores writes for unreachable replicas", |c| {
        switch(&mut c.hints, &[("off", Hints::Off), ("on", Hints::On)])
    })
        .documented(Repair, "off", "Whether nodes store hints for replicas that miss a write.")
        .live().only(LEADERLESS),
    setting("hintwindow", "how long hints are stored for a node that is down", |c| SettingValue::Span(&mut c.hint_window))
        .documented(Repair, "1h",
            "The maximum age of a hint. When a node's oldest hint for a replica reaches this age, the node stops \
             storing hints for that replica. Older hints are not replayed.")
        .live().not_tortured().pascal_case("HintWindow").only(LEADERLESS),
    setting("hintrate", "hint replay limit in bytes per second; 0 for no limit", |c| SettingValue::Bytes(&mut c.hint_rate))
        .documented(Repair, "2MiB", "How many bytes of hints a node replays per second. Use 0 for no limit.")
        .live().not_tortured().pascal_case("HintRate").only(LEADERLESS),
    setting("repair", "interval between a node's anti-entropy rounds", |c| SettingValue::Pause(&mut c.repair))
        .documented(Repair, "5s",
            "How long a node waits between anti-entropy comparisons with a peer. Use `off` to disable anti-entropy.")
        .live().only(LEADERLESS),
    setting("repairrate", "anti-entropy limit in bytes per second; 0 for no limit", |c| SettingValue::Bytes(&mut c.repair_rate))
        .documented(Repair, "1MiB", "How many bytes of repair data a node sends per second. Use 0 for no limit.")
        .live().not_tortured().pascal_case("RepairRate").only(LEADERLESS),
    setting("purge", "when tombstones are purged", |c| {
        word(&mut c.purge, &[("off", Purge::Off), ("safe", Purge::Safe), ("grace", Purge::Grace)])
    })
        .documented(Repair, "grace",
            "When tombstones are removed. With `safe`, every node must confirm first. With `grace`, only the \
             tombstone's age matters. With `off`, tombstones are kept forever.")
        .only(LEADERLESS),
    setting("purgeevery", "interval between tombstone purges", |c| SettingValue::Period(&mut c.purge_every))
        .documented(Repair, "20s", "How often a node looks for tombstones to remove.")
        .live().pascal_case("PurgeEvery").only(LEADERLESS),
    setting("grace", "minimum age of a tombstone before it can be purged", |c| SettingValue::Span(&mut c.grace))
        .documented(Repair, "2h", "The grace period, which is how old a tombstone must be before it can be removed.")
        .live().only(LEADERLESS),
    setting("detector", "which failure detector to use", |c| {
        const WORDS: &[(&str, DetectorKind)] =
            &[("swim", DetectorKind::Swim), ("phi", DetectorKind::Phi), ("off", DetectorKind::Off)];
        word(&mut c.detector, WORDS)
    })
        .documented(Nodes, "phi", "The failure detector. Use `swim`, `phi` or `off`."),
    setting("gossip", "interval between failure detector rounds", |c| SettingValue::Period(&mut c.gossip))
        .documented(Nodes, "500ms", "The interval between the failure detector's rounds.")
        .live(),
    setting("health", "whether a node that is itself slow waits longer to suspect others", |c| {
        switch(&mut c.health, &[("off", Health::Off), ("on", Health::On)])
    })
        .documented(Nodes, "off",
            "Whether a node that is slow itself waits longer before it suspects other nodes, as in Lifeguard."),
    setting("memtable", "memtable size in bytes before a flush to an SSTable", |c| SettingValue::Bytes(&mut c.memtable))
        .documented(Nodes, "1MiB",
            "How many bytes a node keeps in its memtable before it writes an SSTable. The node uses the same amount \
             of memory to cache SSTables."),
    setting("rate", "requests per second that a node admits; 0 for no limit", |c| SettingValue::Large(&mut c.rate))
        .documented(Nodes, "500", "How many requests a node accepts per second. Use 0 for no limit.")
        .not_tortured(),
    setting("burst", "requests admitted in a burst before the rate limit applies", |c| SettingValue::Large(&mut c.burst))
        .documented(Nodes, "20", "How many requests a node accepts in a burst before the rate limit applies.")
        .not_tortured(),
    setting("timeout", "request timeout", |c| SettingValue::Period(&mut c.timeout))
        .documented(Requests, "2s", "How long a request may take before it times out.")
        .live(),
    setting("delay", "network delay of a message", |c| SettingValue::Delay(&mut c.delay_min, &mut c.delay_max))
        .documented(Simulation, "2ms..3ms", "How long a message takes to cross the network."),
    setting("loss", "fraction of messages that are lost", |c| SettingValue::Share(&mut c.loss))
        .documented(Simulation, "1%", "The fraction of messages that are lost."),
    setting("duplicate", "fraction of messages that are delivered twice", |c| SettingValue::Share(&mut c.duplicate))
        .documented(Simulation, "2%", "The fraction of messages that are delivered twice."),
    setting("reorder", "fraction of messages that are delivered out of order", |c| SettingValue::Share(&mut c.reorder))
        .documented(Simulation, "3%", "The fraction of messages that are delivered out of order."),
    setting("seed", "seed for all random choices", |c| SettingValue::Large(&mut c.seed))
        .documented(Simulation, "42", "The seed for all random choices."),
    setting("mutant", "a deliberate bug to turn on", |c| SettingValue::Mutant(&mut c.mutant))
        .documented(Simulation, "skip-fsync",
            "A deliberate bug to enable. Run `kvorum torture --list-mutants` to list the available bugs."),
    setting("mode", "how keys are replicated", |c| word(&mut c.leaders.mode, ReplicationMode::NAMED))
        .documented(Leaders, "raft",
            "How keys are replicated. `leaderless` uses quorums, as Dynamo and Cassandra do. `raft` runs one Raft \
             group per partition, which is DynamoDB's design. `primary` gives each partition a primary with \
             asynchronous replicas, as Redis Cluster does."),
    setting("partitions", "initial number of partitions, each with its own leader", |c| {
        SettingValue::Small(&mut c.leaders.partitions)
    })
        .documented(Leaders, "8",
            "The number of partitions that the cluster starts with. Each one has its own leader and log.")
        .only(LEADER_BASED),
    setting("heartbeat", "interval between a leader's heartbeats", |c| SettingValue::Period(&mut c.leaders.heartbeat))
        .documented(Leaders, "50ms", "The interval between a leader's heartbeats.")
        .only(LEADER_BASED),
    setting("election", "minimum time without a leader before an election", |c| {
        SettingValue::Period(&mut c.leaders.election)
    })
        .documented(Leaders, "1s",
            "The election timeout, which is the minimum time without a leader before a replica starts an election. \
             It must be from 3 to 1,000 heartbeat intervals.")
        .only(LEADER_BASED),
    setting("backlog", "applied log entries that a replica keeps", |c| SettingValue::Large(&mut c.leaders.backlog))
        .documented(Leaders, "50",
            "How many applied entries a replica keeps when it compacts its log. A follower that is further behind \
             needs a snapshot.")
        .only(LEADER_BASED),
    setting("prevote", "whether a Raft candidate first checks that it could win", |c| {
        switch(&mut c.leaders.pre_vote, ON_OFF)
    })
        .documented(Leaders, "off",
            "Whether a candidate checks that it could win before it raises its term. This keeps a node that returns \
             from a network partition from deposing a healthy leader.")
        .only(RAFT).pascal_case("PreVote"),
    setting("checkquorum", "whether a Raft leader steps down without a majority", |c| {
        switch(&mut c.leaders.check_quorum, ON_OFF)
    })
        .documented(Leaders, "off", "Whether a leader steps down when it loses contact with a majority.")
        .only(RAFT).pascal_case("CheckQuorum"),
    setting("leasereads", "whether a Raft leader with a lease reads without a round trip", |c| {
        switch(&mut c.leaders.lease_reads, ON_OFF)
    })
        .documented(Leaders, "on",
            "Whether a leader that holds a lease serves reads without a round trip to its followers. This is safe \
             only while the clocks run at nearly the same rate.")
        .only(RAFT).pascal_case("LeaseReads"),
    setting("splitsize", "size in bytes at which a partition splits; 0 for never", |c| {
        SettingValue::Bytes(&mut c.leaders.split_bytes)
    })
        .documented(Leaders, "1MiB", "The size above which a partition splits in half. Use 0 for no limit.")
        .only(RAFT).pascal_case("SplitSize"),
    setting("splitrate", "requests per second at which a partition splits; 0 for never", |c| {
        SettingValue::Large(&mut c.leaders.split_rate)
    })
        .documented(Leaders, "1000",
            "The number of requests per second above which a partition splits in half. Use 0 for no limit.")
        .only(RAFT).pascal_case("SplitRate"),
    setting("wait", "replicas that a primary waits for before it acknowledges", |c| {
        SettingValue::Count(&mut c.leaders.wait)
    })
        .documented(Leaders, "1",
            "How many replicas a primary waits for before it acknowledges a write, as with Redis's `WAIT`.")
        .only(PRIMARY),
    setting("minreplicas", "connected replicas that a primary needs to accept writes", |c| {
        SettingValue::Count(&mut c.leaders.min_replicas)
    })
        .documented(Leaders, "1",
            "How many replicas must be connected for a primary to accept writes, as with Redis's \
             `min-replicas-to-write`.")
        .only(PRIMARY).pascal_case("MinReplicas"),
];

/// Returns the replication modes in which an injected bug has an effect.
#[must_use]
pub fn mutant_modes(mutant: Mutant) -> &'static [ReplicationMode] {
    match mutant {
        Mutant::SkipFsync | Mutant::DeafToDead | Mutant::ApplyTwice | Mutant::IgnoreToken => {
            EVERY_MODE
        }
        Mutant::CommitOldTerm
        | Mutant::ForgetVote
        | Mutant::DeposedRead
        | Mutant::LeaseDrift
        | Mutant::UnsafeMembership
        | Mutant::VoteForStaleLog
        | Mutant::EarlyAppendAck
        | Mutant::SkipLogCheck
        | Mutant::ReadBeforeCommit => RAFT,
        _ => LEADERLESS,
    }
}

/// Rejects `what` unless `mode` is one of `modes`.
fn check_mode(what: &str, modes: &[ReplicationMode], mode: ReplicationMode) -> Result<()> {
    if modes.contains(&mode) {
        return Ok(());
    }
    let modes: Vec<String> = modes.iter().map(|mode| format!("mode={mode}")).collect();
    Err(Error::invalid(format!(
        "{what} applies only to {}, and this cluster has mode={mode}; remove it or change the mode",
        modes.join(" and ")
    )))
}

impl ClusterConfig {
    /// Validates each setting and checks that the settings are consistent with each other.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] with the name of the invalid setting and its allowed values.
    pub fn check(&self) -> Result<()> {
        within("nodes", u64::from(self.nodes), 1, u64::from(NODES_MAX))?;
        within("zones", u64::from(self.zones), 1, u64::from(self.nodes))?;
        within_copies(
            "replication",
            self.replication,
            self.nodes as usize,
            "number of nodes",
        )?;
        self.check_modes()?;
        if self.detector != DetectorKind::Off && self.gossip > GOSSIP_INTERVAL_MAX {
            return Err(Error::invalid(
                "gossip: the maximum is 1h; to turn failure detection off, use detector=off",
            ));
        }
        let has_leaders = self.leaders.mode.has_leaders();
        if !has_leaders || self.read != Self::default().read {
            check_level("read", self.read, self.replication)?;
        }
        if !has_leaders {
            check_level("write", self.write, self.replication)?;
        }
        if self.read == Level::Any {
            return Err(Error::invalid(
                "read=any is not allowed, because hints cannot serve reads; use read=one",
            ));
        }
        within(
            "memtable",
            self.memtable,
            MEMTABLE_BYTES_MIN,
            MEMTABLE_BYTES_MAX as u64,
        )?;
        within("burst", self.burst, 1, u64::from(u32::MAX))?;
        let mut config = self.clone();
        let mut settings = SETTINGS.iter();
        settings.try_for_each(|setting| (setting.value)(&mut config).check(setting.name))?;
        self.check_leaders()
    }

    /// Rejects an injected bug or a changed setting that has no effect in the cluster's mode.
    fn check_modes(&self) -> Result<()> {
        let mode = self.leaders.mode;
        let (mut config, mut default) = (self.clone(), Self::default());
        // Scripts and the bindings lower the default write quorum to fit a cluster with one replica.
        if self.write == Level::Count(1) && self.replication == 1 {
            config.write = default.write;
        }
        for spec in SETTING_SPECS.iter().filter(|spec| !spec.applies_to(mode)) {
            let value = spec.setting.value;
            if value(&mut config).to_string() != value(&mut default).to_string() {
                spec.check_mode(mode)?;
            }
        }
        self.mutant.map_or(Ok(()), |mutant| {
            let what = format!("mutant={}", mutant.name());
            check_mode(&what, mutant_modes(mutant), mode)
        })
    }

    fn check_leaders(&self) -> Result<()> {
        let leaders = &self.leaders;
        let partitions = u64::from(leaders.partitions);
        within(
            "partitions",
            partitions,
            1,
            u64::from(LEADER_PARTITIONS_MAX),
        )?;
        within("backlog", leaders.backlog, 1, u64::from(u32::MAX))?;
        let shortest = leaders.heartbeat * ELECTION_HEARTBEATS_MIN;
        let longest = leaders.heartbeat * ELECTION_HEARTBEATS_MAX;
        if !(shortest..=longest).contains(&leaders.election) {
            let text = |mut span: Duration| SettingValue::Span(&mut span).to_string();
            return Err(Error::invalid(format!(
                "election={}: it must be from {ELECTION_HEARTBEATS_MIN} to {ELECTION_HEARTBEATS_MAX} heartbeat \
                 intervals, which is {} to {} with heartbeat={}",
                text(leaders.election),
                text(shortest),
                text(longest),
                text(leaders.heartbeat),
            )));
        }
        for (name, count) in [
            ("wait", leaders.wait),
            ("minreplicas", leaders.min_replicas),
        ] {
            if count >= self.replication {
                return Err(Error::invalid(format!(
                    "{name}={count}: it must be from 0 to {}, because replication={} includes the primary",
                    self.replication - 1,
                    self.replication
                )));
            }
        }
        Ok(())
    }
}

impl SettingValue<'_> {
    /// Rejects a value that is out of range for its kind of setting.
    fn check(&self, name: &str) -> Result<()> {
        let (shortest, span) = match self {
            Self::Share(share) if !(0.0..=1.0).contains(&**share) => {
                return Err(Error::invalid(format!(
                    "{name}={share}: it must be from 0% to 100%"
                )));
            }
            Self::Delay(shortest, longest) if shortest > longest => {
                return Err(Error::invalid(
                    "the minimum delay is greater than the maximum",
                ));
            }
            Self::Lifetime(ttl) => return check_ttl(**ttl),
            Self::Pause(span) if span.is_zero() => return Ok(()),
            Self::Pause(span) | Self::Period(span) => (SPAN_MIN, **span),
            Self::Span(span) | Self::Delay(_, span) => (Duration::ZERO, **span),
            _ => return Ok(()),
        };
        if span > Duration::from_secs(RUN_SECONDS_MAX) {
            let words = format!("{name}: the maximum is {RUN_SECONDS_MAX}s");
            return Err(Error::invalid(words));
        }
        if span >= shortest {
            return Ok(());
        }
        Err(Error::invalid(match self {
            Self::Pause(_) => format!("{name}: the minimum interval is 1ms; 0 turns {name} off"),
            _ => format!("{name}: the minimum is 1ms"),
        }))
    }
}

pub(super) fn within_copies(what: &str, value: usize, limit: usize, name: &str) -> Result<()> {
    if (1..=limit).contains(&value) {
        return Ok(());
    }
    Err(Error::invalid(format!(
        "{what}={value}: it must be from 1 to {limit}, the {name}"
    )))
}

/// Checks that a consistency level doesn't require more replicas than the replication factor.
pub(super) fn check_level(what: &str, level: Level, replication: usize) -> Result<()> {
    match level {
        Level::Count(count) => within_copies(what, count, replication, "replication"),
        _ => Ok(()),
    }
}

pub(super) fn check_ttl(ttl: Option<Duration>) -> Result<()> {
    match ttl.map(|ttl| ttl.as_millis()) {
        Some(0) => Err(Error::invalid("ttl: the minimum is 1ms")),
        Some(ms) if ms > u128::from(TTL_MS_MAX) => Err(Error::invalid(format!(
            "ttl: the maximum is {TTL_MS_MAX} ms"
        ))),
        _ => Ok(()),
    }
}

fn within(what: &str, value: u64, low: u64, high: u64) -> Result<()> {
    if (low..=high).contains(&value) {
        return Ok(());
    }
    Err(Error::invalid(format!(
        "{what}={value}: it must be from {low} to {high}"
    )))
}

/// Formats the value as it appears after the `=` in a script.
impl fmt::Display for SettingValue<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Small(number) => write!(f, "{number}"),
            Self::Count(number) => write!(f, "{number}"),
            Self::Large(number) => write!(f, "{number}"),
            Self::Bytes(bytes) if **bytes > 0 && bytes.is_multiple_of(1 << 20) => {
                write!(f, "{}MiB", **bytes >> 20)
            }
            Self::Bytes(bytes) if **bytes > 0 && bytes.is_multiple_of(1 << 10) => {
                write!(f, "{}KiB", **bytes >> 10)
            }
            Self::Bytes(bytes) => write!(f, "{bytes}"),
            Self::Level(Level::Count(number)) => write!(f, "{number}"),
            Self::Level(level) => {
                let named = Level::NAMED.iter().find(|(_, known)| *known == **level);
                f.write_str(named.map_or("", |(name, _)| name))
            }
            Self::Pause(pause) if pause.is_zero() => f.write_str("off"),
            Self::Span(span) | Self::Period(span) | Self::Pause(span) => span_text(**span, f),
            Self::Lifetime(None) | Self::Mutant(None) => f.write_str("none"),
            Self::Lifetime(Some(span)) => span_text(*span, f),
            Self::Delay(shortest, longest) => {
                span_text(**shortest, f)?;
                f.write_str("..")?;
                span_text(**longest, f)
            }
            Self::Share(share) => write!(f, "{}%", **share * 100.0),
            Self::Switch(choice) | Self::Word(choice) => f.write_str(choice.word()),
            Self::Hedge(Hedge::Off) => f.write_str("off"),
            Self::Hedge(Hedge::Percentile99) => f.write_str("p99"),
            Self::Hedge(Hedge::After(span)) => span_text(*span, f),
            Self::Mutant(Some(mutant)) => f.write_str(mutant.name()),
        }
    }
}

/// Formats a duration in the largest unit that divides it evenly.
fn span_text(span: Duration, f: &mut fmt::Formatter<'_>) -> fmt::Result {
    const UNITS: [(u64, &str); 6] = [
        (86_400_000_000_000, "d"),
        (3_600_000_000_000, "h"),
        (60_000_000_000, "m"),
        (1_000_000_000, "s"),
        (1_000_000, "ms"),
        (1_000, "us"),
    ];
    let ns = nanos(span);
    match UNITS.iter().find(|(unit, _)| ns.is_multiple_of(*unit)) {
        _ if ns == 0 => f.write_str("0"),
        Some((unit, name)) => write!(f, "{}{name}", ns / unit),
        None => write!(f, "{}", ExactMicros(span)),
    }
}
