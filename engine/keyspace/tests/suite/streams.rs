//! Streams and consumer groups: what `tests/live` can't compare with Redis, such as waiting and failovers.

use kvorum::base::codec::put_slice;
use kvorum::base::hash::hash64;
use kvorum_keyspace::resp::Resp;
use kvorum_keyspace::shard::{ClientWork, WorkStep};

use crate::cluster::{Connection, START_WALL_MS, Sim, format_reply};

/// Connects a client, and sends a command that has to wait.
fn blocked(sim: &mut Sim, node: u32, command: &str) -> Connection {
    let client = sim.connect(node);
    sim.send_commands(client, command);
    sim.run_ms(500);
    assert_eq!(sim.poll_reply(client), None, "{command}");
    client
}

#[test]
fn every_blocked_reader_gets_the_entries_after_its_id() {
    let mut sim = Sim::single_node();
    let writer = sim.connect(1);
    sim.run_pipeline(writer, "xadd a 1 old 1");
    let readers = [
        "xread block 0 streams a $",
        "xread count 1 block 0 streams b a $ 1",
        "xread block 0 streams a 3",
    ]
    .map(|command| blocked(&mut sim, 1, command));
    // Neither a key of another type nor a deletion ends a wait.
    sim.run_pipeline(writer, "set b text;del b;del a");
    sim.run_pipeline(writer, "multi;xadd a 2 f 2;xadd a 3 f 3;exec");
    assert_eq!(
        format_reply(&sim.wait_for_reply(readers[0])),
        "[[a [[2-0 [f 2]] [3-0 [f 3]]]]]"
    );
    assert_eq!(
        format_reply(&sim.wait_for_reply(readers[1])),
        "[[a [[2-0 [f 2]]]]]"
    );
    sim.run_pipeline(writer, "xadd a maxlen 0 4 f 4");
    sim.run_ms(500);
    assert_eq!(sim.poll_reply(readers[2]), None);
    sim.run_pipeline(writer, "xadd other 5 f 5;rename other a");
    assert_eq!(
        format_reply(&sim.wait_for_reply(readers[2])),
        "[[a [[5-0 [f 5]]]]]"
    );
    assert_eq!(
        sim.run_command(&["xread", "block", "20", "streams", "a", "$"]),
        Resp::NilArray
    );
}

#[test]
fn a_reader_that_waits_for_new_entries_misses_none_during_a_failover() {
    let mut sim = Sim::new(5, 1, 1);
    sim.run_until(Sim::has_membership_converged);
    let old = sim.leader(0).unwrap();
    let follower = old % 5 + 1;
    let writer = sim.connect(follower % 5 + 1);
    sim.run_pipeline(writer, "xadd a 1 f old");
    let reader = blocked(&mut sim, follower, "xread block 0 streams a $");
    sim.crash(old);
    // The pause makes the write reach the new leader before the read is sent again.
    sim.machine_mut(follower).is_paused = true;
    sim.run_ms(300);
    assert_eq!(sim.run_pipeline(writer, "xadd a 2 f new"), "2-0");
    sim.machine_mut(follower).is_paused = false;
    assert_eq!(
        format_reply(&sim.wait_for_reply(reader)),
        "[[a [[2-0 [f new]]]]]"
    );
}

#[test]
fn automatic_ids_follow_the_clock_and_grow_when_it_goes_back() {
    let mut sim = Sim::single_node();
    let add = |sim: &mut Sim| {
        let id = format_reply(&sim.run_command(&["xadd", "a", "maxlen", "0", "*", "f", "v"]));
        let (ms, sequence) = id.split_once('-').unwrap();
        (ms.parse::<u64>().unwrap(), sequence.parse::<u64>().unwrap())
    };
    let (ms, sequence) = add(&mut sim);
    assert!((START_WALL_MS..=START_WALL_MS + sim.now_ms).contains(&ms) && sequence == 0);
    sim.machine_mut(1).skew_ms = -60_000;
    sim.advance_one_ms();
    assert_eq!([add(&mut sim), add(&mut sim)], [(ms, 1), (ms, 2)]);
    sim.machine_mut(1).skew_ms = 60_000;
    sim.advance_one_ms();
    assert!(matches!(add(&mut sim), (later, 0) if later >= ms + 60_000));
}

