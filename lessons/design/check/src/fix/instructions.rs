//! Words the difference between two drawings as edits that their author can make.
//!
//! An entry in a store's list of parts can stand for settings, as "2 replicas" does, and editing the list rewrites those.
//! So the edits of such a store are applied to the author's own list, and completed until they give the same store.

use kvorum_design::internal::{
    DesignDrawing, DrawnArrow, DrawnBox, GraphBox, PartChange, PartSpec, SettingsByName,
    WrittenSettings, to_settings,
};
use kvorum_design_search::internal::join_with_and;

use crate::choice::running_value;

const PARTS: &str = "parts";
/// The most parts in an entry that isn't a bundle: its own, and the one that this brings along.
const ENTRY_PARTS_MAX: usize = 2;
const KIND: &str = "kind";

/// The edits of one box, table or arrow.
#[derive(Clone, Default)]
struct PlaceEdits {
    parts: PartChange,
    /// The entries to remove from the list of parts, as the author wrote them.
    dropped: Vec<String>,
    set: WrittenSettings,
    removed: Vec<String>,
}

impl PlaceEdits {
    fn between(before: &WrittenSettings, after: &WrittenSettings) -> Self {
        let mut set = after.clone();
        set.retain(|name, value| before.get(name) != Some(value));
        let removed = before.keys().filter(|it| !after.contains_key(*it));
        Self {
            set,
            removed: removed.cloned().collect(),
            ..Self::default()
        }
    }

    fn for_box(before: &DrawnBox, new: &DesignDrawing, index: usize) -> Self {
        let after = &new.boxes[index];
        let mut edits = Self::between(&before.settings, &after.settings);
        if edits.set.contains_key(PARTS) {
            // If no smaller edits give the same store, the advice is to replace the whole list.
            edits = ListEditor::find_edits(before, new, index, &edits).unwrap_or(edits);
        }
        if before.kind != after.kind {
            edits.set.set(KIND, &after.kind);
        }
        edits
    }
}

/// Tries edits on a store as its author wrote it.
struct ListEditor<'a> {
    before: &'a DrawnBox,
    new: &'a DesignDrawing,
    index: usize,
    wanted: GraphBox,
}

fn running_store(drawing: &DesignDrawing, id: &str) -> Option<GraphBox> {
    let mut graph = drawing.read().ok()?;
    let index = graph.find_box(id)?;
    Some(graph.boxes.swap_remove(index))
}

fn parts_of(entry: &str) -> Vec<&'static PartSpec> {
    let [empty, listed] = ["", entry].map(|it| to_settings(&[(PARTS, it)]));
    PartChange::from_settings(&empty, &listed).map_or(Vec::new(), |it| it.added)
}

impl<'a> ListEditor<'a> {
    fn find_edits(
        before: &'a DrawnBox,
        new: &'a DesignDrawing,
        index: usize,
        written: &PlaceEdits,
    ) -> Option<PlaceEdits> {
        let editor = Self {
            before,
            new,
            index,
            wanted: running_store(new, &before.id)?,
        };
        let mut edits = PlaceEdits {
            parts: PartChange::from_settings(&before.settings, &new.boxes[index].settings)?,
            ..written.clone()
        };
        edits.set.remove(PARTS);
        for entry in editor.entries() {
            editor.improve(&mut edits, &|it| it.dropped.push(entry.to_owned()));
        }
        for name in editor.wrong_settings(&editor.apply(&edits)?) {
            let value = running_value(&editor.wanted, &name);
            editor.improve(&mut edits, &|it| it.set.set(&name, &value));
        }
        editor.is_complete(&edits).then_some(())?;
        for entry in editor.entries().filter(|it| it.contains('=')) {
            edits = editor.drop_if_overruled(entry, &edits).unwrap_or(edits);
        }
        // Editing a list writes out the settings that its entries stand for, and most of those don't change.
        for name in edits.set.clone().keys() {
            let mut fewer = edits.clone();
            fewer.set.remove(name);
            if editor.wanted.settings.contains_key(name) && editor.is_complete(&fewer) {
                edits = fewer;
            }
        }
        Some(edits)
    }

