//! Decides which marks a board has: on the home page, and before the learner answers a card.

use std::collections::BTreeMap;

use kvorum_labs::Declined;
use kvorum_quiz::cards::{Branch, Card, MarkState, cards, chosen_branch, core_cards};
use kvorum_quiz::path::{PathProgress, Unit, UnitStep};
use serde::Serialize;

use crate::quiz::links::section_href;
use crate::quiz::{StudyContext, store_error};

/// The marks to draw, by name.
pub(super) type BoardMarks = BTreeMap<&'static str, ShownMark>;

#[derive(Serialize)]
pub(super) struct ShownMark {
    state: MarkState,
    /// The section that teaches its point.
    href: String,
}

/// The board that the learner can fill from memory.
#[derive(Serialize)]
pub(in crate::quiz) struct LearnerBoard {
    branch: Branch,
    /// Whether they have finished the Raft answer's unit, and so can choose a branch.
    can_switch: bool,
    /// The length of "Your interview so far", which is 0 until it has a card.
    minutes: u32,
    marks: BoardMarks,
}

/// What a board shows before a card is answered.
pub(super) struct CardBoard {
    pub branch: Branch,
    pub marks: BoardMarks,
}

/// Returns the marks that these cards have on a branch's board, each as the learner last said it.
fn marks_of(
    cards: impl IntoIterator<Item = &'static Card>,
    branch: Branch,
    progress: &PathProgress,
) -> BoardMarks {
    let states = progress.mark_states(branch);
    let fits = |card: &&Card| card.branch.is_none_or(|own| own == branch);
    let mut marks = BoardMarks::new();
    for point in cards.into_iter().filter(fits).flat_map(|it| &it.points) {
        for name in &point.marks {
            if let Some(&state) = states.get(name.as_str()) {
                let href = section_href(&point.anchor);
                marks.insert(name.as_str(), ShownMark { state, href });
            }
        }
    }
    marks
}

/// Returns the names of the cards that are steps of `unit`, and come after the follow-up `card`.
fn cards_after<'a>(card: &'a Card, unit: &'a Unit) -> impl Iterator<Item = &'a str> {
    let probe = unit.probes.iter().find(|it| it.card == card.name);
    let offers_it = move |anchor: &String| probe.is_some_and(|it| it.after == *anchor);
    let from_there = unit.steps.iter().skip_while(move |step| match step {
        UnitStep::Card { id, card: name, .. } => *name != card.name && !offers_it(id),
        UnitStep::Section { id } => !offers_it(id),
        _ => true,
    });
    from_there.skip(1).filter_map(|step| match step {
        UnitStep::Card { card, .. } => Some(card.as_str()),
        _ => None,
    })
}

impl LearnerBoard {
    pub(in crate::quiz) fn load(
        context: &StudyContext<'_>,
        progress: &PathProgress,
    ) -> Result<Self, Declined> {
        let branch = chosen_branch(context.store).map_err(store_error)?;
        Ok(Self {
            branch,
            can_switch: progress.can_switch_branch(),
            minutes: progress.run_through(branch).minutes,
            marks: marks_of(cards(), branch, progress),
        })
    }
}

impl CardBoard {
    /// The page fills the run-through's board from that round's own ticks.
    pub(super) fn empty(branch: Branch) -> Self {
        let marks = BoardMarks::new();
        Self { branch, marks }
    }

    /// Has the marks of the cards that the path asks before `card`. `branch` is for a card that fits either board.
    pub(super) fn on_path(card: &Card, branch: Branch, progress: &PathProgress) -> Self {
        let branch = card.branch.unwrap_or(branch);
        let earlier = cards().iter().take_while(|it| it.id != card.id);
        let earlier = earlier.filter(|it| it.lesson <= card.lesson);
        let marks = marks_of(earlier, branch, progress);
        Self { branch, marks }
    }

    /// The worked interview's units draw in the interview's order, and an opening starts from the finished answer.
    pub(super) fn in_unit(card: &Card, unit: &Unit, progress: &PathProgress) -> Self {
        let openings = Vec::from_iter(unit.steps.iter().filter_map(|step| match step {
            UnitStep::Card { is_opening, .. } => Some(*is_opening),
            _ => None,
        }));
        if openings.is_empty() {
            return Self::on_path(card, Branch::Dynamo, progress);
        }
        if openings.contains(&true) {
            let others = cards().iter().filter(|it| it.id != card.id);
            let mut marks = marks_of(others, Branch::Dynamo, progress);
            marks.values_mut().for_each(|it| it.state = MarkState::Said);
            let branch = Branch::Dynamo;
            return Self { branch, marks };
        }
        let required = unit.required_cards();
        let branch = required.iter().find_map(|it| it.branch).unwrap_or_default();
        let core = core_cards(branch);
        let place = |name: &str| core.iter().position(|it| it.name == name);
        let next = place(&card.name).or_else(|| cards_after(card, unit).find_map(place));
        let last = required.iter().filter_map(|it| place(&it.name)).max();
        let count = next.or(last.map(|at| at + 1)).unwrap_or(0);
        let marks = marks_of(core.into_iter().take(count), branch, progress);
        Self { branch, marks }
    }
}
