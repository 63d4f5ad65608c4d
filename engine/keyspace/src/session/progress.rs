//! How far a session has got with its commands. A driver uses this to measure latency and to inject faults.

use super::client::{ClientSession, SessionWait};
use crate::commands::KeyspaceCall;
use crate::shard::{QueuedCommand, WorkStep};

/// Counts of one session's commands. An eviction resets them.
#[derive(Clone, Copy, Debug, Default)]
#[non_exhaustive]
pub struct SessionProgress {
    /// The number of commands that the session has parsed.
    pub started: u64,
    /// How many of those have been answered.
    pub answered: u64,
    /// A number that grows whenever the reply to a successful write is added to the output.
    pub writes: u64,
    /// Whether the client has ever used the data. Monitoring tools don't.
    pub uses_data: bool,
    /// Whether one of the unanswered commands can wait for a key.
    pub may_block: bool,
}

#[derive(Debug, Default)]
pub(super) struct SessionCounts {
    pub(super) started: u64,
    pub(super) writes: u64,
    pub(super) uses_data: bool,
    /// The number of commands that the session waits for, if it waits.
    pub(super) submitted: usize,
    /// The position of the first write among the submitted steps.
    first_write: Option<usize>,
}

impl SessionCounts {
    pub(super) fn on_submit(&mut self, steps: &[WorkStep]) {
        let writes = |call: &KeyspaceCall| call.command().writes && call.command().name != "script";
        self.first_write = steps.iter().position(|step| match step {
            WorkStep::Command(call) => writes(call),
            WorkStep::Transaction(queued, _) => queued
                .iter()
                .any(|command| matches!(command, QueuedCommand::Call(call) if writes(call))),
            WorkStep::Watch(_) => false,
        });
        (self.submitted, self.uses_data) = (steps.len(), true);
    }

    /// Records the replies to all but the last `steps_left` of the submitted steps.
    pub(super) fn on_answer(&mut self, replies: &[u8], steps_left: usize) {
        let has_written = self
            .first_write
            .is_some_and(|at| at + steps_left < self.submitted);
        self.writes += u64::from(has_written && !replies.starts_with(b"-"));
    }
}

impl ClientSession {
    /// Returns the counts of this session's commands.
    #[must_use]
    pub fn progress(&self) -> SessionProgress {
        let counts = &self.counts;
        let submitted = match self.awaited {
            SessionWait::Nothing => 0,
            _ => counts.submitted,
        };
        let is_holding = self.held.is_some() || self.external.held.is_some();
        let unanswered = submitted + self.steps.len() + usize::from(is_holding);
        SessionProgress {
            started: counts.started,
            answered: counts.started.saturating_sub(unanswered as u64),
            writes: counts.writes,
            uses_data: counts.uses_data,
            may_block: self.may_block,
        }
    }
}
