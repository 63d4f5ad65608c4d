//! Runs a custom node: an implementation, written by a learner, that makes all of a node's decisions.
//!
//! ```text
//!   request, message, timer --> OwnNode --> actions (deeds), executed in order
//!                                            save --> disk --(durable)--> the remaining actions
//! ```
//!
//! The built-in components stay idle. The engine provides only network and disk access, and guarantees that every
//! request gets a response.

use core::fmt;
use core::time::Duration;
use std::collections::{BTreeMap, VecDeque};

use bytes::Bytes;

use super::context::{Client, NodeContext};
use super::io::{Answer, Request, RequestKind};
use super::pending::{Alarm, Continuation};
use super::replica::{StoreOp, StoreResult};
use crate::base::id::{RequestId, TimerId};
use crate::base::limits::{DEEDS_MAX, VALUE_BYTES_MAX};
use crate::base::time::Now;
use crate::{Error, NodeId, Result};

/// The interval at which a custom node's `on_timer` is called.
pub const WHOLE_TIMER: Duration = Duration::from_millis(200);

/// A custom implementation of a node's entire logic. This is the largest of the pluggable components.
///
/// An instance lasts as long as its process. After a restart, a new instance receives the data that earlier instances
/// saved.
pub trait OwnNode: fmt::Debug + Send {
    /// Called when the node starts, with the key-value pairs that it saved before earlier restarts, in key order.
    fn on_start(&mut self, now: Now, saved: &[(Bytes, Bytes)]) -> Vec<Deed>;

    /// Called when a client request arrives.
    fn on_request(&mut self, now: Now, id: RequestId, request: &Request) -> Vec<Deed>;

    /// Called when a message arrives from node `from`, which may be this node.
    fn on_message(&mut self, now: Now, from: NodeId, message: &Bytes) -> Vec<Deed>;

    /// Called periodically, once every [`WHOLE_TIMER`].
    fn on_timer(&mut self, now: Now) -> Vec<Deed>;
}

/// An action that a custom node asks the engine to perform.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Deed {
    /// Sends a message to a node. The message may be lost, delayed or duplicated.
    Send(NodeId, Bytes),
    /// Writes a key-value pair to disk, replacing any previous value. Later actions wait until the write is durable.
    Save(Bytes, Bytes),
    /// Responds to a client request with values or an error. Ignored if the request has already been answered or has
    /// timed out.
    Reply(RequestId, Result<Vec<Bytes>>),
}

/// The purpose of a timer set for a custom node.
#[derive(Clone, Copy, Debug)]
pub(super) enum WholeAlarm {
    Tick,
    /// The client request with this id has timed out.
    Deadline(RequestId),
}

/// The adapter that runs a custom `OwnNode`. It executes the node's actions in order and times out unanswered requests.
#[derive(Debug)]
pub(super) struct WholeNode {
    own: Box<dyn OwnNode>,
    /// The actions that are queued behind a save that is not durable yet.
    deeds: VecDeque<Deed>,
    is_saving: bool,
    /// The unanswered requests, each with its timeout timer and whether it is a write.
    open: BTreeMap<RequestId, (TimerId, bool)>,
}

impl WholeNode {
    pub(super) fn new(own: Box<dyn OwnNode>) -> Self {
        Self {
            own,
            deeds: VecDeque::new(),
            is_saving: false,
            open: BTreeMap::new(),
        }
    }

    pub(super) fn start(&mut self, cx: &mut NodeContext, saved: &[(Bytes, Bytes)]) {
        let deeds = self.own.on_start(cx.now, saved);
        self.carry_out(cx, deeds);
        cx.arm(cx.now.mono.after(WHOLE_TIMER), WholeAlarm::Tick);
    }

    pub(super) fn on_request(&mut self, cx: &mut NodeContext, id: RequestId, request: &Request) {
        if matches!(
            request.kind,
            RequestKind::Scan { .. } | RequestKind::Cas { .. } | RequestKind::Reshape(_)
        ) {
            let words = "a custom node supports only put, get, delete, add and remove";
            return cx.answer(Client::Here, id, Err(Error::invalid(words)));
        }
        let until = cx.now.mono.after(request.timeout);
        let deadline = cx.arm(until, WholeAlarm::Deadline(id));
        self.open.insert(id, (deadline, request.kind.writes()));
        let deeds = self.own.on_request(cx.now, id, request);
        self.carry_out(cx, deeds);
    }

    pub(super) fn on_message(&mut self, cx: &mut NodeContext, from: NodeId, message: &Bytes) {
        let deeds = self.own.on_message(cx.now, from, message);
        self.carry_out(cx, deeds);
    }

    pub(super) fn on_alarm(&mut self, cx: &mut NodeContext, alarm: WholeAlarm) {
        match alarm {
            WholeAlarm::Tick => {
                cx.arm(cx.now.mono.after(WHOLE_TIMER), WholeAlarm::Tick);
                let deeds = self.own.on_timer(cx.now);
                self.carry_out(cx, deeds);
            }
            WholeAlarm::Deadline(id) => {
                let Some((_, writes)) = self.open.remove(&id) else {
                    return;
                };
                let detail = format!("{} gave no answer in time", cx.id);
                let late = match writes {
                    true => Error::Ambiguous { detail },
                    false => Error::Unavailable { detail },
                };
                cx.answer(Client::Here, id, Err(late));
            }
        }
    }

    /// Resumes the queued actions after a save completes. If the save failed, discards them, as a crash would.
    pub(super) fn on_saved(&mut self, cx: &mut NodeContext, result: StoreResult) {
        self.is_saving = false;
        if let Err(error) = result.done() {
            cx.note_disk(&error);
            self.deeds.clear();
        }
        self.go_on(cx);
    }

    fn carry_out(&mut self, cx: &mut NodeContext, deeds: Vec<Deed>) {
        if self.deeds.len() + deeds.len() > DEEDS_MAX {
            cx.note(format!(
                "has more than {DEEDS_MAX} deeds to do: what it wants now is left undone"
            ));
            return;
        }
        self.deeds.extend(deeds);
        self.go_on(cx);
    }

    fn go_on(&mut self, cx: &mut NodeContext) {
        while !self.is_saving
            && let Some(deed) = self.deeds.pop_front()
        {
            match deed {
                Deed::Send(to, message) if message.len() <= VALUE_BYTES_MAX => {
                    cx.send(to, super::Message::Own(message));
                }
                Deed::Send(to, message) => cx.note(format!(
                    "a message of {} bytes to {to} is not sent: the limit is {VALUE_BYTES_MAX}",
                    message.len()
                )),
                Deed::Save(key, value) => {
                    self.is_saving = true;
                    cx.store(StoreOp::Save(key, value), Continuation::Saved);
                }
                Deed::Reply(id, result) => {
                    if let Some((deadline, _)) = self.open.remove(&id) {
                        cx.cancel(deadline);
                        let answer = result.map(|values| Answer {
                            values,
                            ..Answer::default()
                        });
                        cx.answer(Client::Here, id, answer);
                    }
                }
            }
        }
    }
}

impl From<WholeAlarm> for Alarm {
    fn from(alarm: WholeAlarm) -> Self {
        Self::Whole(alarm)
    }
}
