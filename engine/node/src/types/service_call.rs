//! What a Raft partition does for the services above it: it locks keys, records its changes and stores index entries.
//!
//! A service is an ordinary client, so its calls travel as requests for keys in reserved tables. They get the same
//! routing, retries and deduplication as any other request.
//!
//! ```text
//!  KEY_CALLS <key>                    goes to the partition of that key in the default table
//!  PARTITION_CALLS <point> [<query>]  goes to the partition that covers the point
//! ```

use bytes::Bytes;

use super::command::{put_optional_varint, read_optional_varint};
use super::partition::PartitionId;
use super::register::{Condition, Edit, RegisterState};
use super::request::RequestKind;
use super::table::{TableId, client_key};
use crate::base::codec::{Reader, put_slice, put_varint};
use crate::base::hash::{hash64, hash64_with};
use crate::base::limits::{RECORD_BYTES_MAX, TABLES_MAX};
use crate::base::text::format_on_one_line;
use crate::base::time::Wall;
use crate::{Error, Result};

/// The first table that is reserved for services. A default TTL doesn't apply to these tables.
pub const KEY_CALLS: TableId = TABLES_MAX as TableId;
/// The table of the calls that address a point in the hash space.
pub const PARTITION_CALLS: TableId = KEY_CALLS + 1;
/// An ordinary table, in which services keep coordinator records, checkpoints, manifests and chunks.
pub const SERVICE_DATA: TableId = KEY_CALLS + 2;

/// The length of the key that [`key_for_partition_point`] returns.
pub(crate) const POINT_KEY_BYTES: usize = 5;
const DESCRIBED_CHARS_MAX: usize = 24;

/// A write that a service asks a partition to log and apply.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ServiceWrite {
    /// Checks the request's conditions, computes the result of its edit and locks the key.
    Prepare {
        /// The transaction's number. Later transactions have higher numbers.
        transaction: u64,
        /// Whether the transaction only checks the key, so that the edit is ignored.
        is_check: bool,
        /// The lowest result that an increment may have.
        minimum: Option<i64>,
    },
    /// Applies this transaction's prepared write and unlocks the key. Repeating it has no effect.
    Commit(u64),
    /// Unlocks the key, or rejects this transaction's prepare if that is still on its way.
    Abort(u64),
    /// Applies the request's edit with another cluster's [revision](KeyChange::revision) and deadline, unless the key
    /// already has a later revision. The key is in this table.
    Import(TableId, u64, Option<Wall>),
    /// Stores the request's value as the result of the key's write with this idempotency key.
    ImportRetry(u64),
    /// Adds an entry to a global index, or removes it, unless the entry already has a later revision.
    IndexEntry {
        /// The name of the list of keys, which identifies the index and the indexed value.
        list: Bytes,
        /// The key that has or had the value.
        key: Bytes,
        /// The revision of that key.
        revision: u64,
        /// Whether the key has the value at that revision.
        is_live: bool,
    },
    /// Starts to record changes, and keeps each for this many milliseconds.
    EnableStream(u64),
    /// Builds a local index on this field, and maintains it with every later write.
    EnableLocalIndex(Bytes),
    /// Raises the fence number, which [`fenced_tables`] explains.
    Fence(u64),
    /// Makes new keys start above this version.
    RaiseVersions(u64),
}

/// A read of one partition. The answer is a page whose cursor is set if more rows follow.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ServiceQuery {
    /// Only the [`PartitionStatus`], which every answer includes.
    Status,
    /// The encoded [`KeyChange`] records, under their sequence numbers.
    Changes,
    /// The keys that follow this table-prefixed prefix, with their encoded states.
    Rows(Bytes),
    /// The results of the default table's recent writes, under their keys and big-endian idempotency keys.
    Retries,
    /// The keys that transactions have locked.
    Locks,
    /// The keys in this list of a global index.
    GlobalIndex(Bytes),
    /// The keys in this list of a local index.
    LocalIndex(Bytes),
}

/// The state of the partition that answered a [`ServiceQuery`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct PartitionStatus {
    /// How often the partition's range has been halved.
    pub depth: u8,
    /// The sequence number of the latest change. After a split, both halves continue from their parent's number.
    pub last_change: u64,
    /// The highest sequence number that the retention limit has removed.
    pub trimmed_through: u64,
    /// The highest version of any removed key.
    pub removed_version: u64,
}

