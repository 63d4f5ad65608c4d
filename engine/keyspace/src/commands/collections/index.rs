//! The order-statistic index of a sorted set: a B+ tree in which each inner node knows how many entries each child has.
//!
//! | Element | Value |
//! |---|---|
//! | `i` id:8 | a node: the number of children and their ids as varints, then entries |
//! | `c` id:8 | an inner node's counts, one varint per child |
//! | `u` score:8 key | the text of a long separator |
//!
//! ```text
//! entry = score:8  length:1  key
//! ```
//!
//! A leaf has no children, and its entries are the members in order. The entries of an inner node are separators: entry
//! `n` is greater than everything in child `n`, and at most the first entry of child `n + 1`. The body of the sorted
//! set's `KeyRecord` holds the id of the root and the next unused id.
//!
//! Finding a member's rank, or the member at a rank, takes two point reads per level, and a million members need four
//! levels. An insertion changes a count on every level, so the counts are stored apart from the much larger separators.
//! It then rewrites one leaf and a few dozen bytes per level. A command keeps the nodes that it has read, and writes each
//! changed node once.
//!
//! A [`sequence`](super::sequence) uses the same tree for entries that aren't sorted, and reaches them only by rank.

use core::cmp::Ordering;
use core::ops::Range;

use bytes::{Buf as _, Bytes};
use kvorum_base::codec::{Reader, put_varint};
use smallvec::SmallVec;

use super::{corruption_error, names, numbered_key, read_required_element};
use crate::data::{DataKey, Fallible, KeyRecord, Keyspace};

const NODE: u8 = b'i';
const COUNTS: u8 = b'c';
const SEPARATOR_TEXT: u8 = b'u';
/// The maximum number of members in a leaf.
const LEAF_ENTRIES_MAX: usize = 32;
/// The number of entries that a bulk insertion adds to a leaf at once. One split is then always enough, and appending
/// leaves the leaves three quarters full.
const BULK_ENTRIES: usize = LEAF_ENTRIES_MAX * 3 / 4;
/// The maximum number of children of an inner node.
const CHILDREN_MAX: usize = 64;
/// The size of an entry without its key, in bytes.
const ENTRY_HEAD_BYTES: usize = 9;

/// A score as an integer with the same order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct OrderedScore(pub(super) u64);

impl OrderedScore {
    const SIGN: u64 = 1 << 63;

    pub(super) fn new(score: f64) -> Self {
        // Adding 0.0 turns -0.0 into 0.0.
        let bits = (score + 0.0).to_bits();
        Self(if bits & Self::SIGN == 0 {
            bits | Self::SIGN
        } else {
            !bits
        })
    }

    pub(super) fn to_f64(self) -> f64 {
        f64::from_bits(if self.0 & Self::SIGN == 0 {
            !self.0
        } else {
            self.0 & !Self::SIGN
        })
    }
}

/// A score and the key of a member.
pub(super) type IndexEntry = (OrderedScore, Bytes);

/// The entries of a node in their stored form, so that a search doesn't have to decode them.
#[derive(Debug, Default)]
struct PackedEntries {
    bytes: Bytes,
    /// The offset at which each entry ends.
    ends: SmallVec<[u32; CHILDREN_MAX]>,
}

impl PackedEntries {
    fn parse(bytes: Bytes) -> Fallible<Self> {
        let (mut ends, mut end) = (SmallVec::new(), 0);
        while let Some(length) = bytes.get(end + ENTRY_HEAD_BYTES - 1) {
            end += ENTRY_HEAD_BYTES + usize::from(*length);
            ends.push(end as u32);
        }
        if end == bytes.len() {
            Ok(Self { bytes, ends })
        } else {
            Err(corruption_error())
        }
    }

    fn encode_entry(score: OrderedScore, key: &[u8]) -> Bytes {
        let mut packed = Vec::with_capacity(ENTRY_HEAD_BYTES + key.len());
        Self::encode_entry_into(&mut packed, score, key);
        packed.into()
    }

