//! Tests for the table cache, which opens SSTables on demand and closes them when too many are open.

use std::sync::Arc;

use super::model::*;
use crate::Error;
use crate::entry::SEQUENCE_MAX;
use crate::table::{TableBuilder, TableCache, TableHandle, TableOptions, table_file_name};
use crate::vfs::{MemoryDisk, Vfs};

fn tables(count: u64, open_max: usize) -> (MemoryDisk, Arc<TableCache>, Vec<Arc<TableHandle>>) {
    let disk = MemoryDisk::new();
    let context = Setup::default().context();
    let cache = TableCache::new(Arc::new(disk.clone()), context, open_max);
    let handles = (0..count)
        .map(|id| {
            let file = disk.open(&table_file_name(id)).unwrap();
            let mut builder = TableBuilder::new(file, TableOptions::default());
            let sample = Owned::put(b"k", 1, format!("table {id}").as_bytes());
            builder.add(sample.entry()).unwrap();
            cache.handle(Arc::new(builder.finish(id).unwrap()))
        })
        .collect();
    (disk, cache, handles)
}

fn value_of(handle: &TableHandle) -> String {
    let reader = handle.reader().unwrap();
    let found = get(&reader, b"k", SEQUENCE_MAX).unwrap().unwrap();
    String::from_utf8(found.value.to_vec()).unwrap()
}

#[test]
fn a_file_is_named_by_its_number() {
    assert_eq!(table_file_name(123), "000123.kvt");
    assert_eq!(table_file_name(12_345_678), "12345678.kvt");
}

#[test]
fn open_sstables_never_exceed_the_table_cache_limit() {
    let (_disk, cache, handles) = tables(20, 4);
    assert_eq!(
        cache.open_table_count(),
        0,
        "nothing is opened before it is asked for"
    );
    for round in 0..3 {
        for (id, handle) in handles.iter().enumerate() {
            assert_eq!(value_of(handle), format!("table {id}"), "round {round}");
            assert!(handle.is_open());
            assert!(cache.open_table_count() <= 4);
        }
    }
    assert_eq!(cache.open_table_count(), 4);
    drop(handles);
    assert_eq!(cache.open_table_count(), 0);
}

#[test]
fn a_frequently_read_sstable_is_rarely_reopened() {
    let (_disk, _cache, handles) = tables(20, 4);
    value_of(&handles[0]);
    let mut reopened = 0;
    for handle in &handles[1..] {
        reopened += u32::from(!handles[0].is_open());
        value_of(&handles[0]);
        value_of(handle);
    }
    assert!(reopened <= 5, "reopened {reopened} times");
}

#[test]
fn an_evicted_sstable_stays_readable_through_existing_readers() {
    let (_disk, cache, handles) = tables(3, 1);
    let held = handles[0].reader().unwrap();
    let kept = handles[1].reader_arc().unwrap();
    value_of(&handles[2]);
    assert_eq!(cache.open_table_count(), 1);
    assert!(get(&held, b"k", 1).unwrap().is_some());
    assert!(get(&kept, b"k", 1).unwrap().is_some());
}

#[test]
fn a_missing_file_is_reported_and_not_created() {
    let (disk, cache, handles) = tables(2, 4);
    disk.remove(&table_file_name(1)).unwrap();
    assert!(matches!(handles[1].reader(), Err(Error::Corruption { .. })));
    assert!(!disk.exists(&table_file_name(1)).unwrap());
    assert_eq!(cache.open_table_count(), 0);
    assert_eq!(value_of(&handles[0]), "table 0");
}

#[test]
fn two_threads_can_open_and_close_the_same_sstables() {
    let (_disk, cache, handles) = tables(8, 3);
    std::thread::scope(|scope| {
        for thread in 0..2 {
            let handles = &handles;
            scope.spawn(move || {
                for step in 0..3000 {
                    let id = (step * 7 + thread) % handles.len();
                    assert_eq!(value_of(&handles[id]), format!("table {id}"));
                }
            });
        }
    });
    assert!(cache.open_table_count() <= 3);
}
