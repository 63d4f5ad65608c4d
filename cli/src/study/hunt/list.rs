//! `kvorum hunt` without a subcommand: lists the hunts with their status, and recommends the next one.

use std::io::Write as _;
use std::path::Path;

use kvorum_course::exercise::Workshop;
use kvorum_course::hunt::{Hunt, hunts};
use serde_json::json;

use super::script_path;
use crate::console::terminal::{ASIDE, GOOD, TITLE, Terminal};
use crate::exit::{Exit, Stop};
use crate::study::exercise::CourseLearner;

/// The width of a row without its title, in columns.
const AROUND_TITLE: usize = 44;

/// Returns the recommended next hunt and the reason. A started hunt comes first, then one from a weak lesson, then the
/// easiest.
fn recommend_next(learner: &CourseLearner, workshop: &Workshop) -> Option<(&'static Hunt, String)> {
    let is_begun = |hunt: &Hunt| script_path(hunt, workshop).is_file();
    let left = hunts()
        .iter()
        .filter(|hunt| !learner.has_passed(&hunt.item_id()));
    let next = left.min_by_key(|hunt| {
        let is_weak = learner.describe_score_if_weak(hunt.lesson).is_some();
        (!is_begun(hunt), !is_weak, hunt.difficulty, hunt.number)
    })?;
    let why = match learner.describe_score_if_weak(next.lesson) {
        _ if is_begun(next) => "which you already started".to_owned(),
        Some(weakness) => format!("because lesson {} needs practice ({weakness})", next.lesson),
        None => "the easiest one left".to_owned(),
    };
    Some((next, why))
}

pub(super) fn list_hunts(
    workshop: &Workshop,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    let learner = CourseLearner::load(db, terminal)?;
    let is_found = |hunt: &Hunt| learner.has_passed(&hunt.item_id());
    if terminal.wants_json() {
        let listed = hunts().iter().map(|hunt| {
            let status = match (is_found(hunt), script_path(hunt, workshop).is_file()) {
                (true, _) => "found",
                (false, true) => "begun",
                (false, false) => "open",
            };
            json!({
                "number": hunt.number,
                "title": hunt.title,
                "lesson": hunt.lesson,
                "difficulty": hunt.difficulty,
                "minutes": hunt.minutes,
                "status": status,
            })
        });
        let next = recommend_next(&learner, workshop).map(|(hunt, _)| hunt.number);
        terminal.print_json(&json!({ "hunts": Vec::from_iter(listed), "next": next }))?;
        return Ok(Exit::Done);
    }
    let columns = terminal.columns().saturating_sub(AROUND_TITLE).max(1);
    for hunt in hunts() {
        let (style, state) = match (is_found(hunt), script_path(hunt, workshop).is_file()) {
            (true, _) => (GOOD, "found"),
            (false, true) => (anstyle::Style::new(), "begun"),
            (false, false) => (ASIDE, ""),
        };
        let (number, title, lesson) = (hunt.number, &hunt.title, hunt.lesson);
        let (difficulty, minutes) = (hunt.difficulty, hunt.minutes);
        writeln!(
            terminal,
            "{number:>3}  {style}{state:<7}{style:#}{TITLE}{title:<columns$}{TITLE:#}  lesson {lesson:<2}  \
             {difficulty} of 5  {minutes:>2} min"
        )?;
    }
    let found = hunts().iter().filter(|hunt| is_found(hunt)).count();
    writeln!(terminal, "\n{found} of {} found.", hunts().len())?;
    print_recommendation(&learner, workshop, terminal)?;
    Ok(Exit::Done)
}

/// Prints the recommended next hunt and how to start it.
pub(super) fn load_and_print_recommendation(
    workshop: &Workshop,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    print_recommendation(&CourseLearner::load(db, terminal)?, workshop, terminal)
}

fn print_recommendation(
    learner: &CourseLearner,
    workshop: &Workshop,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    let Some((next, why)) = recommend_next(learner, workshop) else {
        writeln!(terminal, "You have found every bug.")?;
        return Ok(());
    };
    let text = format!("Next: {} {}, {why}.", next.number, next.title);
    terminal.print_prose(&text)?;
    terminal.suggest_command("      ", &format!("kvorum hunt start {}", next.number))
}
