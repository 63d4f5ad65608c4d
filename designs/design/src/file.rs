//! Reads and writes the TOML form of a drawing.

use kvorum_base::internal::toml_advice::syntax_advice;
use toml::de::DeTable;
use toml::{Table, Value};

use crate::data::ATTRIBUTE_LISTS;
use crate::document::{DesignDocument, PRESENTATION};
use crate::drawing::{DesignDrawing, DrawingError, DrawnArrow, DrawnBox, WrittenSettings};
use crate::part::{PARTS_SETTING, split_list};
use crate::setting::suggest;
use crate::version::{VERSION_KEY, check_graph_version, parse_version};

const LISTS: [&str; 3] = ["arrows", "claims", "scenario"];
const SECTIONS: [&str; 7] = [
    "boxes",
    "attributes",
    "operations",
    "tables",
    "workload",
    "regions",
    "review",
];
/// The spellings of an arrow, each with whether it is dashed. A longer spelling comes before any that it contains.
const ARROW_HEADS: [(&str, bool); 8] = [
    ("<-->", false),
    ("<->", false),
    ("-.->", true),
    ("..>", true),
    ("~>", true),
    ("-->", false),
    ("->", false),
    ("→", false),
];

impl DesignDrawing {
    /// Returns whether a design file lists boxes or arrows. A file with a newer version
    /// counts, whatever its entries are called.
    #[must_use]
    pub fn is_graph_file(text: &str) -> bool {
        let table = DeTable::parse_recoverable(text).0.into_inner();
        table
            .keys()
            .any(|key| matches!(key.get_ref().as_ref(), "boxes" | "arrows"))
            || check_graph_version(text).is_err()
    }

    /// Parses a file. It checks only the file's structure, so an unfinished drawing can be shown and edited.
    pub fn parse(text: &str) -> Result<Self, DrawingError> {
        DesignDocument::parse(text).map(|it| it.drawing)
    }

    /// Reads the table that was parsed from `text`.
    pub(crate) fn from_table(table: &Table, text: &str) -> Result<Self, DrawingError> {
        let mut drawing = Self::default();
        for (name, value) in table {
            drawing
                .parse_entry(name, value)
                .map_err(|advice| DrawingError::new(format!("{name}: {advice}")))?;
        }
        // A table sorts its keys, but reports should follow the file.
        let spans = DeTable::parse_recoverable(text).0.into_inner();
        let offset =
            |section: &str, id: &str| Some(spans.get(section)?.get_ref().get(id)?.span().start);
        drawing
            .boxes
            .sort_by_cached_key(|it| offset("boxes", &it.id));
        for (section, entries) in [
            ("attributes", &mut drawing.attributes),
            ("operations", &mut drawing.operations),
            ("tables", &mut drawing.tables),
        ] {
            entries.sort_by_cached_key(|it| offset(section, &it.0));
        }
        let needed = drawing.needed_version();
        drawing.version.take_if(|it| Some(*it) <= needed);
        Ok(drawing)
    }

    fn parse_entry(&mut self, name: &str, value: &Value) -> Result<(), String> {
        let is_misplaced = |key: &&str| value.get(*key).is_some_and(|it| !it.is_table());
        if let Some(key) = LISTS.into_iter().find(is_misplaced) {
            return Err(format!(
                "'{key}' doesn't belong in this section; move it above the first section"
            ));
        }
        let section = || {
            value
                .as_table()
                .ok_or_else(|| format!("write it as a section, [{name}]"))
        };
        match name {
            VERSION_KEY => self.version = Some(parse_version(value)?),
            "scenario" => self.scenario = Some(scalar_text(value)?),
            "claims" => self.claims = text_list(value)?,
            "arrows" => {
                for arrow in value
                    .as_array()
                    .ok_or("use a list such as [\"users -> api\"]")?
                {
                    self.parse_arrow(arrow)?;
                }
            }
            "boxes" => {
                for (id, value) in section()? {
                    let mut settings = kind_and_settings(value)?;
                    let kind = settings.remove("kind").unwrap_or_else(|| id.clone());
                    self.boxes.push(DrawnBox {
                        id: id.clone(),
                        kind,
                        settings,
                    });
                }
            }
            "operations" => {
                for (name, value) in section()? {
                    self.operations
                        .push((name.clone(), kind_and_settings(value)?));
                }
            }
            "attributes" => {
                self.attributes = named_settings(section()?, "chat = { values = \"1M\" }")?
            }
            "tables" => self.tables = named_settings(section()?, "a section [tables.messages]")?,
            "workload" => {
                let mut table = section()?.clone();
                self.events = table
                    .remove("events")
                    .map_or(Ok(Vec::new()), |it| text_list(&it))?;
                self.workload = flatten(&table)?;
            }
            _ if PRESENTATION.contains(&name) => {}
            "review" => self.review = flatten(section()?)?,
            "regions" => self.regions = flatten(section()?)?,
            _ => {
                let known = [&LISTS[..], &SECTIONS, &PRESENTATION, &[VERSION_KEY]];
                let advice = suggest(name, &known.concat());
                return Err(format!(
                    "a design file has no such entry, and each box has its own settings; {advice}"
                ));
            }
        }
        Ok(())
    }

