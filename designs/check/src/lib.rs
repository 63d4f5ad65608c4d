//! The one judge of a design's claims. The page, the command, both packages, the challenges and the interview all call
//! `check`, and supply only a context.
//!
//! ```text
//!   check(graph, claim, context) --> holds, fails or not tested --> find_cause, find_fix
//!       |-- scripts    a scenario's own faults, a store's requirements, the data services and hot keys
//!       |-- sweep      each single fault, through every box
//!       |-- load run   errors, latency and backlogs at full traffic
//!       |-- pairs      two events that have to line up
//!       |-- random     several faults at once, through every box
//!       '-- full size  how long requests fail when a store loses a zone
//! ```
//!
//! A claim fails as soon as any of these refutes it. It holds only if every one that applies has tested it. The result is
//! one record, and only `account` words it. `overview` sums up all of a design's results.

#![allow(
    missing_docs,
    reason = "only Kvorum uses this crate, and many names need no comment"
)]

#[cfg(test)]
use kvorum_lessons as _;

mod account;
mod assumptions;
mod capacity;
mod check;
mod choice;
mod difference;
mod effort;
mod experiment;
mod finding;
mod fix;
mod load;
mod overview;
mod products;
mod scripts;
mod steps;
mod symptom;
mod unrun;
mod verdict;

pub use kvorum_design_search::{FAULT_TABLE, FaultClass, FaultRules, join_with_and};

pub use crate::account::{ResultAccount, WaivedFault};
pub use crate::capacity::{LoadDemand, LoadMeasure, LoadVerdict, fill_ratio_max, judge_budget};
pub use crate::check::{CheckContext, check, draw_store_alone, stores_with_service};
pub use crate::choice::{
    DesignChoice, DesignHarm, FoundCause, NamedCause, design_choices, find_cause,
    find_cause_of_run, name_cause_of_run, running_value,
};
pub use crate::difference::RunDifference;
pub use crate::effort::*;
pub use crate::experiment::*;
pub use crate::finding::*;
pub use crate::fix::{
    DesignFix, DrawingEdits, EditableDesign, EditedPlace, FixableDesign, GoalPriority, find_fix,
};
pub use crate::load::{
    LOAD_FAULT_PREFIX, judge_availability, judge_background_work, judge_latency, judge_load_run,
};
pub use crate::overview::{FailureGroup, OverviewRow, ResultBrief, ResultOverview};
pub use crate::scripts::*;
pub use crate::steps::*;
pub use crate::symptom::describe_shortage;
pub use crate::verdict::{CheckResult, CounterexampleStep, SYSTEM_FAULT_PREFIX, StoreMoment};
pub use kvorum_scene::*;
