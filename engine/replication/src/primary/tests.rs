//! Directed tests of each behavior, and a seeded random test. `FULL=1` runs more seeds, and `SEED=n` replays one.

mod host;

use kvorum_base::codec::Reader;

use self::host::{ELECTION_MS, HEARTBEAT_MS, PrimaryTestCluster, replica_id};
use super::*;

/// Returns a cluster whose replicas have connected to the primary.
fn started(nodes: usize, replicas: usize, seed: u64) -> PrimaryTestCluster {
    let mut cluster = PrimaryTestCluster::new(nodes, replicas, seed);
    cluster.run(2 * HEARTBEAT_MS);
    cluster
}

/// Runs `test` for each seed, and prints the seed so that a failure can be replayed.
fn for_seeds(quick: u64, test: impl Fn(u64)) {
    let number = |name| std::env::var(name).ok()?.parse::<u64>().ok();
    let seeds = match (number("SEED"), number("FULL")) {
        (Some(seed), _) => seed..seed + 1,
        (None, Some(1)) => 0..quick * 25,
        _ => 0..quick,
    };
    for seed in seeds {
        let passed = std::panic::catch_unwind(std::panic::AssertUnwindSafe(|| test(seed)));
        assert!(passed.is_ok(), "replay with SEED={seed}");
    }
}

fn config(voters: &[usize], learners: &[usize]) -> GroupConfig {
    GroupConfig {
        voters: voters.iter().copied().map(replica_id).collect(),
        learners: learners.iter().copied().map(replica_id).collect(),
    }
}

fn matched(cluster: &PrimaryTestCluster, primary: usize, member: usize) -> u64 {
    let (now, member) = (cluster.now(), replica_id(member));
    let progress = cluster.replica(primary).progress(now, member);
    progress.unwrap().matched
}

fn snapshots(cluster: &PrimaryTestCluster) -> Vec<usize> {
    cluster.nodes.iter().map(|node| node.snapshots).collect()
}

#[test]
fn a_new_primary_commits_and_reads_at_once() {
    let mut c = PrimaryTestCluster::new(3, 3, 1);
    assert_eq!(c.put(0, b"a"), Ok(LogPosition { term: 1, index: 2 }));
    assert_eq!(c.nodes[0].data, b"a");
    assert_eq!(c.with(0, |r, now| r.read(now, 7)), Ok(()));
    assert_eq!(c.reads, [(7, ReadOutcome::Confirmed)]);
    assert_eq!(c.put(1, b"b"), Err(Rejected::NotLeader));
    assert_eq!(matched(&c, 0, 1), 0);
    c.run(30);
    assert_eq!((c.converged(), snapshots(&c)), (0, vec![0, 0, 0]));
}

#[test]
fn an_idle_group_sends_one_heartbeat_and_one_reply_per_replica_and_tick() {
    let mut c = started(3, 3, 1);
    c.put(0, b"a").unwrap();
    c.run(300);
    c.sent.clear();
    c.run(10 * HEARTBEAT_MS);
    assert_eq!(c.sent.len(), 10 * 2 * 2);
    assert!(c.sent.iter().all(|&(_, periodic)| periodic));
}

#[test]
fn load_is_batched_and_the_batches_in_flight_are_bounded() {
    let appends = |c: &PrimaryTestCluster| {
        let is_append = |(m, _): &&(_, _)| matches!(m, PrimaryMessage::Append { .. });
        c.sent.iter().filter(is_append).count()
    };
    let mut c = started(3, 2, 1);
    c.with(0, |r, now| {
        (0..100).for_each(|_| assert!(r.propose(now, Bytes::from_static(b"a")).is_ok()));
    });
    c.run(20);
    assert_eq!((appends(&c), matched(&c, 0, 1)), (1, 101));
    c.cut.insert((1, 0));
    for _ in 0..400 {
        c.put(0, b"b").unwrap();
        c.run(1);
    }
    assert!((2..=1 + IN_FLIGHT_BATCHES_MAX).contains(&appends(&c)));
}

