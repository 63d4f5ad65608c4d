//! Plans the runs in which two events have to line up, which chance does too rarely.
//!
//! | First event | Second event | What it can show |
//! |---|---|---|
//! | Any single fault | An outer cache refills from an inner one that is about to expire. | The TTLs add up. |
//! | One request is delayed. | Another is delayed for longer, and users read in between. | A read goes back in time. |
//! | Any lasting fault | A write arrives late, at a server that the fault has struck. | A retry replaces a later write. |
//! | A replica is cut off. | The outage outlasts the hints. | A deleted value returns. |

use kvorum_design::{BehaviorKind, StoreArchitecture, SystemGuarantee};

use super::PlanAction::{self, FailOver, Outlast, Resume};
use super::{RunPlan, RunPlanner};
use crate::executor::Millis;
use crate::faults::FaultDomain::Servers;
use crate::faults::LastingFault::Isolate;
use crate::faults::MessageFault::Delay;
use crate::faults::MessageLeg::{Reply, Request};
use crate::faults::{DELAY_MAX, LATEST_WRITE};
use crate::network::MessageSite;

/// The sample doesn't depend on the claim's scope, so a narrower claim gets a subset of a wider one's runs.
fn sample<T>(all: Vec<T>, limit: usize) -> impl Iterator<Item = T> {
    let step = all.len().div_ceil(limit.max(1));
    all.into_iter().step_by(step.max(1))
}

impl RunPlanner<'_> {
    /// Returns the plans with pairs of events, at most `limit` of each kind. `sites` has the messages of each quiet plan.
    pub(crate) fn pair_plans(self, sites: &[Vec<MessageSite>], limit: usize) -> Vec<RunPlan> {
        let kinds = [
            self.plans_with_expired_hints(),
            self.plans_with_late_write(),
            self.plans_with_refills(sites),
        ];
        let sampled = kinds.into_iter().flat_map(|it| sample(it, limit));
        (sampled.chain(self.plans_with_two_delays(&sites[0], limit))).collect()
    }

    /// Repeats the sweep, with refills during each wait for the time that the claim allows.
    fn plans_with_refills(self, sites: &[Vec<MessageSite>]) -> Vec<RunPlan> {
        let mut plans = Vec::new();
        if !self.can_refill_late() {
            return plans;
        }
        // A delay can make the inner copy start, and so expire, that much later.
        for offset in [0, DELAY_MAX] {
            let planner = Self {
                refill_offset: Some(offset),
                ..self
            };
            for (quiet, sites) in planner.quiet_plans().iter().zip(sites) {
                plans.extend(planner.message_plans(quiet, sites));
            }
            if offset == 0 {
                plans.extend(planner.fault_plans());
            }
        }
        plans
    }

    fn plans_with_two_delays(self, sites: &[MessageSite], limit: usize) -> Vec<RunPlan> {
        if !self.guarantee().is_read_consistency() {
            return Vec::new();
        }
        let (graph, requests) = (&self.subject.graph, self.reads_between_writes());
        let tested = requests.start..requests.plan.actions.len();
        let between = requests.read_lanes(0, None).then(Resume);
        let plan = between.read_lanes(0, None).wait_out_bound().finish();
        // A delay on a user's own arrow only moves the whole request.
        let is_inside = |it: &&MessageSite| graph.source(it.arrow).kind() != BehaviorKind::Client;
        let sites = sites.iter().filter(|it| tested.contains(&it.request));
        let legs = sites
            .filter(is_inside)
            .flat_map(|&it| [(it, Request), (it, Reply)]);
        // The number of pairs grows with the square of the messages, so only the sampled ones become plans.
        let (legs, mut pairs) = (Vec::from_iter(legs), Vec::new());
        for long in &legs {
            let others = legs.iter().filter(|it| it.0.request != long.0.request);
            pairs.extend(others.map(|short| (long, short)));
        }
        Vec::from_iter(
            sample(pairs, limit).map(|(&(long, long_leg), &(short, short_leg))| {
                let longer = self.harmless_delay(&plan, long).min(DELAY_MAX * 2 / 3);
                let shorter = self.harmless_delay(&plan, short).min(longer / 2);
                plan.with_traps(&[
                    (short, Delay(short_leg, shorter)),
                    (long, Delay(long_leg, longer)),
                ])
            }),
        )
    }

    /// Returns a long delay for a message that no caller on its request's path times out on.
    fn harmless_delay(self, plan: &RunPlan, site: MessageSite) -> Millis {
        let (subject, graph) = (self.subject, &self.subject.graph);
        let PlanAction::Send(call) = plan.actions[site.request] else {
            return 0;
        };
        let path = graph.arrows_used(call.operation, &[call.user.index]);
        let waits = |&it: &usize| it == site.arrow || graph.target(it).as_cache().is_none();
        let timeouts = path.into_iter().filter(waits).map(|it| subject.timeout(it));
        timeouts.min().unwrap_or(0) * 3 / 4
    }

    fn plans_with_late_write(self) -> Vec<RunPlan> {
        let (subject, mut plans) = (self.subject, Vec::new());
        if self.guarantee().is_about_responses() {
            return plans;
        }
        let mut arrows = subject.source.arrows(&subject.graph);
        arrows.retain(|&it| subject.graph.target(it).as_store().is_some());
        for fault in self.lasting_faults() {
            let Isolate(domain @ Servers(servers)) = &fault else {
                continue;
            };
            let [inside, outside] = self.sides(domain);
            let leads_there = |it: &&usize| subject.graph.arrows[**it].to == servers[0].index;
            for &arrow in arrows.iter().filter(leads_there) {
                let struck = self.plan().inject(&fault);
                let site = MessageSite::new(struck.plan.actions.len(), arrow, 0);
                // The fault lasts until the late write has arrived.
                let written = struck.write(inside).write(outside).then(FailOver);
                plans.push(written.recover().with_traps(&[(site, LATEST_WRITE)]));
            }
        }
        plans
    }

    fn plans_with_expired_hints(self) -> Vec<RunPlan> {
        let keeps_hints = |index: usize| {
            let store = self.subject.store(index);
            store.is_some_and(|it| it.architecture == StoreArchitecture::Leaderless && it.has_hints)
        };
        let mut plans = Vec::new();
        for fault in self.lasting_faults() {
            if let Isolate(domain @ Servers(servers)) = &fault
                && self.guarantee() == SystemGuarantee::StaysDeleted
                && servers.len() == 1
                && keeps_hints(servers[0].index)
            {
                let [_, outside] = self.sides(domain);
                let missed = self.plan().inject(&fault).then(FailOver).write(outside);
                plans.push(missed.then(Outlast).recover());
            }
        }
        plans
    }
}
