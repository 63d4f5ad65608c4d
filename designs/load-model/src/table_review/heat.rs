//! The load on a table's busiest partitions.

use kvorum_design::{
    AccessKind, BehaviorKind, ManagedStore, ReplicaLevel, StoreOptions, TableAccess,
};
use kvorum_estimator::Catalog;
use serde::Serialize;

use super::{TableProblem, TableProblemKind, UsedTable, counted, rounded};
use crate::demand::RequestDemand;
use crate::machine::replica_seconds;
use crate::managed::dynamodb_units;
use crate::pool::Access;

/// The maximum number of partitions in a heat map.
const CELLS_MAX: usize = 60;
/// On a store with machines, a partition isn't hot if it needs less than this fraction of its replicas' capacity.
const HOT_UTILIZATION_MIN: f64 = 0.25;

/// A heat map of a table's writes or reads.
#[derive(Clone, Debug, Serialize)]
pub struct PartitionHeat {
    pub title: String,
    /// The load on each of the busiest partitions, in order. One above 1 is hot.
    pub cells: Vec<f64>,
    /// What the busiest one gets, and what that is compared with.
    pub caption: String,
}

/// The reads or the writes that reach a table, per second. DynamoDB counts them in units.
#[derive(Default)]
struct TableTraffic {
    /// The load on each of the busiest partitions, in order.
    loads: Vec<f64>,
    total: f64,
    partitions: f64,
    /// The load on the busiest part of the busiest partition, if the store splits it by sort key as far as that helps.
    after_split: f64,
    /// The fraction of its replicas' capacity that the busiest partition needs, if the store has machines.
    utilization: f64,
    /// Whether a box in front of the store may reduce the load.
    is_shielded: bool,
}

fn amount(rate: f64, unit: &str) -> String {
    match rate {
        ..1.0 => format!("less than 1 {unit}"),
        ..1e4 => counted(rate.round(), unit),
        _ => counted(rounded(rate), unit),
    }
}

