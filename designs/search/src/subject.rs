//! What one series of runs tests: a claim, one client's operation, and the reads that should see it.

use kvorum_design::SystemGuarantee::*;
use kvorum_design::{
    ArrowIndex, AvailableTo, BehaviorKind, BoxIndex, DataRole, DesignGraph, FlowStep,
    GraphOperation, OperationEffect, ReplicaLevel, StoreArchitecture, StoreLayout, StoreOptions,
    SystemClaim, arrows_of_steps,
};

use crate::executor::{Millis, millis};
use crate::indexes::separate_indexes;
use crate::network::{BoxServer, DELIVERY_TIMEOUT};
use crate::scale::StoreSize;
use crate::search::FaultRules;
use crate::shared_runs::simulation_hash;
use crate::stores::REQUEST_TIMEOUT;

/// The most combinations of choices between arrows that a search follows.
const ROUTES_MAX: usize = 64;

/// A client, and an operation that it sends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct RequestSource {
    pub(crate) client: BoxIndex,
    pub(crate) operation: usize,
}

impl RequestSource {
    fn all(graph: &DesignGraph, operation: usize) -> impl Iterator<Item = Self> {
        let clients = graph.operations[operation].clients.iter();
        clients.map(move |&(client, _)| Self { client, operation })
    }

    pub(crate) fn arrows(&self, graph: &DesignGraph) -> Vec<ArrowIndex> {
        graph.arrows_used(self.operation, &[self.client])
    }
}

pub(crate) struct SearchSubject {
    pub(crate) graph: DesignGraph,
    pub(crate) claim: SystemClaim,
    pub(crate) rules: FaultRules,
    pub(crate) source: RequestSource,
    pub(crate) readers: Vec<RequestSource>,
    /// The other writes that overwrite the same data, but along a different path.
    pub(crate) rivals: Vec<RequestSource>,
    /// Whether writes are increments, so that a value shows how often each one was applied.
    pub(crate) counts: bool,
    pub(crate) arrows: Vec<ArrowIndex>,
    /// The simulated servers of each box. A box that the requests don't reach has none.
    pub(crate) servers: Vec<Vec<BoxServer>>,
    /// Whether the tested operation can reach each box.
    pub(crate) is_written: Vec<bool>,
    /// The caches that reads fill, starting with the one nearest to the clients.
    pub(crate) layers: Vec<BoxIndex>,
    pub(crate) zones: usize,
    /// Subjects with the same hash get the same history from the same plan.
    pub(crate) simulation_hash: u64,
}

/// What a request does if it makes one particular series of choices.
#[derive(Default)]
pub(crate) struct RequestRoute {
    pub(crate) arrows: Vec<ArrowIndex>,
    layers: Vec<BoxIndex>,
    /// The stores, and the boxes at which a message's path ends.
    destinations: Vec<BoxIndex>,
    /// The caches that keep a write.
    caches: Vec<BoxIndex>,
}

impl RequestRoute {
    pub(crate) fn new(graph: &DesignGraph, source: RequestSource, number: usize) -> Self {
        let (mut route, flows) = (Self::default(), &graph.operations[source.operation].flows);
        route.follow(graph, flows, &flows[source.client], number, false);
        route
    }

    fn follow(
        &mut self,
        graph: &DesignGraph,
        flows: &[Vec<FlowStep>],
        steps: &[FlowStep],
        number: usize,
        is_async: bool,
    ) {
        for step in steps {
            let (arrow, number, is_async) = match step {
                FlowStep::Call(arrow) => (*arrow, number, is_async),
                FlowStep::Send(arrow) => (*arrow, number, true),
                FlowStep::Choose(all) => (all[number % all.len()], number / all.len(), is_async),
                _ => {
                    match step {
                        FlowStep::Parallel(steps) => {
                            self.follow(graph, flows, steps, number, is_async)
                        }
                        FlowStep::Deliver(step) => {
                            self.follow(graph, flows, core::slice::from_ref(step), number, true)
                        }
                        FlowStep::Lookup(arrow, steps) => {
                            self.layers.push(graph.arrows[*arrow].to);
                            self.follow(graph, flows, steps, number, is_async);
                        }
                        FlowStep::UpdateCache(arrow, true) => {
                            self.caches.push(graph.arrows[*arrow].to)
                        }
                        _ => {}
                    }
                    continue;
                }
            };
            let to = graph.arrows[arrow].to;
            self.arrows.push(arrow);
            match (graph.boxes[to].kind(), ends_path(&flows[to])) {
                (BehaviorKind::Cache, true) => self.caches.push(to),
                (BehaviorKind::Cache, false) => self.layers.push(to),
                (BehaviorKind::Store, _) | (BehaviorKind::Queue, true) => {
                    self.destinations.push(to)
                }
                (_, true) if is_async => self.destinations.push(to),
                _ => {}
            }
            self.follow(graph, flows, &flows[to], number, is_async);
        }
    }

