//! `kvorum exercise`: coding exercises in Python or Java.

mod aid;
mod check;
mod course;
mod debug;
mod follow_up;
mod judge;
mod levels;
mod lint;
mod list;
mod replay;
mod run;
mod torture;
mod watch;

use std::io::Write as _;
use std::path::{Path, PathBuf};

use kvorum_course::exercise::{Exercise, ExerciseError, Harness, Language, Sheet, Workshop, find};
use kvorum_quiz::{Clock as _, SystemClock};

use super::watching::InputMode;
use crate::args::{ExerciseOperation, Which};
use crate::console::name::with_program_name;
use crate::console::terminal::{COMMAND, Terminal, printable, printable_path};
use crate::exit::{Exit, Stop};
use crate::topic::find_exercise;
use course::Course;

pub(crate) use course::{CourseLearner, available_exercises, priority_topics};

/// Runs a subcommand of `kvorum exercise`, in which the learner implements and tests a part of the store.
///
/// # Errors
/// Returns [`Stop::Usage`] if the exercise doesn't exist or wasn't started. Returns [`Stop::Environment`] if a file
/// can't be written, or if Python or the JDK is missing.
pub(crate) fn run_exercise(
    operation: &ExerciseOperation,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    match operation {
        ExerciseOperation::List { filter, .. } => {
            let course = Course::load(&open_workspace()?, db, terminal)?;
            list::list_exercises(&filter.join(" "), &course, terminal)
        }
        ExerciseOperation::Start { exercise, lang } => {
            start_exercise(find_exercise(exercise)?, *lang, db, terminal)
        }
        ExerciseOperation::Check {
            which: Which { exercise, lang },
            seed,
        } => {
            let workshop = open_workspace()?;
            let exercise = named_or_current_exercise(exercise.as_deref(), &workshop)?;
            let (language, file) = find_solution_file(&workshop, exercise, *lang)?;
            let sheet = Sheet {
                exercise,
                language,
                file,
                seed: seed.unwrap_or(workshop.settings.seed),
            };
            check::check_solution(&sheet, workshop, db, terminal)
        }
        ExerciseOperation::Watch(Which { exercise, lang }) => {
            let exercise = exercise.as_deref().map(find_exercise).transpose()?;
            watch::watch_exercise(exercise, *lang, open_workspace()?, db, terminal)
        }
        ExerciseOperation::Hint { exercise } => {
            let mut workshop = open_workspace()?;
            let exercise = named_or_current_exercise(exercise.as_deref(), &workshop)?;
            aid::print_next_hint(exercise, &mut workshop, InputMode::ByCommand, terminal)
        }
        ExerciseOperation::Solution {
            which: Which { exercise, lang },
            show_me,
        } => {
            let workshop = open_workspace()?;
            let exercise = named_or_current_exercise(exercise.as_deref(), &workshop)?;
            let language = lang.unwrap_or(workshop.settings.language);
            let passed = CourseLearner::load(db, terminal)?.has_passed(&exercise.card.id);
            if !passed && !show_me {
                return Err(Stop::Usage(format!(
                    "you haven't passed {0} yet; run `kvorum exercise hint {0}` for a hint, or add --show-me to \
                     see the solution anyway",
                    exercise.card.number
                )));
            }
            aid::print_solution(exercise, language, workshop, terminal)
        }
        ExerciseOperation::Clock { exercise, stop } => {
            let workshop = open_workspace()?;
            let exercise = named_or_current_exercise(exercise.as_deref(), &workshop)?;
            levels::start_or_stop_clock(exercise, *stop, workshop, db, terminal)
        }
        ExerciseOperation::FollowUp { exercise } => {
            let exercise = named_or_current_exercise(exercise.as_deref(), &open_workspace()?)?;
            follow_up::ask_follow_ups(exercise, db, terminal)
        }
        ExerciseOperation::Reset(Which { exercise, lang }) => {
            let mut workshop = open_workspace()?;
            let exercise = named_or_current_exercise(exercise.as_deref(), &workshop)?;
            let (language, _) = find_solution_file(&workshop, exercise, *lang)?;
            let kept = workshop
                .reset(exercise, language)
                .map_err(environment_error)?;
            let (file, kept) = (
                display_path(&workshop.file(exercise, language)),
                display_path(&kept),
            );
            writeln!(
                terminal,
                "Reset {}. Your previous version is saved as {}.",
                printable(&file),
                printable(&kept)
            )?;
            levels::save_sitting(exercise, &workshop, db, terminal)?;
            levels::print_current_level(exercise, language, &workshop, terminal)?;
            levels::suggest_clock(exercise, &workshop, terminal)?;
            Ok(Exit::Done)
        }
        ExerciseOperation::Torture {
            which: Which { exercise, lang },
            seeds,
        } => {
            let workshop = open_workspace()?;
            let exercise = named_or_current_exercise(exercise.as_deref(), &workshop)?;
            torture::torture_solution(exercise, *lang, *seeds, workshop, db, terminal)
        }
        ExerciseOperation::Replay { exercises, lang } => {
            replay::replay_story(exercises, *lang, &open_workspace()?, db, terminal)
        }
        ExerciseOperation::Run(args) => run::run_script(args, &open_workspace()?, terminal),
        ExerciseOperation::Attach(Which { exercise, lang }) => {
            let workshop = open_workspace()?;
            let exercise = named_or_current_exercise(exercise.as_deref(), &workshop)?;
            let (language, file) = find_solution_file(&workshop, exercise, *lang)?;
            debug::attach_to_learner_test(exercise, language, &file, terminal)
        }
        ExerciseOperation::Judge => judge::judge_solutions_from_stdin(terminal),
        ExerciseOperation::Lint {
            exercise,
            lang,
            lessons,
            ..
        } => lint::lint_exercises(exercise.as_deref(), *lang, lessons.as_deref(), terminal),
    }
}

