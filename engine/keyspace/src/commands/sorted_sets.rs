//! The sorted set commands. A sorted set is stored as a [`StoredSortedSet`].

use core::ops::Range;

use bytes::Bytes;

use super::collections::algebra::SetOperator::{Difference, Intersection, Union};
use super::collections::algebra::{ScoreAggregate, SetCombination, SetOperator};
use super::collections::picks::RandomPicks;
use super::collections::pops::MultiPop;
use super::collections::sorted::{ScoredMember, StoredSortedSet};
use super::collections::{CollectionPage, ReplySize};
use super::{KeyspaceCommand, read_command, write_command};
use crate::data::ScanOrder::{Ascending, Descending};
use crate::data::ValueType::SortedSet;
use crate::data::{EventClass, Fallible, Keyspace, ScanOrder};
use crate::resp::scores::RangeBy::{Name, Rank, Score};
use crate::resp::scores::{MemberRange, RangeBy, RangeQuery, ScoreOptions};
use crate::resp::{Resp, words};

const ENDS: [&str; 2] = ["min", "max"];

#[rustfmt::skip]
pub(super) const COMMANDS: &[KeyspaceCommand] = &[
    write_command("zadd", -4, "Adds members to a sorted set, or updates their scores.", |keyspace, words| add_members(keyspace, words, ScoreOptions::default())),
    write_command("zincrby", 4, "Adds to a member's score.", |keyspace, words| add_members(keyspace, words, ScoreOptions::incrementing())),
    write_command("zrem", -3, "Removes members.", remove_members),
    read_command("zcard", 2, "Counts the members.", |keyspace, words| {
        Ok(Resp::Integer(StoredSortedSet::open(keyspace, &words[1])?.map_or(0, |set| set.len() as i64)))
    }),
    read_command("zscore", 3, "Returns a member's score.", |keyspace, words| Ok(get_scores(keyspace, words)?.pop().into())),
    read_command("zmscore", -3, "Returns the scores of several members.", |keyspace, words| get_scores(keyspace, words).map(Resp::Array)),
    read_command("zrank", 3, "Returns a member's rank, lowest score first.", |keyspace, words| rank(keyspace, words, Ascending)),
    read_command("zrevrank", 3, "Returns a member's rank, highest score first.", |keyspace, words| rank(keyspace, words, Descending)),
    read_command("zrandmember", -2, "Returns random members.", random_members),
    read_command("zscan", -3, "Returns a page of members and their scores.", |keyspace, words| {
        CollectionPage::run_scan_command(keyspace, words, StoredSortedSet::open, StoredSortedSet::scan_page)
    }),

    read_command("zrange", -4, "Returns the members in a range of ranks, scores or names.", |keyspace, words| range_command(keyspace, words, None)),
    read_command("zrevrange", -4, "Returns the members in a range of ranks, in reverse.", |keyspace, words| range_command(keyspace, words, Some((Rank, true)))),
    read_command("zrangebyscore", -4, "Returns the members in a range of scores.", |keyspace, words| range_command(keyspace, words, Some((Score, false)))),
    read_command("zrevrangebyscore", -4, "Returns the members in a range of scores, in reverse.", |keyspace, words| range_command(keyspace, words, Some((Score, true)))),
    read_command("zrangebylex", -4, "Returns the members in a range of names.", |keyspace, words| range_command(keyspace, words, Some((Name, false)))),
    read_command("zrevrangebylex", -4, "Returns the members in a range of names, in reverse.", |keyspace, words| range_command(keyspace, words, Some((Name, true)))),
    write_command("zrangestore", -5, "Stores the members in a range of ranks, scores or names.", store_range).with_keys(1, 2, 1),
    read_command("zcount", 4, "Counts the members in a range of scores.", |keyspace, words| count_range(keyspace, words, Score)),
    read_command("zlexcount", 4, "Counts the members in a range of names.", |keyspace, words| count_range(keyspace, words, Name)),
    write_command("zremrangebyrank", 4, "Removes the members in a range of ranks.", |keyspace, words| remove_range(keyspace, words, Rank)),
    write_command("zremrangebyscore", 4, "Removes the members in a range of scores.", |keyspace, words| remove_range(keyspace, words, Score)),
    write_command("zremrangebylex", 4, "Removes the members in a range of names.", |keyspace, words| remove_range(keyspace, words, Name)),

    write_command("zpopmin", -2, "Removes and returns the members with the lowest scores.", |keyspace, words| pop_command(keyspace, words, Ascending)),
    write_command("zpopmax", -2, "Removes and returns the members with the highest scores.", |keyspace, words| pop_command(keyspace, words, Descending)),
    write_command("zmpop", -4, "Pops members from the first sorted set that exists.", |keyspace, words| {
        MultiPop::parse(words, false, ENDS)?.pop_or_block(keyspace, pop, to_nested_pairs)
    }).with_counted_keys(1, false),
    write_command("bzpopmin", -3, "Pops the member with the lowest score, or waits for one.", |keyspace, words| {
        MultiPop::from_single_pop(words, Ascending).pop_or_block(keyspace, pop, Vec::into_flattened)
    }).with_keys(1, -2, 1).blocking_on(SortedSet),
    write_command("bzpopmax", -3, "Pops the member with the highest score, or waits for one.", |keyspace, words| {
        MultiPop::from_single_pop(words, Descending).pop_or_block(keyspace, pop, Vec::into_flattened)
    }).with_keys(1, -2, 1).blocking_on(SortedSet),
    write_command("bzmpop", -5, "Pops members from the first sorted set that exists, or waits for one.", |keyspace, words| {
        MultiPop::parse(words, true, ENDS)?.pop_or_block(keyspace, pop, to_nested_pairs)
    }).with_counted_keys(2, false).blocking_on(SortedSet),

    read_command("zunion", -3, "Returns the union of sorted sets.", |keyspace, words| {
        combine_sorted_sets(keyspace, words, Union, CombineOutput::Reply)
    }).with_counted_keys(1, false),
    read_command("zinter", -3, "Returns the intersection of sorted sets.", |keyspace, words| {
        combine_sorted_sets(keyspace, words, Intersection, CombineOutput::Reply)
    }).with_counted_keys(1, false),
    read_command("zdiff", -3, "Returns the members that are only in the first sorted set.", |keyspace, words| {
        combine_sorted_sets(keyspace, words, Difference, CombineOutput::Reply)
    }).with_counted_keys(1, false),
    write_command("zunionstore", -4, "Stores the union of sorted sets.", |keyspace, words| {
        combine_sorted_sets(keyspace, words, Union, CombineOutput::Key)
    }).with_counted_keys(2, true),
    write_command("zinterstore", -4, "Stores the intersection of sorted sets.", |keyspace, words| {
        combine_sorted_sets(keyspace, words, Intersection, CombineOutput::Key)
    }).with_counted_keys(2, true),
    write_command("zdiffstore", -4, "Stores the members that are only in the first sorted set.", |keyspace, words| {
        combine_sorted_sets(keyspace, words, Difference, CombineOutput::Key)
    }).with_counted_keys(2, true),
    read_command("zintercard", -3, "Counts the intersection of sorted sets.", |keyspace, words| {
        combine_sorted_sets(keyspace, words, Intersection, CombineOutput::Count)
    }).with_counted_keys(1, false),
];

