//! Upper bounds on the encoded sizes of integers, dots and timestamps.

/// The maximum size of a 64-bit varint, in bytes.
pub(super) const VARINT_BYTES_MAX: usize = 10;
/// The maximum encoded size of a dot, in bytes: three varints for the actor and one for the counter.
pub(super) const DOT_BYTES_MAX: usize = 4 * VARINT_BYTES_MAX;
/// The maximum encoded size of a timestamp, in bytes: one varint each for the milliseconds, the logical counter and the
/// node.
pub(super) const STAMP_BYTES_MAX: usize = 3 * VARINT_BYTES_MAX;
