//! A simulated node's files, and what a crash does to them.

use std::collections::BTreeMap;

use kvorum::base::rng::Rng;

use crate::limits::DISK_BYTES_MAX;
use crate::protocol::Effect;
use crate::rules::{PROTOCOL, RuleResult, require};

#[derive(Debug, Default)]
pub(crate) struct NodeDisk {
    pub(super) files: BTreeMap<String, Vec<u8>>,
    /// The offset of the first byte that isn't durable, for each file that has one.
    unsynced: BTreeMap<String, usize>,
    pub(crate) peak_bytes: usize,
    pub(crate) appended_bytes: usize,
}

impl NodeDisk {
    pub(crate) fn used_bytes(&self) -> usize {
        self.files.values().map(Vec::len).sum()
    }

    /// Executes an effect, if it's a disk operation.
    pub(super) fn execute(&mut self, effect: &Effect) -> RuleResult {
        let Some(mut name) = effect.file() else {
            return Ok(());
        };
        let (contents, mut unsynced) = (self.files.remove(name), self.unsynced.remove(name));
        let exists = contents.is_some();
        let mut contents = contents.unwrap_or_default();
        match effect {
            Effect::Append { data, .. } => {
                unsynced.get_or_insert(contents.len());
                contents.extend_from_slice(data);
                self.appended_bytes += data.len();
            }
            Effect::Fsync { .. } => unsynced = None,
            Effect::Truncate { size, .. } => contents.truncate(*size as usize),
            Effect::Rename { to, .. } => {
                require!(
                    exists,
                    PROTOCOL,
                    "The node renamed the file `{name}`, which doesn't exist."
                );
                self.unsynced.remove(to);
                name = to;
            }
            _ => return Ok(()),
        }
        if let Some(from) = unsynced.filter(|from| *from < contents.len()) {
            self.unsynced.insert(name.to_owned(), from);
        }
        self.files.insert(name.to_owned(), contents);
        self.peak_bytes = self.peak_bytes.max(self.used_bytes());
        require!(
            self.peak_bytes <= DISK_BYTES_MAX,
            PROTOCOL,
            "The node's files exceed {} MiB. Append only what has changed.",
            DISK_BYTES_MAX >> 20
        );
        Ok(())
    }

    /// Damages the bytes that weren't fsynced, and describes the damage.
    pub(super) fn damage_unsynced_data(&mut self, rng: &mut Rng, loses_all: bool) -> String {
        let mut damage = Vec::new();
        for (name, from) in core::mem::take(&mut self.unsynced) {
            let contents = self.files.entry(name.clone()).or_default();
            let (end, count) = (contents.len(), contents.len() - from);
            let at = from + rng.index(count);
            let mut cut = |size: usize| {
                contents.truncate(size);
                format!("the last {} were lost", end - size)
            };
            let what = match if loses_all { 0 } else { rng.below(9) } {
                0 => cut(from),
                1 => cut(at),
                // A record can be complete except for its terminator, or end inside its header.
                2 => cut(end - 1),
                3 => cut(at.min(from + 3)),
                4 => {
                    contents[from..].fill([0, 0xff, 0x7f][rng.index(3)]);
                    "all became garbage".to_owned()
                }
                5..=7 => {
                    contents[at] ^= 1;
                    format!("the one at offset {at} changed")
                }
                _ => "all survived".to_owned(),
            };
            damage.push(format!("`{name}` had {count} unsynced bytes, and {what}"));
        }
        damage.join("; ")
    }
}
