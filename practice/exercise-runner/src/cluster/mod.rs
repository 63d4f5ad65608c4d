//! The last test layer. A simulated cluster runs with the learner's code as one of its components, faults are injected,
//! and the engine's checkers verify the result.
//!
//! ```text
//!   scenario --> five-node cluster --> part (implements an engine trait) --> Object --> the learner's object
//!                    '--> checkers                                             '--> Stage: stops the run on an error
//! ```
//!
//! A part is an adapter in the exercise's folder that implements an engine trait by calling [`Object`]s. An exception,
//! a timeout or an invalid result stops the run, and is reported in the same way as in the other layers.
//!
//! The Python and Java packages use the same adapters for the [pluggable](pluggable) exercises. There, the learner's
//! object lives [in the same process](in_process).

mod combined;
mod in_process;
mod kinds;
mod object;
mod pluggable;
mod runner;
mod script;

use std::sync::Arc;

use kvorum::script::torture::FaultProfile;
use kvorum::sim::OwnParts;

pub use combined::combine_parts;
pub(super) use kinds::ClusterTest;
pub use kinds::Front;
pub use object::{Object, Stage};
pub use pluggable::{PLUGGABLE_EXERCISES, PluggableExercise};

/// A cluster test in which the learner's code replaces one of the engine's components.
#[derive(Clone, Copy, Debug)]
pub struct Part {
    /// The property being tested, as a sentence without a final period.
    pub name: &'static str,
    /// The cluster settings and the kinds of faults to inject.
    pub ordeal: FaultProfile,
    /// Extra script lines that run after all faults have ended, to check guarantees specific to this component.
    pub then: &'static [&'static str],
    /// The number of random scenarios to run.
    pub cases: u32,
    /// Creates the adapter for one cluster run.
    pub made: fn(&Stage) -> Arc<dyn OwnParts>,
}
