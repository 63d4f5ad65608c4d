//! Runs the candidate's design for an interview, and reads the recorded runs back from the transcript.

use kvorum::base::time::Pretty;
use kvorum_design::format_count;
use kvorum_design_check::{CheckEffort, ResultBrief, ResultOverview};
use kvorum_estimator::{Catalog, format_quantity};
use serde::{Deserialize, Serialize};

use super::board_question::monthly_cost_usd;
use super::cost::Cost;
use super::design::{Design, SettingEdit, includes_claim, parse_claim, parse_required_claim};
use super::requirements::{LOAD_FAULT_PREFIX, Requirements};
use super::run_review::review_run;
use super::scenario::Scenario;
use super::session::Session;
use super::stepwise_run::early_findings;
use super::transcript::{Change, Claimed, Event};
use super::trial::{self, CheckResult, FaultFootprint, SearchProgress};

const NOT_CLAIMED: &str = "not claimed";

/// What a run measured, beyond the outcomes in [`Event::Tried`].
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct RunDetails {
    /// The search for a counterexample to each claim.
    pub searches: Vec<ClaimSearchRecord>,
    /// The design's node count, storage size, monthly bill and latencies.
    pub costs: Vec<CostRow>,
}

/// The search for a counterexample to one claim.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ClaimSearchRecord {
    /// The text of the claim.
    pub claim: String,
    /// The number of runs that were tried.
    pub runs: u32,
    /// The id of the fault in the claim's script. It is empty if no run could test the claim.
    pub fault: String,
    /// A description of that fault.
    pub fault_title: String,
    /// The 1-based number of the script line that failed, if any.
    pub step: Option<usize>,
    /// The nodes and links that the fault affected.
    pub hit: Option<FaultFootprint>,
    /// The changes to the design that make up the suggested fix.
    pub cure: Vec<SettingEdit>,
    /// What a reader needs first. The journal of an earlier release has only the outcome's words.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub brief: Option<ResultBrief>,
}

/// One cost of a design.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CostRow {
    /// The name of the metric.
    pub what: String,
    /// The value with its unit.
    pub value: String,
}

/// A question about the design's behavior, without its answer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OpenPrediction {
    /// The id that the answer is given under.
    pub id: String,
    /// The question.
    pub question: String,
    /// The possible answers.
    pub options: Vec<String>,
}

/// A question about the design's behavior, with the simulator's answer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PosedPrediction {
    /// The part that the candidate sees before the run.
    #[serde(flatten)]
    pub open: OpenPrediction,
    /// The index of the option that the simulator showed.
    pub actual: usize,
    /// An explanation of what happened.
    pub why: String,
    /// A script that shows it.
    pub script: String,
}

/// A prediction, compared with the simulator's answer.
#[derive(Clone, Copy, Debug, Serialize)]
pub struct CheckedPrediction<'t> {
    /// The question and the simulator's answer.
    #[serde(flatten)]
    pub posed: &'t PosedPrediction,
    /// The index of the option that the candidate chose, unless they skipped the question.
    pub given: Option<usize>,
    /// Whether the candidate chose the simulator's answer.
    pub right: bool,
}

impl CheckedPrediction<'_> {
    /// Describes the question, the prediction and the result.
    #[must_use]
    pub fn sentence(&self) -> String {
        let open = &self.posed.open;
        let option = |at: usize| {
            open.options
                .get(at)
                .map_or("", |option| option.trim_end_matches('.'))
        };
        let actual = option(self.posed.actual);
        match self.given {
            Some(_) if self.right => format!(
                "{} You predicted \"{actual}\", which is right.",
                open.question
            ),
            Some(given) => format!(
                "{} You predicted \"{}\", but the answer is \"{actual}\".",
                open.question,
                option(given)
            ),
            None => format!(
                "{} You didn't predict. The answer is \"{actual}\".",
                open.question
            ),
        }
    }
}

/// One run of a design, as the transcript records it.
#[derive(Clone, Debug)]
pub struct RecordedRun<'t> {
    /// The text of the design that was run.
    pub design: Option<&'t str>,
    /// The outcome of each claim.
    pub claims: &'t [Claimed],
    /// The differences from the previous run.
    pub changes: &'t [Change],
    /// The searches and costs, which version 0.1.0 didn't record.
    pub details: Option<&'t RunDetails>,
    /// The predictions that preceded the run. Only the first run has any.
    pub predictions: Vec<CheckedPrediction<'t>>,
    /// Whether the fixes must still be withheld from the candidate.
    pub hides_cures: bool,
}