#[test]
fn a_lost_batch_is_sent_again_within_two_ticks() {
    for_seeds(20, |seed| {
        let mut c = started(3, 3, seed);
        c.cut.insert((0, 1));
        c.put(0, b"a").unwrap();
        c.run(4);
        c.cut.clear();
        c.run(2 * HEARTBEAT_MS + 25);
        c.converged();
    });
}

#[test]
fn reordered_and_duplicated_batches_need_no_retransmission() {
    let mut c = started(3, 3, 1);
    (c.duplication, c.delay_ms_max) = (0.3, 10);
    for byte in 0..50 {
        c.put(0, &[byte]).unwrap();
        c.run(1);
    }
    c.run(30);
    c.converged();
}

#[test]
fn a_replica_continues_from_the_backlog_unless_it_is_compacted() {
    for compact in [false, true] {
        let mut c = started(3, 3, 1);
        c.crash(2);
        let position = c.put(0, &vec![7; 3 << 20]).unwrap();
        c.run(1000);
        if compact {
            c.with(0, |r, _| r.compact(position.index));
        }
        c.restart(2);
        c.run(500);
        c.converged();
        assert_eq!(snapshots(&c), [0, 0, usize::from(compact)]);
    }
}

#[test]
fn a_failover_loses_the_writes_that_only_the_old_primary_had() {
    let mut c = started(3, 3, 1);
    c.put(0, b"kept").unwrap();
    c.run(50);
    c.isolate(0);
    (0..5).for_each(|_| assert!(c.put(0, b"lost").is_ok()));
    c.run(1500);
    assert_eq!(c.put(0, b"x"), Err(Rejected::Isolated));
    assert_eq!(c.with(0, |r, now| r.read(now, 1)), Err(Rejected::Isolated));
    assert_eq!(c.primaries(), [0, 1]);
    c.cut.clear();
    for _ in 0..500 {
        assert!(c.put(0, b"x").is_err());
        c.check_invariants();
        c.run(1);
    }
    assert_eq!((c.converged(), snapshots(&c)), (1, vec![1, 0, 0]));
    assert_eq!(c.nodes[0].data, b"kept");
}

#[test]
fn a_primary_rejects_writes_without_enough_replicas() {
    let mut c = started(5, 3, 1);
    c.options.min_replicas = 2;
    c.restart(0);
    assert_eq!(c.put(0, b"a"), Err(Rejected::Busy));
    c.run(50);
    c.put(0, b"a").unwrap();
    c.crash(2);
    c.run(ELECTION_MS + 10);
    assert_eq!(c.put(0, b"b"), Err(Rejected::TooFewReplicas));
    assert_eq!(c.with(0, |r, now| r.read(now, 1)), Ok(()));
}

#[test]
fn a_restarted_primary_waits_and_then_resumes_without_reusing_positions() {
    let mut c = started(3, 3, 1);
    c.put(0, b"a").unwrap();
    c.run(50);
    c.put(0, b"unpersisted").unwrap();
    c.restart(0);
    assert_eq!(c.put(0, b"b"), Err(Rejected::Busy));
    c.run(3 * HEARTBEAT_MS);
    assert_eq!(c.put(0, b"b"), Ok(LogPosition { term: 1, index: 3 }));
    c.run(50);
    assert_eq!((c.converged(), snapshots(&c)), (0, vec![0, 0, 0]));
    assert_eq!(c.nodes[1].data, b"ab");
}

#[test]
fn a_primary_that_regains_contact_waits_before_it_resumes() {
    let mut c = started(3, 1, 1);
    c.isolate(0);
    c.run(1000);
    c.cut.clear();
    c.run(2 * HEARTBEAT_MS + 10);
    assert_eq!(c.put(0, b"a"), Err(Rejected::Busy));
    c.run(3 * HEARTBEAT_MS);
    c.put(0, b"a").unwrap();
}

