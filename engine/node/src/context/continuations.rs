//! The steps that run when storage operations complete. The dispatcher passes each to the protocol that issued it.

use bytes::Bytes;

use crate::NodeId;
use crate::base::id::RequestId;
use crate::base::time::{Mono, Wall};
use crate::causal::Cell;
use crate::messages::{Exchange, ReadPart, StreamNext};
use crate::replica::{KeyDigest, Leaves, OwnerGroup};
use crate::types::{Ballot, TopologyView};

use super::wrapper_enum;

wrapper_enum! {
    /// The step to run when a storage operation completes, tagged with the protocol that issued the operation.
    pub(crate) enum Continuation {
        Write(WriteStep),
        Read(ReadStep),
        Scan(ScanStep),
        Hint(HintStep),
        Register(RegisterStep),
        Repair(RepairStep),
        Stream(StreamStep),
        Purge(PurgeStep),
        Topology(TopologyStep),
        ;
        /// Pass the result of the operation with this sequence number to the partitions of a leader-based mode.
        Partition(u64),
        /// No protocol is waiting for the result. Errors are only logged.
        Nothing,
        /// Resume a custom node's queued actions, now that its save has completed.
        Saved,
        /// Enter this repair epoch, which is now durable. If a peer rejected a write for its older epoch, resend that
        /// write to the peer.
        RepairEpoch(u64, Option<(NodeId, RequestId)>),
    }
}

/// The step to run when a storage operation of a write completes.
#[derive(Debug)]
pub(crate) enum WriteStep {
    /// The coordinator's initial local write, which assigns the dot, has completed. Replicate the write next.
    Here(RequestId),
    /// Count this node's acknowledgment of a write that already had its dot and has now been merged locally.
    LocalCopy(RequestId),
    /// Acknowledge the write to the peer that coordinates it.
    For(NodeId, RequestId),
}

/// The step to run when a storage operation of a read completes.
#[derive(Debug)]
pub(crate) enum ReadStep {
    /// Count the local replica's cell as a reply to this read.
    Here(RequestId),
    /// Count the local replica as repaired for this read's blocking read repair.
    RepairHere(RequestId),
    /// Send the cell or its digest to the coordinating peer, unless the peer's deadline (the last field) has passed.
    For(NodeId, RequestId, ReadPart, Mono),
    /// Acknowledge a blocking read repair to the coordinating peer.
    RepairFor(NodeId, RequestId),
}

/// The step to run when a scan's read of local storage completes.
#[derive(Debug)]
pub(crate) enum ScanStep {
    Here(RequestId),
    /// Send the rows to the coordinating peer, unless the peer's deadline (the last field) has passed.
    For(NodeId, RequestId, Mono),
}

/// The step to run when a storage operation on hints completes.
#[derive(Debug)]
pub(crate) enum HintStep {
    Keep(Box<UnwrittenHint>),
    /// Acknowledge a hint stored on behalf of a peer. The fields are the coordinating peer, its request, and the hint's
    /// target.
    KeepFor(NodeId, RequestId, NodeId),
    /// Send the batch of hints that was read for this target.
    Next(NodeId),
    /// Hints for this target were deleted, so only errors need handling.
    Drop(NodeId),
    /// Read the next batch for this target, now that an entire batch has been deleted without being sent.
    Skip(NodeId),
    /// Acknowledge a replayed batch that is now durable. The fields are the sender, the batch number, and the indexes
    /// of the rejected cells.
    Take(NodeId, u64, Vec<usize>),
}

/// A hint that has not been written to disk yet.
#[derive(Debug)]
pub(crate) struct UnwrittenHint {
    /// The write request to notify when the hint is durable, if that request is still pending by then.
    pub(crate) write: Option<RequestId>,
    pub(crate) target: NodeId,
    pub(crate) key: Bytes,
    pub(crate) cell: Cell,
    pub(crate) at: Wall,
}

