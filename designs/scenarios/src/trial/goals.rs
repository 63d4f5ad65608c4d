//! Presents a design file, its claims and its requirements to the judge and to the search for fixes.

use std::collections::{BTreeMap, BTreeSet};

use kvorum_design::internal::{
    DesignDrawing, DesignGraph, SystemClaim, WrittenSettings, to_settings,
};
use kvorum_design_check::internal::{
    CheckContext, CheckEffort, CheckResult, DesignFix, DrawingEdits, EditableDesign, FaultClass,
    FixableDesign, GoalPriority, SettingEdit, check, find_fix, find_shared_fix, join_with_and,
};
use kvorum_estimator::Catalog;

use super::{ClaimFinding, ClaimStatus, SearchProgress, VerifiedCure, cure_edits};
use crate::design::Design;
use crate::internal::methods::*;
use crate::requirements::{RequirementCheck, reference_design, scenario_twists};
use crate::scenario::Scenario;

#[derive(Clone, Debug)]
pub enum DesignGoal<'a> {
    Claimed(SystemClaim),
    /// A requirement of a store, which the design doesn't claim.
    Unclaimed(SystemClaim, GoalPriority),
    Required(&'a RequirementCheck),
}

impl DesignGoal<'_> {
    pub(crate) fn is_required(&self) -> bool {
        matches!(self, Self::Required(_))
    }

    pub(crate) fn name(&self) -> &str {
        match self {
            Self::Claimed(claim) | Self::Unclaimed(claim, _) => &claim.text,
            Self::Required(check) => check.name(),
        }
    }
}

/// Returns what a scenario adds to every check.
pub fn scenario_context(scenario: &Scenario) -> CheckContext<'_> {
    let mut context = CheckContext {
        faults: &scenario.faults,
        data: Some(&scenario.data),
        forbids_expiry: scenario.settings.iter().all(|it| it != "ttl"),
        ..CheckContext::default()
    };
    let waived = scenario.requirements.waived.iter();
    let unscripted = waived.filter(|it| scenario.fault(it).is_none());
    context.rules.waived = unscripted
        .flat_map(|it| FaultClass::all_named(it))
        .collect();
    context
}

/// Counts the runs for one claim, and reports each.
pub fn count_runs<'a>(
    claim: &'a str,
    curing: bool,
    progress: &'a mut dyn FnMut(SearchProgress),
) -> impl FnMut() + 'a {
    let mut runs = 0;
    move || {
        runs += 1;
        progress(SearchProgress {
            claim: claim.to_owned(),
            curing,
            runs,
        });
    }
}

#[derive(Clone)]
pub struct DesignUnderTest<'a> {
    /// The answer to a scenario, if the file names one.
    pub design: Option<Design>,
    /// The drawing as it is written, with the edits of any fix.
    pub written: DrawingEdits,
    pub graph: DesignGraph,
    pub goals: &'a [DesignGoal<'a>],
    pub catalog: Option<&'a Catalog>,
    /// The effort of its tests. Only a full search looks for fixes.
    pub effort: CheckEffort,
    /// Opens the file again with an edited drawing.
    pub reopen: for<'b> fn(&DesignUnderTest<'b>, &DrawingEdits) -> Option<DesignUnderTest<'b>>,
}

