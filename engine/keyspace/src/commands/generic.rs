//! The commands that work on keys of any type.

use bytes::Bytes;

use super::databases::{parse_database_index, reject_in_cluster_mode};
use super::{KeyspaceCommand, dump, read_command, sort, write_command};
use crate::data::{CURSOR_BYTES, EventClass, Fallible, KeyRecord, Keyspace, ValueType};
use crate::limits::REPLY_BYTES_MAX;
use crate::resp::pattern::{KeyPattern, ScanWords};
use crate::resp::words::{
    keyword, lowercase_argument, syntax_error, unknown_subcommand, wrong_arity_error,
};
use crate::resp::{Resp, whole_number};

#[rustfmt::skip]
pub(super) const COMMANDS: &[KeyspaceCommand] = &[
    write_command("del", -2, "Deletes keys", delete).with_keys(1, -1, 1),
    write_command("unlink", -2, "The same as DEL", delete).with_keys(1, -1, 1),
    read_command("exists", -2, "Counts the given keys that exist", exists).with_keys(1, -1, 1),
    read_command("touch", -2, "The same as EXISTS", exists).with_keys(1, -1, 1),
    read_command("type", 2, "Returns the type of a key's value", type_of),
    write_command("rename", 3, "Renames a key", |keyspace, words| rename(keyspace, words, true).map(|_| Resp::OK)).with_keys(1, 2, 1),
    write_command("renamenx", 3, "RENAME, only if the new name is free", |keyspace, words| rename(keyspace, words, false)).with_keys(1, 2, 1),
    write_command("copy", -3, "Copies a value to another key; DB, REPLACE", copy).with_keys(1, 2, 1),
    write_command("move", 3, "Moves a key to another database", move_key),
    read_command("keys", 2, "Returns all keys that match a pattern", keys).keyless(),
    read_command("scan", -2, "Returns a page of keys; MATCH, COUNT, TYPE", scan).keyless(),
    read_command("randomkey", 1, "Returns a random key", random_key).keyless(),
    read_command("object", -2, "Describes how a value is stored; ENCODING, REFCOUNT", object).with_keys(2, 2, 1),
    write_command("sort", -2, "Sorts a list, set or sorted set; BY, LIMIT, GET, ASC, DESC, ALPHA, STORE", |keyspace, words| {
        sort::sort_command(keyspace, words, true)
    }),
    read_command("sort_ro", -2, "SORT without STORE", |keyspace, words| sort::sort_command(keyspace, words, false)),
    read_command("dump", 2, "Serializes a value for RESTORE", dump::dump),
    write_command("restore", -4, "Creates a key from the result of DUMP; REPLACE, ABSTTL", dump::restore),
];

/// The largest number of keys that are read from the store at once.
const PAGE_KEYS_MAX: usize = 1 << 10;
/// The number of byte comparisons in a pattern match that take about as long as reading one stored key.
const COMPARISONS_PER_OPERATION: usize = 512;

fn delete(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    words[1..]
        .iter()
        .map(|key| keyspace.remove_and_notify(key).map(usize::from))
        .sum::<Fallible<usize>>()
        .map(Resp::from)
}

fn exists(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let count = |key| {
        keyspace
            .get(key)
            .map(|record| usize::from(record.is_some()))
    };
    words[1..]
        .iter()
        .map(count)
        .sum::<Fallible<usize>>()
        .map(Resp::from)
}

fn type_of(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    Ok(Resp::status(
        keyspace
            .get(&words[1])?
            .map_or("none", |record| record.kind.name()),
    ))
}

fn rename(keyspace: &mut Keyspace<'_>, words: &[Bytes], replaces: bool) -> Fallible<Resp> {
    let (from, to) = (&words[1], &words[2]);
    let record = keyspace
        .get(from)?
        .ok_or_else(|| Resp::err("no such key"))?;
    if from == to || !replaces && keyspace.get(to)?.is_some() {
        return Ok(false.into());
    }
    keyspace.detach(from)?;
    keyspace.remove(to)?;
    keyspace.save(to, &record)?;
    keyspace.notify_key_event(EventClass::Generic, "rename_from", from)?;
    keyspace.notify_key_event(EventClass::Generic, "rename_to", to)?;
    Ok(true.into())
}

