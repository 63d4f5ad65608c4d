//! What the searches for a cause and for a fix need from a design: that it can be edited, and checked again.

mod counts;
mod edits;
mod instructions;
mod record;
mod search;

use std::collections::BTreeMap;

use kvorum_design::{DesignDrawing, DesignGraph, SystemClaim};

pub(crate) use edits::apply_edit;
pub use record::{DrawingEdits, EditedPlace};
pub use search::find_fix;

use crate::choice::{DesignChoice, DesignHarm, name_cause_among, name_cause_of_run};
use crate::effort::CheckEffort;
use crate::verdict::{CheckResult, RefutingRun};

/// How far the fix for one goal goes in order to keep another. It names each goal that it breaks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum GoalPriority {
    /// An edit that breaks the goal isn't a fix.
    Required,
    /// It changes the architecture if it has to.
    Essential,
    /// It makes a larger edit within the architecture.
    Preferred,
    /// It gives the goal up.
    TradeOff,
}

/// A design file that can be opened again after an edit.
pub trait EditableDesign: Sized {
    /// Returns the design as its author wrote it.
    fn drawing(&self) -> &DesignDrawing;
    fn graph(&self) -> &DesignGraph;
    /// Returns the edits that have led to this design, to which more can be added.
    fn edits(&self) -> DrawingEdits;
    /// Opens the file again after these edits. Returns `None` if the result is invalid, or if the file can't express it.
    fn edited(&self, edits: &DrawingEdits) -> Option<Self>;

    /// Returns the design that the author gets by following the edits as they are worded.
    fn into_worded(self) -> Option<Self> {
        match self.edits().in_authors_lists() {
            Some(worded) => self.edited(&worded),
            None => Some(self),
        }
    }
}

/// A graph keeps no edits, so it can have a cause but no fix.
impl EditableDesign for DesignGraph {
    fn drawing(&self) -> &DesignDrawing {
        &self.drawing
    }

    fn graph(&self) -> &DesignGraph {
        self
    }

    fn edits(&self) -> DrawingEdits {
        DrawingEdits::new(&self.drawing)
    }

    fn edited(&self, edits: &DrawingEdits) -> Option<Self> {
        edits.drawing().read().ok()
    }
}

/// A design file with numbered goals, which are its claims and any requirements.
pub trait FixableDesign: EditableDesign {
    fn goal_count(&self) -> usize;
    fn claim(&self, goal: usize) -> Option<&SystemClaim>;
    fn check_goal(
        &self,
        goal: usize,
        effort: CheckEffort,
        progress: &mut dyn FnMut(),
    ) -> CheckResult;

    /// Checks a goal for a reader. A full check also looks for the cause of a counterexample, or of a failed load run.
    fn check_and_explain(
        &self,
        goal: usize,
        effort: &CheckEffort,
        progress: &mut dyn FnMut(),
    ) -> CheckResult {
        let mut result = self.check_goal(goal, effort.clone(), progress);
        if let CheckEffort::Full { .. } = effort {
            self.explain(goal, &mut result);
        }
        result
    }

    /// Adds the cause of a counterexample, or of a failed load run, to a goal's result.
    fn explain(&self, goal: usize, result: &mut CheckResult) {
        let harm = self.claim(goal).map(|it| DesignHarm::of(it.guarantee));
        let check = &mut |it: &Self, effort| Some(it.check_goal(goal, effort, &mut || {}));
        if let Some(harm) = harm.filter(|_| result.account.violation.is_some()) {
            result.account.cause = name_cause_of_run(self, result, harm, check);
        } else if result.refuting_run == Some(RefutingRun::Load) {
            let is_outage = harm == Some(DesignHarm::Outage);
            let is_suspect = |it: &DesignChoice, _| it.may_fail_load(is_outage);
            result.account.cause = name_cause_among(self, result, &is_suspect, check);
        }
    }

    fn priority(&self, _goal: usize) -> GoalPriority {
        GoalPriority::Essential
    }

    /// Returns whether a goal is a budget.
    fn limits_cost(&self, _goal: usize) -> bool {
        false
    }
}

pub struct DesignFix<D> {
    /// The author's design after the fix. Its edits are the instructions.
    pub design: D,
    /// The goals that it fixes, each with the number of runs that the edited design passed.
    pub runs: BTreeMap<usize, u32>,
    /// The goals that held before the edit, and fail after it. None of them is required.
    pub broken: Vec<usize>,
}
