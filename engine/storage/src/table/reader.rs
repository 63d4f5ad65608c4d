//! Opens SSTables and serves point lookups from them.

use core::ops::Deref;
use std::sync::Arc;

use arc_swap::Guard;
use bytes::Bytes;

use super::around::PrefetchedExtents;
use super::block::seal::verify_and_decompress;
use super::block::{Block, BlockLookup};
use super::counters::{FilterOutcome, TableCounters};
use super::fetch::{BlockSource, FillCache, HotSlotRef, ReadAhead};
use super::filter::TableFilter;
use super::footer::{FOOTER_BYTES, Section, TableFooter};
use super::index::{Handle, decode_handle_at, find_index_entry};
use super::options::FilterChoice;
use super::pins::{PinBudget, PinCharge};
use super::properties::Properties;
use super::range_deletes;
use crate::cache::{BlockCache, HOT_SLOT_BYTES, HotSlots};
use crate::describe::TableMeta;
use crate::entry::{FoundEntry, Sequence};
use crate::merge::RangeDeletes;
use crate::vfs::{File, FileAdvice};
use crate::{Error, Result};

/// The resources and settings shared by all open SSTables of a store.
#[derive(Clone, Debug)]
pub struct TableContext {
    /// The store's block cache.
    pub cache: Arc<BlockCache>,
    /// The memory budget for pinned index partitions.
    pub pins: PinBudget,
    /// The counters for filter checks and block reads.
    pub counters: Arc<TableCounters>,
    /// The filter policy used to interpret each SSTable's filter.
    pub filter: FilterChoice,
}

/// How an open SSTable accesses its index partitions: pinned in memory, or through the block cache.
#[derive(Debug)]
enum IndexPartitions {
    Pinned(
        Vec<PinnedPartition>,
        #[expect(dead_code, reason = "releases its memory budget on drop")] PinCharge,
    ),
    /// The partitions are loaded on demand through the block cache.
    Cached,
}

/// An index partition that is pinned in memory. Pinning lets the reader number the SSTable's data blocks consecutively.
#[derive(Debug)]
struct PinnedPartition {
    block: Block,
    /// The SSTable-wide number of the first data block that this partition indexes.
    first: u32,
}

/// The SSTable's hot slots, which are direct pointers to its cached data blocks that bypass the block cache's locks.
#[derive(Debug)]
struct TableHotSlots {
    slots: Arc<HotSlots<Block>>,
    #[expect(dead_code, reason = "releases its memory budget on drop")]
    charge: PinCharge,
}

/// An index partition, either borrowed from pinned memory or fetched through the block cache.
pub(super) enum Partition<'a> {
    Pinned(&'a Block),
    Fetched(Block),
}

impl Deref for Partition<'_> {
    type Target = Block;

    #[inline]
    fn deref(&self) -> &Block {
        match self {
            Self::Pinned(block) => block,
            Self::Fetched(block) => block,
        }
    }
}

/// An open SSTable, which is immutable and can be shared between threads. Its filter and top-level index are always in
/// memory. Its index partitions are too, if the pin budget has room.
#[derive(Debug)]
// The alignment prevents false sharing between the `Arc` reference count, which every scan updates, and the fields that
// every reader uses.
#[repr(align(128))]
pub struct TableReader {
    file: Box<dyn File>,
    meta: Arc<TableMeta>,
    context: TableContext,
    pub(super) footer: TableFooter,
    pub(super) properties: Properties,
    pub(super) filter: TableFilter,
    /// The top-level index block, or `None` if the SSTable contains only range tombstones.
    top: Option<Block>,
    partitions: IndexPartitions,
    /// Direct pointers to the cached data blocks. This is `None` if the index partitions aren't pinned, the cache is
    /// disabled or the pin budget has no room.
    hot: Option<TableHotSlots>,
    /// The file offset at which the data blocks end and the index partitions begin.
    pub(super) data_end: u64,
    range_deletes: RangeDeletes,
    extents: PrefetchedExtents,
    pinned_bytes: u64,
}

