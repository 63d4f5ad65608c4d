//! A file system that runs every operation through the [`DiskMonitor`].

use std::sync::Arc;

use kvorum::storage::table::table_file_id;
use kvorum::vfs::{File, FileAdvice, Lock, Vfs};
use kvorum::{Error, Result};

use super::{DiskMonitor, DiskOperation};

/// The name of the folder itself in messages.
const FOLDER: &str = "the store's folder";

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
        Ok(Box::new(MonitoredFile {
            file: self.access(name, || self.disk.open(name))?,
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

    fn sync_dir(&self) -> Result<()> {
        self.monitor
            .run(DiskOperation::Sync, &FOLDER.into(), || self.disk.sync_dir())
    }
}

#[derive(Debug)]
struct MonitoredFile {
    file: Box<dyn File>,
    name: Arc<str>,
    monitor: Arc<DiskMonitor>,
}

impl File for MonitoredFile {
    fn append(&mut self, bytes: &[u8]) -> Result<()> {
        self.monitor
            .run(DiskOperation::Write, &self.name, || self.file.append(bytes))
    }

    fn write_at(&mut self, offset: u64, bytes: &[u8]) -> Result<()> {
        self.monitor.run(DiskOperation::Write, &self.name, || {
            self.file.write_at(offset, bytes)
        })
    }

    /// A part of an SSTable that fails to read twice is as lost as one with a wrong checksum. Reporting it as corruption
    /// gets the store replaced from the other replicas.
    fn read_at(&self, offset: u64, buffer: &mut [u8]) -> Result<usize> {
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
            name: Arc::clone(&self.name),
            monitor: Arc::clone(&self.monitor),
        }))
    }

    fn advise(&self, advice: FileAdvice) {
        self.file.advise(advice);
    }
}
