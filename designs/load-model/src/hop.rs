//! Samples one request along one arrow: the network, the target's queues, and a store's replicas.

use kvorum::base::rng::Rng;
use kvorum_design::{ArrowIndex, BalancerRole, BehaviorKind, BoxBehavior, BoxIndex, StoreOptions};

use crate::gate::RateGate;
use crate::machine::broker_copies;
use crate::managed;
use crate::pool::{Access, Location};
use crate::protocol::FirstReplica;
use crate::request::{FastFailure, NO_ANSWER, NetworkUse, RequestOrigin, SampledAttempt};
use crate::system::LoadSystem;
use crate::topology::KeyRange;
use crate::traffic::RequestBatch;

/// The utilization of a key beyond which competing Paxos writers give up instead of waiting longer.
const CONTENTION_MAX: f64 = 0.98;
/// The most calls of one scatter that are sampled. Their load is always counted in full.
const SCATTER_SAMPLES_MAX: f64 = 8.0;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum HopKind {
    Request,
    Lookup,
    /// An update of a cache, with whether it carries the value.
    Update(bool),
}

/// The machine that has a request.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct RequestPlace {
    pub(crate) location: Location,
    /// The machine's pool, or `None` for a client.
    pub(crate) pool: Option<usize>,
}

impl RequestPlace {
    /// Picks one of the machines that send `requests`.
    pub(crate) fn of_caller(
        system: &LoadSystem<'_>,
        requests: &RequestBatch,
        rng: &mut Rng,
    ) -> Self {
        let (index, region) = (requests.caller, requests.region);
        if system.boxes[index].hardware.is_none() {
            let zones = system.graph.boxes[index].zones();
            return Self {
                location: Location {
                    region,
                    zone: zones.start + rng.index(zones.len()),
                },
                pool: None,
            };
        }
        let location = Location {
            region,
            zone: system.caller_zones(index, region).pick(rng).unwrap_or(0),
        };
        let mut pools = system.site(index, region).pools.iter().copied();
        Self {
            location,
            pool: pools
                .find(|&it| system.pools[it].location == location && system.pools[it].is_up()),
        }
    }
}

pub(crate) struct SampledHop<'s, 'a> {
    pub(crate) system: &'s LoadSystem<'a>,
    pub(crate) rng: &'s mut Rng,
    pub(crate) requests: &'s RequestBatch,
    /// The key's position in the key space, from 0 to 1.
    pub(crate) position: f64,
    /// The caller's machine at first, and afterward the machine that takes the target's steps.
    pub(crate) place: RequestPlace,
    pub(crate) network: NetworkUse,
    pub(crate) was_hedged: bool,
}

impl<'s, 'a> SampledHop<'s, 'a> {
    pub(crate) fn new(
        system: &'s LoadSystem<'a>,
        rng: &'s mut Rng,
        requests: &'s RequestBatch,
        position: f64,
        place: RequestPlace,
    ) -> Self {
        Self {
            system,
            rng,
            requests,
            position,
            place,
            network: NetworkUse::default(),
            was_hedged: false,
        }
    }

    fn round_trip(&mut self, to: Location, bytes: f64) -> f64 {
        self.network.sample_round_trip(
            &self.system.catalog.round_trip,
            self.rng,
            [self.place.location, to],
            bytes,
        )
    }

