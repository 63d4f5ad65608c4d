//! This node calls every function of the library, for test_libraries.py.

use kvorum::{code, Entry, Env, Init, Node, RaftState, Reply, Request, Role};
use serde::{Deserialize, Serialize};

#[derive(Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "snake_case")]
enum Message {
    Forward {
        request: Request,
    },
    SetLog {
        snapshot: usize,
        entries: Vec<Entry<String>>,
    },
}

#[derive(Default)]
struct Probe {
    snapshot: usize,
    entries: Vec<Entry<String>>,
}

impl Node for Probe {
    type Message = Message;
    type Command = String;

    fn new(env: &mut Env, init: Init) -> Self {
        env.append("copy", &init.files["wal"]);
        let after_ms = env.random.u64(..1_000_000);
        env.set_timer("random", after_ms);
        Self::default()
    }

    fn on_request(&mut self, env: &mut Env, request: Request) {
        env.send("n2", &Message::Forward { request });
    }

    fn on_message(&mut self, env: &mut Env, src: &str, message: Message) {
        match message {
            Message::SetLog { snapshot, entries } => *self = Self { snapshot, entries },
            Message::Forward { request } => {
                let (code, leader) = (code::TEMPORARILY_UNAVAILABLE, Some(src.to_owned()));
                env.reply(&request, &Reply::Error { code, leader });
            }
        }
    }

    fn on_timer(&mut self, env: &mut Env, name: &str) {
        env.cancel_timer(name);
        env.fsync("copy");
        env.truncate("copy", 0);
        env.rename("copy", "wal");
        env.remove("wal");
        env.log(env.now_ms);
    }

    fn state(&self) -> Option<RaftState<'_, String>> {
        Some(RaftState {
            role: Role::Follower,
            term: 2,
            voted_for: Some("n2"),
            commit_index: self.snapshot,
            snapshot_index: self.snapshot,
            entries: &self.entries,
        })
    }
}

fn main() -> kvorum::Result<()> {
    kvorum::run::<Probe>()
}
