//! The layout of the radix tree's nodes in the arena.
//!
//! A link is a tagged pointer to a node or a record. It includes the target's type and depth, so descending one level
//! reads only the node itself:
//!
//! | Bits | Link field |
//! |---|---|
//! | 0..32 | The arena offset |
//! | 32..36 | The node type (shape) |
//! | 40..64 | The depth. All keys in the subtree share this many leading bytes, and the node branches on the next byte. |
//!
//! | Shape | Words | Contents |
//! |---|---|---|
//! | None | | Nothing |
//! | Leaf | | A record |
//! | End | 2 | Word 0 links to the key that ends at this depth, and word 1 links to the longer keys. |
//! | List of 3, 7, 15, 31 or 63 | 4, 8, 17, 35 or 71 | A one-byte child count, each child's key byte in insertion order (7 in word 0, then 8 per word), and one link per child |
//! | Direct | 256 | One link for each byte value |
//!
//! Only the writer modifies nodes, but a reader can observe any store immediately. Links are therefore stored
//! atomically, a list node's child becomes visible only when the count is incremented, and a full node is replaced by a
//! larger copy and left intact. Nothing that a reader is using is ever freed or changes meaning.

use super::arena::{Arena, Bump, Offset};
use super::sync::{AtomicU64, Ordering};

/// A tagged pointer to a radix tree node or record. It packs the arena offset, node type and depth into 64 bits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NodeLink(u64);

/// The type of node that a `NodeLink` points to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NodeShape {
    /// A null link.
    None,
    /// A leaf, which points to a key's record.
    Leaf,
    /// A node with two children: a key that ends at this depth, and the subtree of longer keys that have it as a
    /// prefix.
    End,
    /// A node that stores its children in an unsorted list with the given capacity.
    List(usize),
    /// A node with 256 child slots, indexed directly by key byte.
    Direct,
}

/// The maximum key length, in bytes. It is limited by the 24-bit depth field of a link.
pub const DEPTH_MAX: usize = (1 << 24) - 1;
/// The number of children that the smallest list node can hold.
const LIST_MIN: usize = 3;
/// The number of children that the largest list node can hold.
const LIST_MAX: usize = 63;
/// The number of child slots in a direct node, one per byte value.
const BYTES: usize = 256;
/// The prefetch distance, in child slots, when iterating over a direct node.
const BRANCHES_AHEAD: usize = 24;
/// The number of CPU cache lines to prefetch per child, which is enough for a typical record.
const LINES_AHEAD: usize = 3;

/// The child index, in a [`NodeShape::End`] node, of the key that ends at the node's depth.
pub const ENDS: u32 = 0;
/// The child index, in a [`NodeShape::End`] node, of the keys that are longer than the node's depth.
pub const GOES_ON: u32 = 1;

impl NodeLink {
    /// The null link.
    pub const NONE: Self = Self(0);

    /// Creates a leaf link that points to `record`.
    #[inline]
    pub fn for_leaf(record: Offset) -> Self {
        Self(1 << 32 | u64::from(record))
    }

    #[inline]
    fn for_inner_node(code: u64, depth: usize, at: Offset) -> Self {
        Self((depth as u64) << 40 | code << 32 | u64::from(at))
    }

    /// Creates a link from the raw 64-bit word stored in the arena.
    #[inline]
    pub fn from_word(word: u64) -> Self {
        Self(word)
    }

    /// Returns the link as a raw 64-bit word to store in the arena.
    #[inline]
    pub fn to_word(self) -> u64 {
        self.0
    }

    /// Returns the arena offset of the node or record that the link points to.
    #[inline]
    pub fn offset(self) -> Offset {
        self.0 as Offset
    }

    /// Returns the node's depth: the length of the prefix, in bytes, that all keys in its subtree are known to share.
    #[inline]
    pub fn depth(self) -> usize {
        (self.0 >> 40) as usize
    }

    /// Returns the type of node that the link points to.
    #[inline]
    pub fn node_shape(self) -> NodeShape {
        match self.0 >> 32 & 0xf {
            0 => NodeShape::None,
            1 => NodeShape::Leaf,
            2 => NodeShape::End,
            3 => NodeShape::Direct,
            code => NodeShape::List((1 << (code - 2)) - 1),
        }
    }

    /// Returns the arena words that make up the node, or an empty slice for a leaf or null link.
    #[inline]
    fn node_words(self, arena: &Arena) -> &[AtomicU64] {
        let count = match self.node_shape() {
            NodeShape::None | NodeShape::Leaf => return &[],
            NodeShape::End => 2,
            NodeShape::List(room) => header_word_count(room) + room,
            NodeShape::Direct => BYTES,
        };
        arena.words(self.offset(), count)
    }

    /// Returns the child for `branch`, or a null link if there is none. `branch` is a key byte, or [`ENDS`] or
    /// [`GOES_ON`] for an `End` node.
    #[inline]
    pub fn child(self, arena: &Arena, branch: u32) -> Self {
        match self.find_child_slot(arena, branch) {
            Some(at) => Self(arena.word(at).load(Ordering::Acquire)),
            None => Self::NONE,
        }
    }

