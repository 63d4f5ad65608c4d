//! Counts how often each kind of fault took effect. A fault that was enabled but never affected anything tests nothing.

use core::ops::AddAssign;

/// A kind of fault, or an effect of a fault, that the simulator counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum FaultKind {
    /// The network dropped a message.
    Loss,
    /// The network delivered a second copy of a message.
    Duplicate,
    /// A deliberately delayed message was overtaken by a later one on the same link.
    Reorder,
    /// A message was queued on a held link, or was delayed individually.
    Hold,
    /// A network partition dropped a message.
    Partition,
    /// A one-way link failure dropped a message.
    Oneway,
    /// A message to or from an isolated node was dropped.
    Isolate,
    /// A message between the two sides of a bridged partition was dropped.
    Bridge,
    /// A message was dropped because a queue was full: the event queue, a held link's queue or a paused node's queue.
    QueueFull,
    /// A message was dropped because its receiver was down.
    Down,
    /// A node was killed.
    Kill,
    /// A node was restarted.
    Restart,
    /// An input had to wait because its node was paused.
    Pause,
    /// A node's disk was erased.
    Wipe,
    /// A slow disk delayed a storage operation.
    DiskSlow,
    /// A full disk rejected a storage operation.
    DiskFull,
    /// A disk reported a successful fsync without performing it.
    DiskLie,
    /// An fsync failed.
    DiskSync,
    /// A bit flipped on a disk.
    DiskFlip,
    /// A node found corrupt data on its disk, for example during a restart.
    Unreadable,
    /// A crash lost a byte that had not been fsynced. Each byte counts once.
    BytesLost,
    /// A wall clock jumped forward or backward.
    ClockJump,
    /// A wall clock started to run fast or slow.
    ClockDrift,
}

impl FaultKind {
    /// All fault kinds, in declaration order.
    pub const ALL: [Self; 23] = [
        Self::Loss,
        Self::Duplicate,
        Self::Reorder,
        Self::Hold,
        Self::Partition,
        Self::Oneway,
        Self::Isolate,
        Self::Bridge,
        Self::QueueFull,
        Self::Down,
        Self::Kill,
        Self::Restart,
        Self::Pause,
        Self::Wipe,
        Self::DiskSlow,
        Self::DiskFull,
        Self::DiskLie,
        Self::DiskSync,
        Self::DiskFlip,
        Self::Unreadable,
        Self::BytesLost,
        Self::ClockJump,
        Self::ClockDrift,
    ];

    /// Returns the fault's name as shown in reports, in kebab case.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Loss => "loss",
            Self::Duplicate => "duplicate",
            Self::Reorder => "reorder",
            Self::Hold => "hold",
            Self::Partition => "partition",
            Self::Oneway => "oneway",
            Self::Isolate => "isolate",
            Self::Bridge => "bridge",
            Self::QueueFull => "queue-full",
            Self::Down => "down",
            Self::Kill => "kill",
            Self::Restart => "restart",
            Self::Pause => "pause",
            Self::Wipe => "wipe",
            Self::DiskSlow => "disk-slow",
            Self::DiskFull => "disk-full",
            Self::DiskLie => "disk-lie",
            Self::DiskSync => "disk-sync",
            Self::DiskFlip => "disk-flip",
            Self::Unreadable => "unreadable",
            Self::BytesLost => "bytes-lost",
            Self::ClockJump => "clock-jump",
            Self::ClockDrift => "clock-drift",
        }
    }
}

/// The number of times that each kind of fault took effect in a run.
///
/// ```
/// use kvorum::sim::{FaultCounts, FaultKind};
///
/// let counts = FaultCounts::default();
/// assert_eq!(counts.count(FaultKind::Kill), 0);
/// assert!(counts.iter().all(|(_, count)| count == 0));
/// ```
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct FaultCounts([u64; FaultKind::ALL.len()]);

impl FaultCounts {
    /// Returns the number of times that faults of this `kind` took effect.
    #[must_use]
    pub fn count(&self, kind: FaultKind) -> u64 {
        self.0[kind as usize]
    }

    /// Returns the name and count of each fault kind, in a fixed order. [`FaultKind::QueueFull`] is omitted, because it
    /// is a limit of the simulator rather than a fault that a scenario can request.
    pub fn iter(&self) -> impl Iterator<Item = (&'static str, u64)> + '_ {
        FaultKind::ALL
            .iter()
            .filter(|kind| **kind != FaultKind::QueueFull)
            .map(|kind| (kind.name(), self.count(*kind)))
    }

    pub(crate) fn add(&mut self, kind: FaultKind, count: u64) {
        let sum = &mut self.0[kind as usize];
        *sum = sum.saturating_add(count);
    }

    pub(crate) fn increment(&mut self, kind: FaultKind) {
        self.add(kind, 1);
    }
}

/// Adds up the counts of several runs.
impl AddAssign for FaultCounts {
    fn add_assign(&mut self, other: Self) {
        for kind in FaultKind::ALL {
            self.add(kind, other.count(kind));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_fault_kind_has_a_unique_index_and_name() {
        let names: std::collections::BTreeSet<_> =
            FaultKind::ALL.iter().map(|kind| kind.name()).collect();
        assert_eq!(names.len(), FaultKind::ALL.len());
        for (place, kind) in FaultKind::ALL.into_iter().enumerate() {
            assert_eq!(kind as usize, place);
            let mut counts = FaultCounts::default();
            counts.increment(kind);
            counts += counts;
            assert_eq!(counts.count(kind), 2);
            let is_injected = usize::from(kind != FaultKind::QueueFull);
            assert_eq!(
                counts.iter().filter(|(_, count)| *count > 0).count(),
                is_injected
            );
        }
    }
}
