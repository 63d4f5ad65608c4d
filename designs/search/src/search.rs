//! Runs the sweep, the pairs and the random plans for a claim, and shrinks the first counterexample. The number of runs bounds the
//! search, not time, so every machine gets the same result.

use std::collections::BTreeMap;
use std::rc::Rc;

use kvorum::blocking::ClusterConfig;
use kvorum_base::hash::hash64_with;
use kvorum_design::{ArrowIndex, BoxIndex, DesignGraph, SystemClaim, SystemGuarantee};

use crate::cause::{RunDiagnosis, explain_violation};
use crate::fault_table::FaultClass;
use crate::faults::LastingFault;
use crate::judge::judge;
use crate::network::MessageSite;
use crate::plans::{PlanAction, RunPlan, RunPlanner};
use crate::run::run_plan;
use crate::shared_runs::run_or_reuse;
use crate::store_scripts::ReplayScript;
use crate::stores::cluster_config;
use crate::story::{StoryKind, StoryStep, Storyteller, tell_story};
use crate::subject::{RequestSource, SearchSubject, covering_routes};

/// The most runs in the sweep for one claim.
const SWEEP_RUNS_MAX: u32 = 20_000;
/// The highest multiple of a rate limit that a run can send.
const MULTIPLE_MAX: f64 = 32.0;

/// The changes to the fault table that a scenario or a challenge makes.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct FaultRules {
    pub waived: Vec<FaultClass>,
    /// Whether a design with one region has to survive its loss.
    pub loses_only_region: bool,
    /// Whether the claim is only about a value that all of its replicas had before the faults.
    pub is_about_settled_value: bool,
}

/// The runs to make.
#[derive(Clone, Debug, PartialEq)]
pub enum SearchStage {
    Sweep,
    Pairs {
        /// The most runs for each kind of pair.
        runs: u32,
    },
    Random {
        /// The runs for each distinct kind of write. If they shared a budget, adding an operation could hide a failure.
        runs: u32,
        seed: u64,
    },
    /// Repeats the counterexample of a similar design.
    Replay(RefutingPlan),
}

#[derive(Clone, Debug, PartialEq)]
pub struct RefutingPlan {
    source: RequestSource,
    arrows: Vec<ArrowIndex>,
    plan: RunPlan,
}

#[derive(Clone, Debug, PartialEq)]
pub struct SystemCounterexample {
    pub fault: FaultClass,
    /// A sentence about each fault.
    pub title: String,
    /// A sentence about the violation, which is also the last step.
    pub why: String,
    pub diagnosis: RunDiagnosis,
    /// The ID of the box that has the wrong value, or that gave the wrong answer.
    pub culprit: Option<String>,
    pub steps: Vec<StoryStep>,
    pub script: ReplayScript,
    pub plan: RefutingPlan,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct SystemFinding {
    pub counterexample: Option<SystemCounterexample>,
    /// The first reason why the runs can't confirm the claim.
    pub doubt: Option<String>,
    pub runs: u32,
    /// The number of runs that tested the claim, by their worst fault.
    pub faults: BTreeMap<FaultClass, u32>,
    /// The engine's settings for each store: in the counterexample, or else in runs without faults.
    pub clusters: Vec<(BoxIndex, ClusterConfig)>,
    /// A hash of everything that the clients saw. It shows whether a setting has any effect on the runs.
    pub digest: u64,
}

struct ClaimSearch<'a> {
    finding: SystemFinding,
    stage: &'a SearchStage,
    progress: &'a mut dyn FnMut() -> bool,
}

/// Searches for a counterexample. It calls `progress` for each run, and stops if that returns false.
pub fn search_system(
    graph: &DesignGraph,
    claim: &SystemClaim,
    rules: &FaultRules,
    stage: &SearchStage,
    progress: &mut dyn FnMut() -> bool,
) -> SystemFinding {
    let mut search = ClaimSearch {
        finding: SystemFinding::default(),
        stage,
        progress,
    };
    if matches!(claim.guarantee, SystemGuarantee::Limited(times) if times > MULTIPLE_MAX) {
        search.doubt(&format!(
            "A run can send at most {MULTIPLE_MAX} times the limit. Claim a lower multiple."
        ));
        return search.finding;
    }
    let mut subjects: Vec<Rc<SearchSubject>> = Vec::new();
    for subject in SearchSubject::all(graph, claim, rules) {
        if !subjects.iter().any(|it| it.is_equivalent(&subject)) {
            subjects.push(Rc::new(subject));
        }
    }
    if subjects.is_empty() {
        search
            .doubt("No client sends an operation that this claim is about. Draw an arrow for it.");
    }
    subjects.iter().try_for_each(|it| search.test_subject(it));
    search.finding
}

