//! `kvorum exercise torture`: tests the learner's complete node implementation with random workloads and faults.

use std::io::Write as _;
use std::path::Path;
use std::sync::{Arc, Mutex};

use kvorum_course::exercise::whole::find_first_failing_seed;
use kvorum_course::exercise::{Exercise, Harness, Language, Sheet, Workshop};

use super::check;
use super::{environment_error, find_solution_file};
use crate::console::interrupt::Interrupt;
use crate::console::numbers::count_with_noun;
use crate::console::terminal::{GOOD, Terminal};
use crate::exit::{Exit, Stop};

/// Runs the learner's solution with seeds 1 to `seeds`, and prints the first guarantee violation, shrunk to a minimal
/// case.
pub(super) fn torture_solution(
    exercise: &'static Exercise,
    language: Option<Language>,
    seeds: u64,
    workshop: Workshop,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    if exercise.ordeal.is_none() {
        return Err(Stop::Usage(format!(
            "exercise {} is not a complete node, so test it with `kvorum exercise check {0}`",
            exercise.card.number
        )));
    }
    let (language, file) = find_solution_file(&workshop, exercise, language)?;
    let harness = Harness::start(language, &workshop.internal_dir()).map_err(environment_error)?;
    let harness = Arc::new(Mutex::new(harness));
    let interrupt = Interrupt::listen();
    let bar = terminal.bar("{pos}/{len} seeds");
    bar.set_length(seeds);
    bar.tick();
    let mut ran = 0;
    let broken = find_first_failing_seed(exercise, &harness, &file, 1..=seeds, &mut || {
        ran += 1;
        bar.inc(1);
        !interrupt.is_triggered()
    });
    bar.finish_and_clear();
    if let Some((seed, checked)) = broken.map_err(environment_error)? {
        if ran > 0 {
            let held = count_with_noun(ran, "seed");
            writeln!(terminal, "{held} passed, then seed {seed} failed:\n")?;
        }
        let sheet = Sheet {
            exercise,
            language,
            file,
            seed,
        };
        sheet
            .save_test(&checked, &harness)
            .map_err(environment_error)?;
        return check::save_and_print_result(&sheet, &checked, workshop, db, terminal);
    }
    if interrupt.is_triggered() {
        terminal.print_to_stderr(format_args!(
            "{} passed so far",
            count_with_noun(ran, "seed")
        ));
        return Err(Stop::Interrupted);
    }
    writeln!(
        terminal,
        "{GOOD}passed{GOOD:#}: {}, and no guarantee was violated",
        count_with_noun(ran, "seed")
    )?;
    Ok(Exit::Done)
}
