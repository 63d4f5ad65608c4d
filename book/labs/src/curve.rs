//! Implements the `curve` call, which measures a chart on demand. Each chart has one adjustable parameter.

use kvorum::NodeId;
use kvorum::base::rng::Rng;
use kvorum::base::stop::Stop;
use kvorum::blocking::{Cluster, GetOptions, PutOptions};
use kvorum::expiry::policy::{EvictionPolicy, Fifo, Lru, S3Fifo};
use kvorum::expiry::trace::{Replay, Zipf};
use kvorum::script::{self, RunOptions};
use kvorum::sim::trace::TraceKeep;
use serde::{Deserialize, Serialize};

use crate::chart::Chart;
use crate::{Declined, check_range};

/// The number of requests per data point in the staleness and latency charts.
const TRIALS: usize = 200;
const CACHE_KEYS: u32 = 2_000;
const CACHE_READS: usize = 10_000;

#[derive(Deserialize)]
pub(crate) struct CurveRequest {
    name: String,
    knob: Option<usize>,
}

#[derive(Serialize)]
pub(crate) struct CurveReply {
    html: String,
    /// Each line's name and values.
    lines: Vec<(String, Vec<f64>)>,
    knob: CurveKnob,
}

#[derive(Serialize)]
struct CurveKnob {
    label: &'static str,
    least: usize,
    most: usize,
    value: usize,
}

type Measure = fn(usize) -> Result<Chart, Declined>;

/// For each chart: its name, its parameter's label, the parameter's minimum, default and maximum, and the function that
/// measures it.
const CURVES: [(&str, &str, [usize; 3], Measure); 3] = [
    (
        "staleness",
        "replication factor N",
        [2, 3, 5],
        staleness_chart,
    ),
    ("latency", "replication factor N", [2, 5, 7], latency_chart),
    (
        "hits",
        "skew (Zipf exponent × 10)",
        [0, 9, 14],
        hit_rate_chart,
    ),
];

pub(crate) fn render_curve(_: &Stop, asked: &CurveRequest) -> Result<CurveReply, Declined> {
    let found = CURVES.iter().find(|curve| curve.0 == asked.name);
    let Some(&(_, label, [least, usual, most], measure)) = found else {
        let names = CURVES.map(|curve| curve.0).join(", ");
        return Err(Declined::impossible(format!(
            "unknown curve '{}'; use one of: {names}",
            asked.name
        )));
    };
    let value = asked.knob.unwrap_or(usual);
    check_range(label, value, least, most)?;
    let chart = measure(value)?;
    Ok(CurveReply {
        html: chart.to_html(),
        lines: chart.lines,
        knob: CurveKnob {
            label,
            least,
            most,
            value,
        },
    })
}

/// Creates a cluster in which every node is a replica of every key, with read repair and anti-entropy turned off.
fn create_cluster(copies: usize, read: usize, write: usize) -> Result<Cluster, Declined> {
    let script = format!(
        "cluster nodes={copies} replication={copies} read={read} write={write} seed=3 \
         detector=off repair=off readrepair=off hedge=off\nnetwork delay=exp:1ms..10ms"
    );
    let options = RunOptions {
        keep: TraceKeep::Nothing,
        ..RunOptions::default()
    };
    Ok(script::run("curve", &script, &options)
        .map_err(Declined::impossible)?
        .cluster)
}

fn labels_up_to(last: usize) -> Vec<String> {
    (1..=last).map(|step| step.to_string()).collect()
}

