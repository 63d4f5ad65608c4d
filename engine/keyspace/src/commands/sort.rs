//! `SORT` and `SORT_RO`.

use bytes::Bytes;
use kvorum_base::internal::slot::slot;

use super::contents::{read_contents, run_command_on_key, write_contents};
use crate::data::{EventClass, Fallible, Keyspace, ValueType};
use crate::limits::{KEY_BYTES_MAX, REPLY_BYTES_MAX};
use crate::resp::Resp;
use crate::resp::words::{float, integer, keyword, syntax_error};

#[derive(Default)]
struct SortOptions<'a> {
    is_descending: bool,
    is_alphabetic: bool,
    /// Whether a `BY` pattern has no `*`, which turns sorting off.
    keeps_order: bool,
    by: Option<&'a Bytes>,
    gets: Vec<&'a Bytes>,
    offset: usize,
    count: Option<usize>,
    destination: Option<&'a Bytes>,
}

impl<'a> SortOptions<'a> {
    fn parse(words: &'a [Bytes], may_store: bool, has_shards: bool) -> Fallible<Self> {
        let (mut options, mut rest) = (Self::default(), words);
        while let [name, arguments @ ..] = rest {
            rest = arguments;
            match (&keyword(name)[..], arguments) {
                (b"asc", _) => options.is_descending = false,
                (b"desc", _) => options.is_descending = true,
                (b"alpha", _) => options.is_alphabetic = true,
                (b"limit", [offset, count, later @ ..]) => {
                    options.offset = usize::try_from(integer(offset)?).unwrap_or(0);
                    (options.count, rest) = (usize::try_from(integer(count)?).ok(), later);
                }
                (b"store", [key, later @ ..]) if may_store => {
                    (options.destination, rest) = (Some(key), later)
                }
                (b"by", [pattern, later @ ..]) => {
                    if has_shards && pattern.contains(&b'*') {
                        return Err(Resp::err("BY option of SORT denied in Cluster mode."));
                    }
                    options.keeps_order |= !pattern.contains(&b'*');
                    (options.by, rest) = (Some(pattern), later);
                }
                (b"get", [_, ..]) if has_shards => {
                    return Err(Resp::err("GET option of SORT denied in Cluster mode."));
                }
                (b"get", [pattern, later @ ..]) => {
                    options.gets.push(pattern);
                    rest = later;
                }
                _ => return Err(syntax_error()),
            }
        }
        Ok(options)
    }
}

pub(super) fn sort_command(
    keyspace: &mut Keyspace<'_>,
    words: &[Bytes],
    may_store: bool,
) -> Fallible<Resp> {
    let (key, has_shards) = (&words[1], keyspace.context.slots.is_some());
    let options = SortOptions::parse(&words[2..], may_store, has_shards)?;
    if has_shards
        && options
            .destination
            .is_some_and(|destination| slot(destination) != slot(key))
    {
        return Err(Resp::Error(
            "CROSSSLOT Keys in request don't hash to the same slot".to_owned(),
        ));
    }
    let record = match keyspace.get(key)? {
        Some(record) if matches!(record.kind, ValueType::Set | ValueType::SortedSet) => {
            Some(record)
        }
        _ => keyspace.get_as(key, ValueType::List)?,
    };
    let kind = record.map_or(ValueType::List, |record| record.kind);
    let mut elements = read_contents(keyspace, key, kind)?;
    match kind {
        ValueType::SortedSet => elements = elements.into_iter().skip(1).step_by(2).collect(),
        // A set has no order to keep, so sort its members by their bytes to make the result predictable.
        ValueType::Set if options.keeps_order => elements.sort_unstable(),
        _ => {}
    }
    if !options.keeps_order {
        elements = sort_elements(keyspace, elements, &options)?;
    } else if options.is_descending {
        elements.reverse();
    }

    let (mut results, mut room) = (Vec::new(), REPLY_BYTES_MAX);
    for element in elements
        .into_iter()
        .skip(options.offset)
        .take(options.count.unwrap_or(usize::MAX))
    {
        for pattern in &options.gets {
            let value = look_up_by_pattern(keyspace, pattern, &element)?;
            room = room
                .checked_sub(Resp::from(value.as_ref()).bytes())
                .ok_or_else(Resp::too_long)?;
            results.push(value);
        }
        if options.gets.is_empty() {
            results.push(Some(element));
        }
    }
    let Some(destination) = options.destination else {
        return Ok(Resp::array(
            results.into_iter().map(|value| value.map(Resp::Bulk)),
        ));
    };
    let count = results.len();
    if count == 0 {
        return keyspace
            .remove_and_notify(destination)
            .map(|_| count.into());
    }
    if !keyspace.remove(destination)? {
        keyspace.notify_key_event(EventClass::New, "new", destination)?;
    }
    let elements = results.into_iter().map(Option::unwrap_or_default).collect();
    keyspace.without_events(|keyspace| {
        write_contents(keyspace, destination, ValueType::List, elements)
    })?;
    keyspace.notify_key_event(EventClass::List, "sortstore", destination)?;
    Ok(count.into())
}

