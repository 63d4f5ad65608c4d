//! Checks for the dotted version vector exercise. The same calls are replayed on the engine's cells to get the expected
//! values.

use kvorum::base::rng::Rng;
use kvorum::causal::{Cell, Dot, KeepSiblings, Stamp, Version};

use super::vectors::{Vector, actor_for_server};
use crate::{Checks, Done, Example, Step, Value, Wrong, adapters, call, examples, properties};

mod directed;
pub(super) mod part;

use directed::{
    check_cells_are_isolated, check_context_is_unchanged, covered_before_it_arrives,
    each_sync_case, held_contexts, no_own_writes, numbered_writes, partly_covered,
    shared_state_case, unordered_values,
};

pub(super) const CHECKS: Checks = Checks {
    examples,
    fits: is_valid_case,
    properties: properties! {
        rule "The context omits servers with no writes": 1 of no_own_writes => check_against_engine;
        rule "The values are in alphabetical order": 1 of unordered_values => check_against_engine;
        rule "Each server numbers its own writes from 1": 1 of numbered_writes => check_against_engine;
        rule "A write replaces exactly the values that its context covers": 1 of partly_covered => check_against_engine;
        rule "A write replaces values that haven't arrived yet": 1 of covered_before_it_arrives => check_against_engine;
        rule "A cell changes only through its own calls": 1 of shared_state_case => check_cells_are_isolated;
        rule "A sync drops only the values that the other cell has replaced": 1 of each_sync_case => check_against_engine;
        rule "A client's context doesn't change when the cell does": 1 of held_contexts => check_context_is_unchanged;
        rule "A value can be read right after it is written": 40 of generate_puts => check_put_is_visible;
        rule "Two cells are identical after they sync in both directions": 80 of generate_mutual_sync => check_convergence;
        engine "The results match the engine's cells": 200 of random_steps => check_against_engine;
    },
    adapters: adapters!(),
};

const SERVERS: [&str; 3] = ["a", "b", "c"];
const VALUES: [&str; 12] = [
    "milk", "tea", "pen", "eggs", "salt", "rice", "soap", "jam", "ink", "oil", "figs", "nuts",
];
const VALUE_BYTES_MAX: usize = 8;

fn cell_creation_steps(many: usize) -> Vec<Step> {
    let made = (1..).zip(&SERVERS[..many]);
    made.map(|(on, server)| call!("new", *server).on(on))
        .collect()
}

/// Builds a causal context from the number of writes that a client has seen from each server.
fn context_value(counts: &[(&str, u64)]) -> Value {
    let counts = counts.iter();
    let counts = counts.map(|(server, count)| ((*server).to_owned(), *count));
    (&Vector(counts.collect())).into()
}

fn sync_step(from: u64, to: u64) -> Step {
    call!("sync", Value::Object(from)).on(to)
}

fn examples() -> Vec<Example> {
    let (a, b) = (1, 2);
    let from = Value::Object;
    let mut one = examples! {
        after cell_creation_steps(1);
        "Concurrent writes through the same server become siblings":
            a.put("milk", context_value(&[])), a.put("tea", context_value(&[("a", 1)])),
            a.put("pen", context_value(&[("a", 1)])), a.values() => vec!["pen", "tea"];
        "A write with an empty context replaces nothing":
            a.put("milk", context_value(&[])), a.put("tea", context_value(&[])), a.values() => vec!["milk", "tea"];
        "A write replaces all the siblings that its context covers":
            a.put("milk", context_value(&[])), a.put("tea", context_value(&[])),
            a.put("pen", context_value(&[("a", 2)])), a.values() => vec!["pen"];
    };
    one.extend(examples! {
        after cell_creation_steps(2);
        "Syncing with a stale server does not bring back a replaced value":
            b.put("milk", context_value(&[])), a.sync(from(b)), a.put("tea", context_value(&[("b", 1)])),
            a.sync(from(b)), a.values() => vec!["tea"];
        "A sync keeps concurrent writes from both servers":
            a.put("milk", context_value(&[])), b.put("tea", context_value(&[])),
            a.sync(from(b)), a.values() => vec!["milk", "tea"];
        "The context counts the writes from each server":
            a.put("milk", context_value(&[])), a.put("tea", context_value(&[("a", 1)])), b.put("pen", context_value(&[])),
            a.sync(from(b)), a.context() => context_value(&[("a", 2), ("b", 1)]);
    });
    one
}

/// Returns the number of writes that `server` has accepted in `steps`.
fn accepted_write_count(steps: &[Step], server: &str) -> u64 {
    let puts = steps.iter().filter(|step| step.method == "put");
    puts.filter(|step| server_name(step.on) == server).count() as u64
}

/// Returns whether `step` makes the client hold on to a context.
fn step_saves_client_context(step: &Step) -> bool {
    ["keep_context", "put_and_keep"].contains(&step.method)
}

