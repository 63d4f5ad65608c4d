//! Chooses an attempt's main questions. Each place in a phase has several, and gets the one that was asked longest ago.

use std::sync::LazyLock;

use serde::Deserialize;

use crate::condition::{ConditionalQuestion, Conditions, QuestionContext};
use crate::phase::Phase;
use crate::probe;
use crate::session::Session;
use crate::talk::{Ask, shared};
use crate::transcript::Event;

/// The contents of `agenda.toml`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct AgendaFile {
    /// Groups of questions that have the same answer. A phrase stands for each question that contains it.
    similar: Vec<Vec<String>>,
    place: Vec<AgendaPlace>,
    /// The questions about what is inside a store, which interrupt the agenda.
    pub(crate) inside: Vec<ConditionalQuestion>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct AgendaPlace {
    phase: Phase,
    /// The question of `talk.toml` that these take turns with, counting from 1 within the phase. Without it, they come
    /// after the phase's other questions.
    instead_of: Option<usize>,
    #[serde(default)]
    when: Conditions,
    ask: Vec<Ask>,
}

pub(crate) static AGENDA: LazyLock<AgendaFile> =
    LazyLock::new(|| crate::data::parse_shared_file("agenda.toml"));

/// Returns every question of `agenda.toml`.
pub(crate) fn all_questions<'a>() -> impl Iterator<Item = &'a Ask> {
    AGENDA.place.iter().flat_map(|it| &it.ask)
}

impl Session {
    /// Returns whether an earlier question in this interview has the same answer as `say`.
    pub(crate) fn has_asked_similar(&self, say: &str) -> bool {
        let is_in = |group: &[String], say: &str| group.iter().any(|it| say.contains(it));
        let mut groups = AGENDA.similar.iter().filter(|it| is_in(it, say));
        self.rules().skips_similar_questions
            && groups.any(|group| {
                let mut asked = self.transcript.events().filter_map(Event::question);
                asked.any(|it| is_in(group, it))
            })
    }

    /// Returns this interview's main questions for `phase`, in order.
    pub(crate) fn agenda(&self, phase: Phase) -> Vec<&'static Ask> {
        let fits_level = |it: &&Ask| it.from <= self.level;
        if !self.rules().varies_questions || phase == Phase::Requirements {
            return probe::main_questions(self.talk, phase)
                .filter(fits_level)
                .collect();
        }
        let of_phase = |asks: &'static [Ask]| asks.iter().filter(move |it| it.phase == Some(phase));
        let mut places = Vec::from_iter(of_phase(&shared().asks).map(|it| vec![it]));
        // The scenario's own questions have one place for each level.
        let own = Vec::from_iter(of_phase(&self.talk.asks));
        places.extend(
            own.chunk_by(|one, next| one.from == next.from)
                .map(<[_]>::to_vec),
        );
        let context = QuestionContext::new(self);
        let applies = |it: &&AgendaPlace| it.phase == phase && it.when.hold(&context);
        for place in AGENDA.place.iter().filter(applies) {
            match place.instead_of {
                Some(number) => places[number - 1].extend(&place.ask),
                None => places.push(place.ask.iter().collect()),
            }
        }
        let choose = |place: Vec<&'static Ask>| {
            place
                .into_iter()
                .filter(fits_level)
                .min_by_key(|it| self.recency(&it.say))
        };
        places.into_iter().filter_map(choose).collect()
    }
}
