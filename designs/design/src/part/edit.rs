//! Adds and removes the parts of a store in a drawing, and keeps its settings consistent with them.

use super::PARTS_SETTING;
use super::convert::{DrawnStore, overlay};
use super::drawn::find_drawn_parts;
use super::list::{ListedPart, PartList, split_list};
use super::signs::{is_level, shown_parts, value_of};
use super::table::{PartSpec, named_parts, part_table};
use super::wording::describe_unclear;
use crate::drawing::{DesignDrawing, DrawingError, SettingsByName, WrittenSettings, to_settings};
use crate::file::assignment;
use crate::format::join_with_and;
use crate::preset::StorePart;

/// What an edit did to a store.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct PartChange {
    pub added: Vec<&'static PartSpec>,
    pub removed: Vec<&'static PartSpec>,
    /// Why other parts or settings were removed, and which parts now have nothing to do.
    pub notes: Vec<String>,
    /// Only the reasons in those notes, for a caller that lists the changes itself.
    pub reasons: Vec<String>,
    /// What the edit wrote in the drawing, in order: a box's index, a setting, and its value unless it was removed.
    pub writes: Vec<(usize, String, Option<String>)>,
}

impl PartChange {
    fn between(before: &[&'static PartSpec], after: &[&'static PartSpec]) -> Self {
        Self {
            added: after
                .iter()
                .copied()
                .filter(|it| !before.contains(it))
                .collect(),
            removed: before
                .iter()
                .copied()
                .filter(|it| !after.contains(it))
                .collect(),
            ..Self::default()
        }
    }

    /// Compares two versions of a box's settings. Returns `None` unless both have a valid list of parts.
    #[must_use]
    pub fn from_settings(before: &WrittenSettings, after: &WrittenSettings) -> Option<Self> {
        let [before, after] = [before, after].map(|settings| {
            let mut list = PartList::parse(settings.get(PARTS_SETTING)?).ok()?;
            // A leader brings its replicas, unless a setting turns them off.
            let is_on = |part: &&PartSpec| {
                part.sets
                    .keys()
                    .all(|it| settings.get(it) != part_table().bare.get(it))
            };
            if let Some(part) = list.find_missing_need().filter(is_on) {
                list.insert(part);
            }
            Some(list)
        });
        Some(Self::between(&before?.parts, &after?.parts))
    }

    /// Returns a phrase such as "add the part Merkle trees", or `None` if no part changed.
    #[must_use]
    pub fn describe(&self) -> Option<String> {
        let name = |parts: &[&PartSpec]| {
            let titles = Vec::from_iter(parts.iter().map(|it| it.title.as_str()));
            let noun = if titles.len() == 1 { "part" } else { "parts" };
            (!titles.is_empty()).then(|| format!("the {noun} {}", join_with_and(&titles)))
        };
        match (name(&self.added), name(&self.removed)) {
            (Some(added), Some(removed)) => Some(format!("add {added} and remove {removed}")),
            (Some(added), None) => Some(format!("add {added}")),
            (None, removed) => Some(format!("remove {}", removed?)),
        }
    }
}

/// A store while it is being edited.
struct StoreEditor {
    store: DrawnStore,
    list: PartList,
    /// The settings that the edit asks for, which it must not drop.
    requested: WrittenSettings,
    notes: Vec<String>,
    reasons: Vec<String>,
}

impl StoreEditor {
    fn open(mut store: DrawnStore) -> Result<Self, String> {
        let mut list = store.to_list()?;
        let defaults = store.defaults(&list);
        // The list is rewritten with the parts' own names, so what its wordings implied has to be written out.
        for (name, value) in core::mem::take(&mut list.implied) {
            store.written.entry(name).or_insert(value);
        }
        if store.listed.is_none() {
            // A level for one operation shows a part, which must not change the level of the others.
            let closed = store.closed_settings();
            for (name, value) in [("write", "quorum"), ("leasereads", "on")] {
                if defaults[name] == value {
                    store
                        .written
                        .insert(name.to_owned(), value_of(&closed, name));
                }
            }
        }
        let mut editor = Self {
            store,
            list,
            requested: WrittenSettings::new(),
            notes: Vec::new(),
            reasons: Vec::new(),
        };
        editor.drop_redundant_settings();
        Ok(editor)
    }

