//! A client library with timeouts, retries and hedged reads.
//!
//! Giving up on an attempt doesn't cancel it. An abandoned write can take effect at any later time, even after its retry
//! and after later writes, unless all attempts share an idempotency key.

mod settings;

use core::time::Duration;
use std::collections::{BTreeMap, BTreeSet};

use kvorum_base::id::RequestId;
use kvorum_base::rng::Rng;
use kvorum_base::time::{Mono, Pretty, nanos};
use kvorum_base::{Code, Error, Result};
use kvorum_node::causal::Token;
use kvorum_node::node::contents::display_bytes;
use kvorum_node::node::{Answer, RequestKind, client_key};

use crate::events::GatewayEvent;
use crate::{Service, ServiceCall, ServiceInput, ServiceOutput, reply_output};
use settings::DELAY_MAX;
pub use settings::{ClientCounters, ClientSettings};

/// How much longer a client waits than the timeout that it gives the node, so that the node's own error can arrive.
const TIMEOUT_MARGIN: Duration = Duration::from_millis(1);
/// The number of retries that a budget starts with, which is also the most that it saves up.
const BUDGET_RESERVE: u64 = 10;
/// The budget counts in these units, so that fractions such as 10% add up exactly.
const CREDITS_PER_RETRY: u64 = 1_000_000;
/// Generated idempotency keys start here, far from the numbers that people type.
const GENERATED_TOKEN_MIN: u64 = 1 << 63;

/// A request that has no result yet.
#[derive(Debug)]
struct PendingCall {
    /// The next attempt.
    call: Box<ServiceCall>,
    in_flight: BTreeSet<u64>,
    retries: u32,
    /// Whether an attempt to write ended with an unknown outcome.
    may_take_effect: bool,
}

#[derive(Debug)]
enum ClientTimer {
    /// The attempt with the same tag has timed out.
    Deadline,
    Retry,
    Hedge,
}

/// The retry policy that all clients of a cluster share, along with their retry budget.
#[derive(Debug)]
pub struct RetryingClient {
    settings: ClientSettings,
    counters: ClientCounters,
    rng: Rng,
    credits: u64,
    calls: BTreeMap<RequestId, PendingCall>,
    timers: BTreeMap<u64, (RequestId, ClientTimer)>,
    last_tag: u64,
}

impl Service for RetryingClient {
    fn handle(&mut self, _: Mono, input: ServiceInput, out: &mut Vec<ServiceOutput>) {
        match input {
            ServiceInput::Client(id, call) => self.start_request(id, call, out),
            ServiceInput::StoreReply(tag, result) => {
                if let Some((id, _)) = self.timers.remove(&tag) {
                    self.handle_attempt_result(id, tag, *result, out);
                }
            }
            ServiceInput::Timer(tag) => match self.timers.remove(&tag) {
                Some((id, ClientTimer::Deadline)) => self.time_out_attempt(id, tag, out),
                Some((id, ClientTimer::Retry)) => self.send_attempt(id, out),
                Some((id, ClientTimer::Hedge)) => self.send_hedged_read(id, out),
                None => {}
            },
        }
    }
}

impl RetryingClient {
    /// Creates a client that sends each request once. The seed decides the jitter.
    #[must_use]
    pub fn new(seed: u64) -> Self {
        Self {
            settings: ClientSettings::default(),
            counters: ClientCounters::default(),
            rng: Rng::from_seed(seed),
            credits: 0,
            calls: BTreeMap::new(),
            timers: BTreeMap::new(),
            last_tag: 0,
        }
    }

    /// Replaces the policy, refills the budget and resets the counters. Requests in flight continue under the new policy.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if a setting is out of range or would have no effect.
    pub fn configure(&mut self, settings: ClientSettings) -> Result<()> {
        settings.validate()?;
        (self.settings, self.counters) = (settings, ClientCounters::default());
        self.credits = BUDGET_RESERVE * CREDITS_PER_RETRY;
        Ok(())
    }

    /// Returns the policy.
    #[must_use]
    pub fn settings(&self) -> &ClientSettings {
        &self.settings
    }

    /// Returns what the clients have done so far.
    #[must_use]
    pub fn counters(&self) -> ClientCounters {
        self.counters
    }

    fn start_request(
        &mut self,
        id: RequestId,
        mut call: Box<ServiceCall>,
        out: &mut Vec<ServiceOutput>,
    ) {
        self.counters.requests += 1;
        let earned = self.settings.budget.unwrap_or(0.0) * CREDITS_PER_RETRY as f64;
        self.credits =
            (self.credits + earned.round() as u64).min(BUDGET_RESERVE * CREDITS_PER_RETRY);
        let request = &mut call.request;
        if self.settings.idempotent && request.kind.writes() {
            request
                .token
                .get_or_insert(Token(GENERATED_TOKEN_MIN | id.0));
        }
        let hedge = self
            .settings
            .hedge
            .filter(|_| request.kind == RequestKind::Get);
        let pending = PendingCall {
            call,
            in_flight: BTreeSet::new(),
            retries: 0,
            may_take_effect: false,
        };
        self.calls.insert(id, pending);
        self.send_attempt(id, out);
        if let Some(delay) = hedge {
            self.set_timer(id, ClientTimer::Hedge, delay, out);
        }
    }

