//! The on-disk format of the WAL. Fixed-width integers are little-endian, and the others are LEB128 varints.
//!
//! ```text
//! segment = header frame*                    followed by zeros, or the old contents of a recycled file
//! header  = "KVORUMWL"  version u32  segment u64  first-sequence u64  durable u64  former u64  checksum u32
//! frame   = mark u8  header-checksum u32  payload-checksum u32
//!           payload-length  first-sequence  operations  lag  payload
//! ```
//!
//! - `mark` is a nonzero byte derived from the segment ID. Its lowest bit is 0 for a batch and 1 for the close marker.
//!   It lets a search for frames skip other bytes quickly.
//! - Both checksums are CRC-32. The header checksum covers the rest of the frame header, and is seeded with the segment
//!   ID and the frame's offset. A frame is therefore valid only at the position where it was written. At any given
//!   offset, two segments have different seeds, so a stale frame in a recycled file always fails the check. So does a
//!   copy of a WAL that a client stores as a value.
//! - The header is checksummed separately from the payload, so the payload length is verified before it is used.
//! - `lag` is the first sequence number minus the *durable watermark*, which is the highest sequence number known to be
//!   fsynced when the frame was written. 0 means that no write was known to be durable. If a write is missing, recovery
//!   checks the watermarks of later frames to see whether that write had been made durable.
//! - The segment header's `durable` field is also a durable watermark. It can reach or exceed `first-sequence` if the
//!   segment starts with recovered writes ([`resume`](super::resume())), because those are fsynced before the segment
//!   is renamed into place.
//!
//! In format version 2, a segment may start before the end of the previous segment, and supersedes it from that point
//! on. Version 1, which has no such overlap, can still be read. Builds that only support version 1 reject a version 2
//! WAL.
//!
//! The frame header for one small put takes 14 to 18 bytes. RocksDB's recyclable log header and batch header together
//! take 23 bytes.
//!
//! The format uses CRC-32 instead of xxh3 because CRC-32 is guaranteed to detect every burst error of up to 32 bits. It
//! is slower for short payloads and faster for long ones, and either cost is small compared with the write.

#[cfg(test)]
mod tests;

use crate::base::codec::{Reader, put_varint};
use crate::base::limits::RECORD_BYTES_MAX;
use crate::crc32;
use crate::describe::FileId;
use crate::entry::{SEQUENCE_MAX, Sequence};
use crate::file_header::{FileFormat, checksum_seed, header_size_bytes, u32_at};
use crate::{Error, Result};

const FORMAT: FileFormat = FileFormat {
    magic: b"KVORUMWL",
    kind: "WAL segment",
    versions: 1..=2,
};

/// The size of a segment header, in bytes.
pub const SEGMENT_HEADER_BYTES: usize = header_size_bytes(3);
/// The size of the fixed-width fields at the start of a frame header, in bytes.
const FRAME_FIXED_BYTES: usize = 9;
/// The minimum size of a frame header, in bytes.
pub const FRAME_HEADER_BYTES_MIN: usize = FRAME_FIXED_BYTES + 4;
/// The maximum size of a frame header, in bytes. The payload length and operation count are below 2^28 (4-byte
/// varints), and sequence numbers are below 2^56 (8-byte varints).
pub const FRAME_HEADER_BYTES_MAX: usize = FRAME_FIXED_BYTES + 4 + 8 + 4 + 8;

/// The header at the start of a WAL segment file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SegmentHeader {
    /// The segment's ID, which must match its file name.
    pub id: FileId,
    /// The sequence number of the segment's first operation. Writes in earlier segments are superseded from this number
    /// onward.
    pub first_sequence: Sequence,
    /// The highest sequence number known to be durable when the segment was renamed into place, or 0 if there was none.
    pub durable_sequence: Sequence,
    /// The previous length of the recycled file, in bytes, or 0 for a new file. Stale data may follow the frames up to
    /// this offset.
    pub former_bytes: u64,
}

/// The type of a WAL frame.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FrameKind {
    /// A frame whose payload is a write batch.
    Batch,
    /// The close marker, written on a clean shutdown. It is the last frame in its segment, and all earlier frames are
    /// durable.
    Close,
}

/// The header that precedes each frame's payload in the WAL.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FrameHeader {
    /// Whether the frame is a batch or a close marker.
    pub kind: FrameKind,
    /// The length of the payload, in bytes.
    pub payload_bytes: usize,
    /// The sequence number of the batch's first operation. In a close marker, this is the next unused sequence number.
    pub first_sequence: Sequence,
    /// The number of operations in the batch. Each one uses one sequence number.
    pub operations: u64,
    /// The durable watermark: the highest sequence number known to be fsynced when this frame was written, or 0 if
    /// there was none.
    pub durable_sequence: Sequence,
    /// The CRC-32 checksum of the payload.
    pub payload_checksum: u32,
}

/// Returns the marker byte that starts every batch frame in segment `id`: an even number from 2 to 254. A close frame
/// uses this value plus 1.
pub fn frame_marker_byte(id: FileId) -> u8 {
    (2 + 2 * (id % 127)) as u8
}

fn checksum(seed: u32, parts: [&[u8]; 2]) -> u32 {
    let mut hasher = crc32::Hasher::new_with_initial(seed);
    hasher.update(parts[0]);
    hasher.update(parts[1]);
    hasher.finalize()
}

