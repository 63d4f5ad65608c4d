//! The exercises of lesson 9.

use super::EmbeddedExercise;

mod aside;
#[path = "cache-round/check.rs"]
mod cache_round;
#[path = "in-memory-db/check.rs"]
mod in_memory_db;
#[path = "lfu-cache/check.rs"]
mod lfu_cache;
#[path = "lru-cache/check.rs"]
mod lru_cache;
#[path = "lru-ttl/check.rs"]
mod lru_ttl;
#[path = "sampled-lru/check.rs"]
mod sampled_lru;
#[path = "tiny-lfu/check.rs"]
mod tiny_lfu;
#[path = "ttl-map/check.rs"]
mod ttl_map;

/// The exercises of this lesson, in course order.
pub(super) const FOLDERS: &[EmbeddedExercise] = &[
    folder!("09-expiry/exercises/ttl-map", ttl_map).with_directed_rules(ttl_map::directed::rules),
    folder!("09-expiry/exercises/sampled-lru", sampled_lru, front)
        .with_directed_rules(sampled_lru::directed::rules),
    folder!("09-expiry/exercises/tiny-lfu", tiny_lfu, front)
        .with_directed_rules(tiny_lfu::directed::rules),
    folder!("09-expiry/exercises/lru-cache", lru_cache, growth)
        .with_directed_rules(lru_cache::directed::rules),
    folder!("09-expiry/exercises/lru-ttl", lru_ttl, growth)
        .with_directed_rules(lru_ttl::directed::rules),
    folder!("09-expiry/exercises/in-memory-db", in_memory_db, levels),
    folder!("09-expiry/exercises/lfu-cache", lfu_cache, growth)
        .with_directed_rules(lfu_cache::directed::rules),
    folder!(
        "09-expiry/exercises/cache-round",
        cache_round,
        levels,
        races
    )
    .with_directed_rules(cache_round::rules),
];
