//! Runs the seed corpus of each fuzz target in `engine/fuzz` as an ordinary test.

use std::fs;
use std::path::PathBuf;

use kvorum::storage::fuzz;

use crate::fuzz_seeds;

fn folder(target: &str) -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR"))
        .join("fuzz/corpus")
        .join(target)
}

/// Passes every corpus file of the fuzz target to `read`, and checks that there are at least `seeds_min` files.
#[expect(
    clippy::disallowed_methods,
    reason = "seeds are files of the repository"
)]
fn replay(target: &str, seeds_min: usize, read: impl Fn(&[u8])) {
    let seeds = fs::read_dir(folder(target)).expect("the corpus is there");
    let mut count = 0;
    for seed in seeds {
        let path = seed.expect("the folder can be read").path();
        println!("{}", path.display());
        read(&fs::read(&path).expect("the seed can be read"));
        count += 1;
    }
    assert!(count >= seeds_min, "{count} seeds of {target}");
}

#[test]
fn the_wal_reader_handles_every_fuzz_seed() {
    replay("log", 30, fuzz::log);
}

#[test]
fn the_manifest_reader_handles_every_fuzz_seed() {
    replay("manifest", 20, fuzz::manifest);
}

#[test]
fn the_sstable_reader_handles_every_fuzz_seed() {
    replay("table", 20, fuzz::table);
}

#[test]
#[ignore = "regenerates the fuzzing corpus"]
#[expect(
    clippy::disallowed_methods,
    reason = "seeds are files of the repository"
)]
fn write_the_seeds() {
    for (target, seeds) in [
        ("log", fuzz_seeds::log()),
        ("manifest", fuzz_seeds::manifest()),
        ("table", fuzz_seeds::table()),
    ] {
        fs::create_dir_all(folder(target)).expect("the folder can be made");
        for (name, bytes) in seeds {
            fs::write(folder(target).join(name), bytes).expect("the seed can be written");
        }
    }
}
