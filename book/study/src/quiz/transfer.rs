//! Exports, imports and resets progress. An export has the format of `kvorum progress export`.
//!
//! The static site sends the learner's items as `work`, and stores the `changes` in the response. It downloads a reset's backup
//! first, so it sends that export and the reset the same `lesson` and `at_ms`.

use kvorum_lessons::internal::reset_changes;
use kvorum_quiz::StudyStore;
use kvorum_quiz::internal::designs;
use kvorum_quiz::internal::work::{
    ExportedWork, ImportedWork, PlannedReset, WorkItems, WorkKey, export_work, merge_work,
    removed_versions_row, summarize, take_work,
};
use kvorum_quiz::store::{BadExportLine, Imported, ParsedExport};
use kvorum_stage::{Declined, read};
use serde::Serialize;
use serde_json::Value;

use super::overview::load_plan;
use super::whiteboard::design_error;
use super::{StudyContext, store_error, validate_lesson};
use crate::malformed;

/// The maximum size of a file that a page imports, in bytes. It fits about 80,000 answers.
pub const IMPORT_BYTES_MAX: usize = 32 << 20;
/// The maximum number of bad lines to describe. In a file of the wrong kind, every line is bad.
const BAD_LINES_SHOWN_MAX: usize = 20;

const MODULES_NOTE: &str = "This site runs only the solution's own file. It keeps your modules and tests for the next export.";

/// Stores an import's answers and work. Returns the former's counts, and sentences about the latter.
type WorkImporter<'a> =
    &'a mut dyn FnMut(&ParsedExport, &ImportedWork) -> Result<(Imported, Vec<String>), Declined>;

#[derive(Serialize)]
#[serde(untagged)]
pub(super) enum ExportReply {
    Progress(ProgressExport),
    Calendar { text: String },
}

/// The text of `kvorum progress export`.
#[derive(Serialize)]
pub struct ProgressExport {
    text: String,
    lines: usize,
    /// The counts of the work in it.
    summary: Option<String>,
    /// The reasons for any work that it lacks.
    omitted: Vec<String>,
    /// The names of the learner's things that an export can't have.
    left_out: Vec<String>,
    /// The items that the static site has to store.
    #[serde(skip_serializing_if = "Option::is_none")]
    changes: Option<WorkItems>,
}

#[derive(Serialize)]
pub struct ProgressImportReply {
    #[serde(flatten)]
    imported: Imported,
    /// Sentences about the learner's work.
    notes: Vec<String>,
    is_cut: bool,
    /// The number of designs that changed.
    designs: usize,
    is_imported: bool,
    /// The number of lines that can't be imported, and the first of them.
    bad_count: usize,
    bad: Vec<BadExportLine>,
    /// The items that the static site has to store.
    #[serde(skip_serializing_if = "Option::is_none")]
    changes: Option<WorkItems>,
}

#[derive(Serialize)]
pub(super) struct ResetReply {
    removed: Option<String>,
    /// The items that the static site has to store.
    changes: WorkItems,
}

impl ProgressExport {
    /// Describes an export.
    #[must_use]
    pub fn new(export: &ExportedWork, left_out: &[String]) -> Self {
        Self {
            text: export.text.clone(),
            lines: export.text.lines().count(),
            summary: export.summary.clone(),
            omitted: export.omitted.clone(),
            left_out: left_out.to_vec(),
            changes: None,
        }
    }
}

pub(super) fn export_progress(
    context: &StudyContext<'_>,
    sent: &Value,
) -> Result<ExportReply, Declined> {
    if sent["calendar"] == true {
        let text = load_plan(context)?.to_icalendar(sent["home"].as_str());
        return Ok(ExportReply::Calendar { text });
    }
    let items = read::<Option<WorkItems>>(&sent["work"])?.unwrap_or_default();
    let undoes = match sent.get("before_reset") {
        Some(reset) => plan_reset(context, reset)?.resets,
        None => Vec::new(),
    };
    let export = export_work(context.store, &items, Vec::new(), &undoes).map_err(store_error)?;
    let mut reply = ProgressExport::new(&export, &[]);
    reply.changes = Some(export.versions);
    Ok(ExportReply::Progress(reply))
}

