//! Words the edits of a fix as instructions for the design's author.
//!
//! The store's editor rewrites a whole list of parts, and writes out the settings that an entry such as "2 replicas" stands
//! for. An author would only add and remove entries. So the edits of such a store are made again in the author's own list,
//! and completed until they give the same store. The search then verifies that drawing.

use core::fmt;

use kvorum_design::{
    DesignDrawing, DrawnArrow, DrawnBox, GraphBox, PartChange, PartSpec, SettingsByName,
    WrittenSettings, to_settings,
};
use kvorum_design_search::join_with_and;

use super::record::{DrawingEdits, PARTS, PlaceEdits};
use crate::choice::running_value;

/// The most parts in an entry that isn't a bundle: its own, and the one that this brings along.
const ENTRY_PARTS_MAX: usize = 2;

impl PlaceEdits {
    /// Makes the edits in a box that has the author's settings. Returns `None` if the store can't have a part that they add.
    fn apply_to_box(&self, drawing: &mut DesignDrawing, index: usize) -> Option<()> {
        if self.parts != PartChange::default() || !self.dropped.is_empty() {
            self.apply_to_list(drawing, index)?;
        }
        let settings = &mut drawing.boxes[index].settings;
        settings.retain(|name, _| !self.removed.contains(name));
        settings.extend(self.set.clone());
        Some(())
    }

