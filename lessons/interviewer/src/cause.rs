//! Asks the judge for the choice in a design that is behind a mistake, and keeps its words for the journal.

use kvorum_design::internal::{DesignGraph, SystemGuarantee};
use kvorum_design_check::internal::{
    self as judge, CheckEffort, CheckResult, DesignChoice, DesignHarm,
};
use serde::{Deserialize, Serialize};

/// A cause, as the journal stores it.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct NamedCause {
    /// The subject of a sentence, such as "The sloppy quorum".
    pub(crate) name: String,
    pub(crate) why: String,
    /// The ID of the topic to study.
    pub(crate) topic: String,
    /// The names of the other choices that have to change too.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) others: Vec<String>,
}

impl NamedCause {
    /// Says that this is the cause of `effect`, and how.
    pub(crate) fn explain(&self, effect: &str) -> String {
        self.explain_with("caused", effect)
    }

    /// Does the same for a failed requirement. This cause explains one run, and the requirement may fail in others too.
    pub(crate) fn explain_requirement(&self, effect: &str) -> String {
        self.explain_with("was a cause of", effect)
    }

    fn explain_with(&self, verb: &str, effect: &str) -> String {
        let verb = match self.others.is_empty() {
            true => verb,
            false => "was one cause of",
        };
        format!("{} {verb} {effect}. {}", self.name, self.why)
    }

    /// Returns a sentence for each further cause, with a space before it.
    pub(crate) fn describe_others(&self) -> String {
        String::from_iter(
            self.others
                .iter()
                .map(|it| format!(" {it} was a cause too.")),
        )
    }
}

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
    let is_suspect = |it: &DesignChoice, _| it.is_named_cause_of(harm);
    let found = judge::find_cause_of_run(graph, &shown, &is_suspect, &mut check)?;
    let choice = found.choice;
    let [name, why, topic] = [&choice.name, &choice.why, &choice.topic].map(String::clone);
    let mut others = Vec::from_iter(found.others.iter().map(|it| it.name.clone()));
    others.retain(|it| *it != name);
    others.dedup();
    Some(NamedCause {
        name,
        why,
        topic,
        others,
    })
}
