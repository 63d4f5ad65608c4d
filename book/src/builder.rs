//! Builds the book in-process, using mdBook as a library.

mod assets;
mod cache;
mod place;
mod plain;
mod pyodide;
mod recordings;

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use kvorum_course::units::check_embedded_deck;
use kvorum_quiz::cards::Branch;
use mdbook_driver::MDBook;

pub use self::pyodide::PyodidePackage;
use crate::diagram::card_board_html;
use crate::preprocess::{KvorumPreprocessor, Tally, redirect_pages};
use crate::progress::Progress;
use crate::source::{embedded_file, temporary_folder};
use crate::{BookError, BookSource};

/// Statistics about a finished build.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BuildReport {
    /// The number of pages, excluding drafts.
    pub pages: usize,
    /// The number of lab scripts that were run.
    pub labs: usize,
    /// The number of `->` and `expect` assertions that passed.
    pub expectations: usize,
    /// The directory that contains the generated HTML.
    pub out_dir: PathBuf,
}

/// The contents of a built site's files, keyed by path relative to the site root.
type Files = BTreeMap<String, Vec<u8>>;

/// Returns the path and the contents of a script that gives a page `data` as `kvorum.files.NAME`.
fn data_script(name: &str, data: serde_json::Value) -> (String, Vec<u8>) {
    let script = format!("kvorum.files.{name} = {data};\n");
    (format!("{name}.js"), script.into())
}

/// Returns the script with each branch's finished board, which a page loads only when it shows a card or the learner's answer.
fn board_script() -> Result<(String, Vec<u8>), BookError> {
    let mut boards = serde_json::Map::new();
    for branch in Branch::ALL {
        let html = card_board_html(branch).map_err(BookError::Render)?;
        boards.insert(branch.name().to_owned(), html.into());
    }
    Ok(data_script("board", boards.into()))
}

/// The output of mdBook, from which both the static site and the server start.
#[derive(Debug)]
pub(crate) struct RenderedBook {
    pub(crate) files: Files,
    pub(crate) tally: Tally,
}

/// Builds the book into `out_dir`, which must be missing, be empty or contain an earlier build. Only unmodified files
/// from an earlier build are replaced or removed. All other files are left alone.
///
/// The labs of the embedded book run only once. The result is kept in the user's cache folder, or in `KVORUM_CACHE_DIR`.
///
/// # Errors
/// Returns [`BookError::Page`], with the file and line, if a lab's `->` assertion fails. Returns [`BookError::Render`]
/// if the build would overwrite a user's files. Nothing is written in either case.
pub fn build(source: &BookSource, out_dir: &Path) -> Result<BuildReport, BookError> {
    build_with(source, out_dir, None)
}

/// Does the same as [`build`], and includes `pyodide`. Without it, the site can't run Python exercises.
///
/// # Errors
/// Returns the same errors as [`build`].
pub fn build_with(
    source: &BookSource,
    out_dir: &Path,
    pyodide: Option<&PyodidePackage>,
) -> Result<BuildReport, BookError> {
    build_with_progress(source, out_dir, pyodide, &Progress::default())
}

/// Does the same as [`build_with`], and reports its progress.
pub fn build_with_progress(
    source: &BookSource,
    out_dir: &Path,
    pyodide: Option<&PyodidePackage>,
    progress: &Progress,
) -> Result<BuildReport, BookError> {
    let out_dir =
        std::path::absolute(out_dir).map_err(|wrong| BookError::from_io(out_dir, wrong))?;
    let before = place::previously_written_files(&out_dir)?;
    let RenderedBook { mut files, tally } = render(source, Some(&out_dir), progress)?;
    pyodide::add_to_site(&mut files, pyodide);
    recordings::add_recordings(&mut files)?;
    plain::add_static_site_files(&mut files, &tally.asked)?;
    // The user's own settings for the host take precedence.
    if !before.contains_key(plain::HOST_SETTINGS) && out_dir.join(plain::HOST_SETTINGS).exists() {
        files.remove(plain::HOST_SETTINGS);
    }
    for step in place::plan_file_changes(&files, before, &out_dir)? {
        step.apply(&out_dir)?;
    }
    Ok(BuildReport {
        pages: tally.pages,
        labs: tally.labs,
        expectations: tally.expectations,
        out_dir,
    })
}

