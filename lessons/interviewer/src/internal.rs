//! Items that Kvorum's other crates share. They aren't part of the public API.

pub use kvorum_design::internal::IMPORT_BYTES_MAX as DRAWING_BYTES_MAX;

pub use crate::cancel::run_cancelable;
use crate::transcript::Entry;
use crate::transcript::version::RulesVersion;
pub use crate::trial::story::{CounterexampleStep, counterexample_steps, finding_json};

/// Checks that this release can open the interview `id`.
///
/// # Errors
/// Returns a message if its journal has a newer version.
pub fn check_journal_version(id: &str, entries: &[Entry]) -> Result<(), String> {
    let RulesVersion(supported) = RulesVersion::CURRENT;
    match RulesVersion::decode(entries).0 {
        version if version > supported => Err(format!(
            "interview '{id}' has version {version}, but this Kvorum supports versions up to {supported}. \
             Nothing in it was changed. Use the newer Kvorum that wrote it, or start a new interview"
        )),
        _ => Ok(()),
    }
}
