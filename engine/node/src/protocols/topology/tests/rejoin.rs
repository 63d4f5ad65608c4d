//! Tests of what a node that lost its disk may and may not do until its rebuild completes.

use core::time::Duration;
use std::sync::Arc;

use crate::NodeId;
use crate::base::id::RequestId;
use crate::base::mutant::Mutant;
use crate::messages::StreamNext;
use crate::node::{
    Message, ReadMessage, ReadPart, ReadReply, RepairMessage, ScanMessage, Settings, StreamWhy,
    TopologyMessage, WriteMessage,
};
use crate::protocols::leaderless::page_checksum;
use crate::replica::Page;
use crate::replica::tests::fixture::cell;
use crate::tests::fixture::{KEY, TestNode, get, put, settings};

const ASKED: RequestId = RequestId(1);

const EPOCH: u64 = 512;

/// Boots n1 in its second incarnation on a blank disk, and readmits it to the cluster.
fn lost(settings: Settings) -> TestNode {
    let mut one = TestNode::boot(1, settings, 2, |_| {});
    assert!(one.node.is_rebuilding());
    taken_in(&mut one, 2);
    one
}

/// Delivers the topology document that readmits n1 with incarnation `incarnation`.
fn taken_in(one: &mut TestNode, incarnation: u32) {
    let document = one
        .node
        .topology_view()
        .topology
        .rejoined(NodeId(1), incarnation);
    let message = TopologyMessage::Document(Arc::new(document));
    one.peer(2, Message::Topology(message));
    one.run_disk();
}

fn page(incarnation: u32, epoch: u64, settled: bool) -> Message {
    let cells = Page {
        cells: vec![(KEY, cell(2, Some(b"milk")))],
        registers: Vec::new(),
        floor: crate::node::paxos::LowWaterMark::default(),
    };
    let page = RepairMessage::StreamPage {
        life: incarnation,
        after: None,
        sum: page_checksum(&cells),
        page: cells,
        next: StreamNext::End,
        settled,
    };
    Message::Repair(epoch, page)
}

fn written(epoch: u64) -> Message {
    Message::Write(WriteMessage::Put(ASKED, epoch, KEY, cell(3, Some(b"eggs"))))
}

#[test]
fn rebuilding_node_accepts_no_cells_before_it_knows_the_repair_epoch() {
    let mut one = lost(settings());
    let outputs = one.peer(3, written(EPOCH));
    assert!(
        matches!(outputs.to(3), Message::Stale(0, None)),
        "it cannot say under which epoch to send it again: {outputs:?}"
    );
    // The node must not take the repair epoch from a peer that lost its own disk, or from a page requested by an
    // earlier incarnation.
    one.peer(2, page(2, 3 * EPOCH, false));
    one.run_disk();
    one.peer(3, page(1, 3 * EPOCH, true));
    assert_eq!(one.peer(3, written(EPOCH)).sent(), ["n3 stale"]);
    assert_eq!(
        one.held().values_ignoring_expiry(),
        ["milk"],
        "what is streamed to it is never stale"
    );

    one.peer(3, page(2, EPOCH, true));
    one.run_disk();
    let outputs = one.peer(4, written(EPOCH - 1));
    assert!(
        matches!(outputs.to(4), Message::Stale(EPOCH, Some(ASKED))),
        "{outputs:?}"
    );
    one.peer(4, written(EPOCH));
    assert_eq!(one.run_disk().sent(), ["n4 ack"]);
    assert!(one.node.is_rebuilding(), "others have not given all yet");
    // After a restart, the node is still rebuilding and keeps rejecting writes.
    let mut one = one.restart();
    assert!(one.node.is_rebuilding());
    assert_eq!(one.peer(4, written(EPOCH)).sent(), ["n4 stale"]);
}

#[test]
fn rebuilding_node_does_not_vote() {
    let votes = |settings| {
        let mut one = lost(settings);
        one.peer(
            2,
            Message::Read(ReadMessage::Read(ASKED, KEY, ReadPart::Cell, Duration::MAX)),
        );
        one.run_disk().sent() == ["n2 value"]
    };
    assert!(!votes(settings()));
    let eager = Settings {
        mutant: Some(Mutant::EagerRebuild),
        ..settings()
    };
    assert!(votes(eager));
    let mut one = lost(settings());
    let read = Message::Read(ReadMessage::Read(
        ASKED,
        KEY,
        ReadPart::Digest,
        Duration::MAX,
    ));
    assert_eq!(one.peer(2, read).sent(), ["n2 busy"]);
    assert!(
        one.peer(
            2,
            Message::Scan(ScanMessage::Ask(ASKED, KEY, None, 1, Duration::MAX))
        )
        .is_empty()
    );
    assert!(
        one.peer(4, Message::Write(WriteMessage::Ask(ASKED, KEY)))
            .is_empty(),
        "nor does it coordinate"
    );
}

#[test]
fn rebuilding_node_serves_its_clients_through_peers() {
    let mut one = lost(settings());
    assert_eq!(one.ask(1, get()).sent(), ["n2 read", "n3 read digest"]);
    assert!(one.waiting.is_empty());
    let milk = cell(2, Some(b"milk"));
    one.peer(
        2,
        Message::Read(ReadMessage::Value(ASKED, ReadReply::Cell(milk.clone()))),
    );
    let outputs = one.peer(
        3,
        Message::Read(ReadMessage::Value(ASKED, ReadReply::Digest(milk.digest()))),
    );
    assert_eq!(outputs.answer(1).values, ["milk"]);
    assert_eq!(
        one.ask(2, put("eggs")).sent(),
        ["n2 ask"],
        "though it owns the key"
    );
}

#[test]
fn rebuilt_node_votes_once_the_last_stream_ends() {
    let mut one = lost(settings());
    for peer in 2..=5 {
        assert!(one.node.is_rebuilding());
        one.peer(peer, page(2, EPOCH, true));
        one.run_disk();
    }
    assert!(!one.node.is_rebuilding());
    one.peer(
        2,
        Message::Read(ReadMessage::Read(ASKED, KEY, ReadPart::Cell, Duration::MAX)),
    );
    assert_eq!(one.run_disk().sent(), ["n2 value"]);
    assert_eq!(one.node.stats().rebuilt_cells, 4);
    assert!(!one.restart().node.is_rebuilding());
}

#[test]
fn rebuilding_node_streams_its_data_and_reports_an_unknown_epoch() {
    let mut one = lost(settings());
    let ask = RepairMessage::StreamAsk {
        life: 7,
        why: StreamWhy::Lost,
        after: None,
        bytes_max: 1 << 20,
    };
    one.peer(2, Message::Repair(0, ask));
    let outputs = one.run_disk();
    let Message::Repair(
        _,
        RepairMessage::StreamPage {
            life: 7,
            next,
            settled,
            ..
        },
    ) = outputs.to(2)
    else {
        panic!("{outputs:?}")
    };
    assert_eq!(
        (next, *settled),
        (&StreamNext::End, false),
        "it keeps nobody waiting"
    );
}

#[test]
fn blank_disk_in_the_first_incarnation_needs_no_rebuild() {
    let one = TestNode::new(1);
    assert!(!one.node.is_rebuilding());
    // The first boot formatted the disk, so a restart doesn't mistake it for a lost disk.
    assert!(!one.restart().node.is_rebuilding());
}
