//! The calls of the challenges page.

use std::collections::BTreeMap;

use kvorum_challenges::{
    BuiltStore, ChallengeOffer, ChallengeProgress, ChallengeReply, ChallengeStatus,
    ChallengeVerdict, ClaimVerdict, DesignChallenge, GoalResult, HINT_COUNT, HintStyle, ListedGoal,
    LoadResult, OpeningDesign, PendingQuestion, PuzzleRequest, PuzzleView, find_outline,
    next_challenge, part_origins,
};
use kvorum_design_check::CheckEffort;
use kvorum_labs::Declined;
use kvorum_quiz::challenges::StoreBranch;
use kvorum_quiz::design_challenges::{ChallengeOutline, ChallengeTrack, challenge_outlines};
use serde::{Deserialize, Serialize};

use super::links::{LessonLink, lesson_link};
use super::{ELAPSED_MS_MAX, StudyContext, store_error};

#[derive(Deserialize)]
pub(super) struct ChallengeOpenRequest {
    id: String,
    #[serde(default)]
    review: bool,
}

/// A call about the design that the learner is working on.
#[derive(Deserialize)]
pub(super) struct ChallengeRequest {
    id: String,
    #[serde(default)]
    round: u32,
    text: String,
    /// The learner's answer. Without one, the reply has the options.
    #[serde(default)]
    words: String,
    /// The open question, as the previous reply returned it.
    pending: Option<PendingQuestion>,
    /// Whether to apply the model answer, in place of any words.
    #[serde(default)]
    wants_model: bool,
}

#[derive(Deserialize)]
pub(super) struct ChallengeCheckRequest {
    id: String,
    round: u32,
    text: String,
    /// Whether this is the run that shows the opening design, which isn't the learner's attempt.
    #[serde(default)]
    is_preview: bool,
    /// Whether to leave out the random runs. The page then asks again for the full verdict.
    #[serde(default)]
    provisional: bool,
    /// Whether a store passes by its stories alone, until the page's search refutes it.
    #[serde(default)]
    defers_search: bool,
    #[serde(default)]
    hints: u32,
    #[serde(default)]
    elapsed_ms: u64,
}

#[derive(Serialize)]
pub(super) struct ChallengeList {
    statuses: BTreeMap<String, ChallengeStatus>,
    next: Option<&'static ChallengeOutline>,
    stores: Vec<BuiltStore>,
    /// For each of those stores, the ID of the challenge that adds each part, by the part's name.
    origins: Vec<BTreeMap<&'static str, &'static str>>,
}

#[derive(Serialize)]
pub(super) struct OpenedChallenge {
    id: &'static str,
    title: &'static str,
    /// 0 the first time, and from 1 for the reviews.
    round: u32,
    lesson: LessonLink,
    track: ChallengeTrack,
    after: Option<&'static ChallengeOutline>,
    next: Option<&'static ChallengeOutline>,
    story: String,
    goals: Vec<String>,
    offer: ChallengeOffer,
    branch: Option<StoreBranch>,
    /// The ID of the store's box. A system challenge has none.
    store: Option<String>,
    ask: String,
    requirements: Vec<ListedGoal>,
    given_up: Vec<String>,
    hint_count: usize,
    design: OpeningDesign,
    start: String,
    /// The course's own answer, which a unit's last picture runs.
    solution: String,
}

#[derive(Serialize)]
pub(super) struct ChallengeAnswer {
    #[serde(flatten)]
    reply: ChallengeReply,
    /// The model answer, if the request `wants_model`.
    #[serde(skip_serializing_if = "Option::is_none")]
    words: Option<String>,
}

#[derive(Serialize)]
pub(super) struct ChallengeHints {
    hints: Vec<String>,
}

#[derive(Serialize)]
pub(super) struct ChallengeSolution {
    text: String,
}

#[derive(Serialize)]
#[serde(untagged)]
pub(super) enum ChallengeCheck {
    /// The reply to a `provisional` request whose result the random runs can still change. It isn't recorded.
    WithoutRandomRuns {
        provisional: bool,
        goals: Vec<GoalResult>,
        load: Option<Box<LoadResult>>,
    },
    Decided(Box<DecidedChallenge>),
}

#[derive(Serialize)]
pub(super) struct DecidedChallenge {
    #[serde(flatten)]
    verdict: ChallengeVerdict,
    /// Whether the search has yet to run, if the request `defers_search`.
    #[serde(skip_serializing_if = "Option::is_none")]
    provisional: Option<bool>,
    /// How a store differs from the one that its challenge opened with.
    changes: Vec<String>,
    status: ChallengeStatus,
}

fn load_challenge(
    progress: &ChallengeProgress,
    id: &str,
    round: u32,
) -> Result<DesignChallenge, Declined> {
    find_outline(id).map_err(|message| Declined::new(Declined::UNKNOWN, message))?;
    progress
        .challenge(id, round)
        .map_err(|message| Declined::new(Declined::BROKEN, message))
}

fn load_progress(context: &StudyContext<'_>) -> Result<ChallengeProgress, Declined> {
    ChallengeProgress::load(context.store, context.now_ms).map_err(store_error)
}

