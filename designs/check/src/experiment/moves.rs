//! The requests and faults that a user can cause by hand.

use kvorum::NodeId;
use serde::{Deserialize, Serialize};

/// The key that a store holds when it opens.
pub const FIRST_KEY: &str = "cart";
/// That key's value.
pub const FIRST_VALUE: &str = "milk";

/// What a move does.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum MoveKind {
    Put,
    Get,
    Delete,
    /// Reads the key, and then writes it with that read's causal context.
    Edit,
    /// Cuts all of a node's links.
    Cut,
    /// Cuts the link between two nodes.
    Link,
    /// Cuts a node's zone off from the others.
    Zone,
    Heal,
    Crash,
    Restart,
    /// Destroys a node's disk, and restarts the node.
    Wipe,
    /// Sets a node's clock ahead.
    Skew,
    /// Lets failure detection, elections and hinted handoff finish.
    Wait,
    /// Lets hints and grace periods expire. Both must last at most ten minutes, which `Experiment::start_for_days` ensures.
    Day,
    /// Adds a node.
    Join,
    /// Writes many other keys.
    Load,
}

impl MoveKind {
    /// Returns the word that names it in a typed move, such as `cut` in `cut A`.
    #[must_use]
    pub fn word(self) -> String {
        format!("{self:?}").to_lowercase()
    }

    #[must_use]
    pub fn is_request(self) -> bool {
        self == Self::Get || self.is_write()
    }

    #[must_use]
    pub fn is_write(self) -> bool {
        matches!(self, Self::Put | Self::Delete | Self::Edit)
    }

    /// Returns whether it acts on a node, or goes through one.
    #[must_use]
    pub fn has_node(self) -> bool {
        !matches!(
            self,
            Self::Heal | Self::Wait | Self::Day | Self::Join | Self::Load
        )
    }
}

/// One request or fault.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct StoreMove {
    pub kind: MoveKind,
    /// The number of its node. A request without one goes through the first running node.
    #[serde(default)]
    pub node: Option<u32>,
    /// The other end of a link.
    #[serde(default)]
    pub other: Option<u32>,
    /// A request's key, if it isn't that of the previous request.
    #[serde(default)]
    pub key: Option<String>,
    #[serde(default)]
    pub value: Option<String>,
}

impl StoreMove {
    #[must_use]
    pub fn new(kind: MoveKind, node: Option<NodeId>) -> Self {
        Self {
            kind,
            node: node.map(|it| it.0),
            other: None,
            key: None,
            value: None,
        }
    }
}
