//! Converts a test of one Raft node to a trace for the player. The test plays the peers, so only n1 has a state.

use core::time::Duration;
use std::collections::BTreeMap;

use kvorum::NodeId;
use kvorum::base::time::Mono;
use kvorum::sim::trace::{EventKind, MessageId, MessagePurpose, Trace};

use super::messages::with_message_summaries;
use super::output::{OutputRecording, with_omission_note};
use super::raft::{RaftNodeState, ReportedAction, ReportedEntry, ReportedRole};
use crate::catalogue::Exercise;
use crate::form::Step;
use crate::harness::Reply;
use crate::language::Language;
use crate::script_run::TracedRun;
use crate::value::Value;

const NODE: NodeId = NodeId(1);
/// These tests have no clock, so each message is drawn with this delay.
const FLIGHT: Duration = Duration::from_millis(10);

/// Each message's type, the test's call that delivers it, and its fields. The election exercise uses only the first
/// field of the last two.
const MESSAGES: [(&str, &str, &str); 4] = [
    (
        "RequestVote",
        "request_vote",
        "term last_log_index last_log_term",
    ),
    (
        "RequestVoteReply",
        "request_vote_reply",
        "term vote_granted",
    ),
    (
        "AppendEntries",
        "append_entries",
        "term prev_log_index prev_log_term entries leader_commit",
    ),
    (
        "AppendEntriesReply",
        "append_entries_reply",
        "term success index",
    ),
];

/// The part of Raft that an exercise asks for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RaftPart {
    Election,
    Replication,
}

impl RaftPart {
    pub(crate) fn for_exercise(exercise: &Exercise) -> Option<Self> {
        match exercise.card.id.as_str() {
            "raft-election" => Some(Self::Election),
            "raft-replication" => Some(Self::Replication),
            _ => None,
        }
    }
}

pub(crate) struct SingleNodeRecorder {
    language: Language,
    now: Mono,
    state: RaftNodeState,
    output: OutputRecording,
    run: TracedRun,
}

impl SingleNodeRecorder {
    pub(crate) fn new(part: RaftPart, language: Language) -> Self {
        Self {
            language,
            now: Mono(0),
            state: RaftNodeState {
                node: NODE,
                role: ReportedRole::Follower.name(),
                term: 0,
                vote: None,
                entries: Vec::new(),
                commit_index: (part == RaftPart::Replication).then_some(0),
            },
            output: OutputRecording::default(),
            run: TracedRun {
                trace: Trace::new(vec![NODE]),
                starts: Vec::new(),
                replicas: BTreeMap::new(),
                messages: Vec::new(),
                raft_states: Vec::new(),
                output: Vec::new(),
            },
        }
    }

    /// Records one call of the test and what the node did. Returns the call's result as text.
    pub(crate) fn record_call(&mut self, call: &Step, reply: &Reply) -> String {
        self.run.starts.push((self.event_count(), self.now));
        self.record_input(call);
        let printed = with_omission_note(&reply.printed, reply.more);
        self.output
            .record(self.event_count(), self.now, NODE, &printed);
        let result = match &reply.answer {
            Err(_) => String::new(),
            Ok(_) if call.method == "new" => "ok".to_owned(),
            Ok(answer) => {
                let items = answer.items().unwrap_or_default().iter();
                let actions = Vec::from_iter(items.flat_map(ReportedAction::parse));
                match actions.is_empty() {
                    true => answer.format_for_report(self.language),
                    false => self.record_actions(actions),
                }
            }
        };
        self.now = self.now.after(FLIGHT);
        result
    }

    pub(crate) fn into_traced_run(self) -> TracedRun {
        let described = Vec::from_iter(self.run.messages.iter().map(String::as_str));
        let (trace, messages) = with_message_summaries(&self.run.trace, &described, true);
        TracedRun {
            trace,
            messages,
            output: self.output.into_lines(),
            ..self.run
        }
    }

    fn record_input(&mut self, call: &Step) {
        let message = MESSAGES
            .iter()
            .find(|(_, method, _)| *method == call.method);
        match (call.method, message, call.with.as_slice()) {
            ("new", _, [size, log @ ..]) => self.record_start(size, log.first()),
            ("restart", ..) => {
                self.run
                    .trace
                    .push(self.now, EventKind::Kill { node: NODE });
                self.state.role = "down";
                self.state.commit_index = self.state.commit_index.and(Some(0));
                self.record_state();
                self.now = self.now.after(FLIGHT);
                self.run
                    .trace
                    .push(self.now, EventKind::Restart { node: NODE });
            }
            (_, Some((kind, ..)), [Value::Text(from), fields @ ..]) => {
                let delivery =
                    self.record_sent_message(from.parse().unwrap_or(NODE), NODE, kind, fields);
                self.now = self.now.after(FLIGHT);
                self.run.trace.push(self.now, delivery);
            }
            _ => self.now = self.now.after(FLIGHT),
        }
    }

