//! Checks the results that clients get.
//!
//! The engine's linearizability checker judges each result as it arrives, so a run ends at the first wrong one. Until
//! requests for a key overlap, a sequential model predicts the result instead, which gives a simpler message.

use core::fmt;
use std::collections::BTreeMap;

use kvorum::base::time::Mono;
use kvorum::check::{
    Asked, History, Operation, Outcome, Promise, Violation, linearizable, linearizable_key,
};
use kvorum::node::{Answer, Condition, Edit, Level};
use serde_json::{Value, json};

use super::raft::node_id;
use super::{BrokenRule, PROTOCOL, RuleResult, require};
use crate::protocol::{code, group_name, printable_excerpt};

const SHOWN_VALUE_CHARS_MAX: usize = 32;

/// What a client asks for.
#[derive(Clone, Debug)]
pub(crate) enum StoreRequest {
    Get(String),
    Put(String, String),
    Delete(String),
    Cas {
        key: String,
        from: Option<String>,
        to: String,
    },
    Move {
        shard: usize,
        from: usize,
        to: usize,
        epoch: u64,
    },
}

/// A reply that ends a request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum StoreResult {
    Read(String, u64),
    Written(u64),
    Rejected(u64),
    Moved,
}

impl StoreRequest {
    pub(crate) fn key(&self) -> Option<&str> {
        match self {
            Self::Get(key) | Self::Put(key, _) | Self::Delete(key) | Self::Cas { key, .. } => {
                Some(key)
            }
            Self::Move { .. } => None,
        }
    }

    pub(crate) fn is_read(&self) -> bool {
        matches!(self, Self::Get(_))
    }

    pub(crate) fn to_body(&self) -> Value {
        match self {
            Self::Get(key) => json!({"type": "get", "key": key}),
            Self::Put(key, value) => json!({"type": "put", "key": key, "value": value}),
            Self::Delete(key) => json!({"type": "delete", "key": key}),
            Self::Cas { key, from, to } => {
                json!({"type": "cas", "key": key, "from": from, "to": to})
            }
            Self::Move {
                shard,
                from,
                to,
                epoch,
            } => json!({
                "type": "move_shard", "shard": shard, "from": group_name(*from), "to": group_name(*to), "epoch": epoch,
            }),
        }
    }

    /// Returns `None` if `body` isn't a result that this request can have.
    pub(crate) fn parse_result(&self, body: &Value) -> Option<StoreResult> {
        let version = body["version"].as_u64();
        Some(
            match (self, body["type"].as_str()?, body["code"].as_u64()) {
                (Self::Get(_), "get_ok", _) => {
                    StoreResult::Read(body["value"].as_str()?.to_owned(), version?)
                }
                (Self::Put(..), "put_ok", _)
                | (Self::Delete(_), "delete_ok", _)
                | (Self::Cas { .. }, "cas_ok", _) => StoreResult::Written(version?),
                (Self::Get(_) | Self::Delete(_), "error", Some(code @ code::KEY_MISSING))
                | (Self::Cas { .. }, "error", Some(code @ code::PRECONDITION_FAILED)) => {
                    StoreResult::Rejected(code)
                }
                (Self::Move { .. }, "move_shard_ok", _) => StoreResult::Moved,
                _ => return None,
            },
        )
    }

    pub(crate) fn describe_valid_results(&self) -> &'static str {
        match self {
            Self::Get(_) => "`get_ok` with a string `value` and an integer `version`, or error 20",
            Self::Put(..) => "`put_ok` with an integer `version`",
            Self::Delete(_) => "`delete_ok` with an integer `version`, or error 20",
            Self::Cas { .. } => "`cas_ok` with an integer `version`, or error 22",
            Self::Move { .. } => "`move_shard_ok`",
        }
    }

    fn to_history_request(&self) -> Asked {
        let put = |value: &String| Edit::Put(value.clone().into());
        let (conditions, edit) = match self {
            Self::Get(_) | Self::Move { .. } => return Asked::Get,
            Self::Put(_, value) => (vec![], put(value)),
            Self::Delete(_) => (vec![Condition::Exists], Edit::Delete),
            Self::Cas { from: None, to, .. } => (vec![Condition::Absent], put(to)),
            Self::Cas {
                from: Some(from),
                to,
                ..
            } => (vec![Condition::Value(from.clone().into())], put(to)),
        };
        Asked::Cas { conditions, edit }
    }
}

