//! The disk of a simulated machine, either in memory or provided by the caller, and its injected faults.

use core::time::Duration;
use std::sync::Arc;

#[cfg(not(target_family = "wasm"))]
use crc32fast::hash as crc32;

use crate::base::rng::Rng;
use crate::counts::FaultKind;
use crate::disks::DiskFault;
use crate::storage::WriteBatch;
#[cfg(target_family = "wasm")]
use crate::storage::internal::crc32;
use crate::storage::manifest::{manifest_file_name, manifests};
use crate::vfs::{
    Call, CallFault, Calls, Crash, FaultAt, FaultDisk, MemoryDisk, Names, Unsynced, Vfs,
};
use crate::{Error, Result};

/// The file in which a caller-provided disk stores its node's incarnation number. A dot includes the node's
/// incarnation, so a node that reopens its old data must not reuse one.
const INCARNATION_FILE: &str = "incarnation";
const INCARNATION_DRAFT: &str = "incarnation.new";
const CHECKSUM_BYTES: usize = 4;
/// The prefix that the files of a damaged store get when it is set aside.
const SET_ASIDE_PREFIX: &str = "damaged-";

#[derive(Debug)]
enum DiskMedium {
    /// An in-memory disk, which can lose data that was not fsynced when its machine is killed.
    Memory(MemoryDisk),
    /// A caller-provided disk that outlives the simulation. A kill acts like a process crash, so data already written
    /// to the disk survives.
    Given(Arc<dyn Vfs>),
}

/// The faults that are currently active on a disk.
#[derive(Debug, Default)]
struct Faults {
    slow: Duration,
    full: bool,
    lies: bool,
    /// Set if the next fsync must fail. Holds the disk's count of injected failures at the time this fault was armed.
    fails_sync: Option<u64>,
}

/// A simulated machine's disk, with its injected faults and an optional backup.
#[derive(Debug)]
pub(crate) struct MachineDisk {
    kind: DiskMedium,
    /// The fault-injecting wrapper through which the node accesses the disk.
    faulty: FaultDisk,
    faults: Faults,
    /// The most recent backup of the disk's contents, if any.
    backup: Option<MemoryDisk>,
    /// Whether the disk has ever flipped a bit or ignored an fsync.
    is_suspect: bool,
    pub(crate) stores_set_aside: u64,
    /// The records that a node without a WAL keeps outside its store, as of its last crash.
    pub(crate) node_records: WriteBatch,
}

impl MachineDisk {
    pub(crate) fn in_memory() -> Self {
        let disk = MemoryDisk::new();
        Self {
            faulty: FaultDisk::over_memory(&disk),
            kind: DiskMedium::Memory(disk),
            faults: Faults::default(),
            backup: None,
            is_suspect: false,
            stores_set_aside: 0,
            node_records: WriteBatch::new(),
        }
    }

    pub(crate) fn from_disk(disk: Arc<dyn Vfs>) -> Self {
        Self {
            faulty: FaultDisk::new(Arc::clone(&disk)),
            kind: DiskMedium::Given(disk),
            faults: Faults::default(),
            backup: None,
            is_suspect: false,
            stores_set_aside: 0,
            node_records: WriteBatch::new(),
        }
    }

    /// Returns the file system that the node uses, which includes the injected faults.
    pub(crate) fn vfs(&self) -> Arc<dyn Vfs> {
        Arc::new(self.faulty.clone())
    }

    fn fault_free_vfs(&self) -> Arc<dyn Vfs> {
        match &self.kind {
            DiskMedium::Memory(disk) => Arc::new(disk.clone()),
            DiskMedium::Given(disk) => Arc::clone(disk),
        }
    }

    /// Returns an in-memory copy of every file that a restart would find.
    pub(crate) fn copy_to_memory(&self) -> Result<MemoryDisk> {
        let (disk, copy) = (self.fault_free_vfs(), MemoryDisk::new());
        for name in disk.list()? {
            let mut file = copy.open(&name)?;
            file.append(&disk.open(&name)?.read_all()?)?;
            file.sync()?;
        }
        copy.sync_dir()?;
        Ok(copy)
    }

    /// Makes the next file fsync and every later operation fail as if power were lost, until `crash` is called.
    pub(crate) fn lose_power(&self) {
        self.faulty.heal();
        self.faulty
            .fail(CallFault::PowerLoss, Calls::Of(Call::Sync), FaultAt::Nth(1));
    }