    fn encode_entry_into(packed: &mut Vec<u8>, score: OrderedScore, key: &[u8]) {
        packed.extend_from_slice(&score.0.to_be_bytes());
        packed.push(key.len() as u8);
        packed.extend_from_slice(key);
    }

    fn len(&self) -> usize {
        self.ends.len()
    }

    fn encoded_range(&self, entries: Range<usize>) -> &[u8] {
        let start = |entry: usize| {
            entry
                .checked_sub(1)
                .map_or(0, |before| self.ends[before] as usize)
        };
        &self.bytes[start(entries.start)..start(entries.end)]
    }

    fn score_and_key_at(&self, at: usize) -> (OrderedScore, &[u8]) {
        let mut entry = self.encoded_range(at..at + 1);
        (OrderedScore(entry.get_u64()), &entry[1..])
    }

    fn owned_entry(&self, at: usize) -> IndexEntry {
        let (score, key) = self.score_and_key_at(at);
        (score, self.bytes.slice_ref(key))
    }

    /// Replaces a range of entries with other packed entries.
    fn splice(&mut self, entries: Range<usize>, with: &[u8]) -> Fallible<()> {
        let parts = [
            self.encoded_range(0..entries.start),
            with,
            self.encoded_range(entries.end..self.len()),
        ];
        *self = Self::parse(parts.concat().into())?;
        Ok(())
    }
}

/// The elements of the collection that an index belongs to.
pub(super) struct IndexStorage<'a, 'k> {
    keyspace: &'a mut Keyspace<'k>,
    of: &'a KeyRecord,
}

impl<'a, 'k> IndexStorage<'a, 'k> {
    pub(super) fn new(keyspace: &'a mut Keyspace<'k>, of: &'a KeyRecord) -> Self {
        Self { keyspace, of }
    }
}

fn separator_key(score: OrderedScore, key: &[u8]) -> DataKey {
    let mut element = numbered_key(SEPARATOR_TEXT, score.0);
    element.extend_from_slice(key);
    element
}

#[derive(Debug, Default)]
struct IndexNode {
    entries: PackedEntries,
    children: Vec<IndexChild>,
    /// Whether the entries or the ids of the children differ from the stored ones.
    is_changed: bool,
    stored_counts: Bytes,
}

/// A reference to a node, which is read when it is first needed.
#[derive(Debug)]
struct IndexChild {
    id: u64,
    /// The number of members under the node.
    count: u64,
    node: Option<Box<IndexNode>>,
}

impl IndexChild {
    fn new(id: u64, entries: PackedEntries, children: Vec<Self>) -> Self {
        let node = IndexNode {
            entries,
            children,
            is_changed: true,
            stored_counts: Bytes::new(),
        };
        Self {
            id,
            count: node.member_count(),
            node: Some(Box::new(node)),
        }
    }

    fn get_or_load_node(&mut self, storage: &mut IndexStorage<'_, '_>) -> Fallible<&mut IndexNode> {
        let node = match self.node.take() {
            Some(node) => node,
            None => Box::new(self.read_node(storage)?),
        };
        Ok(self.node.insert(node))
    }

    fn read_node(&self, storage: &mut IndexStorage<'_, '_>) -> Fallible<IndexNode> {
        let stored =
            read_required_element(storage.keyspace, storage.of, &numbered_key(NODE, self.id))?;
        let (mut reader, mut node) = (Reader::new(&stored), IndexNode::default());
        let children = reader.varint()?;
        if children > 0 {
            node.stored_counts = read_required_element(
                storage.keyspace,
                storage.of,
                &numbered_key(COUNTS, self.id),
            )?;
            node.children.reserve(CHILDREN_MAX.min(children as usize));
            let mut counts = Reader::new(&node.stored_counts);
            for _ in 0..children {
                node.children.push(Self {
                    id: reader.varint()?,
                    count: counts.varint()?,
                    node: None,
                });
            }
        }
        node.entries = PackedEntries::parse(stored.slice_ref(reader.rest()))?;
        let is_valid = node.member_count() == self.count
            && (node.is_leaf() || node.entries.len() + 1 == node.children.len());
        if is_valid {
            Ok(node)
        } else {
            Err(corruption_error())
        }
    }

