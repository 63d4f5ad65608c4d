//! A design with one store, as the main challenges have it.

use core::ops::{Deref, DerefMut};

use kvorum_design::{
    BehaviorKind, DesignDrawing, EditedStore, PARTS_SETTING, PartLookup, StoreEdit, look_up_part,
};

use super::answer::with_substitutes;
use super::course::COURSE;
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

    /// Reads a file. An idea in `parts` gives way to what runs for it in the challenge with this ID.
    pub(crate) fn parse(text: &str, challenge: &str) -> Result<Self, String> {
        let mut drawing = DesignDrawing::parse(text).map_err(|it| it.message)?;
        let (stage, mut ideas) = (COURSE.challenges.get(challenge), Vec::new());
        for list in drawing
            .boxes
            .iter_mut()
            .filter_map(|it| it.settings.get_mut(PARTS_SETTING))
        {
            let entries = list
                .split(',')
                .map(|it| it.trim().to_owned())
                .filter(|it| !it.is_empty());
            let (own, names): (Vec<_>, Vec<_>) = entries.partition(|it| {
                let (_, notes) = with_substitutes(&[StoreEdit::Add(it.clone())], stage);
                !notes.is_empty()
            });
            ideas.extend(own.into_iter().map(StoreEdit::Add));
            *list = names.join(", ");
        }
        let mut design = Self::new(drawing.clone())
            .or_else(|problem| Self::with_implied_parts(drawing, challenge).ok_or(problem))?;
        let (edits, substitutions) = with_substitutes(&ideas, stage);
        design.apply(&edits);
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
        let mut design = Self::new(drawing).ok()?;
        let listed = design.parts();
        design.set(Vec::from_iter(settings.iter().map(|it| (&*it.0, &*it.1))));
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
        for entry in self.graph.boxes[self.index]
            .unrun
            .iter()
            .map(|it| &it.entry)
        {
            if let PartLookup::Unclear { nearest } = look_up_part(entry) {
                let names = Vec::from_iter(nearest.iter().map(|it| format!("'{}'", it.name)));
                let examples = match names.is_empty() {
                    true => String::new(),
                    false => format!(", such as {}", names.join(" or ")),
                };
                return Err(format!(
                    "The store's parts include '{entry:.60}', which isn't a part. Write a part's name{examples}."
                ));
            }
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

    /// Returns this store with one copy of each key, unless it has only one already.
    pub(super) fn with_one_copy(&self) -> Option<Self> {
        let mut drawing = (self.replication() > 1).then(|| self.drawing.clone())?;
        drawing.remove_part(self.id(), "replication").ok()?;
        Self::new(drawing).ok()
    }

    /// Returns this store without Raft or a primary, if it has either.
    pub(super) fn without_leader(&self) -> Option<Self> {
        let mut drawing = self.drawing.clone();
        drawing
            .remove_part(
                self.id(),
                ["raft", "primary"].into_iter().find(|it| self.has(it))?,
            )
            .ok()?;
        Self::new(drawing).ok()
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