#[test]
fn restore_rejects_a_stream_whose_entries_or_groups_are_invalid() {
    let entry = |id: u128, rest: &[u8]| [&id.to_be_bytes()[..], rest].concat();
    let (body, pair) = (entry(2, &[0]), b"\x01f\x01v");
    let group = [&b"\x01g"[..], &entry(1, &[0])].concat();
    let consumer = |name: u8, id| [&[1, name, 0, 1][..], &entry(id, &[0, 1])].concat();
    let with_group = |consumers: &[Vec<u8>]| {
        vec![
            body.clone(),
            vec![],
            [group.clone(), consumers.concat()].concat(),
        ]
    };
    let mut sim = Sim::single_node();
    for (strings, expected) in [
        (vec![body.clone(), entry(1, pair), entry(2, pair)], "OK"),
        (vec![body.clone()], "OK"),
        (vec![], "-ERR"),
        (vec![entry(2, &[])], "-ERR"),
        (vec![body.clone(), entry(2, pair), entry(1, pair)], "-ERR"),
        (vec![body.clone(), entry(3, pair)], "-ERR"),
        (vec![body.clone(), entry(1, b"\x01f")], "-ERR"),
        (vec![body.clone(), entry(1, b"\x01f\x09v")], "-ERR"),
        (vec![body.clone(), vec![1]], "-ERR"),
        (with_group(&[consumer(b'a', 1), consumer(b'b', 2)]), "OK"),
        (with_group(&[consumer(b'a', 1), consumer(b'b', 1)]), "-ERR"),
        (with_group(&[consumer(b'a', 1), consumer(b'a', 2)]), "-ERR"),
        (with_group(&[vec![1, b'a', 0, 9]]), "-ERR"),
        (
            vec![body.clone(), vec![], group.clone(), group.clone()],
            "-ERR",
        ),
    ] {
        let mut payload = vec![1, 5];
        strings
            .iter()
            .for_each(|string| put_slice(&mut payload, string));
        payload.extend(hash64(&payload).to_be_bytes());
        let reply = sim.run_command(&[&b"restore"[..], b"a", b"0", &payload, b"replace"]);
        assert_eq!(format_reply(&reply), expected, "{strings:?}");
    }
}

#[test]
fn each_group_delivers_an_entry_to_the_consumer_that_has_waited_longest() {
    let mut sim = Sim::single_node();
    let writer = sim.connect(1);
    sim.run_pipeline(writer, "xgroup create a g $ mkstream;xgroup create a h $");
    let [ann, bob, other] = ["g ann", "g bob", "h ann"].map(|member| {
        blocked(
            &mut sim,
            1,
            &format!("xreadgroup group {member} block 0 streams a >"),
        )
    });
    sim.run_pipeline(writer, "xadd a 1 f 1;xadd a 2 f 2");
    assert_eq!(
        [ann, bob, other].map(|reader| format_reply(&sim.wait_for_reply(reader))),
        [1, 2, 1].map(|n| format!("[[a [[{n}-0 [f {n}]]]]]"))
    );
    assert_eq!(
        sim.run_pipeline(
            writer,
            "xpending a g;xreadgroup group g ann block 20 streams a >"
        ),
        "[2 1-0 2-0 [[ann 1] [bob 1]]]; nil"
    );
}

