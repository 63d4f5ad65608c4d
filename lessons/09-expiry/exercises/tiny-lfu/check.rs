//! Checks for the TinyLFU admission exercise. On long traces, the learner's cache must get more hits than the engine's
//! LRU.

use kvorum::base::rng::Rng;
use kvorum::expiry::policy::Lru;
use kvorum::expiry::trace::Replay;

use crate::{Checks, Done, Example, Step, Wrong, adapters, call, examples, properties};

pub(super) mod directed;
pub(super) mod front;

pub(super) const CHECKS: Checks = Checks {
    examples,
    fits: is_valid_case,
    properties: properties! {
        rule "An estimate is never lower than the key's recent use count":
            40 of generate_colliding_keys => check_no_underestimate;
        rule "An estimate is the minimum of the key's four counters": 60 of generate_colliding_keys => check_minimum_counter;
        engine "Your cache gets more hits than LRU after a scan and after the hot keys change":
            8 of generate_access_traces => check_beats_lru;
    },
    adapters: adapters!(),
};

const CAPACITY_MAX: u64 = 30;
const KEY_MAX: u64 = 2_000_000;
/// The maximum number of accesses in one `zipf` or `scan` call.
const ACCESSES_MAX: u64 = 2_000;
const COUNT_MAX: u64 = 15;
/// The offset added to scanned keys, which keeps them apart from the keys of Zipf traces.
const SCANNED: u64 = 1_000_000;
/// The number of warm-up accesses after which a cache should have learned its hot keys.
const WARM: u64 = 1_500;

fn examples() -> Vec<Example> {
    examples! {
        "A key that was used more often than the victim is admitted":
            new(10), record(1), record(2), record(2), admit(2, 1) => true;
        "In a tie, the victim stays": new(10), record(1), record(2), admit(2, 1) => false;
        "A new key is cached if there is room":
            new(10), access(1), access(1) => true;
        "A key that is used only once evicts nothing":
            new(1), access(1), access(1), access(2), access(1) => true;
    }
}

fn int_arguments(step: &Step) -> Option<Vec<u64>> {
    let numbers = step.with.iter().map(|value| value.int()?.try_into().ok());
    numbers.collect()
}

fn is_valid_case(steps: &[Step]) -> bool {
    steps.iter().enumerate().all(|(at, step)| {
        let Some(with) = int_arguments(step) else {
            return false;
        };
        match (step.method, with.as_slice()) {
            ("new", [capacity]) => at == 0 && (1..=CAPACITY_MAX).contains(capacity),
            ("record" | "estimate" | "access", [key]) => at > 0 && *key <= KEY_MAX,
            ("admit", [candidate, victim]) => at > 0 && *candidate.max(victim) <= KEY_MAX,
            ("zipf", [accesses, _, first]) | ("scan", [accesses, first]) => {
                at > 0 && *accesses <= ACCESSES_MAX && *first < SCANNED / 2
            }
            _ => false,
        }
    })
}

// Generators for random test cases.

/// Generates calls on a very small sketch, so that many keys collide in the same counters.
fn generate_colliding_keys(rng: &mut Rng) -> Vec<Step> {
    let mut steps = vec![call!("new", rng.between(1, 3))];
    let keys = rng.between(3, 12);
    for _ in 0..60 {
        let key = rng.below(keys).min(rng.below(keys));
        steps.push(match rng.below(4) {
            0 => call!("estimate", key),
            _ => call!("record", key),
        });
    }
    steps
}

fn generate_access_traces(rng: &mut Rng) -> Vec<Step> {
    let capacity = 10 * rng.between(2, CAPACITY_MAX / 10);
    let mut seed = || rng.below(1_000);
    let later = 5_000;
    vec![
        call!("new", capacity),
        call!("zipf", WARM, seed(), 0),
        call!("scan", 2 * capacity, 0),
        call!("zipf", 200, seed(), 0),
        call!("zipf", WARM, seed(), later),
        call!("zipf", 500, seed(), later),
    ]
}

