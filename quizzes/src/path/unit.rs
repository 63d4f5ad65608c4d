//! The list of units. This crate can't read the lessons, so it reads `quizzes/path.toml`, which is generated from them.

use std::sync::LazyLock;

use serde::Deserialize;

use crate::bank::{Bank, Question};
use crate::cards::{Card, find_card};

/// The path names a question by this many hexadecimal digits from the start of its UUID.
const SHORT_ID_DIGITS: usize = 8;

/// A consecutive slice of a lesson, which ends with one question and its card.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct Unit {
    /// Its position on the path, starting at 1.
    #[serde(skip)]
    pub number: u8,
    /// Its name in addresses and calls.
    pub id: String,
    /// The lesson that it is a slice of.
    pub lesson: u8,
    /// The lesson's page, without an extension.
    pub page: String,
    /// The failure or the topic that it is about.
    pub title: String,
    /// Whether it is on the two-hour path.
    pub is_short: bool,
    /// The estimated time to play it, in minutes.
    pub minutes: u32,
    /// The store that it shows: `carts`, `orders` or `cache`.
    pub store: String,
    /// The numbers of the exercises that its end links to.
    pub exercises: Vec<String>,
    /// The IDs of the system challenges that its end offers.
    pub offers: Vec<String>,
    /// The ID of an earlier unit that explains those of its challenges that none of its own steps explains.
    #[serde(default)]
    pub builds_on: Option<String>,
    /// The ID of the question that ends it.
    pub follow_up: String,
    /// The name of the card that counts toward learning it.
    pub card: String,
    /// What the path plays before the follow-up, in order.
    pub steps: Vec<UnitStep>,
    /// The anchors of the steps that the path leaves to the book.
    pub optional: Vec<String>,
    /// The worked interview's optional cards.
    #[serde(default)]
    pub probes: Vec<UnitProbe>,
    /// The anchors of the lesson's deep dives, if this is its last unit.
    pub deep_dives: Vec<String>,
    /// The IDs of all questions that count for it, in the order to ask them.
    pub questions: Vec<String>,
    /// The IDs of the questions that a release asked in it. They still count for it, but it no longer asks them.
    #[serde(default)]
    pub credited: Vec<String>,
    /// Its "Show me" puzzles. Review offers those that are no step.
    #[serde(default)]
    pub puzzles: Vec<UnitPuzzle>,
}

/// A further question of the interviewer, which the learner may choose to answer.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct UnitProbe {
    /// Its anchor in the chapter.
    pub id: String,
    /// Its card's name.
    pub card: String,
    /// The anchor of the step or the closing card's section that it follows.
    pub after: String,
}

/// A puzzle about a unit's idea.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct UnitPuzzle {
    /// Its ID in `lessons/challenges/puzzles.toml`.
    pub id: String,
    /// Whether guessing wins it so often that it doesn't count toward learning its unit.
    #[serde(default)]
    pub is_warm_up: bool,
}

/// One step of a unit.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(tag = "kind", rename_all = "lowercase")]
pub enum UnitStep {
    /// A failure on the learner's store.
    Challenge {
        /// The challenge's ID.
        id: String,
        /// The last section that explains it, if the steps after that one are about something else.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        until: Option<String>,
    },
    /// A part of the lesson's text.
    Section {
        /// The heading's anchor.
        id: String,
    },
    /// A card, which is played instead of the part of the lesson that has its whole answer.
    Card {
        /// That part's anchor.
        id: String,
        /// The card's name.
        card: String,
        /// Whether it adds a constraint to the finished design, whose board is shown in full.
        #[serde(default)]
        is_opening: bool,
    },
    /// A question between two sections.
    Question {
        /// The question's ID.
        id: String,
    },
    /// A store that the learner breaks by hand.
    Puzzle {
        /// The puzzle's ID.
        id: String,
    },
    /// The lesson's summary.
    Summary,
}

impl Unit {
    /// Returns the unit's address, relative to the site's root.
    #[must_use]
    pub fn href(&self) -> String {
        format!("{}.html#unit-{}", self.page, self.id)
    }

    /// Returns the IDs of its challenges, in order.
    pub fn challenges(&self) -> impl Iterator<Item = &str> {
        self.steps.iter().filter_map(|step| match step {
            UnitStep::Challenge { id, .. } => Some(id.as_str()),
            _ => None,
        })
    }

