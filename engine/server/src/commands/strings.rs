//! The Redis string commands, including counters such as `INCR`.

use bytes::Bytes;
use kvorum::base::limits::VALUE_BYTES_MAX;
use kvorum_keyspace::resp::deadlines::{StringOptions, TimeUnit};

use super::CrossRegisterStrategy::{KeyByKey, Refused};
use super::words::{float, float_sum, integer, pairs, resolve_string_range, sum};
use super::{CommandResult, RedisCommand, read_command, write_command};
use crate::keys::{KeyGroup, RedisValue};
use crate::resp::Resp;

#[rustfmt::skip]
pub(super) const COMMANDS: &[RedisCommand] = &[
    read_command("get", 2, "Returns a key's string value", get),
    write_command("set", -3, "Sets a key's string value; NX, XX, GET, EX, PX, EXAT, PXAT, KEEPTTL", set),
    write_command("setnx", 3, "SET, only if the key does not exist", set_many_if_absent),
    write_command("setex", 4, "SET with a TTL in seconds", |keys, words| set_with_ttl(keys, words, TimeUnit::Seconds)),
    write_command("psetex", 4, "SET with a TTL in milliseconds", |keys, words| set_with_ttl(keys, words, TimeUnit::Ms)),
    write_command("getset", 3, "GET, then SET", get_and_set),
    write_command("getdel", 2, "GET, then DEL", get_and_delete),
    write_command("getex", -2, "GET, and sets or removes the TTL", get_and_expire),
    read_command("mget", -2, "Returns the string values of several keys", get_many).with_keys(-1, 1, KeyByKey),
    write_command("mset", -3, "SET for several keys", set_many).with_keys(-1, 2, KeyByKey),
    write_command("msetnx", -3, "MSET, only if none of the keys exists", set_many_if_absent).with_keys(-1, 2, Refused),
    write_command("append", 3, "Appends bytes to a string", append),
    read_command("strlen", 2, "Returns a string's length", |keys, words| keys.reply_from_value(&words[1], Bytes::len)),
    read_command("getrange", 4, "Returns the bytes in an offset range", get_range),
    write_command("setrange", 4, "Overwrites the bytes starting at an offset", set_range),
    write_command("incr", 2, "Adds 1", |keys, words| increment_by(keys, &words[1], 1)),
    write_command("decr", 2, "Subtracts 1", |keys, words| increment_by(keys, &words[1], -1)),
    write_command("incrby", 3, "Adds an integer", |keys, words| increment_by(keys, &words[1], integer(&words[2])?)),
    write_command("decrby", 3, "Subtracts an integer", decrement_by),
    write_command("incrbyfloat", 3, "Adds a floating-point number", increment_by_float),
    read_command("siblings", 2, "Returns all concurrent values (siblings) of a key", get_siblings),
];

fn get(keys: &mut KeyGroup, words: &[Bytes]) -> CommandResult {
    Ok(keys.get::<Bytes>(&words[1])?.into())
}

fn set(keys: &mut KeyGroup, words: &[Bytes]) -> CommandResult {
    let (key, options) = (&words[1], StringOptions::of_set(&words[3..])?);
    let deadline_ms = match options.is_opposite {
        true => keys.deadline_ms(key),
        false => options.deadline_ms(keys.now_ms, &words[0])?,
    };
    let before = options.gets.then(|| get(keys, words)).transpose()?;
    if options
        .must_exist
        .is_some_and(|must| must != keys.contains_key(key))
    {
        return Ok(before.unwrap_or(Resp::Nil));
    }
    keys.set(key, RedisValue::String(words[2].clone()), deadline_ms);
    Ok(before.unwrap_or(Resp::OK))
}

fn set_with_ttl(keys: &mut KeyGroup, words: &[Bytes], unit: TimeUnit) -> CommandResult {
    let deadline_ms = unit.positive_deadline_ms(&words[2], keys.now_ms, &words[0])?;
    keys.set(
        &words[1],
        RedisValue::String(words[3].clone()),
        Some(deadline_ms),
    );
    Ok(Resp::OK)
}

fn get_and_set(keys: &mut KeyGroup, words: &[Bytes]) -> CommandResult {
    let before = get(keys, words)?;
    set(keys, words).map(|_| before)
}

fn get_and_delete(keys: &mut KeyGroup, words: &[Bytes]) -> CommandResult {
    let before = get(keys, words)?;
    keys.entries.remove(&words[1]);
    Ok(before)
}

fn get_and_expire(keys: &mut KeyGroup, words: &[Bytes]) -> CommandResult {
    let options = StringOptions::of_getex(&words[2..])?;
    let value = get(keys, words)?;
    if value != Resp::Nil && words.len() > 2 {
        keys.set_deadline(&words[1], options.deadline_ms(keys.now_ms, &words[0])?);
    }
    Ok(value)
}

