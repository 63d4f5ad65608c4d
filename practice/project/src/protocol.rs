//! The events that a node reads and the effects that it writes. `book/text/project-protocol.md` is the specification.

use std::collections::BTreeMap;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD as BASE64;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::limits::{EXCERPT_CHARS_MAX, FILE_NAME_BYTES_MAX, INTEGER_MAX};

/// The version of the protocol.
pub const VERSION: u32 = 1;
/// The name of the driver in an envelope.
pub const KVORUM: &str = "kvorum";

/// Maelstrom's error codes.
pub mod code {
    /// The request timed out, and its outcome is unknown.
    pub const TIMEOUT: u64 = 0;
    /// The node doesn't implement the request.
    pub const NOT_SUPPORTED: u64 = 10;
    /// The attempt had no effect, and can be retried.
    pub const UNAVAILABLE: u64 = 11;
    /// The outcome is unknown.
    pub const CRASH: u64 = 13;
    /// The key has no value.
    pub const KEY_MISSING: u64 = 20;
    /// A compare-and-set found another value.
    pub const PRECONDITION_FAILED: u64 = 22;
}

/// The shape of a cluster. Nodes and groups are indexed from 0, so node 0 is `n1` and group 0 is `g1`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Layout {
    /// The number of Raft groups.
    pub groups: usize,
    /// The number of nodes in each group.
    pub group_size: usize,
    /// The group that first owns each shard.
    pub shards: Vec<usize>,
    /// The most committed entries that a log may hold.
    pub log_entries_max: u64,
}

impl Layout {
    /// Creates a layout with eight shards, which are assigned to the groups in turn.
    #[must_use]
    pub fn new(groups: usize, group_size: usize) -> Self {
        Self {
            groups,
            group_size,
            shards: (0..groups).cycle().take(8).collect(),
            log_entries_max: 1_000,
        }
    }

    /// Returns the number of nodes in all groups.
    #[must_use]
    pub fn node_count(&self) -> usize {
        self.groups * self.group_size
    }

    /// Returns the nodes of a group.
    #[must_use]
    pub fn group_members(&self, group: usize) -> core::ops::Range<usize> {
        group * self.group_size..(group + 1) * self.group_size
    }

    /// Returns the group of a node.
    #[must_use]
    pub fn group_for_node(&self, node: usize) -> usize {
        node / self.group_size
    }

    /// Returns the shard of a key.
    #[must_use]
    pub fn shard_for_key(&self, key: &str) -> usize {
        crc32fast::hash(key.as_bytes()) as usize % self.shards.len()
    }

    /// Returns the index of the node called `name`, if the cluster has it.
    #[must_use]
    pub fn find_node(&self, name: &str) -> Option<usize> {
        let number: usize = name.strip_prefix('n')?.parse().ok()?;
        number
            .checked_sub(1)
            .filter(|node| *node < self.node_count())
    }
}

/// Returns the name of the node with this index.
#[must_use]
pub fn node_name(node: usize) -> String {
    format!("n{}", node + 1)
}

/// Returns the name of the group with this index.
#[must_use]
pub fn group_name(group: usize) -> String {
    format!("g{}", group + 1)
}

/// One line of a node's input.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Event {
    /// A node, a client or [`KVORUM`].
    pub src: String,
    /// The node that handles the event.
    pub dest: String,
    /// The node's clock.
    pub now_ms: u64,
    /// An object with a `type`.
    pub body: Value,
}

impl Event {
    /// Creates the event that delivers a message or a request.
    #[must_use]
    pub fn message(src: &str, node: usize, now_ms: u64, body: Value) -> Self {
        Self {
            src: src.to_owned(),
            dest: node_name(node),
            now_ms,
            body,
        }
    }

    /// Creates the event for a timer that has fired.
    #[must_use]
    pub fn timer(node: usize, now_ms: u64, name: &str) -> Self {
        Self::message(KVORUM, node, now_ms, json!({"type": "timer", "name": name}))
    }

