//! How a partition's replica is laid out in the node's store.
//!
//! ```text
//!  f4 <partition> 00                             the header: term, vote, applied position, members and sessions
//!  f4 <partition> 01 <number>                    one appended batch of log entries
//!  f4 <partition> <slot> 00 <key>                a value
//!  f4 <partition> <slot> 01 <key> <idem. key>    the result of a write that had an idempotency key
//!  f4 <partition> <slot> 02 <deadline> <record>  an index of the records that expire, by expiry time
//!  f4 <partition> <slot> 03 <key>                a transaction's lock and prepared write
//!  f4 <partition> <slot> 04 <key>                the latest transaction that aborted without holding the lock
//!  f4 <partition> <slot> 05 <key>                the latest revision that a migration has imported
//!  f4 <partition> <slot> 06 <sequence> <key>     a record of the change stream
//!  f4 <partition> <slot> 07 <list> <key>         an entry of a local index
//!  f4 <partition> <slot> 08 <point> <list> <key> an entry of a global index, which is placed by its point
//!  f5 <partition>                                this node's last failover vote, in primary mode
//! ```
//!
//! The state machine lives in one of two slots. Installing a snapshot or splitting fills the other slot, in as many
//! batches as it takes, and then switches slots in the header. A crash therefore leaves either the old or the new state.

use std::collections::{BTreeMap, VecDeque};

use bytes::Bytes;
use kvorum_replication::{GroupConfig, HardState, LogPosition, ReplicaId};

use crate::base::codec::{Reader, put_signed, put_slice, put_varint};
use crate::base::limits::VALUE_BYTES_MAX;
use crate::base::time::Wall;
use crate::types::service_call::{POINT_KEY_BYTES, fenced_tables, read_length_prefixed_bytes};
use crate::types::{
    Answer, PartitionId, PartitionRange, format_sum, put_optional_varint, read_optional_varint,
};
use crate::{Error, NodeId, Result};

pub(super) const PARTITIONS: u8 = 0xf4;
pub(super) const FAILOVER_VOTES: u8 = 0xf5;

pub(super) const HEADER: u8 = 0;
pub(super) const LOG: u8 = 1;
pub(super) const FIRST_SLOT: u8 = 2;
/// The first section byte after both slots.
pub(super) const END: u8 = 4;

pub(super) const VALUE: u8 = 0;
pub(super) const RETRY: u8 = 1;
pub(super) const DEADLINE: u8 = 2;
pub(super) const LOCK: u8 = 3;
pub(super) const ABORTED: u8 = 4;
pub(super) const IMPORTED: u8 = 5;
pub(super) const CHANGE: u8 = 6;
pub(super) const LOCAL_ENTRY: u8 = 7;
pub(super) const GLOBAL_ENTRY: u8 = 8;

/// The bit of a header's depth byte that announces a [`ServiceState`].
const HAS_SERVICES: u8 = 0x80;
/// The maximum length of an error message that a session keeps, in characters.
const KEPT_ERROR_CHARS_MAX: usize = 300;

/// The version of the header's encoding, and of everything else that a replica stores.
const FORMAT: u8 = 1;

/// The length of the prefix that [`section_prefix`] returns.
pub(super) const SECTION_BYTES: usize = 6;

/// Returns the prefix of one section of a partition: its header, its log or a slot.
pub(super) fn section_prefix(partition: PartitionId, section: u8) -> [u8; SECTION_BYTES] {
    let [a, b, c, d] = partition.to_bytes();
    [PARTITIONS, a, b, c, d, section]
}

pub(super) fn log_key(partition: PartitionId, number: u64) -> Vec<u8> {
    [&section_prefix(partition, LOG)[..], &number.to_be_bytes()].concat()
}

/// Returns the table-prefixed key whose value is stored under `stored`, or `None` for any other record.
pub(in crate::replica) fn key_of_value_record(stored: &[u8]) -> Option<&[u8]> {
    match stored {
        [PARTITIONS, _, _, _, _, FIRST_SLOT..END, VALUE, key @ ..] => Some(key),
        _ => None,
    }
}

