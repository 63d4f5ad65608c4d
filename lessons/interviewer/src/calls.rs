//! The calls behind the interview page. They do no I/O: the caller passes the stored journals and the time, and stores
//! the entries that come back. `kvorum learn` stores them in files, and the static site stores them in the browser.
//!
//! A call that acts on an interview takes an optional `id`. Without it, the call means the newest interview, unless that
//! has ended. Unless noted, the reply is the interview: its transcript, its clock and its next `step`.
//!
//! | Call | Request | Notes |
//! |---|---|---|
//! | `look` | optionally `lobby_only` | Replies with the scenarios and the past interviews. Without `lobby_only`, it also opens the interview in progress. |
//! | `list` | empty | Replies with the past interviews, newest first. |
//! | `begin` | `scenario`, `level`, and `minutes` or a `phase` | The scenario and the level are optional. With `practice`, each answer gets the points of a `strong` one. |
//! | `open` | `id`, and optionally `away_ms` | The clock leaves out the last `away_ms`, during which the page was closed. The step of a finished interview holds its report. |
//! | `say` | `text` | Answers the question or asks a clarifying one. A step with a `board` takes the letter of an option. Empty text skips the question. It also works while a design or a run is due. |
//! | `say` | `puzzle`, with the `id` of the step's `puzzle`, all `moves` so far, and optionally `wants_hint` | Plays the moves. The interview comes back with the `puzzle`'s view. |
//! | `ask` | `text` | Asks a clarifying question, or asks for a hint. It also works while a design or a run is due. |
//! | `topic` | `topic` or `phase` | Asks for a fact by its id, or goes back to an earlier phase. |
//! | `estimate` | `values`, as typed, by field id | |
//! | `next` | empty | Skips the rest of the phase, or a self-assessment. |
//! | `pause`, `resume`, `end` | empty | |
//! | `check` | a design's `text` | Replies with its `problems` or its `drawing`. |
//! | `board` | see [`crate::design::board`] | Replies with the whiteboard's state. With `provisional`, a check runs only the short sweep, and looks for no fix. |
//! | `design` | `text`, or empty to keep the design | |
//! | `run` | `predictions`, as option indexes by id | With `prepare`, it only records the predictions. |
//! | `run` | `check`, an index into the step's `checks` | Runs that check ahead of the run, so that the page can show progress. The reply is empty. |
//! | `run` | `provisional` or `full` | Replies with the `run` that the short sweep or the full search gives, and stores nothing. |
//! | `run` | `meanwhile` | Asks a question to fill the wait. The run is due again after its answer. |
//! | `assess` | `dimension`, and the ids that were `covered` or `skip` | |
//! | `mark` | `dimension`, `mark` | Gives a self-assessed score without the checklist. |
//! | `mark` | `id`, `reader`, and `scores` with a `dimension` and a `score` each | Adds a reader's scores to a finished interview. |
//! | `limit` | whether the candidate `named` a limitation | |
//! | `model-line` | `model`, `text`, `asks` | Records a language model's reply or follow-up question. |
//! | `model-score` | `model`, `dimension`, `score`, `quote`, `reason` | Records a language model's score. |
//! | `model-setup` | `url`, `model`, and optionally `key`, `timeout_seconds`, `tokens_max` and `context_tokens` | Replies with the valid settings and their `disclosure`. |
//! | `model-setup` | `providers` | Replies with the presets for common `providers`. |
//! | `model-setup` | the settings, `test`, and the last request's `tries` and `outcome` | Replies with a request to `send`, or with whether the connection is `ok` and a `message`. |
//! | `model-turn` | `model`, a `dimension` to score, `tokens_max`, `context_tokens`, `stream`, and the last request's `tries`, `exchange` and `outcome` | Replies with a request to `send`, or with the interview and the `turn`'s result. |
//! | `model-read` | `status`, `retry_after`, `body`, `key`, `partial` | Replies with the `outcome` of an HTTP response, or the `preview` of a partial one. |
//! | `prompt` | `id` | Replies with the `text` of a prompt for a chat assistant. |
//! | `prompt` | `id`, and the assistant's `reply` | Adds it to the report. The interview comes back with a `message` about what was used. |
//!
//! With `hold`, the interviewer doesn't respond to `say`, `ask` or `model-line`, so that a model can speak next.

pub(crate) mod search;
mod view;

use std::collections::BTreeMap;

use kvorum_design_board::internal::handle_page_call;

