//! The Redis sorted set commands that work on individual members.

use core::cmp::Ordering;

use bytes::Bytes;
use kvorum_keyspace::resp::scores::ScoreOptions;

use super::pattern::ScanWords;
use super::{RedisCommand, Replied, reads, writes};
use crate::keys::{KeyGroup, MemberScores};
use crate::resp::Resp;

#[rustfmt::skip]
pub(super) const COMMANDS: &[RedisCommand] = &[
    writes("zadd", -4, "Adds members or updates their scores; NX, XX, GT, LT, CH, INCR", |keys, words| {
        add(keys, words, ScoreOptions::default())
    }),
    writes("zincrby", 4, "Adds to a member's score", |keys, words| {
        add(keys, words, ScoreOptions::incrementing())
    }),
    writes("zrem", -3, "Removes members", |keys, words| remove(keys, &words[1], &words[2..])),
    reads("zscore", 3, "Returns a member's score", |keys, words| keys.view(&words[1], |all| score(all, &words[2]))),
    reads("zmscore", -3, "ZSCORE for several members", scores),
    reads("zcard", 2, "Counts the members", |keys, words| keys.view(&words[1], MemberScores::len)),
    reads("zrank", 3, "Returns a member's rank, lowest score first", |keys, words| rank(keys, words, Ordering::Less)),
    reads("zrevrank", 3, "Returns a member's rank, highest score first", |keys, words| rank(keys, words, Ordering::Greater)),
    reads("zscan", -3, "Returns the matching members in a single page", scan),
];

fn add(keys: &mut KeyGroup, words: &[Bytes], mut options: ScoreOptions) -> Replied {
    let given = options.read(&words[2..])?;
    keys.edit(&words[1], |all: &mut MemberScores| {
        let (mut counted, mut last) = (0, None);
        for (score, member) in given {
            last = options.next(all.get(member).copied(), score)?;
            if let Some(new) = last {
                let old = all.insert(member.clone(), new);
                counted += usize::from(old.is_none_or(|old| options.ch && old != new));
            }
        }
        Ok(if options.incr {
            last.map(Resp::Double).into()
        } else {
            counted.into()
        })
    })?
}

pub(super) fn remove<'a>(
    keys: &mut KeyGroup,
    key: &Bytes,
    members: impl IntoIterator<Item = &'a Bytes>,
) -> Replied {
    keys.edit(key, |all: &mut MemberScores| {
        members
            .into_iter()
            .filter_map(|one| all.remove(one))
            .count()
            .into()
    })
}

fn score(all: &MemberScores, member: &Bytes) -> Option<Resp> {
    all.get(member).copied().map(Resp::Double)
}

fn scores(keys: &mut KeyGroup, words: &[Bytes]) -> Replied {
    keys.view(&words[1], |all| {
        Resp::array(words[2..].iter().map(|one| score(all, one)))
    })
}

fn rank(keys: &KeyGroup, words: &[Bytes], side: Ordering) -> Replied {
    keys.view(&words[1], |all: &MemberScores| {
        let own = (all.get(&words[2])?, &words[2]);
        Some(
            all.iter()
                .filter(|&(member, score)| (score, member).partial_cmp(&own) == Some(side))
                .count(),
        )
    })
}

fn scan(keys: &mut KeyGroup, words: &[Bytes]) -> Replied {
    let scan = ScanWords::read(&words[2..])?;
    keys.view(&words[1], |all: &MemberScores| {
        scan.only_page(
            all.iter()
                .map(|(one, score)| (one, Some(Resp::text(score)))),
        )
    })
}
