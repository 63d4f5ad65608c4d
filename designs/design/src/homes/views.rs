//! Narrows the flows to one kind of data, because a search follows a single key.

use super::DataRole;
use crate::flow::{FlowStep, arrows_of_steps};
use crate::graph::{ArrowIndex, DesignGraph};
use crate::options::{BehaviorKind, OperationEffect};

impl DesignGraph {
    /// Removes the steps by which an operation leaves its own data for a box with a role below `least`.
    pub fn remove_side_steps(&mut self, least: DataRole) {
        for operation in &mut self.operations {
            let roles = &operation.roles;
            for (steps, role) in operation.flows.iter_mut().zip(roles) {
                steps.retain(|step| {
                    let arrows = arrows_of_steps(core::slice::from_ref(step));
                    *role < least
                        || matches!(step, FlowStep::Count(_) | FlowStep::Admit(_))
                        || arrows.iter().any(|&it| roles[self.arrows[it].to] >= least)
                });
            }
        }
    }

    /// Returns the design in which an operation only writes its event, or `None` if no arrow carries one.
    #[must_use]
    pub fn with_event_as_write(&self, position: usize) -> Option<Self> {
        let mut event = self.operations[position].clone();
        let (is_read, target) = (event.is_read(), |it: ArrowIndex| self.arrows[it].to);
        let is_message = |step: &FlowStep| match *step {
            FlowStep::Send(_) => true,
            FlowStep::Call(it) => self.target(it).kind() == BehaviorKind::Queue,
            _ => false,
        };
        // Everything that follows a read's message is its event, whatever those boxes are thought to hold.
        let messages = event.flows.iter().flatten();
        let messages = Vec::from_iter(messages.filter(|it| is_read && is_message(it)).cloned());
        let mut behind = Vec::from_iter(arrows_of_steps(&messages).into_iter().map(target));
        behind.extend(self.targets(position, &behind));
        let mut is_on_path = vec![false; self.boxes.len()];
        for &index in self.order.iter().rev() {
            let each = &self.boxes[index];
            let is_end = event.flows[index].is_empty() || each.kind() == BehaviorKind::Store;
            if behind.contains(&index) || is_end && event.leads_to_event[index] {
                is_on_path[index] =
                    !behind.contains(&index) || event.roles[index] == DataRole::Event;
                continue;
            }
            let mut steps = flatten(&event.flows[index]);
            steps.retain(|step| {
                let arrows = arrows_of_steps(core::slice::from_ref(step));
                messages.contains(step) || arrows.iter().any(|&it| is_on_path[target(it)])
            });
            (is_on_path[index], event.flows[index]) = (!steps.is_empty(), steps);
        }
        // If the operation promises an event, every client's requests have to record it.
        event
            .clients
            .retain(|it| is_on_path[it.0] || event.pattern.emits.is_some());
        if !event.clients.iter().any(|it| is_on_path[it.0]) {
            return None;
        }
        let data = event.pattern.emits.take().unwrap_or("event".to_owned());
        event.name = format!("the {data} that {} emits", event.name);
        (event.effect, event.pattern.data) = (OperationEffect::Put, Some(data));
        event.roles.fill(DataRole::Home);
        let mut graph = self.clone();
        graph.operations[position] = event;
        Some(graph)
    }

    /// Returns whether a cache can answer a read before the read has recorded its event.
    #[must_use]
    pub fn may_skip_event(&self, read: usize) -> bool {
        let operation = &self.operations[read];
        let Some(view) = (self.with_event_as_write(read)).filter(|_| operation.is_read()) else {
            return false;
        };
        let clients = Vec::from_iter(operation.clients.iter().map(|it| it.0));
        let direct = self.direct_boxes();
        view.arrows_used(read, &clients).into_iter().any(|arrow| {
            let from = self.arrows[arrow].from;
            let is_after_miss = |it: &FlowStep| matches!(it, FlowStep::Lookup(_, steps) if arrows_of_steps(steps).contains(&arrow));
            direct[from] && self.boxes[from].as_cache().is_some()
                || operation.flows[from].iter().any(is_after_miss)
        })
    }
}

/// Lists the calls that a read makes if it misses every cache.
fn flatten(steps: &[FlowStep]) -> Vec<FlowStep> {
    let calls = |step: &FlowStep| match step {
        FlowStep::Parallel(steps) | FlowStep::Lookup(_, steps) => flatten(steps),
        _ => vec![step.clone()],
    };
    steps.iter().flat_map(calls).collect()
}
