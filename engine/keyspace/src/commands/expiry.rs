//! The commands that get and set a key's deadline, such as `EXPIRE` and `TTL`.

use bytes::Bytes;

use super::{KeyspaceCommand, read_command, write_command};
use crate::data::{EventClass, Fallible, KeyRecord, Keyspace};
use crate::resp::Resp;
use crate::resp::deadlines::ExpireConditions;
use crate::resp::deadlines::TimeUnit::{self, Ms, Seconds, UnixMs, UnixSeconds};

#[rustfmt::skip]
pub(super) const COMMANDS: &[KeyspaceCommand] = &[
    write_command("expire", -3, "Sets a key's TTL in seconds; NX, XX, GT, LT", |keyspace, words| expire(keyspace, words, Seconds)),
    write_command("pexpire", -3, "EXPIRE in milliseconds", |keyspace, words| expire(keyspace, words, Ms)),
    write_command("expireat", -3, "EXPIRE at a Unix time", |keyspace, words| expire(keyspace, words, UnixSeconds)),
    write_command("pexpireat", -3, "EXPIREAT in milliseconds", |keyspace, words| expire(keyspace, words, UnixMs)),
    read_command("ttl", 2, "Returns a key's remaining TTL in seconds", |keyspace, words| get_expiry(keyspace, words, Seconds)),
    read_command("pttl", 2, "TTL in milliseconds", |keyspace, words| get_expiry(keyspace, words, Ms)),
    read_command("expiretime", 2, "Returns the Unix time at which a key expires", |keyspace, words| get_expiry(keyspace, words, UnixSeconds)),
    read_command("pexpiretime", 2, "EXPIRETIME in milliseconds", |keyspace, words| get_expiry(keyspace, words, UnixMs)),
    write_command("persist", 2, "Removes a key's TTL", persist),
];

/// Returns the leader's time as a signed number, because clients can name times before 1970.
pub(super) fn now_ms(keyspace: &Keyspace<'_>) -> i64 {
    keyspace.context.now_ms.cast_signed()
}

/// Saves a record with a new deadline, or deletes the key if that deadline isn't in the future. Announces either change.
pub(super) fn save_with_deadline(
    keyspace: &mut Keyspace<'_>,
    key: &Bytes,
    mut record: KeyRecord,
    deadline_ms: Option<i64>,
) -> Fallible<()> {
    if deadline_ms.is_some_and(|deadline_ms| deadline_ms <= now_ms(keyspace)) {
        return keyspace.remove_and_notify(key).map(drop);
    }
    record.deadline_ms = deadline_ms.map(i64::cast_unsigned);
    keyspace.save(key, &record)?;
    keyspace.notify_key_event(
        EventClass::Generic,
        deadline_ms.map_or("persist", |_| "expire"),
        key,
    )
}

fn expire(keyspace: &mut Keyspace<'_>, words: &[Bytes], unit: TimeUnit) -> Fallible<Resp> {
    let conditions = ExpireConditions::read(&words[3..])?;
    let new_ms = unit.deadline_ms(&words[2], now_ms(keyspace), &words[0])?;
    match keyspace.get(&words[1])? {
        Some(record) if conditions.allow(record.deadline_ms.map(u64::cast_signed), new_ms) => {
            save_with_deadline(keyspace, &words[1], record, Some(new_ms)).map(|()| true.into())
        }
        _ => Ok(false.into()),
    }
}

fn get_expiry(keyspace: &mut Keyspace<'_>, words: &[Bytes], unit: TimeUnit) -> Fallible<Resp> {
    Ok(Resp::Integer(
        match keyspace.get(&words[1])?.map(|record| record.deadline_ms) {
            Some(Some(deadline_ms)) => {
                unit.convert_deadline(deadline_ms.cast_signed(), now_ms(keyspace))
            }
            Some(None) => -1,
            None => -2,
        },
    ))
}

fn persist(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    match keyspace
        .get(&words[1])?
        .filter(|record| record.deadline_ms.is_some())
    {
        Some(record) => save_with_deadline(keyspace, &words[1], record, None).map(|()| true.into()),
        None => Ok(false.into()),
    }
}
