//! The limits on a learner's program. The protocol page and the stages' texts state them.

use core::time::Duration;

pub(crate) const STEP_TIMEOUT: Duration = Duration::from_secs(10);
/// A process's first step gets this many timeouts, because it includes starting the language's runtime.
pub(crate) const FIRST_STEP_TIMEOUTS: u32 = 3;
pub(crate) const STEP_EFFECTS_MAX: usize = 10_000;
pub(crate) const STEP_OUTPUT_BYTES_MAX: usize = 16 << 20;
pub(crate) const STDERR_TAIL_BYTES: usize = 4_000;
pub(crate) const FILE_NAME_BYTES_MAX: usize = 64;
/// The largest integer that every language's JSON library represents exactly.
pub(crate) const INTEGER_MAX: u64 = (1 << 53) - 1;
/// The longest quotation of a program's output in a message.
pub(crate) const EXCERPT_CHARS_MAX: usize = 200;

pub(crate) const DISK_BYTES_MAX: usize = 16 << 20;
/// This bounds a run's event queue and its trace.
pub(crate) const RUN_EVENTS_MAX: u64 = 200_000;
pub(crate) const RUN_OUTPUT_BYTES_MAX: usize = 256 << 20;
/// The simulated time within which a cluster must do anything that a rule requires of it.
pub(crate) const PROGRESS_MS_MAX: u64 = 10_000;
/// How long a scenario waits for an election that no rule requires.
pub(crate) const ELECTION_WAIT_MS: u64 = PROGRESS_MS_MAX / 4;
pub(crate) const CLIENT_TIMEOUT_MS: u64 = 500;
pub(crate) const IDLE_MESSAGES_PER_SECOND_MAX: usize = 100;
pub(crate) const SHRINK_RUNS_MAX: usize = 80;
