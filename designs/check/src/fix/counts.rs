//! Chooses the numbers in a fix, and rounds them as a person would.

use std::collections::BTreeMap;

use kvorum_design::{BoxIndex, DesignGraph};

use super::{DrawingEdits, EditableDesign, EditedPlace};
use crate::capacity::LoadStrain;

/// More machines don't help a box whose demand is below this fraction of its capacity.
const BUSY_DEMAND_MIN: f64 = 0.7;
/// The most times that counts are raised.
const GROWTHS_MAX: usize = 6;
/// The least factor by which a count grows if its estimate was too low, and the most by which it ever does.
const GROWTH_FACTOR_MIN: f64 = 1.3;
const GROWTH_FACTOR_MAX: f64 = 32.0;

/// The round times below a day, in seconds.
const ROUND_SECONDS: [f64; 26] = [
    0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1.0, 2.0, 5.0, 10.0, 15.0, 30.0, 60.0,
    120.0, 300.0, 600.0, 900.0, 1_800.0, 3_600.0, 7_200.0, 10_800.0, 21_600.0, 43_200.0,
];
const DAY_SECONDS: f64 = 86_400.0;

/// Rounds a time down to one such as 30 seconds, 12 hours or 6 days.
pub(super) fn round_time_down(seconds: f64) -> f64 {
    let days = (seconds / DAY_SECONDS).floor() * DAY_SECONDS;
    let round = ROUND_SECONDS.into_iter().rfind(|&it| it <= seconds);
    round.unwrap_or(seconds).max(days)
}

/// Returns the position of a box in its drawing, if it has a count to edit.
fn sizable_position<D: EditableDesign>(design: &D, index: BoxIndex) -> Option<usize> {
    let each = &design.graph().boxes[index];
    let is_sizable = each.node_range.is_none() && each.managed_product().is_none();
    design.drawing().box_index(&each.id).filter(|_| is_sizable)
}

fn zone_count(graph: &DesignGraph, index: BoxIndex) -> usize {
    graph.boxes[index].zones().len().max(1)
}

/// Gives the main store only the nodes that its replicas and its zones need.
pub(super) fn with_fewest_nodes<D: EditableDesign>(design: &D) -> DrawingEdits {
    let (graph, mut edits) = (design.graph(), design.edits());
    if let Some(index) = graph.main_store()
        && let Some(store) = graph.boxes[index].as_store()
        && let Some(position) = sizable_position(design, index)
    {
        let nodes = store.replication.next_multiple_of(zone_count(graph, index));
        if nodes < graph.boxes[index].machines.nodes {
            edits.set(EditedPlace::Box(position), "nodes", &nodes.to_string());
        }
    }
    edits
}

/// The number of nodes in each zone of some boxes.
type NodesPerZone = BTreeMap<BoxIndex, usize>;

pub(super) fn with_nodes<D: EditableDesign>(design: &D, counts: &NodesPerZone) -> Option<D> {
    let mut edits = design.edits();
    for (&index, count) in counts {
        let place = EditedPlace::Box(sizable_position(design, index)?);
        let nodes = count * zone_count(design.graph(), index);
        edits.set(place, "nodes", &nodes.to_string());
    }
    design.edited(&edits)
}

/// Returns the fewest nodes with which `run` finds no strain, for the boxes that have to grow. Returns `None` if more nodes
/// don't help.
pub(super) fn find_node_counts<D: EditableDesign>(
    design: &D,
    run: &mut dyn FnMut(&D) -> Option<LoadStrain>,
) -> Option<NodesPerZone> {
    let graph = design.graph();
    let (mut counts, mut too_few) = (NodesPerZone::new(), NodesPerZone::new());
    let (mut growths, mut previous) = (0, None::<(LoadStrain, f64)>);
    while let Some(strain) = run(&with_nodes(design, &counts)?) {
        let named = strain.busiest.as_ref().and_then(|it| graph.find_box(it));
        let index = named.or(graph.main_store())?;
        // An overload that doesn't fall with the count, such as that of a hot key, needs another fix.
        let is_stuck = previous.is_some_and(|(before, factor)| {
            (&before.fault, &before.busiest) == (&strain.fault, &strain.busiest)
                && factor >= GROWTH_FACTOR_MIN
                && strain.demand
                    > before
                        .demand
                        .mul_add(0.5 / factor, before.demand / 2.0)
                        .max(1.0)
        });
        if growths == GROWTHS_MAX || strain.demand < BUSY_DEMAND_MIN || is_stuck {
            return None;
        }
        let drawn = graph.boxes[index].machines.nodes as f64 / zone_count(graph, index) as f64;
        let (count, least) = match counts.get(&index) {
            Some(&count) => (count as f64, GROWTH_FACTOR_MIN),
            None => (drawn, 1.0),
        };
        let factor = strain.demand.clamp(least, GROWTH_FACTOR_MAX);
        too_few.insert(index, count as usize);
        counts.insert(
            index,
            ((count * factor).ceil() as usize).max(count as usize + 1),
        );
        (growths, previous) = (growths + 1, Some((strain, factor)));
    }
    for (index, mut low) in too_few {
        // An estimate is often exact, so the count just below it goes first.
        let mut tried = counts[&index] - 1;
        while tried > low {
            let mut fewer = counts.clone();
            fewer.insert(index, tried);
            match with_nodes(design, &fewer).is_some_and(|it| run(&it).is_none()) {
                true => counts = fewer,
                false => low = tried,
            }
            tried = low.midpoint(counts[&index]);
        }
    }
    Some(counts)
}

#[cfg(test)]
mod tests {
    use kvorum_design::{DesignDrawing, DesignGraph};

    use super::{LoadStrain, find_node_counts, round_time_down, with_nodes};

    /// Returns the count for a store of 10 nodes in three zones, whose demand `run` gives for each count that fails.
    fn count_for(run: impl Fn(f64) -> Option<f64>) -> Option<usize> {
        let text = "arrows = ['users -> db']\nboxes = { users = 'client', db = { nodes = 10 } }";
        let graph = DesignDrawing::parse(text).unwrap().read().unwrap();
        let nodes = |it: &DesignGraph| it.boxes[it.main_store().unwrap()].machines.nodes;
        let strain = &mut |it: &DesignGraph| run(nodes(it) as f64).map(LoadStrain::with_demand);
        Some(nodes(&with_nodes(
            &graph,
            &find_node_counts(&graph, strain)?,
        )?))
    }

    #[test]
    fn a_box_gets_the_fewest_nodes_that_pass_and_fill_its_zones_evenly() {
        for needed in [11_usize, 12, 13, 40, 55] {
            // Retries inflate the demand, and a latency can fail before the box is full.
            for error in [0.8, 1.0, 3.0] {
                let run = |it| (it < needed as f64).then(|| error * needed as f64 / it);
                assert_eq!(count_for(run), Some(needed.next_multiple_of(3)), "{error}");
            }
        }
    }

    #[test]
    fn a_box_gets_no_nodes_that_do_not_help() {
        assert_eq!(count_for(|_| Some(2.0)), None);
        assert_eq!(count_for(|it| Some(3.0 / it)), None);
    }

    #[test]
    fn a_time_is_rounded_down_to_one_that_a_person_would_write() {
        let times = [0.95, 57.0, 1_767.0, 44_460.0, 574_560.0];
        let rounded = [0.5, 30.0, 900.0, 43_200.0, 518_400.0];
        assert_eq!(times.map(round_time_down), rounded);
    }
}
