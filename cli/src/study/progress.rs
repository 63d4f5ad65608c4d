//! `kvorum progress`: shows, exports, imports or resets the learner's progress.

use std::io::Write as _;
use std::path::Path;

use kvorum_quiz::internal::path::{PathProgress, UnitState, units};
use kvorum_quiz::{Clock as _, Progress, SystemClock, render_progress};
use serde_json::json;

use crate::args::{ProgressOperation, ProgressOptions};
use crate::console::name::with_program_name;
use crate::console::terminal::Terminal;
use crate::exit::{Exit, Stop};
use crate::study::exercise::available_exercises;
use crate::study::transfer::{export_progress, import_progress, reset_progress};
use crate::study::{maintenance, record};

pub use crate::compat::commands::progress;

/// Prints the learner's progress as text or JSON, or runs a subcommand.
///
/// # Errors
/// Returns [`Stop::Environment`] if the progress database can't be used, and [`Stop::Usage`] if the file to import is
/// invalid.
pub(crate) fn run_progress(
    args: &ProgressOptions,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    match &args.action {
        None => show_progress(args.json, db, terminal),
        Some(ProgressOperation::Database(operation)) => {
            maintenance::maintain_database(operation, db, terminal)
        }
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
        let released = Progress::with_offers(&record, &bank, now_ms, &offers);
        let mut report = json!(released.map_err(record::quiz_error)?);
        let path = PathProgress::load(&record, &bank, now_ms).map_err(record::database_error)?;
        report["learned"] = json!(path.learned_count());
        report["ready"] = json!(path.ready_count());
        report["unit_count"] = json!(units().len());
        let rows = units().iter().map(|unit| {
            json!({
                "id": unit.id,
                "lesson": unit.lesson,
                "title": unit.title,
                "status": path.status(unit),
                "is_learned": path.state(unit) == UnitState::Learned,
                "is_done": path.is_done(unit),
            })
        });
        report["units"] = rows.collect();
        writeln!(terminal, "{report}")?;
    } else {
        let (columns, colour) = (terminal.columns(), terminal.is_coloured());
        let text = render_progress(&record, &bank, now_ms, columns, colour);
        let text = text.map_err(record::quiz_error)?;
        write!(terminal, "{}", with_program_name(&text))?;
    }
    Ok(Exit::Done)
}
