//! Builds a run's review, by running variants of the design.

use kvorum_design_check::{CheckEffort, CheckResult, DesignHarm, LoadDemand};
use kvorum_estimator::Catalog;
use kvorum_load_model::run_or_reuse;
use kvorum_load_model::{BoxLoad, MachineTier};

use super::{ReviewedCheck, RunReview, reviewed_runs};
use crate::board_question::find_prediction_cause;
use crate::cause::{NamedCause, find_cause_of_run, harm_of};
use crate::design::Design;
use crate::design::board::RunnableDesign;
use crate::measure;
use crate::requirements::{LOAD_FAULT_PREFIX, RequirementCheck, RequirementTest, scenario_twists};
use crate::session::Session;
use crate::transcript::Event;
use crate::trial::{ClaimVerdict, ExampleRun};

/// A design is wasteful if it costs more than this multiple of the budget.
const WASTEFUL_FACTOR: f64 = 2.0;
/// A store that fails this requirement needs to use its disks, so more nodes are the wrong fix for its lack of space.
const DISK_CLAIM: &str = "the store holds more data than fits in memory";

/// Reviews the findings of a run. Only a full search is worth the further runs that find causes.
pub(crate) fn review_run(
    session: &Session,
    design: &Design,
    findings: &[CheckResult],
    effort: &CheckEffort,
) -> RunReview {
    let mut review = RunReview::default();
    let is_final = *effort != CheckEffort::WithoutRandomRuns;
    let find = |name: &str| findings.iter().find(|it| it.claim == name);
    let lacks_disk = find(DISK_CLAIM).is_some_and(|it| it.status == ClaimVerdict::Fails);
    let is_peak = |it: &&CheckResult| {
        let fault = it
            .example
            .as_ref()
            .map(|it| it.fault.strip_prefix(LOAD_FAULT_PREFIX));
        fault == Some(Some("peak"))
    };
    let peak_cause = findings
        .iter()
        .filter(is_peak)
        .find_map(|it| it.account.cause.as_ref());
    for check in session.requirements().checks() {
        let Some(finding) = find(check.name()) else {
            continue;
        };
        let has_failed = finding.status == ClaimVerdict::Fails;
        if is_irrelevant_cost(session, design, check) {
            continue;
        }
        review.checks.push(ReviewedCheck {
            name: finding.claim.clone(),
            requirement: check.requirement_id().to_owned(),
            status: finding.status,
            cause: (has_failed && is_final)
                .then(|| find_failure_cause(design, check, finding, lacks_disk, peak_cause))
                .flatten(),
            account: finding.account.clone(),
        });
    }
    for wrong in measure::pending_predictions(session)
        .iter()
        .filter(|it| is_final && !it.right && it.given.is_some())
    {
        let id = &wrong.posed.open.id;
        let cause = find_prediction_cause(session, wrong);
        review.predictions.extend(cause.map(|it| (id.clone(), it)));
    }
    review
}

/// Cost counts only if it is the twist, or if the design is wasteful. So a design earns nothing for being cheap.
fn is_irrelevant_cost(session: &Session, design: &Design, check: &RequirementCheck) -> bool {
    let RequirementTest::Budget(dollars) = *check.test() else {
        return false;
    };
    let twist = scenario_twists(session.scenario)
        .take(session.twist_count())
        .last();
    let generous = check.with_test(RequirementTest::Budget(WASTEFUL_FACTOR * dollars));
    twist.is_none_or(|it| it.1.kind() != "half-the-budget")
        && generous.run(design, &mut |_| {}).status != ClaimVerdict::Fails
}

