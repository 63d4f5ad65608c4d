//! Handles the pages' calls about the learner's work, which the terminal shares.
//!
//! The study routes `export` and `import` also come here, because they include files.

use std::path::PathBuf;
use std::sync::Mutex;

use kvorum_course::work::{LearnerWork, WorkError};
use kvorum_labs::Declined;
use kvorum_page_calls::dispatch_call;
use kvorum_quiz::work::WorkItems;
use kvorum_quiz::{Clock as _, Record, SystemClock};
use kvorum_study::quiz::validate_lesson;
use kvorum_study::{ProgressExport, ProgressImportRequest, import_with};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::live::{HttpError, lock_ignoring_poison, malformed_error, unknown_call_error};
use crate::BookError;

#[derive(Deserialize)]
struct WorkReadRequest {
    prefix: String,
}

#[derive(Serialize)]
struct WorkListing {
    items: WorkItems,
    /// Identifies this database.
    home: String,
}

/// Stores `value` if the item is still `expected`. Null stands for no item.
#[derive(Deserialize)]
struct WorkSwapRequest {
    key: String,
    #[serde(default)]
    expected: Value,
    #[serde(default)]
    value: Value,
}

#[derive(Serialize)]
struct WorkSwap {
    is_saved: bool,
    /// The item's value, unless the new one is saved.
    found: Option<Value>,
}

#[derive(Deserialize)]
struct WorkResetRequest {
    /// The lesson to reset, or null for the whole course. It can't be left out.
    #[serde(deserialize_with = "Option::deserialize")]
    lesson: Option<u64>,
}

#[derive(Serialize)]
struct WorkResetReply {
    removed: Option<String>,
    has_code: bool,
    /// The path of the export that was made first.
    backup: String,
}

#[derive(Debug)]
pub(crate) struct ServedWork {
    /// A challenge's check holds the other connection for as long as it runs, and a draft must not wait for that.
    record: Mutex<Record>,
    database: PathBuf,
    folder: PathBuf,
}

fn work_error(error: WorkError) -> Declined {
    match error {
        WorkError::Invalid(_) => Declined::impossible(error),
        _ => Declined::new(Declined::BROKEN, error),
    }
}

impl ServedWork {
    pub(crate) fn open(database: PathBuf, folder: PathBuf) -> Result<Self, BookError> {
        let record = Record::open(&database).map_err(|it| BookError::Record(it.to_string()))?;
        Ok(Self {
            record: Mutex::new(record),
            database: std::path::absolute(&database).unwrap_or(database),
            folder,
        })
    }

    fn with_work<T>(&self, handler: impl FnOnce(&LearnerWork<'_>) -> T) -> T {
        handler(&LearnerWork {
            record: &lock_ignoring_poison(&self.record),
            database: &self.database,
            folder: &self.folder,
        })
    }

    pub(crate) fn handle_call(&self, call: &str, sent: &Value) -> Result<Value, HttpError> {
        self.with_work(|work| {
            dispatch_call!(Work, call, sent, (work), malformed_error)
                .ok_or_else(|| unknown_call_error(call))
        })
    }

    pub(crate) fn export(&self) -> Result<Value, HttpError> {
        self.with_work(|work| {
            let export = work.export().map_err(work_error)?;
            work.record_export(&export);
            Ok(json!(ProgressExport::new(&export.file, &export.left_out)))
        })
    }

    pub(crate) fn import(&self, request: &ProgressImportRequest) -> Result<Value, HttpError> {
        self.with_work(|work| {
            let mut import =
                |answers: &_, imported: &_| work.import(answers, imported).map_err(work_error);
            Ok(json!(import_with(work.record, request, &mut import)?))
        })
    }
}

fn read_items(work: &LearnerWork<'_>, request: &WorkReadRequest) -> Result<WorkListing, Declined> {
    Ok(WorkListing {
        items: work.read(&request.prefix).map_err(work_error)?,
        home: work.database.to_string_lossy().into_owned(),
    })
}

fn swap_item(work: &LearnerWork<'_>, request: &WorkSwapRequest) -> Result<WorkSwap, Declined> {
    let found = work
        .swap(&request.key, &request.expected, &request.value)
        .map_err(work_error)?;
    Ok(WorkSwap {
        is_saved: found.is_none(),
        found,
    })
}

fn reset_work(
    work: &LearnerWork<'_>,
    request: &WorkResetRequest,
) -> Result<WorkResetReply, Declined> {
    let reset = work
        .reset(validate_lesson(request.lesson)?, SystemClock.now_ms())
        .map_err(work_error)?;
    Ok(WorkResetReply {
        removed: reset.removed,
        has_code: reset.has_code,
        backup: reset.backup.to_string_lossy().into_owned(),
    })
}
