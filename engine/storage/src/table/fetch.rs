//! Loads SSTable blocks from the block cache or the file, with readahead for scans.

use std::sync::Arc;

use bytes::{Bytes, BytesMut};

use super::around::PrefetchedExtents;
use super::block::Block;
use super::block::seal::{Lz4Block, VerifiedPayload, verify_checksum};
use super::counters::TableCounters;
use super::index::Handle;
use crate::cache::{BlockCache, BlockFrame, HotSlots};
use crate::describe::FileId;
use crate::vfs::{File, FileAdvice};
use crate::{Error, Result};

/// Whether a cursor adds the blocks that it reads from disk to the block cache. A long scan that fills the cache evicts
/// blocks that point lookups need.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum FillCache {
    /// Blocks read from disk are added to the cache.
    #[default]
    Yes,
    /// Blocks read from disk are not added to the cache. Blocks that are already cached are still used.
    No,
}

/// The initial and maximum readahead sizes, in bytes. The size doubles with each read while a scan stays sequential.
const AHEAD_BYTES_MIN: u64 = 16 << 10;
const AHEAD_BYTES_MAX: u64 = 256 << 10;
/// How far ahead a long scan asks the OS to prefetch, as a multiple of the readahead size.
const WINDOWS_SOON: u64 = 4;
/// The number of sequential block loads that triggers readahead. It is 2 so that a seek that spills into the next block
/// doesn't count as a scan.
const FOLLOWED_MIN: u32 = 2;

/// A cursor's readahead buffer, and the state that detects sequential access.
#[derive(Debug, Default)]
pub(super) struct ReadAhead {
    window: Bytes,
    window_at: u64,
    /// The number of consecutive block loads that were sequential.
    followed: u32,
    /// The size of the most recent readahead in bytes, or 0 if the last read didn't use readahead.
    last_bytes: u64,
    /// The number of file reads so far.
    pub(super) reads: u64,
}

impl ReadAhead {
    /// Records whether the block that is about to be loaded directly follows the previous one. Non-sequential access
    /// resets the count.
    #[inline]
    pub(super) fn record_access(&mut self, follows: bool) {
        self.followed = match follows {
            true => self.followed.saturating_add(1),
            false => 0,
        };
    }

    fn buffered_block(&self, handle: Handle) -> Option<Bytes> {
        let start = handle.offset.checked_sub(self.window_at)? as usize;
        let end = start.checked_add(handle.on_disk_bytes() as usize)?;
        (end <= self.window.len()).then(|| self.window.slice(start..end))
    }
}

/// Identifies one data block's hot slot (its direct block cache pointer) by the SSTable's slot array and the block's
/// number.
#[derive(Clone, Copy, Debug)]
pub(super) struct HotSlotRef<'a> {
    pub(super) slots: &'a Arc<HotSlots<Block>>,
    pub(super) number: u32,
}

/// Loads one SSTable's blocks from the block cache, falling back to the file.
pub(super) struct BlockSource<'a> {
    pub(super) file: &'a dyn File,
    pub(super) id: FileId,
    pub(super) cache: &'a BlockCache,
    pub(super) counters: &'a TableCounters,
    pub(super) extents: &'a PrefetchedExtents,
    /// The file offset at which the section being read ends. Readahead stops there.
    pub(super) end: u64,
}

