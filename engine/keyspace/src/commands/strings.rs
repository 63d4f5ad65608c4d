//! The string commands, including counters such as `INCR`.

use bytes::Bytes;

use super::expiry::{now_ms, save_with_deadline};
use super::{KeyspaceCommand, lcs, read_command, write_command};
use crate::data::{EventClass, Fallible, KeyRecord, Keyspace, ValueType};
use crate::limits::{REPLY_BYTES_MAX, STRING_BYTES_MAX};
use crate::resp::Resp;
use crate::resp::deadlines::{StringOptions, TimeUnit};
use crate::resp::decimal::add_floats;
use crate::resp::words::{integer, pairs, resolve_string_range, sum};

#[rustfmt::skip]
pub(super) const COMMANDS: &[KeyspaceCommand] = &[
    read_command("get", 2, "Returns a key's string value", get),
    write_command("set", -3, "Sets a key's string value; NX, XX, GET, EX, PX, EXAT, PXAT, KEEPTTL", set),
    write_command("setnx", 3, "SET, only if the key does not exist", set_many_if_absent),
    write_command("setex", 4, "SET with a TTL in seconds", |keyspace, words| set_with_ttl(keyspace, words, TimeUnit::Seconds)),
    write_command("psetex", 4, "SET with a TTL in milliseconds", |keyspace, words| set_with_ttl(keyspace, words, TimeUnit::Ms)),
    write_command("getset", 3, "GET, then SET", get_and_set),
    write_command("getdel", 2, "GET, then DEL", get_and_delete),
    write_command("getex", -2, "GET, and sets or removes the TTL", get_and_expire),
    read_command("mget", -2, "Returns the string values of several keys", get_many).with_keys(1, -1, 1),
    write_command("mset", -3, "SET for several keys", set_many).with_keys(1, -1, 2),
    write_command("msetnx", -3, "MSET, only if none of the keys exists", set_many_if_absent).with_keys(1, -1, 2),
    write_command("append", 3, "Appends bytes to a string", append),
    read_command("strlen", 2, "Returns a string's length", length),
    read_command("getrange", 4, "Returns the bytes in an offset range", get_range),
    read_command("substr", 4, "The old name of GETRANGE", get_range),
    write_command("setrange", 4, "Overwrites the bytes starting at an offset", set_range),
    write_command("incr", 2, "Adds 1", |keyspace, words| increment_by(keyspace, &words[1], 1)),
    write_command("decr", 2, "Subtracts 1", |keyspace, words| increment_by(keyspace, &words[1], -1)),
    write_command("incrby", 3, "Adds an integer", |keyspace, words| increment_by(keyspace, &words[1], integer(&words[2])?)),
    write_command("decrby", 3, "Subtracts an integer", decrement_by),
    write_command("incrbyfloat", 3, "Adds a floating-point number", increment_by_float),
    read_command("lcs", -3, "Finds the longest common subsequence of two strings", lcs::lcs_command).with_keys(1, 2, 1),
];

/// Returns a key's string value, or fails if the key has another type.
pub(super) fn get_string(keyspace: &mut Keyspace<'_>, key: &Bytes) -> Fallible<Option<Bytes>> {
    Ok(keyspace
        .get_as(key, ValueType::String)?
        .map(|record| record.body))
}

/// Changes a string in place and keeps its TTL. The string is first created or padded with zeros to have at least
/// `length` bytes. Returns the result of `change`, and whether the string has changed.
pub(super) fn edit_string<T>(
    keyspace: &mut Keyspace<'_>,
    key: &Bytes,
    length: usize,
    change: impl FnOnce(&mut [u8]) -> T,
) -> Fallible<(T, bool)> {
    let old = keyspace.get_as(key, ValueType::String)?;
    if length > STRING_BYTES_MAX {
        return Err(Resp::err(format_args!(
            "string exceeds maximum allowed size ({STRING_BYTES_MAX} bytes)"
        )));
    }
    let before = old.as_ref().map_or(&[][..], |old| &old.body);
    let mut value = vec![0; length.max(before.len())];
    value[..before.len()].copy_from_slice(before);
    let result = change(&mut value);
    let is_changed = old.is_none() || value != before;
    if is_changed {
        keyspace.save(
            key,
            &KeyRecord::string(value.into(), old.and_then(|old| old.deadline_ms)),
        )?;
    }
    Ok((result, is_changed))
}

fn get(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    Ok(get_string(keyspace, &words[1])?.map_or(Resp::Nil, Resp::Bulk))
}

fn set(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let (key, options) = (&words[1], StringOptions::of_set(&words[3..])?);
    let mut deadline_ms = options
        .deadline_ms(now_ms(keyspace), &words[0])?
        .map(i64::cast_unsigned);
    let sets_deadline = deadline_ms.is_some();
    let before = options.gets.then(|| get(keyspace, words)).transpose()?;
    if options.must_exist.is_some() || options.is_opposite {
        let old = keyspace.get(key)?;
        if options
            .must_exist
            .is_some_and(|must_exist| must_exist != old.is_some())
        {
            return Ok(before.unwrap_or(Resp::Nil));
        }
        if options.is_opposite {
            deadline_ms = old.and_then(|old| old.deadline_ms);
        }
    }
    keyspace.save(key, &KeyRecord::string(words[2].clone(), deadline_ms))?;
    keyspace.notify_key_event(EventClass::String, "set", key)?;
    if sets_deadline {
        keyspace.notify_key_event(EventClass::Generic, "expire", key)?;
    }
    if deadline_ms.is_some_and(|deadline_ms| deadline_ms < keyspace.context.now_ms) {
        // Reading an expired key deletes it.
        keyspace.get(key)?;
    }
    Ok(before.unwrap_or(Resp::OK))
}

