//! Commands run on the thread that sends heartbeats, so slow ones must not hold it for an election timeout.

use core::cell::Cell;
use core::time::Duration;
use std::collections::BTreeSet;

use kvorum_keyspace::resp::Resp;

use crate::cluster::{Sim, format_reply};

/// Gives n1 a real clock that advances by 800 ms whenever it is read, as if the machine were very slow.
fn slow_down(sim: &mut Sim) {
    thread_local!(static READINGS: Cell<u32> = const { Cell::new(0) });
    let host = &mut sim.machine_mut(1).process.as_mut().unwrap().host;
    host.set_script_clock(|| Duration::from_millis(800) * READINGS.replace(READINGS.get() + 1));
}

fn add_members(sim: &mut Sim, count: usize) {
    let members = (0..count).map(|member| member.to_string());
    let words: Vec<_> = ["SADD".to_owned(), "set".to_owned()]
        .into_iter()
        .chain(members)
        .collect();
    assert_eq!(sim.run_command(&words), Resp::from(count));
}

#[test]
fn the_slow_scripts_of_many_clients_run_in_separate_turns() {
    for node in [1, 2] {
        let mut sim = Sim::three_nodes(1);
        (sim.delay_ms, sim.has_slow_turns) = (0, true);
        let clients = [node; 6].map(|node| sim.connect(node));
        // The leader's time stands still during a turn.
        for client in clients {
            sim.send_commands(
                client,
                "EVAL \"for i = 1, 7e6 do end return redis.call('time')\" 0",
            );
        }
        sim.run_ms(100);
        let times = BTreeSet::from(clients.map(|client| format_reply(&sim.wait_for_reply(client))));
        assert_eq!(times.len(), clients.len(), "through n{node}: {times:?}");
        assert!(times.iter().all(|time| time.starts_with('[')), "{times:?}");
    }
}

#[test]
fn a_slow_command_or_transaction_is_stopped_and_changes_nothing() {
    let mut sim = Sim::three_nodes(1);
    add_members(&mut sim, 20_000);
    slow_down(&mut sim);
    let client = sim.connect(2);
    let many_reads = format!("MULTI;SET copy 1;{}EXEC", "GET copy;".repeat(20_000));
    for commands in [
        "SMEMBERS set",
        "COPY set copy",
        "SORT set BY w* STORE copy",
        &many_reads,
    ] {
        sim.send_commands(client, commands);
        let replies: Vec<_> = commands
            .split(';')
            .map(|_| sim.wait_for_reply(client))
            .collect();
        assert!(
            matches!(replies.last(), Some(Resp::Error(why)) if why.contains("time limit")),
            "{commands:.30}"
        );
        assert_eq!(
            sim.run_pipeline(client, "EXISTS copy;SCARD set"),
            "0; 20000"
        );
    }
}

#[test]
fn a_node_without_followers_lets_a_slow_command_finish() {
    let mut sim = Sim::single_node();
    slow_down(&mut sim);
    add_members(&mut sim, 20_000);
}

#[test]
fn a_script_that_would_take_seconds_to_compile_is_rejected() {
    let mut sim = Sim::single_node();
    for (start, link, end) in [
        ("local a return a", " or a", ""),
        ("local a return a", " and a", ""),
        ("local a if a then", " elseif a then", " end"),
        ("while true do", " do break end", " end"),
    ] {
        let mut load = |links| {
            sim.run_command(&[
                "SCRIPT",
                "LOAD",
                &format!("{start}{}{end}", link.repeat(links)),
            ])
        };
        assert!(matches!(load(2000), Resp::Bulk(_)), "{link}");
        assert!(
            matches!(load(15_000), Resp::Error(why) if why.contains("at most")),
            "{link}"
        );
    }
}
