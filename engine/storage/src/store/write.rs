//! The write path. A batch is assigned its sequence numbers and is acknowledged once it reaches the requested
//! durability.

use bytes::Bytes;

use super::writer::LogPosition;
use super::{Store, lock, write_stall};
use crate::base::limits::CONDITIONS_MAX;
use crate::entry::{SEQUENCE_MAX, Sequence};
use crate::options::Durability;
use crate::storage::WriteBatch;
use crate::{Error, Result};

/// The buffer space to reserve for an operation's tag and length fields, in bytes.
const OPERATION_BYTES: usize = 24;

/// A precondition that must be true for a conditional write to be applied.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Condition {
    /// The key must not exist.
    Absent(Bytes),
    /// The key must exist, with any value.
    Present(Bytes),
    /// The key (first field) must have exactly the given value (second field).
    Equals(Bytes, Bytes),
}

impl Store {
    /// Sets `key` to `value`, using the default durability from the store's [`Options`](crate::storage::Options).
    ///
    /// # Errors
    /// Same as [`write`](Self::write).
    pub fn put(&self, key: &[u8], value: &[u8]) -> Result<Sequence> {
        self.put_with(key, value, self.env.options.durability)
    }

    /// Like [`put`](Self::put), but uses the given durability instead of the default.
    ///
    /// # Errors
    /// Same as [`write`](Self::write).
    pub fn put_with(&self, key: &[u8], value: &[u8], durability: Durability) -> Result<Sequence> {
        let mut batch = WriteBatch::with_capacity(key.len() + value.len() + OPERATION_BYTES);
        batch.put(key, value);
        self.write(&batch, durability)
    }

    /// Deletes `key` by writing a tombstone.
    ///
    /// # Errors
    /// Same as [`write`](Self::write).
    pub fn delete(&self, key: &[u8]) -> Result<Sequence> {
        self.delete_with(key, self.env.options.durability)
    }

    /// Like [`delete`](Self::delete), but uses the given durability instead of the default.
    ///
    /// # Errors
    /// Same as [`write`](Self::write).
    pub fn delete_with(&self, key: &[u8], durability: Durability) -> Result<Sequence> {
        let mut batch = WriteBatch::with_capacity(key.len() + OPERATION_BYTES);
        batch.delete(key);
        self.write(&batch, durability)
    }

    /// Applies `batch` atomically, waits until it reaches the requested durability, and returns its last sequence
    /// number. An empty batch is a no-op.
    ///
    /// # Errors
    /// - [`Error::TooLarge`] if the batch exceeds a size limit, or [`Error::DiskFull`] if there is no space for the
    ///   WAL. The store is unchanged.
    /// - [`Error::Io`] if the disk fails. The batch is not visible to readers and may or may not be recovered later.
    ///   The store rejects writes until it is reopened.
    pub fn write(&self, batch: &WriteBatch, durability: Durability) -> Result<Sequence> {
        self.write_if(&[], batch, durability)
    }

    /// Applies `batch` only if all `conditions` are true. The check and the write are atomic with respect to other
    /// writes.
    ///
    /// ```
    /// use std::sync::Arc;
    /// use kvorum::storage::{Condition, Durability, Options, Store, WriteBatch};
    /// use kvorum::vfs::MemoryDisk;
    ///
    /// let store = Store::open(Arc::new(MemoryDisk::new()), Options::small())?;
    /// let mut mine = WriteBatch::new();
    /// mine.put("lock", "me");
    /// let free = [Condition::Absent("lock".into())];
    /// store.write_if(&free, &mine, Durability::Fsync)?;
    /// assert!(store.write_if(&free, &mine, Durability::Fsync).is_err());
    /// # Ok::<(), kvorum::Error>(())
    /// ```
    ///
    /// # Errors
    /// Returns [`Error::Conflict`], describing the first failed condition, and writes nothing. Can also return the
    /// errors of [`write`](Self::write), and those of [`get`](Self::get) while checking the conditions.
    pub fn write_if(
        &self,
        conditions: &[Condition],
        batch: &WriteBatch,
        durability: Durability,
    ) -> Result<Sequence> {
        batch.check()?;
        if conditions.len() > CONDITIONS_MAX {
            return Err(Error::TooLarge {
                what: "the list of conditions (counting one byte per condition)",
                actual: conditions.len(),
                limit: CONDITIONS_MAX,
            });
        }
        write_stall::apply_write_stall(self, batch.record_bytes())?;
        let appended = {
            let mut writer = lock(&self.writer);
            self.env.check_writable()?;
            self.check_conditions(conditions)?;
            if batch.is_empty() {
                return Ok(self.visible_sequence());
            }
            writer.append_batch(self, batch, batch.payload(), durability)?
        };
        self.await_durability_and_publish(&appended, durability)?;
        Ok(appended.last)
    }

