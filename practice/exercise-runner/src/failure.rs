//! The report that a learner sees when a check fails: the source line, a minimal failing case, the expected result and
//! an explanation.

use serde_json::Value as Json;

use super::form::Layer;
use super::harness::CALL_SECONDS_MAX;

/// The maximum number of lines of the learner's output to show.
const PRINTED_LINES_MAX: usize = 10;
/// The maximum number of characters to show from each line of the learner's output.
const PRINTED_CHARS_MAX: usize = 400;
/// The width of a failure report, in columns.
const COLUMNS_MAX: usize = 80;
/// The maximum number of lines to show for an expected or actual result.
const ANSWER_LINES_MAX: usize = 4;

/// The file name of a failed run's diagram, which is written to the exercise's folder.
pub(super) const PICTURE: &str = "failure.svg";

/// The first failed test of a check, shrunk to a minimal case.
#[derive(Clone, Debug, PartialEq)]
pub struct Failure {
    /// The test layer that found the failure.
    pub layer: Layer,
    /// The name of the failed test, which states the expected behavior.
    pub test: String,
    /// The name of the learner's file.
    pub file: String,
    /// The most relevant line number in `file`, if known.
    pub line: Option<u32>,
    /// The method that was called last. It is empty if no single method is at fault.
    pub method: String,
    /// The kind of failure and its details.
    pub happened: Happened,
    /// Python or Java code that reproduces the failure, one line per element.
    pub program: Vec<String>,
    /// The cluster run that reproduces the failure, if a cluster test found it.
    pub run: Option<Run>,
    /// The captured output of the learner's code.
    pub printed: String,
    /// The number of output lines that were dropped from `printed`.
    pub more: u64,
}

/// The ways in which the learner's code can fail a test.
#[derive(Clone, Debug, PartialEq)]
pub enum Happened {
    /// The file failed to compile or load. Holds the error message.
    NotLoaded(String),
    /// A call returned the wrong result.
    Wrong {
        /// The actual result. It is empty if the method returns nothing, and the checks judged its effect.
        got: String,
        /// The expected result, if only one result is correct.
        expected: Option<String>,
        /// An explanation of why the result is wrong.
        why: String,
    },
    /// A call threw an exception.
    Raised {
        /// The exception's type and message.
        text: String,
        /// The stack frames in the learner's code, each with its source line.
        frames: Vec<(Frame, String)>,
    },
    /// A call timed out.
    Stuck,
    /// The learner's process exited. Holds a description of how it exited.
    Gone(String),
    /// A cluster running the learner's code violated a guarantee. Holds a description of the violation.
    Broken(String),
    /// The calls slowed down too much as the object grew. Holds the measurements and advice.
    TooSlow(String),
    /// Calls from several threads went wrong. The failure's `program` holds their history.
    Race {
        /// What went wrong, as a phrase.
        summary: String,
        /// An explanation, with advice.
        why: String,
    },
}

/// A failed cluster run, shrunk to a minimal script.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Run {
    /// The lines of the scenario script. The last line is the one that fails.
    pub script: Vec<String>,
    /// The lines of a text diagram of the run's last events.
    pub events: Vec<String>,
    /// An SVG diagram of the whole run.
    pub picture: String,
    /// The path at which the SVG is saved, relative to the parent of the `kvorum-exercises` folder. It is empty if
    /// the SVG isn't saved.
    pub kept: String,
}

/// A stack frame in the learner's code.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Frame {
    /// The file's name.
    pub file: String,
    /// The 1-based line number.
    pub line: u32,
    /// The function's name.
    pub function: String,
}

impl Frame {
    /// Parses a frame from the harness's JSON format, `[file, line, function]`.
    pub(super) fn from_json(frame: &Json) -> Option<Self> {
        Some(Self {
            file: frame[0].as_str()?.to_owned(),
            line: frame[1].as_u64()?.try_into().ok()?,
            function: frame[2].as_str()?.to_owned(),
        })
    }
}

