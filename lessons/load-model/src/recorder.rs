//! Collects a run's measurements in windows of time, and finds the bottleneck.

use kvorum_estimator::{HardwareRole, Inputs, format_quantity};

use crate::cost::MonthlyCost;
use crate::event::LoadEvent;
use crate::histogram::WeightedHistogram;
use crate::pool::{Access, MachinePool, RESOURCES};
use crate::result::{Bottleneck, BoxLoad, LoadMetrics, LoadResult, MachineTier, TimelineEvent};
use crate::settings::{Parameters, RegionLayout};
use crate::topology::Fleet;

/// The number of points on a chart.
pub(crate) const WINDOWS: usize = 120;
/// The number of windows, at the end of a run, that show its settled state.
const SETTLED_WINDOWS: usize = WINDOWS / 6;
/// A window is healthy if at most this fraction of its requests fail.
const HEALTHY_ERROR_RATIO_MAX: f64 = 0.001;
/// The nodes count as equally full if none stores more than this multiple of the average.
const EVEN_STORAGE_FACTOR_MAX: f64 = 1.01;
/// A machine is a hot spot if its utilization exceeds its tier's average by this factor.
const HOT_SPOT_FACTOR: f64 = 1.75;

/// The single-key reads or writes of one window.
#[derive(Clone, Debug, Default)]
struct AccessCounts {
    offered: f64,
    hits: f64,
    retries: f64,
    succeeded: f64,
    finished: f64,
    latency: WeightedHistogram,
}

impl AccessCounts {
    fn error_ratio(&self) -> f64 {
        (self.finished - self.succeeded) / self.finished.max(f64::MIN_POSITIVE)
    }
}

#[derive(Clone, Copy, Debug, Default)]
struct PoolAverages {
    utilization: [f64; 3],
    queue: f64,
}

impl PoolAverages {
    fn max_utilization(&self) -> f64 {
        self.utilization.into_iter().fold(0.0, f64::max)
    }
}

#[derive(Clone, Debug)]
struct LoadWindow {
    counts: [AccessCounts; 2],
    pools: Vec<PoolAverages>,
}

#[derive(Debug)]
pub(crate) struct LoadRecorder {
    window_seconds: f64,
    windows: Vec<LoadWindow>,
}

impl LoadRecorder {
    pub(crate) fn new(p: &Parameters, pools: usize) -> Self {
        let window = LoadWindow {
            counts: Default::default(),
            pools: vec![PoolAverages::default(); pools],
        };
        Self {
            window_seconds: p.duration / WINDOWS as f64,
            windows: vec![window; WINDOWS],
        }
    }

    fn window_at(&mut self, time: f64) -> Option<&mut LoadWindow> {
        self.windows
            .get_mut((time / self.window_seconds) as usize)
            .filter(|_| time >= 0.0)
    }

    pub(crate) fn record_arrivals(
        &mut self,
        time: f64,
        access: Access,
        requests: f64,
        are_hits: bool,
    ) {
        if let Some(window) = self.window_at(time) {
            window.counts[access as usize].offered += requests;
            window.counts[access as usize].hits += requests * f64::from(are_hits);
        }
    }

    pub(crate) fn record_retries(&mut self, time: f64, access: Access, requests: f64) {
        if let Some(window) = self.window_at(time) {
            window.counts[access as usize].retries += requests;
        }
    }

    pub(crate) fn record_completions(
        &mut self,
        time: f64,
        access: Access,
        requests: f64,
        succeeded: bool,
        latency: Option<f64>,
    ) {
        let Some(window) = self.window_at(time) else {
            return;
        };
        let counts = &mut window.counts[access as usize];
        counts.finished += requests;
        counts.succeeded += requests * f64::from(succeeded);
        if let Some(latency) = latency {
            counts.latency.add(latency, requests);
        }
    }

    pub(crate) fn record_pool_load(&mut self, time: f64, pools: &[MachinePool], step: f64) {
        let weight = step / self.window_seconds;
        let Some(window) = self.window_at(time) else {
            return;
        };
        for (averages, pool) in window.pools.iter_mut().zip(pools) {
            averages.queue += weight * pool.queue_length;
            for (average, utilization) in averages.utilization.iter_mut().zip(pool.utilization) {
                *average += weight * utilization;
            }
        }
    }

