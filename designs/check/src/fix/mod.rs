//! Looks for the smallest edit to a design's file with which a failed claim holds.
//!
//! The search ignores when an edit in `choices.toml` is meant to help. An edit is kept if it gets past the current counterexample, and
//! the next counterexample then selects the next edit. Each edit has a size, and the smallest total goes first: a setting,
//! then a part, and only then another architecture. The edited file has to pass a full check with new seeds, and has to
//! keep every requirement that held. If it breaks one, that counterexample selects the next edit too.

mod edits;
mod instructions;
mod record;

use core::cmp::Reverse;

use kvorum_design::{DesignDrawing, DesignGraph, PartSpec, SystemClaim, WrittenSettings};

pub(crate) use edits::apply_edit;
pub use record::{DrawingEdits, EditedPlace};

use crate::choice::{
    DesignChoice, DesignHarm, design_choices, name_cause_among, name_cause_of_run,
};
use crate::effort::{CheckEffort, is_canceled};
use crate::finding::ClaimVerdict::{Fails, Holds};
use crate::verdict::{CheckResult, RefutingRun};

/// The most edits in one fix.
const EDITS_MAX: usize = 5;
/// The most runs to spend on fixes that keep the architecture, and again on those that don't. The final verification has
/// no limit.
const RUNS_MAX: u32 = 2_000;
/// The number of runs that one load run counts as, and that listing the further edits of a candidate does.
const LOAD_RUN_WEIGHT: u32 = 100;
/// The most combinations of choices to undo for one load run.
const LOAD_COMBINATIONS_MAX: usize = 15;
const LISTING_WEIGHT: u32 = 50;
/// The number of fixes of either kind to compare, if each breaks something else.
const ALTERNATIVES_MAX: usize = 3;
/// The number of fixes of either kind that may turn out to break a requirement.
const REJECTIONS_MAX: usize = 8;

/// How far the fix for one goal goes in order to keep another. It names each goal that it breaks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum GoalPriority {
    /// An edit that breaks the goal isn't a fix.
    Required,
    /// It changes the architecture if it has to.
    Essential,
    /// It makes a larger edit within the architecture.
    Preferred,
    /// It gives the goal up.
    TradeOff,
}

/// A design file that can be opened again after an edit.
pub trait EditableDesign: Sized {
    /// Returns the design as its author wrote it.
    fn drawing(&self) -> &DesignDrawing;
    fn graph(&self) -> &DesignGraph;
    /// Returns the edits that have led to this design, to which more can be added.
    fn edits(&self) -> DrawingEdits;
    /// Opens the file again after these edits. Returns `None` if the result is invalid, or if the file can't express it.
    fn edited(&self, edits: &DrawingEdits) -> Option<Self>;

    /// Returns the design that the author gets by following the edits as they are worded.
    fn into_worded(self) -> Option<Self> {
        match self.edits().in_authors_lists() {
            Some(worded) => self.edited(&worded),
            None => Some(self),
        }
    }
}

/// A graph keeps no edits, so it can have a cause but no fix.
impl EditableDesign for DesignGraph {
    fn drawing(&self) -> &DesignDrawing {
        &self.drawing
    }

    fn graph(&self) -> &DesignGraph {
        self
    }

    fn edits(&self) -> DrawingEdits {
        DrawingEdits::new(&self.drawing)
    }

    fn edited(&self, edits: &DrawingEdits) -> Option<Self> {
        edits.drawing().read().ok()
    }
}

/// A design file with numbered goals, which are its claims and any requirements.
pub trait FixableDesign: EditableDesign {
    fn goal_count(&self) -> usize;
    fn claim(&self, goal: usize) -> Option<&SystemClaim>;
    fn check_goal(
        &self,
        goal: usize,
        effort: CheckEffort,
        progress: &mut dyn FnMut(),
    ) -> CheckResult;

    /// Checks a goal for a reader. A full check also looks for the cause of a counterexample, or of a failed load run.
    fn check_and_explain(
        &self,
        goal: usize,
        effort: &CheckEffort,
        progress: &mut dyn FnMut(),
    ) -> CheckResult {
        let mut result = self.check_goal(goal, effort.clone(), progress);
        let harm = self.claim(goal).map(|it| DesignHarm::of(it.guarantee));
        if let CheckEffort::Full { .. } = effort {
            let check = &mut |it: &Self, effort| Some(it.check_goal(goal, effort, &mut || {}));
            if let Some(harm) = harm.filter(|_| result.account.violation.is_some()) {
                result.account.cause = name_cause_of_run(self, &result, harm, check);
            } else if result.refuting_run == Some(RefutingRun::Load) {
                let is_suspect = |it: &DesignChoice, _| it.may_fail_load(self.claim(goal));
                result.account.cause = name_cause_among(self, &result, &is_suspect, check);
            }
        }
        result
    }

