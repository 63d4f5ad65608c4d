//! The `struct` library, which converts between Lua values and binary records. Sizes and the default byte order are those
//! of a 64-bit little-endian machine.

use mlua::{Error, MultiValue, Result, Value};

use super::budget::VALUE_NS;
use super::library::{LibraryCall, LibraryFn, RESULTS_MAX, as_number};

pub(super) const FUNCTIONS: &[(&str, LibraryFn)] =
    &[("pack", pack), ("unpack", unpack), ("size", size)];

const INTEGER_BYTES_MAX: usize = 32;

#[derive(Clone, Copy, PartialEq)]
enum PackedKind {
    Signed,
    Unsigned,
    Float,
    Padding,
    /// A fixed-size string. With size 0, packing writes the whole string, and unpacking uses the previously unpacked
    /// value as the size.
    Characters,
    /// A string that ends with a zero byte.
    Terminated,
}

/// Reads a format string, one field at a time.
struct PackedFormat<'a> {
    rest: &'a [u8],
    is_big_endian: bool,
    alignment: usize,
}

impl<'a> PackedFormat<'a> {
    fn new(call: &LibraryCall<'_>, format: &'a [u8]) -> Result<Self> {
        call.budget.charge(VALUE_NS * format.len())?;
        Ok(Self {
            rest: format,
            is_big_endian: false,
            alignment: 1,
        })
    }

    fn parse_number_or(&mut self, default: usize) -> Result<usize> {
        let (digits, rest) = self.rest.split_at(
            self.rest
                .iter()
                .take_while(|byte| byte.is_ascii_digit())
                .count(),
        );
        self.rest = rest;
        match String::from_utf8_lossy(digits).parse::<i32>() {
            _ if digits.is_empty() => Ok(default),
            Ok(number) => Ok(number as usize),
            Err(_) => Err(Error::runtime("integral size overflow")),
        }
    }

    /// Returns the next field's kind, its aligned offset and its size. The previous field ends at `offset`.
    fn next_field(
        &mut self,
        call: &LibraryCall<'_>,
        offset: usize,
    ) -> Result<Option<(PackedKind, usize, usize)>> {
        while let Some(&letter) = self.rest.split_off_first() {
            let integer = if letter.is_ascii_lowercase() {
                PackedKind::Signed
            } else {
                PackedKind::Unsigned
            };
            let (kind, size) = match letter {
                b'b' | b'B' => (integer, 1),
                b'h' | b'H' => (integer, 2),
                b'l' | b'L' | b'T' => (integer, 8),
                b'i' | b'I' => match self.parse_number_or(4)? {
                    size @ 0..=INTEGER_BYTES_MAX => (integer, size),
                    size => {
                        return Err(Error::runtime(format!(
                            "integral size {size} is larger than limit of {INTEGER_BYTES_MAX}"
                        )));
                    }
                },
                b'f' => (PackedKind::Float, 4),
                b'd' => (PackedKind::Float, 8),
                b'x' => (PackedKind::Padding, 1),
                b'c' => {
                    return Ok(Some((
                        PackedKind::Characters,
                        offset,
                        self.parse_number_or(1)?,
                    )));
                }
                b's' => (PackedKind::Terminated, 0),
                _ => {
                    self.apply_option(call, letter)?;
                    continue;
                }
            };
            return Ok(Some((
                kind,
                offset.next_multiple_of(size.clamp(1, self.alignment)),
                size,
            )));
        }
        Ok(None)
    }

    fn apply_option(&mut self, call: &LibraryCall<'_>, letter: u8) -> Result<()> {
        match letter {
            b' ' => {}
            b'<' | b'>' => self.is_big_endian = letter == b'>',
            b'!' => match self.parse_number_or(8)? {
                alignment if alignment.is_power_of_two() => self.alignment = alignment,
                alignment => {
                    return Err(Error::runtime(format!(
                        "alignment {alignment} is not a power of 2"
                    )));
                }
            },
            _ => {
                return Err(call.bad_argument_error(
                    0,
                    &format!("invalid format option '{}'", char::from(letter)),
                ));
            }
        }
        Ok(())
    }

    /// Converts between little-endian order and the order of the format.
    fn convert_endianness(&self, bytes: &mut [u8]) {
        if self.is_big_endian {
            bytes.reverse();
        }
    }
}