    fn parse_arrow(&mut self, arrow: &Value) -> Result<(), String> {
        let invalid = || {
            format!(
                "{arrow} is not an arrow; write \"api -> db\", or {{ from = \"api\", to = \"db\" }}"
            )
        };
        if let Some(table) = arrow.as_table() {
            let mut settings = flatten(table)?;
            let (from, to) = settings
                .remove("from")
                .zip(settings.remove("to"))
                .ok_or_else(invalid)?;
            self.arrows.push(DrawnArrow { from, to, settings });
            return Ok(());
        }
        let text = arrow.as_str().ok_or_else(invalid)?;
        let (chain, label) = text
            .split_once(':')
            .map_or((text, None), |(chain, label)| (chain, Some(label.trim())));
        let mut link = Some(split_at_arrow(chain).ok_or_else(invalid)?);
        while let Some((from, is_dashed, rest)) = link {
            link = split_at_arrow(rest);
            let settings = [
                label.map(|it| ("label", it)),
                is_dashed.then_some(("async", "on")),
            ];
            let settings: Vec<_> = settings.into_iter().flatten().collect();
            self.add_arrow(from.trim(), link.map_or(rest, |it| it.0).trim(), &settings);
        }
        Ok(())
    }

    /// Returns a file from which [`DesignDrawing::parse`] builds the same drawing.
    #[must_use]
    pub fn to_toml(&self) -> String {
        let list = |name: &str, items: &[String]| {
            (!items.is_empty()).then(|| format!("{name} = {}", Value::from(items.to_vec())))
        };
        let mut lines = Vec::from_iter(
            self.version
                .max(self.needed_version())
                .map(|it| format!("{VERSION_KEY} = {it}")),
        );
        lines.extend(self.scenario.as_ref().map(|it| assignment("scenario", it)));
        lines.extend(list("claims", &self.claims));
        lines.push("arrows = [".to_owned());
        for DrawnArrow { from, to, settings } in &self.arrows {
            lines.push(match settings.is_empty() && is_bare(from) && is_bare(to) {
                true => format!("  \"{from} -> {to}\","),
                false => format!(
                    "  {},",
                    inline_table(&[("from", from), ("to", to)], settings)
                ),
            });
        }
        lines.push("]".to_owned());
        let assignments = |settings: &WrittenSettings| {
            Vec::from_iter(settings.iter().map(|(name, value)| assignment(name, value)))
        };
        let boxes = self.boxes.iter().map(|it| {
            format!(
                "{} = {}",
                key(&it.id),
                inline_table(&[("kind", &it.kind)], &it.settings)
            )
        });
        let named = |entries: &[(String, WrittenSettings)]| {
            Vec::from_iter(
                entries
                    .iter()
                    .map(|(name, it)| format!("{} = {}", key(name), inline_table(&[], it))),
            )
        };
        let workload = assignments(&self.workload)
            .into_iter()
            .chain(list("events", &self.events));
        let sections = [
            boxes.collect(),
            named(&self.attributes),
            named(&self.operations),
            named(&self.tables),
            workload.collect(),
            assignments(&self.regions),
            assignments(&self.review),
        ];
        for (name, entries) in SECTIONS
            .iter()
            .zip(sections)
            .filter(|(_, it)| !it.is_empty())
        {
            lines.push(format!("\n[{name}]"));
            lines.extend(entries);
        }
        lines.join("\n") + "\n"
    }
}