    /// Writes the changed nodes of this subtree.
    fn write_changed_nodes(&self, storage: &mut IndexStorage<'_, '_>) -> Fallible<()> {
        let Some(node) = &self.node else {
            return Ok(());
        };
        if node.is_changed {
            let mut stored =
                Vec::with_capacity(1 + 3 * node.children.len() + node.entries.bytes.len());
            put_varint(&mut stored, node.children.len() as u64);
            node.children
                .iter()
                .for_each(|child| put_varint(&mut stored, child.id));
            stored.extend_from_slice(&node.entries.bytes);
            storage.keyspace.put_element(
                storage.of,
                &numbered_key(NODE, self.id),
                stored.into(),
            )?;
        }
        let mut counts = Vec::with_capacity(2 * node.children.len());
        node.children
            .iter()
            .for_each(|child| put_varint(&mut counts, child.count));
        if counts != node.stored_counts {
            storage.keyspace.put_element(
                storage.of,
                &numbered_key(COUNTS, self.id),
                counts.into(),
            )?;
        }
        node.children
            .iter()
            .try_for_each(|child| child.write_changed_nodes(storage))
    }

    /// Deletes the node from the store, and returns its contents.
    fn delete_and_take_node(mut self, storage: &mut IndexStorage<'_, '_>) -> Fallible<IndexNode> {
        let node = core::mem::take(self.get_or_load_node(storage)?);
        storage
            .keyspace
            .delete_element(storage.of, &numbered_key(NODE, self.id))?;
        if !node.is_leaf() {
            storage
                .keyspace
                .delete_element(storage.of, &numbered_key(COUNTS, self.id))?;
        }
        Ok(node)
    }

    /// Inserts `count` packed entries at one place.
    fn insert(
        &mut self,
        storage: &mut IndexStorage<'_, '_>,
        next_id: &mut u64,
        place: InsertPosition<'_>,
        packed: &[u8],
        count: u64,
    ) -> Fallible<()> {
        let node = self.get_or_load_node(storage)?;
        let (at, place) = match place {
            InsertPosition::Sorted(target) => (node.binary_search(storage, target)?, place),
            InsertPosition::Rank(rank) if node.is_leaf() || rank == 0 => (rank as usize, place),
            InsertPosition::Rank(rank) => {
                let (at, previous) = node.child_index_and_rank(rank - 1);
                (at, InsertPosition::Rank(previous + 1))
            }
        };
        if node.is_leaf() {
            node.splice(at..at, packed)?;
        } else {
            node.children[at].insert(storage, next_id, place, packed, count)?;
            node.split_if_overfull(storage, next_id, at)?;
        }
        self.count += count;
        Ok(())
    }

    fn remove(
        &mut self,
        storage: &mut IndexStorage<'_, '_>,
        next_id: &mut u64,
        rank: u64,
    ) -> Fallible<IndexEntry> {
        let node = self.get_or_load_node(storage)?;
        let removed = if node.is_leaf() {
            let at = rank as usize;
            let removed = node.entries.owned_entry(at);
            node.splice(at..at + 1, &[])?;
            removed
        } else {
            let (at, rank) = node.child_index_and_rank(rank);
            let removed = node.children[at].remove(storage, next_id, rank)?;
            node.merge_if_underfull(storage, next_id, at)?;
            removed
        };
        self.count -= 1;
        Ok(removed)
    }
}

/// A score and a whole member to search for.
type IndexTarget<'a> = (OrderedScore, &'a [u8]);

/// Where new entries go.
#[derive(Clone, Copy)]
enum InsertPosition<'a> {
    Sorted(IndexTarget<'a>),
    Rank(u64),
}

impl IndexNode {
    fn is_leaf(&self) -> bool {
        self.children.is_empty()
    }

