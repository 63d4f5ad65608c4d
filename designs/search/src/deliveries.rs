//! Delivers what a queue, a store's change stream or a write-behind cache has accepted, at least once.

use std::rc::Rc;

use kvorum_design::{ArrowIndex, BehaviorKind, BoxBehavior, BoxIndex, FlowStep};

use crate::executor::{FOREVER, Millis};
use crate::interpreter::{BoxMessage, CallFailure, FlowCall};
use crate::network::BoxServer;
use crate::run::SystemRun;
use crate::story::RunEvent;

/// How long background work waits before it starts. The client gets its reply first.
pub(crate) const ASYNC_LAG: Millis = 100;
/// The delay before the first redelivery. It doubles each time, until the faults heal.
const REDELIVERY_DELAY: Millis = 1_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct StreamSubscription {
    arrow: ArrowIndex,
    region: usize,
}

/// A number that only grows within one subscription.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct SequenceNumber {
    subscription: StreamSubscription,
    pub(crate) number: usize,
}

impl SequenceNumber {
    pub(crate) fn is_before(own: Option<Self>, other: Option<Self>) -> bool {
        own.zip(other).is_some_and(|(own, other)| {
            own.subscription == other.subscription && own.number < other.number
        })
    }
}

/// A message that some consumer has to get.
pub(crate) struct QueuedMessage {
    subscription: StreamSubscription,
    /// The number of times that the message has moved to another worker.
    takeovers: usize,
    is_acknowledged: bool,
    is_finished: bool,
}

impl SystemRun {
    pub(crate) fn holds_messages(&self, index: BoxIndex) -> bool {
        self.messages.borrow().iter().any(|it| {
            !it.is_finished && self.subject.graph.arrows[it.subscription.arrow].from == index
        })
    }

    pub(crate) fn waiting_subscription(&self) -> Option<ArrowIndex> {
        let messages = self.messages.borrow();
        let waiting = messages.iter().find(|it| !it.is_finished)?;
        Some(waiting.subscription.arrow)
    }

    /// Returns whether a box has lost what `at` accepted when it had crashed `crashes` times.
    pub(crate) fn has_lost_messages(&self, at: BoxServer, crashes: usize) -> bool {
        let faults = self.faults.borrow();
        let is_durable = match &self.subject.graph.boxes[at.index].behavior {
            BoxBehavior::Queue(queue) => !queue.is_in_memory,
            BoxBehavior::Store(_) => true,
            _ => false,
        };
        // A message is on a majority of the disks, and in the worst case those are the ones that are destroyed.
        let peers = self.subject.peers(at);
        faults.crash_count(at) != crashes
            && (!is_durable
                || 2 * peers.clone().filter(|it| faults.wiped.contains(it)).count() > peers.count())
    }

    pub(crate) fn deliver_later(
        self: &Rc<Self>,
        at: BoxServer,
        step: &FlowStep,
        arrow: ArrowIndex,
        call: FlowCall,
    ) {
        if call.write.is_none() {
            return;
        }
        let is_global = self.subject.spans_regions(at.index);
        let region = if is_global { 0 } else { at.region };
        let subscription = StreamSubscription { arrow, region };
        let id = self.messages.borrow().len();
        let crashes = self.faults.borrow().crash_count(at);
        self.messages.borrow_mut().push(QueuedMessage {
            subscription,
            takeovers: 0,
            is_acknowledged: false,
            is_finished: false,
        });
        let (run, steps) = (Rc::clone(self), [step.clone()]);
        self.spawn(async move {
            let call = FlowCall {
                is_async: true,
                delivery: Some(id),
                ..call
            };
            let delivery = Box::pin(run.deliver(at, &steps, id, call));
            let is_lost = || run.has_lost_messages(at, crashes);
            if run.executor.unless(&is_lost, delivery).await.is_none() {
                run.record(call, RunEvent::Dropped(arrow));
            }
            run.messages.borrow_mut()[id].is_finished = true;
        });
    }

    async fn deliver(
        self: &Rc<Self>,
        at: BoxServer,
        steps: &[FlowStep],
        id: usize,
        mut call: FlowCall,
    ) {
        let subscription = self.messages.borrow()[id].subscription;
        let is_unordered = matches!(&self.subject.graph.boxes[at.index].behavior, BoxBehavior::Queue(it) if it.is_unordered);
        self.executor.sleep(ASYNC_LAG).await;
        let is_next = || {
            is_unordered
                || self.messages.borrow()[..id]
                    .iter()
                    .all(|it| it.is_finished || it.subscription != subscription)
        };
        self.executor.wait(FOREVER, &is_next).await;
        let mut delay = REDELIVERY_DELAY;
        let numbered = |number| {
            (!is_unordered).then_some(SequenceNumber {
                subscription,
                number,
            })
        };
        let consumer = self.subject.graph.arrows[subscription.arrow].to;
        let upstream = call
            .version
            .filter(|_| !self.subject.is_async_index(consumer));
        call.version = upstream.or(numbered(id));
        loop {
            let takeovers =
                |it: &QueuedMessage| (it.subscription == subscription).then_some(it.takeovers);
            call.fencing_token =
                numbered(self.messages.borrow().iter().filter_map(takeovers).sum());
            let can_send =
                |&it: &BoxServer| self.subject.kind(at).has_log() && self.has_majority(it);
            let from = self.subject.peers(at).find(can_send).unwrap_or(at);
            let is_up = self.faults.borrow().is_up(from);
            if is_up
                && matches!(
                    self.take_steps(from, steps, call).await,
                    Ok(_) | Err(CallFailure::Rejected)
                )
                || self.messages.borrow()[id].is_acknowledged
            {
                return;
            }
            self.back_off(&mut delay).await;
            self.record(call, RunEvent::Redelivered(subscription.arrow));
            call.lane += 1;
            let consumer = self.subject.graph.target(subscription.arrow);
            self.messages.borrow_mut()[id].takeovers +=
                usize::from(consumer.kind() == BehaviorKind::Worker && consumer.machines.nodes > 1);
        }
    }

    /// Waits before another attempt at background work.
    pub(crate) async fn back_off(&self, delay: &mut Millis) {
        let heals = self.faults.borrow().heal_count;
        let time = (*delay).max(REDELIVERY_DELAY);
        let is_healed = || self.faults.borrow().heal_count != heals;
        let has_healed = self.executor.wait(time, &is_healed).await;
        *delay = if has_healed { 0 } else { 2 * time };
    }

    /// Notes that a message has reached its target, which may acknowledge it at once.
    pub(crate) fn receive(
        &self,
        arrow: ArrowIndex,
        at: BoxServer,
        call: FlowCall,
        message: BoxMessage,
    ) {
        let target = self.subject.graph.target(arrow);
        if message == BoxMessage::Request && !target.kind().holds_values() {
            self.record(call, RunEvent::Received(arrow, at));
        }
        if let (BoxBehavior::Worker(worker), Some(id)) = (&target.behavior, call.delivery)
            && worker.acknowledges_first
        {
            self.record(call, RunEvent::AcknowledgedFirst(arrow));
            self.messages.borrow_mut()[id].is_acknowledged = true;
        }
    }
}
