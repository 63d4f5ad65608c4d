//! What happened in a run, step by step. Pictures are drawn from it, and its hash says whether two runs
//! were the same.
//!
//! In comes one event after the other. Each goes into the hash, as a few bytes that are the same on every
//! machine; the first [`TRACE_EVENTS_MAX`] are kept for pictures, or none, as [`TraceKeep`] says. Text comes
//! into being where it is looked at.

mod encode;
mod film;
mod text;
mod what;

use crate::base::hash::hash64_with;
use crate::base::id::NodeId;
use crate::base::limits::TRACE_EVENTS_MAX;
use crate::base::time::{Mono, clock};

pub use film::{Cargo, Film, FilmFrame, NodeSight, ShownVersion};
pub use what::{EventKind, Lost, MessageId, MessagePurpose, TraceEvent};

/// Whether a trace keeps its events. Its hash and its count are the same either way.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum TraceKeep {
    /// The first [`TRACE_EVENTS_MAX`] of the run, for pictures.
    #[default]
    All,
    /// None: for runs that only their checks look at.
    Nothing,
}

/// A run, as it happened.
#[derive(Clone, Debug)]
pub struct Trace {
    nodes: Vec<NodeId>,
    events: Vec<TraceEvent>,
    keep: TraceKeep,
    count: u64,
    hash: u64,
    bytes: Vec<u8>,
    film: Option<Box<Film>>,
}

impl Trace {
    /// An empty trace of a cluster of `nodes`.
    #[must_use]
    pub fn new(nodes: Vec<NodeId>) -> Self {
        Self {
            nodes,
            events: Vec::new(),
            keep: TraceKeep::All,
            count: 0,
            hash: 0,
            bytes: Vec::new(),
            film: None,
        }
    }

    /// The nodes, in the order of their lines in a picture.
    #[must_use]
    pub fn nodes(&self) -> &[NodeId] {
        &self.nodes
    }

    /// The events kept: the first [`TRACE_EVENTS_MAX`] of the run, or none.
    #[must_use]
    pub fn events(&self) -> &[TraceEvent] {
        &self.events
    }

    /// How many events there were, kept or not.
    #[must_use]
    pub fn count(&self) -> u64 {
        self.count
    }

    /// Says whether events are kept from now on. To keep nothing forgets those that were kept, too.
    pub fn set_keep(&mut self, keep: TraceKeep) {
        self.keep = keep;
        if keep == TraceKeep::Nothing {
            self.events = Vec::new();
        }
    }

    /// Whether the next event will be kept: a text that only pictures show need not be made otherwise.
    #[must_use]
    pub fn keeps(&self) -> bool {
        self.has_room() || self.film.is_some()
    }

    /// What was filmed, where a take was begun.
    #[must_use]
    pub fn film(&self) -> Option<&Film> {
        self.film.as_deref()
    }

    pub(super) fn film_mut(&mut self) -> Option<&mut Film> {
        self.film.as_deref_mut()
    }

    pub(super) fn start_film(&mut self) -> &mut Film {
        self.film.get_or_insert_default()
    }

    fn has_room(&self) -> bool {
        self.keep == TraceKeep::All && self.events.len() < TRACE_EVENTS_MAX
    }

    /// Adds a node's line.
    pub fn add_node(&mut self, node: NodeId) {
        if !self.nodes.contains(&node) {
            self.nodes.push(node);
        }
    }

    /// The same events, with other words for the remarks that `retell` knows some for: for pictures.
    #[must_use]
    pub fn retold(&self, mut retell: impl FnMut(&str) -> Option<String>) -> Self {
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

    /// The last events that are no upkeep, at most so many, a line each.
    #[must_use]
    pub fn last(&self, count: usize) -> Vec<String> {
        let told = self
            .events
            .iter()
            .rev()
            .filter(|event| event.what.is_told());
        let lines = told
            .take(count)
            .map(|event| format!("{:>10} {}", clock(event.at), event.what));
        let mut lines: Vec<String> = lines.collect();
        lines.reverse();
        lines
    }

    /// When the last so many events that are no upkeep begin.
    #[must_use]
    pub fn since_last(&self, count: usize) -> Option<Mono> {
        let told = self
            .events
            .iter()
            .rev()
            .filter(|event| event.what.is_told());
        told.take(count).last().map(|event| event.at)
    }

    /// Records an event: chained into the hash always, kept while there is room.
    pub fn push(&mut self, at: Mono, what: EventKind) {
        self.bytes.clear();
        encode::event(at, &what, &mut self.bytes);
        self.hash = hash64_with(self.hash, &self.bytes);
        self.push_unhashed(at, what);
    }

    /// Records an event without changing the hash.
    pub(super) fn push_unhashed(&mut self, at: Mono, what: EventKind) {
        self.count += 1;
        if let Some(film) = &mut self.film {
            film.event(at, &what);
        }
        if self.has_room() {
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
