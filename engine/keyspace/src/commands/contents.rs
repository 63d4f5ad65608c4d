//! Reads and creates whole values for `SORT`, `DUMP` and `RESTORE`. It goes through each type's own commands, so it
//! doesn't depend on their layouts, and no input can create an inconsistent collection. Streams are the exception, because
//! no command sets all of their state.

use bytes::Bytes;

use super::KeyspaceCall;
use super::streams::{dump_stream, restore_stream};
use crate::data::{Fallible, Keyspace, ValueType};
use crate::resp::Resp;

/// Runs a command on a key.
pub(super) fn run_command_on_key(
    keyspace: &mut Keyspace<'_>,
    name: &'static str,
    key: &Bytes,
    arguments: impl IntoIterator<Item = Bytes>,
) -> Fallible<Resp> {
    let words = [Bytes::from(name), key.clone()]
        .into_iter()
        .chain(arguments)
        .collect();
    match KeyspaceCall::new(words)?.run(keyspace) {
        error @ Resp::Error(_) => Err(error),
        reply => Ok(reply),
    }
}

/// Returns a value as a flat list: a string, the elements of a list or set, the fields and values of a hash, or the
/// scores and members of a sorted set.
pub(super) fn read_contents(
    keyspace: &mut Keyspace<'_>,
    key: &Bytes,
    kind: ValueType,
) -> Fallible<Vec<Bytes>> {
    let (name, arguments): (_, &[&'static str]) = match kind {
        ValueType::String => ("get", &[]),
        ValueType::Hash => ("hgetall", &[]),
        ValueType::List => ("lrange", &["0", "-1"]),
        ValueType::Set => ("smembers", &[]),
        ValueType::SortedSet => ("zrange", &["0", "-1", "withscores"]),
        ValueType::Stream => return dump_stream(keyspace, key),
    };
    let mut contents = Vec::new();
    flatten_reply(
        run_command_on_key(
            keyspace,
            name,
            key,
            arguments.iter().copied().map(Bytes::from),
        )?,
        &mut contents,
    );
    if kind == ValueType::SortedSet {
        contents.chunks_mut(2).for_each(<[Bytes]>::reverse);
    }
    Ok(contents)
}

/// Creates a key that doesn't exist from the result of [`read_contents`].
pub(super) fn write_contents(
    keyspace: &mut Keyspace<'_>,
    key: &Bytes,
    kind: ValueType,
    contents: Vec<Bytes>,
) -> Fallible<()> {
    let name = match kind {
        ValueType::String => "set",
        ValueType::Hash => "hset",
        ValueType::List => "rpush",
        ValueType::Set => "sadd",
        ValueType::SortedSet => "zadd",
        ValueType::Stream => return restore_stream(keyspace, key, &contents),
    };
    run_command_on_key(keyspace, name, key, contents).map(drop)
}

fn flatten_reply(reply: Resp, out: &mut Vec<Bytes>) {
    match reply {
        Resp::Bulk(bytes) => out.push(bytes),
        Resp::Double(score) => out.push(format!("{score:e}").into()),
        Resp::Array(items) | Resp::Set(items) => {
            items.into_iter().for_each(|item| flatten_reply(item, out))
        }
        Resp::Map(pairs) | Resp::Pairs(pairs) => pairs
            .into_iter()
            .flatten()
            .for_each(|item| flatten_reply(item, out)),
        _ => {}
    }
}
