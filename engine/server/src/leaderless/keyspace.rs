//! Commands on the whole keyspace, such as `SCAN` and `KEYS`. They are implemented as paged range scans of the cluster.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::rc::Rc;

use bytes::Bytes;
use kvorum::base::limits::SCAN_KEYS_MAX;
use kvorum::base::rng::Rng;
use kvorum::node::{RequestKind, client_key};

use super::{SharedCommandState, across, moves, table};
use crate::commands::pattern::{KeyPattern, ScanWords};
use crate::commands::words::{lowercase_argument, syntax_error};
use crate::commands::{CommandCall, CommandResult};
use crate::driver::LiveNode;
use crate::keys::KeyGroup;
use crate::limits::{CURSORS_MAX, REPLY_BYTES_MAX};
use crate::resp::Resp;

/// Maps `SCAN` cursors to keys. Clients expect a cursor to be a number, but a range scan resumes from a key.
#[derive(Debug)]
pub(super) struct ScanCursors {
    last: u64,
    from: BTreeMap<u64, Vec<u8>>,
    /// The latest cursor of each unfinished scan. Only new scans can push these out.
    unused: BTreeSet<u64>,
    /// Cursors in the order of their first use. They are kept for a while, so that a client can repeat a request.
    used: VecDeque<u64>,
}

impl ScanCursors {
    /// Creates an empty cursor table. Cursors include the node's ID and incarnation, so that a cursor from another node
    /// or from before a restart is rejected. They fit in JavaScript's 53-bit integers.
    pub(super) fn new(node: &LiveNode) -> Self {
        Self {
            last: u64::from(node.id.0) << 47 | u64::from(node.incarnation % (1 << 11)) << 36,
            from: BTreeMap::new(),
            unused: BTreeSet::new(),
            used: VecDeque::new(),
        }
    }

    fn create_cursor(&mut self, from: Vec<u8>) -> u64 {
        if self.unused.len() >= CURSORS_MAX
            && let Some(oldest) = self.unused.pop_first()
        {
            self.from.remove(&oldest);
        }
        self.last += 1;
        self.unused.insert(self.last);
        self.from.insert(self.last, from);
        self.last
    }

    fn mark_used(&mut self, cursor: u64) {
        if self.unused.remove(&cursor) {
            self.used.push_back(cursor);
        }
        if self.used.len() > CURSORS_MAX
            && let Some(oldest) = self.used.pop_front()
        {
            self.from.remove(&oldest);
        }
    }
}

/// A paged scan over all registers. It holds the key to resume from, or `None` when the scan is finished.
struct RegisterWalk(Option<Vec<u8>>);

impl RegisterWalk {
    const FROM_START: Self = Self(Some(Vec::new()));

    /// Returns the keys in the next `limit` registers with their type names, or `None` if the scan is finished.
    async fn next_page(
        &mut self,
        node: &LiveNode,
        limit: usize,
    ) -> Result<Option<Vec<(Bytes, &'static str)>>, Resp> {
        let Some(from) = &self.0 else {
            return Ok(None);
        };
        let scan = RequestKind::Scan { to: None, limit };
        let page = table::submit_request(node, from, scan, None, table::command_deadline(node))
            .await?
            .page
            .unwrap_or_default();
        self.0 = page.after.map(|last| [client_key(&last), &[0]].concat());
        let mut found = Vec::new();
        for (full, values) in &page.rows {
            let name = full.slice_ref(client_key(full));
            if moves::is_commit_record(node, &name) {
                continue;
            }
            let values = match moves::is_locked(values) {
                true => {
                    &moves::read_unlocked(node, &name, table::command_deadline(node))
                        .await?
                        .values
                }
                false => values,
            };
            let keys = KeyGroup::decode(&name, values, node.now())?;
            // Copy the key, so that it doesn't keep the register's whole value in memory.
            found.extend(
                keys.entries
                    .iter()
                    .map(|(key, entry)| (Bytes::copy_from_slice(key), entry.value.type_name())),
            );
        }
        Ok(Some(found))
    }
}

pub(super) async fn scan(shared: &SharedCommandState, words: &[Bytes]) -> CommandResult {
    let scan = ScanWords::read(&words[1..])?;
    let mut walk = match scan.cursor {
        0 => RegisterWalk::FROM_START,
        cursor => RegisterWalk(shared.cursors.borrow().from.get(&cursor).cloned()),
    };
    let page = walk.next_page(&shared.node, scan.count).await?;
    let mut found = page.ok_or_else(|| {
        Resp::err("invalid cursor: it has expired or belongs to another node; start again at 0")
    })?;
    found.retain(|(key, kind)| {
        scan.matches(key) && scan.of_type.as_ref().is_none_or(|wanted| wanted == kind)
    });
    shared.cursors.borrow_mut().mark_used(scan.cursor);
    let cursor = walk
        .0
        .map_or(0, |from| shared.cursors.borrow_mut().create_cursor(from));
    Ok(Resp::array([
        Resp::text(cursor),
        Resp::array(found.iter().map(|(key, _)| key)),
    ]))
}

pub(super) async fn keys(node: &LiveNode, pattern: &Bytes) -> CommandResult {
    let (pattern, mut walk) = (KeyPattern::new(pattern)?, RegisterWalk::FROM_START);
    let (mut found, mut bytes) = (Vec::new(), 0);
    while let Some(page) = walk.next_page(node, SCAN_KEYS_MAX).await? {
        let matching = page.into_iter().filter(|(key, _)| pattern.matches(key));
        found.extend(
            matching
                .map(|(key, _)| Resp::Bulk(key))
                .inspect(|key| bytes += key.bytes()),
        );
        if bytes > REPLY_BYTES_MAX {
            return Err(Resp::too_long());
        }
    }
    Ok(Resp::Array(found))
}

/// Scans the keyspace, and returns the number of keys and one uniformly random key.
pub(super) async fn count_keys_and_pick_random(node: &LiveNode) -> Result<(usize, Resp), Resp> {
    let (mut rng, mut walk) = (Rng::from_seed(node.now().mono.0), RegisterWalk::FROM_START);
    let (mut count, mut drawn) = (0, Resp::Nil);
    while let Some(page) = walk.next_page(node, SCAN_KEYS_MAX).await? {
        count += page.len();
        if let Some((key, _)) = page.get(rng.below(count as u64) as usize) {
            drawn = key.into();
        }
    }
    Ok((count, drawn))
}

pub(super) async fn delete_all_keys(
    shared: &Rc<SharedCommandState>,
    words: &[Bytes],
) -> CommandResult {
    match words {
        [_] => {}
        [_, mode] if matches!(&*lowercase_argument(mode), "sync" | "async") => {}
        _ => return Err(syntax_error()),
    }
    let mut walk = RegisterWalk::FROM_START;
    while let Some(page) = walk.next_page(&shared.node, SCAN_KEYS_MAX).await? {
        if !page.is_empty() {
            let words = [Bytes::from("del")]
                .into_iter()
                .chain(page.into_iter().map(|(key, _)| key));
            across::execute_across_registers(shared, &CommandCall::new(words.collect())?).await?;
        }
    }
    Ok(Resp::OK)
}
