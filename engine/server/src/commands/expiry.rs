//! The Redis commands that get and set key expiration, such as `EXPIRE` and `TTL`.

use bytes::Bytes;

use self::TimeUnit::{Ms, Seconds, UnixMs, UnixSeconds};
use super::words::{integer, option, shown};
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

/// How a command expresses an expiration time: relative or as a Unix time, in seconds or milliseconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum TimeUnit {
    Seconds,
    Ms,
    UnixSeconds,
    UnixMs,
}

impl TimeUnit {
    pub(super) fn of_option(word: &str) -> Option<Self> {
        match word {
            "ex" => Some(Seconds),
            "px" => Some(Ms),
            "exat" => Some(UnixSeconds),
            "pxat" => Some(UnixMs),
            _ => None,
        }
    }

    /// Returns the Unix time that this unit counts from and the length of one unit, both in milliseconds.
    fn scale_ms(self, keys: &KeyGroup) -> (i64, i64) {
        match self {
            Seconds => (keys.now_ms, 1000),
            Ms => (keys.now_ms, 1),
            UnixSeconds => (0, 1000),
            UnixMs => (0, 1),
        }
    }

    fn deadline_ms(self, time: i64, keys: &KeyGroup) -> Option<i64> {
        let (origin, unit) = self.scale_ms(keys);
        time.checked_mul(unit)?.checked_add(origin)
    }

    pub(super) fn positive_deadline_ms(
        self,
        time: &[u8],
        keys: &KeyGroup,
        command: &[u8],
    ) -> Result<i64, Resp> {
        let time = integer(time)?;
        self.deadline_ms(time, keys)
            .filter(|_| time > 0)
            .ok_or_else(|| invalid_time(command))
    }
}

fn invalid_time(command: &[u8]) -> Resp {
    Resp::err(format_args!(
        "invalid expire time in '{}' command",
        option(command)
    ))
}

fn expire(keys: &mut KeyGroup, words: &[Bytes], unit: TimeUnit) -> Replied {
    let [mut nx, mut xx, mut gt, mut lt] = [false; 4];
    for word in &words[3..] {
        match &*option(word) {
            "nx" => nx = true,
            "xx" => xx = true,
            "gt" => gt = true,
            "lt" => lt = true,
            _ => {
                return Err(Resp::err(format_args!(
                    "Unsupported option {}",
                    shown(word)
                )));
            }
        }
    }
    if nx && (xx || gt || lt) {
        return Err(Resp::err(
            "NX and XX, GT or LT options at the same time are not compatible",
        ));
    }
    if gt && lt {
        return Err(Resp::err(
            "GT and LT options at the same time are not compatible",
        ));
    }
    let new = unit
        .deadline_ms(integer(&words[2])?, keys)
        .ok_or_else(|| invalid_time(&words[0]))?;
    let is_refused = match keys.deadline_ms(&words[1]) {
        Some(old) => nx || gt && new <= old || lt && new >= old,
        None => xx || gt || !keys.has(&words[1]),
    };
    if !is_refused {
        keys.set_deadline(&words[1], Some(new));
    }
    Ok((!is_refused).into())
}

fn deadline(keys: &KeyGroup, words: &[Bytes], unit: TimeUnit) -> Replied {
    let (origin, unit) = unit.scale_ms(keys);
    Ok(Resp::Integer(match keys.deadline_ms(&words[1]) {
        Some(ms) => (ms - origin).saturating_add(unit / 2) / unit,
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
