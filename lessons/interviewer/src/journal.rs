//! Stores each interview in a folder next to the progress database. Every event is appended to a journal file and
//! fsynced before the interview continues.

use std::fs::{self, OpenOptions};
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use kvorum::live::read_text;

use super::phase::{Length, Level};
use super::scenario::Scenario;
use super::session::Session;
use super::transcript::{Entry, Event};

/// The name of the folder that holds all interviews, next to the progress database.
pub const FOLDER: &str = "interviews";
/// The file name of an interview's journal, which has one JSON entry per line.
const ENTRIES: &str = "answers.jsonl";
/// The maximum size of a journal in bytes, which allows for hours of typing.
const BYTES_MAX: usize = 16 << 20;

/// The on-disk storage for one interview.
#[derive(Clone, Debug)]
pub struct Journal {
    folder: PathBuf,
}

impl Journal {
    /// Starts an interview in a new numbered folder under `root`, such as `cart-1` or `cart-2`.
    ///
    /// # Errors
    /// Returns an I/O error if the folder or the journal can't be created.
    pub fn begin(
        root: &Path,
        scenario: &Scenario,
        level: Level,
        length: Length,
        at_ms: i64,
    ) -> io::Result<(Self, Session)> {
        fs::create_dir_all(root)?;
        let mut number = 1;
        let journal = loop {
            let folder = root.join(format!("{}-{number}", scenario.id));
            match fs::create_dir(&folder) {
                Ok(()) => break Self { folder },
                Err(error) if error.kind() == io::ErrorKind::AlreadyExists => number += 1,
                Err(error) => return Err(error),
            }
        };
        let event = Event::Began {
            scenario: scenario.id.clone(),
            level,
            length,
        };
        let began = Entry { at_ms, event };
        journal.keep(&began)?;
        let session = Session::of(vec![began]);
        let session = session.ok_or_else(|| io::Error::other("the scenario does not exist"))?;
        Ok((journal, session))
    }

    /// Loads every readable interview under `root`, oldest first.
    #[must_use]
    pub fn all(root: &Path) -> Vec<(Self, Session)> {
        let folders = fs::read_dir(root).into_iter().flatten().flatten();
        let interview = |folder: PathBuf| {
            let text = read_text(&folder.join(ENTRIES), BYTES_MAX).ok()?;
            // Stop at the first invalid line, because a crash may have left a torn write at the end.
            let entries: Vec<Entry> = text
                .lines()
                .map_while(|line| serde_json::from_str(line).ok())
                .collect();
            Some((Self { folder }, Session::of(entries)?))
        };
        let mut all: Vec<(Self, Session)> = folders
            .filter_map(|folder| interview(folder.path()))
            .collect();
        all.sort_by_key(|(_, session)| session.begun_ms());
        all
    }

    /// Returns the most recently started interview, unless it has ended.
    #[must_use]
    pub fn open(root: &Path) -> Option<(Self, Session)> {
        let last = Self::all(root).pop()?;
        let is_over = last
            .1
            .transcript
            .events()
            .any(|event| *event == Event::Ended);
        (!is_over).then_some(last)
    }

    /// Appends an entry to the journal and fsyncs it, so that it survives a crash or a power failure.
    ///
    /// # Errors
    /// Returns an I/O error if the write or the fsync fails.
    pub fn keep(&self, entry: &Entry) -> io::Result<()> {
        let line = format!("{}\n", serde_json::json!(entry));
        let mut file = OpenOptions::new()
            .create(true)
            .append(true)
            .open(self.path(ENTRIES))?;
        file.write_all(line.as_bytes())?;
        kvorum::vfs::sync_data(&file)
    }

    /// Writes a file in the interview's folder, replacing any existing file, and returns its path.
    ///
    /// # Errors
    /// Returns an I/O error if the file can't be written.
    pub fn write(&self, name: &str, text: &str) -> io::Result<PathBuf> {
        let path = self.path(name);
        let mut options = OpenOptions::new();
        let file = options.write(true).create(true).truncate(true).open(&path);
        file?.write_all(text.as_bytes())?;
        Ok(path)
    }

    /// Returns the path of the file `name` in the interview's folder.
    #[must_use]
    pub fn path(&self, name: &str) -> PathBuf {
        self.folder.join(name)
    }
}
