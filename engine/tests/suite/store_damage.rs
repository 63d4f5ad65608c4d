//! Corrupts a small, closed store by flipping bits in every byte and by truncating, removing or swapping every file. A
//! read must return the correct value or an error, `scrub` must name the damaged file, and `repair` must save the rest
//! of the data.
//!
//! `FULL=1` flips every bit of every byte. By default, one bit per byte is flipped.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use kvorum::base::time::Wall;
use kvorum::storage::compact::LeveledOptions;
use kvorum::storage::{Compaction, Durability, ManualClock, Options, Store, repair, scrub};
use kvorum::vfs::{CallFault, Calls, FaultAt, FaultDisk, MemoryDisk, Vfs};
use kvorum::{Code, Error};

use crate::store_support::*;

const NOW_MS: u64 = 50;

fn options(clock: &Arc<ManualClock>) -> Options {
    Options {
        memtable_bytes: 64 << 10,
        compaction: Compaction::Leveled(LeveledOptions {
            level0_runs: 4,
            level_base_bytes: 64 << 10,
            table_bytes: 2 << 10,
            ..LeveledOptions::default()
        }),
        ..tiny(clock)
    }
}

fn open(disk: &MemoryDisk) -> Result<Store, Error> {
    let clock = Arc::new(ManualClock::default());
    clock.set(Wall(NOW_MS));
    Store::open(Arc::new(disk.clone()), options(&clock))
}

/// Builds a small, closed store that uses every on-disk feature: two levels, range deletes, TTLs, a non-empty WAL and a
/// recycled WAL file. Returns its files and the record of its writes.
fn small_store() -> (Image, WriteTracker) {
    let disk = MemoryDisk::new();
    let store = open(&disk).unwrap();
    let mut tracker = WriteTracker {
        now_ms: NOW_MS,
        ..WriteTracker::default()
    };
    let mut write = |changes: &[Change]| {
        tracker.write(&store, changes, Durability::Fsync).unwrap();
    };
    let put = |n: u64, what: &str| Change::Put(key(n), format!("{what} value of {n}").into_bytes());
    for n in 0..40 {
        write(&[put(n, "old")]);
    }
    store.compact(b"", None).unwrap();
    write(&[
        put(1, "new"),
        Change::Delete(key(2)),
        Change::DeleteRange(key(10), key(14)),
    ]);
    write(&[Change::PutUntil(key(3), b"gone".to_vec(), NOW_MS - 1)]);
    write(&[Change::PutUntil(key(4), b"will go".to_vec(), NOW_MS + 10)]);
    store.flush().unwrap();
    write(&[put(5, "newer"), put(12, "newer"), Change::Delete(key(20))]);
    store.flush().unwrap();
    for n in 30..34 {
        write(&[put(n, "newest"), Change::Delete(key(n - 6))]);
    }
    store.close().unwrap();
    assert_eq!(tracker.prefix(&store), Ok(tracker.writes.len()));
    assert!(
        store
            .stats()
            .levels
            .iter()
            .filter(|level| level.tables > 0)
            .count()
            >= 2
    );
    drop(store);
    let mut files = image(&disk);
    // Add a recycled WAL file, such as a store leaves behind after an unclean shutdown.
    let log = files.iter().find(|(name, _)| name.ends_with(".kvl"));
    let stale = log.unwrap().1.iter().map(|byte| !byte).collect();
    files.insert("000001.kvr".to_owned(), stale);
    for suffix in [".kvl", ".kvr", ".kvm", ".kvt"] {
        assert!(
            files.keys().any(|name| name.ends_with(suffix)),
            "no {suffix} in {:?}",
            files.keys()
        );
    }
    (files, tracker)
}

/// Returns the set of all values ever written to each key.
fn ever_written(tracker: &WriteTracker) -> BTreeMap<Vec<u8>, BTreeSet<Vec<u8>>> {
    let mut ever: BTreeMap<Vec<u8>, BTreeSet<Vec<u8>>> = BTreeMap::new();
    for change in tracker.writes.iter().flatten() {
        if let Change::Put(key, value) | Change::PutUntil(key, value, _) = change {
            ever.entry(key.clone()).or_default().insert(value.clone());
        }
    }
    ever
}

/// The result of opening and reading a damaged store.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Outcome {
    /// Every read returns the latest value.
    Harmless,
    /// Reads are consistent with an earlier state, so the most recent writes were lost.
    Prefix,
    /// Opening the store fails with an error.
    OpenRefused,
    /// The store opens, but some reads fail with a corruption error.
    ReadRefused,
}

