//! The calls of the challenges page.

use kvorum_challenges::internal::{ChallengeProgress, DesignChallenge, GoalStatus, find_outline};
use kvorum_interviewer::internal::provisionally;
use kvorum_quiz::design_challenges::challenge_outlines;
use kvorum_stage::Declined;
use serde::Deserialize;
use serde_json::{Value, json};

use super::links::lesson_link;
use super::{ELAPSED_MS_MAX, StudyContext, store_error};

#[derive(Deserialize)]
pub(super) struct OpenRequest {
    id: String,
    #[serde(default)]
    review: bool,
}

#[derive(Deserialize)]
pub(super) struct CheckRequest {
    id: String,
    round: u32,
    text: String,
    /// Whether this is the run that shows the opening design, which isn't the learner's attempt.
    #[serde(default)]
    is_preview: bool,
    /// Whether to run only the short sweep.
    #[serde(default)]
    provisional: bool,
    #[serde(default)]
    hints: u32,
    #[serde(default)]
    elapsed_ms: u64,
}

fn load_challenge(id: &str, round: u32) -> Result<DesignChallenge, Declined> {
    find_outline(id).map_err(|message| Declined::new(Declined::UNKNOWN, message))?;
    DesignChallenge::load(id, round).map_err(|message| Declined::new(Declined::BROKEN, message))
}

fn load_progress(context: &StudyContext<'_>) -> Result<ChallengeProgress, Declined> {
    ChallengeProgress::load(context.store, context.now_ms).map_err(store_error)
}

pub(super) fn list_challenges(context: &StudyContext<'_>) -> Result<Value, Declined> {
    let progress = load_progress(context)?;
    let all = challenge_outlines().iter();
    let statuses = all.map(|it| (it.id.clone(), json!(progress.status(&it.id))));
    Ok(json!({ "statuses": Value::Object(statuses.collect()), "next": progress.recommend() }))
}

pub(super) fn open_challenge(
    context: &StudyContext<'_>,
    request: &OpenRequest,
) -> Result<Value, Declined> {
    let progress = load_progress(context)?;
    let challenge = load_challenge(&request.id, progress.round(&request.id, request.review))?;
    let outline = challenge.outline;
    let solution = challenge.solutions.first();
    Ok(json!({
        "id": outline.id,
        "title": outline.title,
        "round": challenge.round,
        "lesson": lesson_link(context.bank, outline.lesson),
        "track": outline.track,
        "after": outline.after.as_deref().and_then(|it| find_outline(it).ok()),
        "next": challenge.next_in_lesson(),
        "story": challenge.story,
        "goals": challenge.goal_texts(),
        "offer": challenge.offer,
        "new_settings": challenge.new_settings(),
        "hints": challenge.hints,
        "design": progress.opening_design(&challenge),
        "start": challenge.opening_design(None).text,
        "solution": solution.map(|it| challenge.with_workload(&it.drawing).to_toml()),
    }))
}

pub(super) fn check_challenge(
    context: &StudyContext<'_>,
    request: &CheckRequest,
) -> Result<Value, Declined> {
    let challenge = load_challenge(&request.id, request.round)?;
    let verdict = match request.provisional {
        true => provisionally(|| challenge.judge(&request.text)),
        false => challenge.judge(&request.text),
    };
    // Random runs can't change a missed goal, or one that the load run decides.
    let is_provisional = request.provisional
        && verdict.goals.iter().any(|goal| match goal.status {
            GoalStatus::Met => goal.finding.is_some(),
            GoalStatus::Missed => false,
            GoalStatus::Unknown => true,
        });
    if is_provisional {
        return Ok(json!({ "provisional": true, "goals": verdict.goals, "load": verdict.load }));
    }
    if !request.is_preview {
        let elapsed_ms = request.elapsed_ms.min(ELAPSED_MS_MAX);
        let StudyContext { store, now_ms, .. } = *context;
        challenge
            .record(store, &verdict, request.hints, elapsed_ms, now_ms)
            .map_err(store_error)?;
    }
    Ok(json!(verdict))
}
