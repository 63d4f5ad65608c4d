//! The choices in a design that can cause a failure. `choices.toml` lists them, and explains their fields.

mod cause;
mod run_faults;

use std::collections::BTreeMap;
use std::sync::LazyLock;

use kvorum_design::{
    AUTO_NODES, BehaviorKind, BoxIndex, DesignGraph, GraphBox, PartRule, PartSpec, ReplicaLevel,
    SystemGuarantee, WrittenSettings, part_table,
};
use serde::Deserialize;

pub(crate) use cause::name_cause_among;
pub use cause::{FoundCause, NamedCause, find_cause, find_cause_of_run, name_cause_of_run};
pub(crate) use run_faults::faults_in_script;
use run_faults::{RunFault, RunFaults};

use crate::fix::{EditableDesign, EditedPlace, apply_edit};

const NODES: &str = "nodes";

/// What goes wrong in a failure, which limits the choices to suspect. The worst comes first.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, serde::Serialize, Deserialize,
)]
#[serde(rename_all = "lowercase")]
pub enum DesignHarm {
    Loss,
    Overload,
    Outage,
    Race,
    Duplicate,
    Overwrite,
    Divergence,
    Limit,
    Growth,
    Stale,
    Rewind,
    Hot,
    Expiry,
    Lingering,
    Siblings,
    Slow,
    #[default]
    Other,
}

impl DesignHarm {
    #[must_use]
    pub fn of(guarantee: SystemGuarantee) -> Self {
        Self::of_anomaly(guarantee.wording().anomaly)
    }

    pub(crate) fn of_anomaly(anomaly: &str) -> Self {
        let mut harms = TABLE.harms.iter();
        let found = harms.find(|(_, anomalies)| anomalies.iter().any(|it| it == anomaly));
        found.map_or(Self::Other, |(harm, _)| *harm)
    }
}

/// What an edit adds or gives up, from the cheapest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum EditPrice {
    /// More care in a caller, a cache or a queue.
    Logic,
    /// Disk space or background work in a store.
    Maintenance,
    ReadLatency,
    WriteLatency,
    /// Callers see other results, such as siblings.
    Semantics,
    Machines,
    Consensus,
    /// A part that the table has no row for.
    Part,
    /// This can only fix a claim about responses or load.
    Consistency,
    /// This is only for a store that has to serve both sides of a network partition.
    Leader,
    /// A write fails whenever one replica is down.
    Availability,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct DesignChoice {
    kinds: Vec<String>,
    with: WrittenSettings,
    writes: Vec<String>,
    /// What a missing part relies on. Adding it would bring those parts too, and take the credit for what they do.
    #[serde(skip)]
    needs: &'static [PartRule],
    pub setting: String,
    pub risky: Vec<String>,
    pub safe: WrittenSettings,
    pub(crate) price: Option<EditPrice>,
    pub harms: Vec<DesignHarm>,
    pub name: String,
    pub why: String,
    why_under: BTreeMap<RunFault, String>,
    pub topic: String,
    pub problem: Option<String>,
    pub condition: String,
    pub is_never_stated: bool,
    pub otherwise: Option<String>,
    pub effect: Option<String>,
    pub advice: String,
    pub question: String,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct ChoiceTable {
    harms: BTreeMap<DesignHarm, Vec<String>>,
    choice: Vec<DesignChoice>,
    unnamed: Vec<DesignChoice>,
}

static TABLE: LazyLock<ChoiceTable> = LazyLock::new(|| {
    let mut table: ChoiceTable =
        toml::from_str(kvorum_data_files::text("designs/check/choices.toml"))
            .expect("choices.toml must be valid");
    let has_row = |name: &String| table.choice.iter().any(|it| it.setting == *name);
    let parts = part_table().parts.iter();
    let others = parts.filter(|it| !it.sets.is_empty() && !it.sets.keys().any(has_row));
    let harms = Vec::from_iter(table.harms.keys().copied());
    let derived = Vec::from_iter(others.map(|it| DesignChoice::lacking(it, &harms)));
    // Raft rules out many parts, and would hide the lack of one.
    let is_raft = |it: &DesignChoice| it.safe.get("architecture").is_some_and(|it| it == "raft");
    let position = table.choice.iter().take_while(|it| !is_raft(it)).count();
    table.choice.splice(position..position, derived);
    table.choice.append(&mut table.unnamed);
    table
});

/// Returns the table's rows, and the lack of each part that has no row.
#[must_use]
pub fn design_choices() -> &'static [DesignChoice] {
    &TABLE.choice
}

/// Returns the value with which a box runs, whether it is written, comes from a preset or is the default.
#[must_use]
pub fn running_value(each: &GraphBox, name: &str) -> String {
    let default = each.kind().find_setting(name).map_or("", |it| it.default);
    match (name, each.as_store()) {
        (NODES, _) if each.node_range.is_some() => AUTO_NODES.to_owned(),
        (NODES, _) => each.machines.nodes.to_string(),
        ("replication", Some(store)) => store.replication.to_string(),
        _ => (each.settings.get(name).map_or(default, |it| it)).to_lowercase(),
    }
}

/// Returns the names for a store's consistency levels of one kind, which each arrow and each operation can override.
fn level_names(graph: &DesignGraph, index: BoxIndex, setting: &str) -> Vec<String> {
    let (Some(store), "read" | "write") = (graph.boxes[index].as_store(), setting) else {
        return Vec::new();
    };
    let mut names = Vec::new();
    for (position, operation) in graph.operations.iter().enumerate() {
        for arrow in (0..graph.arrows.len()).filter(|&it| graph.arrows[it].to == index) {
            if operation.is_read() == (setting == "read")
                && let Some(ReplicaLevel::Count(count)) = graph.level(arrow, position)
            {
                names.push(count.to_string());
                names.extend((count <= store.replication / 2).then(|| "minority".to_owned()));
                let is_supermajority =
                    (store.replication / 2 + 2..store.replication).contains(&count);
                names.extend(is_supermajority.then(|| "supermajority".to_owned()));
                names.extend((count == store.replication).then(|| "all".to_owned()));
            }
        }
    }
    names
}

