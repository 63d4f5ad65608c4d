//! Generates runs with several faults and overlapping requests.
//!
//! Each run enables only a few kinds of fault, because with all of them, most requests would just fail (Groce et al.
//! 2012, "Swarm Testing"). A run depends on its seed and on the requests' paths, but not on the claim's scope. A claim with
//! a narrower scope skips some runs, so it can't fail where the same claim with a wider scope holds.

use kvorum_base::rng::Rng;
use kvorum_design::ClaimScope;

use super::PlanAction::{AfterWrite, Evict, FailOver, Overlap, Send, Settle};
use super::builder::PlanBuilder;
use super::{RequestSender, RunPlan, RunPlanner};
use crate::executor::Millis;
use crate::fault_table::FaultClass;
use crate::faults::LastingFault::{Crash, Destroy, Isolate, Lag};
use crate::faults::MessageLeg::{Reply, Request};
use crate::faults::{
    DELAY_MAX, FAILOVER_MAX, FaultDomain, LATENESS_MAX, LastingFault, MessageFault,
};
use crate::network::MessageSite;

/// The most writes, lasting faults and message faults in one run. A value has room for seven increments.
const WRITES_MAX: u64 = 4;
const LASTING_FAULTS_MAX: u64 = 3;
const MESSAGE_FAULTS_MAX: u64 = 3;
/// The most steps between two writes.
const STEPS_MAX: u64 = 4;

struct PlanGenerator<'a> {
    planner: RunPlanner<'a>,
    rng: Rng,
    scope: ClaimScope,
    senders: Vec<RequestSender>,
    /// The lasting faults that have yet to start.
    faults: Vec<LastingFault>,
    /// The probabilities that a step starts before the open requests end, and that a read finds its key evicted.
    overlap: f64,
    eviction: f64,
    /// The probability that a step waits for the delayed requests. A fault then also waits for the queued messages.
    settling: f64,
}

impl RunPlanner<'_> {
    /// Returns the plan for a seed, or `None` if it is outside the claim's scope.
    pub(crate) fn random_plan(self, seed: u64) -> Option<RunPlan> {
        use ClaimScope::{Always, Healthy, Outages};
        let mut rng = Rng::from_seed(seed);
        let scope = match rng.index(8) {
            0..3 => Healthy,
            3..5 => Outages,
            _ => Always,
        };
        let generator = PlanGenerator {
            planner: Self {
                route: pick(&mut rng, &self.routes[0]),
                ..self
            },
            scope,
            senders: self.senders(self.subject.source),
            faults: Vec::new(),
            overlap: pick(&mut rng, &[0.0, 0.0, 0.3, 0.7, 1.0]),
            eviction: pick(&mut rng, &[0.0, 0.4, 1.0]),
            settling: pick(&mut rng, &[0.0, 0.0, 0.3, 1.0, 1.0]),
            rng,
        };
        (scope <= self.subject.claim.scope).then(|| generator.generate())
    }
}

fn pick<T: Clone>(rng: &mut Rng, choices: &[T]) -> T {
    choices[rng.index(choices.len())].clone()
}

impl<'a> PlanGenerator<'a> {
    fn generate(mut self) -> RunPlan {
        self.choose_lasting_faults();
        let (subject, mut builder) = (self.planner.subject, self.planner.plan());
        let start = builder.start;
        if self.rng.chance(0.7) {
            // One user sends everything, through different servers.
            let user = pick(&mut self.rng, &self.senders).user;
            self.senders.iter_mut().for_each(|it| it.user = user);
        }
        // A later write hides the damage to an earlier one, so some runs read after each write, or keep their faults for the end.
        let probes = self.rng.chance(0.5);
        let steps = pick(&mut self.rng, &[0, STEPS_MAX, STEPS_MAX]);
        // A network fault harms only the writes that come after it.
        if matches!(self.faults[..], [Lag(_) | Isolate(_), ..]) && self.rng.chance(0.6) {
            builder = builder.inject(&self.faults.remove(0));
        }
        builder = self.add_steps(builder, steps);
        for remaining in (0..pick(&mut self.rng, &[1, 2, 2, 3, 3, WRITES_MAX])).rev() {
            let sender = pick(&mut self.rng, &self.senders);
            builder = self.add_pause(builder, 0);
            builder = match remaining > 0 && !subject.rivals.is_empty() && self.rng.chance(0.5) {
                true => builder.send(pick(&mut self.rng, &subject.rivals), sender, 0),
                false => builder.write(sender),
            };
            if probes {
                builder = self.add_read(builder, Some(sender));
                builder = self.add_read(builder, None);
            }
            builder = self.add_steps(builder, steps);
        }
        while !self.faults.is_empty() {
            builder = self.add_fault(builder);
        }
        self.add_message_faults(&mut builder.plan, start);
        builder.plan.optional_actions = builder.plan.actions.len();
        builder.plan.seed = self.rng.below(1_000);
        if self.planner.can_refill_late() && self.rng.chance(0.5) {
            let offset = self.rng.below(DELAY_MAX + 1);
            builder = builder.refill_late(offset, PlanBuilder::read_everywhere);
        }
        builder.wait_out_bound().recover()
    }

