//! What one request asks of each box: how many calls, items and bytes, and for which partitions.

use core::ops::Range;

use kvorum_design::{
    AccessKind, BehaviorKind, BoxIndex, DesignGraph, FlowStep, KeyClass, TableAccess,
};

use crate::partition::add_hot_key;
use crate::pool::Access;
use crate::services::RECORD_BYTES;
use crate::topology::KeyRange;

/// The assumed processor time for each item after a request's first, as a fraction of a request.
const ITEM_WORK: f64 = 0.02;
/// The same for each call after the first of a fan-out.
const CALL_WORK: f64 = 0.05;

/// What a read or a write of one operation asks of one box, or of one table in it.
#[derive(Clone, Debug, Default)]
pub(crate) struct RequestDemand {
    /// The calls to a store for each request: one for each partition, written item or page of a scan.
    pub(crate) calls: f64,
    /// Whether each call waits for the one before it.
    pub(crate) is_scan: bool,
    /// The size of one call, and its processor time as a multiple of a plain request's.
    pub(crate) bytes: f64,
    pub(crate) work: f64,
    /// The bytes that the box exchanges with the boxes that it calls.
    pub(crate) onward_bytes: f64,
    pub(crate) table: Option<usize>,
    /// How the calls are divided among the table's partitions, hottest first.
    pub(crate) keys: Vec<KeyClass>,
    /// The most that splitting a partition by sort key can multiply its throughput by, and what the steady traffic has
    /// gained from that.
    pub(crate) spread: f64,
    pub(crate) split: Option<f64>,
    /// The positions of the demands on the further tables that a write changes.
    pub(crate) others: Range<usize>,
    /// The gate that is saturated when the hottest partition is.
    pub(crate) gate: Option<usize>,
    /// Fractions of the calls, each with the load on their partitions relative to the hottest one, which comes first.
    pub(crate) heat: Vec<(f64, f64)>,
    /// The partitions that have their own place on the nodes, each with its fraction of the calls.
    pub(crate) placed: Vec<(KeyRange, f64)>,
}

impl RequestDemand {
    pub(crate) fn on_table(graph: &DesignGraph, access: &TableAccess) -> Self {
        let (calls, shards) = (
            access.partitions.max(1.0),
            graph.tables[access.table].shards,
        );
        Self {
            calls,
            is_scan: access.kind == AccessKind::Scan,
            bytes: (access.bytes / calls).max(1.0),
            work: 1.0 + ITEM_WORK * (access.items / calls - 1.0).max(0.0),
            table: Some(access.table),
            keys: add_hot_key(&access.keys, graph.workload.hot_key, shards),
            spread: access.spread,
            ..Self::default()
        }
    }
}

/// Returns the position of an operation's first demand on any box.
pub(crate) fn demand_index(operation: usize, access: Access) -> usize {
    2 * operation + access as usize
}

/// The data that reaches a box.
#[derive(Clone, Debug, Default)]
pub(crate) struct BoxData {
    pub(crate) is_reached: bool,
    /// The average size of an item that the box keeps.
    pub(crate) value_bytes: f64,
    pub(crate) demands: Vec<RequestDemand>,
}

/// The calls that a box makes for one request.
#[derive(Clone, Copy, Debug, Default)]
struct OnwardCalls {
    bytes: f64,
    /// The calls of fan-outs, apart from the first of each.
    repeated: f64,
    /// The size of the largest item that a target has.
    item_bytes: f64,
}

/// Adds up `steps`. `sizes` has the bytes of a request to each box, and a cache gets those of the boxes behind it.
fn sum_calls(graph: &DesignGraph, steps: &[FlowStep], sizes: &mut [f64]) -> OnwardCalls {
    let mut sum = OnwardCalls::default();
    for step in steps {
        let call = |arrow: usize, calls: f64| {
            let item_bytes = sizes[graph.arrows[arrow].to];
            OnwardCalls {
                bytes: calls * item_bytes,
                repeated: (calls - 1.0).max(0.0),
                item_bytes: item_bytes * calls.min(1.0),
            }
        };
        let part = match step {
            FlowStep::Call(it) => call(*it, graph.arrows[*it].options.fan_out),
            FlowStep::Send(it) => OnwardCalls {
                item_bytes: 0.0,
                ..call(*it, graph.arrows[*it].options.fan_out)
            },
            FlowStep::Choose(arrows) => (arrows.iter().map(|it| call(*it, 1.0)))
                .max_by(|a, b| a.bytes.total_cmp(&b.bytes))
                .unwrap_or_default(),
            FlowStep::Parallel(steps) => sum_calls(graph, steps, sizes),
            FlowStep::Lookup(arrow, steps) => {
                let behind = sum_calls(graph, steps, sizes);
                if behind.item_bytes > 0.0 {
                    sizes[graph.arrows[*arrow].to] = behind.item_bytes;
                }
                behind
            }
            _ => continue,
        };
        sum.bytes += part.bytes;
        sum.repeated += part.repeated;
        sum.item_bytes = sum.item_bytes.max(part.item_bytes);
    }
    sum
}

