//! Reads a bank's `prompts.toml`, which has the cards that aren't in the worked interview.

use std::collections::BTreeSet;
use std::path::Path;

use super::entry::{BankEntry, parse_entries};
use super::{BankError, BankFile};
use crate::cards::{Card, WrittenCard};

/// The allowed number of points. Fewer don't make a full answer, and more don't fit in one minute.
const POINTS: std::ops::RangeInclusive<usize> = 3..=5;

impl Card {
    /// Parses a file of prompts.
    ///
    /// # Errors
    /// Returns a [`BankError`] for the first error in the file.
    pub fn load(file: &BankFile<'_>) -> Result<Vec<Self>, BankError> {
        let mut ids = BTreeSet::new();
        let mut cards = Vec::new();
        for BankEntry { place, fields, .. } in parse_entries::<WrittenCard>(file, "prompt")? {
            let card = Self::from(fields);
            place.check_id_and_lesson(card.id, card.lesson, &mut ids)?;
            let texts = [("ask", &card.ask), ("anchor", &card.anchor)].into_iter();
            let weak = card.weak.iter().map(|text| ("weak", text));
            let points = card.points.iter().map(|point| ("points", &point.text));
            place.require_nonblank(texts.chain(weak).chain(points))?;
            card.check_points()
                .map_err(|it| place.error("points", it))?;
            if card.unit.is_some() {
                return Err(place.error("unit", "remove it, because a unit names its own card"));
            }
            cards.push(card);
        }
        Ok(cards)
    }

    /// Loads the prompts from `prompts.toml` in a bank's folder. Returns an empty list if the file doesn't exist.
    ///
    /// # Errors
    /// Returns a [`BankError`] for the first error in the file.
    #[cfg(feature = "record")]
    pub fn from_folder(path: &Path) -> Result<Vec<Self>, BankError> {
        super::folder::read_prompts(path)
    }

    /// Checks the number of its points, and that each has its own ID.
    ///
    /// # Errors
    /// Returns a message that says which rule it breaks.
    pub fn check_points(&self) -> Result<(), &'static str> {
        let ids = BTreeSet::from_iter(self.points.iter().map(|it| &it.id));
        match self.points.len() {
            count if !POINTS.contains(&count) => Err("expected 3 to 5 points"),
            count if ids.len() < count => Err("two points have the same id; rename one"),
            _ => Ok(()),
        }
    }
}
