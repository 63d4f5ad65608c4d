//! Decides where a compaction splits its output into separate SSTables.

use bytes::Bytes;

use crate::compact::CompactionPlan;
use crate::levels::{Describe, LEVELS_MAX, Levels};

/// Decides when a compaction should finish its current output SSTable and start a new one. As in LevelDB, an SSTable
/// ends when it reaches its target size or overlaps too much of the level below the output level, which would make it
/// expensive to compact later.
#[derive(Clone, Debug)]
pub struct Cutter {
    /// The end key and size of each grandparent SSTable (one in the level below the output level) that overlaps the
    /// compaction, sorted by end key.
    below: Vec<(Bytes, u64)>,
    /// The index in `below` of the first SSTable that ends after the most recent key.
    at: usize,
    /// The total size, in bytes, of the SSTables in `below` that end within the key range of the current output
    /// SSTable.
    passed_bytes: u64,
    overlap_bytes_max: u64,
    table_bytes_max: u64,
    begun: bool,
}

impl Cutter {
    /// Creates a `Cutter` for the output of `plan`. If `plan` is a move or a drop, the cutter never splits.
    #[must_use]
    pub fn new<T: Describe>(levels: &Levels<T>, plan: &CompactionPlan) -> Self {
        let mut cutter = Self {
            below: Vec::new(),
            at: 0,
            passed_bytes: 0,
            overlap_bytes_max: u64::MAX,
            table_bytes_max: u64::MAX,
            begun: false,
        };
        let CompactionPlan::Merge {
            target_level,
            overlap_bytes_max,
            table_bytes_max,
            ..
        } = plan
        else {
            return cutter;
        };
        cutter.table_bytes_max = *table_bytes_max;
        let level = target_level.saturating_add(1);
        let span = plan.span(levels);
        if usize::from(level) < LEVELS_MAX
            && let Some((from, to)) = span
        {
            cutter.overlap_bytes_max = *overlap_bytes_max;
            for run in levels.level(level) {
                for table in run.touching(&from, Some(&to)) {
                    let meta = table.meta();
                    cutter.below.push((meta.end.clone(), meta.bytes));
                }
            }
            cutter.below.sort();
        }
        cutter
    }

    /// Returns whether the current output SSTable should be finished before `key` is added. Keys must be passed in
    /// ascending order. `open_bytes` is the SSTable's size so far; if it is `None`, no SSTable is open and the result
    /// is false.
    pub fn ends_before(&mut self, key: &[u8], open_bytes: Option<u64>) -> bool {
        while let Some((end, bytes)) = self.below.get(self.at)
            && end.as_ref() <= key
        {
            if self.begun {
                self.passed_bytes = self.passed_bytes.saturating_add(*bytes);
            }
            self.at += 1;
        }
        self.begun = true;
        let far = self.passed_bytes > self.overlap_bytes_max;
        let ends = open_bytes.is_some_and(|bytes| far || bytes >= self.table_bytes_max);
        if far || ends {
            self.passed_bytes = 0;
        }
        ends
    }
}