fn set_with_ttl(keyspace: &mut Keyspace<'_>, words: &[Bytes], unit: TimeUnit) -> Fallible<Resp> {
    let deadline_ms = unit.positive_deadline_ms(&words[2], now_ms(keyspace), &words[0])?;
    keyspace.save(
        &words[1],
        &KeyRecord::string(words[3].clone(), Some(deadline_ms.cast_unsigned())),
    )?;
    keyspace.notify_key_event(EventClass::String, "set", &words[1])?;
    keyspace.notify_key_event(EventClass::Generic, "expire", &words[1])?;
    Ok(Resp::OK)
}

fn get_and_set(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let before = get(keyspace, words)?;
    set(keyspace, words).map(|_| before)
}

fn get_and_delete(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let before = get(keyspace, words)?;
    keyspace.remove_and_notify(&words[1]).map(|_| before)
}

fn get_and_expire(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let options = StringOptions::of_getex(&words[2..])?;
    let Some(record) = keyspace.get_as(&words[1], ValueType::String)? else {
        return Ok(Resp::Nil);
    };
    let (value, deadline_ms) = (
        record.body.clone(),
        options.deadline_ms(now_ms(keyspace), &words[0])?,
    );
    if deadline_ms.is_some() || options.is_opposite && record.deadline_ms.is_some() {
        save_with_deadline(keyspace, &words[1], record, deadline_ms)?;
    }
    Ok(Resp::Bulk(value))
}

fn get_many(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let (mut values, mut room) = (Vec::with_capacity(words.len() - 1), REPLY_BYTES_MAX);
    for key in &words[1..] {
        let record = keyspace
            .get(key)?
            .filter(|record| record.kind == ValueType::String);
        let value = record.map_or(Resp::Nil, |record| Resp::Bulk(record.body));
        room = room.checked_sub(value.bytes()).ok_or_else(Resp::too_long)?;
        values.push(value);
    }
    Ok(Resp::Array(values))
}

fn set_many(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    for [key, value] in pairs(words, 1)? {
        keyspace.save(key, &KeyRecord::string(value.clone(), None))?;
        keyspace.notify_key_event(EventClass::String, "set", key)?;
    }
    Ok(Resp::OK)
}

fn set_many_if_absent(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    for [key, _] in pairs(words, 1)? {
        if keyspace.get(key)?.is_some() {
            return Ok(false.into());
        }
    }
    set_many(keyspace, words).map(|_| true.into())
}

fn length(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    Ok(get_string(keyspace, &words[1])?
        .map_or(0, |value| value.len())
        .into())
}

fn overwrite_at_offset(
    keyspace: &mut Keyspace<'_>,
    key: &Bytes,
    from: usize,
    bytes: &[u8],
    event: &'static str,
) -> Fallible<Resp> {
    let end = from.saturating_add(bytes.len());
    let (length, _) = edit_string(keyspace, key, end, |value| {
        value[from..end].copy_from_slice(bytes);
        value.len()
    })?;
    keyspace.notify_key_event(EventClass::String, event, key)?;
    Ok(length.into())
}

fn append(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let end = get_string(keyspace, &words[1])?.map_or(0, |value| value.len());
    overwrite_at_offset(keyspace, &words[1], end, &words[2], "append")
}

fn set_range(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let from =
        usize::try_from(integer(&words[2])?).map_err(|_| Resp::err("offset is out of range"))?;
    match words[3].is_empty() {
        true => length(keyspace, words),
        false => overwrite_at_offset(keyspace, &words[1], from, &words[3], "setrange"),
    }
}

fn get_range(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let (first, last) = (integer(&words[2])?, integer(&words[3])?);
    let value = get_string(keyspace, &words[1])?.unwrap_or_default();
    Ok(Resp::Bulk(value.slice(resolve_string_range(
        first,
        last,
        value.len(),
    ))))
}

fn increment_by(keyspace: &mut Keyspace<'_>, key: &Bytes, by: i64) -> Fallible<Resp> {
    let old = keyspace.get_as(key, ValueType::String)?;
    let sum = sum(old.as_ref().map_or(Ok(0), |old| integer(&old.body))?, by)?;
    let text = Bytes::copy_from_slice(itoa::Buffer::new().format(sum).as_bytes());
    keyspace.save(
        key,
        &KeyRecord::string(text, old.and_then(|old| old.deadline_ms)),
    )?;
    keyspace.notify_key_event(EventClass::String, "incrby", key)?;
    Ok(Resp::Integer(sum))
}

fn decrement_by(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let by = integer(&words[2])?
        .checked_neg()
        .ok_or_else(|| Resp::err("decrement would overflow"))?;
    increment_by(keyspace, &words[1], by)
}

fn increment_by_float(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let old = keyspace.get_as(&words[1], ValueType::String)?;
    let sum = add_floats(old.as_ref().map_or(&b"0"[..], |old| &old.body), &words[2])?;
    keyspace.save(
        &words[1],
        &KeyRecord::string(sum.clone(), old.and_then(|old| old.deadline_ms)),
    )?;
    keyspace.notify_key_event(EventClass::String, "incrbyfloat", &words[1])?;
    Ok(Resp::Bulk(sum))
}
