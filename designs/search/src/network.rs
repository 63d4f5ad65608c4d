//! Carries messages between servers: routing, timeouts, retries, and the fault that a run plants on one message.

use core::cell::Cell;
use std::rc::Rc;

use kvorum_design::{
    ArrowIndex, BalancerRole, BehaviorKind, BoxBehavior, BoxIndex, FlowStep, StoreLayout,
};

use crate::executor::{FOREVER, LocalFuture, Millis, millis};
use crate::faults::MessageFault::*;
use crate::faults::{FAILOVER_MAX, LATENESS_MAX, MessageFault, MessageLeg};
use crate::interpreter::{BoxMessage, CallFailure, CallResult, FlowCall};
use crate::run::SystemRun;
use crate::story::RunEvent;

/// The one-way delays within a region and between regions.
const LOCAL_DELAY: Millis = 1;
const REGION_DELAY: Millis = 25;
/// The time that a consumer has for one message.
pub(crate) const DELIVERY_TIMEOUT: Millis = 30_000;

/// One simulated machine of a box, or one user of a client box.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct BoxServer {
    pub(crate) index: BoxIndex,
    pub(crate) region: usize,
    /// The server's position in its cluster.
    pub(crate) slot: usize,
    pub(crate) zone: usize,
}

/// Identifies a message in a way that doesn't change if other requests are removed from the run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct MessageSite {
    pub(crate) request: usize,
    pub(crate) arrow: ArrowIndex,
    /// The number of messages that the request has already sent along the arrow.
    pub(crate) occurrence: usize,
}

impl MessageSite {
    pub(crate) fn new(request: usize, arrow: ArrowIndex, occurrence: usize) -> Self {
        Self {
            request,
            arrow,
            occurrence,
        }
    }
}

impl SystemRun {
    /// Returns the region in which a caller looks for a box.
    fn serving_region(&self, from: BoxServer, index: BoxIndex) -> usize {
        let (graph, faults) = (&self.subject.graph, self.faults.borrow());
        if self.subject.kind(from) == BehaviorKind::Store && self.subject.is_async_index(index) {
            return from.region;
        }
        let is_standby = |it: BoxIndex| {
            let layout = graph.boxes[it].as_store().map(|it| it.layout);
            graph.regions_of(it).len() > 1 && layout == Some(StoreLayout::Standby)
        };
        let follows_store = self.subject.kind(from) == BehaviorKind::Client
            && (0..graph.boxes.len()).any(is_standby);
        let preferred = if is_standby(index) || follows_store {
            faults.active_region
        } else {
            from.region
        };
        let seems_up = |&region: &usize| {
            let mut servers = self.subject.servers[index]
                .iter()
                .filter(|it| it.region == region);
            servers.any(|&it| {
                !faults.has_moved_users || faults.is_up(it) && faults.are_connected(from, it)
            })
        };
        [preferred]
            .into_iter()
            .chain(graph.regions_of(index))
            // A standby serves nobody until it is promoted, while a replaced primary may not know that it was.
            .filter(|&it| !is_standby(index) || it <= faults.active_region)
            .find(seems_up)
            .unwrap_or(graph.regions_of(index).start)
    }

