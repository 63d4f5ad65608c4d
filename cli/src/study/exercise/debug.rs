//! Connects the checks to the learner's debugger, through the test that reproduces a failure.

use std::io::Write as _;
use std::path::Path;

use kvorum_course::exercise::cluster_program;
use kvorum_course::exercise::{
    Exercise, ExerciseError, Failure, Happened, Harness, Language, Sheet, Workshop, on_path,
    run_attached,
};
use serde_json::json;

use super::{display_path, environment_error};
use crate::console::name::quoted;
use crate::console::terminal::{Terminal, printable};
use crate::exit::{Exit, Stop};

/// Prints the commands that help to investigate a failure.
pub(super) fn print_debug_commands(
    sheet: &Sheet,
    failure: &Failure,
    workshop: &Workshop,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    if matches!(failure.happened, Happened::NotLoaded(_)) {
        return Ok(());
    }
    let (exercise, number) = (sheet.exercise, &sheet.exercise.card.number);
    let path = |path: &Path| match display_path(path).as_str() {
        "" => ".".to_owned(),
        path => printable(&quoted(path)).into_owned(),
    };
    writeln!(terminal)?;
    if let Some(test) = workshop.failure_test(exercise, sheet.language) {
        let (how, command) = match sheet.language {
            Language::Python => (
                "Add `breakpoint()` to your code",
                format!(
                    "{}pytest {}",
                    hash_seed_env_prefix(&sheet.file),
                    path(&test)
                ),
            ),
            Language::Java => {
                let class = test.file_stem().unwrap_or_default().to_string_lossy();
                let project = path(&workshop.maven_project());
                (
                    "Set a breakpoint in your IDE",
                    format!("mvn -f {project} test -Dtest={class}"),
                )
            }
        };
        let (runner, installing) = match sheet.language {
            Language::Python => (
                "pytest",
                " First install pytest, with `pip install pytest`.",
            ),
            Language::Java => ("mvn", " Outside an IDE, first install Maven."),
        };
        let installing = on_path(runner).map_or(installing, |_| "");
        terminal.print_prose(&format!(
            "This failure is saved as a test. {how} and run it.{installing}"
        ))?;
        terminal.suggest_command("Debug: ", &command)?;
    }
    if exercise.can_play(failure) {
        terminal.suggest_command("Play:  ", &format!("kvorum exercise run {number} --play"))?;
    }
    if failure.run.is_none() && exercise.ordeal.is_some() {
        terminal.print_prose("This test ran one node alone. To see what the bug does to a cluster, search for a failing run of several nodes.")?;
        terminal.suggest_command("Find:  ", &format!("kvorum exercise torture {number}"))?;
    }
    Ok(())
}

/// Returns the variable that gives sets the same order as in the checks, if the solution in `file` may depend on it.
/// The shells on Windows have no such prefix, so there the test's own text mentions it.
fn hash_seed_env_prefix(file: &Path) -> &'static str {
    let uses_sets = std::fs::read_to_string(file).is_ok_and(|code| code.contains("set("));
    match uses_sets && cfg!(unix) {
        true => "PYTHONHASHSEED=0 ",
        false => "",
    }
}

/// Tells the learner how to test a cluster beyond what a check does.
pub(super) fn suggest_torture_command(
    exercise: &Exercise,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    let number = &exercise.card.number;
    if exercise.runs_scripts() {
        let run = format!("kvorum exercise run {number} FILE.kv");
        terminal.suggest_command("Run your own script: ", &run)?;
    }
    if exercise.ordeal.is_some() {
        let torture = format!("kvorum exercise torture {number}");
        terminal.suggest_command("Try many more seeds: ", &torture)?;
    }
    Ok(())
}

/// Points to the program that runs the learner's solution in a cluster, if the exercise has one.
pub(super) fn mention_cluster_program(
    exercise: &Exercise,
    language: Language,
    workshop: &Workshop,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    match cluster_program(workshop, exercise, language) {
        Some(program) => mention_program(&program, terminal),
        None => Ok(()),
    }
}

pub(super) fn mention_program(
    program: &std::path::Path,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    let path = display_path(program);
    terminal.print_prose(&format!(
        "{path} runs your code in a cluster of the Kvorum package, where breakpoints work. Its first lines say how to start it."
    ))
}

/// `kvorum exercise attach`: reads a request from a learner's test, has the test call the learner's code, and writes
/// the verdict. Every message is one line of JSON.
pub(super) fn attach_to_learner_test(
    exercise: &Exercise,
    language: Language,
    file: &Path,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    let request = read_stdin_line().unwrap_or_default();
    let harness = Harness::attached(language, |calls| {
        let mut out = std::io::stdout().lock();
        writeln!(out, "{calls}").and_then(|()| out.flush()).ok()?;
        read_stdin_line()
    });
    let failure = run_attached(exercise, harness, file, &request).map_err(|error| match error {
        ExerciseError::Request(wrong) => Stop::Usage(wrong),
        error => environment_error(error),
    })?;
    let report = failure.as_ref().map(|failure| {
        let mut lines = [vec![failure.headline()], failure.details()].concat();
        // Only a check saves the diagram.
        lines.retain(|line| !line.starts_with("  Full run: "));
        lines.join("\n")
    });
    writeln!(terminal, "{}", json!({ "failure": report }))?;
    Ok(Exit::from_check(failure.is_none()))
}

fn read_stdin_line() -> Option<String> {
    std::io::stdin().lines().next()?.ok()
}
