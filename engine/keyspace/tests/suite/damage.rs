//! A damaged store is replaced from the other replicas, but never while the cluster needs it.

use kvorum::ring::slot;
use kvorum::storage::table::Compression;
use kvorum::storage::{Options, ScrubCursor};
use kvorum::vfs::Vfs;
use kvorum_keyspace::resp::Resp;
use kvorum_keyspace::shard::shard_of_slot;

use crate::cluster::Sim;

const KEYS: usize = 12;

fn value(key: usize) -> String {
    format!("<value {key}>").repeat(2000)
}

/// Runs a command on the leader of its key's shard.
fn ask_leader(sim: &mut Sim, words: &[&str]) -> Resp {
    let shard = shard_of_slot(slot(words[1].as_bytes()), sim.host(1).options().shards);
    let client = sim.connect(sim.leader(shard).unwrap());
    sim.send_commands(client, &format!("'{}'", words.join("' '")));
    sim.wait_for_reply(client)
}

fn filled(nodes: u32, shards: usize) -> Sim {
    let mut sim = Sim::with_store_options(nodes, shards, 5, || Options {
        memtable_bytes: 64 << 10,
        cache_bytes: 0,
        compression: Compression::None,
        ..Options::default()
    });
    sim.run_until(Sim::has_membership_converged);
    for key in 0..KEYS {
        assert_eq!(
            ask_leader(&mut sim, &["SET", &format!("key{key}"), &value(key)]),
            Resp::OK
        );
    }
    sim.run_ms(200);
    sim
}

/// Damages the stored value of `key7`, which comes before its copy in the Raft log.
fn damage_key7(sim: &mut Sim, node: u32) -> String {
    sim.flip_sstable_bit(node, |bytes| {
        bytes
            .windows(9)
            .position(|part| part == b"<value 7>")
            .unwrap()
    })
}

fn generations(sim: &Sim) -> Vec<u64> {
    sim.machines
        .values()
        .map(|machine| machine.generation)
        .collect()
}

#[track_caller]
fn assert_recovers(sim: &mut Sim) {
    sim.run_until(|sim| {
        sim.has_membership_converged()
            && sim
                .machines
                .values()
                .all(|machine| !machine.has_flipped_bit)
    });
    sim.run_ms(3000);
    for key in 0..KEYS {
        assert!(ask_leader(sim, &["GET", &format!("key{key}")]) == Resp::text(value(key)));
    }
}

#[test]
fn a_command_that_hits_damage_on_the_leader_runs_once_on_the_next_leader() {
    let script = "EVAL \"redis.call('INCR', 'n') return redis.pcall('STRLEN', 'key7')\" 0";
    for (commands, replies) in [
        ("INCR n;STRLEN key7", "1; 18000"),
        (
            "MULTI;INCR n;STRLEN key7;EXEC",
            "OK; QUEUED; QUEUED; [1 18000]",
        ),
        (script, "18000"),
    ] {
        let mut sim = filled(3, 1);
        damage_key7(&mut sim, 1);
        let client = sim.connect(2);
        assert_eq!(sim.run_pipeline(client, commands), replies);
        assert_eq!(sim.run_pipeline(client, "GET n"), "1");
        assert_recovers(&mut sim);
        assert_eq!(generations(&sim), [1, 0, 0]);
    }
}

#[test]
fn damage_that_a_compaction_or_a_snapshot_finds_is_repaired() {
    let mut sim = filled(3, 1);
    damage_key7(&mut sim, 2);
    sim.run_command(&["PUBLISH", "channel", "message"]);
    sim.run_ms(100);
    assert!(sim.process_mut(2).store.compact(b"", None).is_err());
    assert_recovers(&mut sim);

    assert_eq!(sim.leader(0), Some(1));
    damage_key7(&mut sim, 1);
    sim.lose_disk(3);
    sim.start_node(3);
    assert_recovers(&mut sim);
}

#[test]
fn one_healthy_node_refills_all_the_others() {
    for (nodes, shards) in [(2, 1), (3, 1), (3, 3), (5, 2)] {
        let mut sim = filled(nodes, shards);
        for node in (1..nodes).rev() {
            damage_key7(&mut sim, node);
            sim.scrub(node);
            sim.run_ms(60);
        }
        assert_recovers(&mut sim);
    }
}