pub(crate) fn parse_table(text: &str) -> Result<Table, DrawingError> {
    toml::from_str(text).map_err(|error| {
        let offset = error.span().map_or(0, |it| it.start);
        let line = text.bytes().take(offset).filter(|it| *it == b'\n').count() + 1;
        let advice = syntax_advice(text, offset).unwrap_or_else(|| error.message().to_owned());
        DrawingError::new(format!("line {line}: {advice}"))
    })
}

/// Returns the text before the first arrow, whether that arrow is dashed, and the text after it.
fn split_at_arrow(text: &str) -> Option<(&str, bool, &str)> {
    text.char_indices().find_map(|(at, _)| {
        ARROW_HEADS.iter().find_map(|&(head, is_dashed)| {
            Some((&text[..at], is_dashed, text[at..].strip_prefix(head)?))
        })
    })
}

fn kind_and_settings(value: &Value) -> Result<WrittenSettings, String> {
    match value {
        Value::Table(table) => flatten(table),
        _ => Ok([("kind".to_owned(), scalar_text(value)?)].into()),
    }
}

fn named_settings(
    section: &Table,
    example: &str,
) -> Result<Vec<(String, WrittenSettings)>, String> {
    let read = |(name, value): (&String, &Value)| match value {
        Value::Table(table) => Ok((name.clone(), flatten(table)?)),
        _ => Err(format!(
            "'{name}' must be a name with settings, such as {example}"
        )),
    };
    section.iter().map(read).collect()
}

/// Converts a table to settings. An empty table turns its option on, as in `index = {}`.
pub(crate) fn flatten(table: &Table) -> Result<WrittenSettings, String> {
    let mut settings = WrittenSettings::new();
    for (name, value) in table {
        let text = match value {
            Value::Table(inner) if inner.is_empty() => "on".to_owned(),
            Value::Table(inner) => {
                settings.extend(
                    flatten(inner)?
                        .into_iter()
                        .map(|(key, text)| (format!("{name}.{key}"), text)),
                );
                continue;
            }
            Value::Array(_) => text_list(value)?.join(", "),
            _ => scalar_text(value)?,
        };
        settings.insert(name.clone(), text);
    }
    Ok(settings)
}

fn scalar_text(value: &Value) -> Result<String, String> {
    match value {
        Value::String(text) => Ok(text.clone()),
        Value::Boolean(is_on) => Ok(if *is_on { "on" } else { "off" }.to_owned()),
        Value::Integer(number) => Ok(number.to_string()),
        Value::Float(number) => Ok(number.to_string()),
        _ => Err(format!("use one number or string instead of {value}")),
    }
}

pub(crate) fn text_list(value: &Value) -> Result<Vec<String>, String> {
    value
        .as_array()
        .ok_or_else(|| format!("use a list, such as [{value}]"))?
        .iter()
        .map(scalar_text)
        .collect()
}

fn is_bare(name: &str) -> bool {
    !name.is_empty()
        && name
            .chars()
            .all(|it| it.is_ascii_alphanumeric() || matches!(it, '-' | '_'))
}

/// Returns `text` as a string on one line, which TOML, JSON and YAML all accept.
pub(crate) fn quoted(text: &str) -> String {
    let escape = |it: char| match it {
        '\n' => "\\n".to_owned(),
        '"' | '\\' => format!("\\{it}"),
        _ if it.is_control() => format!("\\u{:04x}", u32::from(it)),
        _ => it.to_string(),
    };
    format!("\"{}\"", text.chars().map(escape).collect::<String>())
}

pub(crate) fn key(name: &str) -> String {
    match is_bare(name) {
        true => name.to_owned(),
        false => quoted(name),
    }
}

pub(crate) fn assignment(name: &str, value: &str) -> String {
    match value.parse::<u32>() {
        _ if name == PARTS_SETTING || ATTRIBUTE_LISTS.contains(&name) => format!(
            "{name} = [{}]",
            Vec::from_iter(split_list(value).map(quoted)).join(", ")
        ),
        Ok(number) if number.to_string() == value => format!("{} = {value}", key(name)),
        _ => format!("{} = {}", key(name), Value::from(value)),
    }
}

fn inline_table(first: &[(&str, &String)], settings: &WrittenSettings) -> String {
    let entries = first
        .iter()
        .copied()
        .chain(settings.iter().map(|(name, value)| (name.as_str(), value)));
    format!(
        "{{ {} }}",
        entries
            .map(|(name, value)| assignment(name, value))
            .collect::<Vec<_>>()
            .join(", ")
    )
}
