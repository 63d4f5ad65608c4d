//! Applies the edits of an answer to a store, and says what they changed.

use std::collections::BTreeMap;

use kvorum_design::{
    ChoiceRow, ExactReader, PartSpec, PartSuggestion, StoreEdit, find_bundle, find_equivalent,
    find_part, is_same_text, read_exact,
};
use serde::{Deserialize, Serialize};

use super::course::CourseStage;
use super::design::StoreDesign;
use super::taught::is_taught_by;

#[derive(Clone, Debug, Default, Serialize)]
pub struct AnswerEdit {
    /// The design after the answer.
    pub text: String,
    pub is_changed: bool,
    /// What changed, or why nothing did.
    pub message: String,
    /// The parts that the learner may have meant.
    pub suggestions: Vec<PartSuggestion>,
    /// The numbers that the learner has to pick next.
    pub rows: Vec<ChoiceRow>,
}

impl AnswerEdit {
    pub(crate) fn declined(text: &str, message: &str) -> Self {
        Self {
            text: text.to_owned(),
            message: message.to_owned(),
            ..Self::default()
        }
    }

    pub(crate) fn changed(design: &StoreDesign, sentences: &[String]) -> Self {
        Self {
            is_changed: true,
            ..Self::declined(&design.drawing.to_toml(), &sentences.join(" "))
        }
    }

    /// Describes the step from the design in `text`, which reads as `before`.
    pub(crate) fn between(
        text: &str,
        before: &StoreDesign,
        after: &StoreDesign,
        notes: Vec<String>,
    ) -> Self {
        match after.changes_since(before) {
            changes if !changes.is_empty() => Self::changed(after, &[changes, notes].concat()),
            _ if notes.is_empty() => Self::declined(text, "That leaves the store as it is."),
            _ => Self::declined(text, &notes.join(" ")),
        }
    }

    pub(crate) fn add_sentence(&mut self, sentence: &str) {
        self.message = format!("{} {sentence}", self.message).trim().to_owned();
    }
}

/// Names that are exact in one challenge, although they aren't parts, and what runs in their place.
#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(super) struct Substitute {
    names: Vec<String>,
    means: String,
    sets: BTreeMap<String, String>,
    note: Option<String>,
}

/// Replaces each idea that the engine lacks with what runs in its place. Also returns the notes that say so.
pub(super) fn with_substitutes(
    edits: &[StoreEdit],
    stage: Option<&CourseStage>,
) -> (Vec<StoreEdit>, Vec<String>) {
    let (mut replaced, mut notes) = (Vec::new(), Vec::new());
    for edit in edits {
        let StoreEdit::Add(wording) = edit else {
            replaced.push(edit.clone());
            continue;
        };
        let mut own = stage.iter().flat_map(|it| &it.substitutes);
        if let Some(found) = own.find(|it| it.names.iter().any(|it| is_same_text(it, wording))) {
            replaced.extend(read_exact(&found.means).unwrap_or_default());
            let settings = found.sets.clone().into_iter();
            replaced.extend(settings.map(|(name, value)| StoreEdit::Set(name, value)));
            notes.extend(found.note.clone());
        } else if let Some((parts, note)) = find_equivalent(wording) {
            replaced.extend(parts.iter().map(|it| StoreEdit::Add(it.name.clone())));
            notes.push(note.to_owned());
        } else {
            replaced.push(edit.clone());
        }
    }
    notes.dedup();
    (replaced, notes)
}

impl StoreDesign {
    /// Returns the edits that run for an answer in `lesson`, and the notes on those that the learner didn't state. A part
    /// brings only the parts under its `[brings]`, and only before their lessons.
    pub(crate) fn complete_edits(
        &self,
        edits: &[StoreEdit],
        stage: Option<&CourseStage>,
        lesson: u8,
    ) -> (Vec<StoreEdit>, Vec<String>) {
        let (mut edits, mut notes) = with_substitutes(edits, stage);
        let named = Vec::from_iter(edits.iter().flat_map(StoreEdit::added_parts));
        let is_accepted = |part: &PartSpec| {
            let mut trial = self.clone();
            trial.apply(&edits);
            trial.has(&part.name)
        };
        let bringing = named
            .iter()
            .filter(|it| !it.brings.is_empty() && is_accepted(it));
        for (name, why) in Vec::from_iter(bringing.flat_map(|it| &it.brings)) {
            let is_brought = |it: &PartSpec| !named.contains(&it) && !is_taught_by(it, lesson);
            if !self.has(name) && find_part(name).is_some_and(is_brought) {
                edits.push(StoreEdit::Add(name.clone()));
                notes.push(why.clone());
            }
        }
        (edits, notes)
    }

    /// Makes the edits of an answer to a challenge, and returns the notes on them.
    pub(super) fn answer(&mut self, edits: &[StoreEdit], stage: &CourseStage) -> Vec<String> {
        let (edits, mut notes) = self.complete_edits(edits, Some(stage), stage.lesson);
        let mut known = self.parts();
        known.extend(edits.iter().flat_map(StoreEdit::added_parts));
        let effects = self.apply_in_challenge(&edits, &stage.id);
        known.extend(self.parts());
        let effects = effects.iter().map(|it| stage.keep_taught(it, &known));
        notes.extend(effects.filter(|it| !it.is_empty()));
        notes
    }

    /// Applies one of the answers or mistakes that a challenge lists.
    pub(super) fn answer_listed(&mut self, words: &str, stage: &CourseStage) {
        let edits = stage.read(words).expect("a listed answer must be exact");
        self.answer(&edits, stage);
    }
}

impl CourseStage {
    /// Returns the edits that a text states, if it is exact. The name of a whole store would answer every challenge, so
    /// it isn't.
    pub(super) fn read(&self, words: &str) -> Option<Vec<StoreEdit>> {
        let own_names = Vec::from_iter(self.substitutes.iter().flat_map(|it| it.names.clone()));
        let reader = ExactReader {
            own_names: &own_names,
            asks_for_removal: self.asks_for_removal,
        };
        let is_product = |edit: &StoreEdit| match edit {
            StoreEdit::Add(it) | StoreEdit::Remove(it) => {
                find_bundle(it).is_some_and(|it| it.is_product)
            }
            StoreEdit::Set(..) => false,
        };
        reader.read(words).filter(|it| !it.iter().any(is_product))
    }

    /// Applies edits to the design in `text`.
    pub(super) fn apply(&self, text: &str, edits: &[StoreEdit]) -> AnswerEdit {
        match StoreDesign::parse(text, &self.id) {
            Ok(before) => {
                let mut after = before.clone();
                let notes = after.answer(edits, self);
                AnswerEdit::between(text, &before, &after, notes)
            }
            Err(problem) => AnswerEdit::declined(text, &problem),
        }
    }

    /// Applies the course's own answer to the design in `text`.
    pub(super) fn apply_model(&self, text: &str) -> AnswerEdit {
        self.apply(text, &self.read(&self.answers[0].0).unwrap_or_default())
    }
}
