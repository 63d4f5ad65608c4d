//! Checks for the in-memory database. Each level has its own examples and random calls, and all share one model.

use std::collections::BTreeMap;

use kvorum::base::rng::Rng;

use self::directed::{
    backup_at_large_timestamps_case, large_ttls, marker_values, similar_names, similar_prefixes,
};
use crate::model::are_calls_valid;
use crate::{Checks, Done, Example, Step, Value, Wrong, call, examples, properties};

mod directed;

pub(super) const CHECKS: Checks = Checks {
    examples: field_examples,
    fits: is_valid_case,
    properties: properties! {
        rule "Random puts, gets and deletes give the right results": 40 of generate_field_calls => check_against_model;
        rule "Similar keys and fields stay separate": 1 of similar_names => check_against_model;
        rule "No string is reserved as a marker": 1 of marker_values => check_against_model;
    },
    adapters: None,
};

pub(super) const LATER_LEVELS: &[Checks] = &[
    Checks {
        examples: scan_examples,
        properties: properties! {
            rule "Scans follow random writes": 40 of generate_scan_calls => check_against_model;
            rule "Scans tell similar names apart": 1 of similar_prefixes => check_against_model;
        },
        ..CHECKS
    },
    Checks {
        examples: ttl_examples,
        properties: properties! {
            rule "Every method respects random TTLs": 80 of generate_ttl_calls => check_against_model;
            rule "TTLs are exact with large times and similar names": 1 of large_ttls => check_against_model;
        },
        ..CHECKS
    },
    Checks {
        examples: backup_examples,
        properties: properties! {
            rule "Backups can be taken and restored in any order": 120 of generate_backup_calls => check_against_model;
            rule "Backups work with large times": 1 of backup_at_large_timestamps_case => check_against_model;
        },
        ..CHECKS
    },
];

/// A realistic Unix time, which doesn't fit in 32 bits.
const EPOCH_MS: i64 = 1_700_000_000_000;

fn setup_steps() -> Vec<Step> {
    vec![call!("new"), call!("put", "ann", "city", "Oslo")]
}

fn empty_list() -> Value {
    Value::List(Vec::new())
}

fn field_examples() -> Vec<Example> {
    let mut all = examples! {
        after setup_steps();
        "A record has several fields": put("ann", "plan", "free"), get("ann", "city") => "Oslo";
        "A put replaces the value": put("ann", "city", "Lima"), get("ann", "city") => "Lima";
        "A missing field has no value": get("ann", "plan") => Value::Nothing;
        "Each record has its own fields": get("bob", "city") => Value::Nothing;
        "A value may be empty": put("ann", "city", ""), get("ann", "city") => "";
        "A colon is an ordinary character": put("a:b", "c", "x"), get("a", "b:c") => Value::Nothing;
        "A deleted field has no value": delete("ann", "city"), get("ann", "city") => Value::Nothing;
        "A delete leaves the other fields":
            put("ann", "plan", "free"), delete("ann", "plan"), get("ann", "city") => "Oslo";
        "Deleting an existing field returns true": put("ann", "city", ""), delete("ann", "city") => true;
        "Deleting a missing field returns false": delete("ann", "plan") => false;
        "Deleting from a missing record returns false": delete("bob", "city") => false;
        "The size counts records, not fields": put("ann", "plan", "free"), put("bob", "city", "Lima"), size() => 2;
        "A record ends with its last field": delete("ann", "city"), size() => 0;
        "Only a put creates a record": get("bob", "city"), delete("eve", "city"), size() => 1;
    };
    let (a, b) = (1, 2);
    all.extend(examples! {
        "No state is shared between two databases": a.new(), a.put("ann", "city", "Oslo"), b.new(), a.size() => 1;
    });
    all
}

fn scan_examples() -> Vec<Example> {
    examples! {
        after setup_steps();
        "A scan returns the matching fields in order":
            put("ann", "plan", "free"), put("ann", "cart", "tea"), scan("ann", "c") => vec!["cart=tea", "city=Oslo"];
        "The empty prefix matches every field":
            put("ann", "plan", ""), put("bob", "age", "7"), scan("ann", "") => vec!["city=Oslo", "plan="];
        "A whole name is its own prefix": scan("ann", "city") => vec!["city=Oslo"];
        "A prefix matches only at the start": scan("ann", "it") => empty_list();
        "A scan of a missing record is empty": scan("bob", "") => empty_list();
        "Fields are sorted by name, not by their formatted text":
            put("bob", "a2", "x"), put("bob", "a10", "y"), put("bob", "a", "z"), scan("bob", "a")
                => vec!["a=z", "a10=y", "a2=x"];
        "The matching keys are listed in order":
            put("amy", "city", "Lima"), put("dan", "city", "Rome"), keys("a") => vec!["amy", "ann"];
        "A record without fields is not listed": delete("ann", "city"), scan("bob", ""), keys("") => empty_list();
    }
}

