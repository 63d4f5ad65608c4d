//! The deep dives, from `deep-dives.toml`. The interviewer takes two topics from the candidate's board. For each one, the
//! candidate explains it, breaks it or predicts a run, meets an objection, and names the cost.

use std::sync::LazyLock;

use kvorum_design::part_table;
use kvorum_design_check::CheckEffort;
use serde::Deserialize;

use crate::agenda::PromptWording;
use crate::board_question::PREPARING;
use crate::condition::{ConditionalQuestion, Conditions, QuestionContext};
use crate::phase::Phase;
use crate::session::Session;
use crate::show_me::{SuitedPuzzle, puzzle_question};
use crate::transcript::Event;
use crate::trial::ClaimVerdict;
use crate::{follow_up, probe};

const TOPICS_PER_INTERVIEW: usize = 2;
/// An objection takes the place of any of a topic's questions that the board doesn't allow.
const QUESTIONS_PER_TOPIC: usize = 4;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct DeepDiveFile {
    #[serde(rename = "topic")]
    pub(crate) topics: Vec<DeepDiveTopic>,
    /// The objections for the scenarios that design a store.
    pub(crate) part: Vec<ConditionalQuestion>,
    #[serde(rename = "box")]
    pub(crate) boxes: Vec<ConditionalQuestion>,
    #[serde(rename = "puzzle")]
    pub(crate) puzzles: Vec<SuitedPuzzle>,
}

#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub(crate) struct DeepDiveTopic {
    id: String,
    when: Conditions,
    /// Whether it comes first if the design fails no requirement.
    opens: bool,
    /// Whether it takes turns as the second topic.
    rotates: bool,
    /// It comes first if the design fails one of these requirements.
    requirements: Vec<String>,
    /// The parts, or the kinds of box, whose questions are its objections.
    parts: Vec<String>,
    puzzles: Vec<String>,
    predictions: Vec<String>,
    pub(crate) explain: Vec<PromptWording>,
    pub(crate) cost: Vec<PromptWording>,
}

pub(crate) static DEEP_DIVES: LazyLock<DeepDiveFile> = LazyLock::new(|| {
    let mut file: DeepDiveFile = crate::data::parse_shared_file("deep-dives.toml");
    let written = part_table()
        .parts
        .iter()
        .flat_map(|it| it.questions.clone());
    let mut own: Vec<ConditionalQuestion> = toml::Value::Array(written.collect())
        .try_into()
        .expect("each part's questions must be valid");
    own.sort_by_key(|it| (it.when.lacks.is_empty(), it.rank.unwrap_or(u32::MAX)));
    file.part.splice(..0, own);
    file
});

pub(crate) fn find(question: &str) -> Option<&'static ConditionalQuestion> {
    DEEP_DIVES
        .part
        .iter()
        .chain(&DEEP_DIVES.boxes)
        .find(|it| it.say == question)
}

/// Returns the topic that a question opens.
pub(crate) fn opened_topic(question: &str) -> Option<&'static DeepDiveTopic> {
    let mut topics = DEEP_DIVES.topics.iter();
    topics.find(|it| it.explain.iter().any(|it| it.say == question))
}

impl DeepDiveTopic {
    /// A question about a missing part belongs to that part, and not to those that it presumes.
    fn has_objection(&self, question: &ConditionalQuestion) -> bool {
        let part = question.when.lacks.first().or(question.when.has.first());
        match &question.topic {
            Some(id) => *id == self.id,
            None => part.is_some_and(|it| self.parts.contains(it)),
        }
    }
}

impl Session {
    /// Returns the topics so far, each with the index of the entry that opens it.
    fn opened_topics(&self) -> Vec<(usize, &'static DeepDiveTopic)> {
        let events = self.transcript.events().enumerate();
        Vec::from_iter(events.filter_map(|(at, it)| Some((at, opened_topic(it.question()?)?))))
    }

    /// Returns the deep dive's next question. It is [`PREPARING`] if that takes a run of the design.
    pub(crate) fn next_deep_dive_prompt(&self, phase: Phase) -> Option<String> {
        let opened = (phase == Phase::DeepDive).then(|| self.opened_topics())?;
        let Some(&(start, topic)) = opened.last() else {
            return match self.can_run_design() && !self.has_given_design() {
                true => Some(PREPARING.to_owned()),
                false => self.open_topic(None),
            };
        };
        self.continue_topic(topic, start, opened.len() == 1)
            .or_else(|| {
                let context = QuestionContext::new(self);
                let others = DEEP_DIVES.topics.iter();
                let others = others.filter(|it| it.rotates && it.id != topic.id);
                let suited = others.filter(|it| it.when.hold(&context));
                let next = suited.min_by_key(|topic| {
                    let openings = topic.explain.iter();
                    openings.map(|it| self.recency(&it.say)).max()
                });
                self.open_topic(Some(next.filter(|_| opened.len() < TOPICS_PER_INTERVIEW)?))
            })
    }

    /// A program that records each step's question itself would record [`PREPARING`] forever.
    fn can_run_design(&self) -> bool {
        self.design().is_some() && !self.has_asked(PREPARING)
    }

    /// Returns the first question about a topic, or about the usual first one.
    fn open_topic(&self, topic: Option<&'static DeepDiveTopic>) -> Option<String> {
        let context = QuestionContext::new(self);
        let mut all = DEEP_DIVES.topics.iter();
        let topic = topic.or_else(|| all.find(|it| it.opens && it.when.hold(&context)))?;
        self.choose_wording(&topic.explain, Phase::DeepDive)
            .map(str::to_owned)
    }

