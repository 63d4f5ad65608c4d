//! Checks for the hinted handoff exercise. For each call, a model recomputes the pending hints from all earlier calls.

use kvorum::base::rng::Rng;

use crate::{Checks, Done, Example, Step, Value, Wrong, call, examples, properties, record};

pub(super) mod directed;
pub(crate) mod part;

pub(super) const CHECKS: Checks = Checks {
    examples,
    fits: is_valid_case,
    properties: properties! {
        rule "A hint is kept until its replica confirms it": 150 of generate_short_outage => check_against_model;
        rule "After the TTL, new hints are rejected and expired hints are not sent":
            150 of generate_long_outage => check_against_model;
    },
    adapters: None,
};

const REPLICAS: u64 = 5;
const TTL_MS_MAX: i128 = 3 * 3_600_000;
const TIME_MAX: i128 = 3_600_000;
const WRITE_CHARS_MAX: usize = 8;

fn hint_record(number: i128, write: &str) -> Value {
    record!("Hint", number as i64, write)
}

fn examples() -> Vec<Example> {
    examples! {
        after vec![call!("new", 50), call!("add", "n3", "milk", 0), call!("add", "n3", "eggs", 10)];
        "A replica that comes back receives its missed writes in order":
            replay("n3", 20) => vec![hint_record(1, "milk"), hint_record(2, "eggs")];
        "An unconfirmed hint is sent again":
            replay("n3", 20), delivered("n3", 1), replay("n3", 30) => vec![hint_record(2, "eggs")];
        "An expired hint is not sent": replay("n3", 51) => vec![hint_record(2, "eggs")];
        "A hint exactly as old as the TTL is still sent":
            replay("n3", 50) => vec![hint_record(1, "milk"), hint_record(2, "eggs")];
        "New hints are rejected while the oldest hint is expired":
            add("n3", "tea", 51) => false;
        "New hints are accepted again after a replay":
            replay("n3", 51), add("n3", "tea", 52) => true;
        "A replica that missed no writes has no hints":
            replay("n1", 20) => Value::List(vec![]);
    }
}

// The reference model of the hint store.

/// A hint that the store accepted. Its number is its 1-based position in `HintHistory::hints`.
struct AcceptedHint<'a> {
    target: &'a str,
    write: &'a str,
    at: i128,
    /// Why the hint was removed, or `None` if it is still pending.
    gone: Option<HintRemovalReason>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum HintRemovalReason {
    Delivered,
    Expired,
}

/// Every hint that the store has accepted, including delivered and expired ones.
struct HintHistory<'a> {
    ttl: i128,
    hints: Vec<AcceptedHint<'a>>,
}

impl<'a> HintHistory<'a> {
    fn from_steps(steps: impl IntoIterator<Item = &'a Step>) -> Option<Self> {
        let mut steps = steps.into_iter();
        let ttl = steps.next().and_then(|made| made.with.first()?.int())?;
        let mut past = Self {
            ttl,
            hints: Vec::new(),
        };
        for step in steps {
            past.apply_step(step)?;
        }
        Some(past)
    }

    /// Returns the oldest pending hint for `target` if it is older than the TTL.
    fn overdue_hint(&self, target: &str, now: i128) -> Option<&AcceptedHint<'a>> {
        let mut waiting = self
            .hints
            .iter()
            .filter(|hint| hint.target == target && hint.gone.is_none());
        waiting.next().filter(|oldest| now - oldest.at > self.ttl)
    }

    fn apply_step(&mut self, step: &'a Step) -> Option<()> {
        let target = step.with.first()?.text()?;
        let last = step.with.last()?.int()?;
        match step.method {
            "add" if self.overdue_hint(target, last).is_none() => self.hints.push(AcceptedHint {
                target,
                write: step.with.get(1)?.text()?,
                at: last,
                gone: None,
            }),
            "replay" => {
                for hint in &mut self.hints {
                    if hint.target == target && hint.gone.is_none() && last - hint.at > self.ttl {
                        hint.gone = Some(HintRemovalReason::Expired);
                    }
                }
            }
            "delivered" => {
                let hint = self
                    .hints
                    .get_mut(usize::try_from(last).ok()?.checked_sub(1)?)?;
                if hint.target == target && hint.gone.is_none() {
                    hint.gone = Some(HintRemovalReason::Delivered);
                }
            }
            _ => {}
        }
        Some(())
    }

    fn pending_hint_numbers(&self, target: &str) -> Vec<i128> {
        let all = self.hints.iter().zip(1..);
        let waiting = all.filter(|(hint, _)| hint.target == target && hint.gone.is_none());
        waiting.map(|(_, number)| number).collect()
    }
}

fn is_valid_case(steps: &[Step]) -> bool {
    let is_first = |step: &Step| {
        let ttl = match step.with.as_slice() {
            [ttl] if step.method == "new" => ttl.int(),
            _ => None,
        };
        ttl.is_some_and(|ttl| (1..=TTL_MS_MAX).contains(&ttl))
    };
    let mut now = 0;
    let mut listed = Vec::new();
    steps.first().is_some_and(is_first)
        && (1..steps.len()).all(|at| {
            let step = &steps[at];
            let (target, rest) = match step.with.split_first() {
                Some((Value::Text(target), rest)) => (target.as_str(), rest),
                _ => return false,
            };
            let mut passes = |time: &Value| {
                let time = time.int().unwrap_or(-1);
                let is_later = (now..=TIME_MAX).contains(&time);
                now = time.max(now);
                is_later
            };
            (1..=REPLICAS).any(|id| format!("n{id}") == target)
                && match (step.method, rest) {
                    ("add", [Value::Text(write), time]) => {
                        write.len() <= WRITE_CHARS_MAX && passes(time)
                    }
                    ("replay", [time]) => {
                        let past = HintHistory::from_steps(&steps[..=at]);
                        let waiting =
                            past.map_or(Vec::new(), |past| past.pending_hint_numbers(target));
                        listed.extend(
                            waiting
                                .into_iter()
                                .map(|number| (target.to_owned(), number)),
                        );
                        passes(time)
                    }
                    ("delivered", [number]) => number
                        .int()
                        .is_some_and(|number| listed.contains(&(target.to_owned(), number))),
                    _ => false,
                }
        })
}

