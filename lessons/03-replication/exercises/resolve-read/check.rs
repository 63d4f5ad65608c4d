//! Checks for the read repair exercise. The expected results come from merging the engine's cells with last write wins.

use std::collections::BTreeMap;

use kvorum::NodeId;
use kvorum::base::rng::Rng;
use kvorum::causal::{Actor, Cell, Dot, KeepLatest, Stamp, Version, VersionVector};

use crate::{Checks, Done, Example, Step, Value, Wrong, call, examples, properties, record};

pub(super) mod directed;
pub(crate) mod part;

pub(super) const CHECKS: Checks = Checks {
    examples,
    fits: is_valid_case,
    properties: properties! {
        rule "After read repair, all replicas that replied have the same write": 200 of generate_replies => check_replicas_converge;
        engine "The value and the repairs match those of Kvorum's engine": 200 of generate_replies => check_against_engine;
    },
    adapters: None,
};

const REPLICAS: i128 = 5;
const TIME_MAX: i128 = 99;
const VALUE_CHARS_MAX: usize = 8;

/// A replica's reply to a read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct ReplicaReadReply<'a> {
    node: &'a str,
    time: i128,
    writer: &'a str,
    value: Option<&'a str>,
}

impl<'a> ReplicaReadReply<'a> {
    fn from_value(value: &'a Value) -> Option<Self> {
        let [node, time, writer, value] = value.items()? else {
            return None;
        };
        let value = match value {
            Value::Nothing => None,
            value => Some(value.text()?),
        };
        Some(Self {
            node: node.text()?,
            time: time.int()?,
            writer: writer.text()?,
            value,
        })
    }

    fn timestamp_and_writer(&self) -> (i128, &'a str) {
        (self.time, self.writer)
    }

    /// Describes the replica's stored write, for a failure message.
    fn describe(&self) -> String {
        match self.value {
            _ if self.time == 0 => "no data".to_owned(),
            None => format!("a delete (by {} at time {})", self.writer, self.time),
            Some(value) => format!(
                "\"{value}\" (written by {} at time {})",
                self.writer, self.time
            ),
        }
    }
}

fn reply_record(node: &str, time: i32, writer: &str, value: Option<&str>) -> Value {
    record!("Held", node, time, writer, value)
}

fn plan_record(value: Option<&str>, repair: Vec<Value>) -> Value {
    record!("ReadPlan", value, repair)
}

fn examples() -> Vec<Example> {
    let (milk, eggs) = (Some("milk"), Some("eggs"));
    examples! {
        "The read returns the newest write and repairs the stale replica":
            resolve_read(vec![reply_record("n1", 10, "n1", milk), reply_record("n2", 20, "n1", eggs)], 2)
            => plan_record(eggs, vec![reply_record("n1", 20, "n1", eggs)]);
        "Replicas that agree need no repair":
            resolve_read(vec![reply_record("n3", 20, "n1", eggs), reply_record("n2", 20, "n1", eggs)], 2)
            => plan_record(eggs, vec![]);
        "The newest write wins even if most replicas have an older one":
            resolve_read(
                vec![
                    reply_record("n1", 10, "n1", milk),
                    reply_record("n2", 20, "n2", eggs),
                    reply_record("n3", 10, "n1", milk),
                ],
                3
            ) => plan_record(eggs, vec![reply_record("n1", 20, "n2", eggs), reply_record("n3", 20, "n2", eggs)]);
        "A newer delete wins and is sent as a repair like any other write":
            resolve_read(vec![reply_record("n1", 10, "n1", milk), reply_record("n2", 20, "n1", None)], 2)
            => plan_record(None, vec![reply_record("n1", 20, "n1", None)]);
        "A replica that has never seen the key is repaired":
            resolve_read(vec![reply_record("n2", 0, "", None), reply_record("n1", 10, "n1", milk)], 2)
            => plan_record(milk, vec![reply_record("n2", 10, "n1", milk)]);
        "A late reply affects the repair but not the returned value":
            resolve_read(vec![reply_record("n1", 10, "n1", milk), reply_record("n2", 20, "n1", eggs)], 1)
            => plan_record(milk, vec![reply_record("n1", 20, "n1", eggs)]);
        "A read with fewer than r replies returns no plan":
            resolve_read(vec![reply_record("n1", 10, "n1", milk)], 2) => Value::Nothing;
    }
}

