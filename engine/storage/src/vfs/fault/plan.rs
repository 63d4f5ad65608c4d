//! Fault injection rules, which select the file system calls that fail and how they fail, and the call counters.

use crate::{Error, Result};

/// A kind of file system call that can be counted or made to fail.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum Call {
    /// A call to [`Vfs::open`](crate::vfs::Vfs::open) for an existing file.
    Open,
    /// A call to [`Vfs::open`](crate::vfs::Vfs::open) that creates a new file.
    Create,
    /// A call to [`Vfs::exists`](crate::vfs::Vfs::exists).
    Exists,
    /// A call to [`Vfs::list`](crate::vfs::Vfs::list).
    List,
    /// A call to [`Vfs::remove`](crate::vfs::Vfs::remove).
    Remove,
    /// A call to [`Vfs::rename`](crate::vfs::Vfs::rename).
    Rename,
    /// A call to [`Vfs::link`](crate::vfs::Vfs::link).
    Link,
    /// A call to [`Vfs::folder`](crate::vfs::Vfs::folder).
    Folder,
    /// A call to [`Vfs::lock`](crate::vfs::Vfs::lock).
    Lock,
    /// A call to [`Vfs::sync_dir`](crate::vfs::Vfs::sync_dir).
    SyncDir,
    /// A call to [`File::append`](crate::vfs::File::append).
    Append,
    /// A call to [`File::write_at`](crate::vfs::File::write_at).
    WriteAt,
    /// A call to [`File::read_at`](crate::vfs::File::read_at).
    ReadAt,
    /// A call to [`File::len`](crate::vfs::File::len).
    Len,
    /// A call to [`File::truncate`](crate::vfs::File::truncate).
    Truncate,
    /// A call to [`File::sync`](crate::vfs::File::sync).
    Sync,
}

impl Call {
    /// All kinds of call, in declaration order.
    pub const ALL: [Self; 16] = [
        Self::Open,
        Self::Create,
        Self::Exists,
        Self::List,
        Self::Remove,
        Self::Rename,
        Self::Link,
        Self::Folder,
        Self::Lock,
        Self::SyncDir,
        Self::Append,
        Self::WriteAt,
        Self::ReadAt,
        Self::Len,
        Self::Truncate,
        Self::Sync,
    ];
}

/// A filter that selects which kinds of file system call to count or fail.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Calls {
    /// Matches every call.
    All,
    /// Matches calls that modify the disk or make data durable, such as writes, renames and fsyncs.
    Changing,
    /// Matches only the given kind of call.
    Of(Call),
}

impl Calls {
    pub(super) fn contains(self, call: Call) -> bool {
        match self {
            Self::All => true,
            Self::Changing => !matches!(
                call,
                Call::Open | Call::Exists | Call::List | Call::Lock | Call::ReadAt | Call::Len
            ),
            Self::Of(kind) => kind == call,
        }
    }
}

/// A fault that can be injected into a file system call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CallFault {
    /// The call returns [`Error::Io`]. A write stores only the first half of its data. If the underlying disk is a
    /// [`MemoryDisk`](crate::vfs::MemoryDisk), a failed fsync also loses the unsynced data, as with
    /// [`MemoryDisk::fail_next_sync`](crate::vfs::MemoryDisk::fail_next_sync).
    Io,
    /// The call returns [`Error::DiskFull`], and a write stores only the first half of its data. Applies to calls that
    /// need disk space: writes, and the creation of files, links and directories.
    Full,
    /// The power fails. This call and all later calls, on any handle, return [`Error::Io`] and have no effect until
    /// `FaultDisk::heal` is called.
    PowerLoss,
    /// A read returns only half of the available bytes, rounded up. Applies only to reads.
    ShortRead,
    /// A read returns data with one bit flipped. The field is the bit's index, modulo the number of bits read. Applies
    /// only to reads.
    FlipBit(u64),
    /// An fsync reports success without making anything durable. Applies to both file and directory fsyncs.
    Lie,
}

impl CallFault {
    fn applies_to(self, call: Call) -> bool {
        match self {
            Self::Io | Self::PowerLoss => true,
            Self::Full => needs_space(call),
            Self::ShortRead | Self::FlipBit(_) => call == Call::ReadAt,
            Self::Lie => matches!(call, Call::Sync | Call::SyncDir),
        }
    }

