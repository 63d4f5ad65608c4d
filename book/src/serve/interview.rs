//! Handles `POST /api/interview/...`, which runs the mock interview in the browser. The journals are shared with `kvorum
//! interview`, so the learner can switch between the two. [`calls`] documents and implements the calls, and this module
//! only loads and stores their data.

use std::path::{Path, PathBuf};
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, Mutex};

use axum::http::StatusCode;
use kvorum_course::interview::calls::{self, JournalChange};
use kvorum_course::interview::journal::{DESIGN, FOLDER, Journal, REPORT};
use kvorum_course::interview::stored::StoredJournal;
use kvorum_course::interview::transcript::Event;
use kvorum_course::interview::{check_design_file_version, is_search_call};
use kvorum_design_check::run_cancelable;
use kvorum_labs::Declined;
use kvorum_quiz::{Clock as _, SystemClock};
use serde_json::Value;

use super::answer::Answers;
use super::live::{HttpError, http_error, lock_ignoring_poison, unavailable_error};

/// The state of the interview API: the directory of saved interviews and the progress database.
#[derive(Debug)]
pub(crate) struct Interviews {
    root: PathBuf,
    answers: Arc<Answers>,
    /// Serializes requests that read or append to an interview's journal.
    turn: Mutex<()>,
}

fn save_failed_error(error: impl std::fmt::Display) -> HttpError {
    unavailable_error(format!("could not save the interview: {error}"))
}

fn canceled_error() -> HttpError {
    http_error(StatusCode::GONE, "the run was canceled")
}

impl Interviews {
    /// Creates the API state. Interviews are stored next to the progress database at `record`.
    pub(crate) fn new(record: &Path, answers: Arc<Answers>) -> Self {
        Self {
            root: record.with_file_name(FOLDER),
            answers,
            turn: Mutex::new(()),
        }
    }

    pub(super) fn handle_call(
        &self,
        name: &str,
        sent: &Value,
        canceled: &Arc<AtomicBool>,
    ) -> Result<Value, HttpError> {
        let turn = calls::needs_journals(name).then(|| lock_ignoring_poison(&self.turn));
        let stored = turn.iter().flat_map(|_| Journal::stored(&self.root));
        let (journals, stored): (Vec<Journal>, Vec<StoredJournal>) = stored.unzip();
        // The interview goes on during a search.
        let _turn = turn.filter(|_| !is_search_call(name, sent));
        let call = || calls::call(name, sent, stored, &|| SystemClock.now_ms());
        let replied = match name {
            // A run can take long. One that is cut short stores nothing.
            "run" => run_cancelable(canceled, call).ok_or_else(canceled_error)?,
            _ => call(),
        };
        let mut replied =
            replied.map_err(|refusal| Declined::new(refusal.status, refusal.message))?;
        if let Some(change) = &replied.change {
            let journal = journals
                .into_iter()
                .find(|journal| journal.id() == change.id);
            self.save_change(journal, change)?;
        }
        if let (Some(id), Some("over")) = (
            replied.body["id"].as_str(),
            replied.body["step"]["kind"].as_str(),
        ) {
            let file = self.root.join(id).join(REPORT);
            replied.body["step"]["file"] = file.display().to_string().into();
        }
        Ok(replied.body)
    }

    /// Stores a change. The scores are saved first, so that the call can be repeated if that fails.
    fn save_change(
        &self,
        journal: Option<Journal>,
        change: &JournalChange,
    ) -> Result<(), HttpError> {
        let journal = journal
            .map_or_else(|| Journal::create(&self.root, &change.id), Ok)
            .map_err(save_failed_error)?;
        if change.entries.is_empty() {
            journal.store_conversion();
            return Ok(());
        }
        check_design_file_version(&journal).map_err(save_failed_error)?;
        if !change.progress.is_empty() {
            self.answers
                .with_database(|record| change.progress.save(record))
                .map_err(save_failed_error)?;
        }
        journal.append(&change.entries).map_err(save_failed_error)?;
        // Keep the design file current, so that the interview can continue in the terminal.
        for entry in &change.entries {
            if let Event::Designed { text } = &entry.event {
                journal.write(DESIGN, text).map_err(save_failed_error)?;
            }
        }
        if let Some(report) = &change.report {
            journal.write(REPORT, report).map_err(save_failed_error)?;
        }
        Ok(())
    }
}
