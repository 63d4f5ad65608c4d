//! The interviewer's main questions and follow-ups, and the strong answer to any of its questions.

use std::sync::LazyLock;

use super::board_question::{EXPLAIN_CHOICE, EXPLAIN_DECISION, asked_questions};
use super::condition::{QuestionContext, is_same_question};
use super::follow_up::{self, FollowUpQuestion};
use super::phase::{Level, Phase};
use super::session::Session;
use super::talk::{Ask, Talk, shared};
use super::transcript::{Event, Transcript};
use super::{agenda, deep_dive, estimates, inside, measure, show_me};

/// The maximum number of consecutive follow-ups before the interviewer returns to the main questions.
const FOLLOW_UPS_MAX: usize = 2;

/// The question after a run in which a claim failed. The fixes are shown once the question is answered or skipped.
pub const EXPLAIN: &str = "One of your claims just failed. Can you explain why in one sentence, and tell me what would fix it?";
/// The same question, after a run in which only requirements that the candidate didn't claim failed.
const EXPLAIN_REQUIREMENT: &str = "Your design just failed a requirement. Can you explain why in one sentence, and tell me what would fix it?";
const EXPLAIN_REQUIREMENTS: &str = "Your design just failed several requirements, so take the first one. Can you explain why in one sentence, and tell me what would fix it?";
const EXPLAIN_REQUIREMENT_STRONG: &str = "I'd trace how the failure or the load broke the requirement, step by step. Then I'd \
                                          propose a change and say what it costs.";
const EXPLAIN_STRONG: &str = "I'd accept that the claim is wrong and trace how the failure broke it, step by step. Then I'd \
                              propose a change and say what it costs.";

/// Returns the next follow-up or main question in `phase` that has a fixed text, or `None` if there are no more.
/// [`Session::step`] asks only some of these, and has others that depend on the board.
#[must_use]
pub fn question(session: &Session, phase: Phase) -> Option<&'static str> {
    let mut follow_ups = ranked_follow_ups(session, phase).into_iter();
    let fixed = follow_ups.find(|one| one.question_text(session).as_ref() == Some(&one.say));
    fixed.map(|one| one.say.as_str()).or_else(|| {
        next(session.talk, &session.transcript, phase, session.level).map(|it| it.say.as_str())
    })
}

/// Returns the next follow-up in `phase`, if one applies.
pub(crate) fn next_follow_up(session: &Session, phase: Phase) -> Option<String> {
    let mut follow_ups = ranked_follow_ups(session, phase).into_iter();
    follow_ups.find_map(|one| one.question_text(session))
}

/// Returns the follow-ups that may come next, best first.
fn ranked_follow_ups(session: &Session, phase: Phase) -> Vec<&'static FollowUpQuestion> {
    if !may_follow_up(session, phase) {
        return Vec::new();
    }
    let context = QuestionContext::new(session);
    let mut asks = follow_up::possible_follow_ups(session.scenario, phase, session.level, &context);
    asks.retain(|one| {
        let mut asked = session.transcript.events().filter_map(Event::question);
        one.suits_attempt(session) && !asked.any(|say| one.matches_question_text(say))
    });
    asks
}

/// Returns whether the next question may be a follow-up. A phase opens with a main question.
pub(crate) fn may_follow_up(session: &Session, phase: Phase) -> bool {
    let at_board = asked_questions(&session.transcript);
    let is_at_board = |say: &str| {
        say == EXPLAIN_CHOICE
            || say == EXPLAIN_DECISION
            || session.is_path_question(say)
            || show_me::is_puzzle_question(say)
            || inside::strong_answer(say).is_some()
            || at_board
                .iter()
                .any(|it| say.starts_with(&it.question.question))
    };
    let asked = session.transcript.current_phase_entries().iter().rev();
    let mut asked = asked
        .filter_map(|entry| entry.event.question())
        .map(|say| session.transcript.current_wording(say))
        .filter(|say| sample_failure_explanation(say).is_none() && !is_at_board(say));
    let since_main = asked.position(|say| {
        find(session.talk, say).is_some_and(|it| it.phase.is_none_or(|it| it == phase))
            || agenda::find_answer(session.scenario, say).is_some()
            || deep_dive::find(say).is_some()
    });
    since_main.is_some_and(|follow_ups| follow_ups < FOLLOW_UPS_MAX)
}

