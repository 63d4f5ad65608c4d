//! What was asked of a cluster, in order: whoever keeps it can have the run again.

use core::time::Duration;

use bytes::Bytes;

use super::options::{Context, PutOptions, Ticket};
use crate::base::limits::{JOURNAL_BYTES_MAX, JOURNAL_DEEDS_MAX};
use crate::node::RequestKind;

/// One thing that was asked.
#[derive(Clone, Debug)]
pub enum JournalDeed {
    /// A request for one key, or a scan from it on. The level of a read stands where that of a write does.
    Asked(Ticket, Bytes, Box<RequestKind>, Box<PutOptions>),
    /// A change of members was asked for, as a script writes it.
    Reshaped(Ticket, String),
    /// Its end was told: what the client has seen since.
    Told(Ticket, Context),
    /// Virtual time passed.
    Ran(Duration),
    /// Something else, as a script writes it.
    Line(String),
}

/// What was asked of a cluster, from its beginning on.
#[derive(Clone, Debug, Default)]
pub struct Journal {
    deeds: Vec<JournalDeed>,
    /// Keys and values in them.
    bytes: usize,
    missed: u64,
    is_kept: bool,
    /// Objects of another language took decisions, which no script holds.
    has_parts: bool,
    /// Calls under way that stand there as one.
    within: u32,
}

impl Journal {
    /// What was asked, the first thing first.
    #[must_use]
    pub fn deeds(&self) -> &[JournalDeed] {
        &self.deeds
    }

    /// How much was asked for which there was no room.
    #[must_use]
    pub fn missed(&self) -> u64 {
        self.missed
    }

    fn add(&mut self, deed: JournalDeed, bytes: usize) {
        let fits = self.deeds.len() < JOURNAL_DEEDS_MAX && self.bytes + bytes <= JOURNAL_BYTES_MAX;
        if self.missed > 0 || !fits {
            self.missed += 1;
            return;
        }
        self.bytes += bytes;
        self.deeds.push(deed);
    }

    /// Whether objects of another language took part.
    #[must_use]
    pub fn has_parts(&self) -> bool {
        self.has_parts
    }

    pub(super) fn note_parts(&mut self) {
        self.has_parts = true;
    }

    /// From now on what is asked is kept.
    pub(super) fn keep(&mut self) {
        self.is_kept = true;
    }

    /// From now on all stands here as this line, until it [ends](Self::end_line).
    pub(crate) fn begin_line(&mut self, line: impl FnOnce() -> String) {
        self.note_line(line);
        self.begin_unnoted();
    }

    /// The same for what stands here already.
    pub(super) fn begin_unnoted(&mut self) {
        self.within += 1;
    }

    pub(crate) fn end_line(&mut self) {
        self.within = self.within.saturating_sub(1);
    }

    fn notes(&self) -> bool {
        self.is_kept && self.within == 0
    }

    pub(super) fn note_line(&mut self, line: impl FnOnce() -> String) {
        if self.notes() {
            let line = line();
            let bytes = line.len();
            self.add(JournalDeed::Line(line), bytes);
        }
    }

    pub(super) fn note_reshape(&mut self, ticket: Ticket, line: impl FnOnce() -> String) {
        if self.notes() {
            let line = line();
            let bytes = line.len();
            self.add(JournalDeed::Reshaped(ticket, line), bytes);
        }
    }

    pub(super) fn note_run(&mut self, span: Duration) {
        if self.notes() {
            self.add(JournalDeed::Ran(span), 0);
        }
    }

    /// A request as its client asked it; none where nothing is kept.
    pub(super) fn noted(
        &self,
        kind: &RequestKind,
        options: impl FnOnce() -> PutOptions,
    ) -> Option<(RequestKind, Box<PutOptions>)> {
        self.notes().then(|| (kind.clone(), Box::new(options())))
    }

    pub(super) fn note_asked(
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
        let deed = JournalDeed::Asked(ticket, Bytes::copy_from_slice(key), Box::new(kind), options);
        self.add(deed, key.len() + value);
    }

    pub(super) fn note_told(&mut self, ticket: Ticket, seen: &Context) {
        if self.notes() {
            let bytes = seen.0.len();
            self.add(JournalDeed::Told(ticket, seen.clone()), bytes);
        }
    }
}
