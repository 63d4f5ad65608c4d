//! Directed tests for the two-phase commit exercise.

use super::{CRASH_ACTIONS_MAX, check_actions};
use crate::check::{DirectedRule, directed_rule, steps};
use crate::{Step, call};

/// Begins t1 and delivers p1's yes vote, so that only p2's vote is missing before `rest`.
fn after_one_vote(rest: Vec<Step>) -> Vec<Step> {
    let start = steps![
        new(),
        begin("t1", vec!["p1", "p2"]),
        on_vote("t1", "p1", true)
    ];
    [start, rest].concat()
}

fn after_commit(rest: Vec<Step>) -> Vec<Step> {
    after_one_vote([steps![on_vote("t1", "p2", true)], rest].concat())
}

/// Calls that make the coordinator show the outcome of t1 in every way.
fn probes() -> Vec<Step> {
    steps![tick(), on_inquiry("t1", "p1"), on_retry("t1")]
}

/// Returns a whole transaction, in which p2 votes `yes`, followed by `rest`.
fn after_acks(yes: bool, rest: Vec<Step>) -> Vec<Step> {
    let end = steps![
        on_vote("t1", "p2", yes),
        on_ack("t1", "p2"),
        on_ack("t1", "p1")
    ];
    after_one_vote([end, rest].concat())
}

/// Crashes a transaction after each action of each call. Its remaining messages arrive late, and a second crash
/// interrupts a later recovery.
fn crashes_at_every_point(yes: bool) -> Vec<Vec<Step>> {
    let run = after_acks(yes, Vec::new());
    let mut cases = Vec::new();
    for at in 1..run.len() {
        for actions in 0..=CRASH_ACTIONS_MAX {
            let crash = steps![crash_after(actions)];
            let case = [
                &run[..at],
                &crash,
                &run[at..=at],
                &probes(),
                &crash,
                &[call!("restart")],
                &probes(),
                &run[at + 1..],
                &probes(),
            ]
            .concat();
            cases.push(case);
        }
    }
    cases
}

fn concurrent_transactions() -> [Vec<Step>; 2] {
    let timeouts = steps![
        tick(),
        begin("t2", vec!["p2", "p1"]),
        begin("t3", vec!["p3"]),
        on_vote("t2", "p2", true),
        tick(),
        tick(),
        tick()
    ];
    let commits = steps![
        begin("t2", vec!["p1"]),
        begin("t3", vec!["p4", "p1"]),
        on_vote("t2", "p1", true),
        tick(),
        on_vote("t3", "p1", true),
        on_ack("t2", "p1"),
        on_vote("t3", "p4", true),
        tick(),
        restart(),
        tick(),
        on_retry("t2")
    ];
    [after_one_vote(timeouts), after_commit(commits)]
}

pub(crate) fn rules() -> Vec<DirectedRule> {
    let ticks = |count| vec![call!("tick"); count];
    let late_vote = |count| {
        after_one_vote([ticks(count), steps![on_vote("t1", "p2", true)], probes()].concat())
    };
    let early_no = steps![
        new(),
        begin("t1", vec!["p1", "p2"]),
        on_vote("t1", "p2", false),
        on_vote("t1", "p1", true)
    ];
    vec![
        directed_rule(
            "A duplicate vote counts once",
            check_actions,
            [
                after_one_vote(steps![on_vote("t1", "p1", true)]),
                after_commit([steps![on_vote("t1", "p2", true)], probes()].concat()),
            ],
        ),
        directed_rule(
            "A vote counts until the third tick, and a later one changes nothing",
            check_actions,
            [2, 3].map(late_vote),
        ),
        directed_rule(
            "The first no vote aborts the transaction",
            check_actions,
            [[early_no, probes()].concat()],
        ),
        directed_rule(
            "An undecided transaction has no outcome to report",
            check_actions,
            [after_one_vote([probes(), probes(), probes()].concat())],
        ),
        directed_rule(
            "A commit is resent until every participant acknowledges it",
            check_actions,
            [
                after_commit(ticks(25)),
                after_commit(steps![on_ack("t1", "p2"), on_ack("t1", "p2"), tick()]),
            ],
        ),
        directed_rule(
            "A finished transaction keeps its outcome, and isn't resent",
            check_actions,
            [true, false].map(|yes| {
                let duplicates = steps![on_vote("t1", "p2", yes), on_ack("t1", "p1")];
                let late = [probes(), duplicates, probes()].concat();
                after_acks(yes, [late.clone(), steps![restart()], late].concat())
            }),
        ),
        directed_rule(
            "The coordinator recovers from a crash after any action",
            check_actions,
            [true, false].into_iter().flat_map(crashes_at_every_point),
        ),
        directed_rule(
            "Each transaction has its own votes, timeout and acknowledgments",
            check_actions,
            concurrent_transactions(),
        ),
    ]
}
