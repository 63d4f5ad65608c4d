//! The calls with which the interview page uses a model. The page only carries the HTTP requests.

use std::collections::BTreeMap;

use serde::Serialize;

use super::chat::{
    ApiKey, ChatAttempt, ChatOutcome, ChatProgress, ChatResponse, ModelEndpoint,
    REPLY_TOKENS_DEFAULT, REPLY_TOKENS_MAX, RESPONSE_BYTES_MAX, TIMEOUT_SECONDS_DEFAULT,
    TIMEOUT_SECONDS_MAX,
};
use super::connection::{
    ModelProvider, connection_test_request, explain_connection_test, find_provider, model_providers,
};
use super::context::ContextWindow;
use super::exchange::ModelExchange;
use super::response::STREAM_BYTES_MAX;
use super::{FAILURES_MAX, ModelTask};
use crate::actions::{InterviewRefusal, validate_model_name};
use crate::calls::requests::{ModelReadRequest, ModelSetupRequest, ModelTurnRequest};
use crate::session::Session;

#[derive(Serialize)]
#[serde(untagged)]
pub(crate) enum ModelSetupReply {
    /// The reply to `providers`.
    Providers {
        providers: &'static [ModelProvider],
    },
    Settings(ValidModelSettings),
    /// The next request of a connection test.
    Send {
        send: ModelSend,
    },
    Tested {
        ok: bool,
        message: String,
    },
}

#[derive(Serialize)]
pub(crate) struct ValidModelSettings {
    url: String,
    model: String,
    /// The extra headers that this endpoint requires of a browser.
    headers: Option<&'static BTreeMap<String, String>>,
    /// What the candidate must agree to.
    disclosure: String,
    timeout_seconds: u64,
    tokens_max: u32,
    context_tokens: u32,
    response_bytes_max: usize,
    failures_max: usize,
}

/// A request that the page has to send after a wait. The next call passes `tries` back, with the outcome.
#[derive(Serialize)]
pub(crate) struct ModelSend {
    body: String,
    wait_seconds: u64,
    tries: ChatAttempt,
}

#[derive(Serialize)]
pub(crate) struct TurnRequest {
    #[serde(flatten)]
    send: ModelSend,
    /// The limit for the response, if it is streamed.
    stream_bytes_max: Option<usize>,
    exchange: ModelExchange,
    progress: String,
}

#[derive(Serialize)]
pub(crate) struct TurnResult {
    used: bool,
    /// Why the model wasn't used, if it was asked.
    #[serde(skip_serializing_if = "Option::is_none")]
    failure: Option<Option<String>>,
}

#[derive(Serialize)]
#[serde(untagged)]
pub(crate) enum ModelReadReply {
    /// The reply to `partial`.
    Preview {
        preview: String,
    },
    Outcome(ChatOutcome),
}

fn read_api_key(typed: Option<&str>) -> Result<Option<ApiKey>, InterviewRefusal> {
    ApiKey::new(typed.unwrap_or_default()).map_err(InterviewRefusal::invalid)
}

/// Turns anything but a positive whole number into 0, which no limit allows, so that it gets the message with the range.
fn to_whole_number(typed: f64) -> u32 {
    if typed.fract() == 0.0 {
        typed as u32
    } else {
        0
    }
}

/// Reads a limit from 1 to `max`. The error starts with the `requirement`.
fn read_limit(
    typed: Option<f64>,
    default: u64,
    max: u64,
    requirement: &str,
) -> Result<u64, InterviewRefusal> {
    let limit = typed.map_or(default, |it| to_whole_number(it).into());
    let invalid = || InterviewRefusal::invalid(format!("{requirement} from 1 to {max}"));
    Some(limit)
        .filter(|it| (1..=max).contains(it))
        .ok_or_else(invalid)
}

fn read_tokens_max(typed: Option<f64>) -> Result<u32, InterviewRefusal> {
    let [default, max] = [REPLY_TOKENS_DEFAULT, REPLY_TOKENS_MAX].map(u64::from);
    let requirement = "the token limit must be a whole number";
    read_limit(typed, default, max, requirement).map(|it| it as u32)
}

fn read_window(
    typed: Option<f64>,
    tokens_max: u32,
    endpoint: Option<&ModelEndpoint>,
) -> Result<ContextWindow, InterviewRefusal> {
    ContextWindow::new(typed.map(to_whole_number), tokens_max, endpoint)
        .map_err(InterviewRefusal::invalid)
}

/// Handles `model-setup`, which validates the settings and returns what the candidate must agree to. It also lists
/// the presets and tests the connection.
pub(crate) fn handle_model_setup(
    sent: &ModelSetupRequest,
) -> Result<ModelSetupReply, InterviewRefusal> {
    if sent.providers {
        return Ok(ModelSetupReply::Providers {
            providers: model_providers(),
        });
    }
    let [url, model] = [&sent.url, &sent.model].map(|it| it.as_deref().unwrap_or_default());
    let endpoint = ModelEndpoint::new(url, model);
    let endpoint = endpoint.map_err(InterviewRefusal::invalid)?;
    if sent.test {
        return test_connection(sent, &endpoint);
    }
    let has_key = read_api_key(sent.key.as_deref())?.is_some() || sent.has_key;
    let (default, max) = (TIMEOUT_SECONDS_DEFAULT, TIMEOUT_SECONDS_MAX);
    let requirement = "the timeout must be a whole number of seconds";
    let seconds = read_limit(sent.timeout_seconds, default, max, requirement)?;
    let tokens_max = read_tokens_max(sent.tokens_max)?;
    Ok(ModelSetupReply::Settings(ValidModelSettings {
        url: endpoint.url().to_owned(),
        model: endpoint.model().to_owned(),
        headers: find_provider(&endpoint).map(|it| &it.browser_headers),
        disclosure: endpoint.disclosure(has_key),
        timeout_seconds: seconds,
        tokens_max,
        context_tokens: read_window(sent.context_tokens, tokens_max, Some(&endpoint))?.tokens,
        response_bytes_max: RESPONSE_BYTES_MAX,
        failures_max: FAILURES_MAX,
    }))
}

