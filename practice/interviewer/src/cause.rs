//! Asks the judge for the choice in a design that is behind a mistake.

use kvorum_design::{DesignGraph, SystemGuarantee};
pub(crate) use kvorum_design_check::NamedCause;
use kvorum_design_check::{CheckEffort, CheckResult, DesignHarm, name_cause_of_run};

/// A design that misses a latency target because of a fault has requests that fail or wait for a timeout.
pub(crate) fn harm_of(guarantee: SystemGuarantee) -> DesignHarm {
    match guarantee {
        SystemGuarantee::Latency(_) => DesignHarm::Outage,
        _ => DesignHarm::of(guarantee),
    }
}

/// Returns the cause of the counterexample that `check` finds at the usual effort.
pub(crate) fn find_cause_of_run(
    graph: &DesignGraph,
    harm: DesignHarm,
    mut check: &dyn Fn(&DesignGraph, CheckEffort) -> Option<CheckResult>,
) -> Option<NamedCause> {
    let shown = check(graph, CheckEffort::default())?;
    name_cause_of_run(graph, &shown, harm, &mut check)
}