/// Extracts the replies and the read quorum `r` from a call.
fn parse_replies_and_quorum(step: &Step) -> Option<(Vec<ReplicaReadReply<'_>>, usize)> {
    let [replies, r] = step.with.as_slice() else {
        return None;
    };
    let replies: Option<Vec<ReplicaReadReply<'_>>> = replies
        .items()?
        .iter()
        .map(ReplicaReadReply::from_value)
        .collect();
    Some((replies?, usize::try_from(r.int()?).ok()?))
}

fn is_valid_case(steps: &[Step]) -> bool {
    let is_node = |name: &str| (1..=REPLICAS).any(|id| format!("n{id}") == name);
    steps.iter().all(|step| {
        let Some((replies, r)) = parse_replies_and_quorum(step) else {
            return false;
        };
        let mut nodes: Vec<&str> = replies.iter().map(|held| held.node).collect();
        nodes.sort_unstable();
        nodes.dedup();
        let mut writes = BTreeMap::new();
        (1..=REPLICAS as usize).contains(&r)
            && nodes.len() == replies.len()
            && replies.iter().all(|held| {
                let is_write = match held.time {
                    0 => held.writer.is_empty() && held.value.is_none(),
                    time => (1..=TIME_MAX).contains(&time) && is_node(held.writer),
                };
                // All replicas that have the same write must have the same value.
                let value = *writes
                    .entry(held.timestamp_and_writer())
                    .or_insert(held.value);
                is_node(held.node)
                    && is_write
                    && value == held.value
                    && value.is_none_or(|value| value.len() <= VALUE_CHARS_MAX)
            })
    })
}

/// Generates replies that share a few writes, often with equal timestamps.
fn generate_replies(rng: &mut Rng) -> Vec<Step> {
    let first = rng.between(1, 90) as i32;
    let mut writes = vec![(0, String::new(), None)];
    for writer in 1..=rng.between(1, 4) {
        let value = ["milk", "eggs", "milk", ""][rng.index(4)];
        let value = (!rng.chance(0.2)).then_some(value);
        writes.push((first + rng.below(3) as i32, format!("n{writer}"), value));
    }
    let mut nodes: Vec<i128> = (1..=REPLICAS).collect();
    let count = rng.index(nodes.len()) + 1;
    let mut reply = || {
        let node = nodes.swap_remove(rng.index(nodes.len()));
        let (time, writer, value) = &writes[rng.index(writes.len())];
        reply_record(&format!("n{node}"), *time, writer, *value)
    };
    let replies: Vec<Value> = (0..count).map(|_| reply()).collect();
    let r = 1 + rng.index((count + 1).min(REPLICAS as usize));
    vec![call!("resolve_read", replies, r)]
}

/// Returns the last call's replies and `r`, and the value and repairs in the learner's plan. Returns `None` if the
/// learner correctly reported no quorum.
#[expect(clippy::type_complexity, reason = "it is taken apart at once")]
fn parse_last_read_and_plan(
    done: &[Done],
) -> Result<
    Option<(
        Vec<ReplicaReadReply<'_>>,
        usize,
        Option<&str>,
        Vec<ReplicaReadReply<'_>>,
    )>,
    Wrong,
> {
    let shape = || {
        Wrong::rule(
            "`resolve_read` must return a `ReadPlan` whose `repair` list has one `Held` for each stale \
             replica.",
        )
    };
    let Some((last, (replies, r))) = done
        .last()
        .and_then(|last| Some((last, parse_replies_and_quorum(&last.step)?)))
    else {
        return Ok(None);
    };
    if replies.len() < r {
        return match last.answer {
            Value::Nothing => Ok(None),
            _ => Err(Wrong::answer(
                Value::Nothing,
                format!(
                    "The number of replies is {}, but r is {r}. The read has no quorum, so it must not return \
                     a plan.",
                    replies.len()
                ),
            )),
        };
    }
    if last.answer == Value::Nothing {
        return Err(Wrong::rule(format!(
            "The number of replies is {} and r is {r}. The read has a quorum, so it must return a plan.",
            replies.len()
        )));
    }
    let Some([value, repair]) = last.answer.items() else {
        return Err(shape());
    };
    let repair: Option<Vec<ReplicaReadReply<'_>>> = repair
        .items()
        .and_then(|all| all.iter().map(ReplicaReadReply::from_value).collect());
    Ok(Some((replies, r, value.text(), repair.ok_or_else(shape)?)))
}