    fn entries(&self) -> impl Iterator<Item = &'a str> + use<'a> {
        let entries = self.before.settings.text(PARTS).split(',');
        entries.map(str::trim).filter(|it| !it.is_empty())
    }

    /// Returns the store that runs after the edits, or `None` if they make it invalid.
    fn apply(&self, edits: &PlaceEdits) -> Option<GraphBox> {
        let (id, mut drawing) = (&self.before.id, self.new.clone());
        let mut kept = Vec::from_iter(self.entries());
        kept.retain(|entry| edits.dropped.iter().all(|it| it != entry));
        let PartChange { added, removed, .. } = &edits.parts;
        let names_removed = |entry: &str| parts_of(entry).iter().any(|it| removed.contains(it));
        // A name such as "Cassandra" has no entry to delete for one of its parts, so the whiteboard has to spell it out.
        let is_bundle =
            |entry: &&str| names_removed(entry) && parts_of(entry).len() > ENTRY_PARTS_MAX;
        let is_spelled_out = kept.iter().any(is_bundle);
        if !is_spelled_out {
            // An entry with a number is more than a part's name, so it goes only if the edits say so.
            kept.retain(|it| !names_removed(it) || it.contains(|it: char| it.is_ascii_digit()));
            kept.extend(added.iter().map(|it| it.title.as_str()));
        }
        let settings = &mut drawing.boxes[self.index].settings;
        settings.clone_from(&self.before.settings);
        settings.set(PARTS, kept.join(", "));
        if is_spelled_out {
            for part in added {
                drawing.add_part(id, &part.title).ok()?;
            }
            for part in removed {
                // A new part may have replaced it. If it stays, the store differs from the wanted one.
                drawing.remove_part(id, &part.title).ok();
            }
        }
        let settings = &mut drawing.boxes[self.index].settings;
        settings.retain(|name, _| !edits.removed.contains(name));
        settings.extend(edits.set.clone());
        running_store(&drawing, id)
    }

    fn wrong_settings(&self, store: &GraphBox) -> Vec<String> {
        let mut all = store.settings.clone();
        all.extend(self.wanted.settings.clone());
        let differs =
            |name: &String| running_value(store, name) != running_value(&self.wanted, name);
        Vec::from_iter(all.into_keys().filter(|it| it != PARTS && differs(it)))
    }

    /// Counts what is still wrong after the edits.
    fn distance(&self, edits: &PlaceEdits) -> usize {
        self.apply(edits).map_or(usize::MAX, |it| {
            self.wrong_settings(&it).len() + it.unrun.len().abs_diff(self.wanted.unrun.len())
        })
    }

    /// Makes a change if it brings the store closer to the wanted one.
    fn improve(&self, edits: &mut PlaceEdits, change: &dyn Fn(&mut PlaceEdits)) {
        let (distance, mut changed) = (self.distance(edits), edits.clone());
        change(&mut changed);
        if distance > 0 && self.distance(&changed) < distance {
            *edits = changed;
        }
    }

    /// Removes an entry such as "W = 1" if the edits set another value, and keeps the part that only this entry named.
    fn drop_if_overruled(&self, entry: &str, edits: &PlaceEdits) -> Option<PlaceEdits> {
        let mut shorter = edits.clone();
        shorter.dropped.push(entry.to_owned());
        let kept = self
            .entries()
            .filter(|it| shorter.dropped.iter().all(|own| own != it));
        let mut known = Vec::from_iter(kept.flat_map(parts_of));
        known.extend(edits.parts.added.iter().chain(&edits.parts.removed));
        let lost = parts_of(entry).into_iter().filter(|it| !known.contains(it));
        shorter.parts.added.extend(lost);
        let [with, without] = [edits, &shorter].map(|it| {
            let set = WrittenSettings::new();
            self.apply(&PlaceEdits { set, ..it.clone() })
        });
        let (with, without) = with.zip(without)?;
        let is_overruled = edits.set.keys().any(|name| {
            let others = [&without, &self.wanted].map(|it| running_value(it, name));
            !others.contains(&running_value(&with, name))
        });
        (is_overruled && self.is_complete(&shorter)).then_some(shorter)
    }

