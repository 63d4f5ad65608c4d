//! Prints executed scenario lines and their results. `run`, `cluster` and `tour` share this format.

use std::io::Write as _;

use kvorum::script::Step;

use crate::console::terminal::{ASIDE, BAD, COMMAND, GOOD, Terminal, clipped, printable};
use crate::exit::Stop;

/// The column at which `->` is aligned, unless the command is too long.
pub const ARROW_COLUMN: usize = 40;
/// The indentation of the error details under a line, in columns.
const INDENT: usize = 4;

/// Prints a step in script syntax: the command, `->` and the actual result. A multi-line result, such as a diagram,
/// goes below the command.
///
/// # Errors
/// Fails if the output can't be written.
pub fn show_step(terminal: &mut Terminal, step: &Step) -> Result<(), Stop> {
    // Later lines refer to a label that names a node, so the reader needs to see it.
    let label = step.node_label().map(|label| format!("{label}: "));
    let source = label.unwrap_or_default() + &step.source;
    let source = printable(&source);
    let gap = ARROW_COLUMN.saturating_sub(source.chars().count()).max(1);
    write!(terminal, "{COMMAND}{source}{COMMAND:#}")?;
    show_answer(terminal, step, gap)
}

/// Prints a step's result, with `gap` spaces before the arrow. A `gap` of 0 means that the cursor is at the start of a
/// line.
///
/// # Errors
/// Fails if the output can't be written.
pub fn show_answer(terminal: &mut Terminal, step: &Step, gap: usize) -> Result<(), Stop> {
    if step.printed.contains('\n') {
        if gap > 0 {
            writeln!(terminal)?;
        }
        let mut rest = step.printed.trim_end();
        // A failed check prints one long line of prose, and then a diagram that must not be wrapped.
        if let Some((explanation, diagram)) = rest.split_once('\n').filter(|_| is_check(step)) {
            terminal.print_prose(explanation)?;
            rest = diagram;
        }
        writeln!(terminal, "{}", printable(rest))?;
        return Ok(());
    }
    let printed = printable(clipped(&step.printed).as_ref()).into_owned();
    let style = match (step.ok, step.expected.is_some() || is_check(step)) {
        (false, _) => BAD,
        (true, true) => GOOD,
        (true, false) => anstyle::Style::new(),
    };
    writeln!(
        terminal,
        "{:gap$}{ASIDE}->{ASIDE:#} {style}{printed}{style:#}",
        ""
    )?;
    Ok(())
}

/// Prints the step's detailed error message, if it has one.
///
/// # Errors
/// Fails if the output can't be written.
pub fn show_detail(terminal: &mut Terminal, step: &Step) -> Result<(), Stop> {
    for detail in step.detail.iter().flat_map(|detail| detail.lines()) {
        terminal.print_item(
            format_args!("{:INDENT$}", ""),
            INDENT,
            ASIDE,
            &clipped(detail),
        )?;
    }
    Ok(())
}

/// Returns whether the step is an `expect` line, which is a check even without `->`.
#[must_use]
pub fn is_check(step: &Step) -> bool {
    step.source.split_whitespace().next() == Some("expect")
}

/// Prints the location of a failed expectation, with the expected and actual results.
///
/// # Errors
/// Fails if the output can't be written.
pub fn show_failure(terminal: &mut Terminal, file: &str, step: &Step) -> Result<(), Stop> {
    let label = step.label.as_deref().map(|label| format!(" ({label})"));
    let label = label.unwrap_or_default();
    writeln!(
        terminal,
        "    {BAD}FAILED{BAD:#} at {}:{}{}",
        printable(file),
        step.line,
        printable(&label)
    )?;
    let expected = match &step.expected {
        Some(expected) => printable(clipped(expected).as_ref()).into_owned(),
        None if is_check(step) => "this check to pass".to_owned(),
        None => "no error".to_owned(),
    };
    writeln!(terminal, "    expected  {expected}")?;
    // `show_answer` has already printed a result with several lines, such as a diagram.
    let got = match step.printed.contains('\n') {
        true => "the output above".to_owned(),
        false => printable(clipped(&step.printed).as_ref()).into_owned(),
    };
    writeln!(terminal, "    got       {got}")?;
    Ok(())
}
