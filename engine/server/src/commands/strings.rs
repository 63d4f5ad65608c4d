//! The Redis string commands, including counters such as `INCR`.

use bytes::Bytes;
use kvorum::base::limits::VALUE_BYTES_MAX;
use kvorum_keyspace::resp::deadlines::{StringOptions, TimeUnit};

use super::AcrossRegisters::{KeyByKey, Refused};
use super::words::{float, float_sum, integer, pairs, string_places, sum};
use super::{RedisCommand, Replied, reads, writes};
use crate::keys::{KeyGroup, RedisValue};
use crate::resp::Resp;

#[rustfmt::skip]
pub(super) const COMMANDS: &[RedisCommand] = &[
    reads("get", 2, "Returns a key's string value", get),
    writes("set", -3, "Sets a key's string value; NX, XX, GET, EX, PX, EXAT, PXAT, KEEPTTL", set),
    writes("setnx", 3, "SET, only if the key does not exist", set_all_if_absent),
    writes("setex", 4, "SET with a TTL in seconds", |keys, words| set_for(keys, words, TimeUnit::Seconds)),
    writes("psetex", 4, "SET with a TTL in milliseconds", |keys, words| set_for(keys, words, TimeUnit::Ms)),
    writes("getset", 3, "GET, then SET", get_and_set),
    writes("getdel", 2, "GET, then DEL", get_and_delete),
    writes("getex", -2, "GET, and sets or removes the TTL", get_and_expire),
    reads("mget", -2, "Returns the string values of several keys", get_all).keys(-1, 1, KeyByKey),
    writes("mset", -3, "SET for several keys", set_all).keys(-1, 2, KeyByKey),
    writes("msetnx", -3, "MSET, only if none of the keys exists", set_all_if_absent).keys(-1, 2, Refused),
    writes("append", 3, "Appends bytes to a string", append),
    reads("strlen", 2, "Returns a string's length", |keys, words| keys.view(&words[1], Bytes::len)),
    reads("getrange", 4, "Returns the bytes in an offset range", get_range),
    writes("setrange", 4, "Overwrites the bytes starting at an offset", set_range),
    writes("incr", 2, "Adds 1", |keys, words| add(keys, &words[1], 1)),
    writes("decr", 2, "Subtracts 1", |keys, words| add(keys, &words[1], -1)),
    writes("incrby", 3, "Adds an integer", |keys, words| add(keys, &words[1], integer(&words[2])?)),
    writes("decrby", 3, "Subtracts an integer", subtract),
    writes("incrbyfloat", 3, "Adds a floating-point number", add_float),
    reads("siblings", 2, "Returns all concurrent values (siblings) of a key", siblings),
];

fn get(keys: &mut KeyGroup, words: &[Bytes]) -> Replied {
    Ok(keys.get::<Bytes>(&words[1])?.into())
}

fn set(keys: &mut KeyGroup, words: &[Bytes]) -> Replied {
    let (key, options) = (&words[1], StringOptions::of_set(&words[3..])?);
    let deadline_ms = match options.is_opposite {
        true => keys.deadline_ms(key),
        false => options.deadline_ms(keys.now_ms, &words[0])?,
    };
    let before = options.gets.then(|| get(keys, words)).transpose()?;
    if options.must_exist.is_some_and(|must| must != keys.has(key)) {
        return Ok(before.unwrap_or(Resp::Nil));
    }
    keys.set(key, RedisValue::String(words[2].clone()), deadline_ms);
    Ok(before.unwrap_or(Resp::OK))
}

fn set_for(keys: &mut KeyGroup, words: &[Bytes], unit: TimeUnit) -> Replied {
    let deadline_ms = unit.positive_deadline_ms(&words[2], keys.now_ms, &words[0])?;
    keys.set(
        &words[1],
        RedisValue::String(words[3].clone()),
        Some(deadline_ms),
    );
    Ok(Resp::OK)
}

fn get_and_set(keys: &mut KeyGroup, words: &[Bytes]) -> Replied {
    let before = get(keys, words)?;
    set(keys, words).map(|_| before)
}

fn get_and_delete(keys: &mut KeyGroup, words: &[Bytes]) -> Replied {
    let before = get(keys, words)?;
    keys.entries.remove(&words[1]);
    Ok(before)
}

