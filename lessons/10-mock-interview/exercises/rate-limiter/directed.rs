//! Directed tests for the rate limiter, for the inputs that random cases don't contain.

use super::check_against_model;
use crate::check::{DirectedRule, directed_rule};
use crate::edge_cases::{LARGE_TIMES, MANY, SIMILAR_KEYS, check_after_many_steps};
use crate::{Step, call};

pub(crate) fn rules() -> Vec<DirectedRule> {
    let products = [
        (50_000, 60_000),
        (65_536, 65_536),
        (100_000, 100_000),
        (100_000, 1),
    ];
    let products = products.map(|(limit, window_ms)| {
        requests_at_times(limit, window_ms, &[0, 0, 30_000, 9_999_999_999_999])
    });
    let pauses =
        LARGE_TIMES.map(|time| requests_at_times(1, 1000, &[0, time, time + 999, time + 1000]));
    let similar = [SIMILAR_KEYS; 2]
        .concat()
        .into_iter()
        .map(|client| (0, client.to_owned()));
    let many = (0..MANY).chain([0]).map(|at| (0, format!("c{at}")));
    let burst = [vec![0; MANY + 1], vec![384, 385, 385, 100_000]].concat();
    vec![
        directed_rule(
            "A request that is 1 ms early is rejected, however long the window is",
            check_against_model,
            refill_boundary_cases(0),
        ),
        directed_rule(
            "Fractions of a token add up without rounding",
            check_against_model,
            [3, 7, 13]
                .map(|window_ms| requests_at_times(1, window_ms, &Vec::from_iter(0..=window_ms)))
                .concat(),
        ),
        directed_rule(
            "The limit times the window can exceed 32 bits",
            check_against_model,
            products.concat(),
        ),
        directed_rule(
            "A client can be idle for years",
            check_against_model,
            pauses.concat(),
        ),
        directed_rule(
            "Large times lose no precision",
            check_against_model,
            LARGE_TIMES
                .map(|time| refill_boundary_cases(time - 1))
                .concat(),
        ),
        directed_rule(
            "Clients with similar names are different clients",
            check_against_model,
            for_both_methods(1, 1000, &Vec::from_iter(similar)),
        ),
        directed_rule(
            "The limit stays exact with hundreds of requests or clients",
            |done| check_after_many_steps(done, check_against_model),
            [
                requests_at_times(MANY as i64, 100_000, &burst),
                for_both_methods(1, 1000, &Vec::from_iter(many)),
            ]
            .concat(),
        ),
    ]
}

/// Uses up the limit, and then makes a request just before and exactly when each token is complete.
fn refill_boundary_cases(start_ms: i64) -> Vec<Vec<Step>> {
    let cases = [(1, 100_000), (3, 100_000), (7, 99_999), (6, 1000)].map(|(limit, window_ms)| {
        let due = (1..=limit).map(|token| start_ms + (token * window_ms + limit - 1) / limit);
        let mut times = vec![start_ms; limit as usize];
        times.extend(due.flat_map(|due_ms| [due_ms - 1, due_ms]));
        requests_at_times(limit, window_ms, &times)
    });
    cases.concat()
}

fn requests_at_times(limit: i64, window_ms: i64, times: &[i64]) -> [Vec<Step>; 2] {
    let requests = times.iter().map(|now_ms| (*now_ms, "ann".to_owned()));
    for_both_methods(limit, window_ms, &Vec::from_iter(requests))
}

fn for_both_methods(limit: i64, window_ms: i64, requests: &[(i64, String)]) -> [Vec<Step>; 2] {
    ["allow_bucket", "allow_window"].map(|method| {
        let mut steps = vec![call!("new", limit, window_ms)];
        for (now_ms, client) in requests {
            steps.push(Step::new(
                method,
                vec![(*now_ms).into(), client.as_str().into()],
            ));
        }
        steps
    })
}
