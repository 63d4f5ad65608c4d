//! Converts an [`OlderAnswer`] into the drawing that it stands for.

use kvorum_design::{DesignDrawing, SettingsByName, WorkloadOptions};
use kvorum_estimator::{Catalog, Inputs, format_quantity};

use super::answer::OlderAnswer;
use super::board::BoardGraph;
use super::draw_system;
use super::store_setting::{self, SETTINGS};
use super::system::{SettingError, SystemDesign};
use crate::design::load::{peak_rate, store_workload, workload_defaults};
use crate::design::store_check::splits_item_across_keys;
use crate::design::{count_replicas_needed, scenario_workload};
use crate::scenario::{ClientOperation, OperationKind};

/// The number of random virtual nodes per node from which the load run spreads the keys evenly.
const EVEN_TOKENS_MIN: u32 = 16;

impl OlderAnswer {
    /// Returns the boxes and arrows, without what the scenario supplies.
    pub(super) fn draw(&self, board: Option<&BoardGraph>) -> Result<DesignDrawing, SettingError> {
        let mut drawing = draw_system::draw(&self.to_system_design()?);
        for each in &mut drawing.boxes {
            if each.id == "client" && self.setting("retries") == "token" {
                each.settings.set("idempotent", "on");
            }
            if each.id != "store" {
                continue;
            }
            for name in
                "conflict ttl fencing split writers purge grace placement partitioning".split(' ')
            {
                if store_setting::find(name).is_some_and(|it| self.uses_setting(it))
                    && (name == "conflict" || self.differs_from_default(name))
                {
                    each.settings.set(name, self.setting(name));
                }
            }
            for operation in &self.scenario.operations {
                let is_read = operation.kind == OperationKind::Read;
                let usual = if is_read { "read" } else { "write" };
                let level = match self.level(&operation.name) {
                    level if level.contains('_') || level == "any" => level.to_owned(),
                    _ => self.counted_level(operation),
                };
                if self.uses_leaderless_consensus() {
                    each.settings.set(usual, "serial");
                }
                if each.settings.get(usual) != Some(&level) {
                    each.settings
                        .insert(format!("levels.{}", operation.name), level);
                }
            }
            // Both formats have the same defaults for these, and a fix would tell the author to remove them.
            let has_levels = !self.levels.is_empty() || self.uses_leaderless_consensus();
            each.settings.retain(|name, _| match name.as_str() {
                "minreplicas" | "sloppy" => self.settings.contains_key(name.as_str()),
                "read" | "write" => has_levels,
                _ => true,
            });
        }
        let written = drawing.workload.clone();
        // A free-form box has to carry both the file's traffic and the scenario's.
        let rates = [self.load, scenario_workload(self.scenario)]
            .map(|it| peak_rate(&store_workload(self.scenario, it)));
        let own = WorkloadOptions::parse(&written)
            .ok()
            .filter(|_| self.is_written("workload.rate"));
        let rate = own.map_or(rates[0], |it| it.rate).max(rates[1]).max(1.0);
        drawing.workload.set("rate", format!("{rate:.0}"));
        board.iter().for_each(|it| it.rewire(&mut drawing));
        drawing.workload = written;
        drawing
            .workload
            .retain(|name, _| self.is_written(&format!("workload.{name}")));
        if let Some(store) = drawing
            .box_index("store")
            .filter(|_| !self.is_written("store.hardware"))
        {
            drawing.boxes[store].settings.remove("hardware");
        }
        self.add_own_load(&mut drawing);
        Ok(drawing)
    }

    /// Returns a sentence for each setting that a graph file can't keep.
    pub(super) fn describe_lost_settings(&self) -> impl Iterator<Item = String> {
        let tokens = (self.differs_from_default("tokens") && !self.has_uneven_ring())
            .then(|| format!("tokens = {}", self.setting("tokens")));
        let memory =
            (self.load.disk_bytes != scenario_workload(self.scenario).disk_bytes).then(|| {
                format!(
                    "load.memory = \"{}\"",
                    format_quantity(self.load.disk_bytes, "B")
                )
            });
        let lost = tokens.into_iter().chain(memory);
        lost.map(|it| format!("The older file also had {it}, which the drawing leaves out."))
    }

    fn has_uneven_ring(&self) -> bool {
        self.setting("placement") == "ring" && self.number("tokens") < EVEN_TOKENS_MIN
    }

    fn load_settings(&self, load: Inputs) -> Vec<(&'static str, String)> {
        workload_defaults(&store_workload(self.scenario, load), Catalog::built_in())
    }

    /// Writes the settings in which the file's `[load]` differs from the scenario's.
    fn add_own_load(&self, drawing: &mut DesignDrawing) {
        let usual = self.load_settings(scenario_workload(self.scenario));
        let own = self.load_settings(self.load).into_iter();
        for (name, value) in own.filter(|it| !usual.contains(it)) {
            match (name.split_once('.'), drawing.box_index("store")) {
                (Some(("workload", key)), _) => drawing.workload.set_default(key, value),
                (Some((_, key)), Some(store)) if !self.is_written("store.managed") => {
                    drawing.boxes[store].settings.set_default(key, value)
                }
                _ => {}
            }
        }
    }

    fn to_system_design(&self) -> Result<SystemDesign, SettingError> {
        let (mut system, scenario) = (SystemDesign::default(), self.scenario);
        for (name, value) in self.load_settings(scenario_workload(scenario)) {
            if !self.is_written(name) {
                system.set(name, &value)?;
            }
        }
        for setting in SETTINGS.iter().filter(|it| self.uses_setting(it)) {
            let (name, value) = (setting.name, self.setting(setting.name));
            match name {
                _ if system.get(name).is_some() => system.set(name, value)?,
                // With range partitioning, an item's keys are adjacent, so they stay on the same replicas.
                "split"
                    if splits_item_across_keys(scenario, self.number("split"))
                        && !self.is_ranged()
                        && !self.is_written("store.hotsplit") =>
                {
                    system.set("store.hotsplit", value)?
                }
                "tokens" if self.has_uneven_ring() => system.set("store.vnodes", value)?,
                _ => {}
            }
        }
        // The first read and the first write set the store's levels. The graph adds those of the other operations.
        for (name, first) in [
            (
                "levels.get",
                scenario.operation_of_kind(OperationKind::Read),
            ),
            ("levels.put", scenario.first_write_operation()),
        ] {
            if let Some(operation) = first {
                system.set(name, &self.counted_level(operation))?;
            }
        }
        system.apply(&self.sections)?;
        Ok(system)
    }

    /// Returns an operation's consistency level, as a number of replicas if the store is leaderless.
    fn counted_level(&self, operation: &ClientOperation) -> String {
        match self.level(&operation.name) {
            level if level == "serial" || self.architecture().has_leaders() => level.to_owned(),
            level => {
                let copies = self.number("replication") as usize;
                count_replicas_needed(self.architecture(), copies, operation, level).to_string()
            }
        }
    }
}