/// One record of the change stream, with the key's state before and after the change.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct KeyChange {
    /// The key, without its table.
    pub key: Bytes,
    /// The previous state, or `None` if the change created the key.
    pub old: Option<RegisterState>,
    /// The new state, or `None` if the key was deleted or has expired.
    pub new: Option<RegisterState>,
}

/// A step of a partition's state machine, which the simulator's checkers observe.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub enum AppliedEvent {
    /// A key of the default table has changed, through this transaction if there is one.
    Changed(Box<KeyChange>, Option<u64>),
    /// A transaction has prepared a key, which had this revision and value.
    Prepared(u64, Bytes, u64, Option<Bytes>),
    /// A transaction has unlocked a key, and committed it if the flag is set.
    Unlocked(u64, Bytes, bool),
}

/// Returns a number that orders the states of one key. Removing a version comes after writing it, and before the next.
#[must_use]
pub fn key_revision(version: u64, has_value: bool) -> u64 {
    version.saturating_mul(2) | u64::from(!has_value)
}

/// Returns the tables that reject writes and strong reads at a fence number.
/// Each attempt at a cutover counts up by three: it stops the
/// clients, then the services, and lets both continue if it fails. A delayed message with a lower number has no effect.
#[must_use]
pub fn fenced_tables(fence: u64) -> &'static [TableId] {
    &[0, SERVICE_DATA][..(fence % 3) as usize]
}

/// Returns the key that addresses the partition that covers `point`.
#[must_use]
pub fn key_for_partition_point(point: PartitionId) -> Bytes {
    [&[PARTITION_CALLS][..], &point.to_bytes()].concat().into()
}

/// Returns what an index stores for a value, which is a JSON object or text for [`extract_indexed_field`].
#[doc(hidden)]
#[must_use]
pub fn indexed_term(value: &Bytes, field: &[u8]) -> Option<Bytes> {
    let members = value.trim_ascii_start().strip_prefix(b"{");
    if !field.is_empty() && members.is_some_and(|it| it.trim_ascii_start().starts_with(b"\"")) {
        return super::json_field::read_json_field(value, field).map(Bytes::from);
    }
    extract_indexed_field(value, field).map(|it| value.slice_ref(it))
}

/// Returns one field of text such as `name:Ann,city:Oslo`, or all of it if `field` is empty. Spaces may follow a comma.
#[must_use]
pub fn extract_indexed_field<'a>(value: &'a [u8], field: &[u8]) -> Option<&'a [u8]> {
    if field.is_empty() {
        return Some(value);
    }
    let mut parts = value.split(|byte| *byte == b',');
    parts.find_map(|part| {
        part.trim_ascii_start()
            .strip_prefix(field)?
            .strip_prefix(b":")
    })
}

/// Returns the name of the list that holds the keys with the value `term` in `index`. It is a 128-bit hash, because an
/// entry's name must have room for a key of the maximum length.
#[must_use]
pub fn index_list_name(index: &[u8], term: &[u8]) -> Bytes {
    let seed = hash64(index);
    [seed, !seed]
        .map(|seed| hash64_with(seed, term).to_be_bytes())
        .concat()
        .into()
}

/// Reads a byte string that [`put_slice`] wrote.
///
/// # Errors
/// Returns [`Error::Corruption`] if the input is malformed.
pub fn read_length_prefixed_bytes(input: &mut Reader<'_>) -> Result<Bytes> {
    input.slice(RECORD_BYTES_MAX).map(Bytes::copy_from_slice)
}

