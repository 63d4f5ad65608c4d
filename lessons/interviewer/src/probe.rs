//! Chooses the interviewer's next question. Follow-ups depend on the design and its results, and never on the words in
//! an answer.

use super::facts::{self, AskedIn};
use super::follow_up::{self, DesignSituation};
use super::measure;
use super::phase::{Level, Phase};
use super::scenario::Scenario;
use super::session::Session;
use super::talk::{Ask, Talk, shared};
use super::transcript::{Event, Transcript};

/// The maximum number of consecutive follow-ups before the interviewer returns to the main questions.
const FOLLOW_UPS_MAX: usize = 2;

/// The question after a run in which a claim failed. The fixes are shown once the question is answered or skipped.
pub const EXPLAIN: &str = "One of your claims just fell. Can you explain why in one sentence, and tell me what would fix it?";
const EXPLAIN_STRONG: &str = "I'd accept that the claim is wrong and trace how the failure broke it, step by step. Then I'd \
                              propose a change and say what it costs.";

/// Returns the interviewer's next question in `phase`, or `None` if there are no more.
#[must_use]
pub fn question(session: &Session, phase: Phase) -> Option<&'static str> {
    let main = || {
        next(session.talk, &session.transcript, phase, session.level).map(|ask| ask.say.as_str())
    };
    if !may_follow_up(session, phase) {
        return main();
    }
    let design = session.design();
    let runs = measure::runs(session);
    let (latest, earlier) = runs
        .split_last()
        .map_or((None, &runs[..]), |(latest, earlier)| {
            (Some(latest), earlier)
        });
    let fell = latest.into_iter().flat_map(|run| {
        let fell = run.claims.iter().filter(|claim| claim.fell());
        fell.map(|claim| {
            (
                claim.claim.clone(),
                run.search(claim)
                    .map(|search| search.fault.clone())
                    .unwrap_or_default(),
            )
        })
    });
    let situation = DesignSituation {
        design: design.as_ref(),
        runs: runs.len(),
        fell: fell.collect(),
        fell_before: earlier
            .iter()
            .flat_map(|run| run.claims)
            .any(|claim| claim.fell()),
    };
    let matching = follow_up::matching(session.scenario, phase, session.level, &situation);
    let mut matching = matching.into_iter().map(|one| one.say.as_str());
    matching
        .find(|say| !was_asked(&session.transcript, say))
        .or_else(main)
}

/// Returns whether the next question may be a follow-up. A phase opens with a main question.
pub(crate) fn may_follow_up(session: &Session, phase: Phase) -> bool {
    let asked = session.transcript.of_phase().iter().rev();
    let mut asked = asked
        .filter_map(|entry| asked_in(&entry.event))
        .filter(|say| *say != EXPLAIN);
    let since_main = asked.position(|say| main_line(session.talk, phase).any(|ask| ask.say == say));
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
    main_line(talk, phase).find(|ask| ask.from <= level && !was_asked(transcript, &ask.say))
}

fn asked_in(event: &Event) -> Option<&str> {
    match event {
        Event::Asked { say }
        | Event::ModelSaid {
            say, asks: true, ..
        } => Some(say),
        _ => None,
    }
}

fn was_asked(transcript: &Transcript, say: &str) -> bool {
    transcript
        .events()
        .any(|event| asked_in(event) == Some(say))
}

/// Returns the main questions of a phase. Shared questions come before the scenario's own, except in the requirements
/// phase, which opens with the scenario's prompt.
pub fn main_line(talk: &Talk, phase: Phase) -> impl Iterator<Item = &Ask> {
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
    let main = find(session.talk, say).map(|ask| ask.strong.as_str());
    let follow_up = || follow_up::all(session.scenario).find(|one| one.say == say);
    main.or_else(|| follow_up().map(|one| one.strong.as_str()))
        .or((say == EXPLAIN).then_some(EXPLAIN_STRONG))
}

/// The interviewer's replies to the candidate's clarifying questions.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Replies {
    /// The replies, in order.
    pub say: Vec<String>,
    /// Whether the interviewer waits for the candidate to continue. This is false if the reply is only an
    /// acknowledgment.
    pub waits: bool,
}

/// Returns the interviewer's replies to the questions in `text`, as in the requirements phase.
#[deprecated(note = "use `facts::respond`")]
#[must_use]
pub fn replies(scenario: &Scenario, text: &str) -> Replies {
    let asked_in = AskedIn {
        phase: Phase::Requirements,
        prompt: &scenario.prompt,
        previous: None,
    };
    let response = facts::respond(scenario, text, &asked_in);
    Replies {
        say: response
            .replies
            .into_iter()
            .map(|reply| reply.say)
            .collect(),
        waits: response.waits,
    }
}
