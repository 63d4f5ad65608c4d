//! The Redis hash commands.

use bytes::Bytes;

use super::pattern::ScanWords;
use super::words::{float, float_sum, integer, pairs, sum};
use super::{CommandResult, RedisCommand, read_command, write_command};
use crate::keys::{HashFields, KeyGroup};
use crate::resp::Resp;

#[rustfmt::skip]
pub(super) const COMMANDS: &[RedisCommand] = &[
    write_command("hset", -4, "Sets fields of a hash", set_fields),
    write_command("hmset", -4, "HSET, but replies with OK", |keys, words| set_fields(keys, words).map(|_| Resp::OK)),
    write_command("hsetnx", 4, "HSET, only if the field does not exist", set_if_absent),
    read_command("hget", 3, "Returns a field's value", |keys, words| Ok(get_field(keys, words)?.into())),
    read_command("hmget", -3, "Returns the values of several fields", get_fields),
    read_command("hgetall", 2, "Returns all fields and their values", get_all),
    write_command("hdel", -3, "Removes fields", delete_fields),
    read_command("hexists", 3, "Checks whether a field exists", |keys, words| Ok(get_field(keys, words)?.is_some().into())),
    read_command("hlen", 2, "Counts the fields", |keys, words| keys.reply_from_value(&words[1], HashFields::len)),
    read_command("hstrlen", 3, "Returns the length of a field's value", |keys, words| Ok(get_field(keys, words)?.map_or(0, Bytes::len).into())),
    read_command("hkeys", 2, "Returns all field names", |keys, words| keys.reply_from_value(&words[1], |all: &HashFields| Resp::array(all.keys()))),
    read_command("hvals", 2, "Returns all values", |keys, words| keys.reply_from_value(&words[1], |all: &HashFields| Resp::array(all.values()))),
    write_command("hincrby", 4, "Adds an integer to a field", increment_field),
    write_command("hincrbyfloat", 4, "Adds a floating-point number to a field", increment_field_by_float),
    read_command("hscan", -3, "Returns the matching fields in a single page", scan),
];

fn get_field<'a>(keys: &'a KeyGroup, words: &[Bytes]) -> Result<Option<&'a Bytes>, Resp> {
    Ok(keys
        .get::<HashFields>(&words[1])?
        .and_then(|all| all.get(&words[2])))
}

fn set_fields(keys: &mut KeyGroup, words: &[Bytes]) -> CommandResult {
    let pairs = pairs(words, 2)?;
    keys.edit_collection(&words[1], |all: &mut HashFields| {
        let before = all.len();
        all.extend(pairs.iter().cloned().map(<(Bytes, Bytes)>::from));
        (all.len() - before).into()
    })
}

fn set_if_absent(keys: &mut KeyGroup, words: &[Bytes]) -> CommandResult {
    match get_field(keys, words)? {
        Some(_) => Ok(false.into()),
        None => set_fields(keys, words),
    }
}

fn get_fields(keys: &mut KeyGroup, words: &[Bytes]) -> CommandResult {
    keys.reply_from_value(&words[1], |all: &HashFields| {
        Resp::array(words[2..].iter().map(|field| all.get(field)))
    })
}

fn get_all(keys: &mut KeyGroup, words: &[Bytes]) -> CommandResult {
    keys.reply_from_value(&words[1], |all: &HashFields| {
        Resp::Map(
            all.iter()
                .map(|(field, value)| [field.into(), value.into()])
                .collect(),
        )
    })
}

fn delete_fields(keys: &mut KeyGroup, words: &[Bytes]) -> CommandResult {
    keys.edit_collection(&words[1], |all: &mut HashFields| {
        words[2..]
            .iter()
            .filter_map(|field| all.remove(field))
            .count()
            .into()
    })
}

fn increment_field(keys: &mut KeyGroup, words: &[Bytes]) -> CommandResult {
    let by = integer(&words[3])?;
    let before = get_field(keys, words)?.map_or(Ok(0), |value| integer(value));
    let sum = sum(
        before.map_err(|_| Resp::err("hash value is not an integer"))?,
        by,
    )?;
    keys.edit_collection(&words[1], |all: &mut HashFields| {
        all.insert(words[2].clone(), sum.to_string().into())
    })?;
    Ok(Resp::Integer(sum))
}

fn increment_field_by_float(keys: &mut KeyGroup, words: &[Bytes]) -> CommandResult {
    let by = float(&words[3])?;
    if by.is_infinite() {
        return Err(Resp::err("value is NaN or Infinity"));
    }
    let before = get_field(keys, words)?.map_or(Ok(0.0), |value| float(value));
    let sum = float_sum(
        before.map_err(|_| Resp::err("hash value is not a float"))?,
        by,
    )?;
    keys.edit_collection(&words[1], |all: &mut HashFields| {
        all.insert(words[2].clone(), sum.clone())
    })?;
    Ok(Resp::Bulk(sum))
}

fn scan(keys: &mut KeyGroup, words: &[Bytes]) -> CommandResult {
    let scan = ScanWords::read(&words[2..])?;
    keys.reply_from_value(&words[1], |all: &HashFields| {
        scan.single_page_reply(all.iter().map(|(field, value)| (field, Some(value.into()))))
    })
}
