//! The commands that return entries: `XRANGE`, `XREVRANGE`, `XREAD` and `XREADGROUP`.

use bytes::Bytes;

use super::id::StreamEntryId;
use super::lag::LagCounter;
use super::parse_entry_count;
use super::stored::{StoredStream, StreamEntry};
use super::stored_groups::{PendingEntry, no_key_or_group_error, open_group};
use crate::commands::collections::ReplySize;
use crate::commands::collections::pops::TIMEOUT_MS_MAX;
use crate::data::{Fallible, Keyspace, ScanOrder};
use crate::resp::words::{display_argument, keyword, parse_timeout_ms, syntax_error};
use crate::resp::{Protocol, Resp};

pub(super) fn range_command(
    keyspace: &mut Keyspace<'_>,
    words: &[Bytes],
    order: ScanOrder,
) -> Fallible<Resp> {
    let (first, last) = match order {
        ScanOrder::Ascending => (&words[2], &words[3]),
        ScanOrder::Descending => (&words[3], &words[2]),
    };
    let ids = StreamEntryId::parse_range_start(first)?..=StreamEntryId::parse_range_end(last)?;
    let mut count = u64::MAX;
    for option in words[4..].chunks(2) {
        match option {
            [name, value] if name.eq_ignore_ascii_case(b"count") => {
                count = parse_entry_count(value)?
            }
            _ => return Err(syntax_error()),
        }
    }
    match StoredStream::open(keyspace, &words[1])? {
        None => Ok(Resp::Array(Vec::new())),
        Some(_) if count == 0 => Ok(Resp::NilArray),
        Some(mut stream) => stream
            .read_range(keyspace, ids, order, count, &mut ReplySize::default())
            .map(Resp::array),
    }
}

/// A running `XREAD` or `XREADGROUP`.
#[derive(Debug, Default)]
struct StreamRead<'a> {
    count: u64,
    /// The argument of `BLOCK`. A command waits forever if it is 0.
    block_ms: Option<u64>,
    /// The names of the group and the consumer.
    member: Option<[&'a Bytes; 2]>,
    /// Whether entries count as acknowledged as soon as they are delivered.
    skips_ack: bool,
    keys: &'a [Bytes],
    ids: &'a [Bytes],
    size: ReplySize,
}

impl<'a> StreamRead<'a> {
    fn parse(words: &'a [Bytes], is_in_script: bool) -> Fallible<Self> {
        let is_for_group = words[0].eq_ignore_ascii_case(b"xreadgroup");
        let (mut read, mut rest) = (Self::default(), &words[1..]);
        while read.keys.is_empty() {
            let (word, arguments) = rest.split_first().ok_or_else(syntax_error)?;
            match (&keyword(word)[..], arguments) {
                (b"count", [value, later @ ..]) => {
                    (read.count, rest) = (parse_entry_count(value)?, later)
                }
                (b"block", [_, ..]) if is_in_script => {
                    return Err(Resp::err(format_args!(
                        "{} command is not allowed with BLOCK option from scripts",
                        display_argument(&words[0])
                    )));
                }
                (b"block", [value, later @ ..]) => {
                    (read.block_ms, rest) = (Some(parse_timeout_ms(value)?), later);
                }
                (b"streams", _) if arguments.len() % 2 == 1 => {
                    return Err(Resp::err(
                        "Unbalanced XREAD list of streams: for each stream key an ID or '$' must be specified.",
                    ));
                }
                (b"streams", [_, ..]) => {
                    (read.keys, read.ids) = arguments.split_at(arguments.len() / 2)
                }
                (b"group", [_, _, ..]) | (b"noack", _) if !is_for_group => {
                    return Err(Resp::err(format_args!(
                        "The {} option is only supported by XREADGROUP. You called XREAD instead.",
                        display_argument(word).to_ascii_uppercase()
                    )));
                }
                (b"group", [group, consumer, later @ ..]) => {
                    (read.member, rest) = (Some([group, consumer]), later)
                }
                (b"noack", _) => (read.skips_ack, rest) = (true, arguments),
                _ => return Err(syntax_error()),
            }
        }
        if is_for_group && read.member.is_none() {
            return Err(Resp::err("Missing GROUP option for XREADGROUP"));
        }
        if read.count == 0 {
            read.count = u64::MAX;
        }
        Ok(read)
    }

    fn entries_after(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        stream: &mut StoredStream,
        seen: StreamEntryId,
    ) -> Fallible<Vec<StreamEntry>> {
        let Some(first) = seen.next() else {
            return Ok(Vec::new());
        };
        let (ids, order) = (first..=StreamEntryId::MAX, ScanOrder::Ascending);
        stream.read_range(keyspace, ids, order, self.count, &mut self.size)
    }