    /// Fsyncs the WAL, making all earlier writes durable.
    ///
    /// # Errors
    /// Returns [`Error::Io`] if the disk fails. All later calls then fail too.
    pub fn sync(&self) -> Result<()> {
        let last = lock(&self.writer).last_sequence();
        self.env.check_writable()?;
        self.commits.sync_to_sequence(self, last)
    }

    /// Hints that the caller will call [`sync`](Self::sync) every few writes. This enables preallocation for the
    /// current WAL segment to make fsyncs cheaper, as a write with [`Durability::Fsync`] does.
    pub fn expect_syncs(&self) {
        lock(&self.writer).enable_wal_preallocation(self);
    }

    fn check_conditions(&self, conditions: &[Condition]) -> Result<()> {
        if conditions.is_empty() {
            return Ok(());
        }
        let view = self.views.load();
        for condition in conditions {
            let value = view.get(&self.env, condition.key(), SEQUENCE_MAX)?;
            condition.check_satisfied_by(value.as_deref())?;
        }
        Ok(())
    }

    pub(super) fn await_durability_and_publish(
        &self,
        appended: &LogPosition,
        durability: Durability,
    ) -> Result<()> {
        let synced_first = match durability {
            Durability::Fsync => appended.last,
            Durability::Os | Durability::Memory => appended.promised,
        };
        if self.commits.synced_sequence() < synced_first {
            self.commits.sync_to_sequence(self, synced_first)?;
        }
        self.views.publish_sequence(appended.last);
        Ok(())
    }

    /// Returns whether the next write would wait for the disk even without [`Durability::Fsync`], because it must start
    /// a new WAL segment or because of a write stall. This call never waits. An event loop can check it before each
    /// write, and leave [`make_room`](Self::make_room) to another thread.
    #[must_use]
    pub fn needs_room(&self) -> bool {
        write_stall::is_memtable_full(self) || write_stall::has_maintenance_backlog(self)
    }

    /// Does the work that [`needs_room`](Self::needs_room) reports, or waits until other threads have done it.
    ///
    /// # Errors
    /// Returns any disk error, or [`Error::Overloaded`] if compaction can't end the write stall.
    pub fn make_room(&self) -> Result<()> {
        write_stall::drain_maintenance_backlog(self)?;
        let mut writer = lock(&self.writer);
        self.env.check_writable()?;
        if write_stall::is_memtable_full(self) {
            writer.seal_memtable(self)?;
        }
        drop(writer);
        write_stall::drain_maintenance_backlog(self)
    }
}

impl Condition {
    fn key(&self) -> &[u8] {
        match self {
            Self::Absent(key) | Self::Present(key) | Self::Equals(key, _) => key,
        }
    }

    fn check_satisfied_by(&self, value: Option<&[u8]>) -> Result<()> {
        let problem = match (self, value) {
            (Self::Absent(_), None) | (Self::Present(_), Some(_)) => return Ok(()),
            (Self::Equals(_, wanted), Some(value)) if wanted == value => return Ok(()),
            (_, None) => "does not exist",
            (Self::Absent(_), Some(_)) => "already exists",
            (Self::Equals(..), Some(_)) => "does not have the expected value",
        };
        let key = self.key().escape_ascii();
        Err(Error::Conflict {
            detail: format!("the condition failed because the key '{key}' {problem}"),
        })
    }
}
