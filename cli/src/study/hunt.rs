//! `kvorum hunt`: the learner writes a script that exposes an injected bug.

mod cause;
mod check;
mod list;

use std::io::Write as _;
use std::path::{Path, PathBuf};

use kvorum_course::exercise::Workshop;
use kvorum_course::hunt::{HUNTS, Hunt, find, run_incident_script};
use kvorum_quiz::{Clock as _, SystemClock};

use crate::args::{HuntArgs, HuntCommand};
use crate::console::name::{list_commands, with_program_name};
use crate::console::terminal::{Terminal, printable, wrapped};
use crate::exit::{Exit, Stop};
use crate::files::{Existing, unwritable_file_error, write_atomically, write_file};
use crate::study::exercise::{CourseLearner, display_path, environment_error, working_directory};
use crate::study::quiz::prompt_for_reply;

/// The width of the comments in the starter script, in columns.
const COMMENT_COLUMNS: usize = 78;

/// Runs a subcommand of `kvorum hunt`.
///
/// # Errors
/// Returns [`Stop::Usage`] if the hunt doesn't exist or wasn't started, or if the script is invalid. Returns
/// [`Stop::Environment`] if a file can't be written.
pub fn hunt(args: &HuntArgs, db: Option<&Path>, terminal: &mut Terminal) -> Result<Exit, Stop> {
    let mut workshop =
        Workshop::discover_named(HUNTS, &working_directory()?, 0).map_err(environment_error)?;
    match &args.command {
        None => list::list_hunts(&workshop, db, terminal),
        Some(HuntCommand::Start { hunt }) => start_hunt(find_hunt(hunt)?, &mut workshop, terminal),
        Some(HuntCommand::Check { hunt }) => check::check_script(
            named_or_current_hunt(hunt.as_deref(), &workshop)?,
            workshop,
            db,
            terminal,
        ),
        Some(HuntCommand::Trace { hunt, svg }) => {
            let hunt = named_or_current_hunt(hunt.as_deref(), &workshop)?;
            show_incident_trace(hunt, svg.as_deref(), &workshop, terminal)
        }
        Some(HuntCommand::Hint { hunt }) => {
            let hunt = named_or_current_hunt(hunt.as_deref(), &workshop)?;
            print_next_hint(hunt, &mut workshop, terminal)
        }
        Some(HuntCommand::Solution { hunt, show_me }) => {
            let hunt = named_or_current_hunt(hunt.as_deref(), &workshop)?;
            if !*show_me
                && !CourseLearner::load(db, terminal)?.has_passed(&hunt.item_id())
                && !confirm_show_solution(hunt, terminal)?
            {
                return Ok(Exit::Done);
            }
            let all = hunt.hints.len() as u32;
            workshop.settings.hints.insert(hunt.item_id(), all);
            workshop.save_settings().map_err(environment_error)?;
            write!(terminal, "{}", hunt.solution)?;
            Ok(Exit::Done)
        }
    }
}

fn start_hunt(
    hunt: &'static Hunt,
    workshop: &mut Workshop,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    let item = hunt.item_id();
    let work = workshop.settings.work.entry(item.clone()).or_default();
    work.record_activity(SystemClock.now_ms());
    workshop.settings.exercise = Some(item);
    workshop.save_settings().map_err(environment_error)?;
    let file = script_path(hunt, workshop);
    let name = display_path(&file);
    let name = printable(&name);
    terminal.title(format_args!("{} {}\n", hunt.number, hunt.title))?;
    terminal.print_prose(&hunt.symptom)?;
    writeln!(terminal)?;
    let told = if file.exists() {
        format!("{name} already exists, so it was left unchanged.")
    } else {
        write_atomically(&file, Existing::Kept, |out| {
            let written = out.write_all(starter_script(hunt).as_bytes());
            written.map_err(|error| unwritable_file_error(&file, &error))
        })?;
        format!("Your starter script is {name}. Edit it until it exposes the bug.")
    };
    terminal.print_prose(&told)?;
    writeln!(terminal)?;
    let number = hunt.number;
    let check = format!("kvorum hunt check {number}");
    let trace = format!("kvorum hunt trace {number}");
    let next = [
        (check.as_str(), "runs it on the broken and healthy clusters"),
        (trace.as_str(), "shows the trace of an incident"),
    ];
    list_commands(&next, terminal)?;
    Ok(Exit::Done)
}

