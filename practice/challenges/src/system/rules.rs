//! Checks that a design uses only what its challenge offers, and that it does the whole job. Without these rules, the
//! cheapest way to meet a goal would be to drop the requests, or to edit the fault away.

use std::collections::BTreeSet;

use kvorum_design::{
    BehaviorKind, BoxIndex, BoxPreset, DesignDrawing, DesignGraph, GraphBox, WrittenSettings,
    find_preset,
};

use super::SystemChallenge;
use super::offer::{ARROW, REGIONS, TABLE, default_value, find_spec, is_same};
use super::sizing::without_auto_nodes;
use crate::challenge::{DESIGN_CHARS_MAX, without_workload};

/// The maximum number of boxes in a challenge's design, which keeps its runs short.
const BOXES_MAX: usize = 12;
/// The settings that only say how to read a drawing.
pub(crate) const DESCRIPTIVE: [&str; 3] = ["label", "operations", "reply"];

impl SystemChallenge {
    /// Returns the graph that runs, with the challenge's workload and events, or every rule that the design breaks.
    pub fn read_design(&self, design: &DesignDrawing) -> Result<DesignGraph, Vec<String>> {
        self.check_file(design).map_err(|problem| vec![problem])?;
        let mut drawing = without_auto_nodes(self.with_workload(design));
        self.fill_in_fixed_settings(&mut drawing);
        let mut graph = drawing.read().map_err(|error| vec![error.message])?;
        let mut problems = self.check_offer(&graph);
        problems.extend(self.check_paths(&graph));
        match self.aim_events(&graph) {
            Ok(events) => graph.drawing.events = events,
            Err(problem) => problems.push(problem),
        }
        match problems.is_empty() {
            true => self.size_machines(graph).map_err(|problem| vec![problem]),
            false => Err(problems),
        }
    }

    fn check_file(&self, design: &DesignDrawing) -> Result<(), String> {
        let world = &self.world;
        let is_own_operation = |it| world.operations.contains(it);
        let mut earlier = world.workload.clone();
        earlier.extend(self.earlier_workload.clone());
        let changed = [
            (
                "[workload]",
                !design.workload.is_empty()
                    && ![&world.workload, &earlier].contains(&&design.workload),
            ),
            (
                "[operations]",
                !design.operations.iter().all(is_own_operation),
            ),
            (
                "[attributes]",
                !design
                    .attributes
                    .iter()
                    .all(|it| world.attributes.contains(it)),
            ),
            (
                "[tables]",
                !design.tables.is_empty() && self.start.tables.is_empty(),
            ),
            ("events", !design.events.is_empty()),
            ("claims", !design.claims.is_empty()),
            ("scenario", design.scenario.is_some()),
        ];
        if let Some((name, _)) = changed.iter().find(|it| it.1) {
            return Err(format!(
                "The challenge sets the workload, the faults and the goals. Remove {name} from the design."
            ));
        }
        if design.tables.is_empty() && !self.start.tables.is_empty() {
            return Err(
                "This challenge is about the keys of a table. Add a table, or start over."
                    .to_owned(),
            );
        }
        let length = without_workload(design).to_toml().chars().count();
        if design.boxes.len() > BOXES_MAX || length > DESIGN_CHARS_MAX {
            return Err(format!(
                "A challenge's design can have {BOXES_MAX} boxes and {DESIGN_CHARS_MAX} characters. Remove a box, or shorten the names."
            ));
        }
        Ok(())
    }

    /// Returns the settings of the starting design's box of the same kind, or else of the same behavior.
    pub(super) fn starting_settings(&self, preset: &BoxPreset) -> WrittenSettings {
        let boxes = self.start.boxes.iter();
        let boxes = boxes.filter_map(|it| Some((find_preset(&it.kind)?, &it.settings)));
        let nearest = boxes
            .filter(|it| it.0.behavior == preset.behavior)
            .min_by_key(|it| it.0 != preset);
        let mut settings = nearest.map(|it| it.1.clone()).unwrap_or_default();
        settings.retain(|name, _| !DESCRIPTIVE.contains(&name.as_str()));
        settings
    }

