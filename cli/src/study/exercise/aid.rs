//! `kvorum exercise hint` and `kvorum exercise solution`.

use std::io::Write as _;

use kvorum_course::exercise::{Exercise, Language, Workshop};

use super::{InputMode, environment_error};
use crate::console::terminal::Terminal;
use crate::exit::{Exit, Stop};

/// Prints the next hint after the hints already revealed. The next check saves the hint count in the progress database.
pub(super) fn print_next_hint(
    exercise: &Exercise,
    workshop: &mut Workshop,
    asking: InputMode,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    let card = &exercise.card;
    let language = workshop.settings.language;
    let hints = workshop.hint(exercise).map_err(environment_error)?;
    let is_last = hints.len() == card.hints.len();
    for (number, hint) in (1..).zip(hints) {
        terminal.print_prose(&format!("{number}. {}", language.adapt_text(hint)))?;
    }
    writeln!(terminal)?;
    if !is_last {
        terminal.print_prose(
            "The hints go through the whole exercise in order, whichever check fails.",
        )?;
    }
    let next = match (is_last, asking) {
        (true, _) => format!("kvorum exercise solution {} --show-me", card.number),
        (false, InputMode::ByCommand) => format!("kvorum exercise hint {}", card.number),
        (false, InputMode::ByKey) => "h".to_owned(),
    };
    terminal.suggest_command("More: ", &next)?;
    Ok(Exit::Done)
}

/// Prints the reference solution. Until the learner next passes the exercise, this counts as having used every hint.
pub(super) fn print_solution(
    exercise: &Exercise,
    language: Language,
    mut workshop: Workshop,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    let card = &exercise.card;
    let all = card.hints.len() as u32;
    workshop.settings.hints.insert(card.id.clone(), all);
    workshop.save_settings().map_err(environment_error)?;
    write!(terminal, "{}", exercise.solution(language))?;
    Ok(Exit::Done)
}
