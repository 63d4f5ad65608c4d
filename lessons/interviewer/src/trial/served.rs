//! Checks for claims about responses: availability, mutual exclusion, idempotent retries and latency.

use core::time::Duration;

use kvorum::base::time::Pretty;
use kvorum::script::ScriptError;

use super::answer::{is_served, is_success};
use super::checks::RunOutput;
use super::client::WantedAnswer;
use super::kept::unacknowledged;
use super::rehearsal::{Client, Rehearsal};
use super::staging::FaultTiming;
use crate::design::span;
use crate::scenario::{ClientOperation, OperationKind};

/// The longest that a client waits before it tries again to acquire a resource. It is shorter than any lease.
const ACQUIRE_DELAY_MAX: Duration = Duration::from_secs(5);
/// The idempotency key of a retried request.
const TOKEN: u32 = 7;

impl Rehearsal<'_> {
    /// Checks that the clients for which `is_covered` is true get a response. A client may retry once, after the
    /// cluster has had time to fail over.
    pub(crate) fn answered(
        &mut self,
        operation: &ClientOperation,
        is_covered: &dyn Fn(&Self, Client) -> bool,
    ) -> Result<RunOutput, ScriptError> {
        if operation.kind == OperationKind::Read {
            self.prepare()?;
        }
        self.strike()?;
        let mut observed =
            RunOutput::Nothing("No client could reach a majority of the nodes.".to_owned());
        for side in Client::BOTH {
            if side == Client::Far {
                self.go_between()?;
            }
            if !is_covered(self, side) {
                continue;
            }
            if is_served(&self.do_one(operation, side, WantedAnswer::Any)?) {
                if matches!(observed, RunOutput::Nothing(_)) {
                    observed = RunOutput::Tested("Every request was served.".to_owned());
                }
                continue;
            }
            self.wait(self.retry_delay())?;
            self.avoid_sick_node(side);
            let told = self.do_one(operation, side, WantedAnswer::Success)?;
            if !is_served(&told) {
                let cause = match told.as_str() {
                    "error invalid-argument" => "because its zone has no replica of the key",
                    _ => "even when it was retried",
                };
                return Ok(RunOutput::Tested(format!(
                    "The {} request from client {} returned '{told}', {cause}.",
                    operation.name,
                    self.name(side)
                )));
            }
            let why = "A request failed before the cluster had reacted, and its retry succeeded.";
            observed = RunOutput::Degraded(why.to_owned());
        }
        Ok(observed)
    }

    pub(super) fn minority_refuses(
        &mut self,
        write: &ClientOperation,
    ) -> Result<RunOutput, ScriptError> {
        self.strike()?;
        for side in Client::BOTH {
            if self.side_of(side).is_some_and(|side| side.is_lt()) {
                let told = self.do_one(write, side, WantedAnswer::Refusal)?;
                let client = format!("Client {} is on the minority side", self.name(side));
                return Ok(RunOutput::Tested(match is_success(&told) {
                    true => format!("{client}, but its write returned '{told}'."),
                    false => format!("{client}, and its write wasn't acknowledged."),
                }));
            }
            self.go_between()?;
        }
        let why = "No network partition left a client with fewer than half of the nodes.";
        Ok(RunOutput::Nothing(why.to_owned()))
    }

    /// Has both clients try to acquire a resource at the same moment.
    pub(crate) fn one_wins_race(
        &mut self,
        take: &ClientOperation,
    ) -> Result<RunOutput, ScriptError> {
        self.strike()?;
        let told = self.race(take, WantedAnswer::Conflict)?;
        Ok(match told.iter().filter(|told| is_success(told)).count() {
            0 => unacknowledged(take),
            1 => RunOutput::Tested(
                "Two clients tried at the same time, and only one succeeded.".to_owned(),
            ),
            _ => self.both_won(),
        })
    }

    pub(super) fn one_wins(&mut self, take: &ClientOperation) -> Result<RunOutput, ScriptError> {
        let lease = self.scenario().data.lease.is_some();
        let fenced = lease && self.design.setting("fencing") == "on";
        let races = match self.fault.is_quiet() {
            true => self.staging.seed.is_multiple_of(2),
            false => self.staging.timing == FaultTiming::InFlight && !fenced,
        };
        if races {
            return self.one_wins_race(take);
        }
        let (first, second) = (self.name(Client::Near), self.name(Client::Far));
        self.strike()?;
        let told = self.do_one(take, Client::Near, WantedAnswer::Any)?;
        if !is_success(&told) {
            return Ok(unacknowledged(take));
        }
        self.go_between()?;
        // With fencing, a second holder is harmless if its token is higher, because the resource then rejects the first.
        let token = told.parse::<u64>().ok().filter(|_| fenced);
        let want = token.map_or(WantedAnswer::Conflict, WantedAnswer::TokenAbove);
        let mut again = self.do_one(take, Client::Far, want)?;
        if !is_served(&again) {
            self.wait(self.setup.failover.min(ACQUIRE_DELAY_MAX))?;
            again = self.do_one(take, Client::Far, want)?;
        }
        // Try again after the fault ends, because exclusive ownership and the order of fencing tokens must survive
        // recovery. Skip this for a lease without fencing, which may legitimately expire in the meantime.
        if (!lease || fenced) && !is_success(&again) {
            self.end()?;
            again = self.do_one(take, Client::Far, want)?;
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
            (true, None) => self.both_won(),
        })
    }

    fn both_won(&self) -> RunOutput {
        let [first, second] = Client::BOTH.map(|side| self.name(side));
        RunOutput::Tested(format!("Clients {first} and {second} both succeeded."))
    }

    pub(super) fn counts_once(
        &mut self,
        count: &ClientOperation,
    ) -> Result<RunOutput, ScriptError> {
        if self.design.setting("retries") == "token" {
            self.token = Some(TOKEN);
        }
        self.strike()?;
        self.do_one(count, Client::Near, WantedAnswer::Any)?;
        self.play
            .say("The response is lost, so the client retries through another node.");
        self.go_between()?;
        self.wait(self.retry_delay())?;
        self.contacts[0] = self.contacts[1];
        self.do_one(count, Client::Near, WantedAnswer::Any)?;
        self.end()?;
        let seen = self.look_at_all("1", |seen| seen.total() <= 1)?;
        Ok(match seen.total() {
            0 => RunOutput::Nothing("Neither attempt was counted.".to_owned()),
            1 => RunOutput::Tested("The request was sent twice and counted once.".to_owned()),
            more => RunOutput::Tested(format!("One {} was counted {more} times.", count.name)),
        })
    }

    pub(super) fn fast(
        &mut self,
        operation: &ClientOperation,
        under: Duration,
    ) -> Result<RunOutput, ScriptError> {
        if operation.kind == OperationKind::Read {
            self.prepare()?;
        }
        self.strike()?;
        let mut slowest = None;
        for side in Client::BOTH {
            // Ignore rejected requests, because availability is a separate claim.
            let mut timed = self.timed(operation, side, None)?;
            if timed.is_some_and(|(took, _)| took >= under) {
                // One slow request doesn't establish a percentile. The claim fails only if this client's requests stay
                // slow.
                self.rest()?;
                timed = self.timed(operation, side, Some(under))?;
            }
            let Some((took, held)) = timed else {
                continue;
            };
            slowest = slowest.max(Some(took));
            if !held {
                return Ok(RunOutput::Tested(format!(
                    "The {} request from client {} took {}, and the one before it was too slow as well.",
                    operation.name,
                    self.name(side),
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

    /// Returns an operation's latency, including any preceding read, and whether it is below `under`. Returns `None` if
    /// the operation was rejected.
    pub(crate) fn timed(
        &mut self,
        operation: &ClientOperation,
        side: Client,
        under: Option<Duration>,
    ) -> Result<Option<(Duration, bool)>, ScriptError> {
        let begun = self.cluster().now();
        if !is_success(&self.do_one(operation, side, WantedAnswer::Any)?) {
            return Ok(None);
        }
        let took = self.cluster().now().since(begun);
        let Some(under) = under else {
            return Ok(Some((took, true)));
        };
        // `expect took` measures only the last request, so subtract the time of any preceding read from the limit.
        let rest = under.saturating_sub(took.saturating_sub(self.play.took()));
        let rest = rest.max(Duration::from_micros(1));
        let held = self.play.expect(&format!("expect took < {}", span(rest)))?;
        Ok(Some((took, held)))
    }
}
