//! Adds nodes to a running Raft cluster and removes them, by editing its settings file.
//!
//! The supervisor rereads the file and runs a process for each node in it. The leaders reread it and change their
//! groups one member at a time. A node that is being removed stays listed as `leaving` until no group needs its vote.

use std::collections::BTreeSet;
use std::fs::{File, TryLockError};
use std::net::TcpListener;

use kvorum::{Error, NodeId, Result};

use super::faults::no_such_node_error;
use super::{ClusterFolder, LivePlan, io_error};
use crate::limits::PROCESSES_MAX;

/// A change to the members of a Raft cluster. Only one can exist per cluster at a time.
#[derive(Debug)]
pub struct MembershipChange {
    folder: ClusterFolder,
    plan: LivePlan,
    added: Vec<NodeId>,
    _lock: File,
}

impl MembershipChange {
    /// Starts preparing a change. Nothing happens to the cluster until [`start`](Self::start).
    ///
    /// # Errors
    /// Fails if the cluster doesn't use Raft, or if another change is in progress.
    pub fn new(folder: &ClusterFolder) -> Result<Self> {
        let plan = folder.plan()?;
        if !plan.is_raft() {
            return Err(Error::invalid(format!(
                "only a cluster with --mode raft can change its nodes; this cluster's table type is {}",
                plan.table()
            )));
        }
        let path = folder.0.join("change.lock");
        let lock = File::create(&path).map_err(io_error(&path))?;
        lock.try_lock().map_err(|why| match why {
            TryLockError::Error(why) => io_error(&path)(why),
            TryLockError::WouldBlock => Error::io(
                "another `kvorum node` command is changing this cluster; wait for it, or stop it",
            ),
        })?;
        // Another command may have changed the members just before it released the lock.
        let plan = folder.plan()?;
        Ok(Self {
            folder: folder.clone(),
            plan,
            added: Vec::new(),
            _lock: lock,
        })
    }

    /// Returns the cluster's configuration with this change.
    #[must_use]
    pub fn plan(&self) -> &LivePlan {
        &self.plan
    }

    /// Adds `node`, or else the first unused node whose port is free, and returns it. Adding a node that is being
    /// removed cancels its removal.
    ///
    /// # Errors
    /// Fails if the cluster is full or the port is in use.
    pub fn add(&mut self, node: Option<NodeId>) -> Result<NodeId> {
        let listen = |node| TcpListener::bind(self.plan.address(node)).map(drop);
        let mut unused = (1..=PROCESSES_MAX)
            .map(NodeId)
            .filter(|node| !self.plan.has(*node));
        let node = node.or_else(|| unused.find(|node| listen(*node).is_ok())).ok_or_else(|| {
            Error::io(format!(
                "there is no room for another node: n1 to n{PROCESSES_MAX} all exist or have ports that are in use; \
                 remove a node first"
            ))
        })?;
        let one = BTreeSet::from([node]);
        if !(1..=PROCESSES_MAX).contains(&node.0) {
            return Err(Error::invalid(format!(
                "cannot add {node}: choose a name from n1 to n{PROCESSES_MAX}"
            )));
        }
        let plan = self
            .plan
            .with_nodes(&(self.plan.members() | &one), &(self.plan.leaving() - &one))?;
        if !self.plan.has(node) {
            listen(node).map_err(|why| {
                Error::io(format!(
                    "{node} cannot listen on {}: {why}; choose another node",
                    plan.address(node)
                ))
            })?;
            self.added.push(node);
        }
        self.plan = plan;
        Ok(node)
    }

    /// Removes `node`.
    ///
    /// # Errors
    /// Fails if there is no such node, or if it is the last one.
    pub fn remove(&mut self, node: NodeId) -> Result<()> {
        let one = BTreeSet::from([node]);
        if !self.plan.has(node) {
            return Err(no_such_node_error(node, &self.plan));
        }
        if *self.plan.members() == one {
            return Err(Error::invalid(format!(
                "{node} is the only node; add another one first, or use `kvorum node replace {node}`"
            )));
        }
        self.plan = self
            .plan
            .with_nodes(&(self.plan.members() - &one), &(self.plan.leaving() | &one))?;
        Ok(())
    }

    /// Records the change. The cluster carries it out even if this process ends.
    ///
    /// # Errors
    /// Fails if the cluster's folder can't be written.
    pub fn start(&mut self) -> Result<()> {
        for node in self.added.drain(..) {
            // An interrupted removal may have left the store of an earlier node with this name.
            self.folder.recovery_files(node).delete_node_files()?;
            // The count continues from that of any earlier node, so the new replicas get a higher generation. It is
            // never 0, which stands for a founding member that has yet to start.
            let last = match self.folder.log(node).exists() {
                true => self.folder.read_last_incarnation(node)?,
                false => self.folder.read_last_incarnation(node).unwrap_or(0),
            };
            self.folder.write_last_incarnation(node, last.max(1))?;
        }
        self.folder.write_plan(&self.plan)
    }

    /// Tells the supervisor to stop the nodes that were leaving, and returns them. Call it only when no Raft group has
    /// them as members anymore.
    ///
    /// # Errors
    /// Fails if the cluster's folder can't be written.
    pub fn stop_leaving_nodes(&mut self) -> Result<BTreeSet<NodeId>> {
        let left = self.plan.leaving().clone();
        let mut faults = self.folder.faults(&self.plan)?;
        left.iter().for_each(|node| faults.remove_node(*node));
        self.plan = self
            .plan
            .with_nodes(self.plan.members(), &BTreeSet::new())?;
        if !left.is_empty() {
            // The plan goes first, or the supervisor would restart a removed node that a fault has kept down.
            self.folder.write_plan(&self.plan)?;
            self.folder.set_faults(&faults)?;
        }
        Ok(left)
    }

    /// Deletes the store of a node that has left the cluster and stopped.
    ///
    /// # Errors
    /// Fails if the node is still in the cluster, or if its files can't be deleted.
    pub fn delete_store(&self, node: NodeId) -> Result<()> {
        match self.plan.has(node) {
            true => Err(Error::invalid(format!(
                "{node} is still in the cluster; remove it first"
            ))),
            false => self.folder.recovery_files(node).delete_node_files(),
        }
    }
}
