//! A follower catches up from a streamed snapshot while clients change the data. The first leader is n1.

use kvorum_keyspace::resp::Resp;

use crate::cluster::Sim;

const KEYS: u64 = 2000;

pub(crate) fn contents(sim: &Sim, node: u32) -> Vec<u8> {
    let (mut export, mut data) = (sim.host(node).replicas()[0].export().unwrap(), Vec::new());
    while export.read_chunk(&mut data).unwrap() {}
    data
}

/// Refills n3 under load, and calls `interrupt` partway through. Returns the number of writes during the transfer.
fn refill(interrupt: fn(&mut Sim)) -> usize {
    let mut sim = Sim::three_nodes(1);
    let client = sim.connect(2);
    sim.kill(3);
    sim.run_ms(1000);
    for keys in Vec::from_iter(0..KEYS).chunks(50) {
        let writes = Vec::from_iter(keys.iter().map(|key| format!("SETRANGE k{key} 700 x")));
        sim.run_pipeline(client, &writes.join(";"));
    }
    sim.start_node(3);
    let (loaded, mut writes) = (sim.host(2).replicas()[0].applied(), 0);
    while sim.host(3).replicas()[0].applied() < loaded {
        let [a, b] = [(); 2].map(|()| sim.rng.below(KEYS));
        let replies = sim.run_pipeline(
            client,
            &format!("DEL k{a};SET k{b} {writes};RPUSH list {a}"),
        );
        assert!(
            !replies.contains('-') && writes < 20_000,
            "{replies} after {writes} writes"
        );
        writes += 1;
        if writes == 100 {
            interrupt(&mut sim);
        }
    }
    assert!(writes >= 100);
    sim.run_ms(1000);
    assert!(contents(&sim, 2) == contents(&sim, 3));
    assert_eq!(
        sim.host(2).replicas()[0].counts(),
        sim.host(3).replicas()[0].counts()
    );
    writes
}

#[test]
fn one_transfer_is_enough_although_the_log_is_compacted_in_the_meantime() {
    // The log keeps 327 entries in these tests.
    let writes = refill(|_| {});
    assert!((400..800).contains(&writes), "{writes}");
}

#[test]
fn a_transfer_survives_lost_messages() {
    refill(|sim| {
        sim.cut.extend([(1, 3), (3, 1)]);
        sim.run_ms(1000);
        sim.cut.clear();
    });
}

#[test]
fn a_transfer_starts_over_when_the_receiver_crashes() {
    refill(|sim| {
        sim.crash(3);
        sim.start_node(3);
        assert!(
            sim.process_mut(3)
                .store
                .prefix(b"\x001")
                .unwrap()
                .next()
                .unwrap()
                .is_none()
        );
    });
}

#[test]
fn a_leader_that_needs_the_receiver_for_its_majority_can_still_refill_it() {
    refill(|sim| {
        sim.kill(1);
        sim.run_ms(3000);
    });
}

#[test]
fn a_single_node_without_fsyncs_restarts_and_refills_a_new_member() {
    let mut sim = Sim::single_node();
    sim.fsyncs_entries = false;
    for round in 0..3 {
        // The process ends without a power failure.
        sim.machine_mut(1).process = None;
        sim.start_node(1);
        for count in 1..=20 {
            assert_eq!(
                sim.run_command(&["INCR", "n"]),
                Resp::Integer(20 * round + count)
            );
        }
    }
    sim.members.insert(2);
    sim.start_node(2);
    while !sim.has_membership_converged() {
        assert!(matches!(
            sim.run_command(&["INCR", "n"]),
            Resp::Integer(..10_000)
        ));
        sim.advance_one_ms();
    }
    sim.run_ms(200);
    assert!(contents(&sim, 1) == contents(&sim, 2));
}

#[test]
fn a_transfer_on_a_slow_link_sends_many_pieces_per_round_trip() {
    let mut sim = Sim::three_nodes(1);
    let client = sim.connect(1);
    sim.kill(3);
    sim.run_ms(1000);
    for key in 0..600 {
        sim.run_pipeline(client, &format!("SETRANGE k{key} 700 x"));
    }
    sim.delay_ms = 100;
    sim.start_node(3);
    // Each key fills a piece, so two pieces per round trip would take over 30 seconds.
    sim.run_ms(10_000);
    assert!(contents(&sim, 1) == contents(&sim, 3));
}