impl<'t> RecordedRun<'t> {
    /// Returns the search that led to a claim's outcome.
    #[must_use]
    pub fn search(&self, claim: &Claimed) -> Option<&'t ClaimSearchRecord> {
        self.details?
            .searches
            .iter()
            .find(|search| search.claim == claim.claim)
    }

    /// Sums up the run, without the fixes while those are withheld. A row's index is its position in `claims`.
    #[must_use]
    pub fn overview(&self) -> ResultOverview {
        ResultOverview::new(self.claims.iter().map(|claim| {
            let stored = self.search(claim).and_then(|it| it.brief.clone());
            let mut brief = stored.unwrap_or_else(|| {
                let mut result = CheckResult::new(claim.status, &claim.why);
                result.claim.clone_from(&claim.claim);
                ResultBrief {
                    fix: claim.instead.clone(),
                    ..result.brief()
                }
            });
            brief.fix.take_if(|_| self.hides_cures);
            brief
        }))
    }

    /// Returns whether the journal has the run's briefs. The report of an interview from before those stays as it was.
    pub(crate) fn has_briefs(&self) -> bool {
        let mut searches = self.details.iter().flat_map(|it| &it.searches);
        searches.any(|it| it.brief.is_some())
    }

    /// Returns whether an outcome comes from the load model. Its `script` is then a file for `kvorum design`.
    #[must_use]
    pub fn is_load_model_outcome(&self, claim: &Claimed) -> bool {
        self.search(claim)
            .is_some_and(|it| it.fault.starts_with(LOAD_FAULT_PREFIX))
    }

    /// Returns whether the design made the claim or a stronger one, and it held.
    #[must_use]
    pub fn held(&self, scenario: &Scenario, claim: &str) -> bool {
        outcomes_for(scenario, self.claims, claim)
            .iter()
            .any(|it| it.holds())
    }
}

/// Returns the interview's runs, oldest first.
#[must_use]
pub fn runs(session: &Session) -> Vec<RecordedRun<'_>> {
    read_runs(session).0
}

/// Returns the predictions for the run that is due.
pub(crate) fn pending_predictions(session: &Session) -> Vec<CheckedPrediction<'_>> {
    read_runs(session).1
}

/// Returns the predictions once the candidate has made them, which is before their run has finished.
#[must_use]
pub fn made_predictions(session: &Session) -> Vec<CheckedPrediction<'_>> {
    let mut events = session.transcript.events();
    if !events.any(|it| matches!(it, Event::Predicted { .. })) {
        return Vec::new();
    }
    let (runs, pending) = read_runs(session);
    let recorded = runs.into_iter().flat_map(|it| it.predictions);
    recorded.chain(pending).collect()
}

