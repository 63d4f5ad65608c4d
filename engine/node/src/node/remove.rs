//! Removals: deleting a key, or removing an element or field from a CRDT.
//!
//! A removal must know which versions it removes (Riak's data types take this from the client's context). If the client
//! supplies a causal context, exactly the versions that the context covers are removed. Otherwise the node reads the
//! key first:
//!
//! ```text
//!  client --remove--> node --read--> enough replicas for both a read quorum and a write quorum
//!                     node <--cells--'
//!                     node --write, with the merged cell--> a replica merges the cell into its own, then removes
//! ```
//!
//! If R + W > N, this read sees every acknowledged write. A delayed copy of the removal removes only the versions that
//! were read, and none written since. The removal carries the entire merged cell, including its idempotency keys, so a
//! retried removal is recognized and removes nothing. Like every cell that leaves a node, that cell is tagged with the
//! repair epoch (see [`purge`](super::purge)).
//!
//! If too few replicas reply, the removal fails as `unavailable`. With sloppy quorums, where writes can use fallback
//! nodes, removing a CRDT element instead proceeds with what the reachable replicas know, and the response is marked as
//! sloppy.

use bytes::Bytes;

use super::context::NodeContext;
use super::io::{Promise, Request, RequestKind};
use super::quorums::{Quorums, Whom};
use super::replica::Writer;
use super::table::Policy;
use super::write::{FORWARD_PATIENCE, StampedWrite, WriteChange};
use crate::base::time::{Mono, Wall};
use crate::causal::{Cell, Context as Seen, Merged, Resolve, Version, Wrote};
use crate::{Error, NodeId, Result, crdt};

/// A write that deletes a key or removes part of a CRDT.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Removal {
    /// The CRDT operation that removes an element or field, or `None` to delete the whole key.
    pub part: Option<crdt::Change>,
    /// The result of the read that preceded the removal, or `None` if the client's causal context identifies the
    /// versions to remove.
    pub learnt: Option<Learnt>,
}

/// The result of the read that precedes a removal.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Learnt {
    /// The merge of the cells that the replicas returned.
    pub cell: Cell,
    /// The repair epoch of the node that performed the read.
    pub epoch: u64,
    /// `Strict` if the read reached its full quorum, or `Sloppy` if it settled for the reachable replicas.
    pub promise: Promise,
}

impl NodeContext {
    /// Returns whether a request is a removal that must read the key first, because it lacks a sufficient causal
    /// context.
    pub(super) fn learns(&self, request: &Request) -> bool {
        let Policy::Crdt(kind) = &self.tables.of(&request.key).policy else {
            return matches!(request.kind, RequestKind::Delete { context: None });
        };
        match &request.kind {
            RequestKind::Delete { context: None } => true,
            // A counter's context without `counted` identifies the increments that the client saw but not their
            // amounts, so a read is still needed.
            RequestKind::Delete {
                context: Some(context),
            } => kind.counts() && context.counted.is_empty() && !context.seen.is_empty(),
            RequestKind::Update(change) => change.removes(),
            _ => false,
        }
    }

    /// Returns the quorums for the read that precedes a removal: the request's own `quorums` and, if R + W > N, also a
    /// default read quorum. The request's own level alone might not overlap the replicas of an acknowledged write.
    pub(super) fn to_learn(&self, request: &Request, quorums: Quorums) -> Quorums {
        let local = self.zone_of(self.id);
        let needed = |level| self.quorums(&request.key, (level, local), Whom::Both);
        let Some((read, write)) = self.tables.levels().filter(|_| request.pinned.is_empty()) else {
            return quorums;
        };
        let owners = self.owners(&request.key).len();
        match (needed(read), needed(write)) {
            (Ok(reads), Ok(writes)) if reads.count() + writes.count() > owners => {
                quorums.and(&reads)
            }
            _ => quorums,
        }
    }

    /// Returns when the read that precedes a CRDT removal stops waiting for unresponsive replicas. Returns `None` for
    /// other requests, or if sloppy quorums are disabled.
    pub(super) fn patience_to_learn(&self, request: &Request) -> Option<Mono> {
        let part = matches!(request.kind, RequestKind::Update(_)) && request.pinned.is_empty();
        let sloppy = part && self.learns(request) && self.settings.stands_in();
        sloppy.then(|| self.now.mono.after(FORWARD_PATIENCE))
    }

