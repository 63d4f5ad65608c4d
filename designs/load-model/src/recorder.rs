//! Collects a run's measurements in windows of time.

use core::ops::Range;
use std::collections::BTreeMap;

use kvorum_design::BoxIndex;

use crate::backlog::Backlogs;
use crate::batch::batch_size;
use crate::bottleneck::{find_bottleneck, shown_utilization};
use crate::cost::MonthlyCost;
use crate::event::LoadEvent;
use crate::gate::GateLimit;
use crate::histogram::WeightedHistogram;
use crate::result::{
    BacklogLoad, BoxLoad, DroppedCalls, LoadMetrics, LoadResult, MachineTier, OperationLoad,
    TimelineEvent, name_path,
};
use crate::sample::ReplyStatus;
use crate::system::LoadSystem;
use crate::traffic::RequestBatch;

/// The number of points on a chart.
pub(crate) const WINDOWS: usize = 120;
/// The windows, at the end of a run, that show its settled state.
pub(crate) const SETTLED_WINDOWS: Range<usize> = WINDOWS - WINDOWS / 6..WINDOWS;
/// A window is healthy if at most this fraction of its requests fail.
const HEALTHY_ERROR_RATIO_MAX: f64 = 0.001;

/// The single-key requests of one operation in one window.
#[derive(Clone, Debug, Default)]
struct AccessCounts {
    offered: f64,
    hits: f64,
    retries: f64,
    failed: f64,
    limited: f64,
    finished: f64,
    latency: WeightedHistogram,
}

impl AccessCounts {
    fn ratio(&self, part: f64) -> f64 {
        part / self.finished.max(f64::MIN_POSITIVE)
    }

    /// Adds requests that each wait for `keys` of those in `parts`, and fail if any of them fails.
    fn add_requests(&mut self, parts: &Self, keys: f64) {
        let broken = parts.ratio(parts.failed - parts.limited);
        let other_failures =
            (parts.finished - parts.failed) * (1.0 - libm::pow(1.0 - broken, keys - 1.0));
        self.offered += parts.offered / keys;
        self.hits += parts.hits / keys;
        self.retries += parts.retries / keys;
        self.finished += parts.finished / keys;
        self.failed += (parts.failed + other_failures) / keys;
        self.limited += parts.limited / keys;
        self.latency.add_fan_out_latencies(&parts.latency, keys);
    }
}

#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct PoolAverages {
    pub(crate) utilization: [f64; 3],
    queue: f64,
    request_rate: f64,
}

impl PoolAverages {
    fn max_utilization(&self) -> f64 {
        self.utilization.into_iter().fold(0.0, f64::max)
    }
}

#[derive(Clone, Debug)]
pub(crate) struct LoadWindow {
    counts: Vec<AccessCounts>,
    pub(crate) pools: Vec<PoolAverages>,
    /// The requests per second that each site accepts.
    throughput: Vec<f64>,
    /// The demand for each gate, as a fraction of its limit.
    pub(crate) gates: Vec<f64>,
}

impl LoadWindow {
    pub(crate) fn mean_utilization(&self, system: &LoadSystem<'_>, pools: &[usize]) -> f64 {
        let busy: f64 = pools
            .iter()
            .map(|&it| system.pools[it].machines * self.pools[it].max_utilization())
            .sum();
        busy / pools
            .iter()
            .map(|&it| system.pools[it].machines)
            .sum::<f64>()
    }
}

#[derive(Debug)]
pub(crate) struct LoadRecorder {
    window_seconds: f64,
    windows: Vec<LoadWindow>,
    /// The messages that wait and those that have left at the end of each window, by holder, consumer and region.
    backlogs: BTreeMap<(BoxIndex, BoxIndex, usize), Vec<[f64; 2]>>,
}

impl LoadRecorder {
    pub(crate) fn new(system: &LoadSystem<'_>) -> Self {
        let window = LoadWindow {
            counts: vec![AccessCounts::default(); system.graph.operations.len()],
            pools: vec![PoolAverages::default(); system.pools.len()],
            throughput: vec![0.0; system.sites.len()],
            gates: vec![0.0; system.gates.len()],
        };
        Self {
            window_seconds: system.graph.workload.duration / WINDOWS as f64,
            windows: vec![window; WINDOWS],
            backlogs: BTreeMap::new(),
        }
    }

    fn window_index(&self, time: f64) -> Option<usize> {
        Some((time / self.window_seconds) as usize).filter(|&it| time >= 0.0 && it < WINDOWS)
    }

