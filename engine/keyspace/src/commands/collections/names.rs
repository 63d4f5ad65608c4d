//! Turns a member or field of any length into a short key.
//!
//! ```text
//! key = name                                  if the name has at most 64 bytes
//!     | first 64 bytes  SHA-1:20  XXH3:8      otherwise
//! ```
//!
//! The length of a key tells the two forms apart. A long name is stored in full once, under the tag `t` followed by its
//! key. SHA-1 has published collisions, so the XXH3 hash is added to give colliding names different keys.

use bytes::Bytes;
use kvorum_base::hash::hash64;

use super::{read_required_element, tagged_key};
use crate::data::{DataKey, Fallible, KeyRecord, Keyspace};

/// The number of bytes of a name that its key contains.
pub(super) const PREFIX_BYTES: usize = 64;
const TEXT: u8 = b't';

pub(super) fn key_for_name(name: &[u8]) -> DataKey {
    let mut key = DataKey::from_slice(&name[..name.len().min(PREFIX_BYTES)]);
    if is_long(name) {
        key.extend_from_slice(&sha1_smol::Sha1::from(name).digest().bytes());
        key.extend_from_slice(&hash64(name).to_be_bytes());
    }
    key
}

/// Returns the stored size of a name, in bytes. Each layout has its key twice: once to look it up, and once to list it.
pub(in crate::commands) fn stored_size(name: &[u8]) -> usize {
    match is_long(name) {
        true => 3 * key_for_name(name).len() + name.len(),
        false => 2 * name.len(),
    }
}

/// Returns whether a name needs a digest, or whether a key has one.
pub(super) fn is_long(name_or_key: &[u8]) -> bool {
    name_or_key.len() > PREFIX_BYTES
}

/// Returns the name that a key stands for.
pub(super) fn load_full_name(
    keyspace: &mut Keyspace<'_>,
    of: &KeyRecord,
    key: Bytes,
) -> Fallible<Bytes> {
    if is_long(&key) {
        read_required_element(keyspace, of, &tagged_key(TEXT, &key))
    } else {
        Ok(key)
    }
}

/// Stores a name if its key doesn't contain all of it.
pub(super) fn store_if_long(
    keyspace: &mut Keyspace<'_>,
    of: &KeyRecord,
    key: &[u8],
    name: &Bytes,
) -> Fallible<()> {
    if is_long(key) {
        keyspace.put_element(of, &tagged_key(TEXT, key), name.clone())
    } else {
        Ok(())
    }
}

/// Deletes what [`store_if_long`] has stored.
pub(super) fn delete_if_long(
    keyspace: &mut Keyspace<'_>,
    of: &KeyRecord,
    key: &[u8],
) -> Fallible<()> {
    if is_long(key) {
        keyspace.delete_element(of, &tagged_key(TEXT, key))
    } else {
        Ok(())
    }
}
