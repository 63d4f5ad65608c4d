//! An interview scenario, which is a folder of data files. `book/text/writing-scenarios.md` describes them.

pub(crate) mod validate;

pub use kvorum_design_scenarios::scenario::{
    Answer, ClientOperation, Data, ExpectedFall, OperationKind, Probes, Sample, Scenario, Trap,
    Twist, all, find,
};
pub(crate) use kvorum_design_scenarios::scenario::{PerScenario, edition};
