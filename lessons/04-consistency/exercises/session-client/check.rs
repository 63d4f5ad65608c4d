//! Checks for the session client exercise. A model of the cluster tracks what each replica could return, and the
//! engine's checker verifies the four session guarantees.

use std::collections::BTreeMap;

use kvorum::base::rng::Rng;
use kvorum::base::time::Mono;
use kvorum::causal::{Actor, Context, Dot, KeepLatest, Stamp};
use kvorum::check::{
    Asked, History, Operation, Outcome, Promise, Survivors, check_session_guarantees,
};
use kvorum::node::{Answer, Level};
use kvorum::{Code, NodeId};

use crate::{Checks, Done, Example, Step, Value, Wrong, adapters, call, examples, properties};

pub(super) mod directed;

pub(super) const CHECKS: Checks = Checks {
    examples,
    fits: is_valid_case,
    properties: properties! {
        rule "The client uses the first replica with an acceptable response": 150 of generate_session => check_first_eligible_replica;
        engine "The engine's checker confirms all session guarantees": 150 of generate_session => check_session_history;
    },
    adapters: adapters!(),
};

const REPLICAS: usize = 3;
const KEYS: [&str; 2] = ["cart", "name"];
const UNAVAILABLE: &str = "Unavailable";

fn examples() -> Vec<Example> {
    let mut all = examples! {
        "A read skips a replica that missed the session's write":
            new(), stop(1), put("cart", "eggs"), start(1), get("cart") => "eggs";
        "A session reads its own writes": new(), put("cart", "eggs"), get("cart") => "eggs";
        "A read never returns older data than an earlier read":
            new(), write(2, "cart", "tea"), stop(1), get("cart"), start(1), get("cart") => "tea";
        "A read fails instead of returning an older value":
            new(), put("cart", "eggs"), stop(1), get("cart") => UNAVAILABLE;
        "A read may miss a write that the session has not seen":
            new(), write(2, "cart", "tea"), get("cart") => Value::Nothing;
    };
    for step in all.iter_mut().flat_map(|example| &mut example.steps) {
        step.may_raise = matches!(step.method, "put" | "get");
    }
    all
}

fn is_valid_case(steps: &[Step]) -> bool {
    let is_replica = |value: &Value| replica_index(value).is_some();
    let is_key = |value: &Value| value.text().is_some_and(|key| KEYS.contains(&key));
    let mut each = steps.iter().enumerate();
    let mut written: Vec<&Value> = steps.iter().filter_map(written_value).collect();
    let writes = written.len();
    written.sort_by_key(|value| value.text());
    written.dedup();
    // Written values must be unique, so that each value identifies its put.
    written.len() == writes
        && each.all(|(at, step)| match (step.method, step.with.as_slice()) {
            ("new", []) => at == 0,
            (_, _) if at == 0 => false,
            ("put", [key, value]) => is_key(key) && value.text().is_some(),
            ("get", [key]) => is_key(key),
            ("write", [replica, key, value]) => {
                is_replica(replica) && is_key(key) && value.text().is_some()
            }
            ("copy", [from, to]) => is_replica(from) && is_replica(to) && from != to,
            ("stop" | "start", [replica]) => is_replica(replica),
            _ => false,
        })
}

/// Converts a 1-based replica number to an index.
fn replica_index(number: &Value) -> Option<usize> {
    let place = usize::try_from(number.int()?).ok()?.checked_sub(1)?;
    (place < REPLICAS).then_some(place)
}

fn written_value(step: &Step) -> Option<&Value> {
    matches!(step.method, "put" | "write").then(|| step.with.last())?
}

// Generators for random test cases.

fn generate_session(rng: &mut Rng) -> Vec<Step> {
    let mut steps = vec![call!("new")];
    for number in 1..=rng.between(6, 16) {
        let key = KEYS[usize::from(rng.chance(0.3))];
        let value = format!("v{number}");
        let replica = 1 + rng.index(REPLICAS);
        steps.push(match rng.below(10) {
            0..3 => call!("get", key).or_raise(),
            3..5 => call!("put", key, value).or_raise(),
            5 => call!("write", replica, key, value),
            6 => call!("copy", replica, 1 + replica % REPLICAS),
            7 | 8 => call!("stop", replica),
            _ => call!("start", replica),
        });
    }
    // End with a read for which at least one replica is up.
    let replica = 1 + rng.index(REPLICAS);
    steps.extend([call!("start", replica), call!("get", KEYS[0]).or_raise()]);
    steps
}

