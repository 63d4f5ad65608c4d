//! A stream as a list of strings, for `DUMP` and `RESTORE`.
//!
//! ```text
//! strings  = body  entry...  [""  group...]
//! group    = name  last id:16  entries read  consumer...
//! consumer = name  time seen  count  pending...
//! pending  = id:16  time delivered  deliveries
//! ```
//!
//! The body and the entries are in their [stored form](super::stored). A name is preceded by its length, and numbers
//! are varints.

use bytes::Bytes;
use kvorum_base::codec::{Reader, put_signed, put_slice, put_varint};

use super::id::StreamEntryId;
use super::stored::{BLOCK_ENTRIES, StoredStream, StreamEntry, StreamHistory};
use super::stored_groups::{ConsumerGroup, PendingEntry, StoredGroups};
use crate::commands::collections::ReplySize;
use crate::commands::collections::sequence::SequenceCursor;
use crate::data::{Fallible, Keyspace, ScanOrder};
use crate::resp::Resp;

pub(in crate::commands) fn dump_stream(
    keyspace: &mut Keyspace<'_>,
    key: &Bytes,
) -> Fallible<Vec<Bytes>> {
    let mut stream = StoredStream::open_existing(keyspace, key)?;
    let head = stream.entries.storage_position(keyspace, 0)?;
    let (mut strings, mut size) = (
        vec![stream.history.encode(head).into()],
        ReplySize::default(),
    );
    let mut cursor = SequenceCursor::new(0..stream.len(), ScanOrder::Ascending);
    while let Some(entry) = stream.entries.read_next(keyspace, &mut cursor)? {
        strings.push(size.track_string(entry)?);
    }
    strings.push(Bytes::new());
    let mut groups = StoredGroups::open(keyspace, &stream)?;
    for rank in groups.group_ranks(keyspace)? {
        let group = groups.group_at(keyspace, rank)?;
        strings.push(dump_group(keyspace, &mut groups, &group, &mut size)?);
    }
    Ok(strings)
}

fn dump_group(
    keyspace: &mut Keyspace<'_>,
    groups: &mut StoredGroups,
    group: &ConsumerGroup,
    size: &mut ReplySize,
) -> Fallible<Bytes> {
    let mut out = Vec::new();
    put_slice(&mut out, &size.track_string(group.name.clone())?);
    out.extend(group.last_id.to_bytes());
    put_signed(&mut out, group.entries_read.unwrap_or(-1));
    for rank in groups.consumer_ranks(keyspace, group)? {
        let consumer = groups.consumer_at(keyspace, rank)?;
        let ranks = groups.pending_ranks(keyspace, group, Some(&consumer), StreamEntryId::MIN)?;
        put_slice(&mut out, &size.track_string(consumer.name)?);
        put_varint(&mut out, consumer.seen_ms);
        put_varint(&mut out, ranks.end - ranks.start);
        for rank in ranks {
            let (entry, before) = (groups.pending_at(keyspace, group, rank)?, out.len());
            out.extend(entry.id.to_bytes());
            put_varint(&mut out, entry.delivered_ms);
            put_varint(&mut out, entry.deliveries);
            size.add_bytes(out.len() - before)?;
        }
    }
    Ok(out.into())
}

/// Creates a key. Fails unless [`dump_stream`] could have returned the strings.
pub(in crate::commands) fn restore_stream(
    keyspace: &mut Keyspace<'_>,
    key: &Bytes,
    strings: &[Bytes],
) -> Fallible<()> {
    let mut parts = strings.splitn(2, Bytes::is_empty);
    let Some([body, entries @ ..]) = parts.next() else {
        return Err(bad_format_error());
    };
    let (history, head) = or_format_error(StreamHistory::decode_with_head(
        &mut Reader::new(body),
        entries.len() as u64,
    ))?;
    let mut stream = StoredStream::create(keyspace);
    stream.entries.head = head % BLOCK_ENTRIES;
    for entry in entries {
        let StreamEntry { id, strings } = or_format_error(StreamEntry::decode(entry))?;
        require_valid_format(id > stream.history.last_id && id <= history.last_id)?;
        require_valid_format(!strings.is_empty() && strings.len() % 2 == 0)?;
        stream.append(keyspace, id, &strings)?;
    }
    stream.history = history;
    let mut groups = StoredGroups::open(keyspace, &stream)?;
    for group in parts.flatten() {
        restore_group(keyspace, &mut groups, group)?;
    }
    groups.save(keyspace)?;
    stream.save(keyspace, key)
}

fn restore_group(
    keyspace: &mut Keyspace<'_>,
    groups: &mut StoredGroups,
    dumped: &Bytes,
) -> Fallible<()> {
    let reader = &mut Reader::new(dumped);
    let name = dumped.slice_ref(or_format_error(reader.slice(dumped.len()))?);
    require_valid_format(groups.group(keyspace, &name)?.is_none())?;
    let last_id = or_format_error(StreamEntryId::decode(reader))?;
    let entries_read = Some(or_format_error(reader.signed())?).filter(|read| *read != -1);
    let group = groups.create_group(keyspace, &name, last_id, entries_read)?;
    while !reader.rest().is_empty() {
        let name = dumped.slice_ref(or_format_error(reader.slice(dumped.len()))?);
        require_valid_format(groups.consumer(keyspace, &group, &name)?.is_none())?;
        let consumer =
            groups.create_consumer(keyspace, &group, &name, or_format_error(reader.varint())?)?;
        for _ in 0..or_format_error(reader.varint())? {
            let id = or_format_error(StreamEntryId::decode(reader))?;
            require_valid_format(groups.pending_entry(keyspace, &group, id)?.is_none())?;
            let (delivered_ms, deliveries) = (
                or_format_error(reader.varint())?,
                or_format_error(reader.varint())?,
            );
            let entry = PendingEntry::new(id, &consumer, delivered_ms, deliveries);
            groups.put_pending(keyspace, &group, &entry)?;
        }
    }
    Ok(())
}

/// Replaces a decoding error, which would blame the store for the client's input.
fn or_format_error<T, E>(result: Result<T, E>) -> Fallible<T> {
    result.map_err(|_| bad_format_error())
}

fn require_valid_format(is_valid: bool) -> Fallible<()> {
    is_valid.then_some(()).ok_or_else(bad_format_error)
}

fn bad_format_error() -> Resp {
    Resp::err("Bad data format")
}