    /// Returns the card that counts toward learning it.
    ///
    /// # Panics
    /// Panics if the generated files disagree, which the tests rule out.
    #[must_use]
    pub fn own_card(&self) -> &'static Card {
        find_card(&self.card).expect("cards.toml must have every unit's card")
    }

    /// Returns the card to play after its follow-up, which is its own, unless that is one of its steps.
    #[must_use]
    pub fn closing_card(&self) -> Option<&'static Card> {
        let is_step = self.card_steps().any(|it| it.name == self.card);
        (!is_step).then(|| self.own_card())
    }

    /// Returns the cards that it plays, in order.
    #[must_use]
    pub fn required_cards(&self) -> Vec<&'static Card> {
        self.card_steps().chain(self.closing_card()).collect()
    }

    fn card_steps(&self) -> impl Iterator<Item = &'static Card> {
        self.steps.iter().filter_map(|step| match step {
            UnitStep::Card { card, .. } => find_card(card),
            _ => None,
        })
    }

    /// Returns the anchors of the parts of the lesson that it plays, as text or as cards.
    pub fn sections(&self) -> impl Iterator<Item = &String> {
        self.steps.iter().filter_map(|step| match step {
            UnitStep::Section { id } | UnitStep::Card { id, .. } => Some(id),
            _ => None,
        })
    }

    /// Returns the IDs of the questions whose stored answers count for it.
    pub fn counted_questions(&self) -> impl Iterator<Item = &String> {
        self.questions.iter().chain(&self.credited)
    }

    /// Returns its follow-up. Only a custom bank lacks it.
    #[must_use]
    pub fn find_follow_up<'b>(&self, bank: &'b Bank) -> Option<&'b Question> {
        find_question(bank, &self.follow_up)
    }

    /// Returns whether an anchor such as `03-replication#raft` names one of the sections that the unit plays.
    pub(crate) fn plays(&self, anchor: &str) -> bool {
        let heading = self.heading_in(anchor);
        self.sections().any(|it| Some(it.as_str()) == heading)
    }

    /// Returns whether `anchor` names one of its optional steps.
    pub(crate) fn omits(&self, anchor: &str) -> bool {
        let heading = self.heading_in(anchor);
        self.optional.iter().any(|it| Some(it.as_str()) == heading)
    }

    fn heading_in<'a>(&self, anchor: &'a str) -> Option<&'a str> {
        anchor.strip_prefix(self.page.as_str())?.strip_prefix('#')
    }

    pub(super) fn index(&self) -> usize {
        usize::from(self.number) - 1
    }
}

/// How closely a question matches a topic. A closer match is greater.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum TopicMatch {
    None,
    /// It counts for a unit that teaches the topic.
    Unit,
    /// It is about one of the topic's sections.
    Section,
}

impl TopicMatch {
    /// `headings` are the anchors of the topic's sections in the question's lesson.
    pub(crate) fn of(question: &Question, headings: &[String]) -> Self {
        let Some((page, own)) = question.anchor.split_once('#') else {
            return Self::None;
        };
        if headings.iter().any(|it| it == own) {
            return Self::Section;
        }
        let id = question.id.to_string();
        let is_match = |unit: &Unit| {
            let mut anchors = headings.iter().map(|it| format!("{page}#{it}"));
            anchors.any(|it| unit.plays(&it) || unit.omits(&it))
                && unit.questions.iter().any(|it| it == short_id(&id))
        };
        match units().iter().any(is_match) {
            true => Self::Unit,
            false => Self::None,
        }
    }
}

#[derive(Deserialize)]
struct PathFile {
    units: Vec<Unit>,
}

static UNITS: LazyLock<Vec<Unit>> = LazyLock::new(|| {
    let text = kvorum_data_files::text("quizzes/path.toml");
    let file: PathFile = toml::from_str(text).expect("path.toml must be valid");
    let numbered = (1..).zip(file.units);
    Vec::from_iter(numbered.map(|(number, unit)| Unit { number, ..unit }))
});

/// Returns every unit, in the order of the path.
#[must_use]
pub fn units() -> &'static [Unit] {
    &UNITS
}

/// Returns the unit with this ID.
#[must_use]
pub fn find_unit(id: &str) -> Option<&'static Unit> {
    units().iter().find(|unit| unit.id == id)
}

/// Returns the unit that plays a main challenge.
#[must_use]
pub fn unit_of_challenge(id: &str) -> Option<&'static Unit> {
    let mut units = units().iter();
    units.find(|unit| unit.challenges().any(|it| it == id))
}

/// Returns the question with this UUID, or with these first eight digits of it.
#[must_use]
pub fn find_question<'b>(bank: &'b Bank, id: &str) -> Option<&'b Question> {
    if id.len() != SHORT_ID_DIGITS {
        return bank.question(id.parse().ok()?);
    }
    let start = u32::from_str_radix(id, 16).ok()?;
    let mut questions = bank.questions().iter();
    questions.find(|question| question.id.as_fields().0 == start)
}

/// Returns the ID that the path uses for the question with this UUID.
pub(super) fn short_id(id: &str) -> &str {
    id.get(..SHORT_ID_DIGITS).unwrap_or(id)
}
