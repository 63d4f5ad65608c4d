//! Upkeep, a bounded step at a time: flushes and merges, due or asked for.

use std::sync::Arc;

use super::jobs::{Duty, RangeJob};
use super::merge_job::MergeProgress;
use super::{Store, lock};
use crate::storage::cache::Listener;
use crate::storage::levels::LEVELS_MAX;
use crate::{Error, Result};

/// What a step of upkeep did.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Step {
    /// Nothing is due.
    Idle,
    /// Something is due, and others are at it.
    Busy,
    /// Work was done.
    Worked {
        /// Bytes merged.
        bytes: u64,
    },
}

impl Store {
    /// Has `listener` called whenever [`step`](Self::step) may have something to do: by the thread that made it
    /// so, so it should be brief.
    ///
    /// # Errors
    /// [`Error::InvalidArgument`] when there is a listener already.
    pub fn announce_work_to(&self, listener: Box<dyn Fn() + Send + Sync>) -> Result<()> {
        let listener = Listener::from(listener);
        self.upkeep.announce_to(Arc::clone(&listener))?;
        self.tables.cache.context().cache.announce_to(listener);
        Ok(())
    }

    /// Does a share of the upkeep that is due: flushes a sealed memtable, or merges runs; about
    /// `budget_bytes` of input, and at least one entry. A crash at any moment inside it loses nothing. Many
    /// threads may step at once.
    ///
    /// ```
    /// use std::sync::Arc;
    /// use kvorum::storage::{Options, Step, Store};
    /// use kvorum::vfs::MemoryDisk;
    ///
    /// let store = Store::open(Arc::new(MemoryDisk::new()), Options::small())?;
    /// store.put(b"cart", b"milk")?;
    /// store.flush()?;
    /// // A simulator, an event loop or a pool of threads calls this now and then.
    /// while store.step(1 << 20)? != Step::Idle {}
    /// # Ok::<(), kvorum::Error>(())
    /// ```
    ///
    /// # Errors
    /// What the disk reports. The job is dropped and its files are removed; it is picked again later. When the
    /// manifest could not be written the store is poisoned, like after a failed [`sync`](Self::sync).
    pub fn step(&self, budget_bytes: u64) -> Result<Step> {
        self.step_at(Duty::All, budget_bytes)
    }

    /// As [`step`](Self::step), at one kind of job.
    pub(crate) fn step_at(&self, duty: Duty, budget_bytes: u64) -> Result<Step> {
        if duty != Duty::Flushes {
            self.tables.bury(&self.env);
        }
        if duty != Duty::Merges {
            self.tables.cache.context().cache.prepare_frames();
        }
        let Some(mut job) = self.upkeep.take(self, duty)? else {
            return Ok(match self.upkeep.is_busy() {
                true => Step::Busy,
                false => Step::Idle,
            });
        };
        let outcome = job.advance(self, budget_bytes);
        self.upkeep.put_back(self, job, &outcome);
        self.upkeep.announce();
        match outcome {
            Ok(progress) => Ok(Step::Worked {
                bytes: progress.bytes,
            }),
            Err(why) => {
                self.env.counters.job_failures.add(1);
                Err(why)
            }
        }
    }

    /// Steps until nothing is due, and no other thread is at work.
    ///
    /// # Errors
    /// As [`step`](Self::step).
    pub fn settle(&self) -> Result<()> {
        loop {
            match self.step(u64::MAX)? {
                Step::Idle => return Ok(()),
                Step::Busy => self.upkeep.wait_for_a_job(),
                Step::Worked { .. } => {}
            }
        }
    }

    /// Seals the memtable and writes it, and what was sealed before it, to tables.
    ///
    /// # Errors
    /// As [`sync`](Self::sync) and [`step`](Self::step).
    pub fn flush(&self) -> Result<()> {
        self.seal()?;
        while !self.views.load().sealed.is_empty() {
            self.step_or_wait()?;
        }
        Ok(())
    }

    /// Makes the memtable's flush due.
    pub(crate) fn seal(&self) -> Result<()> {
        self.sync()?;
        let mut writer = lock(&self.writer);
        self.env.check_writable()?;
        writer.seal(self)
    }

    /// Merges everything in `from..to` down to the last level that holds any of it (`None`: to the end),
    /// which removes tombstones, expired values and overwritten versions there.
    ///
    /// # Errors
    /// As [`flush`](Self::flush).
    pub fn compact(&self, from: &[u8], to: Option<&[u8]>) -> Result<()> {
        self.compact_stepwise(from, to, u64::MAX, |_| true)
            .map(|_| ())
    }

    /// As [`compact`](Self::compact), in steps of about `budget_bytes`: after each, `progress` is told the bytes
    /// merged so far, and ends it by returning `false`. Whether it came to its end; if not, the store is as it was.
    ///
    /// # Errors
    /// As [`flush`](Self::flush).
    pub fn compact_stepwise(
        &self,
        from: &[u8],
        to: Option<&[u8]>,
        budget_bytes: u64,
        mut progress: impl FnMut(u64) -> bool,
    ) -> Result<bool> {
        self.flush()?;
        self.settle()?;
        let deepest = self.views.load().levels.deepest().unwrap_or(0);
        // Below level 0 at least, so that the next flush finds it empty.
        let level = deepest.max(1).min(LEVELS_MAX as u8 - 1);
        let mut job = loop {
            match self.upkeep.begin_range(self, from, to, level)? {
                RangeJob::Needless => return Ok(true),
                RangeJob::Begun(job) => break job,
                // Another job holds some of the tables: what it makes of them is merged then.
                RangeJob::Blocked => self.step_or_wait()?,
            }
        };
        let mut merged = 0;
        loop {
            let outcome = job.advance(self, budget_bytes);
            if let Ok(MergeProgress { bytes, done: false }) = outcome {
                merged += bytes;
                if progress(merged) {
                    continue;
                }
                self.upkeep.put_back(self, job, &Err(Error::Closed));
                return Ok(false);
            }
            self.upkeep.put_back(self, job, &outcome);
            return outcome.map(|_| true);
        }
    }

    /// Steps, or waits for others that are at work.
    fn step_or_wait(&self) -> Result<()> {
        if self.step(u64::MAX)? == Step::Busy {
            self.upkeep.wait_for_a_job();
        }
        Ok(())
    }
}
