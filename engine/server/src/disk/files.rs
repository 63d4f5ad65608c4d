//! A file system that runs every operation through the [`DiskMonitor`].

use std::sync::Arc;

use kvorum::storage::table::table_file_id;
use kvorum::storage::wal::log_file_id;
use kvorum::vfs::{File, FileAdvice, Lock, Vfs};
use kvorum::{Error, Result};

use super::monitor::{check_may_wait, may_wait};
use super::{DiskMonitor, DiskOperation};

/// The name of the folder itself in messages.
const FOLDER: &str = "the store's folder";
const PAGE_BYTES: u64 = 4096;

#[derive(Debug)]
pub(super) struct MonitoredDisk {
    disk: Arc<dyn Vfs>,
    monitor: Arc<DiskMonitor>,
}

impl MonitoredDisk {
    pub(super) fn new(disk: Arc<dyn Vfs>, monitor: &Arc<DiskMonitor>) -> Self {
        Self {
            disk,
            monitor: Arc::clone(monitor),
        }
    }

    fn access<T>(&self, name: &str, operation: impl FnOnce() -> Result<T>) -> Result<T> {
        self.monitor
            .run(DiskOperation::Metadata, &name.into(), operation)
    }
}

impl Vfs for MonitoredDisk {
    fn open(&self, name: &str) -> Result<Box<dyn File>> {
        let file = self.access(name, || self.disk.open(name))?;
        let stale_end = match log_file_id(name) {
            Some(_) => self.access(name, || file.len())?,
            None => 0,
        };
        Ok(Box::new(MonitoredFile {
            file,
            stale: 0..stale_end,
            name: name.into(),
            monitor: Arc::clone(&self.monitor),
        }))
    }

    fn exists(&self, name: &str) -> Result<bool> {
        self.access(name, || self.disk.exists(name))
    }

    fn list(&self) -> Result<Vec<String>> {
        self.access(FOLDER, || self.disk.list())
    }

    fn remove(&self, name: &str) -> Result<()> {
        self.access(name, || self.disk.remove(name))
    }

    fn rename(&self, from: &str, to: &str) -> Result<()> {
        self.access(from, || self.disk.rename(from, to))
    }

    fn link(&self, from: &str, folder: &str, to: &str) -> Result<()> {
        self.access(from, || self.disk.link(from, folder, to))
    }

    fn folder(&self, name: &str) -> Result<Arc<dyn Vfs>> {
        let folder = self.access(name, || self.disk.folder(name))?;
        Ok(Arc::new(Self::new(folder, &self.monitor)))
    }

    fn lock(&self) -> Result<Box<dyn Lock>> {
        self.access(FOLDER, || self.disk.lock())
    }

    fn check_may_wait(&self) -> Result<()> {
        check_may_wait()
    }

    fn sync_dir(&self) -> Result<()> {
        self.monitor
            .run(DiskOperation::Sync, &FOLDER.into(), || self.disk.sync_dir())
    }
}

#[derive(Debug)]
struct MonitoredFile {
    file: Box<dyn File>,
    /// The part of a recycled WAL segment that no write has reached yet.
    stale: core::ops::Range<u64>,
    name: Arc<str>,
    monitor: Arc<DiskMonitor>,
}

impl File for MonitoredFile {
    fn append(&mut self, bytes: &[u8]) -> Result<()> {
        self.monitor
            .run(DiskOperation::Write, &self.name, || self.file.append(bytes))
    }

    /// The first write to each page of a recycled WAL segment fills the rest of that page with zeros. Otherwise the kernel
    /// would have to read the page if it isn't cached. The WAL is written in order, so only stale bytes are lost.
    fn write_at(&mut self, offset: u64, bytes: &[u8]) -> Result<()> {
        let page_end = (offset + bytes.len() as u64).next_multiple_of(PAGE_BYTES);
        let mut bytes = std::borrow::Cow::Borrowed(bytes);
        if self.stale.start < page_end && page_end <= self.stale.end {
            self.stale.start = page_end;
            let padding = (page_end - offset) as usize - bytes.len();
            bytes = [&bytes[..], &[0; PAGE_BYTES as usize][..padding]]
                .concat()
                .into();
        }
        self.monitor.run(DiskOperation::Write, &self.name, || {
            self.file.write_at(offset, &bytes)
        })
    }

    /// A part of an SSTable that fails to read twice is as lost as one with a wrong checksum. Reporting it as corruption
    /// gets the store replaced from the other replicas, unless a scrub finds it intact first.
    fn read_at(&self, offset: u64, buffer: &mut [u8]) -> Result<usize> {
        // An injected fault applies to cached pages too, or a small store would never notice it.
        if !may_wait() && !self.monitor.has_fault() && self.file.read_cached_at(offset, buffer) {
            return Ok(buffer.len());
        }
        let mut read = || {
            self.monitor.run(DiskOperation::Read, &self.name, || {
                self.file.read_at(offset, buffer)
            })
        };
        match read() {
            Err(Error::Io { .. }) if table_file_id(&self.name).is_some() => {
                read().map_err(|why| Error::corruption(why.to_string()))
            }
            result => result,
        }
    }

    fn len(&self) -> Result<u64> {
        self.monitor
            .run(DiskOperation::Metadata, &self.name, || self.file.len())
    }

    fn truncate(&mut self, len: u64) -> Result<()> {
        self.monitor
            .run(DiskOperation::Write, &self.name, || self.file.truncate(len))
    }

    fn sync(&self) -> Result<()> {
        self.monitor
            .run(DiskOperation::Sync, &self.name, || self.file.sync())
    }

    fn try_clone(&self) -> Result<Box<dyn File>> {
        Ok(Box::new(Self {
            file: self.file.try_clone()?,
            stale: 0..0,
            name: Arc::clone(&self.name),
            monitor: Arc::clone(&self.monitor),
        }))
    }

    fn advise(&self, advice: FileAdvice) {
        if may_wait() {
            self.file.advise(advice);
        }
    }
}

#[cfg(test)]
mod tests {
    use kvorum::storage::wal::log_file_name;
    use kvorum::vfs::MemoryDisk;

    use super::*;

    #[test]
    fn a_recycled_wal_segment_is_overwritten_in_whole_pages() {
        let disk = MonitoredDisk::new(Arc::new(MemoryDisk::new()), &Arc::default());
        for (name, padding) in [(log_file_name(1), 0), ("other".to_owned(), 9)] {
            let mut expected = vec![9; 10_000];
            disk.open(&name).unwrap().append(&expected).unwrap();
            let mut file = disk.open(&name).unwrap();
            for (from, to, padded_to) in [
                (40, 100, 4096),
                (100, 200, 200),
                (200, 5000, 8192),
                (5000, 9000, 9000),
            ] {
                expected[from..to].fill(1);
                expected[to..padded_to].fill(padding);
                file.write_at(from as u64, &expected[from..to]).unwrap();
                assert!(file.read_all().unwrap() == expected, "{name} up to {to}");
            }
        }
    }
}
