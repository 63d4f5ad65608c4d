//! Runs a design's checks one call at a time, so that the page and the terminal can show progress.
//!
//! The findings wait in memory for the run that records them. That run makes any check that it doesn't find here, so a
//! restart or a second interview costs only time.

use std::sync::{Mutex, PoisonError};

use kvorum_design_check::{CheckEffort, CheckResult, is_canceled};

use crate::design::Design;
use crate::session::Session;

/// A finding, with everything that it depends on.
struct EarlyFinding {
    design: Design,
    twists: usize,
    finding: CheckResult,
}

/// Holds at most one finding for each check of one design.
static EARLY_FINDINGS: Mutex<Vec<EarlyFinding>> = Mutex::new(Vec::new());

impl Session {
    /// Runs the check at `index` of [`Session::stated_requirements`] ahead of [`Session::run_design`].
    #[doc(hidden)]
    pub fn run_check_early(&self, index: usize) {
        let (requirements, twists) = (self.requirements(), self.twist_count());
        let design = self.design();
        let Some((design, check)) = design.zip(requirements.checks().get(index)) else {
            return;
        };
        let finding = check.run(&design, &mut |_| {});
        // A search that was cut short has no verdict.
        if !is_canceled() {
            let mut all = EARLY_FINDINGS
                .lock()
                .unwrap_or_else(PoisonError::into_inner);
            all.retain(|it| {
                it.design == design && it.twists == twists && it.finding.claim != finding.claim
            });
            all.push(EarlyFinding {
                design,
                twists,
                finding,
            });
        }
    }
}

/// Returns the findings that are ready for this design, after this many twists.
pub(crate) fn early_findings(design: &Design, twists: usize) -> Vec<CheckResult> {
    let all = EARLY_FINDINGS
        .lock()
        .unwrap_or_else(PoisonError::into_inner);
    let own = all
        .iter()
        .filter(|it| it.design == *design && it.twists == twists);
    own.map(|it| it.finding.clone()).collect()
}

/// Does the same as [`Session::run_design`](Session::run_design), without the random runs, fixes and causes.
///
/// # Errors
/// Fails if no run is due.
pub fn run_design_without_random_runs(
    session: &mut Session,
    now_ms: i64,
) -> Result<(), crate::actions::InterviewRefusal> {
    session.run_design_with(&CheckEffort::WithoutRandomRuns, &|| now_ms, &mut |_| {})
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::{Design, Session, early_findings};
    use crate::phase::{Length, Level, Phase};
    use crate::requirements::reference_design;
    use crate::transcript::{Entry, Event};
    use kvorum_design_check::run_cancelable;

    #[test]
    fn only_a_finished_check_of_the_same_design_and_requirements_is_reused() {
        let event = Event::Began {
            scenario: "payments".to_owned(),
            level: Level::Junior,
            length: Length::Drill(Phase::DeepDive),
        };
        let mut session = Session::from_entries(vec![Entry { at_ms: 0, event }]).unwrap();
        session.advance(0);
        let (design, requirements) = (session.design().unwrap(), session.requirements());
        let last = requirements.checks().len() - 1;
        run_cancelable(&Arc::new(true.into()), || session.run_check_early(0));
        for index in [last, last, usize::MAX] {
            session.run_check_early(index);
        }
        assert_eq!(
            early_findings(&design, 0),
            [requirements.checks()[last].run(&design, &mut |_| {})]
        );
        let other = Design::read(&reference_design(session.scenario, 1)).unwrap();
        assert!(early_findings(&design, 1).is_empty() && early_findings(&other, 0).is_empty());
    }
}
