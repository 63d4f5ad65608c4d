//! The parts of a [`CheckResult`](crate::verdict::CheckResult), and the progress of the search that leads to it.

use serde::{Deserialize, Serialize};

/// One changed line of a design file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SettingEdit {
    /// The name of a setting, such as `zones` or `index.scope`, or `levels.` followed by the name of an operation.
    pub key: String,
    /// The new value in script syntax, or `None` to remove the line.
    pub value: Option<String>,
}

/// The outcome of a check.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum ClaimVerdict {
    /// No run contradicted the claim. This is evidence, not proof.
    Holds,
    /// A run contradicted the claim.
    Fails,
    /// The runs couldn't test the claim. This never passes.
    Unknown,
}

/// How often a claim was tested under one fault.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FaultTally {
    /// The fault's id, such as `cut`.
    pub id: String,
    /// A one-sentence description of the fault.
    pub title: String,
    /// The number of runs that tested the claim. A run in which no write was acknowledged, for example, says nothing
    /// about lost writes and isn't counted.
    pub runs: u32,
}

/// One run of the simulator that can be replayed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExampleRun {
    /// The fault's id.
    pub fault: String,
    /// A one-sentence description of the fault.
    pub title: String,
    /// What the clients observed.
    pub why: String,
    /// A script that reproduces the run, with `kvorum run` or in the player. For a run of the load model, this is a
    /// design file instead, and `fault` starts with `load-`.
    /// For a run of the whole design, `fault` starts with `system-`. The script then replays the store's part, and its
    /// comments tell the rest.
    pub script: String,
    /// The 1-based number of the script line that fails, if any.
    pub step: Option<usize>,
    /// The parts of the cluster that the fault hits.
    pub hit: FaultFootprint,
}

/// The parts of the simulated cluster that a fault hits. Nodes and zones are named as in scripts: `n3` and `z2`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FaultFootprint {
    /// The nodes that crash, lose a disk, are cut off, slow down, have a wrong clock or join.
    pub nodes: Vec<String>,
    /// The zones whose nodes are all in `nodes`.
    pub zones: Vec<String>,
    /// The pairs of nodes that a network partition separates.
    pub links: Vec<[String; 2]>,
    /// The cluster before the fault.
    pub layout: Vec<SimulatedNode>,
    /// Each client's name, with the node that it contacted last.
    pub clients: Vec<[String; 2]>,
}

/// A node of the simulated cluster, and its role for the key under test.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SimulatedNode {
    /// The node's name.
    pub node: String,
    /// The name of the node's zone.
    pub zone: String,
    /// Whether the node stores the key.
    pub replica: bool,
    /// Whether the node leads the key's partition.
    pub leader: bool,
}

/// A fix for a failed claim: a design change with which the claim passed every planned simulator run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct VerifiedCure {
    /// A sentence that describes the change.
    pub text: String,
    /// The change as an order, which is the same for every claim that it fixes.
    #[serde(skip)]
    pub instruction: String,
    /// The lines of the design file to change.
    pub changes: Vec<SettingEdit>,
    /// A claim that held before the change and fails after it, if there is one.
    pub breaks: Option<String>,
    /// The number of runs that tested the claim with the fix applied.
    pub runs: u32,
}

/// The state of a search, which is reported after every run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SearchProgress {
    /// The text of the claim that is being tested or fixed.
    pub claim: String,
    /// Whether the search is looking for a fix, as opposed to a counterexample.
    pub curing: bool,
    /// The number of runs so far.
    pub runs: u32,
}
