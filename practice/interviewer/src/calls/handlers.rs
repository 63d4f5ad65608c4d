//! The handlers of the interview's calls, which `designs/page-calls/src/table.rs` lists.

use kvorum_challenges::PuzzleView;
use serde::Serialize;

use super::requests::{
    AskRequest, AssessRequest, AssistantRequest, BeginRequest, EstimatesRequest, InterviewRequest,
    InterviewRunRequest, LobbyRequest, ModelReadRequest, ModelSetupRequest, ModelTurnRequest,
    ReopenRequest, SayRequest, ScoresRequest, SubmitRequest, TopicRequest,
};
use super::view::{self, InterviewLobby, InterviewRun, InterviewState};
use super::{JournalChange, search};
use crate::actions::InterviewRefusal;
use crate::attempt::AttemptRequest;
use crate::keep::InterviewProgress;
use crate::model::page::{ModelReadReply, ModelSetupReply, ModelTurn, TurnRequest, TurnResult};
use crate::phase::{Length, Level};
use crate::session::Session;
use crate::stored::{JOURNAL_VERSION, StoredJournal};
use crate::{model, report, scenario};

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
#[serde(untagged)]
pub(super) enum InterviewRunReply<'a> {
    Interview(Box<InterviewState<'a>>),
    /// The reply to `provisional` or `full`.
    Searched {
        run: Option<Box<InterviewRun<'a>>>,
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
    /// The IDs of the journals whose conversion isn't stored yet.
    converted_ids: Vec<String>,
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
            converted_ids: Vec::new(),
            chosen: 0,
            stored: 0,
            change: None,
        }
    }

    /// Loads the journals, and returns whether the request means one of them.
    fn load(&mut self, id: Option<&str>) -> Answered<bool> {
        if let Some(journal) = self.journals.iter().find(|it| Some(it.id.as_str()) == id) {
            journal.check_version().map_err(InterviewRefusal::invalid)?;
        }
        let outdated = self
            .journals
            .iter()
            .filter(|it| it.version < JOURNAL_VERSION);
        self.converted_ids = outdated.map(|it| it.id.clone()).collect();
        let journals = self.journals.drain(..);
        self.sessions
            .extend(journals.filter_map(|it| Some((it.id.clone(), it.into_session()?))));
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
    fn open(&mut self, id: Option<&str>) -> Answered<(&mut Session, i64)> {
        if !self.load(id)? {
            return Err(InterviewRefusal::not_found("no interview is in progress"));
        }
        self.stored = self.session().transcript.entries.len();
        let now_ms = (self.clock)();
        Ok((self.session(), now_ms))
    }

    /// Does the same, and lets the interviewer catch up. After a crash or a call with `hold`, it may not have responded yet.
    fn resume(&mut self, id: Option<&str>) -> Answered<(&mut Session, i64)> {
        let clock = self.clock;
        let (session, now_ms) = self.open(id)?;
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
        self.change =
            (!entries.is_empty() || self.converted_ids.contains(id)).then(|| JournalChange {
                id: id.clone(),
                entries: entries.to_vec(),
                progress: InterviewProgress::since(session, self.stored),
                report: (session.has_ended() && !entries.is_empty())
                    .then(|| report::markdown(session)),
            });
    }

    fn view(&self, now_ms: i64, holds: bool) -> InterviewState<'_> {
        let (id, session) = &self.sessions[self.chosen];
        view::describe_interview(id, session, now_ms, holds)
    }
}

fn missing_field_error(what: &str) -> InterviewRefusal {
    InterviewRefusal::malformed(format!("the request needs {what}"))
}

pub(super) fn look<'a>(
    call: &'a mut InterviewCall<'_>,
    sent: &LobbyRequest,
) -> Answered<InterviewLobby<'a>> {
    let has_interview = call.load(sent.id.as_deref())?;
    // Opening an interview restarts its clock after an absence, which a visit to the start screen must not do.
    let mut opened_ms = None;
    if !sent.lobby_only && has_interview {
        call.resume(sent.id.as_deref())?;
        opened_ms = Some(call.advance(false));
    }
    let interview = opened_ms.map(|it| call.view(it, false));
    Ok(view::describe_lobby(&call.sessions, interview))
}

