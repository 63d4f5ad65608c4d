//! Adapts a learner's causality tracking, which decides which versions of a key are concurrent and which are
//! overwritten.

use super::call::PartCaller;
use super::value::PartValue;
use crate::causal::{Causality, Cell, Dot, KeepSiblings, Standing, VersionVector};

#[derive(Debug)]
pub(super) struct Versions(pub(super) PartCaller);

const WANTED: &str =
    "the current versions as Versions(seen, live), using only the dots that were passed in";

/// Converts a dot, the unique ID of a write, to the `Dot` record that the learner's code receives.
fn to_dot_record(dot: Dot) -> PartValue {
    let counter = PartValue::ms(dot.counter);
    PartValue::Record("Dot", vec![PartValue::Text(dot.actor.to_string()), counter])
}

fn to_version_records(cell: &Cell) -> PartValue {
    let live = cell.live().dots().map(to_dot_record).collect();
    let seen = PartValue::Vector(cell.seen().clone());
    PartValue::Record("Versions", vec![seen, PartValue::List(live)])
}

/// Parses the learner's result into a version vector and the surviving dots. Returns `None` if the result is malformed
/// or names a dot that isn't in `known`.
fn parse_causal_state(answer: &PartValue, known: &[Dot]) -> Option<Standing> {
    let [PartValue::Vector(seen), live] = answer.items()? else {
        return None;
    };
    let find = |named: &PartValue| {
        known
            .iter()
            .copied()
            .find(|known| value_matches_dot(named, *known))
    };
    Some(Standing {
        seen: seen.clone(),
        live: live.map_items(find)?,
    })
}

fn value_matches_dot(named: &PartValue, known: Dot) -> bool {
    let Some([PartValue::Text(actor), counter]) = named.items() else {
        return false;
    };
    counter.as_u64() == Some(known.counter) && *actor == known.actor.to_string()
}

impl Causality for Versions {
    fn update(&self, cell: &Cell, written: Dot, context: &VersionVector) -> Standing {
        let asked = [
            to_version_records(cell),
            to_dot_record(written),
            PartValue::Vector(context.clone()),
        ];
        let known: Vec<Dot> = cell.live().dots().chain([written]).collect();
        let answer = self.0.call_and_convert("update", &asked, WANTED, |answer| {
            parse_causal_state(answer, &known)
        });
        answer.unwrap_or_else(|| KeepSiblings.update(cell, written, context))
    }

    fn sync(&self, cell: &Cell, other: &Cell) -> Standing {
        let asked = [to_version_records(cell), to_version_records(other)];
        let known: Vec<Dot> = cell.live().dots().chain(other.live().dots()).collect();
        let answer = self.0.call_and_convert("sync", &asked, WANTED, |answer| {
            parse_causal_state(answer, &known)
        });
        answer.unwrap_or_else(|| KeepSiblings.sync(cell, other))
    }
}
