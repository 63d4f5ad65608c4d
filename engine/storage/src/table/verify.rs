//! Verifies the checksums and internal consistency of a whole SSTable.

use bytes::Bytes;

use super::block::Block;
use super::block::seal::verify_and_decompress;
use super::footer::FOOTER_BYTES;
use super::index::{Handle, decode_bound_at, decode_handle_at};
use super::properties::Properties;
use super::reader::{TableReader, read_footer};
use crate::base::hash::hash64;
use crate::crc32;
use crate::describe::TableMeta;
use crate::entry::{EntryKind, SEQUENCE_MAX, Sequence, order};
use crate::{Error, Result};

/// The approximate size of each file read during verification, in bytes.
const CHUNK_BYTES: u64 = 256 << 10;

/// Reads an SSTable file sequentially, computing its whole-file checksum and checking that its blocks are contiguous.
struct FileScan<'a> {
    table: &'a TableReader,
    body: crc32::Hasher,
    chunk: Bytes,
    /// The file offset at which the buffered `chunk` starts.
    chunk_at: u64,
    at: u64,
    progress: &'a mut dyn FnMut(u64),
}

impl FileScan<'_> {
    fn end_offset(&self) -> u64 {
        self.table.meta().bytes - FOOTER_BYTES as u64
    }

    /// Returns the next `bytes` bytes of the file, refilling the buffer if needed.
    fn read_next_bytes(&mut self, bytes: u64) -> Result<Bytes> {
        let held = self.chunk_at + self.chunk.len() as u64 - self.at;
        if bytes > held {
            let left = self.end_offset() - self.at;
            if bytes > left {
                return Err(self.corruption_error("a block extends into the footer"));
            }
            // Refill from the start of the block. This rereads the part that is already buffered, which is only a few
            // KiB per chunk.
            let mut chunk = vec![0; bytes.max(CHUNK_BYTES.min(left)) as usize];
            self.table.file().read_exact_at(self.at, &mut chunk)?;
            let fresh = &chunk[held as usize..];
            self.body.update(fresh);
            (self.progress)(fresh.len() as u64);
            self.chunk = Bytes::from(chunk);
            self.chunk_at = self.at;
        }
        let start = (self.at - self.chunk_at) as usize;
        self.at += bytes;
        Ok(self.chunk.slice(start..start + bytes as usize))
    }

    fn read_block(&mut self, handle: Handle) -> Result<Block> {
        if handle.offset != self.at {
            return Err(self.corruption_error("blocks overlap or leave gaps"));
        }
        let sealed = self.read_next_bytes(handle.on_disk_bytes())?;
        Block::parse(verify_and_decompress(sealed, handle.offset)?)
    }

    fn corruption_error(&self, what: &str) -> Error {
        corruption_error_at(self.table.meta().id, self.at, what)
    }
}

fn corruption_error_at(id: u64, at: u64, what: &str) -> Error {
    Error::corruption(format!("SSTable {id}, near offset {at}: {what}"))
}

/// The SSTable properties recomputed from the entries, for comparison with the stored properties.
struct TableTally {
    properties: Properties,
    last: Option<(Vec<u8>, Sequence)>,
}

impl TableReader {
    /// Reads the whole SSTable and verifies its checksums, entry order, index bounds and stored counts, and that its
    /// filter matches every key. After each read, `progress` is called with the number of new bytes read.
    ///
    /// # Errors
    /// Returns [`Corruption`](Error::Corruption) for the first problem found, or an I/O error if a read fails.
    pub fn verify(&self, progress: &mut dyn FnMut(u64)) -> Result<()> {
        let mut scan = FileScan {
            table: self,
            body: crc32::Hasher::new(),
            chunk: Bytes::new(),
            chunk_at: 0,
            at: 0,
            progress,
        };
        let mut tally = TableTally {
            properties: Properties {
                meta: TableMeta {
                    sequence_min: SEQUENCE_MAX,
                    ..TableMeta::default()
                },
                ..Properties::default()
            },
            last: None,
        };
        if read_footer(self.file(), self.file().len()?)? != self.footer {
            return Err(scan.corruption_error("the footer has changed since the file was opened"));
        }
        self.verify_data_blocks(&mut scan, &mut tally)?;
        if let Some(top) = self.top_index() {
            for index in 0..top.entry_count() {
                scan.read_block(decode_handle_at(top, index, self.footer.filter.offset)?)?;
            }
        }
        let (sections_at, end) = (scan.at, scan.end_offset());
        if sections_at != self.footer.filter.offset {
            return Err(scan.corruption_error("there is a gap before the filter block"));
        }
        let sections = scan.read_next_bytes(end - sections_at)?;
        for section in [
            self.footer.filter,
            self.footer.top,
            self.footer.range_deletes,
            self.footer.properties,
        ] {
            let start = (section.offset - sections_at) as usize;
            let sealed = section.bytes as usize + super::block::seal::SEAL_BYTES;
            verify_and_decompress(sections.slice(start..start + sealed), section.offset)?;
        }
        if scan.body.clone().finalize() != self.meta().checksum {
            return Err(scan.corruption_error("the checksum of the whole file does not match"));
        }
        self.verify_properties(tally)
    }

