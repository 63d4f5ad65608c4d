//! Tests of hinted handoff: storing hints for a replica that is down, and replaying them.

use core::time::Duration;
use std::collections::BTreeMap;

use bytes::Bytes;

use crate::NodeId;
use crate::base::id::RequestId;
use crate::base::limits::{HINT_BATCH_BYTES, HINTS_PER_TARGET_MAX, REPLAY_CELLS_MAX};
use crate::causal::{Actor, Cell, HLC_AHEAD_MS_MAX, KeepSiblings, Stamp, Version, VersionVector};
use crate::membership::Liveness;
use crate::node::{
    FORWARD_TIMEOUT, HintCount, HintMessage, Hints, Level, Message, Promise, Quorum, Settings,
    WriteMessage,
};
use crate::replica::tests::fixture::cell;
use crate::tests::fixture::{KEY, TIMEOUT_MS, TestNode, put, settings};

const TARGET: u32 = 3;

/// Has n2 ask `one` to store a hint for `TARGET`, and checks that the hint is acknowledged only once it is durable.
fn keep(one: &mut TestNode, id: u64, value: &[u8]) {
    let cell = cell(2, Some(value));
    let hold = Message::Write(WriteMessage::Hold(
        RequestId(id),
        0,
        NodeId(TARGET),
        KEY,
        cell,
    ));
    assert!(
        one.peer(2, hold).is_empty(),
        "nothing is said before it is durable"
    );
    assert_eq!(one.run_disk().sent(), ["n2 hinted"]);
}

/// Runs the next replay pass. Returns the number and values of the batch that it sent, if any.
fn replayed(one: &mut TestNode) -> Option<(u64, Vec<Bytes>)> {
    one.pass(1_000);
    batch_in(&one.run_disk())
}

fn batch_in(outputs: &crate::tests::fixture::NodeOutputs) -> Option<(u64, Vec<Bytes>)> {
    outputs.messages().find_map(|(to, message)| match message {
        Message::Hint(HintMessage::Replay(_, batch, cells)) => {
            assert_eq!(to, NodeId(TARGET));
            let values = cells
                .iter()
                .flat_map(|(_, cell)| cell.values_ignoring_expiry());
            Some((*batch, values.collect()))
        }
        _ => None,
    })
}

#[test]
fn down_replica_gets_a_hint_instead_of_the_write() {
    let mut one = TestNode::new(1);
    one.sees(TARGET, Liveness::Dead);
    let outputs = one.put(1, "milk");
    assert_eq!(outputs.sent(), ["n2 put"]);
    assert_eq!(one.hints_for(TARGET), 1);
    assert_eq!(
        outputs.reply(1),
        None,
        "a hint counts towards no strict quorum"
    );
    assert!(
        one.peer(2, Message::Write(WriteMessage::Ack(RequestId(1))))
            .reply(1)
            .is_some()
    );
    one.pass(TIMEOUT_MS);
    one.run_disk();
    assert_eq!(
        (one.hints_for(2), one.hints_for(TARGET)),
        (0, 1),
        "one is enough"
    );
}

#[test]
fn without_hints_a_down_replica_is_still_sent_the_write() {
    let mut one = TestNode::with(
        1,
        Settings {
            hints: Hints::Off,
            ..settings()
        },
    );
    one.sees(TARGET, Liveness::Dead);
    assert_eq!(one.put(1, "milk").sent(), ["n2 put", "n3 put"]);
    one.pass(TIMEOUT_MS);
    one.run_disk();
    assert_eq!((one.hints_for(2), one.hints_for(TARGET)), (0, 0));
}

#[test]
fn hints_are_replayed_in_order_one_batch_at_a_time() {
    let mut one = TestNode::new(4);
    let value = |letter: u8| vec![letter; HINT_BATCH_BYTES / 2 - 1_000];
    for (id, letter) in (1..).zip(*b"dacb") {
        keep(&mut one, id, &value(letter));
    }
    let (first, values) = replayed(&mut one).unwrap();
    assert_eq!(
        values,
        [value(b'd'), value(b'a')],
        "as many as one message takes, the oldest first"
    );
    assert_eq!(
        replayed(&mut one),
        None,
        "the target has not acknowledged that batch"
    );
    assert_eq!(
        one.hints_for(TARGET),
        4,
        "each stays until the target has it on its disk"
    );
    // An acknowledgment from a node other than the target is ignored.
    one.peer(2, Message::Hint(HintMessage::Replayed(first, vec![])));
    assert_eq!(
        (batch_in(&one.run_disk()), one.hints_for(TARGET)),
        (None, 4)
    );

    one.peer(TARGET, Message::Hint(HintMessage::Replayed(first, vec![])));
    let (second, values) = batch_in(&one.run_disk()).expect("the next one follows at once");
    assert_eq!(values, [value(b'c'), value(b'b')]);
    assert_eq!(one.hints_for(TARGET), 2);
    one.peer(TARGET, Message::Hint(HintMessage::Replayed(second, vec![])));
    one.run_disk();
    assert_eq!(
        (one.hints_for(TARGET), one.node.stats().hints_replayed),
        (0, 4)
    );
    assert_eq!(replayed(&mut one), None);
}

