//! Reads a manifest file, and distinguishes a torn last edit from corruption.
//!
//! Each edit is fsynced before the next is written, so only the last one can be torn:
//!
//! | Record | What follows it | Result |
//! |---|---|---|
//! | Invalid, within the initial snapshot | | Corruption: the snapshot was fsynced before the manifest was renamed into place |
//! | Invalid | No record header that proves it was fsynced | Torn: the edit was never acknowledged, so it is discarded |
//! | Invalid | A record header that proves it was fsynced | Corruption |
//! | Valid checksum, but out of order, malformed, or inconsistent with the state | | Corruption |
//!
//! After each fsync, the writer appends a sync marker, which is not itself fsynced. Once the marker reaches the disk, a
//! flipped bit in the last edit is detected as corruption instead of being mistaken for a torn write. A manifest that
//! doesn't end with a marker may have had a failed fsync, after which the OS treats unwritten pages as clean. Such a
//! manifest is rewritten on open.

use super::edit::VersionEdit;
use super::manifest_file_name;
use super::record::{HEADER_BYTES, Header, RECORD_HEADER_BYTES, RecordHeader, RecordKind};
use super::state::ManifestState;
use crate::describe::FileId;
use crate::{Error, Result};

/// The result of reading a manifest file.
#[derive(Debug)]
pub(super) struct ManifestContent {
    pub(super) state: ManifestState,
    pub(super) header: Header,
    /// The length of the file's valid prefix, in bytes. Anything after it is a torn write.
    pub(super) whole_bytes: u64,
    /// The record number to give the next record that is appended.
    pub(super) next_number: u64,
    /// The durable watermark of the last record: all records with lower numbers had been fsynced when it was written.
    pub(super) durable: u64,
    /// Whether the manifest's contents and directory entry are known to be durable. This is true if the file ends with
    /// a sync marker, which is only written after a successful fsync and rename.
    pub(super) proven: bool,
}

/// Parses `file`, the contents of manifest `id`, and applies its edits in order to rebuild the state.
pub(super) fn replay_manifest(id: FileId, file: &[u8]) -> Result<ManifestContent> {
    let header = match Header::decode(id, file) {
        Err(Error::Corruption { detail }) => return Err(corruption_error(id, 0, &detail)),
        decoded => decoded?,
    };
    let mut read = ManifestContent {
        state: ManifestState::default(),
        header,
        whole_bytes: HEADER_BYTES as u64,
        next_number: 0,
        durable: 0,
        proven: false,
    };
    let mut offset = HEADER_BYTES;
    while offset < file.len() {
        let Some((record, payload, end)) = read_record(file, id, offset) else {
            break;
        };
        if record.number != read.next_number {
            let what = format!(
                "found record {} where record {} was expected",
                record.number, read.next_number
            );
            return Err(corruption_error(id, offset, &what));
        }
        if record.kind == RecordKind::Edit {
            VersionEdit::decode(payload)
                .and_then(|edit| read.state.with_edit_applied(&edit))
                .map(|state| read.state = state)
                .map_err(|error| corruption_error(id, offset, &error.to_string()))?;
        }
        read.next_number += 1;
        read.durable = record.durable;
        read.proven =
            record.kind == RecordKind::Mark && record.durable == record.number && end == file.len();
        offset = end;
    }
    read.whole_bytes = offset as u64;
    if read.whole_bytes < header.snapshot_bytes {
        return Err(corruption_error(
            id,
            offset,
            "the manifest's initial snapshot is truncated or corrupt",
        ));
    }
    if let Some(witness) = find_sync_proof_offset(file, id, offset, read.next_number) {
        let what = format!(
            "record {} is corrupt, although the record at byte {witness} shows that it was fsynced",
            read.next_number
        );
        return Err(corruption_error(id, offset, &what));
    }
    Ok(read)
}

/// Returns the header, payload and end offset of the record at `offset`, or `None` if the record is truncated or fails
/// a checksum.
fn read_record(file: &[u8], id: FileId, offset: usize) -> Option<(RecordHeader, &[u8], usize)> {
    let record = RecordHeader::decode_at(file, id, offset)?;
    let start = offset + RECORD_HEADER_BYTES;
    let end = start.checked_add(record.payload_bytes)?;
    let payload = file.get(start..end)?;
    record
        .matches_payload(payload)
        .then_some((record, payload, end))
}

/// Searches from `offset` for a record header that proves record number `missing` was fsynced, and returns that
/// header's offset. The search skips the payload that follows each valid header.
fn find_sync_proof_offset(file: &[u8], id: FileId, offset: usize, missing: u64) -> Option<usize> {
    let mut offset = offset;
    while offset < file.len() {
        offset = match RecordHeader::decode_at(file, id, offset) {
            Some(record) if record.durable > missing => return Some(offset),
            Some(record) => offset + RECORD_HEADER_BYTES + record.payload_bytes,
            None => offset + 1,
        };
    }
    None
}

fn corruption_error(id: FileId, offset: usize, what: &str) -> Error {
    Error::corruption(format!(
        "manifest '{}', byte {offset}: {what}; nothing was changed: rebuild this node from its replicas, or \
         repair the store",
        manifest_file_name(id)
    ))
}
