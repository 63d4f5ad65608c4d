//! Expands `{{#exercises 2}}` into tables of the lesson's exercises and bug hunts.

use kvorum_lessons::exercise::overview;
use kvorum_lessons::hunt;

use super::place::Place;
use crate::BookError;

/// Renders a lesson's exercises and bug hunts, with their difficulty, duration and start commands.
pub(crate) fn of_lesson(place: Place<'_>, words: &[String]) -> Result<String, BookError> {
    let lesson: u8 = match words {
        [lesson] => lesson.parse().ok(),
        _ => None,
    }
    .ok_or_else(|| place.error("expected a lesson number, as in {{#exercises 2}}"))?;
    let exercises = match overview(lesson) {
        None => {
            "This lesson has no exercises. Run `kvorum exercise list` to see the others.".to_owned()
        }
        // When `kvorum learn` serves the page, its JavaScript lets the reader open each exercise from this table.
        Some(table) => format!(
            "<div class=\"exercises\">\n\n{table}\n\
             To work in a terminal, run `kvorum exercise start {lesson}.1` to create a starter file. Add \
             `--lang java` to use Java. Then run `kvorum exercise watch`, which checks your solution each time you \
             save.\n\n</div>"
        ),
    };
    let hunts = hunt::overview(lesson).map_or_else(String::new, |table| {
        format!(
            "\n\nIn a bug hunt, you get a cluster with a hidden bug and an incident report from the on-call engineer. \
             Your task is to write a script that reproduces the bug.\n\n{table}\n`kvorum hunt check` runs your script \
             on both the buggy cluster and a healthy one."
        )
    });
    Ok(exercises + &hunts)
}
