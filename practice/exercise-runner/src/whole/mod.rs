//! Tests for exercises in which the learner implements a whole node. Several nodes run on a simulated network, and the
//! responses to clients are checked for consistency.
//!
//! A [`NodeFaultProfile`] generates random [`Scene`]s for each stage, and the simulator runs them. The first scene that
//! violates a rule is shrunk and shown as a script.

mod directed;
mod history;
mod hunt;
mod messages;
mod output;
pub(crate) mod raft;
mod run;
mod scenario;
mod script;
pub(crate) mod single_node;
mod stages;
mod world;

use kvorum::base::hash::hash64_with;
use kvorum::base::rng::Rng;

use super::form::Layer;

pub(crate) use directed::DirectedTest;
pub use history::{Asked, Ended};
pub use hunt::find_first_failing_seed;
pub use output::NodeOutputLine;
pub(crate) use run::FinalPhase;
pub use scenario::{Act, Scene};
pub use world::USUAL;

/// The test suite for a whole-node exercise. The exercise's adapter must define `new`, `run`, `done` and `held`, as the
/// adapter of `tiny-dynamo` does.
#[derive(Clone, Copy, Debug)]
pub struct NodeFaultProfile {
    /// The test stages, in order of increasing difficulty.
    pub stages: &'static [Stage],
    /// Validates the response at the given index against the history so far, and returns a short explanation if it is
    /// wrong. It is also called at the end, with each key's converged value presented as a `get`.
    pub judge: fn(&[Asked], usize) -> Result<(), String>,
}

/// A group of random scenarios that test the learner's nodes under one kind of fault.
#[derive(Clone, Copy, Debug)]
pub struct Stage {
    /// A description of the stage, as a sentence without a final period.
    pub name: &'static str,
    /// The test layer under which this stage is reported.
    pub layer: Layer,
    /// The number of random scenarios to run.
    pub cases: u32,
    /// Generates one random scenario.
    pub draw: fn(&mut Rng) -> Scene,
}

impl Stage {
    /// Returns the random number generator for this stage's scenarios, derived from `seed` and the stage's name.
    fn scenario_rng(&self, seed: u64) -> Rng {
        Rng::from_seed(hash64_with(seed, self.name.as_bytes()))
    }
}
