//! Snapshots, slow and full disks, and expiry. `kvorum torture --server` tests random combinations of faults.

use kvorum::storage::Options;
use kvorum_keyspace::resp::Resp;

use crate::cluster::{START_WALL_MS, Sim};

#[test]
fn a_follower_that_missed_the_compacted_log_gets_a_snapshot() {
    let mut sim = Sim::new(3, 1, 1);
    sim.run_until(Sim::has_membership_converged);
    let client = sim.connect(1);
    assert_eq!(sim.run_pipeline(client, "SET deleted 1"), "OK");
    sim.run_ms(200);
    sim.crash(3);
    assert_eq!(sim.run_pipeline(client, "DEL deleted"), "1");
    for key in 0..30 {
        assert_eq!(
            sim.run_command(&["SET", &format!("key{key}"), &"x".repeat(100_000)]),
            Resp::OK
        );
    }
    sim.start_node(3);
    sim.run_until(|sim| sim.host(3).replicas()[0].applied() == sim.host(1).replicas()[0].applied());
    sim.members = [3].into();
    sim.run_until(Sim::has_membership_converged);
    sim.crash(3);
    sim.start_node(3);
    let client = sim.connect(3);
    assert_eq!(
        sim.run_pipeline(client, "DBSIZE;EXISTS deleted;STRLEN key29"),
        "30; 0; 100000"
    );
}

#[test]
fn a_shard_that_was_too_large_to_copy_is_copied_after_keys_are_deleted() {
    // This test needs a gigabyte of data.
    if std::env::var("FULL").is_err() {
        return;
    }
    let mut sim = Sim::single_node();
    for key in 0..68 {
        sim.run_command(&["SETRANGE", &key.to_string(), "16000000", "x"]);
    }
    sim.members = [1, 2].into();
    sim.start_node(2);
    sim.run_until(|sim| sim.host(1).replicas()[0].problem().is_some());
    assert_eq!(sim.run_command(&["FLUSHALL"]), Resp::OK);
    sim.run_until(Sim::has_membership_converged);
    assert!(sim.host(1).replicas()[0].problem().is_none());
}

#[test]
fn a_slow_disk_causes_no_election_and_delays_no_unrelated_read() {
    let mut sim = Sim::new(3, 1, 2);
    sim.run_until(Sim::has_membership_converged);
    let (writer, reader) = (sim.connect(1), sim.connect(1));
    assert_eq!(sim.run_pipeline(writer, "SET old 1"), "OK");
    let term = sim.host(1).replicas()[0].status().hard.term;
    (1..=3).for_each(|node| sim.machine_mut(node).sync_ms = 1400);
    for count in 1..=20 {
        sim.send_commands(writer, "INCR count");
        let asked_ms = sim.now_ms;
        assert_eq!(sim.run_pipeline(reader, "GET old"), "1");
        assert!(sim.now_ms - asked_ms < 10);
        assert_eq!(sim.wait_for_reply(writer), Resp::Integer(count));
    }
    assert_eq!(sim.host(1).replicas()[0].status().hard.term, term);
}

#[test]
fn a_full_memtable_on_a_slow_disk_stops_neither_heartbeats_nor_reads() {
    let mut sim = Sim::new(3, 1, 2);
    sim.run_until(Sim::has_membership_converged);
    let (writer, reader) = (sim.connect(1), sim.connect(1));
    assert_eq!(sim.run_pipeline(writer, "SET old 1"), "OK");
    let term = sim.host(1).replicas()[0].status().hard.term;
    (1..=3).for_each(|node| sim.machine_mut(node).sync_ms = 500);
    let (mut full_ms, mut longest_ms) = (0, 0);
    for count in 1..=30 {
        sim.send_commands(writer, &format!("SET large{count} {}", "x".repeat(20_000)));
        let reply = loop {
            let asked_ms = sim.now_ms;
            assert_eq!(sim.run_pipeline(reader, "GET old"), "1");
            assert!(sim.now_ms - asked_ms < 10);
            sim.run_ms(10);
            let store = &sim.machines[&1].process.as_ref().unwrap().store;
            full_ms = if store.needs_room() {
                full_ms + sim.now_ms - asked_ms
            } else {
                0
            };
            longest_ms = longest_ms.max(full_ms);
            if let Some(reply) = sim.poll_reply(writer) {
                break reply;
            }
        };
        assert_eq!(reply, Resp::OK);
    }
    // The leader waited longer than an election timeout for its driver to make room in the store, and kept its term.
    assert!(longest_ms > 750, "{longest_ms}");
    assert_eq!(sim.host(1).replicas()[0].status().hard.term, term);
    assert_eq!(sim.run_pipeline(reader, "DBSIZE"), "31");
}

#[test]
fn replacing_the_leader_fails_no_write() {
    let mut sim = Sim::new(3, 1, 3);
    sim.run_until(Sim::has_membership_converged);
    let client = sim.connect(2);
    sim.members = [2, 3, 4].into();
    sim.start_node(4);
    let mut count = 0;
    while !sim.has_membership_converged() {
        count += 1;
        assert_eq!(sim.run_pipeline(client, "INCR count"), count.to_string());
        assert!(sim.now_ms < 20_000);
    }
    assert_ne!(sim.leader(0), Some(1));
}