impl TableReader {
    /// Opens the SSTable in `file` and checks it against `meta`, its metadata from the manifest. During repair, pass
    /// `None` to trust the metadata stored in the file.
    ///
    /// # Errors
    /// Returns [`Corruption`](Error::Corruption) if the file is not a complete SSTable or doesn't match `meta`,
    /// [`InvalidArgument`](Error::InvalidArgument) if its format is unsupported, or an I/O error if a read fails.
    pub fn open(
        file: Box<dyn File>,
        meta: Option<Arc<TableMeta>>,
        context: &TableContext,
    ) -> Result<Arc<Self>> {
        // Disable the OS's readahead. Point lookups need only one block, and scans issue their own readahead hints.
        file.advise(FileAdvice::Random);
        let file_bytes = file.len()?;
        let footer = read_footer(file.as_ref(), file_bytes)?;
        let section = |section: Section| read_section(file.as_ref(), section);
        let properties = Properties::decode(&section(footer.properties)?)?;
        let own = TableMeta {
            bytes: file_bytes,
            checksum: footer.body_checksum,
            ..properties.meta.clone()
        };
        let meta = match meta {
            Some(meta) if *meta != own => {
                return Err(Error::corruption(format!(
                    "table {} is not the one that the manifest describes",
                    meta.id
                )));
            }
            Some(meta) => meta,
            None => Arc::new(own),
        };
        let deletes = range_deletes::decode(&section(footer.range_deletes)?)?;
        let filter = section(footer.filter)?;
        let filter = TableFilter::decode(&context.filter, &properties.filter_name, filter)?;
        let top = match section(footer.top)? {
            top if top.is_empty() => None,
            top => Some(Block::parse(top)?),
        };
        if top.as_ref().map_or(0, Block::entry_count) as u64 != properties.partitions {
            return Err(Error::corruption(
                "an SSTable's top-level index does not match the partition count in its properties",
            ));
        }
        let mut data_end = footer.filter.offset;
        if let Some(top) = &top {
            data_end = decode_handle_at(top, 0, footer.filter.offset)?.offset;
        }
        let mut reader = Self {
            file,
            meta,
            context: context.clone(),
            pinned_bytes: (filter.memory_bytes() + top.as_ref().map_or(0, |top| top.bytes().len()))
                as u64,
            footer,
            properties,
            filter,
            top,
            partitions: IndexPartitions::Cached,
            hot: None,
            data_end,
            extents: PrefetchedExtents::new(file_bytes),
            range_deletes: RangeDeletes::new(deletes),
        };
        reader.pin_index_partitions()?;
        Ok(Arc::new(reader))
    }

    /// Loads all index partitions with one read and pins them in memory, if the pin budget has room.
    fn pin_index_partitions(&mut self) -> Result<()> {
        let (Some(top), end) = (&self.top, self.footer.filter.offset) else {
            return Ok(());
        };
        let bytes = end - self.data_end;
        let Some(charge) = self.context.pins.try_reserve(bytes) else {
            return Ok(());
        };
        let mut section = vec![0; bytes as usize];
        self.file.read_exact_at(self.data_end, &mut section)?;
        let section = Bytes::from(section);
        let mut partitions = Vec::with_capacity(top.entry_count());
        let mut data_blocks = 0_usize;
        for index in 0..top.entry_count() {
            let handle = decode_handle_at(top, index, end)?;
            let start = handle.offset.checked_sub(self.data_end);
            let start = start.ok_or_else(|| Error::corruption("an SSTable's top-level index points into the data blocks instead of at an index partition"))?;
            let sealed =
                section.slice(start as usize..(handle.end_offset() - self.data_end) as usize);
            let block = Block::parse(verify_and_decompress(sealed, handle.offset)?)?;
            let first = u32::try_from(data_blocks)
                .map_err(|_| Error::corruption("an SSTable's index lists too many data blocks"))?;
            data_blocks += block.entry_count();
            partitions.push(PinnedPartition { block, first });
        }
        self.pinned_bytes += bytes;
        self.partitions = IndexPartitions::Pinned(partitions, charge);
        self.allocate_hot_slots(data_blocks);
        Ok(())
    }

    /// Allocates a hot slot (a direct pointer into the block cache) for each data block, if the cache is enabled and
    /// the pin budget has room.
    fn allocate_hot_slots(&mut self, data_blocks: usize) {
        let bytes = (data_blocks * HOT_SLOT_BYTES) as u64;
        if self.context.cache.capacity_bytes() == 0 {
            return;
        }
        if let Some(charge) = self.context.pins.try_reserve(bytes) {
            self.pinned_bytes += bytes;
            self.hot = Some(TableHotSlots {
                slots: Arc::new(HotSlots::new(data_blocks)),
                charge,
            });
        }
    }

    /// Returns the SSTable's metadata.
    #[must_use]
    pub fn meta(&self) -> &Arc<TableMeta> {
        &self.meta
    }

    /// Returns the SSTable's range tombstones, indexed for lookup by key.
    #[must_use]
    pub fn range_deletes(&self) -> &RangeDeletes {
        &self.range_deletes
    }