    fn member_count(&self) -> u64 {
        if self.is_leaf() {
            self.entries.len() as u64
        } else {
            self.children.iter().map(|child| child.count).sum()
        }
    }

    /// Returns the number of members or children, and its maximum.
    fn len_and_capacity(&self) -> (usize, usize) {
        if self.is_leaf() {
            (self.entries.len(), LEAF_ENTRIES_MAX)
        } else {
            (self.children.len(), CHILDREN_MAX)
        }
    }

    fn splice(&mut self, entries: Range<usize>, with: &[u8]) -> Fallible<()> {
        self.is_changed = true;
        self.entries.splice(entries, with)
    }

    /// Returns the child that contains the member at `rank`, and the member's rank within that child.
    fn child_index_and_rank(&self, mut rank: u64) -> (usize, u64) {
        let mut at = 0;
        while rank >= self.children[at].count {
            rank -= self.children[at].count;
            at += 1;
        }
        (at, rank)
    }

    /// Returns the whole text of a member or a separator.
    fn read_full_name(&self, storage: &mut IndexStorage<'_, '_>, at: usize) -> Fallible<Bytes> {
        let (score, key) = self.entries.owned_entry(at);
        match !self.is_leaf() && names::is_long(&key) {
            true => {
                read_required_element(storage.keyspace, storage.of, &separator_key(score, &key))
            }
            false => names::load_full_name(storage.keyspace, storage.of, key),
        }
    }

    fn compare_entry_to_target(
        &self,
        storage: &mut IndexStorage<'_, '_>,
        at: usize,
        (score, member): IndexTarget<'_>,
    ) -> Fallible<Ordering> {
        let (own_score, key) = self.entries.score_and_key_at(at);
        if !names::is_long(key) {
            return Ok((own_score, key).cmp(&(score, member)));
        }
        let prefix = &member[..member.len().min(names::PREFIX_BYTES)];
        match (own_score, &key[..names::PREFIX_BYTES]).cmp(&(score, prefix)) {
            Ordering::Equal => Ok(self.read_full_name(storage, at)?[..].cmp(member)),
            order => Ok(order),
        }
    }

    /// In a leaf, returns the number of members before the target. In an inner node, returns the index of the child
    /// that the target belongs in.
    fn binary_search(
        &self,
        storage: &mut IndexStorage<'_, '_>,
        target: IndexTarget<'_>,
    ) -> Fallible<usize> {
        let (mut low, mut high) = (0, self.entries.len());
        while low < high {
            let middle = low.midpoint(high);
            match self.compare_entry_to_target(storage, middle, target)? {
                Ordering::Less => low = middle + 1,
                Ordering::Equal => return Ok(middle + usize::from(!self.is_leaf())),
                Ordering::Greater => high = middle,
            }
        }
        Ok(low)
    }

    /// Creates the shortest separator between a leaf's entry `at` and the entry before it.
    fn new_separator(&self, storage: &mut IndexStorage<'_, '_>, at: usize) -> Fallible<Bytes> {
        let (score, _) = self.entries.score_and_key_at(at);
        if self.entries.score_and_key_at(at - 1).0 != score {
            return Ok(PackedEntries::encode_entry(score, b""));
        }
        let (before, after) = (
            self.read_full_name(storage, at - 1)?,
            self.read_full_name(storage, at)?,
        );
        let shared = before
            .iter()
            .zip(&after)
            .take_while(|(one, other)| one == other)
            .count();
        let text = after.get(..=shared).ok_or_else(corruption_error)?;
        let key = names::key_for_name(text);
        if names::is_long(&key) {
            // A separator can outlive the member that it came from, so it has its own copy of the text.
            storage.keyspace.put_element(
                storage.of,
                &separator_key(score, &key),
                after.slice_ref(text),
            )?;
        }
        Ok(PackedEntries::encode_entry(score, &key))
    }

