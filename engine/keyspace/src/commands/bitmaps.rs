//! The commands that treat a string as an array of bits. Bit 0 is the most significant bit of the first byte.

use core::ops::Range;

use bytes::Bytes;

use super::strings::{edit_string, get_string};
use super::{KeyspaceCommand, read_command, write_command};
use crate::data::{EventClass, Fallible, KeyRecord, Keyspace};
use crate::resp::words::{integer, keyword, resolve_string_range, syntax_error};
use crate::resp::{Resp, whole_number};

#[rustfmt::skip]
pub(super) const COMMANDS: &[KeyspaceCommand] = &[
    read_command("getbit", 3, "Returns the bit at an offset", get_bit),
    write_command("setbit", 4, "Sets or clears the bit at an offset", set_bit),
    read_command("bitcount", -2, "Counts the bits that are set; BYTE, BIT", bit_count),
    read_command("bitpos", -3, "Finds the first bit that is set or clear; BYTE, BIT", bit_position),
    write_command("bitop", -4, "Combines strings with AND, OR, XOR or NOT, and stores the result", bit_op).with_keys(2, -1, 1),
    write_command("bitfield", -2, "Reads and writes integers of any width; GET, SET, INCRBY, OVERFLOW", |keyspace, words| {
        bit_field(keyspace, words, true)
    }),
    read_command("bitfield_ro", -2, "BITFIELD with GET only", |keyspace, words| bit_field(keyspace, words, false)),
];

/// Parses a bit offset that is given in multiples of `unit` bits.
fn parse_bit_offset(word: &[u8], unit: i64) -> Fallible<usize> {
    let offset =
        whole_number(word).and_then(|offset| u32::try_from(offset.checked_mul(unit)?).ok());
    offset
        .map(|offset| offset as usize)
        .ok_or_else(|| Resp::err("bit offset is not an integer or out of range"))
}

fn bit_at(bytes: &[u8], offset: usize) -> bool {
    bytes
        .get(offset / 8)
        .is_some_and(|byte| byte & (0x80 >> (offset % 8)) != 0)
}

fn set_bit_at(bytes: &mut [u8], offset: usize, bit: bool) {
    let (byte, mask) = (&mut bytes[offset / 8], 0x80 >> (offset % 8));
    *byte = if bit { *byte | mask } else { *byte & !mask };
}

fn get_bit(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let offset = parse_bit_offset(&words[2], 1)?;
    Ok(bit_at(
        &get_string(keyspace, &words[1])?.unwrap_or_default(),
        offset,
    )
    .into())
}

fn set_bit(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let offset = parse_bit_offset(&words[2], 1)?;
    let bit = match &words[3][..] {
        b"0" => false,
        b"1" => true,
        _ => return Err(Resp::err("bit is not an integer or out of range")),
    };
    let (before, is_changed) = edit_string(keyspace, &words[1], offset / 8 + 1, |bytes| {
        let before = bit_at(bytes, offset);
        set_bit_at(bytes, offset, bit);
        before
    })?;
    if is_changed {
        keyspace.notify_key_event(EventClass::String, "setbit", &words[1])?;
    }
    Ok(before.into())
}

/// Parses the option `BYTE` or `BIT`, and returns the number of bits in that unit.
fn parse_bits_per_unit(word: Option<&Bytes>) -> Fallible<usize> {
    match word.map(|word| keyword(word)).as_deref() {
        None | Some(b"byte") => Ok(8),
        Some(b"bit") => Ok(1),
        Some(_) => Err(syntax_error()),
    }
}

/// Converts inclusive indexes in a unit to a range of bits.
fn resolve_bit_range(bytes: &[u8], first: i64, last: i64, unit: usize) -> Range<usize> {
    let range = resolve_string_range(first, last, bytes.len() * 8 / unit);
    range.start * unit..range.end * unit
}

/// Splits a range of bits into the bits before its whole bytes, those bytes, and the bits after them.
fn split_at_byte_boundaries(bits: Range<usize>) -> (Range<usize>, Range<usize>, Range<usize>) {
    let start = bits.start.next_multiple_of(8).min(bits.end);
    let end = (bits.end / 8 * 8).max(start);
    (bits.start..start, start / 8..end / 8, end..bits.end)
}

fn bit_count(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let Some(bytes) = get_string(keyspace, &words[1])? else {
        return Ok(Resp::Integer(0));
    };
    let bits = match words.len() {
        2 => 0..bytes.len() * 8,
        4 | 5 => match (integer(&words[2])?, integer(&words[3])?) {
            (first, last) if first < 0 && last < first => 0..0,
            (first, last) => {
                resolve_bit_range(&bytes, first, last, parse_bits_per_unit(words.get(4))?)
            }
        },
        _ => return Err(syntax_error()),
    };
    let (head, whole, tail) = split_at_byte_boundaries(bits);
    let in_bytes: usize = bytes[whole]
        .iter()
        .map(|byte| byte.count_ones() as usize)
        .sum();
    Ok((in_bytes
        + head
            .chain(tail)
            .filter(|offset| bit_at(&bytes, *offset))
            .count())
    .into())
}

