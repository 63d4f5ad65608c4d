//! Checks for the version vector exercise. The engine's version vectors provide the expected results.

use kvorum::base::rng::Rng;
use kvorum::causal::Relation;

use super::vectors::Vector;
use crate::{Checks, Done, Example, Step, Value, Wrong, adapters, call, examples, properties};

pub(super) mod directed;
pub(crate) mod part;

pub(super) const CHECKS: Checks = Checks {
    examples,
    fits: is_valid_case,
    properties: properties! {
        rule "Comparing in the opposite order swaps only before and after":
            60 of generate_swapped_compares => check_compare_is_antisymmetric;
        rule "Merging two vectors gives the same result in either order": 60 of generate_swapped_joins => check_join_commutes;
        rule "The set of siblings doesn't depend on the order of the list":
            60 of generate_reversed_siblings => check_siblings_ignore_order;
        engine "The results match the engine's version vectors": 200 of generate_any_call => check_against_engine;
    },
    adapters: adapters!(),
};

const SERVERS: [&str; 4] = ["n1", "n2", "n3", "n4"];
const COUNT_MAX: u64 = 1_000;
const VERSIONS_MAX: usize = 6;

fn vector_value(counts: &[(&str, u64)]) -> Value {
    let counts = counts.iter();
    let counts = counts.map(|(server, count)| ((*server).to_owned(), *count));
    (&Vector(counts.collect())).into()
}

fn examples() -> Vec<Example> {
    let left = || vector_value(&[("n1", 2), ("n2", 1)]);
    let right = vector_value(&[("n1", 2), ("n3", 1)]);
    let merged = || vector_value(&[("n1", 3), ("n2", 1), ("n3", 1)]);
    let once = || vector_value(&[("n1", 1)]);
    examples! {
        "A vector is before another that has seen the same writes and more":
            compare(vector_value(&[("n1", 2)]), left()) => "before";
        "Vectors are concurrent if each has a write that the other lacks":
            compare(left(), vector_value(&[("n1", 1), ("n2", 2)])) => "concurrent";
        "An empty vector has seen no writes": compare(once(), vector_value(&[])) => "after";
        "A merge keeps the higher count for each server": join(once(), left()) => left();
        "A version that has seen both siblings replaces both":
            siblings(vec![left(), right, merged()]) => vec![merged()];
        "Duplicate versions are returned only once": siblings(vec![once(), once()]) => vec![once()];
    }
}

fn is_valid_case(steps: &[Step]) -> bool {
    let is_sent = |value: &Value| {
        Vector::from_value(value).is_some_and(|vector| {
            let mut counts = vector.0.iter();
            counts.all(|(server, count)| SERVERS.contains(&server.as_str()) && *count <= COUNT_MAX)
        })
    };
    !steps.is_empty()
        && steps
            .iter()
            .all(|step| match (step.method, step.with.as_slice()) {
                ("compare" | "join", [a, b]) => is_sent(a) && is_sent(b),
                ("siblings", [Value::List(versions)]) => {
                    versions.len() <= VERSIONS_MAX && versions.iter().all(is_sent)
                }
                _ => false,
            })
}

// Generators for random test cases.

fn random_vector(rng: &mut Rng) -> Value {
    let mut counts = Vec::new();
    let servers = 1 + rng.index(SERVERS.len());
    for server in &SERVERS[..servers] {
        if rng.chance(0.7) {
            let most = if rng.chance(0.1) { COUNT_MAX } else { 3 };
            counts.push((*server, rng.between(1, most)));
        }
    }
    vector_value(&counts)
}

fn random_vectors(rng: &mut Rng) -> Vec<Value> {
    let many = rng.index(VERSIONS_MAX + 1);
    (0..many).map(|_| random_vector(rng)).collect()
}

fn generate_swapped_compares(rng: &mut Rng) -> Vec<Step> {
    let (a, b) = (random_vector(rng), random_vector(rng));
    vec![
        call!("compare", a.clone(), b.clone()),
        call!("compare", b, a),
    ]
}

fn generate_swapped_joins(rng: &mut Rng) -> Vec<Step> {
    let (a, b) = (random_vector(rng), random_vector(rng));
    vec![call!("join", a.clone(), b.clone()), call!("join", b, a)]
}

fn generate_reversed_siblings(rng: &mut Rng) -> Vec<Step> {
    // Keep the list short. This case can't be shrunk, because removing an item from only one call would make the lists
    // differ.
    let versions: Vec<Value> = (0..rng.between(2, 3)).map(|_| random_vector(rng)).collect();
    let turned: Vec<Value> = versions.iter().rev().cloned().collect();
    vec![call!("siblings", versions), call!("siblings", turned)]
}

fn generate_any_call(rng: &mut Rng) -> Vec<Step> {
    vec![match rng.below(3) {
        0 => call!("compare", random_vector(rng), random_vector(rng)),
        1 => call!("join", random_vector(rng), random_vector(rng)),
        _ => call!("siblings", random_vectors(rng)),
    }]
}

// Property checks, which validate the results of the learner's code.