    /// Returns the time for the hop, without any steps that the target takes.
    pub(crate) fn sample(&mut self, arrow: ArrowIndex, kind: HopKind) -> Result<f64, FastFailure> {
        let (system, requests) = (self.system, self.requests);
        let (index, each) = (system.graph.arrows[arrow].to, system.graph.target(arrow));
        let (region, bytes) = (
            system.target_region(index, requests.region),
            system.demand(index, requests).bytes,
        );
        if kind != HopKind::Request {
            let cache = system
                .site(index, region)
                .cache
                .as_ref()
                .filter(|_| system.boxes[index].hardware.is_some());
            let Some(pool) = cache.and_then(|it| it.shares[requests.class()].pick(self.rng)) else {
                return Ok(0.0);
            };
            if kind != HopKind::Lookup && system.blocks_cache_update(pool) {
                return Ok(NO_ANSWER);
            }
            let (pool, bytes) = (
                &system.pools[pool],
                if kind == HopKind::Update(false) {
                    0.0
                } else {
                    bytes
                },
            );
            return Ok(self.round_trip(pool.location, bytes)
                + pool.sample_latency(requests.task(), self.rng));
        }
        match &each.behavior {
            _ if system.regions.down_for[requests.region].is_some()
                || system.lacks_brokers(index, region) =>
            {
                return Ok(NO_ANSWER);
            }
            BoxBehavior::Store(store) => {
                return system
                    .per_table(index, *requests)
                    .try_fold(0.0, |slowest, it| {
                        Ok(self.sample_table(arrow, store, region, it)?.max(slowest))
                    });
            }
            BoxBehavior::Balancer(it) if it.role != BalancerRole::Proxy => return Ok(0.0),
            BoxBehavior::Queue(_) => {
                self.pass(system.gates[RateGate::index(index, Access::Write)].admitted_fraction())?
            }
            _ => {}
        }
        let (pool, mut latency) = self.enter(arrow, region, bytes)?;
        if let Some(product) = each.managed_product() {
            self.pass_limits(index, requests)?;
            latency += product.latency * system.pools[pool].slowdown;
        }
        self.pass(1.0 - system.pools[pool].rejected)?;
        latency += system.pools[pool].sample_latency(requests.task(), self.rng);
        if let Some(open) = &system.site(index, region).open {
            self.pass(system.gates[open.gate].admitted_fraction())?;
            latency += open.time * system.pools[pool].slowdown;
        }
        if each.kind() == BehaviorKind::Queue {
            let (zones, leader) = (each.zones(), self.place.location.zone);
            let followers = (1..broker_copies(each)).map(|it| Location {
                region,
                zone: zones.start + (leader + it) % zones.len(),
            });
            latency += followers
                .map(|it| self.round_trip(it, bytes))
                .reduce(f64::min)
                .unwrap_or(0.0);
        }
        Ok(latency)
    }

    fn pass(&mut self, admitted: f64) -> Result<(), FastFailure> {
        if admitted < 1.0 && self.rng.unit() >= admitted {
            Err(FastFailure)
        } else {
            Ok(())
        }
    }

    /// Passes the limit of the request's partition, and the box's quota.
    fn pass_limits(&mut self, index: BoxIndex, requests: &RequestBatch) -> Result<(), FastFailure> {
        let system = self.system;
        if !system.is_hottest_key(index, requests) {
            self.pass(
                system
                    .demand(index, requests)
                    .admitted_fraction(&system.gates),
            )?;
        }
        self.pass(system.boxes[index].quotas.map_or(1.0, |it| {
            system.gates[it[requests.access as usize]].admitted_fraction()
        }))
    }

    /// Moves the request to one of the target's machines. Returns its pool and the time on the network.
    fn enter(
        &mut self,
        arrow: ArrowIndex,
        region: usize,
        bytes: f64,
    ) -> Result<(usize, f64), FastFailure> {
        let (system, index) = (self.system, self.system.graph.arrows[arrow].to);
        let entry = system.routes[arrow].entries[region][self.requests.class()]
            .pick(self.rng)
            .ok_or(FastFailure)?;
        let (pool, model) = (&system.pools[entry], &system.boxes[index]);
        if !pool.is_up() {
            return Ok((entry, NO_ANSWER));
        }
        self.pass(1.0 - system.routes[arrow].removed)?;
        let target = match model.hardware {
            Some(_) => RequestPlace {
                location: pool.location,
                pool: Some(entry),
            },
            None if system.graph.boxes[index]
                .as_cache()
                .is_some_and(|it| it.is_local) =>
            {
                return Ok((entry, 0.0));
            }
            // A managed service has an endpoint in every zone.
            None => RequestPlace {
                location: Location {
                    region,
                    ..self.place.location
                },
                ..self.place
            },
        };
        // A client connects straight to the zone that serves it, unless it is pinned to one.
        if self.place.pool.is_none()
            && system.graph.boxes[self.requests.caller]
                .common
                .zone
                .is_none()
        {
            self.place.location.zone = target.location.zone;
        }
        let latency = self.round_trip(target.location, bytes);
        self.place = target;
        Ok((entry, latency))
    }

