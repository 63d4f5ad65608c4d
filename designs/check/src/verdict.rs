//! The result of a check.

use std::collections::BTreeMap;

use kvorum_design_search::{FaultClass, RefutingPlan, StoryKind, SystemFinding};
use serde::{Deserialize, Serialize};

use crate::account::{ResultAccount, ViolationRecord, as_summary};
use crate::capacity::LoadStrain;
use crate::choice::DesignHarm;
use crate::effort::CheckEffort;
use crate::finding::ClaimVerdict::{self, Fails, Holds, Unknown};
use crate::finding::{ExampleRun, FaultFootprint, FaultTally, VerifiedCure};
use crate::scripts::StoreStory;

/// How the fault id of a run of the whole design starts.
pub const SYSTEM_FAULT_PREFIX: &str = "system-";

/// One step of a counterexample, on the design's own boxes.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct CounterexampleStep {
    /// The virtual time since the first step.
    pub seconds: f64,
    /// `step`, `fault` or `violation`.
    pub kind: String,
    /// The IDs of the boxes to highlight.
    pub boxes: Vec<String>,
    /// Whether `boxes` are the two ends of an arrow.
    pub arrow: bool,
    /// What happens.
    pub caption: String,
    /// The same moment inside the nearest store, unless the run has no store.
    pub inside: Option<StoreMoment>,
}

/// A place in the scenario script that replays what a store's nodes did in a counterexample.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct StoreMoment {
    /// The store's name, with its region if each region has its own cluster.
    pub store: String,
    /// The line's number, from 1.
    pub line: usize,
    /// The script. Only the first of the steps that are in one store has it.
    pub script: Option<String>,
    /// The script's number for each node that is drawn alone, by the ID of its box. It is sent with the script.
    #[doc(hidden)]
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub drawn_nodes: BTreeMap<String, usize>,
}

/// Identifies the run that refuted a claim, so that it can be repeated on an edited design.
#[derive(Clone, Debug, PartialEq)]
pub enum RefutingRun {
    Plan(RefutingPlan),
    Script { fault: String, seed: u64 },
    Load,
}

/// Everything that is known about one claim. Every screen prints from it.
///
/// The progress log stores a refuted requirement in this form, and reads back only the verdict, its words and its story.
/// A new field that is read back needs a default.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct CheckResult {
    pub claim: String,
    pub status: ClaimVerdict,
    pub runs: u32,
    /// What was tried, why the claim isn't tested, or the anomaly and its cause.
    #[serde(rename = "summary", with = "as_summary")]
    pub account: ResultAccount,
    #[serde(skip_deserializing)]
    pub faults: Vec<FaultTally>,
    /// The counterexample, or a passing run of a script or of the load model.
    #[serde(skip_deserializing)]
    pub example: Option<ExampleRun>,
    /// The steps of a counterexample, on the design's own boxes. A load run and a scenario's own script have none.
    #[serde(skip_deserializing, skip_serializing_if = "Vec::is_empty")]
    pub steps: Vec<CounterexampleStep>,
    /// The run inside one store that a scene plays, if the caller has asked for one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub story: Option<StoreStory>,
    /// The edits with which the claim held, once a search has found them.
    #[serde(skip_deserializing)]
    pub fix: Option<VerifiedCure>,
    /// What a failure of the claim means, which ranks it among others.
    #[serde(skip)]
    pub harm: DesignHarm,
    #[serde(skip)]
    pub(crate) refuting_run: Option<RefutingRun>,
    /// The figures of that run, if it is a load run.
    #[serde(skip)]
    pub(crate) strain: Option<LoadStrain>,
    /// The ID of the box that has the wrong value or gave the wrong answer, in a counterexample from the search.
    #[serde(skip)]
    pub(crate) culprit: Option<String>,
}

impl CheckResult {
    /// Says what was tried, why the claim isn't tested, or the anomaly and its cause.
    #[must_use]
    pub fn summary(&self) -> String {
        self.account.summary()
    }

    /// Describes the example run and the extent of the search.
    #[must_use]
    pub fn explanation(&self) -> String {
        let summary = self.summary();
        match (&self.example, self.status) {
            (Some(run), Fails) => format!("{} {} {summary}", run.title, run.why),
            (Some(run), _) => format!("{summary} In one of the runs: {} {}", run.title, run.why),
            (None, _) => summary,
        }
    }

    /// Returns the effort that repeats only this result's counterexample, if it has one.
    #[must_use]
    pub fn replay(&self) -> Option<CheckEffort> {
        self.refuting_run.clone().map(CheckEffort::Replay)
    }

    /// Returns whether this counterexample may show the same flaw as `other`: it has the same kind of fault, needs no more
    /// to go wrong, and ends at the same box.
    pub(crate) fn resembles(&self, other: &Self) -> bool {
        let count = |it: &Self| it.steps.iter().filter(|it| it.kind == "fault").count();
        let [own, its] = [self, other].map(|it| it.example.as_ref().map(|it| &it.fault));
        let culprits = self.culprit.as_ref().zip(other.culprit.as_ref());
        own == its && count(self) <= count(other) && culprits.is_none_or(|it| it.0 == it.1)
    }