    /// Records the disk that the test gives to a new node. In the election exercise, `log` has only terms.
    fn record_start(&mut self, size: &Value, log: Option<&Value>) {
        let known = self.run.trace.nodes().len() as u32;
        for peer in known + 1..=size.int().unwrap_or(0) as u32 {
            self.run.trace.add_node(NodeId(peer));
        }
        let log = log.map_or(Value::Nothing, Value::with_records_as_lists);
        let entries = ReportedEntry::parse_all(&log).unwrap_or_else(|| {
            let terms = log
                .items()
                .unwrap_or_default()
                .iter()
                .filter_map(Value::int);
            Vec::from_iter(terms.map(|term| ReportedEntry {
                term: term as i64,
                command: "entry".to_owned(),
            }))
        });
        self.state.term = entries.last().map_or(0, |entry| entry.term);
        (self.state.role, self.state.vote) = (ReportedRole::Follower.name(), None);
        self.set_log(entries);
        self.record_state();
    }

    fn record_actions(&mut self, actions: Vec<ReportedAction>) -> String {
        let (mut deliveries, mut result) = (Vec::new(), Vec::new());
        for action in actions {
            match action {
                ReportedAction::Save { vote, log, .. } => {
                    self.state.vote = vote.and_then(|name| name.parse().ok());
                    if let Some(log) = log {
                        self.set_log(log);
                    }
                }
                ReportedAction::Send { to, kind, fields } => {
                    deliveries.push(self.record_sent_message(
                        NODE,
                        to.parse().unwrap_or(NODE),
                        &kind,
                        &fields,
                    ));
                }
                ReportedAction::Apply { index, command } => {
                    self.state.commit_index = Some(usize::try_from(index).unwrap_or(0));
                    result.push(format!("applied {command}"));
                }
                ReportedAction::Status { role, term } => {
                    (self.state.role, self.state.term) = (role.name(), term);
                    result.push(format!("{} in term {term}", role.name()));
                }
                ReportedAction::Ticks(1) => result.push("after 1 tick".to_owned()),
                ReportedAction::Ticks(count) => result.push(format!("after {count} ticks")),
                ReportedAction::Return(Some(index)) => result.push(format!("index {index}")),
                ReportedAction::Return(None) => result.push("rejected".to_owned()),
                ReportedAction::LastEntry { .. } => {}
            }
        }
        self.record_state();
        self.now = self.now.after(FLIGHT);
        for delivery in deliveries {
            self.run.trace.push(self.now, delivery);
        }
        result.join(", ")
    }

    /// Records that a message is sent, and returns the event of its arrival.
    fn record_sent_message(
        &mut self,
        from: NodeId,
        to: NodeId,
        kind: &str,
        values: &[Value],
    ) -> EventKind {
        let names = MESSAGES.iter().filter(|(known, ..)| *known == kind);
        let names = names.flat_map(|(.., names)| names.split(' '));
        let fields = names.zip(values).map(|(name, value)| {
            format!(
                "{}={}",
                self.language.convert_identifier(name),
                self.format_field(value)
            )
        });
        let contents = format!("{kind}({})", Vec::from_iter(fields).join(", "));
        let message = MessageId(self.run.messages.len() as u64);
        self.run.messages.push(contents);
        let (label, purpose) = (kind.to_owned().into(), MessagePurpose::Request);
        self.run.trace.push(
            self.now,
            EventKind::Send {
                message,
                from,
                to,
                label,
                purpose,
            },
        );
        EventKind::Deliver { message, from, to }
    }

    fn format_field(&self, value: &Value) -> String {
        let Some(entries) = ReportedEntry::parse_all(&value.with_records_as_lists()) else {
            return value.format_for_report(self.language);
        };
        let entries = entries
            .iter()
            .map(|it| format!("Entry(term={}, command={:?})", it.term, it.command));
        format!("[{}]", Vec::from_iter(entries).join(", "))
    }

    fn set_log(&mut self, log: Vec<ReportedEntry>) {
        let entries = (1..)
            .zip(log)
            .map(|(index, entry)| (index, entry.term, entry.command));
        self.state.entries = entries.collect();
    }

    fn record_state(&mut self) {
        self.run
            .raft_states
            .push((self.event_count(), self.now, self.state.clone()));
    }

    fn event_count(&self) -> usize {
        self.run.trace.events().len()
    }
}