    /// Returns the bits that the built-in filter tests for the key with this hash. Any other filter has none.
    pub(crate) fn filter_bits(&self, hash: u64) -> Vec<bool> {
        match &self.filter {
            TableFilter::Blocked(filter) => filter.probed_bits(hash),
            _ => Vec::new(),
        }
    }

    pub(crate) fn filter_bytes(&self) -> u64 {
        self.filter.memory_bytes() as u64
    }

    /// Returns the memory held by the open SSTable's filter and index, in bytes. Cached blocks are not included.
    #[must_use]
    pub fn pinned_bytes(&self) -> u64 {
        self.pinned_bytes
    }

    /// Checks the SSTable's filter, and returns false if the key with this [hash](crate::base::hash::hash64) is
    /// definitely absent.
    #[inline]
    #[must_use]
    pub fn may_contain(&self, hash: u64) -> bool {
        self.filter.may_contain(hash)
    }

    /// Works like [`may_contain`](Self::may_contain), but gives a custom filter the key itself.
    pub(crate) fn may_contain_key(&self, key: &[u8], hash: u64) -> bool {
        self.filter.may_contain_key(key, hash)
    }

    /// Returns the newest version of `key` that is visible at `snapshot`, ignoring range tombstones. `hash` must be the
    /// [`hash64`](crate::base::hash::hash64) of the key.
    ///
    /// # Errors
    /// Returns [`Corruption`](Error::Corruption) if a block is corrupt, or an I/O error if a read fails.
    #[inline]
    pub fn get(&self, key: &[u8], hash: u64, snapshot: Sequence) -> Result<Option<FoundEntry>> {
        let counters = &*self.context.counters;
        if !self.filter.may_contain_key(key, hash) {
            counters.record_filter_outcome(FilterOutcome::Negative);
            return Ok(None);
        }
        let Some(top) = &self.top else {
            return Ok(None);
        };
        let number = find_index_entry(top, key, snapshot)?;
        let partition = self.index_partition(number)?;
        let index = find_index_entry(&partition, key, snapshot)?;
        let place = self.hot_slot(number, index);
        if let Some(HotSlotRef { slots, number }) = place
            && let Some(guard) = slots.load(number, true)
            && let Some(block) = guard.as_deref()
        {
            self.context.cache.count_hot_hit();
            return self.search_block(block, key, snapshot);
        }
        let handle = decode_handle_at(&partition, index, self.data_end)?;
        match place {
            Some(hot) => {
                let block = self.data_block_source().load_block_and_fill_hot_slot(
                    handle,
                    hot,
                    FillCache::Yes,
                )?;
                self.search_block(&block, key, snapshot)
            }
            None => {
                let block = self
                    .data_block_source()
                    .get_or_read_block(handle, FillCache::Yes)?;
                self.search_block(&block, key, snapshot)
            }
        }
    }

    /// Searches for `key` in the data block that the index selected, and records whether the filter's match was a false
    /// positive.
    #[inline]
    fn search_block(
        &self,
        block: &Block,
        key: &[u8],
        snapshot: Sequence,
    ) -> Result<Option<FoundEntry>> {
        let lookup = block.find_visible_version(key, snapshot)?;
        self.context.counters.record_filter_outcome(match lookup {
            _ if self.filter.is_none() => FilterOutcome::Unfiltered,
            BlockLookup::Absent => FilterOutcome::FalsePositive,
            BlockLookup::Visible(_) | BlockLookup::Hidden => FilterOutcome::TruePositive,
        });
        Ok(match lookup {
            BlockLookup::Visible(slot) => Some(FoundEntry {
                sequence: slot.sequence,
                kind: slot.kind,
                deadline_ms: slot.deadline_ms,
                value: block.shared_value(&slot),
            }),
            BlockLookup::Hidden | BlockLookup::Absent => None,
        })
    }

    /// Returns the file offset of the data block in which `key` belongs, or the end of the data if `key` is beyond it.
    pub(crate) fn approximate_offset(&self, key: &[u8]) -> Result<u64> {
        let Some(top) = self.top.as_ref().filter(|_| key < &self.meta.end[..]) else {
            return Ok(self.data_end);
        };
        let partition = self.index_partition(find_index_entry(top, key, 0)?)?;
        let index = find_index_entry(&partition, key, 0)?;
        Ok(decode_handle_at(&partition, index, self.data_end)?.offset)
    }

    pub(super) fn file(&self) -> &dyn File {
        self.file.as_ref()
    }

    pub(super) fn top_index(&self) -> Option<&Block> {
        self.top.as_ref()
    }

