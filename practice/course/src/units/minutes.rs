//! Estimates how long a unit takes. The rates are assumptions, and haven't been measured with learners.

use std::collections::BTreeSet;

use super::PathError;
use super::parse::{Step, Unit};
use super::steps::summary_of;
use crate::directive::split_directive;

const UNIT_MINUTES_MAX: usize = 15;
const WORDS_PER_MINUTE: usize = 130;
const PICTURE_SECONDS: usize = 15;
const DIAL_SECONDS: usize = 45;
const LAB_SECONDS: usize = 90;
/// A lab without a prediction is only watched.
const WATCHED_LAB_SECONDS: usize = 30;
/// The worked interview's board is the picture of the previous step, with a few more shapes.
const BOARD_SECONDS: usize = 5;
const NEW_CARD_SECONDS: usize = 90;
const REPEATED_CARD_SECONDS: usize = 60;
const CHALLENGE_SECONDS: usize = 180;
const QUESTION_SECONDS: usize = 60;

/// Returns the unit's length to the nearest minute, and rejects a unit that is too long for one sitting. `asked` has
/// the names of the earlier units' cards, and gains this unit's.
pub(super) fn unit_minutes(
    unit: &Unit<'_>,
    asked: &mut BTreeSet<String>,
) -> Result<usize, PathError> {
    let steps = unit.steps.iter().map(|step| match step {
        Step::Challenge { .. } => CHALLENGE_SECONDS,
        Step::Section(section) => reading_seconds(&section.text),
        Step::Question(_) => QUESTION_SECONDS,
        Step::Puzzle(_) => LAB_SECONDS,
        Step::Summary => reading_seconds(summary_of(&unit.lesson.text)),
        Step::Card { .. } => 0,
    });
    let cards = unit.required_cards().into_iter();
    let cards = cards.map(|name| match asked.insert(name.to_owned()) {
        true => NEW_CARD_SECONDS,
        false => REPEATED_CARD_SECONDS,
    });
    let minutes = (steps.chain(cards).sum::<usize>() + QUESTION_SECONDS + 30) / 60;
    if minutes > UNIT_MINUTES_MAX {
        let message = format!(
            "unit '{}' takes {minutes} minutes, and the limit is {UNIT_MINUTES_MAX}; split it, or make a step optional",
            unit.id
        );
        return Err(unit.lesson.error(unit.line, message));
    }
    Ok(minutes)
}

fn reading_seconds(markdown: &str) -> usize {
    let (mut words, mut seconds) = (0, 0);
    for line in markdown.lines() {
        match split_directive(line) {
            Some(("lab", rest)) if !rest.contains(" ask=") => seconds += WATCHED_LAB_SECONDS,
            Some(("diagram", rest)) if rest.contains(" stage=") => seconds += BOARD_SECONDS,
            Some(("lab", _)) => seconds += LAB_SECONDS,
            Some(("dial", _)) => seconds += DIAL_SECONDS,
            Some(("diagram" | "ring" | "toy" | "curve", _)) => seconds += PICTURE_SECONDS,
            Some(_) => {}
            None => {
                let is_word = |word: &&str| word.contains(char::is_alphanumeric);
                words += line.split_whitespace().filter(is_word).count();
            }
        }
    }
    seconds + words * 60 / WORDS_PER_MINUTE
}