    fn priority(&self, _goal: usize) -> GoalPriority {
        GoalPriority::Essential
    }

    /// Returns whether a goal passes a check without random runs.
    fn seems_met(&self, goal: usize, progress: &mut dyn FnMut()) -> bool {
        let result = self.check_goal(goal, CheckEffort::WithoutRandomRuns, progress);
        result.status == Holds
    }
}

pub struct DesignFix<D> {
    /// The author's design after the fix. Its edits are the instructions.
    pub design: D,
    /// The number of runs that the edited design passed.
    pub runs: u32,
    /// The goals that held before the edit, and fail after it. None of them is required.
    pub broken: Vec<usize>,
}

/// Returns a fix for a goal that fails. `hints` has further settings to try on the main store, each set as a whole.
pub fn find_fix<D: FixableDesign>(
    design: &D,
    goal: usize,
    hints: &[WrittenSettings],
    effort: &CheckEffort,
    progress: &mut dyn FnMut(),
) -> Option<DesignFix<D>> {
    search_fix(design, goal, hints, effort, effort, progress)
}

/// Fixes several goals with one design, because separate fixes can contradict each other. It also returns the goals
/// whose fixes would break a claim, which it leaves out.
pub fn find_shared_fix<D: FixableDesign>(
    design: &D,
    failed: &[usize],
    hints: &[WrittenSettings],
    effort: &CheckEffort,
    progress: &mut dyn FnMut(usize),
) -> (Option<D>, Vec<usize>) {
    let mut build = |for_requirements: &CheckEffort| {
        let (mut fixed, mut costly) = (None::<D>, Vec::new());
        for &goal in failed {
            let (base, count) = (fixed.as_ref().unwrap_or(design), &mut || progress(goal));
            match search_fix(base, goal, hints, effort, for_requirements, count) {
                Some(fix) if fix.broken.is_empty() => fixed = Some(fix.design),
                Some(_) => costly.push(goal),
                None => {}
            }
        }
        (fixed.map(restore_unused_boxes), costly)
    };
    // Only the last design is shown, so the others need no random runs, unless it turns out to break a requirement.
    let (fixed, costly) = build(&CheckEffort::WithoutRandomRuns);
    let holds = |it: &D, goal| it.check_goal(goal, effort.clone(), &mut || {}).status == Holds;
    let breaks_requirement = fixed.as_ref().is_some_and(|fixed| {
        let others = (0..design.goal_count()).filter(|it| !failed.contains(it));
        let mut required = others.filter(|&it| design.priority(it) == GoalPriority::Required);
        required.any(|it| !holds(fixed, it) && holds(design, it))
    });
    match breaks_requirement {
        true => build(effort),
        false => (fixed, costly),
    }
}

/// Takes back the edits of any cache that a later edit has taken off the requests' paths.
fn restore_unused_boxes<D: EditableDesign>(fixed: D) -> D {
    let (graph, mut edits) = (fixed.graph(), fixed.edits());
    for (position, drawn) in fixed.drawing().boxes.iter().enumerate() {
        let index = graph.find_box(&drawn.id);
        if index.is_some_and(|it| graph.boxes[it].as_cache().is_some() && !graph.is_reached(it)) {
            edits.restore_box(position);
        }
    }
    let restored = (edits.drawing() != fixed.drawing()).then(|| fixed.edited(&edits));
    restored.flatten().unwrap_or(fixed)
}

fn search_fix<D: FixableDesign>(
    design: &D,
    goal: usize,
    hints: &[WrittenSettings],
    effort: &CheckEffort,
    for_requirements: &CheckEffort,
    progress: &mut dyn FnMut(),
) -> Option<DesignFix<D>> {
    let &CheckEffort::Full { runs, seed } = effort else {
        return None;
    };
    let first = design.check_goal(goal, effort.clone(), progress);
    if first.status != Fails {
        return None;
    }
    let mut required = Vec::from_iter(0..design.goal_count());
    required.retain(|&it| it != goal && design.priority(it) == GoalPriority::Required);
    let mut search = FixSearch {
        original: design,
        goal,
        hints,
        progress,
        // The usual seeds matter too, because the user will check the edited file with them.
        verification: [seed + 1, seed].map(|seed| CheckEffort::Full { runs, seed }),
        for_requirements,
        queue: Vec::new(),
        listings: 0,
        known: vec![design.drawing().clone()],
        budgets: Default::default(),
        required,
    };
    search.queue_edits(design, goal, first, 0, 1);
    search.find_smallest()
}

