//! The set commands. A set is stored as a [`SlotTable`] whose values are empty.

use bytes::Bytes;

use super::collections::algebra::SetOperator::{Difference, Intersection, Union};
use super::collections::algebra::{SetCombination, SetOperator};
use super::collections::picks::RandomPicks;
use super::collections::table::SlotTable;
use super::collections::{CollectionPage, ReplySize};
use super::{KeyspaceCommand, read_command, write_command};
use crate::data::ValueType::Set;
use crate::data::{EventClass, Fallible, Keyspace};
use crate::resp::{Resp, whole_number, words};

/// The length up to which a set of integers is listed in ascending order. Redis does the same, as a side effect of its
/// encoding, and many programs' tests depend on it.
const SORTED_INTEGERS_MAX: usize = 512;

#[rustfmt::skip]
pub(super) const COMMANDS: &[KeyspaceCommand] = &[
    write_command("sadd", -3, "Adds members to a set.", |keyspace, words| Ok(add_members(keyspace, &words[1], &words[2..])?.into())),
    write_command("srem", -3, "Removes members.", remove_members),
    read_command("scard", 2, "Counts the members.", |keyspace, words| {
        Ok(Resp::Integer(open_set(keyspace, &words[1])?.map_or(0, |set| set.len() as i64)))
    }),
    read_command("sismember", 3, "Checks whether a value is a member.", |keyspace, words| {
        let set = open_set(keyspace, &words[1])?;
        contains(keyspace, set.as_ref(), &words[2])
    }),
    read_command("smismember", -3, "Checks whether each of several values is a member.", |keyspace, words| {
        let set = open_set(keyspace, &words[1])?;
        words[2..].iter().map(|member| contains(keyspace, set.as_ref(), member)).collect::<Fallible<_>>().map(Resp::Array)
    }),
    read_command("smembers", 2, "Returns all members.", |keyspace, words| combine_sets(keyspace, Intersection, &words[1..])),
    write_command("smove", 4, "Moves a member to another set.", move_member).with_keys(1, 2, 1),
    write_command("spop", -2, "Removes and returns random members.", pop),
    read_command("srandmember", -2, "Returns random members.", random_members),
    read_command("sscan", -3, "Returns a page of members.", |keyspace, words| CollectionPage::run_scan_command(keyspace, words, open_set, SlotTable::scan_page)),
    read_command("sunion", -2, "Returns the union of sets.", |keyspace, words| combine_sets(keyspace, Union, &words[1..])).with_keys(1, -1, 1),
    read_command("sinter", -2, "Returns the intersection of sets.", |keyspace, words| combine_sets(keyspace, Intersection, &words[1..])).with_keys(1, -1, 1),
    read_command("sdiff", -2, "Returns the members that are only in the first set.", |keyspace, words| combine_sets(keyspace, Difference, &words[1..])).with_keys(1, -1, 1),
    write_command("sunionstore", -3, "Stores the union of sets.", |keyspace, words| combine_and_store(keyspace, Union, words)).with_keys(1, -1, 1),
    write_command("sinterstore", -3, "Stores the intersection of sets.", |keyspace, words| combine_and_store(keyspace, Intersection, words)).with_keys(1, -1, 1),
    write_command("sdiffstore", -3, "Stores the members that are only in the first set.", |keyspace, words| combine_and_store(keyspace, Difference, words)).with_keys(1, -1, 1),
    read_command("sintercard", -3, "Counts the intersection of sets.", count_intersection).with_counted_keys(1, false),
];

fn open_set(keyspace: &mut Keyspace<'_>, key: &Bytes) -> Fallible<Option<SlotTable>> {
    SlotTable::open(keyspace, key, Set)
}

fn contains(keyspace: &mut Keyspace<'_>, set: Option<&SlotTable>, member: &[u8]) -> Fallible<Resp> {
    set.map_or(Ok(false), |set| set.contains(keyspace, member))
        .map(Resp::from)
}

fn add_members(keyspace: &mut Keyspace<'_>, key: &Bytes, members: &[Bytes]) -> Fallible<usize> {
    let (mut set, mut added) = (SlotTable::open_or_create(keyspace, key, Set)?, 0);
    for member in members {
        added += usize::from(set.insert(keyspace, member, &Bytes::new())?);
    }
    if added > 0 {
        set.save(keyspace, key)?;
        keyspace.notify_key_event(EventClass::Set, "sadd", key)?;
    }
    Ok(added)
}

fn remove_members(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let removed = SlotTable::run_remove_command(keyspace, words, Set)?;
    if removed > 0 {
        keyspace.notify_key_event(EventClass::Set, "srem", &words[1])?;
    }
    Ok(removed.into())
}

