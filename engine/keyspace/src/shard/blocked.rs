//! The commands, such as `BLPOP`, that wait on the leader for a key to be written.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use kvorum_base::time::Mono;

use super::WorkOrigin;
use crate::commands::KeyspaceCall;
use crate::resp::{Protocol, Resp};

#[derive(Debug)]
pub(super) struct BlockedCommand {
    pub(super) origin: WorkOrigin,
    pub(super) call: KeyspaceCall,
    pub(super) db: usize,
    pub(super) protocol: Protocol,
    pub(super) keys: Vec<Bytes>,
    /// The consumer group that the command reads for. If one of its consumers finds no entry, the others would find none.
    pub(super) group: Option<Bytes>,
    pub(super) until: Option<Mono>,
    pub(super) timeout_reply: Resp,
}

/// The steps of the commands that wait for one key, each with its consumer group.
type KeyWaiters = BTreeMap<u64, Option<Bytes>>;

/// Each command is identified by the step in which it arrived, so the client that has waited longest is served first.
#[derive(Debug, Default)]
pub(super) struct BlockedTable {
    commands: BTreeMap<u64, BlockedCommand>,
    by_key: BTreeMap<(usize, Bytes), KeyWaiters>,
    by_origin: BTreeMap<WorkOrigin, u64>,
}

impl BlockedTable {
    pub(super) fn len(&self) -> usize {
        self.commands.len()
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = (u64, &BlockedCommand)> {
        self.commands.iter().map(|(step, command)| (*step, command))
    }

    pub(super) fn get(&self, step: u64) -> &BlockedCommand {
        &self.commands[&step]
    }

    /// Returns the step in which a request arrived, if it is blocked.
    pub(super) fn find_step_by_origin(&self, origin: WorkOrigin) -> Option<u64> {
        self.by_origin.get(&origin).copied()
    }

    pub(super) fn insert(&mut self, step: u64, command: BlockedCommand) {
        for key in &command.keys {
            self.by_key
                .entry((command.db, key.clone()))
                .or_default()
                .insert(step, command.group.clone());
        }
        self.by_origin.insert(command.origin, step);
        self.commands.insert(step, command);
    }

    pub(super) fn remove(&mut self, step: u64) -> BlockedCommand {
        let command = self
            .commands
            .remove(&step)
            .expect("the step must identify a blocked command");
        self.by_origin.remove(&command.origin);
        for key in &command.keys {
            let key = (command.db, key.clone());
            if self
                .by_key
                .get_mut(&key)
                .is_some_and(|steps| steps.remove(&step).is_some() && steps.is_empty())
            {
                self.by_key.remove(&key);
            }
        }
        command
    }

    pub(super) fn remove_if(
        &mut self,
        is_due: impl Fn(&BlockedCommand) -> bool,
    ) -> Vec<BlockedCommand> {
        let due: Vec<_> = self
            .iter()
            .filter(|(_, command)| is_due(command))
            .map(|(step, _)| step)
            .collect();
        due.into_iter().map(|step| self.remove(step)).collect()
    }

    pub(super) fn has_waiters(&self, key: &(usize, Bytes)) -> bool {
        self.by_key.contains_key(key)
    }

    /// Returns the first command that waits for a key, arrived in step `from` or later, and isn't in a `drained` group.
    pub(super) fn next_waiter_step(
        &self,
        key: &(usize, Bytes),
        from: u64,
        drained: &BTreeSet<Bytes>,
    ) -> Option<u64> {
        self.by_key
            .get(key)?
            .range(from..)
            .find(|(_, group)| group.as_ref().is_none_or(|group| !drained.contains(group)))
            .map(|(step, _)| *step)
    }

    pub(super) fn keys_in_database(&self, db: usize) -> impl Iterator<Item = (usize, Bytes)> {
        self.by_key.keys().filter(move |(of, _)| *of == db).cloned()
    }
}