    /// Returns `false` if a forwarded removal carries a cell that was read in an earlier repair epoch, and `true` for
    /// any other write.
    pub(super) fn takes_learnt(&mut self, from: NodeId, write: &StampedWrite) -> bool {
        let WriteChange::Remove(removal) = &write.change else {
            return true;
        };
        let learnt = removal.learnt.as_ref();
        learnt.is_none_or(|learnt| self.fresh(from, learnt.epoch, None))
    }

    /// Returns the values that a client sees for a cell, after applying the conflict policy of the key's table.
    pub(super) fn shown(&self, key: &[u8], cell: &Cell) -> Result<Vec<Bytes>> {
        self.tables.of(key).shown(cell, self.now.wall)
    }

    /// Returns the causal context to give a client that has read `cell`. For a CRDT that counts, the context includes
    /// the state that was read.
    pub(super) fn context_of(&self, key: &[u8], cell: &Cell) -> Result<Seen> {
        let mut context = cell.context();
        if let Policy::Crdt(kind) = self.tables.of(key).policy
            && kind.counts()
        {
            let mut versions = cell.live().versions();
            let only = versions.next().filter(|_| cell.live().len() == 1);
            context.counted = match only.and_then(|version| version.value_at(self.now.wall)) {
                Some(state) => state.clone(),
                None => crdt::held(kind, cell, self.now.wall)?.encode().into(),
            };
        }
        Ok(context)
    }
}

/// Applies a removal to `cell`, after merging in the cell that was read for the removal. Returns the result of the
/// write and whether that merge changed anything.
pub(super) fn remove(
    cell: &mut Cell,
    (policy, resolve): (&Policy, &dyn Resolve),
    removal: &Removal,
    context: &Seen,
    writer: Writer,
) -> Result<(Wrote, Merged)> {
    let learnt = match &removal.learnt {
        Some(learnt) => cell.merge(&learnt.cell, resolve),
        None => Merged::Nothing,
    };
    let (version, superseded) = match (policy, &removal.part) {
        (Policy::Crdt(kind), _) => without(*kind, cell, removal, context, writer)?,
        (_, None) => (Version::tombstone(writer.stamp), context.clone()),
        (_, Some(_)) => return Err(Error::invalid("this table holds plain values: put them")),
    };
    let seen = &superseded.seen;
    let wrote = cell.write(writer.actor, seen, version, writer.token, resolve)?;
    Ok((wrote, learnt))
}

/// Returns the new version of a CRDT with the removal applied, and the causal context that this version supersedes.
fn without(
    kind: crdt::Kind,
    cell: &Cell,
    removal: &Removal,
    context: &Seen,
    writer: Writer,
) -> Result<(Version, Seen)> {
    let now = Wall(writer.stamp.wall_ms);
    let mut state = crdt::held(kind, cell, now)?;
    let mut superseded = cell.context();
    let Some(part) = &removal.part else {
        // The delete removes everything that the client's context covers, so it also supersedes the versions that the
        // context was read from.
        superseded.join(context);
        state.clear_seen(context)?;
        let stamp = writer.stamp;
        let value = state.encode().into();
        let version = match state.is_clear() {
            true => Version::deleted(value, stamp),
            false => Version {
                deadline: ends(cell, now),
                ..Version::new(value, stamp)
            },
        };
        return Ok((version, superseded));
    };
    let origin = crdt::Origin {
        dot: cell.next_dot(writer.actor, cell.seen())?,
        stamp: writer.stamp,
        token: writer.token,
    };
    state.remove_seen(part, context, &origin)?;
    let version = Version {
        deadline: writer.deadline,
        ..Version::new(state.encode().into(), writer.stamp)
    };
    Ok((version, superseded))
}

/// Returns the latest expiry time among the cell's versions that are live at `now`. Returns `None` if any of them never
/// expires.
fn ends(cell: &Cell, now: Wall) -> Option<Wall> {
    let versions = cell.live().versions();
    let standing = versions.filter(|version| version.value_at(now).is_some());
    let deadlines: Option<Vec<Wall>> = standing.map(|version| version.deadline).collect();
    deadlines.and_then(|deadlines| deadlines.into_iter().max())
}
