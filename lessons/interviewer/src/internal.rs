//! Items that Kvorum's other crates share. They aren't part of the public API.

use kvorum_challenges::internal::{PuzzleRequest, PuzzleView};
use kvorum_design::internal::check_graph_version;
use kvorum_design_check::internal::{CheckEffort, CounterexampleStep};

pub use kvorum_design_scenarios::internal::design::scenario_workload;

pub use crate::assisted::questions::{GuideQuestion, fitting_questions};
pub use crate::assisted::summary::{describe_assisted_design, summarize_latest_run};
pub use crate::assisted::{
    NO_FIX, announce_assisted_twist, give_assisted_hint, hand_to_assistant, is_held_by_assistant,
    run_assisted_design, submit_assisted_design,
};
pub use crate::attempt::AttemptRequest;
pub use crate::calls::search::is_search_call;
pub use crate::data::INTERVIEW_DATA;
pub use crate::model::connection::{
    ModelProvider, connection_test_request, explain_connection_test, model_providers,
};
pub use crate::model::context::{CONTEXT_TOKENS_MAX, CONTEXT_TOKENS_MIN, ContextWindow};
pub use crate::model::exchange::ModelExchange;
pub use crate::model::pasted::{PASTED_BYTES_MAX, import_reply};
pub use crate::practice::{
    StrongAnswer, is_practice, strong_answers, tick_points, turn_on_practice,
};
pub use crate::reader::{InterviewReader, ReaderScore, record_reader_scores};
pub use crate::report::fixes::{FixUnit, NextFix, next_fixes};
pub use crate::report::outline::{
    ReportItem, ReportOutline, ReportSection, ScoreSheet, SheetScore, describe_outcome,
    report_json, report_outline, report_sections,
};
pub use crate::run_review::describe_limits;
pub use crate::scenario::validate::{set_user_scenarios, validated_editions};
pub use crate::submission::read_submission;
use crate::transcript::rules::{CURRENT_VERSION, journal_version};
use crate::transcript::{Entry, Event};
pub use crate::worked::{Beat, BeatProbe, BeatRun, NarratedChapter, WorkedInterview};

/// Checks that this release can open the interview `id`.
///
/// # Errors
/// Returns a message if its journal, or a design in it, has a newer version.
pub fn check_journal_version(id: &str, entries: &[Entry]) -> Result<(), String> {
    match journal_version(entries) {
        version if version > CURRENT_VERSION => Err(format!(
            "interview '{id}' has version {version}, but this Kvorum supports versions up to {CURRENT_VERSION}. \
             Nothing in it was changed. Use the newer Kvorum that wrote it, or start a new interview"
        )),
        _ => entries.iter().try_for_each(|entry| match &entry.event {
            Event::Designed { text } => {
                check_graph_version(text).map_err(|newer| format!("interview '{id}': {newer}"))
            }
            _ => Ok(()),
        }),
    }
}

/// Checks that this release may replace the design file in an interview's folder.
///
/// # Errors
/// Returns a message if the file has a newer version.
#[cfg(feature = "files")]
pub fn check_design_file_version(journal: &crate::journal::Journal) -> Result<(), String> {
    let path = journal.path(crate::journal::DESIGN);
    let text =
        kvorum::live::text::read_text_leniently(&path, kvorum_design::internal::IMPORT_BYTES_MAX)
            .unwrap_or_default();
    check_graph_version(&text).map_err(|newer| format!("{}: {newer}", path.display()))
}

/// Does the same as [`Session::run_design`](crate::session::Session::run_design), without the random runs, fixes and causes.
///
/// # Errors
/// Fails if no run is due.
pub fn run_design_without_random_runs(
    session: &mut crate::session::Session,
    now_ms: i64,
) -> Result<(), crate::actions::InterviewRefusal> {
    session.run_design_with(&CheckEffort::WithoutRandomRuns, &|| now_ms, &mut |_| {})
}

/// Returns the "Show me" puzzle that is the open question, with the moves so far.
#[must_use]
pub fn open_puzzle(session: &crate::session::Session) -> Option<PuzzleRequest> {
    session.open_puzzle().map(|it| it.to_request())
}

/// Plays and records the moves of the open puzzle. A win answers the question.
///
/// # Errors
/// Fails if that puzzle isn't open, or the request doesn't fit it.
pub fn play_open_puzzle(
    session: &mut crate::session::Session,
    now_ms: i64,
    request: &PuzzleRequest,
) -> Result<PuzzleView, crate::actions::InterviewRefusal> {
    session.play_puzzle(now_ms, request)
}

/// Returns whether an event offers the candidate a choice of topics.
#[must_use]
pub fn offers_topics(event: &Event) -> bool {
    matches!(event, Event::Offered { .. }) && event.is_plain()
}

/// Returns the design file and the steps of the run behind a board question, if the entry at `index` gives its result.
/// A load run has no steps.
#[must_use]
pub fn board_question_run(
    session: &crate::session::Session,
    index: usize,
) -> Option<(String, Vec<CounterexampleStep>)> {
    let mut asked = crate::board_question::asked_questions(&session.transcript).into_iter();
    let run = asked
        .find(|it| it.result_entry == Some(index))?
        .question
        .run?;
    Some((run.design, run.steps))
}
