//! Reply values and their encoding in RESP2 and RESP3.

use core::fmt::Display;
use std::borrow::Cow;

use bytes::Bytes;
use kvorum_base::Error;

use crate::limits::REPLY_BYTES_MAX;

/// The first character of a [`Resp::Status`] that isn't UTF-8. Each later character stands for one byte. A real simple
/// string can't contain this character.
const BINARY_STATUS: char = '\n';

/// The RESP version that a connection uses.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Protocol {
    /// RESP2, which a connection uses until the client sends `HELLO 3`.
    #[default]
    Resp2,
    /// RESP3, which adds maps, sets, doubles and a single null type.
    Resp3,
}

/// A RESP value.
#[derive(Clone, Debug, PartialEq)]
pub enum Resp {
    /// A simple string, such as `OK`.
    Status(Cow<'static, str>),
    /// An error: an uppercase code followed by a message.
    Error(String),
    /// A signed 64-bit integer.
    Integer(i64),
    /// A bulk string, which can hold arbitrary bytes.
    Bulk(Bytes),
    /// A floating-point number, such as a sorted set score.
    Double(f64),
    /// A null bulk string.
    Nil,
    /// A null array.
    NilArray,
    /// An ordered list of values.
    Array(Vec<Resp>),
    /// An unordered set of values. RESP2 encodes it as an array.
    Set(Vec<Resp>),
    /// A map of key-value pairs. RESP2 encodes it as a flat array.
    Map(Vec<[Resp; 2]>),
    /// An array of pairs. RESP2 encodes it as a flat array.
    Pairs(Vec<[Resp; 2]>),
}

impl Resp {
    /// The standard `OK` reply.
    pub const OK: Self = Self::status("OK");

    /// Creates a simple string.
    pub const fn status(word: &'static str) -> Self {
        Self::Status(Cow::Borrowed(word))
    }

    /// Creates a simple string from any bytes. Line breaks become spaces.
    pub(crate) fn status_from_bytes(bytes: &[u8]) -> Self {
        let one_line = |text: &str| text.replace(['\r', '\n'], " ");
        Self::Status(Cow::Owned(match str::from_utf8(bytes) {
            Ok(text) => one_line(text),
            Err(_) => {
                let text: String = bytes.iter().copied().map(char::from).collect();
                format!("{BINARY_STATUS}{}", one_line(&text))
            }
        }))
    }

    /// Creates an error reply with the generic code `ERR`.
    pub fn err(why: impl Display) -> Self {
        Self::Error(format!("ERR {why}"))
    }

    /// Returns the error for a reply that exceeds [`REPLY_BYTES_MAX`].
    pub fn too_long() -> Self {
        Self::err(format_args!(
            "the reply would exceed {REPLY_BYTES_MAX} bytes; request less data at a time"
        ))
    }

    /// Creates a bulk string from formatted text.
    pub fn text(text: impl Display) -> Self {
        Self::Bulk(text.to_string().into())
    }

    /// Creates an array.
    pub fn array(items: impl IntoIterator<Item = impl Into<Self>>) -> Self {
        Self::Array(items.into_iter().map(Into::into).collect())
    }

