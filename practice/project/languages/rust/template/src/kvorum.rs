//! The node protocol, which `kvorum project show protocol` describes.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, BufRead, BufReader, Read, Write};

use base64::engine::general_purpose::STANDARD as BASE64;
use base64::Engine;
use serde::de::{DeserializeOwned, Error};
use serde::{Deserialize, Deserializer, Serialize};
use serde_json::{json, Value};

const PROTOCOL: u32 = 1;
const KVORUM: &str = "kvorum";

pub type Result<T, E = Box<dyn std::error::Error>> = std::result::Result<T, E>;

/// Maelstrom's error codes.
pub mod code {
    pub const TIMEOUT: u32 = 0;
    pub const NOT_SUPPORTED: u32 = 10;
    pub const TEMPORARILY_UNAVAILABLE: u32 = 11;
    pub const CRASH: u32 = 13;
    pub const KEY_DOES_NOT_EXIST: u32 = 20;
    pub const PRECONDITION_FAILED: u32 = 22;
}

/// The event handlers of a node. Each call is one step.
pub trait Node {
    /// The messages between nodes, usually an enum with `#[serde(tag = "type")]`. Serde can't read
    /// a map with integer keys inside such an enum, so use a `Vec` or string keys.
    type Message: DeserializeOwned;
    /// The contents of a log entry.
    type Command: Clone + PartialEq + Serialize;

    /// Starts the node, or restarts it after a crash.
    fn new(env: &mut Env, init: Init) -> Self;

    /// Handles a client's request. Answer it with [`Env::reply`], now or in a later step.
    fn on_request(&mut self, env: &mut Env, request: Request);

    fn on_message(&mut self, _env: &mut Env, _src: &str, _message: Self::Message) {}

    fn on_timer(&mut self, _env: &mut Env, _name: &str) {}

    /// Returns the Raft state, from stage 3. The library calls this after every step.
    fn state(&self) -> Option<RaftState<'_, Self::Command>> {
        None
    }
}

/// The event that starts or restarts a node.
#[derive(Clone, Debug, Deserialize)]
pub struct Init {
    protocol: u32,
    seed: u64,
    pub node_id: String,
    /// The nodes of this node's Raft group, including itself.
    pub node_ids: Vec<String>,
    #[serde(deserialize_with = "decode_files")]
    pub files: BTreeMap<String, Vec<u8>>,
    pub log_entries_max: usize,
    pub group: String,
    pub groups: BTreeMap<String, Vec<String>>,
    /// The original owner of each shard.
    pub shards: Vec<String>,
}

fn decode_files<'a, D: Deserializer<'a>>(from: D) -> Result<BTreeMap<String, Vec<u8>>, D::Error> {
    BTreeMap::<String, String>::deserialize(from)?
        .into_iter()
        .map(|(name, data)| Ok((name, BASE64.decode(data).map_err(D::Error::custom)?)))
        .collect()
}

/// A client's request, which you can put in a log entry or in a field of a message.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Request {
    /// The `src` of the event.
    pub client: String,
    pub msg_id: u64,
    pub seq: u64,
    #[serde(flatten)]
    pub operation: Operation,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "snake_case")]
pub enum Operation {
    Get {
        key: String,
    },
    Put {
        key: String,
        value: String,
    },
    Delete {
        key: String,
    },
    Cas {
        key: String,
        from: Option<String>,
        to: String,
    },
    MoveShard {
        shard: usize,
        from: String,
        to: String,
        epoch: u64,
    },
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "snake_case")]
pub enum Reply {
    GetOk {
        value: String,
        version: u64,
    },
    PutOk {
        version: u64,
    },
    DeleteOk {
        version: u64,
    },
    CasOk {
        version: u64,
    },
    MoveShardOk,
    Error {
        code: u32,
        #[serde(skip_serializing_if = "Option::is_none")]
        leader: Option<String>,
    },
}

impl Reply {
    pub fn error(code: u32) -> Self {
        Self::Error { code, leader: None }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Role {
    Follower,
    Candidate,
    Leader,
}

/// An entry of the Raft log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Entry<C> {
    pub term: u64,
    pub command: C,
}

/// The state that a node reports.
#[derive(Debug, Serialize)]
#[serde(tag = "type", rename = "state")]
pub struct RaftState<'a, C> {
    pub role: Role,
    pub term: u64,
    pub voted_for: Option<&'a str>,
    pub commit_index: usize,
    pub snapshot_index: usize,
    /// The whole log after the snapshot.
    #[serde(skip)]
    pub entries: &'a [Entry<C>],
}

/// A node's access to time, randomness, the network and the disk. Effects happen in order.
#[derive(Debug)]
pub struct Env {
    /// The node's monotonic clock.
    pub now_ms: u64,
    /// The seeded generator, as in `env.random.u64(300..600)`. Any other one breaks replay.
    pub random: fastrand::Rng,
    node_id: String,
    output: String,
}

impl Env {
    /// Answers a request that this node received.
    pub fn reply(&mut self, request: &Request, reply: &Reply) {
        let mut body = json!(reply);
        body["in_reply_to"] = json!(request.msg_id);
        self.send(&request.client, &body);
    }

