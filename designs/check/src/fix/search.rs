//! Looks for the smallest edits to a design's file with which the most of its failed goals hold.
//!
//! Each round is about one goal. The search ignores when an edit in `choices.toml` is meant to help. An edit is kept if it gets
//! past the current counterexample, and the next counterexample then selects the next edit. Each edit has a size, and the
//! smallest total goes first: a setting, then a part, and only then another architecture. Of equally small fixes, the one that
//! leaves the fewest failures wins, and the next round starts from it.
//!
//! The last design has to pass full checks with new seeds, keep every requirement that held, and make no failure worse. If it
//! doesn't, that run selects the next edit too.

use core::cmp::Reverse;
use std::collections::BTreeMap;

use kvorum_design::{DesignDrawing, DesignGraph, PartSpec, SystemGuarantee};

use super::{DesignFix, EditableDesign, FixableDesign, GoalPriority, counts, edits};
use crate::capacity::LoadStrain;
use crate::choice::design_choices;
use crate::effort::CheckEffort::{self, Replay, WithoutRandomRuns};
use crate::effort::is_canceled;
use crate::finding::ClaimVerdict::{Fails, Holds};
use crate::verdict::{CheckResult, RefutingRun};

/// The most edits in one round.
const EDITS_MAX: usize = 5;
/// The most runs that a round spends on fixes that keep the architecture, and again on those that don't. The final
/// verification has no limit.
const RUNS_MAX: u32 = 2_000;
/// The number of runs that one load run counts as, and that listing the further edits of a candidate does.
const LOAD_RUN_WEIGHT: u32 = 100;
const LISTING_WEIGHT: u32 = 50;
/// The most combinations of choices to undo for one load run.
const LOAD_COMBINATIONS_MAX: usize = 15;
/// The number of fixes of either kind to compare, if each leaves a failure or breaks something else.
const ALTERNATIVES_MAX: usize = 3;
/// The number of fixes of either kind that may turn out to break a requirement.
const REJECTIONS_MAX: usize = 8;

/// Returns one fix for as many of the `failed` goals as it can, because separate fixes can contradict each other.
/// `progress` gets the failed goal that each run is meant to fix.
pub fn find_fix<D: FixableDesign>(
    design: &D,
    failed: &[usize],
    effort: &CheckEffort,
    progress: &mut dyn FnMut(usize),
) -> Option<DesignFix<D>> {
    let &CheckEffort::Full { runs, seed } = effort else {
        return None;
    };
    let failures = Vec::from_iter(failed.iter().filter_map(|&goal| {
        let result = design.check_goal(goal, effort.clone(), &mut || progress(goal));
        (result.status == Fails).then(|| GoalFailure::new(goal, result))
    }));
    let mut required = Vec::from_iter(0..design.goal_count());
    required.retain(|it| !failed.contains(it) && design.priority(*it) == GoalPriority::Required);
    // A budget is the quickest to check.
    required.sort_by_key(|&it| !design.limits_cost(it));
    let mut search = FixSearch {
        original: design,
        failures: &failures,
        progress,
        new_seeds: CheckEffort::Full {
            runs,
            seed: seed + 1,
        },
        usual_seeds: effort,
        required,
        targets: Vec::new(),
        hopeless: Vec::new(),
    };
    search.fix_failures(design, &failures)
}

/// What the search keeps of a check that a design didn't pass.
#[derive(Clone)]
struct GoalFailure {
    goal: usize,
    /// A goal that couldn't be tested has none.
    refuting: Option<RefutingRun>,
    /// The number of runs that it took to find that one.
    runs: u32,
    strain: Option<LoadStrain>,
}

impl GoalFailure {
    fn new(goal: usize, result: CheckResult) -> Self {
        Self {
            goal,
            refuting: result.refuting_run,
            runs: result.runs,
            strain: result.strain,
        }
    }
}

