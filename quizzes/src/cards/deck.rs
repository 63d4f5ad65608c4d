//! The deck of cards and the boards that they fill. This crate can't read the lessons, so it reads `quizzes/cards.toml`,
//! which is generated from the worked interview and from `quizzes/prompts.toml`.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use serde::{Deserialize, Serialize};
use uuid::Uuid;

use crate::bank::revision::hash_text;

/// One of the worked interview's two designs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Branch {
    /// The leaderless design, which the units build.
    #[default]
    Dynamo,
    /// The leader-based design.
    Raft,
}

impl Branch {
    /// Both branches, in the order of the path.
    pub const ALL: [Self; 2] = [Self::Dynamo, Self::Raft];

    /// Returns its name in files and addresses.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Dynamo => "dynamo",
            Self::Raft => "raft",
        }
    }

    /// Returns its name in a sentence.
    #[must_use]
    pub fn title(self) -> &'static str {
        match self {
            Self::Dynamo => "Dynamo",
            Self::Raft => "Raft",
        }
    }

    /// Returns the branch with this [`name`](Self::name).
    #[must_use]
    pub fn from_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|it| it.name() == name)
    }
}

/// An interviewer's question, with the points that a strong answer makes. Its texts are plain text.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Card {
    /// Its permanent ID, which saved answers refer to.
    pub id: Uuid,
    /// Its name in directives and addresses.
    pub name: String,
    /// A hash that changes whenever the question or a point is edited.
    pub revision: String,
    /// The lesson number, starting at 1. For a card of the path, it is its unit's.
    pub lesson: u8,
    /// The number of the unit that first asks it, if it is on the path.
    pub unit: Option<u8>,
    /// The only board that it can be shown on.
    pub branch: Option<Branch>,
    /// The question.
    pub ask: String,
    /// The whole answer, which may say more than the points.
    pub strong: String,
    /// An example of a weak answer, which a custom bank may give.
    pub weak: Option<String>,
    /// The section of its lesson that covers its topic.
    pub anchor: String,
    /// The three to five points.
    pub points: Vec<CardPoint>,
}

/// Something that a strong answer says.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CardPoint {
    /// Its permanent name within its card, which saved answers refer to.
    pub id: String,
    /// The point, as a candidate would say it.
    pub text: String,
    /// The section that teaches it.
    pub anchor: String,
    /// The names of the marks that it draws on the board.
    pub marks: Vec<String>,
}

/// A card as a file has it, without the fields that follow from the others.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
#[expect(missing_docs, reason = "`Card` describes each field")]
pub struct WrittenCard {
    pub id: Uuid,
    /// By default, the first eight digits of the ID.
    pub name: Option<String>,
    pub lesson: u8,
    pub unit: Option<u8>,
    pub branch: Option<Branch>,
    pub ask: String,
    /// By default, the joined points.
    pub strong: Option<String>,
    pub weak: Option<String>,
    pub anchor: String,
    pub points: Vec<WrittenPoint>,
}

/// A point as a file has it.
#[derive(Clone, Debug, Deserialize)]
#[serde(
    untagged,
    deny_unknown_fields,
    expecting = "expected a point's text, or a table with its id and text, and optionally its anchor and marks"
)]
pub enum WrittenPoint {
    /// A point that has its position as its ID, and its card's anchor.
    Text(String),
    /// A point with a name.
    #[expect(missing_docs, reason = "`CardPoint` describes each field")]
    Table {
        id: String,
        text: String,
        /// By default, its card's anchor.
        anchor: Option<String>,
        #[serde(default)]
        marks: Vec<String>,
    },
}

/// The finished board of one branch, as text.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Board {
    /// The design that it shows.
    pub branch: Branch,
    /// Its marks, in the order of its lines.
    pub marks: Vec<BoardMark>,
    /// Its lines. One that has no mark, and that no mark needs, is always shown.
    pub lines: Vec<BoardLine>,
}

/// A part of the board that one point draws.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BoardMark {
    /// The name by which its point refers to it.
    pub name: String,
    /// What a learner calls it, such as "Merkle trees".
    pub label: String,
}

/// A line of a board's text or drawing.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BoardLine {
    /// The line, without its marks.
    pub text: String,
    /// The mark that it belongs to.
    pub mark: Option<String>,
    /// The marks that make no sense without it. It is shown with any of them, in gray if it belongs to another mark.
    #[serde(default)]
    pub needed_by: Vec<String>,
}

impl From<WrittenCard> for Card {
    fn from(card: WrittenCard) -> Self {
        let points = (1..).zip(card.points).map(|(number, point): (usize, _)| {
            let (id, text, anchor, marks) = match point {
                WrittenPoint::Text(text) => (number.to_string(), text, None, Vec::new()),
                WrittenPoint::Table {
                    id,
                    text,
                    anchor,
                    marks,
                } => (id, text, anchor, marks),
            };
            CardPoint {
                id,
                text,
                anchor: anchor.unwrap_or_else(|| card.anchor.clone()),
                marks,
            }
        });
        let points = Vec::from_iter(points);
        let texts = Vec::from_iter(points.iter().map(|it| it.text.as_str()));
        Self {
            id: card.id,
            name: (card.name).unwrap_or_else(|| format!("{:08x}", card.id.as_fields().0)),
            revision: hash_text(&format!("{}\n{}", card.ask, texts.join("\n"))),
            lesson: card.lesson,
            unit: card.unit,
            branch: card.branch,
            ask: card.ask,
            strong: card.strong.unwrap_or_else(|| texts.join(" ")),
            weak: card.weak,
            anchor: card.anchor,
            points,
        }
    }
}

impl Card {
    /// Returns whether it is part of the whole answer of either branch.
    #[must_use]
    pub fn is_core(&self) -> bool {
        DECK.core.values().any(|names| names.contains(&self.name))
    }
}

#[derive(Deserialize)]
struct Deck<C> {
    /// The names of each branch's core cards, in the interview's order.
    core: BTreeMap<Branch, Vec<String>>,
    cards: Vec<C>,
    boards: Vec<Board>,
}

static DECK: LazyLock<Deck<Card>> = LazyLock::new(|| {
    let text = kvorum_data_files::text("quizzes/cards.toml");
    let written: Deck<WrittenCard> = toml::from_str(text).expect("cards.toml must be valid");
    Deck {
        core: written.core,
        cards: written.cards.into_iter().map(Card::from).collect(),
        boards: written.boards,
    }
});

/// Returns every built-in card: first those of the path, in its order, and then the others by lesson.
#[must_use]
pub fn cards() -> &'static [Card] {
    &DECK.cards
}

/// Returns the card with this UUID or name.
#[must_use]
pub fn find_card(id: &str) -> Option<&'static Card> {
    let uuid = id.parse().ok();
    let mut cards = cards().iter();
    cards.find(|card| Some(card.id) == uuid || card.name == id)
}

/// Returns the cards of a branch's whole answer, in the interview's order.
#[must_use]
pub fn core_cards(branch: Branch) -> Vec<&'static Card> {
    let names = DECK.core[&branch].iter();
    names.filter_map(|name| find_card(name)).collect()
}

/// Returns a branch's finished board.
///
/// # Panics
/// Panics if the generated file lacks it, which the tests rule out.
#[must_use]
pub fn board(branch: Branch) -> &'static Board {
    let found = DECK.boards.iter().find(|it| it.branch == branch);
    found.expect("cards.toml must have both boards")
}
