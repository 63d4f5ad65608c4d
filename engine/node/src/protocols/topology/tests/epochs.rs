//! Tests of repair epochs: cells that were sent before a tombstone purge are rejected after it.

use crate::NodeId;
use crate::base::id::RequestId;
use crate::base::limits::REPAIR_EPOCH_MAX;
use crate::node::{HintMessage, Message, ReadMessage, RepairMessage, StoreOp, WriteMessage};
use crate::replica::tests::fixture::cell;
use crate::tests::fixture::{KEY, TestNode, settings};

const ASKED: RequestId = RequestId(1);

const EPOCH: u64 = 512;

/// Boots n1 with its repair epoch already advanced to [`EPOCH`].
fn later() -> TestNode {
    TestNode::boot(1, settings(), 1, |replica| {
        drop(replica.execute(StoreOp::SetRepairEpoch(EPOCH)))
    })
}

/// Returns one message of each kind that carries cells, all tagged with the repair epoch `epoch`.
fn with_cells(epoch: u64) -> Vec<Message> {
    let cell = cell(2, Some(b"milk"));
    vec![
        Message::Write(WriteMessage::Put(ASKED, epoch, KEY, cell.clone())),
        Message::Read(ReadMessage::Mend(ASKED, epoch, KEY, cell.clone())),
        Message::Write(WriteMessage::Hold(
            ASKED,
            epoch,
            NodeId(3),
            KEY,
            cell.clone(),
        )),
        Message::Read(ReadMessage::Repair(epoch, KEY, cell.clone())),
        Message::Hint(HintMessage::Replay(epoch, 1, vec![(KEY, cell.clone())])),
        Message::Repair(epoch, RepairMessage::Cells(vec![(KEY, cell)])),
    ]
}

#[test]
fn cells_from_an_earlier_epoch_are_rejected_as_stale() {
    let mut one = later();
    for message in with_cells(EPOCH - 1) {
        let write = matches!(message, Message::Write(WriteMessage::Put(..))).then_some(ASKED);
        let outputs = one.peer(2, message);
        match outputs.to(2) {
            Message::Stale(EPOCH, about) => assert_eq!(*about, write),
            other => panic!("{other:?}"),
        }
        assert!(one.waiting.is_empty());
    }
    assert!(one.held().is_empty());
    assert_eq!(one.node.stats().stale_refused, with_cells(0).len() as u64);
    for epoch in [EPOCH, EPOCH + 1] {
        for message in with_cells(epoch) {
            assert!(one.peer(2, message).is_empty());
            assert_eq!(one.waiting.len(), 1);
            one.run_disk();
        }
    }
    assert_eq!(one.held().values_ignoring_expiry(), ["milk"]);
}

#[test]
fn stale_sender_persists_the_epoch_and_resends_the_write() {
    let mut one = TestNode::new(1);
    let outputs = one.put(1, "milk");
    assert!(matches!(
        outputs.to(2),
        Message::Write(WriteMessage::Put(_, 0, ..))
    ));
    one.pass(100);
    let outputs = one.peer(2, Message::Stale(EPOCH, Some(ASKED)));
    assert!(
        outputs.is_empty(),
        "the epoch is not durable yet: {outputs:?}"
    );
    let outputs = one.run_disk();
    assert_eq!(outputs.sent(), ["n2 put"], "only who refused gets it again");
    let Message::Write(WriteMessage::Put(ASKED, EPOCH, key, cell)) = outputs.to(2) else {
        panic!("{outputs:?}")
    };
    assert_eq!((key, cell), (&KEY, &one.held()));
    assert!(
        one.peer(2, Message::Write(WriteMessage::Ack(ASKED)))
            .reply(1)
            .is_some()
    );
    // The new epoch is already durable, so a rejection from the third replica triggers an immediate resend.
    assert_eq!(
        one.peer(3, Message::Stale(EPOCH, Some(ASKED))).sent(),
        ["n3 put"]
    );

    let mut one = one.restart();
    let outputs = one.put(2, "eggs");
    assert!(
        matches!(
            outputs.to(2),
            Message::Write(WriteMessage::Put(_, EPOCH, ..))
        ),
        "it outlives a restart"
    );
}

#[test]
fn epoch_above_the_maximum_is_ignored() {
    let mut one = TestNode::new(1);
    one.put(1, "milk");
    assert!(
        one.peer(2, Message::Stale(REPAIR_EPOCH_MAX + 1, Some(ASKED)))
            .is_empty()
    );
    assert!(one.run_disk().is_empty());
    assert!(matches!(
        one.put(2, "eggs").to(2),
        Message::Write(WriteMessage::Put(_, 0, ..))
    ));
}

#[test]
fn write_is_resent_only_to_a_replica() {
    let mut one = TestNode::new(1);
    one.put(1, "milk");
    assert!(one.peer(4, Message::Stale(0, Some(ASKED))).is_empty());
    assert!(
        one.peer(2, Message::Stale(0, Some(RequestId(9))))
            .is_empty()
    );
    assert!(one.peer(2, Message::Stale(0, None)).is_empty());
    assert_eq!(
        one.peer(2, Message::Stale(0, Some(ASKED))).sent(),
        ["n2 put"]
    );
    assert!(
        one.put(2, "eggs").sent().len() == 2,
        "and the epoch is what it was"
    );
}

#[test]
fn hints_are_replayed_with_the_current_epoch() {
    let mut one = TestNode::new(4);
    let hold = Message::Write(WriteMessage::Hold(
        ASKED,
        0,
        NodeId(3),
        KEY,
        cell(2, Some(b"milk")),
    ));
    one.peer(2, hold);
    one.run_disk();
    one.peer(3, Message::Stale(EPOCH, None));
    one.run_disk();
    one.pass(1_000);
    let outputs = one.run_disk();
    assert!(
        matches!(outputs.to(3), Message::Hint(HintMessage::Replay(EPOCH, ..))),
        "{outputs:?}"
    );
}
