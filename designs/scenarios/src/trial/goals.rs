//! Presents a design file, its claims and its requirements to the judge and to the search for fixes.

use std::collections::{BTreeMap, BTreeSet};

use kvorum_design::{
    DesignDrawing, DesignGraph, SystemClaim, SystemGuarantee, WrittenSettings, to_settings,
};
use kvorum_design_check::{
    CheckContext, CheckEffort, CheckResult, DesignFix, DrawingEdits, EditableDesign, FaultClass,
    FixableDesign, GoalPriority, SettingEdit, check, find_fix, find_shared_fix, join_with_and,
};
use kvorum_estimator::Catalog;

use super::{ClaimVerdict, SearchProgress, VerifiedCure, cure_edits};
use crate::design::Design;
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
    pub(super) fn find_cures(
        &self,
        failed: &[usize],
        progress: &mut dyn FnMut(SearchProgress),
    ) -> BTreeMap<usize, VerifiedCure> {
        let mut cures = BTreeMap::new();
        if let &[goal] = failed {
            cures.extend(self.fix(goal, progress).map(|it| (goal, it.0)));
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
                cured.extend((result.status == ClaimVerdict::Holds).then_some((goal, result.runs)));
            }
            let (before, after, edits) = (self.drawing(), fixed.drawing(), &fixed.written);
            for &(goal, runs) in &cured {
                let text = match (cured[0].0, cured.len() - 1) {
                    (first, _) if first != goal => self.refer_to_fix(first),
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
        let mut base = fixed.unwrap_or_else(|| self.clone());
        base.written = DrawingEdits::new(base.drawing());
        for goal in costly {
            if cures.contains_key(&goal) {
                continue;
            }
            let Some((mut cure, design)) = base.fix(goal, progress) else {
                continue;
            };
            if cures.is_empty() {
                for &other in failed.iter().filter(|it| **it != goal) {
                    let count = &mut count_runs(self.goals[other].name(), true, progress);
                    let result = design.check_goal(other, effort.clone(), count);
                    if result.status == ClaimVerdict::Holds {
                        let (text, runs) = (self.refer_to_fix(goal), result.runs);
                        cures.insert(
                            other,
                            VerifiedCure {
                                text,
                                runs,
                                ..cure.clone()
                            },
                        );
                    }
                }
            } else {
                cure.changes.clear();
            }
            if let Some(&(first, _)) = cured.first() {
                let name = self.goals[first].name();
                cure.text = format!("Apply the fix for \"{name}\" first. {}", cure.text);
            }
            cures.insert(goal, cure);
        }
        cures
    }

    fn refer_to_fix(&self, goal: usize) -> String {
        format!(
            "The fix for \"{}\" fixes this too.",
            self.goals[goal].name()
        )
    }

    /// Returns the numbers of nodes in the scenario's model answers, as edits for a design that fails under load.
    fn reference_sizes(&self) -> Vec<WrittenSettings> {
        let Some(scenario) = self.design.as_ref().map(|it| it.scenario) else {
            return Vec::new();
        };
        let texts =
            (0..=scenario_twists(scenario).count()).map(|it| reference_design(scenario, it));
        let designs = texts.filter_map(|it| Design::read_for(scenario, &it).ok());
        let counts = BTreeSet::from_iter(designs.map(|it| it.store().nodes));
        Vec::from_iter(
            counts
                .iter()
                .map(|it| to_settings(&[("nodes", &it.to_string())])),
        )
    }

    /// Returns the settings of the model answer's store without its size, if it has another architecture.
    fn reference_store(&self) -> Option<WrittenSettings> {
        let design = self.design.as_ref()?;
        let model =
            Design::read_for(design.scenario, &reference_design(design.scenario, 0)).ok()?;
        let graph = model.to_graph(self.catalog).ok()?;
        let store = &graph.boxes[graph.main_store()?];
        let architecture = store.as_store()?.architecture;
        let own = self.graph.boxes[self.graph.main_store()?].as_store()?;
        let mut settings = model.drawing.boxes[model.drawing.box_index(&store.id)?]
            .settings
            .clone();
        settings.retain(|name, _| name != "label" && name != "nodes");
        settings.insert("architecture".to_owned(), architecture.word().to_owned());
        (own.architecture != architecture).then_some(settings)
    }

    /// Returns a goal's fix, and the design after it.
    fn fix(
        &self,
        goal: usize,
        progress: &mut dyn FnMut(SearchProgress),
    ) -> Option<(VerifiedCure, Self)> {
        let progress = &mut count_runs(self.goals[goal].name(), true, progress);
        let mut search = |hints: &[_]| find_fix(self, goal, hints, &self.effort, progress);
        // A failed load run suggests no other architecture, which a latency target can need.
        let is_latency = (self.claim(goal))
            .is_some_and(|it| matches!(it.guarantee, SystemGuarantee::Latency(_)));
        let fix = search(&self.reference_sizes())
            .or_else(|| search(&[self.reference_store().filter(|_| is_latency)?]))?;
        let text = format!("The claim holds if you {}.", fix.design.written);
        let changes = cure_edits(self.drawing(), fix.design.drawing());
        Some((describe_cure(self.goals, &fix, text, changes), fix.design))
    }
}

/// Adds the claims that a fix breaks to its description.
fn describe_cure<D>(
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
