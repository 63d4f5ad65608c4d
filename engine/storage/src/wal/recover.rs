//! WAL recovery: replays the WAL, and distinguishes a torn tail from corruption.
//!
//! Recovery replays batches, across segments, as long as the frames are valid and their sequence numbers are
//! consecutive. The write after the last replayed one is called the *missing write*. There are three possible
//! explanations for it:
//!
//! - It was never written.
//! - It was written but not fsynced, and a power failure lost it. Later frames may have survived, because the OS writes
//!   pages in any order.
//! - It was acknowledged as durable and has since been corrupted.
//!
//! Every frame and segment header records the highest sequence number that was durable when it was written (its
//! *durable watermark*). The headers after the missing write therefore show which case applies:
//!
//! | Where replay stops | What follows | Result |
//! |---|---|---|
//! | The next segment starts with the missing write | | The rest of this segment is superseded; replay continues in the next |
//! | A close marker with the missing write's sequence number | No more segments | Intact, closed cleanly |
//! | Zeros, or the end of the file | Nothing | Intact, not closed |
//! | No valid frame header, only the old contents of a recycled file | No more segments | Intact, not closed |
//! | Anything else (a hole, a bad checksum, a stale frame, the wrong sequence number) | No watermark that covers the missing write | Torn tail: everything from here on is discarded, including valid frames |
//! | Anything | A watermark that covers the missing write | [`Corruption`](crate::Error::Corruption); no file is modified |
//! | An invalid segment header | | Corruption: the header was fsynced before the segment was renamed into place |
//! | A segment that starts in the middle of a batch, or with a write that was already durable in the previous segment | | Corruption |
//! | A valid frame whose payload is not a valid batch | | Corruption |
//!
//! A write that has been flushed to an SSTable ([`Recovery::flushed_sequence`]) doesn't count as missing.
//!
//! Recovery doesn't modify any file. The WAL continues in a new segment ([`resume`](super::resume())), which starts
//! after the last write known to be durable and supersedes everything after that write in older segments. A discarded
//! frame therefore can't reappear after a new write has reused its sequence number.
//!
//! Limitation: if the WAL wasn't closed cleanly, a flipped bit in the very last frame looks like a torn write, because
//! no later watermark covers that frame. The frame is discarded even if it was fsynced. One write can be lost this way,
//! if it is corrupted between its fsync and the next write or close. Corruption in an earlier frame is detected as soon
//! as a later watermark covers it. That is always the case at `fsync` durability; at lower durability it applies to
//! writes up to the last fsync. A replicated store can find most of the remaining flips with
//! [`RecoveredLog::check_tail_for_flipped_bit`].
//!
//! Recovery always keeps a prefix of the writes, even if later frames are intact. Pillai et al. ("All File Systems Are
//! Not Created Equal", OSDI 2014, section 3) found this rule missing in half of the logs they broke.

mod evidence;
mod flipped_bit;
#[cfg(test)]
mod tests;

use std::collections::VecDeque;

use super::LOG_READ_BYTES;
use super::batch::BatchView;
use super::frame::{FrameKind, SEGMENT_HEADER_BYTES};
use super::reader::{FrameReadResult, SegmentReader};
use super::segments::{log_file_name, segments};
use crate::describe::FileId;
use crate::entry::Sequence;
use crate::vfs::Vfs;
use crate::{Error, Result};

use evidence::{
    SyncProof, check_superseded_frames, corruption_error, decode_batch, proven_synced_sequence,
    record_sync_proof,
};

/// The policy for a corrupt WAL, that is, one that has lost a write acknowledged as durable.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum OnDamage {
    /// Return [`Corruption`](Error::Corruption) without modifying anything.
    #[default]
    Refuse,
    /// Keep the writes before the corruption and discard the rest as a torn tail. This is used when an operator runs a
    /// repair.
    DropRest,
}

