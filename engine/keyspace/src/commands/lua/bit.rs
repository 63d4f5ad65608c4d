//! The `bit` library: operations on signed 32-bit integers, with the interface of LuaBitOp.

use mlua::{MultiValue, Result};

use super::library::{LibraryCall, LibraryFn};

#[rustfmt::skip]
pub(super) const FUNCTIONS: &[(&str, LibraryFn)] = &[
    ("tobit", |call| call.returns(bits(call, 0)?)),
    ("bnot", |call| call.returns(!bits(call, 0)?)),
    ("bswap", |call| call.returns(bits(call, 0)?.swap_bytes())),
    ("band", |call| fold(call, |one, other| one & other)),
    ("bor", |call| fold(call, |one, other| one | other)),
    ("bxor", |call| fold(call, |one, other| one ^ other)),
    ("lshift", |call| shift(call, i32::wrapping_shl)),
    ("rshift", |call| shift(call, |bits, by| bits.cast_unsigned().wrapping_shr(by).cast_signed())),
    ("arshift", |call| shift(call, i32::wrapping_shr)),
    ("rol", |call| shift(call, i32::rotate_left)),
    ("ror", |call| shift(call, i32::rotate_right)),
    ("tohex", to_hex),
];

/// Returns an argument modulo 2^32.
fn bits(call: &LibraryCall<'_>, index: usize) -> Result<i32> {
    Ok(call.number(index)?.round_ties_even() as i64 as i32)
}

fn fold(call: &LibraryCall<'_>, combine: fn(i32, i32) -> i32) -> Result<MultiValue> {
    let step = |result, index| bits(call, index).map(|bits| combine(result, bits));
    call.returns((1..call.arguments.len()).try_fold(bits(call, 0)?, step)?)
}

fn shift(call: &LibraryCall<'_>, apply: fn(i32, u32) -> i32) -> Result<MultiValue> {
    call.returns(apply(bits(call, 0)?, bits(call, 1)?.cast_unsigned()))
}

/// Implements `bit.tohex`. A negative digit count selects uppercase.
fn to_hex(call: &LibraryCall<'_>) -> Result<MultiValue> {
    let (value, digits) = (
        bits(call, 0)?,
        if call.arguments.len() > 1 {
            bits(call, 1)?
        } else {
            8
        },
    );
    let text = if digits < 0 {
        format!("{value:08X}")
    } else {
        format!("{value:08x}")
    };
    call.returns(&text[8 - digits.unsigned_abs().min(8) as usize..])
}
