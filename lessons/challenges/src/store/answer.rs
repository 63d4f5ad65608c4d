//! Applies an answer to a store, and says what it changed.

use kvorum_design::internal::{
    DesignDrawing, DrawingError, PartChange, PartLookup, PartSpec, find_parts, look_up_part,
};
use kvorum_design_check::internal::join_with_and;
use serde::Serialize;

use super::design::StoreDesign;
use super::wording::{StoreEdit, companion_notes, has_negation, readings, with_substitutes};

/// The maximum length of an answer, in characters.
pub(crate) const ANSWER_CHARS_MAX: usize = 600;
/// A longer answer gets no suggestions, because a sentence shares words with unrelated parts.
const MISSPELLED_WORDS_MAX: usize = 3;

#[derive(Clone, Debug, Default, Serialize)]
pub struct AnswerEdit {
    /// The design after the answer.
    pub text: String,
    pub is_changed: bool,
    /// What changed, or why nothing did.
    pub message: String,
    /// The names of the parts that the learner may have meant.
    pub suggestions: Vec<String>,
    /// The ID of the question that the answer leaves open.
    #[serde(skip)]
    pub(crate) asks: Option<String>,
    /// Whether the message says nothing about the learner's idea, because none was found.
    #[serde(skip)]
    pub(crate) is_unread: bool,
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

    pub(crate) fn add_sentence(&mut self, sentence: &str) {
        self.message = format!("{} {sentence}", self.message).trim().to_owned();
    }
}

/// Applies the learner's words to a design's store. Outside a challenge, a part doesn't bring the parts that it needs.
#[must_use]
pub fn apply_answer(text: &str, words: &str) -> AnswerEdit {
    answer_in(text, words, "")
}

pub(crate) fn answer_in(text: &str, words: &str, challenge: &str) -> AnswerEdit {
    match StoreDesign::parse(text, challenge).map(|mut it| it.answer(words, challenge)) {
        Ok(edit) if edit.is_changed => edit,
        Ok(edit) => AnswerEdit {
            text: text.to_owned(),
            ..edit
        },
        Err(problem) => AnswerEdit::declined(text, &problem),
    }
}

impl StoreDesign {
    pub(crate) fn answer(&mut self, words: &str, challenge: &str) -> AnswerEdit {
        if words.chars().count() > ANSWER_CHARS_MAX {
            return AnswerEdit::declined(
                "",
                &format!(
                    "An answer can have {ANSWER_CHARS_MAX} characters. Name one change at a time."
                ),
            );
        }
        let store = self.graph.boxes[self.index].as_store();
        let readings = readings(words, challenge, store.map_or(1, |it| it.replication));
        // A sound idea gets its note, rather than a guess from the words around it.
        let idea = readings[0].iter().find_map(|edit| match edit {
            StoreEdit::Add(wording) => match look_up_part(wording) {
                PartLookup::NotRun { note, nearest } => Some((note, nearest)),
                _ => None,
            },
            _ => None,
        });
        let count = readings.len() - usize::from(idea.is_some());
        for edits in &readings[..count] {
            let mut edited = self.clone();
            let (mut edits, mut notes) = with_substitutes(edits, challenge);
            if challenge.is_empty() {
                notes.extend(edited.apply(&edits, false));
            } else {
                edits.extend(self.resizing_edits(&edits));
                notes.extend(edited.apply_in_challenge(&edits, challenge));
            }
            notes.extend(companion_notes(&edited.parts_beyond(self), words));
            let changes = edited.changes_since(self);
            let asks = edits.iter().find_map(|edit| match edit {
                StoreEdit::Ask(id) => Some(id.clone()),
                _ => None,
            });
            if !changes.is_empty() {
                *self = edited;
                let edit = AnswerEdit::changed(self, &[changes, notes].concat());
                return AnswerEdit { asks, ..edit };
            } else if !notes.is_empty() || asks.is_some() {
                let edit = AnswerEdit::declined("", &notes.join(" "));
                return AnswerEdit { asks, ..edit };
            }
        }
        let mut known = Vec::from_iter(
            readings[0]
                .iter()
                .flat_map(StoreEdit::added_parts)
                .map(|it| it.title.clone()),
        );
        known.sort();
        known.dedup();
        let already = format!(
            "The store already has what Kvorum found in that answer: {}.",
            join_with_and(&known)
        );
        let (message, nearest): (&str, &[&PartSpec]) = match (&idea, &look_up_part(words)) {
            (Some((_, nearest)), _) if nearest.is_empty() => {
                ("That isn't one of the store's parts.", &[])
            }
            (Some((note, nearest)), _) => (note, nearest),
            (_, PartLookup::Parts(_)) if readings.concat().is_empty() => {
                ("That is a whole store. Name the part that you need.", &[])
            }
            (_, PartLookup::Parts(_)) => ("The store already has that.", &[]),
            _ if !known.is_empty() => (&already, &[]),
            _ if !readings[..readings.len() - 1].concat().is_empty() => {
                ("That leaves the store as it is.", &[])
            }
            _ if has_negation(words) => ("Kvorum found no change to make in those words.", &[]),
            (_, PartLookup::Unclear { nearest } | PartLookup::NotRun { nearest, .. }) => (
                "Kvorum found no change to make in that answer, but other words may work.",
                &match words.split_whitespace().count() {
                    ..=MISSPELLED_WORDS_MAX => nearest.clone(),
                    _ => Vec::new(),
                },
            ),
        };
        let missing = nearest.iter().filter(|it| !self.parts().contains(it));
        AnswerEdit {
            suggestions: missing.map(|it| it.name.clone()).collect(),
            is_unread: true,
            ..AnswerEdit::declined("", message)
        }
    }

    /// Makes the edits that are possible. Returns notes on their side effects, and on those that aren't.
    pub(super) fn apply(&mut self, edits: &[StoreEdit], with_needs: bool) -> Vec<String> {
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
        let result = change(&mut drawing).map_err(|it| it.message);
        match result.and_then(|change| Ok((Self::new(drawing)?, change))) {
            Ok((edited, change)) => {
                *self = edited;
                change.reasons
            }
            Err(problem) => {
                let prefix = DrawingError::at_box(self.id(), "").message;
                vec![format!(
                    "That change isn't possible: {}.",
                    problem.trim_start_matches(&prefix)
                )]
            }
        }
    }
}