    #[inline]
    fn block_source(&self, end: u64) -> BlockSource<'_> {
        BlockSource {
            file: self.file.as_ref(),
            id: self.meta.id,
            cache: &self.context.cache,
            counters: &self.context.counters,
            extents: &self.extents,
            end,
        }
    }

    #[inline]
    fn data_block_source(&self) -> BlockSource<'_> {
        self.block_source(self.data_end)
    }

    /// Returns index partition number `index`, which must be less than the number of entries in the top-level index.
    #[inline]
    pub(super) fn index_partition(&self, index: usize) -> Result<Partition<'_>> {
        match &self.partitions {
            IndexPartitions::Pinned(partitions, _) => match partitions.get(index) {
                Some(pinned) => Ok(Partition::Pinned(&pinned.block)),
                None => Err(super::block::malformed_error()),
            },
            IndexPartitions::Cached => self.fetch_index_partition(index),
        }
    }

    #[inline(never)]
    fn fetch_index_partition(&self, index: usize) -> Result<Partition<'_>> {
        let top = self
            .top
            .as_ref()
            .ok_or_else(super::block::malformed_error)?;
        let end = self.footer.filter.offset;
        let handle = decode_handle_at(top, index, end)?;
        let block = self
            .block_source(end)
            .get_or_read_block(handle, FillCache::Yes)?;
        Ok(Partition::Fetched(block))
    }

    /// Returns the hot slot (the direct block cache pointer) for data block `index` of `partition`, or `None` if this
    /// SSTable has no hot slots.
    #[inline]
    fn hot_slot(&self, partition: usize, index: usize) -> Option<HotSlotRef<'_>> {
        let (Some(hot), IndexPartitions::Pinned(partitions, _)) = (&self.hot, &self.partitions)
        else {
            return None;
        };
        Some(HotSlotRef {
            slots: &hot.slots,
            number: partitions.get(partition)?.first + index as u32,
        })
    }

    /// Returns whether the hot slot for data block `index` of `partition` is set, without counting a cache hit.
    #[cfg(test)]
    pub(super) fn is_hot(&self, partition: usize, index: usize) -> bool {
        let place = self.hot_slot(partition, index);
        place.is_some_and(|place| place.slots.load(place.number, false).is_some())
    }

    /// Prefetches data block `index` of `partition` into the CPU cache, if its hot slot is set. An `index` one past the
    /// end refers to the first block of the next partition.
    #[inline]
    pub(super) fn prefetch_block(&self, partition: usize, index: usize) {
        if let Some(HotSlotRef { slots, number }) = self.hot_slot(partition, index) {
            slots.prefetch(number);
        }
    }

    /// Returns data block `index` of `partition` without locking the block cache, or `None` if the block's hot slot is
    /// empty. Cursors use this as their fast path.
    #[inline]
    pub(super) fn block_from_hot_slot(
        &self,
        partition: usize,
        index: usize,
        fill: FillCache,
    ) -> Option<Arc<Block>> {
        let HotSlotRef { slots, number } = self.hot_slot(partition, index)?;
        // A scan that doesn't fill the cache shouldn't affect eviction either, so it doesn't mark the block as
        // accessed.
        let guard = slots.load(number, fill == FillCache::Yes)?;
        let block = Guard::into_inner(guard)?;
        self.context.cache.count_hot_hit();
        Some(block)
    }

    /// Loads data block `index` of `partition`, located at `handle`, from the block cache or the file. Cursors call
    /// this when the block's hot slot is empty.
    pub(super) fn read_data_block(
        &self,
        (partition, index): (usize, usize),
        handle: Handle,
        fill: FillCache,
        ahead: &mut ReadAhead,
    ) -> Result<Arc<Block>> {
        let hot = self.hot_slot(partition, index);
        self.data_block_source()
            .load_block_with_readahead(handle, hot, fill, ahead)
    }
}

pub(super) fn read_footer(file: &dyn File, file_bytes: u64) -> Result<TableFooter> {
    let Some(offset) = file_bytes.checked_sub(FOOTER_BYTES as u64) else {
        return Err(Error::corruption(format!(
            "{file_bytes} bytes are too few for a table"
        )));
    };
    let mut bytes = [0; FOOTER_BYTES];
    file.read_exact_at(offset, &mut bytes)?;
    TableFooter::decode(&bytes, file_bytes)
}

/// Reads a section, verifies its checksum and returns its payload. `section` must come from a validated footer, which
/// guarantees that it is within the file.
fn read_section(file: &dyn File, section: Section) -> Result<Bytes> {
    let mut sealed = vec![0; (section.bytes + super::block::seal::SEAL_BYTES as u64) as usize];
    file.read_exact_at(section.offset, &mut sealed)?;
    verify_and_decompress(Bytes::from(sealed), section.offset)
}
