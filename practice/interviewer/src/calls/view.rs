//! Describes an interview for its page. It leaves out whatever would give an answer away.

mod line;
mod step;

use kvorum_design_board::blank_file_text;
use serde::Serialize;

use crate::facts::{self, SheetFact};
use crate::phase::{Level, Phase};
use crate::session::Session;
use crate::transcript::Event;
use crate::{practice, report, scenario, score};
pub(super) use line::{InterviewRun, describe_unrecorded_run};
use line::{TranscriptLine, describe_transcript};
use step::{InterviewStep, describe_step};

/// What the page needs before an interview begins.
#[derive(Serialize)]
pub(super) struct InterviewLobby<'a> {
    scenarios: Vec<LobbyScenario>,
    default: &'static str,
    phases: Vec<InterviewNamed>,
    levels: Vec<LobbyLevel>,
    interview: Option<InterviewState<'a>>,
    /// The newest one is first.
    past: Vec<InterviewSummary<'a>>,
}

#[derive(Serialize)]
struct LobbyScenario {
    id: &'static str,
    title: &'static str,
    designs_store: bool,
}

#[derive(Serialize)]
struct LobbyLevel {
    #[serde(flatten)]
    named: InterviewNamed,
    about: &'static str,
}

#[derive(Serialize)]
struct InterviewSummary<'a> {
    id: &'a str,
    scenario: &'a str,
    title: &'a str,
    level: InterviewNamed,
    length: String,
    begun_ms: i64,
    finished: bool,
    ended_early: bool,
    verdict: Option<&'a str>,
    scored: usize,
    dimensions: usize,
    legacy: bool,
    /// The last run and each reader's verdict, unless the interview has a stored report.
    outcome: Option<String>,
}

/// An interview's transcript, clock and next step.
#[derive(Serialize)]
pub(super) struct InterviewState<'a> {
    id: &'a str,
    scenario: &'a str,
    title: &'a str,
    prompt: &'a str,
    /// Whether the candidate builds the store from parts.
    builds_store: bool,
    /// The design file of an empty board.
    blank: String,
    /// The requests per second that are now required.
    peak_rate: f64,
    settled: &'a str,
    level: InterviewNamed,
    length: String,
    /// Whether the candidate's own assistant holds the interview.
    assistant: bool,
    drill: bool,
    practice: bool,
    /// Whether the candidate can ask for the fixes of the latest run.
    offers_fixes: bool,
    phase: Option<CurrentPhase>,
    phases: Vec<TimedPhase>,
    left_ms: i64,
    spent_ms: u64,
    total_ms: u64,
    paused: bool,
    clock_runs: bool,
    topics: Vec<InterviewTopic>,
    /// The topics closest to a question that the interviewer didn't understand.
    offered: Vec<InterviewTopic>,
    /// The phases that the candidate can go back to.
    earlier: Vec<InterviewNamed>,
    design: Option<&'a str>,
    said: Vec<TranscriptLine<'a>>,
    step: InterviewStep,
}

#[derive(Serialize)]
struct InterviewNamed {
    id: &'static str,
    title: &'static str,
}

#[derive(Serialize)]
struct CurrentPhase {
    #[serde(flatten)]
    named: InterviewNamed,
    /// What the whiteboard should show by the end of the phase.
    board: &'static str,
}

#[derive(Serialize)]
struct TimedPhase {
    #[serde(flatten)]
    named: InterviewNamed,
    minutes: u64,
    spent_ms: u64,
    state: PhaseState,
}

#[derive(Serialize)]
#[serde(rename_all = "lowercase")]
enum PhaseState {
    Done,
    Current,
    Ahead,
}

#[derive(Serialize)]
struct InterviewTopic {
    id: String,
    topic: String,
}

pub(super) fn describe_lobby<'a>(
    sessions: &'a [(String, Session)],
    interview: Option<InterviewState<'a>>,
) -> InterviewLobby<'a> {
    let scenarios = scenario::all().iter().map(|one| LobbyScenario {
        id: &one.id,
        title: &one.title,
        designs_store: one.designs_store(),
    });
    InterviewLobby {
        scenarios: scenarios.collect(),
        default: &scenario::all()[0].id,
        phases: Phase::ALL.map(name_phase).into(),
        levels: Vec::from(Level::ALL.map(|it| LobbyLevel {
            named: name_level(it),
            about: it.about(),
        })),
        interview,
        past: list_past_interviews(sessions),
    }
}

