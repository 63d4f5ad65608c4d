//! The messages for anti-entropy repair and for streaming data between nodes.

use bytes::Bytes;

use super::contents::{
    MessageContents, describe_missed_cells, describe_missed_data, from_description,
};
use super::wire;
use crate::causal::Cell;
use crate::replica::{KeyDigest, LeafSet, Leaves, OwnerGroup, Page, StreamWhy, TreeRow};

/// The id of an anti-entropy exchange, which is unique among all exchanges that its initiator has ever started.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Exchange(pub u64);

/// An anti-entropy or streaming message. The initiator is the node that started the exchange, and the peer is the node
/// that it contacted. Each message is self-contained, because the peer keeps no state for an exchange.
#[derive(Clone, Debug)]
pub enum RepairMessage {
    /// Step 1, from the initiator: the Merkle roots of the replica groups that both nodes belong to, for the groups
    /// after `after` up to and including `upto`.
    Roots {
        /// The id of the exchange that this message belongs to.
        exchange: Exchange,
        /// The exclusive lower bound of the replica groups covered. `None` starts at the first group.
        after: Option<OwnerGroup>,
        /// The last replica group covered. `None` extends to the last group.
        upto: Option<OwnerGroup>,
        /// Each replica group with its root hash. A group that is omitted has root 0.
        roots: Vec<(OwnerGroup, u64)>,
    },
    /// From the peer, instead of step 2: all of its roots up to `upto` match the initiator's.
    Agreed {
        /// The id of the exchange that this message belongs to.
        exchange: Exchange,
        /// The last replica group that was compared. `None` if the comparison reached the last group.
        upto: Option<OwnerGroup>,
    },
    /// Step 2, from the peer: its branch hashes for each replica group up to `upto` whose root differs.
    Branches {
        /// The id of the exchange that this message belongs to.
        exchange: Exchange,
        /// The last replica group that was compared. `None` if the comparison reached the last group.
        upto: Option<OwnerGroup>,
        /// Each replica group whose root differs, with its branch hashes.
        branches: Vec<(OwnerGroup, TreeRow)>,
    },
    /// Step 3, from the initiator: its leaf hashes for the branches that differ. Asks the peer to list its keys after
    /// `after` in the leaves that differ.
    Leaves {
        /// The id of the exchange that this message belongs to.
        exchange: Exchange,
        /// The exclusive lower bound of the key range. `None` starts at the first key.
        after: Option<Bytes>,
        /// For each branch that differs: its replica group, its index and its leaf hashes.
        leaves: Vec<(OwnerGroup, u8, TreeRow)>,
    },
    /// Step 4, from the peer: the leaves that differ, and a page that lists all of the peer's keys in those leaves
    /// after `after` up to and including `upto`.
    Keys {
        /// The id of the exchange that this message belongs to.
        exchange: Exchange,
        /// The Merkle tree leaves whose hashes differ between the two nodes.
        leaves: Leaves,
        /// The exclusive lower bound of the key range. `None` starts at the first key.
        after: Option<Bytes>,
        /// The last key that this page covers. `None` extends to the end of the key space.
        upto: Option<Bytes>,
        /// The peer's keys with their digests, in key order.
        keys: Vec<KeyDigest>,
    },
    /// From the initiator: repeats step 4 by requesting the next page of keys.
    More {
        /// The id of the exchange that this message belongs to.
        exchange: Exchange,
        /// The Merkle tree leaves whose hashes differ between the two nodes.
        leaves: Leaves,
        /// The key after which the next page starts.
        after: Bytes,
    },
    /// Step 5, from the initiator: requests the cells of these keys.
    Want(Vec<Bytes>),
    /// Step 5, from either node: cells for the receiver to merge.
    Cells(Vec<(Bytes, Cell)>),
    /// Requests the next page of a stream. Sent by a node that lost its disk or is gaining ranges in a topology change.
    StreamAsk {
        /// The requester's incarnation, which lets it ignore replies to requests from before a restart.
        life: u32,
        /// The reason for the stream, which determines the keys that are sent.
        why: StreamWhy,
        /// The exclusive lower bound of the key range. `None` starts at the first key.
        after: Option<Bytes>,
        /// The maximum stored size of the page's keys and cells, in bytes. The first cell is included even if it is
        /// larger.
        bytes_max: usize,
    },
    /// The reply to `StreamAsk`, with one page of data. If `next` points at `after` again, the sender can't stream
    /// right now.
    StreamPage {
        /// The requester's incarnation, copied from the request.
        life: u32,
        /// The key after which this page starts, copied from the request.
        after: Option<Bytes>,
        /// The cells and registers, in key order.
        page: Page,
        /// The checksum of `page`.
        sum: u64,
        /// The cursor for the next page, or the end of the stream.
        next: StreamNext,
        /// Whether the sender knows the current repair epoch. A sender that lost its own disk may not know it yet.
        settled: bool,
    },
}

