//! Runs a design beside the conversation, so that the interview goes on during a long search.
//!
//! The slow calls work on a copy of the interview, and store nothing. The full search's result waits in memory until the
//! page asks to record it. If it's gone by then, the design runs again. A result without random runs is never kept.

use std::sync::{Mutex, PoisonError};

use kvorum_design_check::is_canceled;
use serde::Deserialize as _;
use serde_json::Value;

use super::handlers::InterviewRunReply;
use super::requests::InterviewRunRequest;
use super::view;
use crate::actions::InterviewRefusal;
use crate::phase::Phase;
use crate::run_design_without_random_runs;
use crate::session::Session;
use crate::transcript::{Entry, Event};

const MEANWHILE: &str = "While the full search runs, let me ask you something else.";

struct FinishedSearch {
    inputs: Vec<Entry>,
    events: Vec<Event>,
}

static FINISHED: Mutex<Option<FinishedSearch>> = Mutex::new(None);

/// Returns whether a call only searches. It stores nothing, so other calls needn't wait for it.
#[must_use]
pub fn is_search_call(name: &str, sent: &Value) -> bool {
    name == "run" && InterviewRunRequest::deserialize(sent).is_ok_and(|it| it.only_searches())
}

/// Returns the entries that a run depends on: all those up to the latest design, prediction, run or twist.
fn run_inputs(session: &Session) -> &[Entry] {
    let entries = &session.transcript.entries;
    let last = entries.iter().rposition(|it| {
        matches!(
            it.event,
            Event::Designed { .. } | Event::Predicted { .. } | Event::Tried { .. }
        )
    });
    &entries[..=last.unwrap_or(0).max(session.round_start())]
}

/// Handles a call for which [`is_search_call`] is true.
pub(super) fn search<'a>(
    copy: &'a mut Session,
    sent: &InterviewRunRequest,
    now_ms: i64,
) -> Result<InterviewRunReply<'a>, InterviewRefusal> {
    // The run is still due behind a question that was asked meanwhile.
    if copy.unanswered_question().is_some() {
        copy.record_event(
            now_ms,
            Event::Said {
                text: String::new(),
            },
        );
    }
    copy.require_run_due(now_ms)?;
    if let Some(index) = sent.check {
        copy.run_check_early(index);
        return Ok(InterviewRunReply::Checked {});
    }
    if sent.provisional {
        run_design_without_random_runs(copy, now_ms)?;
    } else {
        let (inputs, known) = (run_inputs(copy).to_vec(), copy.transcript.entries.len());
        copy.run_design(&|| now_ms, &mut |_| {})?;
        // A search that was cut short has no verdict.
        if !is_canceled() {
            let events = copy.transcript.events().skip(known).cloned().collect();
            *FINISHED.lock().unwrap_or_else(PoisonError::into_inner) =
                Some(FinishedSearch { inputs, events });
        }
    }
    let run = view::describe_unrecorded_run(copy);
    let run = run.map(Box::new);
    Ok(InterviewRunReply::Searched { run })
}

/// Asks the phase's spoken prompt, if it is still open and there is time. It doesn't depend on any result.
pub(super) fn ask_meanwhile(session: &mut Session, now_ms: i64) -> Result<(), InterviewRefusal> {
    session.require_run_due(now_ms)?;
    if session.transcript.is_paused() || session.phase_has_event(|it| *it == Event::Passed) {
        return Ok(());
    }
    // The wait so far was the simulator's time.
    session.record_event(now_ms, Event::Resumed);
    if session.left_ms(now_ms) > 0
        && let Some(question) = session.next_agenda_prompt(Phase::Failures)
    {
        session.tell(now_ms, MEANWHILE);
        session.ask(now_ms, question);
    }
    Ok(())
}

/// Records the run that is due, from the finished search if there is one.
pub(super) fn record_run(
    session: &mut Session,
    clock: &dyn Fn() -> i64,
) -> Result<(), InterviewRefusal> {
    let finished = FINISHED
        .lock()
        .unwrap_or_else(PoisonError::into_inner)
        .take_if(|it| it.inputs == run_inputs(session));
    let Some(FinishedSearch { events, .. }) = finished else {
        return session.run_design(clock, &mut |_| {});
    };
    let now_ms = clock();
    for event in events {
        session.record_event(now_ms, event);
    }
    Ok(())
}