fn name_phase(phase: Phase) -> InterviewNamed {
    InterviewNamed {
        id: phase.name(),
        title: phase.title(),
    }
}

fn name_level(level: Level) -> InterviewNamed {
    InterviewNamed {
        id: level.name(),
        title: level.title(),
    }
}

fn list_past_interviews(sessions: &[(String, Session)]) -> Vec<InterviewSummary<'_>> {
    let past = sessions.iter().map(|(id, session)| {
        let card = score::score_card(session);
        InterviewSummary {
            id,
            scenario: &session.scenario.id,
            title: &session.scenario.title,
            level: name_level(session.level),
            length: session.length.describe(),
            begun_ms: session.begun_ms(),
            finished: session.has_ended(),
            ended_early: session.transcript.has(&Event::EndedEarly),
            verdict: card.verdict.filter(|_| session.has_ended()),
            scored: card.scores_by_dimension().len(),
            dimensions: card.scores.len(),
            legacy: card.rests_on_keywords(),
            outcome: report::outline::describe_outcome(session),
        }
    });
    past.collect()
}

/// If `holds`, the interviewer hasn't responded yet.
pub(super) fn describe_interview<'a>(
    id: &'a str,
    session: &'a Session,
    now_ms: i64,
    holds: bool,
) -> InterviewState<'a> {
    let transcript = &session.transcript;
    let current = transcript.phase();
    let spent = transcript.phases_ms(now_ms);
    let phases = session.length.phases().into_iter().map(|phase| {
        let spent_ms = spent
            .iter()
            .find(|(begun, _)| *begun == phase)
            .map(|(_, spent_ms)| *spent_ms);
        TimedPhase {
            named: name_phase(phase),
            minutes: session.length.minutes(phase),
            spent_ms: spent_ms.unwrap_or(0),
            state: match spent_ms {
                None => PhaseState::Ahead,
                Some(_) if current == Some(phase) && !session.has_ended() => PhaseState::Current,
                Some(_) => PhaseState::Done,
            },
        }
    });
    InterviewState {
        id,
        scenario: &session.scenario.id,
        title: &session.scenario.title,
        prompt: &session.scenario.prompt,
        builds_store: session.builds_store(),
        blank: blank_file_text(Some(session.scenario)),
        peak_rate: session.requirements().peak_rate(),
        settled: session.revealed_key_requirement().unwrap_or_default(),
        level: name_level(session.level),
        length: session.length.describe(),
        assistant: session.is_held_by_assistant(),
        drill: session.is_drill(),
        practice: practice::is_practice(session),
        offers_fixes: session.can_show_fixes(),
        phase: current.map(|phase| CurrentPhase {
            named: name_phase(phase),
            board: phase.expected_whiteboard_summary(),
        }),
        phases: phases.collect(),
        left_ms: session.left_ms(now_ms),
        spent_ms: transcript.spent_ms(now_ms),
        total_ms: session.length.total_minutes() * 60_000,
        paused: transcript.is_paused(),
        clock_runs: transcript.is_clock_running(),
        topics: list_topics(facts::sheet(session.scenario)),
        offered: list_topics(session.offered_topics()),
        earlier: session
            .earlier_phases()
            .into_iter()
            .map(name_phase)
            .collect(),
        design: transcript.design(),
        said: describe_transcript(session),
        step: match holds {
            true => InterviewStep::Wait,
            false => describe_step(session, now_ms),
        },
    }
}

fn list_topics<'a>(facts: impl IntoIterator<Item = &'a SheetFact>) -> Vec<InterviewTopic> {
    let topic = |fact: &SheetFact| InterviewTopic {
        id: fact.id.clone(),
        topic: fact.topic.clone(),
    };
    facts.into_iter().map(topic).collect()
}