    pub(crate) fn build_result(
        &self,
        p: &Parameters,
        fleet: &Fleet<'_>,
        events: &[LoadEvent],
        cost: MonthlyCost,
        service_bytes: f64,
    ) -> LoadResult {
        let timeline: Vec<LoadMetrics> = (0..WINDOWS)
            .map(|index| self.metrics_between(p, index, index + 1))
            .collect();
        let mut boxes = Vec::new();
        for region in 0..p.regions {
            for tier in [
                MachineTier::Coordinator,
                MachineTier::Cache,
                MachineTier::Store,
            ] {
                let zones = [None].into_iter().chain((0..p.zones).map(Some));
                boxes.extend(
                    zones
                        .map(|zone| self.tier_load(fleet, tier, region, zone))
                        .filter(|load| load.machines > 0),
                );
            }
        }
        // Requests that are still waiting haven't failed yet, but they show up as missing throughput.
        let is_unhealthy = |window: &LoadMetrics| {
            window.error_ratio > HEALTHY_ERROR_RATIO_MAX || window.throughput < 0.5 * window.offered
        };
        let first_event = events
            .iter()
            .map(|event| event.start)
            .fold(p.duration, f64::min);
        let recovery_seconds = match timeline.iter().rposition(is_unhealthy) {
            Some(index) if index + 1 == WINDOWS => None,
            Some(index) => Some((timeline[index].end_seconds - first_event).max(0.0)),
            None => Some(0.0),
        };
        let mark = |event: &LoadEvent| TimelineEvent {
            text: event.text.clone(),
            start_seconds: event.start,
            end_seconds: event.end.min(p.duration),
        };
        let (space, mean_fill) = measure_disk_fullness(p, fleet, service_bytes);
        let busiest = self.find_bottleneck(p, fleet, &timeline);
        LoadResult {
            overall: self.metrics_between(p, 0, WINDOWS),
            settled: self.metrics_between(p, WINDOWS - SETTLED_WINDOWS, WINDOWS),
            bottleneck: if space.utilization > busiest.utilization.min(1.0) {
                space
            } else {
                busiest
            },
            timeline,
            events: events.iter().map(mark).collect(),
            boxes,
            mean_fill,
            recovery_seconds,
            unreplicated_writes: None,
            messages_per_request: 0.0,
            cost,
        }
    }

    /// Combines some windows. A read of several keys succeeds if all of them do, and takes as long as the slowest.
    fn metrics_between(&self, p: &Parameters, start: usize, end: usize) -> LoadMetrics {
        let (mut total, mut key_reads) = (AccessCounts::default(), 0.0);
        let mut by_access: [AccessCounts; 2] = Default::default();
        for window in &self.windows[start..end] {
            key_reads += window.counts[Access::Read as usize].offered;
            for ((counts, keys), sums) in window
                .counts
                .iter()
                .zip([p.fan_out, 1.0])
                .zip(&mut by_access)
            {
                sums.latency.add_fan_out_latencies(&counts.latency, keys);
                let success = libm::pow(
                    counts.succeeded / counts.finished.max(f64::MIN_POSITIVE),
                    keys,
                );
                sums.finished += counts.finished;
                sums.succeeded += counts.finished * success;
                total.offered += counts.offered / keys;
                total.hits += counts.hits;
                total.retries += counts.retries / keys;
                total.finished += counts.finished / keys;
                total.succeeded += counts.finished / keys * success;
                total.latency.add_fan_out_latencies(&counts.latency, keys);
            }
        }
        let seconds = (end - start) as f64 * self.window_seconds;
        let to_ms = |seconds: f64| seconds * 1e3;
        let [reads, writes] = &by_access;
        LoadMetrics {
            end_seconds: end as f64 * self.window_seconds,
            offered: total.offered / seconds,
            throughput: total.succeeded / seconds,
            retries: total.retries / seconds,
            error_ratio: total.error_ratio(),
            read_error_ratio: reads.error_ratio(),
            write_error_ratio: writes.error_ratio(),
            mean_ms: total.latency.mean().map(to_ms),
            p50_ms: total.latency.percentile(0.5).map(to_ms),
            p99_ms: total.latency.percentile(0.99).map(to_ms),
            read_p99_ms: reads.latency.percentile(0.99).map(to_ms),
            write_p99_ms: writes.latency.percentile(0.99).map(to_ms),
            hit_ratio: (p.cache_nodes > 0 && key_reads > 0.0).then(|| total.hits / key_reads),
        }
    }

