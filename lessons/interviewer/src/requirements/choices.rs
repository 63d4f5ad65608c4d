//! The checks that depend on a choice: one that the design leaves to its callers, or one that it has yet to make.

use crate::design::{Design, DesignClaim, ServiceClaim};
use crate::trial::{self, ClaimFinding, ClaimStatus, FaultScope, SearchProgress};

/// Tests a claim that only some callers need. It is enough that it holds for the reads of one client box.
pub(super) fn test_for_some_callers(
    design: &Design,
    claim: &DesignClaim,
    scope: FaultScope,
    progress: &mut dyn FnMut(SearchProgress),
) -> Option<ClaimFinding> {
    design.with_each_reader_alone().into_iter().find_map(|(name, alone)| {
        let mut finding = trial::search_whole_design(&alone, claim, scope, None, progress);
        finding.summary = format!("This holds for the reads of {name}, so a caller that needs it has to read as they do. {}", finding.summary);
        (finding.status == ClaimStatus::Held).then_some(finding)
    })
}

/// Tests a required data service. Its defaults are the safe choices, so they don't count as the candidate's answer.
pub(super) fn test_decided_service(
    design: &Design,
    claim: ServiceClaim,
    progress: &mut dyn FnMut(SearchProgress),
) -> ClaimFinding {
    let stores = design.stores_for_service(claim);
    match stores.iter().find_map(|it| it.undecided_setting(claim)) {
        Some(setting) => ClaimFinding::untested(format!(
            "The design turns this service on, but doesn't say how it works. Choose a value for {setting}."
        )),
        None => trial::search_any_claim(design, &DesignClaim::Service(claim), progress),
    }
}
