//! The store that the learner draws.

use kvorum_design::internal::{
    ANSWER_CHARS_MAX, ListedPart, PartBundle, companion_notes, find_part, find_parts, named_parts,
    part_table, substitute_notes,
};

use super::brief::PartNote;
use crate::store::answer::{AnswerEdit, apply_answer};
use crate::store::course::{COURSE, course_words};
use crate::store::design::StoreDesign;
use crate::trace::{RequestTrace, TracedRequest};

/// The most words in the name of a bundle, such as "Raft group per partition".
const BUNDLE_WORDS_MAX: usize = 4;

/// Returns the design of a hash map on one machine.
#[must_use]
pub fn empty_store() -> String {
    COURSE.start.clone()
}

fn find_bundle(words: &[&str]) -> Option<&'static PartBundle> {
    let parts = find_parts(&words.join(" "))?;
    let has = |name: &String| parts.iter().any(|it| it.name == *name);
    let named = part_table()
        .bundles
        .iter()
        .filter(|it| it.parts.iter().all(has));
    named
        .max_by_key(|it| it.parts.len())
        .filter(|_| parts.len() > words.len())
}

/// Drops each name of a bundle, apart from its main part and any word that is a part itself. Returns those bundles.
fn drop_bundles(phrase: &mut String) -> Vec<&'static PartBundle> {
    let (mut kept, mut bundles) = (Vec::from_iter(phrase.split_whitespace()), Vec::new());
    for length in 1..=BUNDLE_WORDS_MAX.min(kept.len()) {
        for start in 0..=kept.len() - length {
            let window = &mut kept[start..start + length];
            if let Some(bundle) = find_bundle(window) {
                bundles.push(bundle);
                let others = window
                    .iter_mut()
                    .filter(|it| find_part(&it.to_lowercase()).is_none());
                others.for_each(|it| *it = "");
                if let Some(main) = find_main_part(bundle) {
                    window[0] = main;
                }
                // "LSM" matches before "LSM tree" does, which would leave "tree" behind.
                let ending = bundle.title.rsplit(' ').next().unwrap_or_default();
                if let Some(next) = kept.get_mut(start + length)
                    && next.eq_ignore_ascii_case(ending)
                    && find_part(&next.to_lowercase()).is_none()
                {
                    *next = "";
                }
            }
        }
    }
    *phrase = kept.join(" ");
    bundles
}

/// Returns the part for which a challenge accepts a bundle's name, as it accepts "an LSM tree" for SSTables.
fn find_main_part(bundle: &PartBundle) -> Option<&'static str> {
    let is_named = |it: &(String, String)| it.0.ends_with(&bundle.title);
    let mut stages = COURSE.challenges.values();
    let stage = stages.find(|it| it.answers.iter().any(is_named))?;
    Some(&named_parts(&stage.answers[0].0).0.first()?.name)
}

/// Adds the parts that another one brings, because `lesson` hasn't taught them yet.
fn add_untaught_parts(mut design: StoreDesign, lesson: u8) -> StoreDesign {
    for part in &part_table().parts {
        for other in part.brings.keys().filter_map(|it| PartNote::find(it)) {
            if design.has(&part.name) && other.lesson() > lesson {
                design = design.with_part(other.name).unwrap_or(design);
            }
        }
    }
    design
}

/// Returns why a challenge rejects these words, if they add nothing but its own part, as "gossip once a day" does.
fn find_objection(before: &StoreDesign, after: &StoreDesign, words: &str) -> Option<String> {
    let mut added = after.parts_beyond(before);
    added.retain(|it| !it.is_built_in);
    // One word can stand for two parts, as "disk" does. Any other list may be about several challenges.
    let covers = |word| find_parts(word).is_some_and(|all| all == added);
    if added.len() > 1 && !words.split_whitespace().any(covers) {
        return None;
    }
    let (part, stages) = (*added.first()?, COURSE.challenges.values());
    let mut teaching = stages.filter(|it| named_parts(&it.answers[0].0).0.first() == Some(&part));
    teaching.find_map(|stage| {
        let edit = before.clone().answer(words, &stage.id);
        (!edit.is_changed && !edit.is_unread).then_some(edit.message)
    })
}

