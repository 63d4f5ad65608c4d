//! The names that earlier releases used.

/// The old name of [`crate::format_quantity`].
#[deprecated(since = "0.3.0", note = "renamed to `format_quantity`")]
pub use crate::format_quantity as shown;
