//! The scenarios of stage 5 that replace a leader while it may still trust a lease.
//!
//! They don't know the program's timeouts, or whether it has a lease at all. Each elects a new leader as early as the
//! program allows, writes there, and reads at the old leader. Only a stale result fails.

use super::{ScenarioWriter, get, put};
use crate::sim::NetworkQuality::Fast;
use crate::sim::actions::ScenarioAction::*;

const LEADER: usize = 0;
const VOTER: usize = 1;
const CANDIDATE: usize = 2;

pub(super) fn add_lease_scenarios(s: &mut ScenarioWriter) {
    for (name, restarts) in [
        ("One follower loses its link to the leader", false),
        ("A follower restarts, and is asked for its vote", true),
    ] {
        begin_with_equal_logs(s, name, 3);
        s.add_actions([
            CutLink(LEADER, CANDIDATE),
            Hold(CANDIDATE, VOTER),
            AwaitHeld,
        ]);
        renew_lease_and_elect(s, restarts);
    }

    // The candidate is already past any pre-vote when the voter hears from the leader again.
    begin_with_equal_logs(s, "A vote request arrives after the leader has returned", 3);
    s.add_actions([
        Pause(LEADER..VOTER),
        Partition(LEADER..VOTER),
        AwaitAnyCandidate(CANDIDATE),
        Hold(CANDIDATE, VOTER),
        CutLink(LEADER, CANDIDATE),
        Resume,
    ]);
    renew_lease_and_elect(s, false);

    for is_paused in [false, true] {
        begin_with_equal_logs(s, "Acknowledgments arrive after an election", 3);
        s.add_actions([
            Hold(VOTER, LEADER),
            Hold(CANDIDATE, LEADER),
            Start(LEADER, get("b")),
            AwaitHeld,
            Partition(LEADER..VOTER),
        ]);
        // A paused leader can't notice that it has lost its quorum.
        s.add_actions(is_paused.then_some(Pause(LEADER..VOTER)));
        write_and_read_at_old_leader(s);
    }

    begin_with_equal_logs(s, "A replaced leader still has one follower", 5);
    s.add_actions([Partition(LEADER..CANDIDATE)]);
    write_and_read_at_old_leader(s);
}

fn begin_with_equal_logs(s: &mut ScenarioWriter, name: &'static str, nodes: usize) {
    s.begin_scenario(name, nodes);
    s.add_actions([
        Elect(LEADER),
        Call(LEADER, put("a", "x")),
        Verify,
        Run(20),
        Network(Fast),
    ]);
}

/// Delivers the candidate's held request right after the voter has confirmed the leader.
fn renew_lease_and_elect(s: &mut ScenarioWriter, restarts_voter: bool) {
    s.add_actions([Call(LEADER, get("a")), Run(3), Partition(LEADER..VOTER)]);
    if restarts_voter {
        // A heartbeat that is still in flight would remind the voter of its leader.
        s.add_actions([Crash(VOTER..CANDIDATE), Run(1), Restart(VOTER..CANDIDATE)]);
    }
    s.add_actions([Release, RepeatUntilElected(CANDIDATE, VOTER)]);
    write_and_read_at_old_leader(s);
}

fn write_and_read_at_old_leader(s: &mut ScenarioWriter) {
    s.add_actions([
        AwaitWinner(CANDIDATE),
        Call(CANDIDATE, put("a", "y")),
        Resume,
        Release,
        ReadAtLeaders("a".to_owned()),
        Run(150),
    ]);
}