/// If the two calls differ only in argument order, returns the second call and the first call's result.
fn swapped_call_pair(done: &[Done]) -> Option<(&Done, &Value)> {
    let [first, last] = done else { return None };
    let turned = |value: &Value| match value {
        Value::List(items) => Value::List(items.iter().rev().cloned().collect()),
        other => other.clone(),
    };
    let arguments: Vec<Value> = first.step.with.iter().rev().map(turned).collect();
    (first.step.method == last.step.method && arguments == last.step.with)
        .then_some((last, &first.answer))
}

fn check_compare_is_antisymmetric(done: &[Done]) -> Result<(), Wrong> {
    let Some((last, other)) = swapped_call_pair(done) else {
        return Ok(());
    };
    let mirrored = match other.text() {
        Some("before") => Some("after"),
        Some("after") => Some("before"),
        word => word.filter(|word| ["equal", "concurrent"].contains(word)),
    };
    if mirrored.is_some() && last.answer.text() == mirrored {
        return Ok(());
    }
    // Either call may be the wrong one, so the engine decides.
    check_against_engine(done)?;
    check_against_engine(&done[..1]).map_err(|first| {
        Wrong::rule(format!(
            "The second call is right, but the first returned {}. For the first call: {}",
            format_result(other),
            first.why
        ))
    })
}

fn check_join_commutes(done: &[Done]) -> Result<(), Wrong> {
    match swapped_call_pair(done) {
        Some((last, other)) if last.answer != *other => Err(Wrong::rule(format!(
            "With the arguments swapped, `join` returned {}. Two replicas that merge the same vectors must get the \
             same result.",
            format_result(other)
        ))),
        _ => Ok(()),
    }
}

fn check_siblings_ignore_order(done: &[Done]) -> Result<(), Wrong> {
    let Some((last, other)) = swapped_call_pair(done) else {
        return Ok(());
    };
    let sorted = |answer: &Value| -> Option<Vec<Vector>> {
        let Value::List(items) = answer else {
            return None;
        };
        let mut vectors: Vec<Vector> = items
            .iter()
            .map(Vector::from_value)
            .collect::<Option<_>>()?;
        vectors.sort();
        Some(vectors)
    };
    if sorted(&last.answer) == sorted(other) {
        return Ok(());
    }
    Err(Wrong::rule(format!(
        "With the list reversed, `siblings` returned {}. Versions can arrive in any order, so both calls must keep \
         the same vectors.",
        format_result(other)
    )))
}

fn check_against_engine(done: &[Done]) -> Result<(), Wrong> {
    let Some(last) = done.last() else {
        return Ok(());
    };
    let (expected, why) = match last.step.with.as_slice() {
        [a, b] => {
            let (Some(a), Some(b)) = (Vector::from_value(a), Vector::from_value(b)) else {
                return Ok(());
            };
            match last.step.method {
                "compare" => (relation_name(&a, &b).into(), describe_difference(&a, &b)),
                _ => {
                    let mut joined = a.to_engine();
                    joined.join(&b.to_engine());
                    let joined = Vector::from_engine(&joined, SERVERS);
                    let why = "For each server, the merged vector must have the higher of the two counts.";
                    ((&joined).into(), why.to_owned())
                }
            }
        }
        [Value::List(versions)] => {
            let versions: Vec<Vector> = versions.iter().filter_map(Vector::from_value).collect();
            expected_siblings(&versions)
        }
        _ => return Ok(()),
    };
    match last.answer == expected {
        true => Ok(()),
        false => Err(Wrong::answer(expected, why)),
    }
}

fn relation_name(a: &Vector, b: &Vector) -> &'static str {
    match a.to_engine().compare(&b.to_engine()) {
        Relation::Equal => "equal",
        Relation::Before => "before",
        Relation::After => "after",
        Relation::Concurrent => "concurrent",
    }
}

/// Describes which writes each vector has seen that the other has not, for a failure message.
fn describe_difference(a: &Vector, b: &Vector) -> String {
    let more = |one: (&str, &Vector), other: (&str, &Vector)| match one
        .1
        .first_counter_ahead_of(other.1)
    {
        Some((server, count)) => {
            let (one, other) = (one.0, other.0);
            format!(
                "Vector {one} has seen write {count} from {server}, but vector {other} has not."
            )
        }
        None => format!(
            "Vector {} has not seen any write that vector {} is missing.",
            one.0, other.0
        ),
    };
    format!("{} {}", more(("a", a), ("b", b)), more(("b", b), ("a", a)))
}

/// Returns the vectors that no other vector dominates, and an explanation of why one was dropped.
fn expected_siblings(versions: &[Vector]) -> (Value, String) {
    let mut standing: Vec<&Vector> = Vec::new();
    let mut why = "No vector in the list is before another one.".to_owned();
    for version in versions {
        let mut others = versions.iter();
        match others.find(|other| relation_name(version, other) == "before") {
            Some(other) => {
                why = format!(
                    "{version} must be dropped, because {other} has seen the same writes and more."
                );
            }
            None if standing.contains(&version) => {}
            None => standing.push(version),
        }
    }
    let standing: Vec<Value> = standing.into_iter().map(Value::from).collect();
    (standing.into(), why)
}

fn format_result(answer: &Value) -> String {
    match (answer, Vector::from_value(answer)) {
        (_, Some(vector)) => vector.to_string(),
        (Value::List(items), _) => {
            let items: Vec<String> = items.iter().map(format_result).collect();
            format!("[{}]", items.join(", "))
        }
        (other, _) => other.format_for_report(crate::Language::Python),
    }
}