    /// Splits child `at` in half if it is too large.
    fn split_if_overfull(
        &mut self,
        storage: &mut IndexStorage<'_, '_>,
        next_id: &mut u64,
        at: usize,
    ) -> Fallible<()> {
        let left = self.children[at].get_or_load_node(storage)?;
        let (size, most) = left.len_and_capacity();
        if size <= most {
            return Ok(());
        }
        let (half, end) = (size / 2, left.entries.len());
        let entries = PackedEntries::parse(Bytes::copy_from_slice(
            left.entries.encoded_range(half..end),
        ))?;
        let (separator, kept, children) = match left.is_leaf() {
            true => (left.new_separator(storage, half)?, half, Vec::new()),
            // The separator between the halves moves up.
            false => (
                Bytes::copy_from_slice(left.entries.encoded_range(half - 1..half)),
                half - 1,
                left.children.split_off(half),
            ),
        };
        left.splice(kept..end, &[])?;
        let right = IndexChild::new(*next_id, entries, children);
        *next_id += 1;
        self.children[at].count -= right.count;
        self.children.insert(at + 1, right);
        self.splice(at..at, &separator)
    }

    /// Merges child `at` with a neighbor if it is less than a quarter full. If the result is too large, it is split evenly.
    fn merge_if_underfull(
        &mut self,
        storage: &mut IndexStorage<'_, '_>,
        next_id: &mut u64,
        at: usize,
    ) -> Fallible<()> {
        let (size, most) = self.children[at]
            .get_or_load_node(storage)?
            .len_and_capacity();
        if size >= most / 4 {
            return Ok(());
        }
        let at = at.saturating_sub(1);
        let right = self.children.remove(at + 1).delete_and_take_node(storage)?;
        let moved = right.member_count();
        let separator = match (right.is_leaf(), self.entries.score_and_key_at(at)) {
            // The separator between inner nodes moves down.
            (false, _) => self.entries.encoded_range(at..at + 1),
            (true, (score, key)) => {
                if names::is_long(key) {
                    storage
                        .keyspace
                        .delete_element(storage.of, &separator_key(score, key))?;
                }
                &[]
            }
        };
        let left = self.children[at].get_or_load_node(storage)?;
        let end = left.entries.len();
        left.splice(end..end, &[separator, &right.entries.bytes].concat())?;
        left.children.extend(right.children);
        self.children[at].count += moved;
        self.splice(at..at + 1, &[])?;
        self.split_if_overfull(storage, next_id, at)
    }
}

/// The members of a sorted set, ordered by score and then by their bytes.
#[derive(Debug)]
pub(super) struct RankIndex {
    root: IndexChild,
    next_id: u64,
}

impl RankIndex {
    /// Creates an index whose nodes get the ids from `first_id` up.
    pub(super) fn empty(first_id: u64) -> Self {
        Self {
            root: IndexChild::new(first_id, PackedEntries::default(), Vec::new()),
            next_id: first_id + 1,
        }
    }

    /// Opens an index of `len` entries. `body` holds what [`save_and_encode_header`](Self::save_and_encode_header)
    /// returned.
    pub(super) fn open(len: u64, body: &mut Reader<'_>) -> Fallible<Self> {
        Ok(Self {
            root: IndexChild {
                id: body.varint()?,
                count: len,
                node: None,
            },
            next_id: body.varint()?,
        })
    }

    /// Writes the changed nodes, and returns the id of the root and the next unused id, for the caller to store.
    pub(super) fn save_and_encode_header(
        &self,
        storage: &mut IndexStorage<'_, '_>,
    ) -> Fallible<Bytes> {
        self.root.write_changed_nodes(storage)?;
        let mut body = Vec::new();
        put_varint(&mut body, self.root.id);
        put_varint(&mut body, self.next_id);
        Ok(body.into())
    }

    /// Deletes the only node of an index without entries.
    pub(super) fn delete_empty_root(self, storage: &mut IndexStorage<'_, '_>) -> Fallible<()> {
        self.root.delete_and_take_node(storage).map(drop)
    }

