//! The Redis sorted set commands that work on a range of ranks, scores or member names.

use core::ops::RangeBounds as _;

use bytes::Bytes;
use kvorum_keyspace::resp::scores::RangeBy::{Name, Rank, Score};
use kvorum_keyspace::resp::scores::{MemberRange, NameEdge, RangeBy, RangeQuery};

use self::ScoreOrder::{Falling, Rising};
use super::sorted::remove_members;
use super::words::{count, optional, resolve_index_range};
use super::{CommandResult, RedisCommand, read_command, write_command};
use crate::keys::{KeyGroup, MemberScores};
use crate::resp::Resp;

#[rustfmt::skip]
pub(super) const COMMANDS: &[RedisCommand] = &[
    read_command("zrange", -4, "Returns members by rank; BYSCORE, BYLEX, REV, LIMIT, WITHSCORES", |keys, words| range_command(keys, words, None)),
    read_command("zrevrange", -4, "ZRANGE REV", |keys, words| range_command(keys, words, Some((Rank, Falling)))),
    read_command("zrangebyscore", -4, "ZRANGE BYSCORE", |keys, words| range_command(keys, words, Some((Score, Rising)))),
    read_command("zrevrangebyscore", -4, "ZRANGE BYSCORE REV", |keys, words| range_command(keys, words, Some((Score, Falling)))),
    read_command("zrangebylex", -4, "ZRANGE BYLEX", |keys, words| range_command(keys, words, Some((Name, Rising)))),
    read_command("zcount", 4, "Counts the members in a score range", |keys, words| Ok(members_between(keys, words, Score)?.len().into())),
    write_command("zremrangebyrank", 4, "Removes the members in a rank range", |keys, words| remove_between(keys, words, Rank)),
    write_command("zremrangebyscore", 4, "Removes the members in a score range", |keys, words| remove_between(keys, words, Score)),
    write_command("zpopmin", -2, "Removes and returns the members with the lowest scores", |keys, words| pop(keys, words, Rising)),
    write_command("zpopmax", -2, "Removes and returns the members with the highest scores", |keys, words| pop(keys, words, Falling)),
];

#[derive(Clone, Copy, PartialEq)]
enum ScoreOrder {
    Rising,
    Falling,
}

type RankedMembers = Vec<(Bytes, f64)>;

fn ranked_members(keys: &KeyGroup, key: &Bytes, order: ScoreOrder) -> Result<RankedMembers, Resp> {
    let all = keys.get::<MemberScores>(key)?.into_iter().flatten();
    let mut all: RankedMembers = all
        .map(|(member, score)| (member.clone(), *score))
        .collect();
    // The sort is stable, so members with equal scores stay in lexicographic order.
    all.sort_by(|one, other| one.1.total_cmp(&other.1));
    if order == Falling {
        all.reverse();
    }
    Ok(all)
}

/// Returns the members within a range, lowest score first.
fn members_in_range(
    keys: &KeyGroup,
    key: &Bytes,
    range: MemberRange<'_>,
) -> Result<RankedMembers, Resp> {
    let all = ranked_members(keys, key, Rising)?.into_iter();
    Ok(match range {
        MemberRange::Ranks(first, last) => {
            let range = resolve_index_range(first, last, all.len());
            all.take(range.end).skip(range.start).collect()
        }
        MemberRange::Scores(low, high) => all
            .filter(|(_, score)| (low, high).contains(score))
            .collect(),
        MemberRange::Names(low, high) => {
            let range = (low, high);
            all.filter(|(member, _)| range.contains(&NameEdge::At(member)))
                .collect()
        }
    })
}

/// Returns the members within the range whose bounds are `words[2]` and `words[3]`.
fn members_between(keys: &KeyGroup, words: &[Bytes], by: RangeBy) -> Result<RankedMembers, Resp> {
    members_in_range(
        keys,
        &words[1],
        MemberRange::read(by, &words[2], &words[3])?,
    )
}

fn member_and_score_reply((member, score): (Bytes, f64)) -> [Resp; 2] {
    [Resp::Bulk(member), Resp::Double(score)]
}

/// Implements `ZRANGE` and its variants. `named` is the range type and order that the command's name implies, if any.
fn range_command(
    keys: &KeyGroup,
    words: &[Bytes],
    named: Option<(RangeBy, ScoreOrder)>,
) -> CommandResult {
    let named = named.map(|(by, order)| (by, order == Falling));
    let query = RangeQuery::read(&words[2..], named, false)?;
    let mut found = members_in_range(keys, &words[1], query.range)?;
    if query.is_reversed {
        found.reverse();
    }
    let found = found.into_iter().skip(query.skipped).take(query.most);
    Ok(match query.with_scores {
        true => Resp::Pairs(found.map(member_and_score_reply).collect()),
        false => Resp::array(found.map(|(member, _)| Resp::Bulk(member))),
    })
}

fn remove_between(keys: &mut KeyGroup, words: &[Bytes], by: RangeBy) -> CommandResult {
    let found = members_between(keys, words, by)?;
    remove_members(keys, &words[1], found.iter().map(|(member, _)| member))
}

fn pop(keys: &mut KeyGroup, words: &[Bytes], order: ScoreOrder) -> CommandResult {
    let asked = optional(words, 2)?.map(|word| count(word)).transpose()?;
    let mut found = ranked_members(keys, &words[1], order)?;
    found.truncate(asked.unwrap_or(1));
    remove_members(keys, &words[1], found.iter().map(|(member, _)| member))?;
    let pairs = found.into_iter().map(member_and_score_reply);
    Ok(match asked {
        Some(_) => Resp::Pairs(pairs.collect()),
        None => Resp::array(pairs.flatten()),
    })
}
