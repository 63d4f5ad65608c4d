//! Finds the waiver to show beside a result, wherever a table lists results without their explanations.

use kvorum_design_scenarios::internal::methods::*;

use crate::requirements::Requirements;
use crate::session::Session;
use crate::transcript::Claimed;

/// Says what a requirement that held doesn't cover, if the scenario waives anything for it.
#[must_use]
pub fn describe_waiver(session: &Session, claim: &Claimed) -> Option<String> {
    let mut rounds = (0..=session.twist_count()).rev().filter(|_| claim.held);
    rounds.find_map(|twists| {
        let requirements = Requirements::new(session.scenario, twists);
        let mut checks = requirements.checks().iter();
        checks
            .find(|it| it.name() == claim.claim)?
            .waiver(session.scenario)
    })
}
