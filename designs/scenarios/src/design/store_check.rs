//! Checks that a store suits its scenario, and that the simulator can run it.

use kvorum::script::{self, nearest};
use kvorum_design_check::parse_duration;
use kvorum_load_model::SERVICE_SECTIONS;

use super::{DesignArchitecture, DesignStore, SETTING_NAMES, toml_value};
use crate::scenario::{ClientOperation, OperationKind, Scenario};

/// The highest replication factor that a design may use.
pub const COPIES_MAX: u32 = 9;
/// The highest number of zones that a design may use.
pub const ZONES_MAX: u32 = 9;
/// The highest number of nodes that the simulator accepts.
const SIMULATED_NODES_MAX: u32 = 128;

/// A store's settings by the names in [`SETTING_NAMES`]. A file's reader can check them before it has a graph.
pub(crate) struct StoreCheck<'a> {
    pub(crate) scenario: &'a Scenario,
    pub(crate) setting: &'a dyn Fn(&str) -> String,
    /// The consistency level of the operation with this name.
    pub(crate) level: &'a dyn Fn(&str) -> String,
    /// Whether the file chooses a setting, or turns on a service.
    pub(crate) is_set: &'a dyn Fn(&str) -> bool,
}

/// Checks one store of a graph.
pub(super) fn check_store(scenario: &Scenario, store: &DesignStore) -> Result<(), String> {
    let is_leaderless = !store.architecture().has_leaders();
    let check = StoreCheck {
        scenario,
        setting: &|name| match name {
            // Any further ones are read replicas, which a run leaves out.
            "replication" => store
                .options
                .replication
                .min(COPIES_MAX as usize)
                .to_string(),
            _ => store.setting(name),
        },
        level: &|operation| store.level(operation).to_owned(),
        is_set: &|name| match name {
            "writers" | "purge" | "grace" => store.written.contains_key(name),
            "placement" => is_leaderless && store.written.contains_key(name),
            "tokens" => is_leaderless && store.options.virtual_nodes.is_some(),
            _ => store.options.services().contains(&name),
        },
    };
    check.check_compatibility().map_err(|(_, message)| message)
}

