//! Applies each operation of a test history to both a real store and a sorted map, and compares the results.

use core::ops::Bound;
use std::sync::Arc;

use kvorum::Error;
use kvorum::base::time::Wall;
use kvorum::storage::{
    Clock, Condition, Durability, ManualClock, Options, Range, Snapshot, Step, Store, WriteBatch,
};
use kvorum::vfs::{MemoryDisk, Vfs};

use super::range::{ModelRange, Place};
use super::{Edit, KEYS, Limit, Move, Op, Wish, key, value};
use crate::store_support::{Change, Model, Pairs, batch, content, difference};

/// A store under test, paired with the reference model that it must match.
pub struct StoreHarness {
    options: Options,
    disk: MemoryDisk,
    clock: Arc<ManualClock>,
    pub now_ms: u64,
    store: Option<Store>,
    pub model: Model,
    snapshots: Vec<(Snapshot, Model)>,
    range: Option<(Range, ModelRange)>,
    checkpoints: u32,
}

fn inside(pairs: Pairs, from: &Bound<Vec<u8>>, to: &Bound<Vec<u8>>) -> Pairs {
    let after = |key: &Vec<u8>| match from {
        Bound::Unbounded => true,
        Bound::Included(from) => key >= from,
        Bound::Excluded(from) => key > from,
    };
    let before = |key: &Vec<u8>| match to {
        Bound::Unbounded => true,
        Bound::Included(to) => key <= to,
        Bound::Excluded(to) => key < to,
    };
    pairs
        .into_iter()
        .filter(|(key, _)| after(key) && before(key))
        .collect()
}

fn bound(limit: Limit) -> Bound<Vec<u8>> {
    match limit {
        Limit::Unbounded => Bound::Unbounded,
        Limit::Included(number) => Bound::Included(key(number)),
        Limit::Excluded(number) => Bound::Excluded(key(number)),
    }
}

fn borrowed(bound: &Bound<Vec<u8>>) -> Bound<&[u8]> {
    bound.as_ref().map(Vec::as_slice)
}

impl StoreHarness {
    pub fn new(mut options: Options) -> Self {
        let clock = Arc::new(ManualClock::default());
        options.clock = Arc::clone(&clock) as Arc<dyn Clock>;
        let disk = MemoryDisk::new();
        let store = Store::open(Arc::new(disk.clone()), options.clone()).unwrap();
        Self {
            options,
            disk,
            clock,
            now_ms: 0,
            store: Some(store),
            model: Model::default(),
            snapshots: Vec::new(),
            range: None,
            checkpoints: 0,
        }
    }

    pub fn store(&self) -> &Store {
        self.store.as_ref().unwrap()
    }

    fn changes(&self, edits: &[Edit]) -> Vec<Change> {
        let change = |edit: &Edit| match *edit {
            Edit::Put(k, v, size) => Change::Put(key(k), value(v, size)),
            Edit::PutUntil(k, v, size, after_ms) => {
                Change::PutUntil(key(k), value(v, size), self.now_ms + u64::from(after_ms))
            }
            Edit::Delete(k) => Change::Delete(key(k)),
            Edit::DeleteRange(from, to) => {
                let (from, to) = (key(from), key(to));
                Change::DeleteRange(from.clone().min(to.clone()), from.max(to))
            }
        };
        edits.iter().map(change).collect()
    }

    fn written(&mut self, changes: &[Change], outcome: Result<u64, Error>) -> Result<(), String> {
        self.model.apply(changes);
        same(outcome, &Ok(self.model.sequence))
    }

    /// Returns an open snapshot and its model, chosen by `number` modulo the snapshot count. Returns `None` if no
    /// snapshot is open.
    fn snapshot(&self, number: u8) -> Option<&(Snapshot, Model)> {
        self.snapshots
            .get(usize::from(number) % self.snapshots.len().max(1))
    }

    fn scan(
        &self,
        range: Result<Range, Error>,
        wanted: Pairs,
        backward: bool,
    ) -> Result<(), String> {
        let mut range = range.map_err(text)?;
        let mut found = Vec::new();
        loop {
            let pair = if backward { range.prev() } else { range.next() };
            let Some((key, value)) = pair.map_err(text)? else {
                break;
            };
            found.push((key.to_vec(), value.to_vec()));
        }
        if backward {
            found.reverse();
        }
        let wanted: Vec<_> = wanted.into_iter().collect();
        if found == wanted {
            return Ok(());
        }
        let (found, wanted) = (found.into_iter().collect(), wanted.into_iter().collect());
        Err(format!("a scan: {}", difference(&found, &wanted)))
    }

