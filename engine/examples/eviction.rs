//! Prints the figures for lesson 9: how well each eviction policy retains the hot keys, and how many expired keys
//! sampling leaves in the cache.
//!
//! `cargo run --release -p kvorum --example eviction`

use kvorum::Result;
use kvorum::base::rng::Rng;
use kvorum::expiry::cache::{ActiveExpiry, ByteCache, CacheConfig, MaxmemoryPolicy};
use kvorum::expiry::policy::{
    DECAY_MINUTES_USUAL, EvictionPolicy, Fifo, IdleTime, LOG_FACTOR_USUAL, LogCounter, Lru, Random,
    S3Fifo, Sampled, Scope, SecondChance, TinyLfu, WTinyLfu,
};
use kvorum::expiry::trace::{Replay, Zipf};

/// The capacity of the cache, in entries.
const CAPACITY: u32 = 5_000;
/// The number of distinct keys in the Zipf-distributed part of the access trace.
const KEYS: u32 = 50_000;
const EXPONENT: f64 = 0.9;
const ACCESSES: usize = 500_000;
const SEED: u64 = 9;

/// The fraction of accesses in the second trace that are scans, which touch a key only once.
const SCAN_SHARE: f64 = 0.3;
/// The number of hottest keys whose presence in the cache is checked before and after a scan.
const HOT: u64 = 1_000;
/// The active expiry cycles after which the remaining expired keys are counted.
const CYCLES_SHOWN: [u32; 4] = [1, 10, 50, 200];
const SEEDS: u64 = 20;

/// The first key of a scan. It is far above the Zipf keys, so the two sets never overlap.
const SCAN_START: u64 = 1 << 40;

fn policies() -> Vec<(&'static str, Box<dyn EvictionPolicy>)> {
    let rng = || Rng::from_seed(SEED);
    let capacity = u64::from(CAPACITY);
    let sampled_lru = |samples| {
        let clock = IdleTime::with_tick(1);
        Box::new(Sampled::new(clock, Scope::All, samples, rng()))
    };
    let counter = LogCounter::new(LOG_FACTOR_USUAL, DECAY_MINUTES_USUAL, rng());
    vec![
        ("random", Box::new(Random::new(Scope::All, rng()))),
        ("fifo", Box::new(Fifo::default())),
        ("lru", Box::new(Lru::default())),
        ("sampled lru, 3", sampled_lru(3)),
        ("sampled lru, 5", sampled_lru(5)),
        ("sampled lru, 10", sampled_lru(10)),
        (
            "sampled lfu, 5",
            Box::new(Sampled::new(counter, Scope::All, 5, rng())),
        ),
        ("clock", Box::new(SecondChance::default())),
        ("s3-fifo", Box::new(S3Fifo::new(capacity))),
        ("lru + tinylfu", Box::new(TinyLfu::new(Lru::default()))),
        ("w-tinylfu", Box::new(WTinyLfu::new(capacity))),
    ]
}

/// Generates a trace of Zipf-distributed accesses, in which a fraction `scan_share` goes to keys that are used only
/// once.
fn accesses(zipf: &Zipf, scan_share: f64, seed: u64) -> Vec<u64> {
    let mut rng = Rng::from_seed(seed);
    let mut next_scan = SCAN_START * 2;
    let mut draw = || {
        if rng.chance(scan_share) {
            next_scan += 1;
            return next_scan;
        }
        zipf.draw(&mut rng)
    };
    (0..2 * ACCESSES).map(|_| draw()).collect()
}

