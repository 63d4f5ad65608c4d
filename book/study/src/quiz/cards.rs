//! The calls of the cards. Neither words nor recordings leave the page, so only the ticked points arrive here.

mod board;

use std::collections::BTreeSet;

use kvorum_labs::Declined;
use kvorum_quiz::Circumstances;
use kvorum_quiz::cards::{self, ANSWER_SECONDS, Branch, Card, CardPoint, find_card};
use kvorum_quiz::path::{PathProgress, find_unit};
use serde::{Deserialize, Serialize};

pub(super) use self::board::LearnerBoard;
use self::board::{BoardMarks, CardBoard};
use super::links::{SectionLinked, section_href, with_section_link};
use super::path::load_progress;
use super::{ELAPSED_MS_MAX, StudyContext, store_error, validate_lesson};
use crate::unknown;

/// The number of cards in a round, unless the request gives a `count`.
const CARDS_USUAL: usize = 3;

/// Which cards to play.
#[derive(Deserialize)]
#[serde(tag = "mode", rename_all = "snake_case")]
pub(super) enum CardsRequest {
    /// Those that are due, and then others.
    Due {
        lesson: Option<u64>,
        count: Option<usize>,
    },
    /// The card with this UUID or name, as a step of the unit with this ID if there is one. Without a unit, commas can
    /// separate up to three cards.
    One { card: String, unit: Option<String> },
    /// "Your interview so far".
    Interview,
}

#[derive(Deserialize)]
pub(super) struct SpokenRequest {
    id: String,
    /// The numbers of the points that the learner made, starting at 1.
    said: BTreeSet<usize>,
    #[serde(default)]
    elapsed_ms: u64,
}

#[derive(Deserialize)]
pub(super) struct SkipCardRequest {
    id: String,
}

/// The reply to a call that only saves a mark.
#[derive(Serialize)]
pub(super) struct MarkSaved {
    pub is_saved: bool,
}

#[derive(Serialize)]
pub(super) struct SpeakingRound {
    /// The length of a good answer.
    seconds: u32,
    cards: Vec<AskedCard>,
    /// The design that the learner rehearses.
    branch: Branch,
    /// Whether this round can be played with the other design.
    can_switch: bool,
}

#[derive(Serialize)]
struct AskedCard {
    id: String,
    lesson: u8,
    ask: &'static str,
    /// The whole answer.
    strong: &'static str,
    /// The section that has the whole answer, or its topic.
    href: String,
    points: Vec<SectionLinked<AskedPoint>>,
    /// The board to show.
    branch: Branch,
    /// The marks that the board has before the answer.
    board: BoardMarks,
    /// Whether this would be the day's first answer, which alone counts.
    is_counted: bool,
    /// Why a round of due cards has it.
    reason: Option<String>,
}

#[derive(Serialize)]
struct AskedPoint {
    text: &'static str,
    marks: &'static [String],
}

#[derive(Serialize)]
pub(super) struct SpokenScore {
    /// Whether it was the day's first answer.
    is_counted: bool,
    /// The number of days from the counted answer until the card is due.
    due_days: u32,
}

impl AskedCard {
    fn new(card: &'static Card, board: CardBoard, progress: &PathProgress) -> Self {
        let describe = |point: &'static CardPoint| {
            let (text, marks) = (point.text.as_str(), point.marks.as_slice());
            with_section_link(AskedPoint { text, marks }, &point.anchor)
        };
        Self {
            id: card.id.to_string(),
            lesson: card.lesson,
            ask: &card.ask,
            strong: &card.strong,
            href: section_href(&card.anchor),
            points: card.points.iter().map(describe).collect(),
            branch: board.branch,
            board: board.marks,
            is_counted: !progress.card_state(card).is_answered_today,
            reason: None,
        }
    }
}

fn require_card(id: &str) -> Result<&'static Card, Declined> {
    find_card(id).ok_or_else(|| {
        unknown(format!(
            "there is no card {id:.60}; open it from its lesson"
        ))
    })
}

pub(super) fn choose_round(
    context: &StudyContext<'_>,
    request: &CardsRequest,
) -> Result<SpeakingRound, Declined> {
    let progress = &load_progress(context)?;
    let branch = cards::chosen_branch(context.store).map_err(store_error)?;
    let alone = |card| AskedCard::new(card, CardBoard::on_path(card, branch, progress), progress);
    let cards = match request {
        CardsRequest::Due { lesson, count } => {
            let (lesson, count) = (validate_lesson(*lesson)?, count.unwrap_or(CARDS_USUAL));
            let picks =
                cards::choose_cards(context.store, context.bank, lesson, count, context.now_ms);
            let picks = picks.map_err(store_error)?.into_iter();
            Vec::from_iter(picks.map(|pick| AskedCard {
                reason: Some(pick.reason),
                ..alone(pick.card)
            }))
        }
        CardsRequest::One { card, unit: None } => {
            let named = card.split(',').take(CARDS_USUAL).map(require_card);
            named
                .map(|card| card.map(alone))
                .collect::<Result<_, _>>()?
        }
        CardsRequest::One {
            card,
            unit: Some(id),
        } => {
            let outdated = || unknown(format!("there is no unit {id:.60}; reload the page"));
            let (card, unit) = (require_card(card)?, find_unit(id).ok_or_else(outdated)?);
            vec![AskedCard::new(
                card,
                CardBoard::in_unit(card, unit, progress),
                progress,
            )]
        }
        CardsRequest::Interview => {
            let core = progress.run_through(branch).cards.into_iter();
            Vec::from_iter(
                core.map(|card| AskedCard::new(card, CardBoard::empty(branch), progress)),
            )
        }
    };
    Ok(SpeakingRound {
        seconds: ANSWER_SECONDS,
        cards,
        branch,
        can_switch: matches!(request, CardsRequest::Interview) && progress.can_switch_branch(),
    })
}

pub(super) fn save_ticks(
    context: &StudyContext<'_>,
    request: &SpokenRequest,
) -> Result<SpokenScore, Declined> {
    let circumstances = Circumstances {
        at_ms: context.now_ms,
        elapsed_ms: request.elapsed_ms.min(ELAPSED_MS_MAX),
        ..Circumstances::default()
    };
    let card = require_card(&request.id)?;
    let saved = cards::save_answer(context.store, card, &request.said, &circumstances)?;
    Ok(SpokenScore {
        is_counted: saved.is_counted,
        due_days: saved.due_days,
    })
}

pub(super) fn skip_card(
    context: &StudyContext<'_>,
    request: &SkipCardRequest,
) -> Result<MarkSaved, Declined> {
    let card = require_card(&request.id)?;
    cards::skip_card(context.store, card, context.now_ms).map_err(store_error)?;
    Ok(MarkSaved { is_saved: true })
}

pub(super) fn finish_run_through(context: &StudyContext<'_>) -> Result<MarkSaved, Declined> {
    cards::finish_run_through(context.store, context.now_ms).map_err(store_error)?;
    Ok(MarkSaved { is_saved: true })
}
