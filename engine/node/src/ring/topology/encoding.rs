//! The binary encoding of a topology.

use std::collections::BTreeMap;

use super::{PendingRanges, Topology};
use crate::base::codec::{Reader, put_varint};
use crate::base::limits::{NODES_MAX, TABLES_MAX, TOPOLOGY_PAST_MAX};
use crate::ring::Member;
use crate::ring::members::MemberList;
use crate::{Error, NodeId, Result, Zone};

impl Topology {
    /// Encodes the topology as bytes.
    #[must_use]
    pub fn encode(&self) -> Vec<u8> {
        let mut out = Vec::new();
        put_varint(&mut out, self.epoch);
        put_members(&mut out, &self.members);
        put_replication_factors(&mut out, &self.copies);
        put_varint(&mut out, self.lives.len() as u64);
        for (node, incarnation) in &self.lives {
            put_varint(&mut out, u64::from(node.0));
            put_varint(&mut out, u64::from(*incarnation));
        }
        put_varint(&mut out, self.past.len() as u64);
        for members in &self.past {
            put_members(&mut out, members);
        }
        put_varint(&mut out, self.draining.len() as u64);
        for node in &self.draining {
            put_varint(&mut out, u64::from(node.0));
        }
        match &self.coming {
            None => out.push(0),
            Some(pending) => {
                out.push(1);
                put_varint(&mut out, pending.since);
                put_members(&mut out, &pending.members);
                put_replication_factors(&mut out, &pending.copies);
                put_varint(&mut out, pending.dead.len() as u64);
                for node in &pending.dead {
                    put_varint(&mut out, u64::from(node.0));
                }
            }
        }
        out
    }

    /// Decodes a topology from bytes.
    ///
    /// # Errors
    /// Returns [`Error::Corruption`] if `bytes` is not a valid topology.
    pub fn decode(bytes: &[u8]) -> Result<Self> {
        let mut reader = Reader::new(bytes);
        let read = Self {
            epoch: reader.varint()?,
            members: read_members(&mut reader)?,
            copies: read_replication_factors(&mut reader)?,
            lives: {
                let count = read_count(&mut reader, NODES_MAX as usize)?;
                let mut incarnations = BTreeMap::new();
                for _ in 0..count {
                    incarnations.insert(NodeId(reader.varint32()?), reader.varint32()?);
                }
                incarnations
            },
            past: {
                let count = read_count(&mut reader, TOPOLOGY_PAST_MAX)?;
                let past = (0..count).map(|_| read_members(&mut reader));
                past.collect::<Result<Vec<_>>>()?
            },
            draining: read_nodes(&mut reader)?,
            coming: match reader.byte()? {
                0 => None,
                1 => Some(read_pending_ranges(&mut reader)?),
                other => {
                    return Err(Error::corruption(format!(
                        "a topology has the invalid pending-change flag {other}"
                    )));
                }
            },
        };
        reader.end()?;
        Ok(read)
    }
}

fn put_members(out: &mut Vec<u8>, members: &[Member]) {
    put_varint(out, members.len() as u64);
    for member in members {
        put_varint(out, u64::from(member.node.0));
        put_varint(out, u64::from(member.zone.0));
        put_varint(out, u64::from(member.weight));
    }
}

fn put_replication_factors(out: &mut Vec<u8>, copies: &BTreeMap<u8, usize>) {
    put_varint(out, copies.len() as u64);
    for (table, copies) in copies {
        out.push(*table);
        put_varint(out, *copies as u64);
    }
}

fn read_count(reader: &mut Reader<'_>, limit: usize) -> Result<usize> {
    let count = reader.varint()?;
    match usize::try_from(count) {
        Ok(count) if count <= limit => Ok(count),
        _ => Err(Error::corruption(format!(
            "a list in a topology has {count} entries, but the limit is {limit}"
        ))),
    }
}

fn read_members(reader: &mut Reader<'_>) -> Result<Vec<Member>> {
    let count = read_count(reader, NODES_MAX as usize)?;
    let mut list = Vec::with_capacity(count);
    for _ in 0..count {
        list.push(Member {
            node: NodeId(reader.varint32()?),
            zone: Zone(reader.varint32()?),
            weight: reader.varint32()?,
        });
    }
    MemberList::new(list.clone()).map_err(|why| {
        Error::corruption(format!("a topology has an invalid member list ({why})"))
    })?;
    Ok(list)
}

fn read_replication_factors(reader: &mut Reader<'_>) -> Result<BTreeMap<u8, usize>> {
    let count = read_count(reader, TABLES_MAX)?;
    let mut copies = BTreeMap::new();
    for _ in 0..count {
        copies.insert(
            reader.byte()?,
            self::read_count(reader, NODES_MAX as usize)?,
        );
    }
    Ok(copies)
}

fn read_pending_ranges(reader: &mut Reader<'_>) -> Result<PendingRanges> {
    Ok(PendingRanges {
        since: reader.varint()?,
        members: read_members(reader)?,
        copies: read_replication_factors(reader)?,
        dead: read_nodes(reader)?,
    })
}

fn read_nodes(reader: &mut Reader<'_>) -> Result<Vec<NodeId>> {
    let count = read_count(reader, NODES_MAX as usize)?;
    let nodes = (0..count).map(|_| reader.varint32().map(NodeId));
    nodes.collect()
}