pub(super) fn begin<'a>(
    call: &'a mut InterviewCall<'_>,
    sent: &BeginRequest,
) -> Answered<InterviewState<'a>> {
    let (journals, now_ms) = (&call.journals, (call.clock)());
    let unknown_scenario = || {
        let ids = Vec::from_iter(scenario::all().iter().map(|one| one.id.as_str()));
        InterviewRefusal::malformed(format!("the scenario must be one of: {}", ids.join(", ")))
    };
    let scenario = match &sent.scenario {
        Some(id) => scenario::find(id).ok_or_else(unknown_scenario)?,
        None => &scenario::all()[0],
    };
    let length = match (sent.phase, sent.minutes) {
        (Some(phase), _) => Length::Drill(phase),
        (None, Some(45)) => Length::Minutes45,
        (None, Some(60)) => Length::Minutes60,
        _ => return Err(missing_field_error("a \"phase\", or 45 or 60 \"minutes\"")),
    };
    let id = (1..=journals.len() + 1)
        .map(|number| format!("{}-{number}", scenario.id))
        .find(|id| journals.iter().all(|journal| journal.id != *id))
        .unwrap_or_default();
    let past = Vec::from_iter(journals.iter().filter_map(|it| it.clone().into_session()));
    let request = AttemptRequest {
        scenario,
        has_design: false,
        level: sent.level.unwrap_or(Level::Senior),
        length,
    };
    let mut session = Session::from_entries(request.opening_entries(&past, now_ms))
        .ok_or_else(unknown_scenario)?;
    if sent.practice != Some(false) {
        crate::practice::turn_on_practice(&mut session, now_ms);
    }
    session.advance(now_ms);
    call.sessions.push((id, session));
    call.note_change();
    Ok(call.view(now_ms, false))
}

pub(super) fn open<'a>(
    call: &'a mut InterviewCall<'_>,
    sent: &ReopenRequest,
) -> Answered<InterviewState<'a>> {
    let clock = call.clock;
    let (session, now_ms) = call.open(sent.id.as_deref())?;
    if let Some(away_ms) = sent.away_ms {
        session.exclude_absence(now_ms.saturating_sub(away_ms), now_ms);
    }
    session.exclude_idle_time(now_ms);
    session.advance_with_clock(clock);
    Ok(call.respond(false))
}

pub(super) fn say<'a>(
    call: &'a mut InterviewCall<'_>,
    sent: &SayRequest,
) -> Answered<SayReply<'a>> {
    let (session, now_ms) = call.resume(sent.id.as_deref())?;
    let puzzle = match (&sent.text, &sent.puzzle) {
        (Some(text), None) => session.say(now_ms, text).map(|()| None)?,
        (None, Some(moves)) => Some(session.play_puzzle(now_ms, moves)?),
        _ => return Err(missing_field_error("either a \"text\" or a \"puzzle\"")),
    };
    let interview = call.respond(sent.hold);
    Ok(SayReply { interview, puzzle })
}

pub(super) fn ask<'a>(
    call: &'a mut InterviewCall<'_>,
    sent: &AskRequest,
) -> Answered<InterviewState<'a>> {
    let (session, now_ms) = call.resume(sent.id.as_deref())?;
    session.clarify(now_ms, &sent.text)?;
    Ok(call.respond(sent.hold))
}

pub(super) fn choose_topic<'a>(
    call: &'a mut InterviewCall<'_>,
    sent: &TopicRequest,
) -> Answered<InterviewState<'a>> {
    let (session, now_ms) = call.resume(sent.id.as_deref())?;
    match (&sent.topic, &sent.phase) {
        (Some(topic), _) => session.choose_topic(now_ms, topic)?,
        (None, Some(phase)) => session.go_back(now_ms, phase)?,
        (None, None) => return Err(missing_field_error("a \"topic\" or a \"phase\"")),
    }
    Ok(call.respond(false))
}

pub(super) fn estimate<'a>(
    call: &'a mut InterviewCall<'_>,
    sent: &EstimatesRequest,
) -> Answered<InterviewState<'a>> {
    let (session, now_ms) = call.resume(sent.id.as_deref())?;
    session.estimate(now_ms, &sent.values)?;
    Ok(call.respond(false))
}

pub(super) fn skip<'a>(
    call: &'a mut InterviewCall<'_>,
    sent: &InterviewRequest,
) -> Answered<InterviewState<'a>> {
    let (session, now_ms) = call.resume(sent.id.as_deref())?;
    session.skip(now_ms)?;
    Ok(call.respond(false))
}

pub(super) fn show_fixes<'a>(
    call: &'a mut InterviewCall<'_>,
    sent: &InterviewRequest,
) -> Answered<InterviewState<'a>> {
    let (session, now_ms) = call.resume(sent.id.as_deref())?;
    session.show_fixes(now_ms)?;
    Ok(call.respond(false))
}