impl UsedTable<'_> {
    fn traffic(&self, store: &StoreOptions, access: Access, catalog: &Catalog) -> TableTraffic {
        let (graph, is_write) = (self.graph, access == Access::Write);
        // Every region applies every write, but serves only its own reads.
        let (regions, absorber) = match is_write {
            true => (1, BehaviorKind::Worker),
            false => (
                graph.regions_of(self.table.store).len(),
                BehaviorKind::Cache,
            ),
        };
        let mut traffic = TableTraffic::default();
        for &(operation, used) in &self.uses {
            let mut rate =
                graph.workload.rate * graph.operations[operation].fraction * used.partitions
                    / regions as f64;
            if rate == 0.0
                || used.kind == AccessKind::Scan
                || (used.kind == AccessKind::Write) != is_write
            {
                continue;
            }
            let (demand, is_strong) = (
                RequestDemand::on_table(graph, used),
                self.is_strong(operation),
            );
            if store.managed == ManagedStore::DynamoDb {
                rate *= dynamodb_units(catalog, access, demand.bytes, is_strong);
            }
            if is_write {
                let base = self.table.local_to.unwrap_or(used.table);
                rate *= (1 + graph.local_indexes(base).count()) as f64;
            }
            for (rank, fraction) in busiest_fractions(used).enumerate() {
                traffic.loads.resize(traffic.loads.len().max(rank + 1), 0.0);
                traffic.loads[rank] += rate * fraction;
            }
            let busiest = rate * busiest_fractions(used).next().unwrap_or(0.0);
            let seconds = replica_seconds(&graph.boxes[self.table.store], catalog, access, &demand);
            // At best, the replicas share the reads evenly.
            let sharing = if is_write || is_strong {
                1
            } else {
                store.replication
            };
            traffic.utilization += busiest * seconds.unwrap_or(0.0) / sharing as f64;
            traffic.after_split += busiest / used.spread;
            traffic.total += rate;
            traffic.partitions = traffic
                .partitions
                .max(used.keys.iter().map(|it| it.keys).sum());
            traffic.is_shielded |= (graph.reached_boxes(operation).into_iter())
                .any(|it| [absorber, BehaviorKind::Limiter].contains(&graph.boxes[it].kind()));
        }
        traffic
    }

    pub(super) fn heat(
        &self,
        access: Access,
        catalog: &Catalog,
    ) -> Option<(PartitionHeat, Option<TableProblem>)> {
        let each = &self.graph.boxes[self.table.store];
        let store = each.as_store()?;
        let traffic = self.traffic(store, access, catalog);
        let (title, noun) = [("Reads", "read"), ("Writes", "write")][access as usize];
        let busiest = *traffic.loads.first()?;
        let exceeds = |load: f64, limit: f64| load > limit * (1.0 + 1e-9);
        let average =
            traffic.total * (store.replication as f64 / each.machines.nodes as f64).min(1.0);
        let (limit, yardstick, effect) = match store.managed {
            ManagedStore::None
                if (HOT_UTILIZATION_MIN..=1.0).contains(&traffic.utilization)
                    && exceeds(busiest, average) =>
            {
                (
                    average,
                    "an average node's partitions get",
                    "are uneven, and more nodes won't spread them",
                )
            }
            ManagedStore::None => (
                busiest / traffic.utilization.max(f64::EPSILON),
                "its replicas can serve about",
                "overload its replicas, and more nodes won't spread them",
            ),
            managed => (
                managed.limits().key_rates()[access as usize],
                "its limit is",
                "are throttled",
            ),
        };
        let is_hot = exceeds(busiest, limit);
        let condition = match traffic.is_shielded {
            true => ", unless the boxes in front of the store reduce them",
            false => "",
        };
        let (kind, text) = match exceeds(traffic.after_split, limit) {
            true => (
                TableProblemKind::Hot,
                format!("A partition is hot, so {noun}s {effect}{condition}."),
            ),
            false => (
                TableProblemKind::Split,
                format!(
                    "One partition key gets more {noun}s than a partition serves{condition}. The sort key spreads them, \
                     so the run assumes that DynamoDB has split the partition. Until it does, {noun}s may be throttled."
                ),
            ),
        };
        let advice = match access {
            Access::Read => "cache the reads",
            Access::Write => self.suffix_advice(),
        };
        // The writes of a local index are in its table's partitions, so that table has the problem.
        let is_own = access == Access::Read || self.table.local_to.is_none();
        let problem = (is_hot && is_own).then(|| TableProblem {
            kind,
            text,
            advice: format!("Choose a partition key that spreads them, or {advice}."),
        });
        let subject = match traffic.partitions < 1.5 {
            true => "The only active partition".to_owned(),
            false => format!(
                "The busiest of {}",
                counted(traffic.partitions.round(), "partition")
            ),
        };
        let unit = match store.managed {
            ManagedStore::DynamoDb => format!("{noun} unit"),
            _ => noun.to_owned(),
        };
        let is_shared = self.table.local_to.is_some()
            || self.graph.local_indexes(self.position).next().is_some();
        let shared = match is_shared && access == Access::Write {
            true => " for the table and its local indexes together",
            false => "",
        };
        let highest = if is_hot { f64::INFINITY } else { 1.0 };
        let map = PartitionHeat {
            title: title.to_owned(),
            cells: Vec::from_iter(traffic.loads.iter().map(|it| highest.min(it / limit))),
            caption: format!(
                "{subject} gets {} per second{shared}, and {yardstick} {}.",
                amount(busiest, &unit),
                amount(limit, &unit)
            ),
        };
        Some((map, problem))
    }

    fn is_strong(&self, operation: usize) -> bool {
        let graph = self.graph;
        let arrows = graph.arrows_used(operation, &graph.boxes_of_kind(BehaviorKind::Client));
        (arrows
            .into_iter()
            .filter(|&it| graph.arrows[it].to == self.table.store))
        .any(|it| {
            matches!(
                graph.level(it, operation),
                Some(ReplicaLevel::Leader | ReplicaLevel::Lease)
            )
        })
    }
}

fn busiest_fractions(access: &TableAccess) -> impl Iterator<Item = f64> {
    (access.keys.iter())
        .flat_map(|it| core::iter::repeat_n(it.fraction_per_key(), it.keys as usize))
        .take(CELLS_MAX)
}
