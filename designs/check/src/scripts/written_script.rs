//! Builds a script while executing it, so that later lines can depend on earlier responses.

use core::time::Duration;

use kvorum::blocking::Cluster;
use kvorum::check::CheckVerdict;
use kvorum::node::Level;
use kvorum::node::level::Need;
use kvorum::script::{RunOptions, ScriptError, Session, StepResult};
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

    fn run_line(&mut self, line: &str) -> Result<StepResult, ScriptError> {
        let number = self.lines.len() + 1;
        let step = self.session.execute_typed(FILE, number, line)?;
        // Only an assertion may fail. Any other failed line is invalid, and its output must not pass for a response.
        match step {
            Some(it)
                if it.step.ok
                    || line.starts_with("expect ")
                    || self.lacks_local_replica(&it.result) =>
            {
                Ok(it.result)
            }
            step => Err(ScriptError {
                file: FILE.to_owned(),
                line: number,
                column: 1,
                message: format!("'{line}' failed: {:?}", step.map(|it| it.result)),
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
    ) -> Result<Option<StepResult>, ScriptError> {
        let line = format!("start {label}: {request}");
        let error = Some(self.run_line(&line)?).filter(|it| it.error_code().is_some());
        self.lines.push(match &error {
            Some(error) => format!("{line} -> {error}"),
            None => line,
        });
        Ok(error)
    }

    /// Runs a request, records it with its actual response, and returns the response.
    pub(super) fn run_request(&mut self, line: &str) -> Result<StepResult, ScriptError> {
        let result = self.run_line(line)?;
        self.lines.push(format!("{line} -> {result}"));
        Ok(result)
    }

    /// Runs a request and asserts `holds` on its response. If the assertion fails, records `right` as the expected
    /// response, so that a replay fails at this line.
    pub(super) fn assert_response(
        &mut self,
        line: &str,
        right: &str,
        holds: impl FnOnce(&StepResult) -> bool,
    ) -> Result<StepResult, ScriptError> {
        let result = self.run_line(line)?;
        let held = holds(&result);
        let answer = if held { &result.to_string() } else { right };
        self.lines.push(format!("{line} -> {answer}"));
        if !held {
            self.fell.get_or_insert(self.lines.len());
        }
        Ok(result)
    }

    /// Runs and records an `expect` line. Only a violation counts as a failed assertion.
    pub(super) fn run_expectation(&mut self, line: &str) -> Result<StepResult, ScriptError> {
        let result = self.run_line(line)?;
        self.lines.push(match result.verdict() {
            Some(CheckVerdict::Unknown) => format!("{line} -> unknown"),
            _ => line.to_owned(),
        });
        if result.verdict() == Some(CheckVerdict::Fails) {
            self.fell.get_or_insert(self.lines.len());
        }
        Ok(result)
    }

    /// Returns whether a request was rejected because it has a zone-local consistency level, and the coordinator's zone
    /// has no replica. The engine calls that an invalid argument, but here it is a consequence of the design.
    fn lacks_local_replica(&self, result: &StepResult) -> bool {
        let (StepResult::Error(error), Some(cluster)) = (result, self.session.cluster()) else {
            return false;
        };
        // The error has no code of its own, so compare it with the one that the engine returns for an empty zone.
        let mut zones = cluster
            .topology()
            .current_and_joining_members()
            .map(|it| it.zone);
        zones.any(|zone| {
            Need::of(Level::LocalOne, &[], |_| zone, zone).is_err_and(|it| it == *error)
        })
    }

    pub(super) fn cluster(&self) -> &Cluster {
        let cluster = self.session.cluster();
        cluster.expect("the first line creates the cluster")
    }

    /// Returns the latency of the last request.
    pub(super) fn last_latency(&self) -> Duration {
        self.cluster().took().unwrap_or_default()
    }

    pub(super) fn line_count(&self) -> usize {
        self.lines.len()
    }

    /// Returns the recorded script, which `kvorum run` can replay.
    pub(super) fn script(&self) -> String {
        let mut script = self.lines.join("\n");
        script.push('\n');
        script
    }
}

#[cfg(test)]
mod tests {
    use super::super::answer::{is_success, items, sibling_count};
    use super::*;

    fn recorder(lines: &[&str]) -> ScriptRecorder {
        let mut play = ScriptRecorder::new(TraceKeep::Nothing);
        lines.iter().for_each(|line| play.run_action(line).unwrap());
        play
    }

    #[test]
    fn an_unknown_check_is_not_a_counterexample() {
        let mut play = recorder(&["put k a", "put k b", "get k"]);
        play.run_expectation("expect sessions").unwrap();
        assert_eq!(play.fell, None);
        play.run_expectation("expect linearizable").unwrap();
        assert_eq!(play.fell, Some(5));
    }

    #[test]
    fn a_value_that_looks_like_output_is_still_a_value() {
        let mut play = recorder(&["put k \"error x=1|2\""]);
        let seen = play.run_request("scan").unwrap();
        assert_eq!(items(&seen), ["error x=1|2"]);
        assert_eq!(sibling_count(&seen), 1);
    }

    #[test]
    fn a_zone_without_a_replica_is_a_response_but_an_invalid_request_is_not() {
        let mut play = recorder(&["cluster zones=5 replication=2 read=1 write=1 seed=7"]);
        for line in [
            "put cart milk write=local_one via n1",
            "get cart read=local_quorum via n1",
        ] {
            assert!(!is_success(&play.run_request(line).unwrap()));
        }
        assert!(play.run_request("put cart milk write=4").is_err());
    }
}
