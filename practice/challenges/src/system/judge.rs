//! Runs a design against a challenge. Only the runs decide, so any design that meets every goal passes.

use kvorum_design::{BehaviorKind, DesignDrawing, DesignGraph};
use kvorum_design_check::{CheckEffort, LoadDemand, judge_budget};
use kvorum_estimator::Catalog;
use kvorum_load_model::LoadResult;
use kvorum_load_model::run_or_reuse;

use super::goal::{CAPACITY_GOAL, ChallengeGoal, budget_goal};
use super::{KnownDesign, SystemChallenge};
use crate::challenge::without_workload;
use crate::verdict::{ChallengeDebrief, ChallengeVerdict, GoalResult, ReportedCosts};

impl SystemChallenge {
    /// Returns the challenge's own goals, followed by its capacity and any budget.
    pub(crate) fn goal_texts(&self) -> Vec<String> {
        let own = self.goals.iter().map(ChallengeGoal::text);
        own.chain([CAPACITY_GOAL.to_owned()])
            .chain(self.budget_usd.map(budget_goal))
            .collect()
    }

    /// Judges the text of a design file.
    #[must_use]
    pub fn judge(&self, text: &str) -> ChallengeVerdict {
        self.try_judge(text, &CheckEffort::default())
            .unwrap_or_else(ChallengeVerdict::from_problems)
    }

    pub(crate) fn try_judge(
        &self,
        text: &str,
        effort: &CheckEffort,
    ) -> Result<ChallengeVerdict, Vec<String>> {
        let design = DesignDrawing::parse(text).map_err(|error| vec![error.message])?;
        let (graph, load) = self.run_under_load(&design)?;
        let limiter = BehaviorKind::Limiter.word();
        let demand = LoadDemand {
            includes_space: true,
            may_rate_limit: self.offer.kinds.iter().any(|it| it == limiter),
        };
        let mut goals = Vec::from_iter(
            self.goals
                .iter()
                .map(|it| it.judge(&graph, &load, demand, effort)),
        );
        goals.push(GoalResult::new(
            CAPACITY_GOAL.to_owned(),
            demand.judge(&load),
        ));
        let cost_usd = load.cost.total_usd;
        let check_cost = |it| GoalResult::new(budget_goal(it), judge_budget(cost_usd, it));
        goals.extend(self.budget_usd.map(check_cost));
        let debrief = || self.debrief(&graph, cost_usd);
        Ok(ChallengeVerdict {
            load: Some(load),
            ..ChallengeVerdict::new(goals, debrief, &without_workload(&design))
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

    fn debrief(&self, graph: &DesignGraph, cost_usd: f64) -> ChallengeDebrief {
        let about = |designs: &[KnownDesign]| designs.iter().map(|it| it.about.clone()).collect();
        let solutions = self
            .solutions
            .iter()
            .filter_map(|it| self.read_design(&it.drawing).ok());
        ChallengeDebrief {
            cost_usd: self.budget_usd.map(|_| cost_usd.round()),
            costs: ReportedCosts::new(graph, solutions),
            say: self.say.clone(),
            note: None,
            solutions: about(&self.solutions),
            mistakes: about(&self.mistakes),
        }
    }
}
