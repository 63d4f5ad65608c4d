//! The `bit` library: operations on signed 32-bit integers, with the interface of LuaBitOp.

use mlua::{MultiValue, Result};

use super::library::{LibraryCall, LibraryFn};

#[rustfmt::skip]
pub(super) const FUNCTIONS: &[(&str, LibraryFn)] = &[
    ("tobit", |call| call.return_values(bits_argument(call, 0)?)),
    ("bnot", |call| call.return_values(!bits_argument(call, 0)?)),
    ("bswap", |call| call.return_values(bits_argument(call, 0)?.swap_bytes())),
    ("band", |call| fold_arguments(call, |one, other| one & other)),
    ("bor", |call| fold_arguments(call, |one, other| one | other)),
    ("bxor", |call| fold_arguments(call, |one, other| one ^ other)),
    ("lshift", |call| shift(call, i32::wrapping_shl)),
    ("rshift", |call| shift(call, |bits, by| bits.cast_unsigned().wrapping_shr(by).cast_signed())),
    ("arshift", |call| shift(call, i32::wrapping_shr)),
    ("rol", |call| shift(call, i32::rotate_left)),
    ("ror", |call| shift(call, i32::rotate_right)),
    ("tohex", to_hex),
];

/// Returns an argument modulo 2^32.
fn bits_argument(call: &LibraryCall<'_>, index: usize) -> Result<i32> {
    Ok(call.number_argument(index)?.round_ties_even() as i64 as i32)
}

fn fold_arguments(call: &LibraryCall<'_>, combine: fn(i32, i32) -> i32) -> Result<MultiValue> {
    let step = |result, index| bits_argument(call, index).map(|bits| combine(result, bits));
    call.return_values((1..call.arguments.len()).try_fold(bits_argument(call, 0)?, step)?)
}

fn shift(call: &LibraryCall<'_>, apply: fn(i32, u32) -> i32) -> Result<MultiValue> {
    call.return_values(apply(
        bits_argument(call, 0)?,
        bits_argument(call, 1)?.cast_unsigned(),
    ))
}

/// Implements `bit.tohex`. A negative digit count selects uppercase.
fn to_hex(call: &LibraryCall<'_>) -> Result<MultiValue> {
    let (value, digits) = (
        bits_argument(call, 0)?,
        if call.arguments.len() > 1 {
            bits_argument(call, 1)?
        } else {
            8
        },
    );
    let text = if digits < 0 {
        format!("{value:08X}")
    } else {
        format!("{value:08x}")
    };
    call.return_values(&text[8 - digits.unsigned_abs().min(8) as usize..])
}
