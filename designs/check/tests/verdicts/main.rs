//! Tests of the judge, on whole designs.

use kvorum_lessons as _;

mod account;
mod box_rules;
mod captions;
mod causes;
mod choices;
mod claims;
mod false_verdicts;
mod fixes;
mod full_size;
mod generated;
mod generator;
mod instructions;
mod invented_faults;
mod lag;
mod mistakes;
mod named_data;
mod pairs;
mod part_removals;
mod predictions;
mod products;
mod quorum_grid;
mod random_parts;
mod real_systems;
mod reference;
mod requirements;
#[path = "../../../../tests/runner/sample.rs"]
mod sample;
mod settings;
mod store_rules;
mod store_scripts;
mod unrun_parts;

use generator::design_with;
use kvorum_allocator as _;
use kvorum_design::{DesignGraph, SystemClaim};
use kvorum_design_check::{CheckContext, CheckResult, check};

/// Returns a design of one store, whose clients also delete.
fn store_with_deletes(settings: &str) -> DesignGraph {
    design_with(
        "users -> db",
        &format!("db = {{ kind = 'store', {settings} }}"),
        "operations = { get.kind = 'read', put.kind = 'put', delete.kind = 'delete' }",
    )
}

/// Builds a design from arrows that are separated by semicolons. A box without an entry has its ID as its kind.
fn design(arrows: &str, boxes: &str) -> DesignGraph {
    design_with(arrows, boxes, "")
}

fn search(graph: &DesignGraph, claim: &str) -> CheckResult {
    search_in(graph, claim, &CheckContext::default())
}

fn search_in(graph: &DesignGraph, claim: &str, context: &CheckContext<'_>) -> CheckResult {
    check(
        graph,
        &SystemClaim::parse(claim, graph).expect("the claim must be valid"),
        context,
        &mut || {},
    )
}

/// Describes a result for the message of a failed assertion.
fn explain(result: &CheckResult) -> String {
    let steps = Vec::from_iter(
        result
            .steps
            .iter()
            .map(|it| format!("[{}] {}", it.seconds, it.caption)),
    );
    format!(
        "{:?}: {} {}",
        result.status,
        result.summary(),
        steps.join(" ")
    )
}
