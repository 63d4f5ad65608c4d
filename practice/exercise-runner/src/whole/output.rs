//! Records what the learner's nodes print at each step, for the player.

use std::collections::VecDeque;

use kvorum::NodeId;
use kvorum::base::time::Mono;

use crate::failure::truncate;

/// The number of lines that a recording keeps. They are the last ones, which lead up to a failure.
const LINES_MAX: usize = 3_000;
const LINE_CHARS_MAX: usize = 400;

/// A line that one of the learner's nodes printed.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct NodeOutputLine {
    /// The number of trace events before the line.
    pub events_before: usize,
    /// The simulated time.
    pub at: Mono,
    /// The node that printed the line.
    pub node: NodeId,
    /// The line, without its line ending.
    pub text: String,
}

#[derive(Debug, Default)]
pub(super) struct OutputRecording {
    lines: VecDeque<NodeOutputLine>,
    dropped: usize,
}

impl OutputRecording {
    pub(super) fn record(&mut self, events_before: usize, at: Mono, node: NodeId, printed: &str) {
        for line in printed.lines() {
            if self.lines.len() == LINES_MAX {
                self.lines.pop_front();
                self.dropped += 1;
            }
            let text = truncate(line, LINE_CHARS_MAX);
            self.lines.push_back(NodeOutputLine {
                events_before,
                at,
                node,
                text,
            });
        }
    }

    pub(super) fn into_lines(mut self) -> Vec<NodeOutputLine> {
        if let Some(first) = self.lines.front_mut().filter(|_| self.dropped > 0) {
            first.text = format!(
                "... the run's first {} lines aren't shown",
                self.dropped + 1
            );
        }
        self.lines.into()
    }
}

/// Returns one call's output, with a last line that counts the lines that the harness left out.
pub(super) fn with_omission_note(printed: &str, omitted: u64) -> String {
    match omitted {
        0 => printed.to_owned(),
        _ => format!("{}\n... and {omitted} more lines", printed.trim_end()),
    }
}