    /// Returns the boxes that should end up with a write.
    pub(crate) fn holders(&self) -> &[BoxIndex] {
        if self.destinations.is_empty() {
            &self.caches
        } else {
            &self.destinations
        }
    }
}

/// Returns the numbers of some routes that together follow every arrow of a source, or `None` if there are too many.
pub(crate) fn covering_routes(graph: &DesignGraph, source: RequestSource) -> Option<Vec<usize>> {
    let mut missing = source.arrows(graph);
    let flows = &graph.operations[source.operation].flows;
    missing.retain(|arrow| {
        let is_choice = |it: &FlowStep| matches!(it, FlowStep::Choose(all) if all.contains(arrow));
        any_step(&flows[graph.arrows[*arrow].from], &is_choice)
    });
    let mut routes = Vec::new();
    for number in 0..ROUTES_MAX {
        let (route, before) = (RequestRoute::new(graph, source, number), missing.len());
        missing.retain(|it| !route.arrows.contains(it));
        routes.extend((number == 0 || missing.len() < before).then_some(number));
        if missing.is_empty() {
            return Some(routes);
        }
    }
    None
}

/// Returns whether a box passes nothing on. A worker that only records its status does the work itself.
pub(crate) fn ends_path(steps: &[FlowStep]) -> bool {
    steps.iter().all(|it| matches!(it, FlowStep::Count(_)))
}

fn any_step(steps: &[FlowStep], matches: &dyn Fn(&FlowStep) -> bool) -> bool {
    steps.iter().any(|step| match step {
        FlowStep::Parallel(steps) | FlowStep::Lookup(_, steps) => any_step(steps, matches),
        FlowStep::Deliver(step) => matches(step),
        _ => matches(step),
    })
}

impl SearchSubject {
    /// Returns one subject for each client, and each operation or event, that the claim is about.
    pub(crate) fn all(graph: &DesignGraph, claim: &SystemClaim, rules: &FaultRules) -> Vec<Self> {
        // A run has one key, so a box with other data would pass for a copy of it.
        let mut own = graph.clone();
        own.remove_side_steps(match claim.guarantee {
            Available(_) | MinorityRejects | Limited(_) => DataRole::Consulted,
            AtLeastOnce | ExactlyOnce => DataRole::Event,
            Durable | OneWinner => DataRole::Home,
            _ => DataRole::Derived,
        });
        separate_indexes(&mut own, claim.guarantee);
        let mut subjects = Self::for_operations(&own, claim, rules);
        for operation in 0..graph.operations.len() {
            if claim.is_about_event(&graph.operations, operation)
                && let Some(mut view) = graph.with_event_as_write(operation)
            {
                separate_indexes(&mut view, claim.guarantee);
                let events = Self::for_operations(&view, claim, rules).into_iter();
                subjects.extend(events.filter(|it| it.source.operation == operation));
            }
        }
        subjects
    }

