//! Directed scenarios for the dotted version vector exercise, with one for each rule of the task.

use kvorum::base::rng::Rng;

use super::{cell_creation_steps, check_against_engine, context_value, server_name, sync_step};
use crate::{Done, Language, Step, Wrong, call};

const A: u64 = 1;
const B: u64 = 2;
const C: u64 = 3;

fn put_step(on: u64, value: &str, counts: &[(&str, u64)]) -> Step {
    call!("put", value, context_value(counts)).on(on)
}

/// Creates the cells and makes the `changes`, reading the changed cell after each one.
fn read_after_each_change(many: usize, changes: &[Step]) -> Vec<Step> {
    let watched = changes.iter().flat_map(|change| {
        let [values, context] = read_steps(change.on);
        [change.clone(), values, context]
    });
    cell_creation_steps(many)
        .into_iter()
        .chain(watched)
        .collect()
}

fn read_steps(on: u64) -> [Step; 2] {
    [call!("values").on(on), call!("context").on(on)]
}

/// Reads an empty cell, and a cell that has only received another server's write.
pub(super) fn no_own_writes(_: &mut Rng) -> Vec<Step> {
    let mut steps = read_after_each_change(2, &[put_step(B, "milk", &[]), sync_step(B, A)]);
    steps.splice(2..2, read_steps(A));
    steps
}

pub(super) fn unordered_values(_: &mut Rng) -> Vec<Step> {
    let puts = ["pen", "tea", "eggs", "milk"].map(|value| put_step(A, value, &[]));
    read_after_each_change(1, &puts)
}

/// A server's numbers must not depend on other servers' counts, nor on how many values the cell still has.
pub(super) fn numbered_writes(_: &mut Rng) -> Vec<Step> {
    let changes = [
        put_step(B, "milk", &[]),
        put_step(B, "tea", &[]),
        sync_step(B, A),
        put_step(A, "pen", &[("b", 2)]),
        put_step(A, "eggs", &[("a", 1), ("b", 2)]),
        put_step(A, "salt", &[]),
    ];
    read_after_each_change(2, &changes)
}

/// Each context covers some siblings and just misses others, on the same server and on another one.
pub(super) fn partly_covered(_: &mut Rng) -> Vec<Step> {
    let changes = [
        put_step(A, "milk", &[]),
        put_step(A, "tea", &[]),
        put_step(B, "pen", &[]),
        put_step(B, "eggs", &[]),
        sync_step(B, A),
        put_step(A, "salt", &[("a", 1)]),
        put_step(A, "rice", &[("b", 1)]),
        put_step(A, "soap", &[("a", 3), ("b", 2)]),
    ];
    read_after_each_change(2, &changes)
}

/// The client read from b and writes through a. An older context then must not lower a's counts.
pub(super) fn covered_before_it_arrives(_: &mut Rng) -> Vec<Step> {
    let changes = [
        put_step(B, "milk", &[]),
        put_step(B, "tea", &[]),
        put_step(A, "pen", &[("b", 2)]),
        put_step(A, "eggs", &[("b", 1)]),
        sync_step(B, A),
    ];
    read_after_each_change(2, &changes)
}

/// Covers every case of a sync: a value that both cells have, or that one has and the other has or hasn't seen.
pub(super) fn each_sync_case(_: &mut Rng) -> Vec<Step> {
    let changes = [
        put_step(A, "milk", &[]),
        put_step(B, "tea", &[]),
        put_step(C, "pen", &[]),
        sync_step(C, A),
        sync_step(B, A),
        sync_step(A, B),
        put_step(A, "eggs", &[("a", 1)]),
        put_step(B, "salt", &[("b", 1)]),
        sync_step(B, A),
        sync_step(A, B),
        sync_step(B, C),
    ];
    read_after_each_change(3, &changes)
}

/// Reads both cells after each change, starting with a sync into an empty cell, which invites sharing state.
pub(super) fn shared_state_case(_: &mut Rng) -> Vec<Step> {
    let changes = [
        put_step(B, "milk", &[]),
        sync_step(B, A),
        put_step(A, "tea", &[("b", 1)]),
        put_step(B, "pen", &[]),
        sync_step(B, A),
    ];
    let mut steps = cell_creation_steps(2);
    for change in changes {
        steps.push(change);
        steps.extend([read_steps(A), read_steps(B)].concat());
    }
    steps
}

/// A client holds a context, first one that it read and then one that it sent, while the cell changes.
pub(super) fn held_contexts(_: &mut Rng) -> Vec<Step> {
    let kept = |on| call!("kept_context").on(on);
    let calls = vec![
        put_step(A, "milk", &[]),
        call!("keep_context").on(A),
        put_step(A, "tea", &[]),
        kept(A),
        put_step(B, "pen", &[]),
        call!("keep_context").on(A),
        sync_step(B, A),
        kept(A),
        call!("put_and_keep", "eggs", context_value(&[("a", 1)])).on(C),
        kept(C),
        put_step(C, "salt", &[]),
        sync_step(A, C),
        kept(C),
    ];
    [cell_creation_steps(3), calls].concat()
}

/// Checks that a cell changes only through calls on that cell.
pub(super) fn check_cells_are_isolated(done: &[Done]) -> Result<(), Wrong> {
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
                server_name(last.step.on)
            ),
        )),
        _ => check_against_engine(done),
    }
}

/// Checks that the context that a client holds never changes.
pub(super) fn check_context_is_unchanged(done: &[Done]) -> Result<(), Wrong> {
    let Some(last) = done.last().filter(|it| it.step.method == "kept_context") else {
        return Ok(());
    };
    let Some(kept) = done
        .iter()
        .rfind(|done| super::step_saves_client_context(&done.step))
    else {
        return Ok(());
    };
    let (held, rule) = match kept.step.with.get(1) {
        Some(sent) => (sent, "`put` must not change its `context` or keep using it"),
        None => (&kept.answer, "`context` must return a copy"),
    };
    if last.answer == *held {
        return Ok(());
    }
    Err(Wrong::rule(format!(
        "The client's context was {}, and the cell changed it. The client's next write could replace values that \
             the client has never read, so {rule}.",
        held.format_for_report(Language::Python)
    )))
}
