//! A deterministic executor, which lets a service's protocol be an `async fn` that reads from top to bottom.
//!
//! A task waits for one batch of requests or for one timer at a time, and runs only when the driver delivers the last
//! result. A crash drops a process's tasks, and with them everything that it hasn't written to the store.

use core::future::poll_fn;
use core::pin::Pin;
use core::task::{Context, Poll, Waker};
use core::time::Duration;
use std::collections::{BTreeMap, VecDeque};
use std::sync::{Arc, Mutex, MutexGuard};

use kvorum_base::id::RequestId;
use kvorum_base::mutant::Mutant;
use kvorum_base::time::Mono;
use kvorum_base::{Error, Result};
use kvorum_node::node::{Answer, Request};

use super::{ClusterRole, ServiceEffect, ServicePlace, ServiceReply, ServiceStatus, StoreSettings};
use crate::events::DataServiceEvent;

type TaskFuture = Pin<Box<dyn Future<Output = Result<()>> + Send + Sync>>;

/// A group of tasks that crash together.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Process {
    /// The application and the operator, which never crash.
    Client,
    /// The coordinator's instance in one place. All instances keep their records in the store.
    Coordinator(Option<ServicePlace>),
    /// The stream reader with this name.
    Worker(String),
}

impl Process {
    /// All instances of the coordinator.
    pub(super) const COORDINATORS: Self = Self::Coordinator(None);

    fn includes(&self, other: &Self) -> bool {
        self == other || *self == Self::COORDINATORS && matches!(other, Self::Coordinator(_))
    }
}

fn sent_from(place: Option<ServicePlace>, effect: ServiceEffect) -> ServiceEffect {
    match place {
        Some(place) => ServiceEffect::From(place, Box::new(effect)),
        None => effect,
    }
}

enum Wait {
    Replies(Option<ServicePlace>, ClusterRole, Vec<Request>),
    Timer(Duration),
}

enum ExecutorCommand {
    Spawn(Process, TaskFuture),
    Crash(Process),
}

/// What the running task and the executor pass to each other.
#[derive(Default)]
struct Mailbox {
    now: Mono,
    wait: Option<Wait>,
    results: Vec<Result<Answer>>,
    controls: VecDeque<ExecutorCommand>,
    effects: Vec<ServiceEffect>,
    /// The commands that have no reply yet, with the process that serves each and whether it may change data.
    open: BTreeMap<RequestId, (Process, bool)>,
}

/// A task's only way to reach the store, the clock and other tasks.
#[derive(Clone)]
pub(super) struct Io {
    // Only one thread uses these at a time. The mutexes let a cluster move between threads.
    mailbox: Arc<Mutex<Mailbox>>,
    status: Arc<Mutex<ServiceStatus>>,
    pub(super) role: ClusterRole,
    /// Where the task runs, or `None` if the driver has no regions.
    pub(super) place: Option<ServicePlace>,
    pub(super) store: StoreSettings,
}

fn lock_uncontended<T>(shared: &Mutex<T>) -> MutexGuard<'_, T> {
    let guard = shared.try_lock().ok();
    guard.expect("a service must not borrow its state twice")
}

impl Io {
    pub(super) fn now(&self) -> Mono {
        lock_uncontended(&self.mailbox).now
    }

    /// Returns the settings and progress that a control plane would keep. They survive crashes.
    pub(super) fn service_status(&self) -> MutexGuard<'_, ServiceStatus> {
        lock_uncontended(&self.status)
    }

    pub(super) fn has_injected_bug(&self, bug: Mutant) -> bool {
        self.store.mutant == Some(bug)
    }

    pub(super) fn emit(&self, effect: ServiceEffect) {
        lock_uncontended(&self.mailbox).effects.push(effect);
    }

    /// Sends a message over the network to every cache.
    pub(super) fn send_to_caches(&self, effect: ServiceEffect) {
        self.emit(sent_from(self.place, effect));
    }

    pub(super) fn moved_to(&self, place: Option<ServicePlace>) -> Self {
        Self {
            place,
            ..self.clone()
        }
    }

    pub(super) fn report(&self, event: DataServiceEvent) {
        self.emit(ServiceEffect::Event(event));
    }

    /// Starts background work. It retries every temporary failure, so an error means that it has read damaged data.
    pub(super) fn spawn<F>(&self, process: Process, job: impl FnOnce(Self) -> F)
    where
        F: Future<Output = Result<()>> + Send + Sync + 'static,
    {
        let spawn = ExecutorCommand::Spawn(process, Box::pin(job(self.clone())));
        lock_uncontended(&self.mailbox).controls.push_back(spawn);
    }

    /// Stops all tasks of a process as soon as the running task waits, and fails the commands that they serve.
    pub(super) fn crash_process(&self, process: Process) {
        lock_uncontended(&self.mailbox)
            .controls
            .push_back(ExecutorCommand::Crash(process));
    }

    /// Registers a command, which fails unless it gets its reply within `timeout`. Its task continues after that.
    pub(super) fn register_command(
        &self,
        id: RequestId,
        process: Process,
        may_write: bool,
        timeout: Option<Duration>,
    ) {
        lock_uncontended(&self.mailbox)
            .open
            .insert(id, (process, may_write));
        if let Some(timeout) = timeout {
            self.emit(ServiceEffect::SetDeadline(id, timeout));
        }
    }

    /// Answers a command, unless it already has an answer.
    pub(super) fn reply(&self, id: RequestId, result: Result<ServiceReply>) {
        if lock_uncontended(&self.mailbox).open.remove(&id).is_some() {
            self.emit(ServiceEffect::Reply(id, result));
        }
    }

    pub(super) fn abandon_command(&self, id: RequestId, reason: &str) {
        let may_write = lock_uncontended(&self.mailbox)
            .open
            .get(&id)
            .is_some_and(|it| it.1);
        let error = match may_write {
            true => Error::Ambiguous {
                detail: format!("{reason}, but the command may still take effect"),
            },
            false => Error::Unavailable {
                detail: format!("{reason}; try again"),
            },
        };
        self.reply(id, Err(error));
    }

    /// Sends requests concurrently, and returns their results in the same order.
    pub(super) fn send_all(
        &self,
        requests: Vec<Request>,
    ) -> impl Future<Output = Vec<Result<Answer>>> {
        self.wait((!requests.is_empty()).then_some(Wait::Replies(self.place, self.role, requests)))
    }

    pub(super) async fn sleep(&self, span: Duration) {
        self.wait(Some(Wait::Timer(span))).await;
    }

    fn wait(&self, mut wait: Option<Wait>) -> impl Future<Output = Vec<Result<Answer>>> {
        poll_fn(move |_| {
            let mut mailbox = lock_uncontended(&self.mailbox);
            mailbox.wait = wait.take();
            match mailbox.wait {
                Some(_) => Poll::Pending,
                None => Poll::Ready(core::mem::take(&mut mailbox.results)),
            }
        })
    }
}

