//! Checks for the rate limiter. The models compute each decision from the times of the allowed requests.

use std::collections::BTreeMap;

use kvorum::base::rng::Rng;

use crate::growth::LoopArgument::{Int, NewKey, OldKey, Round, Size, Text};
use crate::growth::{GrowthTest, loop_call};
use crate::model::{are_calls_valid, check_last_call_against_model, time_never_decreases};
use crate::{Checks, Done, Example, Step, Value, Wrong, call, examples, properties};

pub(super) mod directed;

pub(super) const CHECKS: Checks = Checks {
    examples,
    fits: is_valid_case,
    properties: properties! {
        rule "Both algorithms decide correctly for any traffic": 150 of generate_traffic => check_against_model;
    },
    adapters: None,
};

/// A Unix time, which doesn't fit in 32 bits.
const TODAY_MS: i64 = 1_800_000_000_000;

fn examples() -> Vec<Example> {
    let emptied = |method| {
        let request = Step::new(method, vec![0.into(), "ann".into()]);
        vec![call!("new", 2, 1000), request.clone(), request]
    };
    let mut all = examples! {
        after emptied("allow_bucket");
        "A bucket refills continuously": allow_bucket(500, "ann") => true;
        "An empty bucket rejects a request": allow_bucket(0, "ann") => false;
        "A fraction of a token is not enough": allow_bucket(499, "ann") => false;
        "A rejected request takes nothing": allow_bucket(300, "ann"), allow_bucket(500, "ann") => true;
        "A rejected request adds nothing": allow_bucket(300, "ann"), allow_bucket(400, "ann") => false;
        "An allowed request leaves the fraction in the bucket":
            allow_bucket(750, "ann"), allow_bucket(1000, "ann") => true;
        "A bucket never holds more than the limit":
            allow_bucket(9000, "ann"), allow_bucket(9000, "ann"), allow_bucket(9000, "ann") => false;
        "Each client has its own bucket": allow_bucket(0, "bob") => true;
        "The bucket does not affect the window": allow_window(0, "ann") => true;
        "A bucket works with Unix times": allow_bucket(TODAY_MS, "ann"), allow_bucket(TODAY_MS, "ann") => true;
    };
    all.extend(examples! {
        after emptied("allow_window");
        "A full window rejects a request": allow_window(999, "ann") => false;
        "A request stops counting after exactly one window": allow_window(1000, "ann") => true;
        "Rejected requests do not count":
            allow_window(500, "ann"), allow_window(500, "ann"), allow_window(1000, "ann") => true;
        "The window slides instead of restarting":
            allow_window(1900, "ann"), allow_window(1900, "ann"), allow_window(2100, "ann") => false;
        "Requests leave the window one at a time":
            allow_window(1000, "ann"), allow_window(1900, "ann"), allow_window(2000, "ann"), allow_window(2000, "ann")
            => false;
        "Each client has its own window": allow_window(0, "bob") => true;
        "The window does not affect the bucket": allow_bucket(0, "ann") => true;
        "A window works with Unix times":
            allow_window(TODAY_MS, "ann"), allow_window(TODAY_MS, "ann"), allow_window(TODAY_MS, "ann") => false;
    });
    all.extend(examples! {
        "A new bucket is full": new(2, 1000), allow_bucket(0, "ann"), allow_bucket(0, "ann") => true;
        "A new window allows the whole limit": new(2, 1000), allow_window(0, "ann"), allow_window(0, "ann") => true;
        "The time per token need not be a whole number":
            new(2, 5), allow_bucket(0, "ann"), allow_bucket(0, "ann"), allow_bucket(2, "ann") => false;
    });
    let every_ms = (0..=10).map(|now_ms| call!("allow_bucket", now_ms, "ann"));
    all.push(Example {
        name: "Ten tenths of a token make a whole token",
        steps: [call!("new", 1, 10)].into_iter().chain(every_ms).collect(),
        expected: true.into(),
    });
    let (a, b) = (1, 2);
    all.extend(examples! {
        "No state is shared between two limiters":
            a.new(1, 1000), a.allow_window(0, "ann"), b.new(5, 10), a.allow_window(10, "ann") => false;
    });
    all
}

