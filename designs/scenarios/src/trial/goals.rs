//! Presents a design file, its claims and its requirements to the judge and to the search for fixes.

use std::collections::BTreeMap;

use kvorum_design::{DesignDrawing, DesignGraph, SystemClaim, capitalize};
use kvorum_design_check::{
    CheckContext, CheckEffort, CheckResult, DesignFix, DrawingEdits, EditableDesign, FaultClass,
    FixableDesign, GoalPriority, check, find_fix, join_with_and,
};
use kvorum_estimator::Catalog;

use super::{ClaimVerdict, SearchProgress, VerifiedCure, cure_edits};
use crate::design::Design;
use crate::requirements::{RequirementCheck, RequirementTest};
use crate::scenario::Scenario;

#[derive(Clone, Debug)]
pub enum DesignGoal<'a> {
    Claimed(SystemClaim),
    /// A requirement of a store, which the design doesn't claim.
    Unclaimed(SystemClaim, GoalPriority),
    Required(&'a RequirementCheck),
}

impl DesignGoal<'_> {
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
    pub catalog: &'a Catalog,
    /// The effort of its tests. Only a full search looks for fixes.
    pub effort: CheckEffort,
}

impl<'a> DesignUnderTest<'a> {
    pub(crate) fn new(design: &Design, goals: &'a [DesignGoal<'a>]) -> Result<Self, String> {
        let graph = design
            .to_graph(Catalog::built_in())
            .map_err(|error| format!("The whole design can't run: {error}."))?;
        Ok(Self {
            design: Some(design.clone()),
            written: DrawingEdits::new(&design.drawing),
            graph,
            goals,
            catalog: Catalog::built_in(),
            effort: CheckEffort::default(),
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
    ) -> CheckResult {
        let mut result = self.test(goal, progress);
        if result.status == ClaimVerdict::Fails {
            result.fix = self.find_cures(&[goal], progress).remove(&goal);
        }
        result
    }

    /// Returns the fix of each failed goal that has one. All of the fixes offer the same edits.
    pub fn find_cures(
        &self,
        failed: &[usize],
        progress: &mut dyn FnMut(SearchProgress),
    ) -> BTreeMap<usize, VerifiedCure> {
        let mut counts = vec![0; self.goals.len()];
        let fix = find_fix(self, failed, &self.effort, &mut |goal| {
            counts[goal] += 1;
            progress(SearchProgress {
                claim: self.goals[goal].name().to_owned(),
                curing: true,
                runs: counts[goal],
            });
        });
        fix.map(|it| self.describe_fix(&it)).unwrap_or_default()
    }

    /// The first goal that a fix is for words it, with the claims that it breaks. The others refer to that one.
    fn describe_fix(&self, fix: &DesignFix<Self>) -> BTreeMap<usize, VerifiedCure> {
        let (edits, name) = (&fix.design.written, |goal: usize| self.goals[goal].name());
        let broken = Vec::from_iter(fix.broken.iter().map(|&it| format!("\"{}\"", name(it))));
        let price = match &broken[..] {
            [] => String::new(),
            [only] => format!(" But then {only} fails."),
            all => format!(" But then {} fail.", join_with_and(all)),
        };
        let first = fix.runs.keys().next().copied().unwrap_or_default();
        let describe = |(&goal, &runs): (&usize, &u32)| {
            let text = match fix.runs.len() - 1 {
                _ if goal != first => format!("The fix for \"{}\" fixes this too.", name(first)),
                0 => format!("The claim holds if you {edits}.{price}"),
                more => format!("This claim and {more} more hold if you {edits}.{price}"),
            };
            let cure = VerifiedCure {
                text,
                instruction: capitalize(&format!("{edits}.{price}")),
                changes: cure_edits(self.drawing(), fix.design.drawing()),
                breaks: fix.broken.first().map(|&it| name(it).to_owned()),
                runs,
            };
            (goal, cure)
        };
        fix.runs.iter().map(describe).collect()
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
        let drawing = edits.drawing();
        let design = match &self.design {
            Some(design) => Some(design.with_drawing(drawing)?),
            None => None,
        };
        let graph = design
            .as_ref()
            .map_or_else(|| drawing.read(), |it| it.to_graph(self.catalog))
            .ok()?;
        kvorum_load_model::validate_graph(&graph, self.catalog).ok()?;
        Some(Self {
            design,
            written: edits.clone(),
            graph,
            effort: self.effort.clone(),
            ..*self
        })
    }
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

    fn limits_cost(&self, goal: usize) -> bool {
        matches!(self.goals[goal], DesignGoal::Required(it) if matches!(it.test(), RequirementTest::Budget(_)))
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
                (context.effort, context.catalog) = (effort, Some(self.catalog));
                let result = check(&self.graph, claim, &context, progress);
                result.unless_doubtful(design.and_then(Design::free_form_untested_reason))
            }
        }
    }
}
