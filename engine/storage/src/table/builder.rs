//! Writes an SSTable sequentially from sorted entries.

use bytes::Bytes;

use super::block::BlockWriter;
use super::block::seal::compress_and_checksum;
use super::footer::{FOOTER_BYTES, Section, TableFooter};
use super::index::{BlockBound, Handle, IndexWriter, encode_top_index};
use super::options::{BLOCK_BYTES_RANGE, Compression, FilterChoice, TableOptions};
use super::properties::Properties;
use super::{filter, range_deletes};
use crate::base::hash::hash64;
use crate::base::limits::RECORD_BYTES_MAX;
use crate::crc32;
use crate::describe::{FileId, TableMeta};
use crate::entry::{Entry, EntryKind, RangeDelete, SEQUENCE_MAX, Sequence, order};
use crate::vfs::{File, FileAdvice};
use crate::{Error, Result};

/// The number of bytes to buffer before appending to the file, which keeps the number of system calls low.
const CHUNK_BYTES: usize = 256 << 10;
/// The number of bytes after which the OS is asked to start writing them, like RocksDB's `bytes_per_sync`. Otherwise the
/// final fsync would send the whole SSTable to the disk at once, and reads would wait behind it.
const WRITEBACK_BYTES: u64 = 1 << 20;
/// Once an SSTable has `HASHES_FEW` keys, the builder reserves space for `HASHES_MANY` more filter hashes (32 MiB) at
/// once. This lowers peak memory: the allocator maps such a large buffer lazily and returns it to the OS, whereas it
/// would retain every intermediate buffer of a vector that grows by doubling.
const HASHES_FEW: usize = 1 << 16;
const HASHES_MANY: usize = 1 << 22;

/// Builds an SSTable from entries added in sorted order. [`finish`](Self::finish) completes the file and fsyncs it. If
/// the builder is dropped early or returns an error, the file is not a valid SSTable.
///
/// ```
/// use kvorum::storage::entry::{Entry, EntryKind, NEVER_MS};
/// use kvorum::storage::table::{TableBuilder, TableOptions, table_file_name};
/// use kvorum::vfs::{MemoryDisk, Vfs};
///
/// let disk = MemoryDisk::new();
/// let file = disk.open(&table_file_name(7))?;
/// let mut builder = TableBuilder::new(file, TableOptions::default());
/// for (sequence, key) in [(2, b"a"), (1, b"b")] {
///     builder.add(Entry { key, sequence, kind: EntryKind::Put, deadline_ms: NEVER_MS, value: b"v" })?;
/// }
/// let meta = builder.finish(7)?;
/// assert_eq!((meta.entries, meta.sequence_max), (2, 2));
/// assert_eq!((meta.smallest.as_ref(), meta.end.as_ref()), (b"a".as_slice(), b"b\0".as_slice()));
/// # Ok::<(), kvorum::Error>(())
/// ```
#[derive(Debug)]
pub struct TableBuilder {
    file: Box<dyn File>,
    options: TableOptions,
    /// The number of bytes appended to the file so far.
    written_bytes: u64,
    /// Buffered output that hasn't been appended to the file yet.
    chunk: Vec<u8>,
    body: crc32::Hasher,
    scratch: Vec<u8>,

    block: BlockWriter,
    /// The index separator (lower bound) of the data block that is being built.
    bound: BlockBound,
    index: IndexWriter,
    hashes: Vec<u64>,
    /// The distinct keys, which are kept only for a custom filter.
    filter_keys: Vec<Vec<u8>>,
    range_deletes: Vec<RangeDelete>,
    last_key: Vec<u8>,
    last_sequence: Sequence,
    first_key: Option<Bytes>,
    properties: Properties,
}

impl TableBuilder {
    /// Creates a builder that writes an SSTable to `file`, which must be empty.
    #[must_use]
    pub fn new(file: Box<dyn File>, options: TableOptions) -> Self {
        let mut options = options;
        options.block_bytes = options
            .block_bytes
            .clamp(*BLOCK_BYTES_RANGE.start(), *BLOCK_BYTES_RANGE.end());
        let meta = TableMeta {
            created_ms: options.created_ms,
            sequence_min: SEQUENCE_MAX,
            ..TableMeta::default()
        };
        Self {
            file,
            options,
            written_bytes: 0,
            chunk: Vec::new(),
            body: crc32::Hasher::new(),
            scratch: Vec::new(),
            block: BlockWriter::default(),
            bound: BlockBound::default(),
            index: IndexWriter::default(),
            hashes: Vec::new(),
            filter_keys: Vec::new(),
            range_deletes: Vec::new(),
            last_key: Vec::new(),
            last_sequence: 0,
            first_key: None,
            properties: Properties {
                meta,
                ..Properties::default()
            },
        }
    }