fn add_members(
    keyspace: &mut Keyspace<'_>,
    words: &[Bytes],
    mut options: ScoreOptions,
) -> Fallible<Resp> {
    let given = options.read(&words[2..])?;
    let mut set = StoredSortedSet::open(keyspace, &words[1])?
        .unwrap_or_else(|| StoredSortedSet::create(keyspace));
    let (mut added, mut changed, mut last) = (0, 0, None);
    for (score, member) in given {
        let old = set.score(keyspace, member)?;
        last = options.updated_score(old, score)?;
        if let Some(new) = last.filter(|new| old != Some(*new)) {
            set.set_score(keyspace, member, old, new)?;
            added += usize::from(old.is_none());
            changed += 1;
        }
    }
    if changed > 0 {
        set.save(keyspace, &words[1])?;
        let event = if options.incr { "zincr" } else { "zadd" };
        keyspace.notify_key_event(EventClass::SortedSet, event, &words[1])?;
    }
    Ok(match options {
        ScoreOptions { incr: true, .. } => last.map(Resp::Double).into(),
        ScoreOptions { ch: true, .. } => Resp::Integer(changed),
        _ => added.into(),
    })
}

fn remove_members(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let mut removed = 0;
    if let Some(mut set) = StoredSortedSet::open(keyspace, &words[1])? {
        for member in &words[2..] {
            if let Some(rank) = set.rank(keyspace, member)? {
                set.remove_at_rank(keyspace, rank)?;
                removed += 1;
            }
        }
        if removed > 0 {
            set.save(keyspace, &words[1])?;
            keyspace.notify_key_event(EventClass::SortedSet, "zrem", &words[1])?;
        }
    }
    Ok(Resp::Integer(removed))
}

