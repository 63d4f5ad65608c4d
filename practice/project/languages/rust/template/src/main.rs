//! Your key-value store. `kvorum project show` describes the next stage, and
//! `kvorum project check` tests it.

use kvorum::{code, Env, Init, Node, RaftState, Reply, Request};
use serde::{Deserialize, Serialize};

/// Stage 3: add the messages between your nodes, as variants with named fields.
#[derive(Debug, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "snake_case")]
enum Message {}

/// Use `BTreeMap` and `BTreeSet` here, because the random order of a `HashMap` breaks replay.
struct StoreNode {}

impl Node for StoreNode {
    type Message = Message;
    // Stage 4: choose what a log entry holds.
    type Command = ();

    fn new(_env: &mut Env, _init: Init) -> Self {
        // Stage 2: recover from init.files.
        Self {}
    }

    fn on_request(&mut self, env: &mut Env, request: Request) {
        // Stage 1: match on request.operation.
        env.reply(&request, &Reply::error(code::NOT_SUPPORTED));
    }

    fn on_message(&mut self, _env: &mut Env, _src: &str, _message: Message) {
        // Stage 3: handle a message that another node passed to env.send.
    }

    fn on_timer(&mut self, _env: &mut Env, _name: &str) {
        // Stage 3: start an election, or send heartbeats.
    }

    fn state(&self) -> Option<RaftState<'_, Self::Command>> {
        // Stage 3: return the node's Raft state.
        None
    }
}

fn main() -> kvorum::Result<()> {
    kvorum::run::<StoreNode>()
}
