//! Chooses and checks a design's requirements, for `kvorum design --requirements` and for the packages.

use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use kvorum_design_board::{CheckObserver, RunnableDesign, test_store_requirement};
use kvorum_design_check::{
    CheckEffort, StoreFigure, run_cancelable, store_figures, store_requirements,
};
use kvorum_design_scenarios::requirements::{Requirements, scenario_twists};
use kvorum_design_scenarios::trial::{CheckResult, SearchProgress, count_runs, cure_requirements};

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

#[derive(Default)]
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
    pub(crate) fn check(&self, cancel: &Arc<AtomicBool>) -> Option<RequirementsReport> {
        let mut report = self.check_counted(cancel, CheckObserver::NONE)?;
        self.check_uncounted(&mut report, cancel, &|_| {})?;
        Some(report)
    }

    /// Makes only the short runs of the checks that count, starting with the load runs. A failure there is final, and the
    /// full check reuses the runs.
    pub(crate) fn find_early_failures(&self, observer: CheckObserver<'_>) {
        let effort = CheckEffort::WithoutRandomRuns;
        let Some((design, requirements)) = self.runnable.design().zip(self.scenario.as_ref())
        else {
            self.check_store(false, &effort, &Arc::default(), observer);
            return;
        };
        let mut checks = Vec::from_iter(requirements.checks());
        checks.sort_by_key(|it| it.claim().is_some());
        test_in_parallel(&|index| {
            let (check, progress) = (checks.get(index)?, &mut &observer.progress);
            let count = &mut count_runs(check.name(), false, progress);
            (observer.found)(&check.check(design, effort.clone(), count));
            Some(())
        });
    }

    /// Checks the requirements that decide whether the design passes, and looks for their causes and fixes.
    pub(crate) fn check_counted(
        &self,
        cancel: &Arc<AtomicBool>,
        observer: CheckObserver<'_>,
    ) -> Option<RequirementsReport> {
        let (mut report, effort) = (RequirementsReport::default(), CheckEffort::default());
        let Some((design, requirements)) = self.runnable.design().zip(self.scenario.as_ref())
        else {
            report.store = Some(StoreReport {
                requirements: self.check_store(false, &effort, cancel, observer)?,
                ..StoreReport::default()
            });
            return Some(report);
        };
        let mut findings = test_until_canceled(cancel, &|index| {
            let (check, progress) = (requirements.checks().get(index)?, &mut &observer.progress);
            let count = &mut count_runs(check.name(), false, progress);
            let mut result = check.check(design, effort.clone(), count);
            (observer.found)(&result);
            check.explain(design, &mut result);
            Some(result)
        })?;
        run_cancelable(cancel, || {
            cure_requirements(design, requirements, &mut findings, &mut &observer.progress);
        })?;
        findings.iter().for_each(observer.found);
        report.scenario = Some(findings);
        Some(report)
    }

    /// Adds the results that only inform, if the store lists its parts.
    pub(crate) fn check_uncounted(
        &self,
        report: &mut RequirementsReport,
        cancel: &Arc<AtomicBool>,
        progress: &(dyn Fn(SearchProgress) + Sync),
    ) -> Option<()> {
        let Some(index) = self.store else {
            return Some(());
        };
        let observer = CheckObserver {
            progress,
            ..CheckObserver::NONE
        };
        let (store, effort) = (report.store.get_or_insert_default(), CheckEffort::default());
        if self.scenario.is_some() {
            store.requirements = self.check_store(false, &effort, cancel, observer)?;
        }
        store.trade_offs = self.check_store(true, &effort, cancel, observer)?;
        store.figures = store_figures(self.runnable.graph(), index);
        Some(())
    }

    /// Checks either the store's trade-offs or its requirements, apart from those that the scenario has too.
    fn check_store(
        &self,
        is_choice: bool,
        effort: &CheckEffort,
        cancel: &Arc<AtomicBool>,
        observer: CheckObserver<'_>,
    ) -> Option<Vec<CheckResult>> {
        let checked = self.scenario.as_ref().map_or(&[][..], Requirements::checks);
        let others = Vec::from_iter(store_requirements().iter().filter(|own| {
            own.is_choice == is_choice && checked.iter().all(|it| it.name() != own.claim)
        }));
        test_until_canceled(cancel, &|index| {
            let own = others.get(index)?;
            Some(test_store_requirement(self.runnable, own, effort, observer))
        })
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