    pub fn apply(&mut self, op: &Op) -> Result<(), String> {
        let now_ms = self.now_ms;
        match op {
            Op::Write(edits, durability) => {
                let changes = self.changes(edits);
                let durability = match durability {
                    0 => Durability::Memory,
                    1 => Durability::Os,
                    _ => Durability::Fsync,
                };
                let outcome = self.store().write(&batch(&changes), durability);
                self.written(&changes, outcome)
            }
            Op::WriteIf(wishes, edits) => self.write_if(wishes, edits),
            Op::Get(k) => {
                let wanted = self.model.get(&key(*k), now_ms);
                same(
                    self.store().get(&key(*k)).map(|v| v.map(Vec::from)),
                    &Ok(wanted.map(<[u8]>::to_vec)),
                )
            }
            Op::GetAt(number, k) => {
                let Some((snapshot, model)) = self.snapshot(*number) else {
                    return Ok(());
                };
                let wanted = model.get(&key(*k), now_ms).map(<[u8]>::to_vec);
                same(
                    self.store()
                        .get_at(snapshot, &key(*k))
                        .map(|v| v.map(Vec::from)),
                    &Ok(wanted),
                )
            }
            Op::MultiGet(numbers) => {
                let keys: Vec<_> = numbers.iter().copied().map(key).collect();
                let found = self.store().multi_get(&keys).map_err(text)?;
                let wanted: Vec<_> = keys.iter().map(|key| self.model.get(key, now_ms)).collect();
                let found: Vec<_> = found.iter().map(Option::as_deref).collect();
                same(Ok(found), &Ok(wanted))
            }
            Op::Scan(from, to) | Op::ScanBackward(from, to) => {
                let (from, to) = (bound(*from), bound(*to));
                let wanted = inside(self.model.live(now_ms), &from, &to);
                let range = self.store().range(borrowed(&from), borrowed(&to));
                self.scan(range, wanted, matches!(op, Op::ScanBackward(..)))
            }
            Op::ScanAt(number, from, to) => {
                let Some((snapshot, model)) = self.snapshot(*number) else {
                    return Ok(());
                };
                let (from, to) = (bound(*from), bound(*to));
                let wanted = inside(model.live(now_ms), &from, &to);
                let range = self
                    .store()
                    .range_at(snapshot, borrowed(&from), borrowed(&to));
                self.scan(range, wanted, false)
            }
            Op::Prefix(prefix) => {
                let mut wanted = self.model.live(now_ms);
                wanted.retain(|key, _| key.starts_with(prefix));
                self.scan(self.store().prefix(prefix), wanted, false)
            }
            Op::OpenRange(from, to, at) => {
                let (from, to) = (bound(*from), bound(*to));
                let (range, live) = match at.and_then(|at| self.snapshot(at)) {
                    Some((snapshot, model)) => (
                        self.store()
                            .range_at(snapshot, borrowed(&from), borrowed(&to)),
                        model.live(now_ms),
                    ),
                    None => (
                        self.store().range(borrowed(&from), borrowed(&to)),
                        self.model.live(now_ms),
                    ),
                };
                let model = ModelRange {
                    pairs: inside(live, &from, &to).into_iter().collect(),
                    place: Place::Unplaced,
                };
                self.range = Some((range.map_err(text)?, model));
                Ok(())
            }
            Op::MoveRange(moves) => self.move_range(moves),
            Op::Snapshot => {
                let snapshot = self.store().snapshot().map_err(text)?;
                same(Ok(snapshot.sequence()), &Ok(self.model.sequence))?;
                self.snapshots.push((snapshot, self.model.clone()));
                Ok(())
            }
            Op::DropSnapshot(number) => {
                if !self.snapshots.is_empty() {
                    let index = usize::from(*number) % self.snapshots.len();
                    self.snapshots.remove(index);
                }
                Ok(())
            }
            Op::Step(budget) => self
                .store()
                .step(u64::from(*budget))
                .map(|_| ())
                .map_err(text),
            Op::Settle => {
                self.store().settle().map_err(text)?;
                same(self.store().step(1), &Ok(Step::Idle))
            }
            Op::Sync => self.store().sync().map_err(text),
            Op::Flush => {
                self.store().flush().map_err(text)?;
                same(Ok(self.store().stats().memtable_entries), &Ok(0))
            }
            Op::Compact(from, to) => {
                let (from, to) = (key(*from), key(*to));
                self.store().compact(&from, Some(&to)).map_err(text)
            }
            Op::CompactInSteps(budget, steps) => {
                let mut left = *steps;
                let outcome = self
                    .store()
                    .compact_stepwise(b"", None, u64::from(*budget), |_| {
                        left = left.saturating_sub(1);
                        left > 0
                    });
                outcome.map(|_| ()).map_err(text)
            }
            Op::Checkpoint => self.checkpoint(),
            Op::Reopen(closed) => self.reopen(*closed),
            Op::Advance(ms) => {
                self.now_ms += u64::from(*ms);
                self.clock.set(Wall(self.now_ms));
                Ok(())
            }
            Op::Verify => {
                let report = self.store().verify(|_, _| true).map_err(text)?;
                same(Ok(report.damage), &Ok(Vec::new()))
            }
        }
    }

