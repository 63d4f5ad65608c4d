//! Carries out one plan, and records the one history of what the clients saw.

use core::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use kvorum_design::SystemGuarantee::{Available, ExactlyOnce, StaysDeleted};
use kvorum_design::{ArrowIndex, BehaviorKind, BoxIndex};

use crate::caches::CachedCopies;
use crate::deliveries::{ASYNC_LAG, QueuedMessage};
use crate::executor::{FOREVER, Millis, TaskExecutor, millis};
use crate::faults::{ActiveFaults, FAILOVER_MAX, FaultDomain, LastingFault};
use crate::interpreter::{CallResult, FlowCall, KeyValue, KeyWrite};
use crate::network::{BoxServer, MessageSite};
use crate::plans::{PlanAction, RunPlan};
use crate::store_scripts::StoreScript;
use crate::stores::StoreCluster;
use crate::stores::replicas::ReplicaHistory;
use crate::story::RunEvent;
use crate::subject::{RequestRoute, SearchSubject};

/// The time that background work gets to finish after the faults. It exceeds the longest lag between regions.
const DRAIN_MAX: Millis = 2 * 3_600_000;
/// How long a plan waits for a write to reach a store in the background.
const ARRIVAL_MAX: Millis = 10_000;
/// The most times that a run may advance its clock, and the most messages that it may send.
const TICKS_MAX: usize = 100_000;
const MESSAGES_MAX: usize = 20_000;
/// How long a user waits before trying again, in a run that tests availability or exactly-once processing.
const USER_RETRY_DELAY: Millis = 1_000;

pub(crate) type TimedEvent = (Millis, Option<FlowCall>, RunEvent);

/// One request, as its client saw it.
#[derive(Clone, Copy, Debug)]
pub(crate) struct SeenRequest {
    pub(crate) call: FlowCall,
    pub(crate) start: Millis,
    pub(crate) end: Option<(Millis, CallResult)>,
    /// Whether the user was in a zone or region that was cut off.
    pub(crate) is_isolated: bool,
}

#[derive(Default)]
pub(crate) struct SystemHistory {
    pub(crate) requests: Vec<SeenRequest>,
    /// The writes that each store, cache or final consumer was given, in order.
    pub(crate) applied: Vec<(BoxIndex, FlowCall)>,
    /// The writes that each store acknowledged.
    pub(crate) stored: Vec<(BoxIndex, KeyWrite)>,
    /// The effects at the ends of asynchronous paths, each with its server's crash count at the time.
    pub(crate) consumed: Vec<(BoxServer, KeyWrite, usize)>,
    /// The requests that got to the end of their path.
    pub(crate) admitted: BTreeSet<usize>,
    /// The final value of each box that should have the writes, once for each region.
    pub(crate) finals: Vec<(BoxIndex, KeyValue)>,
    /// The times at which background work had last finished, and at which the caches' TTLs had passed too.
    pub(crate) settled_at: Millis,
    pub(crate) expired_at: Option<Millis>,
    /// An arrow along which messages stopped flowing during an outage.
    pub(crate) stalled: Option<ArrowIndex>,
    /// The writes that took a lock, and whose fencing token is now too old to use it.
    pub(crate) fenced: Vec<KeyValue>,
    pub(crate) events: Vec<TimedEvent>,
    pub(crate) replicas: ReplicaHistory,
    pub(crate) sites: Vec<MessageSite>,
    pub(crate) scripts: Vec<StoreScript>,
}

impl SystemHistory {
    pub(crate) fn events_after_preparation(&self) -> impl Iterator<Item = &TimedEvent> {
        let events = self.events.iter();
        events.skip_while(|it| !matches!(it.2, RunEvent::Began))
    }

    /// Returns each domain that crashed, was destroyed or was cut off, with the time.
    pub(crate) fn failed_domains(&self) -> impl Iterator<Item = (Millis, &FaultDomain)> {
        use LastingFault::{Crash, Destroy, Isolate};
        self.events.iter().filter_map(|(time, _, it)| match it {
            RunEvent::Fault(Crash(it) | Destroy(it) | Isolate(it)) => Some((*time, it)),
            _ => None,
        })
    }

    pub(crate) fn open_request_count(&self) -> usize {
        self.requests.iter().filter(|it| it.end.is_none()).count()
    }
    /// Returns whether a box recognizes a write by its idempotency key.
    pub(crate) fn is_repeat(&self, index: BoxIndex, call: FlowCall) -> bool {
        let mut applied = self.applied.iter();
        call.is_idempotent && applied.any(|it| it.0 == index && it.1.write == call.write)
    }
}

