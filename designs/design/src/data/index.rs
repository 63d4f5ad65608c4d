//! Decides how an index gets its writes, and whether its keys may repeat. If a store has several tables of the same
//! data, one is the base table and the others are its indexes.

use super::IndexUpdates::{Async, Atomic, Auto, Separate};
use super::{AccessKind, AccessPattern, AttributeIndex, GraphTable};
use crate::drawing::DrawingError;
use crate::graph::{BoxIndex, DesignGraph};
use crate::options::{ManagedStore, StoreArchitecture};

/// Gives each index its kind of updates, and rejects the tables whose items would overwrite each other.
pub(super) fn settle_indexes(graph: &mut DesignGraph) -> Result<(), DrawingError> {
    for position in 0..graph.tables.len() {
        settle_table(graph, position).map_err(|advice| {
            DrawingError::new(format!("table '{}': {advice}", graph.tables[position].name))
        })?;
    }
    Ok(())
}

fn settle_table(graph: &mut DesignGraph, position: usize) -> Result<(), String> {
    let mut table = graph.tables[position].clone();
    let base_position = graph.base_table(&table).ok_or(
        "only a second table of the same data in one store has updates; remove that setting",
    )?;
    let base = &graph.tables[base_position];
    let (is_local, store) = (
        graph.are_colocated(base, &table),
        graph.boxes[table.store].as_store(),
    );
    let has_transactions = store.is_some_and(|it| {
        it.architecture != StoreArchitecture::Leaderless && it.managed != ManagedStore::Objects
    });
    if table.updates == Atomic && !is_local && !has_transactions {
        return Err(
            "its store has no transactions across partitions; set updates to async or separate"
                .to_owned(),
        );
    }
    let is_dynamodb = graph.is_in_dynamodb(&table);
    if table.updates == Auto && position != base_position {
        let manner;
        (table.updates, manner) = match (is_local, is_dynamodb) {
            (true, true) => (Atomic, "is a local secondary index of"),
            (true, false) => (Atomic, "changes atomically with"),
            (false, _) => (Async, "is a global index, which lags behind"),
        };
        graph.notes.push(format!(
            "This assumes that the table {} {manner} {}. To correct that, set updates on the table.",
            table.name, base.name
        ));
    }
    if table.updates == Atomic && is_local && is_dynamodb {
        table.local_to = Some(base_position);
        let most = ManagedStore::DynamoDb.limits().local_indexes;
        if graph.local_indexes(base_position).count() as f64 >= most {
            return Err(format!(
                "a DynamoDB table has at most {most} local secondary indexes; set updates to async for a global one"
            ));
        }
    }
    // A store identifies an entry of its own index by the item's primary key. DynamoDB has no atomic global index, so
    // there the caller writes two ordinary tables in a transaction.
    let may_repeat =
        table.updates == Async || table.updates == Atomic && (is_local || !is_dynamodb);
    let missing = graph.missing_attribute(&table);
    if may_repeat && (missing.is_some() || graph.key_values(&table) < base.items) {
        table.tiebreaker =
            Vec::from_iter(base.key().filter(|&it| table.key().all(|own| own != it)));
        (table.items, table.growth, table.capped_age) = (base.items, base.growth, base.capped_age);
    } else if let Some(attribute) = missing {
        return Err(format!(
            "different items would have the same key and overwrite each other; add '{}' to the sort key",
            graph.attributes[attribute].name
        ));
    }
    graph.tables[position] = table;
    Ok(())
}

impl DesignGraph {
    fn sibling_tables(&self, table: &GraphTable) -> impl Iterator<Item = &GraphTable> {
        self.tables_in(table.store)
            .filter(|it| it.holds == table.holds)
    }

