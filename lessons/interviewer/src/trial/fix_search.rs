//! Finds a cure, which is a design change that fixes a failed claim and meets every requirement. Each variant of the
//! design goes through the same runs as the original.

use super::checks::{FaultScope, RunResult, plan_runs, test_claim};
use super::finding::{ClaimStatus, SearchProgress, VerifiedCure};
use super::fix_variants::candidate_fixes;
use super::run_spec::RunSpec;
use super::service_search::search_service_claim;
use super::whole_design::find_design_cure;
use crate::design::{Claim, Design, DesignClaim, ServiceClaim, SettingEdit, toml_value};
use crate::fault::InterviewFault;
use crate::requirements::{RequirementCheck, RequirementTest, Requirements};

/// One planned run: the index of its goal, its fault and its `RunSpec`.
type PlannedRun = (usize, &'static InterviewFault, RunSpec);

/// Something that a cured design has to pass.
#[derive(Clone)]
pub(super) struct FixGoal<'a> {
    name: String,
    claim: Option<(&'a DesignClaim, FaultScope)>,
    /// The requirement that the goal comes from, or `None` if it's only one of the candidate's claims.
    requirement: Option<&'a RequirementCheck>,
}

impl<'a> FixGoal<'a> {
    fn for_claim(claim: &'a DesignClaim) -> Self {
        Self {
            name: claim.to_string(),
            claim: Some((claim, FaultScope::Always)),
            requirement: None,
        }
    }

    fn store_claim(&self) -> Option<(&'a Claim, FaultScope)> {
        match self.claim? {
            (DesignClaim::Store(claim), scope) => Some((claim, scope)),
            _ => None,
        }
    }

    fn service_claim(&self) -> Option<ServiceClaim> {
        match self.claim? {
            (DesignClaim::Service(claim), _) => Some(*claim),
            _ => None,
        }
    }

    fn for_requirement(check: &'a RequirementCheck) -> Self {
        Self {
            name: check.name().to_owned(),
            claim: match &check.test {
                RequirementTest::Claim(claim, scope) => Some((claim, *scope)),
                _ => None,
            },
            requirement: Some(check),
        }
    }
}

/// The search for the cures of one design.
pub(super) struct FixSearch<'a> {
    design: &'a Design,
    /// The requirements, followed by the candidate's other claims that must keep holding, and then the claims to cure.
    goals: Vec<FixGoal<'a>>,
    required: usize,
    kept: usize,
    /// The runs that have refuted earlier variants. They are likely to refute the next one, so they go first.
    refuting: Vec<PlannedRun>,
    /// The result of each goal for each variant so far, so that several failed claims don't repeat the same runs.
    results: Vec<(Design, Vec<Option<GoalResult>>)>,
    /// Whether each design with changed boxes keeps the requirements.
    whole_results: Vec<(Design, bool)>,
    runs: u32,
}

/// The number of runs that a variant passed, or `None` if it failed or couldn't be tested.
type GoalResult = Option<u32>;

/// Finds a change to the design with which `claim` passes every run of [`search_claim`](super::search_claim), and with
/// which the design meets all of its scenario's requirements.
///
/// It prefers a change with which the claims in `keep` pass too, and otherwise names a claim that the change breaks. It
/// tries single settings first, then other architectures, and then the scenario's reference designs. It then drops
/// every change that the cure doesn't need. If the claim passes only at the cost of a requirement, the result has no
/// changes, and names that requirement. Returns `None` if no change works.
pub fn find_cure(
    design: &Design,
    claim: &Claim,
    keep: &[Claim],
    progress: &mut dyn FnMut(SearchProgress),
) -> Option<VerifiedCure> {
    let requirements = Requirements::new(design.scenario, 0);
    let keep: Vec<_> = keep.iter().map(DesignClaim::from).collect();
    FixSearch::new(design, &requirements, &keep).find_fix_for_claim(&claim.into(), progress)
}

/// Returns the change to a service's own setting with which `claim` holds, if there is one.
pub(super) fn find_service_setting_fix(
    design: &Design,
    claim: ServiceClaim,
) -> Option<VerifiedCure> {
    let cured = design.with_service_for_claim(claim).or_else(|| {
        design
            .with_setting("architecture", "raft")?
            .with_service_for_claim(claim)
    })?;
    let finding = search_service_claim(&cured, claim, &mut |_| {});
    (finding.status == ClaimStatus::Held)
        .then(|| build_verified_fix(design, [&cured, &cured], finding.runs, None))
}