#[test]
fn a_blocked_consumer_fails_when_its_group_is_gone() {
    for (command, error) in [
        ("xgroup destroy a g", "-NOGROUP"),
        ("del a", "-NOGROUP"),
        ("pexpire a 10", "-NOGROUP"),
        ("rename a b", "-NOGROUP"),
        ("flushall", "-NOGROUP"),
        ("set a text", "-WRONGTYPE"),
    ] {
        let mut sim = Sim::single_node();
        let writer = sim.connect(1);
        sim.run_pipeline(writer, "xgroup create a g $ mkstream");
        let reader = blocked(&mut sim, 1, "xread block 0 streams a $");
        let consumer = blocked(&mut sim, 1, "xreadgroup group g ann block 0 streams a >");
        sim.run_pipeline(writer, command);
        assert_eq!(
            format_reply(&sim.wait_for_reply(consumer)),
            error,
            "{command}"
        );
        assert_eq!(sim.poll_reply(reader), None, "{command}");
    }
}

#[test]
fn a_new_leader_continues_a_group_with_its_pending_entries() {
    let mut sim = Sim::three_nodes(1);
    sim.run_until(Sim::has_membership_converged);
    let old = sim.leader(0).unwrap();
    let follower = old % 3 + 1;
    let client = sim.connect(follower);
    sim.run_pipeline(
        client,
        "xadd a 1 f 1;xgroup create a g 0;xreadgroup group g ann streams a >",
    );
    let bob = blocked(
        &mut sim,
        follower,
        "xreadgroup group g bob block 0 streams a >",
    );
    sim.crash(old);
    sim.run_ms(5000);
    assert_eq!(sim.run_pipeline(client, "xadd a 2 f 2"), "2-0");
    assert_eq!(
        format_reply(&sim.wait_for_reply(bob)),
        "[[a [[2-0 [f 2]]]]]"
    );
    assert_eq!(
        sim.run_pipeline(client, "xautoclaim a g carol 4000 0 justid;xpending a g"),
        "[0-0 [1-0] []]; [2 1-0 2-0 [[bob 1] [carol 1]]]"
    );
}

#[test]
fn the_lag_is_the_number_of_entries_that_a_group_can_still_read() {
    let mut sim = Sim::single_node();
    let client = sim.connect(1);
    sim.run_pipeline(client, "xgroup create s g 0 mkstream");
    let mut unread = 0;
    for _ in 0..300 {
        let count = sim.rng.between(1, 8);
        if sim.rng.chance(0.8) {
            sim.run_pipeline(client, &format!("xadd s maxlen {count} * f v"));
            unread = count.min(unread + 1);
        } else {
            sim.run_pipeline(
                client,
                &format!("xreadgroup group g c count {count} streams s >"),
            );
            unread -= count.min(unread);
        }
        let info = sim.run_pipeline(client, "xinfo groups s");
        assert!(
            info.ends_with(&format!("lag {unread}]]")),
            "{unread}: {info}"
        );
    }
}

/// Returns how many commands a single node has run, including the repetitions of blocked ones.
fn steps_run(sim: &mut Sim) -> u64 {
    let host = &mut sim.process_mut(1).host;
    let steps = vec![WorkStep::Watch(Vec::new())];
    host.submit(
        u64::MAX,
        0,
        ClientWork {
            steps,
            ..ClientWork::default()
        },
    );
    host.poll().unwrap();
    host.output.answers.pop().unwrap().mark.unwrap().step
}

#[test]
fn an_entry_wakes_one_consumer_per_group_without_running_all_the_others() {
    let mut sim = Sim::single_node();
    let writer = sim.connect(1);
    sim.run_pipeline(writer, "xgroup create s g0 0 mkstream;xgroup create s g1 0");
    let consumers = Vec::from_iter((0..100).map(|number| {
        let (client, group) = (sim.connect(1), number / 50);
        sim.send_commands(
            client,
            &format!("xreadgroup group g{group} c{number} block 0 streams s >"),
        );
        client
    }));
    sim.run_ms(10);
    let before = steps_run(&mut sim);
    sim.run_pipeline(writer, "xadd s 1 f v");
    sim.run_ms(10);
    assert!(steps_run(&mut sim) - before < 15);
    let served = (0..100).filter(|number| sim.poll_reply(consumers[*number]).is_some());
    assert_eq!(Vec::from_iter(served), [0, 50]);
}