struct Case<'a> {
    what: String,
    files: Image,
    tracker: &'a WriteTracker,
    /// The name of the damaged file.
    name: &'a str,
}

impl Case<'_> {
    fn check(&self) -> Result<Outcome, String> {
        let disk = disk_of(&self.files);
        let vfs: Arc<dyn Vfs> = Arc::new(disk.clone());
        let scrubbed = scrub(&vfs, |_, _| true);
        if image(&disk) != self.files {
            return Err("the scrub changes files".into());
        }
        let outcome = self.open_and_read(&disk)?;
        // A manifest truncated between two edits still looks valid. In that case the error names the WAL, which no
        // longer matches the manifest.
        let names_it = match &scrubbed {
            Ok(report) => report.damage.iter().any(|line| line.contains(self.name)),
            Err(Error::Corruption { detail }) => {
                detail.contains(self.name) || self.name.ends_with(".kvm")
            }
            Err(Error::InvalidArgument { .. }) => true,
            Err(why) => return Err(format!("scrub: {why}")),
        };
        let clean = scrubbed
            .as_ref()
            .is_ok_and(|report| report.damage.is_empty());
        let refused = matches!(outcome, Outcome::OpenRefused | Outcome::ReadRefused);
        if (refused || !clean) && !names_it {
            return Err(format!("{outcome:?}, and the scrub says {scrubbed:?}"));
        }
        if self.name.ends_with(".kvt") && clean {
            return Err("the scrub sees nothing in a table".into());
        }
        if refused {
            self.repaired()?;
        }
        Ok(outcome)
    }

    fn open_and_read(&self, disk: &MemoryDisk) -> Result<Outcome, String> {
        match open(disk) {
            Ok(store) => match self.tracker.prefix_or_refused(&store)? {
                (count, None) if count == self.tracker.writes.len() => Ok(Outcome::Harmless),
                (_, None) => Ok(Outcome::Prefix),
                (_, Some(Error::Corruption { .. })) => Ok(Outcome::ReadRefused),
                (_, Some(why)) => Err(format!("a read gives: {why}")),
            },
            Err(Error::Corruption { .. } | Error::InvalidArgument { .. }) => {
                // A failed attempt to open the store must not modify any file.
                if image(disk) == self.files {
                    Ok(Outcome::OpenRefused)
                } else {
                    Err("a refused open changes files".into())
                }
            }
            Err(why) => Err(format!("open gives: {why}")),
        }
    }

    /// Repairs the damaged store, and checks that the result opens, accepts writes, and contains only values that were
    /// actually written.
    fn repaired(&self) -> Result<(), String> {
        let disk = disk_of(&self.files);
        let vfs: Arc<dyn Vfs> = Arc::new(disk.clone());
        let report = repair(&vfs).map_err(|why| format!("repair: {why}"))?;
        if self.name.ends_with(".kvt")
            && !report.set_aside.iter().any(|line| line.contains(self.name))
        {
            return Err(format!("the repair does not name the file: {report:?}"));
        }
        let store = open(&disk).map_err(|why| format!("open after repair: {why}; {report:?}"))?;
        let found = content(&store).map_err(|why| format!("a scan after repair: {why}"))?;
        let ever = ever_written(self.tracker);
        for (key, value) in &found {
            if !ever.get(key).is_some_and(|values| values.contains(value)) {
                return Err(format!(
                    "after repair {} is {}",
                    key.escape_ascii(),
                    value.escape_ascii()
                ));
            }
        }
        let damage = store
            .verify(|_, _| true)
            .map_err(|why| why.to_string())?
            .damage;
        if !damage.is_empty() {
            return Err(format!("after repair: {damage:?}"));
        }
        store
            .put(b"again", b"1")
            .map_err(|why| format!("a write after repair: {why}"))?;
        store
            .compact(b"", None)
            .map_err(|why| format!("a merge after repair: {why}"))?;
        drop(store);
        let store = open(&disk).map_err(|why| format!("open after repair and a write: {why}"))?;
        let after = content(&store).map_err(|why| why.to_string())?;
        if after.len() != found.len() + 1 {
            return Err(format!(
                "{} pairs after repair, {} later",
                found.len(),
                after.len()
            ));
        }
        Ok(())
    }

    fn must(&self) -> Outcome {
        self.check()
            .unwrap_or_else(|why| panic!("{}: {why}", self.what))
    }
}

