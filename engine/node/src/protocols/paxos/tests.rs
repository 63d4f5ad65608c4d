//! Tests that a restarted proposer ignores acceptors' replies to its earlier incarnation.

use std::sync::Arc;

use bytes::Bytes;

use crate::base::id::RequestId;
use crate::messages::{PaxosMessage, ScanRow};
use crate::node::{
    Level, Message, Policy, Request, RequestKind, ScanMessage, Settings, Table, Tables,
};
use crate::tests::fixture::{KEY, NodeOutputs, TestNode, request, settings};
use crate::types::{Acceptor, Ballot, RegisterState};

fn registers() -> Settings {
    let table = Table {
        policy: Policy::Cas,
        ..settings().tables.table_for_key(&KEY).clone()
    };
    Settings {
        tables: Arc::new(Tables::new(table)),
        ..settings()
    }
}

/// Returns an acceptor that has accepted `value` under n1's ballot for `round`.
fn holding(round: u64, value: &'static str) -> Acceptor {
    let ballot = Ballot {
        round,
        node: 1,
        life: 1,
    };
    let state = RegisterState {
        value: Some(Bytes::from_static(value.as_bytes())),
        version: round,
        ..RegisterState::default()
    };
    Acceptor {
        promised: ballot,
        accepted: ballot,
        chosen: Ballot::NONE,
        state,
    }
}

/// Runs a scan in which the replicas of [`KEY`] disagree. Returns the id of the serial read that the node starts to
/// resolve the key.
fn scan(one: &mut TestNode, id: u64) -> RequestId {
    let scan = Request {
        level: Level::Serial,
        ..request(RequestKind::Scan { to: None, limit: 9 })
    };
    one.ask(id, scan);
    one.run_disk();
    let mut part = |from: u32| {
        let row = ScanRow::Register(Box::new(holding(from.into(), "tea")));
        let part = ScanMessage::Part(RequestId(id), (vec![(KEY, row)], None));
        one.peer(from, part.into())
    };
    match [1, 2, 3].map(&mut part)[2].to(1) {
        Message::Paxos(PaxosMessage::Query(read, _)) => *read,
        other => panic!("{other:?}"),
    }
}

/// Delivers the same reply to a serial read from two of the three replicas.
fn majority_holds(one: &mut TestNode, read: RequestId, held: &Acceptor) -> NodeOutputs {
    let abandoned = Ballot {
        round: 0,
        ..held.accepted
    };
    let holds = PaxosMessage::Report(read, Box::new(held.clone()), abandoned);
    one.peer(1, holds.clone().into());
    one.peer(2, holds.into())
}

#[test]
fn late_reply_to_an_earlier_incarnation_does_not_affect_a_scan() {
    let mut one = TestNode::with(4, registers());
    let earlier = scan(&mut one, 1);
    let mut one = one.restart();
    let read = scan(&mut one, 2);
    let outputs = majority_holds(&mut one, earlier, &holding(1, "stale"));
    assert_eq!(outputs.reply(2), None);
    let outputs = majority_holds(&mut one, read, &holding(3, "tea"));
    let rows = outputs.answer(2).page.unwrap().rows;
    assert_eq!(rows, [(KEY, vec![Bytes::from_static(b"tea")])]);
}

#[test]
fn lost_disk_reply_to_an_earlier_incarnation_is_ignored() {
    // The node boots on a blank disk and proposes its own readmission, with proposal id 0 and ballot round 1.
    let mut one = TestNode::boot(1, settings(), 3, |_| {});
    let first_of = |incarnation| Ballot {
        round: 1,
        node: 1,
        life: incarnation,
    };
    for from in [4, 5] {
        one.peer(from, PaxosMessage::Blank(0, first_of(2)).into());
    }
    for from in [2, 3] {
        let promised = PaxosMessage::Promised(0, first_of(3), Ballot::NONE, Box::default());
        let outputs = one.peer(from, promised.into());
        assert!(
            outputs.is_empty(),
            "n4 and n5 may have voted since: {outputs:?}"
        );
    }
    one.peer(4, PaxosMessage::Blank(0, first_of(3)).into());
    let outputs = one.peer(5, PaxosMessage::Blank(0, first_of(3)).into());
    assert_eq!(outputs.to(2).label(), "accept");
}
