//! Describes the conditions of a benchmark run. They are printed before the results and saved with them.

use serde_json::{Map, Value, json};

use crate::args::Args;
use crate::engines::Name;

/// The `Cargo.lock` of this build, from which the engine versions are read.
const LOCK: &str = include_str!("../../Cargo.lock");

/// Returns the lines that describe the run's conditions, such as engine versions, hardware and durability settings.
fn conditions(args: &Args, file_system: &str) -> Vec<String> {
    let versions: Vec<_> = args
        .engines()
        .iter()
        .map(|&engine| format!("{engine} {}", version(engine)))
        .collect();
    let rounds: Vec<_> = args.sizes().iter().map(|&size| args.rounds(size)).collect();
    vec![
        format!("engines      {}", versions.join(", ")),
        format!("machine      {}, {} threads, {file_system}", cpu(), threads()),
        "builds       thin LTO, one codegen unit; kvorum with overflow checks and assertions on, as it ships".into(),
        format!("             code for {}", target()),
        "data         16-byte keys, values half compressible and checked when read".into(),
        "compression  none on the first two levels, lz4 below; redb has none".into(),
        "durability   fillsync: fdatasync before each call returns; redb uses Durability::Immediate".into(),
        "             others: written to the OS without fsync; redb uses Durability::None, which is weaker".into(),
        "settled      flushed, with no compaction pending (redb: a durable commit); this happens before".into(),
        "             each workload except the fills, and before disk usage is measured".into(),
        "reads        redb keeps one read transaction open, except in the mixed workload".into(),
        format!("slowest      a write workload stops early below {} writes per second", args.speed_min()),
        format!("rounds       {rounds:?}, with engines in rotating order and separate processes; results are medians"),
    ]
}

/// Returns the run's conditions as the text header printed above the result tables.
pub fn header(args: &Args, file_system: &str) -> String {
    conditions(args, file_system).join("\n")
}

/// Returns the run's conditions for the JSON report.
pub fn json(args: &Args, file_system: &str) -> Value {
    let versions: Map<_, _> = args
        .engines()
        .iter()
        .map(|&engine| (engine.to_string(), json!(version(engine))))
        .collect();
    let sizes = args.sizes().into_iter().map(|size| {
        json!({
            "entries": size.entries,
            "value_bytes": size.value_bytes,
            "rounds": args.rounds(size),
            "cache_bytes": size.cache_bytes,
            "memtable_bytes": size.memtable_bytes,
            "memory_bytes": size.memory_bytes,
        })
    });
    json!({
        "engines": versions,
        "sizes": sizes.collect::<Vec<_>>(),
        "key_bytes": crate::keys::KEY_BYTES,
        "cpu": cpu(),
        "cpu_threads": threads(),
        "file_system": file_system,
        "conditions": conditions(args, file_system),
    })
}

/// Returns the version of an engine's crate, as recorded in the lock file.
fn version(engine: Name) -> &'static str {
    let name = format!("name = \"{engine}\"");
    LOCK.lines()
        .skip_while(|&line| line != name)
        .find_map(|line| line.strip_prefix("version = "))
        .map_or("?", |version| version.trim_matches('"'))
}

fn cpu() -> String {
    let text = std::fs::read_to_string("/proc/cpuinfo").unwrap_or_default();
    text.lines()
        .find_map(|line| line.strip_prefix("model name")?.split_once(": "))
        .map_or_else(|| std::env::consts::ARCH.into(), |(_, name)| name.into())
}

fn threads() -> usize {
    std::thread::available_parallelism().map_or(1, usize::from)
}

/// Describes the CPU target of this build. RocksDB is compiled for the same target as the Rust code, so the description
/// applies to every engine.
const fn target() -> &'static str {
    if cfg!(target_feature = "avx2") {
        "a processor with AVX2 (RUSTFLAGS)"
    } else {
        "any processor of this kind (for this one: RUSTFLAGS=-Ctarget-cpu=native)"
    }
}
