//! Checks for the sampled LRU exercise. When the sample covers the whole cache, evictions must match the engine's exact
//! LRU.

use kvorum::base::rng::Rng;
use kvorum::expiry::policy::{EvictionPolicy, Item, Lru};
use kvorum::expiry::{NEVER_MS, Slot};

use crate::{Checks, Done, Example, Step, Value, Wrong, call, examples, properties, record};

pub(super) mod directed;
pub(super) mod front;

pub(super) const CHECKS: Checks = Checks {
    examples,
    fits: is_valid_case,
    properties: properties! {
        rule "The evicted entry is the least recently used one in the sample":
            60 of generate_distinct_puts => check_victim_age;
        rule "With one sample, any entry can be evicted": 10 of generate_single_sample_cache => check_victims_are_random;
        engine "When all entries are sampled, evictions match Kvorum's exact LRU":
            100 of generate_fully_sampled_cache => check_against_engine;
    },
    adapters: None,
};

const CAPACITY_MAX: u64 = 12;
const KEYS: u64 = 99;
/// The cache capacity for the test that uses a sample size of one.
const DRAWN_FROM: u64 = 6;
/// If this many consecutive victims have the same age rank, the choice is considered not random.
const NO_CHANCE: usize = 11;

fn new_cache_step(capacity: u64, samples: u64, seed: u64) -> Step {
    call!("new", capacity, samples, record!("Random", seed))
}

fn key_name(number: u64) -> String {
    format!("k{number}")
}

fn examples() -> Vec<Example> {
    examples! {
        after vec![new_cache_step(2, 2, 1), call!("put", "k1", "milk"), call!("put", "k2", "tea")];
        "The least recently used entry is evicted": put("k3", "rice") => "k1";
        "Updating an existing key evicts nothing": put("k2", "rice") => Value::Nothing;
        "A read returns the latest value": put("k2", "rice"), get("k2") => "rice";
        "Updating a key counts as a use": put("k1", "rice"), put("k3", "eggs") => "k2";
        "An evicted key is no longer in the cache": put("k3", "rice"), get("k1") => Value::Nothing;
    }
}

fn to_u64(value: Option<&Value>) -> Option<u64> {
    value?.int()?.try_into().ok()
}

/// Extracts the capacity and the sample size from the `new` call.
fn parse_capacity_and_sample_size(steps: &[&Step]) -> Option<(usize, usize)> {
    let new = steps.first()?;
    let [capacity, samples] = [0, 1].map(|at| to_u64(new.with.get(at)));
    Some((capacity? as usize, samples? as usize))
}

fn key_number(step: &Step) -> Option<u64> {
    let number = step.with.first()?.text()?.strip_prefix('k')?.parse().ok()?;
    (1..=KEYS).contains(&number).then_some(number)
}

fn is_valid_case(steps: &[Step]) -> bool {
    let is_size = |size: &Value| {
        let size = to_u64(Some(size));
        size.is_some_and(|size| (1..=CAPACITY_MAX).contains(&size))
    };
    let is_cache = |step: &Step| match step.with.as_slice() {
        [capacity, samples, Value::Record(..)] => is_size(capacity) && is_size(samples),
        _ => false,
    };
    steps.iter().enumerate().all(|(at, step)| {
        let exists = steps[..at].iter().any(|earlier| earlier.on == step.on);
        match step.method {
            "new" => !exists && is_cache(step),
            "get" => exists && step.with.len() == 1 && key_number(step).is_some(),
            _ => exists && step.with.len() == 2 && key_number(step).is_some(),
        }
    })
}

// Generators for random test cases.

/// Generates one put for each key, so that the recency order equals the key order.
fn generate_distinct_puts(rng: &mut Rng) -> Vec<Step> {
    let capacity = rng.between(2, CAPACITY_MAX);
    let new = new_cache_step(capacity, rng.between(1, capacity), rng.below(1_000));
    let puts = (1..=capacity + 20).map(|number| call!("put", key_name(number), "milk"));
    [new].into_iter().chain(puts).collect()
}

fn generate_single_sample_cache(rng: &mut Rng) -> Vec<Step> {
    let puts = (1..=DRAWN_FROM + 40).map(|number| call!("put", key_name(number), "milk"));
    let new = new_cache_step(DRAWN_FROM, 1, rng.below(1_000));
    [new].into_iter().chain(puts).collect()
}

fn generate_fully_sampled_cache(rng: &mut Rng) -> Vec<Step> {
    let capacity = rng.between(1, 5);
    let samples = rng.between(capacity, CAPACITY_MAX);
    let mut steps = vec![new_cache_step(capacity, samples, rng.below(1_000))];
    for _ in 0..25 {
        let key = key_name(rng.between(1, 8));
        steps.push(match rng.chance(0.5) {
            true => call!("get", key),
            false => call!("put", key, ["milk", "tea", "rice"][rng.index(3)]),
        });
    }
    steps
}

// Property checks, which validate the results of the learner's code.

/// Returns each evicted key together with the cached keys at that time, oldest first. Assumes that each key is put only
/// once.
fn evictions_with_cached_keys(done: &[Done]) -> Result<Vec<(&str, Vec<&str>)>, Wrong> {
    let steps: Vec<&Step> = done.iter().map(|done| &done.step).collect();
    let (capacity, _) = parse_capacity_and_sample_size(&steps).unwrap_or((1, 1));
    let (mut there, mut victims) = (Vec::new(), Vec::new());
    for Done { step, answer } in &done[1..] {
        let key = step.with.first().and_then(Value::text).unwrap_or("");
        if there.len() < capacity {
            if *answer != Value::Nothing {
                return Err(Wrong::answer(
                    Value::Nothing,
                    format!(
                        "The cache is not full, so nothing should be evicted. Its capacity is {capacity}, and its \
                         size was {}.",
                        there.len()
                    ),
                ));
            }
        } else {
            let victim = answer
                .text()
                .and_then(|gone| Some((gone, there.iter().position(|key| *key == gone)?)));
            let Some((gone, place)) = victim else {
                return Err(Wrong::rule(format!(
                    "The cache is full, so `put` must evict one of these keys and return it: {}.",
                    there.join(", ")
                )));
            };
            victims.push((gone, there.clone()));
            there.remove(place);
        }
        there.push(key);
    }
    Ok(victims)
}

