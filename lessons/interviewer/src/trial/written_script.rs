//! Builds a script while executing it, so that later lines can depend on earlier responses.

use core::time::Duration;

use kvorum::blocking::Cluster;
use kvorum::script::{RunOptions, ScriptError, Session, Step};
use kvorum::sim::trace::TraceKeep;

/// The file name used in script error messages.
const FILE: &str = "trial.kv";

/// A simulator session that records each executed line, producing a script that can be replayed.
#[derive(Debug)]
pub(super) struct ScriptRecorder {
    session: Session,
    lines: Vec<String>,
    /// The 1-based number of the first line whose assertion failed, if any.
    pub(super) fell: Option<usize>,
}

impl ScriptRecorder {
    pub(super) fn new(keep: TraceKeep) -> Self {
        let options = RunOptions {
            keep,
            ..RunOptions::default()
        };
        Self {
            session: Session::new(&options),
            lines: Vec::new(),
            fell: None,
        }
    }

    /// Appends a comment line to the script.
    pub(super) fn add_comment(&mut self, comment: &str) {
        self.lines.push(format!("# {comment}"));
    }

    fn run_line(&mut self, line: &str) -> Result<Step, ScriptError> {
        let number = self.lines.len() + 1;
        let step = self.session.execute(FILE, number, line)?;
        // Only an assertion may fail. Any other failed line is invalid, and its output must not pass for a response.
        match step {
            Some(step) if step.ok || line.starts_with("expect ") || lacks_local_replica(&step) => {
                Ok(step)
            }
            step => Err(ScriptError {
                file: FILE.to_owned(),
                line: number,
                column: 1,
                message: format!(
                    "'{line}' failed: {:?}",
                    step.map(|step| (step.printed, step.detail))
                ),
            }),
        }
    }

    /// Runs and records a line whose output doesn't matter, such as a fault or a wait.
    pub(super) fn run_action(&mut self, line: &str) -> Result<(), ScriptError> {
        self.run_line(line)?;
        self.lines.push(line.to_owned());
        Ok(())
    }

    /// Sends a request without waiting for it. Returns the error if it can't be sent, because its node is down.
    pub(super) fn start_request(
        &mut self,
        label: &str,
        request: &str,
    ) -> Result<Option<String>, ScriptError> {
        let line = format!("start {label}: {request}");
        let printed = self.run_line(&line)?.printed;
        let error = printed.starts_with("error ").then_some(printed);
        self.lines.push(match &error {
            Some(error) => format!("{line} -> {error}"),
            None => line,
        });
        Ok(error)
    }

    /// Runs a request, records it with its actual response, and returns the response.
    pub(super) fn run_request(&mut self, line: &str) -> Result<String, ScriptError> {
        let step = self.run_line(line)?;
        self.lines.push(format!("{line} -> {}", step.printed));
        Ok(step.printed)
    }

    /// Runs a request and asserts `holds` on its response. If the assertion fails, records `right` as the expected
    /// response, so that a replay fails at this line.
    pub(super) fn assert_response(
        &mut self,
        line: &str,
        right: &str,
        holds: impl FnOnce(&str) -> bool,
    ) -> Result<String, ScriptError> {
        let step = self.run_line(line)?;
        let held = holds(&step.printed);
        let answer = if held { step.printed.as_str() } else { right };
        self.lines.push(format!("{line} -> {answer}"));
        if !held {
            self.fell.get_or_insert(self.lines.len());
        }
        Ok(step.printed)
    }

    /// Runs and records an `expect` line, and returns whether it passed.
    pub(super) fn run_expectation(&mut self, line: &str) -> Result<bool, ScriptError> {
        let step = self.run_line(line)?;
        self.lines.push(line.to_owned());
        if !step.ok {
            self.fell.get_or_insert(self.lines.len());
        }
        Ok(step.ok)
    }

    pub(super) fn cluster(&self) -> Option<&Cluster> {
        self.session.cluster()
    }

    /// Returns the latency of the last request.
    pub(super) fn last_latency(&self) -> Duration {
        self.cluster().and_then(Cluster::took).unwrap_or_default()
    }

    /// Returns the recorded script, which `kvorum run` can replay.
    pub(super) fn script(&self) -> String {
        let mut script = self.lines.join("\n");
        script.push('\n');
        script
    }
}

/// Returns whether a request was rejected because it has a zone-local consistency level, and the coordinator's zone has
/// no replica. The engine calls that an invalid argument, but here it is a consequence of the design.
fn lacks_local_replica(step: &Step) -> bool {
    let detail = step.detail.as_deref().unwrap_or_default();
    detail.contains("no replica of this key is in")
}
