//! The event trace of a run. Diagrams are drawn from the trace, and its hash shows whether two runs were identical.
//!
//! Every event is hashed using a compact, platform-independent encoding. Depending on [`TraceKeep`], the trace also
//! stores either the first [`TRACE_EVENTS_MAX`] events, for diagrams, or none. Events are formatted as text only on
//! demand.

mod election_timers;
mod encode;
mod events;
mod origins;
mod recording;
mod replicas;
mod requests;
mod stores;
mod text;
mod undrawn;
mod what;

use crate::base::hash::hash64_with;
use crate::base::id::NodeId;
use crate::base::limits::TRACE_EVENTS_MAX;
use crate::base::time::{Mono, format_instant};

pub use election_timers::ElectionTimerChange;
pub(crate) use events::ReportedEvent;
pub use recording::{Cargo, NodeSight, Recording, RecordingFrame, ShownVersion};
pub use replicas::{GroupCaption, ReplicaChange, ReplicaSight};
pub(crate) use stores::StoreTracker;
pub use stores::{ShownRecord, StoreCause, StoreChange, StoreSight};
pub use what::{EventKind, Lost, MessageId, MessagePurpose, TraceEvent};

/// The typed events that the player reads. They may change in any release.
#[doc(hidden)]
pub mod internal {
    pub use kvorum_services::internal::{
        DataServiceEvent, EventData, EventType, GatewayEvent, event_type,
    };

    pub use super::events::*;
    pub use super::origins::MessageOrigin;
    pub use super::requests::{ClientRequest, ServiceRequest};
    pub use crate::captions::describe_vote_refusal;
    pub use crate::recorder::echo_script_line;
}

/// Whether a trace stores its events. The hash and the event count are the same either way.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum TraceKeep {
    /// Store the first [`TRACE_EVENTS_MAX`] events of the run, for diagrams.
    #[default]
    All,
    /// Store no events. Use this for runs that are only checked and never drawn.
    Nothing,
}

/// The sequence of events in a simulated run, with a running hash of them.
#[derive(Clone, Debug)]
pub struct Trace {
    nodes: Vec<NodeId>,
    events: Vec<TraceEvent>,
    keep: TraceKeep,
    count: u64,
    hash: u64,
    bytes: Vec<u8>,
    pub(crate) recording: Option<Box<Recording>>,
    /// The nodes whose events stay out of the recording.
    pub(crate) undrawn: Vec<NodeId>,
}

impl Trace {
    /// Creates an empty trace for a cluster of `nodes`.
    #[must_use]
    pub fn new(nodes: Vec<NodeId>) -> Self {
        Self {
            nodes,
            events: Vec::new(),
            keep: TraceKeep::All,
            count: 0,
            hash: 0,
            bytes: Vec::new(),
            recording: None,
            undrawn: Vec::new(),
        }
    }

    /// Returns the nodes, in the order that a diagram draws them.
    #[must_use]
    pub fn nodes(&self) -> &[NodeId] {
        &self.nodes
    }

    /// Returns the stored events: at most the first [`TRACE_EVENTS_MAX`] of the run, or none if storing is off.
    #[must_use]
    pub fn events(&self) -> &[TraceEvent] {
        &self.events
    }

    /// Returns the total number of events, including those that were not stored.
    #[must_use]
    pub fn count(&self) -> u64 {
        self.count
    }

    /// Sets whether future events are stored. `TraceKeep::Nothing` also discards the events stored so far.
    pub fn set_keep(&mut self, keep: TraceKeep) {
        self.keep = keep;
        if keep == TraceKeep::Nothing {
            self.events = Vec::new();
        }
    }

    /// Returns whether the next event will be stored or recorded. If not, the caller can skip formatting its display
    /// text.
    #[must_use]
    pub fn will_keep_next_event(&self) -> bool {
        self.has_capacity() || self.recording.is_some()
    }

    /// Returns the recording for the player, if recording was started.
    #[must_use]
    pub fn recording(&self) -> Option<&Recording> {
        self.recording.as_deref()
    }

    pub(crate) fn recording_mut(&mut self) -> Option<&mut Recording> {
        self.recording.as_deref_mut()
    }

    pub(crate) fn start_recording(&mut self) -> &mut Recording {
        self.recording.get_or_insert_default()
    }

    pub(crate) fn attach_to_next_note(&mut self, event: &dyn ReportedEvent) {
        if let Some(recording) = &mut self.recording {
            recording.attach_to_next_event(event);
            recording.is_next_from_data_service = event.is_from_data_service();
        }
    }

    fn has_capacity(&self) -> bool {
        self.keep == TraceKeep::All && self.events.len() < TRACE_EVENTS_MAX
    }

    /// Adds a node to those that diagrams draw, unless it is already present.
    pub fn add_node(&mut self, node: NodeId) {
        if !self.nodes.contains(&node) {
            self.nodes.push(node);
        }
    }

    /// Returns a copy of the trace for diagrams, with each note's text replaced if `retell` returns a new text for it.
    #[must_use]
    pub fn with_rewritten_notes(&self, mut retell: impl FnMut(&str) -> Option<String>) -> Self {
        let mut trace = self.clone();
        for event in &mut trace.events {
            if let EventKind::Note { text } = &mut event.what
                && let Some(other) = retell(text)
            {
                *text = other;
            }
        }
        trace
    }

    /// Formats the last `count` notable events, one per line. Message sends, deliveries and disk writes are excluded.
    #[must_use]
    pub fn format_last_events(&self, count: usize) -> Vec<String> {
        let summary = self
            .events
            .iter()
            .rev()
            .filter(|event| event.what.is_in_summary());
        let lines = summary
            .take(count)
            .map(|event| format!("{:>10} {}", format_instant(event.at), event.what));
        let mut lines: Vec<String> = lines.collect();
        lines.reverse();
        lines
    }

    /// Returns the time of the earliest of the last `count` notable events. Message sends, deliveries and disk writes
    /// are excluded.
    #[must_use]
    pub fn start_time_of_last_events(&self, count: usize) -> Option<Mono> {
        let summary = self
            .events
            .iter()
            .rev()
            .filter(|event| event.what.is_in_summary());
        summary.take(count).last().map(|event| event.at)
    }

    /// Records an event. The event is always added to the hash, and is stored if there is room.
    pub fn push(&mut self, at: Mono, what: EventKind) {
        self.bytes.clear();
        encode::encode_event(at, &what, &mut self.bytes);
        self.hash = hash64_with(self.hash, &self.bytes);
        self.push_unhashed(at, what);
    }

    /// Records an event without changing the hash.
    pub(crate) fn push_unhashed(&mut self, at: Mono, what: EventKind) {
        self.count += 1;
        if let Some(recording) = &mut self.recording
            && let Some(drawn) = undrawn::drawn_part(&what, &self.undrawn)
        {
            recording.record_event(at, &drawn);
        }
        if self.has_capacity() {
            self.events.push(TraceEvent { at, what });
        }
    }

    /// The chained XXH3 of every event's bytes: 16 hexadecimal digits, equal for equal runs. The hash of an
    /// event has the hash of all before it as its seed. Script lines and the user's notes are left out, so the hash
    /// doesn't depend on whether a script or a program drove the run.
    #[must_use]
    pub fn hash(&self) -> String {
        format!("{:016x}", self.hash)
    }
}
