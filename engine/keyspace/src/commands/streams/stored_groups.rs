//! The layout of a stream's consumer groups, in [`OrderedMaps`].
//!
//! | Map | Name | Value |
//! |---|---|---|
//! | the groups | a group | its last delivered ID, the number of entries that it has read, and the ids of its two maps |
//! | a group's consumers | a consumer | when it was last seen, and the id of its map |
//! | a group's pending entries | an ID | the time and number of deliveries, and the consumer's map and name |
//! | a consumer's pending entries | an ID | nothing |
//!
//! An entry is *pending* from its delivery until it is acknowledged, even if it is deleted from the stream.

use core::ops::Range;

use bytes::Bytes;
use kvorum_base::codec::{Reader, put_signed, put_varint};

use super::id::StreamEntryId;
use super::stored::StoredStream;
use crate::commands::collections::corruption_error;
use crate::commands::collections::maps::OrderedMaps;
use crate::data::{EventClass, Fallible, Keyspace};
use crate::resp::Resp;
use crate::resp::words::display_argument;

const GROUPS: u64 = 0;

#[derive(Debug)]
pub(super) struct ConsumerGroup {
    pub(super) name: Bytes,
    /// The last ID that was delivered to any of the consumers.
    pub(super) last_id: StreamEntryId,
    pub(super) entries_read: Option<i64>,
    consumer_map: u64,
    pending_map: u64,
}

impl ConsumerGroup {
    fn decode((name, stored): (Bytes, Bytes)) -> Fallible<Self> {
        let mut reader = Reader::new(&stored);
        Ok(Self {
            name,
            last_id: StreamEntryId::decode(&mut reader)?,
            entries_read: Some(reader.signed()?).filter(|read| *read != -1),
            consumer_map: reader.varint()?,
            pending_map: reader.varint()?,
        })
    }
}

#[derive(Debug)]
pub(super) struct GroupConsumer {
    pub(super) name: Bytes,
    pub(super) seen_ms: u64,
    pending_map: u64,
}

impl GroupConsumer {
    fn decode((name, stored): (Bytes, Bytes)) -> Fallible<Self> {
        let mut reader = Reader::new(&stored);
        Ok(Self {
            name,
            seen_ms: reader.varint()?,
            pending_map: reader.varint()?,
        })
    }
}

#[derive(Debug)]
pub(super) struct PendingEntry {
    pub(super) id: StreamEntryId,
    /// The time of the last delivery.
    pub(super) delivered_ms: u64,
    pub(super) deliveries: u64,
    owner_map: u64,
    /// The name of the consumer.
    pub(super) owner: Bytes,
}

impl PendingEntry {
    pub(super) fn new(
        id: StreamEntryId,
        owner: &GroupConsumer,
        delivered_ms: u64,
        deliveries: u64,
    ) -> Self {
        Self {
            id,
            delivered_ms,
            deliveries,
            owner_map: owner.pending_map,
            owner: owner.name.clone(),
        }
    }

    fn decode(id: StreamEntryId, stored: &Bytes) -> Fallible<Self> {
        let mut reader = Reader::new(stored);
        Ok(Self {
            id,
            delivered_ms: reader.varint()?,
            deliveries: reader.varint()?,
            owner_map: reader.varint()?,
            owner: stored.slice_ref(reader.rest()),
        })
    }

    /// Returns the time since the last delivery, which is 0 if the clock has gone back.
    pub(super) fn idle_ms(&self, keyspace: &Keyspace<'_>) -> i64 {
        keyspace.context.now_ms.saturating_sub(self.delivered_ms) as i64
    }
}

/// Opens a stream and one of its groups, if both exist.
pub(super) fn open_group(
    keyspace: &mut Keyspace<'_>,
    key: &Bytes,
    name: &Bytes,
) -> Fallible<Option<(StoredStream, StoredGroups, ConsumerGroup)>> {
    let Some(stream) = StoredStream::open(keyspace, key)? else {
        return Ok(None);
    };
    let groups = StoredGroups::open(keyspace, &stream)?;
    Ok(groups
        .group(keyspace, name)?
        .map(|group| (stream, groups, group)))
}

/// Returns the error for a failed [`open_group`].
pub(super) fn no_key_or_group_error(key: &[u8], name: &[u8], suffix: &str) -> Resp {
    let (key, name) = (display_argument(key), display_argument(name));
    Resp::Error(format!(
        "NOGROUP No such key '{key}' or consumer group '{name}'{suffix}"
    ))
}

