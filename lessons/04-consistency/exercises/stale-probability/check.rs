//! Checks for the stale read probability exercise. The expected values come from reading every subset of replicas in a
//! simulated cluster and counting the misses.

use std::collections::BTreeMap;
use std::sync::LazyLock;
use std::time::Duration;

use kvorum::base::rng::Rng;
use kvorum::blocking::{Cluster, ClusterConfig, GetOptions, PutOptions};
use kvorum::node::{Hints, Level, ReadRepair};
use kvorum::{NodeId, Result};

use crate::{Checks, Done, Example, Step, Value, Wrong, call, examples, properties};

pub(super) mod directed;

pub(super) const CHECKS: Checks = Checks {
    examples,
    fits: is_valid_case,
    properties: properties! {
        rule "The probability is 0 only when the quorums overlap": 60 of generate_single_call => check_overlapping_quorums;
        rule "The result is the smallest r that meets the limit":
            40 of generate_every_read_quorum => check_fewest_replicas;
        engine "The probabilities match the engine's simulated clusters": 80 of generate_small_cluster => check_against_engine;
    },
    adapters: None,
};

const REPLICAS_MAX: usize = 9;
/// The largest cluster to simulate. Every subset of its replicas is read.
const COUNTED_MAX: usize = 5;
/// The probability limits to test. Apart from 0, none is within 0.001 of a possible result.
const LIMITS: [f64; 7] = [0.0, 0.002, 0.045, 0.23, 0.41, 0.61, 0.79];

fn examples() -> Vec<Example> {
    examples! {
        "With N = 3 and R = W = 1, two out of three reads miss the write":
            stale_probability(3, 1, 1) => 2.0 / 3.0;
        "A read never misses the write when the quorums overlap": stale_probability(3, 2, 2) => 0.0;
        "The probabilities for two independent writes are multiplied": stale_probability(3, 1, 1, 2) => 4.0 / 9.0;
        "One replica is enough when every replica has the write": replicas_to_ask(3, 3, 0.0) => 1;
    }
}

/// Returns a call's leading integer arguments: either n, r, w and k, or n and w.
fn int_arguments(step: &Step) -> Vec<usize> {
    let numbers = step.with.iter().map_while(Value::int);
    numbers
        .map(|number| usize::try_from(number).unwrap_or(0))
        .collect()
}

fn is_valid_case(steps: &[Step]) -> bool {
    let among = |number: usize, n: usize| (1..=n).contains(&number);
    steps
        .iter()
        .all(|step| match (step.method, int_arguments(step).as_slice()) {
            ("stale_probability", [n, r, w, k @ ..]) => {
                among(*n, REPLICAS_MAX)
                    && among(*r, *n)
                    && among(*w, *n)
                    && k.iter().all(|k| among(*k, 3))
            }
            ("replicas_to_ask", [n, w]) => {
                let limit = step.with.get(2).and_then(Value::number);
                among(*n, REPLICAS_MAX)
                    && among(*w, *n)
                    && limit.is_some_and(|limit| LIMITS.contains(&limit))
            }
            _ => false,
        })
}

// Generators for random test cases.

fn random_up_to(rng: &mut Rng, most: usize) -> usize {
    1 + rng.index(most)
}

fn random_staleness_limit(rng: &mut Rng) -> f64 {
    LIMITS[rng.index(LIMITS.len())]
}

fn generate_single_call(rng: &mut Rng) -> Vec<Step> {
    let n = random_up_to(rng, REPLICAS_MAX);
    vec![call!(
        "stale_probability",
        n,
        random_up_to(rng, n),
        random_up_to(rng, n)
    )]
}

/// Generates a `stale_probability` call for every r, followed by one `replicas_to_ask` call.
fn generate_every_read_quorum(rng: &mut Rng) -> Vec<Step> {
    let n = random_up_to(rng, REPLICAS_MAX);
    let w = random_up_to(rng, n);
    let chances = (1..=n).map(|r| call!("stale_probability", n, r, w));
    let asked = call!("replicas_to_ask", n, w, random_staleness_limit(rng));
    chances.chain([asked]).collect()
}

fn generate_small_cluster(rng: &mut Rng) -> Vec<Step> {
    let n = random_up_to(rng, COUNTED_MAX);
    let (r, w) = (random_up_to(rng, n), random_up_to(rng, n));
    vec![match rng.below(4) {
        0 => call!("replicas_to_ask", n, w, random_staleness_limit(rng)),
        1 => call!("stale_probability", n, r, w, random_up_to(rng, 3)),
        _ => call!("stale_probability", n, r, w),
    }]
}

// Property checks, which validate the results of the learner's code.

fn check_overlapping_quorums(done: &[Done]) -> std::result::Result<(), Wrong> {
    let Some(Done { step, answer }) = done.last() else {
        return Ok(());
    };
    let &[n, r, w] = int_arguments(step).as_slice() else {
        return Ok(());
    };
    let chance = answer
        .number()
        .filter(|chance| (-1e-9..=1.0 + 1e-9).contains(chance))
        .ok_or_else(|| Wrong::rule("A probability must be a number from 0.0 to 1.0."))?;
    let never = chance.abs() < 1e-9;
    if r + w > n && !never {
        let why = format!(
            "The write is missing on only {} of {n} replicas. With r = {r}, a read always reaches at least one \
             replica that has it.",
            n - w
        );
        return Err(Wrong::answer(0.0, why));
    }
    if r + w <= n && never {
        return Err(Wrong::rule(format!(
            "The write is missing on {} of {n} replicas. With r = {r}, a read might reach only those replicas, so \
             the probability is above 0.",
            n - w
        )));
    }
    Ok(())
}

