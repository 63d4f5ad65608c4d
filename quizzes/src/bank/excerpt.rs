//! A part of the built-in bank as JSON, so that a web page can grade its questions without the whole bank or a TOML
//! parser.

use std::collections::BTreeSet;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::entry::{BankEntry, EntryLocation, parse_entries};
use super::{Bank, BankError, BankFile, embedded};

/// Some questions and polls of the built-in bank, and the misconceptions that they need.
#[derive(Clone, Debug, Default, Deserialize, Serialize)]
pub struct BankExcerpt {
    questions: Vec<ExcerptEntry>,
    misconceptions: Vec<ExcerptEntry>,
    polls: Vec<ExcerptEntry>,
}

/// The revision and the fields of an entry. The revision is a hash of the TOML, so it can't be computed from the fields.
type ExcerptEntry = (String, Value);

impl BankExcerpt {
    /// Returns the whole built-in bank.
    ///
    /// # Errors
    /// Returns [`BankError`] if the built-in files are invalid, which the tests rule out.
    pub fn embedded() -> Result<Self, BankError> {
        let read = |files: &[BankFile<'_>], list| {
            let mut all = Vec::new();
            for file in files {
                let found = parse_entries::<Value>(file, list)?.into_iter();
                all.extend(found.map(|entry| (entry.revision, entry.fields)));
            }
            Ok(all)
        };
        Ok(Self {
            questions: read(embedded::questions(), "question")?,
            misconceptions: read(&[embedded::misconceptions()], "misconception")?,
            polls: read(&[embedded::polls()], "poll")?,
        })
    }

    /// Returns the questions and misconceptions whose ids are in `ids`, the misconceptions that those questions name,
    /// and the polls of `lessons`.
    #[must_use]
    pub fn select(&self, ids: &BTreeSet<&str>, lessons: &BTreeSet<u8>) -> Self {
        let with_ids = |all: &[ExcerptEntry], ids: &BTreeSet<&str>| -> Vec<ExcerptEntry> {
            let is_named =
                |fields: &Value| fields["id"].as_str().is_some_and(|id| ids.contains(id));
            let named = all.iter().filter(|(_, fields)| is_named(fields));
            named.cloned().collect()
        };
        let questions = with_ids(&self.questions, ids);
        let mut needed = ids.clone();
        for (_, fields) in &questions {
            collect_misconceptions(fields, &mut needed);
        }
        let misconceptions = with_ids(&self.misconceptions, &needed);
        let polls = self.polls.iter();
        let polls =
            polls.filter(|(_, poll)| lessons.iter().any(|&lesson| poll["lesson"] == lesson));
        Self {
            questions,
            misconceptions,
            polls: polls.cloned().collect(),
        }
    }

    /// Validates the entries as [`Bank::load`] does, and returns them as a bank.
    ///
    /// # Errors
    /// Returns a [`BankError`] for the first invalid entry.
    pub fn to_bank(&self) -> Result<Bank, BankError> {
        Bank::from_entries(
            [deserialize_entries(&self.questions, "question")],
            deserialize_entries(&self.misconceptions, "misconception")?,
            deserialize_entries(&self.polls, "poll"),
        )
    }
}

fn collect_misconceptions<'a>(value: &'a Value, ids: &mut BTreeSet<&'a str>) {
    ids.extend(value["misconception"].as_str());
    let items = value.as_array().into_iter().flatten();
    let fields = value.as_object().into_iter().flat_map(|map| map.values());
    for child in items.chain(fields) {
        collect_misconceptions(child, ids);
    }
}

fn deserialize_entries<T: DeserializeOwned>(
    all: &[ExcerptEntry],
    list: &'static str,
) -> Result<Vec<BankEntry<T>>, BankError> {
    let entry = |(number, (revision, fields)): (usize, &ExcerptEntry)| {
        let id = fields["id"].as_str().unwrap_or_default();
        let place = EntryLocation::new("the page".into(), list, number, id);
        Ok(BankEntry {
            fields: T::deserialize(fields).map_err(|error| place.error(list, error.to_string()))?,
            revision: revision.clone(),
            place,
        })
    };
    (1..).zip(all).map(entry).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_question_and_poll_is_the_same_in_an_excerpt_of_its_own() {
        let (bank, whole) = (Bank::embedded().unwrap(), BankExcerpt::embedded().unwrap());
        for question in bank.questions() {
            let id = question.id.to_string();
            let excerpt = whole.select(&[id.as_str()].into(), &[question.lesson].into());
            let json = serde_json::to_string(&excerpt).unwrap();
            let excerpt: BankExcerpt = serde_json::from_str(&json).unwrap();
            let part = excerpt.to_bank().unwrap();
            assert_eq!(
                format!("{:?}", part.questions()),
                format!("{:?}", [question])
            );
            assert!(part.polls().eq(bank.poll(question.lesson)));
            assert!(part.misconceptions().count() <= question.misconceptions().len());
        }
    }
}
