//! Computes one position of a dial on a small LSM tree, which gets random overwrites on a disk in memory.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use kvorum::base::rng::Rng;
use kvorum::storage::compact::{LazyLeveledOptions, LeveledOptions, SizeTieredOptions};
use kvorum::storage::{Compaction, Options, Step, Store};
use kvorum::vfs::MemoryDisk;

use super::readings::{Measurement, ReadingSpec, Readings, Scope, read_all};

const MEMTABLE_BYTES: u64 = 8 << 10;
/// The values are random, so that compression doesn't hide their size.
const VALUE_WORDS: usize = 25;

fn compaction_named(name: &str) -> Result<Compaction, String> {
    let (level_base_bytes, table_bytes) = (4 * MEMTABLE_BYTES, 2 * MEMTABLE_BYTES);
    Ok(match name {
        "leveled" => Compaction::Leveled(LeveledOptions {
            level_base_bytes,
            table_bytes,
            ..LeveledOptions::default()
        }),
        "lazy" => Compaction::LazyLeveled(LazyLeveledOptions {
            level_base_bytes,
            table_bytes,
            ..LazyLeveledOptions::default()
        }),
        "tiered" => Compaction::SizeTiered(SizeTieredOptions::default()),
        _ => return Err(format!("use leveled, lazy or tiered, and not '{name}'")),
    })
}

/// Returns the write, read and space amplification. The last two rise and fall with each compaction, so they are averages
/// over the second half of the writes.
fn amplification(compaction: Compaction, keys: u64, writes: u64) -> kvorum::Result<[f64; 3]> {
    let options = Options {
        memtable_bytes: MEMTABLE_BYTES as usize,
        compaction,
        ..Options::small()
    };
    let store = Store::open(Arc::new(MemoryDisk::new()), options)?;
    let (mut rng, mut live) = (Rng::from_seed(5), BTreeSet::new());
    let (mut samples, mut runs, mut space) = (0.0, 0.0, 0.0);
    for count in 0..writes {
        let key = format!("cart:{:06}", rng.below(keys));
        let value = Vec::from_iter((0..VALUE_WORDS).flat_map(|_| rng.next_u64().to_le_bytes()));
        let entry_bytes = key.len() + value.len();
        store.put(key.as_bytes(), &value)?;
        live.insert(key);
        let mut has_worked = false;
        while matches!(store.step(MEMTABLE_BYTES)?, Step::Worked { .. }) {
            has_worked = true;
        }
        if has_worked && count >= writes / 2 {
            let stats = store.stats();
            samples += 1.0;
            runs += stats.runs() as f64;
            space += stats.table_bytes() as f64 / (live.len() * entry_bytes) as f64;
        }
    }
    let written = store.stats().table_write_amplification();
    Ok([written, runs / samples, space / samples])
}

pub(super) fn run(
    settings: &Readings,
    specs: &BTreeMap<String, ReadingSpec>,
) -> Result<Readings, String> {
    let scope = Scope::alone(settings);
    let compaction = compaction_named(&scope.find("compaction")?.text)?;
    let (keys, writes) = (scope.number("keys")?, scope.number("writes")?);
    let all = amplification(compaction, keys.max(1.0) as u64, writes as u64);
    let [write, read, space] = all.map_err(|wrong| wrong.to_string())?;
    if read.is_nan() {
        return Err("the tree needs enough writes to flush its memtable".to_owned());
    }
    read_all(specs, |of| match of {
        "write amplification" => Ok(Measurement::Number(write)),
        "read amplification" => Ok(Measurement::Number(read)),
        "space amplification" => Ok(Measurement::Number(space)),
        _ => Err(format!(
            "a tree has write, read and space amplification, and no '{of}'"
        )),
    })
}
