//! A store's requirements and figures. Each has a script in `requirements.toml`, which runs on a small cluster of the real
//! engine and narrates itself. For a requirement about safety or availability, that is only the story, and the search decides.
//!
//! | File | Responsibility |
//! |---|---|
//! | `badges` | marks what happens in the picture |
//! | `claim` | searches for a counterexample to the claim behind a requirement |
//! | `cluster` | sets up the small cluster of a story |
//! | `run` | interprets a script, and records its story |
//! | `narration` | adds the engine's own account to the captions |
//! | `requests` | sends requests, and compares the answers with the acknowledged writes |
//! | `inspections` | judges where the data is, and how much space it takes |
//! | `figures` | measures what a mechanism gains and costs |

mod badges;
mod claim;
mod cluster;
mod figures;
mod inspections;
mod narration;
mod requests;
mod run;

use std::collections::BTreeMap;
use std::sync::LazyLock;

use kvorum_design::{BoxIndex, DesignGraph, STORE_REQUIREMENTS_FILE, StoreClaim, SystemGuarantee};
use kvorum_scene::SceneLens;
use serde::{Deserialize, Serialize};

use badges::{StepBadge, StepGauge};
pub use cluster::{OpeningScript, opening_script};
pub use figures::{StoreFigure, measure_figure, store_figures, store_figures_with_seed};

use super::run_spec::RunSpec;
use super::store::ScriptedStore;
use crate::account::ResultAccount;
use crate::check::CheckContext;
use crate::choice::{DesignChoice, DesignHarm, EditPrice, faults_in_script, find_cause};
use crate::difference::compare_with_script;
use crate::effort::{CheckEffort, is_canceled};
use crate::finding::ClaimVerdict::{self, Fails, Holds, Unknown};
use crate::finding::{ExampleRun, FaultFootprint};
use crate::verdict::{
    CheckResult, CounterexampleStep, RefutingRun, SYSTEM_FAULT_PREFIX, StoreMoment,
};
use kvorum_design_search::node_name_prefix;

pub const SCALE_NOTE: &str = "These runs use a few nodes in one region, and scale sizes and times down: kilobytes stand for gigabytes, and a day takes about a minute.";
/// The number of seeds in a full check.
const SEEDS: u64 = 5;
const OUTAGE: &str = "an outage";

static FILE: LazyLock<RequirementFile> = LazyLock::new(|| {
    toml::from_str(kvorum_data_files::text(STORE_REQUIREMENTS_FILE))
        .expect("requirements.toml must be valid")
});

#[derive(Deserialize)]
struct RequirementFile {
    requirement: Vec<StoreRequirement>,
    measurement: Vec<StoreScript>,
    stories: BTreeMap<String, StoreScript>,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
struct StoreScript {
    /// The mechanism that its scene shows.
    lens: Option<SceneLens>,
    cluster: String,
    /// Further settings for a store whose nodes each have every key.
    unpartitioned_cluster: String,
    /// Whether one zone has room for all of a key's replicas, as it does at full size. Zone-aware leaders need none.
    has_large_zone: bool,
    /// The most partitions to simulate, if one per node is too few.
    partitions: Option<u32>,
    /// Whether a store of CRDTs uses a set. Otherwise, it stores plain values with version vectors.
    uses_data_type: bool,
    /// Whether a leaderless store keeps more of its nodes, because the script sends no requests.
    is_full_size: bool,
    script: String,
}

#[derive(Debug, Default, Deserialize, Serialize)]
#[serde(default)]
pub struct StoreRequirement {
    pub id: String,
    pub title: String,
    /// The sentence that claims it.
    pub claim: String,
    /// What must be true.
    pub goal: String,
    /// Whether this is a trade-off that a sound store may give up.
    pub is_choice: bool,
    #[serde(skip_serializing)]
    search: Option<claim::SearchedClaim>,
    /// A sentence about what a pass relies on.
    #[serde(skip_serializing)]
    assumes: Option<String>,
    #[serde(flatten, skip_serializing)]
    run: StoreScript,
}

/// One run of a store, told step by step for a scene.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct StoreStory {
    /// The verdict that it shows.
    pub status: ClaimVerdict,
    /// That verdict in words, with the nodes named as in the script.
    pub summary: String,
    /// The failing run or else a passing one, for `kvorum run` and the player.
    pub script: String,
    /// The line, from 1, whose assertion fails. There is none if the violation is a measurement.
    pub failing_line: Option<usize>,
    /// The key that the story follows.
    pub key: String,
    pub steps: Vec<RequirementStep>,
    /// The mechanism that its scene shows.
    #[serde(default)]
    pub lens: Option<SceneLens>,
    /// Its ID in `requirements.toml`, if it replaces the run that decides.
    #[serde(default)]
    pub id: Option<String>,
    #[serde(skip)]
    is_narrated: bool,
    /// Whether a failed write ended the run, which then shows an outage, whatever its requirement is about.
    #[serde(skip)]
    is_outage: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct RequirementStep {
    /// The step's lines in the script, counted from 1.
    pub first_line: usize,
    pub last_line: usize,
    /// `step`, `fault` or `violation`.
    pub kind: String,
    pub caption: String,
    /// The node to look inside.
    pub node: Option<String>,
    /// The device that sends the step's requests, if the story has several.
    pub client: Option<String>,
    /// The line of `requirements.toml`'s script that it comes from. Two stores' steps with the same one are the same move.
    #[serde(default)]
    pub move_number: usize,
    #[serde(default)]
    pub is_reply_lost: bool,
    /// What the client knows before it sends its request.
    #[serde(default)]
    pub client_note: Option<String>,
    /// A counterexample that an earlier release stored has neither badges nor a gauge.
    #[serde(default)]
    pub badges: Vec<StepBadge>,
    #[serde(default)]
    pub gauge: Option<StepGauge>,
}

#[must_use]
pub fn store_requirements() -> &'static [StoreRequirement] {
    &FILE.requirement
}

