//! Builds the book in this process, through mdBook as a library.

mod place;
mod plain;

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use kvorum_stage::AskedLine;
use mdbook_driver::MDBook;

use crate::preprocess::{Face, KvorumPreprocessor, Tally};
use crate::{BookError, BookSource};

/// What a build did.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BuildReport {
    /// Pages with text, drafts left out.
    pub pages: usize,
    /// Lab scripts that ran.
    pub labs: usize,
    /// `->` and `expect` lines that held.
    pub expectations: usize,
    /// Where the HTML stands.
    pub out_dir: PathBuf,
}

/// The files of a built site by their path in it.
type Files = BTreeMap<String, Vec<u8>>;

/// Builds the book into `out_dir`, which is made, or is empty, or holds an earlier build. Of that, files are
/// replaced and removed that are as a build wrote them; all others stay.
///
/// # Errors
/// [`BookError::Page`] names file and line of a lab whose `->` does not hold; [`BookError::Render`] names files
/// that are in the way. Nothing is written then.
pub fn build(source: &BookSource, out_dir: &Path) -> Result<BuildReport, BookError> {
    let out_dir = std::path::absolute(out_dir).map_err(|wrong| BookError::file(out_dir, wrong))?;
    let before = place::written(&out_dir)?;
    let (mut files, asked, report) = render(source, &out_dir, Face::Plain)?;
    plain::complete(&mut files, &asked);
    for step in place::steps(&files, before, &out_dir)? {
        step.take(&out_dir)?;
    }
    Ok(report)
}

/// The built files of the live book, all in memory, and the lines that its labs ask for.
pub(crate) fn site(source: &BookSource) -> Result<(Files, Vec<AskedLine>), BookError> {
    render(source, Path::new(""), Face::Live).map(|(files, asked, _)| (files, asked))
}

/// Builds in a folder of its own, because mdBook empties the one that it builds into.
fn render(
    source: &BookSource,
    out_dir: &Path,
    face: Face,
) -> Result<(Files, Vec<AskedLine>, BuildReport), BookError> {
    let folder = tempfile::Builder::new()
        .prefix("kvorum-site-")
        .tempdir()
        .map_err(|wrong| BookError::file(std::env::temp_dir(), wrong))?;
    let sources = source.files()?;
    let tally = Rc::new(RefCell::new(Tally::default()));
    let mut book = MDBook::load(sources.book()).map_err(BookError::from_mdbook)?;
    book.config.build.build_dir = folder.path().join("site");
    // Of the same name as the command in book.toml, so it takes that one's place: no PATH is asked.
    book.with_preprocessor(KvorumPreprocessor::new(face, Rc::clone(&tally)));
    book.build().map_err(BookError::from_mdbook)?;
    let mut files = Files::new();
    gather(&book.config.build.build_dir, "", &mut files)?;
    // A site among the book's own texts is no part of it.
    let texts = std::path::absolute(book.source_dir()).unwrap_or_default();
    if let Ok(inside) = out_dir.strip_prefix(texts) {
        let inside = format!("{}/", inside.display());
        files.retain(|path, _| !path.starts_with(&inside));
    }
    let Tally {
        labs,
        expectations,
        asked,
    } = tally.take();
    let report = BuildReport {
        pages: book.book.chapters().count(),
        labs,
        expectations,
        out_dir: out_dir.to_owned(),
    };
    Ok((files, asked, report))
}

#[expect(
    clippy::disallowed_methods,
    reason = "mdBook writes the site as real files"
)]
fn gather(folder: &Path, prefix: &str, files: &mut Files) -> Result<(), BookError> {
    let entries = std::fs::read_dir(folder).map_err(|wrong| BookError::file(folder, wrong))?;
    for entry in entries {
        let entry = entry.map_err(|wrong| BookError::file(folder, wrong))?;
        let path = entry.path();
        let name = format!("{prefix}{}", entry.file_name().to_string_lossy());
        if path.is_dir() {
            gather(&path, &format!("{name}/"), files)?;
        } else {
            let bytes = std::fs::read(&path).map_err(|wrong| BookError::file(&path, wrong))?;
            files.insert(name, bytes);
        }
    }
    Ok(())
}
