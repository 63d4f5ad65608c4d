//! The requests whose handlers read the JSON themselves. The pages' types are generated from these.
#![expect(dead_code, reason = "these types only describe requests")]

use kvorum_quiz::internal::work::WorkItems;

/// The settings to change.
pub(super) struct PlanRequest {
    /// The interview's date. Null clears it.
    date: Option<String>,
    minutes: Option<u32>,
    /// `mid`, `senior` or `staff`.
    level: Option<String>,
    short: Option<bool>,
    coding_round: Option<bool>,
    project: Option<bool>,
    staff_level: Option<bool>,
    /// The ID of a task to put off until tomorrow.
    put_off: Option<String>,
}

/// What to mark as read.
pub(super) struct ReadMarkRequest {
    lesson: Option<u8>,
    /// `overview`, `sheet`, `essentials`, `model-answer` or `deep-dive`. Without it, the whole lesson is marked.
    task: Option<String>,
    /// The deep dive's name.
    section: Option<String>,
}

pub(super) struct ExportRequest {
    /// Whether to export the plan as a calendar file, with links to `home`.
    calendar: Option<bool>,
    home: Option<String>,
    /// The learner's items, which only the static site sends.
    work: Option<WorkItems>,
    /// The reset that this export is the backup for.
    before_reset: Option<ResetRequest>,
}

pub(super) struct ProgressImportRequest {
    text: String,
    /// Whether to import the valid lines of a damaged file.
    skip_bad: Option<bool>,
    /// The learner's items, which only the static site sends.
    work: Option<WorkItems>,
}

pub(super) struct ResetRequest {
    /// The lesson to reset. It must be null to reset the whole course.
    lesson: Option<u8>,
    at_ms: Option<i64>,
    work: Option<WorkItems>,
}