    /// Combines this result with that of any earlier runs.
    pub(crate) fn after(self, earlier: Option<Self>) -> Self {
        match earlier {
            Some(earlier) => earlier.and(self),
            None => self,
        }
    }

    /// Starts the summary with the reason why these runs matter to the claim.
    #[must_use]
    pub fn with_reason(mut self, reason: &str) -> Self {
        self.account.evidence.insert(0, reason.to_owned());
        self
    }

    /// Says what a load run is short of, if it has failed.
    #[must_use]
    pub fn with_symptom(mut self, symptom: Option<String>) -> Self {
        self.account.symptom = symptom.filter(|_| self.status == Fails);
        self
    }

    #[must_use]
    pub fn untested(reason: &str) -> Self {
        Self::new(Unknown, reason)
    }

    /// Returns a result that has only a sentence to show, such as a comparison of a figure with its limit.
    #[must_use]
    pub fn new(status: ClaimVerdict, evidence: &str) -> Self {
        Self {
            claim: String::new(),
            status,
            runs: 0,
            account: ResultAccount::from_evidence(evidence),
            faults: Vec::new(),
            example: None,
            steps: Vec::new(),
            story: None,
            fix: None,
            harm: DesignHarm::Other,
            refuting_run: None,
            strain: None,
            culprit: None,
        }
    }

    /// Returns the result of a check that its story decides, such as a measurement.
    pub(crate) fn from_story(story: StoreStory) -> Self {
        let result = Self::new(story.status, &story.summary);
        Self {
            story: Some(story),
            ..result
        }
    }

    pub(crate) fn from_run(run: ExampleRun, refuting_run: Option<RefutingRun>) -> Self {
        Self {
            status: if refuting_run.is_some() { Fails } else { Holds },
            runs: 1,
            faults: vec![FaultTally {
                id: run.fault.clone(),
                title: run.title.clone(),
                runs: 1,
            }],
            example: Some(run),
            refuting_run,
            ..Self::untested("")
        }
    }

    /// Converts the result of a search. `passed` is the account if the claim holds.
    pub(crate) fn from_search(found: SystemFinding, passed: ResultAccount) -> Self {
        let id = |fault: FaultClass| format!("{SYSTEM_FAULT_PREFIX}{}", fault.row().id);
        let tally = |(fault, runs): (FaultClass, u32)| FaultTally {
            id: id(fault),
            title: fault.row().description.to_owned(),
            runs,
        };
        let mut result = Self {
            status: Holds,
            runs: found.runs,
            faults: found.faults.into_iter().map(tally).collect(),
            account: passed,
            ..Self::untested("")
        };
        if let Some(run) = found.counterexample {
            result.steps = Vec::from_iter(run.steps.into_iter().map(|it| {
                CounterexampleStep {
                    seconds: it.seconds,
                    kind: match it.kind {
                        StoryKind::Step => "step",
                        StoryKind::Fault => "fault",
                        StoryKind::Violation => "violation",
                    }
                    .to_owned(),
                    boxes: it.boxes,
                    arrow: it.is_arrow,
                    caption: it.caption,
                    inside: it.inside.map(|it| StoreMoment {
                        store: it.store,
                        line: it.line,
                        script: it.script,
                        drawn_nodes: it.drawn_nodes,
                    }),
                }
            }));

            result.account = ResultAccount {
                violation: Some(ViolationRecord {
                    anomaly: run.diagnosis.anomaly.to_owned(),
                    facts: run.diagnosis.facts,
                    narration: None,
                    needs: Some((run.diagnosis.failures, run.diagnosis.delays)),
                    run: Some(found.runs),
                }),
                differences: result.account.differences,
                ..ResultAccount::default()
            };
            result.example = Some(ExampleRun {
                fault: id(run.fault),
                title: run.title,
                why: run.why,
                script: run.script.text,
                step: run.script.failing_line,
                hit: FaultFootprint::default(),
            });
            result.culprit = run.culprit;
            (result.status, result.refuting_run) = (Fails, Some(RefutingRun::Plan(run.plan)));
        }
        result.unless_doubtful(found.doubt)
    }

    /// Withdraws a pass if there is a `reason` why the runs can't confirm it. A counterexample still counts.
    #[must_use]
    pub fn unless_doubtful(self, reason: Option<String>) -> Self {
        match reason.filter(|_| self.status != Fails) {
            Some(reason) => Self {
                status: Unknown,
                account: ResultAccount::from_evidence(&reason),
                example: None,
                ..self
            },
            None => self,
        }
    }

    /// Combines two parts of a check. A claim holds only if all of its parts do.
    #[must_use]
    pub fn and(mut self, mut next: Self) -> Self {
        let (runs, mut faults) = (self.runs + next.runs, core::mem::take(&mut self.faults));
        for fault in core::mem::take(&mut next.faults) {
            match faults.iter_mut().find(|it| it.id == fault.id) {
                Some(known) => known.runs += fault.runs,
                None => faults.push(fault),
            }
        }
        let decisive = match (self.status, next.status) {
            (Holds, Holds) => {
                self.account.join(next.account);
                self.example = self.example.or(next.example);
                self
            }
            (Holds, _) | (Unknown, Fails) => next,
            _ => self,
        };
        Self {
            runs,
            faults,
            ..decisive
        }
    }
}
