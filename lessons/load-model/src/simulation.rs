//! The main loop: faults, routing, arrivals, queues, sampled requests and retries.

use kvorum::base::rng::Rng;
use kvorum_estimator::Catalog;

use crate::cache::{CacheContents, FillQuality, zipf_buckets};
use crate::cost::{SteadyUsage, monthly_cost};
use crate::design::{DesignError, SystemDesign};
use crate::event::{EventAction, EventTarget, LoadEvent};
use crate::pool::{Access, Location};
use crate::protocol::{FirstReplica, RequestProtocol, failover_seconds};
use crate::recorder::{LoadRecorder, WINDOWS};
use crate::request::{
    FastFailure, LiveReplicas, NO_ANSWER, NetworkUse, RequestOrigin, SampledAttempt,
};
use crate::result::{LoadResult, MachineTier};
use crate::services::ServiceLoad;
use crate::settings::{Parameters, RegionLayout};
use crate::topology::Fleet;

/// The usual length of a step, in seconds.
const STEP_SECONDS: f64 = 0.01;
/// The number of new samples per step. Every key group gets at least one, however small it is.
const SAMPLES_PER_STEP: f64 = 32.0;
/// The approximate limit on sampled replica visits in a run. A long or complex run takes longer steps to stay below it.
const VISITS_MAX: f64 = 6e6;
/// The number of windows that run before time zero, so that the charts start with requests in flight.
const WARM_UP_WINDOWS: usize = 4;
/// The number of health checks that a server must miss before the load balancer removes it.
const MISSED_HEALTH_CHECKS: f64 = 2.0;
/// The weight of the latest step in a moving average.
const SMOOTHING: f64 = 0.2;
/// The fraction of a cache node's memory that holds items.
const CACHE_MEMORY_FRACTION: f64 = 0.75;

/// A sample that stands for `weight` real requests for one key each.
#[derive(Clone, Copy, Debug)]
struct RequestSample {
    weight: f64,
    client_region: usize,
    access: Access,
    is_hot: bool,
    /// The key group in the store, or `None` for a cache hit.
    group: Option<usize>,
    /// The miss ratio when the request last missed the cache.
    miss_ratio: f64,
    /// The time that earlier attempts and their backoff took, in seconds.
    elapsed: f64,
    retries: usize,
}

/// Pools, each with the fraction of requests that it gets.
type PoolShares = Vec<(usize, f64)>;

/// The state of one region. Arrays have one entry for the ordinary keys and one for the hottest.
#[derive(Debug)]
struct RegionState {
    down_for: Option<f64>,
    /// The region that serves this region's users.
    served_by: usize,
    is_reachable: bool,
    /// The coordinators or store nodes that clients connect to. This is empty if they go straight to the replicas.
    entries: PoolShares,
    /// The fraction of requests that get past those machines.
    admitted: f64,
    cache_pools: [PoolShares; 2],
    caches: Vec<CacheContents>,
    miss_ratio: [f64; 2],
    /// The fraction of misses that read from the store themselves.
    fetch_ratio: [f64; 2],
    fills: [FillQuality; 2],
    acknowledged_writes_per_second: f64,
}

pub(crate) struct LoadSimulation<'a> {
    design: &'a SystemDesign,
    catalog: &'a Catalog,
    p: Parameters,
    has_balancer: bool,
    uses_map: bool,
    protocols: [RequestProtocol; 2],
    fleet: Fleet<'a>,
    services: ServiceLoad,
    regions: Vec<RegionState>,
    /// The fraction of requests for the ordinary keys, and for the hottest.
    popularity: [f64; 2],
    step: f64,
    steps_per_window: usize,
    samples_per_step: f64,
    /// The retries that are due in each step.
    retries: Vec<Vec<RequestSample>>,
    /// The fraction of recent store reads that were hedged.
    hedged: f64,
    unreplicated_writes: Option<f64>,
    usage: SteadyUsage,
    recorder: LoadRecorder,
    rng: Rng,
}