#[test]
fn a_damaged_node_keeps_voting_while_the_majority_needs_it() {
    let mut sim = filled(3, 1);
    sim.kill(3);
    sim.run_ms(1000);
    damage_key7(&mut sim, 1);
    assert_eq!(sim.run_command(&["STRLEN", "key7"]), Resp::Integer(18_000));
    sim.run_ms(5000);
    assert_eq!(sim.run_command(&["INCR", "n"]), Resp::Integer(1));
    assert_eq!((sim.leader(0), generations(&sim)), (Some(2), vec![0; 3]));
    sim.start_node(3);
    assert_recovers(&mut sim);
}

#[test]
fn without_a_healthy_node_every_store_is_kept_and_errors_name_the_file() {
    for nodes in [1, 3] {
        let mut sim = filled(nodes, 1);
        let files = Vec::from_iter((1..=nodes).map(|node| damage_key7(&mut sim, node)));
        (1..=nodes).for_each(|node| sim.scrub(node));
        sim.run_ms(5000);
        let leader = sim.leader(0).unwrap();
        let place = format!("n{leader} is damaged ({}", files[leader as usize - 1]);
        let reply = sim.run_command(&["GET", "key7"]);
        assert!(
            matches!(&reply, Resp::Error(why) if why.contains(&place)),
            "{reply:?}"
        );
        let client = sim.connect(1);
        assert_eq!(
            sim.run_pipeline(client, "MULTI;DEL key1;GET key7;EXEC;STRLEN key1"),
            "OK; QUEUED; QUEUED; -ERR; 18000"
        );
        assert_eq!(generations(&sim), vec![0; nodes as usize]);
    }
}

#[test]
fn a_node_that_cannot_compact_rejects_writes_and_says_why() {
    let mut sim = filled(1, 1);
    let file = damage_key7(&mut sim, 1);
    let mut replies = (0..2000).map(|_| sim.run_command(&["SET", "key1", &value(1)]));
    let error = replies.find(|reply| *reply != Resp::OK);
    assert!(
        matches!(&error, Some(Resp::Error(why)) if why.contains(&file)),
        "{error:?}"
    );
}

/// Undoes [`damage_key7`], like a disk that works again.
fn restore_key7(sim: &mut Sim, node: u32, file: &str) {
    let mut file = sim.machine_mut(node).disk.open(file).unwrap();
    let bytes = file.read_all().unwrap();
    let at = bytes.windows(9).position(|part| part == b"8value 7>");
    file.write_at(at.unwrap() as u64, b"<").unwrap();
}

#[test]
fn only_a_whole_scrub_without_errors_clears_the_damage() {
    let (mut sim, mut cursor) = (filled(1, 1), ScrubCursor::default());
    let store = sim.process_mut(1).store.clone();
    let finish_pass = |sim: &mut Sim, cursor: &mut ScrubCursor| {
        while store.scrub_step(cursor, 1 << 20) != Ok(None) {}
        sim.run_ms(500);
        sim.host(1).damage_description().map(str::to_owned)
    };
    for _ in 0..2 {
        let file = damage_key7(&mut sim, 1);
        assert!(finish_pass(&mut sim, &mut cursor).unwrap().contains(&file));
        // A command fails during the next pass, which itself finds nothing.
        store.scrub_step(&mut cursor, 1).unwrap();
        let reply = sim.run_command(&["GET", "key7"]);
        assert!(matches!(reply, Resp::Error(why) if why.contains(&file)));
        restore_key7(&mut sim, 1, &file);
        assert!(finish_pass(&mut sim, &mut cursor).is_some());
        assert_eq!(finish_pass(&mut sim, &mut cursor), None);
        assert_eq!(sim.run_command(&["SET", "other", "1"]), Resp::OK);
        sim.run_ms(200);
    }
    sim.process_mut(1).host.set_damaged("the manifest");
    assert!(finish_pass(&mut sim, &mut cursor).is_some());
}

#[test]
fn a_cluster_recovers_from_a_fault_that_passes_on_every_node() {
    for pause_ms in [0, 60, 150, 400] {
        let mut sim = filled(3, 2);
        let files = [1, 2, 3].map(|node| damage_key7(&mut sim, node));
        (1..=3).for_each(|node| sim.scrub(node));
        sim.run_ms(1000);
        for (node, file) in (1..).zip(files) {
            restore_key7(&mut sim, node, &file);
        }
        for node in 1..=3 {
            sim.scrub(node);
            sim.run_ms(pause_ms);
        }
        // The first healthy node may have begun to replace another node's store.
        sim.run_ms(1000);
        (1..=3).for_each(|node| sim.machine_mut(node).has_flipped_bit = false);
        assert_recovers(&mut sim);
        assert!((1..=3).all(|node| sim.host(node).damage_description().is_none()));
    }
}
