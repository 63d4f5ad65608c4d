//! Converts a list of parts to a store's settings, and settings to a list.

use super::PARTS_SETTING;
use super::list::{ListedPart, PartList, StoredData};
use super::signs::{is_level, shown_parts, value_of};
use super::table::{PartSpec, part_table};
use super::unrun::UnrunPart;
use crate::drawing::{DesignDrawing, DrawnBox, SettingsByName, WrittenSettings};
use crate::file::assignment;
use crate::graph::{BoxIndex, DesignGraph};
use crate::options::{BehaviorKind, RegionOptions, StoreOptions};

/// A store as it is written, after its close-up has been merged.
#[derive(Clone, Debug)]
pub(crate) struct DrawnStore {
    pub(super) id: String,
    /// The text of the setting `parts`.
    pub(super) listed: Option<String>,
    /// The other settings.
    pub(super) written: WrittenSettings,
    preset: &'static WrittenSettings,
    /// The consistency levels on the arrows to the store, with names such as `read on the arrow from api`.
    arrow_levels: WrittenSettings,
    data: StoredData,
    has_regions: bool,
}

/// What the list of an open store comes to.
pub(crate) struct ExpandedParts {
    /// The settings that take the place of the preset's.
    pub(crate) defaults: WrittenSettings,
    /// The written settings that apply.
    pub(crate) written: WrittenSettings,
    pub(crate) notes: Vec<String>,
    pub(crate) unrun: Vec<UnrunPart>,
}

/// A written setting that doesn't fit the list.
pub(super) struct Contradiction {
    pub(super) setting: String,
    pub(super) message: String,
}

pub(super) fn overlay(lower: &WrittenSettings, upper: &WrittenSettings) -> WrittenSettings {
    lower.clone().into_iter().chain(upper.clone()).collect()
}

fn is_default(settings: &WrittenSettings, name: &str) -> bool {
    value_of(settings, name) == value_of(&WrittenSettings::new(), name)
}

impl DrawnStore {
    /// Returns `None` if the box isn't a store.
    pub(crate) fn new(drawing: &DesignDrawing, drawn: &DrawnBox) -> Option<Self> {
        let preset = drawn
            .preset()
            .ok()
            .filter(|it| it.behavior == BehaviorKind::Store)?;
        let (mut written, mut arrow_levels) = (drawn.settings.clone(), WrittenSettings::new());
        for arrow in drawing.arrows.iter().filter(|it| it.to == drawn.id) {
            for name in ["read", "write"] {
                let level = arrow.settings.get(name).filter(|it| *it != "default");
                arrow_levels.extend(level.map(|it| {
                    (
                        format!("{name} on the arrow from {}", arrow.from),
                        it.clone(),
                    )
                }));
            }
        }
        Some(Self {
            id: drawn.id.clone(),
            listed: written.remove(PARTS_SETTING),
            written,
            preset: &preset.settings,
            arrow_levels,
            data: StoredData::of(drawing),
            has_regions: RegionOptions::parse(&drawing.regions).is_ok_and(|it| it.count > 1),
        })
    }

    /// Returns the settings that the store has if it isn't open.
    pub(super) fn closed_settings(&self) -> WrittenSettings {
        overlay(self.preset, &self.written)
    }

    /// Returns the parts that the store lists, or else those that its settings stand for.
    pub(super) fn to_list(&self) -> Result<PartList, String> {
        if !is_default(&self.closed_settings(), "managed") {
            return Err(
                "a managed store has no parts to choose; use the kind 'store' to build your own"
                    .to_owned(),
            );
        }
        let Some(text) = &self.listed else {
            return Ok(self.derive_list());
        };
        let regions = self.has_regions.then(|| "regions".to_owned());
        let mut list = PartList {
            data: self.data,
            given: self.written.keys().cloned().chain(regions).collect(),
            ..PartList::parse(text)?
        };
        if let Some(part) = list.find_missing_need() {
            list.insert(part);
        }
        // A wording such as "W=1" names quorums, but a store with both W = 1 and R = 1 has none.
        if ["read", "write"]
            .iter()
            .all(|it| value_of(&list.implied, it) == "1")
        {
            list.parts.retain(|it| it.name != "quorums");
        }
        self.turn_off_overruled_parts(&mut list);
        Ok(list)
    }

    /// A name such as "Cassandra" stands for the usual parts, so a setting such as `zones = 1` overrules it.
    fn turn_off_overruled_parts(&self, list: &mut PartList) {
        let mut written = list.implied.clone();
        written.retain(|name, _| is_level(name));
        written.extend(overlay(&self.applied_settings(list), &self.arrow_levels));
        let mut parts = list.parts.clone();
        parts.retain(|it| it.is_tunable || !list.named.contains(it));
        if written.is_empty() || parts.is_empty() {
            return;
        }
        let defaults = self.defaults(list);
        let [before, after] =
            [&defaults, &overlay(&defaults, &written)].map(|it| shown_parts(it, self.data));
        parts.retain(|it| before.contains(it) && !after.contains(it));
        list.parts.retain(|it| !parts.contains(it));
        list.turned_off = parts;
    }

    fn derive_list(&self) -> PartList {
        let mut settings = overlay(&self.closed_settings(), &self.arrow_levels);
        if !is_default(&settings, "architecture") {
            settings.set("placement", "partitions");
        }
        if value_of(&settings, "partitions") == "1" {
            settings.set("splitting", "off");
        }
        // A preset's conflict policy is for plain values, and its counters are CRDTs.
        if self.data == StoredData::Counts && !self.written.contains_key("conflict") {
            settings.remove("conflict");
        }
        let all = PartList {
            parts: shown_parts(&settings, self.data),
            data: self.data,
            ..PartList::default()
        };
        let is_chosen = |part: &PartSpec| part.sets.keys().all(|it| !is_default(&self.written, it));
        let mut list = all.clone();
        list.parts
            .retain(|it| all.find_obstacle(it).is_none() && (all.can_run(it) || is_chosen(it)));
        list
    }

