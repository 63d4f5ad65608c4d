//! Asks a unit's questions in a terminal. They are steps of the path, so they have no welcome and no score.

use super::page::Heading;
use super::session::{Interruption, QuizSession, to_ending};
use super::{Ending, SessionOptions, Terminal};
use crate::bank::{Bank, Question};
use crate::clock::Clock;
use crate::error::QuizError;
use crate::path::{Unit, find_question, mark_follow_up_asked};
use crate::record::Record;

/// Asks the follow-up of `unit`, which ticks it off. It does nothing if a custom bank lacks the question.
///
/// # Errors
/// Returns [`QuizError`] if the session can't continue. All answers given before the error have been saved.
pub fn ask_follow_up(
    terminal: &mut dyn Terminal,
    clock: &dyn Clock,
    bank: &Bank,
    record: &Record,
    options: &SessionOptions<'_>,
    unit: &Unit,
) -> Result<Ending, QuizError> {
    mark_follow_up_asked(record, unit, clock.now_ms())?;
    let mut session = QuizSession::new(terminal, clock, record, options);
    let question = unit.find_follow_up(bank);
    to_ending(question.map_or(Ok(()), |it| {
        ask(&mut session, it, "Interviewer's follow-up")
    }))
}

/// Asks the question with this ID between two steps of a unit. It does nothing if a custom bank lacks the question.
///
/// # Errors
/// Returns [`QuizError`] if the question can't be asked, or the answer can't be saved.
pub fn ask_step_question(
    terminal: &mut dyn Terminal,
    clock: &dyn Clock,
    bank: &Bank,
    record: &Record,
    options: &SessionOptions<'_>,
    id: &str,
) -> Result<Ending, QuizError> {
    let mut session = QuizSession::new(terminal, clock, record, options);
    let question = find_question(bank, id);
    to_ending(question.map_or(Ok(()), |it| ask(&mut session, it, "Quick check")))
}

fn ask(
    session: &mut QuizSession<'_>,
    question: &Question,
    title: &str,
) -> Result<(), Interruption> {
    session.is_in_unit = true;
    let Some(mut answered) = session.ask_question(question, &Heading::Titled(title), true)? else {
        return Ok(());
    };
    session.show_feedback(&mut answered)?;
    session.pause_after_feedback(false, &mut answered)
}
