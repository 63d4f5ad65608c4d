//! Asks which parts a store has.

use kvorum_design::{
    AUTO_NODES, BoxIndex, DesignDrawing, PartSpec, SettingsByName, StoreArchitecture,
    WrittenSettings, part_table,
};
use kvorum_design_check::running_value;

use super::draft::ReviewDraft;
use super::literals::{ARCHITECTURE, REPLICATION, WRITE};
use super::records::AnswerField;
use super::subject::{ASSUMED, ReviewSubject, mark_value};

const PRESENT: &str = "present";
const ABSENT: &str = "absent";
/// The store runs with such a part, and gets no credit for it.
pub(super) const UNKNOWN: &str = "unknown";

/// Returns the name of the answer about a part.
pub(super) fn part_key(name: &str) -> String {
    format!("part.{}", name.replace(' ', "-"))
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
    /// Lists the usual parts of such a store, and any other that has its own box.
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
        let is_undecided = self.is_undecided();
        let is_listed = |part: &&PartSpec| {
            let is_asked = [REPLICATION, WRITE]
                .iter()
                .any(|it| part.sets.contains_key(*it));
            let is_covered = part.is_built_in || is_undecided && is_asked;
            !is_covered
                && !part.sets.contains_key(ARCHITECTURE)
                && (!part.sets.contains_key(WRITE)
                    || architecture == StoreArchitecture::Leaderless.word())
        };
        for part in part_table().parts.iter().filter(is_listed) {
            let (key, runs) = (part_key(&part.name), subject.runs_part(store, part));
            let running = if runs { PRESENT } else { ABSENT };
            let drawn = self.sketch().and(subject.drawing.find_part_box(part));
            let quotes = Vec::from_iter(drawn.map(|it| it.name().to_owned()));
            let shown = match self.lacking_parts.contains(&part.name) {
                true => Some(ABSENT),
                false => drawn.map(|_| PRESENT),
            };
            let assumed = subject.assumed_answer(part);
            let is_known =
                runs || shown.is_some() || assumed.is_some() || self.answers.contains_key(&key);
            if !is_known && usual.iter().all(|it| it.part != part) {
                continue;
            }
            let (suggested, is_stated) = match (shown, assumed) {
                _ if subject.states_part(store, part) => (running, true),
                (Some(value), _) => (value, false),
                (_, Some(UNKNOWN)) if runs => (UNKNOWN, false),
                _ if self.sketch().is_none() => (running, assumed.is_none()),
                _ if runs => (UNKNOWN, false),
                _ => (ABSENT, false),
            };
            let choices = [
                [PRESENT, "Present"],
                [ABSENT, "Absent"],
                [UNKNOWN, "Unknown"],
            ];
            let mut field = self.take_choice(&key, &part.title, suggested, &choices)?;
            field.is_stated = (field.is_stated || is_stated) && field.value != UNKNOWN;
            field.quotes = quotes;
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
