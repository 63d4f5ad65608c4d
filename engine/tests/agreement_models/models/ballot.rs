//! Types shared by the register models: Paxos ballots, and the register state that the acceptors agree on.

use core::fmt;

/// A Paxos ballot number. Ballots are unique, because each incarnation of a node has a different `incarnation` and never uses
/// a round twice.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Ballot {
    pub round: u8,
    pub node: u8,
    pub incarnation: u8,
}

impl fmt::Debug for Ballot {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            formatter,
            "{}.{}.{}",
            self.round, self.node, self.incarnation
        )
    }
}

/// A register's state, represented as the IDs of the updates that produced it, oldest first and four bits each.
///
/// The version is the number of updates, including erased ones, and the value is whatever the last update wrote.
/// Comparing two states therefore compares their whole histories.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Log {
    /// The version at which the register was last erased. The IDs of the updates up to this version are no longer
    /// stored.
    pub base: u8,
    ops: u32,
}

impl Log {
    /// Returns the state of a register that was erased at `version`, which holds no update IDs.
    pub const fn erased(version: u8) -> Self {
        Self {
            base: version,
            ops: 0,
        }
    }

    pub fn last(self) -> Option<u8> {
        self.ids().last()
    }

    pub fn ids(self) -> impl Iterator<Item = u8> {
        (0..8)
            .map(move |place| (self.ops >> (4 * place)) as u8 & 15)
            .take_while(|id| *id != 0)
    }

    pub fn version(self) -> u8 {
        self.base + self.ids().count() as u8
    }

    /// Returns the version that update `id` created, or `None` if this state does not include that update.
    pub fn version_of(self, id: u8) -> Option<u8> {
        let place = self.ids().position(|other| other == id)?;
        Some(self.base + 1 + place as u8)
    }

    pub fn then(self, id: u8) -> Self {
        let place = self.ids().count();
        assert!(place < 8 && 0 < id && id < 16, "a log holds eight ids");
        Self {
            base: self.base,
            ops: self.ops | u32::from(id) << (4 * place),
        }
    }
}

impl fmt::Debug for Log {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "v{}", self.version())?;
        formatter.debug_list().entries(self.ids()).finish()
    }
}
