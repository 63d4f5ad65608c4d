//! The multiple-choice question about the root cause, asked after the learner has reproduced a bug.

use std::io::Write as _;

use anstyle::Style;
use kvorum_course::hunt::Hunt;

use crate::console::name::with_program_name;
use crate::console::terminal::{BAD, COMMAND, GOOD, TITLE, Terminal, wrapped};
use crate::exit::Stop;
use crate::study::quiz::prompt_for_reply;

/// The indentation of each option's text, in columns.
const INDENT: usize = 5;

/// Asks for the root cause until the learner picks the right one, then explains the bug. Returns `false` if the input
/// ends first.
pub(super) fn ask_root_cause(hunt: &Hunt, terminal: &mut Terminal) -> Result<bool, Stop> {
    let causes = hunt.causes();
    let count = causes.len();
    writeln!(
        terminal,
        "\n{TITLE}What is wrong with this cluster?{TITLE:#}"
    )?;
    for (number, (cause, _)) in (1..).zip(&causes) {
        let lead = format!("  {COMMAND}{number}{COMMAND:#}  ");
        terminal.print_item(lead, INDENT, Style::new(), cause)?;
    }
    loop {
        let prompt = format!("\n1 to {count}: ");
        let Some(answer) = prompt_for_reply(&prompt, terminal)? else {
            terminal.suggest_command(
                "\nTo answer: ",
                &format!("kvorum hunt check {}", hunt.number),
            )?;
            return Ok(false);
        };
        let place = answer.trim().parse::<usize>().ok();
        match place.and_then(|place| causes.get(place.checked_sub(1)?)) {
            None => writeln!(terminal, "Type a number from 1 to {count} and press Enter.")?,
            Some((_, Some(but))) => print_labeled(&format!("{BAD}No.{BAD:#}"), but, terminal)?,
            Some((_, None)) => {
                print_labeled(&format!("{GOOD}Yes.{GOOD:#}"), &hunt.bug, terminal)?;
                writeln!(terminal)?;
                let seen = format!("{} ({})", hunt.seen.trim(), hunt.source);
                print_labeled(
                    &format!("{TITLE}In real systems:{TITLE:#}"),
                    &seen,
                    terminal,
                )?;
                writeln!(terminal)?;
                print_labeled(
                    &format!("{TITLE}An interviewer might ask:{TITLE:#}"),
                    &hunt.asked,
                    terminal,
                )?;
                return Ok(true);
            }
        }
    }
}

/// Prints wrapped `text` after the highlighted label `lead`.
fn print_labeled(lead: &str, text: &str, terminal: &mut Terminal) -> Result<(), Stop> {
    // Wrap without the ANSI style codes, because they take up no screen width.
    let plain = anstream::adapter::strip_str(lead).to_string();
    let lines = wrapped(
        &format!("{plain} {}", with_program_name(text)),
        terminal.columns(),
    );
    for (at, line) in lines.iter().enumerate() {
        match (at, line.strip_prefix(&plain)) {
            (0, Some(rest)) => writeln!(terminal, "{lead}{rest}")?,
            _ => writeln!(terminal, "{line}")?,
        }
    }
    Ok(())
}
