//! Assembles a plan from requests, faults and the reads that look for their effects.

use kvorum_design::{AvailableTo, BoxIndex, SystemGuarantee};

use super::{PlanAction, RequestSender, RunPlan, RunPlanner};
use crate::executor::{Millis, millis};
use crate::fault_table::FaultClass;
use crate::faults::LastingFault;
use crate::faults::MessageFault::LateReplicas;
use crate::interpreter::{FlowCall, KeyWrite, SCALED_LIMIT, WriteEffect};
use crate::network::{BoxServer, MessageSite};
use crate::subject::{RequestRoute, RequestSource};

/// How long before a copy expires another cache takes it over.
const REFILL_MARGIN: Millis = 400;

pub(super) struct PlanBuilder<'a> {
    planner: RunPlanner<'a>,
    pub(super) plan: RunPlan,
    /// The position of the first action after the preparation.
    pub(super) start: usize,
    writes: u64,
    /// The user who wrote last.
    writer: Option<BoxServer>,
}

impl<'a> RunPlanner<'a> {
    /// Starts a plan in which the key has its first value, and no cache has a copy.
    pub(super) fn plan(self) -> PlanBuilder<'a> {
        let plan = RunPlan {
            route: self.route,
            ..RunPlan::default()
        };
        let mut builder = PlanBuilder {
            planner: self,
            plan,
            start: 0,
            writes: 0,
            writer: None,
        };
        if !self.guarantee().is_about_responses() && !self.subject.takes() {
            builder = builder
                .write(self.writers()[0])
                .then(PlanAction::Drain)
                .evict();
        }
        builder.writer = None;
        builder.start = builder.plan.actions.len() + 1;
        builder.then(PlanAction::Begin)
    }

    /// Starts a plan in which two users take turns to write, and each reads before the other's write.
    pub(super) fn reads_between_writes(self) -> PlanBuilder<'a> {
        let senders = self.senders(self.subject.source);
        let (first, second) = (senders[0], senders[1 % senders.len()]);
        let earlier = self.plan().read(second).write(first).read(first);
        earlier.write(second)
    }

    fn bound(self) -> Millis {
        match self.guarantee() {
            SystemGuarantee::Fresh(seconds) | SystemGuarantee::Expires(seconds) => millis(seconds),
            _ => 0,
        }
    }

    /// Returns how long each copy on the reads' path lasts, starting with the outermost.
    fn lifetimes(self) -> Vec<Millis> {
        let subject = self.subject;
        // The innermost copy is the store's own, which lasts until it expires or until the write reaches its region.
        let lifetime = |server: BoxServer| {
            let store = subject.store(server.index)?;
            match subject.claim.guarantee {
                SystemGuarantee::Expires(_) => Some(millis(store.ttl)),
                _ => subject
                    .has_regional_copies(server.index)
                    .then(|| millis(store.region_lag)),
            }
        };
        let store = subject.machines().filter_map(lifetime).max();
        let layers = subject.layers.iter();
        let caches = layers.filter_map(|&it| subject.graph.boxes[it].as_cache());
        caches.map(|it| millis(it.ttl)).chain(store).collect()
    }

    /// Returns whether one copy can be made from another, within the time that the claim allows.
    pub(super) fn can_refill_late(self) -> bool {
        self.bound() > 0 && self.lifetimes().len() > 1
    }
}

