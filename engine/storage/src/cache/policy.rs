//! Eviction policies for the block cache. The implementations are in [`expiry`](crate::expiry::policy).

use core::fmt::Debug;
use std::sync::Arc;

use crate::expiry::policy::{EvictionPolicy, Item, Lru, S3Fifo, SecondChance, Slot, WTinyLfu};

/// The eviction policy of the block cache.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub enum CachePolicy {
    /// [`S3Fifo`], which uses three FIFO queues. It resists scans, because blocks that are read once only pass through
    /// the small queue.
    #[default]
    S3Fifo,
    /// Evicts the least recently used block ([`Lru`]).
    Lru,
    /// The CLOCK algorithm, also known as second chance ([`SecondChance`]).
    Clock,
    /// [`WTinyLfu`], which keeps a new block only if it has been requested more often than the block it would evict.
    TinyLfu,
    /// An eviction policy supplied by the application.
    Custom(Arc<dyn MakeEviction>),
}

/// A factory for custom eviction policies. The cache creates one policy instance per shard.
pub trait MakeEviction: Debug + Send + Sync {
    /// Creates the eviction policy for a shard that holds up to `capacity_bytes`.
    fn eviction(&self, capacity_bytes: usize) -> Box<dyn EvictionPolicy>;
}

/// The eviction policy of one shard. An enum avoids a virtual call on cache hits, which take only a few instructions.
#[derive(Debug)]
pub(super) enum Eviction {
    S3Fifo(S3Fifo),
    Lru(Lru),
    Clock(SecondChance),
    TinyLfu(Box<WTinyLfu>),
    Custom(Box<dyn EvictionPolicy>),
}

/// A dummy timestamp to pass to the eviction policies. Cached blocks never expire, so the policies don't need the time.
const NO_TIME_MS: u64 = 0;

impl Eviction {
    pub(super) fn new(policy: &CachePolicy, capacity_bytes: usize) -> Self {
        match policy {
            CachePolicy::S3Fifo => Self::S3Fifo(S3Fifo::new(capacity_bytes as u64)),
            CachePolicy::Lru => Self::Lru(Lru::default()),
            CachePolicy::Clock => Self::Clock(SecondChance::default()),
            CachePolicy::TinyLfu => Self::TinyLfu(Box::new(WTinyLfu::new(capacity_bytes as u64))),
            CachePolicy::Custom(own) => Self::Custom(own.eviction(capacity_bytes)),
        }
    }

    fn policy(&mut self) -> &mut dyn EvictionPolicy {
        match self {
            Self::S3Fifo(policy) => policy,
            Self::Lru(policy) => policy,
            Self::Clock(policy) => policy,
            Self::TinyLfu(policy) => policy.as_mut(),
            Self::Custom(policy) => policy.as_mut(),
        }
    }

    #[inline]
    pub(super) fn on_hit(&mut self, slot: Slot) {
        match self {
            Self::S3Fifo(policy) => policy.on_hit(slot, NO_TIME_MS),
            Self::Lru(policy) => policy.on_hit(slot, NO_TIME_MS),
            Self::Clock(policy) => policy.on_hit(slot, NO_TIME_MS),
            Self::TinyLfu(policy) => policy.on_hit(slot, NO_TIME_MS),
            Self::Custom(policy) => policy.on_hit(slot, NO_TIME_MS),
        }
    }

    pub(super) fn on_insert(&mut self, slot: Slot, item: Item) {
        self.policy().on_insert(slot, item, NO_TIME_MS);
    }

    /// Evicts one block from the policy to make room for `incoming` and returns its slot. Returns `None` if there is no
    /// victim or the policy doesn't admit `incoming`.
    ///
    /// `touched` tests and clears a block's accessed bit, which records reads that bypassed the policy. An accessed
    /// candidate counts as a hit, and the policy picks another. Readers may keep setting the bits, so the last of
    /// `tries` candidates is evicted regardless.
    pub(super) fn evict_for_incoming(
        &mut self,
        incoming: Item,
        tries: usize,
        mut touched: impl FnMut(Slot) -> bool,
    ) -> Option<Slot> {
        let policy = self.policy();
        let mut victim = policy.victim(incoming, NO_TIME_MS)?;
        for _ in 1..tries {
            if !touched(victim) {
                break;
            }
            policy.on_hit(victim, NO_TIME_MS);
            victim = policy.victim(incoming, NO_TIME_MS)?;
        }
        if !policy.admit(incoming, victim) {
            return None;
        }
        policy.on_evict(victim);
        Some(victim)
    }
}
