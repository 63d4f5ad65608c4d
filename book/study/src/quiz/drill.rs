//! The calls of the drill, and of the learner's stores on the progress page.

use kvorum_challenges::{
    AnswerEdit, ChallengeProgress, Drill, DrillAnswers, DrillId, DrillQuestions, DrillResult,
    StoreSheet, answer_from_memory, empty_store, store_sheets,
};
use kvorum_design_check::CheckEffort;
use kvorum_labs::Declined;
use kvorum_quiz::LESSON_COUNT;
use kvorum_quiz::drills::DrillHistory;
use serde::{Deserialize, Serialize};

use super::{StudyContext, store_error};

#[derive(Deserialize)]
pub(super) struct DrillOpenRequest {
    brief: Option<String>,
    lesson: Option<u8>,
}

#[derive(Deserialize)]
pub(super) struct DrillEditRequest {
    text: String,
    words: String,
    lesson: u8,
}

#[derive(Deserialize)]
pub(super) struct DrillQuestionsRequest {
    id: DrillId,
    text: String,
}

#[derive(Deserialize)]
pub(super) struct DrillCheckRequest {
    id: DrillId,
    #[serde(flatten)]
    answers: DrillAnswers,
    /// Whether the store passes by its stories alone, until the page's search refutes it.
    #[serde(default)]
    defers_search: bool,
}

#[derive(Serialize)]
pub(super) struct OpenedDrill {
    #[serde(flatten)]
    drill: Drill,
    /// The empty store's design.
    text: String,
    lesson_count: u8,
}

/// The learner's stores, with their memory of each part.
#[derive(Serialize)]
pub(super) struct StoreSheets {
    sheets: Vec<StoreSheet>,
}

fn load_history(context: &StudyContext<'_>) -> Result<DrillHistory, Declined> {
    DrillHistory::load(context.store).map_err(store_error)
}

pub(super) fn open_drill(
    context: &StudyContext<'_>,
    request: &DrillOpenRequest,
) -> Result<OpenedDrill, Declined> {
    let drill = Drill::choose(
        &load_history(context)?,
        request.brief.as_deref(),
        request.lesson,
        context.now_ms,
    );
    Ok(OpenedDrill {
        drill: drill.map_err(Declined::impossible)?,
        text: empty_store(),
        lesson_count: LESSON_COUNT,
    })
}

pub(super) fn edit_store(
    _: &StudyContext<'_>,
    request: &DrillEditRequest,
) -> Result<AnswerEdit, Declined> {
    Ok(answer_from_memory(
        &request.text,
        &request.words,
        request.lesson,
    ))
}

pub(super) fn ask_questions(
    context: &StudyContext<'_>,
    request: &DrillQuestionsRequest,
) -> Result<DrillQuestions, Declined> {
    let history = load_history(context)?;
    Drill::new(request.id.clone())
        .and_then(|it| it.questions(&request.text, &history, context.now_ms))
        .map_err(Declined::impossible)
}

pub(super) fn check_drill(
    context: &StudyContext<'_>,
    request: &DrillCheckRequest,
) -> Result<DrillResult, Declined> {
    let drill = Drill::new(request.id.clone()).map_err(Declined::impossible)?;
    let effort = match request.defers_search {
        true => CheckEffort::WithoutRandomRuns,
        false => CheckEffort::default(),
    };
    let result = drill.grade(&request.answers, &effort);
    let result = result.map_err(Declined::impossible)?;
    drill
        .record(context.store, &request.answers, &result, context.now_ms)
        .map_err(store_error)?;
    Ok(result)
}

pub(super) fn list_stores(context: &StudyContext<'_>) -> Result<StoreSheets, Declined> {
    let progress = ChallengeProgress::load(context.store, context.now_ms).map_err(store_error)?;
    let sheets = store_sheets(&progress, &load_history(context)?, context.now_ms);
    Ok(StoreSheets { sheets })
}
