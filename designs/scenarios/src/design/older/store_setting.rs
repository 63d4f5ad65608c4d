//! The top-level settings of an older file with a scenario.

use kvorum::base::internal::units;
use kvorum::node::Level;

use super::system::SystemDesign;
use crate::design::store_check::validate_script_line;

/// The highest number of nodes or partitions that a design may have.
const COUNT_MAX: u32 = 100_000;

pub(super) struct DesignSetting {
    pub(super) name: &'static str,
    /// The default value.
    pub(super) usual: &'static str,
    /// The allowed values. This is empty for the settings that the engine validates.
    among: &'static [&'static str],
}

const fn free_value_setting(name: &'static str, usual: &'static str) -> DesignSetting {
    DesignSetting {
        name,
        usual,
        among: &[],
    }
}

const fn choice_setting(name: &'static str, among: &'static [&'static str]) -> DesignSetting {
    DesignSetting {
        name,
        usual: among[0],
        among,
    }
}

impl DesignSetting {
    /// Validates a value for this setting, ignoring all other settings.
    pub(super) fn validate_value(&self, value: &str) -> Result<(), String> {
        if !self.among.is_empty() {
            return match self.among.contains(&value) {
                true => Ok(()),
                false => Err(format!(
                    "'{value}' is not a valid value for {}; use {}",
                    self.name,
                    self.among.join(" or ")
                )),
            };
        }
        let line = match self.name {
            name if value.contains(|c: char| c.is_whitespace() || c == '#') => {
                return Err(format!(
                    "'{value}' is not a valid value for {name}; write one word, such as 3 or 30m"
                ));
            }
            name @ ("nodes" | "partitions") => {
                return match value.parse() {
                    Ok(1..=COUNT_MAX) => Ok(()),
                    _ => Err(format!(
                        "{name} = {value}: it must be a whole number from 1 to {COUNT_MAX}"
                    )),
                };
            }
            "minreplicas" => {
                format!("cluster nodes=9 replication=9 mode=primary minreplicas={value}")
            }
            name => format!("cluster nodes=128 {name}={value}"),
        };
        validate_script_line(&line)
    }
}

/// Returns the one spelling of a value that the converter compares, such as `raft` for `Raft` and `4000` for
/// `4k`. `name` includes its section. An invalid value stays invalid.
pub(super) fn normalize_value(name: &str, text: &str) -> String {
    let word = text.trim().to_ascii_lowercase();
    let as_system_setting = || {
        let mut system = SystemDesign::default();
        system.set(name, text).ok()?;
        system.get(name).map(str::to_owned)
    };
    let normalized = match find(name) {
        None if name.starts_with("levels.") => {
            let named = Level::NAMED
                .iter()
                .find(|(level, _)| units::is_choice(text, level));
            let count = units::parse_integer::<u32>(text).map(|count| count.to_string());
            Some(named.map_or(count.unwrap_or(word), |(level, _)| (*level).to_owned()))
        }
        None => as_system_setting(),
        Some(setting) if setting.usual.parse::<u32>().is_ok() => {
            units::parse_count(text).ok().map(|count| count.to_string())
        }
        Some(_) if matches!(name, "ttl" | "grace") => units::parse_duration(text)
            .ok()
            .map(|_| word.split_whitespace().collect()),
        Some(_) => as_system_setting().or_else(|| Some(word.replace([' ', '_'], "-"))),
    };
    normalized.unwrap_or_else(|| text.to_owned())
}

pub(super) const SETTINGS: &[DesignSetting] = &[
    choice_setting("architecture", &["leaderless", "raft", "primary"]),
    choice_setting("partitioning", &["hash", "range"]),
    free_value_setting("nodes", "5"),
    free_value_setting("zones", "1"),
    free_value_setting("replication", "3"),
    free_value_setting("partitions", "64"),
    free_value_setting("minreplicas", "0"),
    free_value_setting("conflict", "siblings"),
    free_value_setting("sloppy", "off"),
    free_value_setting("placement", "ring"),
    free_value_setting("tokens", "16"),
    free_value_setting("ttl", ""),
    free_value_setting("purge", "safe"),
    free_value_setting("grace", "60s"),
    choice_setting("durability", &["synced", "memory"]),
    choice_setting("retries", &["plain", "token"]),
    choice_setting("writers", &["any", "one"]),
    choice_setting("fencing", &["off", "on"]),
    choice_setting("split", &["1", "4", "16", "64"]),
];

pub(super) fn find(name: &str) -> Option<&'static DesignSetting> {
    SETTINGS.iter().find(|setting| setting.name == name)
}
