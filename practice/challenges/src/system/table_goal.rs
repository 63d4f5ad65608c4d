//! The goals about a design's tables. They follow from the keys, because a run is too short to show a partition's growth.

use kvorum_design::{
    AccessKind, DesignGraph, OptionRange, TableAccess, format_bytes, format_count,
};
use serde::Deserialize;

const BYTES: OptionRange = OptionRange::Bytes("1B", "1TB");
const COUNT: OptionRange = OptionRange::Number("1", "1M");

#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum TableMeasure {
    PartitionSize,
    PartitionsRead,
    ItemsRead,
}

impl TableMeasure {
    pub(super) fn text(self, limit: &str) -> String {
        match self {
            Self::PartitionSize => format!("No partition ever exceeds {limit}"),
            Self::PartitionsRead => format!("A read visits at most {limit} partitions on average"),
            Self::ItemsRead => format!("A read examines at most {limit} items on average"),
        }
    }

    /// Returns whether the tables stay within `limit`, and a sentence with the highest figure.
    pub(super) fn compare(
        self,
        graph: &DesignGraph,
        limit: &str,
    ) -> Result<(bool, String), String> {
        let highest = match self {
            Self::PartitionSize => largest_partition(graph),
            Self::PartitionsRead => widest_read(graph, "partition", |it| it.partitions),
            Self::ItemsRead => widest_read(graph, "item", |it| it.items.ceil()),
        };
        let (figure, detail) = highest.ok_or("The design has no table. Add one.")?;
        let range = if matches!(self, Self::PartitionSize) {
            BYTES
        } else {
            COUNT
        };
        Ok((figure <= range.parse(limit)?, detail))
    }
}

fn largest_partition(graph: &DesignGraph) -> Option<(f64, String)> {
    let sizes = graph.tables.iter().map(|table| {
        let bytes = graph.largest_partition_items(table) * table.item_bytes;
        let fact = format!(
            "The largest partition of '{}' has {}",
            table.name,
            format_bytes(bytes)
        );
        match graph.is_unbounded(table) {
            true => (
                f64::INFINITY,
                format!("{fact} after a year, and keeps growing."),
            ),
            false => (bytes, format!("{fact}.")),
        }
    });
    sizes.max_by(|a, b| a.0.total_cmp(&b.0))
}

fn widest_read(
    graph: &DesignGraph,
    noun: &str,
    measure: fn(&TableAccess) -> f64,
) -> Option<(f64, String)> {
    let accesses =
        (graph.operations.iter()).flat_map(|each| each.accesses.iter().map(|it| (&each.name, it)));
    let reads = accesses.filter_map(|(name, access)| match (access.kind, measure(access)) {
        (AccessKind::Write, _) => None,
        (AccessKind::Scan, _) => Some((f64::INFINITY, format!("'{name}' scans the whole table."))),
        (_, 1.0) => Some((1.0, format!("'{name}' reads 1 {noun}."))),
        (_, count) => Some((
            count,
            format!(
                "'{name}' reads {} {noun}s.",
                format_count((count * 10.0).ceil() / 10.0)
            ),
        )),
    });
    reads.max_by(|a, b| a.0.total_cmp(&b.0))
}
