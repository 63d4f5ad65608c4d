//! Checks relations between verdicts on generated designs, for which nobody has written down the answers.

use kvorum_design::{CLAIM_WORDINGS, SystemClaim};
use kvorum_design_check::ClaimVerdict::{Fails, Holds, Unknown};
use kvorum_design_check::{CheckContext, CheckEffort, RANDOM_RUNS};

use crate::generator::{generate, seeds};
use crate::{explain, search, search_in};

#[test]
fn a_stronger_claim_never_holds_where_a_weaker_one_fails() {
    let mut wrong = Vec::new();
    for (graph, chain, name) in seeds().into_iter().map(generate) {
        let results = Vec::from_iter(chain.iter().map(|it| search(&graph, it)));
        for (index, result) in results.iter().enumerate() {
            println!("{name} / {}: {}", result.claim, explain(result));
            crate::store_scripts::check_store_scripts(result);
            if result.status == Unknown
                || result.status == Fails && results[..index].iter().any(|it| it.status == Holds)
            {
                wrong.push(format!("{name} / {}", result.claim));
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

/// The judge sees only the parsed claim, so equal claims get equal verdicts.
#[test]
fn synonyms_are_the_same_claim() {
    for (graph, _, name) in seeds().into_iter().map(generate) {
        for wording in CLAIM_WORDINGS.iter() {
            let mut parsed = Vec::from_iter(
                wording
                    .sentences
                    .iter()
                    .filter(|it| !it.contains("until"))
                    .map(|sentence| {
                        let text = sentence
                            .replace("OP", "all")
                            .replace("TIME", "5s")
                            .replace("NUMBER", "1");
                        let claim = SystemClaim::parse(&text, &graph).expect(&name);
                        (
                            claim.guarantee,
                            claim.scope,
                            [0, 1].map(|it| claim.is_about(&graph.operations, it)),
                        )
                    }),
            );
            parsed.dedup();
            assert_eq!(parsed.len(), 1, "{:?}", wording.sentences);
        }
    }
}

/// Checks each design's strongest claim that holds again, with ten times the budget and other seeds.
#[test]
#[ignore = "a measurement that takes half an hour with FULL=1"]
fn a_larger_budget_changes_few_verdicts() {
    let with = |runs, seed| CheckContext {
        effort: CheckEffort::Full { runs, seed },
        ..CheckContext::default()
    };
    let (mut held, mut changed) = (0, 0);
    for (graph, chain, name) in seeds().into_iter().map(generate) {
        if let Some(claim) = chain
            .iter()
            .find(|it| search_in(&graph, it, &with(RANDOM_RUNS, 0)).status == Holds)
        {
            let again = search_in(&graph, claim, &with(10 * RANDOM_RUNS, 7));
            (held, changed) = (held + 1, changed + usize::from(again.status != Holds));
            println!(
                "{changed} of {held} changed. {name} / {claim}: {}",
                explain(&again)
            );
        }
    }
    assert_eq!(changed, 0, "of {held}; add each to false_verdicts.txt");
}

/// Each of these needs an unusual run, such as a quick restart, a late commit, a damaged disk or two simultaneous reads.
#[test]
fn rare_runs_are_judged_and_replay() {
    let context = CheckContext {
        effort: CheckEffort::Full {
            runs: RANDOM_RUNS,
            seed: 0,
        },
        ..CheckContext::default()
    };
    for (seed, claim, status) in [
        (17, "no stale reads", Fails),
        (147, "no stale reads, even with a zone down", Fails),
        (51, "durable", Holds),
        (57, "monotonic reads, without failures", Fails),
        (75, "at most 2m stale, even with a zone down", Fails),
        (112, "ordered", Holds),
        (63, "at most 2m stale, even with a zone down", Fails),
        (72, "durable, even with a zone down", Fails),
        (43, "ordered, without failures", Fails),
        (103, "a deleted item stays deleted, without failures", Fails),
    ] {
        // Cassandra's blocking read repair would prevent the anomaly of two simultaneous reads.
        let mut drawing = generate(seed).0.drawing;
        for each in drawing.boxes.iter_mut().filter(|it| it.kind == "cassandra") {
            each.settings
                .insert("readrepair".to_owned(), "on".to_owned());
        }
        let graph = drawing.read().expect("the design must stay valid");
        let result = search_in(&graph, claim, &context);
        assert_eq!(result.status, status, "{seed}: {}", explain(&result));
        crate::store_scripts::check_store_scripts(&result);
    }
}

#[test]
fn another_operation_takes_no_random_runs_from_the_first() {
    let random_runs = |operations: &str| {
        let lines = format!("operations = {{ get = 'read', {operations} }}");
        let graph = crate::design_with("users -> db", "db = { kind = 'raft' }", &lines);
        let [sweep, full] = [
            CheckEffort::WithoutRandomRuns,
            CheckEffort::Full { runs: 24, seed: 0 },
        ]
        .map(|effort| {
            let context = CheckContext {
                effort,
                ..CheckContext::default()
            };
            search_in(&graph, "no stale reads, without failures", &context).runs
        });
        full - sweep
    };
    let alone = random_runs("put = 'put'");
    assert!(alone > 0);
    assert_eq!(random_runs("put = 'put', remove = 'delete'"), 2 * alone);
}

#[test]
fn a_cause_names_only_the_rules_that_the_counterexample_needs() {
    let replicas = crate::design("users -> db", "db = { kind = 'sql', read = 'replica' }");
    let summary = search(&replicas, "no stale reads, without failures").summary();
    assert!(
        summary.contains("a read may go to any replica") && !summary.contains("the primary"),
        "{summary}"
    );
    let forgotten = crate::design_with(
        "users -> api -> db; api -> copy: put",
        "db = { kind = 'raft' }, copy = { kind = 'raft' }",
        "operations = { get = { kind = 'read' }, put = { kind = 'put' }, remove = { kind = 'delete' } }",
    );
    let summary = search(&forgotten, "a deleted item stays deleted").summary();
    assert!(
        summary.contains("because no remove reaches copy."),
        "{summary}"
    );
}
