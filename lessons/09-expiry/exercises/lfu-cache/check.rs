//! Checks for the LFU cache exercise. The model is a list of entries and their counts, in order of use.

use kvorum::base::rng::Rng;

use super::lru_cache::{generate_mixed_calls, is_valid_case};
use crate::growth::LoopArgument::{Int, NewKey, OldKey, Size, StairKey, Text};
use crate::growth::{EVICTION_ROUNDS, GrowthLimit, GrowthTest, STAIR_CALLS, loop_call};
use crate::model::check_last_call_against_model;
use crate::{Checks, Done, Example, Step, Value, Wrong, call, examples, properties};

pub(super) mod directed;

pub(super) const CHECKS: Checks = Checks {
    examples,
    fits: is_valid_case,
    properties: properties! {
        rule "Any sequence of calls evicts keys in LFU order": 150 of generate_mixed_calls => check_against_model;
        rule "Keys with many uses are evicted in LFU order": 60 of generate_warm_cache => check_against_model;
    },
    adapters: None,
};

fn examples() -> Vec<Example> {
    let mut all = examples! {
        after vec![call!("new", 2), call!("put", "a", "milk"), call!("put", "b", "tea")];
        "The key with the fewest uses is evicted, even if it was used last":
            get("a"), get("a"), get("b"), put("c", "rice") => "b";
        "A read returns the value": get("a") => "milk";
        "In a tie, the least recently used key is evicted": put("c", "rice") => "a";
        "A tie depends on the last use, and not on which key came first": get("b"), get("a"), put("c", "rice") => "b";
        "A hit counts as a use": get("a"), put("c", "rice") => "b";
        "A key with one use is evicted before a key with three": get("a"), get("a"), put("c", "rice") => "b";
        "An evicted key is gone": put("c", "rice"), get("a") => Value::Nothing;
        "The size never exceeds the capacity": put("c", "rice"), size() => 2;
        "A new key is never evicted by its own put": get("a"), get("b"), put("c", "rice"), get("c") => "rice";
        "A new key has one use": get("a"), get("b"), put("c", "rice"), put("d", "eggs") => "c";
        "A miss changes nothing": get("c"), get("c"), get("b"), put("c", "rice"), put("d", "eggs") => "c";
        "An update evicts nothing": put("b", "rice") => Value::Nothing;
        "An update replaces the value": put("a", "rice"), get("a") => "rice";
        "An update adds one use to the key's count": get("a"), put("a", "rice"), get("b"), put("c", "eggs") => "b";
        "An empty value is a hit": put("a", ""), get("a") => "";
        "Deleting a cached key returns true": put("a", ""), delete("a") => true;
        "Deleting a missing key returns false": delete("a"), delete("a") => false;
        "A deleted key is gone": delete("a"), get("a") => Value::Nothing;
        "Deleting a key reduces the size": delete("a"), size() => 1;
        "Deleting a key frees its room": delete("b"), put("c", "rice") => Value::Nothing;
        "A deleted key is never evicted": delete("a"), put("c", "rice"), put("d", "eggs") => "b";
        "A deleted key loses its count": get("a"), get("b"), delete("a"), put("a", "rice"), put("c", "eggs") => "a";
        "An evicted key loses its count": get("a"), get("b"), put("c", "rice"), put("a", "jam"), put("d", "eggs") => "a";
    };
    all.extend(examples! {
        "A cache can have room for only one key": new(1), put("a", "milk"), get("a"), put("b", "tea") => "a";
    });
    let (a, b) = (1, 2);
    all.extend(examples! {
        "No state is shared between two caches": a.new(2), a.put("a", "milk"), b.new(1), a.put("b", "tea"), a.size() => 2;
    });
    all
}

