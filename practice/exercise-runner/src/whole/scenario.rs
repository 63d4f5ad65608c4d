//! Scenarios for a cluster of the learner's nodes. They are plain data, so that they can be generated, shrunk and
//! printed as scripts.

use core::fmt;
use core::time::Duration;
use std::collections::BTreeMap;

use kvorum::NodeId;
use kvorum::base::rng::Rng;
use kvorum::base::time::Pretty;
use kvorum::sim::{ClockFault, Delay, NetworkConfig};

use crate::form::Step;
use crate::value::Value;

/// A test scenario: a cluster layout and a sequence of requests and faults.
#[derive(Clone, Debug, PartialEq)]
pub struct Scene {
    /// The number of nodes, which are named n1, n2 and so on.
    pub nodes: u32,
    /// The replicas of each key.
    pub owners: BTreeMap<String, Vec<NodeId>>,
    /// The actions to run, in order.
    pub acts: Vec<Act>,
    /// The seed for the simulated network's randomness.
    pub seed: u64,
}

/// One action in a scenario, such as a client request or a fault.
#[derive(Clone, Debug, PartialEq)]
pub enum Act {
    /// A client sends a request to a node. The step's first argument is the key.
    Ask {
        /// The node that receives the request.
        via: NodeId,
        /// The operation and its arguments.
        step: Step,
        /// Whether to wait for the response before the next action.
        waits: bool,
    },
    /// Simulated time advances by this duration.
    Run(Duration),
    /// A node is killed after this many more sends, saves or replies.
    Kill(NodeId, u32),
    /// A node restarts with only the data that it has saved.
    Restart(NodeId),
    /// A node pauses for this duration. Its incoming events are queued until it resumes.
    Pause(NodeId, Duration),
    /// A node is partitioned from all other nodes.
    Isolate(NodeId),
    /// The network is partitioned into these two groups.
    Partition(Vec<NodeId>, Vec<NodeId>),
    /// All network partitions heal.
    Heal,
    /// A fault is injected into a node's clock.
    Clock(NodeId, ClockFault),
    /// The network's delay, loss and duplication settings change.
    Network(NetworkConfig),
}

impl Scene {
    /// Creates a scenario with no actions, in which each key has `copies` randomly chosen replicas.
    #[must_use]
    pub fn new(nodes: u32, copies: usize, keys: &[&str], rng: &mut Rng) -> Self {
        let owners = keys.iter().map(|key| {
            let mut owners: Vec<NodeId> = (1..=nodes).map(NodeId).collect();
            while owners.len() > copies {
                owners.remove(rng.index(owners.len()));
            }
            ((*key).to_owned(), owners)
        });
        Self {
            nodes,
            owners: owners.collect(),
            acts: Vec::new(),
            seed: rng.next_u64(),
        }
    }

    /// Returns a random node of the cluster.
    pub fn random_node(&self, rng: &mut Rng) -> NodeId {
        NodeId(rng.between(1, u64::from(self.nodes)) as u32)
    }
}

impl fmt::Display for Act {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Ask { via, step, waits } => {
                let start = if *waits { "" } else { "start " };
                write!(f, "{start}{} via {via}", format_request(step))
            }
            Self::Run(span) => write!(f, "run {}", format_exact_duration(*span)),
            Self::Kill(node, 0) => write!(f, "kill {node}"),
            Self::Kill(node, after) => write!(f, "kill {node} after={after}"),
            Self::Restart(node) => write!(f, "restart {node}"),
            Self::Pause(node, span) => write!(f, "pause {node} {}", format_exact_duration(*span)),
            Self::Isolate(node) => write!(f, "isolate {node}"),
            Self::Partition(left, right) => {
                write!(
                    f,
                    "partition {} | {}",
                    format_nodes(left),
                    format_nodes(right)
                )
            }
            Self::Heal => f.write_str("heal"),
            Self::Clock(node, fault) => write!(f, "clock {node} {fault}"),
            Self::Network(config) => {
                let (min, max) = match config.delay {
                    Some(Delay::HeavyTail { floor, cap }) => (floor, cap),
                    _ => (config.delay_min, config.delay_max),
                };
                let (loss, duplicate) = (100.0 * config.loss, 100.0 * config.duplicate);
                let (min, max) = (format_exact_duration(min), format_exact_duration(max));
                write!(
                    f,
                    "network delay={min}..{max} loss={loss:.0}% duplicate={duplicate:.0}%"
                )
            }
        }
    }
}

/// Formats a duration without rounding it, so that a script repeats its scenario exactly.
fn format_exact_duration(span: Duration) -> String {
    let short = Pretty(span).to_string();
    match kvorum::script::values::duration(&short) {
        Ok(parsed) if parsed == span => short,
        _ if span.subsec_nanos().is_multiple_of(1_000_000) => format!("{}ms", span.as_millis()),
        _ => format!("{}ns", span.as_nanos()),
    }
}

/// Formats a client request as a script line, such as `add cart1 milk`.
pub(super) fn format_request(step: &Step) -> String {
    let with = step.with.iter().filter_map(Value::text);
    let words: Vec<&str> = [step.method].into_iter().chain(with).collect();
    words.join(" ").trim_end().to_owned()
}

/// Formats node names separated by spaces, such as `n1 n2`.
pub(super) fn format_nodes(nodes: &[NodeId]) -> String {
    let names: Vec<String> = nodes.iter().map(ToString::to_string).collect();
    names.join(" ")
}

/// Formats a result as it appears after `->` in a script, such as `eggs, milk`.
pub(super) fn format_result(answer: &Value) -> String {
    match answer.texts() {
        Some(items) if items.is_empty() => "(nothing)".to_owned(),
        Some(items) => items.join(", "),
        None => answer.format_for_report(crate::Language::Python),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::call;

    #[test]
    fn actions_are_formatted_as_script_lines() {
        let (n1, n2) = (NodeId(1), NodeId(2));
        let ask = |step, waits| Act::Ask {
            via: n1,
            step,
            waits,
        };
        for (act, line) in [
            (
                ask(call!("add", "cart1", "milk"), true),
                "add cart1 milk via n1",
            ),
            (ask(call!("get", "cart1"), false), "start get cart1 via n1"),
            (Act::Run(Duration::from_millis(1_223)), "run 1223ms"),
            (Act::Kill(n1, 0), "kill n1"),
            (Act::Kill(n1, 3), "kill n1 after=3"),
            (Act::Partition(vec![n1], vec![n2]), "partition n1 | n2"),
            (
                Act::Clock(n2, ClockFault::Behind(Duration::from_secs(5))),
                "clock n2 -5s",
            ),
        ] {
            assert_eq!(act.to_string(), line);
        }
    }
}
