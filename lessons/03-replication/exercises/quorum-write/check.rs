//! Checks for the quorum write exercise. They verify the outcome, the time at which it is returned, and which replicas
//! end up with the item. The adapters simulate the replicas and the clock.

use crate::{Checks, Done, Example, Step, Value, Wrong, adapters, call, properties, record};
use kvorum::base::rng::Rng;

pub(super) mod directed;

pub(super) const CHECKS: Checks = Checks {
    examples,
    fits: is_valid_case,
    properties: properties! {
        rule "With healthy replicas, the write returns at the W-th acknowledgment": 100 of generate_healthy_replicas => check_write_result;
        rule "When replicas fail, the result reports only what is known": 200 of generate_faulty_replicas => check_write_result;
    },
    adapters: adapters!(),
};

const REPLICAS_MAX: usize = 5;
const AWAY_MS_MAX: i128 = 90;
const TIMEOUT_MS_MAX: i128 = 199;
const STATES: [&str; 4] = ["well", "full", "dying", "dead"];

struct Replica<'a> {
    name: &'a str,
    ms: i128,
    state: &'a str,
}

impl<'a> Replica<'a> {
    fn from_value(value: &'a Value) -> Option<Self> {
        match value.items()? {
            [Value::Text(name), Value::Int(ms), Value::Text(state)] => Some(Self {
                name,
                ms: *ms,
                state,
            }),
            _ => None,
        }
    }

    /// Returns the time in milliseconds at which this replica's response arrives, or `None` if it never responds.
    fn response_time_ms(&self) -> Option<i128> {
        ["well", "full"]
            .contains(&self.state)
            .then_some(2 * self.ms)
    }
}

struct WriteArguments<'a> {
    replicas: Vec<Replica<'a>>,
    w: usize,
    timeout_ms: i128,
}

fn parse_arguments(step: &Step) -> Option<WriteArguments<'_>> {
    let [replicas, Value::Text(_), w, timeout_ms] = step.with.as_slice() else {
        return None;
    };
    let replicas: Option<Vec<Replica<'_>>> =
        replicas.items()?.iter().map(Replica::from_value).collect();
    Some(WriteArguments {
        replicas: replicas?,
        w: w.int()?.try_into().ok()?,
        timeout_ms: timeout_ms.int()?,
    })
}

fn is_valid_case(steps: &[Step]) -> bool {
    steps.iter().all(|step| {
        parse_arguments(step).is_some_and(|asked| {
            let replicas = &asked.replicas;
            let mut names: Vec<&str> = replicas.iter().map(|replica| replica.name).collect();
            let mut times: Vec<i128> = replicas
                .iter()
                .filter_map(Replica::response_time_ms)
                .collect();
            times.push(asked.timeout_ms);
            let moments = times.len();
            names.sort_unstable();
            names.dedup();
            times.sort_unstable();
            times.dedup();
            let is_known = |replica: &Replica<'_>| {
                (1..=REPLICAS_MAX).any(|id| format!("n{id}") == replica.name)
                    && (1..=AWAY_MS_MAX).contains(&replica.ms)
                    && STATES.contains(&replica.state)
            };
            replicas.iter().all(is_known)
                && (1..=replicas.len()).contains(&asked.w)
                && (1..=TIMEOUT_MS_MAX).contains(&asked.timeout_ms)
                && names.len() == replicas.len()
                && times.len() == moments
        })
    })
}

fn quorum_write_step(replicas: &[(&str, i128, &str)], w: usize, timeout_ms: i128) -> Step {
    let replica =
        |(name, ms, state): &(&str, i128, &str)| record!("Replica", *name, *ms as i64, *state);
    let replicas: Vec<Value> = replicas.iter().map(replica).collect();
    call!("quorum_write", replicas, "milk", w, timeout_ms as i64)
}

fn examples() -> Vec<Example> {
    [
        (
            "The write succeeds at 6 ms with acks from n1 and n3, and reaches n2 later",
            quorum_write_step(
                &[("n1", 1, "well"), ("n2", 25, "well"), ("n3", 3, "well")],
                2,
                99,
            ),
        ),
        (
            "With n2 down, the write succeeds at 8 ms with acks from n3 and n1",
            quorum_write_step(
                &[("n1", 4, "well"), ("n2", 1, "dead"), ("n3", 2, "well")],
                2,
                99,
            ),
        ),
        (
            "The write times out at 99 ms with one ack, but still reaches n2",
            quorum_write_step(
                &[("n1", 1, "well"), ("n2", 60, "well"), ("n3", 1, "dead")],
                2,
                99,
            ),
        ),
        (
            "Both replicas reject the write, so it returns unavailable at 4 ms",
            quorum_write_step(&[("n1", 1, "full"), ("n2", 2, "full")], 1, 99),
        ),
    ]
    .map(|(name, step)| Example {
        name,
        expected: parse_arguments(&step).map_or(Value::Nothing, |asked| {
            WriteOutcome::expected_for(&asked).to_value()
        }),
        steps: vec![step],
    })
    .into()
}

// Generators for random test cases.

fn generate_healthy_replicas(rng: &mut Rng) -> Vec<Step> {
    random_steps(rng, 0.0)
}

fn generate_faulty_replicas(rng: &mut Rng) -> Vec<Step> {
    random_steps(rng, 0.6)
}

