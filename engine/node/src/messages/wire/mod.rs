//! The wire format of a [`Message`], for drivers that send messages over a network.
//!
//! Integers are varints. Byte strings and lists are prefixed with their length. A struct is its fields in order, and an
//! enum is a tag followed by its fields. Types that have an on-disk encoding use the same encoding here. A tag is never
//! reused, and any change to an encoding requires a new [`WIRE_VERSION`].

mod tags;
mod values;

use super::Message;
use crate::Result;
use crate::base::codec::Reader;

/// The version of the wire format, which covers the encodings of all messages.
pub const WIRE_VERSION: u32 = 3;

/// A type that can be serialized to and deserialized from the wire format.
pub(crate) trait Wire: Sized {
    fn put(&self, out: &mut Vec<u8>);
    fn take(input: &mut Reader<'_>) -> Result<Self>;
}

impl Message {
    /// Appends the serialized message to `out`.
    pub fn encode(&self, out: &mut Vec<u8>) {
        self.put(out);
    }

    /// Deserializes a message.
    ///
    /// # Errors
    /// Returns [`Error::Corruption`](crate::Error::Corruption) if the bytes are malformed.
    pub fn decode(bytes: &[u8]) -> Result<Self> {
        let mut input = Reader::new(bytes);
        let message = Self::take(&mut input)?;
        input.end()?;
        Ok(message)
    }
}

/// Implements `Wire` for structs. The encoder and the decoder are generated from one list of fields, so they can't
/// diverge.
macro_rules! structs {
    ($($type:ty { $($field:tt),+ })+) => {
        $(impl $crate::messages::wire::Wire for $type {
            fn put(&self, out: &mut Vec<u8>) {
                $($crate::messages::wire::Wire::put(&self.$field, out);)+
            }

            fn take(input: &mut $crate::base::codec::Reader<'_>) -> $crate::Result<Self> {
                Ok(Self { $($field: $crate::messages::wire::Wire::take(input)?),+ })
            }
        })+
    };
}

/// Implements `Wire` for enums from a list of tags and variants. Omitting a variant is a compile error.
macro_rules! enums {
    ($($type:ty { $($tag:literal $variant:ident $(($($place:ident),+))? $({$($field:ident),+})?,)+ } $(else $fallback:expr;)?)+) => {
        $(impl $crate::messages::wire::Wire for $type {
            fn put(&self, out: &mut Vec<u8>) {
                match self {
                    $(Self::$variant $(($($place),+))? $({$($field),+})? => {
                        out.push($tag);
                        $($($crate::messages::wire::Wire::put($place, out);)+)?
                        $($($crate::messages::wire::Wire::put($field, out);)+)?
                    })+
                    $(other => $crate::messages::wire::Wire::put(&$fallback(other), out),)?
                }
            }

            fn take(input: &mut $crate::base::codec::Reader<'_>) -> $crate::Result<Self> {
                match input.byte()? {
                    $($tag => {
                        $($(let $place = $crate::messages::wire::Wire::take(input)?;)+)?
                        $($(let $field = $crate::messages::wire::Wire::take(input)?;)+)?
                        Ok(Self::$variant $(($($place),+))? $({$($field),+})?)
                    })+
                    tag => Err($crate::messages::wire::unknown_tag_error(stringify!($type), tag)),
                }
            }
        })+
    };
}

pub(crate) use {enums, structs};

#[cold]
pub(crate) fn unknown_tag_error(of: &str, tag: u8) -> crate::Error {
    crate::Error::corruption(format!("a message has the unknown tag {tag} for {of}"))
}
