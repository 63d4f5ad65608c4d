//! Matches an operation with a table's keys.
//!
//! A read finds its partition if it knows the whole partition key. It can try every value of a part that it doesn't
//! know, such as a shard suffix, if there are few. Inside a partition, it can seek along a prefix of the sort key. To
//! filter or sort by anything else, it has to examine every item with that prefix.

use super::popularity::{KeyClass, combine, uniform};
use super::{AccessPattern, AttributeIndex, GraphTable};
use crate::graph::{BoxIndex, DesignGraph};
use crate::options::OperationEffect;

/// The most values of unknown partition attributes that a read tries, before it scans instead.
const SCATTER_VALUES_MAX: f64 = 1000.0;
/// The size of one page of a scan, as in DynamoDB.
const SCAN_PAGE_BYTES: f64 = 1_048_576.0;
/// When tables are compared, one more request counts as much as reading this many bytes.
const REQUEST_COST_BYTES: f64 = 4096.0;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum AccessKind {
    Write,
    /// One item, by its primary key.
    Get,
    /// Adjacent items of one partition, or of a few successive time buckets.
    Query,
    /// A query of each of several partitions.
    Scatter,
    /// The whole table.
    Scan,
}

impl AccessKind {
    #[must_use]
    pub fn word(self) -> &'static str {
        ["write", "get", "query", "scatter", "scan"][self as usize]
    }
}

/// What one request of an operation does to one table.
#[derive(Clone, Debug, PartialEq)]
pub struct TableAccess {
    /// A position in [`DesignGraph::tables`].
    pub table: usize,
    pub kind: AccessKind,
    /// The average number of requests to the store: one for each partition, written item or page of a scan.
    pub partitions: f64,
    /// The items that those requests examine or write together, and their size.
    pub items: f64,
    pub bytes: f64,
    /// How those requests are divided among the partition keys, hottest first.
    pub keys: Vec<KeyClass>,
    /// The most that DynamoDB can multiply one partition key's throughput by, if it splits the key's items by sort key.
    pub spread: f64,
    /// The attributes that the read filters or sorts by without the help of a key.
    pub unserved: Vec<AttributeIndex>,
}

impl TableAccess {
    fn cost(&self) -> f64 {
        self.bytes + self.partitions * REQUEST_COST_BYTES
    }
}

impl DesignGraph {
    /// Returns what an operation does to the tables of a store, if it gets there.
    pub fn accesses_at(
        &self,
        operation: usize,
        store: BoxIndex,
    ) -> impl Iterator<Item = &TableAccess> {
        let all = self.operations[operation].accesses.iter();
        all.filter(move |it| self.tables[it.table].store == store)
    }

    /// Returns the stores whose tables serve a read at the lowest cost.
    #[must_use]
    pub fn best_stores(&self, operation: usize) -> Vec<BoxIndex> {
        let reads =
            (self.operations[operation].accesses.iter()).filter(|it| it.kind != AccessKind::Write);
        let lowest = reads
            .clone()
            .map(TableAccess::cost)
            .fold(f64::INFINITY, f64::min);
        Vec::from_iter(
            reads
                .filter(|it| it.cost() <= lowest)
                .map(|it| self.tables[it.table].store),
        )
    }

    /// Returns a read of the best table in each store, and a write to every table that the operation changes.
    pub(super) fn plan_accesses(&self, index: usize) -> Vec<TableAccess> {
        let operation = &self.operations[index];
        let (pattern, mut reads, mut accesses) = (&operation.pattern, Vec::new(), Vec::new());
        for (position, table) in self.tables.iter().enumerate() {
            match (
                pattern.data.as_ref() == Some(&table.holds),
                operation.is_read(),
            ) {
                (true, true) => reads.push(self.plan_read(pattern, position)),
                (true, false) => {
                    accesses.push(self.plan_write(position, pattern.items, self.item_bytes(index)))
                }
                _ if pattern.emits.as_ref() == Some(&table.holds) => {
                    accesses.push(self.plan_write(position, 1.0, table.item_bytes));
                }
                _ => {}
            }
        }
        let store = |it: &TableAccess| self.tables[it.table].store;
        // If two tables serve a read equally well, it avoids the one that lags.
        reads.sort_by_key(|it| self.tables[it.table].can_lag());
        reads.sort_by(|a, b| store(a).cmp(&store(b)).then(a.cost().total_cmp(&b.cost())));
        reads.dedup_by_key(|it| store(it));
        reads.extend(accesses);
        reads
    }

    /// Returns whether a table's suffix is a hash of the sort key. Otherwise, each write picks one at random.
    fn calculates_suffix(&self, table: &GraphTable) -> bool {
        let is_counted = (self.operations.iter()).any(|it| {
            it.effect == OperationEffect::Count && it.pattern.data.as_ref() == Some(&table.holds)
        });
        let hottest = self.key_classes(&table.sort, table.items)[0].fraction_per_key();
        !is_counted && hottest * table.shards <= 1.0
    }

    /// Returns how the items of one time bucket are divided among a table's partition keys.
    pub(super) fn partition_classes(&self, table: &GraphTable) -> Vec<KeyClass> {
        combine(
            &self.key_classes(&table.partition, table.items),
            &uniform(table.shards),
        )
    }

    /// Returns whether a table's partition keys are stored in order and start with a growing attribute, so that every
    /// new item joins the last range.
    pub(super) fn appends_to_one_range(&self, table: &GraphTable) -> bool {
        self.boxes[table.store]
            .as_store()
            .is_some_and(|it| it.is_ranged)
            && table.partition.first().is_some_and(|&it| self.grows(it))
    }

