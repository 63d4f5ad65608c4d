//! The optional language model, which clarifies, follows up and scores prose. Nothing here does I/O.
//!
//! ```text
//!   Session --> ModelTask --> ChatRequest --> (HTTP, by the caller) --> ChatOutcome --> ModelTask::apply --> Session
//! ```
//!
//! - [`ModelTask`] says what the model should do now, and records its reply only if that is valid.
//! - `prompt` builds the requests and the [`export`]. `quote` verifies the evidence for a score.
//! - [`chat`] implements the chat completions protocol, including its errors and retries. `attempt` adapts a request
//!   to the server, and `response` separates the final reply from reasoning.
//! - `context` fits a request into the context window, and `exchange` splits a task that needs several requests.
//! - `pasted` reads a chat assistant's reply to the export, and `lenient` finds the JSON in it.
//! - `connection` has the presets and the connection test.
//! - [`agreement`] compares a model's scores with labelled transcripts.
//! - `page` has the calls with which the interview page does all this.

pub mod agreement;
mod attempt;
pub mod chat;
pub(crate) mod connection;
pub(crate) mod context;
pub(crate) mod exchange;
mod lenient;
pub(crate) mod page;
pub(crate) mod pasted;
mod prompt;
mod quote;
mod response;

use serde::Deserialize;
use serde::de::DeserializeOwned;

pub use prompt::export;

use crate::actions::ModelScore;
use crate::facts::{self, ClarificationKind};
use crate::phase::Phase;
use crate::rubric::Dimension;
use crate::score::{self, ScoreSource};
use crate::session::Session;
use crate::transcript::Event;
use chat::{ChatRequest, ModelFailure};

/// The number of consecutive failures after which an interview stops using the model.
pub const FAILURES_MAX: usize = 3;
/// The most facts that the model may select for one message.
const FACTS_MAX: usize = 4;
/// The maximum length of a follow-up question, in characters.
const QUESTION_CHARS_MAX: usize = 300;
/// The minimum length of a follow-up question, in words.
const QUESTION_WORDS_MIN: usize = 3;
/// The verbs with which an interviewer asks for something without a question mark.
const REQUEST_VERBS: &str = "account address analyze argue assume break calculate choose clarify compare compute \
    consider contrast convince defend define demonstrate derive describe design detail discuss draw elaborate \
    enumerate estimate evaluate expand explain focus give go help identify illustrate imagine justify lay list map name \
    outline pick point predict propose prove provide quantify rank reconcile resolve revisit run say share show size \
    sketch specify spell start state step suggest summarize suppose take talk tell think trace unpack walk weigh work";
/// The words that can come before such a verb, as in "Now please explain" or "I'd like you to explain".
const LEAD_IN_WORDS: &str = "also and briefly but first i i'd just let's like next now ok okay please so then to want would you";
/// The maximum length of the reason for a score, in characters. A longer one is cut.
const REASON_CHARS_MAX: usize = 400;

/// Something that a language model can do at this point of an interview.
#[derive(Clone, Debug)]
pub enum ModelTask {
    /// Select the facts that answer these questions, which the scripted lookup couldn't match.
    Clarify(Vec<String>),
    /// Ask a follow-up question about the last answer, or move on.
    FollowUp,
    /// Score a rubric dimension.
    Score(&'static Dimension),
}

impl ModelTask {
    /// Returns the task that follows the candidate's last message. Call this before [`Session::advance`].
    #[must_use]
    pub fn for_last_message(session: &Session) -> Option<Self> {
        if let Some(response) = session.pending_clarification_replies() {
            let replies = response.replies.into_iter();
            let unclear = replies.filter(|one| matches!(one.kind, ClarificationKind::Unsure(_)));
            let questions: Vec<String> = unclear.map(|one| one.question).collect();
            return (!questions.is_empty()).then_some(Self::Clarify(questions));
        }
        let events = session.transcript.events().rev();
        let mut latest = events.filter(|event| {
            matches!(
                event,
                Event::Said { .. } | Event::Asked { .. } | Event::ModelSaid { asks: true, .. }
            )
        });
        // The model never asks twice in a row, which leaves room for the follow-ups about the design's results.
        let is_answer = matches!(
            (latest.next(), latest.next()),
            (Some(Event::Said { text }), Some(Event::Asked { .. })) if !text.is_empty()
        );
        (is_answer && session.takes_follow_up(last_entry_time_ms(session)))
            .then_some(Self::FollowUp)
    }

