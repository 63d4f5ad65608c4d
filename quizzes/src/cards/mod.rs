//! The deck of cards. A card is an interviewer's question. The learner answers it first, and then ticks the points that
//! they made.
//!
//! Only the answers are stored. [`PathProgress`](crate::path::PathProgress) replays them to tell what the learner can
//! say, and what is due.

mod answer;
mod choose;
mod deck;
mod run_through;
mod state;

pub(crate) use answer::uses_cards;
pub use answer::{ANSWER_SECONDS, SavedAnswer, SpokenMark, save_answer, save_rating, skip_card};
pub use choose::{CardPick, choose_cards};
pub use deck::*;
pub(crate) use run_through::ends_run_through;
pub use run_through::{RunThrough, finish_run_through};
pub(crate) use state::{CardAnswer, CardAnswers};
pub use state::{CardState, MarkState};

pub use crate::plan_options::{choose_branch, chosen_branch};
#[cfg(feature = "record")]
pub use crate::runner::{
    CardEnd, CardRound, ask_unit_card, parse_point_numbers, render_strong_answer, run_speaking,
    speaking_sheet,
};
