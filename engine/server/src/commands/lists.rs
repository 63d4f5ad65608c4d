//! The Redis list commands.

use bytes::Bytes;

use super::words::{count, integer, optional, resolve_index_range, wrong_arity_error};
use super::{CommandResult, RedisCommand, read_command, write_command};
use crate::keys::{KeyGroup, ListItems};
use crate::resp::Resp;

#[rustfmt::skip]
pub(super) const COMMANDS: &[RedisCommand] = &[
    write_command("lpush", -3, "Adds items at the head of a list", |keys, words| push(keys, words, ListItems::push_front)),
    write_command("rpush", -3, "Adds items at the tail of a list", |keys, words| push(keys, words, ListItems::push_back)),
    write_command("lpop", -2, "Removes and returns the first items", |keys, words| pop(keys, words, ListItems::pop_front)),
    write_command("rpop", -2, "Removes and returns the last items", |keys, words| pop(keys, words, ListItems::pop_back)),
    read_command("llen", 2, "Counts the items", |keys, words| keys.reply_from_value(&words[1], ListItems::len)),
    read_command("lindex", 3, "Returns the item at an index", get_item),
    read_command("lrange", 4, "Returns the items in an index range", get_range),
    write_command("ltrim", 4, "Trims a list to an index range", trim),
];

fn push(keys: &mut KeyGroup, words: &[Bytes], put: fn(&mut ListItems, Bytes)) -> CommandResult {
    keys.edit_collection(&words[1], |all: &mut ListItems| {
        words[2..].iter().for_each(|item| put(all, item.clone()));
        all.len().into()
    })
}

fn pop(
    keys: &mut KeyGroup,
    words: &[Bytes],
    take: fn(&mut ListItems) -> Option<Bytes>,
) -> CommandResult {
    let asked = optional(words, 2).map_err(|_| wrong_arity_error(&words[0]))?;
    let asked = asked.map(|word| count(word)).transpose()?;
    keys.edit_collection(&words[1], |all: &mut ListItems| match asked {
        None => take(all).map(Resp::Bulk).into(),
        Some(_) if all.is_empty() => Resp::NilArray,
        Some(count) => Resp::array((0..count).map_while(|_| take(all)).map(Resp::Bulk)),
    })
}

fn get_item(keys: &mut KeyGroup, words: &[Bytes]) -> CommandResult {
    let Some(all) = keys.get::<ListItems>(&words[1])? else {
        return Ok(Resp::Nil);
    };
    let place = integer(&words[2])?;
    Ok(all
        .range(resolve_index_range(place, place, all.len()))
        .next()
        .into())
}

fn get_range(keys: &mut KeyGroup, words: &[Bytes]) -> CommandResult {
    let (first, last) = (integer(&words[2])?, integer(&words[3])?);
    keys.reply_from_value(&words[1], |all: &ListItems| {
        Resp::array(all.range(resolve_index_range(first, last, all.len())))
    })
}

fn trim(keys: &mut KeyGroup, words: &[Bytes]) -> CommandResult {
    let (first, last) = (integer(&words[2])?, integer(&words[3])?);
    keys.edit_collection(&words[1], |all: &mut ListItems| {
        let kept = resolve_index_range(first, last, all.len());
        all.truncate(kept.end);
        all.drain(..kept.start);
        Resp::OK
    })
}
