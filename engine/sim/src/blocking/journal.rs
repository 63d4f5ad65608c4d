//! An ordered record of the requests and commands sent to a cluster, from which the run can be replayed.

use core::time::Duration;

use bytes::Bytes;

use super::options::{Context, PutOptions, Ticket};
use crate::base::limits::{JOURNAL_BYTES_MAX, JOURNAL_ENTRIES_MAX};
use crate::node::RequestKind;

/// One entry in the journal.
#[derive(Clone, Debug)]
pub enum JournalEntry {
    /// A request for one key, or a scan that starts at that key. A read stores its consistency level in the `write`
    /// field of the options.
    Asked(Ticket, Bytes, Box<RequestKind>, Box<PutOptions>),
    /// A requested topology change or a command of the data services, in script syntax.
    Reshaped(Ticket, String),
    /// The client received a request's result, along with this causal context.
    Told(Ticket, Context),
    /// Virtual time passed.
    Ran(Duration),
    /// Any other command, in script syntax.
    Line(String),
}

/// The requests and commands that a cluster has received, in order.
#[derive(Clone, Debug, Default)]
pub struct Journal {
    entries: Vec<JournalEntry>,
    /// The total size of the keys and values in the recorded entries, in bytes.
    bytes: usize,
    /// The recorded reads that went through the cache, in ascending order.
    cached: Vec<Ticket>,
    missed: u64,
    is_kept: bool,
    /// Whether the cluster uses custom Python or Java components, whose decisions a script can't reproduce.
    has_parts: bool,
    /// The nesting depth of calls that are recorded as a single line. Nothing is recorded while this is above zero.
    within: u32,
}

impl Journal {
    /// Returns the recorded entries, oldest first.
    #[must_use]
    pub fn entries(&self) -> &[JournalEntry] {
        &self.entries
    }

    /// Returns the number of entries that were dropped because the journal was full.
    #[must_use]
    pub fn missed(&self) -> u64 {
        self.missed
    }

    fn add(&mut self, entry: JournalEntry, bytes: usize) {
        let fits =
            self.entries.len() < JOURNAL_ENTRIES_MAX && self.bytes + bytes <= JOURNAL_BYTES_MAX;
        if self.missed > 0 || !fits {
            self.missed += 1;
            return;
        }
        self.bytes += bytes;
        self.entries.push(entry);
    }

    /// Returns whether the cluster used custom Python or Java components.
    #[must_use]
    pub fn has_parts(&self) -> bool {
        self.has_parts
    }

    pub(super) fn record_custom_parts(&mut self) {
        self.has_parts = true;
    }

    /// Turns recording on.
    pub(super) fn enable(&mut self) {
        self.is_kept = true;
    }

    /// Records `line`, and then suppresses recording until the line [ends](Self::end_line).
    #[doc(hidden)]
    pub fn begin_line(&mut self, line: impl FnOnce() -> String) {
        self.record_line(line);
        self.begin_unrecorded();
    }

    /// Suppresses recording until `end_line` is called. Use this for an action that the journal already contains.
    pub(super) fn begin_unrecorded(&mut self) {
        self.within += 1;
    }

    #[doc(hidden)]
    pub fn end_line(&mut self) {
        self.within = self.within.saturating_sub(1);
    }

    fn is_recording(&self) -> bool {
        self.is_kept && self.within == 0
    }

    pub(super) fn record_line(&mut self, line: impl FnOnce() -> String) {
        if self.is_recording() {
            let line = line();
            let bytes = line.len();
            self.add(JournalEntry::Line(line), bytes);
        }
    }

    pub(super) fn record_started(&mut self, ticket: Ticket, line: impl FnOnce() -> String) {
        if self.is_recording() {
            let line = line();
            let bytes = line.len();
            self.add(JournalEntry::Reshaped(ticket, line), bytes);
        }
    }

    pub(super) fn record_run(&mut self, span: Duration) {
        if self.is_recording() {
            self.add(JournalEntry::Ran(span), 0);
        }
    }

    /// Returns a copy of a request and its options for the journal, or `None` if recording is off or suppressed.
    pub(super) fn copy_if_recording(
        &self,
        kind: &RequestKind,
        options: impl FnOnce() -> PutOptions,
    ) -> Option<(RequestKind, Box<PutOptions>)> {
        self.is_recording()
            .then(|| (kind.clone(), Box::new(options())))
    }

    pub(super) fn record_request(
        &mut self,
        ticket: Ticket,
        key: &[u8],
        asked: Option<(RequestKind, Box<PutOptions>)>,
    ) {
        let Some((kind, options)) = asked else {
            return;
        };
        let value = match &kind {
            RequestKind::Put { value, .. } => value.len(),
            _ => 0,
        };
        let entry =
            JournalEntry::Asked(ticket, Bytes::copy_from_slice(key), Box::new(kind), options);
        self.add(entry, key.len() + value);
    }

    pub(super) fn mark_cached_read(&mut self, ticket: Ticket) {
        if self.is_recording() && self.missed == 0 {
            self.cached.push(ticket);
        }
    }

    /// Returns whether a recorded read went through the cache.
    #[must_use]
    pub fn is_cached_read(&self, ticket: Ticket) -> bool {
        self.cached.binary_search(&ticket).is_ok()
    }

    pub(super) fn record_response(&mut self, ticket: Ticket, seen: &Context) {
        if self.is_recording() {
            let bytes = seen.0.len();
            self.add(JournalEntry::Told(ticket, seen.clone()), bytes);
        }
    }
}