/// Returns what the interviewer says as soon as the candidate has made these predictions.
#[must_use]
pub fn respond_to_predictions(all: &[CheckedPrediction<'_>]) -> String {
    let given = all.iter().filter(|it| it.given.is_some()).count();
    match (given, all.iter().filter(|it| it.right).count()) {
        (0, _) => "You made no prediction, so here's what happens.".to_owned(),
        (1, 0) => "Your prediction is wrong.".to_owned(),
        (1, _) => "Your prediction is right.".to_owned(),
        (_, right) if right == given => format!("Your {given} predictions are right."),
        (_, right) if right + 1 == given => format!("One of your {given} predictions is wrong."),
        (_, right) => format!("{} of your {given} predictions are wrong.", given - right),
    }
}

fn read_runs(session: &Session) -> (Vec<RecordedRun<'_>>, Vec<CheckedPrediction<'_>>) {
    let mut runs = Vec::new();
    let (mut design, mut details, mut predictions) = (None, None, Vec::new());
    for event in session.transcript.events() {
        match event {
            Event::Designed { text } => design = Some(text.as_str()),
            Event::Posed { predictions: posed } => {
                predictions = posed
                    .iter()
                    .map(|posed| CheckedPrediction {
                        posed,
                        given: None,
                        right: false,
                    })
                    .collect();
            }
            Event::Predicted { given } => {
                for one in &mut predictions {
                    one.given = given.get(&one.posed.open.id).copied();
                    one.right = one.given == Some(one.posed.actual);
                }
            }
            Event::Measured { details: measured } => details = Some(measured),
            Event::Tried { claims, changes } => runs.push(RecordedRun {
                design,
                claims,
                changes,
                details: details.take(),
                predictions: std::mem::take(&mut predictions),
                hides_cures: false,
            }),
            _ => {}
        }
    }
    // An earlier run's fix would often give away the latest one's.
    if !runs.is_empty() && session.should_hide_fixes() {
        for run in &mut runs {
            run.hides_cures = true;
        }
    }
    (runs, predictions)
}

/// Returns the claims that the scenario requires, worded as in a run's outcomes.
#[must_use]
pub fn required_claims(scenario: &Scenario) -> Vec<String> {
    let claims = scenario
        .must
        .iter()
        .filter_map(|claim| parse_required_claim(scenario, claim).ok());
    claims.map(|claim| claim.text).collect()
}

/// Returns whether the claim `made` is `required`, or a stronger form of it.
fn claim_implies(scenario: &Scenario, made: &str, required: &str) -> bool {
    match (
        parse_claim(scenario, made),
        parse_required_claim(scenario, required),
    ) {
        (Ok(made), Ok(required)) => includes_claim(scenario, &made, &required),
        _ => made == required,
    }
}

/// Returns the outcome of `required` itself, or else those of its stronger forms. Only the second case parses the
/// outcomes' names, which is slow for a name that isn't a claim.
fn outcomes_for<'t>(
    scenario: &Scenario,
    claims: &'t [Claimed],
    required: &str,
) -> Vec<&'t Claimed> {
    match claims.iter().find(|it| it.claim == required) {
        Some(own) => vec![own],
        None => claims
            .iter()
            .filter(|it| claim_implies(scenario, &it.claim, required))
            .collect(),
    }
}

/// Returns whether `claim` counts as one of the scenario's required claims.
pub(crate) fn is_required_claim(scenario: &Scenario, claims: &[Claimed], claim: &Claimed) -> bool {
    required_claims(scenario)
        .iter()
        .any(|it| outcomes_for(scenario, claims, it).contains(&claim))
}

/// Returns the claims that the design of a run makes, worded as in its outcomes.
#[must_use]
pub fn design_claim_sentences(run: &RecordedRun<'_>) -> Vec<String> {
    match run.design.and_then(|text| Design::read(text).ok()) {
        Some(design) => design.claim_sentences(),
        None => run.claims.iter().map(|it| it.claim.clone()).collect(),
    }
}

/// Returns the outcomes of a run that stand for requirements, and not only for the candidate's own claims.
#[must_use]
pub fn requirement_outcomes<'t>(session: &Session, run: &RecordedRun<'t>) -> Vec<&'t Claimed> {
    let is_this_run = |event: &Event| matches!(event, Event::Tried { claims, .. } if core::ptr::eq(claims.as_slice(), run.claims));
    let events = session.transcript.events();
    let earlier = events.take_while(|it| !is_this_run(it)).count();
    let twists = session.twist_entries().filter(|&it| it < earlier).count();
    outcomes_required_after(session.scenario, run, twists)
}

/// Does the same for a run after this many twists. A twist can turn one of the candidate's own claims into a requirement.
pub(crate) fn outcomes_required_after<'t>(
    scenario: &'static Scenario,
    run: &RecordedRun<'t>,
    twists: usize,
) -> Vec<&'t Claimed> {
    let mut optional = design_claim_sentences(run);
    let requirements = [0, twists].map(|count| Requirements::new(scenario, count));
    optional.retain(|claim| {
        requirements
            .iter()
            .flat_map(Requirements::checks)
            .all(|it| it.name() != claim)
    });
    let is_required = |it: &&Claimed| {
        !optional.contains(&it.claim) || is_required_claim(scenario, run.claims, it)
    };
    run.claims.iter().filter(is_required).collect()
}

/// Returns the required claims that aren't among `claims`, either as they are or in a stronger form.
#[must_use]
pub fn unclaimed(scenario: &Scenario, claims: &[Claimed]) -> Vec<String> {
    let mut required = required_claims(scenario);
    required.retain(|it| outcomes_for(scenario, claims, it).is_empty());
    required
}