/// The groups of a stream. Changes are complete only after [`save`](Self::save).
///
/// Groups, consumers and pending entries are listed by their ranks, which are valid until one is added or removed.
#[derive(Debug)]
pub(super) struct StoredGroups(OrderedMaps);

impl StoredGroups {
    pub(super) fn open(keyspace: &mut Keyspace<'_>, stream: &StoredStream) -> Fallible<Self> {
        OrderedMaps::open(keyspace, stream.entries.record()).map(Self)
    }

    pub(super) fn save(self, keyspace: &mut Keyspace<'_>) -> Fallible<()> {
        self.0.save(keyspace)
    }

    pub(super) fn group(
        &self,
        keyspace: &mut Keyspace<'_>,
        name: &Bytes,
    ) -> Fallible<Option<ConsumerGroup>> {
        let stored = self.0.get(keyspace, GROUPS, name)?;
        stored
            .map(|stored| ConsumerGroup::decode((name.clone(), stored)))
            .transpose()
    }

    pub(super) fn require_group(
        &self,
        keyspace: &mut Keyspace<'_>,
        key: &[u8],
        name: &Bytes,
    ) -> Fallible<ConsumerGroup> {
        self.group(keyspace, name)?.ok_or_else(|| {
            let (key, name) = (display_argument(key), display_argument(name));
            Resp::Error(format!(
                "NOGROUP No such consumer group '{name}' for key name '{key}'"
            ))
        })
    }

    pub(super) fn group_ranks(&mut self, keyspace: &mut Keyspace<'_>) -> Fallible<Range<u64>> {
        self.0.ranks_from(keyspace, GROUPS, b"")
    }

    pub(super) fn group_at(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        rank: u64,
    ) -> Fallible<ConsumerGroup> {
        ConsumerGroup::decode(self.0.entry_at_rank(keyspace, rank)?)
    }

    /// Adds a group whose name is unused.
    pub(super) fn create_group(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        name: &Bytes,
        last_id: StreamEntryId,
        entries_read: Option<i64>,
    ) -> Fallible<ConsumerGroup> {
        let group = ConsumerGroup {
            name: name.clone(),
            last_id,
            entries_read,
            consumer_map: self.0.create_map(),
            pending_map: self.0.create_map(),
        };
        self.put_group(keyspace, &group)?;
        Ok(group)
    }

    pub(super) fn put_group(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        group: &ConsumerGroup,
    ) -> Fallible<()> {
        let mut stored = group.last_id.to_bytes().to_vec();
        put_signed(&mut stored, group.entries_read.unwrap_or(-1));
        put_varint(&mut stored, group.consumer_map);
        put_varint(&mut stored, group.pending_map);
        self.0
            .put(keyspace, GROUPS, &group.name, stored.into())
            .map(drop)
    }

    pub(super) fn remove_group(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        group: &ConsumerGroup,
    ) -> Fallible<()> {
        let mut maps = vec![group.consumer_map, group.pending_map];
        for rank in self.consumer_ranks(keyspace, group)? {
            maps.push(self.consumer_at(keyspace, rank)?.pending_map);
        }
        for map in maps {
            self.0.clear(keyspace, map)?;
        }
        self.0.remove(keyspace, GROUPS, &group.name).map(drop)
    }

    pub(super) fn consumer(
        &self,
        keyspace: &mut Keyspace<'_>,
        group: &ConsumerGroup,
        name: &Bytes,
    ) -> Fallible<Option<GroupConsumer>> {
        let stored = self.0.get(keyspace, group.consumer_map, name)?;
        stored
            .map(|stored| GroupConsumer::decode((name.clone(), stored)))
            .transpose()
    }

    pub(super) fn consumer_ranks(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        group: &ConsumerGroup,
    ) -> Fallible<Range<u64>> {
        self.0.ranks_from(keyspace, group.consumer_map, b"")
    }

    pub(super) fn consumer_at(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        rank: u64,
    ) -> Fallible<GroupConsumer> {
        GroupConsumer::decode(self.0.entry_at_rank(keyspace, rank)?)
    }

    /// Records that a consumer of the stream `key` is active now, and creates it if it is new.
    pub(super) fn touch_consumer(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        key: &Bytes,
        group: &ConsumerGroup,
        name: &Bytes,
    ) -> Fallible<GroupConsumer> {
        let now_ms = keyspace.context.now_ms;
        let Some(mut consumer) = self.consumer(keyspace, group, name)? else {
            keyspace.notify_key_event(EventClass::Stream, "xgroup-createconsumer", key)?;
            return self.create_consumer(keyspace, group, name, now_ms);
        };
        consumer.seen_ms = now_ms;
        self.put_consumer(keyspace, group, consumer)
    }