impl<'a> FixSearch<'a> {
    pub(super) fn new(
        design: &'a Design,
        requirements: &'a Requirements,
        keep: &'a [DesignClaim],
    ) -> Self {
        let mut goals: Vec<_> = requirements
            .checks()
            .iter()
            .map(FixGoal::for_requirement)
            .collect();
        let required = goals.len();
        for goal in keep
            .iter()
            .filter(|it| !matches!(it, DesignClaim::System(..)))
            .map(FixGoal::for_claim)
        {
            if goals.iter().all(|known| known.name != goal.name) {
                goals.push(goal);
            }
        }
        Self {
            design,
            required,
            kept: goals.len(),
            goals,
            refuting: Vec::new(),
            results: Vec::new(),
            whole_results: Vec::new(),
            runs: 0,
        }
    }

    pub(super) fn find_fix_for_claim(
        &mut self,
        claim: &'a DesignClaim,
        progress: &mut dyn FnMut(SearchProgress),
    ) -> Option<VerifiedCure> {
        let target = self.add_goal(FixGoal::for_claim(claim));
        self.find_fix(target, progress)
    }

    /// Adds a goal unless it is known, and returns its index.
    fn add_goal(&mut self, goal: FixGoal<'a>) -> usize {
        let known = self.goals.iter().position(|it| it.name == goal.name);
        let target = known.unwrap_or(self.goals.len());
        self.goals.extend(known.is_none().then_some(goal));
        target
    }

    /// Finds a cure for the goal with this index. The requirements come first, in their own order.
    pub(super) fn find_fix(
        &mut self,
        target: usize,
        progress: &mut dyn FnMut(SearchProgress),
    ) -> Option<VerifiedCure> {
        let (design, goal) = (self.design, self.goals[target].claim);
        // The variants change only the settings of one store, so none can cure a fault of the other parts.
        let is_about_boxes =
            design.is_graph_file() || matches!(goal, Some((DesignClaim::System(..), _)));
        if !is_about_boxes && self.test_variant(design, &[target], progress).is_err() {
            let mut cure = self.find_store_fix(target, progress)?;
            if self.goals[target].store_claim().is_some() && !design.is_store_only() {
                cure.text += " That result covers only the store. Run the changed design to test its other parts.";
            }
            return Some(cure);
        }
        match goal? {
            (DesignClaim::Service(claim), _) => find_service_setting_fix(design, *claim),
            (claim, scope) => find_design_cure(
                design,
                claim,
                scope,
                &mut |it| self.keeps_requirements(it),
                progress,
            ),
        }
    }

    /// Returns whether a changed design meets every requirement that the original meets.
    fn keeps_requirements(&mut self, changed: &Design) -> bool {
        if let Some((_, keeps)) = self.whole_results.iter().find(|it| it.0 == *changed) {
            return *keeps;
        }
        let holds = |check: &RequirementCheck, design| {
            check.run(design, &mut |_| {}).status == ClaimStatus::Held
        };
        let keeps = self
            .goals
            .iter()
            .filter_map(|it| it.requirement)
            .all(|it| holds(it, changed) || !holds(it, self.design));
        self.whole_results.push((changed.clone(), keeps));
        keeps
    }

