//! Makes up a few rows that show how a table's keys group and order its items.

use kvorum_design::{DesignGraph, GraphTable};
use serde::Serialize;

/// The number of items to make up. Those with the same primary key become one row.
const SAMPLE_ITEMS: usize = 6;
/// The values that the items have, for successive attributes. They repeat, so that some items share a partition.
const SAMPLE_VALUES: [[usize; SAMPLE_ITEMS]; 3] =
    [[0, 1, 0, 0, 1, 2], [0, 0, 1, 2, 1, 0], [1, 0, 2, 1, 2, 0]];

/// One column of the sample rows.
#[derive(Clone, Debug, Serialize)]
pub struct SampleColumn {
    pub name: String,
    pub role: ColumnRole,
    pub values: Vec<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum ColumnRole {
    Partition,
    Sort,
    Other,
}

pub(super) fn sample_columns(graph: &DesignGraph, table: &GraphTable) -> Vec<SampleColumn> {
    let column = |name: &str, role, value: &dyn Fn(usize) -> String| SampleColumn {
        name: name.to_owned(),
        role,
        values: (0..SAMPLE_ITEMS).map(value).collect(),
    };
    let attribute = |index: usize, role| {
        let (name, options) = (
            &graph.attributes[index].name,
            &graph.attributes[index].options,
        );
        // An attribute that identifies an item has another value in each row.
        let is_identifier = options.values >= table.items && table.tiebreaker == [index];
        column(name, role, &|item| match options.grows {
            true => format!("{}", 1001 + item),
            false if is_identifier => format!("{name}-{}", 1 + item),
            false => format!(
                "{name}-{}",
                1.0 + SAMPLE_VALUES[index % SAMPLE_VALUES.len()][item] as f64 % options.values
            ),
        })
    };
    let mut columns = Vec::from_iter(
        table
            .partition
            .iter()
            .map(|&it| attribute(it, ColumnRole::Partition)),
    );
    if table.bucket.is_some() {
        columns.push(column("bucket", ColumnRole::Partition, &|item| {
            (1 + 2 * item / SAMPLE_ITEMS).to_string()
        }));
    }
    if table.shards > 1.0 {
        columns.push(column("suffix", ColumnRole::Partition, &|item| {
            (item % table.shards as usize).to_string()
        }));
    }
    columns.extend(table.sort.iter().map(|&it| attribute(it, ColumnRole::Sort)));
    columns.extend(
        table
            .tiebreaker
            .iter()
            .map(|&it| attribute(it, ColumnRole::Other)),
    );

    let key = |item: usize| Vec::from_iter(columns.iter().map(|it| &it.values[item]));
    let mut items = Vec::from_iter(0..SAMPLE_ITEMS);
    items.sort_by_key(|&it| key(it));
    items.dedup_by_key(|it| key(*it));

    let patterns = (graph.operations.iter().map(|it| &it.pattern))
        .filter(|it| it.data.as_ref() == Some(&table.holds));
    let is_other = |index: &usize| {
        table.key().all(|it| it != *index)
            && !table.tiebreaker.contains(index)
            && patterns
                .clone()
                .any(|it| it.by.contains(index) || it.order == Some(*index))
    };
    columns.extend(
        (0..graph.attributes.len())
            .filter(is_other)
            .map(|it| attribute(it, ColumnRole::Other)),
    );
    for column in &mut columns {
        column.values = items.iter().map(|&it| column.values[it].clone()).collect();
    }
    columns
}