/// Each method returns `None` to end the search.
impl ClaimSearch<'_> {
    fn doubt(&mut self, reason: &str) {
        self.finding.doubt.get_or_insert_with(|| reason.to_owned());
    }

    fn test_subject(&mut self, subject: &Rc<SearchSubject>) -> Option<()> {
        let (graph, guarantee) = (&subject.graph, subject.claim.guarantee);
        let mut targets = subject.arrows.iter().map(|&it| graph.target(it));
        if let Some(opaque) = targets.find(|it| it.preset.is_opaque) {
            self.doubt(&format!(
                "Kvorum doesn't know what the box \"{}\" does to the data. Give that box a kind.",
                opaque.name()
            ));
        }
        if guarantee == SystemGuarantee::OneWinner
            && let Some(reason) = subject.find_unguarded_key()
        {
            self.doubt(&reason);
        }
        let sources = [&subject.source].into_iter().chain(&subject.readers);
        let Some(routes) = &sources
            .map(|&it| covering_routes(graph, it))
            .collect::<Option<Vec<_>>>()
        else {
            self.doubt("A request has too many routes to try. Draw each tier as one box.");
            return None;
        };
        let usual = cluster_configs(subject, &RunPlan::default());
        self.finding.clusters.extend(usual);
        let planner = |route| RunPlanner {
            subject,
            route,
            routes,
            refill_offset: None,
        };
        match self.stage {
            SearchStage::Sweep => routes[0]
                .iter()
                .try_for_each(|&it| self.sweep(subject, planner(it))),
            SearchStage::Pairs { runs } if FaultClass::Delay.threatens(guarantee) => routes[0]
                .iter()
                .try_for_each(|&it| self.try_pairs(subject, planner(it), *runs)),
            // The other claims face one outage and then a probe, and the sweep has tried each of those.
            SearchStage::Random { runs, seed } if FaultClass::Delay.threatens(guarantee) => (0
                ..*runs)
                .filter_map(|index| planner(0).random_plan(seed << 32 | u64::from(index)))
                .try_for_each(|it| self.try_plan(subject, &it).map(drop)),
            SearchStage::Replay(it)
                if (it.source, &it.arrows) == (subject.source, &subject.arrows)
                    && has_servers_for(subject, &it.plan) =>
            {
                self.try_plan(subject, &it.plan).map(drop)
            }
            _ => Some(()),
        }
    }

    fn sweep(&mut self, subject: &Rc<SearchSubject>, planner: RunPlanner<'_>) -> Option<()> {
        let (before, mut plans) = (self.finding.faults.clone(), Vec::new());
        for quiet in planner.quiet_plans() {
            plans.extend(planner.message_plans(&quiet, &self.try_plan(subject, &quiet)?));
        }
        plans.extend(planner.fault_plans());
        plans.dedup();
        // A late message, a pause or a wrong clock is rarer than an outage, so it makes a less convincing counterexample.
        let rare = [FaultClass::Late, FaultClass::Pause, FaultClass::Clock];
        plans.sort_by_cached_key(|it| (it.faults().len(), rare.contains(&it.worst_fault())));
        for plan in &plans {
            if self.finding.runs >= SWEEP_RUNS_MAX {
                self.doubt(&format!("The search needs more than {SWEEP_RUNS_MAX} runs. Make the claim about one operation."));
                return None;
            }
            self.try_plan(subject, plan)?;
        }
        if self.finding.faults == before {
            self.doubt("No run had anything to check. Make sure that the operations in this claim reach a store.");
        }
        Some(())
    }

    fn try_pairs(
        &mut self,
        subject: &Rc<SearchSubject>,
        planner: RunPlanner<'_>,
        runs: u32,
    ) -> Option<()> {
        // The sweep has judged the quiet plans, and has reported any that can't finish.
        let sites = |quiet: &RunPlan| {
            run_or_reuse(subject, quiet).map_or(Vec::new(), |it| it.sites.clone())
        };
        let sites = Vec::from_iter(planner.quiet_plans().iter().map(sites));
        let plans = planner.pair_plans(&sites, runs as usize);
        plans
            .iter()
            .try_for_each(|it| self.try_plan(subject, it).map(drop))
    }

    /// Runs and judges a plan if the claim has to survive its faults, and returns the messages that it sent.
    fn try_plan(
        &mut self,
        subject: &Rc<SearchSubject>,
        plan: &RunPlan,
    ) -> Option<Vec<MessageSite>> {
        if !is_covered(subject, plan) {
            return Some(Vec::new());
        }
        self.finding.runs += 1;
        if !(self.progress)() {
            self.doubt("The search was canceled.");
            return None;
        }
        let history = match run_or_reuse(subject, plan) {
            Ok(history) => history,
            Err(error) => {
                self.doubt(&format!(
                    "A run with the fault '{}' couldn't finish: {error}.",
                    plan.worst_fault().row().id
                ));
                return Some(Vec::new());
            }
        };
        let seen = history
            .requests
            .iter()
            .flat_map(|it| [it.end.map_or(0, |it| it.0), it.value()]);
        for number in seen.chain(history.finals.iter().map(|it| it.1)) {
            self.finding.digest = hash64_with(self.finding.digest, &number.to_le_bytes());
        }
        match judge(subject, &history) {
            Ok(true) => *self.finding.faults.entry(plan.worst_fault()).or_default() += 1,
            Ok(false) => {}
            Err(_) => {
                let plan = match self.stage {
                    SearchStage::Replay(_) => plan.clone(),
                    _ => shrink(subject, plan.clone()),
                };
                self.finding.clusters = cluster_configs(subject, &plan);
                self.finding.counterexample = Some(describe(subject, plan));
                return None;
            }
        }
        Some(history.sites.clone())
    }
}