#[test]
fn a_late_ack_for_an_earlier_batch_drops_no_hints() {
    let mut one = TestNode::new(4);
    keep(&mut one, 1, b"milk");
    let (first, _) = replayed(&mut one).unwrap();
    keep(&mut one, 2, b"eggs");
    // The first batch times out, and the retry also includes the second hint.
    one.pass(2_000);
    let (second, values) = match batch_in(&one.run_disk()) {
        Some(found) => found,
        None => replayed(&mut one).unwrap(),
    };
    assert_eq!(values, ["milk", "eggs"]);
    one.peer(TARGET, Message::Hint(HintMessage::Replayed(first, vec![])));
    one.run_disk();
    assert_eq!(
        one.hints_for(TARGET),
        2,
        "the target may never have got the second hint"
    );
    one.peer(TARGET, Message::Hint(HintMessage::Replayed(second, vec![])));
    one.run_disk();
    assert_eq!(one.hints_for(TARGET), 0);
}

#[test]
fn rejected_hint_is_kept_and_does_not_block_later_hints() {
    let mut one = TestNode::new(4);
    let value = |letter: u8| vec![letter; HINT_BATCH_BYTES / 2 - 1_000];
    for (id, letter) in (1..).zip(*b"dacb") {
        keep(&mut one, id, &value(letter));
    }
    let (first, _) = replayed(&mut one).unwrap();
    one.peer(TARGET, Message::Hint(HintMessage::Replayed(first, vec![0])));
    let (second, values) = batch_in(&one.run_disk()).expect("the next ones follow at once");
    assert_eq!(values, [value(b'c'), value(b'b')]);
    assert_eq!(
        (one.hints_for(TARGET), one.node.stats().hints_replayed),
        (3, 1)
    );
    one.peer(TARGET, Message::Hint(HintMessage::Replayed(second, vec![])));
    assert_eq!(batch_in(&one.run_disk()), None, "not before the next look");
    let (third, values) = replayed(&mut one).unwrap();
    assert_eq!(values, [value(b'd')]);
    one.peer(TARGET, Message::Hint(HintMessage::Replayed(third, vec![])));
    one.run_disk();
    assert_eq!(
        (one.hints_for(TARGET), one.node.stats().hints_replayed),
        (0, 4)
    );
}

#[test]
fn acknowledgment_for_an_earlier_incarnation_drops_no_hints() {
    let mut one = TestNode::new(4);
    keep(&mut one, 1, b"milk");
    let (first, _) = replayed(&mut one).unwrap();
    let mut one = one.restart();
    keep(&mut one, 2, b"eggs");
    let (second, values) = replayed(&mut one).unwrap();
    assert_eq!(values, ["milk", "eggs"], "hints outlive a restart");
    one.peer(TARGET, Message::Hint(HintMessage::Replayed(first, vec![])));
    one.run_disk();
    assert_eq!(one.hints_for(TARGET), 2);
    one.peer(TARGET, Message::Hint(HintMessage::Replayed(second, vec![])));
    one.run_disk();
    assert_eq!(one.hints_for(TARGET), 0);
}

#[test]
fn hints_are_not_replayed_to_a_down_node() {
    let mut one = TestNode::new(4);
    keep(&mut one, 1, b"milk");
    one.sees(TARGET, Liveness::Dead);
    assert_eq!(replayed(&mut one), None);
    one.sees(TARGET, Liveness::Alive);
    assert!(replayed(&mut one).is_some());
}

