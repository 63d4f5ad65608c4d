//! The contents of an older file with a scenario.

use std::collections::BTreeMap;

use kvorum_estimator::Inputs;

use super::store_setting::{self, DesignSetting};
use crate::design::store_check::{StoreCheck, setting_has_effect};
use crate::design::{DesignArchitecture, scenario_workload};
use crate::scenario::{OperationKind, Scenario};

pub(super) struct OlderAnswer {
    pub(super) scenario: &'static Scenario,
    pub(super) load: Inputs,
    pub(super) settings: BTreeMap<&'static str, String>,
    pub(super) levels: BTreeMap<String, String>,
    /// The sections and settings of the system around the store.
    pub(super) sections: toml::Table,
}

impl OlderAnswer {
    /// Returns a file without any settings.
    pub(super) fn new(scenario: &'static Scenario) -> Self {
        Self {
            scenario,
            load: scenario_workload(scenario),
            settings: BTreeMap::new(),
            levels: BTreeMap::new(),
            sections: toml::Table::new(),
        }
    }

    pub(super) fn setting(&self, name: &str) -> &str {
        let usual = store_setting::find(name).map_or("", |setting| setting.usual);
        self.settings.get(name).map_or(usual, String::as_str)
    }

    pub(super) fn differs_from_default(&self, name: &str) -> bool {
        let usual = store_setting::find(name).map_or("", |setting| setting.usual);
        self.setting(name) != usual
    }

    pub(super) fn number(&self, name: &str) -> u32 {
        self.setting(name).parse().unwrap_or(0)
    }

    pub(super) fn level(&self, operation: &str) -> &str {
        let level = self.levels.get(operation);
        level.map_or(self.default_consistency_level(operation), String::as_str)
    }

    fn default_consistency_level(&self, operation: &str) -> &'static str {
        use DesignArchitecture::{Leaderless, Primary, Raft};
        let operation = self.scenario.operation(operation);
        let reads = operation.is_some_and(|it| it.kind == OperationKind::Read);
        match (self.architecture(), reads) {
            _ if self.uses_leaderless_consensus() => "serial",
            (Leaderless, _) | (Raft, false) => "quorum",
            (Raft | Primary, true) => "leader",
            (Primary, false) => "1",
        }
    }

    pub(super) fn architecture(&self) -> DesignArchitecture {
        let named = DesignArchitecture::named(self.setting("architecture"));
        named.unwrap_or(DesignArchitecture::Leaderless)
    }

    pub(super) fn is_ranged(&self) -> bool {
        self.setting("partitioning") == "range"
    }

    pub(super) fn uses_leaderless_consensus(&self) -> bool {
        self.setting("conflict") == "cas"
    }

    /// Returns whether a setting has an effect in this design.
    pub(super) fn uses_setting(&self, setting: &DesignSetting) -> bool {
        setting_has_effect(setting.name, self.architecture(), self.is_ranged())
    }

    /// Checks that the settings are compatible with each other. The error holds the name of the offending setting or
    /// operation, and a message.
    pub(super) fn check_compatibility(&self) -> Result<(), (String, String)> {
        let check = StoreCheck {
            scenario: self.scenario,
            setting: &|name| self.setting(name).to_owned(),
            level: &|operation| self.level(operation).to_owned(),
            is_set: &|name| self.settings.contains_key(name) || self.sections.contains_key(name),
        };
        check.check_compatibility()
    }

    /// Returns whether a section has a setting such as `workload.rate`.
    pub(super) fn is_written(&self, name: &str) -> bool {
        let value = name
            .split_once('.')
            .and_then(|(section, key)| self.sections.get(section)?.get(key));
        value.is_some()
    }
}
