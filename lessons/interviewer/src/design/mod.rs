//! A candidate's design: the store's configuration, the clients' consistency levels and the claimed guarantees.

mod claim;
mod load;
mod read;
mod setting;
mod template;

use core::fmt;
use std::collections::BTreeMap;

use claim::choices;
pub use claim::{Claim, sentences, span};
pub(super) use setting::written;
pub use setting::{DesignSetting, SETTINGS};
pub use template::template;

use kvorum::script::nearest;
use kvorum_estimator::Inputs;

use super::scenario::{ClientOperation, OperationKind, Scenario};

/// The highest replication factor that a design may use.
const COPIES_MAX: u32 = 9;
/// The highest number of zones that a design may use.
const ZONES_MAX: u32 = 9;

/// A parsed design file. See [`template`] for the format.
#[derive(Clone, Debug, PartialEq)]
pub struct Design {
    /// The interview scenario that the design addresses.
    pub scenario: &'static Scenario,
    /// The guarantees that the design claims to provide.
    pub claims: Vec<Claim>,
    /// The workload that the design must handle.
    pub load: Inputs,
    settings: BTreeMap<&'static str, String>,
    levels: BTreeMap<String, String>,
}

/// An error in a design file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Problem {
    /// The 1-based line number.
    pub line: usize,
    /// A description of the error and how to fix it.
    pub message: String,
}

impl fmt::Display for Problem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "line {}: {}", self.line, self.message)
    }
}

impl Design {
    /// Parses a design file.
    ///
    /// # Errors
    /// Returns every problem in the file, sorted by line.
    pub fn read(text: &str) -> Result<Self, Vec<Problem>> {
        read::read(text, None)
    }

    /// Parses a design file for a scenario that is not in [`scenario::all`](super::scenario::all), such as one that an
    /// author is editing.
    ///
    /// # Errors
    /// Returns the same errors as [`Design::read`].
    pub fn read_for(scenario: &'static Scenario, text: &str) -> Result<Self, Vec<Problem>> {
        read::read(text, Some(scenario))
    }

    /// Returns the value of a setting, or its default if the file omits it. For example, `conflict` defaults to
    /// `siblings`.
    #[must_use]
    pub fn setting(&self, name: &str) -> &str {
        let usual = setting::find(name).map_or("", |setting| setting.usual);
        self.settings.get(name).map_or(usual, String::as_str)
    }

    /// Returns whether a setting differs from its default.
    pub(super) fn says_other(&self, name: &str) -> bool {
        let usual = setting::find(name).map_or("", |setting| setting.usual);
        self.setting(name) != usual
    }

    /// Returns a setting as an integer, or 0 if it isn't one.
    #[must_use]
    pub fn number(&self, name: &str) -> u32 {
        self.setting(name).parse().unwrap_or(0)
    }

    /// Returns the consistency level of an operation, such as `2` or `quorum`.
    #[must_use]
    pub fn level(&self, operation: &str) -> &str {
        let usual = match self.is_agreed() {
            true => "serial",
            false => "quorum",
        };
        self.levels.get(operation).map_or(usual, String::as_str)
    }

    /// Returns whether every write goes through consensus (`conflict = "cas"`).
    #[must_use]
    pub fn is_agreed(&self) -> bool {
        self.setting("conflict") == "cas"
    }

    /// Returns a copy of the design with one setting changed, or `None` if the result is invalid.
    pub(super) fn with(&self, name: &'static str, value: &str) -> Option<Self> {
        let mut other = self.clone();
        other.settings.insert(name, value.to_owned());
        if name == "conflict" {
            let was_agreed = self.is_agreed();
            if was_agreed != other.is_agreed() {
                other.levels.clear();
            }
        }
        other.check().is_ok().then_some(other)
    }

    /// Returns a copy of the design with one operation's consistency level changed, or `None` if the result is invalid.
    pub(super) fn with_level(&self, operation: &ClientOperation, level: &str) -> Option<Self> {
        let mut other = self.clone();
        other
            .levels
            .insert(operation.name.clone(), level.to_owned());
        other.check().is_ok().then_some(other)
    }

    /// Checks that the settings are compatible with each other. The error holds the name of the offending setting or
    /// operation, and a message.
    pub(super) fn check(&self) -> Result<(), (String, String)> {
        let conflict = self.setting("conflict");
        let fit = fitting(self.scenario);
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
            if self.setting(name) != given {
                let message = format!(
                    "{name} = {}: this scenario requires {given}",
                    written(self.setting(name))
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
        let together = settings.map(|name| format!("{name}={}", self.setting(name)));
        let line = format!("cluster {}", together.join(" "));
        setting::understood(&line).map_err(|message| {
            let named = settings
                .iter()
                .find(|name| message.contains(&format!("{name}=")));
            (named.unwrap_or(&"nodes").to_string(), message)
        })?;
        for operation in &self.scenario.operations {
            let level = self.level(&operation.name);
            self.check_level(operation, level, &line)
                .map_err(|message| (operation.name.clone(), message))?;
        }
        Ok(())
    }

    fn check_level(
        &self,
        operation: &ClientOperation,
        level: &str,
        line: &str,
    ) -> Result<(), String> {
        let is_serial = matches!(level, "serial" | "local_serial");
        let reads = operation.kind == OperationKind::Read;
        match (self.is_agreed(), is_serial) {
            (true, true) if reads || level == "serial" => Ok(()),
            (true, _) if reads => Err(format!(
                "{} = {level}: with conflict = \"cas\", reads must use serial or local_serial",
                operation.name
            )),
            (true, _) => Err(format!(
                "{} = {level}: with conflict = \"cas\", every write goes through consensus; use serial, or remove \
                 this line",
                operation.name
            )),
            (false, true) => Err(format!(
                "{} = {level}: this level works only with conflict = \"cas\"; use a number, quorum or all",
                operation.name
            )),
            (false, false) => {
                let what = if reads { "read" } else { "write" };
                setting::understood(&format!("{line} {what}={level}"))
            }
        }
    }
}

/// Returns the conflict resolution policies that can represent the scenario's data.
#[must_use]
pub fn fitting(scenario: &Scenario) -> &'static [&'static str] {
    let does = |kind| scenario.doing(kind).is_some();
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