impl Failure {
    /// Returns the first line of the report, which gives the location and a summary of the failure.
    #[must_use]
    pub fn headline(&self) -> String {
        let place = match self.line {
            Some(line) => format!("{}:{line}", self.file),
            None => self.file.clone(),
        };
        let method = &self.method;
        let what = match &self.happened {
            Happened::NotLoaded(words) => return words.clone(),
            Happened::Wrong { .. } if method.is_empty() => "your code fails a check".to_owned(),
            Happened::Wrong { got, .. } if got.is_empty() => {
                format!("the state after {method} is wrong")
            }
            Happened::Wrong { .. } => format!("{method} returned the wrong result"),
            Happened::Raised { text, .. } if self.file.ends_with(".java") => {
                format!("{method} threw {text}")
            }
            Happened::Raised { text, .. } => format!("{method} raised {text}"),
            Happened::Stuck => format!("{method} did not finish within {CALL_SECONDS_MAX} s"),
            Happened::TooSlow(_) => format!("{method} is too slow on large inputs"),
            Happened::Race { summary, .. } => summary.clone(),
            Happened::Gone(how) => format!("{method} terminated the process ({how})"),
            Happened::Broken(_) => "a cluster running your code violated a guarantee".to_owned(),
        };
        format!("{place}  {what}")
    }

    /// Returns the headline and the explanation as one paragraph.
    pub(crate) fn summary(&self) -> String {
        match &self.happened {
            Happened::Broken(why) => why.clone(),
            Happened::Wrong { why, .. } => format!("{}. {why}", self.headline()),
            _ => self.headline(),
        }
    }

    /// Returns the lines of the report after the headline. Indented lines are preformatted, and the caller may wrap the
    /// others.
    #[must_use]
    pub fn details(&self) -> Vec<String> {
        let mut lines = Vec::new();
        if let Happened::NotLoaded(_) = self.happened {
            return lines;
        }
        if let Happened::Raised { frames, .. } = &self.happened {
            for (frame, source) in frames {
                let line = format!("  {}:{} | {source}", frame.file, frame.line);
                lines.push(truncate(&line, COLUMNS_MAX));
            }
        }
        if !self.program.is_empty() {
            lines.push(String::new());
            lines.extend(self.program.iter().map(|line| format!("    {line}")));
        }
        if let Happened::Wrong { got, expected, why } = &self.happened {
            lines.push(String::new());
            let differ = expected
                .as_ref()
                .map_or(0, |expected| first_difference_index(expected, got));
            if let Some(expected) = expected {
                lines.extend(format_labeled_result("  expected ", expected, differ));
            }
            lines.extend(format_labeled_result("  got      ", got, differ));
            lines.push(why.clone());
        }
        if let Happened::TooSlow(why) | Happened::Race { why, .. } = &self.happened {
            lines.extend([String::new(), why.clone()]);
        }
        if let Some(run) = &self.run {
            lines.extend([
                String::new(),
                "  This script reproduces the failure:".to_owned(),
            ]);
            lines.extend(run.script.iter().map(|line| format!("    {line}")));
            if let Happened::Broken(why) = &self.happened {
                lines.extend([String::new(), why.clone()]);
            }
            lines.extend([String::new(), "  The last events of the run:".to_owned()]);
            lines.extend(run.events.iter().map(|line| format!("  {line}")));
            lines.extend((!run.kept.is_empty()).then(|| format!("  Full run: {}", run.kept)));
        }
        lines.extend(self.format_output());
        lines
    }

    /// Formats the output of the learner's code, truncating it if it is long.
    fn format_output(&self) -> Vec<String> {
        let printed: Vec<&str> = self.printed.lines().collect();
        if printed.is_empty() {
            return Vec::new();
        }
        let shown = printed.iter().take(PRINTED_LINES_MAX);
        let mut lines = vec![String::new(), "  Your code printed:".to_owned()];
        lines.extend(shown.map(|line| format!("    {}", truncate(line, PRINTED_CHARS_MAX))));
        let left = printed.len().saturating_sub(PRINTED_LINES_MAX) as u64 + self.more;
        if left > 0 {
            lines.push(format!("    ... and {left} more lines"));
        }
        lines
    }
}

/// Truncates `text` to `chars_max` characters, including a trailing ellipsis.
pub(super) fn truncate(text: &str, chars_max: usize) -> String {
    const MORE: &str = " ...";
    match text.chars().count() > chars_max {
        true => text
            .chars()
            .take(chars_max - MORE.len())
            .chain(MORE.chars())
            .collect(),
        false => text.to_owned(),
    }
}

