//! Translates a store into the small cluster on which its scripts run.

use core::time::Duration;

use kvorum::script::{self, ScriptError};
use kvorum_design::StoreArchitecture;
use kvorum_design_search::mechanism_settings;

use super::fault::{InterviewFault, LONG_WAIT, format_duration, format_seconds, parse_duration};
use super::run_spec::RunSpec;
use super::store::ScriptedStore;
use super::written_script::ScriptRecorder;

/// The default interval between failure detector rounds, and the longest that the engine allows.
const GOSSIP: Duration = Duration::from_secs(1);
const GOSSIP_MAX: Duration = Duration::from_secs(3600);
/// The engine's default election timeout.
const ELECTION: Duration = Duration::from_millis(500);
/// The election timeout, in heartbeats.
const ELECTION_HEARTBEATS: u32 = 5;
/// The time allowed for a failover: in failure detector rounds for a leaderless design, and in election timeouts otherwise.
const FAILOVER_ROUNDS: u32 = 60;
pub(super) const FAILOVER_ELECTIONS: u32 = 8;
/// The number of rounds or heartbeats into which a long wait is divided.
const LONG_WAIT_ROUNDS: u32 = 30;
/// How long a replica can be down and still get new hints. A stored hint lasts this long, or until the grace period ends.
const HINT_WINDOW: Duration = Duration::from_secs(3 * 3600);
/// How long after a fault requests may still fail.
pub(super) const RECOVERY_MAX: Duration = Duration::from_secs(60);
/// The most partitions to simulate for an item that is spread over many keys.
const PARTITIONS_MAX: u32 = 3;

/// What a run needs from its cluster, apart from the design.
#[derive(Clone, Copy, Debug, Default)]
pub struct RunNeeds {
    /// The time that the check itself waits, for example for a TTL.
    pub wait: Duration,
    /// Whether the check is over before the fault ends.
    pub is_brief: bool,
    /// Whether the check deletes the scenario's initial item, whose key the fault should then target.
    pub deletes: bool,
    /// The most partitions to simulate, if the check measures how load is spread over them.
    pub partitions: Option<u32>,
}

/// The settings of a `cluster` line, in order.
pub(super) struct ClusterLine<'a> {
    design: &'a ScriptedStore<'a>,
    settings: Vec<(String, String)>,
}

impl<'a> ClusterLine<'a> {
    /// Starts with the store's placement, replication and consistency levels.
    pub(super) fn new(
        design: &'a ScriptedStore<'a>,
        nodes: usize,
        partitions: Option<u32>,
    ) -> Self {
        let mut line = Self {
            design,
            settings: Vec::new(),
        };
        line.set("nodes", nodes);
        let store = &design.options;
        let choice = |is_set: bool, word: &str| if is_set { word } else { "" }.to_owned();
        let placement = match design.has_leaders() {
            true => "ring",
            false => &store.placement,
        };
        let tokens = store.virtual_nodes.unwrap_or(16);
        let ttl = choice(store.ttl.is_finite(), &format_seconds(store.ttl));
        for (name, value, usual) in [
            ("zones", design.zones.to_string(), "1"),
            ("replication", store.replication.to_string(), "3"),
            ("placement", placement.to_owned(), "ring"),
            ("tokens", tokens.to_string(), "16"),
            ("conflict", design.conflict().to_owned(), "siblings"),
            ("sloppy", choice(store.sloppy, "on"), ""),
            ("minreplicas", store.min_replicas.to_string(), "0"),
            ("ttl", ttl, ""),
            ("purge", choice(store.purges_by_age, "grace"), ""),
            ("grace", format_seconds(store.grace), "1m"),
        ] {
            if value != usual {
                line.set(name, value);
            }
        }
        line.set_replication(partitions);
        line
    }

    /// Sets the replication mode and the default consistency levels. `partitions` is the most that the run needs.
    fn set_replication(&mut self, partitions: Option<u32>) {
        let (design, options) = (self.design, &self.design.options);
        if design.has_leaders() {
            // Only the partitions that hold the item matter. With range partitioning, its keys are all in one.
            let most = match partitions {
                _ if options.is_ranged => 1,
                Some(most) => most,
                None if design.splits_item_across_keys() => PARTITIONS_MAX,
                None => 1,
            };
            self.set("mode", options.architecture.word());
            self.set("partitions", options.partitions.min(most as usize));
            if options.lease_reads {
                self.set("leasereads", "on");
            }
            let copies = design.size().write_quorum;
            if options.architecture == StoreArchitecture::Primary && copies > 1 {
                self.set("wait", copies - 1);
            }
            return;
        }
        if options.is_ranged && options.split > 1 {
            // The engine always hashes keys. A hash tag puts the item's keys on the same replicas, as a range would.
            self.set("placement", "slots");
        }
        for (name, reads) in [("read", true), ("write", false)] {
            if let Some(operation) = design.usual_operation(reads) {
                let level = design.level(&operation.name);
                let is_default =
                    level == "quorum" || level.parse() == Ok(options.replication / 2 + 1);
                if !is_default && !design.uses_leaderless_consensus() {
                    self.set(name, level);
                }
            }
        }
    }

