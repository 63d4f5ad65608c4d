//! Runs the leaderless tables' `async` commands within the turns of the event loop.

use core::cell::{Cell, RefCell};
use core::pin::Pin;
use core::task::{Context, Waker};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::mpsc::{Receiver, Sender, channel};
use std::task::Wake;

/// The ids whose wakers have been called. Each waker is called at most once each time that a future is polled with it.
#[derive(Debug)]
pub(crate) struct WakeQueue(Sender<u64>, Receiver<u64>);

struct QueueWaker(Sender<u64>, u64);

impl Wake for QueueWaker {
    fn wake(self: Arc<Self>) {
        // The queue is gone only when the node stops.
        _ = self.0.send(self.1);
    }
}

impl Default for WakeQueue {
    fn default() -> Self {
        let (sender, receiver) = channel();
        Self(sender, receiver)
    }
}

impl WakeQueue {
    pub(crate) fn waker(&self, id: u64) -> Waker {
        Arc::new(QueueWaker(self.0.clone(), id)).into()
    }

    pub(crate) fn pop(&self) -> Option<u64> {
        self.1.try_recv().ok()
    }
}

struct LocalTask(Pin<Box<dyn Future<Output = ()>>>, Waker);

impl core::fmt::Debug for LocalTask {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        f.write_str("LocalTask(..)")
    }
}

/// The unfinished tasks. A task runs to its end, even if its client disconnects.
#[derive(Debug, Default)]
pub(crate) struct LocalTasks {
    tasks: RefCell<BTreeMap<u64, LocalTask>>,
    woken: WakeQueue,
    last_id: Cell<u64>,
}

impl LocalTasks {
    /// Adds a task, which starts in [`run_woken`](Self::run_woken).
    pub(crate) fn spawn(&self, future: impl Future<Output = ()> + 'static) {
        self.last_id.update(|id| id + 1);
        let waker = self.woken.waker(self.last_id.get());
        waker.wake_by_ref();
        self.tasks
            .borrow_mut()
            .insert(self.last_id.get(), LocalTask(Box::pin(future), waker));
    }

    /// Runs tasks until all of them wait.
    pub(crate) fn run_woken(&self) {
        while let Some(id) = self.woken.pop() {
            // The task leaves the map while it runs, because it may spawn others.
            let Some(mut task) = self.tasks.borrow_mut().remove(&id) else {
                continue;
            };
            if task
                .0
                .as_mut()
                .poll(&mut Context::from_waker(&task.1))
                .is_pending()
            {
                self.tasks.borrow_mut().insert(id, task);
            }
        }
    }
}