    /// Returns the arena offset of the child slot for `branch`, or `None` if the node has no such slot. In a direct
    /// node, the slot may hold a null link.
    #[inline]
    pub fn find_child_slot(self, arena: &Arena, branch: u32) -> Option<Offset> {
        match self.node_shape() {
            NodeShape::None | NodeShape::Leaf => None,
            NodeShape::End | NodeShape::Direct => Some(self.offset() + branch),
            NodeShape::List(room) => {
                let head = header_word_count(room);
                let words = arena.words(self.offset(), head);
                let first = words[0].load(Ordering::Acquire);
                let count = (first & 0xff) as usize;
                let mut matches = matching_bytes_mask(first, branch as u8) & !0xff;
                let mut word = 0;
                loop {
                    while matches != 0 {
                        let at = word * 8 + matches.trailing_zeros() as usize / 8 - 1;
                        if at < count {
                            return Some(self.offset() + (head + at) as Offset);
                        }
                        matches &= matches - 1;
                    }
                    word += 1;
                    if word * 8 > count {
                        return None;
                    }
                    matches =
                        matching_bytes_mask(words[word].load(Ordering::Relaxed), branch as u8);
                }
            }
        }
    }

    /// Returns the branch value and link of the first child whose branch value is at least `from`.
    #[inline]
    pub fn first_child_at_or_after(self, arena: &Arena, from: u32) -> Option<(u32, Self)> {
        match self.node_shape() {
            NodeShape::None | NodeShape::Leaf => None,
            NodeShape::List(room) => self.nearest_child(arena, room, |branch| {
                (branch >= from).then(|| branch - from)
            }),
            NodeShape::End | NodeShape::Direct => {
                let words = self.node_words(arena);
                (from as usize..words.len()).find_map(|branch| occupied_child(words, branch))
            }
        }
    }

    /// Returns the branch value and link of the last child whose branch value is less than `to`.
    #[inline]
    pub fn last_child_before(self, arena: &Arena, to: u32) -> Option<(u32, Self)> {
        match self.node_shape() {
            NodeShape::None | NodeShape::Leaf => None,
            NodeShape::List(room) => {
                self.nearest_child(arena, room, |branch| (branch < to).then(|| to - branch))
            }
            NodeShape::End | NodeShape::Direct => {
                let words = self.node_words(arena);
                (0..words.len().min(to as usize))
                    .rev()
                    .find_map(|branch| occupied_child(words, branch))
            }
        }
    }

    /// Returns the key byte and link of the list node's child that minimizes `distance`. Children for which `distance`
    /// returns `None` are skipped.
    #[inline]
    fn nearest_child(
        self,
        arena: &Arena,
        room: usize,
        distance: impl Fn(u32) -> Option<u32>,
    ) -> Option<(u32, Self)> {
        let words = self.node_words(arena);
        let count = (words[0].load(Ordering::Acquire) & 0xff) as usize;
        let mut best = None;
        for at in 0..count {
            let byte = key_byte(words, at);
            if let Some(far) = distance(u32::from(byte))
                && best.is_none_or(|(least, _, _)| far < least)
            {
                best = Some((far, u32::from(byte), at));
            }
        }
        let (_, branch, at) = best?;
        let link = Self(words[header_word_count(room) + at].load(Ordering::Acquire));
        Some((branch, link))
    }

    /// Prefetches the node's children into the CPU cache. For a direct node, only the first `BRANCHES_AHEAD` slots are
    /// prefetched.
    #[inline]
    pub fn prefetch_children(self, arena: &Arena) {
        match self.node_shape() {
            NodeShape::List(room) => {
                let words = self.node_words(arena);
                let count = (words[0].load(Ordering::Acquire) & 0xff) as usize;
                prefetch_links(
                    arena,
                    &words[header_word_count(room)..header_word_count(room) + count],
                );
            }
            NodeShape::Direct => prefetch_links(arena, &self.node_words(arena)[..BRANCHES_AHEAD]),
            NodeShape::None | NodeShape::Leaf | NodeShape::End => {}
        }
    }

    /// Prefetches upcoming children of a direct node after an iterator advances from child `from` to child `to`.
    #[inline]
    pub fn prefetch_upcoming_children(self, arena: &Arena, from: u32, to: u32) {
        if self.node_shape() == NodeShape::Direct {
            let ahead = |branch: u32| (branch as usize + BRANCHES_AHEAD).min(BYTES);
            prefetch_links(arena, &self.node_words(arena)[ahead(from)..ahead(to)]);
        }
    }

    /// Allocates an `End` node at `depth`. `ends` links to the key that ends at that depth, and `goes_on` links to the
    /// longer keys.
    pub fn allocate_end_node(
        arena: &Arena,
        bump: &mut Bump,
        depth: usize,
        ends: Self,
        goes_on: Self,
    ) -> Self {
        let at = arena.allocate(bump, 2);
        let words = arena.words(at, 2);
        words[ENDS as usize].store(ends.0, Ordering::Relaxed);
        words[GOES_ON as usize].store(goes_on.0, Ordering::Relaxed);
        Self::for_inner_node(2, depth, at)
    }

