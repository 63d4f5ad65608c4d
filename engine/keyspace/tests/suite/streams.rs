//! The stream commands that RQ needs: what `tests/live` can't compare with Redis, such as waiting and failovers.

use kvorum::base::codec::put_slice;
use kvorum::base::hash::hash64;
use kvorum_keyspace::resp::Resp;

use crate::cluster::{Connection, START_WALL_MS, Sim, shown};

/// Connects a client, and sends a command that has to wait.
fn blocked(sim: &mut Sim, node: u32, command: &str) -> Connection {
    let client = sim.connect(node);
    sim.send(client, command);
    sim.run_ms(500);
    assert_eq!(sim.reply(client), None, "{command}");
    client
}

#[test]
fn every_blocked_reader_gets_the_entries_after_its_id() {
    let mut sim = Sim::single();
    let writer = sim.connect(1);
    sim.say(writer, "xadd a 1 old 1");
    let readers = [
        "xread block 0 streams a $",
        "xread count 1 block 0 streams b a $ 1",
        "xread block 0 streams a 3",
    ]
    .map(|command| blocked(&mut sim, 1, command));
    // Neither a key of another type nor a deletion ends a wait.
    sim.say(writer, "set b text;del b;del a");
    sim.say(writer, "multi;xadd a 2 f 2;xadd a 3 f 3;exec");
    assert_eq!(
        shown(&sim.wait(readers[0])),
        "[[a [[2-0 [f 2]] [3-0 [f 3]]]]]"
    );
    assert_eq!(shown(&sim.wait(readers[1])), "[[a [[2-0 [f 2]]]]]");
    sim.say(writer, "xadd a maxlen 0 4 f 4");
    sim.run_ms(500);
    assert_eq!(sim.reply(readers[2]), None);
    sim.say(writer, "xadd other 5 f 5;rename other a");
    assert_eq!(shown(&sim.wait(readers[2])), "[[a [[5-0 [f 5]]]]]");
    assert_eq!(
        sim.ask(&["xread", "block", "20", "streams", "a", "$"]),
        Resp::NilArray
    );
}

#[test]
fn a_reader_that_waits_for_new_entries_misses_none_during_a_failover() {
    let mut sim = Sim::new(5, 1, 1);
    sim.run_until(Sim::is_settled);
    let old = sim.leader(0).unwrap();
    let follower = old % 5 + 1;
    let writer = sim.connect(follower % 5 + 1);
    sim.say(writer, "xadd a 1 f old");
    let reader = blocked(&mut sim, follower, "xread block 0 streams a $");
    sim.crash(old);
    // The pause makes the write reach the new leader before the read is sent again.
    sim.machine(follower).is_paused = true;
    sim.run_ms(300);
    assert_eq!(sim.say(writer, "xadd a 2 f new"), "2-0");
    sim.machine(follower).is_paused = false;
    assert_eq!(shown(&sim.wait(reader)), "[[a [[2-0 [f new]]]]]");
}

#[test]
fn automatic_ids_follow_the_clock_and_grow_when_it_goes_back() {
    let mut sim = Sim::single();
    let add = |sim: &mut Sim| {
        let id = shown(&sim.ask(&["xadd", "a", "maxlen", "0", "*", "f", "v"]));
        let (ms, sequence) = id.split_once('-').unwrap();
        (ms.parse::<u64>().unwrap(), sequence.parse::<u64>().unwrap())
    };
    let (ms, sequence) = add(&mut sim);
    assert!((START_WALL_MS..=START_WALL_MS + sim.now_ms).contains(&ms) && sequence == 0);
    sim.machine(1).skew_ms = -60_000;
    sim.step();
    assert_eq!([add(&mut sim), add(&mut sim)], [(ms, 1), (ms, 2)]);
    sim.machine(1).skew_ms = 60_000;
    sim.step();
    assert!(matches!(add(&mut sim), (later, 0) if later >= ms + 60_000));
}

#[test]
fn restore_rejects_a_stream_whose_entries_are_invalid() {
    let entry = |id: u128, rest: &[u8]| [&id.to_be_bytes()[..], rest].concat();
    let (body, pair) = (entry(2, &[0]), b"\x01f\x01v");
    let mut sim = Sim::single();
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
    ] {
        let mut payload = vec![1, 5];
        strings
            .iter()
            .for_each(|string| put_slice(&mut payload, string));
        payload.extend(hash64(&payload).to_be_bytes());
        let reply = sim.ask(&[&b"restore"[..], b"a", b"0", &payload, b"replace"]);
        assert_eq!(shown(&reply), expected, "{strings:?}");
    }
}
