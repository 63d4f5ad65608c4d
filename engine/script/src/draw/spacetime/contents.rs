//! Selects the part of a trace that a space-time diagram shows: the events in its time window, and the send and
//! delivery of each message.

use std::collections::{BTreeMap, BTreeSet};

use super::SpacetimeOptions;
use super::elections::{initial_election_messages, repeatedly_lost_vote_requests};
use crate::NodeId;
use crate::base::time::{Mono, Pretty};
use crate::draw::text::format_count_with_noun;
use crate::sim::trace::{EventKind, Lost, MessageId, MessagePurpose, Trace, TraceEvent};

/// The maximum number of messages in one diagram, regardless of options. More would be unreadable, and label placement
/// takes quadratic time.
const MESSAGES_MAX: usize = 2000;
/// The maximum number of non-message events in one diagram.
const EVENTS_MAX: usize = 1000;

/// Whether a message was delivered or lost.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum FlightEnd {
    Arrived,
    Lost(Lost),
}

/// One message, with its send event and its delivery or loss events. A message that the network duplicated has more
/// than one end.
#[derive(Clone, Debug)]
pub(super) struct MessageFlight<'a> {
    pub from: NodeId,
    pub to: NodeId,
    pub label: &'a str,
    pub purpose: MessagePurpose,
    /// The index of the send event in the diagram's events, or `None` if the message was sent before the time window.
    pub sent: Option<usize>,
    /// The message's deliveries and losses within the time window, each with its index in the diagram's events.
    pub ends: Vec<(usize, FlightEnd)>,
}

/// The nodes, events and messages that one space-time diagram shows.
#[derive(Clone, Debug)]
pub(super) struct DiagramContents<'a> {
    pub nodes: Vec<NodeId>,
    pub events: Vec<&'a TraceEvent>,
    pub flights: BTreeMap<MessageId, MessageFlight<'a>>,
    /// The nodes that are down at the start of the time window.
    pub down: BTreeSet<NodeId>,
    /// The network partition in effect at the start of the time window, if any.
    pub groups: Option<&'a [Vec<NodeId>]>,
    /// The messages that are left out although they aren't background maintenance, each with its description.
    clutter: BTreeMap<MessageId, &'static str>,
    /// The number of messages left out of the time window, by description.
    hidden: BTreeMap<&'static str, usize>,
    events_after: u64,
}

impl<'a> DiagramContents<'a> {
    pub(super) fn from_trace(trace: &'a Trace, options: &SpacetimeOptions) -> Self {
        let mut contents = Self {
            nodes: nodes_in_trace(trace),
            events: Vec::new(),
            flights: BTreeMap::new(),
            down: BTreeSet::new(),
            groups: None,
            clutter: hidden_election_messages(trace, options),
            hidden: BTreeMap::new(),
            events_after: 0,
        };
        let start = options.from.unwrap_or(Mono(0));
        let end = options.to.unwrap_or(Mono(u64::MAX));
        let mut drawn = Drawn::default();
        for (index, event) in trace.events().iter().enumerate() {
            if needs_no_caption(event, trace.events().get(index + 1)) {
                continue;
            }
            if event.at < start {
                contents.apply_event_before_window(event, options);
            } else if event.at > end {
                break;
            } else if !contents.add_event_in_window(event, options, &mut drawn) {
                contents.events_after = trace.count() - index as u64;
                break;
            }
        }
        let kept = trace.events().len() as u64;
        if contents.events_after == 0 && options.to.is_none() {
            contents.events_after = trace.count() - kept;
        }
        contents
            .flights
            .retain(|_, flight| flight.sent.is_some() || !flight.ends.is_empty());
        contents
    }

    fn apply_event_before_window(&mut self, event: &'a TraceEvent, options: &SpacetimeOptions) {
        match &event.what {
            EventKind::Kill { node } => {
                self.down.insert(*node);
            }
            EventKind::Restart { node } => {
                self.down.remove(node);
            }
            EventKind::Partition { groups } => self.groups = Some(groups),
            EventKind::Heal => self.groups = None,
            EventKind::Send {
                message,
                from,
                to,
                label,
                purpose,
            } if should_show_message(*purpose, options) => {
                let flight = MessageFlight::new(*from, *to, label, *purpose, None);
                self.flights.insert(*message, flight);
            }
            EventKind::Deliver { message, .. } | EventKind::Drop { message, .. } => {
                self.flights.remove(message);
            }
            _ => {}
        }
    }

