//! Faults of single links: a cut, messages that are held back, and a message that keeps arriving.

use std::collections::BTreeSet;

use super::{InFlightMessage, ProjectSim, QueuedEvent};
use crate::limits::ELECTION_WAIT_MS;
use crate::protocol::{Effect, node_name};
use crate::rules::RuleResult;
use crate::trace::Record;

const REPEAT_INTERVAL_MS: u64 = 10;

#[derive(Debug, Default)]
pub(super) struct LinkFaults {
    cut: Option<[usize; 2]>,
    /// The sender and the receiver of each link that holds its messages.
    holding: BTreeSet<[usize; 2]>,
    pub(super) held: Vec<InFlightMessage>,
}

impl LinkFaults {
    pub(super) fn is_empty(&self) -> bool {
        self.cut.is_none() && self.holding.is_empty()
    }

    pub(super) fn is_cut(&self, from: usize, to: usize) -> bool {
        self.cut == Some([from, to]) || self.cut == Some([to, from])
    }
}

impl ProjectSim<'_> {
    pub(super) fn cut_link(&mut self, ends: [usize; 2]) {
        self.partition_network(Vec::new());
        self.links.cut = Some(ends);
        let [left, right] = ends.map(node_name);
        self.add_to_trace_and_timeline(format!("The link between {left} and {right} fails"));
    }

    /// Ends the cut. That goes unmentioned if a partition now separates the same nodes.
    pub(super) fn restore_link(&mut self, side: &[usize]) {
        if let Some(ends) = self.links.cut.take()
            && side.contains(&ends[0]) == side.contains(&ends[1])
        {
            let [left, right] = ends.map(node_name);
            self.add_to_trace_and_timeline(format!(
                "The link between {left} and {right} works again"
            ));
        }
    }

    pub(super) fn hold_messages(&mut self, ends: [usize; 2]) {
        if self.links.holding.insert(ends) {
            let [from, to] = ends.map(node_name);
            self.add_to_trace_and_timeline(format!(
                "The network starts to delay messages from {from} to {to}"
            ));
        }
    }

    pub(super) fn should_hold(&self, message: &InFlightMessage) -> bool {
        let from = self.layout.find_node(&message.src);
        from.is_some_and(|from| self.links.holding.contains(&[from, message.node]))
    }

    pub(super) fn release_messages(&mut self) {
        if !core::mem::take(&mut self.links.holding).is_empty() {
            self.add_to_trace_and_timeline("The delayed messages arrive".to_owned());
        }
        for message in core::mem::take(&mut self.links.held) {
            self.schedule(0, QueuedEvent::Message(message));
        }
    }

    pub(super) fn drop_held_messages(&mut self) {
        if !core::mem::take(&mut self.links.holding).is_empty() {
            self.add_to_trace_and_timeline("The delayed messages are lost".to_owned());
        }
        self.links.held.clear();
    }

    fn latest_message(&self, from: usize, to: usize) -> Option<InFlightMessage> {
        let (src, receiver) = (node_name(from), node_name(to));
        self.records
            .iter()
            .enumerate()
            .rev()
            .find_map(|(index, record)| {
                let effects = match record {
                    Record::Step(step) if step.event.dest == src => &step.effects[..step.executed],
                    _ => return None,
                };
                effects
                    .iter()
                    .enumerate()
                    .rev()
                    .find_map(|(at, effect)| match effect {
                        Effect::Send { dest, body } if *dest == receiver => Some(InFlightMessage {
                            src: src.clone(),
                            node: to,
                            body: body.clone(),
                            cause: Some((index, at)),
                        }),
                        _ => None,
                    })
            })
    }

    pub(super) fn repeat_until_elected(&mut self, from: usize, to: usize) -> RuleResult {
        let group = self.layout.group_for_node(from);
        let mut is_announced = false;
        for _ in 0..ELECTION_WAIT_MS / REPEAT_INTERVAL_MS {
            if self.run_until(REPEAT_INTERVAL_MS, |sim| sim.leader(group).is_some())? {
                break;
            }
            let Some(copy) = self.latest_message(from, to) else {
                continue;
            };
            if !core::mem::replace(&mut is_announced, true) {
                self.add_to_trace_and_timeline(format!(
                    "Copies of {}'s latest message keep arriving at {}",
                    copy.src,
                    node_name(to)
                ));
            }
            self.schedule(0, QueuedEvent::Message(copy));
        }
        Ok(())
    }
}