fn hit_ratios() {
    println!(
        "Cache of {CAPACITY} out of {KEYS} keys, Zipf {EXPONENT}. Hit ratio over {ACCESSES} accesses after a \
         warm-up of the same length,\nwithout and with {:.0}% one-time keys. Then a scan of twice the cache size: \
         how many of the {HOT} hottest keys\nare cached before and after it?\n",
        100.0 * SCAN_SHARE
    );
    println!("policy            zipf  with scans  hot before  hot after");
    let zipf = Zipf::new(KEYS, EXPONENT);
    let plain = accesses(&zipf, 0.0, SEED);
    let mixed = accesses(&zipf, SCAN_SHARE, SEED + 1);
    for ((name, policy), (_, policy_mixed)) in policies().into_iter().zip(policies()) {
        let mut cache = Replay::new(CAPACITY, policy);
        let steady = steady_ratio(&mut cache, &plain);
        let before = hot_share(&cache);
        let scan = SCAN_START..SCAN_START + 2 * u64::from(CAPACITY);
        cache.hit_ratio(scan, plain.len() as u64);
        let after = hot_share(&cache);
        let with_scans = steady_ratio(&mut Replay::new(CAPACITY, policy_mixed), &mixed);
        println!("{name:<16} {steady:>4.1}% {with_scans:>10.1}% {before:>10.1}% {after:>9.1}%");
    }
}

/// Warms the cache with the first half of `keys`, and returns the hit ratio of the second half as a percentage.
fn steady_ratio(cache: &mut Replay, keys: &[u64]) -> f64 {
    let (warm, steady) = keys.split_at(ACCESSES);
    cache.hit_ratio(warm.iter().copied(), 0);
    100.0 * cache.hit_ratio(steady.iter().copied(), ACCESSES as u64)
}

/// Returns the percentage of the `HOT` hottest keys that are in the cache.
fn hot_share(cache: &Replay) -> f64 {
    let held = (0..HOT).filter(|key| cache.holds(*key)).count();
    100.0 * held as f64 / HOT as f64
}

/// Returns how many expired keys remain after 1, 10, 50 and 200 expiry cycles. The cache starts with 50,000 expired
/// keys (TTL of one second) and 50,000 live keys (TTL of one hour).
fn stale_left(way: ActiveExpiry, seed: u64) -> Result<[u64; 4]> {
    let mut cache = ByteCache::new(CacheConfig {
        policy: MaxmemoryPolicy::NoEviction,
        active_expiry: way,
        seed,
        ..CacheConfig::default()
    })?;
    for key in 0..100_000_u64 {
        let deadline_ms = if key % 2 == 0 { 1_000 } else { 3_600_000 };
        cache.put(&key.to_be_bytes(), b"value", deadline_ms, 0)?;
    }
    let mut left = [0; 4];
    for cycle in 1..=200 {
        cache.expire_due(2_000, usize::MAX);
        if let Some(at) = CYCLES_SHOWN.iter().position(|shown| *shown == cycle) {
            left[at] = cache.stats().entries - 50_000;
        }
    }
    let stale = (0..100_000_u64).step_by(2);
    let readable = stale.filter(|key| cache.get(&key.to_be_bytes(), 2_000).is_some());
    assert_eq!(
        readable.count(),
        0,
        "the cache must not return expired values"
    );
    Ok(left)
}

fn stale_keys() -> Result<()> {
    println!(
        "\n50,000 keys have a TTL of one second and 50,000 have a TTL of one hour. Two seconds pass with no \
         reads.\nExpired keys left after {CYCLES_SHOWN:?} cycles (10% of the remaining keys would be 5,556):\n"
    );
    let mut runs = Vec::new();
    for seed in 1..=SEEDS {
        runs.push(stale_left(ActiveExpiry::Sampling, seed)?);
    }
    let mean = [0, 1, 2, 3].map(|at| runs.iter().map(|run| run[at]).sum::<u64>() / SEEDS);
    println!("samples of 20, mean of {SEEDS} seeds   {mean:?}");
    println!(
        "timing wheel                      {:?}",
        stale_left(ActiveExpiry::Wheel, 1)?
    );
    println!("readable                          0, because a read checks the expiry time");
    Ok(())
}

fn main() -> Result<()> {
    hit_ratios();
    stale_keys()
}
