//! A wrong clock on a minority of the nodes changes no TTL.

use kvorum_keyspace::resp::Resp;

use crate::cluster::{START_WALL_MS, Sim};

const TWO_HOURS_MS: i64 = 7_200_000;

fn with_session() -> Sim {
    let mut sim = Sim::three_nodes(1);
    assert_eq!(
        sim.run_command(&["SET", "session", "x", "EX", "3600"]),
        Resp::OK
    );
    assert_eq!(sim.leader(0), Some(1));
    sim
}

#[track_caller]
fn assert_time_is_right(sim: &mut Sim) {
    assert_eq!(sim.run_command(&["EXISTS", "session"]), Resp::Integer(1));
    assert_eq!(sim.run_command(&["SET", "lock", "x", "EX", "30"]), Resp::OK);
    let expected = (START_WALL_MS + sim.now_ms + 30_000) as i64;
    let deadline = sim.run_command(&["PEXPIRETIME", "lock"]);
    assert!(
        matches!(deadline, Resp::Integer(ms) if ms.abs_diff(expected) < 50),
        "{deadline:?}, not {expected}"
    );
}

/// Restarts `nodes` until n1 wins the election.
fn restart_with_n1_leading(sim: &mut Sim, nodes: &[u32]) {
    for _ in 0..20 {
        for &node in nodes {
            sim.kill(node);
            sim.start_node(node);
        }
        sim.run_until(|sim| sim.leader(0).is_some());
        if sim.leader(0) == Some(1) {
            return;
        }
        sim.run_ms(3000);
    }
    panic!("n1 never won")
}

#[test]
fn a_leader_ignores_a_jump_of_its_clock_even_while_a_node_is_down() {
    for skew_ms in [TWO_HOURS_MS, -TWO_HOURS_MS, 3000] {
        let mut sim = with_session();
        sim.machine_mut(1).skew_ms = skew_ms;
        sim.advance_one_ms();
        assert_time_is_right(&mut sim);
        sim.run_ms(2000);
        sim.kill(3);
        sim.run_ms(5000);
        assert_time_is_right(&mut sim);
        assert!(sim.host(1).clock_error_ms().abs_diff(skew_ms) < 50);
        assert_eq!(sim.host(2).clock_error_ms(), 0);
    }
}

#[test]
fn a_node_that_starts_with_a_wrong_clock_takes_the_time_from_its_peers() {
    for skew_ms in [TWO_HOURS_MS, -TWO_HOURS_MS] {
        let mut sim = with_session();
        sim.machine_mut(1).skew_ms = skew_ms;
        restart_with_n1_leading(&mut sim, &[1, 2, 3]);
        assert_time_is_right(&mut sim);
        // One peer is enough if it has kept running.
        sim.kill(3);
        sim.kill(1);
        sim.start_node(1);
        sim.run_ms(300);
        assert!(sim.host(1).clock_error_ms().abs_diff(skew_ms) < 50);
    }
}

#[test]
fn without_any_agreement_the_earlier_clock_wins() {
    let mut sim = with_session();
    sim.kill(3);
    sim.machine_mut(1).skew_ms = TWO_HOURS_MS;
    restart_with_n1_leading(&mut sim, &[1, 2]);
    assert_time_is_right(&mut sim);
    assert!(sim.host(1).is_time_guessed());
    sim.start_node(3);
    sim.run_until(|sim| !sim.host(1).is_time_guessed());
}

#[test]
fn a_jump_of_most_clocks_is_a_correction() {
    let mut sim = with_session();
    (2..=3).for_each(|node| sim.machine_mut(node).skew_ms = TWO_HOURS_MS);
    sim.run_ms(200);
    assert_eq!(sim.run_command(&["EXISTS", "session"]), Resp::Integer(0));
}

#[test]
fn delayed_reports_are_not_mistaken_for_wrong_clocks() {
    let mut sim = with_session();
    sim.delay_ms = 4000;
    for _ in 0..10_000 {
        sim.advance_one_ms();
        assert!((1..=3).all(|node| sim.host(node).clock_error_ms() == 0));
    }
}
