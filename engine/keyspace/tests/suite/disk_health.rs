//! A node with a stalled disk doesn't lead while the others can do without it. The first leader of shard 0 is n1.

use kvorum::NodeId;
use kvorum_keyspace::host::{DiskTrouble, ShardHost, disk_notice};

use crate::cluster::Sim;

fn term(sim: &Sim) -> u64 {
    sim.host(2).replicas()[0].status().hard.term
}

#[test]
fn a_stalled_leader_hands_over_without_an_error_or_an_election_timeout() {
    let mut sim = Sim::three_nodes(1);
    let client = sim.connect(2);
    sim.degrade_disk(1);
    sim.machine_mut(1).sync_ms = 1 << 40;
    let (until, mut count) = (sim.now_ms + 1500, 0);
    while sim.now_ms < until {
        let asked_ms = sim.now_ms;
        count += 1;
        assert_eq!(sim.run_pipeline(client, "INCR n"), count.to_string());
        assert!(sim.now_ms - asked_ms < 200);
        sim.run_ms(20);
    }
    assert_ne!(sim.leader(0), Some(1));
}

#[test]
fn a_stalled_node_gets_its_shard_back_only_after_it_has_recovered() {
    let mut sim = Sim::three_nodes(3);
    sim.degrade_disk(1);
    sim.run_ms(1500);
    let before = term(&sim);
    sim.run_ms(6000);
    assert!(sim.leader(0) != Some(1) && term(&sim) == before);
    sim.restore_disk(1);
    sim.run_ms(1500);
    assert_eq!(sim.leader(0), Some(1));
}

#[test]
fn the_leader_stays_unless_the_others_have_a_healthy_majority() {
    let faults: [fn(&mut Sim, u32); 2] = [Sim::degrade_disk, Sim::kill];
    for fault in faults {
        let mut sim = Sim::three_nodes(1);
        let before = term(&sim);
        sim.degrade_disk(1);
        sim.run_ms(500);
        fault(&mut sim, 3);
        sim.run_ms(4000);
        assert_eq!((sim.leader(0), term(&sim)), (Some(1), before));
    }
}

#[test]
fn busy_notices_keep_a_blocked_leader_in_office_unless_only_its_disk_has_stalled() {
    for (trouble, are_all_slow, stays) in [
        (DiskTrouble::Slow, false, true),
        (DiskTrouble::Stalled, true, true),
        (DiskTrouble::Stalled, false, false),
    ] {
        let mut sim = Sim::three_nodes(1);
        sim.machine_mut(1).is_paused = true;
        for _ in 0..40 {
            for node in [2, 3] {
                if are_all_slow {
                    sim.degrade_disk(node);
                }
                let host = &mut sim.process_mut(node).host;
                host.receive(NodeId(1), disk_notice(trouble));
                host.receive(NodeId(1), ShardHost::busy_notice());
            }
            sim.run_ms(50);
        }
        assert_eq!(
            sim.leader(0) == Some(1),
            stays,
            "{trouble:?} {are_all_slow}"
        );
    }
}

#[test]
fn failed_attempts_to_rebalance_become_rare() {
    let mut sim = Sim::three_nodes(3);
    sim.degrade_disk(1);
    sim.run_ms(1500);
    // n1 looks healthy again, but never stores another entry. The key `b` is in its shard.
    sim.machine_mut(1).sync_ms = 1 << 40;
    sim.restore_disk(1);
    let client = sim.connect(sim.leader(0).unwrap());
    let mut pauses = 0;
    for count in 1..=60 {
        let asked_ms = sim.now_ms;
        assert_eq!(sim.run_pipeline(client, "INCR b"), count.to_string());
        pauses += u32::from(sim.now_ms - asked_ms > 300);
        sim.run_ms(300);
    }
    assert!((1..=3).contains(&pauses), "{pauses}");
}
