//! A scenario's requirements. Each is written once, in `requirements.toml`, and gives both a sentence of the fact sheet
//! and the checks that every design has to pass, whatever it claims.
//!
//! | File | Responsibility |
//! |---|---|
//! | `file` | parses `requirements.toml` |
//! | `twists` | changes a requirement late in an interview |
//! | `load` | runs the checks that need the load model |

mod file;
mod load;
mod twists;

use kvorum_design::SystemGuarantee::*;
use kvorum_design::{AvailableTo, ClaimScope, DesignGraph, SystemClaim};
pub use kvorum_design_check::LOAD_FAULT_PREFIX;
use kvorum_design_check::{
    CheckContext, CheckEffort, CheckResult, DesignHarm, FaultClass, FixableDesign, WaivedFault,
    check, format_seconds, stores_with_service,
};
use kvorum_estimator::Catalog;

pub(crate) use file::RequirementFile;
pub use load::LoadCase;
use load::LoadTarget;
pub use load::{format_request_rate, with_health_checks};
pub use twists::{RequirementTwist, reference_design, scenario_twists};

use crate::design::{DECIDING_SETTINGS, Design, service_claim};
use crate::scenario::Scenario;
use crate::trial::{
    ClaimVerdict, DesignGoal, DesignUnderTest, SearchProgress, count_runs, scenario_context,
};

/// What a scenario with `may_evict` excuses.
const EVICTION: &str = "A full node evicts the value earlier.";

/// The checks that a design must pass, in the order of the report.
#[derive(Clone, Debug)]
pub struct Requirements {
    checks: Vec<RequirementCheck>,
}

/// One row of the report: something that a run can show to be false.
#[derive(Clone, Debug)]
pub struct RequirementCheck {
    name: String,
    topic: String,
    test: RequirementTest,
    terms: twists::RequirementTargets,
    is_for_some_callers: bool,
    waived: Vec<FaultClass>,
}

#[derive(Clone, Debug)]
pub enum RequirementTest {
    Claim(SystemClaim),
    Load(LoadCase),
    /// A worker must do the work of the operation with this name.
    Background(String),
    /// The most that the design may cost per month, in US dollars.
    Budget(f64),
}

impl Requirements {
    /// Returns a scenario's requirements after its first `twists` twists.
    #[must_use]
    pub fn new(scenario: &Scenario, twists: usize) -> Self {
        let file = &scenario.requirements;
        let mut terms = twists::RequirementTargets::new(scenario);
        file.twist
            .iter()
            .take(twists)
            .for_each(|it| it.apply(&mut terms));
        let mut tests = Vec::new();
        let entries = file.entries(twists);
        for entry in &entries {
            let claims = entry.claims(scenario).into_iter().map(|mut claim| {
                if let Latency(limit) = &mut claim.guarantee {
                    let stated = format_seconds(*limit);
                    *limit += terms.extra_latency.as_secs_f64();
                    claim.text = claim.text.replace(&stated, &format_seconds(*limit));
                }
                claim.scope = claim.scope.min(entry.scope);
                claim.text += entry.scope.suffix();
                RequirementTest::Claim(claim)
            });
            let retention = entry.retention().map(|time| {
                RequirementTest::Claim(match time.map(|it| it.as_secs_f64()) {
                    Some(time) => SystemClaim::new(
                        &format!("a value is kept for {}", format_seconds(time)),
                        Retained(time),
                    ),
                    None => SystemClaim::new(
                        "a value is kept until it is deleted",
                        Retained(f64::INFINITY),
                    ),
                })
            });
            tests.extend(
                claims
                    .chain(retention)
                    .chain(entry.background.clone().map(RequirementTest::Background))
                    .map(|test| (entry.id.as_str(), test)),
            );
        }
        let services = file
            .twist
            .iter()
            .take(twists)
            .filter_map(RequirementTwist::service_claim);
        tests.extend(services.map(|claim| {
            (
                claim.service_section(),
                RequirementTest::Claim(service_claim(claim)),
            )
        }));
        tests.extend(
            terms
                .load_cases()
                .map(|case| ("throughput", RequirementTest::Load(case))),
        );
        tests.extend(
            terms
                .budget
                .map(|it| ("budget", RequirementTest::Budget(it))),
        );
        let check = |(topic, test): (&str, RequirementTest)| RequirementCheck {
            name: test.name(terms.target),
            topic: topic.to_owned(),
            test,
            terms,
            waived: Vec::from_iter(
                entries
                    .iter()
                    .filter(|it| it.id == topic)
                    .flat_map(|it| &it.waived)
                    .flat_map(|it| FaultClass::all_named(it)),
            ),
            is_for_some_callers: entries.iter().any(|it| it.id == topic && it.some_callers),
        };
        Self {
            checks: tests.into_iter().map(check).collect(),
        }
    }

