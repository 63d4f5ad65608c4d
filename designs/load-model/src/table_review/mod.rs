//! Reviews a design's tables as an interviewer would: how each operation finds its items, and which partitions are hot
//! or too large. It needs no run, so it counts requests before any cache, batch or limiter has reduced them.

#![allow(
    missing_docs,
    reason = "only Kvorum uses this crate, and many names need no comment"
)]

mod heat;
mod rows;

use kvorum_design::{
    AccessKind, AttributeIndex, DesignGraph, GraphTable, ManagedStore, StoreArchitecture,
    TableAccess, count_with_noun, format_bytes, format_count, round_to_digits,
};
use kvorum_estimator::Catalog;
use serde::Serialize;

use crate::pool::Access;
use heat::PartitionHeat;
use rows::SampleColumn;

/// The most items that a read may examine for each one that it returns, without a remark.
const EXAMINED_RATIO_MAX: f64 = 10.0;

/// What the report and the board show about one table.
#[derive(Clone, Debug, Serialize)]
pub struct TableReview {
    pub name: String,
    /// The ID of its store.
    pub store: String,
    /// Its data, store and keys.
    pub keys: String,
    /// Its size, and that of its largest partition.
    pub size: String,
    pub largest_partition_bytes: f64,
    /// A sentence for each operation that uses it.
    pub accesses: Vec<String>,
    pub problems: Vec<TableProblem>,
    /// The load of its writes, and of its reads.
    pub heat: Vec<PartitionHeat>,
    /// A few made-up rows, by column.
    pub columns: Vec<SampleColumn>,
}

#[derive(Clone, Debug, Serialize)]
pub struct TableProblem {
    pub kind: TableProblemKind,
    pub text: String,
    /// The usual fix, which a challenge or an interview withholds.
    pub advice: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum TableProblemKind {
    Hot,
    /// A partition is hot unless DynamoDB splits it by its sort key.
    Split,
    Large,
    Scan,
    Filter,
}

/// A table with the operations that reach it.
struct UsedTable<'a> {
    graph: &'a DesignGraph,
    table: &'a GraphTable,
    position: usize,
    uses: Vec<(usize, &'a TableAccess)>,
}

/// Returns a review of each table, in the file's order.
#[must_use]
pub fn review_tables(graph: &DesignGraph, catalog: &Catalog) -> Vec<TableReview> {
    let review = |(index, table): (usize, &GraphTable)| {
        let reaching = (0..graph.operations.len()).filter(|&it| graph.reaches(it, table.store));
        let uses = reaching.filter_map(|it| {
            Some((
                it,
                graph
                    .accesses_at(it, table.store)
                    .find(|it| it.table == index)?,
            ))
        });
        UsedTable {
            graph,
            table,
            position: index,
            uses: uses.collect(),
        }
        .review(catalog)
    };
    graph.tables.iter().enumerate().map(review).collect()
}

fn rounded(number: f64) -> f64 {
    round_to_digits(number, 2)
}

fn counted(count: f64, noun: &str) -> String {
    let count = if count.fract() == 0.0 && count < 1e4 {
        count
    } else {
        rounded(count)
    };
    count_with_noun(format_count(count), noun)
}

impl UsedTable<'_> {
    fn review(&self, catalog: &Catalog) -> TableReview {
        let (mut problems, mut heat) = (Vec::new(), Vec::new());
        for (map, problem) in [Access::Write, Access::Read]
            .into_iter()
            .filter_map(|it| self.heat(it, catalog))
        {
            heat.push(map);
            problems.extend(problem);
        }
        let largest = self.graph.largest_partition_items(self.table) * self.table.item_bytes;
        problems.extend(self.size_problem(largest));
        problems.extend(
            self.uses
                .iter()
                .filter_map(|it| self.read_problem(it.0, it.1)),
        );
        let mut accesses =
            Vec::from_iter(self.uses.iter().map(|it| self.describe_access(it.0, it.1)));
        for (is_write, text) in [
            (true, "No operation writes to it."),
            (false, "No operation reads it."),
        ] {
            let is_unused = self
                .uses
                .iter()
                .all(|it| (it.1.kind == AccessKind::Write) != is_write);
            accesses.extend(is_unused.then(|| text.to_owned()));
        }
        TableReview {
            name: self.table.name.clone(),
            store: self.graph.boxes[self.table.store].id.clone(),
            keys: self.describe_keys(),
            size: self.describe_size(largest),
            largest_partition_bytes: largest,
            accesses,
            problems,
            heat,
            columns: rows::sample_columns(self.graph, self.table),
        }
    }

    fn names(&self, attributes: &[AttributeIndex]) -> Vec<String> {
        Vec::from_iter(
            attributes
                .iter()
                .map(|&it| self.graph.attributes[it].name.clone()),
        )
    }

