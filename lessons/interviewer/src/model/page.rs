//! The calls with which the interview page uses a model. The page only carries the HTTP requests.

use serde_json::{Value, json};

use super::chat::{
    ApiKey, ChatOutcome, ChatProgress, ChatTries, ModelEndpoint, RESPONSE_BYTES_MAX,
    TIMEOUT_SECONDS_DEFAULT, TIMEOUT_SECONDS_MAX,
};
use super::{FAILURES_MAX, ModelTask};
use crate::actions::{InterviewRefusal, model_name};
use crate::calls::{field, optional};
use crate::session::Session;

fn key(sent: &Value) -> Result<Option<ApiKey>, InterviewRefusal> {
    let text = optional::<String>(sent, "key", "text")?;
    ApiKey::new(&text.unwrap_or_default()).map_err(InterviewRefusal::invalid)
}

/// Handles `model-setup`, which validates the settings and returns what the candidate must agree to.
pub(crate) fn setup(sent: &Value) -> Result<Value, InterviewRefusal> {
    let text = |name| field::<String>(sent, name, "text");
    let endpoint = ModelEndpoint::new(&text("url")?, &text("model")?);
    let endpoint = endpoint.map_err(InterviewRefusal::invalid)?;
    let has_key = key(sent)?.is_some() || sent["has_key"] == true;
    let seconds = match &sent["timeout_seconds"] {
        Value::Null => Some(TIMEOUT_SECONDS_DEFAULT),
        seconds => seconds.as_u64(),
    };
    let seconds = seconds.filter(|seconds| (1..=TIMEOUT_SECONDS_MAX).contains(seconds));
    let seconds = seconds.ok_or_else(|| {
        InterviewRefusal::invalid(format!(
            "the timeout must be a whole number of seconds from 1 to {TIMEOUT_SECONDS_MAX}"
        ))
    })?;
    Ok(json!({
        "url": endpoint.url(),
        "model": endpoint.model(),
        "disclosure": endpoint.disclosure(has_key),
        "timeout_seconds": seconds,
        "response_bytes_max": RESPONSE_BYTES_MAX,
        "failures_max": FAILURES_MAX,
    }))
}

/// Handles `model-read`, which turns an HTTP response into a [`ChatOutcome`].
pub(crate) fn read(sent: &Value) -> Result<Value, InterviewRefusal> {
    let outcome = ChatOutcome::of(
        field(sent, "status", "an HTTP status code")?,
        sent["retry_after"].as_str(),
        field::<String>(sent, "body", "text")?.as_bytes(),
        key(sent)?.as_ref(),
    );
    Ok(json!(outcome))
}

/// Where a `model-turn` call has left the model's turn.
pub(crate) enum ModelTurn {
    /// The page has to send this request, and call again with its outcome.
    Send(Value),
    /// The turn is over. This says whether the model was used, and why not if it failed.
    Over(Value),
}

/// Handles `model-turn`.
pub(crate) fn turn(
    sent: &Value,
    session: &mut Session,
    now_ms: i64,
) -> Result<ModelTurn, InterviewRefusal> {
    let model = model_name(&field::<String>(sent, "model", "text")?)?;
    let task = match optional::<String>(sent, "dimension", "text")? {
        Some(dimension) => ModelTask::scoring(session, &dimension),
        None => ModelTask::after_speech(session),
    };
    let Some(task) = task else {
        return Ok(ModelTurn::Over(json!({ "used": false })));
    };
    let tries = optional::<ChatTries>(sent, "tries", "the object from the last reply")?;
    let mut tries = tries.unwrap_or_default();
    let outcome = optional::<ChatOutcome>(sent, "outcome", "the outcome of a request")?;
    let progress = outcome.map_or(ChatProgress::Retry(0), |outcome| tries.after(outcome));
    let reply = match (progress, task.request(session)) {
        (ChatProgress::Retry(seconds), Ok(request)) => {
            return Ok(ModelTurn::Send(json!({
                "body": request.body(&model, tries),
                "wait_seconds": seconds,
                "tries": tries,
                "progress": task.progress(&model),
            })));
        }
        (ChatProgress::Done(reply), Ok(_)) => reply,
        (_, Err(failure)) => Err(failure),
    };
    let failure = task.apply(session, now_ms, &model, reply).err();
    let message = failure.map(|failure| task.fallback(&failure));
    Ok(ModelTurn::Over(
        json!({ "used": message.is_none(), "failure": message }),
    ))
}
