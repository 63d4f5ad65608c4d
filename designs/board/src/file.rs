//! Reads and edits a design file in place, keeping its comments, its order and the settings that an edit doesn't name.

use std::borrow::Cow;

use kvorum::base::internal::toml_advice::syntax_advice;
use kvorum_design::line_number_at;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use toml_edit::{Array, DocumentMut, Item, Table, TableLike, Value};

use super::{BoardProblem, TEXT_BYTES_MAX, too_long_message};
use crate::design::{check_version, extract_comments, open_design_file};
use crate::scenario::{self, Scenario};

/// The position of a new section, which puts it after all those that were parsed.
const NEW_SECTION_POSITION: isize = isize::MAX - 1;

/// A design file with valid TOML syntax. Its drawing and its settings may still be invalid.
#[derive(Debug)]
pub(super) struct BoardFile {
    original: String,
    pub(super) document: DocumentMut,
}

/// The part of the file that must have the right type before anything can be edited.
#[derive(Debug, Deserialize)]
struct ClaimList {
    #[serde(rename = "claims")]
    _claims: Option<Vec<String>>,
}

impl BoardFile {
    pub(super) fn parse(text: &str) -> Result<Self, BoardProblem> {
        if text.len() > TEXT_BYTES_MAX {
            return Err(BoardProblem::general(too_long_message()));
        }
        check_version(text)?;
        let document = text.parse::<DocumentMut>().map_err(|error| {
            let offset = error.span().map(|span| span.start);
            let advice = offset.and_then(|offset| syntax_advice(text, offset));
            problem_at(text, advice.as_deref().unwrap_or(error.message()), offset)
        })?;
        deserialize::<ClaimList>(text)?;
        Ok(Self {
            original: text.to_owned(),
            document,
        })
    }

    /// Returns the edited file. A comment whose line was removed moves to the end, so nothing that was typed is lost.
    pub(super) fn text(&self) -> String {
        let mut text = self.document.to_string();
        let mut kept = extract_comments(&text);
        for comment in extract_comments(&self.original) {
            match kept.iter().position(|other| *other == comment) {
                Some(index) => drop(kept.swap_remove(index)),
                None if text.ends_with('\n') => text.push_str(&format!("{comment}\n")),
                None => text.push_str(&format!("\n{comment}\n")),
            }
        }
        text
    }

    /// Returns the value of a setting such as `workload.rate`, as it is written.
    fn written_value(&self, name: &str) -> Option<&Value> {
        match name.split_once('.') {
            Some((section, key)) => self.document.get(section)?.get(key)?.as_value(),
            None => self.document.get(name)?.as_value(),
        }
    }

    pub(super) fn scenario(&self) -> Option<&'static Scenario> {
        scenario::find(self.written_value("scenario")?.as_str()?)
    }

    fn workload_events(&self) -> Vec<String> {
        Vec::from_iter(texts_of(self.written_value("workload.events")).map(str::to_owned))
    }

    pub(super) fn set_workload_events(&mut self, events: &[String]) {
        if self.workload_events() != events {
            let values = events.iter().map(|it| Value::from(it.as_str())).collect();
            let workload = self.get_or_create_section("workload");
            replace_list(workload, "events", values, &text_of);
        }
    }

    pub(super) fn claims(&self) -> Vec<&str> {
        texts_of(self.written_value("claims")).collect()
    }

    pub(super) fn set_setting(&mut self, name: &str, value: Option<&str>) {
        let Some(value) = value else {
            if self.written_value(name).is_some() {
                let (table, key) = self.setting_table_and_key(name);
                table.remove(key);
            }
            return;
        };
        let (table, key) = self.setting_table_and_key(name);
        replace_entry(table, key, to_toml_value(value).into());
    }

    /// Returns the table that holds a setting, and the setting's key in it.
    fn setting_table_and_key<'a>(&mut self, name: &'a str) -> (&mut dyn TableLike, &'a str) {
        match name.split_once('.') {
            Some((section, key)) => (self.get_or_create_section(section), key),
            None => (self.document.as_table_mut(), name),
        }
    }

    /// Returns a section, and creates it at the end of the file if necessary.
    pub(super) fn get_or_create_section(&mut self, name: &str) -> &mut dyn TableLike {
        if !self.document.get(name).is_some_and(Item::is_table_like) {
            let mut table = Table::new();
            table.set_position(Some(NEW_SECTION_POSITION));
            self.document.insert(name, table.into());
        }
        let section = self.document[name].as_table_like_mut();
        section.expect("the section exists, or it was just created")
    }
}

