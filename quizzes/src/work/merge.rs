//! Decides what an import does to the learner's work. Like the merge of saved designs, it needs no clock and loses
//! nothing: of two versions, the one that continues the other wins. If neither does, the imported one becomes a copy.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};

use super::documents::WorkDocument;
use super::lineage::{Lineage, RemovedVersions};
use super::{
    ImportedWork, WorkItems, WorkKey, canonical, has_work, item_text, summarize, version_of,
};

/// The effects of an import, which the caller applies.
#[derive(Debug, Default)]
pub struct WorkMerge {
    /// The items to write.
    pub changes: WorkItems,
    /// The keys and the imported values that became copies.
    pub conflicts: Vec<(String, Value)>,
    /// Sentences that tell the learner what happened.
    pub notes: Vec<String>,
}

/// Returns the item that keeps `value` as another version of `key`.
#[must_use]
pub fn conflict_copy(key: &str, value: &Value) -> (String, Value) {
    let copy = json!({ "key": key, "value": value });
    (format!("copy/{}", version_of(&copy)), copy)
}

/// Merges `imported` into `local`.
#[must_use]
pub fn merge_work(local: &WorkItems, imported: &ImportedWork) -> WorkMerge {
    let (mut items, mut merge) = (local.clone(), WorkMerge::default());
    let removed = RemovedVersions::after_undoing(&mut items, &imported.undoes);
    let (documents, removed) = split_off_removed(&imported.documents, &removed);
    let interviews = merge_journals(&mut items, &documents, &mut merge.notes);
    let mut older = 0;
    for document in &documents {
        let (mut key, value, mut is_outdated) = (document.key.clone(), &document.value, false);
        match WorkKey::parse(&document.key) {
            Some(WorkKey::Journal(_)) => continue,
            Some(WorkKey::Settings) => {
                merge_settings(items.entry(key).or_insert_with(|| value.clone()), value);
                continue;
            }
            Some(WorkKey::Copy) => {
                let own = value["key"].as_str().and_then(|it| local.get(it));
                if own != Some(&value["value"]) {
                    items.entry(key).or_insert_with(|| value.clone());
                }
                continue;
            }
            Some(WorkKey::InterviewDraft(id, name)) => {
                if let Some((id, is_behind)) = interviews.get(id) {
                    (key, is_outdated) = (format!("interview/draft/{id}/{name}"), *is_behind);
                }
            }
            _ => {}
        }
        let own = items.get(&key).filter(|it| has_work(&key, it));
        let (mine, theirs) = (Lineage::of_item(&items, &key), document.lineage());
        let (is_older, is_newer) = (mine.includes(&theirs), theirs.includes(&mine));
        let has_same_text =
            item_text(value).is_some() && own.and_then(item_text) == item_text(value);
        match own {
            Some(own) if canonical(own) == canonical(value) => {
                items.extend([mine.joined_with(&theirs).to_row(&key)]);
            }
            // A missing draft comes back even from an old export, because the learner may have lost its file.
            None if !is_outdated => items.extend([theirs.to_row(&key), (key, value.clone())]),
            Some(_) if is_newer && !is_older && !is_outdated => {
                items.extend([theirs.replacing(&mine).to_row(&key), (key, value.clone())]);
            }
            _ if has_same_text => {}
            None if is_older => {}
            _ if is_older && !is_newer => older += 1,
            _ => merge.conflicts.push((key, value.clone())),
        }
    }
    items.retain(|key, value| local.get(key) != Some(value));
    let added = summarize(&items).map(|it| format!("Imported {it}."));
    merge.notes.splice(..0, added);
    merge.conflicts.retain(|(key, value)| {
        let (key, copy) = conflict_copy(key, value);
        !local.values().any(|it| *it == copy) && items.insert(key, copy).is_none()
    });
    let differing = count_drafts(merge.conflicts.len(), "differs", "differ");
    merge.notes.extend(differing.map(|it| {
        format!("{it} from yours, so Kvorum kept both. To choose, see \"Other versions\" on the Settings page.")
    }));
    let older = count_drafts(older, "is", "are");
    merge
        .notes
        .extend(older.map(|it| format!("{it} older than yours, so Kvorum kept yours.")));
    let removed = summarize(removed.iter().map(|it| (&it.key, &it.value)));
    merge.notes.extend(removed.map(|it| {
        format!("Skipped {it} that a reset removed here. To undo a reset, import its backup.")
    }));
    let omitted = imported.omitted.iter();
    merge
        .notes
        .extend(omitted.map(|it| format!("This export was incomplete when it was made: {it}.")));
    merge.changes = items;
    merge
}

fn count_drafts(count: usize, singular_verb: &str, plural_verb: &str) -> Option<String> {
    match count {
        0 => None,
        1 => Some(format!("1 imported draft {singular_verb}")),
        _ => Some(format!("{count} imported drafts {plural_verb}")),
    }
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
