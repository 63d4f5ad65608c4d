//! Runs a store with a real disk, clock and threads. The core engine never starts a thread or reads a clock. The code
//! that does is in this module, behind the `live` feature.
//!
//! ```
//! use kvorum::storage::{Durability, Options, WriteBatch};
//!
//! # let folder = tempfile::tempdir()?;
//! # let path = folder.path().join("cart.store");
//! let store = kvorum::live::open(&path, Options::default())?;
//! store.put(b"cart", b"milk")?; // The write is fsynced before this returns.
//! let mut batch = WriteBatch::new();
//! batch.put("cart", "eggs").delete("wishlist");
//! store.write(&batch, Durability::Os)?; // Atomic. Survives a process crash, but not a power failure.
//! assert_eq!(store.get(b"cart")?.as_deref(), Some(&b"eggs"[..]));
//! store.close()?;
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

mod clock;
#[doc(hidden)]
pub mod internal;
mod pool;
pub mod text;

use core::ops::Deref;
use std::path::Path;
use std::sync::Arc;

use crate::Result;
use crate::storage::{Options, Store};
use crate::vfs::OsDisk;

pub use clock::SystemClock;
pub use pool::{POOL_THREADS_MAX, Pool, PoolOptions};
pub use text::read_text;

/// If WAL replay leaves at least this many bytes in the memtable, the store flushes it on open. Otherwise, a read-only
/// workload would keep that data in memory, and the next open would replay it again.
const FLUSH_AT_OPEN_BYTES: u64 = 4 << 20;

/// A [`Store`] on a real disk, with a thread pool for flushes and compactions. It derefs to the store. Dropping it
/// closes the store but ignores errors. Call [`close`](Self::close) to see them.
#[derive(Debug)]
pub struct LiveStore {
    /// The background threads, which are stopped before the store is closed.
    pool: Option<Pool>,
    store: Arc<Store>,
}

/// Opens the store in the directory `path`, creating the directory and the store if needed. TTLs use the system clock,
/// regardless of the clock in `options`. If the WAL holds 4 MiB or more, that data is flushed immediately.
///
/// # Errors
/// Same as [`Store::open`]. Also returns [`Error::InvalidArgument`](crate::Error::InvalidArgument) if another process
/// has the store open.
pub fn open(path: &Path, options: Options) -> Result<LiveStore> {
    open_with(path, options, PoolOptions::default())
}

/// Like [`open`], but with custom options for the background thread pool.
///
/// # Errors
/// Same as [`open`].
pub fn open_with(path: &Path, options: Options, pool: PoolOptions) -> Result<LiveStore> {
    internal::open_on(Arc::new(OsDisk::open(path)?), options, pool)
}

impl LiveStore {
    /// Returns the underlying store, which can be shared with threads that outlive this handle.
    #[must_use]
    pub fn store(&self) -> &Arc<Store> {
        &self.store
    }

    /// Stops the background threads, makes every write durable, and records where the WAL ends.
    ///
    /// # Errors
    /// Same as [`Store::close`].
    pub fn close(mut self) -> Result<()> {
        self.pool.take();
        self.store.close()
    }
}

impl Drop for LiveStore {
    fn drop(&mut self) {
        self.pool.take();
        // Errors are ignored here. Callers that need them must call `close`.
        let _ = self.store.close();
    }
}

impl Deref for LiveStore {
    type Target = Store;

    fn deref(&self) -> &Store {
        &self.store
    }
}
