//! In-order iteration over the radix tree.
//!
//! The iterator records which branch it took at each node on the path from the root. Even if the tree changes
//! concurrently, each step therefore makes progress and never skips a key that existed when the path was recorded.

use core::cmp::Ordering;

use super::arena::Offset;
use super::node::{GOES_ON, NodeLink, NodeShape};
use super::radix::Radix;
use super::record::Records;

/// A bidirectional iterator over the radix tree's records, in key order.
#[derive(Clone, Debug, Default)]
pub struct TreeWalk {
    /// The path from the root to the current record: each node, with the branch taken from it.
    way: Vec<(NodeLink, u32)>,
    /// The offset of the current record, or 0 if the iterator is not on a record.
    record: Offset,
}

impl TreeWalk {
    /// Returns the offset of the current record, or 0 if the iterator is not on a record.
    #[inline]
    pub fn current_record(&self) -> Offset {
        self.record
    }

    /// Moves to the record with the smallest key.
    pub fn seek_first(&mut self, tree: &Radix, records: &Records) {
        self.way.clear();
        self.descend_to_first(records, tree.root());
    }

    /// Moves to the record with the largest key.
    pub fn seek_last(&mut self, tree: &Radix, records: &Records) {
        self.way.clear();
        self.descend_to_last(records, tree.root());
    }

    /// Moves to the next record in key order.
    #[inline]
    pub fn next(&mut self, records: &Records) {
        while let Some((node, branch)) = self.way.last_mut() {
            if let Some((after, link)) = node.first_child_at_or_after(&records.arena, *branch + 1) {
                node.prefetch_upcoming_children(&records.arena, *branch, after);
                *branch = after;
                self.descend_to_first(records, link);
                return;
            }
            self.way.pop();
        }
        self.record = 0;
    }

    /// Moves to the previous record in key order.
    pub fn previous(&mut self, records: &Records) {
        while let Some((node, branch)) = self.way.last_mut() {
            if let Some((before, link)) = node.last_child_before(&records.arena, *branch) {
                *branch = before;
                self.descend_to_last(records, link);
                return;
            }
            self.way.pop();
        }
        self.record = 0;
    }

    /// Moves to the first record whose key is `key` or greater.
    pub fn seek(&mut self, tree: &Radix, records: &Records, key: &[u8]) {
        self.way.clear();
        let Some(parting) = tree.find_divergence(records, key) else {
            self.record = 0;
            return;
        };
        let link = self.descend_to_depth(tree, records, key, parting.at);
        match key.get(parting.at) {
            // `key` is a prefix of (or equal to) every key in this subtree, so the subtree's first record is the
            // target.
            None => self.descend_to_first(records, link),
            Some(&byte) => match parting.found {
                Some(found) if found > byte && !self.is_at_branch_node(parting.at) => {
                    self.descend_to_first(records, link);
                }
                _ => self.next(records),
            },
        }
    }

    /// Moves to the last record whose key is less than `key`.
    pub fn seek_before(&mut self, tree: &Radix, records: &Records, key: &[u8]) {
        self.seek(tree, records, key);
        if self.record == 0 {
            self.seek_last(tree, records);
        } else {
            self.previous(records);
        }
        // A concurrent insert may have added a key at or after `key` just before the seek position, so keep stepping
        // back until the key is smaller.
        while self.record != 0 && records.key(self.record).cmp(key) != Ordering::Less {
            self.previous(records);
        }
    }

    /// Follows `key` from the root, recording the path, and returns the first leaf or node whose depth is at least
    /// `depth`. At a list or direct node of exactly that depth, it records the branch for the key's next byte, even if
    /// no such child exists, and returns a null link.
    fn descend_to_depth(
        &mut self,
        tree: &Radix,
        records: &Records,
        key: &[u8],
        depth: usize,
    ) -> NodeLink {
        let mut link = tree.root();
        loop {
            let branch = match link.node_shape() {
                NodeShape::None | NodeShape::Leaf => return link,
                NodeShape::End if link.depth() <= depth && link.depth() < key.len() => GOES_ON,
                NodeShape::List(_) | NodeShape::Direct if link.depth() <= depth => {
                    match key.get(link.depth()) {
                        Some(&byte) => u32::from(byte),
                        None => return link,
                    }
                }
                _ => return link,
            };
            self.way.push((link, branch));
            if link.depth() == depth && link.node_shape() != NodeShape::End {
                return NodeLink::NONE;
            }
            link = link.child(&records.arena, branch);
        }
    }

    /// Returns whether the last node on the current path is a list or direct node at `depth`.
    fn is_at_branch_node(&self, depth: usize) -> bool {
        self.way
            .last()
            .is_some_and(|(node, _)| node.depth() == depth && node.node_shape() != NodeShape::End)
    }

    #[inline]
    fn descend_to_first(&mut self, records: &Records, link: NodeLink) {
        let mut link = link;
        while !matches!(link.node_shape(), NodeShape::Leaf | NodeShape::None) {
            link.prefetch_children(&records.arena);
            let Some((branch, child)) = link.first_child_at_or_after(&records.arena, 0) else {
                break;
            };
            self.way.push((link, branch));
            link = child;
        }
        self.record = link.offset();
    }

    fn descend_to_last(&mut self, records: &Records, link: NodeLink) {
        let mut link = link;
        while !matches!(link.node_shape(), NodeShape::Leaf | NodeShape::None) {
            link.prefetch_children(&records.arena);
            let Some((branch, child)) = link.last_child_before(&records.arena, u32::MAX) else {
                break;
            };
            self.way.push((link, branch));
            link = child;
        }
        self.record = link.offset();
    }
}
