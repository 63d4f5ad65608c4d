//! `kvorum exercise run`: runs a script on a simulated cluster that uses the learner's code.

use std::io::Write as _;
use std::sync::{Arc, Mutex};

use kvorum::script::Step;
use kvorum_course::exercise::{
    ExerciseError, Failure, Happened, Harness, ScriptOutcome, Sheet, Workshop, exercises,
};

use super::check::print_failure;
use super::{display_path, environment_error, find_exercise, find_solution_file};
use crate::args::ExerciseRunArgs;
use crate::console::numbers::count_with_noun;
use crate::console::terminal::{BAD, GOOD, Terminal, printable};
use crate::exit::{Exit, Stop};
use crate::experiment::play::show_page;
use crate::experiment::session::{show_detail, show_failure, show_step};
use crate::files::read_script;

/// Runs the script in `args`, or the script of the latest failure, and prints each line's result.
pub(super) fn run_script(
    args: &ExerciseRunArgs,
    workshop: &Workshop,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    let exercise = find_exercise(&args.exercise)?;
    let number = &exercise.card.number;
    if !exercise.runs_scripts() {
        let all = exercises().iter().filter(|one| one.runs_scripts());
        let all: Vec<&str> = all.map(|one| one.card.number.as_str()).collect();
        return Err(Stop::Usage(format!(
            "exercise {number} doesn't run scripts, so test it with `kvorum exercise check {number}`. These exercises \
             do: {}",
            all.join(", ")
        )));
    }
    let (language, file) = find_solution_file(workshop, exercise, args.lang)?;
    let latest = workshop.failure_script(exercise);
    if args.script.is_none() && !latest.is_file() {
        let search = match exercise.ordeal {
            Some(_) => format!(", or search for a failure with `kvorum exercise torture {number}`"),
            None => String::new(),
        };
        return Err(Stop::Usage(format!(
            "no check of exercise {number} has failed in a cluster yet; name a script, as in `kvorum exercise run \
             {number} my.kv`{search}"
        )));
    }
    let path = args.script.as_ref().unwrap_or(&latest);
    let (name, script) = (display_path(path), read_script(path)?);
    let harness = Harness::start(language, &workshop.internal_dir()).map_err(environment_error)?;
    let sheet = Sheet {
        exercise,
        language,
        file,
        seed: workshop.settings.seed,
    };
    let outcome = sheet.run_script(&Arc::new(Mutex::new(harness)), &name, &script);
    let outcome = outcome.map_err(|error| match error {
        ExerciseError::Request(wrong) => Stop::Usage(wrong),
        error => environment_error(error),
    })?;
    print_outcome(&name, &outcome, terminal)?;
    if args.play || args.html.is_some() {
        let title = format!("{number} {}", exercise.card.title);
        match kvorum_book::recorded_player_page(&title, &script, &outcome) {
            Some(page) => {
                let path = show_page(&page, args.html.as_deref(), args.play)?;
                writeln!(terminal, "player  {path}")?;
            }
            None => terminal.note("The cluster didn't start, so there is nothing to play."),
        }
    }
    Ok(Exit::from_check(outcome.passed()))
}

fn print_outcome(name: &str, outcome: &ScriptOutcome, terminal: &mut Terminal) -> Result<(), Stop> {
    for (at, step) in outcome.steps.iter().enumerate() {
        // The failure's own report explains the line that ended the run.
        let ended_run = outcome.failure.is_some() && at + 1 == outcome.steps.len();
        let is_call_failure = |it: &Failure| !matches!(it.happened, Happened::Broken(_));
        let was_cut_short = ended_run && outcome.failure.as_ref().is_some_and(is_call_failure);
        match step.printed.is_empty() || was_cut_short {
            true => writeln!(terminal, "{}", printable(&step.source))?,
            false => show_step(terminal, step)?,
        }
        if !step.ok && !ended_run {
            show_failure(terminal, name, step)?;
            show_detail(terminal, step)?;
        }
    }
    writeln!(terminal)?;
    if let Some(failure) = &outcome.failure {
        // The script is already on the screen.
        let mut failure = failure.clone();
        let run = failure.run.take();
        print_failure(&failure, terminal)?;
        if let Happened::Broken(why) = &failure.happened {
            terminal.print_item("  ", 2, anstyle::Style::new(), why)?;
        }
        for line in run
            .iter()
            .flat_map(|run| [String::new()].into_iter().chain(run.events.clone()))
        {
            writeln!(terminal, "{}", printable(format!("  {line}").trim_end()))?;
        }
        writeln!(terminal)?;
    }
    let lines = count_with_noun(outcome.steps.len(), "line");
    match outcome.passed() {
        true => writeln!(
            terminal,
            "{GOOD}passed{GOOD:#}  {}: {lines}",
            printable(name)
        )?,
        false => writeln!(terminal, "{BAD}FAILED{BAD:#}  {}", printable(name))?,
    }
    let is_checked = |step: &Step| step.expected.is_some() || step.source.starts_with("expect");
    if outcome.passed() && !outcome.steps.iter().any(is_checked) {
        terminal.print_prose("The script states no expected result. Add one after an arrow, as in `get cart -> milk`.")?;
    }
    Ok(())
}
