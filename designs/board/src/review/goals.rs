//! Lists what a reviewed design has to do, and passes each goal to the judge.

use kvorum_design::{
    BehaviorKind, ClaimScope, DesignDrawing, DesignGraph, SettingsByName, StoreClaim, SystemClaim,
    SystemGuarantee, format_count, part_table,
};
use kvorum_design_check::{
    CheckContext, CheckEffort, CheckResult, DesignHarm, DrawingEdits, EditableDesign, FaultClass,
    FixableDesign, LoadDemand, check, judge_load_run, running_value,
};
use kvorum_load_model::LoadResult;
use kvorum_load_model::size_primaries;

use super::rules::{HotKey, rules};
use super::subject::{ReviewSubject, problem_of};
use crate::requirements::Requirements;
use crate::scenario;
use crate::trial::scenario_context;

/// The length of a load run, in seconds. It has no events, so it starts in its steady state.
const LOAD_RUN_SECONDS: f64 = 10.0;

#[derive(Clone)]
pub(super) enum ReviewGoal {
    /// One of the file's own claims, for which no fault is waived.
    Claimed(SystemClaim),
    Required(SystemClaim),
    Peak,
    HotKey(&'static HotKey),
}

/// Returns the design's own claims, and the requirements of its problem that are about the operations that it has.
pub(super) fn list_goals(subject: &ReviewSubject<'_>) -> Result<Vec<ReviewGoal>, String> {
    let (graph, problem, mut goals) = (&subject.graph, subject.problem(), Vec::new());
    for text in &subject.drawing.claims {
        goals.push(ReviewGoal::Claimed(SystemClaim::parse(text, graph)?));
    }
    let requirements =
        scenario::find(problem_of(&subject.drawing)).map(|it| Requirements::new(it, 0));
    let checks = requirements.iter().flat_map(Requirements::checks);
    // A drawing doesn't show how long its data is kept.
    let checks = checks.filter(|check| {
        check.requirement_id() != "retention"
            && !problem.skips.iter().any(|it| it == check.requirement_id())
    });
    let store = graph
        .main_store()
        .filter(|_| problem.is_store)
        .map(|it| &graph.boxes[it]);
    let lacks = |setting: &str| {
        store.is_some_and(|it| part_table().bare.get(setting) == Some(&running_value(it, setting)))
    };
    let part_claims = rules()
        .part_claims
        .iter()
        .filter_map(|(setting, claim)| lacks(setting).then_some(claim));
    let mut known = subject.drawing.claims.clone();
    for text in checks
        .filter_map(|it| Some(&it.claim()?.text))
        .chain(&problem.claims)
        .chain(part_claims.clone())
    {
        let claim = SystemClaim::parse(text, graph)
            .ok()
            .filter(|_| !known.contains(text));
        known.push(text.clone());
        // One machine has no peers to rebalance with or to disagree with.
        let claim = claim.filter(|it| {
            !matches!(it.guarantee, SystemGuarantee::Store(own) if own != StoreClaim("memory"))
                || part_claims.clone().any(|it| it == text)
                || graph
                    .main_store()
                    .is_none_or(|it| graph.boxes[it].machines.nodes > 1)
        });
        goals.extend(claim.map(|mut claim| {
            // The review's load run has no outage, so it can't say more about a latency.
            if let SystemGuarantee::Latency(_) = claim.guarantee {
                claim.text = claim.text.trim_end_matches(claim.scope.suffix()).to_owned()
                    + ClaimScope::Healthy.suffix();
                claim.scope = ClaimScope::Healthy;
            }
            ReviewGoal::Required(claim)
        }));
    }
    goals.push(ReviewGoal::Peak);
    goals.extend(problem.hot_key.as_ref().map(ReviewGoal::HotKey));
    Ok(goals)
}

impl ReviewGoal {
    pub(super) fn claim(&self) -> Option<&SystemClaim> {
        match self {
            Self::Claimed(claim) | Self::Required(claim) => Some(claim),
            _ => None,
        }
    }

    pub(super) fn harm(&self) -> DesignHarm {
        match self {
            Self::Claimed(claim) | Self::Required(claim) => DesignHarm::of(claim.guarantee),
            Self::Peak => DesignHarm::Overload,
            Self::HotKey(_) => DesignHarm::Hot,
        }
    }

    pub(super) fn name(&self, subject: &ReviewSubject<'_>) -> String {
        let graph = &subject.graph;
        match self {
            Self::Claimed(claim) => claim.text.clone(),
            Self::Required(claim) => {
                let pairs = graph.operations.iter().flat_map(|operation| {
                    rules()
                        .names
                        .iter()
                        .map(|it| [it.0, it.1].map(|it| it.replace("{operation}", &operation.name)))
                });
                subject.fill(
                    &pairs.fold(claim.text.clone(), |text, [old, new]| {
                        text.replace(&old, &new)
                    }),
                    None,
                )
            }
            Self::Peak => {
                let rate = format_count(graph.workload.rate);
                // A cache evicts what it has no room for.
                match subject.find_used(BehaviorKind::Store) {
                    None => format!("serves {rate} requests per second"),
                    Some(_) => format!("stores the data and serves {rate} requests per second"),
                }
            }
            Self::HotKey(key) => format!(
                "keeps up when {} gets {} of the requests",
                key.name, key.fraction
            ),
        }
    }

