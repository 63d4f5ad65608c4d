//! Converts a design's workload into inputs for the capacity estimate.

use kvorum::base::internal::units;
use kvorum_estimator::{Catalog, Hardware, HardwareRole, Inputs};

use super::Design;
use crate::scenario::Scenario;

pub const SECONDS_PER_DAY: f64 = 86_400.0;
/// The settings of a design's `[load]` section, as name and description. The names match those of `kvorum estimate`.
const INPUTS: &[(&str, &str)] = &[
    ("users", "daily active users"),
    ("requests", "requests per user per day"),
    ("peak", "ratio of peak traffic to average traffic"),
    ("writes", "fraction of requests that are writes"),
    ("items", "number of stored items"),
    ("item", "size of one item in bytes, including its key"),
    ("memory", "memory per node, if all data is kept in memory"),
];

/// Parses `text` and stores it in the workload input called `name`.
pub(crate) fn set_workload_input(load: &mut Inputs, name: &str, text: &str) -> Result<(), String> {
    let size = || match units::parse_size(text)? {
        0.0 => Err(format!(
            "'{}' is not a size such as 500MB; it must be above zero",
            text.trim()
        )),
        bytes => Ok(bytes),
    };
    match name {
        "users" => load.users = units::parse_count(text)?,
        "requests" => load.requests_a_day = units::parse_count(text)?,
        "peak" => load.peak = units::parse_count(text)?,
        "writes" => load.write_share = units::parse_fraction(text)?,
        "items" => load.items = units::parse_count(text)?,
        "item" => load.item_bytes = size()?,
        "memory" => {
            // Memory takes the place of the disk, and there is no compaction.
            load.disk_bytes = size()?;
            (load.write_amplification, load.miss_rate) = (1.0, 0.0);
        }
        _ => {
            let names: Vec<&str> = INPUTS.iter().map(|(name, _)| *name).collect();
            return Err(format!(
                "there is no load setting '{name}'; use one of: {}",
                names.join(", ")
            ));
        }
    }
    Ok(())
}

/// Checks that a scenario's `[load]` is complete, and that every number is valid and above zero.
pub(crate) fn check_workload(scenario: &Scenario) -> Result<(), String> {
    let mut load = Inputs::default();
    for (name, text) in &scenario.load {
        set_workload_input(&mut load, name, text).map_err(|it| format!("{name}: {it}"))?;
    }
    let values = [
        load.users,
        load.requests_a_day,
        load.peak,
        load.write_share,
        load.items,
        load.item_bytes,
    ];
    for ((name, about), value) in INPUTS.iter().zip(values) {
        if !scenario.load.contains_key(*name) || value <= 0.0 {
            return Err(format!("needs {name} ({about}), with a value above zero"));
        }
    }
    Ok(())
}

/// Returns the workload that a scenario specifies.
pub fn scenario_workload(scenario: &Scenario) -> Inputs {
    let mut load = Inputs::default();
    for (name, text) in &scenario.load {
        // This can't fail, because every scenario on offer passes `check_workload`.
        let set = set_workload_input(&mut load, name, text);
        assert_eq!(set, Ok(()), "{}: {name}", scenario.id);
    }
    load
}

/// Returns the part of `load` that reaches the store, if the scenario's clients answer some requests themselves.
pub fn store_workload(scenario: &Scenario, mut load: Inputs) -> Inputs {
    if let Some(rate) = scenario.requirements.store_rate {
        let usual = scenario_workload(scenario);
        load.requests_a_day *=
            rate * SECONDS_PER_DAY / (usual.users * usual.requests_a_day * usual.peak);
    }
    load
}

impl Design {
    /// Returns the inputs for the capacity estimate: the workload, plus this design's replication factor, zones and
    /// read quorum.
    #[must_use]
    pub fn inputs(&self) -> Inputs {
        self.estimator_inputs_for_load(self.load)
    }
}

/// Returns the requests per second at the peak.
pub(crate) fn peak_rate(load: &Inputs) -> f64 {
    load.users * load.requests_a_day * load.peak / SECONDS_PER_DAY
}

/// Returns the load model's settings for a scenario's load.
pub fn workload_defaults(load: &Inputs, catalog: &Catalog) -> Vec<(&'static str, String)> {
    let read_percent = ((1.0 - load.write_share) * 1e8).round() / 1e6;
    let mut defaults = vec![
        ("workload.rate", format!("{:.0}", peak_rate(load).max(1.0))),
        ("workload.peak", load.peak.to_string()),
        ("workload.reads", format!("{read_percent}%")),
        ("workload.size", format!("{:.0}B", load.item_bytes)),
        ("workload.keys", format!("{:.0}", load.items.max(2.0))),
    ];
    if is_in_memory_workload(load) {
        defaults.push((
            "store.hardware",
            catalog.default_hardware(HardwareRole::Cache).name.clone(),
        ));
    }
    defaults
}

pub fn is_in_memory_workload(load: &Inputs) -> bool {
    load.miss_rate == 0.0
}

/// Returns the machine that the interview assumes for a workload.
pub fn assumed_hardware(inputs: &Inputs) -> &'static Hardware {
    Catalog::built_in().default_hardware(match is_in_memory_workload(inputs) {
        true => HardwareRole::Cache,
        false => HardwareRole::Store,
    })
}