    pub(super) fn set(&mut self, name: &str, value: impl ToString) {
        self.settings.retain(|(known, _)| known != name);
        self.settings.push((name.to_owned(), value.to_string()));
    }

    /// Applies a script's own setting, such as `repair=1h`, unless it belongs to another replication mode.
    pub(super) fn set_if_supported(&mut self, word: &str) {
        let mode = self.design.options.architecture.word();
        if let Some((name, value)) = word.split_once('=')
            && script::check("setting", &format!("cluster mode={mode} {word}")).is_ok()
        {
            self.set(name, value);
        }
    }

    /// Every election timeout keeps the usual number of heartbeats.
    pub(super) fn set_election_timeout(&mut self, timeout: Duration) {
        self.set("heartbeat", format_duration(timeout / ELECTION_HEARTBEATS));
        self.set("election", format_duration(timeout));
    }

    /// Slows the cluster's timers if the run includes a long wait, so that it stays cheap. Returns the failover time.
    fn set_timers(&mut self, fault: &InterviewFault, needs: RunNeeds) -> Duration {
        let has_leaders = self.design.has_leaders();
        let total = needs.wait + fault.total_wait_time();
        let round = Duration::from_secs((total / LONG_WAIT_ROUNDS).as_secs()).min(GOSSIP_MAX);
        let round = (total > LONG_WAIT).then_some(round);
        for word in fault.settings.split_whitespace() {
            self.set_if_supported(word);
        }
        if let Some(round) = round.filter(|_| fault.settings.is_empty()) {
            self.set("gossip", format_duration(round));
            if !has_leaders {
                self.set("repair", format_duration(round));
            }
        }
        if !has_leaders {
            let gossip = self.settings.iter().find(|(name, _)| name == "gossip");
            let gossip = gossip.and_then(|(_, value)| parse_duration(value));
            return gossip.unwrap_or(GOSSIP) * FAILOVER_ROUNDS;
        }
        let own = Some(Duration::from_secs_f64(self.design.options.election));
        let slowed = round.map(|heartbeat| heartbeat * ELECTION_HEARTBEATS);
        let election = slowed.max(own.filter(|it| *it != ELECTION));
        if let Some(election) = election {
            self.set_election_timeout(election);
        }
        let failover = election.unwrap_or_default().max(ELECTION) * FAILOVER_ELECTIONS;
        match needs.is_brief && round.is_none() {
            // Clients don't wait longer for a slow election. They retry once, after the same time again.
            true => failover.min(RECOVERY_MAX / 2),
            false => failover,
        }
    }

    /// Turns off the mechanisms that the store lacks, whatever the run has set, and returns the line.
    pub(super) fn finish(mut self) -> String {
        let uses_paxos = self.design.uses_leaderless_consensus();
        for (name, value) in mechanism_settings(&self.design.options, uses_paxos) {
            self.set(name, value);
        }
        let word = |(name, value)| format!(" {name}={value}");
        "cluster".to_owned() + &String::from_iter(self.settings.into_iter().map(word))
    }
}

/// The cluster of one run, under a fault or in a story.
#[derive(Debug)]
pub(super) struct SmallCluster {
    /// The lines that create it.
    pub(super) lines: Vec<String>,
    pub(super) nodes: usize,
    /// The time that it gets to detect a failure and fail over, or to recover afterward.
    pub(super) failover: Duration,
}

impl SmallCluster {
    /// Scales the design down to the fewest nodes and partitions with which it behaves as it would at full size.
    pub(super) fn for_fault(
        design: &ScriptedStore<'_>,
        fault: &InterviewFault,
        run_spec: &RunSpec,
        needs: RunNeeds,
    ) -> Self {
        let (size, data) = (design.size(), design.data);
        let mut wanted = (size.zones * data.nodes_a_zone as usize).max(size.options.replication);
        if fault.script_contains("{write quorum}") {
            // The script isolates a write quorum, and expects a majority on the other side.
            wanted = wanted.max(2 * size.write_quorum + 1);
        }
        let nodes = size.scale_down(wanted.next_multiple_of(size.zones)).len();
        let mut design = design.clone();
        let hint_lifetime = HINT_WINDOW.max(Duration::from_secs_f64(design.options.grace));
        let needs_fallback = design.options.sloppy && size.write_quorum == size.options.replication;
        if !needs.is_brief && !needs_fallback && fault.total_wait_time() > hint_lifetime {
            // The hints would expire during the fault anyway, or a write after the window would get none. Turning them
            // off saves checking them every simulated second.
            design.options.has_hints = false;
        }
        let mut line = ClusterLine::new(&design, nodes, needs.partitions);
        let failover = line.set_timers(fault, needs);
        let longest = format_duration(design.network_delay() * 3 / 2);
        match run_spec.jitter {
            true => line.set("delay", format!("{}..{longest}", data.delay)),
            false => line.set("delay", &data.delay),
        }
        line.set("seed", run_spec.seed);
        Self {
            lines: vec![line.finish()],
            nodes,
            failover,
        }
    }

    pub(super) fn start(&self, recorder: &mut ScriptRecorder) -> Result<(), ScriptError> {
        self.lines.iter().try_for_each(|it| recorder.run_action(it))
    }
}
