//! Human-readable descriptions of messages, for traces and visualizations. Each message type describes itself
//! next to the code that labels it.

use bytes::Bytes;

use crate::base::id::RequestId;
use crate::base::text::format_on_one_line;
use crate::causal::Cell;
use crate::types::{RegisterState, client_key};

/// The maximum number of characters of a key or value that a trace shows.
const SHOWN_CHARS_MAX: usize = 24;

/// A human-readable description of a message, and the versions that the message carries.
pub struct MessageContents<'m> {
    pub text: String,
    pub carried: Option<CarriedState<'m>>,
    /// Whether the message repairs a replica by delivering data that the replica missed.
    pub repairs: bool,
}

/// The state of one key that a message carries.
pub enum CarriedState<'m> {
    /// A table-prefixed key and its cell.
    Cell(&'m [u8], &'m Cell),
    /// A cell in a read reply. The request id identifies the key.
    Reply(RequestId, &'m Cell),
    Register(&'m RegisterState),
}

impl<'m> MessageContents<'m> {
    pub(crate) fn with_payload(self, carried: CarriedState<'m>) -> Self {
        Self {
            carried: Some(carried),
            ..self
        }
    }
}

pub(crate) fn from_description<'m>(text: impl Into<String>) -> MessageContents<'m> {
    MessageContents {
        text: text.into(),
        carried: None,
        repairs: false,
    }
}

pub(crate) fn describe_missed_data<'m>(what: &str) -> MessageContents<'m> {
    MessageContents {
        repairs: true,
        ..from_description(format!("you missed {what}"))
    }
}

pub(crate) fn describe_missed_cell<'m>(key: &'m [u8], cell: &'m Cell) -> MessageContents<'m> {
    describe_missed_data(&format!("this update to {}", display_key(key)))
        .with_payload(CarriedState::Cell(key, cell))
}

pub(crate) fn describe_missed_cells(cells: &[(Bytes, Cell)]) -> MessageContents<'_> {
    match cells {
        [(key, cell)] => describe_missed_cell(key, cell),
        _ => describe_missed_data(&format!("these {} keys", cells.len())),
    }
}

/// Formats bytes for a trace as a single line, truncated to `SHOWN_CHARS_MAX` characters.
pub fn display_bytes(bytes: &[u8]) -> String {
    format_on_one_line(bytes, SHOWN_CHARS_MAX)
}

/// Formats a table-prefixed key for a trace, omitting the prefix.
pub(crate) fn display_key(key: &[u8]) -> String {
    display_bytes(client_key(key))
}
