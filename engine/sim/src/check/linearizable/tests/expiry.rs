//! Tests of the linearizability checker on values with a TTL, and on leases.

use core::time::Duration;

use proptest::prelude::*;

use super::super::search::{Interval, Specification};
use super::super::unplaced::SearchFrontier;
use super::registers::{ABSENT, made, perhaps, put, read, refused};
use super::*;
use crate::base::time::Mono;
use crate::check::{WriteTtl, tests as plain};
use crate::node::{Condition, Edit};
use crate::seeded::cases;

const EARLY: &str = "expired early";
const LATE: &str = "outlived its TTL";

/// Builds a history in which each write has the TTL at its index, in milliseconds. Zero means no TTL.
fn with_ttls(operations: impl IntoIterator<Item = Operation>, ttls_ms: &[u64]) -> History {
    let mut history = History::default();
    for (operation, ms) in operations.into_iter().zip(ttls_ms.iter().cycle()) {
        let expires = operation.writes() && *ms > 0;
        let number = history
            .open(Operation {
                expires,
                ..operation
            })
            .unwrap();
        if expires {
            history.set_ttl(
                number,
                WriteTtl {
                    span: Duration::from_millis(*ms),
                    is_default: false,
                },
            );
        }
    }
    history
}

#[track_caller]
fn passes(operations: impl IntoIterator<Item = Operation>) {
    assert_eq!(linearizable(&with_ttls(operations, &[100])), Ok(()));
}

#[track_caller]
fn fails(reason: &str, operations: impl IntoIterator<Item = Operation>) {
    let violation = linearizable(&with_ttls(operations, &[100])).unwrap_err();
    assert!(violation.words.contains(reason), "{violation}");
}

fn acquire(holder: &str, token: u64, at_ms: u64) -> Operation {
    made(&[ABSENT], put(holder), token, (at_ms, at_ms + 10))
}

#[test]
fn a_value_expires_neither_early_nor_late_and_never_comes_back() {
    for is_plain in [false, true] {
        let write = || {
            if is_plain {
                plain::put("a", 0, 10)
            } else {
                acquire("a", 1, 0)
            }
        };
        let get = |value: Option<&str>, ms| match is_plain {
            true => plain::get(value.as_slice(), ms, ms),
            false => read(value, 1, (ms, ms)),
        };
        fails(EARLY, [write(), get(None, 99)]);
        passes([write(), get(None, 100)]);
        passes([write(), get(Some("a"), 109)]);
        fails(LATE, [write(), get(Some("a"), 110)]);
        fails(
            "must not come back",
            [write(), get(None, 102), get(Some("a"), 104)],
        );
    }
}

#[test]
fn a_lease_has_one_holder_and_increasing_fencing_tokens() {
    let ann = || acquire("ann", 5, 0);
    passes([ann(), acquire("bob", 6, 95)]);
    fails("Two clients held the lease", [ann(), acquire("bob", 6, 50)]);
    fails("fencing token", [ann(), acquire("bob", 5, 200)]);
    fails("fencing token", [ann(), acquire("bob", 4, 200)]);
    fails(LATE, [ann(), refused(&[ABSENT], put("bob"), (200, 210))]);
    let release = made(&[Condition::Version(5)], Edit::Delete, 6, (20, 30));
    passes([ann(), release, acquire("bob", 7, 50)]);
}

#[test]
fn a_renewal_extends_only_a_lease_that_has_not_expired() {
    let renew = |ms| made(&[Condition::Version(1)], put("ann"), 2, (ms, ms + 10));
    passes([
        acquire("ann", 1, 0),
        renew(80),
        read(Some("ann"), 2, (170, 171)),
    ]);
    fails(
        "Two clients",
        [acquire("ann", 1, 0), renew(80), acquire("bob", 3, 150)],
    );
    fails(LATE, [acquire("ann", 1, 0), renew(110)]);
}