fn check_victim_age(done: &[Done]) -> Result<(), Wrong> {
    let steps: Vec<&Step> = done.iter().map(|done| &done.step).collect();
    let (capacity, samples) = parse_capacity_and_sample_size(&steps).unwrap_or((1, 1));
    let victims = evictions_with_cached_keys(done)?;
    let Some((gone, there)) = victims.last() else {
        return Ok(());
    };
    let newer = there.iter().rev().take_while(|key| *key != gone).count();
    let compared = samples.min(capacity);
    if newer + 1 >= compared {
        return Ok(());
    }
    Err(Wrong::rule(format!(
        "The evicted entry is the oldest of {compared} distinct samples, so the number of newer entries must be at \
         least {}. For {gone}, that number is only {newer}. The keys were, oldest first: {}.",
        compared - 1,
        there.join(", ")
    )))
}

fn check_victims_are_random(done: &[Done]) -> Result<(), Wrong> {
    let steps: Vec<&Step> = done.iter().map(|done| &done.step).collect();
    if parse_capacity_and_sample_size(&steps) != Some((DRAWN_FROM as usize, 1)) {
        return Ok(());
    }
    let victims = evictions_with_cached_keys(done)?;
    let age = |(gone, there): &(&str, Vec<&str>)| there.iter().position(|key| key == gone);
    let mut ages: Vec<_> = victims.iter().rev().take(NO_CHANCE).map(age).collect();
    if ages.len() < NO_CHANCE {
        return Ok(());
    }
    ages.dedup();
    let [Some(age)] = ages.as_slice() else {
        return Ok(());
    };
    let age = match age {
        0 => "the oldest entry".to_owned(),
        _ if age + 1 == DRAWN_FROM as usize => "the newest entry".to_owned(),
        _ => format!("entry number {}, counting from the oldest", age + 1),
    };
    Err(Wrong::rule(format!(
        "With one sample, each of the {DRAWN_FROM} entries is equally likely to be evicted. Your choice is not \
         random, because the last {NO_CHANCE} evictions all picked {age}."
    )))
}

/// An exact LRU cache built on the engine's policy. It uses each key's number as its slot.
#[derive(Default)]
struct ExactLru {
    policy: Lru,
    values: Vec<(u64, Value)>,
}

impl ExactLru {
    fn item_for_key(key: u64) -> Item {
        Item {
            key_hash: key,
            weight_bytes: 1,
            deadline_ms: NEVER_MS,
        }
    }

    fn get(&mut self, key: u64) -> Value {
        let Some((_, value)) = self.values.iter().find(|(known, _)| *known == key) else {
            return Value::Nothing;
        };
        self.policy.on_hit(key as Slot, 0);
        value.clone()
    }

    fn put(&mut self, key: u64, value: Value, capacity: usize) -> Value {
        if let Some(known) = self.values.iter_mut().find(|(known, _)| *known == key) {
            known.1 = value;
            self.policy
                .on_update(key as Slot, Self::item_for_key(key), 0);
            return Value::Nothing;
        }
        let mut gone = Value::Nothing;
        if self.values.len() == capacity
            && let Some(victim) = self.policy.victim(Self::item_for_key(key), 0)
        {
            self.policy.on_evict(victim);
            self.values.retain(|(known, _)| *known != u64::from(victim));
            gone = self::key_name(victim.into()).into();
        }
        self.policy
            .on_insert(key as Slot, Self::item_for_key(key), 0);
        self.values.push((key, value));
        gone
    }

    /// Returns the keys in eviction order, least recently used first.
    fn eviction_order(&self) -> Vec<String> {
        let mut policy = self.policy.clone();
        let oldest = || {
            let victim = policy.victim(Self::item_for_key(0), 0)?;
            policy.on_evict(victim);
            Some(key_name(victim.into()))
        };
        core::iter::from_fn(oldest).collect()
    }
}

fn check_against_engine(done: &[Done]) -> Result<(), Wrong> {
    let steps: Vec<&Step> = done.iter().map(|done| &done.step).collect();
    let Some((capacity, samples)) =
        parse_capacity_and_sample_size(&steps).filter(|(capacity, samples)| samples >= capacity)
    else {
        return Ok(());
    };
    let mut exact = ExactLru::default();
    let (mut expected, mut order) = (Value::Nothing, Vec::new());
    for step in &steps[1..] {
        order = exact.eviction_order();
        let key = key_number(step).unwrap_or(0);
        expected = match step.with.get(1) {
            Some(value) => exact.put(key, value.clone(), capacity),
            None => exact.get(key),
        };
    }
    match done.last() {
        Some(last) if done.len() > 1 && last.answer != expected => {
            let order = match order.is_empty() {
                true => "The cache was empty.".to_owned(),
                false => format!(
                    "From least to most recently used, the keys were {}.",
                    order.join(", ")
                ),
            };
            Err(Wrong::answer(
                expected,
                format!(
                    "{order} The sample size ({samples}) is at least the capacity ({capacity}), so all entries must \
                     be compared."
                ),
            ))
        }
        _ => Ok(()),
    }
}