    fn for_operations(graph: &DesignGraph, claim: &SystemClaim, rules: &FaultRules) -> Vec<Self> {
        let data = |it: &RequestSource| &graph.operations[it.operation].pattern.data;
        let operations = 0..graph.operations.len();
        let all = Vec::from_iter(operations.flat_map(|it| RequestSource::all(graph, it)));
        let effect = |it: &RequestSource| graph.operations[it.operation].effect;
        let is_named = |it: &RequestSource| claim.is_about(&graph.operations, it.operation);
        let targets = |it: &RequestSource| graph.targets(it.operation, &[it.client]);
        let named = || all.iter().copied().filter(is_named);
        let (mut readers, mut sources): (Vec<_>, Vec<_>) =
            named().partition(|it| effect(it) == OperationEffect::Read);
        if matches!(claim.guarantee, Available(_) | Limited(_)) {
            sources = named().collect();
        }
        prefer(&mut sources, &|it| match claim.guarantee {
            StaysDeleted => effect(it) == OperationEffect::Delete,
            OneWinner => effect(it) == OperationEffect::Take,
            // If a limiter guards an operation, no client may send that operation around it.
            Limited(_) => all
                .iter()
                .filter(|other| other.operation == it.operation)
                .flat_map(targets)
                .any(|it| graph.boxes[it].kind() == BehaviorKind::Limiter),
            _ => true,
        });
        readers.retain(|_| claim.guarantee.needs_reads());
        let shares_data = |reader: &RequestSource, source: &RequestSource| {
            let written = targets(source);
            let mut read = targets(reader).into_iter();
            data(reader) == data(source)
                && read.any(|it| written.contains(&it) && graph.boxes[it].kind().holds_values())
        };
        let is_only_about_reads = claim.guarantee.is_read_consistency();
        let is_seen = |source: &RequestSource| readers.iter().any(|it| shares_data(it, source));
        let seen = Vec::from_iter(sources.iter().filter(|it| is_seen(it)).map(data));
        sources.retain(|source| {
            let is_wanted = readers.is_empty() || readers.iter().any(|it| data(it) == data(source));
            !is_only_about_reads || is_seen(source) || is_wanted && !seen.contains(&data(source))
        });
        let subject = |source| {
            let (mut all, mut readers) = (all.clone(), readers.clone());
            all.retain(|it| data(it) == data(&source));
            readers.retain(|it| all.contains(it));
            prefer(&mut readers, &|it| shares_data(it, &source));
            readers.retain(|it| is_only_about_reads || shares_data(it, &source));
            // A read that the claim doesn't name can still fill a cache for one that it does, so it goes first.
            let layers: Vec<BoxIndex> = readers
                .iter()
                .flat_map(|&it| RequestRoute::new(graph, it, 0).layers)
                .collect();
            let fills = |it: &RequestSource| {
                effect(it) == OperationEffect::Read
                    && !is_named(it)
                    && targets(it).iter().any(|it| layers.contains(it))
            };
            readers.splice(..0, all.iter().copied().filter(fills));
            let needs_same_stores = is_only_about_reads
                || matches!(claim.guarantee, StoresAgree | EventuallyConsistent);
            let overwrites = |it: &RequestSource| match claim.guarantee {
                OneWinner => effect(it) == effect(&source),
                StaysDeleted => effect(it) != OperationEffect::Read,
                guarantee if needs_same_stores || guarantee == Ordered => {
                    is_named(it)
                        && matches!(effect(it), OperationEffect::Put | OperationEffect::Delete)
                }
                _ => false,
            };
            let holders = |it: RequestSource| RequestRoute::new(graph, it, 0).destinations;
            let is_related = |it: &RequestSource| match needs_same_stores {
                true => holders(source).iter().all(|own| holders(*it).contains(own)),
                false => claim.guarantee == OneWinner || shares_data(it, &source),
            };
            let rivals = all.iter().copied().filter(|it| {
                overwrites(it)
                    && overwrites(&source)
                    && is_related(it)
                    && targets(it) != targets(&source)
            });
            Self::new(graph, claim, rules, source, readers, rivals.collect())
        };
        sources.into_iter().map(subject).collect()
    }