    /// Returns the task of scoring a dimension. Returns `None` if its phase isn't over, if a model has
    /// already scored it, or if the candidate said nothing that could be quoted.
    #[must_use]
    pub fn scoring(session: &Session, id: &str) -> Option<Self> {
        let dimension = session.assessable_dimension(id).ok()?;
        let is_open = latest_model_score(session, id).is_none()
            && score::score_dimension(session, dimension).source != Some(ScoreSource::Model);
        let answers = session.transcript.answers();
        let has_spoken = answers
            .iter()
            .any(|one| is_evidence_for(one.phase, dimension));
        (is_open && has_spoken).then_some(Self::Score(dimension))
    }

    /// Builds a single request for this task, with every answer in full.
    ///
    /// # Errors
    /// Fails if the candidate's answers are too long to send.
    pub fn request(&self, session: &Session) -> Result<ChatRequest, ModelFailure> {
        exchange::ModelExchange::default().request(self, session, context::ContextWindow::LARGEST)
    }

    /// Records the model's reply, and lets the interview continue whether or not there is a valid one. The time spent
    /// waiting for the model doesn't count against the candidate.
    ///
    /// # Errors
    /// Returns the reason that the reply wasn't used. The scripted interviewer has then taken over.
    pub fn apply(
        &self,
        session: &mut Session,
        now_ms: i64,
        model: &str,
        reply: Result<String, ModelFailure>,
    ) -> Result<(), ModelFailure> {
        let recorded = reply.and_then(|reply| match self {
            Self::Clarify(_) => reply_with_selected_facts(session, model, &reply),
            Self::FollowUp => record_question(session, model, &reply),
            Self::Score(dimension) => record_score(session, now_ms, model, dimension, &reply),
        });
        if !matches!(self, Self::Score(_)) {
            session.resume_after_absence(now_ms);
        }
        recorded
    }

    /// Returns whether the reply is the interviewer's own words, which can be shown while they arrive.
    #[must_use]
    pub fn is_streamable(&self) -> bool {
        matches!(self, Self::FollowUp)
    }

    /// Describes what the model is doing, for a progress line.
    #[must_use]
    pub fn progress(&self, model: &str) -> String {
        match self {
            Self::Clarify(_) => format!("{model} is reading the fact sheet."),
            Self::FollowUp => format!("{model} is reading your answer."),
            Self::Score(dimension) => format!("{model} is scoring \"{}\".", dimension.name),
        }
    }

    /// Tells the candidate what went wrong and what happens instead.
    #[must_use]
    pub fn fallback(&self, failure: &ModelFailure) -> String {
        let instead = match self {
            Self::Score(_) => "You can assess this yourself instead.",
            _ => "The scripted interviewer continues, and nothing was lost.",
        };
        format!("{failure} {instead}")
    }
}

/// Returns whether the answers of `phase` are evidence for a dimension.
fn is_evidence_for(phase: Phase, dimension: &Dimension) -> bool {
    let own = Phase::for_dimension(&dimension.id);
    // Trade-offs and communication are scored at the end, on the whole interview.
    own == phase || own == Phase::WrapUp
        // The failures phase includes the second deep dive.
        || (own, phase) == (Phase::DeepDive, Phase::Failures)
}

/// Returns what a model last said about the dimension `id`.
pub(crate) fn latest_model_score<'s>(session: &'s Session, id: &str) -> Option<ModelScore<'s>> {
    session.transcript.find_last(|event| match event {
        Event::ModelScored {
            model,
            dimension,
            score,
            quote,
            reason,
        } if dimension == id => Some(ModelScore {
            model,
            dimension,
            score: *score,
            quote,
            reason,
        }),
        _ => None,
    })
}

fn last_entry_time_ms(session: &Session) -> i64 {
    session.transcript.last_ms().unwrap_or(0)
}

fn parse_reply<T: DeserializeOwned>(reply: &str) -> Result<T, ModelFailure> {
    let object = response::final_json_object(reply).and_then(|object| T::deserialize(object).ok());
    object.ok_or_else(|| ModelFailure::unusable_reply("it wasn't the JSON that was asked for"))
}

/// Joins the lines of a model's text, and removes control characters.
fn to_single_line(text: &str) -> String {
    let words = text.split(|c: char| c.is_whitespace() || c.is_control());
    let words: Vec<&str> = words.filter(|word| !word.is_empty()).collect();
    words.join(" ")
}

fn truncate(text: &str, chars_max: usize) -> String {
    match text.char_indices().nth(chars_max) {
        Some((end, _)) => format!("{}...", text[..end].trim_end()),
        None => text.to_owned(),
    }
}

