//! Asynchronous writes and crashes.

use kvorum_replication::GroupRole::{Candidate, Follower};
use kvorum_replication::{GroupMessage, LogEntry, LogPosition, Payload, RaftMessage};

use crate::group::{Packet, TestGroup};
use crate::host::{BASIC, ELECTION, HEARTBEAT, STANDARD, START};

#[test]
fn a_vote_waits_for_fsync() {
    let mut group = TestGroup::new(BASIC, 3);
    group.campaign(1);
    group.sync(1);
    let request = group.take(1, 2);
    // The duplicate request needs no write of its own, but its reply must wait for the first request's write.
    group.inject(&request);
    group.inject(&request);
    group.deliver(2, 1);
    assert_eq!(group.role(1), Candidate);
    group.sync(2);
    group.deliver(2, 1);
    assert_eq!(group.leaders(), [1]);
}

#[test]
fn a_candidate_does_not_lead_before_its_own_vote_is_on_disk() {
    for size in [1, 3] {
        let mut group = TestGroup::new(BASIC, size);
        group.slow_disks.push(1);
        group.campaign(1);
        group.settle();
        assert_eq!(group.role(1), Candidate);
        group.sync(1);
        group.settle();
        assert_eq!(group.leaders(), [1]);
    }
}

#[test]
fn a_write_from_an_earlier_campaign_does_not_make_the_current_vote_durable() {
    let mut group = TestGroup::new(BASIC, 3);
    group.slow_disks.push(1);
    group.campaign(1);
    group.campaign(1);
    group.sync_one(1);
    group.settle();
    assert_eq!((group.role(1), group.term(1)), (Candidate, 2));
}

#[test]
fn the_leader_replicates_in_parallel_with_its_own_fsync() {
    let mut group = TestGroup::new(STANDARD, 3).started();
    group.slow_disks.push(1);
    let index = group.propose(1);
    group.deliver(1, 2);
    group.sync(2);
    group.deliver(2, 1);
    assert!(group.commit(1) < index, "only one disk has the entry");
    group.settle();
    assert_eq!(group.commit(1), index, "two followers are a majority");
}

#[test]
fn a_committed_entry_survives_although_the_leader_never_stored_it() {
    let mut group = TestGroup::new(STANDARD, 3).started();
    group.slow_disks.push(1);
    let index = group.write(1);
    group.restart(1);
    group.slow_disks.clear();
    assert!(group.last(1) < index);
    assert!(!group.try_win(1));
    group.run(6 * ELECTION);
    assert!(group.commit(group.assert_converged()) > index);
}

#[test]
fn neither_a_duplicate_nor_a_heartbeat_acknowledges_unsynced_entries() {
    let mut group = TestGroup::new(STANDARD, 2).started();
    group.slow_disks.push(2);
    let index = group.propose(1);
    let append = group.take(1, 2);
    group.inject(&append);
    group.inject(&append);
    group.run(ELECTION / 2);
    assert_eq!(group.matched(1, 2), index - 1);
    group.sync(2);
    group.settle();
    assert_eq!(group.commit(1), index);
}

#[test]
fn each_finished_write_acknowledges_only_its_own_entries() {
    let mut group = TestGroup::new(STANDARD, 2).started();
    let indexes = [group.propose(1), group.propose(1)];
    group.deliver(1, 2);
    for index in indexes {
        group.sync_one(2);
        group.deliver(2, 1);
        assert_eq!(group.matched(1, 2), index);
    }
}

#[test]
fn slow_follower_disks_do_not_cause_an_election() {
    let mut group = TestGroup::new(STANDARD, 3).started();
    group.slow_disks.extend([2, 3]);
    group.propose(1);
    group.run(5 * ELECTION);
    assert_eq!((group.leaders(), group.term(1)), (vec![1], 1));
}

