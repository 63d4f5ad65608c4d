//! Checks that a value lasts as long as a scenario requires.

use core::time::Duration;

use kvorum::base::limits::RUN_SECONDS_MAX;
use kvorum::script::ScriptError;

use super::answer::{ReadAnswer, is_success};
use super::checks::{RunOutput, RunResult, run_check};
use super::client::WantedAnswer;
use super::data_checks::unacknowledged_output;
use super::finding::{ClaimFinding, ClaimStatus};
use super::fixture::{Client, DesignFixture};
use super::run_spec::RunSpec;
use super::setup::RunNeeds;
use crate::design::{Design, format_duration};
use crate::fault;
use crate::scenario::{ClientOperation, OperationKind};

/// How long before the required time, or after a shorter TTL, the value is read.
const MARGIN: Duration = Duration::from_secs(1);
/// How long a value without a TTL is watched. Nothing else in the store removes data by age.
const WATCH_WITHOUT_TTL: Duration = Duration::from_secs(60);
/// The longest time that is worth simulating.
const WAIT_MAX: Duration = Duration::from_secs(400 * 86_400);

/// Writes a value, waits and reads it back. `required` is `None` if values must last forever.
pub(crate) fn test_retention(design: &Design, required: Option<Duration>) -> ClaimFinding {
    let required = required.map_or(Duration::MAX, |it| it.saturating_sub(MARGIN));
    let ttl = fault::parse_duration(design.setting("ttl"));
    let wait = ttl
        .map_or(WATCH_WITHOUT_TTL, |it| it + MARGIN)
        .min(required);
    let Some(write) = design
        .scenario
        .first_write_operation()
        .filter(|_| wait <= WAIT_MAX)
    else {
        return ClaimFinding::untested(
            "The TTL is too long to simulate. Remove it if values must last.".to_owned(),
        );
    };
    let needs = RunNeeds {
        wait,
        ..RunNeeds::default()
    };
    let (design, quiet) = (design.with_store_only(), fault::built_in_fault("quiet"));
    let heading = format!(
        "A value is read {} after it was written.",
        format_duration(wait)
    );
    let summary = "One run tested this.";
    match run_check(
        &design,
        quiet,
        RunSpec::PLAIN,
        needs,
        &heading,
        &|fixture| write_then_read_after_wait(fixture, write, wait),
    ) {
        RunResult::Passed { run, .. } => {
            ClaimFinding::from_one_run(ClaimStatus::Held, summary, run)
        }
        RunResult::Failed(run) => ClaimFinding::from_one_run(ClaimStatus::Fell, summary, run),
        RunResult::Inconclusive(why) => ClaimFinding::untested(why),
        RunResult::Broken(error) => ClaimFinding::untested(format!(
            "The simulator couldn't finish the run. That is a bug in Kvorum: {error}"
        )),
    }
}

fn write_then_read_after_wait(
    fixture: &mut DesignFixture<'_>,
    write: &ClientOperation,
    wait: Duration,
) -> Result<RunOutput, ScriptError> {
    if !is_success(&fixture.run_operation(write, Client::Near, WantedAnswer::Any)?) {
        return Ok(unacknowledged_output(write));
    }
    let mut left = wait;
    while !left.is_zero() {
        let step = left.min(Duration::from_secs(RUN_SECONDS_MAX));
        fixture.wait(step)?;
        left -= step;
    }
    let word = match write.kind {
        OperationKind::Count => "1",
        _ => fixture.written_value(write, Client::Near),
    };
    let is_kept = |seen: &ReadAnswer| {
        seen.contains(word) || write.kind == OperationKind::Count && seen.counter_total() > 0
    };
    let seen = fixture.assert_on_all_replicas(word, is_kept)?;
    Ok(RunOutput::Tested(match is_kept(&seen) {
        true => format!("The value is still there after {}.", format_duration(wait)),
        false => format!(
            "After {}, a read returns '{}'. The TTL is too short.",
            format_duration(wait),
            seen.0
        ),
    }))
}
