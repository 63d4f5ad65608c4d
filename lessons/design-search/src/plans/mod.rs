//! Derives the runs of a search from the graph: which requests to send, and which faults to inject between them.

mod background;

use kvorum_design::internal::{
    BehaviorKind, BoxBehavior, BoxIndex, ReplicaLevel, StoreArchitecture,
};

use crate::claim::{ClaimScope, SystemGuarantee};
use crate::executor::{Millis, millis};
use crate::faults::FaultDomain::{self, Everything, Region, Servers, Zone};
use crate::faults::LastingFault::{self, Crash, CutArrow, Destroy, Isolate, Skew};
use crate::faults::MessageFault;
use crate::interpreter::{FlowCall, KeyWrite, SCALED_LIMIT, WriteEffect};
use crate::network::{BoxServer, MessageSite, STALL};
use crate::subject::{RequestRoute, RequestSource, SearchSubject};

/// How long before a copy expires another cache takes it over.
const REFILL_MARGIN: Millis = 400;

#[derive(Clone, Debug, PartialEq)]
pub(crate) enum PlanAction {
    /// Sends a request after the earlier ones have ended, or together with the previous one if the flag is set.
    Send(FlowCall, bool),
    Inject(LastingFault),
    FailOver,
    Heal,
    /// Waits until all background work has finished.
    Drain,
    /// Ends the preparation, which a story leaves out.
    Begin,
    /// Evicts the key from this many layers of caches, starting with the outermost.
    Evict(usize),
    /// Waits until this box has accepted a write, and has yet to pass it on.
    Reach(BoxIndex),
    /// Waits until this store has acknowledged the last write, if it does so soon.
    Arrive(BoxIndex),
    /// Waits until this long after the last write.
    AfterWrite(Millis),
    /// Waits until the caches' TTLs have passed.
    Expire,
    /// Reads the stored state.
    Inspect,
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct RunPlan {
    /// The ID of the kind of fault, such as `zone`.
    pub(crate) fault: &'static str,
    pub(crate) actions: Vec<PlanAction>,
    pub(crate) trap: Option<(MessageSite, MessageFault)>,
    /// The route that every write takes.
    pub(crate) route: usize,
}

/// A user, and the lane that selects the servers for that user's request.
type Sender = (BoxServer, usize);

/// Plans the runs in which the writes take one route.
#[derive(Clone, Copy)]
pub(crate) struct RunPlanner<'a> {
    pub(crate) subject: &'a SearchSubject,
    pub(crate) route: usize,
    /// The routes of the tested operation, and then those of each reader.
    pub(crate) routes: &'a [Vec<usize>],
}

impl<'a> RunPlanner<'a> {
    fn guarantee(self) -> SystemGuarantee {
        self.subject.claim.guarantee
    }

    /// Returns enough senders to use every user of a client and every server of the boxes behind it.
    fn senders(self, source: RequestSource) -> Vec<Sender> {
        let users = &self.subject.servers[source.client];
        let lanes = self
            .subject
            .machines()
            .map(|it| it.slot + 1)
            .fold(users.len(), usize::max);
        (0..lanes)
            .map(|lane| (users[lane % users.len()], lane))
            .collect()
    }

    /// Returns a sender inside a domain, and one outside it. Either is the first sender if there is none.
    fn sides(self, domain: &FaultDomain) -> [Sender; 2] {
        let senders = self.senders(self.subject.source);
        let is_inside = |&(user, lane): &Sender| match domain {
            Servers(servers) => servers.iter().any(|it| it.slot == lane),
            _ => domain.contains(user),
        };
        [true, false].map(|side| {
            senders
                .iter()
                .copied()
                .find(|it| is_inside(it) == side)
                .unwrap_or(senders[0])
        })
    }