fn quote_and_truncate(value: &str) -> String {
    match value.char_indices().nth(SHOWN_VALUE_CHARS_MAX) {
        Some((end, _)) => format!("{:?}... ({} bytes)", &value[..end], value.len()),
        None => format!("{value:?}"),
    }
}

impl fmt::Display for StoreRequest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Get(key) => write!(f, "get {key:?}"),
            Self::Put(key, value) => write!(f, "put {key:?} = {}", quote_and_truncate(value)),
            Self::Delete(key) => write!(f, "delete {key:?}"),
            Self::Cas { key, from, to } => {
                let from = from
                    .as_deref()
                    .map_or("null".to_owned(), quote_and_truncate);
                write!(f, "cas {key:?} from {from} to {}", quote_and_truncate(to))
            }
            Self::Move {
                shard,
                from,
                to,
                epoch,
            } => {
                let (from, to) = (group_name(*from), group_name(*to));
                write!(f, "move_shard {shard} from {from} to {to} in epoch {epoch}")
            }
        }
    }
}

impl fmt::Display for StoreResult {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Read(value, version) => {
                write!(
                    f,
                    "{} at version {version}",
                    printable_excerpt(&format!("{value:?}"))
                )
            }
            Self::Written(version) => write!(f, "version {version}"),
            Self::Rejected(code) => write!(f, "error {code}"),
            Self::Moved => f.write_str("ok"),
        }
    }
}

#[derive(Debug, Default)]
struct KeyModel {
    value: Option<String>,
    version: u64,
    is_busy: bool,
    has_overlapped: bool,
    /// The number of writes that were sent and not rejected. The engine's checker lets a deleted key's version jump, so
    /// it doesn't enforce this bound.
    version_max: u64,
}

impl KeyModel {
    fn execute(&mut self, request: &StoreRequest) -> StoreResult {
        self.value = match (request, &self.value) {
            (StoreRequest::Get(_), Some(value)) => {
                return StoreResult::Read(value.clone(), self.version);
            }
            (StoreRequest::Cas { from, .. }, value) if from != value => {
                return StoreResult::Rejected(code::PRECONDITION_FAILED);
            }
            (StoreRequest::Put(_, to) | StoreRequest::Cas { to, .. }, _) => Some(to.clone()),
            (_, None) => return StoreResult::Rejected(code::KEY_MISSING),
            (_, Some(_)) => None,
        };
        self.version += 1;
        StoreResult::Written(self.version)
    }
}

/// A request in the learner's terms. The engine's history has every write as a compare-and-set.
#[derive(Debug)]
struct SentRequest {
    client: usize,
    request: StoreRequest,
    sent_ms: u64,
    /// The result, and the time of its arrival.
    result: Option<(StoreResult, u64)>,
}

impl fmt::Display for SentRequest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "c{} sent `{}` at {} ms",
            self.client + 1,
            self.request,
            self.sent_ms
        )?;
        match &self.result {
            Some((result, at_ms)) => write!(f, ", and got {result} at {at_ms} ms."),
            None => f.write_str(", and its outcome is unknown."),
        }
    }
}

/// The requests for keys. All attempts of a request are one operation.
#[derive(Debug)]
pub(crate) struct ClientHistory {
    stage: u8,
    history: History,
    /// The request behind each of the history's operations.
    sent: Vec<SentRequest>,
    keys: BTreeMap<String, KeyModel>,
}

fn ms_to_monotonic_time(ms: u64) -> Mono {
    Mono(ms * 1_000_000)
}

impl ClientHistory {
    pub(crate) fn new(stage: u8) -> Self {
        Self {
            stage,
            history: History::default(),
            sent: Vec::new(),
            keys: BTreeMap::new(),
        }
    }

    pub(crate) fn keys(&self) -> Vec<String> {
        self.keys.keys().cloned().collect()
    }