/// Undoes every combination of the choices that can fail a load run, and returns each design with the size of its edits.
///
/// A load run fails until its last shortage is gone, so it can't select one edit at a time, as a counterexample does.
fn undo_load_choices<D: EditableDesign>(design: &D, claim: Option<&SystemClaim>) -> Vec<(u32, D)> {
    let mut designs = Vec::<(u32, D)>::new();
    for choice in design_choices().iter().filter(|it| it.may_fail_load(claim)) {
        let bases = [(0, design)]
            .into_iter()
            .chain(designs.iter().map(|it| (it.0, &it.1)));
        let undone = Vec::from_iter(bases.flat_map(|(size, base)| {
            let boxes = 0..base.graph().boxes.len();
            boxes.filter_map(move |it| Some((size + edits::SETTING_SIZE, choice.undone(base, it)?)))
        }));
        designs.extend(
            undone
                .into_iter()
                .take(LOAD_COMBINATIONS_MAX.saturating_sub(designs.len())),
        );
    }
    designs
}

/// An edited design that may be a fix.
struct FixCandidate<D> {
    design: D,
    has_other_architecture: bool,
    size: u32,
    edit_count: usize,
    /// The number of the list of edits that it comes from, and the parts that its last edit adds.
    listing: usize,
    added_parts: Vec<&'static PartSpec>,
    /// The counterexample that its last edit has to get past, that run's goal, and the number of runs that it took to find it.
    refuted_goal: usize,
    refuting: RefutingRun,
    runs_to_refute: u32,
    /// The other goals that it breaks, once it has passed a provisional check.
    broken: Option<Vec<usize>>,
}

/// What the search has spent on the fixes that keep the architecture, or on those that don't.
#[derive(Default)]
struct FixBudget {
    runs: u32,
    /// The number of candidates in the queue that seem to work, but break another goal.
    alternatives: usize,
    /// The number of candidates that worked, but broke a requirement.
    rejections: usize,
}

struct FixSearch<'a, D> {
    original: &'a D,
    goal: usize,
    hints: &'a [WrittenSettings],
    progress: &'a mut dyn FnMut(),
    verification: [CheckEffort; 2],
    /// The effort of the last check of the other requirements.
    for_requirements: &'a CheckEffort,
    /// The candidates in the order of their arrival.
    queue: Vec<FixCandidate<D>>,
    listings: usize,
    /// The drawings that have had a provisional check.
    known: Vec<DesignDrawing>,
    budgets: [FixBudget; 2],
    /// The other goals that a fix has to keep, starting with the one that was broken last.
    required: Vec<usize>,
}