/// Returns how to send a request next, and whether to, given the last attempt and its outcome.
fn read_progress(
    last: Option<ChatAttempt>,
    outcome: Option<ChatOutcome>,
    [tokens_max, context_tokens]: [Option<f64>; 2],
    wants_stream: bool,
) -> Result<(ChatAttempt, ChatProgress), InterviewRefusal> {
    let mut tries = last.unwrap_or_default();
    (tries.tokens_max, tries.wants_stream) = (read_tokens_max(tokens_max)?, wants_stream);
    tries.window = read_window(context_tokens, tries.tokens_max, None)?;
    let progress = outcome.map_or(ChatProgress::Retry(0), |outcome| {
        tries.decide_retry(outcome)
    });
    Ok((tries, progress))
}

/// Returns the next request of a connection test, or the test's result.
fn test_connection(
    sent: &ModelSetupRequest,
    endpoint: &ModelEndpoint,
) -> Result<ModelSetupReply, InterviewRefusal> {
    let limits = [sent.tokens_max, sent.context_tokens];
    Ok(
        match read_progress(sent.tries, sent.outcome.clone(), limits, false)? {
            (tries, ChatProgress::Retry(seconds)) => {
                let body = tries.request_body(&connection_test_request(), endpoint.model());
                let send = ModelSend {
                    body,
                    wait_seconds: seconds,
                    tries,
                };
                ModelSetupReply::Send { send }
            }
            (_, ChatProgress::Done(reply)) => match explain_connection_test(endpoint, reply) {
                Ok(message) => ModelSetupReply::Tested { ok: true, message },
                Err(message) => ModelSetupReply::Tested { ok: false, message },
            },
        },
    )
}

/// Handles `model-read`, which turns an HTTP response into a [`ChatOutcome`], or the start of one into a preview.
pub(crate) fn handle_model_read(
    sent: &ModelReadRequest,
) -> Result<ModelReadReply, InterviewRefusal> {
    let key = read_api_key(sent.key.as_deref())?;
    let mut response = ChatResponse::default();
    response.push(sent.body.as_bytes());
    Ok(match sent.partial {
        true => ModelReadReply::Preview {
            preview: response.question_preview(key.as_ref()),
        },
        false => ModelReadReply::Outcome(response.into_outcome(
            sent.status,
            sent.retry_after.as_deref(),
            key.as_ref(),
        )),
    })
}

/// Where a `model-turn` call has left the model's turn.
pub(crate) enum ModelTurn {
    /// The page has to send this request, and call again with its outcome.
    Send(TurnRequest),
    /// The turn is over. This says whether the model was used, and why not if it failed.
    Over(TurnResult),
}

/// Handles `model-turn`.
pub(crate) fn handle_model_turn(
    sent: &ModelTurnRequest,
    session: &mut Session,
    now_ms: i64,
) -> Result<ModelTurn, InterviewRefusal> {
    let model = validate_model_name(&sent.model)?;
    let task = match &sent.dimension {
        Some(dimension) => ModelTask::scoring(session, dimension),
        None => ModelTask::for_last_message(session),
    };
    let Some(task) = task else {
        return Ok(ModelTurn::Over(TurnResult {
            used: false,
            failure: None,
        }));
    };
    let wants_stream = sent.stream && task.is_streamable();
    let limits = [sent.tokens_max, sent.context_tokens];
    let (mut tries, mut progress) =
        read_progress(sent.tries, sent.outcome.clone(), limits, wants_stream)?;
    let mut exchange = sent.exchange.clone().unwrap_or_default();
    let reply = loop {
        match (progress, exchange.request(&task, session, tries.window)) {
            (ChatProgress::Retry(seconds), Ok(request)) => {
                tries.wants_stream = wants_stream && exchange.is_at_last_part();
                let body = tries.request_body(&request, &model);
                return Ok(ModelTurn::Send(TurnRequest {
                    stream_bytes_max: tries.is_streamed().then_some(STREAM_BYTES_MAX),
                    progress: exchange.progress(&task, &model),
                    send: ModelSend {
                        body,
                        wait_seconds: seconds,
                        tries,
                    },
                    exchange,
                }));
            }
            (ChatProgress::Done(reply), Ok(_)) => match exchange.take_reply(reply) {
                Some(last) => break last,
                None => (tries, progress) = (tries.for_next_request(), ChatProgress::Retry(0)),
            },
            (_, Err(failure)) => break Err(failure),
        }
    };
    let failure = task.apply(session, now_ms, &model, reply).err();
    let message = failure.map(|failure| task.fallback(&failure));
    Ok(ModelTurn::Over(TurnResult {
        used: message.is_none(),
        failure: Some(message),
    }))
}
