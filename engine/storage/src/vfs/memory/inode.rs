//! The contents of a simulated file, with tracking of which parts are durable.

use core::ops::Range;
use std::collections::BTreeMap;

/// The size of a disk sector, in bytes. The disk writes each sector atomically.
const SECTOR_BYTES: usize = 512;
/// The size of an OS page, in bytes. The OS writes dirty pages to disk in any order.
const PAGE_BYTES: usize = 4096;
const PAGE_SECTORS: usize = PAGE_BYTES / SECTOR_BYTES;

/// The contents of a simulated file. `bytes` is what readers see. The durable contents are `bytes[..synced]`, with the
/// exceptions recorded in `overwritten` and `dropped`, followed by `cut`.
#[derive(Debug, Default)]
pub(super) struct Inode {
    bytes: Vec<u8>,
    synced: usize,
    /// Durable bytes that were removed by a truncation that hasn't been fsynced yet. A crash may bring them back.
    cut: Vec<u8>,
    /// The durable contents of each overwritten sector below `synced`, keyed by sector number.
    overwritten: BTreeMap<usize, Overwritten>,
    /// The ranges of appended bytes that a failed fsync didn't persist. They are readable now, but may read as zeros
    /// after a crash.
    dropped: Vec<Range<usize>>,
    /// Whether an fsync of this file has ever failed. If not, there are no dropped writes to track.
    failed: bool,
    /// The file's hard link count. A file with no links uses no disk capacity.
    names: u32,
}

#[derive(Debug)]
struct Overwritten {
    /// The sector's durable contents from before the overwrite, up to the file's synced length.
    platter: Vec<u8>,
    /// Whether a failed fsync marked the overwrite clean without persisting it, so that later fsyncs skip it.
    dropped: bool,
}

/// Describes how much of the unsynced data appended to one page survives a crash.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct PageSurvival {
    /// The number of leading bytes that survive, as if the page was written to disk partway through the appends.
    pub(super) kept: usize,
    /// The number of bytes at the end of the surviving part that are replaced with random data.
    pub(super) garbled: usize,
}

fn page_index(offset: usize) -> usize {
    offset / PAGE_BYTES
}

/// Splits the byte `range` at page boundaries.
fn split_into_pages(range: Range<usize>) -> impl Iterator<Item = Range<usize>> {
    let within = move |number: usize| {
        range.start.max(number * PAGE_BYTES)..range.end.min((number + 1) * PAGE_BYTES)
    };
    (page_index(range.start)..range.end.div_ceil(PAGE_BYTES)).map(within)
}

impl Inode {
    /// Creates a file whose contents are already fully durable.
    pub(super) fn with_durable_contents(bytes: Vec<u8>) -> Self {
        Self {
            synced: bytes.len(),
            bytes,
            ..Self::default()
        }
    }

    pub(super) fn len(&self) -> u64 {
        self.bytes.len() as u64
    }

    pub(super) fn bytes(&self) -> &[u8] {
        &self.bytes
    }

    pub(super) fn into_bytes(self) -> Vec<u8> {
        self.bytes
    }

    pub(super) fn durable_len(&self) -> u64 {
        (self.synced + self.cut.len()) as u64
    }

    pub(super) fn has_hard_links(&self) -> bool {
        self.names > 0
    }

    pub(super) fn add_hard_link(&mut self) {
        self.names += 1;
    }

    /// Decrements the hard link count, and returns true if that was the last link.
    pub(super) fn remove_hard_link(&mut self) -> bool {
        self.names -= 1;
        self.names == 0
    }

    pub(super) fn append(&mut self, bytes: &[u8]) {
        let start = self.bytes.len();
        self.bytes.extend_from_slice(bytes);
        self.mark_dirty_again(start..start + bytes.len());
    }

    /// Writes `bytes` at `offset`, which must not be past the end of the file.
    pub(super) fn write_at(&mut self, offset: usize, bytes: &[u8]) {
        let end = offset + bytes.len();
        self.mark_dirty_again(offset..end);
        if offset < self.synced && !bytes.is_empty() {
            self.save_durable_sectors(offset..end.min(self.synced));
        }
        let inside = bytes.len().min(self.bytes.len() - offset);
        self.bytes[offset..offset + inside].copy_from_slice(&bytes[..inside]);
        self.bytes.extend_from_slice(&bytes[inside..]);
    }

