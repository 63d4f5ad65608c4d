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