fn ttl_examples() -> Vec<Example> {
    let mut all = examples! {
        after [setup_steps(), vec![call!("set_time", 10), call!("put_with_ttl", "bob", "code", "42", 5)]].concat();
        "A field expires at its deadline": set_time(15), get("bob", "code") => Value::Nothing;
        "A field is live just before its deadline": set_time(14), get("bob", "code") => "42";
        "The TTL counts down": set_time(12), ttl("bob", "code") => 3;
        "An expired field has no TTL": set_time(15), ttl("bob", "code") => Value::Nothing;
        "A field from a plain put has no TTL": ttl("ann", "city") => Value::Nothing;
        "A missing field has no TTL": ttl("eve", "code") => Value::Nothing;
        "A plain put removes the TTL": put("bob", "code", "43"), set_time(99), get("bob", "code") => "43";
        "A longer TTL replaces the old one":
            put_with_ttl("bob", "code", "43", 9), set_time(15), get("bob", "code") => "43";
        "A shorter TTL replaces the old one": put_with_ttl("bob", "code", "43", 2), ttl("bob", "code") => 2;
        "Deleting an expired field returns false": set_time(15), delete("bob", "code") => false;
        "A scan skips expired fields": put("bob", "city", "Lima"), set_time(15), scan("bob", "c") => vec!["city=Lima"];
        "An expired record is not counted": set_time(15), size() => 1;
        "An expired record is not listed": set_time(15), keys("") => vec!["ann"];
        "Times can be large":
            set_time(EPOCH_MS), put_with_ttl("ann", "city", "Lima", EPOCH_MS), ttl("ann", "city") => EPOCH_MS;
    };
    all.extend(examples! {
        "The clock starts at 0": new(), put_with_ttl("bob", "code", "42", 5), set_time(4), ttl("bob", "code") => 1;
    });
    all
}

fn backup_examples() -> Vec<Example> {
    examples! {
        after [setup_steps(), vec![call!("set_time", 10)]].concat();
        "A restored field has the time that it had left":
            put_with_ttl("bob", "code", "42", 8), set_time(13), backup(), set_time(100), restore(50),
            ttl("bob", "code") => 5;
        "A backup counts only live records":
            put("ann", "plan", "free"), put_with_ttl("bob", "code", "42", 5), set_time(15), backup() => 1;
        "An expired field does not come back":
            put_with_ttl("ann", "code", "42", 5), set_time(15), backup(), restore(15), get("ann", "code")
                => Value::Nothing;
        "A later write does not change a backup":
            backup(), put("ann", "city", "Lima"), restore(10), get("ann", "city") => "Oslo";
        "A restore removes newer records": backup(), put("bob", "city", "Lima"), restore(10), keys("") => vec!["ann"];
        "A write after a restore does not change the backup":
            backup(), restore(10), delete("ann", "city"), restore(10), get("ann", "city") => "Oslo";
        "An empty backup can be restored": delete("ann", "city"), backup(), restore(10) => true;
        "A restore without an early enough backup returns false": backup(), restore(9) => false;
        "A failed restore changes nothing": restore(10), get("ann", "city") => "Oslo";
        "A restore ignores backups after its time":
            backup(), set_time(20), put("ann", "city", "Lima"), backup(), restore(19), get("ann", "city") => "Oslo";
        "A later backup survives a restore":
            backup(), set_time(20), put("ann", "city", "Lima"), backup(), restore(10), restore(20),
            get("ann", "city") => "Lima";
        "A restored field with a TTL keeps its value":
            put_with_ttl("bob", "code", "42", 5), backup(), set_time(100), restore(10), get("bob", "code") => "42";
        "The oldest of several backups can be restored":
            backup(), set_time(20), put("ann", "city", "Lima"), backup(), set_time(30), backup(), set_time(40),
            backup(), restore(10), get("ann", "city") => "Oslo";
        "The last backup with the same time counts":
            backup(), put("ann", "city", "Lima"), backup(), restore(10), get("ann", "city") => "Lima";
    }
}

fn is_valid_case(steps: &[Step]) -> bool {
    use Value::{Int, Text};
    let is_allowed = |method: &str, with: &[Value]| {
        matches!(
            (method, with),
            ("new" | "size" | "backup", [])
                | ("keys", [Text(_)])
                | ("get" | "delete" | "scan" | "ttl", [Text(_), Text(_)])
                | ("put", [Text(_), Text(_), Text(_)])
                | ("put_with_ttl", [Text(_), Text(_), Text(_), Int(1..)])
                | ("set_time" | "restore", [Int(0..)])
        )
    };
    let mut now_ms = 0;
    let is_timely = |step: &Step| match step.method {
        "set_time" => std::mem::replace(&mut now_ms, step.int_argument(0)) <= step.int_argument(0),
        "restore" => step.int_argument(0) <= now_ms,
        _ => true,
    };
    are_calls_valid(steps, is_allowed) && steps.iter().all(is_timely)
}

fn generate_field_calls(rng: &mut Rng) -> Vec<Step> {
    random_calls(rng, 8)
}

fn generate_scan_calls(rng: &mut Rng) -> Vec<Step> {
    random_calls(rng, 11)
}

fn generate_ttl_calls(rng: &mut Rng) -> Vec<Step> {
    random_calls(rng, 19)
}

