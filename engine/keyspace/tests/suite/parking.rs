//! On a slow disk, a cache miss holds up only its own command.

use core::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Weak};

use kvorum::storage::{Options, Store};
use kvorum_keyspace::data::{ReadJob, StoreLoader};
use kvorum_keyspace::shard::WriteQueue;

use crate::cluster::{Sim, format_reply};

/// Returns a cluster whose leader, n1, has only the key `hot` in its cache.
fn with_slow_disks() -> Sim {
    let mut sim = Sim::three_nodes(1);
    sim.run_command(&["MSET", "hot", "1", "cold", "5"]);
    sim.advance_one_ms();
    sim.run_command(&["GET", "hot"]);
    (1..=3).for_each(|node| sim.degrade_disk(node));
    sim.advance_one_ms();
    sim
}

#[test]
fn other_clients_pass_a_parked_command_and_see_none_of_its_changes() {
    for node in [1, 2] {
        let mut sim = with_slow_disks();
        let [parked, other] = [node; 2].map(|node| sim.connect(node));
        let script = "redis.call('incr', 'hot') return redis.pcall('incr', 'cold')";
        sim.send_commands(parked, &format!("EVAL \"{script}\" 0;GET hot"));
        assert_eq!(sim.run_pipeline(other, "GET hot;SET hot 10"), "1; OK");
        assert_eq!(sim.poll_reply(parked), None);
        assert_eq!(
            [(); 2].map(|()| format_reply(&sim.wait_for_reply(parked))),
            ["6", "11"]
        );
    }
}

#[test]
fn parking_changes_no_reply() {
    let many = String::from_iter((0..200).map(|key| format!(" k{key}")));
    let exists = format!("EXISTS cold{many}");
    let [mut slow, mut fast] = [with_slow_disks(), Sim::three_nodes(1)];
    fast.run_command(&["MSET", "hot", "1", "cold", "5"]);
    for commands in [
        "INCR hot;INCR cold;INCR hot;INCR new",
        "WATCH a b;MULTI;INCR hot;SELECT 1;INCR c;EXEC;GET c",
        "RPUSH l 3 1 2;HSET h f 1;ZADD z 1 a 2 b;SADD s a;XADD x 1 f v",
        "SORT l BY w* GET # STORE m;HINCRBY h f 1;ZUNIONSTORE u 2 z s;RENAME x y",
        "BLPOP none m 0;BLPOP none 0.1;XRANGE y - +;ZPOPMAX u;DBSIZE",
        &exists,
    ] {
        let [parked, plain] = [&mut slow, &mut fast].map(|sim| {
            let client = sim.connect(2);
            sim.run_pipeline(client, commands)
        });
        assert_eq!(parked, plain);
    }
}

#[test]
fn a_parked_pop_takes_nothing_after_its_client_has_left() {
    let mut sim = with_slow_disks();
    let [gone, other] = [2; 2].map(|node| sim.connect(node));
    sim.run_pipeline(other, "RPUSH jobs a");
    sim.send_commands(gone, "BLPOP jobs 0");
    sim.run_ms(10);
    sim.disconnect(gone);
    sim.run_ms(500);
    assert_eq!(sim.run_pipeline(other, "LLEN jobs"), "1");
}

#[test]
fn a_range_read_is_parked_and_then_sees_the_writes_that_passed_it() {
    let mut sim = with_slow_disks();
    let [parked, other] = [1; 2].map(|node| sim.connect(node));
    sim.send_commands(parked, "KEYS *");
    assert_eq!(sim.run_pipeline(other, "DEL hot"), "1");
    assert_eq!(sim.poll_reply(parked), None);
    assert_eq!(format_reply(&sim.wait_for_reply(parked)), "[cold]");
}

#[test]
fn all_keys_of_a_command_are_loaded_together() {
    let mut sim = with_slow_disks();
    let (client, started_ms) = (sim.connect(1), sim.now_ms);
    assert_eq!(sim.run_pipeline(client, "EXISTS a b c d e cold"), "1");
    assert!((30..60).contains(&(sim.now_ms - started_ms)));
}

#[test]
fn a_blocked_command_that_misses_the_cache_keeps_its_place_in_line() {
    let mut sim = with_slow_disks();
    let waiting = ["BRPOPLPUSH jobs taken 0", "BRPOP jobs 0"].map(|command| {
        let client = sim.connect(1);
        sim.send_commands(client, command);
        sim.run_ms(200);
        client
    });
    sim.run_command(&["LPUSH", "jobs", "a", "b"]);
    assert_eq!(sim.poll_reply(waiting[0]), None);
    assert_eq!(
        waiting.map(|client| format_reply(&sim.wait_for_reply(client))),
        ["a", "[jobs b]"]
    );
}

