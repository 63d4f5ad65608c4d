//! Decides what an import does to the learner's work. It needs no clock, and loses nothing: an imported text replaces
//! one that it descends from, and otherwise the learner's text stays. The text that loses becomes a copy.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use super::copies::{LosingVersion, LossReason, has_copy, has_same_text, is_in_place, keep_copies};
use super::documents::WorkDocument;
use super::lineage::{Lineage, RemovedVersions};
use super::places::merge_place;
use super::{ImportedWork, WorkItems, WorkKey, canonical, has_work, item_text, summarize};
use crate::designs::{self, SavedDesign};
use crate::store::{Imported, ParsedExport, RecordError, StudyStore};

/// The effects of an import.
#[derive(Debug)]
pub struct WorkMerge<'a> {
    local: &'a WorkItems,
    merged: WorkItems,
    notes: Vec<String>,
    /// The versions that need a copy. A caller that keeps one in a file can remove it.
    pub losers: Vec<LosingVersion>,
}

impl WorkMerge<'_> {
    /// Returns the items to write, with a copy of each losing version, and sentences that tell the learner what happened.
    #[must_use]
    pub fn finish(mut self) -> (WorkItems, Vec<String>) {
        let is_changed = |key: &String, value: &Value| self.local.get(key) != Some(value);
        let added = summarize(self.merged.iter().filter(|it| is_changed(it.0, it.1)));
        let mut notes = Vec::from_iter(added.map(|it| format!("Imported {it}.")));
        notes.extend(keep_copies(&mut self.merged, &self.losers));
        notes.extend(self.notes);
        self.merged.retain(|key, value| is_changed(key, value));
        (self.merged, notes)
    }
}

/// Adds an export's answers and saved designs to `store`. Returns the counts, and the designs that lost.
///
/// # Errors
/// Returns [`RecordError`] if the store can't be read or written.
pub fn merge_log(
    store: &dyn StudyStore,
    export: &ParsedExport,
) -> Result<(Imported, Vec<LosingVersion>), RecordError> {
    let own = designs::current(store)?;
    let imported = store.merge(export)?;
    let merged = designs::current(store)?;
    let is_gone = |design: &&SavedDesign| merged.iter().all(|it| it.text != design.text);
    let mut losers = Vec::new();
    for (side, reason) in [
        (own, LossReason::Replaced),
        (designs::in_export(export), LossReason::Older),
    ] {
        let gone = side.iter().filter(is_gone);
        losers.extend(gone.map(|it| LosingVersion::of_design(it, reason)));
    }
    Ok((imported, losers))
}

/// Merges `imported` into `local`. `losers` are those of [`merge_log`].
#[must_use]
pub fn merge_work<'a>(
    local: &'a WorkItems,
    imported: &ImportedWork,
    mut losers: Vec<LosingVersion>,
) -> WorkMerge<'a> {
    let (mut items, mut notes) = (local.clone(), Vec::new());
    let removed = RemovedVersions::after_undoing(&mut items, &imported.undoes);
    let (documents, removed) = split_off_removed(&imported.documents, &removed);
    let interviews = merge_journals(&mut items, &documents, &mut notes);
    let mut copies = Vec::new();
    for document in documents {
        let (mut key, value, mut is_outdated) = (document.key.clone(), &document.value, false);
        match WorkKey::parse(&document.key) {
            Some(WorkKey::Journal(_)) => continue,
            Some(WorkKey::Place(_)) => {
                merge_place(&mut items, key, value);
                continue;
            }
            Some(WorkKey::Settings) => {
                merge_settings(items.entry(key).or_insert_with(|| value.clone()), value);
                continue;
            }
            Some(WorkKey::Copy) => {
                copies.push(document);
                continue;
            }
            // Even a missing file stays missing, so that starting its task gives the learner a starter.
            Some(WorkKey::Code(_) | WorkKey::Challenge(_)) if is_empty(value) => continue,
            Some(WorkKey::InterviewDraft(id, name)) => {
                if let Some((id, is_behind)) = interviews.get(id) {
                    (key, is_outdated) = (format!("interview/draft/{id}/{name}"), *is_behind);
                }
            }
            _ => {}
        }
        losers.extend(merge_draft(&mut items, key, document, is_outdated));
    }
    for WorkDocument { key, value, .. } in copies {
        let (subject, text) = (value["key"].as_str().unwrap_or_default(), &value["value"]);
        if !is_in_place(&items, subject, text) && !has_copy(&items, subject, text) {
            items.insert(key.clone(), value.clone());
        }
    }
    losers.retain(|it| !is_blank(&it.value) && !is_in_place(&items, &it.key, &it.value));
    let removed = summarize(removed.iter().map(|it| (&it.key, &it.value)));
    notes.extend(removed.map(|it| {
        format!("Skipped {it} that a reset removed here. To undo a reset, import its backup.")
    }));
    let omitted = imported.omitted.iter();
    notes.extend(omitted.map(|it| format!("This export was incomplete when it was made: {it}.")));
    WorkMerge {
        local,
        merged: items,
        notes,
        losers,
    }
}

fn is_empty(value: &Value) -> bool {
    item_text(value).is_some_and(|it| it.trim().is_empty())
}

