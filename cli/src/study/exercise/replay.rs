//! `kvorum exercise replay`: tells the story of a store that runs on the learner's code.

use std::io::Write as _;
use std::path::Path;
use std::sync::{Arc, Mutex};

use anstyle::Style;
use kvorum_course::exercise::{Exercise, Harness, Language, Workshop};
use kvorum_course::exercise::{
    Replay, ReplayChecks, ReplayStep, ReplayStepKind, Story, StoryPart, WHOLE_STORE,
    whole_store_program, written_language,
};

use super::check::{print_failed_check, print_failure};
use super::debug::{mention_cluster_program, mention_program};
use super::{
    CourseLearner, current_exercise, environment_error, find_exercise, find_solution_file,
};
use crate::console::terminal::{ASIDE, BAD, Terminal, printable};
use crate::exit::{Exit, Stop};

/// The indent of a step's text, and of its calls, in columns.
const STEP_COLUMNS: usize = 4;
const CALL_COLUMNS: usize = 6;

/// Replays one exercise's story, or the whole store's if `names` has several exercises or is `store`.
pub(super) fn replay_story(
    names: &[String],
    language: Option<Language>,
    workshop: &Workshop,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    let is_store = names == [WHOLE_STORE];
    let exercises = match is_store {
        true => passed_parts(language, workshop, db, terminal)?,
        false => named_parts(names, workshop)?,
    };
    let story = match exercises[..] {
        [only] if !is_store => Story::for_exercise(only),
        _ => None,
    };
    let mut harnesses: Vec<(Language, Arc<Mutex<Harness>>)> = Vec::new();
    let (mut parts, mut files) = (Vec::new(), Vec::new());
    for exercise in &exercises {
        let wanted = language.or_else(|| written_language(workshop, exercise));
        let (language, file) = find_solution_file(workshop, exercise, wanted)?;
        let known = harnesses.iter().position(|(own, _)| *own == language);
        if known.is_none() {
            let harness = Harness::start(language, &workshop.internal_dir());
            harnesses.push((
                language,
                Arc::new(Mutex::new(harness.map_err(environment_error)?)),
            ));
        }
        let (_, harness) = &harnesses[known.unwrap_or(harnesses.len() - 1)];
        parts.push(StoryPart::from_file(exercise, harness, file).map_err(environment_error)?);
        files.push(exercise.card.file(language));
    }
    let line = terminal.spinner("Running your code ...".to_owned());
    let checks = ReplayChecks {
        seed: workshop.settings.seed,
        on_progress: &mut |test| line.set_message(format!("Checking: {test}")),
    };
    let replay = story
        .unwrap_or_else(Story::whole_store)
        .replay(&parts, checks, &mut |_, _, _| {});
    line.finish_and_clear();
    let replay = replay.map_err(environment_error)?;
    print_replay(&replay, &files, terminal)?;
    match (story, &exercises[..], &harnesses[..]) {
        (Some(_), ..) if replay.ends_well() => {
            terminal.suggest_command("Run all your parts: ", "kvorum exercise replay store")?;
        }
        (Some(_), [only], [(language, _)]) => {
            mention_cluster_program(only, *language, workshop, terminal)?
        }
        (None, _, [(language, _)]) if exercises.len() == Story::with_exercises().count() => {
            if let Some(program) =
                whole_store_program(workshop, *language).map_err(environment_error)?
            {
                mention_program(&program, terminal)?;
            }
        }
        _ => {}
    }
    if let Some(failed) = &replay.failed_check {
        let check = format!("kvorum exercise check {}", failed.exercise.card.number);
        terminal.suggest_command("Save the failure as a test: ", &check)?;
    }
    Ok(Exit::from_check(replay.ends_well()))
}

fn list_parts() -> String {
    let parts =
        Story::with_exercises().map(|(it, _)| format!("{} ({})", it.card.number, it.card.id));
    Vec::from_iter(parts).join(", ")
}

