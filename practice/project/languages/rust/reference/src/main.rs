//! Solves stages 1 and 2. A WAL record is one line, with a CRC-32 and the key's new state as JSON.

use std::collections::BTreeMap;

use kvorum::{code, Env, Init, Node, Operation, Reply, Request};
use serde_json::json;

const WAL: &str = "wal";

/// A value and its version. A deleted key keeps its version.
type Item = (Option<String>, u64);

struct StoreNode {
    items: BTreeMap<String, Item>,
}

impl StoreNode {
    fn value(&self, key: &str) -> Option<&String> {
        self.items.get(key)?.0.as_ref()
    }

    fn version(&self, key: &str) -> u64 {
        self.items.get(key).map_or(0, |(_, version)| *version)
    }

    /// Stores a value durably, and returns its version.
    fn write(&mut self, env: &mut Env, key: &str, value: Option<&String>) -> u64 {
        let version = self.version(key) + 1;
        let item = (value.cloned(), version);
        let payload = json!([key, item]).to_string();
        let checksum = crc32fast::hash(payload.as_bytes());
        env.append(WAL, format!("{checksum} {payload}\n").as_bytes());
        env.fsync(WAL);
        self.items.insert(key.to_owned(), item);
        version
    }
}

/// Returns `None` if the record is incomplete or damaged.
fn parse_record(line: &[u8]) -> Option<(String, Item)> {
    let line = std::str::from_utf8(line).ok()?.strip_suffix('\n')?;
    let (checksum, payload) = line.split_once(' ')?;
    if checksum.parse() != Ok(crc32fast::hash(payload.as_bytes())) {
        return None;
    }
    serde_json::from_str(payload).ok()
}

impl Node for StoreNode {
    type Message = ();
    type Command = ();

    fn new(env: &mut Env, mut init: Init) -> Self {
        let wal = init.files.remove(WAL).unwrap_or_default();
        let mut items = BTreeMap::new();
        let mut valid_bytes = 0;
        for line in wal.split_inclusive(|byte| *byte == b'\n') {
            let Some((key, item)) = parse_record(line) else {
                break;
            };
            items.insert(key, item);
            valid_bytes += line.len();
        }
        env.truncate(WAL, valid_bytes);
        Self { items }
    }

    fn on_request(&mut self, env: &mut Env, request: Request) {
        let reply = match &request.operation {
            Operation::Get { key } => match self.value(key) {
                Some(value) => Reply::GetOk {
                    value: value.clone(),
                    version: self.version(key),
                },
                None => Reply::error(code::KEY_DOES_NOT_EXIST),
            },
            Operation::Put { key, value } => Reply::PutOk {
                version: self.write(env, key, Some(value)),
            },
            Operation::Delete { key } if self.value(key).is_some() => Reply::DeleteOk {
                version: self.write(env, key, None),
            },
            Operation::Delete { .. } => Reply::error(code::KEY_DOES_NOT_EXIST),
            Operation::Cas { key, from, to } if self.value(key) == from.as_ref() => Reply::CasOk {
                version: self.write(env, key, Some(to)),
            },
            Operation::Cas { .. } => Reply::error(code::PRECONDITION_FAILED),
            Operation::MoveShard { .. } => Reply::error(code::NOT_SUPPORTED),
        };
        env.reply(&request, &reply);
    }
}

fn main() -> kvorum::Result<()> {
    kvorum::run::<StoreNode>()
}
