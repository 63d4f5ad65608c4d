//! Garbage collection of deleted registers.
//!
//! ```text
//!   collector               all replicas
//!     |  Prepare(b) ---------> |   as for any other change
//!     | <-- Promised --------- |   the newest state is a tombstone past its grace period
//!     |  Accept(b, state) ---> |
//!     | <-- Accepted --------- |   from every replica, so none holds an older state
//!     |  Erase(b) -----------> |   each erases the register if it is unchanged, and raises its floor
//! ```
//!
//! CASPaxos (Rystsov 2018, section on deletion) also deletes in two steps, because a replica that missed the tombstone
//! would resurrect the old value. CASPaxos then contacts every proposer to invalidate the messages that it sent
//! earlier. Here, each replica instead keeps a single low-water mark, the [`Floor`], for all registers that it has
//! erased. It rejects ballots below the floor, and a re-created register's versions continue from the floor.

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

/// A low-water mark that summarizes all registers that a replica has erased: the highest ballot and version among them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Floor {
    /// The lowest ballot that the replica accepts for a register with no stored state.
    pub ballot: Ballot,
    /// The version after which a register with no stored state starts counting.
    pub version: u64,
}

impl Floor {
    /// Raises the ballot and the version to at least those of `other`.
    pub fn raise(&mut self, other: Self) {
        self.ballot = self.ballot.max(other.ballot);
        self.version = self.version.max(other.version);
    }

    /// Returns the floor that erasing this register leaves behind. The version skips ahead by
    /// `REGISTER_OPS_REMEMBERED`, so that a change that is still in flight can't be applied a second time.
    #[must_use]
    pub fn under(promised: Ballot, state: &RegisterState) -> Self {
        Self {
            ballot: promised,
            version: state.version.saturating_add(REGISTER_OPS_REMEMBERED as u64),
        }
    }

    /// Appends the serialized floor to `out`.
    pub fn encode(self, out: &mut Vec<u8>) {
        self.ballot.encode(out);
        put_varint(out, self.version);
    }

    /// Deserializes a floor.
    ///
    /// # Errors
    /// Returns [`Error::Corruption`](crate::Error::Corruption) if the bytes are malformed.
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
    /// Returns the time from which the register counts as deleted or expired. Returns `None` if it still has a value,
    /// or if it was never written and so has nothing to collect.
    #[must_use]
    pub fn dead_since(&self, now: Wall) -> Option<Wall> {
        let since = self.deadline.filter(|deadline| *deadline <= now)?;
        // Keep the register for the idempotency window. Otherwise a client's retry would find no record of its change
        // and would be applied again.
        let named = self.done.iter().any(|done| done.operation.node == 0);
        let wait_ms = if named { IDEMPOTENCY_WINDOW_MS } else { 0 };
        Some(Wall(since.0.saturating_add(wait_ms)))
    }

    /// Returns this state as a tombstone, with its value removed.
    #[must_use]
    pub fn buried(mut self) -> Self {
        self.value = None;
        self
    }
}

impl RegisterProposer {
    /// Scans the next batch of stored registers for deleted ones to garbage collect.
    pub(in crate::node) fn look_for_dead(&mut self, cx: &mut NodeContext) {
        let mut tables = (0..cx.tables.len()).filter_map(|id| cx.tables.get(id as u8));
        if cx.settings.purge == Purge::Safe && tables.any(Table::is_of_registers) {
            let after = self.looked_until.take();
            let op = RegisterOp::Dead(after, REGISTERS_LOOKED_AT, cx.now.wall);
            cx.store_in_epoch(StoreOp::Register(op), RegisterStep::LookedForDead);
        }
    }

    /// Handles the deleted registers that a disk scan found. Starts garbage collection of those that are past the grace
    /// period and for which this node is the primary replica.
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

    /// Tells the replicas to erase a register. The caller must know that all of them have accepted its tombstone under
    /// `ballot`.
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
