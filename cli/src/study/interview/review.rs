//! `kvorum interview --review`: lists past interviews and the trend of each rubric score.

use std::io::Write as _;
use std::path::Path;

use kvorum_lessons::interview::internal::check_journal_version;
use kvorum_lessons::interview::journal::Journal;
use kvorum_lessons::interview::phase::Length;
use kvorum_lessons::interview::rubric::rubric;
use kvorum_lessons::interview::scenario;
use kvorum_lessons::interview::score::{self, ScoreSource};
use kvorum_lessons::interview::session::Session;
use kvorum_quiz::interview::{Held, scored_interviews};
use kvorum_quiz::plan::day_text;
use serde_json::{Value, json};

use super::report::NAME_COLUMNS;
use crate::console::name::with_program_name;
use crate::console::terminal::{ASIDE, COMMAND, Terminal, wrapped};
use crate::exit::{Exit, Stop};
use crate::study::record;

/// The maximum number of recent interviews to show. Older ones can still be opened.
const SHOWN_MAX: usize = 8;
/// Explains the letter after each score.
const LEGEND: &str = "c: checked. s: self-assessed. m: assessed by a language model. k: keyword match from an earlier \
                      version. ?: imported without its transcript.";

/// One interview in the list.
struct ListedInterview {
    begun_ms: i64,
    id: Option<String>,
    about: String,
    /// Each dimension's id, its score, and the score's source unless it was imported.
    scores: Vec<(String, u8, Option<ScoreSource>)>,
}

impl ListedInterview {
    fn from_session(journal: &Journal, session: &Session) -> Self {
        let card = score::score_card(session);
        let length = match session.length {
            Length::Drill(phase) => format!("{} drill", phase.name()),
            length => format!("{} min", length.total_minutes()),
        };
        let outcome = match card.verdict {
            _ if !session.has_ended() => ": unfinished".to_owned(),
            Some(verdict) if session.is_legacy() => format!(": {verdict} (by keywords)"),
            Some(verdict) => format!(": {verdict}"),
            None if session.is_drill() => String::new(),
            None => ": no verdict".to_owned(),
        };
        let scores = card
            .scores
            .iter()
            .filter_map(|one| Some((one.dimension.to_owned(), one.score?, Some(one.source?))));
        Self {
            begun_ms: session.begun_ms(),
            id: Some(journal.id()),
            about: format!(
                "{}, {}, {length}{outcome}",
                session.scenario.title,
                session.level.name()
            ),
            scores: scores.collect(),
        }
    }

    fn to_json(&self) -> Value {
        let scores = self.scores.iter().map(|(dimension, score, source)| {
            json!({ "dimension": dimension, "score": score, "source": source })
        });
        json!({ "id": self.id, "begun_ms": self.begun_ms, "summary": self.about, "scores": Vec::from_iter(scores) })
    }

    /// Lists an interview that only the progress database knows, for example after an import.
    fn from_imported(held: Held) -> Self {
        Self {
            begun_ms: held.begun_ms,
            id: None,
            about: scenario::find(&held.scenario).map_or(held.scenario, |one| one.title.clone()),
            scores: held
                .marks
                .into_iter()
                .map(|(id, score)| (id, score, None))
                .collect(),
        }
    }
}

