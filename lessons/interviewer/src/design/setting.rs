//! The settings that a design file can contain.

use kvorum::script;

/// The definition of a setting in a design file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DesignSetting {
    /// The setting's name. Store settings have the same names as in a script's `cluster` line.
    pub name: &'static str,
    /// The default value.
    pub usual: &'static str,
    /// A short description, which is shown in the design template.
    pub about: &'static str,
    /// The allowed values of a client-side setting. This is empty for store settings, which the engine validates.
    pub among: &'static [&'static str],
    /// Whether the setting appears in the template of every scenario.
    pub always: bool,
}

const fn store(name: &'static str, usual: &'static str, about: &'static str) -> DesignSetting {
    DesignSetting {
        name,
        usual,
        about,
        among: &[],
        always: true,
    }
}

const fn client(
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
    const fn sometimes(self) -> Self {
        Self {
            always: false,
            ..self
        }
    }

    /// Returns whether this setting configures the store, as opposed to its clients.
    #[must_use]
    pub fn is_of_store(&self) -> bool {
        self.among.is_empty()
    }

    /// Validates a value for this setting, ignoring all other settings.
    pub(super) fn check(&self, value: &str) -> Result<(), String> {
        if !self.is_of_store() {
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
            "nodes" => format!("cluster nodes={value}"),
            name => format!("cluster nodes=128 {name}={value}"),
        };
        understood(&line)
    }
}

/// Validates a script line with the engine's parser, and returns the parser's message if it is invalid.
pub(super) fn understood(line: &str) -> Result<(), String> {
    let checked = script::check("design", line);
    checked.map(drop).map_err(|error| error.message)
}

/// Converts a value from script syntax to TOML. For example, `on` becomes `true`.
pub(crate) fn written(value: &str) -> String {
    match value {
        "on" => "true".to_owned(),
        "off" => "false".to_owned(),
        value if value.parse::<u32>().is_ok() => value.to_owned(),
        value => format!("\"{value}\""),
    }
}

/// All settings, in the order in which the template lists them.
pub const SETTINGS: &[DesignSetting] = &[
    store("nodes", "5", "total number of nodes"),
    store(
        "zones",
        "1",
        "failure domains, such as racks or data centers",
    ),
    store("replication", "3", "replication factor (N)"),
    store("conflict", "siblings", "how concurrent writes are resolved"),
    store(
        "sloppy",
        "off",
        "sloppy quorum: fallback nodes accept writes",
    ),
    store("placement", "ring", "how keys are mapped to nodes").sometimes(),
    store("tokens", "16", "virtual nodes per node").sometimes(),
    store("ttl", "", "time until a value expires").sometimes(),
    store(
        "purge",
        "safe",
        "tombstone purge: safe (all confirm), grace (by age)",
    )
    .sometimes(),
    store(
        "grace",
        "60s",
        "minimum age of a tombstone before it is purged",
    )
    .sometimes(),
    client(
        "durability",
        &["synced", "memory"],
        "acknowledge after fsync (synced) or before (memory)",
    ),
    client(
        "retries",
        &["plain", "token"],
        "plain, or token to send an idempotency key",
    ),
    client(
        "writers",
        &["any", "one"],
        "which node coordinates a hot item: any or one",
    ),
    client(
        "fencing",
        &["off", "on"],
        "whether the resource checks fencing tokens",
    ),
    client(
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
