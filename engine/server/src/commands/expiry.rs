//! The Redis commands that get and set key expiration, such as `EXPIRE` and `TTL`.

use bytes::Bytes;
use kvorum_keyspace::resp::deadlines::ExpireConditions;
use kvorum_keyspace::resp::deadlines::TimeUnit::{self, Ms, Seconds, UnixMs, UnixSeconds};

use super::{RedisCommand, Replied, reads, writes};
use crate::keys::KeyGroup;
use crate::resp::Resp;

#[rustfmt::skip]
pub(super) const COMMANDS: &[RedisCommand] = &[
    writes("expire", -3, "Sets a key's TTL in seconds; NX, XX, GT, LT", |keys, words| expire(keys, words, Seconds)),
    writes("pexpire", -3, "EXPIRE in milliseconds", |keys, words| expire(keys, words, Ms)),
    writes("expireat", -3, "EXPIRE at a Unix time", |keys, words| expire(keys, words, UnixSeconds)),
    writes("pexpireat", -3, "EXPIREAT in milliseconds", |keys, words| expire(keys, words, UnixMs)),
    reads("ttl", 2, "Returns a key's remaining TTL in seconds", |keys, words| deadline(keys, words, Seconds)),
    reads("pttl", 2, "TTL in milliseconds", |keys, words| deadline(keys, words, Ms)),
    reads("expiretime", 2, "Returns the Unix time at which a key expires", |keys, words| deadline(keys, words, UnixSeconds)),
    reads("pexpiretime", 2, "EXPIRETIME in milliseconds", |keys, words| deadline(keys, words, UnixMs)),
    writes("persist", 2, "Removes a key's TTL", persist),
];

fn expire(keys: &mut KeyGroup, words: &[Bytes], unit: TimeUnit) -> Replied {
    let conditions = ExpireConditions::read(&words[3..])?;
    let new = unit.deadline_ms(&words[2], keys.now_ms, &words[0])?;
    let is_allowed = keys.has(&words[1]) && conditions.allow(keys.deadline_ms(&words[1]), new);
    if is_allowed {
        keys.set_deadline(&words[1], Some(new));
    }
    Ok(is_allowed.into())
}

fn deadline(keys: &KeyGroup, words: &[Bytes], unit: TimeUnit) -> Replied {
    Ok(Resp::Integer(match keys.deadline_ms(&words[1]) {
        Some(ms) => unit.express(ms, keys.now_ms),
        None if keys.has(&words[1]) => -1,
        None => -2,
    }))
}

fn persist(keys: &mut KeyGroup, words: &[Bytes]) -> Replied {
    let entry = keys.entries.get_mut(&words[1]);
    Ok(entry
        .and_then(|entry| entry.deadline_ms.take())
        .is_some()
        .into())
}
