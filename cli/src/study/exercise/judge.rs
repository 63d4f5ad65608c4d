//! `kvorum exercise judge`: checks a stream of Python solutions for `tests/mutation`.

use std::io::Write as _;
use std::sync::{Arc, Mutex};

use kvorum_course::exercise::{Harness, JudgeScope, Language, judge as first_failure};
use serde_json::json;

use super::{environment_error, find_exercise};
use crate::console::terminal::Terminal;
use crate::exit::{Exit, Stop};

/// One line of the input.
#[derive(serde::Deserialize)]
struct JudgeRequest {
    exercise: String,
    code: String,
    scope: JudgeScope,
    seed: u64,
}

/// Answers each line of JSON on standard input with the solution's first failure, or with `null` if it passes.
pub(super) fn judge_solutions_from_stdin(terminal: &mut Terminal) -> Result<Exit, Stop> {
    // Only Java stores files in the cache folder.
    let harness =
        Harness::start(Language::Python, &std::env::temp_dir()).map_err(environment_error)?;
    let harness = Arc::new(Mutex::new(harness));
    for line in std::io::stdin().lines() {
        let request: JudgeRequest = serde_json::from_str(&line?).map_err(|error| {
            Stop::Usage(format!(
                "expected a JSON object with exercise, code, scope and seed: {error}"
            ))
        })?;
        let exercise = find_exercise(&request.exercise)?;
        let (code, scope, seed) = (&request.code, request.scope, request.seed);
        let failure =
            first_failure(exercise, &harness, code, scope, seed).map_err(environment_error)?;
        let answer = failure.map(|failure| {
            let report = [vec![failure.headline()], failure.details()].concat();
            json!({ "test": failure.test, "report": report, "program": failure.program })
        });
        writeln!(terminal, "{}", json!(answer))?;
        terminal.finish()?;
    }
    Ok(Exit::Done)
}
