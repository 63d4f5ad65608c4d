//! The Redis commands that work on keys of any type, such as `DEL` and `RENAME`.

use bytes::Bytes;

use super::AcrossRegisters::{Gathered, KeyByKey, Moved};
use super::words::{integer, option, syntax};
use super::{RedisCommand, Replied, reads, writes};
use crate::keys::KeyGroup;
use crate::resp::Resp;

#[rustfmt::skip]
pub(super) const COMMANDS: &[RedisCommand] = &[
    writes("del", -2, "Deletes keys", delete).keys(-1, 1, KeyByKey),
    writes("unlink", -2, "The same as DEL", delete).keys(-1, 1, KeyByKey),
    reads("exists", -2, "Counts how many of the given keys exist", exists).keys(-1, 1, KeyByKey),
    reads("touch", -2, "The same as EXISTS, because keys are never evicted", exists).keys(-1, 1, KeyByKey),
    reads("type", 2, "Returns the type of a key's value", type_of),
    writes("rename", 3, "Renames a key", rename).keys(2, 1, Moved),
    writes("renamenx", 3, "RENAME, only if the new key does not exist", rename_if_absent).keys(2, 1, Moved),
    writes("copy", -3, "Copies a value to another key; REPLACE", copy).keys(2, 1, Gathered),
];

fn delete(keys: &mut KeyGroup, words: &[Bytes]) -> Replied {
    Ok(words[1..]
        .iter()
        .filter_map(|key| keys.entries.remove(key))
        .count()
        .into())
}

fn exists(keys: &mut KeyGroup, words: &[Bytes]) -> Replied {
    Ok(words[1..].iter().filter(|key| keys.has(key)).count().into())
}

fn type_of(keys: &mut KeyGroup, words: &[Bytes]) -> Replied {
    let entry = keys.entries.get(&words[1]);
    Ok(Resp::status(
        entry.map_or("none", |entry| entry.value.type_name()),
    ))
}

fn rename(keys: &mut KeyGroup, words: &[Bytes]) -> Replied {
    let entry = keys
        .entries
        .remove(&words[1])
        .ok_or_else(|| Resp::err("no such key"))?;
    keys.entries.insert(words[2].clone(), entry);
    Ok(Resp::OK)
}

fn rename_if_absent(keys: &mut KeyGroup, words: &[Bytes]) -> Replied {
    match keys.has(&words[1]) && keys.has(&words[2]) {
        true => Ok(false.into()),
        false => rename(keys, words).map(|_| true.into()),
    }
}

fn copy(keys: &mut KeyGroup, words: &[Bytes]) -> Replied {
    let (mut replaces, mut options) = (false, words[3..].iter());
    while let Some(word) = options.next() {
        match &*option(word) {
            "replace" => replaces = true,
            "db" if integer(options.next().ok_or_else(syntax)?)? == 0 => {}
            "db" => return Err(Resp::err("DB index is out of range")),
            _ => return Err(syntax()),
        }
    }
    if words[1] == words[2] {
        return Err(Resp::err("source and destination objects are the same"));
    }
    let source = keys
        .entries
        .get(&words[1])
        .filter(|_| replaces || !keys.has(&words[2]));
    let Some(entry) = source.cloned() else {
        return Ok(false.into());
    };
    keys.set(&words[2], entry.value, entry.deadline_ms);
    Ok(true.into())
}
