//! `DUMP` and `RESTORE`. The format is Kvorum's own, so Redis can't read it.
//!
//! ```text
//! payload = version:1  type:1  string...  checksum:8
//! ```
//!
//! Each string is preceded by its length as a varint. The checksum is the XXH3 hash of everything before it.

use bytes::Bytes;
use kvorum_base::codec::{Reader, put_slice};
use kvorum_base::hash::hash64;

use super::contents::{read_contents, write_contents};
use super::expiry::now_ms;
use crate::data::{EventClass, Fallible, Keyspace, ValueType};
use crate::resp::Resp;
use crate::resp::deadlines::TimeUnit;
use crate::resp::words::{float, integer, keyword, syntax_error};

const VERSION: u8 = 1;

pub(super) fn dump(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let Some(record) = keyspace.get(&words[1])? else {
        return Ok(Resp::Nil);
    };
    let mut payload = vec![VERSION, record.kind as u8];
    read_contents(keyspace, &words[1], record.kind)?
        .iter()
        .for_each(|string| put_slice(&mut payload, string));
    payload.extend_from_slice(&hash64(&payload).to_be_bytes());
    Ok(Resp::Bulk(payload.into()))
}

pub(super) fn restore(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let (key, mut options) = (&words[1], words[4..].iter());
    let (mut replaces, mut unit, mut has_idle_time, mut has_frequency) =
        (false, TimeUnit::Ms, false, false);
    while let Some(word) = options.next() {
        // `IDLETIME` and `FREQ` matter only for eviction, so they are validated and then ignored.
        match &keyword(word)[..] {
            b"replace" => replaces = true,
            b"absttl" => unit = TimeUnit::UnixMs,
            b"idletime" if !has_frequency => {
                match integer(options.next().ok_or_else(syntax_error)?)? {
                    0.. => has_idle_time = true,
                    _ => return Err(Resp::err("Invalid IDLETIME value, must be >= 0")),
                }
            }
            b"freq" if !has_idle_time => match integer(options.next().ok_or_else(syntax_error)?)? {
                0..=255 => has_frequency = true,
                _ => return Err(Resp::err("Invalid FREQ value, must be >= 0 and <= 255")),
            },
            _ => return Err(syntax_error()),
        }
    }
    if !replaces && keyspace.get(key)?.is_some() {
        return Err(Resp::Error(
            "BUSYKEY Target key name already exists.".to_owned(),
        ));
    }
    let deadline_ms = match integer(&words[2])? {
        ..0 => return Err(Resp::err("Invalid TTL value, must be >= 0")),
        0 => None,
        _ => Some(unit.deadline_ms(&words[2], now_ms(keyspace), &words[0])?),
    };
    let (kind, contents) = match words[3].split_last_chunk() {
        Some((checked @ [VERSION, kind, strings @ ..], checksum))
            if hash64(checked).to_be_bytes() == *checksum =>
        {
            decode_payload(*kind, &words[3].slice_ref(strings))
                .ok_or_else(|| Resp::err("Bad data format"))?
        }
        _ => return Err(Resp::err("DUMP payload version or checksum are wrong")),
    };
    if deadline_ms.is_some_and(|deadline_ms| deadline_ms <= now_ms(keyspace)) {
        return keyspace.remove_and_notify(key).map(|_| Resp::OK);
    }
    keyspace.remove(key)?;
    keyspace.without_events(|keyspace| write_contents(keyspace, key, kind, contents))?;
    if deadline_ms.is_some()
        && let Some(mut record) = keyspace.get(key)?
    {
        record.deadline_ms = deadline_ms.map(i64::cast_unsigned);
        keyspace.save(key, &record)?;
    }
    keyspace.notify_key_event(EventClass::New, "new", key)?;
    keyspace.notify_key_event(EventClass::Generic, "restore", key)?;
    Ok(Resp::OK)
}

fn decode_payload(kind: u8, strings: &Bytes) -> Option<(ValueType, Vec<Bytes>)> {
    let kind = *ValueType::ALL.get(usize::from(kind))?;
    let (mut reader, mut contents) = (Reader::new(strings), Vec::new());
    while !reader.rest().is_empty() {
        contents.push(strings.slice_ref(reader.slice(strings.len()).ok()?));
    }
    let is_valid = match kind {
        ValueType::String => contents.len() == 1,
        ValueType::List | ValueType::Set => true,
        ValueType::Hash => contents.len() % 2 == 0,
        ValueType::SortedSet => contents
            .chunks(2)
            .all(|pair| pair.len() == 2 && float(&pair[0]).is_ok()),
        // A stream is checked while it is restored.
        ValueType::Stream => true,
    };
    (is_valid && !contents.is_empty()).then_some((kind, contents))
}