    /// Allocates a list node at `depth` with two children.
    pub fn allocate_two_child_node(
        arena: &Arena,
        bump: &mut Bump,
        depth: usize,
        one: (u8, Self),
        other: (u8, Self),
    ) -> Self {
        let node = Self::allocate_list_node(arena, bump, depth, LIST_MIN);
        node.push_list_child(arena, one);
        node.push_list_child(arena, other);
        node
    }

    fn allocate_list_node(arena: &Arena, bump: &mut Bump, depth: usize, room: usize) -> Self {
        let at = arena.allocate(bump, header_word_count(room) + room);
        let code = (room + 1).trailing_zeros() + 2;
        Self::for_inner_node(u64::from(code), depth, at)
    }

    /// Adds a child for a key byte that the node doesn't have yet. If the node is full, returns a larger copy that
    /// includes the child, which the caller must link into the tree.
    pub fn add_child_or_grow(
        self,
        arena: &Arena,
        bump: &mut Bump,
        branch: (u8, Self),
    ) -> Option<Self> {
        let NodeShape::List(room) = self.node_shape() else {
            // Release ordering ensures that a reader that sees the link also sees the node or record it points to.
            arena
                .word(self.offset() + u32::from(branch.0))
                .store(branch.1.0, Ordering::Release);
            return None;
        };
        let words = self.node_words(arena);
        let count = (words[0].load(Ordering::Relaxed) & 0xff) as usize;
        if count < room {
            self.push_list_child(arena, branch);
            return None;
        }
        let longer = if room < LIST_MAX {
            Self::allocate_list_node(arena, bump, self.depth(), room * 2 + 1)
        } else {
            Self::for_inner_node(3, self.depth(), arena.allocate(bump, BYTES))
        };
        for at in 0..count {
            let byte = key_byte(words, at);
            let link = Self(words[header_word_count(room) + at].load(Ordering::Relaxed));
            longer.add_child_in_place(arena, (byte, link));
        }
        longer.add_child_in_place(arena, branch);
        Some(longer)
    }

    /// Adds a child to a list or direct node that is not full.
    #[inline]
    fn add_child_in_place(self, arena: &Arena, branch: (u8, Self)) {
        if let NodeShape::List(_) = self.node_shape() {
            self.push_list_child(arena, branch);
        } else {
            arena
                .word(self.offset() + u32::from(branch.0))
                .store(branch.1.0, Ordering::Relaxed);
        }
    }

    /// Appends a child to a list node that is not full.
    #[inline]
    fn push_list_child(self, arena: &Arena, (byte, link): (u8, Self)) {
        let words = self.node_words(arena);
        let first = words[0].load(Ordering::Relaxed);
        let count = (first & 0xff) as usize;
        let head = words.len() - list_capacity(words.len());
        words[head + count].store(link.0, Ordering::Relaxed);
        let place = count + 1;
        let shifted = u64::from(byte) << (place % 8 * 8);
        let mut first = first + 1;
        if place < 8 {
            first |= shifted;
        } else {
            let word = &words[place / 8];
            word.store(word.load(Ordering::Relaxed) | shifted, Ordering::Relaxed);
        }
        // Release ordering ensures that a reader that sees the new count also sees the child's key byte, link and
        // contents.
        words[0].store(first, Ordering::Release);
    }
}

#[inline]
fn occupied_child(words: &[AtomicU64], branch: usize) -> Option<(u32, NodeLink)> {
    let link = NodeLink(words[branch].load(Ordering::Acquire));
    (link != NodeLink::NONE).then_some((branch as u32, link))
}

/// Returns the key byte of child `at` in a list node. `at` must be less than the node's child count.
#[inline]
fn key_byte(words: &[AtomicU64], at: usize) -> u8 {
    let place = at + 1;
    (words[place / 8].load(Ordering::Relaxed) >> (place % 8 * 8)) as u8
}

/// Returns the number of header words, which hold the child count and key bytes, in a list node with capacity `room`.
#[inline]
const fn header_word_count(room: usize) -> usize {
    room.div_ceil(8)
}

/// Returns the child capacity of a list node that occupies `words` words.
#[inline]
const fn list_capacity(words: usize) -> usize {
    words * 8 / 9
}

/// Compares all eight bytes of `word` with `byte`, and returns a mask with the high bit set in each byte that matches.
#[inline]
const fn matching_bytes_mask(word: u64, byte: u8) -> u64 {
    const LOW: u64 = 0x7f7f_7f7f_7f7f_7f7f;
    let differ = word ^ (byte as u64).wrapping_mul(0x0101_0101_0101_0101);
    !(((differ & LOW) + LOW) | differ | LOW)
}

#[inline]
fn prefetch_links(arena: &Arena, links: &[AtomicU64]) {
    for word in links {
        let link = NodeLink(word.load(Ordering::Relaxed));
        arena.prefetch(link.offset(), LINES_AHEAD);
    }
}
