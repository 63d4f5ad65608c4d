//! Applies edits to one store of a drawing, and says what changed.

use serde::Serialize;

use super::exact::StoreEdit;
use crate::drawing::{DesignDrawing, DrawingError, WrittenSettings};
use crate::format::join_with_and;
use crate::graph::{BoxIndex, DesignGraph};
use crate::options::BehaviorKind;
use crate::part::{PARTS_SETTING, PartChange, PartSpec};

const ONE_COPY: &str = "There is only one copy of each key, so W and R have nothing to count yet.";

/// A question whose choices are the values of one setting. Each choice is exact text.
#[derive(Clone, Debug, Serialize)]
pub struct ChoiceRow {
    pub ask: String,
    pub choices: Vec<String>,
}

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
    pub fn apply(&mut self, edits: &[StoreEdit]) -> Vec<String> {
        let (id, mut edits, mut notes) = (self.id().to_owned(), edits.to_vec(), Vec::new());
        let (original, mut settings) = (self.clone(), Vec::<(&str, &str)>::new());
        edits.sort_by_cached_key(StoreEdit::rank);
        let sets_copies =
            |it: &StoreEdit| matches!(it, StoreEdit::Set(name, _) if name == "replication");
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
                StoreEdit::Add(wording) => {
                    let add = |it: &mut DesignDrawing| it.add_part(&id, wording);
                    // A mention of what the store had already mustn't undo the rest of the answer.
                    let mut alone = original.clone();
                    if !alone.edit(&add).is_empty() || !alone.changes_since(&original).is_empty() {
                        notes.extend(self.edit(&add));
                    }
                }
                // The setting would bring replication with it.
                _ if edit.sets_quorum()
                    && self.replication() == 1
                    && !edits.iter().any(sets_copies) =>
                {
                    notes.push(ONE_COPY.to_owned());
                }
                StoreEdit::Set(name, value) => settings.push((name, value)),
            }
        }
        notes.extend(self.set(settings));
        // A later edit can give an idle part something to do, as Raft's replicas do for zones.
        let lasting = self.idle_reasons();
        passing.retain(|it| !lasting.contains(it));
        notes.retain(|note| !passing.iter().any(|it| note.ends_with(it)));
        notes.dedup();
        notes
    }

    /// Changes settings, and adds the parts that they imply. Returns notes on that.
    pub fn set(&mut self, mut settings: Vec<(&str, &str)>) -> Vec<String> {
        if settings.is_empty() {
            return Vec::new();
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
        let id = self.id().to_owned();
        self.edit(&|it| it.set_store_settings(&id, &settings))
    }

    /// Asks for W and R if the `edits` have left sloppy quorums in a store that waits for only one replica. Their name
    /// suggests a quorum, so the user may not expect that.
    #[must_use]
    pub fn ask_for_quorums(&self, earlier: &Self, edits: &[StoreEdit]) -> Vec<ChoiceRow> {
        let is_open = |it: &Self| {
            it.has("sloppy quorums")
                && matches!(it.quorum_sizes(), Some([count, 1, 1]) if count > 1)
        };
        let is_stated = edits
            .iter()
            .any(|it| it.sets_quorum() || matches!(it, StoreEdit::Remove(_)));
        if !is_open(self) || is_open(earlier) || is_stated {
            return Vec::new();
        }
        Vec::from(
            [("write", "W"), ("read", "R")].map(|(request, letter)| ChoiceRow {
                ask: format!("How many replicas should a {request} ({letter}) wait for?"),
                choices: Vec::from_iter(
                    (1..=self.replication()).map(|it| format!("{letter} = {it}")),
                ),
            }),
        )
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
}