fn sort_elements(
    keyspace: &mut Keyspace<'_>,
    elements: Vec<Bytes>,
    options: &SortOptions<'_>,
) -> Fallible<Vec<Bytes>> {
    let (mut weighted, mut room) = (Vec::with_capacity(elements.len()), REPLY_BYTES_MAX);
    for element in elements {
        let weight = match options.by {
            Some(pattern) => look_up_by_pattern(keyspace, pattern, &element)?,
            None => Some(element.clone()),
        };
        room = room
            .checked_sub(weight.as_ref().map_or(0, Bytes::len))
            .ok_or_else(Resp::too_long)?;
        weighted.push(match weight {
            _ if options.is_alphabetic => (0.0, weight, element),
            // Redis parses a weight as a C string, which ends at a zero byte.
            Some(text) if text.first().is_some_and(|byte| *byte != 0) => {
                let length = text.iter().take_while(|byte| **byte != 0).count();
                let score = float(text[..length].trim_ascii_start());
                let score = score
                    .map_err(|_| Resp::err("One or more scores can't be converted into double"))?;
                (score + 0.0, Some(element.clone()), element)
            }
            _ => (0.0, Some(element.clone()), element),
        });
    }
    keyspace.charge(weighted.len());
    weighted.sort_by(|one, other| {
        let order = one.0.total_cmp(&other.0).then_with(|| one.1.cmp(&other.1));
        if options.is_descending {
            order.reverse()
        } else {
            order
        }
    });
    Ok(weighted
        .into_iter()
        .map(|(_, _, element)| element)
        .collect())
}

/// Returns the value that a pattern names for an element: `#` is the element itself, `weight_*` is a string, and
/// `user_*->age` is a field of a hash.
fn look_up_by_pattern(
    keyspace: &mut Keyspace<'_>,
    pattern: &Bytes,
    element: &Bytes,
) -> Fallible<Option<Bytes>> {
    keyspace.charge(1 + pattern.len() / 512);
    if pattern == "#" {
        return Ok(Some(element.clone()));
    }
    let Some(star) = pattern
        .iter()
        .position(|byte| *byte == b'*')
        .filter(|_| element.len() <= KEY_BYTES_MAX)
    else {
        return Ok(None);
    };
    let suffix = pattern.slice(star + 1..);
    let arrow = suffix
        .windows(2)
        .position(|pair| pair == b"->")
        .filter(|arrow| arrow + 2 < suffix.len());
    let key = Bytes::from(
        [
            &pattern[..star],
            element,
            &suffix[..arrow.unwrap_or(suffix.len())],
        ]
        .concat(),
    );
    Ok(match (keyspace.get(&key)?, arrow) {
        (Some(record), None) if record.kind == ValueType::String => Some(record.body),
        (Some(record), Some(arrow)) if record.kind == ValueType::Hash => {
            match run_command_on_key(keyspace, "hget", &key, [suffix.slice(arrow + 2..)])? {
                Resp::Bulk(value) => Some(value),
                _ => None,
            }
        }
        _ => None,
    })
}
