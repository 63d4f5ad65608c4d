//! `MEMORY USAGE`. Values live in the LSM tree, so it estimates the size of a key on one replica, before compression.

use bytes::Bytes;

use super::collections::maps::OrderedMaps;
use super::collections::names::stored_size;
use super::collections::sequence::ElementSequence;
use super::collections::sorted::StoredSortedSet;
use super::collections::table::SlotTable;
use super::streams::StoredStream;
use super::{KeyspaceCommand, lists, read_command};
use crate::data::{Fallible, Keyspace, ValueType};
use crate::resp::Resp;
use crate::resp::words::{
    integer, lowercase_argument, syntax_error, unknown_subcommand, wrong_arity_error,
};

#[rustfmt::skip]
pub(super) const COMMANDS: &[KeyspaceCommand] = &[
    read_command("memory", -2, "Estimates the stored size of a key; USAGE", memory_command).with_keys(2, 2, 1),
];

const HELP: &str = "MEMORY USAGE <key> [SAMPLES <count>]: estimates a key's stored size in bytes from 5 of its elements, \
                    or from <count>. A count of 0 reads all of them.";
/// The number of elements that are measured, unless the command has `SAMPLES`.
const SAMPLED_ELEMENTS: u64 = 5;
/// The typical size of a stored key's prefix, position and version, in bytes.
const OVERHEAD_BYTES: u64 = 24;

fn memory_command(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let subcommand = lowercase_argument(&words[1]);
    match (&*subcommand, &words[2..]) {
        ("usage", [key, options @ ..]) => usage(keyspace, key, parse_samples(options)?),
        ("help", []) => Ok(Resp::array([Resp::status(HELP)])),
        ("usage" | "help", _) => Err(wrong_arity_error(format!("memory|{subcommand}").as_bytes())),
        _ => Err(unknown_subcommand("MEMORY", &words[1])),
    }
}

fn parse_samples(options: &[Bytes]) -> Fallible<u64> {
    options
        .chunks(2)
        .try_fold(SAMPLED_ELEMENTS, |_, option| match option {
            [name, count] if name.eq_ignore_ascii_case(b"samples") => match integer(count)? {
                ..0 => Err(syntax_error()),
                0 => Ok(u64::MAX),
                count => Ok(count as u64),
            },
            _ => Err(syntax_error()),
        })
}

fn usage(keyspace: &mut Keyspace<'_>, key: &Bytes, samples: u64) -> Fallible<Resp> {
    let Some(record) = keyspace.get(key)? else {
        return Ok(Resp::Nil);
    };
    let mut bytes = OVERHEAD_BYTES + (key.len() + record.body.len()) as u64;
    match record.kind {
        ValueType::String => {}
        ValueType::Hash | ValueType::Set => {
            let table = SlotTable::from_record(record);
            bytes += OVERHEAD_BYTES * table.len();
            bytes += estimate_size_from_samples(table.len(), samples, |slot| {
                let key = table.key_at(keyspace, slot)?;
                Ok(stored_size(&table.read_name(keyspace, &key)?)
                    + table.read_value(keyspace, &key)?.len())
            })?;
        }
        ValueType::SortedSet => {
            let mut set = StoredSortedSet::from_record(record)?;
            bytes += estimate_size_from_samples(set.len(), samples, |rank| {
                Ok(stored_size(&set.member_at_rank(keyspace, rank)?.0) + 2 * size_of::<f64>())
            })?;
        }
        ValueType::List => {
            if let Some(list) = lists::open_list(keyspace, key)? {
                bytes += estimate_sequence_bytes(keyspace, list, samples)?;
            }
        }
        ValueType::Stream => {
            if let Some(stream) = StoredStream::open(keyspace, key)? {
                bytes += estimate_sequence_bytes(keyspace, stream.entries, samples)?;
            }
            let mut groups = OrderedMaps::open(keyspace, &record)?;
            bytes += estimate_size_from_samples(groups.total_len(), samples, |rank| {
                let (name, value) = groups.entry_at_rank(keyspace, rank)?;
                Ok(stored_size(&name) + value.len())
            })?;
        }
    }
    Ok(Resp::Integer(bytes as i64))
}

fn estimate_sequence_bytes(
    keyspace: &mut Keyspace<'_>,
    mut sequence: ElementSequence,
    samples: u64,
) -> Fallible<u64> {
    estimate_size_from_samples(sequence.len(), samples, |index| {
        Ok(sequence.get(keyspace, index)?.len())
    })
}

/// Estimates the size of `len` elements from evenly spaced samples. `measure` returns the size of one element.
fn estimate_size_from_samples(
    len: u64,
    samples: u64,
    mut measure: impl FnMut(u64) -> Fallible<usize>,
) -> Fallible<u64> {
    let (samples, mut sampled_bytes) = (samples.min(len), 0);
    let scale =
        |number: u64| (u128::from(number) * u128::from(len) / u128::from(samples.max(1))) as u64;
    for sample in 0..samples {
        sampled_bytes += OVERHEAD_BYTES + measure(scale(sample))? as u64;
    }
    Ok(scale(sampled_bytes))
}
