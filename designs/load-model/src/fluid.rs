//! Interprets the flows for all requests at once. It divides them exactly at each step, so the load has no sampling noise.

use kvorum_design::{
    ArrowIndex, BalancerRole, BoxBehavior, BoxIndex, CachingPolicy, FlowStep, StoreOptions,
};

use crate::backlog::{FAILURE_RATIO_MIN, LaneKey};
use crate::gate::RateGate;
use crate::hop::HopKind;
use crate::machine::{MachineTask, SizedTask};
use crate::pool::{Access, Location, TrafficShares};
use crate::protocol::FirstReplica;
use crate::request::LiveReplicas;
use crate::system::LoadSystem;
use crate::topology::KeyRange;
use crate::traffic::{EffectList, LoadEffect, RequestBatch};

/// What becomes of some requests, as fractions of them.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct FlowOutcome {
    pub(crate) succeeded: f64,
    /// The fraction that a cache answers.
    pub(crate) cached: f64,
}

impl FlowOutcome {
    const SUCCESS: Self = Self::uncached(1.0);

    const fn uncached(succeeded: f64) -> Self {
        Self {
            succeeded,
            cached: 0.0,
        }
    }
}

pub(crate) struct FluidWalk<'s, 'a> {
    system: &'s LoadSystem<'a>,
    pub(crate) effects: EffectList,
    /// In the steady state, every use of an arrow. Messages are then delivered at once.
    pub(crate) hops: Option<Vec<(ArrowIndex, HopKind, RequestBatch)>>,
}

impl<'s, 'a> FluidWalk<'s, 'a> {
    /// Starts a walk that reuses the memory of `effects`.
    pub(crate) fn new(system: &'s LoadSystem<'a>, mut effects: EffectList) -> Self {
        effects.clear();
        Self {
            system,
            effects,
            hops: None,
        }
    }

    fn add(&mut self, effect: LoadEffect, count: f64) {
        if count > 0.0 {
            self.effects.push((effect, count));
        }
    }

    fn add_work(&mut self, shares: &TrafficShares, task: SizedTask, count: f64) {
        for &(pool, share) in &shares.0 {
            self.add(LoadEffect::Work { pool, task }, count * share);
        }
    }

    fn note_hop(&mut self, arrow: ArrowIndex, kind: HopKind, requests: RequestBatch) {
        if let Some(hops) = &mut self.hops {
            hops.push((arrow, kind, requests));
        }
    }

    /// Returns the fraction of `units` that a gate admits.
    fn pass_gate(&mut self, gate: usize, units: f64) -> f64 {
        self.add(LoadEffect::Gate(gate), units);
        self.system.gates[gate].admitted_fraction()
    }

    /// Returns the fraction of some calls that the target's partitions and its quota admit.
    fn pass_limits(&mut self, arrow: ArrowIndex, calls: &RequestBatch) -> f64 {
        let (system, index) = (self.system, self.system.graph.arrows[arrow].to);
        let (demand, mut admitted) = (system.demand(index, calls), 1.0);
        if system.is_hottest_key(index, calls) {
            if system.protocol(arrow, calls).is_limited_per_key {
                admitted = self.pass_gate(
                    RateGate::index(index, calls.access),
                    calls.count * system.store_units(arrow, calls),
                );
            }
        } else if let Some(gate) = demand.gate {
            self.add(
                LoadEffect::Gate(gate),
                calls.count * system.partition_seconds(arrow, calls),
            );
            admitted = demand.admitted_fraction(&system.gates);
        }
        if let Some(quotas) = system.boxes[index].quotas {
            admitted *= self.pass_gate(
                quotas[calls.access as usize],
                calls.count * admitted * system.quota_units(arrow, calls),
            );
        }
        admitted
    }

    pub(crate) fn send_from_client(&mut self, requests: RequestBatch) -> FlowOutcome {
        self.take_steps(
            requests.caller,
            self.system.flow(requests.caller, requests.operation),
            requests,
        )
    }