/// Returns the next main question in `phase`, or `None` if there are no more. [`question`] includes follow-ups.
#[must_use]
pub fn next<'a>(
    talk: &'a Talk,
    transcript: &Transcript,
    phase: Phase,
    level: Level,
) -> Option<&'a Ask> {
    main_questions(talk, phase).find(|ask| ask.from <= level && !was_asked(transcript, &ask.say))
}

pub(crate) fn was_asked(transcript: &Transcript, say: &str) -> bool {
    let mut asked = transcript.events().filter_map(Event::question);
    asked.any(|it| transcript.current_wording(it) == say)
}

/// Returns the main questions of a phase. Shared questions come before the scenario's own, except in the requirements
/// phase, which opens with the scenario's prompt.
pub fn main_questions(talk: &Talk, phase: Phase) -> impl Iterator<Item = &Ask> {
    let (first, then) = match phase {
        Phase::Requirements => (talk, shared()),
        _ => (shared(), talk),
    };
    let asks = first.asks.iter().chain(&then.asks);
    asks.filter(move |ask| ask.phase == Some(phase))
}

/// Finds the main question whose text is `say`.
#[must_use]
pub fn find<'a>(talk: &'a Talk, say: &str) -> Option<&'a Ask> {
    talk.asks
        .iter()
        .chain(&shared().asks)
        .find(|ask| ask.say == say)
}

/// Returns a strong answer to one of the interviewer's own questions.
#[must_use]
pub fn strong_answer(session: &Session, say: &str) -> Option<&'static str> {
    // The candidate can explain the numbers, as the estimation's first main question asks.
    let say = match say {
        estimates::PROMPT => &main_questions(session.talk, Phase::Estimation).next()?.say,
        _ => say,
    };
    let current = session.transcript.current_wording(say);
    let main = find(session.talk, current).map(|ask| ask.strong.as_str());
    let follow_up = || {
        follow_up::embedded_follow_ups(session.scenario).find(|one| one.matches_question_text(say))
    };
    let prompt = agenda::find_answer(session.scenario, say).map(|it| it.text.as_str());
    prompt
        .or(main)
        .or_else(|| follow_up().map(|one| one.strong.as_str()))
        .or_else(|| session.strong_answer_to_twist(say))
        .or_else(|| deep_dive::find(current).map(|it| it.strong.as_str()))
        .or_else(|| inside::strong_answer(say))
        .or_else(|| sample_failure_explanation(current))
        .or_else(|| retired_strong_answer(current))
}

/// Returns the strong answer to a question that the interviewer no longer asks.
fn retired_strong_answer(asked: &str) -> Option<&'static str> {
    static RETIRED: LazyLock<Talk> =
        LazyLock::new(|| crate::data::parse_shared_file("retired-questions.toml"));
    let found = RETIRED
        .asks
        .iter()
        .find(|it| is_same_question(&it.say, asked));
    found.map(|it| it.strong.as_str())
}

/// Returns the question that asks the candidate to explain what failed in the latest run.
pub(crate) fn failure_explanation_question(session: &Session) -> &'static str {
    let Some(run) = measure::runs(session).pop() else {
        return EXPLAIN_REQUIREMENT;
    };
    let claimed = measure::design_claim_sentences(&run);
    let failed = Vec::from_iter(run.claims.iter().filter(|it| it.is_refuted()));
    match failed.len() {
        _ if failed.iter().any(|it| claimed.contains(&it.claim)) => EXPLAIN,
        2.. => EXPLAIN_REQUIREMENTS,
        _ => EXPLAIN_REQUIREMENT,
    }
}

/// Returns a strong answer if `say` asks the candidate to explain a failure.
pub(crate) fn sample_failure_explanation(say: &str) -> Option<&'static str> {
    match say {
        EXPLAIN => Some(EXPLAIN_STRONG),
        EXPLAIN_REQUIREMENT | EXPLAIN_REQUIREMENTS => Some(EXPLAIN_REQUIREMENT_STRONG),
        _ => None,
    }
}
