//! The list commands. A list is stored as an [`ElementSequence`].
//!
//! The body of its `KeyRecord` begins with the head, as a distance from the middle of the 64-bit range. A list starts
//! there so that it can grow in both directions.

use core::ops::Range;

use bytes::Bytes;
use kvorum_base::codec::{Reader, put_signed};

use super::collections::pops::{MultiPop, parse_collection_end, parse_timeout_to_ms};
use super::collections::sequence::{ElementSequence, SequenceCursor};
use super::collections::{ReplySize, is_cheaper_to_rebuild};
use super::{KeyspaceCommand, read_command, write_command};
use crate::data::ValueType::List;
use crate::data::{EventClass, Fallible, Keyspace, ScanOrder};
use crate::resp::{Resp, words};

const ORIGIN: u64 = 1 << 63;
/// An end of a list is identified by the order in which elements are read from it.
const LEFT: ScanOrder = ScanOrder::Ascending;
const RIGHT: ScanOrder = ScanOrder::Descending;
const ENDS: [&str; 2] = ["left", "right"];

#[rustfmt::skip]
pub(super) const COMMANDS: &[KeyspaceCommand] = &[
    write_command("lpush", -3, "Adds elements at the head of a list.", |keyspace, words| push(keyspace, &words[1], LEFT, &words[2..])),
    write_command("rpush", -3, "Adds elements at the tail of a list.", |keyspace, words| push(keyspace, &words[1], RIGHT, &words[2..])),
    write_command("lpushx", -3, "Adds elements at the head if the list exists.", |keyspace, words| push_if_present(keyspace, words, LEFT)),
    write_command("rpushx", -3, "Adds elements at the tail if the list exists.", |keyspace, words| push_if_present(keyspace, words, RIGHT)),
    write_command("lpop", -2, "Removes and returns the first elements.", |keyspace, words| pop_command(keyspace, words, LEFT)),
    write_command("rpop", -2, "Removes and returns the last elements.", |keyspace, words| pop_command(keyspace, words, RIGHT)),
    read_command("llen", 2, "Counts the elements.", |keyspace, words| Ok(length_reply(open_list(keyspace, &words[1])?.as_ref()))),
    read_command("lindex", 3, "Returns the element at an index.", get_by_index),
    write_command("lset", 4, "Replaces the element at an index.", set_by_index),
    read_command("lrange", 4, "Returns the elements in a range of indexes.", range_command),
    write_command("ltrim", 4, "Keeps only the elements in a range of indexes.", trim),
    write_command("linsert", 5, "Inserts an element before or after another.", insert_at_pivot),
    write_command("lrem", 4, "Removes the elements that equal a value.", remove_by_value),
    read_command("lpos", -3, "Returns the indexes of the elements that equal a value.", find_positions),
    write_command("lmove", 5, "Moves an element from one list to another.", |keyspace, words| {
        move_element(keyspace, words, [parse_collection_end(&words[3], ENDS)?, parse_collection_end(&words[4], ENDS)?], None)
    }).with_keys(1, 2, 1),
    write_command("rpoplpush", 3, "Moves the last element to the head of another list.", |keyspace, words| {
        move_element(keyspace, words, [RIGHT, LEFT], None)
    }).with_keys(1, 2, 1),
    write_command("lmpop", -4, "Pops elements from the first list that exists.", |keyspace, words| {
        MultiPop::parse(words, false, ENDS)?.pop_or_block(keyspace, pop, |popped| vec![Resp::Array(popped)])
    }).with_counted_keys(1, false),
    write_command("blpop", -3, "Pops the first element of a list, or waits for one.", |keyspace, words| {
        MultiPop::from_single_pop(words, LEFT).pop_or_block(keyspace, pop, |popped| popped)
    }).with_keys(1, -2, 1).blocking_on(List),
    write_command("brpop", -3, "Pops the last element of a list, or waits for one.", |keyspace, words| {
        MultiPop::from_single_pop(words, RIGHT).pop_or_block(keyspace, pop, |popped| popped)
    }).with_keys(1, -2, 1).blocking_on(List),
    write_command("blmove", 6, "Moves an element from one list to another, or waits for one.", |keyspace, words| {
        move_element(keyspace, words, [parse_collection_end(&words[3], ENDS)?, parse_collection_end(&words[4], ENDS)?], words.last())
    }).with_keys(1, 2, 1).blocking_on(List),
    write_command("brpoplpush", 4, "Moves the last element to the head of another list, or waits for one.", |keyspace, words| {
        move_element(keyspace, words, [RIGHT, LEFT], words.last())
    }).with_keys(1, 2, 1).blocking_on(List),
    write_command("blmpop", -5, "Pops elements from the first list that exists, or waits for one.", |keyspace, words| {
        MultiPop::parse(words, true, ENDS)?.pop_or_block(keyspace, pop, |popped| vec![Resp::Array(popped)])
    }).with_counted_keys(2, false).blocking_on(List),
];

