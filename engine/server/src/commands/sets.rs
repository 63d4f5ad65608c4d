//! The Redis set commands.

use bytes::Bytes;

use super::CrossRegisterStrategy::{Gathered, Moved};
use super::pattern::ScanWords;
use super::words::{count, integer, optional};
use super::{CommandResult, RedisCommand, read_command, write_command};
use crate::keys::{KeyGroup, RedisValue, SetMembers};
use crate::limits::DRAWS_MAX;
use crate::resp::Resp;

type SetOperation = fn(&SetMembers, &SetMembers) -> SetMembers;

const BOTH: SetOperation = |one, other| one & other;
const EITHER: SetOperation = |one, other| one | other;
const FIRST: SetOperation = |one, other| one - other;

#[rustfmt::skip]
pub(super) const COMMANDS: &[RedisCommand] = &[
    write_command("sadd", -3, "Adds members", |keys, words| add_members(keys, &words[1], &words[2..])),
    write_command("srem", -3, "Removes members", |keys, words| remove_members(keys, &words[1], &words[2..])),
    read_command("smembers", 2, "Returns all members", |keys, words| combine_and_reply(keys, words, EITHER)),
    read_command("sismember", 3, "Checks whether a member is in a set", contains_member),
    read_command("smismember", -3, "SISMEMBER for several members", contains_each_member),
    read_command("scard", 2, "Counts the members", |keys, words| keys.reply_from_value(&words[1], SetMembers::len)),
    write_command("spop", -2, "Removes and returns random members", pop),
    read_command("srandmember", -2, "Returns random members", sample_members),
    write_command("smove", 4, "Moves a member to another set", move_member).with_keys(2, 1, Moved),
    read_command("sinter", -2, "Returns the intersection of sets", |keys, words| combine_and_reply(keys, words, BOTH)).with_keys(-1, 1, Gathered),
    read_command("sunion", -2, "Returns the union of sets", |keys, words| combine_and_reply(keys, words, EITHER)).with_keys(-1, 1, Gathered),
    read_command("sdiff", -2, "Returns the members that are only in the first set", |keys, words| combine_and_reply(keys, words, FIRST)).with_keys(-1, 1, Gathered),
    write_command("sinterstore", -3, "Stores the result of SINTER in a key", |keys, words| combine_and_store(keys, words, BOTH)).with_keys(-1, 1, Gathered),
    write_command("sunionstore", -3, "Stores the result of SUNION in a key", |keys, words| combine_and_store(keys, words, EITHER)).with_keys(-1, 1, Gathered),
    write_command("sdiffstore", -3, "Stores the result of SDIFF in a key", |keys, words| combine_and_store(keys, words, FIRST)).with_keys(-1, 1, Gathered),
    read_command("sscan", -3, "Returns the matching members in a single page", scan),
];

fn add_members(keys: &mut KeyGroup, key: &Bytes, members: &[Bytes]) -> CommandResult {
    keys.edit_collection(key, |all: &mut SetMembers| {
        members
            .iter()
            .filter(|&one| all.insert(one.clone()))
            .count()
            .into()
    })
}

fn remove_members(keys: &mut KeyGroup, key: &Bytes, members: &[Bytes]) -> CommandResult {
    keys.edit_collection(key, |all: &mut SetMembers| {
        members.iter().filter(|&one| all.remove(one)).count().into()
    })
}

fn contains_member(keys: &mut KeyGroup, words: &[Bytes]) -> CommandResult {
    keys.reply_from_value(&words[1], |all: &SetMembers| all.contains(&words[2]))
}

fn contains_each_member(keys: &mut KeyGroup, words: &[Bytes]) -> CommandResult {
    keys.reply_from_value(&words[1], |all: &SetMembers| {
        Resp::array(words[2..].iter().map(|one| all.contains(one)))
    })
}

/// Returns `count` distinct random members of a set, or all members if the set is smaller.
fn random_members(keys: &mut KeyGroup, key: &Bytes, count: usize) -> Result<Vec<Bytes>, Resp> {
    let mut rng = keys.rng.fork();
    let mut left: Vec<&Bytes> = keys.get::<SetMembers>(key)?.into_iter().flatten().collect();
    Ok((0..count.min(left.len()))
        .map(|_| left.swap_remove(rng.index(left.len())).clone())
        .collect())
}

fn pop(keys: &mut KeyGroup, words: &[Bytes]) -> CommandResult {
    let asked = optional(words, 2)?.map(|word| count(word)).transpose()?;
    let drawn = random_members(keys, &words[1], asked.unwrap_or(1))?;
    remove_members(keys, &words[1], &drawn)?;
    Ok(match asked {
        Some(_) => Resp::Set(drawn.into_iter().map(Resp::Bulk).collect()),
        None => drawn.first().into(),
    })
}

fn sample_members(keys: &mut KeyGroup, words: &[Bytes]) -> CommandResult {
    match optional(words, 2)?.map(|word| integer(word)).transpose()? {
        None => Ok(random_members(keys, &words[1], 1)?.first().into()),
        Some(count @ 0..) => Ok(Resp::array(&random_members(
            keys,
            &words[1],
            count as usize,
        )?)),
        Some(repeats) if repeats.unsigned_abs() <= DRAWS_MAX => {
            let all = random_members(keys, &words[1], usize::MAX)?;
            let any = |_| all.get(keys.rng.below(all.len() as u64) as usize);
            Ok(Resp::array((repeats..0).filter_map(any)))
        }
        Some(_) => Err(Resp::err(format_args!(
            "value is out of range, must be -{DRAWS_MAX} or more"
        ))),
    }
}

fn move_member(keys: &mut KeyGroup, words: &[Bytes]) -> CommandResult {
    let Some(source) = keys.get::<SetMembers>(&words[1])? else {
        return Ok(false.into());
    };
    keys.get::<SetMembers>(&words[2])?;
    let is_member = source.contains(&words[3]);
    if is_member && words[1] != words[2] {
        remove_members(keys, &words[1], &words[3..])?;
        add_members(keys, &words[2], &words[3..])?;
    }
    Ok(is_member.into())
}

fn combine_sets(
    keys: &KeyGroup,
    names: &[Bytes],
    operation: SetOperation,
) -> Result<SetMembers, Resp> {
    let empty = SetMembers::new();
    let first = keys.get(&names[0])?.unwrap_or(&empty).clone();
    names[1..].iter().try_fold(first, |so_far, name| {
        Ok(operation(&so_far, keys.get(name)?.unwrap_or(&empty)))
    })
}

fn combine_and_reply(keys: &KeyGroup, words: &[Bytes], operation: SetOperation) -> CommandResult {
    let members = combine_sets(keys, &words[1..], operation)?;
    Ok(Resp::Set(members.into_iter().map(Resp::Bulk).collect()))
}

fn combine_and_store(
    keys: &mut KeyGroup,
    words: &[Bytes],
    operation: SetOperation,
) -> CommandResult {
    let members = combine_sets(keys, &words[2..], operation)?;
    let count = members.len();
    keys.set(&words[1], RedisValue::Set(members), None);
    Ok(count.into())
}

fn scan(keys: &mut KeyGroup, words: &[Bytes]) -> CommandResult {
    let scan = ScanWords::read(&words[2..])?;
    keys.reply_from_value(&words[1], |all: &SetMembers| {
        scan.single_page_reply(all.iter().map(|one| (one, None)))
    })
}
