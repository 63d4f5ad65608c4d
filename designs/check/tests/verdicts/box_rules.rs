//! Goes through the combinations of settings for caches, queues, limiters, placement and regions. No claim may hold if a
//! rule shows that it's false.

use kvorum_design_check::ClaimVerdict;

use crate::sample::OneIn as _;
use crate::{design_with, search};

/// Without `FULL=1`, only one combination in this many runs.
const STRIDE: usize = 29;

/// Returns every text that results from taking one alternative of each `(a|b)`.
pub(crate) fn expand(pattern: &str) -> Vec<String> {
    let Some((before, rest)) = pattern.split_once('(') else {
        return vec![pattern.to_owned()];
    };
    let (choices, after) = rest.split_once(')').expect("a choice must end");
    let texts = choices.split('|').map(|it| format!("{before}{it}{after}"));
    texts.flat_map(|it| expand(&it)).collect()
}

#[test]
fn no_claim_holds_against_a_rule() {
    let stride = std::env::var_os("FULL").map_or(STRIDE, |_| 1);
    let rules = include_str!("box_rules.txt").split("\n\n").skip(1);
    let cases = rules.flat_map(|it| expand(it).into_iter().one_in(stride));
    let missed = Vec::from_iter(cases.filter(|case| {
        let lines: Vec<&str> = case.lines().collect();
        let graph = design_with(lines[2], lines[3], &lines[4..].join("\n"));
        !matches!(search(&graph, lines[1]).status, ClaimVerdict::Fails)
    }));
    let missed = Vec::from_iter(missed.iter().map(|it| it.replace('\n', " / ")));
    assert!(missed.is_empty(), "{}", missed.join("\n"));
}
