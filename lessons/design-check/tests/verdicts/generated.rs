//! Checks relations between verdicts on generated designs, for which nobody has written down the answers. `FULL=1` tries
//! 200 designs, and `SEED=` tries one.

use kvorum::base::rng::Rng;
use kvorum_design::internal::{CLAIM_WORDINGS, DesignGraph, SystemClaim};
use kvorum_design_check::internal::ClaimStatus::{Fell, Held, Untested};
use kvorum_design_check::internal::{CheckContext, CheckEffort, RANDOM_RUNS};

use crate::{design_with, explain, search, search_in};

/// In each of these, a claim implies the next one.
const CHAINS: &[&[&str]] = &[
    &["linearizable", "no stale reads", "read-your-writes"],
    &[
        "linearizable",
        "monotonic reads",
        "monotonic reads, without failures",
    ],
    &[
        "no stale reads",
        "at most 5s stale",
        "at most 2m stale, even with a zone down",
    ],
    &[
        "no stale reads, even with a zone down",
        "at most 1m stale, without failures",
    ],
    &["exactly once", "at least once"],
    &["eventually consistent", "stores agree"],
    &["durable", "durable, even with a zone down"],
    &["ordered", "ordered, without failures"],
    &[
        "a deleted item stays deleted",
        "a deleted item stays deleted, without failures",
    ],
    &["always available", "highly available"],
    &["no single point of failure", "highly available"],
];
const STORE: &str = "(kind = 'raft'|kind = 'raft', read = 'lease'|kind = 'raft', read = 'replica'|kind = 'raft', versioned = true|kind = 'sql'\
    |kind = 'sql', write = 'all'|kind = 'store'|kind = 'store', read = 1|kind = 'cassandra'|kind = 'dynamodb'|kind = 'redis-cluster')";
const CACHE: &str = "cache = { leases = (true|false), ttl = '(off|2s|30s)', policy = '(aside|through)', timeout = '(300ms|1s)' }";
const WORKER: &str = "worker = { idempotent = (true|false), retries = (0|2) }";

pub(crate) fn seeds() -> Vec<u64> {
    match std::env::var("SEED") {
        Ok(seeds) => seeds
            .split(',')
            .map(|it| it.parse().expect("SEED must be a number"))
            .collect(),
        Err(_) => Vec::from_iter(0..std::env::var_os("FULL").map_or(12, |_| 200)),
    }
}

/// Takes one alternative of each `(a|b)`.
fn choose(rng: &mut Rng, pattern: &str) -> String {
    let Some((before, rest)) = pattern.split_once('(') else {
        return pattern.to_owned();
    };
    let (choices, after) = rest.split_once(')').expect("a choice must end");
    let choices = Vec::from_iter(choices.split('|'));
    format!(
        "{before}{}{}",
        choices[rng.index(choices.len())],
        choose(rng, after)
    )
}

fn generate(seed: u64) -> (DesignGraph, &'static [&'static str], String) {
    let rng = &mut Rng::from_seed(seed);
    let shapes = [
        ("api -> db", String::new()),
        ("api -> db; api -> cache", CACHE.to_owned()),
        ("api -> cache -> db", CACHE.to_owned()),
        (
            "api -> (queue|sqs) -> worker -> db; api -> db",
            WORKER.to_owned(),
        ),
        (
            "api -> db -> worker -> copy",
            format!("{WORKER}, copy = {{ {STORE} }}"),
        ),
        (
            "api -> db -> worker -> cache; api -> cache",
            format!("{WORKER}, {CACHE}"),
        ),
        (
            "api -> db; api -> copy: put",
            format!("copy = {{ {STORE} }}"),
        ),
    ];
    let (arrows, boxes) = &shapes[rng.index(shapes.len())];
    let arrows = choose(rng, &format!("users -> (|balancer -> ){arrows}"));
    let boxes = choose(
        rng,
        &format!(
            "users = {{ idempotent = (true|false) }}, api = {{ retries = (0|0|1), timeout = '(500ms|1s)' }}, db = {{ {STORE} }}, {boxes}"
        ),
    );
    (
        design_with(&arrows, &boxes, ""),
        CHAINS[rng.index(CHAINS.len())],
        format!("SEED={seed}: {arrows} / {boxes}"),
    )
}

#[test]
fn a_stronger_claim_never_holds_where_a_weaker_one_fails() {
    let mut wrong = Vec::new();
    for (graph, chain, name) in seeds().into_iter().map(generate) {
        let results = Vec::from_iter(chain.iter().map(|it| search(&graph, it)));
        for (index, result) in results.iter().enumerate() {
            println!("{name} / {}: {}", result.claim, explain(result));
            crate::store_scripts::check_store_scripts(result);
            if result.status == Untested
                || result.status == Fell && results[..index].iter().any(|it| it.status == Held)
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
        for wording in CLAIM_WORDINGS {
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
            .find(|it| search_in(&graph, it, &with(RANDOM_RUNS, 0)).status == Held)
        {
            let again = search_in(&graph, claim, &with(10 * RANDOM_RUNS, 7));
            (held, changed) = (held + 1, changed + usize::from(again.status != Held));
            println!(
                "{changed} of {held} changed. {name} / {claim}: {}",
                explain(&again)
            );
        }
    }
    assert!(changed * 100 <= held, "{changed} of {held}");
}
