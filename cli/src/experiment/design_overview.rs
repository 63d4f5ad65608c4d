//! Lays out the overview of a design's results for a terminal.

use std::io::Write as _;

use anstyle::Style;
use kvorum_design_check::{ClaimVerdict, OverviewRow, ResultOverview};

use crate::console::terminal::{ASIDE, BAD, COMMAND, GOOD, TITLE, Terminal};
use crate::exit::Stop;

/// The width of a row's verdict, in characters.
const STATUS_COLUMNS: usize = 12;
/// The column at which a row's text starts.
pub(super) const TEXT_COLUMN: usize = STATUS_COLUMNS + 2;

pub(super) fn status_word(status: ClaimVerdict) -> (&'static str, Style) {
    match status {
        ClaimVerdict::Holds => ("holds", GOOD),
        ClaimVerdict::Fails => ("fails", BAD),
        ClaimVerdict::Unknown => ("not tested", TITLE),
    }
}

pub(super) fn row_lead((word, style): (&str, Style)) -> String {
    format!("  {style}{word:STATUS_COLUMNS$}{style:#}")
}

pub(super) fn print_row(
    word: (&str, Style),
    text: &str,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    terminal.print_item(row_lead(word), TEXT_COLUMN, Style::new(), text)
}

pub(super) fn print_remark(text: &str, terminal: &mut Terminal) -> Result<(), Stop> {
    terminal.print_item(" ".repeat(TEXT_COLUMN), TEXT_COLUMN, ASIDE, text)
}

pub(super) fn print_headline(
    overview: &ResultOverview,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    terminal.print_item("", 0, TITLE, &overview.headline)
}

/// Prints each group of failures with its fix, and then the other rows. Only a group's worst failure gets its run.
pub(super) fn print_rows(overview: &ResultOverview, terminal: &mut Terminal) -> Result<(), Stop> {
    for group in &overview.failures {
        writeln!(terminal)?;
        for (position, OverviewRow { brief, .. }) in group.rows.iter().enumerate() {
            print_row(status_word(brief.status), &brief.claim, terminal)?;
            if position == 0 {
                let cause = brief.cause.as_deref().unwrap_or_default();
                print_remark(&format!("{} {cause}", brief.text), terminal)?;
            }
        }
        match &group.fix {
            Some(fix) => print_row(("fix", COMMAND), fix, terminal)?,
            None => print_row(("fix", ASIDE), "The search found none.", terminal)?,
        }
    }
    if !overview.untested.is_empty() || !overview.passes.is_empty() {
        writeln!(terminal)?;
    }
    for same in (overview.untested).chunk_by(|a, b| a.brief.text == b.brief.text) {
        for OverviewRow { brief, .. } in same {
            print_row(status_word(brief.status), &brief.claim, terminal)?;
        }
        print_remark(&same[0].brief.text, terminal)?;
    }
    print_passes(overview, terminal)
}

/// Gives each pass one line. Several passes often have the same limit, so the limits are footnotes.
fn print_passes(overview: &ResultOverview, terminal: &mut Terminal) -> Result<(), Stop> {
    let mut notes = Vec::<String>::new();
    for OverviewRow { brief, .. } in &overview.passes {
        let waived = brief.waivers.iter();
        let limits = waived.map(|it| format!("Not covered: {}", it.description));
        let mut marks = String::new();
        for limit in limits.chain((!brief.text.is_empty()).then(|| brief.text.clone())) {
            let known = notes.iter().position(|it| *it == limit);
            marks += &format!("[{}]", known.unwrap_or(notes.len()) + 1);
            notes.extend(known.is_none().then_some(limit));
        }
        let text = format!("{} {marks}", brief.claim);
        print_row(status_word(brief.status), &text, terminal)?;
    }
    for (number, note) in (1..).zip(&notes) {
        let lead = format!("  [{number}] ");
        terminal.print_item(&lead, lead.len(), ASIDE, note)?;
    }
    Ok(())
}

/// Sums up results that don't decide whether the design passes.
pub(super) fn print_uncounted(
    title: &str,
    overview: &ResultOverview,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    writeln!(terminal)?;
    terminal.print_prose(&format!("{title}: {}", overview.verdict))?;
    let mut failed = overview.failures.iter().flat_map(|it| &it.rows);
    failed.try_for_each(|it| print_row(("fails", TITLE), &it.brief.claim, terminal))
}
