//! `kvorum speak`: practice for answering interview questions aloud.

use std::io::Write as _;
use std::path::Path;

use kvorum_quiz::cards::{
    Branch, CardRound, choose_branch, chosen_branch, run_speaking, speaking_sheet,
};
use kvorum_quiz::path::PathProgress;
use kvorum_quiz::{Bank, Clock as _, Record, SessionOptions, SystemClock};

use crate::args::SpeakArgs;
use crate::console::terminal::Terminal;
use crate::exit::{Exit, Stop};
use crate::study::quiz::{exit_code_for, run_quiz_session};
use crate::study::record::{self, database_error};

/// Asks cards, and saves the points that the learner ticks. If the terminal isn't interactive, prints the questions
/// with their points instead.
///
/// # Errors
/// Returns [`Stop::Environment`] if the progress database can't be used, and [`Stop::Usage`] if the learner asks for a
/// branch that they haven't reached.
pub fn speak(args: &SpeakArgs, db: Option<&Path>, terminal: &mut Terminal) -> Result<Exit, Stop> {
    if terminal.is_interactive() {
        return ask_cards(args, db, terminal);
    }
    let (bank, record) = (record::bank()?, record::open_to_read(db, terminal)?);
    let (round, options) = (
        choose_round(args, &record, &bank)?,
        session_options(args, terminal),
    );
    let sheet = speaking_sheet(&bank, &record, round, &options, SystemClock.now_ms());
    write!(terminal, "{}", sheet.map_err(record::quiz_error)?)?;
    Ok(Exit::Done)
}

fn session_options(args: &SpeakArgs, terminal: &Terminal) -> SessionOptions<'static> {
    SessionOptions {
        lesson: args.lesson,
        count: args.count,
        colour: terminal.is_coloured() && !args.plain,
        width: terminal.columns(),
        plain: args.plain,
        ..SessionOptions::default()
    }
}

/// Asks the cards, even if the input is piped, as it may be on the path.
pub(super) fn ask_cards(
    args: &SpeakArgs,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    let (bank, record) = (record::bank()?, record::open(db, terminal)?);
    let options = session_options(args, terminal);
    let round = choose_round(args, &record, &bank)?;
    if let CardRound::Interview(branch) = round {
        choose_branch(&record, branch, SystemClock.now_ms()).map_err(database_error)?;
    }
    // Read single keys even in screen reader mode, because reading a whole line would block the timer.
    let ending = run_quiz_session(terminal, true, |terminal| {
        run_speaking(
            terminal,
            &SystemClock,
            &bank,
            &record,
            (round, args.seconds),
            &options,
        )
    })?;
    Ok(exit_code_for(ending))
}

fn choose_round(args: &SpeakArgs, record: &Record, bank: &Bank) -> Result<CardRound, Stop> {
    if !args.interview {
        return Ok(CardRound::Practice);
    }
    let to_branch = |mode| match mode {
        "raft" => Branch::Raft,
        _ => Branch::Dynamo,
    };
    let Some(branch) = args.mode.as_deref().map(to_branch) else {
        return chosen_branch(record)
            .map(CardRound::Interview)
            .map_err(database_error);
    };
    let progress =
        PathProgress::load(record, bank, SystemClock.now_ms()).map_err(database_error)?;
    if branch == Branch::Raft && !progress.can_switch_branch() {
        let message = "you haven't reached the Raft answer yet; run `kvorum`, and finish unit 29";
        return Err(Stop::Usage(message.to_owned()));
    }
    Ok(CardRound::Interview(branch))
}
