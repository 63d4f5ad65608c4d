//! Keeps the rendered course on disk, so that its labs run only once.
//!
//! An entry is one file, named after a hash of the course's text and of the code that renders it. It contains a
//! checksum, an [`Index`] as one line of JSON, and then the contents of the site's files. Readers take no lock, because
//! an entry is renamed into place, and a damaged one counts as missing. Builders take a lock, so that two processes
//! that start together do the work once. The operating system releases that lock if its holder is killed.
#![expect(clippy::disallowed_methods, reason = "the cache is stored on disk")]

use std::fs::{self, File, TryLockError};
use std::io;
use std::path::PathBuf;
use std::time::{Duration, Instant};

use kvorum::base::hash::{hash64, hash64_with};

use super::{Files, RenderedBook};
use crate::BookError;
use crate::preprocess::Tally;
use crate::progress::{BuildStep, Progress};

/// The number of versions of the course to keep. A user may have installed the wheel, the JAR and the command.
const ENTRIES_MAX: usize = 3;
/// How long to wait for another builder, which may have been suspended with Ctrl-Z.
const LOCK_WAIT_MAX: Duration = Duration::from_secs(60);
const LOCK_POLL_INTERVAL: Duration = Duration::from_millis(50);

const ENTRY_EXTENSION: &str = "kvorum-course";
const LOCK_FILE: &str = "kvorum-course.lock";
/// Only the lock's holder writes this file, so interrupted builds leave at most one behind.
const PARTIAL_FILE: &str = "kvorum-course.part";

/// The build's totals, and each file's path and size in bytes.
type Index = (Tally, Vec<(String, usize)>);

pub(super) struct CourseCache {
    folder: PathBuf,
    key: u64,
    lock_wait: Duration,
}

impl CourseCache {
    /// Returns `None` if the user has no home folder and hasn't set `KVORUM_CACHE_DIR`.
    pub(super) fn for_embedded_course() -> Option<Self> {
        let folder = match std::env::var_os("KVORUM_CACHE_DIR") {
            Some(folder) if !folder.is_empty() => folder.into(),
            _ => directories::ProjectDirs::from("dev", "kvorum", "kvorum")?
                .cache_dir()
                .to_owned(),
        };
        let sources = hash64(env!("KVORUM_SOURCES_HASH").as_bytes());
        let key = kvorum_data_files::all()
            .iter()
            .fold(sources, |hash, (path, bytes)| {
                hash64_with(hash64_with(hash, path.as_bytes()), bytes)
            });
        Some(Self {
            folder,
            key,
            lock_wait: LOCK_WAIT_MAX,
        })
    }

    /// Returns the cached course, or builds and saves it. A cache that can't be used only costs time.
    pub(super) fn get_or_build(
        &self,
        progress: &Progress,
        build: impl FnOnce() -> Result<RenderedBook, BookError>,
    ) -> Result<RenderedBook, BookError> {
        if let Some(course) = self.read() {
            return Ok(course);
        }
        let lock = self.lock(progress);
        if let Some(course) = self.read() {
            return Ok(course);
        }
        let course = build()?;
        if let Err(error) = lock.and_then(|_held| self.write(&course)) {
            progress.report(BuildStep::NotCached(&self.folder, &error));
        }
        Ok(course)
    }

    fn entry(&self) -> PathBuf {
        self.folder
            .join(format!("{:016x}.{ENTRY_EXTENSION}", self.key))
    }

    fn lock(&self, progress: &Progress) -> io::Result<File> {
        fs::create_dir_all(&self.folder)?;
        let file = File::options()
            .create(true)
            .write(true)
            .truncate(false)
            .open(self.folder.join(LOCK_FILE))?;
        let deadline = Instant::now() + self.lock_wait;
        loop {
            match file.try_lock() {
                Ok(()) => return Ok(file),
                Err(TryLockError::Error(error)) => return Err(error),
                Err(TryLockError::WouldBlock) if Instant::now() >= deadline => {
                    return Err(io::Error::other("another Kvorum process has locked it"));
                }
                Err(TryLockError::WouldBlock) => progress.report(BuildStep::Waiting),
            }
            std::thread::sleep(LOCK_POLL_INTERVAL);
        }
    }

    fn read(&self) -> Option<RenderedBook> {
        let bytes = fs::read(self.entry()).ok()?;
        let (checksum, body) = bytes.split_first_chunk()?;
        if u64::from_le_bytes(*checksum) != hash64(body) {
            return None;
        }
        let (index, mut rest) = body.split_at(body.iter().position(|byte| *byte == b'\n')? + 1);
        let (tally, sizes): Index = serde_json::from_slice(index).ok()?;
        let mut files = Files::new();
        for (path, size) in sizes {
            files.insert(path, rest.split_off(..size)?.to_vec());
        }
        Some(RenderedBook { files, tally })
    }

    fn write(&self, RenderedBook { files, tally }: &RenderedBook) -> io::Result<()> {
        let sizes: Vec<_> = files
            .iter()
            .map(|(path, bytes)| (path, bytes.len()))
            .collect();
        let mut body = serde_json::to_vec(&(tally, sizes))?;
        body.push(b'\n');
        files
            .values()
            .for_each(|bytes| body.extend_from_slice(bytes));
        self.evict_oldest()?;
        let partial = self.folder.join(PARTIAL_FILE);
        fs::write(&partial, [&hash64(&body).to_le_bytes(), &body[..]].concat())
            .and_then(|()| fs::rename(&partial, self.entry()))
            .inspect_err(|_| drop(fs::remove_file(&partial)))
    }

    /// Makes room for one more entry.
    fn evict_oldest(&self) -> io::Result<()> {
        let mut entries = Vec::new();
        for entry in fs::read_dir(&self.folder)? {
            let path = entry?.path();
            if path.extension().is_some_and(|it| it == ENTRY_EXTENSION) {
                entries.push((path.metadata()?.modified()?, path));
            }
        }
        entries.sort();
        entries
            .iter()
            .rev()
            .skip(ENTRIES_MAX - 1)
            .try_for_each(|(_, path)| fs::remove_file(path))
    }
}

#[cfg(test)]
mod tests;
