//! States what a verdict relies on, where a real system could differ from the runs.

use kvorum::replication::CLOCK_DRIFT_PERCENT_MAX;
use kvorum_design::SystemGuarantee::*;
use kvorum_design::{
    BoxBehavior, ClaimScope, DesignGraph, GraphBox, ReplicaLevel, StoreArchitecture, SystemClaim,
};
use kvorum_design_search::{FaultClass, SystemFinding};

use crate::check::CheckContext;
use crate::verdict::CheckResult;

/// Adds what a counterexample whose worst fault is `fault` assumes about the stores. If the design suggests a store that
/// behaves otherwise, the counterexample may not apply to it, so the claim is not tested.
pub(crate) fn qualify_failure(
    graph: &DesignGraph,
    claim: &SystemClaim,
    fault: FaultClass,
    mut result: CheckResult,
) -> CheckResult {
    let culprit = result.culprit.as_ref().and_then(|it| graph.find_box(it));
    let can_forget_copied_write = culprit.is_some_and(|index| {
        let store = graph.boxes[index].as_store();
        store.is_some_and(|it| it.fsync_interval > 0.0) && graph.regions_of(index).len() > 1
    });
    if can_forget_copied_write
        && claim.guarantee == EventuallyConsistent
        && matches!(fault, FaultClass::Power | FaultClass::RegionLoss)
    {
        let doubt = "With a periodic fsync, one region can lose a write that another has. Only a repair between the regions \
            would restore it, and these runs have none. To test the rest, set fsync = 0.";
        return CheckResult {
            claim: result.claim,
            ..CheckResult::untested(doubt)
        };
    }
    let waits_for_some_replicas = |arrow: &usize| {
        let store = graph.target(*arrow).as_store();
        let primary = store.filter(|it| it.architecture == StoreArchitecture::Primary);
        let mut writes = (0..graph.operations.len()).filter(|&it| !graph.operations[it].is_read());
        writes.any(|it| match (primary, graph.level(*arrow, it)) {
            (Some(store), Some(ReplicaLevel::Count(count))) => {
                (store.replication / 2 + 1..store.replication).contains(&count)
            }
            _ => false,
        })
    };
    let is_outage = matches!(claim.guarantee, Available(_));
    let is_failover = matches!(fault, FaultClass::Divide | FaultClass::Cut) && !is_outage;
    let waiting = Vec::from_iter(
        (0..graph.arrows.len()).filter(|it| is_failover && waits_for_some_replicas(it)),
    );
    // Redis and MySQL wait for a number of replicas. A primary that waits for a "majority" is usually MongoDB's.
    let names_majority = |&arrow: &usize| {
        graph
            .target(arrow)
            .settings
            .get("write")
            .is_some_and(|it| it == "majority")
    };
    if waiting
        .iter()
        .any(|&it| graph.target(it).preset.promotes_newest)
    {
        let doubt = "This run's failover may promote a replica that is behind, but a MongoDB member never votes for a \
            candidate that is behind it. To test that rule, describe the store with Raft.";
        return CheckResult {
            claim: result.claim,
            ..CheckResult::untested(doubt)
        };
    }
    if waiting.iter().any(names_majority) {
        let doubt = "This depends on which replica a failover may promote. If only an up-to-date one can win the election, as in \
            MongoDB, describe the store with Raft. If any can, as in Redis Cluster, give W as a number.";
        return CheckResult {
            claim: result.claim,
            ..CheckResult::untested(doubt)
        };
    }
    if !waiting.is_empty() {
        let caveat = "This assumes that a failover may promote a replica that is behind, as in Redis Cluster. If only an \
             up-to-date replica can win the election, as in MongoDB, describe the store with Raft.";
        result.account.caveats.push(caveat.to_owned());
    }
    result
}

/// Returns what a claim that has held in these runs assumes.
pub(crate) fn assumptions_of_pass(
    graph: &DesignGraph,
    claim: &SystemClaim,
    context: &CheckContext<'_>,
    found: &SystemFinding,
) -> Vec<String> {
    let stores = || graph.boxes.iter().filter_map(GraphBox::as_store);
    let has_ttl = stores().any(|it| it.ttl.is_finite());
    let is_batched =
        |it: &GraphBox| matches!(&it.behavior, BoxBehavior::Worker(it) if it.batch > 1.0);
    let has_faults = claim.scope > ClaimScope::Healthy;
    let has_run = |fault| found.faults.contains_key(&fault);
    let can_be_stale = claim.guarantee.is_read_consistency() && has_faults;
    let reads_by_lease = (0..graph.arrows.len()).any(|arrow| {
        let mut reads = graph.reads();
        reads.any(|it| graph.level(arrow, it) == Some(ReplicaLevel::Lease))
    });
    let has_primary =
        stores().any(|it| it.architecture == StoreArchitecture::Primary && it.replication > 1);
    let relies_on_promotion = has_primary && graph.boxes.iter().any(|it| it.preset.promotes_newest);
    let uses_timestamps = stores().any(|it| {
        it.architecture == StoreArchitecture::Leaderless
            && it.replication > 1
            && matches!(
                it.conflict.as_deref(),
                Some("lww" | "lww-wall" | "register")
            )
    });
    let skips_clocks = (context.rules.waived.contains(&FaultClass::Clock)
        || claim.guarantee == Linearizable && !has_run(FaultClass::Clock))
        && FaultClass::Clock.threatens(claim.guarantee);
    let drift = format!(
        "This assumes that clocks drift by at most {CLOCK_DRIFT_PERCENT_MAX}%. A leader with a slower clock can serve a \
         stale read after its lease has expired."
    );
    let assumptions: &[(bool, &str)] = &[
        (can_be_stale && reads_by_lease, &drift),
        (
            can_be_stale && has_primary,
            "This assumes that clocks run at nearly the same rate, so that a primary that is cut off stops serving reads before \
             another one is promoted.",
        ),
        (
            relies_on_promotion
                && FaultClass::Delay.threatens(claim.guarantee)
                && has_run(FaultClass::Divide),
            "This assumes that a failover promotes the newest replica in reach, even if its links are slow. In MongoDB, a \
             member never votes for a candidate that is behind it.",
        ),
        (
            skips_clocks && uses_timestamps,
            "This assumes that the nodes' clocks agree, because timestamps order the writes.",
        ),
        (
            matches!(claim.guarantee, Available(_)) && has_faults,
            "This allows requests to fail for up to a minute after a fault.",
        ),
        (
            matches!(claim.guarantee, Available(_)) && context.catalog.is_none(),
            "These runs send only a few requests, so they don't judge capacity.",
        ),
        (
            matches!(claim.guarantee, Fresh(_)) && graph.boxes.iter().any(is_batched),
            "This assumes that a worker doesn't wait for its batch to fill.",
        ),
        (
            matches!(claim.guarantee, Durable | AtLeastOnce | ExactlyOnce)
                && graph.arrows.iter().any(|it| it.options.fan_out < 1.0),
            "This covers only the requests that follow every arrow, whatever its fanout.",
        ),
        (
            matches!(claim.guarantee, Limited(_)) && has_faults,
            "This doesn't cover the window in which a failure happens. If that loses the count, the window admits more.",
        ),
        (
            claim.guarantee == OneWinner && has_ttl,
            "A holder pauses for at most an hour in these runs.",
        ),
        (
            claim.guarantee == Durable && has_ttl,
            "A value still expires when its TTL ends.",
        ),
    ];
    let made = assumptions.iter().filter(|it| it.0);
    made.map(|it| it.1.to_owned()).collect()
}