    /// Simulates a power cycle, and returns the number of bytes lost.
    pub(crate) fn crash(&self, unsynced: Unsynced, rng: &mut Rng) -> u64 {
        self.rebuild_fault_plan();
        let DiskMedium::Memory(disk) = &self.kind else {
            return 0;
        };
        let before = disk.bytes();
        let names = Names::Reordered;
        disk.crash_with(Crash { unsynced, names }, rng);
        before.saturating_sub(disk.bytes())
    }

    /// Replaces the disk's contents with the most recent backup.
    fn restore_backup(&mut self) -> Result<()> {
        let Some(backup) = self.backup.take() else {
            return Err(Error::invalid(
                "this disk has no backup: create one first with backup",
            ));
        };
        self.wipe()?;
        let disk = self.fault_free_vfs();
        for name in backup.list()? {
            if name == INCARNATION_FILE {
                continue;
            }
            let mut file = disk.open(&name)?;
            file.append(&backup.open(&name)?.read_all()?)?;
            file.sync()?;
        }
        disk.sync_dir()?;
        self.backup = Some(backup);
        Ok(())
    }

    /// Erases the disk and clears its faults. The incarnation file is kept, because that counter belongs to the
    /// machine.
    pub(crate) fn wipe(&mut self) -> Result<()> {
        self.node_records.clear();
        match &self.kind {
            DiskMedium::Memory(disk) => disk.wipe(),
            DiskMedium::Given(disk) => {
                for name in disk.list()? {
                    if name != INCARNATION_FILE {
                        disk.remove(&name)?;
                    }
                }
                disk.sync_dir()?;
            }
        }
        self.faults = Faults::default();
        self.rebuild_fault_plan();
        Ok(())
    }

    /// Renames the store's files, so that the next start finds no store. They replace any that were set aside before.
    pub(crate) fn quarantine_store_files(&mut self) -> Result<()> {
        let disk = self.fault_free_vfs();
        let rename = |name: &str| disk.rename(name, &format!("{SET_ASIDE_PREFIX}{name}"));
        for name in disk.list()? {
            if name.starts_with(SET_ASIDE_PREFIX) {
                disk.remove(&name)?;
            }
        }
        // A store without a manifest doesn't open, so an interruption can't leave one that silently lacks a file.
        for id in manifests(&*disk)? {
            rename(&manifest_file_name(id))?;
        }
        disk.sync_dir()?;
        for name in disk.list()? {
            if name != INCARNATION_FILE && !name.starts_with(SET_ASIDE_PREFIX) {
                rename(&name)?;
            }
        }
        self.node_records.clear();
        self.stores_set_aside += 1;
        disk.sync_dir()
    }

    /// Returns whether a file may differ from what the store wrote. Anything can happen to a caller-provided disk.
    pub(crate) fn may_be_damaged(&self) -> bool {
        self.is_suspect || matches!(self.kind, DiskMedium::Given(_))
    }

    pub(crate) fn rejects_writes(&self) -> bool {
        self.faults.full || self.faults.fails_sync.is_some()
    }

    /// Applies or clears a disk fault. Returns true if a bit was flipped.
    pub(crate) fn inject_fault(&mut self, fault: DiskFault, rng: &mut Rng) -> Result<bool> {
        self.is_suspect |= matches!(fault, DiskFault::Flip | DiskFault::Lie);
        match fault {
            DiskFault::Slow(by) => self.faults.slow = by,
            DiskFault::Full => self.faults.full = true,
            DiskFault::Room => self.faults.full = false,
            DiskFault::Lie => self.faults.lies = true,
            DiskFault::FailSync => {
                self.faults.fails_sync = Some(self.faulty.injected_fault_count())
            }
            DiskFault::Flip => return self.flip_random_bit(rng),
            DiskFault::Backup => self.backup = Some(self.copy_to_memory()?),
            DiskFault::Restore => self.restore_backup()?,
            DiskFault::Fine => self.faults = Faults::default(),
        }
        self.rebuild_fault_plan();
        Ok(false)
    }

    /// Rebuilds the fault injection rules from the active faults, so that rules that already fired don't accumulate.
    fn rebuild_fault_plan(&self) {
        let (faulty, faults) = (&self.faulty, &self.faults);
        faulty.heal();
        if faults.full {
            faulty.limit_free_space(0);
        }
        if faults.lies {
            faulty.fail(CallFault::Lie, Calls::All, FaultAt::From(1));
        }
        if faults.fails_sync.is_some() {
            faulty.fail(CallFault::Io, Calls::Of(Call::Sync), FaultAt::Nth(1));
        }
    }

