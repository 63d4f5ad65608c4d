//! Tests of how a node handles Paxos ballots, topology documents, and messages from other epochs.

use core::time::Duration;
use std::sync::Arc;

use bytes::Bytes;

use crate::NodeId;
use crate::base::id::RequestId;
use crate::base::limits::{BALLOT_ROUND_MAX, PARKED_MESSAGES_MAX, TOPOLOGY_EPOCH_MAX};
use crate::node::{
    Ballot, Edit, Input, Level, Message, PaxosMessage, Policy, ReadMessage, ReadPart,
    RegisterState, Request, RequestKind, Settings, Table, Tables, TopologyMessage, WriteMessage,
};
use crate::replica::tests::fixture::{cell, tables};
use crate::ring::{Topology, TopologyChange};
use crate::tests::fixture::{KEY, TestNode, request, settings};
use crate::types::log_key;

fn ballot(round: u64) -> Ballot {
    Ballot {
        round,
        node: 2,
        life: 1,
    }
}

fn prepare(key: Bytes, round: u64) -> Message {
    Message::Paxos(PaxosMessage::Prepare(7, key, ballot(round)))
}

fn document(topology: Topology) -> Message {
    Message::Topology(TopologyMessage::Document(Arc::new(topology)))
}

fn at(one: &mut TestNode, from: u32, epoch: u64, message: Message) -> Vec<String> {
    one.handle(Input::Peer(NodeId(from), epoch, message)).sent()
}

#[test]
fn promise_is_durable_before_it_is_sent() {
    let mut one = TestNode::new(1);
    assert!(one.peer(2, prepare(log_key(2), 5)).is_empty());
    assert_eq!(one.run_disk().sent(), ["n2 promised"]);
    one.peer(3, prepare(log_key(2), 4));
    assert_eq!(one.run_disk().sent(), ["n3 refused"]);
    let mut one = one.restart();
    one.peer(3, prepare(log_key(2), 4));
    assert_eq!(
        one.run_disk().sent(),
        ["n3 refused"],
        "the promise survives a restart"
    );
}

#[test]
fn node_votes_only_on_the_next_document_and_on_registers() {
    let mut one = TestNode::new(1);
    for key in [
        log_key(1),
        log_key(3),
        KEY,
        Bytes::from_static(b"\xef"),
        Bytes::new(),
    ] {
        assert!(one.peer(2, prepare(key.clone(), 5)).is_empty(), "{key:?}");
        assert!(one.run_disk().is_empty(), "{key:?}");
    }
}

#[test]
fn ballot_or_epoch_above_the_maximum_is_ignored() {
    let mut one = TestNode::new(1);
    let outputs = one.peer(2, prepare(log_key(2), BALLOT_ROUND_MAX + 1));
    assert_eq!(
        outputs.events(),
        ["rejected a 'prepare' message from n2: its ballot exceeds the maximum"]
    );
    let mut forged = one.node.topology_view().topology.rejoined(NodeId(1), 1);
    forged.epoch = TOPOLOGY_EPOCH_MAX + 1;
    let outputs = one.peer(2, document(forged.clone()));
    assert_eq!(outputs.events().len(), 1, "{outputs:?}");
    forged.epoch = 2;
    forged.members.clear();
    assert_eq!(
        one.peer(2, document(forged)).events().len(),
        1,
        "no members"
    );
    one.run_disk();
    assert_eq!(one.node.epoch(), 1);
}

#[test]
fn peer_in_an_older_epoch_is_rejected_and_a_newer_epoch_is_adopted() {
    let mut one = TestNode::new(1);
    let second = one.node.topology_view().topology.rejoined(NodeId(4), 2);
    let read = || {
        Message::Read(ReadMessage::Read(
            RequestId(1),
            KEY,
            ReadPart::Cell,
            Duration::MAX,
        ))
    };
    assert_eq!(
        at(&mut one, 2, 2, read()),
        ["n2 which epoch"],
        "and the read waits"
    );
    one.peer(2, document(second));
    let sent = one.run_disk().sent();
    assert!(sent.contains(&"n2 value".to_owned()), "{sent:?}");
    assert_eq!(one.node.epoch(), 2);
    let put = Message::Write(WriteMessage::Put(
        RequestId(2),
        0,
        KEY,
        cell(2, Some(b"old")),
    ));
    assert_eq!(at(&mut one, 3, 1, put), ["n3 epoch"]);
    one.run_disk();
    assert!(
        one.held().is_empty(),
        "a put of the last epoch is not taken"
    );
}

