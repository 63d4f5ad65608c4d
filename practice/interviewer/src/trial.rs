//! Tests a design's claims and its scenario's requirements. A search is bounded by a number of runs, so every machine
//! gets the same result.

pub(crate) use kvorum_design_scenarios::trial::*;
pub use kvorum_design_scenarios::trial::{
    CheckResult, ClaimVerdict, ExampleRun, FaultFootprint, FaultTally, SearchProgress,
    SimulatedNode, VerifiedCure, cure_requirements, find_cure, script_error, search, search_claim,
    search_with_requirements, test_claim_at_index, unclaimed,
};
