//! What it costs if a failure detector mistakes a pause for a crash. Requests that would only have waited then fail.

use kvorum_design::{
    ArrowIndex, BalancerRole, BoxBehavior, DesignGraph, GraphBox, StoreArchitecture,
};

use crate::routing::MISSED_HEALTH_CHECKS;

/// Returns the fraction of the requests for a store's leaders that reach one during a pause in which it is deposed.
pub(crate) fn deposed_fraction(each: &GraphBox) -> f64 {
    let Some(store) = each.as_store().filter(|_| each.machines.paused > 0.0) else {
        return 0.0;
    };
    let timeouts = each.machines.pause / store.election;
    let is_deposed = match store.architecture {
        StoreArchitecture::Primary => {
            f64::from(timeouts > 1.0 && store.replication > 1 && each.machines.nodes > 2)
        }
        // Each follower waits for between one and two election timeouts.
        StoreArchitecture::Raft => {
            1.0 - libm::pow(
                (2.0 - timeouts).clamp(0.0, 1.0),
                store.replication as f64 - 1.0,
            )
        }
        StoreArchitecture::Leaderless => 0.0,
    };
    each.machines.paused * is_deposed
}

/// Returns the fraction of a balancer's calls that are waiting on a paused machine when it removes that machine.
pub(crate) fn removed_fraction(graph: &DesignGraph, arrow: ArrowIndex) -> f64 {
    let machines = &graph.target(arrow).machines;
    match &graph.source(arrow).behavior {
        BoxBehavior::Balancer(it) if it.role == BalancerRole::Proxy => {
            let unnoticed = MISSED_HEALTH_CHECKS * it.health_check / machines.pause;
            machines.paused * unnoticed * f64::from(unnoticed < 1.0)
        }
        _ => 0.0,
    }
}
