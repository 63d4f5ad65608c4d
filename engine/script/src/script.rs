//! The scenario scripting language, used by the command line, the book's labs, the quiz's prediction questions,
//! regression tests and minimized failures.
//!
//! ```text
//! line    = [ label ":" ] command [ "->" expected ] [ "#" comment ]
//! command = verb { word } { name=value } [ "via" node ]
//! node    = n1 | leader(key) | follower(key) | owner(key) | other(node,...) | label
//! word    = bare | "quoted, with \\n \\" \\\\ \\xNN"
//! ```
//!
//! A line's result is printed in the same form that follows `->`: `ok`, `milk`, `eggs, milk` (sorted siblings),
//! `(nothing)`, `error unavailable`, a number or a list. All lines are validated before the first one runs. [`VERBS`]
//! lists the available verbs.

pub use crate::{torture, values};

use std::borrow::Cow;
use std::sync::Arc;

use crate::base::limits::SCRIPT_BYTES_MAX;
use crate::base::mutant::Mutant;
use crate::base::stop::Stop;
use crate::base::text::normalize_text;
use crate::blocking::Cluster;
use crate::draw::{SpacetimeOptions, spacetime_svg};
use crate::sim::OwnParts;
use crate::sim::trace::TraceKeep;
use crate::{command, limits, nodes, syntax};

pub use crate::command::set_cluster;
pub use crate::mode::{ModeOverride, override_mode};
pub use crate::nearest::nearest;
pub use crate::replay::replay;
pub use crate::session::Session;
pub use crate::step_result::{CheckResult, StepResult, TypedStep};
pub use crate::verbs::{VERBS, Verb};

/// Items that only Kvorum's own crates use.
#[doc(hidden)]
pub mod internal {
    pub use crate::narration::{StepNarration, narrate_steps};
    pub use crate::outline::{LineAction, LineOutline, ServiceLine, outline_line};
}

/// An error in a script, with its location.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{file}:{line}:{column}: {message}")]
pub struct ScriptError {
    /// The script's file name, as passed by the caller.
    pub file: String,
    /// The line number, starting at 1.
    pub line: usize,
    /// The column number in characters, starting at 1.
    pub column: usize,
    /// A description of what was found and what was expected, with a spelling suggestion if there is one.
    pub message: String,
}

/// A diagram produced by a `show` command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Picture {
    /// A one-line title for the diagram.
    pub title: String,
    /// The diagram as a standalone SVG document.
    pub svg: String,
}

/// Starts each line of [`Step::detail`] that is a notice from the simulator.
pub(crate) const NOTICE_PREFIX: &str = "note: ";

/// One executed script line, as text. [`TypedStep`] adds its result as a value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    /// The line number in the script, starting at 1.
    pub line: usize,
    /// The command as written, without its label, expected result or comment.
    pub source: String,
    /// The line's `label:` prefix without the colon, if it has one.
    pub label: Option<String>,
    /// The line's output, in the form that would follow `->`. The output of `show` can span several lines.
    pub printed: String,
    /// The expected result written after `->`, if any.
    pub expected: Option<String>,
    /// Whether the line passed. This is false if `printed` doesn't match `expected`, or if an `expect` check failed
    /// or its result is unknown.
    pub ok: bool,
    /// The error's text if the line gave an error, followed by the line's [note](Step::note).
    pub detail: Option<String>,
    /// The diagram that the line produced, if it is a `show` command.
    pub picture: Option<Picture>,
}

impl Step {
    /// What a check that printed `ok` has to add, such as the keys that it skipped. Show it beside the result: `ok`
    /// without a note means that everything was checked.
    ///
    /// Any line also has a note if a node ignored a wrong clock or found damage in its store while the line ran.
    #[must_use]
    pub fn note(&self) -> Option<&str> {
        let detail = self.detail.as_deref()?;
        if self.printed == "ok" || detail.starts_with(NOTICE_PREFIX) {
            return Some(detail);
        }
        let line_break = detail.find(&format!("\n{NOTICE_PREFIX}"))?;
        Some(&detail[line_break + 1..])
    }

    /// Returns the line's label if later lines can use it as a node name, as after `old: leader cart`.
    #[must_use]
    pub fn node_label(&self) -> Option<&str> {
        let verb = self.source.split_whitespace().next()?;
        self.label
            .as_deref()
            .filter(|_| nodes::NAMING_VERBS.contains(&verb))
    }

    /// Describes how a failed step differed from its expected result.
    #[must_use]
    pub fn verdict(&self) -> String {
        match &self.expected {
            Some(expected) => format!("-> {expected}, but got {}", self.printed),
            None => self.printed.clone(),
        }
    }
}

/// The result of running a whole script.
#[derive(Debug)]
pub struct Report {
    /// The result of each executed line, in order.
    pub steps: Vec<Step>,
    /// The cluster in its final state, which gives access to the trace and the placement.
    pub cluster: Cluster,
}

impl Report {
    /// Returns true if every line of the script passed.
    #[must_use]
    pub fn passed(&self) -> bool {
        self.steps.iter().all(|step| step.ok)
    }

    /// Returns the hash of the run's trace. Identical runs have the same hash in every language binding.
    #[must_use]
    pub fn trace_hash(&self) -> String {
        self.cluster.trace_hash()
    }

