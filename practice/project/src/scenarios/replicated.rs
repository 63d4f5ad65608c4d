//! The scenarios of stages 3 to 6, which have one Raft group.

use super::compaction::add_compaction_scenarios;
use super::leases::add_lease_scenarios;
use super::{ScenarioWriter, cas, delete, get, put};
use crate::sim::NetworkQuality::{Duplicating, Faulty};
use crate::sim::actions::ScenarioAction::*;
use crate::sim::crash::CrashTrigger::{MissingFsync, Snapshot, TornWrite};

const KEYS: &[&str] = &["a", "b"];

pub(super) fn add_election_scenarios(s: &mut ScenarioWriter) {
    s.begin_scenario("A healthy group keeps its leader", 3);
    s.add_actions([Elect(0), ExpectStableLeader]);

    s.begin_scenario("Leaders fail and return", 3);
    s.add_actions([
        Elect(0),
        Crash(0..1),
        Elect(1),
        Heal,
        Elect(0),
        Partition(0..1),
        Elect(1),
        Heal,
    ]);
    s.add_actions([Elect(0), Crash(0..3)]);

    s.begin_scenario("Two candidates in one term", 3);
    for _ in 0..2 {
        // Both election timers expire during the pause.
        s.add_actions([
            Elect(0),
            Run(20),
            Crash(0..1),
            Pause(1..3),
            Run(5_000),
            Heal,
        ]);
    }

    s.begin_scenario("Voters crash", 3);
    for _ in 0..2 {
        s.add_actions([Arm(0..3, MissingFsync), Elect(0), Crash(0..3), Heal]);
    }

    s.begin_scenario("Half of a group isn't a majority", 4);
    s.add_actions([Partition(0..2), AwaitCandidate(0), Run(300)]);

    s.begin_scenario("Votes arrive twice", 5);
    s.add_actions([
        Crash(2..5),
        Network(Duplicating),
        AwaitCandidate(0),
        Run(30),
        Redeliver,
        Run(3_000),
    ]);

    s.begin_scenario("Votes arrive from an earlier term", 3);
    s.add_actions([
        Elect(0),
        Crash(0..3),
        Restart(0..1),
        AwaitCandidate(0),
        Redeliver,
    ]);

    s.begin_scenario("A candidate meets one voter at a time", 5);
    for voter in 1..5 {
        s.add_actions([
            Crash(1..5),
            AwaitCandidate(0),
            Run(200),
            Restart(voter..voter + 1),
            Run(900),
        ]);
    }

    s.begin_scenario("A follower stops hearing from a healthy leader", 3);
    s.add_actions([
        Elect(0),
        Run(30),
        Hold(0, 2),
        Hold(1, 2),
        AwaitCandidate(2),
        Run(30),
        Redeliver,
    ]);

    s.add_random_scenario(&[], 6);
}

