//! `kvorum hunt check`: decides whether the learner's script exposes the bug.

use std::io::Write as _;
use std::path::Path;

use anstyle::Style;
use kvorum_course::exercise::Workshop;
use kvorum_course::hunt::{Hunt, Judged, Played, Verdict, judge};
use kvorum_quiz::{Clock as _, SystemClock};

use super::{cause, environment_error, list, script_path};
use crate::console::name::list_commands;
use crate::console::terminal::{ASIDE, BAD, COMMAND, GOOD, TITLE, Terminal, clipped, printable};
use crate::exit::{Exit, Stop};
use crate::files::read_script;
use crate::study::exercise::display_path;
use crate::study::record;

/// The number of lines shown from the end of a run's text diagram.
const EVENT_LINES: usize = 12;
/// The indentation of the result printed under a failed script line, in columns.
const INDENT: usize = 6;

/// Runs the learner's script on the broken cluster and on a healthy one, then saves and prints the verdict.
pub(super) fn check_script(
    hunt: &'static Hunt,
    mut workshop: Workshop,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    let path = script_path(hunt, &workshop);
    let name = display_path(&path);
    if !path.is_file() {
        return Err(Stop::Usage(format!(
            "{name}: no such file; create it with `kvorum hunt start {}`",
            hunt.number
        )));
    }
    let text = read_script(&path)?;
    let judged = judge(hunt, &name, &text).map_err(|error| Stop::Usage(error.to_string()))?;
    workshop.settings.exercise = Some(hunt.item_id());
    let is_found = judged.is_found();
    save_verdict(hunt, &text, &judged.verdict, &mut workshop, db, terminal)?;
    print_verdict(hunt, &judged, terminal)?;
    if is_found {
        if cause::ask_root_cause(hunt, terminal)? {
            writeln!(terminal)?;
            list::load_and_print_recommendation(&workshop, db, terminal)?;
        }
    } else {
        let number = hunt.number;
        let hint = format!("kvorum hunt hint {number}");
        let trace = format!("kvorum hunt trace {number}");
        let help = [
            (hint.as_str(), "gives you a hint"),
            (trace.as_str(), "shows the trace of an incident"),
        ];
        writeln!(terminal)?;
        list_commands(&help, terminal)?;
    }
    Ok(Exit::from_check(is_found))
}

/// Saves the verdict in the progress database as an exercise attempt. Running the unmodified starter script doesn't
/// count as an attempt.
fn save_verdict(
    hunt: &Hunt,
    text: &str,
    verdict: &Verdict,
    workshop: &mut Workshop,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    let right = matches!(verdict, Verdict::Found);
    record::reconcile(db, workshop, &hunt.item_id(), right)?;
    let attempt = hunt.attempt(verdict, SystemClock.now_ms());
    let (outcome, is_starter) = (attempt.answer.clone(), hunt.is_starter(text));
    if let Some(attempt) = workshop
        .settings
        .finalize_attempt(attempt, &outcome, is_starter)
    {
        let record = record::open(db, terminal)?;
        record.append(&attempt).map_err(record::database_error)?;
    }
    workshop.save_settings().map_err(environment_error)
}

/// Prints the verdict, the lines that failed and the last events of the run.
fn print_verdict(hunt: &Hunt, judged: &Judged, terminal: &mut Terminal) -> Result<(), Stop> {
    let report = judged.report(hunt);
    let style = if judged.is_found() { GOOD } else { BAD };
    writeln!(terminal, "{style}{}{style:#}\n", report.headline)?;
    if report.played.failed_steps().next().is_some() {
        print_failed_lines(report.played, terminal)?;
    }
    terminal.print_prose(&printable(&report.advice))?;
    print_last_events(report.played, terminal)
}

/// Prints each failed script line with its actual result.
fn print_failed_lines(played: &Played, terminal: &mut Terminal) -> Result<(), Stop> {
    for step in played.failed_steps() {
        let source = printable(&step.source);
        let expected = step.expected.as_deref();
        let expected = expected.map_or_else(String::new, |expected| format!(" -> {expected}"));
        let expected = printable(&expected);
        let line = step.line;
        writeln!(
            terminal,
            "{line:>4}  {COMMAND}{source}{expected}{COMMAND:#}"
        )?;
        // Show only the first line, because a checker's message may be followed by a diagram.
        let got = step.printed.lines().next().unwrap_or_default();
        let got = match got.strip_prefix("failed: ") {
            Some(words) => words.to_owned(),
            None => format!("returned {got}"),
        };
        terminal.print_item(
            format_args!("{:INDENT$}", ""),
            INDENT,
            Style::new(),
            &clipped(&got),
        )?;
    }
    writeln!(terminal)?;
    Ok(())
}

fn print_last_events(played: &Played, terminal: &mut Terminal) -> Result<(), Stop> {
    writeln!(terminal, "\n{TITLE}Last events{TITLE:#}")?;
    let events = played.render_last_events(terminal.columns(), EVENT_LINES);
    for line in printable(events.trim_end()).lines() {
        writeln!(terminal, "{ASIDE}{line}{ASIDE:#}")?;
    }
    Ok(())
}
