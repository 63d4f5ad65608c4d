//! Appends frames to a WAL segment.
//!
//! ```text
//! append --> [ buffer ] --write_at--> page cache --SyncHandle::sync--> disk
//! ```
//!
//! Invariants:
//! - The buffer holds complete frames that directly follow those in the file.
//! - A failed append leaves no frame behind.
//! - Sequence numbers have no gaps.
//!
//! The writer is used under the store's write lock. A [`SyncHandle`] doesn't need that lock, so one thread can wait for
//! an fsync while others append.

#[cfg(test)]
mod tests;

use std::sync::Arc;

use super::frame::{FRAME_HEADER_BYTES_MAX, FrameHeader, SEGMENT_HEADER_BYTES, SegmentHeader};
use super::segments::{log_file_name, spare_file_name};
use super::{LOG_BUFFER_BYTES_MAX, LOG_WRITE_BYTES, LOG_ZERO_AHEAD_BYTES};
use crate::describe::FileId;
use crate::entry::Sequence;
use crate::vfs::{File, Vfs};
use crate::{Error, Result};

/// A block of zeros that is written repeatedly to preallocate a segment.
static ZEROS: [u8; LOG_WRITE_BYTES] = [0; LOG_WRITE_BYTES];

/// Whether to preallocate a WAL segment's disk blocks ahead of the frames.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Preallocation {
    /// Don't preallocate. Every frame extends the file.
    #[default]
    Nothing,
    /// Write zeros ahead of the frames, [`LOG_ZERO_AHEAD_BYTES`] at a time, so that an fsync doesn't have to persist a
    /// new file length or block allocation.
    Zeros,
}

/// Whether an append is buffered in the process or written to the OS immediately.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AppendMode {
    /// Keep the frame in the in-memory buffer until the buffer is full. A process crash loses buffered frames.
    Buffer,
    /// Write the frame and any buffered frames to the OS in one call. They survive a process crash, but not a power
    /// failure.
    WriteThrough,
}

/// The parameters for creating a WAL segment.
#[derive(Clone, Debug)]
pub struct SegmentOptions {
    /// The segment's ID, which must never have been used before.
    pub id: FileId,
    /// The sequence number of the first operation that will be appended.
    pub first_sequence: Sequence,
    /// The highest sequence number that will be durable, in any segment or SSTable, once this segment has been renamed
    /// into place. 0 if there is none.
    pub durable_sequence: Sequence,
    /// Whether to preallocate the segment's disk blocks.
    pub ahead: Preallocation,
    /// The name of a file to recycle, from [`retire`](super::retire) or [`spares`](super::spares). If `None`, a new
    /// file is created.
    pub recycled: Option<String>,
}

/// A handle for fsyncing a WAL segment without access to its writer. Clones refer to the same segment.
#[derive(Clone, Debug)]
pub struct SyncHandle {
    file: Arc<dyn File>,
}

impl SyncHandle {
    fn for_file(file: &dyn File) -> Result<Self> {
        Ok(Self {
            file: Arc::from(file.try_clone()?),
        })
    }

    /// Fsyncs the segment. This covers every frame that had been written to the OS when the call started (see
    /// [`SegmentWriter::written_sequence`]).
    ///
    /// # Errors
    /// Returns any disk error. Any frame since the last successful fsync may then be lost, even if a later fsync
    /// succeeds, so the store must stop acknowledging writes.
    pub fn sync(&self) -> Result<()> {
        self.file.sync()
    }
}

/// The writer that appends frames to the active WAL segment.
#[derive(Debug)]
pub struct SegmentWriter {
    id: FileId,
    file: Box<dyn File>,
    handle: SyncHandle,
    ahead: Preallocation,
    /// The file offset where the written frames end, and where the buffered frames will go.
    written_bytes: u64,
    /// The offset up to which the file is known to have allocated disk blocks.
    prepared_bytes: u64,
    /// Encoded frames that haven't been written to the file yet.
    buffer: Vec<u8>,
    /// The sequence number of the first buffered frame, or of the next append if the buffer is empty.
    unwritten_sequence: Sequence,
    next_sequence: Sequence,
    closed: bool,
}

impl SegmentWriter {
    /// Creates an empty WAL segment. The file and its directory entry are durable when this returns.
    ///
    /// # Errors
    /// - [`InvalidArgument`](Error::InvalidArgument) if segment `id` already exists.
    /// - Any disk error. The segment then doesn't exist, except that it may exist, complete, if only the directory
    ///   fsync failed.
    pub fn create(vfs: &dyn Vfs, options: &SegmentOptions) -> Result<Self> {
        Self::create_with_frames(vfs, options, |_| Ok(()))
    }