    fn parse(&self, wording: &str) -> Result<PartList, String> {
        let named = PartList::parse_beside(wording, &self.list.parts)?;
        // The user is there to ask, so an edit adds no unknown words. It can remove those that a file has.
        let mut unknown = named.others.iter().filter(|it| it.idea.is_none());
        match unknown.find(|new| !self.list.others.iter().any(|it| it.is_same_as(new))) {
            Some(entry) => Err(describe_unclear(&entry.text)),
            None if split_list(wording).next().is_none() => Err(describe_unclear(wording)),
            None => Ok(named),
        }
    }

    /// Adds a part in place of those that it rules out. Raft and a primary always bring the replicas that they need.
    fn add(&mut self, part: &'static PartSpec, with_needs: bool) {
        for need in part.needs.iter().filter(|it| with_needs || it.still_runs) {
            if self.list.find_running(&need.parts).is_none() {
                self.add(named_parts(&need.parts)[0], with_needs);
            }
        }
        self.list.parts.retain(|other| {
            let why = part
                .alternative_reason(other)
                .or(other.exclusion_reason(part));
            self.notes
                .extend(why.map(|it| format!("The part '{}' was removed. {it}", other.name)));
            self.reasons.extend(why.map(str::to_owned));
            why.is_none()
        });
        self.list.insert(part);
    }

    fn add_wording(&mut self, wording: &str, with_needs: bool) -> Result<(), String> {
        let named = self.parse(wording)?;
        named.check_exclusions(&named.parts)?;
        let mut stand_ins = named.stand_ins.clone();
        stand_ins.retain(|it| !self.list.parts.contains(it));
        named.parts.iter().for_each(|it| self.add(it, with_needs));
        self.list
            .stand_ins
            .retain(|it| !named.parts.contains(it) || named.stand_ins.contains(it));
        self.list.stand_ins.extend(stand_ins);
        self.list
            .others
            .retain(|own| !named.others.iter().any(|it| it.is_same_as(own)));
        self.list.others.extend(named.others);
        // Settings such as "W = 1, R = 1" turn their own part off. They must not give way to its defaults.
        let old = overlay(&self.store.defaults(&self.list), &self.store.written);
        let [before, after] =
            [&old, &overlay(&old, &named.implied)].map(|it| shown_parts(it, self.list.data));
        for part in PartChange::between(&before, &after).removed {
            if part.is_tunable && self.list.parts.contains(&part) {
                self.list.parts.retain(|it| *it != part);
                self.notes.push(format!(
                    "With those settings, the store doesn't need the part '{}'.",
                    part.name
                ));
            }
        }
        self.store.written.extend(named.implied);
        self.list.check_exclusions(&named.parts)
    }

