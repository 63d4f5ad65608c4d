//! The Redis sorted set commands that work on a range of ranks, scores or member names.

use core::ops::{Bound, RangeBounds as _};

use bytes::Bytes;

use self::RangeBy::{Name, Rank, Score};
use self::ScoreOrder::{Falling, Rising};
use super::sorted::remove;
use super::words::{count, float, integer, option, optional, places, syntax};
use super::{RedisCommand, Replied, reads, writes};
use crate::keys::{KeyGroup, MemberScores};
use crate::resp::Resp;

#[rustfmt::skip]
pub(super) const COMMANDS: &[RedisCommand] = &[
    reads("zrange", -4, "Returns members by rank; BYSCORE, BYLEX, REV, LIMIT, WITHSCORES", |keys, words| show(keys, words, None)),
    reads("zrevrange", -4, "ZRANGE REV", |keys, words| show(keys, words, Some((Rank, Falling)))),
    reads("zrangebyscore", -4, "ZRANGE BYSCORE", |keys, words| show(keys, words, Some((Score, Rising)))),
    reads("zrevrangebyscore", -4, "ZRANGE BYSCORE REV", |keys, words| show(keys, words, Some((Score, Falling)))),
    reads("zrangebylex", -4, "ZRANGE BYLEX", |keys, words| show(keys, words, Some((Name, Rising)))),
    reads("zcount", 4, "Counts the members in a score range", |keys, words| Ok(between(keys, words, Score, Rising)?.len().into())),
    writes("zremrangebyrank", 4, "Removes the members in a rank range", |keys, words| remove_between(keys, words, Rank)),
    writes("zremrangebyscore", 4, "Removes the members in a score range", |keys, words| remove_between(keys, words, Score)),
    writes("zpopmin", -2, "Removes and returns the members with the lowest scores", |keys, words| pop(keys, words, Rising)),
    writes("zpopmax", -2, "Removes and returns the members with the highest scores", |keys, words| pop(keys, words, Falling)),
];

#[derive(Clone, Copy, PartialEq)]
enum RangeBy {
    Rank,
    Score,
    Name,
}

#[derive(Clone, Copy, PartialEq)]
enum ScoreOrder {
    Rising,
    Falling,
}

/// One endpoint of a lexicographic range of members.
#[derive(PartialEq, PartialOrd)]
enum NameEdge<'a> {
    BeforeAll,
    At(&'a [u8]),
    BehindAll,
}

type RankedMembers = Vec<(Bytes, f64)>;

fn ranked(keys: &KeyGroup, key: &Bytes, order: ScoreOrder) -> Result<RankedMembers, Resp> {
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

fn score_bound(word: &[u8]) -> Result<Bound<f64>, Resp> {
    let bound = match word {
        [b'(', score @ ..] => float(score).map(Bound::Excluded),
        score => float(score).map(Bound::Included),
    };
    bound.map_err(|_| Resp::err("min or max is not a float"))
}

fn name_bound(word: &[u8]) -> Result<Bound<NameEdge<'_>>, Resp> {
    match word {
        b"-" => Ok(Bound::Excluded(NameEdge::BeforeAll)),
        b"+" => Ok(Bound::Excluded(NameEdge::BehindAll)),
        [b'(', name @ ..] => Ok(Bound::Excluded(NameEdge::At(name))),
        [b'[', name @ ..] => Ok(Bound::Included(NameEdge::At(name))),
        _ => Err(Resp::err("min or max not valid string range item")),
    }
}

/// Returns the members within the range whose bounds are `words[2]` and `words[3]`.
fn between(
    keys: &KeyGroup,
    words: &[Bytes],
    by: RangeBy,
    order: ScoreOrder,
) -> Result<RankedMembers, Resp> {
    let (low, high) = match order {
        Rising => (&words[2], &words[3]),
        Falling => (&words[3], &words[2]),
    };
    // Defer any type error, so that an invalid bound is reported first.
    let all = ranked(keys, &words[1], order).map(Vec::into_iter);
    Ok(match by {
        Rank => {
            let (first, last, all) = (integer(&words[2])?, integer(&words[3])?, all?);
            let range = places(first, last, all.len());
            all.take(range.end).skip(range.start).collect()
        }
        Score => {
            let range = (score_bound(low)?, score_bound(high)?);
            all?.filter(|(_, score)| range.contains(score)).collect()
        }
        Name => {
            let range = (name_bound(low)?, name_bound(high)?);
            all?.filter(|(member, _)| range.contains(&NameEdge::At(member)))
                .collect()
        }
    })
}

fn with_score((member, score): (Bytes, f64)) -> [Resp; 2] {
    [Resp::Bulk(member), Resp::Double(score)]
}

/// Implements `ZRANGE` and its variants. `named` is the range type and order that the command's name implies, if any.
fn show(keys: &KeyGroup, words: &[Bytes], named: Option<(RangeBy, ScoreOrder)>) -> Replied {
    let (mut by, mut order) = named.unzip();
    let (mut has_scores, mut skipped, mut most) = (false, 0, -1);
    let mut options = &words[4..];
    while let [word, rest @ ..] = options {
        options = rest;
        match (&*option(word), rest) {
            ("withscores", _) => has_scores = true,
            ("limit", [offset, count, rest @ ..]) => {
                (skipped, most, options) = (integer(offset)?, integer(count)?, rest)
            }
            ("rev", _) if order.is_none() => order = Some(Falling),
            ("byscore", _) if by.is_none() => by = Some(Score),
            ("bylex", _) if by.is_none() => by = Some(Name),
            _ => return Err(syntax()),
        }
    }
    let by = by.unwrap_or(Rank);
    match by {
        Rank if most != -1 => {
            return Err(Resp::err(
                "syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX",
            ));
        }
        Name if has_scores => {
            return Err(Resp::err(
                "syntax error, WITHSCORES not supported in combination with BYLEX",
            ));
        }
        Rank => skipped = 0,
        Score | Name => {}
    }
    let [skipped, most] = [skipped, most].map(|count| usize::try_from(count).unwrap_or(usize::MAX));
    let found = between(keys, words, by, order.unwrap_or(Rising))?
        .into_iter()
        .skip(skipped)
        .take(most);
    Ok(match has_scores {
        true => Resp::Pairs(found.map(with_score).collect()),
        false => Resp::array(found.map(|(member, _)| Resp::Bulk(member))),
    })
}

fn remove_between(keys: &mut KeyGroup, words: &[Bytes], by: RangeBy) -> Replied {
    let found = between(keys, words, by, Rising)?;
    remove(keys, &words[1], found.iter().map(|(member, _)| member))
}

fn pop(keys: &mut KeyGroup, words: &[Bytes], order: ScoreOrder) -> Replied {
    let asked = optional(words, 2)?.map(|word| count(word)).transpose()?;
    let mut found = ranked(keys, &words[1], order)?;
    found.truncate(asked.unwrap_or(1));
    remove(keys, &words[1], found.iter().map(|(member, _)| member))?;
    let pairs = found.into_iter().map(with_score);
    Ok(match asked {
        Some(_) => Resp::Pairs(pairs.collect()),
        None => Resp::array(pairs.flatten()),
    })
}
