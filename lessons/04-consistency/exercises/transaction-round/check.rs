//! Checks for the transactions round. The models, the random calls and most examples are those of exercises 4.5 and 5.4.

use std::collections::BTreeMap;

use kvorum::base::rng::Rng;

use super::super::lesson_05::snapshot_store::{self, SnapshotModel};
use super::transaction_store::{self, TransactionModel, check_against_model, generate_mixed_calls};
use crate::check::DirectedRule;
use crate::levels::reuse::{calls_any, examples_new_to_level, keep_allowed_calls, without_repeats};
use crate::model::check_last_call_against_model;
use crate::{Checks, Done, Example, Step, Value, Wrong, call, examples, properties};

pub(super) const CHECKS: Checks = Checks {
    examples: plain_examples,
    fits: has_no_transaction,
    properties: properties! {
        rule "Random puts, gets, deletes and counts give the right results": 20 of generate_plain_calls => check_against_model;
    },
    adapters: None,
};

pub(super) const LATER_LEVELS: &[Checks] = &[
    Checks {
        examples: transaction_examples,
        fits: has_no_nesting,
        properties: properties! {
            rule "Random transactions commit or roll back as a whole": 30 of generate_transactions => check_against_model;
        },
        ..CHECKS
    },
    Checks {
        examples: nesting_examples,
        fits: transaction_store::is_valid_case,
        properties: properties! {
            rule "Commits and rollbacks work at any depth": 50 of generate_mixed_calls => check_against_model;
        },
        ..CHECKS
    },
    Checks {
        examples: snapshot_examples,
        fits: is_valid_case,
        properties: properties! {
            rule "Snapshots show only the writes that were committed before them": 30 of generate_snapshots => check_with_snapshots;
        },
        ..CHECKS
    },
];

const TRANSACTION_METHODS: [&str; 3] = ["begin", "commit", "rollback"];
const SNAPSHOT_METHODS: [&str; 2] = ["snapshot", "get_at"];
/// The number of calls that one generator contributes before the other takes its turn.
const TURN_CALLS: usize = 10;

fn setup_steps() -> Vec<Step> {
    vec![call!("new"), call!("put", "a", "milk")]
}

fn plain_examples() -> Vec<Example> {
    let mut all = examples! {
        after setup_steps();
        "Several keys can have one value": put("b", "milk"), count("milk") => 2;
        "A get returns the latest value": put("a", "tea"), get("a") => "tea";
        "A missing key has no value": get("b") => Value::Nothing;
        "A value may be empty": put("a", ""), get("a") => "";
        "A deleted key has no value": delete("a"), get("a") => Value::Nothing;
        "A delete returns true for any value": put("a", ""), delete("a") => true;
        "A second delete returns false": delete("a"), delete("a") => false;
        "A put takes the key away from its old value": put("a", "tea"), count("milk") => 0;
        "A value that was never written has no keys": count("tea") => 0;
    };
    let shared = transaction_store::examples().into_iter();
    all.extend(shared.filter(|it| has_no_transaction(&it.steps)));
    all
}

fn transaction_examples() -> Vec<Example> {
    let mut all = examples! {
        after setup_steps();
        "A rollback undoes a put": begin(), put("a", "tea"), rollback(), get("a") => "milk";
    };
    let shared = transaction_store::examples();
    all.extend(examples_new_to_level(
        shared,
        has_no_transaction,
        has_no_nesting,
    ));
    all
}

fn nesting_examples() -> Vec<Example> {
    let shared = transaction_store::examples();
    examples_new_to_level(shared, has_no_nesting, transaction_store::is_valid_case)
}

fn snapshot_examples() -> Vec<Example> {
    let mut all = without_repeats(snapshot_store::examples(), &transaction_store::examples());
    all.extend(examples! {
        after setup_steps();
        "A snapshot never shows a put that was rolled back":
            begin(), put("a", "tea"), rollback(), snapshot(), get_at(0, "a") => "milk";
        "A snapshot never shows a delete that was rolled back":
            snapshot(), begin(), delete("a"), rollback(), snapshot(), get_at(1, "a") => "milk";
        "A snapshot shows a committed write": begin(), put("a", "tea"), commit(), snapshot(), get_at(0, "a") => "tea";
        "A commit does not change an earlier snapshot":
            snapshot(), begin(), put("a", "tea"), commit(), get_at(0, "a") => "milk";
    });
    all
}

pub(super) fn rules() -> Vec<DirectedRule> {
    let mut rules = transaction_store::directed::rules();
    for rule in snapshot_store::directed::rules() {
        if rules.iter().all(|other| other.name != rule.name) {
            rules.push(rule);
        }
    }
    rules
}

/// Pairs each step with the number of transactions that are open in its store before it.
fn with_depths(steps: &[Step]) -> impl Iterator<Item = (&Step, usize)> {
    let mut open = BTreeMap::<u64, usize>::new();
    steps.iter().map(move |step| {
        let depth = open.entry(step.on).or_default();
        let before = *depth;
        match step.method {
            "begin" => *depth += 1,
            "commit" | "rollback" => *depth = depth.saturating_sub(1),
            _ => {}
        }
        (step, before)
    })
}

fn has_no_transaction(steps: &[Step]) -> bool {
    !calls_any(steps, &TRANSACTION_METHODS) && transaction_store::is_valid_case(steps)
}

fn has_no_nesting(steps: &[Step]) -> bool {
    with_depths(steps).all(|(step, depth)| step.method != "begin" || depth == 0)
        && transaction_store::is_valid_case(steps)
}

fn is_valid_case(steps: &[Step]) -> bool {
    let without = |methods: &[&str]| {
        let kept = steps.iter().filter(|step| !methods.contains(&step.method));
        Vec::from_iter(kept.cloned())
    };
    with_depths(steps).all(|(step, depth)| !SNAPSHOT_METHODS.contains(&step.method) || depth == 0)
        && transaction_store::is_valid_case(&without(&SNAPSHOT_METHODS))
        && snapshot_store::is_valid_case(&without(&["begin", "commit", "rollback", "count"]))
}

fn generate_plain_calls(rng: &mut Rng) -> Vec<Step> {
    keep_allowed_calls(generate_mixed_calls(rng), has_no_transaction)
}

fn generate_transactions(rng: &mut Rng) -> Vec<Step> {
    keep_allowed_calls(generate_mixed_calls(rng), has_no_nesting)
}

/// Alternates between the two exercises' calls, and closes every transaction in between.
fn generate_snapshots(rng: &mut Rng) -> Vec<Step> {
    let transactions = generate_mixed_calls(rng);
    let snapshots = snapshot_store::generate_mixed_calls(rng);
    let turns = transactions[1..]
        .chunks(TURN_CALLS)
        .zip(snapshots[1..].chunks(TURN_CALLS));
    let mut steps = vec![call!("new")];
    for (transactions, snapshots) in turns.take(3) {
        steps.extend_from_slice(transactions);
        loop {
            steps.push(Step::new(["commit", "rollback"][rng.index(2)], Vec::new()));
            if with_depths(&steps)
                .last()
                .is_none_or(|(_, depth)| depth <= 1)
            {
                break;
            }
        }
        steps.extend_from_slice(snapshots);
    }
    steps
}

fn check_with_snapshots(done: &[Done]) -> Result<(), Wrong> {
    check_last_call_against_model(
        done,
        |(store, snapshots): &mut (TransactionModel, SnapshotModel), step| {
            if !SNAPSHOT_METHODS.contains(&step.method) {
                return store.apply_and_explain(step);
            }
            snapshots.values.clone_from(&store.values);
            snapshots.apply_and_explain(step)
        },
    )
}
