//! Cache misses on a degraded disk. Every read that the leader's row cache can't answer is a miss.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex, MutexGuard};

use bytes::Bytes;
use kvorum::Result;
use kvorum::storage::Store;
use kvorum_keyspace::internal::{KeyLoader, LoadSignal};

const LOAD_MS: u64 = 30;
const LOADS_MAX: usize = 8;

#[derive(Debug, Default)]
struct LoaderState {
    now_ms: u64,
    is_degraded: bool,
    /// The loads in progress, each with the time at which it ends.
    loads: VecDeque<(u64, LoadSignal)>,
}

#[derive(Debug)]
pub(super) struct SimLoader {
    store: Arc<Store>,
    state: Mutex<LoaderState>,
}

impl SimLoader {
    pub(super) fn new(store: &Arc<Store>) -> Self {
        Self {
            store: Arc::clone(store),
            state: Mutex::default(),
        }
    }

    fn lock(&self) -> MutexGuard<'_, LoaderState> {
        self.state.lock().expect("a panic ends the simulation")
    }

    /// Ends the loads that are due.
    pub(super) fn advance_to(&self, now_ms: u64, is_degraded: bool) {
        let mut state = self.lock();
        (state.now_ms, state.is_degraded) = (now_ms, is_degraded);
        while let Some((_, signal)) = state.loads.pop_front_if(|(at, _)| *at <= now_ms) {
            _ = signal.set(());
        }
    }
}

impl KeyLoader for SimLoader {
    fn try_get(&self, key: &[u8]) -> Option<Result<Option<Bytes>>> {
        (!self.lock().is_degraded).then(|| self.store.get(key))
    }

    fn start_load(&self, _: &[u8]) -> Option<LoadSignal> {
        let mut state = self.lock();
        (state.loads.len() < LOADS_MAX).then(|| {
            let (ends_ms, signal) = (state.now_ms + LOAD_MS, LoadSignal::default());
            state.loads.push_back((ends_ms, Arc::clone(&signal)));
            signal
        })
    }
}
