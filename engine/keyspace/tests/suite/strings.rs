//! What the comparison with a real Redis can't check: deadlines that pass, our own formats and limits, and paging.

use std::collections::BTreeSet;

use kvorum::base::hash::hash64;
use kvorum_keyspace::resp::Resp;

use crate::cluster::{Sim, format_reply};

fn say(sim: &mut Sim, commands: &str) -> String {
    let client = sim.connect(1);
    sim.run_pipeline(client, commands)
}

#[test]
fn a_deadline_follows_its_value() {
    let mut sim = Sim::single_node();
    say(
        &mut sim,
        "SET a 1 PX 500;INCR a;APPEND a 0;SETBIT a 0 0;COPY a b;RENAME a c;COPY b d;MOVE d 1;COPY b e;PERSIST e",
    );
    assert_eq!(
        say(&mut sim, "MGET b c e;SELECT 1;GET d"),
        "[20 20 20]; OK; 20"
    );
    sim.run_ms(600);
    assert_eq!(
        say(&mut sim, "KEYS *;RANDOMKEY;SELECT 1;RANDOMKEY"),
        "[e]; e; OK; nil"
    );
}

#[test]
fn decimal_fractions_add_up_exactly() {
    let replies = say(
        &mut Sim::single_node(),
        "INCRBYFLOAT a 0.1;INCRBYFLOAT a 0.2;INCRBYFLOAT a 1e3;INCRBYFLOAT a -1000.3",
    );
    assert_eq!(replies, "0.1; 0.3; 1000.3; 0");
}

#[test]
fn a_scan_returns_every_key_that_stays_while_others_change() {
    let (mut sim, mut cursor, mut seen) = (Sim::single_node(), "0".to_owned(), BTreeSet::new());
    sim.run_command(&[
        "EVAL",
        "for i = 1, 3000 do redis.call('mset', 'stays' .. i, 1, 'goes' .. i, 1) end",
        "0",
    ]);
    for page in 0.. {
        let count = ["7", "1500"][usize::from(page == 3)];
        let Resp::Array(reply) =
            sim.run_command(&["SCAN", &cursor, "MATCH", "stays*", "COUNT", count])
        else {
            panic!("no page")
        };
        let Resp::Array(keys) = &reply[1] else {
            panic!("no keys")
        };
        assert!(keys.iter().all(|key| seen.insert(format_reply(key))));
        sim.run_command(&["RENAME", &format!("goes{page}"), &format!("new{page}")]);
        cursor = format_reply(&reply[0]);
        if cursor == "0" {
            break;
        }
    }
    assert_eq!(seen.len(), 3000);
    assert!(
        matches!(sim.run_command(&["KEYS", "stays*"]), Resp::Array(keys) if keys.len() == 3000)
    );
}

#[test]
fn restore_reads_the_first_format_and_rejects_damage() {
    let mut sim = Sim::single_node();
    let sealed = |payload: &[u8]| [payload, &hash64(payload).to_be_bytes()].concat();
    let mut restore = |payload: &[u8]| {
        format_reply(&sim.run_command(&[&b"RESTORE"[..], b"z", b"0", payload, b"REPLACE"]))
    };
    let payload = sealed(b"\x01\x04\x051.5e0\x01a\x04-inf\x01b");
    assert_eq!(restore(&payload), "OK");
    for place in 0..payload.len() {
        let mut damaged = payload.clone();
        damaged[place] ^= 1;
        assert_eq!(
            [restore(&damaged), restore(&payload[..place])],
            ["-ERR", "-ERR"]
        );
    }
    for invalid in [
        &b"\x02\x00\x01a"[..],
        b"\x01\x09\x01a",
        b"\x01\x02",
        b"\x01\x00\x01a\x02nx",
        b"\x01\x04\x02nx\x011",
        b"\x01\x03\x09a",
    ] {
        assert_eq!(restore(&sealed(invalid)), "-ERR");
    }
    assert_eq!(say(&mut sim, "ZRANGE z 0 -1 WITHSCORES"), "[b -inf a 1.5]");
}

#[test]
fn a_command_that_exceeds_a_limit_changes_nothing() {
    let commands = "SETRANGE a 16777216 x;SETBIT a 134217728 1;BITFIELD a SET u8 4294967295 1;EXISTS a;SETRANGE a 9999 x;LCS a a";
    assert_eq!(
        say(&mut Sim::single_node(), commands),
        "-ERR; -ERR; -ERR; 0; 10000; -ERR"
    );
}

#[test]
fn reads_follow_writes_of_any_size_while_the_row_cache_fills_and_empties() {
    let mut sim = Sim::three_nodes(1);
    sim.delay_ms = 0;
    let mut model = vec![Resp::Nil; 20];
    for step in 0..4000 {
        let at = sim.rng.below(20) as usize;
        let (key, value) = (
            format!("k{at}"),
            format!("{step:04}").repeat(sim.rng.below(280) as usize),
        );
        assert_eq!(sim.run_command(&["GET", &key]), model[at], "step {step}");
        model[at] = if sim.rng.chance(0.3) {
            sim.run_command(&["DEL", &key]);
            Resp::Nil
        } else {
            sim.run_command(&["SET", &key, &value]);
            Resp::Bulk(value.into())
        };
    }
}