    fn write_if(&mut self, wishes: &[Wish], edits: &[Edit]) -> Result<(), String> {
        let mut holds = true;
        let mut conditions = Vec::new();
        for wish in wishes {
            let value = |k: u8| self.model.get(&key(k), self.now_ms);
            let (condition, held) = match *wish {
                Wish::Absent(k) => (Condition::Absent(key(k).into()), value(k).is_none()),
                Wish::Present(k) => (Condition::Present(key(k).into()), value(k).is_some()),
                Wish::Equals(k, true) => {
                    let wanted = value(k).unwrap_or_default().to_vec();
                    (
                        Condition::Equals(key(k).into(), wanted.into()),
                        value(k).is_some(),
                    )
                }
                Wish::Equals(k, false) => (
                    Condition::Equals(key(k).into(), "no such value".into()),
                    false,
                ),
            };
            conditions.push(condition);
            holds &= held;
        }
        let changes = self.changes(edits);
        let outcome = self
            .store()
            .write_if(&conditions, &batch(&changes), Durability::Fsync);
        if holds {
            return self.written(&changes, outcome);
        }
        match outcome {
            Err(Error::Conflict { .. }) => Ok(()),
            other => Err(format!("{other:?} where a condition does not hold")),
        }
    }

    fn move_range(&mut self, moves: &[Move]) -> Result<(), String> {
        let Some((range, model)) = &mut self.range else {
            return Ok(());
        };
        for motion in moves {
            let (found, wanted) = match motion {
                Move::Next => (range.next().map_err(text)?, model.next()),
                Move::Prev => (range.prev().map_err(text)?, model.prev()),
                Move::Seek(k) => {
                    range.seek(&key(*k));
                    model.place = Place::Gap(key(*k));
                    continue;
                }
            };
            let wanted = wanted.map(|(key, value)| (key.as_slice(), value.as_slice()));
            if found != wanted {
                return Err(format!("{motion:?} gives {found:?} instead of {wanted:?}"));
            }
        }
        Ok(())
    }

    fn checkpoint(&mut self) -> Result<(), String> {
        self.checkpoints += 1;
        let folder = format!("copy{}", self.checkpoints);
        self.store().checkpoint(&folder).map_err(text)?;
        let inner: Arc<dyn Vfs> = self.disk.folder(&folder).map_err(text)?;
        let copy = Store::open(inner, self.options.clone()).map_err(text)?;
        let wanted = self.model.live(self.now_ms);
        let found = content(&copy).map_err(text)?;
        if found != wanted {
            return Err(format!("the checkpoint: {}", difference(&found, &wanted)));
        }
        same(Ok(copy.visible_sequence()), &Ok(self.model.sequence))
    }

    fn reopen(&mut self, closed: bool) -> Result<(), String> {
        self.snapshots.clear();
        self.range = None;
        if closed {
            self.store().close().map_err(text)?;
        } else {
            self.store().sync().map_err(text)?;
        }
        self.store = None;
        let opened = Store::open(Arc::new(self.disk.clone()), self.options.clone());
        self.store = Some(opened.map_err(text)?);
        same(
            Ok(self.store().visible_sequence()),
            &Ok(self.model.sequence),
        )
    }

    /// Runs the final checks, which compare the whole store with the model before and after a reopen, and again after a
    /// full compaction.
    pub fn end(&mut self) -> Result<(), String> {
        self.everything()?;
        self.reopen(true)?;
        self.everything()?;
        self.store().compact(b"", None).map_err(text)?;
        self.everything()?;
        let empty = WriteBatch::new();
        same(
            self.store().write(&empty, Durability::Fsync),
            &Ok(self.model.sequence),
        )
    }

    fn everything(&self) -> Result<(), String> {
        let wanted = self.model.live(self.now_ms);
        let all = || self.store().range(Bound::Unbounded, Bound::Unbounded);
        self.scan(all(), wanted.clone(), false)?;
        self.scan(all(), wanted, true)?;
        for number in 0..KEYS {
            let found = self.store().get(&key(number)).map_err(text)?;
            let wanted = self.model.get(&key(number), self.now_ms);
            same(Ok(found.as_deref()), &Ok(wanted))
                .map_err(|why| format!("key {number}: {why}"))?;
        }
        let report = self.store().verify(|_, _| true).map_err(text)?;
        same(Ok(report.damage), &Ok(Vec::new()))
    }
}

fn text(error: Error) -> String {
    error.to_string()
}

fn same<T: PartialEq + core::fmt::Debug>(
    found: Result<T, Error>,
    wanted: &Result<T, Error>,
) -> Result<(), String> {
    if found == *wanted {
        return Ok(());
    }
    let mut found = format!("{found:?}");
    let mut wanted = format!("{wanted:?}");
    found.truncate(300);
    wanted.truncate(300);
    Err(format!("{found} instead of {wanted}"))
}