#[test]
fn a_write_with_an_unknown_outcome_expires_within_its_ttl_of_being_seen() {
    let write = || perhaps(&[], put("a"), (0, 10));
    let seen = |ms| read(Some("a"), 1, (ms, ms));
    passes([write(), seen(500), seen(599)]);
    fails(LATE, [write(), seen(500), seen(600)]);
    fails(EARLY, [write(), seen(20), read(None, 0, (30, 40))]);
}

#[test]
fn clock_skew_excuses_only_its_own_size_and_only_when_it_happened() {
    let is_valid = |skewed_ms: u64, offset_ms, value, read_ms| {
        let mut history = with_ttls(
            [acquire("a", 1, 0), read(value, 1, (read_ms, read_ms))],
            &[100],
        );
        history
            .skew
            .record_offset(Mono(skewed_ms * 1_000_000), offset_ms);
        linearizable(&history).is_ok()
    };
    assert!(is_valid(70, 30, None, 70) && !is_valid(70, 29, None, 70));
    assert!(is_valid(5, -35, None, 70) && !is_valid(80, 500, None, 70));
    assert!(is_valid(140, -31, Some("a"), 140) && !is_valid(140, -30, Some("a"), 140));
    assert!(is_valid(5, 36, Some("a"), 140) && !is_valid(50, -500, Some("a"), 140));
}

/// A specification that tries every operation at every step.
struct Unpruned<S>(S);

impl<S: Specification> Specification for Unpruned<S> {
    type Operation = S::Operation;
    type State = S::State;

    fn new(history: &[Interval<S::Operation>]) -> (Self, S::State) {
        let (inner, state) = S::new(history);
        (Self(inner), state)
    }

    fn is_read(operation: &S::Operation) -> bool {
        S::is_read(operation)
    }

    fn as_pending(operation: &S::Operation) -> Option<S::Operation> {
        S::as_pending(operation)
    }

    fn apply(&self, state: &S::State, operation: &S::Operation) -> Option<S::State> {
        self.0.apply(state, operation)
    }

    fn after_expiry(state: &S::State) -> Option<S::State> {
        S::after_expiry(state)
    }

    fn candidates(
        &self,
        state: &mut S::State,
        unplaced: &SearchFrontier<S::Operation>,
    ) -> Vec<usize> {
        let all = unplaced
            .unknown_outcome_candidates()
            .chain(unplaced.candidate_window().iter().copied());
        all.filter(|at| {
            self.apply(state, &unplaced.interval_at(*at).operation)
                .is_some()
        })
        .collect()
    }
}

fn pruning_keeps_the_verdict<S: Specification>(history: &[Interval<S::Operation>]) -> bool {
    search_linearization::<S>(history, None, &mut Budget::default())
        == search_linearization::<Unpruned<S>>(history, None, &mut Budget::default())
}

proptest! {
    #![proptest_config(cases(20_000))]

    #[test]
    fn pruning_loses_no_order_of_expiring_puts(mut operations in permutations::accesses(), ttls in [0_u64..8, 0..8, 0..3]) {
        for one in &mut operations {
            one.called.0 *= 1_000_000;
            one.ended = one.ended.map(|ended| Mono(ended.0 * 1_000_000));
        }
        let places: Vec<_> = (0..operations.len()).collect();
        prop_assert!(pruning_keeps_the_verdict::<ReadWriteRegister>(&reads_and_writes(&with_ttls(operations, &ttls), &places)));
    }

    #[test]
    fn pruning_loses_no_order_of_expiring_registers(operations in permutations::changes(), ttls in [0_u64..8, 0..8, 0..3]) {
        let places: Vec<_> = (0..operations.len()).collect();
        let history = with_ttls(operations, &ttls);
        prop_assert!(pruning_keeps_the_verdict::<CasRegister<'_>>(&KeyObservations::from_history(&history, &places).intervals));
    }
}
