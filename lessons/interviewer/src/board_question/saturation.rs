//! Asks what saturates first. The question states its figures, and is asked only if arithmetic on them agrees with a run.

use kvorum_design::internal::{BehaviorKind, BoxIndex, DesignGraph, ReplicaLevel};
use kvorum_design_check::internal::reroute_by_name;
use kvorum_estimator::{Catalog, format_quantity};
use kvorum_load_model::LoadResult;
use kvorum_load_model::internal::{StoreFigures, choose_hardware, store_figures};

use super::experiment::{at_rate, option, run_load};
use super::subject::QuestionSubject;
use super::{BoardOption, BoardQuestion};
use crate::facts::figures::format_count;
use crate::requirements::format_request_rate;

/// The most load runs in the search for the rate at which a design saturates.
const SATURATION_RUNS_MAX: usize = 6;
/// The utilization that this search aims for, and the range that it accepts. Above 100%, a box shields those behind it.
const UTILIZATION_TARGET: f64 = 0.9;
const UTILIZATION_RANGE: core::ops::Range<f64> = 0.8..0.97;
/// A resource also counts as the first to saturate if its limit is within this factor of the lowest.
const TIE_FACTOR_MAX: f64 = 1.3;
/// The most by which the arithmetic may differ from the run, which also has uneven placement and forwarding.
const DISAGREEMENT_FACTOR_MAX: f64 = 1.6;
/// The run to watch exceeds the limit by this factor, so that it shows the saturation.
const SHOWN_LOAD_FACTOR: f64 = 1.2;
const RESOURCES: [&str; 3] = ["CPU", "disk", "network"];

fn peak_utilization(load: &LoadResult, id: &str) -> f64 {
    let own = load.boxes.iter().filter(|it| it.id == id);
    own.flat_map(|it| &it.utilization)
        .copied()
        .fold(0.0, f64::max)
}

/// Returns a run that is just short of saturation.
fn approach_saturation(mut graph: DesignGraph) -> Option<(DesignGraph, LoadResult)> {
    for _ in 0..SATURATION_RUNS_MAX {
        let load = run_load(&graph)?;
        let is_space = load.bottleneck.resource == "space";
        let utilization = match is_space {
            true if load.bottleneck.utilization > UTILIZATION_TARGET => return None,
            true => graph
                .boxes
                .iter()
                .map(|it| peak_utilization(&load, &it.id))
                .fold(0.0, f64::max),
            false => load.bottleneck.utilization,
        };
        // A worker never shows more than 100%, so a growing backlog doesn't say how far over the limit the rate is.
        let factor = match load.backlogs.iter().any(|it| it.is_growing) {
            // The limit is the order of one key's messages, and not any machine.
            true if load.bottleneck.resource == "order" => return None,
            true if utilization < UTILIZATION_RANGE.end => return None,
            true => 0.2,
            false if !is_space && UTILIZATION_RANGE.contains(&utilization) => {
                return Some((graph, load));
            }
            false => UTILIZATION_TARGET / utilization,
        };
        graph = at_rate(&graph, graph.workload.rate * factor)?;
    }
    None
}

/// A box's figures in words, and the total request rate at which they saturate each of the [`RESOURCES`].
struct CapacityEstimate {
    index: BoxIndex,
    figures: String,
    limits: [f64; 3],
}

impl CapacityEstimate {
    fn limit(&self) -> f64 {
        self.limits.into_iter().fold(f64::INFINITY, f64::min)
    }
}

fn per_hundred(fraction: f64) -> String {
    match 100.0 * fraction {
        count @ 0.005..0.95 => format!("{count:.2}"),
        count @ 0.95..9.5 => format!("{count:.1}"),
        count => format!("{count:.0}"),
    }
}

