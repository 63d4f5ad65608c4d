//! Deep dives into what the candidate drew, and into what they left out: a store's parts, or a system's boxes.

use std::sync::LazyLock;

use kvorum::base::hash::hash64;
use kvorum_design::internal::part_table;
use kvorum_design_scenarios::internal::methods::*;
use serde::Deserialize;

use crate::compat::wording::current_wording;
use crate::condition::{ConditionalQuestion, QuestionContext};
use crate::phase::Phase;
use crate::probe::UNANSWERED_MAX;
use crate::session::Session;
use crate::show_me::SuitedPuzzle;
use crate::transcript::Event;

/// The number of these questions in one interview, apart from the general one that a store gets.
pub(crate) const DEEP_DIVES_MAX: usize = 4;
/// How many of them come before the questions that a run judges.
pub(crate) const OPENING_DEEP_DIVES: usize = 2;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct DeepDiveFile {
    /// The questions for the scenarios that design a store.
    pub(crate) part: Vec<ConditionalQuestion>,
    #[serde(rename = "box")]
    pub(crate) boxes: Vec<ConditionalQuestion>,
    #[serde(rename = "puzzle")]
    pub(crate) puzzles: Vec<SuitedPuzzle>,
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
    let question = current_wording(question);
    DEEP_DIVES
        .part
        .iter()
        .chain(&DEEP_DIVES.boxes)
        .find(|it| it.say == question)
}

impl Session {
    /// Returns the next deep dive, if fewer than `limit` were asked. Missing and drawn components take turns. After the
    /// opening ones, a store gets one general question, which has no rank and would otherwise never come up.
    pub(crate) fn next_deep_dive(&self, phase: Phase, limit: usize) -> Option<String> {
        if phase != Phase::DeepDive
            || !self.rules().asks_deep_dives
            || self.consecutive_unanswered_count() >= UNANSWERED_MAX
        {
            return None;
        }
        let asked = Vec::from_iter(
            self.transcript
                .events()
                .filter_map(Event::question)
                .filter_map(find),
        );
        // A system has its central decision as well, so it gets half as many.
        let adds_general =
            self.rules().poses_puzzles && self.scenario.designs_store() && limit == DEEP_DIVES_MAX;
        let (all, limit) = match self.scenario.designs_store() {
            true => (&DEEP_DIVES.part, limit + usize::from(adds_general)),
            false => (&DEEP_DIVES.boxes, limit / 2),
        };
        let context = (asked.len() < limit).then(|| QuestionContext::new(self))?;
        // Without a design, or inside a managed store, there is nothing to dive into.
        context.components()?;
        let applies = |it: &&ConditionalQuestion| {
            it.from <= self.level
                && it.when.hold(&context)
                && asked.iter().all(|old| old.say != it.say)
                && !self.has_asked_similar(&it.say)
        };
        if adds_general && asked.len() == OPENING_DEEP_DIVES {
            let shuffled = |say: &str| hash64(format!("{say} {}", self.begun_ms()).as_bytes());
            let general = all.iter().filter(applies).filter(|it| it.rank.is_none());
            let next = general.min_by_key(|it| (self.recency(&it.say), shuffled(&it.say)));
            return next.map(|it| it.say.clone());
        }
        let last = asked.iter().rfind(|it| !adds_general || it.rank.is_some());
        let wants_drawn = last.is_some_and(|it| !it.when.lacks.is_empty());
        let rank = |it: &&ConditionalQuestion| {
            (
                it.when.lacks.is_empty() != wants_drawn,
                self.recency(&it.say),
                asked
                    .iter()
                    .any(|old| old.when.has == it.when.has && old.when.lacks == it.when.lacks),
            )
        };
        all.iter()
            .filter(applies)
            .min_by_key(rank)
            .map(|it| it.say.clone())
    }
}