/// The step to run when a storage operation of repair completes.
#[derive(Clone, Debug)]
pub(crate) enum RepairStep {
    /// On the initiator: send the Merkle roots to the peer.
    Roots(NodeId, Exchange),
    /// On the peer: send the branch hashes of the trees whose roots differ.
    Branches(NodeId, Exchange),
    /// On the initiator: send the leaf hashes of the branches that differ. The last field is the last replica group of
    /// the round.
    Leaves(NodeId, Exchange, Option<OwnerGroup>),
    /// On the peer: list the keys in the leaves that differ, starting after this key.
    Differing(NodeId, Exchange, Option<Bytes>),
    /// On the peer: send the page of key digests to the initiator.
    Keys(NodeId, Exchange, Leaves, Option<Bytes>),
    /// On the initiator: compare the local page of key digests with this page from the peer.
    Compare(NodeId, Exchange, Leaves, Vec<KeyDigest>),
    /// Send the cells that were read, then continue the exchange if an `NextExchangeStep` is given.
    Give(NodeId, Option<NextExchangeStep>),
    /// Send the stream page that was read. The fields are the requester, its incarnation, and the key after which the
    /// page starts.
    Stream(NodeId, u32, Option<Bytes>),
}

/// Describes how an exchange continues after a page of keys has been processed.
#[derive(Clone, Debug)]
pub(crate) struct NextExchangeStep {
    pub(crate) exchange: Exchange,
    pub(crate) leaves: Leaves,
    pub(crate) then: AfterPage,
}

#[derive(Clone, Debug)]
pub(crate) enum AfterPage {
    /// Request the next page, which starts after this key.
    More(Bytes),
    /// Finish the round, because there are no more pages.
    Round,
    /// Pause because the rate limit is exhausted. The next exchange resumes after this key.
    Pause(Option<Bytes>),
}

/// The step to run when a storage operation of a stream completes.
#[derive(Debug)]
pub(crate) enum StreamStep {
    /// A page from this peer is durable, so continue its stream at this position.
    Taken(NodeId, StreamNext),
    /// The start or the completion of streaming has been recorded on disk.
    Remembered,
}

/// The step to run when a storage operation of the purge protocol completes.
#[derive(Debug)]
pub(crate) enum PurgeStep {
    /// Start a round for the tombstones that a disk scan found.
    Scanned,
    /// Reply to a round's leader, now that its tombstones have been compared with local storage. The fields are the
    /// leader, the repair epoch and the phase.
    Compared(NodeId, u64, PurgeStage),
    /// Enter this repair epoch, which is now durable, and acknowledge it to the round's leader.
    Advanced(NodeId, u64),
    /// Count the tombstones that were removed.
    Gone,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PurgeStage {
    Survey,
    Advance,
    Confirm,
}

/// The step to run when a storage operation on registers completes.
#[derive(Debug)]
pub(crate) enum RegisterStep {
    /// Send the local acceptor's reply to this proposer node.
    Vote(NodeId, PaxosStep),
    /// Start garbage collection of the deleted registers that a scan found.
    ScannedForDeleted,
}

/// The kind of request that an acceptor is handling, which determines its reply.
#[derive(Clone, Copy, Debug)]
pub(crate) enum PaxosStep {
    /// A prepare request, with its proposal id and ballot.
    Promise(u64, Ballot),
    /// An accept request, with its proposal id and ballot.
    Accept(u64, Ballot),
    /// A read, with the `abandoned_proposal_slot` of its key.
    Query(RequestId, u16),
    /// An erase or chosen notification, which needs no reply.
    Learn,
}

/// The step to run when a storage operation for a topology change completes.
#[derive(Debug)]
pub(crate) enum TopologyStep {
    /// Enter this topology, whose document is now durable.
    Adopted(Box<TopologyView>),
    /// Resume normal operation, now that the keys that this node no longer replicates have been deleted.
    CleanedUp,
}