struct FixSearch<'a, D> {
    original: &'a D,
    failures: &'a [GoalFailure],
    progress: &'a mut dyn FnMut(usize),
    new_seeds: CheckEffort,
    /// These matter too, because the user will check the edited file with them.
    usual_seeds: &'a CheckEffort,
    /// The other goals that a fix has to keep, starting with the one that was broken last.
    required: Vec<usize>,
    /// The goal of each round that has led to the current one, and then its own.
    targets: Vec<usize>,
    /// The goals whose round has found nothing.
    hopeless: Vec<usize>,
}

impl<D: FixableDesign> FixSearch<'_, D> {
    /// Fixes the first of a design's `open` failures that has a fix, and then as many of the others as it can.
    fn fix_failures(&mut self, base: &D, open: &[GoalFailure]) -> Option<DesignFix<D>> {
        for failure in open {
            if self.hopeless.contains(&failure.goal) {
                continue;
            }
            self.targets.push(failure.goal);
            let mut round = FixRound {
                search: self,
                base,
                open,
                goal: failure.goal,
                queue: Vec::new(),
                listings: 0,
                known: vec![base.drawing().clone()],
                budgets: Default::default(),
            };
            round.queue_edits(base, failure, 0, 1);
            let fix = round.find_best();
            self.targets.pop();
            if fix.is_some() {
                return fix;
            }
            self.hopeless.push(failure.goal);
        }
        None
    }

    fn check(&mut self, design: &D, goal: usize, effort: CheckEffort) -> CheckResult {
        let target = self.targets.last().copied().unwrap_or(goal);
        design.check_goal(goal, effort, &mut || (self.progress)(target))
    }

    /// Adds the fewest nodes with which every load run passes, or else those of one goal. No nodes make up for a choice that
    /// wastes them, so this also undoes each of those that would take more.
    fn add_nodes(&mut self, design: &D, goal: usize) -> Option<D> {
        let failed = self.failures.iter().map(|it| it.goal);
        let mut all = Vec::from_iter(failed.chain(self.required.iter().copied()));
        all.retain(|&it| !design.limits_cost(it) && !self.hopeless.contains(&it));
        all.sort_by_key(|&it| it != goal);
        let alone = (all.len() > 1 && all[0] == goal).then(|| vec![goal]);
        let mut undone = undo_load_choices(design, false);
        undone.sort_by_key(|it| it.0);
        let variants = Vec::from_iter([design].into_iter().chain(undone.iter().map(|it| &it.1)));
        [all].into_iter().chain(alone).find_map(|mut goals| {
            let run = &mut |sized: &D| {
                let (position, strain) = goals.iter().enumerate().find_map(|(position, &it)| {
                    let result = self.check(sized, it, Replay(RefutingRun::Load));
                    Some((position, result.strain?))
                })?;
                goals[..=position].rotate_right(1);
                Some(strain)
            };
            let fewest = counts::find_node_counts(*variants.last()?, run)?;
            let mut sized = variants
                .iter()
                .filter_map(|&it| counts::with_nodes(it, &fewest));
            sized.find(|it| run(it).is_none())
        })
    }
}

/// An edited design that may be a fix.
struct FixCandidate<D> {
    design: D,
    /// Whether it has yet to get the nodes that its load takes.
    needs_nodes: bool,
    has_other_architecture: bool,
    size: u32,
    edit_count: usize,
    /// The number of the list of edits that it comes from, and the parts that its last edit adds.
    listing: usize,
    added_parts: Vec<&'static PartSpec>,
    /// The failure that its last edit has to get past.
    refuted: GoalFailure,
    /// It has this once it has passed a provisional check.
    standing: Option<FixStanding>,
}

/// What still fails after a fix.
struct FixStanding {
    left: Vec<GoalFailure>,
    /// The goals that held before.
    broken: Vec<usize>,
}

/// What a round has spent on the fixes that keep the architecture, or on those that don't.
#[derive(Default)]
struct FixBudget {
    runs: u32,
    /// The number of candidates in the queue that seem to work.
    alternatives: usize,
    /// The number of candidates that worked, but broke a requirement or made a failure worse.
    rejections: usize,
}

