//! # The `kvorum` command
//!
//! The entry point takes arguments and returns an exit code. Both the native binary and the command installed by the
//! Python package call it, so this crate never exits the process itself. It also doesn't panic when a reader such as
//! `head` closes the pipe.
//!
//! | code | meaning |
//! |---|---|
//! | 0 | success, and every check passed |
//! | 1 | an expectation or a check failed |
//! | 2 | invalid usage or input |
//! | 3 | environment error (a port, a file or the progress database) |
//! | 130 | interrupted |
//!
//! Each subcommand has its own module. The folders group them: `study`, `experiment`, `live` (a live cluster and its
//! backups), `store` and `other`. The `console` folder has the input and output that they share, and `topic` finds the
//! lesson or exercise that an argument names. All commands print through `console::terminal` and access files through `files`.

use kvorum_lessons as _;

pub mod args;
mod console;
mod dispatch;
mod exit;
mod experiment;
mod files;
mod live;
mod other;
mod store;
mod study;
mod topic;

pub use live::serve::set_python_interpreter;

use std::ffi::OsString;
use std::io::Write as _;

use clap::FromArgMatches as _;

use crate::args::CommandLine;
use crate::console::name::{self, with_program_name};
use crate::console::terminal::{Terminal, printable};
use crate::exit::{Exit, Stop};

pub use crate::experiment::design_api::answer_design_call;

/// Runs the command with `args` and returns the exit code. The first argument is the text that the user types to start
/// the program, such as `kvorum` or `java -jar kvorum.jar`.
///
/// ```
/// assert_eq!(kvorum_cli::run(["kvorum".into(), "completions".into(), "tcsh".into()]), 2);
/// ```
pub fn run<I: IntoIterator<Item = OsString>>(args: I) -> u8 {
    let words = Vec::from_iter(args);
    if let Some(started_by) = words.first() {
        name::set_program_name(started_by);
    }
    let command = args::command().bin_name(name::name());
    let parsed = command.try_get_matches_from(&words);
    let line = match parsed.and_then(|matches| CommandLine::from_arg_matches(&matches)) {
        Ok(line) => line,
        Err(refusal) => return print_clap_error(&args::with_advice(refusal, &words), &words),
    };
    let mut terminal = Terminal::standard();
    let ending = dispatch::run_command(line.command.as_ref(), line.db.as_deref(), &mut terminal);
    let ending = ending.and_then(|exit| {
        terminal.finish()?;
        Ok(exit)
    });
    match ending {
        Ok(exit) => exit.code(),
        Err(Stop::ReaderGone) => Exit::Done.code(),
        Err(stop) => {
            terminal.print_error(&stop);
            stop.exit().code()
        }
    }
}

/// Prints clap's message and returns the exit code. `--help` and `--version` succeed, and everything else is a usage
/// error.
fn print_clap_error(refusal: &clap::Error, words: &[OsString]) -> u8 {
    // The message may repeat an argument, whose control characters can't be told from clap's own colors.
    let text = match words
        .iter()
        .any(|word| word.to_string_lossy().contains(char::is_control))
    {
        true => printable(&refusal.render().to_string()).into_owned(),
        false => refusal.render().ansi().to_string(),
    };
    let text = with_program_name(&text);
    // Ignore write errors, so that a closed pipe doesn't make `--help` fail.
    if refusal.use_stderr() {
        drop(write!(anstream::stderr(), "{text}"));
        Exit::Usage.code()
    } else {
        drop(write!(anstream::stdout(), "{text}"));
        Exit::Done.code()
    }
}