fn generate_backup_calls(rng: &mut Rng) -> Vec<Step> {
    random_calls(rng, 23)
}

/// Generates calls from the first `choices` slots of the table below, in which the methods are ordered by level.
fn random_calls(rng: &mut Rng, choices: usize) -> Vec<Step> {
    let (mut steps, mut now_ms) = (vec![call!("new")], 0);
    for _ in 0..50 {
        let key = ["a", "ab", "ba"][rng.index(3)];
        let field = ["a", "a1", "ba"][rng.index(3)];
        let value = ["x", "y", "a=b", ""][rng.index(4)];
        let prefix = ["", "", "a", "a1", "b"][rng.index(5)];
        steps.push(match rng.index(choices) {
            0..=2 => call!("put", key, field, value),
            3..=4 => call!("delete", key, field),
            5..=6 => call!("get", key, field),
            7 => call!("size"),
            8..=9 => call!("scan", key, prefix),
            10 => call!("keys", prefix),
            11..=13 => call!("put_with_ttl", key, field, value, 1 + rng.index(8)),
            14..=15 => call!("ttl", key, field),
            16..=18 => {
                now_ms += rng.index(4);
                call!("set_time", now_ms)
            }
            19..=20 => call!("backup"),
            _ => call!("restore", rng.index(now_ms + 1)),
        });
    }
    steps
}

/// The live fields by key and name, each with its value and the milliseconds that it has left.
type LiveFields = BTreeMap<(String, String), (String, Option<i64>)>;

/// The model counts TTLs down and drops a field at once, so a backup is a plain copy.
#[derive(Default)]
struct DatabaseModel {
    fields: LiveFields,
    now_ms: i64,
    backups: Vec<(i64, LiveFields)>,
}

impl DatabaseModel {
    fn keys(&self, prefix: &str) -> Vec<String> {
        let mut keys = Vec::from_iter(self.fields.keys().map(|(key, _)| key.clone()));
        keys.dedup();
        keys.retain(|key| key.starts_with(prefix));
        keys
    }

    fn describe_state_for_method(&self, method: &str) -> String {
        if method == "restore" {
            let times = Vec::from_iter(self.backups.iter().map(|(taken_ms, _)| *taken_ms));
            return format!("The backups were taken at the times {times:?}.");
        }
        let fields = self.fields.iter().map(|((key, field), (value, left_ms))| {
            let left = left_ms.map_or(String::new(), |ms| format!(" ({ms} ms left)"));
            format!("{key}.{field} = {value:?}{left}")
        });
        match Vec::from_iter(fields).join(", ").as_str() {
            "" => "Before this call, the database was empty.".to_owned(),
            fields => format!("Before this call, the database held {fields}."),
        }
    }

    /// Applies a call, and returns its result unless the method returns nothing.
    fn apply(&mut self, step: &Step) -> Option<Value> {
        let name = (step.text_argument(0), step.text_argument(1));
        let found = self.fields.get(&name).cloned();
        Some(match step.method {
            "get" => found.map(|(value, _)| value).into(),
            "ttl" => found.and_then(|(_, left_ms)| left_ms).into(),
            "delete" => self.fields.remove(&name).is_some().into(),
            "size" => self.keys("").len().into(),
            "keys" => self.keys(&name.0).into(),
            "scan" => {
                let matching = self
                    .fields
                    .iter()
                    .filter(|((key, field), _)| *key == name.0 && field.starts_with(&name.1));
                Vec::from_iter(matching.map(|((_, field), (value, _))| format!("{field}={value}")))
                    .into()
            }
            "backup" => {
                self.backups.push((self.now_ms, self.fields.clone()));
                self.keys("").len().into()
            }
            "restore" => {
                let last = self
                    .backups
                    .iter()
                    .rfind(|(taken_ms, _)| *taken_ms <= step.int_argument(0));
                last.map(|(_, saved)| self.fields.clone_from(saved))
                    .is_some()
                    .into()
            }
            "put" | "put_with_ttl" => {
                let left_ms = (step.method != "put").then(|| step.int_argument(3));
                self.fields.insert(name, (step.text_argument(2), left_ms));
                return None;
            }
            "set_time" => {
                let passed_ms = step.int_argument(0) - self.now_ms;
                self.now_ms += passed_ms;
                self.fields.retain(|_, (_, left_ms)| {
                    *left_ms = left_ms.map(|ms| ms - passed_ms);
                    left_ms.is_none_or(|ms| ms > 0)
                });
                return None;
            }
            _ => return None,
        })
    }
}

fn check_against_model(done: &[Done]) -> Result<(), Wrong> {
    let Some((last, earlier)) = done.split_last() else {
        return Ok(());
    };
    let mut model = DatabaseModel::default();
    for Done { step, .. } in earlier {
        model.apply(step);
    }
    let why = model.describe_state_for_method(last.step.method);
    match model.apply(&last.step) {
        Some(expected) if !expected.is_met_by(&last.answer) => Err(Wrong::answer(expected, why)),
        _ => Ok(()),
    }
}