    fn verify_data_blocks(&self, scan: &mut FileScan<'_>, tally: &mut TableTally) -> Result<()> {
        let Some(top) = self.top_index() else {
            return Ok(());
        };
        for number in 0..top.entry_count() {
            let partition = self.index_partition(number)?;
            tally.properties.partitions += 1;
            for index in 0..partition.entry_count() {
                let block = scan.read_block(decode_handle_at(&partition, index, self.data_end)?)?;
                tally.properties.data_blocks += 1;
                let lower = decode_index_lower_bound(&partition, index)?;
                if index == 0 && decode_index_lower_bound(top, number)? != lower {
                    return Err(scan.corruption_error(
                        "the top-level index key differs from the first key of its index partition",
                    ));
                }
                if tally
                    .last
                    .as_ref()
                    .is_some_and(|last| !entry_precedes(last, &lower))
                {
                    return Err(scan.corruption_error(
                        "an index key does not sort after the last entry of the previous block",
                    ));
                }
                self.verify_block(&block, &lower, tally)
                    .map_err(|error| match error {
                        Error::Corruption { detail } => scan.corruption_error(&detail),
                        other => other,
                    })?;
            }
        }
        Ok(())
    }

    fn verify_block(
        &self,
        block: &Block,
        lower: &(Vec<u8>, Sequence),
        tally: &mut TableTally,
    ) -> Result<()> {
        for index in 0..block.entry_count() {
            let slot = block.decode_entry_header(index)?;
            let mut key = block.shared_key_prefix().to_vec();
            block.rebuild_key(&slot, &mut key);
            let here = (key, slot.sequence);
            if index == 0 && entry_precedes(&here, lower) {
                return Err(Error::corruption(
                    "an index key sorts after the first entry of its block",
                ));
            }
            if tally
                .last
                .as_ref()
                .is_some_and(|last| !entry_precedes(last, &here))
            {
                return Err(Error::corruption("entries are out of order"));
            }
            if block.count_entries_before(&here.0, |newer| newer > here.1)? != index {
                return Err(Error::corruption(
                    "an entry cannot be found by searching its block",
                ));
            }
            if !self.filter.may_contain_key(&here.0, hash64(&here.0)) {
                return Err(Error::corruption(
                    "the filter reports a stored key as absent",
                ));
            }
            let meta = &mut tally.properties.meta;
            meta.entries += 1;
            meta.raw_bytes += (here.0.len() + block.value(&slot).len()) as u64;
            meta.sequence_min = meta.sequence_min.min(here.1);
            meta.sequence_max = meta.sequence_max.max(here.1);
            match slot.kind {
                EntryKind::Put => meta.deadline_max_ms = meta.deadline_max_ms.max(slot.deadline_ms),
                EntryKind::Delete => meta.deletes += 1,
            }
            if meta.entries == 1 {
                meta.smallest = Bytes::copy_from_slice(&here.0);
            }
            tally.last = Some(here);
        }
        Ok(())
    }

    /// Checks that the stored properties match those recomputed from the entries and range tombstones.
    fn verify_properties(&self, tally: TableTally) -> Result<()> {
        let mut counted = tally.properties;
        let meta = &mut counted.meta;
        let mut smallest = (meta.entries > 0).then(|| meta.smallest.clone());
        if let Some((mut last_key, _)) = tally.last {
            last_key.push(0);
            meta.end = Bytes::from(last_key);
        }
        for delete in self.range_deletes().iter() {
            meta.range_deletes += 1;
            meta.sequence_min = meta.sequence_min.min(delete.sequence);
            meta.sequence_max = meta.sequence_max.max(delete.sequence);
            meta.end = meta.end.clone().max(delete.to.clone());
            let from = delete.from.clone();
            smallest = Some(smallest.map_or(from.clone(), |smallest| smallest.min(from)));
        }
        meta.smallest = smallest.unwrap_or_default();
        meta.id = self.properties.meta.id;
        meta.created_ms = self.properties.meta.created_ms;
        counted.filter_name.clone_from(&self.properties.filter_name);
        if counted == self.properties {
            return Ok(());
        }
        Err(Error::corruption(format!(
            "the properties of SSTable {} do not match its contents: stored {:?}, computed {counted:?}",
            self.meta().id,
            self.properties
        )))
    }
}

fn decode_index_lower_bound(block: &Block, index: usize) -> Result<(Vec<u8>, Sequence)> {
    let (slot, sequence) = decode_bound_at(block, index)?;
    let mut key = block.shared_key_prefix().to_vec();
    block.rebuild_key(&slot, &mut key);
    Ok((key, sequence))
}

fn entry_precedes(a: &(Vec<u8>, Sequence), b: &(Vec<u8>, Sequence)) -> bool {
    order(&a.0, a.1, &b.0, b.1).is_lt()
}
