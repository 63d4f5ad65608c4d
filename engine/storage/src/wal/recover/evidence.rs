//! Checks used by WAL recovery to decide which writes are known to be durable, and which inconsistencies are
//! corruption.

use crate::describe::FileId;
use crate::entry::Sequence;
use crate::wal::batch::BatchView;
use crate::wal::frame::{FrameHeader, SegmentHeader};
use crate::wal::reader::{FrameReadResult, SegmentReader};
use crate::wal::segments::log_file_name;
use crate::{Error, Result};

/// Returns the highest sequence number before this segment that its header proves to be durable.
///
/// The header's watermark is not trusted for the segment's own writes, because the directory fsync after the segment's
/// rename may have failed, so the whole file could still be lost.
pub(super) fn proven_synced_sequence(header: &SegmentHeader) -> Sequence {
    header.durable_sequence.min(header.first_sequence - 1)
}

/// Checks that it is safe to ignore the frames from `offset` onward, which a later segment supersedes. `end` holds that
/// segment's first sequence number and its ID.
///
/// Recovery only supersedes writes that it didn't know to be durable. If one of these frames proves that such a write
/// was durable, the segments don't belong to the same WAL, and this returns a corruption error.
pub(super) fn check_superseded_frames(
    reader: &mut SegmentReader,
    offset: u64,
    next: Sequence,
    end: (Sequence, FileId),
) -> Result<()> {
    let (mut offset, mut next) = (offset, next);
    let (void, heir) = end;
    while let FrameReadResult::Whole { header, end, .. } = reader.read_frame(offset)?
        && header.first_sequence == next
    {
        if header.durable_sequence >= void {
            let what = format!(
                "the segment supersedes the writes from {void} onward, but byte {offset} of '{}' shows that the first \
                 of them was already fsynced",
                log_file_name(reader.header.id)
            );
            return Err(corruption_error(heir, 0, &what));
        }
        (next, offset) = (header.next_sequence(), end);
    }
    Ok(())
}

/// The location of a frame or segment header whose watermark proves that a missing write was durable.
pub(super) struct SyncProof {
    pub(super) segment: FileId,
    pub(super) offset: u64,
    pub(super) durable_sequence: Sequence,
}

pub(super) fn record_sync_proof(
    witness: &mut Option<SyncProof>,
    missing: Sequence,
    segment: FileId,
    offset: u64,
    durable_sequence: Sequence,
) {
    if durable_sequence >= missing && witness.is_none() {
        *witness = Some(SyncProof {
            segment,
            offset,
            durable_sequence,
        });
    }
}

/// Decodes the batch in a frame whose checksums are valid. A malformed batch can't be a torn write at this point, so it
/// is reported as corruption.
pub(super) fn decode_batch<'a>(
    id: FileId,
    offset: u64,
    header: &FrameHeader,
    payload: &'a [u8],
) -> Result<BatchView<'a>> {
    let batch = BatchView::validate(payload).map_err(|error| {
        corruption_error(
            id,
            offset,
            &format!("the frame has a valid checksum, but its write batch is malformed ({error})"),
        )
    })?;
    if batch.len() as u64 != header.operations {
        let what = format!(
            "the frame has a valid checksum, but it contains {} operations and its header declares {}",
            batch.len(),
            header.operations
        );
        return Err(corruption_error(id, offset, &what));
    }
    Ok(batch)
}

pub(super) fn corruption_error(id: FileId, offset: u64, what: &str) -> Error {
    Error::corruption(format!(
        "WAL segment '{}', byte {offset}: {what}; nothing was changed: rebuild this node from its replicas, or repair \
         the store and lose the writes from there on",
        log_file_name(id)
    ))
}
