//! The simulated clients and the shard controller, which send and retry requests as the stages' texts describe.
//!
//! On a reliable network, requests and replies take no time. That gives the linearizability check its tightest
//! intervals, and lets a scenario act at the instant of an election or an acknowledgment.

use serde_json::Value;

use super::{InFlightMessage, NetworkQuality, ProjectSim, QueueKey, QueuedEvent};
use crate::limits::CLIENT_TIMEOUT_MS;
use crate::protocol::{code, node_name, printable_excerpt};
use crate::rules::history::{StoreRequest, StoreResult};
use crate::rules::{BrokenRule, PROTOCOL, RuleResult, require};

const BACKOFF_MS: u64 = 80;

/// The controller's view of a shard.
#[derive(Clone, Copy, Debug)]
pub(super) struct ShardPlacement {
    pub(super) owner: usize,
    pub(super) epoch: u64,
    pub(super) is_moving: bool,
}

impl ShardPlacement {
    pub(super) fn new(owner: usize) -> Self {
        Self {
            owner,
            epoch: 0,
            is_moving: false,
        }
    }
}

#[derive(Debug, Default)]
pub(super) struct SimulatedClient {
    seq: u64,
    /// The node that each attempt went to. An attempt's `msg_id` is its position, from 1.
    attempts: Vec<usize>,
    timer: Option<QueueKey>,
    pub(super) open: Option<OpenStoreRequest>,
    /// The first result that a node sent for the latest request, even if the network lost it.
    pub(super) result: Option<StoreResult>,
}

#[derive(Debug)]
pub(super) struct OpenStoreRequest {
    pub(super) request: StoreRequest,
    /// The node to try if there is no hint.
    pub(super) via: usize,
    hint: Option<usize>,
    first_msg_id: usize,
    /// Whether the latest attempt can still get a reply that matters.
    is_waiting: bool,
    history_number: Option<usize>,
    committed_before: usize,
    /// Whether the result is lost, after which the client doesn't retry until the scenario says so.
    pub(super) loses_result: bool,
}