    fn take_steps(
        &mut self,
        index: BoxIndex,
        steps: &[FlowStep],
        all: RequestBatch,
    ) -> FlowOutcome {
        let system = self.system;
        let (mut passing, mut cached, mut diverted, mut counted) = (1.0, 0.0_f64, 0.0, 1.0);
        for (position, step) in steps.iter().enumerate() {
            let requests = all.scaled(passing);
            let outcome = match step {
                FlowStep::Call(arrow) => self.fan_out(*arrow, requests),
                FlowStep::Choose(arrows) => {
                    let mut sum = FlowOutcome::default();
                    for (arrow, share) in system.choose_shares(arrows, requests.region).0 {
                        let part = self.call(arrow, requests.scaled(share));
                        sum.succeeded += share * part.succeeded;
                        sum.cached += share * part.cached;
                    }
                    sum
                }
                FlowStep::Parallel(steps) => {
                    steps.chunks(1).fold(FlowOutcome::SUCCESS, |all, step| {
                        let part = self.take_steps(index, step, requests);
                        FlowOutcome {
                            succeeded: all.succeeded * part.succeeded,
                            cached: all.cached.max(part.cached),
                        }
                    })
                }
                FlowStep::Send(arrow) => {
                    self.send(*arrow, requests);
                    continue;
                }
                FlowStep::Lookup(arrow, steps) => {
                    let (site, _) = self.visit_cache(*arrow, HopKind::Lookup, requests);
                    self.read_cache(site, false, index, steps, requests)
                }
                FlowStep::UpdateCache(arrow, stores) => {
                    let requests = RequestBatch {
                        access: Access::Write,
                        ..system
                            .on_arrow(*arrow, requests)
                            .scaled(system.graph.arrows[*arrow].options.fan_out)
                    };
                    self.write_cache(system.graph.arrows[*arrow].to, *stores, requests);
                    let (_, blocked) = self.visit_cache(*arrow, HopKind::Update(*stores), requests);
                    FlowOutcome::uncached(
                        1.0 - blocked * f64::from(!system.graph.arrows[*arrow].options.is_async),
                    )
                }
                // A directory's effect is in the routes.
                FlowStep::Resolve(_) => continue,
                FlowStep::Count(arrow) if system.fails_open(index) => {
                    counted *= self.fan_out(*arrow, requests.as_count()).succeeded;
                    continue;
                }
                FlowStep::Count(arrow) => self.fan_out(*arrow, requests.as_count()),
                FlowStep::Admit(overflow) => {
                    let units =
                        requests.count * counted / system.keys_per_request(requests.operation);
                    let excess = counted
                        * (1.0 - self.pass_gate(RateGate::index(index, Access::Write), units));
                    diverted += overflow.map_or(0.0, |it| {
                        passing * excess * self.call(it, requests.scaled(excess)).succeeded
                    });
                    FlowOutcome::uncached(1.0 - excess)
                }
                FlowStep::Deliver(_) => {
                    let lane = LaneKey::new(index, position, &requests);
                    if self.hops.is_some() {
                        self.deliver(lane, requests.count);
                    }
                    self.add(LoadEffect::Enqueue(lane), requests.count);
                    continue;
                }
            };
            cached = cached.max(outcome.cached);
            passing *= outcome.succeeded;
        }
        FlowOutcome {
            succeeded: passing + diverted,
            cached,
        }
    }

    /// Delivers messages from a backlog, and returns the fraction that succeed.
    pub(crate) fn deliver(&mut self, lane: LaneKey, count: f64) -> f64 {
        let (system, messages) = (self.system, lane.messages(count));
        let pools = system
            .site(messages.caller, messages.region)
            .pools
            .iter()
            .filter(|&&it| system.pools[it].is_up());
        let senders = TrafficShares::new(pools.map(|&it| (it, system.pools[it].machines)));
        self.add_work(
            &senders,
            MachineTask::Copy.for_demand(messages.demand()),
            count,
        );
        self.take_steps(messages.caller, lane.steps(system), messages)
            .succeeded
    }

    /// Makes calls that nobody waits for, and counts those that fail.
    fn send(&mut self, arrow: ArrowIndex, requests: RequestBatch) {
        let calls = RequestBatch {
            access: Access::Write,
            ..requests.scaled(self.system.graph.arrows[arrow].options.fan_out)
        };
        let (failed, operation) = (1.0 - self.call(arrow, calls).succeeded, calls.operation);
        if failed > FAILURE_RATIO_MIN {
            self.add(
                LoadEffect::Dropped { arrow, operation },
                calls.count * failed,
            );
        }
    }