    fn apply_to_list(&self, drawing: &mut DesignDrawing, index: usize) -> Option<()> {
        let before = drawing.boxes[index].clone();
        let mut kept = Vec::from_iter(list_entries(&before));
        kept.retain(|entry| self.dropped.iter().all(|it| it != entry));
        let PartChange { added, removed, .. } = &self.parts;
        let names_removed = |entry: &str| parts_of(entry).iter().any(|it| removed.contains(it));
        // A name such as "Cassandra" has no entry to delete for one of its parts, so the whiteboard has to spell it out.
        let is_bundle =
            |entry: &&str| names_removed(entry) && parts_of(entry).len() > ENTRY_PARTS_MAX;
        let is_spelled_out = kept.iter().any(is_bundle);
        if !is_spelled_out {
            // An entry with a number is more than a part's name, so it goes only if the edits say so.
            kept.retain(|it| !names_removed(it) || it.contains(|it: char| it.is_ascii_digit()));
            kept.extend(added.iter().map(|it| it.name.as_str()));
        }
        drawing.boxes[index].settings.set(PARTS, kept.join(", "));
        if is_spelled_out {
            let mut excluded = added.clone();
            excluded.retain(|it| drawing.add_part(&before.id, &it.title).is_err());
            for part in removed {
                // A new part may have replaced it.
                drawing.remove_part(&before.id, &part.title).ok();
            }
            for part in excluded {
                drawing.add_part(&before.id, &part.title).ok()?;
            }
        }
        Some(())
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

fn list_entries(store: &DrawnBox) -> impl Iterator<Item = &str> {
    let entries = store.settings.text(PARTS).split(',');
    entries.map(str::trim).filter(|it| !it.is_empty())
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
        recorded: &PlaceEdits,
    ) -> Option<PlaceEdits> {
        let editor = Self {
            before,
            new,
            index,
            wanted: running_store(new, &before.id)?,
        };
        let mut edits = recorded.clone();
        edits.set.remove(PARTS);
        // An entry such as "W = 3" names a part only beside some other entries, so the editor's steps don't add up.
        edits.parts = PartChange::from_settings(&before.settings, &new.boxes[index].settings)?;
        for entry in list_entries(before) {
            editor.improve(&mut edits, &|it| it.dropped.push(entry.to_owned()));
        }
        for name in editor.wrong_settings(&editor.apply(&edits)?) {
            let value = running_value(&editor.wanted, &name);
            editor.improve(&mut edits, &|it| it.set.set(&name, &value));
        }
        editor.is_complete(&edits).then_some(())?;
        for entry in list_entries(before).filter(|it| it.contains('=')) {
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

    /// Returns the store that runs after the edits, or `None` if they make it invalid.
    fn apply(&self, edits: &PlaceEdits) -> Option<GraphBox> {
        let mut drawing = self.new.clone();
        drawing.boxes[self.index].settings = self.before.settings.clone();
        edits.apply_to_box(&mut drawing, self.index)?;
        running_store(&drawing, &self.before.id)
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
        let kept =
            list_entries(self.before).filter(|it| shorter.dropped.iter().all(|own| own != it));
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
            (&it.behavior, &it.common, &it.machines)
                == (&wanted.behavior, &wanted.common, &wanted.machines)
                && it.unrun.len() == wanted.unrun.len()
                && self.wrong_settings(&it).is_empty()
        })
    }
}

impl DrawingEdits {
    /// Makes the edits of each list of parts as its author would. Returns `None` if no list needs that.
    #[must_use]
    pub fn in_authors_lists(&self) -> Option<Self> {
        let mut worded = None;
        for (index, recorded) in self.boxes.iter().enumerate() {
            if !recorded.set.contains_key(PARTS) {
                continue;
            }
            let (before, all) = (
                &self.written.boxes[index],
                worded.get_or_insert_with(|| self.clone()),
            );
            // If no smaller edits give the same store, the advice is to replace the whole list.
            let edits = ListEditor::find_edits(before, &self.drawing, index, recorded);
            let edits = edits.unwrap_or_else(|| recorded.clone());
            all.drawing.boxes[index].settings = before.settings.clone();
            edits.apply_to_box(&mut all.drawing, index)?;
            all.boxes[index] = edits;
        }
        worded
    }
}

impl fmt::Display for DrawingEdits {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (written, drawing) = (&self.written, &self.drawing);
        let name = |id: &str| {
            let drawn = drawing.box_index(id).map(|it| &drawing.boxes[it]);
            drawn.map_or(id, DrawnBox::name).to_owned()
        };
        let title = |it: &DrawnArrow| format!("the arrow {} -> {}", name(&it.from), name(&it.to));
        let boxes = written.boxes.iter().map(|it| name(&it.id));
        let tables = written
            .tables
            .iter()
            .map(|it| format!("the table {}", it.0));
        let mut places = Vec::from_iter(boxes.zip(&self.boxes).chain(tables.zip(&self.tables)));
        let mut rerouted = Vec::new();
        for (arrow, edits) in written.arrows.iter().zip(&self.arrows) {
            match edits {
                Some(edits) => places.push((title(arrow), edits)),
                None => rerouted.push(format!("remove {}", title(arrow))),
            }
        }
        for new in &drawing.boxes[self.boxes.len()..] {
            let settings = join_with_and(&list_assignments(&new.settings));
            let with = if settings.is_empty() { "" } else { " with " };
            rerouted.push(format!(
                "add a {} named {}{with}{settings}",
                new.kind, new.id
            ));
        }
        for arrow in &drawing.arrows[self.arrows.iter().flatten().count()..] {
            rerouted.push(match arrow.settings.get("operations") {
                Some(operations) => format!("add {} for {operations}", title(arrow)),
                None => format!("add {} (change data capture)", title(arrow)),
            });
        }
        formatter.write_str(&[describe_places(&places), rerouted].concat().join(", and "))
    }
}

fn list_assignments(settings: &WrittenSettings) -> Vec<String> {
    Vec::from_iter(settings.iter().map(|it| format!("{} = \"{}\"", it.0, it.1)))
}

/// Words the edits of the parts, and then those of the settings. Places with the same edit share a phrase.
fn describe_places(places: &[(String, &PlaceEdits)]) -> Vec<String> {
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
        let mut set = edits.set.clone();
        set.extend(edits.kind.clone().map(|it| ("kind".to_owned(), it)));
        // A setting can have the same name as a part, as `replication` does.
        let remove = match edits.removed.len() {
            1 => "remove the setting",
            _ => "remove the settings",
        };
        let lists = [
            ("set", list_assignments(&set), "on"),
            (remove, Vec::from_iter(edits.removed.clone()), "from"),
        ];
        for (verb, list, preposition) in lists.into_iter().filter(|it| !it.1.is_empty()) {
            let edit = format!("{verb} {} {preposition}", join_with_and(&list));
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
