//! The settings that a file in the older format can contain.

use kvorum::base::internal::units;
use kvorum::node::Level;
use kvorum_load_model::SystemDesign;

use crate::design::DesignArchitecture;
use crate::design::store_check::{setting_has_effect, validate_script_line};
use crate::scenario::Scenario;

/// The highest number of nodes or partitions that a design may have.
const COUNT_MAX: u32 = 100_000;

/// The definition of a setting in a design file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DesignSetting {
    /// The setting's name. Store settings have the same names as in a script's `cluster` line.
    pub name: &'static str,
    /// The default value.
    pub usual: &'static str,
    /// A short description, which is shown in forms.
    pub about: &'static str,
    /// The allowed values. This is empty for the settings that the engine validates.
    pub among: &'static [&'static str],
    /// Whether the setting appears in the template of every scenario.
    pub always: bool,
}

const fn free_value_setting(
    name: &'static str,
    usual: &'static str,
    about: &'static str,
) -> DesignSetting {
    DesignSetting {
        name,
        usual,
        about,
        among: &[],
        always: true,
    }
}

const fn choice_setting(
    name: &'static str,
    among: &'static [&'static str],
    about: &'static str,
) -> DesignSetting {
    DesignSetting {
        name,
        usual: among[0],
        about,
        among,
        always: false,
    }
}

impl DesignSetting {
    const fn only_in_some_templates(self) -> Self {
        Self {
            always: false,
            ..self
        }
    }

    const fn in_every_template(self) -> Self {
        Self {
            always: true,
            ..self
        }
    }

    /// Returns whether this setting has an effect in an architecture.
    #[must_use]
    pub fn applies_to(&self, architecture: DesignArchitecture) -> bool {
        setting_has_effect(self.name, architecture, false)
    }

    /// Returns whether a scenario's template shows this setting.
    pub(super) fn applies_to_scenario(&self, scenario: &Scenario) -> bool {
        self.always || scenario.settings.iter().any(|name| name == self.name)
    }

    /// Returns whether this setting configures the store, as opposed to its clients.
    #[must_use]
    pub fn is_of_store(&self) -> bool {
        self.among.is_empty() || matches!(self.name, "architecture" | "partitioning")
    }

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

/// Returns the one spelling of a value that the rest of the crate compares, such as `raft` for `Raft` and `4000` for
/// `4k`. `name` includes its section. An invalid value stays invalid.
pub fn normalize_value(name: &str, text: &str) -> String {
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

/// All settings, in the order in which the template lists them.
pub const SETTINGS: &[DesignSetting] = &[
    choice_setting(
        "architecture",
        &["leaderless", "raft", "primary"],
        "leaderless, raft (per partition) or primary",
    )
    .in_every_template(),
    choice_setting(
        "partitioning",
        &["hash", "range"],
        "how keys are partitioned: by hash or by range",
    )
    .in_every_template(),
    free_value_setting("nodes", "5", "total number of nodes"),
    free_value_setting(
        "zones",
        "1",
        "failure domains, such as racks or data centers",
    ),
    free_value_setting("replication", "3", "replication factor (N)"),
    free_value_setting(
        "partitions",
        "64",
        "number of partitions, each with its own leader",
    ),
    free_value_setting(
        "minreplicas",
        "0",
        "replicas that a primary needs to accept writes",
    ),
    free_value_setting("conflict", "siblings", "how concurrent writes are resolved"),
    free_value_setting(
        "sloppy",
        "off",
        "sloppy quorum: fallback nodes serve reads and writes",
    ),
    free_value_setting("placement", "ring", "how keys are mapped to nodes")
        .only_in_some_templates(),
    free_value_setting("tokens", "16", "virtual nodes per node").only_in_some_templates(),
    free_value_setting("ttl", "", "time until a value expires").only_in_some_templates(),
    free_value_setting(
        "purge",
        "safe",
        "tombstone purge: safe (all confirm) or grace (age)",
    )
    .only_in_some_templates(),
    free_value_setting(
        "grace",
        "60s",
        "minimum age of a tombstone before it is purged",
    )
    .only_in_some_templates(),
    choice_setting(
        "durability",
        &["synced", "memory"],
        "acknowledge after fsync (synced), or from memory",
    ),
    choice_setting(
        "retries",
        &["plain", "token"],
        "plain, or token to send an idempotency key",
    ),
    choice_setting(
        "writers",
        &["any", "one"],
        "which node coordinates a hot item: any or one",
    ),
    choice_setting(
        "fencing",
        &["off", "on"],
        "whether the resource checks fencing tokens",
    ),
    choice_setting(
        "split",
        &["1", "4", "16", "64"],
        "number of keys that a hot item is split across",
    ),
];

/// Finds a setting by name.
#[must_use]
pub fn find(name: &str) -> Option<&'static DesignSetting> {
    SETTINGS.iter().find(|setting| setting.name == name)
}
