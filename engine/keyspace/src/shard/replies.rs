//! The replies to recent writes, which let a leader answer a retry without running it again.
//!
//! These are the client sessions of Ongaro's dissertation (§6.3), with each node acting as one client:
//!
//! 1. The client's node numbers each request, and keeps that number for all attempts.
//! 2. The leader adds the number and the reply to the batch that has the request's changes, so both commit or neither.
//! 3. A new leader loads these records before it runs a command.
//! 4. On every tick, each node reports the requests that it has finished, and the leader forgets their replies.
//!
//! A late attempt can't run after its reply is forgotten. An attempt is valid in only one term, and that term's leader
//! remembers the reports.
//!
//! All replies of a batch share one stored record, so a request costs no write of its own. Records have numbered slots
//! that later batches overwrite, which leaves no tombstones.

use core::ops::Range;
use std::collections::{BTreeMap, BTreeSet, VecDeque};

use kvorum_base::codec::{Reader, put_slice, put_varint};
use kvorum_base::{Error, NodeId, Result};
use smallvec::SmallVec;

use super::{ShardMark, WorkDone, WorkOrigin};
use crate::data::{DataKey, LeaderData, StoreRegion, prefix_end};
use crate::limits::{SAVED_REPLIES_BYTES_MAX, SAVED_REPLY_BYTES_MAX};

/// The first byte of the keys of the records.
pub(super) const RECORD_TAG: u8 = b'r';
/// The size above which an obsolete record is deleted instead of being left for a later batch to overwrite, in bytes.
const LEFTOVER_BYTES_MAX: usize = 4 << 10;
/// The number of ticks for which a leader keeps a reply for a process that has ended, in case a retry is still in transit.
const ORPHAN_TICKS_MAX: u32 = 2400;
/// The number of one node's processes whose last reports a leader remembers.
const PROCESSES_REMEMBERED: usize = 8;
/// The memory that a saved reply takes apart from its contents, in bytes.
const OVERHEAD_BYTES: usize = 128;
const TOO_LARGE: &[u8] =
    b"-AMBIGUOUS the command ran, but its reply was lost and was too large to keep; don't send it again\r\n";

/// The requests of one process that have ended.
#[derive(Clone, Debug)]
pub(crate) struct FinishedRequests {
    /// The numbers of all requests that the process has started.
    pub(crate) started: Range<u64>,
    /// The ones among them that are still in progress, in ascending order.
    pub(crate) unfinished: Vec<u64>,
}

impl FinishedRequests {
    pub(super) fn contains(&self, request: u64) -> bool {
        self.started.contains(&request) && self.unfinished.binary_search(&request).is_err()
    }

    pub(crate) fn encode(&self, out: &mut Vec<u8>) {
        let Range { start, end } = self.started;
        let ages = self.unfinished.iter().map(|request| end - request);
        for number in [start, end, ages.len() as u64].into_iter().chain(ages) {
            put_varint(out, number);
        }
    }

    pub(crate) fn decode(reader: &mut Reader<'_>) -> Result<Self> {
        let started = reader.varint()?..reader.varint()?;
        let unfinished = (0..reader.varint()?)
            .map(|_| Ok(started.end.saturating_sub(reader.varint()?)))
            .collect::<Result<_>>()?;
        Ok(Self {
            started,
            unfinished,
        })
    }
}

#[derive(Debug)]
struct SavedReply {
    steps: usize,
    db: usize,
    mark: ShardMark,
    replies: SmallVec<[u8; 16]>,
    /// The slot of the record, or `None` if the request changed nothing and a later leader can run it again.
    slot: Option<u32>,
    orphan_ticks: u32,
}

impl SavedReply {
    fn encode(&self, origin: WorkOrigin, out: &mut Vec<u8>) {
        let ShardMark { term, step, index } = self.mark;
        let (node, request) = (origin.node.0.into(), origin.request_number());
        for number in [
            node,
            request,
            self.steps as u64,
            self.db as u64,
            term,
            step,
            index,
        ] {
            put_varint(out, number);
        }
        put_slice(out, &self.replies);
    }

