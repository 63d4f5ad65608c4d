//! `XINFO`, which describes a stream, its groups and their consumers.

use bytes::Bytes;

use super::id::StreamEntryId;
use super::lag::LagCounter;
use super::stored::{BLOCK_ENTRIES, StoredStream};
use super::stored_groups::{ConsumerGroup, GroupConsumer, StoredGroups};
use super::{count_reply, subcommand_syntax_error};
use crate::commands::collections::ReplySize;
use crate::data::ScanOrder::{Ascending, Descending};
use crate::data::{Fallible, Keyspace};
use crate::resp::Resp;
use crate::resp::words::{integer, lowercase_argument, unknown_subcommand, wrong_arity_error};

const HELP: [&str; 3] = [
    "XINFO STREAM <key> [FULL [COUNT <count>]]: describes a stream. FULL adds its entries, groups and pending entries.",
    "XINFO GROUPS <key>: describes the consumer groups of a stream.",
    "XINFO CONSUMERS <key> <group>: describes the consumers of a group.",
];
/// The length of each list of entries in `XINFO STREAM FULL`, unless the command has a `COUNT`.
const LISTED_ENTRIES: u64 = 10;

type InfoFields = Vec<(&'static str, Resp)>;

pub(super) fn xinfo_command(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let subcommand = lowercase_argument(&words[1]);
    match (&*subcommand, &words[2..]) {
        ("stream", [key, ..]) => {
            StreamReport::open(keyspace, key)?.describe_stream(parse_full_option(words)?)
        }
        ("groups", [key]) => StreamReport::open(keyspace, key)?.describe_groups(None),
        ("consumers", [key, name]) => {
            let mut report = StreamReport::open(keyspace, key)?;
            let group = report.groups.require_group(report.keyspace, key, name)?;
            report.describe_consumers(&group, None)
        }
        ("help", []) => Ok(Resp::array(HELP.map(Resp::status))),
        ("stream" | "groups" | "consumers" | "help", _) => {
            Err(wrong_arity_error(format!("xinfo|{subcommand}").as_bytes()))
        }
        _ => Err(unknown_subcommand("XINFO", &words[1])),
    }
}

/// Returns the maximum length of each list of entries, or `None` if the command doesn't have `FULL`.
fn parse_full_option(words: &[Bytes]) -> Fallible<Option<u64>> {
    match &words[3..] {
        [] => Ok(None),
        [full] if lowercase_argument(full) == "full" => Ok(Some(LISTED_ENTRIES)),
        [full, name, count]
            if lowercase_argument(full) == "full" && lowercase_argument(name) == "count" =>
        {
            Ok(Some(match integer(count)? {
                ..0 => LISTED_ENTRIES,
                0 => u64::MAX,
                count => count as u64,
            }))
        }
        _ => Err(subcommand_syntax_error(words)),
    }
}

/// Builds a reply. The `full` argument of each method is the result of [`parse_full_option`].
struct StreamReport<'a, 'k> {
    keyspace: &'a mut Keyspace<'k>,
    stream: StoredStream,
    groups: StoredGroups,
    size: ReplySize,
}

impl<'a, 'k> StreamReport<'a, 'k> {
    fn open(keyspace: &'a mut Keyspace<'k>, key: &Bytes) -> Fallible<Self> {
        let stream = StoredStream::open_existing(keyspace, key)?;
        let groups = StoredGroups::open(keyspace, &stream)?;
        Ok(Self {
            keyspace,
            stream,
            groups,
            size: ReplySize::default(),
        })
    }

    fn describe_stream(&mut self, full: Option<u64>) -> Fallible<Resp> {
        let (len, history) = (self.stream.len(), self.stream.history);
        let first_id = self.stream.id_at(self.keyspace, 0)?;
        // There is no radix tree, but clients fail to parse a reply without its two fields.
        let blocks = len.div_ceil(BLOCK_ENTRIES) as i64;
        let mut fields = vec![
            ("length", Resp::Integer(len as i64)),
            ("radix-tree-keys", Resp::Integer(blocks)),
            ("radix-tree-nodes", Resp::Integer(blocks + 1)),
            ("last-generated-id", Resp::text(history.last_id)),
            ("max-deleted-entry-id", Resp::text(history.max_deleted_id)),
            ("entries-added", Resp::Integer(history.added)),
            ("recorded-first-entry-id", Resp::text(first_id)),
        ];
        let group_ranks = self.groups.group_ranks(self.keyspace)?;
        let mut read = |order, count| {
            let all = StreamEntryId::MIN..=StreamEntryId::MAX;
            self.stream
                .read_range(self.keyspace, all, order, count, &mut self.size)
        };
        match full {
            Some(count) => fields.extend([
                ("entries", Resp::array(read(Ascending, count)?)),
                ("groups", self.describe_groups(full)?),
            ]),
            None => fields.extend([
                ("groups", count_reply(&group_ranks)),
                ("first-entry", read(Ascending, 1)?.pop().into()),
                ("last-entry", read(Descending, 1)?.pop().into()),
            ]),
        }
        Ok(Resp::fields(fields))
    }

    fn describe_groups(&mut self, full: Option<u64>) -> Fallible<Resp> {
        let (counter, mut rows) = (
            LagCounter::new(self.keyspace, &mut self.stream)?,
            Vec::new(),
        );
        for rank in self.groups.group_ranks(self.keyspace)? {
            let group = self.groups.group_at(self.keyspace, rank)?;
            let mut fields = vec![("name", self.size.track_bulk(group.name.clone())?)];
            let lag = counter.lag(self.keyspace, &mut self.stream, &group)?;
            let progress = [
                ("last-delivered-id", Resp::text(group.last_id)),
                ("entries-read", group.entries_read.map(Resp::Integer).into()),
                ("lag", lag.map(Resp::Integer).into()),
            ];
            let pending = self.describe_pending(&group, None, full)?;
            if full.is_some() {
                fields.extend(progress.into_iter().chain(pending));
                fields.push(("consumers", self.describe_consumers(&group, full)?));
            } else {
                let consumers = self.groups.consumer_ranks(self.keyspace, &group)?;
                fields.push(("consumers", count_reply(&consumers)));
                fields.extend(pending.into_iter().chain(progress));
            }
            rows.push(self.fields_to_reply(fields)?);
        }
        Ok(Resp::Array(rows))
    }

    fn describe_consumers(&mut self, group: &ConsumerGroup, full: Option<u64>) -> Fallible<Resp> {
        let mut rows = Vec::new();
        for rank in self.groups.consumer_ranks(self.keyspace, group)? {
            let consumer = self.groups.consumer_at(self.keyspace, rank)?;
            let mut fields = vec![("name", self.size.track_bulk(consumer.name.clone())?)];
            fields.extend(self.describe_pending(group, Some(&consumer), full)?);
            let idle_ms = self
                .keyspace
                .context
                .now_ms
                .saturating_sub(consumer.seen_ms);
            match full {
                Some(_) => fields.insert(1, ("seen-time", Resp::Integer(consumer.seen_ms as i64))),
                None => fields.push(("idle", Resp::Integer(idle_ms as i64))),
            }
            rows.push(self.fields_to_reply(fields)?);
        }
        Ok(Resp::Array(rows))
    }

    fn describe_pending(
        &mut self,
        group: &ConsumerGroup,
        owner: Option<&GroupConsumer>,
        full: Option<u64>,
    ) -> Fallible<InfoFields> {
        let ranks = self
            .groups
            .pending_ranks(self.keyspace, group, owner, StreamEntryId::MIN)?;
        let (total, mut rows) = (count_reply(&ranks), Vec::new());
        let Some(count) = full else {
            return Ok(vec![("pending", total)]);
        };
        for rank in ranks.take(count as usize) {
            let entry = self.groups.pending_at(self.keyspace, group, rank)?;
            let mut row = vec![Resp::text(entry.id)];
            row.extend(owner.is_none().then_some(Resp::Bulk(entry.owner)));
            row.push(Resp::Integer(entry.delivered_ms as i64));
            row.push(Resp::Integer(entry.deliveries as i64));
            rows.push(self.size.track_reply(Resp::Array(row))?);
        }
        Ok(vec![("pel-count", total), ("pending", Resp::Array(rows))])
    }

    fn fields_to_reply(&mut self, fields: InfoFields) -> Fallible<Resp> {
        self.size.add_bytes(2 * fields.len() * size_of::<Resp>())?;
        Ok(Resp::fields(fields))
    }
}