/// Returns the lesson that a reset names, or `None` for the whole course.
///
/// # Errors
/// Returns [`Declined`] if the request says neither.
pub fn lesson_to_reset(sent: &Value) -> Result<Option<u8>, Declined> {
    let advice = "send the `lesson` to reset, or null for the whole course";
    let lesson = sent.get("lesson");
    validate_lesson(read(lesson.ok_or_else(|| malformed(advice))?)?)
}

fn plan_reset(context: &StudyContext<'_>, sent: &Value) -> Result<PlannedReset, Declined> {
    let at_ms = read::<Option<i64>>(&sent["at_ms"])?.unwrap_or(context.now_ms);
    PlannedReset::new(context.store, lesson_to_reset(sent)?, at_ms).map_err(store_error)
}

pub(super) fn reset_progress(
    context: &StudyContext<'_>,
    sent: &Value,
) -> Result<ResetReply, Declined> {
    let (items, lesson): (WorkItems, _) = (read(&sent["work"])?, lesson_to_reset(sent)?);
    let planned = plan_reset(context, sent)?;
    planned.apply(context.store).map_err(store_error)?;
    let mut changes = reset_changes(&items, lesson);
    let removed = summarize(items.iter().filter(|it| changes.contains_key(it.0)));
    changes.extend(removed_versions_row(&items, &changes, &planned.resets));
    Ok(ResetReply { removed, changes })
}

pub(super) fn import_progress(
    context: &StudyContext<'_>,
    sent: &Value,
) -> Result<ProgressImportReply, Declined> {
    let store = context.store;
    let Some(items) = read::<Option<WorkItems>>(&sent["work"])? else {
        return import_with(store, sent, None);
    };
    let mut changes = WorkItems::new();
    let mut import = |answers: &ParsedExport, work: &ImportedWork| {
        let imported = store.merge(answers).map_err(store_error)?;
        let mut merge = merge_work(&items, work);
        changes = merge.changes;
        let is_module = |key: &String| matches!(WorkKey::parse(key), Some(WorkKey::Module(_)));
        merge.notes.extend(
            changes
                .keys()
                .any(is_module)
                .then(|| MODULES_NOTE.to_owned()),
        );
        Ok((imported, merge.notes))
    };
    let mut report = import_with(store, sent, Some(&mut import))?;
    report.changes = Some(changes);
    Ok(report)
}

/// Imports all lines or none, like the command. With `skip_bad`, it imports the valid lines of a damaged file. Without
/// `import_work`, the work stays unopened in the answer log, so the next export still has it.
///
/// # Errors
/// Returns [`Declined`] if the request is invalid or a write fails.
pub fn import_with(
    store: &dyn StudyStore,
    sent: &Value,
    import_work: Option<WorkImporter<'_>>,
) -> Result<ProgressImportReply, Declined> {
    let Some(text) = sent["text"].as_str() else {
        return Err(malformed(r#"send {"text": "..."}"#));
    };
    if text.len() > IMPORT_BYTES_MAX {
        let message = format!(
            "the file is larger than {} MB; delete its first line, split it, and import each part",
            IMPORT_BYTES_MAX >> 20
        );
        return Err(Declined::new(Declined::TOO_LARGE, message));
    }
    let mut export = ParsedExport::parse(text);
    let work = import_work.map(|import| (import, take_work(&mut export)));
    let is_cut = work.as_ref().is_some_and(|it| it.1.is_cut);
    let bad = export.bad_lines();
    let is_imported = read::<Option<bool>>(&sent["skip_bad"])? == Some(true) || bad.is_empty();
    let before = designs::list(store).map_err(design_error)?;
    let (imported, notes) = match work {
        _ if !is_imported => Default::default(),
        Some((import, work)) => import(&export, &work)?,
        None => (store.merge(&export).map_err(store_error)?, Vec::new()),
    };
    let after = designs::list(store).map_err(design_error)?;
    Ok(ProgressImportReply {
        imported,
        notes,
        is_cut,
        designs: designs::changed_count(&before, &after),
        is_imported,
        bad_count: bad.len(),
        bad: bad[..bad.len().min(BAD_LINES_SHOWN_MAX)].to_vec(),
        changes: None,
    })
}
