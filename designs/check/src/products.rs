//! Keeps a verdict about a generic box from being taken for one about the product that it names.
//!
//! Only the engine's real stores follow their products' rules. For any other name, a result says what ran, and a check is not
//! tested if `products.toml` knows that the product differs.

use kvorum_design::SystemGuarantee::{self, AtLeastOnce, Available, Durable, ExactlyOnce};
use kvorum_design::{
    BoxIndex, ClaimFamily, DesignGraph, GraphBox, ProductDifference, StoreArchitecture,
};
use kvorum_design_search::FaultClass;

use crate::difference::RunDifference;
use crate::finding::ClaimVerdict::{Fails, Unknown};
use crate::verdict::{CheckResult, RefutingRun, SYSTEM_FAULT_PREFIX};

/// A general claim, and the faults that a check of it faces.
pub(crate) struct CheckedGuarantee {
    pub(crate) guarantee: SystemGuarantee,
    pub(crate) faults: Vec<FaultClass>,
}

fn family_of(guarantee: SystemGuarantee) -> Option<ClaimFamily> {
    match guarantee {
        Available(_) => Some(ClaimFamily::Availability),
        Durable | AtLeastOnce | ExactlyOnce => Some(ClaimFamily::Durability),
        _ => guarantee
            .is_read_consistency()
            .then_some(ClaimFamily::Reads),
    }
}

fn describe_generic_store(each: &GraphBox) -> Option<String> {
    let store = each.as_store()?;
    let architecture = store.architecture.word();
    let own = each.preset.settings.get("architecture");
    let keeps_rules = own.map_or(store.architecture == StoreArchitecture::Leaderless, |it| {
        it == architecture
    });
    Some(
        match (each.preset.like.filter(|_| keeps_rules), store.architecture) {
            (Some(real), _) => format!("Kvorum's {}", real.title()),
            (_, StoreArchitecture::Leaderless) => "a generic leaderless store".to_owned(),
            (_, StoreArchitecture::Raft) => "a generic Raft store".to_owned(),
            _ => "a generic store with a primary".to_owned(),
        },
    )
}

/// Returns whether the product in the box with this ID could get the other verdict.
fn could_reverse(
    difference: &ProductDifference,
    id: &str,
    checked: &CheckedGuarantee,
    result: &CheckResult,
) -> bool {
    let is_listed = |fault: FaultClass| difference.faults.iter().any(|it| it == fault.row().id);
    if family_of(checked.guarantee) != Some(difference.claims)
        || difference.is_stronger != (result.status == Fails)
        || !checked.faults.iter().copied().any(is_listed)
    {
        return false;
    }
    // A failure still counts if it comes from an overload, another box or another kind of fault.
    let example = result.example.as_ref().filter(|_| result.status == Fails);
    let fault =
        example.and_then(|it| FaultClass::named(it.fault.strip_prefix(SYSTEM_FAULT_PREFIX)?));
    result.refuting_run != Some(RefutingRun::Load)
        && result.culprit.as_ref().is_none_or(|it| it == id)
        && fault.is_none_or(is_listed)
}

/// Applies the rule to a result that depends on these boxes. `checked` is called only if one of them differs from its product.
pub(crate) fn qualify_products(
    graph: &DesignGraph,
    boxes: &[BoxIndex],
    checked: &dyn Fn() -> Option<CheckedGuarantee>,
    mut result: CheckResult,
) -> CheckResult {
    if result.status == Unknown {
        return result;
    }
    let ran_as = Vec::from_iter(boxes.iter().filter_map(|&index| {
        Some(RunDifference::RanAs {
            entry: graph.other_product(index)?.to_owned(),
            part: describe_generic_store(&graph.boxes[index])?,
        })
    }));
    let reversing = boxes.iter().find_map(|&index| {
        let (id, differences) = (&graph.boxes[index].id, graph.product_differences(index));
        let checked = differences.first().and_then(|_| checked())?;
        let mut differences = differences.into_iter();
        differences.find(|it| could_reverse(it, id, &checked, &result))
    });
    if let Some(difference) = reversing {
        result = CheckResult {
            claim: result.claim,
            ..CheckResult::untested(&difference.rule)
        };
    }
    result.account.add_differences(ran_as);
    result
}
