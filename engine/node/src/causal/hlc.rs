//! Write timestamps and the clocks that generate them, including the hybrid logical clock.

use core::fmt;

use crate::base::codec::{Reader, put_varint, varint_len};
use crate::base::time::Wall;
use crate::{Error, NodeId, Result};

/// The maximum amount by which a received timestamp may be ahead of the local clock, in milliseconds. A timestamp
/// further ahead indicates a broken clock, and adopting it would spread the error to other nodes.
pub const HLC_AHEAD_MS_MAX: u64 = 60_000;

/// The timestamp of a write: the wall-clock time, with ties broken by a logical counter and then by node ID.
///
/// Timestamps are unique within one incarnation of a node. A node that restarts within one millisecond may repeat one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Stamp {
    /// The wall-clock time, in milliseconds since the Unix epoch.
    pub wall_ms: u64,
    /// A counter that orders timestamps with the same `wall_ms`. It increases within one millisecond, and while the
    /// local clock is behind the highest timestamp seen.
    pub logical: u32,
    /// The node that generated the timestamp.
    pub node: NodeId,
}

impl Default for Stamp {
    fn default() -> Self {
        Self {
            wall_ms: 0,
            logical: 0,
            node: NodeId(0),
        }
    }
}

impl Stamp {
    pub(crate) fn encode(&self, out: &mut Vec<u8>) {
        put_varint(out, self.wall_ms);
        put_varint(out, u64::from(self.logical));
        put_varint(out, u64::from(self.node.0));
    }

    pub(crate) fn encoded_len(&self) -> usize {
        varint_len(self.wall_ms)
            + varint_len(u64::from(self.logical))
            + varint_len(u64::from(self.node.0))
    }

    pub(crate) fn decode(input: &mut Reader<'_>) -> Result<Self> {
        Ok(Self {
            wall_ms: input.varint()?,
            logical: input.varint32()?,
            node: NodeId(input.varint32()?),
        })
    }
}

impl fmt::Display for Stamp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}+{}@{}", self.wall_ms, self.logical, self.node)
    }
}

/// A pluggable clock that generates write timestamps for a node.
pub trait StampClock: fmt::Debug + Send {
    /// Returns a timestamp for a write that `node` makes at wall-clock time `wall`.
    fn stamp(&mut self, wall: Wall, node: NodeId) -> Stamp;

    /// Updates the clock with a timestamp received from another node or a client.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if `seen` is more than [`HLC_AHEAD_MS_MAX`] ahead of `wall`. The clock is
    /// unchanged in that case.
    fn observe(&mut self, seen: Stamp, wall: Wall) -> Result<()>;
}

/// A hybrid logical clock (Kulkarni et al. 2014). It stays close to the wall clock but never falls behind a timestamp
/// it has observed. A write that has seen another write therefore gets a higher timestamp, even if clocks are skewed.
#[derive(Clone, Debug, Default)]
pub struct Hlc {
    wall_ms: u64,
    logical: u32,
}

impl Hlc {
    /// Creates a clock whose timestamps are all greater than `seen`.
    #[must_use]
    pub fn starting_after(seen: Stamp) -> Self {
        Self {
            wall_ms: seen.wall_ms,
            logical: seen.logical,
        }
    }
}

impl StampClock for Hlc {
    fn stamp(&mut self, wall: Wall, node: NodeId) -> Stamp {
        if wall.0 > self.wall_ms {
            (self.wall_ms, self.logical) = (wall.0, 0);
        } else if let Some(next) = self.logical.checked_add(1) {
            self.logical = next;
        } else {
            (self.wall_ms, self.logical) = (self.wall_ms.saturating_add(1), 0);
        }
        Stamp {
            wall_ms: self.wall_ms,
            logical: self.logical,
            node,
        }
    }

    fn observe(&mut self, seen: Stamp, wall: Wall) -> Result<()> {
        reject_stamp_too_far_ahead(seen, wall)?;
        if (seen.wall_ms, seen.logical) > (self.wall_ms, self.logical) {
            (self.wall_ms, self.logical) = (seen.wall_ms, seen.logical);
        }
        Ok(())
    }
}

#[doc(hidden)]
pub fn reject_stamp_too_far_ahead(seen: Stamp, wall: Wall) -> Result<()> {
    let ahead_ms = seen.wall_ms.saturating_sub(wall.0);
    if ahead_ms <= HLC_AHEAD_MS_MAX {
        return Ok(());
    }
    Err(Error::invalid(format!(
        "stamp {seen} is {ahead_ms} ms ahead of this node's clock, the limit is {HLC_AHEAD_MS_MAX} ms"
    )))
}

/// A clock that uses the raw wall-clock time, even if it is skewed. Lesson 7 uses it to show how last-write-wins loses
/// writes.
#[derive(Clone, Debug, Default)]
pub struct RawWall {
    last: Stamp,
}

impl StampClock for RawWall {
    fn stamp(&mut self, wall: Wall, node: NodeId) -> Stamp {
        // Use the logical counter only to keep two writes in the same millisecond from sharing a timestamp.
        let logical = if self.last.wall_ms == wall.0 {
            self.last.logical.saturating_add(1)
        } else {
            0
        };
        self.last = Stamp {
            wall_ms: wall.0,
            logical,
            node,
        };
        self.last
    }

    fn observe(&mut self, _seen: Stamp, _wall: Wall) -> Result<()> {
        Ok(())
    }
}