    fn decode(reader: &mut Reader<'_>, slot: u32) -> Result<(NodeId, u64, Self)> {
        let (node, request) = (NodeId(reader.varint32()?), reader.varint()?);
        let saved = Self {
            steps: reader.varint32()? as usize,
            db: reader.varint32()? as usize,
            mark: ShardMark {
                term: reader.varint()?,
                step: reader.varint()?,
                index: reader.varint()?,
            },
            replies: SmallVec::from_slice(reader.slice(SAVED_REPLY_BYTES_MAX)?),
            slot: Some(slot),
            orphan_ticks: 0,
        };
        Ok((node, request, saved))
    }

    fn memory_bytes(&self) -> usize {
        OVERHEAD_BYTES + self.replies.len()
    }
}

#[derive(Debug, Default)]
struct NodeSession {
    replies: BTreeMap<u64, SavedReply>,
    bytes: usize,
    /// The latest report of each of the node's recent processes.
    reports: VecDeque<FinishedRequests>,
}

#[derive(Clone, Copy, Debug, Default)]
struct RecordSlot {
    needed_replies: usize,
    bytes: usize,
}

/// What a leader knows about a request that has arrived.
#[derive(Debug)]
pub(super) enum RequestHistory {
    New,
    Answered(WorkDone),
    /// The client's node no longer waits for it.
    Finished,
}

#[derive(Debug, Default)]
pub(super) struct ReplyTable {
    sessions: BTreeMap<NodeId, NodeSession>,
    slots: Vec<RecordSlot>,
    free_slots: Vec<u32>,
    /// The slot and the contents of the open batch's record.
    open: Option<(u32, Vec<u8>)>,
}

fn record_key(slot: u32) -> DataKey {
    [RECORD_TAG].into_iter().chain(slot.to_be_bytes()).collect()
}

impl ReplyTable {
    pub(super) fn load(region: StoreRegion<'_>) -> Result<Self> {
        let mut table = Self::default();
        let mut records = region.range(&[RECORD_TAG], &prefix_end(&[RECORD_TAG]))?;
        while let Some((key, record)) = records.next()? {
            let slot = key.last_chunk().copied().map(u32::from_be_bytes);
            let slot = slot.ok_or_else(|| Error::corruption("a reply record has no slot"))?;
            table.free_slots.extend(table.slots.len() as u32..slot);
            table.slots.resize(slot as usize + 1, RecordSlot::default());
            table.slots[slot as usize].bytes = record.len();
            let mut reader = Reader::new(record);
            while !reader.rest().is_empty() {
                let (node, request, saved) = SavedReply::decode(&mut reader, slot)?;
                table.insert(node, request, saved);
            }
        }
        Ok(table)
    }

    pub(super) fn request_history(&self, origin: WorkOrigin) -> RequestHistory {
        let (Some(session), request) = (self.sessions.get(&origin.node), origin.request_number())
        else {
            return RequestHistory::New;
        };
        match session.replies.get(&request) {
            Some(saved) => RequestHistory::Answered(WorkDone {
                steps: saved.steps,
                db: saved.db,
                replies: saved.replies.to_vec(),
                mark: saved.mark,
            }),
            None if session
                .reports
                .iter()
                .any(|report| report.contains(request)) =>
            {
                RequestHistory::Finished
            }
            None => RequestHistory::New,
        }
    }

    pub(super) fn has_capacity_for(&self, node: NodeId) -> bool {
        self.sessions
            .get(&node)
            .is_none_or(|session| session.bytes < SAVED_REPLIES_BYTES_MAX)
    }

    /// Returns the size of the open batch's record, in bytes.
    pub(super) fn open_record_bytes(&self) -> usize {
        self.open.as_ref().map_or(0, |(_, record)| record.len())
    }

