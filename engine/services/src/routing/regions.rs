//! Detects a failed region, moves its clients and chooses the active region of a standby design.
//!
//! The monitor runs outside the regions, as DNS failover does. It waits for the whole failover time before it acts,
//! because promoting a standby loses the writes that hadn't reached it.

use core::time::Duration;
use std::collections::{BTreeMap, BTreeSet};

use kvorum_base::time::Mono;
use kvorum_node::node::{LeaderSettings, RegionId, RegionSettings, ReplicationMode};

use super::{ClusterView, INTERVAL_MIN};
use crate::events::GatewayEvent;

/// How many times the monitor checks the regions within the failover time.
const CHECKS_PER_FAILOVER: u32 = 20;

/// Decides which region serves each region's clients.
#[derive(Debug)]
pub struct RegionMonitor {
    settings: RegionSettings,
    /// The region that has the primaries. This is `None` in the other modes, where every region is active.
    active: Option<RegionId>,
    isolated: BTreeSet<RegionId>,
    unhealthy_since: BTreeMap<RegionId, Mono>,
    /// The regions that the monitor has given up on.
    failed: BTreeSet<RegionId>,
}

impl RegionMonitor {
    pub(super) fn new(settings: &LeaderSettings) -> Self {
        let has_standbys =
            settings.mode == ReplicationMode::Primary && settings.regions.is_multi_region();
        Self {
            settings: settings.regions,
            active: has_standbys.then(RegionId::default),
            isolated: BTreeSet::new(),
            unhealthy_since: BTreeMap::new(),
            failed: BTreeSet::new(),
        }
    }

    /// Returns the cluster's region settings.
    #[must_use]
    pub fn settings(&self) -> RegionSettings {
        self.settings
    }

    /// Returns the interval between calls of [`check_regions`](Self::check_regions), or `None` if there is no automatic failover.
    #[must_use]
    pub fn health_check_interval(&self) -> Option<Duration> {
        let is_automatic = self.settings.is_multi_region() && !self.settings.failover.is_zero();
        is_automatic.then(|| (self.settings.failover / CHECKS_PER_FAILOVER).max(INTERVAL_MIN))
    }

    /// Returns the region that has the primaries, if the others are standbys.
    #[must_use]
    pub fn active_region(&self) -> Option<RegionId> {
        self.active
    }

    /// Returns the regions that are cut off from the other regions and from the monitor.
    #[must_use]
    pub fn isolated_regions(&self) -> &BTreeSet<RegionId> {
        &self.isolated
    }

    /// Replaces the set of regions that are cut off.
    pub fn set_isolated(&mut self, regions: BTreeSet<RegionId>) {
        self.isolated = regions;
    }

    /// Returns the region that serves the clients of `home`. Clients that are cut off with their region can't move.
    #[must_use]
    pub fn serving_region(&self, home: RegionId) -> RegionId {
        if !self.failed.contains(&home) || self.isolated.contains(&home) {
            return home;
        }
        let mut others = self.active.into_iter().chain(self.settings.all_regions());
        let other = others.find(|it| !self.failed.contains(it) && !self.isolated.contains(it));
        other.unwrap_or(home)
    }

    /// Returns whether the monitor can reach a majority of a region's nodes.
    #[must_use]
    pub fn is_healthy(&self, region: RegionId, cluster: &dyn ClusterView) -> bool {
        let mut nodes = cluster.members();
        nodes.retain(|node| self.settings.region_of(*node) == region);
        let responsive = nodes.iter().filter(|node| cluster.is_responsive(**node));
        !self.isolated.contains(&region) && 2 * responsive.count() > nodes.len()
    }

    /// Checks every region once, and returns each change. This may change the [active](Self::active_region) region.
    /// The regions in `incomplete` have lost a partition, so they count as unhealthy although their nodes respond.
    pub fn check_regions(
        &mut self,
        now: Mono,
        cluster: &dyn ClusterView,
        incomplete: &[RegionId],
    ) -> Vec<GatewayEvent> {
        let (mut events, mut standby) = (Vec::new(), None);
        for region in self.settings.all_regions() {
            if self.is_healthy(region, cluster) && !incomplete.contains(&region) {
                standby = standby.or(Some(region));
                self.unhealthy_since.remove(&region);
                if self.failed.remove(&region) {
                    events.push(GatewayEvent::RegionRecovered { region });
                }
                continue;
            }
            let since = *self.unhealthy_since.entry(region).or_insert(now);
            if now.since(since) >= self.settings.failover && self.failed.insert(region) {
                events.push(GatewayEvent::RegionFailed { region });
            }
        }
        if self.active.is_some_and(|it| self.failed.contains(&it)) && standby.is_some() {
            self.active = standby;
        }
        events
    }

    /// Makes `region` the active one at an operator's request, and gives up on the regions that are unhealthy.
    pub fn promote(&mut self, region: RegionId, cluster: &dyn ClusterView) {
        let regions = self.settings.all_regions();
        self.failed = regions
            .filter(|it| !self.is_healthy(*it, cluster))
            .collect();
        self.active = Some(region);
    }
}