/// Returns the usual number of single-key reads and writes per second.
fn key_read_and_write_rates(p: &Parameters) -> [f64; 2] {
    [p.rate * p.reads * p.fan_out, p.rate * (1.0 - p.reads)]
}

fn normalize_shares(shares: &mut PoolShares) {
    let total: f64 = shares.iter().map(|(_, share)| share).sum();
    shares
        .iter_mut()
        .for_each(|(_, share)| *share /= total.max(f64::MIN_POSITIVE));
}

fn pick_weighted(shares: &PoolShares, rng: &mut Rng) -> Option<usize> {
    let mut draw = rng.unit();
    let chosen = shares.iter().find(|(_, share)| {
        draw -= share;
        draw < 0.0
    });
    chosen.or(shares.last()).map(|(pool, _)| *pool)
}

fn update_moving_average(average: &mut f64, sum: f64, weight: f64) {
    if weight > 0.0 {
        *average += SMOOTHING * (sum / weight - *average);
    }
}

impl<'a> LoadSimulation<'a> {
    pub(crate) fn new(design: &'a SystemDesign, catalog: &'a Catalog) -> Result<Self, DesignError> {
        let mut p = design.parameters();
        if !design.has_section("cache") {
            p.cache_nodes = 0;
        }
        if p.layout == RegionLayout::Consensus
            && p.election * 1e3 < 2.0 * catalog.round_trip.cross_region_ms
        {
            return Err(DesignError::new(
                "election",
                "an election can't finish in this time; allow at least two round trips between regions",
            ));
        }
        let fleet = Fleet::new(&p, &design.events, catalog)?;
        let uses_map = design.has_section("metadata");
        let has_standby = p.layout == RegionLayout::Standby;

        let buckets = zipf_buckets(&p);
        let memory =
            fleet.hardware[MachineTier::Cache as usize].memory_bytes * p.cache_nodes as f64;
        let capacity = p
            .cache_capacity
            .min(memory * CACHE_MEMORY_FRACTION / p.value_bytes);
        let [reads, writes] = key_read_and_write_rates(&p);
        let active_regions = if has_standby { 1 } else { p.regions };
        let warm_cache = CacheContents::steady_state(
            &p,
            &buckets,
            capacity,
            reads / active_regions as f64,
            writes,
        );
        let new_region = |region: usize| {
            let shares = |tier, only_hot: bool| {
                let weight = |pool: usize| {
                    fleet.pools[pool].machines
                        * f64::from(!only_hot || fleet.pools[pool].has_hot_key)
                };
                let mut shares = fleet
                    .find_pools(tier, region)
                    .into_iter()
                    .map(|pool| (pool, weight(pool)))
                    .collect();
                normalize_shares(&mut shares);
                shares
            };
            let cache_pools = [false, true].map(|only_hot| shares(MachineTier::Cache, only_hot));
            let mut caches = vec![warm_cache.clone(); cache_pools[0].len()];
            if region >= active_regions {
                caches.iter_mut().for_each(CacheContents::clear);
            }
            let entry_tier = if p.coordinators > 0 || uses_map {
                MachineTier::Coordinator
            } else {
                MachineTier::Store
            };
            RegionState {
                down_for: None,
                served_by: 0,
                is_reachable: true,
                entries: shares(entry_tier, false),
                admitted: 1.0,
                cache_pools,
                caches,
                miss_ratio: [1.0; 2],
                fetch_ratio: [1.0; 2],
                fills: [FillQuality {
                    success: 1.0,
                    latency: 0.0,
                }; 2],
                acknowledged_writes_per_second: 0.0,
            }
        };
        let regions = (0..p.regions).map(new_region).collect();

        // The slowest of many parallel reads lies far out in the tail, which takes more samples to see.
        let samples_per_step = SAMPLES_PER_STEP * p.fan_out.sqrt();
        let samples = samples_per_step + (2 * p.regions * fleet.groups[0].len()) as f64;
        let steps = (p.duration / STEP_SECONDS)
            .min(VISITS_MAX / samples / (p.replication * (1 + p.retries)) as f64);
        let steps_per_window = (steps / WINDOWS as f64).ceil() as usize;
        Ok(Self {
            design,
            catalog,
            has_balancer: design.has_section("balancer"),
            uses_map,
            protocols: [
                RequestProtocol::for_reads(&p)?,
                RequestProtocol::for_writes(&p)?,
            ],
            regions,
            popularity: [1.0 - buckets[0].popularity, buckets[0].popularity],
            step: p.duration / (steps_per_window * WINDOWS) as f64,
            steps_per_window,
            samples_per_step,
            retries: vec![Vec::new(); steps_per_window * (WARM_UP_WINDOWS + WINDOWS)],
            hedged: 0.0,
            unreplicated_writes: None,
            usage: SteadyUsage::default(),
            recorder: LoadRecorder::new(&p, fleet.pools.len()),
            rng: Rng::from_seed(p.seed as u64),
            services: ServiceLoad::new(design, &p),
            fleet,
            p,
        })
    }