fn get_many(keys: &mut KeyGroup, words: &[Bytes]) -> CommandResult {
    let string = |key| match keys.entries.get(key).map(|entry| &entry.value) {
        Some(RedisValue::String(value)) => Ok(value.into()),
        Some(siblings @ RedisValue::Siblings(_)) => Err(siblings.wrong_type_error()),
        _ => Ok(Resp::Nil),
    };
    words[1..]
        .iter()
        .map(string)
        .collect::<Result<_, _>>()
        .map(Resp::Array)
}

fn set_many(keys: &mut KeyGroup, words: &[Bytes]) -> CommandResult {
    for [key, value] in pairs(words, 1)? {
        keys.set(key, RedisValue::String(value.clone()), None);
    }
    Ok(Resp::OK)
}

fn set_many_if_absent(keys: &mut KeyGroup, words: &[Bytes]) -> CommandResult {
    let are_absent = pairs(words, 1)?
        .iter()
        .all(|[key, _]| !keys.contains_key(key));
    if are_absent {
        set_many(keys, words)?;
    }
    Ok(are_absent.into())
}

/// Replaces a key's string value and keeps its TTL.
fn set_keeping_ttl(keys: &mut KeyGroup, key: &Bytes, value: impl Into<Bytes>) {
    keys.set(key, RedisValue::String(value.into()), keys.deadline_ms(key));
}

fn overwrite_at_offset(
    keys: &mut KeyGroup,
    key: &Bytes,
    from: usize,
    bytes: &[u8],
) -> CommandResult {
    let mut value = keys
        .get::<Bytes>(key)?
        .map_or(Vec::new(), |value| value.to_vec());
    let end = from.saturating_add(bytes.len());
    if end > VALUE_BYTES_MAX {
        return Err(Resp::err(format_args!(
            "string exceeds maximum allowed size ({VALUE_BYTES_MAX} bytes)"
        )));
    }
    let length = value.len().max(end);
    value.resize(length, 0);
    value[from..end].copy_from_slice(bytes);
    set_keeping_ttl(keys, key, value);
    Ok(length.into())
}

fn append(keys: &mut KeyGroup, words: &[Bytes]) -> CommandResult {
    let end = keys.get(&words[1])?.map_or(0, Bytes::len);
    overwrite_at_offset(keys, &words[1], end, &words[2])
}

fn set_range(keys: &mut KeyGroup, words: &[Bytes]) -> CommandResult {
    let from =
        usize::try_from(integer(&words[2])?).map_err(|_| Resp::err("offset is out of range"))?;
    match words[3].is_empty() {
        true => keys.reply_from_value(&words[1], Bytes::len),
        false => overwrite_at_offset(keys, &words[1], from, &words[3]),
    }
}

fn get_range(keys: &mut KeyGroup, words: &[Bytes]) -> CommandResult {
    let (first, last) = (integer(&words[2])?, integer(&words[3])?);
    keys.reply_from_value(&words[1], |value: &Bytes| {
        Resp::Bulk(value.slice(resolve_string_range(first, last, value.len())))
    })
}

fn increment_by(keys: &mut KeyGroup, key: &Bytes, by: i64) -> CommandResult {
    let sum = sum(
        keys.get::<Bytes>(key)?
            .map_or(Ok(0), |value| integer(value))?,
        by,
    )?;
    set_keeping_ttl(keys, key, sum.to_string());
    Ok(Resp::Integer(sum))
}

fn decrement_by(keys: &mut KeyGroup, words: &[Bytes]) -> CommandResult {
    let by = integer(&words[2])?.checked_neg();
    increment_by(
        keys,
        &words[1],
        by.ok_or_else(|| Resp::err("decrement would overflow"))?,
    )
}

fn increment_by_float(keys: &mut KeyGroup, words: &[Bytes]) -> CommandResult {
    let before = keys
        .get::<Bytes>(&words[1])?
        .map_or(Ok(0.0), |value| float(value))?;
    let sum = float_sum(before, float(&words[2])?)?;
    set_keeping_ttl(keys, &words[1], sum.clone());
    Ok(Resp::Bulk(sum))
}

fn get_siblings(keys: &mut KeyGroup, words: &[Bytes]) -> CommandResult {
    match keys.entries.get(&words[1]).map(|entry| &entry.value) {
        Some(RedisValue::Siblings(all)) => Ok(Resp::array(all)),
        _ => Ok(Resp::array(keys.get::<Bytes>(&words[1])?)),
    }
}