    /// Creates the event that starts or restarts a node.
    #[must_use]
    pub fn init(
        layout: &Layout,
        node: usize,
        now_ms: u64,
        seed: u64,
        files: &BTreeMap<String, Vec<u8>>,
    ) -> Self {
        let members = |group| Vec::from_iter(layout.group_members(group).map(node_name));
        let groups = (0..layout.groups).map(|group| (group_name(group), members(group)));
        let files = files.iter().map(|(name, data)| (name, BASE64.encode(data)));
        let body = json!({
            "type": "init",
            "protocol": VERSION,
            "node_id": node_name(node),
            "node_ids": members(layout.group_for_node(node)),
            "seed": seed % (1 << 31),
            "files": BTreeMap::from_iter(files),
            "log_entries_max": layout.log_entries_max,
            "group": group_name(layout.group_for_node(node)),
            "groups": BTreeMap::from_iter(groups),
            "shards": Vec::from_iter(layout.shards.iter().copied().map(group_name)),
        });
        Self::message(KVORUM, node, now_ms, body)
    }

    /// Returns whether this event starts or restarts its node.
    #[must_use]
    pub fn is_init(&self) -> bool {
        self.src == KVORUM && self.body["type"] == "init"
    }
}

/// One line of a node's output. File names have been validated, so they are safe to join to a path.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "snake_case")]
#[non_exhaustive]
#[expect(
    missing_docs,
    reason = "the protocol page defines each effect and field"
)]
pub enum Effect {
    Send {
        dest: String,
        body: Value,
    },
    SetTimer {
        name: String,
        after_ms: u64,
    },
    CancelTimer {
        name: String,
    },
    Append {
        file: String,
        #[serde(with = "base64_text")]
        data: Vec<u8>,
    },
    Fsync {
        file: String,
    },
    Truncate {
        file: String,
        size: u64,
    },
    Rename {
        file: String,
        to: String,
    },
    Remove {
        file: String,
    },
    Log {
        text: String,
    },
    State(StateReport),
}

impl Effect {
    /// Parses a line that `node` wrote. Returns `None` for `done`.
    pub(crate) fn parse(line: &str, node: &str) -> Result<Option<Self>, String> {
        #[derive(Deserialize)]
        struct Envelope {
            src: String,
            dest: String,
            body: Value,
        }
        let Envelope { src, dest, body } =
            serde_json::from_str(line).map_err(|error| error.to_string())?;
        if src != node {
            return Err(format!(
                "`src` must be {node}, the `node_id` of the latest `init`"
            ));
        }
        let effect = match body["type"].as_str() {
            None => return Err("the body needs a `type`, which is a string".to_owned()),
            Some(_) if dest != KVORUM => Self::Send { dest, body },
            Some("done") => return Ok(None),
            Some("send") => return Err("a message's `dest` must be a node or a client".to_owned()),
            Some(_) => serde_json::from_value(body).map_err(|error| error.to_string())?,
        };
        effect.file().map_or(Ok(()), check_file_name)?;
        match &effect {
            Self::Rename { to, .. } => check_file_name(to)?,
            Self::SetTimer { after_ms, .. } if !(1..=INTEGER_MAX).contains(after_ms) => {
                return Err("`after_ms` must be at least 1, and below 2^53".to_owned());
            }
            Self::State(state) if state.term.max(state.snapshot_index) > INTEGER_MAX => {
                return Err("terms and indexes must be below 2^53".to_owned());
            }
            _ => {}
        }
        Ok(Some(effect))
    }

    /// Returns the file that the effect acts on, if it's a disk operation.
    #[must_use]
    pub fn file(&self) -> Option<&str> {
        match self {
            Self::Append { file, .. }
            | Self::Fsync { file }
            | Self::Truncate { file, .. }
            | Self::Rename { file, .. }
            | Self::Remove { file } => Some(file),
            _ => None,
        }
    }
}

fn check_file_name(name: &str) -> Result<(), String> {
    let is_allowed = |byte: u8| byte.is_ascii_alphanumeric() || b"._-".contains(&byte);
    if (1..=FILE_NAME_BYTES_MAX).contains(&name.len())
        && !name.starts_with('.')
        && name.bytes().all(is_allowed)
    {
        return Ok(());
    }
    Err(format!(
        "a file name has 1 to {FILE_NAME_BYTES_MAX} letters, digits, dots, hyphens and underscores, and doesn't start \
         with a dot"
    ))
}

