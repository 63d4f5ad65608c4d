//! Decides which unsynced changes on a [`MemoryDisk`](super::MemoryDisk) survive a simulated power failure.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex};

use super::folder::{MemoryFolder, NameChange, NameTable, SharedFolder, SharedInode};
use super::inode::{Inode, PageSurvival};
use super::lock;
use crate::base::rng::Rng;

/// The maximum number of bytes that an [`Unsynced::Random`] crash garbles at the end of a partly written page.
const GARBLED_BYTES_MAX: u64 = 8;
/// The probability that an [`Unsynced::Random`] crash keeps a file's length beyond its last surviving byte, with zeros
/// in place of the lost data.
const LENGTH_SURVIVES: f64 = 0.25;

/// The settings for a simulated power failure. They control the fate of changes that
/// [`File::sync`](crate::vfs::File::sync) and [`Vfs::sync_dir`](crate::vfs::Vfs::sync_dir) have not yet made durable.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Crash {
    /// How much unsynced file data survives.
    pub unsynced: Unsynced,
    /// Which unsynced directory changes survive.
    pub names: Names,
}

/// How much unsynced file data survives a simulated crash.
///
/// The OS writes 4 KiB pages in any order, within and across files, so a later page may survive while an earlier one is
/// lost. A lost page reverts to its old contents, or to zeros if the file had grown. A page may also survive in part: a
/// prefix of the bytes appended to it, or some of its overwritten 512-byte sectors.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unsynced {
    /// This percentage of each file's appended bytes survives, as does the same percentage of its overwritten sectors.
    /// Pages are chosen at random, and one may survive in part to make the total exact.
    ///
    /// A truncation survives with the same probability. Values above 100 are treated as 100. Data dropped by a failed
    /// fsync is always lost.
    Percent(u8),
    /// Each page randomly survives in full, in part or not at all, and the last few bytes of a partial page may be
    /// garbled. Each truncation, and each page dropped by a failed fsync, survives with probability 0.5.
    Random,
}

/// Which unsynced directory changes (creates, links, removes and renames) survive a simulated crash. Each change is
/// atomic.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Names {
    /// All unsynced directory changes are lost.
    Lost,
    /// All unsynced directory changes survive.
    Kept,
    /// A random prefix of each directory's changes survives, as on a journaling file system.
    Ordered,
    /// A random subset of each directory's changes survives, except that a change is lost if an earlier change to the
    /// same name was lost. This is the weakest behavior that POSIX allows.
    Reordered,
}

impl Names {
    fn choose_surviving_changes(self, pending: Vec<NameChange>, rng: &mut Rng) -> Vec<NameChange> {
        match self {
            Self::Lost => Vec::new(),
            Self::Kept => pending,
            Self::Ordered => {
                let kept = rng.below(pending.len() as u64 + 1) as usize;
                pending.into_iter().take(kept).collect()
            }
            Self::Reordered => {
                let mut stale = BTreeSet::new();
                let survives = |change: &NameChange| {
                    let names = change.affected_names();
                    let lost = rng.chance(0.5) || names.iter().any(|name| stale.contains(*name));
                    if lost {
                        stale.extend(names.into_iter().map(str::to_owned));
                    }
                    !lost
                };
                let mut kept = pending;
                kept.retain(survives);
                kept
            }
        }
    }
}

/// Computes the disk's state after a simulated crash. A file with several hard links is processed only once.
pub(super) struct CrashRecovery<'a> {
    crash: Crash,
    rng: &'a mut Rng,
    /// The files that survived, keyed by the address of their inode before the crash.
    files: BTreeMap<usize, SharedInode>,
}

impl<'a> CrashRecovery<'a> {
    pub(super) fn new(crash: Crash, rng: &'a mut Rng) -> Self {
        Self {
            crash,
            rng,
            files: BTreeMap::new(),
        }
    }

    /// Returns the state of `folder` after the crash, including its files and subdirectories.
    pub(super) fn recover_folder_tree(&mut self, folder: &mut MemoryFolder) -> MemoryFolder {
        let pending = core::mem::take(&mut folder.pending);
        for change in self.crash.names.choose_surviving_changes(pending, self.rng) {
            change.apply(&mut folder.durable);
        }
        let before = core::mem::take(&mut folder.durable);
        let files = before.files.into_iter();
        let files = files.map(|(name, file)| (name, self.recover_file(&file)));
        let files: BTreeMap<_, _> = files.collect();
        let folders = before.folders.into_iter();
        let folders = folders.map(|(name, inner)| (name, self.recover_shared_folder(&inner)));
        MemoryFolder::with_durable_entries(NameTable {
            files,
            folders: folders.collect(),
        })
    }

    fn recover_shared_folder(&mut self, folder: &SharedFolder) -> SharedFolder {
        Arc::new(Mutex::new(self.recover_folder_tree(&mut lock(folder))))
    }

