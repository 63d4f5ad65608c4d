//! Directed tests for the k-th fastest response exercise.

use super::{SAMPLES_MAX, last_query_and_latency};
use crate::check::{DirectedRule, directed_rule};
use crate::{Done, Step, Wrong, call};

/// Asks for several quantiles, for every k.
fn quantile_cases(samples: &[Vec<i64>]) -> Vec<Vec<Step>> {
    let ask = |k: usize, q: f64| vec![call!("kth_latency", samples.to_vec(), k, q)];
    let each = |k| [0.051, 0.31, 0.52, 0.77, 0.989, 0.999].map(|q| ask(k, q));
    (1..=samples.len()).flat_map(each).collect()
}

fn check_exact_quantile(done: &[Done]) -> Result<(), Wrong> {
    let Some((asked, ms)) = last_query_and_latency(done)? else {
        return Ok(());
    };
    let mut latencies = asked.distinct_latencies().into_iter();
    match latencies.find(|ms| asked.quorum_probability_within(*ms) >= asked.q) {
        Some(right) if right != ms => Err(Wrong::answer(
            right as i64,
            format!(
                "The request finishes within {ms} ms with probability {:.6}. The smallest latency that reaches q is \
                 {right} ms, with probability {:.6}.",
                asked.quorum_probability_within(ms),
                asked.quorum_probability_within(right)
            ),
        )),
        _ => Ok(()),
    }
}

pub(crate) fn rules() -> Vec<DirectedRule> {
    // These are 200 different latencies, in no order.
    let scattered =
        |replica: i64| (0..SAMPLES_MAX as i64).map(move |i| 1 + i * 17 % 40 * 5 + replica);
    let largest: Vec<Vec<i64>> = (0..5).map(|replica| scattered(replica).collect()).collect();
    vec![
        directed_rule(
            "A repeated sample is more likely",
            check_exact_quantile,
            quantile_cases(&[vec![7, 1, 7, 7, 9], vec![2, 8, 2, 2]]),
        ),
        directed_rule(
            "Each replica has its own samples, in any number and order",
            check_exact_quantile,
            quantile_cases(&[vec![999], vec![30, 4], vec![50, 2, 40, 10, 20, 1, 60]]),
        ),
        directed_rule(
            "The result is exact for the largest input",
            check_exact_quantile,
            quantile_cases(&largest).into_iter().step_by(5),
        ),
    ]
}
