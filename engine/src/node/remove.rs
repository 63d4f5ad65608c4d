//! Removing: a delete of a key, and a change that takes a part of a replicated data type away.
//!
//! Who removes must know what there is (Riak's data types take that from the client's context). A client that hands a
//! context in has said it, and what the context has seen goes, no more. Without one the node reads first:
//!
//! ```text
//!  client --remove--> node --read--> as many owners as a read asks, and as a write does
//!                     node  <-what they hold-'
//!                     node --write, with what it learnt--> an owner: joins that with its own copy, and removes it
//! ```
//!
//! So where R + W exceeds N every acknowledged write is met. A late copy of the removal takes away what was learnt, and
//! nothing that came since. What was learnt travels whole, and with it the tokens: a removal that is tried again is known
//! for what it is, and removes nothing. It bears the repair epoch, as every cell does that leaves a node (see
//! [`purge`](super::purge)).
//!
//! Where too few owners answer, a removal is `unavailable`. With sloppy quorums a write finds stand-ins, and so a part is
//! removed as far as the owners in reach know of it; the answer says that it was sloppy.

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

/// What is taken away of a key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Removal {
    /// The change of a replicated data type that takes a part away; none takes all.
    pub part: Option<crdt::Change>,
    /// What was read first; none where a client's context says what goes.
    pub learnt: Option<Learnt>,
}

/// What owners held.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Learnt {
    /// All of it, merged.
    pub cell: Cell,
    /// The repair epoch of the node that read it.
    pub epoch: u64,
    /// Whether as many owners as were asked for told it.
    pub promise: Promise,
}

impl NodeContext {
    /// Whether a request removes something and does not say what it has seen of it.
    pub(super) fn learns(&self, request: &Request) -> bool {
        let Policy::Crdt(kind) = &self.tables.of(&request.key).policy else {
            return matches!(request.kind, RequestKind::Delete { context: None });
        };
        match &request.kind {
            RequestKind::Delete { context: None } => true,
            // A counter's context from before the last change tells which changes were seen, not what they added.
            RequestKind::Delete {
                context: Some(context),
            } => kind.counts() && context.counted.is_empty() && !context.seen.is_empty(),
            RequestKind::Update(change) => change.removes(),
            _ => false,
        }
    }

    /// What must be heard before something is removed: what the request's level asks for and, where R + W exceeds N,
    /// what a read does. The request's own level may be met by other owners than an acknowledged write is on.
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

    /// With sloppy quorums: when a removal of a part has waited long enough for owners that are silent.
    pub(super) fn patience_to_learn(&self, request: &Request) -> Option<Mono> {
        let part = matches!(request.kind, RequestKind::Update(_)) && request.pinned.is_empty();
        let sloppy = part && self.learns(request) && self.settings.stands_in();
        sloppy.then(|| self.now.mono.after(FORWARD_PATIENCE))
    }

    /// Whether what a forwarded removal has learnt comes from this repair epoch, or a later one.
    pub(super) fn takes_learnt(&mut self, from: NodeId, write: &StampedWrite) -> bool {
        let WriteChange::Remove(removal) = &write.change else {
            return true;
        };
        let learnt = removal.learnt.as_ref();
        learnt.is_none_or(|learnt| self.fresh(from, learnt.epoch, None))
    }

    /// What a client is shown of a cell: the values as the key's table joins them.
    pub(super) fn shown(&self, key: &[u8], cell: &Cell) -> Result<Vec<Bytes>> {
        self.tables.of(key).shown(cell, self.now.wall)
    }

    /// What a client is told that it has seen of a cell.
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

/// Carries a removal out on a cell, and says whether what was learnt was news to it.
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

/// The state of a data type without what goes, and what it supersedes.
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
        // All that the context has seen goes, so that the versions it was read from have nothing left to tell.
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

/// When the last of the versions ends that are there at `now`; none where one never does.
fn ends(cell: &Cell, now: Wall) -> Option<Wall> {
    let versions = cell.live().versions();
    let standing = versions.filter(|version| version.value_at(now).is_some());
    let deadlines: Option<Vec<Wall>> = standing.map(|version| version.deadline).collect();
    deadlines.and_then(|deadlines| deadlines.into_iter().max())
}
