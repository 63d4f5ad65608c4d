//! Plugs the learner's Bloom filter into the SSTables of a simulated cluster. A read skips any SSTable whose filter
//! rejects the key. The filter gets the clients' keys, and a lookup of one of the node's own records searches every file.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};

use kvorum::NodeId;
use kvorum::blocking::internal::stored_client_key;
use kvorum::script::torture::FaultProfile;
use kvorum::sim::OwnParts;
use kvorum::storage::Options;
use kvorum::storage::table::FilterChoice;
use kvorum::storage::table::filter::FilterPolicy;

use crate::{Object, Part, Stage, Value, Wrong, call};

pub(crate) const PART: Part = Part {
    name: "A five-node cluster that uses your filters loses no writes",
    ordeal: FaultProfile {
        settings: "",
        steps: 50,
        kills: true,
        cuts: true,
        loss: false,
        clocks: false,
        moves: false,
    },
    // Make each node write several SSTables, then check that every key can still be found.
    then: &["load 100 keys=50 size=200 mix=0%", "expect no-lost-writes"],
    cases: 4,
    made: |stage| {
        crate::cluster::combine_parts(vec![Arc::new(SmallMemtables), create_adapter(stage)])
    },
};

pub(crate) fn create_adapter(stage: &Stage) -> Arc<dyn OwnParts> {
    Arc::new(Disks(Arc::new(Filters {
        stage: stage.clone(),
        built: Mutex::default(),
    })))
}

/// The memtable size in bytes. It is tiny so that each node flushes many SSTables.
const MEMTABLE_BYTES: usize = 2 << 10;
/// The number of filter bits per key.
const BITS_PER_KEY: u64 = 10;

/// The maximum number of filter objects that a cluster keeps. A read always searches an SSTable whose filter is older.
const FILTERS_MAX: usize = 4_096;

#[derive(Debug)]
struct SmallMemtables;

impl OwnParts for SmallMemtables {
    fn storage(&self, _node: NodeId, usual: Options) -> Options {
        Options {
            memtable_bytes: MEMTABLE_BYTES,
            ..usual
        }
    }
}

#[derive(Debug)]
struct Disks(Arc<Filters>);

impl OwnParts for Disks {
    fn storage(&self, _node: NodeId, usual: Options) -> Options {
        let filters: Arc<Filters> = Arc::clone(&self.0);
        Options {
            filter: FilterChoice::Custom(filters),
            ..usual
        }
    }
}

/// The filter objects built during a run. Each SSTable stores only the number of its filter in `built`.
#[derive(Debug)]
struct Filters {
    stage: Stage,
    built: Mutex<BTreeMap<u64, Object>>,
}

impl FilterPolicy for Filters {
    fn name(&self) -> &str {
        "learner"
    }

    /// The store calls `build_from_keys` instead.
    fn build(&self, _hashes: &[u64], _bits_per_key: f64) -> Vec<u8> {
        Vec::new()
    }

    /// A hash can't rule out a key, because the learner's filter hashes the keys itself.
    fn may_contain(&self, _filter: &[u8], _hash: u64) -> bool {
        true
    }

    fn build_from_keys(&self, keys: &[Vec<u8>], _bits_per_key: f64) -> Vec<u8> {
        let keys = Vec::from_iter(keys.iter().filter_map(|key| stored_client_key(key)));
        let mut steps = vec![call!("new", keys.len().max(1), BITS_PER_KEY)];
        steps.extend(keys.into_iter().map(|key| call!("add", key)));
        let filter = self.stage.create_object(steps);
        let mut built = self.built.lock().unwrap_or_else(PoisonError::into_inner);
        let number = built.last_key_value().map_or(0, |(last, _)| last + 1);
        built.insert(number, filter);
        if built.len() > FILTERS_MAX {
            built.pop_first();
        }
        number.to_le_bytes().to_vec()
    }

    fn may_contain_key(&self, filter: &[u8], key: &[u8]) -> bool {
        let Some(key) = stored_client_key(key) else {
            return true;
        };
        let number = filter.try_into().map_or(0, u64::from_le_bytes);
        let built = self.built.lock().unwrap_or_else(PoisonError::into_inner);
        let filter = built.get(&number);
        let answer = filter.and_then(|filter| {
            filter.call_read_only(call!("may_contain", key), |answer| match answer {
                Value::Bool(may) => Ok(*may),
                _ => Err(Wrong::rule("`may_contain` must return true or false.")),
            })
        });
        // After the run has been stopped, report that every key may be present.
        answer.unwrap_or(true)
    }
}