    fn fan_out(&mut self, arrow: ArrowIndex, requests: RequestBatch) -> FlowOutcome {
        let calls = self.system.graph.arrows[arrow].options.fan_out;
        let FlowOutcome { succeeded, cached } = self.call(arrow, requests.scaled(calls));
        match calls > 1.0 {
            true => FlowOutcome {
                succeeded: libm::pow(succeeded.min(1.0), calls),
                cached,
            },
            false => FlowOutcome {
                succeeded: 1.0 - calls * (1.0 - succeeded),
                cached: cached * calls,
            },
        }
    }

    /// Makes the first attempt. The samples add the load of the retries when they are due.
    fn call(&mut self, arrow: ArrowIndex, requests: RequestBatch) -> FlowOutcome {
        let calls = self.system.routes[arrow]
            .repeats
            .calls_per_request(&requests);
        let outcome = self.attempt(arrow, requests.scaled(calls));
        let retries = if requests.is_delivered {
            0
        } else {
            self.system.graph.arrows[arrow].call.retries
        };
        let failed = (0..=retries).fold(1.0, |all, _| all * (1.0 - outcome.succeeded));
        FlowOutcome {
            succeeded: 1.0 - failed,
            ..outcome
        }
    }

    pub(crate) fn attempt(&mut self, arrow: ArrowIndex, requests: RequestBatch) -> FlowOutcome {
        let system = self.system;
        if requests.count <= 0.0 || system.regions.down_for[requests.region].is_some() {
            return FlowOutcome::default();
        }
        let (index, requests) = (
            system.graph.arrows[arrow].to,
            system.on_arrow(arrow, requests),
        );
        self.note_hop(arrow, HopKind::Request, requests);
        let [mut accepted, mut timely] = self.arrive(arrow, requests);
        let site = system.site_index(index, system.target_region(index, requests.region));
        if let Some(open) = &system.sites[site].open {
            let seconds =
                open.seconds(requests.operation) / system.keys_per_request(requests.operation);
            let admitted = self.pass_gate(open.gate, requests.count * accepted * seconds);
            (accepted, timely) = (accepted * admitted, timely * admitted);
        }
        self.add(
            LoadEffect::Served {
                site,
                access: requests.access,
            },
            requests.count * accepted,
        );
        let steps = if requests.is_count {
            &[]
        } else {
            system.flow(index, requests.operation)
        };
        let inner = system.leaving_box(index, requests.scaled(accepted));
        let outcome = match (
            system.graph.boxes[index]
                .as_cache()
                .filter(|_| !requests.is_count),
            requests.access,
        ) {
            // A cache with nothing behind it is where the data lives.
            (Some(_), Access::Read) if steps.is_empty() => FlowOutcome {
                succeeded: 1.0,
                cached: 1.0,
            },
            (Some(_), Access::Read) => self.read_cache(site, true, index, steps, inner),
            (Some(cache), Access::Write)
                if cache.policy != CachingPolicy::Aside || cache.invalidate =>
            {
                self.write_cache(index, cache.policy != CachingPolicy::Aside, inner);
                self.take_steps(index, steps, inner)
            }
            _ => self.take_steps(index, steps, inner),
        };
        let ignored = (1.0 - timely) * f64::from(system.is_optional(index, requests.operation));
        FlowOutcome {
            succeeded: timely * outcome.succeeded + ignored,
            ..outcome
        }
    }

    /// Adds the work of an arrow's target. Returns the fractions that it accepts, and that it gets to in time.
    fn arrive(&mut self, arrow: ArrowIndex, requests: RequestBatch) -> [f64; 2] {
        let system = self.system;
        let (index, timeout) = (
            system.graph.arrows[arrow].to,
            system.graph.arrows[arrow].call.timeout,
        );
        let region = system.target_region(index, requests.region);
        let entries = &system.routes[arrow].entries[region][requests.class()];
        let mut admitted = match &system.graph.boxes[index].behavior {
            BoxBehavior::Store(store) => {
                return system.per_table(index, requests).fold([1.0; 2], |all, it| {
                    let part = self.arrive_at_store(
                        arrow,
                        store,
                        it.scaled(system.demand(index, &it).calls),
                    );
                    [all[0] * part[0], all[1] * part[1]]
                });
            }
            BoxBehavior::Balancer(it) if it.role != BalancerRole::Proxy => return [1.0; 2],
            BoxBehavior::Queue(_) if system.lacks_brokers(index, region) => 0.0,
            BoxBehavior::Queue(_) => {
                self.pass_gate(RateGate::index(index, Access::Write), requests.count)
            }
            _ => 1.0,
        };
        if system.boxes[index].quotas.is_some() {
            admitted *= self.pass_limits(arrow, &requests.scaled(admitted));
        }
        self.add_work(entries, requests.task(), requests.count * admitted);
        [f64::INFINITY, timeout].map(|limit| {
            admitted
                * entries
                    .0
                    .iter()
                    .map(|it| it.1 * system.pools[it.0].timely_fraction(limit))
                    .sum::<f64>()
        })
    }

