//! The hash commands. A hash is stored as a [`SlotTable`].

use bytes::Bytes;

use super::collections::picks::RandomPicks;
use super::collections::table::{SlotTable, TableKey};
use super::collections::{CollectionPage, ReplySize};
use super::{KeyspaceCommand, read_command, write_command};
use crate::data::ValueType::Hash;
use crate::data::{EventClass, Fallible, Keyspace};
use crate::resp::{Resp, decimal, words};

#[rustfmt::skip]
pub(super) const COMMANDS: &[KeyspaceCommand] = &[
    write_command("hset", -4, "Sets fields of a hash.", set_fields),
    write_command("hmset", -4, "Sets fields of a hash, and replies with OK.", |keyspace, words| set_fields(keyspace, words).map(|_| Resp::OK)),
    write_command("hsetnx", 4, "Sets a field if it doesn't exist.", |keyspace, words| match get_field(keyspace, words)? {
        Some(_) => Ok(false.into()),
        None => set_fields(keyspace, words),
    }),
    read_command("hget", 3, "Returns a field's value.", |keyspace, words| Ok(get_field(keyspace, words)?.map(Resp::Bulk).into())),
    read_command("hmget", -3, "Returns the values of several fields.", get_fields),
    read_command("hgetall", 2, "Returns all fields and their values.", |keyspace, words| {
        Ok(Resp::Map(map_fields(keyspace, &words[1], |hash, keyspace, key, size| {
            Ok([size.track_bulk(hash.read_name(keyspace, key)?)?, size.track_bulk(hash.read_value(keyspace, key)?)?])
        })?))
    }),
    read_command("hkeys", 2, "Returns all fields.", |keyspace, words| {
        map_fields(keyspace, &words[1], |hash, keyspace, key, size| size.track_bulk(hash.read_name(keyspace, key)?)).map(Resp::Array)
    }),
    read_command("hvals", 2, "Returns all values.", |keyspace, words| {
        map_fields(keyspace, &words[1], |hash, keyspace, key, size| size.track_bulk(hash.read_value(keyspace, key)?)).map(Resp::Array)
    }),
    write_command("hdel", -3, "Removes fields.", remove_fields),
    read_command("hexists", 3, "Checks whether a field exists.", |keyspace, words| match open_hash(keyspace, &words[1])? {
        Some(hash) => Ok(hash.contains(keyspace, &words[2])?.into()),
        None => Ok(false.into()),
    }),
    read_command("hlen", 2, "Counts the fields.", |keyspace, words| {
        Ok(Resp::Integer(open_hash(keyspace, &words[1])?.map_or(0, |hash| hash.len() as i64)))
    }),
    read_command("hstrlen", 3, "Returns the length of a field's value.", |keyspace, words| {
        Ok(get_field(keyspace, words)?.map_or(0, |value| value.len()).into())
    }),
    write_command("hincrby", 4, "Adds an integer to a field.", increment_by),
    write_command("hincrbyfloat", 4, "Adds a floating-point number to a field.", increment_by_float),
    read_command("hrandfield", -2, "Returns random fields.", random_fields),
    read_command("hscan", -3, "Returns a page of fields and their values.", |keyspace, words| {
        CollectionPage::run_scan_command(keyspace, words, open_hash, SlotTable::scan_page)
    }),
];

fn open_hash(keyspace: &mut Keyspace<'_>, key: &Bytes) -> Fallible<Option<SlotTable>> {
    SlotTable::open(keyspace, key, Hash)
}

/// Returns the value of the field `words[2]`.
fn get_field(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Option<Bytes>> {
    open_hash(keyspace, &words[1])?.map_or(Ok(None), |hash| hash.get(keyspace, &words[2]))
}

fn set_fields(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let pairs = words::pairs(words, 2)?;
    let (mut hash, mut added) = (SlotTable::open_or_create(keyspace, &words[1], Hash)?, 0);
    for [field, value] in pairs {
        added += usize::from(hash.insert(keyspace, field, value)?);
    }
    hash.save(keyspace, &words[1])?;
    keyspace.notify_key_event(EventClass::Hash, "hset", &words[1])?;
    Ok(added.into())
}

fn remove_fields(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let removed = SlotTable::run_remove_command(keyspace, words, Hash)?;
    if removed > 0 {
        keyspace.notify_key_event(EventClass::Hash, "hdel", &words[1])?;
    }
    Ok(removed.into())
}

fn get_fields(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let (hash, mut size) = (open_hash(keyspace, &words[1])?, ReplySize::default());
    let value = |field: &Bytes| {
        let value = hash
            .as_ref()
            .map_or(Ok(None), |hash| hash.get(keyspace, field))?;
        value.map_or(Ok(Resp::Nil), |value| size.track_bulk(value))
    };
    words[2..]
        .iter()
        .map(value)
        .collect::<Fallible<_>>()
        .map(Resp::Array)
}

/// Returns what `read` makes of each field.
fn map_fields<T>(
    keyspace: &mut Keyspace<'_>,
    key: &Bytes,
    read: fn(&SlotTable, &mut Keyspace<'_>, &TableKey, &mut ReplySize) -> Fallible<T>,
) -> Fallible<Vec<T>> {
    let (mut items, mut size) = (Vec::new(), ReplySize::default());
    if let Some(hash) = open_hash(keyspace, key)? {
        let mut cursor = hash.cursor();
        while let Some(key) = hash.next_key(keyspace, &mut cursor)? {
            items.push(read(&hash, keyspace, &key, &mut size)?);
        }
    }
    Ok(items)
}

/// Replaces the value of the field `words[2]`, which counts as 0 if it doesn't exist.
fn update_numeric_field(
    keyspace: &mut Keyspace<'_>,
    words: &[Bytes],
    event: &'static str,
    next: impl FnOnce(&[u8]) -> Fallible<Bytes>,
) -> Fallible<Bytes> {
    let mut hash = SlotTable::open_or_create(keyspace, &words[1], Hash)?;
    let value = next(hash.get(keyspace, &words[2])?.as_deref().unwrap_or(b"0"))?;
    hash.insert(keyspace, &words[2], &value)?;
    hash.save(keyspace, &words[1])?;
    keyspace.notify_key_event(EventClass::Hash, event, &words[1])?;
    Ok(value)
}

fn increment_by(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let mut sum = words::integer(&words[3])?;
    update_numeric_field(keyspace, words, "hincrby", |old| {
        sum = words::sum(
            words::integer(old).map_err(|_| Resp::err("hash value is not an integer"))?,
            sum,
        )?;
        Ok(sum.to_string().into())
    })?;
    Ok(Resp::Integer(sum))
}

fn increment_by_float(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    if words::float(&words[3])?.is_infinite() {
        return Err(Resp::err("value is NaN or Infinity"));
    }
    let sum = update_numeric_field(keyspace, words, "hincrbyfloat", |old| {
        words::float(old).map_err(|_| Resp::err("hash value is not a float"))?;
        decimal::add_floats(old, &words[3])
    });
    sum.map(Resp::Bulk)
}

fn random_fields(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let picks = RandomPicks::parse(words, Some("withvalues"))?;
    let Some(hash) = open_hash(keyspace, &words[1])? else {
        return Ok(picks.missing_key_reply());
    };
    picks.pick_and_reply(keyspace, hash.len(), |keyspace, slot, size| {
        let key = hash.key_at(keyspace, slot)?;
        let value = picks
            .with_values
            .then(|| size.track_bulk(hash.read_value(keyspace, &key)?))
            .transpose()?;
        Ok((size.track_bulk(hash.read_name(keyspace, &key)?)?, value))
    })
}