    pub(super) fn len(&self) -> u64 {
        self.root.count
    }

    /// Returns the number of members that come before the target.
    pub(super) fn rank(
        &mut self,
        storage: &mut IndexStorage<'_, '_>,
        target: IndexTarget<'_>,
    ) -> Fallible<u64> {
        let (mut node, mut rank) = (self.root.get_or_load_node(storage)?, 0);
        loop {
            let at = node.binary_search(storage, target)?;
            if node.is_leaf() {
                return Ok(rank + at as u64);
            }
            rank += node.children[..at]
                .iter()
                .map(|child| child.count)
                .sum::<u64>();
            node = node.children[at].get_or_load_node(storage)?;
        }
    }

    /// Returns the entry at `rank`, which must be less than the number of members.
    pub(super) fn get(
        &mut self,
        storage: &mut IndexStorage<'_, '_>,
        mut rank: u64,
    ) -> Fallible<IndexEntry> {
        let mut node = self.root.get_or_load_node(storage)?;
        while !node.is_leaf() {
            let at;
            (at, rank) = node.child_index_and_rank(rank);
            node = node.children[at].get_or_load_node(storage)?;
        }
        Ok(node.entries.owned_entry(rank as usize))
    }

    /// Adds a member that isn't in the index. `key` is the member's key.
    pub(super) fn insert(
        &mut self,
        storage: &mut IndexStorage<'_, '_>,
        new: IndexTarget<'_>,
        key: &[u8],
    ) -> Fallible<()> {
        let packed = PackedEntries::encode_entry(new.0, key);
        self.insert_packed(storage, InsertPosition::Sorted(new), &packed, 1)
    }

    /// Inserts scores and keys so that the first has the given rank. In a sorted index, they must go at the end, because
    /// the existing separators aren't checked.
    pub(super) fn insert_at(
        &mut self,
        storage: &mut IndexStorage<'_, '_>,
        mut rank: u64,
        mut entries: impl Iterator<Item = (OrderedScore, impl AsRef<[u8]>)>,
    ) -> Fallible<()> {
        let mut packed = Vec::new();
        loop {
            let mut count = 0;
            for (score, key) in entries.by_ref().take(BULK_ENTRIES) {
                PackedEntries::encode_entry_into(&mut packed, score, key.as_ref());
                count += 1;
            }
            if count == 0 {
                return Ok(());
            }
            storage.keyspace.charge(1);
            storage.keyspace.check_time()?;
            self.insert_packed(storage, InsertPosition::Rank(rank), &packed, count)?;
            rank += count;
            packed.clear();
        }
    }

    fn insert_packed(
        &mut self,
        storage: &mut IndexStorage<'_, '_>,
        place: InsertPosition<'_>,
        packed: &[u8],
        count: u64,
    ) -> Fallible<()> {
        self.root
            .insert(storage, &mut self.next_id, place, packed, count)?;
        let (size, most) = self.root.get_or_load_node(storage)?.len_and_capacity();
        if size > most {
            let old_root = IndexChild {
                node: self.root.node.take(),
                ..self.root
            };
            self.root = IndexChild::new(self.next_id, PackedEntries::default(), vec![old_root]);
            self.next_id += 1;
            self.root.get_or_load_node(storage)?.split_if_overfull(
                storage,
                &mut self.next_id,
                0,
            )?;
        }
        Ok(())
    }

    /// Removes the entry at `rank`, which must be less than the number of members.
    pub(super) fn remove(
        &mut self,
        storage: &mut IndexStorage<'_, '_>,
        rank: u64,
    ) -> Fallible<IndexEntry> {
        let removed = self.root.remove(storage, &mut self.next_id, rank)?;
        if let [only] = &mut self.root.get_or_load_node(storage)?.children[..] {
            let only = IndexChild {
                node: only.node.take(),
                ..*only
            };
            core::mem::replace(&mut self.root, only).delete_and_take_node(storage)?;
        }
        Ok(removed)
    }
}
