//! Items that Kvorum's other crates share. They aren't part of the public API.

use crate::session::{RULES_VERSION, rules_version};
use crate::transcript::Entry;

/// Checks that this release can open the interview `id`.
///
/// # Errors
/// Returns a message if its journal has a newer version.
pub fn check_journal_version(id: &str, entries: &[Entry]) -> Result<(), String> {
    match rules_version(entries) {
        version if version > RULES_VERSION => Err(format!(
            "interview '{id}' has version {version}, but this Kvorum supports versions up to {RULES_VERSION}. \
             Nothing in it was changed. Use the newer Kvorum that wrote it, or start a new interview"
        )),
        _ => Ok(()),
    }
}
