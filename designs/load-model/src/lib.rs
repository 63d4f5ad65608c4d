//! A queueing model of a whole design under load.
//!
//! The real engine is too slow to simulate a million requests per second, so this crate models the same protocols.
//! Time advances in steps of about 10 ms, and each step interprets the flows of a design's graph twice:
//!
//! 1. In `fluid`, the arriving requests add their work to the processors, disks and network links that they visit.
//!    Machines with the same load form one pool, so neither the request rate nor the node count affects the run time.
//! 2. In `sample`, a few dozen requests travel through those queues, each standing for many real ones. They give the latency
//!    percentiles. A sample that times out comes back in a later step as a retry, and doesn't fill the cache.
//!
//! There is no code for retry storms or stampedes. They follow from the feedback between the two parts.
//! Start reading at `simulation`. `steady` finds the state that a run starts from and that the bill is for, and `backlog`
//! delivers the messages of queues and streams.
//!
//! ```
//! # use kvorum_lessons as _;
//! use kvorum_design::DesignDrawing;
//! use kvorum_estimator::Catalog;
//! use kvorum_load_model::run_graph;
//!
//! let text = "arrows = ['client -> store']
//!     boxes = { client = {}, store = { nodes = 3 } }
//!     workload = { rate = '1M', duration = '5s' }";
//! let result = run_graph(&DesignDrawing::parse(text)?.read()?, Catalog::built_in())?;
//! assert!(result.bottleneck.utilization > 1.0);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

#[cfg(test)]
use kvorum_lessons as _;

mod background;
mod backlog;
mod batch;
mod bottleneck;
mod cache;
mod cache_site;
mod chart;
mod concurrency;
mod cost;
mod demand;
mod error;
mod event;
mod fluid;
mod gate;
mod histogram;
mod hop;
mod machine;
mod managed;
mod notes;
mod pace;
mod partition;
mod pauses;
mod pool;
mod protocol;
mod recent_runs;
mod recorder;
mod repeats;
mod request;
mod result;
mod retry_budget;
mod routing;
mod sample;
mod services;
mod simulation;
mod sizing;
mod steady;
mod storage;
mod system;
mod table_review;
mod topology;
mod traffic;

pub use cost::{CostItem, MonthlyCost};
pub use error::DesignError;
pub use result::{
    BacklogLoad, Bottleneck, BoxLoad, LoadMetrics, LoadResult, MachineTier, OperationLoad,
    TimelineEvent, format_latency,
};
pub use services::SERVICE_SECTIONS;

pub use crate::event::is_spike;
pub use crate::machine::choose_hardware;
pub use crate::recent_runs::run_or_reuse;
pub use crate::result::DroppedCalls;
pub use crate::simulation::{monthly_cost_usd, run_graph, validate_graph};
pub use crate::sizing::{size_graph, size_primaries};
pub use crate::storage::{StoreFigures, store_figures};
pub use crate::table_review::{TableProblem, TableProblemKind, TableReview, review_tables};
