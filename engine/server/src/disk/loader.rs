//! The threads that read keys for parked commands.
//!
//! A read from the page cache or a fast disk costs less than handing it to another thread and running its command twice.
//! Commands are therefore parked only after the monitor has seen a slow read.

use std::sync::mpsc::{Receiver, SyncSender, sync_channel};
use std::sync::{Arc, Mutex};

use bytes::Bytes;
use kvorum::storage::Store;
use kvorum::{Error, Result};
use kvorum_keyspace::internal::{KeyLoader, LoadSignal};
use mio::Waker;

use super::monitor::without_disk_access;
use super::{DiskMonitor, spawn_thread};

const THREADS: usize = 4;
/// The maximum number of loads that wait for a thread. Further commands are sent again later.
const QUEUED_LOADS_MAX: usize = 1 << 10;

type Load = (Vec<u8>, LoadSignal);

/// A handle to the threads, which end when it is dropped.
#[derive(Debug)]
pub(crate) struct LoaderPool {
    store: Arc<Store>,
    monitor: Arc<DiskMonitor>,
    loads: SyncSender<Load>,
}

impl LoaderPool {
    pub(crate) fn start(
        store: &Arc<Store>,
        monitor: &Arc<DiskMonitor>,
        waker: &Arc<Waker>,
    ) -> Result<Self> {
        let (loads, queue) = sync_channel(QUEUED_LOADS_MAX);
        let queue = Arc::new(Mutex::new(queue));
        for _ in 0..THREADS {
            let (queue, store, waker) = (Arc::clone(&queue), Arc::clone(store), Arc::clone(waker));
            spawn_thread("loader", move || run_loads(&queue, &store, &waker))?;
        }
        Ok(Self {
            store: Arc::clone(store),
            monitor: Arc::clone(monitor),
            loads,
        })
    }
}

fn run_loads(queue: &Mutex<Receiver<Load>>, store: &Store, waker: &Waker) {
    let next = || queue.lock().ok()?.recv().ok();
    while let Some((key, signal)) = next() {
        // The command drops its reference if it times out or its client leaves.
        if Arc::strong_count(&signal) > 1 {
            // The command repeats the read, and handles any error.
            drop(store.get(&key));
            _ = signal.set(());
            // If the wakeup fails, the event loop sees the signal on its next tick.
            drop(waker.wake());
        }
    }
}

impl KeyLoader for LoaderPool {
    fn try_get(&self, key: &[u8]) -> Option<Result<Option<Bytes>>> {
        if !self.monitor.has_slow_reads() {
            return Some(self.store.get(key));
        }
        match without_disk_access(|| self.store.get(key)) {
            Err(Error::Overloaded { .. }) => None,
            read => Some(read),
        }
    }

    fn start_load(&self, key: &[u8]) -> Option<LoadSignal> {
        let signal = LoadSignal::default();
        self.loads
            .try_send((key.to_vec(), Arc::clone(&signal)))
            .ok()?;
        Some(signal)
    }
}

#[cfg(test)]
mod tests {
    use core::time::Duration;
    use std::time::Instant;

    use kvorum::NodeId;
    use kvorum::storage::Options;
    use kvorum::vfs::MemoryDisk;
    use mio::{Poll, Token};

    use super::*;
    use crate::cluster::InjectedDiskFault;
    use crate::disk::files::MonitoredDisk;

    #[track_caller]
    fn wait_until(holds: impl Fn() -> bool) {
        let started = Instant::now();
        while !holds() {
            assert!(started.elapsed() < Duration::from_secs(90));
            std::thread::sleep(Duration::from_millis(5));
        }
    }

    #[test]
    fn a_hung_read_blocks_only_the_pool() {
        let (folder, poll) = (tempfile::tempdir().unwrap(), Poll::new().unwrap());
        let monitor = Arc::new(DiskMonitor::default());
        monitor.start(NodeId(1), folder.path()).unwrap();
        let disk = MonitoredDisk::new(Arc::new(MemoryDisk::new()), &monitor);
        let store = Arc::new(Store::open(Arc::new(disk), Options::default()).unwrap());
        let value = Bytes::from(vec![7; 20_000]);
        store.put(b"cold", &value).unwrap();
        store.put(b"hot", &value).unwrap();
        store.flush().unwrap();
        let waker = Arc::new(Waker::new(poll.registry(), Token(0)).unwrap());
        let pool = LoaderPool::start(&store, &monitor, &waker).unwrap();
        let is_cached = |key: &[u8]| {
            pool.try_get(key)
                .is_some_and(|read| read.unwrap().unwrap() == value)
        };
        store.get(b"hot").unwrap();

        monitor.set_fault(Some(InjectedDiskFault::Slow(Duration::from_secs(90))));
        let loaded = pool.start_load(b"cold").unwrap();
        wait_until(|| monitor.has_slow_reads());
        assert!(is_cached(b"hot") && !is_cached(b"cold") && loaded.get().is_none());
        monitor.set_fault(None);
        wait_until(|| loaded.get().is_some());
        assert!(is_cached(b"cold") && store.first_corruption().is_none());
    }
}
