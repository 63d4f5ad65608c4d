//! Chooses the number of machines for each box with `nodes = "auto"`.
//!
//! A box gets enough for its data, and for the peak with one zone down. Events and hot keys don't count, so a run can
//! still show that they overload it.

use kvorum_design::{BoxIndex, DesignGraph, GraphBox, StoreArchitecture};
use kvorum_estimator::UTILIZATION_TARGET;
use kvorum_estimator::{Catalog, Inputs};

use crate::error::DesignError;
use crate::machine::has_machines;
use crate::steady::{measure_utilization, settle};
use crate::system::LoadSystem;

/// The most times that the counts are adjusted. A count changes the hit ratios, and with them the load.
const ROUNDS_MAX: usize = 6;
/// A count can fall only during this many initial rounds, so that it can't oscillate.
const FALLING_ROUNDS: usize = 2;

fn is_resizable(each: &GraphBox) -> bool {
    each.node_range.is_some() && has_machines(each)
}

/// Returns the graph with a count for each box that sizes itself.
///
/// # Errors
/// Fails if the catalog lacks a box's hardware.
pub fn size_graph(graph: &DesignGraph, catalog: &Catalog) -> Result<DesignGraph, DesignError> {
    let mut sized = graph.clone();
    if !graph.boxes.iter().any(is_resizable) {
        return Ok(sized);
    }
    sized.drawing.events.clear();
    sized.workload.hot_key = 0.0;
    for round in 0..ROUNDS_MAX {
        let mut system = LoadSystem::new(&sized, catalog)?;
        settle(&mut system);
        // Only a filled store knows how many of its reads go to disk.
        measure_utilization(&mut system, 1);
        let counts = Vec::from_iter((0..graph.boxes.len()).map(|it| wanted_nodes(&system, it)));
        let mut has_changed = false;
        for (each, count) in sized.boxes.iter_mut().zip(counts) {
            let nodes = &mut each.machines.nodes;
            if let Some(count) =
                count.filter(|it| it > nodes || it < nodes && round < FALLING_ROUNDS)
            {
                (*nodes, has_changed) = (count, true);
            }
        }
        if !has_changed {
            break;
        }
    }
    Ok(DesignGraph {
        boxes: sized.boxes,
        ..graph.clone()
    })
}

/// Returns the graph in which each sharded store with primaries has the count that its load takes, if one sizes itself.
///
/// A majority of all nodes chooses a primary, so such a store can lose a write that its smallest size would keep.
#[must_use]
pub fn size_primaries(graph: &DesignGraph, catalog: &Catalog) -> Option<DesignGraph> {
    let can_grow = |each: &GraphBox| {
        is_resizable(each)
            && each.as_store().is_some_and(|it| {
                it.architecture == StoreArchitecture::Primary && it.partitions > 1
            })
    };
    graph.boxes.iter().any(can_grow).then_some(())?;
    let mut grown = graph.clone();
    for (each, sized) in grown
        .boxes
        .iter_mut()
        .zip(size_graph(graph, catalog).ok()?.boxes)
    {
        if can_grow(each) {
            each.machines.nodes = each.machines.nodes.max(sized.machines.nodes);
        }
    }
    Some(grown)
}

fn wanted_nodes(system: &LoadSystem<'_>, index: BoxIndex) -> Option<usize> {
    let (each, model) = (&system.graph.boxes[index], &system.boxes[index]);
    let range = each.node_range.as_ref().filter(|_| has_machines(each))?;
    let (nodes, zones) = (each.machines.nodes as f64, each.zones().len());
    let busy = system
        .graph
        .regions_of(index)
        .map(|region| system.busy_machines(index, region))
        .fold(0.0, f64::max);
    let mut wanted = busy / UTILIZATION_TARGET * zones as f64 / (zones - 1).max(1) as f64;
    if let Some([fullest, mean, available]) = model.space {
        let fill =
            (mean / Inputs::default().disk_fill).max(fullest / UTILIZATION_TARGET) / available;
        wanted = (wanted * fullest / mean).max(nodes * fill / (1.0 - model.evicted_fraction));
    }
    // Without a store, a cache is where the data is.
    if let (Some(_), None, Some(hardware)) =
        (each.as_cache(), system.graph.main_store(), &model.hardware)
    {
        wanted = wanted.max(
            system.graph.workload.keys * model.value_bytes
                / hardware.memory_bytes
                / Inputs::default().disk_fill,
        );
    }
    let count = wanted.min(*range.end() as f64).ceil() as usize;
    Some(
        count
            .next_multiple_of(zones)
            .clamp(*range.start(), *range.end()),
    )
}

/// Lists the counts that [`size_graph`] has chosen.
pub(crate) fn sizing_note(sized: &DesignGraph) -> Option<String> {
    let boxes = sized.boxes.iter().filter(|it| is_resizable(it));
    let counts =
        Vec::from_iter(boxes.map(|it| format!("{} for '{}'", it.machines.nodes, it.name())));
    (!counts.is_empty()).then(|| {
        format!(
            "These machine counts are assumed, and follow the load until you set nodes: {}.",
            counts.join(", ")
        )
    })
}