use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use super::actions::{InterviewRefusal, ModelScore, TEXT_BYTES_MAX, check_length};
use super::attempt::AttemptRequest;
use super::internal::check_journal_version;
use super::keep::InterviewProgress;
use super::model::{self, page::ModelTurn};
use super::phase::{Length, Level, Phase};
use super::session::Session;
use super::submission::read_submission;
use super::transcript::Entry;
use super::{drawing, report, scenario};

/// The names of all calls.
pub const CALLS: [&str; 25] = [
    "look",
    "list",
    "begin",
    "open",
    "say",
    "ask",
    "topic",
    "estimate",
    "next",
    "pause",
    "resume",
    "end",
    "check",
    "board",
    "design",
    "run",
    "assess",
    "mark",
    "limit",
    "model-line",
    "model-score",
    "model-setup",
    "model-turn",
    "model-read",
    "prompt",
];

/// The entries of one interview, as the caller has stored them.
#[derive(Clone, Debug)]
pub struct StoredJournal {
    /// The interview's id, such as `kv-1`.
    pub id: String,
    /// The entries, oldest first.
    pub entries: Vec<Entry>,
}

/// What the caller has to store before it passes on the reply.
#[derive(Clone, Debug)]
pub struct JournalChange {
    /// The interview's id. If no stored journal has it, the interview is new.
    pub id: String,
    /// The entries to append.
    pub entries: Vec<Entry>,
    /// The scores to add to the progress database.
    pub progress: InterviewProgress,
    /// The report as Markdown, if the interview has ended.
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
    !matches!(name, "model-setup" | "model-read" | "check" | "board")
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
    let unchanged = |body| Ok(InterviewReply { body, change: None });
    match name {
        "check" => {
            return unchanged(design_validation_json(&required_field::<String>(
                sent,
                "text",
                "a design file",
            )?)?);
        }
        "board" => {
            return unchanged(handle_page_call(sent).map_err(InterviewRefusal::malformed)?);
        }
        "model-setup" => return unchanged(model::page::handle_model_setup(sent)?),
        "model-read" => return unchanged(model::page::handle_model_read(sent)?),
        "begin" => return begin_interview(sent, &journals, clock()),
        _ if !CALLS.contains(&name) => {
            return Err(InterviewRefusal::not_found(format!("unknown call {name}")));
        }
        _ => {}
    }
    let id = optional_field::<String>(sent, "id", "an interview's id")?;
    if let Some(journal) = journals.iter().find(|it| Some(&it.id) == id.as_ref()) {
        check_journal_version(&journal.id, &journal.entries).map_err(InterviewRefusal::invalid)?;
    }
    let sessions = journals
        .into_iter()
        .filter_map(|journal| Some((journal.id, Session::from_entries(journal.entries)?)));
    let mut sessions: Vec<(String, Session)> = sessions.collect();
    sessions.sort_by_key(|(_, session)| std::cmp::Reverse(session.begun_ms()));
    let chosen = match id {
        Some(id) => {
            let at = sessions.iter().position(|(known, _)| *known == id);
            Some(at.ok_or_else(|| {
                InterviewRefusal::not_found(format!("there is no interview '{id}'"))
            })?)
        }
        None => sessions
            .first()
            .filter(|(_, newest)| !newest.has_ended())
            .map(|_| 0),
    };
    // Opening an interview restarts its clock after an absence, which a visit to the start screen must not do.
    let is_lobby_only =
        name == "look" && optional_field(sent, "lobby_only", "true or false")? == Some(true);
    let reply = match chosen.filter(|_| name != "list" && !is_lobby_only) {
        Some(at) => {
            let (id, session) = &mut sessions[at];
            Some(apply_call(name, sent, id, session, clock)?)
        }
        None => None,
    };
    match name {
        "list" => unchanged(json!({ "past": view::past_interviews_json(&sessions) })),
        "look" => {
            let (interview, change) =
                reply.map_or((Value::Null, None), |reply| (reply.body, reply.change));
            Ok(InterviewReply {
                body: view::start_page_json(&sessions, interview),
                change,
            })
        }
        _ => reply.ok_or_else(|| InterviewRefusal::not_found("no interview is in progress")),
    }
}

fn design_validation_json(text: &str) -> Result<Value, InterviewRefusal> {
    Ok(match read_submission(check_length(text, TEXT_BYTES_MAX)?) {
        Ok(design) => json!({ "problems": [], "drawing": drawing::svg(&design) }),
        Err(problems) => {
            json!({ "problems": problems.iter().map(ToString::to_string).collect::<Vec<_>>() })
        }
    })
}

