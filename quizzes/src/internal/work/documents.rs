//! Writes work into an export, and takes it out of one.
//!
//! An item is one document, whose checksum is in the `revision` of each of its lines. An earlier release imports such
//! lines without opening them, and exports them again.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::{VERSIONS_PREFIX, WorkItems, canonical, has_work, validate_item};
use crate::bank::revision::hash_text;
use crate::store::documents::{is_document, split};
use crate::store::transfer::RecordLine;
use crate::store::{Attempt, BadExportLine, ParsedExport, RecordError, StudyStore, export_lines};

const ITEM_PREFIX: &str = "work/";
/// The maximum number of items in one import.
const DOCUMENTS_MAX: usize = 10_000;

/// One item of an export.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct WorkDocument {
    pub(super) key: String,
    pub(super) value: Value,
    /// The versions that this one descends from, and may therefore replace.
    #[serde(default)]
    pub(super) replaces: Vec<String>,
}

/// Returns a complete export, and the reason for each item that it had to leave out.
///
/// # Errors
/// Returns [`RecordError`] if the store can't be read.
pub fn export_text(
    store: &dyn StudyStore,
    items: &WorkItems,
) -> Result<(String, Vec<String>), RecordError> {
    let mut text = String::from_iter(export_lines(store)?.map(|line| line + "\n"));
    let mut omitted = Vec::new();
    for (key, value) in items.iter().filter(|it| has_work(it.0, it.1)) {
        if let Err(problem) = validate_item(key, value) {
            omitted.push(problem);
            continue;
        }
        let replaces = items.get(&format!("{VERSIONS_PREFIX}{key}"));
        let document =
            json!({ "key": key, "replaces": replaces.unwrap_or(&json!([])), "value": value });
        let document = escape_to_ascii(&canonical(&document).to_string());
        let checksum = hash_text(&document);
        for mut part in split(&format!("{ITEM_PREFIX}{checksum}"), &document, 0) {
            part.revision.clone_from(&checksum);
            text += &serde_json::to_string(&RecordLine::Attempt(part))
                .expect("a record must serialize to JSON");
            text.push('\n');
        }
    }
    Ok((text, omitted))
}

/// Escapes JSON text, so that a shell that changes the encoding of its output can't break the checksum.
fn escape_to_ascii(json: &str) -> String {
    let mut escaped = String::with_capacity(json.len());
    for unit in json.encode_utf16() {
        match u8::try_from(unit) {
            Ok(byte @ b' '..=b'~') => escaped.push(byte.into()),
            _ => escaped += &format!("\\u{unit:04x}"),
        }
    }
    escaped
}

/// Removes the work from `export`, and returns it. A damaged item becomes one of the export's bad lines.
pub fn take_documents(export: &mut ParsedExport) -> Vec<WorkDocument> {
    let mut found: BTreeMap<String, (u64, BTreeMap<u64, Attempt>)> = BTreeMap::new();
    for (number, line) in std::mem::take(&mut export.lines) {
        match line {
            RecordLine::Attempt(part)
                if is_document(&part) && part.item.starts_with(ITEM_PREFIX) =>
            {
                let entry = found.entry(part.item.clone());
                let (_, parts) = entry.or_insert((number, BTreeMap::new()));
                parts.insert(part.seed, part);
            }
            other => export.lines.push((number, other)),
        }
    }
    let mut documents = Vec::new();
    for (line, parts) in BTreeMap::from_iter(found.into_values()) {
        let document = match documents.len() {
            DOCUMENTS_MAX => Err(format!("more than {DOCUMENTS_MAX} drafts: split the file")),
            _ => join_parts(&parts),
        };
        match document {
            Ok(document) => documents.push(document),
            Err(problem) => export.bad.push(BadExportLine {
                line,
                error: format!("line {line}: {problem}"),
            }),
        }
    }
    // The current items come last in an export, after any that an earlier release left unopened, and must merge first.
    documents.reverse();
    documents
}

fn join_parts(parts: &BTreeMap<u64, Attempt>) -> Result<WorkDocument, String> {
    let text = String::from_iter(parts.values().map(|part| part.answer.as_str()));
    let checksum = hash_text(&text);
    // A page that exports without its WebAssembly module writes no checksum.
    let is_intact = |part: &Attempt| part.revision.is_empty() || part.revision == checksum;
    let document = serde_json::from_str::<WorkDocument>(&text).ok();
    let document = document.filter(|_| parts.values().all(is_intact)).ok_or(
        "the saved work that starts here is incomplete or was changed; import the original file, or export it again",
    )?;
    validate_item(&document.key, &document.value).map_err(|problem| {
        format!("{problem}; export it again, or use the newer Kvorum if one wrote this export")
    })?;
    Ok(document)
}
