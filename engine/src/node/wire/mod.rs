//! A [`Message`] as bytes, for a driver that carries it over a network.
//!
//! Numbers are varints, bytes and lists stand behind their length, a struct is its fields in order, and an enum is a tag
//! and its fields. What has a form on the disk keeps it here. A tag is never given another meaning, and a change of any
//! form is a new [`WIRE_VERSION`].

mod messages;
mod values;

use super::Message;
use crate::Result;
use crate::base::codec::Reader;

/// The version of the forms, those in this module and each part's own.
pub const WIRE_VERSION: u32 = 2;

/// What can be sent.
pub(super) trait Wire: Sized {
    fn put(&self, out: &mut Vec<u8>);
    fn take(input: &mut Reader<'_>) -> Result<Self>;
}

impl Message {
    /// Appends its bytes.
    pub fn encode(&self, out: &mut Vec<u8>) {
        self.put(out);
    }

    /// The message behind its bytes.
    ///
    /// # Errors
    /// [`Error::Corruption`](crate::Error::Corruption) when they make no sense.
    pub fn decode(bytes: &[u8]) -> Result<Self> {
        let mut input = Reader::new(bytes);
        let message = Self::take(&mut input)?;
        input.end()?;
        Ok(message)
    }
}

/// Both directions from one list of fields, so that they cannot differ.
macro_rules! structs {
    ($($type:ty { $($field:tt),+ })+) => {
        $(impl $crate::node::wire::Wire for $type {
            fn put(&self, out: &mut Vec<u8>) {
                $($crate::node::wire::Wire::put(&self.$field, out);)+
            }

            fn take(input: &mut $crate::base::codec::Reader<'_>) -> $crate::Result<Self> {
                Ok(Self { $($field: $crate::node::wire::Wire::take(input)?),+ })
            }
        })+
    };
}

/// The same from a list of variants; one that is missing does not compile.
macro_rules! enums {
    ($($type:ty { $($tag:literal $variant:ident $(($($place:ident),+))? $({$($field:ident),+})?,)+ })+) => {
        $(impl $crate::node::wire::Wire for $type {
            fn put(&self, out: &mut Vec<u8>) {
                match self {
                    $(Self::$variant $(($($place),+))? $({$($field),+})? => {
                        out.push($tag);
                        $($($crate::node::wire::Wire::put($place, out);)+)?
                        $($($crate::node::wire::Wire::put($field, out);)+)?
                    })+
                }
            }

            fn take(input: &mut $crate::base::codec::Reader<'_>) -> $crate::Result<Self> {
                match input.byte()? {
                    $($tag => {
                        $($(let $place = $crate::node::wire::Wire::take(input)?;)+)?
                        $($(let $field = $crate::node::wire::Wire::take(input)?;)+)?
                        Ok(Self::$variant $(($($place),+))? $({$($field),+})?)
                    })+
                    tag => Err($crate::node::wire::unknown_tag(stringify!($type), tag)),
                }
            }
        })+
    };
}

pub(super) use {enums, structs};

#[cold]
pub(super) fn unknown_tag(of: &str, tag: u8) -> crate::Error {
    crate::Error::corruption(format!("no {of} has the tag {tag}"))
}