fn named_parts(names: &[String], workshop: &Workshop) -> Result<Vec<&'static Exercise>, Stop> {
    if names.iter().any(|it| it == WHOLE_STORE) {
        return Err(Stop::Usage(format!(
            "`{WHOLE_STORE}` runs all the parts that you have passed, so name either it or some exercises"
        )));
    }
    let exercises: Vec<&Exercise> = match names {
        [] => vec![current_exercise(workshop)?],
        _ => names
            .iter()
            .map(|it| find_exercise(it))
            .collect::<Result<_, _>>()?,
    };
    for (at, exercise) in exercises.iter().enumerate() {
        let number = &exercise.card.number;
        if Story::for_exercise(exercise).is_none() {
            return Err(Stop::Usage(format!(
                "exercise {number} has no replay, so test it with `kvorum exercise check {number}`. These exercises \
                 have one: {}",
                list_parts()
            )));
        }
        if exercises[..at].iter().any(|it| it.card.number == *number) {
            return Err(Stop::Usage(format!("exercise {number} is named twice")));
        }
    }
    Ok(exercises)
}

/// Returns the exercises with a story that the learner has passed, and whose code is in this folder.
fn passed_parts(
    language: Option<Language>,
    workshop: &Workshop,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<Vec<&'static Exercise>, Stop> {
    let learner = CourseLearner::load(db, terminal)?;
    let has_code = |exercise: &Exercise| match language {
        Some(language) => workshop.file(exercise, language).is_file(),
        None => written_language(workshop, exercise).is_some(),
    };
    let exercises = Story::with_exercises().map(|(exercise, _)| exercise);
    let passed =
        Vec::from_iter(exercises.filter(|it| learner.has_passed(&it.card.id) && has_code(it)));
    match passed.is_empty() {
        true => Err(Stop::Usage(format!(
            "this folder has no code for a part that you have passed. To pass one that you have begun, run `kvorum \
             exercise check`; to begin one, run `kvorum exercise start 2.1`. The parts are {}",
            list_parts()
        ))),
        false => Ok(passed),
    }
}

fn print_replay(replay: &Replay, files: &[&str], terminal: &mut Terminal) -> Result<(), Stop> {
    if let Some(failed) = &replay.failed_check
        && let Some(failure) = &failed.checked.failure
    {
        print_failure(failure, terminal)?;
        print_failed_check(&failed.checked, failure, terminal)?;
        writeln!(terminal)?;
        if replay.steps.is_empty() {
            return Ok(());
        }
    }
    terminal.title(&replay.story.title)?;
    let files = files.join(", ");
    terminal.print_prose(&format!(
        "The nodes run your {files}. Kvorum supplies the rest."
    ))?;
    for (number, step) in (1..).zip(&replay.steps) {
        writeln!(terminal)?;
        print_step(number, step, terminal)?;
    }
    writeln!(terminal)?;
    if let Some(failure) = &replay.failure {
        print_failure(failure, terminal)?;
        writeln!(terminal)?;
    }
    if let Some(remark) = &replay.remark {
        terminal.print_prose(remark)?;
    }
    terminal.print_prose(&replay.conclusion())
}

fn print_step(number: usize, step: &ReplayStep, terminal: &mut Terminal) -> Result<(), Stop> {
    let style = |is_wrong: bool| if is_wrong { BAD } else { Style::new() };
    let is_wrong = step.kind == ReplayStepKind::Violation;
    terminal.print_item(
        format_args!("{number:2}. "),
        STEP_COLUMNS,
        style(is_wrong),
        &step.caption,
    )?;
    if step.calls.shown.is_empty() && step.calls.printed.is_empty() {
        return Ok(());
    }
    let [indent, call_indent] = [STEP_COLUMNS, CALL_COLUMNS].map(|it| " ".repeat(it));
    terminal.print_item(&indent, STEP_COLUMNS, ASIDE, &step.calls.summary)?;
    for call in &step.calls.shown {
        let text = match call.result.as_str() {
            "" => call.code.clone(),
            result => format!("{} -> {result}", call.code),
        };
        terminal.print_item(&call_indent, CALL_COLUMNS + 4, style(call.is_wrong), &text)?;
    }
    if !step.calls.printed.is_empty() {
        terminal.print_item(&indent, STEP_COLUMNS, ASIDE, "Your code printed:")?;
    }
    for line in &step.calls.printed {
        writeln!(terminal, "{call_indent}{}", printable(line))?;
    }
    Ok(())
}
