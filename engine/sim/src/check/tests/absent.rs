//! Values that appear in a register after a request found them absent.

use super::*;
use crate::Code;
use crate::node::{Condition, Edit, Level};

const VALUE: Bytes = Bytes::from_static(b"v");
const AMBIGUOUS: Outcome = Outcome::Failed(Code::Ambiguous);

fn serial(asked: Asked, called: u64, outcome: Outcome) -> Operation {
    Operation {
        level: Level::Serial,
        ..operation(asked, called, called + 5, outcome)
    }
}

fn write(called: u64, outcome: Outcome) -> Operation {
    let asked = Asked::Cas {
        conditions: Vec::new(),
        edit: Edit::Put(VALUE),
    };
    serial(asked, called, outcome)
}

fn read(called: u64, values: &[Bytes]) -> Operation {
    let answer = Answer {
        values: values.to_vec(),
        ..Answer::default()
    };
    serial(Asked::Get, called, Outcome::Done(answer))
}

fn rejected(called: u64, condition: Condition) -> Operation {
    let asked = Asked::Cas {
        conditions: vec![condition],
        edit: Edit::Delete,
    };
    serial(asked, called, Outcome::Failed(Code::Conflict))
}

/// The history of these requests, followed by a read that returns the value.
fn then_seen(operations: impl IntoIterator<Item = Operation>) -> History {
    let mut history = History::default();
    for operation in operations.into_iter().chain([read(100, &[VALUE])]) {
        history.open(operation).unwrap();
    }
    history
}

#[test]
fn a_timed_out_or_expired_value_may_not_appear_after_a_request_missed_it() {
    let expiring = Operation {
        expires: true,
        ..write(0, Outcome::Done(Answer::default()))
    };
    for write in [write(0, AMBIGUOUS), expiring] {
        for missed in [
            read(10, &[]),
            read(10, &[Bytes::from_static(b"old")]),
            rejected(10, Condition::Exists),
            rejected(10, Condition::Value(VALUE)),
        ] {
            let violation = stays_absent(&then_seen([write.clone(), missed])).unwrap_err();
            assert_eq!(violation.operations, [0, 1, 2], "{violation}");
        }
    }
}

#[test]
fn a_request_that_proves_nothing_lets_the_value_appear() {
    for harmless in [
        // It began before the write was answered.
        read(4, &[]),
        // It overlaps the read that returns the value.
        read(98, &[]),
        Operation {
            level: Level::LocalSerial,
            ..read(10, &[])
        },
        rejected(10, Condition::Absent),
        rejected(10, Condition::Value(Bytes::from_static(b"other"))),
    ] {
        assert_eq!(
            stays_absent(&then_seen([write(0, AMBIGUOUS), harmless])),
            Ok(())
        );
    }
}

#[test]
fn a_write_that_can_still_take_effect_lets_the_value_appear() {
    let again = then_seen([write(0, AMBIGUOUS), read(10, &[]), write(20, AMBIGUOUS)]);
    let with_key = Operation {
        token: Some(1),
        ..write(0, AMBIGUOUS)
    };
    let retried = then_seen([with_key, read(10, &[])]);
    let mut crashed = then_seen([write(0, AMBIGUOUS), read(10, &[])]);
    crashed.mark_coordinator_crashed(0);
    for history in [again, retried, crashed] {
        assert_eq!(stays_absent(&history), Ok(()));
    }
}
