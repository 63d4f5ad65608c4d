//! The `cjson` library, with the default settings of Lua CJSON. Lua strings are bytes and needn't be UTF-8, which rules
//! out the usual JSON crates.

use mlua::{Error, MultiValue, Result, Table, Value};

use super::budget::VALUE_NS;
use super::library::{
    LibraryCall, LibraryFn, NESTING_MAX, as_number, format_number, key_count_and_max_index,
    type_name,
};

pub(super) const FUNCTIONS: &[(&str, LibraryFn)] = &[("encode", encode), ("decode", decode)];

/// The number of significant digits in an encoded number.
const DIGITS: usize = 14;
/// Each byte that has a short escape, with the letter that follows the backslash.
const ESCAPES: [(u8, u8); 8] = [
    (b'"', b'"'),
    (b'\\', b'\\'),
    (b'/', b'/'),
    (8, b'b'),
    (b'\t', b't'),
    (b'\n', b'n'),
    (12, b'f'),
    (b'\r', b'r'),
];

fn require_single_argument(call: &LibraryCall<'_>) -> Result<Value> {
    (call.arguments.len() == 1)
        .then(|| call.value_argument(0))
        .ok_or_else(|| call.bad_argument_error(0, "expected 1 argument"))
}

fn encode(call: &LibraryCall<'_>) -> Result<MultiValue> {
    let mut out = Vec::new();
    write_value(call, &require_single_argument(call)?, 1, &mut out)?;
    call.return_values(call.new_string(&out)?)
}

fn unsupported_value_error(value: &Value, why: &str) -> Error {
    Error::runtime(format!("Cannot serialise {}: {why}", type_name(value)))
}

fn write_value(
    call: &LibraryCall<'_>,
    value: &Value,
    depth: usize,
    out: &mut Vec<u8>,
) -> Result<()> {
    call.budget.charge(2 * VALUE_NS)?;
    call.budget.check_buffer_size(out.len())?;
    match (value, as_number(value)) {
        (_, Some(number)) if number.is_finite() => {
            out.extend_from_slice(format_number(number, DIGITS).as_bytes())
        }
        (_, Some(_)) => return Err(unsupported_value_error(value, "must not be NaN or Inf")),
        (Value::Nil | Value::LightUserData(_), _) => out.extend_from_slice(b"null"),
        (Value::Boolean(holds), _) => {
            out.extend_from_slice(if *holds { b"true" } else { b"false" })
        }
        (Value::String(text), _) => write_string(call, &text.as_bytes(), out)?,
        (Value::Table(_), _) if depth > NESTING_MAX => {
            return Err(Error::runtime(format!(
                "Cannot serialise, excessive nesting ({depth})"
            )));
        }
        (Value::Table(table), _) => match key_count_and_max_index(table, call.budget)? {
            (count, Some(length)) if length > 10 && length > 2 * count => {
                return Err(unsupported_value_error(value, "excessively sparse array"));
            }
            (_, Some(length @ 1..)) => {
                for index in 1..=length {
                    out.push(if index == 1 { b'[' } else { b',' });
                    write_value(call, &table.raw_get(index)?, depth + 1, out)?;
                }
                out.push(b']');
            }
            _ => write_object(call, table, depth, out)?,
        },
        _ => return Err(unsupported_value_error(value, "type not supported")),
    }
    Ok(())
}

fn write_object(
    call: &LibraryCall<'_>,
    table: &Table,
    depth: usize,
    out: &mut Vec<u8>,
) -> Result<()> {
    out.push(b'{');
    for (index, pair) in table.pairs::<Value, Value>().enumerate() {
        let (key, value) = pair?;
        out.extend((index > 0).then_some(b','));
        let quote = match key {
            Value::String(_) => None,
            Value::Integer(_) | Value::Number(_) => Some(b'"'),
            _ => {
                return Err(unsupported_value_error(
                    &key,
                    "table key must be a number or string",
                ));
            }
        };
        out.extend(quote);
        write_value(call, &key, depth, out)?;
        out.extend(quote);
        out.push(b':');
        write_value(call, &value, depth + 1, out)?;
    }
    out.push(b'}');
    Ok(())
}

