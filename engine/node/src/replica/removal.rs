//! Applies a delete, or the removal of a CRDT element or field, to a cell.

use super::op::Writer;
use crate::base::time::Wall;
use crate::causal::{Cell, Context as Seen, Merged, Resolve, Version, Wrote};
use crate::types::{Policy, Removal};
use crate::{Error, Result, crdt};

/// Applies a removal to `cell`, after merging in the cell that was read for the removal. Returns the result of the
/// write and whether that merge changed anything.
pub(crate) fn apply_removal_to_cell(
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
        (Policy::Crdt(kind), _) => {
            crdt_version_after_removal(*kind, cell, removal, context, writer)?
        }
        (_, None) => (Version::tombstone(writer.stamp), context.clone()),
        (_, Some(_)) => return Err(Error::invalid("this table holds plain values: put them")),
    };
    let seen = &superseded.seen;
    let wrote = cell.write(writer.actor, seen, version, writer.token, resolve)?;
    Ok((wrote, learnt))
}

/// Returns the new version of a CRDT with the removal applied, and the causal context that this version supersedes.
fn crdt_version_after_removal(
    kind: crdt::Kind,
    cell: &Cell,
    removal: &Removal,
    context: &Seen,
    writer: Writer,
) -> Result<(Version, Seen)> {
    let now = Wall(writer.stamp.wall_ms);
    let mut state = crdt::merged_state(kind, cell, now)?;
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
                deadline: latest_expiry(cell, now),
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
fn latest_expiry(cell: &Cell, now: Wall) -> Option<Wall> {
    let versions = cell.live().versions();
    let standing = versions.filter(|version| version.value_at(now).is_some());
    let deadlines: Option<Vec<Wall>> = standing.map(|version| version.deadline).collect();
    deadlines.and_then(|deadlines| deadlines.into_iter().max())
}
