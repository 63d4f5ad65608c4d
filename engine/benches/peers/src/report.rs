//! Collects the benchmark results and formats them as tables and as JSON. Each reported figure is the median over all
//! rounds.

mod settings;
mod tables;

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Map, Value, json};

use crate::args::Args;
use crate::engines::Name;
use crate::size::Size;
use crate::workload::Step;

pub use self::settings::header;

/// All benchmark results collected so far.
pub struct Report {
    engines: Vec<Name>,
    sizes: Vec<Size>,
    settings: Value,
    /// The throughput results, in operations per second. Higher is better.
    speeds: BTreeMap<(Size, Step), Rounds>,
    /// The workloads that were stopped early because the engine was too slow.
    cut: BTreeSet<(Size, Step, Name)>,
    /// The space, memory and latency results, in the order in which they were first reported. Lower is better.
    measures: Vec<Measure>,
}

/// Each engine's results for one measurement, with one value per round.
type Rounds = BTreeMap<Name, Vec<f64>>;

struct Measure {
    size: Size,
    name: String,
    unit: String,
    rounds: Rounds,
}

/// One row of a result table: each engine's median, and Kvorum's ratio to the best of the other engines.
struct Row {
    medians: BTreeMap<Name, f64>,
    best_peer: Option<(Name, f64)>,
    /// Kvorum's result relative to the best other engine. Above 1 means that Kvorum is better.
    ratio: Option<f64>,
    /// Kvorum's result relative to RocksDB. Above 1 means that Kvorum is better.
    ratio_to_rocksdb: Option<f64>,
}

/// Whether higher or lower values of a measurement are better.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Better {
    More,
    Less,
}

impl Report {
    /// Creates an empty report.
    pub fn new(args: &Args, file_system: &str) -> Self {
        Self {
            engines: args.engines(),
            sizes: args.sizes(),
            cut: BTreeSet::new(),
            settings: settings::json(args, file_system),
            speeds: BTreeMap::new(),
            measures: Vec::new(),
        }
    }

    /// Records one round's throughput for a workload, in operations per second.
    pub fn speed(&mut self, engine: Name, size: Size, step: Step, speed: f64) {
        let rounds = self.speeds.entry((size, step)).or_default();
        rounds.entry(engine).or_default().push(speed);
    }

    /// Records that a workload was stopped early because the engine was too slow.
    pub fn cut_short(&mut self, engine: Name, size: Size, step: Step) {
        self.cut.insert((size, step, engine));
    }

    /// Records one round's value for a measurement other than throughput.
    pub fn measure(&mut self, engine: Name, size: Size, name: &str, unit: &str, value: f64) {
        let known = self
            .measures
            .iter()
            .position(|measure| measure.size == size && measure.name == name);
        let index = known.unwrap_or_else(|| {
            self.measures.push(Measure {
                size,
                name: name.into(),
                unit: unit.into(),
                rounds: Rounds::new(),
            });
            self.measures.len() - 1
        });
        let rounds = &mut self.measures[index].rounds;
        rounds.entry(engine).or_default().push(value);
    }

    /// Returns the report as JSON of the form `{"settings": {...}, "rows": [...], "space": [...]}`.
    pub fn json(&self) -> Value {
        let rows: Vec<_> = self
            .speeds
            .iter()
            .map(|(&(size, step), rounds)| {
                let row = Row::new(rounds, Better::More);
                let mut json = row.json(rounds);
                json.insert("workload".into(), json!(step.workload.as_str()));
                json.insert("threads".into(), json!(step.threads));
                json.insert("entries".into(), json!(size.entries));
                json.insert("value_bytes".into(), json!(size.value_bytes));
                let cut = self.cut.iter().filter(|cut| (cut.0, cut.1) == (size, step));
                json.insert("cut".into(), cut.map(|cut| cut.2.as_str()).collect());
                json.insert("unit".into(), json!("ops/s"));
                json.insert(
                    "fastest_peer".into(),
                    json!(row.best_peer.map(|(_, best)| best)),
                );
                json
            })
            .collect();
        let space: Vec<_> = self
            .measures
            .iter()
            .map(|measure| {
                let row = Row::new(&measure.rounds, Better::Less);
                let mut json = row.json(&measure.rounds);
                json.insert("measure".into(), json!(measure.name));
                json.insert("entries".into(), json!(measure.size.entries));
                json.insert("value_bytes".into(), json!(measure.size.value_bytes));
                json.insert("unit".into(), json!(measure.unit));
                json.insert(
                    "least_peer".into(),
                    json!(row.best_peer.map(|(_, best)| best)),
                );
                json
            })
            .collect();
        json!({"settings": self.settings, "rows": rows, "space": space})
    }
}

impl Row {
    fn new(rounds: &Rounds, better: Better) -> Self {
        let medians: BTreeMap<_, _> = rounds
            .iter()
            .map(|(&engine, values)| (engine, median(values)))
            .collect();
        let peers = medians
            .iter()
            .filter(|&(&engine, _)| !matches!(engine, Name::Kvorum | Name::Before))
            .map(|(&engine, &value)| (engine, value));
        let best_peer = match better {
            Better::More => peers.max_by(|a, b| a.1.total_cmp(&b.1)),
            Better::Less => peers.min_by(|a, b| a.1.total_cmp(&b.1)),
        };
        let ours = medians.get(&Name::Kvorum);
        let ratio_to = |theirs: f64| {
            ours.map(|&ours| match better {
                Better::More => ours / theirs,
                Better::Less => theirs / ours,
            })
        };
        Self {
            best_peer,
            ratio: best_peer.and_then(|(_, best)| ratio_to(best)),
            ratio_to_rocksdb: medians
                .get(&Name::Rocksdb)
                .and_then(|&theirs| ratio_to(theirs)),
            medians,
        }
    }

    fn json(&self, rounds: &Rounds) -> Map<String, Value> {
        let mut json = Map::new();
        for engine in Name::ALL {
            json.insert(engine.as_str().into(), json!(self.medians.get(&engine)));
        }
        json.insert(
            "peer".into(),
            json!(self.best_peer.map(|(peer, _)| peer.as_str())),
        );
        json.insert("ratio".into(), json!(self.ratio));
        json.insert("ratio_to_rocksdb".into(), json!(self.ratio_to_rocksdb));
        let rounds: Map<_, _> = rounds
            .iter()
            .map(|(engine, values)| (engine.to_string(), json!(values)))
            .collect();
        json.insert("rounds".into(), Value::Object(rounds));
        json
    }
}

/// Returns the median. For an even number of values, this is the mean of the middle two.
fn median(values: &[f64]) -> f64 {
    let mut sorted = values.to_vec();
    sorted.sort_by(f64::total_cmp);
    let middle = sorted.len() / 2;
    if sorted.len().is_multiple_of(2) {
        (sorted[middle - 1] + sorted[middle]) / 2.0
    } else {
        sorted[middle]
    }
}

#[cfg(test)]
mod tests;
