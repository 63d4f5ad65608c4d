//! Executes a design's flows.

use std::rc::Rc;

use kvorum_design::{
    ArrowIndex, BehaviorKind, BoxBehavior, FlowStep, SystemGuarantee, arrows_of_steps,
};

use crate::deliveries::SequenceNumber;
use crate::executor::{LocalFuture, join_all};
use crate::network::BoxServer;
use crate::run::SystemRun;
use crate::story::RunEvent;
use crate::subject::ends_path;

/// The limit that every limiter has in a run that tests it. One burst of requests stands for one window.
pub(crate) const SCALED_LIMIT: usize = 2;

/// The key's value. It is 0 if there is none, the number of the last put, or one byte for each increment's count.
pub(crate) type KeyValue = u64;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum WriteEffect {
    Put,
    Increment,
    Delete,
    /// A put that succeeds only if the key has no value.
    Take,
}

/// A write to the run's key. Writes are numbered from 1, and the number is also the idempotency key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct KeyWrite {
    pub(crate) number: u64,
    pub(crate) effect: WriteEffect,
}

impl KeyWrite {
    pub(crate) fn apply(self, value: KeyValue) -> Result<KeyValue, CallFailure> {
        match self.effect {
            WriteEffect::Take if value != 0 => Err(CallFailure::Rejected),
            WriteEffect::Put | WriteEffect::Take => Ok(self.number),
            WriteEffect::Increment => Ok(value + (1 << (8 * (self.number - 1)))),
            WriteEffect::Delete => Ok(0),
        }
    }

    /// Returns how many times a value shows this write.
    pub(crate) fn count_in(self, value: KeyValue) -> u64 {
        match self.effect {
            WriteEffect::Increment => (value >> (8 * (self.number - 1))) & 0xff,
            _ => u64::from(self.apply(0) == Ok(value)),
        }
    }
}

