//! Chooses the cards of a speaking session.

use std::collections::BTreeMap;

use super::state::DueCause;
use super::{Card, cards, chosen_branch, core_cards};
use crate::bank::Bank;
use crate::path::PathProgress;
use crate::plan::{days_between, is_upcoming};
use crate::plan_options::lesson_filter;
use crate::store::{AttemptKind, RecordError, StudyStore};
use crate::syllabus::TaughtSections;

/// A chosen card, with the reason for the choice.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CardPick {
    /// The card to ask.
    pub card: &'static Card,
    /// A short explanation of why it is asked now.
    pub reason: String,
}

/// Chooses up to `count` cards to answer at `now_ms`: those that are due, then new ones, and then the fresh ones. The
/// new ones are about what the learner has met, if that is enough for the session. On the day of the interview, the due
/// cards start with the core cards, and then the path's others.
///
/// # Errors
/// Returns [`RecordError`] if the store can't be read.
pub fn choose_cards(
    store: &dyn StudyStore,
    bank: &Bank,
    lesson: Option<u8>,
    count: usize,
    now_ms: i64,
) -> Result<Vec<CardPick>, RecordError> {
    let attempts = store.counted_attempts()?;
    let progress = PathProgress::from_attempts(&attempts, bank, now_ms);
    let taught = TaughtSections::from_attempts(&attempts, &store.learner()?, bank);
    let is_covered = lesson_filter(store, lesson)?;
    let recall = |card: &Card| Some(progress.cards.latest(card)?.state.memory.recall(now_ms));

    let mut due = progress.due_cards();
    due.retain(|card| lesson.is_none_or(|lesson| card.lesson == lesson));
    let interview_ms = store.plan()?.map(|plan| plan.interview_ms);
    if interview_ms
        .is_some_and(|at_ms| is_upcoming(at_ms, now_ms) && days_between(now_ms, at_ms) == 0)
    {
        let core = core_cards(chosen_branch(store)?);
        due.sort_by_key(|card| (!core.contains(card), card.unit.is_none()));
    }
    let others = cards().iter();
    let others = others.filter(|it| is_covered(it.lesson) && progress.due_cause(it).is_none());
    let (mut fresh, mut new): (Vec<_>, Vec<_>) = others.partition(|it| recall(it).is_some());
    fresh.sort_by(|one, other| {
        (recall(one).unwrap_or(0.0)).total_cmp(&recall(other).unwrap_or(0.0))
    });
    // A card of the path is due as soon as its unit is done.
    let is_met = |card: &&Card| card.unit.is_none() && taught.covers(&card.anchor);
    if due.len() + fresh.len() + new.iter().copied().filter(is_met).count() >= count {
        new.retain(is_met);
    }

    let mut begun = BTreeMap::new();
    for kind in [AttemptKind::Quiz, AttemptKind::Exercise] {
        begun.extend(store.lesson_counts(kind)?.iter().map(|it| (it.lesson, 0)));
    }
    for card in cards().iter().filter(|it| recall(it).is_some()) {
        *begun.entry(card.lesson).or_default() += 1;
    }
    let chosen = due
        .into_iter()
        .chain(interleave_by_lesson(new, begun))
        .chain(fresh);
    let picks = chosen.take(count).map(|card| CardPick {
        card,
        reason: match (progress.due_cause(card), recall(card)) {
            (Some(DueCause::Skipped), _) => "you skipped it".to_owned(),
            (_, None) => "new".to_owned(),
            _ if !progress.card_state(card).can_say => "you missed a point last time".to_owned(),
            (_, Some(recall)) => {
                format!("your estimated recall is {:.0}%", (100.0 * recall).floor())
            }
        },
    });
    Ok(picks.collect())
}

/// Orders new cards round-robin across the lessons in `begun`, starting with the lessons that have the fewest answered
/// cards. The other lessons follow in course order.
fn interleave_by_lesson(cards: Vec<&Card>, mut begun: BTreeMap<u8, usize>) -> Vec<&Card> {
    let mut turns = Vec::new();
    for card in cards {
        let met = begun.get_mut(&card.lesson);
        let turn = met.map_or(usize::MAX, |met| {
            *met += 1;
            *met
        });
        turns.push((turn, card.lesson, card));
    }
    turns.sort_by_key(|(turn, lesson, _)| (*turn, *lesson));
    turns.into_iter().map(|(_, _, card)| card).collect()
}