/// Gives the judge's verdict on one store of a design, with a story even if the requirement holds.
#[must_use]
pub fn check_requirement(
    graph: &DesignGraph,
    store: BoxIndex,
    requirement: &'static StoreRequirement,
    effort: &CheckEffort,
) -> CheckResult {
    let mut result = search_requirement(graph, store, requirement, effort);
    if let Some(story) = &mut result.story {
        story.narrate();
    }
    result
}

/// Like [`check_requirement`], but leaves it to the caller to narrate the story.
#[must_use]
pub fn search_requirement(
    graph: &DesignGraph,
    store: BoxIndex,
    requirement: &'static StoreRequirement,
    effort: &CheckEffort,
) -> CheckResult {
    let context = CheckContext {
        effort: effort.clone(),
        ..CheckContext::default()
    };
    let (verdict, told) = requirement.judge(graph, store, &context, &mut || {});
    let told = told.filter(|it| verdict.status != Fails || it.status == Fails);
    let mut account = verdict.account.clone();
    // A story's last step says what went wrong.
    if let Some(story) = told.as_ref().filter(|it| it.status == Fails) {
        (account.violation, account.evidence) = (None, vec![story.summary.clone()]);
    }
    let summary = account.summary_beside_cluster();
    let told = told.unwrap_or_else(|| StoreStory::from_search(&verdict));
    let story = StoreStory {
        status: verdict.status,
        summary: name_nodes_as_in_script(&summary, graph.boxes[store].name()),
        lens: requirement.run.lens,
        ..told
    };
    CheckResult {
        claim: requirement.claim.clone(),
        story: Some(story),
        ..verdict
    }
}

/// Retells a result with the story that has this ID. A story decides nothing, so there is none if it ends differently.
///
/// If `result` `is_figure`, the story follows one request, and then shows that figure.
#[must_use]
pub fn retell_with_story(
    graph: &DesignGraph,
    store: BoxIndex,
    id: &str,
    (result, is_figure): (&StoreStory, bool),
) -> Option<StoreStory> {
    let store = ScriptedStore::new(graph, store, None);
    let mut run = run::StoreRun::new(&store, FILE.stories.get(id)?, RunSpec::PLAIN.seed);
    let mut outcome = run.play();
    if is_figure {
        // A figure whose requests failed has no value for a story to end with.
        let gauge = result.steps.last()?.gauge.clone()?;
        outcome.ok()?;
        run.move_number += 1;
        outcome = run.observe_gauge(gauge, &result.summary);
    }
    let told = StoreStory {
        id: Some(id.to_owned()),
        ..run.into_result(outcome, &result.summary)
    };
    (told.status == result.status && told.status != Unknown).then_some(told)
}

