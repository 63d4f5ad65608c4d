//! An in-memory model of an LSM tree, for testing compaction pickers on real entries.
//!
//! Writes fill a memtable, flushes create level 0 runs, and compaction plans are executed on the entries. The model
//! checks that each plan is valid, that its inputs are not already being compacted, that the resulting levels are
//! consistent, and that reads still return the newest value.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use bytes::Bytes;

use super::*;
use crate::entry::NEVER_MS;
use crate::levels::{Describe, RunPlace};

/// The sizes of every key and value in the model, in bytes.
pub const KEY_BYTES: u64 = 16;
pub const VALUE_BYTES: u64 = 100;

/// One version of a key. `value` holds the write's original sequence number, which still identifies the write after
/// compaction resets `sequence` to 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Row {
    pub key: u64,
    pub sequence: Sequence,
    pub value: Option<u64>,
    pub deadline_ms: u64,
}

impl Row {
    fn bytes(&self) -> u64 {
        KEY_BYTES + self.value.map_or(0, |_| VALUE_BYTES)
    }

    fn seen(&self, now_ms: u64) -> Option<u64> {
        self.value.filter(|_| now_ms < self.deadline_ms)
    }
}

/// An in-memory SSTable: its metadata and its entries.
#[derive(Debug)]
pub struct Table {
    pub meta: Arc<TableMeta>,
    rows: Vec<Row>,
}

impl Describe for Arc<Table> {
    fn meta(&self) -> &TableMeta {
        &self.meta
    }
}

/// A compaction whose output has been computed but not yet installed.
struct Running {
    plan: CompactionPlan,
    claim: Option<RangeClaim>,
    outputs: Vec<Arc<Table>>,
    fresh: u64,
}

/// Counters for the bytes that the model has written and the compaction plans that it has run.
#[derive(Clone, Copy, Debug, Default)]
pub struct Counts {
    pub user_bytes: u64,
    pub flushed_bytes: u64,
    pub merged_bytes: u64,
    pub plans: u64,
}

/// An in-memory LSM tree that executes a picker's compaction plans.
pub struct Model {
    picker: Box<dyn Picker>,
    pub levels: Levels<Arc<Table>>,
    memtable: Vec<Row>,
    memtable_bytes: u64,
    memtable_bytes_max: u64,
    running: Vec<Running>,
    next: u64,
    pub sequence: Sequence,
    pub now_ms: u64,
    /// The open snapshot, if any: its sequence number and the rows that were visible when it was taken.
    snapshot: Option<(Sequence, BTreeMap<u64, Row>)>,
    /// The most recently written row for each key, which is what reads are expected to return.
    newest: BTreeMap<u64, Row>,
    pub counts: Counts,
    pub reasons: BTreeMap<Reason, u64>,
    samples: (f64, u64),
    /// Whether the picker may drop old data, as FIFO compaction does. If so, a read may return nothing instead of the
    /// newest value.
    pub forgets: bool,
}

pub fn key_bytes(key: u64) -> Bytes {
    Bytes::from(format!("{key:016}"))
}

fn key_number(bytes: &[u8]) -> u64 {
    core::str::from_utf8(bytes).unwrap().parse().unwrap()
}

impl Model {
    pub fn new(picker: Box<dyn Picker>, memtable_bytes_max: u64) -> Self {
        Self {
            picker,
            levels: Levels::new(),
            memtable: Vec::new(),
            memtable_bytes: 0,
            memtable_bytes_max,
            running: Vec::new(),
            next: 1,
            sequence: 0,
            now_ms: 1000,
            snapshot: None,
            newest: BTreeMap::new(),
            counts: Counts::default(),
            reasons: BTreeMap::new(),
            samples: (0.0, 0),
            forgets: false,
        }
    }

    /// Switches to another compaction picker, as if the store were reopened with different options.
    pub fn use_picker(&mut self, picker: Box<dyn Picker>) {
        self.picker = picker;
    }

    pub fn picture(&self) -> TableLevels {
        self.levels.map(|table| Arc::clone(&table.meta))
    }

    fn number(&mut self) -> u64 {
        self.next += 1;
        self.next
    }

    fn write(&mut self, key: u64, is_put: bool, deadline_ms: u64) {
        self.sequence += 1;
        let row = Row {
            key,
            sequence: self.sequence,
            value: is_put.then_some(self.sequence),
            deadline_ms,
        };
        self.counts.user_bytes += row.bytes();
        self.memtable_bytes += row.bytes();
        self.memtable.push(row);
        self.newest.insert(key, row);
    }

    pub fn put(&mut self, key: u64) {
        self.write(key, true, NEVER_MS);
    }

    pub fn put_until(&mut self, key: u64, deadline_ms: u64) {
        self.write(key, true, deadline_ms);
    }

    pub fn delete(&mut self, key: u64) {
        self.write(key, false, NEVER_MS);
    }

    pub fn take_snapshot(&mut self) {
        self.snapshot = Some((self.sequence, self.newest.clone()));
    }