pub(crate) struct SystemRun {
    pub(crate) subject: Rc<SearchSubject>,
    pub(crate) plan: RunPlan,
    /// Whether the stores keep their commands, for the player.
    pub(crate) is_recorded: bool,
    pub(crate) executor: TaskExecutor,
    pub(crate) faults: RefCell<ActiveFaults>,
    pub(crate) stores: RefCell<Vec<StoreCluster>>,
    pub(crate) caches: RefCell<CachedCopies>,
    pub(crate) messages: RefCell<Vec<QueuedMessage>>,
    /// One entry for each request that a server has counted for a limiter.
    pub(crate) limiter_counts: RefCell<Vec<BoxServer>>,
    pub(crate) history: RefCell<SystemHistory>,
    pub(crate) sites: RefCell<Vec<MessageSite>>,
    /// The number of messages that each request has sent along each arrow.
    pub(crate) message_counts: RefCell<BTreeMap<(usize, ArrowIndex), usize>>,
    /// The requests that a delay has struck. Later steps don't wait for them.
    stalled: RefCell<Vec<usize>>,
    task_count: Cell<usize>,
    /// The reason why the run says nothing about the design.
    error: RefCell<Option<String>>,
    is_finished: Cell<bool>,
}

/// Runs a plan. An error says why the run couldn't finish.
pub(crate) fn run_plan(
    subject: &Rc<SearchSubject>,
    plan: &RunPlan,
    is_recorded: bool,
) -> Result<SystemHistory, String> {
    let mut stores = Vec::new();
    for first in subject.machines().filter(|it| it.slot == 0) {
        if let Some(options) = subject.store(first.index) {
            let cluster = StoreCluster::start(subject, first, options, plan, is_recorded);
            stores.push(cluster.map_err(|it| it.to_string())?);
        }
    }
    let run = Rc::new(SystemRun {
        subject: Rc::clone(subject),
        plan: plan.clone(),
        is_recorded,
        stores: RefCell::new(stores),
        executor: TaskExecutor::default(),
        faults: RefCell::default(),
        caches: RefCell::default(),
        messages: RefCell::default(),
        limiter_counts: RefCell::default(),
        history: RefCell::default(),
        sites: RefCell::default(),
        message_counts: RefCell::default(),
        stalled: RefCell::default(),
        task_count: Cell::default(),
        error: RefCell::default(),
        is_finished: Cell::default(),
    });
    run.executor.spawn(Rc::clone(&run).follow_plan());
    for _ in 0..TICKS_MAX {
        let deadline = run.executor.run_ready_tasks();
        let Some(deadline) =
            deadline.filter(|_| !run.is_finished.get() && run.sites.borrow().len() <= MESSAGES_MAX)
        else {
            break;
        };
        let now = run.executor.now.get();
        let mut stores = run.stores.borrow_mut();
        let visits = stores.iter().filter_map(|it| it.next_visit(now));
        let next = visits.fold(deadline, Millis::min);
        for store in stores.iter_mut() {
            run.check_engine(store.advance(now, next - now));
        }
        drop(stores);
        run.executor.now.set(next);
        run.publish_changes();
    }
    run.executor.stop();
    let scripts = run.stores.take().into_iter().map(StoreCluster::into_script);
    run.history.borrow_mut().scripts = scripts.collect();
    run.history.borrow_mut().sites = run.sites.take();
    match run.error.take() {
        Some(error) => Err(error),
        None if run.is_finished.get() => Ok(run.history.take()),
        None => Err(format!(
            "it needed more than {MESSAGES_MAX} messages or {TICKS_MAX} steps; use fewer layers of retries"
        )),
    }
}

impl SystemRun {
    /// Starts a task that has to finish before the system counts as settled.
    pub(crate) fn spawn(self: &Rc<Self>, task: impl Future<Output = ()> + 'static) {
        let (run, task) = (Rc::clone(self), Box::pin(task));
        self.task_count.update(|it| it + 1);
        self.executor.spawn(async move {
            task.await;
            run.task_count.update(|it| it - 1);
        });
    }

    pub(crate) fn stall(&self, call: FlowCall) {
        self.stalled
            .borrow_mut()
            .extend((!call.is_async).then_some(call.request));
    }

