//! The commands that acknowledge, list and claim a group's pending entries.

use bytes::Bytes;

use super::id::StreamEntryId;
use super::stored::StoredStream;
use super::stored_groups::{
    ConsumerGroup, PendingEntry, StoredGroups, no_key_or_group_error, open_group,
};
use super::{count_reply, parse_entry_count};
use crate::commands::collections::ReplySize;
use crate::data::{Fallible, Keyspace};
use crate::resp::words::{display_argument, integer, keyword, syntax_error};
use crate::resp::{Resp, whole_number};

/// `XAUTOCLAIM` examines at most this many pending entries for each one that it may claim.
const EXAMINED_PER_CLAIM: i64 = 10;
/// The highest `COUNT` that Redis accepts for `XAUTOCLAIM`.
const CLAIMS_MAX: i64 = i64::MAX / 16;

fn open_existing_group(
    keyspace: &mut Keyspace<'_>,
    words: &[Bytes],
) -> Fallible<(StoredStream, StoredGroups, ConsumerGroup)> {
    let (key, name) = (&words[1], &words[2]);
    open_group(keyspace, key, name)?.ok_or_else(|| no_key_or_group_error(key, name, ""))
}

pub(super) fn acknowledge(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let mut count = 0;
    if let Some((_, mut groups, group)) = open_group(keyspace, &words[1], &words[2])? {
        for id in &words[3..] {
            let id = StreamEntryId::parse(id, 0)?;
            count += i64::from(groups.remove_pending(keyspace, &group, id)?);
        }
        groups.save(keyspace)?;
    }
    Ok(Resp::Integer(count))
}

pub(super) fn list_pending(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let (min_idle_ms, rest) = match &words[3..] {
        [] => return summarize_pending(keyspace, words),
        rest if !(3..=6).contains(&rest.len()) => return Err(syntax_error()),
        [name, ms, rest @ ..] if name.eq_ignore_ascii_case(b"idle") => (integer(ms)?, rest),
        rest => (0, rest),
    };
    let [first, last, count, owner @ ..] = rest else {
        return Err(syntax_error());
    };
    let count = parse_entry_count(count)?;
    let (first, last) = (
        StreamEntryId::parse_range_start(first)?,
        StreamEntryId::parse_range_end(last)?,
    );
    let (_, mut groups, group) = open_existing_group(keyspace, words)?;
    let owner = match owner {
        [] => None,
        [name] => match groups.consumer(keyspace, &group, name)? {
            None => return Ok(Resp::Array(Vec::new())),
            owner => owner,
        },
        _ => return Err(syntax_error()),
    };
    let (mut rows, mut size) = (Vec::new(), ReplySize::default());
    for rank in groups.pending_ranks(keyspace, &group, owner.as_ref(), first)? {
        let entry = groups.pending_at(keyspace, &group, rank)?;
        if rows.len() as u64 == count || entry.id > last {
            break;
        }
        let idle_ms = entry.idle_ms(keyspace);
        if idle_ms >= min_idle_ms {
            rows.push(size.track_reply(Resp::array([
                Resp::text(entry.id),
                Resp::Bulk(entry.owner),
                Resp::Integer(idle_ms),
                Resp::Integer(entry.deliveries as i64),
            ]))?);
        }
    }
    Ok(Resp::Array(rows))
}

/// Replies with the number of pending entries, their lowest and highest IDs, and how many each consumer has.
fn summarize_pending(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let (_, mut groups, group) = open_existing_group(keyspace, words)?;
    let all = groups.pending_ranks(keyspace, &group, None, StreamEntryId::MIN)?;
    if all.is_empty() {
        return Ok(Resp::array([
            Resp::Integer(0),
            Resp::Nil,
            Resp::Nil,
            Resp::NilArray,
        ]));
    }
    let (mut owners, mut size) = (Vec::new(), ReplySize::default());
    for rank in groups.consumer_ranks(keyspace, &group)? {
        let consumer = groups.consumer_at(keyspace, rank)?;
        let own = groups.pending_ranks(keyspace, &group, Some(&consumer), StreamEntryId::MIN)?;
        if !own.is_empty() {
            let row = [Resp::Bulk(consumer.name), Resp::text(own.end - own.start)];
            owners.push(size.track_reply(Resp::array(row))?);
        }
    }
    Ok(Resp::array([
        count_reply(&all),
        Resp::text(groups.pending_at(keyspace, &group, all.start)?.id),
        Resp::text(groups.pending_at(keyspace, &group, all.end - 1)?.id),
        Resp::Array(owners),
    ]))
}

/// A running `XCLAIM` or `XAUTOCLAIM`, which moves pending entries to one consumer.
#[derive(Debug)]
struct EntryClaim<'a> {
    key: &'a Bytes,
    consumer: &'a Bytes,
    stream: StoredStream,
    groups: StoredGroups,
    group: ConsumerGroup,
    min_idle_ms: i64,
    delivered_ms: u64,
    /// The argument of `RETRYCOUNT`.
    deliveries: Option<u64>,
    /// Whether to claim entries that aren't pending.
    is_forced: bool,
    wants_ids_only: bool,
    claimed: Vec<Resp>,
    /// The IDs that were pending although their entries no longer exist.
    deleted: Vec<Resp>,
    size: ReplySize,
}

impl<'a> EntryClaim<'a> {
    fn open(keyspace: &mut Keyspace<'_>, words: &'a [Bytes]) -> Fallible<Self> {
        let (stream, groups, group) = open_existing_group(keyspace, words)?;
        Ok(Self {
            key: &words[1],
            consumer: &words[3],
            stream,
            groups,
            group,
            min_idle_ms: 0,
            delivered_ms: keyspace.context.now_ms,
            deliveries: None,
            is_forced: false,
            wants_ids_only: false,
            claimed: Vec::new(),
            deleted: Vec::new(),
            size: ReplySize::default(),
        })
    }