    /// Returns the topic of the first requirement that a short search refutes.
    fn find_failing_topic(&self) -> Option<&'static DeepDiveTopic> {
        let (design, context) = (self.design()?, QuestionContext::new(self));
        self.requirements().checks().iter().find_map(|check| {
            let is_about = |it: &&DeepDiveTopic| {
                it.requirements
                    .iter()
                    .any(|id| id == check.requirement_id())
                    && it.when.hold(&context)
            };
            DEEP_DIVES.topics.iter().find(is_about).filter(|_| {
                let result = check.check(&design, CheckEffort::WithoutRandomRuns, &mut || {});
                result.status == ClaimVerdict::Fails
            })
        })
    }

    /// Runs the design to choose the first topic, or to pose the current one's prediction, and asks that.
    pub(crate) fn prepare_deep_dive(&mut self, now_ms: i64) {
        match self.opened_topics().pop() {
            Some((_, topic)) => self.ask_for_prediction(now_ms, &topic.predictions),
            None => {
                let say = self.open_topic(self.find_failing_topic());
                self.ask(now_ms, say.expect("a topic suits every design"));
            }
        }
    }

    fn continue_topic(
        &self,
        topic: &'static DeepDiveTopic,
        start: usize,
        is_first: bool,
    ) -> Option<String> {
        let asked = Vec::from_iter(self.questions_since(start));
        if topic.cost.iter().any(|it| asked.contains(&&*it.say)) {
            return None;
        }
        let mut events = self.transcript.events().skip(start);
        if asked.len() == 1 && !events.any(|it| *it == Event::NoBoardQuestion) {
            if let Some(puzzle) = self.choose_puzzle(&topic.puzzles) {
                return Some(puzzle_question(puzzle));
            } else if !topic.predictions.is_empty() && self.can_run_design() {
                return Some(PREPARING.to_owned());
            }
        }
        let cost = self.choose_wording(&topic.cost, Phase::DeepDive);
        let has_room = asked.len() + usize::from(cost.is_some()) < QUESTIONS_PER_TOPIC;
        let objection = has_room.then(|| self.find_objection(topic, is_first));
        objection.flatten().or(cost).map(str::to_owned)
    }

    /// Prefers a missing part, and among equals the question that an earlier attempt asked longest ago.
    fn find_objection(&self, topic: &DeepDiveTopic, is_first: bool) -> Option<&'static str> {
        let context = QuestionContext::new(self);
        let all = match self.scenario.designs_store() {
            true => &DEEP_DIVES.part,
            false => &DEEP_DIVES.boxes,
        };
        let fits = |it: &&ConditionalQuestion| {
            topic.has_objection(it) && it.from <= self.level && it.when.hold(&context)
        };
        let (drawn, missing): (Vec<_>, Vec<_>) = all
            .iter()
            .filter(fits)
            .partition(|it| it.when.lacks.is_empty());
        let [drawn, missing] = [drawn, missing].map(|it| it.into_iter().map(|it| &it.say));
        // The follow-ups and the scenario's own questions are about its main problem, and not about any one topic.
        let follow_ups =
            follow_up::possible_follow_ups(self.scenario, Phase::DeepDive, self.level, &context);
        let follow_ups = follow_ups.into_iter().filter(|it| !it.is_about_finding());
        let own = probe::main_questions(self.talk, Phase::DeepDive);
        let own = own.filter(|it| it.from <= self.level).map(|it| &it.say);
        let general = Vec::from_iter(follow_ups.map(|it| &it.say).chain(own));
        let before = general.iter().copied().filter(|_| topic.opens);
        let after = general.iter().copied().filter(|_| is_first);
        missing
            .chain(before)
            .chain(drawn)
            .chain(after)
            .filter(|it| !self.has_asked(it))
            .min_by_key(|it| self.recency(it))
            .map(String::as_str)
    }
}

/// Returns whether an event opens a topic, which may have taken a run of the design.
pub(crate) fn opens_topic(event: &Event) -> bool {
    event.question().and_then(opened_topic).is_some()
}

#[cfg(test)]
mod tests {
    use kvorum_challenges::Puzzle;
    use kvorum_design::{find_part, find_preset};

    use super::DEEP_DIVES;
    use crate::board_question::has_prediction;
    use crate::scenario;

    #[test]
    fn the_topics_name_only_what_exists() {
        for topic in &DEEP_DIVES.topics {
            for name in &topic.parts {
                assert!(
                    find_part(name).is_some() || find_preset(name).is_some(),
                    "{name}"
                );
            }
            for id in &topic.puzzles {
                assert!(DEEP_DIVES.puzzles.iter().any(|it| it.id == *id), "{id}");
                assert!(!Puzzle::find(id).unwrap().is_pointing(), "{id}");
            }
            for id in &topic.predictions {
                assert!(has_prediction(id), "{id}");
            }
            for wording in topic.explain.iter().chain(&topic.cost) {
                let mut all = scenario::all().iter();
                let has_answer =
                    all.any(|it| crate::agenda::find_answer(it, &wording.say).is_some());
                assert!(has_answer, "{}", wording.say);
            }
        }
        let questions = DEEP_DIVES.part.iter().chain(&DEEP_DIVES.boxes);
        for id in questions.filter_map(|it| it.topic.as_ref()) {
            assert!(DEEP_DIVES.topics.iter().any(|it| it.id == *id), "{id}");
        }
    }
}