/// A client's request, as it passes from box to box.
#[derive(Clone, Copy, Debug, Default, PartialEq, Hash)]
pub(crate) struct FlowCall {
    pub(crate) request: usize,
    pub(crate) operation: usize,
    pub(crate) user: BoxServer,
    /// Decides which server of each box gets the request.
    pub(crate) lane: usize,
    /// Decides which arrow the request follows wherever there is a choice.
    pub(crate) route: usize,
    /// The lane and the route to return to, after a sticky balancer has replaced them for one call.
    pub(crate) unpinned: Option<(usize, usize)>,
    pub(crate) write: Option<KeyWrite>,
    pub(crate) is_idempotent: bool,
    /// Whether the client doesn't wait for this part of the request.
    pub(crate) is_async: bool,
    /// The ID of the queued message that is being delivered.
    pub(crate) delivery: Option<usize>,
    /// The write's position in the first ordered queue or change stream on its path.
    pub(crate) version: Option<SequenceNumber>,
    /// The number of times that the worker of the last such stream had been replaced.
    pub(crate) fencing_token: Option<SequenceNumber>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum BoxMessage {
    /// The client's own read or write.
    Request,
    /// Reads a cache, and gets a lease.
    Lookup,
    /// Stores the result of a read in a cache, under a lease.
    Fill(Option<KeyValue>, u64),
    /// Applies the write to a cache, possibly under a lease.
    Set(Option<u64>),
    Invalidate,
    /// Increments a limiter's count, or records a worker's status, under a key of its own.
    Count,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct CallReply {
    /// The value that was read, unless the request reached no box that holds the key.
    pub(crate) value: Option<KeyValue>,
    pub(crate) lease: u64,
    /// Whether a store has recognized the write's idempotency key.
    pub(crate) is_repeat: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CallFailure {
    /// The target isn't running, or has crashed during the call.
    Down,
    /// The call timed out or returned an error. A write may still have taken effect.
    Unanswered,
    /// A limiter or a condition has rejected the request, so a retry wouldn't help.
    Rejected,
}

pub(crate) type CallResult = Result<CallReply, CallFailure>;

impl CallReply {
    pub(crate) fn with_value(value: Option<KeyValue>) -> Self {
        Self {
            value,
            ..Self::default()
        }
    }

    /// Combines two replies. A response that is built from several reads is as stale as the oldest.
    fn merge(self, other: Self) -> Self {
        Self {
            value: self.value.into_iter().chain(other.value).min(),
            lease: 0,
            is_repeat: self.is_repeat || other.is_repeat,
        }
    }
}

impl SystemRun {
    /// Handles a message at the target of an arrow.
    pub(crate) fn serve<'a>(
        self: &'a Rc<Self>,
        arrow: ArrowIndex,
        at: BoxServer,
        mut call: FlowCall,
        message: BoxMessage,
    ) -> LocalFuture<'a, CallResult> {
        Box::pin(async move {
            let index = self.subject.graph.arrows[arrow].to;
            let target = self.subject.graph.target(arrow);
            let steps = &self.subject.graph.operations[call.operation].flows[index];
            call.is_idempotent |= target.common.idempotent;
            call.delivery = None;
            (call.lane, call.route) = call.unpinned.take().unwrap_or((call.lane, call.route));
            if message == BoxMessage::Request
                && !call.is_async
                && steps.iter().all(|it| matches!(it, FlowStep::Deliver(_)))
            {
                self.history.borrow_mut().admitted.insert(call.request);
            }
            match &target.behavior {
                BoxBehavior::Store(_) => return self.serve_store(arrow, at, call, message).await,
                BoxBehavior::Cache(_) => return self.serve_cache(arrow, at, call, message).await,
                BoxBehavior::Queue(queue) if !queue.is_in_memory && !self.has_majority(at) => {
                    return Err(CallFailure::Unanswered);
                }
                BoxBehavior::Balancer(balancer) if balancer.sticky => {
                    call.unpinned =
                        Some((call.lane, call.route / arrows_of_steps(steps).len().max(1)));
                    (call.lane, call.route) = (call.user.slot, call.user.slot);
                }
                _ => {}
            }
            if ends_path(steps) {
                self.consume(at, call);
            }
            self.take_steps(at, steps, call).await
        })
    }

    pub(crate) fn take_steps<'a>(
        self: &'a Rc<Self>,
        at: BoxServer,
        steps: &'a [FlowStep],
        call: FlowCall,
    ) -> LocalFuture<'a, CallResult> {
        Box::pin(async move {
            let leases = self.take_write_leases(at, steps, call).await;
            let mut reply = CallReply::default();
            let mut counts = Vec::new();
            let forward = |arrow, call| self.exchange(at, arrow, None, call, BoxMessage::Request);
            for step in steps {
                let result = match step {
                    FlowStep::Call(arrow) => forward(*arrow, call).await,
                    FlowStep::Choose(arrows) => {
                        let arrow = self.choose_arrow(at, arrows, call);
                        let route = call.route / arrows.len();
                        forward(arrow, FlowCall { route, ..call }).await
                    }
                    FlowStep::Parallel(steps) => {
                        let branches = steps.chunks(1).map(|it| self.take_steps(at, it, call));
                        let mut results = join_all(branches.collect()).await.into_iter();
                        results.try_fold(reply, |all, it| Ok(all.merge(it?)))
                    }
                    FlowStep::Send(arrow) => {
                        Ok(self.send_without_waiting(at, *arrow, None, call, BoxMessage::Request))
                    }
                    FlowStep::Lookup(arrow, steps) => {
                        self.read_beside_cache(at, *arrow, steps, call).await
                    }
                    FlowStep::UpdateCache(arrow, sets) => {
                        let lease = leases.iter().find(|it| it.0 == *arrow).map(|it| it.1);
                        let cache = self.subject.graph.arrows[*arrow].to;
                        let is_safe = !reply.is_repeat || !self.subject.layers.contains(&cache);
                        let message = if *sets && is_safe {
                            BoxMessage::Set(lease)
                        } else {
                            BoxMessage::Invalidate
                        };
                        self.update_cache(at, *arrow, call, message).await
                    }
                    // The caller keeps using its cached answer while the directory is down.
                    FlowStep::Resolve(_) => continue,
                    FlowStep::Count(arrow) if self.subject.graph.arrows[*arrow].is_write_back => {
                        let status = self.exchange(at, *arrow, None, call, BoxMessage::Count);
                        status.await.map(|_| CallReply::default())
                    }
                    FlowStep::Count(arrow) => {
                        counts.push(*arrow);
                        continue;
                    }
                    FlowStep::Admit(overflow) => {
                        match (self.admit(at, &counts, call).await, overflow) {
                            (Err(CallFailure::Rejected), Some(queue)) => {
                                let mut queued = call;
                                queued.is_async = true;
                                return forward(*queue, queued).await;
                            }
                            (result, _) => result,
                        }
                    }
                    FlowStep::Deliver(step) => {
                        let arrow = arrows_of_steps(core::slice::from_ref(step))[0];
                        self.deliver_later(at, step, arrow, call);
                        continue;
                    }
                };
                // A box that is running answers with an error, whatever happened to the box behind it.
                if result == Err(CallFailure::Down) {
                    return Err(CallFailure::Unanswered);
                }
                reply = reply.merge(result?);
            }
            Ok(reply)
        })
    }

    /// Returns the route's arrow, unless its target is unreachable or another one is in the caller's own region.
    fn choose_arrow(&self, at: BoxServer, arrows: &[ArrowIndex], call: FlowCall) -> ArrowIndex {
        let start = call.route % arrows.len();
        let rank = |arrow: &&ArrowIndex| {
            let server = self.pick_server(at, self.subject.graph.arrows[**arrow].to, call.lane);
            let faults = self.faults.borrow();
            let is_reachable = faults.is_up(server) && faults.are_connected(at, server);
            (!is_reachable, server.region != at.region)
        };
        let rotated = arrows[start..].iter().chain(&arrows[..start]);
        *rotated.min_by_key(rank).unwrap_or(&arrows[start])
    }

    pub(crate) fn send_without_waiting(
        self: &Rc<Self>,
        at: BoxServer,
        arrow: ArrowIndex,
        to: Option<BoxServer>,
        mut call: FlowCall,
        message: BoxMessage,
    ) -> CallReply {
        let run = Rc::clone(self);
        call.is_async = true;
        self.spawn(async move {
            let work = async {
                run.executor.sleep(crate::deliveries::ASYNC_LAG).await;
                run.exchange(at, arrow, to, call, message).await
            };
            run.run_on(at, Box::pin(work)).await.ok();
        });
        CallReply::default()
    }

    async fn admit(
        self: &Rc<Self>,
        at: BoxServer,
        counters: &[ArrowIndex],
        call: FlowCall,
    ) -> CallResult {
        let BoxBehavior::Limiter(limiter) = &self.subject.graph.boxes[at.index].behavior else {
            unreachable!("only a limiter admits requests");
        };
        let mut count = Ok(0);
        if limiter.is_local {
            count = Ok(self.increment_count(at));
        } else if counters.is_empty() {
            // Without a box for the count, a majority of the limiter's own servers keeps it.
            count = match self.subject.peers(at).next() {
                Some(keeper) if self.has_majority(at) => Ok(self.increment_count(keeper)),
                _ => Err(CallFailure::Unanswered),
            };
        } else {
            for &arrow in counters {
                let reply = self
                    .exchange(at, arrow, None, call, BoxMessage::Count)
                    .await;
                count = count.and_then(|count| Ok(reply?.value.unwrap_or(0).max(count)));
            }
        }
        let is_tested = matches!(self.subject.claim.guarantee, SystemGuarantee::Limited(_));
        let is_admitted = count.map_or(limiter.fails_open, |it| {
            !is_tested || it <= SCALED_LIMIT as u64
        });
        if is_tested || count.is_err() {
            self.record(call, RunEvent::Limited(at, count.ok(), is_admitted));
        }
        is_admitted
            .then(CallReply::default)
            .ok_or(count.err().unwrap_or(CallFailure::Rejected))
    }

    pub(crate) fn increment_count(&self, keeper: BoxServer) -> u64 {
        let mut counts = self.limiter_counts.borrow_mut();
        counts.push(keeper);
        counts.iter().filter(|it| **it == keeper).count() as u64
    }

    /// Records the effect of a message whose path ends here, such as an email that a worker sends.
    fn consume(&self, at: BoxServer, call: FlowCall) {
        let has_effect = call.is_async || self.subject.kind(at) == BehaviorKind::Queue;
        let Some(write) = call.write.filter(|_| has_effect) else {
            return;
        };
        let mut history = self.history.borrow_mut();
        if !history.is_repeat(at.index, call) {
            history.applied.push((at.index, call));
            history
                .consumed
                .push((at, write, self.faults.borrow().crash_count(at)));
        }
    }
}