    /// Returns the graph with the workload that this goal is judged under.
    pub(super) fn loaded_graph(&self, subject: &ReviewSubject<'_>) -> DesignGraph {
        let mut graph = subject.graph.clone();
        if !matches!(self, Self::Claimed(_)) {
            graph.drawing.events.clear();
            graph
                .drawing
                .workload
                .set("duration", format!("{LOAD_RUN_SECONDS}s"));
        }
        if let Self::HotKey(key) = self {
            graph.drawing.workload.set("hotkey", key.fraction.clone());
            if key.is_only_read && graph.workload.reads > 0.0 {
                graph.drawing.workload.set("reads", "100%");
            }
        }
        // The merged drawing no longer has the names of the drawn nodes, so the boxes stay as they are.
        if let Ok(read) = graph.drawing.read() {
            graph.workload = read.workload;
            graph
                .operations
                .iter_mut()
                .zip(read.operations)
                .for_each(|(own, it)| own.fraction = it.fraction);
        }
        graph
    }

    pub(super) fn check(
        &self,
        subject: &ReviewSubject<'_>,
        effort: CheckEffort,
        progress: &mut dyn FnMut(),
    ) -> CheckResult {
        let graph = self.loaded_graph(subject);
        let Some(claim) = self.claim() else {
            let used = subject.used_boxes();
            let has_data = used.iter().any(|&it| graph.boxes[it].kind().holds_values());
            let has_store = subject.find_used(BehaviorKind::Store).is_some();
            let demand = LoadDemand {
                includes_space: matches!(self, Self::Peak),
                may_rate_limit: true,
            };
            // An overloaded cache passes its requests on, which is only a success if there is a store to serve them.
            let judge = |load: &LoadResult| match demand.judge(load) {
                (true, why) => (has_store || load.bottleneck.utilization <= 1.0, why),
                failure => failure,
            };
            let mut result = judge_load_run(
                &graph,
                subject.catalog,
                ["peak", "The peak load runs."],
                &judge,
            );
            if let Some(run) = &result.example {
                result.account.evidence = vec![run.why.clone()];
            }
            return result.unless_doubtful(
                (!has_data).then(|| {
                    "No request reaches a store or a cache. Correct the paths.".to_owned()
                }),
            );
        };
        let scenario = subject.drawing.scenario.as_deref().and_then(scenario::find);
        let mut context = CheckContext {
            effort,
            catalog: Some(subject.catalog),
            ..scenario.map(scenario_context).unwrap_or_default()
        };
        if !matches!(self, Self::Claimed(_)) {
            context.rules.waived.extend(
                subject
                    .problem()
                    .waived
                    .iter()
                    .flat_map(|it| FaultClass::all_named(it)),
            );
            // An overload is its own finding.
            context
                .catalog
                .take_if(|_| !matches!(claim.guarantee, SystemGuarantee::Latency(_)));
        }
        // Without a catalog, the judge can't size the stores by itself.
        let sized = context
            .catalog
            .is_none()
            .then(|| size_primaries(&graph, subject.catalog));
        check(&sized.flatten().unwrap_or(graph), claim, &context, progress)
    }
}

/// A design with the one goal that the search for a fix is about.
pub(super) struct FailingDesign<'a> {
    pub(super) subject: ReviewSubject<'a>,
    pub(super) goal: ReviewGoal,
    /// The author has confirmed the paths, so a fix changes them only if they are the cause.
    pub(super) may_reroute: bool,
}

impl EditableDesign for FailingDesign<'_> {
    fn drawing(&self) -> &DesignDrawing {
        &self.subject.drawing
    }

    fn graph(&self) -> &DesignGraph {
        &self.subject.graph
    }

    fn edits(&self) -> DrawingEdits {
        self.subject.edits()
    }

    fn edited(&self, edits: &DrawingEdits) -> Option<Self> {
        let ends = |it: &DesignDrawing| {
            Vec::from_iter(it.arrows.iter().map(|it| [it.from.clone(), it.to.clone()]))
        };
        (self.may_reroute || ends(edits.drawing()) == ends(&self.subject.drawing)).then_some(())?;
        Some(Self {
            subject: self.subject.edited(edits)?,
            goal: self.goal.clone(),
            may_reroute: self.may_reroute,
        })
    }
}

impl FixableDesign for FailingDesign<'_> {
    fn goal_count(&self) -> usize {
        1
    }

    fn claim(&self, _: usize) -> Option<&SystemClaim> {
        self.goal.claim()
    }

    fn check_goal(&self, _: usize, effort: CheckEffort, progress: &mut dyn FnMut()) -> CheckResult {
        self.goal.check(&self.subject, effort, progress)
    }
}
