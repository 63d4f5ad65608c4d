//! Resumes the WAL in a new segment after recovery.
//!
//! Data that recovery could read is not necessarily on disk. If an fsync failed the last time the store was open, the
//! OS keeps the pages in its cache, marks them clean, and reports success for the next fsync of that file (Rebello et
//! al., "Can Applications Recover from fsync Failures?", USENIX ATC 2020). A reopened store can't detect this, so it
//! never relies on fsyncing an old file again. Instead, it copies every write that no durable watermark covers into the
//! new segment, and fsyncs that segment before renaming it into place.
//!
//! | Previous shutdown | Writes that are copied |
//! |---|---|
//! | Clean close | None: the close marker proves that all writes are durable |
//! | Crash or power failure, with writes at `fsync` durability | The writes covered by the last fsync |
//! | Crash or power failure, with writes at lower durability | All writes since the last fsync that aren't in SSTables |

use core::ops::ControlFlow;

use super::frame::{FrameHeader, FrameKind, SEGMENT_HEADER_BYTES};
use super::reader::{FrameReadResult, SegmentReader};
use super::recover::{FramePosition, RecoveredLog};
use super::writer::{AppendMode, Preallocation, SegmentOptions, SegmentWriter};
use crate::describe::FileId;
use crate::entry::Sequence;
use crate::vfs::Vfs;
use crate::{Error, Result};

/// Creates WAL segment `id` to continue the recovered WAL. `id` must be higher than that of every existing segment.
///
/// When this returns, every recovered write is durable. If the process crashes earlier, recovering again gives the same
/// result.
///
/// # Errors
/// Returns any disk error. Run recovery again before retrying.
pub fn resume(vfs: &dyn Vfs, recovered: &RecoveredLog, id: FileId) -> Result<SegmentWriter> {
    let begin = match recovered.unproven {
        Some(near) => Some(first_batch_not_known_durable(vfs, recovered, near)?),
        None => None,
    };
    let last = recovered.last_sequence;
    let options = SegmentOptions {
        id,
        first_sequence: begin.map_or(last + 1, |begin| begin.sequence),
        durable_sequence: last,
        ahead: Preallocation::Nothing,
        // Don't recycle a file from before the restart: its directory entry may not be durable.
        recycled: None,
    };
    SegmentWriter::create_with_frames(vfs, &options, |writer| {
        let Some(begin) = begin else { return Ok(()) };
        let durable = begin.sequence - 1;
        for_each_batch(vfs, recovered, begin, |_, header, payload| {
            let operations = header.operations as usize;
            let first = header.first_sequence;
            writer.append(first, operations, payload, durable, AppendMode::Buffer)?;
            Ok(ControlFlow::Continue(()))
        })
    })
}

/// Returns the position of the first batch that contains a write not known to be durable, searching forward from
/// `near`.
fn first_batch_not_known_durable(
    vfs: &dyn Vfs,
    recovered: &RecoveredLog,
    near: FramePosition,
) -> Result<FramePosition> {
    let mut found = near;
    for_each_batch(vfs, recovered, near, |place, header, _| {
        found = place;
        Ok(
            match header.next_sequence() > recovered.proven_sequence + 1 {
                true => ControlFlow::Break(()),
                false => ControlFlow::Continue(()),
            },
        )
    })?;
    Ok(found)
}

/// Calls `visit` for each recovered batch, from the one at `begin` to the end of the WAL, or until `visit` breaks.
fn for_each_batch(
    vfs: &dyn Vfs,
    recovered: &RecoveredLog,
    begin: FramePosition,
    mut visit: impl FnMut(FramePosition, &FrameHeader, &[u8]) -> Result<ControlFlow<()>>,
) -> Result<()> {
    let last = recovered.last_sequence;
    let mut next: Sequence = begin.sequence;
    for span in &recovered.spans {
        let segment = span.segment;
        if segment < begin.segment || span.begin >= span.end {
            continue;
        }
        let mut reader = SegmentReader::open(vfs, segment)?;
        let mut offset = match segment == begin.segment {
            true => begin.offset,
            false => SEGMENT_HEADER_BYTES as u64,
        };
        while next <= last.min(span.end - 1)
            && let FrameReadResult::Whole {
                header,
                payload,
                end,
            } = reader.read_frame(offset)?
            && header.kind == FrameKind::Batch
            && header.first_sequence == next
        {
            let place = FramePosition {
                segment,
                offset,
                sequence: next,
            };
            if visit(place, &header, payload)?.is_break() {
                return Ok(());
            }
            (next, offset) = (header.next_sequence(), end);
        }
    }
    if next > last {
        return Ok(());
    }
    Err(Error::io(format!(
        "write {next} was read from the WAL during recovery but is missing on a second read: check the disk, then \
         reopen the store"
    )))
}

impl RecoveredLog {
    /// Returns the WAL segments that can be deleted after `resume`, because the new segment supersedes all of their
    /// writes. The first segment is never included, since the manifest may refer to it.
    pub(crate) fn superseded_segments(&self) -> impl Iterator<Item = FileId> {
        let later = self.spans.iter().skip(1);
        let void = later.filter(|span| span.begin > self.proven_sequence);
        void.map(|span| span.segment)
    }
}
