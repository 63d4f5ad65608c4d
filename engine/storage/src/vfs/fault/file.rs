//! The file wrapper that injects faults for a `FaultDisk`.

use std::sync::Arc;

use super::plan::{Call, CallFault, fail_if_faulted};
use super::{FaultState, lock};
use crate::Result;
use crate::vfs::File;

#[derive(Debug)]
pub(super) struct FaultFile {
    name: String,
    file: Box<dyn File>,
    shared: Arc<FaultState>,
}

impl FaultFile {
    pub(super) fn new(name: &str, file: Box<dyn File>, shared: Arc<FaultState>) -> Self {
        Self {
            name: name.to_owned(),
            file,
            shared,
        }
    }

    fn fail_if_fault_due(&self, call: Call) -> Result<()> {
        fail_if_faulted(self.shared.record_call_and_pick_fault(call), || {
            self.describe_call(call)
        })
    }

    fn describe_call(&self, call: Call) -> String {
        format!("{call:?} of '{}'", self.name)
    }

    /// Calls `write` with all of `bytes`, or with only a prefix if a fault is injected or the disk is full. `longer` is
    /// the number of bytes by which the full write would extend the file.
    fn write_with_faults(
        &mut self,
        call: Call,
        bytes: &[u8],
        longer: usize,
        write: impl FnOnce(&mut dyn File, &[u8]) -> Result<()>,
    ) -> Result<()> {
        let (part, fault) = match self.shared.record_call_and_pick_fault(call) {
            Some(CallFault::PowerLoss) => {
                return Err(CallFault::PowerLoss.to_error(&self.describe_call(call)));
            }
            Some(fault) => (bytes.len() / 2, Some(fault)),
            None => {
                let room = lock(&self.shared.plans).reserve_space(longer);
                let fault = (room < longer).then_some(CallFault::Full);
                (bytes.len() - (longer - room), fault)
            }
        };
        write(&mut *self.file, &bytes[..part])?;
        lock(&self.shared.plans).bytes_written += part as u64;
        fail_if_faulted(fault, || self.describe_call(call))
    }
}

impl File for FaultFile {
    fn append(&mut self, bytes: &[u8]) -> Result<()> {
        self.write_with_faults(Call::Append, bytes, bytes.len(), |file, part| {
            file.append(part)
        })
    }

    fn write_at(&mut self, offset: u64, bytes: &[u8]) -> Result<()> {
        let inside = self.file.len()?.saturating_sub(offset);
        let longer = (bytes.len() as u64).saturating_sub(inside) as usize;
        self.write_with_faults(Call::WriteAt, bytes, longer, |file, part| {
            file.write_at(offset, part)
        })
    }

    fn read_at(&self, offset: u64, buffer: &mut [u8]) -> Result<usize> {
        let fault = self.shared.record_call_and_pick_fault(Call::ReadAt);
        if matches!(fault, Some(CallFault::Io | CallFault::PowerLoss)) {
            fail_if_faulted(fault, || self.describe_call(Call::ReadAt))?;
        }
        let mut count = self.file.read_at(offset, buffer)?;
        match fault {
            Some(CallFault::ShortRead) => count = count.div_ceil(2),
            Some(CallFault::FlipBit(number)) if count > 0 => {
                let bit = (number % (count as u64 * 8)) as usize;
                buffer[bit / 8] ^= 1 << (bit % 8);
            }
            _ => {}
        }
        lock(&self.shared.plans).bytes_read += count as u64;
        Ok(count)
    }

    fn len(&self) -> Result<u64> {
        self.fail_if_fault_due(Call::Len)?;
        self.file.len()
    }

    fn truncate(&mut self, len: u64) -> Result<()> {
        self.fail_if_fault_due(Call::Truncate)?;
        self.file.truncate(len)
    }

    fn sync(&self) -> Result<()> {
        if let Some(hook) = self.shared.before_sync.0.get() {
            hook(&self.name);
        }
        let fault = self.shared.record_call_and_pick_fault(Call::Sync);
        let what = || self.describe_call(Call::Sync);
        self.shared
            .sync_or_inject_fault(fault, what, || self.file.sync())
    }

    fn try_clone(&self) -> Result<Box<dyn File>> {
        let file = self.file.try_clone()?;
        Ok(Box::new(Self::new(
            &self.name,
            file,
            Arc::clone(&self.shared),
        )))
    }
}
