//! Shows the levels of an exercise as they are revealed, and runs `kvorum exercise clock`.

use std::io::Write as _;
use std::path::Path;

use kvorum_course::exercise::{
    Checked, Exercise, ExerciseLevels, Language, Sheet, Workshop, exercises,
};
use kvorum_quiz::path_plan::save_sitting_end;
use kvorum_quiz::{Clock as _, SystemClock};

use super::follow_up::offer_follow_ups;
use super::{InputMode, display_path, environment_error};
use crate::console::terminal::{GOOD, Terminal};
use crate::exit::{Exit, Stop};
use crate::study::record;

/// Returns the highest level that the learner has seen, or 1 if the exercise has no levels.
pub(super) fn current_level(exercise: &Exercise, workshop: &Workshop) -> usize {
    ExerciseLevels::for_exercise(exercise).map_or(1, |levels| levels.current(&workshop.settings))
}

/// Prints the levels that a recorded check revealed, and returns whether there were any. The check began at level
/// `before`.
pub(super) fn show_revealed_levels(
    sheet: &Sheet,
    checked: &Checked,
    before: usize,
    workshop: &Workshop,
    terminal: &mut Terminal,
) -> Result<bool, Stop> {
    let levels = ExerciseLevels::for_exercise(sheet.exercise);
    let Some(levels) = levels.filter(|_| checked.failure.is_some()) else {
        return Ok(false);
    };
    let revealed = levels.revealed_since(before, &workshop.settings);
    for level in revealed.clone() {
        let (passed, count) = (level - 1, levels.count());
        writeln!(
            terminal,
            "{GOOD}Level {passed} of {count}: passed{GOOD:#}\n"
        )?;
        terminal.title(levels.title(level))?;
        writeln!(terminal, "\n{}", levels.task(level, sheet.language))?;
    }
    if !revealed.is_empty() {
        let name = sheet.exercise.card.file(sheet.language);
        // A long task pushes the verdict out of view.
        let passed = revealed.end - 2;
        terminal.print_prose(&format!(
            "Level {passed} has passed. Extend {name} for the next."
        ))?;
        print_current_level(sheet.exercise, sheet.language, workshop, terminal)?;
    }
    Ok(!revealed.is_empty())
}

/// Prints the learner's level, where to read its task, and the time on the clock.
pub(super) fn print_current_level(
    exercise: &Exercise,
    language: Language,
    workshop: &Workshop,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    let Some(levels) = ExerciseLevels::for_exercise(exercise) else {
        return Ok(());
    };
    let (level, count) = (levels.current(&workshop.settings), levels.count());
    let mut sentences = Vec::new();
    if levels.passed(&workshop.settings) < count {
        sentences.push(format!("You are on level {level} of {count}."));
        if level > 1 {
            let file = workshop.level_file(exercise, level, language);
            sentences.push(format!("Its task is in {}.", display_path(&file)));
        }
    }
    sentences.extend(clock_status(exercise, workshop));
    if !sentences.is_empty() {
        writeln!(terminal)?;
        terminal.print_prose(&sentences.join(" "))?;
    }
    Ok(())
}

/// Returns whether the exercise has levels, and all of them have passed since its last reset.
pub(super) fn has_passed_all(exercise: &Exercise, workshop: &Workshop) -> bool {
    ExerciseLevels::for_exercise(exercise)
        .is_some_and(|it| it.passed(&workshop.settings) == it.count())
}

/// Returns whether the clock has run out before the last level passed.
pub(super) fn is_out_of_time(exercise: &Exercise, workshop: &Workshop) -> bool {
    let has_ended =
        |levels: ExerciseLevels<'_>| levels.has_ended(&workshop.settings, SystemClock.now_ms());
    ExerciseLevels::for_exercise(exercise).is_some_and(has_ended)
        && !has_passed_all(exercise, workshop)
}

/// Prints the time that each level took, if the clock was started.
pub(super) fn print_times(
    exercise: &Exercise,
    workshop: &Workshop,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    let levels = ExerciseLevels::for_exercise(exercise);
    for sentence in levels
        .iter()
        .flat_map(|it| it.clock().summary(&workshop.settings))
    {
        writeln!(terminal, "  {sentence}")?;
    }
    Ok(())
}