    /// Renders the run's space-time diagram as a standalone SVG document.
    #[must_use]
    pub fn svg(&self) -> String {
        let options = SpacetimeOptions::default();
        if self.passed() {
            return spacetime_svg(self.cluster.trace(), &options);
        }
        let failed = self.steps.iter().filter(|step| !step.ok);
        let mut failed = failed.map(|step| (step.source.as_str(), step.verdict()));
        let mut next = failed.next();
        // Add each failure to the caption of its script line, so that it is easy to find in the diagram.
        let annotated = self.cluster.trace().with_rewritten_notes(|note| {
            let (source, verdict) = next.take()?;
            if source != note {
                next = Some((source, verdict));
                return None;
            }
            next = failed.next();
            Some(format!("FAILED: {note} {verdict}"))
        });
        spacetime_svg(&annotated, &options)
    }
}

/// Options that the caller of a script can set for a run.
#[derive(Clone, Debug, Default)]
pub struct RunOptions {
    /// A seed that overrides the one on the script's `cluster` line.
    pub seed: Option<u64>,
    /// Whether the trace keeps its events, which diagrams need, or only its hash.
    pub keep: TraceKeep,
    /// A handle that lets another thread stop the run. The remaining lines then fail with `error closed`.
    pub stop: Stop,
    /// Custom implementations that replace built-in node components.
    pub parts: Option<Arc<dyn OwnParts>>,
    /// A bug to inject into every cluster of the run, overriding the `cluster` line.
    pub mutant: Option<Mutant>,
}

/// Parses and runs a script. A failed expectation doesn't stop the run; it is recorded in [`Step::ok`].
///
/// ```
/// use kvorum::script::{RunOptions, run};
///
/// let report = run("demo.kv", "cluster nodes=3 seed=1\nput cart milk\nget cart -> milk", &RunOptions::default())?;
/// assert!(report.passed());
/// # Ok::<(), kvorum::script::ScriptError>(())
/// ```
///
/// # Errors
/// Returns [`ScriptError`] before running anything if a line can't be parsed. Also returns it if a line waits for a
/// request or uses a context that no earlier line created.
pub fn run(file: &str, text: &str, options: &RunOptions) -> Result<Report, ScriptError> {
    Ok(run_typed(file, text, options)?.0)
}

/// Like [`run`], and also returns the result of each of the report's steps as a value.
///
/// ```
/// use kvorum::check::CheckVerdict;
/// use kvorum::script::{RunOptions, run_typed};
///
/// let (_, results) = run_typed("demo.kv", "put cart milk\nget cart\nexpect sessions", &RunOptions::default())?;
/// assert_eq!(results[1].values(), ["milk"]);
/// assert_eq!(results[2].verdict(), Some(CheckVerdict::Unknown));
/// # Ok::<(), kvorum::script::ScriptError>(())
/// ```
///
/// # Errors
/// Same as [`run`].
pub fn run_typed(
    file: &str,
    text: &str,
    options: &RunOptions,
) -> Result<(Report, Vec<StepResult>), ScriptError> {
    let text = check(file, text)?;
    let mut session = Session::new(options);
    let (mut steps, mut results) = (Vec::new(), Vec::new());
    for (number, line) in (1..).zip(text.lines()) {
        if let Some(typed) = session.execute_typed(file, number, line)? {
            steps.push(typed.step);
            results.push(typed.result);
        }
    }
    let cluster = session
        .into_cluster()
        .map_err(|error| syntax::SourceLocation { file, line: 1 }.error(1, error.to_string()))?;
    Ok((Report { steps, cluster }, results))
}

/// Validates every line of a script without running it. Returns the text as normalized by [`normalize_text`],
/// ready to be passed line by line to [`Session::execute`].
///
/// # Errors
/// Returns [`ScriptError`] for the first invalid line, or if the script is larger than [`SCRIPT_BYTES_MAX`].
pub fn check<'a>(file: &str, text: &'a str) -> Result<Cow<'a, str>, ScriptError> {
    let place = |line| syntax::SourceLocation { file, line };
    let text = normalize_text(text);
    if text.len() > SCRIPT_BYTES_MAX {
        let message = format!(
            "the script has {} bytes, the limit is {SCRIPT_BYTES_MAX}",
            text.len()
        );
        return Err(place(1).error(1, message));
    }
    let mut labels = nodes::NodeLabels::default();
    for (number, line) in (1..).zip(text.lines()) {
        if let Some(line) = syntax::parse_line(place(number), line)? {
            let instruction =
                command::parse_instruction(place(number), &line, &nodes::LineNodes::new(&labels))?;
            if let command::Instruction::Cluster(_) = instruction {
                labels = nodes::NodeLabels::default();
            }
            if let Some(label) = command::node_label(&line) {
                let declared = labels.bind(label, None);
                declared.map_err(|error| place(number).error(1, error.to_string()))?;
            }
            // Skip the limit check if the script may be demonstrating the rejection, on this line or at a later `wait`.
            let shows_error = |expected: &String| expected.starts_with("error ");
            let is_meant = line.start.is_some() || line.expected.as_ref().is_some_and(shows_error);
            if !is_meant && let Err(error) = limits::check_limits(&instruction) {
                return Err(place(number).error(line.verb.column, error.to_string()));
            }
        }
    }
    Ok(text)
}
