//! Applied changes bypass the WAL, so a node that starts again repeats those that weren't flushed.

use kvorum::Error;
use kvorum::storage::Options;
use kvorum_keyspace::shard::{check_shards, salvage_shard};

use crate::cluster::Sim;
use crate::snapshots::contents;

/// Returns three nodes whose memtables are flushed only on request.
fn without_flushes() -> Sim {
    Sim::with_store_options(3, 1, 1, Options::default)
}

fn fill(sim: &mut Sim, value: &str) {
    for key in 0..100 {
        sim.run_command(&["SETRANGE", &key.to_string(), "9999", value]);
    }
    sim.run_ms(200);
}

/// Checks that a node has all of its data after a crash, before it has heard from a peer.
fn assert_restart_keeps_data(sim: &mut Sim, node: u32) {
    let before = contents(sim, node);
    sim.process_mut(node).store.sync().unwrap();
    sim.kill(node);
    sim.start_node(node);
    assert!(contents(sim, node) == before);
}

#[test]
fn each_value_enters_the_wal_once() {
    let mut sim = without_flushes();
    fill(&mut sim, "x");
    let bytes = sim.process_mut(1).store.stats().log_bytes;
    assert!((1_000_000..1_100_000).contains(&bytes), "{bytes}");
}

#[test]
fn restarts_keep_the_data_wherever_the_memtables_end() {
    let mut sim = Sim::three_nodes(1);
    for step in 0..150 {
        let (key, offset) = (sim.rng.below(8).to_string(), sim.rng.below(20_000));
        match sim.rng.below(20) {
            0 => sim.run_command(&["FLUSHALL"]),
            1..4 => sim.run_command(&["DEL", &key]),
            4..6 => sim.run_command(&["PUBLISH", &key, "x"]),
            _ => sim.run_command(&["SETRANGE", &key, &offset.to_string(), &step.to_string()]),
        };
        sim.run_ms(120);
        while sim.rng.below(3) == 0 {
            assert_restart_keeps_data(&mut sim, 3);
        }
    }
    assert!(contents(&sim, 1) == contents(&sim, 3));
}

#[test]
fn changes_from_before_a_snapshot_are_not_repeated() {
    let mut sim = without_flushes();
    fill(&mut sim, "old");
    sim.isolate(3);
    sim.run_ms(3000);
    fill(&mut sim, "new");
    sim.cut.clear();
    sim.run_until(|sim| sim.host(3).replicas()[0].applied() == sim.host(1).replicas()[0].applied());
    assert_restart_keeps_data(&mut sim, 3);
}

#[test]
fn a_missing_entry_is_damage_but_the_other_entries_can_be_salvaged() {
    let mut sim = without_flushes();
    fill(&mut sim, "x");
    let store = &sim.process_mut(3).store;
    store.delete(b"\0l\0\0\0\0\0\0\0\x20").unwrap();
    sim.kill(3);
    let disk = std::sync::Arc::new(sim.machine_mut(3).disk.clone());
    let store = kvorum::storage::Store::open(disk, Options::default())
        .unwrap()
        .into();
    assert!(matches!(
        check_shards(&store, 1),
        Err(Error::Corruption { .. })
    ));
    let (mut export, mut data) = (salvage_shard(&store, 0).unwrap().0, Vec::new());
    while export.read_chunk(&mut data).unwrap() {}
    assert_eq!(data.len() / 10_000, 99);
}