    fn recover_file(&mut self, file: &SharedInode) -> SharedInode {
        let address = Arc::as_ptr(file).addr();
        if let Some(survivor) = self.files.get(&address) {
            lock(survivor).add_hard_link();
            return Arc::clone(survivor);
        }
        let before = core::mem::take(&mut *lock(file));
        let mut after = before.after_crash(self.crash.unsynced, self.rng);
        after.add_hard_link();
        let survivor = Arc::new(Mutex::new(after));
        self.files.insert(address, Arc::clone(&survivor));
        survivor
    }

    /// Returns the total size of the files that survived the crash, in bytes.
    pub(super) fn surviving_bytes(&self) -> u64 {
        self.files.values().map(|file| lock(file).len()).sum()
    }
}

impl Unsynced {
    /// Randomly decides whether the crash reverts an unsynced truncation.
    pub(super) fn should_undo_truncation(self, rng: &mut Rng) -> bool {
        match self {
            Self::Percent(kept) => !rng.chance(f64::from(kept.min(100)) / 100.0),
            Self::Random => rng.chance(0.5),
        }
    }

    /// Randomly decides how much appended data survives in each page. `pages` gives the number of unsynced bytes in
    /// each one.
    pub(super) fn choose_surviving_appends(
        self,
        pages: &[usize],
        rng: &mut Rng,
    ) -> Vec<PageSurvival> {
        match self {
            Self::Percent(percent) => choose_random_bytes_per_page(pages, percent, rng)
                .into_iter()
                .map(|kept| PageSurvival { kept, garbled: 0 })
                .collect(),
            Self::Random => pages
                .iter()
                .map(|&bytes| match rng.below(4) {
                    0 => PageSurvival::default(),
                    1 => PageSurvival {
                        kept: bytes,
                        garbled: 0,
                    },
                    _ => {
                        let kept = rng.between(0, bytes as u64);
                        let garbled = rng.below(GARBLED_BYTES_MAX + 1).min(kept);
                        PageSurvival {
                            kept: kept as usize,
                            garbled: garbled as usize,
                        }
                    }
                })
                .collect(),
        }
    }

    /// Randomly decides which overwritten sectors survive, and returns one flag per sector. `pages` gives the number of
    /// overwritten sectors in each page.
    pub(super) fn choose_surviving_sectors(self, pages: &[usize], rng: &mut Rng) -> Vec<bool> {
        let kept: Vec<usize> = match self {
            Self::Percent(percent) => choose_random_bytes_per_page(pages, percent, rng),
            Self::Random => pages
                .iter()
                .map(|&sectors| match rng.below(4) {
                    0 => 0,
                    1 => sectors,
                    _ => rng.index(sectors + 1),
                })
                .collect(),
        };
        let mut survive = Vec::new();
        for (&sectors, kept) in pages.iter().zip(kept) {
            let first = survive.len();
            survive.extend((0..sectors).map(|sector| sector < kept));
            shuffle(&mut survive[first..], rng);
        }
        survive
    }
}

/// Selects `percent` percent of the sum of `pages`, taking from the pages in random order. Returns the amount taken
/// from each page.
fn choose_random_bytes_per_page(pages: &[usize], percent: u8, rng: &mut Rng) -> Vec<usize> {
    let all: usize = pages.iter().sum();
    let mut left = all * usize::from(percent.min(100)) / 100;
    let mut order: Vec<usize> = (0..pages.len()).collect();
    shuffle(&mut order, rng);
    let mut shares = vec![0; pages.len()];
    for page in order {
        shares[page] = pages[page].min(left);
        left -= shares[page];
    }
    shares
}

fn shuffle<T>(items: &mut [T], rng: &mut Rng) {
    for last in (1..items.len()).rev() {
        items.swap(last, rng.index(last + 1));
    }
}

impl Inode {
    /// Returns the file as it is after a crash. All of its remaining contents are durable.
    fn after_crash(self, unsynced: Unsynced, rng: &mut Rng) -> Self {
        let mut after = self;
        after.resolve_dropped_pages(|| unsynced == Unsynced::Random && rng.chance(0.5));
        if after.has_unsynced_truncation() && unsynced.should_undo_truncation(rng) {
            after.undo_truncation();
        } else {
            let pages = after.unsynced_bytes_per_page();
            let left = unsynced.choose_surviving_appends(&pages, rng);
            let lost = trailing_bytes_lost(&pages, &left);
            let longer = match unsynced {
                Unsynced::Random if rng.chance(LENGTH_SURVIVES) => rng.index(lost + 1),
                _ => 0,
            };
            after.resolve_appends_after_crash(&left, longer, || rng.next_u64() as u8);
        }
        let survive = unsynced.choose_surviving_sectors(&after.overwritten_sectors_per_page(), rng);
        after.resolve_overwrites_after_crash(&survive);
        Self::with_durable_contents(after.into_bytes())
    }
}

/// Returns the number of appended bytes that were lost after the last surviving byte.
fn trailing_bytes_lost(pages: &[usize], left: &[PageSurvival]) -> usize {
    let mut lost = 0;
    for (bytes, left) in pages.iter().zip(left).rev() {
        lost += bytes - left.kept;
        if left.kept > 0 {
            break;
        }
    }
    lost
}
