//! Derives variants of a design, and describes how two designs differ.

use serde::{Deserialize, Serialize};

use super::{Design, SETTINGS};

/// One changed line of a design file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SettingEdit {
    /// The name of a setting, such as `zones` or `index.scope`, or `levels.` followed by the name of an operation.
    pub key: String,
    /// The new value in script syntax, or `None` to remove the line.
    pub value: Option<String>,
}

impl Design {
    /// Returns a copy of the design with one setting changed, or `None` if the result is invalid. The copy drops the
    /// settings and levels that no longer apply, and has more nodes if its zones or replicas need them.
    pub(crate) fn with_setting(&self, name: &'static str, value: &str) -> Option<Self> {
        let mut other = self.clone();
        other.settings.insert(name, value.to_owned());
        let unused = SETTINGS.iter().filter(|known| !other.uses_setting(known));
        for setting in unused.collect::<Vec<_>>() {
            other.settings.remove(setting.name);
        }
        if self.architecture() != other.architecture()
            || self.uses_leaderless_consensus() != other.uses_leaderless_consensus()
        {
            other.levels.clear();
        }
        let nodes = other.number("nodes");
        other.with_node_count_if_valid(nodes)
    }

    /// Returns a copy of the design with one operation's consistency level changed, or `None` if the result is invalid.
    pub(crate) fn with_consistency_level(&self, operation: &str, level: &str) -> Option<Self> {
        let mut other = self.clone();
        other.levels.insert(operation.to_owned(), level.to_owned());
        other.with_node_count_if_valid(self.number("nodes"))
    }

    /// Returns a copy of the design with the settings and consistency levels of the reference design `model`. The node
    /// and partition counts come from `self`, though nodes are added if the new settings need them.
    pub(crate) fn with_settings_from(&self, model: &Self) -> Option<Self> {
        let mut other = self.clone();
        other.settings.clone_from(&model.settings);
        other.levels.clone_from(&model.levels);
        if let Some(partitions) = other.settings.get_mut("partitions") {
            self.setting("partitions").clone_into(partitions);
        }
        // The model may rely on a second node in each zone, for example as a fallback node.
        let least = model.number("nodes").min(2 * model.number("zones"));
        other.with_node_count_if_valid(self.number("nodes").max(least))
    }

    /// Like [`Design::with_settings_from`], but also takes the model's number of nodes.
    pub(crate) fn with_settings_and_size_from(&self, model: &Self) -> Option<Self> {
        self.with_settings_from(model)?
            .with_node_count_if_valid(model.number("nodes"))
    }

    /// Returns a copy of the design without the parts around its store.
    pub(crate) fn with_store_only(&self) -> Self {
        let mut sections = self.sections.clone();
        sections.retain(|name, _| name == "election");
        Self {
            sections,
            free_form: Vec::new(),
            board: Default::default(),
            graph_file: None,
            ..self.clone()
        }
    }

    /// Returns a copy of the design with one setting restored to its value in `original`, or `None` if the result is
    /// invalid. `key` names the setting as in a [`SettingEdit`].
    pub(crate) fn with_setting_reverted(&self, original: &Self, key: &str) -> Option<Self> {
        let mut other = self.clone();
        if let Some(operation) = key.strip_prefix("levels.") {
            other.levels.remove(operation);
            if let Some(level) = original.levels.get(operation) {
                other.levels.insert(operation.to_owned(), level.clone());
            }
        } else if let Some((section, _)) = key.split_once('.') {
            other.sections.remove(section);
            other.sections.extend(
                original
                    .sections
                    .get(section)
                    .map(|it| (section.to_owned(), it.clone())),
            );
        } else {
            other.settings.remove(key);
            if let Some((name, value)) = original.settings.get_key_value(key) {
                other.settings.insert(*name, value.clone());
            }
        }
        let nodes = other.number("nodes");
        other.with_node_count_if_valid(nodes)
    }

    fn with_node_count_if_valid(mut self, nodes: u32) -> Option<Self> {
        let least = self.number("zones").max(self.number("replication"));
        self.settings.insert("nodes", nodes.max(least).to_string());
        self.check_compatibility().is_ok().then_some(self)
    }

    /// Returns the edits that turn this design's file into one for `other`.
    pub(crate) fn edits_to_match(&self, other: &Self) -> Vec<SettingEdit> {
        let mut edits = Vec::new();
        let mut edit = |key: String, value: Option<&str>| {
            let value = value.map(str::to_owned);
            edits.push(SettingEdit { key, value });
        };
        for setting in SETTINGS {
            let (name, value) = (setting.name, other.setting(setting.name));
            let differs = self.setting(name) != value;
            if other.uses_setting(setting) && !value.is_empty() {
                if differs {
                    edit(name.to_owned(), Some(value));
                }
            } else if self.settings.contains_key(name) {
                edit(name.to_owned(), None);
            }
        }
        for operation in &self.scenario.operations {
            let name = &operation.name;
            let (was_set, level) = (self.levels.contains_key(name), other.level(name));
            let before = match was_set {
                true => self.level(name),
                false => other.default_consistency_level(name),
            };
            if before != level {
                edit(format!("levels.{name}"), Some(level));
            }
        }
        edits.extend(self.service_edits_to_match(other));
        edits
    }
}