fn staleness_chart(copies: usize) -> Result<Chart, Declined> {
    let stale_percent = |read, write| -> Result<f64, Declined> {
        let (mut cluster, mut rng) = (create_cluster(copies, read, write)?, Rng::from_seed(3));
        let mut any = || Some(NodeId(1 + rng.index(copies) as u32));
        let mut stale = 0;
        for key in (0..TRIALS).map(|trial| trial.to_string().into_bytes()) {
            cluster.put(
                &key,
                b"new",
                &PutOptions {
                    via: any(),
                    ..PutOptions::default()
                },
            )?;
            let read = cluster.get(
                &key,
                &GetOptions {
                    via: any(),
                    ..GetOptions::default()
                },
            )?;
            stale += u32::from(read.values.is_empty());
        }
        Ok(100.0 * f64::from(stale) / TRIALS as f64)
    };
    let mut lines = Vec::new();
    for write in 1..=copies.min(3) {
        let line = (1..=copies).map(|read| stale_percent(read, write));
        lines.push((format!("W = {write}"), line.collect::<Result<_, _>>()?));
    }
    Ok(Chart {
        upward: "Stale reads (%)",
        across: "R",
        steps: labels_up_to(copies),
        lines,
        method: format!(
            "N = {copies}. Each point measures {TRIALS} writes. Each key is read as soon as its write is \
             acknowledged, and every request goes to a random replica. Network delays are exponentially distributed, \
             with a minimum of 1 ms and a mean of 10 ms."
        ),
    })
}

fn latency_chart(copies: usize) -> Result<Chart, Declined> {
    let mut sorted = Vec::new();
    for write in 1..=copies {
        let (mut cluster, mut took) = (create_cluster(copies, 1, write)?, Vec::new());
        for trial in 0..TRIALS {
            cluster.put(trial.to_string().as_bytes(), b"new", &PutOptions::default())?;
            took.extend(cluster.took());
        }
        took.sort_unstable();
        sorted.push(took);
    }
    let line = |rank: usize| {
        let line = sorted
            .iter()
            .map(|took| took[TRIALS * rank / 100 - 1].as_secs_f64() * 1e3);
        (format!("p{rank}"), line.collect())
    };
    Ok(Chart {
        upward: "Write latency (ms)",
        across: "W",
        steps: labels_up_to(copies),
        lines: [50, 90, 99].map(line).into(),
        method: format!(
            "N = {copies}. A write waits for the W fastest replicas, and the fastest one is the coordinator itself. \
             Each point measures {TRIALS} writes. Network delays are exponentially distributed, with a minimum of 1 \
             ms and a mean of 10 ms."
        ),
    })
}

fn hit_rate_chart(tenths: usize) -> Result<Chart, Declined> {
    const PERCENTS: [u32; 6] = [1, 2, 5, 10, 20, 50];
    let skew = tenths as f64 / 10.0;
    let (zipf, mut rng) = (Zipf::new(CACHE_KEYS, skew), Rng::from_seed(9));
    let reads: Vec<u64> = (0..2 * CACHE_READS).map(|_| zipf.draw(&mut rng)).collect();
    let (warming, counted) = reads.split_at(CACHE_READS);
    let line = |name: &str, policy: fn(u32) -> Box<dyn EvictionPolicy>| {
        let line = PERCENTS.map(|percent| {
            let capacity = CACHE_KEYS * percent / 100;
            let mut cache = Replay::new(capacity, policy(capacity));
            cache.hit_ratio(warming.iter().copied(), 0);
            100.0 * cache.hit_ratio(counted.iter().copied(), CACHE_READS as u64)
        });
        (name.to_owned(), line.into())
    };
    Ok(Chart {
        upward: "Hit rate (%)",
        across: "Cache size (% of all keys)",
        steps: PERCENTS.map(|percent| percent.to_string()).into(),
        lines: vec![
            line("FIFO", |_| Box::new(Fifo::default())),
            line("LRU", |_| Box::new(Lru::default())),
            line("S3-FIFO", |capacity| Box::new(S3Fifo::new(capacity.into()))),
        ],
        method: format!(
            "Each point measures {CACHE_READS} reads from a warm cache. The reads are spread over {CACHE_KEYS} keys \
             and follow a Zipf distribution with an exponent of {skew}."
        ),
    })
}