mod base64_text {
    use base64::Engine as _;
    use serde::{Deserialize, Deserializer, Serializer, de};

    pub(super) fn serialize<S: Serializer>(data: &[u8], to: S) -> Result<S::Ok, S::Error> {
        to.serialize_str(&super::BASE64.encode(data))
    }

    pub(super) fn deserialize<'a, D: Deserializer<'a>>(from: D) -> Result<Vec<u8>, D::Error> {
        let decoded = super::BASE64.decode(String::deserialize(from)?);
        decoded.map_err(|_| de::Error::custom("`data` must be standard Base64, with padding"))
    }
}

/// A node's role in Raft.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Role {
    /// The node follows a leader, or waits for one.
    #[default]
    Follower,
    /// The node is collecting votes.
    Candidate,
    /// The node has won its term.
    Leader,
}

/// An entry of a Raft log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Entry {
    /// The term in which a leader created the entry.
    pub term: u64,
    /// The learner's own encoding of the command.
    #[serde(default)]
    pub command: Value,
}

/// A `state` effect. [`StateReport::apply`] folds a node's reports into its whole state.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct StateReport {
    /// The node's role.
    pub role: Role,
    /// The node's current term.
    pub term: u64,
    /// The node's vote in that term.
    pub voted_for: Option<String>,
    /// The highest index that the node knows is committed.
    #[serde(default)]
    pub commit_index: u64,
    /// The last index that has been discarded from the log.
    #[serde(default)]
    pub snapshot_index: u64,
    /// The index of the first of `entries`. `None` means the index after the snapshot.
    pub log_from: Option<u64>,
    /// The log from `log_from` to its end.
    #[serde(default)]
    pub entries: Vec<Entry>,
}

impl StateReport {
    /// Updates this state, whose `entries` are the whole log after the snapshot, with the node's next report.
    ///
    /// # Errors
    /// Returns the reason, and changes nothing, if the report relies on entries that were never reported.
    pub fn apply(&mut self, report: &Self) -> Result<(), String> {
        let first = report.snapshot_index + 1;
        let from = report.log_from.unwrap_or(first);
        let end = self.snapshot_index + self.entries.len() as u64;
        if from == first {
            self.entries.clear();
        } else if from < first || from > end + 1 || report.snapshot_index < self.snapshot_index {
            return Err(format!(
                "`log_from` is {from}, but the log starts at index {first}, and the previous report ended at index {end}"
            ));
        } else {
            self.entries
                .truncate((from - self.snapshot_index - 1) as usize);
            self.entries
                .drain(..(report.snapshot_index - self.snapshot_index) as usize);
        }
        self.entries.extend_from_slice(&report.entries);
        self.voted_for.clone_from(&report.voted_for);
        (self.role, self.term) = (report.role, report.term);
        (self.commit_index, self.snapshot_index) = (report.commit_index, report.snapshot_index);
        Ok(())
    }
}

/// Shortens a program's output for a message, and replaces its control characters.
pub(crate) fn printable_excerpt(text: &(impl ToString + ?Sized)) -> String {
    let text = text.to_string().replace('\t', "    ");
    let mut chars = text
        .trim_end()
        .chars()
        .map(|it| if it.is_control() { ' ' } else { it });
    let start: String = chars.by_ref().take(EXCERPT_CHARS_MAX).collect();
    if chars.next().is_some() {
        start + "..."
    } else {
        start
    }
}

#[cfg(test)]
mod tests {
    use super::{Effect, Event};
    use crate::stages::PROTOCOL_PAGE;

    #[test]
    fn the_example_in_the_specification_is_a_valid_step() {
        let (_, rest) = PROTOCOL_PAGE.split_once("```json").unwrap();
        let mut lines = rest.split_once("```").unwrap().0.trim().lines();
        let event: Event = serde_json::from_str(lines.next().unwrap()).unwrap();
        let is_done = lines.map(|line| Effect::parse(line, &event.dest).unwrap().is_none());
        assert_eq!(Vec::from_iter(is_done), [false, false, false, true]);
    }
}
