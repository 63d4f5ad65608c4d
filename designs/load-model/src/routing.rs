//! Where callers send their requests, and how soon they notice a failure.

use kvorum_design::{
    ArrowIndex, BalancerOptions, BalancerRole, BehaviorKind, BoxBehavior, BoxIndex, FlowStep,
    ManagedStore, StoreLayout,
};

use crate::batch::writes_per_message;
use crate::event::EventTarget;
use crate::gate::RateGate;
use crate::pauses::{deposed_fraction, removed_fraction};
use crate::pool::{Access, MachinePool, TrafficShares};
use crate::protocol::{RequestProtocol, failover_seconds};
use crate::repeats::RepeatedCalls;
use crate::system::LoadSystem;

/// The number of health checks that a server must miss before the load balancer removes it.
pub(crate) const MISSED_HEALTH_CHECKS: f64 = 2.0;
/// How long a server keeps calling a dead machine, in seconds. It matches a load balancer's default.
const SERVER_DETECTION_SECONDS: f64 = 4.0;

/// What the callers on one arrow know about its target.
#[derive(Debug)]
pub(crate) struct ArrowRoute {
    /// How long a machine is down before anyone notices, in seconds.
    detection: f64,
    /// The directory that the callers learn it from, and how often they ask.
    directory: Option<(BoxIndex, f64)>,
    /// Whether the callers find a store's replicas in a cached partition map.
    pub(crate) uses_map: bool,
    /// Whether the callers contact a store's replicas themselves.
    pub(crate) is_direct: bool,
    /// For each of the target's pools, the fraction of the callers that avoid it.
    pub(crate) known_down: Vec<f64>,
    /// For each region, the pools that get the ordinary keys and the hottest key. None do if all are known to be down.
    pub(crate) entries: Vec<[TrafficShares; 2]>,
    /// For each region, the fraction of the callers that believe some machine to be up.
    believed_up: Vec<f64>,
    /// If the target is a store, the protocols of each operation as a read and as a write.
    pub(crate) protocols: Vec<[RequestProtocol; 2]>,
    /// What a worker's batches leave of each operation's writes, for the ordinary keys and the hottest.
    pub(crate) writes_per_message: Vec<[f64; 2]>,
    pub(crate) repeats: RepeatedCalls,
    /// The fractions of the calls that fail because a pause gets a machine removed, or a leader deposed.
    pub(crate) removed: f64,
    pub(crate) deposed: f64,
    /// The sampled calls so far, and those that succeeded only after their timeout.
    pub(crate) calls: f64,
    pub(crate) late_calls: f64,
    /// The dashed calls of each operation that have failed.
    pub(crate) dropped: Vec<f64>,
}

impl ArrowRoute {
    pub(crate) fn new(system: &LoadSystem<'_>, arrow: ArrowIndex) -> Self {
        let graph = system.graph;
        let (from, to) = (graph.arrows[arrow].from, graph.arrows[arrow].to);
        let (source, store) = (&graph.boxes[from], graph.boxes[to].as_store());
        let resolved = graph
            .operations
            .iter()
            .flat_map(|it| &it.flows[from])
            .filter_map(|step| match step {
                FlowStep::Resolve(it) => Some(graph.arrows[*it].to),
                _ => None,
            });
        let guides = [from].into_iter().chain(resolved).filter_map(|index| {
            match &graph.boxes[index].behavior {
                BoxBehavior::Balancer(options) => Some((index, options)),
                _ => None,
            }
        });
        let is_map = |it: &BalancerOptions| {
            it.role == BalancerRole::Map && store.is_some_and(|it| it.managed == ManagedStore::None)
        };
        let guide = guides.min_by_key(|it| !is_map(it.1));
        let uses_map = guide.is_some_and(|it| is_map(it.1))
            || store.is_some_and(|it| it.has_partition_map && it.managed == ManagedStore::None);
        let detection = match (guide, store) {
            (_, Some(store)) if uses_map => failover_seconds(store),
            (Some((_, options)), _) => MISSED_HEALTH_CHECKS * options.health_check,
            _ if source.kind() == BehaviorKind::Client
                && graph.boxes[to].kind() != BehaviorKind::Queue =>
            {
                f64::INFINITY
            }
            _ => SERVER_DETECTION_SECONDS,
        };
        Self {
            detection,
            directory: guide
                .filter(|it| it.1.role != BalancerRole::Proxy)
                .map(|(index, it)| (index, it.refresh)),
            uses_map,
            is_direct: uses_map
                || matches!(&source.behavior, BoxBehavior::Service(it) if it.coordinates),
            known_down: vec![0.0; system.boxes[to].pools.len()],
            entries: Vec::new(),
            believed_up: Vec::new(),
            writes_per_message: writes_per_message(system, arrow),
            repeats: RepeatedCalls::new(system, arrow),
            removed: removed_fraction(graph, arrow),
            deposed: deposed_fraction(&graph.boxes[to]),
            calls: 0.0,
            late_calls: 0.0,
            dropped: vec![0.0; graph.operations.len()],
            protocols: RequestProtocol::for_arrow(graph, arrow),
        }
    }
}