    /// Returns [`TableAccess::spread`] for requests that are divided among the values of a `prefix` of the sort key.
    fn spread_by(&self, position: usize, prefix: &[AttributeIndex]) -> f64 {
        let table = &self.tables[position];
        // A local index keeps a key's items in one partition, and each new time bucket starts in one. The workload's
        // own hot key is a single item.
        let stays_whole = !self.is_in_dynamodb(table)
            || table.local_to.is_some()
            || self.local_indexes(position).next().is_some()
            || table.bucket.is_some()
            || self.workload.hot_key > 0.0;
        if stays_whole {
            return 1.0;
        }
        let hottest = self.key_classes(prefix, table.items)[0].fraction_per_key();
        self.largest_partition_items(table).min(1.0 / hottest)
    }

    fn plan_write(&self, position: usize, items: f64, item_bytes: f64) -> TableAccess {
        let table = &self.tables[position];
        // A transaction writes each item once to prepare, and once to commit.
        let rounds = 1.0 + f64::from(self.needs_two_phase_commit(table));
        // A growing attribute sends every new item to the end of its range.
        let scattering = table.sort.iter().take_while(|&&it| !self.grows(it)).count();
        TableAccess {
            table: position,
            kind: AccessKind::Write,
            partitions: rounds * items,
            items,
            bytes: rounds * items * item_bytes,
            keys: match self.appends_to_one_range(table) {
                true => uniform(table.shards),
                false => self.partition_classes(table),
            },
            spread: self.spread_by(position, &table.sort[..scattering]),
            unserved: Vec::new(),
        }
    }

    fn plan_read(&self, pattern: &AccessPattern, position: usize) -> TableAccess {
        let table = &self.tables[position];
        let by = match (&pattern.by[..], pattern.order) {
            ([], None) if pattern.items == 1.0 => table.key().collect(),
            ([], None) => table.partition.clone(),
            _ => pattern.by.clone(),
        };
        let (known, unknown): (Vec<_>, Vec<_>) =
            table.partition.iter().partition(|it| by.contains(it));
        let (prefix, rest) = table
            .sort
            .split_at(table.sort.iter().take_while(|it| by.contains(it)).count());
        // The attributes in which the items that the read finds can differ.
        let varying = [rest, &table.tiebreaker[..]].concat();
        let (sought, tried) = ([&known, prefix].concat(), self.combinations(&unknown));
        let mut unserved = Vec::from_iter(by.iter().copied().filter(|it| !sought.contains(it)));
        let time = table.bucket.map(|it| it.0).filter(|it| by.contains(it));
        unserved.retain(|&it| Some(it) != time);
        let is_unkeyed = sought.is_empty() && time.is_none() && !unserved.is_empty();
        unserved.extend(
            pattern
                .order
                .filter(|it| !by.contains(it) && !varying.is_empty() && rest.first() != Some(it)),
        );
        if tried > SCATTER_VALUES_MAX || is_unkeyed {
            let bytes = table.items * table.item_bytes;
            return TableAccess {
                table: position,
                kind: AccessKind::Scan,
                partitions: (bytes / SCAN_PAGE_BYTES).ceil(),
                items: table.items,
                bytes,
                keys: self.partition_classes(table),
                spread: 1.0,
                unserved,
            };
        }
        let knows_suffix = rest.is_empty() && self.calculates_suffix(table);
        let parallel = tried * if knows_suffix { 1.0 } else { table.shards };
        let buckets = self.buckets_read(pattern, table, &by);
        let items = if unserved.is_empty() {
            // Any partition might have all of the first items, unless the read asks for a range of time.
            let is_merged = pattern.order.is_some() && pattern.span.is_none() && !rest.is_empty();
            pattern.items * if is_merged { parallel } else { 1.0 }
        } else {
            let period = table
                .bucket
                .map_or(1.0, |it| (buckets * it.1 / table.retention()).min(1.0));
            let classes = self.key_classes(&sought, table.items);
            let fraction: f64 = classes
                .iter()
                .map(|it| it.fraction * it.fraction_per_key())
                .sum();
            (table.items * period * fraction)
                .min(self.combinations(&varying) * tried * buckets)
                .max(pattern.items)
        };
        // A popular key has its latest items in one bucket, which serves all of their bytes.
        let active_buckets = match pattern.span {
            Some(_) => buckets,
            None => buckets / (items / parallel * table.item_bytes / REQUEST_COST_BYTES).ceil(),
        };
        TableAccess {
            table: position,
            kind: match parallel > 1.0 || buckets > 2.0 {
                true => AccessKind::Scatter,
                false if varying.is_empty() && buckets == 1.0 => AccessKind::Get,
                false => AccessKind::Query,
            },
            // Without a sort key, each item has its own partition.
            partitions: (parallel * buckets).max(if table.key_in_partition().is_empty() {
                items
            } else {
                1.0
            }),
            items,
            bytes: items * table.item_bytes,
            keys: combine(
                &self.key_classes(&known, table.items),
                &uniform(tried * table.shards * active_buckets.floor().max(1.0)),
            ),
            spread: self.spread_by(position, prefix),
            unserved,
        }
    }

    /// Returns the average number of time buckets that a read visits, going back from the newest.
    fn buckets_read(
        &self,
        pattern: &AccessPattern,
        table: &GraphTable,
        by: &[AttributeIndex],
    ) -> f64 {
        let Some((time, length)) = table.bucket.filter(|it| !by.contains(&it.0)) else {
            return 1.0;
        };
        let covering = |seconds: f64| 1.0 + seconds.min(table.retention()) / length;
        match pattern.span {
            Some(span) => covering(span),
            None if pattern.order == Some(time) => (self.key_classes(by, table.items).iter())
                .map(|it| {
                    it.fraction * covering(pattern.items / (table.growth * it.fraction_per_key()))
                })
                .sum(),
            None => covering(f64::INFINITY),
        }
    }
}
