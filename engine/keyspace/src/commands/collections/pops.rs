//! What the pops of lists and sorted sets share: the choice among several keys, and blocking.

use bytes::Bytes;

use crate::data::{Fallible, Keyspace, ScanOrder};
use crate::resp::{Resp, words};

/// The timeout above which a command waits forever, in milliseconds. It is about 35 years.
pub(in crate::commands) const TIMEOUT_MS_MAX: f64 = (1_u64 << 40) as f64;

/// Parses a timeout in seconds. Returns it in milliseconds, or `None` to wait forever.
pub(in crate::commands) fn parse_timeout_to_ms(word: &[u8]) -> Fallible<Option<u64>> {
    let seconds =
        words::float(word).map_err(|_| Resp::err("timeout is not a float or out of range"))?;
    let ms = (seconds * 1000.0).ceil();
    // Redis reports a timeout that overflows as negative.
    if ms < 0.0 || ms >= i64::MAX as f64 {
        return Err(Resp::err("timeout is negative"));
    }
    Ok((ms > 0.0 && ms <= TIMEOUT_MS_MAX).then_some(ms as u64))
}

/// Parses the name of an end of a collection. Returns the order in which elements are popped from that end.
pub(in crate::commands) fn parse_collection_end(
    word: &[u8],
    [first, last]: [&str; 2],
) -> Fallible<ScanOrder> {
    match word {
        _ if word.eq_ignore_ascii_case(first.as_bytes()) => Ok(ScanOrder::Ascending),
        _ if word.eq_ignore_ascii_case(last.as_bytes()) => Ok(ScanOrder::Descending),
        _ => Err(words::syntax_error()),
    }
}

/// Pops up to a number of elements from one end of a key. Returns `None` if the key doesn't exist.
type PopFn<T> = fn(&mut Keyspace<'_>, &Bytes, ScanOrder, u64) -> Fallible<Option<Vec<T>>>;

/// A request to pop from the first of several keys that exists.
#[derive(Debug)]
pub(in crate::commands) struct MultiPop<'a> {
    keys: &'a [Bytes],
    end: ScanOrder,
    count: u64,
    /// The timeout argument of a blocking command.
    timeout: Option<&'a Bytes>,
}

impl<'a> MultiPop<'a> {
    /// Takes the arguments of a command like `BLPOP`: `key [key ...] timeout`.
    pub(in crate::commands) fn from_single_pop(words: &'a [Bytes], end: ScanOrder) -> Self {
        Self {
            keys: &words[1..words.len() - 1],
            end,
            count: 1,
            timeout: words.last(),
        }
    }

    /// Parses the arguments of a command like `BLMPOP`: `[timeout] numkeys key [key ...] end [COUNT count]`.
    pub(in crate::commands) fn parse(
        words: &'a [Bytes],
        blocks: bool,
        ends: [&str; 2],
    ) -> Fallible<Self> {
        let timeout = blocks.then(|| &words[1]);
        let words = &words[1 + usize::from(blocks)..];
        let keys = words::at_least(&words[0], 1, "numkeys should be greater than 0")?;
        let Some((keys, [end, options @ ..])) = words[1..].split_at_checked(keys as usize) else {
            return Err(words::syntax_error());
        };
        let end = parse_collection_end(end, ends)?;
        let (count, rest) = match options {
            [option, count, rest @ ..] if option.eq_ignore_ascii_case(b"count") => (
                words::at_least(count, 1, "count should be greater than 0")?,
                rest,
            ),
            _ => (1, options),
        };
        if rest.is_empty() {
            Ok(Self {
                keys,
                end,
                count,
                timeout,
            })
        } else {
            Err(words::syntax_error())
        }
    }

    /// Pops, or blocks if no key exists. The reply is the key, followed by what `show` makes of the elements.
    pub(in crate::commands) fn pop_or_block<T>(
        &self,
        keyspace: &mut Keyspace<'_>,
        pop: PopFn<T>,
        show: fn(Vec<T>) -> Vec<Resp>,
    ) -> Fallible<Resp> {
        let timeout = self
            .timeout
            .map(|word| parse_timeout_to_ms(word))
            .transpose()?;
        for key in self.keys {
            if let Some(popped) = pop(keyspace, key, self.end, self.count)? {
                return Ok(Resp::array(
                    [key.into()].into_iter().chain::<Vec<Resp>>(show(popped)),
                ));
            }
        }
        if let Some(timeout_ms) = timeout {
            keyspace.block(self.keys, timeout_ms);
        }
        Ok(Resp::NilArray)
    }
}