/// Returns the name of the index record that expires `record`. Names are keys without the slot's prefix.
pub(super) fn deadline_record_name(deadline: Wall, record: &[u8]) -> Vec<u8> {
    [&[DEADLINE][..], &deadline.0.to_be_bytes(), record].concat()
}

/// Splits the name of an index record into its deadline and the name of the record that it expires.
pub(super) fn split_deadline_name(name: &[u8]) -> Result<(Wall, &[u8])> {
    let parts = name.get(1..).and_then(<[u8]>::split_first_chunk);
    let (deadline, record) = parts.ok_or_else(malformed_record_error)?;
    Ok((Wall(u64::from_be_bytes(*deadline)), record))
}

/// Returns the table-prefixed key that a record belongs to.
pub(super) fn key_from_record_name(name: &[u8]) -> Result<&[u8]> {
    match name {
        [VALUE | LOCK | ABORTED | IMPORTED, key @ ..] => Ok(key),
        [CHANGE, _, _, _, _, _, _, _, _, key @ ..] => Ok(key),
        [LOCAL_ENTRY, rest @ ..] => {
            let mut input = Reader::new(rest);
            input.slice(rest.len()).map(|_| input.rest())
        }
        [GLOBAL_ENTRY, rest @ ..] => Reader::new(rest).take(POINT_KEY_BYTES),
        [RETRY, key @ .., _, _, _, _, _, _, _, _] => Ok(key),
        [DEADLINE, _, _, _, _, _, _, _, _, record @ ..] if record.first() != Some(&DEADLINE) => {
            key_from_record_name(record)
        }
        _ => Err(malformed_record_error()),
    }
}

pub(super) fn malformed_record_error() -> Error {
    Error::corruption("a partition has a malformed record")
}

/// The result of applying a write, which is kept so that a retry gets the same result.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum WriteOutcome {
    /// The write created this version. An increment also has its sum. The position is that of the entry that took effect.
    Applied(u64, Option<i64>, LogPosition),
    /// A condition didn't hold.
    Conflict(String),
    /// The edit isn't possible, such as an increment of text.
    Invalid(String),
    /// A transaction's lock or a migration's fence prevents the write for now.
    Blocked(String),
}

impl WriteOutcome {
    pub(super) fn from_error(error: Error) -> Self {
        let shortened = |detail: String| match detail.char_indices().nth(KEPT_ERROR_CHARS_MAX) {
            Some((end, _)) => format!("{}...", &detail[..end]),
            None => detail,
        };
        match error {
            Error::Conflict { detail } => Self::Conflict(shortened(detail)),
            Error::InvalidArgument { detail } => Self::Invalid(shortened(detail)),
            other => Self::Invalid(other.to_string()),
        }
    }

    pub(crate) fn into_result(self) -> Result<Answer> {
        match self {
            Self::Applied(version, sum, _) => Ok(Answer {
                values: sum.map(format_sum).into_iter().collect(),
                version,
                ..Answer::default()
            }),
            Self::Blocked(detail) => Err(Error::Unavailable { detail }),
            Self::Conflict(detail) => Err(Error::Conflict { detail }),
            Self::Invalid(detail) => Err(Error::InvalidArgument { detail }),
        }
    }

    pub(super) fn encode(&self, out: &mut Vec<u8>) {
        match self {
            Self::Applied(version, sum, position) => {
                out.push(u8::from(sum.is_some()));
                put_varint(out, *version);
                if let Some(sum) = sum {
                    put_signed(out, *sum);
                }
                position.encode(out);
            }
            Self::Conflict(detail) => {
                out.push(2);
                put_slice(out, detail.as_bytes());
            }
            Self::Invalid(detail) => {
                out.push(3);
                put_slice(out, detail.as_bytes());
            }
            Self::Blocked(detail) => {
                out.push(4);
                put_slice(out, detail.as_bytes());
            }
        }
    }