    /// Returns the checks.
    #[must_use]
    pub fn checks(&self) -> &[RequirementCheck] {
        &self.checks
    }

    /// Returns the required peak, in requests per second.
    pub fn peak_rate(&self) -> f64 {
        self.checks.first().map_or(1.0, |it| it.terms.target.rate)
    }
}

impl RequirementTest {
    fn name(&self, target: LoadTarget) -> String {
        match self {
            Self::Claim(claim) => claim.text.clone(),
            Self::Background(name) => format!("a worker handles each {name} in the background"),
            Self::Load(case) => case.name(target),
            Self::Budget(dollars) => {
                format!("costs at most {} per month", load::format_dollars(*dollars))
            }
        }
    }
}

impl RequirementCheck {
    /// Returns what the check tests. For a claim that must hold under every fault, this is the claim's own text.
    #[must_use]
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Returns the id of the requirement that the check belongs to, such as `durability`.
    #[must_use]
    pub fn requirement_id(&self) -> &str {
        &self.topic
    }

    /// Returns the check's name after its standard term, as in "durable (no acknowledged put is lost)".
    pub fn title(&self) -> String {
        let term = match self.claim().map(|it| (it.guarantee, it.scope)) {
            Some((Available(AvailableTo::BothSides), ClaimScope::Always)) => {
                "available on both sides of a partition"
            }
            // These faults include no network partition.
            Some((Available(AvailableTo::BothSides), _)) => "available",
            Some((Fresh(limit), _)) if limit > 0.0 => "bounded staleness",
            Some((Expires(_), _)) => "expires by TTL",
            Some((
                it
                @ (Durable | Available(_) | Fresh(_) | MinorityRejects | OneWinner | ExactlyOnce),
                _,
            )) => it.wording().sentences[0],
            _ => "",
        };
        if self.name.starts_with(term) {
            self.name.clone()
        } else {
            format!("{term} ({})", self.name)
        }
    }

    /// Makes the full check, and finds the cause of a failure but no fix. It calls `progress` after each run.
    pub fn run(&self, design: &Design, progress: &mut dyn FnMut(SearchProgress)) -> CheckResult {
        let count = &mut count_runs(&self.name, false, progress);
        let mut result = self.check(design, CheckEffort::default(), count);
        self.explain(design, &mut result);
        result
    }

    /// Adds the cause of a failure to this check's result.
    pub fn explain(&self, design: &Design, result: &mut CheckResult) {
        let goals = [DesignGoal::Required(self)];
        if let Ok(subject) = DesignUnderTest::new(design, &goals) {
            subject.explain(0, result);
        }
    }

    pub fn claim(&self) -> Option<&SystemClaim> {
        if let RequirementTest::Claim(claim) = &self.test {
            Some(claim)
        } else {
            None
        }
    }

    pub fn test(&self) -> &RequirementTest {
        &self.test
    }

    /// Returns the same check, with another test.
    pub fn with_test(&self, test: RequirementTest) -> Self {
        Self {
            test,
            ..self.clone()
        }
    }

    pub fn check(
        &self,
        design: &Design,
        effort: CheckEffort,
        progress: &mut dyn FnMut(),
    ) -> CheckResult {
        let target = self.terms.target;
        let mut result = match &self.test {
            RequirementTest::Claim(claim) => self.check_claim(design, claim, &effort, progress),
            RequirementTest::Background(name) => load::test_background_work(design, target, name),
            RequirementTest::Load(case) => load::test_throughput(design, target, *case),
            RequirementTest::Budget(dollars) => load::test_budget(design, target, *dollars),
        };
        // It is enough that such a claim holds for the reads of one client box.
        if let Some(claim) = self.claim().filter(|it| {
            self.is_for_some_callers
                && it.guarantee.is_read_consistency()
                && result.status == ClaimVerdict::Fails
        }) {
            let mut each = design
                .with_each_reader_alone()
                .into_iter()
                .map(|(name, alone)| (name, self.check_claim(&alone, claim, &effort, progress)));
            if let Some((name, held)) = each.find(|it| it.1.status == ClaimVerdict::Holds) {
                result = held.with_reason(&format!(
                    "This holds for the reads of {name}, so a caller that needs it has to read as they do."
                ));
            }
        }
        result.claim.clone_from(&self.name);
        result.harm = match &self.test {
            RequirementTest::Claim(claim) => DesignHarm::of(claim.guarantee),
            RequirementTest::Load(LoadCase::HotKey) => DesignHarm::Hot,
            RequirementTest::Load(_) => DesignHarm::Overload,
            RequirementTest::Background(_) | RequirementTest::Budget(_) => DesignHarm::Other,
        };
        result.unless_doubtful(design.free_form_untested_reason())
    }