    fn is_complete(&self, edits: &PlaceEdits) -> bool {
        let wanted = &self.wanted;
        self.apply(edits).is_some_and(|it| {
            it.behavior == wanted.behavior
                && it.unrun.len() == wanted.unrun.len()
                && self.wrong_settings(&it).is_empty()
        })
    }
}

/// Lists every difference between two drawings, as instructions.
#[must_use]
pub fn describe_edits(old: &DesignDrawing, new: &DesignDrawing) -> String {
    let name = |id: &str| {
        let drawn = old.box_index(id).map(|it| &old.boxes[it]);
        drawn.map_or(id, DrawnBox::name).to_owned()
    };
    let mut places = Vec::new();
    for (index, before) in old.boxes.iter().take(new.boxes.len()).enumerate() {
        places.push((name(&before.id), PlaceEdits::for_box(before, new, index)));
    }
    for (before, after) in old.tables.iter().zip(&new.tables) {
        let edits = PlaceEdits::between(&before.1, &after.1);
        places.push((format!("the table {}", before.0), edits));
    }
    let title = |it: &DrawnArrow| format!("the arrow {} -> {}", name(&it.from), name(&it.to));
    let mut added = Vec::from_iter(new.arrows.iter().filter(|it| !old.arrows.contains(it)));
    let mut rerouted = Vec::new();
    for before in old.arrows.iter().filter(|it| !new.arrows.contains(it)) {
        let is_same = |it: &mut &DrawnArrow| it.from == before.from && it.to == before.to;
        match added.extract_if(.., is_same).next() {
            Some(after) => {
                let edits = PlaceEdits::between(&before.settings, &after.settings);
                places.push((title(before), edits));
            }
            None => rerouted.push(format!("remove {}", title(before))),
        }
    }
    rerouted.extend(added.iter().map(|it| match it.settings.get("operations") {
        Some(operations) => format!("add {} for {operations}", title(it)),
        None => format!("add {} (change data capture)", title(it)),
    }));
    [describe_places(&places), rerouted].concat().join(", and ")
}

/// Words the edits of the parts, and then those of the settings. Places with the same edit share a phrase.
fn describe_places(places: &[(String, PlaceEdits)]) -> Vec<String> {
    let (mut phrases, mut shared) = (Vec::new(), Vec::<(String, Vec<&str>)>::new());
    for (place, edits) in places {
        phrases.extend(edits.parts.describe().map(|it| format!("{it} in {place}")));
        if !edits.dropped.is_empty() {
            let entries = Vec::from_iter(edits.dropped.iter().map(|it| format!("\"{it}\"")));
            phrases.push(format!(
                "remove {} from the parts of {place}",
                join_with_and(&entries)
            ));
        }
        let set = edits
            .set
            .iter()
            .map(|(name, value)| format!("{name} = \"{value}\""));
        // A setting can have the same name as a part, as `replication` does.
        let remove = match edits.removed.len() {
            1 => "remove the setting",
            _ => "remove the settings",
        };
        let lists = [
            ("set", &set.collect(), "on"),
            (remove, &edits.removed, "from"),
        ];
        for (verb, list, preposition) in lists.into_iter().filter(|it| !it.1.is_empty()) {
            let edit = format!("{verb} {} {preposition}", join_with_and(list));
            match shared.iter_mut().find(|it| it.0 == edit) {
                Some((_, places)) => places.push(place),
                None => shared.push((edit, vec![place])),
            }
        }
    }
    phrases.extend(
        shared
            .iter()
            .map(|(edit, places)| format!("{edit} {}", join_with_and(places))),
    );
    phrases
}