    fn allows(&self, class: FaultClass) -> bool {
        class.row().scope <= self.scope && class.threatens(self.planner.guarantee())
    }

    /// Picks a kind of fault first and its place second, so that a kind with many places doesn't crowd out the others.
    fn choose_lasting_faults(&mut self) {
        let mut all = self.planner.lasting_faults();
        all.retain(|it| self.allows(it.class()));
        let mut place: Option<FaultDomain> = None;
        for _ in 0..self.rng.below(LASTING_FAULTS_MAX + 1) {
            let mut classes = Vec::from_iter(all.iter().map(LastingFault::class));
            classes.sort_unstable();
            classes.dedup();
            // The runs without failures already cover slow links by themselves.
            classes.retain(|it| {
                *it != FaultClass::SlowLinks || self.scope == ClaimScope::Healthy || place.is_some()
            });
            if classes.is_empty() {
                break;
            }
            let class = pick(&mut self.rng, &classes);
            let choices = Vec::from_iter(all.iter().filter(|it| it.class() == class));
            // Real faults are correlated, and a second one does the most harm where the first one struck.
            let same = choices
                .iter()
                .find(|it| place.is_some() && it.domain() == place)
                .filter(|_| self.rng.chance(0.5));
            let fault = same
                .copied()
                .unwrap_or_else(|| pick(&mut self.rng, &choices))
                .clone();
            // No design survives every second destruction, and "a zone down" means one outage.
            all.retain(|it| match (it, &fault) {
                (Destroy(_), Destroy(_)) => false,
                (Crash(_), Crash(_)) => self.scope == ClaimScope::Always,
                (Isolate(_), _) => true,
                _ => it.class() != class,
            });
            place = fault.domain().or(place);
            self.faults.push(fault);
        }
    }