impl StoreRequirement {
    /// Ends a failed story with the effect of the choice without which the same story passes. The words don't name that
    /// choice, because a challenge asks for it.
    pub fn explain_story(
        &'static self,
        graph: &DesignGraph,
        store: BoxIndex,
        told: &mut StoreStory,
    ) {
        let play = |graph: &DesignGraph| match told.id.as_ref() {
            Some(id) => FILE.stories.get(id).map(|script| {
                let store = ScriptedStore::new(graph, store, None);
                let mut run = run::StoreRun::new(&store, script, RunSpec::PLAIN.seed);
                let outcome = run.play();
                run.into_result(outcome, "")
            }),
            None => Some(self.run_with_seed(graph, store, RunSpec::PLAIN.seed)),
        };
        // Another seed or the search may have found this failure.
        if told.status != Fails || play(graph).is_none_or(|it| it.script != told.script) {
            return;
        }
        let expected = DesignHarm::of(SystemGuarantee::Store(StoreClaim(&self.id)));
        let harm = DesignHarm::of_anomaly(self.anomaly_of(told));
        let faults = faults_in_script(&told.script);
        // The words for a part without a row name that part.
        let is_suspect = |it: &DesignChoice, index| {
            index == store
                && it.is_named_cause_of(harm)
                && it.price != Some(EditPrice::Part)
                && it.why_in_run(&faults).is_some()
        };
        let cause = find_cause(graph, &is_suspect, &mut |changed| {
            play(changed).is_some_and(|it| match it.status {
                Fails => harm != expected && !it.is_outage,
                status => status == Holds,
            })
        });
        let why = cause.and_then(|it| it.choice.why_in_run(&faults));
        if let Some((why, last)) = why.zip(told.steps.last_mut()) {
            last.caption = format!("{} {why}", last.caption);
        }
    }

    fn anomaly_of(&'static self, failed: &StoreStory) -> &'static str {
        let guarantee = SystemGuarantee::Store(StoreClaim(&self.id));
        match failed.is_outage {
            true => OUTAGE,
            false => guarantee.wording().anomaly,
        }
    }

    pub(crate) fn for_claim(claim: StoreClaim) -> &'static Self {
        let found = store_requirements().iter().find(|it| it.id == claim.0);
        found.expect("every claim about a store has a script")
    }

    /// Runs the script once.
    #[must_use]
    pub fn run_with_seed(&self, graph: &DesignGraph, store: BoxIndex, seed: u64) -> StoreStory {
        let store = ScriptedStore::new(graph, store, None);
        let mut run = run::StoreRun::new(&store, &self.run, seed);
        let mut outcome = run.play();
        // Each node stays in the zone that it has in every other run, unless the store survives there by luck.
        if outcome.is_ok() && run.could_rezone {
            run = run::StoreRun::new(&store, &self.run, seed);
            run.may_rezone = true;
            outcome = run.play();
        }
        run.into_result(outcome, &self.goal)
    }

    /// Returns the verdict, and the run of the script that shows it best.
    pub(crate) fn judge(
        &'static self,
        graph: &DesignGraph,
        store: BoxIndex,
        context: &CheckContext<'_>,
        progress: &mut dyn FnMut(),
    ) -> (CheckResult, Option<StoreStory>) {
        let guarantee = SystemGuarantee::Store(StoreClaim(&self.id));
        if let Some(verdict) = crate::unrun::decline_requirement(graph, store, guarantee) {
            return (verdict, None);
        }
        let first = RunSpec::PLAIN.seed;
        let (first, count) = match &context.effort {
            CheckEffort::Full { seed, .. } => (first + seed * SEEDS, SEEDS),
            CheckEffort::Replay(RefutingRun::Script { seed, .. }) => (*seed, 1),
            _ => (first, 1),
        };
        let (mut shown, mut runs) = (None::<(u64, StoreStory)>, 0);
        for seed in (first..first + count).take_while(|_| !is_canceled()) {
            let result = self.run_with_seed(graph, store, seed);
            runs += 1;
            progress();
            if result.status != Holds {
                shown = Some((seed, result));
                break;
            }
            shown.get_or_insert((seed, result));
        }
        let Some((seed, mut shown)) = shown.filter(|_| !is_canceled()) else {
            return (CheckResult::untested("The search was canceled."), None);
        };
        // Only a full check's steps are shown as they are.
        if shown.status == Fails && matches!(context.effort, CheckEffort::Full { .. }) {
            shown.narrate();
        }
        let mut verdict = CheckResult {
            runs,
            ..self.to_verdict(&shown, graph, store, seed)
        };
        verdict.faults.iter_mut().for_each(|it| it.runs = runs);
        if let Some(claim) = &self.search
            && verdict.status == Holds
            && context.effort != CheckEffort::WithoutRandomRuns
            && let Some(found) = claim.search(graph, store, context, progress)
        {
            verdict = verdict.and(found);
        }
        if let Some(assumption) = self.assumes.as_ref().filter(|_| verdict.status == Holds) {
            verdict.account.caveats.push(assumption.clone());
        }
        let (status, checked) = (verdict.status, || {
            self.search.as_ref()?.checked(graph, store)
        });
        let verdict = crate::products::qualify_products(graph, &[store], &checked, verdict);
        let shown = (verdict.status == status).then_some(shown);
        crate::unrun::qualify_requirement(graph, store, guarantee, (verdict, shown))
    }

