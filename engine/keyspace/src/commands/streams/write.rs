//! The commands that add and remove entries: `XADD`, `XTRIM`, `XDEL` and `XSETID`.

use bytes::Bytes;

use super::id::{RequestedEntryId, StreamEntryId};
use super::stored::{BLOCK_ENTRIES, StoredStream};
use crate::data::{EventClass, Fallible, Keyspace};
use crate::resp::Resp;
use crate::resp::words::{integer, keyword, syntax_error, wrong_arity_error};

/// The number of entries that approximate trimming removes at most, unless the command has a `LIMIT`.
const TRIMMED_ENTRIES_MAX: u64 = 100 * BLOCK_ENTRIES;

/// Which entries a stream keeps.
#[derive(Clone, Copy, Debug)]
enum StreamRetention {
    MaxLength(u64),
    MinId(StreamEntryId),
}

/// The arguments of `XADD` that follow the key. `XTRIM` has only those that trim.
#[derive(Debug)]
struct StreamUpdate<'a> {
    creates: bool,
    retention: Option<StreamRetention>,
    /// If trimming is approximate, the number of entries that it removes at most.
    approximate_limit: Option<u64>,
    id: RequestedEntryId,
    fields_and_values: &'a [Bytes],
}

fn parse_non_negative(word: &[u8], option: &str) -> Fallible<u64> {
    u64::try_from(integer(word)?)
        .map_err(|_| Resp::err(format_args!("The {option} argument must be >= 0.")))
}

impl<'a> StreamUpdate<'a> {
    fn parse(words: &'a [Bytes], adds: bool) -> Fallible<Self> {
        let (mut creates, mut retention, mut is_approximate, mut limit) = (true, None, false, None);
        let (mut id, mut rest) = (RequestedEntryId::Automatic, &words[2..]);
        while let [word, arguments @ ..] = rest {
            rest = arguments;
            match (&keyword(word)[..], arguments) {
                (b"nomkstream", _) if adds => creates = false,
                (b"limit", [count, later @ ..]) => {
                    (limit, rest) = (Some(parse_non_negative(count, "LIMIT")?), later)
                }
                (b"maxlen" | b"minid", [_, ..]) if retention.is_some() => {
                    return Err(Resp::err(
                        "syntax error, MAXLEN and MINID options at the same time are not compatible",
                    ));
                }
                (name @ (b"maxlen" | b"minid"), [first, later @ ..]) => {
                    let threshold;
                    (is_approximate, threshold, rest) = match (&first[..], later) {
                        (b"~" | b"=", [threshold, later @ ..]) => (first == "~", threshold, later),
                        _ => (false, first, later),
                    };
                    retention = Some(match name {
                        b"maxlen" => {
                            StreamRetention::MaxLength(parse_non_negative(threshold, "MAXLEN")?)
                        }
                        _ => StreamRetention::MinId(StreamEntryId::parse(threshold, 0)?),
                    });
                }
                _ if !adds => return Err(syntax_error()),
                _ => {
                    id = RequestedEntryId::parse(word)?;
                    break;
                }
            }
        }
        let approximate_limit = match (limit, is_approximate) {
            (Some(1..), _) if retention.is_none() => {
                return Err(Resp::err(
                    "syntax error, LIMIT cannot be used without specifying a trimming strategy",
                ));
            }
            _ if !adds && retention.is_none() => {
                return Err(Resp::err(
                    "syntax error, XTRIM must be called with a trimming strategy",
                ));
            }
            (Some(_), false) => {
                return Err(Resp::err(
                    "syntax error, LIMIT cannot be used without the special ~ option",
                ));
            }
            (None, false) => None,
            (None, true) => Some(TRIMMED_ENTRIES_MAX),
            (Some(0), true) => Some(u64::MAX),
            (limit, true) => limit,
        };
        if adds && (rest.is_empty() || rest.len() % 2 == 1) {
            return Err(wrong_arity_error(&words[0]));
        }
        if id == RequestedEntryId::Exact(StreamEntryId::MIN) {
            return Err(Resp::err(
                "The ID specified in XADD must be greater than 0-0",
            ));
        }
        Ok(Self {
            creates,
            retention,
            approximate_limit,
            id,
            fields_and_values: rest,
        })
    }