    /// Returns the server that gets a call. Callers avoid servers that are down or cut off, if their health checks allow.
    pub(crate) fn pick_server(&self, from: BoxServer, index: BoxIndex, lane: usize) -> BoxServer {
        let (subject, region) = (&self.subject, self.serving_region(from, index));
        let mut servers = subject.servers[index].clone();
        let faults = self.faults.borrow();
        // Users keep calling a region that is down until the failover moves them.
        let is_stranded = faults.failed_region == Some(from.region) && !faults.has_moved_users;
        servers.retain(|it| it.region == region || subject.spans_regions(index) && !is_stranded);
        // A cache inside the caller has no server of its own.
        let Some(&first) = servers.first() else {
            return from;
        };
        // One cache node owns the key, and the next one takes over while it is down.
        let is_cache = subject.kind(first) == BehaviorKind::Cache;
        let start = if is_cache { 0 } else { lane % servers.len() };
        let is_slow = |index: BoxIndex| match &subject.graph.boxes[index].behavior {
            // A caller keeps a dead address until its next refresh, while an error makes it fetch a partition map at once.
            BoxBehavior::Balancer(it) => {
                2 * millis(it.health_check) > FAILOVER_MAX
                    || it.role == BalancerRole::Dns && millis(it.refresh) > FAILOVER_MAX
            }
            _ => false,
        };
        let steps = &subject.operation().flows[from.index];
        let resolves_slowly = |step: &FlowStep| match *step {
            FlowStep::Resolve(arrow) => is_slow(subject.graph.arrows[arrow].to),
            _ => false,
        };
        let is_blind = || is_slow(from.index) || !is_cache && steps.iter().any(resolves_slowly);
        let is_usable = |it: &&BoxServer| {
            faults.is_up(**it) && (is_cache || faults.are_connected(from, **it)) || is_blind()
        };
        let mut rotated = servers[start..].iter().chain(&servers[..start]);
        *rotated.find(is_usable).unwrap_or(&servers[start])
    }

