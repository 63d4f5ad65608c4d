//! Checks for claims about responses: availability, mutual exclusion, idempotent retries and latency.

use core::time::Duration;

use kvorum::base::time::Pretty;
use kvorum::script::ScriptError;

use super::answer::{is_served, is_success};
use super::client::WantedAnswer;
use super::rehearsal::{Client, Rehearsal};
use crate::design::span;
use crate::fault::InterviewFault;
use crate::scenario::{ClientOperation, OperationKind};

/// The script line that waits before a client retries a request whose response was lost.
const RETRY_AFTER: &str = "run 1s";
/// The idempotency key of a retried request.
const TOKEN: u32 = 7;

impl Rehearsal<'_> {
    pub(super) fn answered(
        &mut self,
        operation: &ClientOperation,
        sides: &[Client],
        fault: &InterviewFault,
    ) -> Result<String, ScriptError> {
        if operation.kind == OperationKind::Read {
            self.prepare()?;
        }
        self.strike(fault)?;
        for &side in sides {
            let told = self.do_one(operation, side, WantedAnswer::Success)?;
            if !is_served(&told) {
                let name = self.name(side);
                return Ok(format!(
                    "The {} request from client {name} returned '{told}'.",
                    operation.name
                ));
            }
        }
        Ok("Every request was served.".to_owned())
    }

    pub(super) fn minority_refuses(
        &mut self,
        write: &ClientOperation,
        fault: &InterviewFault,
    ) -> Result<String, ScriptError> {
        self.strike(fault)?;
        let told = self.do_one(write, Client::Far, WantedAnswer::Refusal)?;
        let name = self.name(Client::Far);
        Ok(match is_success(&told) {
            true => {
                format!("Client {name} is on the minority side, but its write returned '{told}'.")
            }
            false => format!("Client {name} is on the minority side, and its write was rejected."),
        })
    }

    pub(super) fn one_wins(
        &mut self,
        take: &ClientOperation,
        fault: &InterviewFault,
    ) -> Result<String, ScriptError> {
        let (first, second) = (self.name(Client::Near), self.name(Client::Far));
        let lease = self.scenario().data.lease.is_some();
        let both = || format!("Clients {first} and {second} both succeeded.");
        if fault.is_quiet() {
            let told = self.race(take, WantedAnswer::Conflict)?;
            return Ok(match told.iter().all(|told| is_success(told)) {
                true => both(),
                false => "Two clients tried at the same time, and one was rejected.".to_owned(),
            });
        }
        self.strike(fault)?;
        let told = self.do_one(take, Client::Near, WantedAnswer::Any)?;
        if !is_success(&told) {
            return Ok(format!("The first client, {first}, was rejected."));
        }
        self.go_between(fault)?;
        let fenced = lease && self.design.setting("fencing") == "on";
        let want = if fenced {
            WantedAnswer::Any
        } else {
            WantedAnswer::Conflict
        };
        // A rejected attempt writes to the replicas too, which can push the first client's write to disk. So half of the
        // seeds make no attempt until the fault has ended.
        if lease || self.cluster().config().seed % 2 == 1 {
            let again = self.do_one(take, Client::Far, want)?;
            if is_success(&again) {
                return Ok(match fenced && again != told {
                    true => format!(
                        "Client {second} has fencing token {again}, so the resource rejects client {first}'s token {told}."
                    ),
                    false => both(),
                });
            }
        }
        // A lease eventually expires. Anything acquired without a lease must still be held after the fault ends.
        if !lease {
            self.end(fault)?;
            if is_success(&self.do_one(take, Client::Far, WantedAnswer::Conflict)?) {
                return Ok(both());
            }
        }
        Ok(format!(
            "Client {first} succeeded, and client {second} was rejected."
        ))
    }

    pub(super) fn counts_once(
        &mut self,
        count: &ClientOperation,
        fault: &InterviewFault,
    ) -> Result<String, ScriptError> {
        if self.design.setting("retries") == "token" {
            self.token = Some(TOKEN);
        }
        self.strike(fault)?;
        let first = self.do_one(count, Client::Near, WantedAnswer::Any)?;
        self.play
            .say("The response is lost, so the client retries.");
        self.play.act(RETRY_AFTER)?;
        let second = self.do_one(count, Client::Near, WantedAnswer::Any)?;
        self.end(fault)?;
        let seen = self.look_at_all("1", |seen| seen.total() <= 1)?;
        Ok(match seen.total() {
            0 | 1 if !is_success(&first) && !is_success(&second) => {
                "The request was rejected both times.".to_owned()
            }
            0 | 1 => "The request was sent twice and counted once.".to_owned(),
            more => format!("One {} was counted {more} times.", count.name),
        })
    }

    pub(super) fn fast(
        &mut self,
        operation: &ClientOperation,
        under: Duration,
        fault: &InterviewFault,
    ) -> Result<String, ScriptError> {
        if operation.kind == OperationKind::Read {
            self.prepare()?;
        }
        self.strike(fault)?;
        let mut slowest = Duration::ZERO;
        for side in [Client::Near, Client::Far] {
            // Ignore rejected requests, because availability is a separate claim.
            let Some((took, held)) = self.timed(operation, side, Some(under))? else {
                continue;
            };
            slowest = slowest.max(took);
            if !held {
                return Ok(format!(
                    "The {} request from client {} took {}.",
                    operation.name,
                    self.name(side),
                    Pretty(took)
                ));
            }
        }
        Ok(match slowest.is_zero() {
            true => "No successful request had to wait.".to_owned(),
            false => format!("The slowest request took {}.", Pretty(slowest)),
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