fn random_steps(rng: &mut Rng, ill: f64) -> Vec<Step> {
    let mut left: Vec<i128> = (1..=AWAY_MS_MAX).collect();
    let names = ["n1", "n2", "n3", "n4", "n5"];
    let count = 1 + rng.index(REPLICAS_MAX);
    let replicas: Vec<(&str, i128, &str)> = names[..count]
        .iter()
        .map(|name| {
            let ms = left.swap_remove(rng.index(left.len()));
            let state = match rng.chance(ill) {
                true => STATES[1 + rng.index(3)],
                false => STATES[0],
            };
            (*name, ms, state)
        })
        .collect();
    // Responses arrive at even times, so an odd timeout never ties with one.
    let timeout_ms = match ill > 0.0 {
        true => 2 * rng.between(20, 99) + 1,
        false => 199,
    };
    vec![quorum_write_step(
        &replicas,
        1 + rng.index(count),
        i128::from(timeout_ms),
    )]
}

// Property checks, which validate the results of the learner's code.

/// The result for the client, the time it was returned, and the replicas that eventually store the item.
#[derive(PartialEq)]
struct WriteOutcome<'a> {
    outcome: &'a str,
    acks: Vec<&'a str>,
    ms: i128,
    holders: Vec<&'a str>,
}

impl<'a> WriteOutcome<'a> {
    fn from_value(answer: &'a Value) -> Option<Self> {
        let [outcome, acks, ms, holders] = answer.items()? else {
            return None;
        };
        Some(Self {
            outcome: outcome.text()?,
            acks: acks.texts()?,
            ms: ms.int()?,
            holders: holders.texts()?,
        })
    }

    fn expected_for(asked: &WriteArguments<'a>) -> Self {
        let mut answers: Vec<(i128, &Replica<'a>)> = asked
            .replicas
            .iter()
            .filter_map(|replica| Some((replica.response_time_ms()?, replica)))
            .collect();
        answers.sort_unstable_by_key(|(at, _)| *at);
        let is_well = |replica: &Replica<'_>| replica.state == "well";
        let wth = answers
            .iter()
            .filter(|(_, replica)| is_well(replica))
            .nth(asked.w - 1);
        let last = answers
            .last()
            .filter(|_| answers.len() == asked.replicas.len());
        let decided = wth.or(last).map_or(asked.timeout_ms, |(at, _)| *at);
        let ms = decided.min(asked.timeout_ms);
        let by_then = answers.iter().filter(|(at, _)| *at <= ms);
        let (acks, refusals): (Vec<_>, Vec<_>) = by_then
            .map(|(_, replica)| *replica)
            .partition(|replica| is_well(replica));
        let outcome = match () {
            () if acks.len() >= asked.w => "ok",
            () if refusals.len() == asked.replicas.len() => "unavailable",
            () => "ambiguous",
        };
        let holds = |replica: &&Replica<'_>| ["well", "dying"].contains(&replica.state);
        Self {
            outcome,
            acks: acks.iter().map(|replica| replica.name).collect(),
            ms,
            holders: asked
                .replicas
                .iter()
                .filter(holds)
                .map(|replica| replica.name)
                .collect(),
        }
    }

    fn to_value(&self) -> Value {
        Value::List(vec![
            self.outcome.into(),
            self.acks.clone().into(),
            (self.ms as i64).into(),
            self.holders.clone().into(),
        ])
    }
}

fn check_write_result(done: &[Done]) -> Result<(), Wrong> {
    let Some((last, asked)) = done
        .last()
        .and_then(|last| Some((last, parse_arguments(&last.step)?)))
    else {
        return Ok(());
    };
    let right = WriteOutcome::expected_for(&asked);
    let Some(actual) = WriteOutcome::from_value(&last.answer) else {
        return Err(Wrong::answer(
            right.to_value(),
            "`quorum_write` must return a `WriteResult`.",
        ));
    };
    if actual == right {
        return Ok(());
    }
    let listed = |names: &[&str]| match names {
        [] => "no replica".to_owned(),
        names => names.join(", "),
    };
    let lost = right
        .holders
        .iter()
        .find(|name| !actual.holders.contains(name));
    let why = if let Some(name) = lost {
        format!(
            "{name} could store the item but never received it. Send the item to every replica, and let the \
             puts keep running after you return."
        )
    } else if actual.ms != right.ms {
        let what = match right.outcome {
            "ok" => format!("{} had acknowledged the write", listed(&right.acks)),
            _ if right.ms == asked.timeout_ms => "the timeout expired".to_owned(),
            _ => "every replica had responded".to_owned(),
        };
        format!(
            "Your code should return at {} ms, when {what}. It returned at {} ms.",
            right.ms, actual.ms
        )
    } else if actual.acks != right.acks {
        format!(
            "At {} ms, {} had acknowledged the write. `acks` must list exactly the acknowledgments received \
             by then, in order.",
            right.ms,
            listed(&right.acks)
        )
    } else {
        let silent = asked
            .replicas
            .iter()
            .find(|replica| replica.response_time_ms().is_none_or(|at| at > right.ms));
        match (right.outcome, silent) {
            ("ambiguous", Some(silent)) if right.acks.is_empty() => format!(
                "No replica had acknowledged the write, but {} hadn't responded. It may have stored the item \
                 or may store it later, so the outcome is ambiguous.",
                silent.name
            ),
            ("ambiguous", _) => format!(
                "Only {} had acknowledged the write, but w is {}. The write isn't rolled back, so the outcome \
                 is ambiguous.",
                listed(&right.acks),
                asked.w
            ),
            ("ok", _) => format!(
                "{} had acknowledged the write and w is {}, so the outcome is ok.",
                listed(&right.acks),
                asked.w
            ),
            _ => "Every replica rejected the write, so the outcome is unavailable.".to_owned(),
        }
    };
    Err(Wrong::answer(right.to_value(), why))
}
