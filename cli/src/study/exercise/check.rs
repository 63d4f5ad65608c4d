//! `kvorum exercise check`: tests the learner's solution once.

use std::io::Write as _;
use std::path::Path;
use std::sync::{Arc, Mutex};

use anstyle::Style;
use kvorum_course::exercise::{
    Checked, Exercise, Failure, Happened, Harness, Sheet, Workshop, check as run,
};
use kvorum_course::exercise::{Story, take_printed_lines};
use kvorum_quiz::{Clock as _, SystemClock};

use super::course::{Course, print_next_exercise};
use super::{InputMode, debug, environment_error, follow_up, levels};
use crate::console::name::with_program_name;
use crate::console::numbers::count_with_noun;
use crate::console::terminal::{BAD, GOOD, Terminal, printable};
use crate::exit::{Exit, Stop};
use crate::study::record;

/// Tests the learner's solution, then saves and prints the result.
pub(super) fn check_solution(
    sheet: &Sheet,
    mut workshop: Workshop,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    workshop.settings.language = sheet.language;
    workshop.settings.exercise = Some(sheet.exercise.card.id.clone());
    workshop.save_settings().map_err(environment_error)?;
    let line = terminal.spinner(format!("Starting {} ...", sheet.language.title()));
    let harness =
        Harness::start(sheet.language, &workshop.internal_dir()).map_err(environment_error)?;
    let harness = Arc::new(Mutex::new(harness));
    let mut holds = 0;
    let checked = run(
        sheet.exercise,
        &harness,
        &sheet.file,
        sheet.seed,
        &mut |test| {
            line.set_message(progress_line(holds, test));
            holds += 1;
        },
    );
    let printed = take_printed_lines(&harness);
    let checked = checked.and_then(|checked| sheet.save_test(&checked, &harness).map(|()| checked));
    line.finish_and_clear();
    let checked = checked.map_err(environment_error)?;
    // A failure's report has the output of its own case.
    if checked.failure.is_none() && !printed.is_empty() {
        writeln!(terminal, "Your code printed:")?;
        for line in printed {
            writeln!(terminal, "    {}", printable(&line))?;
        }
        writeln!(terminal)?;
    }
    save_and_print_result(sheet, &checked, workshop, db, terminal)
}

/// Formats the status line for a running check, in which `holds` tests have passed so far.
pub(super) fn progress_line(holds: usize, test: &str) -> String {
    format!("{holds} passed, checking: {test}")
}

/// Saves the result of a check and prints it.
pub(super) fn save_and_print_result(
    sheet: &Sheet,
    checked: &Checked,
    mut workshop: Workshop,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    let level = levels::current_level(sheet.exercise, &workshop);
    let had_passed = levels::has_passed_all(sheet.exercise, &workshop);
    save_result(sheet, checked, &mut workshop, db, terminal)?;
    let print_ending = |terminal: &mut Terminal| {
        let mode = InputMode::ByCommand;
        levels::print_ending_if_out_of_time(sheet.exercise, &workshop, mode, terminal)
    };
    if levels::show_revealed_levels(sheet, checked, level, &workshop, terminal)? {
        print_ending(terminal)?;
        // The exercise as a whole hasn't passed yet.
        return Ok(Exit::from_check(false));
    }
    match &checked.failure {
        Some(failure) => {
            print_failure(failure, terminal)?;
            print_failed_check(checked, failure, terminal)?;
            levels::print_current_level(sheet.exercise, sheet.language, &workshop, terminal)?;
            debug::print_debug_commands(sheet, failure, &workshop, terminal)?;
            // A compile or load error is shown without the rerun and hint suggestions.
            if !matches!(failure.happened, Happened::NotLoaded(_)) {
                let number = &sheet.exercise.card.number;
                let again = format!("kvorum exercise check {number} --seed {}", sheet.seed);
                terminal.suggest_command("Rerun: ", &again)?;
                terminal.suggest_command("Hint:  ", &format!("kvorum exercise hint {number}"))?;
                if failure.run.is_some() {
                    debug::suggest_torture_command(sheet.exercise, terminal)?;
                }
            }
            print_ending(terminal)?;
        }
        None => {
            print_success(sheet.exercise, checked, terminal)?;
            levels::print_current_level(sheet.exercise, sheet.language, &workshop, terminal)?;
            levels::print_times(sheet.exercise, &workshop, terminal)?;
            writeln!(terminal)?;
            if sheet.exercise.is_round() && !had_passed && terminal.is_interactive() {
                follow_up::ask_follow_ups(sheet.exercise, db, terminal)?;
                writeln!(terminal)?;
            } else {
                follow_up::offer_follow_ups(sheet.exercise, InputMode::ByCommand, terminal)?;
            }
            let course = Course::load(&workshop, db, terminal)?;
            debug::suggest_torture_command(sheet.exercise, terminal)?;
            if Story::for_exercise(sheet.exercise).is_some() {
                let replay = format!("kvorum exercise replay {}", sheet.exercise.card.number);
                terminal.suggest_command("See it run in the store: ", &replay)?;
            }
            let next = course.recommend_next(Some(sheet.exercise));
            print_next_exercise(next.as_ref(), InputMode::ByCommand, terminal)?;
        }
    }
    Ok(Exit::from_check(checked.failure.is_none()))
}

