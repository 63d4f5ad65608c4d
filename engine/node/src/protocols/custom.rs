//! Runs a custom node: an implementation, written by a learner, that makes all of a node's decisions.
//!
//! ```text
//!   request, message, timer --> OwnNode --> actions, executed in order
//!                                            save --> disk --(durable)--> the remaining actions
//! ```
//!
//! The built-in components stay idle. The engine provides only network and disk access, and guarantees that every
//! request gets a response.

use core::fmt;
use core::time::Duration;
use std::collections::{BTreeMap, VecDeque};

use bytes::Bytes;

use crate::base::id::{RequestId, TimerId};
use crate::base::limits::{NODE_ACTIONS_MAX, VALUE_BYTES_MAX};
use crate::base::time::Now;
use crate::context::{Client, Continuation, CustomNodeTimer, NodeContext, Note};
use crate::messages::Message;
use crate::replica::{StoreOp, StoreResult};
use crate::types::{Answer, Request, RequestKind};
use crate::{Error, NodeId, Result};

/// The interval at which a custom node's `on_timer` is called.
pub const WHOLE_TIMER: Duration = Duration::from_millis(200);

/// A custom implementation of a node's entire logic. This is the largest of the pluggable components.
///
/// An instance lasts as long as its process. After a restart, a new instance receives the data that earlier instances
/// saved.
pub trait OwnNode: fmt::Debug + Send {
    /// Called when the node starts, with the key-value pairs that it saved before earlier restarts, in key order.
    fn on_start(&mut self, now: Now, saved: &[(Bytes, Bytes)]) -> Vec<NodeAction>;

    /// Called when a client request arrives.
    fn on_request(&mut self, now: Now, id: RequestId, request: &Request) -> Vec<NodeAction>;

    /// Called when a message arrives from node `from`, which may be this node.
    fn on_message(&mut self, now: Now, from: NodeId, message: &Bytes) -> Vec<NodeAction>;

    /// Called periodically, once every [`WHOLE_TIMER`].
    fn on_timer(&mut self, now: Now) -> Vec<NodeAction>;
}

/// An action that a custom node asks the engine to perform.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NodeAction {
    /// Sends a message to a node. The message may be lost, delayed or duplicated.
    Send(NodeId, Bytes),
    /// Writes a key-value pair to disk, replacing any previous value. Later actions wait until the write is durable.
    Save(Bytes, Bytes),
    /// Responds to a client request with values or an error. Ignored if the request has already been answered or has
    /// timed out.
    Reply(RequestId, Result<Vec<Bytes>>),
}

/// The adapter that runs a custom `OwnNode`. It executes the node's actions in order and times out unanswered requests.
#[derive(Debug)]
pub(crate) struct CustomNodeRunner {
    logic: Box<dyn OwnNode>,
    /// The actions that are queued behind a save that is not durable yet.
    actions: VecDeque<NodeAction>,
    is_saving: bool,
    /// The unanswered requests, each with its timeout timer and whether it is a write.
    open: BTreeMap<RequestId, (TimerId, bool)>,
}

impl CustomNodeRunner {
    pub(crate) fn new(logic: Box<dyn OwnNode>) -> Self {
        Self {
            logic,
            actions: VecDeque::new(),
            is_saving: false,
            open: BTreeMap::new(),
        }
    }

    pub(crate) fn start(&mut self, cx: &mut NodeContext, saved: &[(Bytes, Bytes)]) {
        let actions = self.logic.on_start(cx.now, saved);
        self.execute_actions(cx, actions);
        cx.set_timer(cx.now.mono.after(WHOLE_TIMER), CustomNodeTimer::Tick);
    }

    pub(crate) fn on_request(&mut self, cx: &mut NodeContext, id: RequestId, request: &Request) {
        if matches!(
            request.kind,
            RequestKind::Scan { .. } | RequestKind::Cas { .. } | RequestKind::Reshape(_)
        ) {
            let words = "a custom node supports only put, get, delete, add and remove";
            return cx.reply_to_client(Client::Here, id, Err(Error::invalid(words)));
        }
        let until = cx.now.mono.after(request.timeout);
        let deadline = cx.set_timer(until, CustomNodeTimer::Deadline(id));
        self.open.insert(id, (deadline, request.kind.writes()));
        let actions = self.logic.on_request(cx.now, id, request);
        self.execute_actions(cx, actions);
    }

    pub(crate) fn on_message(&mut self, cx: &mut NodeContext, from: NodeId, message: &Bytes) {
        let actions = self.logic.on_message(cx.now, from, message);
        self.execute_actions(cx, actions);
    }

    pub(crate) fn on_timer(&mut self, cx: &mut NodeContext, timer: CustomNodeTimer) {
        match timer {
            CustomNodeTimer::Tick => {
                cx.set_timer(cx.now.mono.after(WHOLE_TIMER), CustomNodeTimer::Tick);
                let actions = self.logic.on_timer(cx.now);
                self.execute_actions(cx, actions);
            }
            CustomNodeTimer::Deadline(id) => {
                let Some((_, writes)) = self.open.remove(&id) else {
                    return;
                };
                let detail = format!("{} gave no answer in time", cx.id);
                let late = match writes {
                    true => Error::Ambiguous { detail },
                    false => Error::Unavailable { detail },
                };
                cx.reply_to_client(Client::Here, id, Err(late));
            }
        }
    }

    /// Resumes the queued actions after a save completes. If the save failed, discards them, as a crash would.
    pub(crate) fn on_saved(&mut self, cx: &mut NodeContext, result: StoreResult) {
        self.is_saving = false;
        if let Err(error) = result.done() {
            cx.trace_disk_error(&error);
            self.actions.clear();
        }
        self.process_pending_actions(cx);
    }

    fn execute_actions(&mut self, cx: &mut NodeContext, actions: Vec<NodeAction>) {
        if self.actions.len() + actions.len() > NODE_ACTIONS_MAX {
            cx.add_trace_note(Note::ActionsDropped);
            return;
        }
        self.actions.extend(actions);
        self.process_pending_actions(cx);
    }

    fn process_pending_actions(&mut self, cx: &mut NodeContext) {
        while !self.is_saving
            && let Some(action) = self.actions.pop_front()
        {
            match action {
                NodeAction::Send(to, message) if message.len() <= VALUE_BYTES_MAX => {
                    cx.send(to, Message::Own(message));
                }
                NodeAction::Send(to, message) => {
                    cx.add_trace_note(Note::MessageTooLarge(to, message.len()))
                }
                NodeAction::Save(key, value) => {
                    self.is_saving = true;
                    cx.submit_storage_op(StoreOp::Save(key, value), Continuation::Saved);
                }
                NodeAction::Reply(id, result) => {
                    if let Some((deadline, _)) = self.open.remove(&id) {
                        cx.cancel_timer(deadline);
                        let answer = result.map(|values| Answer {
                            values,
                            ..Answer::default()
                        });
                        cx.reply_to_client(Client::Here, id, answer);
                    }
                }
            }
        }
    }
}
