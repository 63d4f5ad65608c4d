//! A deterministic executor on virtual time. A run has few tasks, so it polls them all instead of tracking wakers.

use core::cell::{Cell, RefCell};
use core::future::poll_fn;
use core::pin::Pin;
use core::task::{Context, Poll, Waker};

/// A virtual time or duration, in milliseconds.
pub(crate) type Millis = u64;
pub(crate) type LocalFuture<'a, T> = Pin<Box<dyn Future<Output = T> + 'a>>;

/// A duration that no run reaches. Adding a few of them can't overflow.
pub(crate) const FOREVER: Millis = 1 << 50;

pub(crate) fn millis(seconds: f64) -> Millis {
    ((seconds * 1e3).ceil() as Millis).min(FOREVER)
}

#[derive(Default)]
pub(crate) struct TaskExecutor {
    pub(crate) now: Cell<Millis>,
    tasks: RefCell<Vec<LocalFuture<'static, ()>>>,
    next_deadline: Cell<Millis>,
    has_progressed: Cell<bool>,
}

impl TaskExecutor {
    pub(crate) fn spawn(&self, task: impl Future<Output = ()> + 'static) {
        self.tasks.borrow_mut().push(Box::pin(task));
    }

    /// Waits for a condition for at most `timeout`, and returns whether it became true.
    pub(crate) async fn wait(&self, timeout: Millis, is_met: &dyn Fn() -> bool) -> bool {
        let deadline = self.now.get() + timeout;
        poll_fn(|_| {
            let is_met = is_met();
            if is_met || self.now.get() >= deadline {
                self.has_progressed.set(true);
                return Poll::Ready(is_met);
            }
            self.next_deadline
                .set(self.next_deadline.get().min(deadline));
            Poll::Pending
        })
        .await
    }

    pub(crate) async fn sleep(&self, time: Millis) {
        self.wait(time, &|| false).await;
    }

    /// Runs `work`, but drops it as soon as `is_lost` returns true. This is how a server's tasks crash.
    pub(crate) async fn unless<T>(
        &self,
        is_lost: &dyn Fn() -> bool,
        mut work: LocalFuture<'_, T>,
    ) -> Option<T> {
        poll_fn(|context| {
            if is_lost() {
                self.has_progressed.set(true);
                return Poll::Ready(None);
            }
            work.as_mut().poll(context).map(Some)
        })
        .await
    }

    /// Runs the tasks until they all wait, and returns their earliest deadline, or `None` if no task is left.
    pub(crate) fn run_ready_tasks(&self) -> Option<Millis> {
        let mut has_new_tasks = false;
        loop {
            // A task can change what the others wait for as soon as it starts.
            self.has_progressed.set(has_new_tasks);
            self.next_deadline.set(Millis::MAX);
            let mut tasks = self.tasks.take();
            tasks.retain_mut(|task| {
                task.as_mut()
                    .poll(&mut Context::from_waker(Waker::noop()))
                    .is_pending()
            });
            has_new_tasks = !self.tasks.borrow().is_empty();
            tasks.append(&mut self.tasks.borrow_mut());
            let is_empty = tasks.is_empty();
            self.tasks.replace(tasks);
            if !self.has_progressed.get() && !has_new_tasks {
                return (!is_empty).then(|| self.next_deadline.get());
            }
        }
    }

    /// Drops the remaining tasks, which hold references to the run that owns them.
    pub(crate) fn stop(&self) {
        self.tasks.take();
    }
}

/// Runs futures concurrently, and returns their results in the order in which they finish.
pub(crate) async fn join_all<T>(mut futures: Vec<LocalFuture<'_, T>>) -> Vec<T> {
    let mut results = Vec::new();
    poll_fn(|context| {
        futures.retain_mut(|it| {
            it.as_mut()
                .poll(context)
                .map(|result| results.push(result))
                .is_pending()
        });
        if futures.is_empty() {
            Poll::Ready(())
        } else {
            Poll::Pending
        }
    })
    .await;
    results
}