    fn remove_wording(&mut self, wording: &str) -> Result<(), String> {
        let (named, before) = (self.parse(wording)?, self.list.clone());
        self.list
            .others
            .retain(|own| !named.others.iter().any(|it| it.is_same_as(own)));
        // An idea takes away only the parts that were there for its sake.
        let is_removed = |part: &'static PartSpec| match named.stand_ins.contains(&part) {
            true => before.entry_behind(part).is_some() && self.list.entry_behind(part).is_none(),
            false => named.parts.contains(&part),
        };
        let kept = Vec::from_iter(before.parts.iter().copied().filter(|it| !is_removed(it)));
        self.list.parts = kept;
        let is_changed = self.list.parts != before.parts || self.list.others != before.others;
        let before = before.to_text();
        match named.parts[..] {
            _ if is_changed => Ok(()),
            [part] if part.is_built_in => Err(format!(
                "the part '{}' is built in, so it can't be removed",
                part.name
            )),
            _ => Err(format!(
                "it has no part '{wording:.60}' to remove; its parts are [{before}]"
            )),
        }
    }

    fn set(&mut self, settings: &WrittenSettings) -> Result<(), String> {
        let old = overlay(&self.store.defaults(&self.list), &self.store.written);
        let mut new = overlay(&old, settings);
        // The new settings overrule older ones that would hide their part.
        for (name, value) in [("durability", "memory"), ("nodes", "1")] {
            if value_of(&old, name) == value && !settings.contains_key(name) {
                new.remove(name);
            }
        }
        let [before, after] = [&old, &new].map(|it| shown_parts(it, self.list.data));
        let change = PartChange::between(&before, &after);
        self.list.parts.retain(|it| !change.removed.contains(it));
        change.added.iter().for_each(|it| self.add(it, true));
        self.store.written.extend(settings.clone());
        self.requested.clone_from(settings);
        self.list.check_exclusions(&change.added)
    }

    /// Removes the settings that only repeat what the list says.
    fn drop_redundant_settings(&mut self) {
        let (defaults, written) = (self.store.defaults(&self.list), self.store.written.clone());
        let is_decided = |name: &String| part_table().bare.contains_key(name);
        self.store.written.retain(|name, _| {
            name != "durability"
                && !(is_decided(name) && value_of(&written, name) == value_of(&defaults, name))
        });
    }

    fn drop_setting(&mut self, name: &str) -> bool {
        let value = (!self.requested.contains_key(name))
            .then(|| self.store.written.remove(name))
            .flatten();
        let note = |value: &String| {
            format!(
                "The setting {} no longer applies, so it was removed.",
                assignment(name, value)
            )
        };
        self.notes.extend(value.as_ref().map(note));
        value.is_some()
    }

    /// Removes the settings that belonged to the `earlier` list.
    fn settle(&mut self, earlier: &PartList) -> Result<(), String> {
        self.list.others.retain(|entry| {
            let lost = entry.parts.iter().find(|it| !self.list.parts.contains(it));
            self.notes.extend(lost.map(|it| {
                format!(
                    "The entry '{}' needs the part '{}', so it was removed.",
                    entry.text, it.name
                )
            }));
            lost.is_none()
        });
        let [old, new] = [earlier, &self.list].map(PartList::to_settings);
        let has_other_levels = old["architecture"] != new["architecture"];
        let has_lost_replicas = old["replication"] != "1" && new["replication"] == "1";
        for name in self.store.written.clone().keys() {
            let counts_replicas =
                name == "minreplicas" || name == "write" && !self.list.is_dormant(name);
            if has_other_levels && is_level(name) || has_lost_replicas && counts_replicas {
                self.drop_setting(name);
            }
        }
        self.drop_redundant_settings();
        while let Some(found) = self.store.find_contradiction(&self.list) {
            if !self.drop_setting(&found.setting) {
                return Err(found.message);
            }
        }
        Ok(())
    }
}

/// In these methods, `id` names a store or any box of its close-up. After an error, the drawing is unchanged.
impl DesignDrawing {
    /// Returns the parts of a store, even if the drawing is unfinished.
    pub fn list_parts(&self, id: &str) -> Result<Vec<ListedPart>, DrawingError> {
        let list = self.find_store(id)?.0.to_list();
        Ok(list
            .map_err(|it| DrawingError::at_box(id, &it))?
            .listed_parts())
    }

    /// Gives a store the list of the parts that it runs.
    pub fn open_store(&mut self, id: &str) -> Result<(), DrawingError> {
        self.edit_store(id, &|_| Ok(())).map(drop)
    }

    /// Adds the parts that a wording names, and removes those that they replace.
    pub fn add_part(&mut self, id: &str, wording: &str) -> Result<PartChange, DrawingError> {
        self.edit_store(id, &|it| it.add_wording(wording, false))
    }

    /// Also adds the parts without which the new ones would have nothing to do.
    pub fn add_part_with_needs(
        &mut self,
        id: &str,
        wording: &str,
    ) -> Result<PartChange, DrawingError> {
        self.edit_store(id, &|it| it.add_wording(wording, true))
    }

    /// Removes the parts that a wording names, with their settings. Parts that depend on them stay, but don't run.
    pub fn remove_part(&mut self, id: &str, wording: &str) -> Result<PartChange, DrawingError> {
        self.edit_store(id, &|it| it.remove_wording(wording))
    }

