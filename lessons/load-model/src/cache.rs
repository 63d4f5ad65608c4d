//! The popularity of keys, and the contents of an LRU cache over time.
//!
//! Keys with similar popularity form a bucket, and the cache tracks which fraction of each bucket it holds. Misses fill
//! it, while writes, the TTL and eviction empty it. The hit ratio follows from those rates.

use crate::settings::Parameters;

/// The ratio between the last and the first rank in a bucket.
const BUCKET_GROWTH: f64 = 1.5;

#[derive(Clone, Copy, Debug)]
pub(crate) struct KeyBucket {
    keys: f64,
    /// The fraction of all requests that go to each of the keys.
    pub(crate) popularity: f64,
}

/// Divides the keys into buckets by their rank in a Zipf distribution. The first has only the most popular key.
pub(crate) fn zipf_buckets(p: &Parameters) -> Vec<KeyBucket> {
    let (mut buckets, mut first) = (Vec::new(), 1.0_f64);
    while first <= p.keys {
        let end = (first * BUCKET_GROWTH).ceil().min(p.keys + 1.0);
        buckets.push(KeyBucket {
            keys: end - first,
            popularity: libm::pow(first * (end - 1.0), -p.skew / 2.0),
        });
        first = end;
    }
    let total: f64 = buckets
        .iter()
        .map(|bucket| bucket.keys * bucket.popularity)
        .sum();
    for bucket in &mut buckets {
        bucket.popularity *= (1.0 - p.hot_key) / total;
    }
    buckets[0].popularity += p.hot_key;
    buckets
}

/// How recent reads from the store went.
#[derive(Clone, Copy, Debug)]
pub(crate) struct FillQuality {
    /// The fraction that finished before their client gave up. Only those fill the cache.
    pub(crate) success: f64,
    pub(crate) latency: f64,
}

/// The result of one step, as fractions of all reads.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct CacheLookups {
    pub(crate) hits: f64,
    /// The misses that wait for another request's read from the store.
    pub(crate) coalesced: f64,
}

#[derive(Clone, Debug)]
struct CachedBucket {
    bucket: KeyBucket,
    /// The fraction of the bucket's keys that are in the cache.
    present: f64,
    /// The rates per second at which a cached key expires and, in a full cache, is evicted.
    expiry: f64,
    eviction: f64,
    /// How much eviction at that rate would lower `present` in this step.
    evictable: f64,
}

/// The contents of some cache nodes, scaled up to the whole cache.
#[derive(Clone, Debug)]
pub(crate) struct CacheContents {
    buckets: Vec<CachedBucket>,
    capacity: f64,
    usual_reads: f64,
}

/// Returns the rate at which keys reach `deadline`, if something else restarts or ends their wait at `rate`.
fn rate_reaching_deadline(deadline: f64, rate: f64) -> f64 {
    if rate > 0.0 {
        rate / libm::expm1(rate * deadline)
    } else {
        1.0 / deadline
    }
}

/// Splits a write rate into the writes that fill the cache and those that invalidate it.
fn fill_and_invalidation_rates(p: &Parameters, writes: f64) -> (f64, f64) {
    match (
        p.write_through && !p.stream_invalidates,
        p.invalidate || p.stream_invalidates,
    ) {
        (true, _) => (writes, 0.0),
        (false, true) => (0.0, writes),
        (false, false) => (0.0, 0.0),
    }
}

impl CacheContents {
    /// Returns a cache that has been serving these request rates for a long time.
    pub(crate) fn steady_state(
        p: &Parameters,
        buckets: &[KeyBucket],
        capacity: f64,
        reads: f64,
        writes: f64,
    ) -> Self {
        // LRU evicts a key once it has been idle for a certain time, which is about the same for all keys.
        let with_idle_limit = |idle_limit: f64| {
            let settle = |bucket: &KeyBucket| {
                let (updates, invalidations) =
                    fill_and_invalidation_rates(p, writes * bucket.popularity);
                let fills = reads * bucket.popularity + updates;
                let eviction = rate_reaching_deadline(idle_limit, fills + invalidations);
                let expiry = rate_reaching_deadline(p.ttl, eviction + invalidations + updates);
                let present = fills / (fills + invalidations + eviction + expiry);
                CachedBucket {
                    bucket: *bucket,
                    present,
                    expiry,
                    eviction,
                    evictable: 0.0,
                }
            };
            Self {
                buckets: buckets.iter().map(settle).collect(),
                capacity,
                usual_reads: reads.max(f64::MIN_POSITIVE),
            }
        };
        let (mut short, mut long) = (1e-12_f64, 1e12);
        for _ in 0..40 {
            let middle = (short * long).sqrt();
            match with_idle_limit(middle).cached_key_count() > capacity {
                true => long = middle,
                false => short = middle,
            }
        }
        with_idle_limit(short)
    }

    fn cached_key_count(&self) -> f64 {
        self.buckets
            .iter()
            .map(|cached| cached.present * cached.bucket.keys)
            .sum()
    }

    pub(crate) fn clear(&mut self) {
        self.buckets
            .iter_mut()
            .for_each(|cached| cached.present = 0.0);
    }

    /// Advances by one step. `fills` and the result have one entry for the ordinary keys and one for the hottest.
    pub(crate) fn simulate_time_step(
        &mut self,
        p: &Parameters,
        step: f64,
        [reads, writes]: [f64; 2],
        fills: [FillQuality; 2],
    ) -> [CacheLookups; 2] {
        let coalesces = p.coalesce || p.leases;
        let mut lookups = [CacheLookups::default(); 2];
        let mut evictable = f64::MIN_POSITIVE;
        for (rank, cached) in self.buckets.iter_mut().enumerate() {
            let KeyBucket { keys, popularity } = cached.bucket;
            let FillQuality { success, latency } = fills[usize::from(rank == 0)];
            let result = &mut lookups[usize::from(rank == 0)];
            // This many further reads of a key arrive while one miss is being served.
            let overlapping = reads * popularity * latency;
            result.hits += keys * popularity * cached.present;
            if coalesces {
                result.coalesced +=
                    keys * popularity * (1.0 - cached.present) * overlapping / (1.0 + overlapping);
            }
            let redundant = if coalesces {
                overlapping
            } else {
                overlapping * success
            };
            let (updates, invalidations) = fill_and_invalidation_rates(p, writes * popularity);
            let filled = (reads * popularity / (1.0 + redundant) + updates) * success * step;
            // The implicit Euler method stays stable for a key that changes many times in one step.
            let (total, divisor) = (
                cached.present + filled,
                1.0 + filled + (invalidations + cached.expiry) * step,
            );
            let pressure = (reads / self.usual_reads).max(1.0);
            cached.present = total / divisor;
            cached.evictable =
                cached.present - total / (divisor + cached.eviction * pressure * step);
            evictable += cached.evictable * keys;
        }
        let needed = ((self.cached_key_count() - self.capacity) / evictable).clamp(0.0, 1.0);
        self.buckets
            .iter_mut()
            .for_each(|cached| cached.present -= cached.evictable * needed);
        lookups
    }
}
