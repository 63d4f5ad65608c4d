//! The Redis commands that work on keys of any type, such as `DEL` and `RENAME`.

use bytes::Bytes;

use super::CrossRegisterStrategy::{Gathered, KeyByKey, Moved};
use super::words::{integer, lowercase_argument, syntax_error};
use super::{CommandResult, RedisCommand, read_command, write_command};
use crate::keys::KeyGroup;
use crate::resp::Resp;

#[rustfmt::skip]
pub(super) const COMMANDS: &[RedisCommand] = &[
    write_command("del", -2, "Deletes keys", delete).with_keys(-1, 1, KeyByKey),
    write_command("unlink", -2, "The same as DEL", delete).with_keys(-1, 1, KeyByKey),
    read_command("exists", -2, "Counts how many of the given keys exist", exists).with_keys(-1, 1, KeyByKey),
    read_command("touch", -2, "The same as EXISTS, because keys are never evicted", exists).with_keys(-1, 1, KeyByKey),
    read_command("type", 2, "Returns the type of a key's value", type_of),
    write_command("rename", 3, "Renames a key", rename).with_keys(2, 1, Moved),
    write_command("renamenx", 3, "RENAME, only if the new key does not exist", rename_if_absent).with_keys(2, 1, Moved),
    write_command("copy", -3, "Copies a value to another key; REPLACE", copy).with_keys(2, 1, Gathered),
];

fn delete(keys: &mut KeyGroup, words: &[Bytes]) -> CommandResult {
    Ok(words[1..]
        .iter()
        .filter_map(|key| keys.entries.remove(key))
        .count()
        .into())
}

fn exists(keys: &mut KeyGroup, words: &[Bytes]) -> CommandResult {
    Ok(words[1..]
        .iter()
        .filter(|key| keys.contains_key(key))
        .count()
        .into())
}

fn type_of(keys: &mut KeyGroup, words: &[Bytes]) -> CommandResult {
    let entry = keys.entries.get(&words[1]);
    Ok(Resp::status(
        entry.map_or("none", |entry| entry.value.type_name()),
    ))
}

fn rename(keys: &mut KeyGroup, words: &[Bytes]) -> CommandResult {
    let entry = keys
        .entries
        .remove(&words[1])
        .ok_or_else(|| Resp::err("no such key"))?;
    keys.entries.insert(words[2].clone(), entry);
    Ok(Resp::OK)
}

fn rename_if_absent(keys: &mut KeyGroup, words: &[Bytes]) -> CommandResult {
    match keys.contains_key(&words[1]) && keys.contains_key(&words[2]) {
        true => Ok(false.into()),
        false => rename(keys, words).map(|_| true.into()),
    }
}

fn copy(keys: &mut KeyGroup, words: &[Bytes]) -> CommandResult {
    let (mut replaces, mut options) = (false, words[3..].iter());
    while let Some(word) = options.next() {
        match &*lowercase_argument(word) {
            "replace" => replaces = true,
            "db" if integer(options.next().ok_or_else(syntax_error)?)? == 0 => {}
            "db" => return Err(Resp::err("DB index is out of range")),
            _ => return Err(syntax_error()),
        }
    }
    if words[1] == words[2] {
        return Err(Resp::err("source and destination objects are the same"));
    }
    let source = keys
        .entries
        .get(&words[1])
        .filter(|_| replaces || !keys.contains_key(&words[2]));
    let Some(entry) = source.cloned() else {
        return Ok(false.into());
    };
    keys.set(&words[2], entry.value, entry.deadline_ms);
    Ok(true.into())
}