impl BlockSource<'_> {
    fn read_exact_at(&self, offset: u64, buffer: &mut [u8]) -> Result<()> {
        self.file
            .read_exact_at(offset, buffer)
            .inspect_err(|error| self.counters.record_corruption(self.id, error))?;
        self.counters.record_read(1, buffer.len() as u64);
        Ok(())
    }

    #[inline]
    fn verify_checksum<'b>(&self, sealed: &'b [u8], offset: u64) -> Result<VerifiedPayload<'b>> {
        verify_checksum(sealed, offset)
            .inspect_err(|error| self.counters.record_corruption(self.id, error))
    }

    /// Returns the block at `handle`, from the cache if possible and otherwise from the file. The caller must have
    /// checked that the block is within its section.
    #[inline]
    pub(super) fn get_or_read_block(&self, handle: Handle, fill: FillCache) -> Result<Block> {
        if let Some(bytes) = self.cache.get(self.id, handle.offset) {
            return Block::parse(bytes);
        }
        self.read_block(handle, fill)
    }

    /// Like [`get_or_read_block`](Self::get_or_read_block), but on a cache hit also stores the block in its empty hot slot `hot`, so that later
    /// reads skip the cache lookup.
    pub(super) fn load_block_and_fill_hot_slot(
        &self,
        handle: Handle,
        hot: HotSlotRef<'_>,
        fill: FillCache,
    ) -> Result<Arc<Block>> {
        match self.cached_block(handle, Some(hot), fill) {
            Some(block) => block,
            None => self.read_block(handle, fill).map(Arc::new),
        }
    }

    /// Returns the block at `handle` if it is cached. If `hot` is given and `fill` is `Yes`, also stores the block in
    /// that hot slot.
    fn cached_block(
        &self,
        handle: Handle,
        hot: Option<HotSlotRef<'_>>,
        fill: FillCache,
    ) -> Option<Result<Arc<Block>>> {
        match hot {
            Some(HotSlotRef { slots, number }) if fill == FillCache::Yes => {
                let hot = (slots, number);
                self.cache
                    .get_and_fill_hot_slot(self.id, handle.offset, hot, Block::parse)
            }
            _ => {
                let bytes = self.cache.get(self.id, handle.offset)?;
                Some(Block::parse(bytes).map(Arc::new))
            }
        }
    }

    #[inline(never)]
    fn read_block(&self, handle: Handle, fill: FillCache) -> Result<Block> {
        if self.cache.fits_all_tables() {
            self.extents.prefetch_extent(self.file, handle);
        }
        // The caller has checked that the block is within the file, so a corrupt handle can't cause an allocation
        // larger than the file.
        let mut frame = self.cache.allocate_frame(handle.on_disk_bytes() as usize);
        self.read_exact_at(handle.offset, frame.as_mut())?;
        match self.verify_checksum(frame.as_ref(), handle.offset)? {
            VerifiedPayload::Raw(bytes) => frame.truncate(bytes),
            VerifiedPayload::Lz4(block) => frame = self.decompress(&block)?,
        }
        self.parse_and_maybe_cache_block(handle, frame, fill)
    }

    fn decompress(&self, block: &Lz4Block<'_>) -> Result<BlockFrame> {
        let mut frame = self.cache.allocate_frame(block.raw_bytes);
        block.decompress_into(frame.as_mut())?;
        Ok(frame)
    }

    fn parse_and_maybe_cache_block(
        &self,
        handle: Handle,
        frame: BlockFrame,
        fill: FillCache,
    ) -> Result<Block> {
        Block::parse(match fill {
            FillCache::Yes => self.cache.insert_frame(self.id, handle.offset, frame),
            FillCache::No => frame.freeze(),
        })
    }

    /// Like [`load_block_and_fill_hot_slot`](Self::load_block_and_fill_hot_slot), but with readahead for scans. While uncached blocks are read sequentially,
    /// each file read fetches more data than the last.
    pub(super) fn load_block_with_readahead(
        &self,
        handle: Handle,
        hot: Option<HotSlotRef<'_>>,
        fill: FillCache,
        ahead: &mut ReadAhead,
    ) -> Result<Arc<Block>> {
        let mut covered = ahead.buffered_block(handle);
        if (fill == FillCache::Yes || covered.is_none())
            && let Some(block) = self.cached_block(handle, hot, fill)
        {
            return block;
        }
        if covered.is_none() {
            ahead.reads += 1;
            if ahead.followed < FOLLOWED_MIN {
                ahead.last_bytes = 0;
                ahead.window = Bytes::new();
                return self.read_block(handle, fill).map(Arc::new);
            }
            self.refill_readahead_buffer(handle, ahead)?;
            covered = ahead.buffered_block(handle);
        }
        let sealed = covered
            .ok_or_else(|| Error::corruption("an SSTable block extends outside its section"))?;
        let frame = match self.verify_checksum(&sealed, handle.offset)? {
            VerifiedPayload::Lz4(block) => self.decompress(&block)?,
            VerifiedPayload::Raw(bytes) if fill == FillCache::No => {
                return Block::parse(sealed.slice(..bytes)).map(Arc::new);
            }
            // Copy the block out of the readahead buffer. Otherwise, the cache would keep the whole buffer alive while
            // charging for only one block.
            VerifiedPayload::Raw(bytes) => {
                let mut frame = self.cache.allocate_frame(bytes);
                frame.as_mut().copy_from_slice(&sealed[..bytes]);
                frame
            }
        };
        self.parse_and_maybe_cache_block(handle, frame, fill)
            .map(Arc::new)
    }

    /// Refills the readahead buffer, starting at the block `handle`. Once readahead is at its maximum size, also asks
    /// the OS to prefetch the data that follows.
    fn refill_readahead_buffer(&self, handle: Handle, ahead: &mut ReadAhead) -> Result<()> {
        ahead.last_bytes = (ahead.last_bytes * 2).clamp(AHEAD_BYTES_MIN, AHEAD_BYTES_MAX);
        let left = self.end - handle.offset;
        let bytes = ahead.last_bytes.min(left).max(handle.on_disk_bytes());
        // Reuse the previous readahead buffer, unless one of its blocks is still referenced.
        let window = core::mem::take(&mut ahead.window).try_into_mut();
        let mut window = window.unwrap_or_else(|_| BytesMut::new());
        window.resize(bytes as usize, 0);
        self.read_exact_at(handle.offset, &mut window)?;
        let (offset, next) = (handle.offset + bytes, bytes * WINDOWS_SOON);
        if ahead.last_bytes == AHEAD_BYTES_MAX && offset < self.end {
            self.file.advise(FileAdvice::ReadSoon {
                offset,
                bytes: next,
            });
        }
        (ahead.window, ahead.window_at) = (window.freeze(), handle.offset);
        Ok(())
    }
}
