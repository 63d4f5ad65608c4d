//! Seeds the randomized tests, so that their failures can be replayed.

use proptest::test_runner::{Config, RngSeed};

/// The seed used when `SEED` is not set. It is fixed so that results are the same on every machine. Use `SEED=$RANDOM`
/// to explore other cases.
const SEED_USUAL: u64 = 1;

/// Returns a proptest configuration that runs `cases` cases and shrinks failures. Prints the seed, which you can replay
/// with `SEED=`.
pub fn cases(cases: u32) -> Config {
    let seed = match std::env::var("SEED") {
        Ok(text) => text.parse().expect("SEED is a whole number"),
        Err(_) => SEED_USUAL,
    };
    eprintln!("replay with SEED={seed}");
    Config {
        cases,
        rng_seed: RngSeed::Fixed(seed),
        failure_persistence: None,
        ..Config::default()
    }
}
