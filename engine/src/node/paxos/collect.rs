//! Forgetting registers that were deleted.
//!
//! ```text
//!   collector               the owners, all of them
//!     |  Prepare(b) ---------> |   as for any change
//!     | <-- Promised --------- |   the newest state is a tombstone, and old enough
//!     |  Accept(b, it) ------> |
//!     | <-- Accepted --------- |   by every one: none holds anything older any more
//!     |  Erase(b) -----------> |   erased where nothing has come between, and the floor raised
//! ```
//!
//! CASPaxos (Rystsov 2018, section on deletion) forgets in two steps for the same reason: an owner that missed the
//! tombstone would bring the old value back. There each proposer is then visited, so that nothing which it has sent
//! before takes effect after; here each owner keeps one [`Floor`] for all that it has forgotten: below it nothing is
//! accepted, and versions go on from there.

use bytes::Bytes;

use super::ballot::Ballot;
use super::state::RegisterState;
use super::{PaxosMessage, RegisterProposer};
use crate::base::codec::{Reader, put_varint};
use crate::base::limits::{IDEMPOTENCY_WINDOW_MS, REGISTER_OPS_REMEMBERED};
use crate::base::time::Wall;
use crate::node::context::NodeContext;
use crate::{NodeId, Result};

/// What an owner remembers of the registers that it has forgotten: the greatest of what it knew of each.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Floor {
    /// Nothing below this is accepted for a register of which nothing is known.
    pub ballot: Ballot,
    /// Such a register's versions begin behind this.
    pub version: u64,
}

impl Floor {
    /// Takes in what another knows.
    pub fn raise(&mut self, other: Self) {
        self.ballot = self.ballot.max(other.ballot);
        self.version = self.version.max(other.version);
    }

    /// The floor that a register leaves: further up than a change that may still be under way can bridge.
    #[must_use]
    pub fn under(promised: Ballot, state: &RegisterState) -> Self {
        Self {
            ballot: promised,
            version: state.version.saturating_add(REGISTER_OPS_REMEMBERED as u64),
        }
    }

    /// Puts its bytes behind those in `out`.
    pub fn encode(self, out: &mut Vec<u8>) {
        self.ballot.encode(out);
        put_varint(out, self.version);
    }

    /// The floor behind its bytes.
    ///
    /// # Errors
    /// [`Error::Corruption`](crate::Error::Corruption) when they make no sense.
    pub fn decode(bytes: &[u8]) -> Result<Self> {
        let mut reader = Reader::new(bytes);
        let floor = Self {
            ballot: Ballot::decode(&mut reader)?,
            version: reader.varint()?,
        };
        reader.end()?;
        Ok(floor)
    }
}

impl RegisterState {
    /// Since when it has no value; none while it has one. A state that was never written has none to forget.
    #[must_use]
    pub fn dead_since(&self, now: Wall) -> Option<Wall> {
        let since = self.deadline.filter(|deadline| *deadline <= now)?;
        // A change that its client may ask for again would find nothing of it.
        let named = self.done.iter().any(|done| done.operation.node == 0);
        let wait_ms = if named { IDEMPOTENCY_WINDOW_MS } else { 0 };
        Some(Wall(since.0.saturating_add(wait_ms)))
    }

    /// What is left of it when its value has ended.
    #[must_use]
    pub fn buried(mut self) -> Self {
        self.value = None;
        self
    }
}

impl RegisterProposer {
    /// Every owner has accepted the tombstone under this ballot.
    pub(super) fn erase(
        &mut self,
        cx: &mut NodeContext,
        owners: &[NodeId],
        key: &Bytes,
        ballot: Ballot,
    ) {
        for node in owners {
            self.say(cx, *node, PaxosMessage::Erase(key.clone(), ballot));
        }
    }
}