    /// Gives a box that the learner drew the settings that the challenge decides.
    fn fill_in_fixed_settings(&self, drawing: &mut DesignDrawing) {
        for each in &mut drawing.boxes {
            let Some(preset) = find_preset(&each.kind).filter(|it| it.part.is_none()) else {
                continue;
            };
            let owner = preset.behavior.word();
            for (name, value) in self.starting_settings(preset) {
                let has_default = preset.settings.contains_key(&name)
                    || self.offer.allows(owner, &name, default_value(owner, &name));
                if !has_default {
                    each.settings.entry(name).or_insert(value);
                }
            }
        }
    }

    fn check_offer(&self, graph: &DesignGraph) -> Vec<String> {
        let mut problems = Vec::new();
        for (each, drawn) in graph.boxes.iter().zip(&graph.drawing.boxes) {
            let mut settings = each.settings.clone();
            settings.extend(drawn.settings.clone());
            problems.extend(self.check_box(graph, each, &settings));
        }
        for arrow in &graph.arrows {
            let drawn = &graph.drawing.arrows[arrow.drawn];
            let place = format!("the arrow from {} to {}", drawn.from, drawn.to);
            for (name, value) in &drawn.settings {
                // An arrow may have its own timeout and retries wherever its caller may.
                let owner = match find_spec(ARROW, name) {
                    Some(_) => ARROW,
                    None => graph.boxes[arrow.from].kind().word(),
                };
                let fixed = (owner == ARROW).then(|| default_value(owner, name));
                problems.extend(self.check_setting(&place, owner, name, value, fixed));
            }
        }
        for (table, settings) in &graph.drawing.tables {
            for (name, value) in settings
                .iter()
                .filter(|it| !["holds", "store"].contains(&it.0.as_str()))
            {
                let fixed = Some(default_value(TABLE, name));
                problems.extend(self.check_setting(
                    &format!("'{table}'"),
                    TABLE,
                    name,
                    value,
                    fixed,
                ));
            }
        }
        for (name, value) in &graph.drawing.regions {
            let fixed = Some(default_value(REGIONS, name));
            problems.extend(self.check_setting("the regions", REGIONS, name, value, fixed));
        }
        problems
    }

    fn check_box(
        &self,
        graph: &DesignGraph,
        each: &GraphBox,
        settings: &WrittenSettings,
    ) -> Vec<String> {
        let (place, owner) = (format!("'{}'", each.name()), each.kind().word());
        let started = self.start.boxes.iter();
        let started = Vec::from_iter(started.filter_map(|it| find_preset(&it.kind)));
        let known = Vec::from_iter(self.offer.presets().chain(started.iter().copied()));
        if each.preset.is_opaque || known.iter().all(|it| it.behavior != each.kind()) {
            let kind = &each.preset.name;
            return vec![format!(
                "This challenge doesn't offer the kind '{kind}'. Remove {place}."
            )];
        }
        if matches!(each.kind(), BehaviorKind::Client | BehaviorKind::Store) {
            let most = started.iter().filter(|it| it.behavior == each.kind());
            let (most, all) = (most.count(), graph.boxes_of_kind(each.kind()));
            if all
                .iter()
                .skip(most)
                .any(|&it| graph.boxes[it].id == each.id)
            {
                return vec![format!(
                    "This challenge has no room for another {owner}. Remove {place}."
                )];
            }
        }
        let mut fixed = self.starting_settings(each.preset);
        if known.contains(&each.preset) {
            for (name, value) in &each.preset.settings {
                fixed.entry(name.clone()).or_insert(value.clone());
            }
        }
        let names = BTreeSet::from_iter(settings.keys().chain(fixed.keys()));
        let check = |name: &String| {
            let [value, fixed] = [settings, &fixed]
                .map(|it| it.get(name).map_or(default_value(owner, name), |it| it));
            self.check_setting(&place, owner, name, value, Some(fixed))
        };
        names.into_iter().filter_map(check).collect()
    }

    /// Checks one value. `fixed` is a value that is allowed without being offered.
    fn check_setting(
        &self,
        place: &str,
        owner: &str,
        name: &str,
        value: &str,
        fixed: Option<&str>,
    ) -> Option<String> {
        let is_allowed = DESCRIPTIVE.contains(&name)
            || self.offer.allows(owner, name, value)
            || fixed.is_some_and(|it| is_same(owner, name, it, value));
        let advice = match (self.offer.choices(owner, name), fixed) {
            _ if is_allowed => return None,
            (Some(choices), _) => format!("Use one of: {}.", choices.join(", ")),
            (None, Some(fixed)) if fixed != default_value(owner, name) => {
                format!("Set it to {fixed}.")
            }
            (None, _) => "Remove that setting.".to_owned(),
        };
        Some(format!(
            "This challenge doesn't offer {name} = {value:?} for {place}. {advice}"
        ))
    }

