//! Slow replication and slow links are separate faults, and an asynchronous failover loses a write under either.

use kvorum_design_check::ClaimVerdict::{Fails, Holds};
use kvorum_design_check::{CheckContext, CheckEffort, CheckResult, FaultClass};

use crate::requirements::store;
use crate::{explain, search_in};

fn sweep(settings: &str, claim: &str, waived: &str) -> CheckResult {
    let mut context = CheckContext {
        effort: CheckEffort::WithoutRandomRuns,
        ..CheckContext::default()
    };
    context.rules.waived.extend(FaultClass::all_named(waived));
    search_in(&store(settings), claim, &context)
}

#[test]
fn a_waiver_of_slow_links_hides_no_quorums_that_do_not_overlap() {
    for copies in 2..=5 {
        // These are the boundaries: R + W is N, or one more.
        for (write, extra) in (1..copies).flat_map(|it| [(it, 0), (it, 1)]) {
            let read = copies - write + extra;
            let settings = format!(
                "nodes = 12, sloppy = true, replication = {copies}, read = {read}, write = {write}"
            );
            let result = sweep(&settings, "no stale reads, without failures", "slow-links");
            let expected = if extra == 0 { Fails } else { Holds };
            assert_eq!(result.status, expected, "{settings}: {}", explain(&result));
        }
    }
}

#[test]
fn lag_still_waives_both_faults() {
    let (settings, claim) = ("write = 1, read = 2", "no stale reads, without failures");
    let result = sweep(settings, claim, "lag");
    assert_eq!(result.status, Holds, "{}", explain(&result));
    assert!(result.summary().ends_with("slow-replication, slow-links."));
    for waived in ["slow-links", "slow-replication"] {
        assert_eq!(sweep(settings, claim, waived).status, Fails, "{waived}");
    }
}

#[test]
fn a_failover_loses_a_write_unless_it_waited_for_every_replica() {
    for (nodes, copies) in [(3, 3), (4, 3), (4, 4), (5, 5), (9, 3)] {
        for (write, election) in (1..=copies).flat_map(|it| [(it, "500ms"), (it, "2s")]) {
            let settings = format!(
                "architecture = 'primary', nodes = {nodes}, replication = {copies}, write = {write}, election = '{election}'"
            );
            // A destroyed zone can take all copies of a write, which needs no failover.
            let mut context = CheckContext {
                effort: CheckEffort::WithoutRandomRuns,
                ..CheckContext::default()
            };
            context.rules.waived =
                vec![FaultClass::ZoneDestroyed, FaultClass::IsolatedZoneDestroyed];
            let result = search_in(&store(&settings), "durable", &context);
            let expected = if write < copies { Fails } else { Holds };
            assert_eq!(result.status, expected, "{settings}: {}", explain(&result));
        }
    }
}

#[test]
fn one_crash_is_enough_to_lose_a_write_that_waited_for_no_replica() {
    let claim = "durable, even with a zone down";
    let result = sweep("architecture = 'primary'", claim, "slow-links");
    let story = explain(&result);
    assert!(story.contains("became the primary without v2"), "{story}");
    assert_eq!(sweep("architecture = 'raft'", claim, "").status, Holds);
}
