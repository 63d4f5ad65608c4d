//! Tests of write coordination.

mod forward;
mod sloppy;

use crate::base::id::RequestId;
use crate::base::mutant::Mutant;
use crate::base::time::Wall;
use crate::causal::Token;
use crate::node::{Input, Message, Promise, Settings, StoreResult, WriteMessage};
use crate::tests::fixture::{KEY, TIMEOUT_MS, TestNode, put, settings};
use crate::{Code, NodeId};

fn ack(id: u64) -> Message {
    Message::Write(WriteMessage::Ack(RequestId(id)))
}

#[test]
fn a_write_replicates_once_locally_durable_and_returns_at_its_consistency_level() {
    let mut one = TestNode::new(1);
    let outputs = one.ask(1, put("milk"));
    assert!(
        outputs.is_empty(),
        "its dot is not durable yet: {outputs:?}"
    );
    let outputs = one.run_disk();
    assert_eq!(outputs.sent(), ["n2 put", "n3 put"]);
    let answer = one.peer(3, ack(1)).answer(1);
    assert_eq!(answer.promise, Promise::Strict);
    assert_eq!(answer.dot, one.held().live().dots().next());
    assert!(answer.context.seen.covers(answer.dot.unwrap()));
    assert_eq!(one.held().values(Wall(0)), ["milk"]);
}

#[test]
fn acks_count_once_per_replica_and_only_after_the_write_is_sent() {
    let mut one = TestNode::new(1);
    one.ask(1, put("milk"));
    assert_eq!(
        one.peer(2, ack(1)).reply(1),
        None,
        "nothing has left the node yet"
    );
    assert_eq!(one.run_disk().reply(1), None, "one copy of two is durable");
    assert_eq!(
        one.peer(4, ack(1)).reply(1),
        None,
        "n4 does not own the key"
    );
    assert_eq!(one.peer(1, ack(1)).reply(1), None, "n1 has been counted");
    assert!(one.peer(2, ack(1)).reply(1).unwrap().is_ok());
}

#[test]
fn a_timed_out_write_is_ambiguous_and_stores_hints_for_its_replicas() {
    let mut one = TestNode::new(1);
    one.put(1, "milk");
    assert_eq!(one.pass(TIMEOUT_MS - 1).reply(1), None);
    assert_eq!(one.pass(1).reply(1), Some(Err(Code::Ambiguous)));
    one.run_disk();
    assert_eq!((one.hints_for(2), one.hints_for(3)), (1, 1));
    assert_eq!(
        (one.node.stats().timeouts, one.node.stats().hints_stored),
        (1, 2)
    );
}

#[test]
fn a_replica_that_times_out_after_the_client_response_still_gets_a_hint() {
    let mut one = TestNode::new(1);
    one.put(1, "milk");
    assert!(one.peer(2, ack(1)).reply(1).is_some());
    assert_eq!(one.pass(TIMEOUT_MS).reply(1), None, "it was answered");
    one.run_disk();
    assert_eq!((one.hints_for(2), one.hints_for(3)), (0, 1));
}

#[test]
fn injected_bug_drop_hints_on_timeout_leaves_no_hint() {
    let mut one = TestNode::with(
        1,
        Settings {
            mutant: Some(Mutant::DropHints),
            ..settings()
        },
    );
    one.put(1, "milk");
    one.pass(TIMEOUT_MS);
    one.run_disk();
    assert_eq!((one.hints_for(2), one.hints_for(3)), (0, 0));
}

#[test]
fn repeated_idempotency_key_is_not_written_again() {
    let retried = || {
        let mut request = put("milk");
        request.token = Some(Token(7));
        request
    };
    let again = |settings| {
        let mut one = TestNode::with(1, settings);
        one.ask(1, retried());
        one.run_disk();
        let first = one.peer(2, ack(1)).answer(1);
        let cell = one.held();
        one.ask(2, retried());
        let sent = one.run_disk().sent();
        assert_eq!(sent, ["n2 put", "n3 put"], "the other owners may lack it");
        let second = one.peer(3, ack(2)).answer(2);
        (
            first.dot == second.dot,
            cell == one.held(),
            one.node.stats().repeated,
        )
    };
    assert_eq!(again(settings()), (true, true, 1));
    let broken = Settings {
        mutant: Some(Mutant::IgnoreToken),
        ..settings()
    };
    assert_eq!(again(broken), (false, false, 0));
}

