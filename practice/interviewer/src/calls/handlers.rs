//! The handlers of the interview's calls, which `lessons/page-calls/src/table.rs` lists.

use std::collections::BTreeMap;

use kvorum_challenges::internal::PuzzleView;
use serde::Serialize;
use serde_json::Value;

use super::view::{self, InterviewLobby, InterviewRun, InterviewState, PastInterviews};
use super::{
    JournalChange, StoredJournal, field_type_error, optional_field, required_field, search, to_text,
};
use crate::actions::{InterviewRefusal, ModelScore, TEXT_BYTES_MAX, check_length};
use crate::attempt::AttemptRequest;
use crate::internal::check_journal_version;
use crate::keep::InterviewProgress;
use crate::model::page::{ModelReadReply, ModelSetupReply, ModelTurn, TurnRequest, TurnResult};
use crate::phase::{Length, Level, Phase};
use crate::session::Session;
use crate::submission::read_submission;
use crate::{drawing, model, report, scenario};

type Answered<Reply> = Result<Reply, InterviewRefusal>;

#[derive(Serialize)]
pub(super) struct SayReply<'a> {
    #[serde(flatten)]
    interview: InterviewState<'a>,
    /// The view after the request's moves, if it has a `puzzle`.
    #[serde(skip_serializing_if = "Option::is_none")]
    puzzle: Option<PuzzleView>,
}

#[derive(Serialize)]
pub(super) struct DesignValidation {
    problems: Vec<String>,
    /// The design as SVG, if it has no problems.
    #[serde(skip_serializing_if = "Option::is_none")]
    drawing: Option<String>,
}

#[derive(Serialize)]
#[serde(untagged)]
pub(super) enum InterviewRunReply<'a> {
    Interview(Box<InterviewState<'a>>),
    /// The reply to `provisional` or `full`.
    Searched {
        run: Option<InterviewRun<'a>>,
    },
    /// The reply to `check`.
    Checked {},
}

#[derive(Serialize)]
#[serde(untagged)]
pub(super) enum AssistantReply<'a> {
    Prompt {
        text: String,
    },
    /// The interview with the assistant's reply, and a message about what was used.
    Imported {
        #[serde(flatten)]
        interview: Box<InterviewState<'a>>,
        message: String,
    },
}

#[derive(Serialize)]
#[serde(untagged)]
pub(super) enum ModelTurnReply<'a> {
    Send {
        send: TurnRequest,
    },
    Over {
        #[serde(flatten)]
        interview: Box<InterviewState<'a>>,
        turn: TurnResult,
    },
}

/// The stored interviews during one call, and what the call changes.
pub(super) struct InterviewCall<'c> {
    journals: Vec<StoredJournal>,
    clock: &'c dyn Fn() -> i64,
    /// The journals once they are loaded, newest first, each with its ID.
    sessions: Vec<(String, Session)>,
    /// The index of the session that the call acts on, and the number of its entries that are already stored.
    chosen: usize,
    stored: usize,
    pub(super) change: Option<JournalChange>,
}

impl<'c> InterviewCall<'c> {
    pub(super) fn new(journals: Vec<StoredJournal>, clock: &'c dyn Fn() -> i64) -> Self {
        Self {
            journals,
            clock,
            sessions: Vec::new(),
            chosen: 0,
            stored: 0,
            change: None,
        }
    }

    /// Loads the journals, and returns whether the request means one of them.
    fn load(&mut self, sent: &Value) -> Answered<bool> {
        let id = optional_field::<String>(sent, "id", "an interview's id")?;
        if let Some(journal) = self.journals.iter().find(|it| Some(&it.id) == id.as_ref()) {
            check_journal_version(&journal.id, &journal.entries)
                .map_err(InterviewRefusal::invalid)?;
        }
        let journals = self.journals.drain(..);
        self.sessions
            .extend(journals.filter_map(|it| Some((it.id, Session::from_entries(it.entries)?))));
        self.sessions
            .sort_by_key(|(_, session)| std::cmp::Reverse(session.begun_ms()));
        let Some(id) = id else {
            return Ok(self.sessions.first().is_some_and(|it| !it.1.has_ended()));
        };
        let at = self.sessions.iter().position(|(known, _)| *known == id);
        self.chosen =
            at.ok_or_else(|| InterviewRefusal::not_found(format!("there is no interview '{id}'")))?;
        Ok(true)
    }

    fn session(&mut self) -> &mut Session {
        &mut self.sessions[self.chosen].1
    }