/// Returns an operation's demand on each box, as it is without tables.
fn plain_demands(
    graph: &DesignGraph,
    index: usize,
    access: Access,
    only_counts: &[bool],
) -> Vec<RequestDemand> {
    let (operation, usual) = (&graph.operations[index], graph.item_bytes(index));
    // A read that arrives as a write is an event, such as a click.
    let (items, item_bytes) = match operation.is_read() && access == Access::Write {
        true => (
            1.0,
            (operation.pattern.emits.as_ref())
                .and_then(|it| graph.data_bytes(it))
                .unwrap_or(usual),
        ),
        false => (operation.pattern.items, usual),
    };
    let mut sizes = vec![items * item_bytes; graph.boxes.len()];
    let mut onward = vec![OnwardCalls::default(); graph.boxes.len()];
    for &at in graph.order.iter().rev() {
        onward[at] = sum_calls(graph, &operation.flows[at], &mut sizes);
        let (each, behind) = (&graph.boxes[at], onward[at].item_bytes);
        sizes[at] = match each.as_store().and_then(|it| it.value_bytes) {
            Some(own) => items * own,
            None if only_counts[at] => RECORD_BYTES,
            None if each.kind() == BehaviorKind::Cache && behind > 0.0 => behind,
            None => sizes[at].max(behind),
        };
    }
    let demand = |at: BoxIndex| {
        let stored = if graph.boxes[at].kind() == BehaviorKind::Store && !only_counts[at] {
            items
        } else {
            1.0
        };
        let calls = if access == Access::Write { stored } else { 1.0 };
        RequestDemand {
            calls,
            bytes: sizes[at] / calls,
            work: 1.0 + ITEM_WORK * (stored / calls - 1.0) + CALL_WORK * onward[at].repeated,
            onward_bytes: onward[at].bytes,
            ..RequestDemand::default()
        }
    };
    (0..graph.boxes.len()).map(demand).collect()
}

/// Replaces a store's plain demands with those on its tables.
fn add_table_demands(graph: &DesignGraph, store: BoxIndex, demands: &mut Vec<RequestDemand>) {
    for index in 0..demands.len() {
        let is_write = index == demand_index(index / 2, Access::Write);
        let accesses = graph
            .accesses_at(index / 2, store)
            .filter(|it| (it.kind == AccessKind::Write) == is_write);
        let mut tables = accesses.map(|it| {
            let mut demand = RequestDemand::on_table(graph, it);
            let parts = graph.boxes[store].as_store().map_or(1, |it| it.hot_split);
            if parts > 1 && graph.tables[it.table].shards == 1.0 && !demand.is_scan {
                demand.split_hottest_key(parts as f64, is_write);
            }
            demand
        });
        if let Some(first) = tables.next() {
            let start = demands.len();
            demands.extend(tables);
            demands[index] = RequestDemand {
                others: start..demands.len(),
                ..first
            };
        }
    }
}

/// Returns the number of items in a store.
pub(crate) fn stored_items(graph: &DesignGraph, index: BoxIndex) -> f64 {
    let in_tables = graph
        .tables_in(index)
        .map(|it| it.items.max(1.0))
        .reduce(|a, b| a + b);
    in_tables
        .or_else(|| graph.boxes[index].as_store()?.keys)
        .unwrap_or(graph.workload.keys)
}

pub(crate) fn data_of_boxes(graph: &DesignGraph) -> Vec<BoxData> {
    let mut boxes = vec![BoxData::default(); graph.boxes.len()];
    let mut users = vec![Vec::new(); graph.boxes.len()];
    for (index, operation) in graph.operations.iter().enumerate() {
        let clients = Vec::from_iter(operation.clients.iter().map(|it| it.0));
        for arrow in graph.arrows_used(index, &clients) {
            let (from, to) = (graph.arrows[arrow].from, graph.arrows[arrow].to);
            boxes[to].is_reached = true;
            users[to].extend(
                (!operation.flows[from].contains(&FlowStep::Count(arrow))).then_some(index),
            );
        }
    }
    let only_counts = Vec::from_iter(
        boxes
            .iter()
            .zip(&users)
            .map(|it| it.0.is_reached && it.1.is_empty()),
    );
    for operation in 0..graph.operations.len() {
        for access in [Access::Read, Access::Write] {
            for (data, demand) in
                boxes
                    .iter_mut()
                    .zip(plain_demands(graph, operation, access, &only_counts))
            {
                data.demands.push(demand);
            }
        }
    }
    for (index, data) in boxes.iter_mut().enumerate() {
        // A cache keeps what reads return, and any other box keeps what is written.
        let is_cache = graph.boxes[index].kind() == BehaviorKind::Cache;
        let access = if is_cache {
            Access::Read
        } else {
            Access::Write
        };
        let rank = |it: usize| {
            (
                graph.operations[it].is_read() == is_cache,
                graph.operations[it].fraction.to_bits(),
            )
        };
        let busiest = users[index]
            .iter()
            .copied()
            .max_by_key(|it| rank(*it))
            .unwrap_or(0);
        let in_tables = graph
            .tables_in(index)
            .map(|it| it.items.max(1.0) * it.item_bytes)
            .reduce(|a, b| a + b);
        data.value_bytes = in_tables
            .map_or(data.demands[demand_index(busiest, access)].bytes, |it| {
                it / stored_items(graph, index)
            });
        add_table_demands(graph, index, &mut data.demands);
    }
    boxes
}
