//! The store that the learner draws.

use kvorum_design::{
    ListedPart, StoreEdit, describe_inexact, find_bundle, part_table, read_exact, suggest_parts,
};

use super::brief::PartNote;
use crate::store::answer::AnswerEdit;
use crate::store::course::COURSE;
use crate::store::design::StoreDesign;
use crate::trace::{RequestTrace, TracedRequest};

/// Returns the design of a hash map on one machine.
#[must_use]
pub fn empty_store() -> String {
    COURSE.start.clone()
}

/// Applies exact text, and lists the matching parts for any other.
///
/// The name of a bundle would skip the recall. So "Dynamo" adds nothing, and "LSM tree" only the part that has it as a term.
#[must_use]
pub fn answer_from_memory(text: &str, words: &str, lesson: u8) -> AnswerEdit {
    let before = match StoreDesign::parse(text, "") {
        Ok(design) => design,
        Err(problem) => return AnswerEdit::declined(text, &problem),
    };
    let Some(mut edits) = read_exact(words) else {
        let suggestions = suggest_parts(words);
        let edit = AnswerEdit::declined(text, &describe_inexact(words, &suggestions));
        return AnswerEdit {
            suggestions,
            ..edit
        };
    };
    let mut remarks = Vec::new();
    edits.retain_mut(|edit| {
        let (StoreEdit::Add(wording) | StoreEdit::Remove(wording)) = edit else {
            return true;
        };
        let Some(bundle) = find_bundle(wording) else {
            return true;
        };
        let title = &bundle.title;
        remarks.push(format!(
            "{title} stands for several parts, so name each one."
        ));
        let main = part_table()
            .parts
            .iter()
            .find(|it| it.terms.contains(title));
        main.inspect(|it| wording.clone_from(&it.name)).is_some()
    });
    let (edits, mut notes) = before.complete_edits(&edits, None, lesson);
    let mut after = before.clone();
    notes.extend(after.apply(&edits));
    AnswerEdit {
        rows: after.ask_for_quorums(&before, &edits),
        ..AnswerEdit::between(text, &before, &after, [notes, remarks].concat())
    }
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
