//! The messages between nodes, and their wire format.

use core::time::Duration;

use bytes::Bytes;
use kvorum_base::codec::{Reader, put_slice, put_varint};
use kvorum_base::{Error, Result};
use kvorum_replication::GroupMessage;

use super::subscriptions::SubscriptionKey;
use crate::commands::KeyspaceCall;
use crate::limits::{DATABASES, SHARDS_MAX, WORK_STEPS_MAX};
use crate::resp::Protocol;
use crate::shard::{
    ClientWork, QueuedCommand, ShardMark, WatchedKey, WorkDone, WorkResult, WorkStep,
};

/// The version of this wire format. The other table types use the same handshake with a different format, so this
/// number is far above their versions to keep the two formats apart.
pub const HOST_WIRE_VERSION: u32 = 1003;

/// A message between two nodes. The network may lose or delay messages, but like TCP it must not duplicate them.
#[derive(Debug)]
pub enum HostMessage {
    /// Sent on every tick, to show that the sender is reachable.
    Alive {
        /// The generation of the sender's replicas.
        generation: u64,
        /// Whether any node has served a client that uses the Redis Cluster protocol.
        cluster_clients: bool,
    },
    /// A message of one Raft group.
    Raft {
        /// The group's shard.
        shard: usize,
        /// The generations of the sender's and the recipient's replicas.
        generations: [u64; 2],
        /// Raft's message.
        message: GroupMessage,
    },
    /// A client's work, for the leader.
    Forward {
        /// The number that the result must carry. It identifies the request and the term in which it may run.
        ticket: u64,
        /// The shard that the work is for.
        shard: usize,
        /// How long the first step has already waited for a key.
        waited: Duration,
        /// The work.
        work: ClientWork,
    },
    /// What happened to the forwarded work with this ticket.
    Result(u64, WorkResult),
    /// Ends the wait of the blocked work with this ticket, because its client is gone.
    Cancel(u64),
    /// The number of the sender's clients that are subscribed to some channels and patterns.
    Subscriptions {
        /// Whether the list replaces everything that the sender has reported before.
        complete: bool,
        /// The new counts.
        counts: Vec<(SubscriptionKey, u64)>,
    },
}

impl HostMessage {
    /// Appends the message to `out`.
    pub fn encode(&self, out: &mut Vec<u8>) {
        match self {
            Self::Alive {
                generation,
                cluster_clients,
            } => {
                put_varints(out, &[0, *generation, u64::from(*cluster_clients)]);
            }
            Self::Raft {
                shard,
                generations: [from, to],
                message,
            } => {
                put_varints(out, &[1, *shard as u64, *from, *to]);
                message.encode(out);
            }
            Self::Forward {
                ticket,
                shard,
                waited,
                work,
            } => {
                put_varints(
                    out,
                    &[
                        2,
                        *ticket,
                        *shard as u64,
                        waited.as_millis() as u64,
                        work.db as u64,
                    ],
                );
                put_varints(
                    out,
                    &[
                        u64::from(work.protocol == Protocol::Resp3),
                        work.steps.len() as u64,
                    ],
                );
                work.steps.iter().for_each(|step| put_step(out, step));
            }
            Self::Result(ticket, WorkResult::Done(done)) => {
                put_varints(out, &[3, *ticket, done.steps as u64, done.db as u64]);
                put_shard_position(out, done.mark);
                put_slice(out, &done.replies);
            }
            Self::Result(ticket, WorkResult::Blocked) => put_varints(out, &[4, *ticket]),
            Self::Result(ticket, WorkResult::Retry) => put_varints(out, &[5, *ticket]),
            Self::Result(ticket, WorkResult::Unknown) => put_varints(out, &[6, *ticket]),
            Self::Result(ticket, WorkResult::Rewritten(call)) => {
                put_varint(out, 9);
                put_tagged_strings(out, *ticket, call.words());
            }
            Self::Cancel(ticket) => put_varints(out, &[7, *ticket]),
            Self::Subscriptions { complete, counts } => {
                put_varints(out, &[8, u64::from(*complete), counts.len() as u64]);
                for (key, count) in counts {
                    put_varints(out, &[u64::from(key.is_pattern), *count]);
                    put_slice(out, &key.name);
                }
            }
        }
    }

    /// Decodes a whole message.
    ///
    /// # Errors
    /// Returns [`Error::Corruption`] if the input is truncated or malformed.
    pub fn decode(input: &Bytes) -> Result<Self> {
        let mut fields = MessageReader {
            input,
            reader: Reader::new(input),
        };
        let message = fields.read_message()?;
        fields.reader.end().map(|()| message)
    }
}

pub(super) fn put_varints(out: &mut Vec<u8>, numbers: &[u64]) {
    numbers.iter().for_each(|number| put_varint(out, *number));
}

fn put_shard_position(out: &mut Vec<u8>, mark: ShardMark) {
    put_varints(out, &[mark.term, mark.step, mark.index]);
}

fn put_tagged_strings(out: &mut Vec<u8>, tag: u64, strings: &[Bytes]) {
    put_varints(out, &[tag, strings.len() as u64]);
    strings.iter().for_each(|string| put_slice(out, string));
}

