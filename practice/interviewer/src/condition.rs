//! The conditions under which the interviewer asks a question. The follow-ups, the deep dives, the agenda and the
//! questions about a product all use these. `practice/interviewer/README.md` has the table.

mod components;
mod finding;

use std::cell::OnceCell;
use std::collections::BTreeMap;

use kvorum_design_check::SYSTEM_FAULT_PREFIX;
use serde::Deserialize;

use crate::design::{Design, DesignStore, parse_claim};
use crate::follow_up::DesignSituation;
use crate::measure;
use crate::phase::Level;
use crate::scenario::{ClientOperation, OperationKind, Scenario};
use crate::session::Session;
use crate::transcript::Claimed;
use components::DrawnComponents;
use finding::BoardFinding;

/// Stands for the description of a [`BoardFinding`] in a question.
const FINDING: &str = "{finding}";

/// All of the conditions that are present must hold.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub(crate) struct Conditions {
    /// Whether the question is only for the scenarios that design a store.
    store: bool,
    /// Whether it is only for the other scenarios.
    system: bool,
    /// The ID of the only scenario that has the question.
    scenario: Option<String>,
    /// The ID of the requirement without which the question doesn't matter.
    requirement: Option<String>,
    /// The values of the main store's settings, defaults included.
    design: BTreeMap<String, AcceptedValues>,
    /// The consistency level of at least one read operation.
    reads: Option<AcceptedValues>,
    /// The consistency level of at least one write operation.
    writes: Option<AcceptedValues>,
    quorums: Option<QuorumOverlap>,
    /// The design has all of these components.
    pub(crate) has: Vec<String>,
    /// The design has none of these.
    pub(crate) lacks: Vec<String>,
    /// Whether the question matters only if the scenario's reference design has one of `lacks`.
    in_reference: bool,
    run: Option<LatestRun>,
    /// Part of the text of a claim that failed.
    fell: Option<AcceptedValues>,
    /// The fault under which the claim in `fell` failed.
    under: Option<AcceptedValues>,
    /// This can take a run, so only [`Conditions::fill`] tests it.
    finding: Option<BoardFinding>,
    /// Whether the candidate skipped the last question.
    pub(crate) unanswered: bool,
}

#[derive(Clone, Debug, Deserialize)]
#[serde(untagged)]
enum AcceptedValues {
    One(String),
    Several(Vec<String>),
}

/// Whether R + W > N for every pair of a read and a write.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
enum QuorumOverlap {
    Overlap,
    Disjoint,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
enum LatestRun {
    Fell,
    Held,
    Fixed,
    /// No check failed, but one wasn't tested.
    Incomplete,
    /// The design has never run.
    Never,
}

/// A spoken question, whose conditions are written beside its text.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct ConditionalQuestion {
    #[serde(default)]
    pub(crate) from: Level,
    /// A part's question with a lower rank comes first.
    pub(crate) rank: Option<u32>,
    /// The deep dive's topic to which this is an objection, if its parts don't say.
    pub(crate) topic: Option<String>,
    pub(crate) say: String,
    pub(crate) strong: String,
    #[serde(flatten)]
    pub(crate) when: Conditions,
}

/// What conditions are tested against.
pub(crate) struct QuestionContext<'a> {
    /// It is missing if a program asks about a design outside an interview.
    session: Option<&'a Session>,
    design: Option<Design>,
    latest_run: LatestRun,
    failures: Vec<FailedClaim>,
    components: OnceCell<Option<DrawnComponents>>,
}

struct FailedClaim {
    claim: String,
    fault: String,
}

impl LatestRun {
    fn new(runs: usize, has_failed: bool, has_failed_before: bool) -> Self {
        match (has_failed, has_failed_before) {
            _ if runs == 0 => Self::Never,
            (true, _) => Self::Fell,
            (false, false) => Self::Held,
            (false, true) => Self::Fixed,
        }
    }
}

impl<'a> QuestionContext<'a> {
    pub(crate) fn new(session: &'a Session) -> Self {
        let runs = measure::runs(session);
        let failures = Vec::from_iter(runs.last().into_iter().flat_map(|run| {
            let failed = run.claims.iter().filter(|it| it.is_refuted());
            failed.map(|it| FailedClaim {
                claim: it.claim.clone(),
                fault: run
                    .search(it)
                    .map(|it| it.fault.clone())
                    .unwrap_or_default(),
            })
        }));
        let has_ever_failed = runs
            .iter()
            .flat_map(|it| it.claims)
            .any(Claimed::is_refuted);
        let has_untested = runs
            .last()
            .is_some_and(|run| run.claims.iter().any(|it| !it.holds()));
        Self {
            session: Some(session),
            design: session.design(),
            latest_run: match failures.is_empty() {
                true if has_untested => LatestRun::Incomplete,
                passed => LatestRun::new(runs.len(), !passed, has_ever_failed),
            },
            failures,
            components: OnceCell::new(),
        }
    }

    pub(crate) fn from_situation(situation: &DesignSituation<'_>) -> Self {
        let fell = situation.fell.iter().cloned();
        Self {
            session: None,
            design: situation.design.cloned(),
            latest_run: LatestRun::new(situation.runs, fell.len() > 0, situation.fell_before),
            failures: fell
                .map(|(claim, fault)| FailedClaim { claim, fault })
                .collect(),
            components: OnceCell::new(),
        }
    }

    /// Returns `None` without a design, or if the inside of its store is unknown.
    pub(crate) fn components(&self) -> Option<&DrawnComponents> {
        let list = || DrawnComponents::new(self.design.as_ref()?);
        self.components.get_or_init(list).as_ref()
    }

