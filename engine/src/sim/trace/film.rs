//! A run as a player shows it: its events, what messages carry, and what nodes hold in between.
//!
//! A trace keeps the beginning of a long run. A film keeps the beginning of each of its takes, and counts the rest: an
//! hour of heartbeats, or a thousand equal puts, leave room for the read that follows. Nothing here goes into the hash.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;

use super::what::{EventKind, MessageId};
use crate::base::id::{NodeId, RequestId};
use crate::base::limits::{FILM_FRAMES_MAX, TAKE_ALIKE_MAX, TAKE_CALLS_MAX, TAKE_SIGHTS_MAX};
use crate::base::time::Mono;
use crate::membership::Liveness;

/// What was filmed of a run.
#[derive(Clone, Debug, Default)]
pub struct Film {
    frames: Vec<(Mono, FilmFrame)>,
    /// The full keys that are followed.
    keys: Vec<Bytes>,
    keys_max: usize,
    /// The key of each request in the film.
    requests: BTreeMap<RequestId, Bytes>,
    cargo: BTreeMap<MessageId, Cargo>,
    /// How each node was seen last.
    sights: BTreeMap<NodeId, NodeSight>,
    /// How often each kind of thing has happened in this take.
    counts: BTreeMap<&'static str, usize>,
    /// Nodes whose disks have changed since they were seen.
    changed: BTreeSet<NodeId>,
    folded: u64,
}

/// One moment of a film.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FilmFrame {
    /// A take begins, such as a line of a script: its number.
    Take(usize),
    /// Something happened.
    Event(EventKind),
    /// A node holds, or believes, something else than before.
    Sight(NodeId, NodeSight),
    /// So many events of the take that ends here are left out.
    Folded(u64),
}

/// What a node holds and believes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct NodeSight {
    /// Its versions of each of [`Film::keys`].
    pub holds: Vec<Vec<ShownVersion>>,
    /// The hints that it keeps: for whom, and how many.
    pub hints: Vec<(NodeId, u64)>,
    /// The members that it does not take for alive.
    pub doubts: Vec<(NodeId, Liveness)>,
}

/// A version in words.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ShownVersion {
    /// None: a tombstone.
    pub value: Option<String>,
    /// Its dot, or a register's number.
    pub name: String,
    /// When it expires, if its node's clock runs on as it does.
    pub deadline: Option<Mono>,
}

/// What a message carries.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Cargo {
    /// What it asks or tells.
    pub text: String,
    /// The versions in it.
    pub versions: Vec<ShownVersion>,
    /// Nodes send it whether or not anything is amiss: heartbeats, and roots that agree.
    pub is_routine: bool,
    /// It brings a replica what that has missed.
    pub repairs: bool,
}

impl Film {
    /// What happened, in order.
    #[must_use]
    pub fn frames(&self) -> &[(Mono, FilmFrame)] {
        &self.frames
    }

    /// The full keys that are followed, each from its first request on.
    #[must_use]
    pub fn keys(&self) -> &[Bytes] {
        &self.keys
    }

    /// What a message of the film carries.
    #[must_use]
    pub fn cargo(&self, message: MessageId) -> Option<&Cargo> {
        self.cargo.get(&message)
    }

    /// The full key of a request of the film.
    #[must_use]
    pub fn key_of(&self, request: RequestId) -> Option<&Bytes> {
        self.requests.get(&request)
    }

    /// Whether it ends before the run does, at [`FILM_FRAMES_MAX`].
    #[must_use]
    pub fn is_full(&self) -> bool {
        self.frames.len() >= FILM_FRAMES_MAX
    }

    pub(in crate::sim) fn begin_take(&mut self, at: Mono, number: usize, keys_max: usize) {
        self.keys_max = keys_max;
        self.push(at, FilmFrame::Take(number));
    }

    pub(in crate::sim) fn end_take(&mut self, at: Mono) {
        self.counts.clear();
        let folded = core::mem::take(&mut self.folded);
        if folded > 0 {
            self.push(at, FilmFrame::Folded(folded));
        }
    }

    fn push(&mut self, at: Mono, frame: FilmFrame) {
        if !self.is_full() {
            self.frames.push((at, frame));
        }
    }

    /// Counts one more of a kind, and says whether the take has room for it.
    fn admits(&mut self, kind: &'static str, most: usize) -> bool {
        let count = self.counts.entry(kind).or_default();
        *count += 1;
        *count <= most && !self.is_full()
    }

    /// Takes a request in, if there is room. True where its key is followed from now on.
    pub(in crate::sim) fn call(&mut self, request: RequestId, key: &Bytes, of_key: bool) -> bool {
        if !self.admits("a call", TAKE_CALLS_MAX) {
            return false;
        }
        self.requests.insert(request, key.clone());
        let is_new = of_key && self.keys.len() < self.keys_max && !self.keys.contains(key);
        if is_new {
            self.keys.push(key.clone());
        }
        is_new
    }

    pub(in crate::sim) fn admits_message(&mut self, kind: &'static str) -> bool {
        self.admits(kind, TAKE_ALIKE_MAX)
    }

    pub(in crate::sim) fn load(&mut self, message: MessageId, cargo: Cargo) {
        self.cargo.insert(message, cargo);
    }

    pub(super) fn event(&mut self, at: Mono, what: &EventKind) {
        let is_kept = match what {
            EventKind::Call { request, .. } | EventKind::Answer { request, .. } => {
                self.requests.contains_key(request)
            }
            EventKind::Send { message, .. }
            | EventKind::Deliver { message, .. }
            | EventKind::Drop { message, .. } => self.cargo.contains_key(message),
            EventKind::Stored { .. } => self.admits("a sync", TAKE_ALIKE_MAX),
            EventKind::Note { .. } => self.admits("a note", TAKE_ALIKE_MAX),
            EventKind::Restart { node } | EventKind::Clock { node, .. } => {
                self.note_change(*node);
                true
            }
            EventKind::Wipe { node } => {
                self.see(at, *node, NodeSight::default());
                true
            }
            _ => true,
        };
        match is_kept {
            true => self.push(at, FilmFrame::Event(what.clone())),
            false => self.folded += 1,
        }
    }

    pub(in crate::sim) fn note_change(&mut self, node: NodeId) {
        self.changed.insert(node);
    }

    /// What a node was seen to hold, unless that may have changed.
    pub(in crate::sim) fn still_held(&self, node: NodeId) -> Option<&[Vec<ShownVersion>]> {
        let holds = &self.sights.get(&node)?.holds;
        (holds.len() == self.keys.len() && !self.changed.contains(&node)).then_some(holds)
    }

    pub(in crate::sim) fn has_room_for_sights(&self) -> bool {
        let count = self.counts.get("a sight");
        !self.is_full() && count.is_none_or(|count| *count < TAKE_SIGHTS_MAX)
    }

    pub(in crate::sim) fn see(&mut self, at: Mono, node: NodeId, sight: NodeSight) {
        self.changed.remove(&node);
        if *self.sights.entry(node).or_default() != sight {
            *self.counts.entry("a sight").or_default() += 1;
            self.sights.insert(node, sight.clone());
            self.push(at, FilmFrame::Sight(node, sight));
        }
    }
}