    pub(crate) fn record(&self, call: FlowCall, event: RunEvent) {
        let entry = (self.executor.now.get(), Some(call), event);
        self.history.borrow_mut().events.push(entry);
    }

    pub(crate) fn record_general(&self, event: RunEvent) {
        let entry = (self.executor.now.get(), None, event);
        self.history.borrow_mut().events.push(entry);
    }

    pub(crate) fn check_engine(&self, result: kvorum::Result<()>) {
        if let Err(error) = result {
            self.error.borrow_mut().get_or_insert(error.to_string());
        }
    }

    async fn follow_plan(self: Rc<Self>) {
        use PlanAction::*;
        let (graph, layers) = (&self.subject.graph, &self.subject.layers);
        let mut overlaps = false;
        for action in &self.plan.actions {
            let is_overlap = matches!(action, Overlap(_));
            // Only a request, a fault or an eviction can overlap. Shrinking can leave an overlap before another step.
            let can_overlap = matches!(action, Send(_) | Inject(_) | Evict(_) | Heal);
            if !(core::mem::replace(&mut overlaps, is_overlap) && can_overlap || is_overlap) {
                self.wait_for_requests().await;
            }
            match action {
                Overlap(time) => self.executor.sleep(*time).await,
                Send(call) => self.spawn(Rc::clone(&self).send_request(*call)),
                Inject(fault) => self.inject(fault).await,
                FailOver => self.fail_over().await,
                Heal => self.heal(),
                Drain => {
                    let is_idle = || self.task_count.get() == 0 && self.are_stores_idle();
                    self.executor.wait(DRAIN_MAX, &is_idle).await;
                    if self.start_handoffs() {
                        self.executor.wait(DRAIN_MAX, &is_idle).await;
                    }
                    self.history.borrow_mut().settled_at = self.executor.now.get();
                }
                Begin => {
                    self.fsync_stores();
                    self.record_general(RunEvent::Began);
                }
                Evict(count) => {
                    // A write-behind cache keeps a value until the store has it.
                    let nearest = layers.iter().take(*count);
                    for &layer in nearest.filter(|&&it| !self.holds_messages(it)) {
                        self.record_general(RunEvent::Evicted(layer));
                        self.drop_cached_copies(|cache, _| cache == layer);
                    }
                }
                Reach(index) => {
                    self.executor
                        .wait(FAILOVER_MAX, &|| self.holds_messages(*index))
                        .await;
                    // The box before this one gets its acknowledgment.
                    self.executor.sleep(ASYNC_LAG * 3 / 4).await;
                }
                Arrive(index) => {
                    let has_arrived = || {
                        let history = self.history.borrow();
                        let last = history.requests.iter().rev().find_map(|it| it.call.write);
                        last.is_none_or(|it| history.stored.contains(&(*index, it)))
                    };
                    self.executor.wait(ARRIVAL_MAX, &has_arrived).await;
                    // The acknowledgment gets back to the box that has kept the write.
                    self.executor.sleep(ASYNC_LAG * 3 / 4).await;
                }
                Settle(time) => {
                    self.stalled.take();
                    self.wait_for_requests().await;
                    self.wait_for_deliveries(*time).await;
                }
                Resume => {
                    let open = || self.history.borrow().open_request_count();
                    let most = open().max(1);
                    self.executor.wait(FOREVER, &|| open() < most).await;
                }
                Outlast => {
                    self.record_general(RunEvent::Outlasted);
                    self.outlast_hints().await;
                }
                AfterWrite(time) => {
                    let write_end = |it: &SeenRequest| Some(it.call.write.and(it.end)?.0);
                    let last = self.history.borrow().requests.iter().map(write_end).max();
                    let deadline = last.flatten().unwrap_or(0) + time;
                    let remaining = deadline.saturating_sub(self.executor.now.get());
                    self.executor.sleep(remaining).await;
                }
                Expire => {
                    let caches = layers.iter().filter_map(|&it| graph.boxes[it].as_cache());
                    let ttls = caches.map(|it| millis(it.ttl)).filter(|it| *it < FOREVER);
                    self.executor.sleep(ttls.sum()).await;
                    self.history.borrow_mut().expired_at = Some(self.executor.now.get());
                }
                AwaitConsumers => {
                    self.wait_for_deliveries(FAILOVER_MAX).await;
                    self.history.borrow_mut().stalled = self.waiting_subscription();
                }
                Inspect => self.read_final_values().await,
            }
        }
        self.stalled.take();
        self.wait_for_requests().await;
        self.is_finished.set(true);
    }

