//! Gives each index that can lag its own cluster, because its entry for an item is on other nodes than the item.
//!
//! The new box has the ID and the settings of its store, so a story shows both on the drawn box. It follows that store's
//! change stream, or gets a second call from each writer.

use kvorum_design::{
    ArrowIndex, BoxBehavior, BoxIndex, DesignGraph, FlowStep, IndexUpdates, OperationEffect,
    SystemGuarantee, arrows_of_steps,
};

use crate::subject::SearchSubject;

pub(crate) fn separate_indexes(graph: &mut DesignGraph, guarantee: SystemGuarantee) {
    let is_observed = guarantee.needs_reads() || guarantee == SystemGuarantee::StoresAgree;
    for table in 0..graph.tables.len() {
        if is_observed && graph.tables[table].can_lag() {
            separate_index(graph, table);
        }
    }
}

fn separate_index(graph: &mut DesignGraph, table: usize) {
    let (store, index) = (graph.tables[table].store, graph.boxes.len());
    let is_async = graph.tables[table].updates == IndexUpdates::Async;
    let mut inputs = Vec::from_iter(0..graph.arrows.len());
    inputs.retain(|&it| graph.arrows[it].to == store);
    let Some(&first) = inputs.first() else {
        return;
    };
    add_index_box(graph, table, is_async);
    let twins = Vec::from_iter(inputs.iter().map(|&it| (it, copy_arrow(graph, it, index))));
    let feed = is_async.then(|| copy_arrow(graph, first, index));
    if let Some(arrow) = feed.map(|it| &mut graph.arrows[it]) {
        (arrow.from, arrow.is_write_back, arrow.call.retries) = (store, false, 0);
        "quorum".clone_into(&mut arrow.options.write_level);
    }
    for position in 0..graph.operations.len() {
        let reads_index = graph.table_read_at(position, store) == Some(table);
        let operation = &mut graph.operations[position];
        let writes_index = !operation.is_read()
            && operation.pattern.data.as_ref() == Some(&graph.tables[table].holds);
        if reads_index && operation.is_read() {
            operation
                .flows
                .iter_mut()
                .for_each(|it| redirect(it, &twins));
        } else if let Some(feed) = feed.filter(|_| writes_index) {
            operation.flows[store].push(FlowStep::Deliver(Box::new(FlowStep::Call(feed))));
        } else if writes_index {
            operation
                .flows
                .iter_mut()
                .for_each(|it| repeat_calls(it, &twins));
        }
    }
    graph.tables[table].store = index;
}

fn add_index_box(graph: &mut DesignGraph, table: usize, is_async: bool) {
    let store = graph.tables[table].store;
    let mut copy = graph.boxes[store].clone();
    copy.common.label = format!("{} ({})", copy.name(), graph.tables[table].name);
    copy.drawn_nodes.clear();
    if let BoxBehavior::Store(options) = &mut copy.behavior {
        // A store applies each of its own changes to an index once, and in order.
        options.is_versioned |= is_async;
    }
    graph.order.push(graph.boxes.len());
    graph.boxes.push(copy);
    for operation in &mut graph.operations {
        operation.flows.push(Vec::new());
        operation.roles.push(operation.roles[store]);
        operation.leads_to_event.push(false);
    }
}

fn copy_arrow(graph: &mut DesignGraph, arrow: ArrowIndex, to: BoxIndex) -> ArrowIndex {
    let mut copy = graph.arrows[arrow].clone();
    copy.to = to;
    graph.arrows.push(copy);
    graph.arrows.len() - 1
}

/// Replaces the first arrow of each pair with the second.
fn redirect(steps: &mut [FlowStep], twins: &[(ArrowIndex, ArrowIndex)]) {
    let replace = |arrow: &mut ArrowIndex| {
        *arrow = twins
            .iter()
            .find(|it| it.0 == *arrow)
            .map_or(*arrow, |it| it.1);
    };
    for step in steps {
        match step {
            FlowStep::Call(arrow) | FlowStep::Send(arrow) => replace(arrow),
            FlowStep::Choose(arrows) => arrows.iter_mut().for_each(replace),
            FlowStep::Parallel(steps) | FlowStep::Lookup(_, steps) => redirect(steps, twins),
            FlowStep::Deliver(step) => redirect(core::slice::from_mut(step), twins),
            _ => {}
        }
    }
}

/// Follows each write to the base table with one to the index.
fn repeat_calls(steps: &mut Vec<FlowStep>, twins: &[(ArrowIndex, ArrowIndex)]) {
    for position in (0..steps.len()).rev() {
        let mut second = steps[position].clone();
        redirect(core::slice::from_mut(&mut second), twins);
        if second != steps[position] {
            steps.insert(position + 1, second);
        }
    }
}

impl SearchSubject {
    /// Returns whether a box is an index that its store updates. Each region does that for itself.
    pub(crate) fn is_async_index(&self, index: BoxIndex) -> bool {
        let mut tables = self.graph.tables_in(index).peekable();
        tables.peek().is_some() && tables.all(|it| it.updates == IndexUpdates::Async)
    }

    /// Returns the arrows along which a store passes a write to its own indexes.
    pub(crate) fn index_feeds(&self, store: BoxIndex, operation: usize) -> Vec<ArrowIndex> {
        let mut arrows = arrows_of_steps(&self.graph.operations[operation].flows[store]);
        arrows.retain(|&it| self.is_async_index(self.graph.arrows[it].to));
        arrows
    }

    /// Says why two conditional writes of one item might not meet. A run assumes that they have the same primary key.
    pub(crate) fn find_unguarded_key(&self) -> Option<String> {
        let (graph, operation) = (&self.graph, &self.graph.operations[self.source.operation]);
        let (by, data) = (&operation.pattern.by, operation.pattern.data.as_ref()?);
        let mut tables = graph
            .tables
            .iter()
            .filter(|it| it.holds == *data)
            .peekable();
        let is_unguarded = operation.effect == OperationEffect::Take
            && !by.is_empty()
            && tables.peek().is_some()
            && tables.all(|it| {
                // An index whose keys may repeat can't reject a second item.
                it.updates == IndexUpdates::Async
                    || it.local_to.is_some()
                    || !it.tiebreaker.is_empty()
                    || it.key().any(|part| !by.contains(&part))
            });
        let key = Vec::from_iter(by.iter().map(|&it| graph.attributes[it].name.as_str()));
        is_unguarded.then(|| {
            format!(
                "A conditional write guards only one primary key. Give {} a base table whose whole key is {}.",
                operation.name,
                key.join(" and ")
            )
        })
    }
}