impl ProjectSim<'_> {
    pub(super) fn should_clients_retry(&self) -> bool {
        self.stage >= 5
    }

    /// Sends a request from the first idle client, and returns that client.
    pub(super) fn start_request(
        &mut self,
        via: usize,
        request: StoreRequest,
        loses_result: bool,
    ) -> RuleResult<usize> {
        let idle = self.clients.iter().position(|client| client.open.is_none());
        let index = idle.unwrap_or(self.clients.len());
        if idle.is_none() {
            self.clients.push(SimulatedClient::default());
        }
        self.add_to_timeline(&format!(
            "c{} asks {}: {request}",
            index + 1,
            node_name(via)
        ));
        let client = &mut self.clients[index];
        (client.seq, client.result) = (client.seq + 1, None);
        client.open = Some(OpenStoreRequest {
            history_number: self
                .history
                .record_request_start(index, via, &request, self.now_ms)?,
            first_msg_id: client.attempts.len() + 1,
            committed_before: self.groups[0].committed.len(),
            hint: None,
            is_waiting: false,
            request,
            via,
            loses_result,
        });
        self.send_attempt(index);
        Ok(index)
    }

    /// Sends one attempt of a request. The next one waits for [`Self::retry_lost_results`].
    pub(super) fn start_request_without_retries(
        &mut self,
        via: usize,
        request: StoreRequest,
    ) -> RuleResult {
        let index = self.start_request(via, request, true)?;
        self.set_client_timer(index, None);
        if let Some(open) = &mut self.clients[index].open {
            open.is_waiting = false;
        }
        Ok(())
    }

    fn set_client_timer(&mut self, index: usize, timer: Option<(u64, QueuedEvent)>) {
        let key = timer.map(|(after_ms, event)| self.schedule(after_ms, event));
        if let Some(old) = core::mem::replace(&mut self.clients[index].timer, key) {
            self.queue.remove(&old);
        }
    }

    pub(super) fn send_attempt(&mut self, index: usize) {
        let client = &mut self.clients[index];
        let Some(open) = &mut client.open else { return };
        let node = open.hint.unwrap_or(open.via);
        open.is_waiting = true;
        client.attempts.push(node);
        let mut body = open.request.to_body();
        body["msg_id"] = client.attempts.len().into();
        body["seq"] = client.seq.into();
        if !self.nodes[node].is_up {
            return self.retry_later(index, None);
        }
        let message = InFlightMessage {
            src: format!("c{}", index + 1),
            node,
            body,
            cause: None,
        };
        if self.should_clients_retry()
            && matches!(
                self.network,
                NetworkQuality::Duplicating | NetworkQuality::Faulty
            )
        {
            self.transmit(message);
        } else {
            self.schedule(0, QueuedEvent::Message(message));
        }
        if self.is_replicated() {
            self.set_client_timer(
                index,
                Some((CLIENT_TIMEOUT_MS, QueuedEvent::ClientTimeout(index))),
            );
        }
    }

    fn retry_later(&mut self, index: usize, hint: Option<usize>) {
        let Some(open) = &mut self.clients[index].open else {
            return;
        };
        open.is_waiting = false;
        if self.layout.groups == 1 || open.request.key().is_none() {
            let members = self
                .layout
                .group_members(self.layout.group_for_node(open.via));
            // Stale hints can form a cycle, so a client never follows two in a row.
            open.hint = hint.filter(|hint| open.hint.is_none() && members.contains(hint));
            if open.hint.is_none() {
                open.via = members.start + (open.via + 1) % members.len();
            }
        }
        let after_ms = if open.hint.is_some() { 1 } else { BACKOFF_MS };
        self.set_client_timer(index, Some((after_ms, QueuedEvent::ClientRetry(index))));
    }

    pub(super) fn on_unknown_outcome(&mut self, index: usize) {
        if self.should_clients_retry() {
            self.retry_later(index, None);
        } else if self.clients[index].open.take().is_some() {
            self.set_client_timer(index, None);
            self.add_to_timeline(&format!(
                "c{} gives up, and doesn't know the outcome",
                index + 1
            ));
        }
    }

    /// Handles a message to a client. `is_reported` says whether the checks have seen the state of the sending step.
    pub(super) fn on_reply(
        &mut self,
        node: usize,
        dest: &str,
        body: &Value,
        is_reported: bool,
    ) -> RuleResult {
        let name = node_name(node);
        let number = dest
            .strip_prefix('c')
            .and_then(|number| number.parse().ok())
            .unwrap_or(0);
        require!(
            (1..=self.clients.len()).contains(&number),
            PROTOCOL,
            "{name} sent a message to `{}`, which isn't a node or a client.",
            printable_excerpt(dest)
        );
        let (index, msg_id) = (
            number - 1,
            body["in_reply_to"].as_u64().unwrap_or(0) as usize,
        );
        let client = &self.clients[index];
        require!(
            msg_id > 0 && client.attempts.get(msg_id - 1) == Some(&node),
            PROTOCOL,
            "{name} sent {dest} a reply whose `in_reply_to` isn't the `msg_id` of a request that {dest} sent to \
             {name}: {}",
            printable_excerpt(body)
        );
        let Some(open) = client
            .open
            .as_ref()
            .filter(|open| msg_id >= open.first_msg_id)
        else {
            return Ok(());
        };
        let (request, is_latest) = (
            &open.request,
            open.is_waiting && msg_id == client.attempts.len(),
        );
        match body["code"].as_u64().filter(|_| body["type"] == "error") {
            Some(code::UNAVAILABLE | code::TIMEOUT | code::CRASH) if !is_latest => {}
            Some(code::UNAVAILABLE) => self.retry_later(
                index,
                body["leader"]
                    .as_str()
                    .and_then(|name| self.layout.find_node(name)),
            ),
            Some(code::TIMEOUT | code::CRASH) => {
                require!(
                    self.stage > 1,
                    "Availability",
                    "Nothing has failed, but {name} answered `{request}` with {}.",
                    printable_excerpt(body)
                );
                self.on_unknown_outcome(index);
            }
            error => {
                let result = request.parse_result(body).ok_or_else(|| BrokenRule {
                    rule: if request.key().is_some() {
                        "Store semantics"
                    } else {
                        "Shard handoff"
                    },
                    message: match (error, request.describe_valid_results()) {
                        (Some(code::NOT_SUPPORTED), valid) => {
                            format!("{name} doesn't support `{request}` yet. Reply with {valid}.")
                        }
                        (_, valid) => format!(
                            "{name} answered `{request}` with {}. Reply with {valid}.",
                            printable_excerpt(body)
                        ),
                    },
                })?;
                let needs_commit = is_reported
                    && self.is_replicated()
                    && self.layout.groups == 1
                    && matches!(result, StoreResult::Written(_));
                require!(
                    !needs_commit || self.groups[0].committed.len() > open.committed_before,
                    "Commit rule",
                    "{name} acknowledged `{request}`, but no node has reported a new committed entry since it was sent."
                );
                self.on_result(index, node, result)?;
            }
        }
        Ok(())
    }

    fn on_result(&mut self, index: usize, node: usize, result: StoreResult) -> RuleResult {
        let Some(mut open) = self.clients[index].open.take() else {
            return Ok(());
        };
        let is_lost =
            open.loses_result || self.should_clients_retry() && self.sample_network_fault();
        let attempts = self.clients[index].attempts.len() + 1 - open.first_msg_id;
        let retried = if attempts > 1 {
            format!(" after {attempts} attempts")
        } else {
            String::new()
        };
        let fate = if is_lost {
            ", but the reply is lost"
        } else {
            ""
        };
        self.add_to_timeline(&format!(
            "{} answers c{}{retried}: {result}{fate}",
            node_name(node),
            index + 1
        ));
        let (request, first) = (
            &open.request,
            self.clients[index]
                .result
                .get_or_insert_with(|| result.clone()),
        );
        require!(
            request.is_read() || *first == result,
            "Exactly-once writes",
            "`{request}` first returned {first}, but that reply was lost. The retry, with the same `seq`, returned \
             {result}."
        );
        if open.loses_result || !is_lost {
            open.is_waiting = false;
            self.set_client_timer(index, None);
        }
        if is_lost {
            self.clients[index].open = Some(open);
        } else if let Some(number) = open.history_number {
            self.history
                .record_and_check_result(number, request, &result, self.now_ms)?;
        } else if let StoreRequest::Move {
            shard, to, epoch, ..
        } = *request
        {
            self.shards[shard] = ShardPlacement {
                owner: to,
                epoch,
                is_moving: false,
            };
        }
        Ok(())
    }

    /// Lets the clients whose results were lost on purpose send their requests again.
    pub(super) fn retry_lost_results(&mut self) {
        for index in 0..self.clients.len() {
            if let Some(open) = &mut self.clients[index].open
                && core::mem::take(&mut open.loses_result)
            {
                self.add_to_timeline(&format!("c{} retries", index + 1));
                self.send_attempt(index);
            }
        }
    }
}
