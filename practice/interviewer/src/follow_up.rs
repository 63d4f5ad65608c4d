//! Follow-up questions. They are chosen from the design, its results and the candidate's level, and from whether the
//! last question got an answer at all.

use std::sync::LazyLock;

use serde::Deserialize;

use crate::condition::{Conditions, QuestionContext, is_same_question};
use crate::design::Design;
use crate::phase::{Level, Phase};
use crate::scenario::{self, Scenario};
use crate::session::Session;

/// A question that the interviewer asks only about certain designs or results.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct FollowUpQuestion {
    /// A name that is unique among the shared follow-ups and the scenario's own.
    pub id: String,
    /// The phase in which the question is asked.
    pub phase: Phase,
    /// The lowest level at which the question is asked.
    #[serde(default)]
    pub from: Level,
    /// The text of the question.
    pub say: String,
    /// A strong answer.
    pub strong: String,
    #[serde(default)]
    when: Conditions,
}

impl FollowUpQuestion {
    /// Returns whether `asked` is this question, with any finding filled in.
    pub(crate) fn matches_question_text(&self, asked: &str) -> bool {
        is_same_question(&self.say, asked)
    }

    /// Returns the question's text, or `None` if the board doesn't have the finding that it's about.
    pub(crate) fn question_text(&self, session: &Session) -> Option<String> {
        self.when.fill(&self.say, session)
    }

    /// Leaves out a question from the last attempt, unless something has gone wrong again.
    pub(crate) fn suits_attempt(&self, session: &Session) -> bool {
        let may_repeat = self.depends_on_session_state() || self.when.is_about_failed_claim();
        may_repeat || !session.was_asked_last_time(&self.say)
    }

    pub(crate) fn is_about_finding(&self) -> bool {
        self.when.is_about_finding()
    }

    fn depends_on_session_state(&self) -> bool {
        self.when.is_about_finding() || self.when.unanswered
    }
}

/// What the interviewer knows about the candidate's design.
#[derive(Clone, Debug, Default)]
pub struct DesignSituation<'a> {
    /// The current design, if it parses.
    pub design: Option<&'a Design>,
    /// How many times a design has been run.
    pub runs: usize,
    /// The text and the fault id of each claim that failed in the latest run.
    pub fell: Vec<(String, String)>,
    /// Whether a claim failed in an earlier run.
    pub fell_before: bool,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct FollowUpFile {
    #[serde(default)]
    ask: Vec<FollowUpQuestion>,
}

/// Returns the follow-ups that apply now. Those about the latest results come first, then the scenario's own.
///
/// # Panics
/// Panics in the same cases as [`all`].
#[must_use]
pub fn matching(
    scenario: &Scenario,
    phase: Phase,
    level: Level,
    situation: &DesignSituation<'_>,
) -> Vec<&'static FollowUpQuestion> {
    let context = QuestionContext::from_situation(situation);
    let mut asks = possible_follow_ups(scenario, phase, level, &context);
    asks.retain(|ask| !ask.depends_on_session_state());
    asks
}

/// Like [`matching`], but starts with the questions about a finding, which may not apply.
pub(crate) fn possible_follow_ups(
    scenario: &Scenario,
    phase: Phase,
    level: Level,
    context: &QuestionContext<'_>,
) -> Vec<&'static FollowUpQuestion> {
    let applies =
        |ask: &&FollowUpQuestion| ask.phase == phase && ask.from <= level && ask.when.hold(context);
    let mut asks: Vec<_> = embedded_follow_ups(scenario).filter(applies).collect();
    asks.sort_by_key(|ask| (!ask.depends_on_session_state(), !ask.when.is_about_run()));
    asks
}

/// Returns the scenario's own follow-ups, and then the shared ones. It leaves out those whose conditions need more
/// than a [`DesignSituation`].
///
/// # Panics
/// Panics if a `follow-ups.toml` is invalid, which the tests rule out.
pub fn all(scenario: &Scenario) -> impl Iterator<Item = &'static FollowUpQuestion> + use<> {
    embedded_follow_ups(scenario).filter(|ask| !ask.depends_on_session_state())
}

/// Returns every follow-up of a scenario.
pub(crate) fn embedded_follow_ups(
    scenario: &Scenario,
) -> impl Iterator<Item = &'static FollowUpQuestion> + use<> {
    static OWN: scenario::PerScenario<Vec<FollowUpQuestion>> = scenario::PerScenario::new();
    static SHARED: LazyLock<Vec<FollowUpQuestion>> =
        LazyLock::new(|| parse_follow_ups(".", crate::data::shared_file("follow-ups.toml")));
    let own = OWN.get_or_init(scenario, || {
        parse_follow_ups(&scenario.id, scenario.file("follow-ups.toml"))
    });
    own.iter().chain(SHARED.iter())
}

pub(crate) fn check_follow_ups(scenario: &Scenario) -> Result<(), String> {
    let file = toml::from_str::<FollowUpFile>(scenario.file("follow-ups.toml"));
    file.map(drop).map_err(|it| it.to_string())
}

fn parse_follow_ups(folder: &str, text: &str) -> Vec<FollowUpQuestion> {
    let file: FollowUpFile =
        toml::from_str(text).unwrap_or_else(|error| panic!("{folder}/follow-ups.toml: {error}"));
    file.ask
}
