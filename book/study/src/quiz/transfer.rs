//! Exports, imports and resets progress. An export has the format of `kvorum progress export`.
//!
//! The static site sends the learner's items as `work`, and stores the `changes` in the response. It downloads a reset's backup
//! first, so it sends that export and the reset the same `lesson` and `at_ms`.

use kvorum_course::reset_changes;
use kvorum_labs::Declined;
use kvorum_quiz::StudyStore;
use kvorum_quiz::designs;
use kvorum_quiz::store::{BadExportLine, Imported, ParsedExport};
use kvorum_quiz::work::{
    ExportedWork, ImportedWork, PlannedReset, WorkItems, WorkKey, export_work, merge_log,
    merge_work, removed_versions_row, summarize, take_work,
};
use serde::{Deserialize, Serialize};

use super::overview::load_plan;
use super::whiteboard::design_error;
use super::{StudyContext, store_error, validate_lesson};

/// The maximum size of a file that a page imports, in bytes. It fits about 80,000 answers.
pub const IMPORT_BYTES_MAX: usize = 32 << 20;
/// The maximum number of bad lines to describe. In a file of the wrong kind, every line is bad.
const BAD_LINES_SHOWN_MAX: usize = 20;

const MODULES_NOTE: &str = "This site runs only the solution's own file. It keeps your modules and tests for the next export.";

/// Stores an import's answers and work. Returns the former's counts, and sentences about the latter.
type WorkImporter<'a> =
    &'a mut dyn FnMut(&ParsedExport, &ImportedWork) -> Result<(Imported, Vec<String>), Declined>;

/// Asks for the learner's progress, or for the plan as a calendar file.
#[derive(Deserialize)]
pub struct ExportRequest {
    /// Whether to export the plan as a calendar file, with links to `home`.
    #[serde(default)]
    pub calendar: bool,
    home: Option<String>,
    /// The learner's items, which only the static site sends.
    #[serde(default)]
    work: WorkItems,
    /// The reset that this export is the backup for.
    before_reset: Option<ResetScope>,
}

/// Asks to import the text of an export.
#[derive(Deserialize)]
pub struct ProgressImportRequest {
    text: String,
    /// Whether to import the valid lines of a damaged file.
    #[serde(default)]
    skip_bad: bool,
    /// The learner's items, which only the static site sends.
    #[serde(default)]
    work: WorkItems,
}

#[derive(Deserialize)]
struct ResetScope {
    /// The lesson to reset, or null for the whole course. It can't be left out.
    #[serde(deserialize_with = "Option::deserialize")]
    lesson: Option<u64>,
    at_ms: Option<i64>,
}

#[derive(Deserialize)]
pub(super) struct ResetRequest {
    #[serde(flatten)]
    scope: ResetScope,
    work: WorkItems,
}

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
    request: &ExportRequest,
) -> Result<ExportReply, Declined> {
    if request.calendar {
        let text = load_plan(context)?.to_icalendar(request.home.as_deref());
        return Ok(ExportReply::Calendar { text });
    }
    let undoes = match &request.before_reset {
        Some(reset) => plan_reset(context, reset)?.resets,
        None => Vec::new(),
    };
    let export =
        export_work(context.store, &request.work, Vec::new(), &undoes).map_err(store_error)?;
    let mut reply = ProgressExport::new(&export, &[]);
    reply.changes = Some(export.versions);
    Ok(ExportReply::Progress(reply))
}

fn plan_reset(context: &StudyContext<'_>, scope: &ResetScope) -> Result<PlannedReset, Declined> {
    let at_ms = scope.at_ms.unwrap_or(context.now_ms);
    PlannedReset::new(context.store, validate_lesson(scope.lesson)?, at_ms).map_err(store_error)
}

pub(super) fn reset_progress(
    context: &StudyContext<'_>,
    request: &ResetRequest,
) -> Result<ResetReply, Declined> {
    let (items, lesson) = (&request.work, validate_lesson(request.scope.lesson)?);
    let planned = plan_reset(context, &request.scope)?;
    planned.apply(context.store).map_err(store_error)?;
    let mut changes = reset_changes(items, lesson);
    let removed = summarize(items.iter().filter(|it| changes.contains_key(it.0)));
    changes.extend(removed_versions_row(items, &changes, &planned.resets));
    Ok(ResetReply { removed, changes })
}

pub(super) fn import_progress(
    context: &StudyContext<'_>,
    request: &ProgressImportRequest,
) -> Result<ProgressImportReply, Declined> {
    let store = context.store;
    let mut changes = WorkItems::new();
    let mut import = |answers: &ParsedExport, work: &ImportedWork| {
        let (imported, designs) = merge_log(store, answers).map_err(store_error)?;
        let (merged, mut notes) = merge_work(&request.work, work, designs).finish();
        let is_module = |key: &String| matches!(WorkKey::parse(key), Some(WorkKey::Module(_)));
        notes.extend(
            merged
                .keys()
                .any(is_module)
                .then(|| MODULES_NOTE.to_owned()),
        );
        changes = merged;
        Ok((imported, notes))
    };
    let mut report = import_with(store, request, &mut import)?;
    report.changes = Some(changes);
    Ok(report)
}

/// Imports all lines or none, like the command. With `skip_bad`, it imports the valid lines of a damaged file.
///
/// # Errors
/// Returns [`Declined`] if the request is invalid or a write fails.
pub fn import_with(
    store: &dyn StudyStore,
    request: &ProgressImportRequest,
    import_work: WorkImporter<'_>,
) -> Result<ProgressImportReply, Declined> {
    let text = &request.text;
    if text.len() > IMPORT_BYTES_MAX {
        let message = format!(
            "the file is larger than {} MB; delete its first line, split it, and import each part",
            IMPORT_BYTES_MAX >> 20
        );
        return Err(Declined::new(Declined::TOO_LARGE, message));
    }
    let mut export = ParsedExport::parse(text);
    if export.is_blank() {
        let message =
            "this file is empty, so there is nothing to import; choose a file that Kvorum exported";
        return Err(Declined::impossible(message));
    }
    let work = take_work(&mut export);
    let bad = export.bad_lines();
    let is_imported = request.skip_bad || bad.is_empty();
    let before = designs::list(store).map_err(design_error)?;
    let (imported, notes) = match is_imported {
        true => import_work(&export, &work)?,
        false => Default::default(),
    };
    let after = designs::list(store).map_err(design_error)?;
    Ok(ProgressImportReply {
        imported,
        notes,
        is_cut: work.is_cut,
        designs: designs::changed_count(&before, &after),
        is_imported,
        bad_count: bad.len(),
        bad: bad[..bad.len().min(BAD_LINES_SHOWN_MAX)].to_vec(),
        changes: None,
    })
}