fn put_step(out: &mut Vec<u8>, step: &WorkStep) {
    match step {
        WorkStep::Command(call) => put_tagged_strings(out, 0, call.words()),
        WorkStep::Watch(keys) => put_tagged_strings(out, 1, keys),
        WorkStep::Transaction(queued, watched) => {
            put_varints(out, &[2, queued.len() as u64]);
            for command in queued {
                match command {
                    QueuedCommand::Call(call) => put_tagged_strings(out, 0, call.words()),
                    QueuedCommand::Answered(reply) => {
                        put_varint(out, 1);
                        put_slice(out, reply);
                    }
                }
            }
            put_varint(out, watched.len() as u64);
            for WatchedKey { db, key, since } in watched {
                put_varint(out, *db as u64);
                put_slice(out, key);
                put_shard_position(out, *since);
            }
        }
    }
}

/// Reads the fields of a message. Strings share the memory of the input.
struct MessageReader<'a> {
    input: &'a Bytes,
    reader: Reader<'a>,
}

impl MessageReader<'_> {
    fn read_varint(&mut self) -> Result<u64> {
        self.reader.varint()
    }

    fn read_varint_below(&mut self, bound: usize) -> Result<usize> {
        match self.read_varint()? {
            number if number < bound as u64 => Ok(number as usize),
            number => Err(Error::corruption(format!(
                "a message has {number} in a field that must be below {bound}"
            ))),
        }
    }

    fn read_bool(&mut self) -> Result<bool> {
        Ok(self.read_varint_below(2)? == 1)
    }

    fn read_string(&mut self) -> Result<Bytes> {
        Ok(self.input.slice_ref(self.reader.slice(self.input.len())?))
    }

    fn read_list<T>(&mut self, item: fn(&mut Self) -> Result<T>) -> Result<Vec<T>> {
        // Every item has at least one byte.
        (0..self.read_varint_below(self.input.len())?)
            .map(|_| item(self))
            .collect()
    }

    fn read_shard_position(&mut self) -> Result<ShardMark> {
        Ok(ShardMark {
            term: self.read_varint()?,
            step: self.read_varint()?,
            index: self.read_varint()?,
        })
    }

    fn read_call(&mut self) -> Result<KeyspaceCall> {
        KeyspaceCall::new(self.read_list(Self::read_string)?).map_err(|_| {
            Error::corruption("a peer forwarded a command that this release doesn't know")
        })
    }

    fn read_step(&mut self) -> Result<WorkStep> {
        Ok(match self.read_varint_below(3)? {
            0 => WorkStep::Command(self.read_call()?),
            1 => WorkStep::Watch(self.read_list(Self::read_string)?),
            _ => WorkStep::Transaction(
                self.read_list(|it| match it.read_bool()? {
                    false => it.read_call().map(QueuedCommand::Call),
                    true => it.read_string().map(QueuedCommand::Answered),
                })?,
                self.read_list(|it| {
                    Ok(WatchedKey {
                        db: it.read_varint_below(DATABASES)?,
                        key: it.read_string()?,
                        since: it.read_shard_position()?,
                    })
                })?,
            ),
        })
    }

    fn read_message(&mut self) -> Result<HostMessage> {
        Ok(match self.read_varint_below(10)? {
            0 => HostMessage::Alive {
                generation: self.read_varint()?,
                cluster_clients: self.read_bool()?,
            },
            1 => HostMessage::Raft {
                shard: self.read_varint_below(SHARDS_MAX)?,
                generations: [self.read_varint()?, self.read_varint()?],
                message: GroupMessage::decode(&mut self.reader)?,
            },
            2 => HostMessage::Forward {
                ticket: self.read_varint()?,
                shard: self.read_varint_below(SHARDS_MAX)?,
                waited: Duration::from_millis(self.read_varint()?),
                work: ClientWork {
                    db: self.read_varint_below(DATABASES)?,
                    protocol: if self.read_bool()? {
                        Protocol::Resp3
                    } else {
                        Protocol::Resp2
                    },
                    steps: self.read_list(Self::read_step)?,
                },
            },
            3 => HostMessage::Result(
                self.read_varint()?,
                WorkResult::Done(WorkDone {
                    steps: self.read_varint_below(WORK_STEPS_MAX + 1)?,
                    db: self.read_varint_below(DATABASES)?,
                    mark: self.read_shard_position()?,
                    replies: self.reader.slice(self.input.len())?.to_vec(),
                }),
            ),
            4 => HostMessage::Result(self.read_varint()?, WorkResult::Blocked),
            5 => HostMessage::Result(self.read_varint()?, WorkResult::Retry),
            6 => HostMessage::Result(self.read_varint()?, WorkResult::Unknown),
            7 => HostMessage::Cancel(self.read_varint()?),
            9 => HostMessage::Result(
                self.read_varint()?,
                WorkResult::Rewritten(self.read_call()?),
            ),
            _ => HostMessage::Subscriptions {
                complete: self.read_bool()?,
                counts: self.read_list(|it| {
                    let (is_pattern, count) = (it.read_bool()?, it.read_varint()?);
                    // The copy keeps the table of subscriptions from holding on to the whole input buffer.
                    Ok((
                        SubscriptionKey {
                            is_pattern,
                            name: Bytes::copy_from_slice(&it.read_string()?),
                        },
                        count,
                    ))
                })?,
            },
        })
    }
}
