//! Checks for the Raft leader election exercise. Each rule of the task has a directed scenario for a single node.
//! Clusters of the learner's nodes then run under random faults.

use super::raft::{
    RaftFaultKind, generate_scenario, is_scenario_prefix, raft_adapters, scenarios, steps,
};
use crate::whole::{NodeFaultProfile, Stage};
use crate::{Checks, Done, Example, Layer, Step, Value, Wrong, examples};

mod model;

use model::matches_model;

pub(super) const CHECKS: Checks = Checks {
    examples,
    fits: |steps| is_scenario_prefix(&CHECKS, steps),
    properties: scenarios! {
        "A follower that times out starts an election":
            steps![new(3, vec![1, 1, 2]), time_out(), tick(4), time_out()] => matches_model;
        "A candidate needs three of five votes, and then sends heartbeats": steps![
            new(5), time_out(), request_vote_reply("n2", 1, true), request_vote_reply("n3", 1, true),
            tick(1), tick(1), append_entries_reply("n2", 1), tick(12), request_vote_reply("n4", 1, true),
        ] => matches_model;
        "Two of four votes aren't a majority": steps![
            new(4), time_out(), request_vote_reply("n2", 1, true), request_vote_reply("n3", 1, true),
        ] => matches_model;
        "A denied vote doesn't count": steps![
            new(3), time_out(), request_vote_reply("n2", 1, false), request_vote_reply("n3", 1, true),
        ] => matches_model;
        "A duplicated vote counts once": steps![
            new(5), time_out(), request_vote_reply("n2", 1, true), request_vote_reply("n2", 1, true),
        ] => matches_model;
        "A late vote from an earlier term doesn't count": steps![
            new(3), time_out(), time_out(), request_vote_reply("n2", 1, true), request_vote_reply("n2", 2, true),
        ] => matches_model;
        "Each election starts with no votes from the last one": steps![
            new(5), time_out(), request_vote_reply("n2", 1, true), time_out(), request_vote_reply("n3", 2, true),
        ] => matches_model;
        "A node votes for one candidate in each term": steps![
            new(3), request_vote("n2", 1, 0, 0), request_vote("n3", 1, 0, 0), request_vote("n2", 1, 0, 0),
            request_vote("n3", 2, 0, 0), request_vote("n2", 2, 0, 0),
        ] => matches_model;
        "A candidate or leader has already voted for itself": steps![
            new(3), time_out(), request_vote("n2", 1, 0, 0), request_vote_reply("n3", 1, true),
            request_vote("n2", 1, 0, 0),
        ] => matches_model;
        "A request from an earlier term is rejected": steps![
            new(3), append_entries("n2", 3), request_vote("n3", 2, 0, 0), request_vote("n3", 3, 0, 0),
            time_out(), append_entries("n2", 3), request_vote_reply("n3", 4, true), append_entries("n2", 3),
            append_entries_reply("n2", 1),
        ] => matches_model;
        "A vote goes only to a log with an equal or higher last term": steps![
            new(3, vec![1, 2]), request_vote("n2", 3, 5, 1), request_vote("n3", 3, 2, 2),
            request_vote("n2", 4, 1, 3),
        ] => matches_model;
        "With equal last terms, a vote goes only to a log that is as long": steps![
            new(3, vec![1, 1, 1]), request_vote("n2", 2, 2, 1), request_vote("n3", 2, 3, 1),
            request_vote("n2", 3, 4, 1),
        ] => matches_model;
        "A candidate follows the leader of its term, and keeps its vote": steps![
            new(5), time_out(), append_entries("n2", 1), request_vote("n3", 1, 0, 0),
        ] => matches_model;
        "A node that restarts during its election ignores late votes": steps![
            new(3), time_out(), restart(), request_vote_reply("n2", 1, true), request_vote_reply("n3", 1, true),
        ] => matches_model;
        "A leader steps down when a request has a higher term": steps![
            new(3, vec![1]), time_out(), request_vote_reply("n2", 2, true), request_vote("n3", 3, 0, 0), time_out(),
            request_vote_reply("n2", 4, true), append_entries("n3", 5), tick(4),
        ] => matches_model;
        "A node steps down when a reply has a higher term": steps![
            new(3), time_out(), request_vote_reply("n2", 2, false), time_out(), request_vote_reply("n2", 3, true),
            append_entries_reply("n3", 4), request_vote("n3", 4, 0, 0),
        ] => matches_model;
        "A vote survives a crash": steps![
            new(3), request_vote("n2", 1, 0, 0), restart(), request_vote("n3", 1, 0, 0), request_vote("n2", 1, 0, 0),
        ] => matches_model;
        "A term survives a crash": steps![
            new(3), append_entries("n2", 5), restart(), request_vote("n3", 4, 0, 0), time_out(),
        ] => matches_model;
        "A leader restarts as a follower": steps![
            new(3), time_out(), request_vote_reply("n2", 1, true), restart(), request_vote("n3", 1, 0, 0), time_out(),
        ] => matches_model;
        "Heartbeats prevent an election": steps![
            new(3), append_entries("n2", 1), tick(4), append_entries("n2", 1), tick(4), append_entries("n2", 1),
            tick(4), time_out(),
        ] => matches_model;
        "Granting a vote restarts the timer": steps![
            new(3), request_vote("n2", 1, 0, 0), tick(4), request_vote("n2", 1, 0, 0), tick(4),
            request_vote("n2", 1, 0, 0), tick(4), time_out(),
        ] => matches_model;
        "Denying a vote doesn't restart the timer": steps![
            new(3), request_vote("n2", 1, 0, 0), tick(4), request_vote("n3", 1, 0, 0), tick(4),
            request_vote("n3", 1, 0, 0), tick(3),
        ] => matches_model;
        "A stale leader's heartbeats don't restart the timer": steps![
            new(3), append_entries("n2", 2), tick(4), append_entries("n3", 1), tick(4), append_entries("n3", 1),
            tick(3),
        ] => matches_model;
        "Replies don't restart a candidate's timer": steps![
            new(5), time_out(), tick(4), request_vote_reply("n2", 1, true), request_vote_reply("n3", 1, false), tick(4),
            request_vote_reply("n2", 1, true), request_vote_reply("n4", 1, false), tick(3),
        ] => matches_model;
        "Each timeout is random, and comes from the node's generator": same_seed_steps() => check_timeouts_are_random;
    },
    adapters: raft_adapters!(),
};

