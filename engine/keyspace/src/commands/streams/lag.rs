//! Counts how many entries a consumer group has read, and how far it is behind.
//!
//! Redis derives both from counters, and reports no number if `XDEL` may have made the counters wrong. Monitoring tools
//! expect that, so the same rules decide here whether there is a number. The lag itself is counted in the stream, because
//! the counters still include the entries that were trimmed before the group read them.

use super::id::StreamEntryId;
use super::stored::{StoredStream, StreamHistory};
use super::stored_groups::ConsumerGroup;
use crate::data::{Fallible, Keyspace};

#[derive(Debug)]
pub(super) struct LagCounter {
    history: StreamHistory,
    len: i64,
    first_id: StreamEntryId,
}

impl LagCounter {
    pub(super) fn new(keyspace: &mut Keyspace<'_>, stream: &mut StoredStream) -> Fallible<Self> {
        Ok(Self {
            history: stream.history,
            len: stream.len() as i64,
            first_id: stream.id_at(keyspace, 0)?,
        })
    }

    /// Moves a group past the entry that follows its last one.
    pub(super) fn advance_group_to(&self, group: &mut ConsumerGroup, id: StreamEntryId) {
        group.last_id = id;
        group.entries_read = match group.entries_read {
            Some(read) if !self.has_deletion_from(id) => Some(read.wrapping_add(1)),
            _ => self.count_added_through(id),
        };
    }

    /// Returns the number of entries that a group has yet to read.
    pub(super) fn lag(
        &self,
        keyspace: &mut Keyspace<'_>,
        stream: &mut StoredStream,
        group: &ConsumerGroup,
    ) -> Fallible<Option<i64>> {
        let is_reliable = self.history.added != 0 && !self.has_deletion_from(group.last_id);
        let read = group.entries_read.filter(|_| is_reliable);
        if read.is_none() && self.count_added_through(group.last_id).is_none() {
            return Ok(None);
        }
        Ok(Some(match group.last_id.next() {
            Some(unread) => self.len - stream.count_before(keyspace, unread)? as i64,
            None => 0,
        }))
    }

    /// Returns whether an entry was deleted that is neither before `id` nor before the first entry.
    fn has_deletion_from(&self, id: StreamEntryId) -> bool {
        self.len > 0 && self.history.max_deleted_id >= id.max(self.first_id)
    }

    /// Returns how many entries were ever added with this ID or a lower one. That is known only at the stream's ends.
    fn count_added_through(&self, id: StreamEntryId) -> Option<i64> {
        let StreamHistory { last_id, added, .. } = self.history;
        if added == 0 || id == last_id || (self.len == 0 && id < last_id) {
            return Some(added);
        }
        let later = self.len - i64::from(id == self.first_id);
        (id <= self.first_id && !self.has_deletion_from(id)).then_some(added.wrapping_sub(later))
    }
}
