//! A design with one store, as the main challenges have it.

use core::ops::{Deref, DerefMut};

use kvorum_design::internal::{
    BehaviorKind, DesignDrawing, EditedStore, PARTS_SETTING, PartLookup, StoreEdit, look_up_part,
    substitute_notes,
};

use crate::challenge::{DESIGN_CHARS_MAX, without_workload};

#[derive(Clone, Debug)]
pub(crate) struct StoreDesign {
    pub(crate) store: EditedStore,
    /// What runs in the place of the ideas in its file.
    pub(super) substitutions: Vec<String>,
}

impl Deref for StoreDesign {
    type Target = EditedStore;

    fn deref(&self) -> &EditedStore {
        &self.store
    }
}

impl DerefMut for StoreDesign {
    fn deref_mut(&mut self) -> &mut EditedStore {
        &mut self.store
    }
}

impl StoreDesign {
    pub(crate) fn new(drawing: DesignDrawing) -> Result<Self, String> {
        let graph = drawing.read().map_err(|it| it.message)?;
        match graph.boxes_of_kind(BehaviorKind::Store)[..] {
            [index] => Ok(Self { store: EditedStore { drawing, graph, index }, substitutions: Vec::new() }),
            _ => Err("This challenge is about one store, so the design needs exactly one box of that kind.".to_owned()),
        }
    }

    /// Reads a file. An entry of `parts` that isn't a name is read as an answer to the challenge with this ID.
    pub(crate) fn parse(text: &str, challenge: &str) -> Result<Self, String> {
        let written = DesignDrawing::parse(text).map_err(|it| it.message)?;
        let (mut drawing, mut answers) = (written.clone(), Vec::new());
        for list in drawing
            .boxes
            .iter_mut()
            .filter_map(|it| it.settings.get_mut(PARTS_SETTING))
        {
            let entries = list
                .split(',')
                .map(|it| it.trim().to_owned())
                .filter(|it| !it.is_empty());
            let (unclear, names): (Vec<_>, Vec<_>) = entries.partition(|it| {
                matches!(look_up_part(it), PartLookup::Unclear { .. })
                    || !substitute_notes(it, challenge).is_empty()
            });
            answers.extend(unclear);
            *list = names.join(", ");
        }
        let mut design = Self::new(drawing.clone())
            .or_else(|problem| Self::with_implied_parts(drawing, challenge).ok_or(problem))?;
        let mut substitutions = Vec::new();
        for answer in answers {
            let notes = substitute_notes(&answer, challenge);
            if !design.answer(&answer, challenge).is_changed && notes.is_empty() {
                return Self::new(written);
            }
            substitutions.extend(notes);
        }
        design.substitutions = substitutions;
        Ok(design)
    }

    /// Earlier releases were answered with a setting such as `durability`, so that still adds its part.
    fn with_implied_parts(mut drawing: DesignDrawing, challenge: &str) -> Option<Self> {
        let store = drawing
            .boxes
            .iter_mut()
            .find(|it| it.settings.contains_key(PARTS_SETTING))?;
        let mut settings = Vec::new();
        store.settings.retain(|name, value| {
            let is_kept = [PARTS_SETTING, "label"].contains(&name.as_str());
            settings.extend((!is_kept).then(|| (name.clone(), value.clone())));
            is_kept
        });
        let (mut design, edits) = (
            Self::new(drawing).ok()?,
            Vec::from_iter(settings.into_iter().map(|it| StoreEdit::Set(it.0, it.1))),
        );
        let listed = design.parts();
        design.apply(&edits, true);
        let parts = design.parts();
        (!challenge.is_empty() && parts != listed && listed.iter().all(|it| parts.contains(it)))
            .then_some(design)
    }

    /// Rejects whatever the runs would leave out, since they test only the store.
    pub(super) fn check_rules(&self) -> Result<(), String> {
        let allowed = ["client", "store", "balancer", "metadata"];
        if let Some(other) = self.graph.boxes.iter().find(|it| {
            !allowed.contains(&it.kind().word()) && !allowed.contains(&it.preset.name.as_str())
        }) {
            return Err(format!(
                "This challenge is about the inside of the store. Remove '{}', and change the store's parts.",
                other.name()
            ));
        }
        let DesignDrawing {
            claims,
            events,
            scenario,
            regions,
            ..
        } = &self.drawing;
        if !claims.is_empty() || !events.is_empty() || scenario.is_some() || !regions.is_empty() {
            return Err("The challenge sets the faults and the goals. Remove any claims, events, scenario and regions from the design.".to_owned());
        }
        match without_workload(&self.drawing).to_toml().chars().count() {
            ..=DESIGN_CHARS_MAX => Ok(()),
            _ => Err(format!(
                "A challenge's design can have {DESIGN_CHARS_MAX} characters. Shorten the names."
            )),
        }
    }

    /// Returns this store with enough nodes for one zone to hold all of a key's replicas, unless it has that many or states
    /// its size. Otherwise, a store that ignores zones could pass only because the default cluster is small.
    pub(super) fn with_large_zones(&self) -> Option<Self> {
        let store = &self.graph.boxes[self.index];
        let options = store.as_store().filter(|it| !it.is_zone_aware)?;
        let nodes = options.replication * store.zones().len();
        if nodes <= store.machines.nodes || self.settings().contains_key("nodes") {
            return None;
        }
        let mut drawing = self.drawing.clone();
        let settings = &mut drawing.boxes[self.index].settings;
        settings.insert("nodes".to_owned(), nodes.to_string());
        Self::new(drawing).ok()
    }
}