/// Tests the latest design's claims and the requirements, and returns the events that record the result.
pub(crate) fn test_latest_design(
    session: &Session,
    effort: &CheckEffort,
    progress: &mut dyn FnMut(SearchProgress),
) -> Option<Vec<Event>> {
    let design = session.design()?;
    let results = trial::test_claims_and_requirements(
        &design,
        &session.requirements(),
        true,
        &early_findings(&design, session.twist_count()),
        effort,
        progress,
    );
    let review = review_run(session, &design, &results, effort);
    let claims: Vec<Claimed> = results.iter().map(to_claim_record).collect();
    let details = RunDetails {
        searches: results.into_iter().map(to_search_record).collect(),
        costs: cost_rows(session, &design),
    };
    let changes = runs(session).last().map_or_else(Vec::new, |before| {
        changes_since_previous_run(
            before,
            &claims,
            &details.costs,
            session.has_untested_twist(),
        )
    });
    Some(vec![
        Event::Measured { details },
        Event::RunReviewed { review },
        Event::Tried { claims, changes },
    ])
}

fn to_claim_record(finding: &CheckResult) -> Claimed {
    Claimed {
        claim: finding.claim.clone(),
        status: finding.status,
        why: finding.explanation(),
        script: finding
            .example
            .as_ref()
            .map(|example| example.script.clone())
            .unwrap_or_default(),
        steps: finding.steps.clone(),
        instead: finding.fix.as_ref().map(|fix| fix.text.clone()),
    }
}

fn to_search_record(finding: CheckResult) -> ClaimSearchRecord {
    let example = finding.example.as_ref();
    ClaimSearchRecord {
        brief: Some(finding.brief()),
        runs: finding.runs,
        fault: example
            .map(|example| example.fault.clone())
            .unwrap_or_default(),
        fault_title: example
            .map(|example| example.title.clone())
            .unwrap_or_default(),
        step: example.and_then(|example| example.step),
        hit: example.map(|example| example.hit.clone()),
        cure: finding.fix.map(|fix| fix.changes).unwrap_or_default(),
        claim: finding.claim,
    }
}

fn cost_rows(session: &Session, design: &Design) -> Vec<CostRow> {
    // The figures would describe the store that runs, and not the one that the candidate meant.
    if (design.to_graph(Catalog::built_in())).is_ok_and(|it| it.runs_another_store()) {
        return Vec::new();
    }
    let mut design = design.clone();
    // A twist can raise the traffic.
    design.load.requests_a_day *=
        session.requirements().peak_rate() / Requirements::new(session.scenario, 0).peak_rate();
    let cost = Cost::for_design(&design);
    let sizes = [
        (
            "nodes".to_owned(),
            format!("{} (a rough estimate gives {})", cost.nodes, cost.needed),
        ),
        ("stored data".to_owned(), format_quantity(cost.bytes, "B")),
    ];
    let latencies = cost.took.iter().map(|(name, took)| {
        (
            format!("{name} latency when idle"),
            Pretty(*took).to_string(),
        )
    });
    let bill = monthly_cost_usd(session)
        .map(|it| ("monthly bill".to_owned(), format!("${}", format_count(it))));
    sizes
        .into_iter()
        .chain(bill)
        .chain(latencies)
        .map(|(what, value)| CostRow { what, value })
        .collect()
}

/// Returns the claims and costs that differ from those of the previous run.
fn changes_since_previous_run(
    before: &RecordedRun<'_>,
    claims: &[Claimed],
    costs: &[CostRow],
    is_after_twist: bool,
) -> Vec<Change> {
    let outcome = |claims: &[Claimed], claim: &str| {
        let found = claims.iter().find(|one| one.claim == claim);
        found.map_or(NOT_CLAIMED, Claimed::outcome).to_owned()
    };
    // A twist changes the wording of some requirements, so those have no earlier result to compare with.
    let is_comparable = |change: &Change| {
        !is_after_twist || ![&change.before, &change.after].contains(&&NOT_CLAIMED.to_owned())
    };
    let added = claims
        .iter()
        .filter(|one| before.claims.iter().all(|old| old.claim != one.claim));
    let of_claims = before.claims.iter().chain(added).map(|one| Change {
        what: one.claim.clone(),
        before: outcome(before.claims, &one.claim),
        after: outcome(claims, &one.claim),
    });
    let of_costs = costs.iter().filter_map(|cost| {
        let old = before
            .details?
            .costs
            .iter()
            .find(|old| old.what == cost.what)?;
        Some(Change {
            what: cost.what.clone(),
            before: old.value.clone(),
            after: cost.value.clone(),
        })
    });
    of_claims
        .chain(of_costs)
        .filter(|change| change.before != change.after && is_comparable(change))
        .collect()
}