pub(super) fn pause<'a>(
    call: &'a mut InterviewCall<'_>,
    sent: &InterviewRequest,
) -> Answered<InterviewState<'a>> {
    let (session, now_ms) = call.resume(sent.id.as_deref())?;
    session.set_paused(now_ms, true)?;
    Ok(call.respond(false))
}

pub(super) fn resume<'a>(
    call: &'a mut InterviewCall<'_>,
    sent: &InterviewRequest,
) -> Answered<InterviewState<'a>> {
    let (session, now_ms) = call.resume(sent.id.as_deref())?;
    session.set_paused(now_ms, false)?;
    Ok(call.respond(false))
}

pub(super) fn end<'a>(
    call: &'a mut InterviewCall<'_>,
    sent: &InterviewRequest,
) -> Answered<InterviewState<'a>> {
    let (session, now_ms) = call.resume(sent.id.as_deref())?;
    session.end(now_ms)?;
    Ok(call.respond(false))
}

pub(super) fn submit_design<'a>(
    call: &'a mut InterviewCall<'_>,
    sent: &SubmitRequest,
) -> Answered<InterviewState<'a>> {
    let (session, now_ms) = call.resume(sent.id.as_deref())?;
    session.submit_design(now_ms, sent.text.as_deref())?;
    Ok(call.respond(false))
}

pub(super) fn assess<'a>(
    call: &'a mut InterviewCall<'_>,
    sent: &AssessRequest,
) -> Answered<InterviewState<'a>> {
    let (session, now_ms) = call.resume(sent.id.as_deref())?;
    match (sent.answer, &sent.ticked, &sent.dimension, &sent.covered) {
        (Some(entry), Some(ticked), None, None) if !sent.skip => {
            crate::practice::tick_points(session, now_ms, entry, ticked)?;
        }
        (None, _, Some(dimension), _) if sent.skip => session.assess(now_ms, dimension, None)?,
        (None, _, Some(dimension), Some(covered)) => {
            session.assess(now_ms, dimension, Some(covered.clone()))?;
        }
        _ => {
            return Err(missing_field_error(
                "either an \"answer\" with \"ticked\", or a \"dimension\" with \"covered\" or \"skip\"",
            ));
        }
    }
    Ok(call.respond(false))
}

pub(super) fn mark<'a>(
    call: &'a mut InterviewCall<'_>,
    sent: &ScoresRequest,
) -> Answered<InterviewState<'a>> {
    let (session, now_ms) = call.resume(sent.id.as_deref())?;
    crate::reader::record_reader_scores(session, now_ms, sent.reader, &sent.scores, &[])?;
    Ok(call.respond(false))
}

pub(super) fn run<'a>(
    call: &'a mut InterviewCall<'_>,
    sent: &InterviewRunRequest,
) -> Answered<InterviewRunReply<'a>> {
    let clock = call.clock;
    let (session, now_ms) = call.resume(sent.id.as_deref())?;
    if sent.only_searches() {
        // No change is noted, so the search stores nothing.
        return search::search(call.session(), sent, now_ms);
    }
    if sent.meanwhile {
        search::ask_meanwhile(session, now_ms)?;
    } else {
        session.predict(now_ms, sent.predictions.clone())?;
        if !sent.prepare {
            search::record_run(session, clock)?;
        }
    }
    Ok(InterviewRunReply::Interview(Box::new(call.respond(false))))
}

pub(super) fn exchange_prompt<'a>(
    call: &'a mut InterviewCall<'_>,
    sent: &AssistantRequest,
) -> Answered<AssistantReply<'a>> {
    let (session, now_ms) = call.open(sent.id.as_deref())?;
    let Some(pasted) = &sent.reply else {
        let text = model::export(session);
        return Ok(AssistantReply::Prompt { text });
    };
    let message = model::pasted::import_reply(session, now_ms, pasted)?;
    call.note_change();
    let interview = Box::new(call.view(now_ms, false));
    Ok(AssistantReply::Imported { interview, message })
}

pub(super) fn take_model_turn<'a>(
    call: &'a mut InterviewCall<'_>,
    sent: &ModelTurnRequest,
) -> Answered<ModelTurnReply<'a>> {
    let (session, now_ms) = call.open(sent.id.as_deref())?;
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

pub(super) fn set_up_model(
    _: &InterviewCall<'_>,
    sent: &ModelSetupRequest,
) -> Answered<ModelSetupReply> {
    model::page::handle_model_setup(sent)
}

pub(super) fn read_model_response(
    _: &InterviewCall<'_>,
    sent: &ModelReadRequest,
) -> Answered<ModelReadReply> {
    model::page::handle_model_read(sent)
}
