//! Directed tests for the hash ring exercise.

use super::check_against_engine;
use crate::check::{DirectedRule, directed_rule, steps};
use crate::{Step, Value, call};

/// Runs `setup`, and then looks up the position of each token. A token that is missing sends its key to the next one.
fn lookups_at_tokens(mut setup: Vec<Step>, node: &str, tokens: &[u32]) -> Vec<Step> {
    let keys = tokens.iter().map(|token| format!("{node}#{token}"));
    setup.extend(keys.map(|key| call!("preference_list", key.as_bytes(), 9)));
    setup
}

/// Returns a ring of five nodes, on which n1 has the given weight.
fn five_node_ring(weight: u32) -> Vec<Step> {
    steps![
        new(),
        add("n2"),
        add("n3", 2),
        add("n1", weight),
        add("n4"),
        add("n5", 4),
    ]
}

/// Each letter is the zone of one node, from n1 to n5.
fn zoned_lookups(letters: &str) -> Vec<Step> {
    let zones = (1..).zip(letters.chars());
    let zones = zones.map(|(id, zone)| (format!("n{id}").into(), zone.to_string().into()));
    let zones = Value::Lookup(zones.collect());
    let mut steps = five_node_ring(1);
    for key in ["n1#0", "n2#0", "n4#0"] {
        steps.extend((1..=6).map(|n| call!("preference_list", key.as_bytes(), n, zones.clone())));
    }
    steps
}

pub(crate) fn rules() -> Vec<DirectedRule> {
    let edges = |weight: u32| [0, 63, 64 * weight - 1, 64 * weight, 64 * weight + 1];
    let changed = |change: Vec<Step>| {
        let before = lookups_at_tokens(five_node_ring(3), "n1", &edges(3));
        lookups_at_tokens([before, change].concat(), "n1", &edges(3))
    };
    vec![
        directed_rule(
            "A node has 64 tokens per unit of weight, numbered from 0",
            check_against_engine,
            (1..=4).map(|weight| lookups_at_tokens(five_node_ring(weight), "n1", &edges(weight))),
        ),
        directed_rule(
            "The default weight is 1",
            check_against_engine,
            ["n2", "n4"].map(|node| lookups_at_tokens(five_node_ring(1), node, &edges(1))),
        ),
        directed_rule(
            "Lookups reflect every node that joins or leaves",
            check_against_engine,
            [
                changed(steps![remove("n1")]),
                changed(steps![remove("n3")]),
                changed(steps![add("n6")]),
                changed(steps![remove("n1"), add("n1")]),
                steps![new(), add("n1"), remove("n1"), preference_list(b"", 1)],
            ],
        ),
        directed_rule(
            "A list doesn't depend on the lookups before it",
            check_against_engine,
            [lookups_at_tokens(five_node_ring(1), "n1", &[0; 70])],
        ),
        directed_rule(
            "Skipped nodes come last, in the order of the walk",
            check_against_engine,
            ["aaaaa", "aaaab", "aabbc", "ababa"].map(zoned_lookups),
        ),
    ]
}