    /// Sends a message, which must serialize to an object with a `type`.
    pub fn send(&mut self, dest: &str, message: &impl Serialize) {
        self.output += &json!({"src": self.node_id, "dest": dest, "body": message}).to_string();
        self.output.push('\n');
    }

    /// Sets a timer that fires once. It replaces a pending timer with the same name.
    pub fn set_timer(&mut self, name: &str, after_ms: u64) {
        self.emit(json!({"type": "set_timer", "name": name, "after_ms": after_ms}));
    }

    pub fn cancel_timer(&mut self, name: &str) {
        self.emit(json!({"type": "cancel_timer", "name": name}));
    }

    /// Appends to a file. A crash can damage the data until you call [`Env::fsync`].
    pub fn append(&mut self, file: &str, data: &[u8]) {
        self.emit(json!({"type": "append", "file": file, "data": BASE64.encode(data)}));
    }

    /// Makes a file's contents durable before any later effect happens.
    pub fn fsync(&mut self, file: &str) {
        self.emit(json!({"type": "fsync", "file": file}));
    }

    pub fn truncate(&mut self, file: &str, size_bytes: usize) {
        self.emit(json!({"type": "truncate", "file": file, "size": size_bytes}));
    }

    /// Renames a file atomically, and replaces any file called `to`.
    pub fn rename(&mut self, file: &str, to: &str) {
        self.emit(json!({"type": "rename", "file": file, "to": to}));
    }

    pub fn remove(&mut self, file: &str) {
        self.emit(json!({"type": "remove", "file": file}));
    }

    /// Records a line of debugging output. `println!` works too.
    pub fn log(&mut self, text: impl ToString) {
        self.emit(json!({"type": "log", "text": text.to_string()}));
    }

    fn emit(&mut self, body: Value) {
        self.send(KVORUM, &body);
    }
}

#[derive(Deserialize)]
struct Event {
    src: String,
    now_ms: u64,
    body: Value,
}

/// A node from one `init` to the next.
struct Incarnation<N: Node> {
    node: N,
    env: Env,
    reported_state: Value,
    reported_log: Vec<Entry<N::Command>>,
}

impl<N: Node> Incarnation<N> {
    fn start(event: Event) -> Result<Self> {
        let init: Init = serde_json::from_value(event.body)?;
        if init.protocol != PROTOCOL {
            let advice = "Copy the library from a new starter.";
            return Err(format!("Protocol {} isn't supported. {advice}", init.protocol).into());
        }
        let mut env = Env {
            now_ms: event.now_ms,
            random: fastrand::Rng::with_seed(init.seed),
            node_id: init.node_id.clone(),
            output: String::new(),
        };
        Ok(Self {
            node: N::new(&mut env, init),
            env,
            reported_state: Value::Null,
            reported_log: Vec::new(),
        })
    }

    fn handle(&mut self, mut event: Event) -> Result<()> {
        let Self { node, env, .. } = self;
        env.now_ms = event.now_ms;
        if event.src == KVORUM {
            node.on_timer(env, <&str>::deserialize(&event.body["name"])?);
        } else if event.src.starts_with('c') {
            event.body["client"] = json!(event.src);
            node.on_request(env, serde_json::from_value(event.body)?);
        } else {
            node.on_message(env, &event.src, serde_json::from_value(event.body)?);
        }
        Ok(())
    }

    /// Reports the state if it has changed, without the entries that Kvorum already has.
    fn report(&mut self) {
        let Some(state) = self.node.state() else {
            return;
        };
        let mut body = json!(state);
        if body == self.reported_state && state.entries == self.reported_log {
            return;
        }
        if body["snapshot_index"] != self.reported_state["snapshot_index"] {
            self.reported_log.clear();
        }
        let pairs = self.reported_log.iter().zip(state.entries);
        let unchanged = pairs.take_while(|(old, new)| old == new).count();
        let changed = &state.entries[unchanged..];
        self.reported_log.truncate(unchanged);
        self.reported_log.extend_from_slice(changed);
        self.reported_state = body.clone();
        body["log_from"] = json!(state.snapshot_index + unchanged + 1);
        body["entries"] = json!(changed);
        self.env.emit(body);
    }

    fn finish_step(&mut self) -> io::Result<()> {
        self.report();
        self.env.emit(json!({"type": "done"}));
        io::stdout().write_all(self.env.output.as_bytes())?;
        self.env.output.clear();
        io::stdout().flush()
    }
}

/// Handles the events on standard input, or in the file that the program's only argument names.
pub fn run<N: Node>() -> Result<()> {
    let input: Box<dyn Read> = match Vec::from_iter(std::env::args_os().skip(1)).as_slice() {
        [] => Box::new(io::stdin()),
        [file] => Box::new(File::open(file)?),
        _ => return Err("Pass one file of events, or no arguments.".into()),
    };
    let mut current = None::<Incarnation<N>>;
    for line in BufReader::new(input).lines() {
        let line = line?;
        if line.trim().is_empty() {
            continue;
        }
        let event: Event = serde_json::from_str(&line)?;
        if event.src == KVORUM && event.body["type"] == "init" {
            current.insert(Incarnation::start(event)?).finish_step()?;
        } else {
            let running = current.as_mut().ok_or("The first event must be init.")?;
            running.handle(event)?;
            running.finish_step()?;
        }
    }
    Ok(())
}