/// The judge has named the cause of any counterexample that isn't a load run, and of some that are.
fn find_failure_cause(
    design: &Design,
    check: &RequirementCheck,
    finding: &CheckResult,
    lacks_disk: bool,
    peak_cause: Option<&NamedCause>,
) -> Option<NamedCause> {
    let harm = match check.test() {
        RequirementTest::Claim(claim) => harm_of(claim.guarantee),
        RequirementTest::Load(_) => DesignHarm::Outage,
        _ => return None,
    };
    let example = finding.example.as_ref()?;
    let by_experiment = || {
        let graph = design.to_graph(Catalog::built_in()).ok()?;
        find_cause_of_run(&graph, harm, &|changed, effort| {
            let changed = design.with_drawing(&changed.drawing)?;
            Some(check.check(&changed, effort, &mut || {}))
        })
    };
    match example.fault.strip_prefix(LOAD_FAULT_PREFIX) {
        // If a choice explains why the plain peak fails, the shortage in a harder run isn't one of machines.
        Some(case) if finding.account.cause.is_none() => find_shortage(case, example, lacks_disk)
            .filter(|_| peak_cause.is_none())
            .or_else(|| (case == "zone").then(by_experiment)?),
        _ => finding.account.cause.clone(),
    }
}

/// Names the box that runs out of a resource in a load run. A design `lacks_disk` if it failed [`DISK_CLAIM`].
fn find_shortage(case: &str, example: &ExampleRun, lacks_disk: bool) -> Option<NamedCause> {
    let runnable = RunnableDesign::parse(&example.script, Catalog::built_in()).ok()?;
    let graph = runnable.graph();
    let load = run_or_reuse(graph, Catalog::built_in()).ok()?;
    let limit = &load.bottleneck;
    let demand = LoadDemand {
        // A node that is full rejects writes in every run.
        includes_space: case == "peak" || limit.utilization > 1.0,
        may_rate_limit: false,
    };
    let is_full = limit.resource == "space" && demand.lacks_space(&load);
    let topic = match case {
        _ if is_full && lacks_disk => "storage",
        _ if is_full => "estimates",
        "hot-key" => "hot-key",
        "spike" => "cold-cache",
        _ => "bottleneck",
    };
    let name = graph.boxes[graph.find_box(&limit.id)?].name();
    // Disks that are fuller than the scenario allows aren't a bottleneck yet.
    let why = match is_full && limit.utilization <= 1.0 {
        true => example.why.clone(),
        false => limit.sentence.clone(),
    };
    // A lack of space doesn't explain slow requests, and another box may be the busy one.
    let busy = |it: &BoxLoad| it.utilization.last().copied().unwrap_or_default();
    let boxes = load.boxes.iter().filter(|it| it.tier != MachineTier::Cache);
    let overloaded = boxes
        .max_by(|a, b| busy(a).total_cmp(&busy(b)))
        .filter(|_| is_full && load.is_overloaded())
        .and_then(|it| graph.find_box(&it.id));
    let overload_of = |name: &str| format!("An overload of \"{name}\"");
    (is_full || load.is_overloaded()).then(|| NamedCause {
        // An overload can also come from the store's parts, so more machines may not be the fix.
        name: match is_full {
            true if lacks_disk => "Keeping all data in memory".to_owned(),
            true => format!("Too little capacity in \"{name}\""),
            false => overload_of(name),
        },
        why,
        topic: topic.to_owned(),
        others: Vec::from_iter(overloaded.map(|it| overload_of(graph.boxes[it].name()))),
    })
}

impl Session {
    /// Checks the design at the end of a drill that has no run, because answers alone can't score it.
    pub(crate) fn review_drill_design(&mut self, now_ms: i64) {
        let is_due = self.is_drill() && !self.has_given_design() && reviewed_runs(self).is_empty();
        if let Some(design) = self.design().filter(|_| is_due) {
            let requirements = self.requirements();
            let findings = Vec::from_iter(
                requirements
                    .checks()
                    .iter()
                    .map(|it| it.run(&design, &mut |_| {})),
            );
            let review = review_run(self, &design, &findings, &CheckEffort::default());
            self.record_event(now_ms, Event::RunReviewed { review });
        }
    }
}
