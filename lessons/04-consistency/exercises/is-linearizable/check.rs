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
    fits,
    properties: properties! {
        rule "A short history is linearizable if it has a valid order":
            400 of short => explained;
        engine "The results match the engine's checker": 200 of long => same;
        engine "Many concurrent writes are checked within the time limit": 2 of crowd => same;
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
    fn value(&self) -> Value {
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

fn put(value: &str, called: u64, ended: u64) -> Op<'_> {
    let outcome = "ok";
    Op {
        is_put: true,
        value,
        called,
        ended,
        outcome,
    }
}

fn get(value: &str, called: u64, ended: u64) -> Op<'_> {
    Op {
        is_put: false,
        ..put(value, called, ended)
    }
}

fn asked(ops: &[Op<'_>]) -> Vec<Step> {
    let ops: Vec<Value> = ops.iter().map(Op::value).collect();
    vec![call!("is_linearizable", ops, "milk")]
}

fn examples() -> Vec<Example> {
    let perhaps = Op {
        outcome: "ambiguous",
        ..put("eggs", 10, 20)
    };
    [
        (
            "Reading the new value and then the old value is not linearizable",
            vec![
                put("eggs", 10, 60),
                get("eggs", 20, 25),
                get("milk", 30, 35),
            ],
            false,
        ),
        (
            "Overlapping reads may return different values",
            vec![
                get("milk", 20, 40),
                put("eggs", 10, 60),
                get("eggs", 25, 35),
            ],
            true,
        ),
        (
            "A read must see a write that was acknowledged before it started",
            vec![put("eggs", 10, 20), get("milk", 30, 35)],
            false,
        ),
        (
            "An ambiguous write may take effect long after its error",
            vec![get("milk", 30, 35), perhaps, get("eggs", 40, 45)],
            true,
        ),
        (
            "An ambiguous write may never take effect",
            vec![get("milk", 30, 35), perhaps],
            true,
        ),
        (
            "An ambiguous write cannot disappear after it has been read",
            vec![perhaps, get("eggs", 30, 35), get("milk", 40, 45)],
            false,
        ),
    ]
    .map(|(name, ops, expected)| Example {
        name,
        steps: asked(&ops),
        expected: expected.into(),
    })
    .into()
}

/// Extracts the operations and the key's initial value from a call. Returns `None` if the arguments are malformed.
fn read(step: &Step) -> Option<(Vec<Op<'_>>, &str)> {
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

fn fits(steps: &[Step]) -> bool {
    steps.iter().all(|step| {
        let Some((ops, _)) = read(step) else {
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
fn drawn(rng: &mut Rng, count: usize) -> Vec<Step> {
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
                0..5 => get(value, called, ended),
                chance => Op {
                    outcome: ["ok", "ok", "ok", "ambiguous", "unavailable"][chance as usize - 5],
                    ..put(value, called, ended)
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
    asked(&ops)
}

fn short(rng: &mut Rng) -> Vec<Step> {
    let count = rng.between(2, 5) as usize;
    drawn(rng, count)
}

fn long(rng: &mut Rng) -> Vec<Step> {
    let count = rng.between(6, 10) as usize;
    drawn(rng, count)
}

/// Generates many concurrent puts, followed by a get of a value that none of them wrote.
fn crowd(rng: &mut Rng) -> Vec<Step> {
    let puts = OPS_MAX as u64 - 1;
    let mut ops: Vec<Op<'_>> = (1..=puts)
        .map(|at| put(VALUES[rng.index(2)], at, puts + at))
        .collect();
    ops.push(get(VALUES[2], 2 * puts + 1, 2 * puts + 2));
    asked(&ops)
}

// Property checks, which validate the results of the learner's code.

fn explained(done: &[Done]) -> Result<(), Wrong> {
    let Some(Done { step, answer }) = done.last() else {
        return Ok(());
    };
    let Some((ops, init)) = read(step) else {
        return Ok(());
    };
    let expected = order(&ops, init).is_some();
    compared(&ops, init, expected, answer)
}

fn same(done: &[Done]) -> Result<(), Wrong> {
    let Some(Done { step, answer }) = done.last() else {
        return Ok(());
    };
    let Some((ops, init)) = read(step) else {
        return Ok(());
    };
    match found(&ops, init) {
        Judgement::Linearizable => compared(&ops, init, true, answer),
        Judgement::Broken(_) => compared(&ops, init, false, answer),
        Judgement::NotDecided(_) => Ok(()),
    }
}

fn compared(ops: &[Op<'_>], init: &str, expected: bool, answer: &Value) -> Result<(), Wrong> {
    if *answer == Value::Bool(expected) {
        return Ok(());
    }
    let why = match found(ops, init) {
        // Remove the node name and the time unit from the engine's message, because the exercise has neither.
        Judgement::Broken(violation) => {
            let words = violation.words.replace("n1's get of cart", "The get");
            let words = words.replace("n1's get", "the get").replace("ms", "");
            format!("{}.", words.trim_end_matches('.'))
        }
        _ => {
            let order = order(ops, init).unwrap_or_default();
            let order: Vec<String> = order.iter().map(told).collect();
            format!("This order is valid: {}.", order.join(", "))
        }
    };
    Err(Wrong::answer(expected, why))
}

fn told(op: &Op<'_>) -> String {
    let kind = if op.is_put { "put" } else { "get" };
    format!("{kind} {} (called at {})", op.value, op.called)
}

/// Finds a valid linearization by brute force. Ambiguous writes that come last are left out, because no read sees them.
fn order<'a>(ops: &[Op<'a>], held: &str) -> Option<Vec<Op<'a>>> {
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
        let mut order = order(&rest, next.value)?;
        order.insert(0, *next);
        Some(order)
    })
}

/// Runs the engine's linearizability checker on the operations.
fn found(ops: &[Op<'_>], init: &str) -> Judgement {
    let mut history = History::default();
    let first = put(init, 0, 0);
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