// Property checks, which validate the results of the learner's code.

/// A reference implementation of the count-min sketch that the task describes.
struct Sketch {
    capacity: u64,
    rows: [Vec<u64>; 4],
    /// The true use count of each key, which is halved whenever the counters are.
    uses: Vec<(u64, u64)>,
    records: u64,
}

impl Sketch {
    fn from_calls(done: &[Done]) -> Option<Self> {
        let capacity = *int_arguments(&done.first()?.step)?.first()?;
        let mut sketch = Self {
            capacity,
            rows: [(); 4].map(|()| vec![0; 4 * capacity as usize]),
            uses: Vec::new(),
            records: 0,
        };
        for Done { step, .. } in done.iter().filter(|done| done.step.method == "record") {
            sketch.record_access(*int_arguments(step)?.first()?);
        }
        Some(sketch)
    }

    fn counters(&self, key: u64) -> [u64; 4] {
        core::array::from_fn(|row| self.rows[row][self.counter_index(key, row)])
    }

    fn counter_index(&self, key: u64, row: usize) -> usize {
        let odd = (row as u64)
            .wrapping_mul(2)
            .wrapping_mul(0x632B_E59B_D9B4_E019)
            .wrapping_add(0x9E37_79B9_7F4A_7C15);
        let mixed = (key + 1).wrapping_mul(odd);
        ((mixed >> 32) % (4 * self.capacity)) as usize
    }

    fn record_access(&mut self, key: u64) {
        let counters = self.counters(key);
        let least = counters.into_iter().min().unwrap_or(0);
        for (row, count) in counters.into_iter().enumerate() {
            let spot = self.counter_index(key, row);
            self.rows[row][spot] = match count == least {
                true => (count + 1).min(COUNT_MAX),
                false => count,
            };
        }
        match self.uses.iter_mut().find(|(known, _)| *known == key) {
            Some((_, uses)) => *uses = (*uses + 1).min(COUNT_MAX),
            None => self.uses.push((key, 1)),
        }
        self.records += 1;
        if self.records.is_multiple_of(10 * self.capacity) {
            let counters = self.rows.iter_mut().flatten();
            let uses = self.uses.iter_mut().map(|(_, uses)| uses);
            counters.chain(uses).for_each(|count| *count /= 2);
        }
    }

    /// Describes the number of recorded uses and halvings so far, for a failure message.
    fn describe_halvings(&self) -> String {
        match self.records / (10 * self.capacity) {
            0 => format!("after {} recorded uses", self.records),
            1 => format!("after {} recorded uses and one halving", self.records),
            times => format!("after {} recorded uses and {times} halvings", self.records),
        }
    }
}

/// If the last call was `estimate`, returns its key, its result and the reference sketch at that point.
fn parse_estimate_call(done: &[Done]) -> Result<Option<(u64, u64, Sketch)>, Wrong> {
    let last = done.last().filter(|last| last.step.method == "estimate");
    let Some((last, sketch)) = last.and_then(|last| Some((last, Sketch::from_calls(done)?))) else {
        return Ok(None);
    };
    let key = int_arguments(&last.step).and_then(|with| with.first().copied());
    let answer = last
        .answer
        .int()
        .and_then(|answer| u64::try_from(answer).ok());
    let answer =
        answer.ok_or_else(|| Wrong::rule("`estimate` must return a non-negative integer."))?;
    Ok(key.map(|key| (key, answer, sketch)))
}

fn check_no_underestimate(done: &[Done]) -> Result<(), Wrong> {
    let Some((key, answer, sketch)) = parse_estimate_call(done)? else {
        return Ok(());
    };
    let uses = sketch.uses.iter().find(|(known, _)| *known == key);
    let uses = uses.map_or(0, |(_, uses)| *uses);
    if answer >= uses {
        return Ok(());
    }
    Err(Wrong::rule(format!(
        "The estimate for key {key} must be at least {uses} {}. Other keys can increase its counters, but they can \
         never decrease them.",
        sketch.describe_halvings()
    )))
}

