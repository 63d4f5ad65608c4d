//! Atomic write batches and their encoding in the WAL.
//!
//! A batch is encoded into a single buffer as it is built, and that buffer is the payload of its WAL frame. Writing a
//! batch is therefore a plain copy, and decoding it is zero-copy. Operations are stored back to back, and lengths are
//! LEB128 varints.
//!
//! ```text
//! put          = 1  key-length  key  value-length  value
//! delete       = 2  key-length  key
//! put with TTL = 3  key-length  key  value-length  value  deadline-ms (varint)
//! range delete = 4  from-length  from  to-length  to
//! ```
//!
//! The operations of a batch get consecutive sequence numbers, starting at the batch's first sequence number.

#[cfg(test)]
mod tests;

use crate::base::codec::{Reader, put_slice, put_varint};
use crate::base::limits::{KEY_BYTES_MAX, RECORD_BYTES_MAX};
use crate::entry::NEVER_MS;
use crate::{Error, Result};

/// The maximum number of bytes that a node may add to a client's key before storing it.
const KEY_ENVELOPE_BYTES_MAX: usize = 64;
/// The maximum length of a key in the store, in bytes: the longest client key plus the bytes that the node adds to it.
pub const STORED_KEY_BYTES_MAX: usize = KEY_BYTES_MAX + KEY_ENVELOPE_BYTES_MAX;
/// The maximum length of a range delete's bound, in bytes. This is one more than the longest key, because appending a
/// zero byte to a key gives its immediate successor.
pub const RANGE_BOUND_BYTES_MAX: usize = STORED_KEY_BYTES_MAX + 1;

const TAG_PUT: u8 = 1;
const TAG_DELETE: u8 = 2;
const TAG_PUT_UNTIL: u8 = 3;
const TAG_DELETE_RANGE: u8 = 4;

/// The buffer space to reserve for an operation's tag and two length fields, in bytes.
const OPERATION_OVERHEAD_BYTES: usize = 16;

/// A decoded operation that borrows its key and value from the batch's buffer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BatchOperation<'a> {
    /// Sets a key to a value, optionally with an expiration time.
    Put {
        /// The key that the operation applies to.
        key: &'a [u8],
        /// The value to store.
        value: &'a [u8],
        /// The expiration time in milliseconds since the Unix epoch, or [`NEVER_MS`] if the value doesn't expire.
        deadline_ms: u64,
    },
    /// Deletes a key.
    Delete {
        /// The key that the operation applies to.
        key: &'a [u8],
    },
    /// Deletes every key in `from..to`. `from` is always less than `to`.
    DeleteRange {
        /// The start of the range (inclusive).
        from: &'a [u8],
        /// The end of the range (exclusive).
        to: &'a [u8],
    },
}

/// A group of puts and deletes that the store applies atomically and in order.
///
/// ```
/// use kvorum::storage::wal::WriteBatch;
///
/// let mut batch = WriteBatch::new();
/// batch.put("cart", "milk").delete("wishlist").delete_range("tmp/", "tmp0");
/// assert_eq!(batch.len(), 3);
/// ```
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct WriteBatch {
    bytes: Vec<u8>,
    operations: usize,
    user_bytes: usize,
    key_bytes_longest: usize,
    bound_bytes_longest: usize,
}

impl WriteBatch {
    /// Creates an empty batch.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Creates an empty batch with capacity for `bytes` bytes of encoded operations.
    #[must_use]
    pub fn with_capacity(bytes: usize) -> Self {
        Self {
            bytes: Vec::with_capacity(bytes),
            ..Self::default()
        }
    }

    /// Adds an operation that sets `key` to `value`.
    pub fn put(&mut self, key: impl AsRef<[u8]>, value: impl AsRef<[u8]>) -> &mut Self {
        self.add_put(TAG_PUT, key.as_ref(), value.as_ref());
        self
    }

    /// Adds an operation that sets `key` to a `value` that expires at `deadline_ms` (milliseconds since the Unix
    /// epoch). A deadline of [`NEVER_MS`] is equivalent to [`put`](Self::put).
    pub fn put_until(
        &mut self,
        key: impl AsRef<[u8]>,
        value: impl AsRef<[u8]>,
        deadline_ms: u64,
    ) -> &mut Self {
        if deadline_ms == NEVER_MS {
            return self.put(key, value);
        }
        self.add_put(TAG_PUT_UNTIL, key.as_ref(), value.as_ref());
        put_varint(&mut self.bytes, deadline_ms);
        self
    }