/// Returns whether a draft's text is empty, or is the one that the learner started from.
fn is_blank(value: &Value) -> bool {
    is_empty(value) || value["text"].is_string() && value["text"] == value["opening"]
}

/// Chooses between the draft under `key` and an imported one, and returns the other. The imported one `is_outdated` if its
/// interview has gone on here.
fn merge_draft(
    items: &mut WorkItems,
    key: String,
    document: &WorkDocument,
    is_outdated: bool,
) -> Option<LosingVersion> {
    let value = &document.value;
    let own = items.get(&key).filter(|it| has_work(&key, it));
    let (mine, theirs) = (Lineage::of_item(items, &key), document.lineage());
    let (is_older, is_newer) = (mine.includes(&theirs), theirs.includes(&mine));
    // Any work replaces a blank draft, even from an old export, because the learner may have lost or emptied its file.
    let own = own.filter(|it| !is_blank(it) || is_blank(value)).cloned();
    let reason = match own {
        Some(own) if canonical(&own) == canonical(value) => {
            items.extend([mine.joined_with(&theirs).to_row(&key)]);
            return None;
        }
        None if !is_outdated => {
            items.extend([theirs.to_row(&key), (key, value.clone())]);
            return None;
        }
        Some(own) if is_blank(value) && !has_same_text(&own, value) => return None,
        Some(own) if is_newer && !is_older && !is_outdated => {
            let versions = theirs.replacing(&mine).to_row(&key);
            items.extend([versions, (key.clone(), value.clone())]);
            let (value, reason) = (own, LossReason::Replaced);
            return Some(LosingVersion { key, value, reason });
        }
        None if is_older => LossReason::Older,
        _ if is_older && !is_newer => LossReason::Older,
        _ => LossReason::Conflict,
    };
    let value = value.clone();
    Some(LosingVersion { key, value, reason })
}

/// Returns the documents to merge, and those that a reset removed here. An interview is removed only if all its parts are.
fn split_off_removed<'a>(
    documents: &'a [WorkDocument],
    removed: &RemovedVersions,
) -> (Vec<&'a WorkDocument>, Vec<&'a WorkDocument>) {
    // All parts of an interview have one subject.
    let subject = |document: &'a WorkDocument| match WorkKey::parse(&document.key) {
        Some(WorkKey::Journal(id) | WorkKey::InterviewDraft(id, _)) => id,
        _ => document.key.as_str(),
    };
    let is_new = |it: &&WorkDocument| !removed.contains(&it.key, &it.value, &it.lineage());
    let wanted = BTreeSet::from_iter(documents.iter().filter(is_new).map(subject));
    documents
        .iter()
        .partition(|it| wanted.contains(subject(it)))
}

/// Extends each interview that an imported journal continues, and adds the other journals under unused IDs. Returns each
/// imported interview's ID here, and whether the import is behind it.
fn merge_journals<'a>(
    items: &mut WorkItems,
    documents: &[&'a WorkDocument],
    notes: &mut Vec<String>,
) -> BTreeMap<&'a str, (String, bool)> {
    let key_of = |id: &str| format!("interview/journal/{id}");
    let mut interviews = BTreeMap::new();
    for document in documents {
        let Some((id, entries)) = as_journal(&document.key, &document.value) else {
            continue;
        };
        let journals = items.iter().filter_map(|it| as_journal(it.0, it.1));
        let related = journals.filter(|(_, own)| {
            let mut pairs = own.iter().zip(entries);
            pairs.all(|(one, other)| canonical(one) == canonical(other))
        });
        let (own_id, length) = match related.max_by_key(|it| it.0 == id) {
            Some((own_id, own)) => (own_id.to_owned(), own.len()),
            None if !items.contains_key(&document.key) => (id.to_owned(), 0),
            None => {
                let scenario = id.rsplit_once('-').map_or(id, |it| it.0);
                let unused = (1..).map(|it| format!("{scenario}-{it}")).find(|id| {
                    let key = key_of(id);
                    !items.contains_key(&key) && documents.iter().all(|it| it.key != key)
                });
                let unused = unused.expect("some number must be unused");
                notes.push(format!(
                    "You have a different interview {id}, so the imported one is {unused}."
                ));
                (unused, 0)
            }
        };
        if length < entries.len() {
            items.insert(key_of(&own_id), document.value.clone());
        }
        interviews
            .entry(id)
            .or_insert((own_id, length > entries.len()));
    }
    interviews
}

fn as_journal<'a>(key: &'a str, value: &'a Value) -> Option<(&'a str, &'a [Value])> {
    match (WorkKey::parse(key)?, value.as_array()?) {
        (WorkKey::Journal(id), entries) if !entries.is_empty() => Some((id, entries)),
        _ => None,
    }
}

/// Adds the levels and working times that `own` lacks, and keeps the higher of two hint counts.
fn merge_settings(own: &mut Value, imported: &Value) {
    for table in ["hints", "work"] {
        let own = own.get_mut(table).and_then(Value::as_object_mut);
        let Some((own, imported)) = own.zip(imported[table].as_object()) else {
            continue;
        };
        for (item, value) in imported {
            if own.get(item).is_none_or(|it| it.as_u64() < value.as_u64()) {
                own.insert(item.clone(), value.clone());
            }
        }
    }
}