#[test]
fn a_leader_whose_disk_hangs_is_replaced() {
    let mut group = TestGroup::new(STANDARD, 3).started();
    group.slow_disks.push(1);
    group.write(1);
    group.run(10 * ELECTION);
    assert!(matches!(group.leaders()[..], [2 | 3]));
    group.slow_disks.clear();
    group.run(6 * ELECTION);
    group.assert_converged();
}

#[test]
fn a_leader_whose_disk_lags_but_makes_progress_stays_in_office() {
    let mut group = TestGroup::new(STANDARD, 3).started();
    group.slow_disks.push(1);
    group.write(1);
    for _ in 0..10 {
        group.write(1);
        group.run(ELECTION);
        group.sync_one(1);
    }
    assert_eq!((group.leaders(), group.term(1)), (vec![1], 1));
}

#[test]
fn the_leader_stays_in_office_when_every_disk_hangs() {
    let mut group = TestGroup::new(STANDARD, 3).started();
    group.slow_disks.extend([1, 2, 3]);
    group.propose(1);
    group.run(10 * ELECTION);
    assert_eq!((group.leaders(), group.term(1)), (vec![1], 1));
}

// The ABA problem of https://github.com/etcd-io/raft/pull/8
#[test]
fn an_entry_that_is_overwritten_and_restored_waits_for_its_last_write() {
    let mut group = TestGroup::new(BASIC, 5);
    let mut append = |from: u32, entry_term: Option<u64>| {
        let entry = entry_term.map(|term| LogEntry {
            position: LogPosition { term, index: 2 },
            payload: Payload::Noop,
        });
        let message = GroupMessage::Raft(RaftMessage::AppendEntries {
            term: from.into(),
            previous: START,
            entries: Vec::from_iter(entry),
            commit: START.index,
        });
        let to = 5;
        group.inject(&[Packet { from, to, message }]);
    };
    // The leaders of terms 1, 2 and 3 send entry A, entry B, and entry A again, all before the first write finishes.
    append(1, Some(1));
    append(2, Some(2));
    append(3, None);
    append(3, Some(1));
    let mut on_disk = Vec::new();
    while group.sync_one(5) {
        on_disk.push(group[5].disk.entries[0].position.term);
        let acknowledged = group.network.iter().any(|packet| {
            let ack = RaftMessage::Appended {
                term: 3,
                matched: 2,
            };
            packet.message == GroupMessage::Raft(ack)
        });
        assert_eq!(acknowledged, group[5].unsynced.is_empty(), "{on_disk:?}");
    }
    assert_eq!(on_disk, [1, 2, 2, 1]);
}

#[test]
fn overwriting_synced_entries_lowers_the_durable_index() {
    let mut group = TestGroup::new(BASIC, 3).started();
    group.isolate(&[1]);
    let index = group.propose(1);
    group.propose(1);
    group.elect(2);
    group.heal();
    group.slow_disks.push(1);
    group.pause(HEARTBEAT);
    group.tick(2);
    group.exchange(2, 1);
    (0..4).for_each(|_| group.heartbeat(2));
    assert_eq!(group.log(1), [1, 2]);
    assert!(group.matched(2, 1) < index);
}

#[test]
fn a_follower_that_crashes_before_fsync_gets_the_entries_again() {
    let mut group = TestGroup::new(STANDARD, 2).started();
    let index = group.propose(1);
    group.deliver(1, 2);
    group.restart(2);
    assert!(group.last(2) < index);
    group.run(ELECTION / 2);
    group.assert_converged();
}

#[test]
fn a_restarted_replica_resumes_after_its_applied_index() {
    let mut group = TestGroup::new(STANDARD, 3).started();
    let applied = group.write(1);
    group[1].checkpoint();
    group.write(1);
    group.nodes().for_each(|node| group.restart(node));
    assert_eq!((group.role(1), group.term(1)), (Follower, 1));
    assert_eq!(group[1].applied.index, applied);
    group.run(6 * ELECTION);
    group.assert_converged();
}
