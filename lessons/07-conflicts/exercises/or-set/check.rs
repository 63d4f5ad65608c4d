//! Checks for the observed-remove set exercise. The same calls are replayed on the engine's OR-Set to get each
//! replica's expected elements.

use std::collections::BTreeSet;

use kvorum::NodeId;
use kvorum::base::rng::Rng;
use kvorum::causal::{Actor, Dot, Stamp};
use kvorum::crdt::{Change, Kind, Origin, State};

use crate::{Checks, Done, Example, Step, Value, Wrong, call, examples, properties};

pub(super) mod directed;

pub(super) const CHECKS: Checks = Checks {
    examples,
    fits: is_valid_case,
    properties: properties! {
        rule "A merge doesn't change the other replica":
            40 of generate_reads_around_change => check_replicas_are_isolated;
        rule "Two replicas have the same elements after merging in both directions": 60 of generate_mutual_merge => check_convergence;
        engine "The elements on every replica match the engine's OR-Set": 150 of random_steps => check_against_engine;
    },
    adapters: None,
};

const NAMES: [&str; 3] = ["a", "b", "c"];
const ELEMENTS: [&str; 4] = ["eggs", "milk", "pen", "tea"];
const ELEMENT_BYTES_MAX: usize = 8;

/// Returns the `new` calls that create `many` replicas.
fn replica_creation_steps(many: usize) -> Vec<Step> {
    let made = (1..).zip(&NAMES[..many]);
    made.map(|(on, name)| call!("new", *name).on(on)).collect()
}

fn merge_step(from: u64, to: u64) -> Step {
    call!("merge", Value::Object(from)).on(to)
}

fn examples() -> Vec<Example> {
    let (a, b) = (1, 2);
    let from = Value::Object;
    examples! {
        after replica_creation_steps(2);
        "A removed element stays removed after a merge":
            a.add("milk"), b.merge(from(a)), b.remove("milk"), a.merge(from(b)),
            a.elements() => Value::List(vec![]);
        "A merge keeps the additions from both replicas":
            a.add("tea"), b.add("pen"), a.merge(from(b)), a.elements()
            => vec!["pen", "tea"];
        "An addition survives a removal that has not seen it":
            a.add("milk"), b.add("milk"), b.remove("milk"), a.merge(from(b)), a.elements()
            => vec!["milk"];
        "A removed element can be added again":
            a.add("milk"), a.remove("milk"), a.add("milk"), a.elements() => vec!["milk"];
        "Removing an element that is not in the set does nothing":
            a.remove("milk"), b.add("milk"), a.merge(from(b)), a.elements()
            => vec!["milk"];
    }
}

fn is_valid_case(steps: &[Step]) -> bool {
    let made = steps.iter().take_while(|step| step.method == "new").count();
    let is_element = |element: &str| {
        (1..=ELEMENT_BYTES_MAX).contains(&element.len())
            && element.bytes().all(|letter| letter.is_ascii_lowercase())
    };
    (1..=NAMES.len()).contains(&made)
        && steps[..made] == replica_creation_steps(made)
        && steps[made..].iter().all(|step| {
            let is_made = |object: u64| (1..=made as u64).contains(&object);
            is_made(step.on)
                && match (step.method, step.with.as_slice()) {
                    ("add" | "remove", [element]) => element.text().is_some_and(is_element),
                    ("merge", [Value::Object(other)]) => is_made(*other) && *other != step.on,
                    ("elements", []) => true,
                    _ => false,
                }
        })
}

// Generators for random test cases.

/// Generates random adds, removes and merges. It uses few elements, so that operations often conflict.
fn random_changes(rng: &mut Rng, many: usize, merges: f64) -> Vec<Step> {
    let mut steps = replica_creation_steps(many);
    let elements = 1 + rng.index(ELEMENTS.len());
    for _ in 0..rng.between(3, 14) {
        let on = rng.between(1, many as u64);
        let element = ELEMENTS[rng.index(elements)];
        steps.push(match (rng.chance(merges), rng.below(5)) {
            (true, _) => merge_step(random_other_replica(rng, on, many), on),
            (false, 0..=2) => call!("add", element).on(on),
            (false, _) => call!("remove", element).on(on),
        });
    }
    steps
}

fn random_other_replica(rng: &mut Rng, on: u64, many: usize) -> u64 {
    let further = rng.between(1, many as u64 - 1);
    (on - 1 + further) % many as u64 + 1
}

fn generate_reads_around_change(rng: &mut Rng) -> Vec<Step> {
    let mut steps = random_changes(rng, 2, 0.05);
    let on = rng.between(1, 2);
    let other = 3 - on;
    steps.extend([
        call!("elements").on(other),
        merge_step(other, on),
        call!("elements").on(other),
    ]);
    steps
}

fn generate_mutual_merge(rng: &mut Rng) -> Vec<Step> {
    let mut steps = random_changes(rng, 3, 0.4);
    let on = rng.between(1, 3);
    let other = random_other_replica(rng, on, 3);
    steps.extend([
        merge_step(other, on),
        merge_step(on, other),
        call!("elements").on(on),
        call!("elements").on(other),
    ]);
    steps
}

fn random_steps(rng: &mut Rng) -> Vec<Step> {
    let mut steps = random_changes(rng, 3, 0.4);
    steps.extend((1..=3).map(|on| call!("elements").on(on)));
    steps
}

// Property checks, which validate the results of the learner's code.

fn replica_name(on: u64) -> &'static str {
    NAMES[(on as usize - 1) % NAMES.len()]
}

fn format_elements(answer: &Value) -> String {
    answer.format_for_report(crate::Language::Python)
}

