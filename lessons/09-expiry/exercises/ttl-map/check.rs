//! Checks for the TTL map exercise. The engine's cache, which uses a timing wheel, provides the expected results.

use kvorum::base::rng::Rng;
use kvorum::expiry::NEVER_MS;
use kvorum::expiry::cache::{ByteCache, CacheConfig, MaxmemoryPolicy};

use crate::{Checks, Done, Example, Step, Value, Wrong, call, examples, properties};

pub(super) mod directed;

pub(super) const CHECKS: Checks = Checks {
    examples,
    fits: is_valid_case,
    properties: properties! {
        rule "A value is visible until it expires, and never afterward":
            100 of random_steps => check_expiry;
        rule "A sweep that does not use its whole budget leaves no expired entries":
            100 of generate_sweeps => check_sweep_removes_expired;
        engine "Every result matches Kvorum's own cache": 150 of random_steps => check_against_engine;
    },
    adapters: None,
};

const KEYS: [&str; 5] = ["a", "b", "c", "d", "e"];
const BUDGET_MAX: u64 = 5;

fn examples() -> Vec<Example> {
    examples! {
        "A value is visible until it expires":
            new(), put(0, "a", "milk", 100), get(99, "a") => "milk";
        "A value is gone at its exact expiration time":
            new(), put(0, "a", "milk", 100), get(100, "a") => Value::Nothing;
        "A write without a TTL clears the previous expiration time":
            new(), put(0, "a", "milk", 100), put(50, "a", "tea"), get(5_000, "a") => "tea";
        "An expired entry uses memory until it is removed":
            new(), put(0, "a", "milk", 10), put(20, "b", "tea", 10), size() => 2;
        "A sweep removes no more than its budget":
            new(), put(0, "a", "milk", 10), put(0, "b", "tea", 20), put(0, "c", "rice", 30),
            sweep(50, 2) => 2;
    }
}

/// The arguments of a `put` call.
#[derive(Clone, Copy)]
struct Put<'a> {
    now_ms: u64,
    key: &'a str,
    value: &'a str,
    ttl_ms: Option<u64>,
}

impl Put<'_> {
    fn expiry_ms(&self) -> u64 {
        self.ttl_ms.map_or(NEVER_MS, |ttl_ms| self.now_ms + ttl_ms)
    }

    fn describe(&self) -> String {
        let Self {
            now_ms, key, value, ..
        } = self;
        match self.ttl_ms {
            Some(ttl_ms) => format!(
                "Key {key} was set to {value} at {now_ms} ms with a TTL of {ttl_ms} ms, so it expires at {} ms",
                self.expiry_ms()
            ),
            None => {
                format!(
                    "Key {key} was set to {value} at {now_ms} ms without a TTL, so it never expires"
                )
            }
        }
    }
}

fn to_u64(value: Option<&Value>) -> Option<u64> {
    value?.int()?.try_into().ok()
}

fn parse_put(step: &Step) -> Option<Put<'_>> {
    let with = &step.with;
    (step.method == "put").then_some(())?;
    Some(Put {
        now_ms: to_u64(with.first())?,
        key: with.get(1)?.text()?,
        value: with.get(2)?.text()?,
        ttl_ms: to_u64(with.get(3)),
    })
}

/// Returns the latest put of each key.
fn latest_put_per_key<'a>(steps: impl Iterator<Item = &'a Step>) -> Vec<Put<'a>> {
    let mut held: Vec<Put<'_>> = Vec::new();
    for put in steps.filter_map(parse_put) {
        held.retain(|old| old.key != put.key);
        held.push(put);
    }
    held
}