    fn arrive_at_store(
        &mut self,
        arrow: ArrowIndex,
        store: &StoreOptions,
        requests: RequestBatch,
    ) -> [f64; 2] {
        let system = self.system;
        let (index, protocol) = (
            system.graph.arrows[arrow].to,
            system.protocol(arrow, &requests),
        );
        let (model, region) = (
            &system.boxes[index],
            system.target_region(index, requests.region),
        );
        let (entries, is_write) = (
            &system.routes[arrow].entries[region][0],
            requests.access == Access::Write,
        );
        let (_, is_direct) = system.store_access(arrow, &requests);
        let mut admitted = f64::from(!(is_write && model.is_full()));
        if !is_direct || model.hardware.is_none() {
            // The entry node passes the item on, unless it is the right replica itself.
            let owners = if protocol.first == FirstReplica::Leader {
                1
            } else {
                store.replication
            };
            let nodes = system.graph.boxes[index].machines.nodes * system.cluster_regions(index);
            self.add_work(
                entries,
                MachineTask::Relay.for_demand(requests.demand()),
                admitted * requests.count * (1.0 - owners as f64 / nodes as f64),
            );
            admitted *= entries
                .0
                .iter()
                .map(|it| it.1 * f64::from(system.pools[it.0].is_up()))
                .sum::<f64>();
        }
        admitted *= self.pass_limits(arrow, &requests.scaled(admitted));
        if model.hardware.is_none() {
            return [admitted; 2];
        }
        let parts = if system.is_hottest_key(index, &requests) && !is_write {
            store.hot_split
        } else {
            1
        };
        let requests = requests.scaled(admitted * (parts * protocol.rounds) as f64);
        let demand = system.demand(index, &requests);
        let rest = match demand.table {
            Some(_) => (
                KeyRange::all(false),
                1.0 - demand.placed.iter().map(|it| it.1).sum::<f64>(),
            ),
            None => (requests.keys, 1.0),
        };
        let mut served = [0.0; 2];
        for &(keys, share) in demand.placed.iter().chain([&rest]).filter(|it| it.1 > 0.0) {
            let part = self.visit_clusters(
                arrow,
                store,
                RequestBatch {
                    keys,
                    ..requests.scaled(share)
                },
            );
            served = [0, 1].map(|it| served[it] + share * part[it]);
        }
        served.map(|it| it * admitted)
    }

    fn visit_clusters(
        &mut self,
        arrow: ArrowIndex,
        store: &StoreOptions,
        requests: RequestBatch,
    ) -> [f64; 2] {
        let (system, index) = (self.system, self.system.graph.arrows[arrow].to);
        let region = system.target_region(index, requests.region);
        let (is_zonal, is_direct) = system.store_access(arrow, &requests);
        let mut served = [0.0; 2];
        if is_zonal {
            let (sender, from) = if is_direct {
                (requests.caller, requests.region)
            } else {
                (index, region)
            };
            for (zone, share) in system.caller_zones(sender, from).0 {
                let part = self.visit_replicas(
                    arrow,
                    store,
                    Location { region, zone },
                    true,
                    requests.scaled(share),
                );
                served = [0, 1].map(|it| served[it] + share * part[it]);
            }
        } else {
            served =
                self.visit_replicas(arrow, store, Location { region, zone: 0 }, false, requests);
        }
        // With asynchronous replication, every region's cluster applies every write.
        if requests.access == Access::Write && system.cluster_regions(index) == 1 {
            for region in system.graph.regions_of(index).filter(|&it| it != region) {
                self.visit_replicas(
                    arrow,
                    store,
                    Location { region, zone: 0 },
                    false,
                    requests.scaled(served[0]),
                );
            }
        }
        served
    }

