//! Regions: groups of zones that are far apart, and that can fail as a whole.

use core::fmt;
use core::str::FromStr;
use core::time::Duration;

use crate::{Error, NodeId, Result};

/// A region, counted from 1 and written as `region1`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct RegionId(pub u32);

impl Default for RegionId {
    fn default() -> Self {
        Self(1)
    }
}

impl fmt::Display for RegionId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(&format!("region{}", self.0))
    }
}

impl FromStr for RegionId {
    type Err = Error;

    fn from_str(text: &str) -> Result<Self> {
        let number = text.strip_prefix("region").and_then(|it| it.parse().ok());
        let region = number
            .map(Self)
            .filter(|it| it.0 > 0 && it.to_string() == text);
        region.ok_or_else(|| {
            Error::invalid(format!(
                "'{text}' is not a region: use region1, region2 and so on"
            ))
        })
    }
}

/// How a cluster is spread over regions. Zones are assigned to regions round-robin, as nodes are to zones.
///
/// The replication mode decides the design. Each Raft group spans the regions, primaries stay in one active region with
/// standbys in the others, and a leaderless cluster is active in every region.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct RegionSettings {
    /// The number of regions.
    pub count: u32,
    /// The one-way delay that a message between two regions has, in addition to the network's delay.
    pub delay: Duration,
    /// How long a region must be down before its clients move and a standby takes over. Zero means never.
    pub failover: Duration,
}

impl RegionSettings {
    pub(super) const SINGLE: Self = Self {
        count: 1,
        delay: Duration::from_millis(25),
        failover: Duration::from_secs(10),
    };

    /// Returns whether there is more than one region.
    #[must_use]
    pub fn is_multi_region(self) -> bool {
        self.count > 1
    }

    /// Returns the regions in order.
    pub fn all_regions(self) -> impl Iterator<Item = RegionId> + Clone {
        (1..=self.count).map(RegionId)
    }

    /// Returns the region of a node. The number of zones is a multiple of the number of regions, so it doesn't matter.
    #[must_use]
    pub fn region_of(self, node: NodeId) -> RegionId {
        RegionId(node.0.saturating_sub(1) % self.count.max(1) + 1)
    }

    /// Returns how many of a partition's replicas are in `region`. The first regions get any remainder.
    #[must_use]
    pub fn replica_count_in_region(self, region: RegionId, replication: usize) -> usize {
        let earlier = region.0.saturating_sub(1) as usize;
        replication
            .saturating_sub(earlier)
            .div_ceil(self.count.max(1) as usize)
    }
}

impl Default for RegionSettings {
    fn default() -> Self {
        Self::SINGLE
    }
}