impl<'a> DesignUnderTest<'a> {
    pub(crate) fn new(design: &Design, goals: &'a [DesignGoal<'a>]) -> Result<Self, String> {
        let graph = design
            .to_graph(Catalog::built_in())
            .map_err(|error| format!("The whole design can't run: {error}."))?;
        Ok(Self {
            design: Some(design.clone()),
            written: DrawingEdits::new(design.written_drawing().unwrap_or(&graph.drawing)),
            graph,
            goals,
            catalog: design.has_machines.then(Catalog::built_in),
            effort: CheckEffort::default(),
            reopen: reopen_graph_file,
        })
    }

    pub(crate) fn test(
        &self,
        goal: usize,
        progress: &mut dyn FnMut(SearchProgress),
    ) -> CheckResult {
        let count = &mut count_runs(self.goals[goal].name(), false, progress);
        self.check_and_explain(goal, &self.effort, count)
    }

    pub fn test_and_fix(
        &self,
        goal: usize,
        progress: &mut dyn FnMut(SearchProgress),
    ) -> ClaimFinding {
        let mut result = self.test(goal, progress);
        if result.status == ClaimStatus::Fell {
            result.fix = self.find_cures(&[goal], progress).remove(&goal);
        }
        result.into()
    }

    /// Returns the fix of each failed goal that has one, in the keys of the design's file.
    pub(super) fn find_cures(
        &self,
        failed: &[usize],
        progress: &mut dyn FnMut(SearchProgress),
    ) -> BTreeMap<usize, VerifiedCure> {
        let in_older_keys = self
            .design
            .as_ref()
            .and_then(|it| it.older.find_cures(self, failed, progress));
        in_older_keys.unwrap_or_else(|| self.fix_together(failed, progress))
    }

    /// All of the fixes offer the same edits.
    fn fix_together(
        &self,
        failed: &[usize],
        progress: &mut dyn FnMut(SearchProgress),
    ) -> BTreeMap<usize, VerifiedCure> {
        let mut cures = BTreeMap::new();
        if let &[goal] = failed {
            cures.extend(self.fix(goal, progress).map(|it| (goal, it)));
            return cures;
        }
        if failed.is_empty() {
            return cures;
        }
        let sizes = self.reference_sizes();
        let (mut runs, effort) = (vec![0; self.goals.len()], self.effort.clone());
        let (fixed, costly) = find_shared_fix(self, failed, &sizes, &effort, &mut |goal| {
            runs[goal] += 1;
            progress(SearchProgress {
                claim: self.goals[goal].name().to_owned(),
                curing: true,
                runs: runs[goal],
            });
        });
        let mut cured = Vec::new();
        if let Some(fixed) = &fixed {
            for &goal in failed {
                let result = fixed.check_goal(
                    goal,
                    effort.clone(),
                    &mut count_runs(self.goals[goal].name(), true, progress),
                );
                cured.extend((result.status == ClaimStatus::Held).then_some((goal, result.runs)));
            }
            let (before, after, edits) = (self.drawing(), fixed.drawing(), &fixed.written);
            for &(goal, runs) in &cured {
                let text = match (cured[0].0, cured.len() - 1) {
                    (first, _) if first != goal => format!(
                        "The fix for \"{}\" fixes this too.",
                        self.goals[first].name()
                    ),
                    (_, 0) => format!("The claim holds if you {edits}."),
                    (_, more) => format!("This claim and {more} more hold if you {edits}."),
                };
                let cure = VerifiedCure {
                    text,
                    changes: cure_edits(before, after),
                    breaks: None,
                    runs,
                };
                cures.insert(goal, cure);
            }
        }
        // A fix that breaks something else is still described, but only one set of edits is offered.
        let mut has_edits = !cured.is_empty();
        let mut base = fixed.unwrap_or_else(|| self.clone());
        base.written = DrawingEdits::new(base.drawing());
        for goal in costly
            .into_iter()
            .filter(|goal| cured.iter().all(|it| it.0 != *goal))
        {
            if let Some(mut cure) = base.fix(goal, progress) {
                cure.changes.retain(|_| !has_edits);
                has_edits |= !cure.changes.is_empty();
                if let Some(&(first, _)) = cured.first() {
                    let name = self.goals[first].name();
                    cure.text = format!("Apply the fix for \"{name}\" first. {}", cure.text);
                }
                cures.insert(goal, cure);
            }
        }
        cures
    }

    /// Returns the numbers of nodes in the scenario's model answers, as edits for a design that fails under load.
    fn reference_sizes(&self) -> Vec<WrittenSettings> {
        let Some(scenario) = self.design.as_ref().map(|it| it.scenario) else {
            return Vec::new();
        };
        let texts =
            (0..=scenario_twists(scenario).count()).map(|it| reference_design(scenario, it));
        let designs = texts.filter_map(|it| Design::read_for(scenario, &it).ok());
        let counts = BTreeSet::from_iter(designs.filter_map(|it| Some(it.store()?.nodes)));
        Vec::from_iter(
            counts
                .iter()
                .map(|it| to_settings(&[("nodes", &it.to_string())])),
        )
    }

    fn fix(&self, goal: usize, progress: &mut dyn FnMut(SearchProgress)) -> Option<VerifiedCure> {
        let progress = &mut count_runs(self.goals[goal].name(), true, progress);
        let fix = find_fix(self, goal, &self.reference_sizes(), &self.effort, progress)?;
        let text = format!("The claim holds if you {}.", fix.design.written);
        let changes = cure_edits(self.drawing(), fix.design.drawing());
        Some(describe_cure(self.goals, &fix, text, changes))
    }
}

