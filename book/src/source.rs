//! Embeds the book's sources in the binary, so that a wheel or an installed binary doesn't need a checkout.

use std::path::{Path, PathBuf};

use crate::BookError;

/// The Markdown of the guide "Read the source", with its directives unexpanded.
pub const SOURCE_GUIDE: &str = include_str!("../text/source.md");

/// Where the book's sources come from.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum BookSource {
    /// The copy embedded in the binary, which needs no checkout.
    #[default]
    Embedded,
    /// A directory that contains a `book.toml`, with the lessons in `../lessons`.
    Folder(PathBuf),
}

macro_rules! embedded {
    ($($path:literal),* $(,)?) => { &[$(($path, include_bytes!(concat!(env!("CARGO_MANIFEST_DIR"), "/", $path)))),*] };
}

/// The path and contents of each file in `book/` that is needed to build the site.
const FILES: &[(&str, &[u8])] = include!(concat!(env!("OUT_DIR"), "/files.rs"));

/// Returns the contents of an embedded text file from `book/theme`.
pub(crate) fn theme_file(name: &str) -> &'static str {
    embedded_text(&format!("theme/{name}"))
}

/// Returns the contents of an embedded text file, given its path in `book`.
pub(crate) fn embedded_text(path: &str) -> &'static str {
    str::from_utf8(embedded_file(path)).expect("the scripts and styles are UTF-8")
}

pub(crate) fn embedded_file(path: &str) -> &'static [u8] {
    let found = FILES.iter().find(|it| it.0 == path);
    found.expect("every file of the pages is embedded").1
}

/// The book's sources on disk. They exist for at least as long as this value.
#[derive(Debug)]
pub(crate) struct Sources {
    /// The directory that contains `book.toml`.
    pub(crate) book_dir: PathBuf,
    /// A temporary copy of the embedded `book/` and `lessons/`, which is deleted on drop.
    _copy: Option<tempfile::TempDir>,
}

impl BookSource {
    /// Returns the sources as files on disk, extracting the embedded copy to a temporary directory if necessary.
    pub(crate) fn files_on_disk(&self) -> Result<Sources, BookError> {
        match self {
            Self::Folder(folder) if folder.join("book.toml").is_file() => Ok(Sources {
                book_dir: folder.clone(),
                _copy: None,
            }),
            Self::Folder(folder) => Err(BookError::Render(format!(
                "{} has no book.toml; choose a folder that contains a book",
                folder.display()
            ))),
            Self::Embedded => extract_embedded(),
        }
    }
}

fn extract_embedded() -> Result<Sources, BookError> {
    let folder = temporary_folder("kvorum-book-")?;
    let book_dir = folder.path().join("book");
    for (path, bytes) in FILES {
        write_file(&book_dir.join(path), bytes)?;
    }
    for (path, text) in kvorum_course::files() {
        write_file(&folder.path().join("lessons").join(path), text.as_bytes())?;
    }
    Ok(Sources {
        book_dir,
        _copy: Some(folder),
    })
}

pub(crate) fn temporary_folder(prefix: &str) -> Result<tempfile::TempDir, BookError> {
    tempfile::TempDir::with_prefix(prefix)
        .map_err(|source| BookError::from_io(std::env::temp_dir(), source))
}

#[expect(
    clippy::disallowed_methods,
    reason = "mdBook reads its sources from real files"
)]
fn write_file(path: &Path, bytes: &[u8]) -> Result<(), BookError> {
    if let Some(folder) = path.parent() {
        std::fs::create_dir_all(folder).map_err(|source| BookError::from_io(folder, source))?;
    }
    std::fs::write(path, bytes).map_err(|source| BookError::from_io(path, source))
}