    fn flip_random_bit(&self, rng: &mut Rng) -> Result<bool> {
        let disk = match &self.kind {
            DiskMedium::Memory(disk) if self.stores_set_aside == 0 => return Ok(disk.flip_bit(rng)),
            _ => self.fault_free_vfs(),
        };
        let mut bytes = 0;
        let mut files = Vec::new();
        for name in disk.list()? {
            if name.starts_with(SET_ASIDE_PREFIX) {
                continue;
            }
            let file = disk.open(&name)?;
            bytes += file.len()?;
            files.push(file);
        }
        let (mut byte, bit) = (rng.below(bytes), rng.below(8));
        for mut file in files {
            let len = file.len()?;
            if byte < len {
                let mut found = [0];
                file.read_exact_at(byte, &mut found)?;
                file.write_at(byte, &[found[0] ^ (1 << bit)])?;
                file.sync()?;
                return Ok(true);
            }
            byte -= len;
        }
        Ok(false)
    }

    /// Returns the extra latency that is injected into each disk operation.
    pub(crate) fn extra_latency(&self) -> Duration {
        self.faults.slow
    }

    pub(crate) fn has_lying_fsync(&self) -> bool {
        self.faults.lies
    }

    /// Returns the disk fault that caused a store error, if any. A failed fsync is a one-time fault, so this also
    /// clears it.
    pub(crate) fn fault_causing_error(&mut self, error: &Error) -> Option<FaultKind> {
        match error {
            Error::DiskFull { .. } if self.faults.full => Some(FaultKind::DiskFull),
            Error::Corruption { .. } => Some(FaultKind::Unreadable),
            Error::Io { .. } => {
                let struck = self.faulty.injected_fault_count() > self.faults.fails_sync?;
                struck.then(|| {
                    self.faults.fails_sync = None;
                    self.rebuild_fault_plan();
                    FaultKind::DiskSync
                })
            }
            _ => None,
        }
    }

    /// Returns the next incarnation number for a node that has started `before` times in this simulation. On a
    /// caller-provided disk, the number is also persisted.
    pub(crate) fn allocate_incarnation(&self, before: u32) -> Result<u32> {
        let DiskMedium::Given(disk) = &self.kind else {
            return Ok(before + 1);
        };
        let stored = match disk.exists(INCARNATION_FILE)? {
            true => decode_incarnation(&disk.open(INCARNATION_FILE)?.read_all()?)?,
            false => 0,
        };
        let next = stored
            .max(before)
            .checked_add(1)
            .ok_or_else(|| Error::corruption("this node was started as often as can be counted"))?;
        let mut file = disk.open(INCARNATION_DRAFT)?;
        file.truncate(0)?;
        file.append(&encode_incarnation(next))?;
        file.sync()?;
        disk.rename(INCARNATION_DRAFT, INCARNATION_FILE)?;
        disk.sync_dir()?;
        Ok(next)
    }
}

fn encode_incarnation(incarnation: u32) -> Vec<u8> {
    let mut bytes = incarnation.to_le_bytes().to_vec();
    let checksum = crc32(&bytes);
    bytes.extend(checksum.to_le_bytes());
    bytes
}

fn decode_incarnation(bytes: &[u8]) -> Result<u32> {
    let damaged = || {
        Error::corruption(format!(
            "the file '{INCARNATION_FILE}' is damaged: without it this node could take the name of its former \
             self; empty its folder and let its replicas fill it"
        ))
    };
    let (number, checksum) = bytes.split_first_chunk().ok_or_else(damaged)?;
    let whole =
        checksum.len() == CHECKSUM_BYTES && checksum == crc32(number).to_le_bytes().as_slice();
    whole
        .then(|| u32::from_le_bytes(*number))
        .ok_or_else(damaged)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_supplied_disk_persists_its_incarnation_counter_and_detects_corruption() {
        let memory = MemoryDisk::new();
        let mut disk = MachineDisk::from_disk(Arc::new(memory.clone()));
        assert_eq!(disk.allocate_incarnation(0).unwrap(), 1);
        assert_eq!(disk.allocate_incarnation(0).unwrap(), 2);
        memory.crash(&mut Rng::from_seed(1));
        assert_eq!(disk.allocate_incarnation(7).unwrap(), 8);
        memory.open("table").unwrap().append(b"gone").unwrap();
        disk.wipe().unwrap();
        assert_eq!(memory.list().unwrap(), [INCARNATION_FILE]);
        assert_eq!(disk.allocate_incarnation(0).unwrap(), 9);
        assert!(
            disk.inject_fault(DiskFault::Flip, &mut Rng::from_seed(1))
                .unwrap()
        );
        assert!(matches!(
            disk.allocate_incarnation(0),
            Err(Error::Corruption { .. })
        ));
    }
}
