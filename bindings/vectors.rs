//! Formats the version vectors of contexts and siblings as lesson 7 writes them. Both bindings include this file.

use kvorum::base::hash::{hash64, hash64_with};
use kvorum::blocking::Read;
use kvorum::causal::{Actor, Context, VersionVector};
use kvorum::check::{Asked, Effect, History, Operation};
use kvorum::node::client_key;

/// The size of the checksum that ends a context.
const CHECKSUM_BYTES: usize = 8;
/// How far back a read looks for the writes of its siblings, so that reads stay fast in a long run.
const SEARCHED_OPERATIONS_MAX: usize = 10_000;

/// Returns what a context has seen, such as `{n1: 2, n3: 1}`, or `version 3` for a register.
pub(crate) fn describe_context(context: &[u8]) -> String {
    let body = &context[..context.len().saturating_sub(CHECKSUM_BYTES)];
    // A register's version takes eight bytes. A vector and a timestamp of that size never end with four zeros.
    if let [a, b, c, d, 0, 0, 0, 0] = *body {
        return format!("version {}", u32::from_le_bytes([a, b, c, d]));
    }
    // The checksum ties a context to its key, which isn't known here, so decode a copy that is tied to the empty key.
    let copy = [body, &hash64_with(hash64(b""), body).to_le_bytes()].concat();
    match Context::decode(b"", &copy) {
        Ok(decoded) => format_vector(&decoded.seen),
        Err(_) if context.is_empty() => format_vector(&VersionVector::default()),
        Err(_) => format!("of {} bytes", context.len()),
    }
}

/// Returns the version vector of each sibling, which is its writer's context and its own dot. The list is empty unless
/// the read has siblings and the recent history has an acknowledged write for each.
pub(crate) fn describe_siblings(read: &Read, history: &History) -> Vec<String> {
    let operations = history.operations();
    let recent = &operations[operations.len().saturating_sub(SEARCHED_OPERATIONS_MAX)..];
    let vectors = (read.values.len() > 1).then(|| find_sibling_vectors(read, recent));
    vectors.flatten().unwrap_or_default()
}

fn find_sibling_vectors(read: &Read, operations: &[Operation]) -> Option<Vec<String>> {
    // Only the read's own key decodes its context.
    let (key, seen) = operations.iter().rev().find_map(|operation| {
        let context = Context::decode(client_key(&operation.key), &read.context.0).ok()?;
        Some((&operation.key, context.seen))
    })?;
    let mut vectors = vec![None; read.values.len()];
    let mut replaced = VersionVector::default();
    for operation in operations.iter().rev().filter(|it| it.key == *key) {
        let is_unseen = operation.dot().is_some_and(|dot| !seen.covers(dot));
        if is_unseen || operation.effect() == Effect::Never {
            continue;
        }
        match (&operation.asked, operation.dot()) {
            // The values of a CRDT are its elements, and not siblings.
            (Asked::Update(_), _) => return None,
            (Asked::Put { value, context }, Some(dot)) if !replaced.covers(dot) => {
                let mut siblings = read.values.iter().zip(&mut vectors);
                if let Some((_, slot)) = siblings.find(|(it, slot)| *it == value && slot.is_none())
                {
                    let mut vector = context.seen.clone();
                    vector.see(dot);
                    *slot = Some(format_vector(&vector));
                }
            }
            _ => {}
        }
        if vectors.iter().all(Option::is_some) {
            break;
        }
        if let Some(superseded) = operation.supersedes() {
            replaced.join(superseded);
        }
    }
    vectors.into_iter().collect()
}

/// A write that didn't see its node's earlier writes is shown as a dot, because `{n1: 2}` would claim that it did.
fn format_vector(vector: &VersionVector) -> String {
    let counters = vector
        .counters()
        .map(|(actor, count)| format!("{}: {count}", format_actor(actor)));
    let dots = vector
        .dots_after_gaps()
        .map(|dot| format!(" + dot ({}, {})", format_actor(dot.actor), dot.counter));
    format!(
        "{{{}}}{}",
        Vec::from_iter(counters).join(", "),
        String::from_iter(dots)
    )
}

/// A node counts under a new name, such as `n1.2`, after it restarts.
fn format_actor(actor: Actor) -> String {
    match actor == Actor::new(actor.node, 1) {
        true => actor.node.to_string(),
        false => actor.to_string(),
    }
}
