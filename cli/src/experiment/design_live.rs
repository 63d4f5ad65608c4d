//! Shows a design's failures and fixes in a terminal while its checks are still running.

use std::io::{self, Write as _};
use std::sync::{Mutex, PoisonError};

use anstyle::Style;
use indicatif::{ProgressBar, ProgressStyle};
use kvorum_design_check::{CheckResult, ClaimVerdict, ResultBrief, ResultOverview, SearchProgress};

use super::design_overview::{TEXT_COLUMN, row_lead};
use crate::console::terminal::{Terminal, printable, wrapped};

/// A row's first word, such as `fails`, and its text.
pub(super) type LiveRow = (&'static str, String);

/// A spinner with rows above it. The finished result replaces them, so it reads the same as in a pipe.
pub(super) struct LiveView {
    spinner: ProgressBar,
    is_watched: bool,
    columns: usize,
    failures: Mutex<Vec<ResultBrief>>,
    /// The rows that a terminal without cursor movement has got.
    printed: Mutex<Vec<LiveRow>>,
}

impl LiveView {
    /// Shows no rows unless a person reads the output, which has to be text.
    pub(super) fn start(message: &str, is_json: bool, terminal: &Terminal) -> Self {
        let spinner = terminal.spinner(message.to_owned());
        let style = ProgressStyle::with_template("{prefix}{spinner} {wide_msg}");
        spinner.set_style(style.expect("the template is well formed"));
        Self {
            spinner,
            is_watched: terminal.is_stdout_terminal() && !is_json,
            columns: terminal.columns(),
            failures: Mutex::default(),
            printed: Mutex::default(),
        }
    }

    pub(super) fn is_watched(&self) -> bool {
        self.is_watched
    }

    pub(super) fn set_message(&self, message: String) {
        self.spinner.set_message(message);
    }

    pub(super) fn show_progress(&self, step: &SearchProgress) {
        let verb = match step.curing {
            true => "Looking for a fix for",
            false => "Checking",
        };
        self.set_message(format!("{verb} {:?}: run {}", step.claim, step.runs));
    }

    /// Adds a result if it is a failure. It replaces any earlier one for the same claim.
    pub(super) fn show_result(&self, result: &CheckResult) {
        if result.status != ClaimVerdict::Fails {
            return;
        }
        let mut failures = self.failures.lock().unwrap_or_else(PoisonError::into_inner);
        match failures.iter_mut().find(|it| it.claim == result.claim) {
            Some(known) => *known = result.brief(),
            None => failures.push(result.brief()),
        }
        let mut rows = Vec::new();
        for group in ResultOverview::new(failures.iter().cloned()).failures {
            for (position, row) in group.rows.into_iter().enumerate() {
                rows.push(("fails", row.brief.claim));
                rows.extend((position == 0).then_some(("", row.brief.text)));
            }
            rows.extend(group.fix.map(|it| ("fix", it)));
        }
        self.show_rows(&rows);
    }

    pub(super) fn show_rows(&self, rows: &[LiveRow]) {
        if !self.is_watched {
            return;
        }
        if !self.spinner.is_hidden() {
            let lines = rows.iter().map(|it| self.render(it));
            return self.spinner.set_prefix(String::from_iter(lines));
        }
        let mut printed = self.printed.lock().unwrap_or_else(PoisonError::into_inner);
        for row in rows {
            if !printed.contains(row) {
                // The finished result reports any error in writing.
                drop(io::stdout().write_all(self.render(row).as_bytes()));
                printed.push(row.clone());
            }
        }
    }

    fn render(&self, (word, text): &LiveRow) -> String {
        let (mut lead, mut lines) = (row_lead((word, Style::new())), String::new());
        for line in wrapped(&printable(text), self.columns - TEXT_COLUMN) {
            lines += &format!("{lead}{line}\n");
            lead = " ".repeat(TEXT_COLUMN);
        }
        lines
    }
}

impl Drop for LiveView {
    fn drop(&mut self) {
        self.spinner.finish_and_clear();
        if self.printed.get_mut().is_ok_and(|it| !it.is_empty()) {
            drop(writeln!(io::stdout()));
        }
    }
}
