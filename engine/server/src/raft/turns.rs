//! What the Raft table does in each turn of the event loop. All commands of a turn share one log entry.

use core::time::Duration;
use std::rc::Rc;
use std::sync::{Arc, LazyLock};
use std::time::{Instant, SystemTime};

use kvorum::base::time::Mono;
use kvorum::live::LiveStore;
use kvorum::{NodeId, Result};
use kvorum_keyspace::host::{HOST_WIRE_VERSION, HealthReport, HostMessage, ShardHost, disk_notice};
use kvorum_keyspace::session::{ClientSessions, SessionStats};

use super::admin::RaftAdmin;
use super::boot::{BootedNode, boot};
use super::storage::StorageThread;
use crate::cluster::LivePlan;
use crate::disk::disk_waits_of_this_thread;
use crate::driver::log;
use crate::front::{
    BusyNotice, FrameKind, FrontEnd, LiveTable, NodeMetric, PeerInput, reschedule_if_due,
};

const REFRESH_EVERY: Duration = Duration::from_millis(50);

pub(crate) struct RaftTable {
    front: Rc<FrontEnd>,
    host: ShardHost,
    admin: RaftAdmin,
    writer: StorageThread,
    store: LiveStore,
    /// When the store was ready. The host's time starts there.
    opened_at: Mono,
    refresh_at: Mono,
}

impl LiveTable for RaftTable {
    const WIRE_VERSION: u32 = HOST_WIRE_VERSION;

    fn open(front: &Rc<FrontEnd>, plan: LivePlan) -> Result<Self> {
        let BootedNode {
            store,
            storage,
            loader,
            options,
            mut admin,
        } = boot(front, plan)?;
        let mut host = ShardHost::open(store.store(), options, Mono(0))?;
        host.set_script_clock(|| {
            static ORIGIN: LazyLock<Instant> = LazyLock::new(Instant::now);
            ORIGIN.elapsed()
        });
        host.use_background_io(&storage.writes, loader);
        admin.disk_waits_at_start = disk_waits_of_this_thread();
        log(format_args!(
            "{} serves on {}, generation {}",
            front.id,
            front.address(),
            options.id.generation
        ));
        Ok(Self {
            front: Rc::clone(front),
            host,
            admin,
            writer: StorageThread::start(storage, Arc::clone(&front.waker))?,
            store,
            opened_at: front.now(),
            refresh_at: Mono(0),
        })
    }

    fn busy_notice(&self) -> Option<BusyNotice> {
        let mut body = Vec::new();
        ShardHost::busy_notice().encode(&mut body);
        Some(BusyNotice {
            body,
            encode_disk_trouble: |trouble, out| disk_notice(trouble).encode(out),
            every: self.host.options().heartbeat,
        })
    }

    fn idle_time(&self) -> Duration {
        match self.host.output.messages.is_empty() && !self.host.should_replace_store() {
            true => self.host.wake_at().since(self.host.now()),
            false => Duration::ZERO,
        }
    }

    fn begin_turn(&mut self, now: Mono) -> Result<()> {
        self.admin.fail_if_replaced(&self.host)?;
        let now = Mono(now.0 - self.opened_at.0);
        let wall_ms = SystemTime::UNIX_EPOCH
            .elapsed()
            .unwrap_or_default()
            .as_millis() as u64;
        self.host.set_unverified_time(
            now,
            wall_ms.saturating_add_signed(self.front.clock_skew_ms()),
        );
        self.writer.report_to(&mut self.host)?;
        if reschedule_if_due(&mut self.refresh_at, now, REFRESH_EVERY)
            || self.admin.should_refresh()
        {
            self.admin.refresh_cluster_state(&mut self.host)?;
        }
        Ok(())
    }

    fn on_peer(&mut self, peer: NodeId, input: PeerInput) -> Result<()> {
        match input {
            PeerInput::Connected => self.host.peer_reconnected(peer),
            PeerInput::Frame(body) => match HealthReport::decode(&body)? {
                Some(report) => self.host.receive_health_report(peer, report),
                None => self.host.receive(peer, HostMessage::decode(&body)?),
            },
            PeerInput::Disconnected => self.host.peer_disconnected(peer),
        }
        Ok(())
    }

    fn advance(&mut self, sessions: &mut ClientSessions, client: u64) {
        sessions.advance(client, &mut self.host, &mut self.admin);
    }

    fn disconnect(&mut self, sessions: &mut ClientSessions, client: u64) {
        sessions.disconnect(client, &mut self.host, &mut self.admin);
    }

    fn finish_turn(&mut self, sessions: &mut ClientSessions, changed: &mut Vec<u64>) -> Result<()> {
        sessions.take_submitted();
        self.host.poll()?;
        // The followers and the disk get their work first, because the clients wait for both.
        self.send_to_peers();
        // A node with peers never waits for the disk here, because one slow fsync would cause an election.
        let is_alone = self.front.links.lock().is_empty();
        if self.writer.start_work(&mut self.host, is_alone) {
            self.writer.report_to(&mut self.host)?;
            self.host.poll()?;
            self.writer.start_work(&mut self.host, false);
        }
        sessions.deliver(&mut self.host, &mut self.admin, changed);
        Ok(())
    }

    fn metrics(&self, stats: &SessionStats) -> Result<Vec<NodeMetric>> {
        self.admin.metrics(&self.host, stats)
    }

    fn close(self) -> Result<()> {
        self.writer.storage.write_and_sync()?;
        drop((self.host, self.admin, self.writer));
        self.store.close()
    }
}

impl RaftTable {
    fn send_to_peers(&mut self) {
        let mut links = self.front.links.lock();
        for (to, report) in self.host.take_health_reports() {
            links.queue_frame(to, FrameKind::Protocol, |out| report.encode(out));
        }
        for (to, message) in self.host.output.messages.drain(..) {
            let kind = match message {
                HostMessage::Forward { .. } | HostMessage::Result(..) => FrameKind::Client,
                _ => FrameKind::Protocol,
            };
            links.queue_frame(to, kind, |out| message.encode(out));
        }
        links.flush();
    }
}