fn check_replicas_converge(done: &[Done]) -> Result<(), Wrong> {
    let Some((replies, _, _, repair)) = parse_last_read_and_plan(done)? else {
        return Ok(());
    };
    let mut after = replies.clone();
    for sent in &repair {
        let Some(held) = after.iter_mut().find(|held| held.node == sent.node) else {
            return Err(Wrong::rule(format!(
                "Your plan repairs {}, but that replica didn't reply, so you don't know whether it is stale.",
                sent.node
            )));
        };
        if held.timestamp_and_writer() == sent.timestamp_and_writer() {
            return Err(Wrong::rule(format!(
                "{} doesn't need this repair, because it already has {}.",
                sent.node,
                sent.describe()
            )));
        }
        *held = *sent;
    }
    let differs = after
        .iter()
        .find(|held| held.timestamp_and_writer() != after[0].timestamp_and_writer());
    match differs {
        Some(other) => Err(Wrong::rule(format!(
            "The replicas still disagree after the repair: {} has {}, but {} has {}.",
            after[0].node,
            after[0].describe(),
            other.node,
            other.describe()
        ))),
        None => Ok(()),
    }
}

fn check_against_engine(done: &[Done]) -> Result<(), Wrong> {
    let Some((replies, r, value, repair)) = parse_last_read_and_plan(done)? else {
        return Ok(());
    };
    let (answer, newest) = (merge_replies(&replies[..r]), merge_replies(&replies));
    let stale = replies
        .iter()
        .filter(|held| winning_timestamp(&to_engine_cell(held)) != winning_timestamp(&newest));
    let write = replies
        .iter()
        .find(|held| winning_timestamp(&to_engine_cell(held)) == winning_timestamp(&newest));
    let expected: Vec<ReplicaReadReply<'_>> = stale
        .filter_map(|held| {
            Some(ReplicaReadReply {
                node: held.node,
                ..*write?
            })
        })
        .collect();
    let shown = answer
        .deduplicated_versions()
        .find_map(|(_, version)| version.value.clone());
    let shown = shown.map(|value| String::from_utf8_lossy(&value).into_owned());
    if value == shown.as_deref() && repair == expected {
        return Ok(());
    }
    let among = |replies: &[ReplicaReadReply<'_>], cell: &Cell| {
        let write = replies
            .iter()
            .find(|held| winning_timestamp(&self::to_engine_cell(held)) == winning_timestamp(cell));
        write.map_or(String::new(), ReplicaReadReply::describe)
    };
    let ties = |one: &ReplicaReadReply<'_>| {
        let mut others = replies.iter();
        others.any(|other| other.time == one.time && other.writer != one.writer)
    };
    let tie = match replies.iter().any(ties) {
        true => " If two timestamps are equal, the write with the greater writer name wins.",
        false => "",
    };
    let repair: Vec<Value> = expected
        .iter()
        .map(|to| reply_record(to.node, to.time as i32, to.writer, to.value))
        .collect();
    Err(Wrong::answer(
        plan_record(shown.as_deref(), repair),
        format!(
            "The read should resolve to {}. After the repair, every replica that replied should have {}.{tie}",
            among(&replies[..r], &answer),
            among(&replies, &newest)
        ),
    ))
}

// Reference results, computed with the engine's `Cell` type.

/// Builds the cell of a replica that holds one write and has seen all earlier writes by the same writer.
fn to_engine_cell(held: &ReplicaReadReply<'_>) -> Cell {
    let mut cell = Cell::default();
    let Ok(node) = held.writer.parse::<NodeId>() else {
        return cell;
    };
    let actor = Actor::new(node, 1);
    let mut context = VersionVector::default();
    for counter in 1..held.time as u64 {
        context.see(Dot { actor, counter });
    }
    let stamp = Stamp {
        wall_ms: held.time as u64,
        logical: 0,
        node,
    };
    let version = match held.value {
        Some(value) => Version::new(value.as_bytes().to_vec().into(), stamp),
        None => Version::tombstone(stamp),
    };
    let written = cell.write(actor, &context, version, None, &KeepLatest);
    written.expect("one write has room");
    cell
}

fn merge_replies(replies: &[ReplicaReadReply<'_>]) -> Cell {
    let mut merged = Cell::default();
    for held in replies {
        merged.merge(&to_engine_cell(held), &KeepLatest);
    }
    merged
}

/// Returns the timestamp of the cell's winning write.
fn winning_timestamp(cell: &Cell) -> Option<Stamp> {
    cell.deduplicated_versions()
        .map(|(_, version)| version.stamp)
        .max()
}