fn pack(call: &LibraryCall<'_>) -> Result<MultiValue> {
    let letters = call.string_argument(0)?.as_bytes();
    let (mut format, mut out, mut argument) = (PackedFormat::new(call, &letters)?, Vec::new(), 0);
    while let Some((kind, offset, size)) = format.next_field(call, out.len())? {
        out.resize(offset, 0);
        argument += usize::from(kind != PackedKind::Padding);
        match kind {
            PackedKind::Padding => out.push(0),
            PackedKind::Characters | PackedKind::Terminated => {
                let text = call.string_argument(argument)?.as_bytes();
                let text = if size == 0 {
                    Some(&text[..])
                } else {
                    text.get(..size)
                };
                out.extend_from_slice(
                    text.ok_or_else(|| call.bad_argument_error(argument + 1, "string too short"))?,
                );
                out.extend((kind == PackedKind::Terminated).then_some(0));
            }
            _ => {
                let number = call.number_argument(argument)?;
                let bits = match kind {
                    PackedKind::Float if size == 4 => (number as f32).to_bits().into(),
                    PackedKind::Float => number.to_bits(),
                    _ => number as i128 as u64,
                };
                out.extend(bits.to_le_bytes());
                out.resize(offset + size, 0);
                format.convert_endianness(&mut out[offset..]);
            }
        }
        call.budget.check_buffer_size(out.len())?;
    }
    call.return_values(call.new_string(&out)?)
}

/// Returns the values, followed by the position of the first byte that wasn't read.
fn unpack(call: &LibraryCall<'_>) -> Result<MultiValue> {
    let (letters, data) = (
        call.string_argument(0)?.as_bytes(),
        call.string_argument(1)?.as_bytes(),
    );
    let (mut format, mut results) = (PackedFormat::new(call, &letters)?, MultiValue::new());
    let start = usize::try_from(call.integer_argument_or(2, 1)?.min(i32::MAX.into()))
        .ok()
        .and_then(|start| start.checked_sub(1));
    let mut end = start.ok_or_else(|| call.bad_argument_error(2, "offset must be 1 or greater"))?;
    while let Some((kind, offset, mut size)) = format.next_field(call, end)? {
        let too_short = || call.bad_argument_error(1, "data string too short");
        let rest = data.get(offset..).ok_or_else(too_short)?;
        if kind == PackedKind::Terminated {
            size = rest
                .iter()
                .position(|byte| *byte == 0)
                .ok_or_else(|| Error::runtime("unfinished string in data"))?;
        } else if kind == PackedKind::Characters && size == 0 {
            let previous = results.pop_back().as_ref().and_then(as_number);
            let previous =
                previous.ok_or_else(|| Error::runtime("format 'c0' needs a previous size"))?;
            size = usize::try_from(previous as i64).map_err(|_| too_short())?;
        }
        let field = rest.get(..size).ok_or_else(too_short)?;
        end = offset + size + usize::from(kind == PackedKind::Terminated);
        match kind {
            _ if results.len() == RESULTS_MAX => return Err(Error::runtime("too many results")),
            PackedKind::Padding => {}
            PackedKind::Characters | PackedKind::Terminated => {
                results.push_back(call.new_string(field)?)
            }
            _ => {
                let mut bytes = field.to_vec();
                format.convert_endianness(&mut bytes);
                let bits = bytes
                    .iter()
                    .rev()
                    .fold(0, |bits: u64, byte| bits << 8 | u64::from(*byte));
                let unused = 64 - 8 * size.clamp(1, 8);
                results.push_back(Value::Number(match kind {
                    PackedKind::Float if size == 4 => f32::from_bits(bits as u32).into(),
                    PackedKind::Float => f64::from_bits(bits),
                    PackedKind::Signed => ((bits << unused).cast_signed() >> unused) as f64,
                    _ => bits as f64,
                }));
            }
        }
    }
    results.push_back(Value::Number((end + 1) as f64));
    Ok(results)
}

fn size(call: &LibraryCall<'_>) -> Result<MultiValue> {
    let letters = call.string_argument(0)?.as_bytes();
    let (mut format, mut end) = (PackedFormat::new(call, &letters)?, 0);
    while let Some((kind, offset, size)) = format.next_field(call, end)? {
        match (kind, size) {
            (PackedKind::Terminated, _) => {
                return Err(call.bad_argument_error(0, "option 's' has no fixed size"));
            }
            (PackedKind::Characters, 0) => {
                return Err(call.bad_argument_error(0, "option 'c0' has no fixed size"));
            }
            _ => end = offset + size,
        }
    }
    call.return_values(end)
}
