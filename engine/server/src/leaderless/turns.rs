//! What a leaderless table does in each turn of the event loop.

use core::time::Duration;
use std::collections::BTreeMap;
use std::rc::Rc;

use kvorum::base::time::Mono;
use kvorum::node::{Input, WIRE_VERSION};
use kvorum::{Error, NodeId, Result};
use kvorum_keyspace::session::{ClientSessions, SessionStats};

use super::session::ClientCommands;
use super::{SharedCommandState, metrics, moves};
use crate::cluster::LivePlan;
use crate::driver::frame::decode_message;
use crate::driver::{LiveNode, WakeQueue, log};
use crate::front::{BusyNotice, FrontEnd, LiveTable, NodeMetric, PeerInput};

/// The number of messages in one turn after which the storage operations run early. A node rejects new operations when
/// too many are pending.
const MESSAGES_AT_ONCE: u64 = 512;

#[derive(Debug)]
pub(crate) struct LeaderlessTable {
    shared: Rc<SharedCommandState>,
    clients: BTreeMap<u64, ClientCommands>,
    /// The clients whose next reply is ready.
    answered: WakeQueue,
    /// The clients whose sessions have changed in this turn.
    changed: Vec<u64>,
    messages: u64,
    /// Whether the last turn left its storage operations for this one.
    has_deferred_storage: bool,
    /// A disk failure that ends this turn.
    failure: Option<Error>,
}

impl LeaderlessTable {
    /// Runs commands until all of them wait for the node.
    fn run_commands(&mut self, sessions: &mut ClientSessions) {
        loop {
            self.shared.tasks.run_woken();
            let answered = Vec::from_iter(core::iter::from_fn(|| self.answered.pop()));
            if answered.is_empty() {
                return self.shared.node.front.links.lock().flush();
            }
            for client in answered {
                if let Some(commands) = self.clients.get_mut(&client) {
                    sessions.process_external_requests(client, commands, &mut self.changed);
                    self.changed.push(client);
                }
            }
        }
    }
}

impl LiveTable for LeaderlessTable {
    const WIRE_VERSION: u32 = WIRE_VERSION;

    fn open(front: &Rc<FrontEnd>, plan: LivePlan) -> Result<Self> {
        let shared = Rc::new(SharedCommandState::new(LiveNode::boot(front, plan)?));
        if shared.node.plan.has_registers() {
            shared
                .tasks
                .spawn(moves::sweep_move_records(Rc::clone(&shared)));
        }
        log(format_args!(
            "{} serves on {}, incarnation {}",
            front.id,
            front.address(),
            shared.node.incarnation
        ));
        Ok(Self {
            shared,
            clients: BTreeMap::new(),
            answered: WakeQueue::default(),
            changed: Vec::new(),
            messages: 0,
            has_deferred_storage: false,
            failure: None,
        })
    }

    /// These tables have no elections.
    fn busy_notice(&self) -> Option<BusyNotice> {
        None
    }

    fn idle_time(&self) -> Duration {
        self.shared.node.time_until_next_work()
    }

    fn begin_turn(&mut self, _: Mono) -> Result<()> {
        self.messages = 0;
        self.shared.node.refresh_clock();
        Ok(())
    }

    fn on_peer(&mut self, peer: NodeId, input: PeerInput) -> Result<()> {
        let node = &self.shared.node;
        match input {
            PeerInput::Connected if peer == node.id || !node.plan.has(peer) => {
                return Err(Error::invalid(format!(
                    "{peer} is not a peer of {}",
                    node.id
                )));
            }
            PeerInput::Frame(body) if self.failure.is_none() => {
                let (epoch, message) = decode_message(&body)?;
                node.handle_input(Input::Peer(peer, epoch, message));
                self.messages += 1;
                if self.messages.is_multiple_of(MESSAGES_AT_ONCE) {
                    self.failure = node.run_queued_storage_ops().err();
                }
            }
            _ => {}
        }
        Ok(())
    }

    fn advance(&mut self, sessions: &mut ClientSessions, client: u64) {
        let new = || ClientCommands::new(Rc::clone(&self.shared), self.answered.waker(client));
        let commands = self.clients.entry(client).or_insert_with(new);
        sessions.process_external_requests(client, commands, &mut self.changed);
    }

    fn disconnect(&mut self, sessions: &mut ClientSessions, client: u64) {
        self.clients.remove(&client);
        sessions.disconnect_external(client);
    }

    fn finish_turn(&mut self, sessions: &mut ClientSessions, changed: &mut Vec<u64>) -> Result<()> {
        self.failure.take().map_or(Ok(()), Err)?;
        self.shared.node.fire_timers();
        self.run_commands(sessions);
        // Replies that are ready leave before the fsync. They delay it by one turn at most.
        self.has_deferred_storage = !self.has_deferred_storage && !self.changed.is_empty();
        if !self.has_deferred_storage {
            self.shared.node.run_queued_storage_ops()?;
            self.run_commands(sessions);
        }
        changed.append(&mut self.changed);
        Ok(())
    }

    fn metrics(&self, _: &SessionStats) -> Result<Vec<NodeMetric>> {
        Ok(metrics::collect_metrics(&self.shared))
    }

    fn close(self) -> Result<()> {
        self.shared.node.close()
    }
}