impl StoreCheck<'_> {
    fn setting(&self, name: &str) -> String {
        (self.setting)(name)
    }

    fn number(&self, name: &str) -> u32 {
        self.setting(name).parse().unwrap_or(0)
    }

    fn architecture(&self) -> DesignArchitecture {
        DesignArchitecture::named(&self.setting("architecture"))
            .unwrap_or(DesignArchitecture::Leaderless)
    }

    /// Checks that the settings are compatible with each other. The error holds the name of the offending setting or
    /// operation, and a message.
    pub(crate) fn check_compatibility(&self) -> Result<(), (String, String)> {
        for name in SETTING_NAMES {
            if (self.is_set)(name)
                && !setting_has_effect(
                    name,
                    self.architecture(),
                    self.setting("partitioning") == "range",
                )
            {
                let cause = match setting_has_effect(name, self.architecture(), false) {
                    true => "partitioning",
                    false => "architecture",
                };
                let value = self.setting(cause);
                let message =
                    format!("{name} doesn't apply with {cause} = \"{value}\"; remove this line");
                return Err((name.to_owned(), message));
            }
        }
        let conflict = &*self.setting("conflict");
        let fit = compatible_conflict_policies(self.scenario);
        if !fit.contains(&conflict) {
            let message = match nearest(conflict, fit.iter().copied()) {
                Some(near) => {
                    format!("there is no conflict policy '{conflict}'; did you mean '{near}'?")
                }
                None => format!(
                    "'{conflict}' is not a conflict policy for this scenario's data; use one of: {}",
                    fit.join(", ")
                ),
            };
            return Err(("conflict".to_owned(), message));
        }
        for (name, given) in &self.scenario.given {
            // A graph spells a time in its largest unit, such as `1d` for `24h`.
            let value = self.setting(name);
            let [own, required] = [&value, given].map(|it| parse_duration(it).ok_or(it));
            if own != required {
                let message = format!(
                    "{name} = {}: this scenario requires {given}",
                    toml_value(&value)
                );
                return Err((name.clone(), message));
            }
        }
        for (name, most) in [("replication", COPIES_MAX), ("zones", ZONES_MAX)] {
            if self.number(name) > most {
                let message = format!(
                    "{name} = {}: the simulator supports at most {most}",
                    self.number(name)
                );
                return Err((name.to_owned(), message));
            }
        }
        let settings = ["nodes", "zones", "replication"];
        // A run scales the cluster down, so a design can have more nodes than the simulator supports.
        let simulated = |name: &str| self.number(name).min(SIMULATED_NODES_MAX);
        let together = settings.map(|name| format!("{name}={}", simulated(name)));
        let line = format!("cluster {}", together.join(" "));
        let is_short = |name: &str| simulated(name) == 0 || simulated(name) > simulated("nodes");
        let blamed = settings
            .into_iter()
            .find(|it| is_short(it))
            .unwrap_or("nodes");
        validate_script_line(&line).map_err(|message| (blamed.to_owned(), message))?;
        if self.architecture() == DesignArchitecture::Primary && self.number("minreplicas") > 0 {
            let least = self.setting("minreplicas");
            validate_script_line(&format!("{line} mode=primary minreplicas={least}"))
                .map_err(|message| ("minreplicas".to_owned(), message))?;
        }
        for operation in &self.scenario.operations {
            let level = (self.level)(&operation.name);
            self.check_consistency_level(operation, &level, &line)
                .map_err(|message| (operation.name.clone(), message))?;
        }
        self.check_services_supported()
    }

    fn check_consistency_level(
        &self,
        operation: &ClientOperation,
        level: &str,
        line: &str,
    ) -> Result<(), String> {
        let is_serial = matches!(level, "serial" | "local_serial");
        let reads = operation.kind == OperationKind::Read;
        if self.architecture().has_leaders() || level.contains(char::is_whitespace) {
            return self.check_leader_consistency_level(operation, level);
        }
        let advice = match (self.setting("conflict") == "cas", is_serial) {
            _ if reads
                && splits_item_across_keys(self.scenario, self.number("split"))
                && level.contains('_') =>
            {
                "an item that is split across keys is read with a scan, which can't use a per-zone \
                 level; choose another level, or set split = 1"
            }
            (true, true) if reads || level == "serial" => return Ok(()),
            (true, _) if reads => "with conflict = \"cas\", reads must use serial or local_serial",
            (true, _) => {
                "with conflict = \"cas\", every write goes through consensus; use serial, or remove this line"
            }
            (false, true) => {
                "this level works only with conflict = \"cas\"; use a number, quorum or all"
            }
            (false, false) => {
                let what = if reads { "read" } else { "write" };
                return validate_script_line(&format!("{line} {what}={level}"));
            }
        };
        Err(format!("{} = {level}: {advice}", operation.name))
    }

    fn check_leader_consistency_level(
        &self,
        operation: &ClientOperation,
        level: &str,
    ) -> Result<(), String> {
        let copies = self.number("replication");
        let (is_valid, advice) = match (self.architecture(), operation.kind) {
            (DesignArchitecture::Leaderless, _) => {
                (false, "use a number, quorum or all".to_owned())
            }
            (_, OperationKind::Read) => (
                matches!(level, "leader" | "quorum" | "serial" | "replica" | "one" | "1")
                    || level == "lease" && self.architecture() == DesignArchitecture::Raft,
                "a read goes to the leader or to any one replica; use \"leader\" or \"replica\", or \"lease\" with Raft"
                    .to_owned(),
            ),
            (DesignArchitecture::Raft, _) => (
                matches!(level, "quorum" | "serial"),
                "Raft commits every write on a majority; use \"quorum\", or remove this line"
                    .to_owned(),
            ),
            (DesignArchitecture::Primary, _) => (
                matches!(level, "one" | "quorum" | "all")
                    || level
                        .parse()
                        .is_ok_and(|count: u32| (1..=copies).contains(&count)),
                format!(
                    "use the number of copies to wait for, counting the primary: from 1 to {copies}, quorum or all"
                ),
            ),
        };
        let message = format!("{} = {}: {advice}", operation.name, toml_value(level));
        is_valid.then_some(()).ok_or(message)
    }

    fn check_services_supported(&self) -> Result<(), (String, String)> {
        for service in SERVICE_SECTIONS.into_iter().filter(|it| (self.is_set)(it)) {
            let advice = match service {
                _ if self.architecture() != DesignArchitecture::Raft => {
                    "Kvorum runs this service only on Raft; set architecture = \"raft\", or remove the service"
                }
                "transactions" if !self.setting("ttl").is_empty() => {
                    "Kvorum's transactions can't write keys that expire; remove the ttl or the service"
                }
                _ => continue,
            };
            return Err((service.to_owned(), format!("{service}: {advice}")));
        }
        Ok(())
    }
}

pub(crate) fn setting_has_effect(
    name: &str,
    architecture: DesignArchitecture,
    is_ranged: bool,
) -> bool {
    match name {
        "placement" | "tokens" => !architecture.has_leaders() && !is_ranged,
        "conflict" | "sloppy" | "purge" | "grace" | "writers" => !architecture.has_leaders(),
        "partitions" => architecture.has_leaders(),
        "minreplicas" => architecture == DesignArchitecture::Primary,
        _ => true,
    }
}

/// Returns whether a collection or counter is stored under several keys. A plain value always has one key.
pub(crate) fn splits_item_across_keys(scenario: &Scenario, split: u32) -> bool {
    let does = |kind| scenario.operation_of_kind(kind).is_some();
    split > 1 && (does(OperationKind::Add) || does(OperationKind::Count))
}

/// Validates a script line with the engine's parser, and returns the parser's message if it is invalid.
pub(crate) fn validate_script_line(line: &str) -> Result<(), String> {
    let checked = script::check("design", line);
    checked.map(drop).map_err(|error| error.message)
}

/// Returns the conflict resolution policies that can represent the scenario's data.
#[must_use]
pub fn compatible_conflict_policies(scenario: &Scenario) -> &'static [&'static str] {
    let does = |kind| scenario.operation_of_kind(kind).is_some();
    if does(OperationKind::Add) {
        &[
            "siblings", "lww", "lww-wall", "merge", "orset", "map", "register", "cas",
        ]
    } else if scenario.data.limit.is_some() {
        &[
            "siblings", "lww", "lww-wall", "counter", "gcounter", "register", "cas",
        ]
    } else if does(OperationKind::Count) {
        &[
            "siblings", "lww", "lww-wall", "counter", "gcounter", "orset", "register", "cas",
        ]
    } else {
        &["siblings", "lww", "lww-wall", "register", "cas"]
    }
}
