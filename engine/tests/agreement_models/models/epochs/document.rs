//! The entries of the modeled topology log. Each entry describes the cluster's membership in one epoch.

#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Change {
    #[default]
    First,
    /// The node with this index starts to leave the cluster.
    Begin(u8),
    Commit,
    Cancel,
    /// A node that lost its disk rejoins as incarnation `incarnation`.
    Rejoin {
        node: u8,
        incarnation: u8,
    },
}

/// The topology of one epoch: the change that created it, the members as a bit set, and the node that is leaving, if
/// any.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Document {
    pub change: Change,
    pub members: u8,
    pub leaving: Option<u8>,
}

pub const fn has(members: u8, node: usize) -> bool {
    members >> node & 1 == 1
}

impl Document {
    pub fn then(self, change: Change) -> Self {
        let (members, leaving) = match (change, self.leaving) {
            (Change::Begin(node), _) => (self.members, Some(node)),
            (Change::Commit, Some(node)) => (self.members & !(1 << node), None),
            (Change::Cancel, _) => (self.members, None),
            _ => (self.members, self.leaving),
        };
        Self {
            change,
            members,
            leaving,
        }
    }

    /// Returns whether the nodes in the bit set `votes` form a quorum for applying `change` to this topology. A rejoin
    /// needs all other members, and any other change needs a majority.
    pub fn decides(self, votes: u8, change: Change) -> bool {
        let members = self.members;
        let counted = votes & members;
        match change {
            Change::Rejoin { node, .. } => {
                let others = members & !(1 << node);
                counted & others == others
            }
            _ => counted.count_ones() * 2 > members.count_ones(),
        }
    }
}