/// Returns the index of the first character at which two strings differ.
fn first_difference_index(one: &str, other: &str) -> usize {
    let both = one.chars().zip(other.chars());
    both.take_while(|(a, b)| a == b).count()
}

/// Formats a result after `label`, wrapped at spaces. For a long result, shows only the part around the character index
/// `place`.
fn format_labeled_result(label: &str, answer: &str, place: usize) -> Vec<String> {
    const GAP: &str = "... ";
    let columns = COLUMNS_MAX - label.len();
    let chars: Vec<char> = answer.chars().collect();
    // Allow one line of slack, because wrapping at spaces leaves lines partly empty.
    let room = (ANSWER_LINES_MAX - 1) * columns;
    let begin = match chars.len() > room {
        // Start one line before `place`, to give some context.
        true => place.saturating_sub(columns).min(chars.len() - room),
        false => 0,
    };
    let mut left = &chars[begin..];
    let mut lines = Vec::new();
    let mut line = if begin > 0 {
        GAP.to_owned()
    } else {
        String::new()
    };
    while lines.len() < ANSWER_LINES_MAX && !left.is_empty() {
        let room = columns - line.len();
        let is_last = lines.len() + 1 == ANSWER_LINES_MAX;
        let take = match left.len() > room {
            false => left.len(),
            true => {
                let room = if is_last { room - GAP.len() } else { room };
                let space = left[..room].iter().rposition(|c| *c == ' ');
                space.map_or(room, |space| space + 1)
            }
        };
        line.extend(&left[..take]);
        left = &left[take..];
        if is_last && !left.is_empty() {
            line = format!("{} ...", line.trim_end());
        }
        let margin = if lines.is_empty() { label } else { "" };
        lines.push(format!("{margin:<0$}{1}", label.len(), line.trim_end()));
        line = String::new();
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cluster_failure_shows_its_script_last_events_and_diagram_path() {
        let failure = Failure {
            layer: Layer::Cluster,
            test: "A cluster keeps its promises".to_owned(),
            file: "ring.py".to_owned(),
            line: None,
            method: String::new(),
            happened: Happened::Broken("A write is lost.".to_owned()),
            program: Vec::new(),
            run: Some(Run {
                script: vec!["put k1 v1".to_owned(), "expect no-lost-writes".to_owned()],
                events: vec!["n1  n2".to_owned()],
                picture: "<svg/>".to_owned(),
                kept: "kvorum-exercises/2.1-ring/failure.svg".to_owned(),
            }),
            printed: String::new(),
            more: 0,
        };
        assert_eq!(
            failure.headline(),
            "ring.py  a cluster running your code violated a guarantee"
        );
        let report = "
  This script reproduces the failure:
    put k1 v1
    expect no-lost-writes

A write is lost.

  The last events of the run:
  n1  n2
  Full run: kvorum-exercises/2.1-ring/failure.svg";
        assert_eq!(failure.details().join("\n"), report);
    }

    #[test]
    fn long_answers_fit_and_show_where_they_differ() {
        let nodes = |odd: usize| -> String {
            let names = (0..200).map(|at| format!("\"n{}\"", if at == odd { 7 } else { at % 5 }));
            format!("[{}]", names.collect::<Vec<_>>().join(", "))
        };
        let (expected, long) = (nodes(150), "x".repeat(300));
        for (got, shown) in [(&nodes(200), "\"n4\", \"n0\", \"n1\""), (&long, "xxx")] {
            let place = first_difference_index(&expected, got);
            for (answer, mark) in [(&expected, "\"n"), (got, shown)] {
                let lines = format_labeled_result("  expected ", answer, place);
                assert!(lines.len() <= ANSWER_LINES_MAX, "{lines:#?}");
                let fits = |line: &String| line.chars().count() <= COLUMNS_MAX;
                assert!(lines.iter().all(fits), "{lines:#?}");
                assert!(lines.concat().contains(mark), "{lines:#?}");
            }
        }
        let place = first_difference_index(&expected, &nodes(200));
        assert!(
            format_labeled_result("  expected ", &expected, place)
                .concat()
                .contains("n7")
        );
        assert_eq!(
            format_labeled_result("  got      ", "[1, 2]", 1),
            ["  got      [1, 2]"]
        );
    }
}