    fn find_store_fix(
        &mut self,
        target: usize,
        progress: &mut dyn FnMut(SearchProgress),
    ) -> Option<VerifiedCure> {
        let claim = self.goals[target].store_claim().map(|(claim, _)| claim);
        let mut variants = candidate_fixes(self.design, claim);
        let needed = self.goals[..self.required]
            .iter()
            .chain([&self.goals[target]]);
        for service in needed.filter_map(FixGoal::service_claim) {
            let stores = [self.design].into_iter().chain(&variants);
            variants = stores
                .filter_map(|it| it.with_service_for_claim(service))
                .collect();
        }
        let goals = |count| {
            [target]
                .into_iter()
                .chain((0..count).filter(|it| *it != target))
                .collect::<Vec<_>>()
        };
        let (everything, required) = (goals(self.kept), goals(self.required));
        for goals in [&everything, &required] {
            for variant in &variants {
                if self.test_variant(variant, goals, progress).is_ok() {
                    let cured = self.minimize_fix(variant.clone(), goals, progress);
                    let broken = self.test_variant(&cured, &everything, progress).err();
                    let runs = self
                        .test_variant(&cured, &[target], progress)
                        .unwrap_or_default();
                    let essential = self.minimize_fix(cured.clone(), &[target], progress);
                    return Some(build_verified_fix(
                        self.design,
                        [&essential, &cured],
                        runs,
                        broken.map(|it| &self.goals[it]),
                    ));
                }
            }
        }
        // Blame a requirement only if the change breaks it, and not if the design failed it anyway.
        let mut met = required;
        met.retain(|goal| {
            *goal != target && self.test_variant(self.design, &[*goal], progress).is_ok()
        });
        variants.iter().find_map(|variant| {
            let runs = self.test_variant(variant, &[target], progress).ok()?;
            let broken = self.test_variant(variant, &met, progress).err()?;
let mut cure = build_verified_fix(self.design, [variant, variant], runs, Some(&self.goals[broken]));
// The reference design meets all requirements, so only the candidate's own claim can conflict with one.
cure.text += match target < self.required {
true => " A design can meet both, but it needs other sizes or more boxes than I tried.",
false => " I found no change that meets both, so they may conflict. Which one would you give up?",
};
Some(cure)
        })
    }

    /// Undoes the changes in `cured` one at a time, as long as the goals still pass.
    fn minimize_fix(
        &mut self,
        mut cured: Design,
        goals: &[usize],
        progress: &mut dyn FnMut(SearchProgress),
    ) -> Design {
        let design = self.design;
        loop {
            let edits = design.edits_to_match(&cured);
            let smaller = edits.iter().find_map(|edit| {
                let smaller = cured.with_setting_reverted(design, &edit.key)?;
                let is_smaller = (1..edits.len()).contains(&design.edits_to_match(&smaller).len());
                (is_smaller && self.test_variant(&smaller, goals, progress).is_ok())
                    .then_some(smaller)
            });
            match smaller {
                Some(smaller) => cured = smaller,
                None => return cured,
            }
        }
    }

    /// Tests a variant against some goals, and returns the number of runs for the first. The error is a goal that failed,
    /// or that couldn't be tested.
    fn test_variant(
        &mut self,
        variant: &Design,
        goals: &[usize],
        progress: &mut dyn FnMut(SearchProgress),
    ) -> Result<u32, usize> {
        let known = self
            .results
            .iter()
            .position(|(design, _)| design == variant);
        let index = known.unwrap_or(self.results.len());
        self.results
            .extend(known.is_none().then(|| (variant.clone(), Vec::new())));
        let mut results = core::mem::take(&mut self.results[index].1);
        results.resize(self.goals.len(), None);
        let mut failed = goals
            .iter()
            .copied()
            .find(|goal| results[*goal] == Some(None));
        if failed.is_none() {
            let open: Vec<usize> = goals
                .iter()
                .copied()
                .filter(|it| results[*it].is_none())
                .collect();
            match self.test_variant_against_goals(variant, &open, progress) {
                Ok(runs) => open
                    .iter()
                    .zip(runs)
                    .for_each(|(goal, runs)| results[*goal] = Some(Some(runs))),
                Err(goal) => (results[goal], failed) = (Some(None), Some(goal)),
            }
        }
        let runs = goals.first().and_then(|goal| results[*goal].flatten());
        self.results[index].1 = results;
        failed.map_or(Ok(runs.unwrap_or_default()), Err)
    }

