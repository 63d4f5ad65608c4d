//! What the design API returns. `bindings/generate_records.py` turns these types, and those of their fields, into Python
//! and Java. Their names, fields and comments are therefore public.

use kvorum_design::WrittenSettings;
use kvorum_design_check::ClaimVerdict;
use kvorum_design_check::CounterexampleStep;
use kvorum_design_scenarios::trial::VerifiedCure;
use kvorum_load_model::LoadResult;
use serde::{Deserialize, Serialize};

/// The contents of a design file. Settings are text, and those that the file leaves at their defaults are missing.
#[derive(Serialize)]
pub(super) struct DesignContents {
    /// The design file, in TOML.
    pub(super) text: String,
    /// The ID of the interview scenario that the design answers, if any.
    pub(super) scenario: Option<String>,
    /// The boxes.
    pub(super) boxes: Vec<DesignBox>,
    /// The arrows. A box writes to its targets in this order.
    pub(super) arrows: Vec<DesignArrow>,
    /// The operations. Without any, the design has `get` and `put`.
    pub(super) operations: Vec<DesignEntry>,
    /// The attributes that keys can use.
    pub(super) attributes: Vec<DesignEntry>,
    /// The tables.
    pub(super) tables: Vec<DesignEntry>,
    /// The guarantees that the design claims.
    pub(super) claims: Vec<String>,
    /// The settings of the traffic.
    pub(super) workload: WrittenSettings,
    /// The settings of the regions.
    pub(super) regions: WrittenSettings,
    /// The faults and spikes of the load run.
    pub(super) events: Vec<String>,
    /// What Kvorum guessed or left out, if it has just imported the design from Mermaid or Excalidraw.
    pub(super) import_notes: Vec<String>,
}

/// One box of a design.
#[derive(Serialize)]
pub(super) struct DesignBox {
    /// The name that arrows and events use.
    pub(super) id: String,
    /// What the box models, such as `cache` or `raft`.
    pub(super) kind: String,
    /// The settings, such as `nodes`.
    pub(super) settings: WrittenSettings,
}

/// One operation, attribute or table of a design.
#[derive(Serialize)]
pub(super) struct DesignEntry {
    /// The name.
    pub(super) name: String,
    /// The settings, such as a table's `partition`.
    pub(super) settings: WrittenSettings,
}

/// One part of a store, such as its write-ahead log.
#[derive(Serialize)]
pub(super) struct StorePart {
    /// The name in a design file, such as `merkle trees`.
    pub(super) name: &'static str,
    /// What the part does.
    pub(super) purpose: &'static str,
    /// What the part costs the store.
    pub(super) price: &'static str,
    /// The names of the store's settings that tune it.
    pub(super) settings: Vec<String>,
    /// Why the part has nothing to do in this store, if that is so.
    pub(super) idle_reason: Option<String>,
}

/// One arrow of a design.
#[derive(Serialize)]
pub(super) struct DesignArrow {
    /// The ID of the box where the arrow starts.
    pub(super) source: String,
    /// The ID of the box that it points to.
    pub(super) target: String,
    /// The settings, such as `retries`.
    pub(super) settings: WrittenSettings,
}

/// A design's latency, errors and cost under its workload. They come from a queueing model, not from a measurement.
#[derive(Serialize)]
pub(super) struct LoadRun {
    #[serde(flatten)]
    pub(super) result: LoadResult,
    /// Whether, in the last sixth of the run, a backlog grows or a box other than a cache can't keep up.
    pub(super) is_overloaded: bool,
    /// The main findings, one per line.
    pub(super) description: String,
    /// The charts of the run, as an SVG document.
    pub(super) svg: String,
}

/// The result of checking one claim or requirement.
#[derive(Serialize, Deserialize)]
pub(super) struct ClaimResult {
    /// The text of the claim or requirement.
    pub(super) claim: String,
    /// Whether it holds, fails or is unknown.
    pub(super) verdict: ClaimVerdict,
    /// The number of runs that were tried.
    pub(super) runs: u32,
    /// The extent of the search, or the reason why the verdict is unknown.
    pub(super) summary: String,
    /// The run that breaks the claim, if it fails.
    pub(super) counterexample: Option<DesignCounterexample>,
    /// A change that makes a failed claim hold, if one was found.
    pub(super) fix: Option<VerifiedCure>,
    /// The verdict, the counterexample and the fix, as text.
    pub(super) description: String,
}

/// The contents of a package's `CheckReport`, which documents them.
#[derive(Default, Serialize)]
pub(super) struct RequirementResults {
    pub(super) results: Vec<ClaimResult>,
    pub(super) extra_requirements: Vec<ClaimResult>,
    pub(super) trade_offs: Vec<ClaimResult>,
    pub(super) figures: Vec<StoreFigure>,
}

/// One measurement of a small, simulated copy of a store. A lower value is better.
#[derive(Serialize)]
pub(super) struct StoreFigure {
    /// The figure's ID, such as `write-latency`.
    pub(super) id: String,
    /// What the figure measures.
    pub(super) title: String,
    /// The value, unless the store has nothing to measure or the requests failed.
    pub(super) value: Option<f64>,
    /// The unit of the value, such as `ms`. It is empty for a count.
    pub(super) unit: &'static str,
    /// The value with its unit.
    pub(super) text: String,
}

/// A run that breaks a claim.
#[derive(Serialize, Deserialize)]
pub(super) struct DesignCounterexample {
    /// The fault, and what the clients observed.
    pub(super) description: String,
    /// The steps, if this is a run of the whole design.
    pub(super) steps: Vec<CounterexampleStep>,
    /// The scenario script that replays what the store did, unless this is a load run.
    pub(super) script: Option<String>,
    /// The charts as an SVG document, if this is a load run.
    pub(super) svg: Option<String>,
}

/// The number of nodes that a workload needs, and the arithmetic behind it.
#[derive(Serialize)]
pub(super) struct CapacityEstimate {
    /// The number of nodes. With several zones, it leaves room for the loss of one.
    pub(super) nodes: u64,
    /// The name of the step that determines that number, or `N` for the replication factor.
    pub(super) deciding_factor: &'static str,
    /// The name of the hardware profile.
    pub(super) hardware: String,
    /// The fraction of the reads that go to disk. Unless you set it, it rises if the working set doesn't fit in memory.
    pub(super) miss_rate: f64,
    /// The steps, in order.
    pub(super) steps: Vec<EstimateStep>,
    /// The steps and the result, as text.
    pub(super) description: String,
}

/// One step of a capacity estimate.
#[derive(Serialize)]
pub(super) struct EstimateStep {
    /// The name of the computed quantity.
    pub(super) name: &'static str,
    /// The formula, in terms of the inputs and earlier steps.
    pub(super) formula: &'static str,
    /// The computed value.
    pub(super) value: f64,
    /// The unit of the value: `/s`, `B`, `B/s`, `nodes`, `s`, or `x` for a factor.
    pub(super) unit: &'static str,
}
