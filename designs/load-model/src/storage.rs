//! What a store's write-ahead log, SSTables, compaction and Bloom filters cost and save.
//!
//! The figures for compaction are those for 1,280 memtables of data in `engine/benches/README.md`.

use kvorum_design::{DesignGraph, StoreCompaction, StoreOptions};
use kvorum_estimator::{Catalog, Inputs, format_quantity};

use crate::system::LoadSystem;

const LEVELED_RUNS_PER_READ: f64 = 4.9;
const TIERED_RUNS_PER_READ: f64 = 9.2;
const TIERED_WRITE_AMPLIFICATION: f64 = 5.8;
const TIERED_SPACE_AMPLIFICATION: f64 = 1.77;
/// A store without compaction has no steady state, so it is modeled after this many seconds of writes.
const UNCOMPACTED_SECONDS: f64 = 86_400.0;
/// The size of a flushed SSTable, in bytes. It is the engine's default size of a memtable.
const FLUSHED_BYTES: f64 = (64 << 20) as f64;
/// The false positive rate of a Bloom filter with 10 bits per key.
const FALSE_POSITIVE_RATE: f64 = 0.01;

/// The work and the space that a node's storage engine needs.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct StorageCosts {
    /// The bytes written to disk per byte that clients write.
    pub(crate) write_amplification: f64,
    /// The bytes stored per byte of live data.
    pub(crate) space_amplification: f64,
    /// The disk reads for an item that isn't in memory.
    pub(crate) reads_per_miss: f64,
}

impl StorageCosts {
    /// Returns the costs on a node with `live_bytes` of data, of which clients overwrite the fraction `turnover` per second.
    pub(crate) fn new(store: &StoreOptions, live_bytes: f64, turnover: f64) -> Self {
        let usual = Inputs::default();
        // With compaction, there are too few sorted runs for false positives to matter.
        let compacted = |runs| if store.has_bloom { 1.0 } else { runs };
        let (table_writes, space_amplification, reads_per_miss) = match store.compaction {
            _ if !store.has_sstables => (0.0, usual.space_amplification, 0.0),
            StoreCompaction::Leveled => (
                usual.write_amplification - 1.0,
                usual.space_amplification,
                compacted(LEVELED_RUNS_PER_READ),
            ),
            StoreCompaction::Tiered => (
                TIERED_WRITE_AMPLIFICATION,
                TIERED_SPACE_AMPLIFICATION,
                compacted(TIERED_RUNS_PER_READ),
            ),
            StoreCompaction::Off => {
                // A read stops at the newest SSTable with its key. On average, at least half of the live data is newer.
                let newer = live_bytes / FLUSHED_BYTES / 2.0;
                let searched = if store.has_bloom {
                    FALSE_POSITIVE_RATE
                } else {
                    1.0
                };
                (
                    1.0,
                    1.0 + turnover * UNCOMPACTED_SECONDS,
                    1.0 + newer * searched,
                )
            }
        };
        Self {
            write_amplification: table_writes + f64::from(store.has_wal),
            space_amplification,
            reads_per_miss,
        }
    }

    /// Returns the estimator's inputs for items of this size, of which the fraction `miss_rate` isn't in memory.
    pub(crate) fn inputs(&self, item_bytes: f64, miss_rate: f64) -> Inputs {
        Inputs {
            item_bytes,
            miss_rate: miss_rate * self.reads_per_miss,
            write_amplification: self.write_amplification,
            ..Inputs::default()
        }
    }
}

/// The figures from which a store's capacity can be estimated by hand.
#[derive(Clone, Copy, Debug)]
pub struct StoreFigures {
    /// The reads and the writes that arrive per second.
    pub rates: [f64; 2],
    /// The size of an item.
    pub item_bytes: f64,
    /// The fraction of the reads that a node can't serve from memory.
    pub miss_rate: f64,
    /// The disk reads for each of those.
    pub reads_per_miss: f64,
    /// The bytes written to disk per byte that a replica stores.
    pub write_amplification: f64,
}

/// Returns the figures of each box in the steady state, or `None` if the design can't run. Only a store's are meaningful.
#[must_use]
pub fn store_figures(graph: &DesignGraph, catalog: &Catalog) -> Option<Vec<StoreFigures>> {
    let mut system = LoadSystem::new(graph, catalog).ok()?;
    crate::steady::settle(&mut system);
    Some(Vec::from_iter(system.boxes.iter().map(|it| StoreFigures {
        rates: it.traffic.rates,
        item_bytes: it.value_bytes,
        miss_rate: it.miss_rate,
        reads_per_miss: it.storage.reads_per_miss,
        write_amplification: it.storage.write_amplification,
    })))
}

/// Describes the costs that the charts don't show: evicted keys, and SSTables that pile up.
pub(crate) fn storage_notes(system: &LoadSystem<'_>) -> Vec<String> {
    let mut notes = Vec::new();
    for (each, model) in system.graph.boxes.iter().zip(&system.boxes) {
        let (Some(store), Some([needed, ..]), name) = (each.as_store(), model.space, each.name())
        else {
            continue;
        };
        if model.evicted_fraction > 0.0 {
            notes.push(format!("The data of '{name}' doesn't fit in memory, so it evicts {:.0}% of its keys. A read of an evicted key finds nothing.", model.evicted_fraction * 100.0));
        }
        if store.has_sstables && store.compaction == StoreCompaction::Off {
            notes.push(format!("Without compaction, '{name}' never frees disk space. This run shows it after {:.0} hours of writes, when a node has {} in {:.0} SSTables.", UNCOMPACTED_SECONDS / 3600.0, format_quantity(needed, "B"), (needed / FLUSHED_BYTES).ceil()));
        }
    }
    notes
}