fn matches_pattern(value: &str, pattern: &str) -> bool {
    let other = pattern.strip_prefix('!');
    other.map_or(value == pattern, |other| value != other)
}

impl DesignChoice {
    /// A part's file doesn't say which harms it prevents, so the runs have to show that.
    fn lacking(part: &'static PartSpec, harms: &[DesignHarm]) -> Self {
        Self {
            kinds: vec![BehaviorKind::Store.word().to_owned()],
            needs: &part.needs,
            safe: part.sets.clone(),
            price: Some(EditPrice::Part),
            harms: harms.to_vec(),
            name: format!("The lack of the part {}", part.title),
            why: format!("{}: {}", part.title, part.purpose),
            topic: part.group.to_lowercase(),
            ..Self::default()
        }
    }

    /// Returns whether the choice can cause this harm, and has a name to call it by.
    #[must_use]
    pub fn is_named_cause_of(&self, harm: DesignHarm) -> bool {
        self.harms.contains(&harm) && !self.name.is_empty()
    }

    /// Says how the choice does its harm in a run with these faults. Returns `None` if it takes another fault.
    pub(crate) fn why_in_run(&self, faults: &RunFaults) -> Option<&str> {
        let specific = faults.iter().find_map(|it| self.why_under.get(it));
        Some(specific.unwrap_or(&self.why).as_str()).filter(|it| !it.is_empty())
    }

    /// Returns whether to suspect this choice when a load run fails. Such runs are slow, so the suspects are only the
    /// settings that are known to cause an overload, or an outage if the failure may be one.
    pub(crate) fn may_fail_load(&self, is_outage: bool) -> bool {
        (self.is_named_cause_of(DesignHarm::Overload)
            || is_outage && self.is_named_cause_of(DesignHarm::Outage))
            && !self.risky.is_empty()
            && !self.safe.contains_key("architecture")
    }

    /// Returns whether the edit means anything for this kind of box and these operations.
    fn suits(&self, graph: &DesignGraph, each: &GraphBox) -> bool {
        let is_written = |kind: &String| graph.operations.iter().any(|it| it.effect.word() == kind);
        let has_kind = match &self.kinds[..] {
            [] => each.kind() != BehaviorKind::Client,
            kinds => kinds.iter().any(|it| it == each.kind().word()),
        };
        let is_met = |need: &PartRule| {
            let parts = graph.find_box(&each.id).map(|it| graph.store_parts(it));
            let mut parts = parts.into_iter().flatten();
            parts.any(|it| need.parts.contains(&it.part.name))
        };
        has_kind
            && (self.writes.is_empty() || self.writes.iter().any(is_written))
            && self.needs.iter().all(is_met)
    }

    /// Returns whether a box has this choice to make.
    #[must_use]
    pub fn applies_to(&self, graph: &DesignGraph, index: BoxIndex) -> bool {
        let each = &graph.boxes[index];
        // Nobody can tune a managed cache, but requests can go around it.
        let is_fixed = each.managed_product().is_some() && each.as_cache().is_some();
        self.suits(graph, each)
            && (!is_fixed || self.safe.contains_key("route"))
            && self.has_settings(each)
    }

    fn has_settings(&self, each: &GraphBox) -> bool {
        (self.with.iter()).all(|(name, it)| matches_pattern(&running_value(each, name), it))
    }

    /// Returns whether the search for a fix tries the edit on a box. The `with` of a cause limits only its blame.
    pub(crate) fn may_fix(&self, graph: &DesignGraph, each: &GraphBox) -> bool {
        self.suits(graph, each) && (!self.harms.is_empty() || self.has_settings(each))
    }

    /// Returns whether a box is on the side of this choice that allows its harms.
    #[must_use]
    pub fn is_risky_in(&self, graph: &DesignGraph, index: BoxIndex) -> bool {
        let mut values = level_names(graph, index, &self.setting);
        values.push(running_value(&graph.boxes[index], &self.setting));
        let is_risky = |value: &String| self.risky.iter().any(|it| matches_pattern(value, it));
        self.applies_to(graph, index) && (self.risky.is_empty() || values.iter().any(is_risky))
    }

    /// Returns the design without this choice in one box, or `None` if the box doesn't have it or can't do without it.
    pub fn undone<D: EditableDesign>(&self, design: &D, index: BoxIndex) -> Option<D> {
        let (written, graph, mut edit) = (design.drawing(), design.graph(), self.safe.clone());
        let each = graph.boxes.get(index);
        let each = each.filter(|_| self.is_risky_in(graph, index))?;
        // A box that sizes itself needs no count. One that is only drawn as its nodes has to size itself in order to grow.
        let first_node = each.drawn_nodes.first();
        let first_node = first_node.filter(|_| written.box_index(&each.id).is_none());
        let wanted = match each.node_range.is_some() || first_node.is_some() {
            true => edit.remove(NODES).filter(|_| each.node_range.is_none()),
            false => None,
        };
        let base = design.edits();
        let mut edits = apply_edit(&base, graph, each, &edit).unwrap_or(base);
        if wanted.is_some_and(|it| it.parse().unwrap_or(usize::MAX) > each.machines.nodes) {
            let position = written.box_index(&first_node?.id)?;
            edits.set(EditedPlace::Box(position), NODES, AUTO_NODES);
        }
        (edits.drawing() != written).then(|| design.edited(&edits))?
    }
}
