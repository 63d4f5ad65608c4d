//! `kvorum speak`: practice for answering interview questions aloud.

use std::io::Write as _;
use std::path::Path;

use kvorum_quiz::internal::syllabus::prompts_to_practice;
use kvorum_quiz::{
    Clock as _, Prompt, Record, SessionOptions, SystemClock, run_speaking, speaking_sheet,
};

use crate::args::SpeakArgs;
use crate::console::terminal::Terminal;
use crate::exit::{Exit, Stop};
use crate::study::quiz::{exit_code_for, run_quiz_session};
use crate::study::record;

/// Asks questions to answer aloud, and saves the learner's self-assessed scores. If the terminal isn't interactive,
/// prints the questions with their key points instead.
///
/// # Errors
/// Returns [`Stop::Environment`] if the progress database can't be used.
pub fn speak(args: &SpeakArgs, db: Option<&Path>, terminal: &mut Terminal) -> Result<Exit, Stop> {
    let prompts = Prompt::embedded().map_err(|error| record::quiz_error(error.into()))?;
    let options = SessionOptions {
        lesson: args.lesson,
        count: args.count,
        colour: terminal.is_coloured() && !args.plain,
        width: terminal.columns(),
        plain: args.plain,
        ..SessionOptions::default()
    };
    let bank = record::bank()?;
    let practiced = |record: &Record| {
        prompts_to_practice(&prompts, &bank, record, args.lesson, args.count)
            .map_err(record::database_error)
    };
    if !terminal.is_interactive() {
        let record = record::open_to_read(db, terminal)?;
        let prompts = practiced(&record)?;
        let sheet = speaking_sheet(&prompts, &record, &options, SystemClock.now_ms());
        write!(terminal, "{}", sheet.map_err(record::quiz_error)?)?;
        return Ok(Exit::Done);
    }
    let record = record::open(db, terminal)?;
    let prompts = practiced(&record)?;
    // Read single keys even in screen reader mode, because reading a whole line would block the timer.
    let ending = run_quiz_session(terminal, true, |terminal| {
        run_speaking(
            terminal,
            &SystemClock,
            &prompts,
            &record,
            args.seconds,
            &options,
        )
    })?;
    Ok(exit_code_for(ending))
}