fn check_replicas_are_isolated(done: &[Done]) -> Result<(), Wrong> {
    let [.., before, merged, after] = done else {
        return Ok(());
    };
    let asked = (before.step.method, merged.step.method, after.step.method);
    let is_other = merged.step.with == [Value::Object(after.step.on)];
    if asked != ("elements", "merge", "elements")
        || before.step != after.step
        || !is_other
        || before.answer == after.answer
    {
        return Ok(());
    }
    let (on, other) = (replica_name(merged.step.on), replica_name(after.step.on));
    Err(Wrong::rule(format!(
        "Replica {on} merged in the state of replica {other}. A merge works in one direction only, so replica \
             {other} must not change. Before the merge, it returned {}.",
        format_elements(&before.answer)
    )))
}

fn check_convergence(done: &[Done]) -> Result<(), Wrong> {
    let [.., first, second, one, other] = done else {
        return Ok(());
    };
    let are_asked = one.step.method == "elements" && other.step.method == "elements";
    let (on, with) = (one.step.on, other.step.on);
    let have_met = first.step == merge_step(with, on) && second.step == merge_step(on, with);
    if !are_asked || on == with || !have_met || one.answer == other.answer {
        return Ok(());
    }
    Err(Wrong::rule(format!(
        "Replicas {0} and {1} have merged in both directions, so replica {1} must return the same elements as \
             replica {0}, which returned {2}.",
        replica_name(on),
        replica_name(with),
        format_elements(&one.answer)
    )))
}

fn check_against_engine(done: &[Done]) -> Result<(), Wrong> {
    let Some((last, before)) = done.split_last() else {
        return Ok(());
    };
    if last.step.method != "elements" {
        return Ok(());
    }
    let replica = &replay_on_engine(before)[last.step.on as usize - 1];
    let values = replica.state.values();
    let expected: Vec<String> = values
        .iter()
        .map(|value| String::from_utf8_lossy(value).into_owned())
        .collect();
    let Some(got) = last.answer.texts() else {
        return Err(Wrong::rule("`elements` must return a list of strings."));
    };
    if got == expected {
        return Ok(());
    }
    let on = replica_name(last.step.on);
    let missing = expected
        .iter()
        .find(|element| !got.contains(&element.as_str()));
    let surplus = got
        .iter()
        .find(|element| !expected.iter().any(|other| other == *element));
    let why = match (missing, surplus) {
        (Some(element), _) => {
            let mut stands = replica.added.difference(&replica.removed);
            let by = stands.find(|addition| addition.element == *element);
            let by = by.map_or("(unknown)", |addition| replica_name(addition.by));
            format!(
                "Replica {by} added \"{element}\", and no removal received so far had seen that addition. \
             The element must still be in the set."
            )
        }
        (None, Some(element)) => {
            let mut known = replica.added.iter();
            match known.any(|addition| addition.element == **element) {
                true => format!(
                    "Every addition of \"{element}\" that replica {on} knows about has been removed, so the element \
                     must not be in the set."
                ),
                false => format!("Replica {on} has never received an addition of \"{element}\"."),
            }
        }
        (None, None) => {
            "The elements must be in alphabetical order, with no duplicates.".to_owned()
        }
    };
    Err(Wrong::answer(expected, why))
}

/// The engine's set of one replica; and, for failure messages, the additions that it knows of.
struct Replica {
    state: State,
    added: BTreeSet<Addition>,
    removed: BTreeSet<Addition>,
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Addition {
    by: u64,
    number: usize,
    element: String,
}

/// Replays the calls on the engine's OR-Set and returns the state of each replica.
fn replay_on_engine(done: &[Done]) -> Vec<Replica> {
    let new = |_: &str| Replica {
        state: State::empty(Kind::OrSet),
        added: BTreeSet::new(),
        removed: BTreeSet::new(),
    };
    let mut replicas: Vec<Replica> = NAMES.map(new).into();
    for (number, Done { step, .. }) in done.iter().enumerate() {
        let at = (step.on as usize).saturating_sub(1);
        match (step.method, step.with.as_slice()) {
            ("add" | "remove", [Value::Text(element)]) => {
                let replica = &mut replicas[at];
                let change = match step.method {
                    "add" => {
                        replica.added.insert(Addition {
                            by: step.on,
                            number,
                            element: element.clone(),
                        });
                        Change::Insert(element.clone().into())
                    }
                    _ => {
                        let seen = replica.added.iter();
                        let seen = seen.filter(|addition| addition.element == *element);
                        replica.removed.extend(seen.cloned());
                        Change::Remove(element.clone().into())
                    }
                };
                let applied = replica
                    .state
                    .apply(&change, &origin_for_write(step.on, number));
                assert!(applied.is_ok(), "{applied:?}");
            }
            ("merge", [Value::Object(other)]) => {
                let other = &replicas[*other as usize - 1];
                let (state, added, removed) = (
                    other.state.clone(),
                    other.added.clone(),
                    other.removed.clone(),
                );
                let replica = &mut replicas[at];
                let merged = replica.state.merge(&state);
                assert!(merged.is_ok(), "{merged:?}");
                replica.added.extend(added);
                replica.removed.extend(removed);
            }
            _ => {}
        }
    }
    replicas
}

fn origin_for_write(on: u64, number: usize) -> Origin {
    let node = NodeId(on as u32);
    Origin {
        dot: Dot {
            actor: Actor::new(node, 1),
            counter: number as u64 + 1,
        },
        stamp: Stamp {
            wall_ms: number as u64,
            logical: 0,
            node,
        },
        token: None,
    }
}
