//! The Redis sorted set commands that work on individual members.

use core::cmp::Ordering;

use bytes::Bytes;
use kvorum_keyspace::resp::scores::ScoreOptions;

use super::pattern::ScanWords;
use super::{CommandResult, RedisCommand, read_command, write_command};
use crate::keys::{KeyGroup, MemberScores};
use crate::resp::Resp;

#[rustfmt::skip]
pub(super) const COMMANDS: &[RedisCommand] = &[
    write_command("zadd", -4, "Adds members or updates their scores; NX, XX, GT, LT, CH, INCR", |keys, words| {
        add_members(keys, words, ScoreOptions::default())
    }),
    write_command("zincrby", 4, "Adds to a member's score", |keys, words| {
        add_members(keys, words, ScoreOptions::incrementing())
    }),
    write_command("zrem", -3, "Removes members", |keys, words| remove_members(keys, &words[1], &words[2..])),
    read_command("zscore", 3, "Returns a member's score", |keys, words| keys.reply_from_value(&words[1], |all| score_reply(all, &words[2]))),
    read_command("zmscore", -3, "ZSCORE for several members", get_scores),
    read_command("zcard", 2, "Counts the members", |keys, words| keys.reply_from_value(&words[1], MemberScores::len)),
    read_command("zrank", 3, "Returns a member's rank, lowest score first", |keys, words| get_rank(keys, words, Ordering::Less)),
    read_command("zrevrank", 3, "Returns a member's rank, highest score first", |keys, words| get_rank(keys, words, Ordering::Greater)),
    read_command("zscan", -3, "Returns the matching members in a single page", scan),
];

fn add_members(keys: &mut KeyGroup, words: &[Bytes], mut options: ScoreOptions) -> CommandResult {
    let given = options.read(&words[2..])?;
    keys.edit_collection(&words[1], |all: &mut MemberScores| {
        let (mut counted, mut last) = (0, None);
        for (score, member) in given {
            last = options.updated_score(all.get(member).copied(), score)?;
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

pub(super) fn remove_members<'a>(
    keys: &mut KeyGroup,
    key: &Bytes,
    members: impl IntoIterator<Item = &'a Bytes>,
) -> CommandResult {
    keys.edit_collection(key, |all: &mut MemberScores| {
        members
            .into_iter()
            .filter_map(|one| all.remove(one))
            .count()
            .into()
    })
}

fn score_reply(all: &MemberScores, member: &Bytes) -> Option<Resp> {
    all.get(member).copied().map(Resp::Double)
}

fn get_scores(keys: &mut KeyGroup, words: &[Bytes]) -> CommandResult {
    keys.reply_from_value(&words[1], |all| {
        Resp::array(words[2..].iter().map(|one| score_reply(all, one)))
    })
}

fn get_rank(keys: &KeyGroup, words: &[Bytes], side: Ordering) -> CommandResult {
    keys.reply_from_value(&words[1], |all: &MemberScores| {
        let own = (all.get(&words[2])?, &words[2]);
        Some(
            all.iter()
                .filter(|&(member, score)| (score, member).partial_cmp(&own) == Some(side))
                .count(),
        )
    })
}

fn scan(keys: &mut KeyGroup, words: &[Bytes]) -> CommandResult {
    let scan = ScanWords::read(&words[2..])?;
    keys.reply_from_value(&words[1], |all: &MemberScores| {
        scan.single_page_reply(
            all.iter()
                .map(|(one, score)| (one, Some(Resp::text(score)))),
        )
    })
}