    pub fn drop_snapshot(&mut self) {
        self.snapshot = None;
    }

    fn oldest_snapshot(&self) -> Sequence {
        self.snapshot.as_ref().map_or(self.sequence, |(at, _)| *at)
    }

    pub fn is_full(&self) -> bool {
        self.memtable_bytes >= self.memtable_bytes_max
    }

    /// Flushes the memtable to a new run in level 0.
    pub fn flush(&mut self) {
        if self.memtable.is_empty() {
            return;
        }
        let rows = newest_of(core::mem::take(&mut self.memtable), self.oldest_snapshot());
        self.memtable_bytes = 0;
        let run = self.number();
        let table = self.table(rows, self.now_ms);
        self.counts.flushed_bytes += table.meta.bytes;
        let place = RunPlace { level: 0, run };
        self.install(vec![(place, table)], &[]);
        self.sample();
    }

    fn table(&mut self, rows: Vec<Row>, created_ms: u64) -> Arc<Table> {
        let bytes = rows.iter().map(Row::bytes).sum();
        let mut end = key_bytes(rows.last().unwrap().key).to_vec();
        end.push(0);
        let puts = || rows.iter().filter(|row| row.value.is_some());
        let meta = TableMeta {
            id: self.number(),
            bytes,
            raw_bytes: bytes,
            entries: rows.len() as u64,
            deletes: rows.len() as u64 - puts().count() as u64,
            smallest: key_bytes(rows[0].key),
            end: end.into(),
            sequence_min: rows.iter().map(|row| row.sequence).min().unwrap(),
            sequence_max: rows.iter().map(|row| row.sequence).max().unwrap(),
            deadline_max_ms: puts().map(|row| row.deadline_ms).max().unwrap_or(0),
            created_ms,
            ..TableMeta::default()
        };
        let meta = Arc::new(meta);
        Arc::new(Table { meta, rows })
    }

    fn install(&mut self, added: Vec<(RunPlace, Arc<Table>)>, removed: &[FileId]) {
        self.levels = self.levels.apply(added, removed).unwrap();
    }

    /// Starts the next compaction that the picker proposes. Returns false if there is none.
    pub fn start(&mut self) -> bool {
        let picture = self.picture();
        let busy: BTreeSet<FileId> = (self.running.iter())
            .flat_map(|running| running.plan.files())
            .collect();
        let claims: Vec<RangeClaim> = (self.running.iter())
            .filter_map(|running| running.claim.clone())
            .collect();
        let state = PickState {
            busy: &busy,
            claims: &claims,
            now_ms: self.now_ms,
            oldest_snapshot: self.oldest_snapshot(),
        };
        let Some(plan) = self.picker.pick(&picture, &state) else {
            return false;
        };
        assert!(
            state.can_start_plan(&picture, &plan),
            "{plan:?} is not free"
        );
        self.begin(plan);
        true
    }

    fn begin(&mut self, plan: CompactionPlan) {
        let picture = self.picture();
        check_plan(&picture, &plan)
            .unwrap_or_else(|error| panic!("{error}: {plan:?}\n{}", self.levels.to_text()));
        *self.reasons.entry(plan.reason()).or_default() += 1;
        self.counts.plans += 1;
        let fresh = self.number();
        let outputs = self.merge(&plan);
        self.running.push(Running {
            claim: plan.claim(&picture),
            plan,
            outputs,
            fresh,
        });
    }

    fn merge(&mut self, plan: &CompactionPlan) -> Vec<Arc<Table>> {
        let CompactionPlan::Merge { created_ms, .. } = *plan else {
            return Vec::new();
        };
        let snapshot = self.oldest_snapshot();
        let mut older = older_tables_outside(&self.levels, plan);
        let mut cutter = Cutter::new(&self.levels, plan);
        let rows = (plan.tables(&self.levels))
            .flat_map(|(_, table)| table.rows.iter().copied())
            .collect();
        let mut outputs = Vec::new();
        let mut open: Vec<Row> = Vec::new();
        let mut open_bytes = 0;
        for mut row in newest_of(rows, snapshot) {
            let key = key_bytes(row.key);
            if row.value.is_some() && row.seen(self.now_ms).is_none() {
                row.value = None;
            }
            if row.sequence <= snapshot && !older.may_contain_key(&key) {
                if row.value.is_none() {
                    continue;
                }
                row.sequence = 0;
            }
            let next_key = open.last().is_some_and(|last| last.key != row.key);
            if next_key && cutter.ends_before(&key, Some(open_bytes)) {
                open_bytes = 0;
                outputs.push(self.table(core::mem::take(&mut open), created_ms));
            }
            open_bytes += row.bytes();
            open.push(row);
        }
        if !open.is_empty() {
            outputs.push(self.table(open, created_ms));
        }
        self.counts.merged_bytes += outputs.iter().map(|table| table.meta.bytes).sum::<u64>();
        outputs
    }

