//! A bidirectional cursor over the entries of one SSTable.

use std::sync::Arc;

use bytes::Bytes;

use super::block::{Block, EntrySlot};
use super::fetch::{FillCache, ReadAhead};
use super::index::{decode_handle_at, find_index_entry};
use super::reader::{Partition, TableReader};
use crate::Result;
use crate::cursor::{EntryCursor, SeekStage};
use crate::entry::{Entry, SEQUENCE_MAX, Sequence};

/// The number of entries that a forward scan prefetches ahead of its position.
const ENTRIES_AHEAD: usize = 5;

/// A bidirectional cursor over the entries of one SSTable. It keeps the SSTable open.
///
/// Each step decodes one entry in place. Only the key is copied: it is rebuilt in a reusable buffer from the block's
/// shared prefix and the entry's suffix.
#[derive(Debug)]
pub struct TableCursor {
    table: Arc<TableReader>,
    fill: FillCache,
    ahead: ReadAhead,
    /// The number of the current index partition. If partitions aren't pinned, `fetched` holds the loaded partition.
    partition: usize,
    fetched: Option<Block>,
    /// The position of the current data block within its index partition.
    block_index: usize,
    /// The current data block, or `None` if no block is loaded.
    block: Option<Arc<Block>>,
    index: usize,
    slot: Option<EntrySlot>,
    key: Vec<u8>,
}

impl TableCursor {
    /// Creates an unpositioned cursor over `table`.
    #[must_use]
    pub fn new(table: Arc<TableReader>, fill: FillCache) -> Self {
        Self {
            table,
            fill,
            ahead: ReadAhead::default(),
            partition: usize::MAX,
            fetched: None,
            block_index: 0,
            block: None,
            index: 0,
            slot: None,
            key: Vec::new(),
        }
    }

    /// Returns the SSTable that this cursor reads.
    #[must_use]
    pub fn table(&self) -> &Arc<TableReader> {
        &self.table
    }

    /// Unpositions the cursor and releases all of its blocks. Returns the number of file reads since the previous call.
    pub(crate) fn release_blocks(&mut self) -> u64 {
        (self.slot, self.block, self.fetched) = (None, None, None);
        core::mem::take(&mut self.ahead).reads
    }

    fn index_partition_count(&self) -> usize {
        self.table.top_index().map_or(0, Block::entry_count)
    }

    /// Makes index partition `index` the current one, loading it if needed, and calls `ask` on it.
    #[inline]
    fn with_index_partition<T>(
        &mut self,
        index: usize,
        ask: impl FnOnce(&Block) -> Result<T>,
    ) -> Result<T> {
        if self.partition == index
            && let Some(block) = &self.fetched
        {
            return ask(block);
        }
        self.partition = index;
        self.fetched = None;
        match self.table.index_partition(index)? {
            Partition::Pinned(block) => ask(block),
            Partition::Fetched(block) => {
                let answer = ask(&block);
                self.fetched = Some(block);
                answer
            }
        }
    }

    /// Loads data block `index` of `partition` as the current block. `follows` is true if it directly follows the
    /// previous block, which is how readahead detects a scan.
    fn load_block(&mut self, partition: usize, index: usize, follows: bool) -> Result<&Block> {
        self.ahead.record_access(follows);
        let block = match self.table.block_from_hot_slot(partition, index, self.fill) {
            Some(block) => {
                self.partition = partition;
                self.block_index = index;
                block
            }
            None => self.load_block_from_cache_or_file(partition, index)?,
        };
        self.key.clear();
        self.key.extend_from_slice(block.shared_key_prefix());
        Ok(self.block.insert(block))
    }

    /// The slow path of `load_block`, which gets the data block from the block cache or the file when its hot slot is empty.
    #[inline(never)]
    fn load_block_from_cache_or_file(
        &mut self,
        partition: usize,
        index: usize,
    ) -> Result<Arc<Block>> {
        // Drop the current block first. It may hold the last reference to the readahead buffer, which can then be
        // reused.
        self.block = None;
        let data_end = self.table.data_end;
        let handle =
            self.with_index_partition(partition, |block| decode_handle_at(block, index, data_end))?;
        self.block_index = index;
        let (place, ahead) = ((partition, index), &mut self.ahead);
        self.table.read_data_block(place, handle, self.fill, ahead)
    }

    /// The first stage of a seek. Uses the index to find the data block for `(key, sequence)`, records its position and
    /// prefetches it.
    #[inline]
    fn locate_and_prefetch_block(&mut self, key: &[u8], sequence: Sequence) -> Result<()> {
        let Some(top) = self.table.top_index() else {
            return Ok(());
        };
        let partition = find_index_entry(top, key, sequence)?;
        self.block_index =
            self.with_index_partition(partition, |block| find_index_entry(block, key, sequence))?;
        self.table.prefetch_block(partition, self.block_index);
        Ok(())
    }

    fn prefetch_next_block(&self) {
        self.table
            .prefetch_block(self.partition, self.block_index + 1);
    }

    /// Moves to entry `index` of the current block, or to the first entry of the next block if `index` is past the end.
    /// Also prefetches upcoming entries.
    #[inline]
    fn seek_entry_or_next_block(&mut self, index: usize) -> Result<()> {
        let Some(block) = self
            .block
            .as_ref()
            .filter(|block| index < block.entry_count())
        else {
            return self.seek_next_block();
        };
        let ahead = index.wrapping_add(ENTRIES_AHEAD);
        if ahead == block.entry_count() {
            self.prefetch_next_block();
        }
        block.prefetch_entries(ahead, 1);
        self.seek_entry(index)
    }