    fn counts_at(&mut self, time: f64, requests: &RequestBatch) -> Option<&mut AccessCounts> {
        self.window_index(time)
            .map(|it| &mut self.windows[it].counts[requests.operation])
    }

    pub(crate) fn record_arrivals(&mut self, time: f64, requests: &RequestBatch, hit_ratio: f64) {
        if let Some(counts) = self.counts_at(time, requests) {
            counts.offered += requests.count;
            counts.hits += requests.count * hit_ratio;
        }
    }

    pub(crate) fn record_retries(&mut self, time: f64, requests: &RequestBatch) {
        if let Some(counts) = self.counts_at(time, requests) {
            counts.retries += requests.count;
        }
    }

    pub(crate) fn record_completions(
        &mut self,
        time: f64,
        requests: &RequestBatch,
        status: ReplyStatus,
        latency: Option<f64>,
    ) {
        let Some(counts) = self.counts_at(time, requests) else {
            return;
        };
        counts.finished += requests.count;
        counts.failed += requests.count * f64::from(status != ReplyStatus::Succeeded);
        counts.limited += requests.count * f64::from(status == ReplyStatus::Limited);
        if let Some(latency) = latency {
            counts.latency.add(latency, requests.count);
        }
    }

    pub(crate) fn record_load(
        &mut self,
        time: f64,
        step: f64,
        system: &LoadSystem<'_>,
        backlogs: &Backlogs,
    ) {
        let Some(index) = self.window_index(time) else {
            return;
        };
        let (window, weight) = (&mut self.windows[index], step / self.window_seconds);
        for (averages, pool) in window.pools.iter_mut().zip(&system.pools) {
            averages.queue += weight * pool.queue_length;
            averages.request_rate += weight * pool.request_rate;
            for (average, utilization) in averages.utilization.iter_mut().zip(pool.utilization) {
                *average += weight * utilization;
            }
        }
        for (throughput, site) in window.throughput.iter_mut().zip(&system.sites) {
            *throughput += (site.served[0] + site.served[1]) / self.window_seconds;
        }
        for (utilization, gate) in window.gates.iter_mut().zip(&system.gates) {
            *utilization += gate.arrivals / gate.capacity.max(f64::EPSILON) / self.window_seconds;
        }
        for (key, size) in &backlogs.sizes {
            self.backlogs
                .entry(*key)
                .or_insert_with(|| vec![[0.0; 2]; WINDOWS])[index] =
                [size.waiting.round(), size.total_taken + size.lost];
        }
    }

    pub(crate) fn build_result(
        &self,
        system: &LoadSystem<'_>,
        backlogs: &Backlogs,
        cost: MonthlyCost,
    ) -> LoadResult {
        let (graph, duration) = (system.graph, system.graph.workload.duration);
        let sent: Vec<usize> = (0..graph.operations.len())
            .filter(|&it| graph.operations[it].fraction > 0.0)
            .collect();
        let timeline: Vec<LoadMetrics> = (0..WINDOWS)
            .map(|it| self.metrics(system, &sent, it..it + 1))
            .collect();
        let mut boxes = Vec::new();
        for region in 0..graph.regions.count {
            for (index, each) in graph.boxes.iter().enumerate() {
                let zones = each
                    .zones()
                    .filter(|_| system.boxes[index].hardware.is_some())
                    .map(Some);
                boxes.extend(
                    [None]
                        .into_iter()
                        .chain(zones)
                        .filter_map(|zone| self.box_load(system, index, region, zone)),
                );
            }
        }
        // Requests that are still waiting haven't failed yet, but they show up as missing throughput.
        let is_unhealthy = |it: &LoadMetrics| {
            it.error_ratio > HEALTHY_ERROR_RATIO_MAX || it.throughput < 0.5 * it.offered
        };
        let first_event = system
            .events
            .iter()
            .map(|it| it.start)
            .fold(duration, f64::min);
        let recovery_seconds = match timeline.iter().rposition(is_unhealthy) {
            Some(index) if index + 1 == WINDOWS => None,
            Some(index) if timeline[index].end_seconds > first_event => {
                Some(timeline[index].end_seconds - first_event)
            }
            // Errors that no event explains are a lasting problem, even if the last window happens to have none.
            Some(_) if is_unhealthy(&self.metrics(system, &sent, 0..WINDOWS)) => None,
            _ => Some(0.0),
        };
        let mark = |it: &LoadEvent| TimelineEvent {
            text: it.text.clone(),
            start_seconds: it.start,
            end_seconds: it.end.min(duration),
        };
        let operations = graph
            .operations
            .iter()
            .enumerate()
            .filter(|it| !it.1.clients.is_empty())
            .map(|(index, it)| OperationLoad {
                name: it.name.clone(),
                overall: self.metrics(system, &[index], 0..WINDOWS),
                settled: self.metrics(system, &[index], SETTLED_WINDOWS),
            });
        let loads = self.backlog_loads(system, backlogs);
        LoadResult {
            overall: self.metrics(system, &sent, 0..WINDOWS),
            settled: self.metrics(system, &sent, SETTLED_WINDOWS),
            operations: operations.collect(),
            bottleneck: find_bottleneck(
                system,
                &self.windows,
                &timeline,
                loads
                    .iter()
                    .any(|it| it.is_growing || it.is_expiring)
                    .then_some(backlogs),
            ),
            timeline,
            events: system.events.iter().map(mark).collect(),
            boxes,
            backlogs: loads,
            dropped: dropped_calls(system),
            mean_fill: system
                .boxes
                .iter()
                .filter_map(|it| it.space)
                .map(|[_, mean, available]| mean / available)
                .fold(0.0, f64::max),
            recovery_seconds,
            unreplicated_writes: None,
            messages_per_request: 0.0,
            cost,
            notes: Vec::new(),
        }
    }

