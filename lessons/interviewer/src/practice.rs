//! Practice mode, which shows the points of a strong answer right after each spoken one. The points are derived from the
//! transcript, so a language model never takes them for the candidate's words.

use crate::board_question::{EXPLAIN_CHOICE, EXPLAIN_DECISION, asked_questions};
use crate::phase::Phase;
use crate::session::Session;
use crate::transcript::Event;
use crate::transcript::line_role::LineRole;
use crate::transcript::record::JournalRecord;
use crate::{closing, model_answer, probe, show_me};

/// The most points after one answer.
const POINTS_MAX: usize = 3;
/// A shorter sentence, such as "No.", belongs to its neighbor.
const POINT_WORDS_MIN: usize = 4;
/// The requirements phase's own answers name the requirement that the candidate has yet to find.
const REQUIREMENTS_STRONG: &str = "I'd ask about the operations, the traffic and the data size before I design anything. \
    I'd ask whether a write may be lost, how stale a read may be, and what must keep working during a network partition. \
    Then I'd name the requirement that drives the design, and what's out of scope.";

/// Turns on practice mode for a new interview.
pub fn turn_on_practice(session: &mut Session, now_ms: i64) {
    if !is_practice(session) {
        session.record_event(now_ms, JournalRecord::Role(LineRole::Practice).encode());
    }
}

/// Returns whether the interview is in practice mode, as every drill is.
#[must_use]
pub fn is_practice(session: &Session) -> bool {
    session.is_drill()
        || session
            .transcript
            .has(&JournalRecord::Role(LineRole::Practice).encode())
}

/// Returns the points to show after each answer, with the index of the answer's entry.
#[must_use]
pub fn strong_points(session: &Session) -> Vec<(usize, Vec<String>)> {
    let mut all: Vec<(usize, Vec<String>)> = Vec::new();
    if !is_practice(session) {
        return all;
    }
    let at_board = asked_questions(&session.transcript);
    let (mut phase, mut question) = (Phase::Requirements, "");
    for (index, event) in session.transcript.events().enumerate() {
        match event {
            Event::Phase { phase: next } => phase = *next,
            _ if let Some(say) = event.question() => question = say,
            // The run's explanation follows these answers.
            Event::Said { .. }
                if [EXPLAIN_CHOICE, EXPLAIN_DECISION].contains(&question)
                    || session.is_path_question(question)
                    || show_me::is_puzzle_question(question)
                    || at_board
                        .iter()
                        .any(|it| question.starts_with(&it.question.question)) => {}
            Event::Said { text } if !text.is_empty() => {
                if closing::is_invitation(question)
                    && (closing::declines(session, text) || closing::wants_to_add(text))
                {
                    continue;
                }
                let points = match probe::strong_answer(session, question) {
                    Some(strong) if strong != session.scenario.deciding => {
                        split_into_points(strong)
                    }
                    _ if phase == Phase::Requirements => split_into_points(REQUIREMENTS_STRONG),
                    _ => top_key_points(session, phase),
                };
                let is_repeat =
                    closing::is_invitation(question) && all.last().is_some_and(|it| it.1 == points);
                if !points.is_empty() && !is_repeat {
                    all.push((index, points));
                }
            }
            _ => {}
        }
    }
    all
}

/// Returns the phase's most advanced key points, for a question that has no answer of its own.
fn top_key_points(session: &Session, phase: Phase) -> Vec<String> {
    let points = &model_answer::for_phase(session.scenario, phase).points;
    let top = &points[points.len().saturating_sub(POINTS_MAX)..];
    top.iter().map(|it| it.text.clone()).collect()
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