#[test]
fn non_member_is_ignored_and_the_message_buffer_is_bounded() {
    let mut one = TestNode::new(1);
    let put = || Message::Write(WriteMessage::Put(RequestId(2), 0, KEY, cell(9, Some(b"x"))));
    assert_eq!(at(&mut one, 9, 1, put()), ["n9 epoch"]);
    one.run_disk();
    assert!(one.held().is_empty());
    for _ in 0..2 * PARKED_MESSAGES_MAX {
        at(&mut one, 2, 5, put());
    }
    let mut fifth = one.node.topology_view().topology.rejoined(NodeId(4), 2);
    fifth.epoch = 5;
    one.peer(2, document(fifth));
    let acks = one.run_disk().sent();
    let acks = acks.iter().filter(|sent| *sent == "n2 ack").count();
    assert_eq!(acks, PARKED_MESSAGES_MAX);
}

#[test]
fn removed_node_deletes_its_data_and_serves_no_requests() {
    let mut one = TestNode::boot(1, settings(), 1, |_| {});
    one.peer(
        2,
        Message::Write(WriteMessage::Put(
            RequestId(2),
            0,
            KEY,
            cell(2, Some(b"milk")),
        )),
    );
    one.run_disk();
    assert!(!one.held().is_empty());
    let moving = one
        .node
        .topology_view()
        .topology
        .with_change(&TopologyChange::Leave(NodeId(1)), 3)
        .unwrap();
    let gone = moving.committed(false).unwrap();
    one.peer(2, document(moving));
    one.run_disk();
    assert!(
        !one.held().is_empty(),
        "it owns the key until the move is over"
    );
    one.peer(2, document(gone));
    one.run_disk();
    assert!(one.held().is_empty());
    let refused = one.ask(1, crate::tests::fixture::get()).reply(1);
    assert_eq!(refused, Some(Err(crate::Code::Unavailable)));
}

/// The acceptors' low-water mark for erased registers can equal the proposer's own next ballot, if that proposer erased
/// another register under the same ballot. The proposer must then retry with a higher ballot.
#[test]
fn proposer_rejected_by_its_own_ballot_uses_a_higher_one() {
    let registers = Table {
        policy: Policy::Cas,
        ..tables().table_for_key(&KEY).clone()
    };
    let mut one = TestNode::with(
        1,
        Settings {
            tables: Arc::new(Tables::new(registers)),
            ..settings()
        },
    );
    let edit = Edit::Put(Bytes::from_static(b"milk"));
    let conditions = Vec::new();
    let change = Request {
        level: Level::Serial,
        ..request(RequestKind::Cas { conditions, edit })
    };
    let asked = one.ask(1, change);
    let Message::Paxos(PaxosMessage::Prepare(number, _, first)) = asked.to(2) else {
        panic!("{:?}", asked.sent());
    };
    let (number, first) = (*number, *first);
    for node in [2, 3] {
        let nothing = Box::new(RegisterState::default());
        let promise = PaxosMessage::Promised(number, first, Ballot::NONE, nothing);
        one.peer(node, Message::Paxos(promise));
    }
    let mut asked_again = Vec::new();
    for _ in 0..2 {
        for node in [2, 3] {
            let refusal = PaxosMessage::Refused(number, first, first.next());
            one.peer(node, Message::Paxos(refusal));
        }
        asked_again.extend(one.pass(50).sent());
    }
    assert!(
        asked_again.contains(&"n2 prepare".to_owned()),
        "{asked_again:?}"
    );
}
