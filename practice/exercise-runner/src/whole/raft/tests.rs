use super::*;

use ReportedRole::{Follower, Leader};

type History = Vec<(u32, ReportedAction)>;

/// A save of `term`, a vote for node number `vote`, and a log of terms and commands.
fn save_action(node: u32, term: i64, vote: u32, log: &[(i64, &str)]) -> (u32, ReportedAction) {
    let entry = |(term, command): &(i64, &str)| ReportedEntry {
        term: *term,
        command: (*command).to_owned(),
    };
    let (vote, log) = (format!("n{vote}"), log.iter().map(entry).collect());
    let (vote, log) = (Some(vote), Some(log));
    (node, ReportedAction::Save { term, vote, log })
}

fn leader_status(node: u32, term: i64) -> (u32, ReportedAction) {
    (node, ReportedAction::Status { role: Leader, term })
}

fn apply_action(node: u32, index: i64, command: &str) -> (u32, ReportedAction) {
    let command = command.to_owned();
    (node, ReportedAction::Apply { index, command })
}

/// Returns the verdict on the last action, in a cluster of three where n1 has won term 1 with the vote of n2.
fn verdict(history: History) -> Result<(), String> {
    let (role, term) = (Follower, 0);
    let mut all = History::from_iter((1..=3).map(|n| (n, ReportedAction::Status { role, term })));
    all.extend([
        save_action(1, 1, 1, &[]),
        save_action(2, 1, 1, &[]),
        leader_status(1, 1),
    ]);
    all.extend(history);
    let (node, last) = all.pop().unwrap();
    let mut observer = RaftObserver::default();
    for (node, action) in all {
        observer
            .record_and_check_action(NodeId(node), action)
            .unwrap();
    }
    observer.record_and_check_action(NodeId(node), last)
}

/// n1 commits the command `a` in term 1, and then `more` happens.
fn after_commit(more: History) -> History {
    let log = &[(1, "a")];
    let commit = vec![
        save_action(1, 1, 1, log),
        save_action(2, 1, 1, log),
        apply_action(1, 1, "a"),
    ];
    [commit, more].concat()
}

#[test]
fn each_violation_names_its_property() {
    let last = |node, index, term| (node, ReportedAction::LastEntry { index, term });
    let n3_wins = |log| {
        vec![
            save_action(3, 2, 3, &[]),
            save_action(2, 2, 3, log),
            leader_status(3, 2),
        ]
    };
    for (history, start) in [
        (
            vec![
                save_action(2, 1, 3, &[]),
                save_action(3, 1, 3, &[]),
                leader_status(3, 1),
            ],
            "Election Safety is violated: n1 and n3 both",
        ),
        (
            vec![save_action(3, 2, 3, &[]), leader_status(3, 2)],
            "Election Safety depends on a majority",
        ),
        (
            [vec![last(2, 1, 2), last(3, 5, 1)], n3_wins(&[])].concat(),
            "The election restriction is violated",
        ),
        (
            after_commit(vec![save_action(1, 1, 1, &[])]),
            "Leader Append-Only is violated",
        ),
        (
            vec![
                save_action(2, 2, 2, &[(1, "a"), (2, "c")]),
                save_action(3, 2, 2, &[(2, "b"), (2, "c")]),
            ],
            "Log Matching is violated",
        ),
        (
            after_commit(n3_wins(&[(1, "a")])),
            "Leader Completeness is violated",
        ),
        (
            vec![save_action(1, 1, 1, &[(1, "a")]), apply_action(1, 1, "a")],
            "Leader Completeness depends on committing only what a majority has",
        ),
        (
            after_commit(vec![apply_action(3, 1, "b")]),
            "State Machine Safety is violated",
        ),
        (
            after_commit(vec![apply_action(1, 1, "a")]),
            "State Machine Safety needs each entry to be applied once",
        ),
        (
            vec![apply_action(1, 1, "a")],
            "State Machine Safety needs every applied command",
        ),
    ] {
        let why = verdict(history).expect_err(start);
        assert!(why.starts_with(start), "{why}");
    }
}

#[test]
fn a_leader_may_replace_entries_in_the_call_that_deposes_it() {
    let (old, new) = (&[(1, "a")], &[(2, "b")]);
    let history = vec![
        save_action(1, 1, 1, old),
        save_action(1, 2, 2, old),
        save_action(1, 2, 2, new),
    ];
    assert_eq!(verdict(history), Ok(()));
}

#[test]
fn a_leader_of_an_earlier_term_may_lack_a_committed_entry() {
    let log = &[(3, "a")];
    let history = vec![
        save_action(3, 2, 3, &[]),
        save_action(2, 2, 3, &[]),
        save_action(1, 3, 1, log),
        save_action(2, 3, 1, log),
        apply_action(1, 1, "a"),
        // The vote of n2 for term 2 arrives late.
        leader_status(3, 2),
    ];
    assert_eq!(verdict(history), Ok(()));
}
