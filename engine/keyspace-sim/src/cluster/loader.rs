//! The counterpart of the live server's reader threads. On a degraded disk, every read of the store misses the cache.

use std::collections::VecDeque;
use std::sync::{Mutex, MutexGuard, Weak};

use kvorum::storage::Store;
use kvorum_keyspace::data::{ReadJob, StoreLoader};

const DEGRADED_READ_MS: u64 = 30;

#[derive(Debug, Default)]
struct LoaderState {
    now_ms: u64,
    is_degraded: bool,
    /// The jobs, each with the time at which it runs.
    jobs: VecDeque<(u64, Weak<dyn ReadJob>)>,
}

#[derive(Debug, Default)]
pub(super) struct SimLoader(Mutex<LoaderState>);

impl SimLoader {
    fn lock(&self) -> MutexGuard<'_, LoaderState> {
        self.0.lock().expect("a panic ends the simulation")
    }

    /// Runs the jobs that are due, and returns whether there were any.
    pub(super) fn advance_to(&self, now_ms: u64, is_degraded: bool, store: &Store) -> bool {
        let mut state = self.lock();
        (state.now_ms, state.is_degraded) = (now_ms, is_degraded);
        let count = state.jobs.len();
        while let Some((_, job)) = state.jobs.pop_front_if(|(at, _)| *at <= now_ms) {
            if let Some(job) = job.upgrade() {
                job.run(store);
            }
        }
        state.jobs.len() < count
    }
}

impl StoreLoader for SimLoader {
    fn try_read(&self, read: &mut dyn FnMut()) -> bool {
        read();
        !self.lock().is_degraded
    }

    fn start(&self, job: Weak<dyn ReadJob>) {
        let mut state = self.lock();
        let at_ms = state.now_ms + u64::from(state.is_degraded) * DEGRADED_READ_MS;
        state.jobs.push_back((at_ms, job));
    }
}
