//! Keeps a batch atomic when it spans several log entries.
//!
//! A replica applies none of the parts until the last one is committed. If an entry of a later term comes first, the
//! leader was deposed halfway, and every replica skips the parts. A replica that stops between two parts has therefore
//! already learned that the rest are committed.

use kvorum_replication::{ENTRY_BYTES_MAX, LogEntry, Payload};

use crate::data::BatchPart;

/// What to do with the first of some committed entries.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ApplyAction {
    /// Apply this many in one write.
    Apply(usize),
    /// Skip this many, which are the parts of an abandoned batch.
    Skip(usize),
    /// Wait for more entries.
    Wait,
}

pub(super) fn batch_part(entry: &LogEntry) -> Option<BatchPart> {
    match &entry.payload {
        Payload::Command(command) => BatchPart::from_entry(command),
        _ => None,
    }
}

/// Returns whether the data is inconsistent until this entry is applied.
pub(super) fn is_batch_continuation(entry: &LogEntry) -> bool {
    batch_part(entry).is_some_and(|part| part.number > 0)
}

pub(super) fn next_apply_action(committed: &[LogEntry]) -> ApplyAction {
    let Some(first) = committed.first() else {
        return ApplyAction::Wait;
    };
    match batch_part(first) {
        Some(BatchPart { number: 0, count }) => {
            let mut parts = committed.iter().take(count);
            match parts.position(|entry| entry.position.term != first.position.term) {
                Some(proposed) => ApplyAction::Skip(proposed),
                None if committed.len() < count => ApplyAction::Wait,
                None => ApplyAction::Apply(1),
            }
        }
        Some(_) => ApplyAction::Apply(1),
        None => {
            // A write to the store has a size limit, so a long backlog takes several.
            let mut bytes = 0;
            let fits = |entry: &&LogEntry| {
                bytes += entry.command_bytes();
                bytes <= ENTRY_BYTES_MAX && batch_part(entry).is_none()
            };
            ApplyAction::Apply(committed.iter().take_while(fits).count().max(1))
        }
    }
}