/// Adds the claims that a fix breaks to its description.
pub(crate) fn describe_cure<D>(
    goals: &[DesignGoal<'_>],
    fix: &DesignFix<D>,
    mut text: String,
    changes: Vec<SettingEdit>,
) -> VerifiedCure {
    let broken = || fix.broken.iter().map(|&it| goals[it].name());
    let names = Vec::from_iter(broken().map(|it| format!("\"{it}\"")));
    if !names.is_empty() {
        let verb = if names.len() == 1 { "fails" } else { "fail" };
        text += &format!(" But then {} {verb}.", join_with_and(&names));
    }
    VerifiedCure {
        text,
        changes,
        breaks: broken().next().map(str::to_owned),
        runs: fix.runs,
    }
}

impl EditableDesign for DesignUnderTest<'_> {
    fn drawing(&self) -> &DesignDrawing {
        self.written.drawing()
    }

    fn graph(&self) -> &DesignGraph {
        &self.graph
    }

    fn edits(&self) -> DrawingEdits {
        self.written.clone()
    }

    fn edited(&self, edits: &DrawingEdits) -> Option<Self> {
        let edited = (self.reopen)(self, edits)?;
        let catalog = self.catalog.unwrap_or(Catalog::built_in());
        kvorum_load_model::internal::validate_graph(&edited.graph, catalog).ok()?;
        Some(edited)
    }
}

pub fn reopen_graph_file<'a>(
    subject: &DesignUnderTest<'a>,
    edits: &DrawingEdits,
) -> Option<DesignUnderTest<'a>> {
    let drawing = edits.drawing();
    let catalog = subject.catalog.unwrap_or(Catalog::built_in());
    let design = match &subject.design {
        Some(design) => Some(design.with_drawing(drawing)?),
        None => None,
    };
    let graph = design
        .as_ref()
        .map_or_else(|| drawing.read(), |it| it.to_graph(catalog));
    Some(DesignUnderTest {
        design,
        written: edits.clone(),
        graph: graph.ok()?,
        effort: subject.effort.clone(),
        ..*subject
    })
}

impl FixableDesign for DesignUnderTest<'_> {
    fn goal_count(&self) -> usize {
        self.goals.len()
    }

    fn claim(&self, goal: usize) -> Option<&SystemClaim> {
        match &self.goals[goal] {
            DesignGoal::Claimed(claim) | DesignGoal::Unclaimed(claim, _) => Some(claim),
            DesignGoal::Required(check) => check.claim(),
        }
    }

    fn priority(&self, goal: usize) -> GoalPriority {
        match self.goals[goal] {
            DesignGoal::Unclaimed(_, priority) => priority,
            DesignGoal::Claimed(_) => GoalPriority::Essential,
            DesignGoal::Required(_) => GoalPriority::Required,
        }
    }

    fn check_goal(
        &self,
        goal: usize,
        effort: CheckEffort,
        progress: &mut dyn FnMut(),
    ) -> CheckResult {
        let design = self.design.as_ref();
        match &self.goals[goal] {
            DesignGoal::Required(required) => required.check(
                design.expect("only a scenario has requirements"),
                effort,
                progress,
            ),
            DesignGoal::Claimed(claim) | DesignGoal::Unclaimed(claim, _) => {
                let mut context = design
                    .map(|it| scenario_context(it.scenario))
                    .unwrap_or_default();
                (context.effort, context.catalog) = (effort, self.catalog);
                let result = check(&self.graph, claim, &context, progress);
                result.unless_doubtful(design.and_then(Design::free_form_untested_reason))
            }
        }
    }
}