    /// Creates a WAL segment that starts with the frames appended by `fill`. They are fsynced before the file is
    /// renamed into place, so the segment appears atomically.
    ///
    /// # Errors
    /// Same as [`create`](Self::create). If `fill` fails, its error is returned and no segment is created.
    pub(super) fn create_with_frames(
        vfs: &dyn Vfs,
        options: &SegmentOptions,
        fill: impl FnOnce(&mut Self) -> Result<()>,
    ) -> Result<Self> {
        let name = log_file_name(options.id);
        if vfs.exists(&name)? {
            return Err(Error::invalid(format!("there is a file '{name}' already")));
        }
        let fresh = spare_file_name(options.id);
        if options.recycled.is_none() && vfs.exists(&fresh)? {
            // This file is left over from an interrupted attempt to create the segment. Its directory entry may not be
            // durable, and another fsync wouldn't fix that, so delete the file and create it again.
            vfs.remove(&fresh)?;
        }
        let draft = options.recycled.as_ref().unwrap_or(&fresh);
        let made = Self::create_from_spare_file(vfs, options, draft, &name, fill);
        if made.is_err() && vfs.exists(draft).unwrap_or(false) {
            // Ignore a failure to clean up and report the original error. A leftover temporary file is never read as a
            // segment.
            let _ = vfs.remove(draft);
        }
        made
    }

    fn create_from_spare_file(
        vfs: &dyn Vfs,
        options: &SegmentOptions,
        draft: &str,
        name: &str,
        fill: impl FnOnce(&mut Self) -> Result<()>,
    ) -> Result<Self> {
        let mut file = vfs.open(draft)?;
        let former_bytes = file.len()?;
        let header = SegmentHeader {
            id: options.id,
            first_sequence: options.first_sequence,
            durable_sequence: options.durable_sequence,
            former_bytes,
        };
        file.write_at(0, &header.encode())?;
        let mut writer = Self {
            id: options.id,
            handle: SyncHandle::for_file(&*file)?,
            prepared_bytes: file.len()?,
            file,
            ahead: options.ahead,
            written_bytes: SEGMENT_HEADER_BYTES as u64,
            buffer: Vec::new(),
            unwritten_sequence: options.first_sequence,
            next_sequence: options.first_sequence,
            closed: false,
        };
        if former_bytes == 0 {
            writer.preallocate();
        }
        fill(&mut writer)?;
        writer.flush_buffer()?;
        writer.file.sync()?;
        vfs.rename(draft, name)?;
        vfs.sync_dir()?;
        // Reopen the file under its final name, so that error messages show that name.
        writer.file = vfs.open(name)?;
        writer.handle = SyncHandle::for_file(&*writer.file)?;
        Ok(writer)
    }

    /// Appends a batch of `operations` operations, where `payload` comes from [`WriteBatch::payload`].
    ///
    /// The frame records `durable_sequence` as its durable watermark. All writes up to that sequence number must
    /// already be fsynced, in any segment or SSTable; being written to the OS is not enough.
    ///
    /// [`WriteBatch::payload`]: super::WriteBatch::payload
    ///
    /// # Errors
    /// Returns any disk error. The batch is then not part of the WAL, and the next append overwrites it. It may still
    /// be recovered after a crash, if the data reached the disk despite the error.
    ///
    /// # Panics
    /// Panics if `first_sequence` is not the next sequence number, the batch is empty, or the WAL is closed.
    pub fn append(
        &mut self,
        first_sequence: Sequence,
        operations: usize,
        payload: &[u8],
        durable_sequence: Sequence,
        mode: AppendMode,
    ) -> Result<()> {
        assert!(!self.closed, "a WAL segment must be open for an append");
        assert!(
            first_sequence == self.next_sequence && durable_sequence < first_sequence,
            "a WAL frame starts at sequence {first_sequence}, but must start at {} and above the \
             durable sequence {durable_sequence}",
            self.next_sequence
        );
        assert!(operations > 0, "a WAL batch must not be empty");
        let header =
            FrameHeader::batch(first_sequence, operations as u64, durable_sequence, payload);
        self.append_frame(&header, payload, mode)
    }

