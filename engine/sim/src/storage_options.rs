//! Converts a simulation's settings to the options of a node's storage engine.

use std::sync::Arc;

use crate::NodeId;
use crate::base::limits::MEMTABLE_BYTES_MAX;
use crate::node::CompactionKind;
use crate::storage::compact::{CompactionPlan, PickState, Picker, SizeTieredOptions, TableLevels};
use crate::storage::{Compaction, FilterBits, Options};
use crate::world::WorldConfig;

/// A node's memory holds the active memtable, two sealed ones and a block cache of the same size.
const MEMTABLES_IN_MEMORY: u64 = 4;
/// The numbers of sorted runs at which a store without compaction throttles and rejects writes. They are the highest
/// that the storage engine allows.
const UNCOMPACTED_RUNS_MAX: (usize, usize) = (1 << 10, 1 << 12);

#[derive(Debug)]
struct NoCompaction;

impl Picker for NoCompaction {
    fn pick(&self, _: &TableLevels, _: &PickState<'_>) -> Option<CompactionPlan> {
        None
    }
}

pub(crate) fn storage_options(config: &WorldConfig, node: NodeId) -> Options {
    let switches = &config.settings.switches;
    let bytes = match switches.memory_bytes {
        0 => config.memtable_bytes,
        memory => (memory / MEMTABLES_IN_MEMORY).min(config.memtable_bytes as u64) as usize,
    };
    let mut options = Options {
        memtable_bytes: if switches.has_sstables {
            bytes
        } else {
            MEMTABLE_BYTES_MAX
        },
        cache_bytes: bytes,
        ..Options::small()
    };
    match switches.compaction {
        CompactionKind::Leveled => {}
        CompactionKind::Tiered => {
            options.compaction = Compaction::SizeTiered(SizeTieredOptions::default())
        }
        CompactionKind::Off => {
            options.compaction = Compaction::Custom(Arc::new(NoCompaction));
            (options.runs_slow, options.runs_stop) = UNCOMPACTED_RUNS_MAX;
        }
    }
    if !switches.has_bloom {
        options.filter_bits = FilterBits::None;
    }
    match &config.parts {
        Some(parts) => parts.storage(node, options),
        None => options,
    }
}
