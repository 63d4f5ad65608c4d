//! A standalone CRDT replica that works without a cluster.

use bytes::Bytes;

use super::{Change, Kind, Origin, State};
use crate::causal::{Actor, Dot, Stamp};
use crate::{NodeId, Result};

/// A standalone CRDT replica: a state and the node that modifies it.
///
/// The replica assigns each change a dot (write ID) and a timestamp higher than any it has seen. So for a map field or
/// a register, a write always wins over the writes it has observed.
///
/// ```
/// use kvorum::NodeId;
/// use kvorum::crdt::{Change, Kind, StateReplica};
///
/// let mut ann = StateReplica::new(Kind::OrSet, NodeId(1));
/// let mut bob = StateReplica::new(Kind::OrSet, NodeId(2));
/// ann.change(&Change::Insert("milk".into()))?;
/// bob.merge(&ann)?;
/// bob.change(&Change::Remove("milk".into()))?;
/// ann.change(&Change::Insert("milk".into()))?; // Bob has not seen this one.
/// bob.merge(&ann)?;
/// assert_eq!(bob.values(), ["milk"]);
/// # Ok::<(), kvorum::Error>(())
/// ```
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StateReplica {
    state: State,
    node: NodeId,
    /// The number of changes made on this replica so far.
    written: u64,
    /// The highest timestamp that this replica has issued or seen.
    latest: u64,
}

impl StateReplica {
    /// Creates an empty replica for `node`. Each replica must use a different node ID.
    #[must_use]
    pub fn new(kind: Kind, node: NodeId) -> Self {
        Self {
            state: State::empty(kind),
            node,
            written: 0,
            latest: 0,
        }
    }

    /// Returns the ID of the node that owns this replica.
    #[must_use]
    pub fn node(&self) -> NodeId {
        self.node
    }

    /// Applies a change to this replica.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`](crate::Error::InvalidArgument) if the CRDT type does not support the change.
    pub fn change(&mut self, change: &Change) -> Result<()> {
        let origin = Origin {
            dot: Dot {
                actor: Actor::new(self.node, 1),
                counter: self.written + 1,
            },
            stamp: Stamp {
                wall_ms: self.latest + 1,
                logical: 0,
                node: self.node,
            },
            token: None,
        };
        self.state.apply(change, &origin)?;
        (self.written, self.latest) = (self.written + 1, self.latest + 1);
        Ok(())
    }

    /// Merges another replica's state into this one.
    ///
    /// # Errors
    /// Returns `Error::Corruption` if `other` has a different CRDT type.
    pub fn merge(&mut self, other: &Self) -> Result<()> {
        self.state.merge(&other.state)?;
        self.latest = self.latest.max(other.latest);
        Ok(())
    }

    /// Returns the values that a read of this replica would return.
    #[must_use]
    pub fn values(&self) -> Vec<Bytes> {
        self.state.values()
    }
}