#[test]
fn a_group_converges_after_a_disk_loses_persisted_entries() {
    for n in [0, 1] {
        let mut c = started(3, 3, 1);
        c.put(0, b"a").unwrap();
        c.run(50);
        c.nodes[n].disk.entries.clear();
        c.restart(n);
        c.run(1500);
        assert_eq!(c.converged(), 0);
        assert_eq!(c.nodes[2].data, [&b""[..], b"a"][n]);
    }
}

#[test]
fn the_most_up_to_date_replica_takes_over_within_a_second_and_a_half() {
    for_seeds(300, |seed| {
        let mut c = started([3, 5, 7][seed as usize % 3], 3, seed);
        let ahead = 1 + seed as usize % 2;
        c.cut.insert((0, 3 - ahead));
        c.put(0, b"a").unwrap();
        c.run(15 + seed % HEARTBEAT_MS);
        c.crash(0);
        c.run(1500);
        assert_eq!(c.primaries(), [ahead]);
        assert_eq!(c.put(ahead, b"b").unwrap().term, 2);
        c.run(30);
        assert_eq!(c.nodes[3 - ahead].data, b"ab");
        assert_eq!(snapshots(&c).iter().sum::<usize>(), 0);
    });
}

#[test]
fn a_better_replica_that_cannot_win_does_not_block_the_failover() {
    for dead in [true, false] {
        let mut c = started(5, 3, 1);
        c.cut.insert((0, 2));
        c.put(0, b"a").unwrap();
        c.run(50);
        c.crash(0);
        match dead {
            true => c.crash(1),
            false => c.cut.extend([(1, 3), (1, 4), (2, 4)]),
        }
        c.run(if dead { 1500 } else { 4000 });
        assert_eq!(c.primaries(), [2]);
    }
}

#[test]
fn there_is_no_failover_while_a_majority_hears_the_primary_or_is_down() {
    let mut c = started(5, 3, 1);
    c.cut.extend([(0, 1), (0, 2)]);
    c.run(5000);
    assert_eq!(c.primaries(), [0]);
    [0, 3, 4].into_iter().for_each(|n| c.crash(n));
    c.run(5000);
    assert!(c.primaries().is_empty());
}

#[test]
fn a_node_votes_once_per_epoch_and_only_with_a_reason() {
    use FailoverKind::{Automatic, LastResort, Manual, Poll};
    let mut last_vote = HardState::default();
    let at = |index| LogPosition { term: 1, index };
    // The voter knows a primary of epoch 1, and its own replica is at index 5.
    for (kind, candidate, epoch, index, primary_alive, granted) in [
        (Poll, 1, 0, 5, false, false),
        (Automatic, 1, 1, 5, false, false),
        (Automatic, 1, 2, 5, true, false),
        (Automatic, 1, 2, 4, false, false),
        (Automatic, 1, 2, 5, false, true),
        (Automatic, 1, 2, 5, false, true),
        (Automatic, 2, 2, 9, false, false),
        (LastResort, 2, 3, 4, true, false),
        (LastResort, 2, 3, 4, false, true),
        (Automatic, 1, 2, 5, false, false),
        (Manual, 1, 4, 5, true, true),
    ] {
        let request = FailoverRequest {
            kind,
            candidate: replica_id(candidate),
            epoch,
            position: at(index),
        };
        let view = FailoverView {
            term: 1,
            primary_alive,
            position: Some(at(5)),
        };
        let before = last_vote;
        let vote = decide_failover(&mut last_vote, &request, view);
        assert_eq!(vote.granted, granted, "{request:?}");
        assert!(granted || last_vote == before);
    }
}

#[test]
fn a_lost_race_is_retried_in_a_higher_epoch() {
    let mut c = started(3, 3, 1);
    c.crash(0);
    // Both replicas ask for epoch 2 at the same moment, and each hears only its own request.
    c.isolate(1);
    for n in [1, 2] {
        c.with(n, |r, now| {
            r.election
                .start_attempt(now, FailoverKind::Manual, r.log.last());
        });
    }
    c.run(10);
    c.cut.clear();
    c.run(2000);
    assert_eq!(c.primaries(), [1]);
    assert_eq!(c.replica(1).status().hard.term, 3);
}

