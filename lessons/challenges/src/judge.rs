//! Runs a design against a challenge. Only the runs decide, so any design that meets every goal passes.

use kvorum_design::internal::{DesignDrawing, DesignGraph};
use kvorum_estimator::Catalog;
use kvorum_load_model::LoadResult;
use kvorum_load_model::internal::run_or_reuse;
use serde::Serialize;

use crate::challenge::{DesignChallenge, KnownDesign, without_workload};
use crate::goal::{
    CAPACITY_GOAL, ChallengeGoal, GoalResult, GoalStatus, budget_goal, judge_capacity, judge_cost,
};

#[derive(Clone, Debug, Default, Serialize)]
pub struct ChallengeVerdict {
    pub is_passed: bool,
    /// The reasons why the design can't run. If there are any, the other fields are empty.
    pub problems: Vec<String>,
    /// The results, in the order of [`DesignChallenge::goal_texts`].
    pub goals: Vec<GoalResult>,
    pub load: Option<LoadResult>,
    /// What the learner gets to see after a pass.
    pub debrief: Option<ChallengeDebrief>,
    /// The boxes and arrows as a file, for the next challenge to continue.
    #[serde(skip)]
    pub design: String,
}

#[derive(Clone, Debug, Serialize)]
pub struct ChallengeDebrief {
    /// The monthly cost of the learner's design, in whole US dollars.
    pub cost_usd: f64,
    /// The same for the cheapest solution in the challenge's file.
    pub best_usd: f64,
    /// The sentence to say in an interview.
    pub say: String,
    /// Why each known solution works.
    pub solutions: Vec<String>,
    /// Why each tempting mistake doesn't.
    pub mistakes: Vec<String>,
}

impl DesignChallenge {
    /// Returns the challenge's own goals, followed by the two that every challenge has.
    #[must_use]
    pub fn goal_texts(&self) -> Vec<String> {
        let own = self.goals.iter().map(ChallengeGoal::text);
        own.chain([CAPACITY_GOAL.to_owned(), budget_goal(self.budget_usd)])
            .collect()
    }

    /// Judges the text of a design file.
    #[must_use]
    pub fn judge(&self, text: &str) -> ChallengeVerdict {
        self.try_judge(text)
            .unwrap_or_else(|problems| ChallengeVerdict {
                problems,
                ..ChallengeVerdict::default()
            })
    }

    fn try_judge(&self, text: &str) -> Result<ChallengeVerdict, Vec<String>> {
        let design = DesignDrawing::parse(text).map_err(|error| vec![error.message])?;
        let (graph, load) = self.run_under_load(&design)?;
        let mut goals = Vec::from_iter(self.goals.iter().map(|it| it.judge(&graph, &load)));
        goals.push(judge_capacity(&load));
        goals.push(judge_cost(load.cost.total_usd, self.budget_usd));
        let is_passed = goals.iter().all(|it| it.status == GoalStatus::Met);
        Ok(ChallengeVerdict {
            is_passed,
            debrief: is_passed.then(|| self.debrief(load.cost.total_usd)),
            problems: Vec::new(),
            goals,
            load: Some(load),
            design: without_workload(&design).to_toml(),
        })
    }

    /// Checks the rules, and runs the workload and the events.
    pub fn run_under_load(
        &self,
        design: &DesignDrawing,
    ) -> Result<(DesignGraph, LoadResult), Vec<String>> {
        let graph = self.read_design(design)?;
        let load =
            run_or_reuse(&graph, Catalog::built_in()).map_err(|error| vec![error.message])?;
        Ok((graph, load))
    }

    fn debrief(&self, cost_usd: f64) -> ChallengeDebrief {
        let runs = self.solutions.iter();
        let runs = runs.filter_map(|it| self.run_under_load(&it.drawing).ok());
        let best_usd = runs.map(|(_, load)| load.cost.total_usd).reduce(f64::min);
        let about = |designs: &[KnownDesign]| designs.iter().map(|it| it.about.clone()).collect();
        ChallengeDebrief {
            cost_usd: cost_usd.round(),
            best_usd: best_usd.unwrap_or(cost_usd).round(),
            say: self.say.clone(),
            solutions: about(&self.solutions),
            mistakes: about(&self.mistakes),
        }
    }
}