fn move_member(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let Some(mut source) = open_set(keyspace, &words[1])? else {
        return Ok(false.into());
    };
    open_set(keyspace, &words[2])?;
    if words[1] == words[2] {
        return contains(keyspace, Some(&source), &words[3]);
    }
    let is_moved = source.remove(keyspace, &words[3])?;
    if is_moved {
        source.save(keyspace, &words[1])?;
        keyspace.notify_key_event(EventClass::Set, "srem", &words[1])?;
        add_members(keyspace, &words[2], &words[3..])?;
    }
    Ok(is_moved.into())
}

fn pop(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let count = words::optional(words, 2)?
        .map(|count| words::count(count))
        .transpose()?;
    let (mut popped, mut size) = (Vec::new(), ReplySize::default());
    match (open_set(keyspace, &words[1])?, count) {
        (None, _) | (_, Some(0)) => {}
        (Some(set), Some(count)) if count as u64 >= set.len() => {
            let all = combine_sets(keyspace, Intersection, &words[1..2])?;
            keyspace.remove(&words[1])?;
            keyspace.notify_key_event(EventClass::Set, "spop", &words[1])?;
            return Ok(all);
        }
        (Some(mut set), _) => {
            for _ in 0..count.unwrap_or(1) {
                let slot = keyspace.rng().below(set.len());
                let key = set.key_at(keyspace, slot)?;
                let member = set.read_name(keyspace, &key)?;
                set.remove(keyspace, &member)?;
                popped.push(size.track_bulk(member)?);
            }
            set.save(keyspace, &words[1])?;
            keyspace.notify_key_event(EventClass::Set, "spop", &words[1])?;
        }
    }
    Ok(if count.is_some() {
        Resp::Set(popped)
    } else {
        popped.pop().into()
    })
}

fn random_members(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let picks = RandomPicks::parse(words, None)?;
    let Some(set) = open_set(keyspace, &words[1])? else {
        return Ok(picks.missing_key_reply());
    };
    picks.pick_and_reply(keyspace, set.len(), |keyspace, slot, size| {
        let key = set.key_at(keyspace, slot)?;
        Ok((size.track_bulk(set.read_name(keyspace, &key)?)?, None))
    })
}

fn combine_sets(
    keyspace: &mut Keyspace<'_>,
    operator: SetOperator,
    keys: &[Bytes],
) -> Fallible<Resp> {
    let mut members =
        SetCombination::open(keyspace, operator, keys, Set)?.into_members(keyspace)?;
    if members.len() <= SORTED_INTEGERS_MAX
        && members
            .iter()
            .all(|(member, _)| whole_number(member).is_some())
    {
        members.sort_by_cached_key(|(member, _)| whole_number(member));
    }
    Ok(Resp::Set(
        members
            .into_iter()
            .map(|(member, _)| Resp::Bulk(member))
            .collect(),
    ))
}

fn combine_and_store(
    keyspace: &mut Keyspace<'_>,
    operator: SetOperator,
    words: &[Bytes],
) -> Fallible<Resp> {
    let combination = SetCombination::open(keyspace, operator, &words[2..], Set)?;
    let mut result = SlotTable::create(keyspace, Set);
    combination.for_each_member(keyspace, &mut |keyspace, (member, _)| {
        result.insert_new(keyspace, &member).map(|()| true)
    })?;
    if result.len() == 0 {
        return keyspace
            .remove_and_notify(&words[1])
            .map(|_| Resp::Integer(0));
    }
    result.save(keyspace, &words[1])?;
    let event = match operator {
        Union => "sunionstore",
        Intersection => "sinterstore",
        Difference => "sdiffstore",
    };
    keyspace.notify_key_event(EventClass::Set, event, &words[1])?;
    Ok(Resp::Integer(result.len() as i64))
}

fn count_intersection(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let keys = words::at_least(&words[1], 1, "numkeys should be greater than 0")?;
    let Some((keys, options)) = words[2..].split_at_checked(keys as usize) else {
        return Err(Resp::err(
            "Number of keys can't be greater than number of args",
        ));
    };
    let mut limit = 0;
    for option in options.chunks(2) {
        limit = match option {
            [name, limit] if name.eq_ignore_ascii_case(b"limit") => {
                words::at_least(limit, 0, "LIMIT can't be negative")?
            }
            _ => return Err(words::syntax_error()),
        };
    }
    SetCombination::open(keyspace, Intersection, keys, Set)?.count_reply(keyspace, limit)
}
