//! The familiar names for the eight behaviors, from `presets.toml`.

use std::sync::LazyLock;

use kvorum::blocking::RealStore;
use kvorum::script::nearest;
use toml::{Table, Value};

use crate::drawing::{DrawingError, DrawnBox, WrittenSettings};
use crate::file::{flatten, text_list};
use crate::options::BehaviorKind;
use crate::setting::{FromOption, OptionRange, choices};

choices! {
    StorePart { Node = "node", Replica = "replica", Leader = "leader", Shard = "shard", Detail = "detail" }
}

/// A kind of box.
#[derive(Debug, PartialEq)]
pub struct BoxPreset {
    pub name: String,
    pub other_names: Vec<String>,
    /// Further words in a label that suggest this kind, and those that do so only if the label has no others.
    pub(crate) keywords: Vec<String>,
    pub(crate) weak_keywords: Vec<String>,
    pub behavior: BehaviorKind,
    /// What the preset does and doesn't model.
    pub models: String,
    /// The real store whose rules are among the settings.
    pub like: Option<RealStore>,
    pub settings: WrittenSettings,
    /// The piece of a store that the box shows, if it is a close-up.
    pub part: Option<StorePart>,
    /// Whether nothing is known about what the box does to the data.
    pub is_opaque: bool,
    /// Whether a failover waits for the newest replica in reach, instead of letting one that is behind win.
    pub promotes_newest: bool,
}

/// Converts a row of the engine's table to the settings in which it differs from a plain store.
///
/// A design keeps its own sizes and timers, because its runs scale those.
fn rules_of(store: RealStore) -> WrittenSettings {
    let convert = |(name, value): &(&str, String)| {
        let (name, value) = match (*name, value.as_str()) {
            ("mode", mode) => ("architecture", mode),
            ("repair", "off") => ("antientropy", "off"),
            ("wal", "off") => ("durability", "memory"),
            ("read", "one" | "1") => ("read", "replica"),
            ("readrepair", "async") | ("conflict", "siblings") => return None,
            rule @ (("partitions", "1")
            | (
                "replication" | "conflict" | "sloppy" | "hints" | "readrepair" | "purge" | "grace"
                | "evenzones" | "fsync" | "failfast",
                _,
            )) => rule,
            _ => return None,
        };
        let spec = BehaviorKind::Store.find_setting(name)?;
        let is_default = match spec.range {
            OptionRange::Text => false,
            range => range.parse(value).ok() == range.parse(spec.default).ok(),
        };
        (!is_default).then(|| (name.to_owned(), value.to_owned()))
    };
    store.settings().iter().filter_map(convert).collect()
}

fn parse_preset((name, entry): (&String, &Value)) -> Option<BoxPreset> {
    let choice = |key, words| {
        Some((
            OptionRange::Choice(words)
                .parse(entry.get(key)?.as_str()?)
                .ok()?,
            "",
        ))
    };
    let list = |key: &str| entry.get(key).map_or(Ok(Vec::new()), text_list).ok();
    let like = match entry.get("like") {
        Some(name) => Some(name.as_str()?.parse().ok()?),
        None => None,
    };
    let mut settings = like.map(rules_of).unwrap_or_default();
    if let Some(own) = entry.get("settings") {
        settings.extend(flatten(own.as_table()?).ok()?);
    }
    Some(BoxPreset {
        name: name.clone(),
        other_names: list("names")?,
        keywords: list("keywords")?,
        weak_keywords: list("weak")?,
        behavior: FromOption::from_option(choice("behavior", BehaviorKind::WORDS)?),
        models: entry.get("models")?.as_str()?.to_owned(),
        like,
        settings,
        part: choice("part", StorePart::WORDS).map(FromOption::from_option),
        is_opaque: entry.get("opaque").is_some(),
        promotes_newest: entry.get("promotes_newest").is_some(),
    })
}

#[must_use]
pub fn presets() -> &'static [BoxPreset] {
    static PRESETS: LazyLock<Option<Vec<BoxPreset>>> = LazyLock::new(|| {
        let table: Table =
            toml::from_str(kvorum_data_files::text("designs/design/presets.toml")).ok()?;
        table.iter().map(parse_preset).collect()
    });
    PRESETS
        .as_ref()
        .expect("every preset must have a behavior and say what it models")
}

impl BoxPreset {
    /// Returns the number of machines that a box has if no setting gives one.
    #[must_use]
    pub fn default_nodes(&self) -> usize {
        self.part.map_or(self.behavior.default_nodes(), |_| 1)
    }

    /// Returns whether the preset stands for one product, and not for a class of stores.
    pub(crate) fn is_product(&self) -> bool {
        self.like.is_some() || self.promotes_newest
    }

    pub(crate) fn names(&self) -> impl Iterator<Item = &str> {
        self.other_names
            .iter()
            .chain([&self.name])
            .map(String::as_str)
    }
}

/// Finds a preset by any of its names. Letter case, separators and a plural ending don't matter.
#[must_use]
pub fn find_preset(kind: &str) -> Option<&'static BoxPreset> {
    let kind = kind.to_lowercase().replace([' ', '-', '_'], "");
    let find = |kind: &str| {
        presets().iter().find(|it| {
            it.names()
                .any(|name| name.bytes().filter(|it| *it != b'-').eq(kind.bytes()))
        })
    };
    find(&kind).or_else(|| find(kind.strip_suffix('s')?))
}

impl DrawnBox {
    pub(crate) fn preset(&self) -> Result<&'static BoxPreset, DrawingError> {
        find_preset(&self.kind).ok_or_else(|| {
            let advice = match nearest(
                &self.kind.to_lowercase(),
                presets().iter().flat_map(BoxPreset::names),
            ) {
                Some(similar) => format!("did you mean '{similar}'?"),
                None => format!(
                    "set kind to {}, or to box for anything else",
                    BehaviorKind::WORDS.join(", ")
                ),
            };
            DrawingError::at_box(
                &self.id,
                &format!("there is no kind '{}'; {advice}", self.kind),
            )
        })
    }
}
