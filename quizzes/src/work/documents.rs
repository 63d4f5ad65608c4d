//! Writes work into an export, and takes it out of one.
//!
//! An item is one document, whose checksum is in the `revision` of each of its lines. A program that knows only answers
//! imports such lines without opening them, and exports them again.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::lineage::Lineage;
use super::{WorkItems, WorkKey, canonical, has_work, summarize, validate_item};
use crate::bank::revision::hash_text;
use crate::store::documents::{is_document, split};
use crate::store::header::ExportHeader;
use crate::store::transfer::{RecordLine, SPLIT_ADVICE};
use crate::store::{
    Attempt, BadExportLine, ParsedExport, RecordError, Reset, StudyStore, export_lines,
};

const ITEM_PREFIX: &str = "work/";
/// The maximum number of items in one import.
const DOCUMENTS_MAX: usize = 10_000;

/// One item of an export.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct WorkDocument {
    pub(super) key: String,
    pub(super) value: Value,
    /// This version, and those that it descends from and may therefore replace.
    #[serde(default)]
    pub(super) replaces: Lineage,
}

impl WorkDocument {
    pub(super) fn lineage(&self) -> Lineage {
        self.replaces.of_import(&self.value)
    }
}

/// An export of the answers and the work.
#[derive(Debug)]
pub struct ExportedWork {
    /// The file's contents.
    pub text: String,
    /// The counts of the work in it, if it has any.
    pub summary: Option<String>,
    /// The reason for each piece of work that it should have, but lacks.
    pub omitted: Vec<String>,
    /// The rows to store, so that the next export shows which drafts continue those in this one.
    pub versions: WorkItems,
}

/// The work in an export, and what its header says.
#[derive(Clone, Debug, Default)]
pub struct ImportedWork {
    pub(super) documents: Vec<WorkDocument>,
    pub(super) undoes: Vec<Reset>,
    pub(super) omitted: Vec<String>,
    /// Whether the file is shorter than its header says.
    pub is_cut: bool,
}

impl ImportedWork {
    /// Returns whether the export has only answers.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.documents.is_empty()
    }

    /// Returns this work without the items whose key and value `is_unwanted`.
    #[must_use]
    pub fn without(&self, is_unwanted: impl Fn(&str, &Value) -> bool) -> Self {
        let mut work = self.clone();
        work.documents.retain(|it| !is_unwanted(&it.key, &it.value));
        work
    }
}

/// Exports `store` and `items`. `omitted` has the reasons for any work that `items` lacks. Importing the export undoes the
/// resets in `undoes`.
///
/// # Errors
/// Returns [`RecordError`] if the store can't be read.
pub fn export_work(
    store: &dyn StudyStore,
    items: &WorkItems,
    mut omitted: Vec<String>,
    undoes: &[Reset],
) -> Result<ExportedWork, RecordError> {
    let mut lines = Vec::from_iter(export_lines(store)?);
    let (mut included, mut versions) = (Vec::new(), WorkItems::new());
    for (key, value) in items.iter().filter(|it| has_work(it.0, it.1)) {
        if let Err(problem) = validate_item(key, value) {
            omitted.push(problem);
            continue;
        }
        included.push((key, value));
        let mut replaces = Lineage::default();
        if WorkKey::parse(key).is_some_and(WorkKey::has_versions) {
            replaces = Lineage::of_item(items, key);
            versions.extend([replaces.to_row(key)]);
        }
        let document = json!({ "key": key, "replaces": replaces, "value": value });
        let document = escape_to_ascii(&canonical(&document).to_string());
        let checksum = hash_text(&document);
        for mut part in split(&format!("{ITEM_PREFIX}{checksum}"), &document, 0) {
            part.revision.clone_from(&checksum);
            let line = serde_json::to_string(&RecordLine::Attempt(part));
            lines.push(line.expect("a record must serialize to JSON"));
        }
    }
    versions.retain(|key, row| items.get(key) != Some(row));
    lines.insert(
        0,
        ExportHeader::new(lines.len(), &omitted, undoes).to_line(),
    );
    Ok(ExportedWork {
        text: lines.join("\n") + "\n",
        summary: summarize(included),
        omitted,
        versions,
    })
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
pub fn take_work(export: &mut ParsedExport) -> ImportedWork {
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
            DOCUMENTS_MAX => Err(format!("more than {DOCUMENTS_MAX} drafts: {SPLIT_ADVICE}")),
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
    let header = export.header().cloned();
    let (undoes, omitted) = header.map(|it| (it.undoes, it.omitted)).unwrap_or_default();
    ImportedWork {
        documents,
        undoes,
        omitted,
        is_cut: export.is_cut,
    }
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