/// Prints the levels' times and offers the follow-ups, if [`is_out_of_time`].
pub(super) fn print_ending_if_out_of_time(
    exercise: &Exercise,
    workshop: &Workshop,
    asking: InputMode,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    if !is_out_of_time(exercise, workshop) {
        return Ok(());
    }
    writeln!(terminal)?;
    print_times(exercise, workshop, terminal)?;
    offer_follow_ups(exercise, asking, terminal)
}

/// Starts a round's clock, unless the learner has already worked on the file.
pub(super) fn start_round_clock(
    exercise: &Exercise,
    language: Language,
    workshop: &mut Workshop,
) -> Result<(), Stop> {
    let Some(levels) = ExerciseLevels::for_exercise(exercise).filter(|_| exercise.is_round())
    else {
        return Ok(());
    };
    if levels.passed(&workshop.settings) > 0 || !workshop.has_unchanged_starter(exercise, language)
    {
        return Ok(());
    }
    levels
        .clock()
        .start(&mut workshop.settings, SystemClock.now_ms());
    workshop.save_settings().map_err(environment_error)
}

/// Tells the plan when a round's sitting ends. Call it after the clock or the levels may have changed.
pub(super) fn save_sitting(
    exercise: &Exercise,
    workshop: &Workshop,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    let Some(levels) = ExerciseLevels::for_exercise(exercise).filter(|_| exercise.is_round())
    else {
        return Ok(());
    };
    let (card, end_ms) = (&exercise.card, levels.sitting_end_ms(&workshop.settings));
    let store = record::open(db, terminal)?;
    save_sitting_end(
        &store,
        &card.id,
        card.lesson(),
        end_ms,
        SystemClock.now_ms(),
    )
    .map_err(record::database_error)
}

/// Tells the learner about the clock, unless it has been started.
pub(super) fn suggest_clock(
    exercise: &Exercise,
    workshop: &Workshop,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    match (
        ExerciseLevels::for_exercise(exercise),
        clock_status(exercise, workshop),
    ) {
        (Some(levels), None) => terminal.suggest_command(
            format_args!("To start a {}-minute clock: ", levels.clock().minutes()),
            &format!("kvorum exercise clock {}", exercise.card.number),
        ),
        _ => Ok(()),
    }
}

/// Describes the clock, if the exercise has one and it has been started.
pub(super) fn clock_status(exercise: &Exercise, workshop: &Workshop) -> Option<String> {
    let clock = ExerciseLevels::for_exercise(exercise)?.clock();
    clock.status(&workshop.settings, SystemClock.now_ms())
}

/// Starts or stops the clock, and prints its state.
pub(super) fn start_or_stop_clock(
    exercise: &Exercise,
    stops: bool,
    mut workshop: Workshop,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    let Some(levels) = ExerciseLevels::for_exercise(exercise) else {
        let timed = exercises()
            .iter()
            .filter(|one| ExerciseLevels::for_exercise(one).is_some());
        let timed = Vec::from_iter(timed.map(|one| one.card.number.as_str()));
        return Err(Stop::Usage(format!(
            "exercise {} has no clock; only an exercise in levels has one ({})",
            exercise.card.number,
            timed.join(", ")
        )));
    };
    let clock = levels.clock();
    let text = match (stops, clock_status(exercise, &workshop)) {
        (false, Some(status)) => status,
        (false, None) => {
            clock.start(&mut workshop.settings, SystemClock.now_ms());
            format!(
                "The clock is running. You have {} minutes for all {} levels. Each check shows the time left, and you \
                 can keep going after it runs out.",
                clock.minutes(),
                levels.count()
            )
        }
        (true, Some(_)) => {
            clock.stop(&mut workshop.settings);
            "The clock is off. Your code and your levels are unchanged.".to_owned()
        }
        (true, None) => "The clock isn't running.".to_owned(),
    };
    workshop.save_settings().map_err(environment_error)?;
    save_sitting(exercise, &workshop, db, terminal)?;
    terminal.print_prose(&text)?;
    if levels.has_ended(&workshop.settings, SystemClock.now_ms()) && !stops {
        print_times(exercise, &workshop, terminal)?;
        offer_follow_ups(exercise, InputMode::ByCommand, terminal)?;
    }
    Ok(Exit::Done)
}
