//! Converts a design's workload into inputs for the capacity estimate.

use kvorum::blocking::owners_needed;
use kvorum::node::Level;
use kvorum_estimator::Inputs;
use kvorum_quiz::typed;

use super::Design;
use crate::scenario::{OperationKind, Scenario};

/// The settings of a design's `[load]` section, as name and description. The names match those of `kvorum estimate`.
pub(super) const INPUTS: &[(&str, &str)] = &[
    ("users", "daily active users"),
    ("requests", "requests per user per day"),
    ("peak", "ratio of peak traffic to average traffic"),
    ("writes", "fraction of requests that are writes"),
    ("items", "number of stored items"),
    ("item", "size of one item in bytes, including its key"),
];

/// Parses `text` and stores it in the workload input called `name`.
pub(super) fn set(load: &mut Inputs, name: &str, text: &str) -> Result<(), String> {
    match name {
        "users" => load.users = typed::count(text)?,
        "requests" => load.requests_a_day = typed::count(text)?,
        "peak" => load.peak = typed::count(text)?,
        "writes" => load.write_share = typed::share(text)?,
        "items" => load.items = typed::count(text)?,
        "item" => load.item_bytes = typed::size(text)?.bytes,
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

/// Returns the workload that a scenario specifies.
pub(super) fn of(scenario: &Scenario) -> Inputs {
    let mut load = Inputs::default();
    for (name, text) in &scenario.load {
        // This can't fail, because the tests parse every scenario.
        let set = set(&mut load, name, text);
        assert_eq!(set, Ok(()), "{}: {name}", scenario.id);
    }
    load
}

impl Design {
    /// Returns the inputs for the capacity estimate: the workload, plus this design's replication factor, zones and
    /// read quorum.
    #[must_use]
    pub fn inputs(&self) -> Inputs {
        let copies = self.number("replication");
        let asked = self.scenario.doing(OperationKind::Read).map_or(1, |read| {
            let level = self.level(&read.name);
            let named = Level::NAMED.iter().find(|(name, _)| *name == level);
            let level = named.map_or_else(
                || Level::Count(level.parse().unwrap_or(1)),
                |(_, level)| *level,
            );
            owners_needed(level, copies as usize)
        });
        Inputs {
            copies: f64::from(copies),
            read_replicas: asked.max(1) as f64,
            zones: f64::from(self.number("zones")),
            ..self.load
        }
    }
}