    /// Creates a map from field names to values.
    pub fn fields(fields: impl IntoIterator<Item = (&'static str, Self)>) -> Self {
        let pair = |(name, value)| [Self::text(name), value];
        Self::Map(fields.into_iter().map(pair).collect())
    }

    /// Returns the value's size in memory, in bytes. This is an upper bound on its encoded size.
    pub fn bytes(&self) -> usize {
        let held = match self {
            Self::Bulk(bytes) => bytes.len(),
            Self::Error(text) => text.len(),
            Self::Array(items) | Self::Set(items) => items.iter().map(Self::bytes).sum(),
            Self::Map(pairs) | Self::Pairs(pairs) => pairs.iter().flatten().map(Self::bytes).sum(),
            _ => 0,
        };
        size_of::<Self>() + held
    }

    /// Encodes the value in the given protocol version and appends it to `out`.
    pub fn encode(&self, protocol: Protocol, out: &mut Vec<u8>) {
        let list = |mark, count: usize, items: &[Self], out: &mut Vec<u8>| {
            write_number(mark, count as i64, out);
            items.iter().for_each(|item| item.encode(protocol, out));
        };
        match (self, protocol) {
            (Self::Status(Cow::Owned(text)), _) if text.starts_with(BINARY_STATUS) => {
                out.push(b'+');
                out.extend(text.chars().skip(1).map(|byte| byte as u8));
                out.extend_from_slice(b"\r\n");
            }
            (Self::Status(word), _) => write_line(b'+', word, out),
            // An error may quote client input, so remove line breaks that would corrupt the reply.
            (Self::Error(text), _) => write_line(b'-', &text.replace(['\r', '\n'], " "), out),
            (Self::Integer(value), _) => write_number(b':', *value, out),
            (Self::Bulk(bytes), _) => write_bulk(bytes, out),
            (Self::Double(value), Protocol::Resp2) => {
                write_bulk(format_double(*value).as_bytes(), out)
            }
            (Self::Double(value), Protocol::Resp3) => write_line(b',', &format_double(*value), out),
            (Self::Nil | Self::NilArray, Protocol::Resp3) => write_line(b'_', "", out),
            (Self::Nil, Protocol::Resp2) => write_line(b'$', "-1", out),
            (Self::NilArray, Protocol::Resp2) => write_line(b'*', "-1", out),
            (Self::Set(items), Protocol::Resp3) => list(b'~', items.len(), items, out),
            (Self::Array(items) | Self::Set(items), _) => list(b'*', items.len(), items, out),
            (Self::Map(pairs) | Self::Pairs(pairs), Protocol::Resp2) => {
                list(b'*', 2 * pairs.len(), pairs.as_flattened(), out);
            }
            (Self::Map(pairs), Protocol::Resp3) => {
                list(b'%', pairs.len(), pairs.as_flattened(), out)
            }
            (Self::Pairs(pairs), Protocol::Resp3) => {
                write_number(b'*', pairs.len() as i64, out);
                pairs.iter().for_each(|pair| list(b'*', 2, pair, out));
            }
        }
    }
}

fn write_line(mark: u8, text: &str, out: &mut Vec<u8>) {
    out.push(mark);
    out.extend_from_slice(text.as_bytes());
    out.extend_from_slice(b"\r\n");
}

fn write_number(mark: u8, value: i64, out: &mut Vec<u8>) {
    out.push(mark);
    out.extend_from_slice(itoa::Buffer::new().format(value).as_bytes());
    out.extend_from_slice(b"\r\n");
}

fn write_bulk(bytes: &[u8], out: &mut Vec<u8>) {
    write_number(b'$', bytes.len() as i64, out);
    out.extend_from_slice(bytes);
    out.extend_from_slice(b"\r\n");
}

/// Formats a number with the fewest digits that parse back to the same value.
pub(crate) fn format_double(value: f64) -> String {
    match value == 0.0 || (1e-5..1e17).contains(&value.abs()) {
        true => value.to_string(),
        false => format!("{value:e}"),
    }
}

impl From<usize> for Resp {
    fn from(count: usize) -> Self {
        Self::Integer(count as i64)
    }
}

impl From<bool> for Resp {
    fn from(holds: bool) -> Self {
        Self::Integer(holds.into())
    }
}

impl From<&Bytes> for Resp {
    fn from(bytes: &Bytes) -> Self {
        Self::Bulk(bytes.clone())
    }
}

impl<T: Into<Resp>> From<Option<T>> for Resp {
    fn from(value: Option<T>) -> Self {
        value.map_or(Self::Nil, Into::into)
    }
}

/// Converts an engine error to an error reply. Clients retry after `CLUSTERDOWN` and `TRYAGAIN`, so those codes are
/// used only if nothing was changed.
impl From<Error> for Resp {
    fn from(error: Error) -> Self {
        Self::Error(match error {
            Error::Unavailable { detail } => format!("CLUSTERDOWN {detail}"),
            Error::Overloaded { detail } => format!("TRYAGAIN {detail}"),
            Error::Ambiguous { detail } => format!("AMBIGUOUS {detail}"),
            other => format!("ERR {other}"),
        })
    }
}