    /// Parses the options of `XCLAIM`.
    fn parse_options(&mut self, options: &[Bytes], now_ms: u64) -> Fallible<()> {
        let (mut options, mut last_id, mut time_ms) = (options.iter(), StreamEntryId::MIN, -1);
        while let Some(word) = options.next() {
            let unknown = || {
                Resp::err(format_args!(
                    "Unrecognized XCLAIM option '{}'",
                    display_argument(word)
                ))
            };
            let mut argument = || options.next().ok_or_else(unknown);
            let mut number = |name| parse_number(argument()?, name, "XCLAIM");
            match &keyword(word)[..] {
                b"force" => self.is_forced = true,
                b"justid" => self.wants_ids_only = true,
                b"idle" => time_ms = (now_ms as i64).saturating_sub(number("IDLE option")?),
                b"time" => time_ms = number("TIME option")?,
                b"retrycount" => self.deliveries = number("RETRYCOUNT option")?.try_into().ok(),
                b"lastid" => last_id = StreamEntryId::parse(argument()?, 0)?,
                _ => return Err(unknown()),
            }
        }
        // The time may come from the client's clock, so an impossible one means now instead of being an error.
        self.delivered_ms = u64::try_from(time_ms).map_or(now_ms, |ms| ms.min(now_ms));
        self.group.last_id = self.group.last_id.max(last_id);
        Ok(())
    }

    /// Claims an entry if it has been idle for long enough.
    fn try_claim(&mut self, keyspace: &mut Keyspace<'_>, id: StreamEntryId) -> Fallible<()> {
        let (groups, group) = (&mut self.groups, &self.group);
        let Some(index) = self.stream.index_of(keyspace, id)? else {
            if groups.remove_pending(keyspace, group, id)? {
                self.deleted.push(self.size.track_reply(Resp::text(id))?);
            }
            return Ok(());
        };
        let earlier = match groups.pending_entry(keyspace, group, id)? {
            Some(entry) if entry.idle_ms(keyspace) >= self.min_idle_ms => entry.deliveries,
            None if self.is_forced => 1,
            _ => return Ok(()),
        };
        let counted = earlier.saturating_add(u64::from(!self.wants_ids_only));
        let deliveries = self.deliveries.unwrap_or(counted);
        let consumer = groups.touch_consumer(keyspace, self.key, group, self.consumer)?;
        let entry = PendingEntry::new(id, &consumer, self.delivered_ms, deliveries);
        groups.put_pending(keyspace, group, &entry)?;
        self.claimed.push(match self.wants_ids_only {
            true => self.size.track_reply(Resp::text(id))?,
            false => self.stream.read_at(keyspace, index, &mut self.size)?.into(),
        });
        Ok(())
    }

    /// Returns the lowest pending ID that is at least `first`.
    fn next_pending_id(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        first: StreamEntryId,
    ) -> Fallible<Option<StreamEntryId>> {
        let (groups, group) = (&mut self.groups, &self.group);
        match groups.pending_ranks(keyspace, group, None, first)?.next() {
            Some(rank) => Ok(Some(groups.pending_at(keyspace, group, rank)?.id)),
            None => Ok(None),
        }
    }
}

fn parse_number(word: &[u8], name: &str, command: &str) -> Fallible<i64> {
    whole_number(word)
        .ok_or_else(|| Resp::err(format_args!("Invalid {name} argument for {command}")))
}

pub(super) fn claim_by_id(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let mut claim = EntryClaim::open(keyspace, words)?;
    claim.min_idle_ms = parse_number(&words[4], "min-idle-time", "XCLAIM")?;
    let parse = |word: &Bytes| StreamEntryId::parse(word, 0).ok();
    let ids: Vec<_> = words[5..].iter().map_while(parse).collect();
    claim.parse_options(&words[5 + ids.len()..], keyspace.context.now_ms)?;
    for id in ids {
        claim.try_claim(keyspace, id)?;
    }
    claim.groups.put_group(keyspace, &claim.group)?;
    claim.groups.save(keyspace)?;
    Ok(Resp::Array(claim.claimed))
}

pub(super) fn claim_idle(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let min_idle_ms = parse_number(&words[4], "min-idle-time", "XAUTOCLAIM")?;
    let first = StreamEntryId::parse_range_start(&words[5])?;
    let (mut count, mut wants_ids_only, mut options) = (100, false, words[6..].iter());
    while let Some(word) = options.next() {
        match &keyword(word)[..] {
            b"justid" => wants_ids_only = true,
            b"count" => match whole_number(options.next().ok_or_else(syntax_error)?) {
                Some(number @ 1..=CLAIMS_MAX) => count = number,
                _ => return Err(Resp::err("COUNT must be > 0")),
            },
            _ => return Err(syntax_error()),
        }
    }
    let mut claim = EntryClaim::open(keyspace, words)?;
    (claim.min_idle_ms, claim.wants_ids_only) = (min_idle_ms, wants_ids_only);
    let (mut cursor, mut examined) = (claim.next_pending_id(keyspace, first)?, 0);
    while let Some(id) = cursor
        && examined < count * EXAMINED_PER_CLAIM
        && ((claim.claimed.len() + claim.deleted.len()) as i64) < count
    {
        claim.try_claim(keyspace, id)?;
        examined += 1;
        cursor = match id.next() {
            Some(next) => claim.next_pending_id(keyspace, next)?,
            None => None,
        };
    }
    claim.groups.save(keyspace)?;
    Ok(Resp::array([
        Resp::text(cursor.unwrap_or(StreamEntryId::MIN)),
        Resp::Array(claim.claimed),
        Resp::Array(claim.deleted),
    ]))
}
