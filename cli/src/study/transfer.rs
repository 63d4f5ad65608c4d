//! `kvorum progress export`, `import` and `reset`.

use std::fs::OpenOptions;
use std::io::{self, BufRead, BufReader, Write as _};
use std::path::Path;

use kvorum_course::exercise::Workshop;
use kvorum_course::work::{WorkError, WorkExport};
use kvorum_quiz::designs;
use kvorum_quiz::work::{parse_export, take_work};
use kvorum_quiz::{Clock as _, Record, RecordError, SystemClock};

use crate::console::numbers::count_with_noun;
use crate::console::shell::ShellSyntax;
use crate::console::terminal::{Terminal, printable, printable_path};
use crate::exit::{Exit, Stop};
use crate::files::{Existing, STANDARD, unwritable_file_error, write_atomically};
use crate::study::exercise::working_directory;
use crate::study::record::{self, with_work};

/// Exports everything. An incomplete export is still written, but the command then fails.
pub(super) fn export_progress(
    file: Option<&Path>,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    let record = Record::open_to_read(&record::path(db)?).map_err(record::database_error)?;
    let export = with_work(&record, db, |work| work.export())?;
    // Code can exist before the first result creates the database.
    if let Err(missing) = record::existing_path(db) {
        if export.file.summary.is_none() {
            return Err(missing);
        }
        terminal.note(&format!("the export has no answers, because {missing}"));
    }
    drop(record);
    if !export.file.versions.is_empty()
        && let Ok(writable) = Record::open(&record::path(db)?)
    {
        with_work(&writable, db, |work| {
            work.record_export(&export);
            Ok(())
        })?;
    }
    let left_out = (!export.left_out.is_empty()).then(|| export.left_out.join("; "));
    match file.filter(|file| *file != Path::new(STANDARD)) {
        Some(file) => {
            write_export(file, &export, terminal)?;
            if let Some(names) = left_out {
                terminal.print_prose(&format!("It leaves out {}.", printable(&names)))?;
            }
        }
        None => {
            terminal.write_all(export.file.text.as_bytes())?;
            if let Some(names) = left_out {
                terminal.note(&format!("the export leaves out {names}"));
            }
        }
    }
    terminal.flush()?;
    for reason in &export.file.omitted {
        terminal.note(&format!("the export is incomplete: {reason}"));
    }
    Ok(Exit::from_check(export.file.omitted.is_empty()))
}

fn write_export(file: &Path, export: &WorkExport, terminal: &mut Terminal) -> Result<(), Stop> {
    let text = &export.file.text;
    // Never overwrite the file, because an earlier export may be the only remaining copy of the learner's progress.
    write_atomically(file, Existing::Kept, |out| {
        let written = out.write_all(text.as_bytes());
        written.map_err(|error| unwritable_file_error(file, &error))
    })?;
    let lines = count_with_noun(text.lines().count(), "line");
    let name = file.display().to_string();
    writeln!(terminal, "{lines} written to {}", printable(&name))?;
    if let Some(summary) = &export.file.summary {
        terminal.print_prose(&format!(
            "Besides your answers and saved designs, it has {summary}."
        ))?;
    }
    let is_whole = export.file.omitted.is_empty();
    if is_whole && !export.has_exercises {
        terminal
            .print_prose("It has no code, because there is no kvorum-exercises folder here.")?;
    }
    if is_whole && !export.has_interviews {
        terminal.print_prose(
            "It has no interviews, because there is no interviews folder next to the progress database.",
        )?;
    }
    Ok(())
}

pub(super) fn import_progress(
    file: &Path,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    let mut input: Box<dyn BufRead> = match file == Path::new(STANDARD) {
        true => Box::new(io::stdin().lock()),
        false => {
            let refused = |error| Stop::Usage(format!("cannot read {}: {error}", file.display()));
            let opened = OpenOptions::new().read(true).open(file);
            Box::new(BufReader::new(opened.map_err(refused)?))
        }
    };
    let begin = input.fill_buf();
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
    let rejected = |error| match error {
        RecordError::Transfer { .. } => Stop::Usage(format!("{}: {error}", file.display())),
        other => record::database_error(other),
    };
    let mut export = parse_export(&record, &mut input).map_err(rejected)?;
    if export.is_blank() {
        let file = file.display();
        return Err(Stop::Usage(format!(
            "{file} is empty, so there is nothing to import"
        )));
    }
    let work = take_work(&mut export);
    if let Some(bad) = export.bad_lines().first() {
        let (path, what) = (record.path().to_owned(), bad.error.clone());
        return Err(rejected(RecordError::Transfer { path, what }));
    }
    let (imported, notes) = match with_work(&record, db, |it| Ok(it.import(&export, &work)))? {
        Ok(done) => done,
        Err(WorkError::Database(error)) => return Err(rejected(error)),
        Err(error) => return Err(Stop::Environment(error.to_string())),
    };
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
        text.push_str(", plus changes to your plan or your path");
    }
    writeln!(terminal, "{text}.")?;
    if imported.still_reset > 0 {
        terminal.print_prose(&format!(
            "The file also has {} that you reset on this computer, and a reset answer doesn't count. To undo a reset, \
             import the backup that it saved, from the backups folder next to {}.",
            count_with_noun(imported.still_reset, "answer"),
            printable_path(record.path())
        ))?;
    }
    for lesson in imported.restored {
        writeln!(
            terminal,
            "The reset of lesson {lesson} is undone, and its earlier answers count again."
        )?;
    }
    for note in notes {
        terminal.print_prose(&printable(&note))?;
    }
    let here = working_directory()?;
    if !work.is_empty()
        && let Ok(workshop) = Workshop::discover(&here, 0)
        && workshop.root().parent() != Some(&here)
        && workshop.root().exists()
    {
        terminal.print_prose(&format!(
            "Your code is in {}, the nearest folder of exercises.",
            printable_path(workshop.root())
        ))?;
    }
    Ok(Exit::Done)
}

/// Resets one lesson, or the whole course.
pub(super) fn reset_progress(
    lesson: Option<u8>,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    record::existing_path(db)?;
    let record = record::open(db, terminal)?;
    let reset = with_work(&record, db, |work| work.reset(lesson, SystemClock.now_ms()))?;
    let answers = count_with_noun(reset.answers, "answer");
    match lesson {
        Some(lesson) => writeln!(
            terminal,
            "Lesson {lesson} was reset. The database keeps its {answers}, but your progress in this lesson starts over."
        )?,
        None => terminal.print_prose(&format!(
            "The course was reset. The database keeps its {answers}, but your progress starts over."
        ))?,
    }
    if let Some(removed) = reset.removed {
        terminal.print_prose(&format!("The reset removed {removed}."))?;
    }
    if reset.has_code {
        terminal.suggest_command(
            "Your code files are unchanged. To restart one: ",
            "kvorum exercise reset",
        )?;
    }
    let quote_path = |path: &Path| {
        ShellSyntax::current()
            .quote_argument(&path.to_string_lossy())
            .into_owned()
    };
    let database = db.map_or(String::new(), |it| format!(" --db {}", quote_path(it)));
    terminal.suggest_command(
        "To undo the reset: ",
        &format!(
            "kvorum{database} progress import {}",
            quote_path(&reset.backup)
        ),
    )?;
    Ok(Exit::Done)
}
