//! An interview that an assistant holds, by following `cli/skills/kvorum-interview/SKILL.md`.
//!
//! Kvorum doesn't hear the conversation, so the journal has no phases and no answers. It has the designs, their runs, the
//! twists and the hints, in the same form as any other journal. The assistant's scores end the interview.

pub(crate) mod questions;
pub(crate) mod summary;

use kvorum_design_check::CheckEffort;

use crate::actions::{InterviewRefusal, TEXT_BYTES_MAX, check_length};
use crate::design::Design;
use crate::measure;
use crate::requirements::{reference_design, scenario_twists};
use crate::session::Session;
use crate::submission::check_hardware;
use crate::transcript::Event;
use crate::transcript::line_role::LineRole;
use crate::trial::SearchProgress;

/// What stands in for the fix of a failed check that has none.
pub const NO_FIX: &str = "Kvorum found no fix that keeps the other requirements. It tries only a few changes, and doesn't size the cluster, so start from the failure's cause.";

impl Session {
    pub(crate) fn is_held_by_assistant(&self) -> bool {
        self.transcript.has(&Event::HandedToAssistant)
    }

    /// Parses a design that the candidate has begun, for this interview's edition of the scenario.
    fn parse_drawn_design(&self, text: &str) -> Result<Design, InterviewRefusal> {
        if text.trim().is_empty() || text == self.starting_design() {
            return Err(InterviewRefusal::invalid(
                "the design file has nothing from the candidate yet; write their design into it first",
            ));
        }
        let design = Design::read_for(self.scenario, check_length(text, TEXT_BYTES_MAX)?);
        design
            .and_then(|it| check_hardware(it, text))
            .map_err(|problems| {
                let problems = Vec::from_iter(problems.iter().map(ToString::to_string));
                InterviewRefusal::invalid(problems.join("\n"))
            })
    }
}

/// Returns whether an assistant holds or held this interview.
#[must_use]
pub fn is_held_by_assistant(session: &Session) -> bool {
    session.is_held_by_assistant()
}

/// Hands a new interview to an assistant. The scripted interviewer then stays silent.
pub fn hand_to_assistant(session: &mut Session, now_ms: i64) {
    session.record_event(now_ms, Event::HandedToAssistant);
}

/// Records the design for the next run. Returns false if the latest run tested it against the current requirements.
///
/// # Errors
/// Fails if the design is invalid, or if the candidate hasn't begun it.
pub fn submit_assisted_design(
    session: &mut Session,
    now_ms: i64,
    text: &str,
) -> Result<bool, InterviewRefusal> {
    session.parse_drawn_design(text)?;
    let is_tested = !session.has_untested_twist()
        && measure::runs(session).last().and_then(|it| it.design) == Some(text);
    if session.transcript.design() != Some(text) {
        let text = text.to_owned();
        session.record_event(now_ms, Event::Designed { text });
    }
    Ok(!is_tested)
}

/// Runs the latest design against the current requirements, and records the result.
pub fn run_assisted_design(
    session: &mut Session,
    effort: &CheckEffort,
    clock: &dyn Fn() -> i64,
    progress: &mut dyn FnMut(SearchProgress),
) {
    let events = measure::test_latest_design(session, effort, progress);
    let now_ms = clock();
    for event in events.into_iter().flatten() {
        session.record_event(now_ms, event);
    }
}

/// Returns the fixes for the latest run, and records that the candidate had help.
///
/// # Errors
/// Fails if nothing has failed under the current requirements.
pub fn give_assisted_hint(session: &mut Session, now_ms: i64) -> Result<String, InterviewRefusal> {
    let runs = session.transcript.claim_outcomes_by_run();
    let latest = runs.last().filter(|_| !session.has_untested_twist());
    let failed = latest.into_iter().copied().flatten();
    let fixes = Vec::from_iter(failed.filter(|it| it.is_refuted()).map(|it| {
        let fix = it.instead.as_deref().unwrap_or(NO_FIX);
        format!("For \"{}\": {fix}", it.claim)
    }));
    if fixes.is_empty() {
        return Err(InterviewRefusal::wrong_step(
            "no run has failed under the current requirements, so there is no fix to show",
        ));
    }
    // The assistant decides how much of the fixes the candidate hears.
    let note = format!("Your assistant helped you after run {}.", runs.len());
    session.tell_with_role(now_ms, LineRole::Hint, note);
    Ok(fixes.join("\n"))
}

/// Changes a requirement for all later runs. Returns what to say, a strong answer, and a design that passes.
///
/// # Errors
/// Fails if the design hasn't run under the current requirements, or if the scenario has no more twists.
pub fn announce_assisted_twist(
    session: &mut Session,
    now_ms: i64,
) -> Result<String, InterviewRefusal> {
    if session.transcript.claim_outcomes_by_run().is_empty() || session.has_untested_twist() {
        return Err(InterviewRefusal::wrong_step(
            "the design hasn't run under the current requirements; run it before the next twist",
        ));
    }
    let (scenario, announced) = (session.scenario, session.twist_count());
    let (words, twist) = scenario_twists(scenario)
        .nth(announced)
        .ok_or_else(|| InterviewRefusal::wrong_step("this scenario has no more twists"))?;
    let say = format!("Now a requirement changes. {words}");
    session.record_role(now_ms, LineRole::Twist);
    session.record_event(now_ms, Event::Asked { say: say.clone() });
    Ok(format!(
        "Twist {} applies to every run from now on.\n\nSay: {say}\n\nA strong answer: {}\n\n\
         This design passes. Take only the names of settings from it, and don't show it:\n\n{}",
        announced + 1,
        twist.strong_answer(),
        reference_design(scenario, announced + 1)
    ))
}
