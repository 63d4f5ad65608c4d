//! An adaptive radix tree that keeps the memtable's keys in order (Leis, Kemper and Neumann 2013, "The adaptive radix
//! tree"). It supports one writer and any number of readers, which never block.
//!
//! Inner nodes exist only where keys diverge, and each branches on the first byte that differs. Shared prefixes are
//! stored only in the keys themselves (the paper's optimistic path compression). A descent can therefore end at a
//! record with a different key, but no other record shares a longer prefix with the search key. The first difference
//! between the two keys shows where the search key belongs.
//!
//! Each change is published by one atomic store, either of a link or of a list node's child count (see
//! [`node`](super::node)).

use super::arena::{Bump, Offset};
use super::node::{ENDS, GOES_ON, NodeLink, NodeShape};
use super::record::Records;
use super::sync::{AtomicU64, Ordering};

/// The number of keys whose paths are prefetched together. A core can wait for about this many cache misses at once.
pub const PREFETCHED_KEYS: usize = 16;

/// An adaptive radix tree that orders the memtable's records by key.
#[derive(Debug)]
pub struct Radix {
    root: AtomicU64,
}

/// The point at which a search key diverges from the closest key in the tree.
#[derive(Clone, Copy, Debug)]
pub struct Divergence {
    /// The length of the two keys' common prefix, in bytes.
    pub at: usize,
    /// The byte at index `at` of the key found in the tree, or `None` if that key ends there.
    pub found: Option<u8>,
}

impl Radix {
    /// Creates an empty tree.
    pub fn new() -> Self {
        Self {
            root: AtomicU64::new(NodeLink::NONE.to_word()),
        }
    }

    /// Returns the link to the root of the tree.
    #[inline]
    pub fn root(&self) -> NodeLink {
        NodeLink::from_word(self.root.load(Ordering::Acquire))
    }

    /// Stores `link` at arena offset `slot`, or in the root pointer if `slot` is 0.
    fn store_link(&self, records: &Records, slot: Offset, link: NodeLink) {
        let word = match slot {
            0 => &self.root,
            at => records.arena.word(at),
        };
        // Release ordering ensures that a reader that sees the link also sees the node or record it points to.
        word.store(link.to_word(), Ordering::Release);
    }

    /// Inserts `record` into the tree.
    ///
    /// # Panics
    /// Panics if the tree already contains the record's key.
    pub fn insert(&self, records: &Records, bump: &mut Bump, record: Offset) {
        let key = records.key(record);
        let arena = &records.arena;
        let leaf = NodeLink::for_leaf(record);
        let (mut slot, mut link) = (0, self.root());
        if link == NodeLink::NONE {
            self.store_link(records, 0, leaf);
            return;
        }
        // `agreed` is the number of leading key bytes known to match every key under `link`. It stops growing once path
        // compression skips a byte. `above` is the smallest depth at which a new node can be inserted at `slot`.
        let (mut agreed, mut above) = (0, 0);
        let parting = loop {
            let depth = link.depth();
            match link.node_shape() {
                NodeShape::List(_) | NodeShape::Direct if depth < key.len() => {
                    let place = link.find_child_slot(arena, u32::from(key[depth]));
                    let child = place.map_or(NodeLink::NONE, |at| {
                        NodeLink::from_word(arena.word(at).load(Ordering::Relaxed))
                    });
                    if let (Some(at), true) = (place, child != NodeLink::NONE) {
                        agreed = if agreed == depth { depth + 1 } else { agreed };
                        above = depth + 1;
                        (slot, link) = (at, child);
                        continue;
                    }
                    if agreed == depth {
                        break Divergence {
                            at: depth,
                            found: None,
                        };
                    }
                }
                NodeShape::End if depth < key.len() => {
                    above = depth;
                    slot = link.offset() + GOES_ON;
                    link = link.child(arena, GOES_ON);
                    continue;
                }
                _ => {}
            }
            break divergence_from_record(records, key, any_record_in_subtree(records, link));
        };
        if parting.at < above {
            (slot, link) = self.descend_to_depth(records, key, parting.at);
        }
        self.insert_branch(records, bump, (slot, link), leaf, parting);
    }

    /// Prefetches the nodes and records that inserting `keys` will read. The descents take turns, so that their cache
    /// misses overlap.
    pub fn prefetch_paths(&self, records: &Records, keys: &[&[u8]]) {
        let arena = &records.arena;
        let (mut links, mut has_moved) = ([self.root(); PREFETCHED_KEYS], true);
        while core::mem::take(&mut has_moved) {
            for (link, key) in links.iter_mut().zip(keys) {
                let branch = |link: NodeLink| key.get(link.depth()).map_or(0, |it| u32::from(*it));
                let child = match link.node_shape() {
                    NodeShape::None | NodeShape::Leaf => continue,
                    NodeShape::End => link.child(arena, GOES_ON),
                    NodeShape::List(_) | NodeShape::Direct => link.child(arena, branch(*link)),
                };
                *link = match child == NodeLink::NONE {
                    true => link
                        .first_child_at_or_after(arena, 0)
                        .map_or(child, |it| it.1),
                    false => child,
                };
                match link.node_shape() {
                    NodeShape::Direct => arena.prefetch(link.offset() + branch(*link), 1),
                    _ => arena.prefetch(link.offset(), 2),
                }
                has_moved = true;
            }
        }
        // An overwrite also reads the key's newest version.
        for link in links.iter().filter(|it| it.node_shape() == NodeShape::Leaf) {
            arena.prefetch(records.newest_version(link.offset()), 1);
        }
    }