    /// Returns the number of runs for each goal, or the first goal that doesn't pass.
    fn test_variant_against_goals(
        &mut self,
        variant: &Design,
        goals: &[usize],
        progress: &mut dyn FnMut(SearchProgress),
    ) -> Result<Vec<u32>, usize> {
        let mut plan = Vec::new();
        for &goal in goals {
            if let Some((claim, scope)) = self.goals[goal].store_claim() {
                for fault in scope.faults(variant, claim) {
                    let run_specs = plan_runs(variant, claim, fault).into_iter();
                    plan.extend(run_specs.map(|run_spec| (goal, fault, run_spec)));
                }
            }
        }
        let is_refuting = |(goal, fault, run_spec): &PlannedRun| {
            let mut known = self.refuting.iter();
            known.any(|it| (it.0, &it.1.id, it.2) == (*goal, &fault.id, *run_spec))
        };
        // Go breadth-first over the faults, because most variants fail in one of a fault's first runs.
        let rank =
            |run: &PlannedRun| (!is_refuting(run), run.2.seed, goals.first() != Some(&run.0));
        plan.sort_by_cached_key(rank);
        let likely = plan.partition_point(is_refuting);
        let mut tested = Vec::new();
        self.execute_planned_runs(variant, &plan[..likely], &mut tested, progress)?;
        for &goal in goals {
            let finding = match self.goals[goal].claim {
                Some((claim @ (DesignClaim::Service(_) | DesignClaim::System(..)), _)) => {
                    Some(super::search_any_claim(variant, claim, &mut |_| {}))
                }
                _ => self.goals[goal]
                    .requirement
                    .and_then(|it| it.run_under_load(variant)),
            };
            if let Some(finding) = finding {
                self.report_progress(goal, progress);
                if finding.status != ClaimStatus::Held {
                    return Err(goal);
                }
                tested.extend(self.goals[goal].store_claim().is_none().then_some(goal));
            }
        }
        self.execute_planned_runs(variant, &plan[likely..], &mut tested, progress)?;
        let runs = |goal: &usize| match tested.contains(goal) {
            true => Ok(plan.iter().filter(|run| run.0 == *goal).count().max(1) as u32),
            false => Err(*goal),
        };
        goals.iter().map(runs).collect()
    }

    /// Executes planned runs, and adds each goal that a run has tested to `tested`.
    fn execute_planned_runs(
        &mut self,
        variant: &Design,
        plan: &[PlannedRun],
        tested: &mut Vec<usize>,
        progress: &mut dyn FnMut(SearchProgress),
    ) -> Result<(), usize> {
        for &(goal, fault, run_spec) in plan {
            let (claim, _) = self.goals[goal]
                .store_claim()
                .expect("only a claim has planned runs");
            let result = test_claim(variant, claim, fault, run_spec);
            self.report_progress(goal, progress);
            match result {
                RunResult::Passed { .. } => tested.push(goal),
                RunResult::Inconclusive(_) => {}
                RunResult::Broken(_) => return Err(goal),
                RunResult::Failed(_) => {
                    self.refuting.push((goal, fault, run_spec));
                    return Err(goal);
                }
            }
        }
        Ok(())
    }

    fn report_progress(&mut self, goal: usize, progress: &mut dyn FnMut(SearchProgress)) {
        self.runs += 1;
        progress(SearchProgress {
            claim: self.goals[goal].name.clone(),
            curing: true,
            runs: self.runs,
        });
    }
}

/// Lists changes as a phrase, which is empty if none of them needs to be mentioned.
fn format_change_list<'a>(changes: impl Iterator<Item = &'a SettingEdit>) -> String {
    let mut lines = Vec::new();
    for change in changes {
        let name = change.key.trim_start_matches("levels.");
        match &change.value {
            Some(value) => lines.push(format!("{name} = {}", toml_value(value))),
            None if name == "ttl" => lines.push("no ttl".to_owned()),
            // Don't mention the removed setting, because the new architecture or partitioning implies its removal.
            None => {}
        }
    }
    let last = lines.pop().unwrap_or_default();
    match lines.is_empty() {
        true => last,
        false => format!("{} and {last}", lines.join(", ")),
    }
}

/// Describes a cure. `essential` has only the changes that the claim needs, and `cured` has all of them.
pub(super) fn build_verified_fix(
    design: &Design,
    [essential, cured]: [&Design; 2],
    runs: u32,
    breaks: Option<&FixGoal<'_>>,
) -> VerifiedCure {
    let (needed, mut changes) = (
        design.edits_to_match(essential),
        design.edits_to_match(cured),
    );
    let listed = format_change_list(needed.iter());
    let others = format_change_list(changes.iter().filter(|it| !needed.contains(it)));
    let mut text = match breaks {
        None => format!("The claim passes with {listed}."),
        Some(FixGoal {
            name,
            requirement: None,
            ..
        }) => {
            format!("The claim passes with {listed}, but then \"{name}\" fails.")
        }
        Some(FixGoal { name, .. }) => {
            changes.clear();
            format!(
                "The claim would pass with {listed}, but then the requirement \"{name}\" fails."
            )
        }
    };
    if !others.is_empty() {
        text += &format!(" The other requirements also need {others}.");
    }
    // The edits name the lines of a file with one store.
    changes.retain(|_| !design.is_graph_file());
    VerifiedCure {
        text,
        changes,
        breaks: breaks.map(|goal| goal.name.clone()),
        runs,
    }
}