fn get_and_expire(keys: &mut KeyGroup, words: &[Bytes]) -> Replied {
    let options = StringOptions::of_getex(&words[2..])?;
    let value = get(keys, words)?;
    if value != Resp::Nil && words.len() > 2 {
        keys.set_deadline(&words[1], options.deadline_ms(keys.now_ms, &words[0])?);
    }
    Ok(value)
}

fn get_all(keys: &mut KeyGroup, words: &[Bytes]) -> Replied {
    let string = |key| match keys.entries.get(key).map(|entry| &entry.value) {
        Some(RedisValue::String(value)) => Ok(value.into()),
        Some(siblings @ RedisValue::Siblings(_)) => Err(siblings.refusal()),
        _ => Ok(Resp::Nil),
    };
    words[1..]
        .iter()
        .map(string)
        .collect::<Result<_, _>>()
        .map(Resp::Array)
}

fn set_all(keys: &mut KeyGroup, words: &[Bytes]) -> Replied {
    for [key, value] in pairs(words, 1)? {
        keys.set(key, RedisValue::String(value.clone()), None);
    }
    Ok(Resp::OK)
}

fn set_all_if_absent(keys: &mut KeyGroup, words: &[Bytes]) -> Replied {
    let are_absent = pairs(words, 1)?.iter().all(|[key, _]| !keys.has(key));
    if are_absent {
        set_all(keys, words)?;
    }
    Ok(are_absent.into())
}

/// Replaces a key's string value and keeps its TTL.
fn replace(keys: &mut KeyGroup, key: &Bytes, value: impl Into<Bytes>) {
    keys.set(key, RedisValue::String(value.into()), keys.deadline_ms(key));
}

fn overwrite(keys: &mut KeyGroup, key: &Bytes, from: usize, bytes: &[u8]) -> Replied {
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
    replace(keys, key, value);
    Ok(length.into())
}

fn append(keys: &mut KeyGroup, words: &[Bytes]) -> Replied {
    let end = keys.get(&words[1])?.map_or(0, Bytes::len);
    overwrite(keys, &words[1], end, &words[2])
}

fn set_range(keys: &mut KeyGroup, words: &[Bytes]) -> Replied {
    let from =
        usize::try_from(integer(&words[2])?).map_err(|_| Resp::err("offset is out of range"))?;
    match words[3].is_empty() {
        true => keys.view(&words[1], Bytes::len),
        false => overwrite(keys, &words[1], from, &words[3]),
    }
}

fn get_range(keys: &mut KeyGroup, words: &[Bytes]) -> Replied {
    let (first, last) = (integer(&words[2])?, integer(&words[3])?);
    keys.view(&words[1], |value: &Bytes| {
        Resp::Bulk(value.slice(string_places(first, last, value.len())))
    })
}

fn add(keys: &mut KeyGroup, key: &Bytes, by: i64) -> Replied {
    let sum = sum(
        keys.get::<Bytes>(key)?
            .map_or(Ok(0), |value| integer(value))?,
        by,
    )?;
    replace(keys, key, sum.to_string());
    Ok(Resp::Integer(sum))
}

fn subtract(keys: &mut KeyGroup, words: &[Bytes]) -> Replied {
    let by = integer(&words[2])?.checked_neg();
    add(
        keys,
        &words[1],
        by.ok_or_else(|| Resp::err("decrement would overflow"))?,
    )
}

fn add_float(keys: &mut KeyGroup, words: &[Bytes]) -> Replied {
    let before = keys
        .get::<Bytes>(&words[1])?
        .map_or(Ok(0.0), |value| float(value))?;
    let sum = float_sum(before, float(&words[2])?)?;
    replace(keys, &words[1], sum.clone());
    Ok(Resp::Bulk(sum))
}

fn siblings(keys: &mut KeyGroup, words: &[Bytes]) -> Replied {
    match keys.entries.get(&words[1]).map(|entry| &entry.value) {
        Some(RedisValue::Siblings(all)) => Ok(Resp::array(all)),
        _ => Ok(Resp::array(keys.get::<Bytes>(&words[1])?)),
    }
}
