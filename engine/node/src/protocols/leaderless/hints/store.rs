//! The hint policy: which hints a node stores, for how long, and in which order it replays them.

use core::fmt;
use core::time::Duration;

use crate::NodeId;
use crate::base::time::Wall;
use crate::causal::Cell;
use crate::replica::Hint;

/// A policy that decides which hints a node stores and replays. The node keeps the hints on its disk and enforces its
/// count and size limits regardless of the policy. A fallback node also replays the hints that the policy would see as
/// expired, because they have counted toward W.
pub trait HintStore: fmt::Debug + Send {
    /// Returns whether to store a hint for a write (a key and its cell) that `target` missed. A stored hint gets the
    /// time `now`. `oldest` is when the oldest pending hint for `target` was stored, if the node has learned that since
    /// it last started. With `hintfrom=outage`, the node has already applied the window, and `oldest` is `None`.
    fn add(
        &mut self,
        target: NodeId,
        write: (&[u8], &Cell),
        oldest: Option<Wall>,
        now: Wall,
    ) -> bool;

    /// Selects the hints to send to `target`, which appears to be reachable again. `waiting` is the next batch of its
    /// hints, oldest first. Returns indexes into `waiting`, in the order in which to send the hints. Hints that are
    /// left out are deleted.
    fn replay(&mut self, target: NodeId, waiting: &[Hint], now: Wall) -> Vec<usize>;

    /// Notifies the policy that the hints with these sequence numbers are no longer pending, because `target` has made
    /// them durable or no longer replicates their keys.
    fn delivered(&mut self, target: NodeId, numbers: &[u64]);
}

/// The built-in hint policy, with a maximum hint age. Once a target's oldest hint is older than this window, no new
/// hints are stored for that target. Hints older than the window are dropped, and the rest are replayed oldest first.
#[derive(Clone, Copy, Debug)]
pub struct HintWindow(pub Duration);

impl HintWindow {
    pub(super) fn has_elapsed(self, at: Wall, now: Wall) -> bool {
        u128::from(now.0.saturating_sub(at.0)) > self.0.as_millis()
    }
}

impl HintStore for HintWindow {
    fn add(&mut self, _: NodeId, _: (&[u8], &Cell), oldest: Option<Wall>, now: Wall) -> bool {
        oldest.is_none_or(|oldest| !self.has_elapsed(oldest, now))
    }

    fn replay(&mut self, _target: NodeId, waiting: &[Hint], now: Wall) -> Vec<usize> {
        let is_young = |place: &usize| !self.has_elapsed(waiting[*place].at, now);
        (0..waiting.len()).filter(is_young).collect()
    }

    fn delivered(&mut self, _target: NodeId, _numbers: &[u64]) {}
}
