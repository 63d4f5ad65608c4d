//! The epilogue appended to every random scenario. It heals all faults, waits for in-flight requests and for
//! convergence, and then runs the checkers.

use std::collections::BTreeSet;

use super::registers::{self, REGISTERS};
use super::surroundings::is_promised;

/// The time allowed for replicas to converge after the last fault. Any repair message may have been lost, so repair
/// needs several rounds with each peer, and a node that lost its disk must be rebuilt first.
const REST: &str = "180s";

/// Returns the scenario's lines followed by the epilogue that heals all faults and runs the checks.
pub(super) fn with_epilogue(lines: &[String]) -> Vec<String> {
    [lines, &epilogue_lines(lines)].concat()
}

fn epilogue_lines(lines: &[String]) -> Vec<String> {
    // Include up to three nodes that join later. They have no link settings of their own, but may have clock faults.
    let nodes = cluster_setting(lines, "nodes").unwrap_or(5) + 3;
    let (mut touched, mut spoiled, mut poisoned) =
        (BTreeSet::new(), BTreeSet::new(), BTreeSet::new());
    for line in lines {
        let mut words = line.split(' ');
        match (words.next(), words.next(), words.next()) {
            (Some("kill" | "wipe" | "restart"), Some(node), _)
            | (Some("disk"), Some(node), Some("restore")) => {
                touched.insert(node);
            }
            // A disk that ignored fsync or flipped a bit can't be trusted, so it is wiped below.
            (Some("disk"), Some(node), Some("lie" | "flip")) => {
                spoiled.insert(node);
            }
            (Some("disk"), Some(node), Some("failsync" | "full")) => {
                poisoned.insert(node);
            }
            _ => {}
        }
    }
    let mut closing = vec![
        "heal".to_owned(),
        "network loss=0% duplicate=0% reorder=0%".to_owned(),
    ];
    for node in 1..=nodes {
        for what in ["clock", "disk"] {
            let of_node = format!("{what} n{node} ");
            if lines.iter().any(|line| line.starts_with(&of_node)) {
                closing.push(format!("{of_node}fine"));
            }
        }
        for other in (1..=nodes).filter(|other| *other > node) {
            if lines.iter().any(|line| line.starts_with("link ")) {
                closing.push(format!("link n{node} n{other}"));
            }
        }
    }
    if lines
        .first()
        .is_some_and(|line| line.contains(" repair=off"))
        && !poisoned.is_empty()
    {
        // Repair is off, so let hints that were waiting for disk space be written before any node is killed. Nothing
        // else would deliver those writes.
        closing.extend(["run 3s".to_owned(), "settle".to_owned()]);
    }
    // The kill and restart lines are added unconditionally, because the runner skips those that don't apply.
    closing.extend(
        poisoned
            .difference(&spoiled)
            .map(|node| format!("kill {node}")),
    );
    closing.extend(spoiled.iter().map(|node| format!("wipe {node}")));
    let again: BTreeSet<_> = touched.into_iter().chain(poisoned).chain(spoiled).collect();
    closing.extend(again.iter().map(|node| format!("restart {node}")));
    closing.push("settle".to_owned());
    if lines.iter().any(|line| is_topology_change(line)) {
        closing.push(format!("expect moved within={REST}"));
        closing.push("expect topology".to_owned());
    }
    // A real store's anti-entropy is rare, or waits for an operator, who starts it once gossip has found every node.
    if lines.first().is_some_and(|line| line.contains(" like=")) {
        closing.extend(["run 30s", "repair", "settle"].map(str::to_owned));
    }
    closing.push(format!("expect converged within={REST}"));
    for check in [
        "no-lost-writes",
        "causal",
        "no-resurrection",
        "sessions",
        "applied-once",
        "bounded",
    ] {
        closing.extend(is_promised(lines, check).then(|| format!("expect {check}")));
    }
    if lines
        .first()
        .is_some_and(|line| line.contains("timeout=600000ms"))
    {
        closing.push("expect linearizable".to_owned());
    }
    if lines
        .iter()
        .any(|line| line.starts_with(&format!("table {REGISTERS} ")))
    {
        closing.extend(
            registers::register_keys()
                .map(|key| format!("expect available {key} table={REGISTERS}")),
        );
        // Check linearizability last, so that it covers the reads just above.
        closing.push(format!("expect linearizable table={REGISTERS}"));
        closing.push("expect stays-absent".to_owned());
    }
    closing.extend((0..5).map(|key| format!("expect available k{key}")));
    closing.push("expect scan".to_owned());
    closing
}

/// Returns whether a script line requests a topology change.
fn is_topology_change(line: &str) -> bool {
    let wish = line.split_once(": ").map_or(line, |(_, wish)| wish);
    [
        "join ", "leave ", "replace ", "change ", "copies ", "cancel ",
    ]
    .iter()
    .any(|verb| wish.starts_with(verb))
}

/// Returns the numeric value of setting `name` on the scenario's `cluster` line.
fn cluster_setting(lines: &[String], name: &str) -> Option<u32> {
    let words = lines.first()?.split(' ');
    let mut values = words.filter_map(|word| word.strip_prefix(name)?.strip_prefix('='));
    values.next()?.parse().ok()
}
