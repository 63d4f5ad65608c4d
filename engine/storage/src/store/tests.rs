//! Tests of unlogged writes, large batches, and the reclaiming of deleted and expired values. The public behavior of the
//! store is tested in `engine/tests/suite/store_*`.

use core::ops::Bound;
use std::collections::BTreeMap;
use std::sync::Arc;

use super::*;
use crate::base::time::Wall;
use crate::options::{Durability, ManualClock, Options};
use crate::vfs::MemoryDisk;
use crate::wal::WriteBatch;

fn tiny() -> Options {
    Options {
        memtable_bytes: 8 << 10,
        block_bytes: 256,
        cache_bytes: 16 << 10,
        ..Options::small()
    }
}

fn open(disk: &MemoryDisk) -> Store {
    Store::open(Arc::new(disk.clone()), tiny()).unwrap()
}

fn content(store: &Store) -> BTreeMap<Vec<u8>, Vec<u8>> {
    let mut range = store.range(Bound::Unbounded, Bound::Unbounded).unwrap();
    let mut pairs = BTreeMap::new();
    while let Some((key, value)) = range.next().unwrap() {
        pairs.insert(key.to_vec(), value.to_vec());
    }
    pairs
}

#[test]
fn a_range_delete_removes_earlier_writes_but_not_later_ones() {
    let store = open(&MemoryDisk::new());
    for key in [b"a", b"b", b"c", b"d"] {
        store.put(key, b"old").unwrap();
    }
    store.flush().unwrap();
    let mut batch = WriteBatch::new();
    batch.delete_range("b", "d").put("c", "new");
    store.write(&batch, Durability::Fsync).unwrap();
    let kept = [("a", "old"), ("c", "new"), ("d", "old")];
    let kept: BTreeMap<_, _> = kept
        .map(|(key, value)| (key.as_bytes().to_vec(), value.as_bytes().to_vec()))
        .into();
    assert_eq!(content(&store), kept);
    store.flush().unwrap();
    assert_eq!(content(&store), kept);
    assert_eq!(store.get(b"b").unwrap(), None);
    store.compact(b"", None).unwrap();
    assert_eq!(content(&store), kept);
    assert_eq!(
        store
            .stats()
            .levels
            .iter()
            .map(|level| level.range_deletes)
            .sum::<u64>(),
        0
    );
}

#[test]
fn an_expired_value_is_not_returned_and_compaction_reclaims_its_space() {
    let clock = Arc::new(ManualClock::default());
    let options = Options {
        clock: Arc::clone(&clock) as Arc<dyn crate::storage::Clock>,
        ..tiny()
    };
    let store = Store::open(Arc::new(MemoryDisk::new()), options).unwrap();
    store.put(b"k", b"older").unwrap();
    let mut batch = WriteBatch::new();
    batch.put_until("k", "brief", 1_000);
    store.write(&batch, Durability::Fsync).unwrap();
    clock.set(Wall(999));
    assert_eq!(store.get(b"k").unwrap().as_deref(), Some(&b"brief"[..]));
    clock.set(Wall(1_000));
    assert_eq!(
        store.get(b"k").unwrap(),
        None,
        "the older value does not come back either"
    );
    assert!(content(&store).is_empty());
    store.compact(b"", None).unwrap();
    assert_eq!(store.get(b"k").unwrap(), None);
    assert_eq!(store.stats().table_bytes(), 0);
}

#[test]
fn an_unlogged_write_is_recovered_as_its_substitute_unless_it_was_flushed() {
    let disk = Arc::new(MemoryDisk::new());
    let store = Store::open(disk.clone(), Options::small()).unwrap();
    for name in ["flushed", "lost"] {
        store.flush().unwrap();
        let (mut batch, mut substitute) = (WriteBatch::new(), WriteBatch::new());
        batch.put(name, "value").delete("a").delete("b");
        substitute.put(format!("redo {name}"), "");
        super::unlogged::write_unlogged(&store, &batch, substitute).unwrap();
        assert!(store.get(name.as_bytes()).unwrap().is_some());
    }
    let last = store.put(b"logged", b"").unwrap();
    drop(store);
    let store = Store::open(disk, Options::small()).unwrap();
    let (mut range, mut keys) = (store.prefix(b"").unwrap(), Vec::new());
    while let Some((key, _)) = range.next().unwrap() {
        keys.push(key.escape_ascii().to_string());
    }
    assert_eq!(keys, ["flushed", "logged", "redo lost"]);
    assert_eq!(store.visible_sequence(), last);
}

#[test]
fn batches_in_a_large_memtable_can_have_keys_that_are_prefixes_of_each_other() {
    let store = Store::open(Arc::new(MemoryDisk::new()), Options::default()).unwrap();
    let (mut rng, mut model) = (crate::base::rng::Rng::from_seed(1), BTreeMap::new());
    for round in 0..2000 {
        let (mut batch, letters) = (WriteBatch::new(), [2, 10, 256][round % 3]);
        for _ in 0..rng.below(40) {
            let key = Vec::from_iter((0..rng.below(8)).map(|_| rng.below(letters) as u8));
            batch.put(&key, [round as u8; 100]);
            model.insert(key, round as u8);
        }
        store.write(&batch, Durability::Memory).unwrap();
    }
    let mut range = store.prefix(b"").unwrap();
    for (key, byte) in model {
        assert_eq!(range.next().unwrap(), Some((&key[..], &[byte; 100][..])));
    }
}