fn write_string(call: &LibraryCall<'_>, text: &[u8], out: &mut Vec<u8>) -> Result<()> {
    call.budget.charge(4 * text.len())?;
    out.push(b'"');
    for byte in text {
        match ESCAPES.iter().find(|(escaped, _)| escaped == byte) {
            Some((_, letter)) => out.extend([b'\\', *letter]),
            None if byte.is_ascii_control() => {
                call.budget.charge(VALUE_NS)?;
                out.extend_from_slice(format!("\\u{byte:04x}").as_bytes());
            }
            None => out.push(*byte),
        }
    }
    out.push(b'"');
    Ok(())
}

fn decode(call: &LibraryCall<'_>) -> Result<MultiValue> {
    require_single_argument(call)?;
    let text = call.string_argument(0)?.as_bytes();
    call.budget.charge(4 * text.len())?;
    let mut parser = JsonParser {
        call,
        text: &text,
        at: 0,
        token_at: 0,
    };
    let first = parser.next_token()?;
    let value = parser.parse_value(first, 1)?;
    match parser.next_token()? {
        JsonToken::End => call.return_values(value),
        other => Err(parser.unexpected_token_error("the end", other.name())),
    }
}

enum JsonToken {
    Mark(u8),
    Scalar(Value),
    Invalid(&'static str),
    End,
}

impl JsonToken {
    /// Returns the name that Lua CJSON uses in its errors.
    fn name(&self) -> &'static str {
        match self {
            Self::Mark(b'{') => "T_OBJ_BEGIN",
            Self::Mark(b'}') => "T_OBJ_END",
            Self::Mark(b'[') => "T_ARR_BEGIN",
            Self::Mark(b']') => "T_ARR_END",
            Self::Mark(b':') => "T_COLON",
            Self::Mark(_) => "T_COMMA",
            Self::Scalar(Value::String(_)) => "T_STRING",
            Self::Scalar(Value::Boolean(_)) => "T_BOOLEAN",
            Self::Scalar(Value::Number(_)) => "T_NUMBER",
            Self::Scalar(_) => "T_NULL",
            Self::Invalid(why) => why,
            Self::End => "T_END",
        }
    }
}

struct JsonParser<'a> {
    call: &'a LibraryCall<'a>,
    text: &'a [u8],
    at: usize,
    /// The offset that an error reports.
    token_at: usize,
}