    /// Changes a store's settings. If it is open, this adds and removes the parts that they imply.
    pub fn set_store_settings(
        &mut self,
        id: &str,
        settings: &[(&str, &str)],
    ) -> Result<PartChange, DrawingError> {
        let (store, members) = self.find_store(id)?;
        let settings = to_settings(settings);
        if store.listed.is_some() {
            return self.edit_store(id, &|it| it.set(&settings));
        }
        let new = overlay(&store.written, &settings);
        Ok(PartChange {
            writes: self.write_settings(&members, &store.written, &new),
            ..PartChange::default()
        })
    }

    /// Returns a store, and the IDs of the boxes that it is drawn as.
    fn find_store(&self, id: &str) -> Result<(DrawnStore, Vec<String>), DrawingError> {
        let merged = self.merge_stores()?;
        let found = merged.drawing.boxes.iter().find_map(|each| {
            let members =
                Some(merged.members(&each.id)).filter(|all| all.iter().any(|it| it == id))?;
            Some((DrawnStore::new(&merged.drawing, each)?, members))
        });
        found.ok_or_else(|| {
            DrawingError::at_box(id, "only a store has parts; use the ID of a store")
        })
    }

    fn edit_store(
        &mut self,
        id: &str,
        edit: &dyn Fn(&mut StoreEditor) -> Result<(), String>,
    ) -> Result<PartChange, DrawingError> {
        let at_box = |message: String| DrawingError::at_box(id, &message);
        let (store, members) = self.find_store(id)?;
        let mut editor = StoreEditor::open(store.clone()).map_err(at_box)?;
        let earlier = editor.list.clone();
        edit(&mut editor)
            .and_then(|()| editor.settle(&earlier))
            .map_err(at_box)?;
        let mut change = PartChange::between(&earlier.parts, &editor.list.parts);
        let known = earlier.notes("this store");
        let mut idle = editor.list.notes("this store");
        idle.retain(|it| !known.contains(it));
        change.notes = [editor.notes, idle.clone()].concat();
        change.reasons = [editor.reasons, idle].concat();
        // A leader would bring its replicas back, unless a setting turns them off.
        for name in editor
            .list
            .find_missing_need()
            .iter()
            .flat_map(|it| it.sets.keys())
        {
            editor
                .store
                .written
                .insert(name.clone(), part_table().bare[name].clone());
        }
        // A drawn part stays out of the written list, so that deleting its box removes it.
        for drawn in find_drawn_parts(self, &members) {
            let named = PartList::parse_beside(drawn.wording, &earlier.parts).unwrap_or_default();
            if let Some(part) = named.parts.iter().find(|it| change.removed.contains(it)) {
                return Err(at_box(format!(
                    "the {} is the part '{}'; delete it from the drawing",
                    drawn.place, part.name
                )));
            }
            editor.list.parts.retain(|own| {
                named
                    .parts
                    .iter()
                    .all(|it| it != own && it.alternative_reason(own).is_none())
            });
            editor
                .list
                .others
                .retain(|own| !named.others.iter().any(|it| it.is_same_as(own)));
        }
        let (mut written, mut edited) = (editor.store.written, self.clone());
        written.insert(PARTS_SETTING.to_owned(), editor.list.to_text());
        change.writes = edited.write_settings(&members, &store.written, &written);
        match edited.read() {
            Err(error) if self.read().is_ok() => return Err(error),
            _ => *self = edited,
        }
        Ok(change)
    }

    /// Applies the difference between two versions of a store's settings. New values go to the first of its boxes.
    fn write_settings(
        &mut self,
        members: &[String],
        old: &WrittenSettings,
        new: &WrittenSettings,
    ) -> Vec<(usize, String, Option<String>)> {
        let mut writes = Vec::new();
        let mut boxes = Vec::from_iter(members.iter().filter_map(|it| self.box_index(it)));
        boxes.sort_by_key(|&it| {
            self.boxes[it]
                .preset()
                .is_ok_and(|it| it.part == Some(StorePart::Detail))
        });
        for name in old
            .keys()
            .chain(new.keys())
            .filter(|it| old.get(*it) != new.get(*it))
        {
            for &index in &boxes {
                let value = new.get(name).filter(|_| index == boxes[0]).cloned();
                match &value {
                    Some(value) => self.boxes[index].settings.set(name, value),
                    None => drop(self.boxes[index].settings.remove(name)),
                }
                writes.push((index, name.clone(), value));
            }
        }
        writes
    }
}