    /// Samples the calls that a request makes to one table. It waits for the slowest of a scatter, and for every page of a scan.
    fn sample_table(
        &mut self,
        arrow: ArrowIndex,
        store: &StoreOptions,
        region: usize,
        mut requests: RequestBatch,
    ) -> Result<f64, FastFailure> {
        let index = self.system.graph.arrows[arrow].to;
        let demand = self.system.demand(index, &requests);
        self.pass_limits(index, &requests)?;
        if demand.table.is_none() && demand.calls == 1.0 {
            return self.sample_store(arrow, store, region, &requests);
        }
        let (caller, mut network, mut slowest) =
            (self.place, core::mem::take(&mut self.network), 0.0_f64);
        let samples = if demand.is_scan {
            1.0
        } else {
            demand.calls.round().min(SCATTER_SAMPLES_MAX)
        };
        for _ in 0..samples as usize {
            if demand.table.is_some() {
                let mut draw = self.rng.unit();
                let placed = demand.placed.iter().find(|it| {
                    draw -= it.1;
                    draw < 0.0
                });
                requests.keys = placed.map_or(KeyRange::all(false), |it| it.0);
                self.position = requests.keys.position(self.rng.unit());
            }
            slowest = slowest.max(self.sample_store(arrow, store, region, &requests)?);
            self.place = caller;
        }
        network.add(self.network, demand.calls / samples);
        self.network = network;
        Ok(slowest * if demand.is_scan { demand.calls } else { 1.0 })
    }

    fn sample_store(
        &mut self,
        arrow: ArrowIndex,
        store: &StoreOptions,
        region: usize,
        requests: &RequestBatch,
    ) -> Result<f64, FastFailure> {
        let (system, index) = (self.system, self.system.graph.arrows[arrow].to);
        let bytes = system.demand(index, requests).bytes;
        let (model, route, protocol) = (
            &system.boxes[index],
            &system.routes[arrow],
            system.protocol(arrow, requests),
        );
        let (is_zonal, is_direct) = system.store_access(arrow, requests);
        let gate = Some(&system.gates[RateGate::index(index, requests.access)])
            .filter(|_| protocol.is_limited_per_key && system.is_hottest_key(index, requests));
        self.pass(
            gate.map_or(1.0, RateGate::admitted_fraction)
                * f64::from(requests.access == Access::Read || !model.is_full()),
        )?;
        if model.hardware.is_none() {
            let (pool, network) = self.enter(arrow, region, bytes)?;
            let service =
                managed::sample_latency(store.managed, requests.access, bytes, self.rng.unit());
            let agreement = f64::from(system.cluster_regions(index) > 1 && protocol.needed > 1)
                * system.catalog.round_trip.cross_region_ms
                / 1e3;
            return Ok(network + service * system.pools[pool].slowdown + agreement);
        }
        let mut latency = if is_direct {
            0.0
        } else {
            self.enter(arrow, region, bytes)?.1
        };
        if latency == NO_ANSWER {
            return Ok(latency);
        }
        if protocol.first == FirstReplica::Leader {
            self.pass(1.0 - route.deposed)?;
        }
        if let Some(gate) = gate {
            // The writers of one key take turns, as in an M/M/1 queue.
            let (busy, draw) = (gate.utilization.min(CONTENTION_MAX), 1.0 - self.rng.unit());
            latency += libm::log((busy / draw).max(1.0)) * store.hot_split as f64
                / gate.capacity
                / (1.0 - busy);
        }
        let site = system.site(index, region);
        let origin = RequestOrigin {
            location: self.place.location,
            pool: self.place.pool,
            store_pool: self.place.pool.filter(|_| !is_direct),
            map: route
                .uses_map
                .then_some((model.pools.start, &route.known_down[..])),
            is_zonal,
        };
        let mut attempt = SampledAttempt {
            store,
            pools: &system.pools,
            round_trips: &system.catalog.round_trip,
            rng: self.rng,
            requests,
            value_bytes: bytes,
            has_majority: site.has_majority,
            network: &mut self.network,
            was_hedged: false,
        };
        let group = site.groups.find(requests.keys.is_hot, self.position);
        let replicas = site
            .groups
            .serving_pools(group, &system.pools, protocol.allows_fallback);
        let in_store = attempt.sample_store_call(origin, replicas, protocol);
        self.was_hedged = attempt.was_hedged;
        Ok(latency + in_store?)
    }
}