/// Describes a service's call for a trace, or returns `None` for an ordinary request. A read has no `conditions`.
#[must_use]
pub fn describe_call(key: &[u8], conditions: Option<&[Condition]>) -> Option<String> {
    let shown = |bytes: &[u8]| format_on_one_line(bytes, DESCRIBED_CHARS_MAX);
    let name = match *key.first()? {
        KEY_CALLS => shown(client_key(key)),
        PARTITION_CALLS => PartitionId::of_key(key, 1).to_string(),
        SERVICE_DATA if conditions.is_some() => {
            return Some(format!("write {}", shown(client_key(key))));
        }
        _ => return None,
    };
    let Ok((write, _)) = ServiceWrite::from_conditions(conditions.unwrap_or_default()) else {
        return Some(match ServiceQuery::from_key(key).map(|(query, _)| query) {
            Err(_) => format!("get {name} unless locked"),
            Ok(ServiceQuery::Status) => format!("get the status of {name}"),
            Ok(ServiceQuery::Changes) => format!("poll {name}"),
            Ok(ServiceQuery::Rows(_) | ServiceQuery::Retries) => format!("scan {name}"),
            Ok(ServiceQuery::Locks) => format!("list the locks of {name}"),
            Ok(ServiceQuery::GlobalIndex(_)) => "query the index".to_owned(),
            Ok(ServiceQuery::LocalIndex(_)) => format!("query {name}"),
        });
    };
    Some(match write {
        ServiceWrite::Prepare { transaction, .. } => format!("prepare {name} for T{transaction}"),
        ServiceWrite::Commit(transaction) => format!("commit {name} for T{transaction}"),
        ServiceWrite::Abort(transaction) => format!("abort {name} for T{transaction}"),
        ServiceWrite::Import(..) | ServiceWrite::ImportRetry(_) => format!("import {name}"),
        ServiceWrite::IndexEntry { key, is_live, .. } => match is_live {
            true => format!("index {}", shown(&key)),
            false => format!("unindex {}", shown(&key)),
        },
        ServiceWrite::EnableStream(_) => format!("start the stream of {name}"),
        ServiceWrite::EnableLocalIndex(_) => format!("build a local index in {name}"),
        ServiceWrite::Fence(number) if !fenced_tables(number).is_empty() => {
            format!("block writes to {name}")
        }
        ServiceWrite::Fence(_) => format!("allow writes to {name}"),
        ServiceWrite::RaiseVersions(_) => format!("raise the versions of {name}"),
    })
}

fn malformed_call_error() -> Error {
    Error::invalid("this table is reserved for services, and the request is not one of their calls")
}

impl ServiceWrite {
    /// Wraps this write in a compare-and-set, as its first condition.
    #[must_use]
    pub fn to_request(&self, conditions: &[Condition], edit: Edit) -> RequestKind {
        let (tag, number, option, strings): (u8, u64, Option<u64>, &[&Bytes]) = match self {
            Self::Prepare {
                transaction,
                is_check,
                minimum,
            } => (
                u8::from(*is_check),
                *transaction,
                minimum.map(i64::cast_unsigned),
                &[],
            ),
            Self::Commit(transaction) => (2, *transaction, None, &[]),
            Self::Abort(transaction) => (3, *transaction, None, &[]),
            Self::Import(table, revision, deadline) => (
                4,
                *revision,
                deadline.map(|it| it.0),
                &[&vec![*table].into()],
            ),
            Self::ImportRetry(token) => (11, *token, None, &[]),
            Self::IndexEntry {
                list,
                key,
                revision,
                is_live,
            } => (5 + u8::from(*is_live), *revision, None, &[list, key]),
            Self::EnableStream(retention_ms) => (7, *retention_ms, None, &[]),
            Self::EnableLocalIndex(field) => (8, 0, None, &[field]),
            Self::Fence(number) => (9, *number, None, &[]),
            Self::RaiseVersions(version) => (10, *version, None, &[]),
        };
        let mut out = vec![tag];
        put_varint(&mut out, number);
        put_optional_varint(&mut out, option);
        strings.iter().for_each(|it| put_slice(&mut out, it));
        let conditions = [&[Condition::Value(out.into())], conditions].concat();
        RequestKind::Cas { conditions, edit }
    }

    /// Returns the write in a request's conditions, and the client's own conditions.
    ///
    /// # Errors
    /// Fails if the request isn't a service's call.
    pub fn from_conditions(conditions: &[Condition]) -> Result<(Self, &[Condition])> {
        let [Condition::Value(encoded), rest @ ..] = conditions else {
            return Err(malformed_call_error());
        };
        let input = &mut Reader::new(encoded);
        let (tag, number, option) = (input.byte()?, input.varint()?, read_optional_varint(input)?);
        let write = match tag {
            0 | 1 => Self::Prepare {
                transaction: number,
                is_check: tag == 1,
                minimum: option.map(u64::cast_signed),
            },
            2 => Self::Commit(number),
            3 => Self::Abort(number),
            4 => Self::Import(
                Reader::new(input.slice(1)?).byte()?,
                number,
                option.map(Wall),
            ),
            5 | 6 => Self::IndexEntry {
                list: read_length_prefixed_bytes(input)?,
                key: read_length_prefixed_bytes(input)?,
                revision: number,
                is_live: tag == 6,
            },
            7 => Self::EnableStream(number),
            8 => Self::EnableLocalIndex(read_length_prefixed_bytes(input)?),
            9 => Self::Fence(number),
            10 => Self::RaiseVersions(number),
            11 => Self::ImportRetry(number),
            _ => return Err(malformed_call_error()),
        };
        Ok((write, rest))
    }
}