    /// Saves the reply to a write. If the write has changed something, the reply also goes into the open batch's record.
    ///
    /// A write that changed nothing, such as a pop from an empty list, must be remembered too. Otherwise, a second
    /// attempt could pop an element while the client receives the reply to the first.
    pub(super) fn save(&mut self, origin: WorkOrigin, done: &WorkDone, has_effect: bool) {
        let mut saved = SavedReply {
            steps: done.steps,
            db: done.db,
            mark: done.mark,
            replies: match done.replies.len() <= SAVED_REPLY_BYTES_MAX {
                true => SmallVec::from_slice(&done.replies),
                false => TOO_LARGE.repeat(done.steps).into(),
            },
            slot: None,
            orphan_ticks: 0,
        };
        if has_effect {
            let (slot, record) = self.open.get_or_insert_with(|| {
                let slot = self.free_slots.pop().unwrap_or_else(|| {
                    self.slots.push(RecordSlot::default());
                    self.slots.len() as u32 - 1
                });
                (slot, Vec::with_capacity(256))
            });
            saved.slot = Some(*slot);
            saved.encode(origin, record);
        }
        self.insert(origin.node, origin.request_number(), saved);
    }

    fn insert(&mut self, node: NodeId, request: u64, saved: SavedReply) {
        if let Some(slot) = saved.slot {
            self.slots[slot as usize].needed_replies += 1;
        }
        let session = self.sessions.entry(node).or_default();
        session.bytes += saved.memory_bytes();
        session.replies.insert(request, saved);
    }

    /// Adds the record to the open batch, which is about to be proposed.
    pub(super) fn add_record_to_batch(&mut self, data: &mut LeaderData) {
        if let Some((slot, record)) = self.open.take() {
            self.slots[slot as usize].bytes = record.len();
            data.overlay.write(record_key(slot), Some(record.into()));
        }
    }

    /// Forgets the replies that a node no longer needs.
    pub(super) fn forget_finished_requests(
        &mut self,
        node: NodeId,
        report: &FinishedRequests,
        data: &mut LeaderData,
    ) {
        let reports = &mut self.sessions.entry(node).or_default().reports;
        let progress = |report: &FinishedRequests| {
            (
                report.started.end,
                core::cmp::Reverse(report.unfinished.len()),
            )
        };
        match reports
            .iter_mut()
            .find(|known| known.started.start == report.started.start)
        {
            Some(known) if progress(report) > progress(known) => known.clone_from(report),
            Some(_) => {}
            None => {
                reports.truncate(PROCESSES_REMEMBERED - 1);
                reports.push_front(report.clone());
            }
        }
        self.remove_replies_where(node, data, |request, saved| {
            // A request that the reports never mention comes from an earlier process of that node.
            saved.orphan_ticks += u32::from(!report.started.contains(&request));
            report.contains(request) || saved.orphan_ticks > ORPHAN_TICKS_MAX
        });
    }

    /// Counts one tick against the replies for nodes that have left the cluster.
    pub(super) fn expire_removed_nodes(
        &mut self,
        members: &BTreeSet<NodeId>,
        data: &mut LeaderData,
    ) {
        let is_removed = |node: &NodeId| !members.is_empty() && !members.contains(node);
        for node in Vec::from_iter(self.sessions.keys().copied().filter(is_removed)) {
            self.remove_replies_where(node, data, |_, saved| {
                saved.orphan_ticks += 1;
                saved.orphan_ticks > ORPHAN_TICKS_MAX
            });
        }
    }

    fn remove_replies_where(
        &mut self,
        node: NodeId,
        data: &mut LeaderData,
        is_obsolete: impl Fn(u64, &mut SavedReply) -> bool,
    ) {
        let session = self.sessions.entry(node).or_default();
        let open_slot = self.open.as_ref().map(|(slot, _)| *slot);
        // Few replies remain, so building a new map is faster than removing the others one by one.
        for (request, mut saved) in core::mem::take(&mut session.replies) {
            let is_unwritten = saved.slot.is_some() && saved.slot == open_slot;
            if is_unwritten || !is_obsolete(request, &mut saved) {
                session.replies.insert(request, saved);
                continue;
            }
            session.bytes -= saved.memory_bytes();
            let Some(number) = saved.slot else { continue };
            let slot = &mut self.slots[number as usize];
            slot.needed_replies -= 1;
            if slot.needed_replies == 0 {
                self.free_slots.push(number);
                if slot.bytes > LEFTOVER_BYTES_MAX {
                    data.overlay.write(record_key(number), None);
                }
            }
        }
    }
}
