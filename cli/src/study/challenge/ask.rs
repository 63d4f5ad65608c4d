//! Asks the learner to choose an option, or to put some in order.

use std::io::Write as _;

use anstyle::Style;

use crate::console::terminal::{TITLE, Terminal};
use crate::exit::Stop;
use crate::study::quiz::prompt_for_reply;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Wanted {
    One,
    Order,
}

/// Shows options, each an ID and a text. Returns the chosen IDs, which are none after a skip, or `None` if the input ends.
pub(super) fn choose<'a>(
    prompt: &str,
    options: impl Iterator<Item = (&'a String, &'a String)>,
    wanted: Wanted,
    terminal: &mut Terminal,
) -> Result<Option<Vec<String>>, Stop> {
    let options = Vec::from_iter(options);
    terminal.print_item("", 0, TITLE, prompt)?;
    for (number, (_, text)) in (1..).zip(&options) {
        terminal.print_item(format!("{number:3}. "), 5, Style::new(), text)?;
    }
    let advice = match wanted {
        Wanted::One => format!("Type a number from 1 to {}, or press Enter to skip.", options.len()),
        Wanted::Order => "Type the numbers in order, as in \"3 1 2\", and leave out the step that doesn't happen. To skip, press Enter.".to_owned(),
    };
    loop {
        terminal.print_prose(&advice)?;
        let Some(reply) = prompt_for_reply("> ", terminal)? else {
            return Ok(None);
        };
        // There are fewer than ten options, so "312" is an order too.
        let digits = reply.chars().filter(|it| !it.is_whitespace() && *it != ',');
        let id = |digit: char| {
            Some(
                options
                    .get((digit.to_digit(10)? as usize).checked_sub(1)?)?
                    .0
                    .clone(),
            )
        };
        if let Some(ids) = digits.map(id).collect::<Option<Vec<_>>>()
            && (wanted == Wanted::Order || ids.len() <= 1)
            && (0..ids.len()).all(|at| !ids[..at].contains(&ids[at]))
        {
            writeln!(terminal)?;
            return Ok(Some(ids));
        }
    }
}