    fn new(
        graph: &DesignGraph,
        claim: &SystemClaim,
        rules: &FaultRules,
        source: RequestSource,
        readers: Vec<RequestSource>,
        rivals: Vec<RequestSource>,
    ) -> Self {
        let graph = &without_unobserved_deliveries(graph, claim, source, &readers);
        let mut arrows = source.arrows(graph);
        arrows.extend(rivals.iter().flat_map(|it| it.arrows(graph)));
        let is_written = (0..graph.boxes.len())
            .map(|index| arrows.iter().any(|&it| graph.arrows[it].to == index))
            .collect();
        arrows.extend(readers.iter().flat_map(|it| it.arrows(graph)));
        arrows.sort_unstable();
        arrows.dedup();
        let mut layers = Vec::new();
        for reader in graph.reads().flat_map(|it| RequestSource::all(graph, it)) {
            for route in covering_routes(graph, reader).unwrap_or_default() {
                for layer in RequestRoute::new(graph, reader, route).layers {
                    layers.extend((!layers.contains(&layer)).then_some(layer));
                }
            }
        }
        let counts = match claim.guarantee {
            AtLeastOnce | ExactlyOnce => true,
            Ordered | StaysDeleted | OneWinner | Expires(_) => false,
            Available(_) | MinorityRejects | Limited(_) => false,
            _ => graph.operations[source.operation].accumulates(),
        };
        let zones = arrows.iter().map(|&it| graph.target(it).zones().end).max();
        let mut subject = Self {
            graph: graph.clone(),
            claim: claim.clone(),
            rules: rules.clone(),
            source,
            readers,
            rivals,
            counts,
            arrows,
            servers: Vec::new(),
            is_written,
            layers,
            zones: zones.unwrap_or(1),
            simulation_hash: 0,
        };
        subject.servers = (0..graph.boxes.len())
            .map(|it| subject.place_servers(it))
            .collect();
        subject.simulation_hash = simulation_hash(&subject);
        subject
    }

    /// Scales a box down to the fewest servers with which it behaves as the whole box would.
    fn place_servers(&self, index: BoxIndex) -> Vec<BoxServer> {
        let (graph, each) = (&self.graph, &self.graph.boxes[index]);
        let arrows = || self.arrows.iter().copied();
        let is_used =
            arrows().any(|it| graph.arrows[it].from == index || graph.arrows[it].to == index);
        if !is_used || each.as_cache().is_some_and(|it| it.is_local) {
            return Vec::new();
        }
        let (regions, mut zones, mut nodes) =
            (graph.regions_of(index), each.zones(), each.machines.nodes);
        let mut enough = zones.len().max(3);
        match (each.kind(), self.claim.guarantee) {
            (BehaviorKind::Client, _) if each.common.zone.is_none() => {
                (zones, nodes, enough) = (0..self.zones, usize::MAX, self.zones.max(3))
            }
            (BehaviorKind::Limiter, Limited(times)) => enough = enough.max(times as usize + 1),
            _ => {}
        }
        let in_turn = (0..enough.min(nodes)).map(|it| it % zones.len());
        let layout = match self.store_size(index) {
            Some(size) if self.spans_regions(index) => {
                let server = |slot| BoxServer {
                    index,
                    slot,
                    region: slot % regions.len(),
                    zone: zones.start + slot / regions.len() % zones.len(),
                };
                return (0..size.options.replication).map(server).collect();
            }
            Some(size) => size.scale_down(0),
            None => in_turn.collect(),
        };
        let first_zone = zones.start;
        let in_region = |region| {
            layout
                .iter()
                .enumerate()
                .map(move |(slot, zone)| BoxServer {
                    index,
                    slot,
                    region,
                    zone: first_zone + zone,
                })
        };
        regions.flat_map(in_region).collect()
    }