/// The search for the edits that fix one goal.
struct FixRound<'r, 'a, D> {
    search: &'r mut FixSearch<'a, D>,
    /// The design after the earlier rounds, and its failures.
    base: &'r D,
    open: &'r [GoalFailure],
    goal: usize,
    /// The candidates in the order of their arrival.
    queue: Vec<FixCandidate<D>>,
    listings: usize,
    /// The drawings that have had a provisional check.
    known: Vec<DesignDrawing>,
    budgets: [FixBudget; 2],
}

impl<D: FixableDesign> FixRound<'_, '_, D> {
    /// Only a design that no further edit improves gets the full checks, because they take the most time by far.
    fn find_best(mut self) -> Option<DesignFix<D>> {
        while let Some(mut candidate) = self.take_best().filter(|_| !is_canceled()) {
            let budget = self.budget(&candidate);
            if let Some(standing) = candidate.standing.take() {
                budget.alternatives -= 1;
                let Some(worded) = restore_unused_boxes(candidate.design).into_worded() else {
                    continue;
                };
                candidate.design = worded;
                let further = self.search.fix_failures(&candidate.design, &standing.left);
                if let Some(fix) = further.or_else(|| self.verify(candidate, standing)) {
                    return Some(fix);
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

    fn budget(&mut self, candidate: &FixCandidate<D>) -> &mut FixBudget {
        &mut self.budgets[usize::from(candidate.has_other_architecture)]
    }

    /// Makes the quick checks of a candidate, and queues it again if it passes them.
    fn screen(&mut self, mut candidate: FixCandidate<D>) -> Option<()> {
        let (refuted, refuting) = (candidate.refuted.goal, candidate.refuted.refuting.clone()?);
        if candidate.needs_nodes {
            self.budget(&candidate).runs += LOAD_RUN_WEIGHT;
            candidate.design = self.search.add_nodes(&candidate.design, refuted)?;
        }
        if self.known.contains(candidate.design.drawing())
            || self.check(&candidate, refuted, Replay(refuting)).status == Fails
        {
            return None;
        }
        self.known.push(candidate.design.drawing().clone());
        let result = self.check(&candidate, self.goal, WithoutRandomRuns);
        if result.status != Holds {
            self.queue_further_edits(&candidate, &GoalFailure::new(self.goal, result));
            return None;
        }
        let left = self.find_failures_left(&candidate)?;
        let mut rivals = self.queue.iter().filter_map(|it| it.standing.as_ref());
        if rivals.any(|it| it.broken.is_empty() && it.left.len() <= left.len()) {
            return None;
        }
        self.keep_requirements(&candidate, &WithoutRandomRuns)?;
        let (original, search) = (self.search.original, &mut *self.search);
        let mut broken = Vec::from_iter(0..original.goal_count());
        broken.retain(|&goal| {
            original.priority(goal) != GoalPriority::Required
                && search.failures.iter().all(|it| it.goal != goal)
                && search
                    .check(&candidate.design, goal, WithoutRandomRuns)
                    .status
                    != Holds
                && search.check(original, goal, WithoutRandomRuns).status == Holds
        });
        self.queue_alternative(candidate, FixStanding { left, broken });
        Some(())
    }

    fn queue_alternative(&mut self, mut candidate: FixCandidate<D>, standing: FixStanding) {
        self.budget(&candidate).alternatives += 1;
        candidate.standing = Some(standing);
        self.queue.push(candidate);
    }

    /// Returns the failures that a candidate leaves, unless it makes one worse or undoes an earlier round's fix.
    fn find_failures_left(&mut self, candidate: &FixCandidate<D>) -> Option<Vec<GoalFailure>> {
        let (mut left, design, own) = (Vec::new(), &candidate.design, self.goal);
        for first in self.search.failures.iter().filter(|it| it.goal != own) {
            let (goal, open) = (
                first.goal,
                self.open.iter().find(|it| it.goal == first.goal),
            );
            let replay = open.unwrap_or(first).refuting.clone().map(Replay);
            let replayed = replay.map(|it| self.search.check(design, goal, it));
            let result = (replayed.filter(|it| it.status == Fails))
                .unwrap_or_else(|| self.search.check(design, goal, WithoutRandomRuns));
            if result.status == Holds {
                continue;
            }
            let failure = GoalFailure::new(goal, result);
            let strains = failure.strain.as_ref().zip(first.strain.as_ref());
            let is_worse = strains.is_some_and(|(now, before)| match design.limits_cost(goal) {
                true => now.costs_more_than(before),
                false => now.is_worse_than(before, design.claim(goal)),
            });
            if open.is_none() || is_worse {
                return self.reject(candidate, &failure);
            }
            left.push(failure);
        }
        Some(left)
    }

    /// Gives a candidate its full checks. If one of them finds a failure that is still open, it is queued again with that.
    fn verify(
        &mut self,
        candidate: FixCandidate<D>,
        mut standing: FixStanding,
    ) -> Option<DesignFix<D>> {
        let mut goals = Vec::from_iter(self.search.failures.iter().map(|it| it.goal));
        goals.retain(|&goal| standing.left.iter().all(|it| it.goal != goal));
        let (new_seeds, usual_seeds) = (self.search.new_seeds.clone(), self.search.usual_seeds);
        let targets = self.search.targets.clone();
        let checks = targets.into_iter().map(|it| (it, &new_seeds));
        let mut runs = BTreeMap::new();
        for (goal, effort) in checks.chain(goals.into_iter().map(|it| (it, usual_seeds))) {
            let result = self.check(&candidate, goal, effort.clone());
            if result.status == Holds {
                runs.insert(goal, result.runs);
                continue;
            }
            let failure = GoalFailure::new(goal, result);
            if goal != self.goal && self.open.iter().any(|it| it.goal == goal) {
                standing.left.push(failure);
                self.queue_alternative(candidate, standing);
            } else {
                self.queue_further_edits(&candidate, &failure);
            }
            return None;
        }
        self.keep_requirements(&candidate, usual_seeds)?;
        Some(DesignFix {
            design: candidate.design,
            runs,
            broken: standing.broken,
        })
    }

    /// Returns `None` if a candidate breaks a requirement.
    fn keep_requirements(
        &mut self,
        candidate: &FixCandidate<D>,
        effort: &CheckEffort,
    ) -> Option<()> {
        for position in 0..self.search.required.len() {
            let search = &mut *self.search;
            let goal = search.required[position];
            let result = search.check(&candidate.design, goal, effort.clone());
            if result.status != Holds
                && search.check(search.original, goal, effort.clone()).status == Holds
            {
                search.required[..=position].rotate_right(1);
                return self.reject(candidate, &GoalFailure::new(goal, result));
            }
        }
        Some(())
    }

    /// Queues the edits that may repair what a candidate has done to another goal. No edit makes up for too high a cost.
    fn reject<T>(&mut self, candidate: &FixCandidate<D>, failure: &GoalFailure) -> Option<T> {
        self.budget(candidate).rejections += 1;
        if !self.base.limits_cost(failure.goal) {
            self.queue_further_edits(candidate, failure);
        }
        None
    }

    fn check(
        &mut self,
        candidate: &FixCandidate<D>,
        goal: usize,
        effort: CheckEffort,
    ) -> CheckResult {
        let result = self.search.check(&candidate.design, goal, effort);
        self.budget(candidate).runs += result.runs.max(1)
            + LOAD_RUN_WEIGHT * u32::from(result.refuting_run == Some(RefutingRun::Load));
        result
    }

    fn queue_further_edits(&mut self, failed: &FixCandidate<D>, failure: &GoalFailure) {
        let has_alternative = self.budgets.iter().any(|it| it.alternatives > 0);
        if failed.edit_count < EDITS_MAX && !has_alternative {
            self.budget(failed).runs += LISTING_WEIGHT;
            // Many parts need replication, and would all get past a counterexample only because they bring it along.
            let own = &failed.added_parts;
            self.queue.retain(|it| {
                let is_superset = it.added_parts.len() > own.len()
                    && own.iter().all(|part| it.added_parts.contains(part));
                own.is_empty() || it.listing != failed.listing || !is_superset
            });
            self.queue_edits(&failed.design, failure, failed.size, failed.edit_count + 1);
        }
    }

    fn queue_edits(&mut self, base: &D, failure: &GoalFailure, size: u32, edit_count: usize) {
        let (claim, mut drawings) = (base.claim(failure.goal), Vec::new());
        match &failure.refuting {
            None => return,
            Some(RefutingRun::Load) => {
                drawings.push((edits::NODES_SIZE, base.edits(), true));
                if base.limits_cost(failure.goal) {
                    drawings[0].1 = counts::with_fewest_nodes(base);
                }
                for (size, undone) in undo_load_choices(base, true) {
                    drawings.push((size, undone.edits(), false));
                    drawings.push((size + edits::NODES_SIZE, undone.edits(), true));
                }
                let others = edits::candidates_for_load(&base.edits(), base.graph(), claim);
                drawings.extend(others.into_iter().map(|it| (it.0, it.1, false)));
            }
            Some(_) => {
                let all = edits::candidates(&base.edits(), base.graph(), claim, retention(base));
                drawings.extend(all.into_iter().map(|it| (it.0, it.1, false)));
            }
        }
        self.listings += 1;
        for (added, edited, needs_nodes) in drawings {
            if let Some(design) = base.edited(&edited) {
                let [old, new] = [self.base, &design].map(|it| architectures(it.graph()));
                self.queue.push(FixCandidate {
                    has_other_architecture: old != new,
                    design,
                    needs_nodes,
                    size: size + added,
                    edit_count,
                    listing: self.listings,
                    added_parts: edits::added_parts(base.drawing(), edited.drawing()),
                    refuted: failure.clone(),
                    standing: None,
                });
            }
        }
    }

    fn take_best(&mut self) -> Option<FixCandidate<D>> {
        let alternatives = self.queue.iter().filter(|it| it.standing.is_some());
        let smallest = alternatives.map(|it| it.size).min();
        let ranks = self.queue.iter().map(|it| {
            let count_broken = |priority| {
                let broken = it.standing.iter().flat_map(|it| &it.broken);
                broken
                    .filter(|&&it| self.base.priority(it) == priority)
                    .count()
            };
            // A design with many flaws has too many small edits to try, so the search then follows the one that got furthest.
            let is_hurried =
                self.budgets[usize::from(it.has_other_architecture)].runs > RUNS_MAX / 2;
            let (left, lead) = match &it.standing {
                Some(standing) => (standing.left.len(), u32::MAX),
                None if smallest.is_some_and(|size| is_hurried || it.size > size) => {
                    (usize::MAX, it.refuted.runs)
                }
                None => (0, it.refuted.runs),
            };
            (
                count_broken(GoalPriority::Essential),
                it.has_other_architecture,
                count_broken(GoalPriority::Preferred),
                left,
                Reverse(lead * u32::from(is_hurried)),
                it.size,
                it.standing.is_none(),
            )
        });
        let (_, best) = ranks.zip(0..).min()?;
        Some(self.queue.remove(best))
    }
}

/// Returns the longest time for which a goal says that values are kept, in seconds, if that has an end.
fn retention<D: FixableDesign>(design: &D) -> Option<f64> {
    let times = (0..design.goal_count()).filter_map(|it| match design.claim(it)?.guarantee {
        SystemGuarantee::Retained(seconds) => Some(seconds),
        _ => None,
    });
    times.reduce(f64::max).filter(|it| it.is_finite())
}

/// Undoes every combination of the choices that can fail a load run, and returns each design with the size of its edits.
///
/// A load run fails until its last shortage is gone, so it can't select one edit at a time, as a counterexample does.
fn undo_load_choices<D: EditableDesign>(design: &D, is_outage: bool) -> Vec<(u32, D)> {
    let mut designs = Vec::<(u32, D)>::new();
    for choice in design_choices()
        .iter()
        .filter(|it| it.may_fail_load(is_outage))
    {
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

/// Returns how each store replicates its data, within a region and between regions.
fn architectures(graph: &DesignGraph) -> Vec<(&'static str, &'static str)> {
    let stores = graph.boxes.iter().filter_map(|it| it.as_store());
    Vec::from_iter(stores.map(|it| (it.architecture.word(), it.layout.word())))
}