impl SegmentHeader {
    /// Encodes the segment header in its on-disk format.
    #[must_use]
    pub fn encode(&self) -> [u8; SEGMENT_HEADER_BYTES] {
        let numbers = [
            self.first_sequence,
            self.durable_sequence,
            self.former_bytes,
        ];
        FORMAT.encode_header(self.id, &numbers)
    }

    /// Decodes and validates the header of segment `id`. A segment is renamed into place only after its header is
    /// fsynced, so an invalid header means corruption or another program's file, never a torn write.
    ///
    /// # Errors
    /// - [`Corruption`](Error::Corruption) if the header is invalid.
    /// - [`InvalidArgument`](Error::InvalidArgument) if the segment has an unsupported format version.
    pub fn decode(id: FileId, file: &[u8]) -> Result<Self> {
        let (version, [first, durable, former_bytes]) = FORMAT.decode_header(id, file)?;
        let durable_max = match version {
            1 => first.saturating_sub(1),
            _ => SEQUENCE_MAX,
        };
        if first == 0 || first > SEQUENCE_MAX || durable > durable_max {
            return Err(Error::corruption(
                "the WAL segment header has invalid sequence numbers",
            ));
        }
        Ok(Self {
            id,
            first_sequence: first,
            durable_sequence: durable,
            former_bytes,
        })
    }
}

impl FrameHeader {
    /// Creates the frame header for a write batch, computing the checksum of `payload`.
    #[must_use]
    pub fn batch(
        first_sequence: Sequence,
        operations: u64,
        durable_sequence: Sequence,
        payload: &[u8],
    ) -> Self {
        Self {
            kind: FrameKind::Batch,
            payload_bytes: payload.len(),
            first_sequence,
            operations,
            durable_sequence,
            payload_checksum: crc32::hash(payload),
        }
    }

    /// Creates the header of a close marker, which records that all writes before `next_sequence` are durable.
    #[must_use]
    pub fn close(next_sequence: Sequence) -> Self {
        Self {
            kind: FrameKind::Close,
            payload_bytes: 0,
            first_sequence: next_sequence,
            operations: 0,
            durable_sequence: next_sequence - 1,
            payload_checksum: crc32::hash(&[]),
        }
    }

    /// Appends the encoded header to `out`. Its checksum is valid only at `offset` in segment `id`.
    pub fn encode(&self, id: FileId, offset: u64, out: &mut Vec<u8>) {
        let start = out.len();
        let kind = match self.kind {
            FrameKind::Batch => 0,
            FrameKind::Close => 1,
        };
        out.push(frame_marker_byte(id) | kind);
        out.extend_from_slice(&[0; 4]);
        out.extend_from_slice(&self.payload_checksum.to_le_bytes());
        put_varint(out, self.payload_bytes as u64);
        put_varint(out, self.first_sequence);
        put_varint(out, self.operations);
        let lag = match self.durable_sequence {
            0 => 0,
            durable => self.first_sequence - durable,
        };
        put_varint(out, lag);
        let (fixed, rest) = out[start..].split_at(5);
        let checksum = checksum(checksum_seed(id, offset), [&fixed[..1], rest]);
        out[start + 1..start + 5].copy_from_slice(&checksum.to_le_bytes());
    }

    /// Decodes the frame header at the start of `bytes`, which were read from `offset` in segment `id`. Returns the
    /// header and its encoded length, or `None` if it is truncated or invalid.
    #[must_use]
    pub fn decode(id: FileId, offset: u64, bytes: &[u8]) -> Option<(Self, usize)> {
        let kind = match bytes.first()?.wrapping_sub(frame_marker_byte(id)) {
            0 => FrameKind::Batch,
            1 => FrameKind::Close,
            _ => return None,
        };
        let window = &bytes[..bytes.len().min(FRAME_HEADER_BYTES_MAX)];
        let mut reader = Reader::new(window.get(FRAME_FIXED_BYTES..)?);
        let mut number = || reader.varint().ok();
        let (length, first_sequence) = (number()?, number()?);
        let (operations, lag) = (number()?, number()?);
        let header_bytes = window.len() - reader.rest().len();
        let found = checksum(
            checksum_seed(id, offset),
            [&window[..1], &window[5..header_bytes]],
        );
        if found != u32_at(window, 1) {
            return None;
        }
        let payload_bytes = usize::try_from(length).ok()?;
        let possible = match kind {
            FrameKind::Batch => {
                let last = first_sequence.checked_add(operations)?.checked_sub(1)?;
                payload_bytes <= RECORD_BYTES_MAX && operations > 0 && last <= SEQUENCE_MAX
            }
            FrameKind::Close => payload_bytes == 0 && operations == 0,
        };
        if !possible || first_sequence == 0 || lag > first_sequence {
            return None;
        }
        let header = Self {
            kind,
            payload_bytes,
            first_sequence,
            operations,
            durable_sequence: if lag == 0 { 0 } else { first_sequence - lag },
            payload_checksum: u32_at(window, 5),
        };
        Some((header, header_bytes))
    }

    /// Returns whether `payload` matches the payload checksum in this header.
    #[must_use]
    pub fn matches_payload(&self, payload: &[u8]) -> bool {
        crc32::hash(payload) == self.payload_checksum
    }

    /// Returns the first sequence number of the frame that follows this one.
    #[must_use]
    pub fn next_sequence(&self) -> Sequence {
        self.first_sequence + self.operations
    }
}
