//! Remembers when watched keys last changed, so that `EXEC` can tell whether to abort.
//!
//! The leader doesn't track the clients, which may be connected to other nodes. It only numbers the steps (commands and
//! transactions) that it runs. Each `EXEC` carries the step number at which its client started watching each key.

use std::collections::BTreeMap;

use bytes::Bytes;

use crate::limits::WATCHED_KEYS_MAX;

#[derive(Clone, Copy, Debug)]
pub(super) struct WatchState {
    /// The step in which the key last changed, or in which the leader started to track it.
    pub(super) changed_in: u64,
    /// Whether the key existed when a client last started to watch it.
    pub(super) existed: bool,
}

/// Two generations of watched keys. When the newer one is full, the older one is forgotten.
#[derive(Debug, Default)]
pub(super) struct WatchTable([BTreeMap<(usize, Bytes), WatchState>; 2]);

impl WatchTable {
    pub(super) fn is_empty(&self) -> bool {
        self.0.iter().all(BTreeMap::is_empty)
    }

    pub(super) fn watch(&mut self, db: usize, key: &[u8], step: u64, existed: bool) {
        // The copy keeps this table from holding on to the client's whole input buffer.
        let key = (db, Bytes::copy_from_slice(key));
        let known = self.0.iter_mut().find_map(|keys| keys.remove(&key));
        if self.0[0].len() >= WATCHED_KEYS_MAX {
            self.0[1] = core::mem::take(&mut self.0[0]);
        }
        let changed_in = known.map_or(step, |known| known.changed_in);
        self.0[0].insert(
            key,
            WatchState {
                changed_in,
                existed,
            },
        );
    }

    pub(super) fn get_mut(&mut self, key: &(usize, Bytes)) -> Option<&mut WatchState> {
        self.0.iter_mut().find_map(|keys| keys.get_mut(key))
    }

    pub(super) fn watches_in_database(
        &mut self,
        db: usize,
    ) -> impl Iterator<Item = (&Bytes, &mut WatchState)> {
        let range = move || (db, Bytes::new())..(db + 1, Bytes::new());
        let all = self
            .0
            .iter_mut()
            .flat_map(move |keys| keys.range_mut(range()));
        all.map(|((_, key), state)| (key, state))
    }
}
