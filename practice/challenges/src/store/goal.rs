//! Checks one requirement of the main challenges.

use std::collections::BTreeMap;

use kvorum_design::{EditedStore, RecentResults, SystemClaim};
use kvorum_design_check::{
    CheckContext, CheckEffort, CheckResult, ClaimVerdict, StoreStory, check, is_canceled,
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
    /// Whether the run has one copy of each key. Replicas raise the average, which would hide an uneven ring.
    pub(super) has_one_copy: bool,
}

impl StoreGoal {
    pub(super) fn judge(&self, design: &StoreDesign, effort: &CheckEffort) -> GoalResult {
        let key = (self.id.clone(), effort.clone(), design.drawing.to_toml());
        if let Some(result) = RECENT_RESULTS.get(&key) {
            return result;
        }
        let checked = self.check(design, effort);
        let is_claim = checked.is_ok() && self.figure.is_none();
        let mut result = checked.unwrap_or_else(|problem| CheckResult::untested(&problem));
        let mut detail =
            (result.story.as_ref()).map_or_else(|| result.summary(), |it| it.summary.clone());
        if self.has_one_copy && design.replication() > 1 {
            detail += " This run keeps one copy of each key.";
        }
        result.story.take_if(|it| it.script.is_empty());
        let result = GoalResult {
            id: self.id.clone(),
            text: self.text.clone(),
            is_new: false,
            is_claim,
            detail,
            result,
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
        let mut goal = self.judge(design, effort);
        let is_watched = is_new || goal.result.status == ClaimVerdict::Fails;
        if let Some(story) = goal.result.story.as_mut().filter(|_| is_watched) {
            // A claim's result has its story already.
            if self.claim.is_none()
                && let Some(told) = self.retell(design, story)
            {
                *story = told;
            }
            story.narrate();
            if let Some(requirement) = store_requirements().iter().find(|it| it.id == self.id) {
                requirement.explain_story(&design.graph, design.index, story);
            }
        }
        GoalResult { is_new, ..goal }
    }

    /// A figure is measured over many keys, which no scene can draw, so a missed one gets the story of a single key.
    pub(super) fn retell_missed_figure(&self, design: &StoreDesign, result: &mut CheckResult) {
        if let Some(story) = &mut result.story
            && self.figure.is_some()
            && result.status == ClaimVerdict::Fails
            && let Some(told) = self.retell(design, story)
        {
            *story = told;
            story.narrate();
        }
    }

    fn retell(&self, design: &StoreDesign, run: &StoreStory) -> Option<StoreStory> {
        let result = (run, self.figure.is_some());
        let mut stories = self.stories.iter();
        stories.find_map(|it| retell_with_story(&design.graph, design.index, it, result))
    }

    /// Returns the judge's result, with the story to show.
    fn check(&self, design: &StoreDesign, effort: &CheckEffort) -> Result<CheckResult, String> {
        let larger = self.has_large_zones.then(|| design.with_large_zones());
        let single = self.has_one_copy.then(|| design.with_one_copy());
        let tested = larger.or(single).flatten();
        let EditedStore { graph, index, .. } = &tested.as_ref().unwrap_or(design).store;
        if let Some(figure) = &self.figure {
            let result = measure_figure(graph, *index, figure, self.limit);
            return Ok(result.ok_or("A store has no such figure.")?);
        }
        let Some(claim) = &self.claim else {
            let requirement = store_requirements().iter().find(|it| it.id == self.id);
            let requirement = requirement.ok_or("A store has no such requirement.")?;
            return Ok(search_requirement(graph, *index, requirement, effort));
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
        let mut result = check(
            &graph,
            &SystemClaim::parse(claim, &graph)?,
            &context,
            &mut || {},
        );
        let mut story = StoreStory::from_search(&result);
        match (self.retell(design, &story), result.status, &result.example) {
            (Some(told), ..) => story = told,
            // The page narrates a script without steps from its recording.
            (None, ClaimVerdict::Fails, Some(run)) if story.steps.is_empty() => {
                story.summary = format!("{} {}", run.title, run.why);
                (story.script, story.failing_line) = (run.script.clone(), run.step);
            }
            _ => {}
        }
        result.story = Some(story);
        Ok(result)
    }
}