fn is_valid_case(steps: &[Step]) -> bool {
    let made = steps.iter().take_while(|step| step.method == "new").count();
    if !(1..=SERVERS.len()).contains(&made) || steps[..made] != cell_creation_steps(made) {
        return false;
    }
    let is_made = |object: u64| (1..=made as u64).contains(&object);
    (made..steps.len()).all(|at| {
        let (before, step) = (&steps[..at], &steps[at]);
        is_made(step.on)
            && match (step.method, step.with.as_slice()) {
                ("put" | "put_and_keep", [Value::Text(value), context]) => {
                    let step_value = step.with.first();
                    let is_new = before.iter().all(|step| step.with.first() != step_value);
                    let is_word = (1..=VALUE_BYTES_MAX).contains(&value.len())
                        && value.bytes().all(|letter| letter.is_ascii_lowercase());
                    let is_known = |context: Vector| {
                        let mut counts = context.0.iter();
                        counts.all(|(server, count)| *count <= accepted_write_count(before, server))
                    };
                    is_new && is_word && Vector::from_value(context).is_some_and(is_known)
                }
                ("sync", [Value::Object(other)]) => is_made(*other) && *other != step.on,
                ("values" | "context" | "keep_context", []) => true,
                ("kept_context", []) => {
                    let kept = before.iter().rfind(|step| step_saves_client_context(step));
                    kept.is_some_and(|kept| kept.on == step.on)
                }
                _ => false,
            }
    })
}

// Generators for random test cases.

/// Generates random syncs and writes. A write uses the context of an earlier read, which may have come from another
/// server.
fn random_changes(rng: &mut Rng, many: usize) -> Vec<Step> {
    let mut steps = cell_creation_steps(many);
    let mut read = vec![Vector::default()];
    for value in &VALUES[..rng.between(2, VALUES.len() as u64) as usize] {
        let on = rng.between(1, many as u64);
        if many > 1 && rng.chance(0.5) {
            steps.push(sync_step(random_other_cell(rng, on, many), on));
        }
        if rng.chance(0.7) {
            let from = rng.index(many);
            read.push(seen_version_vector(&replay_on_engine(&steps)[from]));
        }
        // Most writes use the latest context. The rest use a random earlier one, which may be empty.
        let context = match rng.below(3) {
            0 => &read[rng.index(read.len())],
            _ => &read[read.len() - 1],
        };
        steps.push(call!("put", *value, context).on(rng.between(1, many as u64)));
    }
    steps
}

fn random_other_cell(rng: &mut Rng, on: u64, many: usize) -> u64 {
    let further = rng.between(1, many as u64 - 1);
    (on - 1 + further) % many as u64 + 1
}

fn generate_puts(rng: &mut Rng) -> Vec<Step> {
    let mut steps = random_changes(rng, 2);
    let on = steps.last().map_or(1, |step| step.on);
    steps.push(call!("values").on(on));
    steps
}

fn generate_mutual_sync(rng: &mut Rng) -> Vec<Step> {
    let mut steps = random_changes(rng, 3);
    let on = rng.between(1, 3);
    let other = random_other_cell(rng, on, 3);
    steps.extend([sync_step(other, on), sync_step(on, other)]);
    let asked = if rng.chance(0.7) { "values" } else { "context" };
    steps.extend([on, other].map(|on| Step::new(asked, Vec::new()).on(on)));
    steps
}

fn random_steps(rng: &mut Rng) -> Vec<Step> {
    let mut steps = random_changes(rng, 3);
    let on = rng.between(1, 3);
    steps.push(sync_step(random_other_cell(rng, on, 3), on));
    steps.extend([call!("values").on(on), call!("context").on(on)]);
    steps
}

// Property checks, which validate the results of the learner's code.

fn server_name(on: u64) -> &'static str {
    SERVERS[(on as usize).saturating_sub(1) % SERVERS.len()]
}

fn check_put_is_visible(done: &[Done]) -> Result<(), Wrong> {
    let [.., put, asked] = done else {
        return Ok(());
    };
    let (Some(value), true) = (
        put.step.with.first().and_then(Value::text),
        put.step.method == "put" && asked.step == call!("values").on(put.step.on),
    ) else {
        return Ok(());
    };
    let values = asked.answer.texts();
    match values.is_some_and(|values| values.contains(&value)) {
        true => Ok(()),
        false => Err(Wrong::rule(format!(
            "\"{value}\" was just written through server {}, so nothing can have replaced it yet.",
            server_name(put.step.on)
        ))),
    }
}