    pub(super) fn to_error(self, what: &str) -> Error {
        match self {
            Self::Full => Error::disk_full(format!("{what}: no room left on the disk")),
            Self::PowerLoss => Error::io(format!("{what}: the power is off")),
            Self::Io | Self::ShortRead | Self::FlipBit(_) | Self::Lie => {
                Error::io(format!("{what}: the disk reports a failure"))
            }
        }
    }
}

fn needs_space(call: Call) -> bool {
    matches!(
        call,
        Call::Create | Call::Append | Call::WriteAt | Call::Link | Call::Folder
    )
}

/// Selects when a fault triggers, by counting the matching calls. The next matching call is number 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FaultAt {
    /// Trigger only on the matching call with this number.
    Nth(u64),
    /// Trigger on the matching call with this number, and on every later one.
    From(u64),
}

#[derive(Debug)]
struct FaultPlan {
    fault: CallFault,
    calls: Calls,
    when: FaultAt,
    /// The number of calls so far that matched this rule, whether or not they triggered the fault.
    seen: u64,
}

impl FaultPlan {
    fn record_call_and_check_due(&mut self, call: Call) -> bool {
        if !self.calls.contains(call) || !self.fault.applies_to(call) {
            return false;
        }
        self.seen += 1;
        match self.when {
            FaultAt::Nth(nth) => self.seen == nth,
            FaultAt::From(first) => self.seen >= first,
        }
    }
}

/// The fault injection rules and call counters of a `FaultDisk`.
#[derive(Debug, Default)]
pub(super) struct FaultRules {
    plans: Vec<FaultPlan>,
    is_down: bool,
    /// The remaining free space in bytes, or `None` if it is unlimited.
    room_bytes: Option<u64>,
    counts: [u64; Call::ALL.len()],
    pub(super) strikes: u64,
    pub(super) bytes_written: u64,
    pub(super) bytes_read: u64,
}

impl FaultRules {
    pub(super) fn add_fault(&mut self, fault: CallFault, calls: Calls, when: FaultAt) {
        let seen = 0;
        self.plans.push(FaultPlan {
            fault,
            calls,
            when,
            seen,
        });
    }

    pub(super) fn clear_faults(&mut self) {
        self.plans.clear();
        self.is_down = false;
        self.room_bytes = None;
    }

    pub(super) fn limit_space(&mut self, bytes: u64) {
        self.room_bytes = Some(bytes);
    }

    pub(super) fn clear_disk_full_faults(&mut self) {
        self.room_bytes = None;
        self.plans.retain(|plan| plan.fault != CallFault::Full);
    }

    pub(super) fn is_powered_off(&self) -> bool {
        self.is_down
    }

    pub(super) fn count_calls(&self, calls: Calls) -> u64 {
        let counts = Call::ALL.iter().zip(self.counts);
        let counts = counts.filter(|(call, _)| calls.contains(**call));
        counts.map(|(_, count)| count).sum()
    }

    /// Counts a call, and returns the fault to inject into it, if any.
    pub(super) fn record_call_and_pick_fault(&mut self, call: Call) -> Option<CallFault> {
        self.counts[call as usize] += 1;
        let mut fault = None;
        for plan in &mut self.plans {
            if plan.record_call_and_check_due(call) {
                fault = fault.or(Some(plan.fault));
            }
        }
        if self.is_down {
            fault = Some(CallFault::PowerLoss);
        } else if fault.is_none() && self.room_bytes == Some(0) && creates_directory_entry(call) {
            fault = Some(CallFault::Full);
        }
        self.is_down |= fault == Some(CallFault::PowerLoss);
        self.strikes += u64::from(fault.is_some());
        fault
    }

    /// Reserves up to `wanted` bytes of free space, and returns the number of bytes granted.
    pub(super) fn reserve_space(&mut self, wanted: usize) -> usize {
        let Some(room) = &mut self.room_bytes else {
            return wanted;
        };
        let granted = usize::try_from(*room).map_or(wanted, |room| room.min(wanted));
        *room -= granted as u64;
        self.strikes += u64::from(granted < wanted);
        granted
    }
}

fn creates_directory_entry(call: Call) -> bool {
    matches!(call, Call::Create | Call::Link | Call::Folder)
}

/// Returns the error for `fault`, or `Ok` if there is no fault. `what` describes the call for the error message.
pub(super) fn fail_if_faulted(
    fault: Option<CallFault>,
    what: impl FnOnce() -> String,
) -> Result<()> {
    fault.map_or(Ok(()), |fault| Err(fault.to_error(&what())))
}
