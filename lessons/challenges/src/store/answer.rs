//! Applies an answer to a store, and says what it changed.

use kvorum_design::internal::{
    ANSWER_CHARS_MAX, PartLookup, PartSpec, StoreEdit, companion_notes, has_negation, look_up_part,
    readings, split_answer, unused_number_note, with_substitutes,
};
use kvorum_design_check::internal::join_with_and;
use serde::Serialize;

use super::course::{COURSE, course_words};
use super::design::StoreDesign;

/// A longer answer gets no suggestions, because a sentence shares words with unrelated parts.
const MISSPELLED_WORDS_MAX: usize = 3;
/// A challenge says this in place of the whiteboard's note, which names the setting.
const UNUSED_NUMBER: &str = "Kvorum didn't use your number, so the store has its default.";
const USUAL_COPIES: &str = "That is the usual number, so the course continues with it.";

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
    /// Returns whether the store has several copies, and the words count something, but never that many.
    fn has_other_copies_than(&self, words: &str) -> bool {
        let (copies, words) = (self.replication(), split_answer(words).concat());
        let numbers = Vec::from_iter(words.iter().flat_map(|it| it.parse::<usize>()));
        copies > 1 && numbers.iter().any(|it| *it > 1) && !numbers.contains(&copies)
    }

    pub(crate) fn answer(&mut self, words: &str, challenge: &str) -> AnswerEdit {
        if words.chars().count() > ANSWER_CHARS_MAX {
            return AnswerEdit::declined(
                "",
                &format!(
                    "An answer can have {ANSWER_CHARS_MAX} characters. Name one change at a time."
                ),
            );
        }
        let readings = readings(words, challenge, self.replication(), course_words());
        // A sound idea gets its note, rather than a guess from the words around it.
        let idea = readings[0].iter().find_map(|edit| match edit {
            StoreEdit::Add(wording) => match look_up_part(wording) {
                PartLookup::NotRun { note, nearest } => Some((note, nearest)),
                _ => None,
            },
            _ => None,
        });
        let stage = COURSE.challenges.get(challenge);
        let keep_taught = |note: &str, known: &[&PartSpec]| {
            stage.map_or_else(|| note.to_owned(), |it| it.keep_taught(note, known))
        };
        let named = Vec::from_iter(readings.iter().flatten().flat_map(StoreEdit::added_parts));
        let count = readings.len() - usize::from(idea.is_some());
        for edits in &readings[..count] {
            let mut edited = self.clone();
            let (edits, substitutions) = with_substitutes(edits, challenge);
            let mut notes = Vec::new();
            if challenge.is_empty() {
                notes.extend(edited.apply(&edits, false));
            } else {
                notes.extend(edited.apply_in_challenge(&edits, challenge));
            }
            let added = edited.parts_beyond(self);
            notes.extend(companion_notes(&added, words));
            let unused = unused_number_note(&added, &edits, words);
            notes.extend(unused.map(|note| stage.map_or(note, |_| UNUSED_NUMBER.to_owned())));
            if stage.is_some() && self.replication() == 1 && edited.has_other_copies_than(words) {
                notes.insert(0, USUAL_COPIES.to_owned());
            }
            let known = [&named[..], &self.parts(), &added].concat();
            let notes = notes.iter().map(|it| keep_taught(it, &known));
            let notes = Vec::from_iter(
                substitutions
                    .into_iter()
                    .chain(notes.filter(|it| !it.is_empty())),
            );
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
        let familiar = [&named[..], &self.parts()].concat();
        let idea = idea.map(|(note, nearest)| (keep_taught(&note, &familiar), nearest));
        let (message, nearest): (&str, &[&PartSpec]) = match (&idea, &look_up_part(words)) {
            (Some((note, nearest)), _) if nearest.is_empty() || note.is_empty() => {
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
        let is_familiar = |part: &PartSpec| {
            stage.is_none_or(|it| it.has_taught(part))
                || kvorum::script::nearest(words, [part.name.as_str()]).is_some()
        };
        let missing = nearest
            .iter()
            .filter(|it| !self.parts().contains(it) && is_familiar(it));
        AnswerEdit {
            suggestions: missing.map(|it| it.name.clone()).collect(),
            is_unread: true,
            ..AnswerEdit::declined("", message)
        }
    }
}