pub(super) fn add_replication_scenarios(s: &mut ScenarioWriter) {
    s.begin_scenario("Writes reach every node and survive a power failure", 3);
    s.add_actions([
        Elect(0),
        Call(0, put("a", "x")),
        Call(1, cas("a", Some("x"), "y")),
        Call(2, delete("a")),
    ]);
    s.add_actions(["x", "y", "z"].map(|value| Start(0, cas("b", None, value))));
    s.add_actions([Verify, Redeliver, Crash(0..3)]);

    s.begin_scenario("A partitioned leader's entries are replaced", 3);
    s.add_actions([Elect(0), Call(0, put("a", "x")), Partition(0..1)]);
    s.add_actions(["p", "q", "r"].map(|value| Start(0, put("a", value))));
    s.add_actions([Elect(1), Call(1, put("b", "y"))]);
    // The third leader starts probing at an index where the first one has a conflicting entry.
    s.add_actions([
        Crash(1..3),
        Restart(1..3),
        AwaitWinner(1),
        Partition(0..0),
        Verify,
        Crash(0..3),
    ]);

    s.begin_scenario("A deposed leader still has waiting clients", 3);
    s.add_actions([Elect(0), Call(0, put("a", "x")), Partition(0..1), Elect(1)]);
    s.add_actions(["p", "q", "r"].map(|value| Start(0, put("a", value))));
    s.add_puts(1, "b", 3);

    for has_longer_log in [false, true] {
        s.begin_scenario("A node with an outdated log runs for election", 3);
        s.add_actions([Elect(0), Call(0, put("a", "x")), Partition(0..1)]);
        if has_longer_log {
            s.add_actions(["p", "q", "r", "s"].map(|value| Start(0, put("a", value))));
        }
        s.add_actions([
            Elect(1),
            Call(1, put("a", "y")),
            Crash(0..3),
            Restart(0..1),
            Run(3_000),
        ]);
        s.add_actions([Pause(0..1), Run(5_000), Heal]);
    }

    s.begin_scenario("A leader inherits an uncommitted entry", 3);
    s.add_actions([
        Elect(0),
        Call(0, put("a", "x")),
        Crash(1..3),
        Start(0, put("a", "y")),
        Run(50),
    ]);
    s.add_actions([Crash(0..1), Restart(0..2), Elect(0), Run(300)]);

    s.begin_scenario("Followers crash after they acknowledge", 3);
    s.add_actions([
        Elect(0),
        Call(0, put("a", "x")),
        Run(50),
        Arm(1..3, MissingFsync),
        Call(0, put("a", "y")),
    ]);
    s.add_actions([
        Arm(0..1, MissingFsync),
        Call(0, put("a", "z")),
        Crash(0..3),
        Restart(1..3),
        Elect(1),
    ]);

    s.begin_scenario("A leader crashes right after it commits", 3);
    s.add_actions([
        Elect(0),
        Crash(2..3),
        Call(0, put("a", "x")),
        CrashLosingUnsynced(0),
        Restart(0..1),
        Elect(0),
        Call(0, put("a", "y")),
    ]);
    // After the pause, the follower's acknowledgment arrives before any timer that would fsync.
    s.add_actions([
        Start(0, put("a", "z")),
        Run(0),
        Pause(0..1),
        Run(30),
        Resume,
        Run(0),
        CrashLosingUnsynced(0),
    ]);

    s.begin_scenario("A leader steps down, but its entry still commits", 3);
    s.add_actions([
        Elect(0),
        Call(0, put("a", "x")),
        Partition(2..3),
        AwaitCandidate(2),
        Crash(1..2),
    ]);
    s.add_actions([
        Start(0, put("a", "y")),
        Run(5),
        Partition(0..0),
        Run(300),
        Elect(0),
    ]);

    s.begin_scenario(
        "A reelected leader has acknowledgments from its first term",
        5,
    );
    s.add_actions([Elect(1), Run(50), Partition(0..2)]);
    s.add_actions(["p", "q", "r", "s", "t", "u"].map(|value| Start(1, put("a", value))));
    s.add_actions([
        Elect(2),
        Verify,
        Crash(0..1),
        Crash(2..5),
        AwaitCandidate(1),
        Pause(1..2),
        Run(5_000),
    ]);
    s.add_actions([
        Heal,
        AwaitWinner(1),
        Partition(1..3),
        Start(1, put("a", "y")),
        Run(150),
        Redeliver,
    ]);

    for nodes in [4, 5] {
        s.begin_scenario("A minority can't commit", nodes);
        s.add_actions([
            Elect(0),
            Call(0, put("a", "x")),
            Partition(0..2),
            Start(0, put("a", "y")),
            Run(150),
            Redeliver,
        ]);
    }

    // Mistakes about the commit index can stay hidden while one message carries the whole log.
    s.begin_scenario("Followers are more than one batch behind", 3);
    s.add_actions([Elect(0), Crash(2..3)]);
    s.add_puts(0, "a", 105);
    s.add_actions([
        Crash(1..2),
        Start(0, put("b", "x")),
        Run(5),
        Crash(0..1),
        Run(20),
        Restart(1..3),
        Elect(1),
    ]);
    s.add_actions([
        Call(1, put("b", "y")),
        Crash(1..3),
        Restart(1..3),
        Elect(1),
        Call(1, put("b", "z")),
    ]);

    s.add_random_scenario(KEYS, 6);
}