/// Saves the result of a check in the progress database, and next to the learner's file for other tools to read.
pub(super) fn save_result(
    sheet: &Sheet,
    checked: &Checked,
    workshop: &mut Workshop,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    let id = &sheet.exercise.card.id;
    record::reconcile(db, workshop, id, checked.failure.is_none())?;
    let attempt = sheet.save_results(checked, workshop, SystemClock.now_ms());
    if let Some(attempt) = attempt.map_err(environment_error)? {
        record::open(db, terminal)?
            .append(&attempt)
            .map_err(record::database_error)?;
    }
    workshop.save_settings().map_err(environment_error)?;
    levels::save_sitting(sheet.exercise, workshop, db, terminal)
}

/// Prints the first test failure.
pub(super) fn print_failure(failure: &Failure, terminal: &mut Terminal) -> Result<(), Stop> {
    let headline = failure.headline();
    // A multi-line compiler message is already formatted, so don't rewrap it.
    if matches!(failure.happened, Happened::NotLoaded(_)) && headline.contains('\n') {
        writeln!(terminal, "{}", printable(&with_program_name(&headline)))?;
        return Ok(());
    }
    terminal.print_item("", 0, BAD, &headline)?;
    for line in failure.details() {
        // Indented lines are preformatted. All other lines are prose and get wrapped.
        if line.is_empty() || line.starts_with(' ') {
            writeln!(terminal, "{}", printable(&line))?;
        } else {
            terminal.print_item("  ", 2, Style::new(), &line)?;
        }
    }
    Ok(())
}

/// Names the check that failed, and says how far the solution got.
pub(super) fn print_failed_check(
    checked: &Checked,
    failure: &Failure,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    if matches!(failure.happened, Happened::NotLoaded(_)) {
        return Ok(());
    }
    let lead = match checked.tests.len().saturating_sub(1) {
        0 => "The first check failed".to_owned(),
        passed => format!(
            "After {}, this one failed",
            count_with_noun(passed, "successful check")
        ),
    };
    writeln!(terminal)?;
    terminal.print_prose(&format!("{lead}: {}", failure.test))
}

/// Prints the verdict, and then what a strong answer adds. All of it fits a terminal of 24 rows.
pub(super) fn print_success(
    exercise: &Exercise,
    checked: &Checked,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    let card = &exercise.card;
    let cases: u32 = checked.tests.iter().map(|test| test.cases).sum();
    writeln!(
        terminal,
        "{GOOD}{} {}: passed{GOOD:#}, {} with {}",
        card.number,
        card.title,
        count_with_noun(checked.tests.len(), "check"),
        count_with_noun(cases, "case")
    )?;
    match exercise.is_round() {
        true => Ok(()),
        false => follow_up::print_notes(exercise, terminal),
    }
}
