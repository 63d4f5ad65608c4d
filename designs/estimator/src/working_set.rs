//! The popularity of keys, and how much of the working set fits in memory.

use crate::demand::CACHE_MEMORY_FRACTION;
use crate::{Hardware, Inputs, estimate_on_hardware};

/// The assumed Zipf exponent of the keys' popularity, which is also a design's default.
pub const USUAL_SKEW: f64 = 0.8;

/// The ratio between the last and the first rank in a bucket.
const BUCKET_GROWTH: f64 = 1.5;

/// Keys with about the same popularity.
#[derive(Clone, Copy, Debug)]
pub struct KeyBucket {
    /// The number of keys.
    pub keys: f64,
    /// The fraction of all requests that go to each of the keys.
    pub popularity: f64,
}

/// Divides the keys into buckets by their rank in a Zipf distribution. The first has only the most popular key, which
/// gets the fraction `hot_key` of the requests in addition.
#[must_use]
pub fn zipf_buckets(keys: f64, skew: f64, hot_key: f64) -> Vec<KeyBucket> {
    let (mut buckets, mut first, keys) = (Vec::new(), 1.0_f64, keys.max(1.0).round());
    loop {
        let end = (first * BUCKET_GROWTH).ceil().min(keys + 1.0);
        buckets.push(KeyBucket {
            keys: end - first,
            popularity: libm::pow(first * (end - 1.0), -skew / 2.0),
        });
        first = end;
        if end >= keys + 1.0 {
            break;
        }
    }
    let total: f64 = buckets.iter().map(|it| it.keys * it.popularity).sum();
    for bucket in &mut buckets {
        bucket.popularity *= (1.0 - hot_key) / total;
    }
    buckets[0].popularity += hot_key;
    buckets
}

/// Returns the fraction of reads that miss an LRU cache with room for `cached_fraction` of the keys.
///
/// This is Che's approximation: a key is evicted once it has been idle for a time that is the same for all keys.
#[must_use]
pub fn lru_miss_rate(buckets: &[KeyBucket], cached_fraction: f64) -> f64 {
    let sum = |each: &dyn Fn(f64) -> f64| {
        buckets
            .iter()
            .map(|it| it.keys * each(it.popularity))
            .sum::<f64>()
    };
    let (room, reads) = (
        cached_fraction * sum(&|_| 1.0),
        sum(&|popularity| popularity),
    );
    if cached_fraction >= 1.0 || reads <= 0.0 {
        return 0.0;
    }
    let (mut short, mut long) = (1e-6_f64, 1e60);
    for _ in 0..40 {
        let idle = (short * long).sqrt();
        match sum(&|popularity| -libm::expm1(-popularity / reads * idle)) > room {
            true => long = idle,
            false => short = idle,
        }
    }
    sum(&|popularity| popularity * libm::exp(-popularity / reads * short)) / reads
}

/// Raises the assumed miss rate if the estimated cluster has too little memory for it, and would be too small as a result.
/// `skew` is the Zipf exponent of the keys' popularity.
///
/// # Errors
/// Returns the errors of [`estimate_on_hardware`].
pub fn fit_miss_rate_to_memory(
    inputs: Inputs,
    hardware: &Hardware,
    skew: f64,
) -> Result<Inputs, String> {
    // More nodes have more memory, so a miss rate is safe if the cluster that it asks for can get by with its own.
    let is_safe = |miss_rate: f64| {
        let nodes_for = |miss_rate| {
            estimate_on_hardware(
                &Inputs {
                    miss_rate,
                    ..inputs
                },
                hardware,
            )
            .map(|it| it.nodes)
        };
        let nodes = nodes_for(miss_rate)?;
        let cached = nodes * hardware.memory_bytes * CACHE_MEMORY_FRACTION
            / (inputs.items * inputs.item_bytes * inputs.copies);
        Ok::<_, String>(
            nodes_for(lru_miss_rate(&zipf_buckets(inputs.items, skew, 0.0), cached).min(1.0))?
                <= nodes,
        )
    };
    let mut miss_rate = inputs.miss_rate;
    while !is_safe(miss_rate)? && miss_rate < 1.0 {
        miss_rate = (miss_rate + 0.01).min(1.0);
    }
    Ok(Inputs {
        miss_rate,
        ..inputs
    })
}

#[cfg(test)]
mod tests {
    use super::{lru_miss_rate, zipf_buckets};

    #[test]
    fn uniform_reads_miss_in_proportion_and_skewed_ones_less() {
        let miss_rate = |skew, cached| lru_miss_rate(&zipf_buckets(1e9, skew, 0.0), cached);
        assert!((miss_rate(0.0, 0.3) - 0.7).abs() < 1e-6);
        assert!(miss_rate(1.0, 0.3) < 0.1);
        assert_eq!(miss_rate(0.0, 1.0), 0.0);
    }
}
