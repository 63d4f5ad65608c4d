//! Tests of a node whose queue of storage operations is full.

use core::time::Duration;

use super::fixture::{KEY, TestNode};
use crate::NodeId;
use crate::base::id::RequestId;
use crate::base::limits::OPERATIONS_PENDING_MAX;
use crate::node::{Message, ReadMessage, ReadPart, ScanMessage, WriteMessage};
use crate::replica::tests::fixture::cell;

const ASKED: RequestId = RequestId(1);

#[test]
fn overloaded_node_replies_busy_until_its_disk_catches_up() {
    let mut one = TestNode::new(1);
    let read = || Message::Read(ReadMessage::Read(ASKED, KEY, ReadPart::Cell, Duration::MAX));
    for _ in 0..OPERATIONS_PENDING_MAX {
        assert!(one.peer(2, read()).is_empty());
    }
    let (cell, left) = (cell(2, Some(b"milk")), Duration::MAX);
    let put = || Message::Write(WriteMessage::Put(ASKED, 0, KEY, cell.clone()));
    let hold = || Message::Write(WriteMessage::Hold(ASKED, 0, NodeId(3), KEY, cell.clone()));
    for message in [read(), put(), hold()] {
        assert_eq!(one.peer(2, message).sent(), ["n2 busy"]);
    }
    // Coordination and scan requests get no `Busy` reply, because their senders also contact other nodes.
    assert!(
        one.peer(4, Message::Write(WriteMessage::Ask(ASKED, KEY)))
            .is_empty()
    );
    assert!(
        one.peer(
            4,
            Message::Scan(ScanMessage::Ask(ASKED, KEY, None, 1, left))
        )
        .is_empty()
    );
    assert_eq!(one.waiting.len(), OPERATIONS_PENDING_MAX);
    assert!(
        one.node
            .queue_sizes_and_limits()
            .iter()
            .all(|(_, count, most)| count <= most)
    );

    one.run_disk();
    one.peer(2, put());
    assert_eq!(one.run_disk().sent(), ["n2 ack"]);
    assert_eq!(
        one.peer(4, Message::Write(WriteMessage::Ask(ASKED, KEY)))
            .sent(),
        ["n4 accept"]
    );
}
