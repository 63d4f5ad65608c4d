//! `kvorum interview --review`: lists past interviews and the trend of each rubric score.

use std::io::Write as _;
use std::path::Path;

use kvorum_course::interview::journal::Journal;
use kvorum_course::interview::phase::Length;
use kvorum_course::interview::rubric::rubric;
use kvorum_course::interview::scenario;
use kvorum_course::interview::score::{self, ScoreSource};
use kvorum_course::interview::session::Session;
use kvorum_course::interview::{InterviewReader, describe_outcome, report_outline};
use kvorum_quiz::interviews::{LoggedInterview, logged_interviews};
use kvorum_quiz::plan::day_text;
use serde_json::{Value, json};

use super::report::NAME_COLUMNS;
use crate::console::name::with_program_name;
use crate::console::terminal::{ASIDE, COMMAND, Terminal, printable, wrapped};
use crate::exit::{Exit, Stop};
use crate::study::record;

/// The maximum number of recent interviews to show. Older ones can still be opened.
const SHOWN_MAX: usize = 8;
/// Explains the letter after each score.
const LEGEND: &str = "m: from a language model. f: from a friend. s: your own. c: checked, in an earlier version. \
                      k: keyword match from an earlier version. ?: imported without its transcript. A trend compares \
                      only scores with the same letter, and a fraction is rounded down.";

/// One interview in the list.
struct ListedInterview {
    begun_ms: i64,
    id: Option<String>,
    about: String,
    /// Each dimension's id, its score, and the score's source unless it was imported.
    scores: Vec<(String, u8, Option<ScoreSource>)>,
    /// Who gave those scores, unless an earlier version did. Only the report has any other reader's.
    reader: Option<InterviewReader>,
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
            _ if let Some(outcome) = describe_outcome(session) => format!(": {outcome}"),
            Some(verdict) if card.rests_on_keywords() => format!(": {verdict} (by keywords)"),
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
            reader: report_outline(session)
                .sheets
                .first()
                .and_then(|it| it.reader),
        }
    }

    fn to_json(&self) -> Value {
        let scores = self.scores.iter().map(|(dimension, score, source)| {
            json!({ "dimension": dimension, "score": score, "source": source })
        });
        json!({ "id": self.id, "begun_ms": self.begun_ms, "summary": self.about, "reader": self.reader, "scores": Vec::from_iter(scores) })
    }

    /// Lists an interview that only the progress database knows, for example after an import.
    fn from_imported(logged: LoggedInterview) -> Self {
        let mut about =
            scenario::find(&logged.scenario).map_or(logged.scenario, |one| one.title.clone());
        let labels = logged.sources.iter().map(|it| it.label.as_str());
        let labels = Vec::from_iter(labels.filter(|it| !it.is_empty()));
        about.extend((!labels.is_empty()).then(|| format!(": {}", labels.join("; "))));
        // Two sources that scored one dimension are two readers, whose scores must not be mixed.
        let mut scores: Vec<(String, u8, Option<ScoreSource>)> = Vec::new();
        for source in logged.sources.into_iter().rev() {
            if source
                .marks
                .iter()
                .all(|new| scores.iter().all(|it| it.0 != new.0))
            {
                scores.extend(
                    source
                        .marks
                        .into_iter()
                        .map(|(id, score)| (id, score, None)),
                );
            }
        }
        Self {
            begun_ms: logged.begun_ms,
            id: None,
            about,
            scores,
            reader: None,
        }
    }

    /// Returns a dimension's score, and the letter for its source.
    fn find_score(&self, dimension: &str) -> Option<(u8, char)> {
        let (_, score, source) = self.scores.iter().find(|it| it.0 == dimension)?;
        let letter = match source {
            _ if self.reader == Some(InterviewReader::Friend) => 'f',
            Some(ScoreSource::Checked) => 'c',
            Some(ScoreSource::SelfAssessed) => 's',
            Some(ScoreSource::Model) => 'm',
            Some(ScoreSource::Keywords) => 'k',
            None => '?',
        };
        Some((*score, letter))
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
    let mut imported = logged_interviews(&record).map_err(record::database_error)?;
    imported.retain(|held| all.iter().all(|one| one.begun_ms != held.begun_ms));
    all.extend(imported.into_iter().map(ListedInterview::from_imported));
    all.sort_by_key(|one| one.begun_ms);
    if terminal.wants_json() {
        let interviews = Vec::from_iter(all.iter().map(ListedInterview::to_json));
        terminal.print_json(&json!({ "interviews": interviews }))?;
        return Ok(Exit::Done);
    }
    for (_, stored) in Journal::stored(root) {
        if let Err(why) = stored.check_version() {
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
        for line in wrapped(&printable(&one.about), terminal.columns() - 5) {
            writeln!(terminal, "     {line}")?;
        }
    }
    let older: Vec<&str> = older.iter().filter_map(|one| one.id.as_deref()).collect();
    if !older.is_empty() {
        print_side_note(&format!("Earlier: {}.", older.join(", ")), terminal)?;
    }
    if shown.iter().any(|it| !it.scores.is_empty()) {
        print_score_table(shown, terminal)?;
    }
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

fn print_score_table(shown: &[ListedInterview], terminal: &mut Terminal) -> Result<(), Stop> {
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
        let scores = shown.iter().map(|it| it.find_score(&dimension.id));
        let cell = |score: Option<(u8, char)>| {
            score.map_or("   . ".to_owned(), |(score, letter)| {
                format!("{score:>4}{letter}")
            })
        };
        let row: String = scores.clone().map(cell).collect();
        // Keyword matches say nothing about progress, and an imported score has an unknown source.
        let last = scores
            .clone()
            .flatten()
            .rfind(|it| !matches!(it.1, 'k' | '?'));
        let first = scores
            .flatten()
            .find(|it| last.is_some_and(|last| last.1 == it.1));
        let moved = match first.zip(last) {
            Some((first, last)) if first < last => "  up",
            Some((first, last)) if first > last => "  down",
            _ => "",
        };
        writeln!(
            terminal,
            "  {:NAME_COLUMNS$}{}",
            dimension.name,
            (row + moved).trim_end()
        )?;
    }
    print_side_note(LEGEND, terminal)
}

fn print_side_note(text: &str, terminal: &mut Terminal) -> Result<(), Stop> {
    for line in wrapped(text, terminal.columns()) {
        writeln!(terminal, "{ASIDE}{line}{ASIDE:#}")?;
    }
    Ok(())
}
