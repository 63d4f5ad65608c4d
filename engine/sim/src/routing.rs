//! Runs the health checks of the load balancer and the region monitor, and tells the nodes which region is active.

use std::collections::BTreeSet;
use std::sync::Arc;

use kvorum_services::{ClusterView, LoadBalancer, PartitionMap};

use crate::NodeId;
use crate::clusters::ClusterId;
use crate::counts::FaultKind;
use crate::event_queue::SimEvent;
use crate::groups::{GroupDetail, GroupFacts};
use crate::node::{AdminCommand, Input, PartitionCommand, RegionId};
use crate::services::{ServiceEvent, schedule_service_event, with_router};
use crate::trace::internal::GatewayEvent;
use crate::world::World;

/// The active region, and the highest epoch that any primary had when it became active.
pub(crate) type RegionEpoch = (RegionId, u64);

/// What the routing services see of one cluster. The partition map always describes the serving cluster.
pub(crate) struct WorldView<'a>(pub(crate) &'a World, pub(crate) ClusterId);

impl ClusterView for WorldView<'_> {
    fn members(&self) -> Vec<NodeId> {
        let members = self
            .0
            .cluster(self.1)
            .topology_view()
            .topology
            .members
            .iter();
        members.map(|member| member.node).collect()
    }

    fn is_running(&self, node: NodeId) -> bool {
        self.0.is_up(node)
    }

    fn is_responsive(&self, node: NodeId) -> bool {
        self.0.is_up(node) && !self.0.is_paused(node)
    }

    fn are_linked(&self, from: NodeId, to: NodeId) -> bool {
        self.0.has_two_way_link(from, to)
    }

    fn partition_map(&self) -> PartitionMap {
        let world = self.0;
        let replicas = |group: GroupFacts| {
            let leader = group.leader().map(|leader| leader.id.node);
            let mut nodes: Vec<NodeId> = group.members().map(|member| member.node).collect();
            nodes.sort_by_key(|node| Some(*node) != leader);
            (group.range.id, nodes)
        };
        let groups = match world.leader_settings().mode.has_leaders() {
            true => world.partition_groups(GroupDetail::Running),
            false => Vec::new(),
        };
        let running = world
            .cluster_ids()
            .into_iter()
            .flat_map(|id| WorldView(world, id).members());
        PartitionMap::new(
            world.topology_view().clone(),
            Arc::clone(&world.serving_cluster().config.settings.tables),
            groups.into_iter().map(replicas).collect(),
            running.filter(|node| self.is_responsive(*node)).collect(),
        )
    }
}

/// Puts a load balancer in front of the cluster, in place of any earlier one.
pub(crate) fn install_balancer(world: &mut World, balancer: LoadBalancer) {
    let interval = balancer.settings().health_check;
    world.services.router_mut().balancer = Some(balancer);
    world.services.balancer_number += 1;
    let check = ServiceEvent::CheckNodes(world.services.balancer_number);
    schedule_service_event(world, interval, check);
}

pub(crate) fn run_balancer_health_check(world: &mut World, number: u64) {
    if number != world.services.balancer_number {
        return;
    }
    for cluster in world.cluster_ids() {
        let events = with_router(world, cluster, |router, view| {
            Some(router.balancer.as_mut()?.check_nodes(view))
        });
        events
            .iter()
            .flatten()
            .for_each(|event| world.report(event));
    }
    if let Some(balancer) = &world.services.router().balancer {
        let interval = balancer.settings().health_check;
        schedule_service_event(world, interval, ServiceEvent::CheckNodes(number));
    }
}

pub(crate) fn schedule_region_check(world: &mut World) {
    if let Some(interval) = world.services.router().regions.health_check_interval() {
        schedule_service_event(world, interval, ServiceEvent::CheckRegions);
    }
}

/// Finds a partition that survives only in standby regions, and returns the regions that have lost it. A standby's replica
/// never takes over by itself, so without a failover the partition would never get another primary.
fn incomplete_regions(world: &World, active: RegionId) -> Vec<RegionId> {
    let regions = world.leader_settings().regions;
    let mut down = WorldView(world, world.serving).members();
    down.retain(|node| !world.is_up(*node));
    let has_lost = |region: RegionId, group: &GroupFacts| {
        let running = group.replicas.iter().filter(|it| it.has_data());
        // A node that is down may still come back with its replica.
        let mut holders = running.map(|it| it.id.node).chain(down.iter().copied());
        holders.all(|node| regions.region_of(node) != region)
    };
    let groups = world.partition_groups(GroupDetail::Running);
    let stranded = groups.iter().find(|it| {
        it.leader().is_none() && it.authoritative_replica().is_some() && has_lost(active, it)
    });
    let all = regions.all_regions();
    all.filter(|region| stranded.is_some_and(|group| has_lost(*region, group)))
        .collect()
}

pub(crate) fn check_regions_and_fail_over(world: &mut World) {
    let (now, before) = (world.now, world.services.router().regions.active_region());
    let incomplete = before.map_or_else(Vec::new, |active| incomplete_regions(world, active));
    for event in with_router(world, world.serving, |router, view| {
        router.regions.check_regions(now, view, &incomplete)
    }) {
        world.report_notice(&event);
    }
    let active = world.services.router().regions.active_region();
    if let Some(region) = active.filter(|_| active != before) {
        world.report_notice(&GatewayEvent::StandbyActivated { region });
        activate_region(world, region);
    }
    schedule_region_check(world);
}

/// Allows primaries only in `region`. A primary that is cut off keeps its role until it hears of its successor.
pub(crate) fn activate_region(world: &mut World, region: RegionId) {
    let groups = world.partition_groups(GroupDetail::Logs);
    let replicas = groups.iter().flat_map(|group| &group.replicas);
    let epoch = replicas.map(|replica| replica.hard.term).max();
    // An election that is already in progress can still win the next epoch.
    world.services.activation = Some((region, epoch.unwrap_or(0) + 1));
    for node in world.nodes() {
        send_active_region(world, node);
    }
}

/// Tells a node which region is active, unless that is still the first one.
pub(crate) fn send_active_region(world: &mut World, node: NodeId) {
    if let Some((region, epoch)) = world.services.activation {
        let command = AdminCommand::Partition(PartitionCommand::Activate(region, epoch));
        world.handle_input(node, Input::Admin(command));
    }
}

/// Drops the messages that are on their way out of a region. They stand for the replication backlog, which a real system
/// keeps on the sender.
pub(crate) fn drop_outbound_messages(world: &mut World, region: RegionId) {
    let regions = world.leader_settings().regions;
    let is_leaving = |event: &SimEvent| {
        matches!(event, SimEvent::Arrive(it)
            if regions.region_of(it.from) == region && regions.region_of(it.to) != region)
    };
    for (_, event) in world.event_queue.remove_matching(is_leaving) {
        if let SimEvent::Arrive(arrival) = event {
            world.lose_message(&arrival, FaultKind::Loss);
        }
    }
}

/// Tells the region monitor that a new network partition, or none, has replaced the one that isolated regions.
pub(crate) fn end_region_isolation(world: &mut World) {
    let monitor = &mut world.services.router_mut().regions;
    monitor.set_isolated(BTreeSet::new());
}
