//! The layout of the LSM tree: its SSTables, grouped into sorted runs and levels, in the order that lookups search
//! them.
//!
//! ```text
//!             newest
//!  level 0    run 14  [a....................z]                    one run per flushed memtable
//!             run 11  [b.................x]
//!  level 1    run  9  [a...c] [d.....k]  [m....q] [r..z]          a run: non-overlapping SSTables in key order
//!  level 2    run  4  [a..b][c..d][e..h][i....m][n...p][q...z]
//!             oldest
//! ```
//!
//! A [`Levels`] is one immutable version of this layout. [`apply`](Levels::apply) creates the next version, which
//! shares all unchanged runs, so a reader can keep using the version it started with.
//!
//! [`apply`](Levels::apply) checks these invariants:
//! - There are at most [`LEVELS_MAX`] levels. Run IDs are unique within a level, and a higher ID means a newer run.
//! - The SSTables of a run are sorted, and their half-open key ranges don't overlap.
//! - Each file appears only once.
//!
//! Reads depend on one more invariant: **for any key, the version in a newer run is newer than the version in an older
//! run.** Lookups search from level 0 downward, and by descending run ID within a level. A point lookup can therefore
//! stop at the first run that has a version visible to its snapshot. Flushes preserve this invariant because memtables
//! are flushed in order. Compactions preserve it because no plan moves an SSTable past another one that overlaps it
//! ([`compact::check_plan`](crate::compact::check_plan)).
//!
//! See [`run`] for how a run is laid out for fast searches.

pub mod run;
mod text;

#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::describe::{FileId, RunId, TableMeta};
use crate::{Error, Result};

pub use run::SortedRun;

/// The maximum number of levels in a store, including level 0.
pub const LEVELS_MAX: usize = 7;

/// A type that refers to an SSTable and can provide its metadata.
pub trait Describe {
    /// Returns the SSTable's metadata.
    fn meta(&self) -> &TableMeta;
}

impl Describe for Arc<TableMeta> {
    fn meta(&self) -> &TableMeta {
        self
    }
}

/// The position of a sorted run in the LSM tree: its level and run ID.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct RunPlace {
    /// The level number, starting at 0.
    pub level: u8,
    /// The ID of the sorted run within the level.
    pub run: RunId,
}

impl RunPlace {
    /// Returns whether the run at this position holds newer data than the run at `other`, and so is searched first.
    #[must_use]
    pub fn is_newer_than(self, other: Self) -> bool {
        (self.level, other.run) < (other.level, self.run)
    }
}

/// An immutable version of the LSM tree's layout. Each SSTable is represented by a `T`, such as its metadata or an open
/// handle.
#[derive(Debug, PartialEq, Eq)]
pub struct Levels<T> {
    /// All sorted runs in lookup order, newest first.
    runs: Vec<Arc<SortedRun<T>>>,
    /// The index in `runs` of each level's first run, followed by the total number of runs.
    starts: [usize; LEVELS_MAX + 1],
}

impl<T> Clone for Levels<T> {
    fn clone(&self) -> Self {
        Self {
            runs: self.runs.clone(),
            starts: self.starts,
        }
    }
}

impl<T> Default for Levels<T> {
    fn default() -> Self {
        Self::new()
    }
}

impl<T> Levels<T> {
    /// Creates an empty layout with no SSTables.
    #[must_use]
    pub fn new() -> Self {
        Self {
            runs: Vec::new(),
            starts: [0; LEVELS_MAX + 1],
        }
    }

    /// Returns all sorted runs in lookup order, newest first.
    #[inline]
    #[must_use]
    pub fn runs(&self) -> &[Arc<SortedRun<T>>] {
        &self.runs
    }

    /// Returns the sorted runs in `level`, newest first. The slice is empty if the level doesn't exist.
    #[must_use]
    pub fn level(&self, level: u8) -> &[Arc<SortedRun<T>>] {
        let level = usize::from(level);
        if level >= LEVELS_MAX {
            return &[];
        }
        &self.runs[self.starts[level]..self.starts[level + 1]]
    }

    /// Returns the sorted run at `place`, if there is one.
    #[must_use]
    pub fn run(&self, place: RunPlace) -> Option<&Arc<SortedRun<T>>> {
        self.level(place.level)
            .iter()
            .find(|run| run.id() == place.run)
    }

    /// Returns every SSTable with its level and run ID, starting with the newest run.
    pub fn tables(&self) -> impl Iterator<Item = (RunPlace, &T)> {
        self.runs
            .iter()
            .flat_map(|run| run.tables().iter().map(|table| (run.place(), table)))
    }

    /// Returns the SSTable with file ID `id`, along with its level and run ID.
    #[must_use]
    pub fn find(&self, id: FileId) -> Option<(RunPlace, &T)> {
        self.runs.iter().find_map(|run| {
            let at = run.ids().iter().position(|&other| other == id)?;
            Some((run.place(), &run.tables()[at]))
        })
    }

