//! `kvorum exercise lint`: validates the exercises themselves, for course authors.

use std::io::Write as _;
use std::path::Path;

use kvorum_course::exercise::lint::{LintNews, Report, lint as run};
use kvorum_course::exercise::{Exercise, Language, Layer, exercises, exercises_in};

use super::{environment_error, find_exercise};
use crate::console::numbers::count_with_noun;
use crate::console::terminal::{BAD, GOOD, Terminal, printable};
use crate::exit::{Exit, Stop};

/// Checks that starter files fail, solutions pass and mutants are caught. Prints each exercise's result as soon as it
/// is ready.
pub(super) fn lint_exercises(
    exercise: Option<&str>,
    language: Option<Language>,
    lessons: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    let read = lessons.map(exercises_in).transpose();
    let read = read.map_err(|error| Stop::Usage(error.to_string()))?;
    let wanted = exercise
        .map(find_exercise)
        .transpose()?
        .map(|exercise| exercise.path);
    let chosen = read.as_deref().unwrap_or(exercises()).iter();
    let chosen: Vec<&Exercise> = chosen
        .filter(|exercise| wanted.is_none_or(|wanted| exercise.path == wanted))
        .collect();
    let languages = language.map_or(Language::ALL.to_vec(), |language| vec![language]);
    let titles: Vec<&str> = languages.iter().map(|it| it.title()).collect();
    let line = terminal.spinner(format!("Starting {} ...", titles.join(" and ")));
    let mut written = Ok(());
    let report = run(&chosen, &languages, &mut |news| match news {
        LintNews::Checked(done, of) => line.set_message(format!("{done} of {of} checks")),
        LintNews::Whole(..) if terminal.wants_json() => {}
        LintNews::Whole(exercise, report) => line.suspend(|| {
            let shown = print_exercise_result(exercise, report, terminal);
            written = std::mem::replace(&mut written, Ok(())).and(shown);
        }),
    });
    line.finish_and_clear();
    let report = report.map_err(environment_error)?;
    written?;
    for what in &report.left_out {
        terminal.note(&format!("Skipped: {what}"));
    }
    match terminal.wants_json() {
        true => terminal.print_json(&serde_json::json!({
            "exercises": chosen.len(),
            "languages": Vec::from_iter(report.languages.iter().map(|it| it.title())),
            "skipped": report.left_out,
            "mutants": report.mutants,
            "caught": report.caught.values().sum::<usize>(),
            "findings": report.findings,
        }))?,
        false => terminal.print_prose(&format_lint_summary(chosen.len(), &report))?,
    }
    Ok(Exit::from_check(report.findings.is_empty()))
}

/// Prints one exercise's result, such as `ok  2.1 ring: 12 of 12 mutants caught`, followed by any findings.
fn print_exercise_result(
    exercise: &Exercise,
    report: &Report,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    let card = &exercise.card;
    let (style, mark) = match report.findings.is_empty() {
        true => (GOOD, "ok"),
        false => (BAD, "no"),
    };
    let (caught, mutants) = (report.caught.values().sum::<usize>(), report.mutants);
    writeln!(
        terminal,
        "{style}{mark}{style:#}  {:<5}{:<20}{caught:>2} of {mutants:>2} mutants caught",
        card.number, card.id
    )?;
    for finding in &report.findings {
        writeln!(terminal, "    {}", printable(finding))?;
    }
    // Flush now, because someone may be following the output in a log file.
    terminal.finish()
}

/// Returns a one-sentence summary of the lint run.
fn format_lint_summary(exercises: usize, report: &Report) -> String {
    let languages: Vec<&str> = report.languages.iter().map(|it| it.title()).collect();
    let by = report.caught.iter().map(|(layer, count)| {
        let layer = match layer {
            Layer::Examples => "examples",
            Layer::Properties => "properties",
            Layer::Engine => "comparison with the engine",
            Layer::Cluster => "cluster tests",
            Layer::Growth => "growth tests",
        };
        format!("{count} by {layer}")
    });
    let by: Vec<String> = by.collect();
    format!(
        "{} in {}: {} of {} mutants caught, {}; {}",
        count_with_noun(exercises, "exercise"),
        languages.join(" and "),
        report.caught.values().sum::<usize>(),
        report.mutants,
        by.join(", "),
        count_with_noun(report.findings.len(), "finding"),
    )
}
