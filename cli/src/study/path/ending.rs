//! The end of a unit: what the store gained, the learner's progress, and the commands for optional work.

use std::io::Write as _;
use std::path::Path;

use anstyle::Style;
use kvorum_book::exercise_outlines;
use kvorum_book::solve_unit_puzzle;
use kvorum_challenges::ChallengeProgress;
use kvorum_quiz::design_challenges::challenge_outlines;
use kvorum_quiz::path::{Unit, UnitState};
use kvorum_quiz::{Bank, Clock as _, Record, SystemClock};

use super::Standing;
use super::dial::print_position;
use super::picture::print_rule;
use super::route::is_reading;
use crate::console::name::name;
use crate::console::terminal::{ASIDE, GOOD, Terminal};
use crate::exit::Stop;
use crate::study::exercise::CourseLearner;
use crate::study::read::step_pages;
use crate::study::record::database_error;

/// The width of the kind of optional work, with its margins, in columns.
const KIND_COLUMNS: usize = 14;

/// Shows what the store gained, or else the dial or the puzzle at its goal.
pub(super) fn print_outcome(
    unit: &Unit,
    record: &Record,
    bank: &Bank,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    print_rule(&format!("Unit {} · End", unit.number), terminal)?;
    match unit.challenges().next() {
        Some(_) => print_store(unit, record, terminal),
        None => print_control(unit, bank, terminal),
    }
}

/// Shows the unit's dial or puzzle, if it has one.
fn print_control(unit: &Unit, bank: &Bank, terminal: &mut Terminal) -> Result<(), Stop> {
    for step in unit.steps.iter().filter(|it| is_reading(it)) {
        let pages = step_pages(unit.lesson, step, bank, terminal.columns())?;
        if let Some(dial) = pages.iter().find_map(|it| it.dial.as_ref()) {
            terminal.print_prose(&dial.goal)?;
            print_position(dial, dial.goal_index, terminal)?;
            writeln!(terminal)?;
            return Ok(());
        }
    }
    if let Some(puzzle) = solve_unit_puzzle(unit).map_err(Stop::Environment)? {
        let moves = &puzzle.played.run.moves;
        terminal.print_prose(puzzle.ask)?;
        let labels = Vec::from_iter(moves.iter().map(|it| it.label.as_str()));
        terminal.print_item("  ", 2, ASIDE, &labels.join(" → "))?;
        let caption = moves.last().map_or("", |it| &it.caption);
        terminal.print_item("  ", 2, Style::new(), caption)?;
        writeln!(terminal)?;
    }
    Ok(())
}

/// Runs the course's answer to each challenge, and says which of the failures it survives.
fn print_store(unit: &Unit, record: &Record, terminal: &mut Terminal) -> Result<(), Stop> {
    let progress = ChallengeProgress::load(record, SystemClock.now_ms()).map_err(database_error)?;
    for id in unit.challenges() {
        let challenge = progress.challenge(id, 0).map_err(Stop::Environment)?;
        let solution = challenge.solution();
        terminal.print_prose(&challenge.changes(&solution).join(" "))?;
        let goals = challenge.judge_without_search(&solution).goals;
        for goal in goals.iter().filter(|it| it.is_new && it.is_met()) {
            terminal.print_item("  ✓ ", 4, GOOD, &goal.text)?;
        }
        writeln!(terminal)?;
    }
    Ok(())
}

pub(super) fn print_standing(
    unit: &Unit,
    standing: &Standing,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    if standing.figure.answers > 0 {
        terminal.title(standing.figure.can_say_line())?;
    }
    terminal.print_prose(&standing.figure.to_string())?;
    match standing.progress.state(unit) {
        UnitState::Learned => Ok(()),
        UnitState::Done => terminal.print_prose("Review will ask you about this unit again."),
        UnitState::New => terminal.print_prose("Answer the follow-up to finish this unit."),
    }
}

pub(super) fn print_farewell(terminal: &mut Terminal) -> Result<(), Stop> {
    writeln!(terminal)?;
    terminal.suggest_command("Your work is saved. To continue: ", name())
}

pub(super) fn print_optional_work(
    unit: &Unit,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    let learner = CourseLearner::load(db, terminal)?;
    print_rule(&format!("Unit {} · Go deeper", unit.number), terminal)?;
    let exercises = exercise_outlines().into_iter();
    let exercises =
        exercises.filter(|it| unit.exercises.contains(&it.number) && !learner.has_passed(&it.id));
    let exercises = exercises.map(|it| ("Exercise", it.command(), Some(it.title)));
    let offers = challenge_outlines().iter();
    let offers = offers.filter(|it| unit.offers.contains(&it.id)).map(|it| {
        let command = format!("kvorum challenge start {}", it.id);
        ("Challenge", command, Some(it.title.clone()))
    });
    // A heading's anchor reads as its title.
    let read = |kind, anchor| (kind, format!("kvorum read {}/{anchor}", unit.lesson), None);
    let steps = unit.optional.iter().map(|it| read("More steps", it));
    let dives = unit.deep_dives.iter().map(|it| read("Deep dives", it));
    let chapter = ("Chapter", format!("kvorum read {}", unit.lesson), None);
    let mut previous = None;
    for (kind, command, title) in exercises
        .chain(offers)
        .chain(steps)
        .chain(dives)
        .chain([chapter])
    {
        let kind = if previous.replace(kind) == Some(kind) {
            ""
        } else {
            kind
        };
        let mut lead = format!("  {ASIDE}{kind:0$}{ASIDE:#}", KIND_COLUMNS - 2);
        if let Some(title) = title {
            terminal.print_item(&lead, KIND_COLUMNS, Style::new(), &title)?;
            lead = " ".repeat(KIND_COLUMNS);
        }
        terminal.suggest_command(lead, &command)?;
    }
    Ok(())
}
