//! The stream commands. A stream is a log of entries, and a consumer group shares its entries among several readers.
//!
//! A group's position and its pending entries are ordinary replicated data. An entry is delivered only after Raft has
//! committed that delivery, so a new leader knows every entry that a consumer has received and not acknowledged.

mod dump;
mod groups;
mod id;
mod info;
mod lag;
mod pending;
mod read;
mod stored;
mod stored_groups;
mod write;

use core::ops::Range;

use bytes::Bytes;

pub(super) use self::dump::{dump_stream, restore_stream};
pub(super) use self::read::reject_block_in_script;
pub(super) use self::stored::StoredStream;
use super::{KeyspaceCommand, read_command, write_command};
use crate::data::ScanOrder::{Ascending, Descending};
use crate::data::{Fallible, ValueType};
use crate::resp::Resp;
use crate::resp::words::{display_argument, integer};

#[rustfmt::skip]
pub(super) const COMMANDS: &[KeyspaceCommand] = &[
    write_command("xadd", -5, "Appends an entry to a stream; NOMKSTREAM, MAXLEN, MINID, LIMIT", write::add_entry),
    write_command("xtrim", -4, "Removes the oldest entries; MAXLEN, MINID, LIMIT", write::trim),
    write_command("xdel", -3, "Removes entries by their IDs.", write::delete_entries),
    write_command("xsetid", -3, "Sets the last ID of a stream; ENTRIESADDED, MAXDELETEDID", write::set_last_id),
    read_command("xlen", 2, "Counts the entries of a stream.", |keyspace, words| {
        Ok(Resp::Integer(StoredStream::open(keyspace, &words[1])?.map_or(0, |stream| stream.len() as i64)))
    }),
    read_command("xrange", -4, "Returns the entries in a range of IDs; COUNT", |keyspace, words| read::range_command(keyspace, words, Ascending)),
    read_command("xrevrange", -4, "Returns the entries in a range of IDs, newest first; COUNT", |keyspace, words| read::range_command(keyspace, words, Descending)),
    read_command("xread", -4, "Returns the entries after an ID, or waits for one; COUNT, BLOCK", read::read_streams)
        .with_stream_keys()
        .blocking_on(ValueType::Stream),
    write_command("xgroup", -2, "Manages consumer groups; CREATE, SETID, DESTROY, CREATECONSUMER, DELCONSUMER", groups::xgroup_command).with_keys(2, 2, 1),
    write_command("xreadgroup", -7, "Delivers entries to one consumer of a group, or waits for one; COUNT, BLOCK, NOACK", read::read_streams)
        .with_stream_keys()
        .blocking_on(ValueType::Stream),
    write_command("xack", -4, "Acknowledges entries, so that they are no longer pending.", pending::acknowledge),
    read_command("xpending", -3, "Counts or lists the pending entries of a group; IDLE", pending::list_pending),
    write_command("xclaim", -6, "Moves pending entries to another consumer; IDLE, TIME, RETRYCOUNT, FORCE, JUSTID, LASTID", pending::claim_by_id),
    write_command("xautoclaim", -6, "Finds idle pending entries and moves them to another consumer; COUNT, JUSTID", pending::claim_idle),
    read_command("xinfo", -2, "Describes a stream; STREAM, GROUPS, CONSUMERS", info::xinfo_command).with_keys(2, 2, 1),
];

/// Parses the argument of `COUNT`. A negative count is the same as 0.
fn parse_entry_count(word: &[u8]) -> Fallible<u64> {
    Ok(u64::try_from(integer(word)?).unwrap_or(0))
}

fn count_reply(ranks: &Range<u64>) -> Resp {
    Resp::Integer((ranks.end - ranks.start) as i64)
}

/// Returns the error for a wrong option of `XGROUP` or `XINFO`.
fn subcommand_syntax_error(words: &[Bytes]) -> Resp {
    Resp::err(format_args!(
        "unknown subcommand or wrong number of arguments for '{}'. Try {} HELP.",
        display_argument(&words[1]),
        display_argument(&words[0]).to_ascii_uppercase()
    ))
}