    fn context<'a>(&self, scenario: &'a Scenario) -> CheckContext<'a> {
        let mut context = scenario_context(scenario);
        context.rules.waived.extend(&self.waived);
        context
    }

    fn check_claim(
        &self,
        design: &Design,
        claim: &SystemClaim,
        effort: &CheckEffort,
        progress: &mut dyn FnMut(),
    ) -> CheckResult {
        let graph = match design.to_graph(Catalog::built_in()) {
            Ok(graph) => graph,
            Err(error) => {
                return CheckResult::untested(&format!("The whole design can't run: {error}."));
            }
        };
        let roomy = allows_eviction(design.scenario, claim)
            .then(|| without_eviction(&graph))
            .flatten();
        let (is_eviction_waived, graph) = (roomy.is_some(), roomy.unwrap_or(graph));
        // A service's defaults are the safe choices, so they don't count as the candidate's answer.
        if let Service(service) = claim.guarantee {
            let setting = DECIDING_SETTINGS
                .into_iter()
                .find(|it| it.starts_with(service.service_section()));
            let mut stores = stores_with_service(&graph, service)
                .into_iter()
                .map(|it| &graph.boxes[it].settings);
            if let Some(setting) = setting.filter(|name| {
                stores
                    .any(|it| it.contains_key(service.service_section()) && !it.contains_key(*name))
            }) {
                return CheckResult::untested(&format!(
                    "The design turns this service on, but doesn't say how it works. Choose a value for {setting}."
                ));
            }
        }
        let mut context = self.context(design.scenario);
        context.effort = effort.clone();
        context.rules.loses_only_region =
            self.terms.survives_region && matches!(claim.guarantee, Durable | Available(_));
        let result = check(&graph, claim, &context, progress);
        if result.status == ClaimVerdict::Fails {
            return result;
        }
        // The other runs have no load, so the scenario's load cases have the last word.
        let (target, mut cases) = (self.terms.target, self.terms.latency_cases(claim.scope));
        let operations =
            (0..graph.operations.len()).filter(|&it| claim.is_about(&graph.operations, it));
        match claim.guarantee {
            Latency(limit) => {
                let loaded = operations
                    .map(|it| load::test_latency(design, target, &cases, it, limit))
                    .reduce(CheckResult::and);
                let doubt = (result.status == ClaimVerdict::Unknown && result.runs > 0)
                    .then(|| result.summary());
                loaded.unwrap_or(result).unless_doubtful(doubt)
            }
            Available(_) if effort.includes_load() => {
                cases.retain(|case| {
                    case.fault()
                        .is_some_and(|it| !context.rules.waived.contains(&it))
                });
                let names = Vec::from_iter(operations.map(|it| graph.operations[it].name.as_str()));
                match load::find_rejections(design, target, &cases, &names) {
                    Some(failure) => result.and(failure),
                    None => result,
                }
            }
            _ if is_eviction_waived && result.status == ClaimVerdict::Holds => {
                let mut result = result;
                result.account.waivers.push(WaivedFault {
                    id: "eviction".to_owned(),
                    description: EVICTION.to_owned(),
                });
                result
            }
            _ => result,
        }
    }
}

fn allows_eviction(scenario: &Scenario, claim: &SystemClaim) -> bool {
    scenario.requirements.may_evict && matches!(claim.guarantee, Retained(_))
}

/// Returns `None` if the main store doesn't evict.
fn without_eviction(graph: &DesignGraph) -> Option<DesignGraph> {
    let store = &graph.boxes[graph.main_store()?];
    store.settings.get("eviction").filter(|it| *it != "off")?;
    let mut drawing = graph.drawing.clone();
    drawing
        .set_store_settings(&store.id, &[("eviction", "off")])
        .ok()?;
    drawing.read().ok()
}

/// Returns each requirement's placeholder in a fact sheet, such as `{durability}`, with the sentence that replaces it.
pub fn placeholder_sentences(scenario: &Scenario) -> Vec<(String, String)> {
    let terms = twists::RequirementTargets::new(scenario);
    let mut budget = match terms.budget {
        Some(dollars) => format!(
            "The budget for machines and traffic is {} per month.",
            load::format_dollars(dollars)
        ),
        None => "There's no fixed budget.".to_owned(),
    };
    if scenario.requirements.existing_servers {
        budget += " Stateless servers and balancers already exist, so they don't count.";
    }
    let mut sentences = vec![
        (
            "throughput",
            load::throughput_sentence(scenario, terms.target),
        ),
        ("hot_key", load::hot_key_sentence(terms.target)),
        ("budget", budget),
        ("hardware", load::hardware_sentence(scenario)),
    ];
    let entries = scenario.requirements.requirement.iter();
    sentences.extend(entries.map(|entry| (entry.id.as_str(), entry.describe(scenario))));
    let placeholder = |(id, sentence)| (format!("{{{id}}}"), sentence);
    sentences.into_iter().map(placeholder).collect()
}
