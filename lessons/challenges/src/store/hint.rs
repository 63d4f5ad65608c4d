//! Finds what the learner's own design still needs. An answer is run before it becomes a hint.

use kvorum_design::internal::{PARTS_SETTING, StoreEdit, SystemClaim};
use kvorum_design_check::internal::{DesignHarm, find_cause, store_requirements};

use super::answer::AnswerEdit;
use super::course::{CourseStage, build_model};
use super::design::StoreDesign;
use super::goal::{StoreGoal, first_unmet};
use super::{StoreChallenge, goals_after};
use crate::challenge::{HINT_COUNT, HintStyle};

/// The ID of the goal that needs overlapping quorums.
const FRESH_READS: &str = "fresh";

/// Returns whether the search is bound to find a stale read that the story may miss. Kvorum must not suggest such a store.
fn lacks_overlap(goals: &[&StoreGoal], design: &StoreDesign) -> bool {
    goals.iter().any(|it| it.id == FRESH_READS)
        && matches!(design.quorum_sizes(), Some([count, write, read]) if write + read <= count)
}

/// Returns words that make a design pass the last stage of `path`, and the design that they lead to.
pub(super) fn find_answer(
    path: &[&CourseStage],
    design: &StoreDesign,
) -> Option<(String, StoreDesign)> {
    let (stage, goals) = (path.last()?, goals_after(path));
    let attempt = |words: &str| {
        let mut edited = design.clone();
        edited.answer(words, &stage.id);
        (!lacks_overlap(&goals, &edited) && first_unmet(&goals, &edited).is_none())
            .then(|| (words.to_owned(), edited))
    };
    if let Some(found) = attempt(&stage.answers[0].0) {
        return Some(found);
    }
    // The model passes, so start with every difference from it, and leave out those that aren't needed.
    let all = differences(design, &build_model(path));
    let mut needed = all.clone();
    for edit in all.iter().rev().chain(&all) {
        let fewer = Vec::from_iter(needed.iter().filter(|it| *it != edit).cloned());
        if fewer.len() < needed.len() && attempt(&fewer.join(", ")).is_some() {
            needed = fewer;
        }
    }
    attempt(&needed.join(", ")).or_else(|| attempt(&all.join(", ")))
}

/// Returns the words of each edit that turns a design into the model.
fn differences(design: &StoreDesign, model: &StoreDesign) -> Vec<String> {
    let only_in = |one: &StoreDesign, other: &StoreDesign| {
        let (parts, others) = (one.parts().into_iter(), other.parts());
        Vec::from_iter(
            parts
                .filter(|it| !it.is_built_in && !others.contains(it))
                .map(|it| it.name.clone()),
        )
    };
    let tuned = design
        .settings()
        .keys()
        .filter(|it| ![PARTS_SETTING, "label"].contains(&it.as_str()));
    let mut edits = Vec::from_iter(only_in(design, model).into_iter().map(StoreEdit::Remove));
    if let Some([_, write, read]) = model.quorum_sizes() {
        edits.extend(
            [("write", write), ("read", read)]
                .map(|it| StoreEdit::Set(it.0.to_owned(), it.1.to_string())),
        );
    }
    edits.extend(only_in(model, design).into_iter().map(StoreEdit::Add));
    edits.extend(tuned.cloned().map(StoreEdit::Reset));
    edits.iter().map(StoreEdit::to_words).collect()
}

/// Names the choice for which a design fails a goal's story. It has none if only the search refutes the design.
fn describe_cause(goal: &StoreGoal, design: &StoreDesign) -> Option<String> {
    let requirement = store_requirements().iter().find(|it| it.id == goal.id)?;
    let claim = SystemClaim::parse(&requirement.claim, &design.graph).ok()?;
    let harm = DesignHarm::of(claim.guarantee);
    first_unmet(&[goal], design)?;
    let cause = find_cause(
        &design.graph,
        &|it, _| it.is_named_cause_of(harm),
        &mut |graph| {
            StoreDesign::new(graph.drawing.clone())
                .is_ok_and(|it| first_unmet(&[goal], &it).is_none())
        },
    )?;
    Some(format!(
        "{} caused that failure. {}",
        cause.choice.name, cause.choice.why
    ))
}