    /// Flips one bit in both the cached and the durable contents. This simulates bit rot, so the page is not marked
    /// dirty.
    pub(super) fn flip_bit(&mut self, byte: usize, bit: u32) {
        self.bytes[byte] ^= 1 << bit;
        if let Some(kept) = self.overwritten.get_mut(&(byte / SECTOR_BYTES))
            && let Some(byte) = kept.platter.get_mut(byte % SECTOR_BYTES)
        {
            *byte ^= 1 << bit;
        }
    }

    /// Saves the durable contents of the sectors in `range` before they are overwritten, so that a crash can restore
    /// them.
    fn save_durable_sectors(&mut self, range: Range<usize>) {
        for sector in range.start / SECTOR_BYTES..range.end.div_ceil(SECTOR_BYTES) {
            if self.overwritten.contains_key(&sector) {
                continue;
            }
            let start = sector * SECTOR_BYTES;
            let platter = self.durable_bytes(start..(start + SECTOR_BYTES).min(self.synced));
            let kept = Overwritten {
                platter,
                dropped: false,
            };
            self.overwritten.insert(sector, kept);
        }
    }

    /// Marks the pages that overlap `written` as dirty again, so that the next fsync persists any data in them that a
    /// failed fsync dropped.
    fn mark_dirty_again(&mut self, written: Range<usize>) {
        if written.is_empty() || !self.failed {
            return;
        }
        let from = page_index(written.start) * PAGE_BYTES;
        let to = written.end.next_multiple_of(PAGE_BYTES);
        for range in self.dropped.clone() {
            let synced = range.start.max(from)..range.end.min(to).min(self.synced);
            if !synced.is_empty() {
                self.save_durable_sectors(synced);
            }
        }
        let sectors = from / SECTOR_BYTES..to / SECTOR_BYTES;
        for (_, kept) in self.overwritten.range_mut(sectors) {
            kept.dropped = false;
        }
        let around = |range: Range<usize>| {
            [
                range.start..range.end.min(from),
                range.start.max(to)..range.end,
            ]
        };
        let dropped = core::mem::take(&mut self.dropped).into_iter();
        self.dropped = dropped.flat_map(around).filter(|r| !r.is_empty()).collect();
    }

    /// Returns the durable contents of `range`, which must be below `synced`.
    fn durable_bytes(&self, range: Range<usize>) -> Vec<u8> {
        let mut bytes = self.bytes[range.clone()].to_vec();
        for dropped in &self.dropped {
            let start = dropped.start.max(range.start);
            let end = dropped.end.min(range.end);
            if start < end {
                bytes[start - range.start..end - range.start].fill(0);
            }
        }
        let sectors = range.start / SECTOR_BYTES..range.end.div_ceil(SECTOR_BYTES);
        for (sector, kept) in self.overwritten.range(sectors) {
            let start = (sector * SECTOR_BYTES).max(range.start);
            let end = (sector * SECTOR_BYTES + kept.platter.len()).min(range.end);
            if start < end {
                let from = start - sector * SECTOR_BYTES;
                bytes[start - range.start..end - range.start]
                    .copy_from_slice(&kept.platter[from..from + end - start]);
            }
        }
        bytes
    }

    pub(super) fn truncate(&mut self, len: usize) {
        if len < self.synced {
            let mut cut = self.durable_bytes(len..self.synced);
            cut.append(&mut self.cut);
            self.cut = cut;
            self.synced = len;
            let mut beyond = self.overwritten.split_off(&(len / SECTOR_BYTES));
            if let Some(mut kept) = beyond.remove(&(len / SECTOR_BYTES)) {
                kept.platter.truncate(len % SECTOR_BYTES);
                self.overwritten.insert(len / SECTOR_BYTES, kept);
            }
        }
        self.bytes.truncate(len);
        self.dropped.retain_mut(|range| {
            range.end = range.end.min(len);
            range.start < range.end
        });
    }

    /// Simulates a successful fsync. Data dropped by an earlier failed fsync is still not persisted, because its pages
    /// are marked clean.
    pub(super) fn sync(&mut self) {
        self.synced = self.bytes.len();
        self.cut.clear();
        self.overwritten.retain(|_, kept| kept.dropped);
    }

