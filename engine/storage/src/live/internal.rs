//! What the live server needs beyond the public API. It can change in any release.

use std::sync::Arc;

use super::{FLUSH_AT_OPEN_BYTES, LiveStore, Pool, PoolOptions, SystemClock};
use crate::Result;
use crate::storage::{Options, Store};
use crate::vfs::Vfs;

/// Like [`open_with`](super::open_with), but on any file system.
///
/// # Errors
/// Same as [`open`](super::open).
pub fn open_on(disk: Arc<dyn Vfs>, options: Options, pool: PoolOptions) -> Result<LiveStore> {
    let options = Options {
        clock: Arc::new(SystemClock),
        ..options
    };
    let store = Arc::new(Store::open(disk, options)?);
    if store.stats().memtable_bytes >= FLUSH_AT_OPEN_BYTES {
        // Ignore errors: a full or failing disk can still serve reads, and the next write reports the problem.
        let _ = match pool.threads {
            0 => store.flush(),
            _ => store.seal_memtable(),
        };
    }
    let pool = Pool::start(&store, pool)?;
    Ok(LiveStore {
        pool: Some(pool),
        store,
    })
}