    async fn wait_for_deliveries(&self, timeout: Millis) {
        let is_empty = || self.waiting_subscription().is_none();
        self.executor.wait(timeout, &is_empty).await;
    }

    async fn wait_for_requests(&self) {
        // The pauses let new requests start, and keep the next one from starting in the instant that the last one ends.
        self.executor.sleep(1).await;
        let is_over =
            |it: &SeenRequest| it.end.is_some() || self.stalled.borrow().contains(&it.call.request);
        let are_over = || self.history.borrow().requests.iter().all(is_over);
        self.executor.wait(FOREVER, &are_over).await;
        self.executor.sleep(1).await;
    }

    async fn send_request(self: Rc<Self>, mut call: FlowCall) {
        call.is_idempotent = self.subject.graph.boxes[call.user.index].common.idempotent;
        let position = self.history.borrow().requests.len();
        let steps = &self.subject.graph.operations[call.operation].flows[call.user.index];
        let is_isolated =
            matches!(&self.faults.borrow().isolated, Some(side) if side.contains(call.user));
        self.history.borrow_mut().requests.push(SeenRequest {
            call,
            start: self.executor.now.get(),
            end: None,
            is_isolated,
        });
        self.record(call, RunEvent::Started);
        let mut result = self.take_steps(call.user, steps, call).await;
        if result.is_err() && matches!(self.subject.claim.guarantee, Available(_) | ExactlyOnce) {
            self.executor.sleep(USER_RETRY_DELAY).await;
            self.record(call, RunEvent::Started);
            // The retry of a write can reach another server, which hasn't seen the first attempt.
            let lane = call.lane + usize::from(self.subject.counts);
            result = self
                .take_steps(call.user, steps, FlowCall { lane, ..call })
                .await;
        }
        self.record(call, RunEvent::Finished(result));
        self.history.borrow_mut().requests[position].end = Some((self.executor.now.get(), result));
    }

    async fn read_final_values(&self) {
        let (subject, lost_region) = (&self.subject, self.faults.borrow().lost_region);
        let graph = &subject.graph;
        let holders_of = |source, route| RequestRoute::new(graph, source, route).holders().to_vec();
        let mut holders = holders_of(subject.source, self.plan.route);
        // A delete has to reach every store that another operation has written the item to.
        if subject.claim.guarantee == StaysDeleted {
            let others = subject.rivals.iter().flat_map(|&it| holders_of(it, 0));
            holders.extend(others.filter(|&it| graph.boxes[it].as_store().is_some()));
        }
        for index in holders {
            let mut values = Vec::new();
            match subject.graph.boxes[index].kind() {
                BehaviorKind::Store => {
                    let survives = |it: &&BoxServer| {
                        it.slot == 0 && subject.peers(**it).any(|it| Some(it.region) != lost_region)
                    };
                    for &first in subject.servers[index].iter().filter(survives) {
                        let value = self.final_store_value(first).await;
                        values.push(value.unwrap_or_else(|| self.value_of_unreadable_store(index)));
                    }
                }
                BehaviorKind::Cache => {
                    let caches = self.caches.borrow();
                    let copies = caches.entries.iter().filter(|it| it.0.0 == index);
                    values.extend(copies.filter_map(|it| it.1.value));
                }
                kind => {
                    let history = self.history.borrow();
                    let kept = history.consumed.iter().filter(|it| {
                        it.0.index == index
                            && (kind != BehaviorKind::Queue || !self.has_lost_messages(it.0, it.2))
                    });
                    values.push(kept.fold(0, |value, it| it.1.apply(value).unwrap_or(value)));
                }
            }
            values.resize(values.len().max(1), 0);
            let finals = values.into_iter().map(|it| (index, it));
            self.history.borrow_mut().finals.extend(finals);
        }
    }

    /// A store that has lost too many replicas has lost the key. Any other store must be readable after the faults.
    fn value_of_unreadable_store(&self, index: BoxIndex) -> KeyValue {
        self.history.borrow_mut().replicas.unreadable.push(index);
        let store = &self.subject.graph.boxes[index];
        let faults = self.faults.borrow();
        let has_disks = faults.wiped.iter().all(|it| it.index != index);
        if has_disks && store.as_store().is_some_and(|it| it.has_wal) {
            let error = format!("{} didn't recover after the faults", store.name());
            self.error.borrow_mut().get_or_insert(error);
        }
        0
    }
}
