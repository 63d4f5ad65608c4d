//! The calls behind the interview page. They do no I/O: the caller passes the stored journals and the time, and stores
//! the entries that come back. `kvorum learn` stores them in files, and the static site stores them in the browser.
//!
//! A call that acts on an interview takes an optional `id`. Without it, the call means the newest interview, unless that
//! has ended. Unless noted, the reply is the interview: its transcript, its clock and its next `step`.
//!
//! | Call | Request | Notes |
//! |---|---|---|
//! | `look` | optionally `lobby_only` | Replies with the scenarios and the past interviews. Without `lobby_only`, it also opens the interview in progress. |
//! | `begin` | `scenario`, `level`, and `minutes` or a `phase` | The scenario and the level are optional. With `practice`, each answer gets the points of a `strong` one. |
//! | `open` | `id`, and optionally `away_ms` | The clock leaves out the last `away_ms`, during which the page was closed. The step of a finished interview holds its report. |
//! | `say` | `text` | Answers the question or asks a clarifying one. A step with a `board` takes the letter of an option. Empty text skips the question. It also works while a design or a run is due. |
//! | `say` | `puzzle`, with the `id` of the step's `puzzle`, all `moves` so far, and optionally `wants_hint` | Plays the moves. The interview comes back with the `puzzle`'s view. |
//! | `ask` | `text` | Asks a clarifying question, or asks for a hint. It also works while a design or a run is due. |
//! | `topic` | `topic` or `phase` | Asks for a fact by its id, or goes back to an earlier phase. |
//! | `estimate` | `values`, as typed, by field id | |
//! | `next` | empty | Skips the rest of the phase, or a self-assessment. |
//! | `pause`, `resume`, `end` | empty | |
//! | `design` | `text`, or empty to keep the design | |
//! | `run` | `predictions`, as option indexes by id | With `prepare`, it only records the predictions. |
//! | `run` | `check`, an index into the step's `checks` | Runs that check ahead of the run, so that the page can show progress. The reply is empty. |
//! | `run` | `provisional` or `full` | Replies with the `run` that the short sweep or the full search gives, and stores nothing. |
//! | `run` | `meanwhile` | Asks a question to fill the wait. The run is due again after its answer. |
//! | `assess` | `dimension`, and the ids that were `covered` or `skip` | |
//! | `mark` | `id`, `reader`, and `scores` with a `dimension` and a `score` each | Adds a reader's scores to a finished interview. |
//! | `model-setup` | `url`, `model`, and optionally `key`, `timeout_seconds`, `tokens_max` and `context_tokens` | Replies with the valid settings and their `disclosure`. |
//! | `model-setup` | `providers` | Replies with the presets for common `providers`. |
//! | `model-setup` | the settings, `test`, and the last request's `tries` and `outcome` | Replies with a request to `send`, or with whether the connection is `ok` and a `message`. |
//! | `model-turn` | `model`, a `dimension` to score, `tokens_max`, `context_tokens`, `stream`, and the last request's `tries`, `exchange` and `outcome` | Replies with a request to `send`, or with the interview and the `turn`'s result. |
//! | `model-read` | `status`, `retry_after`, `body`, `key`, `partial` | Replies with the `outcome` of an HTTP response, or the `preview` of a partial one. |
//! | `prompt` | `id` | Replies with the `text` of a prompt for a chat assistant. |
//! | `prompt` | `id`, and the assistant's `reply` | Adds it to the report. The interview comes back with a `message` about what was used. |
//!
//! With `hold`, the interviewer doesn't respond to `say` or `ask`, so that a model can speak next.

mod handlers;
pub(crate) mod requests;
pub(crate) mod search;
mod view;

use kvorum_page_calls::{CallEnvelope, CallGroup, dispatch_call};
use serde_json::Value;

use super::actions::InterviewRefusal;
use super::keep::InterviewProgress;
use super::model::page::{ModelReadReply, ModelSetupReply};
use super::stored::StoredJournal;
use super::transcript::Entry;
use handlers::InterviewCall;

/// What the caller has to store before it passes on the reply.
#[derive(Clone, Debug)]
pub struct JournalChange {
    /// The interview's id. If no stored journal has it, the interview is new.
    pub id: String,
    /// The entries to append with [`crate::stored::lines_to_append`]. There are none if the call only converted the journal.
    pub entries: Vec<Entry>,
    /// The scores to add to the progress database.
    pub progress: InterviewProgress,
    /// The report as Markdown, if the entries ended the interview or changed its report.
    pub report: Option<String>,
}

/// The result of a call.
#[derive(Clone, Debug)]
pub struct InterviewReply {
    /// The reply for the page.
    pub body: Value,
    /// What to store, if anything.
    pub change: Option<JournalChange>,
}

/// Returns whether a call reads the stored journals. Calls that don't can run concurrently with any other call.
#[must_use]
pub fn needs_journals(name: &str) -> bool {
    let row = CallGroup::Interview.find(name);
    row.is_none_or(|it| it.envelope == CallEnvelope::Journals)
}

/// Handles one call. `clock` returns the time in milliseconds since the Unix epoch.
///
/// # Errors
/// Returns an [`InterviewRefusal`] if the call is unknown, malformed or out of turn. There is nothing to store then.
pub fn call(
    name: &str,
    sent: &Value,
    journals: Vec<StoredJournal>,
    clock: &dyn Fn() -> i64,
) -> Result<InterviewReply, InterviewRefusal> {
    let mut call = InterviewCall::new(journals, clock);
    let body = dispatch_call!(Interview, name, sent, (&mut call), |it| {
        InterviewRefusal::malformed(it.to_string())
    });
    Ok(InterviewReply {
        body: body.ok_or_else(|| InterviewRefusal::not_found(format!("unknown call {name}")))?,
        change: call.change,
    })
}