    fn visit_replicas(
        &mut self,
        arrow: ArrowIndex,
        store: &StoreOptions,
        from: Location,
        is_zonal: bool,
        requests: RequestBatch,
    ) -> [f64; 2] {
        let system = self.system;
        let (index, timeout) = (
            system.graph.arrows[arrow].to,
            system.graph.arrows[arrow].call.timeout,
        );
        let (protocol, site, task) = (
            system.protocol(arrow, &requests),
            system.site(index, from.region),
            requests.task(),
        );
        let is_write = requests.access == Access::Write;
        let working = protocol.working as f64
            + if is_write {
                0.0
            } else {
                system.boxes[index].hedged.value
            };
        let mut served = [0.0; 2];
        for (group, fraction) in site.groups.overlapping(requests.keys) {
            let replicas =
                site.groups
                    .serving_pools(group, &system.pools, protocol.allows_fallback);
            let live = LiveReplicas::new(&system.pools, replicas, protocol.first, from, is_zonal);
            let count = requests.count * fraction;
            live.distribute_requests(working, count, |pool, count| {
                self.add(LoadEffect::Work { pool, task }, count)
            });
            if is_write {
                let copies = count * live.count.saturating_sub(1) as f64 / protocol.rounds as f64;
                live.distribute_requests(1.0, copies, |pool, count| {
                    self.add(
                        LoadEffect::Work {
                            pool,
                            task: MachineTask::Copy.for_demand(requests.demand()),
                        },
                        count,
                    )
                });
            }
            if let Some(needed) = protocol.answers_needed(
                store,
                live.count,
                system.pools[group.replicas[0]].is_up(),
                site.has_majority,
            ) {
                for (served, limit) in served.iter_mut().zip([f64::INFINITY, timeout]) {
                    *served +=
                        fraction * live.timely_fraction(&system.pools, protocol, needed, limit);
                }
            }
        }
        served
    }

    /// Adds the work of a cache beside its caller. Returns its site, and the fraction of updates that it would fail.
    fn visit_cache(
        &mut self,
        arrow: ArrowIndex,
        kind: HopKind,
        requests: RequestBatch,
    ) -> (usize, f64) {
        let (system, index) = (self.system, self.system.graph.arrows[arrow].to);
        let site = system.site_index(index, system.target_region(index, requests.region));
        let (Some(cache), Some(options)) = (
            &system.sites[site].cache,
            system.graph.boxes[index].as_cache(),
        ) else {
            return (site, 0.0);
        };
        let shares = &cache.shares[requests.class()];
        let copies = if requests.keys.is_hot && kind != HopKind::Lookup {
            options.hot_copies
        } else {
            1
        };
        self.note_hop(arrow, kind, requests);
        self.add_work(shares, requests.task(), requests.count * copies as f64);
        self.add(
            LoadEffect::Served {
                site,
                access: requests.access,
            },
            requests.count * cache.reachable[requests.class()],
        );
        (
            site,
            shares
                .0
                .iter()
                .filter(|it| system.blocks_cache_update(it.0))
                .map(|it| it.1)
                .sum(),
        )
    }

    /// Counts lookups, and lets the box at `index` take `steps` for the misses. `has_arrived` is whether the cache has
    /// already accepted them.
    fn read_cache(
        &mut self,
        site: usize,
        has_arrived: bool,
        index: BoxIndex,
        steps: &[FlowStep],
        requests: RequestBatch,
    ) -> FlowOutcome {
        self.add(
            LoadEffect::CacheRead {
                site,
                missed: requests.missed,
                is_hot: requests.keys.is_hot,
            },
            requests.count,
        );
        let [hit_ratio, fetch_ratio] =
            self.system
                .lookup_ratios(site, requests.class(), has_arrived);
        let (hits, misses) = requests.look_up(site, hit_ratio);
        let fetched = self.take_steps(index, steps, misses.scaled((1.0 - hits) * fetch_ratio));
        FlowOutcome {
            succeeded: hits + (1.0 - hits) * fetched.succeeded,
            cached: hits + (1.0 - hits) * fetched.cached,
        }
    }

    /// Changes a cache's contents in every region.
    fn write_cache(&mut self, index: BoxIndex, stores: bool, requests: RequestBatch) {
        for region in self.system.graph.regions_of(index) {
            let site = self.system.site_index(index, region);
            self.add(
                LoadEffect::CacheWrite {
                    site,
                    stores,
                    is_delivered: requests.is_delivered,
                    is_hot: requests.keys.is_hot,
                },
                requests.count,
            );
        }
    }
}