    /// Combines some operations in some windows.
    fn metrics(
        &self,
        system: &LoadSystem<'_>,
        operations: &[usize],
        windows: Range<usize>,
    ) -> LoadMetrics {
        let [mut reads, mut writes]: [AccessCounts; 2] = Default::default();
        for window in &self.windows[windows.clone()] {
            for &operation in operations {
                let sums = if system.graph.operations[operation].is_read() {
                    &mut reads
                } else {
                    &mut writes
                };
                sums.add_requests(
                    &window.counts[operation],
                    system.keys_per_request(operation),
                );
            }
        }
        let mut total = reads.clone();
        total.add_requests(&writes, 1.0);
        let is_sent = operations
            .iter()
            .any(|&it| system.graph.operations[it].fraction > 0.0);
        let per_second = f64::from(is_sent) / (windows.len() as f64 * self.window_seconds);
        let has_cache = system
            .sites
            .iter()
            .flat_map(|it| &it.cache)
            .any(|it| !it.reads.is_empty());
        let to_ms = |seconds: f64| seconds * 1e3;
        LoadMetrics {
            end_seconds: windows.end as f64 * self.window_seconds,
            offered: total.offered * per_second,
            throughput: (total.finished - total.failed).max(0.0) * per_second,
            retries: total.retries * per_second,
            error_ratio: total.ratio(total.failed),
            limited_ratio: total.ratio(total.limited),
            read_error_ratio: reads.ratio(reads.failed),
            write_error_ratio: writes.ratio(writes.failed),
            mean_ms: total.latency.mean().map(to_ms),
            p50_ms: total.latency.percentile(0.5).map(to_ms),
            p99_ms: total.latency.percentile(0.99).map(to_ms),
            read_p99_ms: reads.latency.percentile(0.99).map(to_ms),
            write_p99_ms: writes.latency.percentile(0.99).map(to_ms),
            hit_ratio: (has_cache && reads.offered > 0.0).then(|| reads.hits / reads.offered),
        }
    }

    fn box_load(
        &self,
        system: &LoadSystem<'_>,
        index: BoxIndex,
        region: usize,
        zone: Option<usize>,
    ) -> Option<BoxLoad> {
        let (each, site) = (&system.graph.boxes[index], system.site_index(index, region));
        let all = &system.sites[site].pools;
        let pools = Vec::from_iter(
            all.iter()
                .copied()
                .filter(|&it| zone.is_none_or(|zone| system.pools[it].location.zone == zone)),
        );
        pools.first()?;
        let machines: f64 = pools.iter().map(|&it| system.pools[it].machines).sum();
        let series = |value: &dyn Fn(&LoadWindow) -> f64| {
            self.windows.iter().map(value).collect::<Vec<f64>>()
        };
        let mut queue = series(&|window| {
            pools
                .iter()
                .map(|&it| window.pools[it].queue)
                .fold(0.0, f64::max)
        });
        for (_, backlog) in self
            .backlogs
            .iter()
            .filter(|(key, _)| zone.is_none() && (key.0, key.2) == (index, region))
        {
            queue
                .iter_mut()
                .zip(backlog)
                .for_each(|(longest, [waiting, _])| *longest = longest.max(*waiting));
        }
        let rate = |window: &LoadWindow, pools: &[usize]| {
            pools
                .iter()
                .map(|&it| window.pools[it].request_rate)
                .sum::<f64>()
                .max(f64::MIN_POSITIVE)
        };
        let gates = Vec::from_iter(system.gates.iter().enumerate().filter(|(_, it)| {
            it.owner == index
                && zone.is_none()
                && !matches!(it.limit, GateLimit::Concurrency(other) if other != region)
        }));
        Some(BoxLoad {
            id: each.id.clone(),
            tier: MachineTier::of_box(each),
            region: region + 1,
            zone: zone.map(|zone| zone + 1),
            machines: system.boxes[index]
                .hardware
                .as_ref()
                .map_or(0, |_| machines.round() as usize),
            throughput: series(&|window| {
                window.throughput[site] * (rate(window, &pools) / rate(window, all))
            }),
            utilization: series(&|window| {
                let limits = gates
                    .iter()
                    .filter_map(|&(at, gate)| shown_utilization(system, gate, window.gates[at]));
                pools
                    .iter()
                    .map(|&it| window.pools[it].max_utilization())
                    .chain(limits)
                    .fold(0.0, f64::max)
            }),
            mean_utilization: series(&|window| window.mean_utilization(system, &pools)),
            queue,
        })
    }