    /// Loads the request's interview, and returns it with the time.
    fn open(&mut self, sent: &Value) -> Answered<(&mut Session, i64)> {
        if !self.load(sent)? {
            return Err(InterviewRefusal::not_found("no interview is in progress"));
        }
        self.stored = self.session().transcript.entries.len();
        let now_ms = (self.clock)();
        Ok((self.session(), now_ms))
    }

    /// Does the same, and lets the interviewer catch up. After a crash or a call with `hold`, it may not have responded yet.
    fn resume(&mut self, sent: &Value) -> Answered<(&mut Session, i64)> {
        let clock = self.clock;
        let (session, now_ms) = self.open(sent)?;
        session.exclude_idle_time(now_ms);
        session.advance_with_clock(clock);
        Ok((session, now_ms))
    }

    /// Lets the interviewer respond, unless the request `holds` that, and returns the interview.
    fn respond(&mut self, holds: bool) -> InterviewState<'_> {
        let now_ms = self.advance(holds);
        self.view(now_ms, holds)
    }

    /// Lets the interviewer respond, notes the change, and returns the time after it.
    fn advance(&mut self, holds: bool) -> i64 {
        let clock = self.clock;
        if !holds {
            self.session().advance_with_clock(clock);
        }
        let now_ms = clock();
        self.note_change();
        now_ms
    }

    fn note_change(&mut self) {
        let (id, session) = &self.sessions[self.chosen];
        let entries = &session.transcript.entries[self.stored..];
        self.change = (!entries.is_empty()).then(|| JournalChange {
            id: id.clone(),
            entries: entries.to_vec(),
            progress: InterviewProgress::since(session, self.stored),
            report: session.has_ended().then(|| report::markdown(session)),
        });
    }

    fn view(&self, now_ms: i64, holds: bool) -> InterviewState<'_> {
        let (id, session) = &self.sessions[self.chosen];
        view::describe_interview(id, session, now_ms, holds)
    }
}

fn text(sent: &Value, name: &str) -> Answered<String> {
    required_field(sent, name, "text")
}

fn flag(sent: &Value, name: &str) -> Answered<bool> {
    optional_field(sent, name, "true or false").map(Option::unwrap_or_default)
}

fn score(sent: &Value, name: &str) -> Answered<u8> {
    let score = required_field::<u64>(sent, name, "a number from 1 to 4")?;
    Ok(u8::try_from(score).unwrap_or(u8::MAX))
}

pub(super) fn look<'a>(
    call: &'a mut InterviewCall<'_>,
    sent: &Value,
) -> Answered<InterviewLobby<'a>> {
    let has_interview = call.load(sent)?;
    // Opening an interview restarts its clock after an absence, which a visit to the start screen must not do.
    let mut opened_ms = None;
    if !flag(sent, "lobby_only")? && has_interview {
        call.resume(sent)?;
        opened_ms = Some(call.advance(false));
    }
    let interview = opened_ms.map(|it| call.view(it, false));
    Ok(view::describe_lobby(&call.sessions, interview))
}

pub(super) fn list<'a>(
    call: &'a mut InterviewCall<'_>,
    sent: &Value,
) -> Answered<PastInterviews<'a>> {
    call.load(sent)?;
    Ok(view::list_past_interviews(&call.sessions))
}

pub(super) fn begin<'a>(
    call: &'a mut InterviewCall<'_>,
    sent: &Value,
) -> Answered<InterviewState<'a>> {
    let (journals, now_ms) = (&call.journals, (call.clock)());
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
    if optional_field(sent, "practice", "true or false")? != Some(false) {
        crate::practice::turn_on_practice(&mut session, now_ms);
    }
    session.advance(now_ms);
    call.sessions.push((id, session));
    call.note_change();
    Ok(call.view(now_ms, false))
}

pub(super) fn open<'a>(
    call: &'a mut InterviewCall<'_>,
    sent: &Value,
) -> Answered<InterviewState<'a>> {
    let clock = call.clock;
    let (session, now_ms) = call.open(sent)?;
    if let Some(away_ms) = optional_field(sent, "away_ms", "a whole number of milliseconds")? {
        session.exclude_absence(now_ms.saturating_sub(away_ms), now_ms);
    }
    session.exclude_idle_time(now_ms);
    session.advance_with_clock(clock);
    Ok(call.respond(false))
}

pub(super) fn say<'a>(call: &'a mut InterviewCall<'_>, sent: &Value) -> Answered<SayReply<'a>> {
    let (session, now_ms) = call.resume(sent)?;
    let (holds, mut puzzle) = (flag(sent, "hold")?, None);
    if sent["puzzle"].is_null() {
        session.say(now_ms, &text(sent, "text")?)?;
    } else if sent["text"].is_null() {
        let request = required_field(sent, "puzzle", "an object with an id and moves")?;
        puzzle = Some(session.play_puzzle(now_ms, &request)?);
    } else {
        return Err(field_type_error("text", "left out beside a \"puzzle\""));
    }
    let interview = call.respond(holds);
    Ok(SayReply { interview, puzzle })
}