    fn send_attempt(&mut self, id: RequestId, out: &mut Vec<ServiceOutput>) {
        let Some(pending) = self.calls.get_mut(&id) else {
            return;
        };
        // An attempt has the same tag as the timer for its deadline.
        let (tag, timeout) = (self.last_tag + 1, pending.call.request.timeout);
        pending.in_flight.insert(tag);
        out.push(ServiceOutput::Send(tag, pending.call.clone()));
        pending.call.attempt += 1;
        self.last_tag = tag;
        self.timers.insert(tag, (id, ClientTimer::Deadline));
        out.extend(
            timeout
                .checked_add(TIMEOUT_MARGIN)
                .map(|delay| ServiceOutput::SetTimer(tag, delay)),
        );
    }

    fn set_timer(
        &mut self,
        id: RequestId,
        timer: ClientTimer,
        delay: Duration,
        out: &mut Vec<ServiceOutput>,
    ) {
        self.last_tag += 1;
        self.timers.insert(self.last_tag, (id, timer));
        out.push(ServiceOutput::SetTimer(self.last_tag, delay));
    }

    /// Sends a second copy of a read whose first attempt is still in flight.
    fn send_hedged_read(&mut self, id: RequestId, out: &mut Vec<ServiceOutput>) {
        let is_slow = self.calls.get(&id).is_some_and(|it| it.retries == 0);
        if is_slow && self.try_spend_retry_budget(id, out) {
            self.counters.hedges += 1;
            self.report(id, &|key| GatewayEvent::ReadHedged { key }, out);
            self.send_attempt(id, out);
        }
    }

    fn time_out_attempt(&mut self, id: RequestId, tag: u64, out: &mut Vec<ServiceOutput>) {
        let Some(request) = self.calls.get(&id).map(|it| &it.call.request) else {
            return;
        };
        let detail = format!(
            "the client got no response within {}",
            Pretty(request.timeout)
        );
        let error = match request.kind.writes() {
            true => Error::Ambiguous {
                detail: format!("{detail}; the write may still take effect"),
            },
            false => Error::Unavailable { detail },
        };
        self.counters.timeouts += 1;
        self.report(id, &|key| GatewayEvent::AttemptAbandoned { key }, out);
        self.handle_attempt_result(id, tag, Err(error), out);
    }

    fn handle_attempt_result(
        &mut self,
        id: RequestId,
        tag: u64,
        result: Result<Answer>,
        out: &mut Vec<ServiceOutput>,
    ) {
        let Some(pending) = self.calls.get_mut(&id) else {
            return;
        };
        pending.in_flight.remove(&tag);
        let code = result.as_ref().err().map(Error::code);
        pending.may_take_effect |= code == Some(Code::Ambiguous);
        let (retries, may_take_effect) = (pending.retries, pending.may_take_effect);
        if matches!(
            code,
            Some(Code::Unavailable | Code::Overloaded | Code::Ambiguous)
        ) {
            if !pending.in_flight.is_empty() {
                return;
            }
            pending.retries += 1;
            if retries < self.settings.retries && self.try_spend_retry_budget(id, out) {
                self.counters.retries += 1;
                let delay = self.backoff_delay(retries);
                self.report(id, &|key| GatewayEvent::RetryScheduled { key, delay }, out);
                return self.set_timer(id, ClientTimer::Retry, delay, out);
            }
        }
        self.calls.remove(&id);
        let result = result.map_err(|error| match error.code() {
            // The last attempt had no effect, but the client must not conclude that the write failed.
            code if may_take_effect && code != Code::Ambiguous => Error::Ambiguous {
                detail: format!(
                    "an earlier attempt may still take effect, and the last one failed with {error}"
                ),
            },
            _ => error,
        });
        out.push(reply_output(id, result));
    }

    fn backoff_delay(&mut self, earlier_retries: u32) -> Duration {
        let delay = (self.settings.backoff * (1 << earlier_retries)).min(DELAY_MAX);
        match self.settings.jitter {
            true => Duration::from_nanos(self.rng.between(0, nanos(delay))),
            false => delay,
        }
    }

    /// Returns whether the budget allows one more attempt, and charges for it if so.
    fn try_spend_retry_budget(&mut self, id: RequestId, out: &mut Vec<ServiceOutput>) -> bool {
        if self.settings.budget.is_none() {
            return true;
        }
        let left = self.credits.checked_sub(CREDITS_PER_RETRY);
        self.credits = left.unwrap_or(self.credits);
        if left.is_none() {
            self.counters.throttled += 1;
            self.report(id, &|key| GatewayEvent::RetryBudgetSpent { key }, out);
        }
        left.is_some()
    }

    fn report(
        &self,
        id: RequestId,
        event: &dyn Fn(String) -> GatewayEvent,
        out: &mut Vec<ServiceOutput>,
    ) {
        if let Some(pending) = self.calls.get(&id) {
            let key = display_bytes(client_key(&pending.call.request.key));
            out.push(ServiceOutput::Event(event(key)));
        }
    }
}
