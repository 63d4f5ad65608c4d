//! `kvorum interview --review`: lists past interviews and the trend of each rubric score.

use std::io::Write as _;
use std::path::Path;

use kvorum_lessons::interview::journal::Journal;
use kvorum_lessons::interview::phase::Length;
use kvorum_lessons::interview::rubric::rubric;
use kvorum_lessons::interview::scenario;
use kvorum_lessons::interview::verdict::verdict;
use kvorum_quiz::interview::{Held, held};
use kvorum_quiz::plan::day_text;

use super::marks::PAGE;
use crate::exit::{Exit, Stop};
use crate::name::typed;
use crate::record;
use crate::terminal::{ASIDE, COMMAND, Terminal};

/// The maximum number of recent interviews to show. Older ones remain in the progress database.
const SHOWN_MAX: usize = 8;
/// The width of a rubric dimension's name, in columns.
const NAME_COLUMNS: usize = 18;

/// Prints past interviews and their scores, using the progress database and the saved interview journals.
pub(super) fn review(
    root: &Path,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    let record = record::open_to_read(db, terminal)?;
    let all = held(&record).map_err(record::unusable)?;
    if all.is_empty() {
        let begin = typed("kvorum interview --phase requirements");
        writeln!(
            terminal,
            "You have no scored interviews yet. Start with a 10-minute drill:"
        )?;
        writeln!(terminal, "  {COMMAND}{begin}{COMMAND:#}")?;
        return Ok(Exit::Done);
    }
    let sessions = Journal::all(root);
    let shown = &all[all.len().saturating_sub(SHOWN_MAX)..];
    terminal.title("Your interviews")?;
    for (number, held) in (1..).zip(shown) {
        let session = sessions
            .iter()
            .find(|(_, one)| one.begun_ms() == held.begun_ms);
        let title = scenario::find(&held.scenario).map_or(held.scenario.as_str(), |one| &one.title);
        let about = session.map_or(String::new(), |(_, session)| {
            let limit = session.own_limit() == Some(true);
            let given = verdict(session, &session.marks(), limit);
            let length = match session.length {
                Length::Drill(phase) => format!("{} drill", phase.name()),
                length => format!("{} min", length.total()),
            };
            let level = session.level.name();
            match given.filter(|_| held.marks.len() == rubric().dimensions.len()) {
                Some(given) => format!(", {level}, {length}: {given}"),
                None => format!(", {level}, {length}"),
            }
        });
        writeln!(
            terminal,
            "{number:>3}  {}  {title}{about}",
            day_text(held.begun_ms)
        )?;
    }
    writeln!(terminal)?;
    terminal.title("Your scores over time")?;
    let numbers: String = (1..=shown.len())
        .map(|number| format!("{number:>4}"))
        .collect();
    writeln!(terminal, "{ASIDE}  {:NAME_COLUMNS$}{numbers}{ASIDE:#}", "")?;
    for dimension in &rubric().dimensions {
        let marks: Vec<Option<u8>> = shown.iter().map(|held| mark(held, &dimension.id)).collect();
        let row: String = marks
            .iter()
            .map(|mark| mark.map_or("   .".to_owned(), |mark| format!("{mark:>4}")))
            .collect();
        let known: Vec<u8> = marks.into_iter().flatten().collect();
        let moved = match (known.first(), known.last()) {
            (Some(first), Some(last)) if first < last => "  up",
            (Some(first), Some(last)) if first > last => "  down",
            _ => "",
        };
        writeln!(terminal, "  {:NAME_COLUMNS$}{row}{moved}", dimension.name)?;
    }
    let last = sessions.last().map(|(journal, _)| journal.path(PAGE));
    if let Some(page) = last.filter(|page| page.exists()) {
        writeln!(
            terminal,
            "\nFull report of your last interview: {}",
            page.display()
        )?;
    }
    Ok(Exit::Done)
}

fn mark(held: &Held, dimension: &str) -> Option<u8> {
    let mut marks = held.marks.iter();
    marks.find(|(id, _)| id == dimension).map(|(_, mark)| *mark)
}