    /// Starts a plan in which the key has its first value, and no cache has a copy.
    fn plan(self, fault: &'static str) -> PlanBuilder<'a> {
        let plan = RunPlan {
            fault,
            actions: Vec::new(),
            trap: None,
            route: self.route,
        };
        let mut builder = PlanBuilder {
            planner: self,
            plan,
            writes: 0,
            writer: None,
        };
        if !self.only_sends_requests() && self.guarantee() != SystemGuarantee::OneWinner {
            builder = builder
                .write(self.senders(self.subject.source)[0])
                .then(PlanAction::Drain)
                .then(PlanAction::Evict(self.subject.layers.len()));
        }
        PlanBuilder {
            writer: None,
            ..builder
        }
        .then(PlanAction::Begin)
    }

    /// Returns whether the claim is about which requests succeed, as opposed to the data.
    fn only_sends_requests(self) -> bool {
        matches!(
            self.guarantee(),
            SystemGuarantee::Available(_)
                | SystemGuarantee::MinorityRejects
                | SystemGuarantee::Limited(_)
        )
    }

    /// Returns the plans without faults, whose messages [`Self::message_plans`] then disturbs one by one.
    pub(crate) fn quiet_plans(self) -> Vec<RunPlan> {
        let (plan, senders) = (|| self.plan("quiet"), self.senders(self.subject.source));
        if self.only_sends_requests() {
            return vec![plan().send_from_everywhere()];
        }
        let (first, second) = (senders[0], senders[1 % senders.len()]);
        let mut plans = vec![plan().read(second).write(first).read(first)];
        // The earlier write may also take another path to the same data.
        let destinations = |route| {
            RequestRoute::new(&self.subject.graph, self.subject.source, route)
                .holders()
                .to_vec()
        };
        let routes = self.routes[0]
            .iter()
            .filter(|&&it| it != self.route && destinations(it) == destinations(self.route));
        plans.extend(
            routes
                .take(2)
                .map(|&it| plan().send(self.subject.source, first, it)),
        );
        plans.extend(
            self.subject
                .rivals
                .iter()
                .map(|&it| plan().send(it, self.senders(it)[0], 0)),
        );
        plans
            .into_iter()
            .map(|it| it.write(second).read_everywhere().wait_out_bound().finish())
            .collect()
    }

    pub(crate) fn message_plans(self, quiet: &RunPlan, sites: &[MessageSite]) -> Vec<RunPlan> {
        use MessageFault::{CrashCaller, CrashSender, CrashTarget, Delay, Lose, Overtaken};
        let last_write = quiet
            .actions
            .iter()
            .rposition(|it| matches!(it, PlanAction::Send(call, _) if call.write.is_some()));
        let tested = quiet
            .actions
            .iter()
            .position(|it| matches!(it, PlanAction::Begin))..=last_write;
        let has_traps =
            !self.only_sends_requests() && !matches!(self.guarantee(), SystemGuarantee::Expires(_));
        let mut plans = Vec::new();
        for (fault, trap) in [
            ("crash", CrashCaller),
            ("crash", CrashTarget),
            ("crash", CrashSender),
            ("delay", Delay(false)),
            ("delay", Delay(true)),
            ("loss", Lose(true)),
            ("loss", Lose(false)),
            ("duplicate", Overtaken),
        ] {
            for &site in sites
                .iter()
                .filter(|it| has_traps && tested.contains(&Some(it.request)))
            {
                let graph = &self.subject.graph;
                // A read that fails changes nothing, so only its timing matters.
                let is_write = matches!(quiet.actions[site.request], PlanAction::Send(call, _) if call.write.is_some());
                let applies = match trap {
                    Delay(_) => true,
                    Lose(_) => is_write,
                    Overtaken => is_write && graph.arrows[site.arrow].call.retries > 0,
                    CrashSender if !graph.arrows[site.arrow].options.is_async => false,
                    CrashSender | CrashCaller => {
                        is_write
                            && !matches!(
                                graph.source(site.arrow).kind(),
                                BehaviorKind::Client | BehaviorKind::Queue | BehaviorKind::Store
                            )
                    }
                    CrashTarget => {
                        is_write && graph.target(site.arrow).kind() == BehaviorKind::Worker
                    }
                };
                plans.extend(applies.then(|| RunPlan {
                    fault,
                    trap: Some((site, trap)),
                    ..quiet.clone()
                }));
            }
        }
        plans
    }

    /// Returns the plans with concurrent writes, with one lasting fault, and with a pair of them.
    pub(crate) fn fault_plans(self) -> Vec<RunPlan> {
        let (mut plans, senders) = (Vec::new(), self.senders(self.subject.source));
        if !self.only_sends_requests() {
            plans.push(
                self.plan("quiet")
                    .read_everywhere()
                    .write(senders[0])
                    .write(senders[senders.len() - 1])
                    .together()
                    .read_everywhere()
                    .finish(),
            );
            plans.push(
                self.plan("quiet")
                    .read_everywhere()
                    .write(senders[0])
                    .read_everywhere()
                    .wait_out_bound()
                    .finish(),
            );
            let written = || self.plan("quiet").read_everywhere().write(senders[0]);
            if !self.subject.layers.is_empty() && self.guarantee().needs_reads() {
                plans.extend(
                    senders
                        .iter()
                        .map(|&it| written().refill_late(it).wait_out_bound().finish()),
                );
                plans.push(written().wait_out_bound().read_inner_layers().finish());
            }
            plans.extend(self.handoff_plans());
            plans.extend(self.delivered_plans());
        }
        for (id, fault) in self.lasting_faults() {
            let sides = match &fault {
                Crash(domain) | Destroy(domain) | Isolate(domain) => self.sides(domain),
                _ => [senders[0]; 2],
            };
            let (start, [inside, outside]) = (|| self.plan(id).read_everywhere(), sides);
            let settled = || start().inject(&fault).then(PlanAction::FailOver);
            if self.only_sends_requests() {
                plans.push(settled().send_from_everywhere());
                if self.guarantee() == SystemGuarantee::MinorityRejects {
                    plans.push(start().inject(&fault).write(inside).plan);
                }
                continue;
            }
            plans.push(
                start()
                    .write(inside)
                    .inject(&fault)
                    .compete(outside)
                    .observe(),
            );
            match &fault {
                Isolate(domain) => {
                    plans.push(
                        start()
                            .inject(&fault)
                            .write(inside)
                            .read_everywhere()
                            .compete(outside)
                            .observe(),
                    );
                    plans.extend(sides.map(|it| {
                        settled()
                            .write(it)
                            .compete(inside)
                            .read_everywhere()
                            .wait_out_bound()
                            .read_inner_layers()
                            .recover()
                    }));
                    plans.push(settled().write(outside).write(inside).recover());
                    plans.extend(self.paired_plans(domain));
                }
                Crash(Everything) | Destroy(_) => {}
                _ => plans.push(
                    settled()
                        .write(inside)
                        .read_everywhere()
                        .wait_out_bound()
                        .read_inner_layers()
                        .recover(),
                ),
            }
        }
        plans
    }

    /// Returns whether some read of a store waits for several replicas, and yet need not overlap a write.
    fn can_quorums_miss(self, store: usize) -> bool {
        let graph = &self.subject.graph;
        let counts = |operation| {
            let inputs = self
                .subject
                .arrows
                .iter()
                .filter(move |&&it| graph.arrows[it].to == store);
            inputs.filter_map(move |&it| match graph.level(it, operation)? {
                ReplicaLevel::Count(count) => Some(count),
                _ => None,
            })
        };
        let replicas = graph.boxes[store].as_store().map_or(0, |it| it.replication);
        let written = counts(self.subject.source.operation)
            .min()
            .unwrap_or(replicas);
        let mut reads = self
            .subject
            .readers
            .iter()
            .flat_map(|it| counts(it.operation));
        reads.any(|read| read > 1 && read + written <= replicas)
    }

    /// Returns the plans that combine a network partition with a second fault.
    fn paired_plans(self, domain: &FaultDomain) -> Vec<RunPlan> {
        let ([inside, outside], cut, mut plans) =
            (self.sides(domain), Isolate(domain.clone()), Vec::new());
        let Servers(isolated) = domain else {
            let id = if matches!(domain, Zone(_)) {
                "isolated-zone-destroyed"
            } else {
                "region-loss"
            };
            let cuts = [
                self.plan(id).inject(&cut),
                self.plan(id).inject(&cut).then(PlanAction::FailOver),
            ];
            plans.extend(cuts.map(|it| {
                it.write(inside)
                    .inject(&Destroy(domain.clone()))
                    .compete(outside)
                    .observe()
            }));
            if *domain == Region(0) {
                let stores = self.subject.machines().filter(|&it| {
                    (it.region, it.slot) == (0, 0) && self.subject.kind(it) == BehaviorKind::Store
                });
                plans.extend(stores.map(|it| {
                    self.plan("clock")
                        .inject(&Skew(it))
                        .write(inside)
                        .write(outside)
                        .finish()
                }));
            }
            return plans;
        };
        if matches!(
            self.guarantee(),
            SystemGuarantee::ReadYourWrites | SystemGuarantee::Fresh(0.0)
        ) {
            plans.push(
                self.plan("lag")
                    .inject(&cut)
                    .write(outside)
                    .then(PlanAction::Heal)
                    .read_everywhere()
                    .plan,
            );
            if self.can_quorums_miss(isolated[0].index) {
                // A read of several replicas misses the write only if the replicas that have it are also slow to reply.
                let slow = |writer| self.plan("lag").inject(&cut).write(writer);
                plans.extend([inside, outside].map(|it| slow(it).read_everywhere().plan));
            }
        }
        if self.guarantee().needs_reads() && !self.subject.layers.is_empty() {
            // In a sweep of concurrent reads, a fresh fill can overwrite the stale one. Here the lagging replica is alone.
            let filled = self
                .plan("lag")
                .inject(&cut)
                .write(outside)
                .then(PlanAction::AfterWrite(STALL / 2));
            plans.push(
                filled
                    .read(inside)
                    .then(PlanAction::Heal)
                    .wait_out_bound()
                    .finish(),
            );
        }
        if isolated.len() == 1 {
            // The node acknowledges a write that no other replica has, and then loses its disk.
            let alone = self.plan("disk-loss").inject(&cut).write(inside);
            plans.push(
                alone
                    .inject(&Destroy(domain.clone()))
                    .compete(outside)
                    .observe(),
            );
        }
        let is_leaderless = self.subject.graph.boxes[isolated[0].index]
            .as_store()
            .is_some_and(|it| it.architecture == StoreArchitecture::Leaderless);
        for other in self
            .subject
            .peers(isolated[0])
            .filter(|it| isolated.len() == 1 && !isolated.contains(it))
        {
            let (at_other, other_node) = ((inside.0, other.slot), Servers(vec![other]));
            let missed = |id| self.plan(id).inject(&cut);
            if is_leaderless || self.subject.splits_value(other.index) {
                plans.push(
                    missed("clock")
                        .inject(&Skew(other))
                        .write(at_other)
                        .then(PlanAction::Heal)
                        .write(inside)
                        .recover(),
                );
            }
            if is_leaderless && (isolated[0].slot, other.slot) == (0, 1) {
                // A write that waits for every replica can't succeed during the partition.
                plans.push(
                    self.plan("clock")
                        .inject(&Skew(other))
                        .write(at_other)
                        .write(inside)
                        .recover(),
                );
            }
            if !is_leaderless {
                plans.push(
                    missed("leader-lag")
                        .write(at_other)
                        .then(PlanAction::Heal)
                        .inject(&Crash(other_node))
                        .compete(inside)
                        .observe(),
                );
            }
        }
        plans
    }

    fn lasting_faults(self) -> Vec<(&'static str, LastingFault)> {
        let (subject, graph) = (self.subject, &self.subject.graph);
        let mut faults = Vec::new();
        for server in subject.machines().filter(|it| {
            it.region == graph.regions_of(it.index).start || subject.spans_regions(it.index)
        }) {
            let (behavior, alone) = (&graph.boxes[server.index].behavior, Servers(vec![server]));
            let is_store = matches!(behavior, BoxBehavior::Store(_));
            // The servers of other boxes are interchangeable.
            if is_store || server.slot == 0 {
                faults.push(("node", Crash(alone.clone())));
                faults.extend(
                    (is_store || matches!(behavior, BoxBehavior::Queue(_)))
                        .then_some(("disk-loss", Destroy(alone))),
                );
            }
            if is_store {
                let peers = Vec::from_iter(subject.peers(server));
                let neighbors = |size| {
                    peers
                        .iter()
                        .cycle()
                        .skip(server.slot)
                        .take(size)
                        .copied()
                        .collect()
                };
                let pairs = peers
                    .iter()
                    .skip(server.slot + 1)
                    .filter(|_| peers.len() > 3)
                    .map(|&it| vec![server, it]);
                let groups = (1..=peers.len() / 2)
                    .filter(|it| *it != 2)
                    .map(neighbors)
                    .chain(pairs);
                faults.extend(groups.map(|it| ("divide", Isolate(Servers(it)))));
            }
        }
        faults.extend(
            subject
                .arrows
                .iter()
                .filter(|&&it| {
                    graph.source(it).kind() != BehaviorKind::Client || !subject.layers.is_empty()
                })
                .map(|&it| ("arrow", CutArrow(it))),
        );
        for zone in 0..subject.zones {
            faults.extend([
                ("zone", Crash(Zone(zone))),
                ("zone-destroyed", Destroy(Zone(zone))),
            ]);
            faults.extend((subject.zones > 1).then_some(("cut", Isolate(Zone(zone)))));
        }
        for region in (0..graph.regions.count).filter(|_| graph.regions.count > 1) {
            let loss = if self.guarantee().covers_data_loss() {
                Destroy
            } else {
                Crash
            };
            faults.extend([
                ("region-loss", loss(Region(region))),
                ("region-cut", Isolate(Region(region))),
            ]);
        }
        faults.push(("power", Crash(Everything)));
        faults
    }

    /// Returns whether the claim has to hold under a plan's faults.
    pub(crate) fn covers(self, plan: &RunPlan) -> bool {
        let claim = &self.subject.claim;
        let scope = match plan.fault {
            "quiet" | "delay" | "lag" => ClaimScope::Healthy,
            "crash" | "node" | "zone" => ClaimScope::Outages,
            _ => ClaimScope::Always,
        };
        let applies = match claim.guarantee {
            SystemGuarantee::Available(_) => matches!(
                plan.fault,
                "node" | "zone" | "cut" | "region-loss" | "region-cut"
            ),
            SystemGuarantee::MinorityRejects => matches!(plan.fault, "cut" | "region-cut"),
            // A write that a fault holds up starts its TTL later, so only a healthy system can promise a deadline.
            SystemGuarantee::Expires(_) => plan.fault == "quiet",
            guarantee => {
                guarantee.covers_data_loss()
                    || !plan
                        .actions
                        .iter()
                        .any(|it| matches!(it, PlanAction::Inject(Destroy(_))))
            }
        };
        applies && scope <= claim.scope && !claim.waived.iter().any(|it| it == plan.fault)
    }
}

struct PlanBuilder<'a> {
    planner: RunPlanner<'a>,
    plan: RunPlan,
    writes: u64,
    /// The user who wrote last.
    writer: Option<BoxServer>,
}

