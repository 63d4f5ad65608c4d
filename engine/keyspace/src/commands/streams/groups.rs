//! `XGROUP`, which creates and removes consumer groups and their consumers.

use bytes::Bytes;

use super::id::StreamEntryId;
use super::stored::StoredStream;
use super::stored_groups::StoredGroups;
use super::subcommand_syntax_error;
use crate::data::{EventClass, Fallible, Keyspace};
use crate::resp::Resp;
use crate::resp::words::{
    integer, keyword, lowercase_argument, unknown_subcommand, wrong_arity_error,
};

const HELP: [&str; 5] = [
    "XGROUP CREATE <key> <group> <id|$> [MKSTREAM] [ENTRIESREAD <count>]: creates a group that reads the entries after an ID.",
    "XGROUP SETID <key> <group> <id|$> [ENTRIESREAD <count>]: makes a group continue after another ID.",
    "XGROUP DESTROY <key> <group>: removes a group with its consumers and pending entries.",
    "XGROUP CREATECONSUMER <key> <group> <consumer>: adds a consumer.",
    "XGROUP DELCONSUMER <key> <group> <consumer>: removes a consumer with its pending entries.",
];

pub(super) fn xgroup_command(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let subcommand = lowercase_argument(&words[1]);
    match (&*subcommand, &words[2..]) {
        ("create", [_, _, _, ..]) => create_group(keyspace, words),
        ("setid", [_, _, _, ..]) => set_id(keyspace, words),
        ("destroy", [key, group]) => destroy_group(keyspace, key, group),
        ("createconsumer", [key, group, name]) => create_consumer(keyspace, key, group, name),
        ("delconsumer", [key, group, name]) => delete_consumer(keyspace, key, group, name),
        ("help", []) => Ok(Resp::array(HELP.map(Resp::status))),
        ("create" | "setid" | "destroy" | "createconsumer" | "delconsumer" | "help", _) => {
            Err(wrong_arity_error(format!("xgroup|{subcommand}").as_bytes()))
        }
        _ => Err(unknown_subcommand("XGROUP", &words[1])),
    }
}

fn open_stream_and_groups(
    keyspace: &mut Keyspace<'_>,
    key: &Bytes,
) -> Fallible<(StoredStream, StoredGroups)> {
    let stream = StoredStream::open(keyspace, key)?.ok_or_else(|| {
        Resp::err(
            "The XGROUP subcommand requires the key to exist. Note that for CREATE you may want to use the MKSTREAM \
             option to create an empty stream automatically.",
        )
    })?;
    let groups = StoredGroups::open(keyspace, &stream)?;
    Ok((stream, groups))
}

/// Parses the options of `CREATE` or `SETID`. Returns whether there is `MKSTREAM`, and the argument of `ENTRIESREAD`.
fn parse_options(words: &[Bytes], is_create: bool) -> Fallible<(bool, Option<i64>)> {
    let (mut makes_stream, mut entries_read, mut rest) = (false, None, &words[5..]);
    while let [word, arguments @ ..] = rest {
        match (&keyword(word)[..], arguments) {
            (b"mkstream", _) if is_create => (makes_stream, rest) = (true, arguments),
            (b"entriesread", [count, later @ ..]) => match integer(count)? {
                ..-1 => return Err(Resp::err("value for ENTRIESREAD must be positive or -1")),
                count => (entries_read, rest) = ((count >= 0).then_some(count), later),
            },
            _ => return Err(subcommand_syntax_error(words)),
        }
    }
    Ok((makes_stream, entries_read))
}

fn create_group(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let (key, name) = (&words[2], &words[3]);
    let (makes_stream, entries_read) = parse_options(words, true)?;
    if makes_stream && keyspace.get(key)?.is_none() {
        StoredStream::create(keyspace).save(keyspace, key)?;
    }
    let (stream, mut groups) = open_stream_and_groups(keyspace, key)?;
    let last_id = match &words[4][..] {
        _ if words.len() > 8 => return Err(subcommand_syntax_error(words)),
        b"$" => stream.history.last_id,
        id => StreamEntryId::parse(id, 0)?,
    };
    if groups.group(keyspace, name)?.is_some() {
        return Err(Resp::Error(
            "BUSYGROUP Consumer Group name already exists".to_owned(),
        ));
    }
    groups.create_group(keyspace, name, last_id, entries_read)?;
    groups.save(keyspace)?;
    keyspace.notify_key_event(EventClass::Stream, "xgroup-create", key)?;
    Ok(Resp::OK)
}

fn set_id(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let (key, (_, entries_read)) = (&words[2], parse_options(words, false)?);
    let (stream, mut groups) = open_stream_and_groups(keyspace, key)?;
    let mut group = groups.require_group(keyspace, key, &words[3])?;
    group.entries_read = entries_read;
    group.last_id = match &words[4][..] {
        _ if words.len() > 7 => return Err(subcommand_syntax_error(words)),
        b"$" => stream.history.last_id,
        b"-" => StreamEntryId::MIN,
        b"+" => StreamEntryId::MAX,
        id => StreamEntryId::parse(id, 0)?,
    };
    groups.put_group(keyspace, &group)?;
    groups.save(keyspace)?;
    keyspace.notify_key_event(EventClass::Stream, "xgroup-setid", key)?;
    Ok(Resp::OK)
}

fn destroy_group(keyspace: &mut Keyspace<'_>, key: &Bytes, name: &Bytes) -> Fallible<Resp> {
    let (stream, mut groups) = open_stream_and_groups(keyspace, key)?;
    let Some(group) = groups.group(keyspace, name)? else {
        return Ok(false.into());
    };
    groups.remove_group(keyspace, &group)?;
    groups.save(keyspace)?;
    // Saving the stream wakes the group's blocked readers, which then fail.
    stream.save(keyspace, key)?;
    keyspace.notify_key_event(EventClass::Stream, "xgroup-destroy", key)?;
    Ok(true.into())
}

fn create_consumer(
    keyspace: &mut Keyspace<'_>,
    key: &Bytes,
    group: &Bytes,
    name: &Bytes,
) -> Fallible<Resp> {
    let (_, mut groups) = open_stream_and_groups(keyspace, key)?;
    let group = groups.require_group(keyspace, key, group)?;
    let is_new = groups.consumer(keyspace, &group, name)?.is_none();
    if is_new {
        groups.touch_consumer(keyspace, key, &group, name)?;
        groups.save(keyspace)?;
    }
    Ok(is_new.into())
}

fn delete_consumer(
    keyspace: &mut Keyspace<'_>,
    key: &Bytes,
    group: &Bytes,
    name: &Bytes,
) -> Fallible<Resp> {
    let (_, mut groups) = open_stream_and_groups(keyspace, key)?;
    let group = groups.require_group(keyspace, key, group)?;
    let Some(consumer) = groups.consumer(keyspace, &group, name)? else {
        return Ok(Resp::Integer(0));
    };
    let pending = groups.remove_consumer(keyspace, &group, &consumer)?;
    groups.save(keyspace)?;
    keyspace.notify_key_event(EventClass::Stream, "xgroup-delconsumer", key)?;
    Ok(pending.into())
}