impl<D: FixableDesign> FixSearch<'_, D> {
    /// Only a candidate that no other can beat gets the full checks, because they take the most time by far.
    fn find_smallest(mut self) -> Option<DesignFix<D>> {
        while let Some(mut candidate) = self.take_best().filter(|_| !is_canceled()) {
            let budget = &mut self.budgets[usize::from(candidate.has_other_architecture)];
            if let Some(broken) = candidate.broken.take() {
                budget.alternatives -= 1;
                let Some(worded) = candidate.design.into_worded() else {
                    continue;
                };
                candidate.design = worded;
                if let Some(runs) = self.verify(&candidate) {
                    return Some(DesignFix {
                        design: candidate.design,
                        runs,
                        broken,
                    });
                }
            } else if budget.runs < RUNS_MAX
                && budget.alternatives < ALTERNATIVES_MAX
                && budget.rejections < REJECTIONS_MAX
            {
                self.screen(candidate);
            }
        }
        None
    }

    /// Makes the quick checks of a candidate, and queues it again for its verification if it passes them.
    fn screen(&mut self, mut candidate: FixCandidate<D>) {
        let replay = CheckEffort::Replay(candidate.refuting.clone());
        if self.known.contains(candidate.design.drawing())
            || self
                .check(&candidate, candidate.refuted_goal, replay)
                .status
                == Fails
        {
            return;
        }
        self.known.push(candidate.design.drawing().clone());
        let result = self.check(&candidate, self.goal, CheckEffort::WithoutRandomRuns);
        if result.status != Holds {
            return self.queue_further_edits(&candidate, self.goal, result);
        }
        if !self.keeps_requirements(&candidate, &CheckEffort::WithoutRandomRuns) {
            return;
        }
        let mut meets = |design: &D, goal| design.seems_met(goal, self.progress);
        let mut broken = Vec::from_iter(0..self.original.goal_count());
        broken.retain(|&it| {
            it != self.goal
                && !self.required.contains(&it)
                && !meets(&candidate.design, it)
                && meets(self.original, it)
        });
        candidate.broken = Some(broken);
        self.budgets[usize::from(candidate.has_other_architecture)].alternatives += 1;
        self.queue.push(candidate);
    }

    /// Returns the number of runs that a candidate has passed, unless it fails.
    fn verify(&mut self, candidate: &FixCandidate<D>) -> Option<u32> {
        let mut runs = 0;
        for effort in self.verification.clone() {
            let result = self.check(candidate, self.goal, effort);
            if result.status != Holds {
                self.queue_further_edits(candidate, self.goal, result);
                return None;
            }
            runs = result.runs;
        }
        self.keeps_requirements(candidate, self.for_requirements)
            .then_some(runs)
    }

    /// If a candidate breaks a requirement, this also queues the edits that may repair that.
    fn keeps_requirements(&mut self, candidate: &FixCandidate<D>, effort: &CheckEffort) -> bool {
        for position in 0..self.required.len() {
            let goal = self.required[position];
            let mut check = |design: &D| design.check_goal(goal, effort.clone(), self.progress);
            let result = check(&candidate.design);
            if result.status != Holds && check(self.original).status == Holds {
                self.required[..=position].rotate_right(1);
                self.budgets[usize::from(candidate.has_other_architecture)].rejections += 1;
                self.queue_further_edits(candidate, goal, result);
                return false;
            }
        }
        true
    }

    fn check(
        &mut self,
        candidate: &FixCandidate<D>,
        goal: usize,
        effort: CheckEffort,
    ) -> CheckResult {
        let result = candidate.design.check_goal(goal, effort, self.progress);
        self.budgets[usize::from(candidate.has_other_architecture)].runs += result.runs.max(1)
            + LOAD_RUN_WEIGHT * u32::from(result.refuting_run == Some(RefutingRun::Load));
        result
    }

    fn queue_further_edits(&mut self, failed: &FixCandidate<D>, goal: usize, result: CheckResult) {
        let has_alternative = self.budgets.iter().any(|it| it.alternatives > 0);
        if failed.edit_count < EDITS_MAX && !has_alternative {
            self.budgets[usize::from(failed.has_other_architecture)].runs += LISTING_WEIGHT;
            // Many parts need replication, and would all get past a counterexample only because they bring it along.
            let own = &failed.added_parts;
            self.queue.retain(|it| {
                let is_superset = it.added_parts.len() > own.len()
                    && own.iter().all(|part| it.added_parts.contains(part));
                own.is_empty() || it.listing != failed.listing || !is_superset
            });
            self.queue_edits(
                &failed.design,
                goal,
                result,
                failed.size,
                failed.edit_count + 1,
            );
        }
    }

    fn queue_edits(
        &mut self,
        base: &D,
        goal: usize,
        result: CheckResult,
        size: u32,
        edit_count: usize,
    ) {
        let Some(refuting) = result.refuting_run else {
            return;
        };
        let (claim, is_about_load) = (self.original.claim(goal), refuting == RefutingRun::Load);
        self.listings += 1;
        let mut drawings = edits::candidates(
            &base.edits(),
            base.graph(),
            claim,
            self.hints,
            is_about_load,
        );
        if is_about_load {
            for (size, undone) in undo_load_choices(base, claim) {
                drawings.push((size, undone.edits()));
                let resized =
                    edits::candidates(&undone.edits(), undone.graph(), claim, self.hints, true);
                drawings.extend(resized.into_iter().map(|it| (size + it.0, it.1)));
            }
        }
        for (added, edited) in drawings {
            if let Some(design) = base.edited(&edited) {
                let [old, new] = [self.original, &design].map(|it| architectures(it.graph()));
                self.queue.push(FixCandidate {
                    has_other_architecture: old != new,
                    design,
                    size: size + added,
                    edit_count,
                    listing: self.listings,
                    added_parts: edits::added_parts(base.drawing(), edited.drawing()),
                    refuted_goal: goal,
                    refuting: refuting.clone(),
                    runs_to_refute: result.runs,
                    broken: None,
                });
            }
        }
    }

    fn take_best(&mut self) -> Option<FixCandidate<D>> {
        let ranks = self.queue.iter().map(|it| {
            let count_broken = |priority| {
                let broken = it.broken.iter().flatten();
                broken
                    .filter(|&&it| self.original.priority(it) == priority)
                    .count()
            };
            // A design with many flaws has too many small edits to try, so the search then follows the one that got furthest.
            let is_hurried =
                self.budgets[usize::from(it.has_other_architecture)].runs > RUNS_MAX / 2;
            let lead = match it.broken {
                Some(_) if is_hurried => u32::MAX,
                _ => it.runs_to_refute * u32::from(is_hurried),
            };
            (
                count_broken(GoalPriority::Essential),
                it.has_other_architecture,
                count_broken(GoalPriority::Preferred),
                Reverse(lead),
                it.size,
                it.broken.is_none(),
            )
        });
        let (_, best) = ranks.zip(0..).min()?;
        Some(self.queue.remove(best))
    }
}

/// Returns how each store replicates its data, within a region and between regions.
fn architectures(graph: &DesignGraph) -> Vec<(&'static str, &'static str)> {
    let stores = graph.boxes.iter().filter_map(|it| it.as_store());
    Vec::from_iter(stores.map(|it| (it.architecture.word(), it.layout.word())))
}