fn bit_position(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let bit = match integer(&words[2])? {
        0 => false,
        1 => true,
        _ => return Err(Resp::err("The bit argument must be 1 or 0.")),
    };
    let Some(bytes) = get_string(keyspace, &words[1])? else {
        return Ok(Resp::Integer(-i64::from(bit)));
    };
    if words.len() > 6 {
        return Err(syntax_error());
    }
    let first = words.get(3).map_or(Ok(0), |first| integer(first))?;
    let unit = parse_bits_per_unit(words.get(5))?;
    let last = words.get(4).map(|last| integer(last)).transpose()?;
    // Unlike `BITCOUNT`, this command clamps both indexes to the string before it compares them.
    let lowest = -((bytes.len() * 8 / unit) as i64);
    let bits = resolve_bit_range(
        &bytes,
        first.max(lowest),
        last.unwrap_or(-1).max(lowest),
        unit,
    );
    let (head, whole, tail) = split_at_byte_boundaries(bits.clone());
    let skipped = if bit { 0 } else { u8::MAX };
    let byte = whole.into_iter().find(|index| bytes[*index] != skipped);
    let middle = byte.map_or(0..0, |index| index * 8..index * 8 + 8);
    let found = head
        .chain(middle)
        .chain(tail)
        .find(|offset| bit_at(&bytes, *offset) == bit);
    // Without an end, the string counts as padded with zeros.
    let padding = (!bit && last.is_none() && !bits.is_empty()).then_some(bits.end);
    Ok(found.or(padding).map_or(Resp::Integer(-1), Resp::from))
}

fn bit_op(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let operation = keyword(&words[1]);
    match &operation[..] {
        b"not" if words.len() > 4 => {
            return Err(Resp::err(
                "BITOP NOT must be called with a single source key.",
            ));
        }
        b"and" | b"or" | b"xor" | b"not" => {}
        _ => return Err(syntax_error()),
    }
    let mut result = get_string(keyspace, &words[3])?
        .unwrap_or_default()
        .to_vec();
    let mut length = result.len();
    for key in &words[4..] {
        let source = get_string(keyspace, key)?.unwrap_or_default();
        length = length.max(source.len());
        // `AND` truncates the result instead of zeroing its tail, and the zeros are added after the loop. Each
        // iteration therefore takes time proportional only to the length of its source.
        match &operation[..] {
            b"and" => result.truncate(source.len()),
            _ => result.resize(length, 0),
        }
        let both = result.iter_mut().zip(&source[..]);
        match &operation[..] {
            b"and" => both.for_each(|(byte, other)| *byte &= other),
            b"or" => both.for_each(|(byte, other)| *byte |= other),
            _ => both.for_each(|(byte, other)| *byte ^= other),
        }
    }
    result.resize(length, 0);
    if &operation[..] == b"not" {
        result.iter_mut().for_each(|byte| *byte = !*byte);
    }
    if length == 0 {
        keyspace.remove_and_notify(&words[2])?;
    } else {
        keyspace.save(&words[2], &KeyRecord::string(result.into(), None))?;
        keyspace.notify_key_event(EventClass::String, "set", &words[2])?;
    }
    Ok(length.into())
}

/// What `BITFIELD` does with a result that doesn't fit its field.
#[derive(Clone, Copy)]
enum FieldOverflow {
    Wrap,
    Saturate,
    Fail,
}

#[derive(Clone, Copy)]
enum FieldChange {
    Set(i64),
    Add(i64),
}

/// One `GET`, `SET` or `INCRBY` of a `BITFIELD` command.
struct FieldAccess {
    is_signed: bool,
    bits: Range<usize>,
    change: Option<FieldChange>,
    overflow: FieldOverflow,
}

impl FieldAccess {
    fn parse(kind: &[u8], offset: &[u8], overflow: FieldOverflow) -> Fallible<Self> {
        let (is_signed, width) = match (kind.first(), kind.get(1..).and_then(whole_number)) {
            (Some(b'i'), Some(width @ 1..=64)) => (true, width),
            (Some(b'u'), Some(width @ 1..=63)) => (false, width),
            _ => {
                return Err(Resp::err(
                    "Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported but i64 is.",
                ));
            }
        };
        let start = match offset {
            [b'#', index @ ..] => parse_bit_offset(index, width)?,
            _ => parse_bit_offset(offset, 1)?,
        };
        Ok(Self {
            is_signed,
            bits: start..start + width as usize,
            change: None,
            overflow,
        })
    }

