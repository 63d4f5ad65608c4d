//! Names a counterexample's anomaly, and states the facts that led to it. The run has been shrunk, so each unusual event in it
//! is needed for the violation. This file follows the request from box to box, and `store` looks at the replicas of one store.
//! The judge finds the choice to blame, by experiment.

mod store;

use kvorum_design::{
    ArrowIndex, BoxBehavior, BoxIndex, ClaimScope, SystemGuarantee, join_with_and,
};

use crate::fault_table::FaultClass;
use crate::faults::{LastingFault, MessageFault};
use crate::interpreter::{BoxMessage, FlowCall};
use crate::judge::ClaimViolation::{self, *};
use crate::plans::RunPlan;
use crate::run::SystemHistory;
use crate::story::RunEvent;
use crate::subject::SearchSubject;
use store::StoreInquiry;

#[derive(Clone, Debug, PartialEq)]
pub struct RunDiagnosis {
    pub anomaly: &'static str,
    /// What the boxes and the replicas did, as a clause.
    pub facts: Option<String>,
    pub failures: usize,
    pub delays: usize,
}

/// Returns the diagnosis, and the box that has the wrong value or gave the wrong answer.
pub(crate) fn explain_violation(
    subject: &SearchSubject,
    plan: &RunPlan,
    history: &SystemHistory,
    violation: &ClaimViolation,
) -> (RunDiagnosis, Option<BoxIndex>) {
    let anomaly = match (*violation, subject.claim.guarantee) {
        (Lost(write, Some((index, _))), _) if history.replicas.is_stranded(index, write) => {
            "a write that can no longer be read"
        }
        (Lost(..), SystemGuarantee::ExactlyOnce) => SystemGuarantee::Durable.wording().anomaly,
        (SecondWinner(_), _) if subject.is_conditional_put() => "a lost update",
        (Regressed(..), _) => SystemGuarantee::MonotonicReads.wording().anomaly,
        (Inconsistent(..), SystemGuarantee::Linearizable) => "a read that contradicts the writes",
        (_, guarantee) => guarantee.wording().anomaly,
    };
    let faults = plan.faults();
    let is_delay = |it: &&FaultClass| it.row().scope == ClaimScope::Healthy;
    let delays = faults.iter().filter(is_delay).count();
    let inquiry = RunInquiry {
        subject,
        plan,
        history,
        violation: *violation,
    };
    let diagnosis = RunDiagnosis {
        anomaly,
        facts: inquiry.find_facts(),
        failures: faults.len() - delays,
        delays,
    };
    (diagnosis, inquiry.holder())
}

/// Each method that returns a cause words it as a clause that can follow "because".
struct RunInquiry<'a> {
    subject: &'a SearchSubject,
    plan: &'a RunPlan,
    history: &'a SystemHistory,
    violation: ClaimViolation,
}