impl PlanBuilder<'_> {
    fn then(mut self, action: PlanAction) -> Self {
        self.plan.actions.push(action);
        self
    }

    fn inject(self, fault: &LastingFault) -> Self {
        self.then(PlanAction::Inject(fault.clone()))
    }

    fn send(mut self, source: RequestSource, (user, lane): Sender, route: usize) -> Self {
        let (subject, operation) = (self.planner.subject, source.operation);
        let effect = match subject.claim.guarantee {
            SystemGuarantee::OneWinner => WriteEffect::Take,
            _ if subject.counts => WriteEffect::Increment,
            _ => WriteEffect::Put,
        };
        let write = (!subject.graph.operations[operation].is_read()).then_some(KeyWrite {
            number: self.writes + 1,
            effect,
        });
        self.writes += u64::from(write.is_some());
        let (request, is_idempotent) = (
            self.plan.actions.len(),
            subject.graph.boxes[source.client].common.idempotent,
        );
        let user = BoxServer {
            index: source.client,
            ..user
        };
        self.then(PlanAction::Send(
            FlowCall {
                request,
                operation,
                user,
                lane,
                route,
                write,
                is_idempotent,
                is_async: false,
                delivery: None,
                unpinned: None,
            },
            false,
        ))
    }

    /// Makes the last request start together with the one before it.
    fn together(mut self) -> Self {
        if let Some(PlanAction::Send(_, is_concurrent)) = self.plan.actions.last_mut() {
            *is_concurrent = true;
        }
        self
    }

    fn write(self, sender: Sender) -> Self {
        let planner = self.planner;
        Self {
            writer: Some(sender.0),
            ..self.send(planner.subject.source, sender, planner.route)
        }
    }

    /// Lets another user try to take the lock after a failover, if the claim is about one.
    fn compete(self, sender: Sender) -> Self {
        match self.planner.guarantee() {
            SystemGuarantee::OneWinner => self.then(PlanAction::FailOver).write(sender),
            _ => self,
        }
    }

    /// Sends one read along each route of each reader.
    fn read(mut self, sender: Sender) -> Self {
        let planner = self.planner;
        for (reader, routes) in planner.subject.readers.iter().zip(&planner.routes[1..]) {
            self = routes
                .iter()
                .fold(self, |plan, &route| plan.send(*reader, sender, route));
        }
        self
    }

    fn read_everywhere(mut self) -> Self {
        let (planner, first) = (self.planner, self.plan.actions.len());
        let own = self
            .writer
            .filter(|_| planner.guarantee() == SystemGuarantee::ReadYourWrites);
        for (reader, routes) in planner.subject.readers.iter().zip(&planner.routes[1..]) {
            for ((user, lane), &route) in planner
                .senders(*reader)
                .into_iter()
                .flat_map(|it| routes.iter().map(move |route| (it, route)))
            {
                self = self.send(*reader, (own.unwrap_or(user), lane), route);
                self = if self.plan.actions.len() > first + 1 {
                    self.together()
                } else {
                    self
                };
            }
        }
        self
    }

    /// Sends the tested operation from every user. To test a limit, sends a burst that exceeds it.
    fn send_from_everywhere(mut self) -> RunPlan {
        let RunPlanner {
            subject,
            route,
            routes,
        } = self.planner;
        let senders = self.planner.senders(subject.source);
        if let SystemGuarantee::Limited(times) = subject.claim.guarantee {
            let burst = senders
                .iter()
                .flat_map(|&it| routes[0].iter().map(move |&route| (it, route)))
                .cycle();
            for (sender, route) in
                burst.take(SCALED_LIMIT * (senders.len() * routes[0].len()).max(times as usize + 1))
            {
                self = self
                    .send(subject.source, sender, route)
                    .then(PlanAction::Evict(subject.layers.len()));
            }
            return self.then(PlanAction::FailOver).plan;
        }
        senders
            .into_iter()
            .fold(self, |plan, it| {
                plan.then(PlanAction::Evict(subject.layers.len()))
                    .send(subject.source, it, route)
            })
            .plan
    }

    fn bound(&self) -> Millis {
        match self.planner.guarantee() {
            SystemGuarantee::Fresh(seconds) | SystemGuarantee::Expires(seconds) => millis(seconds),
            _ => 0,
        }
    }

    /// Reads again when the time that the claim allows has passed.
    fn wait_out_bound(self) -> Self {
        match self.bound() {
            0 => self,
            bound => self.then(PlanAction::AfterWrite(bound)).read_everywhere(),
        }
    }

    /// Refills the outer caches just before each inner copy expires, so that the TTLs add up.
    fn refill_late(mut self, sender: Sender) -> Self {
        let (subject, mut time) = (self.planner.subject, 0);
        // The innermost copy is the store's own, which lasts until it expires or until the write reaches its region.
        let lifetime = |server: BoxServer| {
            let store = subject.graph.boxes[server.index].as_store()?;
            match subject.claim.guarantee {
                SystemGuarantee::Expires(_) => Some(millis(store.ttl)),
                _ => subject
                    .has_regional_copies(server.index)
                    .then(|| millis(store.region_lag)),
            }
        };
        let store = subject.machines().filter_map(lifetime).max();
        let caches = subject
            .layers
            .iter()
            .filter_map(|&it| subject.graph.boxes[it].as_cache())
            .map(|it| millis(it.ttl));
        for (outer, ttl) in Vec::from_iter(caches.chain(store))
            .into_iter()
            .enumerate()
            .skip(1)
            .rev()
        {
            time += ttl - REFILL_MARGIN.min(ttl / 2);
            if time < self.bound() {
                self = self
                    .then(PlanAction::AfterWrite(time))
                    .then(PlanAction::Evict(outer))
                    .read(sender);
            }
        }
        self
    }

    /// A fresh copy can hide a stale one behind it, so this evicts one layer after another and reads again.
    fn read_inner_layers(self) -> Self {
        (1..=self.planner.subject.layers.len()).fold(self, |plan, count| {
            plan.then(PlanAction::Evict(count)).read_everywhere()
        })
    }

    /// Reads after the failover, and then ends the faults.
    fn observe(self) -> RunPlan {
        self.then(PlanAction::FailOver)
            .read_everywhere()
            .wait_out_bound()
            .read_inner_layers()
            .recover()
    }

    fn recover(self) -> RunPlan {
        match self
            .planner
            .subject
            .claim
            .waived
            .iter()
            .any(|it| it == "node-returns")
        {
            true => self.then(PlanAction::Heal).finish(),
            false => self.then(PlanAction::Heal).read_everywhere().finish(),
        }
    }

    fn finish(mut self) -> RunPlan {
        let guarantee = self.planner.guarantee();
        if guarantee == SystemGuarantee::StaysDeleted {
            let writes = self.plan.actions.iter_mut().filter_map(|it| {
                if let PlanAction::Send(call, _) = it {
                    call.write.as_mut()
                } else {
                    None
                }
            });
            writes
                .rev()
                .take(1)
                .for_each(|it| it.effect = WriteEffect::Delete);
        }
        let (last, plan) = (
            self.planner.senders(self.planner.subject.source)[0],
            self.then(PlanAction::Drain).read_everywhere(),
        );
        match guarantee {
            SystemGuarantee::Fresh(_)
            | SystemGuarantee::ReadYourWrites
            | SystemGuarantee::Expires(_) => plan.wait_out_bound().read_inner_layers().plan,
            SystemGuarantee::OneWinner => plan.write(last).plan,
            _ => {
                plan.then(PlanAction::Expire)
                    .read_everywhere()
                    .read_inner_layers()
                    .then(PlanAction::Inspect)
                    .plan
            }
        }
    }
}
