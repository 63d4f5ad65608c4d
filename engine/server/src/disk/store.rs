//! The counterpart of [`kvorum::live::LiveStore`] on a monitored disk.

use core::ops::Deref;
use std::path::Path;
use std::sync::Arc;

use kvorum::Result;
use kvorum::live::{Pool, PoolOptions};
use kvorum::storage::{Options, Store};
use kvorum::vfs::OsDisk;

use super::DiskMonitor;
use super::files::MonitoredDisk;

/// A store with its threads for flushes and compactions. Dropping it closes the store, but ignores errors.
#[derive(Debug)]
pub(crate) struct MonitoredStore {
    pool: Option<Pool>,
    store: Arc<Store>,
}

impl MonitoredStore {
    pub(crate) fn open(path: &Path, options: Options, monitor: &Arc<DiskMonitor>) -> Result<Self> {
        let disk = MonitoredDisk::new(Arc::new(OsDisk::open(path)?), monitor);
        let store = Arc::new(Store::open(Arc::new(disk), options)?);
        let pool = Some(Pool::start(&store, PoolOptions::default())?);
        Ok(Self { pool, store })
    }

    pub(crate) fn close(mut self) -> Result<()> {
        self.pool = None;
        self.store.close()
    }
}

impl Drop for MonitoredStore {
    fn drop(&mut self) {
        self.pool = None;
        drop(self.store.close());
    }
}

impl Deref for MonitoredStore {
    type Target = Arc<Store>;

    fn deref(&self) -> &Arc<Store> {
        &self.store
    }
}