    fn add_steps(&mut self, mut builder: PlanBuilder<'a>, most: u64) -> PlanBuilder<'a> {
        for _ in 0..self.rng.below(most + 1) {
            let has_outage = builder.plan.worst_fault() > FaultClass::SlowLinks;
            builder = match self.rng.below(10) {
                0..4 if !self.faults.is_empty() => self.add_fault(builder),
                4 if has_outage => builder.then(FailOver),
                5 if builder.plan.lasting_faults().next().is_some() => {
                    self.add_pause(builder, FAILOVER_MAX).heal()
                }
                6 => builder.then(AfterWrite(self.duration(LATENESS_MAX))),
                _ => self.add_read(builder, None),
            };
        }
        builder
    }

    /// Starts the next lasting fault. Some end before anything can notice them.
    fn add_fault(&mut self, builder: PlanBuilder<'a>) -> PlanBuilder<'a> {
        let fault = self.faults.remove(0);
        let builder = self.add_pause(builder, FAILOVER_MAX).inject(&fault);
        match fault.class() != FaultClass::SlowLinks && self.rng.chance(0.4) {
            true => builder.heal(),
            false => builder,
        }
    }

    fn add_read(
        &mut self,
        mut builder: PlanBuilder<'a>,
        sender: Option<RequestSender>,
    ) -> PlanBuilder<'a> {
        let (subject, routes) = (self.planner.subject, self.planner.routes);
        if subject.readers.is_empty() {
            return builder;
        }
        builder = self.add_pause(builder, 0);
        if !subject.layers.is_empty() && self.rng.chance(self.eviction) {
            let layers = 1 + self.rng.index(subject.layers.len());
            builder = builder.then(Evict(layers)).then(Overlap(0));
        }
        let reader = self.rng.index(subject.readers.len());
        builder.send(
            subject.readers[reader],
            sender.unwrap_or(pick(&mut self.rng, &self.senders)),
            pick(&mut self.rng, &routes[1 + reader]),
        )
    }

    fn add_pause(&mut self, builder: PlanBuilder<'a>, queue_wait: Millis) -> PlanBuilder<'a> {
        // A message takes a millisecond, so the next step starts within an undisturbed request, or soon after it.
        let span = pick(&mut self.rng, &[12, 30]);
        match self.rng.chance(self.overlap) {
            _ if self.rng.chance(self.settling) => builder.then(Settle(queue_wait)),
            true => builder.then(Overlap(self.rng.below(span))),
            false => builder,
        }
    }

    /// Returns a time just below or above one of the design's deadlines, the longest time, or one of any order of magnitude.
    fn duration(&mut self, most: Millis) -> Millis {
        let deadlines = Vec::from_iter(self.planner.deadlines().filter(|it| *it < most));
        if !deadlines.is_empty() && self.rng.chance(0.4) {
            return (pick(&mut self.rng, &deadlines) * pick(&mut self.rng, &[80, 95, 105, 120])
                / 100)
                .min(most);
        }
        let scale = most >> self.rng.below(6);
        let shorter = scale - self.rng.below(scale / 2 + 1);
        pick(&mut self.rng, &[shorter, most])
    }

    fn add_message_faults(&mut self, plan: &mut RunPlan, start: usize) {
        use MessageFault::*;
        let (graph, mut sites) = (&self.planner.subject.graph, Vec::new());
        for action in &plan.actions[start..] {
            let Send(call) = *action else {
                continue;
            };
            for arrow in graph.arrows_used(call.operation, &[call.user.index]) {
                // The second message on an arrow is a cache's fill, or a retry.
                let has_second = graph.target(arrow).as_cache().is_some() || self.rng.chance(0.1);
                let site = |occurrence| MessageSite::new(call.request, arrow, occurrence);
                sites.extend((0..=usize::from(has_second)).map(|it| (site(it), call)));
            }
        }
        if self.rng.chance(0.6) {
            // Few of the messages change a store, a cache or a queue, but those do the most harm.
            sites.retain(|(site, call)| {
                let target = graph.target(site.arrow).kind();
                call.write.is_some()
                    && site.occurrence == 0
                    && (target.holds_values() || target.has_log())
            });
        }
        let mut delay_left = DELAY_MAX;
        for _ in 0..pick(&mut self.rng, &[0, 1, 1, 2, 2, MESSAGE_FAULTS_MAX]) {
            let leg = pick(&mut self.rng, &[Request, Reply]);
            let delay = self.duration(delay_left);
            let late = Late {
                by: self.duration(LATENESS_MAX),
                is_reset: self.rng.chance(0.7),
            };
            let kinds = [
                Delay(Request, delay),
                Delay(Reply, delay),
                SlowCoordinator,
                Lose(leg),
                late,
                Pause,
                CrashCaller,
                CrashSender,
                CrashTarget,
            ];
            let targets = |fault| {
                let can_strike = |it: &&(_, _)| self.planner.can_strike(fault, it.0, it.1);
                Vec::from_iter(sites.iter().filter(can_strike).map(|it| (it.0, fault)))
            };
            let allowed = kinds.into_iter().filter(|it| self.allows(it.class()));
            let choices = Vec::from_iter(allowed.map(targets).filter(|it| !it.is_empty()));
            if !choices.is_empty() {
                let traps = &choices[self.rng.index(choices.len())];
                let (site, fault) = pick(&mut self.rng, traps);
                if let Delay(_, time) = fault {
                    delay_left -= time;
                }
                sites.retain(|it| it.0 != site);
                plan.traps.push((site, fault));
            }
        }
    }
}