    pub(crate) fn run(mut self) -> LoadResult {
        for index in 0..self.retries.len() {
            let now =
                (index as f64 + 0.5 - (WARM_UP_WINDOWS * self.steps_per_window) as f64) * self.step;
            let events: Vec<&LoadEvent> = self
                .design
                .events
                .iter()
                .filter(|event| event.is_active(now))
                .collect();
            let spike = events
                .iter()
                .fold(1.0_f64, |largest, event| match event.action {
                    EventAction::Spike(factor) => largest.max(factor),
                    _ => largest,
                });
            let rates = key_read_and_write_rates(&self.p).map(|rate| rate * spike);
            self.apply_faults(&events);
            self.route_clients();
            self.advance_caches(rates);

            let mut samples = self.generate_arrivals(now, rates);
            samples.extend(self.take_due_retries(index));
            for sample in &samples {
                self.add_work_to_machines(sample);
            }
            self.add_service_work(spike);
            self.fleet
                .pools
                .iter_mut()
                .for_each(|pool| pool.serve_step_requests(self.step));
            self.recorder
                .record_pool_load(now, &self.fleet.pools, self.step);
            let failures = self.simulate_attempts(now, &samples);
            self.retry_or_fail(index, now, &samples, &failures);
        }
        let cost = monthly_cost(
            &self.p,
            self.catalog,
            &self.fleet,
            &self.usage,
            self.has_balancer,
            self.protocols,
            &self.services,
        );
        let mut result = self.recorder.build_result(
            &self.p,
            &self.fleet,
            &self.design.events,
            cost,
            self.services.stored_bytes,
        );
        result.messages_per_request = self.usage.average_per_request(&self.p).network.messages;
        // The samples can miss the few requests that still go to one dead server in a large cluster.
        let mut entries = self
            .regions
            .iter()
            .flat_map(|region| &self.regions[region.served_by].entries);
        if self.p.retries == 0
            && entries.any(|&(pool, share)| share > 0.0 && !self.fleet.pools[pool].is_up())
        {
            result.recovery_seconds = None;
        }
        result.unreplicated_writes = self.unreplicated_writes;
        result
    }

    fn apply_faults(&mut self, events: &[&LoadEvent]) {
        let (p, step) = (&self.p, self.step);
        let is_down = |target| {
            events
                .iter()
                .any(|event| event.target == target && event.is_outage())
        };
        let refreshed = if is_down(EventTarget::Metadata) {
            0.0
        } else {
            step / p.map_refresh
        };
        for pool in &mut self.fleet.pools {
            pool.apply_events(events, step);
            pool.known_down = match pool.down_for {
                Some(time) if time >= failover_seconds(p) => pool.known_down + refreshed,
                _ => 0.0,
            };
        }
        for (index, region) in self.regions.iter_mut().enumerate() {
            let was_down_for = region.down_for.take();
            if is_down(EventTarget::Region(index)) {
                region.down_for = Some(was_down_for.map_or(0.0, |time| time + step));
                if was_down_for.is_none() && p.regions > 1 && p.layout != RegionLayout::Consensus {
                    let lag = p.region_lag + self.catalog.round_trip.cross_region_ms / 2e3;
                    *self.unreplicated_writes.get_or_insert(0.0) +=
                        region.acknowledged_writes_per_second * lag;
                }
            }
            region.is_reachable =
                region.down_for.is_none() && !(index == 0 && is_down(EventTarget::Balancer));
        }
    }