/// Runs `action` with another database selected.
fn in_database<T>(
    keyspace: &mut Keyspace<'_>,
    db: usize,
    action: impl FnOnce(&mut Keyspace<'_>) -> T,
) -> T {
    let selected = core::mem::replace(&mut keyspace.db, db);
    let result = action(keyspace);
    keyspace.db = selected;
    result
}

/// Copies a value with its deadline, and returns whether it did.
fn copy_key_to(
    keyspace: &mut Keyspace<'_>,
    from: &Bytes,
    (db, to): (usize, &Bytes),
    replaces: bool,
) -> Fallible<bool> {
    if db == keyspace.db && from == to {
        return Err(Resp::err("source and destination objects are the same"));
    }
    let Some(record) = keyspace.get(from)? else {
        return Ok(false);
    };
    if !replaces && in_database(keyspace, db, |keyspace| keyspace.get(to))?.is_some() {
        return Ok(false);
    }
    let copy = keyspace.duplicate(&record, db)?;
    in_database(keyspace, db, |keyspace| {
        keyspace.remove(to)?;
        keyspace.save(to, &copy)
    })
    .map(|()| true)
}

fn copy(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let (mut db, mut replaces, mut options) = (keyspace.db, false, words[3..].iter());
    while let Some(word) = options.next() {
        match &keyword(word)[..] {
            b"replace" => replaces = true,
            b"db" => db = parse_database_index(options.next().ok_or_else(syntax_error)?)?,
            _ => return Err(syntax_error()),
        }
    }
    if db != 0 {
        reject_in_cluster_mode(keyspace, "Copying to another database")?;
    }
    let is_copied = copy_key_to(keyspace, &words[1], (db, &words[2]), replaces)?;
    if is_copied {
        in_database(keyspace, db, |keyspace| {
            keyspace.notify_key_event(EventClass::Generic, "copy_to", &words[2])
        })?;
    }
    Ok(is_copied.into())
}

fn move_key(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    reject_in_cluster_mode(keyspace, "MOVE")?;
    let (key, db) = (&words[1], parse_database_index(&words[2])?);
    let is_moved = copy_key_to(keyspace, key, (db, key), false)? && keyspace.remove(key)?;
    if is_moved {
        keyspace.notify_key_event(EventClass::Generic, "move_from", key)?;
        in_database(keyspace, db, |keyspace| {
            keyspace.notify_key_event(EventClass::Generic, "move_to", key)
        })?;
    }
    Ok(is_moved.into())
}

/// Examines about `count` keys, starting at `cursor`. Returns the next cursor and the keys that `wants` accepts.
fn find_keys(
    keyspace: &mut Keyspace<'_>,
    (mut cursor, mut count): (u64, usize),
    pattern_bytes: usize,
    wants: impl Fn(&[u8], ValueType) -> bool,
) -> Fallible<(u64, Resp)> {
    let (mut found, mut room) = (Vec::new(), REPLY_BYTES_MAX);
    loop {
        let (next, page) = keyspace.scan_keys(cursor, count.min(PAGE_KEYS_MAX))?;
        for (key, kind) in page {
            keyspace.charge(key.len() * pattern_bytes / COMPARISONS_PER_OPERATION);
            keyspace.check_time()?;
            if wants(&key, kind) {
                let key = Resp::Bulk(key);
                room = room.checked_sub(key.bytes()).ok_or_else(Resp::too_long)?;
                found.push(key);
            }
        }
        (cursor, count) = (next, count.saturating_sub(PAGE_KEYS_MAX));
        if cursor == 0 || count == 0 {
            return Ok((cursor, Resp::Array(found)));
        }
    }
}

fn keys(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let pattern = KeyPattern::new(&words[1])?;
    Ok(
        find_keys(keyspace, (0, usize::MAX), words[1].len(), |key, _| {
            pattern.matches(key)
        })?
        .1,
    )
}

fn scan(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let scan = ScanWords::read(&words[1..])?;
    let wants = |key: &[u8], kind: ValueType| {
        scan.of_type.as_ref().is_none_or(|name| name == kind.name()) && scan.matches(key)
    };
    let longest_word = words.iter().map(Bytes::len).max().unwrap_or(0);
    let (next, keys) = find_keys(keyspace, (scan.cursor, scan.count), longest_word, wants)?;
    Ok(Resp::array([Resp::text(next), keys]))
}

fn random_key(keyspace: &mut Keyspace<'_>, _: &[Bytes]) -> Fallible<Resp> {
    // Taking the first key after a random hash would favor keys that follow large gaps. Choosing among several
    // consecutive keys reduces that bias.
    const NEIGHBORS: usize = 16;
    let is_small = keyspace.counts().keys <= NEIGHBORS as u64;
    let mut cursor = if is_small {
        0
    } else {
        keyspace.rng().below(1 << (8 * CURSOR_BYTES))
    };
    let mut has_wrapped = cursor == 0;
    loop {
        let (next, page) = keyspace.scan_keys(cursor, NEIGHBORS)?;
        if !page.is_empty() {
            return Ok((&page[keyspace.rng().index(page.len())].0).into());
        }
        if next == 0 && core::mem::replace(&mut has_wrapped, true) {
            return Ok(Resp::Nil);
        }
        cursor = next;
    }
}

fn object(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let subcommand = lowercase_argument(&words[1]);
    match (&*subcommand, &words[2..]) {
        ("encoding", [key]) => Ok(keyspace.get(key)?.map(|record| Resp::text(encoding_name(&record))).into()),
        ("refcount", [key]) => Ok(keyspace.get(key)?.map(|_| Resp::Integer(1)).into()),
        ("idletime" | "freq", [key]) => match keyspace.get(key)? {
            Some(_) => Err(Resp::err("accesses are not tracked, because keys are never evicted")),
            None => Ok(Resp::Nil),
        },
        ("help", []) => Ok(Resp::array(
            [
                "OBJECT ENCODING <key>: returns the name of the Redis encoding that is most like the stored value.",
                "OBJECT REFCOUNT <key>: returns 1, because values are never shared.",
            ]
            .map(Resp::status),
        )),
        ("encoding" | "refcount" | "idletime" | "freq" | "help", _) => {
            Err(wrong_arity_error(format!("object|{subcommand}").as_bytes()))
        }
        _ => Err(unknown_subcommand("OBJECT", &words[1])),
    }
}

/// Returns the name that `OBJECT ENCODING` reports. Kvorum has only one layout per type, so it reports the encoding
/// that Redis would use for the same string, or for a large collection of the same type.
fn encoding_name(record: &KeyRecord) -> &'static str {
    match record.kind {
        ValueType::String if record.body.len() > 44 => "raw",
        ValueType::String if whole_number(&record.body).is_some() => "int",
        ValueType::String => "embstr",
        ValueType::Hash | ValueType::Set => "hashtable",
        ValueType::List => "quicklist",
        ValueType::SortedSet => "skiplist",
        ValueType::Stream => "stream",
    }
}
