//! Applies the readings of an answer to one store of a drawing, and says what changed.

use super::wording::{
    StoreEdit, companion_notes, readings, readings_on_topic, unused_number_note, with_substitutes,
};
use super::{ANSWER_CHARS_MAX, CourseWords};
use crate::drawing::{DesignDrawing, DrawingError, WrittenSettings};
use crate::format::join_with_and;
use crate::graph::{BoxIndex, DesignGraph};
use crate::options::BehaviorKind;
use crate::part::{PARTS_SETTING, PartChange, PartLookup, PartSpec, find_parts, look_up_part};
use crate::text::{Stance, mentioned_parts};

/// An entry of a list may only comment on the others, so one word such as "node" doesn't give it a challenge's topic.
const ENTRY_SHARED_WORDS_MIN: usize = 2;

/// Says that a store's setting has changed, in the words of its help.
fn describe_setting(name: &str, value: &str) -> String {
    let mut specs = BehaviorKind::Store.tables().into_iter().flatten();
    let help = specs.find(|it| it.name == name).map_or(name, |it| it.help);
    let topic = help.split(['.', ':', ',']).next().unwrap_or(help);
    let (first, rest) = topic.split_once(' ').unwrap_or((topic, ""));
    let topic = format!("{} {rest}", first.to_lowercase());
    format!("Changed: {}, to {value}.", topic.trim())
}

/// A drawing that can be read, and one of its stores.
#[derive(Clone, Debug)]
pub struct EditedStore {
    pub drawing: DesignDrawing,
    pub graph: DesignGraph,
    pub index: BoxIndex,
}

impl EditedStore {
    /// `id` names the store or one of its drawn nodes.
    pub fn new(drawing: DesignDrawing, id: &str) -> Result<Self, DrawingError> {
        let graph = drawing.read()?;
        let index = graph
            .find_box(id)
            .filter(|&it| graph.boxes[it].as_store().is_some());
        let index = index.ok_or_else(|| DrawingError::at_box(id, "it isn't a store"))?;
        Ok(Self {
            drawing,
            graph,
            index,
        })
    }

    pub fn replication(&self) -> usize {
        let store = self.graph.boxes[self.index].as_store();
        store.map_or(1, |it| it.replication)
    }

    pub fn id(&self) -> &str {
        &self.graph.boxes[self.index].id
    }

    /// Returns the store's settings as they are written.
    pub fn settings(&self) -> &WrittenSettings {
        &self.graph.drawing.boxes[self.index].settings
    }