    fn describe_keys(&self) -> String {
        let (table, mut parts) = (self.table, self.names(&self.table.partition));
        parts.extend(table.bucket.map(|(_, seconds)| {
            let units = [(86_400.0, "day"), (3600.0, "hour"), (60.0, "minute")];
            let (unit, noun) = units
                .into_iter()
                .find(|it| seconds % it.0 == 0.0)
                .unwrap_or((1.0, "second"));
            format!("a time bucket of {}", counted(seconds / unit, noun))
        }));
        parts.extend((table.shards > 1.0).then(|| format!("one of {} suffixes", table.shards)));
        let sort = match table.sort.is_empty() {
            true => String::new(),
            false => format!(
                ", and sorted by {}",
                self.names(&table.sort).join(" and then ")
            ),
        };
        let store = self.graph.boxes[table.store].name();
        let repeats = match table.tiebreaker.is_empty() {
            true => String::new(),
            false => format!(
                " An index's key may repeat, because each entry also has its item's {}.",
                self.names(&table.tiebreaker).join(" and ")
            ),
        };
        format!(
            "It holds each {} in {store}, partitioned by {}{sort}.{repeats}",
            table.holds,
            parts.join(" and ")
        )
    }

    fn describe_size(&self, largest: f64) -> String {
        let table = self.table;
        format!(
            "{} has {} in {}, and its largest partition has {}{}.",
            if table.growth > 0.0 && table.ttl.or(table.capped_age).is_none() {
                "After a year, it"
            } else {
                "It"
            },
            counted(table.items.round(), "item"),
            format_bytes(rounded(table.items * table.item_bytes)),
            format_bytes(rounded(largest)),
            if self.graph.is_unbounded(table) {
                " and keeps growing"
            } else {
                ""
            },
        )
    }

    fn suffix_advice(&self) -> &'static str {
        match self.table.shards > 1.0 {
            true => "use more shard suffixes",
            false => "add shard suffixes",
        }
    }

    /// A hash ring keeps a partition whole, and so does DynamoDB if the table has a local index. Otherwise, a store
    /// splits a large partition by its sort key.
    fn size_problem(&self, largest: f64) -> Option<TableProblem> {
        let (table, store) = (self.table, self.graph.boxes[self.table.store].as_store()?);
        let indexes = self.graph.local_indexes(self.position).count();
        let is_ring = store.managed == ManagedStore::None
            && store.architecture == StoreArchitecture::Leaderless;
        let (bytes, most) = (
            largest * (1 + indexes) as f64,
            store.managed.limits().partition_bytes,
        );
        if bytes <= most || !is_ring && indexes == 0 {
            return None;
        }
        let [size, limit] = [rounded(bytes), most].map(format_bytes);
        let fact = match self.graph.is_unbounded(table) && table.capped_age.is_none() {
            true => format!("A partition grows without bound, by {size} per year"),
            false => format!("A partition reaches {size}"),
        };
        let suffixes = self.suffix_advice();
        let (effect, advice) = match table.bucket {
            _ if indexes > 0 => (
                format!(
                    "With a local secondary index, DynamoDB rejects new items once a partition key has {limit}, including its index entries"
                ),
                "For a global index, which has no such limit, set the index's updates to async"
                    .to_owned(),
            ),
            bucket => (
                format!("Above about {limit}, it slows down compaction and repair"),
                match bucket {
                    Some(_) => format!("Shorten the time bucket, or {suffixes}"),
                    None if table.growth > 0.0 => "Add a time bucket".to_owned(),
                    None => format!("Add an attribute to the partition key, or {suffixes}"),
                },
            ),
        };
        Some(TableProblem {
            kind: TableProblemKind::Large,
            text: format!("{fact}. {effect}."),
            advice: format!("{advice}."),
        })
    }

    fn describe_access(&self, operation: usize, access: &TableAccess) -> String {
        let name = &self.graph.operations[operation].name;
        let (items, partitions) = (
            counted(access.items.round(), "item"),
            counted(access.partitions, "partition"),
        );
        let average = if rounded(access.partitions).fract() == 0.0 {
            ""
        } else {
            " on average"
        };
        match access.kind {
            AccessKind::Write => format!("'{name}' writes {items}."),
            AccessKind::Get => format!("'{name}' is a get of {items}."),
            AccessKind::Scan => format!("'{name}' is a scan of {items}."),
            kind => format!(
                "'{name}' is a {} that reads {items} from {partitions}{average}.",
                kind.word()
            ),
        }
    }

    fn read_problem(&self, operation: usize, access: &TableAccess) -> Option<TableProblem> {
        let (name, pattern) = (
            &self.graph.operations[operation].name,
            &self.graph.operations[operation].pattern,
        );
        let mut wanted = match pattern.by.is_empty() {
            true => "a time bucket or a shard suffix alone".to_owned(),
            false => self.names(&pattern.by).join(" and "),
        };
        wanted.extend(
            pattern
                .order
                .map(|it| format!(" and sorted by {}", self.graph.attributes[it].name)),
        );
        let (kind, fact) = if access.kind == AccessKind::Scan {
            (
                TableProblemKind::Scan,
                "scans the whole table, because it doesn't know the partition key".to_owned(),
            )
        } else if !access.unserved.is_empty() && access.items > EXAMINED_RATIO_MAX * pattern.items {
            (
                TableProblemKind::Filter,
                format!(
                    "examines {} to return {}, because no sort key leads it to the right ones",
                    counted(access.items.round(), "item"),
                    format_count(pattern.items)
                ),
            )
        } else {
            return None;
        };
        Some(TableProblem {
            kind,
            text: format!("'{name}' {fact}."),
            advice: format!("It needs a table that is partitioned by {wanted}."),
        })
    }
}
