//! What `SRANDMEMBER`, `HRANDFIELD` and `ZRANDMEMBER` share: their arguments, and the choice of random positions.

use std::collections::BTreeMap;

use bytes::Bytes;

use super::ReplySize;
use crate::data::{Fallible, Keyspace};
use crate::limits::DRAWS_MAX;
use crate::resp::{Resp, words};

/// The arguments of a command that picks at random.
#[derive(Clone, Copy, Debug)]
pub(in crate::commands) struct RandomPicks {
    /// The number of picks. If it is negative, an element can be picked more than once.
    count: Option<i64>,
    /// Whether the reply includes each element's value or score.
    pub(in crate::commands) with_values: bool,
}

impl RandomPicks {
    /// Parses `key [count [option]]`. `option` is the name of the option that asks for values, if the command has one.
    pub(in crate::commands) fn parse(words: &[Bytes], option: Option<&str>) -> Fallible<Self> {
        if option.is_none() {
            words::optional(words, 2)?;
        }
        let count = words
            .get(2)
            .map(|count| words::integer(count))
            .transpose()?;
        if count == Some(i64::MIN) {
            return Err(Resp::err(format_args!(
                "value is out of range, value must between {} and {}",
                -i64::MAX,
                i64::MAX
            )));
        }
        let with_values = match (words::optional(words, 3)?, option) {
            (None, _) => false,
            (Some(word), Some(option)) if word.eq_ignore_ascii_case(option.as_bytes()) => true,
            _ => return Err(words::syntax_error()),
        };
        if with_values && count.is_some_and(|count| count.abs() > i64::MAX / 2) {
            return Err(Resp::err("value is out of range"));
        }
        Ok(Self { count, with_values })
    }

    /// Returns the reply for a key that doesn't exist.
    pub(in crate::commands) fn missing_key_reply(self) -> Resp {
        self.count.map_or(Resp::Nil, |_| Resp::Array(Vec::new()))
    }

    /// Picks from `len` positions. `read` returns the name at a position, and its value if the reply needs one.
    pub(in crate::commands) fn pick_and_reply(
        self,
        keyspace: &mut Keyspace<'_>,
        len: u64,
        mut read: impl FnMut(&mut Keyspace<'_>, u64, &mut ReplySize) -> Fallible<(Resp, Option<Resp>)>,
    ) -> Fallible<Resp> {
        let mut size = ReplySize::default();
        let Some(count) = self.count else {
            let position = keyspace.rng().below(len);
            return Ok(read(keyspace, position, &mut size)?.0);
        };
        let (repeats, count) = (count < 0, count.unsigned_abs());
        if repeats && count > DRAWS_MAX {
            return Err(Resp::err(format_args!(
                "value is out of range: a negative count can be at most {DRAWS_MAX} picks"
            )));
        }
        // This is a Fisher-Yates shuffle that remembers only the positions that it has swapped.
        let mut swapped = BTreeMap::new();
        let (mut names, mut pairs) = (Vec::new(), Vec::new());
        for pick in 0..if repeats { count } else { count.min(len) } {
            let position = if repeats {
                keyspace.rng().below(len)
            } else if count >= len {
                pick
            } else {
                let other = pick + keyspace.rng().below(len - pick);
                let own = swapped.get(&pick).copied().unwrap_or(pick);
                swapped.insert(other, own).unwrap_or(other)
            };
            match read(keyspace, position, &mut size)? {
                (name, Some(value)) => pairs.push([name, value]),
                (name, None) => names.push(name),
            }
        }
        Ok(if self.with_values {
            Resp::Pairs(pairs)
        } else {
            Resp::Array(names)
        })
    }
}
