//! `kvorum progress`: shows, exports, imports or resets the learner's progress.

use std::io::Write as _;
use std::path::Path;

use kvorum_quiz::path::{ProgressReport, units};
use kvorum_quiz::path_plan::PathPlan;
use kvorum_quiz::{Clock as _, SystemClock, render_progress};
use serde_json::json;

use crate::args::{ProgressArgs, ProgressOperation};
use crate::console::name::with_program_name;
use crate::console::terminal::Terminal;
use crate::exit::{Exit, Stop};
use crate::study::exercise::available_exercises;
use crate::study::transfer::{export_progress, import_progress, reset_progress};
use crate::study::{maintenance, record};

/// Prints the learner's progress as text or JSON, or runs a subcommand.
///
/// # Errors
/// Returns [`Stop::Environment`] if the progress database can't be used, and [`Stop::Usage`] if the file to import is
/// invalid.
pub(crate) fn run_progress(
    args: &ProgressArgs,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    match &args.action {
        None => show_progress(args.json, db, terminal),
        Some(ProgressOperation::Check { json }) => maintenance::check_database(*json, db, terminal),
        Some(ProgressOperation::Rebuild) => maintenance::rebuild_database(db, terminal),
        Some(ProgressOperation::Export { file }) => export_progress(file.as_deref(), db, terminal),
        Some(ProgressOperation::Import { file }) => import_progress(file, db, terminal),
        Some(ProgressOperation::Reset { lesson, .. }) => reset_progress(*lesson, db, terminal),
    }
}

fn show_progress(json: bool, db: Option<&Path>, terminal: &mut Terminal) -> Result<Exit, Stop> {
    let record = record::open_to_read(db, terminal)?;
    let bank = record::bank()?;
    let now_ms = SystemClock.now_ms();
    if json {
        let offers = available_exercises(db, terminal)?;
        let plan = PathPlan::load(&record, &bank, now_ms, &offers).map_err(record::quiz_error)?;
        let report =
            ProgressReport::load(&record, &bank, now_ms).map_err(record::database_error)?;
        let path = &report.path;
        let rows = units().iter().map(|unit| {
            json!({
                "id": unit.id,
                "lesson": unit.lesson,
                "title": unit.title,
                "status": path.status(unit),
                "is_learned": path.is_learned(unit),
                "is_done": path.is_done(unit),
            })
        });
        let report = json!({
            "learned": report.figure.learned,
            "can_say": report.figure.can_say,
            "answer_count": report.figure.answers,
            "ready": path.ready_count(),
            "due": report.figure.due,
            "unit_count": units().len(),
            "units": Vec::from_iter(rows),
            "lessons": report.lessons,
            "trend": report.history,
            "weak": report.weak,
            "calibration": record.calibration().map_err(record::database_error)?,
            "plan": record.plan().map_err(record::database_error)?,
            "next": plan.next_step(),
        });
        writeln!(terminal, "{report}")?;
    } else {
        let (columns, colour) = (terminal.columns(), terminal.is_coloured());
        let text = render_progress(&record, &bank, now_ms, columns, colour);
        let text = text.map_err(record::quiz_error)?;
        write!(terminal, "{}", with_program_name(&text))?;
    }
    Ok(Exit::Done)
}
