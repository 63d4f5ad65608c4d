//! Fault injection for a live cluster. The supervisor keeps killed nodes down, and each node applies its own network,
//! disk and clock faults.

use core::fmt;
use core::time::Duration;
use std::collections::{BTreeMap, BTreeSet};

use kvorum::base::time::Pretty;
use kvorum::script::values::{duration, name};
use kvorum::{Error, NodeId, Result};

use super::{LivePlan, format_nodes};
use crate::limits::TIMEOUT_MAX;

/// Help text that lists the commands that [`LiveFaults::apply_command`] accepts.
pub const FAULT_WORDS: &str = "Faults:
  kill n2                  kill -9 the node and keep it down
  restart n2               start the node again
  cut n1 n2                drop all messages between the two nodes
  oneway n1 n2             drop messages from the first node to the second
  isolate n3               drop all messages to and from the node
  partition n1 \"|\" n2 n3   drop all messages between the groups
  slow n3 20ms             delay the node's messages to other nodes
  slowclients n1 2s        delay the node's replies to its clients
  dropreply n1             commit the next write, but disconnect its client
  heal                     remove all network faults and delays
  clock n2 +30s            skew the node's wall clock; also -30s, or fine
  disk n1 slow=1s          delay each operation on the node's disk (Raft mode)
  disk n1 hang             block them all; also failsync, failread, or fine";

/// What `kvorum fault disk` does to a node's store.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum InjectedDiskFault {
    Slow(Duration),
    Hang,
    FailSync,
    FailRead,
}

impl InjectedDiskFault {
    fn parse(text: &str) -> Result<Self> {
        if let Some(delay) = text.strip_prefix("slow=") {
            return parse_delay(delay).map(Self::Slow);
        }
        let mut named = [Self::Hang, Self::FailSync, Self::FailRead].into_iter();
        named
            .find(|fault| fault.to_string() == text)
            .ok_or_else(|| {
                Error::invalid(format!(
                    "'{text}' is not a disk fault: use slow=1s, hang, failsync, failread or fine"
                ))
            })
    }
}

impl fmt::Display for InjectedDiskFault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Slow(by) => write!(f, "slow={}ms", by.as_micros().div_ceil(1000)),
            Self::Hang => f.write_str("hang"),
            Self::FailSync => f.write_str("failsync"),
            Self::FailRead => f.write_str("failread"),
        }
    }
}

/// The faults that are currently injected into a live cluster.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LiveFaults {
    /// The nodes that the supervisor must keep down.
    pub down: BTreeSet<NodeId>,
    /// The (sender, receiver) pairs whose messages are dropped.
    pub(crate) cut: BTreeSet<(NodeId, NodeId)>,
    pub(crate) slow: BTreeMap<NodeId, Duration>,
    pub(crate) slow_clients: BTreeMap<NodeId, Duration>,
    /// The nodes that will drop the reply to their next write.
    pub(crate) drop_reply: BTreeSet<NodeId>,
    pub(crate) clock_ms: BTreeMap<NodeId, i64>,
    pub(crate) disks: BTreeMap<NodeId, InjectedDiskFault>,
}

impl LiveFaults {
    /// Returns whether a fault is injected into a node's disk, which can keep the node from responding.
    #[must_use]
    pub fn has_disk_fault(&self, node: NodeId) -> bool {
        self.disks.contains_key(&node)
    }

