//! Puts moves and a key's state into words.

use kvorum::NodeId;
use kvorum::blocking::internal::NodeNames;

use super::moves::{MoveKind, StoreMove};
use super::state::KeyState;

/// Returns a clause such as "A and B have eggs, and C has milk", with these forms of the verb.
pub(super) fn describe_holdings(
    names: &NodeNames,
    state: &KeyState,
    [singular, plural]: [&str; 2],
) -> String {
    let mut kinds = state.sorted_holdings();
    kinds.dedup();
    let mut clauses = Vec::from_iter(kinds.into_iter().map(|held| {
        let holders = state.replicas_that(|it| it == held);
        format!(
            "{} {}",
            names.with_verb(&holders, singular, plural),
            held.describe()
        )
    }));
    clauses.sort();
    clauses.join(", and ")
}

pub(super) fn label_move(names: &NodeNames, wanted: &StoreMove) -> String {
    let name = |node: Option<u32>| node.map(|it| names.of(NodeId(it))).unwrap_or_default();
    let (node, word) = (name(wanted.node), wanted.kind.word());
    let value = wanted.value.as_deref().unwrap_or_default();
    let via = if node.is_empty() { "" } else { "via" };
    let words = match wanted.kind {
        MoveKind::Put | MoveKind::Edit | MoveKind::Get | MoveKind::Delete => {
            let key = wanted.key.as_deref().unwrap_or_default();
            format!("{word} {key} {value} {via} {node}")
        }
        MoveKind::Cut => format!("cut off {node}"),
        MoveKind::Link => format!("cut {node} from {}", name(wanted.other)),
        MoveKind::Zone => format!("cut off {node}'s zone"),
        MoveKind::Skew => format!("skew {node}'s clock"),
        MoveKind::Day => "wait a day".to_owned(),
        MoveKind::Join => "add a node".to_owned(),
        MoveKind::Load => "write other keys".to_owned(),
        _ => format!("{word} {node}"),
    };
    Vec::from_iter(words.split_whitespace()).join(" ")
}
