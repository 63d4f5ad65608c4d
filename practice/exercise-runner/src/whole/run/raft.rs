//! Checks that a cluster of the learner's Raft nodes makes progress after the faults end.

use core::time::Duration;

use kvorum::NodeId;

use super::ScriptLines;
use crate::call;
use crate::whole::scenario::Act;
use crate::whole::world::{NodeWorld, ScenarioStopReason};

/// The time allowed for recovery, in seconds. A correct cluster usually needs two or three. The limit is generous
/// because any number of elections in a row can end in a split vote.
const RECOVERY_SECONDS_MAX: u32 = 60;
/// The time for which one leader must last, in seconds. It is longer than any election timeout.
const STABLE_SECONDS: u32 = 3;

/// Waits for a stable leader or, if the nodes replicate commands, until every node applies a new command.
pub(super) fn wait_for_recovery(
    world: &mut NodeWorld<'_>,
    lines: &mut ScriptLines,
) -> Result<(), ScenarioStopReason> {
    // The latest leader and term that all nodes accepted, and the time in seconds at which they first agreed.
    let mut reign: Option<((NodeId, i64), u32)> = None;
    let mut command = None;
    for second in 0..RECOVERY_SECONDS_MAX {
        let leader = world.raft.unanimous_leader_and_term();
        if leader != reign.map(|(leader, _)| leader) {
            reign = leader.map(|leader| (leader, second));
            // An earlier leader's command may have been overwritten, so propose a new command to each leader.
            if let Some((via, term)) = leader.filter(|_| world.raft.is_replicating_commands()) {
                let step = call!("propose", command.insert(format!("z{term}")).as_str());
                let waits = true;
                lines.apply_and_record(world, &Act::Ask { via, step, waits })?;
            }
        }
        let has_recovered = match &command {
            Some(command) => world.raft.is_applied_on_all_nodes(command),
            None => reign.is_some_and(|(_, since)| second - since >= STABLE_SECONDS),
        };
        if has_recovered {
            return Ok(());
        }
        world.raft.draws_all_messages = second + 1 == RECOVERY_SECONDS_MAX;
        run_for_one_second(world, lines)?;
    }
    let what = match command {
        Some(command) => format!("some nodes still haven't applied the command {command}"),
        None => {
            format!("no leader has kept all the other nodes as followers for {STABLE_SECONDS} s")
        }
    };
    Err(ScenarioStopReason::Broken(format!(
        "Liveness is violated. {RECOVERY_SECONDS_MAX} s after the last fault, {what}."
    )))
}

/// Runs for a second. If the script ends with a `run` line, that line gets longer.
fn run_for_one_second(
    world: &mut NodeWorld<'_>,
    lines: &mut ScriptLines,
) -> Result<(), ScenarioStopReason> {
    let second = Duration::from_secs(1);
    match lines.acts.last_mut() {
        Some((Act::Run(span), _)) => {
            *span += second;
            lines.last = world.now;
            world.run_until(world.now.after(second))
        }
        _ => lines.apply_and_record(world, &Act::Run(second)),
    }
}
