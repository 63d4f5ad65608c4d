//! What a worker saves by collecting messages. It can merge only those that change the same item.

use kvorum_design::{
    ArrowIndex, BoxBehavior, BoxIndex, DesignGraph, GraphTable, KeyClass, ManagedStore,
};

use crate::demand::demand_index;
use crate::pool::Access;
use crate::system::LoadSystem;

/// Returns the number of messages that a box collects before it writes.
pub(crate) fn batch_size(graph: &DesignGraph, index: BoxIndex) -> f64 {
    match &graph.boxes[index].behavior {
        BoxBehavior::Worker(it) => it.batch,
        _ => 1.0,
    }
}

/// Returns the writes per message for some keys. Each worker gets one of `groups` parts of all the keys.
fn distinct_fraction(classes: &[KeyClass], batch: f64, groups: f64) -> f64 {
    let writes = classes.iter().filter(|it| it.fraction > 0.0).map(|it| {
        let own = it.fraction_per_key().min(1.0);
        let probability = own / (own + (1.0 - own) / groups);
        // A key is written once if the batch has any message for it.
        it.fraction * -libm::expm1(batch * libm::log1p(-probability.min(1.0)))
            / (batch * probability)
    });
    writes.sum::<f64>() / classes.iter().map(|it| it.fraction).sum::<f64>()
}

/// Returns the number of parts into which the keys are divided among the machines of a worker.
fn key_groups(graph: &DesignGraph, from: BoxIndex) -> f64 {
    let is_keyed = graph.arrows.iter().filter(|it| it.to == from).all(|it| {
        match &graph.boxes[it.from].behavior {
            BoxBehavior::Queue(queue) => !queue.is_unordered,
            other => matches!(other, BoxBehavior::Store(_)),
        }
    });
    if is_keyed {
        graph.boxes[from].machines.nodes as f64
    } else {
        1.0
    }
}

/// Reduces the writes to each class of a table's partitions to those that a box's batches leave. Hot keys merge the most.
pub(crate) fn merge_partitions(
    graph: &DesignGraph,
    from: BoxIndex,
    table: &GraphTable,
    mut classes: Vec<KeyClass>,
) -> Vec<KeyClass> {
    let (batch, groups) = (batch_size(graph, from), key_groups(graph, from));
    let within = table.key_in_partition();
    let mut key = table.partition.iter().chain(&within);
    if batch == 1.0 || key.any(|&it| graph.attributes[it].options.grows) {
        return classes;
    }
    let items: f64 = within
        .iter()
        .map(|&it| graph.attributes[it].options.values)
        .product();
    for class in classes.iter_mut().filter(|it| it.fraction > 0.0) {
        let keys = class.keys * items;
        class.fraction *= distinct_fraction(&[KeyClass { keys, ..*class }], batch, groups);
    }
    classes
}

/// Returns each operation's writes per message on an arrow, for the ordinary keys and for the hottest.
pub(crate) fn writes_per_message(system: &LoadSystem<'_>, arrow: ArrowIndex) -> Vec<[f64; 2]> {
    let graph = system.graph;
    let (from, to) = (graph.arrows[arrow].from, graph.arrows[arrow].to);
    let batch = batch_size(graph, from);
    // An object can hold a whole batch, whatever its keys.
    if batch == 1.0
        || graph.boxes[to]
            .as_store()
            .is_some_and(|it| it.managed == ManagedStore::Objects)
    {
        return vec![[1.0 / batch; 2]; graph.operations.len()];
    }
    let groups = key_groups(graph, from);
    let merge = |operation: usize| {
        let demand = &system.boxes[to].demands[demand_index(operation, Access::Write)];
        let classes = system.key_classes(to, demand);
        let Some(table) = demand.table.map(|it| &graph.tables[it]) else {
            return [&classes[1..], &classes[..1]].map(|it| distinct_fraction(it, batch, groups));
        };
        [merge_partitions(graph, from, table, classes)
            .iter()
            .map(|it| it.fraction)
            .sum(); 2]
    };
    (0..graph.operations.len()).map(merge).collect()
}
