//! Adapts a learner's Merkle tree comparison, which finds the positions at which two rows of hashes differ.

use super::call::PartCaller;
use super::value::PartValue;
use crate::node::{DiffRows, PlaceByPlace, TreeRow};

#[derive(Debug)]
pub(super) struct Difference(pub(super) PartCaller);

impl DiffRows for Difference {
    fn differing(&mut self, mine: &TreeRow, theirs: &TreeRow) -> Vec<usize> {
        let row =
            |row: &TreeRow| PartValue::List(row.iter().copied().map(PartValue::Bits).collect());
        let count = mine.len();
        let wanted = format!(
            "indexes from 0 to {} in ascending order, like [3, 17]",
            count - 1
        );
        let found =
            self.0
                .call_and_convert("differing", &[row(mine), row(theirs)], &wanted, |answer| {
                    let place = |place: &PartValue| usize::try_from(place.as_u64()?).ok();
                    let places = answer.map_items(place)?;
                    let fits = places.is_sorted_by(|one, next| one < next)
                        && places.last().is_none_or(|last| *last < count);
                    fits.then_some(places)
                });
        found.unwrap_or_else(|| PlaceByPlace.differing(mine, theirs))
    }
}
