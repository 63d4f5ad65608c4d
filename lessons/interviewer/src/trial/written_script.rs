//! Builds a script while executing it, so that later lines can depend on earlier responses.

use core::time::Duration;

use kvorum::blocking::Cluster;
use kvorum::script::{RunOptions, ScriptError, Session, Step};
use kvorum::sim::trace::TraceKeep;

/// The file name used in script error messages.
const FILE: &str = "trial.kv";

/// A simulator session that records each executed line, producing a script that can be replayed.
#[derive(Debug)]
pub(super) struct WrittenScript {
    session: Session,
    lines: Vec<String>,
    /// The 1-based number of the first line whose assertion failed, if any.
    pub(super) fell: Option<usize>,
}

impl WrittenScript {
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
    pub(super) fn say(&mut self, comment: &str) {
        self.lines.push(format!("# {comment}"));
    }

    fn run(&mut self, line: &str) -> Result<Step, ScriptError> {
        let number = self.lines.len() + 1;
        let step = self.session.execute(FILE, number, line)?;
        step.ok_or_else(|| ScriptError {
            file: FILE.to_owned(),
            line: number,
            column: 1,
            message: format!("'{line}' is not a command"),
        })
    }

    /// Runs and records a line whose output doesn't matter, such as a fault or a wait.
    pub(super) fn act(&mut self, line: &str) -> Result<(), ScriptError> {
        self.run(line)?;
        self.lines.push(line.to_owned());
        Ok(())
    }

    /// Runs a request, records it with its actual response, and returns the response.
    pub(super) fn ask(&mut self, line: &str) -> Result<String, ScriptError> {
        let step = self.run(line)?;
        self.lines.push(format!("{line} -> {}", step.printed));
        Ok(step.printed)
    }

    /// Runs a request and asserts `holds` on its response. If the assertion fails, records `right` as the expected
    /// response, so that a replay fails at this line.
    pub(super) fn claim(
        &mut self,
        line: &str,
        right: &str,
        holds: impl FnOnce(&str) -> bool,
    ) -> Result<String, ScriptError> {
        let step = self.run(line)?;
        let held = holds(&step.printed);
        let answer = if held { step.printed.as_str() } else { right };
        self.lines.push(format!("{line} -> {answer}"));
        if !held {
            self.fell.get_or_insert(self.lines.len());
        }
        Ok(step.printed)
    }

    /// Runs and records an `expect` line, and returns whether it passed.
    pub(super) fn expect(&mut self, line: &str) -> Result<bool, ScriptError> {
        let step = self.run(line)?;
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
    pub(super) fn took(&self) -> Duration {
        self.cluster().and_then(Cluster::took).unwrap_or_default()
    }

    /// Returns the recorded script, which `kvorum run` can replay.
    pub(super) fn script(&self) -> String {
        let mut script = self.lines.join("\n");
        script.push('\n');
        script
    }
}
