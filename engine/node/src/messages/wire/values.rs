//! The wire encodings of integers, containers, errors and stored types.

use core::time::Duration;
use std::sync::Arc;

use bytes::Bytes;

use super::{Wire, enums, unknown_tag_error};
use crate::base::codec::{Reader, put_signed, put_slice, put_varint};
use crate::base::id::Nodes;
use crate::base::limits::{MESSAGE_ITEMS_MAX, RECORD_BYTES_MAX};
use crate::base::time::nanos;
use crate::causal::{Cell, VersionVector};
use crate::replica::OwnerGroup;
use crate::ring::Topology;
use crate::types::RegisterState;
use crate::{Error, Result};

macro_rules! forms {
    ($($type:ty: |$value:ident, $out:ident| $put:expr, |$input:ident| $take:expr;)+) => {
        $(impl Wire for $type {
            fn put(&self, $out: &mut Vec<u8>) {
                let $value = self;
                $put;
            }

            fn take($input: &mut Reader<'_>) -> Result<Self> {
                $take
            }
        })+
    };
}

forms! {
    u8: |byte, out| out.push(*byte), |input| input.byte();
    u32: |number, out| put_varint(out, u64::from(*number)), |input| input.varint32();
    u64: |number, out| put_varint(out, *number), |input| input.varint();
    i64: |number, out| put_signed(out, *number), |input| input.signed();
    usize: |number, out| put_varint(out, *number as u64),
        |input| Ok(usize::try_from(input.varint()?).unwrap_or(usize::MAX));
    bool: |holds, out| out.push(u8::from(*holds)), |input| match input.byte()? {
        tag @ (0 | 1) => Ok(tag == 1),
        tag => Err(unknown_tag_error("bool", tag)),
    };
    Duration: |span, out| put_varint(out, nanos(*span)), |input| input.varint().map(Duration::from_nanos);
    Bytes: |bytes, out| put_slice(out, bytes), |input| take_slice(input).map(Bytes::copy_from_slice);
    String: |text, out| put_slice(out, text.as_bytes()), |input| Ok(String::from_utf8_lossy(take_slice(input)?).into());
    Nodes: |nodes, out| put_list(nodes, out), |input| Wire::take(input).map(Nodes::from_vec);
    OwnerGroup: |group, out| put_list(group.nodes(), out), |input| Wire::take(input).map(OwnerGroup::new);
    Cell: |cell, out| put_slice(out, &cell.encode()), |input| Cell::decode(take_slice(input)?);
    VersionVector: |seen, out| seen.encode(out), |input| VersionVector::decode(input);
    RegisterState: |state, out| state.encode(out), |input| RegisterState::decode(input);
    Arc<Topology>: |document, out| put_slice(out, &document.encode()),
        |input| Topology::decode(take_slice(input)?).map(Arc::new);
    // The `what` field of `Error::TooLarge`. It is a `&'static str`, so decoding maps the bytes to one of the known
    // literals.
    &'static str: |what, out| put_slice(out, what.as_bytes()), |input| {
        let sent = take_slice(input)?;
        let mut known = ["key", "value", "context"].into_iter();
        Ok(known.find(|what| what.as_bytes() == sent).unwrap_or("what the write would leave"))
    };
}

enums! {
    Error {
        1 Unavailable { detail },
        2 Ambiguous { detail },
        3 Conflict { detail },
        4 TooLarge { what, actual, limit },
        5 Overloaded { detail },
        6 Corruption { detail },
        7 Closed,
        8 InvalidArgument { detail },
        9 Io { detail },
        10 DiskFull { detail },
        11 PartFailed { detail },
    } else to_ambiguous_error;
}

/// Replaces an error that has no wire format. `Error` is non-exhaustive, so the compiler can't rule one out.
fn to_ambiguous_error(error: &Error) -> Error {
    let detail = error.to_string();
    Error::Ambiguous { detail }
}

fn take_slice<'a>(input: &mut Reader<'a>) -> Result<&'a [u8]> {
    input.slice(RECORD_BYTES_MAX)
}

fn put_list<T: Wire>(items: &[T], out: &mut Vec<u8>) {
    items.len().put(out);
    items.iter().for_each(|item| item.put(out));
}

impl<T: Wire> Wire for Vec<T> {
    fn put(&self, out: &mut Vec<u8>) {
        put_list(self, out);
    }

    fn take(input: &mut Reader<'_>) -> Result<Self> {
        let count = usize::take(input)?;
        if count > MESSAGE_ITEMS_MAX {
            return Err(Error::corruption(format!(
                "a list in a message has {count} items, but the limit is {MESSAGE_ITEMS_MAX}"
            )));
        }
        // Don't preallocate from the untrusted count. Grow the vector only as items are decoded.
        let mut items = Self::new();
        for _ in 0..count {
            items.push(T::take(input)?);
        }
        Ok(items)
    }
}

impl<T: Wire> Wire for Arc<[T]> {
    fn put(&self, out: &mut Vec<u8>) {
        put_list(self, out);
    }

    fn take(input: &mut Reader<'_>) -> Result<Self> {
        Vec::<T>::take(input).map(Self::from)
    }
}

impl<T: Wire + Copy + Default, const N: usize> Wire for [T; N] {
    fn put(&self, out: &mut Vec<u8>) {
        self.iter().for_each(|item| item.put(out));
    }

    fn take(input: &mut Reader<'_>) -> Result<Self> {
        let mut items = [T::default(); N];
        for item in &mut items {
            *item = T::take(input)?;
        }
        Ok(items)
    }
}

impl<T: Wire> Wire for Option<T> {
    fn put(&self, out: &mut Vec<u8>) {
        self.is_some().put(out);
        if let Some(value) = self {
            value.put(out);
        }
    }

    fn take(input: &mut Reader<'_>) -> Result<Self> {
        bool::take(input)?.then(|| T::take(input)).transpose()
    }
}

impl<T: Wire> Wire for Box<T> {
    fn put(&self, out: &mut Vec<u8>) {
        T::put(self, out);
    }

    fn take(input: &mut Reader<'_>) -> Result<Self> {
        T::take(input).map(Self::new)
    }
}

impl<A: Wire, B: Wire> Wire for (A, B) {
    fn put(&self, out: &mut Vec<u8>) {
        self.0.put(out);
        self.1.put(out);
    }

    fn take(input: &mut Reader<'_>) -> Result<Self> {
        Ok((A::take(input)?, B::take(input)?))
    }
}

impl<A: Wire, B: Wire, C: Wire> Wire for (A, B, C) {
    fn put(&self, out: &mut Vec<u8>) {
        self.0.put(out);
        self.1.put(out);
        self.2.put(out);
    }

    fn take(input: &mut Reader<'_>) -> Result<Self> {
        Ok((A::take(input)?, B::take(input)?, C::take(input)?))
    }
}