#[derive(Debug, Default)]
pub(crate) struct RegionHealth {
    /// How long each region has been down, in seconds.
    pub(crate) down_for: Vec<Option<f64>>,
    /// The region whose stores are active, as opposed to standbys.
    home: usize,
    /// Whether every store has standbys, so that the other regions serve no users.
    is_passive: bool,
    /// The regions that serve each region's users.
    pub(crate) served_by: Vec<TrafficShares>,
}

impl RegionHealth {
    pub(crate) fn new(system: &LoadSystem<'_>) -> Self {
        let mut are_standbys = system
            .reached_boxes()
            .filter_map(|(_, it)| {
                Some(it.as_store()?.layout == StoreLayout::Standby && it.common.region.is_none())
            })
            .peekable();
        let is_passive = are_standbys.peek().is_some() && are_standbys.all(|it| it);
        Self {
            down_for: vec![None; system.graph.regions.count],
            is_passive,
            ..Self::default()
        }
    }

    fn redirect_users(&mut self, failover: f64) {
        let seems_up = |region: &usize| self.down_for[*region].is_none_or(|time| time < failover);
        let all = 0..self.down_for.len();
        // A promoted standby stays in charge when the old region returns.
        self.home = (self.home..all.end)
            .chain(0..self.home)
            .find(seems_up)
            .unwrap_or(self.home);
        let serves = |users: usize, region: usize| match self.is_passive {
            true => region == self.home,
            false if seems_up(&users) || !seems_up(&self.home) => region == users,
            false => seems_up(&region),
        };
        self.served_by = all
            .clone()
            .map(|users| {
                TrafficShares::new(all.clone().map(|it| (it, f64::from(serves(users, it)))))
            })
            .collect();
    }
}

