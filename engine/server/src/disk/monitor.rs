//! The disk's state that all of a node's threads share, and the two threads that keep it current.

use core::cell::Cell;
use core::time::Duration;
use std::path::Path;
use std::sync::{Arc, Condvar, Mutex, MutexGuard};
use std::time::Instant;

use kvorum::storage::table::table_file_id;
use kvorum::vfs::{OsDisk, Vfs};
use kvorum::{Error, NodeId, Result};
use kvorum_keyspace::host::DiskTrouble;

use super::NOT_POISONED;
use super::files::MonitoredDisk;
use super::health::{DiskHealth, DiskOperation, SAMPLE_EVERY};
use crate::cluster::InjectedDiskFault;
use crate::driver::log;

const PROBE_EVERY: Duration = Duration::from_millis(200);
/// The file in the store's folder that the probe writes.
const PROBE_FILE: &str = "disk-probe";
const PROBE_BYTES: usize = 512;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum DiskAccess {
    Allowed,
    Forbidden,
    /// An operation has failed because it was forbidden.
    Rejected,
}

thread_local! {
    static ACCESS: Cell<DiskAccess> = const { Cell::new(DiskAccess::Allowed) };
    static WAITS: Cell<u64> = const { Cell::new(0) };
}

/// Runs `read`, and fails each file operation that the page cache can't answer. Returns whether there was none.
pub(super) fn try_without_waiting(read: &mut dyn FnMut()) -> bool {
    ACCESS.set(DiskAccess::Forbidden);
    read();
    ACCESS.replace(DiskAccess::Allowed) == DiskAccess::Forbidden
}

pub(super) fn may_wait() -> bool {
    ACCESS.get() == DiskAccess::Allowed
}

pub(super) fn check_may_wait() -> Result<()> {
    if may_wait() {
        return Ok(());
    }
    ACCESS.set(DiskAccess::Rejected);
    Err(Error::Overloaded {
        detail: "this thread must not wait for the disk".to_owned(),
    })
}

/// Returns the number of the calling thread's file operations that could have waited for the disk.
pub(crate) fn disk_waits_of_this_thread() -> u64 {
    WAITS.get()
}

#[derive(Debug, Default)]
struct MonitorState {
    health: DiskHealth,
    fault: Option<InjectedDiskFault>,
    is_trouble_reported: bool,
}

#[derive(Debug, Default)]
pub(crate) struct DiskMonitor {
    /// No thread holds this lock while it waits for the disk.
    state: Mutex<MonitorState>,
    fault_changed: Condvar,
}

impl DiskMonitor {
    fn lock(&self) -> MutexGuard<'_, MonitorState> {
        self.state.lock().expect(NOT_POISONED)
    }

    /// Starts sampling and probing the disk that holds the store in `path`, for as long as the monitor exists.
    pub(crate) fn start(self: &Arc<Self>, node: NodeId, path: &Path) -> Result<()> {
        let (mut sampled_at, mut was_stalled) = (Instant::now(), false);
        self.repeat_on_thread("disk-monitor", SAMPLE_EVERY, move |monitor| {
            let previous = core::mem::replace(&mut sampled_at, Instant::now());
            monitor.lock().health.sample(sampled_at - previous);
            let cause = monitor.lock().health.stall_cause.clone();
            match (core::mem::replace(&mut was_stalled, cause.is_some()), cause) {
                (false, Some(cause)) => {
                    log(format_args!("the disk of {node} has stalled: {cause}"))
                }
                (true, None) => log(format_args!("the disk of {node} has recovered")),
                _ => {}
            }
        })?;
        // Opening an SSTable for writing would create it again if a compaction has just removed it.
        let disks: [Arc<dyn Vfs>; 2] = [
            Arc::new(OsDisk::open(path)?),
            Arc::new(OsDisk::read_only(path)?),
        ];
        self.repeat_on_thread("disk-probe", PROBE_EVERY, move |monitor| {
            if monitor.trouble().is_some() || monitor.lock().is_trouble_reported {
                let [writable, readable] =
                    disks.clone().map(|disk| MonitoredDisk::new(disk, monitor));
                // The monitor has already seen any error that matters.
                drop(probe(&writable, &readable));
            }
        })
    }

    fn repeat_on_thread(
        self: &Arc<Self>,
        name: &str,
        every: Duration,
        mut task: impl FnMut(&Arc<Self>) + Send + 'static,
    ) -> Result<()> {
        let monitor = Arc::downgrade(self);
        super::spawn_thread(name, move || {
            while monitor.upgrade().inspect(&mut task).is_some() {
                std::thread::sleep(every);
            }
        })
        .map(drop)
    }

    pub(crate) fn trouble(&self) -> Option<DiskTrouble> {
        self.lock().health.trouble()
    }

    pub(super) fn has_fault(&self) -> bool {
        self.lock().fault.is_some()
    }

    /// Sets whether any node reports trouble. This disk is then probed too, because an idle disk always looks healthy.
    pub(crate) fn set_trouble_reported(&self, is_reported: bool) {
        self.lock().is_trouble_reported = is_reported;
    }

    /// Replaces the injected fault, and releases the operations that the previous one holds.
    pub(crate) fn set_fault(&self, fault: Option<InjectedDiskFault>) {
        if core::mem::replace(&mut self.lock().fault, fault) != fault {
            self.fault_changed.notify_all();
        }
    }

    /// Runs one operation on a file, after any injected fault.
    pub(crate) fn run<T>(
        &self,
        kind: DiskOperation,
        file: &Arc<str>,
        operation: impl FnOnce() -> Result<T>,
    ) -> Result<T> {
        check_may_wait()?;
        WAITS.set(WAITS.get() + 1);
        let mut state = self.lock();
        let slot = state.health.begin_operation(kind, file);
        let result = self
            .apply_fault(state, kind, file)
            .and_then(|()| operation());
        let health = &mut self.lock().health;
        health.end_operation(slot);
        // A failed read is damage to one file, and a file can fail to open because of a limit.
        if let (Err(why @ Error::Io { .. }), DiskOperation::Write | DiskOperation::Sync) =
            (&result, kind)
        {
            health.record_failure(why.to_string());
        }
        result
    }

    fn apply_fault(
        &self,
        state: MutexGuard<'_, MonitorState>,
        kind: DiskOperation,
        file: &str,
    ) -> Result<()> {
        let fault = state.fault;
        let lasts = |state: &mut MonitorState| state.fault == fault;
        let fail = |action| Err(Error::io(format!("{action} '{file}': injected disk fault")));
        match (fault, kind) {
            (_, DiskOperation::Bookkeeping) => {}
            (Some(InjectedDiskFault::Slow(by)), _) => {
                drop(self.fault_changed.wait_timeout_while(state, by, lasts))
            }
            (Some(InjectedDiskFault::Hang), _) => drop(self.fault_changed.wait_while(state, lasts)),
            (Some(InjectedDiskFault::FailSync), DiskOperation::Sync) => return fail("sync"),
            (Some(InjectedDiskFault::FailRead), DiskOperation::Read) => return fail("read from"),
            _ => {}
        }
        Ok(())
    }
}

/// Reads, writes and fsyncs, as a leader would.
fn probe(writable: &dyn Vfs, readable: &dyn Vfs) -> Result<()> {
    let mut file = writable.open(PROBE_FILE)?;
    file.write_at(0, &[0; PROBE_BYTES])?;
    file.sync()?;
    if let Some(table) = readable
        .list()?
        .iter()
        .find(|name| table_file_id(name).is_some())
    {
        readable.open(table)?.read_at(0, &mut [0; PROBE_BYTES])?;
    }
    Ok(())
}