    /// Applies one of the fault commands listed in [`FAULT_WORDS`].
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] for an invalid command, and leaves the faults unchanged.
    pub fn apply_command(&mut self, line: &str, plan: &LivePlan) -> Result<()> {
        let node = |word: &&str| match name(word).map_err(Error::invalid)? {
            node if plan.has(node) => Ok(node),
            node => Err(no_such_node_error(node, plan)),
        };
        let nodes = |words: &[&str]| words.iter().map(node).collect::<Result<BTreeSet<_>>>();
        match &line.split_whitespace().collect::<Vec<_>>()[..] {
            ["kill", some @ ..] if !some.is_empty() => self.down.extend(nodes(some)?),
            ["restart", some @ ..] if !some.is_empty() => self.down = &self.down - &nodes(some)?,
            ["oneway", from, to] if from != to => self.cut.extend([(node(from)?, node(to)?)]),
            ["cut", one, other] if one != other => {
                self.partition(&[nodes(&[one])?, nodes(&[other])?])
            }
            ["isolate", one] => self.partition(&[nodes(&[one])?, plan.nodes().collect()]),
            ["partition", groups @ ..] if groups.contains(&"|") => {
                let groups = groups.split(|word| *word == "|").map(nodes);
                self.partition(&groups.collect::<Result<Vec<_>>>()?);
            }
            ["slow", one, by] => self.slow.extend([(node(one)?, parse_delay(by)?)]),
            ["slowclients", one, by] => self.slow_clients.extend([(node(one)?, parse_delay(by)?)]),
            ["dropreply", some @ ..] if !some.is_empty() => self.drop_reply.extend(nodes(some)?),
            ["heal"] => {
                (self.cut, self.slow, self.slow_clients, self.drop_reply) = Default::default()
            }
            ["disk", ..] if !plan.is_raft() => {
                return Err(Error::invalid(
                    "disk faults need Raft mode; start a cluster with --mode raft",
                ));
            }
            ["disk", one, "fine"] => drop(self.disks.remove(&node(one)?)),
            ["disk", one, fault] => self
                .disks
                .extend([(node(one)?, InjectedDiskFault::parse(fault)?)]),
            ["clock", one, "fine"] => drop(self.clock_ms.remove(&node(one)?)),
            ["clock", one, jump] => self
                .clock_ms
                .extend([(node(one)?, parse_clock_jump_ms(jump)?)]),
            _ => {
                return Err(Error::invalid(format!(
                    "'{line}' is not a fault that a live cluster supports\n{FAULT_WORDS}"
                )));
            }
        }
        Ok(())
    }

    /// Returns whether the nodes can learn of the change from `before` only through heartbeats that start or stop.
    #[must_use]
    pub fn changes_heartbeats(&self, before: &Self) -> bool {
        self.cut != before.cut || !before.down.is_subset(&self.down)
    }

    /// Returns whether messages between two nodes are dropped, in either direction.
    #[must_use]
    pub fn is_link_cut(&self, one: NodeId, other: NodeId) -> bool {
        self.cut.contains(&(one, other)) || self.cut.contains(&(other, one))
    }

    /// Removes the faults that involve a node.
    pub(super) fn remove_node(&mut self, node: NodeId) {
        self.down.remove(&node);
        self.cut.retain(|(from, to)| *from != node && *to != node);
        self.slow.remove(&node);
        self.slow_clients.remove(&node);
        self.drop_reply.remove(&node);
        self.clock_ms.remove(&node);
        self.disks.remove(&node);
    }

    fn partition(&mut self, groups: &[BTreeSet<NodeId>]) {
        for (place, group) in groups.iter().enumerate() {
            for &other in groups[..place].iter().flatten() {
                for &one in group.iter().filter(|one| **one != other) {
                    self.cut.extend([(one, other), (other, one)]);
                }
            }
        }
    }
}

pub(super) fn no_such_node_error(node: NodeId, plan: &LivePlan) -> Error {
    let nodes = match plan.nodes().last() {
        Some(last) if last.0 as usize == plan.nodes().count() => format!("n1 to {last}"),
        _ => format_nodes(plan.nodes()).replace(' ', ", "),
    };
    Error::invalid(format!("there is no {node}: the nodes are {nodes}"))
}

fn parse_delay(text: &str) -> Result<Duration> {
    match duration(text).map_err(Error::invalid)? {
        span if span <= TIMEOUT_MAX => Ok(span),
        _ => Err(Error::invalid(format!(
            "the maximum delay is {}",
            Pretty(TIMEOUT_MAX)
        ))),
    }
}

fn parse_clock_jump_ms(text: &str) -> Result<i64> {
    let (sign, span) = match text.split_at_checked(1) {
        Some(("+", span)) => (1, span),
        Some(("-", span)) => (-1, span),
        _ => {
            return Err(Error::invalid(format!(
                "'{text}' is not a clock offset: use +30s, -30s or fine"
            )));
        }
    };
    Ok(sign * duration(span).map_err(Error::invalid)?.as_millis() as i64)
}

/// Formats the faults as the commands that would recreate them, one per line.
impl fmt::Display for LiveFaults {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for node in &self.down {
            writeln!(f, "kill {node}")?;
        }
        for &(from, to) in &self.cut {
            match self.cut.contains(&(to, from)) {
                true if from > to => {}
                true => writeln!(f, "cut {from} {to}")?,
                false => writeln!(f, "oneway {from} {to}")?,
            }
        }
        for (fault, delays) in [("slow", &self.slow), ("slowclients", &self.slow_clients)] {
            for (node, by) in delays {
                writeln!(f, "{fault} {node} {}ms", by.as_micros().div_ceil(1000))?;
            }
        }
        for (node, fault) in &self.disks {
            writeln!(f, "disk {node} {fault}")?;
        }
        for node in &self.drop_reply {
            writeln!(f, "dropreply {node}")?;
        }
        self.clock_ms
            .iter()
            .try_for_each(|(node, ms)| writeln!(f, "clock {node} {ms:+}ms"))
    }
}