// Property checks, which validate the results of the learner's code.

/// The version and value that a replica stores for a key.
#[derive(Clone, Copy, Default)]
struct ReplicaStoredValue<'a> {
    version: u64,
    value: Option<&'a str>,
}

/// A model of the replicas' state and of the versions that the session has seen.
#[derive(Default)]
struct Cluster<'a> {
    held: [BTreeMap<&'a str, ReplicaStoredValue<'a>>; REPLICAS],
    silent: [bool; REPLICAS],
    /// For each key, the highest version that the session has seen, and whether it was "read" or "written".
    seen: BTreeMap<&'a str, (u64, &'static str)>,
    /// The version of each value.
    versions: BTreeMap<&'a str, u64>,
    /// Whether a put received a version no higher than one the session had already seen. The engine's checker reports
    /// this violation.
    too_low: bool,
}

impl<'a> Cluster<'a> {
    fn from_calls(done: &'a [Done]) -> Self {
        let mut cluster = Self::default();
        for done in done {
            cluster.apply_call(done);
        }
        cluster
    }

    fn stored_version(&self, place: usize, key: &str) -> ReplicaStoredValue<'a> {
        self.held[place].get(key).copied().unwrap_or_default()
    }

    fn apply_call(&mut self, done: &'a Done) {
        let with = done.step.with.as_slice();
        let text = |at: usize| with.get(at).and_then(Value::text).unwrap_or_default();
        let replica = |at: usize| with.get(at).and_then(replica_index).unwrap_or(0);
        match done.step.method {
            "put" => {
                if let Some((place, version)) = parse_replica_and_version(&done.answer) {
                    let seen = self.seen.get(text(0)).map_or(0, |seen| seen.0);
                    self.too_low |= version <= seen;
                    self.store_on_replica(place, text(0), version, text(1));
                    self.observe_version(text(0), version, "written");
                }
            }
            "get" => {
                let version = self.version_from_get_result(&done.answer);
                if let Some(version) = version {
                    self.observe_version(text(0), version, "read");
                }
            }
            "write" => {
                let version = done.answer.int().unwrap_or(0) as u64;
                self.store_on_replica(replica(0), text(1), version, text(2));
            }
            "copy" => {
                for (key, held) in self.held[replica(0)].clone() {
                    if held.version > self.stored_version(replica(1), key).version {
                        self.held[replica(1)].insert(key, held);
                    }
                }
            }
            "stop" => self.silent[replica(0)] = true,
            "start" => self.silent[replica(0)] = false,
            _ => {}
        }
    }

    fn store_on_replica(&mut self, place: usize, key: &'a str, version: u64, value: &'a str) {
        let value = Some(value);
        self.held[place].insert(key, ReplicaStoredValue { version, value });
        self.versions.extend(value.map(|value| (value, version)));
    }

    fn observe_version(&mut self, key: &'a str, version: u64, how: &'static str) {
        let seen = self.seen.entry(key).or_default();
        if version > seen.0 {
            *seen = (version, how);
        }
    }

    /// Returns the version that a get observed, or `None` for an error or a value that was never written.
    fn version_from_get_result(&self, answer: &Value) -> Option<u64> {
        match answer {
            Value::Nothing => Some(0),
            Value::Text(value) => self.versions.get(value.as_str()).copied(),
            _ => None,
        }
    }

    /// Describes the session's and each replica's version of `key`, for a failure message.
    fn describe_versions(&self, key: &str) -> String {
        let replicas = (0..REPLICAS).map(|place| {
            let number = place + 1;
            match self.stored_version(place, key) {
                _ if self.silent[place] => format!("replica {number} is down"),
                ReplicaStoredValue { value: None, .. } => format!("replica {number} has no value"),
                ReplicaStoredValue { version, .. } => {
                    format!("replica {number} has version {version}")
                }
            }
        });
        let replicas: Vec<String> = replicas.collect();
        let seen = match self.seen.get(key) {
            Some((version, how)) => format!("This session has {how} version {version} of {key}"),
            None => format!("This session has not seen any version of {key}"),
        };
        format!("{seen}. Right now, {}.", replicas.join(", "))
    }
}

/// Extracts the replica index and the assigned version from a put's result.
fn parse_replica_and_version(answer: &Value) -> Option<(usize, u64)> {
    let [replica, version] = answer.items()? else {
        return None;
    };
    Some((replica_index(replica)?, u64::try_from(version.int()?).ok()?))
}

