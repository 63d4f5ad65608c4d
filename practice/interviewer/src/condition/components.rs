//! What a design consists of: its store's parts in a scenario that designs a store, and otherwise its kinds of box.

use kvorum_design::{CheckSubject, ManagedStore};
use kvorum_estimator::Catalog;

use super::Conditions;
use crate::design::Design;
use crate::requirements::reference_design;
use crate::scenario::{PerScenario, Scenario};

/// The group of parts that detect failures and recover from them, which each protocol does in its own way.
const FAILURES_GROUP: &str = "Failures";

pub(crate) struct DrawnComponents {
    scenario: &'static Scenario,
    /// The names of the main store's working parts, or the kinds of the boxes that requests reach.
    names: Vec<&'static str>,
    /// The parts that the candidate didn't choose.
    stand_ins: Vec<&'static str>,
    /// Whether a part that doesn't run could do a missing part's job.
    pub(super) is_partly_unknown: bool,
}

impl DrawnComponents {
    /// Returns `None` if the scenario is about the inside of the store, and that is a managed one.
    pub(super) fn new(design: &Design) -> Option<Self> {
        let graph = design.to_graph(Catalog::built_in()).ok()?;
        let main = graph.main_store()?;
        let parts = graph.store_parts(main);
        let names = if design.scenario.designs_store() {
            (graph.boxes[main].as_store()?.managed == ManagedStore::None).then_some(())?;
            let working = parts.iter().filter(|it| it.idle.is_none());
            working.map(|it| it.part.name.as_str()).collect()
        } else {
            let reached = (0..graph.operations.len()).flat_map(|it| graph.reached_boxes(it));
            reached.map(|it| graph.boxes[it].kind().word()).collect()
        };
        let mut unrun = graph.boxes[main].unrun.iter();
        let is_partly_unknown = unrun
            .any(|it| it.changes_the_store() && it.affects.contains(&CheckSubject::Replication));
        // What a store does by default says nothing about a protocol that Kvorum doesn't run.
        let stand_ins = parts.iter().filter(|it| {
            let depends_on_protocol = it.part.is_built_in || it.part.group == FAILURES_GROUP;
            it.stands_in_for.is_some() || is_partly_unknown && depends_on_protocol
        });
        Some(Self {
            scenario: design.scenario,
            names,
            stand_ins: stand_ins.map(|it| it.part.name.as_str()).collect(),
            is_partly_unknown,
        })
    }

    /// Tests `has`, `lacks` and `in_reference`.
    pub(super) fn meet(&self, when: &Conditions) -> bool {
        static REFERENCE: PerScenario<Vec<&str>> = PerScenario::new();
        let reference = REFERENCE.get_or_init(self.scenario, || {
            let design = Design::read_for(self.scenario, &reference_design(self.scenario, 0));
            let components = design.ok().and_then(|it| Self::new(&it));
            components.map_or(Vec::new(), |it| it.names)
        });
        let mut lacked = when.lacks.iter().map(String::as_str);
        let is_chosen = |name| self.names.contains(&name) && !self.stand_ins.contains(&name);
        when.has.iter().map(String::as_str).all(is_chosen)
            && lacked
                .clone()
                .all(|it| !self.is_partly_unknown && !self.names.contains(&it))
            && (!when.in_reference || lacked.any(|it| reference.contains(&it)))
    }
}