pub(super) fn add_read_and_retry_scenarios(s: &mut ScenarioWriter) {
    s.begin_scenario("Reads in a healthy group", 3);
    s.add_actions([
        Elect(0),
        Call(0, put("a", "x")),
        Call(1, get("a")),
        ExpectUnloggedReads,
    ]);

    for is_paused in [false, true] {
        s.begin_scenario("A read at a leader that has been replaced", 3);
        s.add_actions([Elect(0), Call(0, put("a", "x")), Call(0, get("a"))]);
        s.add_actions(is_paused.then_some(Pause(0..1)));
        // The leader's last round of heartbeats is acknowledged, but it started before the read.
        s.add_actions([Run(30), Partition(0..1)]);
        s.add_actions([
            Elect(1),
            Call(1, put("a", "y")),
            Start(0, get("a")),
            Resume,
            Redeliver,
        ]);
    }

    s.begin_scenario("A read at a leader that was just elected", 3);
    for _ in 0..4 {
        // The lagging follower confirms the new leader before it can accept that leader's first entry.
        s.add_actions([Elect(0), Crash(2..3)]);
        s.add_puts(0, "a", 2);
        s.add_actions([
            Crash(0..2),
            Restart(1..3),
            AwaitWinner(1),
            Call(1, get("a")),
            Heal,
        ]);
    }

    for fault in [Run(0), Crash(0..1), Crash(0..3)] {
        s.begin_scenario("Replies are lost, and the clients retry", 3);
        s.add_actions([
            Elect(0),
            LoseResult(0, put("a", "x")),
            LoseResult(0, cas("b", Some("x"), "y")),
        ]);
        s.add_actions([
            LoseResult(0, delete("a")),
            Call(0, put("b", "x")),
            fault,
            Elect(1),
        ]);
    }

    s.begin_scenario("Requests arrive twice, and late", 3);
    s.add_actions([Elect(0)]);
    s.add_puts(0, "a", 3);
    s.add_actions([
        Redeliver,
        Verify,
        Pause(1..3),
        Start(0, put("a", "x")),
        Run(1),
        Redeliver,
        Heal,
        Network(Faulty),
    ]);
    s.add_traffic(3, KEYS, 10);

    s.begin_scenario(
        "A retry reaches a new leader that has its uncommitted entry",
        3,
    );
    s.add_actions([
        Elect(0),
        Run(30),
        Hold(1, 0),
        Hold(2, 0),
        Start(0, put("a", "x")),
        Run(120),
        Crash(0..1),
        DropHeld,
        AwaitWinner(1),
        Hold(2, 1),
        Run(700),
    ]);

    add_lease_scenarios(s);
    s.add_random_scenario(KEYS, 6);
}

pub(super) fn add_snapshot_scenarios(s: &mut ScenarioWriter) {
    s.begin_scenario("Nodes restart from their snapshots", 3);
    s.add_actions([
        Elect(0),
        Call(0, put("b", "x")),
        Call(0, delete("b")),
        LoseResult(0, put("c", "x")),
    ]);
    s.add_actions([Arm(1..3, MissingFsync)]);
    s.add_puts(0, "a", 12);
    s.add_actions([Crash(0..3), Verify, Call(0, put("b", "y"))]);

    s.begin_scenario("A received snapshot is torn, and then saved again", 5);
    for _ in 0..3 {
        s.add_actions([Elect(0), Run(30), Crash(3..5)]);
        s.add_puts(0, "a", 11);
        s.add_actions([
            Run(30),
            Restart(3..5),
            Arm(3..5, TornWrite),
            Run(200),
            Verify,
            Crash(3..5),
            Heal,
        ]);
    }

    s.begin_scenario("A follower installs a snapshot, and then leads", 3);
    s.add_actions([
        Elect(0),
        Crash(2..3),
        Call(0, put("b", "x")),
        LoseResult(0, put("c", "x")),
    ]);
    s.add_puts(0, "a", 12);
    // Slot 1 misses a write, so only slot 2 can win the next election.
    s.add_actions([
        Restart(2..3),
        Crash(1..2),
        Call(0, put("a", "x")),
        Crash(0..1),
        Restart(1..2),
        Elect(2),
    ]);
    s.add_actions([Call(2, get("b")), Verify, Crash(0..3)]);

    s.begin_scenario(
        "A snapshot replaces conflicting entries, and arrives again",
        3,
    );
    s.add_actions([
        Elect(0),
        Partition(0..1),
        Start(0, put("b", "x")),
        Start(0, put("b", "y")),
        Elect(1),
    ]);
    s.add_puts(1, "a", 12);
    s.add_actions([Verify, Crash(0..1), Heal]);
    s.add_puts(1, "a", 10);
    s.add_actions([Redeliver]);

    for _ in 0..2 {
        s.begin_scenario("Crashes while saving a snapshot", 3);
        for _ in 0..4 {
            s.add_actions([Elect(0), Arm(0..3, Snapshot)]);
            // Overlapping writes leave uncommitted entries after the snapshot.
            for _ in 0..4 {
                s.add_actions([Start(0, put("b", "x")), Run(4)]);
                s.add_puts(0, "a", 1);
            }
        }
        s.add_actions([Crash(0..3)]);
    }

    s.begin_scenario("Conflicting entries reach past a received snapshot", 3);
    s.add_actions([Elect(0), Call(0, put("a", "x")), Partition(0..1)]);
    s.add_actions((1..=14).map(|number| StartOnce(0, put(&format!("k{number}"), "x"))));
    s.add_actions([Elect(1)]);
    s.add_puts(1, "a", 11);
    s.add_actions([Arm(0..1, Snapshot), Partition(0..0), Run(500)]);
    // This write needs the follower, so it can't wait for a later snapshot that covers its whole log.
    s.add_actions([Heal, Elect(1), Crash(2..3), Call(1, put("a", "y"))]);

    add_compaction_scenarios(s);

    s.begin_scenario("Compaction frees disk space", 3);
    s.add_actions([ExpectBoundedDisk]);

    s.add_random_scenario(KEYS, 6);
}