    /// Decides which region serves each region's users, and which machines they connect to.
    fn route_clients(&mut self) {
        let (p, pools) = (&self.p, &self.fleet.pools);
        let detection = if self.has_balancer {
            MISSED_HEALTH_CHECKS * p.health_check
        } else {
            f64::INFINITY
        };
        for index in 0..p.regions {
            // A promoted standby stays in charge when the old region returns.
            let preferred = if p.layout == RegionLayout::Standby {
                self.regions[index].served_by
            } else {
                index
            };
            let seems_up = |region: &usize| {
                self.regions[*region]
                    .down_for
                    .is_none_or(|time| time < p.region_failover)
            };
            let served_by = (preferred..p.regions).chain(0..preferred).find(seems_up);
            let region = &mut self.regions[index];
            region.served_by = served_by.unwrap_or(preferred);
            for (pool, share) in &mut region.entries {
                *share = pools[*pool].machines
                    * f64::from(pools[*pool].down_for.is_none_or(|time| time < detection));
            }
            normalize_shares(&mut region.entries);
            let admitted = region
                .entries
                .iter()
                .map(|&(pool, share)| match pools[pool].tier {
                    MachineTier::Coordinator => share * pools[pool].accepted_fraction(),
                    _ => share * f64::from(pools[pool].is_up()),
                });
            region.admitted = f64::from(region.is_reachable)
                * if region.entries.is_empty() {
                    1.0
                } else {
                    admitted.sum()
                };
        }
    }

    fn advance_caches(&mut self, [reads, writes]: [f64; 2]) {
        for index in 0..self.p.regions {
            let users = self
                .regions
                .iter()
                .filter(|region| region.served_by == index)
                .count();
            let region = &mut self.regions[index];
            let (mut hits, mut coalesced) = ([0.0; 2], [0.0; 2]);
            for (position, cache) in region.caches.iter_mut().enumerate() {
                let pool = &self.fleet.pools[region.cache_pools[0][position].0];
                let rates = [reads * users as f64 / self.p.regions as f64, writes]
                    .map(|rate| rate * pool.accepted_fraction());
                if pool.has_crashed {
                    cache.clear();
                }
                for (class, lookups) in cache
                    .simulate_time_step(&self.p, self.step, rates, region.fills)
                    .iter()
                    .enumerate()
                {
                    let share = region.cache_pools[class][position].1 * pool.accepted_fraction()
                        / self.popularity[class];
                    hits[class] += share * lookups.hits;
                    coalesced[class] += share * lookups.coalesced;
                }
            }
            region.miss_ratio = hits.map(|hits| (1.0 - hits).max(f64::EPSILON));
            region.fetch_ratio =
                [0, 1].map(|class| (1.0 - coalesced[class] / region.miss_ratio[class]).max(0.0));
        }
    }

