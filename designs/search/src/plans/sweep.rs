//! The sweep covers what chance finds too rarely. It strikes each message of a quiet run with each fault, and starts each
//! lasting fault at each stage of a write. It also isolates the nodes that get a write, and then fails them.

use std::collections::BTreeSet;

use kvorum_design::{BehaviorKind, BoxIndex, FlowStep, SystemGuarantee};

use super::PlanAction::{self, Arrive, Drain, FailOver, Overlap, Reach};
use super::{RunPlan, RunPlanner};
use crate::fault_table::FaultClass;
use crate::faults::FaultDomain::{self, Everything, Region, Servers, Zone};
use crate::faults::LastingFault::{
    self, Crash, CutArrow, Destroy, Isolate, Lag, LeaseExpiry, Skew, SlowElection,
};
use crate::faults::MessageFault::{
    CrashCaller, CrashSender, CrashTarget, Delay, Lose, Pause, SlowCoordinator,
};
use crate::faults::MessageLeg::{Reply, Request};
use crate::faults::{DELAY_MAX, LATEST_WRITE};
use crate::network::{BoxServer, MessageSite};
use crate::subject::RequestRoute;

impl RunPlanner<'_> {
    /// Returns the plans without faults, whose messages [`Self::message_plans`] then disturbs one by one.
    pub(crate) fn quiet_plans(self) -> Vec<RunPlan> {
        let (source, senders) = (self.subject.source, self.writers());
        if self.guarantee().is_about_responses() {
            return vec![self.plan().send_from_everywhere()];
        }
        let (first, second) = (senders[0], senders[1 % senders.len()]);
        let mut plans = vec![self.reads_between_writes()];
        // The earlier write may also take another path to the same data.
        let holders = |route| {
            RequestRoute::new(&self.subject.graph, source, route)
                .holders()
                .to_vec()
        };
        let routes = self.routes[0]
            .iter()
            .filter(|&&it| it != self.route && holders(it) == holders(self.route));
        plans.extend(
            routes
                .take(2)
                .map(|&it| self.plan().send(source, first, it).write(second)),
        );
        plans.extend(
            self.subject
                .rivals
                .iter()
                .map(|&it| self.plan().send(it, self.senders(it)[0], 0).write(second)),
        );
        // Reads that follow one another can show a new value and then an old one.
        let written = plans.into_iter().map(|it| it.read_lanes(second.lane, None));
        written.map(|it| it.wait_out_bound().finish()).collect()
    }

    pub(crate) fn message_plans(self, quiet: &RunPlan, sites: &[MessageSite]) -> Vec<RunPlan> {
        let is_write =
            |it: &PlanAction| matches!(it, PlanAction::Send(call) if call.write.is_some());
        let tested = quiet.actions.iter().position(|it| *it == PlanAction::Begin)
            ..=quiet.actions.iter().rposition(is_write);
        // A delay that outlasts a timeout fails its request, which can hide a race.
        let shorter = self
            .deadlines()
            .min()
            .filter(|it| *it <= DELAY_MAX)
            .map(|it| it * 3 / 4);
        let delays = shorter
            .into_iter()
            .chain([DELAY_MAX])
            .flat_map(|it| [Delay(Request, it), Delay(Reply, it)]);
        let mut plans = Vec::new();
        for fault in [CrashCaller, CrashTarget, CrashSender]
            .into_iter()
            .chain(delays)
            .chain([
                SlowCoordinator,
                Lose(Reply),
                Lose(Request),
                LATEST_WRITE,
                Pause,
            ])
        {
            for &site in sites.iter().filter(|it| tested.contains(&Some(it.request))) {
                if let PlanAction::Send(call) = quiet.actions[site.request]
                    && self.can_strike(fault, site, call)
                {
                    plans.push(quiet.with_traps(&[(site, fault)]));
                }
            }
        }
        plans
    }

    /// Returns the plans with concurrent writes, and those with lasting faults. The ones with fewer faults come first.
    pub(crate) fn fault_plans(self) -> Vec<RunPlan> {
        let (mut plans, senders) = (Vec::new(), self.writers());
        if !self.guarantee().is_about_responses() {
            let written = || self.plan().read_everywhere().write(senders[0]);
            plans.push(
                written()
                    .then(Overlap(0))
                    .write(senders[senders.len() - 1])
                    .read_everywhere()
                    .finish(),
            );
            plans.push(written().read_everywhere().wait_out_bound().finish());
            if !self.subject.layers.is_empty() && self.guarantee().needs_reads() {
                plans.extend(senders.iter().map(|&it| {
                    written()
                        .refill_late(0, |plan| plan.read(it))
                        .wait_out_bound()
                        .finish()
                }));
                plans.push(written().wait_out_bound().read_inner_layers().finish());
            }
            plans.extend(self.handoff_plans());
            plans.extend(self.delivered_plans());
            plans.extend(self.lag_plans());
        }
        plans.extend(
            self.lasting_faults()
                .iter()
                .flat_map(|it| self.plans_with(it)),
        );
        plans.sort_by_cached_key(|it| it.faults().len());
        plans
    }

    fn plans_with(self, fault: &LastingFault) -> Vec<RunPlan> {
        let [inside, outside] = match fault {
            Crash(domain) | Destroy(domain) | Isolate(domain) => self.sides(domain),
            Lag(servers) => self.sides(&Servers(servers.clone())),
            Skew(server) if self.subject.has_regional_copies(server.index) => {
                self.sides(&Region(server.region))
            }
            Skew(server) | LeaseExpiry(server) | SlowElection(server) => {
                self.sides(&Servers(vec![*server]))
            }
            CutArrow(_) => self.sides(&Everything),
        };
        let warm = || self.plan().read_everywhere();
        let struck = || warm().inject(fault);
        let settled = || struck().then(FailOver);
        if self.guarantee().is_about_responses() {
            // A deposed leader accepts writes only until it notices.
            let early = (self.guarantee() == SystemGuarantee::MinorityRejects)
                .then(|| struck().write(inside).plan);
            return [settled().send_from_everywhere()]
                .into_iter()
                .chain(early)
                .collect();
        }
        let after_write = warm()
            .write(inside)
            .inject(fault)
            .compete(outside)
            .then(FailOver)
            .observe();
        match fault {
            Lag(_) if !self.guarantee().needs_reads() => Vec::new(),
            Lag(_) => Vec::from(
                [(inside, outside), (outside, inside)].map(|(writer, reader)| {
                    struck()
                        .write(writer)
                        .evict()
                        .read_lanes(reader.lane, None)
                        .heal()
                        .wait_out_bound()
                        .finish()
                }),
            ),
            Skew(_) => vec![struck().write(inside).write(outside).recover()],
            Crash(Everything) | Destroy(_) | LeaseExpiry(_) | SlowElection(_) => vec![after_write],
            Crash(_) | CutArrow(_) => vec![after_write, settled().write(inside).observe()],
            Isolate(domain) => {
                let unnoticed = struck().write(inside).read_everywhere().compete(outside);
                let mut plans = vec![after_write, unnoticed.then(FailOver).observe()];
                plans.extend(
                    [inside, outside].map(|it| settled().write(it).compete(inside).observe()),
                );
                plans.push(settled().write(outside).write(inside).recover());
                plans.extend(self.paired_plans(domain));
                plans
            }
        }
    }

    /// Returns the plans in which only one side of a network partition gets a write, and then suffers a second fault.
    fn paired_plans(self, domain: &FaultDomain) -> Vec<RunPlan> {
        let ([inside, outside], mut plans) = (self.sides(domain), Vec::new());
        let cut = || self.plan().inject(&Isolate(domain.clone()));
        let starts = match domain {
            Servers(servers) if servers.len() > 1 => Vec::new(),
            Servers(servers) => {
                // The side with the write is another node, which either has a fast clock or was the leader.
                for other in self
                    .subject
                    .peers(servers[0])
                    .filter(|it| *it != servers[0])
                {
                    let node = Servers(vec![other]);
                    let [writer, _] = self.sides(&node);
                    plans.push(match self.subject.may_use_clocks(other.index) {
                        true => cut()
                            .inject(&Skew(other))
                            .write(writer)
                            .heal()
                            .write(inside)
                            .recover(),
                        false => cut()
                            .write(writer)
                            .heal()
                            .inject(&Crash(node))
                            .compete(inside)
                            .then(FailOver)
                            .observe(),
                    });
                }
                vec![cut()]
            }
            _ => vec![cut(), cut().then(FailOver)],
        };
        for start in starts
            .into_iter()
            .filter(|_| FaultClass::DiskLoss.threatens(self.guarantee()))
        {
            let destroyed = start.write(inside).inject(&Destroy(domain.clone()));
            plans.push(destroyed.compete(outside).then(FailOver).observe());
        }
        plans
    }

    /// Returns the plans in which a box fails after it has accepted a write, and before it passes the write on.
    fn handoff_plans(self) -> Vec<RunPlan> {
        let (subject, mut plans) = (self.subject, Vec::new());
        let delivers = |it: &BoxServer| {
            matches!(
                subject.operation().flows[it.index][..],
                [FlowStep::Deliver(_), ..]
            )
        };
        for server in subject
            .servers
            .iter()
            .filter_map(|it| it.first().copied())
            .filter(delivers)
        {
            let mut faults = vec![
                Crash(Servers(vec![server])),
                Crash(Everything),
                Destroy(Zone(server.zone)),
            ];
            faults.extend(
                (subject.graph.regions.count > 1).then_some(Destroy(Region(server.region))),
            );
            for fault in faults {
                let plan = self.plan().read_everywhere().write(self.writers()[0]);
                plans.push(plan.then(Reach(server.index)).observe_failure(&fault));
            }
        }
        plans
    }

    /// Returns the boxes that get the tested write in the background.
    fn background_boxes(self) -> BTreeSet<BoxIndex> {
        let (graph, source, mut boxes) =
            (&self.subject.graph, self.subject.source, BTreeSet::new());
        // The arrows come in the order in which a request follows them.
        for index in graph.arrows_used(source.operation, &[source.client]) {
            let arrow = &graph.arrows[index];
            let steps = &graph.operations[source.operation].flows[arrow.from];
            if arrow.options.is_async
                || boxes.contains(&arrow.from)
                || steps.iter().any(|it| matches!(it, FlowStep::Deliver(_)))
            {
                boxes.insert(arrow.to);
            }
        }
        boxes
    }

    /// Returns the plans in which such a box fails after the write has arrived. In the other plans, the fault comes
    /// first, so the delivery makes up for the loss.
    fn delivered_plans(self) -> Vec<RunPlan> {
        let (subject, boxes) = (self.subject, self.background_boxes());
        if boxes.is_empty() {
            return Vec::new();
        }
        let written = self.plan().write(self.writers()[0]);
        let mut plans = vec![written.then(Drain).observe_failure(&Crash(Everything))];
        let stores = boxes
            .iter()
            .filter_map(|&it| subject.servers[it].first().copied());
        for first in stores.filter(|&it| subject.kind(it) == BehaviorKind::Store) {
            if subject.has_regional_copies(first.index) {
                let region = Region(first.region);
                let written = self.plan().write(self.sides(&region)[0]);
                let delivered = written.then(Arrive(first.index));
                plans.push(delivered.observe_failure(&Destroy(region)));
            }
            let zones = BTreeSet::from_iter(subject.peers(first).map(|it| (it.region, it.zone)));
            let in_zone = |zone| {
                subject
                    .peers(first)
                    .filter(move |it| (it.region, it.zone) == zone)
            };
            let mut groups = Vec::from_iter(subject.peers(first).map(|it| vec![it]));
            let larger = zones
                .into_iter()
                .map(|it| Vec::from_iter(in_zone(it)))
                .filter(|it| it.len() > 1);
            groups.extend(larger);
            for servers in groups {
                let domain = Servers(servers);
                let plan = self.plan().inject(&Isolate(domain.clone()));
                let delivered = plan.write(self.sides(&domain)[0]).then(Arrive(first.index));
                plans.push(delivered.observe_failure(&Destroy(domain)));
            }
        }
        plans
    }
}