    /// Simulates a failed fsync: the dirty pages are marked clean without being written to disk.
    pub(super) fn simulate_failed_fsync(&mut self) {
        self.failed = true;
        if self.synced < self.bytes.len() {
            self.dropped.push(self.synced..self.bytes.len());
        }
        for kept in self.overwritten.values_mut() {
            kept.dropped = true;
        }
    }

    /// Resolves, during a crash, the pages that failed fsyncs dropped. `reached` is called for each page and returns
    /// whether it reached the disk anyway. The other pages revert to their old contents.
    pub(super) fn resolve_dropped_pages(&mut self, mut reached: impl FnMut() -> bool) {
        for range in core::mem::take(&mut self.dropped) {
            for part in split_into_pages(range) {
                if !reached() {
                    self.bytes[part].fill(0);
                }
            }
        }
        let mut last = None;
        for (sector, kept) in &mut self.overwritten {
            if !kept.dropped {
                continue;
            }
            let number = sector / PAGE_SECTORS;
            if last.is_none_or(|(page, _)| page != number) {
                last = Some((number, reached()));
            }
            if last.is_some_and(|(_, reached)| reached) {
                let start = sector * SECTOR_BYTES;
                let now = &self.bytes[start..start + kept.platter.len()];
                kept.platter.copy_from_slice(now);
            }
        }
    }

    pub(super) fn has_unsynced_truncation(&self) -> bool {
        !self.cut.is_empty()
    }

    pub(super) fn undo_truncation(&mut self) {
        self.bytes.truncate(self.synced);
        self.bytes.append(&mut self.cut);
    }

    /// Returns the number of unsynced appended bytes in each page at the end of the file.
    pub(super) fn unsynced_bytes_per_page(&self) -> Vec<usize> {
        let unsynced = self.synced..self.bytes.len();
        split_into_pages(unsynced).map(|part| part.len()).collect()
    }

    /// Resolves unsynced appends during a crash. `left` gives the surviving part of each of the
    /// [`unsynced_bytes_per_page`](Self::unsynced_bytes_per_page), and the gaps are filled with zeros. The file ends `longer` zero bytes
    /// after the last surviving byte, which models its length being persisted before its data.
    pub(super) fn resolve_appends_after_crash(
        &mut self,
        left: &[PageSurvival],
        longer: usize,
        mut noise: impl FnMut() -> u8,
    ) {
        let mut end = self.synced;
        for (part, left) in split_into_pages(self.synced..self.bytes.len()).zip(left) {
            let kept = part.start + left.kept;
            for byte in &mut self.bytes[kept - left.garbled..kept] {
                *byte = noise();
            }
            self.bytes[kept..part.end].fill(0);
            if left.kept > 0 {
                end = kept;
            }
        }
        self.bytes.truncate(end + longer);
    }

    /// Returns, for each page with unsynced overwrites, the number of overwritten sectors. A crash may keep or revert
    /// each of those sectors.
    pub(super) fn overwritten_sectors_per_page(&self) -> Vec<usize> {
        let mut counts: Vec<(usize, usize)> = Vec::new();
        let open = self.overwritten.iter().filter(|(_, kept)| !kept.dropped);
        for (sector, _) in open {
            let number = sector / PAGE_SECTORS;
            match counts.last_mut() {
                Some((page, count)) if *page == number => *count += 1,
                _ => counts.push((number, 1)),
            }
        }
        counts.into_iter().map(|(_, count)| count).collect()
    }

    /// Resolves unsynced overwrites during a crash. `survive` has one flag per overwritten sector, in sector order; a
    /// sector whose flag is false reverts to its old contents.
    pub(super) fn resolve_overwrites_after_crash(&mut self, survive: &[bool]) {
        let mut survive = survive.iter();
        for (sector, kept) in core::mem::take(&mut self.overwritten) {
            if kept.dropped || !survive.next().is_some_and(|&survived| survived) {
                let start = sector * SECTOR_BYTES;
                self.bytes[start..start + kept.platter.len()].copy_from_slice(&kept.platter);
            }
        }
    }
}