#[test]
fn a_sweep_that_misses_the_cache_deletes_every_expired_key() {
    let mut sim = Sim::single_node();
    let client = sim.connect(1);
    for key in 0..40 {
        sim.run_pipeline(
            client,
            &format!(
                "SELECT {};SET s{key} 1 PX 100;HSET h{key} f 1;PEXPIRE h{key} 100",
                key % 2
            ),
        );
    }
    sim.degrade_disk(1);
    sim.run_until(|sim| {
        sim.host(1).replicas()[0]
            .counts()
            .unwrap()
            .iter()
            .all(|db| db.keys == 0)
    });
}

/// Parks a command for each block cache miss, as on a system that can't read from the page cache without waiting.
#[derive(Debug)]
struct CountingLoader {
    store: Arc<Store>,
    loads: AtomicU64,
    /// The disk reads for which a real loader wouldn't have made other clients wait.
    background_reads: AtomicU64,
}

fn disk_reads(store: &Store) -> u64 {
    store.stats().reads.blocks_read
}

impl StoreLoader for CountingLoader {
    fn try_read(&self, read: &mut dyn FnMut()) -> bool {
        let before = disk_reads(&self.store);
        read();
        let reads = disk_reads(&self.store) - before;
        self.background_reads.fetch_add(reads, Ordering::Relaxed);
        reads == 0
    }

    fn start(&self, job: Weak<dyn ReadJob>) {
        self.loads.fetch_add(1, Ordering::Relaxed);
        self.try_read(&mut || job.upgrade().unwrap().run(&self.store));
    }
}

/// Runs `command` with empty caches, and returns its number of loads, of disk reads, and of those that blocked the node.
fn cold_cost(fill: &str, command: &str) -> [u64; 3] {
    let mut sim = Sim::with_store_options(1, 1, 1, || Options {
        block_bytes: 256,
        ..Options::default()
    });
    let script =
        format!("local v = string.rep('x', 200) for i = 1, 1000 do redis.call({fill}) end");
    sim.run_command(&["EVAL", &script, "0"]);
    let client = sim.connect(1);
    let expected = sim.run_pipeline(client, command);
    sim.run_ms(200);
    sim.process_mut(1).store.flush().unwrap();
    sim.kill(1);
    sim.disable_background_io();
    sim.start_node(1);
    let client = sim.connect(1);
    assert_ne!(sim.run_pipeline(client, "DBSIZE"), "0");
    sim.run_ms(200);
    let process = sim.process_mut(1);
    let loader = Arc::new(CountingLoader {
        store: process.store.clone(),
        loads: 0.into(),
        background_reads: 0.into(),
    });
    let writes = Arc::new(WriteQueue::new(&process.store));
    process.host.use_background_io(&writes, loader.clone());
    let before = disk_reads(&loader.store);
    assert!(sim.run_pipeline(client, command) == expected);
    let reads = disk_reads(&loader.store) - before;
    let blocking = reads - loader.background_reads.load(Ordering::Relaxed);
    [loader.loads.load(Ordering::Relaxed), reads, blocking]
}

#[test]
fn a_command_that_reads_much_of_a_cold_collection_starts_over_only_a_few_times() {
    let names = String::from_iter((1..=1000).rev().map(|name| format!(" {name}")));
    for (fill, command) in [
        ("'hset', 'k', i, v", "HGETALL k"),
        ("'hset', 'k', i, v", &format!("HMGET k{names}")),
        ("'sadd', 'k', i", &format!("SMISMEMBER k{names}")),
        ("'zadd', 'k', i, i", &format!("ZMSCORE k{names}")),
        ("'rpush', 'k', v", "LRANGE k 0 -1"),
    ] {
        let [loads, _, blocking] = cold_cost(fill, command);
        assert!(
            (1..30).contains(&loads) && blocking == 0,
            "{command:.12}: {loads} loads, {blocking} blocking reads"
        );
    }
}

#[test]
fn a_command_that_reads_little_of_a_cold_collection_loads_only_that() {
    let names = String::from_iter((1..=12).map(|name| format!(" {}", name * 80)));
    let [loads, reads, _] = cold_cost("'hset', 'k', i, v", &format!("HMGET k{names}"));
    assert!(
        reads == loads && reads >= 12,
        "{loads} loads, {reads} reads"
    );
}

#[test]
fn a_command_that_reads_scattered_cold_keys_stops_starting_over() {
    let script = "EVAL_RO \"for i = 1, 1000 do redis.call('get', i) end\" 0";
    let [loads, reads, _] = cold_cost("'set', i, v", script);
    assert!(loads < 200 && reads > 400, "{loads} loads, {reads} reads");
}