    pub fn parts(&self) -> Vec<&'static PartSpec> {
        self.graph
            .store_parts(self.index)
            .iter()
            .map(|it| it.part)
            .collect()
    }

    pub fn has(&self, name: &str) -> bool {
        self.parts().iter().any(|it| it.name == name)
    }

    /// Returns the parts that `other` lacks.
    pub fn parts_beyond(&self, other: &Self) -> Vec<&'static PartSpec> {
        let (own, others) = (self.parts().into_iter(), other.parts());
        own.filter(|it| !others.contains(it)).collect()
    }

    pub fn quorum_sizes(&self) -> Option<[usize; 3]> {
        self.graph.boxes[self.index].quorum_sizes()
    }

    /// Returns a sentence for each kind of difference from an earlier store.
    pub fn changes_since(&self, earlier: &Self) -> Vec<String> {
        let mut sentences = Vec::new();
        for (verb, one, other) in [("Added", self, earlier), ("Removed", earlier, self)] {
            let titles = Vec::from_iter(one.parts_beyond(other).iter().map(|it| it.title.clone()));
            sentences.extend(
                (!titles.is_empty()).then(|| format!("{verb}: {}.", join_with_and(&titles))),
            );
        }
        let mut covered = vec![PARTS_SETTING];
        if earlier.quorum_sizes().is_some() && self.quorum_sizes().is_none() {
            // The sentence about the parts already says that the quorums are gone.
            covered.extend(
                ["write", "read"]
                    .into_iter()
                    .filter(|it| !self.settings().contains_key(*it)),
            );
        }
        if let Some(sizes @ [n, w, r]) = self.quorum_sizes() {
            covered.extend(["replication", "write", "read"]);
            // W and R mean nothing to a learner who has only asked for copies.
            match earlier.quorum_sizes() {
                Some(old) if old == sizes => {}
                None | Some([_, 1, 1]) if [w, r] == [1, 1] => {
                    sentences.push(format!("Each key now has {n} copies."))
                }
                _ if [w, r] == [1, 1] => sentences.extend([
                    format!("Now N = {n}, W = 1 and R = 1."),
                    "No request waits for a quorum.".to_owned(),
                ]),
                _ => sentences.push(format!("Now N = {n}, W = {w} and R = {r}.")),
            }
        }
        let (old, new) = (earlier.settings(), self.settings());
        for name in new
            .keys()
            .chain(old.keys().filter(|it| !new.contains_key(*it)))
        {
            if old.get(name) != new.get(name) && !covered.contains(&name.as_str()) {
                sentences.push(match (name.as_str(), new.get(name).map(|it| &it[..])) {
                    ("read", Some("replica")) => "Any replica can now answer a read.".to_owned(),
                    ("placement", Some("allocated")) => {
                        "Positions on the ring are now allocated evenly, and not at random."
                            .to_owned()
                    }
                    ("zones", Some(count)) if count != "1" => {
                        format!("The store now has {count} zones.")
                    }
                    (_, Some(value)) => describe_setting(name, value),
                    (_, None) => describe_setting(name, "the default"),
                });
            }
        }
        sentences
    }

    /// Makes the edits that are possible. Returns notes on their side effects, and on those that aren't.
    pub fn apply(&mut self, edits: &[StoreEdit], with_needs: bool) -> Vec<String> {
        let (id, mut edits, mut notes) = (self.id().to_owned(), edits.to_vec(), Vec::new());
        let (original, mut settings) = (self.clone(), Vec::<(&str, &str)>::new());
        edits.sort_by_cached_key(StoreEdit::rank);
        let mut passing = Vec::new();
        for edit in &edits {
            passing.extend(self.idle_reasons());
            match edit {
                StoreEdit::Remove(wording) => {
                    // Removing a part that isn't there needs no comment.
                    let mut drawing = self.drawing.clone();
                    if drawing.remove_part(&id, wording).is_ok() {
                        notes.extend(self.edit(&|it| it.remove_part(&id, wording)));
                    }
                }
                StoreEdit::Reset(name) => notes.extend(self.edit(&|drawing| {
                    drawing
                        .box_index(&id)
                        .and_then(|it| drawing.boxes[it].settings.remove(name));
                    Ok(PartChange::default())
                })),
                StoreEdit::Add(wording) if find_parts(wording).is_some() => {
                    let add = |it: &mut DesignDrawing| match with_needs {
                        true => it.add_part_with_needs(&id, wording),
                        false => it.add_part(&id, wording),
                    };
                    // A mention of what the store had already mustn't undo the rest of the answer.
                    let mut alone = original.clone();
                    if !alone.edit(&add).is_empty() || !alone.changes_since(&original).is_empty() {
                        notes.extend(self.edit(&add));
                    }
                }
                StoreEdit::Set(name, value) if settings.iter().all(|it| it.0 != name) => {
                    settings.push((name, value))
                }
                StoreEdit::Reply(reply) => notes.push(reply.clone()),
                _ => {}
            }
        }
        // Setting one of W and R turns quorums on, which must not change the other.
        if settings.iter().any(|it| ["write", "read"].contains(&it.0))
            && matches!(self.quorum_sizes(), Some([_, 1, 1]))
        {
            settings.splice(..0, [("write", "1"), ("read", "1")]);
        }
        // A majority is the default, so it needs no setting that a later change would have to remove.
        if let Some([count, ..]) = self.quorum_sizes()
            && settings.iter().all(|it| ["write", "read"].contains(&it.0))
        {
            let majorities = settings
                .iter_mut()
                .filter(|it| it.1.parse() == Ok(count / 2 + 1));
            majorities.for_each(|it| it.1 = "default");
        }
        if !settings.is_empty() {
            notes.extend(self.edit(&|it| it.set_store_settings(&id, &settings)));
        }
        // A later edit can give an idle part something to do, as Raft's replicas do for zones.
        let lasting = self.idle_reasons();
        passing.retain(|it| !lasting.contains(it));
        notes.retain(|note| !passing.iter().any(|it| note.ends_with(it)));
        notes.dedup();
        notes
    }

    fn idle_reasons(&self) -> Vec<String> {
        let parts = self.graph.store_parts(self.index).into_iter();
        parts.filter_map(|it| it.idle).collect()
    }

    fn edit(
        &mut self,
        change: &dyn Fn(&mut DesignDrawing) -> Result<PartChange, DrawingError>,
    ) -> Vec<String> {
        let mut drawing = self.drawing.clone();
        match change(&mut drawing).and_then(|change| Ok((Self::new(drawing, self.id())?, change))) {
            Ok((edited, change)) => {
                *self = edited;
                change.reasons
            }
            Err(error) => vec![format!(
                "That change isn't possible: {}.",
                error.message_inside(self.id())
            )],
        }
    }

    /// Reads a sentence or a list outside of a challenge. Unless that changes nothing, it returns the changed store, the
    /// sentences that describe the change, and the entries that mean nothing.
    pub fn after_description<'a>(
        &self,
        phrases: &'a [String],
        course: &CourseWords,
    ) -> Option<(Self, Vec<String>, Vec<&'a str>)> {
        let words = phrases.join(", ");
        if words.chars().count() > ANSWER_CHARS_MAX {
            return None;
        }
        let whole = self.after_answer(&words, course, 0);
        let (mut edited, notes) = whole.unwrap_or_else(|| (self.clone(), Vec::new()));
        let unread = edited.add_entries(self, phrases, course);
        let changes = Some(edited.changes_since(self)).filter(|it| !it.is_empty())?;
        Some((edited, [changes, notes].concat(), unread))
    }

    /// Returns whether some words ask only for parts that the store has.
    pub fn has_described_parts(&self, words: &str, course: &CourseWords) -> bool {
        if words.chars().count() > ANSWER_CHARS_MAX {
            return false;
        }
        let mut all = readings(words, "", self.replication(), course).into_iter();
        let edits = all.find(|it| !it.is_empty()).unwrap_or_default();
        let parts = Vec::from_iter(edits.iter().flat_map(StoreEdit::added_parts));
        !parts.is_empty() && parts.iter().all(|it| self.has(&it.name))
    }

    /// Returns the store and the notes after the first reading that has an effect, if that reading changes it.
    fn after_answer(
        &self,
        words: &str,
        course: &CourseWords,
        shared_words_min: usize,
    ) -> Option<(Self, Vec<String>)> {
        let mut readings =
            readings_on_topic(words, "", self.replication(), course, shared_words_min);
        // A sound idea isn't guessed at from the words around it.
        if readings[0].iter().any(|it| matches!(it, StoreEdit::Add(it) if matches!(look_up_part(it), PartLookup::NotRun { .. }))) {
            readings.pop();
        }
        for edits in &readings {
            let (mut edited, (edits, mut notes)) = (self.clone(), with_substitutes(edits, ""));
            notes.extend(edited.apply(&edits, false));
            if !edited.changes_since(self).is_empty() {
                let added = edited.parts_beyond(self);
                notes.extend(companion_notes(&added, words));
                notes.extend(unused_number_note(&added, &edits, words));
                return Some((edited, notes));
            } else if !notes.is_empty() {
                break;
            }
        }
        None
    }

    /// A sentence counts only for its most explicit part, but each entry of a list counts. Adds the entries that the whole
    /// answer left out of this store, and returns those that mean nothing.
    pub fn add_entries<'a>(
        &mut self,
        before: &Self,
        phrases: &'a [String],
        course: &CourseWords,
    ) -> Vec<&'a str> {
        let shared_words_min = if phrases.len() > 1 {
            ENTRY_SHARED_WORDS_MIN
        } else {
            0
        };
        let read =
            |store: &Self, entry| Some(store.after_answer(entry, course, shared_words_min)?.0);
        let keeps = |new: &Self, old: &Self| {
            old.graph
                .store_parts(old.index)
                .iter()
                .all(|it| it.part.is_built_in || new.has(&it.part.name))
        };
        let (mut unread, mut unexplained) = (Vec::new(), self.parts_beyond(before));
        let mut denied = mentioned_parts(&phrases.join(","));
        denied.retain(|it| it.stance == Stance::Denied);
        for phrase in phrases {
            // The words after "no X and" or "so that X and" aren't entries.
            for entry in phrase
                .trim()
                .trim_start_matches("and ")
                .split(" and ")
                .map(str::trim)
            {
                let first = entry.split_whitespace().next().map(str::to_lowercase);
                if first.is_none_or(|it| course.asides.contains(&it)) {
                    break;
                }
                let Some(alone) = read(before, entry) else {
                    // In "reads and writes wait for two", the first word isn't an entry.
                    let is_request =
                        ["read", "write"].contains(&entry.to_lowercase().trim_end_matches('s'));
                    if is_request || find_parts(entry).is_some() {
                        continue;
                    }
                    unread.push(phrase[phrase.find(entry).unwrap_or(0)..].trim());
                    break;
                };
                unexplained.retain(|it| !alone.has(&it.name));
                let mut added = alone.graph.store_parts(alone.index);
                added.retain(|it| !it.part.is_built_in && !before.has(&it.part.name));
                if added.iter().any(|it| !self.has(&it.part.name))
                    && added
                        .iter()
                        .all(|own| denied.iter().all(|it| it.part != own.part))
                    && let Some(more) = read(self, entry).filter(|it| keeps(it, self))
                {
                    *self = more;
                }
            }
        }
        // Entries that mean nothing alone can describe a part together.
        if !unexplained.is_empty() {
            unread.clear();
        }
        unread
    }
}
