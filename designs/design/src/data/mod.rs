//! A design's data: its attributes, what each operation asks for, and the tables that answer.
//!
//! A scenario supplies the attributes and operations, and the candidate designs the tables. For example, a read
//! `by = ["chat"]` is a query of one partition if the table has `partition = ["chat"]`, and a scan if it has
//! `partition = ["country"]`. An index is another table that holds the same data.
//!
//! | Module | Question |
//! |---|---|
//! | `options`, `read` | What does the file say, and is it consistent? |
//! | `popularity` | How are requests divided among partition keys? |
//! | `index` | How does a second table of the same data get its writes, and may its keys repeat? |
//! | `access` | Which table serves an operation, and how much of it is read? |

mod access;
mod index;
mod options;
mod popularity;
mod read;

pub use access::{AccessKind, TableAccess};
pub use options::{AttributeOptions, IndexUpdates, PatternOptions, TableOptions};
pub use popularity::KeyClass;
pub(crate) use read::{ATTRIBUTE_LISTS, read_data, read_pattern};

use crate::graph::{BoxIndex, DesignGraph};
use crate::options::OperationEffect;

/// A position in [`DesignGraph::attributes`].
pub type AttributeIndex = usize;

/// The age at which a table without a TTL is measured, which is one year.
pub const TABLE_AGE_SECONDS: f64 = 365.0 * 86_400.0;

#[derive(Clone, Debug, PartialEq)]
pub struct GraphAttribute {
    pub name: String,
    pub options: AttributeOptions,
}

/// What an operation asks for, whichever tables there are.
#[derive(Clone, Debug, PartialEq)]
pub struct AccessPattern {
    /// The data that it reads or writes, if that has a name.
    pub data: Option<String>,
    /// The data that it also records, as an event.
    pub emits: Option<String>,
    /// The attributes whose values a read knows, or that identify a written item.
    pub by: Vec<AttributeIndex>,
    pub order: Option<AttributeIndex>,
    /// The number of items that one request returns or writes.
    pub items: f64,
    /// The range of time that a read covers, in seconds.
    pub span: Option<f64>,
    /// The requests per second, as written. The runs use the operation's fraction of the workload.
    pub rate: Option<f64>,
    pub item_bytes: Option<f64>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct GraphTable {
    pub name: String,
    pub holds: String,
    pub store: BoxIndex,
    /// The attributes of the partition key, apart from its time bucket and its shard suffix.
    pub partition: Vec<AttributeIndex>,
    pub sort: Vec<AttributeIndex>,
    /// The growing attribute that the time bucket rounds, and the bucket's length in seconds.
    pub bucket: Option<(AttributeIndex, f64)>,
    pub shards: f64,
    /// How the table gets its writes if it is an index. Only a base table keeps [`IndexUpdates::Auto`].
    pub updates: IndexUpdates,
    /// The attributes of the base table's key that tell an index's entries apart, if its own key repeats. A read can't
    /// seek or sort by them.
    pub tiebreaker: Vec<AttributeIndex>,
    /// The position of the base table, if this is one of DynamoDB's local secondary indexes.
    pub local_to: Option<usize>,
    /// How long an item lasts, in seconds, if the store has a TTL.
    pub ttl: Option<f64>,
    /// The age in seconds at which it has the workload's stated number of items, if that takes less than a year.
    pub capped_age: Option<f64>,
    pub item_bytes: f64,
    /// The number of items, after the TTL or [`TABLE_AGE_SECONDS`].
    pub items: f64,
    /// The average number of new items per second. It is zero if writes only replace items.
    pub growth: f64,
}

impl GraphTable {
    /// Returns the attributes of the partition key and the sort key.
    pub fn key(&self) -> impl Iterator<Item = AttributeIndex> {
        self.partition.iter().chain(&self.sort).copied()
    }

    /// Returns the attributes that tell the items of one partition apart.
    #[must_use]
    pub fn key_in_partition(&self) -> Vec<AttributeIndex> {
        [&self.sort[..], &self.tiebreaker].concat()
    }

    /// Returns the number of time buckets that have items.
    fn buckets(&self) -> f64 {
        self.bucket
            .map_or(1.0, |it| (self.retention() / it.1).max(1.0))
    }

    /// Returns the age of the oldest item, in seconds.
    #[must_use]
    pub fn retention(&self) -> f64 {
        self.ttl.or(self.capped_age).unwrap_or(TABLE_AGE_SECONDS)
    }
}

impl DesignGraph {
    /// Returns the names of the data that the operations read, write or emit, each once.
    #[must_use]
    pub fn data_names(&self) -> Vec<&str> {
        let mut names = Vec::new();
        for pattern in self.operations.iter().map(|it| &it.pattern) {
            for name in pattern.data.iter().chain(&pattern.emits) {
                names.extend((!names.contains(&name.as_str())).then_some(name.as_str()));
            }
        }
        names
    }

    pub fn tables_in(&self, store: BoxIndex) -> impl Iterator<Item = &GraphTable> {
        self.tables.iter().filter(move |it| it.store == store)
    }

    #[must_use]
    pub fn stores_with_table(&self, data: &str) -> Vec<BoxIndex> {
        let holds = |store: &BoxIndex| self.tables_in(*store).any(|it| it.holds == data);
        (0..self.boxes.len()).filter(holds).collect()
    }

    /// Returns a store's table that keeps each member of a collection as its own item, so that adds can't conflict.
    #[must_use]
    pub fn table_of_members(&self, store: BoxIndex, operation: usize) -> Option<&GraphTable> {
        let data = self.operations[operation].pattern.data.as_ref()?;
        let is_collection = (self.operations.iter())
            .any(|it| it.effect == OperationEffect::Add && it.pattern.data.as_ref() == Some(data));
        let tables = || self.tables_in(store).filter(|it| it.holds == *data);
        tables()
            .next()
            .filter(|_| is_collection && tables().all(|it| !it.key_in_partition().is_empty()))
    }

    /// Returns the size of one item of some data, if an operation states it. A write's size comes first.
    #[must_use]
    pub fn data_bytes(&self, data: &str) -> Option<f64> {
        let sized = (self.operations.iter()).filter(|it| {
            it.pattern.data.as_deref() == Some(data) && it.pattern.item_bytes.is_some()
        });
        sized.min_by_key(|it| it.is_read())?.pattern.item_bytes
    }

    /// Returns the size of one of the items that an operation reads or writes.
    #[must_use]
    pub fn item_bytes(&self, operation: usize) -> f64 {
        let pattern = &self.operations[operation].pattern;
        (pattern.item_bytes)
            .or_else(|| self.data_bytes(pattern.data.as_ref()?))
            .unwrap_or(self.workload.value_bytes)
    }

    /// Returns whether a table's partitions keep gaining items for as long as the system runs.
    #[must_use]
    pub fn is_unbounded(&self, table: &GraphTable) -> bool {
        table.growth > 0.0
            && table.ttl.is_none()
            && table.bucket.is_none()
            && self.combinations(&table.partition).is_finite()
    }

    #[must_use]
    pub fn largest_partition_items(&self, table: &GraphTable) -> f64 {
        let items =
            table.items / table.buckets() * self.partition_classes(table)[0].fraction_per_key();
        items.clamp(1.0, self.combinations(&table.key_in_partition()))
    }

    fn grows(&self, attribute: AttributeIndex) -> bool {
        self.attributes[attribute].options.grows
    }
}