fn check_minimum_counter(done: &[Done]) -> Result<(), Wrong> {
    let Some((key, answer, sketch)) = parse_estimate_call(done)? else {
        return Ok(());
    };
    let counters = sketch.counters(key);
    let least = counters.into_iter().min().unwrap_or(0);
    if answer == least {
        return Ok(());
    }
    let counter_list = counters.map(|count| count.to_string()).join(", ");
    Err(Wrong::answer(
        least,
        format!(
            "The four counters of key {key} should be {counter_list} {}. `record` increments only the counters that equal \
             the minimum, and it halves all counters after every {} uses.",
            sketch.describe_halvings(),
            10 * sketch.capacity
        ),
    ))
}

/// Returns the sequence of keys that a call accesses.
fn accessed_keys(step: &Step) -> Vec<u64> {
    match (
        step.method,
        int_arguments(step).unwrap_or_default().as_slice(),
    ) {
        ("access", [key]) => vec![*key],
        ("scan", [keys, first]) => (0..*keys).map(|key| SCANNED + first + key).collect(),
        ("zipf", [accesses, seed, first]) => {
            let mut state = *seed;
            let mut draw = || {
                state = state
                    .wrapping_mul(6_364_136_223_846_793_005)
                    .wrapping_add(1_442_695_040_888_963_407);
                state >> 33
            };
            let mut key = || {
                let bits = draw() % 10;
                first + draw() % (1 << bits)
            };
            (0..*accesses).map(|_| key()).collect()
        }
        _ => Vec::new(),
    }
}

fn check_beats_lru(done: &[Done]) -> Result<(), Wrong> {
    let Some((last, before)) = done
        .split_last()
        .filter(|(last, _)| last.step.method == "zipf")
    else {
        return Ok(());
    };
    let [accesses, _, first] = int_arguments(&last.step).unwrap_or_default()[..] else {
        return Ok(());
    };
    // Compare hit counts only after the cache has been warmed up on the same hot keys.
    let is_same = |step: &&Step| {
        step.method == "zipf" && int_arguments(step).is_some_and(|with| with[2] == first)
    };
    let steps = || before.iter().map(|done| &done.step);
    let known: u64 = steps()
        .filter(is_same)
        .filter_map(|step| int_arguments(step)?.first().copied())
        .sum();
    let capacity = int_arguments(&done[0].step).and_then(|with| with.first().copied());
    let capacity = capacity.filter(|capacity| *capacity >= 20 && known >= WARM && accesses >= 200);
    let Some(capacity) = capacity else {
        return Ok(());
    };
    let mut lru = Replay::new(capacity as u32, Box::new(Lru::default()));
    lru.hit_ratio(steps().flat_map(accessed_keys), 0);
    let keys = accessed_keys(&last.step);
    let expected = keys.into_iter().filter(|key| lru.access(*key, 0)).count();
    let hits = last
        .answer
        .int()
        .and_then(|hits| usize::try_from(hits).ok());
    if hits.is_some_and(|hits| hits > expected) {
        return Ok(());
    }
    // Shrinking can remove the scan or the earlier hot keys. Without either, LRU has no weakness to beat.
    let is_long = |step: &Step, accesses_min: usize| accessed_keys(step).len() >= accesses_min;
    let is_scan = |step: &Step| step.method == "scan" && is_long(step, capacity as usize);
    let is_other = |step: &Step| step.method == "zipf" && !is_same(&step) && is_long(step, 200);
    let rule = if steps().next_back().is_some_and(is_scan) {
        "Each key in the scan was used only once, so it should not have been admitted."
    } else if steps().any(is_other) {
        "The set of hot keys has changed. To admit the new hot keys, record every use, including misses, and halve the \
         old counts."
    } else {
        return Ok(());
    };
    Err(Wrong::rule(format!(
        "Your cache must beat plain LRU, which gets {expected} hits in these {accesses} accesses. {rule}"
    )))
}