    /// Follows `key` from the root to the first leaf, or the first node whose depth is at least `depth`, and returns
    /// its slot and link. An `End` node at exactly `depth` is passed through if `key` is longer than `depth`.
    fn descend_to_depth(&self, records: &Records, key: &[u8], depth: usize) -> (Offset, NodeLink) {
        let arena = &records.arena;
        let (mut slot, mut link) = (0, self.root());
        loop {
            let at = match link.node_shape() {
                NodeShape::None | NodeShape::Leaf => return (slot, link),
                NodeShape::End if link.depth() <= depth && link.depth() < key.len() => {
                    link.offset() + GOES_ON
                }
                NodeShape::List(_) | NodeShape::Direct if link.depth() < depth => link
                    .find_child_slot(arena, u32::from(key[link.depth()]))
                    .expect("the radix tree must have a branch for an already matched prefix"),
                _ => return (slot, link),
            };
            slot = at;
            link = NodeLink::from_word(arena.word(at).load(Ordering::Acquire));
        }
    }

    /// Inserts `leaf` next to the subtree `link`, whose keys diverge from the leaf's key at `parting`. This either adds
    /// a child to the existing node or creates a new parent node.
    fn insert_branch(
        &self,
        records: &Records,
        bump: &mut Bump,
        (slot, link): (Offset, NodeLink),
        leaf: NodeLink,
        parting: Divergence,
    ) {
        let arena = &records.arena;
        let key = records.key(leaf.offset());
        let depth = parting.at;
        let is_branching = matches!(link.node_shape(), NodeShape::List(_) | NodeShape::Direct);
        let node = match (key.get(depth), parting.found) {
            (Some(&byte), _) if is_branching && link.depth() == depth => {
                match link.add_child_or_grow(arena, bump, (byte, leaf)) {
                    Some(longer) => longer,
                    None => return,
                }
            }
            (Some(&byte), Some(found)) => {
                NodeLink::allocate_two_child_node(arena, bump, depth, (found, link), (byte, leaf))
            }
            (Some(_), None) => NodeLink::allocate_end_node(arena, bump, depth, link, leaf),
            (None, Some(_)) => NodeLink::allocate_end_node(arena, bump, depth, leaf, link),
            (None, None) => panic!("a key must not be inserted into the radix tree twice"),
        };
        self.store_link(records, slot, node);
    }

    /// Searches for `key` and returns the point at which it diverges from the closest key in the tree. Returns `None`
    /// if the tree is empty.
    pub fn find_divergence(&self, records: &Records, key: &[u8]) -> Option<Divergence> {
        let mut link = self.root();
        loop {
            let depth = link.depth();
            let child = match link.node_shape() {
                NodeShape::None => return None,
                NodeShape::Leaf => break,
                NodeShape::End if key.len() > depth => link.child(&records.arena, GOES_ON),
                NodeShape::End => link.child(&records.arena, ENDS),
                NodeShape::List(_) | NodeShape::Direct => match key.get(depth) {
                    Some(&byte) => link.child(&records.arena, u32::from(byte)),
                    None => break,
                },
            };
            if child == NodeLink::NONE {
                break;
            }
            link = child;
        }
        Some(divergence_from_record(
            records,
            key,
            any_record_in_subtree(records, link),
        ))
    }
}

/// Returns a record from the subtree `link`, which must not be `NodeLink::NONE`.
fn any_record_in_subtree(records: &Records, link: NodeLink) -> Offset {
    let mut link = link;
    while link.node_shape() != NodeShape::Leaf {
        let (_, child) = link
            .first_child_at_or_after(&records.arena, 0)
            .expect("an inner radix tree node must have a child");
        link = child;
    }
    link.offset()
}

/// Returns the point at which `key` diverges from the key of `record`.
fn divergence_from_record(records: &Records, key: &[u8], record: Offset) -> Divergence {
    let found = records.key(record);
    let at = common_prefix_len(key, found);
    Divergence {
        at,
        found: found.get(at).copied(),
    }
}

/// Returns the length of the common prefix of `a` and `b`, in bytes.
#[inline]
fn common_prefix_len(a: &[u8], b: &[u8]) -> usize {
    let (a_words, b_words) = (a.as_chunks::<8>().0, b.as_chunks::<8>().0);
    for (at, (a, b)) in a_words.iter().zip(b_words).enumerate() {
        let differ = u64::from_le_bytes(*a) ^ u64::from_le_bytes(*b);
        if differ != 0 {
            return at * 8 + differ.trailing_zeros() as usize / 8;
        }
    }
    let at = a_words.len().min(b_words.len()) * 8;
    at + a[at..]
        .iter()
        .zip(&b[at..])
        .take_while(|(a, b)| a == b)
        .count()
}