/// Replies with the fact sheet's own text for the facts that the model selected, so that it can't invent a number.
fn reply_with_selected_facts(
    session: &mut Session,
    model: &str,
    reply: &str,
) -> Result<(), ModelFailure> {
    #[derive(Deserialize)]
    struct SelectedFacts {
        facts: Vec<String>,
    }
    let SelectedFacts { facts: ids } = parse_reply(reply)?;
    let sheet = facts::sheet(session.scenario);
    if !ids.iter().all(|id| sheet.iter().any(|fact| fact.id == *id)) {
        return Err(ModelFailure::unusable_reply(
            "it named a fact that isn't on the sheet",
        ));
    }
    let selected: Vec<_> = sheet.iter().filter(|fact| ids.contains(&fact.id)).collect();
    if selected.len() > FACTS_MAX {
        return Err(ModelFailure::unusable_reply("it selected too many facts"));
    }
    // If the model finds no fact either, the scripted interviewer offers the closest topics.
    let Some(mut response) = session
        .pending_clarification_replies()
        .filter(|_| !selected.is_empty())
    else {
        return Ok(());
    };
    let at_ms = last_entry_time_ms(session);
    let replies = &mut response.replies;
    replies.retain(|one| !matches!(one.kind, ClarificationKind::Unsure(_)));
    for fact in selected {
        if replies
            .iter()
            .all(|one| one.kind != ClarificationKind::Fact(fact))
        {
            let say = session.current_answer(fact);
            session.record_model_message(at_ms, model, &say, false)?;
        }
    }
    session.record_replies(at_ms, response);
    Ok(())
}

/// Returns whether `text` asks the candidate for something, with a question or with a clause in the imperative.
fn is_question_or_instruction(text: &str) -> bool {
    let has = |list: &str, word: &str| list.split(' ').any(|listed| listed == word);
    let is_imperative = |clause: &str| {
        let words: Vec<String> = clause
            .split_whitespace()
            .map(quote::normalize_word)
            .collect();
        let lead_in = words
            .iter()
            .take_while(|word| has(LEAD_IN_WORDS, word))
            .count();
        match words.split_at(lead_in) {
            // "I think so" and "You explain it well" are statements.
            ([.., subject], _) if has("i i'd you would", subject) => false,
            (_, [verb, _, ..]) => has(REQUEST_VERBS, verb),
            _ => false,
        }
    };
    text.contains('?')
        || text
            .split(['.', ',', ';', ':', '!', '—'])
            .any(is_imperative)
}

fn record_question(session: &mut Session, model: &str, reply: &str) -> Result<(), ModelFailure> {
    #[derive(Deserialize)]
    struct ProposedQuestion {
        question: String,
    }
    let question = to_single_line(&parse_reply::<ProposedQuestion>(reply)?.question);
    let is_repeated = session.transcript.events().any(|event| {
        matches!(event, Event::Asked { say } | Event::ModelSaid { say, .. } if *say == question)
    });
    if question.is_empty() || is_repeated {
        return Ok(());
    }
    if !is_question_or_instruction(&question)
        || question.split(' ').count() < QUESTION_WORDS_MIN
        || question.chars().count() > QUESTION_CHARS_MAX
    {
        return Err(ModelFailure::unusable_reply("it wasn't one short question"));
    }
    Ok(session.record_model_message(last_entry_time_ms(session), model, &question, true)?)
}

fn record_score(
    session: &mut Session,
    now_ms: i64,
    model: &str,
    dimension: &Dimension,
    reply: &str,
) -> Result<(), ModelFailure> {
    #[derive(Deserialize)]
    struct ProposedScore {
        quote: String,
        reason: String,
        score: u8,
    }
    let proposed: ProposedScore = parse_reply(reply)?;
    let mut answers = session.transcript.answers();
    answers.retain(|one| is_evidence_for(one.phase, dimension));
    let quote = quote::verify_quote(&answers, &proposed.quote, proposed.score)
        .map_err(ModelFailure::unusable_reply)?;
    let reason = truncate(&to_single_line(&proposed.reason), REASON_CHARS_MAX);
    if reason.is_empty() {
        return Err(ModelFailure::unusable_reply(
            "it gave no reason for its score",
        ));
    }
    let scored = ModelScore {
        model,
        dimension: &dimension.id,
        score: proposed.score,
        quote: &quote,
        reason: &reason,
    };
    Ok(session.record_model_score(now_ms, scored)?)
}