fn is_valid_case(steps: &[Step]) -> bool {
    let is_key = |key: &Value| key.text().is_some_and(|key| KEYS.contains(&key));
    let mut now_ms = 0;
    let mut ends = Vec::new();
    steps.first() == Some(&call!("new"))
        && steps[1..].iter().all(|step| {
            if step.method == "size" {
                return step.with.is_empty();
            }
            let Some(at_ms) = to_u64(step.with.first()).filter(|at_ms| *at_ms >= now_ms) else {
                return false;
            };
            now_ms = at_ms;
            match (step.method, &step.with[1..]) {
                ("put", [key, Value::Text(_)]) | ("get", [key]) => is_key(key),
                ("put", [key, Value::Text(_), ttl_ms]) => {
                    let ttl_ms = to_u64(Some(ttl_ms)).unwrap_or(0);
                    let end_ms = now_ms + ttl_ms;
                    let is_new = !ends.contains(&end_ms);
                    ends.push(end_ms);
                    is_key(key) && ttl_ms > 0 && is_new
                }
                ("sweep", [budget]) => {
                    to_u64(Some(budget)).is_some_and(|budget| (1..=BUDGET_MAX).contains(&budget))
                }
                _ => false,
            }
        })
}

// Generators for random test cases.

struct CaseBuilder<'a> {
    rng: &'a mut Rng,
    now_ms: u64,
    ends: Vec<u64>,
    steps: Vec<Step>,
}

impl<'a> CaseBuilder<'a> {
    fn new(rng: &'a mut Rng) -> Self {
        Self {
            rng,
            now_ms: 0,
            ends: Vec::new(),
            steps: vec![call!("new")],
        }
    }

    fn random_key(&mut self) -> &'static str {
        KEYS[self.rng.index(KEYS.len())]
    }

    fn push_put(&mut self) {
        let (key, now_ms) = (self.random_key(), self.now_ms);
        let value = ["milk", "tea", "rice", "eggs"][self.rng.index(4)];
        if self.rng.chance(0.2) {
            self.steps.push(call!("put", now_ms, key, value));
            return;
        }
        let mut ttl_ms = self.rng.between(1, 60);
        while self.ends.contains(&(now_ms + ttl_ms)) {
            ttl_ms += 1;
        }
        self.ends.push(now_ms + ttl_ms);
        self.steps.push(call!("put", now_ms, key, value, ttl_ms));
    }

    fn push_get(&mut self) {
        let (key, now_ms) = (self.random_key(), self.now_ms);
        self.steps.push(call!("get", now_ms, key));
    }

    fn push_sweep(&mut self) {
        let (now_ms, budget) = (self.now_ms, self.rng.between(1, BUDGET_MAX));
        self.steps.push(call!("sweep", now_ms, budget));
        self.steps.push(call!("size"));
    }

    fn advance_time(&mut self) {
        self.now_ms += self.rng.below(25);
    }
}

fn random_steps(rng: &mut Rng) -> Vec<Step> {
    let mut builder = CaseBuilder::new(rng);
    for _ in 0..25 {
        builder.advance_time();
        match builder.rng.below(5) {
            0 | 1 => builder.push_put(),
            2 | 3 => builder.push_get(),
            _ => builder.push_sweep(),
        }
    }
    builder.steps
}

fn generate_sweeps(rng: &mut Rng) -> Vec<Step> {
    let mut builder = CaseBuilder::new(rng);
    for _ in 0..4 {
        for _ in 0..5 {
            builder.push_put();
        }
        builder.advance_time();
        builder.advance_time();
        builder.push_sweep();
    }
    builder.steps
}

// Property checks, which validate the results of the learner's code.

fn check_expiry(done: &[Done]) -> Result<(), Wrong> {
    let Some(Done { step, answer }) = done.last().filter(|done| done.step.method == "get") else {
        return Ok(());
    };
    let now_ms = to_u64(step.with.first()).unwrap_or(0);
    let key = step.with.get(1).and_then(Value::text).unwrap_or("");
    let held = latest_put_per_key(done.iter().map(|done| &done.step));
    let Some(put) = held.iter().find(|put| put.key == key) else {
        return match answer {
            Value::Nothing => Ok(()),
            _ => Err(Wrong::answer(
                Value::Nothing,
                format!("Key {key} was never written."),
            )),
        };
    };
    let lives = now_ms < put.expiry_ms();
    let expected = match lives {
        true => put.value.into(),
        false => Value::Nothing,
    };
    if *answer == expected {
        return Ok(());
    }
    let swept = done.iter().any(|done| done.step.method == "sweep");
    let hint = match (lives, answer) {
        (true, Value::Nothing) if swept => {
            " A sweep must remove only expired entries. Overwriting a key replaces its expiration time."
        }
        _ => "",
    };
    Err(Wrong::answer(
        expected,
        format!("{}. The current time is {now_ms} ms.{hint}", put.describe()),
    ))
}