    pub(super) fn decode(input: &mut Reader<'_>) -> Result<Self> {
        let text = |bytes| String::from_utf8_lossy(bytes).into_owned();
        Ok(match input.byte()? {
            0 => Self::Applied(input.varint()?, None, LogPosition::decode(input)?),
            1 => Self::Applied(
                input.varint()?,
                Some(input.signed()?),
                LogPosition::decode(input)?,
            ),
            2 => Self::Conflict(text(input.slice(VALUE_BYTES_MAX)?)),
            3 => Self::Invalid(text(input.slice(VALUE_BYTES_MAX)?)),
            4 => Self::Blocked(text(input.slice(VALUE_BYTES_MAX)?)),
            _ => return Err(malformed_record_error()),
        })
    }
}

/// The results of the writes that one node may still retry.
#[derive(Clone, Debug, Default)]
pub(super) struct GatewaySession {
    pub(super) incarnation: u32,
    /// The node has stopped waiting for the writes before this sequence number.
    pub(super) oldest: u64,
    /// The results, in order of their sequence numbers.
    pub(super) results: VecDeque<(u64, WriteOutcome)>,
}

/// What the services have turned on in a partition. A split copies it to both halves.
#[derive(Clone, Debug, Default)]
pub(super) struct ServiceState {
    /// How long the change stream keeps a record, or `None` if the stream is off.
    pub(super) retention_ms: Option<u64>,
    pub(super) last_change: u64,
    pub(super) trimmed_through: u64,
    pub(super) fence: u64,
    /// The field of each local index.
    pub(super) local_indexes: Vec<Bytes>,
}

impl ServiceState {
    pub(super) fn is_fenced(&self, table: u8) -> bool {
        fenced_tables(self.fence).contains(&table)
    }

    fn encode(&self, out: &mut Vec<u8>) {
        put_optional_varint(out, self.retention_ms);
        let indexes = self.local_indexes.len() as u64;
        for number in [self.last_change, self.trimmed_through, self.fence, indexes] {
            put_varint(out, number);
        }
        self.local_indexes.iter().for_each(|it| put_slice(out, it));
    }

    fn decode(input: &mut Reader<'_>) -> Result<Self> {
        Ok(Self {
            retention_ms: read_optional_varint(input)?,
            last_change: input.varint()?,
            trimmed_through: input.varint()?,
            fence: input.varint()?,
            local_indexes: (0..input.varint()?)
                .map(|_| read_length_prefixed_bytes(input))
                .collect::<Result<_>>()?,
        })
    }
}

/// The part of the state machine that is not stored by key.
#[derive(Clone, Debug, Default)]
pub(super) struct MachineHeader {
    pub(super) range: PartitionRange,
    /// The highest version of any removed key. A new key starts above it, so a key never repeats a version.
    pub(super) removed_version: u64,
    pub(super) keys: u64,
    /// The total size of the keys and values.
    pub(super) bytes: u64,
    /// No record expires before this time.
    pub(super) next_deadline: Option<Wall>,
    pub(super) sessions: BTreeMap<NodeId, GatewaySession>,
    /// This is `None` until a service uses the partition, so that other writes don't pay for a lookup of locks.
    pub(super) services: Option<ServiceState>,
}

impl MachineHeader {
    pub(super) fn encode(&self, out: &mut Vec<u8>) {
        let depth = self.range.depth | self.services.as_ref().map_or(0, |_| HAS_SERVICES);
        PartitionRange {
            depth,
            ..self.range
        }
        .encode(out);
        self.services.iter().for_each(|it| it.encode(out));
        put_varint(out, self.removed_version);
        put_varint(out, self.keys);
        put_varint(out, self.bytes);
        put_optional_varint(out, self.next_deadline.map(|deadline| deadline.0));
        put_varint(out, self.sessions.len() as u64);
        for (node, session) in &self.sessions {
            put_varint(out, u64::from(node.0));
            put_varint(out, u64::from(session.incarnation));
            put_varint(out, session.oldest);
            put_varint(out, session.results.len() as u64);
            for (sequence, outcome) in &session.results {
                put_varint(out, *sequence);
                outcome.encode(out);
            }
        }
    }