fn begin_interview(
    sent: &Value,
    journals: &[StoredJournal],
    now_ms: i64,
) -> Result<InterviewReply, InterviewRefusal> {
    let ids = scenario::all().iter().map(|one| one.id.as_str());
    let ids = format!("one of: {}", ids.collect::<Vec<_>>().join(", "));
    let scenario = match optional_field::<String>(sent, "scenario", &ids)? {
        Some(id) => scenario::find(&id).ok_or_else(|| field_type_error("scenario", &ids))?,
        None => &scenario::all()[0],
    };
    let level = optional_field(sent, "level", "junior, senior or staff")?.unwrap_or(Level::Senior);
    let phases = format!("one of: {}", Phase::ALL.map(Phase::name).join(", "));
    let length = match (
        optional_field(sent, "phase", &phases)?,
        sent["minutes"].as_u64(),
    ) {
        (Some(phase), _) => Length::Drill(phase),
        (None, Some(45)) => Length::Minutes45,
        (None, Some(60)) => Length::Minutes60,
        _ => {
            return Err(field_type_error(
                "minutes",
                "45 or 60, unless a \"phase\" is given",
            ));
        }
    };
    let id = (1..=journals.len() + 1)
        .map(|number| format!("{}-{number}", scenario.id))
        .find(|id| journals.iter().all(|journal| journal.id != *id))
        .unwrap_or_default();
    let past = Vec::from_iter(
        journals
            .iter()
            .filter_map(|it| Session::from_entries(it.entries.clone())),
    );
    let request = AttemptRequest {
        scenario,
        has_design: false,
        level,
        length,
    };
    let mut session = Session::from_entries(request.opening_entries(&past, now_ms))
        .ok_or_else(|| field_type_error("scenario", &ids))?;
    if optional_field(sent, "practice", "true or false")? == Some(true) {
        crate::practice::turn_on_practice(&mut session, now_ms);
    }
    session.advance(now_ms);
    Ok(build_reply(&id, &session, 0, now_ms, false))
}