pub(super) fn growth_tests() -> Vec<GrowthTest> {
    let put = |key| loop_call("put", &[key, Text("milk")]);
    let get = |key| loop_call("get", &[key]);
    let test = |name, timed, advice| GrowthTest {
        name,
        new: vec![Size],
        fill: vec![put(NewKey)],
        timed,
        advice,
        ..GrowthTest::default()
    };
    let list_advice = "Finding or removing a key in a list takes O(n) time.";
    vec![
        test(
            "A hit takes O(1) time, and so does a miss",
            vec![get(OldKey), get(NewKey)],
            list_advice,
        )
        .with_expected_result(call!("size"), 100_000),
        GrowthTest {
            fill: vec![put(NewKey), get(NewKey)],
            ..test(
                "An eviction takes O(1) time when most keys have several uses",
                vec![put(NewKey)],
                "Look for a search for the lowest count, or for a key that has it.",
            )
        },
        GrowthTest {
            aging_rounds: EVICTION_ROUNDS,
            ..test(
                "An eviction takes O(1) time when all keys have the same count",
                vec![put(NewKey)],
                "Look for a search for the oldest key, or a removal that shifts a whole array.{{ On a plain `dict`, \
                 `next(iter(...))` also takes O(n) time, because it skips the slots of all the deleted keys. An \
                 `OrderedDict` doesn't.|}}",
            )
        },
        test(
            "Updates, deletes and the size take O(1) time",
            vec![
                put(OldKey),
                loop_call("delete", &[OldKey]),
                loop_call("delete", &[NewKey]),
                loop_call("size", &[]),
                put(OldKey),
            ],
            list_advice,
        ),
        GrowthTest {
            name: "A hot key doesn't make the cache grow",
            new: vec![Int(2)],
            first: vec![put(Text("hot"))],
            fill: vec![get(Text("hot"))],
            limit: GrowthLimit::Memory,
            advice: "The cache still has only one key. Look for something that every use leaves behind, such as an empty bucket.",
            ..GrowthTest::default()
        },
        GrowthTest {
            new: vec![Int(1_000)],
            fill: (0..STAIR_CALLS).map(|call| put(StairKey(call))).collect(),
            limit: GrowthLimit::TimeWithFewKeys,
            ..test(
                "A use and an eviction take O(1) time when the keys have many different counts",
                vec![put(NewKey), get(NewKey)],
                "Look for a search for the lowest count.",
            )
        },
    ]
}

/// Fills a cache, uses its keys unevenly, and then reveals their order.
fn generate_warm_cache(rng: &mut Rng) -> Vec<Step> {
    let keys = directed::KEYS;
    let uses = (0..rng.between(4, 14)).map(|_| keys[rng.index(keys.len())]);
    directed::eviction_order_case(uses.map(|key| call!("get", key)).collect())
}

struct LfuEntry {
    key: String,
    value: String,
    uses: u64,
}

#[derive(Default)]
struct LfuModel {
    capacity: usize,
    /// The least recently used entry is first.
    entries: Vec<LfuEntry>,
}

impl LfuModel {
    fn describe(&self) -> String {
        let entries = self.entries.iter();
        let counts = Vec::from_iter(entries.map(|it| format!("{}: {}", it.key, it.uses)));
        format!(
            "Before this call, the keys and their counts were [{}], from least to most recently used. The capacity is {}.",
            counts.join(", "),
            self.capacity
        )
    }

    fn evict_if_full(&mut self) -> Option<String> {
        // Of several equal minimums, `min_by_key` returns the first.
        let victim = (0..self.entries.len()).min_by_key(|at| self.entries[*at].uses);
        let victim = victim.filter(|_| self.entries.len() == self.capacity)?;
        Some(self.entries.remove(victim).key)
    }
}

fn check_against_model(done: &[Done]) -> Result<(), Wrong> {
    check_last_call_against_model(done, |model: &mut LfuModel, step| {
        let (why, key) = (model.describe(), step.text_argument(0));
        let found = model.entries.iter().position(|entry| entry.key == key);
        let removed = found.map(|at| model.entries.remove(at));
        let uses = removed.as_ref().map_or(1, |entry| entry.uses + 1);
        let expected = match step.method {
            "new" => {
                model.capacity = step.int_argument(0) as usize;
                return None;
            }
            "get" => {
                let value = removed.as_ref().map(|entry| entry.value.clone());
                let used = removed.map(|entry| LfuEntry { uses, ..entry });
                model.entries.extend(used);
                value.into()
            }
            "put" => {
                let (evicted, value) = (model.evict_if_full(), step.text_argument(1));
                model.entries.push(LfuEntry { key, value, uses });
                evicted.into()
            }
            "delete" => removed.is_some().into(),
            _ => model.entries.len().into(),
        };
        Some((expected, why))
    })
}
