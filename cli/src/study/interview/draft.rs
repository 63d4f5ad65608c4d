//! The file in which a candidate writes one answer. Each answer has its own, and none is ever deleted, so the text
//! survives a crash, an editor that saves late, and an answer that is too long to record.

use std::path::PathBuf;

use kvorum::live::read_text;
use kvorum_course::interview::journal::Journal;
use kvorum_course::interview::session::Session;
use kvorum_course::interview::transcript::Event;
use kvorum_quiz::work::{read_rows, update_rows};
use kvorum_quiz::{Record, RecordError};
use serde_json::Value;

use crate::console::terminal::{COLUMNS_MAX, wrapped};
use crate::exit::Stop;
use crate::files::write_file;
use crate::study::record::database_error;

/// The maximum size of a draft, in bytes.
const DRAFT_BYTES_MAX: usize = 16 << 20;
const INSTRUCTION: &str = "Write your answer below. Only these first lines are left out.";

/// The draft of the answer to the open question.
pub(super) struct AnswerDraft {
    pub(super) path: PathBuf,
    /// The lines that Kvorum puts above the answer.
    heading: Vec<String>,
}

fn unsent_key(journal: &Journal) -> String {
    format!("interview/draft/{}/answer", journal.id())
}

/// Returns what the candidate typed in the browser without sending it.
pub(super) fn unsent_answer(record: &Record, journal: &Journal) -> Option<String> {
    let key = unsent_key(journal);
    Some(
        read_rows(record, &key)
            .ok()?
            .get(&key)?
            .as_str()?
            .to_owned(),
    )
}

impl AnswerDraft {
    /// Finds the draft, and creates its file if there is none.
    pub(super) fn open_or_create(
        journal: &Journal,
        session: &Session,
        question: &str,
    ) -> Result<Self, Stop> {
        let turns = session.transcript.entries.iter().filter(|entry| {
            matches!(
                entry.event,
                Event::Asked { .. } | Event::Said { .. } | Event::Inquired { .. }
            )
        });
        let mut lines = wrapped(question, COLUMNS_MAX - 4);
        lines.push(INSTRUCTION.to_owned());
        let draft = Self {
            path: journal.path(&format!("answer-{}.txt", turns.count())),
            heading: lines.iter().map(|line| format!("# {line}")).collect(),
        };
        if !draft.path.exists() {
            draft.write("")?;
        }
        Ok(draft)
    }

    /// Returns everything but the heading. A line of the heading that the candidate has changed is kept.
    pub(super) fn read(&self) -> Result<String, Stop> {
        let text = read_text(&self.path, DRAFT_BYTES_MAX);
        let text =
            text.map_err(|error| Stop::Environment(format!("{}: {error}", self.path.display())))?;
        let mut lines = Vec::from_iter(text.lines());
        for own in &self.heading {
            if let Some(at) = lines.iter().position(|line| line.trim() == own) {
                lines.remove(at);
            }
        }
        Ok(lines.join("\n").trim().to_owned())
    }

    /// Puts `text` in front of what the draft already holds.
    pub(super) fn prepend(&self, text: &str) -> Result<(), Stop> {
        match text {
            "" => Ok(()),
            _ => self.write(&format!("{text}\n{}\n", self.read()?)),
        }
    }

    /// Moves the browser's unsent answer into this file.
    pub(super) fn take_unsent(&self, record: &Record, journal: &Journal) -> Result<(), Stop> {
        let Some(text) = unsent_answer(record, journal) else {
            return Ok(());
        };
        self.prepend(&text)?;
        update_rows::<RecordError>(record, || Ok([(unsent_key(journal), Value::Null)].into()))
            .map_err(database_error)
    }

    fn write(&self, text: &str) -> Result<(), Stop> {
        write_file(
            &self.path,
            &format!("{}\n\n{text}", self.heading.join("\n")),
        )
    }
}