/// Opens a design file for a call whose error is one message.
pub(super) fn open_text(text: &str) -> Result<Cow<'_, str>, String> {
    open_design_file(text)
        .map_err(|problems| Vec::from_iter(problems.iter().map(ToString::to_string)).join("; "))
}

/// Reads some of a file's keys, and reports the line of one that has the wrong type.
fn deserialize<T: DeserializeOwned>(text: &str) -> Result<T, BoardProblem> {
    toml::from_str(text)
        .map_err(|error| problem_at(text, error.message(), error.span().map(|span| span.start)))
}

fn problem_at(text: &str, message: &str, offset: Option<usize>) -> BoardProblem {
    BoardProblem::general(message).at_line(offset.map(|it| line_number_at(text, it)))
}

/// Converts a value from script syntax to TOML.
fn to_toml_value(text: &str) -> Value {
    match (text, text.parse::<i64>()) {
        ("on", _) => true.into(),
        ("off", _) => false.into(),
        (_, Ok(number)) => number.into(),
        _ => text.into(),
    }
}

/// Replaces a list with `values`, one per line. An item that was there before keeps the comments next to it.
pub(super) fn replace_list(
    table: &mut dyn TableLike,
    key: &str,
    values: Vec<Value>,
    identity: &dyn Fn(&Value) -> String,
) {
    let old = table.get(key).and_then(Item::as_array);
    let old = old.cloned().unwrap_or_default();
    // The text before an item starts with the end of the previous item's line, which may have that item's comment.
    let raw = |text: Option<&toml_edit::RawString>| {
        let text = text.and_then(toml_edit::RawString::as_str);
        text.unwrap_or_default().to_owned()
    };
    let gaps = old.iter().map(|value| raw(value.decor().prefix()));
    let gaps: Vec<String> = gaps.chain([raw(Some(old.trailing()))]).collect();
    let beside = |gap: &str| gap.lines().next().unwrap_or("").trim_end().to_owned();
    let above = |gap: &str| -> String {
        let lines = gap.lines().skip(1).map(str::trim);
        let comments = lines.filter(|line| !line.is_empty());
        comments.map(|line| format!("\n  {line}")).collect()
    };
    let (mut list, mut line_end) = (Array::new(), beside(&gaps[0]));
    for value in values {
        let index = old.iter().position(|it| identity(it) == identity(&value));
        let comments = index.map_or_else(String::new, |index| above(&gaps[index]));
        list.push_formatted(value.decorated(format!("{line_end}{comments}\n  "), ""));
        line_end = index.map_or_else(String::new, |index| beside(&gaps[index + 1]));
    }
    if !list.is_empty() {
        list.set_trailing_comma(true);
        list.set_trailing(format!("{line_end}{}\n", above(&gaps[old.len()])));
    }
    replace_entry(table, key, Value::from(list).into());
}

/// Writes a value or an inline table, in the form and with the comment of the entry that it replaces.
pub(super) fn replace_entry(section: &mut dyn TableLike, name: &str, item: Item) {
    match (section.get_mut(name), item) {
        (Some(Item::Value(old)), Item::Value(mut value)) => {
            *value.decor_mut() = old.decor().clone();
            *old = value;
        }
        (Some(Item::Table(old)), Item::Value(Value::InlineTable(value))) => {
            old.clear();
            old.extend(value.into_table());
        }
        (_, item) => drop(section.insert(name, item)),
    }
}

/// Returns the text items of a list, or nothing if there is no such list.
fn texts_of(list: Option<&Value>) -> impl Iterator<Item = &str> {
    let items = list.and_then(Value::as_array).into_iter().flatten();
    items.filter_map(Value::as_str)
}

/// Identifies an item of a list of sentences for [`replace_list`].
fn text_of(value: &Value) -> String {
    value.as_str().unwrap_or_default().to_owned()
}
