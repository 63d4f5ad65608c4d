//! Reads frames from one WAL segment through a sliding buffer.

use super::LOG_READ_BYTES;
use super::frame::{
    FRAME_HEADER_BYTES_MAX, FrameHeader, SEGMENT_HEADER_BYTES, SegmentHeader, frame_marker_byte,
};
use super::segments::log_file_name;
use crate::Result;
use crate::describe::FileId;
use crate::vfs::{File, Vfs};

/// A buffered reader for one WAL segment.
#[derive(Debug)]
pub(super) struct SegmentReader {
    pub(super) header: SegmentHeader,
    file: Box<dyn File>,
    /// The length of the segment file, in bytes.
    bytes: u64,
    window: Vec<u8>,
    window_at: u64,
}

/// The result of trying to read a WAL frame at a given offset.
#[derive(Debug)]
pub(super) enum FrameReadResult<'a> {
    /// A complete frame with valid checksums.
    Whole {
        header: FrameHeader,
        payload: &'a [u8],
        /// The file offset just past the end of the frame.
        end: u64,
    },
    /// There is no valid frame at the offset: it is missing, truncated or corrupt.
    Broken { why: &'static str },
}

/// The result of searching the rest of a WAL segment for frame headers.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct FrameSearch {
    /// The end offset of the last frame with a valid header, capped at the file length.
    pub(super) frames_end: u64,
    /// The offset just past the last nonzero byte.
    pub(super) bytes_end: u64,
}

impl SegmentReader {
    pub(super) fn open(vfs: &dyn Vfs, id: FileId) -> Result<Self> {
        let file = vfs.open(&log_file_name(id))?;
        let bytes = file.len()?;
        let mut start = vec![0; SEGMENT_HEADER_BYTES.min(bytes as usize)];
        file.read_exact_at(0, &mut start)?;
        Ok(Self {
            header: SegmentHeader::decode(id, &start)?,
            file,
            bytes,
            window: Vec::new(),
            window_at: 0,
        })
    }

    /// Returns the buffered bytes starting at `offset`. Refills the buffer if needed, so that the result has at least
    /// `wanted` bytes unless the file ends first.
    fn read_buffered_at(&mut self, offset: u64, wanted: usize) -> Result<&[u8]> {
        let there = self.bytes.saturating_sub(offset);
        let wanted = (wanted as u64).min(there);
        let window_end = self.window_at + self.window.len() as u64;
        if offset < self.window_at || offset + wanted > window_end {
            let count = wanted.max(LOG_READ_BYTES as u64).min(there) as usize;
            self.window.clear();
            if count <= LOG_READ_BYTES {
                self.window.shrink_to(LOG_READ_BYTES);
            }
            self.window.resize(count, 0);
            self.window_at = offset;
            self.file.read_exact_at(offset, &mut self.window)?;
        }
        let start = offset.saturating_sub(self.window_at) as usize;
        Ok(self.window.get(start..).unwrap_or_default())
    }

    /// Reads the frame at `offset` and verifies its checksums.
    pub(super) fn read_frame(&mut self, offset: u64) -> Result<FrameReadResult<'_>> {
        let id = self.header.id;
        let bytes = self.read_buffered_at(offset, FRAME_HEADER_BYTES_MAX)?;
        let Some((header, header_bytes)) = FrameHeader::decode(id, offset, bytes) else {
            return Ok(FrameReadResult::Broken {
                why: "has a missing or corrupt frame header",
            });
        };
        let payload_at = offset + header_bytes as u64;
        let end = payload_at + header.payload_bytes as u64;
        if end > self.bytes {
            return Ok(FrameReadResult::Broken {
                why: "is truncated",
            });
        }
        let payload =
            &self.read_buffered_at(payload_at, header.payload_bytes)?[..header.payload_bytes];
        if !header.matches_payload(payload) {
            return Ok(FrameReadResult::Broken {
                why: "fails its checksum",
            });
        }
        Ok(FrameReadResult::Whole {
            header,
            payload,
            end,
        })
    }

    /// Searches from `offset` to the end of the segment, and calls `visit` with the offset and contents of each valid
    /// frame header.
    ///
    /// Payloads are not verified. A header has its own checksum, so its durable watermark can be trusted even if the
    /// payload is corrupt.
    pub(super) fn search_for_frames(
        &mut self,
        offset: u64,
        mut visit: impl FnMut(u64, &FrameHeader),
    ) -> Result<FrameSearch> {
        let id = self.header.id;
        let mark = frame_marker_byte(id);
        let mut seen = FrameSearch {
            frames_end: offset,
            bytes_end: offset,
        };
        let mut offset = offset;
        while offset < self.bytes {
            let bytes = self.read_buffered_at(offset, FRAME_HEADER_BYTES_MAX)?;
            let Some(skip) = bytes.iter().position(|byte| byte & 0xfe == mark) else {
                let nonzero = bytes.iter().rposition(|byte| *byte != 0);
                let count = bytes.len() as u64;
                seen.bytes_end = nonzero.map_or(seen.bytes_end, |last| offset + last as u64 + 1);
                offset += count;
                continue;
            };
            offset += skip as u64;
            let bytes = self.read_buffered_at(offset, FRAME_HEADER_BYTES_MAX)?;
            offset = match FrameHeader::decode(id, offset, bytes) {
                Some((header, header_bytes)) => {
                    visit(offset, &header);
                    let end = offset + header_bytes as u64 + header.payload_bytes as u64;
                    seen.frames_end = end.min(self.bytes);
                    end
                }
                None => offset + 1,
            };
            seen.bytes_end = offset.min(self.bytes);
        }
        Ok(seen)
    }
}