    /// Reads one stream for `XREAD`. It replaces `$` in `id` with the stream's last ID. Otherwise a blocked command would
    /// evaluate `$` again when it resumes, and miss the entries that were added while it waited.
    fn read_without_group(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        key: &Bytes,
        id: &mut Bytes,
    ) -> Fallible<Option<Resp>> {
        let stream = StoredStream::open(keyspace, key)?;
        let seen = match &id[..] {
            b"$" => {
                let last_id = stream.map_or(StreamEntryId::MIN, |stream| stream.history.last_id);
                *id = last_id.to_string().into();
                return Ok(None);
            }
            b">" => {
                return Err(Resp::err(
                    "The > ID can be specified only when calling XREADGROUP using the GROUP <group> <consumer> option.",
                ));
            }
            id => StreamEntryId::parse(id, 0)?,
        };
        let Some(mut stream) = stream else {
            return Ok(None);
        };
        let entries = self.entries_after(keyspace, &mut stream, seen)?;
        Ok((!entries.is_empty()).then(|| Resp::array(entries)))
    }

    /// Reads one stream for `XREADGROUP`. If it returns `None`, it has changed nothing, so the command can wait and run
    /// again on any leader.
    fn read_in_group(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        key: &Bytes,
        id: &[u8],
        [group, consumer]: [&Bytes; 2],
    ) -> Fallible<Option<Resp>> {
        let (mut stream, mut groups, mut group) = open_group(keyspace, key, group)?
            .ok_or_else(|| no_key_or_group_error(key, group, " in XREADGROUP with GROUP option"))?;
        let (now_ms, mut replies) = (keyspace.context.now_ms, Vec::new());
        if let Some(first) = parse_pending_start_id(id)? {
            let consumer = groups.touch_consumer(keyspace, key, &group, consumer)?;
            let ranks = groups.pending_ranks(keyspace, &group, Some(&consumer), first)?;
            for rank in ranks.take(self.count as usize) {
                let mut pending = groups.pending_at(keyspace, &group, rank)?;
                let Some(index) = stream.index_of(keyspace, pending.id)? else {
                    let deleted = Resp::array([Resp::text(pending.id), Resp::NilArray]);
                    replies.push(self.size.track_reply(deleted)?);
                    continue;
                };
                pending.delivered_ms = now_ms;
                pending.deliveries = pending.deliveries.saturating_add(1);
                groups.put_pending(keyspace, &group, &pending)?;
                replies.push(stream.read_at(keyspace, index, &mut self.size)?.into());
            }
        } else {
            let entries = self.entries_after(keyspace, &mut stream, group.last_id)?;
            if entries.is_empty() {
                return Ok(None);
            }
            let consumer = groups.touch_consumer(keyspace, key, &group, consumer)?;
            let counter = LagCounter::new(keyspace, &mut stream)?;
            for entry in entries {
                counter.advance_group_to(&mut group, entry.id);
                if !self.skips_ack {
                    let pending = PendingEntry::new(entry.id, &consumer, now_ms, 1);
                    groups.put_pending(keyspace, &group, &pending)?;
                }
                replies.push(entry.into());
            }
            groups.put_group(keyspace, &group)?;
        }
        groups.save(keyspace)?;
        Ok(Some(Resp::Array(replies)))
    }
}

/// Parses an ID of `XREADGROUP`. Returns where to start in the consumer's pending entries, or `None` to read new entries.
fn parse_pending_start_id(word: &[u8]) -> Fallible<Option<StreamEntryId>> {
    match word {
        b">" => Ok(None),
        b"$" => Err(Resp::err(
            "The $ ID is meaningless in the context of XREADGROUP: you want to read the history of this consumer by \
             specifying a proper ID, or use the > ID to get new messages. The $ ID would just return an empty result set.",
        )),
        // As in Redis, the highest possible ID means the same as `>`.
        id => Ok(StreamEntryId::parse(id, 0)?.next()),
    }
}

/// Rejects a read with `BLOCK`, which a script isn't allowed to call.
pub(in crate::commands) fn reject_block_in_script(words: &[Bytes]) -> Fallible<()> {
    match &keyword(&words[0])[..] {
        b"xread" | b"xreadgroup" => StreamRead::parse(words, true).map(drop),
        _ => Ok(()),
    }
}

pub(super) fn read_streams(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let mut read = StreamRead::parse(words, false)?;
    let (mut found, mut ids) = (Vec::new(), read.ids.to_vec());
    for (key, id) in read.keys.iter().zip(&mut ids) {
        let entries = match read.member {
            Some(member) => read.read_in_group(keyspace, key, id, member)?,
            None => read.read_without_group(keyspace, key, id)?,
        };
        found.extend(entries.map(|entries| [key.into(), entries]));
    }
    if !found.is_empty() {
        return Ok(match keyspace.protocol {
            Protocol::Resp2 => Resp::array(found.into_iter().map(Resp::array)),
            Protocol::Resp3 => Resp::Map(found),
        });
    }
    if let Some(ms) = read.block_ms {
        keyspace.block(
            read.keys,
            (ms > 0 && ms as f64 <= TIMEOUT_MS_MAX).then_some(ms),
        );
        if let Some(wait) = &mut keyspace.wait {
            wait.group = read.member.map(|[group, _]| group.clone());
        }
        if ids != read.ids {
            keyspace.resume_as([&words[..words.len() - ids.len()], &ids].concat());
        }
    }
    Ok(Resp::NilArray)
}
