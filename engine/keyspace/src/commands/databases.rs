//! The commands that have no key: those on whole databases, and those that scripts and transactions need.

use bytes::Bytes;

use super::{KeyspaceCommand, read_command, write_command};
use crate::data::{ChannelKind, Fallible, Keyspace};
use crate::limits::{DATABASES, KEY_BYTES_MAX};
use crate::resp::Resp;
use crate::resp::words::{integer, keyword, syntax_error, wrong_arity_error};

#[rustfmt::skip]
pub(super) const SERVER_COMMANDS: &[KeyspaceCommand] = &[
    read_command("dbsize", 1, "Returns the number of keys", |keyspace, _| Ok(Resp::Integer(keyspace.counts().keys.cast_signed()))).keyless(),
    write_command("flushdb", -1, "Deletes all keys of the selected database", |keyspace, words| {
        flush_databases(keyspace, words, keyspace.db..keyspace.db + 1)
    }).keyless(),
    write_command("flushall", -1, "Deletes all keys of all databases", |keyspace, words| flush_databases(keyspace, words, 0..DATABASES)).keyless(),
    write_command("swapdb", 3, "Exchanges the contents of two databases", swap_databases).keyless(),
    read_command("time", 1, "Returns the leader's time in seconds and microseconds", time).keyless(),
];

#[rustfmt::skip]
pub(super) const CONNECTION_COMMANDS: &[KeyspaceCommand] = &[
    read_command("ping", -1, "Returns PONG, or its argument", ping).keyless(),
    read_command("echo", 2, "Returns its argument", |_, words| Ok((&words[1]).into())).keyless(),
    read_command("select", 2, "Chooses a database", select).keyless(),
];

#[rustfmt::skip]
pub(super) const PUBSUB_COMMANDS: &[KeyspaceCommand] = &[
    write_command("publish", 3, "Sends a message to a channel's subscribers", |keyspace, words| publish(keyspace, words, ChannelKind::Ordinary)).keyless(),
    write_command("spublish", 3, "Sends a message to a shard channel's subscribers", |keyspace, words| publish(keyspace, words, ChannelKind::Shard)),
];

/// Parses a 32-bit integer, as Redis does before it checks a database's number.
fn parse_i32(word: &[u8]) -> Fallible<i32> {
    let out_of_range = || {
        format!(
            "value is out of range, value must between {} and {}",
            i32::MIN,
            i32::MAX
        )
    };
    i32::try_from(integer(word)?).map_err(|_| Resp::err(out_of_range()))
}

fn check_database_index(index: i32) -> Fallible<usize> {
    usize::try_from(index)
        .ok()
        .filter(|db| *db < DATABASES)
        .ok_or_else(|| Resp::err("DB index is out of range"))
}

pub(super) fn parse_database_index(word: &[u8]) -> Fallible<usize> {
    check_database_index(parse_i32(word)?)
}

/// Rejects an action that needs several databases if the keyspace has shards, as Redis Cluster does.
pub(super) fn reject_in_cluster_mode(keyspace: &Keyspace<'_>, action: &str) -> Fallible<()> {
    match keyspace.context.slots {
        Some(_) => Err(Resp::err(format_args!(
            "{action} is not allowed in cluster mode"
        ))),
        None => Ok(()),
    }
}

/// Returns whether the arguments are a valid mode for a flush. Both modes are accepted and do the same.
pub(super) fn is_flush_mode(words: &[Bytes]) -> bool {
    words.len() <= 1
        && words
            .iter()
            .all(|mode| matches!(&keyword(mode)[..], b"sync" | b"async"))
}

fn flush_databases(
    keyspace: &mut Keyspace<'_>,
    words: &[Bytes],
    databases: core::ops::Range<usize>,
) -> Fallible<Resp> {
    if !is_flush_mode(&words[1..]) {
        return Err(syntax_error());
    }
    databases.for_each(|db| keyspace.flush(db));
    Ok(Resp::OK)
}

fn swap_databases(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    reject_in_cluster_mode(keyspace, "SWAPDB")?;
    let one = parse_i32(&words[1]).map_err(|_| Resp::err("invalid first DB index"))?;
    let other = parse_i32(&words[2]).map_err(|_| Resp::err("invalid second DB index"))?;
    let (one, other) = (check_database_index(one)?, check_database_index(other)?);
    if one != other {
        keyspace.swap(one, other)?;
    }
    Ok(Resp::OK)
}

fn publish(keyspace: &mut Keyspace<'_>, words: &[Bytes], kind: ChannelKind) -> Fallible<Resp> {
    // Every node matches the channel against its subscribers' patterns, which takes time in proportion to its length.
    if words[1].len() > KEY_BYTES_MAX {
        return Err(Resp::err(format_args!(
            "a channel can have at most {KEY_BYTES_MAX} bytes"
        )));
    }
    keyspace
        .publish_to_channel(kind, &words[1], &words[2])
        .map(Resp::from)
}

fn time(keyspace: &mut Keyspace<'_>, _: &[Bytes]) -> Fallible<Resp> {
    let now_ms = keyspace.context.now_ms;
    Ok(Resp::array(
        [now_ms / 1000, now_ms % 1000 * 1000].map(Resp::text),
    ))
}

fn ping(_: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    match words {
        [_] => Ok(Resp::status("PONG")),
        [_, message] => Ok(message.into()),
        _ => Err(wrong_arity_error(&words[0])),
    }
}

/// Parses the argument of `SELECT`.
pub(crate) fn parse_select_argument(word: &[u8], has_shards: bool) -> Fallible<usize> {
    match parse_i32(word)? {
        index if has_shards && index != 0 => {
            Err(Resp::err("SELECT is not allowed in cluster mode"))
        }
        index => check_database_index(index),
    }
}

fn select(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    keyspace.db = parse_select_argument(&words[1], keyspace.context.slots.is_some())?;
    Ok(Resp::OK)
}
