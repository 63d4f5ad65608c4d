//! Checks that a value lasts as long as a scenario requires.

use core::time::Duration;

use kvorum::base::limits::RUN_SECONDS_MAX;
use kvorum::script::{ScriptError, StepResult};
use kvorum_design::{GraphOperation, OperationEffect};

use super::answer::{counter_total, has_item, is_success};
use super::checks::RunOutput;
use super::client::WantedAnswer;
use super::data_checks::unacknowledged_output;
use super::fault::format_duration;
use super::fixture::{Client, DesignFixture};
use super::store::ScriptedStore;

/// How long before the required time, or after a shorter TTL, the value is read.
const MARGIN: Duration = Duration::from_secs(1);
/// How long a value without a TTL is watched. Nothing else in the store removes data by age.
const WATCH_WITHOUT_TTL: Duration = Duration::from_secs(60);
/// The longest time that is worth simulating.
const WAIT_MAX: Duration = Duration::from_secs(400 * 86_400);

/// Returns how long to wait to see whether a value lasts for `required` seconds, which may be infinite.
pub(super) fn time_to_wait(store: &ScriptedStore<'_>, required: f64) -> Duration {
    let [required, ttl] =
        [required, store.options.ttl].map(|it| Duration::try_from_secs_f64(it).ok());
    ttl.map_or(WATCH_WITHOUT_TTL, |it| it + MARGIN)
        .min(required.map_or(Duration::MAX, |it| it.saturating_sub(MARGIN)))
}

pub(super) fn write_then_read_after_wait(
    fixture: &mut DesignFixture<'_>,
    write: &GraphOperation,
    wait: Duration,
) -> Result<RunOutput, ScriptError> {
    if wait > WAIT_MAX {
        return Ok(RunOutput::Nothing(
            "The TTL is too long to simulate. Remove it if values must last.".to_owned(),
        ));
    }
    if !is_success(&fixture.run_operation(write, Client::Near, WantedAnswer::Any)?) {
        return Ok(unacknowledged_output(write));
    }
    let mut left = wait;
    while !left.is_zero() {
        let step = left.min(Duration::from_secs(RUN_SECONDS_MAX));
        fixture.wait(step)?;
        left -= step;
    }
    let word = match write.effect {
        OperationEffect::Count => "1",
        _ => fixture.written_value(write, Client::Near),
    };
    let is_kept = |seen: &StepResult| {
        has_item(seen, word) || write.effect == OperationEffect::Count && counter_total(seen) > 0
    };
    let seen = fixture.assert_on_all_replicas(word, is_kept)?;
    Ok(RunOutput::Tested(match is_kept(&seen) {
        true => format!("The value is still there after {}.", format_duration(wait)),
        false => format!(
            "After {}, a read returns '{seen}'. The TTL is too short.",
            format_duration(wait)
        ),
    }))
}
