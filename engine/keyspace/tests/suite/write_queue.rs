//! Writes wait in a bounded queue for the storage thread. The first leader is n1.

use kvorum_keyspace::resp::Resp;

use crate::cluster::Sim;
use crate::snapshots::contents;

/// Returns a cluster in which n1's storage thread is stuck in an fsync.
fn with_hung_leader_disk() -> Sim {
    let mut sim = Sim::three_nodes(1);
    sim.run_command(&["HSET", "h", "old", "1", "kept", "1"]);
    sim.machine_mut(1).sync_ms = 1 << 40;
    sim.run_command(&["SET", "n", "0"]);
    sim.run_ms(10);
    sim
}

#[test]
fn acknowledged_writes_that_are_still_queued_are_visible_and_survive_a_crash() {
    let mut sim = with_hung_leader_disk();
    let (client, sequence) = (sim.connect(2), sim.process_mut(1).store.visible_sequence());
    for count in 1..=20 {
        assert_eq!(sim.run_pipeline(client, "INCR n"), count.to_string());
    }
    sim.run_pipeline(client, "HDEL h old kept;HSET h new 2");
    assert_eq!(sim.process_mut(1).store.visible_sequence(), sequence);
    assert_eq!(sim.host(1).replicas()[0].counts().unwrap()[0].keys, 2);
    assert_eq!(sim.run_pipeline(client, "GET n;HGETALL h"), "20; [new 2]");
    sim.kill(1);
    assert_eq!(sim.run_pipeline(client, "GET n;HGETALL h"), "20; [new 2]");
}

#[test]
fn a_full_queue_holds_back_writes_but_not_reads() {
    let mut sim = with_hung_leader_disk();
    let is_accepted = |key: &u32| {
        sim.run_command(&["SETRANGE", &key.to_string(), "1000000", "x"]) == Resp::Integer(1_000_001)
    };
    // Each write is queued twice: as a log entry, and as a change to the data.
    assert_eq!((0..8).take_while(is_accepted).count(), 4);
    assert_eq!(sim.run_command(&["STRLEN", "3"]), Resp::Integer(1_000_001));
}

#[test]
fn an_export_has_exactly_the_writes_that_were_queued_before_it() {
    let mut sim = with_hung_leader_disk();
    sim.run_command(&["SET", "n", "before"]);
    sim.run_ms(200);
    let (mut export, expected) = (
        sim.host(1).replicas()[0].export().unwrap(),
        contents(&sim, 2),
    );
    sim.run_command(&["SET", "n", "after"]);
    let mut data = Vec::new();
    while export.read_chunk(&mut data).unwrap() {}
    assert_eq!(data, expected);
}

#[test]
fn without_fsyncs_a_reply_still_waits_until_the_operating_system_has_the_write() {
    let mut sim = Sim::single_node();
    (sim.fsyncs_entries, sim.machine_mut(1).sync_ms) = (false, 2);
    for count in 1..=60 {
        // The process ends without a power failure.
        sim.machine_mut(1).process = None;
        sim.start_node(1);
        assert_eq!(sim.run_command(&["INCR", "n"]), Resp::Integer(count));
    }
}

#[test]
fn most_log_entries_never_reach_an_sstable() {
    let mut sim = Sim::with_store_options(3, 1, 1, Default::default);
    for key in 0..200 {
        sim.run_command(&["SETRANGE", &key.to_string(), "1000", "x"]);
    }
    let store = &sim.process_mut(1).store;
    store.flush().unwrap();
    let entries: u64 = store
        .table_layout()
        .concat()
        .concat()
        .iter()
        .map(|table| table.entries)
        .sum();
    assert!((200..300).contains(&entries), "{entries}");
}

#[test]
fn a_driver_without_background_threads_can_still_write_and_refill_a_node() {
    let mut sim = Sim::three_nodes(1);
    sim.disable_background_io();
    sim.lose_disk(3);
    for node in 1..=3 {
        sim.kill(node);
        sim.start_node(node);
    }
    for count in 1..=20 {
        assert_eq!(
            sim.run_command(&["APPEND", "k", &"x".repeat(1000)]),
            Resp::Integer(1000 * count)
        );
    }
    sim.run_until(Sim::has_membership_converged);
    sim.run_ms(200);
    assert!(contents(&sim, 1) == contents(&sim, 3));
}
