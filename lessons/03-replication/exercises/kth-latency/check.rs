//! Checks for the k-th fastest response exercise. Small inputs are verified by brute force, and large inputs by
//! simulation.

use kvorum::base::rng::Rng;

use crate::{Checks, Done, Example, Step, Value, Wrong, call, examples, properties};

pub(super) mod directed;

pub(super) const CHECKS: Checks = Checks {
    examples,
    fits: is_valid_case,
    properties: properties! {
        rule "With few samples, the result matches a brute-force calculation": 150 of generate_small_request => check_against_enumeration;
        rule "With many samples, the result matches a simulation": 30 of generate_large_request => check_against_simulation;
    },
    adapters: None,
};

const REPLICAS_MAX: usize = 5;
const SAMPLES_MAX: usize = 40;
const LATENCY_MAX: i128 = 999;
/// The tolerance for floating-point rounding in computed probabilities.
const ROUNDING: f64 = 1e-9;
/// The maximum number of sample combinations to check by brute force. Larger inputs are simulated.
const COMBINATIONS_MAX: usize = 1_000;
const REQUESTS: u32 = 4_000;
/// The allowed error in a simulated fraction, which is more than six standard deviations.
const LUCK: f64 = 0.05;

fn examples() -> Vec<Example> {
    let seldom_slow = || vec![vec![1, 1, 1, 90], vec![2, 2, 90, 2], vec![90, 3, 3, 3]];
    examples! {
        "Waiting for two of three replicas hides one slow response": kth_latency(seldom_slow(), 2, 0.8) => 3;
        "Waiting for all three replicas exposes any slow response": kth_latency(seldom_slow(), 3, 0.8) => 90;
        "Waiting for one replica takes as long as the fastest response": kth_latency(seldom_slow(), 1, 0.85) => 2;
        "Each replica can have a different latency": kth_latency(vec![vec![100], vec![1], vec![10]], 2, 0.5) => 10;
        "With one replica, the result is a quantile of its samples": kth_latency(vec![vec![5, 1, 9, 3]], 1, 0.6) => 5;
    }
}

struct LatencyQuery {
    samples: Vec<Vec<i128>>,
    k: usize,
    q: f64,
}

fn parse_arguments(step: &Step) -> Option<LatencyQuery> {
    let [samples, k, Value::Float(q)] = step.with.as_slice() else {
        return None;
    };
    let one = |one: &Value| -> Option<Vec<i128>> { one.items()?.iter().map(Value::int).collect() };
    let samples: Option<Vec<Vec<i128>>> = samples.items()?.iter().map(one).collect();
    Some(LatencyQuery {
        samples: samples?,
        k: k.int()?.try_into().ok()?,
        q: *q,
    })
}

impl LatencyQuery {
    /// Returns the probability that at least k replicas respond within `ms`, by summing over every subset of replicas.
    fn quorum_probability_within(&self, ms: i128) -> f64 {
        let quick = |one: &Vec<i128>| {
            one.iter().filter(|latency| **latency <= ms).count() as f64 / one.len() as f64
        };
        let quick: Vec<f64> = self.samples.iter().map(quick).collect();
        let sets = (0..1_u32 << quick.len()).filter(|set| set.count_ones() as usize >= self.k);
        let chance = |set: u32| -> f64 {
            let of = |(place, quick): (usize, &f64)| {
                if set >> place & 1 == 1 {
                    *quick
                } else {
                    1.0 - quick
                }
            };
            quick.iter().enumerate().map(of).product()
        };
        sets.map(chance).sum()
    }

    fn distinct_latencies(&self) -> Vec<i128> {
        let mut all = self.samples.concat();
        all.sort_unstable();
        all.dedup();
        all
    }

    fn combination_count(&self) -> usize {
        self.samples.iter().map(Vec::len).product()
    }

    /// Returns the k-th lowest latency when `pick` selects one sample for each replica.
    fn kth_lowest_latency(&self, mut pick: impl FnMut(usize) -> usize) -> i128 {
        let mut answers: Vec<i128> = self
            .samples
            .iter()
            .map(|one| one[pick(one.len())])
            .collect();
        answers.sort_unstable();
        answers[self.k - 1]
    }
}

fn is_valid_case(steps: &[Step]) -> bool {
    steps.iter().all(|step| {
        parse_arguments(step).is_some_and(|asked| {
            let is_replica = |one: &Vec<i128>| {
                (1..=SAMPLES_MAX).contains(&one.len())
                    && one.iter().all(|ms| (1..=LATENCY_MAX).contains(ms))
            };
            (1..=REPLICAS_MAX).contains(&asked.samples.len())
                && asked.samples.iter().all(is_replica)
                && (1..=asked.samples.len()).contains(&asked.k)
                && (0.05..=0.999).contains(&asked.q)
                && asked
                    .distinct_latencies()
                    .iter()
                    .all(|ms| (asked.quorum_probability_within(*ms) - asked.q).abs() > ROUNDING)
        })
    })
}