// Generators for random test cases.

fn generate_short_outage(rng: &mut Rng) -> Vec<Step> {
    random_steps(rng, 100, 6)
}

fn generate_long_outage(rng: &mut Rng) -> Vec<Step> {
    let ttl = rng.between(5, 30);
    random_steps(rng, ttl, 12)
}

/// Generates a random mix of new hints, replays and delivery confirmations. A hint may be confirmed more than once.
fn random_steps(rng: &mut Rng, ttl: u64, pause_max: u64) -> Vec<Step> {
    let mut steps = vec![call!("new", ttl)];
    let (mut now, mut listed) = (0, Vec::new());
    for _ in 0..14 {
        now += rng.below(pause_max);
        let target = format!("n{}", 1 + rng.below(2));
        match rng.below(6) {
            0..=2 => {
                let write = ["milk", "eggs", "tea"][rng.index(3)];
                steps.push(call!("add", target, write, now));
            }
            3 => {
                steps.push(call!("replay", target.as_str(), now));
                let past = HintHistory::from_steps(&steps);
                let waiting = past.map_or(Vec::new(), |past| past.pending_hint_numbers(&target));
                listed.extend(waiting.into_iter().map(|number| (target.clone(), number)));
            }
            _ if !listed.is_empty() => {
                let (target, number) = &listed[rng.index(listed.len())];
                steps.push(call!("delivered", target.as_str(), *number as i64));
                steps.push(call!("replay", target.as_str(), now));
            }
            _ => {}
        }
    }
    steps
}

// Property checks, which validate the results of the learner's code.

fn check_against_model(done: &[Done]) -> Result<(), Wrong> {
    let Some((last, before)) = done.split_last() else {
        return Ok(());
    };
    let Some(mut past) = HintHistory::from_steps(before.iter().map(|done| &done.step)) else {
        return Ok(());
    };
    let (Some(target), Some(now)) = (
        last.step.with.first().and_then(Value::text),
        last.step.with.last().and_then(Value::int),
    ) else {
        return Ok(());
    };
    match last.step.method {
        "add" => {
            let overdue = past.overdue_hint(target, now);
            let expected = Value::from(overdue.is_none());
            if last.answer == expected {
                return Ok(());
            }
            let why = match overdue {
                Some(oldest) => format!(
                    "The hint \"{}\" was added for {target} at {} ms and is older than the {} ms TTL, so new \
                     hints must be rejected.",
                    oldest.write, oldest.at, past.ttl
                ),
                None => format!(
                    "No stored hint for {target} is older than {} ms, so the new hint must be accepted.",
                    past.ttl
                ),
            };
            Err(Wrong::answer(expected, why))
        }
        "replay" => {
            past.apply_step(&last.step);
            let waiting = past.pending_hint_numbers(target);
            let expected: Vec<Value> = waiting
                .iter()
                .map(|number| hint_record(*number, past.hints[*number as usize - 1].write))
                .collect();
            let expected = Value::from(expected);
            match last.answer == expected.with_records_as_lists() {
                true => Ok(()),
                false => Err(Wrong::answer(
                    expected,
                    describe_replay_mistake(&past, target, &waiting, &last.answer),
                )),
            }
        }
        _ => Ok(()),
    }
}

/// Explains the first mistake in the list of hints that `replay` returned.
fn describe_replay_mistake(
    past: &HintHistory<'_>,
    target: &str,
    waiting: &[i128],
    answer: &Value,
) -> String {
    let sent = answer.items().unwrap_or_default();
    let numbers: Vec<i128> = sent
        .iter()
        .filter_map(|hint| hint.items()?.first()?.int())
        .collect();
    let hint_of = |number: &i128| past.hints.get(usize::try_from(number - 1).ok()?);
    let foreign = numbers.iter().find_map(|number| {
        let hint = hint_of(number).filter(|hint| hint.target != target)?;
        Some((number, hint.target))
    });
    if let Some((number, other)) = foreign {
        return format!(
            "Hint {number} belongs to {other}. All replicas share one sequence of hint numbers."
        );
    }
    if let Some(number) = waiting.iter().find(|number| !numbers.contains(number)) {
        let hint = &past.hints[*number as usize - 1];
        return format!(
            "Hint {number} (\"{}\") was added for {target} at {} ms. It has not been confirmed and has not expired, \
             so `replay` must return it.",
            hint.write, hint.at
        );
    }
    let extra = numbers.iter().find(|number| !waiting.contains(number));
    match (extra, extra.and_then(hint_of)) {
        (Some(number), Some(hint)) if hint.gone == Some(HintRemovalReason::Delivered) => {
            format!("{target} has already confirmed hint {number}, so `replay` must not return it.")
        }
        (Some(number), Some(hint)) => {
            format!(
                "Hint {number} has expired. It was added at {} ms, and the TTL is {} ms.",
                hint.at, past.ttl
            )
        }
        (Some(number), None) => {
            format!("There is no hint with number {number}. Accepted hints are numbered from 1.")
        }
        (None, _) => {
            "`replay` must return each stored hint once, with its write, oldest first.".to_owned()
        }
    }
}