#[test]
fn two_primaries_of_one_epoch_converge_on_the_lower_id() {
    for_seeds(20, |seed| {
        let mut c = started(5, 4, seed);
        for (a, b) in [(0, 2), (0, 3), (1, 2), (1, 3), (4, 2), (4, 3)] {
            c.cut.extend([(a, b), (b, a)]);
        }
        for (n, command) in [(1, b"a"), (2, b"b")] {
            c.with(n, |r, now| r.promote(now, 2));
            assert_eq!(c.put(n, command), Ok(LogPosition { term: 2, index: 3 }));
        }
        c.run(100);
        assert_eq!(c.nodes[3].data, b"b");
        c.cut.clear();
        c.run(1000);
        assert_eq!(c.converged(), 1);
        assert_eq!(c.replica(1).status().hard.term, 3);
        assert_eq!(c.nodes[3].data, b"a");
    });
}

#[test]
fn a_learner_is_initialized_by_a_snapshot_and_takes_over_as_a_last_resort() {
    for voters in [&[0][..], &[0, 2]] {
        let mut c = started(3, 1, 1);
        c.put(0, b"a").unwrap();
        assert_eq!(c.replica(1).position_for_failover(), None);
        let invalid = c.with(0, |r, now| r.reconfigure(now, config(&[1], &[])));
        assert_eq!(invalid, Err(Rejected::Invalid));
        c.with(0, |r, now| r.reconfigure(now, config(voters, &[1])))
            .unwrap();
        assert_eq!(c.replica(0).config(), (&config(voters, &[1]), true));
        c.run(300);
        assert_eq!((c.converged(), c.nodes[1].snapshots), (0, 1));
        c.crash(0);
        c.run(3000);
        let winner = voters.len();
        assert_eq!(c.primaries(), [winner]);
        assert!(
            c.replica(winner)
                .config
                .voters
                .contains(&replica_id(winner))
        );
    }
}

#[test]
fn a_removed_replica_does_not_win_with_its_stale_log() {
    let mut c = started(7, 3, 1);
    c.with(0, |r, now| r.reconfigure(now, config(&[0, 2], &[])))
        .unwrap();
    c.run(2000);
    c.crash(0);
    c.run(1500);
    assert_eq!(c.primaries(), [2]);
}

#[test]
fn a_manual_failover_loses_no_write() {
    for_seeds(100, |seed| {
        let mut c = started(3, 3, seed);
        let lossy = seed % 2 == 1;
        let mut acknowledged = Vec::new();
        for step in 0..150 {
            if step == 10 {
                c.loss = if lossy { 0.3 } else { 0.0 };
                c.with(0, |r, now| r.transfer(now, replica_id(2))).unwrap();
                assert_eq!(c.put(0, b"x"), Err(Rejected::Busy));
            }
            if step == 50 {
                c.loss = 0.0;
            }
            let accepted = (0..3).filter(|&n| c.put(n, &[step]).is_ok());
            acknowledged.extend(accepted.map(|_| step));
            c.run(10);
        }
        c.run(1500);
        let primary = c.converged();
        assert!(lossy || primary == 2);
        assert_eq!(c.nodes[primary].data, acknowledged);
        assert!(lossy || snapshots(&c) == [0, 0, 0]);
    });
}

#[test]
fn a_manual_failover_to_a_dead_replica_is_abandoned() {
    for caught_up in [false, true] {
        let mut c = started(3, 3, 1);
        c.crash(2);
        if !caught_up {
            c.put(0, b"a").unwrap();
        }
        c.with(0, |r, now| r.transfer(now, replica_id(2))).unwrap();
        c.run(2000);
        assert_eq!(c.put(0, b"b").unwrap().term, 1 + u64::from(caught_up));
    }
}