/// Renders the book in memory. A book in a folder is never cached, because its pages can include any file.
pub(crate) fn render(
    source: &BookSource,
    out_dir: Option<&Path>,
    progress: &Progress,
) -> Result<RenderedBook, BookError> {
    let render = || render_with_mdbook(source, out_dir, progress);
    match (source, cache::CourseCache::for_embedded_course()) {
        (BookSource::Embedded, Some(cache)) => cache.get_or_build(progress, render),
        _ => render(),
    }
}

/// Renders the book in a temporary directory, because mdBook deletes everything in its output directory.
fn render_with_mdbook(
    source: &BookSource,
    out_dir: Option<&Path>,
    progress: &Progress,
) -> Result<RenderedBook, BookError> {
    if matches!(source, BookSource::Embedded) {
        check_embedded_deck().map_err(BookError::Render)?;
    }
    let folder = temporary_folder("kvorum-site-")?;
    let sources = source.files_on_disk()?;
    let tally = Rc::new(RefCell::new(Tally::default()));
    let mut book = MDBook::load(&sources.book_dir).map_err(BookError::from_mdbook)?;
    book.config.build.build_dir = folder.path().join("site");
    // This preprocessor has the same name as the command in `book.toml`, so it replaces that command and mdBook doesn't
    // search the `PATH`.
    book.with_preprocessor(KvorumPreprocessor {
        tally: Rc::clone(&tally),
        progress: progress.clone(),
    });
    book.build().map_err(BookError::from_mdbook)?;
    let mut files = Files::new();
    collect_files(&book.config.build.build_dir, "", &mut files)?;
    assets::remove_unused(&mut files);
    for (name, html) in redirect_pages(|name| files.contains_key(name)) {
        files.insert(name, html.into());
    }
    // Another book's folder may lack the editor, which the server's exercises need.
    files.insert(
        "editor.js".into(),
        embedded_file("generated/site/editor.js").into(),
    );
    files.extend([board_script()?]);
    let generated = sources.book_dir.join("generated/site");
    if generated.is_dir() {
        collect_files(&generated, "", &mut files)?;
    }
    files.retain(|path, _| !path.ends_with(".d.ts"));
    for part in &kvorum_design::part_table().parts {
        let code = kvorum_data_files::bytes(&part.source);
        files.insert(format!("source/{}.txt", part.source), code.to_vec());
    }
    // If the output directory is inside the book's source directory, don't copy the old output into the new site.
    let texts = std::path::absolute(book.source_dir()).unwrap_or_default();
    if let Some(inside) = out_dir.and_then(|out_dir| out_dir.strip_prefix(texts).ok()) {
        let inside = format!("{}/", inside.display());
        files.retain(|path, _| !path.starts_with(&inside));
    }
    Ok(RenderedBook {
        files,
        tally: tally.take(),
    })
}

#[expect(
    clippy::disallowed_methods,
    reason = "mdBook writes the site as real files"
)]
fn collect_files(folder: &Path, prefix: &str, files: &mut Files) -> Result<(), BookError> {
    let entries = std::fs::read_dir(folder).map_err(|wrong| BookError::from_io(folder, wrong))?;
    for entry in entries {
        let entry = entry.map_err(|wrong| BookError::from_io(folder, wrong))?;
        let path = entry.path();
        let name = format!("{prefix}{}", entry.file_name().to_string_lossy());
        if path.is_dir() {
            collect_files(&path, &format!("{name}/"), files)?;
        } else {
            let bytes = std::fs::read(&path).map_err(|wrong| BookError::from_io(&path, wrong))?;
            files.insert(name, bytes);
        }
    }
    Ok(())
}