/// Applies a sentence or a list of parts. A name such as "Dynamo" would skip the recall, so it adds nothing.
#[must_use]
pub fn answer_from_memory(text: &str, words: &str, lesson: u8) -> AnswerEdit {
    if words.chars().count() > ANSWER_CHARS_MAX {
        return apply_answer(text, words);
    }
    let mut phrases = Vec::from_iter(words.split([',', ';']).map(str::to_owned));
    let bundles = Vec::from_iter(phrases.iter_mut().flat_map(drop_bundles));
    let mut edit = apply_answer(text, &phrases.join(", "));
    if let [Ok(before), Ok(read)] = [text, &edit.text].map(|it| StoreDesign::parse(it, "")) {
        let mut after = read.clone();
        let unread = after.add_entries(&before, &phrases, course_words());
        if let Some(objection) = find_objection(&before, &after, words) {
            return AnswerEdit::declined(text, &objection);
        }
        let after = add_untaught_parts(after, lesson);
        if after.drawing != read.drawing {
            let changes = after.changes_since(&before);
            edit = match changes.is_empty() {
                true => {
                    AnswerEdit::declined(text, "Another of your parts needs that one, so it stays.")
                }
                false => {
                    let companions = companion_notes(&after.parts_beyond(&before), words);
                    AnswerEdit::changed(
                        &after,
                        &[changes, substitute_notes(words, ""), companions].concat(),
                    )
                }
            };
        }
        if edit.is_changed && phrases.len() > 1 && !unread.is_empty() {
            edit.message += &format!(" Nothing was added for \"{}\".", unread.join("\" or \""));
        }
    }
    if let Some(bundle) = bundles.first() {
        let (title, done) = (&bundle.title, edit.message);
        edit.message = match edit.is_changed {
            true => {
                format!("{done} {title} stands for several parts, so name any that are missing.")
            }
            false => format!("{title} stands for several parts. Name each one."),
        };
        edit.suggestions.clear();
    }
    edit
}

/// Lists a store's parts by group, and its quorum sizes, for a terminal.
#[must_use]
pub fn outline_store(text: &str) -> Vec<(&'static str, String)> {
    let Ok(design) = StoreDesign::parse(text, "") else {
        return Vec::new();
    };
    let listed = design.listed_parts();
    let mut rows = Vec::from_iter(listed.chunk_by(|a, b| a.part.group == b.part.group).map(
        |group| {
            let titles = group.iter().map(|it| match it.idle {
                Some(_) => format!("{} (idle)", it.part.title),
                None => it.part.title.clone(),
            });
            (
                group[0].part.group.as_str(),
                Vec::from_iter(titles).join(", "),
            )
        },
    ));
    rows.extend(design.quorum_sizes().map(|[n, w, r]| {
        match design.has("quorums") || [w, r] != [1, 1] {
            true => ("Settings", format!("N = {n}, W = {w}, R = {r}")),
            false => ("Settings", format!("{n} copies of each key")),
        }
    }));
    rows
}

impl StoreDesign {
    fn listed_parts(&self) -> Vec<ListedPart> {
        self.graph.store_parts(self.index)
    }

    /// Returns the parts that run, other than the built-in ones.
    pub(super) fn notes(&self) -> Vec<PartNote> {
        let running = self
            .listed_parts()
            .into_iter()
            .filter(|it| it.idle.is_none());
        running
            .filter_map(|it| PartNote::find(&it.part.name))
            .collect()
    }

    /// Returns this store with one more part, unless its other parts rule that out or leave it nothing to do.
    pub(super) fn with_part(&self, name: &str) -> Option<Self> {
        let mut drawing = self.drawing.clone();
        drawing.add_part(self.id(), name).ok()?;
        Self::new(drawing)
            .ok()
            .filter(|it| it.notes().iter().any(|it| it.name == name))
    }

    pub(super) fn without_idle_parts(self) -> Result<Self, String> {
        let mut drawing = self.drawing.clone();
        for each in self.listed_parts().iter().filter(|it| it.idle.is_some()) {
            drawing
                .remove_part(self.id(), &each.part.name)
                .map_err(|it| it.message)?;
        }
        Self::new(drawing)
    }

    pub(super) fn traces(&self, seed: u64) -> [RequestTrace; 2] {
        [TracedRequest::Write, TracedRequest::Read]
            .map(|it| RequestTrace::new(&self.graph, self.index, it, 2 * seed + it as u64))
    }
}
