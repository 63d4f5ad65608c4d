//! `MULTI` and `EXEC` transactions. All commands must use the same register, and they are applied as one atomic change.

use std::rc::Rc;

use bytes::Bytes;

use super::queue::{AtomicStep, enqueue_step};
use super::watch::Watch;
use super::{SharedCommandState, table};
use crate::commands::{CommandCall, CommandResult};
use crate::driver::LiveNode;
use crate::limits::{REQUEST_BYTES_MAX, TRANSACTION_COMMANDS_MAX};
use crate::resp::Resp;

#[derive(Debug, Default)]
pub(super) struct RedisTransaction {
    /// The register of the first key that was watched or queued. All other keys must be in the same register.
    register: Option<Bytes>,
    watch: Option<Watch>,
    /// The commands queued since `MULTI`, or `None` if no transaction is open.
    queued: Option<Vec<CommandCall>>,
    queued_bytes: usize,
    /// The memory that `queued` uses, in bytes. Unlike `queued_bytes`, it leaves out rejected commands.
    pub(super) held_bytes: usize,
    is_spoilt: bool,
}

impl RedisTransaction {
    pub(super) fn is_open(&self) -> bool {
        self.queued.is_some()
    }

    pub(super) fn has_writes(&self) -> bool {
        self.queued.iter().flatten().any(|call| call.command.writes)
    }

    /// Marks an open transaction as failed after one of its commands was rejected, so that `EXEC` runs none of them.
    pub(super) fn mark_failed(&mut self) {
        self.is_spoilt |= self.is_open();
    }

    pub(super) fn begin(&mut self) -> CommandResult {
        if self.is_open() {
            return Err(Resp::err("MULTI calls can not be nested"));
        }
        self.queued = Some(Vec::new());
        Ok(Resp::OK)
    }

    fn require_same_register(&self, node: &LiveNode, call: &CommandCall) -> Result<Bytes, Resp> {
        let is_same = |name: &Bytes| self.register.as_ref().is_none_or(|own| own == name);
        table::common_register(node, call)
            .filter(is_same)
            .ok_or_else(table::cross_slot_error)
    }

    pub(super) async fn watch(&mut self, node: &LiveNode, call: &CommandCall) -> CommandResult {
        if self.is_open() {
            return Err(Resp::err("WATCH inside MULTI is not allowed"));
        }
        if !node.plan.has_registers() {
            return Err(Resp::err(
                "WATCH requires consensus among the replicas: serve with --table cas",
            ));
        }
        let name = self.require_same_register(node, call)?;
        let watch = Watch::start(node, &name, call).await?;
        self.watch = Some(self.watch.map_or(watch, |earlier| earlier.merge(watch)));
        self.register = Some(Bytes::copy_from_slice(&name));
        Ok(Resp::OK)
    }

    pub(super) fn queue_command(
        &mut self,
        node: &LiveNode,
        mut call: CommandCall,
    ) -> CommandResult {
        if call.command.on_keys.is_none() {
            return Err(Resp::err(
                "Command not allowed inside a transaction: only commands on keys can be queued",
            ));
        }
        // The copies keep the transaction from holding on to whole input buffers.
        for word in &mut call.words {
            *word = Bytes::copy_from_slice(word);
        }
        self.register = Some(self.require_same_register(node, &call)?);
        self.queued_bytes += call
            .words
            .iter()
            .map(|word| size_of::<Bytes>() + word.len())
            .sum::<usize>();
        let queued = self.queued.get_or_insert_default();
        if queued.len() >= TRANSACTION_COMMANDS_MAX || self.queued_bytes > REQUEST_BYTES_MAX {
            return Err(Resp::err(format_args!(
                "a transaction can have at most {TRANSACTION_COMMANDS_MAX} commands and {REQUEST_BYTES_MAX} bytes"
            )));
        }
        queued.push(call);
        self.held_bytes = self.queued_bytes;
        Ok(Resp::status("QUEUED"))
    }

    pub(super) async fn execute(self, shared: &Rc<SharedCommandState>) -> Resp {
        let step = AtomicStep::All(self.queued.unwrap_or_default(), self.watch);
        match self.register {
            _ if self.is_spoilt => Resp::Error(
                "EXECABORT Transaction discarded because of previous errors.".to_owned(),
            ),
            Some(name) => enqueue_step(shared, name, step).wait().await,
            None => Resp::Array(Vec::new()),
        }
    }
}
