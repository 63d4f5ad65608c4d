//! Implements the `tree` call for the interactive LSM tree, using a tiny instance of the real store on an in-memory
//! disk. Each call replays all of the reader's actions from the start.

use std::collections::BTreeMap;
use std::sync::Arc;

use kvorum::Result;
use kvorum::base::rng::Rng;
use kvorum::base::stop::Stop;
use kvorum::base::time::Wall;
use kvorum::expiry::NEVER_MS;
use kvorum::storage::compact::{LazyLeveledOptions, LeveledOptions, SizeTieredOptions};
use kvorum::storage::{
    Clock as _, Compaction, Durability, FilterBits, ManualClock, Options, Step, Store, WriteBatch,
};
use kvorum::vfs::MemoryDisk;
use serde::{Deserialize, Serialize};

use crate::tree_picture::{KEYS, key_name, render_tree};
use crate::{Declined, check_range};

const ACTIONS_MAX: usize = 1_000;
const MEMTABLE_BYTES: u64 = 8 << 10;
const VALUE_WORDS: usize = 25;
const WRITES_A_POUR: usize = 12;
/// The byte budget for one background step. It is small so that a compaction takes several steps and can be interrupted
/// by a crash.
const STEP_BYTES: u64 = 2 * MEMTABLE_BYTES;
/// The simulated time that each action takes, in milliseconds.
const ACTION_MS: u64 = 1_000;
const TTL_MS: u64 = 20_000;

#[derive(Deserialize)]
pub(crate) struct TreeRequest {
    policy: TreePolicy,
    /// The number of Bloom filter bits per key, or 0 for no filter.
    bits: u8,
    deeds: Vec<TreeAction>,
}

#[derive(Clone, Copy, Deserialize)]
#[serde(rename_all = "snake_case")]
enum TreePolicy {
    Leveled,
    Tiered,
    Lazy,
}

#[derive(Clone, Copy, Deserialize)]
#[serde(rename_all = "snake_case")]
enum TreeAction {
    /// Runs one step of pending flush or compaction work, or writes random keys if there is none. The fields are the
    /// percentage of deletes and the percentage of writes with a TTL.
    Pour(u8, u8),
    Put(u16),
    Delete(u16),
    Get(u16),
    Compact,
    Kill,
}

#[derive(Serialize)]
pub(crate) struct TreeReply {
    /// What the last action did.
    told: String,
    html: String,
}

struct DemoLsmTree {
    disk: MemoryDisk,
    clock: Arc<ManualClock>,
    store: Store,
    rng: Rng,
    /// The acknowledged writes, as a map from key to value and expiration time in milliseconds.
    promised: BTreeMap<u16, (Vec<u8>, u64)>,
    /// The user bytes received and the disk bytes written before the store's last restart.
    past: (u64, u64),
}

pub(crate) fn handle_tree_call(
    _: &Stop,
    asked: &TreeRequest,
) -> core::result::Result<TreeReply, Declined> {
    if asked.deeds.len() > ACTIONS_MAX {
        return Err(Declined::impossible(format!(
            "You have reached the limit of {ACTIONS_MAX} steps. Clear the store to start again."
        )));
    }
    let mut tree = DemoLsmTree::new(asked)?;
    let mut told = "The store is empty.".to_owned();
    let mut newest_before = 0;
    for action in &asked.deeds {
        if let TreeAction::Put(key) | TreeAction::Delete(key) | TreeAction::Get(key) = action {
            check_range("key", usize::from(*key), 0, usize::from(KEYS - 1))?;
        }
        let tables = tree.store.table_layout().into_iter().flatten().flatten();
        newest_before = tables.map(|table| table.id).max().unwrap_or(0);
        told = tree.apply_action(*action)?;
    }
    let sought = match asked.deeds.last() {
        Some(TreeAction::Get(key)) => Some(*key),
        _ => None,
    };
    let (given, written) = tree.user_and_disk_bytes_written();
    let live =
        (0..KEYS).filter_map(|key| Some(key_name(key).len() + tree.expected_value(key)?.len()));
    let ratio = |part: u64, whole: u64| (whole > 0).then(|| part as f64 / whole as f64);
    let amplification = [
        ratio(written, given),
        ratio(tree.disk.bytes(), live.sum::<usize>() as u64),
    ];
    let html = render_tree(&tree.store, newest_before, sought, amplification);
    Ok(TreeReply { told, html })
}

impl TreePolicy {
    fn compaction_settings(self) -> Compaction {
        let (level_base_bytes, table_bytes) = (2 * MEMTABLE_BYTES, 2 * MEMTABLE_BYTES);
        match self {
            Self::Leveled => Compaction::Leveled(LeveledOptions {
                level_base_bytes: 2 * level_base_bytes,
                table_bytes,
                ratio: 3,
                ..LeveledOptions::default()
            }),
            Self::Tiered => Compaction::SizeTiered(SizeTieredOptions::default()),
            Self::Lazy => Compaction::LazyLeveled(LazyLeveledOptions {
                level_base_bytes,
                table_bytes,
                ratio: 3,
                ..LazyLeveledOptions::default()
            }),
        }
    }
}