    fn append_frame(
        &mut self,
        header: &FrameHeader,
        payload: &[u8],
        mode: AppendMode,
    ) -> Result<()> {
        let start = self.buffer.len();
        let offset = self.written_bytes + start as u64;
        let frame_bytes_max = FRAME_HEADER_BYTES_MAX + payload.len();
        let full = start + frame_bytes_max > LOG_BUFFER_BYTES_MAX;
        header.encode(self.id, offset, &mut self.buffer);
        let outcome = if payload.len() > LOG_BUFFER_BYTES_MAX {
            // Write a large payload directly, to avoid copying it into the buffer.
            self.write_buffer_and_tail(payload, header.next_sequence())
        } else {
            self.buffer.extend_from_slice(payload);
            if mode == AppendMode::WriteThrough || full {
                self.write_buffer_and_tail(&[], header.next_sequence())
            } else {
                Ok(())
            }
        };
        if outcome.is_ok() {
            self.next_sequence = header.next_sequence();
        } else {
            self.buffer.truncate(start);
        }
        outcome
    }

    /// Writes the buffer to the file, followed by `tail`. On error, the buffer is left unchanged.
    fn write_buffer_and_tail(&mut self, tail: &[u8], next_sequence: Sequence) -> Result<()> {
        self.file.write_at(self.written_bytes, &self.buffer)?;
        let tail_at = self.written_bytes + self.buffer.len() as u64;
        if !tail.is_empty() {
            self.file.write_at(tail_at, tail)?;
        }
        self.written_bytes = tail_at + tail.len() as u64;
        self.unwritten_sequence = next_sequence;
        self.buffer.clear();
        self.preallocate();
        Ok(())
    }

    /// Preallocates more of the file with zeros, if preallocation is enabled and the frames have used up the allocated
    /// space.
    fn preallocate(&mut self) {
        if self.ahead == Preallocation::Nothing || self.written_bytes < self.prepared_bytes {
            return;
        }
        self.prepared_bytes = self.written_bytes;
        while self.prepared_bytes < self.written_bytes + LOG_ZERO_AHEAD_BYTES {
            if self.file.write_at(self.prepared_bytes, &ZEROS).is_err() {
                // Preallocation is only an optimization, so turn it off. On a full disk it would otherwise fail again
                // after every frame.
                self.ahead = Preallocation::Nothing;
                return;
            }
            self.prepared_bytes += ZEROS.len() as u64;
        }
    }

    /// Writes the buffered frames to the OS, without an fsync.
    ///
    /// # Errors
    /// Returns any disk error. The frames stay in the buffer, so the call can be retried.
    pub fn flush_buffer(&mut self) -> Result<()> {
        if self.buffer.is_empty() {
            return Ok(());
        }
        self.write_buffer_and_tail(&[], self.next_sequence)
    }

    /// Closes the WAL on a clean shutdown: fsyncs all frames, then appends and fsyncs a close marker. If recovery finds
    /// the marker, it treats any missing write as corruption.
    ///
    /// # Errors
    /// Returns any disk error. The WAL may then look like that of a store that crashed.
    pub fn close(&mut self) -> Result<()> {
        if self.closed {
            return Ok(());
        }
        self.flush_buffer()?;
        self.file.sync()?;
        let header = FrameHeader::close(self.next_sequence);
        self.append_frame(&header, &[], AppendMode::WriteThrough)?;
        self.closed = true;
        // Cut off the preallocated zeros and any stale frames from a recycled file.
        self.file.truncate(self.written_bytes)?;
        self.file.sync()
    }

    /// Sets the preallocation mode for later appends. Preallocation pays off when frames are fsynced individually.
    #[inline]
    pub fn set_preallocation(&mut self, ahead: Preallocation) {
        self.ahead = ahead;
    }

    /// Returns a handle that can fsync this segment without borrowing the writer.
    #[must_use]
    pub fn sync_handle(&self) -> SyncHandle {
        self.handle.clone()
    }

    /// Returns the segment's ID.
    #[must_use]
    pub fn id(&self) -> FileId {
        self.id
    }

    /// Returns the size of the segment in bytes, including buffered frames and excluding preallocated space.
    #[must_use]
    pub fn bytes(&self) -> u64 {
        self.written_bytes + self.buffer.len() as u64
    }

    /// Returns the last sequence number appended. For an empty segment, this is one less than its first sequence
    /// number.
    #[must_use]
    pub fn last_sequence(&self) -> Sequence {
        self.next_sequence - 1
    }

    /// Returns the last sequence number written to the OS. An fsync that starts now will make that write durable.
    #[must_use]
    pub fn written_sequence(&self) -> Sequence {
        self.unwritten_sequence - 1
    }
}
