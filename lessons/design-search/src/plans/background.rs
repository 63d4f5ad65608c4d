//! Times faults by the progress of a write that goes on after its client has the reply.

use std::collections::BTreeSet;

use kvorum_design::internal::{BehaviorKind, BoxIndex, FlowStep};

use super::{PlanAction, RunPlan, RunPlanner};
use crate::faults::FaultDomain::{Everything, Region, Servers, Zone};
use crate::faults::LastingFault::{Crash, Destroy, Isolate};
use crate::network::BoxServer;

impl RunPlanner<'_> {
    /// Returns the plans in which a box fails after it has accepted a write, and before it passes the write on.
    pub(super) fn handoff_plans(self) -> Vec<RunPlan> {
        let (subject, mut plans) = (self.subject, Vec::new());
        let delivers = |it: &BoxServer| {
            matches!(
                subject.graph.operations[subject.source.operation].flows[it.index][..],
                [FlowStep::Deliver(_), ..]
            )
        };
        for server in subject
            .servers
            .iter()
            .filter_map(|it| it.first().copied())
            .filter(delivers)
        {
            let mut faults = vec![
                ("node", Crash(Servers(vec![server]))),
                ("power", Crash(Everything)),
                ("zone-destroyed", Destroy(Zone(server.zone))),
            ];
            faults.extend(
                (subject.graph.regions.count > 1)
                    .then_some(("region-loss", Destroy(Region(server.region)))),
            );
            for (id, fault) in faults {
                let plan = self
                    .plan(id)
                    .read_everywhere()
                    .write(self.senders(subject.source)[0]);
                plans.push(
                    plan.then(PlanAction::Reach(server.index))
                        .inject(&fault)
                        .observe(),
                );
            }
        }
        plans
    }

    /// Returns the boxes that get the tested write in the background.
    fn background_boxes(self) -> BTreeSet<BoxIndex> {
        let (graph, source, mut boxes) =
            (&self.subject.graph, self.subject.source, BTreeSet::new());
        // The arrows come in the order in which a request follows them.
        for index in graph.arrows_used(source.operation, &[source.client]) {
            let arrow = &graph.arrows[index];
            let steps = &graph.operations[source.operation].flows[arrow.from];
            if arrow.options.is_async
                || boxes.contains(&arrow.from)
                || steps.iter().any(|it| matches!(it, FlowStep::Deliver(_)))
            {
                boxes.insert(arrow.to);
            }
        }
        boxes
    }

    /// Returns the plans in which such a box fails after the write has arrived. In the other plans, the fault comes
    /// first, so the delivery makes up for the loss.
    pub(super) fn delivered_plans(self) -> Vec<RunPlan> {
        let (subject, boxes) = (self.subject, self.background_boxes());
        if boxes.is_empty() {
            return Vec::new();
        }
        let written = self.plan("power").write(self.senders(subject.source)[0]);
        let mut plans = vec![
            written
                .then(PlanAction::Drain)
                .inject(&Crash(Everything))
                .observe(),
        ];
        let stores = boxes
            .iter()
            .filter_map(|&it| subject.servers[it].first().copied());
        for first in stores.filter(|&it| subject.kind(it) == BehaviorKind::Store) {
            if subject.has_regional_copies(first.index) {
                let region = Region(first.region);
                let written = self.plan("region-loss").write(self.sides(&region)[0]);
                plans.push(
                    written
                        .then(PlanAction::Arrive(first.index))
                        .inject(&Destroy(region))
                        .observe(),
                );
            }
            let zones = BTreeSet::from_iter(subject.peers(first).map(|it| (it.region, it.zone)));
            let in_zone = |zone| {
                subject
                    .peers(first)
                    .filter(move |it| (it.region, it.zone) == zone)
            };
            let mut groups = Vec::from_iter(subject.peers(first).map(|it| ("disk-loss", vec![it])));
            let larger = zones
                .into_iter()
                .map(|it| Vec::from_iter(in_zone(it)))
                .filter(|it| it.len() > 1);
            groups.extend(larger.map(|it| ("isolated-zone-destroyed", it)));
            for (id, servers) in groups {
                let domain = Servers(servers);
                let mut plan = self.plan(id).inject(&Isolate(domain.clone()));
                if subject.graph.boxes[first.index]
                    .as_store()
                    .is_some_and(|it| it.sloppy)
                {
                    // The nodes have to notice the partition before they pick fallbacks.
                    plan = plan.then(PlanAction::FailOver);
                }
                let delivered = plan
                    .write(self.sides(&domain)[0])
                    .then(PlanAction::Arrive(first.index));
                plans.push(delivered.inject(&Destroy(domain)).observe());
            }
        }
        plans
    }
}