fn get_scores(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Vec<Resp>> {
    let set = StoredSortedSet::open(keyspace, &words[1])?;
    let score = |member: &Bytes| {
        Ok(set
            .as_ref()
            .map_or(Ok(None), |set| set.score(keyspace, member))?
            .map(Resp::Double)
            .into())
    };
    words[2..].iter().map(score).collect()
}

fn rank(keyspace: &mut Keyspace<'_>, words: &[Bytes], order: ScanOrder) -> Fallible<Resp> {
    if let Some(mut set) = StoredSortedSet::open(keyspace, &words[1])?
        && let Some(rank) = set.rank(keyspace, &words[2])?
    {
        return Ok(Resp::Integer(if order == Ascending {
            rank
        } else {
            set.len() - 1 - rank
        } as i64));
    }
    Ok(Resp::Nil)
}

fn random_members(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let picks = RandomPicks::parse(words, Some("withscores"))?;
    let Some(mut set) = StoredSortedSet::open(keyspace, &words[1])? else {
        return Ok(picks.missing_key_reply());
    };
    picks.pick_and_reply(keyspace, set.len(), |keyspace, rank, size| {
        let (member, score) = set.member_at_rank(keyspace, rank)?;
        Ok((
            size.track_bulk(member)?,
            picks.with_values.then_some(Resp::Double(score)),
        ))
    })
}

/// Returns the part of `ranks` that remains after skipping some from one end and then taking at most `most`.
fn limit_ranks(ranks: Range<u64>, order: ScanOrder, skipped: u64, most: u64) -> Range<u64> {
    let len = ranks.end - ranks.start;
    let skipped = skipped.min(len);
    let taken = most.min(len - skipped);
    let start = if order == Ascending {
        ranks.start + skipped
    } else {
        ranks.end - skipped - taken
    };
    start..start + taken
}

fn read_members(
    keyspace: &mut Keyspace<'_>,
    set: &mut StoredSortedSet,
    ranks: Range<u64>,
    order: ScanOrder,
) -> Fallible<Vec<ScoredMember>> {
    let (mut members, mut size) = (Vec::new(), ReplySize::default());
    for rank in ranks {
        let (member, score) = set.member_at_rank(keyspace, rank)?;
        members.push((size.track_string(member)?, score));
    }
    if order == Descending {
        members.reverse();
    }
    Ok(members)
}

fn to_reply_pair((member, score): ScoredMember) -> [Resp; 2] {
    [Resp::Bulk(member), Resp::Double(score)]
}

fn members_reply(members: Vec<ScoredMember>, with_scores: bool) -> Resp {
    match with_scores {
        true => Resp::Pairs(members.into_iter().map(to_reply_pair).collect()),
        false => Resp::array(members.into_iter().map(|(member, _)| Resp::Bulk(member))),
    }
}

/// Returns the ranks that a query selects, and the order of its reply.
fn resolve_range_query(
    keyspace: &mut Keyspace<'_>,
    set: &mut StoredSortedSet,
    query: &RangeQuery<'_>,
) -> Fallible<(Range<u64>, ScanOrder)> {
    let order = if query.is_reversed {
        Descending
    } else {
        Ascending
    };
    Ok((
        limit_ranks(
            set.ranks_in_range(keyspace, &query.range)?,
            order,
            query.skipped as u64,
            query.most as u64,
        ),
        order,
    ))
}

fn range_command(
    keyspace: &mut Keyspace<'_>,
    words: &[Bytes],
    named: Option<(RangeBy, bool)>,
) -> Fallible<Resp> {
    let query = RangeQuery::read(&words[2..], named, false)?;
    let Some(mut set) = StoredSortedSet::open(keyspace, &words[1])? else {
        return Ok(Resp::Array(Vec::new()));
    };
    let (ranks, order) = resolve_range_query(keyspace, &mut set, &query)?;
    Ok(members_reply(
        read_members(keyspace, &mut set, ranks, order)?,
        query.with_scores,
    ))
}

/// Replaces a key with a sorted set, and replies with its length.
fn store_and_notify(
    keyspace: &mut Keyspace<'_>,
    key: &Bytes,
    set: StoredSortedSet,
    event: &'static str,
) -> Fallible<Resp> {
    let len = set.len();
    if len == 0 {
        keyspace.remove_and_notify(key)?;
    } else {
        set.save(keyspace, key)?;
        keyspace.notify_key_event(EventClass::SortedSet, event, key)?;
    }
    Ok(Resp::Integer(len as i64))
}

fn store_range(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let query = RangeQuery::read(&words[3..], None, true)?;
    let mut source = StoredSortedSet::open(keyspace, &words[2])?
        .unwrap_or_else(|| StoredSortedSet::create(keyspace));
    let (ranks, _) = resolve_range_query(keyspace, &mut source, &query)?;
    let copy = source.copy_ranks(keyspace, ranks)?;
    store_and_notify(keyspace, &words[1], copy, "zrangestore")
}

/// Opens the sorted set `words[1]`, and finds the ranks between the bounds `words[2]` and `words[3]`.
fn open_and_resolve_range(
    keyspace: &mut Keyspace<'_>,
    words: &[Bytes],
    by: RangeBy,
) -> Fallible<Option<(Range<u64>, StoredSortedSet)>> {
    let range = MemberRange::read(by, &words[2], &words[3])?;
    StoredSortedSet::open(keyspace, &words[1])?
        .map(|mut set| Ok((set.ranks_in_range(keyspace, &range)?, set)))
        .transpose()
}

fn count_range(keyspace: &mut Keyspace<'_>, words: &[Bytes], by: RangeBy) -> Fallible<Resp> {
    Ok(Resp::Integer(
        open_and_resolve_range(keyspace, words, by)?.map_or(0, |(ranks, _)| ranks.end - ranks.start)
            as i64,
    ))
}

fn remove_range(keyspace: &mut Keyspace<'_>, words: &[Bytes], by: RangeBy) -> Fallible<Resp> {
    let Some((ranks, mut set)) =
        open_and_resolve_range(keyspace, words, by)?.filter(|(ranks, _)| !ranks.is_empty())
    else {
        return Ok(Resp::Integer(0));
    };
    set.remove_ranks(keyspace, ranks.clone())?;
    set.save(keyspace, &words[1])?;
    let event = match by {
        Rank => "zremrangebyrank",
        Score => "zremrangebyscore",
        Name => "zremrangebylex",
    };
    keyspace.notify_key_event(EventClass::SortedSet, event, &words[1])?;
    Ok(Resp::Integer((ranks.end - ranks.start) as i64))
}

fn pop(
    keyspace: &mut Keyspace<'_>,
    key: &Bytes,
    order: ScanOrder,
    count: u64,
) -> Fallible<Option<Vec<[Resp; 2]>>> {
    let Some(mut set) = StoredSortedSet::open(keyspace, key)? else {
        return Ok(None);
    };
    let ranks = limit_ranks(0..set.len(), order, 0, count);
    let popped = read_members(keyspace, &mut set, ranks.clone(), order)?;
    if count > 0 {
        set.remove_ranks(keyspace, ranks)?;
        set.save(keyspace, key)?;
        let event = match order {
            Ascending => "zpopmin",
            Descending => "zpopmax",
        };
        keyspace.notify_key_event(EventClass::SortedSet, event, key)?;
    }
    Ok(Some(popped.into_iter().map(to_reply_pair).collect()))
}

/// Formats the members that `ZMPOP` returns, which are pairs even in RESP2.
fn to_nested_pairs(popped: Vec<[Resp; 2]>) -> Vec<Resp> {
    vec![Resp::array(popped.into_iter().map(Resp::array))]
}

fn pop_command(keyspace: &mut Keyspace<'_>, words: &[Bytes], order: ScanOrder) -> Fallible<Resp> {
    let count = words::optional(words, 2)?
        .map(|count| words::count(count))
        .transpose()?;
    let popped = pop(keyspace, &words[1], order, count.unwrap_or(1) as u64)?.unwrap_or_default();
    Ok(if count.is_some() {
        Resp::Pairs(popped)
    } else {
        Resp::Array(popped.into_flattened())
    })
}

/// What a command does with a union, an intersection or a difference.
#[derive(Clone, Copy, PartialEq)]
enum CombineOutput {
    Reply,
    Key,
    Count,
}

fn combine_sorted_sets(
    keyspace: &mut Keyspace<'_>,
    words: &[Bytes],
    operator: SetOperator,
    into: CombineOutput,
) -> Fallible<Resp> {
    let count_at = 1 + usize::from(into == CombineOutput::Key);
    let count = words::integer(&words[count_at])?;
    if count < 1 {
        return Err(Resp::err(format_args!(
            "at least 1 input key is needed for '{}' command",
            words::lowercase_argument(&words[0])
        )));
    }
    let (keys, mut options) = words[count_at + 1..]
        .split_at_checked(count as usize)
        .ok_or_else(words::syntax_error)?;
    let mut combination = SetCombination::open(keyspace, operator, keys, SortedSet)?;
    let combines_scores = operator != Difference && into != CombineOutput::Count;
    let (mut with_scores, mut limit) = (false, 0);
    while let [option, rest @ ..] = options {
        options = match (&words::keyword(option)[..], rest) {
            (b"weights", _) if combines_scores && rest.len() >= keys.len() => {
                for (weight, word) in combination.weights_mut().zip(rest) {
                    *weight =
                        words::float(word).map_err(|_| Resp::err("weight value is not a float"))?;
                }
                &rest[keys.len()..]
            }
            (b"aggregate", [name, rest @ ..]) if combines_scores => {
                combination.aggregate = match &words::keyword(name)[..] {
                    b"sum" => ScoreAggregate::Sum,
                    b"min" => ScoreAggregate::Min,
                    b"max" => ScoreAggregate::Max,
                    _ => return Err(words::syntax_error()),
                };
                rest
            }
            (b"withscores", _) if into == CombineOutput::Reply => {
                with_scores = true;
                rest
            }
            (b"limit", [value, rest @ ..]) if into == CombineOutput::Count => {
                limit = words::at_least(value, 0, "LIMIT can't be negative")?;
                rest
            }
            _ => return Err(words::syntax_error()),
        };
    }
    match into {
        CombineOutput::Count => combination.count_reply(keyspace, limit),
        CombineOutput::Key => {
            let result = combination.into_sorted_set(keyspace)?;
            let event = match operator {
                Union => "zunionstore",
                Intersection => "zinterstore",
                Difference => "zdiffstore",
            };
            store_and_notify(keyspace, &words[1], result, event)
        }
        CombineOutput::Reply => {
            let mut members = combination.into_members(keyspace)?;
            // Adding 0.0 turns -0.0 into 0.0, so that the two are ordered as equal.
            members.sort_unstable_by(|one, other| {
                (one.1 + 0.0)
                    .total_cmp(&(other.1 + 0.0))
                    .then_with(|| one.0.cmp(&other.0))
            });
            Ok(members_reply(members, with_scores))
        }
    }
}
