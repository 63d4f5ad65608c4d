//! Chooses and checks a design's requirements, for `kvorum design --requirements` and for the packages.

use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use kvorum_design_board::{RunnableDesign, test_store_requirement};
use kvorum_design_check::{
    StoreFigure, StoreRequirement, run_cancelable, store_figures, store_requirements,
};
use kvorum_design_scenarios::requirements::{Requirements, scenario_twists};
use kvorum_design_scenarios::trial::{CheckResult, SearchProgress, cure_requirements};

use crate::experiment::design::test_in_parallel;

/// Why a design has no requirements to check.
pub(crate) enum RequirementsError {
    NoScenario,
    TooManyTwists { count: usize },
}

/// The requirements that apply to a design.
pub(crate) struct RequirementsPlan<'a> {
    runnable: &'a RunnableDesign<'a>,
    scenario: Option<Requirements>,
    /// The main store, if it lists its parts.
    store: Option<usize>,
}

#[derive(Default)]
pub(crate) struct RequirementsReport {
    pub(crate) scenario: Option<Vec<CheckResult>>,
    pub(crate) store: Option<StoreReport>,
}

pub(crate) struct StoreReport {
    /// The store's requirements, apart from those that the scenario has too.
    pub(crate) requirements: Vec<CheckResult>,
    /// The requirements that a sound store can give up.
    pub(crate) trade_offs: Vec<CheckResult>,
    pub(crate) figures: Vec<StoreFigure>,
}

impl<'a> RequirementsPlan<'a> {
    pub(crate) fn new(
        runnable: &'a RunnableDesign<'a>,
        twists: usize,
    ) -> Result<Self, RequirementsError> {
        let graph = runnable.graph();
        let store = graph.main_store().filter(|&it| graph.boxes[it].is_open());
        let scenario = match runnable.design() {
            None if store.is_some() && twists == 0 => None,
            None => return Err(RequirementsError::NoScenario),
            Some(design) => match scenario_twists(design.scenario).count() {
                count if twists > count => return Err(RequirementsError::TooManyTwists { count }),
                _ => Some(Requirements::new(design.scenario, twists)),
            },
        };
        Ok(Self {
            runnable,
            scenario,
            store,
        })
    }

    /// Returns `None` if the check is canceled.
    pub(crate) fn check(
        &self,
        cancel: &Arc<AtomicBool>,
        progress: &(dyn Fn(SearchProgress) + Sync),
    ) -> Option<RequirementsReport> {
        let mut report = RequirementsReport::default();
        if let Some((design, requirements)) = self.runnable.design().zip(self.scenario.as_ref()) {
            let mut findings = test_until_canceled(cancel, &|index| {
                let check = requirements.checks().get(index)?;
                Some(check.run(design, &mut &progress))
            })?;
            run_cancelable(cancel, || {
                cure_requirements(design, requirements, &mut findings, &mut &progress)
            })?;
            report.scenario = Some(findings);
        }
        if let Some(store) = self.store {
            let checked = report.scenario.as_deref().unwrap_or_default();
            let is_new = |own: &&StoreRequirement| checked.iter().all(|it| it.claim != own.claim);
            let mut others = Vec::from_iter(store_requirements().iter().filter(is_new));
            others.sort_by_key(|it| it.is_choice);
            let mut requirements = test_until_canceled(cancel, &|index| {
                let own = others.get(index)?;
                Some(test_store_requirement(self.runnable, own, &mut &progress))
            })?;
            report.store = Some(StoreReport {
                trade_offs: requirements.split_off(others.partition_point(|it| !it.is_choice)),
                requirements,
                figures: store_figures(self.runnable.graph(), store),
            });
        }
        Some(report)
    }
}

impl RequirementsReport {
    /// Returns the findings that decide whether the design passes. With a scenario, the store's own only inform.
    pub(crate) fn counted(&self) -> &[CheckResult] {
        let own = self.store.as_ref().map(|it| &it.requirements);
        self.scenario.as_ref().or(own).map_or(&[], Vec::as_slice)
    }
}

/// Runs [`test_in_parallel`]. A canceled run returns `None`, because the findings so far could look like a pass.
pub(super) fn test_until_canceled(
    cancel: &Arc<AtomicBool>,
    test: &(dyn Fn(usize) -> Option<CheckResult> + Sync),
) -> Option<Vec<CheckResult>> {
    let test_on_any_thread = |index| run_cancelable(cancel, || test(index)).flatten();
    run_cancelable(cancel, || test_in_parallel(&test_on_any_thread))
}
