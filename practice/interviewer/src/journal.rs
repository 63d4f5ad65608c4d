//! Stores each interview in a folder next to the progress database. Every event is appended to a journal file and
//! fsynced before the interview continues.

use std::fs::{self, OpenOptions};
use std::io::{self, Read as _, Seek as _, SeekFrom, Write as _};
use std::path::{Path, PathBuf};

use kvorum::live::text::read_text_leniently;
use serde_json::Value;

use super::attempt::AttemptRequest;
use super::session::Session;
use super::stored::{StoredJournal, lines_to_append};
use super::transcript::Entry;

/// The name of the folder that holds all interviews, next to the progress database.
pub const FOLDER: &str = "interviews";
/// The file name of an interview's journal, which has one JSON entry per line.
const ENTRIES: &str = "answers.jsonl";
/// The file name of the design that the candidate edits.
pub const DESIGN: &str = "design.toml";
/// The file name of a finished interview's report.
pub const REPORT: &str = "verdict.md";
/// The maximum size of a journal in bytes, which allows for hours of typing.
const BYTES_MAX: usize = 16 << 20;

/// The on-disk storage for one interview.
#[derive(Clone, Debug)]
pub struct Journal {
    folder: PathBuf,
}

impl Journal {
    /// Starts an interview in a new numbered folder under `root`, such as `cart-1` or `cart-2`. It differs from the
    /// earlier ones there.
    ///
    /// # Errors
    /// Returns an I/O error if the folder or the journal can't be created.
    pub fn begin_attempt(
        root: &Path,
        request: &AttemptRequest,
        at_ms: i64,
    ) -> io::Result<(Self, Session)> {
        let past = Vec::from_iter(Self::all(root).into_iter().map(|it| it.1));
        let entries = request.opening_entries(&past, at_ms);
        fs::create_dir_all(root)?;
        let mut number = 1;
        let journal = loop {
            let folder = root.join(format!("{}-{number}", request.scenario.id));
            match fs::create_dir(&folder) {
                Ok(()) => break Self { folder },
                Err(error) if error.kind() == io::ErrorKind::AlreadyExists => number += 1,
                Err(error) => return Err(error),
            }
        };
        journal.append(&entries)?;
        let session = Session::from_entries(entries);
        let session = session.ok_or_else(|| io::Error::other("the scenario does not exist"))?;
        Ok((journal, session))
    }

    /// Creates the folder of a new interview with the given id.
    ///
    /// # Errors
    /// Returns an I/O error if the folder exists or can't be created.
    pub fn create(root: &Path, id: &str) -> io::Result<Self> {
        fs::create_dir_all(root)?;
        let folder = root.join(id);
        fs::create_dir(&folder)?;
        Ok(Self { folder })
    }

    /// Returns everything under `root` with its entries, which are empty if the journal can't be read.
    #[must_use]
    pub fn stored(root: &Path) -> Vec<(Self, StoredJournal)> {
        let folders = fs::read_dir(root).into_iter().flatten().flatten();
        let read = |journal: Self| {
            let stored =
                StoredJournal::read(journal.id(), &journal.read_lines().unwrap_or_default());
            (journal, stored)
        };
        Vec::from_iter(folders.map(|it| read(Self { folder: it.path() })))
    }

    /// Skips invalid lines, because a crash may have left a torn write, even in the middle of a character.
    fn read_lines(&self) -> io::Result<Vec<Value>> {
        let text = read_text_leniently(&self.path(ENTRIES), BYTES_MAX).map_err(io::Error::other)?;
        Ok(Vec::from_iter(
            text.lines()
                .filter_map(|line| serde_json::from_str(line).ok()),
        ))
    }

    /// Loads every readable interview under `root`, oldest first.
    #[must_use]
    pub fn all(root: &Path) -> Vec<(Self, Session)> {
        let stored = Self::stored(root).into_iter();
        let mut all: Vec<(Self, Session)> = stored
            .filter_map(|(journal, stored)| Some((journal, stored.into_session()?)))
            .collect();
        all.sort_by_key(|(_, session)| session.begun_ms());
        all
    }

    /// Returns the most recently started interview, unless it has ended.
    #[must_use]
    pub fn latest_in_progress(root: &Path) -> Option<(Self, Session)> {
        Self::all(root)
            .pop()
            .filter(|(_, session)| !session.has_ended())
    }

    /// Returns the interview's id, which is the name of its folder, such as `cart-2`.
    #[must_use]
    pub fn id(&self) -> String {
        self.folder
            .file_name()
            .unwrap_or_default()
            .to_string_lossy()
            .into_owned()
    }

    /// Stores the journal's conversion, if an earlier release wrote it. If that fails, as on a full disk, the interview
    /// still opens, and is converted again the next time.
    pub fn store_conversion(&self) {
        drop(self.append(&[]));
    }

    /// Appends entries to the journal with one write and one fsync.
    ///
    /// # Errors
    /// Returns an I/O error if the write or the fsync fails, or if the journal would grow too large to be read.
    pub fn append(&self, entries: &[Entry]) -> io::Result<()> {
        let stored = match self.path(ENTRIES).try_exists()? {
            true => self.read_lines()?,
            false => Vec::new(),
        };
        let added = lines_to_append(&stored, entries);
        if added.is_empty() {
            return Ok(());
        }
        let mut options = OpenOptions::new();
        let mut file = options
            .create(true)
            .read(true)
            .append(true)
            .open(self.path(ENTRIES))?;
        let bytes = file.metadata()?.len();
        let mut last = [b'\n'];
        if bytes > 0 {
            file.seek(SeekFrom::End(-1))?;
            file.read_exact(&mut last)?;
        }
        // End a torn line, so that it doesn't swallow the first new entry.
        let mut lines = String::from(if last == [b'\n'] { "" } else { "\n" });
        for line in added {
            lines += &format!("{line}\n");
        }
        if bytes + lines.len() as u64 > BYTES_MAX as u64 {
            return Err(io::Error::other(format!(
                "the interview has reached its limit of {BYTES_MAX} bytes; start a new one"
            )));
        }
        file.write_all(lines.as_bytes())?;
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

/// Checks that this release may replace the design file in an interview's folder.
///
/// # Errors
/// Returns a message if the file has a newer version.
pub fn check_design_file_version(journal: &Journal) -> Result<(), String> {
    let path = journal.path(DESIGN);
    let text = read_text_leniently(&path, kvorum_design::IMPORT_BYTES_MAX).unwrap_or_default();
    kvorum_design::check_graph_version(&text)
        .map_err(|newer| format!("{}: {newer}", path.display()))
}