    /// Adds an event that falls within the time window. Returns false if the diagram is full.
    fn add_event_in_window(
        &mut self,
        event: &'a TraceEvent,
        options: &SpacetimeOptions,
        drawn: &mut Drawn,
    ) -> bool {
        let index = self.events.len();
        match &event.what {
            EventKind::Send { purpose, label, .. } if !should_show_message(*purpose, options) => {
                let what = if *label == "heartbeat" {
                    "heartbeat"
                } else {
                    "repair message"
                };
                *self.hidden.entry(what).or_default() += 1;
                return true;
            }
            EventKind::Send { message, .. } if self.clutter.contains_key(message) => {
                *self.hidden.entry(self.clutter[message]).or_default() += 1;
                return true;
            }
            EventKind::Send {
                message,
                from,
                to,
                label,
                purpose,
            } => {
                if drawn.messages == options.max_messages.min(MESSAGES_MAX) {
                    return false;
                }
                drawn.messages += 1;
                let flight = MessageFlight::new(*from, *to, label, *purpose, Some(index));
                self.flights.insert(*message, flight);
            }
            EventKind::Deliver { message, .. } => match self.flights.get_mut(message) {
                Some(flight) => flight.ends.push((index, FlightEnd::Arrived)),
                None => return true,
            },
            EventKind::Drop { message, why, .. } => match self.flights.get_mut(message) {
                Some(flight) => flight.ends.push((index, FlightEnd::Lost(*why))),
                None => return true,
            },
            _ => {
                if drawn.others == EVENTS_MAX {
                    return false;
                }
                drawn.others += 1;
            }
        }
        self.events.push(event);
        true
    }

    /// Returns the network partition in effect at the event with this `index`, if any.
    pub(super) fn network_partition_at(&self, index: usize) -> Option<&'a [Vec<NodeId>]> {
        let last = self.events[..=index]
            .iter()
            .rev()
            .find_map(|event| match &event.what {
                EventKind::Partition { groups } => Some(Some(groups.as_slice())),
                EventKind::Heal => Some(None),
                _ => None,
            });
        last.unwrap_or(self.groups)
    }

    /// Returns notes that describe the messages and events omitted from the diagram.
    pub(super) fn omission_notes(&self) -> Vec<String> {
        let mut lines = Vec::new();
        for (what, count) in &self.hidden {
            lines.push(format!(
                "{} not drawn",
                format_count_with_noun(*count, what)
            ));
        }
        if self.events_after > 0 {
            let count = usize::try_from(self.events_after).unwrap_or(usize::MAX);
            lines.push(format!(
                "the diagram ends here: {} not drawn",
                format_count_with_noun(count, "later event")
            ));
        }
        lines
    }

    /// Returns a one-line summary of the diagram, with its event, message and node counts.
    pub(super) fn summary(&self) -> String {
        let lost = |flight: &&MessageFlight<'_>| {
            flight
                .ends
                .iter()
                .any(|(_, end)| matches!(end, FlightEnd::Lost(_)))
        };
        let lost = self.flights.values().filter(lost).count();
        format!(
            "{}, {} between {}, {lost} of them lost",
            format_count_with_noun(self.events.len(), "event"),
            format_count_with_noun(self.flights.len(), "message"),
            format_count_with_noun(self.nodes.len(), "node"),
        )
    }
}

impl<'a> MessageFlight<'a> {
    fn new(
        from: NodeId,
        to: NodeId,
        label: &'a str,
        purpose: MessagePurpose,
        sent: Option<usize>,
    ) -> Self {
        Self {
            from,
            to,
            label: display_label(label),
            purpose,
            sent,
            ends: Vec::new(),
        }
    }
}

#[derive(Default)]
struct Drawn {
    messages: usize,
    others: usize,
}

/// Returns the election messages that the diagram leaves out, each with its description.
fn hidden_election_messages(
    trace: &Trace,
    options: &SpacetimeOptions,
) -> BTreeMap<MessageId, &'static str> {
    if options.upkeep {
        return BTreeMap::new();
    }
    let repeated = repeatedly_lost_vote_requests(trace.events()).into_iter();
    let repeated = repeated.map(|message| (message, "repeated vote request"));
    let first = initial_election_messages(trace.events()).into_iter();
    repeated
        .chain(first.map(|message| (message, "startup message")))
        .collect()
}

fn should_show_message(purpose: MessagePurpose, options: &SpacetimeOptions) -> bool {
    options.upkeep || purpose == MessagePurpose::Request
}

/// Returns true if a script line needs no caption: it is an `expect` check that passed, or the next event already shows
/// the same thing.
fn needs_no_caption(event: &TraceEvent, next: Option<&TraceEvent>) -> bool {
    let EventKind::Note { text } = &event.what else {
        return false;
    };
    if text.starts_with("expect ") {
        return true;
    }
    let verb = match next.map(|next| &next.what) {
        Some(EventKind::Partition { .. }) => "partition",
        Some(EventKind::Oneway { .. }) => "oneway",
        Some(EventKind::Isolate { .. }) => "isolate",
        Some(EventKind::Bridge { .. }) => "bridge",
        Some(EventKind::Hold { .. }) => "hold",
        Some(EventKind::Release { .. }) => "release",
        Some(EventKind::Heal) => "heal",
        _ => return false,
    };
    text.split(' ').next() == Some(verb)
}

