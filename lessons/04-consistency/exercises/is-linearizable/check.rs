//! Checks for the linearizability checker exercise. Short histories are verified by trying every order, and longer ones
//! by the engine's checker.

use kvorum::base::rng::Rng;
use kvorum::base::time::Mono;
use kvorum::causal::Context;
use kvorum::check::{Asked, History, Judgement, Operation, Outcome, Promise, judge};
use kvorum::node::{Answer, Level};
use kvorum::{Code, NodeId};

use crate::{Checks, Done, Example, Step, Value, Wrong, call, properties, record};

pub(super) mod directed;

pub(super) const CHECKS: Checks = Checks {
    examples,
    fits: is_valid_case,
    properties: properties! {
        rule "A short history is linearizable if it has a valid order":
            400 of generate_short_history => check_against_brute_force;
        engine "The results match the engine's checker": 200 of generate_long_history => check_against_engine;
        engine "Many concurrent writes are checked within the time limit": 2 of generate_concurrent_puts => check_against_engine;
    },
    adapters: None,
};

const OPS_MAX: usize = 12;
const VALUES: [&str; 3] = ["milk", "eggs", "tea"];
/// The engine's internal key for `cart` in the default table.
const KEY: &[u8] = b"\0cart";

/// An operation in a history, matching the `Op` record that the learner receives.
#[derive(Clone, Copy)]
struct Op<'a> {
    is_put: bool,
    value: &'a str,
    called: u64,
    ended: u64,
    outcome: &'a str,
}

impl Op<'_> {
    fn to_value(self) -> Value {
        let kind = if self.is_put { "put" } else { "get" };
        record!(
            "Op",
            kind,
            self.value,
            self.called,
            self.ended,
            self.outcome
        )
    }
}

fn put_op(value: &str, called: u64, ended: u64) -> Op<'_> {
    let outcome = "ok";
    Op {
        is_put: true,
        value,
        called,
        ended,
        outcome,
    }
}

fn get_op(value: &str, called: u64, ended: u64) -> Op<'_> {
    Op {
        is_put: false,
        ..put_op(value, called, ended)
    }
}

