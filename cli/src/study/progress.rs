//! `kvorum progress`: shows, exports, imports or resets the learner's progress.

use std::fs::OpenOptions;
use std::io::{self, BufRead, BufReader, BufWriter, Write as _};
use std::path::Path;

use kvorum_quiz::internal::designs;
use kvorum_quiz::record::{Imported, Reset};
use kvorum_quiz::{Clock as _, Progress, RecordError, SystemClock, render_report};

use crate::args::{ProgressAction, ProgressOperation, ProgressOptions};
use crate::console::name::with_program_name;
use crate::console::numbers::count_with_noun;
use crate::console::terminal::{Terminal, printable};
use crate::exit::{Exit, Stop};
use crate::files::{Existing, STANDARD, unwritable_file_error, write_atomically};
use crate::study::exercise::available_exercises;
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
        Some(ProgressOperation::Answers(action)) => match action {
            ProgressAction::Export { file } => export_progress(file.as_deref(), db, terminal),
            ProgressAction::Import { file } => import_progress(file, db, terminal),
            ProgressAction::Reset { lesson } => reset_lesson(*lesson, db, terminal),
        },
    }
}

fn show_progress(json: bool, db: Option<&Path>, terminal: &mut Terminal) -> Result<Exit, Stop> {
    let record = record::open_to_read(db, terminal)?;
    let bank = record::bank()?;
    let now_ms = SystemClock.now_ms();
    let offers = available_exercises(db, terminal)?;
    let progress =
        Progress::with_offers(&record, &bank, now_ms, &offers).map_err(record::quiz_error)?;
    if json {
        writeln!(terminal, "{}", serde_json::json!(progress))?;
    } else {
        let (columns, colour) = (terminal.columns(), terminal.is_coloured());
        let text = render_report(&progress, now_ms, columns, colour);
        write!(terminal, "{}", with_program_name(&text))?;
    }
    Ok(Exit::Done)
}

fn export_progress(
    file: Option<&Path>,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    record::existing_path(db)?;
    let record = record::open_to_read(db, terminal)?;
    let Some(file) = file.filter(|file| *file != Path::new(STANDARD)) else {
        let mut out = BufWriter::new(&mut *terminal);
        let lines = record.export(&mut out);
        lines.map_err(|error| match error {
            RecordError::NotExported(error) => Stop::from(error),
            other => record::database_error(other),
        })?;
        return Ok(Exit::Done);
    };
    // Never overwrite the file, because an earlier export may be the only remaining copy of the learner's progress.
    let lines = write_atomically(file, Existing::Kept, |out| {
        let lines = record.export(&mut BufWriter::new(out));
        lines.map_err(|error| match error {
            RecordError::NotExported(error) => unwritable_file_error(file, &error),
            other => record::database_error(other),
        })
    })?;
    let lines = count_with_noun(lines, "line");
    let name = file.display().to_string();
    writeln!(terminal, "{lines} written to {}", printable(&name))?;
    Ok(Exit::Done)
}

fn import_progress(file: &Path, db: Option<&Path>, terminal: &mut Terminal) -> Result<Exit, Stop> {
    let mut input: Box<dyn BufRead> = match file == Path::new(STANDARD) {
        true => Box::new(io::stdin().lock()),
        false => {
            let refused = |error| Stop::Usage(format!("cannot read {}: {error}", file.display()));
            let opened = OpenOptions::new().read(true).open(file);
            Box::new(BufReader::new(opened.map_err(refused)?))
        }
    };
    let begin = input.fill_buf();
    let has_entries = begin.as_ref().is_ok_and(|begin| begin.contains(&b'{'));
    if begin.is_ok_and(|begin| begin.starts_with(b"SQLite format 3")) {
        let file = file.display();
        return Err(Stop::Usage(format!(
            "{file} is a progress database, not an export; export it first: kvorum --db {file} progress export \
             NEW_FILE"
        )));
    }
    let record = record::open(db, terminal)?;
    let list_designs =
        || designs::list(&record).map_err(|error| Stop::Environment(error.to_string()));
    let designs_before = list_designs()?;
    let imported = record.import(&mut input).map_err(|error| match error {
        RecordError::Transfer { .. } => Stop::Usage(format!("{}: {error}", file.display())),
        other => record::database_error(other),
    })?;
    if imported == Imported::default() && !has_entries {
        let file = file.display();
        return Err(Stop::Usage(format!(
            "{file} is empty, so there is nothing to import"
        )));
    }
    let taken = count_with_noun(imported.answers, "answer");
    let mut text = format!("{taken} imported");
    if imported.known > 0 {
        text.push_str(&format!(", {} already present", imported.known));
    }
    let drawn = designs::changed_count(&designs_before, &list_designs()?);
    if drawn > 0 {
        text.push_str(&format!(", plus {}", count_with_noun(drawn, "design")));
    }
    if imported.marks > 0 {
        text.push_str(&format!(", plus {} plan or reset entries", imported.marks));
    }
    writeln!(terminal, "{text}.")?;
    for lesson in imported.restored {
        writeln!(
            terminal,
            "Lesson {lesson} was reset after this export. Its earlier answers now count again."
        )?;
    }
    Ok(Exit::Done)
}

fn reset_lesson(lesson: u8, db: Option<&Path>, terminal: &mut Terminal) -> Result<Exit, Stop> {
    record::existing_path(db)?;
    let mut record = record::open(db, terminal)?;
    let at_ms = SystemClock.now_ms();
    let counted_answers = record
        .reset_lesson(Reset { at_ms, lesson })
        .map_err(record::database_error)?;
    let answers = count_with_noun(counted_answers, "answer");
    writeln!(
        terminal,
        "Lesson {lesson} was reset. The database keeps its {answers}, but your progress in this lesson starts over."
    )?;
    Ok(Exit::Done)
}