fn check_sweep_removes_expired(done: &[Done]) -> Result<(), Wrong> {
    let [.., swept, size] = done else {
        return Ok(());
    };
    if (swept.step.method, size.step.method) != ("sweep", "size") {
        return Ok(());
    }
    let [now_ms, budget] = [0, 1].map(|at| to_u64(swept.step.with.get(at)).unwrap_or(0));
    let removed = to_u64(Some(&swept.answer))
        .ok_or_else(|| Wrong::rule("`sweep` must return the number of entries that it removed."))?;
    let held = latest_put_per_key(done.iter().map(|done| &done.step));
    let living = held.iter().filter(|put| now_ms < put.expiry_ms()).count();
    if removed >= budget || size.answer == Value::from(living) {
        return Ok(());
    }
    Err(Wrong::answer(
        living,
        format!(
            "The sweep at {now_ms} ms had a budget of {budget} and removed only {removed}. It should have stopped \
             only when no expired entries were left, so `size` must equal the number of unexpired entries."
        ),
    ))
}

/// Replays `steps` on the engine's cache. Returns the cache and the result of the last step.
fn replay_on_engine(steps: impl Iterator<Item = Step>) -> Option<(ByteCache, Value)> {
    let config = CacheConfig {
        policy: MaxmemoryPolicy::NoEviction,
        ..CacheConfig::default()
    };
    let mut cache = ByteCache::new(config).ok()?;
    let mut answer = Value::Nothing;
    for step in steps {
        let now_ms = to_u64(step.with.first()).unwrap_or(0);
        answer = Value::Nothing;
        if let Some(put) = parse_put(&step) {
            let (key, value) = (put.key.as_bytes(), put.value.as_bytes());
            cache.put(key, value, put.expiry_ms(), now_ms).ok()?;
            continue;
        }
        answer = match step.method {
            "get" => {
                let key = step.with.get(1)?.text()?;
                let value = cache.get(key.as_bytes(), now_ms);
                value
                    .map(|value| String::from_utf8_lossy(value).into_owned())
                    .into()
            }
            "sweep" => {
                let budget = to_u64(step.with.get(1))? as usize;
                cache.expire_due(now_ms, budget).expired.into()
            }
            "size" => cache.stats().entries.into(),
            _ => continue,
        };
    }
    Some((cache, answer))
}

fn check_against_engine(done: &[Done]) -> Result<(), Wrong> {
    let Some((last, before)) = done.split_last() else {
        return Ok(());
    };
    let steps = || done.iter().map(|done| done.step.clone());
    let replay = (
        replay_on_engine(steps()),
        replay_on_engine(steps().take(before.len())),
    );
    let (Some((_, expected)), Some((cache, _))) = replay else {
        return Ok(());
    };
    if last.answer == expected || matches!(last.step.method, "new" | "put") {
        return Ok(());
    }
    // No entry has expired at time 0, so querying at that time finds every entry that is still in memory.
    let held = latest_put_per_key(before.iter().map(|done| &done.step)).into_iter();
    let held = held.filter(|put| cache.deadline_ms(put.key.as_bytes(), 0).is_some());
    let held: Vec<String> = held
        .map(|put| match put.ttl_ms {
            Some(_) => format!("{} (expires at {} ms)", put.key, put.expiry_ms()),
            None => format!("{} (never expires)", put.key),
        })
        .collect();
    let held = match held.is_empty() {
        true => "nothing".to_owned(),
        false => held.join(", "),
    };
    let read = before.iter().any(|done| done.step.method == "get");
    let rule = match read {
        true => " A read that finds an expired entry must remove it.",
        false => " An entry counts as removed only if it was still in memory.",
    };
    Err(Wrong::answer(
        expected,
        format!("Before this call, the map should contain {held}.{rule}"),
    ))
}
