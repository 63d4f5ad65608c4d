//! Deleting a database or a large collection frees its disk space without any further write.

use kvorum::storage::internal::reclaim_deleted_ranges;
use kvorum::storage::table::Compression;
use kvorum::storage::{Options, Store};

use crate::cluster::Sim;

/// Returns a node whose SSTables have a list of 2 MB in database 0, and one of 0.4 MB in database 1.
fn filled() -> Sim {
    let mut sim = Sim::with_store_options(1, 1, 1, || Options {
        compression: Compression::None,
        seek_merge_bytes: 0,
        ..Options::default()
    });
    for (db, bytes) in [("1", 2000), ("0", 10_000)] {
        sim.run_command(&["SELECT", db]);
        for _ in 0..200 {
            sim.run_command(&["RPUSH", "list", &"x".repeat(bytes)]);
        }
        sim.run_ms(200);
        sim.process_mut(1).store.flush().unwrap();
    }
    sim
}

fn reclaim(store: &Store) -> bool {
    let has_started = reclaim_deleted_ranges(store, 100_000).unwrap();
    store.settle().unwrap();
    has_started
}

#[test]
fn a_large_deletion_frees_its_space_once_no_snapshot_needs_it() {
    for (command, is_flushed, left) in [
        ("FLUSHALL", false, "0"),
        ("FLUSHDB", true, "200"),
        ("DEL list", false, "200"),
    ] {
        let mut sim = filled();
        let (store, client) = (sim.process_mut(1).store.clone(), sim.connect(1));
        let (before, snapshot) = (store.stats().table_bytes(), store.snapshot());
        sim.run_pipeline(client, command);
        sim.run_ms(200);
        if is_flushed {
            store.flush().unwrap();
        }
        assert!(!reclaim(&store), "{command}");
        drop(snapshot);
        assert!(reclaim(&store) && !reclaim(&store), "{command}");
        assert!(
            store.stats().table_bytes() < before - 2_000_000,
            "{command}"
        );
        assert_eq!(
            sim.run_pipeline(client, "SELECT 1;LLEN list"),
            format!("OK; {left}")
        );
    }
}

#[test]
fn a_small_deletion_does_not_rewrite_the_store() {
    let mut sim = filled();
    let client = sim.connect(1);
    sim.run_pipeline(client, "SELECT 1;DEL list;FLUSHDB");
    sim.run_ms(200);
    assert!(!reclaim(&sim.process_mut(1).store));
}