pub(super) fn open_list(
    keyspace: &mut Keyspace<'_>,
    key: &Bytes,
) -> Fallible<Option<ElementSequence>> {
    let Some(mut record) = keyspace.get_as(key, List)? else {
        return Ok(None);
    };
    let body = core::mem::take(&mut record.body);
    let mut body = Reader::new(&body);
    let head = ORIGIN.wrapping_add_signed(body.signed()?);
    ElementSequence::open(record, head, body).map(Some)
}

/// Saves a list, and announces the event that changed it.
fn save_and_notify(
    keyspace: &mut Keyspace<'_>,
    key: &Bytes,
    list: &mut ElementSequence,
    event: &'static str,
) -> Fallible<()> {
    let mut body = Vec::new();
    put_signed(&mut body, list.head.wrapping_sub(ORIGIN) as i64);
    list.save(keyspace, key, body)?;
    keyspace.notify_key_event(EventClass::List, event, key)
}

fn push_event_name(end: ScanOrder) -> &'static str {
    if end == LEFT { "lpush" } else { "rpush" }
}

fn pop_event_name(end: ScanOrder) -> &'static str {
    if end == LEFT { "lpop" } else { "rpop" }
}

/// Converts an index that may count from the end. Returns `None` if it is out of range.
fn resolve_index(list: &ElementSequence, index: i64) -> Option<u64> {
    let index = if index < 0 {
        list.len().checked_add_signed(index)?
    } else {
        index as u64
    };
    (index < list.len()).then_some(index)
}

/// Converts two inclusive indexes that may count from the end.
fn resolve_range(list: &ElementSequence, first: i64, last: i64) -> Range<u64> {
    let places = words::resolve_index_range(first, last, list.len() as usize);
    places.start as u64..places.end as u64
}

fn read_elements(
    keyspace: &mut Keyspace<'_>,
    indexes: Range<u64>,
    order: ScanOrder,
    list: &mut ElementSequence,
) -> Fallible<Vec<Resp>> {
    let mut cursor = SequenceCursor::new(indexes, order);
    let (mut elements, mut size) = (Vec::new(), ReplySize::default());
    while let Some(element) = list.read_next(keyspace, &mut cursor)? {
        elements.push(size.track_bulk(element)?);
    }
    Ok(elements)
}

/// Searches `length` elements from an end. Returns the indexes of up to `count` matches after the first `skipped`.
fn find_matching_indexes(
    keyspace: &mut Keyspace<'_>,
    list: &mut ElementSequence,
    value: &[u8],
    from: ScanOrder,
    [length, mut skipped, count]: [u64; 3],
) -> Fallible<Vec<u64>> {
    let mut cursor = SequenceCursor::new(list.indexes_at_end(from, length), from);
    let (mut found, mut distance) = (Vec::new(), 0);
    while (found.len() as u64) < count
        && let Some(element) = list.read_next(keyspace, &mut cursor)?
    {
        match element == value {
            true if skipped > 0 => skipped -= 1,
            true => found.push(list.index_from_end(from, distance)),
            false => {}
        }
        distance += 1;
    }
    Ok(found)
}

fn length_reply(list: Option<&ElementSequence>) -> Resp {
    Resp::Integer(list.map_or(0, |list| list.len() as i64))
}

