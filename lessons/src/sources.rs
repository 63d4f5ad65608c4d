//! The engine source files that lessons quote. They are embedded so that an installed command can build the book.

macro_rules! sources {
    ($($path:literal),* $(,)?) => {
        &[$(($path, include_str!(concat!("../../", $path)))),*]
    };
}

const SOURCES: &[(&str, &str)] = sources![
    "engine/src/causal/cell.rs",
    "engine/src/causal/hlc.rs",
    "engine/src/expiry/cache/active.rs",
    "engine/src/membership/incarnation.rs",
    "engine/src/membership/phi/accrual.rs",
    "engine/src/node/level.rs",
    "engine/src/node/read/mod.rs",
    "engine/src/node/replica/forest/tree.rs",
    "engine/src/node/write/mod.rs",
    "engine/src/ring/hash_ring.rs",
    "engine/src/storage/compact/expired.rs",
    "engine/src/storage/compact/older.rs",
    "engine/src/storage/options.rs",
    "engine/src/storage/store/read.rs",
    "engine/src/storage/store/write.rs",
];

/// Returns the text of an embedded engine source file, given a path such as `engine/src/ring/hash_ring.rs`.
#[must_use]
pub fn source(path: &str) -> Option<&'static str> {
    let found = SOURCES.iter().find(|(name, _)| *name == path)?;
    Some(found.1)
}
