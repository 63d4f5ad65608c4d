//! The scenarios of stage 6 in which an election or a late message meets a log that was just compacted.

use super::{ScenarioWriter, delete, get, put};
use crate::sim::NetworkQuality::Fast;
use crate::sim::actions::ScenarioAction::*;

pub(super) fn add_compaction_scenarios(s: &mut ScenarioWriter) {
    s.begin_scenario("An election right after compaction", 3);
    s.add_actions([
        Elect(0),
        Call(0, put("a", "x")),
        Run(30),
        Crash(2..3),
        WriteUntilSnapshot(0),
        Run(150),
    ]);
    // The outdated node asks for a vote first, but only the node with the snapshot may win.
    s.add_actions([
        Crash(0..2),
        Restart(2..3),
        Pause(2..3),
        Run(5_000),
        Restart(1..2),
        Resume,
        Elect(1),
    ]);

    s.begin_scenario("Compacted entries arrive again", 3);
    s.add_actions([
        Elect(0),
        WriteUntilSnapshot(0),
        Run(150),
        Redeliver,
        Call(0, put("a", "y")),
    ]);

    // Slot 2 has every entry, but the leader doesn't know that, and compacts its log before it announces the commits.
    s.begin_scenario(
        "A follower's acknowledgments are lost, so it gets a snapshot",
        3,
    );
    s.add_actions([Elect(0), Run(30), Network(Fast), Hold(2, 0), Pause(1..2)]);
    s.add_actions((1..=12).map(|number| StartOnce(0, put(&format!("k{number}"), "x"))));
    s.add_actions([
        Run(5),
        Resume,
        Run(150),
        DropHeld,
        Crash(1..2),
        Call(0, put("a", "x")),
    ]);

    s.begin_scenario("A follower learns of a delete from a snapshot", 3);
    s.add_actions([
        Elect(0),
        Call(0, put("b", "x")),
        Verify,
        Partition(2..3),
        Call(0, delete("b")),
        WriteUntilSnapshot(0),
    ]);
    // Slot 1 misses a write, so only slot 2 can win the last election.
    s.add_actions([
        Crash(1..2),
        Partition(0..0),
        Call(0, put("a", "y")),
        Crash(0..1),
        Run(20),
        Restart(1..2),
        Elect(2),
        Call(2, get("b")),
    ]);
}
