//! Draws the path: a row of marks for each lesson, or a row for each of its units.

use std::io::Write as _;

use anstyle::{AnsiColor, Style};
use kvorum_quiz::lesson_title;
use kvorum_quiz::path::{PathProgress, Unit, UnitState, units};

use crate::console::terminal::{ASIDE, GOOD, TITLE, Terminal};
use crate::exit::Stop;

const NOT_LEARNED: Style = AnsiColor::Yellow.on_default();
/// The columns before a title, which hold the arrow and the numbers of the units.
const NUMBER_COLUMNS: usize = 9;
/// The columns of a title, in a terminal that has room for them.
const TITLE_COLUMNS: usize = 40;
/// The columns after a title, which hold the marks, or one mark and its meaning.
const STATUS_COLUMNS: usize = 14;

/// Prints every lesson. A lesson lists its units if `is_open` is true for one of them, and `next` gets an arrow.
pub(super) fn print_path(
    progress: &PathProgress,
    next: Option<&Unit>,
    is_open: impl Fn(&Unit) -> bool,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    let width = TITLE_COLUMNS.min(terminal.columns() - NUMBER_COLUMNS - STATUS_COLUMNS);
    for lesson in units().chunk_by(|one, other| one.lesson == other.lesson) {
        let (first, last) = (&lesson[0], &lesson[lesson.len() - 1]);
        let title = lesson_title(first.lesson).unwrap_or_default();
        let (numbers, title) = (
            format!("{}-{}", first.number, last.number),
            fit(title, width),
        );
        if !lesson.iter().any(&is_open) {
            let marks = Vec::from_iter(lesson.iter().map(|it| mark(progress.state(it))));
            writeln!(
                terminal,
                "  {ASIDE}{numbers:>5}{ASIDE:#}  {title:width$}{}",
                marks.join(" ")
            )?;
            continue;
        }
        writeln!(terminal, "{:NUMBER_COLUMNS$}{title}", "")?;
        for unit in lesson {
            let (arrow, style) = match next.is_some_and(|it| it.id == unit.id) {
                true => ('▶', TITLE),
                false => (' ', Style::new()),
            };
            let state = progress.state(unit);
            let meaning = match state {
                UnitState::Learned => "learned".to_owned(),
                UnitState::Done => "not learned".to_owned(),
                UnitState::New => format!("{} min", unit.minutes),
            };
            let title = fit(&format!("  {}", unit.title), width);
            writeln!(
                terminal,
                "{style}   {arrow} {:2}  {title:width$}{style:#}{} {ASIDE}{meaning}{ASIDE:#}",
                unit.number,
                mark(state),
            )?;
        }
    }
    Ok(())
}

/// Explains the marks, which differ in shape so that they need no color.
pub(super) fn print_legend(terminal: &mut Terminal) -> Result<(), Stop> {
    let [learned, done, new] = [UnitState::Learned, UnitState::Done, UnitState::New].map(mark);
    let (on, off) = (ASIDE.render(), ASIDE.render_reset());
    Ok(writeln!(
        terminal,
        "{:NUMBER_COLUMNS$}{learned} {on}learned{off}  {done} {on}not learned{off}  {new} {on}new{off}",
        ""
    )?)
}

/// Prints a blank line, and a rule with `label` in it.
pub(super) fn print_rule(label: &str, terminal: &mut Terminal) -> Result<(), Stop> {
    let start = format!("── {label} ");
    let columns = terminal.columns();
    Ok(writeln!(terminal, "\n{ASIDE}{start:─<columns$}{ASIDE:#}")?)
}

fn mark(state: UnitState) -> String {
    let (style, shape) = match state {
        UnitState::Learned => (GOOD, '●'),
        UnitState::Done => (NOT_LEARNED, '◐'),
        UnitState::New => (ASIDE, '○'),
    };
    format!("{style}{shape}{style:#}")
}

/// Shortens `text`, if necessary, so that a space follows it within `width` columns.
fn fit(text: &str, width: usize) -> String {
    match text.chars().count() < width {
        true => text.to_owned(),
        false => text.chars().take(width - 2).chain(['…']).collect(),
    }
}
