//! The linter's report, which can be serialized as JSON or rendered as text.

use std::fmt::Write as _;
use std::ops::RangeInclusive;

use serde::Serialize;
use textwrap::{Options, wrap};

use crate::bank::{Bank, Question};
use crate::lesson::LESSON_COUNT;

/// The number of characters quoted from a question's text to identify it in the report.
const STEM_CHARS: usize = 48;
/// The widths of the name and value columns in the statistics table, in characters.
const NAME_COLUMNS: usize = 42;
const VALUE_COLUMNS: usize = 16;

/// The findings and statistics from linting a question bank.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct LintReport {
    /// Whether the bank covers every lesson. Limits on counts and percentages are enforced only if it does.
    pub whole: bool,
    /// Whether spelling was checked, which requires the `spelling` feature.
    pub spelling: bool,
    /// The problems to fix.
    pub findings: Vec<Finding>,
    /// Statistics about the bank, each with its limit.
    pub figures: Vec<BankFigure>,
}

/// One violation of a lint rule.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Finding {
    /// The name of the violated rule.
    pub rule: &'static str,
    /// The id of the question, poll or misconception. It is empty for a finding about the whole bank.
    pub id: String,
    /// The beginning of the entry's text, to help identify it.
    pub stem: String,
    /// What is wrong, and what was expected.
    pub message: String,
}

/// A statistic about the bank, such as a count or a percentage, with its limit.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct BankFigure {
    /// The name of the statistic.
    pub name: String,
    /// The actual value, formatted for display.
    pub value: String,
    /// The allowed range, formatted for display.
    pub limit: String,
    /// Whether the value is within the limit.
    pub holds: bool,
    /// Short descriptions of the entries that count against the limit, if they can be identified.
    pub against: Vec<String>,
}

impl BankFigure {
    /// Creates a statistic for a count that must be at least `min`.
    pub(super) fn from_count(name: impl Into<String>, count: usize, min: usize) -> Self {
        Self {
            name: name.into(),
            value: count.to_string(),
            limit: format!("at least {min}"),
            holds: count >= min,
            against: Vec::new(),
        }
    }

    /// Creates a statistic for `part` as a percentage of `whole`, with `limits` in percent. Zero out of zero counts as
    /// 0%.
    pub(super) fn from_fraction(
        name: impl Into<String>,
        part: usize,
        whole: usize,
        limits: RangeInclusive<f64>,
    ) -> Self {
        let share = 100.0 * part as f64 / whole.max(1) as f64;
        let holds = limits.contains(&share);
        Self {
            name: name.into(),
            value: format!("{share:.0}% ({part} of {whole})"),
            limit: match limits.into_inner() {
                (0.0, most) => format!("at most {most}%"),
                (least, 100.0) => format!("at least {least}%"),
                (least, most) => format!("{least} to {most}%"),
            },
            holds,
            against: Vec::new(),
        }
    }

    /// Attaches the list of questions that count against the limit.
    pub(super) fn with_offenders(self, against: Vec<String>) -> Self {
        Self { against, ..self }
    }
}

impl LintReport {
    /// Creates an empty report for `bank`.
    pub(super) fn for_bank(bank: &Bank) -> Self {
        Self {
            whole: bank.lessons().range(..=LESSON_COUNT).count() == usize::from(LESSON_COUNT),
            spelling: cfg!(any(test, feature = "spelling")),
            findings: Vec::new(),
            figures: Vec::new(),
        }
    }

    /// Returns whether the report has no findings.
    #[must_use]
    pub fn is_clean(&self) -> bool {
        self.findings.is_empty()
    }

    pub(super) fn add_question_finding(
        &mut self,
        question: &Question,
        rule: &'static str,
        message: impl Into<String>,
    ) {
        self.add_finding(rule, question.id, &question.stem, message);
    }

    pub(super) fn add_finding(
        &mut self,
        rule: &'static str,
        id: impl ToString,
        text: &str,
        message: impl Into<String>,
    ) {
        self.findings.push(Finding {
            rule,
            id: id.to_string(),
            stem: truncate_stem(text),
            message: message.into(),
        });
    }

    pub(super) fn add_bank_finding(&mut self, rule: &'static str, message: impl Into<String>) {
        self.add_finding(rule, "", "", message);
    }

    /// Adds a statistic to the report. If it is outside its limit and the bank covers every lesson, also adds a
    /// finding.
    pub(super) fn add_statistic(&mut self, rule: &'static str, figure: BankFigure) {
        if self.whole && !figure.holds {
            let BankFigure {
                name, value, limit, ..
            } = &figure;
            let mut message = format!("{name}: {value}, expected {limit}");
            for stem in &figure.against {
                message.push_str("; ");
                message.push_str(stem);
            }
            self.add_bank_finding(rule, message);
        }
        self.figures.push(figure);
    }

    /// Renders the statistics table followed by the findings, wrapped to `width` columns.
    #[must_use]
    pub fn render(&self, width: usize) -> String {
        let mut text = String::new();
        for figure in &self.figures {
            self.render_statistic(figure, width, &mut text);
        }
        if !self.whole {
            text.push('\n');
            let draft = "This bank is a draft: some lessons have no questions, so the limits above are not enforced.";
            push_paragraph(&mut text, width, "", draft);
        }
        if !self.spelling {
            text.push('\n');
            let unchecked =
                "Spelling was not checked: this build lacks the cargo feature \"spelling\".";
            push_paragraph(&mut text, width, "", unchecked);
        }
        for finding in &self.findings {
            let Finding {
                rule,
                id,
                stem,
                message,
            } = finding;
            text.push('\n');
            let short = id.get(..8).filter(|_| id.len() == 36).unwrap_or(id);
            let head = [*rule, short, stem];
            let head: Vec<&str> = head.into_iter().filter(|part| !part.is_empty()).collect();
            push_paragraph(&mut text, width, "", &head.join("  "));
            push_paragraph(&mut text, width, "    ", message);
        }
        let count = match self.findings.len() {
            0 => "No findings.".to_owned(),
            1 => "1 finding.".to_owned(),
            count => format!("{count} findings."),
        };
        text.push('\n');
        push_paragraph(&mut text, width, "", &count);
        text
    }

    fn render_statistic(&self, figure: &BankFigure, width: usize, text: &mut String) {
        let BankFigure {
            name,
            value,
            limit,
            holds,
            against,
        } = figure;
        let mark = if *holds { ' ' } else { '!' };
        let row = format!("{mark} {name:<NAME_COLUMNS$} {value:>VALUE_COLUMNS$}  {limit}");
        if row.chars().count() <= width {
            let _ = writeln!(text, "{}", row.trim_end());
        } else {
            push_paragraph(
                text,
                width,
                "  ",
                &format!("{mark} {name}: {value}, {limit}"),
            );
        }
        if !holds {
            for stem in against {
                push_paragraph(text, width, "      ", stem);
            }
        }
    }
}

/// Truncates `text` to `STEM_CHARS` characters, adding an ellipsis if it was longer.
pub(super) fn truncate_stem(text: &str) -> String {
    match text.char_indices().nth(STEM_CHARS) {
        Some((end, _)) => format!("{}...", &text[..end]),
        None => text.to_owned(),
    }
}

fn push_paragraph(text: &mut String, width: usize, indent: &str, words: &str) {
    let options = Options::new(width)
        .initial_indent(indent)
        .subsequent_indent(indent);
    for line in wrap(words, options) {
        text.push_str(line.trim_end());
        text.push('\n');
    }
}
