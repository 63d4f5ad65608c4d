//! The tag and the fields of every message.

use super::{Wire, enums, structs};
use crate::base::codec::Reader;
use crate::base::id::RequestId;
use crate::base::time::{Mono, Wall};
use crate::causal::{Actor, Context, Dot, Stamp, Token};
use crate::membership::{Gossip, Heartbeat, Incarnation, Liveness, MemberState, News, Update};
use crate::node::paxos::Floor;
use crate::node::purge::PurgeMessage;
use crate::node::repair::{Exchange, StreamNext};
use crate::node::replica::{self, LeafSet};
use crate::node::scan::ScanRow;
use crate::node::{
    Acceptor, Answer, Ballot, HintMessage, KeyDigest, Learnt, Level, Message, Page, PaxosMessage,
    Promise, ReadMessage, ReadPart, ReadReply, Removal, RepairMessage, ScanMessage, StampedWrite,
    StreamWhy, TimeMessage, TopologyMessage, WriteChange, WriteMessage,
};
use crate::{NodeId, Result, Zone, crdt};

enums! {
    Message {
        0 Write(message),
        1 Read(message),
        2 Hint(message),
        3 Scan(message),
        4 Paxos(message),
        5 Repair(epoch, message),
        6 Purge(message),
        7 Stale(epoch, write),
        8 Topology(message),
        9 Gossip(gossip),
        10 Time(message),
        11 Own(bytes),
    }
    WriteMessage {
        0 Put(id, epoch, key, cell),
        1 Ack(id),
        2 Hold(id, epoch, owner, key, cell),
        3 Holding(id, owner),
        4 Busy(id),
        5 Ask(id, key),
        6 Accept(id, number),
        7 Forward(id, number, write),
        8 Outcome(id, result),
        9 Declined(id, error),
    }
    ReadMessage {
        0 Read(id, key, part, patience),
        1 Value(id, reply),
        2 Busy(id),
        3 Mend(id, epoch, key, cell),
        4 Mended(id),
        5 Repair(epoch, key, cell),
    }
    HintMessage {
        0 Replay(batch, epoch, cells),
        1 Replayed(batch, refused),
    }
    ScanMessage {
        0 Ask(id, from, to, limit, patience),
        1 Part(id, part),
    }
    PaxosMessage {
        0 Prepare(number, key, ballot),
        1 Promised(number, ballot, accepted, state),
        2 Accept(number, key, ballot, next, state),
        3 Accepted(number, ballot),
        4 Refused(number, ballot, promised),
        5 Blank(number, ballot),
        6 Query(id, key),
        7 Holds(id, accepted, chosen, state),
        8 Erase(key, ballot),
        9 Chosen(key, ballot),
    }
    RepairMessage {
        0 Roots { exchange, after, upto, roots },
        1 Agreed { exchange, upto },
        2 Branches { exchange, upto, branches },
        3 Leaves { exchange, after, leaves },
        4 Keys { exchange, leaves, after, upto, keys },
        5 More { exchange, leaves, after },
        6 Want(keys),
        7 Cells(cells),
        8 StreamAsk { life, why, after, bytes_max },
        9 StreamPage { life, after, page, sum, next, settled },
    }
    PurgeMessage {
        0 Survey(epoch, tombstones),
        1 Surveyed(epoch, can_go),
        2 Advance(epoch),
        3 Advanced(epoch),
        4 Confirm(epoch),
        5 Confirmed(epoch, can_go),
        6 Purge(epoch, tombstones),
    }
    TopologyMessage {
        0 Ask(epoch),
        1 Document(document),
        2 Moved(since),
        3 Drained,
    }
    Gossip {
        0 Ping { sequence, news },
        1 Ack { sequence, news },
        2 PingReq { sequence, target, news },
        3 Nack { sequence, news },
        4 Offer(beats),
        5 Newer(beats),
    }
    TimeMessage {
        0 Ask(asked, wall),
        1 Tell(asked, wall, trusted),
    }
    Level {
        0 Count(count), 1 Quorum, 2 All, 3 LocalOne, 4 LocalQuorum, 5 EachQuorum, 6 Any, 7 Serial, 8 LocalSerial,
    }
    crdt::Change {
        0 Add(by), 1 Insert(element), 2 Remove(element), 3 Set { field, value }, 4 Unset { field }, 5 Assign(value),
    }
    WriteChange { 0 Value(value), 1 Crdt(change), 2 Remove(removal), }
    Result<Answer> { 0 Ok(answer), 1 Err(error), }
    Promise { 0 Strict, 1 Sloppy, }
    ReadPart { 0 Cell, 1 Digest, }
    ReadReply { 0 Cell(cell), 1 Digest(digest), }
    ScanRow { 0 Cell(cell), 1 Register(acceptor), }
    StreamWhy { 0 Lost, 1 Gained, }
    StreamNext { 0 Behind(key), 1 End, }
    Liveness { 0 Alive, 1 Suspect, 2 Dead, }
}

structs! {
    NodeId { 0 }
    Zone { 0 }
    RequestId { 0 }
    Mono { 0 }
    Wall { 0 }
    Token { 0 }
    Exchange { 0 }
    LeafSet { 0 }
    Actor { node, incarnation, epoch }
    Dot { actor, counter }
    Stamp { wall_ms, logical, node }
    Context { seen, stamp, counted }
    StampedWrite { key, change, context, stamp, deadline, token, level, zone, pinned, timeout }
    Removal { part, learnt }
    Learnt { cell, epoch, promise }
    Answer { values, context, dot, promise, version, page }
    Page { rows, after }
    Ballot { round, node, life }
    Acceptor { promised, accepted, chosen, state }
    Floor { ballot, version }
    KeyDigest { key, digest, bytes }
    replica::Page { cells, registers, floor }
    Incarnation { life, refuted }
    MemberState { incarnation, liveness }
    Update { node, state, accuser }
    News { incarnation, updates }
    Heartbeat { node, life, beat }
}