fn cluster_configs(subject: &SearchSubject, plan: &RunPlan) -> Vec<(BoxIndex, ClusterConfig)> {
    let firsts = subject.machines().filter(|it| it.slot == 0);
    Vec::from_iter(firsts.filter_map(|first| {
        let config = cluster_config(subject, first, subject.store(first.index)?, plan);
        Some((first.index, config.ok()?))
    }))
}

/// An edit can change the small cluster, which may then lack a node that a plan for the earlier design strikes.
fn has_servers_for(subject: &SearchSubject, plan: &RunPlan) -> bool {
    plan.lasting_faults().all(|fault| match fault {
        LastingFault::SlowElection(at) | LastingFault::LeaseExpiry(at) => {
            subject.machines().any(|it| it == *at)
        }
        _ => true,
    })
}

fn is_covered(subject: &SearchSubject, plan: &RunPlan) -> bool {
    let (guarantee, scope) = (subject.claim.guarantee, subject.claim.scope);
    let destroys = plan
        .lasting_faults()
        .any(|it| matches!(it, LastingFault::Destroy(_)));
    let applies = |it: &FaultClass| {
        it.threatens(guarantee) && it.row().scope <= scope && !subject.rules.waived.contains(it)
    };
    plan.faults().iter().all(applies) && (!destroys || FaultClass::DiskLoss.threatens(guarantee))
}

/// Removes each request, fault and wait that the violation doesn't need, until none can go.
fn shrink(subject: &Rc<SearchSubject>, mut plan: RunPlan) -> RunPlan {
    use PlanAction::{Begin, Drain, Evict, Inject, Overlap, Send};
    // The first write is part of the preparation, so a story that is only about that write would have no steps.
    let has_write = |plan: &RunPlan| {
        plan.actions
            .iter()
            .any(|it| matches!(it, Send(call) if call.write.is_some() && call.request > 0))
    };
    let try_change = |plan: &mut RunPlan, change: &dyn Fn(&mut RunPlan)| {
        let mut smaller = plan.clone();
        change(&mut smaller);
        let is_valid = smaller != *plan
            && has_write(&smaller) == has_write(plan)
            && is_covered(subject, &smaller);
        if is_valid
            && run_plan(subject, &smaller, false).is_ok_and(|it| judge(subject, &it).is_err())
        {
            *plan = smaller;
        }
    };
    loop {
        let before = plan.clone();
        for index in (0..plan.traps.len()).rev() {
            try_change(&mut plan, &|it| _ = it.traps.remove(index));
        }
        for index in (0..plan.actions.len()).rev() {
            let start = match plan.actions.get(index) {
                Some(Begin) => break,
                // An overlap belongs to the step after it.
                Some(Send(_) | Inject(_) | Evict(_)) => {
                    index - usize::from(matches!(plan.actions[index - 1], Overlap(_)))
                }
                Some(Overlap(_)) => index,
                Some(action) if *action != Drain && index < plan.optional_actions => index,
                _ => continue,
            };
            try_change(&mut plan, &|it| {
                it.actions.drain(start..=index);
                if index < it.optional_actions {
                    it.optional_actions -= index + 1 - start;
                }
            });
        }
        if plan == before {
            return plan;
        }
    }
}

fn describe(subject: &Rc<SearchSubject>, plan: RunPlan) -> SystemCounterexample {
    const SAME_RESULT: &str = "a run must give the same result every time";
    let history = run_plan(subject, &plan, true).expect(SAME_RESULT);
    let violation = judge(subject, &history).expect_err(SAME_RESULT);
    let (mut steps, script) = tell_story(subject, &history, &violation);
    let [faults, why] = [StoryKind::Fault, StoryKind::Violation].map(|kind| {
        let matching = steps.iter().filter(|it| it.kind == kind);
        Vec::from_iter(matching.map(|it| it.caption.as_str())).join(" ")
    });
    let teller = Storyteller {
        subject,
        history: &history,
    };
    teller.narrate(&mut steps);
    let (diagnosis, culprit) = explain_violation(subject, &plan, &history, &violation);
    SystemCounterexample {
        fault: plan.worst_fault(),
        title: Some(faults)
            .filter(|it| !it.is_empty())
            .unwrap_or_else(|| "Nothing fails.".to_owned()),
        why,
        diagnosis,
        culprit: culprit.map(|it| subject.graph.boxes[it].id.clone()),
        steps,
        script,
        plan: RefutingPlan {
            source: subject.source,
            arrows: subject.arrows.clone(),
            plan,
        },
    }
}
