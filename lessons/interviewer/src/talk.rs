//! The interviewer's questions and the phrases used for scoring. They come from one `talk.toml` per scenario and one
//! shared file.
//!
//! `lessons/README.md` describes the format. The opening prompt, the deep dive questions for each level and the twists
//! come from the scenario's own definition.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use serde::Deserialize;

use super::phase::{Level, Phase};
use super::scenario::{self, Answer, Scenario};

macro_rules! texts {
    ($($scenario:literal),* $(,)?) => {
        [$(($scenario, include_str!(concat!("../../10-mock-interview/interview/", $scenario, "/talk.toml")))),*]
    };
}

const TALKS: [(&str, &str); 8] = texts![
    "cart", "session", "locks", "likes", "flags", "limiter", "chat", "payments",
];
const SHARED: &str = include_str!("../../10-mock-interview/interview/talk.toml");

/// The contents of a `talk.toml` file, either a scenario's or the shared one.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Talk {
    /// The interviewer's generic replies to questions that the scenario doesn't answer.
    #[serde(rename = "reply")]
    pub replies: Vec<Reply>,
    /// Groups of synonyms, used when matching a candidate's questions.
    pub same: Vec<Vec<String>>,
    /// The interviewer's questions.
    #[serde(rename = "ask")]
    pub asks: Vec<Ask>,
    /// The points that raise a candidate's score.
    pub evidence: Vec<Evidence>,
    /// The mistakes that lower a candidate's score.
    #[serde(rename = "slip")]
    pub slips: Vec<Slip>,
    /// The recommended study material for each rubric dimension.
    pub practise: Vec<Practise>,
}

/// A generic reply from the interviewer to a candidate's question.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Reply {
    /// The words that trigger this reply. If empty, the reply is the fallback for any question.
    #[serde(default)]
    pub about: Vec<String>,
    /// The text of the reply.
    pub say: String,
}

/// A question that the interviewer can ask.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Ask {
    /// The phase in which this is a main question, or `None` for a follow-up.
    pub phase: Option<Phase>,
    /// The text of the question.
    pub say: String,
    /// The points that a strong answer covers.
    pub strong: String,
    /// The lowest seniority level at which this question is asked.
    #[serde(default)]
    pub from: Level,
    /// The conditions for asking this question, all of which must be met.
    #[serde(default)]
    pub when: Trigger,
    /// The follow-up questions that can come after this one.
    #[serde(default)]
    pub then: Vec<Ask>,
}

/// The conditions under which a question is asked. Empty fields are ignored.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Trigger {
    /// The last answer must contain one of these phrases without negating it.
    pub says: Vec<String>,
    /// The last answer must contain none of these phrases.
    pub lacks: Vec<String>,
    /// No answer so far may contain any of these phrases.
    pub never: Vec<String>,
    /// The values that the design's fields must have, keyed by dotted path.
    pub design: BTreeMap<String, toml::Value>,
    /// The required outcome of the latest simulation run.
    pub run: Option<Shown>,
}

/// The overall outcome of the latest simulation run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Shown {
    /// At least one claim failed.
    Fell,
    /// All claims passed on the first run.
    Held,
    /// All claims passed after the candidate revised the design.
    Mended,
}

/// A point that a strong answer makes, with the phrases that detect it.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Evidence {
    /// The id of the rubric dimension that this entry applies to.
    pub dimension: String,
    /// The score that this point supports, from 2 to 4.
    pub level: u8,
    /// A short description of the point.
    pub what: String,
    /// A sentence must contain one of these phrases. `#` matches any number.
    pub any: Vec<String>,
    /// If this list is not empty, the same answer must also contain one of these phrases.
    #[serde(default)]
    pub with: Vec<String>,
    /// A suggested way to make this point, which is shown if the candidate missed it.
    #[serde(default)]
    pub say: String,
}

/// A mistake that an interviewer would hold against a candidate.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Slip {
    /// The id of the rubric dimension that this entry applies to.
    pub dimension: String,
    /// A description of the mistake.
    pub what: String,
    /// The mistake is detected if a sentence contains one of these phrases without negating it.
    #[serde(default)]
    pub any: Vec<String>,
    /// Whether this mistake is instead detected when no later answer uses any number from the estimation phase.
    #[serde(default)]
    pub unused_number: bool,
    /// The mistake is ignored if any answer contains one of these phrases.
    #[serde(default)]
    pub unless: Vec<String>,
    /// The highest score that a candidate can get after making this mistake.
    #[serde(default = "highest")]
    pub leaves: u8,
    /// A suggestion for what to say instead.
    pub instead: String,
}

fn highest() -> u8 {
    *super::rubric::MARKS.end()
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

/// Returns the questions and scoring phrases that all scenarios share.
///
/// # Panics
/// Panics if the embedded file is invalid, which the tests rule out.
#[must_use]
pub fn shared() -> &'static Talk {
    static ONE: LazyLock<Talk> = LazyLock::new(|| read("talk.toml", SHARED));
    &ONE
}

/// Returns the questions and scoring phrases that are specific to `scenario`.
///
/// # Panics
/// Panics if an embedded file is invalid, which the tests rule out.
#[must_use]
pub fn of(scenario: &Scenario) -> &'static Talk {
    static ALL: LazyLock<BTreeMap<&str, Talk>> = LazyLock::new(|| {
        let all = scenario::all().iter();
        all.map(|scenario| (scenario.id.as_str(), whole(scenario)))
            .collect()
    });
    &ALL[scenario.id.as_str()]
}

/// Loads a scenario's `talk.toml` and prepends the scenario's prompt, deep dive questions and twists to its questions.
fn whole(scenario: &Scenario) -> Talk {
    let own = TALKS.iter().find(|(name, _)| *name == scenario.id);
    let mut talk = own.map_or_else(Talk::default, |(name, text)| read(name, text));
    let ask = |phase, from, (say, strong): (&str, &str)| Ask {
        phase: Some(phase),
        say: say.to_owned(),
        strong: strong.to_owned(),
        from,
        when: Trigger::default(),
        then: Vec::new(),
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
    asks.append(&mut talk.asks);
    talk.asks = asks;
    talk
}

fn read(name: &str, text: &str) -> Talk {
    toml::from_str(text).unwrap_or_else(|wrong| panic!("{name}: {wrong}"))
}
