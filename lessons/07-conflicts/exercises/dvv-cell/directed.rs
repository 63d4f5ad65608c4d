//! Directed scenarios for the dotted version vector exercise, with one for each rule of the task.

use kvorum::base::rng::Rng;

use super::{cells, context, name, same, sync};
use crate::{Done, Language, Step, Wrong, call};

const A: u64 = 1;
const B: u64 = 2;
const C: u64 = 3;

fn put(on: u64, value: &str, counts: &[(&str, u64)]) -> Step {
    call!("put", value, context(counts)).on(on)
}

/// Creates the cells and makes the `changes`, reading the changed cell after each one.
fn watched(many: usize, changes: &[Step]) -> Vec<Step> {
    let watched = changes.iter().flat_map(|change| {
        let [values, context] = read(change.on);
        [change.clone(), values, context]
    });
    cells(many).into_iter().chain(watched).collect()
}

fn read(on: u64) -> [Step; 2] {
    [call!("values").on(on), call!("context").on(on)]
}

/// Reads an empty cell, and a cell that has only received another server's write.
pub(super) fn no_own_writes(_: &mut Rng) -> Vec<Step> {
    let mut steps = watched(2, &[put(B, "milk", &[]), sync(B, A)]);
    steps.splice(2..2, read(A));
    steps
}

pub(super) fn unordered_values(_: &mut Rng) -> Vec<Step> {
    let puts = ["pen", "tea", "eggs", "milk"].map(|value| put(A, value, &[]));
    watched(1, &puts)
}

/// A server's numbers must not depend on other servers' counts, nor on how many values the cell still has.
pub(super) fn numbered_writes(_: &mut Rng) -> Vec<Step> {
    let changes = [
        put(B, "milk", &[]),
        put(B, "tea", &[]),
        sync(B, A),
        put(A, "pen", &[("b", 2)]),
        put(A, "eggs", &[("a", 1), ("b", 2)]),
        put(A, "salt", &[]),
    ];
    watched(2, &changes)
}

/// Each context covers some siblings and just misses others, on the same server and on another one.
pub(super) fn partly_covered(_: &mut Rng) -> Vec<Step> {
    let changes = [
        put(A, "milk", &[]),
        put(A, "tea", &[]),
        put(B, "pen", &[]),
        put(B, "eggs", &[]),
        sync(B, A),
        put(A, "salt", &[("a", 1)]),
        put(A, "rice", &[("b", 1)]),
        put(A, "soap", &[("a", 3), ("b", 2)]),
    ];
    watched(2, &changes)
}

/// The client read from b and writes through a. An older context then must not lower a's counts.
pub(super) fn covered_before_it_arrives(_: &mut Rng) -> Vec<Step> {
    let changes = [
        put(B, "milk", &[]),
        put(B, "tea", &[]),
        put(A, "pen", &[("b", 2)]),
        put(A, "eggs", &[("b", 1)]),
        sync(B, A),
    ];
    watched(2, &changes)
}

/// Covers every case of a sync: a value that both cells have, or that one has and the other has or hasn't seen.
pub(super) fn each_sync(_: &mut Rng) -> Vec<Step> {
    let changes = [
        put(A, "milk", &[]),
        put(B, "tea", &[]),
        put(C, "pen", &[]),
        sync(C, A),
        sync(B, A),
        sync(A, B),
        put(A, "eggs", &[("a", 1)]),
        put(B, "salt", &[("b", 1)]),
        sync(B, A),
        sync(A, B),
        sync(B, C),
    ];
    watched(3, &changes)
}

/// Reads both cells after each change, starting with a sync into an empty cell, which invites sharing state.
pub(super) fn bystander(_: &mut Rng) -> Vec<Step> {
    let changes = [
        put(B, "milk", &[]),
        sync(B, A),
        put(A, "tea", &[("b", 1)]),
        put(B, "pen", &[]),
        sync(B, A),
    ];
    let mut steps = cells(2);
    for change in changes {
        steps.push(change);
        steps.extend([read(A), read(B)].concat());
    }
    steps
}

/// A client holds a context, first one that it read and then one that it sent, while the cell changes.
pub(super) fn held_contexts(_: &mut Rng) -> Vec<Step> {
    let kept = |on| call!("kept_context").on(on);
    let calls = vec![
        put(A, "milk", &[]),
        call!("keep_context").on(A),
        put(A, "tea", &[]),
        kept(A),
        put(B, "pen", &[]),
        call!("keep_context").on(A),
        sync(B, A),
        kept(A),
        call!("put_and_keep", "eggs", context(&[("a", 1)])).on(C),
        kept(C),
        put(C, "salt", &[]),
        sync(A, C),
        kept(C),
    ];
    [cells(3), calls].concat()
}

/// Checks that a cell changes only through calls on that cell.
pub(super) fn unchanged(done: &[Done]) -> Result<(), Wrong> {
    let Some((last, before)) = done.split_last() else {
        return Ok(());
    };
    let is_read = |done: &&Done| ["values", "context"].contains(&done.step.method);
    let own = before.iter().filter(|done| done.step.on == last.step.on);
    let mut reads = own.rev().take_while(is_read);
    match reads.find(|done| done.step == last.step) {
        Some(earlier) if earlier.answer != last.answer => Err(Wrong::answer(
            earlier.answer.clone(),
            format!(
                "Cell {} has had no `put` or `sync` since it returned the expected result. A sync must not change \
                 `other`, and the two cells must not share any state afterward.",
                name(last.step.on)
            ),
        )),
        _ => same(done),
    }
}

/// Checks that the context that a client holds never changes.
pub(super) fn still_held(done: &[Done]) -> Result<(), Wrong> {
    let Some(last) = done.last().filter(|it| it.step.method == "kept_context") else {
        return Ok(());
    };
    let Some(kept) = done.iter().rfind(|done| super::keeps(&done.step)) else {
        return Ok(());
    };
    let (held, rule) = match kept.step.with.get(1) {
        Some(sent) => (sent, "`put` must not change its `context` or keep using it"),
        None => (&kept.answer, "`context` must return a copy"),
    };
    if last.answer == *held {
        return Ok(());
    }
    Err(Wrong::answer(
        held.clone(),
        format!(
            "The client's context was {}, and the cell changed it. The client's next write could replace values that \
             the client has never read, so {rule}.",
            held.told(Language::Python)
        ),
    ))
}
