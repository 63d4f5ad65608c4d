//! Scales a store down to a cluster that is small enough to draw.

use core::time::Duration;

use kvorum_design::{BoxIndex, DesignGraph};
use serde::Serialize;

use super::StoreScript;
use crate::scripts::fault::format_duration;
use crate::scripts::run_spec::RunSpec;
use crate::scripts::setup::{ClusterLine, FAILOVER_ELECTIONS, SmallCluster};
use crate::scripts::store::ScriptedStore;

/// The key that a story follows, unless it picks another.
pub(super) const STORY_KEY: &str = "cart";
/// The usual number of nodes, the most that are kept as they are, and the most in a run at full size.
const NODES: usize = 6;
const UNSCALED_NODES_MAX: usize = 8;
const FULL_SIZE_NODES_MAX: usize = 24;
/// Anti-entropy is much slower than hints, as in a real store, so that it doesn't hide their absence.
const USUAL_SETTINGS: &str = "memtable=8KiB backlog=8 repair=1d delay=1ms..2ms";
/// The time that a leaderless store gets to notice a failure.
const LEADERLESS_FAILOVER: Duration = Duration::from_secs(45);

/// A grace period of less than a day has to end within a script's scaled day.
const DAY_SECONDS: f64 = 86_400.0;
const SHORT_GRACE_SECONDS: f64 = 60.0;

/// The start of a script on which a user can try a store.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct OpeningScript {
    pub lines: Vec<String>,
    pub nodes: usize,
    /// `put`, or `add` for a store of CRDTs.
    pub write_verb: &'static str,
    /// What each put and delete has to end with, which is a condition if the store uses Paxos.
    pub write_suffix: &'static str,
}

#[must_use]
pub fn opening_script(graph: &DesignGraph, store: BoxIndex) -> OpeningScript {
    let store = ScriptedStore::new(graph, store, None);
    let mut script = StoreScript {
        cluster: "memtable=2KiB memory=16KiB repair=1m splitsize=16KiB".to_owned(),
        uses_data_type: true,
        ..StoreScript::default()
    };
    if store.options.ttl.is_finite() {
        script.cluster += &format!(" ttl={}", crate::scripts::format_seconds(store.options.ttl));
    }
    let store = script.scale_store(&store);
    let mut cluster = script.plan_cluster(&store, RunSpec::PLAIN.seed);
    if store.options.has_partition_map {
        cluster.lines.push("metadata".to_owned());
    }
    OpeningScript {
        lines: cluster.lines,
        nodes: cluster.nodes,
        write_verb: if store.conflict() == "orset" {
            "add"
        } else {
            "put"
        },
        write_suffix: store.blind_write_option(),
    }
}

impl StoreScript {
    /// Returns the store as this script uses it, with the values that it writes and on its scale of time.
    pub(super) fn scale_store(&self, store: &ScriptedStore<'static>) -> ScriptedStore<'static> {
        let mut store = store.clone();
        // A workload can't send conditional writes, so a store with Paxos gets it as quorum writes.
        let mut workloads = ["@load", "@grow", "@overwrite"].iter();
        if store.uses_leaderless_consensus() && workloads.any(|it| self.script.contains(it)) {
            store = store.with_plain_values();
            store.options.has_tombstones = true;
        }
        let conflict = match store.conflict() {
            name @ ("siblings" | "lww" | "lww-wall" | "cas") => name,
            "register" => "lww",
            _ if self.uses_data_type => "orset",
            _ => "siblings",
        };
        store.options.conflict = Some(conflict.to_owned());
        // These scripts use many separate keys, which range partitioning spreads as well.
        store.options.is_ranged = false;
        if store.options.grace < DAY_SECONDS {
            store.options.grace = store.options.grace.min(SHORT_GRACE_SECONDS);
        }
        store
    }

    pub(super) fn plan_cluster(&self, store: &ScriptedStore<'_>, seed: u64) -> SmallCluster {
        // Values expire only if the script sets a TTL of its own.
        let mut store = store.clone();
        let has_ttl = core::mem::replace(&mut store.options.ttl, f64::INFINITY).is_finite();
        let options = &store.options;
        // The nodes go to the zones in turn, so this many give the first zone one for each replica.
        let with_large_zone = (options.replication - 1) * store.zones + 1;
        let wanted = match store.nodes {
            _ if self.is_full_size && !store.has_leaders() => FULL_SIZE_NODES_MAX,
            ..=UNSCALED_NODES_MAX => UNSCALED_NODES_MAX,
            _ if self.has_large_zone
                && !(store.has_leaders() && options.is_zone_aware)
                && (NODES..=UNSCALED_NODES_MAX).contains(&with_large_zone) =>
            {
                with_large_zone
            }
            _ => NODES
                .max(2 * options.replication)
                .next_multiple_of(store.zones),
        };
        let nodes = store.size().scale_down(wanted).len();
        let mut line = ClusterLine::new(&store, nodes, self.partitions.or(Some(nodes as u32)));
        let further = (!options.is_partitioned).then_some(self.unpartitioned_cluster.as_str());
        let settings = [USUAL_SETTINGS, &self.cluster].into_iter().chain(further);
        for word in settings.flat_map(str::split_whitespace) {
            match word.split_once('=') {
                Some(("ttl", _)) if !has_ttl => {}
                Some(("splitsize", _)) if !options.has_splitting || options.partitions == 1 => {}
                _ => line.set_if_supported(word),
            }
        }
        if options.is_in_memory {
            line.set("wal", "off");
            line.set("sstables", "off");
        }
        let (mut failover, mut first_election) = (LEADERLESS_FAILOVER, None);
        if store.has_leaders() {
            let election = Duration::from_secs_f64(options.election);
            line.set_election_timeout(election);
            failover = (election * FAILOVER_ELECTIONS).max(Duration::from_secs(1));
            first_election = Some(format!("run {}", format_duration(election * 2)));
            if store.usual_levels().contains(&("read", "replica")) {
                line.set("read", "one");
            }
        }
        let line = format!("{} seed={seed}", line.finish());
        SmallCluster {
            lines: [line].into_iter().chain(first_election).collect(),
            nodes,
            failover,
        }
    }
}
