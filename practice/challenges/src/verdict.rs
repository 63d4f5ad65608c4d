//! The result of running a design against a challenge.

use kvorum_design::{DesignDrawing, DesignGraph};
use kvorum_design_check::{CheckResult, ClaimVerdict};
use kvorum_estimator::Catalog;
use kvorum_load_model::LoadResult;
use kvorum_load_model::monthly_cost_usd;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default, Serialize)]
pub struct ChallengeVerdict {
    pub is_passed: bool,
    /// The reasons why the design can't run. If there are any, the other fields are empty.
    pub problems: Vec<String>,
    /// The results, in the order of the challenge's goals.
    pub goals: Vec<GoalResult>,
    pub load: Option<LoadResult>,
    /// What the learner gets to see after a pass.
    pub debrief: Option<ChallengeDebrief>,
    /// The boxes and arrows as a file, which the progress log keeps.
    #[serde(skip)]
    pub design: String,
    /// Whether only a store's stories have run, so that the search can still refute a goal that is met.
    #[serde(skip)]
    pub awaits_search: bool,
}

#[derive(Clone, Debug, Serialize)]
pub struct ChallengeDebrief {
    /// The monthly cost to show to the learner, which only a challenge with a budget does.
    #[serde(skip)]
    pub cost_usd: Option<f64>,
    #[serde(flatten)]
    pub(crate) costs: ReportedCosts,
    /// The sentence to say in an interview.
    pub say: String,
    /// A remark if that sentence describes another design than the learner's.
    pub note: Option<String>,
    /// Why each known solution works.
    pub solutions: Vec<String>,
    /// Why each tempting mistake doesn't.
    pub mistakes: Vec<String>,
}

/// The monthly costs in every debrief's JSON, in whole US dollars. A provisional verdict has none, and neither does a
/// design that the load model rejects.
#[derive(Clone, Debug, Default, Serialize)]
pub(crate) struct ReportedCosts {
    /// The cost of the learner's design.
    cost_usd: Option<f64>,
    /// The cost of the cheapest known solution.
    best_usd: Option<f64>,
}

impl ReportedCosts {
    pub(crate) fn new(own: &DesignGraph, solutions: impl Iterator<Item = DesignGraph>) -> Self {
        let price = |it: &DesignGraph| {
            monthly_cost_usd(it, Catalog::built_in())
                .ok()
                .map(f64::round)
        };
        Self {
            cost_usd: price(own),
            best_usd: solutions.filter_map(|it| price(&it)).reduce(f64::min),
        }
    }
}

/// The judge's result for one goal of a challenge.
///
/// The progress log stores a counterexample in this form, so a new field needs a default.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct GoalResult {
    pub id: String,
    pub text: String,
    /// Whether this challenge introduces the goal.
    pub is_new: bool,
    /// Whether the goal is a claim, which a search can refute. Otherwise, it is a limit on a figure.
    pub is_claim: bool,
    /// What the run showed, in the challenge's words.
    pub detail: String,
    #[serde(flatten)]
    pub result: CheckResult,
}

impl GoalResult {
    #[must_use]
    pub fn is_met(&self) -> bool {
        self.result.status == ClaimVerdict::Holds
    }
}

impl ChallengeVerdict {
    pub(crate) fn new(
        goals: Vec<GoalResult>,
        debrief: impl FnOnce() -> ChallengeDebrief,
        design: &DesignDrawing,
    ) -> Self {
        let is_passed = goals.iter().all(GoalResult::is_met);
        Self {
            is_passed,
            goals,
            debrief: is_passed.then(debrief),
            design: design.to_toml(),
            ..Self::default()
        }
    }

    pub(crate) fn from_problems(problems: Vec<String>) -> Self {
        Self {
            problems,
            ..Self::default()
        }
    }
}