    /// Returns `None` if the store replicates in a way that Kvorum doesn't run, because its settings are then only defaults.
    fn store(&self) -> Option<&DesignStore> {
        let store = self.design.as_ref()?.store();
        let is_known = self.components().is_none_or(|it| !it.is_partly_unknown);
        is_known.then_some(store)
    }

    /// Returns the scenario's reads, or its writes.
    fn operations(&self, are_reads: bool) -> impl Iterator<Item = &ClientOperation> {
        let all = self.design.iter().flat_map(|it| &it.scenario.operations);
        all.filter(move |it| (it.kind == OperationKind::Read) == are_reads)
    }

    /// Compares R + W with N. Returns `None` for a design that doesn't use plain quorums.
    fn quorum_overlap(&self) -> Option<QuorumOverlap> {
        let store = self.store().filter(|it| {
            !it.architecture().has_leaders()
                && !it.uses_leaderless_consensus()
                && it.options.replication > 1
        })?;
        let fewest = |are_reads| {
            self.operations(are_reads)
                .map(|it| store.replicas_needed(it))
                .min()
        };
        Some(
            match fewest(true)? + fewest(false)? > store.options.replication {
                true => QuorumOverlap::Overlap,
                false => QuorumOverlap::Disjoint,
            },
        )
    }
}

impl AcceptedValues {
    fn any(&self, test: impl Fn(&str) -> bool) -> bool {
        match self {
            Self::One(value) => test(value),
            Self::Several(values) => values.iter().any(|value| test(value)),
        }
    }
}

impl Conditions {
    pub(crate) fn is_about_finding(&self) -> bool {
        self.finding.is_some()
    }

    pub(crate) fn is_about_failed_claim(&self) -> bool {
        self.fell.is_some() || self.under.is_some()
    }

    pub(crate) fn is_about_run(&self) -> bool {
        self.run.is_some() || self.is_about_failed_claim()
    }

    /// Tests every condition except `finding`.
    pub(crate) fn hold(&self, context: &QuestionContext<'_>) -> bool {
        let mut failures = context.failures.iter();
        context.session.is_none_or(|it| self.suit_scenario(it))
            && (!self.unanswered || context.session.is_some_and(Session::skipped_last_question))
            && self.suit_store(context)
            && self.run.is_none_or(|it| it == context.latest_run)
            && (!self.is_about_failed_claim() || failures.any(|it| self.match_failure(it, context)))
            && (self.has.is_empty() && self.lacks.is_empty()
                || context.components().is_some_and(|it| it.meet(self)))
    }

    pub(crate) fn suit_id(&self, scenario: &Scenario) -> bool {
        self.scenario.as_ref().is_none_or(|it| *it == scenario.id)
    }

    pub(crate) fn suit_scenario(&self, session: &Session) -> bool {
        let is_off_topic = match session.scenario.designs_store() {
            true => self.system,
            false => self.store,
        };
        !is_off_topic
            && self.suit_id(session.scenario)
            && self.requirement.iter().all(|id| {
                let requirements = session.requirements();
                requirements
                    .checks()
                    .iter()
                    .any(|it| it.requirement_id() == id)
            })
    }

    fn suit_store(&self, context: &QuestionContext<'_>) -> bool {
        let store = context.store();
        let has_setting = |(name, values): (&String, &AcceptedValues)| {
            store.is_some_and(|store| values.any(|it| store.setting(name) == it))
        };
        let has_level = |values: &AcceptedValues, are_reads| {
            let mut operations = context.operations(are_reads);
            store.is_some_and(|store| {
                operations.any(|operation| values.any(|it| uses_level(store, operation, it)))
            })
        };
        self.design.iter().all(has_setting)
            && self.reads.iter().all(|it| has_level(it, true))
            && self.writes.iter().all(|it| has_level(it, false))
            && self
                .quorums
                .is_none_or(|it| context.quorum_overlap() == Some(it))
    }

    fn match_failure(&self, failed: &FailedClaim, context: &QuestionContext<'_>) -> bool {
        let FailedClaim { claim, fault } = failed;
        // A condition names one wording of a guarantee, and the design may use another.
        let parsed = context
            .design
            .as_ref()
            .and_then(|it| parse_claim(it.scenario, claim).ok());
        let synonyms = parsed.map_or(&[][..], |it| it.guarantee.wording().sentences);
        let is_named =
            |part: &str| claim.contains(part) || synonyms.iter().any(|it| it.contains(part));
        let is_fault =
            |id: &str| id == fault || Some(id) == fault.strip_prefix(SYSTEM_FAULT_PREFIX);
        self.fell.iter().all(|it| it.any(is_named)) && self.under.iter().all(|it| it.any(is_fault))
    }

    /// Returns a question's text, or `None` if the interview doesn't have the finding that it's about.
    pub(crate) fn fill(&self, say: &str, session: &Session) -> Option<String> {
        Some(match self.finding {
            Some(finding) => say.replace(FINDING, &finding.describe(session)?),
            None => say.to_owned(),
        })
    }
}

/// Returns whether an operation uses a level. The graph counts replicas, but a condition can also name their number.
fn uses_level(store: &DesignStore, operation: &ClientOperation, wanted: &str) -> bool {
    let (level, replicas) = (store.level(&operation.name), store.options.replication);
    level == wanted
        || match (wanted, level.parse::<usize>()) {
            ("one" | "1", _) => matches!(level, "1" | "replica"),
            ("quorum", Ok(count @ 2..)) => count == replicas / 2 + 1,
            ("all", Ok(count @ 2..)) => count == replicas,
            _ => false,
        }
}

/// Returns whether `asked` is the question `say`, with any finding filled in.
pub(crate) fn is_same_question(say: &str, asked: &str) -> bool {
    match say.split_once(FINDING) {
        Some((before, after)) => asked.starts_with(before) && asked.ends_with(after),
        None => asked == say,
    }
}
