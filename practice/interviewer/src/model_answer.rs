//! The model answer for each phase of each scenario, and the key points that candidates compare their own answer with.

use std::collections::BTreeSet;

use serde::Deserialize;

use crate::phase::Phase;
use crate::scenario::{PerScenario, Scenario};
use crate::worked::WorkedInterview;

/// What a strong candidate says in one phase.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PhaseAnswer {
    /// The phase that this answers.
    pub phase: Phase,
    /// The answer as plain text, with a blank line between paragraphs.
    pub answer: String,
    /// The points that the candidate can tick.
    pub points: Vec<AnswerPoint>,
}

/// One thing that a strong answer does.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AnswerPoint {
    /// The phase and the point's position in it, such as `api-2`. Transcripts store this, so don't reorder points.
    pub id: String,
    /// The id of the rubric dimension that the point counts toward.
    pub dimension: String,
    /// The rubric level, from 2 to 4, that the point is evidence for.
    pub level: u8,
    /// The point, as the candidate would confirm it.
    pub text: String,
    /// Whether the point is that the candidate raised a limitation without being asked.
    pub own_limit: bool,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct AnswersFile {
    /// The branch of the worked interview that [`WORKED_ANSWER`] stands for.
    branch: Option<String>,
    phase: Vec<AnswerEntry>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct AnswerEntry {
    id: Phase,
    answer: String,
    /// Each point's level and text.
    points: Vec<(u8, String)>,
}

/// In an answer, this stands for the phase's beats of the worked interview.
const WORKED_ANSWER: &str = "{worked}";

/// The wrap-up also scores communication, which is the same skill in every scenario. The last point is `own_limit`.
const COMMUNICATION: [(u8, &str); 3] = [
    (
        2,
        "I answered the questions that were asked, and my summary would make sense to someone who just walked in.",
    ),
    (
        3,
        "I led the discussion: I said what I'd cover next, and I checked in with the interviewer.",
    ),
    (
        4,
        "I raised a real limitation of my design before I was asked, and I openly revised anything that turned out wrong.",
    ),
];

/// Returns the model answer for one phase of a scenario.
///
/// # Panics
/// Panics if `answers.toml` is invalid, which it isn't in any scenario that is on offer.
#[must_use]
pub fn for_phase(scenario: &Scenario, phase: Phase) -> &'static PhaseAnswer {
    static ANSWERS: PerScenario<Vec<PhaseAnswer>> = PerScenario::new();
    let answers = ANSWERS.get_or_init(scenario, || {
        parse_answers(scenario)
            .unwrap_or_else(|error| panic!("{}/answers.toml: {error}", scenario.id))
    });
    let found = answers.iter().find(|answer| answer.phase == phase);
    found.expect("the parser has found every phase")
}

/// Returns the branch of its worked interview from which a scenario takes its model answers.
pub(crate) fn worked_branch(scenario: &Scenario) -> Option<String> {
    read_answers(scenario).ok()?.branch
}

fn read_answers(scenario: &Scenario) -> Result<AnswersFile, String> {
    toml::from_str(scenario.file("answers.toml")).map_err(|it| it.to_string())
}

pub(crate) fn parse_answers(scenario: &Scenario) -> Result<Vec<PhaseAnswer>, String> {
    let mut file = read_answers(scenario)?;
    let worked =
        WorkedInterview::for_scenario(scenario).map_err(|it| format!("worked.toml: {it}"))?;
    for entry in &mut file.phase {
        if entry.answer.contains(WORKED_ANSWER) {
            let branch = file.branch.as_deref();
            let branch = branch.ok_or("set the branch of worked.toml that {worked} stands for")?;
            let beats = worked.phase_answer(branch, entry.id)?;
            entry.answer = entry.answer.replace(WORKED_ANSWER, &beats);
        }
    }
    for phase in Phase::ALL {
        let name = phase.name();
        let [entry] = Vec::from_iter(file.phase.iter().filter(|it| it.id == phase))[..] else {
            return Err(format!("exactly one [[phase]] must have id = {name:?}"));
        };
        let levels = BTreeSet::from_iter(entry.points.iter().map(|it| it.0));
        if entry.answer.trim().is_empty() || levels != BTreeSet::from([2, 3, 4]) {
            return Err(format!(
                "the phase '{name}' needs an answer, and points at exactly the levels 2, 3 and 4"
            ));
        }
    }
    Ok(file.phase.into_iter().map(to_phase_answer).collect())
}

fn to_phase_answer(entry: AnswerEntry) -> PhaseAnswer {
    let phase = entry.id;
    let dimension = match phase {
        Phase::DeepDive => "deep-dives",
        Phase::WrapUp => "trade-offs",
        _ => phase.name(),
    };
    let own = entry
        .points
        .iter()
        .map(|(level, text)| (dimension, *level, text.as_str()));
    let shared = COMMUNICATION.iter().filter(|_| phase == Phase::WrapUp);
    let shared = shared.map(|&(level, text)| ("communication", level, text));
    let point = |((dimension, level, text), number): ((&str, u8, &str), usize)| AnswerPoint {
        id: format!("{}-{number}", phase.name()),
        dimension: dimension.to_owned(),
        level,
        text: text.to_owned(),
        own_limit: dimension == "communication" && level == 4,
    };
    PhaseAnswer {
        phase,
        answer: entry.answer.trim().to_owned(),
        points: own.chain(shared).zip(1..).map(point).collect(),
    }
}