    /// Adds an operation that deletes `key`. Deleting a key that doesn't exist is not an error.
    pub fn delete(&mut self, key: impl AsRef<[u8]>) -> &mut Self {
        let key = key.as_ref();
        self.begin_operation(TAG_DELETE, key.len());
        self.key_bytes_longest = self.key_bytes_longest.max(key.len());
        put_slice(&mut self.bytes, key);
        self
    }

    /// Adds an operation that deletes every key in `from..to` (`to` is exclusive). Adds nothing if the range is empty,
    /// that is, if `from >= to`.
    pub fn delete_range(&mut self, from: impl AsRef<[u8]>, to: impl AsRef<[u8]>) -> &mut Self {
        let (from, to) = (from.as_ref(), to.as_ref());
        if from >= to {
            return self;
        }
        self.begin_operation(TAG_DELETE_RANGE, from.len() + to.len());
        self.bound_bytes_longest = self.bound_bytes_longest.max(from.len()).max(to.len());
        put_slice(&mut self.bytes, from);
        put_slice(&mut self.bytes, to);
        self
    }

    /// Returns the number of operations in the batch. Each one uses one sequence number.
    #[must_use]
    pub fn len(&self) -> usize {
        self.operations
    }

    /// Returns whether the batch has no operations.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.operations == 0
    }

    /// Returns the encoded size of the batch, in bytes. A batch larger than [`RECORD_BYTES_MAX`] can't be written.
    #[must_use]
    pub fn record_bytes(&self) -> usize {
        self.bytes.len()
    }

    /// Returns the total size of the batch's keys and values in bytes, excluding encoding overhead.
    #[must_use]
    pub fn user_bytes(&self) -> usize {
        self.user_bytes
    }

    /// Returns the encoded batch, as it is written to the WAL.
    #[must_use]
    pub fn payload(&self) -> &[u8] {
        &self.bytes
    }

    /// Removes all operations from the batch, keeping its allocated memory for reuse.
    pub fn clear(&mut self) {
        self.bytes.clear();
        self.operations = 0;
        self.user_bytes = 0;
        self.key_bytes_longest = 0;
        self.bound_bytes_longest = 0;
    }

    /// Checks the batch against the size limits, so that recovery will be able to decode it.
    ///
    /// # Errors
    /// Returns [`TooLarge`](Error::TooLarge) if a key exceeds [`STORED_KEY_BYTES_MAX`], a range bound exceeds
    /// [`RANGE_BOUND_BYTES_MAX`], or the batch exceeds [`RECORD_BYTES_MAX`].
    pub fn check(&self) -> Result<()> {
        check_size_limit("stored key", self.key_bytes_longest, STORED_KEY_BYTES_MAX)?;
        let bound = self.bound_bytes_longest;
        check_size_limit("bound of a range delete", bound, RANGE_BOUND_BYTES_MAX)?;
        check_size_limit("write batch", self.bytes.len(), RECORD_BYTES_MAX)
    }

    /// Returns an iterator over the batch's operations, in the order they were added.
    #[must_use]
    pub fn operations(&self) -> BatchOperations<'_> {
        BatchOperations { rest: &self.bytes }
    }

    /// Returns a borrowed view of the batch, in the form that WAL recovery produces.
    #[must_use]
    pub fn view(&self) -> BatchView<'_> {
        BatchView {
            bytes: &self.bytes,
            operations: self.operations,
        }
    }

    fn begin_operation(&mut self, tag: u8, slice_bytes: usize) {
        self.bytes.reserve(slice_bytes + OPERATION_OVERHEAD_BYTES);
        self.bytes.push(tag);
        self.operations += 1;
        self.user_bytes += slice_bytes;
    }

    fn add_put(&mut self, tag: u8, key: &[u8], value: &[u8]) {
        self.begin_operation(tag, key.len() + value.len());
        self.key_bytes_longest = self.key_bytes_longest.max(key.len());
        put_slice(&mut self.bytes, key);
        put_slice(&mut self.bytes, value);
    }
}

/// A borrowed view of an encoded write batch that has already been validated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BatchView<'a> {
    bytes: &'a [u8],
    operations: usize,
}

