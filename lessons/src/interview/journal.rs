//! Where an interview is kept: a folder beside the record, with a line for whatever happened, on the disk before anything
//! follows from it.

use std::fs::{self, OpenOptions};
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use kvorum::live::read_text;

use super::phase::{Length, Level};
use super::scenario::Scenario;
use super::session::Session;
use super::transcript::{Entry, Event};

/// The folder of all interviews, beside the record.
pub const FOLDER: &str = "interviews";
/// What happened, an entry a line.
const ENTRIES: &str = "answers.jsonl";
/// Bytes that an interview can have: hours of typing.
const BYTES_MAX: usize = 16 << 20;

/// The folder of one interview.
#[derive(Clone, Debug)]
pub struct Journal {
    folder: PathBuf,
}

impl Journal {
    /// Begins one: `cart-1`, `cart-2`.
    ///
    /// # Errors
    /// Those of the folder.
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

    /// Every interview that can be read, the first one first.
    #[must_use]
    pub fn all(root: &Path) -> Vec<(Self, Session)> {
        let folders = fs::read_dir(root).into_iter().flatten().flatten();
        let interview = |folder: PathBuf| {
            let text = read_text(&folder.join(ENTRIES), BYTES_MAX).ok()?;
            // A kill may have torn the last line.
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

    /// The interview that was begun last, where it is not over.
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

    /// Keeps an entry: when this returns, neither a kill nor a power cut takes it back.
    ///
    /// # Errors
    /// Those of the file.
    pub fn keep(&self, entry: &Entry) -> io::Result<()> {
        let line = format!("{}\n", serde_json::json!(entry));
        let mut file = OpenOptions::new()
            .create(true)
            .append(true)
            .open(self.path(ENTRIES))?;
        file.write_all(line.as_bytes())?;
        kvorum::vfs::sync_data(&file)
    }

    /// Writes a file in the folder, over one of that name.
    ///
    /// # Errors
    /// Those of the file.
    pub fn write(&self, name: &str, text: &str) -> io::Result<PathBuf> {
        let path = self.path(name);
        let mut options = OpenOptions::new();
        let file = options.write(true).create(true).truncate(true).open(&path);
        file?.write_all(text.as_bytes())?;
        Ok(path)
    }

    /// A file in the folder.
    #[must_use]
    pub fn path(&self, name: &str) -> PathBuf {
        self.folder.join(name)
    }
}