fn check_convergence(done: &[Done]) -> Result<(), Wrong> {
    let [.., first, second, one, other] = done else {
        return Ok(());
    };
    let (on, with) = (one.step.on, other.step.on);
    let are_asked = one.step.method == other.step.method && one.step.with.is_empty();
    let have_met = first.step == sync_step(with, on) && second.step == sync_step(on, with);
    if !are_asked || on == with || !have_met || one.answer == other.answer {
        return Ok(());
    }
    let (one_name, other_name) = (server_name(on), server_name(with));
    Err(Wrong::rule(format!(
        "Cell {one_name} synced from cell {other_name}, and then cell {other_name} synced from cell {one_name}. \
         They should now be identical, but cell {one_name} returned {}.",
        one.answer.format_for_report(crate::Language::Python)
    )))
}

fn check_against_engine(done: &[Done]) -> Result<(), Wrong> {
    let Some((last, before)) = done.split_last() else {
        return Ok(());
    };
    let steps: Vec<Step> = before.iter().map(|done| done.step.clone()).collect();
    let cells = replay_on_engine(&steps);
    let cell = &cells[(last.step.on as usize).saturating_sub(1)];
    let on = server_name(last.step.on);
    let (expected, why) = match last.step.method {
        "context" => (
            Value::from(&seen_version_vector(cell)),
            format!(
                "The context of cell {on} must cover its own writes, the contexts sent with those writes, and \
                 everything seen by the cells that it synced from. Each server numbers its writes from 1, and a server \
                 with no writes is omitted."
            ),
        ),
        "values" => {
            let values = cell.values_ignoring_expiry();
            let values = values
                .iter()
                .map(|value| String::from_utf8_lossy(value).into_owned());
            let values: Vec<String> = values.collect();
            let got = last.answer.texts().unwrap_or_default();
            let why = describe_difference(&steps, on, &values, &got);
            (values.into(), why)
        }
        _ => return Ok(()),
    };
    match last.answer == expected {
        true => Ok(()),
        false => Err(Wrong::answer(expected, why)),
    }
}

/// Explains the first missing or unexpected value, for a failure message.
fn describe_difference(steps: &[Step], on: &str, expected: &[String], got: &[&str]) -> String {
    let missing = expected.iter().find(|value| !got.contains(&value.as_str()));
    let surplus = got
        .iter()
        .find(|value| !expected.iter().any(|other| other == *value));
    let Some(value) = missing.map(String::as_str).or(surplus.copied()) else {
        return "The values must be in alphabetical order, with no duplicates.".to_owned();
    };
    let is_put = |step: &Step| step.method == "put" && step.with[0].text() == Some(value);
    let Some(at) = steps.iter().position(is_put) else {
        return format!("\"{value}\" was never written.");
    };
    let server = server_name(steps[at].on);
    let number = accepted_write_count(&steps[..=at], server);
    if missing.is_some() {
        return format!(
            "\"{value}\" has the dot ({server}, {number}). Cell {on} knows of no write whose context covers that \
             dot, so it must keep the value."
        );
    }
    let replaces = |step: &&Step| {
        let context = step.with.get(1).and_then(Vector::from_value);
        context.is_some_and(|context| context.count(server) >= number)
    };
    match steps.iter().find(replaces) {
        Some(by) => format!(
            "\"{value}\" has the dot ({server}, {number}). The context sent with {} covered that dot, so cell {on} \
             must treat the value as replaced.",
            by.with[0].text().unwrap_or("a later write")
        ),
        None => format!("Cell {on} has never received \"{value}\"."),
    }
}

// Reference results, computed with the engine's `Cell` type.

fn seen_version_vector(cell: &Cell) -> Vector {
    Vector::from_engine(cell.seen(), SERVERS)
}

/// Replays `steps` on the engine's cells and returns one cell for each server.
fn replay_on_engine(steps: &[Step]) -> Vec<Cell> {
    let mut cells = vec![Cell::default(); SERVERS.len()];
    for (number, step) in steps.iter().enumerate() {
        let at = (step.on as usize).saturating_sub(1);
        match (step.method, step.with.as_slice()) {
            ("put", [Value::Text(value), context]) => {
                let context = Vector::from_value(context).unwrap_or_default().to_engine();
                let actor = actor_for_server(server_name(step.on));
                let stamp = Stamp {
                    wall_ms: number as u64,
                    logical: 0,
                    node: actor.node,
                };
                let version = Version::new(value.clone().into(), stamp);
                let wrote = cells[at].write(actor, &context, version, None, &KeepSiblings);
                assert!(wrote.is_ok_and(|wrote| wrote.dot
                    == Dot {
                        actor,
                        counter: accepted_write_count(&steps[..=number], server_name(step.on))
                    }));
            }
            ("sync", [Value::Object(other)]) => {
                let other = cells[*other as usize - 1].clone();
                cells[at].merge(&other, &KeepSiblings);
            }
            _ => {}
        }
    }
    cells
}
