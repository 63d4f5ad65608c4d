//! The work on a store that no client waits for: its data services, and the rebuild of a node.

use kvorum_estimator::NodeDemand;
use kvorum_estimator::{Inputs, format_quantity};

use crate::event::{EventAction, EventTarget};
use crate::machine::MachineWork;
use crate::pool::{Access, Location};
use crate::protocol::FirstReplica;
use crate::request::LiveReplicas;
use crate::system::LoadSystem;
use crate::topology::KeyRange;

/// Adds `seconds` of the data services' work. A read goes to a leader, and a write to every replica.
pub(crate) fn add_service_work(system: &mut LoadSystem<'_>, seconds: f64) {
    let graph = system.graph;
    for (index, model) in system.boxes.iter().enumerate().filter(|it| it.1.is_reached) {
        let (Some(store), Some(work)) = (graph.boxes[index].as_store(), model.services.per_second)
        else {
            continue;
        };
        let regions = graph.regions_of(index);
        for (access, region) in regions
            .clone()
            .flat_map(|it| [(Access::Read, it), (Access::Write, it)])
        {
            let working = if access == Access::Write {
                store.replication as f64
            } else {
                1.0
            };
            let (region, seconds) =
                match access == Access::Write && system.cluster_regions(index) == 1 {
                    true => (region, seconds),
                    false => (
                        system.target_region(index, region),
                        seconds / regions.len() as f64,
                    ),
                };
            for (group, fraction) in system.sites[system.site_index(index, region)]
                .groups
                .overlapping(KeyRange::all(false))
            {
                let live = LiveReplicas::new(
                    &system.pools,
                    &group.replicas,
                    FirstReplica::Leader,
                    Location { region, zone: 0 },
                    false,
                );
                live.distribute_requests(working, seconds * fraction, |pool, count| {
                    system.pools[pool]
                        .arrivals
                        .add(&work[access as usize], count)
                });
            }
        }
    }
}

/// Gives each rebuild without an end the time that its data takes. Returns a note on the cost of each.
pub(crate) fn schedule_rebuilds(system: &mut LoadSystem<'_>) -> Vec<String> {
    let mut notes = Vec::new();
    for event in system
        .events
        .iter_mut()
        .filter(|it| it.action == EventAction::Rebuild)
    {
        let EventTarget::Node(index, _) = event.target else {
            continue;
        };
        let Some([bytes, ..]) = system.boxes[index].space else {
            continue;
        };
        if event.end.is_infinite() {
            event.end = event.start + bytes / Inputs::default().rebuild_rate;
        }
        let (each, seconds) = (&system.graph.boxes[index], event.end - event.start);
        let usd = bytes / 1e9
            * system.catalog.traffic.cross_zone_usd_per_gb
            * f64::from(each.zones().len() > 1);
        notes.push(format!(
            "Rebuilding a node of {} copies {} in {}, and the traffic costs ${usd:.2}. Its keys have one replica less until then.",
            each.name(),
            format_quantity(bytes, "B"),
            format_quantity(seconds, "s")
        ));
    }
    notes
}

/// Adds one step of the reads with which the other nodes of a store fill a new one.
pub(crate) fn add_rebuild_work(system: &mut LoadSystem<'_>, now: f64, step: f64) {
    for event in system
        .events
        .iter()
        .filter(|it| it.action == EventAction::Rebuild && it.is_active(now))
    {
        let EventTarget::Node(index, _) = event.target else {
            continue;
        };
        let (model, each) = (&system.boxes[index], &system.graph.boxes[index]);
        let (Some(hardware), Some([bytes, ..])) = (&model.hardware, model.space) else {
            continue;
        };
        let sent_bytes = bytes * (step / (event.end - event.start)).min(1.0);
        let disk_bytes = sent_bytes * f64::from(crate::machine::uses_disk(each));
        let work = MachineWork::new(
            NodeDemand {
                disk_bytes,
                sent_bytes,
                ..NodeDemand::default()
            },
            hardware,
        );
        let last_region = system.graph.regions_of(index).start + system.cluster_regions(index);
        let peers = Vec::from_iter(
            system.pools[model.pools.clone()]
                .iter_mut()
                .filter(|it| it.is_up() && it.location.region < last_region),
        );
        let machines: f64 = peers.iter().map(|it| it.machines).sum();
        peers
            .into_iter()
            .for_each(|it| it.arrivals.add(&work, it.machines / machines));
    }
}