#[test]
fn hints_past_the_window_are_dropped_and_counted() {
    let mut one = TestNode::with(
        1,
        Settings {
            hint_window: Duration::from_secs(10),
            ..settings()
        },
    );
    one.sees(TARGET, Liveness::Dead);
    let put = |one: &mut TestNode, id, value| {
        let outputs = one.put(id, value);
        one.peer(2, Message::Write(WriteMessage::Ack(RequestId(id))));
        outputs
    };
    put(&mut one, 1, "milk");
    one.pass(9_000);
    put(&mut one, 2, "eggs");
    assert_eq!(
        (one.hints_for(TARGET), one.node.stats().hints_dropped),
        (2, 0)
    );
    one.pass(1_500);
    let outputs = put(&mut one, 3, "tea");
    assert_eq!(
        outputs.events(),
        ["does not store a hint for n3: it has been unreachable for longer than the hint window"]
    );
    assert_eq!(
        (one.hints_for(TARGET), one.node.stats().hints_dropped),
        (2, 1)
    );
    one.sees(TARGET, Liveness::Alive);
    one.pass(1_000);
    let outputs = one.run_disk();
    assert_eq!(
        outputs.events(),
        ["dropped 1 hints for n3: they are older than the hint window"]
    );
    let (batch, values) = batch_in(&outputs).unwrap();
    assert_eq!(values, ["eggs", "milk"], "the second write's cell has both");
    let dropped = one.node.stats().hints_dropped;
    assert_eq!(
        (one.hints_for(TARGET), dropped),
        (1, 2),
        "each counts once, also past its write's deadline"
    );
    one.peer(TARGET, Message::Hint(HintMessage::Replayed(batch, vec![])));
    one.run_disk();
    // The target has caught up, so its next outage starts a new hint window.
    one.sees(TARGET, Liveness::Dead);
    put(&mut one, 4, "salt");
    assert_eq!(
        (one.hints_for(TARGET), one.node.stats().hints_dropped),
        (1, 2)
    );
}

/// Returns a node whose hint target has just come back up. Its queue holds three expired batches, followed by one hint
/// that is about to expire.
fn behind_old_batches() -> TestNode {
    let settings = Settings {
        hint_window: Duration::from_secs(10),
        ..settings()
    };
    let mut one = TestNode::with(4, settings);
    one.sees(TARGET, Liveness::Dead);
    for id in 1..=3 {
        keep(&mut one, id, &vec![b'x'; HINT_BATCH_BYTES]);
    }
    one.pass(2_000);
    keep(&mut one, 4, b"milk");
    one.pass(8_000);
    one.sees(TARGET, Liveness::Alive);
    one
}

#[test]
fn expired_batches_do_not_delay_a_fresh_hint() {
    let mut one = behind_old_batches();
    let (_, values) = replayed(&mut one).expect("it reads on at once");
    assert_eq!(values, ["milk"]);
    assert_eq!(one.node.stats().hints_dropped, 3);
}

#[test]
fn expired_batch_that_cannot_be_deleted_waits_for_the_next_pass() {
    let mut one = behind_old_batches();
    one.pass(1_000);
    one.run_one();
    one.disk_fails(full());
    assert!(one.waiting.is_empty());
}

#[test]
fn hints_past_the_limit_are_dropped_and_counted() {
    let mut one = TestNode::new(1);
    one.sees(TARGET, Liveness::Dead);
    let full = HintCount {
        count: HINTS_PER_TARGET_MAX,
        bytes: 1,
    };
    one.finds_hints(BTreeMap::from([(NodeId(TARGET), full)]));
    let outputs = one.put(1, "milk");
    assert_eq!(
        outputs.events(),
        ["does not store a hint for n3: the hint queue is full"]
    );
    assert_eq!(
        (one.hints_for(TARGET), one.node.stats().hints_dropped),
        (0, 1)
    );
    // A fallback node with a full hint queue replies `Busy`, so that the coordinator can try another node.
    let hold = Message::Write(WriteMessage::Hold(
        RequestId(9),
        0,
        NodeId(TARGET),
        KEY,
        cell(2, None),
    ));
    assert_eq!(one.peer(2, hold).sent(), ["n2 busy"]);
}

/// Makes a write durable locally, then fails the write of its hint with `error`. Returns the node and the resulting
/// trace events.
fn with_a_refused_hint(error: crate::Error) -> (TestNode, Vec<String>) {
    let mut one = TestNode::new(1);
    one.sees(TARGET, Liveness::Dead);
    one.ask(1, put("milk"));
    one.run_one();
    one.peer(2, Message::Write(WriteMessage::Ack(RequestId(1))));
    let outputs = one.disk_fails(error);
    let events = outputs.events();
    (one, events)
}

fn full() -> crate::Error {
    crate::Error::DiskFull {
        detail: "no room".to_owned(),
    }
}

