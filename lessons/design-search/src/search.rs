//! Tries every plan of a claim, and shrinks the first counterexample. The number of runs bounds the search, not time, so
//! every machine gets the same result.

use std::rc::Rc;

use kvorum_design::internal::DesignGraph;

use crate::claim::SystemClaim;
use crate::judge::{ClaimViolation, judge};
use crate::network::MessageSite;
use crate::plans::{PlanAction, RunPlan, RunPlanner};
use crate::run::{SystemHistory, run_plan};
use crate::story::{StoryKind, StoryStep, tell_story};
use crate::subject::{SearchSubject, covering_routes};

/// The most runs for one claim.
const RUNS_MAX: u32 = 20_000;

#[derive(Clone, Debug, PartialEq)]
pub enum SystemVerdict {
    /// Runs tested the claim, and none contradicted it. This is evidence, not proof.
    Holds,
    Fails(SystemCounterexample),
    /// The summary says why there is no verdict.
    Unknown,
}

#[derive(Clone, Debug, PartialEq)]
pub struct SystemCounterexample {
    /// The ID of the kind of fault.
    pub fault: &'static str,
    /// A sentence or two about the faults.
    pub title: String,
    /// A sentence about the violation, which is also the last step.
    pub why: String,
    pub steps: Vec<StoryStep>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct SystemFinding {
    pub verdict: SystemVerdict,
    pub runs: u32,
    /// What was tried, or why the result is unknown.
    pub summary: String,
    /// The ID of each kind of fault, with the number of runs that tested the claim under it.
    pub faults: Vec<(&'static str, u32)>,
}

/// Why a search ends early.
pub(crate) enum SearchEnd {
    Refuted(Rc<SearchSubject>, RunPlan),
    Unknown(String),
}

pub(crate) struct ClaimSearch<'a> {
    pub(crate) runs: u32,
    faults: Vec<(&'static str, u32)>,
    /// The first reason why the claim can't be confirmed. The search goes on, because it may still refute the claim.
    doubt: Option<String>,
    progress: &'a mut dyn FnMut(u32) -> bool,
}

/// Searches for a counterexample. `progress` gets the number of runs after each one, and returns false to cancel.
pub fn search_system(
    graph: &DesignGraph,
    claim: &SystemClaim,
    progress: &mut dyn FnMut(u32) -> bool,
) -> SystemFinding {
    let mut search = ClaimSearch::new(progress);
    let result = search.test_claim(graph, claim);
    let ClaimSearch { runs, faults, .. } = search;
    let (verdict, summary) = match result {
        Ok(()) => (
            SystemVerdict::Holds,
            format!(
                "No counterexample in {runs} runs of the whole design{}.",
                describe_faults(&faults)
            ),
        ),
        Err(SearchEnd::Unknown(reason)) => (SystemVerdict::Unknown, reason),
        Err(SearchEnd::Refuted(subject, plan)) => (
            SystemVerdict::Fails(shrink(&subject, plan)),
            format!("Run {runs} found this counterexample."),
        ),
    };
    SystemFinding {
        verdict,
        runs,
        summary,
        faults,
    }
}

fn describe_faults(faults: &[(&str, u32)]) -> String {
    let names = [
        ("delay", "delays"),
        ("loss", "lost messages"),
        ("duplicate", "late duplicates"),
        ("node", "crashes"),
        ("zone", "zone outages"),
        ("cut", "network partitions"),
        ("clock", "clock skew"),
        ("power", "a power failure"),
        ("disk-loss", "lost disks"),
        ("region-cut", "region failures"),
    ];
    let tried: Vec<&str> = names
        .iter()
        .filter(|name| faults.iter().any(|it| it.0 == name.0))
        .map(|it| it.1)
        .collect();
    match &tried[..] {
        [] => ", without failures".to_owned(),
        [only] => format!(", with {only}"),
        [others @ .., last] => format!(", with {} and {last}", others.join(", ")),
    }
}

impl<'a> ClaimSearch<'a> {
    pub(crate) fn new(progress: &'a mut dyn FnMut(u32) -> bool) -> Self {
        Self {
            runs: 0,
            faults: Vec::new(),
            doubt: None,
            progress,
        }
    }

    pub(crate) fn test_claim(
        &mut self,
        graph: &DesignGraph,
        claim: &SystemClaim,
    ) -> Result<(), SearchEnd> {
        let subjects = SearchSubject::all(graph, claim);
        self.doubt = subjects.is_empty().then(|| {
            "No client sends an operation that this claim is about. Draw an arrow for it."
                .to_owned()
        });
        let mut tested: Vec<Rc<SearchSubject>> = Vec::new();
        for subject in subjects.into_iter().map(Rc::new) {
            if !tested.iter().any(|it| it.is_equivalent(&subject)) {
                self.test_subject(&subject)?;
                tested.push(subject);
            }
        }
        self.doubt
            .take()
            .map_or(Ok(()), |it| Err(SearchEnd::Unknown(it)))
    }

    fn test_subject(&mut self, subject: &Rc<SearchSubject>) -> Result<(), SearchEnd> {
        if let Some(opaque) = subject
            .arrows
            .iter()
            .map(|&it| subject.graph.target(it))
            .find(|it| it.preset.is_opaque)
        {
            self.doubt.get_or_insert(format!(
                "Kvorum doesn't know what {} does to the data. Give that box a kind.",
                opaque.name()
            ));
        }
        let routes: Option<Vec<_>> = [subject.source]
            .iter()
            .chain(&subject.readers)
            .map(|&it| covering_routes(&subject.graph, it))
            .collect();
        let routes = routes.ok_or_else(|| {
            SearchEnd::Unknown(
                "A request has too many routes to try. Draw each tier as one box.".to_owned(),
            )
        })?;
        for &route in &routes[0] {
            let (planner, before) = (
                RunPlanner {
                    subject,
                    route,
                    routes: &routes,
                },
                self.faults.clone(),
            );
            let mut plans = Vec::new();
            for quiet in planner.quiet_plans() {
                let sites = self.try_plan(subject, &quiet)?;
                plans.extend(planner.message_plans(&quiet, &sites));
            }
            plans.extend(planner.fault_plans());
            plans.dedup();
            for plan in plans.iter().filter(|it| planner.covers(it)) {
                self.try_plan(subject, plan)?;
            }
            if self.faults == before {
                self.doubt.get_or_insert("No run had anything to check. Make sure that the operations in this claim reach a store.".to_owned());
            }
        }
        Ok(())
    }

    /// Runs and judges a plan, and returns the messages that it sent.
    pub(crate) fn try_plan(
        &mut self,
        subject: &Rc<SearchSubject>,
        plan: &RunPlan,
    ) -> Result<Vec<MessageSite>, SearchEnd> {
        if self.runs == RUNS_MAX {
            return Err(SearchEnd::Unknown(format!(
                "The search needs more than {RUNS_MAX} runs. Make the claim about one operation."
            )));
        }
        self.runs += 1;
        if !(self.progress)(self.runs) {
            return Err(SearchEnd::Unknown("The search was canceled.".to_owned()));
        }
        let history = run_plan(subject, plan, false).unwrap_or_else(|error| {
            self.doubt.get_or_insert(format!(
                "A run with the fault '{}' couldn't finish: {error}.",
                plan.fault
            ));
            SystemHistory::default()
        });
        if judge(subject, &history)
            .map_err(|_| SearchEnd::Refuted(Rc::clone(subject), plan.clone()))?
        {
            match self.faults.iter_mut().find(|it| it.0 == plan.fault) {
                Some((_, runs)) => *runs += 1,
                None => self.faults.push((plan.fault, 1)),
            }
        }
        Ok(history.sites)
    }
}

fn find_violation(
    subject: &Rc<SearchSubject>,
    plan: &RunPlan,
) -> Option<(Box<ClaimViolation>, SystemHistory)> {
    let history = run_plan(subject, plan, true).ok()?;
    Some((judge(subject, &history).err()?, history))
}

/// Removes each request and fault that the violation doesn't need. The waits stay, because the claim may depend on them.
fn shrink(subject: &Rc<SearchSubject>, mut plan: RunPlan) -> SystemCounterexample {
    let mut found =
        find_violation(subject, &plan).expect("a run must give the same result every time");
    for index in (0..plan.actions.len()).rev() {
        let mut smaller = plan.clone();
        match (
            smaller.actions.remove(index),
            smaller.actions.get_mut(index),
        ) {
            (PlanAction::Send(_, false), Some(PlanAction::Send(_, is_concurrent))) => {
                *is_concurrent = false
            }
            (PlanAction::Send(..) | PlanAction::Inject(_) | PlanAction::Evict(_), _) => {}
            (PlanAction::Begin, _) => break,
            _ => continue,
        }
        // The first write is part of the preparation, so a story that is only about that write would have no steps.
        let has_write = |plan: &RunPlan| {
            plan.actions.iter().any(|it| matches!(it, PlanAction::Send(call, _) if call.write.is_some() && call.request > 0))
        };
        if let Some(still) =
            find_violation(subject, &smaller).filter(|_| has_write(&smaller) == has_write(&plan))
        {
            (plan, found) = (smaller, still);
        }
    }
    let steps = tell_story(subject, &found.1, &found.0, plan.fault == "lag");
    let fault_count = plan
        .actions
        .iter()
        .filter(|it| matches!(it, PlanAction::Inject(_)))
        .count()
        .max(1);
    let captions = |kind| {
        steps
            .iter()
            .filter(|it| it.kind == kind)
            .take(fault_count)
            .map(|it| it.caption.as_str())
            .collect::<Vec<_>>()
            .join(" ")
    };
    let title = Some(captions(StoryKind::Fault))
        .filter(|it| !it.is_empty())
        .unwrap_or_else(|| "Nothing fails.".to_owned());
    SystemCounterexample {
        fault: plan.fault,
        title,
        why: captions(StoryKind::Violation),
        steps,
    }
}
