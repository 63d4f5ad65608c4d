//! Shows that each check can fail, by changing one reply in the history of a correct run.

use kvorum::storage::{Durability, WriteBatch};
use kvorum_keyspace::resp::Resp;

use super::{RunPromises, check_history, replicas};
use crate::clients::{ClientKind, ClientSpec, NEVER, TableCall, TableClient, TableOp, TableOp::*};
use crate::cluster::Sim;

const PROMISES: RunPromises = RunPromises {
    available_until_ms: NEVER,
    are_ttls_accurate: true,
};

struct CorrectHistory(Vec<TableCall>);

impl CorrectHistory {
    /// Runs the requests one after another on a real node, followed by the final reads.
    fn record(ops: &[TableOp]) -> Self {
        let (mut sim, mut calls) = (Sim::single_node(), Vec::new());
        let spec = ClientSpec {
            kind: ClientKind::Read,
            home: 1,
            group: 0,
            every_ms: 0,
        };
        let mut clients = [0, 1].map(|id| TableClient::new(id, spec, 0));
        for op in ops.iter().chain(&[ReadCounter, Read, ReadQueue]) {
            let client = &mut clients[usize::from(matches!(op, Subscribe | Unsubscribe(_)))];
            client.try_send_request(&mut sim, &mut calls, *op).unwrap();
            while client.pending_call_index().is_some() {
                sim.advance_one_ms();
                client.receive_replies(&mut sim, &mut calls);
            }
        }
        assert_eq!(check_history(&calls, PROMISES), Ok(()));
        Self(calls)
    }

    #[track_caller]
    fn fails(&self, expected: &str, change: impl FnOnce(&mut [TableCall])) {
        let mut calls = self.0.clone();
        change(&mut calls);
        let violation = check_history(&calls, PROMISES).unwrap_err();
        let message = format!("{}: {violation}", violation.rule);
        assert!(message.contains(expected), "{message}");
    }

    #[track_caller]
    fn fails_with_reply(&self, expected: &str, number: usize, reply: Resp) {
        self.fails(expected, |calls| calls[number].replies = vec![reply]);
    }
}

/// Returns the concatenated values of these requests.
fn value(numbers: &[usize]) -> Resp {
    Resp::Bulk(String::from_iter(numbers.iter().map(|number| format!("{number:06}"))).into())
}

fn values(numbers: &[usize]) -> Vec<Resp> {
    numbers.iter().map(|number| value(&[*number])).collect()
}

fn error(code: &str) -> Resp {
    Resp::Error(format!("{code} for this test"))
}

fn swap_replies(calls: &mut [TableCall], a: usize, b: usize) {
    (calls[a].replies, calls[b].replies) = (calls[b].replies.clone(), calls[a].replies.clone());
}

#[test]
fn lost_doubled_and_reordered_increments_are_found() {
    let history = CorrectHistory::record(&[1, 1, 2].map(|count| Incr { count }));
    history.fails_with_reply("was lost", 1, Resp::Integer(1));
    history.fails_with_reply("was lost", 3, Resp::text("3"));
    history.fails_with_reply("counted twice", 3, Resp::text("5"));
    history.fails_with_reply("after it was rejected", 1, error("CLUSTERDOWN"));
    history.fails("ordered before", |calls| swap_replies(calls, 0, 1));
    history.fails("pipeline", |calls| calls[2].replies.reverse());
}

#[test]
fn errors_and_stale_registers_are_found() {
    let history = CorrectHistory::record(&[Set, Set, Get]);
    history.fails_with_reply("linearizable", 2, value(&[0]));
    history.fails_with_reply("availability", 1, error("AMBIGUOUS"));
    history.fails_with_reply("no fault explains", 2, error("ERR"));
}

