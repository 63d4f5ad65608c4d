//! Every key is one register: each operation takes effect at one point between its call and its end
//! (Herlihy and Wing 1990, "Linearizability: A Correctness Condition for Concurrent Objects").
//!
//! In go the gets, puts and deletes of a history; out comes, for each key, whether one order of them explains
//! every answer and keeps to real time. Keys are judged one by one, since a history is linearizable when each
//! object's part is (ibid., theorem 1). A delete writes nothing. How each ends decides what it may do:
//!
//! | ended | a get | a put or delete |
//! |---|---|---|
//! | with success | returned its value at some point between | took effect at some point between |
//! | unknown | says nothing | at any point after its call, or never |
//! | certainly not | says nothing | says nothing |
//!
//! A value that expires may go at any time after it was asked for. A history begins with an empty store.
//!
//! A register, which is compared and set, has a version beside its value; what each of its operations says stands in
//! [`observed`]. One whose values expire is passed over: when they go, the clocks of proposers say. A key that takes
//! updates of a data type is no register at all.
//!
//! One [`search`](self::search) decides both, by two specifications: [`plain`] and [`agreed`].

mod agreed;
mod contradiction;
mod explain;
mod observed;
mod plain;
mod search;
#[cfg(test)]
mod tests;
mod unplaced;

use bytes::Bytes;

use self::agreed::Agreed;
use self::observed::Observed;
use self::plain::{Plain, accesses};
use self::search::{Budget, Searched, search};
use super::history::{Asked, History};
use super::words::{end_told, shown_key, shown_values, told};
use super::{Verdict, Violation, places_by_key};

const RULE: &str = "linearizable";
/// The rule of a [`Violation`] that says that nothing was found out.
pub const NOT_DECIDED: &str = "linearizable: not decided";

/// What is found out about one key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Judgement {
    /// One order explains every answer.
    Linearizable,
    /// None does.
    Broken(Violation),
    /// The search ended before it was through, or the key is no register; the text says which.
    NotDecided(String),
}

impl Judgement {
    fn verdict(self) -> Verdict {
        match self {
            Self::Linearizable => Ok(()),
            Self::Broken(violation) => Err(violation),
            Self::NotDecided(why) => Err(Violation::new(NOT_DECIDED, why)),
        }
    }
}

/// Whether every key of a history is linearizable. Keys that take updates of a data type are no registers
/// and are passed over, and so are keys that are compared and set and whose values expire.
///
/// # Errors
/// The first key, in the order of keys, that is not, or with the rule [`NOT_DECIDED`] for which the search was
/// given up: a key that is broken comes before one that is not decided.
pub fn linearizable(history: &History) -> Verdict {
    let mut undecided = Ok(());
    for (key, places) in places_by_key(history) {
        if passed_over(history, &places).is_some() {
            continue;
        }
        match judge_places(history, key, &places) {
            Judgement::NotDecided(why) if undecided.is_ok() => {
                undecided = Judgement::NotDecided(why).verdict();
            }
            Judgement::NotDecided(_) | Judgement::Linearizable => {}
            broken @ Judgement::Broken(_) => return broken.verdict(),
        }
    }
    undecided
}

/// Whether one key is linearizable.
///
/// # Errors
/// When it is not, or with the rule [`NOT_DECIDED`] when nothing was found out.
pub fn linearizable_key(history: &History, key: &Bytes) -> Verdict {
    judge(history, key).verdict()
}

/// What is found out about one key, in at most
/// [`LINEARIZABLE_STEPS_MAX`](crate::base::limits::LINEARIZABLE_STEPS_MAX) steps.
#[must_use]
pub fn judge(history: &History, key: &Bytes) -> Judgement {
    if !history.keeps(key) {
        return Judgement::NotDecided(format!(
            "not decided: the requests of {} found no room in the record of this run",
            shown_key(key)
        ));
    }
    let operations = history.operations().iter().enumerate();
    let places: Vec<usize> = operations
        .filter(|(_, operation)| operation.key == *key)
        .map(|(place, _)| place)
        .collect();
    judge_places(history, key, &places)
}

