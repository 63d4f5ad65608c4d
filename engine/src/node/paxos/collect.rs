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
use super::{PaxosMessage, RegisterProposer, RegisterStep};
use crate::base::codec::{Reader, put_varint};
use crate::base::id::Nodes;
use crate::base::limits::{
    COLLECTED_AT_ONCE, IDEMPOTENCY_WINDOW_MS, REGISTER_OPS_REMEMBERED, REGISTERS_LOOKED_AT,
};
use crate::base::mutant::Mutant;
use crate::base::time::Wall;
use crate::node::context::NodeContext;
use crate::node::replica::{RegisterOp, StoreOp};
use crate::node::settings::Purge;
use crate::node::table::Table;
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
    /// Looks for registers that were deleted, part of the disk at a time.
    pub(in crate::node) fn look_for_dead(&mut self, cx: &mut NodeContext) {
        let mut tables = (0..cx.tables.len()).filter_map(|id| cx.tables.get(id as u8));
        if cx.settings.purge == Purge::Safe && tables.any(Table::is_of_registers) {
            let after = self.looked_until.take();
            let op = RegisterOp::Dead(after, REGISTERS_LOOKED_AT, cx.now.wall);
            cx.store_in_epoch(StoreOp::Register(op), RegisterStep::LookedForDead);
        }
    }

    /// The disk has looked through its registers, and found these without a value. Whose first owner this node is
    /// begins to be forgotten.
    pub(super) fn on_dead(&mut self, cx: &mut NodeContext, dead: Vec<(Bytes, RegisterState)>) {
        let moving = cx.shape.topology.coming.is_some() || !cx.is_member();
        if cx.settings.purge != Purge::Safe || cx.rebuilding || moving {
            return;
        }
        let (mut begun, now) = (0, cx.now.wall.0);
        let grace_ms = u64::try_from(cx.settings.grace.as_millis()).unwrap_or(u64::MAX);
        for (key, state) in dead {
            let first = cx.owners(&key).first() == Some(&cx.id);
            let since = state.dead_since(cx.now.wall);
            let old = since.is_some_and(|since| now >= since.0.saturating_add(grace_ms));
            if self.has_work_on(&key) || !first || !old || begun >= COLLECTED_AT_ONCE {
                continue;
            }
            begun += 1;
            if cx.settings.has(Mutant::EraseAtOnce) {
                let all: Nodes = cx.acceptors(&key).all().collect();
                self.erase(cx, &all, &key, Ballot::NONE);
            } else {
                self.start_collection(cx, &key);
            }
        }
    }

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