    /// Sends a message along an arrow, with the arrow's retries, and returns the last result.
    pub(crate) fn exchange<'a>(
        self: &'a Rc<Self>,
        from: BoxServer,
        arrow: ArrowIndex,
        to: Option<BoxServer>,
        call: FlowCall,
        message: BoxMessage,
    ) -> LocalFuture<'a, CallResult> {
        Box::pin(async move {
            let (drawn, mut attempt) = (&self.subject.graph.arrows[arrow], 0);
            loop {
                let call = FlowCall {
                    lane: call.lane + attempt,
                    ..call
                };
                let to = to.unwrap_or_else(|| self.pick_server(from, drawn.to, call.lane));
                let result = self.attempt(from, arrow, to, call, message).await;
                if attempt == drawn.call.retries
                    || matches!(result, Ok(_) | Err(CallFailure::Rejected))
                {
                    return result;
                }
                self.executor
                    .sleep(millis(drawn.call.backoff) << attempt)
                    .await;
                attempt += 1;
            }
        })
    }

    /// Records a request's next message along an arrow.
    fn add_site(&self, request: usize, arrow: ArrowIndex) -> MessageSite {
        let mut counts = self.message_counts.borrow_mut();
        let count = counts.entry((request, arrow)).or_default();
        let site = MessageSite::new(request, arrow, *count);
        *count += 1;
        self.sites.borrow_mut().push(site);
        site
    }

    async fn attempt(
        self: &Rc<Self>,
        from: BoxServer,
        arrow: ArrowIndex,
        to: BoxServer,
        call: FlowCall,
        message: BoxMessage,
    ) -> CallResult {
        let site = self.add_site(call.request, arrow);
        let trap = self.plan.traps.iter().find(|it| it.0 == site);
        // A cache inside the caller has no network that could fail.
        let can_strike = |it: &MessageFault| from != to || !matches!(it, Late { .. } | Lose(_));
        let fault = trap.map(|it| it.1).filter(can_strike);
        if let Some(fault @ (Late { .. } | Pause | SlowCoordinator | LateReplicas(_))) = fault {
            self.record(call, RunEvent::Struck(arrow, message, fault));
        }
        if fault == Some(Pause) {
            self.executor.sleep(DELIVERY_TIMEOUT + LATENESS_MAX).await;
        }
        if fault == Some(CrashSender) {
            self.crash_briefly(from, call);
            self.executor.sleep(FOREVER).await;
        }
        let (run, reply) = (Rc::clone(self), Rc::new(Cell::new(None)));
        let sender = Rc::clone(&reply);
        let timeout = match fault {
            Some(Late { is_reset: true, .. }) => LOCAL_DELAY,
            _ => self.subject.timeout(arrow),
        };
        // The target's work is a separate task, because it continues if the caller gives up or crashes.
        self.spawn(async move {
            if let Some(Late { by, .. }) = fault {
                let backoff = millis(run.subject.graph.arrows[arrow].call.backoff);
                run.executor.sleep(timeout + backoff + by).await;
            }
            sender.set(run.round_trip(from, arrow, to, call, message, fault).await);
        });
        if !self.executor.wait(timeout, &|| reply.get().is_some()).await {
            self.record(call, RunEvent::TimedOut(arrow));
        }
        if fault == Some(CrashCaller) {
            self.crash_briefly(from, call);
            self.executor.sleep(FOREVER).await;
        }
        reply.get().unwrap_or(Err(CallFailure::Unanswered))
    }

    /// Returns the reply that reaches the caller, if any does.
    async fn round_trip(
        self: &Rc<Self>,
        from: BoxServer,
        arrow: ArrowIndex,
        to: BoxServer,
        call: FlowCall,
        message: BoxMessage,
        fault: Option<MessageFault>,
    ) -> Option<CallResult> {
        let travel = async |leg: MessageLeg| {
            if let Some(fault @ Delay(delayed, time)) = fault
                && delayed == leg
            {
                self.record(call, RunEvent::Struck(arrow, message, fault));
                self.stall(call);
                self.executor.sleep(time).await;
            }
            let is_local = from.region == to.region;
            let delay = if is_local { LOCAL_DELAY } else { REGION_DELAY };
            self.executor.sleep(delay).await;
            let faults = self.faults.borrow();
            if fault == Some(Lose(leg)) {
                self.record(call, RunEvent::Struck(arrow, message, Lose(leg)));
                return None;
            }
            let is_lost = faults.cut_arrow == Some(arrow)
                || faults.is_up(to) && !faults.are_connected(from, to);
            if is_lost && from != to {
                self.record(call, RunEvent::Lost(arrow, message, leg));
                return None;
            }
            Some(())
        };
        if self.faults.borrow().is_known_unreachable(from, to) {
            self.record(call, RunEvent::FoundDown(arrow));
            return Some(Err(CallFailure::Unanswered));
        }
        // The caller learns at once that one connection broke. A timeout would also expire those of its own callers, and
        // hide what it does next.
        let lost = matches!(fault, Some(Lose(_))).then_some(Err(CallFailure::Unanswered));
        if travel(MessageLeg::Request).await.is_none() {
            return lost;
        }
        if !self.faults.borrow().is_up(to) {
            self.record(call, RunEvent::FoundDown(arrow));
            return Some(Err(CallFailure::Down));
        }
        self.receive(arrow, to, call, message);
        if fault == Some(CrashTarget) {
            self.crash_briefly(to, call);
            return Some(Err(CallFailure::Down));
        }
        if self.subject.kind(to) == BehaviorKind::Store
            && let Some(fault) = fault
        {
            self.store_at(to).struck_write = Some((call, fault));
        }
        let result = self.run_on(to, self.serve(arrow, to, call, message)).await;
        travel(MessageLeg::Reply)
            .await
            .map_or(lost, |()| Some(result))
    }

    /// Runs `work` until it finishes or its server crashes.
    pub(crate) async fn run_on(
        &self,
        server: BoxServer,
        work: LocalFuture<'_, CallResult>,
    ) -> CallResult {
        let crashes = self.faults.borrow().crash_count(server);
        let has_crashed = || self.faults.borrow().crash_count(server) != crashes;
        let result = self.executor.unless(&has_crashed, work).await;
        result.unwrap_or(Err(CallFailure::Down))
    }

    /// Returns whether a server is up, and can reach a majority of its cluster.
    pub(crate) fn has_majority(&self, server: BoxServer) -> bool {
        let (faults, peers) = (self.faults.borrow(), self.subject.peers(server));
        let is_reachable = |&it: &BoxServer| faults.is_up(it) && faults.are_connected(server, it);
        faults.is_up(server) && 2 * peers.clone().filter(is_reachable).count() > peers.count()
    }
}
