//! Doubly linked lists of slots. One vector stores each slot's links together with the caller's state for that slot.

use super::{SLOTS_MAX, Slot};

/// The link value that marks the end of a list.
const NONE: Slot = Slot::MAX;
/// The link value of a slot that isn't in any list.
const UNLINKED: Slot = SLOTS_MAX;

#[derive(Clone, Copy, Debug)]
struct ChainNode<T> {
    newer: Slot,
    older: Slot,
    state: T,
}

/// The links and per-slot state for an eviction policy or timing wheel. A slot is in at most one [`List`].
#[derive(Clone, Debug, Default)]
pub(super) struct Chain<T> {
    nodes: Vec<ChainNode<T>>,
}

/// The two ends and the length of one list. Entries are pushed at the newest end and evicted from the oldest end.
#[derive(Clone, Copy, Debug)]
pub(super) struct List {
    newest: Slot,
    oldest: Slot,
    len: usize,
}

impl Default for List {
    fn default() -> Self {
        Self {
            newest: NONE,
            oldest: NONE,
            len: 0,
        }
    }
}

impl List {
    pub(super) fn len(&self) -> usize {
        self.len
    }

    /// Returns the slot at the oldest end, or `None` if the list is empty.
    pub(super) fn oldest(&self) -> Option<Slot> {
        (self.oldest != NONE).then_some(self.oldest)
    }
}

impl<T: Copy + Default> Chain<T> {
    /// Returns the number of slots that have memory allocated, whether or not they are in use.
    pub(super) fn slot_capacity(&self) -> usize {
        self.nodes.len()
    }

    /// Initializes the state of `slot` without adding it to a list.
    pub(super) fn initialize_slot(&mut self, slot: Slot, state: T) {
        assert!(slot < SLOTS_MAX, "slot {slot} exceeds the slot limit");
        let index = slot as usize;
        let node = ChainNode {
            newer: UNLINKED,
            older: UNLINKED,
            state,
        };
        if index >= self.nodes.len() {
            let empty = ChainNode {
                state: T::default(),
                ..node
            };
            self.nodes.resize(index + 1, empty);
        }
        assert_eq!(
            self.nodes[index].newer, UNLINKED,
            "slot {slot} must be unlinked before reuse"
        );
        self.nodes[index] = node;
    }

    /// Returns whether `slot` is in a list.
    #[inline]
    pub(super) fn is_linked(&self, slot: Slot) -> bool {
        let node = self.nodes.get(slot as usize);
        node.is_some_and(|node| node.newer != UNLINKED)
    }

    #[inline]
    pub(super) fn state(&self, slot: Slot) -> &T {
        &self.nodes[slot as usize].state
    }

    #[inline]
    pub(super) fn state_mut(&mut self, slot: Slot) -> &mut T {
        &mut self.nodes[slot as usize].state
    }

    /// Puts `slot` at the newest end of `list`.
    #[inline]
    pub(super) fn push_newest(&mut self, list: &mut List, slot: Slot) {
        let node = &mut self.nodes[slot as usize];
        assert_eq!(node.newer, UNLINKED, "slot {slot} is already in a list");
        node.newer = NONE;
        node.older = list.newest;
        match list.newest {
            NONE => list.oldest = slot,
            newest => self.nodes[newest as usize].newer = slot,
        }
        list.newest = slot;
        list.len += 1;
    }

    /// Removes `slot` from `list`, which must contain it.
    #[inline]
    pub(super) fn unlink(&mut self, list: &mut List, slot: Slot) {
        let node = &mut self.nodes[slot as usize];
        let (newer, older) = (node.newer, node.older);
        assert_ne!(newer, UNLINKED, "slot {slot} is not in a list");
        node.newer = UNLINKED;
        node.older = UNLINKED;
        match newer {
            NONE => list.newest = older,
            newer => self.nodes[newer as usize].older = older,
        }
        match older {
            NONE => list.oldest = newer,
            older => self.nodes[older as usize].newer = newer,
        }
        list.len -= 1;
    }

    /// Moves `slot` to the newest end of `list`, which must contain it.
    #[inline]
    pub(super) fn move_to_newest(&mut self, list: &mut List, slot: Slot) {
        if list.newest != slot {
            self.unlink(list, slot);
            self.push_newest(list, slot);
        }
    }
}