impl<'a> BatchView<'a> {
    /// Validates all of `payload`, which may be untrusted, and returns a view of it.
    ///
    /// # Errors
    /// Returns [`Corruption`](Error::Corruption) if the payload is malformed, an operation exceeds a size limit, or a
    /// range delete has an empty range.
    pub fn validate(payload: &'a [u8]) -> Result<Self> {
        check_size_limit("write batch", payload.len(), RECORD_BYTES_MAX)
            .map_err(|error| Error::corruption(error.to_string()))?;
        let mut reader = Reader::new(payload);
        let mut operations = 0;
        while !reader.rest().is_empty() {
            validate_and_skip_operation(&mut reader)?;
            operations += 1;
        }
        Ok(Self {
            bytes: payload,
            operations,
        })
    }

    /// Returns the number of operations in the batch.
    #[must_use]
    pub fn len(&self) -> usize {
        self.operations
    }

    /// Returns whether the batch has no operations.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.operations == 0
    }

    /// Returns the encoded batch.
    #[must_use]
    pub fn payload(&self) -> &'a [u8] {
        self.bytes
    }

    /// Returns an iterator over the batch's operations, in the order they were added.
    #[must_use]
    pub fn operations(&self) -> BatchOperations<'a> {
        BatchOperations { rest: self.bytes }
    }
}

/// An iterator over the operations of a batch.
#[derive(Clone, Debug)]
pub struct BatchOperations<'a> {
    rest: &'a [u8],
}

impl<'a> Iterator for BatchOperations<'a> {
    type Item = BatchOperation<'a>;

    #[inline]
    fn next(&mut self) -> Option<BatchOperation<'a>> {
        let (&tag, rest) = self.rest.split_first()?;
        self.rest = rest;
        let first = self.read_slice();
        Some(match tag {
            TAG_PUT => BatchOperation::Put {
                key: first,
                value: self.read_slice(),
                deadline_ms: NEVER_MS,
            },
            TAG_PUT_UNTIL => BatchOperation::Put {
                key: first,
                value: self.read_slice(),
                deadline_ms: self.read_varint(),
            },
            TAG_DELETE => BatchOperation::Delete { key: first },
            _ => BatchOperation::DeleteRange {
                from: first,
                to: self.read_slice(),
            },
        })
    }
}

impl<'a> BatchOperations<'a> {
    #[inline]
    fn read_slice(&mut self) -> &'a [u8] {
        let length = self.read_varint() as usize;
        let (slice, rest) = self.rest.split_at(length);
        self.rest = rest;
        slice
    }

    /// Decodes the next varint without error checks. The bytes came from a `WriteBatch` or passed
    /// [`BatchView::validate`], so the varint is known to be complete.
    #[inline]
    fn read_varint(&mut self) -> u64 {
        let mut value = 0_u64;
        for (index, &byte) in self.rest.iter().enumerate() {
            value |= u64::from(byte & 0x7f).wrapping_shl(7 * index as u32);
            if byte & 0x80 == 0 {
                self.rest = &self.rest[index + 1..];
                break;
            }
        }
        value
    }
}

/// Validates and skips one encoded operation. This makes all the checks that [`BatchOperations`] omits when decoding.
fn validate_and_skip_operation(reader: &mut Reader<'_>) -> Result<()> {
    match reader.byte()? {
        TAG_PUT => {
            reader.slice(STORED_KEY_BYTES_MAX)?;
            reader.slice(RECORD_BYTES_MAX)?;
        }
        TAG_PUT_UNTIL => {
            reader.slice(STORED_KEY_BYTES_MAX)?;
            reader.slice(RECORD_BYTES_MAX)?;
            reader.varint()?;
        }
        TAG_DELETE => {
            reader.slice(STORED_KEY_BYTES_MAX)?;
        }
        TAG_DELETE_RANGE => {
            let from = reader.slice(RANGE_BOUND_BYTES_MAX)?;
            let to = reader.slice(RANGE_BOUND_BYTES_MAX)?;
            if from >= to {
                return Err(Error::corruption("a range delete has an empty key range"));
            }
        }
        tag => {
            return Err(Error::corruption(format!(
                "a write batch has the unknown operation tag {tag}"
            )));
        }
    }
    Ok(())
}

fn check_size_limit(what: &'static str, actual: usize, limit: usize) -> Result<()> {
    if actual <= limit {
        return Ok(());
    }
    Err(Error::TooLarge {
        what,
        actual,
        limit,
    })
}
