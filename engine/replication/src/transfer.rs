//! Sends a snapshot in chunks over a network that loses, reorders and duplicates messages.
//!
//! The sender has one chunk in flight. The receiver answers each chunk with the number of bytes it has, and the sender
//! continues from there, so a transfer also recovers when the receiver restarts.

use core::time::Duration;

use bytes::Bytes;
use kvorum_base::codec::{Reader, put_slice, put_varint};
use kvorum_base::hash::hash64_with;
use kvorum_base::time::Mono;
use kvorum_base::{Error, Result};

use crate::{GroupConfig, GroupSnapshot, LogPosition, SNAPSHOT_BYTES_MAX};

/// The maximum size of the data in one [`SnapshotChunk`], in bytes.
pub const SNAPSHOT_CHUNK_BYTES_MAX: usize = 256 << 10;

/// One piece of a [`GroupSnapshot`].
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct SnapshotChunk {
    /// The last entry that the snapshot includes.
    pub last: LogPosition,
    /// The group's members at that entry.
    pub config: GroupConfig,
    /// A hash of the whole snapshot. It identifies the snapshot, because two encodings of the same state may differ.
    pub checksum: u64,
    /// The size of the whole snapshot, in bytes.
    pub total_bytes: u64,
    /// The offset of `data` in the snapshot, in bytes.
    pub offset: u64,
    /// This chunk's part of the snapshot.
    pub data: Bytes,
}

impl SnapshotChunk {
    /// Returns the only chunk of an empty snapshot.
    pub(crate) fn without_data(last: LogPosition, config: GroupConfig) -> Self {
        Self {
            last,
            config,
            checksum: chunk_checksum(last, &[]),
            total_bytes: 0,
            offset: 0,
            data: Bytes::new(),
        }
    }

    /// Appends the chunk to `out`.
    pub fn encode(&self, out: &mut Vec<u8>) {
        self.last.encode(out);
        self.config.encode(out);
        for value in [self.checksum, self.total_bytes, self.offset] {
            put_varint(out, value);
        }
        put_slice(out, &self.data);
    }

    /// Reads a chunk.
    ///
    /// # Errors
    /// Returns [`Error::Corruption`] if the input is truncated or malformed, or the chunk is outside its snapshot.
    pub fn decode(reader: &mut Reader<'_>) -> Result<Self> {
        let chunk = Self {
            last: LogPosition::decode(reader)?,
            config: GroupConfig::decode(reader)?,
            checksum: reader.varint()?,
            total_bytes: reader.varint()?,
            offset: reader.varint()?,
            data: Bytes::copy_from_slice(reader.slice(SNAPSHOT_CHUNK_BYTES_MAX)?),
        };
        match chunk.is_in_bounds() {
            true => Ok(chunk),
            false => Err(Error::corruption(format!(
                "a chunk at offset {} of a snapshot of {} bytes is out of bounds",
                chunk.offset, chunk.total_bytes
            ))),
        }
    }

    fn is_in_bounds(&self) -> bool {
        self.total_bytes <= SNAPSHOT_BYTES_MAX as u64
            && self.offset.saturating_add(self.data.len() as u64) <= self.total_bytes
    }
}

/// The receiver's answer to a [`SnapshotChunk`] that didn't complete the snapshot.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct SnapshotReceipt {
    /// The checksum of the chunk that this receipt answers.
    pub checksum: u64,
    /// The offset of that chunk, which lets the sender ignore late and duplicate receipts.
    pub offset: u64,
    /// The number of bytes that the receiver has, which is the offset of the chunk it needs next.
    pub received_bytes: u64,
}

impl SnapshotReceipt {
    /// Appends the receipt to `out`.
    pub fn encode(&self, out: &mut Vec<u8>) {
        for value in [self.checksum, self.offset, self.received_bytes] {
            put_varint(out, value);
        }
    }

    /// Reads a receipt.
    ///
    /// # Errors
    /// Returns [`Error::Corruption`] if the input is truncated or malformed.
    pub fn decode(reader: &mut Reader<'_>) -> Result<Self> {
        Ok(Self {
            checksum: reader.varint()?,
            offset: reader.varint()?,
            received_bytes: reader.varint()?,
        })
    }
}