    /// Adds an entry. Entries must be added in ascending key order, and newest first within a key.
    ///
    /// # Errors
    /// - Returns [`TooLarge`](Error::TooLarge), without adding the entry, if the key and value together exceed
    ///   [`RECORD_BYTES_MAX`].
    /// - Returns an I/O error if a write fails.
    pub fn add(&mut self, entry: Entry<'_>) -> Result<()> {
        let raw_bytes = entry.key.len() + entry.value.len();
        if raw_bytes > RECORD_BYTES_MAX {
            return Err(Error::TooLarge {
                what: "an SSTable entry",
                actual: raw_bytes,
                limit: RECORD_BYTES_MAX,
            });
        }
        assert!(
            entry.sequence <= SEQUENCE_MAX,
            "a sequence number must fit in 56 bits"
        );
        let mut new_key = true;
        if self.first_key.is_some() {
            let (last_key, last_sequence) = (&self.last_key, self.last_sequence);
            let sorted = order(last_key, last_sequence, entry.key, entry.sequence);
            assert!(
                sorted.is_lt(),
                "SSTable entries must be added in sorted order"
            );
            new_key = last_key != entry.key;
        } else {
            self.first_key = Some(Bytes::copy_from_slice(entry.key));
            self.bound = BlockBound {
                key: entry.key.to_vec(),
                sequence: SEQUENCE_MAX,
            };
        }
        if new_key {
            if self.hashes.len() == HASHES_FEW {
                self.hashes.reserve_exact(HASHES_MANY);
            }
            self.hashes.push(hash64(entry.key));
            if matches!(self.options.filter, FilterChoice::Custom(_)) {
                self.filter_keys.push(entry.key.to_vec());
            }
        }
        if !self.block.push_if_fits(&entry, self.options.block_bytes) {
            self.finish_block()?;
            self.bound =
                BlockBound::separator_between(&self.last_key, self.last_sequence, entry.key);
            self.block.push_if_fits(&entry, self.options.block_bytes);
        }
        self.last_key.clear();
        self.last_key.extend_from_slice(entry.key);
        self.last_sequence = entry.sequence;

        let meta = &mut self.properties.meta;
        meta.entries += 1;
        meta.raw_bytes += raw_bytes as u64;
        meta.sequence_min = meta.sequence_min.min(entry.sequence);
        meta.sequence_max = meta.sequence_max.max(entry.sequence);
        match entry.kind {
            EntryKind::Put => meta.deadline_max_ms = meta.deadline_max_ms.max(entry.deadline_ms),
            EntryKind::Delete => meta.deletes += 1,
        }
        Ok(())
    }

    /// Adds a range tombstone. Range tombstones can be added in any order.
    ///
    /// # Errors
    /// Returns [`InvalidArgument`](Error::InvalidArgument) if the range is empty, meaning that its end is not greater
    /// than its start.
    pub fn add_range_delete(&mut self, delete: RangeDelete) -> Result<()> {
        if delete.from >= delete.to {
            return Err(Error::invalid(
                "a range tombstone's end key must be greater than its start key",
            ));
        }
        assert!(
            delete.sequence <= SEQUENCE_MAX,
            "a sequence number must fit in 56 bits"
        );
        let meta = &mut self.properties.meta;
        meta.range_deletes += 1;
        meta.sequence_min = meta.sequence_min.min(delete.sequence);
        meta.sequence_max = meta.sequence_max.max(delete.sequence);
        self.range_deletes.push(delete);
        Ok(())
    }

    /// Returns the estimated size of the file, in bytes, if it were finished now.
    #[must_use]
    pub fn estimated_bytes(&self) -> u64 {
        let filter = self.hashes.len() as f64 * self.options.bits_per_key / 8.0;
        self.file_offset()
            + (self.block.estimated_bytes() + self.index.estimated_bytes()) as u64
            + filter as u64
    }

    /// Returns the number of entries added so far, excluding range tombstones.
    #[must_use]
    pub fn entries(&self) -> u64 {
        self.properties.meta.entries
    }

