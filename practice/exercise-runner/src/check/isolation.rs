//! Detects failures that depend on state from earlier test cases.
//!
//! All cases run in one process, so a class attribute or a static field carries data from one case into the next. The
//! calls in the report would then not explain their result.

use super::{CheckAudience, CheckRunner, FailedCase, FailureCause, Judge, lock_harness};
use crate::error::ExerciseError;
use crate::failure::{Failure, Happened};
use crate::form::Layer;
use crate::harness::Raised;

/// The lines are short enough to be shown as comments.
const EXPLANATION: &str = "\
These calls pass when they run alone, so an earlier test probably left
data behind. Look for state that is shared between objects, such as
{{a class attribute, a global variable or a mutable default argument|a static field}}.
If there is none, check whether your code uses randomness or the clock.";

/// Runs a failing case again on freshly loaded code, and reports that run. If it passes, reports the original failure
/// and explains the difference.
pub(super) fn rerun_failure_in_isolation(
    runner: &CheckRunner<'_>,
    layer: Layer,
    test: &str,
    miss: FailedCase,
    judge: Judge<'_>,
) -> Result<Failure, ExerciseError> {
    let is_shown = matches!(
        runner.reader,
        CheckAudience::Learner | CheckAudience::Author
    );
    let is_first_case = layer == Layer::Examples && runner.tests.len() == 1;
    let has_finished = matches!(
        miss.what,
        FailureCause::Wrong(..) | FailureCause::Raised(Raised::Exception { .. })
    );
    if !is_shown
        || is_first_case
        || !has_finished
        || lock_harness(runner.harness).reload()?.answer.is_err()
    {
        return Ok(runner.save_case_and_build_failure(layer, test, miss));
    }
    if let Some(alone) = runner.run_case(&miss.steps, judge)? {
        return Ok(runner.save_case_and_build_failure(layer, test, alone));
    }
    let mut failure = runner.save_case_and_build_failure(layer, test, miss);
    let explanation = runner.language.adapt_text(EXPLANATION);
    match &mut failure.happened {
        Happened::Wrong { why, .. } => *why = format!("{why} {}", explanation.replace('\n', " ")),
        _ => {
            let comments = explanation.lines().map(|line| runner.format_comment(line));
            failure.program.extend(comments);
        }
    }
    Ok(failure)
}
