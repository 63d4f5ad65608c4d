//! Delivers events to the learner's nodes and applies the effects that they produce.

use core::time::Duration;

use kvorum::NodeId;
use kvorum::base::time::Mono;
use kvorum::sim::Posted;
use kvorum::sim::trace::{EventKind, Lost, MessageId, MessagePurpose, Trace};

use super::{NodeInput, NodeWorld, ScenarioStopReason, StoredValues, TIMER, WINDOW};
use crate::form::Step;
use crate::harness::Raised;
use crate::value::Value;
use crate::whole::messages::with_message_summaries;
use crate::whole::output::with_omission_note;
use crate::whole::raft::{RaftCaption, ReportedAction};

/// The maximum number of messages per simulated second, across all nodes.
const MESSAGES_A_SECOND_MAX: u32 = 2_000;

/// Returns the action in an effect of the form `["raft", action]`.
fn extract_raft_action(effect: &Value) -> Option<&Value> {
    match effect.items()? {
        [Value::Text(kind), action] if kind == "raft" => Some(action),
        _ => None,
    }
}

impl<'a> NodeWorld<'a> {
    /// Returns the value that each replica stores locally for each key.
    pub(in crate::whole) fn fetch_stored_values(
        &mut self,
    ) -> Result<StoredValues<'a>, ScenarioStopReason> {
        let mut all = match self.call_adapter("held", Vec::new())? {
            Value::List(all) => all.into_iter(),
            _ => Vec::new().into_iter(),
        };
        let keys = self.scenario.owners.iter().map(|(key, owners)| {
            let held = owners.iter().copied().zip(all.by_ref());
            (key.as_str(), held.collect())
        });
        Ok(keys.collect())
    }

    /// Returns the trace with a summary of each message on its arrow, and the contents of the messages. Formatting
    /// every message is slow, so the adapter does it only now.
    pub(in crate::whole) fn trace_with_message_summaries(&mut self) -> (Trace, Vec<String>) {
        let describes = self.harness.adapter_has_function("describe");
        let reply = describes.then(|| self.harness.call(&Step::new("describe", Vec::new()), 0));
        // A timeout ends the learner's process, which held the messages, so their contents may be unavailable.
        let described = reply.and_then(|reply| reply.ok()?.answer.ok());
        let texts = described.as_ref().and_then(Value::texts);
        with_message_summaries(
            &self.trace,
            &texts.unwrap_or_default(),
            self.raft.has_raft_nodes(),
        )
    }

    /// Cancels a delayed kill that is pending for `node`.
    pub(in crate::whole) fn cancel_pending_kill(
        &mut self,
        node: NodeId,
    ) -> Result<(), ScenarioStopReason> {
        self.send_control_event(node, "kill", vec![u32::MAX.into()])
    }

    /// Delivers a control event, such as `start` or `kill`, to a node immediately.
    pub(super) fn send_control_event(
        &mut self,
        node: NodeId,
        kind: &str,
        about: Vec<Value>,
    ) -> Result<(), ScenarioStopReason> {
        let event = self.encode_event(self.now, node, kind, about);
        let (done, raised) = self.send_events(vec![event])?;
        self.apply_event_effects(self.now, node, done.first(), MessagePurpose::Request)?;
        raised.map_or(Ok(()), |raised| Err(ScenarioStopReason::Raised(raised)))
    }

    /// Delivers a batch of events to the nodes and applies the resulting effects.
    pub(super) fn deliver_events(
        &mut self,
        arrivals: Vec<(Mono, Posted<NodeInput>)>,
    ) -> Result<(), ScenarioStopReason> {
        let mut events = Vec::new();
        let mut taken = Vec::new();
        for (at, posted) in arrivals {
            let Some(machine) = self.machines.get_mut(&posted.to) else {
                continue;
            };
            let is_old = matches!(posted.body, NodeInput::Timer { incarnation } if incarnation != machine.incarnation);
            if is_old || !machine.is_up && !matches!(posted.body, NodeInput::Message { .. }) {
                continue;
            }
            if posted.lost.is_none() && machine.is_up && machine.paused_until.is_some() {
                machine.waiting.push_back(posted);
                continue;
            }
            let event = (posted.lost.is_none() && machine.is_up).then(|| {
                let (kind, about) = match &posted.body {
                    NodeInput::Message { body, .. } => (
                        "message",
                        vec![posted.from.to_string().into(), body.clone()],
                    ),
                    NodeInput::Request(request) => {
                        let step = &self.asked[*request].step;
                        let mut with = step.with.clone();
                        with.resize(2, "".into());
                        let mut about = vec![(*request + 1).into(), step.method.into()];
                        about.append(&mut with);
                        ("request", about)
                    }
                    NodeInput::Timer { .. } | NodeInput::Resume => ("timer", Vec::new()),
                };
                self.encode_event(at, posted.to, kind, about)
            });
            taken.push((at, posted, event.is_some()));
            events.extend(event);
        }
        let (done, raised) = self.send_events(events)?;
        let mut done = done.into_iter();
        for (at, posted, is_handed) in taken {
            let effects = if is_handed { done.next() } else { None };
            if is_handed && effects.is_none() {
                break;
            }
            self.record_arrival(at, &posted);
            let purpose = match posted.body {
                NodeInput::Message { purpose, .. } => purpose,
                NodeInput::Timer { .. } if !self.has_open_request(posted.to) => {
                    MessagePurpose::Upkeep
                }
                _ => MessagePurpose::Request,
            };
            self.apply_event_effects(at, posted.to, effects.as_ref(), purpose)?;
        }
        raised.map_or(Ok(()), |raised| Err(ScenarioStopReason::Raised(raised)))
    }

    /// Records a message's delivery or loss in the trace, or reschedules a timer that has fired.
    fn record_arrival(&mut self, at: Mono, posted: &Posted<NodeInput>) {
        let Posted { from, to, .. } = *posted;
        let down = (!self.is_up(to)).then_some(Lost::Down);
        match posted.body {
            NodeInput::Message { message, .. } => {
                let what = match posted.lost.or(down) {
                    Some(why) => EventKind::Drop {
                        message,
                        from,
                        to,
                        why,
                    },
                    None => EventKind::Deliver { message, from, to },
                };
                self.trace.push(at, what);
            }
            NodeInput::Timer { incarnation } => {
                let next = at.after(TIMER);
                self.post
                    .schedule_local_message(next, to, NodeInput::Timer { incarnation });
            }
            NodeInput::Request(_) | NodeInput::Resume => {}
        }
    }

    fn encode_event(&self, at: Mono, node: NodeId, kind: &str, about: Vec<Value>) -> Value {
        let wall = self.machines.get(&node).map(|it| it.clock.wall(at).0);
        let mut event = vec![node.to_string().into(), wall.into(), kind.into()];
        event.extend(about);
        Value::List(event)
    }

    /// Sends events to the learner's process. Returns the effects of each event up to the first exception, and that
    /// exception.
    pub(super) fn send_events(
        &mut self,
        events: Vec<Value>,
    ) -> Result<(Vec<Value>, Option<Raised>), ScenarioStopReason> {
        if self.output.is_none() {
            return self.send_batch(events);
        }
        // The harness captures output per call, so each event gets its own call. The output goes before its effects.
        let mut done = Vec::new();
        for event in events {
            let (start, omitted) = (self.printed.len(), self.more);
            let (effects, raised) = match self.send_batch(vec![event]) {
                Err(ScenarioStopReason::Raised(raised)) => (Vec::new(), Some(raised)),
                other => other?,
            };
            let printed = with_omission_note(&self.printed[start..], self.more - omitted);
            let effects = effects.first().and_then(Value::items).unwrap_or_default();
            done.push(Value::List([&[Value::Text(printed)], effects].concat()));
            if raised.is_some() {
                return Ok((done, raised));
            }
        }
        Ok((done, None))
    }

    fn send_batch(
        &mut self,
        events: Vec<Value>,
    ) -> Result<(Vec<Value>, Option<Raised>), ScenarioStopReason> {
        if events.is_empty() {
            return Ok((Vec::new(), None));
        }
        let list = |value| match value {
            Value::List(done) => done,
            _ => Vec::new(),
        };
        match self.call_adapter("run", vec![Value::List(events)]) {
            Ok(done) => Ok((list(done), None)),
            Err(ScenarioStopReason::Raised(raised @ Raised::Exception { .. })) => {
                Ok((list(self.call_adapter("done", Vec::new())?), Some(raised)))
            }
            Err(halt) => Err(halt),
        }
    }

    pub(super) fn call_adapter(
        &mut self,
        method: &'static str,
        with: Vec<Value>,
    ) -> Result<Value, ScenarioStopReason> {
        let reply = self.harness.call(&Step::new(method, with), 0)?;
        self.printed.push_str(&reply.printed);
        self.more += reply.more;
        reply.answer.map_err(ScenarioStopReason::Raised)
    }

    /// Applies the effects of one event on a node. `purpose` labels any sent messages as client or background traffic.
    pub(super) fn apply_event_effects(
        &mut self,
        at: Mono,
        node: NodeId,
        effects: Option<&Value>,
        purpose: MessagePurpose,
    ) -> Result<(), ScenarioStopReason> {
        let Some(Value::List(effects)) = effects else {
            return Ok(());
        };
        let applied = self.apply_effects(at, node, effects, purpose);
        // The state that violates a property is recorded too.
        if let Some(recording) = &mut self.recording {
            recording.record_state_if_changed(&self.raft, node, self.trace.events().len(), at);
        }
        applied
    }

    fn apply_effects(
        &mut self,
        at: Mono,
        node: NodeId,
        effects: &[Value],
        purpose: MessagePurpose,
    ) -> Result<(), ScenarioStopReason> {
        // A Raft message isn't background traffic if its sender's state changed.
        let has_changed = effects
            .iter()
            .any(|effect| extract_raft_action(effect).is_some());
        let purpose = match has_changed || self.raft.draws_all_messages {
            true => MessagePurpose::Request,
            false => purpose,
        };
        for effect in effects {
            if let Some(action) = extract_raft_action(effect) {
                self.trace_and_check_raft_action(at, node, action)?;
                continue;
            }
            if let (Value::Text(printed), Some(output)) = (effect, &mut self.output) {
                output.record(self.trace.events().len(), at, node, printed);
            }
            let Value::List(parts) = effect else { continue };
            validate_effect(node, parts)?;
            match parts.as_slice() {
                [Value::Text(_), Value::Text(to), body, Value::Text(kind)] => {
                    let to = to.parse().unwrap_or(node);
                    let message = MessageId(self.messages);
                    self.messages += 1;
                    let what = EventKind::Send {
                        message,
                        from: node,
                        to,
                        label: kind.clone().into(),
                        purpose,
                    };
                    self.trace.push(at, what);
                    let body = body.clone();
                    let input = NodeInput::Message {
                        message,
                        body,
                        purpose,
                    };
                    self.send_message(at, node, to, input)?;
                }
                [Value::Text(_), Value::Text(key)] => {
                    let text = key.clone().into();
                    self.trace.push(at, EventKind::Stored { node, text });
                }
                [Value::Text(_), Value::Int(request), answer] => {
                    self.record_response(at, node, *request, Some(answer))?;
                }
                [Value::Text(_), Value::Int(request)] => {
                    self.record_response(at, node, *request, None)?
                }
                _ => {
                    self.trace.push(at, EventKind::Kill { node });
                    self.raft.on_crash(node);
                    if let Some(machine) = self.machines.get_mut(&node) {
                        machine.is_up = false;
                        machine.paused_until = None;
                        machine.waiting.clear();
                    }
                    self.relax_open_request_guarantees();
                }
            }
        }
        Ok(())
    }

    /// Adds a Raft node's action to the trace, and checks it against Raft's safety properties.
    fn trace_and_check_raft_action(
        &mut self,
        at: Mono,
        node: NodeId,
        action: &Value,
    ) -> Result<(), ScenarioStopReason> {
        let action = ReportedAction::parse(action).map_err(ScenarioStopReason::Broken)?;
        match self.raft.diagram_caption(node, &action) {
            Some(RaftCaption::Stored(text)) => {
                let text = text.into();
                self.trace.push(at, EventKind::Stored { node, text });
            }
            Some(RaftCaption::Note(text)) => self.trace.push(at, EventKind::Note { text }),
            None => {}
        }
        self.raft
            .record_and_check_action(node, action)
            .map_err(ScenarioStopReason::Broken)
    }

    fn send_message(
        &mut self,
        at: Mono,
        from: NodeId,
        to: NodeId,
        input: NodeInput,
    ) -> Result<(), ScenarioStopReason> {
        if from == to {
            self.post
                .schedule_local_message(at.after(WINDOW), to, input);
        } else {
            self.post.send(at, from, to, input);
        }
        if at.since(self.lately.0) > Duration::from_secs(1) {
            self.lately = (at, 0);
        }
        self.lately.1 += 1;
        if self.lately.1 > MESSAGES_A_SECOND_MAX {
            return Err(ScenarioStopReason::Broken(format!(
                "More than {MESSAGES_A_SECOND_MAX} messages were sent in one second, and the last one went from \
                 {from} to {to}. Check whether your nodes reply to each other in an endless loop."
            )));
        }
        Ok(())
    }
}

/// Rejects a call to `env` whose first argument has the wrong type. It would be mistaken for another kind of effect.
fn validate_effect(node: NodeId, parts: &[Value]) -> Result<(), ScenarioStopReason> {
    let [Value::Text(method), argument, ..] = parts else {
        return Ok(());
    };
    let expected = match (method.as_str(), argument) {
        ("reply" | "fail", Value::Int(_)) | ("save", Value::Text(_)) => return Ok(()),
        ("reply" | "fail", _) => "the number of the request",
        ("save", _) => "a string key",
        _ => return Ok(()),
    };
    Err(ScenarioStopReason::Broken(format!(
        "{node} called `env.{method}` with the wrong first argument. It must be {expected}."
    )))
}