fn push(
    keyspace: &mut Keyspace<'_>,
    key: &Bytes,
    end: ScanOrder,
    values: &[Bytes],
) -> Fallible<Resp> {
    let mut list = open_list(keyspace, key)?
        .unwrap_or_else(|| ElementSequence::new(keyspace.create(List), ORIGIN));
    values
        .iter()
        .try_for_each(|value| list.push(keyspace, end, value.clone()))?;
    save_and_notify(keyspace, key, &mut list, push_event_name(end))?;
    Ok(length_reply(Some(&list)))
}

fn push_if_present(keyspace: &mut Keyspace<'_>, words: &[Bytes], end: ScanOrder) -> Fallible<Resp> {
    match open_list(keyspace, &words[1])? {
        Some(_) => push(keyspace, &words[1], end, &words[2..]),
        None => Ok(length_reply(None)),
    }
}

fn pop(
    keyspace: &mut Keyspace<'_>,
    key: &Bytes,
    end: ScanOrder,
    count: u64,
) -> Fallible<Option<Vec<Resp>>> {
    let Some(mut list) = open_list(keyspace, key)? else {
        return Ok(None);
    };
    let popped = read_elements(keyspace, list.indexes_at_end(end, count), end, &mut list)?;
    if count >= list.len() {
        keyspace.remove(key)?;
        keyspace.notify_key_event(EventClass::List, pop_event_name(end), key)?;
    } else if count > 0 {
        list.remove_from_end(keyspace, end, count)?;
        save_and_notify(keyspace, key, &mut list, pop_event_name(end))?;
    }
    Ok(Some(popped))
}

fn pop_command(keyspace: &mut Keyspace<'_>, words: &[Bytes], end: ScanOrder) -> Fallible<Resp> {
    match words {
        [_, key] => Ok(pop(keyspace, key, end, 1)?
            .and_then(|mut popped| popped.pop())
            .into()),
        [_, key, count] => Ok(pop(keyspace, key, end, words::count(count)? as u64)?
            .map_or(Resp::NilArray, Resp::Array)),
        _ => Err(words::wrong_arity_error(&words[0])),
    }
}

fn move_element(
    keyspace: &mut Keyspace<'_>,
    words: &[Bytes],
    [from, to]: [ScanOrder; 2],
    timeout: Option<&Bytes>,
) -> Fallible<Resp> {
    let timeout = timeout.map(|word| parse_timeout_to_ms(word)).transpose()?;
    let Some(mut source) = open_list(keyspace, &words[1])? else {
        if let Some(timeout_ms) = timeout {
            keyspace.block(&words[1..2], timeout_ms);
        }
        return Ok(Resp::Nil);
    };
    let element = source.get(keyspace, source.index_from_end(from, 0))?;
    source.remove_from_end(keyspace, from, 1)?;
    if words[1] == words[2] {
        // Don't save between the pop and the push: a single-element list would be deleted as empty and lose its TTL.
        source.push(keyspace, to, element.clone())?;
        keyspace.notify_key_event(EventClass::List, push_event_name(to), &words[1])?;
    } else {
        push(keyspace, &words[2], to, core::slice::from_ref(&element))?;
    }
    save_and_notify(keyspace, &words[1], &mut source, pop_event_name(from))?;
    Ok(Resp::Bulk(element))
}

fn get_by_index(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    if let Some(mut list) = open_list(keyspace, &words[1])?
        && let Some(index) = resolve_index(&list, words::integer(&words[2])?)
    {
        return list.get(keyspace, index).map(Resp::Bulk);
    }
    Ok(Resp::Nil)
}

fn set_by_index(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let mut list = open_list(keyspace, &words[1])?.ok_or_else(|| Resp::err("no such key"))?;
    let index = resolve_index(&list, words::integer(&words[2])?)
        .ok_or_else(|| Resp::err("index out of range"))?;
    list.set(keyspace, index, words[3].clone())?;
    save_and_notify(keyspace, &words[1], &mut list, "lset")?;
    Ok(Resp::OK)
}

