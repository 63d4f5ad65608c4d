//! Checks one requirement of the main challenges.

use std::collections::BTreeMap;

use kvorum_design::internal::{EditedStore, RecentResults, SystemClaim};
use kvorum_design_check::internal::{
    CheckContext, CheckEffort, ClaimFinding, ClaimStatus, RequirementResult, check, is_canceled,
    measure_figure, retell_with_story, search_requirement, store_requirements,
};
use serde::Deserialize;

use super::design::StoreDesign;
use crate::challenge::without_workload;
use crate::verdict::GoalResult;

/// The number of results to remember. An opening, its hints and its checks repeat many runs.
const RECENT_RESULTS_MAX: usize = 256;

/// A key has the goal's ID, the effort and the design's text.
static RECENT_RESULTS: RecentResults<(String, CheckEffort, String), GoalResult> =
    RecentResults::new(RECENT_RESULTS_MAX);

/// A limit on a figure, or a claim about some operations, or else the store's requirement with this ID.
#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct StoreGoal {
    #[serde(skip)]
    pub(crate) id: String,
    pub(crate) text: String,
    pub(super) figure: Option<String>,
    limit: f64,
    claim: Option<String>,
    operations: BTreeMap<String, String>,
    /// The stories in `requirements.toml` that the replay can show. The first that ends as the deciding run does replaces it.
    stories: Vec<String>,
    /// Whether a zone has enough nodes for all of a key's replicas, however many there are.
    has_large_zones: bool,
}

impl StoreGoal {
    pub(super) fn judge(&self, design: &StoreDesign, effort: &CheckEffort) -> GoalResult {
        let key = (self.id.clone(), effort.clone(), design.drawing.to_toml());
        if let Some(result) = RECENT_RESULTS.get(&key) {
            return result;
        }
        let (run, finding) = match self.run(design, effort) {
            Ok((run, finding)) => (Ok(run), finding),
            Err(problem) => (Err(problem), None),
        };
        let result = GoalResult {
            id: self.id.clone(),
            text: self.text.clone(),
            is_new: false,
            status: run.as_ref().map_or(ClaimStatus::Untested, |it| it.status),
            detail: run
                .as_ref()
                .map_or_else(String::clone, |it| it.summary.clone()),
            finding,
            run: run.ok().filter(|it| !it.script.is_empty()),
        };
        if !is_canceled() {
            RECENT_RESULTS.insert(key, result.clone());
        }
        result
    }

    /// Judges a design for the learner to watch. Only a new or a missed goal is replayed, so no other needs its story.
    pub(super) fn judge_for_replay(
        &self,
        design: &StoreDesign,
        effort: &CheckEffort,
        is_new: bool,
    ) -> GoalResult {
        let mut result = self.judge(design, effort);
        let is_watched = is_new || result.status == ClaimStatus::Fell;
        // A claim's result has its story already.
        if let Some(run) = &mut result.run
            && is_watched
            && self.claim.is_none()
            && let Some(told) = self.retell(design, run)
        {
            *run = told;
        }
        if let Some(run) = result.run.as_mut().filter(|_| is_watched) {
            run.narrate();
            if let Some(requirement) = store_requirements().iter().find(|it| it.id == self.id) {
                requirement.explain_story(&design.graph, design.index, run);
            }
        }
        GoalResult { is_new, ..result }
    }

    /// A figure is measured over many keys, which no scene can draw, so a missed one gets the story of a single key.
    pub(super) fn retell_missed_figure(&self, design: &StoreDesign, result: &mut GoalResult) {
        if let Some(run) = &mut result.run
            && self.figure.is_some()
            && result.status == ClaimStatus::Fell
            && let Some(told) = self.retell(design, run)
        {
            *run = told;
            run.narrate();
        }
    }

    fn retell(&self, design: &StoreDesign, run: &RequirementResult) -> Option<RequirementResult> {
        let result = (run, self.figure.is_some());
        let mut stories = self.stories.iter();
        stories.find_map(|it| retell_with_story(&design.graph, design.index, it, result))
    }

    /// Returns the run to show, and the result of the search unless the goal is a figure.
    fn run(
        &self,
        design: &StoreDesign,
        effort: &CheckEffort,
    ) -> Result<(RequirementResult, Option<ClaimFinding>), String> {
        let larger = self.has_large_zones.then(|| design.with_large_zones());
        let larger = larger.flatten();
        let EditedStore { graph, index, .. } = &larger.as_ref().unwrap_or(design).store;
        if let Some(figure) = &self.figure {
            let (_, result) = measure_figure(graph, *index, figure, self.limit)
                .ok_or("A store has no such figure.")?;
            return Ok((result, None));
        }
        let Some(claim) = &self.claim else {
            let requirement = store_requirements().iter().find(|it| it.id == self.id);
            let (result, verdict) = search_requirement(
                graph,
                *index,
                requirement.ok_or("A store has no such requirement.")?,
                effort,
            );
            return Ok((result, Some(verdict.into())));
        };
        let mut drawing = without_workload(&design.drawing);
        for (name, kind) in &self.operations {
            drawing.add_operation(name, &[("kind", kind)]);
        }
        let graph = drawing.read().map_err(|it| it.message)?;
        let context = CheckContext {
            effort: effort.clone(),
            ..CheckContext::default()
        };
        let verdict = check(
            &graph,
            &SystemClaim::parse(claim, &graph)?,
            &context,
            &mut || {},
        );
        let mut result = RequirementResult::from_search(&verdict);
        match (
            self.retell(design, &result),
            verdict.status,
            &verdict.example,
        ) {
            (Some(story), ..) => result = story,
            // The page narrates a script without steps from its recording.
            (None, ClaimStatus::Fell, Some(run)) if result.steps.is_empty() => {
                result.summary = format!("{} {}", run.title, run.why);
                (result.script, result.failing_line) = (run.script.clone(), run.step);
            }
            _ => {}
        }
        Ok((result, Some(verdict.into())))
    }
}

/// Returns the first goal whose story a design fails. The learner waits for this, so it runs no search.
pub(super) fn first_unmet(goals: &[&StoreGoal], design: &StoreDesign) -> Option<GoalResult> {
    let mut results = goals
        .iter()
        .map(|it| it.judge(design, &CheckEffort::WithoutRandomRuns));
    results.find(|it| it.status != ClaimStatus::Held)
}