#[test]
fn broken_transactions_are_found() {
    let history = CorrectHistory::record(&[Append, Bulk, Watch, AppendAfter { writes: 2 }]);
    let both = |numbers| Resp::Array(vec![value(numbers); 2]);
    history.fails_with_reply("part of", 2, Resp::Array(vec![value(&[0, 1]), value(&[0])]));
    history.fails_with_reply("ordered before", 2, both(&[0]));
    history.fails_with_reply("later lost", 2, both(&[0, 9]));
    history.fails_with_reply("was lost", 5, both(&[0, 1]));
    history.fails_with_reply("twice", 5, both(&[0, 1, 3, 3]));
    history.fails_with_reply("its place", 5, both(&[1, 0, 3]));
    history.fails_with_reply("no client wrote", 5, both(&[0, 1, 3, 9]));
    history.fails_with_reply("rejected write", 3, Resp::NilArray);
    history.fails("WATCH missed", |calls| {
        calls[3].op = AppendAfter { writes: 1 }
    });
}

#[test]
fn lost_doubled_and_reordered_jobs_are_found() {
    let pop = Pop { timeout_ms: 125 };
    let history = CorrectHistory::record(&[Push, Push, pop, pop, Push, Push]);
    let remaining = |numbers| Resp::Array(values(numbers));
    history.fails_with_reply("twice", 8, remaining(&[1, 4, 5]));
    history.fails_with_reply("were lost", 8, remaining(&[5]));
    history.fails_with_reply("ordered before", 8, remaining(&[5, 4]));
    history.fails_with_reply("without being pushed", 0, error("CLUSTERDOWN"));
    history.fails_with_reply("before its timeout", 2, Resp::NilArray);
    history.fails("overtook", |calls| swap_replies(calls, 2, 3));
    CorrectHistory::record(&[Set, pop]).fails("while a job was waiting", |calls| {
        (calls[0].op, calls[4].replies) = (Push, vec![remaining(&[0])]);
    });
}

#[test]
fn wrong_expiry_is_found() {
    let history =
        |ttl_ms| CorrectHistory::record(&[Lease { ttl_ms }, CheckLease(0), CheckLease(0)]);
    history(4000).fails_with_reply("before its TTL", 2, Resp::Integer(0));
    history(300).fails_with_reply("came back", 1, Resp::Integer(0));
    history(300).fails("outlived", |calls| {
        (calls[2].called_ms, calls[2].ended_ms) = (3000, 3001)
    });
}

#[test]
fn wrong_deliveries_to_subscribers_are_found() {
    let history = CorrectHistory::record(&[Publish, Subscribe, Publish, Publish, Unsubscribe(1)]);
    for (expected, received) in [
        ("before it subscribed", &[0, 2, 3][..]),
        ("missed", &[3]),
        ("missed", &[2]),
        ("twice", &[2, 2, 3]),
        ("ordered before", &[3, 2]),
        ("without being published", &[2, 3, 9]),
    ] {
        history.fails(expected, |calls| calls[1].messages = values(received));
    }
    history.fails_with_reply("miscounted", 2, Resp::Integer(0));
    history.fails_with_reply("miscounted", 2, Resp::Integer(2));
    history.fails("different sequences", |calls| {
        calls[2].ended_ms = calls[3].ended_ms;
        (calls[0].op, calls[0].messages) = (Subscribe, values(&[3, 2]));
    });
}

#[test]
fn a_replica_with_an_extra_key_is_found() {
    let mut sim = Sim::three_nodes(1);
    assert_eq!(replicas::check_identical(&sim, 0), Ok(()));
    let mut batch = WriteBatch::new();
    // The prefix is the first data region of shard 0.
    batch.put(b"\x000extra", b"1");
    sim.process_mut(3)
        .store
        .write(&batch, Durability::Memory)
        .unwrap();
    let words = replicas::check_identical(&sim, 0).unwrap_err().words;
    assert!(
        words.starts_with("n1 and n3") && words.ends_with("extra"),
        "{words}"
    );
}
