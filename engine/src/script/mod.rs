//! The scenario language: one small language for the command line, the book's labs, the quiz's predict
//! questions, regression tests and shrunk failures.
//!
//! ```text
//! line    = [ label ":" ] command [ "->" expected ] [ "#" comment ]
//! command = verb { word } { name=value } [ "via" node ]
//! word    = bare | "quoted, with \\n \\" \\\\ \\xNN"
//! ```
//!
//! A line's result is printed as it would be written after `->`: `ok`, `milk`, `eggs, milk` (siblings,
//! sorted), `(nothing)`, `error unavailable`, a number, a list. Every line is checked before the first one
//! runs. What the verbs are, [`VERBS`] says.

mod command;
mod expected;
mod lease;
mod limits;
mod nearest;
mod printed;
mod replay;
mod send;
mod session;
mod syntax;
#[cfg(test)]
mod tests;
pub mod torture;
pub mod values;
mod variables;
mod verbs;

use std::borrow::Cow;
use std::sync::Arc;

use crate::base::limits::SCRIPT_BYTES_MAX;
use crate::base::mutant::Mutant;
use crate::base::stop::Stop;
use crate::base::text::plain;
use crate::blocking::Cluster;
use crate::draw::{SpacetimeOptions, spacetime_svg};
use crate::sim::OwnParts;
use crate::sim::trace::TraceKeep;

pub use command::set_cluster;
pub use nearest::nearest;
pub use replay::replay;
pub use session::Session;
pub use verbs::{VERBS, Verb};

/// What is wrong with a script, and where.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{file}:{line}:{column}: {message}")]
pub struct ScriptError {
    /// The file's name as given.
    pub file: String,
    /// Line, from 1.
    pub line: usize,
    /// Column in characters, from 1.
    pub column: usize,
    /// What stood there, what was expected, and the nearest word that would do.
    pub message: String,
}

/// A picture that a `show` line made.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Picture {
    /// What it shows, one line.
    pub title: String,
    /// A standalone SVG document.
    pub svg: String,
}

/// One executed line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    /// Line in the file, from 1.
    pub line: usize,
    /// The line as written, without its expectation and comment.
    pub source: String,
    /// The `label:` before it.
    pub label: Option<String>,
    /// What happened, as it would stand after `->`; may have several lines for `show`.
    pub printed: String,
    /// What stood after `->`.
    pub expected: Option<String>,
    /// False where `expected` differs from `printed`, or an `expect` failed.
    pub ok: bool,
    /// The error's text if the line gave an error, or the [note](Step::note) of a check that passed.
    pub detail: Option<String>,
    /// The picture of a `show` line.
    pub picture: Option<Picture>,
}

impl Step {
    /// What a check that printed `ok` has to add, such as the keys that it skipped. Show it beside the result: `ok`
    /// without a note means that everything was checked.
    #[must_use]
    pub fn note(&self) -> Option<&str> {
        self.detail.as_deref().filter(|_| self.printed == "ok")
    }

    /// Where it is not as it should be, in what.
    #[must_use]
    pub fn verdict(&self) -> String {
        match &self.expected {
            Some(expected) => format!("-> {expected}, but got {}", self.printed),
            None => self.printed.clone(),
        }
    }
}

/// A whole run.
#[derive(Debug)]
pub struct Report {
    /// The executed lines, in order.
    pub steps: Vec<Step>,
    /// The cluster as it stood at the end: trace, placement, pictures.
    pub cluster: Cluster,
}

impl Report {
    /// True when every expectation held.
    #[must_use]
    pub fn passed(&self) -> bool {
        self.steps.iter().all(|step| step.ok)
    }

    /// The hash of the trace: equal for equal runs, in every language.
    #[must_use]
    pub fn trace_hash(&self) -> String {
        self.cluster.trace_hash()
    }

    /// The space-time diagram of the run, a standalone SVG document.
    #[must_use]
    pub fn svg(&self) -> String {
        let options = SpacetimeOptions::default();
        if self.passed() {
            return spacetime_svg(self.cluster.trace(), &options);
        }
        let failed = self.steps.iter().filter(|step| !step.ok);
        let mut failed = failed.map(|step| (step.source.as_str(), step.verdict()));
        let mut next = failed.next();
        // Each at its line, so that it is found.
        let told = self.cluster.trace().retold(|note| {
            let (source, verdict) = next.take()?;
            if source != note {
                next = Some((source, verdict));
                return None;
            }
            next = failed.next();
            Some(format!("FAILED: {note} {verdict}"))
        });
        spacetime_svg(&told, &options)
    }
}

/// Settings of a run from outside the script.
#[derive(Clone, Debug, Default)]
pub struct RunOptions {
    /// Replaces the seed of the script's `cluster` line.
    pub seed: Option<u64>,
    /// What the trace keeps: all its events, for pictures, or its hash alone.
    pub keep: TraceKeep,
    /// Closes the run's cluster from another thread: the lines left then end with `error closed`.
    pub stop: Stop,
    /// Parts of the nodes that are not built in.
    pub parts: Option<Arc<dyn OwnParts>>,
    /// A planted bug that every cluster of the run has, whatever its line says.
    pub mutant: Option<Mutant>,
}

/// Parses and runs a script. A line whose expectation fails does not stop it: see [`Step::ok`].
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
/// [`ScriptError`] for a line that cannot be understood, before anything runs; and for one that waits for
/// a request, or uses a context, that no line before it made.
pub fn run(file: &str, text: &str, options: &RunOptions) -> Result<Report, ScriptError> {
    let text = check(file, text)?;
    let mut session = Session::new(options);
    let mut steps = Vec::new();
    for (number, line) in (1..).zip(text.lines()) {
        steps.extend(session.execute(file, number, line)?);
    }
    let cluster = session
        .into_cluster()
        .map_err(|error| syntax::SourcePlace { file, line: 1 }.error(1, error.to_string()))?;
    Ok(Report { steps, cluster })
}

/// Understands every line of a script and runs none. Returns the text as [`plain`] gives it: its lines are what
/// [`Session::execute`] takes one by one.
///
/// # Errors
/// [`ScriptError`] for the first line that cannot be understood, or a script over [`SCRIPT_BYTES_MAX`].
pub fn check<'a>(file: &str, text: &'a str) -> Result<Cow<'a, str>, ScriptError> {
    let place = |line| syntax::SourcePlace { file, line };
    let text = plain(text);
    if text.len() > SCRIPT_BYTES_MAX {
        let message = format!(
            "the script has {} bytes, the limit is {SCRIPT_BYTES_MAX}",
            text.len()
        );
        return Err(place(1).error(1, message));
    }
    for (number, line) in (1..).zip(text.lines()) {
        if let Some(line) = syntax::line(place(number), line)? {
            let instruction = command::command(place(number), &line)?;
            // A script may show what a refusal looks like, here or where it waits for the request.
            let shows_error = |expected: &String| expected.starts_with("error ");
            let is_meant = line.start.is_some() || line.expected.as_ref().is_some_and(shows_error);
            if !is_meant && let Err(error) = limits::check(&instruction) {
                return Err(place(number).error(line.verb.column, error.to_string()));
            }
        }
    }
    Ok(text)
}
