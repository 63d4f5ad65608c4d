//! Asks how a store replicates, and which parts it has.

use kvorum_design::internal::{
    AUTO_NODES, BoxIndex, DesignDrawing, GraphBox, PartSpec, SettingsByName, StoreArchitecture,
    WrittenSettings, capitalize, part_table,
};
use kvorum_design_check::internal::running_value;

use super::draft::ReviewDraft;
use super::records::{AnswerChoice, AnswerField};
use super::shapes::PathShape;
use super::subject::{ASSUMED, ReviewSubject, box_name, mark_value, one_setting};

const ARCHITECTURE: &str = "architecture";
const ARCHITECTURES: [[&str; 2]; 3] = [
    [
        "primary",
        "By a primary, which streams its writes to the replicas",
    ],
    ["raft", "By consensus, such as Raft or Paxos"],
    ["leaderless", "Without a leader, as in Dynamo"],
];
/// Notes with one of these parts mean a key's first replica when they say "primary".
const LEADERLESS_PARTS: [&str; 3] = ["hinted handoff", "read repair", "version vectors"];

const PRESENT: &str = "present";
const ABSENT: &str = "absent";
/// The store runs with such a part, and gets no credit for it.
pub(super) const UNKNOWN: &str = "unknown";

/// Returns the name of the answer about a part.
pub(super) fn part_key(name: &str) -> String {
    format!("part.{}", name.replace(' ', "-"))
}

/// Returns whether the drawing leaves open how a box replicates. The name of a product settles that.
pub(super) fn has_open_replication(each: &GraphBox) -> bool {
    each.preset.name == "store"
        && !each.is_open()
        && each.managed_product().is_none()
        && each.as_store().is_some_and(|it| it.replication > 1)
}

impl ReviewSubject<'_> {
    /// Returns the store whose inside the design is about, unless it is a product or already lists its parts.
    pub(super) fn designed_store(&self) -> Option<BoxIndex> {
        self.graph.main_store().filter(|&it| {
            let each = &self.graph.boxes[it];
            self.problem().is_store
                && matches!(each.preset.name.as_str(), "store" | "raft")
                && !each.is_open()
        })
    }

    fn runs_part(&self, store: BoxIndex, part: &PartSpec) -> bool {
        let parts = self.graph.store_parts(store);
        parts.iter().any(|it| it.part == part && it.idle.is_none())
    }

    fn states_part(&self, store: BoxIndex, part: &PartSpec) -> bool {
        part.sets.keys().any(|it| self.states(store, it))
    }

    fn assumed_answer(&self, part: &PartSpec) -> Option<&str> {
        let key = format!("{ASSUMED}{}", part_key(&part.name));
        self.drawing.review.get(&key).map(String::as_str)
    }

    /// Returns the parts that the store runs although nobody has confirmed them, each with its assumed answer.
    pub(super) fn unconfirmed_parts(&self) -> Vec<(&'static PartSpec, &str)> {
        let Some(store) = self.designed_store() else {
            return Vec::new();
        };
        let parts = part_table().parts.iter();
        parts
            .filter_map(|it| Some((it, self.assumed_answer(it)?)))
            .filter(|(part, _)| self.runs_part(store, part) && !self.states_part(store, part))
            .collect()
    }

    /// Returns the design with a part turned on, or `None` if that part would have nothing to do.
    fn with_part(&self, store: BoxIndex, part: &PartSpec, is_stated: bool) -> Option<Self> {
        let add_to = |subject: &Self| {
            let changed = subject.with_settings(store, &part.sets, is_stated).ok();
            changed.filter(|it| it.runs_part(store, part))
        };
        add_to(self).or_else(|| {
            // An answer overrules a label such as "in-memory", which stands for one node without files.
            let (mut drawing, each) = (self.drawing.clone(), &self.graph.boxes[store]);
            let settings = &mut drawing
                .boxes
                .iter_mut()
                .find(|it| is_stated && it.id == each.id)?
                .settings;
            if part.sets.contains_key("replication") {
                settings.set("nodes", AUTO_NODES);
            } else if settings.remove("durability").is_some() {
                settings.extend(["wal", "sstables"].map(|it| (it.to_owned(), "off".to_owned())));
            }
            add_to(&Self::new(drawing, self.catalog).ok()?)
        })
    }

    fn without_part(
        &self,
        store: BoxIndex,
        part: &PartSpec,
        is_stated: bool,
    ) -> Result<Self, String> {
        let mut settings: WrittenSettings = part_table().bare.clone();
        settings.retain(|name, _| part.sets.contains_key(name));
        // A store without one way to place its keys may have another, so it is only assumed to have none.
        let places_keys = settings.remove("placement").is_some();
        self.with_settings(store, &settings, is_stated && !places_keys)
    }
}