impl JsonParser<'_> {
    fn unexpected_token_error(&self, wanted: &str, found: &str) -> Error {
        Error::runtime(format!(
            "Expected {wanted} but found {found} at character {}",
            self.token_at + 1
        ))
    }

    fn parse_value(&mut self, first: JsonToken, depth: usize) -> Result<Value> {
        let (close, wanted) = match first {
            JsonToken::Scalar(value) => return Ok(value),
            JsonToken::Mark(b'[') => (b']', "comma or array end"),
            JsonToken::Mark(b'{') => (b'}', "comma or object end"),
            other => return Err(self.unexpected_token_error("value", other.name())),
        };
        if depth > NESTING_MAX {
            return Err(Error::runtime(format!(
                "Found too many nested data structures ({depth}) at character {}",
                self.at
            )));
        }
        let (table, mut token) = (self.call.lua.create_table()?, self.next_token()?);
        if matches!(token, JsonToken::Mark(mark) if mark == close) {
            return Ok(Value::Table(table));
        }
        for index in 1.. {
            let key = match token {
                _ if close == b']' => Value::Integer(index),
                JsonToken::Scalar(key @ Value::String(_)) => match self.next_token()? {
                    JsonToken::Mark(b':') => {
                        token = self.next_token()?;
                        key
                    }
                    other => return Err(self.unexpected_token_error("colon", other.name())),
                },
                other => return Err(self.unexpected_token_error("object key string", other.name())),
            };
            table.raw_set(key, self.parse_value(token, depth + 1)?)?;
            token = match self.next_token()? {
                JsonToken::Mark(b',') => self.next_token()?,
                JsonToken::Mark(mark) if mark == close => break,
                other => return Err(self.unexpected_token_error(wanted, other.name())),
            };
        }
        Ok(Value::Table(table))
    }

    fn next_token(&mut self) -> Result<JsonToken> {
        self.call.budget.charge(VALUE_NS)?;
        let rest = self.text[self.at..].trim_ascii_start();
        self.token_at = self.text.len() - rest.len();
        let (token, length) = match rest {
            [] => (JsonToken::End, 0),
            [mark @ (b'{' | b'}' | b'[' | b']' | b':' | b','), ..] => (JsonToken::Mark(*mark), 1),
            [b'"', ..] => return self.parse_string(),
            [b'-' | b'+' | b'0'..=b'9', ..] => {
                let length = number_prefix_len(rest);
                let number = str::from_utf8(&rest[..length])
                    .ok()
                    .and_then(|text| text.parse().ok());
                (
                    number.map_or(JsonToken::Invalid("invalid number"), |number| {
                        JsonToken::Scalar(Value::Number(number))
                    }),
                    length,
                )
            }
            _ if rest.starts_with(b"true") => (JsonToken::Scalar(Value::Boolean(true)), 4),
            _ if rest.starts_with(b"false") => (JsonToken::Scalar(Value::Boolean(false)), 5),
            _ if rest.starts_with(b"null") => (JsonToken::Scalar(Value::NULL), 4),
            _ => (JsonToken::Invalid("invalid token"), 0),
        };
        self.at = self.token_at + length;
        Ok(token)
    }

    fn parse_string(&mut self) -> Result<JsonToken> {
        let (mut rest, mut out) = (&self.text[self.token_at + 1..], Vec::new());
        let why = loop {
            rest = match rest {
                [] | [0, ..] => break "unexpected end of string",
                [b'"', rest @ ..] => {
                    self.at = self.text.len() - rest.len();
                    return self.call.new_string(&out).map(JsonToken::Scalar);
                }
                [b'\\', b'u', ..] => {
                    let Some(Ok(letter)) =
                        char::decode_utf16(rest.chunks(6).map_while(parse_unicode_escape)).next()
                    else {
                        break "invalid unicode escape code";
                    };
                    out.extend_from_slice(letter.encode_utf8(&mut [0; 4]).as_bytes());
                    &rest[6 * letter.len_utf16()..]
                }
                [b'\\', escape @ ..] => {
                    let Some((byte, _)) = ESCAPES
                        .iter()
                        .find(|(_, letter)| escape.first() == Some(letter))
                    else {
                        break "invalid escape code";
                    };
                    out.push(*byte);
                    &escape[1..]
                }
                [byte, rest @ ..] => {
                    out.push(*byte);
                    rest
                }
            };
        };
        self.token_at = self.text.len() - rest.len();
        Ok(JsonToken::Invalid(why))
    }
}

/// Parses an escape such as `\u00e9`.
fn parse_unicode_escape(escape: &[u8]) -> Option<u16> {
    let digits = escape
        .strip_prefix(b"\\u")
        .filter(|digits| digits.len() == 4)?;
    digits.iter().try_fold(0, |unit, digit| {
        Some(unit << 4 | char::from(*digit).to_digit(16)? as u16)
    })
}

/// Returns the length of the number at the start of a text. Like C's `strtod`, it takes the longest valid prefix.
fn number_prefix_len(text: &[u8]) -> usize {
    let skip_one =
        |at: usize, of: &[u8]| at + usize::from(text.get(at).is_some_and(|byte| of.contains(byte)));
    let skip_digits = |at: usize| {
        at + text[at..]
            .iter()
            .take_while(|byte| byte.is_ascii_digit())
            .count()
    };
    let mantissa = skip_digits(skip_one(skip_digits(skip_one(0, b"+-")), b"."));
    let mark = skip_one(mantissa, b"eE");
    let sign = skip_one(mark, b"+-");
    match skip_digits(sign) {
        end if mark > mantissa && end > sign => end,
        _ => mantissa,
    }
}