    /// Moves to entry `index` of the current block and decodes it.
    #[inline(always)]
    fn seek_entry(&mut self, index: usize) -> Result<()> {
        let Some(block) = &self.block else {
            return Ok(());
        };
        let slot = block.decode_entry_header(index)?;
        block.rebuild_key(&slot, &mut self.key);
        self.index = index;
        self.slot = Some(slot);
        Ok(())
    }

    /// Moves to the first entry of the next data block, if there is one.
    fn seek_next_block(&mut self) -> Result<()> {
        let (mut partition, mut index) = (self.partition, self.block_index + 1);
        if index >= self.with_index_partition(partition, |block| Ok(block.entry_count()))? {
            (partition, index) = (partition + 1, 0);
            if partition >= self.index_partition_count() {
                return Ok(());
            }
        }
        let block = self.load_block(partition, index, true)?;
        block.prefetch_entries(0, ENTRIES_AHEAD);
        self.seek_entry(0)
    }

    /// Moves to the last entry of the previous data block, if there is one.
    fn seek_previous_block(&mut self) -> Result<()> {
        let (mut partition, index) = (self.partition, self.block_index);
        let index = match index.checked_sub(1) {
            Some(index) => index,
            None => match partition.checked_sub(1) {
                Some(before) => {
                    partition = before;
                    self.with_index_partition(partition, |block| Ok(block.entry_count()))? - 1
                }
                None => return Ok(()),
            },
        };
        let last = self.load_block(partition, index, false)?.entry_count() - 1;
        self.seek_entry(last)
    }

    /// Clears the current entry and runs the cursor movement `go`. If `go` fails, the cursor is left unpositioned.
    #[inline]
    fn reposition(&mut self, go: impl FnOnce(&mut Self) -> Result<()>) -> Result<()> {
        self.slot = None;
        let outcome = go(self);
        if outcome.is_err() {
            self.slot = None;
        }
        outcome
    }
}

impl EntryCursor for TableCursor {
    fn seek_first(&mut self) -> Result<()> {
        self.reposition(|cursor| {
            if cursor.index_partition_count() == 0 {
                return Ok(());
            }
            cursor.load_block(0, 0, true)?;
            cursor.seek_entry(0)
        })
    }

    fn seek_last(&mut self) -> Result<()> {
        self.reposition(|cursor| {
            let Some(partition) = cursor.index_partition_count().checked_sub(1) else {
                return Ok(());
            };
            let index =
                cursor.with_index_partition(partition, |block| Ok(block.entry_count()))? - 1;
            let last = cursor.load_block(partition, index, false)?.entry_count() - 1;
            cursor.seek_entry(last)
        })
    }

    fn seek(&mut self, key: &[u8], sequence: Sequence) -> Result<()> {
        let mut stages = SeekStage::ALL.into_iter();
        stages.try_for_each(|stage| self.seek_stage(stage, key, sequence))
    }

    #[inline]
    fn seek_stage(&mut self, stage: SeekStage, key: &[u8], sequence: Sequence) -> Result<()> {
        self.reposition(|cursor| match stage {
            _ if cursor.table.top_index().is_none() => Ok(()),
            SeekStage::Block => cursor.locate_and_prefetch_block(key, sequence),
            SeekStage::Entry => {
                let block = cursor.load_block(cursor.partition, cursor.block_index, false)?;
                let rank = block.count_entries_before(key, |newer| newer > sequence)?;
                block.prefetch_entries(rank, ENTRIES_AHEAD);
                let left = block.entry_count() - rank;
                if left < ENTRIES_AHEAD {
                    cursor.prefetch_next_block();
                }
                cursor.index = rank;
                Ok(())
            }
            SeekStage::Stand => cursor.seek_entry_or_next_block(cursor.index),
        })
    }

    fn seek_before(&mut self, key: &[u8]) -> Result<()> {
        self.reposition(|cursor| {
            if cursor.index_partition_count() == 0 {
                return Ok(());
            }
            cursor.locate_and_prefetch_block(key, SEQUENCE_MAX)?;
            let block = cursor.load_block(cursor.partition, cursor.block_index, false)?;
            match block.count_entries_before(key, |_| false)?.checked_sub(1) {
                Some(last) => cursor.seek_entry(last),
                None => cursor.seek_previous_block(),
            }
        })
    }

    #[inline]
    fn next(&mut self) -> Result<()> {
        self.reposition(|cursor| cursor.seek_entry_or_next_block(cursor.index.wrapping_add(1)))
    }

    #[inline]
    fn prev(&mut self) -> Result<()> {
        self.reposition(|cursor| match cursor.index.checked_sub(1) {
            Some(before) => cursor.seek_entry(before),
            None => cursor.seek_previous_block(),
        })
    }

    #[inline(always)]
    fn entry(&self) -> Option<Entry<'_>> {
        let (slot, block) = (self.slot.as_ref()?, self.block.as_ref()?);
        Some(Entry {
            key: &self.key,
            sequence: slot.sequence,
            kind: slot.kind,
            deadline_ms: slot.deadline_ms,
            value: block.value(slot),
        })
    }

    #[inline]
    fn value(&self) -> Bytes {
        match (&self.slot, &self.block) {
            (Some(slot), Some(block)) => block.shared_value(slot),
            _ => Bytes::new(),
        }
    }
}