    /// Returns whether no entries or range tombstones have been added. An empty SSTable can't be finished.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.entries() == 0 && self.range_deletes.is_empty()
    }

    /// Returns the file offset of the next byte to be written, including buffered output.
    fn file_offset(&self) -> u64 {
        self.written_bytes + self.chunk.len() as u64
    }

    fn finish_block(&mut self) -> Result<()> {
        let (at, offset) = (self.chunk.len(), self.file_offset());
        self.block.finish_into(&mut self.chunk);
        let compression = self.options.compression;
        let bytes =
            compress_and_checksum(&mut self.chunk, at, offset, compression, &mut self.scratch);
        let handle = Handle {
            offset,
            bytes: block_len_u32(bytes)?,
        };
        self.index
            .add_block(core::mem::take(&mut self.bound), handle);
        self.properties.data_blocks += 1;
        if self.chunk.len() >= CHUNK_BYTES {
            self.flush_output_buffer()?;
        }
        Ok(())
    }

    fn flush_output_buffer(&mut self) -> Result<()> {
        if self.written_bytes == 0 && !self.file.is_empty()? {
            return Err(Error::invalid(
                "cannot write an SSTable to a file that is not empty",
            ));
        }
        self.body.update(&self.chunk);
        self.file.append(&self.chunk)?;
        self.written_bytes += self.chunk.len() as u64;
        if self.written_bytes % WRITEBACK_BYTES < self.chunk.len() as u64 {
            self.file.advise(FileAdvice::SyncLater);
        }
        self.chunk.clear();
        Ok(())
    }

    /// Appends `payload` as an uncompressed block with a checksum trailer, and returns its location.
    fn write_section(&mut self, payload: &[u8]) -> Section {
        let (at, offset) = (self.chunk.len(), self.file_offset());
        self.chunk.extend_from_slice(payload);
        let none = Compression::None;
        let bytes = compress_and_checksum(&mut self.chunk, at, offset, none, &mut self.scratch);
        Section {
            offset,
            bytes: bytes as u64,
        }
    }

    /// Writes the index, filter, other metadata and footer, then fsyncs the file. `id` is recorded as the SSTable's
    /// file ID. The caller must fsync the directory.
    ///
    /// # Errors
    /// - Returns [`InvalidArgument`](Error::InvalidArgument) if the SSTable is empty.
    /// - Returns an I/O error if a write or the fsync fails.
    pub fn finish(mut self, id: FileId) -> Result<TableMeta> {
        if self.is_empty() {
            return Err(Error::invalid(
                "cannot finish an empty SSTable: add at least one entry",
            ));
        }
        if !self.block.is_empty() {
            self.finish_block()?;
        }
        let mut partitions = Vec::new();
        for (bound, bytes) in core::mem::take(&mut self.index).into_partitions() {
            let section = self.write_section(&bytes);
            let handle = Handle {
                offset: section.offset,
                bytes: block_len_u32(bytes.len())?,
            };
            partitions.push((bound, handle));
        }
        range_deletes::sort_range_deletes(&mut self.range_deletes);
        self.properties.partitions = partitions.len() as u64;
        self.properties.meta.id = id;
        self.compute_and_set_key_range();
        let bits_per_key = self.options.bits_per_key;
        let (name, filter) = filter::build_filter(
            &self.options.filter,
            &self.hashes,
            &self.filter_keys,
            bits_per_key,
        );
        self.properties.filter_name = name;
        let mut footer = TableFooter {
            filter: self.write_section(&filter),
            top: self.write_section(&encode_top_index(&partitions)),
            range_deletes: self.write_section(&range_deletes::encode(&self.range_deletes)),
            properties: self.write_section(&self.properties.encode()),
            body_checksum: 0,
        };
        self.flush_output_buffer()?;
        footer.body_checksum = self.body.clone().finalize();
        self.file.append(&footer.encode())?;
        self.file.sync()?;

        let mut meta = self.properties.meta;
        meta.bytes = self.written_bytes + FOOTER_BYTES as u64;
        meta.checksum = footer.body_checksum;
        Ok(meta)
    }

    /// Sets the key range in the SSTable's metadata to cover all of its entries and range tombstones.
    fn compute_and_set_key_range(&mut self) {
        let mut end = Bytes::new();
        if self.first_key.is_some() {
            let mut past_last = core::mem::take(&mut self.last_key);
            past_last.push(0);
            end = Bytes::from(past_last);
        }
        let ends = self.range_deletes.iter().map(|delete| &delete.to);
        let end = ends.fold(end, |end, to| end.max(to.clone()));
        let starts = self.range_deletes.first().map(|delete| delete.from.clone());
        let smallest = self.first_key.take().into_iter().chain(starts).min();
        self.properties.meta.smallest = smallest.unwrap_or_default();
        self.properties.meta.end = end;
    }
}

/// Converts a block length to the `u32` that the index stores. The conversion should always succeed, because a block is
/// either small or holds one entry of at most [`RECORD_BYTES_MAX`] bytes.
fn block_len_u32(bytes: usize) -> Result<u32> {
    u32::try_from(bytes).map_err(|_| Error::TooLarge {
        what: "an SSTable block",
        actual: bytes,
        limit: u32::MAX as usize,
    })
}
