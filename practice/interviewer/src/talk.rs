//! The interviewer's main questions, and the study material for each rubric dimension, from `talk.toml`.
//!
//! `practice/interviewer/README.md` describes the format. The opening prompt, the deep dive questions for each level and
//! the twists come from the scenario's own definition.

use std::sync::LazyLock;

use serde::Deserialize;

use super::phase::{Level, Phase};
use super::scenario::{self, Answer, Scenario};

/// The shared questions from `talk.toml`, or the questions of one scenario.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Talk {
    /// The interviewer's questions.
    #[serde(rename = "ask")]
    pub asks: Vec<Ask>,
    /// The recommended study material for each rubric dimension.
    pub practise: Vec<Practise>,
}

/// A question that the interviewer can ask.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Ask {
    /// The phase in which the question is asked.
    pub phase: Option<Phase>,
    /// The text of the question.
    pub say: String,
    /// The points that a strong answer covers.
    pub strong: String,
    /// The lowest seniority level at which this question is asked.
    #[serde(default)]
    pub from: Level,
}

/// The recommended study material for one rubric dimension.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Practise {
    /// The id of the rubric dimension that this entry applies to.
    pub dimension: String,
    /// The number of the lesson to review.
    pub lesson: u8,
    /// The anchor of the lesson section to read.
    pub read: String,
    /// The number of the exercise to do, such as `2.1`.
    pub exercise: String,
}

/// Returns the questions and study material that all scenarios share.
///
/// # Panics
/// Panics if the embedded file is invalid, which the tests rule out.
#[must_use]
pub fn shared() -> &'static Talk {
    static ONE: LazyLock<Talk> = LazyLock::new(|| crate::data::parse_shared_file("talk.toml"));
    &ONE
}

/// Returns the questions that are specific to `scenario`.
///
/// # Panics
/// Panics if an embedded file is invalid, which the tests rule out.
#[must_use]
pub fn for_scenario(scenario: &Scenario) -> &'static Talk {
    static ALL: scenario::PerScenario<Talk> = scenario::PerScenario::new();
    ALL.get_or_init(scenario, || build_questions(scenario))
}

/// Turns a scenario's prompt, deep dive questions and twists into questions.
fn build_questions(scenario: &Scenario) -> Talk {
    let ask = |phase, from, (say, strong): (&str, &str)| Ask {
        phase: Some(phase),
        say: say.to_owned(),
        strong: strong.to_owned(),
        from,
    };
    let any = Level::default();
    let opening = (scenario.prompt.as_str(), scenario.deciding.as_str());
    let mut asks = vec![ask(Phase::Requirements, any, opening)];
    // List the most senior questions first, so that candidates start with those for their own level.
    let probes = &scenario.probes;
    for (level, probes) in [
        (Level::Staff, &probes.staff),
        (Level::Senior, &probes.senior),
        (Level::Junior, &probes.junior),
    ] {
        let probe = |one: &Answer| ask(Phase::DeepDive, level, (&one.asked, &one.said));
        asks.extend(probes.iter().map(probe));
    }
    let twists = scenario.twists.iter();
    asks.extend(twists.map(|one| ask(Phase::Failures, any, (&one.says, &one.strong))));
    Talk {
        asks,
        ..Talk::default()
    }
}
