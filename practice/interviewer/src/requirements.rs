//! A scenario's requirements. Each is written once, in `requirements.toml`, and gives both a sentence of the fact sheet
//! and the checks that every design has to pass, whatever it claims.

pub(crate) use kvorum_design_scenarios::requirements::*;
pub use kvorum_design_scenarios::requirements::{
    LOAD_FAULT_PREFIX, RequirementCheck, RequirementTwist, Requirements, reference_design,
    scenario_twists,
};