    /// Divides one step's new requests among the key groups exactly, so that sampling adds no noise to the load.
    fn generate_arrivals(&mut self, now: f64, rates: [f64; 2]) -> Vec<RequestSample> {
        let [reads, writes] = rates.map(|rate| rate * self.step / self.p.regions as f64);
        let weight_max = (rates[0] + rates[1]) * self.step / self.samples_per_step;
        let mut samples = Vec::new();
        for (client_region, region) in self.regions.iter().enumerate() {
            for is_hot in [false, true] {
                let miss_ratio = self.regions[region.served_by].miss_ratio[usize::from(is_hot)];
                let mut add = |access, group: Option<usize>, requests: f64| {
                    let requests = requests * self.popularity[usize::from(is_hot)];
                    self.recorder
                        .record_arrivals(now, access, requests, group.is_none());
                    let count = (requests / weight_max).ceil();
                    let sample = RequestSample {
                        weight: requests / count,
                        client_region,
                        access,
                        is_hot,
                        group,
                        miss_ratio,
                        elapsed: 0.0,
                        retries: 0,
                    };
                    samples.extend(core::iter::repeat_n(sample, count as usize));
                };
                add(Access::Read, None, reads * (1.0 - miss_ratio));
                for (index, group) in self.fleet.groups[0]
                    .iter()
                    .enumerate()
                    .filter(|(_, group)| group.is_hot == is_hot)
                {
                    add(
                        Access::Read,
                        Some(index),
                        reads * miss_ratio * group.fraction,
                    );
                    add(Access::Write, Some(index), writes * group.fraction);
                }
            }
        }
        samples
    }

    /// Returns the retries that are due. A read misses the cache again, unless the cache has warmed up in between.
    fn take_due_retries(&mut self, step_index: usize) -> Vec<RequestSample> {
        let mut samples = core::mem::take(&mut self.retries[step_index]);
        for sample in samples
            .iter_mut()
            .filter(|sample| sample.access == Access::Read)
        {
            let region = &self.regions[self.regions[sample.client_region].served_by];
            let miss_ratio = region.miss_ratio[usize::from(sample.is_hot)];
            if self.rng.unit() * sample.miss_ratio > miss_ratio {
                sample.group = None;
            }
            sample.miss_ratio = miss_ratio;
        }
        samples
    }

    fn visits_cache(&self, access: Access) -> bool {
        access == Access::Read || self.p.write_through || self.p.invalidate
    }

    /// Adds a sample's work to every machine that its requests visit.
    fn add_work_to_machines(&mut self, sample: &RequestSample) {
        let RequestSample {
            access,
            is_hot,
            weight,
            ..
        } = *sample;
        let (p, visits_cache) = (&self.p, self.visits_cache(access));
        let served_by = self.regions[sample.client_region].served_by;
        let (region, pools) = (&self.regions[served_by], &mut self.fleet.pools);
        if !region.is_reachable {
            return;
        }
        let mut requests = weight * region.admitted;
        if p.coordinators > 0 {
            region
                .entries
                .iter()
                .for_each(|&(pool, share)| pools[pool].add_requests(access, weight * share));
        }
        if visits_cache {
            let copies = if is_hot && access == Access::Write {
                p.hot_copies as f64
            } else {
                1.0
            };
            let lookups = copies * if p.coordinators > 0 { requests } else { weight };
            region.cache_pools[usize::from(is_hot)]
                .iter()
                .for_each(|&(pool, share)| pools[pool].add_requests(access, lookups * share));
        }
        let Some(group) = sample.group else { return };
        let protocol = self.protocols[access as usize];
        let mut working = protocol.working as f64;
        if access == Access::Read {
            requests *= region.fetch_ratio[usize::from(is_hot)]
                * if is_hot { p.hot_split as f64 } else { 1.0 };
            working += self.hedged;
        }
        // With asynchronous replication, every region's cluster applies every write.
        let is_shipped = access == Access::Write && p.layout != RegionLayout::Consensus;
        for cluster in if is_shipped {
            0..p.regions
        } else {
            served_by..served_by + 1
        } {
            let live = LiveReplicas::new(
                pools,
                &self.fleet.groups[cluster][group].replicas,
                protocol.first,
                cluster,
            );
            live.distribute_requests(working, requests * protocol.rounds as f64, |pool, count| {
                pools[pool].add_requests(access, count)
            });
        }
    }