fn history_case(ops: &[Op<'_>]) -> Vec<Step> {
    let ops: Vec<Value> = ops.iter().copied().map(Op::to_value).collect();
    vec![call!("is_linearizable", ops, "milk")]
}

fn examples() -> Vec<Example> {
    let perhaps = Op {
        outcome: "ambiguous",
        ..put_op("eggs", 10, 20)
    };
    [
        (
            "Reading the new value and then the old value is not linearizable",
            vec![
                put_op("eggs", 10, 60),
                get_op("eggs", 20, 25),
                get_op("milk", 30, 35),
            ],
            false,
        ),
        (
            "Overlapping reads may return different values",
            vec![
                get_op("milk", 20, 40),
                put_op("eggs", 10, 60),
                get_op("eggs", 25, 35),
            ],
            true,
        ),
        (
            "A read must see a write that was acknowledged before it started",
            vec![put_op("eggs", 10, 20), get_op("milk", 30, 35)],
            false,
        ),
        (
            "An ambiguous write may take effect long after its error",
            vec![get_op("milk", 30, 35), perhaps, get_op("eggs", 40, 45)],
            true,
        ),
        (
            "An ambiguous write may never take effect",
            vec![get_op("milk", 30, 35), perhaps],
            true,
        ),
        (
            "An ambiguous write cannot disappear after it has been read",
            vec![perhaps, get_op("eggs", 30, 35), get_op("milk", 40, 45)],
            false,
        ),
    ]
    .map(|(name, ops, expected)| Example {
        name,
        steps: history_case(&ops),
        expected: expected.into(),
    })
    .into()
}

/// Extracts the operations and the key's initial value from a call. Returns `None` if the arguments are malformed.
fn parse_ops_and_initial_value(step: &Step) -> Option<(Vec<Op<'_>>, &str)> {
    let [ops, init] = step.with.as_slice() else {
        return None;
    };
    let time = |value: &Value| value.int().and_then(|time| u64::try_from(time).ok());
    let op = |op| {
        let [kind, value, called, ended, outcome] = Value::items(op)? else {
            return None;
        };
        Some(Op {
            is_put: kind.text()? == "put",
            value: value.text()?,
            called: time(called)?,
            ended: time(ended)?,
            outcome: outcome.text()?,
        })
    };
    let ops: Option<Vec<Op<'_>>> = ops.items()?.iter().map(op).collect();
    Some((ops?, init.text()?))
}

fn is_valid_case(steps: &[Step]) -> bool {
    steps.iter().all(|step| {
        let Some((ops, _)) = parse_ops_and_initial_value(step) else {
            return false;
        };
        let mut times: Vec<u64> = ops.iter().flat_map(|op| [op.called, op.ended]).collect();
        times.sort_unstable();
        times.dedup();
        ops.len() <= OPS_MAX
            && times.len() == 2 * ops.len()
            && times.first() != Some(&0)
            && ops.iter().all(|op| op.called < op.ended)
    })
}

// Generators for random test cases.

/// Generates a linearizable history of a single register. In half of the cases, the result of one get is then replaced
/// with a random value.
fn generate_history(rng: &mut Rng, count: usize) -> Vec<Step> {
    let mut spans = Vec::new();
    for _ in 0..count {
        let called = rng.below(8 * count as u64);
        spans.push((called, called + rng.between(1, 12)));
    }
    // Replace times with their ranks, so that all times are distinct.
    let edges = spans.iter().enumerate();
    let mut edges: Vec<(u64, usize, bool)> = edges
        .flat_map(|(at, (called, ended))| [(*called, at, false), (*ended, at, true)])
        .collect();
    edges.sort_unstable();
    let rank = |at: usize, end: bool| {
        let place = edges.iter().position(|edge| (edge.1, edge.2) == (at, end));
        1 + place.unwrap_or(0) as u64
    };
    let mut ops: Vec<Op<'_>> = (0..count)
        .map(|at| {
            let value = VALUES[rng.index(VALUES.len())];
            let (called, ended) = (rank(at, false), rank(at, true));
            match rng.below(10) {
                0..5 => get_op(value, called, ended),
                chance => Op {
                    outcome: ["ok", "ok", "ok", "ambiguous", "unavailable"][chance as usize - 5],
                    ..put_op(value, called, ended)
                },
            }
        })
        .collect();
    // Each operation takes effect at its own point in time. An ambiguous write may do so late, or never.
    let mut points: Vec<(f64, usize)> = Vec::new();
    for (at, op) in ops.iter().enumerate() {
        let (from, to) = (op.called as f64, op.ended as f64);
        match op.outcome {
            "unavailable" => {}
            "ambiguous" if rng.chance(0.3) => {}
            "ambiguous" => points.push((from + rng.unit() * (2 * count) as f64, at)),
            _ => points.push((from + rng.unit() * (to - from), at)),
        }
    }
    points.sort_by(|a, b| a.0.total_cmp(&b.0));
    let mut held = VALUES[0];
    for (_, at) in points {
        if ops[at].is_put {
            held = ops[at].value;
        }
        ops[at].value = held;
    }
    let gets: Vec<usize> = (0..count).filter(|at| !ops[*at].is_put).collect();
    if !gets.is_empty() && rng.chance(0.5) {
        ops[gets[rng.index(gets.len())]].value = VALUES[rng.index(VALUES.len())];
    }
    history_case(&ops)
}

fn generate_short_history(rng: &mut Rng) -> Vec<Step> {
    let count = rng.between(2, 5) as usize;
    generate_history(rng, count)
}

fn generate_long_history(rng: &mut Rng) -> Vec<Step> {
    let count = rng.between(6, 10) as usize;
    generate_history(rng, count)
}

/// Generates many concurrent puts, followed by a get of a value that none of them wrote.
fn generate_concurrent_puts(rng: &mut Rng) -> Vec<Step> {
    let puts = OPS_MAX as u64 - 1;
    let mut ops: Vec<Op<'_>> = (1..=puts)
        .map(|at| put_op(VALUES[rng.index(2)], at, puts + at))
        .collect();
    ops.push(get_op(VALUES[2], 2 * puts + 1, 2 * puts + 2));
    history_case(&ops)
}

// Property checks, which validate the results of the learner's code.

fn check_against_brute_force(done: &[Done]) -> Result<(), Wrong> {
    let Some(Done { step, answer }) = done.last() else {
        return Ok(());
    };
    let Some((ops, init)) = parse_ops_and_initial_value(step) else {
        return Ok(());
    };
    let expected = find_linearization(&ops, init).is_some();
    check_verdict(&ops, init, expected, answer)
}

fn check_against_engine(done: &[Done]) -> Result<(), Wrong> {
    let Some(Done { step, answer }) = done.last() else {
        return Ok(());
    };
    let Some((ops, init)) = parse_ops_and_initial_value(step) else {
        return Ok(());
    };
    match engine_verdict(&ops, init) {
        Judgement::Linearizable => check_verdict(&ops, init, true, answer),
        Judgement::Broken(_) => check_verdict(&ops, init, false, answer),
        Judgement::NotDecided(_) => Ok(()),
    }
}

fn check_verdict(ops: &[Op<'_>], init: &str, expected: bool, answer: &Value) -> Result<(), Wrong> {
    if *answer == Value::Bool(expected) {
        return Ok(());
    }
    let why = match engine_verdict(ops, init) {
        // Remove the node name and the time unit from the engine's message, because the exercise has neither.
        Judgement::Broken(violation) => {
            let words = violation.words.replace("n1's get of cart", "The get");
            let words = words.replace("n1's get", "the get").replace("ms", "");
            format!("{}.", words.trim_end_matches('.'))
        }
        _ => {
            let order = find_linearization(ops, init).unwrap_or_default();
            let order: Vec<String> = order.iter().map(describe_op).collect();
            format!("This order is valid: {}.", order.join(", "))
        }
    };
    Err(Wrong::answer(expected, why))
}

fn describe_op(op: &Op<'_>) -> String {
    let kind = if op.is_put { "put" } else { "get" };
    format!("{kind} {} (called at {})", op.value, op.called)
}

/// Finds a valid linearization by brute force. Ambiguous writes that come last are left out, because no read sees them.
fn find_linearization<'a>(ops: &[Op<'a>], held: &str) -> Option<Vec<Op<'a>>> {
    if ops.iter().all(|op| op.outcome != "ok") {
        return Some(Vec::new());
    }
    ops.iter().enumerate().find_map(|(at, next)| {
        let had_ended = |other: &Op<'_>| other.outcome == "ok" && other.ended < next.called;
        let is_wrong = !next.is_put && next.value != held;
        if next.outcome == "unavailable" || is_wrong || ops.iter().any(had_ended) {
            return None;
        }
        let rest = [&ops[..at], &ops[at + 1..]].concat();
        let mut order = find_linearization(&rest, next.value)?;
        order.insert(0, *next);
        Some(order)
    })
}

/// Runs the engine's linearizability checker on the operations.
fn engine_verdict(ops: &[Op<'_>], init: &str) -> Judgement {
    let mut history = History::default();
    let first = put_op(init, 0, 0);
    for (client, op) in (1..).zip([first].iter().chain(ops)) {
        let value = op.value.as_bytes().to_vec().into();
        let (asked, values) = match op.is_put {
            true => {
                let context = Context::default();
                (Asked::Put { value, context }, Vec::new())
            }
            false => (Asked::Get, vec![value]),
        };
        let outcome = match op.outcome {
            "ambiguous" => Outcome::Failed(Code::Ambiguous),
            "unavailable" => Outcome::Failed(Code::Unavailable),
            _ => Outcome::Done(Answer {
                values,
                ..Answer::default()
            }),
        };
        let operation = Operation {
            client,
            session: None,
            via: NodeId(1),
            key: KEY.into(),
            asked,
            token: None,
            level: Level::Count(2),
            quorum: 2,
            expires: false,
            promise: Promise::Strict,
            called: Mono(op.called * 1_000_000),
            ended: Some(Mono(op.ended * 1_000_000)),
            outcome,
        };
        // `History::open` never fails.
        let _ = history.open(operation);
    }
    judge(&history, &KEY.into())
}
