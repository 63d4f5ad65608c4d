//! Tests a claim against the write that a retrying client abandons: it can still take effect after a later write.

use core::time::Duration;

use kvorum::script::ScriptError;

use super::answer::{ReadAnswer, is_success};
use super::checks::{RunOutput, RunResult, run_titled_check};
use super::client::WantedAnswer;
use super::data_checks::{WRITE_GAP, unacknowledged_output};
use super::fixture::{Client, DesignFixture};
use super::run_spec::{ContactNodeChoice, RunSpec};
use super::setup::RunNeeds;
use crate::design::{Claim, Design, format_duration};
use crate::scenario::{ClientOperation, OperationKind};

const TITLE: &str = "A node stalls, so a client abandons a write and retries it.";
/// The race sends up to this many requests while the node is stalled: two writes, and a read before each.
const STALLED_REQUESTS: u32 = 4;

/// Runs the race once. Returns no results if the clients don't retry, or the race can't affect the claim.
pub(super) fn run_retry_race(design: &Design, claim: &Claim) -> Vec<RunResult> {
    let scenario = design.scenario;
    let write = match claim {
        Claim::Kept(write) | Claim::Shows { write, .. } | Claim::CountsOnce(write) => {
            scenario.operation(write)
        }
        Claim::StaysDeleted => scenario.operation_of_kind(OperationKind::Delete),
        _ => None,
    };
    // An acquisition that arrives late finds the resource taken, so it changes nothing.
    let write = write.filter(|it| it.kind != OperationKind::Take);
    let policy = design.client_policy().filter(|it| it.retries > 0);
    let (Some(write), Some(policy)) = (write, policy) else {
        return Vec::new();
    };
    let stall = policy.request_time_max() * STALLED_REQUESTS;
    let needs = RunNeeds {
        deletes: write.kind == OperationKind::Delete,
        wait: stall,
        ..RunNeeds::default()
    };
    // The first client's node must not be the leader, or the retry would have to wait for an election.
    let run_spec = RunSpec {
        spots: [ContactNodeChoice::Peer, ContactNodeChoice::Victim],
        ..RunSpec::PLAIN
    };
    let check =
        |fixture: &mut DesignFixture<'_>| race_retry_with_later_write(fixture, claim, write, stall);
    vec![run_titled_check(
        design, claim, TITLE, run_spec, needs, &check,
    )]
}

fn race_retry_with_later_write(
    fixture: &mut DesignFixture<'_>,
    claim: &Claim,
    later: &ClientOperation,
    stall: Duration,
) -> Result<RunOutput, ScriptError> {
    let deletes = later.kind == OperationKind::Delete;
    let word = fixture.written_value(later, Client::Far);
    let (first, first_word) = match fixture
        .scenario()
        .first_write_operation()
        .filter(|_| deletes)
    {
        Some(write) => (write, word),
        None => (later, fixture.client_value(Client::Near)),
    };
    let begun = fixture.cluster().now();
    let pause = format!(
        "pause {} {}",
        fixture.contact_node(Client::Near),
        format_duration(stall)
    );
    fixture.play.run_action(&pause)?;
    if !is_success(&fixture.run_operation_with_value(
        first,
        first_word,
        Client::Near,
        WantedAnswer::Any,
    )?) {
        return Ok(unacknowledged_output(first));
    }
    fixture.wait(WRITE_GAP)?;
    let is_acknowledged = is_success(&fixture.run_operation_with_value(
        later,
        word,
        Client::Far,
        WantedAnswer::Any,
    )?);
    if !is_acknowledged || fixture.cluster().now().since(begun) >= stall {
        return Ok(unacknowledged_output(later));
    }
    fixture
        .play
        .add_comment("The node resumes, and executes the abandoned attempt.");
    fixture.wait(stall)?;
    fixture.wait_for_delivery()?;
    if fixture.may_have_expired(later, begun) {
        return Ok(RunOutput::Nothing(
            "The value's TTL ran out first.".to_owned(),
        ));
    }
    let holds = |seen: &ReadAnswer| match later.kind {
        OperationKind::Delete => !seen.contains(word),
        OperationKind::Count if matches!(claim, Claim::CountsOnce(_)) => seen.counter_total() <= 2,
        OperationKind::Count => seen.counter_total() >= 2,
        _ => seen.contains(word),
    };
    let expected = match later.kind {
        OperationKind::Delete => "(nothing)",
        OperationKind::Count => "2",
        _ => word,
    };
    let seen = fixture.assert_on_all_replicas(expected, |seen| seen.is_refused() || holds(seen))?;
    if seen.is_refused() {
        return Ok(RunOutput::Nothing("The last read failed.".to_owned()));
    }
    if holds(&seen) {
        return Ok(RunOutput::Tested(
            "The abandoned attempt did no harm.".to_owned(),
        ));
    }
    let advice = match fixture.design.setting("retries") {
        "token" => {
            "An idempotency key doesn't help here, because this store forgets it when the value is replaced."
        }
        _ => {
            "With retries = \"token\", both attempts carry one idempotency key, by which a store can recognize the second."
        }
    };
    Ok(RunOutput::Tested(format!(
        "Client {}'s abandoned {} took effect after its retry and after client {}'s {}, so a read returns '{}'. {advice}",
        fixture.client_name(Client::Near),
        first.name,
        fixture.client_name(Client::Far),
        later.name,
        seen.0,
    )))
}