fn kind(name: &str) -> &'static str {
    match name.rsplit('.').next() {
        Some("kvl") => "log",
        Some("kvt") => "table",
        Some("kvm") => "manifest",
        Some("kvr") => "spare",
        _ => panic!("what is '{name}'?"),
    }
}

#[test]
fn a_flipped_bit_anywhere_gives_no_wrong_value() {
    let watch = Watch::start();
    let (files, tracker) = small_store();
    let mut outcomes: BTreeMap<(&str, Outcome), u64> = BTreeMap::new();
    let all: usize = files.values().map(Vec::len).sum();
    let mut flips = 0;
    for (name, bytes) in &files {
        for at in 0..bytes.len() {
            let masks: Vec<u8> = if full() {
                (0..8).map(|bit| 1 << bit).chain([0xff]).collect()
            } else {
                vec![1 << (at % 8)]
            };
            for mask in masks {
                let mut files = files.clone();
                files.get_mut(name).unwrap()[at] ^= mask;
                let what = format!("byte {at} of {} of '{name}' ^ {mask:#x}", bytes.len());
                let case = Case {
                    what,
                    files,
                    tracker: &tracker,
                    name,
                };
                let outcome = case.must();
                assert_ne!(
                    outcome,
                    Outcome::Prefix,
                    "{}: a promised write is silently gone",
                    case.what
                );
                *outcomes.entry((kind(name), outcome)).or_default() += 1;
                flips += 1;
            }
        }
    }
    println!(
        "{flips} flips in {all} bytes, in {:.1} s: {outcomes:?}",
        watch.seconds()
    );
    let detected = |kind| {
        outcomes
            .keys()
            .any(|(k, outcome)| *k == kind && *outcome > Outcome::Prefix)
    };
    assert!(detected("log") && detected("table") && detected("manifest"));
}

#[test]
fn a_truncated_file_never_yields_a_wrong_value() {
    let watch = Watch::start();
    let (files, tracker) = small_store();
    let mut outcomes: BTreeMap<(&str, Outcome), u64> = BTreeMap::new();
    for (name, bytes) in &files {
        for len in 0..bytes.len() {
            for zeros in [false, true] {
                let mut files = files.clone();
                let file = files.get_mut(name).unwrap();
                file.truncate(len);
                if zeros {
                    // Simulate a file system that persisted the file's length but not its data.
                    file.resize(bytes.len(), 0);
                }
                if file == bytes {
                    continue;
                }
                let what = format!(
                    "'{name}' cut to {len} of {} bytes, zeros behind: {zeros}",
                    bytes.len()
                );
                let outcome = Case {
                    what,
                    files,
                    tracker: &tracker,
                    name,
                }
                .must();
                *outcomes.entry((kind(name), outcome)).or_default() += 1;
            }
        }
    }
    println!("cut short, in {:.1} s: {outcomes:?}", watch.seconds());
}

#[test]
fn a_missing_or_replaced_file_never_yields_a_wrong_value() {
    let (files, tracker) = small_store();
    for name in files.keys() {
        let mut less = files.clone();
        less.remove(name);
        let what = format!("'{name}' removed");
        let outcome = Case {
            what,
            files: less,
            tracker: &tracker,
            name,
        }
        .must_without_scrub();
        match kind(name) {
            "spare" => assert_eq!(outcome, Outcome::Harmless),
            "table" => assert_eq!(outcome, Outcome::ReadRefused, "'{name}' removed"),
            _ => assert_eq!(outcome, Outcome::OpenRefused, "'{name}' removed"),
        }
        for other in files.keys().filter(|other| *other != name) {
            let mut mixed = files.clone();
            mixed.insert(name.clone(), files[other].clone());
            let what = format!("'{name}' replaced by '{other}'");
            let outcome = Case {
                what,
                files: mixed,
                tracker: &tracker,
                name,
            }
            .must_without_scrub();
            if kind(name) != "spare" {
                assert!(
                    outcome > Outcome::Prefix,
                    "'{name}' replaced by '{other}': {outcome:?}"
                );
            }
        }
    }
}

impl Case<'_> {
    /// Checks the reads and, if the store reports damage, the repair, without running `scrub`. Panics if a check fails.
    fn must_without_scrub(&self) -> Outcome {
        let disk = disk_of(&self.files);
        let outcome = self
            .open_and_read(&disk)
            .unwrap_or_else(|why| panic!("{}: {why}", self.what));
        if outcome > Outcome::Prefix {
            self.repaired()
                .unwrap_or_else(|why| panic!("{}: {why}", self.what));
        }
        outcome
    }
}