    /// Returns the full size of a box, if it is a store.
    pub(crate) fn store_size(&self, index: BoxIndex) -> Option<StoreSize<'_>> {
        let (graph, each) = (&self.graph, &self.graph.boxes[index]);
        let quorum = |operation: usize| {
            let inputs = (self.arrows.iter()).filter(|&&it| graph.arrows[it].to == index);
            let counts = inputs.map(|&arrow| match graph.level(arrow, operation) {
                Some(ReplicaLevel::Count(count)) => count,
                _ => 1,
            });
            counts.max().unwrap_or(1)
        };
        let write_quorum = quorum(self.source.operation);
        Some(StoreSize {
            options: each.as_store()?,
            nodes: each.machines.nodes,
            zones: each.zones().len(),
            write_quorum,
            largest_quorum: graph.reads().map(quorum).fold(write_quorum, usize::max),
        })
    }

    /// Returns whether two subjects would have the same runs, because their operations differ only in name.
    pub(crate) fn is_equivalent(&self, other: &Self) -> bool {
        let (graph, [a, b]) = (&self.graph, [self, other].map(|it| it.source.operation));
        let shape = |it: &Self| {
            let operation = &it.graph.operations[it.source.operation];
            let counted = it.counts.then_some(operation.effect);
            let effect = (it.ends_with_delete(), it.takes(), counted);
            (it.source.client, effect, operation.is_read())
        };
        let has_same_level =
            |&it: &ArrowIndex| graph.level_name(it, a) == other.graph.level_name(it, b);
        shape(self) == shape(other)
            && graph.operations[a].pattern.data == other.graph.operations[b].pattern.data
            && graph.operations[a].flows == other.graph.operations[b].flows
            && self.arrows.iter().all(has_same_level)
    }

    /// Returns whether a store splits the tested value over several keys. The parts of a count or a set need no order, so
    /// each of them behaves like the whole.
    pub(crate) fn splits_value(&self, index: BoxIndex) -> bool {
        use OperationEffect::{Add, Count, Delete};
        let merges = |effect| matches!(effect, Add | Count);
        let (operations, store) = (&self.graph.operations, self.graph.boxes[index].as_store());
        let effect = operations[self.source.operation].effect;
        let is_merged = self.counts
            || merges(effect)
            || effect == Delete && operations.iter().any(|it| merges(it.effect));
        !is_merged && store.is_some_and(|it| it.hot_split > 1)
    }

    /// Returns whether the writes succeed only if the key has no value.
    pub(crate) fn takes(&self) -> bool {
        self.claim.guarantee == OneWinner || self.keeps_effect(OperationEffect::Take)
    }

    /// Returns whether the claim names a put of which only one may win, which makes it a compare-and-set.
    pub(crate) fn is_conditional_put(&self) -> bool {
        self.claim.guarantee == OneWinner
            && self.claim.operations == [self.source.operation]
            && self.operation().effect == OperationEffect::Put
    }

    /// Returns whether the tested operation has this effect in a run. Claims about order and agreement need plain puts.
    fn keeps_effect(&self, effect: OperationEffect) -> bool {
        let guarantee = self.claim.guarantee;
        self.graph.operations[self.source.operation].effect == effect
            && (guarantee == Durable || guarantee.is_read_consistency())
    }

    /// Returns whether a run's last write is a delete. The writes before it then create the item.
    pub(crate) fn ends_with_delete(&self) -> bool {
        self.claim.guarantee == StaysDeleted || self.keeps_effect(OperationEffect::Delete)
    }

    /// Returns whether a zone has most of the nodes of every store, so that it isn't the minority if it is cut off.
    pub(crate) fn has_most_replicas(&self, zone: usize) -> bool {
        let mut stores = self.graph.boxes_of_kind(BehaviorKind::Store);
        stores.retain(|&it| !self.servers[it].is_empty());
        let is_inside = |it: &&BoxServer| (it.region, it.zone) == (0, zone);
        let has_most = |all: &[BoxServer]| 2 * all.iter().filter(is_inside).count() > all.len();
        !stores.is_empty() && stores.iter().all(|&it| has_most(&self.servers[it]))
    }

    /// Returns whether a store may compare timestamps to order the tested writes.
    pub(crate) fn may_use_clocks(&self, index: BoxIndex) -> bool {
        // A single copy applies its writes in the order in which they arrive, unless the store asks for wall clocks.
        let compares_copies = self.graph.boxes[index].as_store().is_some_and(|it| {
            it.architecture == StoreArchitecture::Leaderless
                && (it.replication > 1 || it.conflict.as_deref() == Some("lww-wall"))
        });
        compares_copies || self.splits_value(index) || self.has_regional_copies(index)
    }

    /// Returns how long a caller waits. A run's messages are slower than real ones, so a timeout has a minimum here, and
    /// the load run judges latency.
    pub(crate) fn timeout(&self, arrow: ArrowIndex) -> Millis {
        let has_regions = self.graph.regions.count > 1;
        // A leaderless store may wait out its own timeout before it tries another replica. A caller that gave up first would
        // never see the acknowledgment, which would hide a lost write.
        let mut stores = self.graph.boxes.iter().filter_map(|it| it.as_store());
        let outlasts_store = self.graph.target(arrow).as_cache().is_none()
            && stores
                .any(|it| it.architecture == StoreArchitecture::Leaderless && it.replication > 1);
        let least = match has_regions || outlasts_store {
            true => REQUEST_TIMEOUT + 100,
            false => 100,
        };
        match self.graph.source(arrow).kind() {
            BehaviorKind::Queue | BehaviorKind::Store => DELIVERY_TIMEOUT,
            _ => millis(self.graph.arrows[arrow].call.timeout).max(least),
        }
    }

    pub(crate) fn spans_regions(&self, index: BoxIndex) -> bool {
        self.graph.boxes[index]
            .as_store()
            .is_some_and(|it| it.layout == StoreLayout::Consensus)
    }

    /// Returns whether a store has a cluster in each region, with asynchronous replication between them.
    pub(crate) fn has_regional_copies(&self, index: BoxIndex) -> bool {
        self.graph.regions_of(index).len() > 1 && !self.spans_regions(index)
    }

    /// Returns the servers that form one cluster with `server`.
    pub(crate) fn peers(&self, server: BoxServer) -> impl Iterator<Item = BoxServer> + Clone {
        let spans_regions = self.spans_regions(server.index);
        self.servers[server.index]
            .iter()
            .copied()
            .filter(move |it| spans_regions || it.region == server.region)
    }

    pub(crate) fn kind(&self, server: BoxServer) -> BehaviorKind {
        self.graph.boxes[server.index].kind()
    }

    pub(crate) fn store(&self, index: BoxIndex) -> Option<&StoreOptions> {
        self.graph.boxes[index].as_store()
    }

    /// Returns the operation that the runs test.
    pub(crate) fn operation(&self) -> &GraphOperation {
        &self.graph.operations[self.source.operation]
    }

    /// Returns every server that can fail.
    pub(crate) fn machines(&self) -> impl Iterator<Item = BoxServer> {
        let servers = self.servers.iter().flatten().copied();
        servers.filter(|&it| self.kind(it) != BehaviorKind::Client)
    }
}