#[test]
fn a_write_that_becomes_durable_after_its_deadline_is_still_replicated_or_hinted() {
    let mut one = TestNode::new(1);
    one.ask(1, put("milk"));
    let outputs = one.pass(TIMEOUT_MS);
    assert_eq!(
        (outputs.reply(1), outputs.sent().len()),
        (Some(Err(Code::Ambiguous)), 0)
    );
    one.pass(TIMEOUT_MS);
    let outputs = one.run_disk();
    assert_eq!(
        outputs.sent(),
        ["n2 put", "n3 put"],
        "it has happened, so the owners get it"
    );
    let late = one.peer(2, ack(1));
    assert_eq!(late.reply(1), None, "the client already has a response");
    one.pass(TIMEOUT_MS);
    one.run_disk();
    assert_eq!((one.hints_for(2), one.hints_for(3)), (0, 1));
}

fn full() -> crate::Error {
    crate::Error::DiskFull {
        detail: "no room".to_owned(),
    }
}

#[test]
fn write_that_fails_on_the_local_disk_moves_to_another_replica() {
    let mut one = TestNode::new(1);
    one.ask(1, put("milk"));
    one.pass(20);
    assert_eq!(one.disk_fails(full()).sent(), ["n2 ask"]);
    let outputs = one.peer(2, Message::Write(WriteMessage::Accept(RequestId(1), 7)));
    let Message::Write(WriteMessage::Forward(_, 7, write)) = outputs.to(2) else {
        panic!("{outputs:?}")
    };
    assert_eq!(write.timeout.as_millis(), u128::from(TIMEOUT_MS) - 20);
    // The disks of n2 and n3 are full too, so the client gets the error without waiting for the timeout.
    let declined = || Message::Write(WriteMessage::Declined(RequestId(1), Box::new(full())));
    assert_eq!(one.peer(2, declined()).sent(), ["n3 ask"]);
    assert_eq!(one.peer(2, declined()).sent().len(), 0, "it said so before");
    one.peer(3, Message::Write(WriteMessage::Accept(RequestId(1), 8)));
    assert_eq!(one.peer(3, declined()).reply(1), Some(Err(Code::DiskFull)));
    one.pass(TIMEOUT_MS);
    assert_eq!((one.hints_for(2), one.hints_for(3)), (0, 0));
}

#[test]
fn write_that_needs_the_failed_disk_fails_without_being_sent() {
    let mut one = TestNode::new(1);
    let mut all = put("milk");
    all.level = crate::node::Level::All;
    one.ask(1, all);
    let mut pinned = put("milk");
    pinned.pinned = [1, 2].map(NodeId).into_iter().collect();
    one.ask(2, pinned);
    for id in [1, 2] {
        let outputs = one.disk_fails(full());
        assert_eq!(
            (outputs.reply(id), outputs.sent().len()),
            (Some(Err(Code::DiskFull)), 0)
        );
    }
}

/// A failed fsync may still leave the write on disk. It must not be forwarded, because a second coordinator would give
/// it a second dot.
#[test]
fn write_that_may_be_on_disk_is_not_forwarded() {
    let mut one = TestNode::new(1);
    one.ask(1, put("milk"));
    let (id, _) = one.waiting.pop_front().unwrap();
    let failed = StoreResult::Undurable(crate::Error::io("the sync failed"));
    let outputs = one.handle(Input::Stored(id, failed));
    assert_eq!(
        (outputs.reply(1), outputs.sent().len()),
        (Some(Err(Code::Io)), 0)
    );
}

#[test]
fn a_replica_acknowledges_a_write_only_after_it_is_durable() {
    let cell = crate::replica::tests::fixture::cell(2, Some(b"eggs"));
    let put = || Message::Write(WriteMessage::Put(RequestId(9), 0, KEY, cell.clone()));
    let mut one = TestNode::new(1);
    assert!(one.peer(2, put()).is_empty());
    assert_eq!(one.run_disk().sent(), ["n2 ack"]);
    assert_eq!(one.held(), cell);
    // A duplicate write is acknowledged again, because the first acknowledgment may have been lost.
    one.peer(2, put());
    assert_eq!(one.run_disk().sent(), ["n2 ack"]);
    let early = Settings {
        mutant: Some(Mutant::EarlyAck),
        ..settings()
    };
    assert_eq!(TestNode::with(1, early).peer(2, put()).sent(), ["n2 ack"]);
    let mut outsider = TestNode::new(4);
    let outputs = outsider.peer(2, put());
    assert_eq!(
        outputs.events(),
        ["rejected a key for which it is not a replica"]
    );
    assert!(outsider.run_disk().is_empty());
}
