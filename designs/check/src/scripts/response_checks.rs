//! Checks for claims about responses: availability, mutual exclusion and latency.

use core::time::Duration;

use kvorum::Code;
use kvorum::base::time::Pretty;
use kvorum::check::CheckVerdict;
use kvorum::script::ScriptError;
use kvorum_design::{GraphOperation, OperationEffect};

use super::answer::{is_success, store_was_available};
use super::checks::RunOutput;
use super::client::WantedAnswer;
use super::data_checks::unacknowledged_output;
use super::fault::format_duration;
use super::fixture::{Client, DesignFixture};
use super::run_spec::FaultTiming;
use super::writes::MergeStyle;

/// The longest that a client waits before it tries again to acquire a resource. It is shorter than any lease.
const ACQUIRE_DELAY_MAX: Duration = Duration::from_secs(5);

impl DesignFixture<'_> {
    /// Checks that the clients for which `is_covered` is true get a response. A client may retry once, after the
    /// cluster has had time to fail over.
    pub fn check_availability(
        &mut self,
        operation: &GraphOperation,
        is_covered: &dyn Fn(&Self, Client) -> bool,
    ) -> Result<RunOutput, ScriptError> {
        // A delete of siblings is a write like a put, once its client has the context from an earlier read.
        let needs_context = self.deletes_with_context(operation);
        if operation.effect == OperationEffect::Read || needs_context {
            self.write_initial_value()?;
        }
        let mut earlier = Vec::new();
        for side in Client::BOTH.into_iter().filter(|_| needs_context) {
            earlier.push(self.read_for_context(side)?);
        }
        let send = |fixture: &mut Self, side: Client, want| match earlier.get(side as usize) {
            Some(seen) => fixture.write_after_read(Some(seen), operation, "", side, want),
            None => fixture.run_operation(operation, side, want),
        };
        self.inject_fault()?;
        let mut observed =
            RunOutput::Nothing("No client could reach a majority of the nodes.".to_owned());
        for side in Client::BOTH {
            if side == Client::Far {
                self.inject_between_requests()?;
            }
            if !is_covered(self, side) {
                continue;
            }
            if store_was_available(&send(self, side, WantedAnswer::Any)?) {
                if matches!(observed, RunOutput::Nothing(_)) {
                    observed = RunOutput::Tested("Every request was served.".to_owned());
                }
                continue;
            }
            self.wait(self.retry_delay())?;
            self.avoid_unhealthy_node(side);
            let told = send(self, side, WantedAnswer::Success)?;
            if !store_was_available(&told) {
                let cause = match told.error_code() {
                    Some(Code::InvalidArgument) => "because its zone has no replica of the key",
                    _ => "even when it was retried",
                };
                return Ok(RunOutput::Tested(format!(
                    "The {} request from client {} returned '{told}', {cause}.",
                    operation.name,
                    self.client_name(side)
                )));
            }
            let why = "A request failed before the cluster had reacted, and its retry succeeded.";
            observed = RunOutput::Degraded(why.to_owned());
        }
        Ok(observed)
    }

    pub(super) fn check_minority_rejects(
        &mut self,
        write: &GraphOperation,
    ) -> Result<RunOutput, ScriptError> {
        self.inject_fault()?;
        for side in Client::BOTH {
            if self
                .compare_reachable_to_half(side)
                .is_some_and(|side| side.is_lt())
            {
                let told = self.run_operation(write, side, WantedAnswer::Refusal)?;
                let client = format!("Client {} is on the minority side", self.client_name(side));
                return Ok(RunOutput::Tested(match is_success(&told) {
                    true => format!("{client}, but its write returned '{told}'."),
                    false => format!("{client}, and its write wasn't acknowledged."),
                }));
            }
            self.inject_between_requests()?;
        }
        let why = "No network partition left a client with fewer than half of the nodes.";
        Ok(RunOutput::Nothing(why.to_owned()))
    }

    /// Has both clients try to acquire a resource at the same moment.
    pub fn check_race_has_one_winner(
        &mut self,
        take: &GraphOperation,
    ) -> Result<RunOutput, ScriptError> {
        self.inject_fault()?;
        let told = self.run_concurrently(take, WantedAnswer::Conflict)?;
        Ok(match told.iter().filter(|told| is_success(told)).count() {
            0 => unacknowledged_output(take),
            1 => RunOutput::Tested(
                "Two clients tried at the same time, and only one succeeded.".to_owned(),
            ),
            _ => self.both_clients_succeeded_output(),
        })
    }

    pub(super) fn check_mutual_exclusion(
        &mut self,
        take: &GraphOperation,
    ) -> Result<RunOutput, ScriptError> {
        let lease = self.design.data.lease.is_some();
        let fenced = lease && self.design.options.fencing;
        let races = match self.fault.is_fault_free() {
            true => self.run_spec.seed.is_multiple_of(2),
            false => self.run_spec.timing == FaultTiming::InFlight && !fenced,
        };
        if races {
            return self.check_race_has_one_winner(take);
        }
        let (first, second) = (
            self.client_name(Client::Near),
            self.client_name(Client::Far),
        );
        self.inject_fault()?;
        let told = self.run_operation(take, Client::Near, WantedAnswer::Any)?;
        if !is_success(&told) {
            return Ok(unacknowledged_output(take));
        }
        self.inject_between_requests()?;
        // With fencing, a second holder is harmless if its token is higher, because the resource then rejects the first.
        let token = told.number().filter(|_| fenced);
        let want = token.map_or(WantedAnswer::Conflict, WantedAnswer::TokenAbove);
        let mut again = self.run_operation(take, Client::Far, want)?;
        if !store_was_available(&again) {
            self.wait(self.setup.failover.min(ACQUIRE_DELAY_MAX))?;
            again = self.run_operation(take, Client::Far, want)?;
        }
        // Try again after the fault ends, because exclusive ownership and the order of fencing tokens must survive
        // recovery. Skip this for a lease without fencing, which may legitimately expire in the meantime.
        if (!lease || fenced) && !is_success(&again) {
            self.end_fault()?;
            again = self.run_operation(take, Client::Far, want)?;
        }
        Ok(match (is_success(&again), token) {
            (false, _) => RunOutput::Tested(format!(
                "Client {first} succeeded, and client {second} was rejected."
            )),
            (true, Some(_)) if self.play.fell.is_none() => RunOutput::Degraded(format!(
                "Client {second} has fencing token {again}, so the resource rejects client {first}'s token {told}."
            )),
            (true, Some(_)) => RunOutput::Tested(format!(
                "Client {first} got fencing token {told} and client {second} then got {again}, so the resource can't \
                 tell which one holds the lock."
            )),
            (true, None) => self.both_clients_succeeded_output(),
        })
    }

    fn both_clients_succeeded_output(&self) -> RunOutput {
        let [first, second] = Client::BOTH.map(|side| self.client_name(side));
        RunOutput::Tested(format!("Clients {first} and {second} both succeeded."))
    }

    pub(super) fn check_latency(
        &mut self,
        operation: &GraphOperation,
        under: Duration,
    ) -> Result<RunOutput, ScriptError> {
        if operation.effect == OperationEffect::Read {
            self.write_initial_value()?;
        }
        self.inject_fault()?;
        let mut slowest = None;
        for side in Client::BOTH {
            // Ignore rejected requests, because availability is a separate claim.
            let mut timed = self.measure_latency(operation, side, None)?;
            if timed.is_some_and(|(took, _)| took >= under) {
                // One slow request doesn't establish a percentile. The claim fails only if this client's requests stay
                // slow.
                self.wait_for_delivery()?;
                timed = self.measure_latency(operation, side, Some(under))?;
            }
            let Some((took, held)) = timed else {
                continue;
            };
            slowest = slowest.max(Some(took));
            if !held {
                return Ok(RunOutput::Tested(format!(
                    "The {} request from client {} took {}, and the one before it was too slow as well.",
                    operation.name,
                    self.client_name(side),
                    Pretty(took)
                )));
            }
        }
        Ok(match slowest {
            None => RunOutput::Nothing("Every request was rejected.".to_owned()),
            Some(Duration::ZERO) => {
                RunOutput::Tested("No request had to wait for another node.".to_owned())
            }
            Some(took) => RunOutput::Tested(format!("The slowest request took {}.", Pretty(took))),
        })
    }

    /// Returns an operation's latency, including any read that it consists of, and whether it is below `under`. Returns
    /// `None` if the operation was rejected.
    pub fn measure_latency(
        &mut self,
        operation: &GraphOperation,
        side: Client,
        under: Option<Duration>,
    ) -> Result<Option<(Duration, bool)>, ScriptError> {
        let begun = self.cluster().now();
        if !is_success(&self.run_operation(operation, side, WantedAnswer::Any)?) {
            return Ok(None);
        }
        // The get that fetches a put's context is a request of its own, with its own target.
        let took = match (operation.effect, self.design.merge_style()) {
            (OperationEffect::Put, MergeStyle::Versions) => self.play.last_latency(),
            _ => self.cluster().now().since(begun),
        };
        let Some(under) = under else {
            return Ok(Some((took, true)));
        };
        // `expect took` measures only the last request, so subtract the time of any preceding read from the limit.
        let reading = took.saturating_sub(self.play.last_latency());
        let rest = under.saturating_sub(reading);
        if rest.is_zero() {
            self.play.add_comment(&format!(
                "The read before this write took {}, so nothing is left of the limit of {}.",
                format_duration(reading),
                format_duration(under)
            ));
        }
        let rest = rest.max(Duration::from_micros(1));
        let result = self
            .play
            .run_expectation(&format!("expect took < {}", format_duration(rest)))?;
        Ok(result.verdict().map(|it| (took, it == CheckVerdict::Holds)))
    }
}
