//! Keeps the versions of the learner's code in the folder that has the code.
//!
//! One database serves any number of folders. If they shared their versions, an import in one folder would make another's
//! untouched file look like an edit of the imported one.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use kvorum_quiz::work::{VERSIONS_PREFIX, WorkItems, WorkKey, is_newest_version};
use serde_json::json;

use super::exercises::folder_of;
use super::{FoundWork, WorkError, files};
use crate::exercise::{WORKSHOP, Workshop};

/// Returns the name of the folder that holds `row`, if that lists the versions of a code file.
pub(super) fn folder_for(row: &str) -> Option<&'static str> {
    match WorkKey::parse(row.strip_prefix(VERSIONS_PREFIX)?)? {
        WorkKey::Code(name) => Some(folder_of(name)),
        WorkKey::Module(_) => Some(WORKSHOP),
        _ => None,
    }
}

fn file_in(workshop: &Workshop) -> PathBuf {
    workshop.internal_dir().join("versions.json")
}

/// A missing or damaged file has no versions, which only makes the next import keep a copy.
fn load(workshop: &Workshop) -> WorkItems {
    let text = files::read_exact(&file_in(workshop)).unwrap_or_default();
    serde_json::from_str(&text).unwrap_or_default()
}

/// Adds the versions of the code in `found`.
pub(super) fn read(workshops: &[Workshop], found: &mut FoundWork) {
    // Releases up to 0.5.0 kept these rows in the database. One is about this folder only if it ends with this file's text.
    let rows = found
        .items
        .extract_if(.., |row, _| folder_for(row).is_some());
    for (row, versions) in WorkItems::from_iter(rows) {
        let code = found.items.get(&row[VERSIONS_PREFIX.len()..]);
        if code.is_some_and(|it| is_newest_version(&versions, it)) {
            found.items.insert(row, versions);
        }
    }
    let rows = workshops.iter().flat_map(load);
    found.items.extend(
        rows.filter(|(row, _)| folder_for(row).is_some() && row.starts_with(&found.prefix)),
    );
}

/// Stores `rows` in their folders. Call this after writing the code, so that a crash can't leave an old file that seems to
/// continue the new one.
pub(super) fn write(from: &Path, rows: WorkItems) -> Result<(), WorkError> {
    let mut by_folder: BTreeMap<_, WorkItems> = BTreeMap::new();
    for (row, versions) in rows {
        if let Some(folder) = folder_for(&row) {
            by_folder.entry(folder).or_default().insert(row, versions);
        }
    }
    for (folder, rows) in by_folder {
        let workshop = Workshop::discover_named(folder, from, 0)?;
        if workshop.root().is_dir() {
            let mut all = load(&workshop);
            all.extend(rows);
            files::write(&file_in(&workshop), &json!(all).to_string())?;
        }
    }
    Ok(())
}
