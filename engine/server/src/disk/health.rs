//! Decides whether a disk is healthy, by sampling the operations in progress. Timing each one at its end would never
//! notice a hang.

use core::time::Duration;
use std::sync::Arc;

use kvorum::storage::table::table_file_id;
use kvorum_keyspace::host::DiskTrouble;

pub(super) const SAMPLE_EVERY: Duration = Duration::from_millis(50);
/// How long an operation takes before it counts as slow.
const SLOW_AFTER: Duration = Duration::from_millis(500);
/// How long one operation, or a series of slow reads and writes, takes before the disk has stalled.
const STALLED_AFTER: Duration = Duration::from_secs(2);
/// How long a disk must be without a slow or failed operation for a stall to end.
const STALL_ENDS_AFTER: Duration = Duration::from_secs(2);
/// How long it must be so to count as healthy. This is longer, so that among disks that recover together, none is healthy
/// while another is still stalled.
const HEALTHY_AFTER: Duration = Duration::from_secs(4);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum DiskOperation {
    Read,
    Write,
    Sync,
    /// Opening, listing, renaming or removing files.
    Metadata,
    /// A write outside the store, which injected faults don't affect.
    Bookkeeping,
}

#[derive(Debug)]
struct PendingOperation {
    kind: DiskOperation,
    file: Arc<str>,
    /// The time since the first sample that saw the operation.
    age: Option<Duration>,
}

impl PendingOperation {
    fn describe_delay(&self) -> String {
        let action = match self.kind {
            DiskOperation::Read => "a read of",
            DiskOperation::Write | DiskOperation::Bookkeeping => "a write to",
            DiskOperation::Sync => "an fsync of",
            DiskOperation::Metadata => "an access to",
        };
        format!("{action} {} is taking too long", self.file)
    }
}

#[derive(Debug, Default)]
pub(super) struct DiskHealth {
    /// The operations in progress. Each thread has at most one.
    slots: Vec<Option<PendingOperation>>,
    /// The sampled time, which stands still while the process is paused.
    now: Duration,
    /// When an operation was last slow or failed.
    troubled_at: Option<Duration>,
    /// The end of the time that `slow_time` covers, so that concurrent operations count only once.
    counted_until: Duration,
    /// The time that the current series of slow reads and writes has taken.
    slow_time: Duration,
    pub(super) stall_cause: Option<String>,
}

impl DiskHealth {
    /// Returns the slot to pass to [`end_operation`](Self::end_operation).
    pub(super) fn begin_operation(&mut self, kind: DiskOperation, file: &Arc<str>) -> usize {
        let slot = self
            .slots
            .iter()
            .position(Option::is_none)
            .unwrap_or_else(|| {
                self.slots.push(None);
                self.slots.len() - 1
            });
        self.slots[slot] = Some(PendingOperation {
            kind,
            file: Arc::clone(file),
            age: None,
        });
        slot
    }

    pub(super) fn end_operation(&mut self, slot: usize) {
        self.slots[slot] = None;
    }

    pub(super) fn record_failure(&mut self, cause: String) {
        self.troubled_at = Some(self.now);
        self.stall_cause.get_or_insert(cause);
    }

    /// Takes a sample, `elapsed` after the previous one.
    pub(super) fn sample(&mut self, elapsed: Duration) {
        // A late sample means that the process wasn't running, which says nothing about the disk.
        let step = elapsed.min(2 * SAMPLE_EVERY);
        self.now += step;
        for operation in self.slots.iter_mut().flatten() {
            let age = operation.age.map_or(Duration::ZERO, |age| age + step);
            operation.age = Some(age);
            if age < SLOW_AFTER {
                continue;
            }
            self.troubled_at = Some(self.now);
            let delay = match operation.kind {
                // A whole SSTable can take long on a healthy disk, so the probe decides.
                DiskOperation::Sync if table_file_id(&operation.file).is_some() => continue,
                // Raft commits without the slowest fsync, but slow reads and writes hold up commands one after another.
                DiskOperation::Read | DiskOperation::Write => {
                    self.slow_time += age.min(self.now - self.counted_until);
                    self.counted_until = self.now;
                    self.slow_time
                }
                DiskOperation::Sync | DiskOperation::Metadata | DiskOperation::Bookkeeping => age,
            };
            if delay >= STALLED_AFTER {
                self.stall_cause
                    .get_or_insert_with(|| operation.describe_delay());
            }
        }
        if !self.was_troubled_within(STALL_ENDS_AFTER) {
            (self.stall_cause, self.slow_time) = (None, Duration::ZERO);
        }
    }

    fn was_troubled_within(&self, span: Duration) -> bool {
        self.troubled_at.is_some_and(|at| self.now < at + span)
    }

    pub(super) fn trouble(&self) -> Option<DiskTrouble> {
        match self.stall_cause {
            Some(_) => Some(DiskTrouble::Stalled),
            None => self
                .was_troubled_within(HEALTHY_AFTER)
                .then_some(DiskTrouble::Slow),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::DiskOperation::{Read, Sync, Write};
    use super::DiskTrouble::{Slow, Stalled};
    use super::*;

    fn wait(health: &mut DiskHealth, ms: u128) -> Option<DiskTrouble> {
        (0..ms / SAMPLE_EVERY.as_millis()).for_each(|_| health.sample(SAMPLE_EVERY));
        health.trouble()
    }

    #[test]
    fn one_long_operation_or_a_series_of_slow_reads_is_a_stall() {
        for (kind, file, ms, count, trouble) in [
            (Read, "000001.kvt", 400, 50, None),
            (Read, "000001.kvt", 1000, 1, Some(Slow)),
            (Read, "000001.kvt", 600, 4, Some(Stalled)),
            (Write, "000002.kvl", 1900, 1, Some(Slow)),
            (Write, "000002.kvl", 2100, 1, Some(Stalled)),
            (Sync, "000002.kvl", 1900, 50, Some(Slow)),
            (Sync, "000002.kvl", 2100, 1, Some(Stalled)),
            (Sync, "000001.kvt", 9000, 1, Some(Slow)),
        ] {
            let mut health = DiskHealth::default();
            for _ in 0..count {
                let slot = health.begin_operation(kind, &file.into());
                wait(&mut health, ms);
                health.end_operation(slot);
            }
            assert_eq!(health.trouble(), trouble, "{count} x {kind:?} of {ms} ms");
        }
    }

    #[test]
    fn a_disk_recovers_from_an_error_in_two_steps() {
        let mut health = DiskHealth::default();
        health.record_failure("input/output error".to_owned());
        assert_eq!(
            [1500; 3].map(|ms| wait(&mut health, ms)),
            [Some(Stalled), Some(Slow), None]
        );
    }

    #[test]
    fn concurrent_slow_reads_count_once() {
        let mut health = DiskHealth::default();
        for _ in 0..8 {
            health.begin_operation(Read, &"000001.kvt".into());
        }
        assert_eq!(wait(&mut health, 1500), Some(Slow));
    }

    #[test]
    fn a_pause_of_the_process_is_not_a_stall() {
        let mut health = DiskHealth::default();
        health.begin_operation(Sync, &"000002.kvl".into());
        health.sample(SAMPLE_EVERY);
        health.sample(Duration::from_secs(60));
        assert_eq!(health.trouble(), None);
    }
}