pub(super) fn ask<'a>(
    call: &'a mut InterviewCall<'_>,
    sent: &Value,
) -> Answered<InterviewState<'a>> {
    let (session, now_ms) = call.resume(sent)?;
    let holds = flag(sent, "hold")?;
    session.clarify(now_ms, &text(sent, "text")?)?;
    Ok(call.respond(holds))
}

pub(super) fn choose_topic<'a>(
    call: &'a mut InterviewCall<'_>,
    sent: &Value,
) -> Answered<InterviewState<'a>> {
    let (session, now_ms) = call.resume(sent)?;
    match sent["topic"].is_null() && !sent["phase"].is_null() {
        true => session.go_back(now_ms, &text(sent, "phase")?)?,
        false => session.choose_topic(now_ms, &text(sent, "topic")?)?,
    }
    Ok(call.respond(false))
}

pub(super) fn estimate<'a>(
    call: &'a mut InterviewCall<'_>,
    sent: &Value,
) -> Answered<InterviewState<'a>> {
    let (session, now_ms) = call.resume(sent)?;
    let values: BTreeMap<String, Value> =
        required_field(sent, "values", "an object like {\"peak_reads\": \"28k\"}")?;
    let typed = values.into_iter().filter(|(_, value)| !value.is_null());
    let typed = typed.map(|(id, value)| (id, to_text(&value)));
    session.estimate(now_ms, &typed.collect())?;
    Ok(call.respond(false))
}

pub(super) fn skip<'a>(
    call: &'a mut InterviewCall<'_>,
    sent: &Value,
) -> Answered<InterviewState<'a>> {
    let (session, now_ms) = call.resume(sent)?;
    session.skip(now_ms)?;
    Ok(call.respond(false))
}

pub(super) fn pause<'a>(
    call: &'a mut InterviewCall<'_>,
    sent: &Value,
) -> Answered<InterviewState<'a>> {
    let (session, now_ms) = call.resume(sent)?;
    session.set_paused(now_ms, true)?;
    Ok(call.respond(false))
}

pub(super) fn resume<'a>(
    call: &'a mut InterviewCall<'_>,
    sent: &Value,
) -> Answered<InterviewState<'a>> {
    let (session, now_ms) = call.resume(sent)?;
    session.set_paused(now_ms, false)?;
    Ok(call.respond(false))
}

pub(super) fn end<'a>(
    call: &'a mut InterviewCall<'_>,
    sent: &Value,
) -> Answered<InterviewState<'a>> {
    let (session, now_ms) = call.resume(sent)?;
    session.end(now_ms)?;
    Ok(call.respond(false))
}

pub(super) fn submit_design<'a>(
    call: &'a mut InterviewCall<'_>,
    sent: &Value,
) -> Answered<InterviewState<'a>> {
    let (session, now_ms) = call.resume(sent)?;
    let design = optional_field::<String>(sent, "text", "a design file")?;
    session.submit_design(now_ms, design.as_deref())?;
    Ok(call.respond(false))
}

pub(super) fn assess<'a>(
    call: &'a mut InterviewCall<'_>,
    sent: &Value,
) -> Answered<InterviewState<'a>> {
    let (session, now_ms) = call.resume(sent)?;
    if let Some(entry) = optional_field(sent, "answer", "the entry of an answer")? {
        if ["dimension", "covered", "skip"]
            .iter()
            .any(|it| !sent[it].is_null())
        {
            return Err(field_type_error("answer", "sent with \"ticked\" alone"));
        }
        let ticked: Vec<usize> = required_field(sent, "ticked", "a list of positions")?;
        crate::practice::tick_points(session, now_ms, entry, &ticked)?;
        return Ok(call.respond(false));
    }
    let covered = match flag(sent, "skip")? {
        true => None,
        false => Some(required_field(
            sent,
            "covered",
            "a list of key point ids, unless \"skip\" is true",
        )?),
    };
    session.assess(now_ms, &text(sent, "dimension")?, covered)?;
    Ok(call.respond(false))
}

pub(super) fn mark<'a>(
    call: &'a mut InterviewCall<'_>,
    sent: &Value,
) -> Answered<InterviewState<'a>> {
    let (session, now_ms) = call.resume(sent)?;
    if sent["scores"].is_null() {
        session.assess_directly(now_ms, &text(sent, "dimension")?, score(sent, "mark")?)?;
    } else {
        let scores: Vec<_> = required_field(
            sent,
            "scores",
            "a list of objects, each with a \"dimension\" and a \"score\"",
        )?;
        let reader = required_field(sent, "reader", "friend, candidate or assistant")?;
        crate::reader::record_reader_scores(session, now_ms, reader, &scores, &[])?;
    }
    Ok(call.respond(false))
}

