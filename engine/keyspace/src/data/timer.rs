//! Stops a command that would hold up the shard's other clients for too long.

use core::time::Duration;

use crate::commands::ScriptClock;
use crate::limits::STEP_ELAPSED_MS_MAX;
use crate::resp::Resp;

/// The number of operations on stored keys between two readings of the clock. Most commands never read it.
const OPERATIONS_PER_READING: u64 = 256;

/// Times one command or transaction.
#[derive(Debug, Default)]
pub(super) struct StepTimer {
    /// The number of operations at the last reading.
    read_at: u64,
    started: Option<Duration>,
    pub(super) has_run_out: bool,
}

impl StepTimer {
    /// Returns whether the step may go on after this number of operations.
    pub(super) fn has_time_left(&mut self, operations: u64, clock: Option<ScriptClock>) -> bool {
        if operations - self.read_at >= OPERATIONS_PER_READING
            && let Some(clock) = clock
        {
            let now = clock();
            let elapsed = now.saturating_sub(*self.started.get_or_insert(now));
            self.has_run_out |= elapsed > Duration::from_millis(STEP_ELAPSED_MS_MAX);
            self.read_at = operations;
        }
        !self.has_run_out
    }
}

pub(super) fn timeout_error() -> Resp {
    Resp::err(format_args!(
        "the command, transaction or script reached its time limit of {STEP_ELAPSED_MS_MAX} ms, so nothing was changed; \
         split it into smaller ones, or read in pages"
    ))
}
