//! Checks the wrappers of the first release's API that do more than forward a call.
#![allow(deprecated)]

use std::ops::Bound;
use std::sync::Arc;

use kvorum::expiry::cache::{ByteCache, CacheConfig, ENTRY_OVERHEAD_BYTES};
use kvorum::expiry::{NEVER_MS, policy};
use kvorum::storage::describe::TableMeta;
use kvorum::storage::entry::Kind;
use kvorum::storage::levels::{Levels, Place};
use kvorum::storage::memtable::Memtable;
use kvorum::storage::merge::{Bounds, Visible};
use kvorum::storage::{Options, Storage, Store, WriteBatch};
use kvorum::vfs::MemoryDisk;

#[test]
fn a_full_cache_changes_a_ttl_in_place_and_evicts_with_a_custom_policy() {
    let config = CacheConfig {
        budget_bytes: 2 * (ENTRY_OVERHEAD_BYTES as u64 + 2),
        ..CacheConfig::default()
    };
    let mut cache = ByteCache::with_policy(config, Box::<policy::Fifo>::default()).unwrap();
    cache.put(b"a", b"1", 10, 0).unwrap();
    cache.put(b"b", b"2", NEVER_MS, 0).unwrap();
    assert!(cache.expire_at(b"a", 20, 5));
    assert_eq!((cache.stats().hits, cache.stats().entries), (0, 2));
    assert_eq!(cache.get(b"a", 15), Some(b"1".as_slice()));
    cache.put(b"c", b"3", NEVER_MS, 15).unwrap();
    assert!(!cache.expire_at(b"a", 30, 15));
    assert!(cache.expire_at(b"b", 15, 15));
    assert_eq!(cache.stats().entries, 1);
}

#[test]
fn levels_are_searched_converted_and_checked() {
    let table = |run, id, from: &'static str, to: &'static str| {
        let meta = TableMeta {
            id,
            smallest: from.into(),
            end: to.into(),
            sequence_max: id,
            ..TableMeta::default()
        };
        (Place { level: 0, run }, Arc::new(meta))
    };
    let tables = vec![
        table(9, 2, "a", "c"),
        table(9, 3, "c", "e"),
        table(8, 1, "a", "z"),
    ];
    let levels = Levels::new().apply(tables, &[]).unwrap();
    let indexes = [b"a", b"c", b"e"].map(|key| levels.runs()[0].index_for(key));
    assert_eq!(indexes, [Some(0), Some(1), None]);
    let ids = levels.try_map(|_, table| Ok(table.id)).unwrap();
    assert!(ids.runs().iter().all(|run| run.tables() == run.ids()));
    levels.check_invariants().unwrap();
    let misordered = levels.apply(vec![table(7, 4, "d", "f")], &[]).unwrap();
    assert!(misordered.check_invariants().is_err());
}

#[test]
fn an_iterator_seeks_past_a_key_and_to_both_ends() {
    let memtable = Arc::new(Memtable::new(1 << 16));
    for (sequence, key) in [(1, b"a"), (2, b"b"), (3, b"c")] {
        memtable
            .writer()
            .insert(key, 0, sequence, Kind::Put, NEVER_MS, key);
    }
    let mut visible = Visible::new(memtable.cursor(), 3, 0, Bounds::all(), []);
    visible.seek_after(b"a");
    assert_eq!(visible.next().unwrap().unwrap().0, b"b");
    visible.seek_last();
    visible.prev().unwrap();
    assert_eq!(visible.value(), "c");
    visible.seek_first();
    assert!(visible.entry().is_none());
    assert_eq!(visible.next().unwrap().unwrap().0, b"a");
}

#[test]
fn a_store_works_through_the_storage_trait() {
    let storage: &mut dyn Storage =
        &mut Store::open(Arc::new(MemoryDisk::new()), Options::small()).unwrap();
    let mut batch = WriteBatch::new();
    batch.put("a", "1").put("b", "2");
    storage.write(batch).unwrap();
    storage.sync().unwrap();
    storage.maintain().unwrap();
    assert_eq!(storage.get(b"b").unwrap().unwrap(), "2");
    let pairs = storage.scan(Bound::Unbounded, Bound::Unbounded, 1).unwrap();
    assert_eq!(pairs, [("a".into(), "1".into())]);
}
