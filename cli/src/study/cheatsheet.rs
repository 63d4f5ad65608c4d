//! `kvorum cheatsheet`: prints a cheat sheet in the terminal.

use std::io::Write as _;

use kvorum_book::{Arguments, Directive, directive_on};
use kvorum_course::exercise::overview;
use kvorum_course::{chapters, cheatsheet, whole_cheatsheet};

use crate::args::CheatsheetArgs;
use crate::console::markdown::render;
use crate::console::terminal::Terminal;
use crate::exit::{Exit, Stop};
use crate::study::read::diagram;

/// Prints the cheat sheet for one lesson or for the whole course.
///
/// # Errors
/// Returns [`Stop::Usage`] if the lesson has no cheat sheet.
pub fn print(args: &CheatsheetArgs, terminal: &mut Terminal) -> Result<Exit, Stop> {
    let text = match args.lesson {
        None => whole_cheatsheet(),
        Some(number) => cheatsheet(number).ok_or_else(|| {
            let having = chapters().filter(|one| cheatsheet(one.number).is_some());
            let having: Vec<String> = having.map(|one| one.number.to_string()).collect();
            Stop::Usage(format!(
                "lesson {number} has no cheat sheet yet; these lessons have one: {}",
                having.join(", ")
            ))
        })?,
    };
    let exercises = args.lesson.and_then(overview);
    let exercises =
        exercises.map_or_else(String::new, |table| format!("\n## Exercises\n\n{table}"));
    let text = text.lines().map(|line| match directive_on(line) {
        Some(Directive {
            name: "diagram",
            rest,
        }) => diagram(&Arguments::parse(rest).unwrap_or_default()),
        Some(_) => String::new(),
        None => line.to_owned(),
    });
    let text = text.collect::<Vec<_>>().join("\n");
    let sheet = render(&format!("{text}\n{exercises}"), terminal.columns());
    write!(terminal, "{sheet}")?;
    Ok(Exit::Done)
}
