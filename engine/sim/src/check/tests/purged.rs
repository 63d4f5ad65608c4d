//! Tests that the checkers tolerate the effects of a purged tombstone without missing real violations.

use super::*;
use crate::causal::KeepLatest;

fn survivors(tombstones: Tombstones) -> Survivors {
    Survivors {
        tombstones,
        ..Survivors::default()
    }
}

/// Returns a put, a get and a delete of `milk`, in that order.
fn before() -> Vec<Operation> {
    let gone = answered(delete(20, 25), Some(dot(2)), &[dot(1), dot(2)]);
    vec![
        answered(put("milk", 0, 5), Some(dot(1)), &[dot(1)]),
        answered(get(&["milk"], 10, 15), None, &[dot(1)]),
        gone,
    ]
}

/// Runs the operations from `before` and then `more` in one session. Returns whether the session, causality and
/// lost-write checks pass.
fn verdicts(more: Vec<Operation>, disks: &Disks, tombstones: Tombstones) -> [bool; 3] {
    let operations = before().into_iter().chain(more).map(|one| Operation {
        session: Some(1),
        ..one
    });
    let (history, survivors) = (history(operations), survivors(tombstones));
    [
        check_session_guarantees(&history, &KeepSiblings, &survivors).is_ok(),
        overwritten_stays_gone(&history, disks, 3, &survivors).is_ok(),
        no_lost_writes(&history, disks, 3, &KeepSiblings, &survivors).is_ok(),
    ]
}

#[test]
fn a_deleted_key_may_leave_no_trace_only_if_tombstones_are_purged() {
    let read = || vec![answered(get(&[], 30, 35), None, &[])];
    let purged = verdicts(read(), &Disks::new(), Tombstones::Purged);
    assert_eq!(purged, [true, true, true]);
    let kept = verdicts(read(), &Disks::new(), Tombstones::Kept);
    assert_eq!(kept, [false, false, false]);
}

#[test]
fn a_stale_read_is_a_violation_even_if_tombstones_are_purged() {
    let stale = answered(get(&["milk"], 30, 35), None, &[dot(1)]);
    let [session, causal, _] = verdicts(vec![stale], &Disks::new(), Tombstones::Purged);
    assert_eq!([session, causal], [false, false]);
}

#[test]
fn an_ambiguous_write_to_a_purged_key_may_restore_an_older_context() {
    // The second of two deletes saw the first, and both were purged. A client that had seen `milk` and the first delete
    // then puts `eggs` with an unknown outcome, and a later read returns `eggs`.
    let (fresh, seen) = (other_incarnation(1), context(&[dot(1), dot(2)]));
    let again = answered(delete(26, 28), Some(dot(3)), &[dot(1), dot(2), dot(3)]);
    let eggs = failed(
        operation(asked_put("eggs", seen), 30, 35, Outcome::Open),
        Code::Ambiguous,
    );
    let read = Operation {
        session: None,
        ..answered(get(&["eggs"], 40, 45), None, &[dot(1), dot(2), fresh])
    };
    let causal = |more: Vec<Operation>| {
        let history = history(before().into_iter().chain(more));
        overwritten_stays_gone(&history, &Disks::new(), 3, &survivors(Tombstones::Purged)).is_ok()
    };
    assert!(causal(vec![again.clone(), eggs, read.clone()]));
    assert!(
        !causal(vec![again, read]),
        "with nobody who could have put it there, the reader is behind"
    );
}

#[test]
fn with_last_write_wins_an_ambiguous_delete_may_remove_unseen_writes() {
    let milk = answered(put("milk", 0, 5), Some(dot(1)), &[dot(1)]);
    let blind = Asked::Delete {
        context: Some(Context::default()),
    };
    let gone = failed(operation(blind, 20, 25, Outcome::Open), Code::Ambiguous);
    let read = answered(get(&[], 40, 45), None, &[]);
    for (concurrent, excused) in [(Concurrent::LatestWins, true), (Concurrent::Kept, false)] {
        let survivors = Survivors {
            concurrent,
            ..survivors(Tombstones::Purged)
        };
        let verdict_for = |operations: Vec<Operation>| {
            overwritten_stays_gone(&history(operations), &Disks::new(), 3, &survivors).is_ok()
        };
        assert_eq!(
            verdict_for(vec![milk.clone(), gone.clone(), read.clone()]),
            excused
        );
        assert!(
            !verdict_for(vec![
                milk.clone(),
                failed(gone.clone(), Code::Conflict),
                read.clone()
            ]),
            "it never was"
        );
        assert!(!verdict_for(vec![milk.clone(), read.clone()]));
    }
}