    /// Returns the list's settings, tuned by those of the preset and the wordings that don't add or remove a part.
    pub(super) fn defaults(&self, list: &PartList) -> WrittenSettings {
        let mut settings = list.to_settings();
        let shown = shown_parts(&settings, self.data);
        let has_raft = value_of(&settings, "architecture") == "raft";
        for (name, value) in self.preset.iter().chain(&list.implied) {
            let tuned = overlay(&settings, &[(name.clone(), value.clone())].into());
            if shown_parts(&tuned, self.data) == shown && !(has_raft && name == "write") {
                settings = tuned;
            }
        }
        settings
    }

    /// Returns the written settings, apart from those of parts that have nothing to do.
    fn applied_settings(&self, list: &PartList) -> WrittenSettings {
        let mut written = self.written.clone();
        written.retain(|name, _| !list.is_dormant(name));
        written
    }

    pub(super) fn find_contradiction(&self, list: &PartList) -> Option<Contradiction> {
        let (defaults, written) = (
            self.defaults(list),
            overlay(&self.applied_settings(list), &self.arrow_levels),
        );
        let blame = |name: &String, problem: &str| {
            let setting = match name.split_once(' ') {
                Some((level, place)) => format!("{} {place}", assignment(level, &written[name])),
                None => assignment(name, &written[name]),
            };
            Contradiction {
                setting: name.clone(),
                message: format!(
                    "{setting} {problem}; remove the setting, or change the list of parts"
                ),
            }
        };
        let [before, after] =
            [&defaults, &overlay(&defaults, &written)].map(|it| shown_parts(it, self.data));
        let lost = list
            .parts
            .iter()
            .find(|it| before.contains(it) && !after.contains(it));
        let gained = after
            .iter()
            .find(|it| !(before.contains(it) || list.parts.contains(it) && list.can_run(it)));
        if let Some(part) = lost.or(gained) {
            let problem = match (lost, list.parts.contains(part)) {
                (Some(_), _) => format!("contradicts the part '{}'", part.name),
                (_, true) => format!(
                    "is for the part '{}', which has nothing to do here",
                    part.name
                ),
                _ => format!("needs the part '{}', which isn't listed", part.name),
            };
            let mut settings = defaults.clone();
            for (name, value) in &written {
                settings.insert(name.clone(), value.clone());
                if shown_parts(&settings, self.data).contains(part) == lost.is_none() {
                    return Some(blame(name, &problem));
                }
            }
        }
        let mut changed = written.keys().filter(|it| !is_default(&written, it));
        changed.find_map(|name| Some(blame(name, &list.out_of_scope_reason(name)?)))
    }

    /// Converts the list to settings, or explains why it can't run.
    pub(crate) fn expand(&self) -> Result<ExpandedParts, String> {
        StoreOptions::parse(&self.written)?;
        let list = self.to_list()?;
        list.check_exclusions(&[])?;
        if let Some(found) = self.find_contradiction(&list) {
            return Err(found.message);
        }
        let (all, mut written) = (self.defaults(&list), self.applied_settings(&list));
        let mut defaults = all.clone();
        defaults.retain(|name, _| {
            list.out_of_scope_reason(name).is_none()
                && !(part_table().bare.contains_key(name) && is_default(&all, name))
        });
        // Leaders have no setting for placement, but the judge has to know that a join would reshuffle their keys.
        if all["placement"] == "modulo" {
            defaults.insert("placement".to_owned(), "modulo".to_owned());
        }
        let mut notes = list.notes(&self.id);
        for (name, value) in &list.implied {
            let applies = all.get(name) == Some(value) && list.out_of_scope_reason(name).is_none();
            if applies && written.entry(name.clone()).or_insert(value.clone()) == value {
                continue;
            }
            notes.push(format!(
                "A name in the parts of {} stands for {}, but its other parts or settings overrule that.",
                self.id,
                assignment(name, value)
            ));
        }
        Ok(ExpandedParts {
            defaults,
            written,
            notes,
            unrun: list.unrun_parts(),
        })
    }
}

impl DrawnBox {
    /// Returns the architecture that a store's list of parts stands for, if it has a valid list.
    #[must_use]
    pub fn listed_architecture(&self) -> Option<String> {
        let list = PartList::parse(self.settings.get(PARTS_SETTING)?).ok()?;
        list.to_settings().remove("architecture")
    }
}

impl DesignGraph {
    /// Returns the parts of a store, whether or not it lists them. A managed store has none, and neither has any other box.
    #[must_use]
    pub fn store_parts(&self, index: BoxIndex) -> Vec<ListedPart> {
        let store = DrawnStore::new(&self.drawing, &self.drawing.boxes[index]);
        store
            .and_then(|it| it.to_list().ok())
            .map_or(Vec::new(), |it| it.listed_parts())
    }
}

impl PartList {
    pub(super) fn listed_parts(&self) -> Vec<ListedPart> {
        let describe = |&part| ListedPart {
            part,
            idle: self.idle_reason(part).cloned(),
            stands_in_for: self.entry_behind(part).map(|it| it.text.clone()),
        };
        self.parts.iter().map(describe).collect()
    }
}