impl RunInquiry<'_> {
    fn find_facts(&self) -> Option<String> {
        // No single box's events lead to these, so the steps tell all that the run shows.
        let has_no_holder = matches!(self.violation, Lost(_, None) | Stalled(_) | OverLimit(_));
        let loses_everything = self.subject.graph.regions.count == 1
            && self.plan.worst_fault() == FaultClass::RegionLoss;
        if has_no_holder || loses_everything || matches!(self.violation, Outlived(..)) {
            return None;
        }
        if let Repeated(_, index, _) = self.violation {
            return self.describe_repeat(index);
        }
        let holder = self.holder();
        self.events()
            .find_map(|it| self.cause_in_event(it))
            .or_else(|| self.cause_beside_holder(holder))
            .or_else(|| self.cause_at_holder(holder?))
    }

    fn name(&self, index: BoxIndex) -> &str {
        self.subject.graph.boxes[index].name()
    }

    /// Returns the events after the preparation. Each comes with whether it belongs to the request that shows the violation.
    fn events(&self) -> impl Iterator<Item = (bool, &RunEvent)> {
        let witness = self.violation.witness().map(|it| it.call.request);
        let is_witness =
            move |call: Option<FlowCall>| call.is_some_and(|it| Some(it.request) == witness);
        let events = self.history.events_after_preparation();
        events.map(move |it| (is_witness(it.1), &it.2))
    }

    fn has_store_fault(&self) -> bool {
        let mut domains = self.plan.lasting_faults().filter_map(LastingFault::domain);
        let is_store = |index: BoxIndex| self.subject.store(index).is_some();
        domains.any(|domain| {
            let mut machines = self.subject.machines();
            machines.any(|it| domain.contains(it) && is_store(it.index))
        })
    }

    /// Returns the box that has the wrong value, or that gave the wrong answer.
    fn holder(&self) -> Option<BoxIndex> {
        if let Lost(_, Some((index, _))) | Reordered(_, index, _) | Diverged([_, (index, _)]) =
            self.violation
        {
            return Some(index);
        }
        let (mut store, mut cache) = (None, None);
        for event in self.events() {
            match event {
                (true, RunEvent::Stored(_, at, _)) => store = Some(at.index),
                (true, RunEvent::Cached(_, at, ..)) => cache = Some(at.index),
                _ => {}
            }
        }
        store.or(cache)
    }

    fn cause_in_event(&self, (is_witness, event): (bool, &RunEvent)) -> Option<String> {
        let graph = &self.subject.graph;
        let (from, to) = (|it| graph.source(it).name(), |it| graph.target(it).name());
        Some(match *event {
            RunEvent::Fault(LastingFault::LeaseExpiry(at)) => format!(
                "{} lets a lease expire, and nothing fences its earlier holder",
                self.name(at.index)
            ),
            RunEvent::Fault(LastingFault::Skew(at)) => format!(
                "{} orders writes by the clocks of different machines",
                self.name(at.index)
            ),
            RunEvent::Dropped(arrow) => format!(
                "{} acknowledges a write that it can lose before {} has it",
                from(arrow),
                to(arrow)
            ),
            RunEvent::AcknowledgedFirst(arrow) if !self.plan.traps.is_empty() => format!(
                "{} acknowledges a message before it has processed it",
                to(arrow)
            ),
            RunEvent::Struck(arrow, _, MessageFault::Late { .. } | MessageFault::Pause) => format!(
                "nothing rejects a write that {} has given up on",
                from(arrow)
            ),
            RunEvent::FoundDown(arrow)
                if is_witness
                    && matches!(self.violation, Failed(_))
                    && graph.target(arrow).as_cache().is_none() =>
            {
                self.has_no_spare(arrow)
            }
            RunEvent::Cached(arrow, _, BoxMessage::Lookup, Some(_)) if is_witness => {
                self.cause_of_old_copy(graph.arrows[arrow].to)
            }
            _ => return None,
        })
    }

    /// A cache's copy comes from its last change. If a write came before that, the copy was already old.
    fn cause_of_old_copy(&self, cache: BoxIndex) -> String {
        let earlier = self.events().take_while(|it| !it.0);
        let accesses = Vec::from_iter(earlier.filter_map(|it| match *it.1 {
            RunEvent::Cached(arrow, _, message, value) => {
                Some((self.subject.graph.arrows[arrow].to, message, value))
            }
            _ => None,
        }));
        let is_change =
            |it: &(BoxIndex, BoxMessage, _)| it.0 == cache && it.1 != BoxMessage::Lookup;
        let last = accesses.iter().rposition(is_change).unwrap_or(0);
        if let Some(
            &[
                ..,
                (inner, BoxMessage::Lookup, Some(hit)),
                (_, BoxMessage::Fill(Some(filled), _), _),
            ],
        ) = accesses.get(..=last)
            && inner != cache
            && hit == filled
            && matches!(self.violation, Stale(..))
        {
            let (cache, inner) = (self.name(cache), self.name(inner));
            return format!(
                "{cache} was refilled from an old copy in {inner}, so their TTLs add up"
            );
        }
        let changes = Vec::from_iter(accesses.iter().filter(|it| is_change(it)).map(|it| it.1));
        let flaw = match changes.split_last() {
            Some((BoxMessage::Fill(..), _)) if self.has_store_fault() => {
                "keeps whatever it was filled with, even if the store was behind or has changed"
            }
            Some((BoxMessage::Fill(..) | BoxMessage::Set(_), [_, ..])) => {
                "can get its updates in another order than the store"
            }
            _ => "keeps serving its copy after the store has changed",
        };
        format!("{} {flaw}", self.name(cache))
    }

    /// Explains a request that failed before it reached a holder, or a read that a cache had got ahead of.
    fn cause_beside_holder(&self, holder: Option<BoxIndex>) -> Option<String> {
        let by_event = self.events().find_map(|it| match (it, self.violation) {
            ((true, RunEvent::FoundDown(arrow)), Failed(_)) if holder.is_none() => {
                Some(self.has_no_spare(*arrow))
            }
            ((_, RunEvent::Cached(arrow, _, BoxMessage::Lookup, Some(_))), Regressed(..)) => {
                Some(format!(
                    "{} can show a write before every read of the store does",
                    self.subject.graph.target(*arrow).name()
                ))
            }
            _ => None,
        });
        let is_isolated =
            holder.is_none() && matches!(self.violation, Failed(it) if it.is_isolated);
        let isolation = "the isolated side has no majority of some box's servers";
        by_event.or_else(|| is_isolated.then(|| isolation.to_owned()))
    }

    fn cause_at_holder(&self, holder: BoxIndex) -> Option<String> {
        let (subject, name) = (self.subject, self.name(holder));
        let applied = self.history.applied.iter().filter(|it| it.0 == holder);
        let calls = Vec::from_iter(applied.map(|it| it.1));
        let is_background = calls.iter().any(|it| it.is_async);
        let repeat = self.describe_repeat(holder);
        let mut senders = subject.arrows.iter().map(|&it| subject.graph.source(it));
        let unordered = senders
            .find(|it| matches!(&it.behavior, BoxBehavior::Queue(queue) if queue.is_unordered));
        let store = StoreInquiry::new(subject, self.history, holder);
        let in_replicas = store.as_ref().and_then(|it| it.explain(self.violation));
        let operation = subject.source.operation;
        Some(match (self.violation, unordered) {
            (Failed(_) | AcceptedByMinority(_), _) if store.is_some() => return in_replicas,
            (Diverged([first, _]), _) if self.has_store_fault() && is_background => format!(
                "{} and {name} can each lose or reorder a write that the other keeps",
                self.name(first.0)
            ),
            (Reordered(..) | Diverged(_), Some(queue)) if is_background => format!(
                "{} doesn't keep the writes of one key in order",
                queue.name()
            ),
            (Diverged([first, _]), _) if first.0 != holder => format!(
                "{} and {name} are written separately, with no transaction or log between them",
                self.name(first.0)
            ),
            _ if repeat.is_some() && in_replicas.is_none() => return repeat,
            _ if is_background
                && (!self.has_store_fault() || matches!(self.violation, Stale(..))) =>
            {
                format!("{name} gets a write only after the user has the acknowledgment")
            }
            _ if store.is_none() => format!("{name} has only one copy of the data"),
            _ if calls.is_empty() && subject.claim.guarantee.needs_reads() => {
                format!("the write never reaches {name}")
            }
            _ if !subject.graph.reaches(operation, holder) => {
                let operation = &subject.graph.operations[operation].name;
                format!("no {operation} reaches {name}")
            }
            _ => return in_replicas.or_else(|| store?.explain_conflict()),
        })
    }

    /// Returns `None` unless a box was given one write twice, without an idempotency key.
    fn describe_repeat(&self, index: BoxIndex) -> Option<String> {
        let applied = self.history.applied.iter();
        let plain = applied.filter(|it| it.0 == index && !it.1.is_idempotent);
        let writes = Vec::from_iter(plain.map(|it| it.1.write));
        let is_repeated = (1..writes.len()).any(|it| writes[..it].contains(&writes[it]));
        let name = self.name(index);
        is_repeated.then(|| format!("{name} can't tell a repeated write from a new one"))
    }

    fn has_no_spare(&self, arrow: ArrowIndex) -> String {
        let graph = &self.subject.graph;
        let (from, to) = (graph.source(arrow).name(), graph.target(arrow).name());
        format!("{to} has no other server that {from} knows about and can reach")
    }
}