/// The parameters for WAL recovery.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Recovery {
    /// The ID of the first segment to replay. Segments with lower IDs are obsolete and are not read.
    pub from: FileId,
    /// The sequence number up to which all writes have been flushed to SSTables, or 0 if none have.
    pub flushed_sequence: Sequence,
    /// Whether to fail or to discard the rest of the WAL on finding corruption.
    pub on_damage: OnDamage,
}

/// The position where the WAL's torn tail starts. The rest of that segment and all later segments are discarded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TornAt {
    /// The ID of the segment in which the torn tail starts.
    pub segment: FileId,
    /// The byte offset of the torn tail in the segment, or 0 if the entire segment is discarded.
    pub offset: u64,
}

/// A summary of what recovery found in the WAL.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RecoveredLog {
    /// The highest sequence number in the WAL or in SSTables. New writes continue from the next number.
    pub last_sequence: Sequence,
    /// The number of batches replayed.
    pub frames: u64,
    /// The total number of operations in the replayed batches.
    pub operations: u64,
    /// The IDs of all segments that were read, in ascending order, including discarded and superseded ones.
    pub segments: Vec<FileId>,
    /// The total size of the valid segment headers and frames, in bytes.
    pub whole_bytes: u64,
    /// The position where the torn tail starts, if the WAL has one.
    pub torn: Option<TornAt>,
    /// The size of the torn tail in bytes, measured to the end of its last frame with a valid header or, if there is
    /// none, to its last nonzero byte.
    pub torn_bytes: u64,
    /// Whether the WAL ends with a close marker, meaning that the store was shut down cleanly.
    pub closed: bool,
    /// The corruption error that was tolerated under [`OnDamage::DropRest`], if any.
    pub damage: Option<Error>,
    /// The sequence number up to which all writes are known to be durable, including their files' directory entries.
    /// Later writes may exist only in the OS page cache. Under [`OnDamage::DropRest`], only writes in SSTables count as
    /// durable.
    pub proven_sequence: Sequence,
    /// The position from which to search for the first write after `proven_sequence`, or `None` if all recovered writes
    /// are durable.
    pub(super) unproven: Option<FramePosition>,
    /// The position at which replay expected the missing write, unless the WAL was closed.
    end: Option<FramePosition>,
    /// The range of sequence numbers that each segment contributes, oldest segment first.
    pub(super) spans: Vec<SegmentSpan>,
}

/// The sequence numbers `begin..end` that a segment contributes to the WAL. A later segment supersedes its writes from
/// `end` onward, so the entire segment is superseded if `end <= begin`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct SegmentSpan {
    pub(super) segment: FileId,
    pub(super) begin: Sequence,
    pub(super) end: Sequence,
}

/// The position of a frame in the WAL.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct FramePosition {
    pub(super) segment: FileId,
    pub(super) offset: u64,
    /// The sequence number of the frame's first operation.
    pub(super) sequence: Sequence,
}

/// Replays the WAL, oldest batch first, calling `apply` with each batch and its first sequence number. Batches that
/// were already flushed to SSTables may be replayed too, with their original sequence numbers.
///
/// # Errors
/// - [`Corruption`](Error::Corruption), with the file name and byte offset, in the cases listed in the module
///   documentation. Earlier batches may already have been applied.
/// - [`InvalidArgument`](Error::InvalidArgument) if a segment has an unsupported format version.
/// - Any error from the disk or from `apply`.
pub fn recover(
    vfs: &dyn Vfs,
    recovery: Recovery,
    apply: impl FnMut(Sequence, BatchView<'_>) -> Result<()>,
) -> Result<RecoveredLog> {
    let mut segments = segments(vfs)?;
    segments.retain(|id| *id >= recovery.from);
    let replay = LogReplay {
        vfs,
        recovery,
        apply,
        next: None,
        synced: 0,
        places: Vec::new(),
        recovered: RecoveredLog {
            segments,
            ..RecoveredLog::default()
        },
    };
    replay.replay_all_segments()
}

/// A WAL segment that has been opened but not yet replayed.
struct OpenSegment {
    id: FileId,
    /// The segment's reader, or the error if its header is corrupt.
    reader: Result<SegmentReader>,
    /// The sequence number from which a later segment supersedes this one, and that later segment's ID.
    end: (Sequence, FileId),
}

/// The position at which replay of a segment stopped, and the reason.
struct ReplayEnd {
    reader: SegmentReader,
    offset: u64,
    why: &'static str,
    closed: bool,
}

struct LogReplay<'a, F> {
    vfs: &'a dyn Vfs,
    recovery: Recovery,
    apply: F,
    /// The sequence number expected in the next frame, or `None` before the first segment.
    next: Option<Sequence>,
    /// The highest durable watermark seen so far in a frame or segment header.
    synced: Sequence,
    /// A sparse index of replayed frames, with about one entry per `LOG_READ_BYTES` of WAL.
    places: Vec<FramePosition>,
    recovered: RecoveredLog,
}