    /// Returns the field's lowest value and the number of its values.
    fn min_and_value_count(&self) -> (i128, i128) {
        let size = 1_i128 << self.bits.len();
        (if self.is_signed { -size / 2 } else { 0 }, size)
    }

    fn wrap_to_field_range(&self, value: i128) -> i128 {
        let (lowest, size) = self.min_and_value_count();
        (value - lowest).rem_euclid(size) + lowest
    }

    fn read(&self, bytes: &[u8]) -> i64 {
        self.wrap_to_field_range(self.bits.clone().fold(0, |value, offset| {
            value << 1 | i128::from(bit_at(bytes, offset))
        })) as i64
    }

    fn apply(&self, bytes: &mut [u8]) -> Resp {
        let before = self.read(bytes);
        let wanted = match self.change {
            None => return Resp::Integer(before),
            Some(FieldChange::Set(value)) if self.is_signed => i128::from(value),
            Some(FieldChange::Set(value)) => i128::from(value.cast_unsigned()),
            Some(FieldChange::Add(by)) => i128::from(before) + i128::from(by),
        };
        let (lowest, size) = self.min_and_value_count();
        let after = match self.overflow {
            FieldOverflow::Saturate => wanted.clamp(lowest, lowest + size - 1),
            FieldOverflow::Fail if self.wrap_to_field_range(wanted) != wanted => return Resp::Nil,
            _ => self.wrap_to_field_range(wanted),
        };
        for (place, offset) in self.bits.clone().rev().enumerate() {
            set_bit_at(bytes, offset, after >> place & 1 == 1);
        }
        Resp::Integer(if matches!(self.change, Some(FieldChange::Set(_))) {
            before
        } else {
            after as i64
        })
    }
}

fn bit_field(keyspace: &mut Keyspace<'_>, words: &[Bytes], may_write: bool) -> Fallible<Resp> {
    let (mut accesses, mut overflow, mut rest) = (Vec::new(), FieldOverflow::Wrap, &words[2..]);
    while let [name, arguments @ ..] = rest {
        rest = match (&keyword(name)[..], arguments) {
            (b"get", [kind, offset, rest @ ..]) => {
                accesses.push(FieldAccess::parse(kind, offset, overflow)?);
                rest
            }
            (name @ (b"set" | b"incrby"), [kind, offset, value, rest @ ..]) => {
                let (access, value) =
                    (FieldAccess::parse(kind, offset, overflow)?, integer(value)?);
                let change = if name == b"set" {
                    FieldChange::Set(value)
                } else {
                    FieldChange::Add(value)
                };
                accesses.push(FieldAccess {
                    change: Some(change),
                    ..access
                });
                rest
            }
            (b"overflow", [policy, rest @ ..]) => {
                overflow = match &keyword(policy)[..] {
                    b"wrap" => FieldOverflow::Wrap,
                    b"sat" => FieldOverflow::Saturate,
                    b"fail" => FieldOverflow::Fail,
                    _ => return Err(Resp::err("Invalid OVERFLOW type specified")),
                };
                rest
            }
            _ => return Err(syntax_error()),
        };
    }
    match accesses
        .iter()
        .filter(|access| access.change.is_some())
        .map(|access| access.bits.end)
        .max()
    {
        None => {
            let bytes = get_string(keyspace, &words[1])?.unwrap_or_default();
            Ok(Resp::array(
                accesses
                    .iter()
                    .map(|access| Resp::Integer(access.read(&bytes))),
            ))
        }
        Some(_) if !may_write => Err(Resp::err("BITFIELD_RO only supports the GET subcommand")),
        Some(end) => write_fields(keyspace, &words[1], end.div_ceil(8), &accesses),
    }
}

fn write_fields(
    keyspace: &mut Keyspace<'_>,
    key: &Bytes,
    length: usize,
    accesses: &[FieldAccess],
) -> Fallible<Resp> {
    let grows = get_string(keyspace, key)?.is_none_or(|old| old.len() < length);
    let mut has_written = false;
    let (replies, _) = edit_string(keyspace, key, length, |bytes| {
        Resp::array(accesses.iter().map(|access| {
            let (before, reply) = (access.read(bytes), access.apply(bytes));
            // As in Redis, a write that overflows isn't announced, even though it pads the string.
            has_written |= access.change.is_some()
                && reply != Resp::Nil
                && (grows || access.read(bytes) != before);
            reply
        }))
    })?;
    if has_written {
        keyspace.notify_key_event(EventClass::String, "setbit", key)?;
    }
    Ok(replies)
}