    /// Removes the oldest entries that the retention doesn't cover, and returns their number.
    fn trim(&self, keyspace: &mut Keyspace<'_>, stream: &mut StoredStream) -> Fallible<u64> {
        let mut excess = match self.retention {
            None => 0,
            Some(StreamRetention::MaxLength(length)) => stream.len().saturating_sub(length),
            Some(StreamRetention::MinId(id)) => stream.count_before(keyspace, id)?,
        };
        if let Some(limit) = self.approximate_limit {
            excess = stream.round_to_whole_blocks(keyspace, excess.min(limit))?;
        }
        stream.remove_oldest(keyspace, excess)?;
        Ok(excess)
    }
}

pub(super) fn add_entry(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let (key, update) = (&words[1], StreamUpdate::parse(words, true)?);
    let mut stream = match StoredStream::open(keyspace, key)? {
        Some(stream) => stream,
        None if update.creates => StoredStream::create(keyspace),
        None => return Ok(Resp::Nil),
    };
    let id = update
        .id
        .resolve_after(stream.history.last_id, keyspace.context.now_ms)?;
    stream.append(keyspace, id, update.fields_and_values)?;
    let trimmed = update.trim(keyspace, &mut stream)?;
    stream.save(keyspace, key)?;
    keyspace.notify_key_event(EventClass::Stream, "xadd", key)?;
    if trimmed > 0 {
        keyspace.notify_key_event(EventClass::Stream, "xtrim", key)?;
    }
    Ok(Resp::text(id))
}

pub(super) fn trim(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let (key, update) = (&words[1], StreamUpdate::parse(words, false)?);
    let Some(mut stream) = StoredStream::open(keyspace, key)? else {
        return Ok(Resp::Integer(0));
    };
    let trimmed = update.trim(keyspace, &mut stream)?;
    if trimmed > 0 {
        stream.save(keyspace, key)?;
        keyspace.notify_key_event(EventClass::Stream, "xtrim", key)?;
    }
    Ok(Resp::Integer(trimmed as i64))
}

pub(super) fn delete_entries(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let (key, mut deleted) = (&words[1], 0);
    let Some(mut stream) = StoredStream::open(keyspace, key)? else {
        return Ok(Resp::Integer(0));
    };
    for id in &words[2..] {
        let id = StreamEntryId::parse(id, 0)?;
        if let Some(index) = stream.index_of(keyspace, id)? {
            stream.entries.remove(keyspace, index)?;
            stream.history.max_deleted_id = stream.history.max_deleted_id.max(id);
            deleted += 1;
        }
    }
    if deleted > 0 {
        stream.save(keyspace, key)?;
        keyspace.notify_key_event(EventClass::Stream, "xdel", key)?;
    }
    Ok(Resp::Integer(deleted))
}

pub(super) fn set_last_id(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let too_small = |what, than| {
        Err(Resp::err(format_args!(
            "The {what} specified in XSETID is smaller than {than}"
        )))
    };
    let (key, id) = (&words[1], StreamEntryId::parse(&words[2], 0)?);
    let (mut added, mut max_deleted_id) = (None, StreamEntryId::MIN);
    for option in words[3..].chunks(2) {
        match (&keyword(&option[0])[..], option.get(1)) {
            (b"entriesadded", Some(count)) => match integer(count)? {
                ..0 => return Err(Resp::err("entries_added must be positive")),
                count => added = Some(count),
            },
            (b"maxdeletedid", Some(deleted)) => max_deleted_id = StreamEntryId::parse(deleted, 0)?,
            _ => return Err(syntax_error()),
        }
        if id < max_deleted_id {
            return too_small("ID", "the provided max_deleted_entry_id");
        }
    }
    let mut stream = StoredStream::open_existing(keyspace, key)?;
    if id < stream.id_at(keyspace, stream.len().saturating_sub(1))? {
        return too_small("ID", "the target stream top item");
    } else if added.is_some_and(|added| (added as u64) < stream.len()) {
        return too_small("entries_added", "the target stream length");
    }
    stream.history.last_id = id;
    stream.history.added = added.unwrap_or(stream.history.added);
    if max_deleted_id != StreamEntryId::MIN {
        stream.history.max_deleted_id = max_deleted_id;
    }
    stream.save(keyspace, key)?;
    keyspace.notify_key_event(EventClass::Stream, "xsetid", key)?;
    Ok(Resp::OK)
}