impl<F: FnMut(Sequence, BatchView<'_>) -> Result<()>> LogReplay<'_, F> {
    fn replay_all_segments(mut self) -> Result<RecoveredLog> {
        let mut segments = self.open_segments()?;
        let mut stop = None;
        let mut damage = None;
        while let Some(segment) = segments.front() {
            match self.is_contiguous(segment) {
                Ok(true) => {}
                Ok(false) => break,
                Err(error) => {
                    damage = Some(self.tolerate_corruption(error)?);
                    break;
                }
            }
            if let Some(OpenSegment { reader, end, .. }) = segments.pop_front() {
                stop = Some(self.replay_segment(reader?, end)?);
            }
        }
        self.recovered.last_sequence = self.first_missing_sequence() - 1;
        self.classify_end_of_log(stop, segments, damage)?;
        self.compute_durable_sequence();
        Ok(self.recovered)
    }

    /// Opens all live segments and returns them oldest first, omitting those that a later segment supersedes entirely.
    fn open_segments(&mut self) -> Result<VecDeque<OpenSegment>> {
        let (mut segments, mut spans) = (VecDeque::new(), Vec::new());
        let mut void = (Sequence::MAX, FileId::MAX);
        for &id in self.recovered.segments.iter().rev() {
            let mut reader = match SegmentReader::open(self.vfs, id) {
                Err(Error::Corruption { detail }) => Err(corruption_error(id, 0, &detail)),
                Err(error) => return Err(error),
                Ok(reader) => Ok(reader),
            };
            let mut end = void;
            if let Ok(reader) = &mut reader {
                let begin = reader.header.first_sequence;
                if begin >= end.0
                    && let Err(error) =
                        check_superseded_frames(reader, SEGMENT_HEADER_BYTES as u64, begin, end)
                {
                    self.recovered.damage = Some(self.tolerate_corruption(error)?);
                    end = (Sequence::MAX, FileId::MAX);
                }
                spans.push(SegmentSpan {
                    segment: id,
                    begin,
                    end: end.0,
                });
                if begin >= end.0 {
                    continue;
                }
                void = void.min((begin, id));
            }
            segments.push_front(OpenSegment { id, reader, end });
        }
        spans.reverse();
        self.recovered.spans = spans;
        Ok(segments)
    }

    /// Returns the first sequence number that has been neither replayed nor flushed to an SSTable.
    fn first_missing_sequence(&self) -> Sequence {
        let flushed = self.recovery.flushed_sequence;
        self.next.unwrap_or(0).max(flushed + 1)
    }

    /// Returns `Ok(error)` if `error` is corruption that the `OnDamage` policy tolerates, so that the caller can record
    /// it. Otherwise returns `Err(error)`.
    fn tolerate_corruption(&self, error: Error) -> Result<Error> {
        match (&error, self.recovery.on_damage) {
            (Error::Corruption { .. }, OnDamage::DropRest) => Ok(error),
            _ => Err(error),
        }
    }

    /// Returns whether `segment` continues the WAL without a gap in the sequence numbers. If it does, prepares to
    /// replay it.
    fn is_contiguous(&mut self, segment: &OpenSegment) -> Result<bool> {
        let header = match &segment.reader {
            Ok(reader) => &reader.header,
            Err(error) => return Err(error.clone()),
        };
        let first = header.first_sequence;
        if first > self.first_missing_sequence() {
            return Ok(false);
        }
        if let Some(next) = self.next.filter(|next| first < *next) {
            let what = format!(
                "the segment starts at sequence number {first} and overlaps the previous segment, which ends just \
                     before {next}"
            );
            return Err(corruption_error(segment.id, 0, &what));
        }
        self.next = Some(first);
        self.recovered.whole_bytes += SEGMENT_HEADER_BYTES as u64;
        self.synced = self.synced.max(proven_synced_sequence(header));
        Ok(true)
    }

    /// Replays one segment, stopping at the first frame that is invalid, out of sequence, superseded, or a close
    /// marker.
    fn replay_segment(
        &mut self,
        mut reader: SegmentReader,
        end: (Sequence, FileId),
    ) -> Result<ReplayEnd> {
        let id = reader.header.id;
        let mut void = end.0;
        let mut next = reader.header.first_sequence;
        let mut offset = SEGMENT_HEADER_BYTES as u64;
        let (why, closed) = loop {
            if next >= void {
                match check_superseded_frames(&mut reader, offset, next, end) {
                    Ok(()) => break ("is superseded by a later segment", false),
                    Err(error) => {
                        self.recovered.damage = Some(self.tolerate_corruption(error)?);
                        void = Sequence::MAX;
                        let mut spans = self.recovered.spans.iter_mut();
                        if let Some(span) = spans.find(|span| span.segment == id) {
                            span.end = void;
                        }
                    }
                }
            }
            let (header, payload, end) = match reader.read_frame(offset)? {
                FrameReadResult::Broken { why } => break (why, false),
                FrameReadResult::Whole { header, .. } if header.first_sequence != next => {
                    break (
                        "is replaced by a frame with a different sequence number",
                        false,
                    );
                }
                FrameReadResult::Whole {
                    header,
                    payload,
                    end,
                } => (header, payload, end),
            };
            self.synced = self.synced.max(header.durable_sequence);
            if header.kind == FrameKind::Close {
                self.recovered.whole_bytes += end - offset;
                offset = end;
                break ("comes after the WAL's close marker", true);
            }
            match decode_batch(id, offset, &header, payload) {
                Ok(batch) => (self.apply)(next, batch)?,
                Err(error) => {
                    self.recovered.damage = Some(self.tolerate_corruption(error)?);
                    break ("is not a valid write batch", false);
                }
            }
            self.add_frame_to_index(id, offset, next);
            self.recovered.frames += 1;
            self.recovered.operations += header.operations;
            self.recovered.whole_bytes += end - offset;
            next = header.next_sequence();
            offset = end;
        };
        self.next = Some(next);
        Ok(ReplayEnd {
            reader,
            offset,
            why,
            closed,
        })
    }

    /// Adds a frame's position to the sparse index, unless the previous entry is in the same segment and less than
    /// `LOG_READ_BYTES` away.
    fn add_frame_to_index(&mut self, segment: FileId, offset: u64, sequence: Sequence) {
        let near = |last: &FramePosition| {
            last.segment == segment && offset - last.offset < LOG_READ_BYTES as u64
        };
        if !self.places.last().is_some_and(near) {
            self.places.push(FramePosition {
                segment,
                offset,
                sequence,
            });
        }
    }

    /// Computes `proven_sequence`, the last write known to be durable, and finds where the writes after it start.
    fn compute_durable_sequence(&mut self) {
        let flushed = self.recovery.flushed_sequence;
        let last = self.recovered.last_sequence;
        let proven = match self.recovery.on_damage {
            OnDamage::Refuse => self.synced.max(flushed).min(last),
            OnDamage::DropRest => flushed,
        };
        self.recovered.proven_sequence = proven;
        if proven < last {
            let before = |place: &&FramePosition| place.sequence <= proven + 1;
            self.recovered.unproven = self.places.iter().rev().find(before).copied();
        }
    }

    /// Decides whether replay stopped at the true end of the WAL, at a torn tail, or at corruption. `later` holds the
    /// segments that were not replayed.
    fn classify_end_of_log(
        &mut self,
        stop: Option<ReplayEnd>,
        later: VecDeque<OpenSegment>,
        damage: Option<Error>,
    ) -> Result<()> {
        let missing = self.first_missing_sequence();
        let mut witness = None;
        let mut cut = later.front().map(|segment| TornAt {
            segment: segment.id,
            offset: 0,
        });
        let mut why = "is missing";
        if let Some(mut stop) = stop {
            let id = stop.reader.header.id;
            self.recovered.closed = stop.closed && later.is_empty();
            if self.recovered.closed {
                return Ok(());
            }
            self.recovered.end = Some(FramePosition {
                segment: id,
                offset: stop.offset,
                sequence: missing,
            });
            let durable = stop.reader.header.durable_sequence;
            record_sync_proof(&mut witness, missing, id, 0, durable);
            let seen = stop
                .reader
                .search_for_frames(stop.offset, |offset, header| {
                    self.synced = self.synced.max(header.durable_sequence);
                    record_sync_proof(&mut witness, missing, id, offset, header.durable_sequence);
                })?;
            let former = stop.reader.header.former_bytes.max(stop.offset);
            self.recovered.torn_bytes = if seen.frames_end > stop.offset {
                seen.frames_end - stop.offset
            } else {
                seen.bytes_end.saturating_sub(former)
            };
            if self.recovered.torn_bytes > 0 || !later.is_empty() || witness.is_some() {
                cut = Some(TornAt {
                    segment: id,
                    offset: stop.offset,
                });
                why = stop.why;
            }
        }
        for segment in later {
            self.scan_unreplayed_segment(segment, missing, &mut witness)?;
        }
        self.recovered.torn = cut;
        let damage = match (damage, witness, cut) {
            (Some(damage), _, _) => Some(damage),
            (None, Some(witness), Some(at)) => {
                let what = format!(
                    "write {missing} {why}, although byte {} of '{}' shows that every write up to {} was fsynced",
                    witness.offset,
                    log_file_name(witness.segment),
                    witness.durable_sequence
                );
                Some(self.tolerate_corruption(corruption_error(at.segment, at.offset, &what))?)
            }
            _ => None,
        };
        if damage.is_some() {
            self.recovered.damage = damage;
        }
        Ok(())
    }

    /// Adds a segment that was not replayed to the torn tail, and searches it for a watermark that proves the `missing`
    /// write was durable.
    fn scan_unreplayed_segment(
        &mut self,
        segment: OpenSegment,
        missing: Sequence,
        witness: &mut Option<SyncProof>,
    ) -> Result<()> {
        let id = segment.id;
        let mut reader = match segment.reader {
            Ok(reader) => reader,
            Err(error) => {
                self.recovered.damage = Some(self.tolerate_corruption(error)?);
                return Ok(());
            }
        };
        let header = reader.header;
        self.synced = self.synced.max(proven_synced_sequence(&header));
        record_sync_proof(witness, missing, id, 0, header.durable_sequence);
        let seen = reader.search_for_frames(SEGMENT_HEADER_BYTES as u64, |offset, header| {
            self.synced = self.synced.max(header.durable_sequence);
            record_sync_proof(witness, missing, id, offset, header.durable_sequence);
        })?;
        self.recovered.torn_bytes += seen.frames_end;
        Ok(())
    }
}
