//! The calls of speaking practice. Recordings never leave the page, so only the ticked key points arrive here.

use std::collections::BTreeSet;

use kvorum_quiz::internal::syllabus::prompts_to_practice;
use kvorum_quiz::speak::{SpokenMark, choose, save_score};
use kvorum_quiz::{Circumstances, Prompt, lesson_title};
use kvorum_stage::Declined;
use serde::{Deserialize, Serialize};

use super::links::{SectionLinked, with_section_link};
use super::{ELAPSED_MS_MAX, StudyContext, store_error, validate_lesson};
use crate::unknown;

/// The time for one spoken answer, in seconds.
const ANSWER_SECONDS: u32 = 60;
/// The number of prompts in a session, unless the request gives a `count`.
const PROMPTS_USUAL: usize = 3;

#[derive(Deserialize)]
pub(super) struct PromptsRequest {
    lesson: Option<u64>,
    count: Option<usize>,
}

#[derive(Deserialize)]
pub(super) struct SpokenRequest {
    id: String,
    /// The 1-based numbers of the key points that the learner made.
    had: BTreeSet<usize>,
    #[serde(default)]
    elapsed_ms: u64,
}

#[derive(Serialize)]
pub(super) struct SpeakingSession {
    /// The time for one answer.
    seconds: u32,
    prompts: Vec<SpeakingPrompt>,
}

#[derive(Serialize)]
struct SpeakingPrompt {
    #[serde(flatten)]
    prompt: SectionLinked<Prompt>,
    lesson_title: Option<&'static str>,
    reason: String,
}

#[derive(Serialize)]
pub(super) struct SpokenScore {
    mark: SpokenMark,
    hit: usize,
    of: usize,
    /// The number of days until the prompt is due again.
    due_days: u32,
}

pub(super) fn choose_prompts(
    context: &StudyContext<'_>,
    request: &PromptsRequest,
) -> Result<SpeakingSession, Declined> {
    let (lesson, count) = (
        validate_lesson(request.lesson)?,
        request.count.unwrap_or(PROMPTS_USUAL),
    );
    let prompts = prompts_to_practice(context.prompts, context.bank, context.store, lesson, count)
        .map_err(store_error)?;
    let picks =
        choose(&prompts, context.store, lesson, count, context.now_ms).map_err(store_error)?;
    let prompts = picks.into_iter().map(|pick| SpeakingPrompt {
        prompt: with_section_link(pick.prompt.clone(), &pick.prompt.anchor),
        lesson_title: lesson_title(pick.prompt.lesson),
        reason: pick.reason,
    });
    Ok(SpeakingSession {
        seconds: ANSWER_SECONDS,
        prompts: prompts.collect(),
    })
}

pub(super) fn record_spoken_answer(
    context: &StudyContext<'_>,
    request: &SpokenRequest,
) -> Result<SpokenScore, Declined> {
    let id = request.id.parse().ok();
    let prompt = context
        .prompts
        .iter()
        .find(|prompt| Some(prompt.id) == id)
        .ok_or_else(|| {
            unknown(format!(
                "there is no speaking prompt {}; start a new session",
                request.id
            ))
        })?;
    let (hit, of) = (request.had.len(), prompt.points.len());
    if !request.had.iter().all(|point| (1..=of).contains(point)) {
        return Err(Declined::impossible(format!(
            "choose key points from 1 to {of}"
        )));
    }
    let mark = SpokenMark::for_points(hit, of);
    let circumstances = Circumstances {
        at_ms: context.now_ms,
        elapsed_ms: request.elapsed_ms.min(ELAPSED_MS_MAX),
        ..Circumstances::default()
    };
    let days = save_score(context.store, prompt, mark, &circumstances).map_err(store_error)?;
    Ok(SpokenScore {
        mark,
        hit,
        of,
        due_days: days.round() as u32,
    })
}
