//! The central decision of a scenario that uses a store, such as its partition key or its counting window.
//!
//! A drawing often doesn't show it, so the candidate chooses among a few options. These come from `attempts.toml`, each
//! with the reason why it does or doesn't meet what the question states.

use kvorum::base::hash::hash64;
use serde::Deserialize;

use crate::board_question::{BoardOption, BoardQuestion, PREPARING, asked_questions};
use crate::phase::Phase;
use crate::report::fixes::has_topic;
use crate::scenario::{PerScenario, Scenario};
use crate::session::Session;

const ID_PREFIX: &str = "decision-";
/// The most options of one decision.
const OPTIONS_MAX: usize = 6;

#[derive(Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct CentralDecision {
    id: String,
    phase: Phase,
    /// The entry of `fixes.toml` to study after a wrong answer.
    topic: String,
    say: String,
    hint: String,
    /// Each option's text and reason.
    right: Vec<(String, String)>,
    wrong: Vec<(String, String)>,
}

/// Parses and checks the decisions in a scenario's `attempts.toml`.
pub(crate) fn parse_decisions(scenario: &Scenario) -> Result<Vec<CentralDecision>, String> {
    let parse = |table: &toml::Table| {
        let decision: CentralDecision = table
            .clone()
            .try_into()
            .map_err(|it| format!("[[decision]]: {it}"))?;
        decision.validate().map(|()| decision)
    };
    scenario.attempts().decision.iter().map(parse).collect()
}

impl CentralDecision {
    fn validate(&self) -> Result<(), String> {
        let problem = if !matches!(self.phase, Phase::Api | Phase::DeepDive) {
            "its phase must be api or deep-dive".to_owned()
        } else if self.say.trim().is_empty()
            || self.right.is_empty()
            || self.wrong.is_empty()
            || self.right.len() + self.wrong.len() > OPTIONS_MAX
        {
            format!(
                "it needs a question, a right option and a wrong one, and can have {OPTIONS_MAX} options"
            )
        } else if !has_topic(&self.topic) {
            format!(
                "there is no topic '{}'; use one such as requirements",
                self.topic
            )
        } else {
            return Ok(());
        };
        Err(format!("the decision '{}': {problem}", self.id))
    }

    fn question_id(&self) -> String {
        format!("{ID_PREFIX}{}", self.id)
    }

    /// Builds the question, with its options in an order that depends on `seed`.
    pub(crate) fn to_question(&self, seed: i64) -> BoardQuestion {
        let mut all = Vec::from_iter(self.right.iter().chain(&self.wrong));
        all.sort_by_key(|it| hash64(format!("{} {seed}", it.0).as_bytes()));
        let options = all.iter().map(|&it| BoardOption {
            text: it.0.clone(),
            is_right: self.right.contains(it),
            ..BoardOption::default()
        });
        let reasons = self.right.iter().chain(&self.wrong).map(|it| it.1.as_str());
        BoardQuestion {
            id: self.question_id(),
            dimension: "deep-dives".to_owned(),
            difficulty: 2,
            topic: self.topic.clone(),
            question: self.say.clone(),
            hint: self.hint.clone(),
            options: options.collect(),
            why: Vec::from_iter(reasons).join(" "),
            ..BoardQuestion::default()
        }
    }
}

impl BoardQuestion {
    /// Returns whether the scenario supplies the answer, so that there is no run.
    pub(crate) fn is_decision(&self) -> bool {
        self.id.starts_with(ID_PREFIX)
    }
}

impl Session {
    /// Returns the decision to ask about now. It follows the candidate's own answer, so that its options give nothing away.
    pub(crate) fn due_decision(&self, phase: Phase) -> Option<&'static CentralDecision> {
        static DECISIONS: PerScenario<Vec<CentralDecision>> = PerScenario::new();
        let parse = || {
            parse_decisions(self.scenario)
                .expect("a scenario's decisions are checked when it is loaded")
        };
        let all = DECISIONS
            .get_or_init(self.scenario, parse)
            .iter()
            .filter(|it| it.phase == phase);
        let decision = all.min_by_key(|it| self.recency(&it.question_id()))?;
        let is_due = self.has_answered_in_phase()
            && !self.has_asked(PREPARING)
            && asked_questions(&self.transcript)
                .iter()
                .all(|it| it.question.id != decision.question_id());
        is_due.then_some(decision)
    }

    /// Asks about the decision that is due. Returns false if there is none.
    pub(crate) fn ask_for_decision(&mut self, now_ms: i64) -> bool {
        let decision = self.transcript.phase().and_then(|it| self.due_decision(it));
        if let Some(decision) = decision {
            self.ask_board_question(now_ms, &decision.to_question(self.begun_ms()));
        }
        decision.is_some()
    }
}