// Generators for random test cases.

fn generate_small_request(rng: &mut Rng) -> Vec<Step> {
    generate_request(rng, 4, 5)
}

fn generate_large_request(rng: &mut Rng) -> Vec<Step> {
    generate_request(rng, REPLICAS_MAX, SAMPLES_MAX)
}

/// Generates a call in which each replica has its own typical latency and is occasionally ten times slower.
fn generate_request(rng: &mut Rng, replicas_max: usize, samples_max: usize) -> Vec<Step> {
    loop {
        let replicas = 1 + rng.index(replicas_max);
        let samples: Vec<Vec<i64>> = (0..replicas)
            .map(|_| {
                let usual = rng.between(1, 20);
                let one = (0..rng.between(samples_max as u64 / 2, samples_max as u64)).map(|_| {
                    let slow = if rng.chance(0.2) { 10 } else { 1 };
                    ((usual + rng.below(4)) * slow) as i64
                });
                one.collect()
            })
            .collect();
        let q = [0.25, 0.5, 0.8, 0.9, 0.95, 0.99, 0.999][rng.index(7)];
        let steps = vec![call!("kth_latency", samples, 1 + rng.index(replicas), q)];
        if is_valid_case(&steps) {
            return steps;
        }
    }
}

// Property checks, which validate the results of the learner's code.

/// Returns the arguments and result of the last call, or an error if the result is not one of the samples.
fn last_query_and_latency(done: &[Done]) -> Result<Option<(LatencyQuery, i128)>, Wrong> {
    let Some((last, asked)) = done
        .last()
        .and_then(|last| Some((last, parse_arguments(&last.step)?)))
    else {
        return Ok(None);
    };
    match last
        .answer
        .int()
        .filter(|ms| asked.distinct_latencies().contains(ms))
    {
        Some(ms) => Ok(Some((asked, ms))),
        None => Err(Wrong::rule(
            "The result must be one of the latencies in `samples`.",
        )),
    }
}

fn check_against_enumeration(done: &[Done]) -> Result<(), Wrong> {
    let Some((asked, ms)) = last_query_and_latency(done)? else {
        return Ok(());
    };
    let all = asked.combination_count();
    if all > COMBINATIONS_MAX {
        return Ok(());
    }
    let mut kths: Vec<i128> = (0..all)
        .map(|mut number| {
            asked.kth_lowest_latency(|len| {
                let place = number % len;
                number /= len;
                place
            })
        })
        .collect();
    kths.sort_unstable();
    let within = |ms: i128| kths.iter().filter(|kth| **kth <= ms).count();
    let enough = |ms: &i128| within(*ms) as f64 / all as f64 >= asked.q;
    match asked.distinct_latencies().into_iter().find(enough) {
        Some(right) if right != ms => Err(Wrong::answer(
            right as i64,
            format!(
                "The request finishes within {ms} ms in {} of {all} sample combinations. It finishes within \
                 {right} ms in {} of them, and {right} ms is the smallest latency that reaches q.",
                within(ms),
                within(right)
            ),
        )),
        _ => Ok(()),
    }
}

fn check_against_simulation(done: &[Done]) -> Result<(), Wrong> {
    let Some((asked, ms)) = last_query_and_latency(done)? else {
        return Ok(());
    };
    let mut rng = Rng::from_seed(1);
    let (mut within, mut before) = (0_u32, 0_u32);
    for _ in 0..REQUESTS {
        let kth = asked.kth_lowest_latency(|len| rng.index(len));
        within += u32::from(kth <= ms);
        before += u32::from(kth < ms);
    }
    let share = |count: u32| f64::from(count) / f64::from(REQUESTS);
    let percent = |count: u32| format!("{:.0}%", 100.0 * share(count));
    if share(within) < asked.q - LUCK {
        return Err(Wrong::rule(format!(
            "Only {} of {REQUESTS} simulated requests finished within {ms} ms, so your result is too low for \
             q = {}.",
            percent(within),
            asked.q
        )));
    }
    if share(before) > asked.q + LUCK {
        return Err(Wrong::rule(format!(
            "{} of {REQUESTS} simulated requests finished in less than {ms} ms, so your result is too high \
             for q = {}.",
            percent(before),
            asked.q
        )));
    }
    Ok(())
}
