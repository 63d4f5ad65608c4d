//! The threads that read the store for parked commands, new leaders, snapshots and backups.

use std::collections::VecDeque;
use std::sync::{Arc, Condvar, Mutex, Weak};

use kvorum::Result;
use kvorum::storage::Store;
use kvorum_keyspace::data::{ReadJob, StoreLoader};
use mio::Waker;

use super::monitor::try_without_waiting;
use super::{NOT_POISONED, spawn_thread};

const THREADS: usize = 4;

/// The jobs that wait for a thread. The threads last as long as the process.
#[derive(Debug, Default)]
pub(crate) struct LoaderPool {
    jobs: Mutex<VecDeque<Weak<dyn ReadJob>>>,
    job_added: Condvar,
}

impl LoaderPool {
    pub(crate) fn spawn(store: &Arc<Store>, waker: &Arc<Waker>) -> Result<Arc<Self>> {
        let pool = Arc::new(Self::default());
        for _ in 0..THREADS {
            let (pool, store, waker) =
                (Arc::clone(&pool), Arc::downgrade(store), Arc::clone(waker));
            spawn_thread("loader", move || {
                while let (job, Some(store)) = (pool.wait_for_job(), store.upgrade()) {
                    job.run(&store);
                    // If the wakeup fails, the event loop sees the result on its next tick.
                    drop(waker.wake());
                }
            })?;
        }
        Ok(pool)
    }

    fn wait_for_job(&self) -> Arc<dyn ReadJob> {
        let mut jobs = self.jobs.lock().expect(NOT_POISONED);
        loop {
            match jobs.pop_front().map(|job| job.upgrade()) {
                Some(Some(job)) => return job,
                Some(None) => {}
                None => jobs = self.job_added.wait(jobs).expect(NOT_POISONED),
            }
        }
    }
}

impl StoreLoader for LoaderPool {
    fn try_read(&self, read: &mut dyn FnMut()) -> bool {
        try_without_waiting(read)
    }

    fn start(&self, job: Weak<dyn ReadJob>) {
        let mut jobs = self.jobs.lock().expect(NOT_POISONED);
        // While the disk hangs, the jobs of commands that have timed out would pile up.
        if jobs.len() == jobs.capacity() {
            jobs.retain(|job| job.strong_count() > 0);
        }
        jobs.push_back(job);
        drop(jobs);
        self.job_added.notify_one();
    }
}

#[cfg(test)]
mod tests {
    use core::time::Duration;

    use kvorum::storage::Options;
    use kvorum::vfs::MemoryDisk;
    use kvorum_keyspace::data::BackgroundRead;
    use mio::{Events, Poll, Token};

    use super::*;
    use crate::cluster::InjectedDiskFault;
    use crate::disk::DiskMonitor;
    use crate::disk::files::MonitoredDisk;

    const KEYS: u8 = 8;

    /// Returns a store that has each key in a block of its own.
    fn flushed_store(monitor: &Arc<DiskMonitor>) -> Arc<Store> {
        let disk = MonitoredDisk::new(Arc::new(MemoryDisk::new()), monitor);
        let store = Store::open(Arc::new(disk), Options::default()).unwrap();
        for key in 0..KEYS {
            store.put(&[key], &[key; 20_000]).unwrap();
        }
        store.flush().unwrap();
        Arc::new(store)
    }

    #[test]
    fn a_hung_read_blocks_only_the_pool() {
        let (monitor, mut poll) = (Arc::default(), Poll::new().unwrap());
        let store = flushed_store(&monitor);
        let waker = Arc::new(Waker::new(poll.registry(), Token(0)).unwrap());
        let pool = LoaderPool::spawn(&store, &waker).unwrap();
        let is_cached = |key| pool.try_read(&mut || drop(store.get(&[key])));
        // The first read hangs while it opens the SSTable, and the second in a block.
        for key in 0..2 {
            monitor.set_fault(Some(InjectedDiskFault::Slow(Duration::from_secs(90))));
            let read = BackgroundRead::start(Some(&*pool), &store, move |store| store.get(&[key]));
            std::thread::sleep(Duration::from_millis(20));
            assert!((0..key).all(is_cached) && !is_cached(key) && read.take_result().is_none());
            monitor.set_fault(None);
            poll.poll(&mut Events::with_capacity(1), Some(Duration::from_secs(90)))
                .unwrap();
            assert_eq!(read.take_result().unwrap().unwrap().unwrap()[0], key);
            assert!(is_cached(key) && store.first_corruption().is_none());
        }
    }

    #[test]
    fn a_scan_that_misses_the_cache_leaves_its_reused_cursor_intact() {
        let store = flushed_store(&Arc::default());
        for cached in 0..=KEYS {
            let mut seen = Vec::new();
            let is_complete = try_without_waiting(&mut || {
                let mut range = store.prefix(b"").unwrap();
                while let Ok(Some((_, value))) = range.next() {
                    seen.push(value[0]);
                }
            });
            assert_eq!(
                (is_complete, seen),
                (cached == KEYS, Vec::from_iter(0..cached))
            );
            store.get(&[cached]).unwrap();
        }
    }
}