impl StoreChallenge {
    /// The stories can't tell which changes a refuted store needs, so its answer leads all the way to the model.
    fn find_answer(&self, design: &StoreDesign) -> Option<(String, StoreDesign)> {
        if self.refuted.is_none() {
            return find_answer(&self.path, design);
        }
        let words = differences(design, &build_model(&self.path)).join(", ");
        let mut edited = design.clone();
        edited.answer(&words, &self.stage.id);
        self.first_unmet(&edited)
            .is_none()
            .then_some((words, edited))
    }

    /// Returns the hints and the solution for the course's own store.
    pub(crate) fn model_help(&self) -> ([String; HINT_COUNT], String) {
        let [first, second] = self.stage.hints.clone();
        let (words, mut model) = (&self.stage.answers[0].0, self.model_before());
        model.answer(words, &self.stage.id);
        let last = format!("Type \"{words}\".");
        ([first, second, last], model.drawing.to_toml())
    }

    pub(crate) fn hints(&self, text: &str, style: HintStyle) -> [String; HINT_COUNT] {
        let [first, second] = self.stage.hints.clone();
        let design = match self.read(text) {
            Ok(design) => design,
            Err(problem) => {
                return [
                    format!("The design can't run yet: {problem}"),
                    second,
                    style.start_over(),
                ];
            }
        };
        let Some(unmet) = self.first_unmet(&design) else {
            return [style.run_it(), style.run_it(), style.run_it()];
        };
        let is_new = self.stage.goals.contains(&unmet.id);
        // The written hints are about the new requirement, so they can't help with an earlier one.
        let earlier = self
            .goals()
            .into_iter()
            .find(|it| !is_new && it.id == unmet.id);
        let second = earlier
            .and_then(|it| describe_cause(it, &design))
            .unwrap_or(second);
        let first = match is_new {
            // The page already shows the verdict beside the hint.
            true if style == HintStyle::Page => first,
            true => format!("{} {first}", unmet.detail),
            false => format!(
                "Your store meets the new requirement, but breaks an earlier one: \"{}\". {}",
                unmet.text, unmet.detail
            ),
        };
        let last = match (self.find_answer(&design), style) {
            (Some((words, _)), HintStyle::Page) => format!("Type \"{words}\"."),
            (Some((words, _)), HintStyle::Terminal) => {
                format!("Run `kvorum challenge answer \"{words}\"`.")
            }
            (None, _) => style.start_over(),
        };
        [first, second, last]
    }

    /// Returns the course's own answer, and what it changes. If it doesn't pass with `text`, it applies to the opening design,
    /// or else to the course's own store.
    pub(crate) fn model_answer(&self, text: &str) -> (String, AnswerEdit) {
        let words = self.stage.answers[0].0.clone();
        let passes = |text: &str| {
            let design = self.read(text);
            self.passes(text) && design.is_ok_and(|it| !lacks_overlap(&self.goals(), &it))
        };
        let own = self.stage.apply(text, &words);
        if passes(&own.text) {
            return (words, own);
        }
        let mut fresh = self.stage.apply(&self.opening.text, &words);
        let note = if passes(&fresh.text) {
            "Your other changes in this challenge were taken back."
        } else {
            let model = build_model(&self.path[..self.path.len() - 1]);
            fresh = self.stage.apply(&model.drawing.to_toml(), &words);
            "That answer doesn't pass with your earlier choices, so you continue with the course's own store."
        };
        fresh.add_sentence(note);
        fresh.is_changed = true;
        (words, fresh)
    }

    /// Returns a passing design that keeps as much of the learner's as it can.
    pub(crate) fn solution(&self, text: &str) -> String {
        let solve = |design: &StoreDesign| match self.first_unmet(design) {
            Some(_) => Some(self.find_answer(design)?.1),
            None => Some(design.clone()),
        };
        let solved = self.read(text).iter().chain([&self.before]).find_map(solve);
        solved
            .unwrap_or_else(|| build_model(&self.path))
            .drawing
            .to_toml()
    }
}