impl PlanBuilder<'_> {
    pub(super) fn then(mut self, action: PlanAction) -> Self {
        self.plan.actions.push(action);
        self
    }

    pub(super) fn inject(self, fault: &LastingFault) -> Self {
        self.then(PlanAction::Inject(fault.clone()))
    }

    pub(super) fn send(
        mut self,
        source: RequestSource,
        RequestSender { user, lane }: RequestSender,
        route: usize,
    ) -> Self {
        let (subject, operation) = (self.planner.subject, source.operation);
        let effect = match (subject.takes(), subject.counts) {
            (true, _) => WriteEffect::Take,
            (_, true) => WriteEffect::Increment,
            _ => WriteEffect::Put,
        };
        let write = (!subject.graph.operations[operation].is_read()).then_some(KeyWrite {
            number: self.writes + 1,
            effect,
        });
        self.writes += u64::from(write.is_some());
        let request = self.plan.actions.len();
        let user = BoxServer {
            index: source.client,
            ..user
        };
        self.then(PlanAction::Send(FlowCall {
            request,
            operation,
            user,
            lane,
            route,
            write,
            ..FlowCall::default()
        }))
    }

    pub(super) fn evict(self) -> Self {
        let layers = self.planner.subject.layers.len();
        self.then(PlanAction::Evict(layers))
    }

    pub(super) fn write(self, sender: RequestSender) -> Self {
        let planner = self.planner;
        Self {
            writer: Some(sender.user),
            ..self.send(planner.subject.source, sender, planner.route)
        }
    }

    /// Sends a write that reaches the replicas of a store that it doesn't wait for only after `delay`.
    pub(super) fn write_to_quorum(
        mut self,
        sender: RequestSender,
        store: BoxIndex,
        delay: Millis,
    ) -> Self {
        let (subject, request) = (self.planner.subject, self.plan.actions.len());
        let arrows = RequestRoute::new(&subject.graph, subject.source, self.planner.route).arrows;
        let input = arrows
            .into_iter()
            .find(|&it| subject.graph.arrows[it].to == store);
        let trap = |arrow| (MessageSite::new(request, arrow, 0), LateReplicas(delay));
        self.plan.traps.extend(input.map(trap));
        self.write(sender)
    }

    /// Lets another user try to take the lock after a failover, if the claim is about one.
    pub(super) fn compete(self, sender: RequestSender) -> Self {
        match self.planner.guarantee() {
            SystemGuarantee::OneWinner => self.then(PlanAction::FailOver).write(sender),
            _ => self,
        }
    }

    /// Sends one read along each route of each reader.
    pub(super) fn read(mut self, sender: RequestSender) -> Self {
        let planner = self.planner;
        for (reader, routes) in planner.subject.readers.iter().zip(&planner.routes[1..]) {
            self = routes
                .iter()
                .fold(self, |plan, &route| plan.send(*reader, sender, route));
        }
        self
    }

    /// Reads through every server and route at once.
    pub(super) fn read_everywhere(self) -> Self {
        self.read_lanes(0, Some(0))
    }

    /// Reads through every server and route, starting with the lane `first`.
    pub(super) fn read_lanes(mut self, first: usize, overlap: Option<Millis>) -> Self {
        let (planner, start) = (self.planner, self.plan.actions.len());
        let is_per_user = matches!(
            planner.guarantee(),
            SystemGuarantee::ReadYourWrites | SystemGuarantee::MonotonicReads
        );
        for (reader, routes) in planner.subject.readers.iter().zip(&planner.routes[1..]) {
            let senders = planner.senders(*reader);
            for sender in senders.iter().cycle().skip(first).take(senders.len()) {
                let user = self.writer.filter(|_| is_per_user).unwrap_or(sender.user);
                for &route in routes {
                    let overlap = overlap.filter(|_| self.plan.actions.len() > start);
                    self.plan.actions.extend(overlap.map(PlanAction::Overlap));
                    self = self.send(*reader, RequestSender { user, ..*sender }, route);
                }
            }
        }
        self
    }

    /// Sends the tested operation from every user. To test a limit, sends a burst that exceeds it.
    pub(super) fn send_from_everywhere(mut self) -> RunPlan {
        let RunPlanner {
            subject,
            route,
            routes,
            ..
        } = self.planner;
        let senders = self.planner.writers();
        if let SystemGuarantee::Limited(times) = subject.claim.guarantee {
            let burst = senders
                .iter()
                .flat_map(|&it| routes[0].iter().map(move |&route| (it, route)))
                .cycle();
            for (sender, route) in
                burst.take(SCALED_LIMIT * (senders.len() * routes[0].len()).max(times as usize + 1))
            {
                self = self.send(subject.source, sender, route).evict();
            }
            return self.then(PlanAction::FailOver).plan;
        }
        for sender in senders {
            self = self.evict().send(subject.source, sender, route);
        }
        let needs_consumers = subject.claim.guarantee
            == SystemGuarantee::Available(AvailableTo::MajorityAndConsumers);
        if needs_consumers && self.plan.worst_fault() <= FaultClass::Zone {
            self = self.then(PlanAction::AwaitConsumers);
        }
        self.plan
    }

    /// Reads again when the time that the claim allows has passed.
    pub(super) fn wait_out_bound(self) -> Self {
        let planner = self.planner;
        let plan = match planner.refill_offset {
            Some(offset) => self.refill_late(offset, Self::read_everywhere),
            None => self,
        };
        match planner.bound() {
            0 => plan,
            bound => plan.then(PlanAction::AfterWrite(bound)).read_everywhere(),
        }
    }

    /// Refills the outer caches with `read` just before each inner copy expires, so that the TTLs add up. The innermost
    /// copy starts `offset` after the last write.
    pub(super) fn refill_late(mut self, offset: Millis, read: impl Fn(Self) -> Self) -> Self {
        let (planner, mut time) = (self.planner, offset);
        for (outer, ttl) in planner.lifetimes().into_iter().enumerate().skip(1).rev() {
            time += ttl - REFILL_MARGIN.min(ttl / 2);
            if time < planner.bound() {
                let waited = self.then(PlanAction::AfterWrite(time));
                self = read(waited.then(PlanAction::Evict(outer)));
            }
        }
        self
    }

    /// A fresh copy can hide a stale one behind it, so this evicts one layer after another and reads again.
    pub(super) fn read_inner_layers(self) -> Self {
        (1..=self.planner.subject.layers.len()).fold(self, |plan, count| {
            plan.then(PlanAction::Evict(count)).read_everywhere()
        })
    }

    /// Starts a fault, gives the system time to fail over, and then observes it.
    pub(super) fn observe_failure(self, fault: &LastingFault) -> RunPlan {
        self.inject(fault).then(PlanAction::FailOver).observe()
    }

    /// Reads while the faults last, and again as they end.
    pub(super) fn observe(self) -> RunPlan {
        self.read_everywhere()
            .wait_out_bound()
            .read_inner_layers()
            .recover()
    }

    pub(super) fn heal(self) -> Self {
        use PlanAction::{Drain, FailOver, Heal};
        let waived = &self.planner.subject.rules.waived;
        match waived.contains(&FaultClass::NodeReturns) {
            true => self.then(FailOver).then(Heal).then(Drain),
            false => self.then(Heal),
        }
    }

    pub(super) fn recover(self) -> RunPlan {
        self.heal().read_everywhere().finish()
    }

    /// Lets the background work finish, and reads what remains.
    pub(super) fn finish(mut self) -> RunPlan {
        let guarantee = self.planner.guarantee();
        if self.planner.subject.ends_with_delete() {
            let last_write = self.plan.actions.iter_mut().rev().find_map(|it| match it {
                PlanAction::Send(call) => call.write.as_mut(),
                _ => None,
            });
            if let Some(write) = last_write {
                write.effect = WriteEffect::Delete;
            }
        }
        let last = self.planner.writers()[0];
        let plan = self.then(PlanAction::Drain).read_everywhere();
        match guarantee {
            SystemGuarantee::Fresh(_)
            | SystemGuarantee::ReadYourWrites
            | SystemGuarantee::MonotonicReads
            | SystemGuarantee::Expires(_) => plan.wait_out_bound().read_inner_layers().plan,
            SystemGuarantee::OneWinner => plan.write(last).plan,
            SystemGuarantee::Linearizable => {
                plan.read_inner_layers().then(PlanAction::Inspect).plan
            }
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
