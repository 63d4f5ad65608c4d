//! `kvorum exercise follow-up`: the interviewer's questions after the code works. Each waits for the learner's own answer.

use std::io::Write as _;
use std::path::Path;
use std::time::Duration;

use kvorum_course::exercise::Exercise;
use kvorum_quiz::cards::{ANSWER_SECONDS, CardRound, run_speaking, speaking_sheet};
use kvorum_quiz::{Clock as _, Ending, Line, SessionOptions, SystemClock};

use super::InputMode;
use crate::console::terminal::{COMMAND, Terminal};
use crate::exit::{Exit, Stop};
use crate::study::quiz::{exit_code_for, run_quiz_session};
use crate::study::record;

/// Says how to get the follow-up questions.
pub(super) fn offer_follow_ups(
    exercise: &Exercise,
    asking: InputMode,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    let lead = "The interviewer's follow-ups: ";
    match asking {
        InputMode::ByCommand => {
            let command = format!("kvorum exercise follow-up {}", exercise.card.number);
            terminal.suggest_command(lead, &command)
        }
        InputMode::ByKey => Ok(writeln!(terminal, "{lead}press {COMMAND}f{COMMAND:#}.")?),
    }
}

/// Prints what a strong answer adds, and what the solution costs.
pub(super) fn print_notes(exercise: &Exercise, terminal: &mut Terminal) -> Result<(), Stop> {
    for (title, text) in exercise.card.completion_notes() {
        writeln!(terminal)?;
        terminal.print_prose(&format!("{title} {text}"))?;
    }
    Ok(())
}

/// Asks the follow-up questions. If the terminal isn't interactive, prints them with their answers instead.
pub(super) fn ask_follow_ups(
    exercise: &'static Exercise,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    let ending = match exercise.is_round() {
        true => ask_cards(exercise, db, terminal)?,
        false => ask_questions(exercise, terminal)?,
    };
    // A round's notes would give away its cards' points, so they come last.
    if exercise.is_round() && ending == Ending::Done {
        print_notes(exercise, terminal)?;
    }
    Ok(exit_code_for(ending))
}

fn ask_cards(
    exercise: &'static Exercise,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<Ending, Stop> {
    let (bank, round) = (
        record::bank()?,
        CardRound::FollowUps(exercise.follow_up_cards()),
    );
    let options = SessionOptions {
        colour: terminal.is_coloured(),
        width: terminal.columns(),
        ..SessionOptions::default()
    };
    if !terminal.is_interactive() {
        let record = record::open_to_read(db, terminal)?;
        let sheet = speaking_sheet(&bank, &record, round, &options, SystemClock.now_ms());
        write!(terminal, "{}", sheet.map_err(record::quiz_error)?)?;
        return Ok(Ending::Done);
    }
    let (record, span) = (
        record::open(db, terminal)?,
        Duration::from_secs(ANSWER_SECONDS.into()),
    );
    run_quiz_session(terminal, true, |terminal| {
        run_speaking(
            terminal,
            &SystemClock,
            &bank,
            &record,
            (round, span),
            &options,
        )
    })
}

fn ask_questions(exercise: &Exercise, terminal: &mut Terminal) -> Result<Ending, Stop> {
    for (at, (question, answer)) in exercise.follow_ups().into_iter().enumerate() {
        if at > 0 {
            writeln!(terminal)?;
        }
        terminal.print_prose(&format!("Follow-up question: {question}"))?;
        writeln!(terminal)?;
        if terminal.is_interactive() {
            let line = run_quiz_session(terminal, true, |terminal| {
                terminal.write("Answer aloud, and then press Enter. Or type q to stop. ")?;
                Ok(terminal.read_line()?)
            })?;
            match line {
                Line::Text(text) if text.trim() != "q" => writeln!(terminal)?,
                Line::Interrupted => return Ok(Ending::Interrupted),
                _ => return Ok(Ending::Stopped),
            }
        }
        terminal.print_prose(answer)?;
    }
    Ok(Ending::Done)
}