fn start_exercise(
    exercise: &'static Exercise,
    language: Option<Language>,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    let mut workshop = open_workspace()?;
    let language = language.unwrap_or(workshop.settings.language);
    write_starter(exercise, language, &mut workshop, db, terminal)?;
    let number = &exercise.card.number;
    for (lead, command, what) in [
        ("Then:", "watch".to_owned(), "tests it each time you save"),
        ("", format!("check {number}"), "tests it once"),
    ] {
        let command = format!("kvorum exercise {command:<10}");
        let command = with_program_name(&command);
        writeln!(terminal, "{lead:<5} {COMMAND}{command}{COMMAND:#} {what}")?;
    }
    terminal.finish()?;
    // Prepare the test harness now, while the learner is reading the task.
    if let Err(error) = Harness::prepare(language, &workshop.internal_dir()) {
        terminal.note(&format!("Checks can't run yet: {error}"));
    }
    Ok(Exit::Done)
}

/// Writes the starter file unless it already exists, prints its location, and returns its path.
fn write_starter(
    exercise: &Exercise,
    language: Language,
    workshop: &mut Workshop,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<PathBuf, Stop> {
    let card = &exercise.card;
    let work = workshop.settings.work.entry(card.id.clone()).or_default();
    work.record_activity(SystemClock.now_ms());
    let (file, is_new) = workshop
        .start(exercise, language)
        .map_err(environment_error)?;
    let what = match is_new {
        true => "contains the task and the starter code.",
        false => "already exists, so it was left unchanged.",
    };
    if is_new {
        terminal.title(format_args!("{} {}", card.number, card.title))?;
    }
    let text = format!("{} {what}", display_path(&file));
    terminal.print_prose(&text)?;
    levels::start_round_clock(exercise, language, workshop)?;
    levels::save_sitting(exercise, workshop, db, terminal)?;
    debug::mention_cluster_program(exercise, language, workshop, terminal)?;
    if is_new && levels::current_level(exercise, workshop) > 1 {
        terminal
            .print_prose("Your levels and your clock carry over from your earlier solution.")?;
        let reset = format!("kvorum exercise reset {}", card.number);
        terminal.suggest_command("To start again at level 1: ", &reset)?;
    }
    levels::print_current_level(exercise, language, workshop, terminal)?;
    levels::suggest_clock(exercise, workshop, terminal)?;
    Ok(file)
}

/// Returns the language and path of the learner's solution file.
///
/// Without an explicit `language`, this uses the most recent language, unless the exercise was started only in the
/// other one.
fn find_solution_file(
    workshop: &Workshop,
    exercise: &Exercise,
    language: Option<Language>,
) -> Result<(Language, PathBuf), Stop> {
    let language = language.unwrap_or_else(|| workshop.language(exercise));
    let file = workshop.file(exercise, language);
    if file.is_file() {
        return Ok((language, file));
    }
    Err(Stop::Usage(format!(
        "{}: no such file; create it with `kvorum exercise start {} --lang {}`",
        display_path(&file),
        exercise.card.number,
        language.name()
    )))
}

/// Returns the exercise called `name`, or the current exercise if no name is given.
fn named_or_current_exercise(
    name: Option<&str>,
    workshop: &Workshop,
) -> Result<&'static Exercise, Stop> {
    name.map_or_else(|| current_exercise(workshop), find_exercise)
}

/// Returns the exercise whose folder contains the working directory, or else the most recently started exercise.
fn current_exercise(workshop: &Workshop) -> Result<&'static Exercise, Stop> {
    let started = || find(workshop.settings.exercise.as_deref()?);
    workshop
        .exercise_at(&working_directory()?)
        .or_else(started)
        .ok_or_else(|| {
            Stop::Usage(
                "you haven't started an exercise in this folder; try `kvorum exercise start 2.1`"
                    .to_owned(),
            )
        })
}

fn open_workspace() -> Result<Workshop, Stop> {
    Workshop::discover(&working_directory()?, SystemClock.now_ms().unsigned_abs())
        .map_err(environment_error)
}

pub(crate) fn working_directory() -> Result<PathBuf, Stop> {
    std::env::current_dir()
        .map_err(|error| Stop::Environment(format!("cannot read the current folder: {error}")))
}

/// Formats `path` for display, relative to the working directory if possible.
pub(crate) fn display_path(path: &Path) -> String {
    let here = working_directory().ok();
    let short = here.and_then(|here| path.strip_prefix(here).ok().map(Path::to_owned));
    printable_path(short.as_deref().unwrap_or(path))
}

pub(crate) fn environment_error(error: ExerciseError) -> Stop {
    Stop::Environment(error.to_string())
}
