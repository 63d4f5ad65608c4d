//! The `cmsgpack` library, which converts between Lua values and MessagePack.

use mlua::{Error, MultiValue, Result, Value};

use super::budget::VALUE_NS;
use super::library::{
    LibraryCall, LibraryFn, NESTING_MAX, RESULTS_MAX, as_number, key_count_and_max_index,
};

pub(super) const FUNCTIONS: &[(&str, LibraryFn)] = &[
    ("pack", pack),
    ("unpack", |call| unpack(call, None, 0)),
    ("unpack_one", |call| {
        unpack(call, Some(1), call.integer_argument_or(1, 0)?)
    }),
    ("unpack_limit", |call| {
        unpack(
            call,
            Some(call.number_argument(1)? as i64),
            call.integer_argument_or(2, 0)?,
        )
    }),
];

/// The depth at which a table is packed as nil, as in Redis. This also ends cycles.
const PACKED_DEPTH_MAX: usize = 16;

fn pack(call: &LibraryCall<'_>) -> Result<MultiValue> {
    if call.arguments.is_empty() {
        return Err(Error::runtime(
            "bad argument #0 to 'pack' (MessagePack pack needs input.)",
        ));
    }
    let mut out = Vec::new();
    call.arguments
        .iter()
        .try_for_each(|value| write_value(call, value, 0, &mut out))?;
    call.return_values(call.new_string(&out)?)
}

/// Writes a marker, followed by the last `bytes` bytes of a number.
fn write_with_marker(marker: u8, number: u64, bytes: usize, out: &mut Vec<u8>) {
    out.push(marker);
    out.extend_from_slice(&number.to_be_bytes()[8 - bytes..]);
}

/// Writes the start of an array or map. `short` is the marker for up to 15 items, and `long` for a 16-bit count.
fn write_collection_header(count: usize, short: u8, long: u8, out: &mut Vec<u8>) {
    match count {
        0..16 => out.push(short | count as u8),
        16..0x1_0000 => write_with_marker(long, count as u64, 2, out),
        _ => write_with_marker(long + 1, count as u64, 4, out),
    }
}

fn write_number(number: f64, out: &mut Vec<u8>) {
    let integer = number as i64;
    if integer as f64 != number || integer == i64::MAX {
        return match f64::from(number as f32) == number {
            true => write_with_marker(0xca, (number as f32).to_bits().into(), 4, out),
            false => write_with_marker(0xcb, number.to_bits(), 8, out),
        };
    }
    let (marker, bytes) = match integer {
        -32..0x80 => (integer as u8, 0),
        0x80..0x100 => (0xcc, 1),
        0x100..0x1_0000 => (0xcd, 2),
        0x1_0000..0x1_0000_0000 => (0xce, 4),
        0x1_0000_0000.. => (0xcf, 8),
        -0x80..-32 => (0xd0, 1),
        -0x8000..-0x80 => (0xd1, 2),
        -0x8000_0000..-0x8000 => (0xd2, 4),
        _ => (0xd3, 8),
    };
    write_with_marker(marker, integer.cast_unsigned(), bytes, out);
}

fn write_value(
    call: &LibraryCall<'_>,
    value: &Value,
    depth: usize,
    out: &mut Vec<u8>,
) -> Result<()> {
    call.budget.charge(VALUE_NS)?;
    call.budget.check_buffer_size(out.len())?;
    match (value, as_number(value)) {
        (_, Some(number)) => write_number(number, out),
        (Value::Boolean(holds), _) => out.push(0xc2 | u8::from(*holds)),
        (Value::String(text), _) => {
            let text = text.as_bytes();
            call.budget.charge(text.len())?;
            match text.len() as u64 {
                length @ 0..32 => out.push(0xa0 | length as u8),
                length @ 32..0x100 => write_with_marker(0xd9, length, 1, out),
                length @ 0x100..0x1_0000 => write_with_marker(0xda, length, 2, out),
                length => write_with_marker(0xdb, length, 4, out),
            }
            out.extend_from_slice(&text);
        }
        (Value::Table(table), _) if depth < PACKED_DEPTH_MAX => {
            match key_count_and_max_index(table, call.budget)? {
                (count, Some(length)) if count == length => {
                    write_collection_header(count, 0x90, 0xdc, out);
                    (1..=count).try_for_each(|index| {
                        write_value(call, &table.raw_get(index)?, depth + 1, out)
                    })?;
                }
                (count, _) => {
                    write_collection_header(count, 0x80, 0xde, out);
                    for pair in table.pairs::<Value, Value>() {
                        let (key, value) = pair?;
                        write_value(call, &key, depth + 1, out)?;
                        write_value(call, &value, depth + 1, out)?;
                    }
                }
            }
        }
        _ => out.push(0xc0),
    }
    Ok(())
}