fn check_fewest_replicas(done: &[Done]) -> std::result::Result<(), Wrong> {
    let Some((last, before)) = done.split_last() else {
        return Ok(());
    };
    let ("replicas_to_ask", &[n, w], Some(limit)) = (
        last.step.method,
        int_arguments(&last.step).as_slice(),
        last.step.with.get(2).and_then(Value::number),
    ) else {
        return Ok(());
    };
    let chance = |r: usize| {
        let asked = before
            .iter()
            .find(|done| int_arguments(&done.step) == [n, r, w]);
        asked.and_then(|done| done.answer.number())
    };
    let is_enough = |r: usize| chance(r).is_some_and(|chance| chance <= limit + 1e-9);
    let answer = last.answer.int().unwrap_or(0) as usize;
    // Shrinking may have removed some calls, so compare only with the probabilities that remain.
    match (1..=n).find(|r| is_enough(*r)) {
        Some(r) if answer > r || answer == 0 => Err(Wrong::rule(format!(
            "`stale_probability({n}, {r}, {w})` returned {}, which meets the limit, so r = {r} is enough.",
            format_probability(chance(r))
        ))),
        _ if chance(answer).is_some() && !is_enough(answer) => Err(Wrong::rule(format!(
            "`stale_probability({n}, {answer}, {w})` returned {}, which is above the limit.",
            format_probability(chance(answer))
        ))),
        _ => Ok(()),
    }
}

fn format_probability(chance: Option<f64>) -> String {
    format!("{:.3}", chance.unwrap_or(f64::NAN))
}

fn check_against_engine(done: &[Done]) -> std::result::Result<(), Wrong> {
    let Some(Done { step, answer }) = done.last() else {
        return Ok(());
    };
    let count = |n, r, w| COUNTS.get(&(n, r, w)).copied().unwrap_or((0, 1));
    let chance = |n, r, w| {
        let (missed, all) = count(n, r, w);
        f64::from(missed) / f64::from(all)
    };
    let (expected, why) = match (step.method, int_arguments(step).as_slice()) {
        ("replicas_to_ask", &[n, w]) => {
            let limit = step.with.get(2).and_then(Value::number).unwrap_or(0.0);
            let fewest = (1..=n).find(|r| chance(n, *r, w) <= limit).unwrap_or(n);
            let tried = (1..=fewest).map(|r| format!("{:.3} for r = {r}", chance(n, r, w)));
            let tried: Vec<String> = tried.collect();
            let why = format!("The probability of a stale read is {}.", tried.join(", "));
            (Value::from(fewest), why)
        }
        (_, &[n, r, w, ref k @ ..]) => {
            let (missed, all) = count(n, r, w);
            let k = k.first().copied().unwrap_or(1);
            let mut why = format!(
                "With n = {n} and w = {w}, the checks tried every way to read r = {r} of the replicas. {missed} of \
                 the {all} reads missed the write."
            );
            if k > 1 {
                why.push_str(&format!(
                    " The {k} writes are independent, so multiply their probabilities."
                ));
            }
            (chance(n, r, w).powi(k as i32).into(), why)
        }
        _ => return Ok(()),
    };
    match expected.is_met_by(answer) {
        true => Ok(()),
        false => Err(Wrong::answer(expected, why)),
    }
}

// Reference results, measured on simulated clusters.

/// Maps `(n, r, w)` to the number of read quorums that miss the write, and the total number of read quorums.
type StaleQuorumCounts = BTreeMap<(usize, usize, usize), (u32, u32)>;

static COUNTS: LazyLock<StaleQuorumCounts> = LazyLock::new(|| {
    let mut counts = StaleQuorumCounts::new();
    for n in 1..=COUNTED_MAX {
        for w in 1..=n {
            // If the simulation fails, its counts are missing and the reference solutions fail their checks.
            let _ = count_stale_quorums(n, w, &mut counts);
        }
    }
    counts
});

fn count_stale_quorums(n: usize, w: usize, counts: &mut StaleQuorumCounts) -> Result<()> {
    let mut cluster = Cluster::simulated(ClusterConfig {
        nodes: n as u32,
        replication: n,
        read: Level::Count(1),
        write: Level::Count(w),
        readrepair: ReadRepair::Off,
        hints: Hints::Off,
        repair: Duration::ZERO,
        ..ClusterConfig::default()
    })?;
    let nodes = cluster.nodes();
    let written = PutOptions {
        via: nodes.first().copied(),
        to: nodes[..w].to_vec(),
        ..PutOptions::default()
    };
    cluster.put(b"cart", b"eggs", &written)?;
    for chosen in 1..1_u32 << n {
        let asked = nodes.iter().enumerate();
        let asked = asked.filter(|(place, _)| chosen >> place & 1 == 1);
        let to: Vec<NodeId> = asked.map(|(_, node)| *node).collect();
        let r = to.len();
        let read = GetOptions {
            via: to.first().copied(),
            read: Some(Level::Count(r)),
            to,
            ..GetOptions::default()
        };
        let missed = cluster.get(b"cart", &read)?.values.is_empty();
        let (misses, all) = counts.entry((n, r, w)).or_insert((0, 0));
        *misses += u32::from(missed);
        *all += 1;
    }
    Ok(())
}
