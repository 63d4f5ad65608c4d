//! CRDT operations, and the metadata that identifies each one.

use core::fmt;

use bytes::Bytes;

use crate::causal::{Dot, Stamp, Token};

/// The maximum number of characters of a value to include when an operation is displayed.
const SHOWN_CHARS_MAX: usize = 24;

/// An operation on a CRDT.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Change {
    /// Adds an amount to a counter. Only a PN-counter accepts negative amounts.
    Add(i64),
    /// Inserts an element into a set. The insert wins over a concurrent remove.
    Insert(Bytes),
    /// Removes an element from a set. Only the inserts that the local state has seen are removed.
    Remove(Bytes),
    /// Sets a field of a map.
    Set {
        /// The name of the field.
        field: Bytes,
        /// The new value of the field.
        value: Bytes,
    },
    /// Removes a field from a map.
    Unset {
        /// The name of the field.
        field: Bytes,
    },
    /// Sets the value of a register.
    Assign(Bytes),
}

/// The metadata that identifies and orders a CRDT operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Origin {
    /// The unique ID of the write. It must never be reused.
    pub dot: Dot,
    /// The timestamp of the operation. Of two concurrent writes to a map field or a register, the later one wins.
    pub stamp: Stamp,
    /// The client's idempotency key, if any. Only counters use it. Operations on the other types are safe to repeat,
    /// although a late retry can undo changes made in between.
    pub token: Option<Token>,
}

impl fmt::Display for Change {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let shown = |bytes: &Bytes| -> String {
            let text = String::from_utf8_lossy(bytes);
            text.chars()
                .take(SHOWN_CHARS_MAX)
                .map(|c| if c.is_control() { '\u{fffd}' } else { c })
                .collect()
        };
        match self {
            Self::Add(by) => write!(f, "{by:+}"),
            Self::Insert(value) => write!(f, "add {}", shown(value)),
            Self::Remove(value) => write!(f, "remove {}", shown(value)),
            Self::Set { field, value } => write!(f, "{}={}", shown(field), shown(value)),
            Self::Unset { field } => write!(f, "unset {}", shown(field)),
            Self::Assign(value) => write!(f, "assign {}", shown(value)),
        }
    }
}

impl Change {
    /// Returns `true` if the operation removes a set element or a map field. Such operations remove only the writes
    /// they have observed.
    #[must_use]
    pub fn removes(&self) -> bool {
        matches!(self, Self::Remove(_) | Self::Unset { .. })
    }

    /// Returns the size of the client-supplied payload, in bytes.
    #[must_use]
    pub fn bytes(&self) -> usize {
        match self {
            Self::Add(_) => 0,
            Self::Insert(value) | Self::Remove(value) | Self::Assign(value) => value.len(),
            Self::Set { field, value } => field.len() + value.len(),
            Self::Unset { field } => field.len(),
        }
    }

    /// Returns the operation's name, for use in error messages.
    pub(super) fn name(&self) -> &'static str {
        match self {
            Self::Add(_) => "add",
            Self::Insert(_) => "insert",
            Self::Remove(_) => "remove",
            Self::Set { .. } => "set",
            Self::Unset { .. } => "unset",
            Self::Assign(_) => "assign",
        }
    }
}