    fn tier_load(
        &self,
        fleet: &Fleet<'_>,
        tier: MachineTier,
        region: usize,
        zone: Option<usize>,
    ) -> BoxLoad {
        let mut pools = fleet.find_pools(tier, region);
        pools.retain(|pool| zone.is_none_or(|zone| fleet.pools[*pool].location.zone == zone));
        let machines: f64 = pools.iter().map(|pool| fleet.pools[*pool].machines).sum();
        let series = |combine: &dyn Fn(f64, &PoolAverages, f64) -> f64| {
            let fold = |window: &LoadWindow| {
                pools.iter().fold(0.0, |value, &pool| {
                    combine(
                        value,
                        &window.pools[pool],
                        fleet.pools[pool].machines / machines,
                    )
                })
            };
            self.windows.iter().map(fold).collect()
        };
        BoxLoad {
            tier,
            region: region + 1,
            zone: zone.map(|zone| zone + 1),
            machines: machines as usize,
            utilization: series(&|most, pool, _| most.max(pool.max_utilization())),
            mean_utilization: series(&|sum, pool, fraction| {
                sum + fraction * pool.max_utilization()
            }),
            queue: series(&|most, pool, _| most.max(pool.queue)),
        }
    }

    fn find_bottleneck(
        &self,
        p: &Parameters,
        fleet: &Fleet<'_>,
        timeline: &[LoadMetrics],
    ) -> Bottleneck {
        let mut highest = (-1.0, 0, 0, 0);
        for (time, window) in self.windows.iter().enumerate() {
            for (pool, averages) in window.pools.iter().enumerate() {
                for (resource, utilization) in averages.utilization.into_iter().enumerate() {
                    if utilization > highest.0 {
                        highest = (utilization, time, pool, resource);
                    }
                }
            }
        }
        let (utilization, time, pool, resource) = highest;
        let (pool, resource) = (&fleet.pools[pool], RESOURCES[resource]);
        let machine = pool.tier.machine_name();
        let mean = self
            .tier_load(fleet, pool.tier, pool.location.region, None)
            .mean_utilization[time];
        let is_hot_spot = utilization > HOT_SPOT_FACTOR * mean;
        let mut place = match is_hot_spot {
            true if pool.has_hot_key && pool.named.is_none() => {
                format!("the {machine} with the hottest key")
            }
            true => format!("the busiest {machine}"),
            false => format!("the {machine}s"),
        };
        if p.regions > 1 {
            place += &format!(" in region {}", pool.location.region + 1);
        }
        let percent = utilization * 100.0;
        let mut sentence = match utilization > 1.0 {
            true => format!(
                "The bottleneck is the {resource} of {place}, where demand reaches {percent:.0}% of capacity."
            ),
            false => format!(
                "The first bottleneck would be the {resource} of {place}, which peaks at {percent:.0}% utilization."
            ),
        };
        if is_hot_spot && mean < 1.0 {
            sentence += &format!(" The average {machine} is at {:.0}%.", mean * 100.0);
        }
        let LoadMetrics {
            retries, offered, ..
        } = timeline[time];
        if retries > 0.25 * offered {
            sentence += &format!(
                " At that point, {:.0}% of the requests are retries.",
                retries / (retries + offered) * 100.0
            );
        }
        Bottleneck {
            tier: pool.tier,
            resource,
            utilization,
            sentence,
        }
    }
}

/// Returns how full the fullest store node is, and the fraction that the nodes fill on average.
fn measure_disk_fullness(
    p: &Parameters,
    fleet: &Fleet<'_>,
    service_bytes: f64,
) -> (Bottleneck, f64) {
    let hardware = fleet.hardware[MachineTier::Store as usize];
    let available = if hardware.role == HardwareRole::Store {
        hardware.disk_bytes
    } else {
        hardware.memory_bytes
    };
    let nodes = p.nodes
        * if p.layout == RegionLayout::Consensus {
            p.regions
        } else {
            1
        };
    let fraction = fleet.fullest_node_fraction;
    let mean_fraction = p.replication as f64 / nodes as f64;
    let copy_bytes =
        (p.keys * p.value_bytes + service_bytes) * Inputs::default().space_amplification;
    let needed = fraction * copy_bytes;
    let node = match fraction > EVEN_STORAGE_FACTOR_MAX * mean_fraction {
        true => "the fullest store node",
        false => "each store node",
    };
    let verdict = match needed > available {
        true => "The data doesn't fit",
        false => "The first bottleneck would be storage space",
    };
    let fullest = Bottleneck {
        tier: MachineTier::Store,
        resource: "space",
        utilization: needed / available,
        sentence: format!(
            "{verdict}: {node} needs {} and has {}.",
            format_quantity(needed, "B"),
            format_quantity(available, "B")
        ),
    };
    (fullest, mean_fraction * copy_bytes / available)
}
