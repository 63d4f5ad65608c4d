//! The released entry points that take released argument types. Each one converts them and calls the dispatcher.

use std::path::Path;

use super::args::{Args, Command, ExerciseArgs, ProgressArgs, RecordArgs, StoreArgs};
use crate::args::{CliCommand, EstimateArgs, PlanArgs, RestoreArgs, TortureArgs};
use crate::console::terminal::Terminal;
use crate::dispatch::run_command;
use crate::exit::{Exit, Stop};

/// Runs the requested subcommand. Without a subcommand, plays the path.
///
/// # Errors
/// Returns the subcommand's error.
pub fn dispatch(args: &Args, terminal: &mut Terminal) -> Result<Exit, Stop> {
    let command = args.command.as_ref().map(CliCommand::from);
    run_command(command.as_ref(), args.db.as_deref(), terminal)
}

fn run(command: &Command, db: Option<&Path>, terminal: &mut Terminal) -> Result<Exit, Stop> {
    run_command(Some(&command.into()), db, terminal)
}

/// Runs `kvorum estimate`.
///
/// # Errors
/// Returns the command's error.
pub fn estimate(args: &EstimateArgs, terminal: &mut Terminal) -> Result<Exit, Stop> {
    run(&Command::Estimate(Box::new(args.clone())), None, terminal)
}

/// Runs `kvorum exercise`.
///
/// # Errors
/// Returns the command's error.
pub fn exercise(
    args: &ExerciseArgs,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    run(&Command::Exercise(args.clone()), db, terminal)
}

/// Runs `kvorum plan`.
///
/// # Errors
/// Returns the command's error.
pub fn plan(args: &PlanArgs, db: Option<&Path>, terminal: &mut Terminal) -> Result<Exit, Stop> {
    run(&Command::Plan(args.clone()), db, terminal)
}

/// Runs `kvorum progress`.
///
/// # Errors
/// Returns the command's error.
pub fn progress(
    args: &ProgressArgs,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    run(&Command::Progress(args.clone()), db, terminal)
}

/// Runs `kvorum record`.
///
/// # Errors
/// Returns the command's error.
pub fn check_or_rebuild_database(
    args: &RecordArgs,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    run(&Command::Record(args.clone()), db, terminal)
}

/// Runs `kvorum restore`.
///
/// # Errors
/// Returns the command's error.
pub fn restore(args: &RestoreArgs, terminal: &mut Terminal) -> Result<Exit, Stop> {
    run(&Command::Restore(args.clone()), None, terminal)
}

/// Runs `kvorum store`.
///
/// # Errors
/// Returns the command's error.
pub fn store(args: &StoreArgs, terminal: &mut Terminal) -> Result<Exit, Stop> {
    run(&Command::Store(args.clone()), None, terminal)
}

/// Runs `kvorum torture`.
///
/// # Errors
/// Returns the command's error.
pub fn torture(args: &TortureArgs, terminal: &mut Terminal) -> Result<Exit, Stop> {
    run(&Command::Torture(args.clone()), None, terminal)
}