fn range_command(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let (first, last) = (words::integer(&words[2])?, words::integer(&words[3])?);
    let list = open_list(keyspace, &words[1])?;
    list.map_or(Ok(Vec::new()), |mut list| {
        read_elements(keyspace, resolve_range(&list, first, last), LEFT, &mut list)
    })
    .map(Resp::Array)
}

fn trim(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let (first, last) = (words::integer(&words[2])?, words::integer(&words[3])?);
    if let Some(mut list) = open_list(keyspace, &words[1])? {
        let indexes = resolve_range(&list, first, last);
        let kept = indexes.end - indexes.start;
        if kept == 0 || is_cheaper_to_rebuild(kept, list.len() - kept) {
            list.rebuild_from_range(keyspace, indexes)?;
        } else {
            list.remove_from_end(keyspace, RIGHT, list.len() - indexes.end)?;
            list.remove_from_end(keyspace, LEFT, indexes.start)?;
        }
        save_and_notify(keyspace, &words[1], &mut list, "ltrim")?;
    }
    Ok(Resp::OK)
}

fn insert_at_pivot(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let is_after = parse_collection_end(&words[2], ["before", "after"])? == RIGHT;
    let Some(mut list) = open_list(keyspace, &words[1])? else {
        return Ok(length_reply(None));
    };
    let Some(pivot) =
        find_matching_indexes(keyspace, &mut list, &words[3], LEFT, [u64::MAX, 0, 1])?.pop()
    else {
        return Ok(Resp::Integer(-1));
    };
    list.insert(keyspace, pivot + u64::from(is_after), words[4].clone())?;
    save_and_notify(keyspace, &words[1], &mut list, "linsert")?;
    Ok(length_reply(Some(&list)))
}

/// In several list commands, a count of 0 means that there is no limit.
fn unlimited_if_zero(count: u64) -> u64 {
    if count == 0 { u64::MAX } else { count }
}

fn remove_by_value(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let count = words::integer(&words[2])?;
    let Some(mut list) = open_list(keyspace, &words[1])? else {
        return Ok(Resp::Integer(0));
    };
    let from = if count < 0 { RIGHT } else { LEFT };
    let mut found = find_matching_indexes(
        keyspace,
        &mut list,
        &words[3],
        from,
        [u64::MAX, 0, unlimited_if_zero(count.unsigned_abs())],
    )?;
    if !found.is_empty() {
        found.sort_unstable();
        if found.len() as u64 == list.len() {
            list.rebuild_from_range(keyspace, 0..0)?;
        } else {
            for index in found.iter().rev() {
                list.remove(keyspace, *index)?;
            }
        }
        save_and_notify(keyspace, &words[1], &mut list, "lrem")?;
    }
    Ok(found.len().into())
}

fn find_positions(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let (mut rank, mut count, mut length) = (1, None, 0);
    for option in words[3..].chunks(2) {
        match (&words::keyword(&option[0])[..], option.get(1)) {
            (b"rank", Some(value)) => rank = words::integer(value)?,
            (b"count", Some(value)) => {
                count = Some(words::at_least(value, 0, "COUNT can't be negative")?)
            }
            (b"maxlen", Some(value)) => {
                length = words::at_least(value, 0, "MAXLEN can't be negative")?
            }
            _ => return Err(words::syntax_error()),
        }
        if rank == 0 {
            return Err(Resp::err(
                "RANK can't be zero: use 1 to start from the first match, 2 from the second ... \
                 or use negative to start from the end of the list",
            ));
        }
    }
    let from = if rank < 0 { RIGHT } else { LEFT };
    let limits = [
        unlimited_if_zero(length),
        rank.unsigned_abs() - 1,
        count.map_or(1, unlimited_if_zero),
    ];
    let list = open_list(keyspace, &words[1])?;
    let found = list.map_or(Ok(Vec::new()), |mut list| {
        find_matching_indexes(keyspace, &mut list, &words[2], from, limits)
    })?;
    let mut found = found.into_iter().map(|index| Resp::Integer(index as i64));
    Ok(if count.is_some() {
        Resp::array(found)
    } else {
        found.next().into()
    })
}
