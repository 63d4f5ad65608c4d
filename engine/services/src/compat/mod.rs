//! Released methods that describe events as text.

use kvorum_base::time::Mono;

use crate::{ClusterView, LoadBalancer, RegionMonitor};

impl LoadBalancer {
    /// Checks every member once, and describes each change.
    pub fn run_health_checks(&mut self, cluster: &dyn ClusterView) -> Vec<String> {
        self.check_nodes(cluster)
            .iter()
            .map(ToString::to_string)
            .collect()
    }
}

impl RegionMonitor {
    /// Checks every region once, and describes each change. This may change the [active](Self::active_region) region.
    pub fn run_health_checks(&mut self, now: Mono, cluster: &dyn ClusterView) -> Vec<String> {
        self.check_regions(now, cluster, &[])
            .iter()
            .map(ToString::to_string)
            .collect()
    }
}