fn check_first_eligible_replica(done: &[Done]) -> Result<(), Wrong> {
    let Some((Done { step, answer }, before)) = done.split_last() else {
        return Ok(());
    };
    let Some(key) = step.with.first().and_then(Value::text) else {
        return Ok(());
    };
    let cluster = Cluster::from_calls(before);
    if cluster.too_low {
        return Ok(());
    }
    let mut answering = (0..REPLICAS).filter(|place| !cluster.silent[*place]);
    if step.method == "put" {
        let due = answering.next();
        return match (due, parse_replica_and_version(answer)) {
            (Some(due), Some((place, _))) if place == due => Ok(()),
            (None, _) if answer.text() == Some(UNAVAILABLE) => Ok(()),
            (None, _) => Err(Wrong::answer(UNAVAILABLE, "All replicas are down.")),
            (Some(due), _) => Err(Wrong::rule(format!(
                "The write must go to replica {}, because it is the first replica that is up. A write is shown \
                 as [replica, version].",
                due + 1
            ))),
        };
    }
    let version_min = cluster.seen.get(key).map_or(0, |seen| seen.0);
    let found = answering
        .map(|place| cluster.stored_version(place, key))
        .find(|held| held.version >= version_min);
    let expected = found.map_or(UNAVAILABLE.into(), |held| Value::from(held.value));
    match expected == *answer {
        true => Ok(()),
        false => Err(Wrong::answer(expected, cluster.describe_versions(key))),
    }
}

fn check_session_history(done: &[Done]) -> Result<(), Wrong> {
    let Some((last, before)) = done.split_last() else {
        return Ok(());
    };
    let verdict =
        check_session_guarantees(&to_engine_history(done), &KeepLatest, &Survivors::default());
    // A case can start with calls that only change the replicas.
    let Some(violation) = verdict.err().filter(|it| !it.has_nothing_to_check()) else {
        return Ok(());
    };
    let key = last.step.with.first().and_then(Value::text);
    let cluster = Cluster::from_calls(before);
    let versions = cluster.describe_versions(key.unwrap_or_default());
    let lost = match parse_replica_and_version(&last.answer) {
        Some((place, version)) => format!(
            " Replica {} gave this write version {version}. The higher version wins when the replicas synchronize, \
             so this write will be lost.",
            place + 1
        ),
        None => String::new(),
    };
    Err(Wrong::rule(format!(
        "The \"{}\" guarantee is violated. {versions}{lost}",
        violation.rule
    )))
}

/// Converts the session's puts and gets to the engine's history format. Seeing version N of a key implies seeing all
/// earlier versions.
fn to_engine_history(done: &[Done]) -> History {
    let cluster = Cluster::from_calls(done);
    let mut history = History::default();
    for (at, Done { step, answer }) in done.iter().enumerate() {
        let text = |at: usize| step.with.get(at).and_then(Value::text).unwrap_or_default();
        let (asked, version, values) = match step.method {
            "put" => {
                let value = text(1).as_bytes().to_vec().into();
                let context = Context::default();
                let version = parse_replica_and_version(answer).map(|(_, version)| version);
                (Asked::Put { value, context }, version, Vec::new())
            }
            "get" => {
                let value = answer.text().map(|value| value.as_bytes().to_vec().into());
                let values = value.into_iter().collect();
                (Asked::Get, cluster.version_from_get_result(answer), values)
            }
            _ => continue,
        };
        let dot = |counter| Dot {
            actor: Actor::new(NodeId(1), 1),
            counter,
        };
        let outcome = match version {
            None => Outcome::Failed(Code::Unavailable),
            Some(version) => {
                let mut context = Context::default();
                (1..=version).for_each(|counter| context.seen.see(dot(counter)));
                context.stamp = Stamp {
                    wall_ms: version,
                    ..Stamp::default()
                };
                Outcome::Done(Answer {
                    values,
                    context,
                    dot: (step.method == "put").then(|| dot(version)),
                    ..Answer::default()
                })
            }
        };
        let time = at as u64 * 1_000_000;
        // `History::open` never fails.
        let _ = history.open(Operation {
            client: 1,
            session: Some(1),
            via: NodeId(1),
            key: text(0).as_bytes().to_vec().into(),
            asked,
            token: None,
            level: Level::Count(1),
            quorum: 1,
            expires: false,
            promise: Promise::Strict,
            called: Mono(time),
            ended: Some(Mono(time + 1)),
            outcome,
        });
    }
    history
}
