//! A scenario's requirements. Each is written once, in `requirements.toml`, and gives both a sentence of the fact sheet
//! and the checks that every design has to pass, whatever it claims.
//!
//! | File | Responsibility |
//! |---|---|
//! | `file` | parses `requirements.toml` |
//! | `twists` | changes a requirement late in an interview |
//! | `choices` | runs the checks that depend on a choice by the callers or the candidate |
//! | `load` | runs the checks that need the load model |

mod choices;
mod file;
mod load;
mod twists;

use core::time::Duration;

pub(crate) use file::RequirementFile;
pub use load::LOAD_FAULT_PREFIX;
use load::{LoadCase, LoadTarget};
pub(crate) use load::{
    format_request_rate, refute_under_load, test_own_errors, test_own_latency, with_health_checks,
};
pub use twists::{RequirementTwist, reference_design, scenario_twists};

use crate::design::{Claim, Design, DesignClaim, format_duration};
use crate::scenario::Scenario;
use crate::trial::{self, ClaimFinding, ClaimStatus, FaultScope, SearchProgress};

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
    pub(crate) test: RequirementTest,
    terms: twists::RequirementTargets,
    is_for_some_callers: bool,
}

#[derive(Clone, Debug)]
pub(crate) enum RequirementTest {
    Claim(DesignClaim, FaultScope),
    /// A value must last this long, or forever if it's `None`.
    Retention(Option<Duration>),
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
            let claims = entry.claims(scenario).into_iter().map(|claim| match claim {
                DesignClaim::Store(Claim::Fast(name, limit)) => {
                    DesignClaim::Store(Claim::Fast(name, limit + terms.extra_latency))
                }
                claim => claim,
            });
            let claims = claims.map(|claim| RequirementTest::Claim(claim, entry.scope));
            let retention = entry.retention().map(RequirementTest::Retention);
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
                RequirementTest::Claim(DesignClaim::Service(claim), FaultScope::Always),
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
            is_for_some_callers: entries.iter().any(|it| it.id == topic && it.some_callers),
        };
        Self {
            checks: tests.into_iter().map(check).collect(),
        }
    }

    /// Returns the required peak, in requests per second.
    pub(crate) fn peak_rate(&self) -> f64 {
        self.checks.first().map_or(1.0, |it| it.terms.target.rate)
    }

    /// Returns the checks.
    #[must_use]
    pub fn checks(&self) -> &[RequirementCheck] {
        &self.checks
    }
}

impl RequirementTest {
    fn name(&self, target: LoadTarget) -> String {
        match self {
            Self::Claim(claim, scope) => format!("{claim}{}", scope.claim_suffix()),
            Self::Retention(Some(time)) => {
                format!("a value is kept for {}", format_duration(*time))
            }
            Self::Retention(None) => "a value is kept until it is deleted".to_owned(),
            Self::Background(name) => format!("a worker handles each {name} in the background"),
            Self::Load(case) => case.name(target),
            Self::Budget(dollars) => {
                format!("costs at most {} per month", load::format_dollars(*dollars))
            }
        }
    }
}

impl RequirementCheck {
    /// Returns the check's name after its standard term, as in "durable (no acknowledged put is lost)".
    pub(crate) fn title(&self) -> String {
        let term = match &self.test {
            // These faults include no network partition.
            RequirementTest::Claim(
                DesignClaim::Store(Claim::Answered(_)),
                FaultScope::Outages | FaultScope::Healthy,
            ) => Some("available"),
            RequirementTest::Claim(DesignClaim::Store(claim), _) => claim.standard_term(),
            _ => None,
        };
        term.map_or_else(|| self.name.clone(), |it| format!("{it} ({})", self.name))
    }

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

    /// Tests a design. The finding has no cure, and `progress` is called after each run of the simulator.
    pub fn run(&self, design: &Design, progress: &mut dyn FnMut(SearchProgress)) -> ClaimFinding {
        let mut finding = match &self.test {
            RequirementTest::Claim(DesignClaim::Store(claim @ Claim::Fast(..)), scope) => {
                // The simulator has no load, and the load model has no network partitions.
                match (
                    trial::search_stores(design, claim, *scope, progress),
                    self.run_under_load(design),
                ) {
                    (Some(unloaded), _) if unloaded.status == ClaimStatus::Fell => unloaded,
                    (Some(unloaded), Some(loaded))
                        if unloaded.status == ClaimStatus::Untested
                            && loaded.status != ClaimStatus::Fell =>
                    {
                        unloaded
                    }
                    (_, loaded) => loaded.unwrap_or_else(|| {
                        ClaimFinding::untested(
                            "The design's scenario has no such operation.".to_owned(),
                        )
                    }),
                }
            }
            RequirementTest::Claim(DesignClaim::Store(claim), scope) => {
                // The search fails a region only in a design that has several.
                let needs_regions = self.terms.survives_region && *scope == FaultScope::Always;
                needs_regions
                    .then(|| trial::test_loss_of_only_region(design, claim))
                    .flatten()
                    .unwrap_or_else(|| {
                        trial::search_whole_design(design, &claim.into(), *scope, None, progress)
                    })
            }
            RequirementTest::Claim(DesignClaim::Service(claim), _) => {
                choices::test_decided_service(design, *claim, progress)
            }
            RequirementTest::Background(name) => {
                load::test_background_work(design, self.terms.target, name)
            }
            RequirementTest::Claim(claim, _) => trial::search_any_claim(design, claim, progress),
            RequirementTest::Retention(time) => trial::test_retention(design, *time),
            RequirementTest::Load(case) => load::test_throughput(design, self.terms.target, *case),
            RequirementTest::Budget(dollars) => {
                load::test_budget(design, self.terms.target, *dollars)
            }
        };
        if self.is_for_some_callers
            && finding.status == ClaimStatus::Fell
            && let RequirementTest::Claim(claim @ DesignClaim::Store(Claim::Shows { .. }), scope) =
                &self.test
        {
            finding =
                choices::test_for_some_callers(design, claim, *scope, progress).unwrap_or(finding);
        }
        finding.claim.clone_from(&self.name);
        finding
    }

    /// Runs the part of the check that doesn't search for a counterexample, if it has one. This is quick.
    pub(crate) fn run_under_load(&self, design: &Design) -> Option<ClaimFinding> {
        match &self.test {
            RequirementTest::Claim(DesignClaim::Store(Claim::Fast(name, limit)), scope) => {
                let (operation, cases) = (
                    design.scenario.operation_index(name)?,
                    self.terms.latency_cases(*scope),
                );
                Some(load::test_latency(
                    design,
                    self.terms.target,
                    &cases,
                    operation,
                    *limit,
                ))
            }
            RequirementTest::Claim(..) => None,
            _ => Some(self.run(design, &mut |_| {})),
        }
    }
}

/// Returns each requirement's placeholder in a fact sheet, such as `{durability}`, with the sentence that replaces it.
pub(crate) fn placeholder_sentences(scenario: &Scenario) -> Vec<(String, String)> {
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