/// Why the check skips a key.
pub(super) struct UncheckedKey {
    /// The reason, as the end of a sentence about one key.
    predicate: &'static str,
    /// The reason, as a name for all such keys.
    pub(super) keys: &'static str,
}

/// Why a key is not judged.
pub(super) fn passed_over(history: &History, places: &[usize]) -> Option<UncheckedKey> {
    let operations = || places.iter().map(|place| &history[*place]);
    if operations().any(|operation| matches!(operation.asked, Asked::Update(_))) {
        return Some(UncheckedKey {
            predicate: "takes updates of a data type and is no register",
            keys: "CRDTs",
        });
    }
    let expires = operations().any(|operation| operation.expires);
    (expires && is_agreed(history, places)).then_some(UncheckedKey {
        predicate: "is compared and set, and expires",
        keys: "registers with a TTL",
    })
}

fn judge_places(history: &History, key: &Bytes, places: &[usize]) -> Judgement {
    judge_within(history, key, places, Budget::default())
}

/// Whether a key is compared and set: nothing else is read at SERIAL.
fn is_agreed(history: &History, places: &[usize]) -> bool {
    let mut operations = places.iter().map(|place| &history[*place]);
    operations.any(|one| one.level.is_serial() || matches!(one.asked, Asked::Cas { .. }))
}

fn judge_within(history: &History, key: &Bytes, places: &[usize], budget: Budget) -> Judgement {
    if let Some(why) = passed_over(history, places) {
        return Judgement::NotDecided(format!("not decided: {} {}", shown_key(key), why.predicate));
    }
    let (found, broken) = match is_agreed(history, places) {
        true => search_agreed(history, places, &budget),
        false => search_plain(history, places, &budget),
    };
    match (found, broken) {
        (_, Some(violation)) => Judgement::Broken(violation),
        (Searched::TooLong, None) => Judgement::NotDecided(format!(
            "not decided: the search for an order of the {} operations on {} was given up: {budget}",
            places.len(),
            shown_key(key),
        )),
        _ => Judgement::Linearizable,
    }
}

fn search_agreed(
    history: &History,
    places: &[usize],
    budget: &Budget,
) -> (Searched, Option<Violation>) {
    let observed = Observed::of(history, places);
    if let Some(violation) = observed.contradiction(history) {
        return (Searched::NoOrder, Some(violation));
    }
    let found = search::<Agreed<'_>>(&observed.intervals, None, &mut budget.clone());
    let broken = (found == Searched::NoOrder).then(|| observed.explain(history, budget));
    (found, broken)
}

fn search_plain(
    history: &History,
    places: &[usize],
    budget: &Budget,
) -> (Searched, Option<Violation>) {
    let siblings = places.iter().copied().filter(|place| {
        let answer = history[*place].answer();
        !history[*place].writes() && answer.is_some_and(|answer| answer.values.len() > 1)
    });
    let siblings = siblings.min_by_key(|place| history.ended(*place));
    let last = siblings.and_then(|place| history.ended(place));
    let accesses = accesses(history, places);
    let found = search::<Plain>(&accesses, last, &mut budget.clone());
    let broken = match (found, siblings) {
        (Searched::NoOrder, _) => Some(explain::explain(history, &accesses, budget)),
        // Whatever stood before it, this get alone is wrong.
        (_, Some(place)) => Some(several_values(history, place)),
        _ => None,
    };
    (found, broken)
}

fn several_values(history: &History, place: usize) -> Violation {
    let operation = &history[place];
    let values = operation
        .answer()
        .map_or_else(String::new, |answer| shown_values(&answer.values));
    let words = format!(
        "{}, {}, returned several values, {values}: a register has one",
        told(history, place),
        end_told(operation).replace("acknowledged", "answered")
    );
    Violation::new(RULE, words).shown_by(history, [place])
}