/// Applies a call to an interview, and lets the interviewer respond.
fn apply_call(
    name: &str,
    sent: &Value,
    id: &str,
    session: &mut Session,
    clock: &dyn Fn() -> i64,
) -> Result<InterviewReply, InterviewRefusal> {
    let stored = session.transcript.entries.len();
    let now_ms = clock();
    let text = |name: &str| required_field::<String>(sent, name, "text");
    let flag = |name: &str| {
        optional_field::<bool>(sent, name, "true or false").map(Option::unwrap_or_default)
    };
    let score = |name: &str| {
        let score = required_field::<u64>(sent, name, "a number from 1 to 4")?;
        Ok::<u8, InterviewRefusal>(u8::try_from(score).unwrap_or(u8::MAX))
    };
    let unchanged = |body| Ok(InterviewReply { body, change: None });
    if name == "prompt" {
        let Some(pasted) = optional_field::<String>(sent, "reply", "text")? else {
            return unchanged(json!({ "text": model::export(session) }));
        };
        let message = model::pasted::import_reply(session, now_ms, &pasted)?;
        let mut reply = build_reply(id, session, stored, now_ms, false);
        reply.body["message"] = message.into();
        return Ok(reply);
    }
    if name == "model-turn" {
        let turn = match model::page::handle_model_turn(sent, session, now_ms)? {
            ModelTurn::Send(request) => return unchanged(json!({ "send": request })),
            ModelTurn::Over(turn) => turn,
        };
        session.advance_with_clock(clock);
        let mut reply = build_reply(id, session, stored, clock(), false);
        reply.body["turn"] = turn;
        return Ok(reply);
    }
    let holds = matches!(name, "say" | "ask" | "model-line") && flag("hold")?;
    if name == "open"
        && let Some(away_ms) = optional_field(sent, "away_ms", "a whole number of milliseconds")?
    {
        session.exclude_absence(now_ms.saturating_sub(away_ms), now_ms);
    }
    session.exclude_idle_time(now_ms);
    // After a crash or a call with `hold`, the interviewer may not have responded yet, so let it catch up first.
    if name != "model-line" {
        session.advance_with_clock(clock);
    }
    let mut puzzle = None;
    match name {
        "say" if !sent["puzzle"].is_null() => {
            if !sent["text"].is_null() {
                return Err(field_type_error("text", "left out beside a \"puzzle\""));
            }
            let request = required_field(sent, "puzzle", "an object with an id and moves")?;
            puzzle = Some(session.play_puzzle(now_ms, &request)?);
        }
        "say" => session.say(now_ms, &text("text")?)?,
        "ask" => session.clarify(now_ms, &text("text")?)?,
        "topic" if sent["topic"].is_null() && !sent["phase"].is_null() => {
            session.go_back(now_ms, &text("phase")?)?
        }
        "topic" => session.choose_topic(now_ms, &text("topic")?)?,
        "estimate" => {
            let values: BTreeMap<String, Value> =
                required_field(sent, "values", "an object like {\"peak_reads\": \"28k\"}")?;
            let typed = values.into_iter().filter(|(_, value)| !value.is_null());
            let typed = typed.map(|(id, value)| (id, to_text(&value)));
            session.estimate(now_ms, &typed.collect())?;
        }
        "next" => session.skip(now_ms)?,
        "pause" | "resume" => session.set_paused(now_ms, name == "pause")?,
        "end" => session.end(now_ms)?,
        "design" => session.submit_design(
            now_ms,
            optional_field::<String>(sent, "text", "a design file")?.as_deref(),
        )?,
        "run" if flag("provisional")? || flag("full")? || search::is_search_call(name, sent) => {
            return unchanged(search::search(session.clone(), sent, now_ms)?);
        }
        "run" if flag("meanwhile")? => search::ask_meanwhile(session, now_ms)?,
        "run" => {
            let given = optional_field(
                sent,
                "predictions",
                "an object that maps each prediction's id to an option's index",
            )?;
            session.predict(now_ms, given.unwrap_or_default())?;
            if !flag("prepare")? {
                search::record_run(session, clock)?;
            }
        }
        "assess" => {
            let covered = match flag("skip")? {
                true => None,
                false => Some(required_field(
                    sent,
                    "covered",
                    "a list of key point ids, unless \"skip\" is true",
                )?),
            };
            session.assess(now_ms, &text("dimension")?, covered)?;
        }
        "mark" if !sent["scores"].is_null() => {
            let scores: Vec<_> = required_field(
                sent,
                "scores",
                "a list of objects, each with a \"dimension\" and a \"score\"",
            )?;
            let reader = required_field(sent, "reader", "friend, candidate or assistant")?;
            crate::reader::record_reader_scores(session, now_ms, reader, &scores, &[])?;
        }
        "mark" => session.assess_directly(now_ms, &text("dimension")?, score("mark")?)?,
        "limit" => session
            .record_limitation_named(now_ms, required_field(sent, "named", "true or false")?)?,
        "model-line" => {
            session.record_model_message(now_ms, &text("model")?, &text("text")?, flag("asks")?)?
        }
        "model-score" => {
            let scored = ModelScore {
                model: &text("model")?,
                dimension: &text("dimension")?,
                score: score("score")?,
                quote: &text("quote")?,
                reason: &text("reason")?,
            };
            session.record_model_score(now_ms, scored)?;
        }
        _ => {}
    }
    if !holds {
        session.advance_with_clock(clock);
    }
    let mut reply = build_reply(id, session, stored, clock(), holds);
    if let Some(view) = puzzle {
        reply.body["puzzle"] = json!(view);
    }
    Ok(reply)
}

/// Builds the reply for an interview whose first `stored` entries are already stored.
fn build_reply(
    id: &str,
    session: &Session,
    stored: usize,
    now_ms: i64,
    holds: bool,
) -> InterviewReply {
    let entries = &session.transcript.entries[stored..];
    InterviewReply {
        body: view::interview_json(id, session, now_ms, holds),
        change: (!entries.is_empty()).then(|| JournalChange {
            id: id.to_owned(),
            entries: entries.to_vec(),
            progress: InterviewProgress::since(session, stored),
            report: session.has_ended().then(|| report::markdown(session)),
        }),
    }
}

fn field_type_error(name: &str, what: &str) -> InterviewRefusal {
    InterviewRefusal::malformed(format!("the request's \"{name}\" must be {what}"))
}

/// Returns a string without its quotes, and any other value as JSON.
pub(crate) fn to_text(value: &Value) -> String {
    value
        .as_str()
        .map_or_else(|| value.to_string(), str::to_owned)
}

pub(crate) fn optional_field<T: DeserializeOwned>(
    sent: &Value,
    name: &str,
    what: &str,
) -> Result<Option<T>, InterviewRefusal> {
    serde::Deserialize::deserialize(&sent[name]).map_err(|_| field_type_error(name, what))
}

pub(crate) fn required_field<T: DeserializeOwned>(
    sent: &Value,
    name: &str,
    what: &str,
) -> Result<T, InterviewRefusal> {
    optional_field(sent, name, what)?.ok_or_else(|| field_type_error(name, what))
}