pub(super) const FAULT_PROFILE: NodeFaultProfile = NodeFaultProfile {
    stages: &[
        Stage {
            name: "A cluster elects a leader and keeps it",
            layer: Layer::Cluster,
            cases: 2,
            draw: |rng| generate_scenario(rng, &[RaftFaultKind::None], false),
        },
        Stage {
            name: "Nodes are killed and restarted",
            layer: Layer::Cluster,
            cases: 5,
            draw: |rng| generate_scenario(rng, &[RaftFaultKind::Kill], false),
        },
        Stage {
            name: "The network is partitioned",
            layer: Layer::Cluster,
            cases: 5,
            draw: |rng| generate_scenario(rng, &[RaftFaultKind::Partition], false),
        },
        Stage {
            name: "Messages are lost, duplicated and delayed",
            layer: Layer::Cluster,
            cases: 5,
            draw: |rng| generate_scenario(rng, &[RaftFaultKind::Network], false),
        },
        Stage {
            name: "All failures happen together",
            layer: Layer::Cluster,
            cases: 10,
            draw: |rng| generate_scenario(rng, &RaftFaultKind::ALL, false),
        },
    ],
    // There are no clients. The simulator checks Raft's properties as the nodes report their actions.
    judge: |_, _| Ok(()),
};

/// The number of timeouts that must not all be equal. With six possible values, they are equal once in 10^14 runs.
const TIMEOUTS: i64 = 20;

fn examples() -> Vec<Example> {
    examples! {
        "A candidate wins with two of three votes":
            new(3), time_out(), request_vote_reply("n2", 1, true), is_leader() => true;
        "Each election has a new term": new(3), time_out(), time_out(), term() => 2;
        "The first candidate of a term gets the vote":
            new(3), request_vote("n2", 1, 0, 0), request_vote("n3", 1, 0, 0), votes_granted() => vec!["n2"];
        "A candidate with an older log gets no vote":
            new(3, vec![1, 2]), request_vote("n2", 3, 1, 1), request_vote("n3", 3, 2, 2), votes_granted() => vec!["n3"];
        "A leader steps down for a newer leader":
            new(3), time_out(), request_vote_reply("n2", 1, true), append_entries("n3", 2), is_leader() => false;
    }
}

/// Returns steps that measure the timeouts of two nodes whose generators have the same seed.
fn same_seed_steps() -> Vec<Step> {
    let one = |object| {
        let steps = steps![new(3), timeouts(TIMEOUTS)];
        steps.into_iter().map(move |step| step.on(object))
    };
    one(1).chain(one(2)).collect()
}

fn check_timeouts_are_random(done: &[Done]) -> Result<(), Wrong> {
    let measured = done.iter().filter(|one| one.step.method == "timeouts");
    let measured: Vec<&[Value]> = measured.filter_map(|one| one.answer.items()).collect();
    let is_early = |ticks: &Value| ticks.int() < Some(model::TIMEOUT_TICKS_MIN.into());
    let why = match measured.as_slice() {
        [ticks] if ticks.iter().any(is_early) => {
            "Rule 3: an election timeout is 5 to 10 ticks. With a shorter one, a slow heartbeat causes an election."
        }
        [ticks] if ticks.windows(2).all(|two| two[0] == two[1]) => {
            "Rule 3: every timeout had the same length. Choose a new one each time the timer restarts. Otherwise, two \
             candidates can split the vote forever, which violates Liveness."
        }
        [first, second] if first != second => {
            "Rule 3: two nodes with identical generators had different timeouts. Take all random numbers from \
             `env.random`, so that a seed can reproduce a failure."
        }
        _ => return Ok(()),
    };
    Err(Wrong::rule(why))
}
