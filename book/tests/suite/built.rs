//! The static site, for the tests that only read it. Its pages come from the course's cache.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;
use std::sync::LazyLock;

use kvorum_book::{BookSource, BuildReport, build};

/// The site is held in memory, because a temporary folder in a static would never be deleted.
pub static BOOK: LazyLock<BuiltBook> = LazyLock::new(|| {
    let folder = tempfile::tempdir().unwrap();
    let report = build(&BookSource::Embedded, folder.path()).unwrap();
    let paths = paths_in(folder.path(), "");
    let (redirects, pages) = paths
        .iter()
        .filter(|path| path.ends_with(".html"))
        .map(|path| {
            (
                path.clone(),
                fs::read_to_string(folder.path().join(path)).unwrap(),
            )
        })
        .partition(|(_, html)| html.contains("http-equiv=\"refresh\""));
    BuiltBook {
        report,
        pages,
        redirects,
        paths,
    }
});

pub struct BuiltBook {
    pub report: BuildReport,
    /// The HTML of each page, by file name.
    pub pages: BTreeMap<String, String>,
    /// The HTML of each page that only redirects, by file name.
    pub redirects: BTreeMap<String, String>,
    /// The path of every file, relative to the site's root.
    pub paths: BTreeSet<String>,
}

impl BuiltBook {
    pub fn page(&self, name: &str) -> &str {
        let page = self.pages.get(name);
        page.unwrap_or_else(|| panic!("the book has no page {name}"))
    }
}

fn paths_in(folder: &Path, prefix: &str) -> BTreeSet<String> {
    let mut paths = BTreeSet::new();
    for entry in fs::read_dir(folder).unwrap().map(Result::unwrap) {
        let path = format!("{prefix}{}", entry.file_name().to_str().unwrap());
        if entry.path().is_dir() {
            paths.extend(paths_in(&entry.path(), &format!("{path}/")));
        } else {
            paths.insert(path);
        }
    }
    paths
}