    /// Checks that every box is connected, and that every operation reaches the data through the servers that the starting design has.
    fn check_paths(&self, graph: &DesignGraph) -> Option<String> {
        let clients = graph.boxes_of_kind(BehaviorKind::Client);
        let reached = |operation: usize| {
            let arrows = graph.arrows_used(operation, &clients).into_iter();
            Vec::from_iter(arrows.map(|it| graph.arrows[it].to))
        };
        let is_store = |index: &BoxIndex| graph.boxes[*index].kind() == BehaviorKind::Store;
        let operations = || graph.operations.iter().enumerate();
        let writes = operations().filter(|it| !it.1.is_read());
        let written = Vec::from_iter(writes.flat_map(|it| reached(it.0)).filter(is_store));
        let is_connected = |index: BoxIndex| {
            graph
                .arrows
                .iter()
                .any(|it| [it.from, it.to].contains(&index))
        };
        if let Some(index) = (0..graph.boxes.len()).find(|&it| !is_connected(it)) {
            return Some(format!(
                "'{}' has no arrows, so it does nothing. Connect it, or remove it.",
                graph.boxes[index].name()
            ));
        }
        let needs_service = self
            .start
            .boxes
            .iter()
            .filter_map(|it| find_preset(&it.kind))
            .any(|it| it.behavior == BehaviorKind::Service);
        for (index, operation) in operations() {
            let (name, reached) = (&operation.name, reached(index));
            if !reached.iter().any(|it| written.contains(it)) {
                return Some(format!(
                    "The {name} requests don't reach the store. Draw arrows from the users to it."
                ));
            }
            for kind in self.reaches.get(name).into_iter().flatten() {
                if !reached
                    .iter()
                    .any(|&it| graph.boxes[it].preset.name == *kind)
                {
                    return Some(format!(
                        "The {name} requests must reach a box of the kind '{kind}'. Draw arrows to one."
                    ));
                }
            }
            let mut bypassed = clients.clone();
            for arrow in graph.arrows_used(index, &clients) {
                if bypassed.contains(&graph.arrows[arrow].from)
                    && graph.target(arrow).kind() != BehaviorKind::Service
                {
                    bypassed.push(graph.arrows[arrow].to);
                }
            }
            if needs_service && bypassed.iter().any(is_store) {
                return Some(format!(
                    "The {name} requests must pass through a service before they reach a store."
                ));
            }
        }
        None
    }

    /// Returns the events for this design. An event that names a behavior, as in `fail store node 1`, happens to every
    /// box with that behavior, whatever the learner calls it.
    fn aim_events(&self, graph: &DesignGraph) -> Result<Vec<String>, String> {
        let mut events = Vec::new();
        for event in &self.world.events {
            let mut kinds = BehaviorKind::ALL.iter();
            match kinds.find(|it| event.split(' ').any(|word| word == it.word())) {
                Some(&kind) => events.extend(
                    graph
                        .boxes_of_kind(kind)
                        .into_iter()
                        .map(|it| event.replacen(kind.word(), &graph.boxes[it].id, 1)),
                ),
                None => events.push(event.clone()),
            }
        }
        // The load run looks for a box's name first, so a box called `zone 1` would take that zone's place.
        for (index, each) in graph.boxes.iter().enumerate() {
            for name in [each.id.as_str(), each.name()].map(|it| it.to_lowercase()) {
                let is_part = name.ends_with(|it: char| it.is_ascii_digit())
                    && name.contains(' ')
                    && events.iter().any(|it| it.to_lowercase().contains(&name));
                let mut earlier = graph.boxes[..index].iter();
                if is_part || earlier.any(|it| it.id.eq_ignore_ascii_case(&each.id)) {
                    return Err(format!(
                        "The name '{name}' is ambiguous in this challenge. Rename that box."
                    ));
                }
            }
        }
        Ok(events)
    }
}