struct Task {
    process: Process,
    future: TaskFuture,
    /// The result for each tag that the task waits for.
    results: Vec<Option<Result<Answer>>>,
}

pub(super) struct Executor {
    pub(super) io: Io,
    /// The waiting tasks, by the first of their consecutive tags.
    tasks: BTreeMap<u64, Task>,
    next_tag: u64,
}

impl Executor {
    pub(super) fn new(store: StoreSettings) -> Self {
        let io = Io {
            mailbox: Arc::default(),
            status: Arc::default(),
            role: ClusterRole::Serving,
            place: None,
            store,
        };
        Self {
            io,
            tasks: BTreeMap::new(),
            next_tag: 0,
        }
    }

    pub(super) fn task_count(&self) -> usize {
        self.tasks.len()
    }

    pub(super) fn set_time(&self, now: Mono) {
        lock_uncontended(&self.io.mailbox).now = now;
    }

    /// Delivers the result of a request or a timer. It is dropped if its task has crashed.
    pub(super) fn deliver_result(&mut self, tag: u64, result: Result<Answer>) {
        let Some((&first, task)) = self.tasks.range_mut(..=tag).next_back() else {
            return;
        };
        if let Some(slot) = task.results.get_mut((tag - first) as usize) {
            *slot = Some(result);
        }
        if task.results.iter().all(Option::is_some)
            && let Some(task) = self.tasks.remove(&first)
        {
            self.resume_task(task);
        }
    }

    /// Starts and crashes tasks as requested, and returns the effects since the last call.
    pub(super) fn take_effects(&mut self) -> Vec<ServiceEffect> {
        loop {
            let control = lock_uncontended(&self.io.mailbox).controls.pop_front();
            match control {
                Some(ExecutorCommand::Spawn(process, future)) => self.resume_task(Task {
                    process,
                    future,
                    results: Vec::new(),
                }),
                Some(ExecutorCommand::Crash(process)) => {
                    self.tasks
                        .retain(|_, task| !process.includes(&task.process));
                    let open = lock_uncontended(&self.io.mailbox).open.clone();
                    for (id, _) in open
                        .iter()
                        .filter(|(_, (owner, _))| process.includes(owner))
                    {
                        self.io.abandon_command(*id, "the coordinator crashed");
                    }
                }
                None => return core::mem::take(&mut lock_uncontended(&self.io.mailbox).effects),
            }
        }
    }

    fn resume_task(&mut self, mut task: Task) {
        lock_uncontended(&self.io.mailbox).results = task.results.drain(..).flatten().collect();
        if let Poll::Ready(Err(error)) = task
            .future
            .as_mut()
            .poll(&mut Context::from_waker(Waker::noop()))
        {
            self.io.report(DataServiceEvent::TaskStopped {
                detail: error.to_string(),
            });
        }
        let (first, mut mailbox) = (self.next_tag, lock_uncontended(&self.io.mailbox));
        match mailbox.wait.take() {
            None => return,
            Some(Wait::Timer(span)) => {
                mailbox.effects.push(ServiceEffect::SetTimer(first, span));
                task.results.push(None);
            }
            Some(Wait::Replies(place, role, requests)) => {
                for (tag, request) in (first..).zip(requests) {
                    mailbox.effects.push(sent_from(
                        place,
                        ServiceEffect::Send(tag, role, Box::new(request)),
                    ));
                    task.results.push(None);
                }
            }
        }
        self.next_tag += task.results.len() as u64;
        self.tasks.insert(first, task);
    }
}
