//! A pluggable policy that decides which versions of a key are concurrent siblings and which are superseded.
//!
//! ```text
//!   Cell::write --> update --.
//!                             > Standing --> the versions that the cell keeps, and the writes it has seen
//!   Cell::merge --> sync   --'
//! ```

use core::fmt;
use std::sync::Arc;

use super::cell::{Cell, Merged, add_version, record_dot};
use super::dot::Dot;
use super::live::{Live, Version};
use super::resolve::{KeepSiblings, Resolve};
use super::vector::VersionVector;

/// A pluggable component that distinguishes concurrent versions (siblings) from superseded ones. By default a [`Cell`]
/// uses dotted version vectors for this, and [`KeepSiblings`] implements the trait the same way.
pub trait Causality: fmt::Debug + Send + Sync {
    /// Returns the live versions and seen writes of `cell` after a new write. `dot` is the write's ID (the next one for
    /// its actor), and `context` is the set of writes that the client had seen.
    fn update(&self, cell: &Cell, dot: Dot, context: &VersionVector) -> Standing;

    /// Returns the live versions and seen writes of `cell` after merging `other` into it.
    fn sync(&self, cell: &Cell, other: &Cell) -> Standing;
}

/// The causal state of a cell after a write or a merge: the writes it has seen and the versions it keeps.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Standing {
    /// The writes that the cell has seen. A client that reads the cell sends this back with its next write.
    pub seen: VersionVector,
    /// The dots (write IDs) of the versions to keep. A dot is ignored if the cell has no version for it.
    pub live: Vec<Dot>,
}

impl Standing {
    fn from_cell(cell: &Cell) -> Self {
        Self {
            seen: cell.seen.clone(),
            live: cell.live.dots().collect(),
        }
    }
}

impl Causality for KeepSiblings {
    fn update(&self, cell: &Cell, dot: Dot, context: &VersionVector) -> Standing {
        let mut after = cell.clone();
        record_dot(&mut after.seen, dot, context, self);
        add_version(&mut after.live, dot, Version::default(), context, self);
        Standing::from_cell(&after)
    }

    fn sync(&self, cell: &Cell, other: &Cell) -> Standing {
        let mut after = cell.clone();
        after.merge(other, self);
        Standing::from_cell(&after)
    }
}

/// A conflict resolution policy that keeps every version that the wrapped `Causality` reports as live.
#[derive(Clone, Debug)]
pub struct KeepStanding(pub Arc<dyn Causality>);

impl Resolve for KeepStanding {
    fn resolve(&self, _live: &mut Live) {}

    fn keeps_siblings(&self) -> bool {
        true
    }

    fn causality(&self) -> Option<&dyn Causality> {
        Some(&*self.0)
    }
}

impl Cell {
    /// Adds a version, letting the custom causality policy `own` decide which versions remain.
    pub(super) fn update_with_policy(
        &mut self,
        own: &dyn Causality,
        (dot, version): (Dot, Version),
        context: &VersionVector,
    ) {
        let standing = own.update(self, dot, context);
        // Mark the dot as seen even if the policy drops the version, so that the dot is never reused.
        self.seen.see(dot);
        self.apply_causal_state(standing, [(dot, version)].into_iter());
    }

    /// Merges `other` into this cell, letting the custom causality policy `own` decide which versions remain.
    pub(super) fn merge_with_policy(&mut self, own: &dyn Causality, other: &Self) -> Merged {
        let (before, standing) = (self.clone(), own.sync(self, other));
        self.tokens.merge(&other.tokens);
        self.live.retain_mut(|dot, version| {
            if let Some(theirs) = other.live.get(dot) {
                version.drop_value_if_dropped_in(theirs);
            }
            true
        });
        let theirs = other.live.iter();
        let theirs = theirs.filter(|(dot, _)| !before.live.contains(*dot));
        self.apply_causal_state(
            standing,
            theirs.map(|(dot, version)| (dot, version.clone())),
        );
        match *self == before {
            true => Merged::Nothing,
            false => Merged::News,
        }
    }

    /// Adds the versions in `more`, then keeps only the versions listed in `standing.live`.
    ///
    /// A custom policy may omit writes from `standing.seen`, so every dot that the cell still refers to is marked as
    /// seen here. Otherwise the cell would fail to decode.
    fn apply_causal_state(
        &mut self,
        standing: Standing,
        more: impl Iterator<Item = (Dot, Version)>,
    ) {
        self.live.add_and_resolve(more, &KeepSiblings);
        self.live.retain(|dot, _| standing.live.contains(&dot));
        self.seen.join(&standing.seen);
        let tokens = self.tokens.records().iter().map(|known| known.dot);
        for dot in self.live.dots().chain(tokens) {
            self.seen.see(dot);
        }
    }
}