    /// Returns the position of the base table. It prefers one whose key is unique, and then one that is keyed as the
    /// writes identify their item.
    fn base_table(&self, table: &GraphTable) -> Option<usize> {
        let is_written_by_key = |table: &GraphTable| {
            self.operations.iter().any(|it| {
                it.stores_data()
                    && it.pattern.data.as_ref() == Some(&table.holds)
                    && table.key().all(|part| it.pattern.by.contains(&part))
            })
        };
        (self.tables.iter().enumerate())
            .filter(|(_, it)| {
                (it.store, &it.holds, it.updates) == (table.store, &table.holds, Auto)
            })
            .min_by_key(|(_, it)| (self.missing_attribute(it).is_some(), !is_written_by_key(it)))
            .map(|it| it.0)
    }

    /// Returns the number of different keys that a table's items can have.
    pub(super) fn key_values(&self, table: &GraphTable) -> f64 {
        self.combinations(&Vec::from_iter(table.key())) * table.buckets()
    }

    /// Returns an attribute that a table's key lacks, if the operations show that different items have the same key.
    fn missing_attribute(&self, table: &GraphTable) -> Option<AttributeIndex> {
        let values = self.key_values(table) * (1.0 + 1e-9);
        let mut operations =
            (self.operations.iter()).filter(|it| it.pattern.data.as_ref() == Some(&table.holds));
        operations.find_map(|operation| {
            let AccessPattern {
                by, order, items, ..
            } = &operation.pattern;
            let knows_key = table.key().all(|it| by.contains(&it));
            // A read of several items in order shows that they all have the same values of `by`.
            let repeats = match order {
                Some(_) => *items > 1.0 && knows_key,
                None => {
                    operation.stores_data()
                        && (values < self.combinations(by) || knows_key && values.is_finite())
                }
            };
            let mut named = by.iter().chain(order).copied();
            named.rfind(|&each| repeats && table.key().all(|it| it != each))
        })
    }

    pub(super) fn is_in_dynamodb(&self, table: &GraphTable) -> bool {
        (self.boxes[table.store].as_store()).is_some_and(|it| it.managed == ManagedStore::DynamoDb)
    }

    /// Returns whether an item has the same replicas in two tables of one store.
    fn are_colocated(&self, a: &GraphTable, b: &GraphTable) -> bool {
        let each = &self.boxes[a.store];
        let is_one_partition = each.as_store().is_some_and(|it| {
            it.managed == ManagedStore::None && (it.partitions == 1 || each.machines.nodes == 1)
        });
        // In DynamoDB, a local secondary index and its table both need a sort key.
        let can_share =
            a.name == b.name || !self.is_in_dynamodb(a) || !a.sort.is_empty() && !b.sort.is_empty();
        is_one_partition
            || can_share && (&a.partition, a.bucket, a.shards) == (&b.partition, b.bucket, b.shards)
    }

    /// Returns the local secondary indexes of a DynamoDB table. They share its partitions, and so their limits.
    pub fn local_indexes(&self, table: usize) -> impl Iterator<Item = &GraphTable> {
        self.tables
            .iter()
            .filter(move |it| it.local_to == Some(table))
    }

    /// Returns whether a write to a table is part of a transaction across partitions.
    pub(super) fn needs_two_phase_commit(&self, table: &GraphTable) -> bool {
        matches!(table.updates, Auto | Atomic)
            && self
                .sibling_tables(table)
                .any(|it| matches!(it.updates, Auto | Atomic) && !self.are_colocated(it, table))
    }

    /// Returns the position of the table that a read uses in a store.
    #[must_use]
    pub fn table_read_at(&self, operation: usize, store: BoxIndex) -> Option<usize> {
        let mut accesses = self.accesses_at(operation, store);
        Some(accesses.find(|it| it.kind != AccessKind::Write)?.table)
    }
}

impl GraphTable {
    /// Returns whether the table is an index that can lack a write which its base table has.
    #[must_use]
    pub fn can_lag(&self) -> bool {
        matches!(self.updates, Async | Separate)
    }
}