    pub fn running(&self) -> usize {
        self.running.len()
    }

    /// Finishes the running compaction at index `at` by installing its output.
    pub fn finish(&mut self, at: usize) {
        let done = self.running.swap_remove(at);
        check_plan(&self.levels, &done.plan).expect("it held when the plan started");
        let change = done
            .plan
            .to_table_change(&self.levels, done.outputs, done.fresh);
        self.install(change.added, &change.removed);
    }

    /// Runs one compaction to completion. Returns false if the picker proposes none.
    pub fn step(&mut self) -> bool {
        let started = self.start();
        if started {
            self.finish(self.running.len() - 1);
        }
        started
    }

    /// Finishes all running compactions, then runs more until the picker proposes none.
    pub fn settle(&mut self) {
        while let Some(last) = self.running.len().checked_sub(1) {
            self.finish(last);
        }
        let most = 1000 + 20 * self.levels.tables().count();
        for _ in 0..most {
            if !self.step() {
                return;
            }
        }
        panic!("no rest after {most} plans:\n{}", self.levels.to_text());
    }

    /// Runs the given `plan` to completion, like a manual compaction.
    pub fn carry_out(&mut self, plan: CompactionPlan) {
        self.begin(plan);
        self.finish(self.running.len() - 1);
    }

    fn read(&self, key: u64, snapshot: Sequence) -> Option<u64> {
        let in_memory =
            (self.memtable.iter().rev()).find(|row| row.key == key && row.sequence <= snapshot);
        if let Some(row) = in_memory {
            return row.seen(self.now_ms);
        }
        let bytes = key_bytes(key);
        for run in self.levels.runs() {
            let Some(table) = run.table_for(&bytes) else {
                continue;
            };
            let at = table.rows.partition_point(|row| {
                row.key < key || (row.key == key && row.sequence > snapshot)
            });
            if let Some(row) = table.rows.get(at).filter(|row| row.key == key) {
                return row.seen(self.now_ms);
            }
        }
        None
    }

    /// Asserts that every key reads back its expected value, both at the latest sequence number and at the open
    /// snapshot.
    pub fn check_reads(&self) {
        for (key, row) in &self.newest {
            let found = self.read(*key, self.sequence);
            let right = found == row.seen(self.now_ms) || (self.forgets && found.is_none());
            assert!(
                right,
                "key {key} is {found:?}, written was {row:?}\n{}",
                self.levels.to_text()
            );
        }
        if let Some((at, seen)) = &self.snapshot {
            for (key, row) in seen {
                let found = self.read(*key, *at);
                let right = found == row.seen(self.now_ms) || (self.forgets && found.is_none());
                assert!(right, "key {key} at {at} is {found:?}, was {row:?}");
            }
        }
    }

    /// Returns the bytes written by flushes and compactions per byte of user data. WAL writes are not counted.
    pub fn write_amplification(&self) -> f64 {
        (self.counts.flushed_bytes + self.counts.merged_bytes) as f64
            / self.counts.user_bytes as f64
    }

    /// Returns the total SSTable size divided by the size of the live data.
    pub fn space_amplification(&self) -> f64 {
        let live: u64 = (self.newest.values())
            .filter(|row| row.seen(self.now_ms).is_some())
            .map(Row::bytes)
            .sum();
        self.levels.bytes_total() as f64 / live as f64
    }

    /// Returns the average number of runs whose key range contains a given key. The model samples this after each
    /// flush.
    pub fn runs_per_read(&self) -> f64 {
        self.samples.0 / self.samples.1 as f64
    }

    fn sample(&mut self) {
        let keys: Vec<u64> = (self.newest.keys().copied())
            .step_by(self.newest.len().div_ceil(16))
            .collect();
        for &key in &keys {
            let key = key_bytes(key);
            let spans = self
                .levels
                .runs()
                .iter()
                .filter(|run| run.table_for(&key).is_some());
            self.samples.0 += spans.count() as f64 / keys.len() as f64;
        }
        self.samples.1 += 1;
    }

    /// Returns the keys of all entries stored in `level`.
    pub fn keys(&self, level: u8) -> Vec<u64> {
        let tables = self.levels.level(level).iter().flat_map(|run| run.tables());
        tables
            .flat_map(|table| {
                assert_eq!(key_number(&table.meta.smallest), table.rows[0].key);
                table.rows.iter().map(|row| row.key)
            })
            .collect()
    }
}

/// Sorts `rows` and removes the overwritten versions that no reader at `snapshot` or later can see.
fn newest_of(mut rows: Vec<Row>, snapshot: Sequence) -> Vec<Row> {
    rows.sort_by_key(|row| (row.key, core::cmp::Reverse(row.sequence)));
    let mut hidden: Option<u64> = None;
    rows.retain(|row| {
        let keep = hidden != Some(row.key);
        if row.sequence <= snapshot {
            hidden = Some(row.key);
        }
        keep
    });
    rows
}