    fn to_verdict(
        &'static self,
        result: &StoreStory,
        graph: &DesignGraph,
        store: BoxIndex,
        seed: u64,
    ) -> CheckResult {
        let differences = compare_with_script(graph, store, &result.script);
        let (store, has_failed) = (&graph.boxes[store], result.status == Fails);
        let Some(last) = result.steps.last().filter(|_| result.status != Unknown) else {
            return CheckResult::untested(&result.summary);
        };
        let fault = format!(
            "{}{}",
            if has_failed { SYSTEM_FAULT_PREFIX } else { "" },
            self.id
        );
        let run = ExampleRun {
            fault: fault.clone(),
            title: format!("{}.", self.title),
            why: last.caption.clone(),
            script: result.script.clone(),
            step: result.failing_line,
            hit: FaultFootprint::default(),
        };
        let step = |(index, it): (usize, &RequirementStep)| CounterexampleStep {
            // The run's time is scaled down, so the captions say how much passes.
            seconds: 0.0,
            kind: it.kind.clone(),
            boxes: vec![store.id.clone()],
            arrow: false,
            caption: it.caption.clone(),
            inside: Some(StoreMoment {
                store: store.name().to_owned(),
                line: it.first_line,
                script: (index == 0).then(|| result.script.clone()),
                drawn_nodes: BTreeMap::new(),
            }),
        };
        let account = match has_failed {
            true => ResultAccount::from_violation(self.anomaly_of(result)),
            false => ResultAccount::from_evidence(&result.summary),
        };
        CheckResult {
            account: ResultAccount {
                differences,
                ..account
            },
            steps: result
                .steps
                .iter()
                .filter(|_| has_failed)
                .enumerate()
                .map(step)
                .collect(),
            ..CheckResult::from_run(
                run,
                has_failed.then_some(RefutingRun::Script { fault, seed }),
            )
        }
    }
}

/// The picture of an open store names the nodes as a script does.
fn name_nodes_as_in_script(text: &str, store: &str) -> String {
    text.replace(&node_name_prefix(store), "n")
}

impl StoreStory {
    /// Retells a counterexample of the search, with one step for each line at which something happens.
    #[must_use]
    pub fn from_search(verdict: &CheckResult) -> Self {
        let moments = || {
            verdict
                .steps
                .iter()
                .filter_map(|it| Some((it, it.inside.as_ref()?)))
        };
        let script = moments()
            .find_map(|it| it.1.script.clone())
            .unwrap_or_default();
        let mut steps = Vec::<RequirementStep>::new();
        for (step, moment) in moments() {
            let caption = name_nodes_as_in_script(&step.caption, &moment.store);
            if let Some(last) = steps.last_mut() {
                if moment.line <= last.first_line {
                    last.caption += &format!(" {caption}");
                    if step.kind != "step" {
                        last.kind.clone_from(&step.kind);
                    }
                    continue;
                }
                last.last_line = moment.line - 1;
            }
            steps.push(RequirementStep {
                first_line: moment.line,
                last_line: script.lines().count(),
                kind: step.kind.clone(),
                caption,
                ..RequirementStep::default()
            });
        }
        let summary = verdict.account.summary_beside_cluster();
        Self {
            status: verdict.status,
            summary: moments().next().map_or(summary.clone(), |it| {
                name_nodes_as_in_script(&summary, &it.1.store)
            }),
            script,
            failing_line: None,
            key: "key".to_owned(),
            steps,
            lens: None,
            id: None,
            is_narrated: true,
            is_outage: false,
        }
    }
}
