//! `kvorum quiz`: runs a quiz session in the terminal.

pub mod lint;
pub mod simulate;

use std::io;
use std::path::Path;

use kvorum_quiz::path::run_topic_session;
use kvorum_quiz::{Clock as _, Ending, Line, Lines, Mode, QuizError, SessionOptions, SystemClock};

use crate::args::{QUESTIONS_MAX, QuizArgs};
use crate::console::keyboard::Keyboard;
use crate::console::name::Typed;
use crate::console::terminal::Terminal;
use crate::exit::{Exit, Stop};
use crate::study::exercise::priority_topics;
use crate::study::record;

/// The default number of questions in a quiz session.
const QUESTIONS_USUAL: usize = 10;

/// Runs a quiz session. Each answer is saved in the progress database before its feedback is shown.
///
/// # Errors
/// Returns [`Stop::Environment`] if the progress database can't be used, and [`Stop::Usage`] if the lesson has no
/// questions or no poll.
pub(crate) fn run_quiz(
    args: &QuizArgs,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    let topic = args.lesson.and_then(|(_, topic)| topic);
    let headings = topic.map_or(&[][..], |it| &it.sections);
    let record = record::open(db, terminal)?;
    let bank = record::bank()?;
    let usual = if args.exam {
        QUESTIONS_MAX
    } else {
        QUESTIONS_USUAL
    };
    let calls = priority_topics(&record)?;
    let options = SessionOptions {
        mode: mode_from_args(args),
        lesson: args.lesson.map(|(lesson, _)| lesson),
        count: args.count.unwrap_or(usual),
        seed: args
            .seed
            .unwrap_or_else(|| SystemClock.now_ms().unsigned_abs()),
        colour: terminal.is_coloured() && !args.plain,
        width: terminal.columns(),
        plain: args.plain,
        calls: &calls,
        paragraph: &kvorum_course::paragraph,
    };
    let is_by_key = !args.plain;
    let summary = run_quiz_session(terminal, is_by_key, |terminal| {
        run_topic_session(terminal, &SystemClock, &bank, &record, &options, headings)
    })?;
    Ok(exit_code_for(summary.ending))
}

/// Returns the exit code for the way that a session ended.
pub(crate) fn exit_code_for(ending: Ending) -> Exit {
    match ending {
        Ending::Interrupted => Exit::Interrupted,
        Ending::Done | Ending::Stopped => Exit::Done,
    }
}

fn mode_from_args(args: &QuizArgs) -> Mode {
    match (args.poll, args.lesson) {
        (true, Some((lesson, _))) => Mode::Poll(lesson),
        _ if args.place => Mode::Placement,
        _ if args.exam => Mode::Exam,
        _ if args.review => Mode::Review,
        _ => Mode::Practice,
    }
}

/// Runs `session` with [`run_interactive`], and converts its `QuizError` to a `Stop`.
///
/// # Errors
/// Returns the session's error.
pub(crate) fn run_quiz_session<T>(
    terminal: &mut Terminal,
    is_by_key: bool,
    session: impl FnOnce(&mut dyn kvorum_quiz::Terminal) -> Result<T, QuizError>,
) -> Result<T, Stop> {
    run_interactive(terminal, is_by_key, |terminal| {
        session(terminal).map_err(record::quiz_error)
    })
}

/// Runs an interactive `session`. It reads single key presses if `is_by_key` is set and the terminal supports them, and
/// whole lines otherwise.
///
/// # Errors
/// Returns the session's error.
pub(crate) fn run_interactive<T>(
    terminal: &mut Terminal,
    is_by_key: bool,
    session: impl FnOnce(&mut dyn kvorum_quiz::Terminal) -> Result<T, Stop>,
) -> Result<T, Stop> {
    let is_typed_into = terminal.is_interactive();
    if is_typed_into
        && is_by_key
        && let Some(mut keyboard) = Keyboard::open(terminal)?
    {
        return session(&mut keyboard);
    }
    let lines = Lines::new(io::stdin().lock(), Typed(terminal));
    let mut lines = match is_typed_into {
        true => lines.with_interactive_input(),
        false => lines.echoing(),
    };
    session(&mut lines)
}

/// Prints `prompt` and reads the reply, with line editing if the terminal supports it. Returns `None` at the end of the
/// input.
///
/// # Errors
/// Returns [`Stop::Interrupted`] on Ctrl-C.
pub(crate) fn prompt_for_reply(
    prompt: &str,
    terminal: &mut Terminal,
) -> Result<Option<String>, Stop> {
    loop {
        let line = run_quiz_session(terminal, true, |typist| {
            typist.forget_typed()?;
            typist.write(prompt)?;
            Ok(typist.read_line()?)
        })?;
        return match line {
            Line::Text(text) => Ok(Some(text)),
            Line::TooLong => continue,
            Line::End => Ok(None),
            Line::Interrupted => Err(Stop::Interrupted),
        };
    }
}