/// The position at which a stream continues.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StreamNext {
    /// The stream continues after this key, or from the beginning if it is `None`.
    Behind(Option<Bytes>),
    /// The stream is complete.
    End,
}

impl RepairMessage {
    pub(crate) fn trace_contents(&self) -> MessageContents<'_> {
        match self {
            Self::Roots { .. } => from_description("the roots of our shared Merkle trees"),
            Self::Agreed { .. } => from_description("our roots are equal"),
            Self::Branches { .. } => from_description("the branches below the roots that differ"),
            Self::Leaves { .. } => from_description("the leaves below the branches that differ"),
            Self::Keys { keys, .. } => from_description(format!(
                "my keys in the leaves that differ, with their hashes ({})",
                keys.len()
            )),
            Self::More { .. } => from_description("send the next keys of these leaves"),
            Self::Want(keys) => {
                from_description(format!("send the keys that differ ({})", keys.len()))
            }
            Self::Cells(cells) => describe_missed_cells(cells),
            Self::StreamAsk { .. } => {
                from_description("send the next page of the keys that I replicate")
            }
            Self::StreamPage { .. } => describe_missed_data("this page of keys"),
        }
    }

    pub(crate) fn is_routine_traffic(&self) -> bool {
        matches!(self, Self::Roots { .. } | Self::Agreed { .. })
    }

    /// Returns a short label for this message, for traces and diagrams.
    #[must_use]
    pub fn label(&self) -> &'static str {
        match self {
            Self::Roots { .. } => "roots",
            Self::Agreed { .. } => "agreed",
            Self::Branches { .. } => "branches",
            Self::Leaves { .. } => "leaves",
            Self::Keys { .. } => "keys",
            Self::More { .. } => "more",
            Self::Want(..) => "want",
            Self::Cells(..) => "cells",
            Self::StreamAsk { .. } => "stream ask",
            Self::StreamPage { .. } => "stream page",
        }
    }

    /// Returns whether this message carries cells for its receiver to merge.
    #[must_use]
    pub fn carries_cells(&self) -> bool {
        matches!(self, Self::Cells(_) | Self::StreamPage { .. })
    }

    /// Returns the approximate size in bytes of the hashes and keys in this message, excluding cell data.
    #[must_use]
    pub fn tree_bytes(&self) -> usize {
        let group = |group: &OwnerGroup| size_of_val(group.nodes());
        let row = size_of::<TreeRow>();
        let sets = |leaves: &Leaves| -> usize {
            let each = leaves.iter();
            each.map(|(of, set)| group(of) + size_of_val(set)).sum()
        };
        match self {
            Self::Roots { roots, .. } => roots.iter().map(|(of, _)| group(of) + 8).sum(),
            Self::Branches { branches, .. } => branches.iter().map(|(of, _)| group(of) + row).sum(),
            Self::Leaves { leaves, .. } => leaves.iter().map(|(of, ..)| group(of) + 1 + row).sum(),
            Self::Keys { leaves, keys, .. } => {
                let named: usize = keys.iter().map(|key| key.key.len() + 12).sum();
                sets(leaves) + named
            }
            Self::More { leaves, after, .. } => sets(leaves) + after.len(),
            Self::Want(keys) => keys.iter().map(Bytes::len).sum(),
            Self::Agreed { .. }
            | Self::Cells(..)
            | Self::StreamAsk { .. }
            | Self::StreamPage { .. } => 0,
        }
    }
}

wire::enums! {
    RepairMessage {
        0 Roots { exchange, after, upto, roots },
        1 Agreed { exchange, upto },
        2 Branches { exchange, upto, branches },
        3 Leaves { exchange, after, leaves },
        4 Keys { exchange, leaves, after, upto, keys },
        5 More { exchange, leaves, after },
        6 Want(keys),
        7 Cells(cells),
        8 StreamAsk { life, why, after, bytes_max },
        9 StreamPage { life, after, page, sum, next, settled },
    }
    StreamWhy { 0 Lost, 1 Gained, }
    StreamNext { 0 Behind(key), 1 End, }
}

wire::structs! {
    Exchange { 0 }
    LeafSet { 0 }
    KeyDigest { key, digest, bytes }
    Page { cells, registers, floor }
}
