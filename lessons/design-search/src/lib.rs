//! Runs a whole design, and searches for a fault that breaks one of its guarantees.
//!
//! ```text
//!   claim + graph --> subject --> plans --> run --> judge --> search --> shrunk story, cure
//!                                            |
//!                         interpreter (the flows), caches, deliveries, stores (the real engine)
//!                                            |
//!                                    network and executor
//! ```
//!
//! A run follows a few requests for one key. Each box has a few servers, each with a zone and a region, and each store
//! is a small cluster of the real engine. The faults come from the graph: a run without any lists every message, and
//! later runs delay or lose each one, or crash the server at either end. Other runs fail each arrow, server, zone and
//! region for a while. No code here knows about dual writes, stale fills or any other particular mistake.

#![allow(
    missing_docs,
    reason = "every item is internal, and many names need no comment"
)]

mod caches;
mod claim;
mod cure;
mod deliveries;
mod executor;
mod faults;
mod hot_key;
mod interpreter;
mod judge;
mod network;
mod plans;
mod regions;
mod run;
mod search;
mod store_scripts;
mod stores;
mod story;
mod subject;

/// The interface for Kvorum's other crates. It can change in any release.
#[doc(hidden)]
pub mod internal {
    pub use crate::claim::{CLAIM_WORDINGS, ClaimScope, SystemClaim, SystemGuarantee};
    pub use crate::cure::{SystemCure, find_system_cure};
    pub use crate::search::{SystemCounterexample, SystemFinding, SystemVerdict, search_system};
    pub use crate::store_scripts::StorePosition;
    pub use crate::story::{StoryKind, StoryStep};
}
