//! Blocks from the file or the cache.

use std::sync::Arc;

use bytes::{Bytes, BytesMut};

use super::around::AskedExtents;
use super::block::Block;
use super::block::seal::{Lz4Block, SealedForm, check};
use super::counters::TableCounters;
use super::index::Handle;
use crate::storage::cache::{BlockCache, BlockFrame, HotSlots};
use crate::storage::describe::FileId;
use crate::vfs::{File, FileAdvice};
use crate::{Error, Result};

/// Whether blocks that a cursor reads from the file stay in the block cache. A long scan that fills it
/// drives out what lookups need.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum FillCache {
    /// They do.
    #[default]
    Yes,
    /// They do not; blocks that are there already are used all the same.
    No,
}

/// The first read-ahead, and the largest: it doubles as long as the scan goes on, bytes.
const AHEAD_BYTES_MIN: u64 = 16 << 10;
const AHEAD_BYTES_MAX: u64 = 256 << 10;
/// The disk is told of so many windows behind the one that a long scan is in.
const WINDOWS_SOON: u64 = 4;
/// So many blocks in a row make a scan; a seek that runs over the end of its block makes none.
const FOLLOWED_MIN: u32 = 2;

/// Bytes of the file that a scan has read and not used up.
#[derive(Debug, Default)]
pub(super) struct ReadAhead {
    window: Bytes,
    window_at: u64,
    /// How many blocks in a row have followed the one before.
    followed: u32,
    /// How much the last read took, where it read ahead.
    last_bytes: u64,
    /// Reads from the file so far.
    pub(super) reads: u64,
}

impl ReadAhead {
    /// The next block is the one behind the last, or another.
    #[inline]
    pub(super) fn follow(&mut self, follows: bool) {
        self.followed = match follows {
            true => self.followed.saturating_add(1),
            false => 0,
        };
    }

    fn covered(&self, handle: Handle) -> Option<Bytes> {
        let start = handle.offset.checked_sub(self.window_at)? as usize;
        let end = start.checked_add(handle.sealed_bytes() as usize)?;
        (end <= self.window.len()).then(|| self.window.slice(start..end))
    }
}

/// A data block's hot slot: the table's, and the block's number.
#[derive(Clone, Copy, Debug)]
pub(super) struct HotPlace<'a> {
    pub(super) slots: &'a Arc<HotSlots<Block>>,
    pub(super) number: u32,
}

/// The file of a table, and the cache of its blocks.
pub(super) struct BlockSource<'a> {
    pub(super) file: &'a dyn File,
    pub(super) id: FileId,
    pub(super) cache: &'a BlockCache,
    pub(super) counters: &'a TableCounters,
    pub(super) extents: &'a AskedExtents,
    /// Where the section ends that the blocks lie in.
    pub(super) end: u64,
}

impl BlockSource<'_> {
    fn read(&self, offset: u64, buffer: &mut [u8]) -> Result<()> {
        self.file.read_exact_at(offset, buffer)?;
        self.counters.count_read(1, buffer.len() as u64);
        Ok(())
    }

    /// The block at `handle`, which ends in its section.
    #[inline]
    pub(super) fn block(&self, handle: Handle, fill: FillCache) -> Result<Block> {
        if let Some(bytes) = self.cache.get(self.id, handle.offset) {
            return Block::parse(bytes);
        }
        self.read_block(handle, fill)
    }

    /// As [`block`](Self::block), for one that has a hot slot but is not hot.
    pub(super) fn block_at(
        &self,
        handle: Handle,
        hot: HotPlace<'_>,
        fill: FillCache,
    ) -> Result<Arc<Block>> {
        match self.cached(handle, Some(hot), fill) {
            Some(block) => block,
            None => self.read_block(handle, fill).map(Arc::new),
        }
    }

    /// The block at `handle`, if it is in the cache; makes it hot where that is wanted.
    fn cached(
        &self,
        handle: Handle,
        hot: Option<HotPlace<'_>>,
        fill: FillCache,
    ) -> Option<Result<Arc<Block>>> {
        match hot {
            Some(HotPlace { slots, number }) if fill == FillCache::Yes => {
                let hot = (slots, number);
                self.cache
                    .get_hot(self.id, handle.offset, hot, Block::parse)
            }
            _ => {
                let bytes = self.cache.get(self.id, handle.offset)?;
                Some(Block::parse(bytes).map(Arc::new))
            }
        }
    }

    #[inline(never)]
    fn read_block(&self, handle: Handle, fill: FillCache) -> Result<Block> {
        if self.cache.is_roomy() {
            self.extents.ask(self.file, handle);
        }
        // The caller has checked that the file has these bytes, so the frame is no larger than the file.
        let mut frame = self.cache.frame(handle.sealed_bytes() as usize);
        self.read(handle.offset, frame.as_mut())?;
        match check(frame.as_ref(), handle.offset)? {
            SealedForm::Raw(bytes) => frame.truncate(bytes),
            SealedForm::Lz4(block) => frame = self.decompressed(&block)?,
        }
        self.keep(handle, frame, fill)
    }

    fn decompressed(&self, block: &Lz4Block<'_>) -> Result<BlockFrame> {
        let mut frame = self.cache.frame(block.raw_bytes);
        block.decompress_into(frame.as_mut())?;
        Ok(frame)
    }

    fn keep(&self, handle: Handle, frame: BlockFrame, fill: FillCache) -> Result<Block> {
        Block::parse(match fill {
            FillCache::Yes => self.cache.insert_frame(self.id, handle.offset, frame),
            FillCache::No => frame.freeze(),
        })
    }

    /// As [`block_at`](Self::block_at), for a scan: where block follows block and none is cached, each read
    /// takes more of the file.
    pub(super) fn block_ahead(
        &self,
        handle: Handle,
        hot: Option<HotPlace<'_>>,
        fill: FillCache,
        ahead: &mut ReadAhead,
    ) -> Result<Arc<Block>> {
        let mut covered = ahead.covered(handle);
        if (fill == FillCache::Yes || covered.is_none())
            && let Some(block) = self.cached(handle, hot, fill)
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
            self.read_window(handle, ahead)?;
            covered = ahead.covered(handle);
        }
        let sealed = covered.ok_or_else(|| Error::corruption("a block outside its section"))?;
        let frame = match check(&sealed, handle.offset)? {
            SealedForm::Lz4(block) => self.decompressed(&block)?,
            SealedForm::Raw(bytes) if fill == FillCache::No => {
                return Block::parse(sealed.slice(..bytes)).map(Arc::new);
            }
            // A copy of its own: the cache counts this block, not the whole window it came in.
            SealedForm::Raw(bytes) => {
                let mut frame = self.cache.frame(bytes);
                frame.as_mut().copy_from_slice(&sealed[..bytes]);
                frame
            }
        };
        self.keep(handle, frame, fill).map(Arc::new)
    }

    /// Reads the next window of a scan, from `handle` on, and has the disk go on behind it meanwhile.
    fn read_window(&self, handle: Handle, ahead: &mut ReadAhead) -> Result<()> {
        ahead.last_bytes = (ahead.last_bytes * 2).clamp(AHEAD_BYTES_MIN, AHEAD_BYTES_MAX);
        let left = self.end - handle.offset;
        let bytes = ahead.last_bytes.min(left).max(handle.sealed_bytes());
        // The last one's memory, unless a reader still has a block of it.
        let window = core::mem::take(&mut ahead.window).try_into_mut();
        let mut window = window.unwrap_or_else(|_| BytesMut::new());
        window.resize(bytes as usize, 0);
        self.read(handle.offset, &mut window)?;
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