/// Returns the starter script: the bug report as comments, followed by commands that don't expose the bug yet.
fn starter_script(hunt: &Hunt) -> String {
    let claim =
        "To find the bug, make this script fail on the broken cluster and pass on a healthy one.";
    let commands = format!(
        "kvorum hunt check {0}, or hint {0}, or trace {0}",
        hunt.number
    );
    let commands = with_program_name(&commands);
    let title = format!("{} {}", hunt.number, hunt.title);
    let mut text = String::new();
    for paragraph in [&title, &hunt.symptom, claim, &commands] {
        for line in wrapped(paragraph, COMMENT_COLUMNS) {
            text.push_str(&format!("# {line}\n"));
        }
        text.push_str("#\n");
    }
    text.truncate(text.len() - 2);
    text + "\n" + &hunt.first
}

/// Prints the next hint after the hints already revealed.
fn print_next_hint(
    hunt: &Hunt,
    workshop: &mut Workshop,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    let hints = workshop.next_hint(&hunt.item_id(), &hunt.hints);
    let hints = hints.map_err(environment_error)?;
    for (place, hint) in (1..).zip(hints) {
        terminal.print_prose(&format!("{place}. {hint}"))?;
    }
    let number = hunt.number;
    let next = match hints.len() == hunt.hints.len() {
        true => format!("kvorum hunt solution {number} --show-me"),
        false => format!("kvorum hunt hint {number}"),
    };
    terminal.suggest_command("\nMore: ", &next)?;
    Ok(Exit::Done)
}

fn show_incident_trace(
    hunt: &Hunt,
    svg: Option<&Path>,
    workshop: &Workshop,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    let played = run_incident_script(hunt).map_err(|error| Stop::Usage(error.to_string()))?;
    let beside = script_path(hunt, workshop).with_extension("svg");
    let svg = match svg {
        Some(svg) => svg,
        None => {
            workshop.save_settings().map_err(environment_error)?;
            &beside
        }
    };
    write_file(svg, &played.render_svg_diagram())?;
    let events = played.render_text_diagram(terminal.columns());
    writeln!(terminal, "{}", printable(events.trim_end()))?;
    writeln!(terminal, "\nDiagram: {}", printable(&display_path(svg)))?;
    Ok(Exit::Done)
}

/// Asks a learner who hasn't found the bug to confirm that they want to see the solution.
fn confirm_show_solution(hunt: &Hunt, terminal: &mut Terminal) -> Result<bool, Stop> {
    if !terminal.is_interactive() {
        return Err(Stop::Usage(format!(
            "you haven't found the bug yet; run `kvorum hunt hint {0}` for a hint, or add --show-me to see a \
             solution anyway",
            hunt.number
        )));
    }
    let question = "You haven't found the bug yet. Show a solution anyway? [y/N] ";
    let answer = prompt_for_reply(question, terminal)?;
    Ok(answer.is_some_and(|answer| answer.trim().eq_ignore_ascii_case("y")))
}

/// Returns the path of the learner's script for this hunt.
fn script_path(hunt: &Hunt, workshop: &Workshop) -> PathBuf {
    workshop.root().join(hunt.file())
}

/// Returns the hunt called `name`, or the most recently started hunt if no name is given.
fn named_or_current_hunt(name: Option<&str>, workshop: &Workshop) -> Result<&'static Hunt, Stop> {
    let Some(name) = name else {
        let last = workshop.settings.exercise.as_deref();
        let last = last.and_then(|item| find(item.strip_prefix("hunt-")?));
        return last.ok_or_else(|| {
            Stop::Usage(
                "you haven't started a hunt in this folder; try `kvorum hunt start 1`".to_owned(),
            )
        });
    };
    find_hunt(name)
}

fn find_hunt(name: &str) -> Result<&'static Hunt, Stop> {
    find(name).ok_or_else(|| {
        Stop::Usage(format!(
            "no hunt '{name}'. To list the hunts, run `kvorum hunt`"
        ))
    })
}