impl ReviewDraft<'_> {
    fn suggest_architecture(&self, subject: &ReviewSubject<'_>, each: &GraphBox) -> String {
        let is_written = subject
            .members(each)
            .any(|it| it.settings.contains_key(ARCHITECTURE));
        let has_primary = each.drawn_nodes.iter().any(|it| it.leads)
            || self.affirms("primary") && !LEADERLESS_PARTS.iter().any(|it| self.affirms(it));
        match self.sketch() {
            Some(_) if !is_written && self.affirms("raft") => "raft".to_owned(),
            Some(_) if !is_written && has_primary => "primary".to_owned(),
            _ => running_value(each, ARCHITECTURE),
        }
    }

    /// Asks whether a cache that is the whole design has replicas. If so, it runs as a store in memory.
    fn ask_cache_replicas(
        &mut self,
        subject: &ReviewSubject<'_>,
        cache: BoxIndex,
    ) -> Result<AnswerField, String> {
        let each = &subject.graph.boxes[cache];
        let choices = [
            ["no", "It keeps one copy of each key"],
            ["yes", "Each node is a primary with a replica"],
        ];
        let suggested = if self.affirms("replication") {
            "yes"
        } else {
            "no"
        };
        let field = self.take_choice(
            &format!("{}.replicates", each.id),
            &capitalize(&box_name(each)),
            suggested,
            &choices,
        )?;
        if field.value == "yes" {
            let mut drawings = subject
                .repair_shape(PathShape::OnlyCache, cache)
                .into_iter();
            match drawings.find(|it| it.drawing().read().is_ok()) {
                Some(edits) => self.document.drawing = edits.drawing().clone(),
                None if field.is_stated => {
                    return Err(format!(
                        "{}: this cache can't run with replicas; answer no",
                        field.name
                    ));
                }
                None => {}
            }
        }
        Ok(field)
    }

    pub(super) fn ask_replication(&mut self) -> Result<Vec<AnswerField>, String> {
        let (Ok(mut subject), mut fields) = (self.subject(), Vec::new()) else {
            return Ok(Vec::new());
        };
        let used = subject.used_boxes();
        if let Some(&cache) = used
            .iter()
            .find(|&&it| PathShape::OnlyCache.fits(&subject.graph, it))
        {
            return Ok(Vec::from_iter(
                self.sketch()
                    .is_some()
                    .then(|| self.ask_cache_replicas(&subject, cache))
                    .transpose()?,
            ));
        }
        for index in used {
            let each = subject.graph.boxes[index].clone();
            let given = self
                .given_settings(&subject)
                .remove(&index)
                .unwrap_or_default();
            if !has_open_replication(&each) || given.contains_key("parts") {
                continue;
            }
            // The answer decides where reads go, so it has to apply before the paths. `apply_settings` reports its errors.
            let (suggested, answer) = (
                self.suggest_architecture(&subject, &each),
                given.get(ARCHITECTURE),
            );
            let value = answer.unwrap_or(&suggested);
            let is_stated =
                answer.is_some() || self.sketch().is_none() && subject.states(index, ARCHITECTURE);
            if *value != running_value(&each, ARCHITECTURE)
                && let Ok(changed) =
                    subject.with_settings(index, &one_setting(ARCHITECTURE, value), is_stated)
            {
                subject = changed;
            }
            fields.push(AnswerField::new(
                &format!("{}.{ARCHITECTURE}", each.id),
                &capitalize(&box_name(&each)),
                answer.unwrap_or(&running_value(&subject.graph.boxes[index], ARCHITECTURE)),
                is_stated,
                AnswerChoice::list(&ARCHITECTURES),
            ));
        }
        self.document.drawing = subject.drawing;
        Ok(fields)
    }

    /// Lists the usual parts of such a store, and any other that its author mentions.
    pub(super) fn ask_parts(&mut self) -> Result<Vec<AnswerField>, String> {
        let Some((store, mut subject)) = self
            .subject()
            .ok()
            .and_then(|it| Some((it.designed_store()?, it)))
        else {
            return Ok(Vec::new());
        };
        let (each, mut plain, mut rows) = (
            subject.graph.boxes[store].clone(),
            DesignDrawing::default(),
            Vec::new(),
        );
        let architecture = running_value(&each, ARCHITECTURE);
        plain.add_box("store", "store", &[(ARCHITECTURE, &architecture)]);
        let usual = plain.list_parts("store").unwrap_or_default();
        // A primary's quorum is a question of its own, about asynchronous replication.
        let is_listed = |part: &&PartSpec| {
            !part.is_built_in
                && !part.sets.contains_key(ARCHITECTURE)
                && (!part.sets.contains_key("write")
                    || architecture == StoreArchitecture::Leaderless.word())
        };
        for part in part_table().parts.iter().filter(is_listed) {
            let (key, runs) = (part_key(&part.name), subject.runs_part(store, part));
            let (running, noted) = (
                if runs { PRESENT } else { ABSENT },
                self.noted_parts.get(&part.name),
            );
            let assumed = subject.assumed_answer(part);
            let is_known =
                runs || noted.is_some() || assumed.is_some() || self.answers.contains_key(&key);
            if !is_known && usual.iter().all(|it| it.part != part) {
                continue;
            }
            let written = &subject.graph.drawing.boxes[store].settings;
            let (suggested, is_stated) = match (noted, assumed) {
                _ if subject.states_part(store, part) => (running, true),
                (Some(true), _) => (PRESENT, false),
                (Some(false), _) => (ABSENT, false),
                (_, Some(UNKNOWN)) if runs => (UNKNOWN, false),
                _ if self.sketch().is_none() => (running, assumed.is_none()),
                _ if runs && part.sets.keys().all(|it| !written.contains_key(it)) => {
                    (UNKNOWN, false)
                }
                _ => (running, false),
            };
            let choices = [
                [PRESENT, "Present"],
                [ABSENT, "Absent"],
                [UNKNOWN, "Unknown"],
            ];
            let mut field = self.take_choice(&key, &part.title, suggested, &choices)?;
            field.is_stated = (field.is_stated || is_stated) && field.value != UNKNOWN;
            let changed = match field.value.as_str() {
                PRESENT if !runs => subject.with_part(store, part, field.is_stated),
                ABSENT if runs => match subject.without_part(store, part, field.is_stated) {
                    Err(message) if field.is_stated => return Err(format!("{key}: {message}")),
                    result => result.ok(),
                },
                _ => None,
            };
            subject = changed.unwrap_or(subject);
            // A saved review can already run as the answer says, but with settings that are only assumed.
            if field.is_stated && field.value == ABSENT && !part.sets.contains_key("placement") {
                for name in part.sets.keys() {
                    let key = format!("{ASSUMED}{}.{name}", each.id);
                    if subject.drawing.review.get(&key) == part_table().bare.get(name) {
                        subject.drawing.review.remove(&key);
                    }
                }
            }
            mark_value(&mut subject.drawing, &key, &field.value, field.is_stated);
            rows.push((part, field));
        }
        for (part, field) in &mut rows {
            if field.value == PRESENT && !subject.runs_part(store, part) {
                field.text += ", but it has no effect in this store";
            }
        }
        self.document.drawing = subject.drawing;
        Ok(rows.into_iter().map(|(_, field)| field).collect())
    }
}