    pub(super) fn decode(input: &mut Reader<'_>) -> Result<Self> {
        let mut range = PartitionRange::decode(input)?;
        let services = (range.depth & HAS_SERVICES != 0).then(|| ServiceState::decode(input));
        range.depth &= !HAS_SERVICES;
        let mut header = Self {
            range,
            services: services.transpose()?,
            removed_version: input.varint()?,
            keys: input.varint()?,
            bytes: input.varint()?,
            next_deadline: read_optional_varint(input)?.map(Wall),
            sessions: BTreeMap::new(),
        };
        for _ in 0..input.varint()? {
            let node = NodeId(input.varint32()?);
            let mut session = GatewaySession {
                incarnation: input.varint32()?,
                oldest: input.varint()?,
                results: VecDeque::new(),
            };
            for _ in 0..input.varint()? {
                session
                    .results
                    .push_back((input.varint()?, WriteOutcome::decode(input)?));
            }
            header.sessions.insert(node, session);
        }
        Ok(header)
    }
}

/// The record that describes a replica. It is written in the same batch as every change that it describes.
#[derive(Clone, Debug)]
pub(super) struct ReplicaHeader {
    pub(super) id: ReplicaId,
    pub(super) hard: HardState,
    /// The last compacted entry.
    pub(super) base: LogPosition,
    pub(super) applied: LogPosition,
    /// The members as of the applied position.
    pub(super) config: GroupConfig,
    pub(super) slot: u8,
    pub(super) machine: MachineHeader,
}

impl ReplicaHeader {
    /// Returns the header of a replica that has no state yet and waits for a snapshot.
    pub(super) fn uninitialized(partition: PartitionId, id: ReplicaId) -> Self {
        Self {
            id,
            hard: HardState::default(),
            base: LogPosition::default(),
            applied: LogPosition::default(),
            config: GroupConfig::default(),
            slot: FIRST_SLOT,
            machine: MachineHeader {
                range: PartitionRange {
                    id: partition,
                    depth: 0,
                },
                ..MachineHeader::default()
            },
        }
    }

    /// Returns the header of a member of a new group. The log starts as if index 1 had been compacted, so that a replica
    /// that joins later always gets a snapshot. The log alone would lack the data that a split gave to the group.
    pub(super) fn for_new_group(
        partition: PartitionId,
        id: ReplicaId,
        config: GroupConfig,
    ) -> Self {
        let start = LogPosition { term: 0, index: 1 };
        Self {
            base: start,
            applied: start,
            config,
            ..Self::uninitialized(partition, id)
        }
    }

    pub(super) fn is_initialized(&self) -> bool {
        self.applied.index > 0
    }

    pub(super) fn partition(&self) -> PartitionId {
        self.machine.range.id
    }

    /// Returns the prefix of the state machine's records.
    pub(super) fn record_prefix(&self) -> [u8; SECTION_BYTES] {
        section_prefix(self.partition(), self.slot)
    }

    pub(super) fn encode(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(&[FORMAT, self.slot]);
        self.id.encode(out);
        self.hard.encode(out);
        self.base.encode(out);
        self.applied.encode(out);
        self.config.encode(out);
        self.machine.encode(out);
    }

    pub(super) fn decode(bytes: &[u8]) -> Result<Self> {
        let input = &mut Reader::new(bytes);
        let (format, slot) = (input.byte()?, input.byte()?);
        if format != FORMAT || !(FIRST_SLOT..END).contains(&slot) {
            return Err(Error::corruption(format!(
                "a partition is stored in format {format}, and this version of Kvorum reads format {FORMAT}"
            )));
        }
        let header = Self {
            slot,
            id: ReplicaId::decode(input)?,
            hard: HardState::decode(input)?,
            base: LogPosition::decode(input)?,
            applied: LogPosition::decode(input)?,
            config: GroupConfig::decode(input)?,
            machine: MachineHeader::decode(input)?,
        };
        input.end()?;
        Ok(header)
    }
}