#[test]
fn with_last_write_wins_a_delete_may_remove_an_ambiguous_write() {
    let blind = Asked::Delete {
        context: Some(Context::default()),
    };
    let done = Outcome::Done(Answer::default());
    let gone = answered(operation(blind, 20, 25, done), Some(dot(2)), &[dot(2)]);
    let all = [
        failed(put("milk", 0, 5), Code::Ambiguous),
        gone,
        answered(get(&[], 30, 35), None, &[dot(1), dot(2)]),
        answered(get(&[], 40, 45), None, &[]),
    ];
    let holds = |operations: &[Operation], concurrent| {
        let operations = operations.iter().map(|one| Operation {
            session: Some(1),
            ..one.clone()
        });
        let survivors = Survivors {
            concurrent,
            ..survivors(Tombstones::Purged)
        };
        check_session_guarantees(&history(operations), &KeepLatest, &survivors).is_ok()
    };
    assert!(holds(&all, Concurrent::LatestWins));
    assert!(
        !holds(&all, Concurrent::Kept),
        "the put is a sibling of the delete"
    );
    let undeleted = [all[0].clone(), all[2].clone(), all[3].clone()];
    assert!(!holds(&undeleted, Concurrent::LatestWins));
}

#[test]
fn an_ambiguous_delete_may_remove_concurrent_writes_but_not_later_ones() {
    let verdict_for = |eggs_ms: u64| {
        let milk = answered(put("milk", 0, 5), Some(dot(1)), &[dot(1)]);
        let gone = Operation {
            ended: Some(Mono(25_000_000)),
            ..failed(delete(20, 25), Code::Ambiguous)
        };
        let eggs = answered(put("eggs", eggs_ms, eggs_ms + 1), Some(dot(2)), &[dot(2)]);
        // Use a dot from the node's next incarnation, so that it doesn't cover the first incarnation's writes.
        let tea = answered(
            put("tea", 36, 38),
            Some(other_incarnation(1)),
            &[other_incarnation(1)],
        );
        let read = answered(get(&["tea"], 40, 45), None, &[other_incarnation(1)]);
        let history = history([milk, gone, eggs, tea, read]);
        overwritten_stays_gone(&history, &Disks::new(), 3, &survivors(Tombstones::Purged)).is_ok()
    };
    assert!(verdict_for(22), "both may be gone with the tombstone");
    assert!(!verdict_for(30), "eggs were put after the delete had ended");
}

/// Returns a dot from n1's second incarnation.
fn other_incarnation(counter: u64) -> Dot {
    Dot {
        actor: Actor::new(NodeId(1), 2),
        counter,
    }
}

#[test]
fn a_write_after_a_purged_delete_must_not_be_lost() {
    let other = other_incarnation(1);
    let eggs = Operation {
        session: Some(1),
        ..answered(put("eggs", 30, 35), Some(other), &[dot(1), dot(2), other])
    };
    let fresh = answered(get(&["eggs"], 40, 45), None, &[other]);
    let stale = answered(get(&[], 40, 45), None, &[]);
    let [session, causal, lost] =
        verdicts(vec![eggs.clone(), fresh], &Disks::new(), Tombstones::Purged);
    assert_eq!(
        [session, causal, lost],
        [true, true, false],
        "eggs are nowhere"
    );
    let [session, causal, _] = verdicts(vec![eggs, stale], &Disks::new(), Tombstones::Purged);
    assert_eq!([session, causal], [false, false]);
}

#[test]
fn a_purged_ambiguous_ttl_write_may_be_missing_only_from_later_write_contexts() {
    let fresh = other_incarnation(1);
    let milk = |expires| Operation {
        expires,
        ..failed(put("milk", 0, 5), Code::Ambiguous)
    };
    let session = |milk: Operation, eggs_asked: u64, tombstones| {
        let of_session = |operation| Operation {
            session: Some(1),
            ..operation
        };
        let history = history([
            milk,
            answered(put("eggs", eggs_asked, 35), Some(fresh), &[fresh]),
            of_session(answered(get(&[], 10, 15), None, &[dot(1)])),
            of_session(answered(get(&["eggs"], 40, 45), None, &[fresh])),
        ]);
        let survivors = Survivors {
            concurrent: Concurrent::LatestWins,
            ..survivors(tombstones)
        };
        check_session_guarantees(&history, &KeepSiblings, &survivors).is_ok()
    };
    assert!(session(milk(true), 30, Tombstones::Purged));
    assert!(!session(milk(true), 30, Tombstones::Kept), "it is there");
    assert!(!session(milk(true), 3, Tombstones::Purged), "they met");
    assert!(!session(milk(false), 30, Tombstones::Purged), "it stays");
}