/// Decodes values starting at `offset`. If `limit` is set, the values are preceded by the offset of the next unread
/// value, or by -1 if no input remains.
fn unpack(call: &LibraryCall<'_>, limit: Option<i64>, offset: i64) -> Result<MultiValue> {
    let input = call.string_argument(0)?.as_bytes();
    let rest = usize::try_from(offset)
        .ok()
        .and_then(|offset| input.get(offset..));
    let mut rest =
        rest.ok_or_else(|| Error::runtime(format!("Start offset {offset} is outside the input.")))?;
    let mut results = MultiValue::new();
    while !rest.is_empty() && limit.is_none_or(|limit| (results.len() as i64) < limit) {
        if results.len() == RESULTS_MAX {
            return Err(Error::runtime(
                "too many return values at once; use unpack_one or unpack_limit instead.",
            ));
        }
        results.push_back(read_value(call, &mut rest, 0)?);
    }
    if limit.is_some() {
        results.push_front(Value::Number(if rest.is_empty() {
            -1.0
        } else {
            (input.len() - rest.len()) as f64
        }));
    }
    Ok(results)
}

fn take_bytes<'a>(input: &mut &'a [u8], bytes: u64) -> Result<&'a [u8]> {
    input
        .split_off(..bytes as usize)
        .ok_or_else(|| Error::runtime("Missing bytes in input."))
}

fn read_unsigned(input: &mut &[u8], bytes: u64) -> Result<u64> {
    Ok(take_bytes(input, bytes)?
        .iter()
        .fold(0, |number, byte| number << 8 | u64::from(*byte)))
}

fn read_value(call: &LibraryCall<'_>, input: &mut &[u8], depth: usize) -> Result<Value> {
    call.budget.charge(2 * VALUE_NS)?;
    let marker = take_bytes(input, 1)?[0];
    let count = match marker {
        0x80..=0x9f => u64::from(marker & 0xf),
        0xdc..=0xdf => read_unsigned(input, 2 << (marker & 1))?,
        _ => return read_scalar(call, marker, input),
    };
    if depth == NESTING_MAX {
        return Err(Error::runtime("Too many nested arrays and maps in input."));
    }
    let table = call.lua.create_table()?;
    for index in 1..=count {
        let key = match marker {
            0x80..=0x8f | 0xde | 0xdf => read_value(call, input, depth + 1)?,
            _ => Value::Number(index as f64),
        };
        if key.is_nil() || as_number(&key).is_some_and(f64::is_nan) {
            return Err(Error::runtime("table index is nil or NaN"));
        }
        table.raw_set(key, read_value(call, input, depth + 1)?)?;
    }
    Ok(Value::Table(table))
}

fn read_scalar(call: &LibraryCall<'_>, marker: u8, input: &mut &[u8]) -> Result<Value> {
    Ok(Value::Number(match marker {
        0x00..=0x7f | 0xe0..=0xff => marker.cast_signed().into(),
        0xa0..=0xbf => return call.new_string(take_bytes(input, u64::from(marker & 0x1f))?),
        0xc0 => return Ok(Value::Nil),
        0xc2 | 0xc3 => return Ok(Value::Boolean(marker == 0xc3)),
        0xca => f32::from_bits(read_unsigned(input, 4)? as u32).into(),
        0xcb => f64::from_bits(read_unsigned(input, 8)?),
        0xcc..=0xcf => read_unsigned(input, 1 << (marker - 0xcc))? as f64,
        0xd0..=0xd3 => {
            let bytes = 1 << (marker - 0xd0);
            ((read_unsigned(input, bytes)? << (64 - 8 * bytes)).cast_signed() >> (64 - 8 * bytes))
                as f64
        }
        0xd9..=0xdb => {
            let length = read_unsigned(input, 1 << (marker - 0xd9))?;
            return call.new_string(take_bytes(input, length)?);
        }
        _ => return Err(Error::runtime("Bad data format in input.")),
    }))
}
