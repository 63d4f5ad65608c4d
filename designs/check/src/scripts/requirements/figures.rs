//! The figures that show what a mechanism gains and what it costs. Only a challenge can set a limit on one.

use core::time::Duration;
use std::collections::BTreeMap;

use kvorum_design::{BoxIndex, DesignGraph};
use kvorum_scene::CLIENT_ROUND_TRIP_MS;
use serde::Serialize;

use super::badges::{CLIENT, StepBadge, StepGauge};
use super::requests::VALUE_BYTES;
use super::run::{Halt, Played, StoreRun};
use super::{FILE, StoreScript};
use crate::scripts::run_spec::RunSpec;
use crate::scripts::store::ScriptedStore;
use crate::unrun::hidden_figure_reason;
use crate::verdict::CheckResult;

#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct StoreFigure {
    pub id: String,
    pub title: String,
    /// A lower value is better. There is none if the store has nothing to measure, or if the requests failed.
    pub value: Option<f64>,
    pub unit: &'static str,
    /// The value with its unit.
    pub text: String,
}

/// The totals from which a figure takes a difference.
#[derive(Default)]
pub(super) struct Counters {
    seconds: f64,
    messages: f64,
    searches: f64,
}

type Measure = fn(&mut StoreRun<'_>) -> Option<f64>;

/// Each figure's ID, title and unit, and how a run measures it.
const FIGURES: &[(&str, &str, &str, Measure)] = &[
    ("write-latency", "Median write latency", " ms", |run| {
        Some(run.latency_ms()?[0])
    }),
    ("read-latency", "Median read latency", " ms", |run| {
        Some(run.latency_ms()?[0])
    }),
    (
        "outage-latency",
        "p99 read latency with a node down",
        " ms",
        |run| Some(run.latency_ms()?[1]),
    ),
    (
        "searches",
        "SSTables searched for a missing key",
        "",
        |run| Some((run.counters().searches - run.mark.searches) / run.load.as_ref()?.ok as f64),
    ),
    (
        "disk-writes",
        "Bytes written to disks per byte stored",
        "",
        |run| {
            Some(
                run.total_usage(|it| it.disk_written_bytes)
                    / (run.load.as_ref()?.ok as f64 * VALUE_BYTES as f64),
            )
        },
    ),
    (
        "filter-memory",
        "Memory for Bloom filters per node",
        " bytes",
        |run| Some(run.total_usage(|it| it.filter_bytes) / run.small.nodes as f64),
    ),
    ("rejected", "Writes rejected as memory fills", "%", |run| {
        run.load
            .as_ref()
            .map(|it| 100.0 * it.errors as f64 / (it.ok + it.errors) as f64)
    }),
    ("abandoned", "Abandoned keys that stay", "%", |run| {
        let found = run
            .recorder
            .run_request(&format!("mget {}", run.other_keys.join(" ")))
            .ok()?;
        Some(100.0 * found.values().len() as f64 / run.other_keys.len() as f64)
    }),
    (
        "balance",
        "Fullest node, compared with the average",
        "×",
        |run| Some(run.fullest_node().1 * run.small.nodes as f64 / run.replicas.len() as f64),
    ),
    (
        "largest-partition",
        "Largest partition after growth",
        " KiB",
        |run| {
            Some(
                run.cluster()
                    .partitions()
                    .ok()?
                    .iter()
                    .map(|it| it.bytes)
                    .max()? as f64
                    / 1024.0,
            )
        },
    ),
    ("routing-table", "Key ranges to keep track of", "", |run| {
        let (config, options) = (run.cluster().config(), &run.store.options);
        match run.cluster().partitions() {
            Ok(partitions) => Some(partitions.len() as f64),
            Err(_) => (options.is_partitioned && options.placement == "ring")
                .then(|| f64::from(config.nodes * config.tokens)),
        }
    }),
    (
        "stale",
        "Popular keys still stale after an outage",
        "%",
        |run| {
            run.count_missed_keys()
                .ok()
                .map(|(owned, missed)| 100.0 * missed as f64 / owned as f64)
        },
    ),
    (
        "hints",
        "Hints stored per write during an outage",
        "",
        |run| Some(run.cluster().stats().total.hints_stored as f64 / run.other_keys.len() as f64),
    ),
    (
        "repair-traffic",
        "Hashes sent per node to compare replicas",
        " bytes",
        |run| Some(run.cluster().stats().total.repair_tree_bytes as f64 / run.small.nodes as f64),
    ),
    (
        "idle-messages",
        "Messages per second from an idle node",
        "",
        |run| {
            let (now, then) = (run.counters(), &run.mark);
            Some(
                (now.messages - then.messages)
                    / (now.seconds - then.seconds)
                    / run.small.nodes as f64,
            )
        },
    ),
    (
        "siblings",
        "Versions that a client gets after two edits",
        "",
        |run| {
            let found = run.recorder.run_request(&format!("get {}", run.key)).ok()?;
            Some(run.count_versions(&found) as f64)
        },
    ),
];

impl StoreFigure {
    fn new(
        &(id, title, unit, _): &(&str, &str, &'static str, Measure),
        values: &BTreeMap<&str, f64>,
    ) -> Self {
        let value = values.get(id).copied();
        let figure = Self {
            id: id.to_owned(),
            title: title.to_owned(),
            value,
            unit,
            text: String::new(),
        };
        Self {
            text: value.map_or("n/a".to_owned(), |it| figure.format(it)),
            ..figure
        }
    }

    /// Formats a value in this figure's unit.
    #[must_use]
    pub fn format(&self, value: f64) -> String {
        let scale = match value {
            ..0.1 => 100.0,
            ..10.0 => 10.0,
            _ => 1.0,
        };
        format!("{}{}", (value * scale).round() / scale, self.unit)
    }
}

#[must_use]
pub fn store_figures(graph: &DesignGraph, store: BoxIndex) -> Vec<StoreFigure> {
    store_figures_with_seed(graph, store, RunSpec::PLAIN.seed)
}

/// Returns the same figures in the same order for every store.
#[must_use]
pub fn store_figures_with_seed(
    graph: &DesignGraph,
    store: BoxIndex,
    seed: u64,
) -> Vec<StoreFigure> {
    let each = &graph.boxes[store];
    let (store, mut values) = (ScriptedStore::new(graph, store, None), BTreeMap::new());
    for script in &FILE.measurement {
        let mut run = StoreRun::new(&store, script, seed);
        // A store that can't finish a script has no value for its remaining figures.
        run.play().ok();
        values.append(&mut run.figures);
    }
    values.retain(|id, _| hidden_figure_reason(each, id).is_none());
    Vec::from_iter(FIGURES.iter().map(|it| StoreFigure::new(it, &values)))
}

/// Measures one figure, with a story that ends with it. The check fails unless the figure is within `limit`.
#[must_use]
pub fn measure_figure(
    graph: &DesignGraph,
    store: BoxIndex,
    id: &str,
    limit: f64,
) -> Option<CheckResult> {
    let row = FIGURES.iter().find(|it| it.0 == id)?;
    if let Some(reason) = hidden_figure_reason(&graph.boxes[store], id) {
        return Some(CheckResult::untested(&reason));
    }
    let last_line = format!("@measure {id}\n");
    let script = FILE.measurement.iter().find_map(|it| {
        Some(StoreScript {
            script: it.script.split_once(&last_line)?.0.to_owned() + &last_line,
            ..it.clone()
        })
    })?;
    let mut run = StoreRun::new(
        &ScriptedStore::new(graph, store, None),
        &script,
        RunSpec::PLAIN.seed,
    );
    let outcome = run.play();
    let figure = StoreFigure::new(row, &run.figures);
    let sentence = match figure.value {
        // The picture shows one node's files, or each node's own arcs of the ring.
        Some(_) if id == "searches" => format!(
            "{}: {} on average over many such reads, counting every replica that a read asks.",
            figure.title, figure.text
        ),
        Some(_) if id == "balance" && run.store.options.replication > 1 => {
            format!("{}: {}, over all replicas.", figure.title, figure.text)
        }
        Some(_) => format!("{}: {}.", figure.title, figure.text),
        None => "Some requests in this run have failed, so there is nothing to measure.".to_owned(),
    };
    let gauge = figure.value.map(|value| StepGauge {
        text: figure.text.clone(),
        ..StepGauge::rounded(&figure.title, value, limit, figure.unit)
    });
    let outcome = outcome.and_then(|()| match gauge {
        Some(gauge) => run.observe_gauge(gauge, &sentence),
        None => run.observe(false, &sentence),
    });
    Some(CheckResult::from_story(run.into_result(outcome, &sentence)))
}

fn client_latency_ms(inside_store: Duration) -> f64 {
    inside_store.as_secs_f64() * 1e3 + CLIENT_ROUND_TRIP_MS
}

impl StoreRun<'_> {
    /// Says how long the client has waited for its last request.
    pub(super) fn show_latency(&mut self) -> Played {
        let time = format!("{:.1} ms", client_latency_ms(self.recorder.last_latency()));
        self.add_badge(StepBadge::neutral(CLIENT, &format!("waited {time}")));
        self.report(true, &format!("That takes {time}."))
    }

    pub(super) fn measure(&mut self, id: &str) -> Played {
        let found = FIGURES.iter().find(|it| it.0 == id);
        let (id, _, _, measure) =
            found.ok_or_else(|| Halt::Broken(format!("'{id}' is not a figure")))?;
        let value = measure(self).filter(|it| it.is_finite());
        self.figures.extend(value.map(|it| (*id, it)));
        Ok(())
    }

    pub(super) fn counters(&self) -> Counters {
        Counters {
            seconds: self.cluster().now().since(Default::default()).as_secs_f64(),
            messages: self.cluster().world().messages() as f64,
            searches: self.total_usage(|it| it.sstables_searched),
        }
    }

    /// Returns the last workload's p50 and p99, if all of its requests succeeded.
    fn latency_ms(&self) -> Option<[f64; 2]> {
        let (median, tail) = self.load.as_ref().filter(|it| it.errors == 0)?.latency?;
        Some([median, tail].map(client_latency_ms))
    }
}
