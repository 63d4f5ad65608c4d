//! The opening screen of `kvorum` without a subcommand: the learner's progress, the path, and what Enter does.

use std::io::Write as _;
use std::path::Path;

use kvorum_quiz::path_plan::PathPlan;

use crate::args::RELEASE;
use crate::console::name::{print_command_summaries, with_program_name};
use crate::console::terminal::{ASIDE, Terminal};
use crate::exit::{Exit, Stop};
use crate::study::path::{Sitting, Standing};
use crate::study::plan::ask_about_next_interview;
use crate::study::record;

/// What a new learner reads first.
const ABOUT: &str = "\"Design a distributed key-value store.\" To prepare for that interview, you build one. \
    It fails, you fix it, and an interviewer asks a follow-up.";

/// The commands that a new learner may want before the first unit.
const OTHER_STARTS: [(&str, &str); 3] = [
    ("In your browser:    ", "kvorum learn"),
    ("To set your date:   ", "kvorum plan --interview DATE"),
    ("Placement test:     ", "kvorum quiz --place"),
];

/// Prints the learner's place on the path, and plays the path from there. Piped lines count as typed ones, so without
/// any input this only prints the summary, and saves nothing.
///
/// If the progress database can't be read, this lists the commands that work without it, prints the error, and returns
/// [`Exit::Environment`].
///
/// # Errors
/// Fails if the output can't be written, or an answer can't be saved.
pub fn welcome(db: Option<&Path>, terminal: &mut Terminal) -> Result<Exit, Stop> {
    let bank = record::bank()?;
    let standing = match Standing::load(&bank, db, terminal) {
        Ok(standing) => standing,
        Err(stop) => return print_first_steps(&stop, terminal),
    };
    let (is_new, past_interview_ms) = (standing.is_new(), standing.plan.past_interview_ms);
    if is_new {
        terminal.print_prose(ABOUT)?;
        writeln!(terminal)?;
    }
    if standing.figure.answers > 0 {
        terminal.title(standing.figure.can_say_line())?;
    }
    terminal.title(standing.figure)?;
    match past_interview_ms {
        Some(interview_ms) => ask_about_next_interview(interview_ms, terminal)?,
        None => {
            for line in describe_time(&standing.plan, terminal.columns()) {
                terminal.print_item("", 0, ASIDE, &line)?;
            }
        }
    }
    writeln!(terminal)?;
    let sitting = Sitting::new(standing, &bank, db);
    sitting.print_overview(terminal)?;
    writeln!(terminal)?;
    if is_new {
        for (purpose, command) in OTHER_STARTS {
            terminal.suggest_command(purpose, command)?;
        }
        writeln!(terminal)?;
    }
    match sitting.run(terminal) {
        Err(Stop::Interrupted) => Ok(Exit::Interrupted),
        ended => ended,
    }
}

/// Returns a line such as "Interview in 11 days · 3 h 25 min left · All commands: kvorum --help", or two lines if
/// that doesn't fit.
fn describe_time(plan: &PathPlan, columns: usize) -> Vec<String> {
    let interview = plan.settings.days.map(|days| match days {
        0 => "Interview today".to_owned(),
        1 => "Interview tomorrow".to_owned(),
        days => format!("Interview in {days} days"),
    });
    let minutes = plan.minutes_left();
    let left = match (minutes / 60, minutes % 60) {
        (0, 0) => "No units left".to_owned(),
        (0, minutes) => format!("{minutes} min left"),
        (hours, 0) => format!("{hours} h left"),
        (hours, minutes) => format!("{hours} h {minutes} min left"),
    };
    let time = Vec::from_iter(interview.into_iter().chain([left])).join(" · ");
    let help = with_program_name("All commands: kvorum --help").into_owned();
    // The command must not wrap.
    match format!("{time} · {help}") {
        line if line.chars().count() <= columns => vec![line],
        _ => vec![time, help],
    }
}

fn print_first_steps(stop: &Stop, terminal: &mut Terminal) -> Result<Exit, Stop> {
    terminal.title(format_args!("Kvorum {RELEASE}"))?;
    writeln!(terminal)?;
    terminal.title("First steps")?;
    print_command_summaries(&["tour", "learn", "cluster", "exercise"], terminal)?;
    writeln!(terminal)?;
    terminal.suggest_command(
        format_args!("{ASIDE}All commands: {ASIDE:#}"),
        "kvorum --help",
    )?;
    terminal.finish()?;
    terminal.print_error(stop);
    Ok(stop.exit())
}
