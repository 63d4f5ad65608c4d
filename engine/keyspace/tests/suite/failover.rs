//! A change of leader is invisible to the clients of the other nodes. The first leader is n1.

use std::collections::BTreeSet;

use kvorum::NodeId;
use kvorum_keyspace::host::ShardHost;

use crate::cluster::{Sim, format_reply};

#[test]
fn a_pipeline_gets_its_original_replies_whenever_the_leader_fails() {
    let faults: [fn(&mut Sim, u32); 3] = [Sim::kill, Sim::crash, Sim::isolate];
    for (fail, after_ms) in (0..7).flat_map(|ms| faults.map(|fault| (fault, ms))) {
        let mut sim = Sim::three_nodes(1);
        let client = sim.connect(2);
        sim.run_pipeline(client, "RPUSH jobs a b c");
        sim.send_commands(client, "LPOP jobs;INCR n;SET lock me NX;GET n");
        sim.run_ms(after_ms);
        fail(&mut sim, 1);
        assert_eq!(
            [(); 4].map(|()| format_reply(&sim.wait_for_reply(client))),
            ["a", "1", "OK", "1"]
        );
        assert_eq!(
            sim.run_pipeline(client, "LRANGE jobs 0 -1;GET n"),
            "[b c]; 1"
        );
    }
}

#[test]
fn a_write_whose_reply_is_lost_is_answered_from_the_saved_reply() {
    for kills_leader in [false, true] {
        let mut sim = Sim::three_nodes(1);
        let [client, observer] = [2, 3].map(|node| sim.connect(node));
        sim.cut.insert((1, 2));
        sim.send_commands(client, "INCR n");
        sim.run_ms(150);
        assert_eq!(sim.run_pipeline(observer, "INCR n"), "2");
        if kills_leader {
            sim.kill(1);
        }
        sim.cut.clear();
        assert_eq!(format_reply(&sim.wait_for_reply(client)), "1");
        assert_eq!(sim.run_pipeline(observer, "GET n"), "2");
    }
}

#[test]
fn the_retry_of_a_pop_that_found_nothing_takes_no_later_element() {
    let mut sim = Sim::three_nodes(1);
    let [client, producer] = [2, 3].map(|node| sim.connect(node));
    sim.cut.insert((1, 2));
    sim.send_commands(client, "LPOP jobs");
    sim.run_ms(20);
    sim.cut.clear();
    sim.run_pipeline(producer, "RPUSH jobs a");
    assert_eq!(format_reply(&sim.wait_for_reply(client)), "nil");
    assert_eq!(sim.run_pipeline(producer, "LLEN jobs"), "1");
}

#[test]
fn blocked_clients_keep_waiting_in_order() {
    let mut sim = Sim::three_nodes(1);
    let [first, second, producer] = [2, 2, 3].map(|node| sim.connect(node));
    sim.send_commands(first, "BLPOP jobs 0");
    sim.send_commands(second, "BLPOP jobs 0");
    sim.run_ms(4000);
    sim.kill(1);
    sim.run_ms(5000);
    assert_eq!(
        sim.run_pipeline(producer, "RPUSH jobs a b c;LLEN jobs"),
        "3; 1"
    );
    assert_eq!(
        [first, second].map(|it| format_reply(&sim.wait_for_reply(it))),
        ["[jobs a]", "[jobs b]"]
    );
}

#[test]
fn saved_replies_do_not_accumulate() {
    let mut sim = Sim::three_nodes(1);
    let client = sim.connect(2);
    sim.run_pipeline(client, "SETRANGE large 20000 x;GETDEL large");
    for _ in 0..1000 {
        sim.run_pipeline(client, "INCR n");
    }
    let (mut records, mut bytes) = (sim.process_mut(3).store.prefix(b"\x000r").unwrap(), 0);
    while let Some((_, record)) = records.next().unwrap() {
        bytes += record.len();
    }
    assert!((1..3000).contains(&bytes), "{bytes}");
}

#[test]
fn a_transaction_that_spans_several_entries_is_atomic_when_the_leader_fails() {
    let writes: String = (0..12)
        .map(|key| format!("SETRANGE k{key} 50000 x;"))
        .collect();
    let mut outcomes = BTreeSet::new();
    for after_ms in (0..40).step_by(3) {
        let mut sim = Sim::three_nodes(1);
        let [client, observer] = [1, 2].map(|node| sim.connect(node));
        let before = sim.host(2).replicas()[0].last_index();
        sim.send_commands(client, &format!("MULTI;{writes}EXEC"));
        sim.run_ms(after_ms);
        sim.kill(1);
        let has_parts = sim.host(2).replicas()[0].last_index() > before + 1;
        let keys = sim.run_pipeline(
            observer,
            "DBSIZE;EXISTS k0 k1 k2 k3 k4 k5 k6 k7 k8 k9 k10 k11",
        );
        outcomes.insert(format!("{keys}; {has_parts}"));
    }
    assert_eq!(
        Vec::from_iter(outcomes),
        ["0; 0; false", "0; 0; true", "12; 12; true"]
    );
}

#[test]
fn nodes_that_report_being_busy_cause_neither_an_election_nor_a_timeout() {
    for (busy, waiting) in [(&[1][..], &[2, 3][..]), (&[2, 3], &[1])] {
        let mut sim = Sim::three_nodes(1);
        let client = sim.connect(waiting[0]);
        let term = sim.host(1).replicas()[0].status().hard.term;
        busy.iter()
            .for_each(|node| sim.machine_mut(*node).is_paused = true);
        sim.send_commands(client, "INCR n");
        for _ in 0..100 {
            sim.run_ms(50);
            for (from, to) in busy
                .iter()
                .flat_map(|from| waiting.iter().map(move |to| (from, to)))
            {
                sim.process_mut(*to)
                    .host
                    .receive(NodeId(*from), ShardHost::busy_notice());
            }
        }
        assert_eq!(sim.poll_reply(client), None);
        busy.iter()
            .for_each(|node| sim.machine_mut(*node).is_paused = false);
        assert_eq!(format_reply(&sim.wait_for_reply(client)), "1");
        sim.run_ms(2000);
        assert_eq!(sim.host(1).replicas()[0].status().hard.term, term);
    }
}
