//! A run as sentences: its faults, its requests, and the changes that the nodes reported.

/// A summary has this many of the last lines, and as many milestones before them.
const SUMMARY_LINES_MAX: usize = 30;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LineKind {
    /// A fault, a change of leader or a loss of entries, which can explain a much later failure.
    Milestone,
    Routine,
}

#[derive(Debug, Default)]
pub(crate) struct Timeline {
    pub(crate) lines: Vec<String>,
    /// The indexes of the lines that are milestones.
    pub(crate) milestones: Vec<usize>,
    /// The node that failed to make progress, if the failure is about one node.
    pub(crate) stalled_node: Option<usize>,
}

impl Timeline {
    pub(crate) fn add(&mut self, now_ms: u64, kind: LineKind, text: &str) {
        if kind == LineKind::Milestone {
            self.milestones.push(self.lines.len());
        }
        self.lines.push(format!("{now_ms:>6} ms  {text}"));
    }
}

/// Returns the indexes of the lines to print, in order.
pub(crate) fn select_summary_lines(line_count: usize, milestones: &[usize]) -> Vec<usize> {
    if line_count <= 2 * SUMMARY_LINES_MAX {
        return (0..line_count).collect();
    }
    let tail = line_count - SUMMARY_LINES_MAX;
    let end = milestones.partition_point(|at| *at < tail);
    let earlier = &milestones[end.saturating_sub(SUMMARY_LINES_MAX)..end];
    earlier.iter().copied().chain(tail..line_count).collect()
}