    fn stage_rule_name(&self) -> &'static str {
        match self.stage {
            1 => "Store semantics",
            2 => "Durability",
            _ => "Linearizability",
        }
    }

    /// Records the start of a request. Returns its number, if it has a key.
    pub(crate) fn record_request_start(
        &mut self,
        client: usize,
        via: usize,
        request: &StoreRequest,
        now_ms: u64,
    ) -> RuleResult<Option<usize>> {
        let Some(key) = request.key() else {
            return Ok(None);
        };
        let model = self.keys.entry(key.to_owned()).or_default();
        model.has_overlapped |= model.is_busy;
        model.is_busy = true;
        model.version_max += u64::from(!request.is_read());
        self.sent.push(SentRequest {
            client,
            request: request.clone(),
            sent_ms: now_ms,
            result: None,
        });
        let opened = self.history.open(Operation {
            client: client as u32 + 1,
            session: None,
            via: node_id(via),
            // The engine's keys start with a table id.
            key: format!("\0{key}").into(),
            asked: request.to_history_request(),
            token: None,
            level: Level::Serial,
            quorum: 1,
            expires: false,
            promise: Promise::Strict,
            called: ms_to_monotonic_time(now_ms),
            ended: None,
            outcome: Outcome::Open,
        });
        opened.map(Some).map_err(|error| BrokenRule {
            rule: PROTOCOL,
            message: error.to_string(),
        })
    }

    pub(crate) fn record_and_check_result(
        &mut self,
        number: usize,
        request: &StoreRequest,
        result: &StoreResult,
        now_ms: u64,
    ) -> RuleResult {
        let rule = self.stage_rule_name();
        let model = self
            .keys
            .entry(request.key().unwrap_or_default().to_owned())
            .or_default();
        let answer = match result.clone() {
            StoreResult::Read(value, version) => Ok(Answer {
                values: vec![value.into()],
                version,
                ..Answer::default()
            }),
            StoreResult::Written(version) => Ok(Answer {
                version,
                ..Answer::default()
            }),
            _ if request.is_read() => Ok(Answer::default()),
            _ => Err(kvorum::Error::Conflict {
                detail: String::new(),
            }),
        };
        model.version_max -= u64::from(answer.is_err());
        require!(
            answer.as_ref().map_or(0, |answer| answer.version) <= model.version_max,
            if self.stage >= 5 {
                "Exactly-once writes"
            } else {
                rule
            },
            "`{request}` returned {result}, but the writes that could have succeeded only reach version {}.",
            model.version_max
        );
        model.is_busy = false;
        if !model.has_overlapped {
            let expected = model.execute(request);
            require!(
                *result == expected,
                rule,
                "`{request}` returned {result}, but after the earlier requests, it must return {expected}."
            );
        }
        self.history
            .close(number, ms_to_monotonic_time(now_ms), &answer);
        self.sent[number].result = Some((result.clone(), now_ms));
        if model.has_overlapped
&& let Err(violation) = linearizable_key(&self.history, &self.history.operations()[number].key)
// Later results can settle an inconclusive search. If they don't, the check of the whole history fails.
&& !violation.is_unknown()
        {
            return Err(self.explain_violation(&violation, Some(number)));
        }
        Ok(())
    }

    /// Lists the requests that the checker names, the `latest` one, and the unfinished writes to their key.
    fn explain_violation(&self, violation: &Violation, latest: Option<usize>) -> BrokenRule {
        let rule = self.stage_rule_name();
        let Some(last) = latest.or(violation.operations.last().copied()) else {
            return BrokenRule {
                rule,
                message: violation.words.clone(),
            };
        };
        let mut message = format!(
            "{} No order of the requests that respects real time gives this result.",
            self.sent[last]
        );
        for (number, other) in self.sent.iter().enumerate() {
            let is_open_write = other.result.is_none()
                && !other.request.is_read()
                && other.request.key() == self.sent[last].request.key();
            if number != last && (is_open_write || violation.operations.contains(&number)) {
                message.push_str(&format!("\n    {other}"));
            }
        }
        BrokenRule { rule, message }
    }

    /// Checks the whole history. A search that is inconclusive fails too.
    pub(crate) fn check_linearizability(&self) -> RuleResult {
        match linearizable(&self.history) {
            // A scenario that only tests elections sends no requests. Other rules require an answer to those that are sent.
            Err(it) if it.has_nothing_to_check() => Ok(()),
            verdict => verdict.map_err(|violation| self.explain_violation(&violation, None)),
        }
    }
}
