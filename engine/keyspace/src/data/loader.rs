//! The driver's service that reads from the disk while the node runs other commands.

use core::fmt::{self, Debug};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};

use kvorum_storage::storage::Store;

/// Keeps the thread that runs commands from waiting for a read.
pub trait StoreLoader: Debug + Send + Sync {
    /// Runs `read`, in which the store fails instead of waiting for the disk. Returns `false` if that has happened.
    fn try_read(&self, read: &mut dyn FnMut()) -> bool;

    /// Runs a job on another thread, unless it has been dropped by then. The driver polls the host after each job. A
    /// client or a transfer has at most one job, and a replica has at most two of its own.
    fn start(&self, job: Weak<dyn ReadJob>);
}

/// Work that may wait for the disk.
pub trait ReadJob: Send + Sync {
    /// Does the work on the node's store.
    fn run(&self, store: &Store);
}

type ReadFunction<T> = Box<dyn FnOnce(&Store) -> T + Send>;

struct SharedRead<T> {
    read: Mutex<Option<ReadFunction<T>>>,
    result: Mutex<Option<T>>,
}

impl<T: Send> ReadJob for SharedRead<T> {
    fn run(&self, store: &Store) {
        if let Some(read) = lock(&self.read).take() {
            let result = read(store);
            *lock(&self.result) = Some(result);
        }
    }
}

/// The future result of a [`ReadJob`]. Dropping it cancels the job, unless that has begun.
pub struct BackgroundRead<T>(Arc<SharedRead<T>>);

impl<T: Send + 'static> BackgroundRead<T> {
    /// Starts `read`, or runs it at once if the driver has no loader.
    pub fn start(
        loader: Option<&dyn StoreLoader>,
        store: &Store,
        read: impl FnOnce(&Store) -> T + Send + 'static,
    ) -> Self {
        let job = Arc::new(SharedRead {
            read: Mutex::new(Some(Box::new(read))),
            result: Mutex::new(None),
        });
        match loader {
            Some(loader) => loader.start(Arc::<SharedRead<T>>::downgrade(&job)),
            None => job.run(store),
        }
        Self(job)
    }

    pub(crate) fn is_finished(&self) -> bool {
        lock(&self.0.result).is_some()
    }

    /// Takes the result, if the job has finished.
    pub fn take_result(&self) -> Option<T> {
        lock(&self.0.result).take()
    }
}

impl<T> Debug for BackgroundRead<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("BackgroundRead").finish_non_exhaustive()
    }
}

/// Locks `mutex`, ignoring poisoning, because a panic stops the node anyway.
pub(crate) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
