//! Converts the `GET` and `SET` requests to a history for the simulator's checkers.

use kvorum::base::time::Mono;
use kvorum::causal::Context;
use kvorum::check::{Asked, History, Operation, Outcome, Promise};
use kvorum::node::{Answer, Level};
use kvorum::{Code, NodeId};
use kvorum_keyspace::resp::Resp;

use crate::clients::{NEVER, TableCall, TableOp};
use crate::cluster::format_reply;

pub(crate) fn build_register_history(calls: &[TableCall]) -> History {
    let mut history = History::default();
    for call in calls {
        let asked = match call.op {
            TableOp::Get => Asked::Get,
            TableOp::Set => Asked::Put {
                value: call.unique_value().into(),
                context: Context::default(),
            },
            _ => continue,
        };
        let outcome = match call.successful_reply() {
            Some(value) if call.op == TableOp::Get && *value != Resp::Nil => {
                Outcome::Done(Answer {
                    values: vec![format_reply(value).into()],
                    ..Answer::default()
                })
            }
            Some(_) => Outcome::Done(Answer::default()),
            None if call.ended_ms == NEVER => Outcome::Open,
            None if call.is_outcome_unknown() => Outcome::Failed(Code::Ambiguous),
            None => Outcome::Failed(Code::Unavailable),
        };
        let operation = Operation {
            client: call.client as u32 + 1,
            session: None,
            via: NodeId(call.node),
            // A key in a history starts with a table id.
            key: format!("\0{{{}}}register", call.group).into(),
            asked,
            token: None,
            level: Level::Quorum,
            quorum: 0,
            expires: false,
            promise: Promise::Strict,
            called: Mono(call.called_ms * 1_000_000),
            ended: (call.ended_ms != NEVER).then(|| Mono(call.ended_ms * 1_000_000)),
            outcome,
        };
        history
            .open(operation)
            .expect("a history must accept every request");
    }
    history
}