/// Prints past interviews and their scores, using the saved interview journals and the progress database.
pub(super) fn print_past_interviews(
    root: &Path,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    let record = record::open_to_read(db, terminal)?;
    let sessions = Journal::all(root);
    let mut all: Vec<ListedInterview> = sessions
        .iter()
        .map(|(journal, session)| ListedInterview::from_session(journal, session))
        .collect();
    let mut imported = scored_interviews(&record).map_err(record::database_error)?;
    imported.retain(|held| all.iter().all(|one| one.begun_ms != held.begun_ms));
    all.extend(imported.into_iter().map(ListedInterview::from_imported));
    all.sort_by_key(|one| one.begun_ms);
    if terminal.wants_json() {
        let interviews = Vec::from_iter(all.iter().map(ListedInterview::to_json));
        terminal.print_json(&json!({ "interviews": interviews }))?;
        return Ok(Exit::Done);
    }
    for (journal, entries) in Journal::stored(root) {
        if let Err(why) = check_journal_version(&journal.id(), &entries) {
            print_side_note(&format!("The {why}."), terminal)?;
        }
    }
    if all.is_empty() {
        let begin = with_program_name("kvorum interview --phase requirements");
        writeln!(
            terminal,
            "You have no interviews yet. Start with a 10-minute drill:"
        )?;
        writeln!(terminal, "  {COMMAND}{begin}{COMMAND:#}")?;
        return Ok(Exit::Done);
    }
    let (older, shown) = all.split_at(all.len().saturating_sub(SHOWN_MAX));
    terminal.title("Your interviews")?;
    for (number, one) in (1..).zip(shown) {
        let id = one.id.as_deref().unwrap_or("imported");
        writeln!(terminal, "{number:>3}  {id}, {}", day_text(one.begun_ms))?;
        for line in wrapped(&one.about, terminal.columns() - 5) {
            writeln!(terminal, "     {line}")?;
        }
    }
    let older: Vec<&str> = older.iter().filter_map(|one| one.id.as_deref()).collect();
    if !older.is_empty() {
        print_side_note(&format!("Earlier: {}.", older.join(", ")), terminal)?;
    }
    writeln!(terminal)?;
    terminal.title("Your scores over time")?;
    let numbers: String = (1..=shown.len())
        .map(|number| format!("{number:>4} "))
        .collect();
    writeln!(
        terminal,
        "{ASIDE}  {:NAME_COLUMNS$}{}{ASIDE:#}",
        "",
        numbers.trim_end()
    )?;
    for dimension in &rubric().dimensions {
        let scores = shown
            .iter()
            .map(|one| one.scores.iter().find(|(id, ..)| *id == dimension.id));
        let cell = |score: Option<&(String, u8, Option<ScoreSource>)>| {
            score.map_or("   . ".to_owned(), |(_, score, source)| {
                format!("{score:>4}{}", score_source_letter(*source))
            })
        };
        let row: String = scores.clone().map(cell).collect();
        // Skip scores from the keyword matching of version 0.1.0, which aren't comparable with the other scores.
        let known: Vec<u8> = scores
            .flatten()
            .filter(|(.., source)| *source != Some(ScoreSource::Keywords))
            .map(|(_, score, _)| *score)
            .collect();
        let moved = match (known.first(), known.last()) {
            (Some(first), Some(last)) if first < last => "  up",
            (Some(first), Some(last)) if first > last => "  down",
            _ => "",
        };
        writeln!(
            terminal,
            "  {:NAME_COLUMNS$}{}",
            dimension.name,
            (row + moved).trim_end()
        )?;
    }
    print_side_note(LEGEND, terminal)?;
    if let Some((journal, _)) = sessions.last() {
        let open = format!("kvorum interview --open {}", journal.id());
        let open = with_program_name(&open);
        writeln!(
            terminal,
            "\nTo see a report or continue an interview:\n  {COMMAND}{open}{COMMAND:#}"
        )?;
    }
    Ok(Exit::Done)
}

fn score_source_letter(source: Option<ScoreSource>) -> char {
    match source {
        Some(ScoreSource::Checked) => 'c',
        Some(ScoreSource::SelfAssessed) => 's',
        Some(ScoreSource::Model) => 'm',
        Some(ScoreSource::Keywords) => 'k',
        None => '?',
    }
}

fn print_side_note(text: &str, terminal: &mut Terminal) -> Result<(), Stop> {
    for line in wrapped(text, terminal.columns()) {
        writeln!(terminal, "{ASIDE}{line}{ASIDE:#}")?;
    }
    Ok(())
}