impl LoadSystem<'_> {
    /// Applies the faults that are in progress.
    pub(crate) fn apply_faults(&mut self, now: f64, step: f64) {
        let mut has_outage = false;
        for pool in self.pools.iter_mut().filter(|it| !it.events.is_empty()) {
            has_outage |= !pool.is_up();
            pool.apply_events(&self.events, now, step);
            has_outage |= !pool.is_up();
        }
        for (region, down_for) in self.regions.down_for.iter_mut().enumerate() {
            let is_down = self.events.iter().any(|it| {
                it.target == EventTarget::Region(region) && it.is_outage() && it.is_active(now)
            });
            has_outage |= is_down || down_for.is_some();
            *down_for = is_down.then(|| down_for.map_or(0.0, |time| time + step));
        }
        if has_outage {
            self.update_routes(step);
        }
    }

    pub(crate) fn update_routes(&mut self, step: f64) {
        let graph = self.graph;
        self.regions.redirect_users(graph.regions.failover);
        (0..graph.arrows.len()).for_each(|arrow| self.update_route(arrow, step));
        for (index, each) in graph.boxes.iter().enumerate() {
            let pools = &self.pools[self.boxes[index].pools.clone()];
            let spans_regions = self.cluster_regions(index) > 1;
            for region in graph.regions_of(index) {
                let cluster = pools
                    .iter()
                    .filter(|it| spans_regions || it.location.region == region);
                let site = self.site_index(index, region);
                self.sites[site].has_majority = cluster
                    .map(|it| {
                        if it.is_up() {
                            it.machines
                        } else {
                            -it.machines
                        }
                    })
                    .sum::<f64>()
                    > 0.0;
            }
            if let BoxBehavior::Limiter(limiter) = &each.behavior {
                let counters = if limiter.is_local {
                    pools
                        .iter()
                        .filter(|it| it.is_up())
                        .map(|it| it.machines)
                        .sum()
                } else {
                    1.0
                };
                self.gates[RateGate::index(index, Access::Write)].capacity =
                    limiter.limit * counters;
            }
        }
    }

    fn update_route(&mut self, arrow: ArrowIndex, step: f64) {
        let (graph, route) = (self.graph, &mut self.routes[arrow]);
        let range = self.boxes[graph.arrows[arrow].to].pools.clone();
        let mut has_changed = route.entries.is_empty();
        for (known, pool) in route.known_down.iter_mut().zip(&self.pools[range.clone()]) {
            let learned = route.directory.map_or(1.0, |(index, refresh)| {
                // The directory of another region takes over only if this whole region is down.
                let is_asked = |it: &MachinePool| {
                    it.location.region == pool.location.region
                        || self.regions.down_for[pool.location.region].is_some()
                        || graph.boxes[index].common.region.is_some()
                };
                step / refresh
                    * f64::from(
                        self.pools[self.boxes[index].pools.clone()]
                            .iter()
                            .any(|it| it.is_up() && is_asked(it)),
                    )
            });
            let is_detected = pool.down_for.is_some_and(|time| time >= route.detection);
            let now = if is_detected {
                (*known + learned).min(1.0)
            } else {
                0.0
            };
            has_changed |= core::mem::replace(known, now) != now;
        }
        if !has_changed {
            return;
        }
        (route.entries, route.believed_up) = (Vec::new(), Vec::new());
        for region in 0..graph.regions.count {
            let pools = range
                .clone()
                .zip(&route.known_down)
                .filter(|it| self.pools[it.0].location.region == region);
            route
                .believed_up
                .push(pools.clone().map(|it| 1.0 - it.1).fold(0.0, f64::max));
            let weights =
                pools.map(|(pool, known)| (pool, self.pools[pool].machines * (1.0 - known)));
            let is_cache = graph.target(arrow).kind() == BehaviorKind::Cache;
            let hot = TrafficShares::new(
                weights
                    .clone()
                    .filter(|it| is_cache && self.pools[it.0].has_hot_key),
            );
            let all = TrafficShares::new(weights);
            route
                .entries
                .push([all.clone(), if hot.0.is_empty() { all } else { hot }]);
        }
    }

    /// Returns the region in which a box handles a request from `region`.
    pub(crate) fn target_region(&self, index: BoxIndex, region: usize) -> usize {
        let each = &self.graph.boxes[index];
        match (each.common.region, each.as_store()) {
            (Some(only), _) => only - 1,
            (_, Some(store)) if store.layout == StoreLayout::Standby => self.regions.home,
            _ => region,
        }
    }

    /// Divides requests among some arrows. DNS sends users to their own region while it has a healthy target.
    pub(crate) fn choose_shares(&self, arrows: &[ArrowIndex], region: usize) -> TrafficShares {
        let graph = self.graph;
        let target_region = |arrow: ArrowIndex| self.target_region(graph.arrows[arrow].to, region);
        let weight = |arrow: ArrowIndex| {
            graph.arrows[arrow].options.fan_out
                * self.routes[arrow].believed_up[target_region(arrow)]
        };
        let stays = arrows.iter().any(|&it| {
            self.routes[it].directory.is_some() && target_region(it) == region && weight(it) > 0.0
        });
        TrafficShares::new(
            arrows
                .iter()
                .filter(|&&it| !stays || target_region(it) == region)
                .map(|&it| (it, weight(it))),
        )
    }

    /// Returns the zones that a box's requests come from.
    pub(crate) fn caller_zones(&self, index: BoxIndex, region: usize) -> TrafficShares {
        let machines = |zone| match self.boxes[index].hardware {
            Some(_) => self
                .pools_at(index, region)
                .filter(|it| it.is_up() && it.location.zone == zone)
                .map(|it| it.machines)
                .sum(),
            None => 1.0,
        };
        TrafficShares::new(
            self.graph.boxes[index]
                .zones()
                .map(|zone| (zone, machines(zone))),
        )
    }
}