/// Returns the trace's nodes, followed by any other nodes that its events mention.
fn nodes_in_trace(trace: &Trace) -> Vec<NodeId> {
    let mut nodes = trace.nodes().to_vec();
    let mut known: BTreeSet<_> = nodes.iter().copied().collect();
    let mut note = |node: NodeId| {
        if known.insert(node) {
            nodes.push(node);
        }
    };
    for event in trace.events() {
        match &event.what {
            EventKind::Call { node, .. }
            | EventKind::Answer { node, .. }
            | EventKind::Stored { node, .. }
            | EventKind::Kill { node }
            | EventKind::Restart { node }
            | EventKind::Pause { node, .. }
            | EventKind::Wipe { node }
            | EventKind::Disk { node, .. }
            | EventKind::Clock { node, .. }
            | EventKind::Isolate { node } => note(*node),
            EventKind::Send { from, to, .. }
            | EventKind::Deliver { from, to, .. }
            | EventKind::Drop { from, to, .. }
            | EventKind::Oneway { from, to }
            | EventKind::Hold { from, to }
            | EventKind::Release { from, to } => {
                note(*from);
                note(*to);
            }
            EventKind::Partition { groups } => groups.iter().flatten().for_each(|node| note(*node)),
            EventKind::Bridge { node, left, right } => {
                let named = [node].into_iter().chain(left).chain(right);
                named.for_each(|node| note(*node));
            }
            EventKind::Heal | EventKind::Note { .. } => {}
        }
    }
    nodes
}

/// Returns the name that a diagram gives a message. The labels themselves are hashed, so they can't be reworded.
fn display_label(label: &str) -> &str {
    match label {
        "holds" => "state",
        "blank" => "no state",
        "refused" => "rejected",
        "want" => "fetch",
        "stream ask" => "stream request",
        other => other,
    }
}

/// Returns the full-width caption for a network fault or a script line, or `None` for other events.
pub(super) fn full_width_caption(what: &EventKind) -> Option<String> {
    Some(match what {
        EventKind::Partition { groups } => format!("partition: {}", format_groups(groups)),
        EventKind::Oneway { from, to } => format!("oneway: {from} cannot reach {to}"),
        EventKind::Isolate { node } => format!("isolated: {node}"),
        EventKind::Bridge { node, left, right } => {
            let groups = [left.clone(), right.clone()];
            format!(
                "bridge: {}, only {node} reaches both",
                format_groups(&groups)
            )
        }
        EventKind::Hold { from, to } => format!("held: from {from} to {to}"),
        EventKind::Release { from, to } => format!("released: from {from} to {to}"),
        EventKind::Heal => "healed: every link works again".to_owned(),
        EventKind::Note { text } => text.clone(),
        _ => return None,
    })
}

/// Returns the affected node and the label for a node fault or restart, or `None` for other events.
pub(super) fn node_event_label(what: &EventKind) -> Option<(NodeId, String)> {
    Some(match what {
        EventKind::Kill { node } => (*node, "killed".to_owned()),
        EventKind::Restart { node } => (*node, "restarted".to_owned()),
        EventKind::Pause { node, span } => (*node, format!("paused for {}", Pretty(*span))),
        EventKind::Wipe { node } => (*node, "disk lost".to_owned()),
        EventKind::Disk { node, fault } => (*node, format!("disk: {fault}")),
        EventKind::Clock { node, fault } => (*node, format!("clock: {fault}")),
        _ => return None,
    })
}

/// Formats the groups of a network partition, for example `n1 n2 | n3 n4`.
pub(super) fn format_groups(groups: &[Vec<NodeId>]) -> String {
    let group = |group: &Vec<NodeId>| {
        let names: Vec<String> = group.iter().map(NodeId::to_string).collect();
        names.join(" ")
    };
    groups.iter().map(group).collect::<Vec<_>>().join(" | ")
}

/// Returns a short description of why a message was lost.
pub(super) fn describe_loss(why: Lost, to: NodeId) -> String {
    match why {
        Lost::Partition => "cut off".to_owned(),
        Lost::Network => "lost".to_owned(),
        Lost::Down => format!("{to} is down"),
        Lost::Full => "a queue is full".to_owned(),
    }
}

/// Returns true if the network partition `groups` separates the two nodes. Unlisted nodes form one additional group.
pub(super) fn are_separated(groups: &[Vec<NodeId>], left: NodeId, right: NodeId) -> bool {
    let place = |node: NodeId| groups.iter().position(|group| group.contains(&node));
    place(left) != place(right)
}
