//! The Redis commands that get and set key expiration, such as `EXPIRE` and `TTL`.

use bytes::Bytes;
use kvorum_keyspace::resp::deadlines::ExpireConditions;
use kvorum_keyspace::resp::deadlines::TimeUnit::{self, Ms, Seconds, UnixMs, UnixSeconds};

use super::{CommandResult, RedisCommand, read_command, write_command};
use crate::keys::KeyGroup;
use crate::resp::Resp;

#[rustfmt::skip]
pub(super) const COMMANDS: &[RedisCommand] = &[
    write_command("expire", -3, "Sets a key's TTL in seconds; NX, XX, GT, LT", |keys, words| expire(keys, words, Seconds)),
    write_command("pexpire", -3, "EXPIRE in milliseconds", |keys, words| expire(keys, words, Ms)),
    write_command("expireat", -3, "EXPIRE at a Unix time", |keys, words| expire(keys, words, UnixSeconds)),
    write_command("pexpireat", -3, "EXPIREAT in milliseconds", |keys, words| expire(keys, words, UnixMs)),
    read_command("ttl", 2, "Returns a key's remaining TTL in seconds", |keys, words| get_expiry(keys, words, Seconds)),
    read_command("pttl", 2, "TTL in milliseconds", |keys, words| get_expiry(keys, words, Ms)),
    read_command("expiretime", 2, "Returns the Unix time at which a key expires", |keys, words| get_expiry(keys, words, UnixSeconds)),
    read_command("pexpiretime", 2, "EXPIRETIME in milliseconds", |keys, words| get_expiry(keys, words, UnixMs)),
    write_command("persist", 2, "Removes a key's TTL", persist),
];

fn expire(keys: &mut KeyGroup, words: &[Bytes], unit: TimeUnit) -> CommandResult {
    let conditions = ExpireConditions::read(&words[3..])?;
    let new = unit.deadline_ms(&words[2], keys.now_ms, &words[0])?;
    let is_allowed =
        keys.contains_key(&words[1]) && conditions.allow(keys.deadline_ms(&words[1]), new);
    if is_allowed {
        keys.set_deadline(&words[1], Some(new));
    }
    Ok(is_allowed.into())
}

fn get_expiry(keys: &KeyGroup, words: &[Bytes], unit: TimeUnit) -> CommandResult {
    Ok(Resp::Integer(match keys.deadline_ms(&words[1]) {
        Some(ms) => unit.convert_deadline(ms, keys.now_ms),
        None if keys.contains_key(&words[1]) => -1,
        None => -2,
    }))
}

fn persist(keys: &mut KeyGroup, words: &[Bytes]) -> CommandResult {
    let entry = keys.entries.get_mut(&words[1]);
    Ok(entry
        .and_then(|entry| entry.deadline_ms.take())
        .is_some()
        .into())
}
