//! Reads what the learner types between the steps. As in a quiz, piped lines count as typed ones, and the end of the
//! input has the same effect as `q`.

use std::io::{self, BufRead as _, IsTerminal as _};
use std::sync::mpsc::channel;
use std::time::Duration;

use crate::console::terminal::{ASIDE, Terminal};
use crate::exit::Stop;
use crate::study::quiz::prompt_for_reply;

/// A script that only wants the summary may leave a pipe open, so the wait for its first byte ends after this time.
const PIPE_WAIT: Duration = Duration::from_secs(1);
const KEY_GAP: &str = "   ";

/// One line of input.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Reply {
    Enter,
    Back,
    KnowIt,
    Skip,
    Quit,
    Other(String),
}

/// Returns whether there is someone to play the path: a person at a terminal, or a program that sends lines.
pub(super) fn has_player(terminal: &Terminal) -> bool {
    if io::stdin().is_terminal() {
        return terminal.is_interactive();
    }
    let (sender, receiver) = channel();
    // The bytes stay in the buffer of standard input for the first prompt.
    let peek = move || sender.send(io::stdin().lock().fill_buf().is_ok_and(|it| !it.is_empty()));
    drop(
        std::thread::Builder::new()
            .name("input".to_owned())
            .spawn(peek),
    );
    receiver.recv_timeout(PIPE_WAIT).unwrap_or(false)
}

/// Shows the `keys` that work here, and reads a line.
pub(super) fn read_reply(keys: &[&str], terminal: &mut Terminal) -> Result<Reply, Stop> {
    print_keys(keys, terminal)?;
    let Some(line) = prompt_for_reply("> ", terminal)? else {
        return Ok(Reply::Quit);
    };
    Ok(match line.trim().to_lowercase().as_str() {
        "" | "next" | "continue" => Reply::Enter,
        "b" | "back" => Reply::Back,
        "k" | "know" | "i know this" => Reply::KnowIt,
        "s" | "skip" => Reply::Skip,
        "q" | "quit" | "exit" => Reply::Quit,
        _ => Reply::Other(line.trim().to_owned()),
    })
}

/// Prints the keys side by side. In a narrow terminal, each stays on the same line as its meaning.
pub(super) fn print_keys(keys: &[&str], terminal: &mut Terminal) -> Result<(), Stop> {
    let mut lines: Vec<String> = Vec::new();
    for key in keys {
        match lines.last_mut() {
            Some(line) if line.len() + KEY_GAP.len() + key.len() <= terminal.columns() => {
                line.extend([KEY_GAP, key]);
            }
            _ => lines.push((*key).to_owned()),
        }
    }
    let mut lines = lines.iter();
    lines.try_for_each(|line| terminal.print_item("", 0, ASIDE, line))
}