pub(super) fn list_challenges(context: &StudyContext<'_>) -> Result<ChallengeList, Declined> {
    let progress = load_progress(context)?;
    let branches = progress.stores().into_iter().map(|it| it.branch);
    let origins = Vec::from_iter(branches.map(part_origins));
    let all = challenge_outlines().iter();
    let statuses = all.map(|it| (it.id.clone(), progress.status(&it.id)));
    Ok(ChallengeList {
        statuses: statuses.collect(),
        next: progress.recommend(),
        stores: progress.stores(),
        origins,
    })
}

pub(super) fn open_challenge(
    context: &StudyContext<'_>,
    request: &ChallengeOpenRequest,
) -> Result<OpenedChallenge, Declined> {
    let progress = load_progress(context)?;
    let challenge = load_challenge(
        &progress,
        &request.id,
        progress.round(&request.id, request.review),
    )?;
    let outline = challenge.outline;
    let mut design = progress.opening_design(&challenge);
    design
        .changes
        .extend(challenge.explain_outdated_pass(&design));
    Ok(OpenedChallenge {
        id: &outline.id,
        title: &outline.title,
        round: challenge.round,
        lesson: lesson_link(context.bank, outline.lesson),
        track: outline.track,
        after: outline
            .after
            .as_deref()
            .and_then(|it| find_outline(it).ok()),
        next: next_challenge(&outline.id),
        story: challenge.story.clone(),
        goals: challenge.goal_texts(),
        offer: challenge.offer.clone(),
        branch: challenge.branch(),
        store: challenge.store_id(&design.text),
        ask: challenge.ask(),
        requirements: challenge.goals(),
        given_up: challenge.given_up(),
        hint_count: HINT_COUNT,
        design,
        start: challenge.opening().text,
        solution: challenge.solution(),
    })
}

impl ChallengeRequest {
    fn challenge(&self, context: &StudyContext<'_>) -> Result<DesignChallenge, Declined> {
        load_challenge(&load_progress(context)?, &self.id, self.round)
    }
}

pub(super) fn apply_answer(
    context: &StudyContext<'_>,
    request: &ChallengeRequest,
) -> Result<ChallengeAnswer, Declined> {
    let (challenge, text) = (request.challenge(context)?, &request.text);
    if !request.wants_model {
        let reply = challenge.reply(text, &request.words, request.pending.as_ref());
        return Ok(ChallengeAnswer { reply, words: None });
    }
    if !request.words.is_empty() {
        return Err(Declined::impossible(
            "send either words or wants_model, but not both",
        ));
    }
    let (words, edit) = challenge.model_answer(text);
    Ok(ChallengeAnswer {
        reply: edit.into(),
        words: Some(words),
    })
}

pub(super) fn list_hints(
    context: &StudyContext<'_>,
    request: &ChallengeRequest,
) -> Result<ChallengeHints, Declined> {
    let challenge = request.challenge(context)?;
    let hints = challenge.hints(&request.text, HintStyle::Page);
    Ok(ChallengeHints { hints })
}

pub(super) fn show_solution(
    context: &StudyContext<'_>,
    request: &ChallengeRequest,
) -> Result<ChallengeSolution, Declined> {
    let challenge = request.challenge(context)?;
    challenge
        .record_solution(context.store, context.now_ms)
        .map_err(store_error)?;
    let text = challenge.solution();
    Ok(ChallengeSolution { text })
}

pub(super) fn check_challenge(
    context: &StudyContext<'_>,
    request: &ChallengeCheckRequest,
) -> Result<ChallengeCheck, Declined> {
    let challenge = load_challenge(&load_progress(context)?, &request.id, request.round)?;
    let verdict = match (request.provisional, request.defers_search) {
        (false, false) => challenge.judge(&request.text),
        (true, false) => challenge.judge_with(&request.text, &CheckEffort::WithoutRandomRuns),
        (false, true) => challenge.judge_without_search(&request.text),
        (true, true) => {
            return Err(Declined::impossible(
                "send either provisional or defers_search, but not both",
            ));
        }
    };
    // Random runs can't change a missed goal, or one that the load run decides.
    let awaits_random_runs = request.provisional
        && verdict.goals.iter().any(|goal| match goal.result.status {
            ClaimVerdict::Holds => goal.is_claim || verdict.load.is_none(),
            ClaimVerdict::Fails => false,
            ClaimVerdict::Unknown => true,
        });
    if awaits_random_runs {
        return Ok(ChallengeCheck::WithoutRandomRuns {
            provisional: true,
            goals: verdict.goals,
            load: verdict.load.map(Box::new),
        });
    }
    if !request.is_preview {
        let elapsed_ms = request.elapsed_ms.min(ELAPSED_MS_MAX);
        let StudyContext { store, now_ms, .. } = *context;
        challenge
            .record(store, &verdict, request.hints, elapsed_ms, now_ms)
            .map_err(store_error)?;
    }
    Ok(ChallengeCheck::Decided(Box::new(DecidedChallenge {
        provisional: request.defers_search.then_some(verdict.awaits_search),
        changes: challenge.changes(&request.text),
        status: load_progress(context)?.status(&request.id),
        verdict,
    })))
}

pub(super) fn play_puzzle(
    context: &StudyContext<'_>,
    request: &PuzzleRequest,
) -> Result<PuzzleView, Declined> {
    let view = request.play().map_err(Declined::impossible)?;
    view.record(context.store, context.now_ms)
        .map_err(store_error)?;
    Ok(view)
}