    fn backlog_loads(&self, system: &LoadSystem<'_>, backlogs: &Backlogs) -> Vec<BacklogLoad> {
        let mut totals = BTreeMap::new();
        for (key, series) in &self.backlogs {
            let (waiting, lost) = totals
                .entry((key.0, key.1))
                .or_insert(([0.0; WINDOWS], 0.0));
            waiting
                .iter_mut()
                .zip(series)
                .for_each(|(sum, it)| *sum += it[0]);
            *lost += backlogs.sizes[key].lost;
        }
        let describe = |((holder, consumer), (waiting, lost)): (
            (BoxIndex, BoxIndex),
            ([f64; WINDOWS], f64),
        )| {
            let (last, settled) = (waiting[WINDOWS - 1], &waiting[SETTLED_WINDOWS]);
            let sizes = backlogs
                .sizes
                .range((holder, consumer, 0)..(holder, consumer + 1, 0));
            let peak = waiting.into_iter().fold(0.0, f64::max);
            let rate = sizes.map(|it| it.1.rate_max).sum::<f64>();
            let regions = self
                .backlogs
                .range((holder, consumer, 0)..(holder, consumer + 1, 0));
            // Every machine collects its own batch.
            let collected = (batch_size(system.graph, consumer) - 1.0)
                * (system.graph.boxes[consumer].machines.nodes * regions.clone().count()) as f64;
            BacklogLoad {
                wait_seconds: (peak + collected * f64::from(rate >= 1.0)) / rate.max(1.0),
                age_seconds: regions.map(|it| oldest_age(it.1)).max().unwrap_or(0) as f64
                    * self.window_seconds,
                id: system.graph.boxes[holder].id.clone(),
                path: name_path(&system.graph.boxes[holder], &system.graph.boxes[consumer]),
                consumer: system.graph.boxes[consumer].id.clone(),
                peak,
                last,
                is_expiring: backlogs.is_expiring(holder, consumer),
                is_growing: settled[0] > 0.0
                    && last > settled[0]
                    && last >= settled[settled.len() / 2],
                drained_seconds: waiting
                    .iter()
                    .rposition(|it| *it > 0.0)
                    .filter(|_| last == 0.0)
                    .map(|it| (it + 2) as f64 * self.window_seconds),
                lost: lost.round(),
            }
        };
        totals.into_iter().map(describe).collect()
    }
}

fn dropped_calls(system: &LoadSystem<'_>) -> Vec<DroppedCalls> {
    let (graph, mut all) = (system.graph, Vec::new());
    for (arrow, route) in system.routes.iter().enumerate() {
        let counts = graph.operations.iter().zip(&route.dropped);
        all.extend(
            counts
                .filter(|it| *it.1 >= 1.0)
                .map(|(it, count)| DroppedCalls {
                    operation: it.name.clone(),
                    from: graph.source(arrow).id.clone(),
                    to: graph.target(arrow).id.clone(),
                    path: name_path(graph.source(arrow), graph.target(arrow)),
                    count: count.round(),
                }),
        );
    }
    all
}

/// Returns the most windows for which a message waits, if messages leave in the order of their arrival.
fn oldest_age(series: &[[f64; 2]]) -> usize {
    let age = |start: usize| {
        let [waiting, left] = series[start];
        series[start..]
            .iter()
            .take_while(|it| it[0] > 0.0 && it[1] < left + waiting)
            .count()
    };
    (0..series.len()).map(age).max().unwrap_or(0)
}
