//! The sections of an older file, which describe the system around its store.

use std::collections::{BTreeMap, BTreeSet};

use toml::{Table, Value};

use super::problem_at;
use super::system_setting::{SETTINGS, SystemSetting};
use crate::design::Problem;
use crate::design::read::unknown_name_message;

const EVENTS: &str = "workload.events";

/// A system's components, its workload, and the events that happen during a run.
#[derive(Clone, Default)]
pub(super) struct SystemDesign {
    pub(super) values: BTreeMap<&'static str, String>,
    sections: BTreeSet<&'static str>,
    pub(super) events: Vec<String>,
}

/// A mistake in one setting or section.
pub(super) struct SettingError {
    pub(super) setting: String,
    advice: String,
}

impl SettingError {
    fn new(setting: &str, advice: impl Into<String>) -> Self {
        Self {
            setting: setting.to_owned(),
            advice: advice.into(),
        }
    }

    pub(super) fn locate(&self, text: &str) -> Problem {
        // The message quotes the user's text, which must not control a terminal.
        let message = format!("{}: {}", self.setting, self.advice).replace(char::is_control, " ");
        problem_at(text, &self.setting, &message)
    }
}

impl SystemDesign {
    /// Applies the settings and sections in `table`.
    pub(super) fn apply(&mut self, table: &Table) -> Result<(), SettingError> {
        for (name, value) in table {
            self.set_from_toml(name, value)?;
        }
        // A drawing has this setting as an arrow to the cache.
        if self.get("stream.invalidate") == Some("on") && !self.has_section("cache") {
            let advice = "there is no cache to invalidate; add one, or turn this off";
            return Err(SettingError::new("stream.invalidate", advice));
        }
        Ok(())
    }

    /// Applies a setting or a whole section.
    pub(super) fn set_from_toml(&mut self, name: &str, value: &Value) -> Result<(), SettingError> {
        match value {
            _ if name == EVENTS => {
                self.events = value.clone().try_into().map_err(|_| {
                    SettingError::new(name, "use a list such as [\"10s..20s: spike 3x\"]")
                })?;
                Ok(())
            }
            Value::Table(table) => {
                self.add_section(name)?;
                table.iter().try_for_each(|(key, value)| {
                    self.set_from_toml(&format!("{name}.{key}"), value)
                })
            }
            Value::String(text) => self.set(name, text),
            Value::Boolean(on) => self.set(name, if *on { "on" } else { "off" }),
            Value::Integer(number) => self.set(name, &number.to_string()),
            Value::Float(number) => self.set(name, &number.to_string()),
            _ => Err(SettingError::new(
                find_setting(name)?.name,
                "use one number or string",
            )),
        }
    }

    /// Changes a setting, and adds its section to the design.
    pub(super) fn set(&mut self, name: &str, value: &str) -> Result<(), SettingError> {
        let setting = find_setting(name)?;
        let value = setting.normalize(value).map_err(|advice| {
            SettingError::new(name, format!("'{value}' is not allowed; {advice}"))
        })?;
        self.sections.extend(section_name(setting));
        self.values.insert(setting.name, value);
        Ok(())
    }

    /// Returns a setting's value or default, or `None` if there is no such setting.
    pub(super) fn get(&self, name: &str) -> Option<&str> {
        let default = SETTINGS.iter().find(|it| it.name == name)?.default;
        Some(self.values.get(name).map_or(default, String::as_str))
    }

    /// Adds a section with its defaults. A design has a cache, a router or a service only if it has that section.
    fn add_section(&mut self, name: &str) -> Result<(), SettingError> {
        let mut names: Vec<&str> = SETTINGS.iter().filter_map(section_name).collect();
        names.dedup();
        let Some(known) = names.iter().find(|known| **known == name) else {
            let advice = unknown_name_message("section", name, &names);
            return Err(SettingError::new(name, advice));
        };
        self.sections.insert(known);
        Ok(())
    }

    pub(super) fn has_section(&self, name: &str) -> bool {
        self.sections.contains(name)
    }
}

fn section_name(setting: &SystemSetting) -> Option<&'static str> {
    Some(setting.name.split_once('.')?.0)
}

pub(super) fn find_setting(name: &str) -> Result<&'static SystemSetting, SettingError> {
    SETTINGS.iter().find(|it| it.name == name).ok_or_else(|| {
        let section = name.split_once('.').map(|it| it.0);
        let siblings = SETTINGS.iter().filter(|it| section_name(it) == section);
        let names = Vec::from_iter(siblings.map(|it| it.name));
        SettingError::new(name, unknown_name_message("setting", name, &names))
    })
}
