//! Runs the searches behind provisional passes on another thread, and tells the learner their outcomes. The progress
//! database has the unfinished ones, so a later command continues them.

use std::io::Write as _;
use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};

use kvorum_challenges::OpenSearch;
use kvorum_quiz::{Record, RecordError};

use super::report;
use crate::console::terminal::{ASIDE, BAD, Terminal};
use crate::exit::Stop;
use crate::study::record::{self, database_error};

/// One thread searches at a time, and at most one more waits for its turn.
static TURN: Mutex<()> = Mutex::new(());
static IS_WAITING: AtomicBool = AtomicBool::new(false);
/// The sentences about confirmed passes and failed writes that are still to be printed.
static NOTES: Mutex<Vec<String>> = Mutex::new(Vec::new());
static HAS_NEWS: AtomicBool = AtomicBool::new(false);

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

fn load(path: &Path) -> Result<Vec<OpenSearch>, RecordError> {
    OpenSearch::load_all(&Record::open_to_read(path)?)
}

fn search_all(path: &Path) -> Result<(), RecordError> {
    for search in load(path)?.iter().filter(|it| it.is_running()) {
        let unmet = search.find_unmet();
        search.finish(&Record::open(path)?, unmet.as_ref())?;
        let title = search.title;
        lock(&NOTES).extend(unmet.is_none().then(|| {
            format!("The search found no counterexample to your store for \"{title}\", so your pass counts.")
        }));
        HAS_NEWS.store(true, Ordering::Release);
    }
    Ok(())
}

/// Continues the unfinished searches in the background, and returns the refutations that the learner hasn't seen.
pub(crate) fn resume(db: Option<&Path>) -> Result<Vec<OpenSearch>, Stop> {
    let path = record::path(db)?;
    let mut all = load(&path).map_err(database_error)?;
    if all.iter().any(OpenSearch::is_running) && !IS_WAITING.swap(true, Ordering::AcqRel) {
        let work = move || {
            let _turn = lock(&TURN);
            IS_WAITING.store(false, Ordering::Release);
            if let Err(error) = search_all(&path) {
                lock(&NOTES).push(format!("A search's result couldn't be saved: {error}"));
                HAS_NEWS.store(true, Ordering::Release);
            }
        };
        let thread = std::thread::Builder::new().name("search".to_owned());
        let started = thread.spawn(work);
        started.map_err(|it| Stop::Environment(format!("the search can't start: {it}")))?;
    }
    all.retain(|it| !it.is_running());
    Ok(all)
}

/// Waits for the unfinished searches.
pub(super) fn finish(db: Option<&Path>, terminal: &Terminal) -> Result<(), Stop> {
    let (path, _turn) = (record::path(db)?, lock(&TURN));
    let spinner = terminal.spinner("Finishing the search for earlier passes".to_owned());
    let searched = search_all(&path);
    spinner.finish_and_clear();
    searched.map_err(database_error)
}

/// Returns whether a search has ended since the last call.
pub(super) fn take_has_news() -> bool {
    HAS_NEWS.swap(false, Ordering::AcqRel)
}

pub(crate) fn print_notes(terminal: &mut Terminal) -> Result<(), Stop> {
    let notes = core::mem::take(&mut *lock(&NOTES));
    let mut notes = notes.iter();
    notes.try_for_each(|it| terminal.print_item("", 0, ASIDE, it))
}

pub(crate) fn print_message(search: &OpenSearch, terminal: &mut Terminal) -> Result<(), Stop> {
    writeln!(terminal)?;
    terminal.print_item("", 0, BAD, search.message.as_deref().unwrap_or_default())
}

/// Prints a refutation with its run and the command that leads back.
pub(crate) fn print_refutation(
    search: &OpenSearch,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    print_message(search, terminal)?;
    report::print_goals(search.unmet.as_slice(), false, terminal)?;
    terminal.suggest_command("To fix it: ", &search.command)?;
    dismiss(search, db);
    Ok(writeln!(terminal)?)
}

/// If the database can't be written, the learner is only told again.
pub(crate) fn dismiss(search: &OpenSearch, db: Option<&Path>) {
    if let Ok(path) = record::path(db) {
        drop(Record::open(&path).and_then(|it| search.dismiss(&it)));
    }
}

/// Prints the outcomes that the learner hasn't seen, and returns whether any search is unfinished.
pub(crate) fn print_news(db: Option<&Path>, terminal: &mut Terminal) -> Result<bool, Stop> {
    let all = load(&record::path(db)?).map_err(database_error)?;
    if !terminal.wants_json() {
        print_notes(terminal)?;
        for search in all.iter().filter(|it| !it.is_running()) {
            print_refutation(search, db, terminal)?;
        }
    }
    Ok(all.iter().any(OpenSearch::is_running))
}

/// Prints the news as a command ends, which also ends its searches.
pub(crate) fn print_last_news(db: Option<&Path>, terminal: &mut Terminal) -> Result<(), Stop> {
    match print_news(db, terminal)? {
        true => terminal.print_prose(
            "A pass is still provisional. Its search continues the next time that you study with `kvorum`.",
        ),
        false => Ok(()),
    }
}
