//! The calls of speaking practice. Recordings never leave the page, so only the ticked key points arrive here.

use std::collections::BTreeSet;

use kvorum_quiz::speak::{SpokenMark, choose, keep};
use kvorum_quiz::{Circumstances, lesson_title};
use kvorum_stage::Declined;
use serde::Deserialize;
use serde_json::{Value, json};

use super::links::with_section;
use super::{ELAPSED_MS_MAX, StudyContext, known_lesson, store_failed};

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

pub(super) fn prompts(
    context: &StudyContext<'_>,
    request: &PromptsRequest,
) -> Result<Value, Declined> {
    let (lesson, count) = (
        known_lesson(request.lesson)?,
        request.count.unwrap_or(PROMPTS_USUAL),
    );
    let picks = choose(
        context.prompts,
        context.store,
        lesson,
        count,
        context.now_ms,
    )
    .map_err(store_failed)?;
    let prompts = picks.into_iter().map(|pick| {
        let mut prompt = with_section(pick.prompt, &pick.prompt.anchor);
        prompt["lesson_title"] = json!(lesson_title(pick.prompt.lesson));
        prompt["reason"] = json!(pick.reason);
        prompt
    });
    Ok(json!({ "seconds": ANSWER_SECONDS, "prompts": Vec::from_iter(prompts) }))
}

pub(super) fn spoken(
    context: &StudyContext<'_>,
    request: &SpokenRequest,
) -> Result<Value, Declined> {
    let id = request.id.parse().ok();
    let prompt = context
        .prompts
        .iter()
        .find(|prompt| Some(prompt.id) == id)
        .ok_or_else(|| {
            Declined::new(
                Declined::UNKNOWN,
                format!(
                    "there is no speaking prompt {}; start a new session",
                    request.id
                ),
            )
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
    let days = keep(context.store, prompt, mark, &circumstances).map_err(store_failed)?;
    Ok(json!({ "mark": mark, "hit": hit, "of": of, "due_days": days.round() as u32 }))
}
