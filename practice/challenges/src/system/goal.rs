//! The goals of a system challenge. The judge decides whether a design meets each one.

use kvorum_design::{DesignGraph, SystemClaim, format_dollars};
use kvorum_design_check::{
    CheckContext, CheckEffort, CheckResult, ClaimVerdict, FaultClass, LoadDemand, LoadMeasure,
    LoadVerdict, check,
};
use kvorum_estimator::Catalog;
use kvorum_load_model::LoadResult;
use serde::Deserialize;

use super::table_goal::TableMeasure;
use crate::verdict::GoalResult;

#[derive(Clone, Debug, Deserialize)]
#[serde(untagged, deny_unknown_fields)]
pub(crate) enum ChallengeGoal {
    /// The search finds no run that breaks a claim.
    Claim {
        text: String,
        claim: String,
        /// The IDs of the faults that the course hasn't dealt with yet.
        #[serde(default)]
        waived: Vec<String>,
        needs: Option<NeededFault>,
    },
    /// A figure of the tables stays within a limit.
    Table { table: TableMeasure, limit: String },
    /// A figure of the load run stays within a limit.
    Load { measure: LoadMeasure, limit: String },
}

/// A fault that the search injects only into some designs. A claim about it can't hold for the others.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct NeededFault {
    fault: String,
    /// Why a design can't be tested under the fault.
    otherwise: String,
}

impl GoalResult {
    pub(super) fn new(text: String, (is_met, detail): LoadVerdict) -> Self {
        let status = match is_met {
            true => ClaimVerdict::Holds,
            false => ClaimVerdict::Fails,
        };
        Self::from_result(text, CheckResult::new(status, &detail))
    }

    fn from_result(text: String, mut result: CheckResult) -> Self {
        let detail = match (result.status, &result.example) {
            (ClaimVerdict::Fails, Some(run)) => format!("{} {}", run.title, run.why),
            _ => result.summary(),
        };
        result.claim.clone_from(&text);
        Self {
            id: text.clone(),
            text,
            is_new: true,
            is_claim: false,
            detail,
            result,
        }
    }
}

impl ChallengeGoal {
    pub(crate) fn text(&self) -> String {
        let (measure, limit) = match self {
            Self::Claim { text, .. } => return text.clone(),
            Self::Table { table, limit } => return table.text(limit),
            Self::Load { measure, limit } => (measure, limit),
        };
        match measure {
            LoadMeasure::Errors => format!("At most {limit} of the requests fail"),
            LoadMeasure::Median => format!("The median latency is at most {limit}"),
            LoadMeasure::P99 => format!("The p99 latency is at most {limit}"),
            LoadMeasure::Recovery => format!("The errors stop within {limit}"),
            LoadMeasure::Utilization => format!("No machine is more than {limit} busy or full"),
            LoadMeasure::Throughput => format!("At least {limit} requests succeed per second"),
            LoadMeasure::Backlog => format!("Any backlog is gone {limit} into the run"),
        }
    }

    pub(crate) fn judge(
        &self,
        graph: &DesignGraph,
        load: &LoadResult,
        demand: LoadDemand,
        effort: &CheckEffort,
    ) -> GoalResult {
        let result = match self {
            Self::Claim {
                claim,
                waived,
                needs,
                ..
            } => self.search(graph, claim, waived, needs.as_ref(), effort),
            Self::Table { table, limit } => table
                .compare(graph, limit)
                .map(|it| GoalResult::new(self.text(), it)),
            Self::Load { measure, limit } => measure
                .judge(load, demand, limit)
                .map(|it| GoalResult::new(self.text(), it)),
        };
        result.unwrap_or_else(|reason| {
            GoalResult::from_result(self.text(), CheckResult::untested(&reason))
        })
    }

    fn search(
        &self,
        graph: &DesignGraph,
        sentence: &str,
        waived: &[String],
        needs: Option<&NeededFault>,
        effort: &CheckEffort,
    ) -> Result<GoalResult, String> {
        let claim = SystemClaim {
            text: self.text(),
            ..SystemClaim::parse(sentence, graph)?
        };
        let mut context = CheckContext {
            catalog: Some(Catalog::built_in()),
            effort: effort.clone(),
            ..CheckContext::default()
        };
        for id in waived {
            context.rules.waived.push(
                FaultClass::named(id)
                    .ok_or_else(|| format!("There is no fault '{id}' to waive."))?,
            );
        }
        let finding = check(graph, &claim, &context, &mut || {});
        if let Some(needed) = needs
            && finding.status == ClaimVerdict::Holds
            && !finding
                .faults
                .iter()
                .any(|it| it.id.ends_with(&needed.fault))
        {
            return Err(needed.otherwise.clone());
        }
        Ok(GoalResult {
            is_claim: true,
            ..GoalResult::from_result(self.text(), finding)
        })
    }
}

/// The goal that every system challenge has.
pub(crate) const CAPACITY_GOAL: &str = "The design carries the traffic and the data";

pub(crate) fn budget_goal(budget_usd: f64) -> String {
    format!("It costs at most {} per month", format_dollars(budget_usd))
}
