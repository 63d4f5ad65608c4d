//! Compares review schedules by simulating learners and measuring their recall on the day of the interview.
//!
//! Each learner is generated from a seed, and studies for the same period once under every schedule. A schedule sees
//! only which answers were correct. The result is the true probability of recall, excluding guesses, averaged over all
//! practice questions. It is reported both with and without weights for the importance of their concepts.

pub(crate) mod comparison;
mod learner_model;
mod report;
mod schedule;

pub use learner_model::{Law, Mind};
pub use report::{ScheduleOutcome, SimulationReport};
pub use schedule::{Schedule, ScheduleKind};

/// The maximum number of learners, so that a mistyped number can't make the simulation run forever.
pub const LEARNERS_MAX: u32 = 10_000;
/// The maximum number of days to simulate.
pub const DAYS_MAX: u32 = 365;

/// The parameters of a simulation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SimulationOptions {
    /// The number of learners per forgetting model, from 2 to [`LEARNERS_MAX`].
    pub learners: u32,
    /// The number of days until the interview, from 1 to [`DAYS_MAX`].
    pub days: u32,
    /// The daily study time, in minutes.
    pub minutes: u32,
    /// The seed for all random choices.
    pub seed: u64,
}

impl Default for SimulationOptions {
    fn default() -> Self {
        Self {
            learners: 200,
            days: 30,
            minutes: 20,
            seed: 1,
        }
    }
}

/// The arbitrary start time of every simulation, in milliseconds since the Unix epoch.
const START_MS: i64 = 1_700_000_000_000;
