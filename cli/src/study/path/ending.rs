//! The end of a unit: the commands for optional work, the sentence to say, and the learner's readiness.

use std::io::Write as _;
use std::path::Path;

use anstyle::Style;
use kvorum_book::exercise_outlines;
use kvorum_quiz::design_challenges::challenge_outlines;
use kvorum_quiz::internal::path::{PathProgress, Unit, UnitStatus};

use super::picture::print_rule;
use crate::console::name::name;
use crate::console::terminal::{ASIDE, GOOD, Terminal};
use crate::exit::Stop;
use crate::study::exercise::CourseLearner;

/// The width of the kind of optional work, with its margins, in columns.
const KIND_COLUMNS: usize = 14;

pub(super) fn print_end(
    unit: &Unit,
    progress: &PathProgress,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    print_rule(&format!("Unit {} · End", unit.number), terminal)?;
    // A lesson's deep dives can fill the screen, so they come first, and the sentence stays in view.
    print_optional_work(unit, &CourseLearner::load(db, terminal)?, terminal)?;
    terminal.title("In the interview, say")?;
    terminal.print_item("  ", 2, Style::new(), &format!("\"{}\"", unit.say))?;
    writeln!(terminal)?;
    let (style, status) = match progress.status(unit) {
        UnitStatus::Ready => (GOOD, "You're ready on this unit."),
        UnitStatus::NeedsReview => (Style::new(), "Review will ask you about this unit again."),
        UnitStatus::New => (Style::new(), "Answer the follow-up to finish this unit."),
    };
    terminal.print_item("", 0, style, &format!("{status} {}", progress.figure()))
}

pub(super) fn print_farewell(terminal: &mut Terminal) -> Result<(), Stop> {
    writeln!(terminal)?;
    terminal.suggest_command("Your work is saved. To continue: ", name())
}

fn print_optional_work(
    unit: &Unit,
    learner: &CourseLearner,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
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
    let mut previous = None;
    for (kind, command, title) in exercises.chain(offers).chain(steps).chain(dives) {
        if previous.is_none() {
            terminal.title("If you have more time")?;
        }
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
    if previous.is_some() {
        writeln!(terminal)?;
    }
    Ok(())
}