#[test]
fn a_hint_write_is_retried_until_a_full_disk_has_space() {
    let (mut one, events) = with_a_refused_hint(full());
    assert_eq!(events, Vec::<String>::new());
    for _ in 0..2 {
        let waiting: Vec<_> = one.node.hint_counts().collect();
        assert_eq!(waiting, [(NodeId(TARGET), 1)]);
        one.pass(1_000);
        one.disk_fails(full());
    }
    one.pass(1_000);
    one.run_disk();
    assert_eq!(one.hints_for(TARGET), 1, "there is room again");
    assert_eq!(one.node.stats().hints_dropped, 0);
}

/// Returns a replica whose disk was too full for a write and whose peers are all down. It therefore stores hints for
/// every replica, including itself.
fn keeping_hint_locally() -> TestNode {
    let mut one = TestNode::with(
        1,
        Settings {
            quorum: Quorum::Sloppy,
            ..settings()
        },
    );
    (2..=5).for_each(|node| one.sees(node, Liveness::Dead));
    let mut request = put("milk");
    request.level = Level::Count(1);
    request.timeout = Duration::from_secs(5);
    one.ask(1, request);
    assert_eq!(one.disk_fails(full()).sent(), ["n2 ask"]);
    one.pass(2 * FORWARD_TIMEOUT.as_millis() as u64);
    one
}

#[test]
fn replica_that_hints_for_itself_counts_its_local_copy() {
    let mut one = keeping_hint_locally();
    assert_eq!(one.run_one().answer(1).promise, Promise::Strict);
    assert_eq!(one.held().values_ignoring_expiry(), ["milk"]);
}

#[test]
fn local_copy_that_waited_for_disk_space_counts() {
    let mut one = keeping_hint_locally();
    one.disk_fails(full());
    assert_eq!(one.run_disk().reply(1), None, "hints alone are no copy");
    one.pass(1_000);
    assert_eq!(one.run_disk().answer(1).promise, Promise::Strict);
}

#[test]
fn a_hint_is_dropped_and_counted_on_a_disk_io_error() {
    let error = crate::Error::Io {
        detail: "bad sector".to_owned(),
    };
    let (one, events) = with_a_refused_hint(error);
    assert_eq!(events, ["dropped a hint: io: bad sector"]);
    assert_eq!(one.node.stats().hints_dropped, 1);
}

#[test]
fn replica_acknowledges_replayed_hints_once_they_are_durable() {
    let mut one = TestNode::new(3);
    let cells = vec![(KEY, cell(1, Some(b"milk"))), (KEY, cell(2, Some(b"eggs")))];
    assert!(
        one.peer(4, Message::Hint(HintMessage::Replay(0, 7, cells)))
            .is_empty()
    );
    let outputs = one.run_disk();
    assert!(
        matches!(outputs.to(4), Message::Hint(HintMessage::Replayed(7, _))),
        "{outputs:?}"
    );
    assert_eq!(one.held().values_ignoring_expiry(), ["eggs", "milk"]);
    // The replica rejects a hint whose timestamp is too far ahead and a hint for a key that it doesn't replicate. The
    // sender keeps both.
    let mut ahead = Cell::default();
    let stamp = Stamp {
        wall_ms: one.now().wall.0 + HLC_AHEAD_MS_MAX + 1,
        ..Stamp::default()
    };
    let version = Version::new(Bytes::from("tea"), stamp);
    let actor = Actor::new(NodeId(2), 1);
    ahead
        .write(
            actor,
            &VersionVector::default(),
            version,
            None,
            &KeepSiblings,
        )
        .unwrap();
    let foreign = Bytes::from_static(b"\xf2x");
    let cells = vec![(KEY, ahead), (KEY, cell(5, None)), (foreign, cell(1, None))];
    one.peer(4, Message::Hint(HintMessage::Replay(0, 9, cells)));
    let outputs = one.run_disk();
    let Message::Hint(HintMessage::Replayed(9, refused)) = outputs.to(4) else {
        panic!("{outputs:?}")
    };
    assert_eq!(*refused, [0, 2]);
    let many = vec![(KEY, cell(1, None)); REPLAY_CELLS_MAX + 1];
    let outputs = one.peer(4, Message::Hint(HintMessage::Replay(0, 8, many)));
    assert_eq!(
        outputs.events(),
        [format!(
            "rejected {} hints because the batch is too large",
            REPLAY_CELLS_MAX + 1
        )]
    );
    assert!(one.run_disk().is_empty());
}