pub(super) fn record_limitation<'a>(
    call: &'a mut InterviewCall<'_>,
    sent: &Value,
) -> Answered<InterviewState<'a>> {
    let (session, now_ms) = call.resume(sent)?;
    session.record_limitation_named(now_ms, required_field(sent, "named", "true or false")?)?;
    Ok(call.respond(false))
}

pub(super) fn record_model_score<'a>(
    call: &'a mut InterviewCall<'_>,
    sent: &Value,
) -> Answered<InterviewState<'a>> {
    let (session, now_ms) = call.resume(sent)?;
    let scored = ModelScore {
        model: &text(sent, "model")?,
        dimension: &text(sent, "dimension")?,
        score: score(sent, "score")?,
        quote: &text(sent, "quote")?,
        reason: &text(sent, "reason")?,
    };
    session.record_model_score(now_ms, scored)?;
    Ok(call.respond(false))
}

pub(super) fn run<'a>(
    call: &'a mut InterviewCall<'_>,
    sent: &Value,
) -> Answered<InterviewRunReply<'a>> {
    let clock = call.clock;
    let (session, now_ms) = call.resume(sent)?;
    if flag(sent, "provisional")? || flag(sent, "full")? || search::is_search_call("run", sent) {
        // No change is noted, so the search stores nothing.
        return search::search(call.session(), sent, now_ms);
    }
    if flag(sent, "meanwhile")? {
        search::ask_meanwhile(session, now_ms)?;
    } else {
        let given = optional_field(
            sent,
            "predictions",
            "an object that maps each prediction's id to an option's index",
        )?;
        session.predict(now_ms, given.unwrap_or_default())?;
        if !flag(sent, "prepare")? {
            search::record_run(session, clock)?;
        }
    }
    Ok(InterviewRunReply::Interview(Box::new(call.respond(false))))
}

pub(super) fn exchange_prompt<'a>(
    call: &'a mut InterviewCall<'_>,
    sent: &Value,
) -> Answered<AssistantReply<'a>> {
    let (session, now_ms) = call.open(sent)?;
    let Some(pasted) = optional_field::<String>(sent, "reply", "text")? else {
        let text = model::export(session);
        return Ok(AssistantReply::Prompt { text });
    };
    let message = model::pasted::import_reply(session, now_ms, &pasted)?;
    call.note_change();
    let interview = Box::new(call.view(now_ms, false));
    Ok(AssistantReply::Imported { interview, message })
}

pub(super) fn record_model_line<'a>(
    call: &'a mut InterviewCall<'_>,
    sent: &Value,
) -> Answered<InterviewState<'a>> {
    let (session, now_ms) = call.open(sent)?;
    let holds = flag(sent, "hold")?;
    session.exclude_idle_time(now_ms);
    session.record_model_message(
        now_ms,
        &text(sent, "model")?,
        &text(sent, "text")?,
        flag(sent, "asks")?,
    )?;
    Ok(call.respond(holds))
}

pub(super) fn take_model_turn<'a>(
    call: &'a mut InterviewCall<'_>,
    sent: &Value,
) -> Answered<ModelTurnReply<'a>> {
    let (session, now_ms) = call.open(sent)?;
    Ok(
        match model::page::handle_model_turn(sent, session, now_ms)? {
            ModelTurn::Send(send) => ModelTurnReply::Send { send },
            ModelTurn::Over(turn) => ModelTurnReply::Over {
                interview: Box::new(call.respond(false)),
                turn,
            },
        },
    )
}

pub(super) fn validate_design(_: &InterviewCall<'_>, sent: &Value) -> Answered<DesignValidation> {
    let text = required_field::<String>(sent, "text", "a design file")?;
    Ok(
        match read_submission(check_length(&text, TEXT_BYTES_MAX)?) {
            Ok(design) => DesignValidation {
                problems: Vec::new(),
                drawing: Some(drawing::svg(&design)),
            },
            Err(problems) => DesignValidation {
                problems: problems.iter().map(ToString::to_string).collect(),
                drawing: None,
            },
        },
    )
}

pub(super) fn set_up_model(_: &InterviewCall<'_>, sent: &Value) -> Answered<ModelSetupReply> {
    model::page::handle_model_setup(sent)
}

pub(super) fn read_model_response(_: &InterviewCall<'_>, sent: &Value) -> Answered<ModelReadReply> {
    model::page::handle_model_read(sent)
}