#[test]
fn truncated_messages_are_rejected() {
    let mut c = started(3, 2, 1);
    c.with(0, |r, now| r.reconfigure(now, config(&[0, 1, 2], &[])))
        .unwrap();
    c.run(300);
    c.with(0, |r, now| r.transfer(now, replica_id(2))).unwrap();
    c.run(300);
    for (message, _) in &c.sent {
        let mut bytes = Vec::new();
        message.encode(&mut bytes);
        for length in 0..bytes.len() {
            assert!(PrimaryMessage::decode(&mut Reader::new(&bytes[..length])).is_err());
        }
    }
    assert!(PrimaryMessage::decode(&mut Reader::new(&[200, 1])).is_err());
}

/// Injects one random fault, or makes one random request.
fn disturb(c: &mut PrimaryTestCluster) {
    let count = c.nodes.len();
    let (n, other) = (c.rng.index(count), c.rng.index(count));
    let primaries = c.primaries();
    let primary = primaries.get(c.rng.index(primaries.len().max(1))).copied();
    let survivor = (0..count).any(|m| m != n && !c.nodes[m].disk.config.voters.is_empty());
    match (c.rng.below(16), primary) {
        (0, _) => c.crash(primary.unwrap_or(n)),
        (1..=4, _) => c.restart(n),
        (5, _) if survivor => c.wipe(n),
        (6, _) => c.isolate(primary.unwrap_or(n)),
        (7, _) if n != other => c.cut.extend([(n, other)]),
        (8 | 9, _) => c.cut.clear(),
        (10, _) => {
            (c.loss, c.duplication) = (c.rng.unit() * 0.3, c.rng.unit() * 0.3);
            c.delay_ms_max = [5, 30, 400][c.rng.index(3)];
        }
        (11, _) => {
            let stays = |&m: &usize| m == n || c.rng.chance(0.7);
            c.members = (0..count).filter(stays).map(|m| NodeId(m as u32)).collect();
        }
        (12 | 13, Some(primary)) => {
            let mut config = GroupConfig::default();
            for (m, node) in c.nodes.iter().enumerate() {
                match c.rng.below(4) {
                    choice if choice < 2 || m == primary => config.voters.push(node.id),
                    2 => config.learners.push(node.id),
                    _ => {}
                }
            }
            let result = c.with(primary, |r, now| r.reconfigure(now, config));
            assert_ne!(result, Err(Rejected::Invalid));
        }
        (14, Some(primary)) => {
            let to = c.nodes[n].id;
            let _ = c.with(primary, |r, now| r.transfer(now, to));
        }
        (15, Some(primary)) => c.with(primary, |r, _| r.compact(r.log.last().index)),
        _ => {}
    }
}

#[test]
fn a_group_converges_after_random_faults() {
    for_seeds(400, |seed| {
        let count = 3 + seed as usize % 4;
        let mut c = PrimaryTestCluster::new(count, 3, seed);
        for step in 0..1000_u16 {
            if c.rng.chance(0.08) {
                disturb(&mut c);
            }
            for n in c.primaries() {
                let [high, low] = step.to_be_bytes();
                let _ = c.put(n, &[n as u8, high, low]);
            }
            let pause = c.rng.below(40);
            c.run(pause);
            c.check_invariants();
        }

        (c.loss, c.duplication, c.delay_ms_max) = (0.0, 0.0, 5);
        c.cut.clear();
        c.members = (0..count as u32).map(NodeId).collect();
        for n in 0..count {
            if c.nodes[n].replica.is_none() {
                c.restart(n);
            }
        }
        c.run(5000);
        let primaries = c.primaries();
        assert_eq!(primaries.len(), 1);
        // Restore the membership as a real host would: replace the wiped members, and add back the removed ones.
        let everyone = GroupConfig {
            voters: c.nodes.iter().map(|node| node.id).collect(),
            ..GroupConfig::default()
        };
        c.with(primaries[0], |r, now| r.reconfigure(now, everyone))
            .unwrap();
        c.put(primaries[0], b"end").unwrap();
        c.run(1000);
        c.check_invariants();
        assert_eq!(c.converged(), primaries[0]);
    });
}