#[test]
fn a_full_disk_is_named_and_writes_resume_when_there_is_room() {
    let mut sim = Sim::new(1, 1, 4);
    assert_eq!(sim.run_command(&["SET", "kept", "1"]), Resp::OK);
    let disk = sim.machine_mut(1).disk.clone();
    disk.set_capacity_bytes(disk.bytes() + 20_000);
    let value = "x".repeat(10_000);
    let error = (0..1000)
        .map(|key| sim.run_command(&["SET", &key.to_string(), &value]))
        .find(|reply| *reply != Resp::OK);
    assert!(
        matches!(&error, Some(Resp::Error(why)) if why.contains("disk full")),
        "{error:?}"
    );
    disk.set_capacity_bytes(u64::MAX);
    sim.run_ms(2000);
    assert_eq!(sim.run_command(&["INCR", "kept"]), Resp::Integer(2));
}

#[test]
fn a_transaction_that_finds_more_expired_data_than_fits_in_a_log_entry_leaves_the_leader_working() {
    let mut sim = Sim::single_node();
    let fill = "for i = 1, 128 do redis.call('hset', KEYS[1], ('f'):rep(64) .. i, 1) end
        redis.call('expire', KEYS[1], 100)";
    let keys: Vec<_> = (0..1500).map(|key| format!("key{key}")).collect();
    for key in &keys {
        assert_eq!(sim.run_command(&["EVAL", fill, "1", key]), Resp::Nil);
    }
    sim.run_command(&["MULTI"]);
    keys.iter()
        .for_each(|key| drop(sim.run_command(&["EXISTS", key])));
    sim.machine_mut(1).skew_ms = 200_000;
    sim.advance_one_ms();
    assert_eq!(
        sim.run_command(&["EXEC"]),
        Resp::array(keys.iter().map(|_| Resp::Integer(0)))
    );
    sim.run_ms(100);
    assert_eq!(sim.run_command(&["SET", "later", "1"]), Resp::OK);
    assert_eq!(sim.run_command(&["DBSIZE"]), Resp::Integer(1));
}

#[test]
fn expired_keys_are_deleted_without_being_read() {
    let mut sim = Sim::single_node();
    let client = sim.connect(1);
    let sets: Vec<_> = (0..5000)
        .map(|key| format!("SET key{key} 1 PX {}", 500 + key % 7))
        .collect();
    sim.run_pipeline(client, &sets.join(";"));
    assert_eq!(
        sim.run_pipeline(client, "SET kept 1 EX 100;DBSIZE"),
        "OK; 5001"
    );
    sim.run_ms(700);
    assert_eq!(sim.run_pipeline(client, "DBSIZE"), "1");
}

#[test]
fn keys_with_the_same_deadline_expire_as_cheaply_as_others() {
    let blocks_read = |deadlines: &str| {
        let mut sim = Sim::with_store_options(1, 1, 0, || Options {
            memtable_bytes: 512 << 10,
            ..Options::default()
        });
        let fill =
            "for i = 1, 10000 do redis.call('set', ARGV[1] .. i, 1, 'px', 1000 + i % ARGV[2]) end";
        for prefix in ["a", "b", "c", "d"] {
            assert_eq!(
                sim.run_command(&["EVAL", fill, "0", prefix, deadlines]),
                Resp::Nil
            );
        }
        sim.machine_mut(1).skew_ms = 60_000;
        sim.run_until(|sim| sim.host(1).replicas()[0].counts().unwrap()[0].keys == 0);
        let cache = sim
            .machine_mut(1)
            .process
            .as_ref()
            .unwrap()
            .store
            .stats()
            .cache;
        cache.hits + cache.misses
    };
    let (same, spread) = (blocks_read("1"), blocks_read("10000"));
    assert!(20 * same < 21 * spread, "{same} and {spread} blocks");
}

#[test]
fn a_key_that_is_set_after_the_clock_went_back_is_still_deleted() {
    let mut sim = Sim::single_node();
    let client = sim.connect(1);
    let set = |key| format!("SET key{key} 1 PXAT {}", START_WALL_MS + 1000);
    let keys = |sim: &Sim| sim.host(1).replicas()[0].counts().unwrap()[0].keys;
    sim.run_pipeline(client, &(1..=5000).map(set).collect::<Vec<_>>().join(";"));
    // The sweep is partway through the keys of one deadline when a new key is placed before them.
    sim.has_slow_turns = true;
    sim.run_ms(100);
    sim.machine_mut(1).skew_ms = 2000;
    sim.run_until(|sim| keys(sim) < 5000);
    sim.machine_mut(1).skew_ms = 0;
    sim.advance_one_ms();
    assert_eq!(sim.run_pipeline(client, &set(0)), "OK");
    assert!(keys(&sim) > 1);
    sim.run_ms(2000);
    assert_eq!(keys(&sim), 0);
}

#[test]
fn a_full_batch_holds_back_only_writes_and_the_reads_that_depend_on_them() {
    let mut sim = Sim::three_nodes(1);
    assert_eq!(sim.run_command(&["SET", "old", "1"]), Resp::OK);
    (1..=3).for_each(|node| sim.machine_mut(node).sync_ms = 1 << 40);
    let waiting = [
        "SET a 1",
        "SET b 1",
        "SETRANGE large 5000000 x",
        "SET old 2",
        "STRLEN large",
    ]
    .map(|command| {
        let client = sim.connect(1);
        sim.send_commands(client, command);
        sim.run_ms(10);
        client
    });
    for node in [1, 2] {
        let reader = sim.connect(node);
        assert_eq!(sim.run_pipeline(reader, "GET old;EXISTS none"), "1; 0");
    }
    assert!(
        waiting
            .iter()
            .all(|client| sim.poll_reply(*client).is_none())
    );
}
