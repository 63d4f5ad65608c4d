//! Tests an availability claim with the design's load balancer, partition map and region failover choosing the nodes.
//!
//! The other runs move a client off a dead node at once. Here, the client depends on those services to notice.

use core::time::Duration;

use kvorum::script::ScriptError;
use kvorum_load_model::SystemDesign;

use super::answer::store_was_available;
use super::checks::{RunOutput, RunResult, run_titled_check};
use super::client::WantedAnswer;
use super::fixture::{Client, DesignFixture};
use super::run_spec::{ContactNodeChoice, RunSpec};
use super::setup::RunNeeds;
use crate::design::{Claim, Design, format_duration};
use crate::scenario::{ClientOperation, OperationKind};

/// How long after a fault requests may still fail. It's the longest that the store itself gets to detect a failure.
pub(super) const RECOVERY_MAX: Duration = Duration::from_secs(60);

#[derive(Clone, Copy, PartialEq, Eq)]
enum RoutingFault {
    NodeCrash,
    MetadataOutage,
    RegionOutage,
}

/// Runs each fault that concerns the design's routing. Returns no results if there is none, or for other claims.
pub(super) fn run_routing_faults(design: &Design, claim: &Claim) -> Vec<RunResult> {
    let (Claim::Answered(name) | Claim::MajorityServed(name)) = claim else {
        return Vec::new();
    };
    let Some(operation) = design.scenario.operation(name) else {
        return Vec::new();
    };
    let (system, regional) = (
        design.surrounding_system_settings(),
        design.with_regions_as_zones(),
    );
    let has = |section| system.has_section(section).then_some(design);
    let faults = [
        (
            has("balancer").or(has("metadata")),
            RoutingFault::NodeCrash,
            "A node crashes, and the routing has to notice.",
        ),
        (
            has("metadata"),
            RoutingFault::MetadataOutage,
            "The metadata service is down.",
        ),
        (
            regional.as_ref(),
            RoutingFault::RegionOutage,
            "A region goes down, and its users have to move.",
        ),
    ];
    let run = |(design, fault, title): (Option<&Design>, RoutingFault, &str)| {
        let needs = RunNeeds {
            is_brief: true,
            spans_regions: fault == RoutingFault::RegionOutage,
            ..RunNeeds::default()
        };
        let run_spec = RunSpec {
            spots: [ContactNodeChoice::Victim, ContactNodeChoice::Peer],
            ..RunSpec::PLAIN
        };
        let check =
            |fixture: &mut DesignFixture<'_>| run_routing_fault(fixture, &system, fault, operation);
        Some(run_titled_check(
            design?, claim, title, run_spec, needs, &check,
        ))
    };
    faults.into_iter().filter_map(run).collect()
}

fn run_routing_fault(
    fixture: &mut DesignFixture<'_>,
    system: &SystemDesign,
    fault: RoutingFault,
    operation: &ClientOperation,
) -> Result<RunOutput, ScriptError> {
    if operation.kind == OperationKind::Read {
        fixture.write_initial_value()?;
    }
    for (section, setting) in [("balancer", "healthcheck"), ("metadata", "refresh")] {
        if system.has_section(section) && fault != RoutingFault::RegionOutage {
            let value = system
                .get(&format!("{section}.{setting}"))
                .unwrap_or_default();
            fixture
                .play
                .run_action(&format!("{section} {setting}={value}"))?;
        }
    }
    if fault == RoutingFault::RegionOutage {
        fixture.fill_and_run_fault_line("from {region}")?;
    }
    // This request gives the client its partition map.
    fixture.is_routed = true;
    fixture.run_operation(operation, Client::Near, WantedAnswer::Any)?;
    fixture.fill_and_run_fault_line(match fault {
        RoutingFault::NodeCrash => "kill {other}",
        RoutingFault::MetadataOutage => "metadata kill",
        RoutingFault::RegionOutage => "kill {region}",
    })?;
    fixture.wait(RECOVERY_MAX)?;
    if fault == RoutingFault::NodeCrash {
        fixture.is_routed = false;
        if !store_was_available(&fixture.run_operation(
            operation,
            Client::Far,
            WantedAnswer::Any,
        )?) {
            let why = "The store itself rejects this request while a node is down.";
            return Ok(RunOutput::Nothing(why.to_owned()));
        }
        fixture.is_routed = true;
        // A client finds out that its partition map is stale from a request that fails.
        if system.has_section("metadata") {
            fixture.run_operation(operation, Client::Near, WantedAnswer::Any)?;
        }
    }
    // One request per node is enough for a round-robin load balancer to use them all.
    for _ in 0..fixture.roles.all.len() {
        let result = fixture.run_operation(operation, Client::Near, WantedAnswer::Success)?;
        if !store_was_available(&result) {
            let advice = match fault {
                RoutingFault::NodeCrash => " Check the nodes more often, or let the clients retry.",
                RoutingFault::MetadataOutage => "",
                RoutingFault::RegionOutage => " The other regions haven't taken over.",
            };
            return Ok(RunOutput::Tested(format!(
                "{} after the failure, a {} request still returns '{result}'.{advice}",
                format_duration(RECOVERY_MAX),
                operation.name,
            )));
        }
    }
    Ok(RunOutput::Tested(
        "The requests were routed around the failure.".to_owned(),
    ))
}