/// Returns the files of a store in which one bit is flipped in the first file whose name ends in `suffix`.
fn damaged(suffix: &str) -> (Image, WriteTracker) {
    let (mut files, tracker) = small_store();
    let name = files
        .keys()
        .find(|name| name.ends_with(suffix))
        .unwrap()
        .clone();
    let file = files.get_mut(&name).unwrap();
    let middle = file.len() / 2;
    file[middle] ^= 0x10;
    (files, tracker)
}

#[test]
fn an_interrupted_repair_can_be_rerun_without_data_loss() {
    for suffix in [".kvm", ".kvt", ".kvl"] {
        let (files, _) = damaged(suffix);
        let whole = disk_of(&files);
        let vfs: Arc<dyn Vfs> = Arc::new(whole.clone());
        repair(&vfs).unwrap();
        let wanted = content(&open(&whole).unwrap()).unwrap();
        for point in 1.. {
            let memory = disk_of(&files);
            let disk = FaultDisk::over_memory(&memory);
            disk.fail(CallFault::PowerLoss, Calls::Changing, FaultAt::Nth(point));
            let vfs: Arc<dyn Vfs> = Arc::new(disk.clone());
            let outcome = repair(&vfs);
            let mut rng = kvorum::base::rng::Rng::from_seed(point);
            memory.crash_with(some_way(point), &mut rng);
            if !disk.is_down() {
                assert!(outcome.is_ok());
                break;
            }
            let vfs: Arc<dyn Vfs> = Arc::new(memory.clone());
            let opened = open(&memory);
            if opened.as_ref().is_ok_and(|store| content(store).is_ok()) {
                assert!(
                    vfs.exists(kvorum::storage::REPAIRED_FILE).unwrap(),
                    "{suffix}, cut at call {point}: the store lost data and isn't marked as repaired"
                );
            }
            if let Err(why) = &opened {
                assert_eq!(
                    why.code(),
                    Code::Corruption,
                    "{suffix}, cut at call {point}: {why}"
                );
                repair(&vfs).unwrap_or_else(|why| panic!("{suffix}, cut at call {point}: {why}"));
            }
            drop(opened);
            let mut found = content(&open(&memory).unwrap());
            if found.is_err() {
                // The store opened in its pre-repair state and still contains the damaged SSTable, so repair it again.
                repair(&vfs).unwrap();
                found = content(&open(&memory).unwrap());
            }
            let found = found.unwrap();
            assert!(
                wanted
                    .iter()
                    .all(|(key, value)| found.get(key) == Some(value)),
                "{suffix}, the repair cut at call {point}: {}",
                difference(&found, &wanted)
            );
        }
    }
}

#[test]
fn an_interrupted_checkpoint_is_complete_empty_or_rejected_as_corrupt() {
    let (files, tracker) = small_store();
    for point in 1.. {
        let memory = disk_of(&files);
        let disk = FaultDisk::over_memory(&memory);
        let clock = Arc::new(ManualClock::default());
        clock.set(Wall(NOW_MS));
        let store = Store::open(Arc::new(disk.clone()), options(&clock)).unwrap();
        disk.fail(CallFault::PowerLoss, Calls::Changing, FaultAt::Nth(point));
        let outcome = store.checkpoint("copy");
        let mut rng = kvorum::base::rng::Rng::from_seed(point);
        memory.crash_with(some_way(point), &mut rng);
        drop(store);
        assert_eq!(outcome.is_ok(), !disk.is_down());
        tracker.prefix(&open(&memory).unwrap()).unwrap();
        let folder = memory.folder("copy").unwrap();
        let was_empty = folder
            .list()
            .unwrap()
            .iter()
            .all(|name| !name.ends_with(".kvm") && !name.ends_with(".kvt"));
        match Store::open(folder, options(&clock)) {
            Ok(copy) if was_empty => {
                assert!(outcome.is_err() && content(&copy).unwrap().is_empty())
            }
            Ok(copy) => {
                tracker
                    .prefix(&copy)
                    .unwrap_or_else(|why| panic!("cut at call {point}: {why}"));
            }
            Err(why) => assert!(
                outcome.is_err() && why.code() == Code::Corruption,
                "cut at call {point}: {why}"
            ),
        }
        if outcome.is_ok() {
            break;
        }
    }
}