    /// Adds a consumer whose name is unused.
    pub(super) fn create_consumer(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        group: &ConsumerGroup,
        name: &Bytes,
        seen_ms: u64,
    ) -> Fallible<GroupConsumer> {
        let consumer = GroupConsumer {
            name: name.clone(),
            seen_ms,
            pending_map: self.0.create_map(),
        };
        self.put_consumer(keyspace, group, consumer)
    }

    fn put_consumer(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        group: &ConsumerGroup,
        consumer: GroupConsumer,
    ) -> Fallible<GroupConsumer> {
        let mut stored = Vec::new();
        put_varint(&mut stored, consumer.seen_ms);
        put_varint(&mut stored, consumer.pending_map);
        self.0
            .put(keyspace, group.consumer_map, &consumer.name, stored.into())?;
        Ok(consumer)
    }

    /// Removes a consumer with its pending entries, and returns their number.
    pub(super) fn remove_consumer(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        group: &ConsumerGroup,
        consumer: &GroupConsumer,
    ) -> Fallible<usize> {
        let mut ids = Vec::new();
        for rank in self.0.ranks_from(keyspace, consumer.pending_map, b"")? {
            ids.push(self.0.entry_at_rank(keyspace, rank)?.0);
        }
        for id in &ids {
            self.0.remove(keyspace, group.pending_map, id)?;
        }
        self.0.clear(keyspace, consumer.pending_map)?;
        self.0
            .remove(keyspace, group.consumer_map, &consumer.name)?;
        Ok(ids.len())
    }

    pub(super) fn pending_entry(
        &self,
        keyspace: &mut Keyspace<'_>,
        group: &ConsumerGroup,
        id: StreamEntryId,
    ) -> Fallible<Option<PendingEntry>> {
        let stored = self.0.get(keyspace, group.pending_map, &id.to_bytes())?;
        stored
            .map(|stored| PendingEntry::decode(id, &stored))
            .transpose()
    }

    /// Returns the ranks of the pending entries of a group or of one of its consumers, starting at an ID.
    pub(super) fn pending_ranks(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        group: &ConsumerGroup,
        owner: Option<&GroupConsumer>,
        first: StreamEntryId,
    ) -> Fallible<Range<u64>> {
        let map = owner.map_or(group.pending_map, |owner| owner.pending_map);
        self.0.ranks_from(keyspace, map, &first.to_bytes())
    }

    pub(super) fn pending_at(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        group: &ConsumerGroup,
        rank: u64,
    ) -> Fallible<PendingEntry> {
        let (id, stored) = self.0.entry_at_rank(keyspace, rank)?;
        let id = StreamEntryId::decode(&mut Reader::new(&id))?;
        match stored.is_empty() {
            true => self
                .pending_entry(keyspace, group, id)?
                .ok_or_else(corruption_error),
            false => PendingEntry::decode(id, &stored),
        }
    }

    /// Stores a pending entry, and takes it away from any other consumer.
    pub(super) fn put_pending(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        group: &ConsumerGroup,
        entry: &PendingEntry,
    ) -> Fallible<()> {
        let (id, mut stored) = (entry.id.to_bytes(), Vec::new());
        for number in [entry.delivered_ms, entry.deliveries, entry.owner_map] {
            put_varint(&mut stored, number);
        }
        stored.extend_from_slice(&entry.owner);
        if let Some(old) = self
            .0
            .put(keyspace, group.pending_map, &id, stored.into())?
        {
            let old = PendingEntry::decode(entry.id, &old)?;
            if old.owner_map == entry.owner_map {
                return Ok(());
            }
            self.0.remove(keyspace, old.owner_map, &id)?;
        }
        self.0
            .put(keyspace, entry.owner_map, &id, Bytes::new())
            .map(drop)
    }

    /// Removes a pending entry, and returns whether it existed.
    pub(super) fn remove_pending(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        group: &ConsumerGroup,
        id: StreamEntryId,
    ) -> Fallible<bool> {
        let Some(old) = self.0.remove(keyspace, group.pending_map, &id.to_bytes())? else {
            return Ok(false);
        };
        let owner_map = PendingEntry::decode(id, &old)?.owner_map;
        self.0.remove(keyspace, owner_map, &id.to_bytes())?;
        Ok(true)
    }
}
