//! The claim behind a requirement, which the search checks on the store alone.

use std::collections::BTreeMap;

use kvorum_design::{BoxIndex, DesignGraph, SystemClaim};
use kvorum_design_search::{FAULT_TABLE, FaultClass};
use serde::Deserialize;

use crate::check::{CheckContext, draw_store_alone, search};
use crate::products::CheckedGuarantee;
use crate::scripts::store::ScriptedStore;
use crate::verdict::CheckResult;

/// A general claim under some named faults. `requirements.toml` explains the fields.
#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(super) struct SearchedClaim {
    claim: String,
    faults: Vec<String>,
    operations: BTreeMap<String, String>,
    retries: bool,
    is_about_settled_value: bool,
}

impl SearchedClaim {
    pub(super) fn search(
        &self,
        graph: &DesignGraph,
        index: BoxIndex,
        context: &CheckContext<'_>,
        progress: &mut dyn FnMut(),
    ) -> Option<CheckResult> {
        let (alone, claim) = match self.isolate_store(graph, index) {
            Ok(subject) => subject,
            Err(problem) => return Some(CheckResult::untested(&problem)),
        };
        let (named, mut context) = (self.named_faults(), context.clone());
        let others = FAULT_TABLE.iter().map(|it| it.kind);
        let waived = &mut context.rules.waived;
        waived.extend(others.filter(|it| !named.contains(it)));
        context.rules.loses_only_region = false;
        context.rules.is_about_settled_value = self.is_about_settled_value;
        search(&alone, &claim, &context, progress)
    }

    fn named_faults(&self) -> Vec<FaultClass> {
        let find =
            |id: &String| FaultClass::named(id).expect("requirements.toml must name known faults");
        self.faults.iter().map(find).collect()
    }

    pub(super) fn checked(&self, graph: &DesignGraph, index: BoxIndex) -> Option<CheckedGuarantee> {
        Some(CheckedGuarantee {
            guarantee: self.isolate_store(graph, index).ok()?.1.guarantee,
            faults: self.named_faults(),
        })
    }

    /// Returns the store with a client that uses it as its callers do, and the claim about that design.
    fn isolate_store(
        &self,
        graph: &DesignGraph,
        index: BoxIndex,
    ) -> Result<(DesignGraph, SystemClaim), String> {
        let store = ScriptedStore::new(graph, index, None);
        let mut arrow = store.usual_levels();
        arrow.extend(self.retries.then_some(("retries", "1")));
        let client = (self.retries && store.is_idempotent).then_some(("idempotent", "on"));
        let mut alone = draw_store_alone(graph, index, client.as_slice(), &arrow);
        for (name, kind) in &self.operations {
            alone.add_operation(name, &[("kind", kind)]);
        }
        let alone = alone.read().map_err(|it| it.message)?;
        let claim = SystemClaim::parse(&self.claim, &alone)?;
        Ok((alone, claim))
    }
}