/// Returns `None` for a box whose capacity doesn't follow from its machines, such as a managed service.
fn estimate_capacity(
    subject: &QuestionSubject,
    graph: &DesignGraph,
    load: &LoadResult,
    index: BoxIndex,
    disk: StoreFigures,
) -> Option<CapacityEstimate> {
    let (each, workload) = (&graph.boxes[index], &graph.workload);
    let machine = choose_hardware(each, Catalog::built_in())
        .ok()?
        .filter(|_| each.kind() != BehaviorKind::Queue)?;
    let run = load
        .boxes
        .iter()
        .find(|it| it.id == each.id && it.zone.is_none() && it.machines > 0)?;
    let nodes = run.machines as f64;
    let mut figures = format!(
        "\"{}\" has {} CPU for {} and {} of network.",
        each.name(),
        if run.machines == 1 {
            "one machine, with".to_owned()
        } else {
            format!("{nodes} machines, each with")
        },
        format_request_rate(machine.requests_per_second),
        format_quantity(machine.network_bytes_per_second, "B/s")
    );
    let hot = workload.hot_key;
    // The work of the busiest machine, for each request to the whole design.
    let requests;
    let mut disk_seconds = 0.0;
    if let Some(store) = each.as_store() {
        let ([reads, writes], copies) = (
            disk.rates.map(|it| it / workload.rate),
            store.replication as f64,
        );
        let (asked, holders) = match subject.replica_level(index, true) {
            Some(ReplicaLevel::Count(count)) => (count as f64, copies),
            Some(ReplicaLevel::Serial) => return None,
            _ => (1.0, 1.0),
        };
        figures += &format!(
            " Per 100 requests, it gets {} writes, each on {copies} of its machines",
            per_hundred(writes)
        );
        figures += &match (reads > 0.0, holders < copies) {
            (false, _) => ".".to_owned(),
            (_, true) => format!(
                ", and {} reads, each on the key's leader.",
                per_hundred(reads)
            ),
            _ => format!(", and {} reads, each on {asked}.", per_hundred(reads)),
        };
        let hot_reads = if load.overall.hit_ratio.is_some() {
            0.0
        } else {
            hot
        };
        let (cold_reads, writes) = (
            reads * asked * (1.0 - hot_reads) / nodes,
            writes * (hot + (1.0 - hot) * copies / nodes),
        );
        requests = cold_reads + reads * asked * hot_reads / holders + writes;
        if store.is_in_memory || disk.write_amplification == 0.0 {
            figures += " It uses no disk.";
        } else {
            figures += &format!(
                " A disk sustains {}, and writes {} for each write.",
                format_quantity(machine.disk_bytes_per_second, "B/s"),
                format_quantity(disk.item_bytes * disk.write_amplification, "B")
            );
            let seeks = disk.miss_rate * disk.reads_per_miss;
            if reads > 0.0 {
                figures += &format!(
                    " Independently of that, it can do {} random reads per second. After hits in memory, every 100 reads of ordinary keys on a machine cause {} random disk reads.",
                    format_count(machine.disk_iops),
                    per_hundred(seeks)
                );
            }
            disk_seconds = f64::max(
                cold_reads * seeks / machine.disk_iops,
                writes * disk.item_bytes * disk.write_amplification / machine.disk_bytes_per_second,
            );
        }
    } else {
        let calls = run.throughput.last()? / workload.rate;
        figures += &format!(" Per 100 requests, it handles {}.", per_hundred(calls));
        requests = calls
            * each.as_cache().map_or(1.0 / nodes, |it| {
                hot / it.hot_copies as f64 + (1.0 - hot) / nodes
            });
    }
    let seconds = [
        requests / machine.requests_per_second,
        disk_seconds,
        requests * workload.value_bytes / machine.network_bytes_per_second,
    ];
    Some(CapacityEstimate {
        index,
        figures,
        limits: seconds.map(f64::recip),
    })
}

/// Returns the figures of the stores when every read reaches them.
pub(super) fn describe_uncached_stores(subject: &QuestionSubject) -> Option<Vec<String>> {
    let graph = reroute_by_name(&subject.graph.drawing, &subject.graph, "no-cache")?
        .read()
        .ok()?;
    let (load, disks) = (
        run_load(&graph)?,
        store_figures(&graph, Catalog::built_in())?,
    );
    let stores = subject
        .used_boxes()
        .into_iter()
        .filter(|&it| graph.boxes[it].as_store().is_some());
    stores
        .map(|it| Some(estimate_capacity(subject, &graph, &load, it, disks[it])?.figures))
        .collect()
}

pub(super) fn find_saturation(
    subject: &QuestionSubject,
    graph: DesignGraph,
) -> Option<BoardQuestion> {
    let (graph, load) = approach_saturation(graph).filter(|it| it.0.regions.count == 1)?;
    let (bottleneck, disks) = (
        &load.bottleneck,
        store_figures(&graph, Catalog::built_in())?,
    );
    let estimates = Vec::from_iter(
        subject
            .used_boxes()
            .into_iter()
            .filter_map(|it| estimate_capacity(subject, &graph, &load, it, disks[it])),
    );
    let estimated = estimates
        .iter()
        .map(CapacityEstimate::limit)
        .reduce(f64::min)?;
    let rate = graph.workload.rate / bottleneck.utilization;
    let is_first = |limit: f64| limit <= TIE_FACTOR_MAX * estimated;
    let saturated = estimates
        .iter()
        .find(|it| graph.boxes[it.index].id == bottleneck.id)?;
    let resource = RESOURCES.iter().position(|&it| it == bottleneck.resource)?;
    if !is_first(saturated.limits[resource])
        || f64::max(rate / estimated, estimated / rate) > DISAGREEMENT_FACTOR_MAX
    {
        return None;
    }
    let (what, options) = match &estimates[..] {
        [only] => (
            format!("resource of \"{}\"", graph.boxes[only.index].name()),
            Vec::from_iter(
                RESOURCES
                    .iter()
                    .zip(only.limits)
                    .map(|(name, limit)| option(&format!("The {name}"), is_first(limit))),
            ),
        ),
        _ => (
            "box".to_owned(),
            Vec::from_iter(estimates.iter().map(|it| {
                let each = &graph.boxes[it.index];
                BoardOption {
                    boxes: each.parts.iter().chain([&each.id]).cloned().collect(),
                    ..option(each.name(), is_first(it.limit()))
                }
            })),
        ),
    };
    let mut why = format!(
        "In the run, the {} on the busiest machine of \"{}\" is the first to be busy all the time.",
        RESOURCES[resource],
        graph.boxes[saturated.index].name()
    );
    if format_request_rate(estimated) != format_request_rate(rate) {
        why += &format!(
            " Arithmetic on the stated figures gives about {}, because it leaves out details such as uneven load.",
            format_request_rate(estimated)
        );
    }
    let size = format!(
        "An item is {}.",
        format_quantity(graph.workload.value_bytes, "B")
    );
    Some(BoardQuestion {
        question: format!("Which {what} saturates first, and at about what total request rate?"),
        given: [size]
            .into_iter()
            .chain(estimates.into_iter().map(|it| it.figures))
            .collect(),
        options,
        rate: Some(rate),
        why,
        run: Some(subject.load_run(&at_rate(&graph, SHOWN_LOAD_FACTOR * rate)?)),
        ..BoardQuestion::default()
    })
}