fn chunk_checksum(last: LogPosition, data: &[u8]) -> u64 {
    hash64_with(last.term.rotate_left(32) ^ last.index, data)
}

/// Sends one snapshot to one replica.
///
/// The last chunk gets no receipt. The sender repeats it until the protocol learns that the snapshot is installed and
/// drops the sender.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct SnapshotSender {
    snapshot: GroupSnapshot,
    checksum: u64,
    offset: usize,
    /// When the chunk at `offset` was last sent.
    sent_at: Option<Mono>,
}

impl SnapshotSender {
    /// Creates a sender. Its clones share the snapshot's data.
    pub(crate) fn new(snapshot: GroupSnapshot) -> Self {
        Self {
            checksum: chunk_checksum(snapshot.last, &snapshot.data),
            snapshot,
            offset: 0,
            sent_at: None,
        }
    }

    /// Returns the last entry that the snapshot includes.
    pub(crate) fn last_included_position(&self) -> LogPosition {
        self.snapshot.last
    }

    /// Returns the chunk to send now, which is a new chunk or one that has been unanswered for `retry`.
    pub(crate) fn next_chunk_to_send(
        &mut self,
        now: Mono,
        retry: Duration,
    ) -> Option<SnapshotChunk> {
        if self.sent_at.is_some_and(|at| now.since(at) < retry) {
            return None;
        }
        self.sent_at = Some(now);
        let data = &self.snapshot.data;
        let end = data.len().min(self.offset + SNAPSHOT_CHUNK_BYTES_MAX);
        Some(SnapshotChunk {
            last: self.snapshot.last,
            config: self.snapshot.config.clone(),
            checksum: self.checksum,
            total_bytes: data.len() as u64,
            offset: self.offset as u64,
            data: data.slice(self.offset..end),
        })
    }

    /// Moves to the chunk that the receiver asks for, if the receipt answers the chunk in flight.
    pub(crate) fn on_receipt(&mut self, receipt: SnapshotReceipt) {
        if receipt.checksum == self.checksum
            && receipt.offset == self.offset as u64
            && receipt.received_bytes != receipt.offset
            && receipt.received_bytes < self.snapshot.data.len() as u64
        {
            self.offset = receipt.received_bytes as usize;
            self.sent_at = None;
        }
    }
}

/// The result of [`SnapshotReceiver::receive`].
#[derive(Debug)]
pub(crate) enum ChunkOutcome {
    /// Chunks are missing. The receipt goes back to the sender.
    Partial(SnapshotReceipt),
    /// The snapshot is complete and matches its checksum.
    Complete(GroupSnapshot),
}

/// Assembles one snapshot at a time.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct SnapshotReceiver {
    checksum: u64,
    data: Vec<u8>,
}

impl SnapshotReceiver {
    /// Adds a chunk. The first chunk of a different snapshot discards the one in progress.
    pub(crate) fn receive(&mut self, chunk: SnapshotChunk) -> ChunkOutcome {
        if chunk.checksum != self.checksum && chunk.offset == 0 {
            self.checksum = chunk.checksum;
            self.data.clear();
        }
        let current = chunk.checksum == self.checksum;
        if current && chunk.offset == self.data.len() as u64 && chunk.is_in_bounds() {
            self.data.extend_from_slice(&chunk.data);
            if self.data.len() as u64 == chunk.total_bytes {
                let data = core::mem::take(&mut self.data);
                if chunk_checksum(chunk.last, &data) == chunk.checksum {
                    return ChunkOutcome::Complete(GroupSnapshot {
                        last: chunk.last,
                        config: chunk.config,
                        data: data.into(),
                    });
                }
            }
        }
        ChunkOutcome::Partial(SnapshotReceipt {
            checksum: chunk.checksum,
            offset: chunk.offset,
            received_bytes: if current { self.data.len() as u64 } else { 0 },
        })
    }
}
