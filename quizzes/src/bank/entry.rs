//! Parses the structure that all bank files share: a TOML array of tables, each with a permanent id.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use serde::de::DeserializeOwned;
use toml::Spanned;
use toml::de::{DeTable, DeValue};
use uuid::Uuid;

use super::{BankError, BankFile, revision};
use crate::lesson::STAFF_CHAPTER;

/// One parsed table from a bank file, such as a question or a poll.
pub(super) struct BankEntry<T> {
    pub place: EntryLocation,
    /// A hash of the entry as 16 hexadecimal digits, which changes with every edit.
    pub revision: String,
    pub fields: T,
}

/// The location of an entry in the bank, for error messages.
#[derive(Clone, Debug)]
pub(super) struct EntryLocation {
    file: Arc<str>,
    list: &'static str,
    /// The entry's position in its file, starting at 1.
    number: usize,
    id: String,
}

/// Parses a TOML file that contains only one array of tables, whose name is `list`.
pub(super) fn parse_entries<T: DeserializeOwned>(
    file: &BankFile<'_>,
    list: &'static str,
) -> Result<Vec<BankEntry<T>>, BankError> {
    let refuse = |message: String| BankError::File {
        file: file.name.to_owned(),
        message,
    };
    let table = DeTable::parse(file.text).map_err(|error| refuse(error.to_string()))?;
    let name: Arc<str> = file.name.into();
    let written = table.get_ref().get(list).map(Spanned::get_ref);
    let written = written.and_then(DeValue::as_array).into_iter().flatten();
    let marks: Vec<(EntryLocation, String)> = (1..)
        .zip(written.map(Spanned::get_ref))
        .map(|(number, entry)| {
            let id = entry.get("id").and_then(|id| id.get_ref().as_str());
            let place = EntryLocation::new(name.clone(), list, number, id.unwrap_or_default());
            (place, revision::hash_value(entry))
        })
        .collect();
    // The deserializer doesn't have the source text, so on failure, parse the text again to get an error with a line
    // number.
    let misfit = |error| {
        let with_line = toml::from_str::<BTreeMap<String, Vec<T>>>(file.text).err();
        refuse(with_line.unwrap_or(error).to_string())
    };
    let mut lists: BTreeMap<String, Vec<T>> =
        serde::Deserialize::deserialize(toml::Deserializer::from(table)).map_err(misfit)?;
    let fields = lists.remove(list).unwrap_or_default();
    if let Some(other) = lists.keys().next() {
        return Err(refuse(format!(
            "unexpected '{other}'; this file can contain only [[{list}]]"
        )));
    }
    let entries = marks.into_iter().zip(fields);
    Ok(entries
        .map(|((place, revision), fields)| BankEntry {
            place,
            revision,
            fields,
        })
        .collect())
}

impl EntryLocation {
    pub(super) fn new(file: Arc<str>, list: &'static str, number: usize, id: &str) -> Self {
        Self {
            file,
            list,
            number,
            id: id.to_owned(),
        }
    }

    pub(super) fn error(&self, field: impl Into<String>, message: impl Into<String>) -> BankError {
        BankError::Field {
            file: self.file.to_string(),
            list: self.list,
            number: self.number,
            id: self.id.clone(),
            field: field.into(),
            message: message.into(),
        }
    }

    /// Checks that `id` is a random UUID that isn't in `ids` yet, and that `lesson` exists. Adds the id to `ids`.
    pub(super) fn check_id_and_lesson(
        &self,
        id: Uuid,
        lesson: u8,
        ids: &mut BTreeSet<Uuid>,
    ) -> Result<(), BankError> {
        if id.get_version_num() != 4 {
            return Err(self.error("id", "not a random (version 4) uuid"));
        }
        if !ids.insert(id) {
            return Err(self.error("id", "this id is already in use"));
        }
        if !(1..=STAFF_CHAPTER).contains(&lesson) {
            return Err(self.error("lesson", format!("expected 1 to {STAFF_CHAPTER}")));
        }
        Ok(())
    }

    /// Checks that none of the given fields is blank.
    pub(super) fn require_nonblank<'t>(
        &self,
        texts: impl IntoIterator<Item = (&'t str, &'t String)>,
    ) -> Result<(), BankError> {
        let mut texts = texts.into_iter();
        match texts.find(|(_, text)| text.trim().is_empty()) {
            Some((field, _)) => Err(self.error(field, "it is empty")),
            None => Ok(()),
        }
    }
}
