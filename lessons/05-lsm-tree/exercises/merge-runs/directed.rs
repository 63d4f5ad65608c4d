//! Directed tests for the sorted run merge exercise.

use super::{Entry, check_merged_entries, merge_step};
use crate::Step;
use crate::check::{DirectedRule, directed_rule};

/// Merges the runs, with and without `bottom`. In a run, `a1` is the key a with the value 1, `a` has an empty value,
/// and `a-` is a tombstone.
fn merge_at_both_levels(runs: &[&str]) -> Vec<Step> {
    let entry = |word: &str| -> Entry {
        let (key, value) = word.as_bytes().split_at(1);
        (key[0], (value != b"-").then(|| value.to_vec()))
    };
    let run = |run: &&str| run.split_whitespace().map(entry).collect();
    let runs: Vec<Vec<Entry>> = runs.iter().map(run).collect();
    vec![merge_step(&runs, false), merge_step(&runs, true)]
}

pub(crate) fn rules() -> Vec<DirectedRule> {
    vec![
        directed_rule(
            "The newest run wins, whatever the values are",
            check_merged_entries,
            [
                merge_at_both_levels(&["b1 c9", "a5 b9 c1", "a1 b5 c5", "a9 b7 c7 d1"]),
                merge_at_both_levels(&["c1", "a2 c2", "a3 b3 c3"]),
            ],
        ),
        directed_rule(
            "A tombstone hides all older entries, and no newer ones",
            check_merged_entries,
            [
                merge_at_both_levels(&["a- b1", "a2 b- c-", "a3 b3 c3 d-"]),
                merge_at_both_levels(&["a- b-", "a-"]),
            ],
        ),
        directed_rule(
            "An empty value is not a tombstone",
            check_merged_entries,
            [merge_at_both_levels(&["a b-", "a1 b c"])],
        ),
        directed_rule(
            "An empty run doesn't end the merge",
            check_merged_entries,
            [
                merge_at_both_levels(&["", "a1", "", "b2 c2"]),
                merge_at_both_levels(&["", ""]),
            ],
        ),
        directed_rule(
            "No run is read far ahead of the output",
            check_merged_entries,
            [
                merge_at_both_levels(&["a1 b1 c1 d1 e1 f1 g1 h1"]),
                merge_at_both_levels(&["a1 c1 e1 g1 i1 k1", "b2 d2 f2 h2 j2 l2", "w3 x3 y3 z3"]),
            ],
        ),
    ]
}
