//! The types of `parts.toml` and of the files in `parts/`, whose `README.md` explains their fields.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use serde::Deserialize;

use super::unrun::CheckSubject;
use crate::drawing::WrittenSettings;

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PartTable {
    #[serde(skip)]
    pub parts: Vec<PartSpec>,
    pub bundles: Vec<PartBundle>,
    pub(super) variants: Vec<PartBundle>,
    pub(super) ideas: Vec<SoundIdea>,
    pub(super) fillers: Vec<String>,
    pub(super) scopes: Vec<SettingScope>,
    pub bare: WrittenSettings,
}

impl PartTable {
    /// Returns whether a store's setting turns a part on or tunes one.
    #[must_use]
    pub fn has_setting(&self, name: &str) -> bool {
        let tuning = self.parts.iter().flat_map(|it| &it.settings);
        name == "durability" || self.bare.keys().chain(tuning).any(|it| it == name)
    }
}

/// Where a part is drawn.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum PartPlace {
    Client,
    Ring,
    Request,
    Replicas,
    #[default]
    Node,
}

impl PartPlace {
    #[must_use]
    pub fn word(self) -> &'static str {
        ["client", "ring", "request", "replicas", "node"][self as usize]
    }
}

#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct PartSpec {
    /// The name that Kvorum writes into a file.
    pub name: String,
    pub order: u32,
    pub title: String,
    /// What people can type for it, besides its name and its title.
    pub terms: Vec<String>,
    pub names: Vec<String>,
    pub(super) incidental: Vec<String>,
    pub(super) loose_names: Vec<String>,
    pub(crate) vague_names: Vec<String>,
    pub group: String,
    pub place: PartPlace,
    pub message: Option<String>,
    /// Whether a store has the part without listing it.
    #[serde(rename = "built_in")]
    pub is_built_in: bool,
    #[serde(rename = "tunable")]
    pub(super) is_tunable: bool,
    pub purpose: String,
    pub price: String,
    pub failure: Option<String>,
    pub settings: Vec<String>,
    /// The lesson step, as a link from the root of the book.
    pub lesson: String,
    pub exercise: String,
    pub source: String,
    pub needs: Vec<PartRule>,
    pub(super) idle_with: Vec<PartRule>,
    pub(super) idle_for_plain_values: Option<String>,
    pub(super) replaces: Vec<PartRule>,
    pub(super) excludes: Vec<PartRule>,
    pub(super) bare: WrittenSettings,
    pub sets: WrittenSettings,
    pub(super) sets_with: BTreeMap<String, WrittenSettings>,
    pub(super) sets_for_counts: WrittenSettings,
    pub(super) fallback: WrittenSettings,
    pub(super) signs: Option<WrittenSettings>,
    pub overlaps: Vec<String>,
    pub brings: BTreeMap<String, String>,
    /// The drill's steps and the interview's questions. The crates that use them have their types.
    pub steps: toml::Table,
    pub questions: Vec<toml::Value>,
}

impl PartialEq for PartSpec {
    fn eq(&self, other: &Self) -> bool {
        self.name == other.name
    }
}

impl PartSpec {
    /// Returns why this part and `other` are alternatives, if they are.
    pub(crate) fn alternative_reason(&'static self, other: &'static Self) -> Option<&'static str> {
        find_reason(&self.replaces, other).or(find_reason(&other.replaces, self))
    }

    /// Returns why a store with `other` can't have this part, if it can't.
    pub(super) fn exclusion_reason(&self, other: &Self) -> Option<&str> {
        find_reason(&self.excludes, other)
    }

    /// Returns whether a list can have this part and its alternative `other`, because only one of them runs.
    pub(super) fn tolerates(&self, other: &Self) -> bool {
        find_reason(&self.idle_with, other).is_some()
            || find_reason(&other.idle_with, self).is_some()
    }
}

fn find_reason<'a>(rules: &'a [PartRule], other: &PartSpec) -> Option<&'a str> {
    let rule = rules.iter().find(|it| it.parts.contains(&other.name))?;
    Some(&rule.why)
}

/// A relation to any one of some other parts, with the sentence that explains it.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PartRule {
    pub parts: Vec<String>,
    pub why: String,
    #[serde(default)]
    pub(super) still_runs: bool,
    #[serde(default)]
    pub(super) affects: Vec<CheckSubject>,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct PartBundle {
    pub name: String,
    pub title: String,
    pub parts: Vec<String>,
    pub(crate) names: Vec<String>,
    pub(super) incidental: Vec<String>,
    #[serde(rename = "product")]
    pub is_product: bool,
    #[serde(rename = "any_part")]
    pub(super) is_any_part: bool,
    pub(super) sets: WrittenSettings,
}

#[derive(Debug, Default, PartialEq, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(super) struct SoundIdea {
    pub(super) names: Vec<String>,
    pub(super) incidental: Vec<String>,
    pub(super) note: String,
    pub(super) parts: Vec<String>,
    pub(super) qualifiers: Vec<String>,
    pub(super) runs_as: Option<String>,
    pub(super) affects: Vec<CheckSubject>,
    pub(super) could_help: Vec<CheckSubject>,
    pub(super) unless: Vec<String>,
    pub(super) remainder: Option<IdeaRemainder>,
    pub(super) hides: Vec<String>,
    pub(super) is_node_count: bool,
    pub(super) nearest: Vec<String>,
}

#[derive(Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct IdeaRemainder {
    pub(super) could_help: Vec<CheckSubject>,
    pub(super) note: String,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(super) struct SettingScope {
    pub(super) settings: Vec<String>,
    pub(super) with: Vec<String>,
    pub(super) without: Vec<String>,
}

#[must_use]
pub fn part_table() -> &'static PartTable {
    static TABLE: LazyLock<PartTable> = LazyLock::new(|| {
        let mut table: PartTable = toml::from_str(kvorum_data_files::text("lessons/parts.toml"))
            .expect("parts.toml must be valid");
        for (path, text) in kvorum_data_files::texts_in("lessons/parts/") {
            let part: PartSpec =
                toml::from_str(text).unwrap_or_else(|error| panic!("{path}: {error}"));
            table.bare.extend(part.bare.clone());
            table.parts.push(part);
        }
        table.parts.sort_by_key(|it| it.order);
        table
    });
    &TABLE
}

/// Finds a part by its exact name. [`look_up_part`](super::look_up_part) accepts any wording.
#[must_use]
pub fn find_part(name: &str) -> Option<&'static PartSpec> {
    part_table().parts.iter().find(|it| it.name == name)
}

/// Returns the parts that an entry of the table refers to.
pub(super) fn named_parts(names: &[String]) -> Vec<&'static PartSpec> {
    let find = |name: &String| {
        find_part(name).unwrap_or_else(|| panic!("there is no part '{name}' in parts/"))
    };
    names.iter().map(find).collect()
}

/// Lists parts for a message, as in `'raft' or 'primary'`.
pub(super) fn quote_choices(parts: &[&PartSpec]) -> String {
    Vec::from_iter(parts.iter().map(|it| format!("'{}'", it.name))).join(" or ")
}