    /// Returns the SSTables that overlap the key range `from..to`, newest run first. If `to` is `None`, the range has
    /// no upper bound.
    pub fn touching<'a>(
        &'a self,
        from: &'a [u8],
        to: Option<&'a [u8]>,
    ) -> impl Iterator<Item = (RunPlace, &'a T)> {
        self.runs.iter().flat_map(move |run| {
            run.touching(from, to)
                .iter()
                .map(|table| (run.place(), table))
        })
    }

    /// Returns whether the tree has no SSTables.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.runs.is_empty()
    }

    /// Returns the total size of the SSTable files in `level`, in bytes.
    #[must_use]
    pub fn bytes(&self, level: u8) -> u64 {
        self.level(level).iter().map(|run| run.bytes()).sum()
    }

    /// Returns the number of entries in `level`, including tombstones.
    #[must_use]
    pub fn entries(&self, level: u8) -> u64 {
        self.level(level).iter().map(|run| run.entries()).sum()
    }

    /// Returns the total size of all SSTable files, in bytes.
    #[must_use]
    pub fn bytes_total(&self) -> u64 {
        self.runs.iter().map(|run| run.bytes()).sum()
    }

    /// Returns the deepest level that contains an SSTable, or `None` if the tree is empty.
    #[must_use]
    pub fn deepest(&self) -> Option<u8> {
        self.runs.last().map(|run| run.level())
    }

    /// Returns the same layout with each SSTable converted by `hold`, for example from metadata to an open handle.
    #[must_use]
    pub fn map<U>(&self, mut hold: impl FnMut(&T) -> U) -> Levels<U> {
        Levels {
            runs: (self.runs.iter())
                .map(|run| Arc::new(run.map_tables(&mut hold)))
                .collect(),
            starts: self.starts,
        }
    }
}

impl<T: Describe + Clone> Levels<T> {
    /// Returns the next version of the layout, which drops the `removed` files and then inserts the `added` ones. To
    /// move an SSTable, list it in both. If `added` refers to a run that doesn't exist, the run is created and ordered
    /// by its ID.
    ///
    /// # Errors
    /// Returns [`Error::Corruption`] if a removed file is missing, an added file is already present, either list has a
    /// duplicate, a level is out of range, or SSTables in one run overlap. `self` is never modified.
    pub fn apply(&self, added: Vec<(RunPlace, T)>, removed: &[FileId]) -> Result<Self> {
        let mut gone = BTreeSet::new();
        for &id in removed {
            if !gone.insert(id) {
                return Err(Error::corruption(format!(
                    "SSTable {id} is removed twice in one manifest edit"
                )));
            }
        }
        let leaves = gone.clone();
        let mut joining: BTreeMap<(u8, core::cmp::Reverse<RunId>), Vec<T>> = BTreeMap::new();
        let mut ids_joining = BTreeSet::new();
        for (place, table) in added {
            let id = table.meta().id;
            if usize::from(place.level) >= LEVELS_MAX {
                return Err(Error::corruption(format!(
                    "SSTable {id} is added to level {}, but the last level is {}",
                    place.level,
                    LEVELS_MAX - 1
                )));
            }
            if !ids_joining.insert(id) {
                return Err(Error::corruption(format!(
                    "SSTable {id} is added twice in one manifest edit"
                )));
            }
            let key = (place.level, core::cmp::Reverse(place.run));
            joining.entry(key).or_default().push(table);
        }

        let mut runs = Vec::with_capacity(self.runs.len() + joining.len());
        for run in &self.runs {
            let place = run.place();
            let mut leaving = 0;
            for id in run.ids() {
                if gone.remove(id) {
                    leaving += 1;
                } else if ids_joining.contains(id) {
                    return Err(Error::corruption(format!(
                        "cannot add SSTable {id}: it is already in the LSM tree"
                    )));
                }
            }
            let mut tables = joining
                .remove(&(place.level, core::cmp::Reverse(place.run)))
                .unwrap_or_default();
            if leaving == 0 && tables.is_empty() {
                runs.push(Arc::clone(run));
                continue;
            }
            tables.extend(
                (run.ids().iter().zip(run.tables()))
                    .filter(|(id, _)| !leaves.contains(id))
                    .map(|(_, table)| table.clone()),
            );
            if !tables.is_empty() {
                runs.push(Arc::new(SortedRun::new(place, tables)?));
            }
        }
        if let Some(id) = gone.first() {
            return Err(Error::corruption(format!(
                "cannot remove SSTable {id}: it is not in the LSM tree"
            )));
        }
        for ((level, core::cmp::Reverse(run)), tables) in joining {
            runs.push(Arc::new(SortedRun::new(RunPlace { level, run }, tables)?));
        }
        runs.sort_by_key(|run| (run.level(), core::cmp::Reverse(run.id())));
        Ok(Self::from_sorted_runs(runs))
    }

    fn from_sorted_runs(runs: Vec<Arc<SortedRun<T>>>) -> Self {
        let mut starts = [0; LEVELS_MAX + 1];
        for (level, start) in starts.iter_mut().enumerate() {
            *start = runs.partition_point(|run| usize::from(run.level()) < level);
        }
        Self { runs, starts }
    }

    /// Formats the layout for an 80-column terminal, with one line for each level and two lines for each sorted run.
    #[must_use]
    pub fn to_text(&self) -> String {
        text::format_levels(self)
    }
}