    /// Adds one step of the data services' work to the store. A read goes to a leader, and a write to every replica.
    fn add_service_work(&mut self, spike: f64) {
        let (p, pools) = (&self.p, &mut self.fleet.pools);
        for work in &self.services.work {
            let demand = work.resource_demand(self.fleet.hardware[MachineTier::Store as usize]);
            let is_write = work.access == Access::Write;
            let working = if is_write { p.replication as f64 } else { 1.0 };
            for (index, region) in self.regions.iter().enumerate() {
                let (cluster, rate) = match is_write && p.layout != RegionLayout::Consensus {
                    true => (index, work.rate),
                    false => (region.served_by, work.rate / p.regions as f64),
                };
                for group in self.fleet.groups[cluster].iter().filter(|it| !it.is_hot) {
                    let live =
                        LiveReplicas::new(pools, &group.replicas, FirstReplica::Leader, cluster);
                    let operations = rate * spike * self.step * group.fraction;
                    live.distribute_requests(working, operations, |pool, count| {
                        pools[pool].add_service_work(demand, count)
                    });
                }
            }
        }
    }

    /// Samples one attempt. Returns its latency, its network use, and whether it was hedged.
    fn simulate_attempt(
        &mut self,
        sample: &RequestSample,
    ) -> (Result<f64, FastFailure>, NetworkUse, bool) {
        let RequestSample {
            access,
            client_region,
            ..
        } = *sample;
        let (p, pools, visits_cache) = (&self.p, &self.fleet.pools, self.visits_cache(access));
        let served_by = self.regions[client_region].served_by;
        let region = &self.regions[served_by];
        // Without separate coordinators, the client talks to the cache itself, so a hit involves no store node.
        let entry = pick_weighted(&region.entries, &mut self.rng)
            .filter(|_| p.coordinators > 0 || sample.group.is_some());
        if !region.is_reachable || entry.is_some_and(|entry| !pools[entry].is_up()) {
            return (Ok(NO_ANSWER), NetworkUse::default(), false);
        }
        let anywhere = Location {
            region: served_by,
            zone: self.rng.index(p.zones),
        };
        let location = entry.map_or(anywhere, |entry| pools[entry].location);
        let mut attempt = SampledAttempt {
            p,
            pools,
            round_trips: &self.catalog.round_trip,
            rng: &mut self.rng,
            access,
            network: NetworkUse::default(),
            was_hedged: false,
        };
        let mut latency = 0.0;
        if entry.is_some() || client_region != served_by {
            latency += attempt.sample_round_trip(
                Location {
                    region: client_region,
                    ..location
                },
                location,
                p.value_bytes,
            );
        }
        if entry.is_some() && self.has_balancer {
            latency += attempt.sample_round_trip(location, location, p.value_bytes);
        }
        if let Some(coordinator) = entry.filter(|_| p.coordinators > 0) {
            if attempt.rng.unit() < pools[coordinator].rejected {
                return (Err(FastFailure), attempt.network, false);
            }
            latency += pools[coordinator].sample_latency(access, attempt.rng);
        }
        if visits_cache
            && let Some(cache) =
                pick_weighted(&region.cache_pools[usize::from(sample.is_hot)], attempt.rng)
        {
            let bytes = if access == Access::Read || p.write_through {
                p.value_bytes
            } else {
                0.0
            };
            latency += attempt.sample_round_trip(location, pools[cache].location, bytes);
            latency += pools[cache].sample_latency(access, attempt.rng);
        }
        let origin = RequestOrigin {
            location,
            pool: entry,
            store_pool: entry.filter(|_| p.coordinators == 0),
            uses_map: self.uses_map,
        };
        let in_store = sample.group.map_or(Ok(0.0), |group| {
            attempt.sample_store_call(
                origin,
                &self.fleet.groups[served_by][group].replicas,
                self.protocols[access as usize],
            )
        });
        (
            in_store.map(|time| latency + time),
            attempt.network,
            attempt.was_hedged,
        )
    }