pub(super) fn growth_tests() -> Vec<GrowthTest> {
    let both = |client| {
        let methods = ["allow_bucket", "allow_window"];
        Vec::from(methods.map(|method| loop_call(method, &[Round, client])))
    };
    let burst =
        ["allow_bucket", "allow_window"].map(|method| loop_call(method, &[Int(0), Text("ann")]));
    let test = |name, limit, fill, timed, advice| GrowthTest {
        name,
        new: vec![limit, Size],
        fill,
        timed,
        advice,
        ..GrowthTest::default()
    };
    vec![
        test("A request takes O(1) time with a high limit", Size, both(Text("ann")), both(Text("ann")),
            "Don't scan or shift the whole log. A queue can drop its oldest item in O(1) time."),
        test("A rejection takes O(1) time with a high limit", Size, burst.to_vec(), burst.to_vec(),
            "If the oldest request is still in the window, so are all the others.").with_expected_result(call!("allow_bucket", 0, "ann"), false).with_expected_result(call!("allow_window", 0, "ann"), false),
        test("A request takes O(1) time with many clients", Int(1), both(NewKey), [both(OldKey), both(NewKey)].concat(),
            "Update only the state of the client that made the request, and compute a refill without a loop.").with_expected_result(call!("allow_bucket", 99_999, "k0"), false).with_expected_result(call!("allow_window", 99_999, "k0"), false),
    ]
}

fn is_valid_case(steps: &[Step]) -> bool {
    use Value::{Int, Text};
    time_never_decreases(steps)
        && are_calls_valid(steps, |method, with| {
            matches!(
                (method, with),
                ("new", [Int(1..), Int(1..)])
                    | ("allow_bucket" | "allow_window", [Int(0..), Text(_)])
            )
        })
}

fn generate_traffic(rng: &mut Rng) -> Vec<Step> {
    let window_ms = rng.between(1, 30);
    let mut steps = vec![call!("new", rng.between(1, 4), window_ms)];
    let bucket_share = [0.0, 0.5, 1.0][rng.index(3)];
    let mut now_ms = rng.below(50);
    for _ in 0..50 {
        now_ms += match rng.below(20) {
            0 => rng.between(window_ms - 1, 2 * window_ms),
            1..=9 => rng.between(1, 3),
            _ => 0,
        };
        let client = ["ann", "ann", "ann", "bob"][rng.index(4)];
        steps.push(match rng.chance(bucket_share) {
            true => call!("allow_bucket", now_ms, client),
            false => call!("allow_window", now_ms, client),
        });
    }
    steps
}

#[derive(Default)]
struct LimiterModel {
    limit: i64,
    window_ms: i64,
    /// The times of the allowed requests, by method and client.
    allowed: BTreeMap<(&'static str, String), Vec<i64>>,
}

fn check_against_model(done: &[Done]) -> Result<(), Wrong> {
    check_last_call_against_model(done, |model: &mut LimiterModel, step| {
        if step.method == "new" {
            (model.limit, model.window_ms) = (step.int_argument(0), step.int_argument(1));
            return None;
        }
        let (limit, window_ms) = (model.limit, model.window_ms);
        let (now_ms, client) = (step.int_argument(0), step.text_argument(1));
        let times = model
            .allowed
            .entry((step.method, client.clone()))
            .or_default();
        let (is_allowed, why) = if step.method == "allow_bucket" {
            // The level is in units of 1 / `window_ms` of a token. The bucket was last full just before one of the
            // allowed requests, or is full now, and the true case is the one that gives the lowest level.
            let full = limit * window_ms;
            let since = times.iter().rev().zip(1..);
            let levels =
                since.map(|(at_ms, taken)| full + (now_ms - at_ms) * limit - taken * window_ms);
            let level = levels.fold(full, i64::min);
            let why = format!(
                "At time {now_ms}, the bucket of {client} held {} + {}/{window_ms} tokens, and a request needs 1.",
                level / window_ms,
                level % window_ms
            );
            (level >= window_ms, why)
        } else {
            let recent = Vec::from_iter(times.iter().filter(|at_ms| now_ms - **at_ms < window_ms));
            let why = format!(
                "At time {now_ms}, the window of {client} held the allowed requests from times {recent:?}. The limit \
                 is {limit}."
            );
            ((recent.len() as i64) < limit, why)
        };
        times.extend(is_allowed.then_some(now_ms));
        Some((is_allowed.into(), why))
    })
}
