//! Runs a whole design, and searches for a fault that breaks one of its guarantees.
//!
//! ```text
//!   claim + graph --> subject --> plans --> run --> judge --> search --> shrunk story, cause
//!                                            |
//!                         interpreter (the flows), caches, deliveries, stores (the real engine)
//!                                            |
//!                                    network and executor
//! ```
//!
//! A run follows a few requests for one key. Each box has a few servers, each with a zone and a region, and each store
//! is a small cluster of the real engine. `fault_table` lists the kinds of fault, and the graph decides where they can
//! strike. A sweep tries them one at a time, a second stage lines up pairs of events, and seeded random runs combine more.
//! The verdict itself comes from
//! `kvorum-design-check`, which also consults the load run.

#![allow(
    missing_docs,
    reason = "only Kvorum uses this crate, and many names need no comment"
)]

mod caches;
mod cause;
mod deliveries;
mod engine_settings;
mod executor;
mod fault_table;
mod faults;
mod hot_key;
mod indexes;
mod interpreter;
mod judge;
mod linearizability;
mod network;
mod plans;
mod regions;
mod run;
mod scale;
mod search;
mod shared_runs;
mod store_scripts;
mod stores;
mod story;
mod subject;

pub use kvorum_design::join_with_and;

pub use crate::cause::RunDiagnosis;
pub use crate::engine_settings::mechanism_settings;
pub use crate::fault_table::{FAULT_TABLE, FaultClass};
pub use crate::scale::StoreSize;
pub use crate::search::{
    FaultRules, RefutingPlan, SearchStage, SystemCounterexample, SystemFinding, search_system,
};
pub use crate::store_scripts::StorePosition;
pub use crate::story::names::node_name_prefix;
pub use crate::story::{StoryKind, StoryStep};