impl DemoLsmTree {
    fn new(asked: &TreeRequest) -> Result<Self> {
        let (disk, clock) = (MemoryDisk::new(), Arc::new(ManualClock::default()));
        let options = Options {
            memtable_bytes: MEMTABLE_BYTES as usize,
            block_bytes: 1 << 10,
            compaction: asked.policy.compaction_settings(),
            filter_bits: match asked.bits {
                0 => FilterBits::None,
                bits => FilterBits::Uniform(f64::from(bits)),
            },
            clock: clock.clone(),
            ..Options::small()
        };
        let store = Store::open(Arc::new(disk.clone()), options)?;
        Ok(Self {
            disk,
            clock,
            store,
            rng: Rng::from_seed(5),
            promised: BTreeMap::new(),
            past: (0, 0),
        })
    }

    /// Applies an action to the store and returns a description of the result for the reader.
    fn apply_action(&mut self, action: TreeAction) -> Result<String> {
        self.clock.set(Wall(self.clock.now().0 + ACTION_MS));
        Ok(match action {
            TreeAction::Pour(deletes, expiring) => match self.run_maintenance_step()? {
                Some(told) => told,
                None => self.write_random_batch(deletes.into(), expiring.into())?,
            },
            TreeAction::Put(key) => {
                self.put(key, NEVER_MS)?;
                format!(
                    "The store appends {} to the write-ahead log and then inserts it into the memtable. No SSTable \
                     changes.",
                    key_name(key)
                )
            }
            TreeAction::Delete(key) => {
                self.delete(key)?;
                format!(
                    "The store writes a tombstone for {} to the memtable. Older values stay on disk until compaction.",
                    key_name(key)
                )
            }
            TreeAction::Get(key) => self.get_and_describe(key)?,
            TreeAction::Compact => {
                self.store.flush()?;
                self.store.compact(&[], None)?;
                "All SSTables are now compacted. Overwritten, deleted and expired values have been removed."
                    .to_owned()
            }
            TreeAction::Kill => self.crash_and_recover()?,
        })
    }

    fn run_maintenance_step(&self) -> Result<Option<String>> {
        let before = self.store.stats();
        if !matches!(self.store.step(STEP_BYTES)?, Step::Worked { .. }) {
            return Ok(None);
        }
        let after = self.store.stats();
        let told = if after.flushes > before.flushes {
            "Flush: the full memtable was written to an SSTable, so its write-ahead log can be deleted."
        } else if after.tables_moved > before.tables_moved {
            "An SSTable doesn't overlap any SSTable in the next level, so it moves down without being rewritten."
        } else if after.levels != before.levels {
            "Compaction is done. The new SSTables replace the ones that were merged."
        } else {
            "A compaction is in progress. Reads use the old SSTables until it finishes."
        };
        Ok(Some(told.to_owned()))
    }

    fn write_random_batch(&mut self, deletes: u64, expiring: u64) -> Result<String> {
        for _ in 0..WRITES_A_POUR {
            let key = self.rng.below(KEYS.into()) as u16;
            match self.rng.below(100) {
                drawn if drawn < deletes => self.delete(key)?,
                drawn if drawn < deletes + expiring => {
                    self.put(key, self.clock.now().0 + TTL_MS)?
                }
                _ => self.put(key, NEVER_MS)?,
            }
        }
        Ok(format!(
            "The store adds {WRITES_A_POUR} writes with random keys to the write-ahead log and the memtable."
        ))
    }

    fn put(&mut self, key: u16, deadline_ms: u64) -> Result<()> {
        let value: Vec<u8> = (0..VALUE_WORDS)
            .flat_map(|_| self.rng.next_u64().to_le_bytes())
            .collect();
        let mut batch = WriteBatch::new();
        self.store.write(
            batch.put_until(key_name(key), &value, deadline_ms),
            Durability::Fsync,
        )?;
        self.promised.insert(key, (value, deadline_ms));
        Ok(())
    }

    fn delete(&mut self, key: u16) -> Result<()> {
        self.promised.remove(&key);
        self.store.delete(key_name(key).as_bytes()).map(drop)
    }

    fn get_and_describe(&self, key: u16) -> Result<String> {
        let (name, before) = (key_name(key), self.store.stats().reads);
        let found = self
            .store
            .get(name.as_bytes())?
            .map_or("not found", |_| "found");
        let after = self.store.stats().reads;
        Ok(format!(
            "{name} was {found}. SSTables skipped by Bloom filters: {}. SSTables searched: {}. False positives: {}.",
            after.filter_negatives - before.filter_negatives,
            after.searches - before.searches,
            after.filter_false_positives - before.filter_false_positives,
        ))
    }

    fn crash_and_recover(&mut self) -> Result<String> {
        self.past = self.user_and_disk_bytes_written();
        self.disk.crash(&mut self.rng);
        self.store = Store::open(Arc::new(self.disk.clone()), self.store.options().clone())?;
        let mut right = 0;
        for key in 0..KEYS {
            let found = self.store.get(key_name(key).as_bytes())?;
            right += usize::from(found.as_deref() == self.expected_value(key));
        }
        let replayed = self.store.stats().recovered_frames;
        Ok(format!(
            "The store lost power and restarted. Writes replayed from the write-ahead log: {replayed}. Reads return \
             the expected result for {right} of {KEYS} keys."
        ))
    }

    /// Returns the value that a read of `key` must return, or `None` if the key is absent or expired.
    fn expected_value(&self, key: u16) -> Option<&[u8]> {
        let (value, deadline_ms) = self.promised.get(&key)?;
        (*deadline_ms > self.clock.now().0).then_some(value)
    }

    fn user_and_disk_bytes_written(&self) -> (u64, u64) {
        let stats = self.store.stats();
        let written = stats.log_bytes + stats.flush_bytes + stats.compaction_write_bytes;
        (self.past.0 + stats.user_bytes, self.past.1 + written)
    }
}
