//! The contents of an LRU cache over time.
//!
//! Keys with similar popularity form a bucket, and the cache tracks which fraction of each bucket it holds. Misses fill
//! it, while writes, the TTL and eviction empty it. The hit ratio follows from those rates.

use kvorum_design::CacheOptions;

/// The requests per second for each of a bucket's keys.
#[derive(Clone, Copy, Debug)]
pub(crate) struct BucketTraffic {
    pub(crate) keys: f64,
    pub(crate) reads: f64,
    /// The writes that store the new value.
    pub(crate) updates: f64,
    pub(crate) invalidations: f64,
}

fn total_reads(traffic: &[BucketTraffic]) -> f64 {
    traffic.iter().map(|it| it.keys * it.reads).sum()
}

/// How recent reads from the store went.
#[derive(Clone, Copy, Debug)]
pub(crate) struct FillQuality {
    /// The fraction that finished before their client gave up. Only those fill the cache.
    pub(crate) success: f64,
    pub(crate) latency: f64,
}

/// The result of one step, as fractions of a bucket's reads.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct CacheLookups {
    pub(crate) hits: f64,
    /// The misses that wait for another request's read from the store.
    pub(crate) coalesced: f64,
}

#[derive(Clone, Debug)]
struct CachedBucket {
    keys: f64,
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
    coalesces: bool,
}

/// Returns the rate at which keys reach `deadline`, if something else restarts or ends their wait at `rate`.
fn rate_reaching_deadline(deadline: f64, rate: f64) -> f64 {
    if rate > 0.0 {
        rate / libm::expm1(rate * deadline)
    } else {
        1.0 / deadline
    }
}

impl CacheContents {
    /// Returns a cache that has been serving these request rates for a long time.
    pub(crate) fn steady_state(
        options: &CacheOptions,
        traffic: &[BucketTraffic],
        capacity: f64,
    ) -> Self {
        // LRU evicts a key once it has been idle for a certain time, which is about the same for all keys.
        let with_idle_limit = |idle_limit: f64| {
            let settle = |&BucketTraffic {
                              keys,
                              reads,
                              updates,
                              invalidations,
                          }: &BucketTraffic| {
                let fills = reads + updates;
                let eviction = rate_reaching_deadline(idle_limit, fills + invalidations);
                let expiry =
                    rate_reaching_deadline(options.ttl, eviction + invalidations + updates);
                let present = fills / (fills + invalidations + eviction + expiry);
                CachedBucket {
                    keys,
                    present,
                    expiry,
                    eviction,
                    evictable: 0.0,
                }
            };
            Self {
                buckets: traffic.iter().map(settle).collect(),
                capacity,
                usual_reads: total_reads(traffic),
                coalesces: options.coalesce || options.leases,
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
            .map(|cached| cached.present * cached.keys)
            .sum()
    }

    pub(crate) fn clear(&mut self) {
        self.buckets
            .iter_mut()
            .for_each(|cached| cached.present = 0.0);
    }

    /// Adds the results of these nodes' `shares` of the lookups. `fills` and `shares` have one entry for the ordinary keys
    /// and one for the hottest.
    pub(crate) fn count_lookups(
        &self,
        traffic: &[BucketTraffic],
        fills: [FillQuality; 2],
        shares: [f64; 2],
        lookups: &mut [CacheLookups],
    ) {
        for (rank, (cached, result)) in self.buckets.iter().zip(lookups).enumerate() {
            let class = usize::from(rank == 0);
            result.hits += shares[class] * cached.present;
            if self.coalesces {
                let overlapping = traffic[rank].reads * fills[class].latency;
                result.coalesced +=
                    shares[class] * (1.0 - cached.present) * overlapping / (1.0 + overlapping);
            }
        }
    }

    /// Advances by one step, in which the nodes get the fraction `accepted` of the traffic.
    pub(crate) fn simulate_time_step(
        &mut self,
        step: f64,
        traffic: &[BucketTraffic],
        accepted: f64,
        fills: [FillQuality; 2],
    ) {
        let pressure = (accepted * total_reads(traffic) / self.usual_reads).max(1.0);
        let mut evictable = f64::MIN_POSITIVE;
        for (rank, (cached, traffic)) in self.buckets.iter_mut().zip(traffic).enumerate() {
            let (reads, invalidations) =
                (traffic.reads * accepted, traffic.invalidations * accepted);
            let FillQuality { success, latency } = fills[usize::from(rank == 0)];
            // This many further reads of a key arrive while one miss is being served.
            let overlapping = reads * latency;
            let redundant = if self.coalesces {
                overlapping
            } else {
                overlapping * success
            };
            let filled = (reads / (1.0 + redundant) * success + traffic.updates * accepted) * step;
            // The implicit Euler method stays stable for a key that changes many times in one step.
            let (total, divisor) = (
                cached.present + filled,
                1.0 + filled + (invalidations + cached.expiry) * step,
            );

            cached.present = total / divisor;
            cached.evictable =
                cached.present - total / (divisor + cached.eviction * pressure * step);
            evictable += cached.evictable * cached.keys;
        }
        let needed = ((self.cached_key_count() - self.capacity) / evictable).clamp(0.0, 1.0);
        self.buckets
            .iter_mut()
            .for_each(|cached| cached.present -= cached.evictable * needed);
    }
}
