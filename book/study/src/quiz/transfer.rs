//! Exports and imports progress in the format of `kvorum progress export`.

use kvorum_quiz::StudyStore;
use kvorum_quiz::internal::designs;
use kvorum_quiz::store::{Imported, ParsedExport, export_lines};
use kvorum_stage::{Declined, read};
use serde_json::{Value, json};

use super::store_error;
use super::whiteboard::design_error;

/// The maximum size of a file that a page imports, in bytes. It fits about 80,000 answers.
pub const IMPORT_BYTES_MAX: usize = 32 << 20;
/// The maximum number of bad lines to describe. In a file of the wrong kind, every line is bad.
const BAD_LINES_SHOWN_MAX: usize = 20;

pub(super) fn export_progress(store: &dyn StudyStore) -> Result<Value, Declined> {
    let lines: Vec<String> = export_lines(store)
        .map_err(store_error)?
        .map(|line| line + "\n")
        .collect();
    Ok(json!({ "text": lines.concat(), "lines": lines.len() }))
}

/// Imports all lines or none, like the command. With `skip_bad`, it imports the valid lines of a damaged file.
pub(super) fn import_progress(store: &dyn StudyStore, sent: &Value) -> Result<Value, Declined> {
    let Some(text) = sent["text"].as_str() else {
        return Err(Declined::new(
            Declined::MALFORMED,
            r#"send {"text": "..."}"#,
        ));
    };
    if text.len() > IMPORT_BYTES_MAX {
        let message = format!(
            "the file is larger than {} MB; split it, and import each part",
            IMPORT_BYTES_MAX >> 20
        );
        return Err(Declined::new(Declined::TOO_LARGE, message));
    }
    let export = ParsedExport::parse(text);
    let bad = export.bad_lines();
    let is_imported = read::<Option<bool>>(&sent["skip_bad"])? == Some(true) || bad.is_empty();
    let before = designs::list(store).map_err(design_error)?;
    let mut report = json!(match is_imported {
        true => store.merge(&export).map_err(store_error)?,
        false => Imported::default(),
    });
    let after = designs::list(store).map_err(design_error)?;
    report["designs"] = json!(designs::changed_count(&before, &after));
    report["is_imported"] = json!(is_imported);
    report["bad_count"] = json!(bad.len());
    report["bad"] = json!(bad[..bad.len().min(BAD_LINES_SHOWN_MAX)]);
    Ok(report)
}
