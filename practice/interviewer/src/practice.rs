//! The strong answers that the candidate compares with their own. Practice mode shows each one right after the answer,
//! and otherwise they wait for the report.

use serde::{Deserialize, Serialize};

use crate::actions::InterviewRefusal;
use crate::phase::Phase;
use crate::session::Session;
use crate::transcript::Event;
use crate::{agenda, estimates, model_answer, probe};

/// The most points into which an answer is split.
const POINTS_MAX: usize = 4;
/// A shorter sentence, such as "No.", belongs to its neighbor.
const POINT_WORDS_MIN: usize = 4;

/// A strong answer to one of the interview's questions.
#[derive(Clone, Debug)]
pub struct StrongAnswer {
    /// The index of the entry with the candidate's answer.
    pub entry: usize,
    /// The question.
    pub question: String,
    /// The whole answer, if the `points` only describe it.
    pub text: Option<&'static str>,
    /// What the candidate can tick.
    pub points: Vec<String>,
    /// The positions of the points that they ticked, from 0, if they compared this answer.
    pub ticked: Option<Vec<usize>>,
}

impl StrongAnswer {
    /// Returns the answer as the candidate would hear it.
    pub(crate) fn spoken(&self) -> String {
        self.text
            .map_or_else(|| self.points.join(" "), str::to_owned)
    }
}

/// The candidate's comparison of one answer. It has the points' texts, so that a later release reports the same.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct AnswerTicks {
    pub(crate) entry: usize,
    pub(crate) question: String,
    pub(crate) ticked: Vec<usize>,
    pub(crate) missed: Vec<String>,
}

/// Returns what the interviewer says once, at the start.
pub(crate) fn describe_judging(session: &Session) -> &'static str {
    match is_practice(session) {
        true => {
            "I judge your board, your numbers and your choices. I can't understand explanations, so compare yours with mine."
        }
        false => {
            "Kvorum judges your board, your numbers and your choices. It can't understand explanations, so compare yours with the strong answers in the report."
        }
    }
}

/// Turns on practice mode for a new interview.
pub fn turn_on_practice(session: &mut Session, now_ms: i64) {
    if !is_practice(session) {
        session.record_event(now_ms, Event::PracticeChosen);
    }
}

/// Returns whether the interview is in practice mode, as every drill is.
#[must_use]
pub fn is_practice(session: &Session) -> bool {
    session.is_drill() || session.transcript.has(&Event::PracticeChosen)
}

/// Returns the latest comparison of each answer, in the order of the answers.
pub(crate) fn recorded_ticks(session: &Session) -> Vec<AnswerTicks> {
    let events = session.transcript.events().rev();
    let mut all = Vec::from_iter(events.filter_map(|it| match it {
        Event::Ticked { ticks } => Some(ticks.clone()),
        _ => None,
    }));
    all.sort_by_key(|it| it.entry);
    all.dedup_by_key(|it| it.entry);
    all
}

/// Returns the strong answers that the candidate may see now. A run judges a choice or a puzzle, so those have none.
#[must_use]
pub fn strong_answers(session: &Session) -> Vec<StrongAnswer> {
    if !(is_practice(session) || session.has_ended()) {
        return Vec::new();
    }
    let ticks = recorded_ticks(session);
    let (mut all, mut question) = (Vec::new(), None);
    for (entry, event) in session.transcript.events().enumerate() {
        question = event.question().or(question);
        if let Event::Said { .. } = event
            && let Some(question) = question.take()
            && let Some((text, points)) = find_points(session, question, entry)
        {
            let ticks = ticks.iter().find(|it| it.entry == entry);
            all.push(StrongAnswer {
                entry,
                question: question.to_owned(),
                text,
                points,
                ticked: ticks.map(|it| it.ticked.clone()),
            });
        }
    }
    all
}

/// Returns the strong answers that the candidate saw during the interview.
pub(crate) fn shown_answers(session: &Session) -> Vec<StrongAnswer> {
    match is_practice(session) {
        true => strong_answers(session),
        false => Vec::new(),
    }
}

/// Returns whether the candidate's latest move was an answer that got a strong one.
pub(crate) fn ends_with_strong_answer(session: &Session) -> bool {
    let last = session.transcript.entries.iter().rposition(|it| {
        matches!(
            it.event,
            Event::Said { .. } | Event::Passed | Event::Assessed { .. }
        )
    });
    shown_answers(session)
        .iter()
        .any(|it| Some(it.entry) == last)
}

/// A phase's model answer comes with its key points. The sentences of a shorter answer are its points.
fn find_points(
    session: &Session,
    question: &str,
    entry: usize,
) -> Option<(Option<&'static str>, Vec<String>)> {
    // Skipped estimates can still be entered.
    if question == estimates::PROMPT {
        return None;
    }
    let current = session.transcript.current_wording(question);
    if probe::sample_failure_explanation(current).is_some() {
        return Some((None, session.explain_first_failure(entry)?));
    }
    let prompt = agenda::find_answer(session.scenario, question);
    Some(match prompt.map(|it| (it.phase, &it.text)) {
        Some((Some(phase), text)) => {
            let points = model_answer::for_phase(session.scenario, phase)
                .points
                .iter();
            let own = points.filter(|it| phase != Phase::WrapUp || it.dimension == "trade-offs");
            (Some(text), own.map(|it| it.text.clone()).collect())
        }
        Some((None, text)) => (None, split_into_points(text)),
        None => (
            None,
            split_into_points(probe::strong_answer(session, question)?),
        ),
    })
}

/// Records which points of the strong answer the candidate made in their answer at `entry`.
///
/// # Errors
/// Fails if they haven't seen such a strong answer, or if it doesn't have one of the points.
pub fn tick_points(
    session: &mut Session,
    now_ms: i64,
    entry: usize,
    ticked: &[usize],
) -> Result<(), InterviewRefusal> {
    let mut shown = strong_answers(session).into_iter();
    let answer = shown.find(|it| it.entry == entry);
    let answer = answer
        .ok_or_else(|| InterviewRefusal::not_found("there is no strong answer to compare with"))?;
    if ticked.iter().any(|&it| it >= answer.points.len()) {
        let message = format!("that answer has only {} points", answer.points.len());
        return Err(InterviewRefusal::invalid(message));
    }
    let points = answer.points.into_iter().enumerate();
    let (made, missed): (Vec<_>, Vec<_>) = points.partition(|it| ticked.contains(&it.0));
    let ticks = AnswerTicks {
        entry,
        question: answer.question,
        ticked: made.into_iter().map(|it| it.0).collect(),
        missed: missed.into_iter().map(|it| it.1).collect(),
    };
    if answer.ticked.as_ref() != Some(&ticks.ticked) {
        session.record_event(now_ms, Event::Ticked { ticks });
    }
    Ok(())
}

/// Splits an answer into its sentences, and joins the shortest neighbors until few enough are left.
fn split_into_points(answer: &str) -> Vec<String> {
    let words = Vec::from_iter(answer.split_whitespace());
    let sentences = words
        .chunk_by(|word, next| !word.ends_with(['.', '?']) || next.starts_with(char::is_lowercase));
    let mut points = Vec::from_iter(sentences.map(<[&str]>::to_vec));
    while let Some(at) =
        (1..points.len()).min_by_key(|&at| points[at - 1].len().min(points[at].len()))
        && (points.len() > POINTS_MAX || points.iter().any(|it| it.len() < POINT_WORDS_MIN))
    {
        let second = points.remove(at);
        points[at - 1].extend(second);
    }
    points.iter().map(|it| it.join(" ")).collect()
}
