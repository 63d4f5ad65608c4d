//! Enforces a script's limits on time and memory.
//!
//! Time is counted as work, in estimated nanoseconds, so a script stops at the same point on every machine and in the
//! simulator. One Lua instruction can copy or compare megabytes without being noticed, so a live node also supplies a
//! real clock as a backstop.

use core::cell::Cell;
use core::time::Duration;

use mlua::{Error, Lua, Result};

use crate::limits::{SCRIPT_ELAPSED_MS_MAX, SCRIPT_MEMORY_BYTES_MAX, SCRIPT_WORK_MS_MAX};
use crate::resp::Resp;

/// The number of Lua instructions between two checks of the limits.
pub(super) const INSTRUCTIONS_PER_CHECK: u32 = 64;
/// The work between two readings of the clock inside a library function.
const CLOCK_INTERVAL_NS: usize = 1 << 16;
const INSTRUCTION_NS: usize = 8;
/// The cost of reading or writing one stored key.
pub(super) const OPERATION_NS: usize = 1000;
/// The cost of passing one value between Lua and Rust.
pub(super) const VALUE_NS: usize = 150;

#[derive(Clone, Copy, Debug)]
pub(super) enum ScriptLimit {
    Time,
    Memory,
}

impl From<ScriptLimit> for Resp {
    fn from(limit: ScriptLimit) -> Self {
        let limit = match limit {
            ScriptLimit::Time => format!("time limit of about {SCRIPT_WORK_MS_MAX} ms"),
            ScriptLimit::Memory => format!("memory limit of {SCRIPT_MEMORY_BYTES_MAX} bytes"),
        };
        Self::err(format_args!(
            "the script reached its {limit}, so nothing was changed; do less work in each call"
        ))
    }
}

/// A monotonic clock.
pub type ScriptClock = fn() -> Duration;

/// What the running script has used. Once it has reached a limit, every further check fails.
#[derive(Debug, Default)]
pub(super) struct ScriptBudget {
    allowed_ns: Cell<usize>,
    spent_ns: Cell<usize>,
    heap_bytes: Cell<usize>,
    started: Cell<Option<(ScriptClock, Duration)>>,
    reached: Cell<Option<ScriptLimit>>,
}

impl ScriptBudget {
    /// Starts the budget of a script. `earlier_ns` is the work that its transaction has already done. A transaction can't
    /// be interrupted either, so it gets twice the budget of one script.
    pub(super) fn start(&self, lua: &Lua, earlier_ns: usize, clock: Option<ScriptClock>) {
        let script_ns = SCRIPT_WORK_MS_MAX * 1_000_000;
        self.allowed_ns
            .set(script_ns.min((2 * script_ns).saturating_sub(earlier_ns)));
        self.spent_ns.set(0);
        self.heap_bytes.set(lua.used_memory());
        self.started.set(clock.map(|clock| (clock, clock())));
        self.reached.set(None);
    }

    pub(super) fn spent_ns(&self) -> usize {
        self.spent_ns.get()
    }

    pub(super) fn exceeded_limit(&self) -> Option<ScriptLimit> {
        self.reached.get()
    }

    pub(super) fn mark_exceeded(&self, limit: ScriptLimit) {
        self.reached.set(self.reached.get().or(Some(limit)));
    }

    pub(super) fn charge(&self, ns: usize) -> Result<()> {
        let before_ns = self
            .spent_ns
            .replace(self.spent_ns.get().saturating_add(ns));
        if before_ns / CLOCK_INTERVAL_NS != self.spent_ns.get() / CLOCK_INTERVAL_NS {
            return self.check_time_limit();
        }
        if self.spent_ns.get() > self.allowed_ns.get() {
            self.mark_exceeded(ScriptLimit::Time);
        }
        match self.reached.get() {
            Some(_) => Err(Error::runtime("the script reached a limit")),
            None => Ok(()),
        }
    }

    /// Checks the size of a buffer that is built outside Lua's heap.
    pub(super) fn check_buffer_size(&self, bytes: usize) -> Result<()> {
        if bytes > SCRIPT_MEMORY_BYTES_MAX {
            self.mark_exceeded(ScriptLimit::Memory);
        }
        self.charge(0)
    }

    pub(super) fn check_time_limit(&self) -> Result<()> {
        if let Some((clock, started)) = self.started.get()
            && clock().saturating_sub(started) > Duration::from_millis(SCRIPT_ELAPSED_MS_MAX)
        {
            self.spent_ns
                .set(self.spent_ns.get().max(self.allowed_ns.get()));
            self.mark_exceeded(ScriptLimit::Time);
        }
        self.charge(0)
    }

    /// Charges for the instructions since the last check, and one nanosecond for each byte that they allocated.
    pub(super) fn charge_for_instructions(&self, lua: &Lua) -> Result<()> {
        let heap_bytes = lua.used_memory();
        let allocated = heap_bytes.saturating_sub(self.heap_bytes.replace(heap_bytes));
        self.charge(INSTRUCTIONS_PER_CHECK as usize * INSTRUCTION_NS + allocated)?;
        self.check_time_limit()
    }
}
