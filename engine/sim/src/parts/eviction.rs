//! Adapts a learner's eviction policy for the block cache. Each cache shard gets its own instance.

use std::collections::BTreeSet;

use super::call::PartCaller;
use super::value::PartValue;
use crate::expiry::policy::{EvictionPolicy, Item, Slot};
use crate::storage::cache::MakeEviction;

#[derive(Debug)]
pub(super) struct CustomEvictionFactory(pub(super) PartCaller);

impl MakeEviction for CustomEvictionFactory {
    fn eviction(&self, capacity_bytes: usize) -> Box<dyn EvictionPolicy> {
        Box::new(Eviction {
            object: self.0.instantiate(&[PartValue::ms(capacity_bytes as u64)]),
            slots: BTreeSet::new(),
        })
    }
}

#[derive(Debug)]
struct Eviction {
    object: Option<PartCaller>,
    /// The slots that are currently cached, which are used to validate the learner's choice of victim.
    slots: BTreeSet<Slot>,
}

fn slot_to_part_value(slot: Slot) -> PartValue {
    PartValue::Int(i64::from(slot))
}

impl Eviction {
    fn call_ignoring_result(&self, method: &'static str, arguments: &[PartValue]) {
        if let Some(object) = &self.object {
            object.call_ignoring_result(method, arguments);
        }
    }
}

impl EvictionPolicy for Eviction {
    fn name(&self) -> &'static str {
        "a part"
    }

    fn on_insert(&mut self, slot: Slot, item: Item, _now_ms: u64) {
        self.slots.insert(slot);
        let (hash, bytes) = (PartValue::Bits(item.key_hash), i64::from(item.weight_bytes));
        self.call_ignoring_result(
            "insert",
            &[slot_to_part_value(slot), hash, PartValue::Int(bytes)],
        );
    }

    fn on_hit(&mut self, slot: Slot, _now_ms: u64) {
        self.call_ignoring_result("hit", &[slot_to_part_value(slot)]);
    }

    fn on_update(&mut self, slot: Slot, item: Item, now_ms: u64) {
        self.on_remove(slot);
        self.on_insert(slot, item, now_ms);
    }

    fn on_remove(&mut self, slot: Slot) {
        self.slots.remove(&slot);
        self.call_ignoring_result("remove", &[slot_to_part_value(slot)]);
    }

    fn victim(&mut self, _incoming: Item, _now_ms: u64) -> Option<Slot> {
        let first = *self.slots.first()?;
        let wanted = "the number of an entry that is in the cache";
        let victim = self.object.as_ref().and_then(|object| {
            object.call_and_convert("victim", &[], wanted, |answer| {
                let slot = Slot::try_from(answer.as_u64()?).ok()?;
                self.slots.contains(&slot).then_some(slot)
            })
        });
        Some(victim.unwrap_or(first))
    }

    fn len(&self) -> usize {
        self.slots.len()
    }
}