/// If a claim is only about what clients see, removes each delivery that leads to nothing that they read. No request
/// waits for a delivery, and each has its own subscription, so running those couldn't change the result.
fn without_unobserved_deliveries(
    graph: &DesignGraph,
    claim: &SystemClaim,
    source: RequestSource,
    readers: &[RequestSource],
) -> DesignGraph {
    let (mut pruned, guarantee) = (graph.clone(), claim.guarantee);
    let needs_consumers = guarantee == Available(AvailableTo::MajorityAndConsumers);
    if guarantee.is_read_consistency() || guarantee.is_about_responses() && !needs_consumers {
        let target = |arrow: ArrowIndex| graph.arrows[arrow].to;
        let read = Vec::from_iter(readers.iter().flat_map(|it| it.arrows(graph)).map(target));
        let is_observed = |step: &FlowStep| {
            let arrows = arrows_of_steps(core::slice::from_ref(step));
            let first = Vec::from_iter(arrows.into_iter().map(target));
            let later = graph.targets(source.operation, &first);
            later.iter().chain(&first).any(|it| read.contains(it))
        };
        let flows = &mut pruned.operations[source.operation].flows;
        for (each, steps) in graph.boxes.iter().zip(flows) {
            steps.retain(|it| !each.kind().has_log() || is_observed(it));
        }
    }
    pruned
}

/// Keeps only the sources that match, unless none does.
fn prefer(sources: &mut Vec<RequestSource>, matches: &dyn Fn(&RequestSource) -> bool) {
    if sources.iter().any(matches) {
        sources.retain(matches);
    }
}
