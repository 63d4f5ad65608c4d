//! Every verdict that is known to have been false is now right, at the usual budget.

use kvorum_design_check::ClaimVerdict::{Fails, Holds, Unknown};
use kvorum_design_check::{CheckContext, CheckEffort, RANDOM_RUNS};

use crate::generator::generate;
use crate::{design_with, explain, search_in};

fn with_runs(runs: u32) -> CheckContext<'static> {
    CheckContext {
        effort: CheckEffort::Full { runs, seed: 0 },
        ..CheckContext::default()
    }
}

#[test]
fn each_known_false_verdict_is_corrected() {
    let mut wrong = Vec::new();
    for case in include_str!("false_verdicts.txt").split("\n\n").skip(1) {
        let lines = Vec::from_iter(case.lines());
        let (verdict, words) = lines[0].split_once(": ").unwrap();
        let graph = design_with(lines[2], lines[3], &lines[4..].join("\n"));
        let result = search_in(&graph, lines[1], &with_runs(RANDOM_RUNS));
        let status = match verdict {
            "holds" => Holds,
            "not tested" => Unknown,
            _ => Fails,
        };
        if result.status != status || !explain(&result).contains(words) {
            wrong.push(format!("{case}\n{}", explain(&result)));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n\n"));
}

/// If a retry under last write wins gets a new timestamp, this design loses a write within these runs.
#[test]
fn a_retry_at_a_replica_that_missed_the_first_attempt_loses_nothing() {
    let (graph, ..) = generate(49);
    let claim = "durable, even with a zone down";
    let result = search_in(&graph, claim, &with_runs(6 * RANDOM_RUNS));
    assert_eq!(result.status, Holds, "{}", explain(&result));
}