    /// Sends one step's samples and records the successes. Returns each failure with the time that it took.
    fn simulate_attempts(
        &mut self,
        now: f64,
        samples: &[RequestSample],
    ) -> Vec<(RequestSample, f64)> {
        let mut failures = Vec::new();
        let (mut store_reads, mut hedged) = (0.0, 0.0);
        let mut fills = vec![
            [(
                0.0,
                FillQuality {
                    success: 0.0,
                    latency: 0.0
                }
            ); 2];
            self.p.regions
        ];
        let mut writes = vec![0.0; self.p.regions];
        for sample in samples {
            let RequestSample { access, weight, .. } = *sample;
            let (outcome, network, was_hedged) = self.simulate_attempt(sample);
            let succeeded = outcome.is_ok_and(|latency| latency <= self.p.timeout);
            let took = outcome.map_or(0.0, |latency| latency.min(self.p.timeout));
            match succeeded {
                true => self.recorder.record_completions(
                    now + took,
                    access,
                    weight,
                    true,
                    Some(sample.elapsed + took),
                ),
                false => failures.push((*sample, took)),
            }
            let served_by = self.regions[sample.client_region].served_by;
            let reads_store = access == Access::Read && sample.group.is_some();
            if reads_store {
                let (total, sums) = &mut fills[served_by][usize::from(sample.is_hot)];
                *total += weight;
                sums.success += weight * f64::from(succeeded);
                sums.latency += weight * took;
                store_reads += weight;
                hedged += weight * f64::from(was_hedged);
            }
            writes[served_by] += weight * f64::from(succeeded && access == Access::Write);
            if sample.retries > 0 {
                self.recorder.record_retries(now, access, weight);
            } else if now < 0.0 {
                self.usage.add_requests(weight, network, reads_store);
            }
        }
        update_moving_average(&mut self.hedged, hedged, store_reads);
        for (index, region) in self.regions.iter_mut().enumerate() {
            update_moving_average(
                &mut region.acknowledged_writes_per_second,
                writes[index],
                self.step,
            );
            for (average, (total, sums)) in region.fills.iter_mut().zip(fills[index]) {
                update_moving_average(&mut average.success, sums.success, total);
                update_moving_average(&mut average.latency, sums.latency, total);
            }
        }
        failures
    }

    /// Schedules as many retries as the budget allows, and records the other failures as errors.
    fn retry_or_fail(
        &mut self,
        step_index: usize,
        now: f64,
        samples: &[RequestSample],
        failures: &[(RequestSample, f64)],
    ) {
        let p = &self.p;
        let retryable =
            |sample: &RequestSample| sample.weight * f64::from(sample.retries < p.retries);
        // Each destination has its own budget. A shared one could be spent entirely on one overloaded node.
        let destination = |sample: &RequestSample| sample.group.map_or(0, |group| group + 1);
        let mut demand = vec![(0.0, f64::MIN_POSITIVE); self.fleet.groups[0].len() + 1];
        for sample in samples.iter().filter(|sample| sample.retries == 0) {
            demand[destination(sample)].0 += p.retry_budget * sample.weight;
        }
        for (sample, _) in failures {
            demand[destination(sample)].1 += retryable(sample);
        }
        for &(sample, took) in failures {
            let (budget, wanted) = demand[destination(&sample)];
            let allowed = if p.retry_budget.is_finite() {
                (budget / wanted).min(1.0)
            } else {
                1.0
            };
            let weight = retryable(&sample) * allowed;
            // An immediate rejection has no latency worth counting. It would make an overloaded system look fast.
            let latency =
                (took > 0.0 || sample.elapsed >= p.timeout).then_some(sample.elapsed + took);
            self.recorder.record_completions(
                now + took,
                sample.access,
                sample.weight - weight,
                false,
                latency,
            );
            let jitter = if p.jitter { self.rng.unit() } else { 1.0 };
            let delay = took + p.backoff * f64::from(1_u32 << sample.retries) * jitter;
            let due = step_index + ((delay / self.step).round() as usize).max(1);
            if weight > 0.0
                && let Some(retries) = self.retries.get_mut(due)
            {
                retries.push(RequestSample {
                    weight,
                    elapsed: sample.elapsed + delay,
                    retries: sample.retries + 1,
                    ..sample
                });
            }
        }
    }
}
