//! Each design in `pairs.txt` fails its claim, and holds after one change.

use kvorum_design::{DesignGraph, SystemClaim};
use kvorum_design_check::{CheckContext, ClaimVerdict, DesignHarm, RANDOM_RUNS, name_cause_of_run};
use kvorum_design_search::{SearchStage, search_system};
use kvorum_estimator::Catalog;

use crate::{design_with, explain, search_in};

/// Returns the flawed or the sound side of each case: its words, its claim and its design.
fn cases(side: usize) -> impl Iterator<Item = (String, String, DesignGraph)> {
    include_str!("pairs.txt")
        .split("\n\n")
        .skip(1)
        .map(move |case| {
            let text = crate::box_rules::expand(case).swap_remove(side);
            let lines = Vec::from_iter(text.split('\n'));
            (
                lines[0].to_owned(),
                lines[1].to_owned(),
                design_with(lines[2], lines[3], &lines[4..].join("\n")),
            )
        })
}

#[test]
fn a_flaw_is_explained_and_one_change_removes_it() {
    let (mut wrong, context) = (
        Vec::new(),
        CheckContext {
            catalog: Some(Catalog::built_in()),
            ..CheckContext::default()
        },
    );
    for side in [0, 1] {
        for (words, claim, graph) in cases(side) {
            let mut result = search_in(&graph, &claim, &context);
            // A script's failure has no facts, so only its cause explains it.
            if side == 0 && result.steps.is_empty() && result.account.violation.is_some() {
                let harm = DesignHarm::of(SystemClaim::parse(&claim, &graph).unwrap().guarantee);
                result.account.cause =
                    name_cause_of_run(&graph, &result, harm, &mut |graph, effort| {
                        Some(search_in(
                            graph,
                            &claim,
                            &CheckContext {
                                effort,
                                ..context.clone()
                            },
                        ))
                    });
            }
            let text = format!(
                "{} {}",
                explain(&result),
                result.example.as_ref().map_or("", |it| &it.why)
            );
            if (result.status == ClaimVerdict::Holds) != (side == 1)
                || side == 0 && !text.contains(&words)
            {
                wrong.push(format!("{words} / {claim} / side {side}: {text}"));
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn random_runs_find_the_races_without_the_sweep() {
    let mut missed = Vec::new();
    for (words, claim, graph) in cases(0).take(10) {
        let (claim, stage) = (
            SystemClaim::parse(&claim, &graph).unwrap(),
            SearchStage::Random {
                runs: 4 * RANDOM_RUNS,
                seed: 0,
            },
        );
        let found = search_system(&graph, &claim, &Default::default(), &stage, &mut || true);
        println!("{} runs: {words}", found.runs);
        missed.extend(found.counterexample.is_none().then_some(words));
    }
    assert!(missed.is_empty(), "{missed:#?}");
}
