//! What happens to forwarded work when the connection between two nodes breaks. The first leader is n1.

use crate::cluster::{Sim, format_reply};

/// A simulated time that is far below the request timeout and the election timeout.
const PROMPT_MS: u64 = 200;

#[test]
fn a_forwarded_write_succeeds_and_runs_exactly_once() {
    // The connection breaks at every stage: before the leader has the write, before it commits, and after it replies.
    for (restarts, after_ms) in (0..8).flat_map(|ms| [(false, ms), (true, ms)]) {
        let mut sim = Sim::three_nodes(1);
        let client = sim.connect(2);
        sim.send_commands(client, "INCR count");
        sim.run_ms(after_ms);
        if restarts {
            sim.crash(1);
            sim.start_node(1);
        } else {
            sim.break_connection(1, 2);
        }
        let broke_ms = sim.now_ms;
        let reply = format_reply(&sim.wait_for_reply(client));
        // After a restart, the write waits for an election.
        assert!(restarts || sim.now_ms - broke_ms < PROMPT_MS, "{reply}");
        sim.run_ms(4000);
        assert_eq!(sim.poll_reply(client), None);
        assert_eq!([reply, sim.run_pipeline(client, "GET count")], ["1", "1"]);
    }
}

#[test]
fn a_forwarded_read_is_sent_again() {
    let mut sim = Sim::three_nodes(1);
    let client = sim.connect(2);
    assert_eq!(sim.run_pipeline(client, "SET key 1"), "OK");
    sim.cut.insert((1, 2));
    sim.send_commands(client, "GET key");
    sim.run_ms(20);
    sim.cut.clear();
    sim.break_connection(1, 2);
    sim.run_ms(PROMPT_MS);
    assert_eq!(
        sim.poll_reply(client).as_ref().map(format_reply).as_deref(),
        Some("1")
    );
}

#[test]
fn a_write_that_starts_after_the_leader_was_killed_waits_for_the_next_leader() {
    for restarts in [false, true] {
        let mut sim = Sim::three_nodes(1);
        let client = sim.connect(2);
        sim.kill(1);
        if restarts {
            // n2 hears from the restarted n1 before the connection from n2 to n1 is open.
            sim.cut.insert((2, 1));
            sim.start_node(1);
            sim.run_ms(10);
        }
        sim.send_commands(client, "INCR count");
        sim.run_ms(10);
        sim.cut.clear();
        assert_eq!(format_reply(&sim.wait_for_reply(client)), "1");
    }
}

#[test]
fn a_client_that_was_blocked_on_a_killed_node_takes_no_element() {
    let mut sim = Sim::three_nodes(1);
    let [gone, alive, producer] = [2, 3, 1].map(|node| sim.connect(node));
    for client in [gone, alive] {
        sim.send_commands(client, "BLPOP jobs 0");
        sim.run_ms(10);
    }
    sim.kill(2);
    assert_eq!(
        sim.run_pipeline(producer, "RPUSH jobs a b;LRANGE jobs 0 -1"),
        "2; [b]"
    );
    assert_eq!(format_reply(&sim.wait_for_reply(alive)), "[jobs a]");
}

#[test]
fn a_blocked_client_pops_once_after_its_node_reconnects_to_the_leader() {
    let mut sim = Sim::three_nodes(1);
    let [consumer, producer] = [2, 1].map(|node| sim.connect(node));
    sim.send_commands(consumer, "BLPOP jobs 0");
    sim.run_ms(10);
    sim.break_connection(2, 1);
    sim.run_ms(PROMPT_MS);
    assert_eq!(
        sim.run_pipeline(producer, "RPUSH jobs a b;LRANGE jobs 0 -1"),
        "2; [b]"
    );
    assert_eq!(format_reply(&sim.wait_for_reply(consumer)), "[jobs a]");
}