impl ServiceQuery {
    /// Returns the key to read in order to get the rows from `from` (inclusive) in the partition that covers `point`.
    #[must_use]
    pub fn to_key(&self, point: PartitionId, from: &[u8]) -> Bytes {
        let (tag, list): (u8, &[u8]) = match self {
            Self::Status => (0, &[]),
            Self::Changes => (1, &[]),
            Self::Rows(prefix) => (2, prefix),
            Self::Locks => (3, &[]),
            Self::GlobalIndex(list) => (4, list),
            Self::LocalIndex(list) => (5, list),
            Self::Retries => (6, &[]),
        };
        let mut key = [&key_for_partition_point(point)[..], &[tag]].concat();
        put_slice(&mut key, list);
        key.extend_from_slice(from);
        key.into()
    }

    pub(crate) fn from_key(key: &[u8]) -> Result<(Self, &[u8])> {
        let input = &mut Reader::new(key);
        if input.take(POINT_KEY_BYTES)?[0] != PARTITION_CALLS {
            return Err(malformed_call_error());
        }
        let query = match (input.byte()?, read_length_prefixed_bytes(input)?) {
            (0, _) => Self::Status,
            (1, _) => Self::Changes,
            (2, prefix) => Self::Rows(prefix),
            (3, _) => Self::Locks,
            (4, list) => Self::GlobalIndex(list),
            (5, list) => Self::LocalIndex(list),
            (6, _) => Self::Retries,
            _ => return Err(malformed_call_error()),
        };
        Ok((query, input.rest()))
    }
}

impl PartitionStatus {
    pub(crate) fn encode(self) -> Bytes {
        let mut out = vec![self.depth];
        for number in [self.last_change, self.trimmed_through, self.removed_version] {
            put_varint(&mut out, number);
        }
        out.into()
    }

    /// Decodes the value of a query's answer.
    ///
    /// # Errors
    /// Returns [`Error::Corruption`] if it is malformed.
    pub fn decode(bytes: &[u8]) -> Result<Self> {
        let input = &mut Reader::new(bytes);
        Ok(Self {
            depth: input.byte()?,
            last_change: input.varint()?,
            trimmed_through: input.varint()?,
            removed_version: input.varint()?,
        })
    }
}

impl KeyChange {
    /// Creates a change from a key's states before and after it.
    #[must_use]
    pub fn new(key: Bytes, old: Option<RegisterState>, new: Option<RegisterState>) -> Self {
        Self { key, old, new }
    }

    /// Returns the position of this change among the changes of its key.
    #[must_use]
    pub fn revision(&self) -> u64 {
        let state = self.new.as_ref().or(self.old.as_ref());
        key_revision(state.map_or(0, |it| it.version), self.new.is_some())
    }

    /// Returns the value before the change.
    #[must_use]
    pub fn old_value(&self) -> Option<&Bytes> {
        self.old.as_ref()?.value.as_ref()
    }

    /// Returns the value after the change.
    #[must_use]
    pub fn new_value(&self) -> Option<&Bytes> {
        self.new.as_ref()?.value.as_ref()
    }

    pub(crate) fn encode(&self) -> Vec<u8> {
        let mut out = Vec::new();
        put_slice(&mut out, &self.key);
        for state in [&self.old, &self.new] {
            state.clone().unwrap_or_default().encode(&mut out);
        }
        out
    }

    /// Decodes a row of [`ServiceQuery::Changes`].
    ///
    /// # Errors
    /// Returns [`Error::Corruption`] if it is malformed.
    pub fn decode(bytes: &[u8]) -> Result<Self> {
        let input = &mut Reader::new(bytes);
        let if_present = |state: RegisterState| state.value.is_some().then_some(state);
        Ok(Self {
            key: read_length_prefixed_bytes(input)?,
            old: if_present(RegisterState::decode(input)?),
            new: if_present(RegisterState::decode(input)?),
        })
    }

    /// Decodes a row of [`ServiceQuery::Rows`] as a change that creates its key.
    ///
    /// # Errors
    /// Returns [`Error::Corruption`] if it is malformed.
    pub fn from_row(key: Bytes, state: &[u8]) -> Result<Self> {
        let new = Some(RegisterState::decode(&mut Reader::new(state))?);
        Ok(Self {
            key,
            old: None,
            new,
        })
    }
}
